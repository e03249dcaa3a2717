//! Checks a caption against the state of the replicas and the history, and not against the ledger's
//! records.

use laggard_explain::{
    cause::RunWords,
    sentences::{CopyState, name_list, short_duration, short_name},
};
use laggard_run::check::{AnomalyKind, run_history::RunOperation};
use laggard_sim::{
    CacheId, EventKind, Halt, KeyId, LinkCut, NodeId, OperationId, OperationOutcome, SimDuration,
    action::NodeStatus,
    data::KeyState,
    protocol::{MembershipEvent, ReplicaRole},
};
use laggard_support::text::capitalize;
use laggard_testkit::UnlessHalted as _;
use laggard_view::{
    MitigationKind, Snapshot,
    caption::{CaptionKind, LaggingReplica, MissedWrite},
};

use crate::tui::tests::walk::{LawResult, require};

pub(super) fn is_true(snapshot: &Snapshot) -> LawResult {
    let caption = snapshot.caption();
    let judge = Judge {
        snapshot,
        lead: &caption.lead,
        rest: &caption.rest,
    };
    require(judge.is_true(caption.kind), || format!("{caption:?}"))
}

struct Judge<'a> {
    snapshot: &'a Snapshot,
    /// The first sentence of the caption.
    lead: &'a str,
    /// The second sentence of the caption.
    rest: &'a str,
}

impl Judge<'_> {
    fn operation(&self, op: OperationId) -> &RunOperation {
        let operation = self.snapshot.operations.operation(op);
        operation.expect("an operation that the run remembers")
    }

    fn is_acknowledged(&self, op: OperationId) -> bool {
        let answer = self.operation(op).answer.as_ref();
        answer.is_some_and(OperationOutcome::is_ok)
    }

    fn is_stale(&self, read: OperationId) -> bool {
        self.operation(read).staleness.is_some()
    }

    fn holds(&self, node: NodeId, write: OperationId) -> bool {
        let write = self.operation(write);
        let held = self.snapshot.run().simulation().held(node, write.key);
        held.contains(&write.versions()[0])
    }

    fn is_held_without(&self, write: OperationId, other: OperationId) -> bool {
        let mut nodes = self.snapshot.node_ids();
        nodes.any(|node| self.holds(node, write) && !self.holds(node, other))
    }

    /// Lets a copy of the run go on. The replica must lack the write until `left` has passed, and
    /// must then have received it.
    fn arrives_after(&self, left: SimDuration, write: OperationId, node: NodeId) -> bool {
        let mut ahead = self.snapshot.run().copy(None);
        let due = ahead.position().time + left;
        let versions = self.operation(write).versions();
        let version = versions.last().expect("an accepted write");
        while ahead.step_within(due).unless_halted() {
            if ahead.simulation().held(node, version.key).contains(version) {
                return ahead.position().time == due;
            }
        }
        let simulation = ahead.simulation();
        let rule = simulation.settings().conflict_resolution(version.key);
        simulation.held(node, version.key).reflects(version, rule)
            || simulation.hiding(version).any(|other| other == node)
            || simulation
                .held_back(node)
                .any(|waiting| waiting.write == version.id)
    }

    fn is_true_of_copy(&self, write: OperationId, lagging: LaggingReplica) -> bool {
        let snapshot = self.snapshot;
        let LaggingReplica { node, copy } = lagging;
        let view = &snapshot.view;
        let mut messages = view.messages.iter().filter(|message| message.to == node);
        match copy {
            CopyState::CaughtUp(at) => at <= Some(view.position.time),
            CopyState::Overridden => true,
            _ if self.holds(node, write) => false,
            CopyState::InFlight(left) | CopyState::Gossiped(left) => {
                snapshot.view.is_up(node) && self.arrives_after(left, write, node)
            }
            CopyState::Due(left) => {
                snapshot.view.is_up(node)
                    && messages.any(|message| {
                        message.blocked_by.is_none() && message.arrives == view.position.time + left
                    })
            }
            CopyState::BehindPartition | CopyState::BehindCutLink => {
                // Over TCP, a cut of one direction also blocks the other.
                let cuts = snapshot.run().simulation().partitions();
                snapshot.node_ids().any(|sender| cuts.blocks(sender, node))
            }
            CopyState::ReceiverDown => snapshot.view.replica(node).status == NodeStatus::Crashed,
            CopyState::ReceiverFrozen => snapshot.view.replica(node).status == NodeStatus::Frozen,
            CopyState::HeldBack => !snapshot.view.replica(node).held_back.is_empty(),
            _ => true,
        }
    }

    /// The second row speaks of the only cache, or of the one that it names.
    fn is_true_of_cache(&self, key: KeyId) -> bool {
        let snapshot = self.snapshot;
        let run = snapshot.run();
        let simulation = run.simulation();
        let subject_and_predicate = snapshot.drawn_caches().find_map(|cache| {
            // A long sentence shortens the name.
            let short = snapshot
                .short_cache_name(cache, 6)
                .map(|name| format!("Cache {name}"));
            let mut subjects = [capitalize(&snapshot.cache_text(cache))]
                .into_iter()
                .chain(short);
            let predicate = subjects.find_map(|subject| self.rest.strip_prefix(&subject))?;
            Some((cache, predicate.trim_start()))
        });
        let (cache, predicate) = subject_and_predicate.unwrap_or((CacheId(0), self.rest));
        let serves = |is_stale: bool| {
            simulation.cached(cache, key).is_some_and(|held| {
                let staleness = run.ledger().staleness(key, held, simulation);
                // A value is also old if the store has replaced it by a write whose answer was lost.
                let mut replicas = simulation.owners(key);
                let is_replaced =
                    replicas.any(|node| simulation.held(node, key).newest() > held.newest());
                let is_right = if is_stale {
                    staleness.is_some() || is_replaced
                } else {
                    staleness.is_none()
                };
                let words = RunWords::new(run, key);
                let is_named = [words, words.naming_every_key()]
                    .into_iter()
                    .flat_map(at_each_width)
                    .any(|words| self.rest.contains(&words.held_text(key, held)));
                is_named && is_right
            })
        };
        if snapshot.shows_several_caches()
            && [self.lead, self.rest]
                .iter()
                .any(|row| row.to_lowercase().contains("the cache "))
        {
            return false;
        }
        match predicate {
            // Under traffic, the caption says only that the cache has answered the user's fresh read.
            "" if simulation.has_had_workload() => run.history().operations.iter().any(|read| {
                !read.by_workload
                    && read.key == key
                    && read.cached.is_some()
                    && read.staleness.is_none()
            }),
            rest if rest.starts_with("That is not stale") => {
                let operations = run.history().operations.iter();
                let reads = operations.filter(|read| read.key == key && read.found().is_some());
                reads
                    .max_by_key(|read| read.returned)
                    .is_some_and(|read| read.staleness.is_none())
            }
            "has no entry." => simulation.cached(cache, key).is_none(),
            rest if rest.starts_with("is down") => snapshot.view.is_cache_down(cache),
            rest if rest.starts_with("Reads get") => {
                !snapshot.shows_several_caches() && serves(false)
            }
            rest if rest.starts_with("answers") => {
                simulation
                    .cached(cache, key)
                    .is_some_and(KeyState::shows_nothing)
                    && (snapshot.outdated_entry(cache, key).is_some()
                        || snapshot.script.has_question())
            }
            rest if rest.starts_with("serves") => serves(rest.starts_with("serves the old")),
            rest => {
                let mut caches = snapshot.drawn_caches();
                let named = caches.find(|cache| rest.contains(&snapshot.cache_text(*cache)));
                let mut messages = snapshot.view.cache_messages().iter();
                messages.any(|message| named.is_none_or(|cache| cache == message.cache))
            }
        }
    }

    /// Lets a clone of the run go on. The operation must end within its countdown, and exactly at
    /// the end of it if too few replicas are within reach.
    fn is_true_of_wait(&self, operation: &RunOperation) -> bool {
        if operation.answer.is_some() {
            return false;
        }
        if let Some(left) = self.snapshot.time_until_success(operation.op) {
            let mut ahead = self.snapshot.run().copy(None);
            let due = ahead.position().time + left;
            ahead.advance_to(due).unless_halted();
            let later = ahead
                .history()
                .operation(operation.op)
                .expect("a recent operation");
            if later.returned.is_none_or(|end| end.time() != due)
                || !later.answer.as_ref().is_some_and(OperationOutcome::is_ok)
            {
                return false;
            }
        }
        let wait = self.snapshot.wait_of(operation);
        // For a client that retries, the timeout ends only an attempt.
        let policy = &self.snapshot.view.clients[operation.client.index()].policy;
        if !policy.on_timeout.gives_up() {
            return true;
        }
        let Some(left) = wait.time_left else {
            return true;
        };
        let deadline = self.snapshot.view.position.time + left;
        let mut facts = Vec::new();
        self.snapshot
            .run()
            .simulation()
            .clone()
            .advance_to(deadline, &mut facts)
            .unless_halted();
        let is_hopeless = wait.answers.is_some_and(|count| count.too_few.is_some());
        facts.iter().any(|fact| match &fact.kind {
            EventKind::Answered { op, outcome } if *op == operation.op => {
                // A read that has waited in vain for a guarantee or a token gets an error of its own.
                let has_timed_out = matches!(outcome, OperationOutcome::TimedOut { .. })
                    || (!outcome.is_ok() && fact.position.time == deadline);
                has_timed_out == (fact.position.time == deadline) && (has_timed_out || !is_hopeless)
            }
            _ => false,
        })
    }

    fn is_true_of_link(&self, [from, to]: [NodeId; 2]) -> bool {
        let snapshot = self.snapshot;
        let is_cut = match snapshot.view.link_cut(from, to) {
            LinkCut::Whole => [false, false],
            LinkCut::Outgoing => [true, false],
            LinkCut::Incoming => [false, true],
            LinkCut::Both => [true, true],
        };
        let is_stalled =
            snapshot.view.settings.protocol.needs_both_directions() && is_cut.contains(&true);
        let blocked = [snapshot.blocks(from, to), snapshot.blocks(to, from)];
        blocked == is_cut.map(|is_cut| is_cut || is_stalled || snapshot.view.has_wall(from, to))
    }

    fn is_true_of_sides(&self) -> bool {
        let snapshot = self.snapshot;
        let topology = snapshot.run().simulation().topology();
        let mut nodes: Vec<NodeId> = snapshot.node_ids().collect();
        // A server that has left may keep running on its own, and can then be cut off.
        if self.is_true_of_sides_among(&nodes) {
            return true;
        }
        nodes.retain(|node| !topology.has_left(*node));
        self.is_true_of_sides_among(&nodes)
    }

    fn is_true_of_sides_among(&self, nodes: &[NodeId]) -> bool {
        let snapshot = self.snapshot;
        let sides = snapshot.view.divide_by_walls(nodes);
        let cut_off = self
            .lead
            .strip_prefix("A partition cuts ")
            .and_then(|words| words.strip_suffix(" off."));
        let is_alone = |name: &str| {
            sides
                .iter()
                .any(|side| side.len() == 1 && self.names(side) == name)
        };
        sides.len() > 1
            && cut_off.is_none_or(is_alone)
            && sides.iter().enumerate().all(|(index, side)| {
                let mut others = sides[index + 1..].iter().flatten();
                others.all(|other| side.iter().all(|one| snapshot.blocks(*one, *other)))
            })
    }

    fn is_true_of_miss(
        &self,
        read: OperationId,
        missed: OperationId,
        relation: MissedWrite,
    ) -> bool {
        let read = self.operation(read);
        let write = self.operation(missed);
        let was_saved = self.is_acknowledged(missed) && write.returned < Some(read.invoked);
        match relation {
            MissedWrite::Own => was_saved && write.client == read.client,
            MissedWrite::Acknowledged => was_saved,
            MissedWrite::ReadBefore => true,
        }
    }

    fn is_true_of_loss(&self, write: OperationId) -> bool {
        let settings = &self.snapshot.view.settings;
        let rule = settings.conflict_resolution(self.operation(write).key);
        let names_timestamps = self.rest.contains("timestamp") || self.rest.contains("clock");
        self.is_acknowledged(write)
            && self
                .snapshot
                .node_ids()
                .all(|node| !self.holds(node, write))
            && (rule.uses_timestamps() || !names_timestamps)
    }

    fn have_converged(&self, key: KeyId) -> bool {
        let simulation = self.snapshot.run().simulation();
        let states: Vec<_> = simulation
            .owners(key)
            .map(|node| simulation.held(node, key))
            .collect();
        states.iter().all(|state| *state == states[0])
    }

    /// Returns the names of replicas as a caption lists them.
    fn names(&self, nodes: &[NodeId]) -> String {
        let names = nodes
            .iter()
            .map(|node| short_name(self.snapshot.view.replica_name(*node)));
        name_list(&names.collect::<Vec<_>>())
    }

    /// Returns a state of the focused key in the longest form that the first row has.
    fn value_text(&self, held: &KeyState) -> String {
        let key = self.snapshot.focus.key;
        let words = RunWords::new(self.snapshot.run(), key).naming_every_key();
        let mut texts = at_each_width(words).map(|words| words.held_text(key, held));
        texts
            .find(|text| self.lead.contains(text))
            .unwrap_or_else(|| words.held_text(key, held))
    }

    fn is_true_of_start(&self) -> bool {
        if !self.snapshot.focus.convergence.converged() {
            return self.lead == "The replicas hold different values.";
        }
        let simulation = self.snapshot.run().simulation();
        let key = self.snapshot.focus.key;
        simulation.owners(key).any(|node| {
            let value = self.value_text(simulation.held(node, key));
            self.lead.ends_with(&format!(" {value}."))
        })
    }

    /// Checks what the replicas hold, and how long they took. Only the ledger knows the latter.
    /// Returns true if the second sentence names a write that was delivered and is not held.
    fn names_ignored_copy(&self) -> bool {
        self.snapshot.run().fact_log().facts().any(|fact| {
            let EventKind::Delivered {
                to,
                carries: Some(write),
                ..
            } = fact.kind
            else {
                return false;
            };
            let number = self.snapshot.version_number(write).unwrap_or_default();
            let opening = format!(
                "{} ignored the older write, version {number},",
                self.names(&[to])
            );
            self.rest.starts_with(&opening)
                && !self
                    .snapshot
                    .run()
                    .simulation()
                    .held(to, self.snapshot.focus.key)
                    .contains_id(write)
        })
    }

    fn is_true_of_convergence(&self) -> bool {
        let snapshot = self.snapshot;
        let simulation = snapshot.run().simulation();
        let key = snapshot.focus.key;
        let owner = simulation.owners(key).next().expect("an owner");
        let held = simulation.held(owner, key);
        let contents = match held.versions() {
            _ if snapshot.view.settings.is_crdt(key) => self.value_text(held),
            [version]
                if snapshot.view.keys.len() == 1
                    && snapshot.version_number(version.id).is_some() =>
            {
                format!("version {}", version.number)
            }
            [] | [_] => self.value_text(held),
            siblings => format!("the same {} siblings", siblings.len()),
        };
        let ledger = snapshot.run().ledger();
        let converged = ledger.converged_since.expect("a time of convergence");
        let took = converged.since(ledger.disturbed);
        let differed = format!(
            "They differed for {}",
            short_duration(ledger.divergence.last)
        );
        let healed = format!(
            "{differed}, and agreed {} after the heal.",
            short_duration(took)
        );
        self.have_converged(self.snapshot.focus.key)
            && self.lead.ends_with(&format!(" {contents}."))
            && took > SimDuration::ZERO
            && (self.rest == format!("{differed}.")
                || self.rest == healed
                || self.names_ignored_copy()
                || self.rest.starts_with("The add wins") && held.as_crdt().is_some()
                || self.rest.contains("around the cut") && !snapshot.view.partitions.is_empty())
    }

    /// Checks the replicas that answered, and those of them that had acknowledged the write.
    fn is_true_of_quorum(&self, read: &RunOperation) -> bool {
        let Some(OperationOutcome::Found(found)) = &read.answer else {
            return false;
        };
        let write = found.single_write().and_then(|id| {
            let mut operations = self.snapshot.operations.operations.iter().rev();
            operations.find(|operation| operation.write() == Some(id))
        });
        let write = write.filter(|write| self.is_acknowledged(write.op));
        let mut overlap = read.answered.to_vec();
        overlap.retain(|node| write.is_some_and(|write| write.answered.contains(node)));
        let rest = if overlap.is_empty() {
            "That read was fresh.".to_owned()
        } else {
            format!("overlap: {} also confirmed", self.names(&overlap))
        };
        let answers = format!("answers from {}.", self.names(&read.answered));
        read.answered.len() > 1
            && self.lead.ends_with(&answers)
            && (self.rest.contains(&rest) || self.excuses_missed_write(read))
    }

    /// Returns true if the caption gives the true state of an earlier write that `read` has missed.
    fn excuses_missed_write(&self, read: &RunOperation) -> bool {
        let snapshot = self.snapshot;
        let operations = snapshot.operations.operations.iter();
        let mut missed = operations.filter(|write| {
            let is_returned = read
                .versions()
                .iter()
                .any(|it| Some(it.id) == write.write());
            write.op < read.op && write.key == read.key && !write.act.is_read() && !is_returned
        });
        missed.any(|write| {
            let mut losses = snapshot.findings.losses.iter();
            let state = if losses.any(|loss| Some(loss.write) == write.write()) {
                "is lost"
            } else if !self.is_acknowledged(write.op) {
                "is unacknowledged"
            } else if write.returned > Some(read.invoked) {
                "had not received its OK yet"
            } else {
                return false;
            };
            self.rest.ends_with(&format!(" write {state}."))
        })
    }

    /// Returns true if `node` has stored a write in `step` or later.
    fn has_stored(&self, node: NodeId, step: u64) -> bool {
        let facts = self.snapshot.run().fact_log().facts().rev();
        facts.take_while(|fact| fact.position.step >= step).any(
            |fact| matches!(fact.kind, EventKind::Stored { node: changed, .. } if changed == node),
        )
    }

    fn is_true_of_inversion(&self, reads: [OperationId; 2]) -> bool {
        let [first, second] = reads.map(|read| self.operation(read));
        first.returned < Some(second.invoked)
            && first.versions() != second.versions()
            && !self.is_stale(second.op)
    }

    fn is_true_of_mitigation(&self, operation: &RunOperation) -> bool {
        let mitigation = self
            .snapshot
            .recent
            .mitigation_of(operation)
            .expect("a mitigation");
        self.is_acknowledged(operation.op)
            && mitigation.nodes.iter().all(|node| match mitigation.kind {
                MitigationKind::Repaired => {
                    operation.asked.contains(node)
                        && self.has_stored(*node, operation.invoked.position.step)
                }
                MitigationKind::Redirected(_) => {
                    operation.contacts.len() > 1 && operation.contacts.contains(node)
                }
                MitigationKind::Waited(_) => operation.contacts.contains(node),
            })
    }

    fn is_true_of_retry(&self, write: &RunOperation) -> bool {
        let Some(attempts) = &write.attempts else {
            return false;
        };
        if write.answer.is_none() && attempts.paused_after.is_some() {
            return self.lead.ends_with("will be retried.");
        }
        let denies_key = self.rest.starts_with("Without an idempotency key");
        self.lead
            .ends_with(&format!(" attempt {}.", attempts.count))
            && denies_key != attempts.has_key
    }

    /// Returns the number before `noun` in the totals of a busy run, or 0 if they omit the noun.
    fn total_of(&self, noun: &str) -> u64 {
        let mut totals = self.rest.split(": ").flat_map(|part| part.split(", "));
        let total = totals.find_map(|total| {
            let (number, counted) = total.split_once(' ')?;
            let number: u64 = number.replace(',', "").parse().ok()?;
            counted.starts_with(noun).then_some(number)
        });
        total.unwrap_or(0)
    }

    /// The totals stay on the screen for a while, so they may be behind the run, but never ahead.
    fn is_true_of_totals(&self, has_anomalies: bool) -> bool {
        let tally = self.snapshot.findings.tally;
        let failed = tally.refused + tally.timed_out;
        let stale_reads = self.total_of("stale read");
        let lost_writes = self.total_of("lost write");
        self.rest.contains(" operation")
            && self.total_of("operation") <= tally.reads + tally.writes + failed
            && self.total_of("failed") <= failed
            && stale_reads <= tally.stale_reads
            && (lost_writes == 0 || self.has_anomaly(AnomalyKind::LostWrite))
            && has_anomalies == (stale_reads + lost_writes > 0)
    }

    fn is_leader(&self, node: NodeId) -> bool {
        let role = self.snapshot.view.replica(node).role;
        role.is_some_and(ReplicaRole::is_leader)
    }

    fn has_anomaly(&self, kind: AnomalyKind) -> bool {
        self.snapshot.run().ledger().anomalies().of(kind).is_some()
    }

    fn is_true_of_lost_message(&self, op: OperationId) -> bool {
        let operation = self.operation(op);
        let denies_write = self.lead.ends_with("nothing was written.");
        !self.is_acknowledged(op)
            && (operation.answer.is_some() || self.is_true_of_wait(operation))
            && (operation.accepted.is_none() || !denies_write)
            && (operation.accepted.is_some() || !self.lead.contains("took effect"))
    }

    fn is_true(&self, kind: CaptionKind) -> bool {
        let snapshot = self.snapshot;
        match kind {
            CaptionKind::Start => self.is_true_of_start(),
            CaptionKind::LostUpdate(None) | CaptionKind::Command => true,
            CaptionKind::Waiting(op) => self.is_true_of_wait(self.operation(op)),
            CaptionKind::Saved { write, lagging } => {
                self.is_acknowledged(write)
                    && lagging.is_none_or(|lagging| self.is_true_of_copy(write, lagging))
            }
            CaptionKind::NotApplied { write, standby } => {
                let sql = snapshot.view.replica(standby).sql.as_ref();
                !self.holds(standby, write) && sql.is_some_and(|sql| !sql.hidden.is_empty())
            }
            CaptionKind::Cache(key) => self.is_true_of_cache(key),
            CaptionKind::StaleCacheHit { read, key } => {
                self.is_stale(read) && self.is_true_of_cache(key)
            }
            CaptionKind::StaleCacheEntry(key) => {
                self.have_converged(key) && self.is_true_of_cache(key)
            }
            CaptionKind::Inversion(reads) => self.is_true_of_inversion(reads),
            CaptionKind::Mitigation(op) => self.is_true_of_mitigation(self.operation(op)),
            CaptionKind::Gossiping { write, lagging } => self.is_true_of_copy(write, lagging),
            CaptionKind::Gossiped(node) => {
                !snapshot.view.settings.anti_entropy.is_off()
                    && self.has_stored(node, snapshot.captions().caption_step())
            }
            CaptionKind::Read(read) => {
                let has_excuse = self.rest.contains("not stale");
                !self.is_stale(read)
                    && (!has_excuse || self.excuses_missed_write(self.operation(read)))
            }
            CaptionKind::QuorumRead(read) => {
                !self.is_stale(read) && self.is_true_of_quorum(self.operation(read))
            }
            CaptionKind::StaleRead {
                read,
                missed,
                relation,
                lagging,
            } => {
                self.is_true_of_miss(read, missed, relation)
                    && self.is_true_of_copy(missed, lagging)
            }
            CaptionKind::StaleReadOfUnknownWrite(read) => {
                read.is_some_and(|read| self.is_stale(read))
            }
            CaptionKind::Failed(op) => {
                self.operation(op).answer.is_some() && !self.is_acknowledged(op)
            }
            CaptionKind::Retry(op) => self.is_true_of_retry(self.operation(op)),
            CaptionKind::MessageLost(op) => self.is_true_of_lost_message(op),
            CaptionKind::ReadBack(op) => self.is_acknowledged(op),
            CaptionKind::CountedTwice(_) => self.has_anomaly(AnomalyKind::CountedTwice),
            CaptionKind::LostWrite(Some(write)) => self.is_true_of_loss(write),
            CaptionKind::LostWrite(None) => !snapshot.lost_writes().is_empty(),
            CaptionKind::LostUpdate(Some(writes)) => {
                writes.iter().all(|write| self.is_acknowledged(*write))
            }
            CaptionKind::OneAcknowledged {
                acknowledged,
                other,
            } => self.is_acknowledged(acknowledged) && !self.is_acknowledged(other),
            CaptionKind::Conflict([first, second]) => {
                self.is_acknowledged(first)
                    && self.is_acknowledged(second)
                    && self.is_held_without(first, second)
                    && self.is_held_without(second, first)
            }
            CaptionKind::GuaranteeBroken(guarantee, _) => {
                self.has_anomaly(AnomalyKind::Broken(guarantee))
            }
            CaptionKind::Converged => self.is_true_of_convergence(),
            CaptionKind::Promoted(node) => self.is_leader(node),
            CaptionKind::TwoLeaders(nodes) | CaptionKind::SplitBrain(nodes) => {
                nodes.iter().all(|node| self.is_leader(*node))
            }
            CaptionKind::Fault(node, fault) => {
                snapshot.view.replica(node).status == fault.info().status_after
            }
            CaptionKind::Membership(node, change) => {
                let has_left = snapshot.run().simulation().topology().has_left(node);
                has_left == matches!(change, MembershipEvent::Left | MembershipEvent::Detached)
            }
            CaptionKind::Link(ends, _) => self.is_true_of_link(ends),
            CaptionKind::Partitioned if self.rest.contains("separates no replicas") => {
                let mut shapes = snapshot.view.partitions.iter().map(|cut| &cut.shape);
                shapes.any(|shape| snapshot.node_ids().all(|it| !shape.blocks(NodeId(0), it)))
            }
            CaptionKind::Partitioned => self.is_true_of_sides(),
            CaptionKind::Healed => {
                self.rest.contains("other cut") != snapshot.view.partitions.is_empty()
            }
            CaptionKind::ProgramFailed(_) => unreachable!("no preset runs a program"),
            CaptionKind::Flooded => snapshot.run().halt() == Some(Halt::Flooded),
            CaptionKind::Workload => self.snapshot.run().simulation().has_had_workload(),
            CaptionKind::Busy { has_anomalies } => self.is_true_of_totals(has_anomalies),
        }
    }
}

/// Returns `words` with each width that a caption may give a value, the widest first.
fn at_each_width(words: RunWords<'_>) -> impl Iterator<Item = RunWords<'_>> {
    (0..=40)
        .rev()
        .map(move |width| words.with_value_width(width))
}
