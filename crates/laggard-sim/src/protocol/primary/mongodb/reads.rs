//! Majority reads at a member that knows no commit point. They wait for one (MongoDB rule 3).

use std::{mem, sync::Arc};

use super::state::WaitingRead;
use crate::protocol::{
    ClientRequest, OperationOutcome,
    primary::{MongoError, ReplicaSetMember, member_context::MemberContext, write::reply},
};

impl ReplicaSetMember {
    /// Sends `answer` to the client, unless the read must wait for a commit point.
    pub(in crate::protocol::primary) fn answer_read(
        &mut self,
        request: &Arc<ClientRequest>,
        answer: OperationOutcome,
        ctx: &mut MemberContext,
    ) {
        if ctx.is_mongodb() && matches!(answer, OperationOutcome::NoCommitPoint { .. }) {
            let read = WaitingRead {
                request: Arc::clone(request),
                deadline: ctx.now() + request.timeout,
            };
            self.mongo.waiting_reads.insert(request.op, read);
        } else {
            reply(request, answer, ctx);
        }
    }

    /// Answers the waiting reads if there is a commit point now, and forgets those that are too old.
    pub(super) fn retry_waiting_reads(&mut self, ctx: &mut MemberContext) {
        if self.mongo.waiting_reads.is_empty() {
            return;
        }
        let now = ctx.now();
        let may_answer = self.commit_point >= Some(self.log.start());
        let is_done = |read: &WaitingRead| may_answer || read.deadline < now;
        for op in self.mongo.waiting_reads.ids(is_done) {
            if let Some(read) = self.mongo.waiting_reads.remove(op)
                && may_answer
            {
                let answer = self.read(&read.request, ctx);
                reply(&read.request, answer, ctx);
            }
        }
    }

    /// Ends the waiting reads of a primary that steps down (MongoDB rule 4).
    pub(in crate::protocol::primary) fn interrupt_reads(&mut self, ctx: &mut MemberContext) {
        for (_, read) in mem::take(&mut self.mongo.waiting_reads).iter() {
            let error = OperationOutcome::Mongo(MongoError::SteppedDown);
            reply(&read.request, error, ctx);
        }
    }
}
