//! Every size of terminal, in states that are hard to draw.

use laggard_testkit::{rng, sample};
use rand::RngExt as _;
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Style,
};
use strum::VariantArray;
use unicode_width::UnicodeWidthStr;

use super::{
    State, cache,
    driver::{Driver, favourite_colour},
    members::on_ring,
    pictures::{crowded, states},
    play_sample, state,
};
use crate::tui::{
    frame::draw::present,
    state::{LastFrame, View},
};

/// Returns the sizes worth drawing: all small ones, some large ones, those at which the layout
/// changes, and those of phones. A larger `stride` returns fewer.
fn sizes(stride: usize) -> impl Iterator<Item = (u16, u16)> {
    let small = (59..=85)
        .step_by(stride)
        .flat_map(move |width| (17..=26).step_by(stride).map(move |height| (width, height)));
    let large = (91..=300)
        .step_by(19 * stride)
        .flat_map(|width| [31, 57, 100].map(|height| (width, height)));
    let edges = [60, 80, 109, 110, 179, 180, 200, 300]
        .into_iter()
        .step_by(stride.min(2));
    let edges = edges.flat_map(|width| [18, 24, 33, 34, 50].map(|height| (width, height)));
    let phones = (40..60)
        .step_by(stride)
        .flat_map(|width| [28, 45].map(|height| (width, height)));
    small.chain(large).chain(edges).chain(phones)
}

/// Returns every size that is too small for the screen, and a coarse grid of all others.
fn all_sizes() -> impl Iterator<Item = (u16, u16)> {
    let smaller = (0..62).flat_map(|width| (0..20).map(move |height| (width, height)));
    smaller.chain(
        (0..=300)
            .step_by(12)
            .flat_map(|width| (0..=100).step_by(10).map(move |height| (width, height))),
    )
}

/// Draws the stage at a sample of `sizes`, and checks each frame.
fn check_sizes(name: &str, driver: &mut Driver, sizes: impl Iterator<Item = (u16, u16)>) {
    let snapshot = driver.snapshot();
    for (width, height) in sample(sizes, 13) {
        let place = format!("{name} at {width}x{height}");
        let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
        let cursor = present(&mut driver.ui, &snapshot, &mut buffer);
        assert_eq!(
            buffer.content.len(),
            usize::from(width) * usize::from(height)
        );

        let is_inside = |at: Position| at.x < width && at.y < height;
        assert!(cursor.is_none_or(is_inside), "{place}: {cursor:?}");
        for area in clickable_areas(&driver.ui.frame) {
            assert_eq!(buffer.area.union(area), buffer.area, "{place}: {area}");
        }
        check_cells(&buffer, &place);
    }
}

fn clickable_areas(frame: &LastFrame) -> Vec<Rect> {
    let mut areas = frame.cards.clone();
    areas.extend(frame.hints.iter().map(|(area, _)| *area));
    areas.extend(frame.list.items.iter().map(|(area, _)| *area));
    areas.extend(frame.views.iter().map(|(area, _)| *area));
    if let Some(ribbons) = &frame.ribbons {
        areas.push(ribbons.area);
    }
    areas.extend(frame.time_row.iter().map(|row| row.area));
    areas
}

/// Asserts that no cell holds a control character, and that a blank cell follows each wide character.
fn check_cells(buffer: &Buffer, place: &str) {
    let width = usize::from(buffer.area.width).max(1);
    for row in buffer.content.chunks(width) {
        for (column, cell) in row.iter().enumerate() {
            let symbol = cell.symbol();
            assert!(!symbol.chars().any(char::is_control), "{place}: {symbol:?}");
            if symbol.width() <= 1 {
                continue;
            }
            let Some(next) = row.get(column + 1) else {
                panic!("{place}: {symbol:?} goes over the edge");
            };
            assert!(
                [" ", ""].contains(&next.symbol()),
                "{place}: {symbol:?} hides what is beside it"
            );
        }
    }
}

/// Returns the shared states, and further ones with long names, wide characters and each kind of
/// overlay.
fn hard_to_draw() -> Vec<State> {
    let mut long = favourite_colour(6);
    long.title = "A title that goes on and on, and then on ".repeat(4);
    long.keys = vec!["a-key-with-a-name-that-is-far-too-long-for-a-header".into()];
    for replica in &mut long.replicas {
        replica.name = "a-replica-with-a-name-far-too-long-for-a-card".into();
        replica.zone = Some("a-zone-with-a-name-far-too-long-for-a-card".into());
    }
    let mut all = states();
    all.retain(|state| state.name != "heat-map");
    all.extend([
        state("long", || Driver::played(long, "w2pc3z4l5x|")),
        state("one replica", || Driver::after(1, "w")),
        state("moving", || Driver::after(3, "w|")),
        state("choice", || Driver::after(12, "V")),
        state("a long line", || Driver::after(3, "Wa value that is a little longer than the line that it is typed in")),
        state("wide characters", || Driver::played(crowded(), "2pw1w4W千代田区の値⏎|||P|||||3e")),
        state("a wide line", || Driver::played(crowded(), "W千代田区の値千代田区の値千代田区の値千代田区の値千代田区の値千代田区の値")),
        state("wide zones", || Driver::played(crowded(), "2pw4W千代田区の値⏎3r|")),
        state("palette", || Driver::after(3, "w:")),
        state("side by side, wide", || Driver::played(crowded(), "Vread level all⏎2pw4W千代田区の値千代田区の値⏎|3r|")),
        state("branches", || Driver::after(3, "w||| ,2w:branches⏎")),
        state("the clock's line", || Driver::after(3, ":skew-clock⏎")),
        state("a setting's line", || Driver::after(3, "K▼▼⏎")),
        state("a filter", || Driver::after(3, "w2r/kind:")),
        state("nothing matches", || Driver::after(3, "?xyzzy")),
        state("a wide filter", || Driver::after(3, "?千代田区の値千代田区の値千代田区の値千代田区の値千代田区の値千代田区の値千代田区の値千代田区の値")),
    ]);
    all
}

#[test]
#[ignore = "slow"]
fn no_size_panics_and_nothing_is_drawn_outside() {
    let mut rng = rng();
    for (name, mut driver) in play_sample(hard_to_draw(), 7) {
        // Many states share a layout, so each gets a third of the sizes.
        let first = rng.random_range(0..3);
        check_sizes(name, &mut driver, sizes(1).skip(first).step_by(3));
    }
}

#[test]
#[ignore = "slow"]
fn from_nothing_to_the_largest_terminal_every_view_is_drawn() {
    let mut drivers = [
        Driver::after(6, "2pw3c|"),
        Driver::comparable(3, "Vread level all⏎w|2r"),
    ];
    for driver in &mut drivers {
        for &view in View::VARIANTS {
            driver.ui.view = view;
            check_sizes(view.name(), driver, all_sizes());
        }
    }
}

#[test]
fn every_view_is_drawn_at_every_size_whatever_is_going_on() {
    for (name, mut driver) in play_sample(hard_to_draw(), 7) {
        for &view in View::VARIANTS {
            driver.ui.view = view;
            check_sizes(name, &mut driver, sizes(11));
        }
    }
}

#[test]
fn a_cluster_whose_members_change_is_drawn_at_every_size_in_every_view() {
    let mut drivers = vec![
        on_ring("aa3:add-replica⏎w|"),
        on_ring(":add-empty-replica⏎:add-empty-replica⏎2:remove-replica⏎||||||||3pw|"),
        Driver::after(40, "2c:remove-replica⏎w|"),
    ];
    for driver in &mut drivers {
        for &view in sample(View::VARIANTS, 1) {
            driver.ui.view = view;
            check_sizes("members", driver, sizes(5));
        }
    }
}

#[test]
fn a_cache_is_drawn_at_every_size_in_every_view() {
    let many = cache::shop("cluster: {replicas: 9}", "ttl: 1min");
    let mut drivers = vec![
        cache::slow_fill("fill: lease"),
        cache::lagging_standby(),
        cache::write_at_other_cache(cache::SEVERAL[2]),
        Driver::played(many, "2pW千代田区の値千代田区の値⏎|9r||"),
    ];
    for driver in &mut drivers {
        for &view in View::VARIANTS {
            driver.ui.view = view;
            check_sizes("cache", driver, sizes(5));
        }
    }
}

#[test]
fn one_or_a_thousand_replicas_are_drawn_at_every_size_in_every_view() {
    for (replicas, stride) in [(1, 2), (6, 3), (64, 5), (1_000, 11)] {
        let mut driver = Driver::after(replicas, "w|");
        for &view in View::VARIANTS {
            driver.ui.view = view;
            check_sizes("many", &mut driver, sizes(stride));
        }
    }
}

#[test]
fn a_picture_keeps_within_an_area_that_does_not_begin_at_the_corner() {
    let mut driver = Driver::after(3, "w|");
    let snapshot = driver.snapshot();
    let mut buffer = Buffer::empty(Rect::new(5, 3, 80, 24));
    buffer.set_style(buffer.area, Style::new());
    present(&mut driver.ui, &snapshot, &mut buffer);
    assert!(
        driver
            .ui
            .frame
            .cards
            .iter()
            .all(|card| buffer.area.union(*card) == buffer.area)
    );
}
