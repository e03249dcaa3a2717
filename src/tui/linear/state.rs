//! The laboratory behind the lines, and its state in plain sentences.

use std::{collections::BTreeSet, fmt::Write as _, sync::Arc};

use laggard_lab::{
    ClockState, GoalProgress, Laboratory, LaboratoryOptions, LaboratoryRequest, Notification,
    ReplicaFreshness, Snapshot, StaleReadAction,
    sentences::{GOAL_MISSED, challenge_text, goal_reached_text, list_text},
    text::join,
};
use laggard_run::check::pluralize;
use laggard_sim::{
    DisplayNames, NodeId, Seed,
    data::{KeyState, Version},
    scenario::Scenario,
};

use crate::{
    terminal::theme::{ASCII, ColourDepth, Theme, ThemeKind},
    tui::{outage_label::OutageLabel, settings::SettingId, sql_status::SqlStatus, ui::Ui},
};

#[derive(Debug)]
pub struct Repl {
    pub(super) laboratory: Laboratory,
    pub(super) ui: Ui,
    /// The events up to this step of the run have been printed.
    pub(super) reported_step: u64,
    /// The next step of the script when its text was printed last.
    pub(super) reported_script_step: usize,
}

impl Repl {
    pub fn new(scenario: Arc<Scenario>, seed: Seed) -> Self {
        let ui = Ui::new(Theme::new(ThemeKind::Mono, ColourDepth::None), &ASCII);
        let options = LaboratoryOptions {
            seed,
            first_stale_read: StaleReadAction::Ignore,
            clock: ClockState::Running,
        };
        let is_challenge = scenario.allowed_actions.is_some();
        let mut laboratory = Laboratory::opened(scenario, options);
        if is_challenge {
            drop(laboratory.handle(LaboratoryRequest::Try));
        }
        drop(laboratory.handle(LaboratoryRequest::Pause));
        Self {
            laboratory,
            ui,
            reported_step: 0,
            reported_script_step: 0,
        }
    }

    /// Without the notification, which was printed as the result of its request.
    pub(super) fn snapshot(&mut self) -> Snapshot {
        let mut snapshot = self.ui.shown(&self.laboratory.snapshot());
        snapshot.notification = Notification::default();
        snapshot
    }
}

/// The goal of a challenge with its actions; `None` for other presets.
pub(super) fn describe_challenge(snapshot: &Snapshot) -> Option<String> {
    let goal = snapshot.scenario.goal.as_ref()?;
    let allowed = snapshot.scenario.allowed_actions.as_ref()?;
    Some(format!("Goal: {}", challenge_text(&goal.text, allowed)))
}

/// How far the attempt at a goal has come; `None` without one.
pub(super) fn describe_attempt(snapshot: &Snapshot) -> Option<String> {
    let attempt = snapshot.goal_attempt.as_ref()?;
    Some(match attempt.progress() {
        GoalProgress::ActionsLeft(left) => format!("{} left.", pluralize(left as u64, "action")),
        GoalProgress::NeedsTime => {
            "No action is left. Wait, and the run reaches the goal by itself.".into()
        }
        GoalProgress::Missed => GOAL_MISSED.into(),
        GoalProgress::Reached(needed) => goal_reached_text(needed, attempt.goal.actions),
    })
}

/// Takes sentences, one a line.
pub(in crate::tui) type LineOutput<'a> = &'a mut dyn FnMut(&str);

/// Spells out the signs that a screen reader cannot say. Names and values of the user stay as they are.
pub(super) fn to_plain_text(text: &str) -> String {
    let text: String = text.chars().filter(|c| !c.is_control()).collect();
    [
        ("→", "->"),
        ("–", "-"),
        ("−", "-"),
        ("×", "x"),
        ("…", "..."),
        ("·", "."),
        ("≤", "<="),
        ("≥", ">="),
    ]
    .iter()
    .fold(text, |text, (sign, words)| text.replace(sign, words))
}

pub(super) fn print_settings(snapshot: &Snapshot, say: LineOutput<'_>) {
    for (setting, state) in SettingId::all_with_state(snapshot) {
        if let Ok(state) = state {
            say(&format!(
                "{}: {}. {}",
                setting.name().trim(),
                state.value,
                state.meaning
            ));
        }
    }
}

/// `3 replicas: ams, lon, nyc`.
pub(super) fn describe_replicas(snapshot: &Snapshot) -> String {
    const MAX_NAMES: usize = 12;
    let replicas = &snapshot.view.replicas;
    let names = list_text(replicas.iter().map(|replica| &replica.name), MAX_NAMES);
    format!("{}: {names}", pluralize(replicas.len() as u64, "replica"))
}

/// Prints whether the replicas agree, then a line for each replica, then partitions and lost writes.
pub(in crate::tui) fn print_status(snapshot: &Snapshot, ui: &Ui, say: LineOutput<'_>) {
    let view = &snapshot.view;
    let convergence = &snapshot.convergence;
    say(&format!(
        "At {}{}: {} on {}: {} over {} replicas, {} in flight.",
        view.position.at,
        if snapshot.is_in_past() {
            ", in the past"
        } else {
            ""
        },
        convergence.word(),
        snapshot.key_name(snapshot.focus),
        pluralize(
            count_values(convergence.groups.iter().map(|(held, _)| held)),
            "value"
        ),
        convergence.copies,
        view.messages.len(),
    ));
    for index in 0..view.replicas.len() {
        let selected = ui.selection.replica.index() == index && ui.export.is_none();
        say(&(describe_replica(index, snapshot) + if selected { ", selected" } else { "" }));
        if let Some(sql) = SqlStatus::of(NodeId::at(index), snapshot) {
            let fields: Vec<_> = sql
                .fields()
                .iter()
                .map(|(name, text)| format!("{name}: {text}."))
                .collect();
            say(&format!("  {}", fields.join(" ")));
        }
    }
    if snapshot.view.sides.len() > 1 {
        let names = |side: &Vec<NodeId>| view.names.nodes(side).join(" ");
        say(&format!(
            "A partition: {}.",
            join(view.sides.iter().map(names), " | ")
        ));
    } else if !view.partitions.is_empty() {
        let links = pluralize(view.partitions.len() as u64, "link");
        say(&format!(
            "{links} partitioned; every replica still reaches every other by some way."
        ));
    }
    for (key, lost) in snapshot.lost_writes() {
        let of = if key == snapshot.focus {
            ""
        } else {
            &format!(" of {}", snapshot.key_name(key))
        };
        say(&format!(
            "{}{of} LOST.",
            pluralize(lost, "acknowledged write")
        ));
    }
}

/// `2 lon: holds blue (v2), STALE by 1 version for 2s, DOWN`.
fn describe_replica(index: usize, snapshot: &Snapshot) -> String {
    let replica = &snapshot.view.replicas[index];
    let owns = replica.owns[snapshot.focus.index()];
    let contents = if owns {
        describe_contents(&replica.held[snapshot.focus.index()], &snapshot.view.names)
    } else {
        "keeps no copy".into()
    };
    let mut line = format!("{} {}: {contents}", index + 1, replica.name);
    match snapshot.freshness(NodeId::at(index)) {
        ReplicaFreshness::Stale(stale) => {
            let versions = pluralize(stale.versions, "version");
            let age = snapshot.view.position.at.since(stale.since);
            // Writing to a String cannot fail.
            let _ = write!(line, ", STALE by {versions} for {age}");
        }
        ReplicaFreshness::InConflict => line += ", IN CONFLICT",
        ReplicaFreshness::Fresh if owns => line += ", fresh",
        ReplicaFreshness::Fresh | ReplicaFreshness::Hidden => {}
    }
    if let Some(outage) = OutageLabel::of_replica(replica) {
        line.extend([", ", outage.large]);
    }
    line
}

/// The versions that lost against the shown one. A delete that lost is no value.
fn kept_losers(held: &KeyState) -> impl Iterator<Item = &Arc<Version>> {
    held.hidden_versions()
        .iter()
        .filter(|version| !version.value.is_tombstone())
}

/// The number of different values in these states. Each sibling and each kept loser counts, and so does nothing.
fn count_values<'a>(states: impl Iterator<Item = &'a KeyState>) -> u64 {
    let mut digests = BTreeSet::new();
    for held in states {
        if held.all_versions().len() > 1 {
            let versions = held.versions().iter().chain(kept_losers(held));
            digests.extend(versions.map(|version| KeyState::One(Arc::clone(version)).digest()));
        } else {
            digests.insert(held.digest());
        }
    }
    digests.len() as u64
}

/// `holds figs (v3) and keeps the loser jam (v2)`.
fn describe_contents(held: &KeyState, names: &DisplayNames) -> String {
    let name =
        |version: &Arc<Version>| format!("{} ({})", version.value, names.version(version.name()));
    let shown = held
        .versions()
        .iter()
        .map(name)
        .collect::<Vec<_>>()
        .join(" and ");
    match &kept_losers(held).map(name).collect::<Vec<_>>()[..] {
        _ if held.is_empty() => "holds nothing".into(),
        [] => format!("holds {shown}"),
        [loser] => format!("holds {shown} and keeps the loser {loser}"),
        losers => format!(
            "holds {shown} and keeps the losers {}",
            losers.join(" and ")
        ),
    }
}
