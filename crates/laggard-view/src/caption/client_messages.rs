//! The captions for a request or an answer that is lost, and for a client that reads back. The
//! first sentence says what has really happened, and the second what the client knows of it.

use laggard_explain::sentences::possessive;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{OperationOutcome, net::ClientMessage};

use super::{Caption, CaptionKind, Captions, words::first_fitting};
use crate::sentences::countdown_text;

impl Captions<'_> {
    /// Returns true if what the client of `operation` has seen differs from what has happened.
    pub(super) fn misleads_client(&self, operation: &RunOperation) -> bool {
        let answer = operation.answer.as_ref();
        self.snapshot.recent.lost_message(operation).is_some()
            || self.snapshot.recent.was_read_back(operation)
            || answer.is_some_and(OperationOutcome::has_met_itself)
    }

    pub(super) fn lost_message_caption(&self, operation: &RunOperation) -> Option<Caption> {
        let lead = match self.snapshot.recent.lost_message(operation)? {
            ClientMessage::Request => self.lost_request_text(operation),
            ClientMessage::Answer => self.lost_answer_text(operation),
        };
        let attempts = operation.attempts.as_ref();
        let rest = if operation.answer.is_some() {
            "The client cannot know that, because it sees only a timeout.".into()
        } else if attempts.is_some_and(|attempts| attempts.paused_after.is_some()) {
            "The client sees only a timeout, and will retry the write.".into()
        } else if let Some(time_left) = self.snapshot.wait_of(operation).time_left {
            let time_left = countdown_text(time_left);
            format!("The client cannot know that. It times out in {time_left}.")
        } else {
            "The client cannot know that, so it keeps waiting.".into()
        };
        Some(Caption::new(
            CaptionKind::MessageLost(operation.op),
            lead,
            rest,
        ))
    }

    fn lost_request_text(&self, operation: &RunOperation) -> String {
        let subject = self.operation_subject(operation);
        let replica = self.run_words().contact(operation);
        let attempt = operation.attempts.as_ref().map_or(1, |all| all.count);
        // An earlier attempt may have taken effect, so the text must not say "nothing was written".
        if attempt > 1 || operation.accepted.is_some() {
            let whose = possessive(&self.short_client_name(operation));
            return format!("{whose} retry did not reach {replica}.");
        }
        let partition = self
            .snapshot
            .recent
            .latest_drop(operation)
            .and_then(|lost| lost.partition);
        let is_partitioned = self
            .snapshot
            .view
            .walls()
            .any(|wall| Some(wall.id) == partition);
        let clause = if is_partitioned {
            format!("{subject} was kept from {replica} by a partition")
        } else {
            format!("{subject} did not reach {replica}")
        };
        if operation.act.is_read() {
            return format!("{clause}.");
        }
        first_fitting(
            format!("{clause}, so nothing was written."),
            format!("{clause}."),
        )
    }

    fn lost_answer_text(&self, operation: &RunOperation) -> String {
        let subject = self.operation_subject(operation);
        let replica = self.run_words().contact(operation);
        // The lost answer may also have been a refusal, or the reset of the connection.
        if self.has_taken_effect(operation) {
            format!("{subject} took effect, but the answer from {replica} was lost.")
        } else {
            format!("{subject} went to {replica}, but the answer was lost.")
        }
    }

    /// Returns true if a running replica shows a version that `operation` has made, or a later one.
    fn has_taken_effect(&self, operation: &RunOperation) -> bool {
        let ledger = self.snapshot.run.ledger();
        let accepted = operation.all_accepted().iter();
        let mut records =
            accepted.filter_map(|accepted| ledger.record(operation.key, accepted.version.id));
        records.any(|record| {
            let mut running = self
                .snapshot
                .node_ids()
                .filter(|node| self.snapshot.view.is_up(*node));
            running.any(|node| record.reflected(node).is_some())
        })
    }

    pub(super) fn read_back_caption(&self, operation: &RunOperation) -> Option<Caption> {
        if !self.snapshot.recent.was_read_back(operation) {
            return None;
        }
        let whose = possessive(&self.short_client_name(operation));
        Some(Caption::new(
            CaptionKind::ReadBack(operation.op),
            format!("{whose} retry was refused, so the client read the value back."),
            "It found its own write and treats that as an OK.",
        ))
    }
}
