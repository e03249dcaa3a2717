//! Which mechanism will repair a replica that has missed a write, and which replicas stay behind.
//!
//! Anti-entropy after a fault would overtake the read repair or the hints that the user wants to
//! show. So the commands that switch these on also switch it off.

use laggard_explain::is_quiescent;
use laggard_run::LoggedCommand;
use laggard_sim::{
    ClientId, NodeId, SimDuration,
    action::{
        AntiEntropySchedule, ClientOperation, Command, KeyOperation, Membership, ProtocolOption,
        ReadRepair, SettingChange,
    },
};

use super::{MaskedSnapshot, Snapshot};
use crate::repair_mechanism::RepairMechanism;

/// The trial of a read performs at most this many steps, because the user waits for the next frame.
const MAX_TRIAL_STEPS: usize = 200;

/// A repair that will bring a write to a replica without any command.
#[derive(Debug, Clone, Copy)]
pub struct ComingRepair {
    /// What sends the write.
    pub mechanism: RepairMechanism,
    /// The replica that lacks it.
    pub node: NodeId,
    /// The time until it arrives there.
    pub arrives_in: SimDuration,
}

impl MaskedSnapshot {
    /// Returns the change that [`Snapshot::anti_entropy_change_for`] has put before `logged`.
    pub(crate) fn anti_entropy_change_with(&self, logged: &LoggedCommand) -> Option<&Command> {
        let mut log = self.run.log().iter().rev();
        let before = log.find(|earlier| earlier.position < logged.position)?;
        (may_have_companion(logged) && sets_anti_entropy(&before.command))
            .then_some(&before.command)
    }
}

impl Snapshot {
    /// Returns the change of anti-entropy that must come before `command`, in the same action.
    ///
    /// In a preset with anti-entropy after a fault, it is off exactly while read repair or hints are
    /// on, unless the user has chosen a value for it.
    pub fn anti_entropy_change_for(&self, command: &Command) -> Option<Command> {
        let settings = &self.view.settings;
        let policy = settings.leaderless()?;
        let had_read_repair = policy.read_repair != ReadRepair::Off;
        let had_hints = policy.hints.is_some();
        let has_either = match command {
            Command::Set(SettingChange::Hints(rules)) => rules.is_some() || had_read_repair,
            Command::Set(SettingChange::Protocol(ProtocolOption::ReadRepair(repair))) => {
                *repair != ReadRepair::Off || had_hints
            }
            _ => return None,
        };
        let wanted = if has_either {
            AntiEntropySchedule::Off
        } else {
            AntiEntropySchedule::AfterFault
        };
        let follows = self.scenario.settings.anti_entropy == AntiEntropySchedule::AfterFault
            && has_either != (had_read_repair || had_hints)
            && !self.has_chosen_anti_entropy();
        (follows && settings.anti_entropy != wanted).then(|| Command::Set(wanted.into()))
    }

    fn has_chosen_anti_entropy(&self) -> bool {
        let log = self.past_commands();
        let last = log
            .iter()
            .rposition(|logged| sets_anti_entropy(&logged.command));
        last.is_some_and(|index| {
            log.get(index + 1)
                .is_none_or(|next| !may_have_companion(next))
        })
    }

    /// Returns the next repair of the focused key that a copy of the run has shown.
    pub fn coming_repair(&self) -> Option<ComingRepair> {
        self.forecast.arrivals.iter().find_map(|arrival| {
            let arrives_in = self.time_until(arrival.time)?;
            (arrival.key == self.focus.key).then_some(ComingRepair {
                mechanism: arrival.mechanism?,
                node: arrival.node,
                arrives_in,
            })
        })
    }

    /// Returns the running replicas that are stale, and that no write of the focused key will reach.
    /// One that is leaving the cluster needs none.
    pub fn replicas_left_behind(&self) -> Vec<NodeId> {
        if !self.forecast.is_made && !is_quiescent(&self.run) {
            return Vec::new();
        }
        let now = self.run.position().time;
        let will_get_a_write = |node: NodeId| {
            let mut arrivals = self.forecast.arrivals.iter();
            arrivals.any(|it| (it.node, it.key) == (node, self.focus.key) && it.time > now)
        };
        self.node_ids()
            .filter(|node| self.focus.convergence.is_stale(*node) && self.view.is_up(*node))
            .filter(|node| self.view.replica(*node).membership != Membership::Leaving)
            .filter(|node| !will_get_a_write(*node))
            .collect()
    }

    /// Tries on a copy of the run whether a read of `client` at `contact` makes the replicas agree on
    /// a value that is not stale.
    pub fn is_repaired_by_read(&self, client: ClientId, contact: NodeId) -> bool {
        let policy = self.view.settings.leaderless();
        if policy.is_none_or(|policy| policy.read_repair == ReadRepair::Off) {
            return false;
        }
        let key = self.focus.key;
        let read = Command::Submit(ClientOperation {
            node: Some(contact),
            ..ClientOperation::new(client, key, KeyOperation::Read)
        });
        let mut copy = self.run.simulation().clone();
        let mut facts = Vec::new();
        copy.apply(&read, &mut facts).is_ok()
            && (0..MAX_TRIAL_STEPS).any(|_| copy.step(&mut facts) == Ok(true) && copy.converged())
            && copy.owners(key).all(|node| {
                let held = copy.held(node, key);
                self.run.ledger().staleness(key, held, &copy).is_none()
            })
    }
}

fn sets_anti_entropy(command: &Command) -> bool {
    use SettingChange::{AntiEntropy, AntiEntropyAfterFault};
    matches!(
        command,
        Command::Set(AntiEntropy(_) | AntiEntropyAfterFault)
    )
}

/// Returns true if `logged` sets read repair or hints, and is not the first command of its action.
fn may_have_companion(logged: &LoggedCommand) -> bool {
    use SettingChange::{Hints, Protocol};
    let is_repair = matches!(
        logged.command,
        Command::Set(Hints(_) | Protocol(ProtocolOption::ReadRepair(_)))
    );
    is_repair && logged.continues_action
}
