//! One row that shows where the playhead is after a rewind.
//!
//! ```text
//! 0 ──partition──write──write───●╌╌╌heal╌╌╌╌LOST╌ 7.3 s    2.4 s ago
//! ```

use std::ops::Range;

use laggard_explain::sentences::short_duration;
use laggard_run::check::AnomalyKind;
use laggard_sim::{RunPosition, SharedSort, SimTime, action::Command};
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{IncidentKind, MaskedSnapshot};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    style::Style,
    widgets::{StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{axis::TimeAxis, commands::moves_wall};

/// The number of the latest commands, and of the latest anomalies, that may get a mark.
const MAX_MARKS: usize = 64;
/// The columns for the distance from the end. They are fixed, so that the track holds still.
const DISTANCE_WIDTH: u16 = 11;
/// The columns that the marks leave for the passing of time.
const MIN_TIME_COLUMNS: u16 = 10;

/// The whole branch as one row, with its commands, its anomalies and the playhead.
pub struct TimeRow<'a> {
    /// The run.
    pub snapshot: &'a MaskedSnapshot,
    /// The styles of the frame.
    pub styles: Styles<'a>,
}

/// The position of a [`TimeRow`] on the screen.
#[derive(Debug, Clone)]
pub struct TimeRowLayout {
    /// The cells of the track.
    pub area: Rect,
    /// The first time of each column. The columns of a word have the time of its mark.
    times: Vec<SimTime>,
    marks: Vec<TrackMark>,
}

#[derive(Debug, Clone)]
struct TrackMark {
    position: RunPosition,
    text: String,
    role: ColourRole,
    columns: Range<u16>,
}

impl TrackMark {
    fn new(position: RunPosition, text: &str, role: ColourRole) -> Self {
        Self {
            position,
            text: text.to_owned(),
            role,
            columns: 0..0,
        }
    }
}

/// The place in the run that a column of the row stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimeRowPlace {
    /// The end of the run.
    End,
    /// The beginning of the run, or the position of a mark.
    Position(RunPosition),
    /// A time between two marks.
    Time(SimTime),
}

impl TimeRowLayout {
    /// Gives the marks columns of their own, as words or else as initials. If even those are too many,
    /// a mark covers the earlier ones of its column.
    fn new(mut marks: Vec<TrackMark>, period: Range<SimTime>, area: Rect) -> Self {
        let time_columns = |marks: &[TrackMark]| {
            let needed = marks
                .iter()
                .map(|mark| mark.text.width() + 1)
                .sum::<usize>();
            area.width
                .checked_sub(cells(needed) + 1)
                .filter(|left| *left >= MIN_TIME_COLUMNS)
        };
        for role in [ColourRole::Title, ColourRole::Trouble] {
            if time_columns(&marks).is_some() {
                break;
            }
            for mark in marks.iter_mut().filter(|mark| mark.role == role) {
                mark.text = mark.text.chars().take(1).collect();
            }
        }
        let left = time_columns(&marks);
        let axis = TimeAxis::without_gaps(left.unwrap_or(area.width), period.clone());
        let mut times: Vec<_> = (0..axis.width())
            .map(|column| axis.period(column).start)
            .collect();
        for mark in &mut marks {
            let time = mark.position.time;
            let mut start = usize::from(axis.column(time));
            if left.is_some() {
                start = times.partition_point(|earlier| *earlier <= time);
                times.splice(start..start, vec![time; mark.text.width() + 1]);
            }
            mark.columns = cells(start)..cells(start + mark.text.width());
        }
        times.resize(area.width.into(), period.end);
        Self { area, times, marks }
    }

    /// Returns the place in the run that the screen column `x` stands for. The run ends at `end`.
    pub fn place_at(&self, x: u16, end: SimTime) -> TimeRowPlace {
        let column = x.saturating_sub(self.area.x);
        let time = self.times[usize::from(column.min(self.area.width - 1))];
        let passed = self.marks.iter().rfind(|mark| mark.columns.start <= column);
        match passed {
            _ if column + 1 >= self.area.width || time > end => TimeRowPlace::End,
            Some(mark) if time <= mark.position.time => TimeRowPlace::Position(mark.position),
            None if column == 0 => TimeRowPlace::Position(RunPosition::default()),
            _ => TimeRowPlace::Time(time),
        }
    }

    /// Returns the column of the playhead, which stands after the marks that it has passed.
    fn playhead_column(&self, playhead: RunPosition) -> u16 {
        let passed = self.marks.iter().rfind(|mark| mark.position <= playhead);
        let least = passed.map_or(0, |mark| mark.columns.end);
        let earlier = self.times.partition_point(|time| *time < playhead.time);
        cells(earlier.saturating_sub(1))
            .max(least)
            .min(self.area.width - 1)
    }
}

impl TimeRow<'_> {
    /// Returns the marks in their order. An anomaly replaces the command in whose step it appeared.
    fn marks(&self) -> Vec<TrackMark> {
        let mut marks = Vec::new();
        // Traffic has so many anomalies that the latest would tell nothing about the others.
        if let Some(anomalies) = self.snapshot.shown_anomalies()
            && anomalies.count() <= MAX_MARKS as u64
        {
            for anomaly in anomalies.iter() {
                let kind = match anomaly.kind {
                    AnomalyKind::StaleRead => IncidentKind::StaleRead,
                    AnomalyKind::LostWrite => IncidentKind::LostWrite,
                    _ => continue,
                };
                marks.push(TrackMark::new(
                    anomaly.position,
                    kind.word(),
                    ColourRole::Trouble,
                ));
            }
        }
        let mut later = None;
        for logged in self.snapshot.shown_commands().iter().rev().take(MAX_MARKS) {
            let name = logged.command.name();
            let next = later.replace(logged);
            let has_mark = match logged.command {
                Command::AddKey(_)
                | Command::Join(_)
                | Command::Leave(_)
                | Command::SetClient { .. } => false,
                Command::Set(_) | Command::SetLink { .. } => {
                    next.is_none_or(|next| next.command.name() != name)
                }
                Command::Heal(_) => !next.is_some_and(|next| moves_wall(logged, next)),
                _ => true,
            };
            if has_mark {
                let after = RunPosition {
                    step: logged.position.step + 1,
                    ..logged.position
                };
                marks.push(TrackMark::new(after, name, ColourRole::Title));
            }
        }
        marks.retain(|mark| mark.position > self.snapshot.playhead.beginning);
        marks.shared_sort_by_key(|mark| mark.position);
        marks.dedup_by_key(|mark| mark.position);
        marks
    }

    fn draw_track(&self, layout: &TimeRowLayout, buffer: &mut Buffer) {
        let playhead = self.snapshot.position();
        let here = layout.playhead_column(playhead);
        let mut put = |column: u16, text: &str, role| {
            let style = Style::reset().patch(self.styles.style(role));
            buffer.set_string(layout.area.x + column, layout.area.y, text, style);
        };
        put(0, &"╌".repeat(layout.area.width.into()), ColourRole::Border);
        put(0, &"─".repeat(here.into()), ColourRole::Accent);
        for mark in &layout.marks {
            let role = if mark.position > playhead {
                ColourRole::Dim
            } else {
                mark.role
            };
            put(mark.columns.start, &mark.text, role);
        }
        put(here, "●", ColourRole::Accent);
    }
}

impl StatefulWidget for TimeRow<'_> {
    type State = Option<TimeRowLayout>;

    fn render(self, area: Rect, buffer: &mut Buffer, state: &mut Self::State) {
        let Self { snapshot, styles } = self;
        let period = snapshot.playhead.beginning.time..snapshot.playhead.branch_end.time;
        let [first, last] = [period.start, period.end]
            .map(|time| styles.span(short_duration(time.since(SimTime::ZERO)), ColourRole::Dim));
        let widths = [
            Length(cells(first.width())),
            Fill(1),
            Length(cells(last.width())),
            Length(DISTANCE_WIDTH),
        ];
        let [first_area, track, last_area, distance_area] =
            Layout::horizontal(widths).spacing(1).areas(area);
        if track.is_empty() {
            return;
        }
        let distance = short_duration(period.end.since(snapshot.position().time));
        styles
            .span(format!("{distance} ago"), ColourRole::Title)
            .into_right_aligned_line()
            .render(distance_area, buffer);
        first.render(first_area, buffer);
        last.render(last_area, buffer);

        let layout = TimeRowLayout::new(self.marks(), period, track);
        self.draw_track(&layout, buffer);
        *state = Some(layout);
    }
}
