//! Clients that join and leave during a run, and how seeking, undoing and saving treat them.

use std::sync::Arc;

use laggard_explain::Narrator;
use laggard_export::{ExportFormat, ExportedRun};
use laggard_run::{CommandSource, Timeline, check::Verdict};
use laggard_session::encode_session;
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationOutcome, RunPosition, SimDuration, SimTime,
    action::{
        ClientOperation, ClientSpec, Command, ConsistencyLevel, KeyOperation, SessionGuarantee,
    },
    data::Value,
};
use laggard_testkit::{UnlessHalted as _, play, problems, scenario};

const PRESET: &str = "title: T
cluster: {replicas: [bergen, oslo]}
network: {latency: 80ms}
clients: [{name: eve, at: bergen}]
data: {x: 1}
";

fn timeline() -> Timeline {
    let scenario = Arc::new(scenario(PRESET));
    let seed = scenario.seed;
    Timeline::new(scenario, seed)
}

fn submit(client: u16, action: KeyOperation) -> Command {
    Command::Submit(ClientOperation::new(ClientId(client), KeyId(0), action))
}

fn write(client: u16, value: &str) -> Command {
    submit(client, KeyOperation::write(Value::text(value)))
}

fn ann() -> ClientSpec {
    let mut ann = ClientSpec::new("ann", NodeId(1));
    ann.policy.guarantees = vec![SessionGuarantee::ReadYourWrites];
    ann
}

fn names(timeline: &Timeline) -> Vec<String> {
    timeline
        .simulation()
        .view()
        .clients
        .iter()
        .map(|client| client.name.to_string())
        .collect()
}

fn log(timeline: &Timeline) -> Vec<String> {
    let narrator = Narrator { timeline };
    timeline
        .fact_log()
        .facts()
        .filter_map(|fact| narrator.line(fact))
        .map(|line| line.text)
        .collect()
}

/// Returns a run in which Ann joins after 100 ms, writes and reads.
fn joined() -> Timeline {
    let mut timeline = timeline();
    timeline
        .advance_to(SimTime::ZERO + SimDuration::millis(100))
        .unless_halted();
    for command in [
        Command::Join(ann()),
        write(1, "green"),
        submit(1, KeyOperation::Read),
    ] {
        timeline
            .apply(command, CommandSource::Program)
            .expect("the command is valid");
    }
    timeline
        .advance_to(SimTime::ZERO + SimDuration::secs(1))
        .unless_halted();
    timeline
}

#[test]
fn seeking_or_undoing_before_a_join_removes_the_client() {
    let mut timeline = joined();
    let end = timeline.position();
    timeline.seek(RunPosition {
        step: 0,
        time: SimTime::ZERO,
    });
    assert_eq!(names(&timeline), ["eve"]);

    timeline.seek(end);
    assert_eq!(names(&timeline), ["eve", "ann"]);

    for _ in 0..3 {
        timeline.undo().expect("she did three things");
    }
    assert_eq!(
        names(&timeline),
        ["eve"],
        "the last to be undone is that she joined"
    );
    assert!(
        timeline
            .apply(write(1, "red"), CommandSource::Program)
            .is_err(),
        "a client that has not joined cannot write"
    );
}

#[test]
fn a_session_is_saved_with_those_who_joined_it() {
    let timeline = joined();
    let text = encode_session(&timeline).expect("it has words");
    let again = scenario(&text);
    let report = laggard_explain::run(&Arc::new(again), timeline.seed(), |_, _| {});
    assert_eq!(names(&report.timeline), ["eve", "ann"]);
    assert_eq!(
        log(&report.timeline)[..log(&timeline).len()],
        log(&timeline)
    );
}

#[test]
fn a_join_needs_a_valid_unused_name_and_a_free_slot() {
    let mut timeline = timeline();
    let mut join = |name: &str| {
        timeline.apply(
            Command::Join(ClientSpec::new(name, NodeId(0))),
            CommandSource::Program,
        )
    };
    for name in [
        "eve",
        "oslo",
        "",
        "  ",
        "two\nlines",
        "\u{202e}nna",
        "\u{200b}",
        &"long".repeat(64),
    ] {
        assert!(join(name).is_err(), "{name:?}");
    }

    for number in 1..1_000 {
        join(&format!("Zoë {number}")).expect("there is room");
    }
    let refused = join("one more").expect_err("a thousand are there");
    assert!(refused.to_string().contains("1000"), "{refused}");
    assert_eq!(timeline.simulation().clients().len(), 1_000);

    timeline
        .apply(Command::Leave(ClientId(7)), CommandSource::Program)
        .expect("anybody may");
    timeline
        .apply(
            Command::Join(ClientSpec::new("Zoë 7", NodeId(0))),
            CommandSource::Program,
        )
        .expect("both are free again");
}

#[test]
fn a_client_that_left_gets_no_answer_until_the_leave_is_undone() {
    let mut timeline = timeline();
    let all = ClientOperation {
        level: Some(ConsistencyLevel::All),
        ..ClientOperation::new(ClientId(1), KeyId(0), KeyOperation::Read)
    };
    for command in [
        Command::Join(ann()),
        Command::Submit(all),
        Command::Leave(ClientId(1)),
    ] {
        timeline
            .apply(command, CommandSource::Program)
            .expect("the command is valid");
    }

    let answer = |timeline: &Timeline| {
        timeline
            .history()
            .operations
            .iter()
            .next()
            .and_then(|operation| operation.answer.clone())
    };

    assert_eq!(answer(&timeline), Some(OperationOutcome::ClientLeft));

    let refused = timeline
        .apply(submit(1, KeyOperation::Read), CommandSource::Program)
        .expect_err("she is gone");
    assert_eq!(refused.to_string(), "ann has left");
    assert_eq!(log(&timeline).last().map(String::as_str), Some("Ann left"));

    let last = timeline.apply(Command::Leave(ClientId(0)), CommandSource::Program);
    assert!(last.is_err(), "somebody has to stay");

    timeline.undo().expect("she left");
    timeline
        .advance_to(SimTime::ZERO + SimDuration::secs(1))
        .unless_halted();
    assert!(
        matches!(answer(&timeline), Some(OperationOutcome::Found(_))),
        "the answer arrives after the undo"
    );
}

#[test]
fn a_client_that_reuses_a_name_is_judged_separately() {
    let new = "  - leave: ann\n  - join: {name: ann, at: oslo}\n";
    for (between, is_new) in [("", false), (new, true)] {
        // Ann reads 2 on one side of the partition, and then 1 on the other.
        let text = format!(
            "{PRESET}script:\n  - isolate: bergen\n  - write: {{by: eve, key: x, value: 2}}\n  \
             - join: {{name: ann, at: bergen}}\n  - read: {{by: ann, at: bergen, key: x}}\n{between}  \
             - read: {{by: ann, at: oslo, key: x}}\nexpect:\n  - {{read: last, returns: 1}}\n"
        );
        let verdict = play(&text)
            .timeline
            .ledger()
            .guarantee(SessionGuarantee::MonotonicReads, None);
        assert_eq!(
            matches!(verdict, Verdict::Violated(_)),
            !is_new,
            "{verdict:?}"
        );

        let scenario = Arc::new(scenario(&text));
        let exported = ExportedRun::from_scenario(&scenario, scenario.seed, ExportFormat::Csv)
            .text(ExportFormat::Csv, None)
            .expect("a history");
        assert_eq!(
            exported.contains(",ann#2,"),
            is_new,
            "the export also tells the two clients apart: {exported}"
        );
    }
}

#[test]
fn a_script_names_nobody_who_has_left() {
    let text = format!(
        "{PRESET}script:\n  - join: {{name: ann}}\n  - leave: ann\n  - read: {{by: ann, key: x}}\n"
    );
    let problems = problems(&text);
    assert!(problems.contains("has already left"), "{problems}");
}
