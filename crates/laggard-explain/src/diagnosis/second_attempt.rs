//! Tests on a fork of the run whether a failed operation succeeds if it is sent again.

use laggard_run::{
    CommandSource, Timeline, approach,
    script::{DEFAULT_LIMIT, RunTarget},
};
use laggard_sim::{
    OperationId,
    action::{ClientOperation, Command, WorkloadSwitch},
};

use crate::{
    answers::has_succeeded,
    rerun::{AnswerRole, Rerun},
};

/// The most steps for which the fork waits for the answer.
const MAX_STEPS: usize = 2_000;

/// Sends the operation `failed` again at the playhead. Returns `None` if it fails again, or if its
/// first attempt may have taken effect.
pub(super) fn try_again(run: &Timeline, failed: OperationId) -> Option<Rerun> {
    let first = run.history().operation(failed)?;
    let is_safe_to_repeat = first.act.is_read() || first.answer.as_ref()?.is_refusal();
    if !is_safe_to_repeat {
        return None;
    }
    let command = match run.logged_op(failed) {
        Some(logged) => logged.command.clone(),
        // The operations of a workload are not in the log of commands.
        None => Command::Submit(ClientOperation::new(
            first.client,
            first.key,
            (*first.act).clone(),
        )),
    };

    let mut fork = run.fork();
    if fork.simulation().workload_running() {
        fork.apply(
            Command::Workload(WorkloadSwitch::Stop),
            CommandSource::Program,
        )
        .ok()?;
    }
    let op = fork.simulation().next_op();
    let deadline = fork.position().time + DEFAULT_LIMIT;
    fork.apply(command, CommandSource::Program).ok()?;
    let target = RunTarget::Operation { op, deadline };
    for _ in 0..MAX_STEPS {
        if target.state(&fork).is_decided() {
            break;
        }
        approach(&target, &mut fork, 1).ok()?;
    }

    let second = fork
        .history()
        .operation(op)
        .filter(|second| has_succeeded(second))?;
    let mut rerun = Rerun::between(run.into(), (&fork).into());
    rerun.add_answer(&fork, second, None, AnswerRole::Target);
    Some(rerun)
}
