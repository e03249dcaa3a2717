//! The history of a write is listed in the order of time.

use laggard_explain::{diagnosis::WriteHistory, sentences::WriteFinding};
use laggard_sim::WriteId;

use super::support::{runs, scenario};

#[test]
fn a_value_that_a_rollback_brings_back_is_first_replaced_and_then_read() {
    let preset = "title: The old primary rolls back
cluster: {replication: {primary: {}}}
data: {seat: free}
script:
  - isolate: a
  - write: {key: seat, value: taken, at: a}
  - promote: b
  - pause: 1s
  - heal: all
  - promote: b
  - pause: 10s
  - read: {key: seat, at: a}";
    for run in runs(scenario(preset)) {
        let findings = WriteHistory::of(&run, WriteId(0))
            .expect("a write")
            .findings;
        let is_in_order = matches!(
            findings[..],
            [
                WriteFinding::Initial,
                WriteFinding::Ended(..),
                WriteFinding::Restored(_),
                WriteFinding::Read { .. },
                WriteFinding::Shown(_),
            ]
        );
        assert!(is_in_order, "{findings:?}");
    }
}
