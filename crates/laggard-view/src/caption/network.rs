//! The captions for partitions and single links. They describe the network as it is now, because
//! one command may end a partition and begin another.

use laggard_explain::{
    cause::copy_state,
    sentences::{CopyState, WriteWords, client_cut_clause, count_word, name_list, short_duration},
};
use laggard_run::check::run_history::{Fault, FaultKind};
use laggard_sim::{
    DropReason, LinkCut, NodeId, PartitionId,
    data::Version,
    net::{LatencyDistribution, PartitionShape},
};
use laggard_support::{distinct, text::capitalize};

use super::words::MAX_LOOKBACK;
use super::{
    Caption, CaptionKind, Captions, LinkTopic,
    words::{first_fitting, is_acknowledged_write, join_sentences, written_version},
};
use laggard_explain::sentences::{mid_sentence, possessive};
use laggard_run::check::run_history::{Point, RunOperation};

/// With more sides than this, the caption does not say which of them can write.
const MAX_JUDGED_SIDES: usize = 4;
/// A side with more replicas than this is counted, and not named.
const MAX_NAMES: usize = 3;

const NOTHING_CROSSES: &str = "No message crosses it.";
const WALL_BETWEEN: &str = "A partition separates the two.";

impl Captions<'_> {
    pub(super) fn link_caption(&self, from: NodeId, to: NodeId, topic: LinkTopic) -> Caption {
        let cut = self.snapshot.view.link_cut(from, to);
        let state = match (topic, cut) {
            (LinkTopic::Latency, _) => format!("now takes {}", self.latency_text(from, to)),
            (LinkTopic::Restored, LinkCut::Whole) => "is no longer cut".into(),
            (LinkTopic::State, LinkCut::Whole) => format!("takes {}", self.latency_text(from, to)),
            (_, LinkCut::Both) => "is cut".into(),
            (_, LinkCut::Outgoing | LinkCut::Incoming) => "is cut one way".into(),
        };
        let [one, other] = [from, to].map(|node| self.short_replica_name(node));
        let lead = first_fitting(
            format!("The link between {one} and {other} {state}."),
            format!("The link {one}–{other} {state}."),
        );

        let other_cuts = self.other_cuts_text(cut);
        let rest = match cut {
            // A partition stops both directions, so the text must not say that one works.
            _ if self.snapshot.view.has_wall(from, to) => {
                let wall = match cut {
                    LinkCut::Outgoing => format!("The cut is {one} → {other}. {WALL_BETWEEN}"),
                    LinkCut::Incoming => format!("The cut is {other} → {one}. {WALL_BETWEEN}"),
                    LinkCut::Whole | LinkCut::Both => WALL_BETWEEN.into(),
                };
                first_fitting(join_sentences(&wall, &other_cuts), wall)
            }
            LinkCut::Whole => first_fitting(
                join_sentences(&self.round_trip_warning(from, to), &other_cuts),
                other_cuts,
            ),
            LinkCut::Both => join_sentences(NOTHING_CROSSES, &other_cuts),
            LinkCut::Outgoing => self.one_way_text(from, to, &other_cuts),
            LinkCut::Incoming => self.one_way_text(to, from, &other_cuts),
        };
        Caption::new(CaptionKind::Link([from, to], topic), lead, rest)
    }

    fn latency_text(&self, from: NodeId, to: NodeId) -> String {
        let about = if self.has_fixed_latency(from, to) {
            ""
        } else {
            "about "
        };
        let out = short_duration(self.snapshot.link_latency(from, to));
        let back = short_duration(self.snapshot.link_latency(to, from));
        if out == back {
            format!("{about}{out}")
        } else {
            format!("{about}{out}, and {back} back")
        }
    }

    /// Returns true if the latency is the same for each message, in both directions.
    fn has_fixed_latency(&self, one: NodeId, other: NodeId) -> bool {
        let network = self.snapshot.run.simulation().network();
        [network.profile(one, other), network.profile(other, one)]
            .iter()
            .all(|profile| matches!(profile.delay, LatencyDistribution::Fixed(_)))
    }

    /// Warns if no answer can come back over the link in time. Otherwise the text is empty.
    fn round_trip_warning(&self, from: NodeId, to: NodeId) -> String {
        let settings = &self.snapshot.view.settings;
        let out = self.snapshot.link_latency(from, to);
        let back = self.snapshot.link_latency(to, from);
        let (name, timeout) = match settings.read_timeout {
            None => ("timeout", settings.timeout),
            Some(_) if out + back > settings.timeout => ("write timeout", settings.timeout),
            Some(of_reads) => ("read timeout", of_reads),
        };
        if !self.has_fixed_latency(from, to) || out + back <= timeout {
            return String::new();
        }
        let timeout = short_duration(timeout);
        format!("A round trip takes longer than the {name} of {timeout}.")
    }

    /// Says what passes a link that is cut from `from` to `to`, and leaves room for `other_cuts`.
    fn one_way_text(&self, from: NodeId, to: NodeId, other_cuts: &str) -> String {
        let is_stalled = self.snapshot.blocks(from, to) && self.snapshot.blocks(to, from);
        let [from, to] = [from, to].map(|node| self.short_replica_name(node));
        let (long, short) = if is_stalled {
            (
                format!("Nothing from {from} reaches {to}, so TCP stalls in both directions."),
                "TCP stalls in both directions.".to_owned(),
            )
        } else {
            (
                format!("Nothing from {from} reaches {to}. The other direction works."),
                format!("Only {to} → {from} works."),
            )
        };
        first_fitting(
            join_sentences(&long, other_cuts),
            join_sentences(&short, other_cuts),
        )
    }

    /// Says how many links are cut apart from the one in the caption, whose state is `this_link`.
    fn other_cuts_text(&self, this_link: LinkCut) -> String {
        let partitions = self.snapshot.view.partitions.iter();
        let cut_links = distinct(partitions.filter_map(|partition| partition.shape.single_link()));
        let is_cut = this_link != LinkCut::Whole;
        let too = if is_cut { " too" } else { "" };
        match cut_links.len() - usize::from(is_cut) {
            0 => String::new(),
            1 => format!("One other link is cut{too}."),
            count => format!(
                "{} other links are cut{too}.",
                capitalize(&count_word(count))
            ),
        }
    }

    pub(super) fn partition_caption(&self, shape: &PartitionShape) -> Caption {
        let lead = match *shape {
            PartitionShape::Link(from, to) | PartitionShape::OneWay { from, to } => {
                return self.link_caption(from, to, LinkTopic::State);
            }
            PartitionShape::Isolate(node) => {
                format!("A partition cuts {} off.", self.short_replica_name(node))
            }
            PartitionShape::Groups(_) | PartitionShape::GroupsWithClients { .. } => {
                self.sides_text()
            }
            PartitionShape::Clients(ref cut) => {
                let clause = client_cut_clause(&self.snapshot.view.names, cut);
                let lead = format!("{}.", capitalize(&clause));
                let rest = "This cut separates no replicas.".to_owned();
                return Caption::new(CaptionKind::Partitioned, lead, rest);
            }
        };
        let rest = self
            .writable_sides_text()
            .unwrap_or_else(|| NOTHING_CROSSES.into());
        Caption::new(CaptionKind::Partitioned, lead, rest)
    }

    fn sides_text(&self) -> String {
        match &self.member_sides()[..] {
            [] | [_] => "A partition divides the replicas.".into(),
            [one, other] if one.len() <= other.len() => self.two_sides_text(one, other),
            [one, other] => self.two_sides_text(other, one),
            sides if sides.iter().all(|side| side.len() == 1) => {
                "A partition cuts every replica off from the others.".into()
            }
            sides @ [_, _, _] => {
                let counts: Vec<_> = sides.iter().map(|side| side.len().to_string()).collect();
                format!(
                    "The partition has three sides, of {} replicas.",
                    name_list(&counts)
                )
            }
            sides => format!("The partition has {} sides.", count_word(sides.len())),
        }
    }

    /// Names the replicas on two sides, or counts them if they are many.
    fn two_sides_text(&self, smaller: &[NodeId], larger: &[NodeId]) -> String {
        let counted = format!(
            "A partition divides the replicas, {} against {}.",
            count_word(smaller.len()),
            count_word(larger.len())
        );
        if smaller.len() > MAX_NAMES {
            return counted;
        }
        let others = if larger.len() > MAX_NAMES {
            format!("the other {}", count_word(larger.len()))
        } else {
            self.replica_list(larger)
        };
        let named = format!(
            "A partition separates {} from {others}.",
            self.replica_list(smaller)
        );
        first_fitting(named, counted)
    }

    /// Says which side of the partition can acknowledge a write. Returns `None` if several can, or
    /// if it is uncertain which can.
    pub(super) fn writable_sides_text(&self) -> Option<String> {
        let sides = self.member_sides();
        if !(2..=MAX_JUDGED_SIDES).contains(&sides.len()) {
            return None;
        }
        let mut writable = Vec::new();
        for side in &sides {
            if self.snapshot.side_availability(side[0])?.can_write {
                writable.push(side);
            }
        }
        let side = match writable[..] {
            [] => return Some("No side can acknowledge a write.".into()),
            [side] => side,
            _ => return None,
        };
        // The side is named by its leader, or else by its size if that identifies it, or else by
        // its first replica.
        let leader = side.iter().find(|node| self.is_leader(**node));
        let has_unique_size = sides
            .iter()
            .filter(|other| other.len() == side.len())
            .count()
            == 1;
        let which = match leader {
            None if side.len() > 1 && has_unique_size => {
                format!("with {} replicas", count_word(side.len()))
            }
            _ => format!(
                "of {}",
                self.short_replica_name(*leader.unwrap_or(&side[0]))
            ),
        };
        Some(format!("Only the side {which} can acknowledge a write."))
    }

    /// Returns the sides of the partitions, without the replicas that have left the cluster.
    fn member_sides(&self) -> Vec<Vec<NodeId>> {
        let topology = self.snapshot.run.simulation().topology();
        let members = self
            .snapshot
            .node_ids()
            .filter(|node| !topology.has_left(*node));
        self.snapshot
            .view
            .divide_by_walls(&members.collect::<Vec<_>>())
    }

    /// Returns the caption for the end of a partition, and of those that ended in the same step.
    pub(super) fn heal_caption(&self, latest: &Fault) -> Caption {
        let step_of = |fault: &Fault| fault.position.position.step;
        let faults = self.snapshot.operations.faults.iter().rev();
        let until_then = faults.skip_while(|fault| fault.position > latest.position);
        let healed = until_then.map_while(|fault| match fault.kind {
            FaultKind::Healed { id, .. } if step_of(fault) == step_of(latest) => Some(id),
            _ => None,
        });
        // If any of the healed partitions was more than a single link, `links` is `None`.
        let shapes: Vec<_> = healed.map(|id| self.shape_of_partition(id)).collect();
        let links: Option<Vec<_>> = shapes
            .iter()
            .map(|shape| (*shape)?.1.single_link())
            .collect();
        let lead = match &distinct(links.unwrap_or_default())[..] {
            [] => "The partition has healed.".into(),
            [(from, to)] => return self.link_caption(*from, *to, LinkTopic::Restored),
            links => format!("The {} links are no longer cut.", count_word(links.len())),
        };
        let rest = match self.snapshot.view.partitions.len() {
            0 if self.rival_leaders().is_some() => "The split brain is not over yet.".into(),
            0 => self
                .minority_text(&shapes)
                .unwrap_or_else(|| self.divergence_text()),
            1 => "One other cut remains.".into(),
            count => format!("{} other cuts remain.", capitalize(&count_word(count))),
        };
        Caption::new(CaptionKind::Healed, lead, rest)
    }

    /// Names the minority that the only healed partition had cut off, once the replicas agree and a
    /// write that it accepted has been discarded.
    fn minority_text(&self, healed: &[Option<(Point, &PartitionShape)>]) -> Option<String> {
        let snapshot = self.snapshot;
        let ([Some((began, shape))], true) = (healed, snapshot.focus.convergence.converged())
        else {
            return None;
        };
        let mut recent = snapshot
            .operations
            .operations
            .iter()
            .rev()
            .take(MAX_LOOKBACK);
        let write =
            recent.find(|operation| operation.invoked > *began && self.is_discarded(operation))?;
        let at = self.accepting_replica(written_version(write)?);
        let side: Vec<NodeId> = snapshot
            .node_ids()
            .filter(|node| !shape.blocks(at, *node))
            .collect();
        let client = possessive(&self.short_client_name(write));
        (2 * side.len() < snapshot.view.replicas.len()).then(|| {
            let names = self.replica_list(&side);
            let verb = if side.len() == 1 { "was" } else { "were" };
            first_fitting(
                format!(
                    "{names} {verb} the minority, and {} write there was discarded.",
                    mid_sentence(&client)
                ),
                format!("{client} write in the minority was discarded."),
            )
        })
    }

    /// Returns true if the replica that accepted `write` has removed it from its log.
    fn is_discarded(&self, write: &RunOperation) -> bool {
        let Some(version) = written_version(write) else {
            return false;
        };
        let node = self.accepting_replica(version);
        let log = self.snapshot.run.simulation().log_view(node);
        let branch = log.and_then(|log| log.discarded);
        branch.is_some_and(|branch| {
            branch
                .entries
                .iter()
                .any(|entry| *entry.version == *version)
        })
    }

    /// Returns the replica that accepted the write of `version`.
    fn accepting_replica(&self, version: &Version) -> NodeId {
        self.snapshot.view.names.actors().node_of(version.dot.actor)
    }

    /// Says how the replicas differ. The text is empty if they agree.
    fn divergence_text(&self) -> String {
        let conflict =
            self.conflicting_writes_where(|writes| writes.into_iter().all(is_acknowledged_write));
        if let Some([Some(one), Some(other)]) = conflict.map(|writes| writes.map(written_version)) {
            let outlook = self.run_words().conflict_outlook(one, other);
            format!("Two writes conflict. {outlook}")
        } else if self.snapshot.focus.convergence.converged() {
            String::new()
        } else {
            "The replicas still differ.".into()
        }
    }

    /// Returns when a partition began and which links it cut, if the run remembers it.
    fn shape_of_partition(&self, wanted: PartitionId) -> Option<(Point, &PartitionShape)> {
        let mut faults = self.snapshot.operations.faults.iter().rev();
        faults.find_map(|fault| match &fault.kind {
            FaultKind::Partition { id, shape, .. } if *id == wanted => {
                Some((fault.position, shape))
            }
            _ => None,
        })
    }

    /// Says where the copy of `write` for `replica` is. If the link drops it, also says what tries
    /// again.
    pub(super) fn copy_text(&self, copy: CopyState, write: &WriteWords, replica: &str) -> String {
        if !matches!(
            copy,
            CopyState::WillBeLost | CopyState::Dropped(DropReason::Lost, _)
        ) {
            return first_fitting(
                copy.text(write, replica),
                CopyState::Missing.text(write, replica),
            );
        }
        let settings = &self.snapshot.view.settings;
        let resent = settings.leaderless().and_then(|policy| policy.retransmit);
        let repair = match (resent, settings.anti_entropy.periodic()) {
            (Some(span), _) => format!("It is sent again every {}.", short_duration(span)),
            (None, Some(gossip)) => {
                format!("Anti-entropy runs every {}.", short_duration(gossip.every))
            }
            (None, None) => String::new(),
        };
        join_sentences(&format!("The copy for {replica} is dropped."), &repair)
    }

    /// Like [`copy_state`], but it stays the same while a cut drops one copy after another, and it
    /// distinguishes a cut link from a partition.
    pub(super) fn steady_copy_state(&self, version: &Version, node: NodeId) -> CopyState {
        let state = copy_state(&self.snapshot.run, version, node, || {
            self.snapshot.arrival_time(version, node)
        });
        let is_blocked = match state {
            CopyState::BehindPartition => true,
            CopyState::Dropped(DropReason::Partition(id), _) => {
                self.snapshot.view.partitions.iter().any(|cut| cut.id == id)
            }
            _ => false,
        };
        if !is_blocked {
            state
        } else if self.snapshot.view.walls().next().is_some() {
            CopyState::BehindPartition
        } else {
            CopyState::BehindCutLink
        }
    }
}
