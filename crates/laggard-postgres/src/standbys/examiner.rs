//! Lets the stepped standby replay one commit at a time, and repeats the reads there. It follows
//! the commits that the application may count on, so that no later read needs an earlier state.

use std::{collections::BTreeMap, sync::Arc};

use tokio::{net::UnixStream, sync::oneshot};

use super::{case::Case, servers::Server, session::Shared};
use crate::{
    connection::Connection, error::ServerError, repetition::Repeater, report::Reason, wire::Startup,
};

const SAVEPOINT: &str = "laggard";
/// Each statement sees the commits that were replayed before it, while `now()` stands still.
const BEGIN: &str = "begin isolation level read committed; \
    set local idle_in_transaction_session_timeout = 0; savepoint laggard";
/// The seeds with which a read is tested for randomness. All other repetitions have the seed 0.
const PROBE_SEEDS: [f32; 9] = [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9];

/// The cases of clients that have logged in alike.
#[derive(Debug, Default)]
struct Group {
    connection: Option<Connection>,
    /// A second transaction, whose clock shows another time.
    probe: Option<Connection>,
    /// The cases by their next state.
    cases: BTreeMap<u64, Vec<Case>>,
}

impl Group {
    /// Repeats the reads of `cases` at the standby's present state.
    async fn observe(
        &mut self,
        cases: &mut [Case],
        state: u64,
        shared: &Shared,
    ) -> Result<(), ServerError> {
        let Some(startup) = cases.first().map(|case| Arc::clone(&case.startup)) else {
            return Ok(());
        };
        let connection = connected(&mut self.connection, &startup, shared).await?;
        let mut repeater = Repeater::new(connection, SAVEPOINT, state);
        repeater.seed = Some(0.0);
        for case in cases {
            // A case that came late must not be blamed on a commit after its read.
            if state > *case.commits.end() {
                case.trial.last = None;
            }
            case.trial.observe(&case.read, &mut repeater).await?;
            if state >= *case.commits.end() && case.is_unexplained() {
                let probe = connected(&mut self.probe, &startup, shared).await?;
                case.is_noisy =
                    is_noisy(case, Repeater::new(probe, SAVEPOINT, state), state).await?;
            }
        }
        Ok(())
    }

    /// Forgets the answers of a transaction that has ended, because the next has another clock.
    fn disconnect(&mut self, current: &mut [Case]) {
        self.connection = None;
        self.probe = None;
        for case in self.cases.values_mut().flatten().chain(current) {
            if case.trial.last.take().is_some() {
                case.trial.doubt = Some(Reason::NotRepeated);
            }
        }
    }
}

async fn connected<'a>(
    slot: &'a mut Option<Connection>,
    startup: &Startup,
    shared: &Shared,
) -> Result<&'a mut Connection, ServerError> {
    if let Some(connection) = slot {
        return Ok(connection);
    }
    let stream = UnixStream::connect(Server::Stepped.socket(&shared.folder)).await?;
    let mut connection = Connection::open(stream, startup).await?;
    connection.query(BEGIN).await?;
    Ok(slot.insert(connection))
}

async fn is_noisy(case: &Case, mut probe: Repeater<'_>, state: u64) -> Result<bool, ServerError> {
    let Some(answer) = case.trial.answer_at(state) else {
        return Ok(false);
    };
    for seed in PROBE_SEEDS {
        probe.seed = Some(seed);
        let other = probe.repeat(&case.read).await?;
        if other
            .difference(answer, &case.read.execution.statement)
            .is_some()
        {
            return Ok(true);
        }
    }
    Ok(false)
}

#[derive(Debug)]
struct Examiner {
    shared: Arc<Shared>,
    /// The number of the last commit that has passed the standby's gate.
    state: u64,
    groups: BTreeMap<Arc<Startup>, Group>,
}

/// A state that lies beyond every commit.
const END_OF_LOG: u64 = u64::MAX;

/// Examines cases until `finish` fires, and then all that are left.
pub(super) async fn examine(shared: Arc<Shared>, mut finish: oneshot::Receiver<()>) {
    let mut gate = shared.replication.gate_limit();
    let mut examiner = Examiner {
        shared: Arc::clone(&shared),
        state: 0,
        groups: BTreeMap::new(),
    };
    loop {
        let limit = {
            let log = shared.replication.state();
            log.state_at(log.granted)
        };
        examiner.advance_to(limit).await;
        examiner.open_gate(limit);
        tokio::select! {
            _ = gate.changed() => {}
            _ = &mut finish => return examiner.advance_to(END_OF_LOG).await,
        }
    }
}

impl Examiner {
    fn open_gate(&mut self, state: u64) {
        let replication = &self.shared.replication;
        let log = replication.state();
        let position = log.position_of(state.max(self.state));
        self.state = log.state_at(position);
        replication.open_stepped_gate(position);
    }

    async fn advance_to(&mut self, limit: u64) {
        let cases = self.shared.observer().take_cases_before(limit);
        for case in cases {
            self.schedule(case);
        }
        while let Some(next) = self.next_state().filter(|next| *next <= limit) {
            self.open_gate(next);
            let position = self.shared.replication.state().position_of(self.state);
            let replay = self
                .shared
                .replication
                .await_replay(Server::Stepped, position)
                .await;
            if self.shared.tolerate(replay).is_none() {
                return self.give_up();
            }
            self.observe(next).await;
        }
    }

    fn next_state(&self) -> Option<u64> {
        self.groups
            .values()
            .filter_map(|group| group.cases.keys().next().copied())
            .min()
    }

    /// Repeats the reads that wanted the state `wanted`, which the standby may already have passed.
    async fn observe(&mut self, wanted: u64) {
        let mut observed = Vec::new();
        for group in self.groups.values_mut() {
            let mut cases = group.cases.remove(&wanted).unwrap_or_default();
            // The database or the role may not exist at this state.
            if group
                .observe(&mut cases, self.state, &self.shared)
                .await
                .is_err()
            {
                group.disconnect(&mut cases);
            }
            observed.append(&mut cases);
        }
        for mut case in observed {
            if wanted < self.state {
                case.trial.doubt = Some(Reason::NotRepeated);
            }
            case.trial.states.retain(|state| *state > self.state);
            self.schedule(case);
        }
        self.groups.retain(|_, group| !group.cases.is_empty());
    }

    fn schedule(&mut self, case: Case) {
        let Some(&next) = case.trial.states.first() else {
            return self.close(case);
        };
        let group = self.groups.entry(Arc::clone(&case.startup)).or_default();
        group.cases.entry(next).or_default().push(case);
    }

    fn give_up(&mut self) {
        while let Some((_, group)) = self.groups.pop_first() {
            for case in group.cases.into_values().flatten() {
                self.close(case);
            }
        }
    }

    fn close(&self, case: Case) {
        let log = self.shared.replication.state();
        self.shared
            .observer()
            .close(case, &log, &mut self.shared.findings());
    }
}
