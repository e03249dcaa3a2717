//! The choice between Unicode and plain ASCII, which is for fonts and terminals without box lines.
//! Some terminals for East Asian text draw box lines two columns wide, and need ASCII too.

use laggard_support::Platform;

use super::{is_simple_console, palette::PALETTE};

/// What `--glyphs` chooses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
#[expect(
    missing_docs,
    reason = "clap would print the doc comments of the variants in `--help`"
)]
pub enum GlyphChoice {
    // Unicode on Windows or in a UTF-8 locale, unless the terminal is a simple console.
    Auto,
    // Shapes and box lines.
    Unicode,
    // Nothing beyond ASCII.
    Ascii,
}

impl GlyphChoice {
    /// Returns the glyphs to use. `Auto` goes by the locale, which is the first of `LC_ALL`,
    /// `LC_CTYPE` and `LANG` that is not empty. A console on Windows shows Unicode in any locale.
    pub fn resolve(
        self,
        platform: Platform,
        variable: impl Fn(&str) -> Option<String>,
    ) -> &'static Glyphs {
        let read = |name| variable(name).filter(|text| !text.is_empty());
        let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
            .into_iter()
            .find_map(read)
            .unwrap_or_default();
        let locale = locale.to_ascii_lowercase();
        let bare = read("TERM").is_some_and(|name| is_simple_console(&name));
        let is_utf8 = locale.contains("utf-8") || locale.contains("utf8");
        let drawable = (is_utf8 || platform == Platform::Windows) && !bare;
        match self {
            Self::Unicode => &UNICODE,
            Self::Auto if drawable => &UNICODE,
            Self::Auto | Self::Ascii => &ASCII,
        }
    }
}

/// One set of glyphs. Widgets draw Unicode, and a frame in ASCII is translated when it is finished.
#[derive(Debug, PartialEq, Eq)]
pub struct Glyphs {
    /// The mark of a guarantee that held.
    pub held: &'static str,
    /// The mark of a guarantee that was broken.
    pub broken: &'static str,
    /// The lifeline of a client that waits. In ASCII it must not be the `#` of a wall.
    pub waiting: &'static str,
    /// The pattern that stands for each colour of the palette.
    pub(crate) patterns: [&'static str; PALETTE.len()],
}

/// Box lines, arrows and half blocks.
pub static UNICODE: Glyphs = Glyphs {
    held: "✓",
    broken: "✗",
    waiting: "┃",
    patterns: ["░", "▒", "╱", "▓", "╲", "╳"],
};

/// Nothing beyond ASCII.
pub static ASCII: Glyphs = Glyphs {
    held: "+",
    broken: "x",
    waiting: "H",
    patterns: [":", "%", "/", "@", "\\", "&"],
};

impl Default for &Glyphs {
    fn default() -> Self {
        &UNICODE
    }
}

impl Glyphs {
    /// Returns the text for the `keys` of a hint. In ASCII the arrow keys have their names, because
    /// `v` or `>` would mean another key.
    pub fn key_names(&self, keys: &str) -> String {
        let names = [
            ("↑↓", "Up/Down"),
            ("←→", "Left/Right"),
            ("↑", "Up"),
            ("↓", "Down"),
            ("←", "Left"),
            ("→", "Right"),
        ];
        let mut text = keys.to_owned();
        if self.is_ascii() {
            for (arrows, name) in names {
                text = text.replace(arrows, name);
            }
        }
        text
    }

    /// Returns whether these are the glyphs that need only ASCII.
    pub fn is_ascii(&self) -> bool {
        self == &ASCII
    }
}
