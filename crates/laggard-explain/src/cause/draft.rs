//! A cause while the rules collect its steps. They may find more than a cause has room for.

use laggard_run::Timeline;
use laggard_sim::{ClientId, RunPosition, SharedSort, SimTime, WriteId};

use super::{
    Cause, CauseKind, CauseStep, StepKind,
    faults::{Episode, episodes_text},
    step::Sentence,
};

const MAX_STEPS: usize = 4;

/// What a step contributes, the most important first. The last roles give way if room is short.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Role {
    /// The problem itself.
    Trouble,
    /// An event that decided it.
    Decisive,
    /// The partitions and outages behind those events.
    Faults,
    /// An event that the other steps refer to.
    Context,
    /// What became of a copy, or what happened afterwards.
    Detail,
}

/// The place of an entry among those of the same instant.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum OrderInInstant {
    /// The number of the simulation's step in which the event happened.
    Step(u64),
    Last,
}

#[derive(Debug, Clone)]
pub(super) struct Entry {
    role: Role,
    step: CauseStep,
    order: OrderInInstant,
    /// The positions of the commands that brought the event about.
    commands: Vec<RunPosition>,
}

impl Entry {
    /// Notes that the commands at these positions brought the event about.
    pub(super) fn blame(&mut self, commands: impl IntoIterator<Item = RunPosition>) {
        self.commands.extend(commands);
    }

    /// Returns the key that sorts entries by time, with those that have no time at the end. Among
    /// simultaneous entries, the context comes first and the problem itself last.
    fn chronological_key(&self) -> (SimTime, OrderInInstant, u8) {
        let rank = match self.role {
            Role::Context => 0,
            Role::Decisive | Role::Faults | Role::Detail => 1,
            Role::Trouble => 2,
        };
        (self.step.at.unwrap_or(SimTime::MAX), self.order, rank)
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Draft {
    pub(super) question: String,
    pub(super) summary: String,
    pub(super) kinds: Vec<CauseKind>,
    pub(super) write: Option<WriteId>,
    /// The partitions and outages that may have contributed. They share one step.
    pub(super) episodes: Vec<Episode>,
    /// The episodes that stood in the way, although the anomaly also happens without them.
    pub(super) redundant_episodes: Vec<Episode>,
    pub(super) retries: Vec<ClientId>,
    entries: Vec<Entry>,
}

impl Draft {
    pub(super) fn new(kind: CauseKind, summary: impl Into<String>) -> Self {
        Self {
            kinds: vec![kind],
            summary: summary.into(),
            ..Self::default()
        }
    }

    /// Adds a step for an event that has happened.
    pub(super) fn add(
        &mut self,
        role: Role,
        at: RunPosition,
        sentence: impl Into<Sentence>,
    ) -> &mut Entry {
        let kind = if role == Role::Trouble {
            StepKind::Trouble
        } else {
            StepKind::Past
        };
        let step = CauseStep {
            at: Some(at.time),
            kind,
            parts: sentence.into().0,
        };
        self.push(role, step, OrderInInstant::Step(at.step))
    }

    /// Adds a step that comes last in its instant, or last of all if it has no time.
    pub(super) fn add_step(&mut self, role: Role, step: CauseStep) -> &mut Entry {
        self.push(role, step, OrderInInstant::Last)
    }

    fn push(&mut self, role: Role, step: CauseStep, order: OrderInInstant) -> &mut Entry {
        let index = self.entries.len();
        self.entries.push(Entry {
            role,
            step,
            order,
            commands: Vec::new(),
        });
        &mut self.entries[index]
    }

    /// Adds a less decisive kind.
    pub(super) fn also(&mut self, kind: CauseKind) {
        if !self.kinds.contains(&kind) {
            self.kinds.push(kind);
        }
    }

    /// Makes `kind` the most decisive one.
    pub(super) fn lead_with(&mut self, kind: CauseKind) {
        self.kinds.retain(|other| *other != kind);
        self.kinds.insert(0, kind);
    }

    /// Adds the circumstances of an earlier problem that led to this one.
    pub(super) fn include(&mut self, earlier: Self) {
        for kind in earlier.kinds {
            self.also(kind);
        }
        self.episodes.extend(earlier.episodes);
        self.retries.extend(earlier.retries);
        for mut entry in earlier.entries {
            if entry.role == Role::Trouble {
                entry.role = Role::Decisive;
                entry.step.kind = StepKind::Past;
            }
            self.entries.push(entry);
        }
    }

    /// Returns true if a step says which event decided the problem.
    pub(super) fn has_decisive_step(&self) -> bool {
        self.entries
            .iter()
            .any(|entry| entry.role == Role::Decisive)
    }

    /// Removes the essential steps and the episodes that have no room, and the episodes that
    /// another step reports.
    pub(super) fn trim(&mut self) {
        self.entries.shared_sort_by_key(|entry| entry.role);
        let essential = self
            .entries
            .partition_point(|entry| entry.role < Role::Faults);
        if essential >= MAX_STEPS {
            // The essential steps fill the cause, which leaves no step for the episodes.
            self.entries.drain(MAX_STEPS..essential);
            self.episodes.clear();
            return;
        }

        let blamed = self.blamed_commands();
        let is_reported = |episode: &Episode| {
            episode
                .command
                .is_some_and(|command| blamed.contains(&command))
        };
        self.episodes.retain(|episode| !is_reported(episode));
        self.episodes.shared_sort_by_key(|episode| episode.began);
        self.episodes.dedup_by_key(|episode| episode.began);
    }

    /// Returns the commands that the steps report, without those of the episodes.
    pub(super) fn blamed_commands(&self) -> Vec<RunPosition> {
        self.entries
            .iter()
            .flat_map(|entry| &entry.commands)
            .copied()
            .collect()
    }

    /// Keeps the steps, but no longer claims that their commands or retries were decisive.
    pub(super) fn withdraw_blame(&mut self) {
        self.retries.clear();
        for entry in &mut self.entries {
            entry.commands.clear();
        }
    }

    pub(super) fn finish(mut self, timeline: &Timeline) -> Cause {
        self.trim();
        if let Some(first) = self.episodes.first() {
            let began = first.began;
            let text = episodes_text(&self.episodes, timeline.simulation());
            let commands: Vec<_> = self
                .episodes
                .iter()
                .filter_map(|episode| episode.command)
                .collect();
            self.add(Role::Faults, began, text).blame(commands);
        } else if let Some(first) = self.redundant_episodes.first() {
            let text = episodes_text(&self.redundant_episodes, timeline.simulation());
            let remark = match timeline.simulation().settings().program() {
                Some(_) => "The same problem occurs without that.",
                None => "However, replication lag alone would have had the same effect.",
            };
            self.add(Role::Faults, first.began, format!("{text} {remark}"));
        }
        self.entries.shared_sort_by_key(|entry| entry.role);
        self.entries.truncate(MAX_STEPS);

        let mut faults = self.blamed_commands();
        faults.sort();
        faults.dedup();
        self.entries.shared_sort_by_key(Entry::chronological_key);
        Cause {
            question: self.question,
            summary: self.summary,
            steps: self.entries.into_iter().map(|entry| entry.step).collect(),
            kinds: self.kinds,
            write: self.write,
            faults,
            retries: self.retries,
        }
    }
}
