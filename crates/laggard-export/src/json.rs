//! The JSON export: one object with every known detail of a run's operations and faults.
//!
//! Times are whole nanoseconds. Messages between replicas are left out, because
//! `laggard run --format json` has them. `docs/export.md` describes the format for users.

use std::collections::BTreeMap;

use laggard_run::check::CacheRace;
use laggard_run::check::run_history::{Fault, FaultKind, Point, RunHistory, RunOperation};
use laggard_sim::{
    ClientId, DisplayNames, KeyId, OperationOutcome, Seed, Simulation, WriteId,
    action::SessionGuarantee, data, data::Version,
};
use serde::Serialize;
use serde_json::Value;

use super::{
    json_parts::{self, AnswerDetails, PositionJson, fault_count, json_document, vector_json},
    words,
};
use laggard_explain::sentences::outcome_name;

/// The name and version of the format. The version rises whenever a field changes its meaning or is
/// removed.
const SCHEMA: &str = "laggard-history/2";

/// Returns the export of `history`. With a `key`, it has only the operations on that key.
pub(crate) fn text(
    history: &RunHistory,
    seed: Seed,
    key: Option<KeyId>,
    simulation: &Simulation,
) -> String {
    let scenario = simulation.scenario();
    let names = &simulation.names();
    let replicas = simulation.replicas().iter().map(|replica| ReplicaJson {
        name: &replica.name,
        zone: replica.zone.as_deref(),
        skew_ns: replica.skew,
        drift_ppm: replica.drift,
    });
    let clients = simulation.clients().iter().enumerate();
    let clients = clients.map(|(index, client)| ClientJson {
        name: words::client_name(ClientId::at(index), names),
        at: names.node(client.node),
        guarantees: &client.policy.guarantees,
    });
    let initial = scenario
        .initial
        .iter()
        .map(|(key, value)| (names.key(*key), value_json(value)));
    let operations =
        words::operations_on(history, key).map(|operation| OperationJson::new(operation, names));
    let faults = history
        .faults
        .iter()
        .map(|fault| FaultJson::new(fault, names));
    json_document(&HistoryJson {
        schema: SCHEMA,
        laggard: env!("CARGO_PKG_VERSION"),
        title: &scenario.title,
        seed: seed.0,
        replicas: replicas.collect(),
        clients: clients.collect(),
        keys: simulation.keys().iter().map(|key| &**key).collect(),
        initial: initial.collect(),
        operations: operations.collect(),
        faults: faults.collect(),
        end: EndJson {
            position: simulation.position().into(),
            converged: simulation.converged(),
        },
    })
}

#[derive(Serialize)]
struct HistoryJson<'a> {
    /// The name and the version of this format.
    schema: &'static str,
    /// The version of the program.
    laggard: &'static str,
    /// The title of the preset.
    title: &'a str,
    /// The seed of the run.
    seed: u64,
    /// The replicas, in the order of the preset.
    replicas: Vec<ReplicaJson<'a>>,
    /// The clients, including those that joined during the run.
    clients: Vec<ClientJson<'a>>,
    /// The names of all keys.
    keys: Vec<&'a str>,
    /// The values that keys had before the first operation.
    initial: BTreeMap<&'a str, Value>,
    /// The operations, in the order of their invocation.
    operations: Vec<OperationJson<'a>>,
    /// The faults and the changes of settings, in order.
    faults: Vec<FaultJson>,
    /// The state at the end of the run.
    end: EndJson,
}

#[derive(Serialize)]
struct ReplicaJson<'a> {
    /// The name of the replica.
    name: &'a str,
    /// The zone of the replica, if the preset has zones.
    zone: Option<&'a str>,
    /// How far the replica's clock is ahead at the start.
    skew_ns: i64,
    /// How much too fast the replica's clock runs, in parts per million.
    drift_ppm: i32,
}

#[derive(Serialize)]
struct ClientJson<'a> {
    /// The name of the client. `ann#2` is the second client that is called `ann`.
    name: String,
    /// The replica that the client normally contacts.
    at: &'a str,
    /// The session guarantees that the client asks for.
    guarantees: &'a [SessionGuarantee],
}

#[derive(Serialize)]
struct EndJson {
    #[serde(flatten)]
    position: PositionJson,
    /// Whether the replicas agree on every key.
    converged: bool,
}

#[derive(Serialize)]
struct OperationJson<'a> {
    /// The number of the operation.
    op: u32,
    /// The client that invoked the operation.
    client: String,
    /// The key that the operation reads or changes.
    key: &'a str,
    /// The verb of the operation, such as `read` or `write`.
    action: &'static str,
    /// The argument of a write or an update.
    value: Option<Value>,
    /// The consistency level.
    level: String,
    /// The number of replicas that must answer.
    required: u16,
    /// The replicas that the client contacted, in order.
    contacts: Vec<&'a str>,
    /// The replica that coordinated the operation.
    coordinator: Option<&'a str>,
    /// The replicas that the coordinator asked.
    asked: Vec<&'a str>,
    /// The replicas that answered the coordinator.
    answered: Vec<&'a str>,
    /// When the client invoked the operation.
    invoked: PointJson,
    /// When the client received the answer, if it did.
    returned: Option<PointJson>,
    /// Whether the operation took effect: `ok`, `fail` or `unknown`.
    outcome: &'static str,
    /// The answer that the client received.
    answer: Option<AnswerJson<'a>>,
    /// The values that a read returned.
    result: Option<Vec<Value>>,
    /// The versions that a read returned.
    versions: Option<Vec<VersionJson>>,
    /// The version that a write created.
    accepted: Option<AcceptedJson>,
    /// The number of attempts. Only a write that was sent again has this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    attempts: Option<u8>,
    /// What a stale read missed.
    staleness: Option<StalenessJson>,
    /// Only a read that the cache answered has this field. No replica took part in it.
    #[serde(skip_serializing_if = "Option::is_none")]
    cache: Option<CachedReadJson>,
}

impl<'a> OperationJson<'a> {
    fn new(operation: &RunOperation, names: &'a DisplayNames) -> Self {
        let found = match &operation.answer {
            Some(OperationOutcome::Found(held)) => Some(held.versions()),
            _ => None,
        };
        let result = found.map(|versions| {
            versions
                .iter()
                .map(|version| value_json(&version.value))
                .collect()
        });
        let versions = found.map(|versions| {
            versions
                .iter()
                .map(|version| VersionJson::new(version, names))
                .collect()
        });
        let accepted = operation.accepted.as_ref().map(|accepted| AcceptedJson {
            position: accepted.position.into(),
            version: VersionJson::new(&accepted.version, names),
        });
        let staleness = operation.staleness.as_ref().map(|staleness| StalenessJson {
            versions: staleness.versions,
            behind_ns: operation.invoked.time().since(staleness.since).0,
            missing: staleness.missing.iter().map(WriteId::to_string).collect(),
        });
        let answer = operation.answer.as_ref();
        Self {
            op: operation.op.0,
            client: words::client_name(operation.client, names),
            key: names.key(operation.key),
            action: operation.act.verb(),
            value: operation.act.argument().as_ref().map(value_json),
            level: operation.level.to_string(),
            required: operation.required,
            contacts: names.nodes(operation.contacted()),
            coordinator: operation.coordinator.map(|node| names.node(node)),
            asked: names.nodes(&operation.asked),
            answered: names.nodes(&operation.answered),
            invoked: operation.invoked.into(),
            returned: operation.returned.map(PointJson::from),
            outcome: words::outcome_name(operation.outcome()),
            answer: answer.map(|answer| AnswerJson::new(answer, names)),
            result,
            versions,
            accepted,
            attempts: operation
                .attempts
                .as_ref()
                .map(|attempts| attempts.count)
                .filter(|count| *count > 1),
            staleness,
            cache: operation.cached.map(|cached| CachedReadJson {
                name: names.cache_name(cached.cache).map(str::to_owned),
                race: cached.race.map(CacheRace::name),
            }),
        }
    }
}

#[derive(Serialize)]
struct CachedReadJson {
    /// The name of the cache, if there are several.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    /// The race that made the answer stale, if one did.
    race: Option<&'static str>,
}

#[derive(Serialize)]
struct AcceptedJson {
    #[serde(flatten)]
    position: PositionJson,
    /// The version that the coordinator gave the write.
    version: VersionJson,
}

#[derive(Serialize)]
struct StalenessJson {
    /// The number of versions by which the read was behind.
    versions: u64,
    /// How long the returned value had been out of date when the read was invoked.
    behind_ns: u64,
    /// The acknowledged writes that the read missed.
    missing: Vec<String>,
}

#[derive(Serialize)]
struct AnswerJson<'a> {
    /// The name of the answer.
    is: &'static str,
    #[serde(flatten)]
    details: Option<AnswerDetails>,
    /// Only the refusal of a replica that is not the primary has this part.
    #[serde(flatten)]
    redirect: Option<RedirectJson<'a>>,
}

#[derive(Serialize)]
struct RedirectJson<'a> {
    /// The primary that the replica follows, if it follows one.
    primary: Option<&'a str>,
}

impl<'a> AnswerJson<'a> {
    fn new(answer: &OperationOutcome, names: &'a DisplayNames) -> Self {
        let redirect = match answer {
            OperationOutcome::NotPrimary { primary } => Some(RedirectJson {
                primary: primary.map(|node| names.node(node)),
            }),
            _ => None,
        };
        Self {
            is: outcome_name(answer),
            details: AnswerDetails::of(answer),
            redirect,
        }
    }
}

#[derive(Serialize)]
struct VersionJson {
    /// The write that created the version, such as `w3`.
    write: String,
    /// The value; `null` for a tombstone.
    value: Value,
    /// The reading of a replica's clock from which it hides the version, if that expires.
    #[serde(skip_serializing_if = "Option::is_none")]
    expires_ns: Option<i64>,
    /// The timestamp by which the last write wins.
    stamp: StampJson,
    /// The identity of the version in version vectors.
    dot: DotJson,
    /// The version vector of the writes that this one follows.
    context: BTreeMap<String, u32>,
}

#[derive(Serialize)]
struct StampJson {
    /// The reading of the clock that stamped the write.
    time: i64,
    /// The logical counter, which orders equal readings.
    count: u32,
}

#[derive(Serialize)]
struct DotJson {
    /// The actor that created the version.
    actor: String,
    /// The actor's counter for this version.
    counter: u32,
}

impl VersionJson {
    fn new(version: &Version, names: &DisplayNames) -> Self {
        Self {
            write: version.id.to_string(),
            value: value_json(&version.value),
            expires_ns: version.expires.map(|deadline| deadline.0),
            stamp: StampJson {
                time: version.stamp.time,
                count: version.stamp.count,
            },
            dot: DotJson {
                actor: names.actor(version.dot.actor),
                counter: version.dot.counter,
            },
            context: vector_json(&version.context, names),
        }
    }
}

#[derive(Serialize)]
struct FaultJson {
    /// When the fault happened.
    at: PointJson,
    /// The name of the fault, such as `partition` or `crash`.
    kind: &'static str,
    /// What the fault affected, in words.
    about: String,
    /// The number of messages that a partition dropped. Only a heal has this field.
    #[serde(skip_serializing_if = "Option::is_none")]
    killed: Option<u64>,
    /// The number of lost `hints` or of `queued` messages, for the faults that count them.
    #[serde(flatten)]
    count: BTreeMap<&'static str, u32>,
}

impl FaultJson {
    fn new(fault: &Fault, names: &DisplayNames) -> Self {
        let (kind, about) = words::describe_fault(&fault.kind, names);
        let mut json = Self {
            at: fault.position.into(),
            kind,
            about,
            killed: None,
            count: BTreeMap::new(),
        };
        match fault.kind {
            FaultKind::Healed { killed, .. } => json.killed = Some(killed),
            FaultKind::Node { fault, count, .. } => json.count = fault_count(fault, count),
            FaultKind::Membership { .. } | FaultKind::Partition { .. } | FaultKind::Turned(_) => {}
        }
        json
    }
}

#[derive(Serialize)]
struct PointJson {
    /// The place in the history, which also orders the events of one step.
    order: u64,
    #[serde(flatten)]
    position: PositionJson,
}

impl From<Point> for PointJson {
    fn from(point: Point) -> Self {
        Self {
            order: point.order,
            position: point.position.into(),
        }
    }
}

/// Returns a value as JSON. This format writes an update as its text.
fn value_json(value: &data::Value) -> Value {
    match value {
        data::Value::Update(update) => update.to_string().into(),
        plain => json_parts::value_json(plain),
    }
}
