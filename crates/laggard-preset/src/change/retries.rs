//! The short form `retries=with_key`.

use serde_yaml::Value;

use super::items_mut;

/// Gives an idempotency key to each `on_timeout` that retries, in the clients and in the script.
pub(super) fn add_idempotency_keys(preset: &mut Value) {
    for client in items_mut(preset, "clients") {
        add_key(client);
    }
    for step in items_mut(preset, "script") {
        for action in ["set", "join"] {
            if let Some(client) = step.get_mut(action) {
                add_key(client);
            }
        }
    }
}

fn add_key(client: &mut Value) {
    match client.get_mut("on_timeout") {
        Some(Value::Mapping(retries)) => {
            retries.insert("idempotency_key".into(), true.into());
        }
        Some(word) if *word == "retry" => *word = "retry_with_key".into(),
        _ => {}
    }
}
