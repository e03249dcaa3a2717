//! The complete verdicts and anomaly logs of two presets with a partition.

use laggard_run::{
    RunReport,
    check::{
        AnomalyKind, Verdict,
        VerdictSubject::{self, Guarantee},
    },
};
use laggard_sim::{
    KeyId, WriteId,
    action::SessionGuarantee::{
        MonotonicReads, MonotonicWrites, ReadYourWrites, WritesFollowReads,
    },
};
use laggard_testkit::{play, preset_text};

/// Returns the subjects of the final verdicts in three lists: holding, violated and unknown.
fn judged(report: &RunReport) -> [Vec<VerdictSubject>; 3] {
    let mut holds = Vec::new();
    let mut violated = Vec::new();
    let mut unknown = Vec::new();
    for judged in report
        .timeline
        .ledger()
        .verdicts(report.timeline.simulation())
    {
        match judged.verdict {
            Verdict::Holds => holds.push(judged.subject),
            Verdict::Violated(_) => violated.push(judged.subject),
            Verdict::Unknown(_) => unknown.push(judged.subject),
        }
    }
    [holds, violated, unknown]
}

/// Returns the kind, the time and the write of each anomaly.
fn anomalies(report: &RunReport) -> Vec<(AnomalyKind, String, Option<WriteId>)> {
    let anomalies = report.timeline.ledger().anomalies();
    anomalies
        .iter()
        .map(|anomaly| {
            (
                anomaly.kind,
                format!("{:#}", anomaly.position.time),
                anomaly.write,
            )
        })
        .collect()
}

#[test]
fn a_seat_that_is_sold_on_both_sides_of_a_partition_is_lost_and_nothing_that_is_read_shows_it() {
    let report = play(preset_text("split-brain"));
    let holds = vec![
        Guarantee(ReadYourWrites),
        Guarantee(MonotonicWrites),
        Guarantee(WritesFollowReads),
        VerdictSubject::StaleReads,
        VerdictSubject::Atomicity(KeyId(0)),
        VerdictSubject::Atomicity(KeyId(1)),
        VerdictSubject::Convergence,
    ];
    let violated = vec![
        VerdictSubject::LostWrites,
        VerdictSubject::WriteOutcomes,
        VerdictSubject::Availability,
    ];
    assert_eq!(
        judged(&report),
        [holds, violated, vec![Guarantee(MonotonicReads)]]
    );

    let expected = [
        (AnomalyKind::LostWrite, "3.08s".into(), Some(WriteId(2))),
        (AnomalyKind::Unavailable, "9.08s".into(), None),
        (AnomalyKind::LostWrite, "10.21s".into(), Some(WriteId(4))),
    ];
    assert_eq!(anomalies(&report), expected);
}

#[test]
fn two_primaries_of_one_set_are_a_split_brain() {
    let report = play(preset_text("redis-failover"));
    let holds = vec![
        Guarantee(MonotonicWrites),
        VerdictSubject::StaleReads,
        VerdictSubject::Atomicity(KeyId(0)),
        VerdictSubject::Convergence,
        VerdictSubject::Availability,
    ];
    let violated = vec![
        Guarantee(ReadYourWrites),
        VerdictSubject::LostWrites,
        VerdictSubject::WriteOutcomes,
        VerdictSubject::SplitBrain,
    ];
    assert_eq!(
        judged(&report),
        [
            holds,
            violated,
            vec![Guarantee(MonotonicReads), Guarantee(WritesFollowReads)]
        ]
    );

    let expected = [
        (AnomalyKind::SplitBrain, "5.61s".into(), Some(WriteId(5))),
        (AnomalyKind::LostWrite, "22.57s".into(), Some(WriteId(3))),
        (AnomalyKind::LostWrite, "22.57s".into(), Some(WriteId(5))),
        (
            AnomalyKind::Broken(ReadYourWrites),
            "22.57s".into(),
            Some(WriteId(3)),
        ),
    ];
    assert_eq!(anomalies(&report), expected);
}
