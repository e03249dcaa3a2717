//! Resolves the `script`. It checks the order of the steps and the names that they refer to.

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    PartitionId, RunPosition, SimDuration, SimTime,
    action::{Command, HealTarget, TrafficLevel, WorkloadSwitch},
    data::Value,
    scenario::{
        PresetChange, ReplicaSpec, ScriptStep, StepAction, StepTiming,
        limits::{MAX_SPAN, MAX_STEPS},
    },
};

use super::{LineMode, PresetResolver, traffic::Population};
use crate::{
    document::{DocumentPath, PathRef},
    file::{CompareStep, PartitionStep, PauseDuration, ReadStep, SkewStep, StepConfig},
    problem::{quoted, suggestion},
};

/// The sentence of a `hint` step begins with these words.
pub const HINT_PREFIX: &str = "Hint: ";
/// The length of a pause whose step gives no length.
const DEFAULT_PAUSE: SimDuration = SimDuration::secs(1);

/// The effects of earlier steps that later steps depend on.
#[derive(Default)]
pub(super) struct ScriptState {
    /// The choices of the latest `predict`, by letter.
    pub(super) choices: Option<BTreeMap<char, Vec<Value>>>,
    /// The latest step that has an `at`.
    last_timed: Option<TimedStep>,
    /// The steps that have a label, by that label.
    labels: BTreeMap<String, LabelledStep>,
    /// The offset of each replica's clock at this step, in nanoseconds.
    skews: Vec<i64>,
    /// The latest `workload` step.
    workload: Option<WorkloadSwitch>,
    /// True while traffic runs in place of the workload.
    has_traffic: bool,
    population: Population,
}

struct TimedStep {
    time: SimTime,
    /// The path of the step's `at` setting.
    path: DocumentPath,
}

struct LabelledStep {
    /// The index of the step in the resolved script.
    index: usize,
    /// The path of the step's `label` setting.
    path: DocumentPath,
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
            population: Population::new(&self.declared_clients, steps),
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
            for action in &actions {
                if let StepAction::Do(command) = action {
                    state.population.observe(command);
                }
            }
            let Some(last) = actions.pop() else { continue };
            let claim = step
                .claim
                .as_ref()
                .map(|claim| self.condition(claim, &at.key("claim")));
            let mut after_answer_to = Vec::new();
            for (place, name) in step.after_answer_to.iter().flatten().enumerate() {
                after_answer_to.push(self.client(name, &at.key("after_answer_to").index(place)));
            }
            let path = at.path();
            let line = self.report.document.line(&path);
            let text = self.first_source_line(&path);

            let heading = step.act.as_deref();
            self.check_text(heading.unwrap_or_default(), &at.key("act"), LineMode::One);
            let mut act = heading.map(Into::into);

            // If a step has several actions, the first gets the timing and the last gets the claim.
            for action in actions {
                let timing = std::mem::replace(&mut timing, StepTiming::Next);
                let text = text.clone();
                script.push(ScriptStep {
                    timing,
                    after_answer_to: std::mem::take(&mut after_answer_to),
                    entry: index,
                    action,
                    claim: None,
                    note: None,
                    show: None,
                    act: act.take(),
                    phones: None,
                    line,
                    text,
                });
            }
            let note = step.note.as_deref().map(|note| note.trim_end().into());
            script.push(ScriptStep {
                timing,
                after_answer_to,
                entry: index,
                action: last,
                claim,
                note,
                show: step.show,
                act,
                phones: step.phones,
                line,
                text,
            });
            if let Some(label) = &step.label {
                self.add_label(label, script.len() - 1, &mut state, &at.key("label"));
            }
        }
        script
    }

    /// Declares the names of all partitions in advance, because a `heal` may come before the step
    /// that names its partition.
    fn collect_partition_names(&mut self, steps: &[StepConfig]) {
        for step in steps.iter().take(MAX_STEPS) {
            let described = match &step.partition {
                Some(PartitionStep::Described(partition)) => Some(partition),
                _ => None,
            };
            let name = described
                .and_then(|partition| partition.name.as_ref())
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
            if let Some(previous) = &state.last_timed
                && previous.time > time
            {
                let earlier = previous.time;
                let message = format!("this step comes at {time}, after one at {earlier}");
                let help = "steps happen in the order in which they are listed, so move this step \
                     before the other one";
                self.add_related_error(&key, message, help, &previous.path, "the earlier step");
            }
            state.last_timed = Some(TimedStep {
                time,
                path: key.path(),
            });
            match step.step {
                Some(step) => StepTiming::AtPosition(RunPosition { step, time }),
                None => StepTiming::At(time),
            }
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

    fn add_label(&mut self, label: &str, index: usize, state: &mut ScriptState, at: PathRef) {
        self.check_name("step", label, at);
        let step = LabelledStep {
            index,
            path: at.path(),
        };
        if let Some(first) = state.labels.insert(label.to_owned(), step) {
            let message = format!("two steps have the label {}", quoted(label));
            self.add_related_error(
                at,
                message,
                "give each step its own label",
                &first.path,
                "the earlier step",
            );
        }
    }

    /// Returns the index of the earlier step with this label. If there is none, reports an error
    /// and returns 0.
    fn labelled_step(&mut self, label: &str, state: &ScriptState, at: PathRef) -> usize {
        if let Some(step) = state.labels.get(label) {
            return step.index;
        }
        let message = format!("no earlier step has the label {}", quoted(label));
        let help = if state.labels.is_empty() {
            let help = "add this name as the `label` of the step that the time is measured from";
            Some(help.to_owned())
        } else {
            suggestion(label, state.labels.keys().map(String::as_str))
        };
        self.report.add_at_value(at, message).help = help;
        0
    }

    fn wait_limit(&mut self, step: &StepConfig, at: PathRef) -> SimDuration {
        step.within.map_or(ScriptStep::DEFAULT_TIMEOUT, |within| {
            self.nonzero_span(within, "a limit", &at.key("within"))
        })
    }

    /// Returns the actions of a step. Only `set` and `traffic` can have more than one.
    fn actions(
        &mut self,
        step: &StepConfig,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Vec<StepAction> {
        if let Some(settings) = &step.set {
            let commands = self.set(settings, &at.key("set"));
            return commands.into_iter().map(StepAction::Do).collect();
        }
        if let Some(traffic) = &step.traffic {
            let config = traffic.to_config();
            state.workload = Some(WorkloadSwitch::Stop);
            state.has_traffic = config.level != TrafficLevel::Off;
            let at = at.key("traffic");
            let traffic = self.traffic(&config, &at);
            // A step with an exact position is one command of a saved session, which has its own
            // steps for the clients that joined.
            let commands = if state.has_traffic && config.clients.is_empty() && step.step.is_none()
            {
                let settings = config.new_clients.unwrap_or_default();
                self.with_clients(traffic, &settings, &state.population, &at)
            } else {
                vec![Command::Traffic(traffic.into())]
            };
            return commands.into_iter().map(StepAction::Do).collect();
        }

        let action = if let Some(read) = &step.read {
            self.read_action(read, step, state, at)
        } else if let Some(conditions) = &step.judge {
            let answer = step.answer.as_deref().unwrap_or_default();
            self.judge(conditions, answer, state, at)
        } else if let Some(condition) = &step.until {
            let condition = self.condition(condition, &at.key("until"));
            StepAction::Until(condition, self.wait_limit(step, at))
        } else if let Some(PauseDuration(span)) = &step.pause {
            StepAction::Pause(self.span(span.unwrap_or(DEFAULT_PAUSE), &at.key("pause")))
        } else if let Some(CompareStep { set, words }) = &step.compare {
            self.check_text(words, &at.key("compare").key("words"), LineMode::One);
            StepAction::Compare(PresetChange {
                set: set.clone(),
                description: words.clone(),
            })
        } else if let Some(text) = &step.say {
            self.say("", text, &at.key("say"))
        } else if let Some(text) = &step.goal {
            self.say("Goal: ", text, &at.key("goal"))
        } else if let Some(text) = &step.hint {
            self.say(HINT_PREFIX, text, &at.key("hint"))
        } else if let Some(question) = &step.predict {
            self.check_text(question, &at.key("predict"), LineMode::Many);
            let choices = step.choices.clone().unwrap_or_default();
            StepAction::Predict {
                question: question.trim_end().into(),
                choices: self.choices(&choices, state, &at.key("choices")),
            }
        } else if let Some(command) = self.command(step, state, at) {
            match &step.answer {
                Some(letter) => {
                    let returns = self.write_answer(letter, state, &at.key("answer"));
                    StepAction::Request { command, returns }
                }
                None => StepAction::Do(command),
            }
        } else if step.note.is_some() {
            // A note by itself takes no time.
            StepAction::Pause(SimDuration::ZERO)
        } else {
            return Vec::new();
        };
        vec![action]
    }

    fn read_action(
        &mut self,
        read: &ReadStep,
        step: &StepConfig,
        state: &ScriptState,
        at: PathRef,
    ) -> StepAction {
        let command = self.read(read, &at.key("read"));
        let returns = match &step.answer {
            Some(letter) => self.answer(letter, state, &at.key("answer")),
            None => None,
        };

        // A script normally waits for the result of a read. A saved session must not, because its
        // next step has an exact position, which may come before the result.
        let is_in_background = step.step.is_some() || read.background == Some(true);
        if is_in_background && step.answer.is_none() && step.claim.is_none() {
            StepAction::Do(command)
        } else {
            StepAction::Request { command, returns }
        }
    }

    fn say(&mut self, prefix: &str, text: &str, at: PathRef) -> StepAction {
        self.check_text(text, at, LineMode::Many);
        StepAction::Say(format!("{prefix}{}", text.trim_end()).into())
    }

    pub(super) fn skew_clock(
        &mut self,
        skew: &SkewStep,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Command {
        let node = self.node(&skew.replica, &at.key("replica"));
        let by = self.offset(skew.by, &at.key("by"));
        state.skews.resize(self.replicas.list().len(), 0);
        let offset = &mut state.skews[node.index()];
        *offset = offset.saturating_add(by);
        if offset.unsigned_abs() > MAX_SPAN.0 {
            *offset = 0;
            let message = "the clock ends up too far off";
            self.add_error(
                &at.key("by"),
                message,
                "the limit is 3650d in either direction",
            );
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
        if std::mem::take(&mut state.has_traffic) && switch == WorkloadSwitch::Stop {
            return Command::Workload(switch);
        }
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
            self.add_error(at, "the workload is already running", help);
        }
        state.workload = Some(switch);
        Command::Workload(switch)
    }

    pub(super) fn heal(&mut self, name: &str, at: PathRef) -> Command {
        if self.is_word(name, "all") {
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
