//! The timeline bar: the whole run in one row, from 0 to a round time after its end. A click goes to that time.
//!
//! ```text
//!  0 ──w────p──⚑╲─P─1──┃────────┤                  20s      w p P  commands, by the key that gave them
//!                      playhead head                       ▾  a command of a script   ⚑  something went wrong
//!                                                           ╲  a branch parted        1  a mark
//! ```
//!
//! The scale grows in steps: between them only the playhead moves.

use std::cmp::Reverse;

use unicode_width::UnicodeWidthStr;

use crate::{
    base::{SimDuration, SimTime},
    lab::{CommandSource, LoggedCommand, Snapshot},
    terminal::paint::{ColourRole, Modifier, Painter, Position, Rect, Style, bold},
};

pub(super) use super::scale::TimeScale;
use super::ui::{SidePanel, Ui};

/// From this size on it is always shown.
const ALWAYS_SHOWN_SIZE: (u16, u16) = (110, 40);
/// Below this size it is never shown.
const MIN_SIZE: (u16, u16) = (80, 24);
/// On a smaller screen, the least height above the bar.
const MIN_BODY_HEIGHT: u16 = 17;

/// Of several symbols in one column the greatest is shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum TimelineSymbol<'a> {
    Branch,
    Command(Option<&'a str>),
    Anomaly,
    Mark(u8),
}

/// On a small screen the bar is shown only while the clock is paused, and not beside an explanation.
pub(super) fn is_shown(screen: Rect, body: Rect, ui: &Ui, snapshot: &Snapshot) -> bool {
    let fits = |(width, height)| screen.width >= width && screen.height >= height;
    let is_useful =
        snapshot.is_in_past() || (!snapshot.is_running() && ui.side_panel == SidePanel::Closed);
    let has_room =
        fits(ALWAYS_SHOWN_SIZE) || (fits(MIN_SIZE) && body.height >= MIN_BODY_HEIGHT && is_useful);
    ui.export.is_none() && snapshot.end.at > SimTime::ZERO && has_room
}

/// The time to which a click goes: that of the shown symbol, or else the start of the column.
pub(super) fn time_at(
    scale: TimeScale,
    at: Position,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Option<SimTime> {
    let in_column = symbols(ui, snapshot).filter(|(time, _)| scale.column(*time) == at.x);
    let shown = in_column
        .min_by_key(|(_, symbol)| Reverse(*symbol))
        .map(|(time, _)| time);
    scale
        .area
        .contains(at)
        .then(|| shown.unwrap_or_else(|| scale.time(at.x)))
}

fn symbols<'a>(
    ui: &'a Ui,
    snapshot: &'a Snapshot,
) -> impl Iterator<Item = (SimTime, TimelineSymbol<'a>)> {
    let command = |logged: &'a LoggedCommand| match &logged.cause {
        CommandSource::Key(key) => (logged.at.at, TimelineSymbol::Command(Some(key))),
        CommandSource::Script(_) | CommandSource::Program => {
            (logged.at.at, TimelineSymbol::Command(None))
        }
    };
    let branches = snapshot
        .fork_points()
        .into_iter()
        .map(|at| (at, TimelineSymbol::Branch));
    let commands = snapshot.run.log().iter().map(command);
    let anomalies = snapshot
        .run
        .known_anomalies()
        .positions()
        .map(|at| (at.at, TimelineSymbol::Anomaly));
    let marks = ui
        .marks
        .iter()
        .map(|mark| (mark.at.at, TimelineSymbol::Mark(mark.number)));
    let end = snapshot.end.at;
    branches
        .chain(commands)
        .chain(anomalies)
        .chain(marks)
        .filter(move |(at, _)| *at <= end)
}

/// `None` if the row is too narrow.
pub(super) fn draw(
    paint: &mut Painter<'_>,
    row: Rect,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Option<TimeScale> {
    let scale = TimeScale::new(row, snapshot.end.at)?;
    paint.text(row, 0, " 0", ColourRole::Dim);
    paint.text_right(
        row,
        0,
        &format!("{} ", SimDuration(scale.end)),
        ColourRole::Dim,
    );
    let (track, border) = (paint.glyphs.line.0, paint.style(ColourRole::Border));
    paint.fill_row(
        scale.area.x..=scale.column(snapshot.end.at),
        row.y,
        track,
        border,
    );
    let mut shown: Vec<Option<TimelineSymbol<'_>>> = vec![None; usize::from(scale.area.width)];
    for (time, symbol) in symbols(ui, snapshot) {
        let column = &mut shown[usize::from(scale.column(time) - scale.area.x)];
        *column = (*column).max(Some(symbol));
    }
    let playhead = scale.column(snapshot.view.position.at);
    for (column, symbol) in (scale.area.x..).zip(shown) {
        let (glyph, style) = match symbol.map(|symbol| symbol_style(paint, symbol)) {
            // The playhead reverses a symbol.
            Some((glyph, style)) if column == playhead => {
                (glyph, style.add_modifier(Modifier::REVERSED))
            }
            Some(shown) => shown,
            None if column == playhead => (
                paint.glyphs.bars[0][3].into(),
                paint.style(ColourRole::Selected),
            ),
            None => continue,
        };
        paint.cell(Position::new(column, row.y), &glyph, style);
    }
    Some(scale)
}

fn symbol_style(paint: &Painter<'_>, symbol: TimelineSymbol<'_>) -> (String, Style) {
    let glyphs = paint.glyphs;
    match symbol {
        TimelineSymbol::Branch => (glyphs.slants.1.into(), paint.style(ColourRole::Dim)),
        // A key with a longer name has no room.
        TimelineSymbol::Command(Some(key)) if key.width() == 1 => {
            (key.into(), bold(paint.style(ColourRole::Accent)))
        }
        TimelineSymbol::Command(_) => (glyphs.arrows[3].into(), paint.style(ColourRole::Accent)),
        TimelineSymbol::Anomaly => (glyphs.anomaly.into(), paint.style(ColourRole::Error)),
        TimelineSymbol::Mark(number) => (number.to_string(), bold(paint.style(ColourRole::Title))),
    }
}
