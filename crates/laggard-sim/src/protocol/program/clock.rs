//! The time that a program gets. It has whole microseconds, which every library for dates can hold.

use super::ProgramCall;
use crate::{
    base::{LocalTime, RandomPurpose, SimDuration},
    protocol::replica_protocol::ReplicaContext,
};

/// The microseconds by which a write is at least later than the previous one, as on a real clock.
const WRITE_GAP: i64 = 10;
/// Each machine has been running for one to two times this long when the run starts.
const UPTIME: SimDuration = SimDuration::secs(86_400);

/// The wall clock of one replica. All fields are in microseconds.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ProgramClock {
    /// The machine's clock at the latest call.
    machine: Option<i64>,
    /// The program's clock at the latest write, unless the machine's was set back since.
    last_write: Option<i64>,
    now: i64,
}

impl ProgramClock {
    /// Reads the machine's clock for a new call.
    pub(super) fn advance(&mut self, clock: LocalTime) {
        let machine = clock.0.div_euclid(1_000);
        if self.machine.replace(machine) > Some(machine) {
            self.last_write = None;
        }
        self.now = machine.max(self.last_write.unwrap_or(machine));
    }

    /// Makes the time of this call differ from that of the previous write.
    pub(super) fn count_write(&mut self) {
        if let Some(last) = self.last_write {
            self.now = self.now.max(last + WRITE_GAP);
        }
        self.last_write = Some(self.now);
    }

    #[expect(
        clippy::cast_precision_loss,
        reason = "the reading is exact for centuries"
    )]
    pub(super) fn seconds(&self) -> f64 {
        (ProgramCall::CLOCK_START * 1e6 + self.now as f64) / 1e6
    }
}

/// Returns the machine's uptime. It differs between machines, or it would be a perfect global clock.
pub(super) fn monotonic_seconds(ctx: &ReplicaContext) -> f64 {
    let at_start = UPTIME
        + ctx
            .draws(RandomPurpose::ProgramUptime, 0)
            .duration_below(UPTIME);
    ((at_start + ctx.inputs.monotonic).as_nanos_f64() / 1e3).floor() / 1e6
}
