//! `GET /metrics` reports counters in the Prometheus text format 0.0.4. An undo decreases the
//! counters, which Prometheus takes for a restart.

use std::fmt::{Display, Write as _};

use axum::{
    http::header,
    response::{IntoResponse, Response},
};
use laggard_run::check::Tally;
use laggard_sim::{SimTime, percentile};
use laggard_view::Snapshot;

use crate::service::ServiceState;

pub(crate) async fn metrics(service: ServiceState) -> Response {
    let content_type = [(header::CONTENT_TYPE, "text/plain; version=0.0.4")];
    let snapshot = service.handle.fresh_snapshot().await;
    let shown = snapshot.key_or_focus(&service.class.state().screen.key);
    (content_type, metrics_text(&snapshot.with_focus(shown))).into_response()
}

fn metrics_text(snapshot: &Snapshot) -> String {
    let mut text = MetricsText::default();
    let seconds = snapshot
        .view
        .position
        .time
        .since(SimTime::ZERO)
        .as_secs_f64();
    text.single("simulated_seconds", "The clock of the simulation.", seconds);
    write_counters(&mut text, &snapshot.findings.tally);
    write_consistency(&mut text, snapshot);
    text.single(
        "partitions",
        "Partitions that are in effect.",
        snapshot.view.partitions.len(),
    );

    text.begin("replica_up", "Whether the replica handles messages.");
    for node in snapshot.node_ids() {
        text.labelled(
            "replica",
            snapshot.view.replica_name(node),
            u8::from(snapshot.view.is_up(node)),
        );
    }
    text.begin(
        "replica_stale",
        "Whether the replica lacks an acknowledged write of the key on the screen.",
    );
    for node in snapshot.node_ids() {
        text.labelled(
            "replica",
            snapshot.view.replica_name(node),
            u8::from(snapshot.focus.convergence.is_stale(node)),
        );
    }
    text.lines
}

fn write_consistency(text: &mut MetricsText, snapshot: &Snapshot) {
    let ledger = snapshot.run().ledger();
    let writes = ledger.time_to_consistency(snapshot.run().simulation());
    text.begin(
        "time_to_consistency_seconds",
        "How long recent writes took until every replica had them, or a superseding write.",
    );
    for percent in [50, 99, 100] {
        if let Some(time) = percentile(&writes.times, percent) {
            text.labelled("percentile", &percent.to_string(), time.as_secs_f64());
        }
    }
    text.single(
        "open_writes",
        "Writes that still exist, and have not reached every replica.",
        writes.open.len(),
    );
    text.single(
        "oldest_open_write_seconds",
        "The age of the oldest open write, or 0.",
        writes.oldest_open().unwrap_or_default().as_secs_f64(),
    );
    text.single(
        "disappeared_writes",
        "Writes that disappeared before every replica had them.",
        writes.disappeared,
    );
    let differed = ledger.divergence.total(snapshot.view.position.time);
    text.single(
        "differed_seconds_total",
        "How long the replicas have differed.",
        differed.as_secs_f64(),
    );
}

fn write_counters(text: &mut MetricsText, tally: &Tally) {
    text.single("reads_total", "Reads that were answered.", tally.reads);
    text.single(
        "stale_reads_total",
        "Reads that missed an acknowledged write.",
        tally.stale_reads,
    );
    text.single(
        "writes_total",
        "Writes that replicas accepted.",
        tally.writes,
    );
    text.single(
        "refused_total",
        "Operations that definitely had no effect.",
        tally.refused,
    );
    text.single(
        "timed_out_total",
        "Operations with an unknown outcome.",
        tally.timed_out,
    );
    text.single(
        "messages_sent_total",
        "Messages between replicas.",
        tally.sent,
    );
    text.single(
        "messages_delivered_total",
        "Messages that arrived.",
        tally.delivered,
    );

    text.begin(
        "messages_dropped_total",
        "Messages that never arrived, by what stopped them.",
    );
    text.labelled("reason", "loss", tally.lost);
    text.labelled("reason", "partition", tally.partition);
    text.labelled("reason", "down", tally.down);
}

/// Builds a response in the Prometheus text format.
#[derive(Default)]
struct MetricsText {
    lines: String,
    /// The name of the metric that was begun last, without its prefix.
    name: &'static str,
}

impl MetricsText {
    /// Begins a metric. It is a counter if its name ends in `_total`, and otherwise a gauge.
    fn begin(&mut self, name: &'static str, help: &str) {
        let kind = if name.ends_with("_total") {
            "counter"
        } else {
            "gauge"
        };
        let _ = writeln!(self.lines, "# HELP laggard_{name} {help}");
        let _ = writeln!(self.lines, "# TYPE laggard_{name} {kind}");
        self.name = name;
    }

    /// Writes a whole metric that has one value and no label.
    fn single(&mut self, name: &'static str, help: &str, value: impl Display) {
        self.begin(name, help);
        let _ = writeln!(self.lines, "laggard_{name} {value}");
    }

    /// Adds a value with a label to the metric that was begun last.
    fn labelled(&mut self, label: &str, label_value: &str, value: impl Display) {
        let name = self.name;
        let escaped = label_value.replace('\\', r"\\").replace('"', "\\\"");
        let _ = writeln!(
            self.lines,
            "laggard_{name}{{{label}=\"{escaped}\"}} {value}"
        );
    }
}
