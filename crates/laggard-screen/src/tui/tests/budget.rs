//! Limits on the number of bytes that a frame writes to the terminal.

use std::fmt::Write as _;

use laggard_testkit::sample;
use ratatui::layout::Size;
use strum::VariantArray;

use super::{
    driver::Driver,
    pictures::{TIERS, states},
    play_sample,
};
use crate::tui::{keys::Action, state::View};

#[test]
fn the_same_snapshot_drawn_again_writes_nothing() {
    for (name, mut driver) in play_sample(states(), 11) {
        for (width, height) in TIERS {
            driver.screen.resize(Size::new(width, height));
            assert!(driver.show() > 0, "{name}");
            assert_eq!(driver.show(), 0, "{name} at {width}x{height}");
            assert_eq!(driver.show(), 0, "{name} at {width}x{height}");
        }
    }
}

#[test]
fn a_frame_writes_nothing_while_the_clock_is_paused() {
    for keys in [" ", "w| ", "w|2r", "2pw1w|||Pg||||||||||"] {
        let mut driver = Driver::after(3, keys);
        driver.show();
        driver.frame();
        driver.wait(50);
        driver.frame();
        assert_eq!(driver.show(), 0, "after {keys:?}");
    }
}

/// Returns the bytes written by each of 100 frames, 50 ms apart, while a write spreads among six
/// replicas.
fn frame_sizes(keys: &str, view: View, size: Size) -> Vec<usize> {
    let mut driver = Driver::comparable(6, keys);
    driver.ui.view = view;
    driver.screen.resize(size);
    driver.show();
    let mut bytes = Vec::new();
    driver.act(driver.ui.layer(), Action::Write);
    for _ in 0..100 {
        driver.wait(50);
        driver.frame();
        bytes.push(driver.show());
    }
    assert!(driver.snapshot().clock.is_running() && driver.ui.view == view);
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
    for keys in sample([" ", "w| ", "2pw1w|||Pg||||||||||"], 1) {
        for &view in View::VARIANTS {
            let mut driver = Driver::after(3, keys);
            driver.ui.view = view;
            for (width, height) in TIERS {
                driver.screen.resize(Size::new(width, height));
                driver.show();
                driver.frame();
                driver.wait(50);
                driver.frame();
                assert_eq!(
                    driver.show(),
                    0,
                    "{} after {keys:?} at {width}x{height}",
                    view.name()
                );
            }
        }
    }
}
