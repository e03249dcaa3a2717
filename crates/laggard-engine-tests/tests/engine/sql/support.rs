//! A test cluster of three SQL servers on a LAN, driven by commands. All times are in seconds.

use std::{collections::BTreeMap, fmt::Debug, ops::RangeInclusive, sync::Arc, time::Duration};

use laggard_preset::problem::RenderStyle;
use laggard_sim::{
    ClientId, EventKind, Fact, KeyId, NodeId, OperationId, Seed, SimDuration, SimTime, Simulation,
    action::{
        AdminOrder, AdminTask, CausalContext, ClientOperation, Command, HealTarget, KeyOperation,
        NodeFault, PromotionMethod,
    },
    data::{KeyState, Value},
    net::PartitionShape,
    protocol::{
        MessageKind, OperationOutcome,
        primary::ReplicationEvent,
        sql::{SqlEvent, quiescence::SqlServerView},
    },
};
use laggard_testkit::{runs, sample};

pub(crate) const DB1: NodeId = NodeId(0);
pub(crate) const DB2: NodeId = NodeId(1);
pub(crate) const DB3: NodeId = NodeId(2);
pub(crate) const SERVERS: [NodeId; 3] = [DB1, DB2, DB3];

/// A client with a timeout of one hour.
pub(crate) const PATIENT: ClientId = ClientId(0);
/// A client with a timeout of 5 s.
pub(crate) const IMPATIENT: ClientId = ClientId(1);
/// A client whose reads the balancer sends to a random standby.
pub(crate) const BALANCED: ClientId = ClientId(2);

/// One round trip on the LAN. Simulated clients have no latency, so a test that needs it adds this
/// time itself.
pub(crate) const ROUND_TRIP: f64 = 0.000_2;

pub(crate) fn seconds(nanos: u64) -> f64 {
    Duration::from_nanos(nanos).as_secs_f64()
}

pub(crate) fn duration(seconds: f64) -> SimDuration {
    SimDuration(
        Duration::from_secs_f64(seconds)
            .as_nanos()
            .try_into()
            .expect("a short time"),
    )
}

#[track_caller]
pub(crate) fn assert_within<T: PartialOrd + Debug>(value: T, range: RangeInclusive<T>) {
    assert_all_within(&[value], range);
}

#[track_caller]
pub(crate) fn assert_all_within<T: PartialOrd + Debug>(values: &[T], range: RangeInclusive<T>) {
    let (low, high) = range.into_inner();
    let is_within = |value: &T| low <= *value && *value <= high;
    assert!(
        !values.is_empty() && values.iter().all(is_within),
        "{values:?} is not in {low:?}..={high:?}"
    );
}

/// Returns the results of `run` for two seeds, or for twelve with `RUNS=all`.
pub(crate) fn over_seeds<T>(run: impl FnMut(u64) -> T) -> Vec<T> {
    sample(1..=12, 6).map(run).collect()
}

/// Returns the results of `run` for twelve seeds, for a test of their mean or their extremes.
pub(crate) fn over_all_seeds<T>(run: impl FnMut(u64) -> T) -> Vec<T> {
    (1..=12).map(run).collect()
}

/// Asserts that `holds` is true for each seed of [`over_seeds`].
#[track_caller]
pub(crate) fn assert_for_seeds(holds: impl FnMut(u64) -> bool) {
    let results = over_seeds(holds);
    assert!(!results.contains(&false), "{results:?}");
}

/// Asserts that the results for up to forty seeds lie in `range`, with some in its lowest quarter
/// and some in its highest quarter. Without `RUNS=all`, it stops once it has found both.
#[track_caller]
pub(crate) fn assert_spread_over(range: RangeInclusive<f64>, mut run: impl FnMut(u64) -> f64) {
    let (low, high) = range.clone().into_inner();
    let quarter = (high - low) / 4.0;
    let is_spread = |values: &[f64]| {
        values.iter().any(|value| *value < low + quarter) && largest(values) > high - quarter
    };
    let mut values = Vec::new();
    for seed in 1..=40 {
        values.push(run(seed.into()));
        if seed >= runs(2, 40) && is_spread(&values) {
            break;
        }
    }
    assert_all_within(&values, range);
    assert!(is_spread(&values), "{values:?}");
}

pub(crate) fn largest(values: &[f64]) -> f64 {
    values.iter().copied().fold(0.0, f64::max)
}

/// Runs 2,000 trials, and returns the percentage that return true.
pub(crate) fn percentage(mut trial: impl FnMut() -> bool) -> f64 {
    let mut successes = 0;
    for _ in 0..2_000 {
        if trial() {
            successes += 1;
        }
    }
    f64::from(successes) / 20.0
}

/// A write that a client has submitted. Each has a greater value than the one before.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SubmittedWrite {
    pub(crate) op: OperationId,
    pub(crate) row: KeyId,
    pub(crate) value: i64,
    pub(crate) at: f64,
    /// The server that received the write, or `None` if it went through the balancer.
    pub(crate) server: Option<NodeId>,
}

/// A client that inserts a new row at a fixed interval, without waiting for answers.
struct SteadyWriter {
    server: Option<NodeId>,
    interval: SimDuration,
    next: SimTime,
}

pub(crate) struct TestCluster {
    pub(crate) run: Simulation,
    pub(crate) writes: Vec<SubmittedWrite>,
    /// The time and the sender of each request to connect, and of each answer to one.
    pub(crate) handshakes: Vec<(f64, NodeId)>,
    writers: Vec<SteadyWriter>,
    answers: BTreeMap<OperationId, Answer>,
    events: Vec<ServerEvent>,
}

struct Answer {
    at: f64,
    outcome: OperationOutcome,
}

#[derive(Debug)]
struct ServerEvent {
    at: f64,
    server: NodeId,
    kind: SqlEvent,
}

impl ServerEvent {
    fn is(&self, server: NodeId, name: &str) -> bool {
        self.server == server && self.kind.name() == name
    }
}

fn number(held: &KeyState) -> Option<i64> {
    held.versions()
        .iter()
        .find_map(|version| match version.value {
            Value::Number(value) => Some(value),
            _ => None,
        })
}

/// Methods that apply commands.
impl TestCluster {
    /// Starts a cluster with `db1` as its primary. `settings` holds the entries of the system's
    /// section in a preset, separated by commas.
    pub(crate) fn new(system: &str, settings: &str, seed: u64) -> Self {
        let yaml = format!(
            "title: A rule\nsystem: {system}\nnetwork: {{latency: 0.1ms}}\n\
             cluster: {{replicas: [db1, db2, db3], replication: {{{system}: {{{settings}}}}}}}\n\
             clients: [{{name: patient, timeout: 1h}}, {{name: impatient, timeout: 5s}}, \
             {{name: balanced, timeout: 1h, route: random}}]\n"
        );
        let scenario = laggard_preset::parse("rule.yaml", yaml.as_bytes())
            .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
        Self {
            run: Simulation::new(Arc::new(scenario), Seed(seed)),
            writes: Vec::new(),
            handshakes: Vec::new(),
            writers: Vec::new(),
            answers: BTreeMap::new(),
            events: Vec::new(),
        }
    }

    fn record(&mut self, facts: Vec<Fact>) {
        for Fact { position: at, kind } in facts {
            let at = seconds(at.time.as_nanos());
            match kind {
                EventKind::Answered { op, outcome } => {
                    assert!(
                        self.answers.insert(op, Answer { at, outcome }).is_none(),
                        "a second answer"
                    );
                }
                EventKind::Replication {
                    node,
                    news: ReplicationEvent::Sql(event),
                } => {
                    self.events.push(ServerEvent {
                        at,
                        server: node,
                        kind: event,
                    });
                }
                EventKind::Sent {
                    from,
                    kind: MessageKind::Connect,
                    ..
                } => self.handshakes.push((at, from)),
                _ => {}
            }
        }
    }

    #[track_caller]
    pub(crate) fn apply(&mut self, command: &Command) {
        let mut facts = Vec::new();
        self.run
            .apply(command, &mut facts)
            .expect("a possible command");
        self.record(facts);
    }

    #[track_caller]
    pub(crate) fn fault(&mut self, fault: NodeFault, server: NodeId) {
        self.apply(&Command::Fault(fault, server));
    }

    #[track_caller]
    pub(crate) fn admin(&mut self, server: NodeId, task: AdminTask) {
        self.apply(&Command::Admin(server, task.into()));
    }

    /// Points `server` at another primary. `task` is `Follow`, `Rewind` or `Copy`.
    #[track_caller]
    pub(crate) fn repoint(&mut self, server: NodeId, task: AdminTask, primary: NodeId) {
        self.apply(&Command::Admin(
            server,
            AdminOrder {
                primary: Some(primary),
                ..task.into()
            },
        ));
    }

    #[track_caller]
    pub(crate) fn promote(&mut self, server: NodeId) {
        self.apply(&Command::Promote(server, PromotionMethod::Hand));
    }

    pub(crate) fn partition(&mut self, shape: PartitionShape) {
        self.apply(&Command::Partition { name: None, shape });
    }

    pub(crate) fn isolate(&mut self, server: NodeId) {
        self.partition(PartitionShape::Isolate(server));
    }

    pub(crate) fn heal(&mut self) {
        self.apply(&Command::Heal(HealTarget::All));
    }

    /// Isolates `server` for `span`, and then heals the partition.
    pub(crate) fn cut_for(&mut self, server: NodeId, span: f64) {
        self.isolate(server);
        self.wait(span);
        self.heal();
    }

    pub(crate) fn new_row(&mut self) -> KeyId {
        let index = self.run.keys().len();
        self.apply(&Command::AddKey(format!("row{index}").into()));
        KeyId::at(index)
    }

    pub(crate) fn submit(
        &mut self,
        client: ClientId,
        node: Option<NodeId>,
        key: KeyId,
        action: KeyOperation,
    ) -> OperationId {
        let op = self.run.next_op();
        self.apply(&Command::Submit(ClientOperation {
            client,
            node,
            key,
            action,
            level: None,
            wait: None,
        }));
        op
    }

    pub(crate) fn write_as(
        &mut self,
        client: ClientId,
        server: Option<NodeId>,
        row: KeyId,
    ) -> SubmittedWrite {
        let value = self.writes.last().map_or(1, |last| last.value + 1);
        let action = KeyOperation::Write {
            value: Value::Number(value),
            context: CausalContext::None,
            stamp: None,
            ttl: None,
        };
        let op = self.submit(client, server, row, action);
        let write = SubmittedWrite {
            op,
            row,
            value,
            at: self.now(),
            server,
        };
        self.writes.push(write);
        write
    }

    pub(crate) fn write(&mut self, server: NodeId, row: KeyId) -> SubmittedWrite {
        self.write_as(PATIENT, Some(server), row)
    }

    pub(crate) fn insert(&mut self, server: NodeId) -> SubmittedWrite {
        let row = self.new_row();
        self.write(server, row)
    }

    /// Inserts a row at `db1`, and gives the standbys time to apply it.
    pub(crate) fn insert_everywhere(&mut self) -> SubmittedWrite {
        let write = self.insert(DB1);
        self.wait(0.05);
        assert!(SERVERS.iter().all(|server| self.shows(*server, write)));
        write
    }

    pub(crate) fn delete(&mut self, server: NodeId, row: KeyId) {
        let action = KeyOperation::Write {
            value: Value::Tombstone,
            context: CausalContext::None,
            stamp: None,
            ttl: None,
        };
        self.submit(PATIENT, Some(server), row, action);
    }

    pub(crate) fn begin_read(&mut self, server: NodeId, row: KeyId) -> OperationId {
        self.submit(PATIENT, Some(server), row, KeyOperation::Read)
    }

    /// Reads a row at a server that must answer at once.
    #[track_caller]
    pub(crate) fn read(&mut self, server: NodeId, row: KeyId) -> Option<i64> {
        let op = self.begin_read(server, row);
        self.found(op)
    }

    pub(crate) fn keep_writing(&mut self, server: Option<NodeId>, interval: f64) {
        self.writers.push(SteadyWriter {
            server,
            interval: duration(interval),
            next: self.run.position().time,
        });
    }

    pub(crate) fn stop_writing(&mut self) {
        self.writers.clear();
    }
}

/// Methods that let time pass. Those named `until…` return how long they waited.
impl TestCluster {
    pub(crate) fn now(&self) -> f64 {
        seconds(self.run.position().time.as_nanos())
    }

    /// Performs the next event or steady write. If there is none before `limit`, advances the clock
    /// to `limit` and returns false.
    fn step(&mut self, limit: SimTime) -> bool {
        let writer = self
            .writers
            .iter_mut()
            .filter(|writer| writer.next <= limit)
            .min_by_key(|writer| writer.next);
        let until = writer.as_ref().map_or(limit, |writer| writer.next);
        if self.run.next_at().is_some_and(|at| at <= until) {
            let mut facts = Vec::new();
            self.run.step(&mut facts);
            self.record(facts);
            return true;
        }
        self.run.advance_clock(until);
        let Some(writer) = writer else { return false };
        writer.next = until + writer.interval;
        let server = writer.server;
        let row = self.new_row();
        self.write_as(BALANCED, server, row);
        true
    }

    pub(crate) fn wait(&mut self, span: f64) {
        let limit = self.run.position().time + duration(span);
        while self.step(limit) {}
    }

    /// Runs until `condition` holds, which must be within five minutes. Returns how long that took.
    #[track_caller]
    pub(crate) fn until(&mut self, mut condition: impl FnMut(&Self) -> bool) -> f64 {
        let start = self.now();
        let limit = self.run.position().time + duration(300.0);
        while !condition(self) {
            assert!(self.step(limit), "it never happened: {:?}", self.events);
        }
        self.now() - start
    }

    #[track_caller]
    pub(crate) fn until_shown(&mut self, server: NodeId, write: SubmittedWrite) -> f64 {
        self.until(|cluster| cluster.shows(server, write))
    }

    #[track_caller]
    pub(crate) fn until_confirmed(&mut self, write: SubmittedWrite) -> f64 {
        self.until(|cluster| cluster.is_confirmed(write))
    }

    /// Runs until `server` shows the latest write that has been acknowledged so far.
    #[track_caller]
    pub(crate) fn until_current(&mut self, server: NodeId) -> f64 {
        let newest = self.writes.iter().rfind(|write| self.is_confirmed(**write));
        self.until_shown(server, *newest.expect("a confirmed write"))
    }

    /// Runs until the next event of `server` with this [`SqlEvent::name`].
    #[track_caller]
    pub(crate) fn until_event(&mut self, server: NodeId, name: &str) -> f64 {
        let seen = self.events.len();
        self.until(|cluster| {
            cluster.events[seen..]
                .iter()
                .any(|event| event.is(server, name))
        })
    }

    /// Returns the percentage of stale reads at `server`, if each read begins `pause` after the
    /// preceding write was acknowledged.
    pub(crate) fn stale_percentage(&mut self, server: NodeId, pause: f64) -> f64 {
        let row = self.new_row();
        percentage(|| {
            self.wait(0.05);
            let write = self.write(DB1, row);
            self.until_confirmed(write);
            self.wait(ROUND_TRIP + pause);
            self.read(server, row) != Some(write.value)
        })
    }

    /// Inserts 100 rows in quick succession. At every instant `db2` must show a prefix of them.
    pub(crate) fn check_commit_order(&mut self) {
        self.keep_writing(Some(DB1), 0.001);
        self.until(|cluster| {
            let shown: Vec<bool> = cluster
                .writes
                .iter()
                .map(|write| cluster.shows(DB2, *write))
                .collect();
            assert!(
                shown.is_sorted_by(|earlier, later| earlier >= later),
                "{shown:?}"
            );
            shown.get(100) == Some(&true)
        });
        self.stop_writing();
    }
}

/// Methods that inspect the cluster.
impl TestCluster {
    pub(crate) fn view(&self, server: NodeId) -> SqlServerView {
        self.run.sql_view(server).expect("a SQL server")
    }

    pub(crate) fn shows(&self, server: NodeId, write: SubmittedWrite) -> bool {
        number(self.run.held(server, write.row)) == Some(write.value)
    }

    pub(crate) fn answer(&self, op: OperationId) -> Option<&OperationOutcome> {
        self.answers.get(&op).map(|answer| &answer.outcome)
    }

    /// Returns the value that a finished read has found.
    #[track_caller]
    pub(crate) fn found(&self, op: OperationId) -> Option<i64> {
        match self.answer(op) {
            Some(OperationOutcome::Found(held)) => number(held),
            other => panic!("the read got {other:?}"),
        }
    }

    /// Returns the SQLSTATE or the error number with which an operation has failed.
    pub(crate) fn error_code(&self, op: OperationId) -> Option<&'static str> {
        let OperationOutcome::Sql(error) = self.answer(op)? else {
            return None;
        };
        error.code(self.run.settings().sql()?.dialect)
    }

    pub(crate) fn confirmed_at(&self, write: SubmittedWrite) -> Option<f64> {
        self.answers
            .get(&write.op)
            .filter(|answer| answer.outcome.is_ok())
            .map(|answer| answer.at)
    }

    pub(crate) fn is_confirmed(&self, write: SubmittedWrite) -> bool {
        self.confirmed_at(write).is_some()
    }

    /// Returns the acknowledged writes that `server` does not show. Each write must have a row of
    /// its own.
    pub(crate) fn missing_at(&self, server: NodeId) -> Vec<SubmittedWrite> {
        self.writes
            .iter()
            .copied()
            .filter(|write| self.is_confirmed(*write) && !self.shows(server, *write))
            .collect()
    }

    /// Returns the longest time so far in which none of the writes that `counts` selects was
    /// acknowledged.
    pub(crate) fn longest_outage(&self, counts: impl Fn(&SubmittedWrite) -> bool) -> f64 {
        let confirmed = self
            .writes
            .iter()
            .filter(|write| counts(write))
            .filter_map(|write| self.confirmed_at(*write));
        let mut times: Vec<f64> = confirmed.chain([self.now()]).collect();
        times.sort_by(f64::total_cmp);
        times
            .windows(2)
            .map(|pair| pair[1] - pair[0])
            .reduce(f64::max)
            .expect("a confirmed write")
    }

    /// Returns the times of the events of `server` with this [`SqlEvent::name`].
    pub(crate) fn times_of(&self, server: NodeId, name: &str) -> Vec<f64> {
        let events = self.events.iter().filter(|event| event.is(server, name));
        events.map(|event| event.at).collect()
    }
}

/// Checks that a connection survives a short partition, and resumes 0.21 s × (2ⁿ − 1) after the
/// first lost packet.
pub(crate) fn check_retransmissions(system: &str) {
    for (cut, resumes) in [
        (1.0, 1.5),
        (2.0, 3.15),
        (5.0, 6.5),
        (10.0, 13.2),
        (20.0, 26.7),
        (50.0, 53.6),
    ] {
        let mut cluster = TestCluster::new(system, "", 1);
        cluster.insert_everywhere();
        cluster.keep_writing(Some(DB1), 0.1);
        cluster.cut_for(DB2, cut);
        assert_within(
            cut + cluster.until_current(DB2),
            resumes * 0.96..=resumes * 1.02,
        );
        assert_eq!(cluster.handshakes, []);
    }
}

/// Checks that a statement timeout of 3 s does not end a commit's wait for its standby. A write
/// that is blocked behind that commit must fail with the error `code`.
pub(crate) fn check_statement_limit(mut cluster: TestCluster, code: &str) {
    let row = cluster.insert_everywhere().row;
    cluster.isolate(DB1);
    let commit = cluster.write(DB1, row);
    let blocked = cluster.write(DB1, row);
    assert_within(
        cluster.until(|cluster| cluster.answer(blocked.op).is_some()),
        2.99..=3.01,
    );
    assert_eq!(cluster.error_code(blocked.op), Some(code));
    cluster.wait(2.0);
    assert_eq!(cluster.answer(commit.op), None);
    cluster.heal();
    cluster.until_confirmed(commit);
    assert_eq!(cluster.read(DB1, row), Some(commit.value));
}

/// Isolates `db2` for `span`, directly after a message from `db1`. Returns the time from the start
/// of the partition until `db2` has caught up.
pub(crate) fn current_after_cut(mut cluster: TestCluster, span: f64) -> f64 {
    cluster.insert_everywhere();
    cluster.keep_writing(Some(DB1), 1.0);
    cluster.cut_for(DB2, span);
    span + cluster.until_current(DB2)
}
