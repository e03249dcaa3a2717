//! What the first screen says in its free rows: what this is, and what to try.
//!
//! ```text
//! laggard · eventual consistency, live
//!
//! w 2 r      read an old value    n          watch this example
//! p w 2 w P  lose a write         :examples  more examples
//! c C        crash and restart    :course    the lessons
//!                                 K          settings: replicas, quorums
//! ```

use laggard_explain::stage::is_stage;
use laggard_support::text_layout::wrap;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::Color,
    text::Line,
    widgets::{Paragraph, Widget},
};
use unicode_width::UnicodeWidthStr as _;

use crate::{
    course::lessons::opening_story,
    presets::{DEFAULT_PRESET, builtin_text},
    tui::{
        keys::{Action, main_key},
        state::Ui,
    },
};

/// The name of the program, with and without its subject.
pub(super) const NAMES: [&str; 2] = ["laggard · eventual consistency, live", "laggard"];
const COLUMN_GAP: usize = 4;

/// Some keys, and what they do.
struct Offer {
    keys: String,
    label: &'static str,
}

impl Offer {
    fn new(keys: impl Into<String>, label: &'static str) -> Self {
        Self {
            keys: keys.into(),
            label,
        }
    }
}

/// Returns true until the user has given a command, changed a setting or begun the script.
pub(super) fn is_first_screen(ui: &Ui, snapshot: &Snapshot) -> bool {
    let run = snapshot.run();
    !ui.is_export
        && !ui.exercise.is_active()
        && run.log().is_empty()
        && run.pruned().is_none()
        && snapshot.script.next == 0
        && snapshot.session.restarts.first_scenario.is_none()
        && snapshot.comparison.is_none()
}

/// Draws as much as fits into the blank rows at the bottom of `body`. Returns true if that includes
/// the name of the program.
pub(super) fn draw(ui: &Ui, snapshot: &Snapshot, body: Rect, buffer: &mut Buffer) -> bool {
    let scenario = &snapshot.scenario;
    // These say by themselves what to do.
    if scenario.lesson.is_some() || is_stage(scenario) {
        return false;
    }
    let is_blank = |row: &Rect| {
        let mut cells = row.positions().map(|at| &buffer[at]);
        cells.all(|cell| {
            cell.symbol() == " " && [Color::Reset, buffer[body.as_position()].bg].contains(&cell.bg)
        })
    };
    // One blank row stays below the picture.
    let free = body
        .rows()
        .rev()
        .take_while(is_blank)
        .count()
        .saturating_sub(1);
    if free == 0 {
        return false;
    }

    let styles = ui.styles();
    let name = vec![Line::from(styles.span(NAMES[0], ColourRole::Title))];
    let mut about = Vec::new();
    // Otherwise the caption has it.
    if opening_story(scenario).is_none() && !scenario.about.is_empty() {
        let lines = wrap(&scenario.about, body.width).into_iter();
        about.extend(lines.map(|line| Line::from(styles.span(line, ColourRole::Text))));
    }
    let is_default = builtin_text(DEFAULT_PRESET) == Some(&scenario.text);
    let offers = offer_lines(is_default, snapshot, body.width, styles);
    let blank = vec![Line::default()];
    let forms: &[&[&Vec<Line<'_>>]] = if is_default {
        &[
            &[&name, &about, &blank, &offers],
            &[&name, &offers],
            &[&offers],
        ]
    } else {
        &[
            &[&name, &about, &blank, &offers],
            &[&about, &offers],
            &[&about],
            &[&offers],
        ]
    };
    let fits =
        |parts: &&&[&Vec<Line<'_>>]| (1..=free).contains(&parts.iter().map(|it| it.len()).sum());
    let Some(parts) = forms.iter().find(fits) else {
        return false;
    };
    let lines: Vec<Line<'_>> = parts.iter().copied().flatten().cloned().collect();
    let above = usize::from(body.height) - free + (free - lines.len()) / 2;
    if let Some(first) = body.rows().nth(above) {
        let area = Rect {
            height: body.bottom() - first.y,
            ..first
        };
        Paragraph::new(lines).render(area, buffer);
    }
    *parts[0] == name
}

/// Returns things to try, and beside them the ways to more. In a narrow window, these come below.
fn offer_lines(
    is_default: bool,
    snapshot: &Snapshot,
    width: u16,
    styles: Styles<'_>,
) -> Vec<Line<'static>> {
    let [write, read, isolate, heal] =
        [Action::Write, Action::Read, Action::Isolate, Action::Heal].map(main_key);
    let mut experiments = Vec::new();
    if snapshot.view.replicas.len() > 1 {
        // Only the default preset is known to have these outcomes.
        let [first, second] = if is_default {
            ["read an old value", "lose a write"]
        } else {
            ["write here, read there", "write on both sides"]
        };
        experiments.push(Offer::new(format!("{write} 2 {read}"), first));
        experiments.push(Offer::new(
            format!("{isolate} {write} 2 {write} {heal}"),
            second,
        ));
    }
    let outage = [Action::Crash, Action::Restart].map(main_key).join(" ");
    experiments.push(Offer::new(outage, "crash and restart"));

    let mut ways = Vec::new();
    if !snapshot.scenario.script.is_empty() {
        ways.push(Offer::new(
            main_key(Action::NextSentence),
            "watch this example",
        ));
    }
    ways.push(Offer::new(":examples", "more examples"));
    ways.push(Offer::new(":course", "the lessons"));
    ways.push(Offer::new(
        main_key(Action::Settings),
        "settings: replicas, quorums",
    ));

    let mut left = column(&experiments, styles);
    let right = column(&ways, styles);
    let [left_width, right_width] =
        [&left, &right].map(|lines| lines.iter().map(Line::width).max().unwrap_or(0));
    if left_width + COLUMN_GAP + right_width > width.into() {
        return [left, right].concat();
    }
    left.resize(left.len().max(right.len()), Line::default());
    for (line, way) in left.iter_mut().zip(right) {
        line.push_span(" ".repeat(left_width + COLUMN_GAP - line.width()));
        line.extend(way);
    }
    left
}

fn column(offers: &[Offer], styles: Styles<'_>) -> Vec<Line<'static>> {
    let width = offers
        .iter()
        .map(|offer| offer.keys.width())
        .max()
        .unwrap_or(0);
    let line = |offer: &Offer| {
        styles.span(format!("{:width$}  ", offer.keys), ColourRole::Accent)
            + styles.span(offer.label, ColourRole::Text)
    };
    offers.iter().map(line).collect()
}
