//! Chooses what the user could try next, for the caption and the key line.
//!
//! A user who follows the advice in a new cluster presses these keys:
//!
//! ```text
//! w ─► read elsewhere ─► a stale read stops the clock ─► e ─► g ─► p ─► w on both sides
//!   ─► P ─► g ─► a write is lost ─► Space ─► the settings, the presets and the course
//! ```
//!
//! Any other command ends this tour. From then on, the caption names only remedies.

mod advice;
mod cap;
mod index;
mod partition;
mod replication;
mod sql;

use laggard_explain::{
    EventCategory,
    diagnosis::RepairPlan,
    sentences::{mid_sentence, possessive},
    stage::is_stage,
};
use laggard_run::{CommandSource, LoggedCommand, check::Loss};
use laggard_sim::{
    NodeId,
    action::{Command, KeyOperation},
    client_name,
};
use laggard_support::text::{clip, pluralize};
use laggard_view::{Snapshot, SqlStatus, caption::CaptionKind};

pub(crate) use self::advice::Advice;
#[cfg(test)]
pub(crate) use self::advice::Purpose;
use self::advice::{AdviceKind, NAME_WIDTH, clip_name, name, repair, run_until_converged};
use crate::course::lessons::opens_with_script;
use crate::tui::{
    keys::{Action, main_key},
    state::{Requester, SidePanel, Ui, View, key_source, next_write},
};

/// Returns advice about one topic, or `None` if the topic does not apply at this moment.
type Advisor = fn(&Ui, &Snapshot) -> Option<Advice>;

/// The advisors, the most urgent first.
const ADVISORS: [Advisor; 12] = [
    about_stale_read,
    about_script,
    about_outage,
    about_route,
    sql::about_sql,
    replication::about_primary,
    index::about_index,
    replication::about_regions,
    partition::about_partitions,
    about_failure,
    about_false_suspicion,
    about_divergence,
];

/// The actions that the tour asks for, with any kind of replication.
const TOUR_ACTIONS: [Action; 6] = [
    Action::Write,
    Action::Read,
    Action::Isolate,
    Action::Heal,
    Action::Promote,
    Action::RepairNow,
];

/// A run with more commands than this has left the tour far behind.
const MAX_TOUR_COMMANDS: usize = 64;

/// Returns the advice as a sentence, or `None` if the user should only wait or needs none.
pub(crate) fn advice(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    let advice = choose_advice(ui, snapshot)?;
    // A lost write is the goal of the tour, and only a look back at it remains.
    let is_over = !snapshot.findings.losses.is_empty() && advice.action != Action::StepBack;
    if advice.kind == AdviceKind::Tour && (is_over || has_left_tour(snapshot)) {
        return None;
    }
    Some(advice.text(snapshot))
}

/// Returns the sentence that says how to go on from the result of a conflict, or from the chart of a
/// partition. Unlike other advice, it may take the row of the caption's second sentence.
pub(crate) fn conclusion(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    if let Some(step) = cap::next_step(ui, snapshot) {
        return Some(step);
    }
    if !is_at_rest(ui, snapshot) || ui.view != View::Replicas {
        return None;
    }
    about_siblings(ui, snapshot).map(|advice| advice.text(snapshot))
}

/// Offers another client while the user's last two commands are writes of one client at two replicas,
/// the second of which had not received the first. The user has probably expected a conflict.
pub(crate) fn second_writer(ui: &Ui, snapshot: &Snapshot) -> Option<String> {
    let [.., earlier, later] = &snapshot.run().log()[..snapshot.run().applied_commands()] else {
        return None;
    };
    let typed_write = |logged: &LoggedCommand| {
        let keys = [Action::Write, Action::WriteTyped].map(key_source);
        if !keys.contains(&logged.cause) || !matches!(logged.command, Command::Submit(_)) {
            return None;
        }
        snapshot.operations.operation(logged.op)
    };
    let first = typed_write(earlier)?;
    let second = typed_write(later)?;
    let node = *second.contacts.first()?;
    let record = snapshot.run().ledger().record(second.key, first.write()?)?;
    let had_first = record
        .reflected(node)
        .is_some_and(|since| since < second.invoked.time());
    let settings = &snapshot.view.settings;
    let could_conflict = settings.leaderless().is_some()
        && !settings.is_crdt(second.key)
        && first.contacts.first() != Some(&node)
        && !had_first;
    let is_one_client = [first.client, second.client] == [ui.selection.client; 2]
        && !snapshot.run().simulation().is_keyboard(second.client);
    let next = ui.selection.next_client(snapshot);
    if !could_conflict || !is_one_client || snapshot.is_behind_wall(next.id(snapshot), node) {
        return None;
    }
    Some(format!(
        "Both writes are {}. Press {} to write as {}.",
        possessive(&clip_name(&snapshot.client_name(second.client))),
        main_key(Action::Client),
        clip_name(&next.name(snapshot))
    ))
}

/// Says how to get a stale read, if the user has written at one replica and has then read at another
/// one too late.
pub(crate) fn after_missed_stale_read(
    ui: &Ui,
    snapshot: &Snapshot,
    latest: CaptionKind,
) -> Option<String> {
    let mut recent = snapshot.operations.operations.iter().rev();
    let read = recent.next()?;
    let write = recent.next()?;
    let is_typed = |op| {
        let logged = snapshot.run().logged_op(op);
        logged.is_some_and(|logged| matches!(logged.cause, CommandSource::Key(_)))
    };
    let last_fault = snapshot.operations.faults.last();
    let is_attempt = latest == CaptionKind::Read(read.op)
        && is_typed(read.op)
        && is_typed(write.op)
        && last_fault.is_none_or(|fault| fault.position < write.invoked);
    if !is_attempt || !snapshot.clock.is_running() || ui.exercise.is_active() {
        return None;
    }

    let node = snapshot.replica_of_operation(read)?;
    let record = snapshot.run().ledger().record(read.key, write.write()?)?;
    let arrived = record.reflected(node)?;
    // Holding the clock helps only if the write needs no time to be acknowledged.
    let written = write.invoked.time();
    let was_behind =
        write.returned?.time() == written && written < arrived && arrived <= read.invoked.time();
    let [pause, write] = [Action::PauseOrRun, Action::Write].map(main_key);
    let replica = name(snapshot, node);
    was_behind.then(|| {
        format!("{replica} had caught up. Press {pause} before {write} to hold the clock.")
    })
}

/// Returns true once the user has healed a partition, and the replicas agree again.
pub(crate) fn has_finished_tour(ui: &Ui, snapshot: &Snapshot) -> bool {
    is_at_rest(ui, snapshot)
        && snapshot.clock.is_running()
        && snapshot.findings.tally.partition > 0
        && snapshot.findings.tally.writes > 0
        && snapshot.script.next == 0
        && snapshot.session.restarts.first_scenario.is_none()
        && about_siblings(ui, snapshot).is_none()
}

/// Returns true if the replicas agree, and only the user can change that.
fn is_at_rest(ui: &Ui, snapshot: &Snapshot) -> bool {
    let is_guided = ui.exercise.is_active()
        || is_within_script(snapshot)
        || snapshot.view.runs_program()
        || snapshot.comparison.is_some();
    let has_other_clients =
        ui.options.server.is_some() || snapshot.run().simulation().workload_running();
    !is_guided
        && !has_other_clients
        && !snapshot.playhead.is_in_past()
        && snapshot.view.partitions.is_empty()
        && snapshot.focus.convergence.converged()
}

/// Returns true if an SQL server is still applying writes that it has received.
fn is_applying(snapshot: &Snapshot) -> bool {
    SqlStatus::all(snapshot).any(SqlStatus::is_applying)
}

/// Returns the action that the advice names, or `None` if another replica must be selected first.
pub(crate) fn advised_action(ui: &Ui, snapshot: &Snapshot) -> Option<Action> {
    let advice = choose_advice(ui, snapshot)?;
    advice.select.is_none().then_some(advice.action)
}

pub(crate) fn choose_advice(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if ui.exercise.is_active() || snapshot.run().halt().is_some() {
        return None;
    }
    if is_before_script(snapshot)
        && let Some(advice) = about_beginning(snapshot)
    {
        return Some(advice);
    }
    if snapshot.playhead.is_in_past() {
        let advice = Advice::new(Action::Write, "write in the past, which starts a branch");
        return Some(advice).filter(|advice| !index::is_refused(advice, ui, snapshot));
    }
    let mut advice = ADVISORS
        .iter()
        .find_map(|advise| advise(ui, snapshot))
        .or_else(|| about_agreement(ui, snapshot))?;
    // Do not ask the user to select a replica that is already selected.
    if advice.select == Some(ui.selection.replica) {
        advice.select = None;
    }
    let is_premature = asks_waiting_client(&advice, ui, snapshot)
        || matches!(
            advice.action,
            Action::Heal | Action::Isolate | Action::RunUntilConverged
        ) && awaits_success(snapshot);
    (!is_premature && !index::is_refused(&advice, ui, snapshot)).then_some(advice)
}

/// Suggests beginning the script, if the preset is a lesson or a stage, or has a story.
fn about_beginning(snapshot: &Snapshot) -> Option<Advice> {
    let scenario = &snapshot.scenario;
    if let Some(lesson) = &scenario.lesson {
        let length = pluralize(u64::from(lesson.minutes), "minute");
        let purpose = format!("begin the lesson, which takes {length}");
        return Some(Advice::new(Action::NextSentence, purpose).remedy());
    }
    if scenario.stage.is_some() || is_stage(scenario) {
        let has_task = scenario
            .script
            .first()
            .is_some_and(|step| step.prompt().is_some());
        let purpose = if has_task {
            "read your task"
        } else {
            "run the stage"
        };
        return Some(Advice::new(Action::NextSentence, purpose));
    }
    opens_with_script(scenario)
        .then(|| Advice::new(Action::NextSentence, "play the script").remedy())
}

/// Returns true if the last operation still waits, and will succeed without any help.
fn awaits_success(snapshot: &Snapshot) -> bool {
    let last = snapshot.operations.operations.last();
    last.is_some_and(|operation| snapshot.time_until_success(operation.op).is_some())
}

/// Returns true if the advice asks a client for an operation, while that client still
/// waits for its last one.
fn asks_waiting_client(advice: &Advice, ui: &Ui, snapshot: &Snapshot) -> bool {
    let node = advice.select.or(ui.selection.target());
    let Requester::Existing(client) = ui.selection.client_at(node, snapshot) else {
        return false;
    };
    matches!(advice.action, Action::Write | Action::Read)
        && snapshot.run().simulation().is_waiting(client)
}

/// Suggests the explanation while a stale read is the newest event.
fn about_stale_read(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let is_newest = snapshot
        .recent
        .events
        .first()
        .is_some_and(|event| event.category == EventCategory::StaleRead);
    let is_stale = snapshot.focus.convergence.is_stale(ui.selection.replica);
    let is_open = ui.side_panel == SidePanel::Explanation;
    let applies = !snapshot.clock.is_running() && is_newest && is_stale && !is_open;
    applies.then(|| Advice::new(Action::Explain, "see why that read was stale"))
}

/// Suggests the next step of a script that has begun.
fn about_script(_: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    is_within_script(snapshot)
        .then(|| Advice::new(Action::NextSentence, "continue the script").remedy())
}

/// Returns true if the preset has a script, and nothing has happened yet.
pub(crate) fn is_before_script(snapshot: &Snapshot) -> bool {
    // A program and a workload cause events by themselves.
    let is_busy = snapshot.view.runs_program() || snapshot.run().simulation().workload_running();
    let is_untouched =
        snapshot.recent.events.is_empty() || (is_busy && snapshot.run().applied_commands() == 0);
    snapshot.script.next == 0 && snapshot.script.steps > 0 && is_untouched
}

/// Returns true if the script has begun and has steps left.
pub(crate) fn is_within_script(snapshot: &Snapshot) -> bool {
    snapshot.script.next > 0 && snapshot.script.upcoming.is_some()
}

/// Suggests bringing the selected replica back up.
fn about_outage(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let recovery = snapshot.run().simulation().recovery(ui.selection.replica)?;
    Some(repair(&recovery, snapshot))
}

/// Suggests a read while the client's route, rather than the selection, chooses the replica.
fn about_route(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let client = snapshot.view.clients.get(ui.selection.client.index())?;
    if !ui.selection.is_routed {
        return None;
    }
    let whose = possessive(&clip_name(&client_name(&client.name)));
    let whose = mid_sentence(&whose);
    Some(Advice::new(
        Action::Read,
        format!("read at the next replica on {whose} route"),
    ))
}

/// Suggests removing the cause if the last operation has failed, because the next one would fail
/// too.
fn about_failure(_: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let last = snapshot.operations.operations.last()?;
    if last.answer.as_ref()?.is_ok() || snapshot.recent.lost_message(last).is_some() {
        return None;
    }
    let slow = snapshot.slow_round_trip(last);
    let timeout = snapshot.view.settings.timeout_of(last.act.kind());
    if slow.is_some_and(|slow| slow.round_trip > timeout) {
        return Some(Advice::new(Action::Settings, "set a longer timeout").remedy());
    }
    let simulation = snapshot.run().simulation();
    let mut replicas = snapshot.present_replicas().into_iter();
    let recovery = replicas.find_map(|node| simulation.recovery(node))?;
    Some(repair(&recovery, snapshot))
}

/// Suggests inspecting a replica that wrongly believes another to be down, although there is no
/// partition.
fn about_false_suspicion(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if !snapshot.view.partitions.is_empty() || ui.side_panel == SidePanel::Details {
        return None;
    }
    let is_up = |node: &NodeId| snapshot.view.is_up(*node) && !snapshot.waits_for_copy(*node);
    snapshot.node_ids().filter(is_up).find_map(|observer| {
        let believed_down = &snapshot.view.replica(observer).believes_down;
        let suspect = believed_down.iter().copied().find(is_up)?;
        let purpose = format!(
            "see that {} wrongly believes {} is down",
            name(snapshot, observer),
            name(snapshot, suspect)
        );
        Some(Advice::new(Action::Inspect, purpose).at(observer).remedy())
    })
}

/// Returns the advice for replicas that differ although there is no partition.
fn about_divergence(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if snapshot.focus.convergence.converged() {
        return None;
    }
    if let Some(RepairPlan::Commands(commands, _)) = &snapshot.diagnosis.convergence_plan {
        let behind = snapshot.replicas_left_behind();
        // The user has switched read repair on in order to see it work.
        if let Requester::Existing(client) = ui.selection.client_at(ui.selection.target(), snapshot)
            && matches!(commands[..], [Command::Repair(_)])
            && !behind.is_empty()
            && snapshot.is_repaired_by_read(client, ui.selection.replica)
        {
            return Some(Advice::repairing(Action::Read, behind));
        }
        return commands.first().map(|command| repair(command, snapshot));
    }

    let is_stale = |node: &NodeId| {
        snapshot.focus.convergence.is_stale(*node) && !snapshot.waits_for_copy(*node)
    };
    let is_replicating = snapshot
        .view
        .messages
        .iter()
        .any(|message| message.blocked_by.is_none())
        || is_applying(snapshot);
    let stale = std::iter::once(ui.selection.replica)
        .chain(snapshot.node_ids())
        .find(is_stale);
    let operations = snapshot.operations.operations.iter();
    let mut since_first_write = operations.skip_while(|operation| operation.act.is_read());
    if is_replicating
        && !since_first_write.any(|operation| operation.act.is_read())
        && let Some(node) = stale.filter(|node| !has_lost_copy(snapshot, *node))
    {
        // A program need not ever catch up.
        let when = if snapshot.view.runs_program() {
            "while it is behind"
        } else {
            "before it catches up"
        };
        let purpose = format!("read at {} {when}", name(snapshot, node));
        return Some(Advice::new(Action::Read, purpose).at(node));
    }

    if matches!(
        snapshot.diagnosis.convergence_plan,
        Some(RepairPlan::Nothing)
    ) {
        return None;
    }
    Some(run_until_converged())
}

/// Returns true if a link has lost a write for `node`, so that it may not catch up soon.
fn has_lost_copy(snapshot: &Snapshot, node: NodeId) -> bool {
    let mut in_flight = snapshot.view.messages.iter();
    let mut dropped = snapshot.dropped_messages().iter();
    in_flight.any(|message| {
        message.to == node
            && message.is_lost()
            && (message.content.is_none() || message.carries.is_some())
    }) || dropped.any(|message| message.to == node && message.carries.is_some())
}

/// Says how the selected client can merge the siblings that its replica holds.
fn about_siblings(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let node = ui.selection.replica;
    let simulation = snapshot.run().simulation();
    let siblings = simulation.held(node, snapshot.focus.key).versions();
    let last = snapshot.operations.operations.last()?;
    if siblings.len() < 2 || !snapshot.view.is_up(node) || !last.answer.as_ref()?.is_ok() {
        return None;
    }
    let has_read = last.act.is_read()
        && last.client == ui.selection.client
        && last.contacts.last() == Some(&node)
        && last.versions() == siblings;
    let advice = if has_read {
        Advice::new(
            Action::Write,
            "write one value that replaces these siblings",
        )
    } else {
        Advice::new(
            Action::Read,
            "read the siblings, so that the next write can merge them",
        )
    };
    Some(advice.remedy())
}

/// Returns the advice for a cluster in which all replicas agree and there is no partition.
fn about_agreement(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if !snapshot.focus.convergence.converged() || has_finished_tour(ui, snapshot) {
        return None;
    }
    let selected = name(snapshot, ui.selection.replica);
    let tally = &snapshot.findings.tally;
    let is_alone = snapshot.view.replicas.len() == 1;
    let is_worth_reading = tally.reads == 0 || tally.writes > 0;
    Some(if let Some(advice) = about_siblings(ui, snapshot) {
        advice
    } else if let Some(loss) = snapshot.findings.losses.last() {
        let value = lost_value(snapshot, loss);
        Advice::new(
            Action::StepBack,
            format!("step back and see how {value} was lost"),
        )
    } else if snapshot.has_cache() && is_alone && is_worth_reading {
        Advice::new(Action::Read, "read through the cache")
    } else if tally.writes == 0 {
        let write = next_write_text(snapshot);
        Advice::new(Action::Write, format!("{write} at {selected}"))
    } else if is_alone {
        Advice::new(
            Action::Write,
            "write again; a single replica never disagrees",
        )
    } else if tally.partition == 0 && has_left_tour(snapshot) {
        return None;
    } else if tally.partition == 0
        && (snapshot.view.settings.sql().is_some()
            || snapshot.view.settings.is_index(ui.selection.replica))
    {
        let purpose = format!("cut {selected} off, then write and watch its lag");
        Advice::new(Action::Isolate, purpose)
    } else if tally.partition == 0 {
        let purpose = format!("cut {selected} off, then write on both sides");
        Advice::new(Action::Isolate, purpose)
    } else if snapshot.clock.is_running() {
        return None;
    } else {
        Advice::new(Action::PauseOrRun, "let time run")
    })
}

/// Returns true once the user has done something that the tour does not ask for, and so needs no idea
/// for the next experiment.
fn has_left_tour(snapshot: &Snapshot) -> bool {
    let log = snapshot.run().log();
    if snapshot.comparison.is_some()
        || snapshot.session.restarts.first_scenario.is_some()
        || log.len() > MAX_TOUR_COMMANDS
        || !snapshot.run().branches().is_empty()
    {
        return true;
    }
    let keys = TOUR_ACTIONS.map(key_source);
    log.iter().any(|logged| {
        matches!(logged.cause, CommandSource::Key(_)) && !keys.contains(&logged.cause)
    })
}

/// Returns words such as `write green` or `increment by 1`.
fn next_write_text(snapshot: &Snapshot) -> String {
    let write = next_write(snapshot);
    let object = match &write {
        KeyOperation::Write { value, .. } => value.to_string(),
        KeyOperation::Update(update) => update.words().short_object(),
        KeyOperation::Read => return write.verb().to_owned(),
    };
    format!("{} {}", write.verb(), clip_name(&object))
}

/// Returns a lost value, with its key unless that is the shown key.
fn lost_value(snapshot: &Snapshot, loss: &Loss) -> String {
    let value = clip(&loss.value.to_string(), NAME_WIDTH, "~");
    if loss.key == snapshot.focus.key {
        return value;
    }
    let key = clip(snapshot.view.key_name(loss.key), NAME_WIDTH, "~");
    format!("{key}={value}")
}

#[cfg(test)]
mod tests {
    use super::{RepairPlan, Snapshot, advice};
    use crate::tui::tests::{driver::Driver, pictures::monitored, regions};

    fn text(driver: &Driver) -> String {
        advice(&driver.ui, &driver.snapshot()).unwrap_or_default()
    }

    #[test]
    fn the_advice_from_a_stale_read_to_a_branch() {
        let mut driver = Driver::after(3, "");
        let steps = ["w2r", "eg||pw", "1", "w |||Pg||,,,,,,,,,,"];
        let lines = steps.map(|keys| {
            driver.keys(keys);
            text(&driver)
        });
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press e to see why that read was stale.
        Press 1, then w to write on that side too.
        Press w to write on this side too, at ams.
        Press w to write in the past, which starts a branch.
        ");
    }

    #[test]
    fn the_advice_while_all_replicas_agree() {
        let lines = [
            text(&Driver::built_in("lesson-copies")),
            text(&Driver::after(1, "w|")),
            text(&Driver::after(3, "pw|||P|||||||||||||||| ")),
            text(&Driver::played(monitored(), "2")),
        ];
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press n to begin the lesson, which takes 5 minutes.
        Press w to write again; a single replica never disagrees.
        Press Space to let time run.
        Press 1, then w to write at the primary; a replica refuses.
        ");
    }

    #[test]
    fn the_advice_for_a_sql_database_in_good_health() {
        let mut driver = regions::driver("postgres-saved-profile");
        let lines = ["2", "1w|||"].map(|keys| {
            driver.keys(keys);
            text(&driver)
        });
        insta::assert_snapshot!(lines.join("\n"), @r"
        Press 1, then w to write at db1, the primary; then read elsewhere.
        Press p to cut db1 off, then write and watch its lag.
        ");
    }

    #[test]
    fn the_advice_without_a_repair_plan_and_on_a_route() {
        let mut driver = Driver::after(3, "wr");
        let mut snapshot = Snapshot::clone(&driver.snapshot());
        snapshot.diagnosis.convergence_plan = Some(RepairPlan::Nothing);
        assert_eq!(advice(&driver.ui, &snapshot), None);
        driver.ui.selection.is_routed = true;
        assert_eq!(
            text(&driver),
            "Press r to read at the next replica on your route."
        );
    }
}
