//! Limits for each IP address: connections, requests per second, and wrong codes. A whole class may share one address, so a
//! sender who exceeds a limit must not shut out its neighbours.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
    time::Duration,
};

use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    time::sleep,
};

/// The connections that one address may have. A browser opens several, and phones may share an
/// address.
const MAX_CONNECTIONS: usize = 256;
/// The requests per second that one address may send. This is enough for a class behind one router.
pub(crate) const MAX_REQUESTS: u32 = 200;
/// The requests per second that each participant may send after the address has reached its limit.
const RESERVED_REQUESTS: u32 = 5;
/// The number of seconds after which one wrong code is forgiven.
const GUESS_COOLDOWN_SECS: u32 = 10;
/// After this many wrong codes each further one delays the next check.
const MAX_GUESSES: u32 = 20;
pub(crate) const GUESS_DELAY: Duration = Duration::from_secs(2);
/// The number of requests that may wait for the check of their code. The limit leaves connections
/// for other senders.
const MAX_WAITING: usize = 100;
const MAX_REMEMBERED_CODES: usize = 1_000;

#[derive(Debug)]
pub(crate) struct PeerLimits {
    pub(crate) ip: IpAddr,
    connections: Arc<Semaphore>,
    usage: Mutex<PeerUsage>,
    /// The server checks the codes of one address in turn, in the order of their arrival.
    code_check: Arc<tokio::sync::Mutex<()>>,
    waiting: Semaphore,
}

/// The kind of a sender. Each kind has its own budget of [`MAX_REQUESTS`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SenderKind {
    /// A sender that may be guessing codes.
    Stranger,
    /// A sender with a secret that cannot be guessed, such as the pass or the admin code.
    Admitted,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct TooManyGuesses;

#[derive(Debug, Default)]
struct PeerUsage {
    /// The number of requests in the current second, indexed by [`SenderKind`].
    requests: [u32; 2],
    /// For each participant, the requests in the current second beyond the limit of the address.
    reserved_requests: BTreeMap<u32, u32>,
    /// Seconds until all wrong codes are forgotten.
    guess_cooldown: u32,
    /// The wrong codes seen so far. A repeated code, such as yesterday's, counts as one guess.
    wrong_codes: BTreeSet<String>,
}

impl PeerLimits {
    pub(crate) fn new(ip: IpAddr) -> Self {
        let max_connections = if ip.is_loopback() {
            Semaphore::MAX_PERMITS
        } else {
            MAX_CONNECTIONS
        };
        Self {
            ip,
            connections: Arc::new(Semaphore::new(max_connections)),
            usage: Mutex::default(),
            code_check: Arc::default(),
            waiting: Semaphore::new(MAX_WAITING),
        }
    }

    /// Returns a permit for one connection, unless the address has too many.
    pub(crate) fn connect(&self) -> Option<OwnedSemaphorePermit> {
        Arc::clone(&self.connections).try_acquire_owned().ok()
    }

    /// Counts a request, and returns true if it exceeds the limit. Loopback addresses have no
    /// limit.
    pub(crate) fn exceeds_rate_limit(
        &self,
        sender: SenderKind,
        participant: impl FnOnce() -> Option<u32>,
    ) -> bool {
        let mut usage = self.usage();
        usage.requests[sender as usize] += 1;
        if self.ip.is_loopback() || usage.requests[sender as usize] <= MAX_REQUESTS {
            return false;
        }
        participant().is_none_or(|number| {
            let requests = usage.reserved_requests.entry(number).or_default();
            *requests += 1;
            *requests > RESERVED_REQUESTS
        })
    }

    /// Waits until the server may tell a stranger whether one of `codes` is correct. A correct code
    /// waits as long as a wrong one, or else the delay alone would reveal the result.
    pub(crate) async fn wait_for_code_check(
        &self,
        codes: &[&str],
        right: &str,
    ) -> Result<(), TooManyGuesses> {
        if codes
            .iter()
            .all(|code| self.usage().wrong_codes.contains(*code))
        {
            return Ok(());
        }
        let _waiting = self.waiting.try_acquire().map_err(|_| TooManyGuesses)?;
        let turn = Arc::clone(&self.code_check).lock_owned().await;
        if !codes.iter().any(|code| code.eq_ignore_ascii_case(right)) {
            let delay: Duration = codes.iter().map(|code| self.record_wrong_code(code)).sum();
            if !delay.is_zero() {
                // The delay runs in its own task, so that it continues if the guesser disconnects.
                tokio::spawn(async move {
                    sleep(delay).await;
                    drop(turn);
                });
            }
        }
        Ok(())
    }

    /// Records a wrong code, and returns the delay before the next check.
    fn record_wrong_code(&self, code: &str) -> Duration {
        let mut usage = self.usage();
        if usage.wrong_codes.len() >= MAX_REMEMBERED_CODES {
            usage.wrong_codes.clear();
        }
        if !usage.wrong_codes.insert(code.to_owned()) {
            return Duration::ZERO;
        }
        let cooldown = usage.guess_cooldown + GUESS_COOLDOWN_SECS;
        let limit = MAX_GUESSES * GUESS_COOLDOWN_SECS;
        usage.guess_cooldown = cooldown.min(limit);
        if cooldown > limit {
            GUESS_DELAY
        } else {
            Duration::ZERO
        }
    }

    /// Starts a new second. Returns false if this address can be forgotten.
    pub(crate) fn tick(&self) -> bool {
        let mut usage = self.usage();
        usage.requests = [0; 2];
        usage.reserved_requests.clear();
        usage.guess_cooldown = usage.guess_cooldown.saturating_sub(1);
        // Every open connection holds a permit, which points to the semaphore.
        usage.guess_cooldown > 0 || Arc::strong_count(&self.connections) > 1
    }

    fn usage(&self) -> MutexGuard<'_, PeerUsage> {
        self.usage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use futures_util::FutureExt as _;
    use tokio::{task::yield_now, time::advance};

    use super::{
        SenderKind::{Admitted, Stranger},
        *,
    };

    const FAR: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 168, 1, 5));
    const RIGHT: &str = "K7QM";

    /// Returns true if the code is checked without waiting. Otherwise the check is abandoned.
    fn is_checked(peer: &PeerLimits, code: &str) -> bool {
        tokio::task::unconstrained(peer.wait_for_code_check(&[code], RIGHT)).now_or_never()
            == Some(Ok(()))
    }

    fn after_too_many_guesses(ip: IpAddr) -> PeerLimits {
        let peer = PeerLimits::new(ip);
        assert!((0..=MAX_GUESSES).all(|code| is_checked(&peer, &code.to_string())));
        peer
    }

    #[test]
    fn a_flood_leaves_requests_for_the_neighbours_and_ends_with_its_second() {
        let peer = PeerLimits::new(FAR);
        let allowed = |sender, participant: Option<u32>| {
            (0..1_000)
                .take_while(|_| !peer.exceeds_rate_limit(sender, || participant))
                .last()
                .map(|index| index + 1)
        };
        assert_eq!(allowed(Stranger, None), Some(MAX_REQUESTS));
        assert_eq!(
            allowed(Admitted, Some(1)),
            Some(MAX_REQUESTS + RESERVED_REQUESTS)
        );
        assert_eq!(allowed(Admitted, Some(2)), Some(RESERVED_REQUESTS));
        assert!(!peer.tick(), "nobody is there any more");
        assert_eq!(allowed(Stranger, None), Some(MAX_REQUESTS));
        let near = PeerLimits::new(Ipv4Addr::LOCALHOST.into());
        assert!((0..=MAX_REQUESTS).all(|_| !near.exceeds_rate_limit(Stranger, || None)));
    }

    #[tokio::test(start_paused = true)]
    async fn guesses_are_checked_slowly_and_a_right_code_gets_its_turn() {
        for ip in [FAR, Ipv4Addr::LOCALHOST.into()] {
            let peer = after_too_many_guesses(ip);
            for guess in ["A", "B"] {
                assert!(
                    !is_checked(&peer, guess) && !is_checked(&peer, RIGHT),
                    "both look the same"
                );
                yield_now().await;
                advance(GUESS_DELAY).await;
                yield_now().await;
                assert!(peer.tick() && is_checked(&peer, RIGHT) && is_checked(&peer, RIGHT));
                assert!(is_checked(&peer, guess));
            }
            assert_eq!(peer.wait_for_code_check(&[RIGHT], RIGHT).await, Ok(()));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn old_codes_cost_nothing_and_guessers_leave_connections() {
        let peer = PeerLimits::new(FAR);
        assert!((0..100).all(|_| is_checked(&peer, "OLD") && is_checked(&peer, "OLDER")));
        assert!(is_checked(&peer, RIGHT));
        let peer = after_too_many_guesses(FAR);
        let mut waiting: Vec<_> = (0..MAX_WAITING)
            .map(|_| Box::pin(peer.wait_for_code_check(&["A"], RIGHT)))
            .collect();
        assert!(
            waiting
                .iter_mut()
                .all(|check| check.now_or_never().is_none())
        );
        assert_eq!(
            peer.wait_for_code_check(&["B"], RIGHT).await,
            Err(TooManyGuesses)
        );
    }

    #[test]
    fn a_connection_that_ends_makes_room_for_the_next() {
        let peer = PeerLimits::new(FAR);
        let mut all: Vec<_> = (0..MAX_CONNECTIONS).map_while(|_| peer.connect()).collect();
        assert_eq!(
            (all.len(), peer.connect().is_none(), peer.tick()),
            (MAX_CONNECTIONS, true, true)
        );
        all.pop();
        assert!(peer.connect().is_some());
    }
}
