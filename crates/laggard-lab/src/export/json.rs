//! JSON: one object with every known detail of a run's operations and faults. `schema` names the shape and its version;
//! `docs/export.md` describes each field. Keys are sorted and times are whole nanoseconds. Messages between replicas are
//! not in it: `laggard run --json` has them.

use laggard_run::check::run_history::{Fault, FaultKind, Point, RunHistory, RunOperation};
use laggard_sim::{
    ClientId, DisplayNames, KeyId, OperationOutcome, Seed, Simulation, WriteId, data, data::Version,
};
use serde_json::{Value, json};

use super::words;

/// Raised whenever a field changes its meaning or goes.
const SCHEMA: &str = "laggard-history/2";

pub(super) fn text(
    history: &RunHistory,
    seed: Seed,
    key: Option<KeyId>,
    simulation: &Simulation,
) -> String {
    let scenario = simulation.scenario();
    let names = &simulation.names();
    let operations: Vec<Value> = words::operations_on(history, key)
        .map(|one| operation(one, names))
        .collect();
    let initial: serde_json::Map<String, Value> = scenario
        .initial
        .iter()
        .map(|(key, first)| (names.key(*key).to_owned(), value(first)))
        .collect();
    let replicas = scenario.replicas.iter().map(|replica| {
        json!({"name": &*replica.name, "zone": replica.zone.as_deref(), "skew_ns": replica.skew,
               "drift_ppm": replica.drift})
    });
    let clients = simulation.clients().iter().enumerate().map(|(index, client)| {
        let name = words::client_name(ClientId::at(index), names);
        json!({"name": name, "at": names.node(client.node), "guarantees": client.policy.guarantees})
    });
    let document = json!({
        "schema": SCHEMA,
        "laggard": env!("CARGO_PKG_VERSION"),
        "title": scenario.title,
        "seed": seed.0,
        "replicas": replicas.collect::<Value>(),
        "clients": clients.collect::<Value>(),
        "keys": simulation.keys().iter().map(|key| &**key).collect::<Vec<_>>(),
        "initial": initial,
        "operations": operations,
        "faults": history.faults.iter().map(|one| fault(one, names)).collect::<Vec<_>>(),
        "end": {"step": simulation.position().step, "at_ns": simulation.position().at.0,
                "converged": simulation.converged()},
    });
    format!("{document:#}\n")
}

fn operation(operation: &RunOperation, names: &DisplayNames) -> Value {
    let found = match &operation.answer {
        Some(OperationOutcome::Found(held)) => Some(held.versions()),
        _ => None,
    };
    let returned = found.map(|versions| {
        versions
            .iter()
            .map(|it| value(&it.value))
            .collect::<Vec<_>>()
    });
    let read = found.map(|versions| {
        versions
            .iter()
            .map(|it| version(it, names))
            .collect::<Vec<_>>()
    });
    let accepted = operation.accepted.as_ref().map(|accepted| {
        json!({"step": accepted.at.step, "at_ns": accepted.at.at.0, "version": version(&accepted.version, names)})
    });
    let staleness = operation.staleness.as_ref().map(|staleness| {
        json!({"versions": staleness.versions, "behind_ns": operation.invoked.at.at.since(staleness.since).0,
               "missing": staleness.missing.iter().map(WriteId::to_string).collect::<Vec<_>>()})
    });
    json!({
        "op": operation.op.0,
        "client": words::client_name(operation.client, names),
        "key": names.key(operation.key),
        "action": operation.act.verb(),
        "value": operation.act.argument().as_ref().map(value),
        "level": operation.level.to_string(),
        "required": operation.required,
        "contacts": names.nodes(&operation.contacts),
        "coordinator": operation.coordinator.map(|node| names.node(node)),
        "asked": names.nodes(&operation.asked),
        "answered": names.nodes(&operation.answered),
        "invoked": point(operation.invoked),
        "returned": operation.returned.map(point),
        "outcome": words::outcome_name(operation.outcome()),
        "answer": operation.answer.as_ref().map(|answer| answer_of(answer, names)),
        "result": returned,
        "versions": read,
        "accepted": accepted,
        "staleness": staleness,
    })
}

fn answer_of(answer: &OperationOutcome, names: &DisplayNames) -> Value {
    let mut object = words::answer_details(answer);
    if let OperationOutcome::NotPrimary { primary } = answer {
        object["primary"] = primary.map(|node| names.node(node)).into();
    }
    object["is"] = crate::sentences::outcome_name(answer).into();
    object
}

fn version(version: &Version, names: &DisplayNames) -> Value {
    let vector = Value::from_iter(words::vector_entries(&version.context, names));
    json!({
        "write": version.id.to_string(),
        "value": value(&version.value),
        "stamp": {"time": version.stamp.time, "count": version.stamp.count},
        "dot": {"actor": names.scenario().actor_name(version.dot.node), "counter": version.dot.counter},
        "context": vector,
    })
}

fn fault(fault: &Fault, names: &DisplayNames) -> Value {
    let (kind, about) = words::describe_fault(&fault.kind, names);
    let mut object = json!({"at": point(fault.at), "kind": kind, "about": about});
    match &fault.kind {
        FaultKind::Healed { killed, .. } => object["killed"] = (*killed).into(),
        FaultKind::Node { fault, count, .. } => {
            if let Some(key) = fault.info().count_key {
                object[key] = (*count).into();
            }
        }
        FaultKind::Partition { .. } | FaultKind::Turned(_) => {}
    }
    object
}

fn point(point: Point) -> Value {
    json!({"order": point.order, "step": point.at.step, "at_ns": point.at.at.0})
}

/// An update is its text.
fn value(value: &data::Value) -> Value {
    if let data::Value::Update(update) = value {
        update.to_string().into()
    } else {
        words::value_json(value)
    }
}
