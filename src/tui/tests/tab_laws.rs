//! Laws of the room that the tabs and the cards above them get.

use laggard_testkit::scenario;

use super::{
    driver::Driver,
    walk::{Input, Law, Moment, Start, Verdict, assert_laws_hold, require, value_word},
};
use crate::tui::state::View;

pub(super) const LAWS: &[Law] = &[
    Law::when("no card lies on a tab", shows_other_tab, |it| {
        let mut cards = it.drawn_cards();
        require(cards.all(|(_, card)| !card.intersects(it.body())), || {
            "a card does".to_owned()
        })
    }),
    Law::when(
        "a taller window never shows less of a tab",
        |it| shows_other_tab(it) && has_grown_taller(it),
        shows_no_less,
    )
    .at_least(2),
    Law::when(
        "a tab that leaves half of a large screen empty has the cards",
        leaves_half_empty,
        |it| require(has_cards(it), || "no cards".to_owned()),
    )
    .at_least(3),
    Law::when(
        "a tab that leaves half of a large screen empty shortens nothing",
        |it| leaves_half_empty(it) && (it.tab != Some(View::Timeline) || has_short_values(it)),
        shortens_nothing,
    )
    .at_least(3),
];

const TABS: [View; 3] = [View::Timeline, View::Events, View::Metrics];
/// The parts of the Metrics that only some sizes have.
const PARTS: [&str; 6] = [
    "Consistency",
    "Availability",
    "latency (OK)",
    "replica lag",
    "Time to consistency",
    "NO QUORUM",
];

fn shows_other_tab(moment: &Moment) -> bool {
    moment.tab.is_some_and(|tab| TABS.contains(&tab))
}

fn has_cards(moment: &Moment) -> bool {
    moment.drawn_cards().next().is_some()
}

fn has_grown_taller(moment: &Moment) -> bool {
    let [lower, taller] = [moment.before().frame.size, moment.frame.size];
    matches!(moment.gesture[..], [Input::Resize(_)])
        && lower.width == taller.width
        && (22..taller.height).contains(&lower.height)
}

fn shows_no_less(taller: &Moment) -> Verdict {
    let lower = taller.before();
    let keeps = |part: &&str| taller.body_says(part) || !lower.body_says(part);
    let is_no_less = taller.body().height >= lower.body().height
        && (has_cards(taller) || !has_cards(lower))
        && (taller.tab != Some(View::Metrics) || PARTS.iter().all(keeps));
    require(is_no_less, || {
        format!("the lower window had\n{}", lower.rows().join("\n"))
    })
}

fn leaves_half_empty(moment: &Moment) -> bool {
    let is_used = |row: &&String| !row.is_empty();
    shows_other_tab(moment)
        && moment.is_at_least(200, 50)
        && !moment.shows_question
        && moment.body_rows().iter().filter(is_used).count() < 20
}

/// The labels of the Timeline have a limit that does not depend on the window.
fn has_short_values(moment: &Moment) -> bool {
    let mut operations = moment.snapshot.operations.operations.iter();
    operations.all(|operation| match operation.versions() {
        [] => true,
        [version] => value_word(&version.value).len() <= 8,
        _ => false,
    })
}

fn shortens_nothing(moment: &Moment) -> Verdict {
    // On a ribbon, a value gets only as many columns as it was held for.
    let lanes = moment
        .frame
        .ribbons
        .iter()
        .flat_map(|ribbons| &ribbons.rows.lanes);
    let is_ribbon = |y: u16| lanes.clone().any(|lane| lane.rows.contains(&y));
    let rows = (moment.body().y..).zip(moment.body_rows());
    let mut words = rows
        .filter(|(y, _)| !is_ribbon(*y))
        .flat_map(|(_, row)| row.split(' '));
    // An ellipsis that stands alone marks a folded row or a wait.
    let clipped = words.find(|word| *word != "…" && word.ends_with('…'));
    require(clipped.is_none(), || format!("{clipped:?} is shortened"))
}

#[test]
fn each_tab_of_cap_grows_with_the_window() {
    let heights = (22..=44).map(|height| format!("(resize 80x{height});"));
    let growth = format!("Tab {}", heights.collect::<String>());
    let keys = format!(
        r#"(2 s) : "quorum" Enter p (3 s) Tab {}"#,
        growth.repeat(TABS.len())
    );
    assert_laws_hold(&Start::built_in("cap"), &keys);
}

#[test]
fn the_columns_of_the_events_grow_for_long_levels_values_and_names_of_caches() {
    let caches = "cache: {instances: [first-web-server, second-web-server]}";
    let shop = format!(
        "title: A shop\n{caches}\nclients: [{{name: ann, cache: first-web-server}}]\ndata: {{price: 10}}"
    );
    let starts = [
        Start::built_in("cosmos-levels"),
        Start::built_in("user-profile"),
        Start::new(scenario(&shop)),
    ];
    for start in starts {
        assert_laws_hold(&start, "r (1 s) r (1 s) (resize 200x50) Tab×2;");
    }
}

#[test]
fn cap_has_its_cards_its_wall_and_both_bands_at_every_size() {
    let mut driver = Driver::launched("cap");
    driver.keys("||:quorum⏎p|||");
    for (width, height) in [(60, 18), (40, 28), (80, 24), (120, 36), (200, 50)] {
        let text = driver.text(width, height);
        for part in ["oslo", "┃", "NO QUORUM", "Consistency", "Availability"] {
            assert!(text.contains(part), "{part}:\n{text}");
        }
    }
}
