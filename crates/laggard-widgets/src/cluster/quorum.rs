//! Draws quorums as banners. One is above the replicas that confirmed the last write, and another
//! is below the replicas that answered the following read. The read is fresh if the two quorums share
//! a replica.

use std::cmp::Reverse;

use laggard_explain::sentences::{ReplyCount, possessive};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    NodeId, OperationOutcome, SharedSort, action::Membership, protocol::leaderless::policy::Quorum,
};
use laggard_view::{MaskedSnapshot, OutdatedReply};
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    banner::{Banner, Tone},
    placement::{Placement, row_along},
    scene::{CardLabels, Scene},
};

pub(super) const NO_OVERLAP: &str = "no overlap";
/// The value in the label of an outdated answer is clipped to this width.
const MAX_ANSWER_WIDTH: usize = 11;

/// The last write of the shown key, and the last read that began after it.
#[derive(Default)]
pub(super) struct Quorums<'a> {
    pub(super) write: Option<&'a RunOperation>,
    pub(super) read: Option<&'a RunOperation>,
}

impl<'a> Quorums<'a> {
    /// Returns the operations that get banners. No operation gets a banner unless the write or
    /// the read needs several replicas.
    pub(super) fn of(scene: &Scene<'a>) -> Self {
        let snapshot = scene.snapshot;
        let protocol = &snapshot.settings().protocol;
        let has_quorums = protocol.has_no_leader() || protocol.has_primary();
        if !has_quorums || scene.has_cache() || scene.highlights.has_loss {
            return Self::default();
        }

        let mut quorums = Self::default();
        // The banners of a workload would blink, so only the user's own operation gets one.
        let has_workload = snapshot.has_workload();
        let own = snapshot.own_operation().map(|own| own.op);
        let keys = [scene.focus().key()];
        let recent = snapshot.followed_operations(&keys);
        for operation in recent.filter(|operation| !has_workload || Some(operation.op) == own) {
            if !operation.act.is_read() {
                quorums.write = Some(operation);
                break;
            }
            quorums.read.get_or_insert(operation);
        }
        if protocol.has_primary() {
            // One replica answers a read there.
            quorums.read = None;
        }
        let needs_several = |operation: &RunOperation| operation.required > 1;
        if !quorums.write.is_some_and(needs_several) && !quorums.read.is_some_and(needs_several) {
            return Self::default();
        }
        // Beside a read that was refused, the write's quorum would seem to be the read's.
        let is_refused = |read: &RunOperation| read.answer.is_some() && read.answered.is_empty();
        if quorums.read.is_some_and(is_refused) {
            return Self::default();
        }
        quorums.write.take_if(|write| write.answered.is_empty());
        quorums.read.take_if(|read| read.answered.is_empty());
        // Once the cards have changed, the banners no longer explain the answer.
        let last = quorums.read.or(quorums.write);
        if last.is_some_and(|operation| snapshot.is_outdated(operation)) {
            return Self::default();
        }
        quorums
    }

    /// Returns true if a replica acknowledged the write before it answered the read, and both
    /// operations have reached their quorums.
    pub(super) fn is_in_both(&self, node: NodeId) -> bool {
        let (Some(write), Some(read)) = (self.write, self.read) else {
            return false;
        };
        let is_in_order = write
            .returned
            .is_some_and(|returned| returned < read.invoked);
        let is_in_quorum = |operation: &RunOperation| {
            operation.answered.contains(&node)
                && operation.answered.len() >= operation.required.into()
                && operation
                    .answer
                    .as_ref()
                    .is_none_or(OperationOutcome::is_ok)
        };
        is_in_order && is_in_quorum(write) && is_in_quorum(read)
    }

    /// Returns a label with its answer for each replica that has changed since it answered the read.
    pub(super) fn outdated_answers(&self, scene: &Scene<'_>) -> CardLabels {
        let snapshot = scene.snapshot;
        let Some(read) = self.read else {
            return CardLabels::new();
        };
        let settings = snapshot.settings();
        let has_one_version =
            !settings.is_crdt(read.key) && !settings.conflict_resolution(read.key).keeps_siblings();
        let label = |reply: OutdatedReply| {
            let answer = match reply.newest.map(|write| snapshot.version(write)) {
                None => "nothing".to_owned(),
                Some(Some(version)) if has_one_version => {
                    scene.focus().labels.short(&version.value, MAX_ANSWER_WIDTH)
                }
                Some(_) => {
                    return (
                        reply.node,
                        Banner::new(
                            Tone::Accent,
                            ["changed since its answer", "changed since", "changed"],
                        ),
                    );
                }
            };
            let forms = [
                format!("answered {answer}"),
                format!("had {answer}"),
                "changed".to_owned(),
            ];
            (reply.node, Banner::new(Tone::Accent, forms))
        };
        snapshot
            .outdated_replies(read)
            .into_iter()
            .map(label)
            .collect()
    }

    pub(super) fn have_no_overlap(&self, snapshot: &MaskedSnapshot) -> bool {
        let both = self.write.zip(self.read);
        both.is_some_and(|(write, read)| snapshot.have_no_overlap(write, read))
    }

    /// Draws the banner of the write in the row `y`, above the cards.
    pub(super) fn draw_write(
        &self,
        scene: &Scene<'_>,
        cards: &[Placement],
        y: u16,
        buffer: &mut Buffer,
    ) {
        let Some(write) = self.write else {
            return;
        };
        let count = format!("{} confirmed", answer_count(write));
        let owner = possessive(&scene.snapshot.client_name(write.client));
        let mut forms = Vec::new();
        if let Some(names) = stand_ins(scene, write) {
            forms.push(format!("{owner} write: {count}, {names} stood in"));
            forms.push(format!("{count}, {names} stood in"));
        }
        forms.extend([
            format!("{owner} write: {count}"),
            format!("write: {count}"),
            count,
        ]);
        forms.extend(short_forms(write, &owner, "write"));
        draw_members(
            scene,
            &Banner::new(Tone::Strong, forms),
            &Banner::new(Tone::Strong, ["confirmed too", "confirmed", "write"]),
            &write.answered,
            cards,
            y,
            buffer,
        );
    }

    /// Draws the banner of the read in the row `y`, below the cards.
    pub(super) fn draw_read(
        &self,
        scene: &Scene<'_>,
        cards: &[Placement],
        y: u16,
        buffer: &mut Buffer,
    ) {
        let Some(read) = self.read else {
            return;
        };
        let count = format!("{} answered", answer_count(read));
        let owner = possessive(&scene.snapshot.client_name(read.client));
        let mut forms = if self.have_no_overlap(scene.snapshot) {
            vec![
                format!("{owner} read: {count}, {NO_OVERLAP} with the write"),
                format!("{owner} read: {count}, {NO_OVERLAP}"),
                format!("read: {count}, {NO_OVERLAP}"),
                format!("read: {NO_OVERLAP}"),
            ]
        } else {
            vec![format!("{owner} read: {count}"), format!("read: {count}")]
        };
        forms.extend(short_forms(read, &owner, "read"));
        draw_members(
            scene,
            &Banner::new(Tone::Accent, forms),
            &Banner::new(Tone::Accent, ["answered too", "answered", "read"]),
            &read.answered,
            cards,
            y,
            buffer,
        );
    }
}

/// Names the replicas that have acknowledged a write in the place of its owners.
fn stand_ins(scene: &Scene<'_>, write: &RunOperation) -> Option<String> {
    let snapshot = scene.snapshot;
    let is_stand_in = |node: &&NodeId| {
        let replica = snapshot.replica(**node);
        !scene.focus().takes_writes(**node) && replica.membership == Membership::Member
    };
    let nodes: Vec<NodeId> = write.answered.iter().filter(is_stand_in).copied().collect();
    let is_sloppy = snapshot.settings().leaderless()?.quorum == Quorum::Sloppy;
    (is_sloppy && !nodes.is_empty()).then(|| snapshot.replicas_label(&nodes))
}

/// Draws `banner` along the cards of `members`, with a gap at each other card and at each wall. The
/// widest piece has the whole text, and the others have `short`.
fn draw_members(
    scene: &Scene<'_>,
    banner: &Banner,
    short: &Banner,
    members: &[NodeId],
    cards: &[Placement],
    y: u16,
    buffer: &mut Buffer,
) {
    let is_member = |card: &Placement| members.contains(&card.node);
    let are_joined = |left: &Placement, right: &Placement| {
        is_member(left) && is_member(right) && !scene.has_wall_between(left.node, right.node)
    };
    let groups = cards
        .chunk_by(are_joined)
        .filter(|group| is_member(&group[0]));
    let mut pieces: Vec<Rect> = groups.map(|group| row_along(group, y)).collect();
    pieces.shared_sort_by_key(|piece| Reverse(piece.width));
    for (index, piece) in pieces.into_iter().enumerate() {
        let banner = if index == 0 { banner } else { short };
        banner.draw(piece, scene.styles, buffer);
    }
}

/// Returns the forms for a narrow banner. That answers are missing matters more than the client.
fn short_forms(operation: &RunOperation, owner: &str, noun: &str) -> [String; 2] {
    let longer = if ReplyCount::of(operation).is_short() {
        format!("{noun}: {}", answer_count(operation))
    } else {
        format!("{owner} {noun}")
    };
    [longer, noun.to_owned()]
}

/// Returns the number of replicas that have answered, with the number needed if they are too few.
pub(super) fn answer_count(operation: &RunOperation) -> String {
    let count = ReplyCount::of(operation);
    if count.is_short() {
        format!("{} of {}", count.received, count.required)
    } else {
        count.received.to_string()
    }
}
