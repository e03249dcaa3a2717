//! The cost of messages, keys and clients, in allocations and bytes.
//!
//! Unlike time, these counts are the same on every machine, and most slowdowns of the engine's loop
//! also allocate. `docs/performance.md` has the times.

use std::{sync::Arc, time::Duration};

use allocation_counter::{AllocationInfo, measure};
use laggard_run::{CommandSource, Timeline};
use laggard_session::{
    AutoPause, CallerKind, ExternalCall, PausedClockPolicy, SessionOptions, spawn,
};
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, SimTime, Simulation,
    action::{ClientOperation, ClientSpec, Command, KeyOperation},
    data::{CrdtUpdate, Value},
    scenario::Scenario,
};
use laggard_testkit::{UnlessHalted as _, scenario};
use laggard_view::ClockState;

const MESSAGES: u64 = 20_000;
/// The measured number of allocations for 1,000 messages, including the ledger, the journal, the
/// keyframes and the history.
const KNOWN_ALLOCATIONS: u64 = 344;

#[test]
fn a_message_allocates_no_more_than_it_did() {
    let text = laggard_testkit::w1_preset(5, Duration::from_millis(10));
    let scenario = scenario(&text);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(42));
    let mut run_to = |messages: u64| {
        // Each message takes one step. Each write also takes one step, and causes eight messages.
        while timeline.position().step < messages + messages / 8 {
            timeline.step_within(SimTime(u64::MAX)).unless_halted();
        }
    };
    run_to(MESSAGES);
    let now = measure(|| run_to(2 * MESSAGES)).count_total * 1_000 / MESSAGES;
    assert!(
        now <= KNOWN_ALLOCATIONS + KNOWN_ALLOCATIONS / 10,
        "1,000 messages now take {now} allocations instead of {KNOWN_ALLOCATIONS}"
    );
}

/// Returns a cluster whose replication takes 4 s, so that operations in quick succession cause
/// anomalies. `rest` is appended to the preset.
fn slow_cluster(rest: &str) -> Arc<Scenario> {
    let text = format!("title: Costs\ncluster: {{replicas: 3}}\nnetwork: {{latency: 4s}}\n{rest}");
    Arc::new(scenario(&text))
}

fn write() -> KeyOperation {
    KeyOperation::write(Value::text("tea"))
}

fn apply(timeline: &mut Timeline, command: Command) {
    timeline
        .apply(command, CommandSource::Program)
        .expect("a valid command");
}

/// Adds a new client at `node`, and submits one operation for it.
fn join_and_submit(timeline: &mut Timeline, node: NodeId, key: KeyId, action: KeyOperation) {
    let client = ClientId::at(timeline.simulation().clients().len());
    apply(
        timeline,
        Command::Join(ClientSpec::new(&format!("pupil{}", client.0), node)),
    );
    let operation = ClientOperation::new(client, key, action);
    apply(timeline, Command::Submit(operation));
}

/// Asserts that `cost` grows linearly with the size.
///
/// Four times the size may take up to six times the bytes, because vectors grow in steps. Quadratic
/// growth would take sixteen times the bytes.
#[track_caller]
fn assert_linear(size: usize, cost: impl Fn(usize) -> AllocationInfo) {
    let small = cost(size);
    let large = cost(4 * size);
    assert!(
        small.count_total > size as u64,
        "the work was done on this thread"
    );
    assert!(
        large.bytes_total < 6 * small.bytes_total,
        "allocated: {small:?}, then {large:?}"
    );
    assert!(
        large.bytes_max < 6 * small.bytes_max,
        "held at once: {small:?}, then {large:?}"
    );
}

#[test]
fn a_call_for_a_new_key_costs_the_same_however_many_keys_there_are() {
    let calls = async |keys| {
        let (handle, _) = spawn(
            slow_cluster(""),
            SessionOptions {
                seed: Seed(1),
                auto_pause: AutoPause::Never,
                clock: ClockState::Stopped,
            },
        );
        for key in 0..keys {
            let call = ExternalCall {
                client: ClientSpec::new("ada", NodeId(0)),
                participant: None,
                at: Some(NodeId::at(key % 3)),
                key: format!("key{key}").into(),
                action: write(),
                caller: CallerKind::Presenter,
                level: None,
                when_paused: PausedClockPolicy::Advance,
                cause: CommandSource::Program,
            };
            handle.call(call).await.expect("an answer");
        }

        assert!(
            handle.fresh_snapshot().await.anomaly_counts().so_far > keys as u64 / 2,
            "the cost includes anomalies"
        );
    };

    assert_linear(250, |keys| {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build();
        measure(|| runtime.expect("a runtime").block_on(calls(keys)))
    });
}

#[test]
fn the_call_of_a_new_client_costs_the_same_however_many_keys_there_are() {
    let call = |client: String, key: usize, action| ExternalCall {
        client: ClientSpec::new(&client, NodeId(0)),
        participant: None,
        at: None,
        key: format!("key{key}").into(),
        action,
        caller: CallerKind::Presenter,
        level: None,
        when_paused: PausedClockPolicy::Advance,
        cause: CommandSource::Program,
    };
    let bytes_with = |keys: usize| {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .expect("a runtime");
        let _entered = runtime.enter();
        let options = SessionOptions {
            seed: Seed(1),
            auto_pause: AutoPause::Never,
            clock: ClockState::Stopped,
        };
        let (handle, _) = spawn(slow_cluster(""), options);
        let perform = |call| drop(runtime.block_on(handle.call(call)).expect("an answer"));
        for key in 0..keys {
            perform(call("ada".into(), key, write()));
        }
        let reads = (0..200).map(|client| call(format!("c{client}"), 0, KeyOperation::Read));
        measure(|| reads.for_each(perform)).bytes_total
    };
    let few = bytes_with(20);
    let many = bytes_with(2_000);
    assert!(many < 3 * few, "allocated: {few} bytes, then {many}");
}

#[test]
fn a_member_of_a_replica_set_keeps_little_about_each_other_member() {
    let bytes = |replicas: u64| {
        let text = format!("system: redis\ncluster: {{replicas: {replicas}}}");
        let scenario = Arc::new(scenario(&text));
        measure(|| drop(Simulation::new(scenario, Seed(1)))).bytes_max / replicas
    };
    let growth = bytes(400) - bytes(100);
    assert!(
        growth < 4 * 300,
        "300 further members cost each member {growth} bytes"
    );
}

#[test]
fn an_addition_copies_only_a_part_of_its_set() {
    assert_linear(250, |count| {
        let mut timeline = Timeline::new(slow_cluster("data: {cart: {set: []}}"), Seed(1));
        measure(|| {
            for item in 0..count {
                let add = KeyOperation::Update(CrdtUpdate::Add(Value::text(&format!("i{item}"))));
                let operation = ClientOperation::new(ClientId(0), KeyId(0), add);
                apply(&mut timeline, Command::Submit(operation));
            }
        })
    });
}

#[test]
fn a_new_client_costs_the_same_however_many_clients_there_are() {
    assert_linear(240, |clients| {
        let mut timeline = Timeline::new(slow_cluster(""), Seed(1));
        join_and_submit(&mut timeline, NodeId(0), KeyId(0), write());
        let cost = measure(|| {
            for _ in 0..clients {
                join_and_submit(&mut timeline, NodeId(1), KeyId(0), KeyOperation::Read);
            }
        });
        assert_eq!(
            timeline.ledger().tally.stale_reads,
            clients as u64,
            "the cost includes anomalies"
        );
        cost
    });
}

#[test]
fn a_client_pays_nothing_for_keys_that_it_never_touches() {
    let bytes = |keys: usize| {
        let mut timeline = Timeline::new(slow_cluster(""), Seed(1));
        for key in 0..keys {
            apply(&mut timeline, Command::AddKey(format!("key{key}").into()));
        }
        let mut write_last_key =
            || join_and_submit(&mut timeline, NodeId(0), KeyId::at(keys), write());
        write_last_key();
        let cost = measure(|| {
            for _ in 0..60 {
                write_last_key();
            }
        });
        cost.bytes_total
    };

    let few = bytes(100);
    let many = bytes(1_500);
    assert!(
        many < 2 * few,
        "a class takes {few} bytes beside 100 keys, and {many} beside 1,500"
    );
}

#[test]
fn keyframes_of_many_clients_stay_within_their_memory() {
    for count in [250, 1_000] {
        let clients: Vec<String> = (0..count)
            .map(|client| format!("{{name: pupil{client}, at: a}}"))
            .collect();
        let rest = format!(
            "clients: [{}]\nworkload: {{rate: 20/s, reads: 90%, keys: 20}}",
            clients.join(", ")
        );
        let mut timeline = Timeline::new(slow_cluster(&rest), Seed(1));
        let held = measure(|| {
            timeline
                .advance_to(SimTime(SimDuration::secs(3_600).0))
                .unless_halted();
        })
        .bytes_max;
        assert!(
            held < 80 << 20,
            "an hour of {count} clients takes {} MiB",
            held >> 20
        );
    }
}

/// Returns the most bytes that a run of a preset holds at once.
fn peak_bytes_of_run(text: &str, seed: Seed) -> u64 {
    let scenario = Arc::new(scenario(text));
    measure(|| drop(laggard_explain::run(&scenario, seed, |_, _| ()))).bytes_max
}

#[test]
fn looking_ahead_on_links_with_a_long_tail_takes_bounded_memory() {
    // Only some seeds leave a message in flight for so long that the look ahead meets a flood.
    for (system, median, seed) in [
        ("redis", "100ms", 42),
        ("postgres", "100ms", 42),
        ("redis", "80ms", 0),
    ] {
        let text = format!(
            "title: Costs\nsystem: {system}\n\
             network: {{latency: {{lognormal: {{median: {median}, sigma: 5}}}}}}\n\
             script: [write: {{key: x, value: 1}}, until: converged]"
        );
        let bytes = peak_bytes_of_run(&text, Seed(seed));
        assert!(bytes < 60_000_000, "{system}: {bytes} bytes");
    }
}
