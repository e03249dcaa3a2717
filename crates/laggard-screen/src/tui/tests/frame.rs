//! The parts of the screen around the cluster: the header, the tab bar and panels.

use laggard_term::platform::events::{MouseButton, MouseEventKind};
use strum::VariantArray;

use super::{
    driver::{Driver, rows},
    pictures::{TIERS, lesson},
};
use crate::course::lessons::untaught_terms;
use crate::tui::state::SidePanel;
use crate::{presets::builtin_presets, tui::state::View};
use laggard_testkit::built_in;

/// Returns a row of the screen with single blanks between its words.
fn row(driver: &mut Driver, width: u16, height: u16, index: usize) -> String {
    let rows = rows(&driver.buffer(width, height));
    rows[index].split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Clicks on the last place in a row at which `text` begins.
fn click(driver: &mut Driver, row: u16, text: &str) {
    let line = &rows(&driver.buffer(80, 24))[usize::from(row)];
    let start = line
        .rfind(text)
        .unwrap_or_else(|| panic!("{text} in {line}"));
    let column = u16::try_from(line[..start].chars().count()).expect("a column");
    driver.mouse(MouseEventKind::Down(MouseButton::Left), column, row);
}

#[test]
#[ignore = "needs time"]
fn no_preset_has_its_rules_cut_off_on_a_projector() {
    for (name, _) in builtin_presets() {
        let header = row(&mut Driver::built_in(name), 80, 24, 1);
        // The first lessons state a rule only once they have taught it.
        let may_lack_rules = !untaught_terms(&built_in(name), 0).is_empty();
        assert!(
            !header.contains('…') && (may_lack_rules || !header.starts_with("latency")),
            "{name}: {header}"
        );
    }
}

#[test]
fn clicks_change_the_tab_and_the_latency() {
    let mut driver = Driver::after(3, "");
    click(&mut driver, 23, "Tab views");
    assert_eq!(driver.ui.view, View::Timeline);
    for view in View::VARIANTS.iter().copied().rev() {
        click(&mut driver, 0, view.title());
        assert_eq!(driver.ui.view, view);
    }
    click(&mut driver, 1, "+");
    assert!(driver.snapshot().view.latency_percent > 100);
    click(&mut driver, 1, "- ");
    assert_eq!(driver.snapshot().view.latency_percent, 100);
}

#[test]
fn tab_goes_round_four_views_and_a_phone_names_only_the_current_one() {
    let mut driver = Driver::after(3, "⇥⇥");
    let bar = row(&mut driver, 40, 28, 0);
    assert!(bar.contains("Events") && !bar.contains("Metrics"), "{bar}");
    driver.keys("⇥⇥");
    assert_eq!(driver.ui.view, View::Replicas);
}

#[test]
fn a_panel_replaces_the_tab_bar_and_leaves_every_card_in_sight() {
    let mut question = Driver::new(lesson());
    question.keys("nn");
    let others = ["w|2re", "w|⏎", "w|K", "w|W", "w|⇥⇥K"].map(|keys| Driver::after(3, keys));
    for mut driver in others.into_iter().chain([question]) {
        for (width, height) in TIERS {
            let buffer = driver.buffer(width, height);
            let text = rows(&buffer).join("\n");
            let has_panel = driver.ui.side_panel != SidePanel::Closed;
            assert!(!(has_panel && text.contains("Metrics")), "{text}");
            assert_eq!(driver.ui.frame.cards.len(), 3, "{text}");
            for card in &driver.ui.frame.cards {
                let inside: String = card.positions().map(|at| buffer[at].symbol()).collect();
                let has_version = ["v1", "v2", "version", "?"]
                    .iter()
                    .any(|word| inside.contains(word));
                assert!(has_version, "{card} in\n{text}");
            }
        }
    }
}
