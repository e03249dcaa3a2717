//! The row of the story keeps the last commands and their outcomes, and all of it is true.

use laggard_sim::{EventKind, NodeId, OperationId, RunPosition, action::Command};
use laggard_view::{OperationPart, Snapshot, StoryEntry};

use super::{
    driver::Driver,
    truth::text_of,
    walk::{Law, LawResult, Moment, require},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "the story has every operation",
        |it| it.has_new_state() && it.newest.story().is_some(),
        has_every_operation,
    ),
    Law::when(
        "the story has only true consequences",
        |it| {
            it.has_new_state()
                && it
                    .newest
                    .story()
                    .is_some_and(|story| story.entries.iter().any(is_consequence))
        },
        has_only_true_consequences,
    )
    .at_least(3),
    Law::when(
        "no outcome stands before a command that preceded it",
        |it| it.has_new_state() && it.newest.story().is_some(),
        has_causes_first,
    ),
];

const OVERTAKEN: &str = "1l3++⎋1w|||2w|||||||||||||";

fn played(keys: &str) -> Driver {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(keys);
    driver
}

fn row(driver: &mut Driver, width: u16, height: u16) -> Option<String> {
    let buffer = driver.buffer(width, height);
    Some(
        text_of(&buffer, driver.ui.frame.story?)
            .trim_end()
            .to_owned(),
    )
}

#[test]
fn stories_with_and_without_an_anomaly() {
    let stories = [
        OVERTAKEN,
        "K▼▼►►⎋3c1wr",
        ":primary⏎⎋3c1w||3C||||||||||||r",
        ":primary⏎⎋3c1w|||w||||3C||||||||||||r",
        ":primary⏎⎋:failover⏎w||c||||||||||||||||||||2r",
        "w2r ||||r",
        "3pw|1w||||P||||",
        ":siblings⏎⎋3pw|1w||||P||||r",
        ":counter⏎⎋3pww|1w||||P||||r",
        "w||||K▼▼►►⎋w|||||||",
        ":quorum⏎⎋3c1w|||||r",
        "w||||W1 key=x⏎||||2r",
        "w|w|w|w|w|w|w|w|w|",
    ];
    let rows = stories.map(|keys| {
        format!(
            "{keys}\n{}",
            row(&mut played(keys), 80, 24).unwrap_or_default()
        )
    });
    insta::assert_snapshot!(rows.join("\n\n"));
}

#[test]
fn the_row_appears_with_the_third_command_unless_the_ribbons_do() {
    let mut driver = played("w2r");
    assert_eq!(row(&mut driver, 80, 24), None);
    let cards = driver.ui.frame.cards.clone();
    driver.keys("r");
    assert!(row(&mut driver, 80, 24).is_some());
    assert_eq!(driver.ui.frame.cards, cards);
    assert!(row(&mut driver, 60, 18).is_some());
    assert_eq!(row(&mut driver, 120, 36), None);
}

/// Plays the run again, and returns true if `node` was fresh after it had stored a write.
fn has_caught_up(snapshot: &Snapshot, node: NodeId) -> bool {
    let mut rerun = snapshot.run().restarted();
    let facts = snapshot.run().fact_log().facts();
    let mut stores =
        facts.filter(|fact| matches!(fact.kind, EventKind::Stored { node: at, .. } if at == node));
    stores.any(|fact| {
        rerun.replay_to(snapshot.run(), fact.position);
        let simulation = rerun.simulation();
        let is_lost = |write: &_| {
            snapshot
                .findings
                .losses
                .iter()
                .any(|loss| loss.write == *write)
        };
        let shown = snapshot.shown_keys();
        simulation
            .key_ids()
            .filter(|key| shown.contains(key) && simulation.is_owner(node, *key))
            .all(|key| {
                let staleness =
                    rerun
                        .ledger()
                        .staleness(key, simulation.held(node, key), simulation);
                staleness.is_none_or(|stale| stale.missing.iter().all(is_lost))
            })
    })
}

fn is_consequence(entry: &StoryEntry<'_>) -> bool {
    matches!(entry, StoryEntry::Ignored(..) | StoryEntry::CaughtUp(..))
}

fn has_only_true_consequences(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    for entry in snapshot.story().ok_or("no story")?.entries {
        let is_true = match &entry {
            StoryEntry::Ignored(node, write) => {
                let held = snapshot.run().simulation().held(*node, write.key);
                !held.contains(&write.versions()[0])
            }
            StoryEntry::CaughtUp(nodes, _) => {
                let has_forgotten =
                    snapshot.run().fact_log().complete_since() > RunPosition::default();
                has_forgotten || nodes.iter().all(|node| has_caught_up(snapshot, *node))
            }
            StoryEntry::Operation(..) | StoryEntry::Command(_) | StoryEntry::Promoted(..) => true,
        };
        require(is_true, || format!("{entry:?}"))?;
    }
    Ok(())
}

/// Returns the operations of the story, the oldest first.
fn told_operations(snapshot: &Snapshot) -> Vec<OperationId> {
    let entries = snapshot.story().into_iter().flat_map(|story| story.entries);
    let told = entries.filter_map(|entry| match entry {
        StoryEntry::Operation(operation, OperationPart::Whole | OperationPart::Request, _) => {
            Some(operation.op)
        }
        _ => None,
    });
    let mut told: Vec<_> = told.collect();
    told.sort();
    told
}

/// A story that is not whole has the latest operations on the shown keys.
fn has_every_operation(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let keys = snapshot.shown_keys();
    let log = snapshot.run().log()[..snapshot.run().applied_commands()].iter();
    let submitted: Vec<OperationId> = log
        .filter(|logged| matches!(&logged.command, Command::Submit(it) if keys.contains(&it.key)))
        .map(|logged| logged.op)
        .collect();
    let told = told_operations(snapshot);
    let is_whole = snapshot.story().ok_or("no story")?.is_whole;
    require(
        submitted.ends_with(&told) && (told == submitted || !is_whole),
        || format!("it has {told:?} of {submitted:?}"),
    )
}

fn has_causes_first(moment: &Moment) -> LawResult {
    // The latest answer or verdict that the entries so far have told.
    let mut told = 0;
    for entry in moment.newest.story().ok_or("no story")?.entries {
        match entry {
            StoryEntry::Operation(_, OperationPart::Request, _) => {}
            StoryEntry::Operation(operation, _, kind) => {
                let verdict = kind.and(moment.newest.verdict_on(operation));
                let end = operation.returned.map_or(0, |end| end.position.step);
                told = told.max(end).max(verdict.map_or(0, |it| it.step));
            }
            StoryEntry::Command(logged) => require(told <= logged.position.step, || {
                format!("an outcome of step {told} stands before {logged:?}")
            })?,
            _ => {}
        }
    }
    Ok(())
}
