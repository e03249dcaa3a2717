//! All text has a contrast of at least 4.5 to 1 against its ground. The arithmetic is that of
//! WCAG 2.2, and shares no code with the themes.

use laggard_term::theme::{ColourDepth, ColourRole, Theme, ThemeKind};
use laggard_testkit::sample;
use ratatui::{
    buffer::{Buffer, Cell},
    style::{Color, Modifier},
};
use strum::VariantArray;

use super::{
    driver::{Driver, rows},
    pictures::states,
    play_sample,
    walk::{Law, LawResult},
};
use crate::{presets::builtin_presets, tui::state::View};

pub(super) const LAWS: &[Law] = &[Law::always("all text can be read", |it| {
    check_contrast(&it.buffer, it.styles().theme)
})];

const MIN_CONTRAST: f64 = 4.5;
/// What the light of a bright room adds to each relative luminance.
const ROOM_LIGHT: f64 = 0.2;

/// The themes whose shades the program chooses itself.
pub(crate) const MEASURABLE_THEMES: [Theme; 4] = [
    Theme::new(ThemeKind::Dark, ColourDepth::True),
    Theme::new(ThemeKind::Light, ColourDepth::Indexed),
    Theme::new(ThemeKind::Dark, ColourDepth::Indexed),
    Theme::new(ThemeKind::Light, ColourDepth::True),
];

/// Returns the first cell whose text cannot be read, with the screen. A theme without colours or
/// with the user's own 16 always passes.
pub(crate) fn check_contrast(buffer: &Buffer, theme: Theme) -> LawResult {
    if theme.kind == ThemeKind::Mono || theme.depth < ColourDepth::Indexed {
        return Ok(());
    }
    // A theme that is not painted is that of the terminal.
    let terminals = if theme.is_painted {
        [ThemeKind::Dark, ThemeKind::Light]
    } else {
        [theme.kind; 2]
    };
    // Most cells have the style of their neighbour, and the arithmetic is slow.
    let mut last_style = None;
    for at in buffer.area.positions() {
        let cell = &buffer[at];
        let style = Some(cell.style());
        if !cell.symbol().chars().any(is_text) || style == last_style {
            continue;
        }
        last_style = style;
        let contrast =
            contrast_of(cell, terminals[0], 0.0).min(contrast_of(cell, terminals[1], 0.0));
        if contrast < MIN_CONTRAST {
            return Err(format!(
                "{:?} at {at} is {} on {}, which is {contrast:.2} to 1 in {theme:?}\n{}",
                cell.symbol(),
                cell.fg,
                cell.bg,
                rows(buffer).join("\n")
            ));
        }
    }
    Ok(())
}

/// Returns false for blanks, box-drawing lines, blocks and the dots of charts.
fn is_text(sign: char) -> bool {
    !matches!(sign, ' ' | '\u{2500}'..='\u{259f}' | '\u{2800}'..='\u{28ff}')
}

/// Returns the contrast within a cell. Reverse video swaps the two colours, and so keeps the ratio.
fn contrast_of(cell: &Cell, terminal: ThemeKind, room_light: f64) -> f64 {
    let (own_text, own_ground) = if terminal == ThemeKind::Light {
        ([40, 42, 48], [251, 250, 247])
    } else {
        ([220, 222, 228], [17, 19, 25])
    };
    let ground = channels(cell.bg, own_ground);
    let mut text = channels(cell.fg, own_text);
    if cell.modifier.contains(Modifier::DIM) {
        text = [0, 1, 2].map(|index| text[index].midpoint(ground[index]));
    }
    let [text, ground] = [text, ground].map(|colour| luminance(colour) + room_light + 0.05);
    text.max(ground) / text.min(ground)
}

/// Returns red, green and blue. `own` is the terminal's colour.
fn channels(colour: Color, own: [u8; 3]) -> [u8; 3] {
    const CUBE: [u8; 6] = [0, 95, 135, 175, 215, 255];
    match colour {
        Color::Reset => own,
        Color::Rgb(red, green, blue) => [red, green, blue],
        Color::Indexed(index @ 232..) => [8 + 10 * (index - 232); 3],
        Color::Indexed(index @ 16..) => {
            [36, 6, 1].map(|place| CUBE[usize::from((index - 16) / place % 6)])
        }
        other => panic!("the shade of {other} is the user's choice"),
    }
}

fn luminance(colour: [u8; 3]) -> f64 {
    let [red, green, blue] = colour.map(|channel| {
        let share = f64::from(channel) / 255.0;
        if share <= 0.04045 {
            share / 12.92
        } else {
            libm::pow((share + 0.055) / 1.055, 2.4)
        }
    });
    0.2126 * red + 0.7152 * green + 0.0722 * blue
}

/// Checks that each fill has a text colour, and that words and wires on the background can be seen
/// in a bright room. The colours of values are exempt.
fn check_fills_and_bright_room(buffer: &Buffer, theme: Theme) {
    use ColourRole::{Accent, Border, Dim, Title, Trouble};
    let roles = [Accent, Border, Dim, Title, Trouble].map(|role| theme.style(role).fg);
    let mut last = None;
    for cell in &buffer.content {
        // Most cells of a wire or a ground equal their neighbour.
        if last.replace(cell) == Some(cell) {
            continue;
        }
        let is_right = if cell.bg != Color::Reset {
            cell.fg != Color::Reset
        } else if cell.symbol() != " " && roles.contains(&Some(cell.fg)) {
            let is_word = cell.symbol().starts_with(char::is_alphanumeric);
            contrast_of(cell, theme.kind, ROOM_LIGHT) >= if is_word { 3.0 } else { 2.0 }
        } else {
            true
        };
        assert!(
            is_right,
            "{cell:?} in {theme:?}\n{}",
            rows(buffer).join("\n")
        );
    }
}

/// Checks the present screen in each theme. Each theme has another size.
fn check_themes(name: &str, driver: &mut Driver) {
    let sizes = [(80, 24), (120, 36), (40, 28), (60, 18)];
    for (theme, (width, height)) in MEASURABLE_THEMES.into_iter().zip(sizes) {
        driver.theme(theme.kind, theme.depth);
        let buffer = driver.buffer(width, height);
        check_fills_and_bright_room(&buffer, theme);
        if let Err(why) = check_contrast(&buffer, theme) {
            panic!("{name}: {why}");
        }
    }
}

/// Checks each view, and then each panel.
fn check_views_and_panels(name: &str, driver: &mut Driver) {
    for _ in View::VARIANTS {
        check_themes(name, driver);
        driver.keys("⇥");
    }
    for panel in ["e", "⏎", "K", ":", "?", "V", "W"] {
        driver.keys(panel);
        check_themes(name, driver);
        driver.keys("⎋");
    }
}

#[test]
fn the_check_refuses_dark_red_text_but_not_a_dark_red_bar() {
    let mut buffer = Buffer::with_lines(["r"]);
    buffer[(0, 0)].set_fg(Color::Indexed(124));
    assert!(check_contrast(&buffer, MEASURABLE_THEMES[2]).is_err());
    assert!(check_contrast(&buffer, MEASURABLE_THEMES[1]).is_ok());
    buffer[(0, 0)].set_symbol("█");
    assert!(check_contrast(&buffer, MEASURABLE_THEMES[2]).is_ok());
}

#[test]
#[ignore = "needs time"]
fn all_text_can_be_read_in_the_steps_views_and_panels_of_the_presets() {
    for (name, _) in sample(builtin_presets(), 11) {
        let mut driver = Driver::built_in(name);
        for _ in 0..8 {
            driver.keys("n|");
            check_themes(name, &mut driver);
        }
        check_views_and_panels(name, &mut driver);
    }
}

#[test]
fn a_theme_that_is_chosen_by_hand_can_be_read_on_a_dark_and_on_a_light_terminal() {
    let depths = [ColourDepth::True, ColourDepth::Indexed]
        .into_iter()
        .cycle();
    for ((name, mut driver), depth) in play_sample(states(), 9).zip(depths) {
        driver.theme(ThemeKind::Dark, depth);
        driver.keys("⎋⎋");
        for kind in ThemeKind::VARIANTS {
            driver.keys(&format!(":theme {}⏎", kind.name()));
            assert!(driver.ui.theme.is_painted, "{name}");
            for keys in ["", "⇥", "⇥", "⇥", "⇥K", "⎋?"] {
                driver.keys(keys);
                check_contrast(&driver.buffer(80, 24), driver.ui.theme)
                    .unwrap_or_else(|why| panic!("{name}: {why}"));
            }
            driver.keys("⎋");
        }
    }
}

#[test]
fn all_text_can_be_read_in_the_shared_states() {
    for (name, mut driver) in play_sample(states(), 3) {
        check_themes(name, &mut driver);
    }
}

#[test]
fn values_that_name_very_dark_or_light_colours_can_be_read() {
    for replicas in sample([3, 5, 9, 25], 1) {
        let mut driver = Driver::after(replicas, "Wnavy⏎2pWwhite⏎|3Wblack⏎2r·");
        check_views_and_panels("named colours", &mut driver);
        driver.keys("P ||||||");
        check_views_and_panels("named colours, healed", &mut driver);
    }
}
