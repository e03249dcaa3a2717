//! Chooses the line of advice from the snapshot: always one, always for this moment. `sentences::Advice` has the words.
//!
//! ```text
//! w ─► read elsewhere ─► a stale read stops the clock ─► e ─► g ─► p ─► w on both sides, by two clients
//!   ─► P ─► g ─► a write is lost ─► , ─► a command in the past ─► B
//! ```

mod partition;
mod replication;
mod sql;

use unicode_width::UnicodeWidthStr;

use crate::{
    action::KeyOperation,
    base::{NodeId, WriteId},
    check::Loss,
    data::KeyState,
    lab::{
        EventCategory, GoalAttempt, GoalProgress, LessonPrompt, Snapshot, diagnosis::RepairPlan,
    },
    sentences::{
        self, Advice,
        Tip::{
            self, BeginLesson, ContinueScript, ExplainStaleRead, FindLoss, FirstWrite,
            InspectFalseBelief, Isolate, IsolateForTwoClients, ReadBeforeCatchUp, ReadRouted, Run,
            RunUntilAgreed, SwitchBranch, TryFaults, WriteAgain, WriteAlone, WriteInPast,
        },
        lost_write_text,
    },
    terminal::paint::clip,
};

use super::{
    sql_status::SqlStatus,
    ui::{Overlay, SidePanel, Ui, next_write},
};
use replication::{about_repair, advise, advise_at, clip_name, name, recover};

/// The columns of a line of advice: a terminal has 80, and its mark takes 3.
pub(super) const MAX_WIDTH: usize = 77;

/// The advice in words, with the keys that let time run and begin the script if these are to be pressed soon.
pub(super) fn advice(ui: &Ui, snapshot: &Snapshot) -> String {
    let script = &snapshot.script;
    let not_started = script.next == 0 && script.steps > 0 && snapshot.events.is_empty();
    if not_started && let Some(lesson) = &snapshot.scenario.lesson {
        return advise(BeginLesson {
            minutes: lesson.minutes,
        })
        .to_string();
    }
    let mut text = choose_advice(ui, snapshot).to_string();
    let is_paused =
        !snapshot.is_running() && (!snapshot.view.messages.is_empty() || is_applying(snapshot));
    let hints: &[&str] = match (is_paused, not_started) {
        (true, _) if text.contains("space") => &[],
        (true, _) => &sentences::PAUSED_HINTS,
        (false, true) => &[sentences::SCRIPT_HINT],
        (false, false) => &[],
    };
    text.push_str(
        hints
            .iter()
            .find(|hint| text.width() + hint.width() <= MAX_WIDTH)
            .unwrap_or(&""),
    );
    text
}

fn is_applying(snapshot: &Snapshot) -> bool {
    SqlStatus::all(snapshot).any(SqlStatus::is_applying)
}

/// The key that the advice begins with; `None` if another replica must be selected first.
pub(super) fn advised_key(ui: &Ui, snapshot: &Snapshot) -> Option<&'static str> {
    choose_advice(ui, snapshot).key_here()
}

fn choose_advice(ui: &Ui, snapshot: &Snapshot) -> Advice {
    let advice = snapshot
        .is_in_past()
        .then(|| advise(WriteInPast))
        .or_else(|| about_stale_read(ui, snapshot))
        .or_else(|| {
            Some(advise(
                script_progress(snapshot).map(|(said, all)| ContinueScript(said, all))?,
            ))
        })
        .or_else(|| about_outage(ui, snapshot))
        .or_else(|| about_route(ui, snapshot))
        .or_else(|| sql::about_sql(ui, snapshot))
        .or_else(|| replication::about_primary(ui, snapshot))
        .or_else(|| replication::about_regions(ui, snapshot))
        .or_else(|| partition::about_partitions(ui, snapshot))
        .or_else(|| about_beliefs(ui, snapshot))
        .or_else(|| about_divergence(ui, snapshot))
        .unwrap_or_else(|| advise(about_agreement(ui, snapshot)));
    // The selected replica need not be selected again.
    Advice {
        select: advice
            .select
            .filter(|(index, _)| *index != ui.selection.replica.index()),
        ..advice
    }
}

/// Only while the stale read is the newest event.
fn about_stale_read(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let is_newest = snapshot
        .events
        .first()
        .is_some_and(|event| event.category == EventCategory::StaleRead);
    let is_stale = snapshot.is_stale(ui.selection.replica);
    let is_open = ui.side_panel == SidePanel::Explanation;
    (!snapshot.is_running() && is_newest && is_stale && !is_open).then(|| {
        advise(ExplainStaleRead {
            script: script_progress(snapshot),
        })
    })
}

/// Sentences said and all of them, in the middle of a script.
fn script_progress(snapshot: &Snapshot) -> Option<(usize, usize)> {
    let script = &snapshot.script;
    (script.next > 0 && script.upcoming.is_some()).then_some(script.prompt_counts)
}

fn about_outage(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let fault = snapshot.replica(ui.selection.replica).status.recovery()?;
    Some(advise(recover(fault, ui.selection.replica, snapshot)))
}

/// While the keys leave the choice of the replica to the client's route.
fn about_route(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    let client = snapshot.view.clients.get(ui.selection.client.index())?;
    ui.selection
        .is_routed
        .then(|| advise(ReadRouted(clip_name(&client.name))))
}

/// A replica believes another one down that is up, and no partition explains it.
fn about_beliefs(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if !snapshot.view.partitions.is_empty() || ui.side_panel == SidePanel::Inspector {
        return None;
    }
    let up = |node: &NodeId| snapshot.is_up(*node);
    let wrong = |by: NodeId| {
        snapshot
            .replica(by)
            .believes_down
            .iter()
            .copied()
            .find(up)
            .map(|about| (by, about))
    };
    let (by, about) = snapshot.node_ids().filter(up).find_map(wrong)?;
    let tip = InspectFalseBelief {
        by: name(snapshot, by),
        about: name(snapshot, about),
    };
    Some(advise_at(by, tip, snapshot))
}

/// Replicas differ and there is no partition.
fn about_divergence(ui: &Ui, snapshot: &Snapshot) -> Option<Advice> {
    if snapshot.convergence.converged() {
        return None;
    }
    if let Some(RepairPlan::Commands(commands, _)) = &snapshot.convergence_plan {
        return commands
            .first()
            .map(|command| about_repair(command, snapshot));
    }
    let is_stale = |node: &NodeId| snapshot.is_stale(*node);
    let is_moving = snapshot
        .view
        .messages
        .iter()
        .any(|message| message.held_since().is_none())
        || is_applying(snapshot);
    let stale = std::iter::once(ui.selection.replica)
        .chain(snapshot.node_ids())
        .find(is_stale);
    if let Some(node) = stale.filter(|_| is_moving && snapshot.tally.reads == 0) {
        return Some(advise_at(
            node,
            ReadBeforeCatchUp(name(snapshot, node)),
            snapshot,
        ));
    }
    let is_hopeless = matches!(snapshot.convergence_plan, Some(RepairPlan::Nothing));
    Some(advise(if is_hopeless {
        WriteAgain
    } else {
        RunUntilAgreed
    }))
}

/// All replicas hold the same and there is no partition.
fn about_agreement(ui: &Ui, snapshot: &Snapshot) -> Tip {
    let (selected, tally) = (name(snapshot, ui.selection.replica), &snapshot.tally);
    if !snapshot.run.branches().is_empty() {
        SwitchBranch
    } else if let Some(loss) = snapshot.losses.last() {
        FindLoss(lost_value(snapshot, loss, 9))
    } else if tally.writes == 0 {
        let write = match next_write(snapshot) {
            KeyOperation::Write { value, .. } => format!("write {}", clip_name(&value.to_string())),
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
    } else if let Some(client) = partition::only_writer(snapshot) {
        IsolateForTwoClients(client)
    } else if snapshot.is_running() {
        TryFaults(selected)
    } else {
        Run
    }
}

/// A lost value, with its key unless that is the shown one; each is clipped to `width` columns.
fn lost_value(snapshot: &Snapshot, loss: &Loss, width: usize) -> String {
    let value = clip(&loss.value, width, "~");
    if loss.key == snapshot.focus {
        return value;
    }
    format!("{}={value}", clip(snapshot.key_name(loss.key), width, "~"))
}

/// A silently lost write in one sentence, if possible of at most `width` columns.
pub(super) fn describe_lost_write(snapshot: &Snapshot, loss: &Loss, width: usize) -> String {
    let value_of = |write: WriteId| {
        let held = snapshot
            .view
            .replicas
            .iter()
            .flat_map(|replica| &replica.held);
        let known = snapshot
            .operations
            .operations
            .iter()
            .rev()
            .filter_map(|it| it.accepted.as_ref());
        let mut versions = held
            .flat_map(KeyState::versions)
            .chain(known.map(|accepted| &accepted.version));
        versions
            .find(|version| version.id == write)
            .map(|version| clip(&version.value.to_string(), 12, "~"))
    };
    let winner = loss.dropped_for.map(|(winner, ..)| match value_of(winner) {
        Some(value) => format!("{value} ({winner})"),
        None => winner.to_string(),
    });
    let write = format!("{} ({})", lost_value(snapshot, loss, 12), loss.write);
    lost_write_text(&write, winner.as_deref(), &loss.why, width)
}

/// What the preset says to the class, a question with its answers.
pub(super) fn prompt_text(said: &LessonPrompt) -> String {
    let LessonPrompt::Question { question, choices } = said else {
        return said.text().to_owned();
    };
    let choices = choices
        .iter()
        .map(|choice| format!("{}) {}", choice.letter, choice.text));
    [question.to_string()]
        .into_iter()
        .chain(choices)
        .collect::<Vec<_>>()
        .join("   ")
}

/// What the preset's script said last, with the key that goes on.
pub(super) struct Narration {
    pub(super) text: String,
    pub(super) progress: String,
    /// The same where there is little room.
    pub(super) short: String,
}

/// The goal that the class tries to reach, and the commands left for it.
fn attempt_narration(attempt: &GoalAttempt, ui: &Ui, snapshot: &Snapshot) -> Narration {
    let (goal, allowed) = (&attempt.goal, snapshot.scenario.allowed_actions.as_deref());
    let task = allowed.map_or_else(
        || goal.text.to_string(),
        |allowed| sentences::challenge_text(&goal.text, allowed),
    );
    let (left, text) = match attempt.progress() {
        GoalProgress::Reached(needed) => {
            let text = sentences::goal_reached_text(needed, goal.actions);
            let (progress, short) = if allowed.is_some() {
                sentences::SAVE_ANSWER
            } else {
                (ui.next_lesson_label(), "n")
            };
            return Narration {
                text,
                progress: progress.into(),
                short: short.into(),
            };
        }
        GoalProgress::ActionsLeft(left) => (left, &*task),
        GoalProgress::NeedsTime => (0, sentences::GOAL_NEEDS_TIME),
        GoalProgress::Missed => (0, sentences::GOAL_MISSED),
    };
    let (progress, short) = sentences::actions_left_text(left);
    let hint = ui.hint.checked_sub(1).and_then(|hint| goal.hints.get(hint));
    let text = hint.map_or_else(|| text.to_owned(), |hint| format!("A hint: {hint}"));
    Narration {
        text,
        progress,
        short,
    }
}

pub(super) fn narration(ui: &Ui, snapshot: &Snapshot) -> Option<Narration> {
    if let Some(attempt) = &snapshot.goal_attempt {
        return Some(attempt_narration(attempt, ui, snapshot));
    }
    let script = &snapshot.script;
    let text = match (script.said.as_ref()?, &script.claim_result) {
        // It stands below the picture.
        (LessonPrompt::Question { .. }, _)
            if matches!(ui.overlay, Overlay::Question) && !ui.is_big() =>
        {
            "What do you expect?".into()
        }
        (LessonPrompt::Text(text), _) if script.changed_by_user => {
            format!("You changed this run. The story says: {text}")
        }
        (LessonPrompt::Text(text), Some((_, false))) => {
            format!("This run went another way. The story says: {text}")
        }
        (said, _) => said.text().to_owned(),
    };
    let (said, all) = script.prompt_counts;
    let (progress, short) = match &script.upcoming {
        Some(_) => (
            format!("n: go on ({said}/{all})"),
            format!("n ({said}/{all})"),
        ),
        None if snapshot.scenario.lesson.is_some() => ("n: what to remember".into(), "n".into()),
        None => ("the end of the script".into(), "the end".into()),
    };
    Some(Narration {
        text,
        progress,
        short,
    })
}
