//! One replica that runs a program. It calls the program, and reports the changes of the shown
//! values as any other protocol reports those of its store.

use std::{
    collections::{BTreeMap, VecDeque},
    sync::Arc,
};

use super::{
    CallEvent, CallResult, FailureCause, ProgramCall, ProgramFailure, ProgramPolicy,
    clock::{ProgramClock, monotonic_seconds},
    failure::most_frequent_line,
    marks::VersionSet,
    message::{MessageContent, ProgramMessage, SentMessages},
    policy::{BYTES_PER_CALL, MAX_OWN_MESSAGES},
    record::{Arrival, CallRecord, RecordedMessage},
    result::{CheckedMessage, CheckedResult, PendingRequest, ResultChecker},
};
use crate::{
    base::{KeyId, NodeId, RandomPurpose, Seed, WriteId},
    data::{KeyState, Version},
    protocol::{EventKind, primary::DiscardReason, replica_protocol::ReplicaContext},
};

/// One in this many ticks and messages is called twice, to notice an irregular program.
const REPETITION_INTERVAL: u64 = 16;
/// The number of writes of which a replica remembers that it has received or shown them.
const MAX_RECEIVED: usize = 512;

/// One replica that runs a program.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ProgramReplica {
    /// `None` until the program has started, and after a crash.
    pub(super) memory: Option<Memory>,
    /// False until the first timer since the start, which only starts the program.
    pub(super) is_ticking: bool,
    pub(super) pending: Vec<PendingRequest>,
    /// The latest text that the program has printed.
    printed: Option<Arc<str>>,
    pub(super) calls: u64,
    sent: BTreeMap<NodeId, SentMessages>,
    /// The number of calls, in which a large one counts as several.
    pub(super) work: u64,
    clock: ProgramClock,
    /// The latest writes that the card has shown, also before a crash.
    pub(super) once_shown: VersionSet,
}

/// What a crash erases.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Memory {
    state: Arc<str>,
    text: Arc<str>,
    status: Option<Arc<str>>,
    /// The writes whose marks are in the state.
    pub(super) kept: VersionSet,
    /// The latest writes that have reached the program, whether it kept them or not.
    received: Arc<[WriteId]>,
}

/// What a person can see of a replica's program.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ProgramView {
    /// The program's data, or `None` while it has none because it has not started or has crashed.
    pub state: Option<Arc<str>>,
    /// The program's own summary of its state, in one short line.
    pub status: Option<Arc<str>>,
    /// What it has printed in the latest call that printed anything. This may be several lines.
    pub printed: Option<Arc<str>>,
}

impl Memory {
    /// Returns true if `write` has reached the program since its start. A write that is too old to
    /// be remembered counts as received.
    pub(super) fn has_received(&self, write: WriteId) -> bool {
        match self.received.binary_search(&write) {
            Ok(_) => true,
            Err(index) => index == 0 && self.received.len() == MAX_RECEIVED,
        }
    }

    fn receive(&mut self, writes: &[Arc<Version>]) {
        if writes.is_empty() {
            return;
        }
        let mut received = self.received.to_vec();
        received.extend(writes.iter().map(|version| version.id));
        received.sort_unstable();
        self.received = received[received.len().saturating_sub(MAX_RECEIVED)..].into();
    }
}

impl ProgramReplica {
    pub(in crate::protocol) fn new(_me: NodeId, _policy: &ProgramPolicy, _seed: Seed) -> Self {
        Self::default()
    }

    pub(crate) fn view(&self) -> ProgramView {
        ProgramView {
            state: self.memory.as_ref().map(|memory| Arc::clone(&memory.text)),
            status: self
                .memory
                .as_ref()
                .and_then(|memory| memory.status.clone()),
            printed: self.printed.clone(),
        }
    }

    /// Calls the program, after starting it if necessary. Its messages to itself never enter the
    /// network, and arrive right after the call.
    pub(super) fn handle(&mut self, event: CallEvent, arrival: Arrival, ctx: &mut ReplicaContext) {
        if self.memory.is_none() && !matches!(event, CallEvent::Start) {
            self.handle(CallEvent::Start, Arrival::default(), ctx);
        }
        let settings = ctx.inputs.settings;
        let Some(policy) = settings.program() else {
            return;
        };
        if ctx.inputs.program_failure.is_some() {
            return;
        }

        let mut own_messages = VecDeque::from(self.perform(event, arrival, policy, ctx));
        let mut count = 0;
        while ctx.inputs.program_failure.is_none()
            && let Some(message) = own_messages.pop_front()
        {
            let event = CallEvent::Message {
                sender: policy.name_of(ctx.me),
                body: &message.body,
            };
            count += 1;
            if count + own_messages.len() > MAX_OWN_MESSAGES {
                let cause = FailureCause::EndlessEcho {
                    limit: MAX_OWN_MESSAGES,
                    at: most_frequent_line([message.line]),
                };
                return fail(handler_name(&event), cause, policy, ctx);
            }
            let arrival = Arrival {
                writes: message.writes.clone(),
                request: None,
                message: Some(RecordedMessage {
                    peer: ctx.me,
                    number: None,
                    body: Arc::clone(&message.body),
                    text: message.text,
                    writes: message.writes,
                }),
            };
            own_messages.extend(self.perform(event, arrival, policy, ctx));
        }
    }

    /// Makes one call, and returns its messages to this replica. A call that fails has no effect.
    fn perform(
        &mut self,
        event: CallEvent,
        arrival: Arrival,
        policy: &ProgramPolicy,
        ctx: &mut ReplicaContext,
    ) -> Vec<CheckedMessage> {
        let handler = handler_name(&event);
        let known = match &self.memory {
            Some(memory) => memory.kept.union(&arrival.writes),
            None => arrival.writes.clone(),
        };
        self.pending.extend(arrival.request.clone());
        let (result, repetition) = self.call(event, policy, ctx);
        let sent_bytes: usize = result.send.iter().map(|message| message.body.len()).sum();
        self.work += 1 + ((result.state.len() + sent_bytes) / BYTES_PER_CALL) as u64;
        let checker = ResultChecker {
            seed: ctx.inputs.seed,
            policy,
            keys: ctx.inputs.keys,
            known: &known,
            pending: &self.pending,
        };
        let printed = checker.text_for_people(&result.printed, "");
        let outcome = checker.check(&result, repetition.as_ref());

        if ctx.inputs.recorded_calls.is_some()
            && let Ok(checked) = &outcome
        {
            let counts = self
                .sent
                .iter()
                .map(|(to, sent)| (*to, sent.count))
                .collect();
            let mut record =
                CallRecord::new(handler, &arrival, known, &result, checked, counts, ctx);
            record.is_start = self.memory.is_none();
            ctx.inputs
                .recorded_calls
                .get_or_insert_default()
                .push(record);
        }
        self.print(printed, ctx);
        match outcome {
            Ok(result) => self.take_over(result, arrival, ctx),
            Err(cause) => {
                fail(handler, cause, policy, ctx);
                Vec::new()
            }
        }
    }

    /// Returns the result, and a second one if the call was made twice.
    fn call(
        &mut self,
        event: CallEvent,
        policy: &ProgramPolicy,
        ctx: &ReplicaContext,
    ) -> (CallResult, Option<CallResult>) {
        self.clock.advance(ctx.inputs.clock);
        if matches!(event, CallEvent::Write { .. }) {
            self.clock.count_write();
        }
        self.calls += 1;
        // Starts and writes are rare, and are where a program takes the time or makes an id.
        let is_repeated = self.calls.is_multiple_of(REPETITION_INTERVAL)
            || matches!(event, CallEvent::Start | CallEvent::Write { .. });
        let seed = ctx.draws(RandomPurpose::ProgramCall, self.calls).bits() >> u32::BITS;
        let call = ProgramCall {
            event,
            state: self.memory.as_ref().map_or("", |memory| &memory.state),
            name: policy.name_of(ctx.me),
            peers: policy.peers_of(ctx.me),
            keys: ctx.inputs.keys,
            now: self.clock.seconds(),
            monotonic: monotonic_seconds(ctx),
            seed: u32::try_from(seed).unwrap_or_default(),
        };
        if !is_repeated {
            return (policy.program.call(&call), None);
        }
        let [result, repetition] = policy.program.call_twice(&call);
        (result, Some(repetition))
    }

    fn print(&mut self, text: Arc<str>, ctx: &mut ReplicaContext) {
        if !text.is_empty() {
            self.printed = Some(Arc::clone(&text));
            ctx.report(EventKind::ProgramPrinted { node: ctx.me, text });
        }
    }

    /// Carries out a result, and returns its messages to this replica.
    fn take_over(
        &mut self,
        result: CheckedResult,
        arrival: Arrival,
        ctx: &mut ReplicaContext,
    ) -> Vec<CheckedMessage> {
        for version in result.shown.iter().flatten() {
            if !self.once_shown.contains(version.id) {
                let latest = self.once_shown.all().iter().rev().take(MAX_RECEIVED - 1);
                self.once_shown = VersionSet::of(latest.chain([version]));
            }
        }
        for (op, _) in &result.answers {
            self.pending.retain(|request| request.op != *op);
        }
        if let Some(request) = arrival.request
            && let Some(version) = request.version
        {
            ctx.report_accepted(request.op, version);
        }
        let memory = self.memory.get_or_insert_default();
        let mut new_writes = arrival.writes.all().to_vec();
        new_writes.retain(|version| !memory.has_received(version.id));
        memory.receive(&new_writes);
        memory.state = result.state;
        memory.text = result.text;
        memory.kept = result.kept;
        if memory.status != result.status {
            memory.status.clone_from(&result.status);
            ctx.report(EventKind::ProgramStatusChanged {
                node: ctx.me,
                status: result.status,
            });
        }

        for (index, version) in result.shown.into_iter().enumerate() {
            show(KeyId::at(index), version, DiscardReason::NoLongerShown, ctx);
        }
        for version in &new_writes {
            // A write that is passed on to a leader, or to the replica itself, is not decided yet.
            let is_open = self
                .pending
                .iter()
                .any(|request| request.version.as_ref() == Some(version));
            let is_passed_on = result.messages.iter().any(|message| {
                message.writes.contains(version.id) && (is_open || message.to == ctx.me)
            });
            if !memory.kept.contains(version.id) && !is_passed_on {
                report_rejection(version, ctx);
            }
        }
        let mut own_messages = Vec::new();
        for message in result.messages {
            if message.to == ctx.me {
                own_messages.push(message);
            } else {
                self.send(message, ctx);
            }
        }
        for (op, answer) in result.answers {
            ctx.reply(op, answer);
        }
        own_messages
    }

    fn send(&mut self, message: CheckedMessage, ctx: &mut ReplicaContext) {
        let sent = self.sent.entry(message.to).or_default();
        let number = sent.count;
        let content = MessageContent {
            is_repetition: sent.record(&message.body),
            text: message.text,
        };
        let body = ProgramMessage {
            body: message.body,
            content: Arc::new(content),
            writes: message.writes,
            line: message.line,
            number,
        };
        ctx.send(message.to, Box::new(body));
    }
}

fn fail(
    handler: &'static str,
    cause: FailureCause,
    policy: &ProgramPolicy,
    ctx: &mut ReplicaContext,
) {
    let failure = Arc::new(ProgramFailure {
        node: ctx.me,
        program: policy.program.name().into(),
        handler: Some(cause.method(handler)),
        cause,
    });
    *ctx.inputs.program_failure = Some(Arc::clone(&failure));
    ctx.report(EventKind::ProgramFailed(failure));
}

impl CallRecord {
    /// `counts` has the number of messages that each peer was sent before the call.
    fn new(
        handler: &'static str,
        arrival: &Arrival,
        known: VersionSet,
        result: &CallResult,
        checked: &CheckedResult,
        mut counts: BTreeMap<NodeId, u64>,
        ctx: &ReplicaContext,
    ) -> Self {
        let mut sent = Vec::new();
        for message in &checked.messages {
            let count = counts.entry(message.to).or_default();
            sent.push(RecordedMessage {
                peer: message.to,
                number: (message.to != ctx.me).then_some(*count),
                body: Arc::clone(&message.body),
                text: Arc::clone(&message.text),
                writes: message.writes.clone(),
            });
            *count += 1;
        }
        let text = if result.text.is_empty() {
            &result.state
        } else {
            &result.text
        };
        let shown = checked.shown.iter();
        Self {
            node: ctx.me,
            handler,
            is_start: false,
            request: arrival.request.as_ref().map(|request| request.op),
            message: arrival.message.clone(),
            text: text.clone(),
            sent,
            answered: checked.answers.iter().map(|(op, _)| *op).collect(),
            shown: shown.map(|version| Some(version.as_ref()?.id)).collect(),
            kept: checked.kept.clone(),
            known,
            seed: ctx.inputs.seed,
        }
    }
}

/// Makes the store hold `version` for `key`, and reports the change. `why` is the reason if the key
/// loses its value.
pub(super) fn show(
    key: KeyId,
    version: Option<Arc<Version>>,
    why: DiscardReason,
    ctx: &mut ReplicaContext,
) {
    let node = ctx.me;
    let old = ctx.store.held(key).versions().first().cloned();
    match (old, version) {
        (None, None) => {}
        (Some(old), Some(new)) if old.id == new.id => {}
        (Some(old), None) => {
            ctx.store.set(key, KeyState::Empty);
            ctx.report(EventKind::Discarded {
                node,
                key,
                write: old.id,
                why,
                content: ctx.store.held(key).digest(),
                instead: None,
            });
        }
        (old, Some(new)) => {
            let write = new.id;
            let over = old.map(|old| (old.id, new.relation(&old)));
            ctx.store.set(key, KeyState::One(new));
            ctx.report(EventKind::Stored {
                node,
                key,
                write,
                content: ctx.store.held(key).digest(),
                over,
            });
        }
    }
}

/// Reports that the program has received `version` and has kept another value instead.
fn report_rejection(version: &Version, ctx: &mut ReplicaContext) {
    let Some(winner) = ctx.store.held(version.key).versions().first() else {
        return;
    };
    ctx.report(EventKind::Rejected {
        node: ctx.me,
        key: version.key,
        write: version.id,
        winner: winner.id,
        relation: version.relation(winner),
    });
}

fn handler_name(event: &CallEvent) -> &'static str {
    match event {
        CallEvent::Start => "__init__",
        CallEvent::Read { .. } => "on_read",
        CallEvent::Write { .. } => "on_write",
        CallEvent::Message { .. } => "on_message",
        CallEvent::Tick => "on_tick",
    }
}
