//! The figures of `export` and `handout`, and the frames of a recording.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_run::RunReport;
use laggard_sim::{RunPosition, SimTime};
use laggard_term::theme::{ColourDepth, Theme, ThemeKind, UNICODE};
use laggard_testkit::{built_in, random_preset, runs, sample, seeds};
use laggard_view::{Snapshot, paused_snapshot};
use laggard_widgets::diagram::{DiagramFigure, FigureRoom, TimelineState, TooNarrow};
use ratatui::layout::Size;
use strum::VariantArray;

use super::driver::Driver;
use crate::{
    presets::builtin_presets,
    print::replay::{Moment, Replay},
    tui::{
        frame::export::{buffer_text, render_for_export},
        state::{ColourAssignment, Ui, View},
    },
};

fn light() -> Theme {
    Theme::new(ThemeKind::Light, ColourDepth::True)
}

fn played(name: &str) -> RunReport {
    let scenario = Arc::new(built_in(name));
    laggard_explain::run(&scenario, scenario.seed, |_, _| {})
}

#[test]
fn a_figure_of_a_sentence_has_the_moment_the_key_and_the_drawing_that_n_shows() {
    for (name, _) in sample(builtin_presets(), 5) {
        let report = played(name);
        let mut replay = Replay::new(&report, None);
        let mut driver = Driver::built_in(name);
        let shown = |snapshot: &Snapshot| {
            let said = snapshot.script.said.clone();
            (
                said,
                snapshot.view.position,
                snapshot.focus.key,
                snapshot.drawing(),
            )
        };
        for (number, moment) in (1..).zip(Moment::of_sentences(&report)) {
            // A question takes one key to be answered, and another to go on.
            for _ in 0..3 {
                if driver.snapshot().script.prompt_counts.so_far < number {
                    driver.keys("n");
                    driver.wait_for_script();
                }
            }
            let figure = replay.snapshot(moment);
            assert_eq!(
                shown(&figure),
                shown(&driver.snapshot()),
                "{name}, sentence {number}"
            );
        }
    }
}

/// The palette has six colours, so in a run with more values, two may need the same one.
#[test]
fn a_value_has_one_colour_in_all_figures_unless_another_value_needs_it() {
    type Colours = BTreeMap<String, String>;
    let has = |figure: &Colours, colour: &String| figure.values().any(|it| it == colour);
    for (name, _) in sample(builtin_presets(), 12) {
        let report = played(name);
        let mut replay = Replay::new(&report, None);
        let mut figures: BTreeSet<Colours> = BTreeSet::new();
        for position in &report.step_positions {
            let moment = replay.go_to(*position);
            let snapshot = replay.snapshot(moment);
            // A diagram may have one of the keys alone.
            for keys in [snapshot.shown_keys(), vec![snapshot.focus.key]] {
                let colours = ColourAssignment::for_figure(&snapshot, &keys).colours;
                figures.insert(colours.css_colours(ThemeKind::Light).into_iter().collect());
            }
        }
        let values: BTreeSet<&String> = figures.iter().flat_map(Colours::keys).collect();
        let may_run_out = values.len() > 6 && !name.starts_with("lesson-");
        for (one, other) in figures
            .iter()
            .flat_map(|one| figures.iter().map(move |it| (one, it)))
        {
            for (value, colour) in one {
                if let Some(changed) = other.get(value).filter(|it| *it != colour) {
                    let is_needed = has(other, colour) || has(one, changed);
                    assert!(may_run_out && is_needed, "{name}: {value}");
                }
            }
        }
    }
}

/// Checks that the figure of the run from `from` to the moment of `snapshot` hides nothing.
fn check_figure(snapshot: &Snapshot, from: RunPosition, width: u16, story: &str) {
    let part = snapshot.diagram_since(from, None);
    let ui = Ui::new(light(), &UNICODE);
    let draw = |width: u16| {
        let room = FigureRoom {
            size: Size::new(width, 18),
            is_width_strict: true,
            is_bare: width.is_multiple_of(2),
        };
        let figure = DiagramFigure::draw(&part, snapshot, ui.styles(), room)?;
        assert!(figure.buffer.area.width <= width, "{story}");
        Ok(figure)
    };
    let figure = draw(width).or_else(|error: TooNarrow| draw(error.needed));
    let DiagramFigure { buffer, layout, .. } = figure.expect(story);
    let context = format!("from {from:?}:\n{}\n{story}", buffer_text(&buffer));

    let rows = &layout.diagram.rows;
    assert_eq!(layout.recent_rows.start, part.first_row, "{context}");
    assert!(layout.recent_rows.end >= rows.len(), "{context}");
    let drawn = || layout.rows.iter().map(|(_, row)| &rows[*row]);
    for operation in snapshot.operations.operations.iter() {
        let op = Some(operation.op);
        let is_in_part = operation.invoked.position.by_time() >= from.by_time();
        if is_in_part && operation.returned.is_some() {
            let is_drawn = drawn().any(|row| row.request == op || row.outcome_of == op);
            assert!(is_drawn, "{op:?} {context}");
        }
    }
    for row in rows[part.first_row..]
        .iter()
        .filter(|it| it.banner.is_some())
    {
        assert!(drawn().any(|it| it.id == row.id), "{row:?} {context}");
    }
    for (actor, name, _) in &layout.lifelines {
        let whole = layout.diagram.name(*actor).chars().count();
        assert_eq!(usize::from(name.width), whole, "{context}");
    }
}

#[test]
#[ignore = "needs time"]
fn a_figure_has_every_request_and_fault_of_its_act() {
    for seed in seeds(runs(24, 300)) {
        let story = random_preset(seed);
        let scenario = Arc::new(laggard_testkit::scenario(&story));
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        let snapshot_at = |position| {
            let mut timeline = report.timeline.restarted();
            timeline.replay_to(&report.timeline, position);
            paused_snapshot(&timeline, scenario.focus, None)
        };
        let whole = snapshot_at(report.timeline.end());
        if !TimelineState::has_diagram(&whole, 114) {
            continue;
        }
        let width = 30 + u16::try_from(seed % 90).expect("small");
        let mut from = RunPosition::default();
        for heading in whole.later_acts() {
            check_figure(&snapshot_at(heading.position_before()), from, width, &story);
            from = heading.position;
        }
        check_figure(&whole, from, width, &story);
        let middle = SimTime(whole.run().position().time.as_nanos() / 3);
        check_figure(&whole, RunPosition::end_of_instant(middle), width, &story);
    }
}

/// A frame of a past moment equals the frame that would have been drawn at that moment.
#[test]
fn an_exported_frame_shows_no_keys_and_nothing_of_the_future() {
    for (name, _) in sample(builtin_presets(), 9) {
        let scenario = Arc::new(built_in(name));
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        let mut finished = report.timeline.restarted();
        finished.replay_to(&report.timeline, report.timeline.end());
        let middle = SimTime(finished.end().time.as_nanos().min(20_000_000_000) / 2);
        let mut then = finished.restarted();
        then.replay_to(&finished, RunPosition::end_of_instant(middle));
        finished.seek_time(middle);
        assert_eq!(then.position(), finished.position(), "{name}");
        for view in View::VARIANTS.iter().copied() {
            let draw = |snapshot: &Snapshot| {
                let mut ui = Ui::new(light(), &UNICODE);
                ui.view = view;
                buffer_text(&render_for_export(&mut ui, snapshot, Size::new(80, 24)))
            };
            let text = draw(&paused_snapshot(&then, scenario.focus, None));
            for key in [
                "PAST", "PAUSED", "Tab", "Esc", "Enter", "heals", "next: ", "›",
            ] {
                assert!(
                    !text.contains(key),
                    "{name}, {}: {key}\n{text}",
                    view.name()
                );
            }
            // This is how a screenshot is taken in the past of a longer run.
            let known = paused_snapshot(&finished, scenario.focus, None).without_future();
            assert_eq!(draw(&known), text, "{name}, {}", view.name());
        }
    }
}
