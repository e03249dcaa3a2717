//! Records a run for export.

use std::{fmt, sync::Arc};

use laggard_run::{
    CannotTravel, Timeline,
    check::run_history::{Recorder, RunHistory, Unmodelled},
};
use laggard_sim::{Fact, KeyId, Seed, Simulation, scenario::Scenario, units::group_digits};
use serde::Deserialize;

use super::{csv, edn, json, shiviz};

/// The file format of an export.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
#[expect(
    missing_docs,
    reason = "doc comments on the variants would change the JSON Schema of the HTTP interface"
)]
pub enum ExportFormat {
    Shiviz,
    Edn,
    #[default]
    Json,
    Csv,
}

/// A run with its whole history.
#[derive(Debug)]
pub struct ExportedRun {
    /// The run at its end.
    pub timeline: Timeline,
    /// All operations and faults of the run.
    pub history: RunHistory,
    shiviz: Option<String>,
}

/// Why a run cannot be exported.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ExportError {
    /// The preset has no key with the requested name. The list holds the keys that it has.
    NoSuchKey(Vec<Arc<str>>),
    /// The history does not fit any model that the EDN format can express.
    Unmodelled(Unmodelled),
    /// The timeline has forgotten the beginning of the run.
    CannotReplay(CannotTravel),
    /// The log for ShiViz would be too large.
    TooLarge(ShivizLimit),
}

/// The most steps of a run whose log ShiViz can draw. Each event has a vector clock with an entry for
/// each replica and client, so the limit falls as they become more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShivizLimit {
    hosts: u64,
}

impl ShivizLimit {
    const STEPS_TIMES_HOSTS: u64 = 500_000;

    /// Checks that ShiViz can draw `run`.
    ///
    /// # Errors
    ///
    /// Fails if the run has too many steps.
    pub fn check(run: &Timeline) -> Result<(), ExportError> {
        let simulation = run.simulation();
        let hosts = (simulation.replicas().len() + simulation.clients().len()) as u64;
        let limit = Self { hosts };
        if run.position().step > limit.steps() {
            return Err(ExportError::TooLarge(limit));
        }
        Ok(())
    }

    fn steps(self) -> u64 {
        Self::STEPS_TIMES_HOSTS / self.hosts
    }
}

impl fmt::Display for ShivizLimit {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let steps = group_digits(self.steps());
        let hosts = self.hosts;
        write!(
            out,
            "ShiViz cannot draw more than {steps} steps for {hosts} replicas and clients"
        )
    }
}

/// Returns the key called `name`.
///
/// # Errors
///
/// Fails if the simulation has no such key.
pub fn find_key(simulation: &Simulation, name: &str) -> Result<KeyId, ExportError> {
    simulation
        .key_named(name)
        .ok_or_else(|| ExportError::NoSuchKey(simulation.keys().to_vec()))
}

impl ExportedRun {
    /// Plays `scenario` as `laggard run` does. Messages are recorded only for ShiViz.
    pub fn from_scenario(scenario: &Arc<Scenario>, seed: Seed, format: ExportFormat) -> Self {
        Self::record(scenario, format, |each| {
            if format == ExportFormat::Shiviz {
                // A longer log is refused, so the rest of its run need not be played.
                let hosts = (scenario.replicas.len() + scenario.clients.len()) as u64;
                let too_many = ShivizLimit { hosts }.steps() + 1;
                laggard_explain::trace_within(scenario, seed, too_many, each).timeline
            } else {
                laggard_explain::run(scenario, seed, each).timeline
            }
        })
    }

    /// Replays a session from its start up to the playhead of `run`.
    ///
    /// # Errors
    ///
    /// Fails if the timeline has dropped the start of the run.
    pub fn from_timeline(run: &Timeline, format: ExportFormat) -> Result<Self, ExportError> {
        if let Some(pruned) = run.pruned() {
            return Err(ExportError::CannotReplay(pruned));
        }
        let log = &run.log()[..run.applied_commands()];
        let scenario = run.simulation().scenario();
        let timeline = Timeline::new(Arc::clone(scenario), run.seed());
        Ok(Self::record(scenario, format, |each| {
            laggard_run::replay(timeline, log, run.position(), each)
        }))
    }

    /// Calls `run` with a callback that records every fact, and returns the recorded run.
    fn record(
        scenario: &Arc<Scenario>,
        format: ExportFormat,
        run: impl FnOnce(&mut dyn FnMut(&Timeline, &Fact)) -> Timeline,
    ) -> Self {
        let mut recorder = Recorder::default();
        let mut log = (format == ExportFormat::Shiviz).then(|| shiviz::ShivizLog::new(scenario));
        let timeline = run(&mut |timeline, fact| {
            recorder.observe(fact, timeline.simulation(), timeline.ledger());
            if let Some(log) = &mut log {
                log.observe(fact, timeline);
            }
        });
        Self {
            timeline,
            history: recorder.finish(),
            shiviz: log.map(|log| log.text()),
        }
    }

    /// Returns the run as text. `key` limits it to one key's operations, except in the ShiViz
    /// format.
    ///
    /// # Errors
    ///
    /// Fails if `key` does not exist, if EDN cannot express the history, or if it is too long for
    /// ShiViz.
    pub fn text(&self, format: ExportFormat, key: Option<&str>) -> Result<String, ExportError> {
        let simulation = self.timeline.simulation();
        let key = key.map(|name| find_key(simulation, name)).transpose()?;
        match format {
            ExportFormat::Shiviz => {
                ShivizLimit::check(&self.timeline)?;
                Ok(self.shiviz.clone().unwrap_or_default())
            }
            ExportFormat::Edn => {
                edn::text(&self.history, key, simulation).map_err(ExportError::Unmodelled)
            }
            ExportFormat::Json => Ok(json::text(
                &self.history,
                self.timeline.seed(),
                key,
                simulation,
            )),
            ExportFormat::Csv => Ok(csv::text(&self.history, key, &simulation.names())),
        }
    }
}
