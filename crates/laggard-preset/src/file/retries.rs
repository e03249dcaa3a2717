//! A client's `on_timeout`.

use laggard_sim::{
    SimDuration,
    action::{TimeoutHandling, WriteRetries},
};
use serde::{Deserialize, Serialize};

use super::either::either;

either! {
    /// What a client does when a write gets no answer: `give_up`, `retry`, `retry_with_key`,
    /// `retry_and_read_back`, or how it retries.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
    #[serde(untagged)]
    pub enum TimeoutConfig {
        /// One of the standard strategies.
        Number | Text => Word(TimeoutKeyword),
        /// The client waits and then sends the write again.
        List | Map => Retry(WriteRetryConfig),
    }
}

/// The standard strategies for a write that gets no answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum TimeoutKeyword {
    /// The operation ends with the error.
    GiveUp,
    /// The client sends the write again after 100ms, up to 3 times.
    Retry,
    /// Like `retry`, but all attempts carry the same idempotency key.
    RetryWithKey,
    /// Like `retry`, but if the retry of a conditional write is refused, the client reads the
    /// stored value. If that value is its own, it treats the write as successful.
    RetryAndReadBack,
}

/// How a client repeats a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct WriteRetryConfig {
    /// The pause before each retry: at least 1ms. Default: 100ms.
    pub retry_after: Option<SimDuration>,
    /// The maximum number of retries, from 1 to 15. Default: 3.
    pub times: Option<u64>,
    /// Whether all attempts carry the same idempotency key, so that a replica that has applied one
    /// attempt ignores the rest. Default: false.
    pub idempotency_key: Option<bool>,
    /// Whether the client treats a refused retry of a conditional write as a success when the
    /// stored value is its own. Default: false.
    pub read_back: Option<bool>,
}

impl From<TimeoutHandling> for TimeoutConfig {
    fn from(handling: TimeoutHandling) -> Self {
        match handling.retries() {
            None => Self::Word(TimeoutKeyword::GiveUp),
            Some(WriteRetries::USUAL) => Self::Word(TimeoutKeyword::Retry),
            Some(retries) if retries == WriteRetries::USUAL.with_key() => {
                Self::Word(TimeoutKeyword::RetryWithKey)
            }
            Some(retries) if retries == WriteRetries::USUAL.with_read_back() => {
                Self::Word(TimeoutKeyword::RetryAndReadBack)
            }
            Some(retries) => Self::Retry(WriteRetryConfig {
                retry_after: Some(retries.after),
                times: Some(retries.times.into()),
                idempotency_key: Some(retries.has_key),
                read_back: retries.reads_back.then_some(true),
            }),
        }
    }
}
