//! Laws of the cluster's picture, over all presets, their steps, and several sizes.

use std::sync::Arc;

use laggard_sim::{
    CacheId, NodeId, RunPosition, SimTime,
    data::{KeyState, Value},
};
use laggard_term::theme::{ColourDepth, Theme, ThemeKind, UNICODE};
use laggard_testkit::{built_in, sample};
use laggard_view::{Snapshot, paused_snapshot};
use laggard_widgets::{absence::absence_word, cluster::ClusterPicture};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect, Size},
    style::Color,
    widgets::StatefulWidget,
};
use regex_lite::Regex;

use super::{
    cache,
    driver::{Driver, rows},
};
use crate::{presets::builtin_presets, tui::state::Ui};

/// The size of the cluster's picture on screens of 80x24, 40x28, 60x18, 120x36 and 200x55, and
/// above another tab.
const SIZES: [Size; 6] = [
    Size::new(78, 15),
    Size::new(38, 17),
    Size::new(58, 11),
    Size::new(114, 15),
    Size::new(194, 23),
    Size::new(78, 2),
];
const PALETTE_SIZE: usize = 6;

struct Picture<'a> {
    snapshot: &'a Snapshot,
    ui: &'a Ui,
    buffer: Buffer,
    /// The preset, the moment and the size, for the message of a failed check.
    place: String,
    /// The card of each replica, including the row of its name.
    cards: Vec<Rect>,
}

impl<'a> Picture<'a> {
    fn draw(snapshot: &'a Snapshot, ui: &'a Ui, size: Size) -> Self {
        let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, size)));
        let mut cards = Vec::new();
        let picture = ClusterPicture::new(snapshot, ui.styles()).keys(vec![snapshot.focus.key]);
        picture.render(buffer.area, &mut buffer, &mut cards);
        Self {
            snapshot,
            ui,
            buffer,
            place: format!(
                "{} at {}, {size}",
                snapshot.scenario.title, snapshot.view.position
            ),
            cards,
        }
    }

    /// Returns what a replica's card must show, which leaves out the uncommitted writes that the
    /// replica hides from its readers.
    fn shown_state(&self, node: NodeId) -> KeyState {
        let simulation = self.snapshot.run().simulation();
        let key = self.snapshot.focus.key;
        let committed = simulation.committed_state(node, key);
        committed.unwrap_or_else(|| simulation.held(node, key).clone())
    }

    /// Returns the cards of running replicas that show one value, without their names.
    fn plain_cards(&self) -> Vec<(NodeId, Value, Rect)> {
        let snapshot = self.snapshot;
        let simulation = snapshot.run().simulation();
        let mut cards = Vec::new();
        for node in simulation.owners(snapshot.focus.key) {
            let card = self.cards[node.index()];
            let is_shown = snapshot.view.is_up(node) && snapshot.hidden_replica() != Some(node);
            if let [version] = self.shown_state(node).versions()
                && is_shown
                && card.height > 1
            {
                // The name and the banners stand above the value.
                let fill = self.ui.styles().fill(&version.value.to_string()).bg;
                let banner = self.ui.styles().alarm().bg;
                let is_value = |y: &u16| {
                    let bg = self.buffer[(card.right() - 1, *y)].bg;
                    Some(bg) == fill || (bg != Color::Reset && Some(bg) != banner && *y > card.y)
                };
                let top = (card.top()..card.bottom())
                    .find(is_value)
                    .unwrap_or(card.y + 1);
                let body = Rect::new(card.x, top, card.width, card.bottom() - top);
                cards.push((node, version.value.clone(), body));
            }
        }
        cards
    }

    fn text_of(&self, area: Rect) -> String {
        area.positions()
            .map(|at| self.buffer[at].symbol())
            .collect()
    }

    #[track_caller]
    fn fail(&self, why: &str) -> ! {
        panic!("{}: {why}\n{}", self.place, rows(&self.buffer).join("\n"));
    }

    /// Two cards have the same colour exactly if they hold the same value. Grey is allowed only when
    /// the palette has run out.
    fn check_colours(&self) {
        let styles = self.ui.styles();
        let mut cards = self.plain_cards();
        cards.retain(|(_, value, _)| !value.is_tombstone() && absence_word(value).is_none());
        let mut values: Vec<&Value> = cards.iter().map(|(_, value, _)| value).collect();
        values.sort();
        values.dedup();
        let colour = |area: &Rect| self.buffer[area.as_position()].bg;
        for (_, value, area) in &cards {
            if Some(colour(area)) == styles.fill("").bg {
                if values.len() <= PALETTE_SIZE {
                    self.fail(&format!("{value} is grey"));
                }
                continue;
            }
            for (_, other, other_area) in &cards {
                if (value == other) != (colour(area) == colour(other_area)) {
                    self.fail(&format!("the colours of {value} and {other} mislead"));
                }
            }
        }
    }

    /// The card below the name `cache` has the colour and the version of the entry.
    fn check_cache(&self, cache: CacheId) {
        let snapshot = self.snapshot;
        let Some(entry) = snapshot.view.cache_entry(cache, snapshot.focus.key) else {
            return;
        };
        let ([version], false) = (entry.value.versions(), snapshot.hides_cache()) else {
            return;
        };
        let title = snapshot.cache_label(cache);
        let width = u16::try_from(title.len()).expect("a short name");
        let is_name = |at: &Position| {
            let name = Rect::new(at.x, at.y, width, 1).intersection(self.buffer.area);
            self.text_of(name) == title
        };
        let Some(name) = self.buffer.area.positions().find(is_name) else {
            self.fail("the cache is not drawn");
        };
        let fill = self.ui.styles().fill(&version.value.to_string()).bg;
        let below = (name.y + 1..self.buffer.area.bottom()).map(|y| self.buffer[(name.x, y)].bg);
        let mut below_band =
            below.skip_while(|colour| Some(*colour) == self.ui.styles().alarm().bg);
        if below_band.next() != fill {
            self.fail(&format!("the cache lacks the colour of {}", version.value));
        }
        let footer = self.footer_below(name);
        let forms = ["version ", "v"].map(|word| format!("{word}{} ", version.number));
        if !forms.iter().any(|form| footer.contains(form)) {
            self.fail(&format!("the cache lacks version {}", version.number));
        }
    }

    /// Returns the last row of the card whose name begins at `name`.
    fn footer_below(&self, name: Position) -> String {
        let is_filled = |at: &Position| self.buffer[*at].bg != Color::Reset;
        let below = (name.y + 1..self.buffer.area.bottom()).map(|y| Position::new(name.x, y));
        let footer = below.take_while(is_filled).last().unwrap_or(name);
        let row = (footer.x..self.buffer.area.right()).map(|x| Position::new(x, footer.y));
        row.take_while(is_filled)
            .map(|at| self.buffer[at].symbol())
            .collect()
    }

    fn check_versions(&self) {
        for (node, _, area) in self.plain_cards() {
            let held = self.shown_state(node);
            let number = held.versions()[0].number;
            let pattern = match held.as_crdt() {
                Some(_) => r"has \d+ of \d+|\d+/\d+|v1|version 1".to_owned(),
                None => format!(r"(v|version ){number}\b"),
            };
            let text: Vec<String> = area.rows().map(|row| self.text_of(row)).collect();
            let text = text.join("\n");
            if !Regex::new(&pattern).expect("a pattern").is_match(&text) {
                self.fail(&format!("the card {text:?} lacks version {number}"));
            }
        }
    }

    /// Checks that no chip covers another. Each chip has a blank at both ends, and a covered chip
    /// would have lost one of its blanks.
    fn check_chips(&self) {
        let has_tiles = self.cards.iter().all(|card| card.height < 2);
        if has_tiles {
            return;
        }
        for row in self.buffer.area.rows() {
            let cells: Vec<Position> = row.positions().collect();
            for run in cells.chunk_by(|one, other| self.buffer[*one].bg == self.buffer[*other].bg) {
                let is_on_card = |at: &Position| self.cards.iter().any(|card| card.contains(*at));
                if self.buffer[run[0]].bg == Color::Reset || run.iter().any(is_on_card) {
                    continue;
                }
                let text: String = run.iter().map(|at| self.buffer[*at].symbol()).collect();
                let is_curve = text.starts_with('█');
                if is_curve {
                    continue;
                }
                if !text.starts_with(' ') || !text.ends_with(' ') {
                    self.fail(&format!("the chip {text:?} is covered"));
                }
            }
        }
        for (_, _, area) in self.plain_cards() {
            if self.text_of(area).contains(['►', '◄', '▲', '│', '─', '┃']) {
                self.fail("a chip or a wire lies on a card");
            }
        }
    }
}

/// Calls `check` at each sentence of a preset, and at one moment between each pair of consecutive
/// sentences.
fn for_each_moment(name: &str, mut check: impl FnMut(&Snapshot)) {
    let scenario = Arc::new(built_in(name));
    let report = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
    let mut playback = report.timeline.restarted();
    for (position, said) in &report.said {
        let now = playback.position().time;
        let between = SimTime(now.0.midpoint(position.time.as_nanos()));
        if now < between && between < position.time {
            playback.replay_to(&report.timeline, RunPosition::end_of_instant(between));
            check(&paused_snapshot(&playback, scenario.focus, None));
        }
        playback.replay_to(&report.timeline, *position);
        let last = playback.history().operations.last();
        let key = last.map_or(scenario.focus, |operation| operation.key);
        check(&paused_snapshot(&playback, key, Some(said.clone())));
    }
}

#[test]
fn colours_versions_and_chips_are_right_in_every_picture() {
    let themes = [
        Theme::new(ThemeKind::Dark, ColourDepth::True),
        Theme::new(ThemeKind::Light, ColourDepth::Indexed),
    ];
    let mut checked_cards = 0;
    let sampled = sample(builtin_presets(), 7).map(|(name, _)| name);
    for name in sampled.chain(["lesson-caches", "cache-per-process", "dynamodb-index"]) {
        let mut ui = Ui::new(themes[0], &UNICODE);
        for_each_moment(name, |snapshot| {
            ui.colours.update(snapshot, &[snapshot.focus.key]);
            for (size, theme) in SIZES.into_iter().zip(themes.into_iter().cycle()) {
                ui.theme = theme;
                let picture = Picture::draw(snapshot, &ui, size);
                checked_cards += picture.plain_cards().len();
                picture.check_colours();
                picture.check_versions();
                picture.check_chips();
                for cache in picture.snapshot.drawn_caches() {
                    picture.check_cache(cache);
                }
            }
        });
    }
    assert!(checked_cards > 500, "only {checked_cards} cards");
}

#[test]
fn colours_versions_and_chips_are_right_while_a_replica_joins() {
    let mut ui = Ui::new(Theme::new(ThemeKind::Dark, ColourDepth::True), &UNICODE);
    let mut joining_moments = 0;
    for_each_moment("lesson-ring", |snapshot| {
        ui.colours.update(snapshot, &[snapshot.focus.key]);
        if snapshot.view.transfer.is_some() {
            joining_moments += 1;
        }
        for size in SIZES {
            let picture = Picture::draw(snapshot, &ui, size);
            picture.check_colours();
            picture.check_versions();
            picture.check_chips();
        }
    });
    assert!(joining_moments > 1);
}

#[test]
fn no_size_panics_and_nothing_is_drawn_outside_the_area() {
    let plain = [
        (1, "w·"),
        (3, "2pw3w|·1z"),
        (6, "w·2c3p"),
        (9, "w2p·"),
        (40, "w|2p·"),
        (3, "W1 key=cart⏎:add-replica⏎w·"),
        (9, "2c:remove-replica⏎w·"),
    ];
    let plain = plain.map(|(replicas, keys)| Driver::after(replicas, keys));
    let cached = vec![
        cache::slow_fill(""),
        cache::lagging_standby(),
        cache::write_at_other_cache(cache::SEVERAL[2]),
    ];
    for driver in plain.into_iter().chain(cached) {
        let snapshot = driver.snapshot();
        let replicas = snapshot.view.replicas.len();
        for width in sample((0..100).step_by(7), 3) {
            for height in 0..20 {
                let area = Rect::new(2, 1, width, height);
                let mut buffer = Buffer::empty(Rect::new(0, 0, width + 4, height + 2));
                let blank = buffer.clone();
                let picture =
                    ClusterPicture::new(&snapshot, driver.ui.styles()).selected(NodeId(0));
                picture.render(area, &mut buffer, &mut Vec::new());
                let is_inside = |(x, y, _)| area.contains(Position::new(x, y));
                assert!(
                    blank.diff(&buffer).into_iter().all(is_inside),
                    "{replicas} in {area}"
                );
            }
        }
    }
}

#[test]
fn a_chip_has_covered_as_much_of_its_wire_as_of_its_latency() {
    let column = |keys: &str| {
        let text = Driver::after(2, keys).text(80, 24);
        let wire = text
            .lines()
            .find(|line| line.contains("green v2 ►"))
            .expect("a chip");
        let (before, after) = wire.split_once("green v2 ►").expect("a chip");
        let covered = before.trim_start().chars().count();
        covered.cast_signed() - after.chars().count().cast_signed()
    };
    assert!(column("w·") < -15);
    assert!(column("w|·").abs() <= 1);
}

#[test]
fn bands_show_whether_a_read_overlaps_the_write() {
    let mut seen = Vec::new();
    for name in ["lesson-quorum", "lesson-timeouts", "cassandra-multi-dc"] {
        let ui = Ui::new(Theme::default(), &UNICODE);
        for_each_moment(name, |snapshot| {
            let text = rows(&Picture::draw(snapshot, &ui, SIZES[0]).buffer).join("\n");
            let overlaps = text.contains("IN BOTH");
            let misses = text.contains("no overlap");
            let is_stale = text
                .lines()
                .any(|row| row.contains("STALE") && row.contains("answered"));
            assert!(!(overlaps && (misses || is_stale)), "{name}\n{text}");
            seen.push((overlaps, misses));
        });
    }
    assert!(seen.contains(&(true, false)) && seen.contains(&(false, true)));
}

#[test]
fn a_reply_that_overtakes_its_post_shows_both_keys() {
    let mut counts = Vec::new();
    for_each_moment("comments", |snapshot| {
        counts.push(snapshot.shown_keys().len());
    });
    assert_eq!(counts[0], 1);
    assert!(counts.contains(&2), "{counts:?}");
}

#[test]
fn the_cards_of_a_busy_cluster_change_twice_a_second_and_at_once_after_a_key() {
    let preset = "
title: A busy cluster
seed: 1
cluster:
  replicas: 5
  replication: {leaderless: {n: 5, write: quorum, read: quorum}}
network: {latency: {exponential: {mean: 400ms}}}
workload: {rate: 200/s, reads: 50%, keys: 3}
";
    let mut driver = Driver::new(laggard_testkit::scenario(preset));
    driver.wait(1_000);
    let mut pictures = Vec::new();
    for _ in 0..30 {
        driver.wait(33);
        driver.frame();
        pictures.push(rows(&driver.buffer(80, 24))[3..18].to_vec());
    }
    pictures.dedup();
    assert!((2..=3).contains(&pictures.len()), "{}", pictures.len());
    driver.keys("p");
    assert!(driver.text(80, 24).contains("PARTITION"));
}
