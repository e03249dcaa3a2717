//! What the replies to a read say about it: which are outdated, and whether they missed a write.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{EventKind, NodeId, OperationOutcome, WriteId, protocol::MessageKind};

use super::{MaskedSnapshot, mitigation::SEARCHED_FACTS};

/// A reply to a read that differs from what its sender holds now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OutdatedReply {
    /// The replica that sent it.
    pub node: NodeId,
    /// The newest write in the reply, or `None` if the replica held nothing.
    pub newest: Option<WriteId>,
}

impl MaskedSnapshot {
    /// Returns the outdated replies among those that have counted for a recent `read`. A question
    /// hides them.
    pub fn outdated_replies(&self, read: &RunOperation) -> Vec<OutdatedReply> {
        if self.script.has_question() {
            return Vec::new();
        }
        let simulation = self.run.simulation();
        let recent = self.run.fact_log().facts().rev().take(SEARCHED_FACTS);
        recent
            .take_while(|fact| fact.position >= read.invoked.position)
            .filter_map(|fact| match fact.kind {
                EventKind::Delivered {
                    kind: MessageKind::ReadReply,
                    op,
                    from,
                    carries,
                    ..
                } if op == Some(read.op) && read.answered.contains(&from) => Some(OutdatedReply {
                    node: from,
                    newest: carries,
                }),
                _ => None,
            })
            .filter(|reply| reply.newest != simulation.held(reply.node, read.key).newest())
            .collect()
    }

    /// Returns true if both operations have succeeded, and no replica of the write answered the read.
    /// A question hides that.
    pub fn have_no_overlap(&self, write: &RunOperation, read: &RunOperation) -> bool {
        matches!(read.answer, Some(OperationOutcome::Found(_)))
            && write.has_succeeded()
            && !write
                .answered
                .iter()
                .any(|node| read.answered.contains(node))
            && !self.script.has_question()
    }
}
