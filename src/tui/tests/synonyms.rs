//! One thing has one name in every view.

use std::sync::Arc;

use laggard_explain::sentences::{Failure, ending_text};
use laggard_live::caption::CaptionKind;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::scenario::Drawing;
use laggard_widgets::cluster::WordKind;

use super::walk::{Law, Moment, Verdict, require};
use crate::tui::{frame::caption::is_from_script, state::View};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "no tab uses a second name for a thing",
        has_only_own_words,
        uses_no_second_name,
    ),
    Law::when(
        "the caption and the tab name a failure by its outcome",
        |it| {
            let tabs = [View::Replicas, View::Timeline, View::Events];
            tabs.into_iter().any(|tab| it.shows_tab(tab))
                && it.is_at_least(80, 24)
                && !may_hide_its_row(it)
                && it.newest.drawing() == Drawing::Replicas
                && Arc::ptr_eq(&it.snapshot.run, &it.newest.run)
                && latest_failure(it).is_some()
        },
        names_the_failure,
    )
    .at_least(5),
];

/// The name of each thing, and the words that must not stand for it.
const NAMES: [(&str, &[&str]); 12] = [
    ("timeout", &["timed out", "an error"]),
    ("unacknowledged", &["no ok", "unconfirmed"]),
    ("refused", &["unavailable", "got no quorum", "rejected"]),
    ("interrupted", &["outcome is unknown", "unknown:"]),
    (
        "anti-entropy",
        &["gossip", "repair in ", "─ repair v", "background repair"],
    ),
    ("partition", &["netsplit", "network split"]),
    ("lost", &["disappeared", "vanished"]),
    ("stale", &["outdated", "out of date"]),
    ("frozen", &["hung", "suspended"]),
    ("crashed", &["died", "killed"]),
    ("uncommitted", &["not committed", "pending"]),
    ("primary", &["master"]),
];

/// A field of a server's report, and an order to an operator, which is not a crash of the machine.
const TERMS_OF_SQL_SERVERS: [&str; 2] = ["_master", "killed the database"];

/// A script, a search and the help may introduce a thing by an everyday word.
fn has_only_own_words(moment: &Moment) -> bool {
    moment.tab.is_some() && !is_from_script(&moment.newest) && !moment.has_definition
}

fn uses_no_second_name(moment: &Moment) -> Verdict {
    let mut text = moment.rows().join("\n").to_lowercase();
    for term in TERMS_OF_SQL_SERVERS {
        text = text.replace(term, "");
    }
    if moment.newest.has_cache() {
        // An entry that differs from its store is outdated even if it lacks no acknowledged write.
        text = text.replace("outdated", "");
    }
    // The author of a preset chooses its title, its names and its values.
    let preset = moment.newest.scenario.text.to_lowercase();
    NAMES.iter().try_for_each(|(name, synonyms)| {
        let mut used = synonyms.iter().filter(|word| text.contains(**word));
        let used = used.find(|word| !preset.contains(**word));
        require(used.is_none(), || format!("{used:?} stands for {name:?}"))
    })
}

/// The table of events shows only as many rows as fit, and only those that pass its filter.
fn may_hide_its_row(moment: &Moment) -> bool {
    let is_full = moment
        .body_rows()
        .iter()
        .rev()
        .take(2)
        .any(|row| !row.is_empty());
    moment.tab == Some(View::Events) && (is_full || moment.is_filtered)
}

/// Returns the failed operation of the caption, unless its client, its replica or the picture has moved on.
fn latest_failure(moment: &Moment) -> Option<&RunOperation> {
    let CaptionKind::Failed(op) = moment.newest.caption().kind else {
        return None;
    };
    let history = &moment.newest.operations;
    let failed = history.operation(op)?;
    let mut operations = history.operations.iter();
    let latest = operations
        .rfind(|it| it.client == failed.client || it.contacts.first() == failed.contacts.first())?;
    (latest.op == op && latest.key == moment.newest.focus.key).then_some(latest)
}

fn names_the_failure(moment: &Moment) -> Verdict {
    let caption = moment.newest.caption();
    let operation = latest_failure(moment).ok_or("no failure")?;
    let outcome = operation.answer.as_ref().ok_or("no answer")?;
    let word = Failure::of(outcome).ok_or("no failure")?.word();
    require(caption.lead.contains(ending_text(outcome)), || {
        format!("{caption:?}")
    })?;
    let large = moment.large_words(WordKind::Verdict).map(|it| &it.text);
    let mut texts = moment.rows().iter().chain(large);
    require(texts.any(|text| text.contains(word)), || {
        format!("no {word}")
    })
}
