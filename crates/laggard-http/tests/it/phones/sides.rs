//! Tests that a phone is on one side of a partition, as the screen shows the sides, and that it
//! learns what has become of its requests.

use std::sync::Arc;

use laggard_run::CommandSource;
use laggard_session::SessionRequest;
use laggard_sim::{
    NodeId, Seed, SimDuration,
    action::{
        Command, ConsistencyLevel, HealTarget, MemberChange, Membership, NodeFault, SettingChange,
    },
    net::PartitionShape,
    scenario::{PhoneAccess, Scenario},
};
use laggard_testkit::{built_in, expect_at_least, runs, scenario, seeds};
use laggard_view::Snapshot;
use rand::{
    RngExt as _, SeedableRng as _,
    rngs::StdRng,
    seq::{IndexedRandom as _, SliceRandom as _},
};
use serde_json::{Value, json};

use super::Class;

/// Presets with a leader, zones or stand-ins, in which not every replica of a side serves.
const PRESETS: [&str; 12] = [
    "redis-failover",
    "mongodb-rollback",
    "postgres-saved-profile",
    "lesson-consensus",
    "cassandra-multi-dc",
    "cosmos-levels",
    "chain",
    "dynamo-sloppy",
    "dynamodb-stale-read",
    "mariadb-lost-order",
    "redis-wait",
    "mongodb-arbiter",
];
const LEVELS: [ConsistencyLevel; 4] = [
    ConsistencyLevel::One,
    ConsistencyLevel::One,
    ConsistencyLevel::Quorum,
    ConsistencyLevel::All,
];

impl Class {
    /// Gives commands, which the cluster may refuse.
    pub(super) fn command(&self, commands: Vec<Command>) {
        let given = self.handle.command(commands, CommandSource::Program);
        drop(self.runtime.block_on(given));
    }

    pub(super) fn wait(&self, span: SimDuration) {
        let waited = self.runtime.block_on(self.handle.clone().wait(span));
        waited.expect("no flood");
    }

    pub(super) fn snapshot(&self) -> Arc<Snapshot> {
        self.request(SessionRequest::Frame)
    }

    /// Returns the present state of a phone.
    pub(super) fn state(&self, phone: usize) -> Value {
        self.snapshot();
        self.follow(&self.phones[phone].1)()
    }

    /// Sends what the page sends, and returns the status and the JSON of the response.
    pub(super) fn tap(&self, phone: usize, body: &Value) -> (u16, Value) {
        let (status, text) = self.ask("POST /class", &self.phones[phone].1, &body.to_string());
        (status, serde_json::from_str(&text).expect("JSON"))
    }

    pub(super) fn write(&self, phone: usize, value: &str) -> u16 {
        self.tap(phone, &json!({"write": value})).0
    }

    pub(super) fn isolate(&self, node: u16) {
        let shape = PartitionShape::Isolate(NodeId(node));
        self.command(vec![Command::partition(shape)]);
    }

    pub(super) fn heal(&self) {
        self.command(vec![Command::Heal(HealTarget::All)]);
    }
}

/// Returns the sides as the cards show them.
fn sides_of_cards(snapshot: &Snapshot) -> Vec<Vec<NodeId>> {
    snapshot.sides()
}

pub(super) fn draw_cluster(seed: u64, rng: &mut StdRng) -> Scenario {
    let cluster = if seed.is_multiple_of(2) {
        let replicas = rng.random_range(2..=12);
        let copies = rng.random_range(2..=replicas);
        scenario(&format!(
            "{{title: T, cluster: {{replicas: {replicas}, replication: {{leaderless: {{n: {copies}}}}}}}, \
             network: {{latency: 20ms}}, data: {{color: blue}}}}"
        ))
    } else {
        let index = usize::try_from(seed / 2 % PRESETS.len() as u64).expect("a small number");
        built_in(PRESETS[index])
    };
    Scenario {
        phones: PhoneAccess::Offered,
        script: Vec::new(),
        workload: None,
        ..cluster
    }
}

pub(super) fn draw_change(snapshot: &Snapshot, rng: &mut StdRng) -> Vec<Command> {
    let simulation = snapshot.run().simulation();
    let mut nodes = snapshot.present_replicas();
    nodes.shuffle(rng);
    let level = *LEVELS.choose(rng).expect("a level");
    let command = match rng.random_range(0..12) {
        0..5 => {
            let count = rng.random_range(2..=4).min(nodes.len());
            let mut groups: Vec<_> = nodes.drain(..count).map(|node| vec![node]).collect();
            for node in nodes {
                groups[rng.random_range(0..count)].push(node);
            }
            let heals = snapshot.view.walls().map(|wall| HealTarget::One(wall.id));
            let wall = Command::partition(PartitionShape::Groups(groups));
            return heals.map(Command::Heal).chain([wall]).collect();
        }
        5 => Command::Heal(HealTarget::All),
        6 => Command::Set(SettingChange::WriteLevel(level)),
        7 => Command::Set(SettingChange::ReadLevel(level)),
        8 => Command::Members(MemberChange::Add(Arc::new(simulation.proposed_replica()))),
        9 => Command::Members(MemberChange::Remove {
            node: nodes[0],
            force: true,
        }),
        _ => simulation
            .recovery(nodes[0])
            .unwrap_or(Command::Fault(NodeFault::Crash, nodes[0])),
    };
    vec![command]
}

/// Checks that a phone shows the sides of the cards, and returns the side of its home.
fn check_place(state: &Value, snapshot: &Snapshot) -> Vec<NodeId> {
    let sides = sides_of_cards(snapshot);
    let names = |side: &Vec<NodeId>| -> Vec<&str> {
        let names = side.iter().map(|node| snapshot.view.replica_name(*node));
        names.collect()
    };
    let place = &state["place"];
    assert_eq!(
        place["sides"],
        json!(sides.iter().map(names).collect::<Vec<_>>())
    );
    let home = place["home"].as_str().expect("a home");
    let side = sides.iter().position(|side| names(side).contains(&home));
    assert_eq!(place["side"], json!(side), "{state}");
    sides[side.expect("the home has a card")].clone()
}

/// Lets a phone read or write during a partition. Returns true if the label of its side has
/// promised an answer.
fn check_request(class: &Class, phone: usize, is_write: bool) -> bool {
    let state = class.state(phone);
    let before = class.snapshot();
    let side = check_place(&state, &before);
    let body = if is_write {
        json!({"write": state["offers"][0]})
    } else {
        json!({})
    };
    let (status, answer) = class.tap(phone, &body);
    let after = class.snapshot();

    let is_promised = [&before, &after].iter().all(|snapshot| {
        let label = snapshot.side_availability(side[0]);
        label.is_some_and(|it| if is_write { it.can_write } else { it.can_read })
    });
    assert!(
        status == 200 || !is_promised,
        "{}, {body} on {side:?}: {answer}",
        state["title"]
    );
    let advice = answer["try"].as_str().unwrap_or_default();
    assert!(!advice.contains('='), "{answer}");

    // The cards draw the request and its client on the phone's side, and the Timeline uses its home.
    let operation = after.operations.operations.last().expect("an operation");
    let client = &after.view.clients[operation.client.index()];
    assert!(client.has_home);
    assert_eq!(after.view.replica_name(client.node), state["place"]["home"]);
    for node in [
        after.replica_of_client(operation.client),
        after.replica_of_operation(operation),
    ] {
        assert!(
            node.is_some_and(|node| side.contains(&node)),
            "{}: {node:?} is not on {side:?}",
            state["title"]
        );
    }
    is_promised
}

#[test]
fn phones_have_the_sides_of_the_cards_and_an_available_side_serves_them() {
    let mut promised = 0;
    for seed in seeds(runs(72, 600)) {
        let mut rng = StdRng::seed_from_u64(seed);
        let scenario = draw_cluster(seed, &mut rng);
        let mut class = Class::unpaused(
            &Scenario {
                title: format!("seed {seed}"),
                ..scenario
            },
            &["ada", "ben"],
        );
        for step in 0..12 {
            class.command(draw_change(&class.snapshot(), &mut rng));
            if rng.random_ratio(1, 3) {
                let name = format!("guest{step}");
                class.phones.push((name.clone(), class.join(&name)));
            }
            let millis = *[0, 0, 300, 40_000].choose(&mut rng).expect("a time");
            if millis > 0 {
                class.wait(SimDuration::millis(millis));
            }

            let snapshot = class.snapshot();
            for phone in 0..class.phones.len() {
                check_place(&class.state(phone), &snapshot);
            }
            let phone = rng.random_range(0..class.phones.len());
            if sides_of_cards(&snapshot).len() == 1 {
                // The phone gets a client, whose home may leave later.
                class.tap(phone, &json!({}));
                continue;
            }
            for _ in 0..3 {
                promised += u32::from(check_request(&class, phone, rng.random()));
            }
        }
    }
    expect_at_least(promised, 10, "a request on an available side");
}

/// Returns three cities that repair their data after a heal. They read at level ONE.
pub(super) fn cities(write_level: &str, conflicts: &str, data: &str) -> Scenario {
    scenario(&format!(
        "{{title: T, cluster: {{replicas: [oslo, lima, tokyo], conflicts: {conflicts}, replication: \
         {{leaderless: {{n: 3, write: {write_level}, read: one, anti_entropy: after_fault}}}}}}, \
         network: {{latency: 100ms}}, data: {{color: {data}}}}}"
    ))
}

pub(super) const SIX: [&str; 6] = ["ada", "ben", "cyn", "dan", "eva", "fay"];

#[test]
fn homes_are_spread_evenly_and_only_those_at_a_replica_that_leaves_move() {
    let class = Class::unpaused(&cities("one", "last_write_wins", "blue"), &SIX);
    let homes = || -> Vec<Value> {
        let states = (0..SIX.len()).map(|phone| class.state(phone));
        states.map(|state| state["place"]["home"].clone()).collect()
    };
    let dealt = ["oslo", "lima", "tokyo", "oslo", "lima", "tokyo"];
    assert_eq!(homes(), dealt);
    for phone in (0..SIX.len()).rev() {
        class.tap(phone, &json!({}));
    }
    class.command(vec![Command::Fault(NodeFault::Crash, NodeId(1))]);
    assert_eq!(homes(), dealt);

    class.command(vec![Command::Members(MemberChange::Remove {
        node: NodeId(1),
        force: true,
    })]);
    class.wait(SimDuration::secs(60));
    assert_eq!(
        class.snapshot().view.replica(NodeId(1)).membership,
        Membership::Left
    );
    assert_eq!(homes(), ["oslo", "tokyo", "tokyo", "oslo", "oslo", "tokyo"]);
}

#[test]
fn a_phone_takes_the_replicas_of_its_side_in_turn_and_misses_its_own_write() {
    let class = Class::unpaused(&cities("one", "last_write_wins", "blue"), &["ada"]);
    class.isolate(2);
    let taps = [json!({"write": "green"}), json!({}), json!({})];
    let answers = taps.map(|body| {
        let (_, answer) = class.tap(0, &body);
        [answer["at"].clone(), answer["value"].clone()]
    });
    assert_eq!(
        answers,
        [["oslo", "green"], ["lima", "blue"], ["oslo", "green"]]
    );
}

#[test]
fn during_a_script_a_phone_stays_on_its_side_and_lists_a_timeout_without_a_reload() {
    let text = "{title: T, cluster: {replicas: [oslo, lima, tokyo], replication: {leaderless: {n: 3, write: quorum, read: one}}}, \
                data: {color: blue}, script: [{isolate: oslo}, {say: One.}, {say: Two.}]}";
    let class = Class::open(&scenario(text), Seed(1), &["ada", "ben"]);
    class.run_to(2);
    let mut at_ada = class.follow(&class.phones[0].1);
    for _ in 0..3 {
        assert_eq!(class.tap(0, &json!({})).1["at"], "oslo");
        assert_eq!(class.write(1, "red"), 200);
    }
    assert_eq!(class.write(0, "red"), 504);
    while at_ada()["last"][0]["failure"] != "TIMEOUT 1/2" {}
}

#[test]
fn an_open_page_learns_of_the_partition_a_timeout_and_the_end_of_the_class() {
    let class = Class::unpaused(&cities("quorum", "last_write_wins", "blue"), &["ada"]);
    let mut at_ada = class.follow(&class.phones[0].1);
    assert_eq!(
        at_ada()["place"]["sides"],
        json!([["oslo", "lima", "tokyo"]])
    );
    class.isolate(0);
    while at_ada()["place"]["sides"] != json!([["oslo"], ["lima", "tokyo"]]) {}

    let (status, problem) = class.tap(0, &json!({"write": "red"}));
    assert_eq!(
        (status, &problem["try"]),
        (
            504,
            &json!("The write may have happened. Read to find out.")
        )
    );
    while at_ada()["last"][0]["failure"] != "TIMEOUT 1/2" {}
    class.classroom.end();
    while at_ada()["ended"] != true {}
}
