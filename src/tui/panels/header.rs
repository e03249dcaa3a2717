//! The lines at the top: title, clock and settings, then advice or the script's text.

use unicode_width::UnicodeWidthStr;

use crate::{
    lab::Snapshot,
    scenario::ScriptStep,
    terminal::paint::{ColourRole, Line, Painter, Rect, cells, wrap},
    tui::{
        coach,
        ui::{Ui, View},
    },
};

/// From this height on the advice has room for the longest text of the script from the start.
const FULL_ADVICE_HEIGHT: u16 = 30;
/// Room for the short form of a script's progress: `n (12/28)`.
const MIN_PROGRESS_WIDTH: usize = 12;
const MAX_ADVICE_ROWS: u16 = 4;
/// Below this width a sentence may take two more rows.
const NARROW_WIDTH: u16 = 60;

/// The rows of the advice: one, or two on a narrow terminal. A script has as many as its longest text needs, so that nothing
/// below moves when a text appears. A low terminal keeps only two free, and a longer text takes more while it is shown.
pub(crate) fn advice_rows(area: Rect, ui: &Ui, snapshot: &Snapshot) -> u16 {
    if let Some(page) = ui.export {
        return page.sentence;
    }
    let texts = snapshot
        .scenario
        .script
        .iter()
        .filter_map(ScriptStep::prompt);
    let needed = |text: &str| {
        let lines = wrap(text, area.width.saturating_sub(4));
        let last = lines.last().map_or(0, |line| line.width());
        let has_room = last + 4 + MIN_PROGRESS_WIDTH <= usize::from(area.width);
        cells(lines.len() + usize::from(!has_room))
    };
    let min = if area.width < 80 { 2 } else { 1 };
    let reserved = match ui.view {
        View::Replicas if area.height < FULL_ADVICE_HEIGHT => 2,
        View::Replicas => MAX_ADVICE_ROWS,
        // Nothing moves visibly in other views.
        _ => 0,
    };
    let reserved = texts.map(needed).max().unwrap_or(0).min(reserved);
    let now = coach::narration(ui, snapshot).map_or(0, |narration| needed(&narration.text));
    let (min, max) = if area.width < NARROW_WIDTH {
        (3, MAX_ADVICE_ROWS + 2)
    } else {
        (min, MAX_ADVICE_ROWS)
    };
    reserved.max(now).clamp(min, max)
}

/// The rows that a text of the script takes.
pub(crate) fn sentence_rows(text: &str, width: u16) -> u16 {
    cells(wrap(text, width.saturating_sub(4)).len()).min(MAX_ADVICE_ROWS)
}

/// The text of the script, or advice on what to try next.
pub(crate) fn draw_advice(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    if ui.export.is_some() {
        let text = snapshot
            .script
            .said
            .as_ref()
            .map(coach::prompt_text)
            .unwrap_or_default();
        if !text.is_empty() {
            draw_sentence(paint, area, text);
        }
        return;
    }
    let Some(narration) = coach::narration(ui, snapshot) else {
        return draw_sentence(paint, area, coach::advice(ui, snapshot));
    };
    let mark = paint.bullet(ColourRole::Advice);
    let lines = wrap(&narration.text, area.width.saturating_sub(4));
    let is_cut = lines.len() > usize::from(area.height);
    let mut free = area.width;
    for (row, text) in (0..area.height).zip(lines) {
        let is_last = row + 1 == area.height;
        let more = if is_cut && is_last {
            paint.glyphs.ellipsis
        } else {
            ""
        };
        let line = Line::from(vec![
            mark.clone(),
            paint.span(format!("{text}{more}"), ColourRole::Advice),
        ]);
        paint.line(area, row, &line);
        if is_last {
            free = area.width.saturating_sub(cells(line.width()));
        }
    }
    let forms = [narration.progress, narration.short];
    if let Some(progress) = forms
        .into_iter()
        .find(|text| text.width() + 3 <= usize::from(free))
    {
        paint.text_right(
            area,
            area.height.saturating_sub(1),
            &format!(" {progress} "),
            ColourRole::Dim,
        );
    }
}

/// A sentence behind a mark, over as many rows as there are.
fn draw_sentence(paint: &mut Painter<'_>, area: Rect, text: String) {
    let fits = text.width() + 4 <= usize::from(area.width);
    let lines = if area.height > 1 && !fits {
        wrap(&text, area.width.saturating_sub(4))
    } else {
        vec![text]
    };
    paint.lines(
        area,
        &paint.hanging_lines(&paint.bullet(ColourRole::Advice), lines, ColourRole::Advice),
    );
}
