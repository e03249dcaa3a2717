//! Laws of the ribbons, on the Timeline tab and beside the cards. They compare the cells with the run's
//! history and facts.

use std::ops::Range;

use laggard_live::{Snapshot, chart::MarkKind};
use laggard_run::check::run_history::{FaultKind, Point};
use laggard_sim::{
    EventKind, MessageView, NodeId, SimTime, action::Command, data::Verb, net::PartitionShape,
    protocol::MessageKind, scenario::Drawing,
};

use laggard_widgets::ribbons::RibbonsLayout;
use ratatui::layout::Rect;

use super::walk::{Law, Moment, Verdict, require, value_word};
use crate::tui::state::View;

pub(super) const LAWS: &[Law] = &[
    Law::when("equal times have equal widths", has_ribbons, |it| {
        Ribbons::of(it).equal_times_have_equal_widths()
    }),
    Law::when("each command has a mark", has_ribbons, |it| {
        Ribbons::of(it).each_command_has_a_mark()
    }),
    Law::when(
        "each copy that was drawn has a wire",
        |it| it.has_new_state() && !drawn_copies(it).is_empty(),
        each_copy_has_a_wire,
    ),
    Law::when(
        "each wire has a tip",
        |it| has_ribbons(it) && !it.newest.playhead.is_in_past() && !it.hides_verdicts(),
        |it| Ribbons::of(it).each_wire_has_a_tip(),
    ),
    Law::when(
        "the Timeline shows or counts the latest anomaly",
        |it| shows_timeline(it) && !it.hides_verdicts() && it.snapshot.latest_incident().is_some(),
        |it| Ribbons::of(it).shows_or_counts_the_latest_anomaly(),
    )
    .at_least(5),
    Law::when(
        "a bar runs from its request to its answer",
        |it| shows_timeline(it) && !it.snapshot.playhead.is_in_past(),
        |it| Ribbons::of(it).bars_run_from_request_to_answer(),
    ),
    Law::when("a write has a dot on its replica", shows_timeline, |it| {
        Ribbons::of(it).a_write_has_a_dot_on_its_replica()
    }),
    Law::when(
        "walls and copies on the Timeline agree with the network",
        |it| shows_timeline(it) && !it.snapshot.playhead.is_in_past(),
        |it| Ribbons::of(it).walls_and_copies_agree_with_the_network(),
    ),
];

/// The signs with which marks and wires point at a ribbon.
const TIPS: [char; 5] = ['▼', '▲', '○', '×', '►'];

fn shows_timeline(moment: &Moment) -> bool {
    moment.shows_tab(View::Timeline) && moment.newest.drawing() == Drawing::Replicas
}

fn has_ribbons(moment: &Moment) -> bool {
    shows_timeline(moment) || (moment.shows_cluster() && moment.frame.ribbons.is_some())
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

    fn shows_or_counts_the_latest_anomaly(&self) -> Verdict {
        let Some(incident) = self.snapshot.latest_incident() else {
            return Ok(());
        };
        if incident.position.time < self.layout.axis.start() {
            return Ok(());
        }
        let mut missing = 0;
        for op in &incident.operations {
            let Some(bar) = self.layout.bars.get(op).map(|place| place.whole) else {
                missing += 1;
                continue;
            };
            let operation = self
                .snapshot
                .operations
                .operation(*op)
                .expect("a known operation");
            let name = self.snapshot.client_name(operation.client);
            let lane = self
                .moment
                .text_of(Rect::new(0, bar.y, self.moment.buffer.area.width, 1));
            require(lane.contains(&name), || format!("{op:?} lacks its client"))?;
            // The bar of an update has its verb and its amount.
            if let [version] = operation.versions()
                && !self.snapshot.view.settings.is_crdt(operation.key)
                && [Verb::READ, Verb::WRITE, Verb::DELETE].contains(&operation.act.verb_forms())
            {
                let word = if version.value.is_tombstone() && operation.act.is_read() {
                    "nothing".to_owned()
                } else {
                    value_word(&version.value)
                };
                require(self.moment.text_of(bar).contains(&word), || {
                    format!("{op:?} lacks its value")
                })?;
            }
            let has_failed = operation
                .answer
                .as_ref()
                .is_some_and(|answer| !answer.is_ok());
            if *op == incident.witness && !has_failed {
                require(lane.contains(incident.word()), || {
                    format!("{op:?} lacks its verdict")
                })?;
            }
        }
        if missing > 0 {
            let heading = self.moment.text_of(Rect {
                height: 1,
                ..self.layout.area
            });
            let counted = heading.split(' ').find_map(|word| word.parse().ok());
            require(counted == Some(missing), || {
                format!("{missing} bars are not counted")
            })?;
            require(
                self.moment.buffer.area.width < 80 || incident.operations.len() > 2,
                || "two bars always fit".to_owned(),
            )?;
        }
        Ok(())
    }

    fn a_write_has_a_dot_on_its_replica(&self) -> Verdict {
        for op in self.layout.bars.keys() {
            let Some(operation) = self.snapshot.operations.operation(*op) else {
                continue;
            };
            let (Some(accepted), Some(node), None) = (
                &operation.accepted,
                operation.coordinator,
                &operation.attempts,
            ) else {
                continue;
            };
            let is_late = operation
                .returned
                .is_some_and(|end| end.position < accepted.position);
            if is_late || accepted.position.time < self.layout.axis.start() {
                continue;
            }
            let mut lanes = self.layout.rows.lanes.iter();
            if let Some(lane) = lanes.find(|lane| lane.nodes.contains(&node)) {
                let column = self.column(self.layout.x_at(accepted.position), &lane.rows);
                require(column.contains(['●', '×']), || {
                    format!("{op:?} lacks its dot")
                })?;
            }
        }
        Ok(())
    }

    fn bars_run_from_request_to_answer(&self) -> Verdict {
        let incident = self.snapshot.latest_incident();
        for (op, place) in &self.layout.bars {
            let operation = self
                .snapshot
                .operations
                .operation(*op)
                .expect("a known operation");
            let end = operation.returned.map_or(self.end(), Point::time);
            require(
                place.span.x == self.layout.x(operation.invoked.time()),
                || format!("{op:?} begins elsewhere"),
            )?;
            let last = self.layout.x(end);
            require((last..=last + 1).contains(&place.span.right()), || {
                format!("{op:?} ends elsewhere")
            })?;
            let is_closed_bar = operation.returned.is_some() && place.span.width > 1;
            require(!is_closed_bar || place.span.right() == last, || {
                "it overlaps what follows".to_owned()
            })?;
            require(place.whole.right() <= self.layout.area.right(), || {
                format!("{op:?} leaves the tab")
            })?;
            let covered = self
                .layout
                .bars
                .values()
                .filter(|other| other.whole.intersects(place.whole));
            require(covered.count() == 1, || {
                format!("{op:?} covers another bar")
            })?;
            let is_in_anomaly = incident
                .iter()
                .any(|incident| incident.operations.contains(op));
            require(!operation.by_workload || is_in_anomaly, || {
                "traffic in a lane".to_owned()
            })?;
        }
        Ok(())
    }

    /// Returns the last time that is drawn.
    fn end(&self) -> SimTime {
        if self.snapshot.clock.is_idle {
            self.snapshot.clock.shown_time
        } else {
            self.snapshot.playhead.branch_end.time
        }
    }

    fn axis_row(&self) -> u16 {
        self.layout.area.bottom() - 2
    }

    fn equal_times_have_equal_widths(&self) -> Verdict {
        let axis = &self.layout.axis;
        let mut durations = Vec::new();
        for column in axis.column(axis.start())..self.layout.area.width {
            let period = axis.period(column);
            let symbol =
                self.moment.buffer[(self.layout.area.x + column, self.axis_row())].symbol();
            if !axis.is_gap(column) {
                require(symbol != "·", || "a mark without a gap".to_owned())?;
                durations.push(period.end.since(period.start));
                continue;
            }
            require(symbol != "─", || "a gap without a mark".to_owned())?;
            let mut facts = self.snapshot.run.fact_log().facts();
            let event = facts.find(|fact| {
                period.contains(&fact.position.time)
                    && match fact.kind {
                        EventKind::Stored { key, .. } => {
                            key == self.snapshot.focus.key && fact.position.step > 0
                        }
                        // A machine that replaces another starts by itself.
                        EventKind::NodeFault { .. } => self
                            .snapshot
                            .run
                            .log()
                            .iter()
                            .any(|logged| logged.position.time == fact.position.time),
                        EventKind::Asked { .. }
                        | EventKind::ConfigChanged(_)
                        | EventKind::PartitionStarted { .. }
                        | EventKind::PartitionHealed { .. } => true,
                        _ => false,
                    }
            });
            require(event.is_none(), || format!("in a gap: {event:?}"))?;
        }
        durations.dedup();
        require(durations.len() <= 1, || {
            format!("an uneven axis: {durations:?}")
        })?;
        Ok(())
    }

    fn each_command_has_a_mark(&self) -> Verdict {
        let layout = self.layout;
        let above = layout.area.y..self.axis_row();
        let applied = &self.snapshot.run.log()[..self.snapshot.run.applied_commands()];
        require(
            applied
                .last()
                .is_none_or(|last| last.position.time >= layout.axis.start()),
            || "the last command is out of view".to_owned(),
        )?;
        for logged in applied
            .iter()
            .filter(|logged| logged.position.time >= layout.axis.start())
        {
            let x = layout.x_at(logged.position);
            let is_marked_above = match &logged.command {
                Command::AddKey(_) | Command::Join(_) | Command::Leave(_) => continue,
                Command::Submit(_) if layout.bars.contains_key(&logged.op) => !self
                    .moment
                    .text_of(layout.bars[&logged.op].whole)
                    .trim()
                    .is_empty(),
                Command::Submit(operation) => {
                    let chart = self.snapshot.with_focus(operation.key).chart();
                    let mut marks = chart.marks.iter().filter(|mark| mark.op == logged.op);
                    marks.any(|mark| {
                        let x = layout.x_at(mark.position);
                        // If another label is in the way, a failure keeps its word and loses its arrow.
                        let has_word_beside = matches!(mark.kind, MarkKind::Failed(..))
                            && [x - 2, x + 2].iter().any(|x| {
                                *x < layout.area.right()
                                    && self.column(*x, &above).contains(char::is_uppercase)
                            });
                        self.column(x, &above).contains(TIPS) || has_word_beside
                    })
                }
                Command::Partition { shape, .. } => {
                    shape.is_wall() && self.moment.text_of(layout.area).contains(['━', '×'])
                }
                _ => false,
            };
            let has_pin = self.moment.buffer[(x, self.axis_row())].symbol() == "▲";
            require(is_marked_above || has_pin, || {
                format!("no mark for {:?}", logged.command)
            })?;
        }
        Ok(())
    }

    /// Each wire that has arrived ends beside its receiver, in the colour of what it carried.
    fn each_wire_has_a_tip(&self) -> Verdict {
        let chart = self.snapshot.chart();
        let layout = self.layout;
        let lanes = &layout.rows.lanes;
        let is_crowded = layout.rows.gap == 0
            || chart.wires.len() + chart.in_flight.len() > usize::from(layout.area.width / 2);
        if is_crowded {
            return Ok(());
        }
        let rows_of = |node| {
            lanes
                .iter()
                .find(|lane| lane.nodes == [node])
                .map(|lane| &lane.rows)
        };
        for wire in chart
            .wires
            .iter()
            .filter(|wire| chart.is_commanded(wire.version.id))
        {
            let (Some(end), Some(from), Some(to)) =
                (wire.end, rows_of(wire.from), rows_of(wire.to))
            else {
                continue;
            };
            let x = layout.x_at(end.position);
            let is_at_wall = self
                .true_walls()
                .iter()
                .any(|wall| (wall.first..=wall.last).contains(&x));
            // Under traffic, the chart may know more than the held picture shows.
            let is_in_view = (layout.axis.start()..=self.snapshot.view.position.time)
                .contains(&end.position.time);
            if !is_in_view || is_at_wall || from == to {
                continue;
            }
            let tip = &self.moment.buffer[(
                x,
                if from.start < to.start {
                    to.start - 1
                } else {
                    to.end
                },
            )];
            require(tip.symbol().contains(TIPS), || {
                format!("no tip for {wire:?}")
            })?;
            let mut in_column = chart
                .wires
                .iter()
                .filter(|other| other.end.is_some_and(|end| layout.x_at(end.position) == x));
            let has_colour = in_column.any(|other| {
                self.moment
                    .styles()
                    .ink(&other.version.value.to_string())
                    .fg
                    == Some(tip.fg)
            });
            require(
                has_colour
                    || self.moment.is_filtered
                    || tip.symbol() == "×"
                    || self.snapshot.view.keys.len() > 1,
                || format!("another colour for {wire:?}"),
            )?;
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

    fn walls_and_copies_agree_with_the_network(&self) -> Verdict {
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
    fn check_wall_cell(&self, x: u16, y: u16) -> Verdict {
        let symbol = self.moment.buffer[(x, y)].symbol();
        require(
            !"│─╭╮╰╯├┤┬┴►○╌".contains(symbol),
            || format!("a line crosses the wall at {x}"),
        )?;
        require(
            self.moment.text_of(Rect::new(x - 1, y, 3, 1)) != "   ",
            || format!("a hole in the wall at {x}"),
        )?;
        // A primary sends nothing over a broken connection, and the cross marks that.
        if symbol == "×" && self.snapshot.view.settings.protocol.has_no_leader() {
            let is_trouble = |kind: &EventKind| {
                matches!(
                    kind,
                    EventKind::Dropped { .. } | EventKind::NodeFault { .. }
                )
            };
            let mut anomalies = self.snapshot.run.known_anomalies().positions();
            require(
                self.has_fact(x, is_trouble) || anomalies.any(|at| self.layout.x_at(at) == x),
                || format!("no drop at {x}"),
            )?;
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
    ) -> Verdict {
        if self.column(x, rows).contains('►') && !self.snapshot.has_cache() {
            let keys = self.snapshot.run.simulation().key_ids();
            let mut flights =
                keys.flat_map(|key| self.snapshot.with_focus(key).chart().in_flight.clone());
            require(
                flights.any(|wire| !wall.shape.blocks(wire.from, node)),
                || "a copy is beyond the wall".to_owned(),
            )?;
        }
        Ok(())
    }
}

/// Each copy that the cards have shown has a wire with its write.
fn each_copy_has_a_wire(moment: &Moment) -> Verdict {
    let snapshot = &moment.newest;
    let chart = snapshot.chart();
    for copy in drawn_copies(moment) {
        let Some(record) = copy
            .carries
            .and_then(|write| snapshot.run.ledger().find(write))
        else {
            continue;
        };
        if record.version.key != snapshot.focus.key || snapshot.run.logged_op(record.op).is_none() {
            continue;
        }
        // A log may be sent twice, and an exchange may bring a newer write than it set out with.
        // The wire of a counter or a set has the colour of the merged value.
        let is_plain = copy.kind == MessageKind::Write
            && snapshot.view.settings.protocol.has_no_leader()
            && !snapshot.view.settings.is_crdt(snapshot.focus.key);
        let has_wire = chart.wires.iter().chain(&chart.in_flight).any(|wire| {
            wire.to == copy.to
                && if is_plain {
                    wire.from == copy.from && wire.version.id == record.version.id
                } else {
                    wire.version.id >= record.version.id
                }
        });
        // An exchange may be drawn for the sake of another key.
        let may_be_left_out = chart.is_thinned
            || snapshot.run.simulation().has_had_workload()
            || snapshot.view.keys.len() > 1;
        require(has_wire || (may_be_left_out && !is_plain), || {
            format!("no wire for {copy:?}")
        })?;
    }
    Ok(())
}

/// Returns the copies that have had a chip since the run last went back.
fn drawn_copies(moment: &Moment) -> Vec<&MessageView> {
    use MessageKind::{Hint, PartialResync, Repair, Stream, Sync, SyncReply, Write};
    let mut copies = Vec::new();
    for earlier in moment.history().take_while(|it| it.continues_the_run()) {
        let chips = &earlier.frame.network.chips;
        copies.extend(earlier.snapshot.view.messages.iter().filter(|message| {
            matches!(
                message.kind,
                Write | Hint | Repair | Stream | PartialResync | Sync | SyncReply
            ) && chips.iter().any(|(id, _)| *id == message.id)
        }));
    }
    copies
}
