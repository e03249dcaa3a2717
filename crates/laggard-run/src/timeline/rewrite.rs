//! Undo, redo and the switch to a branch: each replaces the timeline by another one. The new timeline is replayed in slices, from
//! the last keyframe that both share; the present one stays unchanged until the new one is complete.
//!
//! ```text
//! line        ──c──c──┃──c────c──●          undo: without the last c; ┃ is the keyframe
//! rewrite             ┃──c───────▶ ─ ●      replayed up to the present, then it replaces the timeline
//! ```

use laggard_sim::{RunPosition, SimTime, action::Command};

use super::command_log::{Branch, CannotTravel, LoggedCommand, Timeline};

/// An undo, a redo or a switch in progress. [Advance](Self::advance) it to its end, then pass it to
/// [`Timeline::replace_with`].
#[derive(Debug)]
pub struct TimelineRewrite {
    line: Timeline,
    /// All commands of the new timeline.
    log: Vec<LoggedCommand>,
    began: SimTime,
    /// The final position of the playhead.
    to: RunPosition,
    kind: RewriteKind,
}

/// What a [`TimelineRewrite`] changes.
#[derive(Debug, Clone)]
pub enum RewriteKind {
    /// An action is removed from the log. This is its main command.
    Undone(LoggedCommand),
    /// An action is restored to the log. This is its main command.
    Redone(LoggedCommand),
    /// The timeline switches to a branch.
    Switched {
        /// The index of the branch.
        index: usize,
        /// The last step that both share.
        parted: u64,
    },
}

impl TimelineRewrite {
    /// Replays at most `steps` steps. True if more are left.
    pub fn advance(&mut self, steps: usize) -> bool {
        (0..steps).all(|_| self.line.replay_step(&self.log, self.to) == Ok(true))
    }

    /// Returns the share of the simulated time that is replayed, in percent.
    pub fn progress(&self) -> u64 {
        let done = self.line.position().time.since(self.began);
        let all = self.to.time.since(self.began);
        (u128::from(done.as_nanos()) * 100 / u128::from(all.as_nanos().max(1)))
            .try_into()
            .unwrap_or(100)
    }

    /// Returns what the rewrite changes.
    pub fn kind(&self) -> &RewriteKind {
        &self.kind
    }
}

impl Timeline {
    /// Removes the last action before the playhead and replays the run up to the present instant.
    ///
    /// # Errors
    ///
    /// Fails if no action lies before the playhead in the part of the run that is still kept.
    pub fn undo(&mut self) -> Result<(), CannotTravel> {
        self.prepare_undo()
            .map(|rewrite| self.complete_rewrite(rewrite))
    }

    /// Restores the action that was undone last and replays the run up to the present instant.
    ///
    /// # Errors
    ///
    /// Fails if there is no undone action to restore.
    pub fn redo(&mut self) -> Result<(), CannotTravel> {
        self.prepare_redo()
            .map(|rewrite| self.complete_rewrite(rewrite))
    }

    /// Switches to a branch. The present future becomes a branch in its place.
    ///
    /// # Errors
    ///
    /// Fails if no branch has this `index`.
    pub fn switch(&mut self, index: usize) -> Result<(), CannotTravel> {
        self.prepare_switch(index)
            .map(|rewrite| self.complete_rewrite(rewrite))
    }

    fn complete_rewrite(&mut self, mut rewrite: TimelineRewrite) {
        while rewrite.advance(usize::MAX) {}
        self.replace_with(rewrite);
    }

    /// Prepares [`Self::undo`], so that the caller can replay it in slices.
    ///
    /// # Errors
    ///
    /// Fails if no action lies before the playhead in the part of the run that is still kept.
    pub fn prepare_undo(&self) -> Result<TimelineRewrite, CannotTravel> {
        let action = self.last_action();
        let (Some(first), Some(main)) = (action.first(), main_command(action)) else {
            return Err(self.pruned().unwrap_or(CannotTravel::NothingToUndo));
        };
        // Later events of the same instant are not replayed: they are still due.
        let present = self.position().time;
        let to = if present > first.position.time {
            RunPosition::end_of_instant(present)
        } else {
            first.position
        };
        let log = self.log[..self.cursor - action.len()].to_vec();
        Ok(self.rewrite_from(
            first.position.step,
            log,
            to,
            RewriteKind::Undone(main.clone()),
        ))
    }

    /// Returns the commands of the last action, as far as they lie before the playhead.
    fn last_action(&self) -> &[LoggedCommand] {
        let applied = &self.log[..self.cursor];
        let first = applied.iter().rposition(|logged| !logged.continues_action);
        &applied[first.unwrap_or(0)..]
    }

    /// Prepares [`Self::redo`], so that the caller can replay it in slices.
    ///
    /// # Errors
    ///
    /// Fails if there is no undone action to restore.
    pub fn prepare_redo(&self) -> Result<TimelineRewrite, CannotTravel> {
        let action = self.undone.last().map_or(&[][..], Vec::as_slice);
        let (Some(first), Some(main)) = (action.first(), main_command(action)) else {
            return Err(CannotTravel::NothingToRedo);
        };
        let present = self.position().time;
        // Time may have passed between the commands of an action.
        let last = action.last().unwrap_or(first).position;
        let to = if present > last.time {
            RunPosition::end_of_instant(present)
        } else {
            RunPosition {
                step: last.step + 1,
                ..last
            }
        };
        let before = self
            .log
            .partition_point(|logged| logged.position.step < first.position.step);
        let log = self.log[..before].iter().chain(action).cloned().collect();
        Ok(self.rewrite_from(
            first.position.step,
            log,
            to,
            RewriteKind::Redone(main.clone()),
        ))
    }

    /// Prepares [`Self::switch`], so that the caller can replay it in slices.
    ///
    /// # Errors
    ///
    /// Fails if no branch has this `index`.
    pub fn prepare_switch(&self, index: usize) -> Result<TimelineRewrite, CannotTravel> {
        let branch = self.branches.get(index).ok_or(CannotTravel::NoSuchBranch)?;
        let parted = self.fork_point(&branch.log, branch.end).step;
        Ok(self.rewrite_from(
            parted,
            branch.log.clone(),
            branch.end,
            RewriteKind::Switched { index, parted },
        ))
    }

    /// Returns the last position that this timeline shares with another timeline of the same run.
    /// `log` and `end` describe that other timeline.
    pub fn fork_point(&self, log: &[LoggedCommand], end: RunPosition) -> RunPosition {
        let common = self.shared_commands(log);
        let leaves =
            |log: &[LoggedCommand], end| log.get(common).map_or(end, |logged| logged.position);
        leaves(&self.log, self.end).min(leaves(log, end))
    }

    /// The number of commands with which both logs begin.
    fn shared_commands(&self, log: &[LoggedCommand]) -> usize {
        self.log.iter().zip(log).take_while(|(a, b)| a == b).count()
    }

    /// Returns a branch as a separate timeline, with its playhead at or before the fork point.
    pub fn branch(&self, index: usize) -> Option<Self> {
        let TimelineRewrite {
            line, log, to: end, ..
        } = self.prepare_switch(index).ok()?;
        Some(Self { log, end, ..line })
    }

    /// Prepares a timeline that shares its first `parted` steps with this one. The new timeline's
    /// playhead is within those shared steps.
    fn rewrite_from(
        &self,
        parted: u64,
        log: Vec<LoggedCommand>,
        to: RunPosition,
        kind: RewriteKind,
    ) -> TimelineRewrite {
        let mut keyframes = self.keyframes.clone();
        keyframes.truncate_after(parted);
        let beginning = Self::from_keyframe(self.seed, keyframes.get(0).clone());
        let mut line = Self {
            fact_log: self.fact_log.clone(),
            keyframes,
            ..beginning
        };
        let frame = line.keyframes.index_at_step(parted);
        line.load_with_facts_until(frame, self.position().step);
        line.log = log[..line.cursor].to_vec();
        line.end = line.position();
        TimelineRewrite {
            began: line.position().time,
            line,
            log,
            to,
            kind,
        }
    }

    /// Replaces this timeline by a completed rewrite.
    pub fn replace_with(&mut self, rewrite: TimelineRewrite) -> RewriteKind {
        let TimelineRewrite { line, kind, .. } = rewrite;
        self.note_change(self.shared_commands(&line.log));
        let here = self.position();
        let mut undone = std::mem::take(&mut self.undone);
        match &kind {
            RewriteKind::Undone(_) => {
                let action = self.last_action().to_vec();
                if self.is_in_past() {
                    if self.cursor < self.log.len() {
                        // The commands that were undone earlier cannot be redone, because they
                        // followed commands that are now only on the branch.
                        undone.clear();
                    }
                    self.branch_off(here);
                }
                undone.push(action);
            }
            RewriteKind::Redone(_) => drop(undone.pop()),
            RewriteKind::Switched { index, parted } => {
                undone.clear();
                let branch = &mut self.branches[*index];
                let fork_point = RunPosition {
                    step: *parted,
                    ..branch.fork_point
                };
                *branch = Branch {
                    log: std::mem::take(&mut self.log),
                    end: self.end,
                    fork_point,
                };
            }
        }
        let branches = std::mem::take(&mut self.branches);
        *self = Self {
            undone,
            branches,
            generation: self.generation + 1,
            anomalies_at_end: None,
            max_commands: self.max_commands,
            pruned_commands: self.pruned_commands,
            first_change: self.first_change,
            ..line
        };
        kind
    }
}

/// Returns the command that names an action. It is the last one, but a client that joins is only a
/// side effect.
fn main_command(action: &[LoggedCommand]) -> Option<&LoggedCommand> {
    action
        .iter()
        .max_by_key(|logged| !matches!(logged.command, Command::Join(_)))
}
