//! `GET /history` exports all operations and faults so far, in the formats of `laggard export`. The
//! server replays the session for this on another thread.

use axum::{
    extract::{Query, rejection::QueryRejection},
    http::{StatusCode, header},
    response::IntoResponse as _,
};
use laggard_export::{ExportError, ExportFormat, ExportedRun, ShivizLimit};
use laggard_run::Timeline;
use laggard_sim::units::group_digits;
use serde::Deserialize;
use tokio::task::spawn_blocking;

use crate::{
    problem::{HttpError, HttpResult},
    service::ServiceState,
};

/// The most answered operations in a history. Each takes about 1 kB of memory while it is written.
const MAX_OPERATIONS: u64 = 100_000;
/// The most steps that are replayed for a history, which takes a few seconds.
const MAX_STEPS: u64 = 10_000_000;
const TOO_LONG_ADVICE: &str =
    "Record your program's own operations, or follow new events with GET /events.";

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct HistoryQuery {
    #[serde(default)]
    format: ExportFormat,
    /// Limits the history to the operations on this key.
    key: Option<String>,
}

pub(crate) async fn history(
    service: ServiceState,
    query: Result<Query<HistoryQuery>, QueryRejection>,
) -> HttpResult {
    let Query(HistoryQuery { format, key }) = query.map_err(|_| {
        let advice =
            "The parameters are format=json, csv, edn or shiviz, and key=NAME, joined by &.";
        HttpError::bad_request("That is not a valid query for a history.", advice)
    })?;

    check_size(service.handle.fresh_snapshot().await.run(), format)?;
    // Replays run one at a time, because a long session takes much time and memory.
    let _turn = service.replay_lock.lock().await;
    let snapshot = service.snapshot();
    let replay =
        move || ExportedRun::from_timeline(snapshot.run(), format)?.text(format, key.as_deref());
    let text = spawn_blocking(replay).await.map_err(|_| {
        let detail = "The session could not be run again.";
        HttpError::new(StatusCode::INTERNAL_SERVER_ERROR, detail, "Report this.")
    })??;

    let content_type = match format {
        ExportFormat::Json => "application/json",
        ExportFormat::Csv => "text/csv; charset=utf-8",
        ExportFormat::Edn => "application/edn",
        ExportFormat::Shiviz => "text/plain; charset=utf-8",
    };
    Ok(([(header::CONTENT_TYPE, content_type)], text).into_response())
}

/// Fails if the history of `run` would take too much time or memory.
fn check_size(run: &Timeline, format: ExportFormat) -> HttpResult<()> {
    let check = |what: &str, count: u64, limit: u64| {
        if count <= limit {
            return Ok(());
        }
        let count = group_digits(count);
        let limit = group_digits(limit);
        let detail = format!("The history has {count} {what}, and the limit is {limit}.");
        Err(HttpError::new(
            StatusCode::CONFLICT,
            detail,
            TOO_LONG_ADVICE,
        ))
    };
    let tally = &run.ledger().tally;
    let operations = tally.reads + tally.writes + tally.refused + tally.timed_out;
    check("operations", operations, MAX_OPERATIONS)?;
    let steps = run.position().step;
    check("steps", steps, MAX_STEPS)?;
    if format == ExportFormat::Shiviz {
        ShivizLimit::check(run)?;
    }
    Ok(())
}

impl From<ExportError> for HttpError {
    fn from(error: ExportError) -> Self {
        match error {
            ExportError::NoSuchKey(keys) => {
                let advice = format!("There are: {}.", keys.join(", "));
                Self::new(
                    StatusCode::NOT_FOUND,
                    "The cluster has no such key.",
                    advice,
                )
            }
            ExportError::TooLarge(limit) => {
                let advice = "Ask for format=json, csv or edn.";
                Self::new(StatusCode::CONFLICT, format!("{limit}."), advice)
            }
            ExportError::Unmodelled(why) => {
                let advice = "Ask for another key (?key=NAME), or for format=json, which can express every run.";
                Self::new(
                    StatusCode::CONFLICT,
                    format!("This run cannot be written as EDN: {why}."),
                    advice,
                )
            }
            ExportError::CannotReplay(why) => {
                let detail = format!("The session is too long to be run again: {why}.");
                Self::new(StatusCode::CONFLICT, detail, TOO_LONG_ADVICE)
            }
        }
    }
}
