//! Operations and messages are found again in a rerun, even if commands are delayed or left out.

use std::collections::{BTreeMap, BTreeSet};

use laggard_explain::replay::{CommandReplay, TimedCommand};
use laggard_run::{CommandSource, Timeline, check::run_history::OperationOrigin};
use laggard_sim::{
    EventKind, NodeId, OperationId, SimTime,
    action::{Command, MessageFault, SettingChange},
    protocol::MessageKind,
};
use laggard_testkit::{
    UnlessHalted as _, expect_at_least,
    generate::{Protocols, for_plans},
    runs,
};
use proptest::prelude::*;

#[test]
fn an_operation_keeps_its_origin_in_a_rerun() {
    let mut shifted_commands = 0;
    let mut shifted_draws = 0;
    for_plans(Protocols::Any, runs(24, 1_000), 5..=30, |plan| {
        let original = plan.play();
        let (mut rerun, new_ids) = rerun_with_other_ids(&original);
        let history = rerun.history();
        // The workload keeps its times unless a command, which may be delayed, controls its draws.
        let keeps_times = !original.log().iter().any(|logged| {
            matches!(
                logged.command,
                Command::Workload(_) | Command::Traffic(_) | Command::Leave(_)
            )
        });
        for own in original.history().operations.iter() {
            let found = history.counterpart(own);
            let is_shifted = found.is_some_and(|found| found.op != own.op);
            if !own.by_workload {
                prop_assert_eq!(
                    found,
                    new_ids.get(&own.op).and_then(|op| history.operation(*op))
                );
                shifted_commands += u32::from(is_shifted);
            } else if keeps_times && history.operations.forgotten() == 0 {
                prop_assert_eq!(
                    found.map(|found| (found.by_workload, found.invoked.time())),
                    Some((true, own.invoked.time()))
                );
                shifted_draws += u32::from(is_shifted);
            }
        }

        let recorded = origins(&rerun);
        let distinct: BTreeSet<_> = recorded.iter().collect();
        prop_assert_eq!(distinct.len(), recorded.len());

        let end = rerun.position();
        let mut replayed = rerun.restarted();
        replayed.replay_to(&rerun, end);
        prop_assert_eq!(&origins(&replayed), &recorded, "after a replay");
        rerun.seek(rerun.beginning());
        rerun.seek(end);
        prop_assert_eq!(&origins(&rerun), &recorded, "after a rewind");
        Ok(())
    });
    expect_at_least(
        shifted_commands,
        100,
        "commands whose operations get other ids",
    );
    expect_at_least(shifted_draws, 100, "draws whose operations get other ids");
}

#[test]
fn a_rerun_interferes_with_the_same_message_or_with_none() {
    let mut shifted = 0;
    let mut refused = 0;
    for_plans(Protocols::Any, runs(24, 1_000), 5..=30, |plan| {
        let mut original = plan.play();
        let Some(last) = original.log().iter().rfind(|it| it.origin.is_some()) else {
            return Ok(());
        };
        original.seek(last.position);
        original.step_within(SimTime::MAX).unless_halted();
        original.truncate_future();
        let first_hold = original.log().len();
        hold_newest_messages(&mut original);

        let (rerun, _) = rerun_with_other_ids(&original);
        for own in &original.log()[first_hold..] {
            let Some(repeated) = rerun.log().iter().find(|it| it.cause == own.cause) else {
                refused += 1;
                continue;
            };
            shifted += u32::from(repeated.command != own.command);
            if let Some(meant) = sent_message(&original, &own.command)
                && let Some(held) = sent_message(&rerun, &repeated.command)
            {
                prop_assert_eq!(held, meant);
            }
        }
        Ok(())
    });
    expect_at_least(shifted, 100, "faults whose messages get other ids");
    expect_at_least(refused, 100, "faults whose messages the rerun lacks");
}

/// Holds some messages. Each command gets a source of its own, by which it is found in a rerun.
fn hold_newest_messages(timeline: &mut Timeline) {
    const MAX_HELD: usize = 12;
    let ids: BTreeSet<_> = timeline.simulation().messages().map(|it| it.id).collect();
    for id in ids.into_iter().rev().take(MAX_HELD) {
        let fault = MessageFault::Hold;
        let source = CommandSource::Key(format!("{id:?}").into());
        // A message of an ordered stream cannot be held.
        let _ = timeline.apply(Command::Message { id, fault }, source);
    }
}

/// A message as the facts report it.
#[derive(Debug, PartialEq)]
struct SentMessage {
    from: NodeId,
    to: NodeId,
    kind: MessageKind,
    operation: Option<OperationOrigin>,
}

/// Returns the message that `command` names, unless the run has forgotten its fact.
fn sent_message(timeline: &Timeline, command: &Command) -> Option<SentMessage> {
    let Command::Message { id, .. } = command else {
        return None;
    };
    timeline
        .fact_log()
        .facts()
        .find_map(|fact| match fact.kind {
            EventKind::Sent {
                message,
                from,
                to,
                kind,
                op,
                ..
            } if message == *id => {
                let operation = op.and_then(|op| timeline.logged_op(op)?.origin);
                Some(SentMessage {
                    from,
                    to,
                    kind,
                    operation,
                })
            }
            _ => None,
        })
}

/// Repeats `original` with twice the latency, and without every third operation of its commands.
/// Also returns the new id of each repeated operation, by its old id.
fn rerun_with_other_ids(original: &Timeline) -> (Timeline, BTreeMap<OperationId, OperationId>) {
    let mut slower = original.restarted();
    slower
        .apply(
            Command::Set(SettingChange::LatencyPercent(200)),
            CommandSource::Program,
        )
        .expect("any cluster accepts a latency");
    let mut replay = CommandReplay::new(slower);
    let mut new_ids = BTreeMap::new();
    let mut submitted = 0;
    let mut unlimited_steps = usize::MAX;
    for logged in original.log() {
        let is_submit = matches!(logged.command, Command::Submit(_));
        submitted += u32::from(is_submit);
        let is_omitted = is_submit && submitted % 3 == 1;
        let command = (!is_omitted).then(|| logged.command.clone());
        let previous = replay.repeated.last().map(|last| &last.timed);
        let timed = TimedCommand::new(original, logged, previous);
        let index = replay.run.log().len();
        replay
            .repeat(&timed, command, SimTime::MAX, &mut unlimited_steps)
            .expect("the replay has no limits");
        if is_submit && let Some(repeated) = replay.run.log().get(index) {
            new_ids.insert(logged.op, repeated.op);
        }
    }
    let mut rerun = replay.run;
    rerun
        .advance_to(original.position().time.max(rerun.position().time))
        .unless_halted();
    (rerun, new_ids)
}

fn origins(timeline: &Timeline) -> Vec<OperationOrigin> {
    let operations = timeline.history().operations.iter();
    operations.map(|operation| operation.origin).collect()
}
