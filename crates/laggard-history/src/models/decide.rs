//! Decides one model, if necessary by searching for an order of operations that respects a relation
//! and explains every read. The search places a write only when no read still needs the value that
//! the write replaces.

use std::{cmp::Reverse, collections::BTreeSet};

use strum::{IntoStaticStr, VariantArray};

use super::register_history::{
    Cycle, PartialOrder, RegisterAction, RegisterOperation, session_order, set_bits,
};
use crate::backtracking::{ExhaustedResource, OrderPrefix, OrderSearchResult, search_order};

/// A consistency model of all keys together. They are ordered from the weakest, so a violation of
/// one is a violation of all later ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum ConsistencyModel {
    /// Each session has an order of all writes and its own reads that respects the order within
    /// every session.
    #[strum(serialize = "PRAM")]
    Pram,
    /// Like PRAM, but each write also comes after everything that its writer had read, directly or
    /// indirectly.
    Causal,
    /// One order of everything that keeps every session's order.
    Sequential,
}

impl ConsistencyModel {
    /// Returns the name in reports.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Decides whether `calls`, as [`RegisterHistory`](super::RegisterHistory) makes them, have the orders that the model
/// demands. A search, where one is needed, tries at most `steps` writes.
pub fn decide(
    calls: &[RegisterOperation],
    model: ConsistencyModel,
    steps: u64,
) -> OrderSearchResult {
    // Without reads the order in which the writes were invoked explains everything.
    if calls.iter().all(RegisterOperation::is_write) {
        return OrderSearchResult::Order;
    }
    find_orders(calls, model, steps).unwrap_or(OrderSearchResult::NoOrder)
}

fn find_orders(
    calls: &[RegisterOperation],
    model: ConsistencyModel,
    steps: u64,
) -> Result<OrderSearchResult, Cycle> {
    let mut common = session_order(calls)?;
    if model != ConsistencyModel::Pram {
        common.add_reads_from(calls, &reads(calls, None))?;
    }
    if model == ConsistencyModel::Sequential {
        common.saturate(calls, &reads(calls, None))?;
        return Ok(find_order(
            calls,
            &(0..calls.len()).collect::<Vec<_>>(),
            &common,
            steps,
        ));
    }
    let readers: BTreeSet<u32> = calls
        .iter()
        .filter(|call| !call.is_write())
        .map(|call| call.session)
        .collect();
    let mut found = OrderSearchResult::Order;
    for session in readers {
        let own = reads(calls, Some(session));
        let mut relation = common.clone();
        relation.add_reads_from(calls, &own)?;
        relation.saturate(calls, &own)?;
        // If there is no cycle, reads that do not overlap always have a valid order. Concurrent
        // reads may still lack one.
        if own
            .windows(2)
            .all(|pair| calls[pair[0]].precedes_in_session(&calls[pair[1]]))
        {
            continue;
        }
        let among: Vec<usize> = (0..calls.len())
            .filter(|call| calls[*call].is_write() || own.contains(call))
            .collect();
        match find_order(calls, &among, &relation, steps) {
            OrderSearchResult::Order => {}
            OrderSearchResult::NoOrder => return Ok(OrderSearchResult::NoOrder),
            spent @ OrderSearchResult::Exhausted(_) => found = spent,
        }
    }
    Ok(found)
}

/// The reads of one session, or of all, by invocation.
fn reads(calls: &[RegisterOperation], session: Option<u32>) -> Vec<usize> {
    let mut reads: Vec<usize> = (0..calls.len())
        .filter(|call| {
            !calls[*call].is_write() && session.is_none_or(|own| own == calls[*call].session)
        })
        .collect();
    reads.sort_by_key(|read| calls[*read].invoked);
    reads
}

struct RelationPrefix<'a> {
    calls: &'a [RegisterOperation],
    relation: &'a PartialOrder,
    /// A bit for each operation that is done or takes no part.
    done: Vec<u64>,
    /// How many operations take part.
    total: usize,
    /// For each key: the write that a read would return now.
    current_writes: Vec<Option<u32>>,
    /// The number of reads still to come for each write, followed by the same number for each key's
    /// initial value.
    pending_reads: Vec<u32>,
    seen: BTreeSet<(Vec<u64>, Vec<Option<u32>>)>,
    /// The operations in their order, each with the write that its key showed before.
    trail: Vec<(usize, Option<u32>)>,
}

/// Looks for an order of the operations `among`; tries at most `steps` writes.
fn find_order(
    calls: &[RegisterOperation],
    among: &[usize],
    relation: &PartialOrder,
    steps: u64,
) -> OrderSearchResult {
    let keys = calls
        .iter()
        .map(|call| call.key as usize + 1)
        .max()
        .unwrap_or(0);
    let mut prefix = RelationPrefix {
        calls,
        relation,
        done: vec![u64::MAX; calls.len().div_ceil(64)],
        total: among.len(),
        current_writes: vec![None; keys],
        pending_reads: vec![0; calls.len() + keys],
        seen: BTreeSet::new(),
        trail: Vec::new(),
    };
    for call in among {
        prefix.done[call / 64] &= !(1 << (call % 64));
        if let RegisterAction::Read(source) = calls[*call].action {
            *prefix.pending_reads_of(calls[*call].key, source) += 1;
        }
    }
    search_order(&mut prefix, steps).0
}

impl RelationPrefix<'_> {
    fn pending_reads_of(&mut self, key: u32, write: Option<u32>) -> &mut u32 {
        let initial = self.calls.len() + key as usize;
        &mut self.pending_reads[write.map_or(initial, |write| write as usize)]
    }

    /// Operations that may come next: all their predecessors are done.
    fn candidates(&self) -> Vec<usize> {
        let open: Vec<u64> = self.done.iter().map(|done| !done).collect();
        let is_ready = |call: &usize| {
            self.relation
                .predecessors(*call)
                .iter()
                .zip(&open)
                .all(|(before, open)| before & open == 0)
        };
        set_bits(&open)
            .filter(|call| *call < self.calls.len() && is_ready(call))
            .collect()
    }
}

impl OrderPrefix for RelationPrefix<'_> {
    fn append_reads(&mut self) -> bool {
        loop {
            let mut reads = self.candidates();
            reads.retain(|call| {
                let RegisterOperation { action, key, .. } = self.calls[*call];
                action == RegisterAction::Read(self.current_writes[key as usize])
            });
            if reads.is_empty() {
                return self.trail.len() == self.total;
            }
            for read in reads {
                self.append(read);
            }
        }
    }

    /// Returns the writes that replace a value which no read still needs. The write that was
    /// invoked first is last in the list.
    fn choices(&mut self, _: &mut u64) -> Result<Vec<usize>, ExhaustedResource> {
        if !self
            .seen
            .insert((self.done.clone(), self.current_writes.clone()))
        {
            return Ok(Vec::new());
        }
        let mut writes = self.candidates();
        writes.retain(|call| {
            let RegisterOperation { action, key, .. } = self.calls[*call];
            let replaced = self.current_writes[key as usize];
            action == RegisterAction::Write && *self.pending_reads_of(key, replaced) == 0
        });
        writes.sort_by_key(|call| Reverse(self.calls[*call].invoked));
        Ok(writes)
    }

    fn append(&mut self, call: usize) -> bool {
        let RegisterOperation { action, key, .. } = self.calls[call];
        self.trail.push((call, self.current_writes[key as usize]));
        self.done[call / 64] |= 1 << (call % 64);
        match action {
            RegisterAction::Write => self.current_writes[key as usize] = u32::try_from(call).ok(),
            RegisterAction::Read(source) => *self.pending_reads_of(key, source) -= 1,
        }
        true
    }

    fn undo(&mut self) {
        let Some((call, replaced)) = self.trail.pop() else {
            return;
        };
        let RegisterOperation { action, key, .. } = self.calls[call];
        self.done[call / 64] &= !(1 << (call % 64));
        match action {
            RegisterAction::Write => self.current_writes[key as usize] = replaced,
            RegisterAction::Read(source) => *self.pending_reads_of(key, source) += 1,
        }
    }

    fn len(&self) -> usize {
        self.trail.len()
    }
}
