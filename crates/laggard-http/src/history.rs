//! `GET /history` exports all operations and faults so far, in the formats of `laggard export`. The
//! server replays the session for this on another thread.

use axum::{
    extract::{Query, rejection::QueryRejection},
    http::{StatusCode, header},
    response::IntoResponse as _,
};
use laggard_export::{ExportError, ExportFormat, ExportedRun};
use serde::Deserialize;
use tokio::task::spawn_blocking;

use crate::{
    problem::{HttpError, HttpResult},
    service::ServiceState,
};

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

    // Replays run one at a time, because a long session takes much time and memory.
    let _turn = service.replay_lock.lock().await;
    let snapshot = service.handle.fresh_snapshot().await;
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
                let advice =
                    "Record your program's own operations, or follow new events with GET /events.";
                Self::new(StatusCode::CONFLICT, detail, advice)
            }
        }
    }
}
