//! What happens in a run, as opposed to its settings: the script, or the commands that were given.

use std::sync::{Arc, OnceLock};

use laggard_preset::CommandChange;
use laggard_run::{CommandSource, LoggedCommand, Timeline};
use laggard_sim::{
    Seed, SimTime,
    net::Network,
    scenario::{PresetChange, Scenario},
};

use super::{
    playback::Playback,
    shift::{FaultShift, ends_outage, shifted_commands, shifted_script},
};
use crate::replay::TimedCommand;

/// All that is needed to play a run again with another preset or seed.
#[derive(Debug)]
pub(super) struct Schedule {
    pub(super) scenario: Arc<Scenario>,
    pub(super) seed: Seed,
    pub(super) source: ScheduleSource,
    commands: Arc<[TimedCommand]>,
    end: SimTime,
}

/// What is played to repeat a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ScheduleSource {
    /// The script alone gives the run.
    Script,
    /// The run differs from its script, so its log is repeated.
    Commands,
}

/// A change of the preset, and the preset with that change.
#[derive(Debug, Clone)]
pub(super) struct ChangedPreset {
    pub(super) change: PresetChange,
    pub(super) scenario: Arc<Scenario>,
    /// Preparing this can parse the preset, so all replays share it.
    command_change: OnceLock<Option<CommandChange>>,
}

impl ChangedPreset {
    pub(super) fn new(change: PresetChange, scenario: Arc<Scenario>) -> Self {
        Self {
            change,
            scenario,
            command_change: OnceLock::new(),
        }
    }

    /// Returns the same preset with other links.
    pub(super) fn with_network(&self, network: Network) -> Self {
        let scenario = Scenario {
            network,
            ..Scenario::clone(&self.scenario)
        };
        Self {
            scenario: Arc::new(scenario),
            ..self.clone()
        }
    }
}

impl Schedule {
    /// Returns the schedule of a run that has ended.
    pub(super) fn of(ended: &Timeline, source: ScheduleSource) -> Self {
        Self {
            scenario: Arc::clone(ended.simulation().scenario()),
            seed: ended.seed(),
            source,
            commands: TimedCommand::all(ended).into(),
            end: ended.position().time,
        }
    }

    /// Makes the workload's operations start at their original times, and keeps other commands from
    /// waiting for them. A `Stretch` submits these operations as commands from
    /// [`CommandSource::Program`], but a real workload neither waits for commands nor delays them.
    pub(super) fn keep_times_of_workload(&mut self) {
        let commands = Arc::make_mut(&mut self.commands);
        let is_workload = |timed: &TimedCommand| timed.original.cause == CommandSource::Program;
        let workload: Vec<_> = commands
            .iter()
            .filter(|timed| is_workload(timed))
            .map(|timed| timed.original.op)
            .collect();
        for timed in commands {
            if is_workload(timed) {
                timed.wait_for_nothing();
            } else {
                timed.ignore_writes(&workload);
            }
        }
    }

    /// Returns the original preset, with an empty change.
    pub(super) fn unchanged(&self) -> ChangedPreset {
        let change = PresetChange {
            set: Vec::new(),
            description: String::new(),
        };
        ChangedPreset::new(change, Arc::clone(&self.scenario))
    }

    /// Plays the schedule with a changed preset.
    pub(super) fn play(&self, preset: &ChangedPreset, seed: Seed) -> Playback {
        if self.source == ScheduleSource::Script {
            return Playback::of_script(Arc::clone(&preset.scenario), seed);
        }
        self.play_commands(preset, seed, Arc::clone(&self.commands), Some(self.end))
    }

    /// Works like [`Self::play`] with shifted faults. Returns `None` if no fault can be shifted.
    pub(super) fn play_shifted(
        &self,
        preset: &ChangedPreset,
        shift: FaultShift,
    ) -> Option<Playback> {
        if self.source == ScheduleSource::Script {
            let scenario = shifted_script(&preset.scenario, shift)?;
            return Some(Playback::of_script(Arc::new(scenario), self.seed));
        }
        let commands = shifted_commands(&self.commands, shift)?;
        Some(self.play_commands(preset, self.seed, commands.into(), Some(self.end)))
    }

    /// Returns a playback that fills `PlayedRun::added_waits`. If `preset` slows a write down,
    /// these waits keep later steps of the script from starting before its acknowledgement. Returns
    /// `None` if no step can need such a wait.
    pub(super) fn play_to_find_waits(&self, preset: &ChangedPreset) -> Option<Playback> {
        // Repeated commands wait for earlier writes by themselves.
        if self.source != ScheduleSource::Script {
            return None;
        }
        let last = self.commands.iter().rposition(TimedCommand::may_wait)?;
        let commands = &self.commands[..=last];
        Some(self.play_commands(preset, self.seed, commands.into(), None))
    }

    /// Plays `commands` in a new run, which continues until `end`. Without an `end`, it stops after
    /// the last command.
    fn play_commands(
        &self,
        preset: &ChangedPreset,
        seed: Seed,
        commands: Arc<[TimedCommand]>,
        end: Option<SimTime>,
    ) -> Playback {
        let run = Timeline::new(Arc::clone(&preset.scenario), seed);
        // This cannot fail, because `with_changes` has accepted the same assignments.
        let change = preset.command_change.get_or_init(|| {
            CommandChange::new(&preset.change.set, &self.scenario, &preset.scenario).ok()
        });
        Playback::of_commands(run, change.clone(), commands, end)
    }
}

/// Returns true if no command of `timeline` was typed.
pub(super) fn has_only_scripted_commands(timeline: &Timeline) -> bool {
    timeline
        .log()
        .iter()
        .all(|logged| !matches!(logged.cause, CommandSource::Key(_)))
}

/// Returns true if `timeline` has the first commands of `scripted` at the same times, and its
/// playhead has not passed the time of the next one.
pub(super) fn is_prefix_of(timeline: &Timeline, scripted: &Timeline) -> bool {
    let mut pairs = timeline.log().iter().zip(scripted.log());
    let next = scripted.log().get(timeline.log().len());
    timeline.log().len() <= scripted.log().len()
        && pairs.all(|(actual, expected)| {
            actual.position.time == expected.position.time && actual.command == expected.command
        })
        && next.is_none_or(|next| next.position.time >= timeline.position().time)
}

/// Returns true if the command ends an outage.
pub(super) fn is_recovery(logged: &LoggedCommand) -> bool {
    ends_outage(&logged.command)
}
