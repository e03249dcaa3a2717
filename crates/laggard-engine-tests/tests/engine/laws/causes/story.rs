//! The answer of a cause cites only facts that its lines list. Cases show how each form is chosen.

use laggard_explain::{
    cause::{Answer, AnswerForm, CauseLine, Obstacle, Parting},
    diagnosis::DiagnosisSubject,
};
use laggard_sim::Fact;
use proptest::{prelude::*, test_runner::TestCaseResult};

use super::{Seen, Story};

pub(super) fn check_answer(story: &Story<'_>, seen: &mut Seen) -> TestCaseResult {
    let problem = match &story.subject {
        DiagnosisSubject::Anomaly(anomaly) => anomaly.position,
        _ => story.run.position(),
    };
    let cause = &story.cause;
    for cited in references(&cause.answer) {
        let mut listed = cause.lines.iter().filter_map(CauseLine::event);
        prop_assert!(
            cited.position <= problem && listed.any(|event| event.fact == *cited),
            "{cited:?} {:#?}",
            cause.sentences()
        );
    }
    seen.answers += u32::from(*cause.answer.form() != AnswerForm::Plain);
    Ok(())
}

/// Returns each event to which `answer` refers, beginning with its write.
fn references(answer: &Answer) -> Vec<&Fact> {
    let mut facts = Vec::from_iter(answer.write());
    match answer.form() {
        AnswerForm::Plain | AnswerForm::Repointed { .. } => {}
        AnswerForm::Missed { read, replicas } => {
            facts.extend(read);
            for (_, obstacle) in replicas {
                if let Obstacle::Stopped { errant, .. } = obstacle {
                    facts.extend(errant);
                }
            }
            facts.extend(replicas.iter().filter_map(|(_, obstacle)| match obstacle {
                Obstacle::Lag
                | Obstacle::RepliedEarlier
                | Obstacle::Unapplied
                | Obstacle::Uncommitted
                | Obstacle::Withheld
                | Obstacle::Errant
                | Obstacle::Follows(_) => None,
                Obstacle::Outage(fact)
                | Obstacle::Partition(fact)
                | Obstacle::Dropped(fact)
                | Obstacle::Promotion(fact)
                | Obstacle::Replaced(fact)
                | Obstacle::Paused(fact)
                | Obstacle::Stopped { stop: fact, .. }
                | Obstacle::Erased(fact)
                | Obstacle::JoinedEmpty(fact) => Some(fact),
            }));
        }
        AnswerForm::Overruled(fact)
        | AnswerForm::Failover(fact)
        | AnswerForm::Erased(fact)
        | AnswerForm::Parted(Parting { accepted: fact, .. })
        | AnswerForm::Purged(fact, _)
        | AnswerForm::Expired(fact)
        | AnswerForm::Overtaken(fact)
        | AnswerForm::OldEntry(fact)
        | AnswerForm::UntoldCache {
            invalidation: fact, ..
        }
        | AnswerForm::WrongServer(fact, _)
        | AnswerForm::NoLeader(fact) => facts.push(fact),
        AnswerForm::Overwritten { read, update } => facts.extend([read, update]),
        AnswerForm::ErasedLeader {
            erasure,
            restart,
            discard,
        } => facts.extend([erasure, restart, discard]),
        AnswerForm::EarlyDelete { delete, fill } => facts.extend([delete, fill]),
        AnswerForm::Repeated(attempts) | AnswerForm::MetItself(attempts) => facts.extend(attempts),
        AnswerForm::SeenEarly { accepted, reads } => facts.extend(reads.iter().chain([accepted])),
        AnswerForm::KeptBoth { writes, deletion } => facts.extend(writes.iter().chain(deletion)),
        AnswerForm::TwoLeaders {
            promotion,
            accepted,
        } => facts.extend([promotion, accepted]),
        AnswerForm::OldFill { load, fill } => facts.extend([load, fill]),
        AnswerForm::TooFewReplies { failure, faults } => {
            facts.extend(faults.iter().chain([failure]));
        }
    }
    facts
}
