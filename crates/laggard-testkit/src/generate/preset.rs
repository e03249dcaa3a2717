//! Writes a recorded run as a preset.
//!
//! Unlike a saved session, the run may have a cluster that was built in code, and settings or
//! commands that a preset rejects. The preset is therefore checked by playing it.

mod cluster;

use std::{
    mem::{self, Discriminant},
    panic::{self, AssertUnwindSafe},
    sync::Arc,
};

use laggard_preset::{
    ScriptEncoder,
    file::{StepConfig, to_inline_yaml},
};
use laggard_sim::{
    EventKind, RunPosition, SimTime, Simulation,
    action::{Command, OperationKind, SettingChange},
    net::PartitionShape,
    scenario::{Scenario, StepAction, StepTiming},
};

use super::recording::RecordedRun;

impl RecordedRun {
    /// Returns the preset that comes closest to this run.
    pub fn to_preset(&self) -> String {
        let mut lines = vec![
            cluster::sections(&self.scenario),
            format!("seed: {}", self.seed.0),
            format!("keys: {}", to_inline_yaml(&self.scenario.keys)),
            "script:".to_owned(),
        ];
        let mut encoder = ScriptEncoder::from_start(&self.scenario);
        for (before, command) in &self.commands {
            let Some(step) = encoder.step(&normalized(command, &self.scenario)) else {
                lines.push(format!("  # at {}: {command:?}", before.time));
                continue;
            };
            let step = StepConfig {
                at: Some(before.time.since(SimTime::ZERO)),
                step: Some(before.step),
                ..step
            };
            lines.push(format!("  - {}", to_inline_yaml(&step)));
        }
        let end = to_inline_yaml(&self.end.since(SimTime::ZERO));
        lines.push(format!("  - {{at: {end}, note: the test ended here}}\n"));
        lines.join("\n")
    }

    /// Returns the reason why `preset` does not give this run, or `None` if it does.
    pub fn difference_from(&self, preset: &str) -> Option<String> {
        let scenario = match laggard_preset::parse("the preset", preset.as_bytes()) {
            Ok(scenario) => Arc::new(scenario),
            Err(errors) => return Some(errors.list()[0].message.clone()),
        };
        let mut commands = Vec::new();
        for step in &scenario.script {
            if let (StepTiming::AtPosition(before), StepAction::Do(command)) =
                (&step.timing, &step.action)
            {
                commands.push((*before, command.clone()));
            }
        }
        let parsed = Self {
            seed: scenario.seed,
            scenario,
            commands,
            end: self.end,
        };
        // A run may have been recorded because it makes the simulation panic.
        let trace = |run: &Self| panic::catch_unwind(AssertUnwindSafe(|| run.trace())).ok();
        (trace(&parsed) != trace(self)).then(|| "it has other events or final values".to_owned())
    }

    /// Returns the preset for the message of a failed test, and its `input` if that is needed too.
    pub(crate) fn failure_text(&self, input: &str) -> String {
        let preset = self.to_preset();
        match self.difference_from(&preset) {
            None => format!("The smallest failing run:\n\n{preset}"),
            Some(why) => {
                format!("{input}\nThis preset is only close to that run ({why}):\n\n{preset}")
            }
        }
    }

    fn trace(&self) -> Trace {
        let mut simulation = Simulation::new(Arc::clone(&self.scenario), self.seed);
        let mut facts = Vec::new();
        for (before, command) in &self.commands {
            while simulation.position().step < before.step
                && simulation.step_within(before.time, &mut facts) == Ok(true)
            {}
            simulation.advance_clock(
                simulation
                    .next_at()
                    .map_or(before.time, |at| at.min(before.time)),
            );
            // A refusal shows in the facts.
            drop(simulation.apply(command, &mut facts));
        }
        while simulation.step_within(self.end, &mut facts) == Ok(true) {}

        let mut final_values = Vec::new();
        for node in simulation.node_ids() {
            final_values.extend(
                simulation
                    .key_ids()
                    .map(|key| crate::values(simulation.held(node, key))),
            );
        }
        Trace {
            facts: facts
                .iter()
                .map(|fact| (fact.position, mem::discriminant(&fact.kind)))
                .collect(),
            final_values,
        }
    }
}

/// What two runs must share to count as the same.
#[derive(PartialEq)]
struct Trace {
    facts: Vec<(RunPosition, Discriminant<EventKind>)>,
    final_values: Vec<Vec<String>>,
}

/// Returns a command with the same effect, in the form that a preset demands.
fn normalized(command: &Command, scenario: &Scenario) -> Command {
    let mut command = command.clone();
    match &mut command {
        // A client of a preset cannot have one level for reads and another for writes.
        Command::Submit(operation) => {
            if let Some(client) = scenario.clients.get(operation.client.index())
                && client.read_level != client.write_level
            {
                operation.level = operation.level.or(match operation.action.kind() {
                    OperationKind::Read => client.read_level,
                    OperationKind::Write => client.write_level,
                });
            }
        }
        Command::Partition {
            shape: PartitionShape::Groups(sides),
            ..
        } => sides.retain(|side| !side.is_empty()),
        Command::Set(SettingChange::AntiEntropy(Some(rules))) => {
            let peers = u16::try_from(scenario.replicas.len() - 1).expect("a small number");
            rules.fan_out = rules.fan_out.min(peers);
        }
        _ => {}
    }
    command
}
