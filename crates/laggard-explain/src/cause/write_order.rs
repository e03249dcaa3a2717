//! A replica that shows a write without an earlier one, which breaks monotonic writes or writes
//! follow reads.

use laggard_run::check::{Anomaly, AnomalyKind};
use laggard_sim::action::SessionGuarantee;

use super::{
    CauseKind, RunWords, absence,
    draft::{Draft, Role},
    missing_write::MissingWrite,
    rewound,
    step::Sentence,
    tiebreak,
    words::Write,
};

pub(super) fn of(now: RunWords<'_>, anomaly: &Anomaly) -> Option<Draft> {
    let earlier = rewound(now.timeline, anomaly.position);
    let run = RunWords::new(earlier.as_ref().unwrap_or(now.timeline), anomaly.key);
    let shown = run.write(anomaly.key, anomaly.write?)?;
    let Some((key, write)) = anomaly.dependency else {
        return reversed(run, anomaly, &shown);
    };
    let write = run.write(key, write)?;
    let missing = MissingWrite {
        run,
        write: &write,
        replica: anomaly.node,
        shown: run.simulation().held(anomaly.node, key),
        read: None,
    };
    let mut draft = absence::of(missing);
    if matches!(
        draft.kinds.first(),
        Some(CauseKind::Lag | CauseKind::MissedWrite)
    ) {
        draft.lead_with(CauseKind::Reordering);
    } else {
        draft.also(CauseKind::Reordering);
    }
    absence::add_copy(missing, now, "The earlier write", &mut draft);

    let had = if anomaly.kind == AnomalyKind::Broken(SessionGuarantee::WritesFollowReads) {
        "read"
    } else {
        "wrote"
    };
    // From the earlier write's point of view, the chip of another key names that key.
    let shown = RunWords::new(run.timeline, key).write(anomaly.key, shown.version.id)?;
    let sentence = Sentence::new(format!("{} {had}", shown.words.client))
        .write(&write.words)
        .text(format!(
            "first, but {} had only the later write,",
            run.mention(anomaly.node)
        ))
        .write(&shown.words);
    draft.add(Role::Trouble, anomaly.position, sentence);
    Some(draft)
}

/// A client wrote a key twice, and the replicas prefer its `earlier` write.
fn reversed(run: RunWords<'_>, anomaly: &Anomaly, earlier: &Write<'_>) -> Option<Draft> {
    let rule = run.simulation().settings().conflict_resolution(anomaly.key);
    let later = run.ledger().records(anomaly.key).find(|record| {
        record.accepted > earlier.accepted
            && record.writer() == anomaly.client
            && rule.prefers(earlier.version, &record.version)
    })?;
    let later = run.write(anomaly.key, later.version.id)?;
    let mut draft = tiebreak::of_preference(run, earlier, &later);
    let replica = run.replica(anomaly.node);
    let sentence =
        Sentence::new(format!("Replica {replica} kept the earlier write,")).write(&earlier.words);
    draft.add(Role::Trouble, anomaly.position, sentence);
    Some(draft)
}
