//! `GET /metrics` reports counters in the Prometheus text format 0.0.4. An undo decreases the
//! counters, which Prometheus takes for a restart.

use std::fmt::Write as _;

use axum::{
    http::header,
    response::{IntoResponse, Response},
};
use laggard_lab::Snapshot;
use laggard_sim::{NodeId, SimDuration};

use crate::service::ServiceState;

pub(crate) async fn metrics(service: ServiceState) -> Response {
    let content_type = [(header::CONTENT_TYPE, "text/plain; version=0.0.4")];
    let snapshot = service.handle.fresh_snapshot().await;
    let shown = snapshot.key_or_focus(&service.class.state().screen.key);
    (content_type, metrics_text(&snapshot.with_focus(shown))).into_response()
}

fn metrics_text(snapshot: &Snapshot) -> String {
    let tally = &snapshot.tally;
    let view = &snapshot.view;
    let total = |count: u64| vec![(String::new(), count)];
    let dropped = [
        ("loss", tally.lost),
        ("partition", tally.partition),
        ("down", tally.down),
    ];
    let dropped = dropped.map(|(reason, count)| (format!("{{reason=\"{reason}\"}}"), count));

    let by_replica = |is: fn(&Snapshot, NodeId) -> bool| {
        let replicas = snapshot.node_ids().map(|node| {
            let name = snapshot
                .replica_name(node)
                .replace('\\', r"\\")
                .replace('"', "\\\"");
            (
                format!("{{replica=\"{name}\"}}"),
                u64::from(is(snapshot, node)),
            )
        });
        replicas.collect()
    };
    let up = by_replica(Snapshot::is_up);
    let stale = by_replica(Snapshot::is_stale);

    let metrics = [
        (
            "reads_total",
            "Reads that were answered.",
            total(tally.reads),
        ),
        (
            "stale_reads_total",
            "Reads that missed an acknowledged write.",
            total(tally.stale_reads),
        ),
        (
            "writes_total",
            "Writes that replicas accepted.",
            total(tally.writes),
        ),
        (
            "refused_total",
            "Operations that certainly did nothing.",
            total(tally.refused),
        ),
        (
            "timed_out_total",
            "Operations with an unknown outcome.",
            total(tally.timed_out),
        ),
        (
            "messages_sent_total",
            "Messages between replicas.",
            total(tally.sent),
        ),
        (
            "messages_delivered_total",
            "Messages that arrived.",
            total(tally.delivered),
        ),
        (
            "messages_dropped_total",
            "Messages that never arrived, by what stopped them.",
            dropped.to_vec(),
        ),
        (
            "partitions",
            "Partitions that stand.",
            total(view.partitions.len() as u64),
        ),
        ("replica_up", "Whether the replica handles messages.", up),
        (
            "replica_stale",
            "Whether it lacks an acknowledged write of the key on the screen.",
            stale,
        ),
    ];

    let seconds = SimDuration(view.position.at.0).as_secs_f64();
    let mut text = format!(
        "# HELP laggard_simulated_seconds The clock of the simulation.\n# TYPE laggard_simulated_seconds gauge\n\
         laggard_simulated_seconds {seconds}\n"
    );
    for (name, help, values) in metrics {
        let kind = if name.ends_with("_total") {
            "counter"
        } else {
            "gauge"
        };
        let _ = writeln!(
            text,
            "# HELP laggard_{name} {help}\n# TYPE laggard_{name} {kind}"
        );
        for (labels, value) in values {
            let _ = writeln!(text, "laggard_{name}{labels} {value}");
        }
    }
    text
}
