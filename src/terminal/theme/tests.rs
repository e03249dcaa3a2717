//! No two roles that matter differ by hue alone, in any theme, at any depth of colour.

use std::collections::BTreeSet;

use ratatui::style::{Color, Modifier, Style};
use unicode_width::UnicodeWidthStr;

use super::{
    colour::{BackgroundKind, NAMED_COLOURS, Rgb, ValueColour},
    *,
};

/// Pairs that a class must never confuse.
const OPPOSITES: [(ColourRole, ColourRole); 7] = [
    (ColourRole::Fresh, ColourRole::Stale),
    (ColourRole::Converged, ColourRole::Diverged),
    (ColourRole::Up, ColourRole::Crashed),
    (ColourRole::Up, ColourRole::Halted),
    (ColourRole::Crashed, ColourRole::Halted),
    (ColourRole::Message, ColourRole::Lost),
    (ColourRole::Text, ColourRole::Error),
];

const DEPTHS: [ColourDepth; 4] = [
    ColourDepth::None,
    ColourDepth::Sixteen,
    ColourDepth::Indexed,
    ColourDepth::True,
];

fn themes() -> impl Iterator<Item = Theme> {
    ThemeKind::ALL
        .into_iter()
        .flat_map(|kind| DEPTHS.map(|depth| Theme::new(kind, depth)))
}

/// What is left of a style for an eye or a terminal without colour.
fn without_hue(style: Style) -> Modifier {
    style.add_modifier
}

fn variables<'a>(pairs: &'a [(&'a str, &'a str)]) -> impl Fn(&str) -> Option<String> + 'a {
    |name| {
        pairs
            .iter()
            .find(|(known, _)| *known == name)
            .map(|(_, text)| (*text).to_owned())
    }
}

/// Whether a role tells how something is, so that another such role could stand in its place. The others are furniture:
/// ordinary text, frames, headings, the bar of a list, the keys of a hint. A new role has to be sorted here.
fn is_state(role: ColourRole) -> bool {
    match role {
        ColourRole::Text
        | ColourRole::Dim
        | ColourRole::Title
        | ColourRole::Border
        | ColourRole::Selected
        | ColourRole::Raised
        | ColourRole::Trouble
        | ColourRole::Accent => false,
        ColourRole::Fresh
        | ColourRole::Stale
        | ColourRole::Up
        | ColourRole::Crashed
        | ColourRole::Halted
        | ColourRole::Partition
        | ColourRole::Message
        | ColourRole::Ack
        | ColourRole::Lost
        | ColourRole::Converged
        | ColourRole::Diverged
        | ColourRole::Advice
        | ColourRole::Error => true,
    }
}

#[test]
fn no_two_states_differ_by_hue_alone() {
    let states: Vec<ColourRole> = ColourRole::ALL
        .into_iter()
        .filter(|role| is_state(*role))
        .collect();
    for theme in themes() {
        for (index, one) in states.iter().enumerate() {
            for two in &states[index + 1..] {
                let modifiers = without_hue(theme.style(*one)) != without_hue(theme.style(*two));
                for glyphs in [&UNICODE, &ASCII] {
                    let marks = glyphs.mark(*one) != glyphs.mark(*two);
                    assert!(modifiers || marks, "{one:?} and {two:?} in {theme:?}");
                }
            }
        }
    }
}

#[test]
fn a_state_is_told_from_ordinary_text_without_colour_by_its_mark() {
    for role in ColourRole::ALL.into_iter().filter(|role| is_state(*role)) {
        for glyphs in [&UNICODE, &ASCII] {
            assert_ne!(glyphs.mark(role), " ", "{role:?}");
        }
    }
}

#[test]
fn two_values_of_one_hue_or_shape_are_never_told_apart_by_colour_alone() {
    // Of all pairs that a class may write, each differs in its shape or in its word, and the word is always shown: what
    // is left is that the shapes differ in both sets.
    for glyphs in [&UNICODE, &ASCII] {
        let shapes: BTreeSet<&str> = ValueShape::ALL.map(|shape| glyphs.shape(shape)).into();
        assert_eq!(shapes.len(), ValueShape::ALL.len());
    }
}

#[test]
fn glyphs_that_stand_for_alternatives_differ_in_every_set() {
    for glyphs in [&UNICODE, &ASCII] {
        assert_ne!(glyphs.clock.0, glyphs.clock.1);
        assert_ne!(glyphs.check_marks.0, glyphs.check_marks.1);
        assert_ne!(glyphs.meter.0, glyphs.meter.1);
        assert_ne!(glyphs.bars[0], glyphs.bars[1]);
        assert_ne!(
            glyphs.frame.horizontal_top,
            glyphs.selected_frame.horizontal_top
        );
        for all in [&glyphs.causal[..], &glyphs.arrows, &glyphs.levels] {
            let different: BTreeSet<&&str> = all.iter().collect();
            assert_eq!(different.len(), all.len(), "{all:?}");
        }
    }
}

#[test]
fn opposites_differ_by_more_than_hue_in_every_theme() {
    for theme in themes() {
        for (one, two) in OPPOSITES {
            let (one_left, two_left) =
                (without_hue(theme.style(one)), without_hue(theme.style(two)));
            assert_ne!(one_left, two_left, "{one:?} and {two:?} in {theme:?}");
        }
    }
}

#[test]
fn opposites_have_different_marks_in_every_set_of_glyphs() {
    for glyphs in [&UNICODE, &ASCII] {
        for (one, two) in OPPOSITES {
            assert_ne!(glyphs.mark(one), glyphs.mark(two), "{one:?} and {two:?}");
        }
    }
}

#[test]
fn the_background_stays_the_terminals_own_except_under_blocks() {
    for theme in themes().filter(|theme| theme.kind != ThemeKind::HighContrast) {
        for role in ColourRole::ALL {
            assert_eq!(theme.style(role).bg, None, "{role:?} in {theme:?}");
        }
        assert_eq!(theme.value("blue").bg, None);
    }
}

#[test]
fn text_is_the_terminals_own_colour_in_every_theme() {
    for theme in themes() {
        assert_eq!(theme.style(ColourRole::Text), Style::new(), "{theme:?}");
    }
}

#[test]
fn no_color_strips_the_colours_and_keeps_the_rest() {
    for kind in ThemeKind::ALL {
        let (plain, full) = (
            Theme::new(kind, ColourDepth::None),
            Theme::new(kind, ColourDepth::True),
        );
        for role in ColourRole::ALL {
            let style = plain.style(role);
            assert_eq!((style.fg, style.bg), (None, None), "{role:?}");
            assert_eq!(
                without_hue(style),
                without_hue(full.style(role)),
                "{role:?}"
            );
        }
        assert_eq!(plain.value("green").fg, None);
    }
}

#[test]
fn high_contrast_dims_nothing() {
    for role in ColourRole::ALL {
        let style = Theme::new(ThemeKind::HighContrast, ColourDepth::True).style(role);
        assert!(!style.add_modifier.contains(Modifier::DIM), "{role:?}");
    }
}

fn rgb(colour: Option<Color>) -> Rgb {
    match colour.expect("a colour") {
        Color::Rgb(red, green, blue) => Rgb(red, green, blue),
        Color::Indexed(index) => Rgb::of_index(index),
        other => panic!("{other} is the terminal's own"),
    }
}

/// The letters' colour against what is behind them.
fn contrast(kind: ThemeKind, style: Style) -> f64 {
    match kind {
        ThemeKind::Dark => rgb(style.fg).contrast(Rgb(12, 12, 12)),
        ThemeKind::Light => rgb(style.fg).contrast(Rgb::WHITE),
        ThemeKind::HighContrast | ThemeKind::Mono => rgb(style.fg).contrast(rgb(style.bg)),
    }
}

#[test]
fn every_hue_and_named_colour_can_be_read() {
    for (kind, least) in [
        (ThemeKind::Dark, 4.5),
        (ThemeKind::Light, 4.5),
        (ThemeKind::HighContrast, 7.0),
    ] {
        for depth in [ColourDepth::Indexed, ColourDepth::True] {
            let theme = Theme::new(kind, depth);
            for role in ColourRole::ALL
                .into_iter()
                .filter(|role| theme.style(*role).fg.is_some())
            {
                let found = contrast(kind, theme.style(role));
                assert!(found >= least, "{role:?} has {found:.2} in {theme:?}");
            }
            for named in NAMED_COLOURS {
                let found = contrast(kind, theme.value(named.name));
                assert!(found >= least, "{} has {found:.2} in {theme:?}", named.name);
            }
        }
    }
}

#[test]
fn the_hues_are_those_of_the_palette_at_every_depth() {
    let style = |kind, depth| Theme::new(kind, depth).style(ColourRole::Stale).fg;
    assert_eq!(
        style(ThemeKind::Dark, ColourDepth::True),
        Some(Color::Rgb(0xE6, 0x9F, 0x00))
    );
    assert_eq!(
        style(ThemeKind::Dark, ColourDepth::Indexed),
        Some(Color::Indexed(178))
    );
    assert_eq!(
        style(ThemeKind::Dark, ColourDepth::Sixteen),
        Some(Color::LightYellow)
    );
    assert_eq!(
        style(ThemeKind::Light, ColourDepth::True),
        Some(Color::Rgb(0x8A, 0x5A, 0x00))
    );
}

#[test]
fn the_sixteen_colour_tier_keeps_the_five_hues_apart() {
    for ground in [
        BackgroundKind::Dark,
        BackgroundKind::Light,
        BackgroundKind::Block,
    ] {
        let names: BTreeSet<String> = Hue::ALL
            .map(|hue| hue.colour_on(ground).sixteen.to_string())
            .into();
        assert_eq!(names.len(), 5, "{ground:?}");
    }
}

#[test]
fn a_value_that_names_a_colour_is_drawn_in_it() {
    let theme = Theme::new(ThemeKind::Dark, ColourDepth::True);
    let Some(Color::Rgb(red, green, blue)) = theme.value("Blue").fg else {
        panic!("no colour")
    };
    assert!(blue > red && blue > green, "{red} {green} {blue}");
    let Some(Color::Rgb(red, green, blue)) = theme.value(" green ").fg else {
        panic!("no colour")
    };
    assert!(green > red && green > blue, "{red} {green} {blue}");
    assert_eq!(hue("blue"), None);
}

/// `None`: the value names a colour.
fn hue(value: &str) -> Option<Hue> {
    match value_style(value).colour {
        ValueColour::Hashed(hue) => Some(hue),
        ValueColour::Named(_) => None,
    }
}

#[test]
fn an_object_looks_like_what_it_says() {
    let green = r#"{"favorite_color":"green"}"#;
    assert_eq!(
        (value_style(green), &*compact_value(green)),
        (value_style("green"), "green")
    );
    assert_eq!(
        compact_value(r#"{"a":1,"b":["x"],"c":"two\nlines"}"#),
        r#"1, ["x"], "two\nlines""#
    );
    for plain in ["green", "{a, b}", "{\"", "{}"] {
        assert_eq!(compact_value(plain), plain);
    }
}

#[test]
fn the_colours_a_class_writes_first_have_shapes_of_their_own() {
    let shapes: BTreeSet<ValueShape> = ["blue", "green", "red", "yellow", "teal", "purple"]
        .map(|name| value_style(name).shape)
        .into();
    assert_eq!(shapes.len(), 6);
}

#[test]
fn a_value_looks_the_same_today_and_tomorrow() {
    let pinned: Vec<String> = ["tea", "jam", "fig"]
        .map(|text| format!("{:?} {:?}", value_style(text).shape, hue(text)))
        .into();
    assert_eq!(
        pinned,
        [
            "Square Some(Orange)",
            "Up Some(Pink)",
            "Disc Some(Vermilion)"
        ]
    );
}

#[test]
fn values_spread_over_all_hues_and_shapes() {
    let looks: BTreeSet<_> = (0..300)
        .map(|number| format!("v{number}"))
        .map(|text| (value_style(&text).shape, hue(&text)))
        .collect();
    assert_eq!(looks.len(), 30);
}

pub(crate) fn all_glyphs(glyphs: &Glyphs) -> Vec<&'static str> {
    let mut all: Vec<&str> = ValueShape::ALL.map(|shape| glyphs.shape(shape)).into();
    all.extend(ColourRole::ALL.map(|role| glyphs.mark(role)));
    all.extend([glyphs.block, glyphs.dot, glyphs.ellipsis, glyphs.anomaly]);
    let pairs = [
        glyphs.meter,
        glyphs.line,
        glyphs.slants,
        glyphs.clock,
        glyphs.check_marks,
    ];
    all.extend(pairs.into_iter().flat_map(|(one, two)| [one, two]));
    all.extend(
        glyphs
            .arrows
            .into_iter()
            .chain(glyphs.causal)
            .chain(glyphs.levels),
    );
    all.extend(glyphs.bars.concat());
    all.extend(glyphs.quadrants);
    for frame in [&glyphs.frame, &glyphs.selected_frame] {
        all.extend([
            frame.top_left,
            frame.top_right,
            frame.bottom_left,
            frame.bottom_right,
        ]);
        all.extend([
            frame.vertical_left,
            frame.vertical_right,
            frame.horizontal_top,
            frame.horizontal_bottom,
        ]);
    }
    all
}

#[test]
fn every_glyph_is_one_column_wide_and_ascii_is_ascii() {
    for glyph in all_glyphs(&UNICODE) {
        assert_eq!(glyph.width(), 1, "{glyph}");
        assert!(
            !glyph.contains('\u{fe0f}') && !glyph.contains('\u{fe0e}'),
            "{glyph}"
        );
    }
    for glyph in all_glyphs(&ASCII) {
        assert!(glyph.len() == 1 && glyph.is_ascii(), "{glyph}");
    }
}

#[test]
fn the_depth_of_colour_is_read_from_the_environment() {
    let depth = |pairs: &[(&str, &str)]| ColourDepth::detect(variables(pairs));
    assert_eq!(
        depth(&[("TERM", "xterm-256color"), ("COLORTERM", "truecolor")]),
        ColourDepth::True
    );
    assert_eq!(depth(&[("TERM", "xterm-256color")]), ColourDepth::Indexed);
    assert_eq!(depth(&[("TERM", "xterm")]), ColourDepth::Sixteen);
    assert_eq!(depth(&[("TERM", "xterm-kitty")]), ColourDepth::True);
    assert_eq!(depth(&[("TERM", "dumb")]), ColourDepth::None);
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
    let auto = |pairs: &[(&str, &str)]| GlyphChoice::Auto.resolve(variables(pairs));
    assert_eq!(auto(&[("LANG", "de_CH.UTF-8")]), &UNICODE);
    assert_eq!(auto(&[("LANG", "de_CH.UTF-8"), ("LC_ALL", "C")]), &ASCII);
    assert_eq!(auto(&[("LANG", "C.utf8"), ("TERM", "linux")]), &ASCII);
    assert_eq!(auto(&[]), &ASCII);
    assert_eq!(GlyphChoice::Unicode.resolve(variables(&[])), &UNICODE);
    assert_eq!(
        GlyphChoice::Ascii.resolve(variables(&[("LANG", "C.UTF-8")])),
        &ASCII
    );
}

#[test]
fn the_key_goes_through_all_themes() {
    let mut kind = ThemeKind::Dark;
    let seen: BTreeSet<ThemeKind> = std::iter::repeat_with(|| {
        kind = kind.next();
        kind
    })
    .take(4)
    .collect();
    assert_eq!(seen.len(), 4);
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
