//! A second run beside the line, on the same clock: a branch, or the same seed and commands with one setting or one
//! change of the preset. It follows the playhead, forwards and backwards.
//!
//! ```text
//! line     ──c────c──────c──●        c: the commands of the line, each given to the other run too: `command_timing` says when
//! other    s─c────c──────c──●        s: the setting that differs. The other run refuses what it cannot do.
//! ```

pub(crate) mod command_replay;
pub(crate) mod command_timing;
pub(crate) mod command_translation;
mod difference;

use std::{mem::discriminant, sync::Arc};

use difference::DifferenceWatch;
use laggard_preset::WithChanges as _;
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    KeyId, RunPosition, SimTime,
    action::{Command, SettingChange},
    scenario::{PresetChange, Scenario},
};

use crate::{
    ClockState, Snapshot,
    comparison::{
        command_replay::{CommandReplay, RepeatResult, RepeatedCommand, ReplayDelay},
        command_timing::TimedCommand,
    },
    explain::quiescence,
    sentences::command_error_text,
    snapshot::{Comparison, ComparisonKind, cache::SnapshotCache},
};

/// The run to compare the line with.
#[derive(Debug, Clone, PartialEq)]
pub enum CompareWith {
    /// A branch, by its index.
    Branch(usize),
    /// The same seed and commands, with this setting from the beginning. Commands that change the same setting are left
    /// out.
    Setting(SettingChange),
    /// The same seed and commands, with this change of the preset from the beginning.
    Change(PresetChange),
}

impl CompareWith {
    /// A command of the line as the other run receives it; `None` if it would undo the difference.
    fn applied_to(&self, command: &Command, scenario: &Scenario) -> Option<Command> {
        match (self, command) {
            (Self::Setting(own), Command::Set(other))
                if discriminant(own) == discriminant(other) =>
            {
                None
            }
            (Self::Change(change), command) => change.applied_to(command, scenario),
            (Self::Setting(_) | Self::Branch(_), command) => Some(command.clone()),
        }
    }
}

#[derive(Debug)]
pub(crate) struct ComparisonRun {
    replay: CommandReplay,
    with: CompareWith,
    /// The end of the other run when the comparison began.
    end: RunPosition,
    /// The next command of the line waits in the other run, until this time at the latest.
    waits_until: Option<SimTime>,
    /// The beginning of the line at that time. If the line forgets it, the runs have no common past.
    beginning: RunPosition,
    /// True while the other run is on its way to the playhead of the line. Meanwhile the time of the line stands still.
    pub(crate) lags: bool,
    /// The playhead, the line and its commands when the other run last reached them.
    followed: Option<(RunPosition, u64, usize)>,
    cache: SnapshotCache,
    differences: DifferenceWatch,
}

fn refusal(repeated: &RepeatedCommand) -> Option<String> {
    let RepeatResult::Refused(why) = &repeated.result else {
        return None;
    };
    let original = &repeated.timed.original;
    Some(format!(
        "{} at {}: {why}",
        original.command.name(),
        original.at.at
    ))
}

impl ComparisonRun {
    /// # Errors
    ///
    /// Says why the other run cannot begin.
    pub(crate) fn new(
        line: &Timeline,
        scenario: &Arc<Scenario>,
        with: CompareWith,
    ) -> Result<Self, String> {
        if let (Some(pruned), CompareWith::Setting(_) | CompareWith::Change(_)) =
            (line.pruned(), &with)
        {
            return Err(format!("the other run cannot begin: {pruned}"));
        }
        let run = match &with {
            CompareWith::Branch(index) => line.branch(*index).ok_or("there is no such branch")?,
            CompareWith::Setting(setting) => {
                let mut run = Timeline::new(Arc::clone(scenario), line.seed());
                run.apply(Command::Set(setting.clone()), CommandSource::Program)
                    .map_err(|refused| command_error_text(&refused))?;
                run
            }
            CompareWith::Change(change) => {
                let changed = scenario
                    .with_changes(&change.set)
                    .map_err(|error| error.to_string())?;
                Timeline::new(Arc::new(changed), line.seed())
            }
        };
        Ok(Self {
            end: run.end(),
            replay: CommandReplay::new(run),
            with,
            waits_until: None,
            beginning: line.beginning(),
            lags: false,
            followed: None,
            cache: SnapshotCache::default(),
            differences: DifferenceWatch::default(),
        })
    }

    /// The setting or the change in which the other run differs; `None` for a branch.
    pub(crate) fn difference(&self) -> Option<CompareWith> {
        Some(self.with.clone()).filter(|with| !matches!(with, CompareWith::Branch(_)))
    }

    /// True if the line has forgotten the common past.
    pub(crate) fn is_over(&self, line: &Timeline) -> bool {
        self.beginning != line.beginning()
    }

    /// The time of the next event of the other run; `None` if no event will change the picture.
    pub(crate) fn wakes_at(&self) -> Option<SimTime> {
        let quiet = !self.replay.run.is_in_past() && quiescence::is_quiescent(&self.replay.run);
        self.replay
            .run
            .next_at()
            .filter(|_| !quiet)
            .into_iter()
            .chain(self.waits_until)
            .min()
    }

    /// Brings the other run towards the playhead of the line, by at most `steps` steps. Returns true once it is there.
    pub(crate) fn follow(&mut self, line: &Timeline, mut steps: usize) -> bool {
        let now = (line.position(), line.generation(), line.applied_commands());
        if self.followed == Some(now) {
            self.lags = false;
            return true;
        }
        let before = (self.replay.run.position(), self.replay.run.generation());
        let is_there = match self.with {
            CompareWith::Branch(_) => self.follow_branch(line, &mut steps),
            CompareWith::Setting(_) | CompareWith::Change(_) => {
                self.repeat_commands(line, &mut steps)
            }
        };
        let has_gone_back =
            self.replay.run.position() < before.0 || self.replay.run.generation() != before.1;
        if has_gone_back || self.followed.is_some_and(|(_, line, _)| line != now.1) {
            self.cache.forget_past();
        }
        if is_there {
            self.followed = Some(now);
        }
        self.lags = !is_there;
        is_there
    }

    /// Returns a sentence if the runs have just begun to differ in a client's answer.
    pub(crate) fn new_difference(&mut self, line: &Timeline) -> Option<String> {
        self.differences.look(line, &self.replay.run)
    }

    /// The progress on the way to the playhead, in percent.
    pub(crate) fn progress(&self, line: &Timeline) -> u64 {
        let there = self.replay.run.position().at.0;
        let here = line.position().at.0;
        (u128::from(there) * 100 / u128::from(here.max(1)))
            .try_into()
            .unwrap_or(100)
    }

    pub(crate) fn snapshot(
        &mut self,
        line: &Timeline,
        focus: KeyId,
        clock: ClockState,
    ) -> Comparison {
        let refused = self.replay.repeated.iter().filter_map(refusal).collect();
        let kind = match &self.with {
            CompareWith::Branch(_) => ComparisonKind::Branch {
                fork_point: self.fork_point(line),
                branch_end: self.end,
            },
            CompareWith::Setting(_) => ComparisonKind::Changed {
                change: None,
                refused,
            },
            CompareWith::Change(it) => ComparisonKind::Changed {
                change: Some(it.description.clone()),
                refused,
            },
        };
        let missing = line
            .applied_commands()
            .saturating_sub(self.replay.repeated.len());
        let other = Snapshot {
            clock,
            ..Snapshot::of(&self.replay.run, focus, &mut self.cache)
        };
        Comparison {
            other,
            kind,
            waiting: self.waits_until.map_or(0, |_| missing),
        }
    }

    fn fork_point(&self, line: &Timeline) -> RunPosition {
        line.fork_point(self.replay.run.log(), self.replay.run.end())
    }

    /// Up to the fork point both runs stand at the same step, beyond it at the same time.
    fn follow_branch(&mut self, line: &Timeline, steps: &mut usize) -> bool {
        let here = line.position();
        if here <= self.fork_point(line) {
            self.replay.run.seek_within(here, steps)
        } else {
            self.replay.run.seek_time_within(here.at, steps)
        }
    }

    fn repeat_commands(&mut self, line: &Timeline, steps: &mut usize) -> bool {
        let log = &line.log()[..line.applied_commands()];
        let now = line.position();
        self.replay.retain(log, now.at);
        self.waits_until = None;
        for logged in &log[self.replay.repeated.len()..] {
            let timed = TimedCommand::new(
                line,
                logged,
                self.replay.repeated.last().map(|last| &last.timed),
            );
            let command = self
                .with
                .applied_to(&logged.command, line.simulation().scenario());
            match self.replay.repeat((&timed, command), now.at, steps) {
                Ok(()) => {}
                Err(ReplayDelay::OutOfSteps) => return false,
                Err(ReplayDelay::Until(time)) => {
                    self.waits_until = Some(time);
                    break;
                }
            }
        }
        self.replay.advance_to(now, log.len(), steps)
    }
}

#[cfg(test)]
mod tests;
