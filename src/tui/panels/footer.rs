//! The events, newest first, each with the key that caused it. Below them the status line, which answers the last key, and the
//! key hints.

use crate::{
    lab::{EventCategory, EventLine, Snapshot, TimePrecision},
    terminal::paint::{ColourRole, Line, Painter, Rect, RemainingArea, Span, cells, wrap_words},
    tui::{outage_label, ui::Ui},
};

/// The heading. After scrolling it shows the number of newer events instead.
pub(crate) fn events_title(title: &str, ui: &Ui) -> String {
    match ui.scroll {
        0 => title.to_owned(),
        newer => format!("events: {newer} newer above (wheel up; Esc: newest)"),
    }
}

pub(crate) fn draw_events(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let (mut rows, precision) = (RemainingArea(area), snapshot.time_precision());
    // These could answer the question to the class.
    let is_shown = |event: &&EventLine| {
        !snapshot.has_question()
            || !matches!(
                event.category,
                EventCategory::Dropped | EventCategory::Anomaly
            )
    };
    for event in snapshot.events.iter().filter(is_shown).skip(ui.scroll) {
        if rows.0.height == 0 {
            break;
        }
        rows.take_top(draw_event(paint, rows.0, event, precision));
    }
    if snapshot.events.is_empty() {
        paint.text(area, 0, " nothing has happened yet", ColourRole::Dim);
    }
}

const MAX_EVENT_ROWS: usize = 2;

/// Draws an event at the top of `area`. Returns the number of rows that it took.
fn draw_event(
    paint: &mut Painter<'_>,
    area: Rect,
    event: &EventLine,
    precision: TimePrecision,
) -> u16 {
    use EventCategory::{
        Acknowledged, Anomaly, Died, Dropped, Effort, Failed, HeldBack, Hinted, Knob, StaleRead,
        Stored,
    };
    let cause = event.cause.as_ref().map_or_else(Line::default, |cause| {
        let cause = paint.span(format!("[{cause}]"), ColourRole::Accent);
        Line::from(vec![Span::raw(" "), cause, Span::raw(" ")])
    });
    let room = paint.line_right(area, 0, &cause);
    let (glyph, role) = event_glyph(paint, event.category, event.value.as_deref());
    let style = match &event.value {
        Some(value) if role == ColourRole::Text => paint.theme.value(value),
        _ => paint.style(role),
    };
    let text_role = match event.category {
        StaleRead => ColourRole::Stale,
        Dropped | Failed | Anomaly => ColourRole::Error,
        Died | Acknowledged | Stored | HeldBack | Hinted | Effort | Knob => ColourRole::Dim,
        _ => ColourRole::Text,
    };
    let lead = Line::from(vec![
        paint.span(
            format!("{:>8} ", precision.format(event.at.at)),
            ColourRole::Dim,
        ),
        Span::styled(format!("{glyph} "), style),
    ]);
    paint.line(
        Rect {
            width: room,
            ..area
        },
        0,
        &lead,
    );
    let indent = cells(lead.width());
    let rows = usize::from(area.height).min(MAX_EVENT_ROWS);
    let columns = (
        room.saturating_sub(indent),
        area.width.saturating_sub(indent + 1),
    );
    let lines = wrap_words(&event.text, columns, rows, paint.glyphs.ellipsis);
    let taken = cells(lines.len()).max(1);
    for (row, (text, width)) in (0..).zip(lines.into_iter().zip([room, area.width])) {
        let indent = indent.min(width);
        paint.text(
            Rect {
                x: area.x + indent,
                width: width - indent,
                ..area
            },
            row,
            text,
            text_role,
        );
    }
    taken
}

/// The glyph of an event and its colour. [`ColourRole::Text`] stands for the colour of the value.
pub(crate) fn event_glyph(
    paint: &Painter<'_>,
    category: EventCategory,
    value: Option<&str>,
) -> (&'static str, ColourRole) {
    use EventCategory::{
        Acknowledged, Anomaly, Died, Dropped, Effort, Failed, Healed, HeldBack, Hinted, Knob,
        Partition, Read, StaleRead, Stands, Stored, Write,
    };
    let role = match category {
        Write | Read | Stored | Hinted | Acknowledged => {
            return (
                value.map_or(paint.glyphs.dot, |value| paint.shape(value)),
                ColourRole::Text,
            );
        }
        Anomaly => return (paint.glyphs.anomaly, ColourRole::Error),
        Effort | Knob => return (paint.glyphs.dot, ColourRole::Dim),
        StaleRead => ColourRole::Stale,
        Dropped | Died => ColourRole::Lost,
        Failed => ColourRole::Error,
        Partition => ColourRole::Partition,
        Healed => ColourRole::Converged,
        HeldBack => ColourRole::Halted,
        Stands(status) => outage_label::role(status),
    };
    (paint.glyphs.mark(role), role)
}
