//! Checks a recorded history of registers for linearizability, and prints the evidence.
//!
//! `cargo run --example check_history` checks the history below, which has a stale read.
//! `cargo run --example check_history -- history.edn` checks a file: EDN, JSON or a Jepsen log.

#![expect(clippy::print_stdout, reason = "the example prints its results")]

use std::{env, error::Error, fs};

use laggard_history::{
    ObjectModel, formats,
    linear::{self, Budget, ObjectVerdict, ThreadCount},
};

const HISTORY: &str = "\
{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 0, :type :invoke, :f :write, :value 2}
{:process 0, :type :ok, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
";

fn main() -> Result<(), Box<dyn Error>> {
    let bytes = match env::args_os().nth(1) {
        Some(path) => fs::read(path)?,
        None => HISTORY.as_bytes().to_vec(),
    };
    let recording = formats::read(&bytes, None)?;
    let history = formats::build_history(recording, ObjectModel::CasRegister, None)?;

    let result = linear::judge(&history, Budget::default(), ThreadCount::MIN);
    println!("{}", result.sentence(&history));

    for (object, verdict) in history.objects.iter().zip(&result.verdicts) {
        let ObjectVerdict::Violated(Some(witness)) = verdict else {
            continue;
        };
        for &index in &witness.operations {
            let operation = &object.operations[index];
            println!("  {}: {}", operation.lines, operation.to_text());
        }
        println!("{}", witness.explanation.join("\n"));
    }
    Ok(())
}
