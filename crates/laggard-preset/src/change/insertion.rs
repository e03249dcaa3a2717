//! The short forms `before.ACTION=STEPS` and `after.ACTION=STEPS`, which insert steps around every
//! step with that action.

use laggard_sim::{
    action::Command,
    net::ClientMessage,
    scenario::{Scenario, ScriptStep, limits::MAX_STEPS},
};
use serde_yaml::{Mapping, Value};

use super::{
    conversion::parse_changed,
    entries::entry_mut,
    error::{ChangeError, ChangeProblem},
};
use crate::{problem::nearest, validate::rules::command_actions};

/// The [`ScriptStep::text`] of an inserted step is this prefix and the change that inserted it.
const INSERTED_PREFIX: &str = "--set ";

/// The keys that an inserted step may not have, because it can occur at many places of a run.
const EXCLUDED_KEYS: [&str; 19] = [
    "at",
    "step",
    "since",
    "label",
    "claim",
    "answer",
    "join",
    "leave",
    "new_key",
    "add_replica",
    "workload",
    "traffic",
    "skew",
    "say",
    "predict",
    "judge",
    "compare",
    "goal",
    "hint",
];

/// The keys that say when a step begins.
const TIMING_KEYS: [&str; 6] = ["at", "step", "after", "since", "when", "within"];

/// The side of a step on which other steps are inserted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Placement {
    /// After the step's own wait, and before its action.
    Before,
    /// Once the step is done.
    After,
}

/// Steps that are inserted beside every step with a certain action.
#[derive(Debug, Clone)]
pub(super) struct Insertion {
    pub(super) placement: Placement,
    pub(super) action: &'static str,
    steps: Vec<Value>,
    /// The whole change, with the contents of the files that it names.
    change: String,
    /// The change as it was written, which errors quote.
    written: String,
}

/// Where an entry of the changed script comes from.
#[derive(Debug)]
pub(super) struct EntryOrigin {
    /// The index of the original entry that it is, or beside which it was inserted.
    pub(super) entry: usize,
    /// The text of the step, if it was inserted.
    pub(super) inserted_text: Option<String>,
}

impl Insertion {
    pub(super) fn parse(
        placement: Placement,
        action: &str,
        value: Value,
        change: &str,
        written: &str,
    ) -> Result<Self, ChangeProblem> {
        let actions = command_actions();
        let Some(known) = actions.iter().find(|known| **known == action) else {
            return Err(ChangeProblem::UnknownAction {
                action: action.to_owned(),
                help: nearest(action, actions.iter().copied()).map_or_else(
                    || "write one as in after.restart={repair: all}".to_owned(),
                    |near| format!("did you mean `{near}`?"),
                ),
            });
        };
        let steps = match value {
            Value::Sequence(steps) => steps,
            step => vec![step],
        };
        if steps.is_empty() || !steps.iter().all(Value::is_mapping) {
            return Err(ChangeProblem::NotSteps);
        }
        let is_used = |key: &&str| steps.iter().any(|step| step.get(key).is_some());
        if let Some(key) = EXCLUDED_KEYS.into_iter().find(is_used) {
            return Err(ChangeProblem::NotInsertable { key });
        }
        Ok(Self {
            placement,
            action: main_name(known),
            steps,
            change: change.to_owned(),
            written: written.to_owned(),
        })
    }

    /// Returns the steps as they would be at the end of the script of `preset`, where all of its
    /// names are known.
    pub(super) fn resolve(&self, preset: &Value) -> Result<Vec<ScriptStep>, ChangeError> {
        let mut preset = preset.clone();
        let mut script = take_script(&mut preset);
        let first = script.len();
        script.extend(self.steps.iter().cloned());
        *entry_mut(&mut preset, "script").map_err(|problem| self.error(problem))? = script.into();

        let mut steps = parse_changed(&preset, &self.written)?.script;
        steps.retain(|step| step.entry >= first);
        for step in &mut steps {
            step.text = self.step_text();
        }
        Ok(steps)
    }

    fn applies_to(&self, step: &Value, placement: Placement) -> bool {
        let Value::Mapping(step) = step else {
            return false;
        };
        let mut keys = step.keys().filter_map(Value::as_str);
        self.placement == placement && keys.any(|key| main_name(key) == self.action)
    }

    fn step_text(&self) -> String {
        format!("{INSERTED_PREFIX}{}", self.change)
    }

    fn error(&self, problem: ChangeProblem) -> ChangeError {
        ChangeError::Inapplicable {
            change: self.written.clone(),
            problem,
        }
    }
}

/// Inserts the steps into the script of `preset`, and returns the origin of each of its entries.
pub(super) fn insert_steps(
    preset: &mut Value,
    insertions: &[&Insertion],
) -> Result<Vec<EntryOrigin>, ChangeError> {
    let Some(Value::Sequence(script)) = preset.get_mut("script") else {
        return Ok(Vec::new());
    };
    let mut origins = Vec::new();
    for (entry, mut step) in std::mem::take(script).into_iter().enumerate() {
        let beside = |placement| {
            let all = insertions.iter().copied();
            all.filter(|insertion| insertion.applies_to(&step, placement))
                .collect::<Vec<_>>()
        };
        let before = beside(Placement::Before);
        let after = beside(Placement::After);

        let mut entries: Vec<(Value, Option<&Insertion>)> = Vec::new();
        if let Some(first) = before.first()
            && let Some(wait) = take_timing(&mut step)
        {
            entries.push((wait, Some(first)));
        }
        for insertion in before {
            let inserted = insertion.steps.iter().cloned();
            entries.extend(inserted.map(|step| (step, Some(insertion))));
        }
        entries.push((step, None));
        for insertion in after {
            let inserted = insertion.steps.iter().cloned();
            entries.extend(inserted.map(|step| (step, Some(insertion))));
        }

        for (value, insertion) in entries {
            if let Some(insertion) = insertion
                && script.len() >= MAX_STEPS
            {
                return Err(insertion.error(ChangeProblem::TooManySteps));
            }
            script.push(value);
            origins.push(EntryOrigin {
                entry,
                inserted_text: insertion.map(Insertion::step_text),
            });
        }
    }
    Ok(origins)
}

fn take_script(preset: &mut Value) -> Vec<Value> {
    match preset.get_mut("script") {
        Some(Value::Sequence(script)) => std::mem::take(script),
        _ => Vec::new(),
    }
}

/// Moves the timing of `step` into a step that only waits. Returns `None` if it has no timing.
fn take_timing(step: &mut Value) -> Option<Value> {
    let step = step.as_mapping_mut()?;
    let mut wait = Mapping::new();
    for key in TIMING_KEYS {
        if let Some(value) = step.shift_remove(key) {
            wait.insert(key.into(), value);
        }
    }
    if wait.is_empty() {
        return None;
    }
    wait.insert("pause".into(), "0s".into());
    Some(wait.into())
}

/// Returns one name for all actions that start a partition.
fn main_name(action: &str) -> &str {
    match action {
        "isolate" => "partition",
        other => other,
    }
}

/// Returns the action of the step that gives `command`.
pub(super) fn action_of(command: &Command) -> &'static str {
    match command {
        Command::Submit(operation) => operation.action.verb(),
        Command::AddKey(_) => "new_key",
        Command::Partition { .. } => "partition",
        Command::Heal(_) => "heal",
        Command::Fault(fault, _) => fault.info().name,
        Command::Skew { .. } => "skew",
        Command::SetLink { .. } | Command::Set(_) | Command::SetClient { .. } => "set",
        Command::Join(_) => "join",
        Command::Leave(_) => "leave",
        Command::Promote(..) => "promote",
        Command::Workload(_) => "workload",
        Command::Traffic(_) => "traffic",
        Command::Repair(_) | Command::Sync(_) => "repair",
        Command::Message { .. } | Command::Copy(_) => "message",
        Command::DropNext(ClientMessage::Request, _) => "drop_request",
        Command::DropNext(ClientMessage::Answer, _) => "drop_answer",
        Command::Admin(..) => "admin",
        Command::Cache(_) => "cache",
        Command::Members(change) => change.step_name(),
    }
}

/// Returns true if `before.ACTION` or `after.ACTION` has inserted this step.
pub(super) fn is_inserted(step: &ScriptStep) -> bool {
    step.text.starts_with(INSERTED_PREFIX)
}

/// Returns the steps that `before.read` has inserted before each read of the script.
pub fn steps_before_read(scenario: &Scenario) -> impl Iterator<Item = &ScriptStep> {
    let precedes_read = |step: &&ScriptStep| {
        let change = step.text.strip_prefix(INSERTED_PREFIX);
        change.is_some_and(|change| change.starts_with("before.read="))
    };
    let from_first = scenario
        .script
        .iter()
        .skip_while(move |step| !precedes_read(step));
    from_first.take_while(precedes_read)
}

/// Returns the entries of the script that were not inserted, in order. The path `script.N` means
/// the entry at position N of this list.
pub fn written_entries(scenario: &Scenario) -> Vec<usize> {
    let written = scenario.script.iter().filter(|step| !is_inserted(step));
    let mut entries: Vec<usize> = written.map(|step| step.entry).collect();
    entries.dedup();
    entries
}
