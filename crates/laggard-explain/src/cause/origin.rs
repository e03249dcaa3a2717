//! The first step of most causes, which says where a write came from.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{OperationOutcome, SimDuration};

use super::{
    draft::{Draft, Role},
    step::Sentence,
    words::{RunWords, Write},
};
use crate::sentences::{in_prose, short_duration};

/// Adds the step that says where `write` came from, and who confirmed it.
pub(super) fn add_origin(run: RunWords<'_>, write: &Write<'_>, draft: &mut Draft) {
    let words = &run.introduced(write);
    if write.coordinator.is_none() {
        let sentence = Sentence::new("The initial value was").write(words);
        draft.add(Role::Context, write.accepted, sentence);
        return;
    }
    let opening = Sentence::written(words);
    let replica = in_prose(&words.replica);
    let is_acknowledged = |operation: &&RunOperation| {
        operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok)
    };
    let acknowledged = write.operation.filter(is_acknowledged);
    let sentence = match acknowledged.map(|operation| (operation, run.quorum_of(operation))) {
        None => opening.text(format!("at {replica}.")),
        Some((operation, [only])) if operation.contacts.last() == Some(only) => {
            Sentence::new(format!("Replica {} acknowledged", words.replica))
                .write(words)
                .text("without waiting for other replicas.")
        }
        Some((operation, [])) => {
            let returned = operation.returned.unwrap_or(operation.invoked);
            let when = match returned.time().since(operation.invoked.time()) {
                SimDuration::ZERO => "immediately".to_owned(),
                took => format!("after {}", short_duration(took)),
            };
            opening.text(format!("at {replica}. The write was acknowledged {when}."))
        }
        Some((_, several)) => opening.text(format!(
            "and got an acknowledgement once {} had the write.",
            run.mentions(several)
        )),
    };
    draft.add(Role::Context, write.accepted, sentence);
}
