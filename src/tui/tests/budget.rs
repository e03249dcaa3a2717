//! Limits on the number of bytes that a frame writes to the terminal.

use std::fmt::Write as _;

use laggard_testkit::sample;
use ratatui::layout::Size;
use strum::VariantArray;

use super::{
    pictures::{TIERS, states},
    play_sample,
    stage::Stage,
};
use crate::tui::{keys::Action, state::View};

#[test]
fn the_same_snapshot_drawn_again_writes_nothing() {
    for (name, mut stage) in play_sample(states(), 11) {
        for (width, height) in TIERS {
            stage.screen.resize(Size::new(width, height));
            assert!(stage.show() > 0, "{name}");
            assert_eq!(stage.show(), 0, "{name} at {width}x{height}");
            assert_eq!(stage.show(), 0, "{name} at {width}x{height}");
        }
    }
}

#[test]
fn a_frame_writes_nothing_while_the_clock_is_paused() {
    for keys in [" ", "w| ", "w|2r", "2pw1w|||Pg||||||||||"] {
        let mut stage = Stage::after(3, keys);
        stage.show();
        stage.frame();
        stage.wait(50);
        stage.frame();
        assert_eq!(stage.show(), 0, "after {keys:?}");
    }
}

/// Returns the bytes written by each of 100 frames, 50 ms apart, while a write spreads among six
/// replicas.
fn frame_sizes(keys: &str, view: View, size: Size) -> Vec<usize> {
    let mut stage = Stage::comparable(6, keys);
    stage.ui.view = view;
    stage.screen.resize(size);
    stage.show();
    let mut bytes = Vec::new();
    stage.act(stage.ui.layer(), Action::Write);
    for _ in 0..100 {
        stage.wait(50);
        stage.frame();
        bytes.push(stage.show());
    }
    assert!(stage.snapshot().is_running() && stage.ui.view == view);
    bytes
}

#[test]
fn a_frame_of_ordinary_motion_takes_at_most_600_bytes_on_average_in_every_view() {
    let mut report = String::new();
    let mut is_over_budget = false;
    let panels = [
        ("", "alone"),
        ("e", "with the explanation"),
        ("⏎", "with the inspector"),
    ];
    let mut all = Vec::new();
    for (keys, what) in panels {
        all.extend(View::VARIANTS.iter().map(|&view| (view, keys, what)));
    }
    all.push((View::Replicas, "Vread level all⏎", "beside another run"));
    for (view, keys, what) in sample(all, 8) {
        for size in sample([Size::new(80, 24), Size::new(200, 55)], 2) {
            let bytes = frame_sizes(keys, view, size);
            let average = bytes.iter().sum::<usize>() / bytes.len();
            let largest = bytes.iter().max().copied().unwrap_or(0);
            let _ = writeln!(
                report,
                "{} {what} at {size}: {average} bytes, {largest} at most",
                view.name()
            );
            if average > 600 || largest >= 9_000 || average == 0 {
                is_over_budget = true;
            }
        }
    }
    assert!(!is_over_budget, "{report}");
}

#[test]
fn a_frame_writes_nothing_in_any_view_while_the_clock_is_paused() {
    for keys in [" ", "w| ", "2pw1w|||Pg||||||||||"] {
        for &view in View::VARIANTS {
            let mut stage = Stage::after(3, keys);
            stage.ui.view = view;
            for (width, height) in TIERS {
                stage.screen.resize(Size::new(width, height));
                stage.show();
                stage.frame();
                stage.wait(50);
                stage.frame();
                assert_eq!(
                    stage.show(),
                    0,
                    "{} after {keys:?} at {width}x{height}",
                    view.name()
                );
            }
        }
    }
}
