//! Looks at a run at other moments than its playhead. Nothing here moves that playhead.

use std::borrow::Cow;

use laggard_run::{QuietTime, Timeline};
use laggard_sim::{EventKind, Fact, OperationId, RunPosition, SimTime, action::Command};

/// Going back to an earlier moment, or collecting forgotten facts, may replay this many steps.
const MAX_REPLAYED_STEPS: usize = 50_000;
/// A look ahead performs at most this many steps.
const MAX_STEPS_AHEAD: usize = 1_000;

/// Returns true if the run has had so many operations that a person would not wait for its reruns.
pub(crate) fn is_long(timeline: &Timeline) -> bool {
    const MIN_OPERATIONS: u64 = 600;
    let operations = &timeline.history().operations;
    operations.forgotten() + operations.len() as u64 >= MIN_OPERATIONS
}

/// Returns the run after the step of `position`, or `None` if going there would take too long.
pub(crate) fn run_at(timeline: &Timeline, position: RunPosition) -> Option<Cow<'_, Timeline>> {
    if timeline.position().step == position.step {
        return Some(Cow::Borrowed(timeline));
    }
    timeline.check_reachable(position).ok()?;
    let mut copy = timeline.copy(None);
    let mut steps = MAX_REPLAYED_STEPS;
    copy.seek_within(position, &mut steps)
        .ok()?
        .then_some(Cow::Owned(copy))
}

/// Returns the facts up to the playhead, the oldest first, without the routine of the network. Of a
/// long run, it returns only the newest.
pub(super) fn notable_facts(timeline: &Timeline) -> Vec<Fact> {
    let is_complete = timeline.fact_log().complete_since().step == 0;
    let has_forgotten_operations = timeline.history().operations.forgotten() > 0;
    // A replay recovers the facts that the log has dropped. It is not tried for a run that is so
    // long that it has dropped operations too.
    if !is_complete && !has_forgotten_operations {
        let mut facts = Vec::new();
        let has_arrived = replay(timeline, MAX_REPLAYED_STEPS, |_, fact| {
            facts.push(fact.clone());
        });
        if has_arrived {
            return facts;
        }
    }
    let facts = timeline.fact_log().facts();
    facts.filter(|fact| is_notable(fact)).cloned().collect()
}

/// Plays the run again up to its playhead, and visits each notable fact with the run after its
/// step. Returns false if that needs more than `steps`, or if the replay refuses a command.
pub(super) fn replay(
    timeline: &Timeline,
    steps: usize,
    mut visit: impl FnMut(&Timeline, &Fact),
) -> bool {
    let mut run = timeline.restarted();
    run.set_quiet_time(QuietTime::PassAll);
    for _ in 0..steps {
        let before = run.position().step;
        match run.replay_step(timeline.log(), timeline.position()) {
            Ok(true) => {}
            Ok(false) => return true,
            // The replay has left the original run, so its facts prove nothing.
            Err(_) => return false,
        }
        run.fact_log().visit_after(before, |fact| {
            if is_notable(fact) {
                visit(&run, fact);
            }
        });
    }
    false
}

/// Runs a copy on until a fact `is_wanted`, and returns that fact. It gives up at the next command
/// other than a read or a write, because the cause would then have to tell of that command too.
pub(super) fn look_ahead(
    timeline: &Timeline,
    is_wanted: impl Fn(&Timeline, &EventKind) -> bool,
) -> Option<Fact> {
    let mut run = timeline.copy(None);
    for _ in 0..MAX_STEPS_AHEAD {
        let is_interrupted = run.next_is_command()
            && !matches!(
                run.log()[run.applied_commands()].command,
                Command::Submit(_)
            );
        if is_interrupted || !run.step_within(SimTime::MAX).ok()? {
            return None;
        }
        let found = last_step_facts(&run).find(|fact| is_wanted(&run, &fact.kind));
        if found.is_some() {
            return found.cloned();
        }
    }
    None
}

/// Returns the fact in which the operation `wanted` ended, while the fact log has it.
pub(super) fn answer_to(timeline: &Timeline, wanted: OperationId) -> Option<Fact> {
    let mut facts = timeline.fact_log().facts();
    facts
        .rfind(|fact| matches!(fact.kind, EventKind::Answered { op, .. } if op == wanted))
        .cloned()
}

/// Returns the facts of the step before the playhead, the newest first.
pub(super) fn last_step_facts(run: &Timeline) -> impl Iterator<Item = &Fact> {
    let step = run.position().step;
    let newest_first = run.fact_log().facts().rev();
    newest_first.take_while(move |fact| fact.position.step == step)
}

fn is_notable(fact: &Fact) -> bool {
    !matches!(
        fact.kind,
        EventKind::Sent { .. }
            | EventKind::Delivered { .. }
            | EventKind::Queued { .. }
            | EventKind::ProgramStatusChanged { .. }
            | EventKind::Dropped { carries: None, .. }
    )
}
