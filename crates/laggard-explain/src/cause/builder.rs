//! A cause while its events are being selected. It accepts facts, and no sentences about the run.

use std::ops::RangeBounds;

use laggard_run::check::CacheRace;
use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{
    CacheId, EventKind, Fact, KeyId, NodeId, OperationId, OperationOutcome, RunPosition,
    Simulation, WriteId,
    action::{CausalContext, Command, KeyOperation},
    cache::{CacheCommand, CacheEventKind},
    data::{CausalOrder, Version},
    protocol::{CoordinatorAction, primary::ReplicationEvent, sql::SqlEvent},
};

use super::{
    attempt::UnconfirmedWrite,
    experiment::{DecisiveStep, Reruns, position_after},
    kind::{CauseKind, Parting},
    line::{CauseLine, Event, LineBasis, Role},
    observation::{Observation, has_write},
    past::{last_step_facts, notable_facts, run_at},
    repeats::fold_repeated_drops,
    standing_faults::duration_of,
    words::{Question, RunWords, Write},
};
use crate::{
    narrate::{node_of, operation_of},
    promotion::is_promotion,
};

/// Context is left out beyond this number of lines, and details already at one line fewer.
/// The faults and what follows the problem are shown in addition.
const MAX_LINES: usize = 5;

/// The cache that had an old value, and the checker's name for the reason.
#[derive(Debug, Clone, Copy)]
pub(super) struct OldEntry {
    pub(super) cache: CacheId,
    pub(super) race: Option<CacheRace>,
}

pub(super) struct CauseBuilder<'a> {
    pub(super) words: RunWords<'a>,
    pub(super) question: Question,
    pub(super) kinds: Vec<CauseKind>,
    pub(super) rule: Option<&'static str>,
    pub(super) old_entry: Option<OldEntry>,
    pub(super) parting: Option<Parting>,
    /// The write that is lost or missing.
    pub(super) write: Option<Write<'a>>,
    /// The replica that the question is about.
    pub(super) replica: Option<NodeId>,
    /// The answer in which a stale reader had already found a write that depends on the missed one.
    pub(super) sighting: Option<Fact>,
    /// Of two concurrent edits, the one that a replica has kept hidden behind the other.
    pub(super) hidden_edit: Option<WriteId>,
    /// The attempt of the failed write that a replica accepted.
    pub(super) unconfirmed: Option<UnconfirmedWrite>,
    /// The event in which a read returned that attempt, or else another replica stored it.
    pub(super) effect: Option<Fact>,
    /// The facts to select from, the oldest first.
    facts: Vec<Fact>,
    events: Vec<Event>,
}

impl<'a> CauseBuilder<'a> {
    pub(super) fn new(timeline: &'a Timeline, key: KeyId) -> Self {
        Self {
            words: RunWords::new(timeline, key),
            question: Question::default(),
            kinds: Vec::new(),
            rule: None,
            old_entry: None,
            parting: None,
            write: None,
            replica: None,
            sighting: None,
            hidden_edit: None,
            unconfirmed: None,
            effect: None,
            facts: notable_facts(timeline),
            events: Vec::new(),
        }
    }

    /// Returns the first fact of `period` that `is_wanted`.
    pub(super) fn first(
        &self,
        period: impl RangeBounds<RunPosition>,
        is_wanted: impl Fn(&EventKind) -> bool,
    ) -> Option<Fact> {
        let mut facts = self.facts.iter();
        facts
            .find(|fact| is_wanted(&fact.kind) && period.contains(&fact.position))
            .cloned()
    }

    /// Returns the last fact of `period` that `is_wanted`.
    pub(super) fn last(
        &self,
        period: impl RangeBounds<RunPosition>,
        is_wanted: impl Fn(&EventKind) -> bool,
    ) -> Option<Fact> {
        let mut facts = self.facts.iter();
        facts
            .rfind(|fact| is_wanted(&fact.kind) && period.contains(&fact.position))
            .cloned()
    }

    /// Returns the last fact of one step that `is_wanted`, even if the run has forgotten that step.
    pub(super) fn in_step(
        &self,
        at: RunPosition,
        is_wanted: impl Fn(&EventKind) -> bool,
    ) -> Option<Fact> {
        if self
            .facts
            .first()
            .is_some_and(|oldest| oldest.position < at)
        {
            return self.last(at..=at, is_wanted);
        }
        let then = run_at(self.words.timeline, at)?;
        last_step_facts(&then)
            .find(|fact| is_wanted(&fact.kind))
            .cloned()
    }

    /// Returns the fact in which a replica accepted `write`.
    pub(super) fn acceptance(&self, write: &Write<'_>) -> Option<Fact> {
        self.in_step(write.accepted, |event| match event {
            EventKind::Accepted { version, .. } => version.id == write.version.id,
            _ => false,
        })
    }

    /// Returns the fact in which the operation `wanted` ended.
    pub(super) fn answer(&self, wanted: OperationId) -> Option<Fact> {
        let returned = self.words.timeline.history().operation(wanted)?.returned?;
        self.in_step(
            returned.position,
            |event| matches!(event, EventKind::Answered { op, .. } if *op == wanted),
        )
    }

    /// Selects `fact`, if there is one, and returns its position.
    pub(super) fn show(&mut self, role: Role, fact: Option<Fact>) -> Option<RunPosition> {
        self.show_with(role, fact, [])
    }

    /// Works like [`Self::show`], and adds what held at the moment of the fact. A fact that is
    /// selected twice keeps its more important role and its first observations.
    pub(super) fn show_with(
        &mut self,
        role: Role,
        fact: Option<Fact>,
        observations: impl IntoIterator<Item = Observation>,
    ) -> Option<RunPosition> {
        let fact = fact?;
        let mut observations: Vec<Observation> = observations.into_iter().collect();
        // These two remarks can hold at several events, and a cause makes each only once.
        observations.retain(|new| {
            !matches!(new, Observation::Primaries(_) | Observation::Lacks(..))
                || self
                    .events
                    .iter()
                    .all(|event| !event.observations.contains(new))
        });
        let known = self.events.iter().position(|event| event.fact == fact);
        let index = known.unwrap_or_else(|| {
            self.events.push(Event::new(role, fact));
            self.events.len() - 1
        });
        let event = &mut self.events[index];
        event.role = event.role.min(role);
        if event.observations.is_empty() {
            event.observations = observations;
        }
        Some(event.fact.position)
    }

    /// Selects `fact` as context, and adds `remark` to those that it has.
    pub(super) fn add_remark(&mut self, fact: Option<&Fact>, remark: Observation) {
        self.show(Role::Context, fact.cloned());
        let mut events = self.events.iter_mut();
        if let Some(event) = events.find(|event| Some(&event.fact) == fact) {
            event.observations.push(remark);
        }
    }

    /// Looks at the cluster right after the step of `position`.
    pub(super) fn observe<T>(
        &self,
        position: RunPosition,
        look: impl FnOnce(&Simulation) -> Option<T>,
    ) -> Option<T> {
        look(run_at(self.words.timeline, position)?.simulation())
    }

    /// Returns an observation if `node` lacked `write` throughout the step of `position`.
    pub(super) fn observe_lack(
        &self,
        position: RunPosition,
        node: NodeId,
        write: &Version,
    ) -> Option<Observation> {
        let before = RunPosition {
            step: position.step.checked_sub(1)?,
            ..position
        };
        for moment in [before, position] {
            if self.observe(moment, |then| Some(has_write(then, node, write)))? {
                return None;
            }
        }
        Some(Observation::Lacks(node, write.id))
    }

    /// Notes which fixes are worth trying.
    pub(super) fn suggest(&mut self, kind: CauseKind) {
        if !self.kinds.contains(&kind) {
            self.kinds.push(kind);
        }
    }

    /// Adds a general rule, unless the cause has one. A user's program follows no known rule.
    pub(super) fn cite(&mut self, rule: &'static str) {
        if !self.words.has_program() {
            self.rule.get_or_insert(rule);
        }
    }

    /// Turns the most important selected events and the results of `reruns` into lines, in the
    /// order of time. No event remains selected.
    pub(super) fn take_lines(&mut self, reruns: Reruns) -> Vec<CauseLine> {
        let mut bases = Vec::new();
        for command in reruns.contributing {
            if self
                .show(Role::Essential, self.report_of(&command))
                .is_none()
            {
                bases.push(LineBasis::Command(Box::new(command)));
            }
        }
        for step in reruns.decisive {
            let event = self.take_report_of(&step);
            bases.push(LineBasis::Step(Box::new(step), event));
        }
        self.merge_acknowledgements();
        self.add_conditions();
        self.name_replaced_write();
        let now = self.words.timeline.position();
        self.events.sort_by_key(|event| event.role);
        for event in self.events.drain(..) {
            let has_room = match event.role {
                Role::Trouble | Role::Essential => true,
                Role::Context => bases.len() < MAX_LINES,
                Role::Detail => bases.len() < MAX_LINES - 1 || event.fact.position > now,
            };
            if has_room {
                bases.push(LineBasis::Event(event));
            }
        }
        self.add_faults(&mut bases);
        self.sorted_lines(bases)
    }

    /// Adds the faults that stood in the way of the operations, and says how long each fault lasted.
    fn add_faults(&self, bases: &mut Vec<LineBasis>) {
        let events = bases.iter().filter_map(LineBasis::event);
        let facts: Vec<&Fact> = events.map(|event| &event.fact).collect();
        for fault in self.faults_around(&facts) {
            if bases
                .iter()
                .filter_map(LineBasis::event)
                .all(|event| event.fact != fault)
            {
                bases.push(LineBasis::Event(Event::new(Role::Essential, fault)));
            }
        }
        for basis in bases {
            if let LineBasis::Event(event) | LineBasis::Step(_, Some(event)) = basis
                && event.observations.is_empty()
                && let Some(duration) = duration_of(self.words.timeline, &event.fact)
            {
                event.observations.push(Observation::Lasted(duration));
            }
        }
    }

    /// Returns the event that reports `step`, and unselects it so that it gets no second line.
    fn take_report_of(&mut self, step: &DecisiveStep) -> Option<Event> {
        let fact = self.report_of(step.command())?;
        let Some(index) = self.events.iter().position(|event| event.fact == fact) else {
            return Some(Event::new(Role::Essential, fact));
        };
        let mut event = self.events.remove(index);
        // The result of the rerun speaks of the loss already.
        event
            .observations
            .retain(|it| !matches!(it, Observation::Lost(_)));
        Some(event)
    }

    /// Returns the lines in the order in which their facts were recorded, without repetitions.
    fn sorted_lines(&self, bases: Vec<LineBasis>) -> Vec<CauseLine> {
        let lines = bases
            .into_iter()
            .map(|basis| CauseLine::new(self.words.timeline, basis));
        let mut lines: Vec<CauseLine> = lines.collect();
        lines.sort_by_cached_key(|line| {
            let rank = line
                .event()
                .and_then(|event| self.facts.iter().position(|fact| *fact == event.fact));
            (line.position(), rank)
        });
        lines.dedup_by_key(|line| line.to_string());
        fold_repeated_drops(lines, &self.facts)
    }

    /// Returns the fact that reports a command. It may come later than the command, but only while
    /// no other command could have caused it.
    fn report_of(&self, logged: &LoggedCommand) -> Option<Fact> {
        let log = self.words.timeline.log();
        let at = position_after(logged);
        let next = log.iter().find(|next| {
            next.position > logged.position && !matches!(next.command, Command::Submit(_))
        });
        let is_unique = log
            .iter()
            .filter(|other| other.command == logged.command)
            .count()
            == 1;
        let until = if is_unique {
            next.map_or(self.words.timeline.position(), |next| next.position)
        } else {
            // A later fact might report another command that is equal to this one.
            at
        };
        self.first(at..=until, |event| reports(event, &logged.command))
            .or_else(|| {
                self.in_step(at, |event| {
                    reports(event, &logged.command)
                        || matches!(
                            event,
                            EventKind::DropOrdered { .. } | EventKind::Ordered { .. }
                        )
                })
            })
    }

    /// Gives each selected write its condition, if it had one.
    fn add_conditions(&mut self) {
        let history = self.words.timeline.history();
        for event in &mut self.events {
            if matches!(event.fact.kind, EventKind::Accepted { .. })
                && let Some(write) =
                    operation_of(&event.fact.kind).and_then(|op| history.operation(op))
                && let KeyOperation::Write {
                    context: CausalContext::Conditional(condition),
                    ..
                } = &*write.act
            {
                event.add_clause(Observation::Condition(*condition));
            }
        }
    }

    /// A replica reports only the newest write that it discards. If the story is about an earlier one,
    /// the event names that too.
    fn name_replaced_write(&mut self) {
        let Some(earlier) = self.write.as_ref().map(|write| write.version) else {
            return;
        };
        let words = self.words;
        for event in &mut self.events {
            if let EventKind::Discarded { key, write, .. } = event.fact.kind
                && key == earlier.key
                && words
                    .write(key, write)
                    .is_some_and(|later| earlier.relation(later.version) == CausalOrder::Before)
            {
                event
                    .observations
                    .insert(0, Observation::Replaced(earlier.id));
            }
        }
    }

    /// Tells of a write and its acknowledgement in one line, wherever that hides nothing.
    fn merge_acknowledgements(&mut self) {
        let mut merged = Vec::new();
        for index in 0..self.events.len() {
            let Some((answer, remark)) = self.plain_acknowledgement(&self.events[index].fact)
            else {
                continue;
            };
            self.events[index].add_clause(remark);
            merged.push(answer);
        }
        self.events.retain(|event| !merged.contains(&event.fact));
    }

    /// Returns the acknowledgement of the write that was `accepted`, as a fact and as a remark. A
    /// selected one keeps its line if it is remarkable, or if an essential event comes before it.
    fn plain_acknowledgement(&self, accepted: &Fact) -> Option<(Fact, Observation)> {
        let EventKind::Accepted { op, version, .. } = &accepted.kind else {
            return None;
        };
        let operation = self.words.timeline.history().operation(*op)?;
        if operation.attempts.is_some()
            || operation.answer != Some(OperationOutcome::Written(version.id))
        {
            return None;
        }
        let answer = self.answer(*op)?;
        let selected = self.events.iter().find(|event| event.fact == answer);
        if selected
            .is_some_and(|event| event.role == Role::Trouble || !event.observations.is_empty())
        {
            return None;
        }
        if answer.position == accepted.position {
            return Some((answer, Observation::AcknowledgedAtOnce));
        }
        let is_interrupted = self.events.iter().any(|Event { fact, role, .. }| {
            *role <= Role::Essential
                && accepted.position < fact.position
                && fact.position < answer.position
                && !is_stand_in(&fact.kind)
        });
        // A client of a cache gets its OK only after the invalidation, which has a line of its own.
        if selected.is_some() && is_interrupted
            || self.words.simulation().settings().cache.is_some()
        {
            return None;
        }
        let wait = answer.position.time.since(accepted.position.time);
        let mut replies = self.words.quorum_of(operation).to_vec();
        // If more have replied than the write needed, the record does not say which of them counted.
        if selected.is_none() || replies.len() != usize::from(operation.required) {
            replies.clear();
        }
        if selected.is_some()
            && let Some(primary) = node_of(&accepted.kind)
        {
            let confirming = self.observe(answer.position, |then| {
                then.settings().sql()?;
                Some(then.acknowledgements(primary, version.id))
            });
            replies.extend(confirming.into_iter().flatten());
        }
        Some((answer, Observation::Acknowledged(wait, replies)))
    }
}

fn is_stand_in(event: &EventKind) -> bool {
    matches!(
        event,
        EventKind::CoordinatorActed {
            action: CoordinatorAction::StoodIn { .. },
            ..
        }
    )
}

/// Returns true if `event` is what `command` asks for.
fn reports(event: &EventKind, command: &Command) -> bool {
    match (command, event) {
        (Command::Fault(ordered, target), EventKind::NodeFault { fault, node, .. }) => {
            (ordered, target) == (fault, node)
        }
        (Command::Promote(node, _), _) => is_promotion(event) && node_of(event) == Some(*node),
        (
            Command::DropNext(ordered, target),
            EventKind::ClientMessageDropped {
                message,
                client,
                partition: None,
                ..
            },
        ) => (ordered, target) == (message, client),
        (Command::Cache(command), EventKind::Cache(event)) => match (command, &event.kind) {
            (
                CacheCommand::Fault(fault),
                CacheEventKind::Faulted { message, .. } | CacheEventKind::Dropped { message, .. },
            ) => fault.message == *message && fault.cache.is_none_or(|cache| cache == event.cache),
            (CacheCommand::Stop(_), CacheEventKind::WentDown)
            | (CacheCommand::FailOver, CacheEventKind::FailedOver) => true,
            (CacheCommand::Evict(key, _), CacheEventKind::Evicted(_)) => event.key == Some(*key),
            _ => false,
        },
        (
            Command::Admin(..),
            EventKind::Replication {
                event: ReplicationEvent::Sql(SqlEvent::Ordered(_)),
                ..
            },
        )
        | (Command::Members(_), EventKind::Membership { .. })
        | (
            _,
            EventKind::PartitionStarted { .. }
            | EventKind::MessageFault { .. }
            | EventKind::ConfigChanged(_),
        ) => true,
        _ => false,
    }
}
