//! The captions for writes that a client sends again.

use laggard_run::check::{Anomaly, AnomalyKind, run_history::RunOperation};

use crate::{
    Snapshot,
    sentences::{News, RetryNews, RetryStage},
};

impl Snapshot {
    /// Returns the news of a repeated write, or `None` if the usual news of a write says enough.
    pub(super) fn retry_news(&self, operation: &RunOperation) -> Option<News> {
        let attempts = operation.attempts.as_ref()?;
        let mut replica = self.contact_name(operation);
        let stage = match &operation.answer {
            None if attempts.paused_after.is_some() => RetryStage::Paused,
            None => RetryStage::Sent,
            Some(_) if self.run.ledger().is_counted_twice(operation.op) => {
                let mut anomalies = self.run.ledger().anomalies().iter().rev();
                let anomaly = anomalies.find(|anomaly| {
                    anomaly.kind == AnomalyKind::CountedTwice && anomaly.op == Some(operation.op)
                })?;
                return Some(self.double_count_news(anomaly));
            }
            Some(outcome) if outcome.is_ok() => {
                replica = self.short_replica_name(attempts.recognised_by?);
                RetryStage::Recognised
            }
            Some(_) => return None,
        };
        Some(News::Retry(RetryNews {
            client: self.short_client_name(operation),
            replica,
            attempt: attempts.count,
            has_key: attempts.has_key,
            stage,
        }))
    }

    pub(super) fn double_count_news(&self, anomaly: &Anomaly) -> News {
        let operation = anomaly.op.and_then(|op| self.operations.operation(op));
        let client = self.client_name(anomaly.client.unwrap_or_default());
        let attempts = operation.and_then(|operation| operation.attempts.as_ref());
        let policy = anomaly
            .client
            .and_then(|client| self.view.clients.get(client.index()))
            .and_then(|client| client.policy.on_timeout.retries());
        // The history may have forgotten the operation.
        let has_key = attempts.map_or(policy.is_some_and(|retries| retries.has_key), |attempts| {
            attempts.has_key
        });
        News::Retry(RetryNews {
            client: operation.map_or(client, |operation| self.short_client_name(operation)),
            replica: self.short_replica_name(anomaly.node),
            attempt: attempts.map_or(2, |attempts| attempts.count),
            has_key,
            stage: RetryStage::CountedTwice,
        })
    }
}
