//! Adds the caches to a chart: what they held, and their deletes.

use laggard_sim::{
    CacheId, KeyId, RunPosition, Simulation,
    action::NodeStatus,
    cache::{CacheEvent, CacheEventKind},
};

use super::key_chart::{Holding, KeyChart, MarkKind, OperationMark};
use crate::maskable::Maskable;

/// Records what each cache holds for `key`, if that has changed.
pub(super) fn record_entries(simulation: &Simulation, key: KeyId, chart: &mut KeyChart) {
    for cache in simulation.scenario().cache_ids() {
        record_entry(simulation, cache, key, chart);
    }
}

fn record_entry(simulation: &Simulation, cache: CacheId, key: KeyId, chart: &mut KeyChart) {
    let is_on = simulation.settings().cache.is_some();
    let held = is_on.then(|| simulation.cached(cache, key).cloned().unwrap_or_default());
    let node = KeyChart::cache_node(cache);
    if chart.holdings_of(node).last().and_then(Holding::shown) == held.as_ref() {
        return;
    }
    let holding = |from, held| Holding {
        from,
        held,
        status: NodeStatus::Up,
        has_left: false,
    };
    let now = simulation.position();
    let beginning = chart.holdings[0].first().map_or(now, |first| first.from);
    // A cache that was switched on during the run is charted as off until then.
    if chart.holdings_of(node).is_empty() && beginning < now {
        chart.add_holding(node, holding(beginning, None));
    }
    chart.add_holding(node, holding(now, held.map(Maskable::Shown)));
}

/// Records an event of the chart's key, which has happened at `position`.
pub(super) fn record_event(event: &CacheEvent, position: RunPosition, chart: &mut KeyChart) {
    chart.add_event(position, None);
    if let (CacheEventKind::Deleted { .. }, Some(op), Some(client)) =
        (&event.kind, event.op, event.client)
    {
        chart.add_mark(OperationMark {
            position,
            op,
            client,
            node: KeyChart::cache_node(event.cache),
            kind: MarkKind::Invalidated,
        });
    }
}
