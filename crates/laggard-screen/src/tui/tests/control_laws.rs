//! Laws of the controls that a newcomer sees first: the latency, and the row of keys.

use laggard_explain::sentences::short_duration_range;
use laggard_sim::{NodeStatus, SimDuration, net::LatencyDistribution};
use laggard_testkit::{rng, runs};
use rand::seq::IndexedRandom as _;

use super::walk::{Input, Law, LawResult, Moment, Start, Walker, parse, require};
use crate::tui::keys::Action;

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "the keys that write, read, partition and crash stay in their columns",
        |it| !fixed_keys(it).is_empty(),
        keys_stay,
    ),
    Law::when(
        "whatever undoes a standing fault is named on the screen",
        |it| {
            it.tab.is_some() && it.is_at_least(80, 18) && !it.has_remote && !remedies(it).is_empty()
        },
        remedies_are_named,
    ),
];

/// Returns the words of the keys that would end a fault, by the state of the simulation.
fn remedies(moment: &Moment) -> Vec<&'static str> {
    let simulation = moment.newest.run().simulation();
    let selected = moment.selection.replica;
    let mut pairs = simulation
        .node_ids()
        .flat_map(|from| simulation.node_ids().map(move |to| (from, to)));
    let mut words = Vec::new();
    if pairs.any(|(from, to)| simulation.partitions().blocks(from, to)) {
        words.push("P heal");
    }
    if !moment.newest.view.is_up(selected) && !moment.newest.is_gone(selected) {
        let is_frozen = moment.newest.view.replica(selected).status == NodeStatus::Frozen;
        words.push(if is_frozen { "C thaw" } else { "C restart" });
    }
    words
}

fn remedies_are_named(moment: &Moment) -> LawResult {
    let row = moment.rows().last().ok_or("no row of keys")?;
    let missing = remedies(moment)
        .into_iter()
        .find(|words| !row.contains(words));
    require(missing.is_none(), || format!("no {missing:?}"))
}

/// Returns each of these keys in the last row, with its column. A remote has a row of its own.
fn fixed_keys(moment: &Moment) -> Vec<(Action, u16)> {
    let last_row = moment.frame.hints.iter().map(|(area, _)| area.y).max();
    let hints = moment.frame.hints.iter().filter(|(area, action)| {
        Some(area.y) == last_row
            && !moment.has_remote
            && matches!(
                action,
                Action::Write | Action::Read | Action::Isolate | Action::Crash
            )
    });
    hints.map(|(area, action)| (*action, area.x)).collect()
}

fn keys_stay(moment: &Moment) -> LawResult {
    let now = fixed_keys(moment);
    let earlier = moment
        .history()
        .filter(|it| it.frame.size == moment.frame.size);
    let mut rows = earlier.map(fixed_keys).filter(|keys| !keys.is_empty());
    // A narrower row has fewer fixed places, and may suggest one of the other keys.
    let has_all = moment.frame.size.width >= 80;
    let has_moved =
        |(action, column): &(Action, u16)| now.iter().any(|it| it.0 == *action && it.1 != *column);
    let other = rows.find(|keys| keys.iter().any(has_moved) || (has_all && *keys != now));
    require(other.is_none(), || {
        format!("they were at {other:?}, and are at {now:?}")
    })
}

/// Returns the delays of all links, from the links themselves.
fn range_of_links(moment: &Moment) -> String {
    let network = moment.newest.run().simulation().network();
    let mut delays: Vec<SimDuration> = Vec::new();
    for from in moment.newest.node_ids() {
        for to in moment.newest.node_ids().filter(|to| *to != from) {
            delays.extend(match network.profile(from, to).delay {
                LatencyDistribution::Uniform { min, max } => {
                    [min, max].map(|end| end.scaled(network.latency_percent))
                }
                _ => [network.typical(from, to); 2],
            });
        }
    }
    delays.sort();
    short_duration_range(delays[0], delays[delays.len() - 1])
}

#[test]
fn each_latency_on_the_screen_is_the_time_that_the_links_take() {
    let changes = [
        "+",
        "-",
        "+ +",
        "-×8",
        "+×9",
        r#": "latency 5s" Enter"#,
        r#": "latency 80" Enter"#,
        r#": "latency 250ms" Enter"#,
    ];
    let others = [
        "",
        "w",
        "1 l 3 + Esc",
        "2 l - Esc",
        r#": "add replica" Enter"#,
        r#": "hints" Enter"#,
    ];
    let mut rng = rng();
    for _ in 0..runs(6, 60) {
        let preset = ["favorite-color", "quorum", "redis-failover"]
            .choose(&mut rng)
            .expect("one");
        let mut walker = Walker::new(Start::built_in(preset).open(), &[]);
        let mut typed = format!("{preset}: w");
        walker.give_all(&parse("w"));
        for _ in 0..6 {
            let [other, change] =
                [&others[..], &changes].map(|it| it.choose(&mut rng).expect("one"));
            let keys = format!("{other} {change}");
            typed = format!("{typed} {keys}");
            walker.give_all(&parse(&keys));
            // The cards, the Timeline and the events.
            for tab in 0..4 {
                walker.give(Input::Look);
                let moment = walker.moment().expect("a frame");
                let screen = moment.rows().join("\n");
                let range = range_of_links(moment);
                let context = format!("{typed}, tab {tab}: {range}\n{screen}");
                assert!(!screen.contains(['%']) || tab == 3, "{context}");
                assert!(!screen.contains("latency ×"), "{context}");
                let mut told = screen.match_indices("atency is now ");
                let is_true =
                    |(at, lead): (usize, &str)| screen[at + lead.len()..].starts_with(&range);
                assert!(told.all(is_true), "{context}");
                let has_control = screen.contains(&format!("latency - {range} +"));
                assert!(has_control || screen.contains("at first: "), "{context}");
                if let Some(story) = moment.frame.story.map(|area| moment.text_of(area))
                    && let Some((_, last)) = story.rsplit_once("latency ")
                    && !last.contains('›')
                    && !moment.has_refusal
                {
                    // A label that is repeated ends with its count.
                    assert_eq!(
                        last.split(" (").next().map(str::trim),
                        Some(&*range),
                        "{context}"
                    );
                }
                walker.give_all(&parse("Tab"));
            }
        }
    }
}
