//! Tells when a quiescent run has really come to rest.
//!
//! Heartbeats change no data, but they may still move a commit point, fill the queue of a frozen
//! replica or reveal a broken connection. So a copy of the run goes ahead, and the screen rests only
//! if nothing happens there that it would show.

use std::cell::Cell;

use laggard_run::Timeline;
use laggard_sim::{
    EventKind, Fact, MonitoredLag, NodeId, PatroniStatus, SimDuration, SimTime, Simulation,
    action::OperationKind,
    protocol::{LogView, MonitorView, ReplicaRole, sql::ReceiverState},
};

use crate::background::is_background;

/// The copy is compared after this time, and again whenever the time has doubled.
const FIRST_COMPARISON: SimDuration = SimDuration::millis(250);
/// How far the copy goes ahead.
const HORIZON: SimDuration = SimDuration::secs(64);
/// The copy performs at most this many steps, because the user waits for the next frame.
const MAX_STEPS: u64 = 20_000;
/// The limit under periodic anti-entropy, each of whose steps may compare all keys.
const MAX_ANTI_ENTROPY_STEPS: u64 = 500;

/// What the screen shows of a replica, and heartbeats can change.
#[derive(PartialEq)]
struct ReportedState {
    role: Option<ReplicaRole>,
    log: Option<LogView>,
    monitor: Option<MonitorView>,
    lag: Option<MonitoredLag>,
    patroni: Option<PatroniStatus>,
    /// A primary may refuse writes once it has not heard from the other side for a while.
    refuses_writes: bool,
}

#[derive(Debug, Clone, Copy)]
struct RestForecast {
    /// The number of commands after which it was made.
    commands: usize,
    /// A time by which the screen will have changed, or `None` if it stays as it is.
    changes_by: Option<SimTime>,
}

/// Keeps what is known about the rest that follows the last command.
#[derive(Debug, Default)]
pub struct RestCache {
    forecast: Cell<Option<RestForecast>>,
    /// The numbers of commands and of anomalies, and the time of the snapshot since which the screen
    /// has been idle. A write may be found lost while only heartbeats flow.
    idle_since: Option<((usize, u64), SimTime)>,
}

impl RestCache {
    /// Returns true if the screen of a quiescent run will still change without a command.
    pub fn will_change(&self, timeline: &Timeline) -> bool {
        let simulation = timeline.simulation();
        // These may lie far beyond the horizon.
        if simulation.will_purge() || may_give_up_connecting(simulation) {
            return true;
        }
        let commands = command_count(timeline);
        let now = timeline.position().time;
        let valid = self.forecast.get().filter(|known| {
            known.commands == commands && known.changes_by.is_none_or(|time| now < time)
        });
        let forecast = valid.unwrap_or_else(|| RestForecast {
            commands,
            changes_by: next_change(simulation),
        });
        self.forecast.set(Some(forecast));
        forecast.changes_by.is_some()
    }

    /// Returns [`ClockView::shown_time`](super::ClockView::shown_time) for a new snapshot.
    pub fn shown_time(&mut self, timeline: &Timeline, is_idle: bool) -> SimTime {
        let counts = (
            command_count(timeline),
            timeline.ledger().anomalies().count(),
        );
        let time = match self.idle_since {
            Some((known, since)) if is_idle && known == counts => since,
            _ => timeline.position().time,
        };
        self.idle_since = is_idle.then_some((counts, time));
        time
    }
}

/// Returns true if a replica is using up a limited number of attempts to reach its primary.
fn may_give_up_connecting(simulation: &Simulation) -> bool {
    let policy = simulation.settings().sql();
    if policy.is_none_or(|policy| policy.connect_attempts.is_none()) {
        return false;
    }
    let view = simulation.view();
    let running = simulation.node_ids().filter(|node| view.is_up(*node));
    let mut servers = running.filter_map(|node| view.replica(node).sql.as_ref());
    let trying = [ReceiverState::Connecting, ReceiverState::Resting];
    servers.any(|server| !server.needs_copy && trying.contains(&server.receiver))
}

fn command_count(timeline: &Timeline) -> usize {
    timeline.pruned_commands() + timeline.applied_commands()
}

fn next_change(simulation: &Simulation) -> Option<SimTime> {
    let start = simulation.position();
    let is_periodic = simulation.settings().anti_entropy.is_periodic();
    let max_steps = if is_periodic {
        MAX_ANTI_ENTROPY_STEPS
    } else {
        MAX_STEPS
    };
    let present = reported_states(simulation);
    let mut copy = simulation.clone();
    let mut facts = Vec::new();
    let mut span = FIRST_COMPARISON;
    while span <= HORIZON {
        while copy.next_at().is_some_and(|next| next <= start.time + span)
            && copy.position().step < start.step + max_steps
        {
            facts.clear();
            // A halt changes the screen too.
            if copy.step(&mut facts).is_err()
                || !facts
                    .iter()
                    .all(|fact| is_about_background_message(fact, simulation))
                // Anti-entropy is shown if it carries something new, even into a wall.
                || (is_periodic && copy.messages().any(|message| message.held_since().is_none()))
            {
                return Some(copy.position().time);
            }
        }
        if reported_states(&copy) != present {
            return Some(copy.position().time);
        }
        span = span + span;
    }
    None
}

fn is_about_background_message(fact: &Fact, simulation: &Simulation) -> bool {
    match fact.kind {
        EventKind::Sent { kind, .. }
        | EventKind::Delivered { kind, .. }
        | EventKind::Dropped { kind, .. } => is_background(kind, simulation),
        _ => false,
    }
}

fn reported_states(simulation: &Simulation) -> Vec<ReportedState> {
    let view = simulation.view();
    let leads_a_side =
        |node| !view.partitions.is_empty() && !view.leaders_among(&[node]).is_empty();
    let state = |node: NodeId| ReportedState {
        role: view.replicas[node.index()].role,
        log: simulation.log_view(node),
        monitor: simulation.monitor_view(node),
        lag: simulation.monitored_lag(node),
        patroni: view.replica(node).sql.as_ref().and_then(|sql| sql.patroni),
        refuses_writes: leads_a_side(node) && refuses_writes(simulation, node),
    };
    simulation.node_ids().map(state).collect()
}

fn refuses_writes(simulation: &Simulation, node: NodeId) -> bool {
    let answers = simulation.probe(
        &[node],
        simulation.scenario().focus,
        OperationKind::Write,
        0,
    );
    answers.iter().flatten().any(|answer| !answer.is_ok())
}
