//! The rows above the replicas in big mode: the sentence or question of the story, and the last answer that a client got. Both
//! have large letters if there is room; advice is for the presenter and stays small.

use crate::{
    check::run_history::{RunOperation, Standing},
    lab::{LessonPrompt, Snapshot},
    scenario::ScriptStep,
    terminal::paint::{ColourRole, Painter, Rect, RemainingArea, bold, cells, narrowed},
    tui::{
        cluster, coach,
        letters::{PixelSize, draw_large_text},
        panels,
        ui::Ui,
    },
};

/// The last answer is among this many of the newest operations.
const RECENT_OPERATIONS: usize = 64;

pub(super) struct CaptionLayout {
    /// During a story this includes room for its longest sentence, so that the replicas stay in their place.
    pub(super) rows: u16,
    /// `None`: small letters.
    text: Option<LargeText>,
}

struct LargeText {
    size: PixelSize,
    lines: Vec<String>,
    /// The lines of a question's choices.
    choices: Vec<String>,
}

impl LargeText {
    /// `None` if the text needs more than `rows`. Choices are left out first.
    fn fit(
        size: PixelSize,
        text: &str,
        choices: &[String],
        (columns, rows): (u16, u16),
    ) -> Option<Self> {
        let lines = size.wrap(text.split_whitespace(), " ", columns)?;
        let free = usize::from(rows / size.line_rows()).checked_sub(lines.len())?;
        let choices = size.wrap(choices.iter().map(String::as_str), "   ", columns);
        Some(Self {
            size,
            lines,
            choices: choices.filter(|it| it.len() <= free).unwrap_or_default(),
        })
    }

    fn rows(&self) -> u16 {
        cells(self.lines.len() + self.choices.len()) * self.size.line_rows()
    }
}

impl CaptionLayout {
    /// Takes at most `room` rows, unless the text needs more in small letters.
    pub(super) fn fit(paint: &Painter<'_>, room: u16, ui: &Ui, snapshot: &Snapshot) -> Self {
        let (screen, script) = (paint.buffer.area, &snapshot.script);
        let small = panels::advice_rows(screen, ui, snapshot);
        let answer = answer_size(paint).line_rows();
        let narration = coach::narration(ui, snapshot).filter(|_| ui.export.is_none());
        if narration.is_none() && (script.next == 0 || script.upcoming.is_none()) {
            return Self {
                rows: if small + answer <= room {
                    small + answer
                } else {
                    small
                },
                text: None,
            };
        }
        let (size, longest) = story_size(paint, snapshot);
        let choices: Vec<String> = match &script.said {
            Some(LessonPrompt::Question { choices, .. }) => choices
                .iter()
                .map(|choice| format!("{}) {}", choice.letter, choice.text))
                .collect(),
            _ => Vec::new(),
        };
        let text = narration.and_then(|narration| {
            let fit = |size| {
                LargeText::fit(
                    size,
                    &narration.text,
                    &choices,
                    (narrowed(screen).width, room),
                )
            };
            let fitting = || size.and_smaller(paint.glyphs).filter_map(fit);
            fitting()
                .find(|text| text.choices.is_empty() == choices.is_empty())
                .or_else(|| fitting().next())
        });
        let needed = text.as_ref().map_or(small, LargeText::rows);
        Self {
            rows: (longest.max(small) + answer).min(room).max(needed),
            text,
        }
    }

    pub(super) fn is_large(&self) -> bool {
        self.text.is_some()
    }

    /// Takes only the rows that the present text needs. Returns the area below them.
    pub(super) fn draw_text(
        &self,
        paint: &mut Painter<'_>,
        area: Rect,
        ui: &Ui,
        snapshot: &Snapshot,
    ) -> Rect {
        let mut rows = RemainingArea(area);
        if let Some(text) = &self.text {
            draw_text(paint, rows.take_top(text.rows()), text, (ui, snapshot));
        } else {
            let small = rows.take_top(panels::advice_rows(paint.buffer.area, ui, snapshot));
            panels::draw_advice(paint, small, ui, snapshot);
        }
        rows.0
    }

    pub(super) fn draw(&self, paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
        let mut rows = RemainingArea(self.draw_text(paint, area, ui, snapshot));
        if let Some(operation) = last_operation(snapshot).filter(|_| !snapshot.has_question()) {
            draw_answer(
                paint,
                rows.take_bottom(answer_size(paint).line_rows()),
                operation,
                snapshot,
            );
        }
    }
}

/// The largest letters in which every sentence of the story leaves most of the screen to the replicas, and the rows of the
/// longest sentence.
fn story_size(paint: &Painter<'_>, snapshot: &Snapshot) -> (PixelSize, u16) {
    let screen = paint.buffer.area;
    let longest = |size: PixelSize| {
        let texts = snapshot
            .scenario
            .script
            .iter()
            .filter_map(ScriptStep::prompt);
        let text = texts.max_by_key(|text| text.len());
        let lines =
            text.and_then(|text| size.wrap(text.split_whitespace(), " ", narrowed(screen).width));
        lines.map(|lines| cells(lines.len()).saturating_mul(size.line_rows()))
    };
    let size = largest_size(paint, |size| {
        longest(size).is_some_and(|rows| rows <= screen.height / 2)
    });
    (size, longest(size).unwrap_or(0).min(screen.height))
}

fn answer_size(paint: &Painter<'_>) -> PixelSize {
    largest_size(paint, |size| {
        size.line_rows() <= paint.buffer.area.height / 8
    })
}

/// If no size fits, the smallest.
fn largest_size(paint: &Painter<'_>, fits: impl Fn(PixelSize) -> bool) -> PixelSize {
    let sizes = PixelSize::with_narrow(paint.glyphs);
    sizes[sizes
        .iter()
        .position(|size| fits(*size))
        .unwrap_or(sizes.len() - 1)]
}

/// Draws the lines, and in small letters the key that goes on, if the last line leaves room.
fn draw_text(
    paint: &mut Painter<'_>,
    area: Rect,
    text: &LargeText,
    (ui, snapshot): (&Ui, &Snapshot),
) {
    let mut rows = RemainingArea(narrowed(area));
    let lines = text.lines.iter().map(|line| (line, ColourRole::Advice));
    let mut free = 0;
    for (line, role) in lines.chain(text.choices.iter().map(|line| (line, ColourRole::Accent))) {
        let row = rows.take_top(text.size.line_rows());
        draw_large_text(paint, row, text.size, line, bold(paint.style(role)));
        free = rows
            .0
            .width
            .saturating_sub(text.size.width(line).unwrap_or(0));
    }
    let forms = coach::narration(ui, snapshot)
        .into_iter()
        .flat_map(|it| [it.progress, it.short]);
    if let Some(progress) = forms
        .into_iter()
        .find(|form| form.len() < usize::from(free))
    {
        paint.text_right(
            area,
            area.height.saturating_sub(2),
            &format!("{progress} "),
            ColourRole::Dim,
        );
    }
}

/// The operation on the focused key that began or ended last.
fn last_operation(snapshot: &Snapshot) -> Option<&RunOperation> {
    let recent = snapshot
        .operations
        .operations
        .iter()
        .rev()
        .take(RECENT_OPERATIONS);
    let on_key = recent.filter(|operation| operation.key == snapshot.focus);
    on_key.max_by_key(|operation| operation.returned.unwrap_or(operation.invoked))
}

/// `alice: OK, 2 of 3`, `bob: 150, stale`.
fn draw_answer(paint: &mut Painter<'_>, area: Rect, operation: &RunOperation, snapshot: &Snapshot) {
    let Some(client) = snapshot.view.clients.get(operation.client.index()) else {
        return;
    };
    let (answer, how) = cluster::answer_text(snapshot, operation);
    let text = format!("{}{answer}{how}", client.name);
    let role = match operation.standing() {
        Standing::Stale(_) => ColourRole::Stale,
        Standing::Refused | Standing::Unknown => ColourRole::Error,
        Standing::Waiting | Standing::Fresh | Standing::Acknowledged => ColourRole::Text,
    };
    let area = narrowed(area);
    let fits = |size: &PixelSize| size.rows() <= area.height && size.fits(&text, area.width);
    match answer_size(paint).and_smaller(paint.glyphs).find(fits) {
        Some(size) => draw_large_text(paint, area, size, &text, bold(paint.style(role))),
        None => paint.line(area, area.height / 2, &paint.bold_span(text, role).into()),
    }
}
