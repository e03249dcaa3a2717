//! The operations view: the table, and below it an explanation of the selected operation.

mod state;

use crate::{
    lab::{LaboratoryRequest, Snapshot},
    terminal::paint::{Painter, Position, Rect, RemainingArea, cells, join},
    tui::{
        operations::{self, FILTER_BATCH, RowAreas, RowSource as _, RunRows},
        registry::Action,
        ui::{Effect, Overlay, Prompt, PromptKind, SidePanel, Ui, View},
    },
};

use super::definition::ViewDefinition;
pub(crate) use state::{OperationRows, OperationsViewState};

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    heading: Some(|ui, snapshot, _| title(ui, snapshot)),
    draw: |paint, area, ui, snapshot| ui.views.operations.rows = draw(paint, area, ui, snapshot),
    on_action: Ui::on_table_action,
    on_click: Ui::click_operation,
    on_scroll: |ui, by, snapshot| {
        let OperationsViewState {
            table, imported, ..
        } = &mut ui.views.operations;
        table.move_selection(OperationRows::of(imported.as_ref(), snapshot).rows(), by);
    },
    copy: |ui, snapshot| {
        let state = &ui.views.operations;
        let index = state.selected(snapshot)?;
        let lines = state
            .shown(snapshot)
            .describe(Some(index))
            .into_iter()
            .map(|(line, _)| line);
        Some(("the chosen operation".into(), join(lines, "\n")))
    },
};

/// The number of operations, the filter, and the keys.
fn title(ui: &Ui, snapshot: &Snapshot) -> String {
    let state = &ui.views.operations;
    let table = &state.table;
    let kept = &snapshot.operations.operations;
    let (count, forgotten) = match &state.imported {
        Some(imported) => (imported.rows.count(), 0),
        None => (kept.len(), kept.forgotten()),
    };
    if table.is_filtered() {
        let (shown, typed) = (state.shown(snapshot), table.filter_text());
        let found = table.count(shown.rows());
        return match table.progress(shown.rows()) {
            Some(percent) => {
                format!("operations /{typed}: {found} so far, {percent}% looked through")
            }
            None => format!("operations /{typed}: {found} of {count} (Esc: all)"),
        };
    }
    let older = if forgotten > 0 {
        format!(", {forgotten} older forgotten")
    } else {
        String::new()
    };
    let (place, follows) = if table.follows_newest() {
        (String::new(), "")
    } else {
        (
            format!("{} of ", state.selected(snapshot).map_or(0, |at| at + 1)),
            "; End: newest",
        )
    };
    let keys = format!("Enter explains, / filters{follows}");
    ui.title_with_keys(&format!("operations: {place}{count}{older}"), &keys)
}

/// Returns the positions of the rows.
fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) -> RowAreas {
    let searches = ui.views.operations.is_searching();
    let OperationsViewState {
        table,
        is_explaining,
        imported,
        ..
    } = &mut ui.views.operations;
    let shown = OperationRows::of(imported.as_ref(), snapshot);
    let mut rest = RemainingArea(area);
    if *is_explaining {
        let lines = paint.bullet_lines(area.width, &shown.describe(table.selected(shown.rows())));
        let max = (area.height * 3 / 5)
            .max(2)
            .min(area.height.saturating_sub(3));
        let mut below = RemainingArea(rest.take_bottom(cells(lines.len() + 1).min(max)));
        let title = match shown {
            OperationRows::Run(_) => {
                "the chosen operation (Enter again: go there, e: why, Esc closes)"
            }
            OperationRows::Imported(_) => "the chosen operation (Esc closes)",
        };
        paint.rule(below.take_top(1), title);
        paint.lines(below.0, &lines);
    }
    let nothing = if shown.rows().count() == 0 {
        "nobody has read or written yet: w writes, r reads"
    } else if searches {
        "still looking"
    } else {
        "nothing matches; / changes the filter, Esc drops it"
    };
    operations::draw(paint, rest.0, shown.rows(), table, nothing)
}

impl Ui {
    /// Opens the prompt for the table's filter.
    pub(crate) fn open_filter(&mut self) -> Vec<Effect> {
        self.view = View::Operations;
        let typed = self.views.operations.table.filter_text().to_owned();
        self.open_prompt(PromptKind::Filter, typed)
    }

    /// Handles an action of the table; `None` for other actions.
    pub(crate) fn on_table_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let OperationsViewState {
            table,
            is_explaining,
            imported,
            ..
        } = &mut self.views.operations;
        let shown = OperationRows::of(imported.as_ref(), snapshot);
        let rows = shown.rows();
        match action {
            Action::Up => table.move_selection(rows, -1),
            Action::Down => table.move_selection(rows, 1),
            Action::PageUp => table.move_pages(rows, -1),
            Action::PageDown => table.move_pages(rows, 1),
            Action::ToFirst => table.move_selection(rows, isize::MIN),
            Action::ToLast => table.move_selection(rows, isize::MAX),
            Action::Inspect if !*is_explaining => *is_explaining = true,
            Action::Close if *is_explaining => *is_explaining = false,
            Action::Close if table.is_filtered() => table.set_filter(""),
            _ if imported.is_some() => return self.handle_history_action(action),
            Action::Inspect => return Some(self.go_to_operation(snapshot)),
            Action::Explain => return Some(self.explain_operation(snapshot)),
            _ => return None,
        }
        Some(Vec::new())
    }

    /// Handles an action that only an imported history has.
    fn handle_history_action(&mut self, action: Action) -> Option<Vec<Effect>> {
        let OperationsViewState {
            table,
            is_explaining,
            imported,
            ..
        } = &mut self.views.operations;
        let imported = imported.as_mut()?;
        let here = table.selected(&imported.rows);
        let jump = match action {
            Action::NextAnomaly => imported.find_violation(here, 1),
            Action::PreviousAnomaly => imported.find_violation(here, -1),
            Action::NextEvidence => imported.find_evidence(here, 1),
            Action::PreviousEvidence => imported.find_evidence(here, -1),
            Action::Close => Err("nothing is open; q quits".into()),
            Action::Inspect => {
                *is_explaining = false;
                return Some(Vec::new());
            }
            _ => return None,
        };
        let (row, status) = match jump {
            Ok(found) => found,
            Err(why) => return Some(self.refuse_action(why)),
        };
        table.select(&imported.rows, row);
        Some(self.done(status))
    }

    /// Selects a key of an imported history.
    pub(crate) fn go_to_key(&mut self, object: usize) -> Vec<Effect> {
        let OperationsViewState {
            table, imported, ..
        } = &mut self.views.operations;
        if let Some(imported) = imported
            && let Some(row) = imported.find_key(object)
        {
            table.select(&imported.rows, row);
        }
        Vec::new()
    }

    /// Goes to the end of the selected operation.
    fn go_to_operation(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let (table, rows) = (&mut self.views.operations.table, RunRows::of(snapshot));
        let selected = table
            .selected(&rows)
            .and_then(|index| Some((index, rows.operation(index)?)));
        let Some((index, operation)) = selected else {
            return self.refuse_action("no operation is chosen");
        };
        // Later operations vanish when the run goes back. This one stays selected.
        table.select(&rows, index);
        if let Some(node) = operation.coordinator.or(operation.contacts.last().copied()) {
            self.selection.replica = node;
        }
        match operation.returned {
            Some(returned) => vec![Effect::Request(LaboratoryRequest::SeekAnomaly(returned.at))],
            None => self.refuse_action("its client still waits"),
        }
    }

    /// Goes to the end of the selected operation and explains its replica there.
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
            text,
            ..
        }) = &self.overlay
            && text != self.views.operations.table.filter_text()
        {
            self.views.operations.table.set_filter(text);
        }
    }

    /// Filters the next batch of rows. The operations of a run change, so the filter starts again with the first.
    pub(crate) fn refilter(&mut self, snapshot: &Snapshot) {
        let OperationsViewState {
            table, imported, ..
        } = &mut self.views.operations;
        if self.view == View::Operations && table.is_filtered() {
            if imported.is_none() {
                table.restart_filter();
            }
            table.filter_more_rows(
                OperationRows::of(imported.as_ref(), snapshot).rows(),
                FILTER_BATCH,
            );
        }
    }

    /// Shows the verdict on a history when it is known. Selects the first violation, unless the user has moved the selection.
    pub(crate) fn apply_verdict(&mut self) {
        let OperationsViewState {
            table,
            imported: Some(imported),
            ..
        } = &mut self.views.operations
        else {
            return;
        };
        if !imported.mark_rows() {
            return;
        }
        let untouched = table.selected(&imported.rows) == Some(0) && !table.is_filtered();
        match imported.violation_row() {
            Some(row) if untouched => table.select(&imported.rows, row),
            Some(_) => self.status.show("violated: ] goes to what shows it"),
            None => {}
        }
    }

    /// A click selects a row. A click on the selected row explains it.
    pub(crate) fn click_operation(
        &mut self,
        at: Position,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let OperationsViewState {
            table,
            rows,
            imported,
            ..
        } = &mut self.views.operations;
        let index = rows
            .iter()
            .find(|(row, _)| row.contains(at))
            .map(|(_, index)| *index)?;
        let shown = OperationRows::of(imported.as_ref(), snapshot);
        if table.selected(shown.rows()) == Some(index) {
            return self.on_table_action(Action::Inspect, snapshot);
        }
        table.select(shown.rows(), index);
        Some(Vec::new())
    }
}
