//! Reports of etcd's robustness tests: a correct store is never accused.

use std::collections::BTreeMap;

use rand::RngExt as _;
use serde_json::{Value, json};

use super::ends;

const ARGUMENTS: [&str; 3] = ["-", "--model", "cas-register"];

fn put(key: &str, value: &str, lease: u64) -> Value {
    json!({"Type": "put-operation", "Put": {"Key": key, "Value": {"Value": value}, "LeaseID": lease}})
}

fn delete(key: &str) -> Value {
    json!({"Type": "delete-operation", "Delete": {"Key": key}})
}

fn txn(conditions: &[Value], on_success: &[Value], on_failure: &[Value]) -> Value {
    let txn = json!({"Conditions": conditions, "OperationsOnSuccess": on_success, "OperationsOnFailure": on_failure});
    json!({"Type": "txn", "Range": null, "Txn": txn})
}

fn range(options: &Value) -> Value {
    json!({"Type": "range", "Range": options, "Txn": null})
}

fn entry(key: &str, value: &str, revision: u64) -> Value {
    json!({"Key": key, "Value": {"Value": value}, "ModRevision": revision})
}

/// Formats requests and their responses as a report. A `slack` above 0 makes neighbouring calls
/// overlap.
fn report(calls: &[(Value, Value)], slack: u64) -> String {
    let call = |(n, (input, output)): (u64, &(Value, Value))| {
        let start = 100 * n - slack * (n % 3);
        let end = 100 * n + 1 + slack * (n % 4);
        format!(
            "{:#}\n",
            json!({"ClientId": n, "Input": input, "Call": start, "Output": output, "Return": end})
        )
    };
    (10..).zip(calls).map(call).collect()
}

/// A store that performs one request at a time.
#[derive(Default)]
struct CorrectStore {
    /// The value, the revision and the lease of each key.
    keys: BTreeMap<String, (String, u64, u64)>,
    revision: u64,
}

impl CorrectStore {
    fn read(&self, options: &Value) -> Value {
        let [start, end] = ["Start", "End"].map(|name| options[name].as_str().unwrap_or_default());
        let found = self
            .keys
            .iter()
            .filter(|(key, _)| *key == start || (start..end).contains(&key.as_str()));
        let limit = if options["Limit"] == 1 { 1 } else { usize::MAX };
        let shown = |(key, (value, revision, _)): (&String, &(String, u64, u64))| {
            entry(
                key,
                if options["KeysOnly"] == true {
                    ""
                } else {
                    value
                },
                *revision,
            )
        };
        json!({"KVs": found.take(limit).map(shown).collect::<Vec<_>>()})
    }

    fn step(&mut self, step: &Value) -> Value {
        let text = |value: &Value| value.as_str().expect("a text").to_owned();
        if let Some(put) = step.get("Put") {
            let lease = put["LeaseID"].as_u64().expect("a number");
            self.keys.insert(
                text(&put["Key"]),
                (text(&put["Value"]["Value"]), self.revision, lease),
            );
            json!({"KVs": null, "Deleted": 0})
        } else if let Some(delete) = step.get("Delete") {
            json!({"Deleted": u8::from(self.keys.remove(&text(&delete["Key"])).is_some())})
        } else {
            self.read(&step["Range"])
        }
    }

    fn revision_of(&self, key: &str) -> u64 {
        self.keys.get(key).map_or(0, |(_, revision, _)| *revision)
    }

    fn perform(&mut self, request: &Value) -> Value {
        self.revision += 1;
        if let Some(revoke) = request.get("LeaseRevoke") {
            self.keys
                .retain(|_, (.., lease)| revoke["LeaseID"] != *lease);
            return json!({"LeaseRevoke": {}});
        }
        let Some(conditions) = request["Txn"]["Conditions"].as_array() else {
            return json!({"Range": self.read(&request["Range"])});
        };
        let failure = conditions.iter().any(|condition| {
            condition["ExpectedRevision"]
                != self.revision_of(condition["Key"].as_str().expect("a key"))
        });
        let steps = &request["Txn"][if failure {
            "OperationsOnFailure"
        } else {
            "OperationsOnSuccess"
        }];
        let results: Vec<Value> = steps
            .as_array()
            .expect("steps")
            .iter()
            .map(|step| self.step(step))
            .collect();
        json!({"Txn": {"Failure": failure, "Results": results}, "Revision": self.revision})
    }
}

#[test]
fn a_correct_store_is_never_accused() {
    let mut rng = laggard_testkit::rng();
    let mut below = |bound: u64| rng.random_range(0..bound);
    for slack in laggard_testkit::sample((4..=80).step_by(4), 7) {
        let mut store = CorrectStore::default();
        let mut calls = Vec::new();
        for n in 0..200 {
            let first = below(3);
            let [key, other] = [first, (first + 1) % 3].map(|key| format!("k{key}"));
            let value = n.to_string();
            let lease = below(3);
            let holds =
                [json!({"Key": key, "ExpectedRevision": store.revision_of(&key) * below(2)})];
            let get = json!({"Type": "range-operation", "Range": {"Start": key}});
            let request = match below(9) {
                0 => txn(&[], &[put(&key, &value, lease)], &[]),
                1 => txn(&[], &[delete(&key)], &[]),
                2 => txn(&holds, &[put(&key, &value, 0)], &[get]),
                3 => txn(
                    &holds,
                    &[delete(&key), put(&other, &value, 0)],
                    &[put(&key, &value, 0)],
                ),
                4 => txn(&holds, &[get, put(&other, &value, 0)], &[]),
                5 => json!({"Type": "leaseRevoke", "LeaseRevoke": {"LeaseID": 1 + below(2)}}),
                6 => range(
                    &json!({"Start": key, "End": "k3", "Limit": below(2), "KeysOnly": below(2) == 0}),
                ),
                _ => range(&json!({"Start": key, "End": ""})),
            };
            let fate = below(16);
            let response = if fate == 0 {
                Value::Null
            } else {
                store.perform(&request)
            };
            calls.push((
                request,
                if fate < 2 {
                    json!({"Error": "timed out"})
                } else {
                    response
                },
            ));
        }
        ends(0, &ARGUMENTS, &report(&calls, slack));
    }
}
