//! The label of a command within its run. Most labels are those of [`CommandWords`], and the others
//! depend on what came before or after.

use laggard_explain::sentences::{CommandLabel, CommandWords, with_true_latency};
use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_sim::action::{Command, ConsistencyLevel, HealTarget, NodeFault, SettingChange};
use laggard_support::text::pluralize;

/// Returns the label of a command of `run`.
pub(crate) fn command_label(run: &Timeline, logged: &LoggedCommand) -> CommandLabel {
    let previous = run.logged_at(logged.position.step);
    if let Some(level) = previous.and_then(|previous| common_level(previous, logged)) {
        return CommandLabel::plain(format!("W=R={level}"));
    }
    let names = run.simulation().names();
    let settings = run.simulation().settings();
    let label_of = |command: &Command| CommandWords::of(command, &names).label;
    let mut label = label_of(&with_true_latency(&logged.command, logged.position, run));
    match logged.command {
        Command::Fault(NodeFault::Stop, _) if !has_stopped_at_once(run, logged) => {
            "told to stop".clone_into(&mut label.predicate);
        }
        Command::Set(SettingChange::WriteLevel(level)) if settings.primary().is_some() => {
            // The level counts the primary too.
            let followers = settings.block_for(level, None).count.saturating_sub(1);
            label.predicate = format!("wait for {}", pluralize(followers.into(), "follower"));
        }
        Command::Heal(HealTarget::One(id)) => {
            if let Some(cut @ Command::Partition { shape, .. }) = run.logged_partition(id)
                && !shape.is_wall()
            {
                label.subject = label_of(cut).subject;
            }
        }
        _ => {}
    }
    label
}

/// Returns false for a shutdown that has first waited for the replicas.
fn has_stopped_at_once(run: &Timeline, stop: &LoggedCommand) -> bool {
    let mut faults = run.history().faults.iter().rev();
    faults.any(|fault| fault.position.position.step == stop.position.step + 1)
}

/// Returns true if the label of `later` makes that of the command right before it needless.
pub fn replaces_label(later: &LoggedCommand, earlier: &LoggedCommand) -> bool {
    match (&earlier.command, &later.command) {
        (Command::Traffic(_), Command::Traffic(_)) => true,
        // A key that moves a replica heals the earlier sides, and sets new ones.
        (Command::Partition { shape: old, .. }, Command::Partition { shape: new, .. }) => {
            let is_by_key = matches!(earlier.cause, CommandSource::Key(_));
            is_by_key && later.continues_action && old.is_wall() && new.is_wall()
        }
        (old, new) => new.replaces(old) || common_level(earlier, later).is_some(),
    }
}

/// Returns the level that two commands give to both writes and reads, if they are one action.
fn common_level(first: &LoggedCommand, second: &LoggedCommand) -> Option<ConsistencyLevel> {
    match (&first.command, &second.command) {
        (
            Command::Set(SettingChange::WriteLevel(write)),
            Command::Set(SettingChange::ReadLevel(read)),
        ) if write == read && second.continues_action => Some(*write),
        _ => None,
    }
}
