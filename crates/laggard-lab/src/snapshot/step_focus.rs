//! The key, client and replica that the screen shows with a step of the script.

use laggard_run::script::{is_prompt, simple_conditions, submitted};
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, Condition},
    data::Value,
    scenario::{PresetChange, Scenario, ScriptStep, StepAction},
};

/// Shown once, when the step begins. After that, people may look elsewhere.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StepFocus {
    /// The step, from 0.
    pub step: usize,
    /// `None`: the key that is shown already.
    pub key: Option<KeyId>,
    /// The client that asks, and the replica that it asks.
    pub endpoints: Option<(ClientId, NodeId)>,
    /// The screen shows a run with this change beside the present one.
    pub comparison: Option<PresetChange>,
    /// The step is about a consistency model, so the screen shows the operations of all clients.
    pub shows_history: bool,
}

impl StepFocus {
    /// The focus of a step:
    ///
    /// - a read or a write: its key, client and replica;
    /// - a question: those of the next read or write, because the question is about it, or of the last one if a `judge` step follows;
    /// - a sentence: the key of the last read or write, or of the next at the beginning of the script.
    ///
    /// Other steps change nothing. A key in the claim of a step, or in the condition that it waits for, has priority. A
    /// sentence or question after a comparison shows that comparison.
    pub fn of(scenario: &Scenario, step: usize) -> Self {
        let script = &scenario.script;
        let Some(this) = script.get(step) else {
            return Self::default();
        };
        let before = || {
            script[..step]
                .iter()
                .rev()
                .find_map(|other| request(scenario, other))
        };
        let after = || {
            script[step..]
                .iter()
                .find_map(|other| request(scenario, other))
        };
        let mut awaited = None;
        let mut comparison = None;
        let (key, endpoints) = match &this.action {
            StepAction::Do(_) | StepAction::Request { .. } => request(scenario, this).unzip(),
            StepAction::Predict { .. } if judges(script.get(step + 1)).is_some() => {
                before().unzip()
            }
            StepAction::Predict { .. } => after().or_else(before).unzip(),
            StepAction::Say(_) => (before().or_else(after).map(|(key, _)| key), None),
            StepAction::Until(condition, _) => {
                awaited = Some(condition);
                (None, None)
            }
            StepAction::Pause(_) | StepAction::Judge { .. } | StepAction::Compare(_) => {
                (None, None)
            }
        };
        if is_prompt(this) {
            let mut since_prompt = script[..step]
                .iter()
                .rev()
                .take_while(|step| !is_prompt(step));
            comparison = since_prompt.find_map(|step| match &step.action {
                StepAction::Compare(change) => Some(change.clone()),
                _ => None,
            });
        }
        let key_of = |condition: &Condition| match condition {
            Condition::Replica { key, .. } => Some(*key),
            _ => None,
        };
        let named = this
            .claim
            .iter()
            .chain(awaited)
            .flat_map(simple_conditions)
            .find_map(key_of);
        let shows_history = is_about_history(script, step);
        Self {
            step,
            key: named.or(key),
            endpoints,
            comparison,
            shows_history,
        }
    }
}

/// The conditions of a `judge` step.
fn judges(step: Option<&ScriptStep>) -> Option<impl Iterator<Item = &Condition>> {
    let StepAction::Judge { choices, .. } = &step?.action else {
        return None;
    };
    Some(choices.iter().map(|(_, condition)| condition))
}

/// True for a `judge` step that names a consistency model, for its question before it and for the sentence after it.
fn is_about_history(script: &[ScriptStep], step: usize) -> bool {
    let judge = match script[step].action {
        StepAction::Predict { .. } => step + 1,
        StepAction::Say(_) => step.saturating_sub(1),
        _ => step,
    };
    judges(script.get(judge))
        .is_some_and(|mut all| all.any(|condition| matches!(condition, Condition::History(_))))
}

/// The key of a step's read or write, its client, and the replica that is asked.
fn request(scenario: &Scenario, step: &ScriptStep) -> Option<(KeyId, (ClientId, NodeId))> {
    let operation = submitted(step)?;
    let home = scenario.client(operation.client).map(|client| client.node);
    Some((operation.key, (operation.client, operation.node.or(home)?)))
}

/// The step that answers the question before the step `after`: its index, its operation and the values that it expects.
/// It is the first operation with an expected answer, else one that follows the question at once.
pub(crate) fn answering_step(
    script: &[ScriptStep],
    after: usize,
) -> Option<(usize, &ClientOperation, Option<&[Value]>)> {
    let steps = script.iter().enumerate().skip(after);
    let steps = steps.take_while(|(_, step)| !matches!(step.action, StepAction::Predict { .. }));
    let mut requests = steps.filter_map(|(index, step)| match &step.action {
        StepAction::Request { returns, .. } => Some((index, submitted(step)?, returns.as_deref())),
        _ => None,
    });
    let expecting = requests.clone().find(|(.., returns)| returns.is_some());
    expecting.or_else(|| requests.find(|(index, ..)| *index == after))
}
