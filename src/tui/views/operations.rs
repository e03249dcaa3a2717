//! The keys and the state of the Operations tab.

use laggard_lab::{LaboratoryRequest, Snapshot, text::join};
use ratatui::layout::Position;

use super::states::OperationsViewState;
use crate::tui::{
    operations::RunRows,
    registry::Action,
    ui::{Effect, Overlay, Prompt, PromptKind, SidePanel, Ui, View},
};

/// Returns a label and the description of the chosen operation, for the clipboard.
pub(super) fn copied_text(ui: &Ui, snapshot: &Snapshot) -> Option<(String, String)> {
    let rows = RunRows::of(snapshot);
    let index = ui.views.operations.table.selected(&rows)?;
    let lines = rows.describe(Some(index)).into_iter().map(|(line, _)| line);
    Some(("the chosen operation".into(), join(lines, "\n")))
}

pub(super) fn scroll(ui: &mut Ui, by: isize, snapshot: &Snapshot) {
    ui.views
        .operations
        .table
        .move_selection(&RunRows::of(snapshot), by);
}

impl Ui {
    /// Opens the prompt for the table's filter.
    pub(crate) fn open_filter(&mut self) -> Vec<Effect> {
        self.view = View::Operations;
        let typed = self.views.operations.table.filter_text().to_owned();
        self.open_prompt(PromptKind::Filter, typed)
    }

    /// Handles an action of the table. Returns `None` for other actions.
    pub(crate) fn on_table_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let OperationsViewState {
            table,
            is_explaining,
        } = &mut self.views.operations;
        let rows = &RunRows::of(snapshot);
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
            Action::Inspect => return Some(self.go_to_operation(snapshot)),
            Action::Explain => return Some(self.explain_operation(snapshot)),
            _ => return None,
        }
        Some(Vec::new())
    }

    /// Goes to the end of the selected operation.
    fn go_to_operation(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let table = &mut self.views.operations.table;
        let rows = RunRows::of(snapshot);
        let selected = table
            .selected(&rows)
            .and_then(|index| Some((index, rows.operation(index)?)));
        let Some((index, operation)) = selected else {
            return self.refuse_action("no operation is chosen");
        };
        // Going back removes the later operations from the table, so pin the selection to this one.
        table.select(&rows, index);
        if let Some(node) = operation.coordinator.or(operation.contacts.last().copied()) {
            self.selection.replica = node;
        }
        match operation.returned {
            Some(returned) => vec![Effect::Request(LaboratoryRequest::SeekAnomaly(returned.at))],
            None => self.refuse_action("its client still waits"),
        }
    }

    /// Moves the playhead to the end of the selected operation, and explains the state of the
    /// operation's replica at that moment.
    fn explain_operation(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let effects = self.go_to_operation(snapshot);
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
            && text != self.views.operations.table.filter_text()
        {
            self.views.operations.table.set_filter(text);
        }
    }

    /// Filters the rows again, because the operations of a run change.
    pub(crate) fn refilter(&mut self, snapshot: &Snapshot) {
        let table = &mut self.views.operations.table;
        if self.view == View::Operations && table.is_filtered() {
            table.refilter(&RunRows::of(snapshot));
        }
    }

    /// A click selects a row. A click on the selected row explains it.
    pub(crate) fn click_operation(
        &mut self,
        at: Position,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let table = &mut self.views.operations.table;
        let index = self.frame.list.item_at(at)?;
        let shown = RunRows::of(snapshot);
        if table.selected(&shown) == Some(index) {
            return self.on_table_action(Action::Inspect, snapshot);
        }
        table.select(&shown, index);
        Some(Vec::new())
    }
}
