//! Monotonic writes and writes follow reads have a cause and fixes, as the guarantees on reads do.

use laggard_run::check::AnomalyKind;
use laggard_sim::action::SessionGuarantee;

use super::support::explained;
use crate::candidates::{
    clients::PHOTO_AND_ALBUM,
    support::{at_first, preventions},
};

const CASES: [(SessionGuarantee, &str); 2] = [
    (SessionGuarantee::MonotonicWrites, "guaranteed for ann"),
    (SessionGuarantee::WritesFollowReads, "guaranteed for ben"),
];

#[test]
fn the_cause_is_the_copy_of_the_earlier_write() {
    for (guarantee, _) in CASES {
        let (run, subject) = at_first(AnomalyKind::Broken(guarantee), PHOTO_AND_ALBUM);
        let text = explained(&run, &subject);
        let cause = "The earlier write is in flight, and will reach c.";
        assert!(text.cause.ends_with(cause), "{}", text.cause);
        assert!(text.details.contains("It lacks cat"), "{}", text.details);
    }
}

#[test]
fn a_token_prevents_it_and_a_quorum_does_not() {
    for (guarantee, token) in CASES {
        let fixes = preventions(AnomalyKind::Broken(guarantee), PHOTO_AND_ALBUM);
        assert!(fixes.iter().any(|fix| fix.contains(token)), "{fixes:?}");
        assert!(!fixes.iter().any(|fix| fix.contains("QUORUM")), "{fixes:?}");
    }
    let kind = AnomalyKind::Broken(SessionGuarantee::MonotonicWrites);
    let fixes = preventions(kind, PHOTO_AND_ALBUM);
    assert!(fixes[0].starts_with("writes at ALL"), "{fixes:?}");
}
