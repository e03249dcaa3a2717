//! Explanations of a write that its client has repeated.

use super::{ask, why};

const RETRY: &str = "title: A like
cluster: {replication: {leaderless: {write: quorum, timeout: 1s, anti_entropy: {every: 1s}}}}
clients: [{name: ann, on_timeout: {retry_after: 1s}}]
data: {likes: {counter: 10}}
script:
  - read: {key: likes}
  - isolate: a
  - {increment: {key: likes}, after: 1s}
  - {heal: all, after: 1500ms}
  - {read: {key: likes}, after: 5s}";

#[test]
fn a_double_count_is_explained_for_a_read_that_includes_it_and_for_each_attempt() {
    for what in ["last-read", "v2", "v3"] {
        let (printed, fixes) = why(RETRY, what);
        assert!(
            printed.contains("would not have been counted again"),
            "{printed}"
        );
        assert!(fixes.contains(&"retries=with_key".into()), "{fixes:?}");
    }
    assert!(
        why(RETRY, "v2")
            .0
            .contains("At 3 s: Ann incremented likes by 1 (v3)")
    );

    let early = ask(RETRY, &["last-read", "--at", "500ms"]);
    let printed = String::from_utf8_lossy(&early.stdout);
    assert!(printed.contains("read likes = 10") && !printed.contains("twice"));
}
