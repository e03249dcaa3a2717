//! A replica is stale for a moment only, and a newcomer needs longer to find the keys. So after the first write the clock
//! waits, shortly before the write reaches another replica.

use laggard_run::CommandSource;
use laggard_sim::{KeyId, SimDuration, SimTime, action::Command};

use super::state::{Laboratory, StaleReadAction};
use crate::{Speed, StatusMessage, snapshot::freshness::staleness};

impl Laboratory {
    /// Call it after a command. If that sent a write, the clock will wait when the first copy has come three quarters of its way.
    pub(super) fn plan_invitation(&mut self) {
        self.stops.invitation_at = None;
        if self.is_newcomer() {
            let messages = self.timeline.simulation().view().messages;
            let copies = messages.iter().filter(|message| message.carries.is_some());
            let now = self.timeline.position().at;
            let delay = copies.map(|copy| copy.arrives.since(now)).min();
            self.stops.invitation_at = delay.map(|delay| now + SimDuration(delay.0 / 4 * 3));
        }
    }

    /// Time must not pass beyond the invitation.
    pub(super) fn limit_to_invitation(&self, until: SimTime) -> SimTime {
        match self.stops.invitation_at {
            Some(invitation) if self.is_newcomer() => invitation.min(until),
            _ => until,
        }
    }

    /// Stops the clock and shows the written key, if the time of the invitation has come and a replica is stale.
    pub(super) fn check_invitation(&mut self) {
        let now = self.timeline.position().at;
        let is_due =
            self.stops.invitation_at.take_if(|at| *at <= now) == Some(now) && self.is_newcomer();
        let key = self.first_key();
        if is_due && staleness(&self.timeline, key).iter().any(Option::is_some) {
            self.set_focus(key);
            self.stop();
            self.notify(StatusMessage::WaitsForRead);
        }
    }

    /// The key of the first command. If that command has none, the preset's key.
    fn first_key(&self) -> KeyId {
        match self.timeline.log().first().map(|logged| &logged.command) {
            Some(Command::Submit(operation)) => operation.key,
            _ => self.scenario.focus,
        }
    }

    /// True if the user has pressed one key that gave a command, and has left the clock alone.
    fn is_newcomer(&self) -> bool {
        self.stops.stale_read_awaited == StaleReadAction::Invite
            && matches!(self.timeline.log(), [only] if matches!(only.cause, CommandSource::Key(_)))
            && self.is_running()
            && self.speed == Speed::NORMAL
            && self.run_until.is_none()
            && self.fast_forward_to.is_none()
    }
}
