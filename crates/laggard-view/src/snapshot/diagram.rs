//! Chooses what the message diagram of a snapshot covers, and keeps its recorder for the next one.

use std::{collections::BTreeSet, sync::Arc};

use laggard_explain::cause::{Cause, CauseDepth};
use laggard_sim::{EventKind, KeyId, RunPosition, action::Command, data::CausalOrder};

use super::{
    MaskedSnapshot, Snapshot,
    cache::{BriefInput, SnapshotCache},
    highlight::Highlight,
};
use crate::diagram::{
    Actor, CausalPast, ClockedEvent, Diagram, DiagramPart, Recorder, Row, RunDiagram, Selection,
    Sign,
    brief::{Brief, Line, Pins, Room, later_acts},
};
use crate::replayer::Detail;

/// A lifeline has a stripe for at most this many keys.
const MAX_KEYS: usize = 3;
/// The number of recent requests whose keys are shown.
const RECENT_REQUESTS: usize = 8;
/// A figure has at most this many keys. It counts the requests on the others.
const MAX_FIGURE_KEYS: usize = 32;

impl MaskedSnapshot {
    /// Returns the brief form of `diagram`, which must be that of this snapshot, with the row that the
    /// user has `chosen`. `height_of` returns the rows that a line needs in `room`.
    pub fn brief(
        &self,
        diagram: &Arc<Diagram>,
        chosen: Option<usize>,
        room: Room,
        height_of: &dyn Fn(&Line) -> usize,
    ) -> Arc<Brief> {
        let highlights = self.highlights();
        let listed = highlights.items.iter().copied();
        let input = BriefInput {
            diagram: Arc::clone(diagram),
            room,
            pins: Pins {
                past: diagram.rows_until(self.run.position()),
                chosen,
                key: highlights.key.or(Some(self.focus.key)),
                listed: listed.filter_map(Highlight::operation).collect(),
                ..Pins::default()
            },
            problem: (
                self.run.ledger().anomalies().count(),
                self.reported_read,
                self.script.has_question(),
            ),
        };
        if let Some((known, brief)) = &self.lock_answers().brief
            && Arc::ptr_eq(&known.diagram, diagram)
            && (known.room, &known.pins, &known.problem) == (room, &input.pins, &input.problem)
        {
            return Arc::clone(brief);
        }
        let mut pins = input.pins.clone();
        self.pin_cause(&mut pins);
        let brief = Arc::new(Brief::new(diagram, &pins, room.rows, height_of));
        self.lock_answers().brief = Some((input, Arc::clone(&brief)));
        brief
    }

    /// Returns the cause that the brief form keeps, unless it would answer a question.
    pub fn pinned_cause(&self) -> Option<Cause> {
        if self.script.has_question() {
            return None;
        }
        let problem = self.shown_problem()?;
        Cause::find_for_answer(
            &self.run,
            &problem.subject,
            problem.read,
            CauseDepth::Events,
        )
    }

    fn pin_cause(&self, pins: &mut Pins) {
        use EventKind as Kind;
        for line in self.pinned_cause().iter().flat_map(|cause| &cause.lines) {
            let fact = line.event().map(|event| &event.fact.kind);
            if let Some(
                Kind::Asked { op, .. } | Kind::Accepted { op, .. } | Kind::Answered { op, .. },
            ) = fact
            {
                pins.named.push(*op);
            }
            let receiver = fact.and_then(|fact| match *fact {
                Kind::Delivered { to: node, .. }
                | Kind::Dropped { to: node, .. }
                | Kind::HintStored { holder: node, .. }
                | Kind::Stored { node, .. }
                | Kind::HeldBack { node, .. }
                | Kind::Rejected { node, .. }
                | Kind::Discarded { node, .. }
                | Kind::Replication { node, .. } => Some(node),
                _ => None,
            });
            pins.events.push((line.position(), receiver));
        }
    }

    /// Returns what may have caused a row of `diagram`. During a question, the class finds that out.
    pub fn causes_of(&self, diagram: &Diagram, row: usize) -> Option<CausalPast> {
        (!self.script.has_question()).then(|| diagram.causal_past(row))
    }

    /// Returns how `event` relates to the `chosen` one. During a question, the class compares them.
    pub fn order_of(&self, event: &ClockedEvent, chosen: &ClockedEvent) -> Option<CausalOrder> {
        (!self.script.has_question()).then(|| event.relation(chosen))
    }

    /// Returns the diagram of this branch. It includes what follows the playhead, unless that would
    /// give an answer away.
    pub fn diagram(&self, selection: Selection) -> RunDiagram {
        let end = match self.script.stage_failure() {
            Some(_) => self.shown_position(),
            None => self.shown_end(),
        };
        let keys = match selection {
            Selection::Copies => vec![self.focus.key],
            Selection::Relevant | Selection::All => self.keys_of_story(end),
        };
        let mut answers = self.lock_answers();
        let known = answers.diagram.take();
        let known = known.filter(|known| known.can_continue(&self.run, end, &keys, selection));
        let recorder = answers
            .diagram
            .insert(known.unwrap_or_else(|| Box::new(Recorder::new(&self.run, keys, selection))));
        // An idle screen ends at an earlier time than its step, and is never far behind.
        let detail = if self.clock.is_idle {
            None
        } else {
            Some(self.detail())
        };
        self.record_until(end, detail, recorder)
    }

    /// Returns the diagram up to the playhead, with the keys of the latest requests.
    fn diagram_of_all_keys(&self) -> RunDiagram {
        let end = self.run.position();
        let mut keys = vec![self.focus.key];
        for key in self.requested_keys(end) {
            if keys.len() < MAX_FIGURE_KEYS && !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys.sort();
        let mut recorder = Recorder::new(&self.run, keys, Selection::Relevant);
        self.record_until(end, None, &mut recorder)
    }

    fn record_until(
        &self,
        end: RunPosition,
        detail: Option<Detail>,
        recorder: &mut Recorder,
    ) -> RunDiagram {
        recorder.catch_up(&self.run, &self.view, end, detail);
        let mut run = recorder.diagram();
        if let Some(hidden) = self.hidden_actor() {
            Arc::make_mut(&mut run.diagram).hide_values_of(hidden);
        }
        run
    }

    /// Returns the cache or the replica whose value a question hides.
    pub(super) fn hidden_actor(&self) -> Option<Actor> {
        let cache = self.hidden_cache().map(Actor::Cache);
        cache.or_else(|| self.hidden_replica().map(Actor::Replica))
    }

    /// Returns the key of each request before `end`, the latest first.
    fn requested_keys(&self, end: RunPosition) -> impl Iterator<Item = KeyId> {
        let log = self.run.log().iter().rev();
        log.skip_while(move |logged| logged.position.step >= end.step)
            .filter_map(|logged| match &logged.command {
                Command::Submit(request) => Some(request.key),
                _ => None,
            })
    }

    /// Returns the events of the focused key up to the playhead with their logical clocks, or `None`
    /// if the first events are forgotten.
    pub fn clocked_events(&self) -> Option<Vec<ClockedEvent>> {
        let RunDiagram {
            diagram, begins, ..
        } = self.diagram(Selection::Copies);
        let mut events = diagram.clocked_events();
        events.retain(|event| diagram.rows[event.row].position.step <= self.run.position().step);
        begins.is_none().then_some(events)
    }

    /// Returns the focused key, that of the latest anomaly and those of the latest requests before
    /// `end`, sorted by id. A lesson shows one example after the other, so it has only the keys of
    /// its cards.
    fn keys_of_story(&self, end: RunPosition) -> Vec<KeyId> {
        let mut keys = vec![self.focus.key];
        let others = if self.scenario.lesson.is_some() {
            self.shown_keys()
        } else {
            self.requested_keys(end).take(RECENT_REQUESTS).collect()
        };
        // The cause of the latest anomaly may lie before those requests.
        let anomalies = self.run.ledger().anomalies().iter();
        let problem = anomalies.rev().map(|anomaly| anomaly.key).next();
        let problem = if self.scenario.lesson.is_some() {
            None
        } else {
            problem
        };
        for key in problem.into_iter().chain(others) {
            if keys.len() < MAX_KEYS && !keys.contains(&key) {
                keys.push(key);
            }
        }
        keys.sort();
        keys
    }
}

impl Snapshot {
    /// Returns the run as it was before the step of `row`, and caches it.
    #[must_use]
    pub fn before_row(&self, row: &Row) -> Self {
        let position = row.position_before();
        let mut answers = self.lock_answers();
        answers.earlier.take_if(|known| {
            !Arc::ptr_eq(&self.scenario, &known.scenario)
                || self.run.generation() != known.run.generation()
                || known.run.position().step != position.step
        });
        let earlier = answers.earlier.get_or_insert_with(|| {
            let mut timeline = self.run.copy(None);
            timeline.seek(position);
            Box::new(Self::of(
                &timeline,
                self.focus.key,
                &mut SnapshotCache::default(),
            ))
        });
        earlier.with_focus(self.focus.key)
    }

    /// Returns the diagram from the position `from` to the playhead. It has every key that is used or
    /// that changes in this time, unless the caller names the `only_key`.
    pub fn diagram_since(&self, from: RunPosition, only_key: Option<KeyId>) -> DiagramPart {
        let first_row = |diagram: &Diagram| {
            let rows = &diagram.rows;
            rows.partition_point(|row| row.position.by_time() < from.by_time())
        };
        let all = self.diagram_of_all_keys().diagram;
        let (earlier_rows, rows) = all.rows.split_at(first_row(&all));
        let (mut keys, selection) = match only_key {
            _ if self.drawing().has_clocks() => (vec![self.focus.key], Selection::Copies),
            Some(key) => (vec![key], Selection::Relevant),
            None => (keys_in(rows, &all), Selection::Relevant),
        };
        if keys.is_empty() {
            keys.push(self.focus.key);
        }

        let end = self.run.position();
        let before = rows.first().map_or(end, Row::position_before);
        let mut recorder = Recorder::new(&self.run, keys, selection);
        let earlier = self.record_until(before, None, &mut recorder);
        let mut run = self.record_until(end, None, &mut recorder);
        run.chatter = run.chatter.since(earlier.chatter);
        run.other_requests -= earlier.other_requests;
        let mut begins = None;
        if !earlier_rows.is_empty() {
            begins = Some(before.time);
            run.begins = None;
        }
        DiagramPart {
            first_row: first_row(&run.diagram),
            run,
            begins,
        }
    }

    /// Returns the heading of each act but the first, up to the playhead.
    pub fn later_acts(&self) -> Vec<Row> {
        let diagram = self.diagram_of_all_keys().diagram;
        let headings = later_acts(&diagram).into_iter();
        headings.map(|row| diagram.rows[row].clone()).collect()
    }
}

/// Returns the keys that are read or written, or that change, in some `rows` of `diagram`.
fn keys_in(rows: &[Row], diagram: &Diagram) -> Vec<KeyId> {
    let mut keys = BTreeSet::new();
    for row in rows {
        let operations = row.request.iter().chain(&row.outcome_of);
        keys.extend(operations.filter_map(|op| Some(diagram.operations.get(op)?.key)));
        keys.extend(row.signs.iter().filter_map(|(_, sign)| match sign {
            Sign::Value(content) => Some(content.key),
            _ => None,
        }));
    }
    keys.into_iter().collect()
}
