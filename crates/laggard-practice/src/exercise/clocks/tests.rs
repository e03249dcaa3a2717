//! The laws of typed diagrams, and their errors. The reports are stored in `tests/exercises/clocks`.

use std::collections::BTreeSet;

use laggard_sim::data::CausalOrder;
use laggard_support::text::join;
use laggard_testkit::{TestRng, expect_at_least, rng, runs};
use rand::{RngExt as _, seq::SliceRandom as _};

use super::{
    ClockExercise, EventDiagram,
    error::Mistake,
    reader::{MAX_EVENTS, MAX_PROCESSES, read},
};

/// A diagram whose events are numbered in an order in which they can happen.
struct RandomDiagram {
    /// The process of each event.
    owners: Vec<usize>,
    messages: BTreeSet<(usize, usize)>,
    /// The last event inside the cut, for some processes.
    cut: Vec<usize>,
}

impl RandomDiagram {
    fn new(rng: &mut TestRng) -> Self {
        let processes = rng.random_range(2..=MAX_PROCESSES);
        let count = rng.random_range(2..30);
        let owners: Vec<usize> = (0..count).map(|_| rng.random_range(0..processes)).collect();
        let pairs = (0..count).map(|_| (rng.random_range(0..count), rng.random_range(0..count)));
        let messages = pairs
            .filter(|(from, to)| from < to && owners[*from] != owners[*to])
            .collect();
        let mut cut: Vec<usize> = (0..count).collect();
        cut.shuffle(rng);
        cut.truncate(rng.random_range(1..=count));
        cut.sort_by_key(|event| owners[*event]);
        cut.dedup_by_key(|event| owners[*event]);
        Self {
            owners,
            messages,
            cut,
        }
    }

    fn text(&self, rng: &mut TestRng) -> String {
        let names = |events: Vec<usize>| join(events.iter().map(|it| format!("e{it}")), " ");
        let mut rows = vec![format!("cut: {}", names(self.cut.clone()))];
        for process in BTreeSet::from_iter(&self.owners) {
            let events = (0..self.owners.len()).filter(|it| self.owners[*it] == *process);
            rows.push(format!("P{process}: {}", names(events.collect())));
        }
        rows.extend(
            self.messages
                .iter()
                .map(|(from, to)| format!("e{from} -> e{to}")),
        );
        rows.shuffle(rng);
        rows.join(" / ")
    }

    /// Returns the events to which a path leads from `start`.
    fn reached_from(&self, start: usize) -> BTreeSet<usize> {
        let mut reached = BTreeSet::from([start]);
        for to in start + 1..self.owners.len() {
            let is_step = |from: &usize| {
                self.owners[*from] == self.owners[to] || self.messages.contains(&(*from, to))
            };
            if reached.iter().any(is_step) {
                reached.insert(to);
            }
        }
        reached.remove(&start);
        reached
    }

    fn is_inside(&self, event: usize) -> bool {
        let mut cut = self.cut.iter();
        cut.any(|last| self.owners[*last] == self.owners[event] && event <= *last)
    }
}

fn for_diagrams(mut check: impl FnMut(&RandomDiagram, &EventDiagram, &str)) {
    let mut rng = rng();
    for _ in 0..runs(200, 2_000) {
        let random = RandomDiagram::new(&mut rng);
        let text = random.text(&mut rng);
        assert!(ClockExercise::is_meant(&text), "{text}");
        let Ok(ClockExercise::Diagram(diagram)) = read(&text) else {
            panic!("{text}");
        };
        check(&random, &diagram, &text);
    }
}

#[test]
fn one_vector_is_below_another_exactly_if_a_path_joins_their_events() {
    for_diagrams(|random, diagram, text| {
        let number = |event: usize| diagram.events[event].name[1..].parse().expect("a number");
        for one in 0..diagram.events.len() {
            let reached = random.reached_from(number(one));
            for other in 0..diagram.events.len() {
                let has_path = reached.contains(&number(other));
                let is_below = diagram.relation(one, other) == CausalOrder::Before;
                assert_eq!(is_below, has_path, "{one} and {other} in {text}");
                let is_earlier = diagram.events[one].lamport < diagram.events[other].lamport;
                assert!(is_earlier || !has_path, "{one} and {other} in {text}");
            }
        }
    });
}

#[test]
fn a_cut_is_consistent_exactly_if_no_message_crosses_it_backwards() {
    let mut counts = [0_usize; 2];
    for_diagrams(|random, diagram, text| {
        let crosses =
            |(from, to): &(usize, usize)| !random.is_inside(*from) && random.is_inside(*to);
        let is_consistent = diagram.orphans(&diagram.cuts[0]).is_empty();
        assert_eq!(
            is_consistent,
            !random.messages.iter().any(crosses),
            "{text}"
        );
        counts[usize::from(is_consistent)] += 1;
    });
    expect_at_least(counts[0], 300, "inconsistent cuts");
    expect_at_least(counts[1], 300, "consistent cuts");
}

#[test]
fn a_damaged_text_is_read_or_refused_without_a_panic() {
    const PIECES: [&str; 14] = [
        "(", ")", ":", "?", "->", "/", "send(m)", "recv(m)", "=", "{", "é", "→", "cut:", "9",
    ];
    let mut rng = rng();
    for _ in 0..runs(200, 2_000) {
        let mut text = RandomDiagram::new(&mut rng).text(&mut rng);
        if rng.random() {
            text = "u = (1, 2) / v = {A:1, B=2} [3 4]".to_owned();
        }
        let place = rng.random_range(0..text.len());
        let end = text.len().min(place + rng.random_range(0..3));
        text.replace_range(place..end, PIECES[rng.random_range(0..PIECES.len())]);
        ClockExercise::is_meant(&text);
        if let Err(errors) = ClockExercise::read("text", &text) {
            assert!(errors.to_string().contains("help"), "{text}");
        }
    }
}

#[test]
fn an_error_points_at_its_text() {
    let name = str::to_owned;
    let processes = join((0..=MAX_PROCESSES).map(|it| format!("P{it}: e{it}")), " / ");
    let events = format!(
        "P: {}",
        join((0..=MAX_EVENTS).map(|it| format!("e{it}")), " ")
    );
    for (text, mistake, marked) in [
        (
            "P: a b / Q: c d / b -> c, d -> a",
            Mistake::Cycle(name("a → b → c → d → a")),
            "a",
        ),
        (
            "P: recv(m) send(m)",
            Mistake::Cycle(name("P.1 → P.2 → P.1")),
            "recv(m)",
        ),
        (
            "P: a / Q: b / a -> B",
            Mistake::UnknownEvent(name("B")),
            "B",
        ),
        (
            "P: a / p: b",
            Mistake::SimilarLabels(name("P"), name("p")),
            "p",
        ),
        (
            "P: a s1 / Q: r1 / cut: r1",
            Mistake::PairedByName(name("s1"), name("r1")),
            "r1",
        ),
        (
            "P: a then b / Q: c / a -> c",
            Mistake::MalformedEvent,
            "then",
        ),
        ("P: a / Q: b a", Mistake::Repeated(name("a")), "a"),
        (
            "P: send(m) / Q: send(m)",
            Mistake::Repeated(name("send(m)")),
            "send(m)",
        ),
        (
            "P: a / Q: receive(m)",
            Mistake::NeverSent(name("m")),
            "receive(m)",
        ),
        (
            "P: send(m) to Q / Q: recv(m)",
            Mistake::MalformedEvent,
            "to",
        ),
        ("P: a -> b / Q: c / a -> c", Mistake::ArrowInProcess, "->"),
        (
            "P: a b / a -> b",
            Mistake::WithinProcess(name("P")),
            "a -> b",
        ),
        ("P: a b / cut: a b", Mistake::TwoInCut(name("P")), "b"),
        ("P: a b / cut: (1, 0)", Mistake::MalformedCut, "(1,"),
        ("P: send(m) / b?", Mistake::UnknownEvent(name("b")), "b"),
        ("P: W(x)1 send(m)", Mistake::ReadOrWrite, "W(x)1"),
        (
            "initial: Q=1 / P: send(m)",
            Mistake::UnknownProcess(name("Q")),
            "Q",
        ),
        ("u = (1,2) / v = (1,2,3)", Mistake::UnequalLength(2), "v"),
        ("u = (1,2) / v = {A:1}", Mistake::PartlyNamed, "u"),
        ("u = (1,-2) / v = (1,2)", Mistake::MalformedVector, "-2)"),
        ("u = (1,2) / P: a", Mistake::VectorsAndDiagram, "u"),
        (
            &processes,
            Mistake::TooLarge(MAX_PROCESSES, "processes"),
            "P8",
        ),
        (&events, Mistake::TooLarge(MAX_EVENTS, "events"), "e200"),
    ] {
        let (found, range) = read(text).expect_err(text);
        assert_eq!((found, &text[range]), (mistake, marked), "{text}");
    }
}
