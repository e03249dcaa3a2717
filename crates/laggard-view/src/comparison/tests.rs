//! Tests that the other run equals the main run where nothing differs, and that it does not depend
//! on how the playhead got to its position.

use laggard_run::CommandSource;
use laggard_sim::{
    ClientId, NodeId, Seed, SimDuration,
    action::{
        ClientOperation, Command, ConsistencyLevel, HealTarget, KeyOperation, MessageFault,
        SettingChange,
    },
    data::Value,
    net::PartitionShape,
};
use laggard_testkit::{UnlessHalted as _, proptest_config, runs};
use proptest::prelude::*;

use super::*;

/// Returns a scenario with a fixed latency, so that many events fall on the same instant.
fn scenario() -> Arc<Scenario> {
    let text = "{title: Plain, cluster: {replicas: 3}, network: {latency: 500ms}, data: {x: 0}}";
    Arc::new(laggard_testkit::scenario(text))
}

fn submit(act: KeyOperation, node: u16) -> Command {
    Command::Submit(ClientOperation {
        node: Some(NodeId(node)),
        ..ClientOperation::new(ClientId(0), KeyId(0), act)
    })
}

fn write(value: u64) -> KeyOperation {
    KeyOperation::write(Value::text(&format!("v{value}")))
}

/// Returns the state of a run as text, for comparing two runs.
fn state(run: &Timeline) -> String {
    let view = run.simulation().view();
    let log: Vec<_> = run.log()[..run.applied_commands()]
        .iter()
        .map(|logged| (logged.position, &logged.command))
        .collect();
    format!(
        "{:?} {:?} {:?} {log:?}",
        run.position(),
        view.replicas,
        view.messages
    )
}

#[derive(Debug, Clone, Copy)]
enum UserAction {
    Write(u16),
    Read(u16),
    Partition(u16),
    Heal,
    Pass(u64),
    Step,
    Back,
    To(u64),
    Undo,
    Redo,
    Level,
    Look,
}

fn action() -> impl Strategy<Value = UserAction> {
    prop_oneof![
        (0..3_u16).prop_map(UserAction::Write),
        (0..3_u16).prop_map(UserAction::Read),
        (0..3_u16).prop_map(UserAction::Partition),
        Just(UserAction::Heal),
        (0..1_500_u64).prop_map(UserAction::Pass),
        Just(UserAction::Pass(500)),
        Just(UserAction::Step),
        Just(UserAction::Step),
        Just(UserAction::Back),
        (0..4_000_u64).prop_map(UserAction::To),
        Just(UserAction::Undo),
        Just(UserAction::Redo),
        Just(UserAction::Level),
        Just(UserAction::Look),
    ]
}

/// Performs one action. An action that is refused changes nothing, which these tests accept.
fn perform(main: &mut Timeline, action: UserAction, number: u64) {
    let mut give = |command| {
        let _ = main.apply(command, CommandSource::Program);
    };
    match action {
        UserAction::Write(node) => give(submit(write(number), node)),
        UserAction::Read(node) => give(submit(KeyOperation::Read, node)),
        UserAction::Partition(node) => {
            give(Command::Partition {
                name: None,
                shape: PartitionShape::Isolate(NodeId(node)),
            });
        }
        UserAction::Heal => give(Command::Heal(HealTarget::All)),
        UserAction::Level => give(Command::Set(SettingChange::ReadLevel(
            ConsistencyLevel::All,
        ))),
        UserAction::Pass(millis) => {
            let to = main.position().time + SimDuration::millis(millis);
            main.advance_to(to).unless_halted();
        }
        UserAction::Step => {
            main.step_within(SimTime::MAX).unless_halted();
        }
        UserAction::Back => {
            let _ = main.step_back();
        }
        UserAction::To(millis) => main.seek_time(SimTime(SimDuration::millis(millis).0)),
        UserAction::Undo => {
            let _ = main.undo();
        }
        UserAction::Redo => {
            let _ = main.redo();
        }
        UserAction::Look => {}
    }
}

fn fresh(main: &Timeline, scenario: &Arc<Scenario>, with: CompareWith) -> ComparisonRun {
    let mut other = ComparisonRun::new(main, scenario, with).expect("a companion");
    other.follow(main, usize::MAX);
    other
}

fn changed(assignments: &[&str]) -> CompareWith {
    CompareWith::Change(PresetChange {
        set: assignments.iter().map(ToString::to_string).collect(),
        description: "a change".into(),
    })
}

proptest! {
    #![proptest_config(proptest_config(runs(48, 256)))]

    #[test]
    fn the_index_of_origins_agrees_with_the_history(actions in prop::collection::vec(action(), 1..40)) {
        let mut timeline = Timeline::new(scenario(), Seed(1));
        let mut index = difference::OriginIndex::default();
        for (number, action) in (0..).zip(actions) {
            perform(&mut timeline, action, number);
            index.update(&timeline);
            for origin in timeline.log().iter().filter_map(|logged| logged.origin) {
                let searched = timeline.history().find_by_origin(origin);
                prop_assert_eq!(index.find(origin, &timeline), searched);
            }
        }
    }

    #[test]
    fn the_other_run_is_the_same_whatever_way_the_playhead_came(actions in prop::collection::vec(action(), 1..40)) {
        let scenario = scenario();
        let mut main = Timeline::new(Arc::clone(&scenario), Seed(7));
        let slow = changed(&["network.latency_percent=150"]);
        let mut other = ComparisonRun::new(&main, &scenario, slow.clone()).expect("a companion");
        for (number, action) in (0..).zip(actions) {
            perform(&mut main, action, number);
            other.follow(&main, usize::MAX);
            prop_assert_eq!(state(&other.replay.run), state(&fresh(&main, &scenario, slow.clone()).replay.run));
            prop_assert_eq!(other.replay.run.position().time, main.position().time);
        }
    }

    /// If the changed setting has its old value, or the change has no effect, both runs are
    /// identical at every step, even within one instant.
    #[test]
    fn where_nothing_differs_both_are_one_run(actions in prop::collection::vec(action(), 1..40), changes_title in any::<bool>()) {
        let scenario = scenario();
        let mut main = Timeline::new(Arc::clone(&scenario), Seed(7));
        let with = if changes_title { changed(&["title=Other"]) } else { changed(&["leaderless.timeout=2s"]) };
        let mut other = ComparisonRun::new(&main, &scenario, with).expect("a companion");
        for (number, action) in (0..).zip(actions) {
            perform(&mut main, action, number);
            other.follow(&main, usize::MAX);
            let here = main.simulation().view();
            let there = other.replay.run.simulation().view();
            prop_assert_eq!(here.position.step, there.position.step);
            prop_assert_eq!(format!("{:?}{:?}", here.replicas, here.messages), format!("{:?}{:?}", there.replicas, there.messages));
            prop_assert_eq!(main.ledger().tally, other.replay.run.ledger().tally);
        }
    }
}

/// A corner case. Before the last instant the other run is ahead by exactly as many steps as the
/// main run makes within that instant.
#[test]
fn commands_of_one_instant_stay_when_another_follows_them_there() {
    let scenario = scenario();
    let mut main = Timeline::new(Arc::clone(&scenario), Seed(7));
    let slow = changed(&["network.latency_percent=150"]);
    let mut other = ComparisonRun::new(&main, &scenario, slow.clone()).expect("a companion");
    let actions = [
        UserAction::Partition(0),
        UserAction::Write(0),
        UserAction::Pass(500),
        UserAction::Heal,
        UserAction::Pass(1_001),
        UserAction::Write(0),
        UserAction::Level,
        UserAction::Level,
        UserAction::Heal,
        UserAction::Pass(1),
        UserAction::Undo,
    ];
    for (number, action) in (0..).zip(actions) {
        perform(&mut main, action, number);
        other.follow(&main, usize::MAX);
        assert_eq!(
            state(&other.replay.run),
            state(&fresh(&main, &scenario, slow.clone()).replay.run),
            "after {action:?}"
        );
    }
}

#[test]
fn a_quorum_beside_a_single_replica_reads_nothing_stale() {
    let scenario = scenario();
    let mut main = Timeline::new(Arc::clone(&scenario), Seed(1));
    main.apply(
        Command::Set(SettingChange::ReadLevel(ConsistencyLevel::One)),
        CommandSource::Program,
    )
    .expect("a level");
    perform(&mut main, UserAction::Write(0), 1);
    perform(&mut main, UserAction::Pass(300), 2);
    perform(&mut main, UserAction::Read(1), 3);
    perform(&mut main, UserAction::Pass(3_000), 4);
    let all = fresh(
        &main,
        &scenario,
        changed(&["leaderless.read=all", "set.read=all"]),
    );
    assert_eq!(main.ledger().tally.stale_reads, 1);
    assert_eq!(
        all.replay.run.ledger().tally.stale_reads,
        0,
        "it read {:?}",
        all.replay.run.ledger().last_read
    );
    assert_eq!(all.replay.run.ledger().tally.reads, 1);
}

#[test]
fn commands_that_change_the_compared_setting_are_skipped() {
    let scenario = scenario();
    let mut main = Timeline::new(Arc::clone(&scenario), Seed(1));
    perform(&mut main, UserAction::Level, 0);
    let other = fresh(
        &main,
        &scenario,
        changed(&["leaderless.read=one", "set.read=one"]),
    );
    assert_eq!(
        other.replay.run.simulation().settings().read_level,
        ConsistencyLevel::One
    );
    assert_eq!(
        main.simulation().settings().read_level,
        ConsistencyLevel::All
    );
}

#[test]
fn commands_that_the_other_run_refuses_are_reported() {
    let scenario = scenario();
    let mut main = Timeline::new(Arc::clone(&scenario), Seed(1));
    perform(&mut main, UserAction::Write(0), 1);
    perform(&mut main, UserAction::Pass(300), 2);
    // With a tenth of the latency, the message has already arrived in the other run.
    let message = main
        .simulation()
        .messages()
        .next()
        .map(|message| message.id)
        .expect("one on its way");
    main.apply(
        Command::Message {
            id: message,
            fault: MessageFault::Drop,
        },
        CommandSource::Program,
    )
    .expect("it is on its way");
    let mut other = fresh(&main, &scenario, changed(&["network.latency_percent=10"]));
    let comparison = other.snapshot(&main, KeyId(0), ClockState::Stopped);
    let ComparisonKind::Changed { refused, .. } = comparison.kind else {
        panic!("a setting")
    };
    assert!(
        refused.len() == 1 && refused[0].starts_with("message fault at 300 ms: "),
        "{refused:?}"
    );
}

#[test]
fn the_other_run_drops_the_same_message_although_its_id_differs() {
    let scenario = scenario();
    let mut main = Timeline::new(Arc::clone(&scenario), Seed(1));
    perform(&mut main, UserAction::Read(0), 1);
    perform(&mut main, UserAction::Pass(3_000), 2);
    perform(&mut main, UserAction::Write(0), 3);
    let copy = main.simulation().messages().next().expect("a copy");
    let drop = Command::Message {
        id: copy.id,
        fault: MessageFault::Drop,
    };
    main.apply(drop.clone(), CommandSource::Program)
        .expect("it is in flight");
    perform(&mut main, UserAction::Pass(600), 4);

    let reads_all = changed(&["leaderless.read=all"]);
    let other = fresh(&main, &scenario, reads_all).replay.run;
    assert!(other.log().iter().all(|logged| logged.command != drop));
    let newest_at = |node| other.simulation().held(node, KeyId(0)).newest();
    for node in other.simulation().node_ids() {
        let lacks_write = newest_at(node) != copy.carries;
        assert_eq!(lacks_write, node == copy.to, "{node:?}");
    }
}

#[test]
fn a_branch_is_the_same_until_they_part() {
    let scenario = scenario();
    let mut main = Timeline::new(Arc::clone(&scenario), Seed(1));
    perform(&mut main, UserAction::Write(0), 1);
    perform(&mut main, UserAction::Pass(2_000), 2);
    perform(&mut main, UserAction::Write(1), 3);
    perform(&mut main, UserAction::Pass(2_000), 4);
    let left = main.end();
    main.seek_time(SimTime(SimDuration::millis(1_000).0));
    perform(&mut main, UserAction::Partition(2), 5);
    let mut other = fresh(&main, &scenario, CompareWith::Branch(0));
    for millis in [0, 200, 500, 900] {
        main.seek_time(SimTime(SimDuration::millis(millis).0));
        other.follow(&main, usize::MAX);
        assert_eq!(state(&main), state(&other.replay.run));
    }
    main.seek_time(SimTime(SimDuration::millis(6_000).0));
    other.follow(&main, usize::MAX);
    assert_eq!(
        (
            main.simulation().view().partitions.len(),
            other.replay.run.simulation().view().partitions.len()
        ),
        (1, 0)
    );
    assert_eq!((main.log().len(), other.replay.run.log().len()), (2, 2));
    let comparison = other.snapshot(&main, KeyId(0), ClockState::Stopped);
    let ComparisonKind::Branch {
        fork_point: parted,
        branch_end: end,
    } = comparison.kind
    else {
        panic!("a branch")
    };
    assert_eq!(
        (parted.time, end),
        (SimTime(SimDuration::millis(1_000).0), left)
    );
    assert!(ComparisonRun::new(&main, &scenario, CompareWith::Branch(7)).is_err());
}
