//! Laws of the room that the tabs and the cards above them get.

use std::collections::BTreeSet;

use laggard_testkit::{sample, scenario};

use super::{
    driver::Driver,
    walk::{Input, Law, Moment, Start, Verdict, assert_laws_hold, require},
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
        "a larger window has everything that can be touched",
        has_grown,
        has_every_control,
    )
    .at_least(5),
    Law::when(
        "a taller window has every word of a panel or a caption",
        has_grown_taller,
        has_every_word_below_the_body,
    )
    .at_least(5),
    Law::when(
        "a tab that leaves half of a large screen empty has the cards",
        leaves_half_empty,
        |it| require(has_cards(it), || "no cards".to_owned()),
    )
    .at_least(3),
    Law::when(
        "a tab that leaves half of a large screen empty shortens nothing",
        leaves_half_empty,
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

fn has_grown(moment: &Moment) -> bool {
    let [smaller, larger] = [moment.before().frame.size, moment.frame.size];
    // The trials of an explanation go on between two frames.
    let [before, after] = [moment.before(), moment].map(|it| &it.newest.diagnosis.explanation);
    matches!(moment.gesture[..], [Input::Resize(_)])
        && format!("{:?}", before.fixes) == format!("{:?}", after.fixes)
        && (60..=larger.width).contains(&smaller.width)
        && (20..=larger.height).contains(&smaller.height)
        && smaller != larger
        && has_same_diagram(moment)
}

/// Returns false if the larger window has room for the full form, or for an earlier act, and has given
/// the cards or a part of the header for that.
fn has_same_diagram(moment: &Moment) -> bool {
    let [before, after] = [moment.before(), moment].map(|it| {
        let layout = it.frame.diagram.as_ref();
        let change = layout.and_then(|layout| layout.first_change_of_settings(&it.newest));
        (
            layout.is_some_and(|layout| layout.brief.is_some()),
            change.map(|row| row.id),
        )
    });
    before == after
}

fn has_grown_taller(moment: &Moment) -> bool {
    has_grown(moment) && moment.before().frame.size.width == moment.frame.size.width
}

/// Counts the cards, the settings in the header, and the rows of each list.
fn controls(moment: &Moment) -> [(&'static str, usize); 7] {
    let frame = &moment.frame;
    [
        ("cards", moment.drawn_cards().count()),
        ("settings in the header", frame.stated_settings.len()),
        ("rows of settings", frame.settings.rows.len()),
        ("rows of a list", frame.list_rows.len()),
        ("fixes", frame.fix_rows.len()),
        ("calls", frame.call_rows.len()),
        ("choices", frame.choices.len()),
    ]
}

fn has_every_control(larger: &Moment) -> Verdict {
    let smaller = larger.before();
    for ((what, now), (_, before)) in controls(larger).into_iter().zip(controls(smaller)) {
        require(now >= before, || {
            format!("it has fewer {what} than\n{}", smaller.rows().join("\n"))
        })?;
    }
    Ok(())
}

fn has_every_word_below_the_body(taller: &Moment) -> Verdict {
    let words = |rows: &[String]| -> BTreeSet<String> {
        let all = rows.iter().flat_map(|row| row.split_whitespace());
        let is_word = |word: &&str| word.len() > 4 && word.chars().all(char::is_alphabetic);
        all.filter(is_word).map(str::to_owned).collect()
    };
    let lower = taller.before();
    // The row above the caption gives way to a picture that tells the same.
    let told = lower.frame.told.as_ref().map(|(row, _)| *row);
    let top = told.unwrap_or(lower.body()).bottom();
    let mut below = lower.rows()[top.into()..].to_vec();
    // A taller diagram may draw the messages that a lower one only counts.
    below.retain(|row| !row.trim_start().starts_with("not drawn: "));
    let mut wanted = words(&below);
    // A list that has reached its end no longer counts the entries "above" or "below".
    wanted.retain(|word| word != "above" && word != "below");
    let large = taller
        .frame
        .large_words
        .iter()
        .map(|(_, text)| text.clone());
    let shown = words(
        &taller
            .rows()
            .iter()
            .cloned()
            .chain(large)
            .collect::<Vec<_>>(),
    );
    require(wanted.is_subset(&shown), || {
        let missing: Vec<_> = wanted.difference(&shown).collect();
        format!("it lacks {missing:?} of\n{}", lower.rows().join("\n"))
    })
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
    let heights = (20..=44).map(|height| format!("(resize 80x{height});"));
    let growth = format!("Tab {}", heights.collect::<String>());
    let keys = format!(
        r#"(2 s) : "quorum" Enter p (3 s) Tab {}"#,
        growth.repeat(TABS.len())
    );
    assert_laws_hold(&Start::built_in("cap"), &keys);
}

#[test]
fn each_panel_grows_with_the_window() {
    let taller = (20..=38).map(|height| format!("(resize 80x{height});"));
    let wider = (76..=106).map(|width| format!("(resize {width}x24);"));
    let growth: String = taller.chain(wider).collect();
    for keys in sample(
        [
            "w 2 r e",
            "w 2 r",
            "K",
            "w d",
            "w Enter",
            ":",
            "?",
            "3 p w (3 s) P e",
        ],
        2,
    ) {
        assert_laws_hold(
            &Start::built_in("favorite-color"),
            &format!("{keys}; {growth}"),
        );
    }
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

#[test]
fn the_laws_hold_on_a_page_without_a_tab() {
    let keys = r#": "join" Enter (resize 104x34); (resize 104x35);"#;
    assert_laws_hold(&Start::built_in("favorite-color"), keys);
}
