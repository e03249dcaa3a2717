//! What a picture has had room for. The screen names the other [highlights](laggard_view::Highlights)
//! in a row of text.

use std::fmt::Display;

use laggard_view::Highlight;
use ratatui::{layout::Rect, text::Line};

/// The report of a picture on what it has drawn.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Drawn {
    /// Each item that can be read. Some may be no longer current.
    pub items: Vec<DrawnItem>,
    /// The values and verdicts that are drawn in block letters.
    pub large_words: Vec<LargeWord>,
}

/// An item that can be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DrawnItem {
    /// The item.
    pub item: Highlight,
    /// The words or the sign that stand for it. Parts that may lie apart are on separate lines.
    pub text: String,
    /// An area in which they stand.
    pub area: Rect,
}

impl Drawn {
    /// Returns true if `item` has been drawn.
    pub fn has(&self, item: Highlight) -> bool {
        self.items.iter().any(|drawn| drawn.item == item)
    }

    /// Notes that `text` stands for `items` in `area`, unless that is empty.
    pub fn add(
        &mut self,
        items: impl IntoIterator<Item = Highlight>,
        text: impl Display,
        area: Rect,
    ) {
        for item in items {
            let text = text.to_string();
            self.items
                .extend((!area.is_empty()).then_some(DrawnItem { item, text, area }));
        }
    }

    /// Adds the report of another picture.
    pub fn merge(&mut self, other: Self) {
        self.items.extend(other.items);
        self.large_words.extend(other.large_words);
    }
}

/// A line of text, with the items that it tells.
#[derive(Debug, Clone, Default)]
pub struct Statement {
    /// The text.
    pub line: Line<'static>,
    /// The items.
    pub items: Vec<Highlight>,
}

impl Statement {
    pub(crate) fn new(
        line: impl Into<Line<'static>>,
        items: impl IntoIterator<Item = Highlight>,
    ) -> Self {
        Self {
            line: line.into(),
            items: items.into_iter().collect(),
        }
    }

    /// Returns the first of `forms` that has at most `width` columns.
    pub(crate) fn first_fitting(forms: impl IntoIterator<Item = Self>, width: u16) -> Option<Self> {
        let mut forms = forms.into_iter();
        forms.find(|form| form.line.width() <= width.into())
    }
}

impl From<Line<'static>> for Statement {
    fn from(line: Line<'static>) -> Self {
        Self::new(line, [])
    }
}

/// A word that has been drawn in block letters, which the cells do not hold as text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LargeWord {
    /// What the word stands for.
    pub kind: WordKind,
    /// The word itself.
    pub text: String,
    /// The area in whose middle the word stands.
    pub area: Rect,
}

/// What a [`LargeWord`] stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WordKind {
    /// The value on a card, or the question mark that hides it.
    Value,
    /// The event on a band, such as `STALE`.
    Verdict,
}
