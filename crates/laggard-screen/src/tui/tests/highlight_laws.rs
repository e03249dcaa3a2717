//! The list of what a frame must tell follows from the run, and each frame tells all of it.

use std::collections::BTreeSet;

use laggard_explain::sentences::Failure;
use laggard_run::check::{
    AnomalyKind,
    run_history::{FaultKind, RunOperation},
};
use laggard_sim::{NodeId, NodeStatus, net::PartitionShape};
use laggard_support::text_layout::cells;
use laggard_testkit::{sample, scenario};
use laggard_view::{Alarm, Highlight, Snapshot, VerdictKind};
use laggard_widgets::drawn::{DrawnItem, WordKind};
use ratatui::buffer::Buffer;

use super::{
    driver::Driver,
    truth::text_of,
    walk::{Law, LawResult, Moment, Start, assert_laws_hold, require},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "each item of the list is drawn, told or counted",
        |it| it.shows_footer && !it.snapshot.highlights().items.is_empty(),
        tells_each_item,
    ),
    Law::when(
        "the list has the faults that stand",
        Moment::has_new_state,
        |it| has_the_standing_faults(&it.newest),
    ),
    Law::when(
        "the list has only true verdicts",
        |it| it.has_new_state() && !it.newest.highlights().announcements.is_empty(),
        |it| has_only_true_verdicts(&it.newest),
    ),
    Law::when(
        "the list has what has just happened",
        |it| it.has_new_state() && it.newest.script.stage_ending.is_none(),
        has_the_latest_events,
    ),
];

/// Returns the word that any text for `item` must have, if it has such a word.
fn required_word(item: Highlight, snapshot: &Snapshot) -> Option<&'static str> {
    Some(match item {
        Highlight::Verdict(op) => snapshot.highlights().verdict_on(op)?.word(),
        Highlight::Alarm(Alarm::ProgramError) => "ERROR",
        Highlight::Alarm(Alarm::MessageRate) => "/s",
        Highlight::Alarm(Alarm::SplitBrain) => "PRIMAR",
        Highlight::Alarm(Alarm::AtRisk(_)) => "AT RISK",
        Highlight::Alarm(Alarm::Lost(_)) => "LOST",
        _ => return None,
    })
}

fn without_blanks(text: &str) -> String {
    text.split_whitespace().collect()
}

fn is_spelled_out(sign: char, moment: &Moment) -> bool {
    moment.styles().glyphs.is_ascii() && "→←↔±≥≤°".contains(sign)
}

/// Returns the parts of `text` as a finished frame holds them. ASCII spells some signs out in as many
/// cells as are free, so the text is divided at those.
fn in_cells(text: &str, moment: &Moment) -> Vec<String> {
    let parts = text.split(|sign| sign == '\n' || is_spelled_out(sign, moment));
    let finished = parts.map(|part| {
        let mut buffer = Buffer::with_lines([part]);
        moment.styles().finish_frame(&mut buffer);
        without_blanks(&text_of(&buffer, buffer.area))
    });
    finished.collect()
}

/// Returns true if the cells still hold the text that a picture has drawn for an item.
fn is_readable(DrawnItem { item, text, area }: &DrawnItem, moment: &Moment) -> bool {
    // A sign that ASCII spells out pushes the rest of its row to the right.
    let signs = text.matches(|sign| is_spelled_out(sign, moment)).count();
    let spill = u16::from(moment.styles().glyphs.is_ascii()).max(cells(2 * signs));
    let area = &ratatui::layout::Rect {
        width: area.width + spill,
        ..*area
    }
    .intersection(moment.buffer.area);
    let large = moment.large_words(WordKind::Verdict);
    let large = large.filter(|word| word.area.intersects(*area));
    let cells = large.map(|word| word.text.clone());
    let cells = without_blanks(&cells.chain([moment.text_of(*area)]).collect::<String>());
    let word = required_word(*item, &moment.snapshot).unwrap_or_default();
    !text.trim().is_empty()
        && without_blanks(text).contains(&without_blanks(word))
        && in_cells(text, moment).iter().all(|it| cells.contains(it))
}

fn tells_each_item(moment: &Moment) -> LawResult {
    let frame = &moment.frame;
    let highlights = moment.snapshot.highlights();
    let mut drawn = frame.drawn.clone();
    if let Some((row, statement)) = &frame.told {
        drawn.add(statement.items.iter().copied(), &statement.line, *row);
    }
    let mut others = highlights.items.clone();
    others.retain(|item| {
        let mut own = drawn.items.iter().filter(|it| it.item == *item);
        !own.any(|it| is_readable(it, moment))
            && frame.captioned.map(Highlight::Operation) != Some(*item)
    });
    let row = frame.told.as_ref().map(|(row, _)| moment.text_of(*row));
    let row = row.unwrap_or_default();
    let count = format!(" +{}", others.len());
    let is_counted = row.trim_end().trim_end_matches(" more").ends_with(&count)
        && highlights.subject.is_none_or(|it| !others.contains(&it));
    require(others.is_empty() || is_counted, || {
        drawn.items.retain(|it| others.contains(&it.item));
        format!("{others:?} cannot be read in {:?}", drawn.items)
    })
}

fn has_the_standing_faults(snapshot: &Snapshot) -> LawResult {
    let simulation = snapshot.run().simulation();
    let is_up = |node: NodeId| simulation.status(node) == NodeStatus::Up;
    let nodes = simulation.node_ids();
    let nodes: Vec<_> = nodes
        .filter(|node| is_up(*node) || !simulation.topology().has_left(*node))
        .collect();
    let mut expected = BTreeSet::new();
    for &one in &nodes {
        expected.extend((!is_up(one)).then_some(Highlight::Outage(one)));
        for shape in snapshot.view.partitions.iter().map(|it| &it.shape) {
            for &other in nodes.iter().filter(|other| shape.blocks(one, **other)) {
                expected.insert(match shape {
                    PartitionShape::Link(..) | PartitionShape::OneWay { .. } => {
                        Highlight::Cut([one.min(other), one.max(other)])
                    }
                    _ => Highlight::Partition,
                });
            }
        }
    }
    if snapshot.has_cache() {
        let down = snapshot.drawn_caches();
        let down = down.filter(|cache| simulation.is_cache_down(*cache));
        expected.extend(down.map(Highlight::CacheOutage));
    }
    let clients = snapshot.view.active_clients().map(|(client, _)| client);
    let cut_off = clients.filter(|it| snapshot.view.cuts_of_client(*it).count() > 0);
    expected.extend(cut_off.map(Highlight::ClientCut));

    let listed = snapshot.highlights().items.iter().copied();
    let listed = listed.filter(|item| match *item {
        Highlight::Operation(_) | Highlight::Verdict(_) | Highlight::Alarm(_) => false,
        // The database of a running SQL server may be down too.
        Highlight::Outage(node) => !is_up(node) || snapshot.view.replica(node).sql.is_none(),
        _ => true,
    });
    let listed: BTreeSet<_> = listed.collect();
    require(listed == expected, || {
        format!("it has {listed:?}, and not {expected:?}")
    })
}

fn has_only_true_verdicts(snapshot: &Snapshot) -> LawResult {
    let ledger = snapshot.run().ledger();
    let losses = ledger.losses(snapshot.run().simulation());
    let is_lost = |write| losses.iter().any(|loss| loss.write == write);
    let highlights = snapshot.highlights();
    for &item in &highlights.items {
        let is_true = match item {
            Highlight::Verdict(op) => {
                let operation = snapshot.operations.operation(op).ok_or("no operation")?;
                let failure = operation.answer.as_ref().map(Failure::of);
                match highlights.verdict_on(op).ok_or("no verdict")? {
                    VerdictKind::Failed(it) => match failure {
                        Some(failure) => failure == Some(*it),
                        None => operation.attempts.is_some(),
                    },
                    _ if snapshot.script.has_question() => false,
                    VerdictKind::Lost(write) => {
                        operation.write() == Some(*write) && is_lost(*write)
                    }
                    VerdictKind::Counted(times) => operation.all_accepted().len() >= *times,
                    VerdictKind::Anomaly(incident) => {
                        incident.witness == op
                            && (incident.word() != "STALE" || operation.staleness.is_some())
                    }
                    VerdictKind::Wrong => snapshot.script.stage_failure().is_some(),
                    VerdictKind::Mitigation(_) => failure == Some(None),
                }
            }
            Highlight::Alarm(Alarm::SplitBrain) => snapshot.view.rival_primaries().len() > 1,
            Highlight::Alarm(Alarm::Lost(write)) => is_lost(write),
            Highlight::Alarm(Alarm::AtRisk(write)) => !is_lost(write),
            _ => true,
        };
        require(is_true, || format!("{item:?} is false"))?;
    }
    Ok(())
}

fn has_the_latest_events(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let items = &snapshot.highlights().items;
    let has_question = snapshot.script.has_question();
    let mut expected = Vec::new();
    let last_fault = snapshot.operations.faults.last().map(|it| it.position);
    let is_shown = |it: &&RunOperation| !it.by_workload && it.key == snapshot.focus.key;
    if let Some(latest) = snapshot.operations.operations.last().filter(is_shown) {
        let has_just_ended = latest.returned.is_some_and(|end| {
            end.position == snapshot.run().position() && Some(end) >= last_fault
        });
        let has_failed = latest.answer.as_ref().is_some_and(|it| !it.is_ok());
        let is_stale = latest.staleness.is_some() && !has_question;
        expected.extend(
            latest
                .answer
                .is_none()
                .then_some(Highlight::Operation(latest.op)),
        );
        if has_just_ended && (has_failed || is_stale) {
            expected.push(Highlight::Verdict(latest.op));
        }
    }
    if !snapshot.view.split_brain_primaries().is_empty() && !has_question {
        expected.push(Highlight::Alarm(Alarm::SplitBrain));
    }
    expected.retain(|item| !items.contains(item));
    require(expected.is_empty(), || format!("it lacks {expected:?}"))?;

    let announcements = &snapshot.highlights().announcements;
    let has_loss =
        snapshot.highlights().has_loss || announcements.iter().any(|it| it.topic.is_loss());
    require(has_loss || has_question || !has_just_lost(snapshot), || {
        "it lacks the lost write".to_owned()
    })?;

    let named = snapshot.caption().kind.operation();
    let named = named.filter(|op| snapshot.operations.operation(*op).is_some());
    let first = items.first().and_then(|item| item.operation());
    require(
        named.is_none() || named == first || snapshot.is_told_by_script(),
        || format!("the caption speaks of {named:?}, and the list begins with {first:?}"),
    )
}

/// Returns true if the latest anomaly is a lost write of the focused key, and neither a write nor a
/// new fault has followed. The losses of a workload are only counted.
fn has_just_lost(snapshot: &Snapshot) -> bool {
    let ledger = snapshot.run().ledger();
    let Some(loss) = ledger.anomalies().iter().next_back() else {
        return false;
    };
    let step = loss.position.step;
    let mut faults = snapshot.operations.faults.iter();
    let is_new_fault = |kind: &FaultKind| !matches!(kind, FaultKind::Healed { .. });
    loss.kind == AnomalyKind::LostWrite
        && loss.key == snapshot.focus.key
        && snapshot
            .findings
            .losses
            .iter()
            .any(|it| Some(it.write) == loss.write)
        && !snapshot.run().simulation().has_had_workload()
        && ledger.records(loss.key).all(|it| it.accepted.step <= step)
        && !faults.any(|it| it.position.position.step > step && is_new_fault(&it.kind))
}

const FOUR_CACHES: &str = "
cluster: {replicas: 7, replication: {leaderless: {n: 3}}}
cache: {instances: [web1, web2, web3, web4]}
clients: [{name: ann, cache: web1}, {name: cleo, cache: none}]
data: {price: 10}";

const THREE_KEYS: &str = "
cluster: {replicas: 5, replication: {leaderless: {n: 3}}}
cache: {}
data: {x: 1, y: 2, z: 3}";

#[test]
fn crowded_screens_tell_their_lists_on_every_tab_and_at_the_smallest_sizes() {
    let sizes = ["80x24", "60x18", "40x28"];
    let tour = sizes.map(|size| format!("(resize {size}); Tab; Tab; Tab; Tab;"));
    for (start, keys) in sample(
        [
            (Start::new(scenario(FOUR_CACHES)), "5 c i r;"),
            (
                Start::new(scenario(THREE_KEYS)),
                "w (1 s) a w (1 s) a w (1 s) 2 c w (1 s);",
            ),
            (
                Start::new(scenario("{cluster: {replicas: 25}, data: {x: 0}}")),
                "1 l 2 x Esc 3 c 4 c 5 z 6 p 1 w 7 r;",
            ),
            (
                Start::built_in("favorite-color"),
                r#"w 2 r : "compare" Enter Enter; 3 c;"#,
            ),
        ],
        1,
    ) {
        assert_laws_hold(&start, &format!("{keys} {}", tour.join(" ")));
    }
}

#[test]
fn the_row_names_a_refusal_that_has_no_card() {
    let mut driver = Driver::played(scenario(FOUR_CACHES), "5cir");
    let rows = [(80, 24), (60, 18), (40, 28)].map(|(width, height)| {
        let buffer = driver.buffer(width, height);
        let row = driver.ui.frame.told.as_ref().map(|(row, _)| *row);
        row.map_or_else(String::new, |row| {
            text_of(&buffer, row).trim_end().to_owned()
        })
    });
    insta::assert_snapshot!(rows.join("\n"));
}

#[test]
fn a_calm_screen_has_no_row_of_untold_items() {
    for keys in ["w", "w2r", "3p", "3c", "w⇥", "w2r⇥", "w2r⇥⇥", "w⇥⇥⇥"] {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(keys);
        let text = driver.text(80, 24);
        assert!(driver.ui.frame.told.is_none(), "{keys}\n{text}");
    }
}

#[test]
fn a_question_hides_no_value_from_which_its_answer_follows() {
    let mut driver = Driver::built_in("five-writes");
    while !driver.snapshot().script.has_question() {
        driver.keys("n");
        driver.wait_for_script();
    }
    assert_eq!(driver.snapshot().hidden_replica(), None);
}

#[test]
fn a_wall_does_not_divide_the_line_of_two_clients_at_one_replica() {
    assert_laws_hold(&Start::built_in("chain"), "n×2 2 r (2500 ms) n×2 i p r;");
}
