//! Random numbers that are reproducible from a seed.
//!
//! A stream is a pure function of the seed, a purpose and the identity of its user. So a message's
//! delay depends only on which message it is: turning loss up or adding a client changes no other
//! draw.
//!
//! The generator is a mixed counter (`SplitMix64`). Its output is the same on every platform, and a
//! new stream costs nothing, which matters because every message has its own. For long runs of
//! draws, seed one of `rand`'s generators from a stream.

use std::convert::Infallible;

use rand::{Rng as _, rand_core::TryRng};

use super::{Probability, SimDuration};

/// The number that determines a whole run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct Seed(pub u64);

/// The use of a stream. Streams for different purposes never share a draw.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u64)]
pub enum RandomPurpose {
    /// The loss, the duplication and the delay of a message.
    MessageFate = 1,
    /// The delay of a duplicated message.
    DuplicateFate,
    /// The time of a replica's first round of anti-entropy.
    GossipPhase,
    /// The peers of a round of anti-entropy.
    GossipPeers,
    /// The operations of the workload.
    Workload,
    /// Reserved for the placement of keys. It keeps the numbers of later purposes fixed.
    Placement,
    /// The replica that a client with a random route asks.
    Routing,
    /// The time of a replica's first heartbeat.
    HeartbeatPhase,
    /// The peers that receive a heartbeat.
    HeartbeatPeers,
    /// The time at which a replication job that broke off is tried again.
    JobRestart,
    /// The replication id of a primary's data set.
    Replid = 40,
    /// The id of one run of a member's process.
    RunId,
    /// The first time of a member's or a monitor's periodic work.
    CronPhase,
    /// A member's delay before it stands for election.
    ElectionDelay,
    /// Whether a stream's link loses a packet again.
    Retransmission,
    /// The replicas of a region that a read asks.
    ReadReplica = 60,
    /// How long a SQL standby takes to store and apply entries.
    ApplyDelay = 70,
    /// The time at which asynchronous commits reach a primary's disk.
    DiskFlush,
    /// The time at which the process of a waiting commit wakes up.
    WriterWakeUp,
    /// The time of the load balancer's first health check.
    HealthCheckPhase,
    /// Whether a busy primary crashes before it has sent the end of its log.
    UnsentLog,
    /// How many writes fit into the send buffer of a connection.
    SendBuffer,
    /// How long a SQL server or its Patroni takes for a start, a rewind or a similar task.
    TaskDuration,
    /// Whether a commit ends at the boundary of a page of the log.
    PageBoundary,
    /// The seed that a user's program gets with a call.
    ProgramCall = 200,
    /// The numbers by which a program knows writes.
    ProgramMark,
    /// The numbers by which a program knows requests.
    ProgramRequest,
    /// The first reading of a program's monotonic clock.
    ProgramUptime,
    /// The trial runs of a prediction. The run itself never uses this stream.
    Prediction = 80,
    /// The delay of a message of the cache.
    CacheDelay = 110,
}

impl Seed {
    /// Returns the stream of `purpose` for the thing that `identity` names.
    pub fn stream(self, purpose: RandomPurpose, identity: [u64; 2]) -> RandomStream {
        // Odd constants without a pattern keep small seeds, purposes and identities from colliding.
        let name = self.0.wrapping_mul(0x8CB9_2BA7_2F3D_8DD7)
            ^ (purpose as u64).wrapping_mul(0xE703_7ED1_A0B4_28DB)
            ^ identity[0].wrapping_mul(0xD6E8_FEB8_6659_FD93);
        RandomStream(mix(
            mix(name) ^ identity[1].wrapping_mul(0xA076_1D64_78BD_642F)
        ))
    }
}

/// Mixes the bits of `z` with full avalanche (Stafford's variant 13 of the `MurmurHash3`
/// finaliser).
pub(crate) fn mix(mut z: u64) -> u64 {
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

/// A stream of draws: a counter, mixed at each draw. Also a generator of the `rand` crate.
#[derive(Debug, Clone)]
pub struct RandomStream(u64);

/// The step of the counter between two draws. As in `SplitMix64`, it is 2^64 divided by the golden
/// ratio.
const STRIDE: u64 = 0x9E37_79B9_7F4A_7C15;

impl TryRng for RandomStream {
    type Error = Infallible;

    #[expect(
        clippy::cast_possible_truncation,
        reason = "the caller asks for 32 of the 64 bits"
    )]
    fn try_next_u32(&mut self) -> Result<u32, Infallible> {
        self.try_next_u64().map(|bits| bits as u32)
    }

    fn try_next_u64(&mut self) -> Result<u64, Infallible> {
        self.0 = self.0.wrapping_add(STRIDE);
        Ok(mix(self.0))
    }

    fn try_fill_bytes(&mut self, bytes: &mut [u8]) -> Result<(), Infallible> {
        rand::rand_core::utils::fill_bytes_via_next_word(bytes, || self.try_next_u64())
    }
}

impl RandomStream {
    /// Draws 64 uniform bits.
    pub fn bits(&mut self) -> u64 {
        self.next_u64()
    }

    /// Skips a number of draws.
    pub fn skip(&mut self, draws: u64) {
        self.0 = self.0.wrapping_add(STRIDE.wrapping_mul(draws));
    }

    /// Returns true if an event of this probability happens. Always takes one draw.
    pub fn hits(&mut self, probability: Probability) -> bool {
        if probability.is_never() {
            self.skip(1);
            return false;
        }
        probability.hits(self.bits())
    }

    /// Draws a uniform number in the open interval (0, 1). It is never 0, so its logarithm is
    /// finite.
    #[expect(clippy::cast_precision_loss, reason = "53 bits fit an f64 exactly")]
    pub fn unit(&mut self) -> f64 {
        ((self.bits() >> 11) as f64 + 0.5) * (1.0 / 9_007_199_254_740_992.0)
    }

    /// Draws an exponentially distributed duration. The logarithm comes from `libm`, so that every
    /// platform gets the same result.
    #[inline]
    pub fn exponential(&mut self, mean: SimDuration) -> SimDuration {
        SimDuration::from_nanos_f64(-mean.as_nanos_f64() * libm::log(self.unit()))
    }

    /// Draws a uniform number in `0..bound`, or 0 if `bound` is 0.
    pub fn below(&mut self, bound: u64) -> u64 {
        ((u128::from(self.bits()) * u128::from(bound)) >> 64) as u64
    }

    /// Draws a uniform duration that is shorter than `bound`, or zero if `bound` is zero.
    #[inline]
    pub fn duration_below(&mut self, bound: SimDuration) -> SimDuration {
        SimDuration(self.below(bound.as_nanos()))
    }

    /// Draws a uniform duration from `shortest` to `longest`, both included.
    #[inline]
    pub fn duration_between(&mut self, shortest: SimDuration, longest: SimDuration) -> SimDuration {
        shortest + self.duration_below(longest.saturating_sub(shortest) + SimDuration::NANOSECOND)
    }

    /// Draws a uniform index of a slice of length `len`.
    #[expect(
        clippy::cast_possible_truncation,
        reason = "the result is below `len`, a usize"
    )]
    pub fn index(&mut self, len: usize) -> usize {
        self.below(len as u64) as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_skipped_draw_is_a_draw() {
        let mut drawn = RandomStream(1);
        let mut skipped = RandomStream(1);
        drawn.bits();
        drawn.bits();
        drawn.bits();
        skipped.skip(2);
        assert!(!skipped.hits(Probability::NEVER));
        assert_eq!(drawn.bits(), skipped.bits());
    }

    #[test]
    fn streams_are_fixed_for_ever() {
        let mut stream = Seed(42).stream(RandomPurpose::MessageFate, [1, 2]);
        assert_eq!(
            stream.bits(),
            FIRST,
            "a new value here changes every recorded run"
        );
    }
    const FIRST: u64 = 10_233_792_874_324_787_150;

    #[test]
    fn purposes_and_identities_do_not_share_draws() {
        let first = |purpose, identity| Seed(7).stream(purpose, identity).bits();
        let draws = [
            first(RandomPurpose::MessageFate, [0, 0]),
            first(RandomPurpose::DuplicateFate, [0, 0]),
            first(RandomPurpose::MessageFate, [1, 0]),
            first(RandomPurpose::MessageFate, [0, 1]),
        ];
        for (i, a) in draws.iter().enumerate() {
            assert!(draws[i + 1..].iter().all(|b| a != b));
        }
    }
}
