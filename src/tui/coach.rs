//! Chooses what the user could try next, for the caption and the key line. `sentences::Advice` has
//! the wording.
//!
//! A user who follows the advice in a new cluster presses these keys:
//!
//! ```text
//! w ─► read elsewhere ─► a stale read stops the clock ─► e ─► g ─► p ─► w on both sides
//!   ─► P ─► g ─► a write is lost ─► , ─► a command in the past ─► B
//! ```

mod partition;
mod replication;
mod sql;

use laggard_explain::{EventCategory, diagnosis::RepairPlan};
use laggard_lab::{
    Snapshot,
    sentences::{
        Advice,
        Tip::{
            self, BeginLesson, ContinueScript, ExplainStaleRead, FindLoss, FirstWrite,
            InspectFalseBelief, Isolate, ReadBeforeCatchUp, ReadRouted, Run, RunUntilAgreed,
            SwitchBranch, TryFaults, WriteAgain, WriteAlone, WriteInPast,
        },
    },
};
use laggard_run::check::Loss;
use laggard_sim::{NodeId, action::KeyOperation, data::CrdtUpdate};
use laggard_support::text::clip;

use super::{
    members::{present_replicas, waits_for_copy},
    registry::{self, Action, KeymapLayer},
    sql_status::SqlStatus,
    ui::{SidePanel, Ui, next_write},
};
use replication::{about_repair, advise, advise_at, clip_name, name};

/// Returns advice about one topic, or `None` if the topic does not apply at this moment.
type Topic = fn(&Ui, &Snapshot) -> Option<Advice>;

/// The topics, the most urgent first.
const TOPICS: [Topic; 11] = [
    about_stale_read,
    about_script,
    about_outage,
    about_route,
    sql::about_sql,
    replication::about_primary,
    replication::about_regions,
    partition::about_partitions,
    about_failure,
    about_beliefs,
    about_divergence,
];

/// Returns the advice as a sentence, or `None` if the user should only wait.
pub(super) fn advice(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    let mut advice = choose_advice(ui, snapshot)?;
    if matches!(advice.tip, Tip::Heal) && snapshot.walls().next().is_none() {
        advice.tip = Tip::RestoreLinks;
    }
    let key = registry::named(advice.command())
        .and_then(|action| registry::key_in(KeymapLayer::Main, action));
    Some(advice.text(&key.unwrap_or_default().replace("space", "Space")))
}

fn is_applying(snapshot: &Snapshot) -> bool {
    SqlStatus::all(snapshot).any(SqlStatus::is_applying)
}

/// Returns the action that the advice names, or `None` if another replica must be selected first.
pub(super) fn advised_action(ui: &Ui, snapshot: &Snapshot) -> Option<Action> {
    let advice = choose_advice(ui, snapshot)?;
    if advice.select.is_some() {
        return None;
    }
    registry::named(advice.command())
}

fn choose_advice(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if ui.exercise.is_active() {
        return None;
    }
    if let Some(lesson) = &snapshot.scenario.lesson
        && is_before_script(snapshot)
    {
        return Some(advise(BeginLesson {
            minutes: lesson.minutes,
        }));
    }
    if snapshot.is_in_past() {
        return Some(advise(WriteInPast));
    }
    let mut advice = TOPICS
        .iter()
        .find_map(|topic| topic(ui, snapshot))
        .unwrap_or_else(|| advise(about_agreement(ui, snapshot)));
    // Do not ask the user to select a replica that is already selected.
    advice
        .select
        .take_if(|(index, _)| *index == ui.selection.replica.index());
    (!is_under_way(&advice, ui, snapshot)).then_some(advice)
}

/// Returns true if the advice asks the selected client for an operation, while that client still
/// waits for its last one.
fn is_under_way(advice: &Advice, ui: &Ui, snapshot: &Snapshot) -> bool {
    let action = registry::named(advice.command());
    let stays_on_side = advice
        .select
        .as_ref()
        .is_none_or(|(index, _)| snapshot.share_side(NodeId::at(*index), ui.selection.replica));
    matches!(action, Some(Action::Write | Action::Read))
        && stays_on_side
        && snapshot.run.simulation().is_waiting(ui.selection.client)
}

/// Suggests the explanation while a stale read is the newest event.
fn about_stale_read(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let is_newest = snapshot
        .events
        .first()
        .is_some_and(|event| event.category == EventCategory::StaleRead);
    let is_stale = snapshot.is_stale(ui.selection.replica);
    let is_open = ui.side_panel == SidePanel::Explanation;
    let applies = !snapshot.is_running() && is_newest && is_stale && !is_open;
    applies.then(|| advise(ExplainStaleRead))
}

/// Suggests the next step of a script that has begun.
fn about_script(_: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    is_within_script(snapshot).then(|| advise(ContinueScript))
}

/// Returns true if the preset has a script, and nothing has happened yet.
pub(super) fn is_before_script(snapshot: &Snapshot) -> bool {
    snapshot.script.next == 0 && snapshot.script.steps > 0 && snapshot.events.is_empty()
}

/// Returns true if the script has begun and has steps left.
pub(super) fn is_within_script(snapshot: &Snapshot) -> bool {
    snapshot.script.next > 0 && snapshot.script.upcoming.is_some()
}

/// Suggests bringing the selected replica back up.
fn about_outage(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let recovery = snapshot.run.simulation().recovery(ui.selection.replica)?;
    Some(about_repair(&recovery, snapshot))
}

/// Suggests a read while the client's route, rather than the selection, chooses the replica.
fn about_route(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let client = snapshot.view.clients.get(ui.selection.client.index())?;
    ui.selection
        .is_routed
        .then(|| advise(ReadRouted(clip_name(&client.name))))
}

/// Suggests bringing a replica back up if the last operation has failed, because the next one would
/// fail too.
fn about_failure(_: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let answer = snapshot.operations.operations.last()?.answer.as_ref()?;
    if answer.is_ok() {
        return None;
    }
    let simulation = snapshot.run.simulation();
    let mut replicas = present_replicas(snapshot).into_iter();
    let recovery = replicas.find_map(|node| simulation.recovery(node))?;
    Some(about_repair(&recovery, snapshot))
}

/// Suggests inspecting a replica that wrongly believes another to be down, although there is no
/// partition.
fn about_beliefs(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if !snapshot.view.partitions.is_empty() || ui.side_panel == SidePanel::Inspector {
        return None;
    }
    let is_up = |node: &NodeId| snapshot.is_up(*node) && !waits_for_copy(snapshot, *node);
    let false_belief = |by: NodeId| {
        let about = snapshot
            .replica(by)
            .believes_down
            .iter()
            .copied()
            .find(is_up)?;
        Some((by, about))
    };
    let (by, about) = snapshot.node_ids().filter(is_up).find_map(false_belief)?;
    let tip = InspectFalseBelief {
        by: name(snapshot, by),
        about: name(snapshot, about),
    };
    Some(advise_at(by, tip, snapshot))
}

/// Returns the advice for replicas that differ although there is no partition.
fn about_divergence(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if snapshot.convergence.converged() {
        return None;
    }
    if let Some(RepairPlan::Commands(commands, _)) = &snapshot.convergence_plan {
        return commands
            .first()
            .map(|command| about_repair(command, snapshot));
    }

    let is_stale = |node: &NodeId| snapshot.is_stale(*node) && !waits_for_copy(snapshot, *node);
    let is_moving = snapshot
        .view
        .messages
        .iter()
        .any(|message| message.held_since().is_none())
        || is_applying(snapshot);
    let stale = std::iter::once(ui.selection.replica)
        .chain(snapshot.node_ids())
        .find(is_stale);
    if is_moving
        && snapshot.tally.reads == 0
        && let Some(node) = stale
    {
        let tip = ReadBeforeCatchUp(name(snapshot, node));
        return Some(advise_at(node, tip, snapshot));
    }

    let is_hopeless = matches!(snapshot.convergence_plan, Some(RepairPlan::Nothing));
    Some(advise(if is_hopeless {
        WriteAgain
    } else {
        RunUntilAgreed
    }))
}

/// Returns the tip for a cluster in which all replicas agree and there is no partition.
fn about_agreement(ui: &Ui, snapshot: &Snapshot) -> Tip {
    let selected = name(snapshot, ui.selection.replica);
    let tally = &snapshot.tally;
    if !snapshot.run.branches().is_empty() {
        SwitchBranch
    } else if let Some(loss) = snapshot.losses.last() {
        FindLoss(lost_value(snapshot, loss, 9))
    } else if snapshot.has_cache()
        && snapshot.view.replicas.len() == 1
        && (tally.reads == 0 || tally.writes > 0)
    {
        Tip::ReadThroughCache
    } else if tally.writes == 0 {
        let write = match next_write(snapshot) {
            KeyOperation::Write { value, .. } => format!("write {}", clip_name(&value.to_string())),
            KeyOperation::Update(CrdtUpdate::Increment(amount)) => format!("add {amount}"),
            KeyOperation::Update(update) => clip_name(&update.to_string()),
            KeyOperation::Read => "read".to_owned(),
        };
        FirstWrite(write, selected)
    } else if snapshot.view.replicas.len() == 1 {
        WriteAlone
    } else if tally.partition == 0 && snapshot.view.settings.sql().is_some() {
        Tip::IsolateAndWatch(selected)
    } else if tally.partition == 0 {
        Isolate(selected)
    } else if snapshot.is_running() {
        TryFaults(selected)
    } else {
        Run
    }
}

/// Returns a lost value, with its key unless that is the shown key. Both are clipped to `width`
/// columns.
fn lost_value(snapshot: &Snapshot, loss: &Loss, width: usize) -> String {
    let value = clip(&loss.value, width, "~");
    if loss.key == snapshot.focus {
        return value;
    }
    format!("{}={value}", clip(snapshot.key_name(loss.key), width, "~"))
}
