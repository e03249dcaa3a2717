//! Repeats a run, and notes the events that matter. Each frame records only the steps since the
//! previous one.
//!
//! The events of one step have a fixed order: faults, arrivals with what they change, other changes,
//! answers to clients, and sendings. Whether a message is drawn may become known only when it
//! arrives, so its sending reserves a number at once, and may be inserted or removed later.
//!
//! ```text
//! states     notes changes of values and roles
//! network    notes partitions, cut links and the sides of the clients
//! messages   decides which messages between replicas are drawn
//! clients    notes requests, answers and verdicts
//! caches     notes the messages of caches
//! reasons    notes the causes that are no messages: orders, settings, clocks and contexts
//! ```

mod caches;
mod clients;
mod messages;
mod network;
mod reasons;
mod states;

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::Timeline;
use laggard_sim::{
    ClientId, ClusterView, EventKind, Fact, KeyId, LazyValue, NodeId, OperationId, RunPosition,
    SimTime, Simulation, WriteId, data::Version,
};

pub use self::messages::{Chatter, ChatterCounts};
use self::{caches::CacheFlights, clients::Requests, messages::Flights};
use super::{
    RunDiagram, Selection,
    model::{Actor, Banner, Diagram, Fate, Label, Operation, Row, Sign, State},
    rows,
    trace::{Event, EventRole, Message, Trace},
};
use crate::replayer::{Detail, Replayer};

/// With more events than this, the oldest quarter is forgotten.
const MAX_EVENTS: usize = 2_048;
/// The number of recent versions that can be looked up for a label.
const MAX_VERSIONS: usize = 1_024;

/// What a step needs to know beyond the simulation.
#[derive(Clone, Copy)]
struct Step<'a> {
    facts: &'a [Fact],
    /// A timeline that has passed this step, for its verdicts.
    judged: &'a Timeline,
    view: &'a ClusterView,
}

#[derive(Debug)]
pub(crate) struct Recorder {
    replayer: Replayer,
    keys: Vec<KeyId>,
    selection: Selection,
    state: Arc<State>,
    /// The changes of the present step that no row has yet.
    changes: Vec<(Actor, Sign)>,
    versions: BTreeMap<WriteId, Arc<Version>>,
    flights: Flights,
    requests: Requests,
    cache_flights: CacheFlights,
    trace: Trace,
    next_id: u64,
    begins: Option<SimTime>,
    /// The row of a partition that the user is still building with keys.
    open_partition: Option<u64>,
    /// For each client, the replica that it has asked last, and the one beside which it was then.
    last_asked: BTreeMap<ClientId, (OperationId, NodeId, Option<NodeId>)>,
    /// The number of requests on keys that are not shown.
    other_requests: u64,
    /// The number of the script's steps whose acts have begun.
    passed_steps: usize,
    /// The diagram of `trace`, until that changes.
    diagram: Option<Arc<Diagram>>,
}

impl Recorder {
    pub(crate) fn new(timeline: &Timeline, keys: Vec<KeyId>, selection: Selection) -> Self {
        let replayer = Replayer::new(&timeline.restarted(), timeline);
        let beginning = replayer.position();
        let mut recorder = Self {
            replayer,
            keys,
            selection,
            state: Arc::default(),
            changes: Vec::new(),
            versions: BTreeMap::new(),
            flights: Flights::default(),
            requests: Requests::default(),
            cache_flights: CacheFlights::default(),
            trace: Trace::default(),
            next_id: 0,
            begins: (beginning.step > 0).then_some(beginning.time),
            open_partition: None,
            last_asked: BTreeMap::new(),
            other_requests: 0,
            passed_steps: 0,
            diagram: None,
        };
        recorder.adopt_state();
        recorder.trace.start = Arc::clone(&recorder.state);
        recorder.record_wrong_clocks();
        recorder
    }

    /// Returns true if all that is recorded belongs to the wanted diagram.
    pub(crate) fn can_continue(
        &self,
        timeline: &Timeline,
        end: RunPosition,
        keys: &[KeyId],
        selection: Selection,
    ) -> bool {
        let here = self.position();
        self.replayer.is_on(timeline)
            && here.step <= end.step
            && here.time <= end.time
            && self.keys == keys
            && self.selection == selection
    }

    /// Records the steps up to `end`. If the recorder is far behind, it skips steps as `detail` allows.
    /// Without a `detail`, it never skips. `view` is computed only if there is a step to record.
    pub(crate) fn catch_up(
        &mut self,
        timeline: &Timeline,
        view: &LazyValue<ClusterView>,
        end: RunPosition,
        detail: Option<Detail>,
    ) {
        if !self.is_before(end, timeline) {
            return;
        }
        if let Some(detail) = detail
            && let Some(later) = self.replayer.skipped(timeline, end, detail)
        {
            self.skip_to(later);
        }
        let future = (timeline.position().step < end.step).then(|| {
            let mut future = timeline.copy(None);
            future.seek(end);
            future
        });
        let mut facts = Vec::new();
        while self.is_before(end, timeline) && self.replayer.step(timeline, &mut facts).is_ok() {
            self.record(Step {
                facts: &facts,
                judged: future.as_ref().unwrap_or(timeline),
                view,
            });
            if self.trace.events.len() > MAX_EVENTS {
                self.forget_oldest();
            }
        }
    }

    pub(crate) fn diagram(&mut self) -> RunDiagram {
        self.diagram
            .take_if(|known| !Arc::ptr_eq(&known.end, &self.state));
        let diagram = self.diagram.get_or_insert_with(|| {
            Arc::new(rows::arrange(
                &self.trace,
                &self.state,
                &self.keys,
                self.selection,
                &self.replayer.simulation,
            ))
        });
        RunDiagram {
            diagram: Arc::clone(diagram),
            chatter: self.flights.chatter,
            begins: self.begins,
            other_requests: self.other_requests,
        }
    }

    /// Notes that the trace has changed.
    fn outdate(&mut self) {
        self.diagram = None;
    }

    fn is_before(&self, end: RunPosition, timeline: &Timeline) -> bool {
        self.position().step < end.step
            && self
                .replayer
                .next_at(timeline)
                .is_some_and(|next| next <= end.time)
    }

    fn skip_to(&mut self, later: Replayer) {
        self.forget_open_messages();
        self.requests = Requests::default();
        self.replayer = later;
        self.adopt_state();
        self.add_banner(Banner::Remark(
            "the events before this moment are left out".to_owned(),
        ));
    }

    fn record(&mut self, step: Step<'_>) {
        for fact in step.facts {
            if let EventKind::Accepted { version, .. } = &fact.kind {
                self.versions.insert(version.id, Arc::clone(version));
                if self.versions.len() > MAX_VERSIONS {
                    self.versions.pop_first();
                }
            }
        }
        self.record_command(step);
        self.find_changes(step);
        self.record_faults(step);
        let new_cache_messages = self.record_cache_arrivals(step);
        self.record_requests(step, &new_cache_messages);
        self.record_arrivals(step);
        self.record_reasons_of_writes(step);
        self.record_other_changes(step);
        self.record_cache_answers(step);
        self.record_answers(step);
        self.record_cache_sendings(new_cache_messages, step);
        self.record_sendings(step);
        self.record_losses_of_writes(step);
    }

    fn forget_oldest(&mut self) {
        // Each operation has at least two events.
        while self.trace.operations.len() > MAX_EVENTS / 2 {
            self.trace.operations.pop_first();
        }
        while self.trace.events.len() > MAX_EVENTS * 3 / 4
            && let Some((id, event)) = self.trace.events.pop_first()
        {
            self.begins = Some(event.row.position.time);
            self.trace.start = event.row.state;
            let Some(message) = self.trace.messages.remove(&id) else {
                continue;
            };
            if let (Actor::Replica(_), Actor::Replica(_)) = (message.from, message.to) {
                self.flights.forget(id, message.fate, Chatter::Earlier);
            }
            if let Some(end) = message.end.and_then(|end| self.trace.events.get_mut(&end)) {
                end.kind = EventRole::Mark;
                end.row
                    .signs
                    .push((message.to, Sign::note("gets an earlier message")));
            }
        }
    }

    /// Stops drawing the messages in flight, whose ends will not be seen.
    fn forget_open_messages(&mut self) {
        let open: BTreeMap<_, _>;
        (open, self.trace.messages) = std::mem::take(&mut self.trace.messages)
            .into_iter()
            .partition(|(_, message)| message.fate.is_open());
        for (id, message) in open {
            self.trace.events.remove(&id);
            if let (Actor::Replica(_), Actor::Replica(_)) = (message.from, message.to) {
                self.flights.forget(id, message.fate, Chatter::Earlier);
            }
        }
        self.flights.clear();
        self.cache_flights = CacheFlights::default();
    }

    fn simulation(&self) -> &Simulation {
        &self.replayer.simulation
    }

    fn position(&self) -> RunPosition {
        self.replayer.position()
    }

    fn shows(&self, key: KeyId) -> bool {
        self.keys.contains(&key)
    }

    /// Returns an empty row for this moment, which is not drawn yet.
    fn new_row(&mut self) -> Row {
        self.next_id += 1;
        Row {
            id: self.next_id,
            position: self.position(),
            state: Arc::clone(&self.state),
            signs: Vec::new(),
            banner: None,
            request: None,
            outcome_of: None,
        }
    }

    fn add_event(&mut self, kind: EventRole, row: Row) -> &mut Row {
        self.outdate();
        let event = self
            .trace
            .events
            .entry(row.id)
            .or_insert(Event { kind, row });
        &mut event.row
    }

    /// Adds a row without an arrow.
    fn add_mark(&mut self, signs: Vec<(Actor, Sign)>) -> &mut Row {
        let row = Row {
            signs,
            ..self.new_row()
        };
        self.add_event(EventRole::Mark, row)
    }

    fn add_banner(&mut self, banner: Banner) {
        self.add_mark(Vec::new()).banner = Some(banner);
    }

    /// Draws a message that left in `sending`. Returns its id.
    fn add_message(&mut self, sending: Row, from: Actor, to: Actor, label: Label) -> u64 {
        let id = self.add_event(EventRole::Send, sending).id;
        let message = Message {
            from,
            to,
            label,
            fate: Fate::InFlight,
            end: None,
        };
        self.trace.messages.insert(id, message);
        id
    }

    fn remove_message(&mut self, id: u64) {
        self.outdate();
        self.trace.events.remove(&id);
        self.trace.messages.remove(&id);
    }

    /// Corrects a message by what only its arrival has shown.
    fn change_message(&mut self, id: u64, change: impl FnOnce(&mut Message)) {
        if let Some(message) = self.trace.messages.get_mut(&id) {
            change(message);
            self.outdate();
        }
    }

    /// Holds a message, or lets it go on.
    fn set_fate(&mut self, id: u64, fate: Fate) {
        if let Some(message) = self.trace.messages.get_mut(&id)
            && message.fate != fate
        {
            message.fate = fate;
            self.outdate();
        }
    }

    /// Ends a message at this moment. Returns the row, which is a mark if the message is forgotten.
    fn end_message(&mut self, id: u64, fate: Fate) -> &mut Row {
        let row = self.new_row();
        let Some(message) = self.trace.messages.get_mut(&id) else {
            return self.add_event(EventRole::Mark, row);
        };
        message.fate = fate;
        message.end = Some(row.id);
        self.add_event(EventRole::End(id), row)
    }

    /// Adds a message that takes no time, as between a client and its replica.
    fn add_instant(&mut self, from: Actor, to: Actor, label: Label, fate: Fate) -> &mut Row {
        let sending = self.new_row();
        let id = self.add_message(sending, from, to, label);
        self.end_message(id, fate)
    }

    /// Removes the changes of `actor` from those that no row has yet.
    fn take_changes(&mut self, actor: Actor) -> Vec<(Actor, Sign)> {
        self.changes
            .extract_if(.., |(changed, _)| *changed == actor)
            .collect()
    }

    /// Returns the row with this id, if it is still drawn.
    fn row_mut(&mut self, id: u64) -> Option<&mut Row> {
        self.outdate();
        Some(&mut self.trace.events.get_mut(&id)?.row)
    }

    fn operation_mut(&mut self, op: OperationId) -> Option<&mut Operation> {
        self.outdate();
        self.trace.operations.get_mut(&op).map(Arc::make_mut)
    }

    /// Returns true if a client waits for the answer to `op`.
    fn is_awaited(&self, op: OperationId) -> bool {
        self.requests.get(op).is_some()
    }
}
