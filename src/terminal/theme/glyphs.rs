//! Two sets of glyphs: shapes and box lines, or plain ASCII for fonts and terminals without them. Every glyph is one column
//! wide by `unicode-width`. Some terminals for East Asian text draw a few of them wider: there `ascii` helps too.

use ratatui::symbols::border;

use crate::terminal::theme::{ColourRole, ValueShape};

/// What `--glyphs` chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum GlyphChoice {
    // Shapes if the locale is UTF-8 and the terminal no bare console.
    Auto,
    // Shapes and box lines.
    Unicode,
    // Nothing beyond ASCII.
    Ascii,
}

impl GlyphChoice {
    /// The locale is the first of `LC_ALL`, `LC_CTYPE` and `LANG` that is not empty.
    pub fn resolve(self, variable: impl Fn(&str) -> Option<String>) -> &'static Glyphs {
        let read = |name| variable(name).filter(|text| !text.is_empty());
        let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
            .into_iter()
            .find_map(read)
            .unwrap_or_default();
        let locale = locale.to_ascii_lowercase();
        let bare = matches!(
            read("TERM").as_deref(),
            Some("linux" | "dumb" | "vt100" | "vt220")
        );
        let drawable = (locale.contains("utf-8") || locale.contains("utf8")) && !bare;
        match self {
            Self::Unicode => &UNICODE,
            Self::Auto if drawable => &UNICODE,
            Self::Auto | Self::Ascii => &ASCII,
        }
    }
}

/// One set of glyphs, each one column wide.
#[derive(Debug, PartialEq, Eq)]
pub struct Glyphs {
    shapes: [&'static str; ValueShape::ALL.len()],
    /// The index of this set in [`ColourRole::marks`].
    mark_index: usize,
    /// For bars and big letters.
    pub block: &'static str,
    /// Parts of a block, by the sum of their quarters: upper left 1, upper right 2, lower left 4, lower right 8.
    pub quadrants: [&'static str; 16],
    /// Filled and empty.
    pub meter: (&'static str, &'static str),
    /// Horizontal and vertical.
    pub line: (&'static str, &'static str),
    /// Parts of a lane: causal past, causal future, concurrent.
    pub causal: [&'static str; 3],
    /// Left, right, up, down.
    pub arrows: [&'static str; 4],
    /// Rising and falling.
    pub slants: (&'static str, &'static str),
    /// Running and paused.
    pub clock: (&'static str, &'static str),
    pub anomaly: &'static str,
    /// A promise that was kept, and a broken one.
    pub check_marks: (&'static str, &'static str),
    /// Between words.
    pub dot: &'static str,
    pub ellipsis: &'static str,
    /// Before the margin of a figure; one column wide.
    pub plus_minus: &'static str,
    /// Eight heights of a bar chart.
    pub levels: [&'static str; 8],
    /// Intervals of time, light and heavy: start, middle, end, and an interval of a single cell.
    pub bars: [[&'static str; 4]; 2],
    pub frame: border::Set<'static>,
    /// Around the selected replica.
    pub selected_frame: border::Set<'static>,
}

/// Shapes and box lines.
pub static UNICODE: Glyphs = Glyphs {
    shapes: ["▲", "●", "■", "◆", "▼", "★", "△", "◇", "☆", "▽", "□", "◐"],
    mark_index: 0,
    block: "█",
    quadrants: [
        " ", "▘", "▝", "▀", "▖", "▌", "▞", "▛", "▗", "▚", "▐", "▜", "▄", "▙", "▟", "█",
    ],
    meter: ("▮", "▯"),
    line: ("─", "│"),
    causal: ["━", "╌", "·"],
    arrows: ["◂", "▸", "▴", "▾"],
    slants: ("╱", "╲"),
    clock: ("▶", "‖"),
    anomaly: "⚑",
    check_marks: ("✓", "✗"),
    dot: "·",
    ellipsis: "…",
    plus_minus: "±",
    levels: ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"],
    bars: [["├", "─", "┤", "│"], ["╠", "═", "╣", "║"]],
    frame: border::ROUNDED,
    selected_frame: border::DOUBLE,
};

/// Nothing beyond ASCII.
pub static ASCII: Glyphs = Glyphs {
    shapes: ["A", "o", "#", "+", "v", "*", "@", "&", "$", "Y", "H", "Q"],
    mark_index: 1,
    block: "#",
    quadrants: [
        " ", "#", "#", "#", "#", "#", "#", "#", "#", "#", "#", "#", "#", "#", "#", "#",
    ],
    meter: ("#", "-"),
    line: ("-", "|"),
    causal: ["=", "-", "."],
    arrows: ["<", ">", "^", "v"],
    slants: ("/", "\\"),
    clock: (">", "|"),
    anomaly: "!",
    check_marks: ("+", "x"),
    dot: ".",
    ellipsis: "~",
    plus_minus: "~",
    levels: ["_", ".", "-", ":", "=", "+", "*", "#"],
    bars: [["[", "-", "]", "|"], ["[", "=", "]", "#"]],
    frame: border_set("+", "|", "-"),
    selected_frame: border_set("#", "#", "="),
};

impl Default for &Glyphs {
    fn default() -> Self {
        &UNICODE
    }
}

impl Glyphs {
    pub fn is_ascii(&self) -> bool {
        self == &ASCII
    }

    pub fn shape(&self, shape: ValueShape) -> &'static str {
        self.shapes[shape as usize]
    }

    /// Tells a role from its opposite without colour. A space for roles that need no mark.
    pub fn mark(&self, role: ColourRole) -> &'static str {
        role.marks()[self.mark_index]
    }
}

const fn border_set(
    corner: &'static str,
    vertical: &'static str,
    horizontal: &'static str,
) -> border::Set<'static> {
    border::Set {
        top_left: corner,
        top_right: corner,
        bottom_left: corner,
        bottom_right: corner,
        vertical_left: vertical,
        vertical_right: vertical,
        horizontal_top: horizontal,
        horizontal_bottom: horizontal,
    }
}
