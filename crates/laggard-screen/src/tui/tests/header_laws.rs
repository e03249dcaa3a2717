//! The header names the key, and every setting that the user has changed.

use laggard_preset::settings::{
    Setting, SettingKind,
    cluster::{REPLICAS, REPLICATION},
    network::LATENCY,
    requests::COPIES,
};
use laggard_sim::ClientId;
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{expect_at_least, rng, runs, sample};
use rand::seq::{IndexedRandom, SliceRandom};
use strum::VariantArray;

use super::{
    driver::{Driver, favourite_colour, rows},
    setting_laws::{CLUSTERS, drawn_choices},
};
use crate::tui::state::{SettingRow, View};

/// Sizes of which each is wider than the one before it, also without its margins.
const WIDTHS: [u16; 8] = [40, 52, 60, 70, 80, 96, 120, 200];

fn table_rows(driver: &Driver) -> Vec<&'static Setting> {
    let rows = SettingRow::all(&driver.snapshot()).into_iter();
    rows.filter_map(|row| match row {
        SettingRow::Run(setting) => Some(setting),
        SettingRow::Target | SettingRow::Theme => None,
    })
    .collect()
}

/// Clicks on another value of `setting` in the panel. Returns false if the run keeps its value.
fn change(driver: &mut Driver, setting: &'static Setting, draw: usize) -> bool {
    let row = SettingRow::Run(setting);
    let value = |driver: &Driver| row.value_for(ClientId(0), &driver.snapshot());
    let before = value(driver);
    driver.keys("K");
    let mut choices = drawn_choices(driver, row);
    choices.retain(|(_, label)| Some(label) != before.as_ref());
    if let Some(index) = draw.checked_rem(choices.len()) {
        let (place, _) = choices[index];
        driver.mouse(MouseEventKind::Down(MouseButton::Left), place.x, place.y);
    }
    driver.keys("⎋");
    value(driver) != before
}

/// Draws a frame, and returns the labels of the settings that its header states.
fn stated(driver: &mut Driver, width: u16) -> Vec<&'static str> {
    driver.buffer(width, 30);
    let stated = driver.ui.frame.stated_settings.iter();
    stated.map(|(_, setting)| setting.label).collect()
}

#[test]
fn a_setting_that_was_changed_by_hand_is_named_and_changes_the_header() {
    let mut rng = rng();
    let mut changes = 0;
    for (preset, keys) in sample(CLUSTERS, 3) {
        let mut driver = Driver::built_in(preset);
        driver.keys(keys);
        let mut settings = table_rows(&driver);
        settings.shuffle(&mut rng);
        let header = |driver: &mut Driver| driver.buffer(80, 24).content[80..160].to_vec();
        for (draw, setting) in sample(settings, 6).enumerate() {
            let before = header(&mut driver);
            if !change(&mut driver, setting, draw) {
                continue;
            }
            changes += 1;
            let input = format!("{preset} {keys} {setting:?}\n{}", driver.text(80, 24));
            assert_ne!(header(&mut driver), before, "{input}");
            let stated = stated(&mut driver, 80);
            let is_named = stated.contains(&setting.label)
                || (*setting == REPLICAS && stated.contains(&COPIES.label));
            // The keys of the cluster have changed its design, which this change may take back.
            let may_be_back = !keys.is_empty() && setting.kind == SettingKind::Design;
            assert!(is_named || may_be_back, "{input}");
            driver.keys("u");
            assert_eq!(header(&mut driver), before, "after undo: {input}");
        }
    }
    expect_at_least(changes, 10, "changes");
}

#[test]
fn changed_settings_get_room_first_and_a_wider_header_never_names_fewer() {
    let mut rng = rng();
    for draw in 0..runs(8, 34) {
        let (preset, keys) = CLUSTERS.choose(&mut rng).expect("not empty");
        let mut driver = Driver::built_in(preset);
        driver.keys(keys);
        for _ in 0..2 + draw % 5 {
            let setting = *table_rows(&driver).choose(&mut rng).expect("a setting");
            change(&mut driver, setting, usize::try_from(draw).expect("small"));
        }
        let everything = stated(&mut driver, 400);
        let known = driver.ui.frame.changed_settings.as_ref().expect("a header");
        let changed: Vec<_> = known.list.iter().map(|it| it.setting.label).collect();
        // The cards show the number of copies too, and the latency has a place of its own.
        let is_usual = |label: &&str| {
            !changed.contains(label) && ![COPIES.label, LATENCY.label].contains(label)
        };
        let mut narrower = Vec::new();
        for width in WIDTHS {
            // From this width on, the latency comes first.
            if width == 80 {
                narrower.clear();
            }
            let mut stated = stated(&mut driver, width);
            let screen = driver.text(width, 30);
            let is_shown = |label: &&str| stated.contains(label);
            let mut wanted = changed.iter().copied().filter(|it| everything.contains(it));
            assert!(
                wanted.all(|it| is_shown(&it)) || !stated.iter().any(is_usual),
                "{changed:?}\n{screen}"
            );
            assert!(narrower.iter().all(is_shown), "{narrower:?}\n{screen}");
            stated.retain(|label| *label != COPIES.label);
            narrower = stated;
        }
    }
}

#[test]
fn a_change_outlasts_the_settings_that_begin_a_new_run() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(":read repair⏎:sloppy⏎:siblings⏎");
    let header = &rows(&driver.buffer(140, 24))[1];
    let end =
        "read waits for 1 · siblings · anti-entropy off · read repair async · sloppy quorums ";
    assert!(header.contains(end), "{header}");
}

#[test]
fn what_comes_with_a_primary_does_not_count_as_changed() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(":primary⏎");
    driver.buffer(80, 24);
    let changed = driver.ui.frame.changed_settings.expect("a header").list;
    let settings: Vec<_> = changed.iter().map(|change| change.setting).collect();
    assert_eq!(settings, [&REPLICATION]);
}

#[test]
fn the_only_key_is_named_in_full_where_there_is_room() {
    let name = "a-key-with-a-name-of-some-length";
    let mut scenario = favourite_colour(3);
    scenario.keys = vec![name.into()];
    let mut driver = Driver::played(scenario, "r");
    assert!(rows(&driver.buffer(80, 24))[0].contains(name));
    assert!(rows(&driver.buffer(40, 28))[0].contains("a-key"));

    driver.keys("⇥");
    assert!(rows(&driver.buffer(120, 36))[0].contains(name));
    let header = &rows(&driver.buffer(80, 24))[0];
    let has_tab = |view: &View| header.contains(view.title());
    assert!(View::VARIANTS.iter().all(has_tab), "{header}");
}
