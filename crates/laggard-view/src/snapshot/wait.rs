//! How far a waiting operation has come, and how long its client will still wait.

use laggard_explain::{cause::RunWords, round_trip_between, shortest_round_trip};
use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{
    MessageView, NodeId, OperationId, OperationOutcome, SimDuration, SimTime,
    action::{Command, ConsistencyLevel, SemiSyncMode},
};

use crate::snapshot::MaskedSnapshot;

/// Once this percentage of the timeout has passed, the countdown is shown even if an answer may
/// still come.
const LATE_PERCENT: u32 = 60;

/// The state of an operation whose client waits for the answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Wait {
    /// The answers so far, if the operation counts those of several replicas.
    pub answers: Option<AnswerCount>,
    /// The time until the client gives up. It is `None` while an answer is likely to come in time,
    /// while it could give away the answer to a question, and if that time is not known.
    pub time_left: Option<SimDuration>,
}

/// The replicas that have answered a coordinator, and those that must.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AnswerCount {
    /// The number of replicas that have answered.
    pub received: usize,
    /// The number of answers that the level needs.
    pub required: usize,
    /// The number of replicas that have answered or are within reach, if they are too few.
    pub too_few: Option<usize>,
}

/// A timeout that ends before the answers that an operation needs can be back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SlowRoundTrip {
    /// The time that the client has waited.
    pub timeout: SimDuration,
    /// The typical time that the answers need.
    pub round_trip: SimDuration,
}

impl MaskedSnapshot {
    /// Returns the time until anti-entropy starts to repair a fault.
    pub fn time_until_catch_up(&self) -> Option<SimDuration> {
        self.time_until(self.run.simulation().next_catch_up()?)
    }

    /// Returns the time until a waiting operation succeeds, or `None` if it is not known to succeed.
    pub fn time_until_success(&self, op: OperationId) -> Option<SimDuration> {
        let answer = self.forecast.answer_to(op)?;
        if !answer.outcome.is_ok() {
            return None;
        }
        self.time_until(answer.time)
    }

    /// Returns `None` once the time has come, and while it could give away the answer to a question.
    pub(crate) fn time_until(&self, time: SimTime) -> Option<SimDuration> {
        let now = self.run.position().time;
        (time > now && !self.script.has_question()).then(|| time.since(now))
    }

    /// Returns `None` unless the operation has timed out, and the links are too slow for it even
    /// without a fault.
    pub fn slow_round_trip(&self, operation: &RunOperation) -> Option<SlowRoundTrip> {
        let Some(OperationOutcome::TimedOut {
            required,
            lost: None,
            ..
        }) = operation.answer
        else {
            return None;
        };
        let simulation = self.run.simulation();
        let client_timeout = simulation.clients()[operation.client.index()].timeout;
        let timeout =
            client_timeout.unwrap_or(simulation.settings().timeout_of(operation.act.kind()));
        // Another limit, such as that of a `WAIT`, has ended the operation.
        if operation.returned?.time().since(operation.invoked.time()) < timeout {
            return None;
        }
        let coordinator = operation.coordinator?;
        let round_trip =
            shortest_round_trip(simulation, coordinator, operation.key, required.into())?;
        // A replica that passes the operation on to the coordinator adds a round trip of its own.
        let round_trip =
            round_trip + round_trip_between(simulation, *operation.contacts.last()?, coordinator);
        (timeout < round_trip).then_some(SlowRoundTrip {
            timeout,
            round_trip,
        })
    }

    /// Returns the state of an operation that has no answer yet.
    pub fn wait_of(&self, operation: &RunOperation) -> Wait {
        let answers = self.answer_count(operation);
        let time_left = self.time_until_timeout(operation, answers);
        Wait { answers, time_left }
    }

    /// Returns `None` unless a leaderless coordinator is still collecting several answers.
    fn answer_count(&self, operation: &RunOperation) -> Option<AnswerCount> {
        let received = RunWords::new(&self.run, self.focus.key)
            .quorum_of(operation)
            .len();
        let required = usize::from(operation.required);
        let is_collecting = self.recent.lost_message(operation).is_none()
            && self.view.settings.leaderless().is_some()
            && required > 1
            && received < required;
        is_collecting.then(|| AnswerCount {
            received,
            required,
            too_few: self
                .count_within_reach(operation)
                .filter(|count| *count < required),
        })
    }

    /// Computes [`Wait::time_left`].
    fn time_until_timeout(
        &self,
        operation: &RunOperation,
        answers: Option<AnswerCount>,
    ) -> Option<SimDuration> {
        if self.script.has_question() {
            return None;
        }
        let timeout = self.timeout_of(operation)?;
        let now = self.view.position.time;
        let is_late = now.since(operation.invoked.time()) >= timeout.scaled(LATE_PERCENT);
        // Gossip answers no client, and would make the countdown come and go.
        let may_lead_to_answer =
            |message: &MessageView| message.blocked_by.is_none() && !message.kind.is_gossip();
        let future_answer = self.forecast.answer_to(operation.op);
        let is_stuck = self.recent.lost_message(operation).is_some()
            || answers.is_some_and(|answers| answers.too_few.is_some())
            || future_answer.is_some_and(|answer| !answer.outcome.is_ok())
            || !self.view.messages.iter().any(may_lead_to_answer);
        let deadline = operation.invoked.time() + timeout;
        // A server's own timer may end the wait with an OK at the same instant, as MySQL's does.
        let succeeds_last =
            future_answer.is_some_and(|it| it.outcome.is_ok() && it.time == deadline);
        ((is_stuck || is_late) && !succeeds_last).then(|| deadline.since(now))
    }

    /// Counts the replicas of the key that have answered the coordinator or can still do so.
    /// Returns `None` if other replicas may count as well.
    fn count_within_reach(&self, operation: &RunOperation) -> Option<usize> {
        let simulation = self.run.simulation();
        let node = *operation.contacts.last()?;
        let non_owners_may_answer = self.view.settings.protocol.has_sloppy_quorum()
            || operation.level == ConsistencyLevel::Any
            || self.view.transfer.is_some();
        if non_owners_may_answer || operation.coordinator != Some(node) || !self.view.is_up(node) {
            return None;
        }
        let is_connected =
            |owner| simulation.can_reach(node, owner) && simulation.can_reach(owner, node);
        let is_within_reach = |owner: &NodeId| {
            *owner == node
                || operation.answered.contains(owner)
                || is_connected(*owner)
                || self.view.has_passing_message(*owner, node)
        };
        Some(
            simulation
                .owners(operation.key)
                .filter(is_within_reach)
                .count(),
        )
    }

    /// Returns the time from the start of an operation to its timeout, if that is known.
    pub(crate) fn timeout_of(&self, operation: &RunOperation) -> Option<SimDuration> {
        let policy = &self.view.clients.get(operation.client.index())?.policy;
        // For a client that retries, the forecast knows only the end of the last attempt.
        if policy.on_timeout.gives_up()
            && let Some(answer) = self.forecast.answer_to(operation.op)
            && matches!(answer.outcome, OperationOutcome::TimedOut { .. })
        {
            return Some(answer.time.since(operation.invoked.time()));
        }
        self.configured_timeout(operation)
    }

    /// Returns the client's timeout, or `None` if another limit may end the operation. It serves where
    /// there is no forecast, such as under a workload.
    fn configured_timeout(&self, operation: &RunOperation) -> Option<SimDuration> {
        let settings = &self.view.settings;
        let client = self
            .run
            .simulation()
            .clients()
            .get(operation.client.index())?;
        let policy = &self.view.clients.get(operation.client.index())?.policy;
        let has_replica_wait = self.run.logged_op(operation.op).is_some_and(
            |logged| matches!(&logged.command, Command::Submit(asked) if asked.wait.is_some()),
        );
        // When its time is up, such a read may answer with what one replica has.
        let may_settle_for_less = settings.regions().is_some() && operation.act.is_read();
        let has_other_limits = has_replica_wait
            || may_settle_for_less
            || self.has_cache()
            || settings.is_mongodb()
            || settings.sql().is_some_and(|sql| {
                sql.patroni.is_some()
                    || sql.statement_timeout.is_some()
                    || sql.semi_sync != SemiSyncMode::Off
            });
        if has_other_limits || policy.on_miss.is_some() || operation.attempts.is_some() {
            return None;
        }

        // If a setting has changed since the operation began, the present ones may not apply to it.
        let faults = self.operations.faults.iter().rev();
        let mut later_faults = faults.take_while(|fault| fault.position > operation.invoked);
        let has_changed = later_faults.any(|fault| {
            matches!(&fault.kind, FaultKind::Turned(command)
                if matches!(**command, Command::Set(_)))
        });
        (!has_changed).then(|| {
            client
                .timeout
                .unwrap_or(settings.timeout_of(operation.act.kind()))
        })
    }
}
