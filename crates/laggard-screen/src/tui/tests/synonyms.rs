//! One thing has one name in every view.

use std::fs;

use laggard_explain::sentences::ending_text;
use laggard_testkit::repository;
use laggard_view::caption::CaptionKind;

use super::walk::{Law, LawResult, Moment, require};

pub(super) const LAWS: &[Law] = &[Law::when(
    "the caption names a failure by its outcome",
    |it| it.has_new_state() && matches!(it.newest.caption().kind, CaptionKind::Failed(_)),
    names_the_failure,
)
.at_least(5)];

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

/// The setting by which an update spreads from replica to replica, and the name of a test's program.
const OTHER_TERMS: [&str; 3] = ["spread by gossip", "[direct] gossip", "running(gossip"];

#[test]
fn no_stored_picture_uses_a_second_name_for_a_thing() {
    let folder = repository().join("crates/laggard-screen/src/tui/tests/snapshots");
    for entry in fs::read_dir(folder).expect("the stored pictures") {
        let path = entry.expect("an entry").path();
        let mut text = fs::read_to_string(&path).expect("text").to_lowercase();
        for term in OTHER_TERMS {
            text = text.replace(term, "");
        }
        for (name, synonyms) in NAMES {
            let used = synonyms.iter().find(|word| text.contains(**word));
            assert_eq!(used, None, "{} must say {name:?}", path.display());
        }
    }
}

fn names_the_failure(moment: &Moment) -> LawResult {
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
