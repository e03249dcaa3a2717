//! Properties of every frame: in each state, view, size, theme, colour depth and set of glyphs.

use std::collections::BTreeMap;

use laggard_term::theme::{ASCII, ColourDepth, ThemeKind, UNICODE};
use laggard_testkit::sample;
use ratatui::{
    buffer::Cell,
    style::{Color, Modifier},
};
use strum::VariantArray;

use super::{
    driver::{Driver, rows},
    pictures::{TIERS, states},
    play_sample,
};
use crate::tui::state::{SettingRow, View};

/// The wide characters that the states type as values. They stay as they are in the ASCII set.
const TYPED: &str = "千代田区の値";

/// Calls `check` for each sampled state: at every size in its own view, and at two sizes in each
/// other view.
fn everywhere(mut check: impl FnMut(&mut Driver, (u16, u16), &str)) {
    for (name, mut driver) in play_sample(states(), 13) {
        let own = driver.ui.view;
        for &view in View::VARIANTS {
            let sizes = if view == own {
                &TIERS[..]
            } else {
                &[TIERS[1], TIERS[3]]
            };
            driver.ui.view = view;
            for (width, height) in sample(sizes, 2) {
                let place = format!("{name}, {} view at {width}x{height}", view.name());
                check(&mut driver, (*width, *height), &place);
            }
        }
    }
}

fn is_coloured(cell: &Cell) -> bool {
    (cell.fg, cell.bg) != (Color::Reset, Color::Reset)
}

/// All themes with fills draw the same characters, and so do all themes without fills.
#[test]
fn colours_change_no_text_and_no_color_keeps_bold_and_reverse() {
    let mut kept = Modifier::empty();
    everywhere(|driver, (width, height), place| {
        let mut texts = BTreeMap::new();
        for &kind in ThemeKind::VARIANTS {
            for depth in [
                ColourDepth::None,
                ColourDepth::Sixteen,
                ColourDepth::Indexed,
                ColourDepth::True,
            ] {
                driver.theme(kind, depth);
                let drawn = driver.buffer(width, height);
                let has_fills = driver.ui.styles().has_fills();
                let mut shown = rows(&drawn);
                // One row of the settings names the theme.
                for (area, row) in &driver.ui.frame.settings.rows {
                    if *row == SettingRow::Theme {
                        shown[usize::from(area.y)].clear();
                    }
                }
                // In 16 colours, lifelines have patterns.
                let look = (has_fills, has_fills && depth == ColourDepth::Sixteen);
                let text = texts.entry(look).or_insert_with(|| shown.clone());
                assert_eq!(shown, *text, "{place} in {kind:?} at {depth:?}");
                if depth == ColourDepth::None || kind == ThemeKind::Mono {
                    assert!(
                        !drawn.content.iter().any(is_coloured),
                        "{place} in {kind:?} at {depth:?} has a colour"
                    );
                    for cell in &drawn.content {
                        kept |= cell.modifier;
                    }
                }
            }
        }
    });
    assert!(
        kept.contains(Modifier::BOLD | Modifier::REVERSED),
        "{kept:?}"
    );
}

#[test]
fn the_ascii_set_shows_nothing_beyond_ascii() {
    everywhere(|driver, (width, height), place| {
        driver.glyphs(&ASCII);
        for cell in &driver.buffer(width, height).content {
            let allowed = cell
                .symbol()
                .chars()
                .all(|c| (' '..='~').contains(&c) || TYPED.contains(c));
            assert!(allowed, "{place}: {:?}", cell.symbol());
        }
        driver.glyphs(&UNICODE);
    });
}

#[test]
fn a_terminal_too_small_has_a_plain_notice_in_every_theme() {
    let mut driver = Driver::after(3, "w|2r");
    for &kind in ThemeKind::VARIANTS {
        driver.theme(kind, ColourDepth::True);
        for (width, height, line) in [
            (59, 17, "laggard needs 60x18 or 40x28; this is 59x17"),
            (60, 17, "laggard needs 60x18 or 40x28; this is 60x17"),
            (59, 27, "laggard needs 60x18 or 40x28; this is 59x27"),
            (20, 1, "laggard needs 60x18"),
        ] {
            let buffer = driver.buffer(width, height);
            let rows = rows(&buffer);
            assert_eq!(rows[0].trim_end(), line, "{kind:?}");
            assert!(
                height == 1
                    || rows[1..].concat().trim_end() == "Enlarge the window, or press q to quit."
            );
            assert!(!buffer.content.iter().any(is_coloured) && driver.ui.frame.cards.is_empty());
            assert!(buffer.content.iter().all(|cell| cell.modifier.is_empty()));
        }
    }
}
