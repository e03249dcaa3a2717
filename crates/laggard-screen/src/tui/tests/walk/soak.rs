//! Passes the results of walks to `.ci/run soak`, which adds up those of many seeds.

use std::{env, fs::OpenOptions, io::Write as _};

use serde_json::{Value, json};

use super::{breach::Breach, input::notation, start::Start};

pub(super) fn note_moments(moments: usize) {
    append(&json!({"moments": moments}));
}

pub(super) fn note_breach(breach: &Breach, start: &Start) {
    append(&json!({
        "law": breach.law,
        "inputs": breach.inputs.len(),
        "start": start.to_string(),
        "keys": notation(&breach.inputs),
        "report": breach.report(start),
    }));
}

/// Appends a line to the file that `SOAK_RESULTS` names, if that variable is set.
fn append(result: &Value) {
    let Some(path) = env::var_os("SOAK_RESULTS") else {
        return;
    };
    let file = OpenOptions::new().create(true).append(true).open(path);
    let written = file.and_then(|mut file| file.write_all(format!("{result}\n").as_bytes()));
    written.expect("SOAK_RESULTS names a file that can be written");
}
