//! One thing has one name in every view.

use strum::VariantArray;

use super::lectures::for_each_moment;
use crate::tui::state::View;

/// The name of each thing, and the words that must not stand for it.
const NAMES: [(&str, &[&str]); 8] = [
    (
        "anti-entropy",
        &["gossip", "repair in ", "─ repair", "background repair"],
    ),
    ("partition", &["netsplit", "network split"]),
    ("lost", &["disappeared", "vanished"]),
    ("stale", &["outdated", "out of date"]),
    ("frozen", &["hung", "suspended"]),
    ("crashed", &["died", "killed"]),
    ("uncommitted", &["not committed", "pending"]),
    ("primary", &["master"]),
];

#[test]
fn no_view_uses_a_second_name_for_a_thing() {
    let mut views = View::VARIANTS[1..].iter().cycle();
    for_each_moment(|driver| {
        let other = *views.next().expect("an endless list");
        for (view, width, height) in [
            (other, 120, 36),
            (View::Replicas, 120, 36),
            (View::Replicas, 80, 24),
        ] {
            driver.ui.view = view;
            let text = driver.text(width, height).to_lowercase();
            for (name, synonyms) in NAMES {
                let used = synonyms.iter().find(|synonym| text.contains(**synonym));
                assert_eq!(used, None, "the name is {name:?}:\n{text}");
            }
        }
    });
}
