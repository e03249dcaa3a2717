//! Anti-entropy: in each round a replica exchanges data with a few others.
//!
//! ```text
//! push        A ── contents ──► B
//! pull        A ── contents, to compare ──► B ── what A lacks ──► A
//! push-pull   A ── contents ──► B ── what A lacks ──► A
//! ```
//!
//! The contents travel in full, unless the rules say that replicas compare digests first. Then only keys that
//! differ follow.
//!
//! ```text
//! vector   A ── the digest of each key ──► B                                 then the keys that differ
//! merkle   A ── root ──► B ── its children ──► A ── theirs that differ ──► … leaves, then the keys that differ
//! ```
//!
//! Merkle trees as in Dynamo (§4.7) and Cassandra's repair: binary, over the keys that both sides replicate,
//! compared level by level, descending only where hashes differ. Neither side remembers a comparison: each
//! message contains its whole state. Keys that a replica holds without replicating them are in no tree, and
//! travel as digests of single keys.

use std::sync::Arc;

use super::{
    DigestComparison, Digests, KeySubset, LeaderlessMessage as Message, LeaderlessReplica,
    Placement, ReplicaContext, Store,
    message::{KeyContents, both_replicate, find_digest, leaf_of},
};
use crate::{
    action::{AntiEntropy, AntiEntropyMode, DigestKind},
    base::{KeyId, NodeId, NodeSet, RandomPurpose, Seed, mix},
    data::KeyState,
};

/// A round and the way in which data is to move in it.
type Round = (u64, AntiEntropyMode);

impl LeaderlessReplica {
    /// Opens a round with a few random peers.
    pub(super) fn start_round(&mut self, settings: AntiEntropy, ctx: &mut ReplicaContext) {
        let (round, peers) = self.next_round(
            settings,
            (ctx.me, ctx.inputs.placement.nodes),
            ctx.inputs.seed,
        );
        match settings.digest {
            DigestKind::Full => send_contents(peers, round, ctx),
            DigestKind::Vector => peers.for_each(|to| compare_keys(to, round, ctx)),
            DigestKind::Merkle => peers.for_each(|to| compare_trees(to, round, ctx)),
        }
    }

    /// The next round of `me`, one of `nodes`, and its different peers, each with the same probability.
    fn next_round(
        &mut self,
        settings: AntiEntropy,
        (me, nodes): (NodeId, u16),
        seed: Seed,
    ) -> (Round, impl Iterator<Item = NodeId> + use<>) {
        // The seed key of a round is its opener and number, so that other changes to a run do not change its
        // peers.
        let round = (u64::from(me.0) << 40) | self.round;
        self.round += 1;
        let others = usize::from(nodes - 1);
        let mut selected = NodeSet::default();
        let mut stream = seed.stream(RandomPurpose::GossipPeers, [u64::from(me.0), round]);
        let draws = std::iter::repeat_with(move || stream.index(others));
        let peers = draws.map(move |other| NodeId::at(other + usize::from(other >= me.index())));
        let peers = peers
            .filter(move |node| selected.insert(*node))
            .take(usize::from(settings.fan_out).min(others));
        ((round, settings.style), peers)
    }

    /// Exchanges all data with every other replica, both ways, now (Cassandra's `nodetool repair`).
    pub(super) fn repair(&mut self, ctx: &mut ReplicaContext) {
        // A repair must not change the peers of later rounds: its numbers are apart from theirs.
        let round = (1 << 63) | (u64::from(ctx.me.0) << 40) | self.repairs;
        self.repairs += 1;
        let me = ctx.me;
        let others = (0..usize::from(ctx.inputs.placement.nodes))
            .map(NodeId::at)
            .filter(|node| *node != me);
        send_contents(others, (round, AntiEntropyMode::PushPull), ctx);
    }

    /// Stores the data that this replica lacked, and sends the data that the other side asks for.
    pub(super) fn on_round_message(
        &mut self,
        from: NodeId,
        message: &Message,
        ctx: &mut ReplicaContext,
    ) {
        match message {
            Message::Sync {
                round,
                exchange,
                contents,
            } => {
                if exchange.pushes() {
                    self.apply_contents(contents, ctx);
                }
                if exchange.pulls() {
                    send_reply(
                        from,
                        *round,
                        missing_at(from, contents, None, ctx),
                        None,
                        ctx,
                    );
                }
            }
            Message::SyncReply {
                round,
                contents,
                wanted,
            } => {
                self.apply_contents(contents, ctx);
                if wanted.is_some() {
                    send_reply(
                        from,
                        *round,
                        missing_at(from, contents, wanted.as_deref(), ctx),
                        None,
                        ctx,
                    );
                }
            }
            Message::Compare(comparison) => on_compare(from, comparison, ctx),
            _ => {}
        }
    }

    fn apply_contents(&mut self, contents: &KeyContents, ctx: &mut ReplicaContext) {
        for (key, held) in contents.iter() {
            self.apply_version(*key, held, ctx);
        }
    }
}

/// Sends everything that this replica holds.
fn send_contents(
    peers: impl Iterator<Item = NodeId>,
    (round, exchange): Round,
    ctx: &mut ReplicaContext,
) {
    let contents = ctx.store.shared_contents();
    if contents.is_empty() && exchange == AntiEntropyMode::Push {
        return;
    }
    for to in peers {
        ctx.send(
            to,
            Message::Sync {
                round,
                exchange,
                contents: Arc::clone(&contents),
            },
        );
    }
}

/// Sends data that `to` lacks, and asks for the keys in `wanted`; nothing if there is neither.
fn send_reply(
    to: NodeId,
    round: u64,
    contents: Vec<(KeyId, KeyState)>,
    wanted: Option<KeySubset>,
    ctx: &mut ReplicaContext,
) {
    if wanted.is_some() || !contents.is_empty() {
        let contents = contents.into();
        let wanted = wanted.map(Box::new);
        ctx.send(
            to,
            Message::SyncReply {
                round,
                contents,
                wanted,
            },
        );
    }
}

fn send_digests(to: NodeId, (round, exchange): Round, digests: Digests, ctx: &mut ReplicaContext) {
    let comparison = DigestComparison {
        round,
        exchange,
        digests,
    };
    ctx.send(to, Message::Compare(Arc::new(comparison)));
}

/// Opens a comparison of the digests of single keys.
fn compare_keys(to: NodeId, round: Round, ctx: &mut ReplicaContext) {
    let me = ctx.me;
    let placement = ctx.inputs.placement;
    let exchange = round.1;
    let concerns = |key| {
        exchange.pushes() && placement.is_owner(to, key)
            || exchange.pulls() && placement.is_owner(me, key)
    };
    send_key_digests(to, round, concerns, ctx);
}

/// Opens a comparison of Merkle trees.
fn compare_trees(to: NodeId, round: Round, ctx: &mut ReplicaContext) {
    let me = ctx.me;
    let placement = ctx.inputs.placement;
    let exchange = round.1;
    let is_shared = |(key, held): (KeyId, &KeyState)| {
        !held.is_empty() && both_replicate((me, to), key, placement)
    };
    if exchange.pulls() || ctx.store.contents().any(is_shared) {
        let depth = ctx.store.tree_depth();
        let root = ctx.store.tree_level(to, (depth, 0), placement)[0];
        send_digests(
            to,
            round,
            Digests::Nodes {
                depth,
                level: 0,
                hashes: [(0, root)].into(),
            },
            ctx,
        );
    }
    if exchange.pushes() {
        offer_foreign_keys(to, round.0, ctx);
    }
}

/// Sends `to` the digests of keys that this replica holds although only `to` replicates them.
fn offer_foreign_keys(to: NodeId, round: u64, ctx: &mut ReplicaContext) {
    let me = ctx.me;
    let placement = ctx.inputs.placement;
    let is_foreign = |key| placement.is_owner(to, key) && !placement.is_owner(me, key);
    // A round of its own, so that its messages have other seed keys than the comparison of trees.
    send_key_digests(
        to,
        (round | 1 << 62, AntiEntropyMode::Push),
        is_foreign,
        ctx,
    );
}

fn send_key_digests(
    to: NodeId,
    round: Round,
    concerns: impl Fn(KeyId) -> bool,
    ctx: &mut ReplicaContext,
) {
    let held = ctx
        .store
        .contents()
        .filter(|(key, held)| !held.is_empty() && concerns(*key));
    let digests: Arc<[_]> = held.map(|(key, held)| (key, held.digest())).collect();
    if round.1.pulls() || !digests.is_empty() {
        send_digests(to, round, Digests::Keys(digests), ctx);
    }
}

/// Takes the next step of a comparison: descends in the tree, or exchanges the keys that differ.
fn on_compare(from: NodeId, comparison: &DigestComparison, ctx: &mut ReplicaContext) {
    let placement = ctx.inputs.placement;
    let &DigestComparison {
        round, exchange, ..
    } = comparison;
    if comparison.is_root() && exchange.pulls() {
        offer_foreign_keys(from, round, ctx);
    }
    let unequal = ctx.store.differences(from, comparison, placement);
    if unequal.is_empty() {
        return;
    }
    let wanted = match &unequal {
        KeySubset::Subtrees {
            depth,
            level,
            nodes,
        } if level < depth => {
            let depth = *depth;
            let level = *level + 1;
            let own = ctx.store.tree_level(from, (depth, level), placement);
            let children = nodes.iter().flat_map(|node| [2 * node, 2 * node + 1]);
            let hashes = children.map(|node| (node, own[node as usize])).collect();
            let digests = Digests::Nodes {
                depth,
                level,
                hashes,
            };
            return send_digests(from, (round, exchange.reversed()), digests, ctx);
        }
        KeySubset::Subtrees { .. } => unequal.clone(),
        KeySubset::Keys(keys) => {
            let is_wanted = |key: &&KeyId| comparison.lists(**key) && ctx.owns(**key);
            KeySubset::Keys(keys.iter().filter(is_wanted).copied().collect())
        }
    };
    let contents = if exchange.pulls() {
        missing_at(from, &[], Some(&unequal), ctx)
    } else {
        Vec::new()
    };
    let wanted = (exchange.pushes() && !wanted.is_empty()).then_some(wanted);
    send_reply(from, round, contents, wanted, ctx);
}

/// The data that `peer` lacks. It holds `theirs`, sorted by key; `subset` limits the keys.
fn missing_at(
    peer: NodeId,
    theirs: &[(KeyId, KeyState)],
    subset: Option<&KeySubset>,
    ctx: &ReplicaContext,
) -> Vec<(KeyId, KeyState)> {
    let placement = ctx.inputs.placement;
    let state_at_peer = |key| match theirs.binary_search_by_key(&key, |(key, _)| *key) {
        Ok(index) => &theirs[index].1,
        Err(_) => &KeyState::Empty,
    };
    let is_missing = |(key, held): &(KeyId, &KeyState)| {
        placement.is_owner(peer, *key)
            && subset.is_none_or(|subset| subset.contains(*key, (ctx.me, peer), placement))
            && state_at_peer(*key).would_store(held, ctx.conflicts(*key))
    };
    ctx.store
        .contents()
        .filter(is_missing)
        .map(|(key, held)| (key, held.clone()))
        .collect()
}

impl Store {
    /// The hashes of one level of the Merkle tree over the keys that this replica and `other` replicate.
    fn tree_level(
        &self,
        other: NodeId,
        (depth, level): (u8, u8),
        placement: Placement,
    ) -> Vec<u64> {
        let mut hashes = vec![0; 1 << depth];
        for (key, held) in self.contents() {
            if both_replicate((self.me, other), key, placement) {
                hashes[leaf_of(key, depth) as usize] ^= Self::key_digest(key, held.digest());
            }
        }
        for _ in level..depth {
            hashes = hashes
                .chunks(2)
                .map(|pair| mix(mix(pair[0]) ^ pair[1]))
                .collect();
        }
        hashes
    }

    /// The keys or subtrees in which this store differs from the digests that `from` sent.
    fn differences(
        &self,
        from: NodeId,
        comparison: &DigestComparison,
        placement: Placement,
    ) -> KeySubset {
        match &comparison.digests {
            Digests::Keys(digests) => {
                let own = self
                    .contents()
                    .filter(|(_, held)| !held.is_empty())
                    .map(|(key, _)| key);
                let mut keys: Vec<KeyId> = digests.iter().map(|(key, _)| *key).chain(own).collect();
                keys.sort_unstable();
                keys.dedup();
                keys.retain(|key| {
                    find_digest(digests, *key).unwrap_or(0) != self.held(*key).digest()
                });
                KeySubset::Keys(keys.into())
            }
            Digests::Nodes {
                depth,
                level,
                hashes,
            } => {
                let own = self.tree_level(from, (*depth, *level), placement);
                let differs = |(node, hash): &&(u32, u64)| own.get(*node as usize) != Some(hash);
                let nodes = hashes
                    .iter()
                    .filter(differs)
                    .map(|(node, _)| *node)
                    .collect();
                KeySubset::Subtrees {
                    depth: *depth,
                    level: *level,
                    nodes,
                }
            }
        }
    }
}
