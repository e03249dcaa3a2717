//! Draws a part of a run as a figure, which hides nothing, and is no larger than it must
//! be.
//!
//! The least width is found by experiment: the figure shrinks for as long as it keeps every word and
//! every arrow that it has in unlimited room.

use laggard_sim::scenario::Drawing;
use laggard_support::text_layout::cells;
use laggard_term::theme::Styles;
use laggard_view::{
    MaskedSnapshot,
    diagram::{DiagramPart, brief::Brief},
};
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect, Size},
};
use unicode_width::UnicodeWidthStr;

use super::{
    DiagramLayout, DiagramPicture, TimelineState,
    brief::{BriefForm, Widths},
};
use crate::cluster::ValueLabels;

/// In this many columns, the full form has all the words that it can have.
const AMPLE_WIDTH: u16 = 240;
/// A lifeline of the full form has a stripe for at most this many keys.
const MAX_FULL_KEYS: usize = 3;
/// The least and the most columns of the words of the brief form. Longer phrases wrap.
const WORDS_WIDTHS: [u16; 2] = [20, 56];
/// The words give up further columns only for a strict width, and after the lifelines have.
const USUAL_WORDS_WIDTH: u16 = 36;
/// The least, the usual and the most columns between two lifelines of the brief form.
const GAPS: [u16; 3] = [3, 8, 24];

/// The largest size that a figure should have.
#[derive(Debug, Clone, Copy)]
pub struct FigureRoom {
    /// The columns and rows. A figure takes more rows if even its brief form needs them.
    pub size: Size,
    /// True if a figure that needs more columns is an error.
    pub is_width_strict: bool,
    /// True if the figure has no words around it, and so no footer that counts what it leaves out.
    pub is_bare: bool,
}

/// A message diagram for a slide or a page.
#[derive(Debug)]
pub struct DiagramFigure {
    /// Its cells, without blank rows or columns around them.
    pub buffer: Buffer,
    /// What it shows. The positions are those from before the blank cells were removed.
    pub layout: DiagramLayout,
    /// Its story in sentences.
    pub description: String,
}

/// The room has too few columns for a figure.
#[derive(Debug, Clone, Copy)]
pub struct TooNarrow {
    /// The columns that the figure needs.
    pub needed: u16,
}

/// One attempt to draw a figure.
struct Draft {
    buffer: Buffer,
    layout: DiagramLayout,
    /// The columns that it was given. It may have left some blank.
    width: u16,
}

struct Drafter<'a> {
    picture: DiagramPicture<'a>,
    part: &'a DiagramPart,
    /// 1 if the row of the footer is left out, and else 0.
    saved_rows: u16,
}

impl DiagramFigure {
    /// Draws `part`, which is a diagram of `snapshot`. It has the full form if that fits `room`, or
    /// if the script asks for it.
    ///
    /// # Errors
    ///
    /// Fails if the width is strict, and a name or a word would be cut off in it.
    pub fn draw(
        part: &DiagramPart,
        snapshot: &MaskedSnapshot,
        styles: Styles<'_>,
        room: FigureRoom,
    ) -> Result<Self, TooNarrow> {
        let mut picture = TimelineState::default().full_picture(&part.run, snapshot, styles);
        picture.first_row = Some(part.first_row);
        // A figure has no cards that show what all values have in common.
        for (.., labels) in &mut picture.words.keys {
            *labels = ValueLabels::default();
        }
        let brief = Brief::for_figure(&part.run.diagram, part.first_row, usize::MAX, &|_| 1);
        let description = picture.describe(&brief);
        let drawing = snapshot.drawing();
        // The footer of clocks is their legend.
        let lacks_footer = room.is_bare && !drawing.has_clocks();
        if lacks_footer {
            picture.footer.clear();
        }
        let mut drafter = Drafter {
            picture,
            part,
            saved_rows: lacks_footer.into(),
        };

        let needs_full = drawing.has_clocks() || drawing == Drawing::FullMessages;
        let mut draft = None;
        if drawing != Drawing::BriefMessages && part.run.diagram.keys.len() <= MAX_FULL_KEYS {
            draft = drafter.least_full_form(room.size, needs_full);
        }
        let draft = draft.or_else(|| drafter.least_brief_form(room));
        let draft = draft.ok_or(TooNarrow {
            needed: AMPLE_WIDTH,
        })?;
        if room.is_width_strict && draft.buffer.area.width > room.size.width {
            return Err(TooNarrow {
                needed: draft.width,
            });
        }
        Ok(Self {
            buffer: draft.buffer,
            layout: draft.layout,
            description,
        })
    }
}

impl Drafter<'_> {
    /// Returns the narrowest full form that lacks nothing. Returns `None` if that is larger than
    /// `room`, unless it `is_needed`.
    fn least_full_form(&self, room: Size, is_needed: bool) -> Option<Draft> {
        // The last row of the compact height is only for a footer.
        if !is_needed && self.picture.heights()[0] > room.height + 1 {
            return None;
        }
        let ample = self.draw(AMPLE_WIDTH)?;
        if !is_needed && ample.words().iter().any(|word| word.ends_with('…')) {
            return None;
        }
        let most = if is_needed { AMPLE_WIDTH } else { room.width };
        // Some widths happen to leave no room for a label, so a failure does not end the search.
        let drafts = (1..=most.min(AMPLE_WIDTH)).filter_map(|width| self.draw(width));
        let mut best = None;
        // If a word must stand on the other side of its lifeline, the widest draft is the clearest.
        for draft in drafts.filter(|draft| draft.has_all_of(&ample)) {
            let has_same_order = draft.words() == ample.words();
            best = Some(draft);
            if has_same_order {
                break;
            }
        }
        let draft = best?;
        (is_needed || draft.buffer.area.height <= room.height).then_some(draft)
    }

    /// Returns the narrowest brief form that lacks nothing. To fit `room`, its words wrap, and its
    /// lifelines leave long values to the words. It is wider only if a name would be cut off, or
    /// if its words would be hard to read.
    fn least_brief_form(&mut self, room: FigureRoom) -> Option<Draft> {
        let diagram = &self.part.run.diagram;
        let total = |words, gap| Widths::of(diagram, words, gap).total(diagram);
        let [least_words, most_words] = WORDS_WIDTHS;
        let [least_gap, usual_gap, most_gap] = GAPS;

        let holders = diagram
            .lifelines
            .iter()
            .filter(|it| it.actor.holds_values());
        let longest_name = holders.map(|it| cells(it.name.width())).max()?;
        let least_gap = least_gap.max(longest_name + 2);
        let usual_gap = usual_gap.max(least_gap);
        let most_gap = most_gap.max(least_gap);
        let ample = self.draw_brief(most_words, most_gap, u16::MAX)?;
        let mut is_whole = |words, gap| {
            let draft = self.draw_brief(words, gap, u16::MAX);
            draft.is_some_and(|draft| draft.has_all_of(&ample))
        };
        let gap = (usual_gap..most_gap).find(|gap| is_whole(most_words, *gap));
        let mut gap = gap.unwrap_or(most_gap);
        let words = (least_words..most_words).find(|words| is_whole(*words, gap));
        let mut words = words.unwrap_or(most_words);

        while total(words, gap) > room.size.width {
            // Words that wrap need further rows, so the lifelines give way first.
            if gap > usual_gap || (gap > least_gap && words <= USUAL_WORDS_WIDTH) {
                gap -= 1;
            } else if words > USUAL_WORDS_WIDTH || (room.is_width_strict && words > least_words) {
                words -= 1;
            } else {
                break;
            }
        }
        // Lines that have joined have longer words, for which there may be columns to spare.
        let spare = room.size.width.saturating_sub(total(words, gap));
        let mut best = self.draw_brief(words, gap, room.size.height)?;
        for words in words + 1..=most_words.min(words + spare) {
            if best.buffer.area.height <= room.size.height {
                break;
            }
            let draft = self.draw_brief(words, gap, room.size.height)?;
            if draft.buffer.area.height < best.buffer.area.height {
                best = draft;
            }
        }
        Some(best)
    }

    fn draw_brief(&mut self, words: u16, gap: u16, height: u16) -> Option<Draft> {
        let diagram = &self.part.run.diagram;
        let widths = Widths::of(diagram, words, gap);
        let form = BriefForm::for_figure(
            &self.picture,
            self.part,
            widths,
            height.saturating_add(self.saved_rows),
        );
        self.picture.brief = Some(form);
        self.draw(widths.total(diagram))
    }

    /// Draws the picture in `width` columns, and in the rows that it needs.
    fn draw(&self, width: u16) -> Option<Draft> {
        let [mut height, _] = self.picture.heights();
        if self.picture.is_brief() {
            height -= self.saved_rows;
        }
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        let layout = self.picture.draw(buffer.area, &mut buffer)?;
        Some(Draft {
            buffer: trimmed(&buffer),
            layout,
            width,
        })
    }
}

impl Draft {
    /// Returns true if this draft has the words and the arrows of `other`, in as few rows.
    fn has_all_of(&self, other: &Self) -> bool {
        let sorted = |draft| {
            let mut words = Self::words(draft);
            words.sort_unstable();
            words
        };
        sorted(self) == sorted(other)
            && self.layout.arrows.len() >= other.layout.arrows.len()
            && self.buffer.area.height == other.buffer.area.height
    }

    /// Returns the names and all other words, row by row. Their order tells what they stand beside.
    fn words(&self) -> Vec<&str> {
        let mut texts: Vec<_> = self.layout.texts.iter().collect();
        texts.sort_by_key(|(at, _)| (at.y, at.x));
        let words = texts.into_iter().map(|(_, text)| text.split_whitespace());
        words.flatten().collect()
    }
}

/// Returns `buffer` without the blank rows and columns around its content.
pub fn trimmed(buffer: &Buffer) -> Buffer {
    let is_drawn = |at: &Position| {
        let cell = &buffer[*at];
        cell.symbol() != " " || (cell.bg, cell.modifier) != (Cell::EMPTY.bg, Cell::EMPTY.modifier)
    };
    let drawn = buffer.area.positions().filter(is_drawn);
    let content = drawn
        .map(|at| Rect::new(at.x, at.y, 1, 1))
        .reduce(Rect::union)
        .unwrap_or_default();
    Buffer {
        area: Rect::from((Position::ORIGIN, content.as_size())),
        content: content.positions().map(|at| buffer[at].clone()).collect(),
    }
}
