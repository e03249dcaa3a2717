//! Runs the `--check` form of each task that generates files.

use std::process::Command;

fn assert_up_to_date(task: &str) {
    let output = Command::new(env!("CARGO_BIN_EXE_xtask"))
        .args([task, "--check"])
        .output()
        .expect("xtask starts");
    let messages = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{messages}");
}

#[test]
#[cfg_attr(not(unix), ignore = "the examples need a Unix shell")]
fn the_docs_are_up_to_date() {
    assert_up_to_date("docs");
}

#[test]
#[ignore = "needs a build with schemas"]
fn the_schemas_are_up_to_date() {
    assert_up_to_date("schema");
}
