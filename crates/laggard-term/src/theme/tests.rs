//! Tests of the palette, the roles and the detection of the terminal.

use std::collections::BTreeSet;

use laggard_support::{Platform, text::compact_value};
use laggard_testkit_core::proptest_config;
use proptest::prelude::*;
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier, Style},
};
use strum::VariantArray;

use super::{
    palette::{GREY, NAMED_COLOURS, PALETTE, Swatch},
    *,
};
use crate::svg::svg;

const ROLES: [ColourRole; 8] = [
    ColourRole::Text,
    ColourRole::Dim,
    ColourRole::Title,
    ColourRole::Border,
    ColourRole::Selected,
    ColourRole::Raised,
    ColourRole::Accent,
    ColourRole::Trouble,
];

fn variables<'a>(pairs: &'a [(&'a str, &'a str)]) -> impl Fn(&str) -> Option<String> + 'a {
    |name| {
        pairs
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, text)| (*text).to_owned())
    }
}

fn colourful_themes() -> impl Iterator<Item = Theme> {
    let kinds = [ThemeKind::Dark, ThemeKind::Light, ThemeKind::HighContrast].into_iter();
    kinds.flat_map(|kind| {
        [ColourDepth::True, ColourDepth::Indexed].map(|depth| Theme::new(kind, depth))
    })
}

fn rgb(colour: Option<Color>) -> Rgb {
    match colour {
        Some(Color::Rgb(red, green, blue)) => Rgb(red, green, blue),
        Some(Color::Indexed(index)) => Rgb::of_index(index),
        other => panic!("{other:?} depends on the terminal"),
    }
}

fn assign(colours: &mut ValueColours, values: &[&str]) {
    colours.assign(values.iter().map(ToString::to_string));
}

fn colour_name(colours: &ValueColours, value: &str) -> &'static str {
    colours
        .swatch_of(value)
        .map_or("grey", |swatch| swatch.name)
}

#[test]
fn every_fill_is_readable_and_differs_from_all_others_and_from_amber() {
    let swatches = PALETTE.iter().chain(&NAMED_COLOURS).chain([&GREY]);
    let names: Vec<&str> = swatches.map(|swatch| swatch.name).collect();
    let mut colours = ValueColours::default();
    assign(&mut colours, &names[..names.len() - 1]);
    for theme in colourful_themes() {
        let styles = Styles {
            theme,
            glyphs: &UNICODE,
            colours: &colours,
        };
        let mut taken = vec![
            theme.style(ColourRole::Trouble).fg,
            theme.style(ColourRole::Accent).fg,
        ];
        for name in &names {
            let fill = styles.fill(name);
            assert!(!taken.contains(&fill.bg), "{name} in {theme:?}");
            taken.push(fill.bg);
            let contrast = rgb(fill.fg).contrast(rgb(fill.bg));
            assert!(contrast >= 4.5, "{name} in {theme:?}: {contrast}");
        }
        for name in &names {
            let faded = styles.faded_chip(name, "").style;
            for style in [styles.footer(name), styles.ink(name), faded] {
                assert!(is_readable(style, theme), "{name} in {theme:?}: {style:?}");
            }
        }
    }
}

/// Returns true if text in `style` can be read. The terminal's own foreground is taken to be.
fn is_readable(style: Style, theme: Theme) -> bool {
    let ground = style.bg.map_or(theme.ground(), |fill| rgb(Some(fill)));
    matches!(style.fg, None | Some(Color::Reset)) || rgb(style.fg).contrast(ground) >= 4.5
}

#[test]
fn every_role_is_readable_on_the_background_and_all_but_wires_on_a_raised_row() {
    for theme in colourful_themes() {
        for role in ROLES {
            let style = theme.style(role);
            assert!(is_readable(style, theme), "{role:?} in {theme:?}");
            let raised = style.patch(theme.style(ColourRole::Raised));
            assert!(
                role == ColourRole::Border || is_readable(raised, theme),
                "raised {role:?} in {theme:?}"
            );
        }
    }
}

#[test]
fn values_take_the_colours_in_order_and_a_named_one_takes_its_own() {
    let mut colours = ValueColours::default();
    assign(&mut colours, &["tea", "jam", "fig"]);
    assert_eq!(
        ["tea", "jam", "fig"].map(|value| colour_name(&colours, value)),
        ["blue", "green", "lilac"]
    );
    let green = r#"{"favorite_color":"Green"}"#;
    assign(&mut colours, &[green, "jam", "tea", "teal"]);
    let names = [green, "jam", "tea", "teal"].map(|value| colour_name(&colours, value));
    assert_eq!(names, ["green", "ice", "blue", "teal"]);
}

#[test]
fn the_seventh_value_takes_the_colour_that_was_off_the_screen_longest() {
    let mut colours = ValueColours::default();
    assign(&mut colours, &["a", "b", "c", "d", "e", "f"]);
    assign(&mut colours, &["a", "b", "d", "e", "f"]);
    assign(&mut colours, &["g", "a"]);
    assert_eq!(
        ["g", "c", "b"].map(|value| colour_name(&colours, value)),
        ["lilac", "grey", "green"]
    );
}

proptest! {
    #![proptest_config(proptest_config(256))]

    #[test]
    fn the_first_six_values_always_have_colours_of_their_own(
        rounds in prop::collection::vec(prop::collection::vec(0..12_usize, 0..9), 1..12),
    ) {
        const VALUES: [&str; 12] = ["a", "b", "c", "d", "e", "red", "Red", "blue", "teal", "TEAL", "ice", "1"];
        let mut colours = ValueColours::default();
        for round in rounds {
            let values: Vec<&str> = round.into_iter().map(|index| VALUES[index]).collect();
            assign(&mut colours, &values);
            let first: BTreeSet<&str> = values.into_iter().take(PALETTE.len()).collect();
            let names: BTreeSet<&str> = first.iter().map(|value| colour_name(&colours, value)).collect();
            prop_assert!(names.len() == first.len() && !names.contains("grey"), "{first:?}: {names:?}");
        }
    }
}

/// The least difference in CIE L* by which two greys can be told apart on paper.
const MIN_LIGHTNESS_STEP: f64 = 5.0;

/// What remains of a cell in grey.
#[derive(Debug)]
struct GreyCell {
    symbol: String,
    /// The symbol as a picture draws it.
    shape: String,
    /// `None` if the terminal chooses the background.
    lightness: Option<f64>,
}

impl GreyCell {
    fn new((symbol, style): (&str, Style), styles: Styles<'_>) -> Self {
        let mut buffer = Buffer::empty(Rect::new(0, 0, 1, 1));
        buffer[(0, 0)].set_symbol(symbol);
        styles.finish_frame(&mut buffer);
        let is_known = matches!(style.bg, Some(Color::Rgb(..) | Color::Indexed(16..)));
        Self {
            symbol: buffer[(0, 0)].symbol().to_owned(),
            shape: svg(&buffer, ThemeKind::Mono, ""),
            lightness: is_known.then(|| rgb(style.bg).lightness()),
        }
    }

    fn differs_from(&self, other: &Self) -> bool {
        let lightnesses = self.lightness.zip(other.lightness);
        (self.symbol != other.symbol && self.shape != other.shape)
            || lightnesses.is_some_and(|(one, other)| (one - other).abs() >= MIN_LIGHTNESS_STEP)
    }
}

/// Panics unless the cells that `look` returns for any two of `values` differ in grey.
fn assert_apart_in_grey(
    values: &[&str],
    styles: Styles<'_>,
    look: impl Fn(&str) -> (&'static str, Style),
) {
    let mut earlier: Vec<(&str, GreyCell)> = Vec::new();
    for value in values {
        let cell = GreyCell::new(look(value), styles);
        for (other_value, other) in &earlier {
            assert!(
                cell.differs_from(other),
                "{value:?} and {other_value:?} in {:?}: {cell:?}, {other:?}",
                styles.theme
            );
        }
        earlier.push((value, cell));
    }
}

/// Returns up to four different values, which may or may not name a colour.
fn few_values() -> impl Strategy<Value = Vec<&'static str>> {
    let names = |swatches: &[Swatch]| swatches.iter().map(|it| it.name).collect::<Vec<_>>();
    let value = prop_oneof![
        prop::sample::select(vec!["tea", "jam", "fig", "10", "Red", "TEAL"]),
        prop::sample::select(names(&PALETTE)),
        prop::sample::select(names(&NAMED_COLOURS)),
    ];
    let values = prop::collection::btree_set(value, 2..=4);
    values.prop_map(Vec::from_iter).prop_shuffle()
}

proptest! {
    #![proptest_config(proptest_config(256))]

    #[test]
    fn the_lifelines_of_up_to_four_values_differ_in_lightness_or_in_pattern(
        mut values in few_values(),
    ) {
        use ColourDepth::{Indexed, Sixteen, True};
        let mut colours = ValueColours::default();
        for count in 1..=values.len() {
            assign(&mut colours, &values[..count]);
        }
        // A replica without a value must not look as if it had one.
        values.push("");
        for &kind in ThemeKind::VARIANTS {
            for depth in [ColourDepth::None, Sixteen, Indexed, True] {
                for glyphs in [&UNICODE, &ASCII] {
                    let theme = Theme::new(kind, depth);
                    let styles = Styles { theme, glyphs, colours: &colours };
                    assert_apart_in_grey(&values, styles, |value| styles.lifeline(value, true));
                }
            }
        }
    }
}

#[test]
fn a_lifeline_is_fainter_than_the_chip_on_it() {
    let names = PALETTE.each_ref().map(|swatch| swatch.name);
    let mut colours = ValueColours::default();
    assign(&mut colours, &names);
    for theme in colourful_themes() {
        let styles = Styles {
            theme,
            glyphs: &UNICODE,
            colours: &colours,
        };
        let strength =
            |style: Style| (rgb(style.bg).lightness() - theme.ground().lightness()).abs();
        for name in names {
            let (_, lifeline) = styles.lifeline(name, true);
            let step = strength(styles.fill(name)) - strength(lifeline);
            assert!(step >= MIN_LIGHTNESS_STEP, "{name} in {theme:?}: {step}");
            assert!(is_readable(lifeline, theme), "{name} in {theme:?}");
        }
    }
}

#[test]
fn the_chips_of_the_palette_differ_in_lightness() {
    let names: Vec<&str> = PALETTE.iter().chain([&GREY]).map(|it| it.name).collect();
    let mut colours = ValueColours::default();
    assign(&mut colours, &names[..PALETTE.len()]);
    for theme in colourful_themes() {
        let styles = Styles {
            theme,
            glyphs: &UNICODE,
            colours: &colours,
        };
        assert_apart_in_grey(&names, styles, |value| (" ", styles.chip(value, "").style));
    }
}

#[test]
fn without_colours_the_newest_value_is_reversed_and_others_are_in_brackets() {
    let mut colours = ValueColours::default();
    colours.set_newest(Some("green".to_owned()));
    let styles = Styles {
        theme: Theme::new(ThemeKind::Dark, ColourDepth::None),
        glyphs: &UNICODE,
        colours: &colours,
    };
    assert_eq!(
        styles.fill("green"),
        Style::new().add_modifier(Modifier::REVERSED)
    );
    assert_eq!(styles.chip("blue", "blue").content, "[blue]");
}

#[test]
fn with_16_colours_values_have_different_colours_of_the_terminal() {
    let values = [
        "blue", "green", "red", "a", "b", "c", "yellow", "gold", "orange", "teal", "navy", "pink",
    ];
    let mut colours = ValueColours::default();
    assign(&mut colours, &values);
    let styles = Styles {
        theme: Theme::new(ThemeKind::Dark, ColourDepth::Sixteen),
        glyphs: &UNICODE,
        colours: &colours,
    };
    let fills = values.map(|value| styles.fill(value).bg.expect("a fill"));
    assert_eq!(fills[..3], [Color::Blue, Color::Green, Color::Red]);
    let indices = fills.map(|fill| ansi_index(fill).expect("one of the sixteen"));
    assert_eq!(BTreeSet::from(indices).len(), values.len());
}

#[test]
fn no_color_and_the_mono_theme_have_no_colours() {
    let no_color = Theme::new(ThemeKind::Dark, ColourDepth::None);
    for theme in [no_color, Theme::new(ThemeKind::Mono, ColourDepth::True)] {
        for style in ROLES.map(|role| theme.style(role)) {
            assert_eq!((style.fg, style.bg), (None, None));
        }
    }
}

#[test]
fn high_contrast_dims_nothing() {
    let theme = Theme::new(ThemeKind::HighContrast, ColourDepth::True);
    for role in [ColourRole::Dim, ColourRole::Border] {
        assert_eq!(theme.style(role), Style::new());
    }
}

#[test]
fn an_object_shrinks_to_its_values() {
    assert_eq!(
        compact_value(r#"{"a":1,"b":["x"],"c":"two\nlines"}"#),
        r#"1, ["x"], "two\nlines""#
    );
    for plain in ["green", "{a, b}", "{\"", "{}"] {
        assert_eq!(compact_value(plain), plain);
    }
}

#[test]
fn the_depth_of_colour_is_read_from_the_environment() {
    let depth = |pairs: &[(&str, &str)]| ColourDepth::detect(Platform::Unix, variables(pairs));
    assert_eq!(
        depth(&[("TERM", "xterm-256color"), ("COLORTERM", "truecolor")]),
        ColourDepth::True
    );
    assert_eq!(depth(&[("TERM", "xterm-256color")]), ColourDepth::Indexed);
    assert_eq!(depth(&[("TERM", "xterm")]), ColourDepth::Sixteen);
    assert_eq!(depth(&[("TERM", "xterm-kitty")]), ColourDepth::True);
    for name in ["dumb", "vt100", "vt220", "xterm-mono", "linux-m"] {
        assert_eq!(
            depth(&[("TERM", name), ("COLORTERM", "truecolor")]),
            ColourDepth::None
        );
    }
    assert_eq!(
        depth(&[("COLORTERM", "truecolor"), ("NO_COLOR", "1")]),
        ColourDepth::None
    );
    assert_eq!(
        depth(&[("COLORTERM", "truecolor"), ("NO_COLOR", "")]),
        ColourDepth::True
    );
}

#[test]
fn glyphs_follow_the_locale_unless_chosen() {
    let auto = |pairs: &[(&str, &str)]| GlyphChoice::Auto.resolve(Platform::Unix, variables(pairs));
    assert_eq!(auto(&[("LANG", "de_CH.UTF-8")]), &UNICODE);
    assert_eq!(auto(&[("LANG", "de_CH.UTF-8"), ("LC_ALL", "C")]), &ASCII);
    assert_eq!(auto(&[("LANG", "C.utf8"), ("TERM", "linux")]), &ASCII);
    assert_eq!(auto(&[]), &ASCII);
    assert_eq!(
        GlyphChoice::Unicode.resolve(Platform::Unix, variables(&[])),
        &UNICODE
    );
    assert_eq!(
        GlyphChoice::Ascii.resolve(Platform::Unix, variables(&[("LANG", "C.UTF-8")])),
        &ASCII
    );
}

#[test]
fn windows_gets_unicode_and_true_colour_unless_the_user_declines() {
    let depth = |pairs: &[(&str, &str)]| ColourDepth::detect(Platform::Windows, variables(pairs));
    let glyphs = |choice: GlyphChoice, pairs: &[(&str, &str)]| {
        choice.resolve(Platform::Windows, variables(pairs))
    };
    for session in ["", "1"] {
        for locale in ["", "C", "en_US.UTF-8"] {
            for terminal in ["", "xterm", "xterm-256color"] {
                let pairs = [
                    ("WT_SESSION", session),
                    ("LANG", locale),
                    ("TERM", terminal),
                ];
                assert_eq!(depth(&pairs), ColourDepth::True, "{pairs:?}");
                assert_eq!(glyphs(GlyphChoice::Auto, &pairs), &UNICODE, "{pairs:?}");
                assert_eq!(glyphs(GlyphChoice::Ascii, &pairs), &ASCII, "{pairs:?}");
            }
        }
    }
    assert_eq!(depth(&[("NO_COLOR", "1")]), ColourDepth::None);
    assert_eq!(depth(&[("TERM", "dumb")]), ColourDepth::None);
    assert_eq!(glyphs(GlyphChoice::Auto, &[("TERM", "dumb")]), &ASCII);
}

#[test]
fn a_light_terminal_that_says_so_gets_the_light_theme() {
    assert_eq!(
        ThemeKind::detect(variables(&[("COLORFGBG", "0;15")])),
        Some(ThemeKind::Light)
    );
    assert_eq!(
        ThemeKind::detect(variables(&[("COLORFGBG", "15;default;0")])),
        Some(ThemeKind::Dark)
    );
    assert_eq!(
        ThemeKind::detect(variables(&[("COLORFGBG", "15;default")])),
        None
    );
    assert_eq!(ThemeKind::detect(variables(&[])), None);
}
