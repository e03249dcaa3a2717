//! Reads what `laggard why` has printed.

/// Returns the arguments of `--set` for each fix in `output`, as a shell would read them.
pub fn printed_changes(output: &str) -> Vec<Vec<String>> {
    let mut changes = Vec::new();
    for line in output.replace("\\\n", "").lines() {
        if line.trim_start().starts_with("--") {
            let words = shlex::split(line).expect("options for a shell");
            let sets = words.chunks(2).filter(|option| option[0] == "--set");
            changes.push(sets.map(|option| option[1].clone()).collect());
        }
    }
    changes
}
