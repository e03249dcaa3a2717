//! Laws of the Timeline under random keys. They compare its cells with the run's history and facts.

use std::ops::Range;

use laggard_live::Snapshot;
use laggard_run::check::run_history::FaultKind;
use laggard_sim::{DropReason, EventKind, NodeId, net::PartitionShape};
use laggard_testkit::{proptest_config, runs, scenario};
use laggard_widgets::ribbons::RibbonsLayout;
use proptest::{collection::vec, prelude::*, sample::select, test_runner::TestCaseResult};
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    driver::{Driver, rows},
    traffic::MORE_TRAFFIC,
};
use crate::tui::state::View;

const SYSTEMS: [&str; 5] = [
    "leaderless: {write: one, read: one, timeout: 4s, anti_entropy: {every: 3s}}",
    "leaderless: {write: quorum, read: quorum, timeout: 4s}",
    "primary: {}",
    "postgres: {}",
    "chain: {}",
];
const EXTRAS: [&str; 6] = [
    "",
    "",
    "",
    "cache: {latency: 300ms}",
    "workload: {rate: 1/s}",
    "workload: {rate: 20/s}",
];
const SIZES: [(u16, u16); 5] = [(80, 24), (80, 24), (120, 36), (60, 18), (40, 28)];

fn open(replicas: usize, system: &str, extra: &str) -> Driver {
    let names: Vec<_> = (1..=replicas).map(|number| format!("r{number}")).collect();
    Driver::new(scenario(&format!(
        "title: Lanes
cluster: {{replicas: [{}], replication: {{{system}}}}}
network: {{latency: 1700ms}}
clients: [{{name: ann, at: r1}}, {{name: ben, at: r{replicas}}}]
data: {{color: blue}}
{extra}",
        names.join(", ")
    )))
}

fn phrase() -> impl Strategy<Value = String> {
    let others = [
        "P",
        "P",
        "i",
        "c",
        "C",
        "z",
        "C",
        "u",
        ",",
        " ",
        "W7 key=size⏎",
        MORE_TRAFFIC,
        "a",
    ];
    prop_oneof![
        6 => (1..=4, select(vec!["w", "w", "r", "r", "p"])).prop_map(|(digit, key)| format!("{digit}{key}")),
        1 => (1..=3, 1..=3, select(vec!["x", "o", "++"])).prop_map(|(from, to, keys)| format!("{from}l{to}{keys}⎋")),
        3 => select(others.to_vec()).prop_map(str::to_owned),
        4 => select(vec!["|·", "|·", "|||·"]).prop_map(str::to_owned),
    ]
}

/// A partition with sides. It certainly stood between its first and its last column.
struct TrueWall<'a> {
    shape: &'a PartitionShape,
    first: u16,
    last: u16,
}

struct Frame {
    snapshot: Snapshot,
    buffer: Buffer,
    layout: RibbonsLayout,
}

impl Frame {
    fn text(&self, area: Rect) -> String {
        area.positions()
            .map(|at| self.buffer[at].symbol())
            .collect()
    }

    fn column(&self, x: u16, rows: &Range<u16>) -> String {
        self.text(Rect::new(x, rows.start, 1, rows.end - rows.start))
    }

    fn shows_or_counts_the_latest_anomaly(&self) -> TestCaseResult {
        let Some(incident) = self.snapshot.latest_incident() else {
            return Ok(());
        };
        let mut missing = 0;
        for op in &incident.operations {
            let Some(bar) = self.layout.bars.get(op) else {
                missing += 1;
                continue;
            };
            let operation = self
                .snapshot
                .operations
                .operation(*op)
                .expect("a known operation");
            let name = self.snapshot.client_name(operation.client);
            let lane = self.text(Rect::new(0, bar.y - 1, self.buffer.area.width, 2));
            prop_assert!(lane.contains(&name), "{op:?} lacks its client");
            if let [version] = operation.versions() {
                prop_assert!(
                    self.text(*bar).contains(&version.value.to_string()),
                    "{op:?} lacks its value"
                );
            }
            let has_failed = operation
                .answer
                .as_ref()
                .is_some_and(|answer| !answer.is_ok());
            if *op == incident.witness && !has_failed {
                prop_assert!(
                    lane.contains(incident.kind.word()),
                    "{op:?} lacks its verdict"
                );
            }
        }
        if missing > 0 {
            let heading = self.text(Rect {
                height: 1,
                ..self.layout.area
            });
            prop_assert_eq!(
                heading.split(' ').find_map(|word| word.parse().ok()),
                Some(missing)
            );
            prop_assert!(
                self.buffer.area.width < 80 || incident.operations.len() > 2,
                "two bars always fit"
            );
        }
        Ok(())
    }

    fn bars_overlap_exactly_if_their_operations_did(&self) -> TestCaseResult {
        let history = &self.snapshot.operations;
        let bars = self
            .layout
            .bars
            .iter()
            .filter_map(|(op, bar)| Some((history.operation(*op)?, bar)));
        for (one, left) in bars.clone() {
            prop_assert!(left.right() <= self.layout.area.right());
            for (other, right) in bars.clone() {
                prop_assert_eq!(
                    one.returned.is_some_and(|end| end < other.invoked),
                    left.right() <= right.x
                );
            }
        }
        Ok(())
    }

    fn true_walls(&self) -> Vec<TrueWall<'_>> {
        let faults = &self.snapshot.operations.faults;
        let mut walls = Vec::new();
        for fault in faults.iter() {
            if let FaultKind::Partition { id, shape, .. } = &fault.kind
                && shape.is_wall()
            {
                let heal = faults.iter().find(|later| matches!(later.kind, FaultKind::Healed { id: healed, .. } if healed == *id));
                let last = match heal {
                    Some(heal) => self.layout.x_at(heal.position.position),
                    None => self.layout.x(self.snapshot.end.time) + 1,
                };
                walls.push(TrueWall {
                    shape,
                    first: self.layout.x_at(fault.position.position),
                    last,
                });
            }
        }
        walls
    }

    /// Returns true if a fact in column `x` passes `test`.
    fn has_fact(&self, x: u16, test: impl Fn(&EventKind) -> bool) -> bool {
        let log = self.snapshot.run.fact_log();
        let is_forgotten =
            log.complete_since().step > 0 && x <= self.layout.x_at(log.complete_since());
        is_forgotten
            || log
                .facts()
                .any(|fact| test(&fact.kind) && self.layout.x_at(fact.position) == x)
    }

    fn walls_and_copies_agree_with_the_network(&self) -> TestCaseResult {
        if self.snapshot.is_in_past() {
            return Ok(());
        }
        let walls = self.true_walls();
        for pair in self.layout.rows.lanes.windows(2) {
            let (upper, lower) = (pair[0].nodes[0], pair[1].nodes[0]);
            let gap = pair[0].rows.end..pair[1].rows.start;
            if gap.is_empty() {
                continue;
            }
            let middle = gap.start.midpoint(gap.end - 1);
            let between = || walls.iter().filter(|wall| wall.shape.blocks(upper, lower));
            for x in self.layout.area.left()..self.layout.area.right() {
                if self.column(x, &gap).contains('━') {
                    prop_assert!(
                        between().any(|wall| (wall.first..=wall.last).contains(&x)),
                        "a false wall at {x}"
                    );
                }
                if let Some(wall) = between().find(|wall| (wall.first..wall.last).contains(&x)) {
                    self.check_wall_cell(x, middle)?;
                    self.check_flights(x, &(gap.start..middle), upper, wall)?;
                    self.check_flights(x, &(middle..gap.end), lower, wall)?;
                }
            }
        }
        Ok(())
    }

    /// A cell of a standing wall holds the wall, a part of a label, or a copy that was dropped then.
    fn check_wall_cell(&self, x: u16, y: u16) -> TestCaseResult {
        let symbol = self.buffer[(x, y)].symbol();
        prop_assert!(
            !"│─╭╮╰╯├┤┬┴►○╌".contains(symbol),
            "a line crosses the wall at {x}"
        );
        prop_assert!(
            self.text(Rect::new(x - 1, y, 3, 1)) != "   ",
            "a hole in the wall at {x}"
        );
        if symbol == "×" {
            let is_trouble = |kind: &EventKind| {
                matches!(
                    kind,
                    EventKind::Dropped {
                        reason: DropReason::Partition(_) | DropReason::Down,
                        ..
                    } | EventKind::NodeFault { .. }
                )
            };
            let mut anomalies = self.snapshot.run.known_anomalies().positions();
            prop_assert!(
                self.has_fact(x, is_trouble) || anomalies.any(|at| self.layout.x_at(at) == x),
                "no drop at {x}"
            );
        }
        Ok(())
    }

    /// A copy in flight beside `node` has been sent from the same side of the wall.
    fn check_flights(
        &self,
        x: u16,
        rows: &Range<u16>,
        node: NodeId,
        wall: &TrueWall<'_>,
    ) -> TestCaseResult {
        if self.column(x, rows).contains('►') && !self.snapshot.has_cache() {
            let keys = self.snapshot.run.simulation().key_ids();
            let mut flights =
                keys.flat_map(|key| self.snapshot.with_focus(key).chart().in_flight.clone());
            prop_assert!(
                flights.any(|wire| !wall.shape.blocks(wire.from, node)),
                "a copy is beyond the wall"
            );
        }
        Ok(())
    }
}

fn check(
    mut driver: Driver,
    (width, height): (u16, u16),
    phrases: &[impl AsRef<str>],
) -> TestCaseResult {
    for phrase in phrases {
        driver.keys(phrase.as_ref());
        driver.ui.view = View::Timeline;
        let snapshot = driver.ui.picture_throttle.shown(&driver.snapshot()).clone();
        let buffer = driver.buffer(width, height);
        let layout = driver.ui.frame.ribbons.clone().expect("ribbons");
        let frame = Frame {
            snapshot,
            buffer,
            layout,
        };
        let verdict = frame
            .shows_or_counts_the_latest_anomaly()
            .and_then(|()| frame.bars_overlap_exactly_if_their_operations_did())
            .and_then(|()| frame.walls_and_copies_agree_with_the_network());
        if let Err(why) = verdict {
            return Err(TestCaseError::fail(format!(
                "{why}\n{}\n",
                rows(&frame.buffer).join("\n")
            )));
        }
    }
    Ok(())
}

#[test]
fn the_laws_hold_for_a_dropped_copy_a_quick_heal_and_a_read_that_goes_back() {
    for keys in [
        "3p w |· 1w |· |· P |||·",
        "3p w |· P |||·",
        "1w 1r 2r 1l3x⎋ w |||·",
    ] {
        for size in [SIZES[0], SIZES[4]] {
            let phrases: Vec<_> = keys.split(' ').collect();
            check(open(3, SYSTEMS[0], ""), size, &phrases).unwrap_or_else(|why| panic!("{why}"));
        }
    }
}

proptest! {
    #![proptest_config(proptest_config(runs(6, 300)))]

    #[test]
    fn the_timeline_is_true_whatever_is_pressed(
        replicas in prop_oneof![5 => 2..=5_usize, 1 => 6..=25_usize],
        system in select(&SYSTEMS[..]),
        extra in select(&EXTRAS[..]),
        size in select(&SIZES[..]),
        phrases in vec(phrase(), 1..24),
    ) {
        check(open(replicas, system, extra), size, &phrases)?;
    }
}
