//! The words on a wire: its cut, its latency and its losses.

use laggard_term::theme::{ColourRole, Styles};
use ratatui::{layout::Rect, text::Line};

use super::{
    links::{LinkState, Purpose},
    surface::{Aim, Surface},
    wire::Wire,
};

/// Marks a link that is cut. Returns the mark and its area, or `None` if the link is whole or the
/// mark has no room.
pub(super) fn draw_fault(
    wire: &Wire<'_>,
    styles: Styles<'_>,
    surface: &mut Surface<'_>,
) -> Option<(Line<'static>, Rect)> {
    let length = wire.route.track.len();
    let (route, target, forms) = match wire.link.state {
        LinkState::Open | LinkState::Walled => return None,
        LinkState::Cut => {
            let forms = [" × cut ", "×"].map(str::to_owned);
            (wire.route.clone(), wire.route.middle(), forms)
        }
        // The mark stands near the end that receives nothing, so that the messages which it stops
        // are seen to travel up to it.
        LinkState::OneWay { from } => {
            let route = wire.route_from(from);
            let heading = route.heading();
            let words = format!(" {} ", heading.attach("one way"));
            (route, length / 4, [words, heading.arrow().to_owned()])
        }
    };
    forms.into_iter().find_map(|form| {
        let mark = Line::from(styles.span(form, ColourRole::Trouble));
        let area = surface.put_along(&route, &mark, Aim::near(target))?;
        Some((mark, area))
    })
}

/// Labels a link that is picked, unusual or used for a copy. Messages make way for this label.
pub(super) fn draw_remark(wire: &Wire<'_>, styles: Styles<'_>, surface: &mut Surface<'_>) {
    let link = wire.link;
    let Some(latency) = wire.latency else {
        return;
    };
    let mut forms: Vec<Line<'_>> = Vec::new();
    if link.is_picked {
        for text in [format!(" - {latency} + "), latency.to_string()] {
            forms.push(styles.span(text, ColourRole::Selected).into());
        }
    } else if let Purpose::Keys { source } = link.purpose {
        let heading = wire.route_from(source).heading();
        for text in ["old keys", "keys"] {
            let text = format!(" {} ", heading.attach(text));
            forms.push(styles.span(text, ColourRole::Text).into());
        }
    } else if link.is_unusual() && link.state != LinkState::Walled {
        let time = styles.span(format!(" {latency} "), ColourRole::Title);
        if let Some(loss) = link.loss {
            let loss = styles.span(format!("{loss} lost "), ColourRole::Trouble);
            forms.push(time.clone() + loss);
        }
        if link.is_slow {
            forms.push(
                styles
                    .span(format!(" slow: {latency} "), ColourRole::Title)
                    .into(),
            );
        }
        forms.push(time.into());
    }
    let aim = Aim::near(wire.route.middle());
    for form in &forms {
        if surface.put_along(&wire.route, form, aim).is_some() {
            return;
        }
    }
}

/// Writes the latency in the middle of an ordinary link, if nothing else is there. That of a link
/// between two zones is the point of their picture, so it stands wherever there is room.
pub(super) fn draw_usual_latency(wire: &Wire<'_>, styles: Styles<'_>, surface: &mut Surface<'_>) {
    let link = wire.link;
    let joins_zones = link.zones[0] != link.zones[1];
    let is_idle = link.state == LinkState::Open && !link.has_traffic;
    let is_shown = (is_idle || joins_zones) && !link.is_notable() && !link.is_cut();
    if !is_shown {
        return;
    }
    let Some(latency) = wire.latency else {
        return;
    };
    let text = styles.span(format!(" {latency} "), ColourRole::Dim);
    let aim = Aim {
        reach: (!joins_zones).then_some(0),
        ..Aim::near(wire.route.middle())
    };
    surface.put_along(&wire.route, &text.into(), aim);
}
