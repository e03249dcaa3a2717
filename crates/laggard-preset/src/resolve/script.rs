//! `script`: checks the order of the steps and that each name exists.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    PartitionId, RunPosition, SimDuration, SimTime,
    action::{Command, HealTarget, WorkloadSwitch},
    data::Value,
    scenario::{
        PredictionChoice, PresetChange, ReplicaSpec, ScriptStep, StepAction, StepTiming,
        limits::{MAX_SPAN, MAX_STEPS},
    },
};

use super::{LineMode, PresetResolver};
use crate::{
    document::{DocumentPath, PathRef},
    file::{
        CompareStep, ConditionConfig, ExpectedValues, PartitionStep, PauseDuration, SkewStep,
        StepConfig,
    },
    problem::{quoted, suggestion},
};

/// A pause without a length.
const PAUSE: SimDuration = SimDuration::secs(1);

/// The effects of earlier steps that later steps depend on.
#[derive(Default)]
pub(super) struct ScriptState {
    /// The choices of the latest `predict`, by letter.
    choices: Option<BTreeMap<char, Vec<Value>>>,
    /// The latest `at` and its place.
    last_at: Option<(SimTime, DocumentPath)>,
    /// By label: the index of the step in the resolved script, and the place of the label.
    labels: BTreeMap<String, (usize, DocumentPath)>,
    /// The offset of each replica's clock by now, in nanoseconds.
    skews: Vec<i64>,
    /// The latest `workload` step.
    workload: Option<WorkloadSwitch>,
}

impl PresetResolver<'_> {
    pub(super) fn script(
        &mut self,
        steps: &[StepConfig],
        replicas: &[ReplicaSpec],
        at: PathRef,
    ) -> Vec<ScriptStep> {
        self.collect_partition_names(steps);
        let skews = replicas.iter().map(|replica| replica.skew).collect();
        let mut state = ScriptState {
            skews,
            ..ScriptState::default()
        };
        let mut script: Vec<ScriptStep> = Vec::with_capacity(steps.len());
        for (index, step) in self.up_to(steps, MAX_STEPS, "steps", at) {
            let at = at.index(index);
            self.check_text(
                step.note.as_deref().unwrap_or_default(),
                &at.key("note"),
                LineMode::Many,
            );
            let mut timing = self.timing(step, &mut state, &at);
            let mut actions = self.actions(step, &mut state, &at);
            let Some(last) = actions.pop() else { continue };
            let claim = step
                .claim
                .as_ref()
                .map(|claim| self.condition(claim, &at.key("claim")));
            let (line, text) = self.source_line(&at.path());
            for action in actions {
                let timing = std::mem::replace(&mut timing, StepTiming::Next);
                let text = text.clone();
                script.push(ScriptStep {
                    timing,
                    action,
                    claim: None,
                    note: None,
                    line,
                    text,
                });
            }
            let note = step.note.as_deref().map(|note| note.trim_end().into());
            script.push(ScriptStep {
                timing,
                action: last,
                claim,
                note,
                line,
                text,
            });
            if let Some(label) = &step.label {
                self.add_label(label, script.len() - 1, &mut state, &at.key("label"));
            }
        }
        script
    }

    /// Collects the names of all partitions first, since a `heal` may stand in front of the step that names one.
    fn collect_partition_names(&mut self, steps: &[StepConfig]) {
        for step in steps.iter().take(MAX_STEPS) {
            let described = match &step.partition {
                Some(PartitionStep::Described(separation)) => Some(separation),
                _ => step.cut.as_ref(),
            };
            let name = described
                .and_then(|separation| separation.name.as_ref())
                .or(step.isolate.as_ref());
            if let Some(name) = name {
                self.partitions.add(name);
            }
        }
    }

    fn timing(&mut self, step: &StepConfig, state: &mut ScriptState, at: PathRef) -> StepTiming {
        if let Some(time) = &step.at {
            let key = at.key("at");
            let time = SimTime::ZERO + self.span(*time, &key);
            if let Some((earlier, place)) = state
                .last_at
                .as_ref()
                .filter(|(earlier, _)| *earlier > time)
            {
                let message = format!("this step comes at {time}, after one at {earlier}");
                let help = "steps happen in the order of the file: put it before that one";
                self.add_related_error(&key, message, help, (place, "the earlier step"));
            }
            state.last_at = Some((time, key.path()));
            step.step.map_or(StepTiming::At(time), |step| {
                StepTiming::AtPosition(RunPosition { step, at: time })
            })
        } else if let Some(span) = step.after {
            let span = self.span(span, &at.key("after"));
            let Some(label) = &step.since else {
                return StepTiming::After(span);
            };
            let earlier = self.labelled_step(label, state, &at.key("since"));
            StepTiming::Since {
                step: earlier,
                label: label.as_str().into(),
                span,
            }
        } else if let Some(condition) = &step.when {
            let condition = self.condition(condition, &at.key("when"));
            StepTiming::When(condition, self.wait_limit(step, at))
        } else {
            StepTiming::Next
        }
    }

    fn add_label(&mut self, label: &str, step: usize, state: &mut ScriptState, at: PathRef) {
        self.check_name("step", label, at);
        if let Some((_, first)) = state.labels.insert(label.to_owned(), (step, at.path())) {
            let message = format!("two steps have the label {}", quoted(label));
            self.add_related_error(
                at,
                message,
                "give each step its own label",
                (&first, "the earlier step"),
            );
        }
    }

    /// The index of the earlier step with this label; 0 after an error.
    fn labelled_step(&mut self, label: &str, state: &ScriptState, at: PathRef) -> usize {
        if let Some((step, _)) = state.labels.get(label) {
            return *step;
        }
        let message = format!("no earlier step has the label {}", quoted(label));
        let usual = "write this name as `label` beside the step from which the time counts";
        let help = suggestion(label, state.labels.keys().map(String::as_str));
        self.report.add_at_value(at, message).help =
            help.or(state.labels.is_empty().then(|| usual.into()));
        0
    }

    fn wait_limit(&mut self, step: &StepConfig, at: PathRef) -> SimDuration {
        step.within.map_or(ScriptStep::DEFAULT_TIMEOUT, |within| {
            self.nonzero_span(within, "a limit", &at.key("within"))
        })
    }

    /// The action of a step; several for a `set` with several settings.
    fn actions(
        &mut self,
        step: &StepConfig,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Vec<StepAction> {
        vec![match step {
            StepConfig {
                set: Some(settings),
                ..
            } => {
                return self
                    .set(settings, &at.key("set"))
                    .into_iter()
                    .map(StepAction::Do)
                    .collect();
            }
            StepConfig {
                read: Some(read),
                answer,
                ..
            } => {
                let command = self.read(read, &at.key("read"));
                let letter = answer.as_deref();
                let returns =
                    letter.and_then(|letter| self.answer(letter, state, &at.key("answer")));
                if step.step.is_some() && answer.is_none() && step.claim.is_none() {
                    // The next step of a saved session has its own moment, perhaps before the answer.
                    StepAction::Do(command)
                } else {
                    StepAction::Request { command, returns }
                }
            }
            StepConfig {
                judge: Some(conditions),
                answer,
                ..
            } => self.judge(conditions, answer.as_deref().unwrap_or_default(), state, at),
            StepConfig {
                until: Some(condition),
                ..
            } => StepAction::Until(
                self.condition(condition, &at.key("until")),
                self.wait_limit(step, at),
            ),
            StepConfig {
                pause: Some(PauseDuration(span)),
                ..
            } => StepAction::Pause(self.span(span.unwrap_or(PAUSE), &at.key("pause"))),
            StepConfig {
                compare: Some(CompareStep { set, words }),
                ..
            } => {
                self.check_text(words, &at.key("compare").key("words"), LineMode::One);
                StepAction::Compare(PresetChange {
                    set: set.clone(),
                    description: words.clone(),
                })
            }
            StepConfig {
                say: Some(text), ..
            } => self.say("", text, &at.key("say")),
            StepConfig {
                goal: Some(text), ..
            } => self.say("Goal: ", text, &at.key("goal")),
            StepConfig {
                hint: Some(text), ..
            } => self.say("Hint: ", text, &at.key("hint")),
            StepConfig {
                predict: Some(question),
                choices,
                ..
            } => {
                self.check_text(question, &at.key("predict"), LineMode::Many);
                let choices = choices.clone().unwrap_or_default();
                let choices = self.choices(&choices, state, &at.key("choices"));
                StepAction::Predict {
                    question: question.trim_end().into(),
                    choices,
                }
            }
            step => match (self.command(step, state, at), &step.answer) {
                (Some(command), Some(letter)) => {
                    let returns = self.write_answer(letter, state, &at.key("answer"));
                    StepAction::Request { command, returns }
                }
                (Some(command), None) => StepAction::Do(command),
                // A note by itself takes no time.
                (None, _) if step.note.is_some() => StepAction::Pause(SimDuration::ZERO),
                (None, _) => return Vec::new(),
            },
        }]
    }

    fn judge(
        &mut self,
        conditions: &BTreeMap<String, ConditionConfig>,
        answer: &str,
        state: &ScriptState,
        at: PathRef,
    ) -> StepAction {
        let text = |values: Option<Vec<Value>>| {
            PredictionChoice::describe(&values.unwrap_or_default()).into()
        };
        let judge_at = at.key("judge");
        let values = self.answer(answer, state, &at.key("answer"));
        if values.is_some() && !conditions.contains_key(answer) {
            let message = format!("the right answer {} has no condition", quoted(answer));
            self.add_error(
                &judge_at,
                message,
                "give it one, such as `{b: {lost_writes: 1}}`",
            );
        }
        let mut choices = Vec::new();
        for (letter, condition) in conditions.iter().filter(|_| values.is_some()) {
            let at = judge_at.key(letter);
            choices.push((
                text(self.answer(letter, state, &at)),
                self.condition(condition, &at),
            ));
        }
        StepAction::Judge {
            choices,
            answer: text(values),
        }
    }

    fn say(&mut self, prefix: &str, text: &str, at: PathRef) -> StepAction {
        self.check_text(text, at, LineMode::Many);
        StepAction::Say(format!("{prefix}{}", text.trim_end()).into())
    }

    fn choices(
        &mut self,
        written: &BTreeMap<String, ExpectedValues>,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Vec<PredictionChoice> {
        if written.len() < 2 {
            self.add_error(
                at,
                "there is nothing to choose from",
                "give at least two choices",
            );
        }
        let mut choices = Vec::new();
        let mut outcomes = BTreeMap::new();
        for (letter, outcome) in written {
            let at = at.key(letter);
            let values = self.expected_values(outcome, &at);
            if let Some(letter) = letter
                .parse::<char>()
                .ok()
                .filter(|letter| letter.is_alphanumeric())
            {
                choices.push(PredictionChoice {
                    letter,
                    text: PredictionChoice::describe(&values).into(),
                });
                outcomes.insert(letter, values);
            } else {
                let problem = self
                    .report
                    .add_at_key(&at, format!("{} is not a letter", quoted(letter)));
                problem.help =
                    Some("a choice is called by one letter or digit, such as `a`".to_owned());
            }
        }
        let is_offered = |text: &str| choices.iter().any(|choice| *choice.text == *text);
        let special = [PredictionChoice::REFUSED, PredictionChoice::TIMEOUT]
            .into_iter()
            .find(|text| is_offered(text));
        if let Some(special) = special.filter(|_| is_offered(PredictionChoice::ERROR)) {
            let message = format!("`an error` includes `{special}`, so two choices can be right");
            self.add_error(
                at,
                message,
                "offer `refused` and `a timeout`, or `an error` alone",
            );
        }
        state.choices = Some(outcomes);
        choices
    }

    fn answer(&mut self, letter: &str, state: &ScriptState, at: PathRef) -> Option<Vec<Value>> {
        let Some(choices) = &state.choices else {
            let help = "put a `predict` step with `choices` before this one";
            self.add_error(at, "no question was asked before", help);
            return None;
        };
        let values = letter
            .parse::<char>()
            .ok()
            .and_then(|letter| choices.get(&letter))
            .cloned();
        if values.is_none() {
            let letters: Vec<String> = choices
                .keys()
                .map(|letter| quoted(&letter.to_string()))
                .collect();
            let message = format!("{} is not a choice of the latest `predict`", quoted(letter));
            self.add_error(
                at,
                message,
                format!("the choices are {}", letters.join(", ")),
            );
        }
        values
    }

    /// As [`Self::answer`], and reports a choice that only a read can have.
    fn write_answer(
        &mut self,
        letter: &str,
        state: &ScriptState,
        at: PathRef,
    ) -> Option<Vec<Value>> {
        let values = self.answer(letter, state, at)?;
        let text = PredictionChoice::describe(&values);
        if text != PredictionChoice::OK && !PredictionChoice::FAILURES.contains(&&*text) {
            let message = format!("a write cannot end with {}", quoted(&text));
            self.add_error(
                at,
                message,
                "its choices are `OK`, `refused`, `a timeout` and `an error`",
            );
        }
        Some(values)
    }

    pub(super) fn skew_clock(
        &mut self,
        skew: &SkewStep,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Command {
        let node = self.node(&skew.replica, &at.key("replica"));
        let by = self.offset(skew.by, &at.key("by"));
        let offset = &mut state.skews[node.index()];
        *offset = offset.saturating_add(by);
        if offset.unsigned_abs() > MAX_SPAN.0 {
            *offset = 0;
            let message = "the clock ends up too far off";
            self.add_error(&at.key("by"), message, "3650d either way is the furthest");
        }
        Command::Skew {
            node,
            offset: state.skews[node.index()],
        }
    }

    pub(super) fn switch_workload(
        &mut self,
        switch: WorkloadSwitch,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Command {
        let verb = match switch {
            WorkloadSwitch::Start => "start",
            WorkloadSwitch::Stop => "stop",
        };
        if !self.has_workload {
            let message = format!("there is no workload to {verb}");
            self.add_error(
                at,
                message,
                "describe it at the top of the file: `workload: {rate: 10/s}`",
            );
        } else if state.workload == Some(switch) {
            self.add_error(
                at,
                format!("the script has it {verb} twice in a row"),
                "remove one of the two",
            );
        } else if state.workload.is_none() && switch == WorkloadSwitch::Start {
            let help = "it runs from the start: `stop` it first, then let it `start` again";
            self.add_error(at, "the workload runs already", help);
        }
        state.workload = Some(switch);
        Command::Workload(switch)
    }

    pub(super) fn heal(&mut self, name: &str, at: PathRef) -> Command {
        if name == "all" {
            return Command::Heal(HealTarget::All);
        }
        if self.partitions.find(name).is_none() {
            if let Some(number) = name
                .strip_prefix('#')
                .and_then(|number| number.parse().ok())
            {
                return Command::Heal(HealTarget::One(PartitionId(number)));
            }
            let message = format!("no partition is called {}", quoted(name));
            let valid = self.partitions.iter().chain(["all"]);
            self.report.add_at_value(at, message).help = suggestion(name, valid);
        }
        Command::Heal(HealTarget::Named(Arc::from(name)))
    }
}
