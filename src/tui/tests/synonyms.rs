//! One thing has one name in every view.

use laggard_explain::sentences::ending_text;
use laggard_live::caption::CaptionKind;

use super::walk::{Law, Moment, Verdict, require};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "no tab uses a second name for a thing",
        has_only_own_words,
        uses_no_second_name,
    ),
    Law::when(
        "the caption names a failure by its outcome",
        |it| it.has_new_state() && matches!(it.newest.caption().kind, CaptionKind::Failed(_)),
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

/// A field of a server's report, an error of Redis, an order to an operator, which is not a crash of
/// the machine, and the setting by which an update spreads from replica to replica.
const OTHER_TERMS: [&str; 4] = [
    "_master",
    "masterdown",
    "killed the database",
    "propagation: gossip",
];

/// A script, a search and the help may introduce a thing by an everyday word.
fn has_only_own_words(moment: &Moment) -> bool {
    moment.tab.is_some() && !moment.newest.is_told_by_script() && !moment.has_definition
}

fn uses_no_second_name(moment: &Moment) -> Verdict {
    let mut text = moment.rows().join("\n").to_lowercase();
    for term in OTHER_TERMS {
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

fn names_the_failure(moment: &Moment) -> Verdict {
    let caption = moment.newest.caption();
    let op = caption.kind.operation().ok_or("no failure")?;
    let operation = moment
        .newest
        .operations
        .operation(op)
        .ok_or("no operation")?;
    let outcome = operation.answer.as_ref().ok_or("no answer")?;
    require(caption.lead.contains(ending_text(outcome)), || {
        format!("{caption:?}")
    })
}
