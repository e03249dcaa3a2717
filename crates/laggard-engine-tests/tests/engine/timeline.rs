//! Tests of pruning in very long runs, and of replays in slices.

mod busy_runs;

use std::sync::Arc;

use laggard_run::*;
use laggard_sim::{
    ClientId, KeyId, NodeId, PartitionId, RunPosition, Seed, SimDuration, SimTime,
    action::{ClientOperation, Command, HealTarget, KeyOperation},
    data::Value,
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_testkit::{UnlessHalted as _, scenario};

fn at(second: usize) -> SimTime {
    SimTime(SimDuration::secs(second as u64).0)
}

fn give(timeline: &mut Timeline, command: Command) {
    timeline
        .apply(command, CommandSource::Program)
        .expect("it can be done");
}

fn write(timeline: &mut Timeline, value: usize) {
    let act = KeyOperation::write(Value::text(&value.to_string()));
    let ask = ClientOperation {
        node: Some(NodeId(0)),
        ..ClientOperation::new(ClientId(0), KeyId(0), act)
    };
    give(timeline, Command::Submit(ask));
}

/// Plays one write a second, with a brief partition near the beginning and one near the end.
fn played(writes: usize, max_commands: usize) -> Timeline {
    let mut timeline = Timeline::new(Arc::new(Scenario::with_replicas(3)), Seed(1));
    timeline.limit_commands(max_commands);
    for second in 0..writes {
        timeline.advance_to(at(second)).unless_halted();
        write(&mut timeline, second);
        if [3, writes - 5].contains(&second) {
            let shape = PartitionShape::Isolate(NodeId::at(second % 2));
            give(&mut timeline, Command::Partition { name: None, shape });
            give(&mut timeline, Command::Heal(HealTarget::All));
        }
    }
    timeline.advance_to(at(writes)).unless_halted();
    timeline
}

fn state_text(timeline: &Timeline) -> String {
    let view = timeline.simulation().view();
    let history = timeline.history();
    format!(
        "{view:?} {:?} {history:?} {:?}",
        timeline.ledger(),
        timeline.end()
    )
}

#[test]
fn a_very_long_log_forgets_its_beginning_and_nothing_else() {
    const WRITES: usize = 700;
    let mut long = played(WRITES, 300);
    let mut whole = played(WRITES, usize::MAX);
    assert_eq!(state_text(&long), state_text(&whole));
    assert!(
        long.log().len() <= 300 + 1 && long.log().len() >= 100,
        "{} are kept",
        long.log().len()
    );
    assert_eq!(
        long.log(),
        &whole.log()[whole.log().len() - long.log().len()..]
    );
    let beginning = long.beginning();
    assert!(beginning.step > 0 && whole.pruned().is_none());

    assert!(
        long.logged_partition(PartitionId(0)).is_none(),
        "it is forgotten"
    );
    assert_eq!(
        long.logged_partition(PartitionId(1)),
        whole.logged_partition(PartitionId(1))
    );
    assert!(
        long.logged_partition(PartitionId(1)).is_some()
            && long.logged_partition(PartitionId(2)).is_none()
    );

    let early = RunPosition {
        step: 3,
        time: at(0),
    };
    assert_eq!(
        long.check_reachable(early),
        Err(CannotTravel::Pruned(beginning.time))
    );
    for timeline in [&mut long, &mut whole] {
        timeline.seek(beginning);
    }
    assert_eq!(state_text(&long), state_text(&whole));
    assert_eq!(long.step_back(), Err(CannotTravel::Pruned(beginning.time)));
    assert_eq!(long.undo(), Err(CannotTravel::Pruned(beginning.time)));
    for timeline in [&mut long, &mut whole] {
        timeline.seek(timeline.end());
        timeline.undo().expect("a command");
    }
    assert_eq!(state_text(&long), state_text(&whole));
}

#[test]
fn branches_stay_where_they_part_from_what_is_kept() {
    let mut timeline = played(700, usize::MAX);
    let mut there = String::new();
    for second in [20, 690] {
        // The client has its last answer by then.
        timeline.seek_time(SimTime(at(second).0 - 1));
        write(&mut timeline, 7_000 + second);
        timeline.advance_to(at(second + 2)).unless_halted();
        there = state_text(&timeline);
        timeline
            .switch(timeline.branches().len() - 1)
            .expect("the old future");
    }
    let branch = timeline.branches()[1].clone();
    timeline.limit_commands(300);
    timeline.advance_to(at(701)).unless_halted();
    write(&mut timeline, 0);
    assert_eq!(
        timeline.branches().len(),
        1,
        "one parts before all that is kept"
    );
    assert!(
        branch.log.ends_with(&timeline.branches()[0].log)
            && timeline.branches()[0].end == branch.end
    );
    timeline.switch(0).expect("a branch");
    assert_eq!(state_text(&timeline), there);
}

#[test]
fn a_jump_ahead_to_what_is_known_does_not_run_all_the_way() {
    let mut timeline = played(2_000, usize::MAX);
    let there = state_text(&timeline);
    let head = timeline.end();
    timeline.seek(timeline.beginning());
    let mut steps = usize::try_from(head.step / 2).expect("few");
    assert!(
        timeline
            .seek_time_within(head.time, &mut steps)
            .unless_halted(),
        "more than half of {} steps",
        head.step
    );
    assert_eq!(state_text(&timeline), there);
}

#[test]
fn a_rewrite_in_slices_is_the_same_as_one_at_once() {
    let mut slices = played(40, usize::MAX);
    let mut once = played(40, usize::MAX);
    let before = state_text(&slices);
    for rewrite in [
        Timeline::prepare_undo,
        Timeline::prepare_undo,
        Timeline::prepare_redo,
    ] {
        let mut rewrite = rewrite(&slices).expect("a command");
        let mut rounds = 0;
        while rewrite.advance(3) {
            rounds += 1;
        }
        assert!(rounds > 1 && rewrite.progress() == 100);
        slices.replace_with(rewrite);
    }
    assert_ne!(state_text(&slices), before);
    once.undo()
        .and_then(|()| once.undo())
        .and_then(|()| once.redo())
        .expect("commands");
    assert_eq!(state_text(&slices), state_text(&once));
    assert_eq!((slices.log(), slices.can_redo()), (once.log(), true));
}

/// Returns the number of version comparisons in a run with blind writes at an isolated replica, a
/// heal, and reads before and after the heal.
#[cfg(debug_assertions)]
fn comparisons_for_siblings(versions: &str, writes: usize) -> u64 {
    use laggard_sim::data::COMPARISONS;

    let text = format!(
        "title: Siblings\nsystem: dynamo\ncluster:\n  replicas: 3\n  versions: {{kind: {versions}}}\n  \
         replication: {{leaderless: {{write: one, read: one}}}}\n"
    );
    let scenario = scenario(&text);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    let read_everywhere = |timeline: &mut Timeline| {
        for node in (0..3).map(|node| Some(NodeId(node))) {
            let client = ClientId(0);
            let key = KeyId(0);
            let action = KeyOperation::Read;
            give(
                timeline,
                Command::Submit(ClientOperation {
                    node,
                    ..ClientOperation::new(client, key, action)
                }),
            );
        }
    };
    let before = COMPARISONS.get();
    give(
        &mut timeline,
        Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(0)),
        },
    );
    (0..writes).for_each(|value| write(&mut timeline, value));
    read_everywhere(&mut timeline);
    give(&mut timeline, Command::Heal(HealTarget::All));
    while !timeline.simulation().settled() {
        timeline.step_within(SimTime(u64::MAX)).unless_halted();
    }
    read_everywhere(&mut timeline);
    assert_eq!(
        timeline
            .simulation()
            .held(NodeId(1), KeyId(0))
            .versions()
            .len(),
        writes
    );
    COMPARISONS.get() - before
}

/// Each write is compared with each sibling, so four times the writes take 16 times the
/// comparisons. Cubic growth would take 64 times.
#[test]
#[cfg(debug_assertions)]
fn siblings_cost_no_more_than_their_square() {
    for versions in ["dotted", "vector"] {
        let [few, many] = [100, 400].map(|writes| comparisons_for_siblings(versions, writes));
        assert!(
            many < 20 * few,
            "{versions}: {few} comparisons, then {many}"
        );
    }
}
