//! Lets a timeline pass over time in which nothing can change.

use laggard_sim::{EventKind, IsDispensable, SimDuration, SimTime};

use super::{command_log::Timeline, quiet_attempts::QuietTime};

/// An attempt is made only if it can save at least this much time.
const MIN_SPAN: SimDuration = SimDuration::secs(60);

impl Timeline {
    /// Sets what [`Self::pass_quiet_time`] does. A [restarted](Self::restarted) timeline inherits
    /// the choice.
    pub fn set_quiet_time(&mut self, mode: QuietTime) {
        self.quiet.mode = mode;
    }

    /// Moves towards `until` without performing most events, if nothing can change on the way.
    /// Returns true if the playhead has moved. It is then at a position that single steps would
    /// have reached too, and the ledger is the same. The fact log lacks the facts of that time.
    ///
    /// Most calls return at once, so a driver can call this before every step.
    #[inline]
    pub fn pass_quiet_time(&mut self, until: SimTime) -> bool {
        if self.quiet.mode == QuietTime::Perform {
            return false;
        }
        let now = self.position().time;
        until.since(now) >= MIN_SPAN && self.quiet.is_due(now) && self.try_to_pass(until)
    }

    #[cold]
    fn try_to_pass(&mut self, until: SimTime) -> bool {
        let now = self.position().time;
        self.quiet.begin(now);
        // The ledger must see each step for as long as a write may turn out to be lost.
        let Some(safe_until) = self.ledger().suspects_safe_until(self.simulation()) else {
            return false;
        };
        let until = until.min(safe_until);
        let next_command = self.log.get(self.cursor);
        let until = next_command.map_or(until, |logged| logged.position.time.min(until));
        let is_dispensable: IsDispensable = match self.quiet.mode {
            QuietTime::PassAll => &|_| true,
            _ => &|fact| {
                !matches!(
                    fact,
                    EventKind::Dropped {
                        carries: Some(_),
                        ..
                    }
                )
            },
        };
        let live = &mut *self.live;
        let Some(traffic) = live.simulation.pass_quiet_time(until, is_dispensable) else {
            return false;
        };
        live.ledger.observe_idle(&traffic);
        live.meters.observe_idle(&traffic);
        let here = self.position();
        self.end = self.end.max(here);
        self.quiet.restart(here.time);
        true
    }
}
