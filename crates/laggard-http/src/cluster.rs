//! Endpoints for the cluster itself: `GET /state`, `POST /wait`, and a POST for each fault and
//! setting. Request bodies use the syntax of presets.

use std::{collections::BTreeMap, sync::Arc};

use axum::{
    extract::rejection::StringRejection,
    http::{StatusCode, Uri},
    response::{IntoResponse, Response},
};
use laggard_export::value_json;
use laggard_preset::WithChanges as _;
use laggard_run::{CommandSource, check::PropertyVerdict};
use laggard_session::ClockMode;
use laggard_sim::{
    ClientId, ClusterView, NodeId, NodeStatus, ReplicaView, SimDuration,
    action::{Command, HealTarget, Membership},
    net::{ClientCut, ClientMessage, Partition, PartitionShape},
    scenario::{ScriptStep, StepAction, StepTiming},
};
use laggard_view::{ClockState, Snapshot};
use serde::Serialize;
use serde_json::Value as Json;

use crate::{
    problem::{HttpError, HttpResult},
    resource::body_error,
    service::ServiceState,
};

const MAX_MESSAGES: usize = 100;

/// The cluster at one moment.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub(crate) struct ClusterSummary<'a> {
    clients: Vec<&'a str>,
    clock: &'static str,
    /// The messages that `/drop_request` and `/drop_answer` have yet to drop, by client.
    drops: BTreeMap<&'a str, DropSummary>,
    /// Up to 100 of the messages that are in flight between replicas.
    messages: Vec<MessageSummary<'a>>,
    /// The partitions and cut links, oldest first.
    partitions: Vec<PartitionSummary<'a>>,
    replicas: Vec<ReplicaSummary<'a>>,
    /// The sides of the partition, from left to right on the screen. A cut link makes no sides.
    sides: Vec<Vec<&'a str>>,
    /// The time of the simulation, in seconds.
    time_s: f64,
    /// Verdicts on the newest operations; `/history` has all operations.
    verdicts: Vec<VerdictSummary>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct VerdictSummary {
    judged: String,
    /// The observation on which the verdict is based.
    says: String,
    /// `holds`, `violated` or `unknown`.
    verdict: &'static str,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct ReplicaSummary<'a> {
    /// The values of each key. There are several if versions conflict, and `null` stands for a
    /// deletion.
    holds: BTreeMap<&'a str, Vec<Json>>,
    /// `joining`, `leaving` or `left`. It is absent for a full member.
    #[serde(skip_serializing_if = "Option::is_none")]
    membership: Option<&'static str>,
    name: &'a str,
    /// `up` if the replica handles messages.
    status: &'static str,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct MessageSummary<'a> {
    /// The number that `/message` takes.
    number: u32,
    from: &'a str,
    to: &'a str,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct DropSummary {
    requests: u8,
    answers: u8,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
struct PartitionSummary<'a> {
    /// The name that `/heal` takes.
    name: String,
    cut: CutSummary<'a>,
}

/// What a partition separates. Each name is that of a replica or a client.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
enum CutSummary<'a> {
    /// No message passes between these groups. The other replicas form one more group.
    Groups(Vec<Vec<&'a str>>),
    /// These reach no other replica.
    Isolate(Vec<&'a str>),
    /// No message passes between these two.
    Between([&'a str; 2]),
    /// No message passes from the first to the second.
    OneWay([&'a str; 2]),
}

pub(crate) async fn state(service: ServiceState) -> Response {
    let snapshot = service.handle.fresh_snapshot().await;
    axum::Json(summarize(&snapshot)).into_response()
}

fn summarize(snapshot: &Snapshot) -> ClusterSummary<'_> {
    let view = &snapshot.view;
    let verdict = |property: &PropertyVerdict| VerdictSummary {
        judged: property.subject.name(&view.keys),
        says: property.says.clone(),
        verdict: property.verdict.name_and_evidence().0,
    };
    let name = |node: &NodeId| &*view.replicas[node.index()].name;
    let replicas = view
        .replicas
        .iter()
        .map(|replica| summarize_replica(replica, &view.keys));
    let mut drops = BTreeMap::new();
    for (_, client) in view.active_clients() {
        let requests = client.requests_to_drop;
        let answers = client.answers_to_drop;
        if requests > 0 || answers > 0 {
            drops.insert(&*client.name, DropSummary { requests, answers });
        }
    }
    let partitions = view.partitions.iter().map(|partition| PartitionSummary {
        name: partition_name(partition),
        cut: summarize_cut(&partition.shape, view),
    });
    let messages = view.messages.iter().map(|message| MessageSummary {
        number: message.id.0,
        from: name(&message.from),
        to: name(&message.to),
    });
    ClusterSummary {
        drops,
        messages: messages.take(MAX_MESSAGES).collect(),
        partitions: partitions.collect(),
        clients: view
            .active_clients()
            .map(|(_, client)| &*client.name)
            .collect(),
        clock: if snapshot.clock.state == ClockState::Running {
            "running"
        } else {
            "stopped"
        },
        replicas: replicas.collect(),
        sides: snapshot
            .sides()
            .iter()
            .map(|side| side.iter().map(name).collect())
            .collect(),
        time_s: SimDuration(view.position.time.as_nanos()).as_secs_f64(),
        verdicts: snapshot.findings.verdicts.iter().map(verdict).collect(),
    }
}

/// Returns the name of a partition, or else its number as a preset writes it.
fn partition_name(partition: &Partition) -> String {
    match &partition.name {
        Some(name) => name.to_string(),
        None => format!("#{}", partition.id.0),
    }
}

fn summarize_cut<'a>(shape: &PartitionShape, view: &'a ClusterView) -> CutSummary<'a> {
    let replica = |node: &NodeId| &*view.replicas[node.index()].name;
    let client = |client: &ClientId| &*view.clients[client.index()].name;
    let group = |nodes: &[NodeId], clients: &[ClientId]| {
        nodes
            .iter()
            .map(replica)
            .chain(clients.iter().map(client))
            .collect()
    };
    match shape {
        PartitionShape::Groups(groups) => {
            CutSummary::Groups(groups.iter().map(|nodes| group(nodes, &[])).collect())
        }
        PartitionShape::GroupsWithClients { groups, clients } => {
            let sides = groups.iter().zip(clients);
            CutSummary::Groups(
                sides
                    .map(|(nodes, clients)| group(nodes, clients))
                    .collect(),
            )
        }
        PartitionShape::Isolate(node) => CutSummary::Isolate(vec![replica(node)]),
        PartitionShape::Link(one, other) => CutSummary::Between([one, other].map(replica)),
        PartitionShape::OneWay { from, to } => CutSummary::OneWay([from, to].map(replica)),
        PartitionShape::Clients(ClientCut::Isolate(clients)) => {
            CutSummary::Isolate(group(&[], clients))
        }
        PartitionShape::Clients(ClientCut::Link {
            client: id,
            node,
            only,
        }) => match only {
            None => CutSummary::Between([client(id), replica(node)]),
            Some(ClientMessage::Request) => CutSummary::OneWay([client(id), replica(node)]),
            Some(ClientMessage::Answer) => CutSummary::OneWay([replica(node), client(id)]),
        },
    }
}

fn summarize_replica<'a>(replica: &'a ReplicaView, keys: &'a [Arc<str>]) -> ReplicaSummary<'a> {
    // A removed Redis replica owns no keys, but goes on serving all of them.
    let is_on_its_own = replica.membership == Membership::Left && replica.status == NodeStatus::Up;
    let mut holds = BTreeMap::new();
    for ((key, held), owns) in keys.iter().zip(&replica.held).zip(&replica.owns) {
        if *owns || is_on_its_own {
            let values = held
                .versions()
                .iter()
                .map(|version| value_json(&version.value));
            holds.insert(&**key, values.collect());
        }
    }
    ReplicaSummary {
        holds,
        membership: (replica.membership != Membership::Member).then(|| replica.membership.name()),
        name: &replica.name,
        status: replica.status.name(),
    }
}

/// Performs one script step. The path is the name of the step, and the body is its argument.
pub(crate) async fn apply_step(service: ServiceState, uri: Uri, body: TextBody) -> HttpResult {
    let step_name = uri.path().trim_start_matches('/');
    let body = body.map_err(|error| body_error(error.status()))?;
    // Normalize JSON, because it has escapes that the YAML parser of presets does not accept.
    let json = serde_json::from_str::<Json>(&body).ok();
    let name = json.as_ref().and_then(Json::as_str).unwrap_or(body.trim());
    let body = json
        .as_ref()
        .map_or_else(|| body.trim().to_owned(), Json::to_string);

    let snapshot = service.handle.fresh_snapshot().await;
    let view = &snapshot.view;
    // Partitions and clients that appeared during the run are looked up here. The preset does not
    // know them, and a name with `@` is not a plain YAML scalar.
    let partition = view
        .partitions
        .iter()
        .find(|partition| partition_name(partition) == name);
    let client = view
        .active_clients()
        .find(|(_, client)| *client.name == *name);
    let commands = match (step_name, partition, client) {
        ("heal", Some(partition), _) => vec![Command::Heal(HealTarget::One(partition.id))],
        ("leave", _, Some((client, _))) => vec![Command::Leave(client)],
        (_, _, Some(_)) => parse_step(&snapshot, step_name, &Json::from(name).to_string())?,
        _ => parse_step(&snapshot, step_name, &body)?,
    };

    service
        .handle
        .command(commands, CommandSource::Key("POST".into()))
        .await?;
    if step_name == "leave" {
        service.class.end_session(name);
    }
    Ok("OK\n".into_response())
}

/// Advances the clock of `laggard serve --when-asked`. The body is a duration as presets write it: `5s`.
pub(crate) async fn wait(service: ServiceState, body: TextBody) -> HttpResult {
    let body = body.map_err(|error| body_error(error.status()))?;
    let span = serde_yaml::from_str::<SimDuration>(body.trim())
        .ok()
        .filter(|span| *span <= MAX_WAIT);
    let advice = format!("Send a number with its unit, at most {MAX_WAIT}: 500ms, 5s, 2min.");
    let span = span.ok_or_else(|| HttpError::bad_request("That is not a duration.", advice))?;

    if service.clock_mode == ClockMode::WallClock {
        let advice = "Wait, or serve the cluster with --when-asked.";
        return Err(HttpError::new(
            StatusCode::CONFLICT,
            "This cluster's clock runs by itself.",
            advice,
        ));
    }
    service.handle.clone().wait(span).await?;
    Ok("OK\n".into_response())
}

/// The longest duration for `POST /wait`. It is limited because other requests wait meanwhile.
const MAX_WAIT: SimDuration = SimDuration::secs(3_600);

/// The body of a request, or the reason why it could not be read as text.
type TextBody = Result<String, StringRejection>;

/// Returns the script steps that make clients join and leave as they did in the run so far.
fn joins_and_leaves(snapshot: &Snapshot) -> Vec<String> {
    let mut steps = Vec::new();
    for (index, client) in snapshot.view.clients.iter().enumerate() {
        let name = Json::from(&*client.name);
        if index >= snapshot.scenario.clients.len() {
            steps.push(format!("{{join: {{name: {name}}}}}, "));
        }
        if client.has_left {
            steps.push(format!("{{leave: {name}}}, "));
        }
    }
    steps
}

/// Returns the script steps that add the replicas which have joined the run, so that a later step
/// can name them. Further steps remove those that have left, so that their tokens are free.
fn replica_changes(snapshot: &Snapshot) -> Vec<String> {
    let added = snapshot
        .view
        .replicas
        .iter()
        .skip(snapshot.scenario.replicas.len());
    let step = |replica: &ReplicaView| {
        let name = Json::from(&*replica.name);
        match replica.zone.as_deref().map(Json::from) {
            Some(zone) => format!("{{add_replica: {{name: {name}, zone: {zone}}}}}, "),
            None => format!("{{add_replica: {name}}}, "),
        }
    };
    let replicas = snapshot.view.replicas.iter();
    let removals = replicas
        .filter(|replica| replica.membership == Membership::Left)
        .map(|replica| format!("{{remove_replica: {}}}, ", Json::from(&*replica.name)));
    added.map(step).chain(removals).collect()
}

/// Reads the step `step_name: body` as part of the running preset. A `set` may give several commands.
fn parse_step(snapshot: &Snapshot, step_name: &str, body: &str) -> HttpResult<Vec<Command>> {
    // The script first repeats all joins and leaves, so that each client gets the same id as in the
    // run. If no preset could have these clients, steps about replicas must still work.
    let replicas = replica_changes(snapshot);
    let members = [replicas.clone(), joins_and_leaves(snapshot)].concat();
    parse_step_after(&members, snapshot, step_name, body)
        .or_else(|error| parse_step_after(&replicas, snapshot, step_name, body).or(Err(error)))
}

fn parse_step_after(
    before: &[String],
    snapshot: &Snapshot,
    step_name: &str,
    body: &str,
) -> HttpResult<Vec<Command>> {
    let scenario = &snapshot.scenario;
    let script = format!("script=[{}{{{step_name}: {body}}}]", before.concat());
    let settings = [script, "expect=[]".into()];
    let changed = scenario
        .with_changes(&settings)
        .map_err(|error| invalid_step(step_name, &error.reason()))?;

    let is_alone = step_name == "set" || changed.script.len() == before.len() + 1;
    let command = |step: ScriptStep| match (step.action, step.timing, step.claim) {
        (StepAction::Do(command), StepTiming::Next, None) if is_alone => Ok(command),
        _ => Err(invalid_step(
            step_name,
            "it contains something else as well",
        )),
    };
    changed
        .script
        .into_iter()
        .skip(before.len())
        .map(command)
        .collect()
}

/// Returns the error for a step that is not valid, with an example of a valid one.
fn invalid_step(step_name: &str, why: &str) -> HttpError {
    let example = match step_name {
        "partition" => "[[oslo], [lima, tokyo]], or {between: [oslo, lima]}",
        "add_replica" => "a new name, or {name: rome, bootstrap: false}",
        "heal" | "repair" | "cleanup" => "all, or a name",
        "skew" => "{replica: oslo, by: 5s}",
        "leave" | "drop_request" | "drop_answer" => "the name of a client that /state lists",
        "isolate" => "the name of a replica, or of a client that /state lists",
        "message" => "{number: 0, do: drop}, with a number that /state lists",
        "cache" => "{do: drop, message: invalidation}",
        "set" => "{latency: 100ms, loss: 1%}",
        _ => "the name of a replica",
    };
    let advice = format!("Send what a preset would have after the colon: {example}.");
    HttpError::bad_request(format!("That is not a valid {step_name}: {why}."), advice)
}
