//! Invites a new user to make a stale read. A replica is stale only for a moment, and a newcomer
//! needs longer to find the right key. After the first write, the clock is therefore held shortly
//! before the write reaches another replica.

use std::time::Duration;

use laggard_run::CommandSource;
use laggard_sim::{KeyId, SimTime, action::Command};

use super::state::{Laboratory, StaleReadAction};
use crate::{snapshot::freshness::staleness, speed::Speed};

/// The length of the hold in wall time. It allows five seconds for each of the two keys that select
/// another replica and read there.
const HOLD_LENGTH: Duration = Duration::from_secs(10);
/// In a larger cluster the write is not held, because it takes long enough to reach the far
/// replicas, and a hold would interrupt the view of its spread.
const MAX_REPLICAS: usize = 16;

impl Laboratory {
    /// Schedules the invitation after a command. If the command sent a write, the clock will be held
    /// when the first message has covered three quarters of its way.
    pub(super) fn plan_invitation(&mut self) {
        self.stops.invitation_at = None;
        if self.is_newcomer() && self.scenario.replicas.len() <= MAX_REPLICAS {
            let messages = self.timeline.simulation().view().messages;
            let copies = messages.iter().filter(|message| message.carries.is_some());
            let now = self.timeline.position().time;
            let delay = copies.map(|copy| copy.arrives.since(now)).min();
            self.stops.invitation_at = delay.map(|delay| now + delay / 4 * 3);
        }
    }

    /// Limits `until`, so that time does not pass beyond the invitation.
    pub(super) fn limit_to_invitation(&self, until: SimTime) -> SimTime {
        match self.stops.invitation_at {
            Some(invitation) if self.is_newcomer() => invitation.min(until),
            _ => until,
        }
    }

    /// Holds the clock and shows the written key, if the time of the invitation has come and a replica is stale.
    pub(super) fn invite_if_due(&mut self) {
        let now = self.timeline.position().time;
        // An invitation whose time was skipped is dropped.
        let expired = self.stops.invitation_at.take_if(|at| *at <= now);
        let is_due = expired == Some(now) && self.is_newcomer();
        let key = self.first_key();
        if is_due && staleness(&self.timeline, key).iter().any(Option::is_some) {
            self.set_focus(key);
            self.hold(HOLD_LENGTH);
        }
    }

    /// Returns the key of the first command, or the preset's key if that command has none.
    fn first_key(&self) -> KeyId {
        match self.timeline.log().first().map(|logged| &logged.command) {
            Some(Command::Submit(operation)) => operation.key,
            _ => self.scenario.focus,
        }
    }

    /// Returns true if the user has given exactly one command by keyboard, and has not touched the
    /// clock.
    fn is_newcomer(&self) -> bool {
        self.stops.pending_stale_read_action == StaleReadAction::Invite
            && matches!(self.timeline.log(), [only] if matches!(only.cause, CommandSource::Key(_)))
            && self.is_running()
            && !self.timeline.simulation().workload_running()
            && self.speed == Speed::NORMAL
            && self.run_until.is_none()
            && self.fast_forward_to.is_none()
    }
}
