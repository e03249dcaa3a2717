//! Tests that valid presets are read correctly and that invalid ones get helpful errors.

use std::fmt::Write as _;

use super::*;
use crate::{
    WithChanges as _,
    file::{
        ConditionConfig, ConvergenceState, ExpectedValues, InitialValue, LatencyConfig, Literal,
        ReplicaItem, ReplicasConfig,
    },
    problem::RenderStyle,
};

const SPLIT_BRAIN: &str = include_str!("tests/split-brain.yaml");

const EVERYTHING: &str = include_str!("tests/everything.yaml");

mod hostile;

/// Returns the rendered errors of `yaml`, or `fine` if it has none.
fn check(yaml: &str) -> String {
    match read_text("test.yaml", yaml.as_bytes()) {
        Ok(_) => "fine\n".to_owned(),
        Err(problems) => problems.render(RenderStyle::Plain),
    }
}

#[test]
fn a_number_that_is_too_large_for_its_type_is_reported_at_its_line() {
    for step in [
        "set: {min_replicas: 65536}",
        "write: {key: x, value: 1, context: {a: 4294967296}}",
    ] {
        let errors = check(&format!("title: t\nscript:\n  - {step}\n"));
        assert!(errors.contains("is too large"), "{errors}");
        assert!(errors.contains("test.yaml:3:"), "{errors}");
    }
}

#[test]
fn a_preset_is_read_as_it_was_written() {
    let ParsedPreset { preset, document } = read_text("test.yaml", SPLIT_BRAIN.as_bytes()).unwrap();
    assert_eq!(preset.title.as_deref(), Some("Split brain"));
    assert!(
        matches!(&preset.cluster.replicas, Some(ReplicasConfig::Listed(names)) if names.len() == 3)
    );
    assert!(
        matches!(&preset.network.latency, Some(LatencyConfig::Fixed(latency)) if *latency == laggard_sim::SimDuration::millis(80))
    );
    assert_eq!(
        preset.data["cart"],
        InitialValue::Plain(Literal::Text("tea".to_owned()))
    );
    assert_eq!(
        preset.script[5].choices.as_ref().unwrap()["d"],
        ExpectedValues::Nothing
    );
    assert_eq!(
        preset.script[8].until,
        Some(ConditionConfig::State(ConvergenceState::Converged))
    );
    let key = DocumentPath::root()
        .key("script")
        .index(1)
        .key("write")
        .key("key");
    assert_eq!(
        (
            document.value_range(&key).line,
            document.value_range(&key).column
        ),
        (18, 29)
    );
}

#[test]
fn every_kind_of_setting_is_accepted() {
    assert_eq!(check(SPLIT_BRAIN), "fine\n");
    assert_eq!(check(EVERYTHING), "fine\n");
    assert_eq!(check("title: 3\ncluster: {replicas: 5}\n"), "fine\n");
}

#[test]
fn a_name_that_looks_like_something_else_is_still_a_name() {
    let yaml = b"title: 3\ncluster: {replicas: [1, true, {name: 2.50}]}\n";
    let preset = read_text("test.yaml", yaml).unwrap().preset;
    let Some(ReplicasConfig::Listed(replicas)) = preset.cluster.replicas else {
        panic!("a list was written")
    };
    assert_eq!(
        replicas[..2],
        ["1", "true"].map(|name| ReplicaItem::Name(name.to_owned()))
    );
    assert!(matches!(&replicas[2], ReplicaItem::Described(replica) if replica.name == "2.50"));
}

#[test]
fn a_misspelt_setting_names_the_nearest() {
    assert_eq!(
        check("title: T\nnetwork:\n  latncy: 80ms\n"),
        r"error: unknown setting `latncy`
 --> test.yaml:3:3
  |
3 |   latncy: 80ms
  |   ^^^^^^
  |
  = help: did you mean `latency`?
"
    );
}

#[test]
fn all_errors_of_a_file_are_reported_at_once() {
    assert_eq!(
        check(
            "titel: T\ncluster: {replicas: many}\nclients:\n\
             script:\n  - write: {key: cart, valu: 1}\n  - {until: setled}\n  - {say: hi, heal: all}\n\
             system: dynamo\n"
        ),
        r"error: unknown setting `titel`
 --> test.yaml:1:1
  |
1 | titel: T
  | ^^^^^
  |
  = help: did you mean `title`?

error: expected a whole number or a list, found text
 --> test.yaml:2:21
  |
2 | cluster: {replicas: many}
  |                     ^^^^
  |
  = help: write it like this: `replicas: 3`

error: expected a list, found nothing
 --> test.yaml:3:1
  |
3 | clients:
  | ^^^^^^^
  |
  = help: write it like this: `clients: [{name: joe, at: a}]`

error: unknown setting `valu`
 --> test.yaml:5:24
  |
5 |   - write: {key: cart, valu: 1}
  |                        ^^^^
  |
  = help: did you mean `value`?

error: `setled` is not a valid choice
 --> test.yaml:6:13
  |
6 |   - {until: setled}
  |             ^^^^^^
  |
  = help: did you mean `settled`?

error: both `say` and `heal` are given: more than one action
 --> test.yaml:7:15
  |
7 |   - {say: hi, heal: all}
  |      ---      ^^^^
  |      |
  |      the first
  |
  = help: write two steps: `- say: hi` and `- heal: all`
"
    );
}

#[test]
fn a_quantity_that_is_wrong_says_what_to_write() {
    assert_eq!(
        check("title: T\nnetwork: {latency: -80ms, loss: 5, reorder: maybe}\n"),
        r"error: `-80ms` is negative, and a duration cannot be
 --> test.yaml:2:20
  |
2 | network: {latency: -80ms, loss: 5, reorder: maybe}
  |                    ^^^^^
  |
  = help: write `80ms`

error: `5` has no unit
 --> test.yaml:2:33
  |
2 | network: {latency: -80ms, loss: 5, reorder: maybe}
  |                                 ^
  |
  = help: write `5%` if you mean that

error: expected true or false, found text
 --> test.yaml:2:45
  |
2 | network: {latency: -80ms, loss: 5, reorder: maybe}
  |                                             ^^^^^
  |
  = help: write it like this: `reorder: true`
"
    );
}

#[test]
fn wrong_kinds_say_what_was_expected_and_what_was_found() {
    assert_eq!(
        check(
            "title: T\ncluster: {replicas: {a: b}}\nclients: {name: alice}\ndata: {cart: 1.5, b: true}\nnetwork: 80ms\n"
        ),
        r"error: expected a whole number or a list, found a map
 --> test.yaml:2:21
  |
2 | cluster: {replicas: {a: b}}
  |                     ^^^^^^
  |
  = help: write it like this: `replicas: [oslo, lima, rome]`

error: expected a list, found a map
 --> test.yaml:3:10
  |
3 | clients: {name: alice}
  |          ^^^^^^^^^^^^^
  |
  = help: write it like this: `clients: [{name: alice}]`

error: expected a map, found text
 --> test.yaml:5:10
  |
5 | network: 80ms
  |          ^^^^
  |
  = help: write it like this: `network: {latency: 80ms}`
"
    );
}

#[test]
fn settings_that_need_each_other_are_reported() {
    assert_eq!(
        check(
            "title: T\nscript:\n  - {at: 3s}\n  - {say: a, answer: b, within: 3s}\n  - {predict: What?}\n  - set: {}\n\
             expect:\n  - {replica: a}\n  - {holds: 3}\n"
        ),
        r"error: this names no action
 --> test.yaml:3:5
  |
3 |   - {at: 3s}
  |     ^^^^^^^^
  |
  = help: the choices here are `write`, `read`, `pause`, `partition`, `crash`, `until` and 36 more
          for example, `write: {by: you, key: x, value: green}`

error: `answer` only makes sense beside `write` or `read` or `delete` or `increment` or `decrement` or `add` or 2 more
 --> test.yaml:4:14
  |
4 |   - {say: a, answer: b, within: 3s}
  |              ^^^^^^
  |
  = help: leave it out, or add one such as `write: {by: you, key: x, value: green}`

error: `within` only makes sense beside `when` or `until`
 --> test.yaml:4:25
  |
4 |   - {say: a, answer: b, within: 3s}
  |                         ^^^^^^
  |
  = help: leave it out, or add one such as `when: converged`

error: `predict` needs `choices`
 --> test.yaml:5:6
  |
5 |   - {predict: What?}
  |      ^^^^^^^
  |
  = help: add it, as in `choices: {a: blue, b: green}`

error: a setting is missing in `script[4].set`
 --> test.yaml:6:5
  |
6 |   - set: {}
  |     ^^^
  |
  = help: the choices here are `latency`, `loss`, `write`, `read`, `n`, `link` and 25 more
          for example, `latency: 80ms`

error: `replica` needs `holds` or `lacks` or `siblings` or `vector`
 --> test.yaml:8:6
  |
8 |   - {replica: a}
  |      ^^^^^^^
  |
  = help: add it, as in `holds: green`

error: `replica` needs `key`
 --> test.yaml:8:6
  |
8 |   - {replica: a}
  |      ^^^^^^^
  |
  = help: add it, as in `key: x`

error: `holds` only makes sense beside `replica` or `cache`
 --> test.yaml:9:6
  |
9 |   - {holds: 3}
  |      ^^^^^
  |
  = help: leave it out, or add one such as `replica: a`
"
    );
}

#[test]
fn a_link_has_two_ends() {
    assert_eq!(
        check("title: T\nnetwork: {links: [{from: a}, {between: [a]}]}\n"),
        r"error: `from` needs `to`
 --> test.yaml:2:20
  |
2 | network: {links: [{from: a}, {between: [a]}]}
  |                    ^^^^
  |
  = help: add it, as in `to: b`

error: expected a list of 2 items, found 1
 --> test.yaml:2:40
  |
2 | network: {links: [{from: a}, {between: [a]}]}
  |                                        ^^^
  |
  = help: write it like this: `between: [a, b]`
"
    );
}

#[test]
fn a_key_set_twice_shows_both() {
    assert_eq!(
        check("title: T\nseed: 1\nabout: x\nkey: a\nclients: []\ntitle: U\n"),
        r"error: `title` is set twice
 --> test.yaml:6:1
  |
1 | title: T
  | ----- first set here
...
6 | title: U
  | ^^^^^
"
    );
}

#[test]
fn a_file_that_is_no_preset_gets_one_clear_problem() {
    let files = [
        "",
        "- a\n",
        "just text\n",
        "title: T\0\n",
        "\0\u{1}\u{2}",
        "title: [T\n",
        "title: T\n---\na: b\n",
    ];
    assert_eq!(
        files.map(check).join("\n"),
        r"error: `test.yaml` is empty
 |
 = help: a preset needs at least one setting, such as `title: Split brain`

error: expected a map, found a list
 --> test.yaml:1:1
  |
1 | - a
  | ^^^
  |
  = help: a preset is a map of settings, such as `title: Split brain`

error: expected a map, found text
 --> test.yaml:1:1
  |
1 | just text
  | ^^^^^^^^^
  |
  = help: a preset is a map of settings, such as `title: Split brain`

error: the control character U+0000 is not allowed
 --> test.yaml:1:9
  |
1 | title: T
  |         ^
  |
  = help: expected YAML text in UTF-8; is this a binary file?

error: the control character U+0000 is not allowed
 --> test.yaml:1:1
  |
1 |
  | ^
  |
  = help: expected YAML text in UTF-8; is this a binary file?

error: a `,` or a closing bracket is missing before this
 --> test.yaml:2:1
  |
2 |
  | ^
  |
  = help: close the bracket; text that contains any of `, [ ] { }` needs quotes here

error: a second document begins here
 --> test.yaml:2:1
  |
2 | ---
  | ^^^
  |
  = help: a file can contain only one document: remove this line, or move the rest to a separate file
"
    );
}

#[test]
fn compact_yaml_can_be_both_read_and_changed() {
    let text = "title: T\u{e9}\u{1f600}\nscript: [{predict: P, choices: {a: 1, b:}}]\n";
    assert_eq!(check(text), "fine\n");
    let scenario = crate::parse("test.yaml", text.as_bytes()).unwrap();
    assert!(
        scenario
            .with_changes(&["cluster.clocks=hlc".to_owned()])
            .is_ok()
    );
}

#[test]
fn a_bomb_is_refused_at_once() {
    let mut yaml = "title: T\na0: &a0 ha\n".to_owned();
    for level in 1..=9 {
        let laughs = vec![format!("*a{}", level - 1); 9].join(", ");
        writeln!(yaml, "a{level}: &a{level} [{laughs}]").unwrap();
    }
    let deep = "[".repeat(100_000);
    let large = " ".repeat(100_000_000);
    assert_eq!(
        [yaml, deep, large].map(|yaml| check(&yaml)).join("\n"),
        r"error: this file expands to more than 100000 values
 --> test.yaml:8:15
  |
8 | a6: &a6 [*a5, *a5, *a5, *a5, *a5, *a5, *a5, *a5, *a5]
  |               ^^^
  |
  = help: use fewer aliases, or fewer values

error: lists and maps are nested more than 64 deep here
 --> test.yaml:1:256
  |
1 | ...[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[...
  |                                                ^

error: `test.yaml` is too large
 |
 = help: the limit is 1 MiB of text
"
    );
}

#[test]
fn a_path_that_cannot_be_read_says_why() {
    let folder = std::env::temp_dir().join(format!("laggard-read-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    std::fs::write(folder.join("split-brain.yaml"), SPLIT_BRAIN).unwrap();
    std::fs::write(folder.join("huge.yaml"), vec![b' '; MAX_BYTES * 3]).unwrap();
    let check = |name: &str| match read_path(&folder.join(name)) {
        Ok(parsed) => parsed.preset.title.unwrap_or_default(),
        Err(problems) => problems
            .render(RenderStyle::Plain)
            .replace(&folder.display().to_string(), "DIR")
            .replace(std::path::MAIN_SEPARATOR, "/"),
    };
    assert_eq!(check("split-brain.yaml"), "Split brain");
    let rendered = ["split_brian.yaml", "nothing-like-it", ".", "huge.yaml"]
        .map(check)
        .join("\n");
    std::fs::remove_dir_all(&folder).unwrap();
    assert_eq!(
        rendered,
        r"error: there is no file `DIR/split_brian.yaml`
 |
 = help: did you mean `DIR/split-brain.yaml`?

error: there is no file `DIR/nothing-like-it`

error: `DIR/.` is a directory
 |
 = help: expected a file, such as `split-brain.yaml`

error: `DIR/huge.yaml` is too large
 |
 = help: the limit is 1 MiB of text
"
    );
}

#[cfg(unix)]
#[test]
fn an_endless_file_is_refused_at_once() {
    assert!(read_path(FilePath::new("/dev/zero")).is_err());
}

#[test]
fn a_long_script_is_read() {
    let steps = "  - {at: 1s, write: {by: alice, key: cart, value: jam}, claim: {replica: a, key: cart, holds: jam}}\n";
    let yaml = format!("title: Long\nscript:\n{}", steps.repeat(1000));
    assert_eq!(check(&yaml), "fine\n");
}

#[test]
fn the_delays_of_a_latency_have_its_median_and_its_p99() {
    use laggard_sim::{RandomPurpose, Seed};

    for (median, p99) in [(20, 2_000), (80, 90), (5, 5)] {
        let text = format!("network: {{latency: {{median: {median}ms, p99: {p99}ms}}}}");
        let scenario = crate::parse("test", text.as_bytes()).expect("a valid preset");
        let delay = &scenario.network.profiles()[0].delay;
        let mut stream = Seed(1).stream(RandomPurpose::MessageFate, [0, 0]);
        let mut delays: Vec<_> = (0..100_000).map(|_| delay.sample(&mut stream)).collect();
        delays.sort_unstable();
        for (rank, millis) in [(50_000, median), (99_000, p99)] {
            let ratio = delays[rank].as_nanos_f64() / (f64::from(millis) * 1e6);
            assert!((0.93..1.07).contains(&ratio), "{text}: {ratio} at {rank}");
        }
    }
}
