//! Two runs side by side on one clock: this run, and an abandoned branch of it or the same seed with another setting.
//!
//! ```text
//! this run: read level ONE              │ beside it: read level ALL
//!  ≠ DIVERGED 2 values: …               │  = CONVERGED all 3 replicas hold ▲ green
//!  ╔ 1 ams ══════╗    ╭ 2 lon ──────╮   │  ╔ 1 ams ══════╗    ╭ 2 lon ──────╮
//! ── so far ─────────────────────────────────────────────────────────────────────
//!  stale reads   2 of 9 (22 %)          │ 0 of 7
//! ```

mod state;

use unicode_width::UnicodeWidthStr;

use crate::{
    action::{Command, SettingChange},
    base::{LazyValue, SimDuration},
    check::pluralize,
    lab::{CompareWith, Comparison, ComparisonKind, LaboratoryRequest, Snapshot},
    scenario::{PresetChange, Scenario},
    sentences::setting_text,
    sim::{ClusterView, OperationOutcome},
    terminal::paint::{ColourRole, Line, Painter, Rect, RemainingArea, Span, bold, cells},
    tui::{
        cluster,
        knobs::{Knob, KnobState},
        panels,
        registry::Action,
        ui::{
            Effect, ListChoice, ListEntry, ListKind, Overlay, Ui, View, branch_entries,
            with_heading,
        },
    },
};

use super::{
    definition::{Dock, ViewDefinition},
    metrics::{percent, quantile, sorted},
};
pub(crate) use state::CompareViewState;

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    dock: Dock::FullScreen,
    draw,
    on_action: |ui, action, _| (action == Action::Close).then(|| ui.end_comparison()),
    ..ViewDefinition::DEFAULT
};

/// Events below each cluster.
const EVENT_ROWS: u16 = 8;
const MIN_HEIGHT_FOR_EVENTS: u16 = 28;
/// If there is too little room, statistics are left out.
const MIN_CLUSTER_HEIGHT: u16 = 5;
/// Columns for the names of the statistics.
const NAME_WIDTH: u16 = 15;

fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let Some(comparison) = snapshot.comparison.as_deref() else {
        let nothing = "nothing stands beside this run: V chooses a setting to compare it with from the beginning, or an \
                       abandoned future (step back and give another command: the old future is kept)";
        let text = snapshot.replay_status.as_deref().unwrap_or(nothing);
        return paint.paragraph(area, 1, 1, text, ColourRole::Text);
    };
    let mut rows = RemainingArea(area);
    let statistics = statistics_lines(paint, area.width, [snapshot, &comparison.other]);
    let mut notes = notes(comparison);
    // The last note is about keys.
    notes.truncate(notes.len() - usize::from(ui.export.is_some()));
    let wanted = cells(statistics.len() + notes.len() + 1);
    let mut below = RemainingArea(
        rows.take_bottom(wanted.min(area.height.saturating_sub(MIN_CLUSTER_HEIGHT + 2))),
    );
    let titles = titles(ui, snapshot, comparison);
    // Both sides have the same width, and so the same layout. The line between them is drawn first.
    let left = Rect {
        width: area.width / 2,
        ..rows.0
    };
    let right = Rect {
        x: left.right(),
        ..left
    };
    let (bar, border) = (
        paint.glyphs.frame.vertical_left,
        paint.style(ColourRole::Border),
    );
    for y in left.top()..left.bottom() {
        paint.cell((left.right() - 1, y).into(), bar, border);
    }
    let layout = draw_side(paint, left, (ui, snapshot), &titles.0);
    let _ = draw_side(paint, right, (ui, &comparison.other), &titles.1);
    (ui.frame.columns, ui.frame.cards) = (layout.columns, layout.cards);
    paint.rule(below.take_top(1), "side by side, so far");
    let notes: Vec<_> = notes
        .iter()
        .map(|note| paint.span_line(format!(" {note}"), ColourRole::Dim))
        .collect();
    paint.lines(
        below.take_bottom(cells(notes.len()).min(below.0.height / 2)),
        &notes,
    );
    paint.lines(below.0, &statistics);
}

/// The titles of both sides.
fn titles(ui: &Ui, snapshot: &Snapshot, comparison: &Comparison) -> (String, String) {
    let other = &comparison.other;
    match (&comparison.kind, ui.views.compare) {
        (
            ComparisonKind::Branch {
                fork_point,
                branch_end: end,
            },
            _,
        ) => {
            let is_beyond = other.view.position.at > end.at;
            let beyond = if is_beyond {
                format!(", left at {}: runs on by itself", end.at)
            } else {
                String::new()
            };
            (
                "this line".into(),
                format!("branch, parted at {}{beyond}", fork_point.at),
            )
        }
        (
            ComparisonKind::Changed {
                change: Some(change),
                ..
            },
            _,
        ) => ("this run".into(), format!("with {change}")),
        (ComparisonKind::Changed { change: None, .. }, Some(knob)) => {
            let name = knob.name().trim_start();
            let setting = |snapshot: &Snapshot| match knob.state(snapshot) {
                Ok(KnobState { value, .. }) => format!("{name} {value}"),
                Err(_) => format!("no {name}"),
            };
            (
                format!("this run: {}", setting(snapshot)),
                format!("beside it: {}", setting(other)),
            )
        }
        (ComparisonKind::Changed { change: None, .. }, None) => {
            ("this run".into(), "beside it".into())
        }
    }
}

/// One run: its title, its headline, its events and its cluster.
fn draw_side(
    paint: &mut Painter<'_>,
    area: Rect,
    (ui, snapshot): (&Ui, &Snapshot),
    title: &str,
) -> cluster::CardLayout {
    let mut rows = RemainingArea(area);
    // Without the column of the line between the sides.
    let text_area = |area: Rect| Rect {
        width: area.width - area.width.min(1),
        ..area
    };
    let title = paint.clip(
        &format!(" {title}"),
        usize::from(area.width.saturating_sub(1)),
    );
    paint.text(text_area(rows.take_top(1)), 0, title, ColourRole::Title);
    panels::draw_headline(paint, text_area(rows.take_top(1)), snapshot);
    if area.height >= MIN_HEIGHT_FOR_EVENTS {
        let mut below = RemainingArea(rows.take_bottom(EVENT_ROWS + 1));
        paint.rule(text_area(below.take_top(1)), "last events");
        panels::draw_events(paint, text_area(below.0), ui, snapshot);
    }
    let partitions = rows.take_bottom(u16::from(!snapshot.view.partitions.is_empty()));
    panels::draw_partitions(paint, partitions, ui, snapshot);
    cluster::draw(paint, rows.0, ui, snapshot)
}

/// The statistics of a run so far, with their names.
fn statistics(snapshot: &Snapshot) -> Vec<(&'static str, String)> {
    let tally = &snapshot.tally;
    let (done, failed) = (tally.reads + tally.writes, tally.refused + tally.timed_out);
    let took = |read: bool| {
        let succeeded = snapshot.operations.operations.iter().filter(|operation| {
            operation
                .answer
                .as_ref()
                .is_some_and(OperationOutcome::is_ok)
                && (operation.act.verb() == "read") == read
        });
        describe_quantiles(&sorted(
            succeeded.filter_map(|it| Some(it.returned?.at.at.since(it.invoked.at.at))),
        ))
    };
    let times = sorted(snapshot.run.ledger().times_to_consistency());
    let of = |part: u64, all: u64| format!("{part} of {all}{}", percent(part, all));
    vec![
        ("stale reads", of(tally.stale_reads, tally.reads)),
        ("answered", of(done, done + failed)),
        ("reads took", took(true)),
        ("writes took", took(false)),
        ("everywhere in", describe_quantiles(&times)),
        (
            "lost writes",
            snapshot
                .lost_writes()
                .iter()
                .map(|(_, lost)| lost)
                .sum::<u64>()
                .to_string(),
        ),
        ("messages", tally.sent.to_string()),
    ]
}

/// The median and the 95th percentile of sorted times.
fn describe_quantiles(times: &[SimDuration]) -> String {
    match (quantile(times, 50), quantile(times, 95)) {
        (Some(middle), Some(slow)) if times.len() > 1 => format!("p50 {middle}  p95 {slow}"),
        (Some(only), _) => only.to_string(),
        (None, _) => "none yet".into(),
    }
}

/// Explanations below the statistics.
fn notes(comparison: &Comparison) -> Vec<String> {
    match &comparison.kind {
        ComparisonKind::Branch { .. } => {
            vec!["one clock; what you do now happens on this line only (V ends)".into()]
        }
        ComparisonKind::Changed { refused, .. } => {
            let both = "one clock, one seed; what you do happens on both sides (V ends)".to_owned();
            let last = refused.last().map(|why| match refused.len() {
                1 => format!("not done beside it: {why}"),
                many => format!("{many} commands were not done beside it, the last: {why}"),
            });
            let waiting = (comparison.waiting > 0).then(|| {
                let commands = pluralize(comparison.waiting as u64, "command");
                format!("{commands} still to come beside it: things take longer there")
            });
            waiting.into_iter().chain(last).chain([both]).collect()
        }
    }
}

/// A line for each statistic, with its value in both runs.
fn statistics_lines(paint: &Painter<'_>, width: u16, runs: [&Snapshot; 2]) -> Vec<Line<'static>> {
    let width = usize::from(width.saturating_sub(NAME_WIDTH) / 2);
    let [here, there] = runs.map(statistics);
    let line = |((name, here), (_, there)): (&(&str, String), &(&str, String))| {
        let style = paint.style(ColourRole::Text);
        // Differences are bold.
        let style = if here == there { style } else { bold(style) };
        let here = paint.clip(here, width.saturating_sub(2));
        let gap = " ".repeat(width.saturating_sub(here.width()));
        Line::from(vec![
            paint.span(
                format!(" {name:<width$}", width = usize::from(NAME_WIDTH) - 1),
                ColourRole::Dim,
            ),
            Span::styled(here, style),
            Span::raw(gap),
            Span::styled(paint.clip(there, width), style),
        ])
    };
    here.iter().zip(&there).map(line).collect()
}

impl Ui {
    /// Lists runs to compare with. If there is a comparison already, opens its view, or ends it from there.
    pub(crate) fn compare(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        match (&snapshot.comparison, self.view) {
            (Some(_), View::Compare) => self.end_comparison(),
            (Some(_), _) => {
                self.view = View::Compare;
                Vec::new()
            }
            (None, _) => {
                let preventions = snapshot
                    .explanation
                    .preventions
                    .iter()
                    .cloned()
                    .map(change_entry);
                let mut entries =
                    with_heading("What would have prevented it", preventions.collect());
                entries.push(ListEntry::heading(
                    "The same seed and commands, from the beginning, with",
                ));
                entries.extend(cluster_wide_candidates(snapshot).chain(knob_candidates(snapshot)));
                entries.extend(with_heading(
                    "An abandoned future",
                    branch_candidates(snapshot).collect(),
                ));
                self.open_list(ListKind::Compare, entries)
            }
        }
    }

    /// Lists the changes of the explanation, and asks for their prices.
    pub(crate) fn open_cures(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        self.overlay = Overlay::list(ListKind::Cures, cure_entries(snapshot));
        vec![Effect::Request(LaboratoryRequest::TryCures)]
    }

    /// More seeds may change the order. A selection that the user has moved stays with its cure.
    pub(crate) fn refresh_cures(&mut self, snapshot: &Snapshot) {
        let Some(list) = self.overlay.list_of(ListKind::Cures) else {
            return;
        };
        let first = list.filtered().iter().position(|entry| !entry.is_heading());
        let chosen = Some(list.selected_choice())
            .filter(|it| *it != ListChoice::Heading && first != Some(list.selected));
        list.entries = cure_entries(snapshot);
        list.selected = list
            .filtered()
            .iter()
            .position(|entry| Some(&entry.choice) == chosen.as_ref())
            .unwrap_or(0);
        list.move_selection(0);
    }

    pub(crate) fn end_comparison(&mut self) -> Vec<Effect> {
        self.view = View::Cluster;
        self.views.compare = None;
        self.status.show("one run again");
        vec![Effect::Request(LaboratoryRequest::Comparison(None))]
    }

    /// Starts the comparison and opens its view.
    pub(crate) fn compare_with(&mut self, other: CompareWith, knob: Option<Knob>) -> Vec<Effect> {
        (self.view, self.views.compare) = (View::Compare, knob.or(self.views.compare));
        vec![Effect::Request(LaboratoryRequest::Comparison(Some(other)))]
    }
}

fn change_entry(change: PresetChange) -> ListEntry {
    let text = change.description.clone();
    ListEntry::new(
        ListChoice::Compare(CompareWith::Change(change), None),
        "with",
        text,
    )
}

/// Until their prices are known: the changes that prevent the anomaly of this run.
fn cure_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let Some(ranking) = &snapshot.explanation.cures else {
        return snapshot
            .explanation
            .preventions
            .iter()
            .cloned()
            .map(change_entry)
            .collect();
    };
    let mut entries = Vec::new();
    for group in ranking.cures.chunk_by(|a, b| a.effect == b.effect) {
        entries.push(ListEntry::heading(group[0].effect.name()));
        entries.extend(group.iter().map(|cure| change_entry(cure.change.clone())));
    }
    entries
}

/// Every abandoned branch.
pub(crate) fn branch_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    let entries = branch_entries(snapshot).into_iter().enumerate();
    entries.map(|(index, entry)| {
        let text = format!("branch {}: {}", entry.label, entry.text);
        ListEntry::new(
            ListChoice::Compare(CompareWith::Branch(index), None),
            "beside",
            text,
        )
    })
}

/// Changes of the whole cluster: levels for all, copies, routing of clients, features of the protocol.
fn cluster_wide_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    let (scenario, settings) = (&snapshot.scenario, &snapshot.view.settings);
    let everybody = |route: &str, words: &str| PresetChange {
        set: scenario
            .clients
            .iter()
            .map(|client| format!("clients.{}.route={route}", client.name))
            .collect(),
        description: words.into(),
    };
    let levels = [("one", "ONE"), ("quorum", "QUORUM"), ("all", "ALL")];
    let levels = levels.map(|(level, name)| {
        PresetChange::new(
            format!("levels={level}"),
            format!("reads and writes at {name}"),
        )
    });
    let routes = [
        everybody("sticky", "sticky sessions for everybody"),
        everybody(
            "round_robin",
            "requests sent to one replica after the other",
        ),
    ];
    let others = PresetChange::of_protocol(settings, scenario.replicas.len())
        .into_iter()
        .filter(|change| !change.set[0].starts_with("levels="));
    let changes = levels
        .into_iter()
        .chain(routes)
        .chain(others)
        .collect::<Vec<_>>();
    let described = |scenario: &Scenario| format!("{:?}{:?}", scenario.settings, scenario.clients);
    let has_effect = move |change: &PresetChange| {
        scenario
            .with_changes(&change.set)
            .is_ok_and(|other| described(&other) != described(scenario))
    };
    changes.into_iter().filter(has_effect).map(change_entry)
}

/// Every other value of every knob.
fn knob_candidates(snapshot: &Snapshot) -> impl Iterator<Item = ListEntry> {
    Knob::all_with_state(snapshot)
        .into_iter()
        .flat_map(move |(knob, state)| {
            let Ok(state) = state else { return Vec::new() };
            let entry = |command: &Command| {
                let Command::Set(setting) = command else {
                    return None;
                };
                let value = partial_value(knob, setting, snapshot);
                let value = value.unwrap_or_else(|| setting_text(setting, &snapshot.scenario));
                let choice = ListChoice::Compare(CompareWith::Setting(setting.clone()), Some(knob));
                Some(ListEntry::new(
                    choice,
                    knob.name().trim_start(),
                    format!("{value}, not {}", state.value),
                ))
            };
            state
                .alternatives
                .iter()
                .filter_map(entry)
                .collect::<Vec<_>>()
        })
}

/// The new value of a knob that changes only a part of a setting. The description of the whole setting would not show it.
fn partial_value(knob: Knob, setting: &SettingChange, snapshot: &Snapshot) -> Option<String> {
    // The names of such knobs are indented.
    let mut view = knob
        .name()
        .starts_with(' ')
        .then(|| ClusterView::clone(&snapshot.view))?;
    match setting {
        SettingChange::AntiEntropy(next) => view.settings.anti_entropy = *next,
        SettingChange::Hints(_) => view.settings.protocol.apply_setting(setting),
        _ => return None,
    }
    let mut changed = snapshot.clone();
    changed.view = LazyValue::new(move || view.clone());
    Some(knob.state(&changed).ok()?.value)
}
