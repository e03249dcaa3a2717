//! The key, client and replica that the screen shows with a step of the script.

use laggard_run::script::{is_prompt, simple_conditions, submitted};
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, Condition},
    data::Value,
    scenario::{Drawing, PresetChange, Scenario, ScriptStep, StepAction},
};

/// What the screen focuses on when a step of the script begins. Afterwards the user may change the
/// focus.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StepFocus {
    /// The index of the step.
    pub step: usize,
    /// The key to show, or `None` to keep the current one.
    pub key: Option<KeyId>,
    /// The client of the step's operation, and the replica that it contacts.
    pub endpoints: Option<(ClientId, NodeId)>,
    /// A change of the preset whose run is shown beside the main run.
    pub comparison: Option<PresetChange>,
    /// The drawing that this step or an earlier one has asked for. A step about a consistency model
    /// shows the operations, unless it asks for another drawing itself.
    pub drawing: Drawing,
}

impl StepFocus {
    /// Returns the focus of a step.
    ///
    /// - A read or a write focuses on its key, client and replica.
    /// - A question focuses on the next operation, or on the last one if a `judge` step follows.
    /// - A sentence focuses on the key of the last operation, or of the first if there was none.
    ///
    /// Steps other than operations, questions and sentences have no focus of their own. A key that
    /// the step's claim or awaited condition names has priority. But a question, and the sentence
    /// that explains its answer, always show the key that is asked about. The first prompt after a
    /// `compare` step shows that comparison.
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
            Condition::Replica { key, .. } | Condition::Cached { key, .. } => Some(*key),
            _ => None,
        };
        let named = this
            .claim
            .iter()
            .chain(awaited)
            .flat_map(simple_conditions)
            .find_map(key_of);
        let drawing = if is_about_history(script, step) {
            this.show.or(Some(Drawing::Operations))
        } else {
            script[..=step].iter().rev().find_map(|step| step.show)
        };
        Self {
            step,
            key: asked_key(script, step).or(named).or(key),
            endpoints,
            comparison,
            drawing: drawing.unwrap_or_default(),
        }
    }
}

/// Returns the key of the operation that answers a question, if `step` is that question or the first
/// prompt after its answer.
fn asked_key(script: &[ScriptStep], step: usize) -> Option<KeyId> {
    let question = script[..=step]
        .iter()
        .rposition(|other| matches!(other.action, StepAction::Predict { .. }))?;
    let (answer, operation, expected) = answering_step(script, question + 1)?;
    let explanation = (answer..script.len()).find(|index| is_prompt(&script[*index]));
    let is_about_question = step == question || Some(step) == explanation;
    (is_about_question && expected.is_some()).then_some(operation.key)
}

/// Returns the conditions of a `judge` step, or `None` for any other step.
fn judges(step: Option<&ScriptStep>) -> Option<impl Iterator<Item = &Condition>> {
    let StepAction::Judge { choices, .. } = &step?.action else {
        return None;
    };
    Some(choices.iter().map(|(_, condition)| condition))
}

/// Returns true for a `judge` step that names a consistency model, for the question before it and
/// for the sentence after it.
fn is_about_history(script: &[ScriptStep], step: usize) -> bool {
    let judge = match script[step].action {
        StepAction::Predict { .. } => step + 1,
        StepAction::Say(_) => step.saturating_sub(1),
        _ => step,
    };
    judges(script.get(judge))
        .is_some_and(|mut all| all.any(|condition| matches!(condition, Condition::History(_))))
}

/// Returns the key of a step's operation, with its client and the replica that it contacts.
fn request(scenario: &Scenario, step: &ScriptStep) -> Option<(KeyId, (ClientId, NodeId))> {
    let operation = submitted(step)?;
    let home = scenario.client(operation.client).map(|client| client.node);
    Some((operation.key, (operation.client, operation.node.or(home)?)))
}

/// Finds the step that answers the question before step `after`, and returns its index, its
/// operation and its expected values. The answering step is the first operation with an expected
/// answer, or else the operation that directly follows the question.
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
