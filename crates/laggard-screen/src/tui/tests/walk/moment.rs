//! Everything that a law may read: one frame, the run that it shows, and the moment before it.

use std::{cell::OnceCell, iter::successors, rc::Rc, sync::Arc};

use laggard_run::{CommandSource, LoggedCommand};
use laggard_sim::{
    KeyId, NodeId,
    data::{KeyState, Value},
    scenario::Drawing,
};
use laggard_support::text::compact_value;
use laggard_term::{
    platform::events::KeyCode,
    theme::{ColourRole, Glyphs, Styles, Theme, ValueColours},
};
use laggard_view::Snapshot;
use laggard_widgets::{
    cluster::Layer,
    drawn::{LargeWord, WordKind},
};
use ratatui::{buffer::Buffer, layout::Rect, style::Color};

use super::input::Input;
use crate::tui::{
    frame::{
        coach::{Advice, choose_advice},
        notice,
    },
    keys::KeyChord,
    state::{LastFrame, Overlay, Selection, SidePanel, SummaryPage, Toggle, View},
    tests::{
        captions::caption,
        driver::{Driver, rows},
    },
};

/// The screen after a gesture.
#[expect(
    clippy::struct_excessive_bools,
    reason = "each is an independent observation"
)]
pub(crate) struct Moment {
    /// What the user has done since the moment before.
    pub(crate) gesture: Vec<Input>,
    /// The run as the caption, the Events tab and the ribbons beside the cards show it.
    pub(crate) newest: Arc<Snapshot>,
    /// The run as the cards and the other tabs show it. Under traffic, it may be a little older.
    pub(crate) snapshot: Arc<Snapshot>,
    pub(crate) buffer: Buffer,
    pub(crate) frame: LastFrame,
    pub(crate) selection: Selection,
    /// The tab in view, or `None` if a panel, a list, a question or a page is open.
    pub(crate) tab: Option<View>,
    /// True if a tab stands above the caption or a question, and nothing covers them.
    pub(crate) shows_footer: bool,
    /// True if a page, such as the help, covers the tab.
    pub(crate) is_behind_page: bool,
    pub(crate) has_refusal: bool,
    /// True if the keys are those of a presenter's remote.
    pub(crate) has_remote: bool,
    /// True if the caption says at what the session has stopped.
    pub(crate) has_finding: bool,
    /// The rows of the caption on a screen of 80 columns.
    pub(crate) caption: String,
    /// The advice that the caption on the screen gives.
    pub(crate) advice: Option<Advice>,
    theme: Theme,
    glyphs: &'static Glyphs,
    colours: ValueColours,
    rows: OnceCell<Vec<String>>,
    before: Option<Rc<Self>>,
}

impl Moment {
    /// Draws the screen of `driver`.
    pub(super) fn draw(driver: &mut Driver, gesture: Vec<Input>, before: Option<Rc<Self>>) -> Self {
        let newest = driver.snapshot();
        let buffer = driver.buffer(driver.size.width, driver.size.height);
        let ui = &driver.ui;
        let is_covered = ui.overlay.is_open()
            || ui.side_panel != SidePanel::Closed
            || ui.summary_page != SummaryPage::Hidden
            || ui.views.join.is_open;
        let is_behind_page = matches!(ui.overlay, Overlay::Choice(kind, _) if kind.is_page());
        let advice = shown_advice(driver, &buffer);
        Self {
            gesture,
            advice,
            snapshot: Arc::new(ui.picture_throttle.shown(&newest).clone()),
            newest: Arc::clone(&newest),
            buffer,
            frame: ui.frame.clone(),
            selection: ui.selection.clone(),
            tab: (!is_covered).then_some(ui.view),
            shows_footer: ui.frame.footer_text.is_some() && !is_behind_page,
            is_behind_page,
            has_finding: notice::finding(ui, &newest).is_some(),
            has_remote: ui.options.remote == Toggle::On,
            has_refusal: driver.refusal().is_some(),
            caption: caption(driver),
            theme: ui.theme,
            glyphs: ui.glyphs,
            colours: ui.colours.colours.clone(),
            rows: OnceCell::new(),
            before,
        }
    }

    /// Returns the moment before the gesture. The first moment of a walk is its own predecessor.
    pub(crate) fn before(&self) -> &Self {
        self.before.as_deref().unwrap_or(self)
    }

    /// Returns this moment and all earlier ones, the newest first.
    pub(crate) fn history(&self) -> impl Iterator<Item = &Self> {
        successors(Some(self), |moment| moment.before.as_deref())
    }

    /// Returns false if the gesture has only changed the view, so that the run needs no new check.
    pub(crate) fn has_new_state(&self) -> bool {
        self.before.as_ref().is_none_or(|before| {
            !Arc::ptr_eq(before.newest.run(), self.newest.run())
                || before.newest.focus.key != self.newest.focus.key
        })
    }

    /// Returns true if the run has gone on from the moment before, without an undo, a step back or
    /// a replay of earlier commands.
    pub(crate) fn continues_the_run(&self) -> bool {
        let [before, after] = [&self.before().newest, &self.newest];
        Arc::ptr_eq(&before.scenario, &after.scenario)
            && before.run().generation() == after.run().generation()
            && !before.playhead.is_in_past()
            && !after.playhead.is_in_past()
    }

    /// Returns true if the gesture has only selected, written, and waited for less than ten seconds.
    pub(crate) fn only_writes_or_waits_briefly(&self) -> bool {
        let mut waited = 0;
        self.gesture.iter().all(|input| match input {
            Input::Wait(millis) => {
                waited += millis;
                waited < 10_000
            }
            Input::Key(KeyChord::Key(key)) => matches!(key, KeyCode::Char('w' | 'i' | '1'..='9')),
            _ => false,
        })
    }

    /// Returns the commands that the keys of the gesture have added to the run.
    pub(crate) fn typed_commands(&self) -> impl Iterator<Item = &LoggedCommand> {
        let known = self.before().newest.run().log().len();
        let new = match self.newest.run().log().get(known..) {
            Some(new) if self.continues_the_run() => new,
            _ => &[],
        };
        let new = new.iter();
        new.filter(|logged| matches!(logged.cause, CommandSource::Key(_)))
    }

    /// Returns true if only cards, chips and bands have a background colour.
    pub(crate) fn has_plain_ground(&self) -> bool {
        !self.theme.is_painted
    }

    /// Returns true if the screen shows one run on the tab `view`, with fills on a plain ground.
    pub(crate) fn shows_tab(&self, view: View) -> bool {
        self.tab == Some(view)
            && self.newest.comparison.is_none()
            && self.styles().has_fills()
            && self.has_plain_ground()
    }

    /// Returns true if the picture of the cluster has the whole body, apart from the ribbons.
    pub(crate) fn shows_cluster(&self) -> bool {
        self.shows_tab(View::Replicas) && self.newest.drawing() == Drawing::Replicas
    }

    /// Returns true if the cluster is one row of cards with its layers.
    pub(crate) fn shows_row(&self) -> bool {
        self.shows_cluster() && self.layer(Layer::Cards).is_some()
    }

    /// Returns true if the window has at least this size.
    pub(crate) fn is_at_least(&self, width: u16, height: u16) -> bool {
        self.frame.size.width >= width && self.frame.size.height >= height
    }

    /// Returns true if a question of the script is open, so that the screen hides its verdicts.
    pub(crate) fn hides_verdicts(&self) -> bool {
        self.snapshot.script.has_question()
    }

    /// Returns the area of the tab, without any cards above it. It is empty if a page, such as that
    /// for joining, takes the whole screen.
    pub(crate) fn body(&self) -> Rect {
        self.frame
            .views
            .first()
            .map_or(Rect::ZERO, |(area, _)| *area)
    }

    pub(crate) fn layer(&self, wanted: Layer) -> Option<Rect> {
        let mut layers = self.frame.network.layers.iter();
        let (_, area) = layers.find(|(layer, _)| *layer == wanted)?;
        Some(*area)
    }

    /// Returns the cards that are drawn, each with the row of its name.
    pub(crate) fn drawn_cards(&self) -> impl Iterator<Item = (NodeId, Rect)> {
        let cards = self
            .snapshot
            .node_ids()
            .zip(self.frame.cards.iter().copied());
        cards.filter(|(_, card)| !card.is_empty())
    }

    /// Returns the cards of a row or a grid, without their names.
    pub(crate) fn card_faces(&self) -> Vec<(NodeId, Rect)> {
        if self.frame.network.keys.is_empty() {
            return Vec::new();
        }
        let face = |card: Rect| match self.layer(Layer::Cards) {
            Some(row) => card.intersection(row),
            None => Rect::new(card.x, card.y + 1, card.width, card.height - 1),
        };
        let faces = self.drawn_cards().map(|(node, card)| (node, face(card)));
        faces.filter(|(_, face)| !face.is_empty()).collect()
    }

    /// Returns what a card must show. It leaves out the uncommitted writes that a replica hides from
    /// its readers.
    pub(crate) fn shown_state(&self, node: NodeId, key: KeyId) -> KeyState {
        let simulation = self.snapshot.run().simulation();
        let committed = simulation.committed_state(node, key);
        committed.unwrap_or_else(|| simulation.held(node, key).clone())
    }

    /// Returns the text of each row of the screen.
    pub(crate) fn rows(&self) -> &[String] {
        self.rows.get_or_init(|| rows(&self.buffer))
    }

    /// Returns the text of each row of the tab.
    pub(crate) fn body_rows(&self) -> &[String] {
        &self.rows()[self.body().top().into()..self.body().bottom().into()]
    }

    /// Returns true if the tab has `words`, in ordinary type or as a verdict in block letters.
    pub(crate) fn body_says(&self, words: &str) -> bool {
        let large = self.large_words(WordKind::Verdict).map(|word| &word.text);
        self.body_rows()
            .iter()
            .chain(large)
            .any(|text| text.contains(words))
    }

    /// Returns the words of this kind that the picture of the cluster has in block letters.
    pub(crate) fn large_words(&self, kind: WordKind) -> impl Iterator<Item = &LargeWord> {
        let words = self.frame.drawn.large_words.iter();
        words.filter(move |word| word.kind == kind)
    }

    /// Returns the symbols in `area`, without line breaks.
    pub(crate) fn text_of(&self, area: Rect) -> String {
        let symbols = area.positions().map(|at| self.buffer[at].symbol());
        symbols.collect()
    }

    pub(crate) fn styles(&self) -> Styles<'_> {
        Styles {
            theme: self.theme,
            glyphs: self.glyphs,
            colours: &self.colours,
        }
    }

    /// Returns the colour of text and lines with this role.
    pub(crate) fn ink(&self, role: ColourRole) -> Color {
        self.styles().style(role).fg.expect("a theme with colours")
    }
}

/// Returns the coach's advice, if its sentence is in `buffer`.
fn shown_advice(driver: &Driver, buffer: &Buffer) -> Option<Advice> {
    let snapshot = driver.snapshot();
    let advice = choose_advice(&driver.ui, &snapshot)?;
    let text = advice.text(&snapshot);
    let is_shown = rows(buffer).iter().any(|row| row.contains(&text));
    (is_shown && !driver.ui.overlay.is_open()).then_some(advice)
}

/// Returns the word for a value on the screen.
pub(crate) fn value_word(value: &Value) -> String {
    if value.is_tombstone() {
        "deleted".to_owned()
    } else {
        compact_value(&value.to_string()).into_owned()
    }
}
