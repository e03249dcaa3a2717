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
    pub endpoints: Option<Endpoints>,
    /// A change of the preset whose run is shown beside the main run.
    pub comparison: Option<PresetChange>,
    /// The drawing that this step or an earlier one has asked for. A step about a consistency model
    /// shows the operations, unless it asks for another drawing itself.
    pub drawing: Drawing,
}

/// The two ends of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Endpoints {
    /// The client that asks.
    pub client: ClientId,
    /// The replica that it contacts.
    pub node: NodeId,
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
        let Some(current) = script.get(step) else {
            return Self::default();
        };
        let request = focused_request(scenario, step);
        let is_sentence = matches!(current.action, StepAction::Say(_));
        let endpoints = if is_sentence { None } else { request };
        let drawing = if is_about_history(script, step) {
            current.show.or(Some(Drawing::Operations))
        } else {
            script[..=step].iter().rev().find_map(|step| step.show)
        };
        Self {
            step,
            key: asked_key(script, step)
                .or_else(|| named_key(current))
                .or(request.map(|request| request.key)),
            endpoints: endpoints.map(|request| Endpoints {
                client: request.client,
                node: request.node,
            }),
            comparison: comparison_at(script, step),
            drawing: drawing.unwrap_or_default(),
        }
    }
}

/// Returns the operation that a step performs, asks about or describes.
fn focused_request(scenario: &Scenario, step: usize) -> Option<Request> {
    let script = &scenario.script;
    let request = |step| Request::of(scenario, step);
    let before = || script[..step].iter().rev().find_map(request);
    let after = || script[step..].iter().find_map(request);
    match &script[step].action {
        StepAction::Do(_) | StepAction::Request { .. } => request(&script[step]),
        StepAction::Predict { .. } if judged_conditions(script.get(step + 1)).is_some() => before(),
        StepAction::Predict { .. } => after().or_else(before),
        StepAction::Say(_) => before().or_else(after),
        StepAction::Until(..)
        | StepAction::Pause(_)
        | StepAction::Judge { .. }
        | StepAction::Compare(_) => None,
    }
}

/// Returns the first key that the claim or the awaited condition of a step names.
fn named_key(step: &ScriptStep) -> Option<KeyId> {
    let awaited = match &step.action {
        StepAction::Until(condition, _) => Some(condition),
        _ => None,
    };
    let mut conditions = step.claim.iter().chain(awaited).flat_map(simple_conditions);
    conditions.find_map(|condition| match condition {
        Condition::Replica { key, .. } | Condition::Cached { key, .. } => Some(*key),
        _ => None,
    })
}

/// Returns the change of a `compare` step, if `step` is the first prompt after it.
fn comparison_at(script: &[ScriptStep], step: usize) -> Option<PresetChange> {
    if !is_prompt(&script[step]) {
        return None;
    }
    let earlier = script[..step].iter().rev();
    earlier
        .take_while(|step| !is_prompt(step))
        .find_map(|step| match &step.action {
            StepAction::Compare(change) => Some(change.clone()),
            _ => None,
        })
}

/// Returns the key of the operation that answers a question, if `step` is that question or the first
/// prompt after its answer.
fn asked_key(script: &[ScriptStep], step: usize) -> Option<KeyId> {
    let question = script[..=step]
        .iter()
        .rposition(|other| matches!(other.action, StepAction::Predict { .. }))?;
    let answer = answering_step(script, question + 1)?;
    let explanation = (answer.index..script.len()).find(|index| is_prompt(&script[*index]));
    let is_about_question = step == question || Some(step) == explanation;
    (is_about_question && answer.expected.is_some()).then_some(answer.operation.key)
}

/// Returns the conditions of a `judge` step, or `None` for any other step.
fn judged_conditions(step: Option<&ScriptStep>) -> Option<impl Iterator<Item = &Condition>> {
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
    judged_conditions(script.get(judge))
        .is_some_and(|mut all| all.any(|condition| matches!(condition, Condition::History { .. })))
}

/// The key of a step's operation, its client, and the replica that it contacts.
#[derive(Clone, Copy)]
struct Request {
    key: KeyId,
    client: ClientId,
    node: NodeId,
}

impl Request {
    fn of(scenario: &Scenario, step: &ScriptStep) -> Option<Self> {
        let operation = submitted(step)?;
        let home = scenario.client(operation.client).map(|client| client.node);
        Some(Self {
            key: operation.key,
            client: operation.client,
            node: operation.node.or(home)?,
        })
    }
}

/// The step of a script that answers a question.
#[derive(Clone, Copy)]
pub(crate) struct AnsweringStep<'a> {
    pub(crate) index: usize,
    pub(crate) operation: &'a ClientOperation,
    /// The values that the script expects the operation to return.
    pub(crate) expected: Option<&'a [Value]>,
}

/// Finds the step that answers the question before step `after`. It is the first operation with an
/// expected answer, or else the operation that directly follows the question.
pub(crate) fn answering_step(script: &[ScriptStep], after: usize) -> Option<AnsweringStep<'_>> {
    let steps = script.iter().enumerate().skip(after);
    let steps = steps.take_while(|(_, step)| !matches!(step.action, StepAction::Predict { .. }));
    let mut requests = steps.filter_map(|(index, step)| match &step.action {
        StepAction::Request { returns, .. } => Some(AnsweringStep {
            index,
            operation: submitted(step)?,
            expected: returns.as_deref(),
        }),
        _ => None,
    });
    let expecting = requests.clone().find(|request| request.expected.is_some());
    expecting.or_else(|| requests.find(|request| request.index == after))
}
