//! Tests that a phone tells what the ledger says of its write.

use std::collections::BTreeMap;

use laggard_session::SessionRequest;
use laggard_sim::{
    NodeId, SimDuration,
    action::{Command, NodeFault},
    scenario::{PhoneAccess, Scenario},
};
use laggard_testkit::{expect_at_least, runs, scenario, seeds};
use laggard_view::Snapshot;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng, seq::IndexedRandom as _};
use serde_json::{Value, json};

use super::{
    Class,
    sides::{SIX, cities, draw_change, draw_cluster},
};

/// Returns the fate of a phone's write, and the values that the replicas hold.
fn fate(class: &Class, phone: usize) -> String {
    let fate = &class.state(phone)["fate"];
    let held = fate["held"].as_array().into_iter().flatten();
    let words = [&fate["state"]]
        .into_iter()
        .chain(held.map(|it| &it["value"]));
    words
        .filter_map(Value::as_str)
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn after_the_heal_a_phone_learns_whether_its_write_has_survived() {
    let cases = [
        (
            "last write wins",
            (
                cities("one", "last_write_wins", "blue"),
                ["green", "red"],
                ["lost red", "survived red"],
            ),
        ),
        (
            "siblings",
            (
                cities("one", "siblings", "blue"),
                ["green", "red"],
                ["survived green red"; 2],
            ),
        ),
        (
            "counter",
            (
                cities("one", "last_write_wins", "{counter: 0}"),
                ["+1", "+1"],
                ["survived 2"; 2],
            ),
        ),
    ];
    for (policy, (scenario, values, wanted)) in cases {
        let class = Class::unpaused(&scenario, &SIX[..3]);
        let fates = || [0, 1].map(|phone| fate(&class, phone));
        class.isolate(0);
        for (phone, value) in values.into_iter().enumerate() {
            assert_eq!(class.write(phone, value), 200);
            class.wait(SimDuration::secs(2));
        }
        assert_eq!(fates(), ["", ""], "{policy}");
        class.heal();
        assert_eq!(fates(), ["undecided"; 2], "{policy}");
        class.wait(SimDuration::secs(30));
        assert_eq!(fates(), wanted, "{policy}");
        assert_eq!(fate(&class, 2), "", "{policy}: Cyn has not written");

        class.request(SessionRequest::Undo);
        assert_eq!(fates(), ["", ""], "{policy}: the heal is undone");
    }
}

#[test]
fn a_question_hides_the_fate() {
    let text = "{title: T, phones: offered, cluster: {replicas: [oslo, lima]}, data: {color: blue}, script: [{say: One.}, \
                {predict: 'What?', choices: {a: red, b: green}}, {read: {key: color}, answer: b}]}";
    let class = Class::unpaused(&scenario(text), &SIX[..2]);
    class.run_to(1);
    class.isolate(0);
    class.write(0, "red");
    class.heal();
    class.wait(SimDuration::secs(5));
    assert_ne!(fate(&class, 0), "");
    assert!(class.run_to(2).script.has_question());
    assert_eq!(fate(&class, 0), "");
}

/// Returns a class in which Ada has written green at oslo, and Ben then red on the other side.
fn divided_class() -> Class {
    let class = Class::unpaused(&cities("one", "last_write_wins", "blue"), &SIX[..3]);
    class.isolate(0);
    for (phone, value) in ["green", "red"].into_iter().enumerate() {
        assert_eq!(class.write(phone, value), 200);
        class.wait(SimDuration::secs(2));
    }
    class
}

#[test]
fn a_verdict_stays_when_the_ledger_has_forgotten_the_write() {
    let class = divided_class();
    class.heal();
    class.wait(SimDuration::secs(30));
    // Ada's phone sleeps, and has not seen its verdict.
    assert_eq!(fate(&class, 1), "survived red");
    for phone in [0, 1].into_iter().chain([2; 40]) {
        assert_eq!(class.write(phone, "blue"), 200);
        class.wait(SimDuration::secs(1));
    }
    let snapshot = class.snapshot();
    let mut remembered = snapshot.writes(snapshot.focus.key);
    assert!(remembered.all(|write| write.version.value.to_string() == "blue"));
    assert_eq!(
        [0, 1, 2].map(|phone| fate(&class, phone)),
        ["lost blue", "survived blue", ""]
    );
    assert_eq!(class.state(0)["last"][1]["lost"], true);
}

#[test]
fn a_replica_that_is_down_does_not_delay_a_verdict_that_it_cannot_change() {
    let class = divided_class();
    class.command(vec![Command::Fault(NodeFault::Crash, NodeId(2))]);
    class.write(1, "lilac");
    class.write(1, "red");
    class.heal();
    class.wait(SimDuration::secs(30));
    assert_eq!(class.state(0)["fate"]["state"], "lost");
    assert_eq!(class.state(1)["fate"]["state"], "survived");
}

#[test]
fn a_write_that_was_built_on_is_overwritten_and_not_lost() {
    let class = Class::unpaused(&cities("one", "last_write_wins", "blue"), &SIX[..2]);
    class.write(0, "green");
    class.wait(SimDuration::secs(2));
    class.tap(1, &json!({}));
    class.write(1, "red");
    class.isolate(0);
    class.heal();
    class.wait(SimDuration::secs(30));
    assert_eq!(
        [fate(&class, 0), fate(&class, 1)],
        ["overwritten red", "survived red"]
    );
}

#[test]
fn an_update_is_shown_as_it_was_tapped() {
    for (data, tapped) in [
        ("{counter: 0}", "+1"),
        ("{counter: 0}", "-1"),
        ("{set: [jam]}", "-jam"),
    ] {
        let shared = Scenario {
            phones: PhoneAccess::Shared,
            ..cities("one", "last_write_wins", data)
        };
        let class = Class::unpaused(&shared, &["ada"]);
        class.isolate(0);
        let (_, answer) = class.tap(0, &json!({"write": tapped}));
        class.heal();
        let state = class.state(0);
        for shown in [&answer, &state["last"][0], &state["fate"]["write"]] {
            assert_eq!(shown["value"], tapped, "{state}");
        }
    }
}

/// Returns the screen's count of lost writes, without the initial values, which no phone wrote.
fn lost_on_screen(snapshot: &Snapshot) -> u64 {
    let all: u64 = snapshot.lost_writes().iter().map(|(_, count)| count).sum();
    all - snapshot.run().ledger().lost_initial_values()
}

/// Checks the phones against the screen, and against the `settled` verdict that each has shown.
/// No phone has more than one write. Returns the number of lost writes.
fn check_verdicts(class: &Class, settled: &mut BTreeMap<usize, Value>) -> u64 {
    let mut lost = 0;
    let snapshot = class.snapshot();
    let title = &snapshot.scenario.title;
    for phone in 0..class.phones.len() {
        let state = class.state(phone);
        let verdict = &state["fate"]["state"];
        let is_lost = verdict == "lost";
        lost += u64::from(is_lost);
        assert_eq!(state["last"][0]["lost"] == true, is_lost, "{state}");
        if let Some(before) = settled.get(&phone) {
            assert!(verdict == before || is_lost, "{before} is gone: {state}");
        } else if verdict == "survived" || verdict == "overwritten" {
            settled.insert(phone, verdict.clone());
        }
    }
    assert_eq!(lost, lost_on_screen(&snapshot), "{title}");
    lost
}

#[test]
fn the_phones_and_the_screen_agree_on_the_lost_writes_at_every_moment() {
    let mut losses = 0;
    let mut forgotten_losses = 0;
    let mut verdicts = 0;
    for seed in seeds(runs(16, 64)) {
        let mut rng = StdRng::seed_from_u64(seed);
        let cluster = match seed % 4 {
            0 => cities("one", "last_write_wins", "blue"),
            1 => {
                let policies = [("siblings", "blue"), ("last_write_wins", "{counter: 0}")];
                let (conflicts, data) = policies.choose(&mut rng).expect("a policy");
                cities("one", conflicts, data)
            }
            _ => draw_cluster(rng.random(), &mut rng),
        };
        let title = format!("seed {seed}");
        let mut class = Class::unpaused(&Scenario { title, ..cluster }, &[]);
        let mut settled = BTreeMap::new();
        let mut lost = 0;
        for step in 0..56 {
            match rng.random_range(0..20) {
                _ if step == 0 => class.isolate(0),
                _ if step == 12 => class.heal(),
                // The other runs stay healthy, so that the ledger forgets writes.
                0..3 if seed % 8 != 0 => class.command(draw_change(&class.snapshot(), &mut rng)),
                0..7 => {
                    let millis = *[50, 300, 40_000].choose(&mut rng).expect("a time");
                    class.wait(SimDuration::millis(millis));
                }
                _ => {
                    let name = format!("guest{step}");
                    let phone = class.phones.len();
                    class.phones.push((name.clone(), class.join(&name)));
                    let state = class.state(phone);
                    let offers = state["offers"].as_array().expect("offers");
                    class.tap(phone, &json!({"write": offers.choose(&mut rng)}));
                }
            }
            lost = check_verdicts(&class, &mut settled);
        }
        losses += u32::from(lost > 0);
        forgotten_losses += u32::from(lost > class.snapshot().findings.losses.len() as u64);
        verdicts += u32::from(!settled.is_empty());
    }
    expect_at_least(losses, 3, "a run with a lost write");
    expect_at_least(forgotten_losses, 1, "a run with a forgotten lost write");
    expect_at_least(verdicts, 3, "a run with a settled verdict");
}
