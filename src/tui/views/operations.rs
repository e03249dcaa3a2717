//! The operations view: the table, and below it an explanation of the selected operation.

use crate::{
    lab::{LaboratoryRequest, Snapshot},
    terminal::paint::{Painter, Position, Rect, RemainingArea, cells, join},
    tui::{
        operations::{self, FILTER_BATCH, RowAreas, RowSource as _, RunRows, TableState},
        registry::Action,
        ui::{Effect, Overlay, Prompt, PromptKind, SidePanel, Ui, View},
    },
};

use super::definition::ViewDefinition;

#[derive(Debug, Default)]
pub(crate) struct OperationsViewState {
    pub(crate) table: TableState,
    /// True if a panel below the table explains the selected operation.
    pub(crate) is_explaining: bool,
    /// The positions of the rows in the last picture.
    pub(crate) rows: RowAreas,
}

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    heading: Some(|ui, snapshot, _| title(ui, snapshot)),
    draw: |paint, area, ui, snapshot| ui.views.operations.rows = draw(paint, area, ui, snapshot),
    on_action: Ui::on_table_action,
    on_click: Ui::click_operation,
    on_scroll: |ui, by, snapshot| {
        let OperationsViewState { table, .. } = &mut ui.views.operations;
        table.move_selection(&RunRows::of(snapshot), by);
    },
    copy: |ui, snapshot| {
        let state = &ui.views.operations;
        let index = state.table.selected(&RunRows::of(snapshot))?;
        let lines = RunRows::of(snapshot)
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
    let (count, forgotten) = (kept.len(), kept.forgotten());
    if table.is_filtered() {
        let (shown, typed) = (RunRows::of(snapshot), table.filter_text());
        let found = table.count(&shown);
        return match table.progress(&shown) {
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
            format!(
                "{} of ",
                state
                    .table
                    .selected(&RunRows::of(snapshot))
                    .map_or(0, |at| at + 1)
            ),
            "; End: newest",
        )
    };
    let keys = format!("Enter explains, / filters{follows}");
    ui.title_with_keys(&format!("operations: {place}{count}{older}"), &keys)
}

/// Returns the positions of the rows.
fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) -> RowAreas {
    let OperationsViewState {
        table,
        is_explaining,
        ..
    } = &mut ui.views.operations;
    let shown = RunRows::of(snapshot);
    let mut rest = RemainingArea(area);
    if *is_explaining {
        let lines = paint.bullet_lines(area.width, &shown.describe(table.selected(&shown)));
        let max = (area.height * 3 / 5)
            .max(2)
            .min(area.height.saturating_sub(3));
        let mut below = RemainingArea(rest.take_bottom(cells(lines.len() + 1).min(max)));
        let title = "the chosen operation (Enter again: go there, e: why, Esc closes)";
        paint.rule(below.take_top(1), title);
        paint.lines(below.0, &lines);
    }
    let nothing = if shown.count() == 0 {
        "nobody has read or written yet: w writes, r reads"
    } else {
        "nothing matches; / changes the filter, Esc drops it"
    };
    operations::draw(paint, rest.0, &shown, table, nothing)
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
            ..
        } = &mut self.views.operations;
        let shown = RunRows::of(snapshot);
        let rows = &shown;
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
            Action::Inspect => return Some(self.go_to_operation(snapshot)),
            Action::Explain => return Some(self.explain_operation(snapshot)),
            _ => return None,
        }
        Some(Vec::new())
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
            input,
        }) = &self.overlay
            && let text = input.value()
            && text != self.views.operations.table.filter_text()
        {
            self.views.operations.table.set_filter(text);
        }
    }

    /// Filters the next batch of rows. The operations of a run change, so the filter starts again with the first.
    pub(crate) fn refilter(&mut self, snapshot: &Snapshot) {
        let OperationsViewState { table, .. } = &mut self.views.operations;
        if self.view == View::Operations && table.is_filtered() {
            table.restart_filter();
            table.filter_more_rows(&RunRows::of(snapshot), FILTER_BATCH);
        }
    }

    /// A click selects a row. A click on the selected row explains it.
    pub(crate) fn click_operation(
        &mut self,
        at: Position,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let OperationsViewState { table, rows, .. } = &mut self.views.operations;
        let index = rows
            .iter()
            .find(|(row, _)| row.contains(at))
            .map(|(_, index)| *index)?;
        let shown = RunRows::of(snapshot);
        if table.selected(&shown) == Some(index) {
            return self.on_table_action(Action::Inspect, snapshot);
        }
        table.select(&shown, index);
        Some(Vec::new())
    }
}
