//! Decides which pictures of a lesson a reader may see before answering its questions.
//!
//! All questions of a lesson are about one run, so a later picture shows what has come of an earlier
//! question. On paper, the reader sees both at once.

use std::collections::BTreeSet;

use laggard_sim::{RunPosition, scenario::Drawing};
use laggard_view::Snapshot;

use super::content::HandoutContent;

/// Returns for each item whether its picture could give away the answer to an earlier question.
pub(super) fn spoiling_pictures(content: &HandoutContent) -> Vec<bool> {
    let moments: Vec<RunPosition> = content
        .items
        .iter()
        .map(|item| item.line.position)
        .collect();
    let mut spoils = Vec::new();
    let mut is_after_question = false;
    let mut asked_keys = BTreeSet::new();
    content.replay(&moments, |_, snapshot| {
        let Some(question) = &content.items[spoils.len()].question else {
            spoils.push(is_after_question);
            return;
        };
        let key = snapshot.focus.key;
        let is_other_subject = shows_one_key(snapshot) && !asked_keys.contains(&key);
        spoils.push(!asked_keys.is_empty() && !is_other_subject);
        is_after_question = true;
        // The verdict on a history is in no picture of a question.
        if snapshot.drawing() != Drawing::Operations || question.event.is_some() {
            asked_keys.insert(key);
        }
    });
    spoils
}

/// Returns true for cards without a ring, which is drawn if the replicas divide the keys.
fn shows_one_key(snapshot: &Snapshot) -> bool {
    let mut replicas = snapshot.view.replicas.iter();
    snapshot.drawing() == Drawing::Replicas
        && replicas.all(|replica| replica.owns.iter().all(|owns| *owns))
}
