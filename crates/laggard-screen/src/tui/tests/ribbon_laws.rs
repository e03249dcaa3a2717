//! Laws of the ribbons, on the Timeline tab and beside the cards. They compare the cells with the run's
//! history and facts.

use std::ops::Range;

use laggard_run::check::run_history::FaultKind;
use laggard_sim::{EventKind, Fact, SimTime, net::PartitionShape};
use laggard_view::Snapshot;
use laggard_widgets::ribbons::RibbonsLayout;
use ratatui::layout::Rect;

use super::walk::{Law, LawResult, Moment, require};
use crate::tui::state::View;

pub(super) const LAWS: &[Law] = &[
    Law::when("the ribbons fold no event away", has_ribbons, |it| {
        Ribbons::of(it).fold_no_event()
    }),
    Law::when(
        "the walls between ribbons agree with the network",
        |it| has_ribbons(it) && !it.newest.playhead.is_in_past(),
        |it| Ribbons::of(it).walls_agree_with_the_network(),
    ),
];

fn shows_timeline(moment: &Moment) -> bool {
    moment.shows_tab(View::Timeline)
}

fn has_ribbons(moment: &Moment) -> bool {
    (shows_timeline(moment) || moment.shows_cluster()) && moment.frame.ribbons.is_some()
}

/// A partition with sides. It certainly stood between its first and its last column.
struct TrueWall<'a> {
    shape: &'a PartitionShape,
    first: u16,
    last: u16,
}

/// The ribbons of a moment, with the run that they show.
struct Ribbons<'a> {
    moment: &'a Moment,
    snapshot: &'a Snapshot,
    layout: &'a RibbonsLayout,
}

impl<'a> Ribbons<'a> {
    fn of(moment: &'a Moment) -> Self {
        Self {
            moment,
            snapshot: if shows_timeline(moment) {
                &moment.snapshot
            } else {
                &moment.newest
            },
            layout: moment.frame.ribbons.as_ref().expect("ribbons"),
        }
    }

    fn column(&self, x: u16, rows: &Range<u16>) -> String {
        self.moment
            .text_of(Rect::new(x, rows.start, 1, rows.end - rows.start))
    }

    /// Returns the last time that is drawn.
    fn end(&self) -> SimTime {
        if self.snapshot.clock.is_idle {
            self.snapshot.clock.shown_time
        } else {
            self.snapshot.playhead.branch_end.time
        }
    }

    fn fold_no_event(&self) -> LawResult {
        let axis = &self.layout.axis;
        let columns = axis.column(axis.start())..self.layout.area.width;
        for gap in columns.filter(|column| axis.is_gap(*column)) {
            let period = axis.period(gap);
            let mut facts = self.snapshot.run().fact_log().facts();
            let event = facts.find(|it| period.contains(&it.position.time) && self.is_event(it));
            require(event.is_none(), || format!("in a gap: {event:?}"))?;
        }
        Ok(())
    }

    fn is_event(&self, fact: &Fact) -> bool {
        match fact.kind {
            // A question hides what a replica holds, and so also when it changed.
            EventKind::Stored { node, .. } if self.snapshot.hidden_ribbon() == Some(node) => false,
            EventKind::Stored { key, .. } => key == self.layout.key && fact.position.step > 0,
            EventKind::NodeFault { .. }
            | EventKind::Asked { .. }
            | EventKind::ConfigChanged(_)
            | EventKind::PartitionStarted { .. }
            | EventKind::PartitionHealed { .. } => true,
            _ => false,
        }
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
                    None => {
                        self.layout
                            .x(self.end().min(self.snapshot.view.position.time))
                            + 1
                    }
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

    fn walls_agree_with_the_network(&self) -> LawResult {
        let walls = self.true_walls();
        for pair in self.layout.rows.lanes.windows(2) {
            let upper = pair[0].nodes[0];
            let lower = pair[1].nodes[0];
            let gap = pair[0].rows.end..pair[1].rows.start;
            if gap.is_empty() {
                continue;
            }
            let middle = gap.start.midpoint(gap.end - 1);
            let between = || walls.iter().filter(|wall| wall.shape.blocks(upper, lower));
            for x in self.layout.area.left()..self.layout.area.right() {
                if self.column(x, &gap).contains('━') {
                    require(
                        between().any(|wall| (wall.first..=wall.last).contains(&x)),
                        || format!("a false wall at {x}"),
                    )?;
                }
                let has_hole = self.moment.text_of(Rect::new(x - 1, middle, 3, 1)) == "   ";
                let stands = between().any(|wall| (wall.first..wall.last).contains(&x));
                require(!stands || !has_hole, || {
                    format!("a hole in the wall at {x}")
                })?;
            }
        }
        Ok(())
    }
}
