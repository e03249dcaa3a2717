//! The keys and the state of the Events tab.

use laggard_session::SessionRequest;
use laggard_support::text::join;
use laggard_view::Snapshot;
use laggard_widgets::events::RunRows;
use ratatui::layout::Position;

use crate::tui::{
    keys::Action,
    state::{Effect, EventsViewState, Overlay, Prompt, PromptKind, SidePanel, Ui, View},
};

/// Returns the effect that copies the description of the chosen row.
pub(super) fn copy_selection(ui: &Ui, snapshot: &Snapshot) -> Option<Effect> {
    let rows = RunRows::of(snapshot, &ui.views.events.table);
    let index = ui.views.events.table.selected(&rows)?;
    let lines = rows.describe(Some(index)).into_iter().map(|(line, _)| line);
    let label = match rows.event(index) {
        Some(_) => "the chosen event",
        None => "the chosen operation",
    };
    Some(Effect::Copy {
        what: label.into(),
        text: join(lines, "\n"),
    })
}

pub(super) fn scroll(ui: &mut Ui, by: isize, snapshot: &Snapshot) {
    let table = &mut ui.views.events.table;
    table.move_selection(&RunRows::of(snapshot, table), by);
}

impl Ui {
    /// Opens the prompt for the table's filter.
    pub(crate) fn open_filter(&mut self) -> Vec<Effect> {
        self.view = View::Events;
        let typed = self.views.events.table.filter_text().to_owned();
        self.open_prompt(PromptKind::Filter, typed)
    }

    /// Handles an action of the table. Returns `None` for other actions.
    pub(crate) fn on_table_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let EventsViewState {
            table,
            is_explaining,
        } = &mut self.views.events;
        let rows = &RunRows::of(snapshot, table);
        let folded = table.selected(rows).filter(|index| rows.is_folded(*index));
        if let (Action::Inspect, Some(index)) = (action, folded) {
            table.select(rows, index);
            table.is_unfolded = true;
            return Some(Vec::new());
        }
        match action {
            Action::Up => table.move_selection(rows, -1),
            Action::Down => table.move_selection(rows, 1),
            Action::PageUp => table.move_selection(rows, -self.frame.list.page()),
            Action::PageDown => table.move_selection(rows, self.frame.list.page()),
            Action::ToFirst => table.move_selection(rows, isize::MIN),
            Action::ToLast => table.move_selection(rows, isize::MAX),
            Action::Inspect if !*is_explaining => *is_explaining = true,
            Action::Close if *is_explaining => *is_explaining = false,
            Action::Close if table.is_filtered() => table.set_filter(""),
            Action::Close if table.is_unfolded => table.is_unfolded = false,
            Action::Inspect => return Some(self.go_to_row(snapshot)),
            Action::Explain => return Some(self.explain_row(snapshot)),
            _ => return None,
        }
        Some(Vec::new())
    }

    /// Goes to the selected event, or to the end of the selected operation.
    fn go_to_row(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let table = &mut self.views.events.table;
        let rows = RunRows::of(snapshot, table);
        let Some(index) = table.selected(&rows) else {
            return self.refuse_action("nothing is chosen");
        };
        let Some((at, node)) = rows.moment(index) else {
            return self.refuse_action("its client is still waiting");
        };
        // Going back removes the later rows from the table, so pin the selection to this one.
        table.select(&rows, index);
        if let Some(node) = node {
            self.select_replica(node.index() % snapshot.view.replicas.len());
        }
        vec![Effect::Request(match rows.event(index) {
            Some(_) => SessionRequest::Seek(at),
            None => SessionRequest::SeekAnomaly(at),
        })]
    }

    /// Moves the playhead to the selected row, and explains the state of its replica at that moment.
    fn explain_row(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let effects = self.go_to_row(snapshot);
        if !effects.is_empty() {
            self.view = View::Replicas;
            self.side_panel = SidePanel::Explanation;
        }
        effects
    }

    pub(crate) fn is_filtering(&self) -> bool {
        matches!(
            &self.overlay,
            Overlay::Prompt(Prompt {
                kind: PromptKind::Filter,
                ..
            })
        )
    }

    /// Applies the filter while the user types it.
    pub(crate) fn filter_as_typed(&mut self) {
        if let Overlay::Prompt(Prompt {
            kind: PromptKind::Filter,
            input,
        }) = &self.overlay
            && let text = input.value()
            && text != self.views.events.table.filter_text()
        {
            self.views.events.table.set_filter(text);
        }
    }

    /// Filters the rows again, because the rows of a run change.
    pub(crate) fn refilter(&mut self, snapshot: &Snapshot) {
        let table = &mut self.views.events.table;
        if self.view == View::Events && table.is_filtered() {
            table.refilter(&RunRows::of(snapshot, table));
        }
    }

    /// A click selects a row. A click on the selected row explains it.
    pub(crate) fn click_row(&mut self, at: Position, snapshot: &Snapshot) -> Option<Vec<Effect>> {
        let table = &mut self.views.events.table;
        let index = self.frame.list.item_at(at)?;
        let shown = RunRows::of(snapshot, table);
        if table.selected(&shown) == Some(index) {
            return self.on_table_action(Action::Inspect, snapshot);
        }
        table.select(&shown, index);
        Some(Vec::new())
    }
}
