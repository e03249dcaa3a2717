//! Judges the result of a read.

use std::sync::Arc;

use super::{
    client_history::PastKind,
    state::{Ledger, OpenRequest, ReadRecord},
};
use crate::{
    base::RunPosition,
    check::{
        Staleness,
        anomaly_note::{AnomalyDetail, WriteOrigin},
    },
    data::KeyState,
    sim::Simulation,
};

impl Ledger {
    #[expect(clippy::inline_always, reason = "the request of an instant read then stays in registers")]
    #[inline(always)]
    pub(super) fn on_read(
        &mut self,
        request: &OpenRequest,
        found: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) -> Option<Arc<Staleness>> {
        let OpenRequest { op, client, node, key, acks: (_, last_ack), at: asked, .. } = *request;
        let is_repeated = self.count_repeated_read(request, found, at);
        let staleness = if is_repeated { None } else { self.judge_new_read(request, found, at, simulation) };
        self.tally.reads += 1;
        self.tally.primary_reads +=
            u64::from(simulation.settings().leaderless().is_none() && simulation.is_primary(node));
        self.clients[client.index()].on_success(request.recent(PastKind::Read, found.single_write(), at));
        self.judge_order_of_read(request, found, at, simulation);
        let (found, age) = (found.clone(), last_ack.map(|acked| asked.at.since(acked)));
        self.last_read =
            Some(ReadRecord { op, client, node, key, found, staleness: staleness.clone(), at, age });
        staleness
    }

    #[inline(never)]
    fn judge_new_read(
        &mut self,
        request: &OpenRequest,
        found: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) -> Option<Arc<Staleness>> {
        let (history, acks, asked) = (&mut self.keys[request.key.index()], request.acks.0, request.at.at);
        let staleness = history.staleness_of_read(found, acks, simulation);
        history.atomicity.add_read(history.certainly_missed(found, acks, asked), at);
        if let Some(staleness) = staleness.clone() {
            self.tally.stale_reads += 1;
            let (versions, time) = self.worst_staleness;
            self.worst_staleness = (versions.max(staleness.versions), time.max(asked.since(staleness.since)));
            let initial = || history.initial.clone().map(|version| WriteOrigin { version, accepted: None });
            let missed = staleness.missing.first().and_then(|write| history.record(*write));
            let missed = missed.map(|record| (record.origin(), record.acked.map(|(_, at)| at)));
            let missed = missed.or_else(|| Some((initial()?, None)));
            let detail = AnomalyDetail::StaleRead { asked, found: found.clone(), staleness, missed };
            self.anomalies.push(request.note(at, detail));
        }
        self.judge_and_remember_read(request, found, at, simulation);
        staleness
    }
}
