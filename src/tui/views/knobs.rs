//! The knobs: a line for each with its value and the meaning of that value, and the full meaning of the selected one below.
//!
//! ```text
//! ▸ write level      ◂ QUORUM ▸      W2 + R1 <= N3: a read may miss the latest write
//!   anti-entropy     ◂ every 3s ▸    every 3s each replica compares what it holds with one other
//!   its style        ◂ push-pull     …
//!   hints              none here: only leaderless replicas hand on for others
//! ```

mod state;

use unicode_width::UnicodeWidthStr;

use crate::{
    lab::Snapshot,
    terminal::paint::{ColourRole, Line, Painter, Rect, Span, spans_width},
    tui::{
        knobs::{Knob, KnobDirection, KnobResult, KnobState},
        registry::{self, Action},
        ui::{Effect, PromptKind, SidePanel, Ui, request_from_key},
    },
};

use super::definition::ViewDefinition;
pub(crate) use state::KnobsViewState;

pub(crate) const VIEW: ViewDefinition = ViewDefinition {
    heading: Some(|ui, _, (width, _)| title(width, ui)),
    draw: |paint, area, ui, snapshot| draw(paint, area, ui, snapshot),
    on_action: |ui, action, snapshot| {
        Some(match action {
            Action::Left => ui.turn(KnobDirection::Down, snapshot),
            Action::Right => ui.turn(KnobDirection::Up, snapshot),
            Action::Up => ui.select_knob(-1, snapshot),
            Action::Down => ui.select_knob(1, snapshot),
            Action::Inspect => ui.edit_knob(snapshot),
            Action::Close => ui.toggle_knobs(snapshot),
            _ => return None,
        })
    },
    ..ViewDefinition::DEFAULT
};

/// Columns of the name, and of the value between its arrows.
const NAME: usize = 15;
const VALUE: usize = 12;
/// A meaning cut to fewer columns would not be understood.
const MIN_MEANING_WIDTH: usize = 16;

/// With the keys of this view.
fn title(width: u16, ui: &Ui) -> String {
    if ui.export.is_some() {
        return "knobs".into();
    }
    let key = registry::main_key(Action::Knobs);
    let long =
        format!("knobs (up and down choose, left and right turn, Enter types, {key} closes)");
    let short = format!("knobs ({key} closes)");
    if long.width() + 4 <= usize::from(width) {
        long
    } else {
        short
    }
}

/// Draws the table, scrolled to the selected knob.
fn draw(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let shown = Knob::all_with_state(snapshot);
    let selected = shown
        .iter()
        .position(|(knob, _)| *knob == ui.views.knobs)
        .unwrap_or(0);
    let detail_height = if area.height > 6 { 3 } else { 0 };
    let height = area.height - detail_height;
    let first = (selected + 2)
        .min(shown.len())
        .saturating_sub(usize::from(height));
    for (row, (index, (knob, state))) in (0..height).zip(shown.iter().enumerate().skip(first)) {
        let role = if index == selected {
            ColourRole::Selected
        } else {
            ColourRole::Text
        };
        paint.line(
            area,
            row,
            &knob_line(paint, area.width.into(), (*knob, state), role),
        );
    }
    let hidden = shown.len().saturating_sub(first + usize::from(height));
    let below = Rect {
        y: area.y + height,
        height: detail_height,
        ..area
    };
    let more = if hidden > 0 {
        format!(", down: {hidden} more knobs")
    } else {
        String::new()
    };
    let Some((knob, state)) = shown.get(selected) else {
        return;
    };
    let title = format!("{}{more}", knob.name().trim_start());
    paint.rule(
        Rect {
            height: detail_height.min(1),
            ..below
        },
        &title,
    );
    let (meaning, role) = match state {
        Ok(state) => (&*state.meaning, ColourRole::Advice),
        Err(why) => (*why, ColourRole::Dim),
    };
    paint.paragraph(below, 1, 3, meaning, role);
}

fn knob_line(
    paint: &Painter<'_>,
    width: usize,
    (knob, state): (Knob, &KnobResult),
    role: ColourRole,
) -> Line<'static> {
    let mark = paint.glyphs.mark(role);
    let mut spans = vec![
        Span::raw(format!(" {mark} ")),
        paint.span(format!("{:<NAME$}", knob.name()), role),
    ];
    match state {
        Ok(state) => {
            spans.extend(value(paint, state));
            let room = width.saturating_sub(spans_width(&spans) + 1);
            if room >= MIN_MEANING_WIDTH {
                spans.push(paint.span(paint.clip(&state.meaning, room), ColourRole::Dim));
            }
        }
        Err(why) => spans.push(paint.span(format!("   none here: {why}"), ColourRole::Dim)),
    }
    Line::from(spans)
}

/// The value, with an arrow for each direction in which it can be turned.
fn value(paint: &Painter<'_>, state: &KnobState) -> [Span<'static>; 4] {
    let [left, right, ..] = paint.glyphs.arrows;
    let arrow = |turn, glyph: &'static str| {
        if state.command_for(turn).is_some() {
            glyph
        } else {
            " "
        }
    };
    let text = paint.clip(&state.value, VALUE);
    let pad = " ".repeat(VALUE - text.width());
    [
        paint.span(
            format!(" {} ", arrow(KnobDirection::Down, left)),
            ColourRole::Accent,
        ),
        paint.bold_span(text, ColourRole::Text),
        paint.span(
            format!(" {}", arrow(KnobDirection::Up, right)),
            ColourRole::Accent,
        ),
        Span::raw(format!("{pad} ")),
    ]
}

impl Ui {
    pub(crate) fn toggle_knobs(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let selected = &mut self.views.knobs;
        if selected.state(snapshot).is_err() {
            *selected = Knob::all_with_state(snapshot)
                .first()
                .map_or(*selected, |(first, _)| *first);
        }
        self.toggle_side_panel(SidePanel::Settings)
    }

    fn select_knob(&mut self, by: isize, snapshot: &Snapshot) -> Vec<Effect> {
        let (shown, selected) = (Knob::all_with_state(snapshot), &mut self.views.knobs);
        let at = shown
            .iter()
            .position(|(knob, _)| knob == selected)
            .unwrap_or(0);
        *selected = shown
            .get(at.saturating_add_signed(by))
            .map_or(*selected, |(knob, _)| *knob);
        Vec::new()
    }

    /// Opens a prompt for the selected knob's value. A knob with few values turns to the next one instead.
    pub(crate) fn edit_knob(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let knob = self.views.knobs;
        if knob.state(snapshot).is_ok() && knob.parser().is_some() {
            self.open_prompt(PromptKind::Knob(knob), String::new())
        } else {
            self.turn(KnobDirection::Cycle, snapshot)
        }
    }

    fn turn(&mut self, turn: KnobDirection, snapshot: &Snapshot) -> Vec<Effect> {
        let name = self.views.knobs.name().trim_start();
        let why = match self.views.knobs.state(snapshot) {
            Err(why) => format!("{name}: {why}"),
            Ok(state) => match state.command_for(turn) {
                Some(command) => return request_from_key(Action::Knobs, vec![command.clone()]),
                None if state.is_fixed() => {
                    format!("{name}: only a preset sets it, before the run begins")
                }
                None => format!("{name} {}: it goes no further that way", state.value),
            },
        };
        self.refuse_action(why)
    }
}
