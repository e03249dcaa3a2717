//! Actions that change what the screen shows: views, panels, lists and the theme.

use std::mem;

use laggard_sim::scenario::Drawing;
use laggard_term::theme::{Theme, ThemeKind};
use strum::VariantArray;

use crate::tui::{
    keys::Action,
    state::{
        Effect, FilterList, ListEntry, ListKind, Overlay, Prompt, PromptKind, SidePanel, Ui, View,
    },
};

impl Ui {
    pub(crate) fn open_list(&mut self, kind: ListKind, entries: Vec<ListEntry>) -> Vec<Effect> {
        let mut list = FilterList::new(entries);
        list.is_folded = kind == ListKind::Preset;
        list.covers_question = match &self.overlay {
            Overlay::Question => true,
            Overlay::Choice(_, below) => below.covers_question,
            Overlay::None | Overlay::Prompt(_) => false,
        };
        self.open_overlay(Overlay::Choice(kind, list))
    }

    pub(super) fn cycle_view(&mut self, action: Action) -> Vec<Effect> {
        let count = View::VARIANTS.len();
        let step = if action == Action::NextView {
            1
        } else {
            count - 1
        };
        self.show_view(View::VARIANTS[(self.view as usize + step) % count])
    }

    /// Shows a view, and closes the panel or the page that would hide it.
    pub(crate) fn show_view(&mut self, view: View) -> Vec<Effect> {
        self.view = view;
        self.side_panel = SidePanel::Closed;
        self.views.join.is_open = false;
        Vec::new()
    }

    /// Draws one of the lessons' pictures for this run.
    pub(crate) fn show_picture(&mut self, drawing: Drawing) -> Vec<Effect> {
        self.picture = Some(drawing);
        self.status
            .show("this picture follows the run until you press Esc");
        self.show_view(if drawing.is_diagram() {
            View::Timeline
        } else {
            View::Replicas
        })
    }

    pub(super) fn toggle_join_page(&mut self) -> Vec<Effect> {
        if self.views.join.is_open && !self.overlay.is_open() {
            self.views.join.is_open = false;
            return self.back_to_question();
        }
        self.views.join.is_open = true;
        self.open_overlay(Overlay::None)
    }

    /// Closes the overlay, and shows the question again if one is open.
    pub(super) fn back_to_question(&mut self) -> Vec<Effect> {
        self.open_overlay(if self.question.is_open() {
            Overlay::Question
        } else {
            Overlay::None
        })
    }

    /// Closes whichever of these is on top: the overlay, the join page, the panel or the view.
    pub(super) fn close(&mut self) -> Vec<Effect> {
        match mem::take(&mut self.overlay) {
            Overlay::None if self.views.join.is_open => return self.toggle_join_page(),
            Overlay::None if self.side_panel != SidePanel::Closed => {
                self.side_panel = SidePanel::Closed;
            }
            Overlay::None => {
                self.view = View::Replicas;
                self.picture = None;
                return self.back_to_question();
            }
            Overlay::Choice(_, list) if list.covers_question => {
                return self.back_to_question();
            }
            Overlay::Question if self.exercise.is_active() => {
                self.status
                    .show("try anything; n brings back the question with its cluster");
            }
            // Only the overlay closes. The question stays open, so phones can still vote.
            Overlay::Question => self
                .status
                .show("the question is still open: Esc shows it, n continues"),
            Overlay::Prompt(Prompt {
                kind: PromptKind::Filter,
                ..
            }) => {
                self.views.events.table.set_filter("");
            }
            Overlay::Choice(..) | Overlay::Prompt(_) => {}
        }
        Vec::new()
    }

    pub(super) fn set_theme(&mut self, kind: ThemeKind) -> Vec<Effect> {
        self.theme = Theme::painted(kind, self.theme.depth);
        self.confirm(format!("the theme is now {}", kind.name()))
    }
}
