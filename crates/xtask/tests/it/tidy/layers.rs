//! A crate depends on nothing that its edits and its tests should not have to wait for. These are
//! the import rules in `docs/architecture.md` that concern whole crates.

use std::process::Command;

/// Each crate with those that neither it nor its tests may need, directly or through others.
const FORBIDDEN: [(&str, &[&str]); 5] = [
    ("report", &["session", "widgets", "screen", "http", "term"]),
    ("widgets", &["session"]),
    ("screen", &["http"]),
    ("export", &["view", "session"]),
    ("testkit", &["explain"]),
];

#[test]
fn no_crate_depends_on_a_higher_layer() {
    for (name, forbidden) in FORBIDDEN {
        let output = Command::new(env!("CARGO"))
            .args(["tree", "--locked", "--package", &format!("laggard-{name}")])
            .output()
            .expect("Cargo starts");
        assert!(
            output.status.success(),
            "{}",
            String::from_utf8_lossy(&output.stderr)
        );
        let tree = String::from_utf8_lossy(&output.stdout);
        for other in forbidden {
            assert!(
                !tree.contains(&format!("laggard-{other} ")),
                "{name} must not depend on {other}\nhelp: `cargo tree -p laggard-{name} -i laggard-{other}` shows the way"
            );
        }
    }
}
