//! The events, newest first, each with the key that caused it. Below them the status line, which answers the last key, and the
//! key hints.

use unicode_width::UnicodeWidthStr;

use crate::{
    check::Tally,
    lab::{EventCategory, EventLine, Snapshot, TimePrecision},
    terminal::paint::{ColourRole, Line, Painter, Rect, RemainingArea, Span, cells, wrap_words},
    tui::{
        outage_label,
        registry::{self, Action},
        ui::{StatusLine, Ui},
    },
};

/// The answer to the last key, or the totals of the run.
pub(crate) fn draw_status_line(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let line = match (&ui.status.line, &snapshot.run_until) {
        _ if let Some(replay) = &snapshot.replay_status => {
            paint.span_line(format!("   {replay} (any key stops)"), ColourRole::Text)
        }
        (Some(status), _) => status_text(paint, status),
        (None, Some(condition)) => paint.span_line(
            format!("   running until {condition} (space stops)"),
            ColourRole::Text,
        ),
        (None, None) => {
            let server = ui.options.server.as_ref();
            let address =
                server.map_or_else(String::new, |server| format!("   {}", server.join_url(0)));
            let tally = tally_text(snapshot, "messages died");
            let is_long = address.width() + tally.width() > usize::from(area.width);
            let tally = if is_long {
                tally_text(snapshot, "died")
            } else {
                tally
            };
            Line::from(vec![
                paint.span(address, ColourRole::Text),
                paint.span(tally, ColourRole::Dim),
            ])
        }
    };
    paint.line(area, 0, &line);
}

/// A refusal has a mark.
pub(crate) fn status_text(paint: &Painter<'_>, status: &StatusLine) -> Line<'static> {
    let role = if matches!(status, StatusLine::Refused(_)) {
        ColourRole::Error
    } else {
        ColourRole::Text
    };
    paint.span_line(format!(" {} {status}", paint.glyphs.mark(role)), role)
}

fn tally_text(snapshot: &Snapshot, died: &str) -> String {
    let Tally {
        reads,
        stale_reads,
        writes,
        refused,
        timed_out,
        lost,
        partition,
        down,
        ..
    } = &snapshot.tally;
    let failed = refused + timed_out;
    let some = |count: u64, word: &str| {
        if count > 0 {
            format!("  {word} {count}")
        } else {
            String::new()
        }
    };
    let (dropped, branches) = (
        some(lost + partition + down, died),
        some(snapshot.run.branches().len() as u64, "branches"),
    );
    // The number would help to answer a question.
    let stale = if snapshot.has_question() {
        String::new()
    } else {
        format!(" ({stale_reads} stale)")
    };
    format!("   reads {reads}{stale}  writes {writes}  failed {failed}{dropped}{branches}")
}

/// The key for help, which lists all others, at the right end. Returns the free columns left of it.
pub(crate) fn draw_help_hint(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui) -> Option<u16> {
    [Action::Help, Action::Close]
        .into_iter()
        .find_map(|action| draw_key_hint(paint, area, ui, action))
}

/// The oldest warning and the key that closes it, instead of all hints.
pub(crate) fn draw_warning(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui) {
    let Some(problem) = ui.status.warnings.first() else {
        return;
    };
    let text = format!(" {} {problem}", paint.glyphs.mark(ColourRole::Error));
    paint.clear(area);
    ui.frame.hints.clear();
    let room = draw_key_hint(paint, area, ui, Action::Close).unwrap_or(area.width);
    let text = paint.clip(&text, usize::from(room.saturating_sub(1)));
    paint.text(
        Rect {
            width: room,
            ..area
        },
        0,
        text,
        ColourRole::Error,
    );
}

/// A key and its action, at the right end. Returns the free columns left of it; `None` if the action has no key now.
fn draw_key_hint(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, action: Action) -> Option<u16> {
    let key = registry::key_in(ui.layer(), action)?;
    let label = format!(" {} ", registry::entry(action)?.label);
    let hint = paint.mixed_line(&[(&key, ColourRole::Accent), (&label, ColourRole::Dim)]);
    let x = paint.line_right(area, 0, &hint);
    ui.frame.hints.push((
        Rect {
            x: area.x + x,
            width: area.width - x,
            ..area
        },
        action,
    ));
    Some(x)
}

/// As many keys as fit, the most useful first, and at the right end the key that lists all. Notes their positions for clicks.
pub(crate) fn draw_key_hints(
    paint: &mut Painter<'_>,
    area: Rect,
    ui: &mut Ui,
    snapshot: &Snapshot,
) {
    let room = draw_help_hint(paint, area, ui).map_or(area.width, |free| free.saturating_sub(2));
    let (layer, help) = (
        ui.layer(),
        ui.frame.hints.first().map(|(_, action)| *action),
    );
    let mut x: u16 = 1;
    for entry in registry::hints(layer).filter(|entry| Some(entry.action) != help) {
        let Some(key) = registry::key_in(layer, entry.action) else {
            continue;
        };
        let resumes = entry.action == Action::PauseOrRun && !snapshot.is_running();
        let label = format!(" {}", if resumes { "run" } else { entry.label });
        let hint = paint.mixed_line(&[(&key, ColourRole::Accent), (&label, ColourRole::Dim)]);
        let place = Rect {
            x: area.x + x,
            width: cells(hint.width()),
            ..area
        };
        if x.saturating_add(place.width) > room {
            break;
        }
        paint.line(place, 0, &hint);
        ui.frame.hints.push((place, entry.action));
        x += place.width + 2;
    }
}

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
