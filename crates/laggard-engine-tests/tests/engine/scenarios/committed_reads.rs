//! Eventual reads under DynamoDB return committed writes, and only those.

use laggard_explain::Narrator;

use crate::scenarios::support::{play, play_with_many_seeds};

fn table(replicas: usize, script: &str) -> String {
    format!(
        "title: Committed reads
system: dynamodb
cluster: {{replicas: {replicas}}}
network: {{latency: 10ms}}
clients: [{{name: writer, at: a}}, {{name: near, at: a}}, {{name: far, at: b}}]
data: {{stock: 5}}
script:
{script}"
    )
}

#[test]
fn a_minority_hides_the_write_that_only_it_has() {
    for (replicas, fault, reader) in [
        (3, "isolate: a", "near"),
        (5, "partition: [[a, b], [c, d, e]]", "near"),
        (5, "partition: [[a, b], [c, d, e]]", "far"),
    ] {
        let script = format!(
            "  - {fault}
  - write: {{by: writer, key: stock, value: 4}}
  - pause: 50ms
  - read: {{by: {reader}, key: stock}}
    claim: {{read: last, returns: 5}}
"
        );
        play_with_many_seeds(&table(replicas, &script));
    }
}

/// The pause is much shorter than the period of the leader's pings.
#[test]
fn every_member_shows_a_write_soon_after_its_commit() {
    let script = "  - write: {by: writer, key: stock, value: 4}
  - pause: 35ms
  - read: {by: far, key: stock}
    claim: {read: last, returns: 4}
";
    for replicas in 2..=5 {
        play_with_many_seeds(&table(replicas, script));
    }
}

#[test]
fn only_mongodb_rolls_a_write_back_into_a_file() {
    let script = "  - isolate: a
  - write: {by: writer, key: stock, value: 4, at: a}
  - pause: 40s
  - heal: all
  - pause: 20s
";
    for (system, has_file) in [("dynamodb", false), ("mongodb", true)] {
        let timeline = play(&table(3, script).replace("dynamodb", system)).timeline;
        let narrator = Narrator {
            timeline: &timeline,
        };
        let facts = timeline.fact_log().facts();
        let mut lines = facts.filter_map(|fact| narrator.line(fact));
        let rollback = lines.find(|line| line.text.contains("rolled back"));
        let text = rollback.expect("a rollback").text;
        assert_eq!(text.contains("into a file"), has_file, "{text}");
    }
}
