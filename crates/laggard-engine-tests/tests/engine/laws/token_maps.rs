//! A ring whose tokens and positions the preset gives (`docs/members.md#write-a-token-map`).

use std::{collections::BTreeMap, ops::RangeInclusive, sync::Arc};

use laggard_run::RunDetail;
use laggard_session::encode_session;
use laggard_sim::{
    KeyId, NodeId, RandomPurpose, RandomStream, Seed, SimDuration, Simulation,
    action::{Command, MemberChange, NewReplica},
    protocol::Placement,
};
use laggard_support::text::join;
use laggard_testkit::{Cluster, expect_at_least, runs, scenario, seeds};

use crate::laws::quiet::play;

const ZONES: [&str; 2] = ["eu", "us"];
/// The number of keys at the start. The map has one more, which is created later.
const KEYS: usize = 8;

/// A token map as a textbook prints it, which shares no code with the engine.
struct PrintedMap {
    numbers: RangeInclusive<i64>,
    /// One ring, or one for each of [`ZONES`].
    rings: Vec<BTreeMap<i64, NodeId>>,
    copies: usize,
    keys: Vec<i64>,
    /// The number of replicas, including those that have left.
    replicas: usize,
}

impl PrintedMap {
    /// Draws a ring so small that keys often lie exactly at a token.
    fn any(random: &mut RandomStream) -> Self {
        let from = random.below(60).cast_signed() - 40;
        let mut map = Self {
            numbers: from..=from + 35 + random.below(20).cast_signed(),
            rings: vec![BTreeMap::new(); 1 + random.index(2)],
            copies: 1 + random.index(3),
            keys: Vec::new(),
            replicas: 0,
        };
        map.keys = (0..=KEYS).map(|_| map.any_number(random)).collect();
        for ring in 0..map.rings.len() {
            for _ in 0..map.copies + random.index(3) {
                let tokens = map.free_tokens(ring, random);
                map.add(ring, &tokens);
            }
        }
        map
    }

    fn size(&self) -> i64 {
        self.numbers.end() - self.numbers.start() + 1
    }

    fn any_number(&self, random: &mut RandomStream) -> i64 {
        self.numbers.start() + random.below(self.size().cast_unsigned()).cast_signed()
    }

    fn free_tokens(&self, ring: usize, random: &mut RandomStream) -> Vec<i64> {
        let count = 1 + random.index(3);
        let mut tokens = Vec::new();
        while tokens.len() < count {
            let token = self.any_number(random);
            if !self.rings[ring].contains_key(&token) && !tokens.contains(&token) {
                tokens.push(token);
            }
        }
        tokens
    }

    /// Returns the middle of the first of the widest ranges.
    fn default_token(&self, ring: usize) -> i64 {
        let tokens: Vec<i64> = self.rings[ring].keys().copied().collect();
        let mut previous = tokens[tokens.len() - 1] - self.size();
        let mut widest = 0;
        let mut middle = 0;
        for token in tokens {
            if token - previous > widest {
                widest = token - previous;
                middle = token - widest / 2;
            }
            previous = token;
        }
        self.numbers.start() + (middle - self.numbers.start()).rem_euclid(self.size())
    }

    fn add(&mut self, ring: usize, tokens: &[i64]) {
        let node = NodeId::at(self.replicas);
        self.rings[ring].extend(tokens.iter().map(|token| (*token, node)));
        self.replicas += 1;
    }

    /// Returns the replica of each token from `position` on, once around the ring.
    fn tokens_from(&self, ring: usize, position: i64) -> Vec<NodeId> {
        let ring = &self.rings[ring];
        let tokens = ring.range(position..).chain(ring.range(..position));
        tokens.map(|(_, node)| *node).collect()
    }

    fn walk(&self, ring: usize, position: i64) -> Vec<NodeId> {
        let mut listed = Vec::new();
        for node in self.tokens_from(ring, position) {
            if !listed.contains(&node) {
                listed.push(node);
            }
        }
        listed
    }

    fn owners(&self, key: KeyId) -> Vec<NodeId> {
        let walks = (0..self.rings.len()).map(|ring| self.walk(ring, self.keys[key.index()]));
        walks
            .flat_map(|walk| walk.into_iter().take(self.copies))
            .collect()
    }

    fn preset(&self, system: &str) -> String {
        let mut replicas = BTreeMap::<(NodeId, &str), Vec<i64>>::new();
        for (ring, zone) in self.rings.iter().zip(ZONES) {
            for (token, node) in ring.iter().rev() {
                replicas.entry((*node, zone)).or_default().push(*token);
            }
        }
        let replicas = replicas.iter().map(|((node, zone), tokens)| {
            format!("{{name: r{}, zone: {zone}, tokens: {tokens:?}}}", node.0)
        });
        let replicas = join(replicas, ", ");
        let positions = self.keys.iter().enumerate();
        let positions = join(positions.map(|(key, at)| format!("k{key}: {at}")), ", ");
        let data = join((0..KEYS).map(|key| format!("k{key}: old")), ", ");
        let (from, to) = self.numbers.clone().into_inner();
        let copies = match self.rings.len() {
            1 => self.copies.to_string(),
            _ => format!("{{eu: {0}, us: {0}}}", self.copies),
        };
        format!(
            "title: A random token map
system: {system}
cluster:
  replicas: [{replicas}]
  ring: {{from: {from}, to: {to}, keys: {{{positions}}}}}
  replication: {{leaderless: {{n: {copies}, write: one, read: one, anti_entropy: off}}}}
data: {{{data}}}
script: [new_key: k{KEYS}]
"
        )
    }

    /// Lets a replica join or leave, and returns the command that does the same to a run. Each ring
    /// keeps at least N replicas.
    fn change(&mut self, random: &mut RandomStream) -> MemberChange {
        let ring = random.index(self.rings.len());
        let members = self.walk(ring, 0);
        if members.len() > self.copies && random.index(2) == 0 {
            let node = members[random.index(members.len())];
            self.rings[ring].retain(|_, owner| *owner != node);
            return MemberChange::Remove { node, force: false };
        }
        let mut replica = NewReplica {
            zone: Some(ZONES[ring].into()),
            ..NewReplica::named(&format!("r{}", self.replicas))
        };
        if random.index(3) == 0 {
            self.add(ring, &[self.default_token(ring)]);
        } else {
            replica.tokens = self.free_tokens(ring, random);
            self.add(ring, &replica.tokens);
        }
        MemberChange::Add(replica.into())
    }
}

/// Asserts that the owners and the stand-ins of each key are those of `map`, and that the owners
/// hold the initial values.
fn assert_placed_as_printed(cluster: &Cluster, map: &PrintedMap) {
    let simulation = cluster.simulation();
    let case = || encode_session(&cluster.run).expect("a session");
    let placement = Placement::new(simulation.topology(), simulation.settings());
    for key in simulation.key_ids() {
        let owners = map.owners(key);
        assert_eq!(cluster.owners(key), owners, "{key} in\n{}", case());
        for (ring, list) in placement.preference_list(key).enumerate() {
            let list: Vec<NodeId> = list.into_iter().map(|(node, _)| node).collect();
            assert_eq!(list, map.walk(ring, map.keys[key.index()]), "{}", case());
        }
        for node in simulation.node_ids() {
            assert_eq!(
                simulation.is_owner(node, key),
                owners.contains(&node),
                "{}",
                case()
            );
        }
        if key.index() < KEYS {
            let have_value = owners.iter().all(|node| cluster.held(*node, key) == "old");
            assert!(have_value, "{key} in\n{}", case());
        }
    }
}

#[test]
fn the_owners_follow_the_sorted_tokens_across_joins_and_leaves() {
    let mut skips = 0;
    let mut exact_hits = 0;
    let mut moves = 0;
    for seed in seeds(runs(30, 500)) {
        let mut random = Seed(seed).stream(RandomPurpose::Workload, [u64::MAX, 0]);
        let mut map = PrintedMap::any(&mut random);
        let mut cluster = Cluster::new(&map.preset(["cassandra", "dynamo"][random.index(2)]));
        assert_placed_as_printed(&cluster, &map);
        for &position in &map.keys {
            let tokens = map.tokens_from(0, position);
            let walk = map.walk(0, position);
            skips += usize::from(tokens[..map.copies] != walk[..map.copies]);
            exact_hits += usize::from(map.rings[0].contains_key(&position));
        }

        for round in 0..6 {
            cluster.apply(Command::Members(map.change(&mut random)));
            if round == 3 {
                cluster.apply(Command::AddKey(format!("k{KEYS}").into()));
            }
            let simulation = cluster.simulation();
            let placement = Placement::new(simulation.topology(), simulation.settings());
            for key in simulation.key_ids() {
                let present = cluster.owners(key);
                let new = map
                    .owners(key)
                    .into_iter()
                    .find(|node| !present.contains(node));
                assert_eq!(placement.pending_owner(key), new, "seed {seed}, {key}");
                moves += usize::from(new.is_some());
            }
            cluster.wait(SimDuration::secs(90));
            assert_placed_as_printed(&cluster, &map);
        }
    }
    expect_at_least(skips, 1, "keys that skip a token");
    expect_at_least(exact_hits, 1, "keys exactly at a token");
    expect_at_least(moves, 1, "keys that move");
}

#[test]
fn a_saved_session_keeps_the_tokens_of_a_join_and_the_position_of_a_later_key() {
    let mut cluster = Cluster::new(
        "cluster: {replicas: [{name: a, tokens: [10, 55]}], ring: {from: -9, keys: {later: 20}}}
script: [new_key: later]",
    );
    let replica = NewReplica {
        tokens: vec![30, -5],
        ..NewReplica::named("b")
    };
    cluster.apply(Command::Members(MemberChange::Add(replica.into())));

    let saved = encode_session(&cluster.run).expect("a session");
    let mut replayed = laggard_testkit::play(&saved).timeline.simulation().clone();
    assert_eq!(replayed.rings(), cluster.simulation().rings());
    replayed
        .apply(&Command::AddKey("later".into()), &mut Vec::new())
        .expect("a new key");
    assert_eq!(replayed.rings()[0].keys[1], 29);
}

/// Returns a busy run with faults, a join and a leave. `ring` has the first settings of `cluster`.
fn busy_preset(system: &str, ring: &str, copies: usize) -> String {
    format!(
        "title: A busy ring
{system}
cluster: {{{ring}, replication: {{leaderless: {{n: {copies}}}}}}}
network: {{latency: {{uniform: {{min: 5ms, max: 150ms}}}}, loss: 2%}}
data: {{k0: 0, k1: 0, k2: 0, k3: 0, k4: 0, k5: 0}}
workload: {{rate: 2/s, reads: 50%}}
script:
  - crash: b
  - pause: 10s
  - restart: b
  - isolate: c
  - pause: 10s
  - heal: all
  - pause: 5s
  - add_replica: z
  - pause: 50s
  - remove_replica: a
  - pause: 80s
  - workload: stop
"
    )
}

/// Returns the settings that give the tokens and positions of the ring of `simulation`.
fn written_ring(simulation: &Simulation) -> String {
    let ring = &simulation.rings()[0];
    let replicas = ring.tokens.iter().map(|(token, node)| {
        let name = &simulation.replicas()[node.index()].name;
        format!("{{name: {name}, tokens: [{token}]}}")
    });
    let keys = simulation.keys().iter().zip(&ring.keys);
    format!(
        "replicas: [{}], ring: {{to: {}, keys: {{{}}}}}",
        join(replicas, ", "),
        ring.size() - 1,
        join(
            keys.map(|(key, position)| format!("{key}: {position}")),
            ", "
        )
    )
}

#[test]
fn writing_down_the_usual_ring_changes_no_event() {
    for system in ["", "system: cassandra", "system: dynamo", "system: riak"] {
        for seed in seeds(runs(2, 40)).map(Seed) {
            let mut random = seed.stream(RandomPurpose::Workload, [u64::MAX, 0]);
            let copies = 2 + random.index(2);
            let replicas = format!("replicas: {}", copies + 1 + random.index(3));
            let usual = Arc::new(scenario(&busy_preset(system, &replicas, copies)));
            let ring = written_ring(&Simulation::new(Arc::clone(&usual), seed));
            let written = Arc::new(scenario(&busy_preset(system, &ring, copies)));

            let (report, expected) = play(&usual, seed, RunDetail::Trace);
            let (_, facts) = play(&written, seed, RunDetail::Trace);
            assert!(report.timeline.simulation().topology().has_left(NodeId(0)));
            for (fact, expected) in facts.iter().zip(&expected) {
                assert_eq!(fact, expected, "{seed:?}\n{}", written.text);
            }
            assert_eq!(facts.len(), expected.len(), "{seed:?}\n{}", written.text);
        }
    }
}
