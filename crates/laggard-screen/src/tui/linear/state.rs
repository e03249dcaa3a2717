//! The state of a session in lines, and its description in plain sentences.

use std::{collections::BTreeSet, sync::Arc};

use laggard_explain::sentences::{client_cut_clause, list_text, sides_text};
use laggard_preset::settings::{
    Choice, Section, Setting, TABLE, client::guarantee_setting, network::LATENCY,
};
use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
use laggard_sim::{NodeId, Seed, data::KeyState, net::PartitionShape, scenario::Scenario};
use laggard_support::text::{capitalize, join, pluralize};
use laggard_term::theme::{ASCII, ColourDepth, Theme, ThemeKind};
use laggard_view::{
    ClockState, GoalProgress, Notification, Snapshot, SqlStatus,
    sentences::{GOAL_MISSED, goal_reached, promotion_text},
};

use super::{cache::cache_steps, contents::kept_losers, holder::Holder, output::LineOutput};
use crate::tui::{
    files::unsaved::{UnsavedWork, WorkSaver},
    state::{ListEntry, SettingRow, Ui, client_context, describe_tally, staleness_prediction},
};

/// A session in which typed lines are answered with sentences.
#[derive(Debug)]
pub struct Repl {
    pub(super) live: LiveSession,
    pub(super) ui: Ui,
    pub(super) saver: WorkSaver,
    /// The events up to this step of the run have been printed.
    pub(super) reported_step: u64,
    /// The index of the script's next step at the time its text was last printed.
    pub(super) reported_script_step: usize,
    /// The index of the search, if the last line has needed it and has changed nothing.
    pub(super) index: Option<Vec<ListEntry>>,
}

impl Repl {
    pub fn new(scenario: Arc<Scenario>, seed: Seed) -> Self {
        let ui = Ui::new(Theme::new(ThemeKind::Mono, ColourDepth::None), &ASCII);
        let options = SessionOptions {
            seed,
            auto_pause: AutoPause::Never,
            clock: ClockState::Running,
        };
        let mut live = LiveSession::opened(scenario, options);
        drop(live.handle(SessionRequest::Pause));
        Self {
            live,
            ui,
            saver: WorkSaver::default(),
            reported_step: 0,
            reported_script_step: 0,
            index: None,
        }
    }

    /// Returns what quitting must save.
    pub fn unsaved(&self) -> Vec<UnsavedWork> {
        self.saver.unsaved(&self.ui)
    }

    /// Returns a snapshot without its notification, which was already printed as the result of a
    /// request.
    pub(super) fn snapshot(&mut self) -> Snapshot {
        let mut snapshot = self.ui.shown(&self.live.snapshot());
        snapshot.session.notification = Notification::default();
        snapshot
    }
}

/// Describes the progress of the attempt at a goal, if there is one.
pub(super) fn describe_attempt(snapshot: &Snapshot) -> Option<String> {
    let attempt = snapshot.session.goal_attempt.as_ref()?;
    Some(match attempt.progress() {
        GoalProgress::ActionsLeft(left) => format!("{} left.", pluralize(left as u64, "action")),
        GoalProgress::NeedsTime => {
            "That works. If you wait, the run will reach the goal by itself.".into()
        }
        GoalProgress::Missed => GOAL_MISSED.into(),
        GoalProgress::Reached(needed) => goal_reached(needed, attempt.goal.actions).to_string(),
    })
}

/// Prints the settings of the selected client.
pub(super) fn print_session(ui: &Ui, snapshot: &Snapshot, say: LineOutput<'_>) {
    let client = ui.selection.client;
    say(&format!(
        "Client: {}. To change a setting, type for example set read your writes on.",
        snapshot.client_name(client)
    ));
    let tallies = snapshot.run().ledger().guarantee_tallies(client);
    for &setting in TABLE
        .iter()
        .filter(|setting| setting.section == Section::Client)
    {
        let Ok(current) = setting.current(client_context(client, snapshot)) else {
            continue;
        };
        let mut line = describe_setting(setting, &current, snapshot);
        let tally = tallies
            .iter()
            .find(|tally| guarantee_setting(tally.guarantee) == setting);
        if tally.is_some() {
            line = format!("{line} So far: {}.", describe_tally(tally, ui.glyphs));
        }
        say(&line);
    }
    print_target(ui, snapshot, say);
}

fn print_target(ui: &Ui, snapshot: &Snapshot, say: LineOutput<'_>) {
    let row = SettingRow::Target;
    let choices = ui.setting_choices(row, snapshot);
    if let Some(current) = choices.iter().find(|choice| choice.change.is_none()) {
        say(&format!("{}: {}", row.name(), current.label));
    }
}

/// Prints the settings of the cluster, including the rules that this run cannot change.
pub(super) fn print_settings(snapshot: &Snapshot, say: LineOutput<'_>) {
    for setting in TABLE
        .iter()
        .filter(|setting| setting.section != Section::Client)
    {
        if let Ok(current) = setting.current(snapshot.setting_context()) {
            say(&describe_setting(setting, &current, snapshot));
        }
    }
    if let Some(promotion) = promotion_text(&snapshot.view.settings.protocol) {
        say(&format!("promotion: {promotion}"));
    }
    if let Some(prediction) = staleness_prediction(snapshot) {
        say(&prediction);
    }
}

fn describe_setting(setting: &Setting, current: &Choice, snapshot: &Snapshot) -> String {
    if *setting == LATENCY {
        return format!(
            "latency: {}. A message typically takes this long.",
            snapshot.latency()
        );
    }
    let line = format!(
        "{}: {}. {}.",
        setting.label,
        current.name,
        capitalize(&current.meaning)
    );
    match current.preset_text() {
        Some(text) => format!("{line} In a preset, {text}."),
        None => line,
    }
}

/// Returns a list such as `3 replicas: ams, lon, nyc`.
pub(super) fn describe_replicas(snapshot: &Snapshot) -> String {
    const MAX_NAMES: usize = 12;
    let replicas = &snapshot.view.replicas;
    let names = list_text(replicas.iter().map(|replica| &replica.name), MAX_NAMES);
    format!("{}: {names}", pluralize(replicas.len() as u64, "replica"))
}

/// Describes the convergence, the cache, each replica, the partitions and the lost writes.
pub(crate) fn state_lines(snapshot: &Snapshot, selected: NodeId) -> Vec<String> {
    let mut lines = vec![describe_convergence(snapshot)];
    lines.extend(Holder::of_caches(snapshot).iter().map(Holder::row));
    lines.extend(cache_steps(snapshot));

    for node in snapshot.node_ids() {
        let row = Holder::of_replica(node, snapshot).row();
        let mark = if node == selected { ", selected" } else { "" };
        lines.push(format!("{} {row}{mark}", node.index() + 1));
        if let Some(sql) = SqlStatus::of(node, snapshot) {
            let fields = sql.fields();
            let sentences = fields.iter().map(|(name, text)| format!("{name}: {text}."));
            lines.push(format!("  {}", join(sentences, " ")));
        }
    }

    lines.extend(cut_sentences(snapshot));
    let view = &snapshot.view;
    let sides = snapshot.sides();
    if sides.len() > 1 {
        let sides = sides_text(&sides, &view.names);
        lines.push(format!("A partition: {sides}."));
    }
    for (key, lost) in snapshot.lost_writes() {
        let writes = pluralize(lost, "acknowledged write");
        if key == snapshot.focus.key {
            lines.push(format!("{writes} LOST."));
        } else {
            lines.push(format!("{writes} of {} LOST.", view.key_name(key)));
        }
    }
    lines
}

/// Says which clients are cut off, and how many links are cut if the replicas form no sides.
pub(crate) fn cut_sentences(snapshot: &Snapshot) -> Vec<String> {
    let view = &snapshot.view;
    let mut sentences = Vec::new();
    let mut replica_cuts = 0;
    for partition in &view.partitions {
        if let PartitionShape::Clients(cut) = &partition.shape {
            let clause = client_cut_clause(&view.names, cut);
            sentences.push(format!("{}.", capitalize(&clause)));
        } else {
            replica_cuts += 1;
        }
    }
    if snapshot.sides().len() <= 1 && replica_cuts > 0 {
        let count = pluralize(replica_cuts, "link");
        let reach = match view.sides.len() {
            0 | 1 => "every replica still reaches every other by some route".to_owned(),
            _ => format!("no route joins {}", sides_text(&view.sides, &view.names)),
        };
        sentences.push(format!("{count} partitioned; {reach}."));
    }
    sentences
}

/// Returns a sentence such as `At 3s: CONVERGED on color: 1 value over 3 replicas, 0 in flight.`
fn describe_convergence(snapshot: &Snapshot) -> String {
    let past = if snapshot.playhead.is_in_past() {
        ", in the past"
    } else {
        ""
    };
    let Some(convergence) = snapshot.shown_convergence() else {
        let key = snapshot.view.key_name(snapshot.focus.key);
        return format!(
            "At {}{past}: a question on {key}.",
            snapshot.view.position.time
        );
    };
    let values = count_values(convergence.groups.iter().map(|(held, _)| held));
    format!(
        "At {}{past}: {} on {}: {} over {}, {} in flight.",
        snapshot.view.position.time,
        convergence.word(),
        snapshot.view.key_name(snapshot.focus.key),
        pluralize(values, "value"),
        pluralize(convergence.copies as u64, "replica"),
        snapshot.view.messages.len() + snapshot.view.cache_messages().len(),
    )
}

/// Counts the different values in these states. Each sibling and each stored loser counts as a
/// value, and so does an empty state.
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
