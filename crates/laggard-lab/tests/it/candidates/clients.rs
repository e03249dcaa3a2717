//! The fixes that an application makes in its clients.

use laggard_lab::diagnosis::ChangeResult;
use laggard_run::check::AnomalyKind;
use laggard_sim::action::SessionGuarantee;

use super::support::{candidate, diagnose, preventions, runs_with};

const MAIL_FOR_A_NEW_ORDER: &str = "title: The mailer does not find the order
system: postgres
cluster: {replication: {postgres: {apply: 150ms}}}
network: {latency: 1ms}
clients: [{name: shop, route: random}, {name: mailer, route: random}]
script:
  - write: {by: shop, key: order, value: new}
  - until: {write: last, outcome: ok}
  - read: {by: mailer, key: order}";

#[test]
fn a_read_that_finds_nothing_is_repeated_at_the_primary_or_later() {
    let fixes = preventions(AnomalyKind::StaleRead, MAIL_FOR_A_NEW_ORDER);
    for (words, primary_reads) in [("ask the primary after", 1), ("try again 200ms after", 0)] {
        assert!(fixes.iter().any(|fix| fix.contains(words)), "{fixes:?}");
        for run in runs_with(MAIL_FOR_A_NEW_ORDER, words) {
            let tally = run.ledger().tally;
            assert_eq!((tally.reads, tally.stale_reads), (1, 0), "{words}");
            assert_eq!(tally.primary_reads, primary_reads, "{words}");
        }
    }
}

#[test]
fn a_read_of_an_old_value_is_not_repeated() {
    let preset = format!("{MAIL_FOR_A_NEW_ORDER}\ndata: {{order: old}}");
    assert_eq!(candidate(&preset, "after a miss"), None);
    let fixes = preventions(AnomalyKind::StaleRead, &preset);
    assert!(!fixes.iter().any(|fix| fix.contains("miss")), "{fixes:?}");
}

#[test]
fn redis_reads_move_to_the_primary_whichever_replica_they_went_to() {
    for (client, at) in [
        ("route: round_robin", ""),
        ("at: b", ""),
        ("at: a", ", at: c"),
    ] {
        let preset = format!(
            "title: A session store
system: redis
clients: [{{name: web, {client}}}]
script:
  - write: {{key: login, value: 1, at: a}}
  - read: {{key: login{at}}}
  - read: {{key: login{at}}}"
        );
        let words = "reads from the primary only";
        let fixes = preventions(AnomalyKind::StaleRead, &preset);
        assert!(fixes.iter().any(|fix| fix == words), "{client}: {fixes:?}");
        for run in runs_with(&preset, words) {
            let tally = run.ledger().tally;
            assert_eq!((tally.primary_reads, tally.refused), (2, 0), "{client}");
        }
    }
}

/// The album reaches c before the photo that it shows.
pub(crate) const PHOTO_AND_ALBUM: &str = "title: An album without its photo
network: {latency: 5ms, links: [{from: a, to: c, latency: 700ms}]}
clients: [{name: ann, guarantees: [read_your_writes]}, {name: ben, at: b}]
script:
  - write: {by: ann, key: photo, value: cat, at: a}
  - pause: 50ms
  - read: {by: ben, key: photo}
  - write: {by: ann, key: album, value: pets, at: b}
  - write: {by: ben, key: comment, value: nice}
  - pause: 2s";

#[test]
fn a_token_for_writes_keeps_both_guarantees_on_writes() {
    let words = "writes wait for the client's session token";
    for run in runs_with(PHOTO_AND_ALBUM, words) {
        assert_eq!(run.ledger().tally.writes, 3);
        assert_eq!(run.ledger().anomalies().iter().count(), 0);
        let ann = &run.simulation().clients()[0];
        assert!(ann.policy.promises(SessionGuarantee::ReadYourWrites));
    }
}

#[test]
fn the_price_of_a_fix_includes_the_reads_that_reach_a_leader() {
    let preset = "title: A read at a secondary
cluster: {replication: {primary: {}}}
script:
  - write: {key: login, value: 1, at: a}
  - read: {key: login, at: b}";
    let tried = diagnose(AnomalyKind::StaleRead, preset).tried;
    for description in [
        "reads from the primary only",
        "ask the primary after a miss",
    ] {
        let fix = tried
            .iter()
            .find(|tried| tried.change.description == description)
            .expect("a fix");
        assert!(
            matches!(fix.result, ChangeResult::Prevented(cost) if cost.reads_at_primary == 1),
            "{fix:?}"
        );
    }
}
