//! The goal of a search: a condition as presets write it, or the name of an anomaly.

use std::sync::Arc;

use laggard_preset::{
    file::to_inline_yaml,
    problem::{nearest, quoted},
};
use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind},
    script::simple_conditions,
};
use laggard_sim::{
    ClientId, KeyId,
    action::{Condition, HistoryModel, ReadCondition, ReplicaCondition},
    data::Value,
    scenario::Scenario,
};

use super::cluster::parse;

const EXAMPLES: &str = "\
a goal is the name of an anomaly:
  'stale read', 'lost write', 'split brain', 'unavailable', 'not linearizable',
  'read your writes', 'monotonic reads', 'monotonic writes', 'writes follow reads'
or a condition, as under `expect` in a preset:
  'violated: monotonic_reads', 'stale_reads: {at_least: 2}', 'not: {history: causal}'";

const MODELS: [HistoryModel; 4] = [
    HistoryModel::Linearizable,
    HistoryModel::Sequential,
    HistoryModel::Causal,
    HistoryModel::Pram,
];

#[derive(Debug)]
pub(super) struct SearchGoal {
    /// For titles and names of files.
    pub(super) name: String,
    /// The run must have logged an anomaly of this kind.
    anomaly: Option<AnomalyKind>,
    /// The condition, and its YAML on one line. No condition says "split brain".
    condition: Option<(Condition, String)>,
}

/// The keys, clients and values that a condition names: scripts must use them to meet it.
#[derive(Debug, Default)]
pub(super) struct GoalSubjects {
    pub(super) keys: Vec<KeyId>,
    pub(super) clients: Vec<ClientId>,
    pub(super) values: Vec<Value>,
}

impl SearchGoal {
    /// Reads a goal; its names are those of `cluster`, which has no expectations.
    pub(super) fn parse(written: &str, cluster: &Scenario) -> Result<Self, String> {
        let written = written.trim();
        let refusal =
            |why: String| format!("the goal {} is refused: {why}\n{EXAMPLES}", quoted(written));
        let words = written.to_lowercase().replace(['_', '-'], " ");
        let named = named_goals();
        let (anomaly, yaml) = match named.iter().find(|(name, ..)| *name == words) {
            Some((_, anomaly, yaml)) => (*anomaly, yaml.clone()),
            None if written.contains(':') && !written.starts_with('{') => {
                (None, Some(format!("{{{written}}}")))
            }
            None if written.contains(':')
                || ["settled", "converged", "diverged"].contains(&written) =>
            {
                (None, Some(written.to_owned()))
            }
            None => {
                let near = nearest(written, named.iter().map(|(name, ..)| &**name));
                let help = near.map_or_else(String::new, |near| {
                    format!("\nhelp: did you mean `{near}`?")
                });
                return Err(refusal(format!("no anomaly has this name{help}")));
            }
        };
        let condition =
            yaml.map(|yaml| read_condition(&yaml, cluster).map(|condition| (condition, yaml)));
        let condition = condition.transpose().map_err(refusal)?;
        let name = match (anomaly, &condition) {
            (Some(kind), _) => kind.name().to_owned(),
            (
                _,
                Some((
                    Condition::Violated {
                        guarantee,
                        client: None,
                    },
                    _,
                )),
            ) => AnomalyKind::Broken(*guarantee).name().to_owned(),
            _ => written.to_owned(),
        };
        Ok(Self {
            name,
            anomaly,
            condition,
        })
    }

    pub(super) fn is_reached(&self, timeline: &Timeline) -> bool {
        self.anomaly
            .is_none_or(|kind| timeline.ledger().anomalies().of(kind).is_some())
            && self
                .condition
                .as_ref()
                .is_none_or(|(condition, _)| timeline.meets(condition))
    }

    pub(super) fn is_split_brain(&self) -> bool {
        self.anomaly == Some(AnomalyKind::SplitBrain)
    }

    /// True for a goal that a run meets when nothing goes wrong.
    pub(super) fn is_promise(&self) -> bool {
        matches!(
            self.condition,
            Some((Condition::History(_) | Condition::Upholds { .. }, _))
        )
    }

    /// A condition in YAML that holds where `reached` stands. For a split brain it names the primaries.
    pub(super) fn claim(&self, reached: &Timeline) -> Option<String> {
        if let Some((_, yaml)) = &self.condition {
            return Some(yaml.clone());
        }
        let simulation = reached.simulation();
        let names = reached.simulation().names();
        let claim = |node| format!("{{primary: {}}}", to_inline_yaml(&names.node(node)));
        let primaries: Vec<String> = simulation.primaries().map(claim).collect();
        (primaries.len() > 1).then(|| format!("{{all: [{}]}}", primaries.join(", ")))
    }

    /// The ledger's or the checker's sentence about what went wrong; `None` if the goal is about no anomaly.
    pub(super) fn evidence(&self, reached: &Timeline) -> Option<String> {
        let (kind, client) = match (
            self.anomaly,
            self.condition.as_ref().map(|(condition, _)| condition),
        ) {
            (Some(kind), _) => (kind, None),
            (_, Some(Condition::Violated { guarantee, client })) => {
                (AnomalyKind::Broken(*guarantee), *client)
            }
            (_, Some(Condition::StaleReads(_))) => (AnomalyKind::StaleRead, None),
            (_, Some(Condition::LostWrites(_))) => (AnomalyKind::LostWrite, None),
            (_, Some(Condition::Refused(_) | Condition::TimedOut(_))) => {
                (AnomalyKind::Unavailable, None)
            }
            (_, Some(Condition::Not(promise))) if matches!(**promise, Condition::History(_)) => {
                let verdict = reached.judge(promise);
                let lines: Vec<&str> = verdict
                    .name_and_evidence()
                    .1
                    .iter()
                    .map(|it| &*it.text)
                    .collect();
                return Some(lines.join("; "));
            }
            _ => return None,
        };
        let is_meant =
            |it: &&Arc<Anomaly>| it.kind == kind && (client.is_none() || it.client == client);
        reached
            .ledger()
            .anomalies()
            .iter()
            .rev()
            .find(is_meant)
            .map(|anomaly| anomaly.told())
    }

    pub(super) fn subjects(&self) -> GoalSubjects {
        let mut subjects = GoalSubjects::default();
        let simple = self
            .condition
            .iter()
            .flat_map(|(condition, _)| simple_conditions(condition));
        simple.for_each(|condition| subjects.add(condition));
        subjects
    }
}

impl GoalSubjects {
    fn add(&mut self, condition: &Condition) {
        match condition {
            Condition::Replica { key, expected, .. } => {
                self.keys.push(*key);
                match expected {
                    ReplicaCondition::Holds(value) | ReplicaCondition::Lacks(value) => {
                        self.values.push(value.clone());
                    }
                    ReplicaCondition::Siblings(values) => self.values.extend_from_slice(values),
                    ReplicaCondition::SiblingCount(_) => {}
                }
            }
            Condition::LastRead(ReadCondition::Returns(values)) => {
                self.values.extend_from_slice(values);
            }
            Condition::LastOperation { client, .. }
            | Condition::Upholds { client, .. }
            | Condition::Violated { client, .. } => self.clients.extend(*client),
            _ => {}
        }
    }
}

/// Each name with its anomaly and its condition in YAML.
fn named_goals() -> Vec<(String, Option<AnomalyKind>, Option<String>)> {
    let mut goals = Vec::new();
    for kind in AnomalyKind::ALL {
        let (other_names, yaml): (&[&str], _) = match kind {
            AnomalyKind::StaleRead => (
                &["stale reads"],
                Some("{stale_reads: {at_least: 1}}".to_owned()),
            ),
            AnomalyKind::Broken(guarantee) => {
                let yaml = Some(format!("{{violated: {}}}", guarantee.name()));
                goals.push((guarantee.name().replace('_', " "), Some(kind), yaml.clone()));
                (&[], yaml)
            }
            AnomalyKind::LostWrite => (
                &["lost write", "lost writes"],
                Some("{lost_writes: {at_least: 1}}".to_owned()),
            ),
            AnomalyKind::SplitBrain => (&[], None),
            AnomalyKind::Unavailable => (
                &[],
                Some("{any: [{refused: {at_least: 1}}, {timed_out: {at_least: 1}}]}".to_owned()),
            ),
        };
        for name in [kind.name()].iter().chain(other_names) {
            goals.push(((*name).to_owned(), Some(kind), yaml.clone()));
        }
    }
    for model in MODELS.map(|model| to_inline_yaml(&model)) {
        goals.push((
            format!("not {model}"),
            None,
            Some(format!("{{not: {{history: {model}}}}}")),
        ));
    }
    goals
}

fn read_condition(yaml: &str, cluster: &Scenario) -> Result<Condition, String> {
    if yaml.contains(char::is_control) {
        return Err("it must stay on one line".into());
    }
    let scenario = parse(&format!("{}expect:\n  - {yaml}\n", cluster.text))?;
    scenario
        .expect
        .first()
        .map(|it| it.condition.clone())
        .ok_or_else(|| "it is no condition".into())
}
