//! The fields of porcupine's operations in the reports of etcd's robustness tests. Go writes an empty list as null, and
//! versions differ in which empty fields they leave out.

use serde::Deserialize;

use crate::fnv::fnv1a_32;

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct EtcdCall {
    pub(super) client_id: u64,
    pub(super) input: EtcdRequest,
    pub(super) call: u64,
    pub(super) output: EtcdResponse,
    #[serde(rename = "Return")]
    pub(super) returned: i64,
}

#[derive(Debug, Deserialize)]
#[serde(
    tag = "Type",
    rename_all = "camelCase",
    rename_all_fields = "PascalCase"
)]
pub(super) enum EtcdRequest {
    Range { range: KeyRange },
    Txn { txn: EtcdTransaction },
    LeaseRevoke { lease_revoke: RevokedLease },
    LeaseGrant {},
    Defragment {},
    Compact {},
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct KeyRange {
    pub(super) start: String,
    /// The exclusive end of the range. An empty string selects only `start`, and a single NUL means
    /// that the range has no end.
    pub(super) end: String,
    pub(super) limit: usize,
    /// The revision to read, or 0 for the latest.
    pub(super) revision: i64,
    pub(super) keys_only: bool,
}

#[derive(Debug, Deserialize)]
#[serde(rename_all = "PascalCase")]
pub(super) struct EtcdTransaction {
    pub(super) conditions: Option<Vec<KeyCondition>>,
    pub(super) operations_on_success: Option<Vec<TransactionStep>>,
    pub(super) operations_on_failure: Option<Vec<TransactionStep>>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct KeyCondition {
    pub(super) key: String,
    /// The revision of the key's last change; 0 if the key must be absent.
    pub(super) expected_revision: i64,
    /// The expected number of changes to the key. If it is not 0, the expected revision is ignored.
    pub(super) expected_version: i64,
}

#[derive(Debug, Deserialize)]
#[serde(tag = "Type", rename_all_fields = "PascalCase")]
pub(super) enum TransactionStep {
    #[serde(rename = "range-operation")]
    Range { range: KeyRange },
    #[serde(rename = "put-operation")]
    Put { put: KeyEntry },
    #[serde(rename = "delete-operation")]
    Delete { delete: KeyEntry },
}

#[derive(Debug, Deserialize)]
pub(super) struct RevokedLease {
    #[serde(rename = "LeaseID")]
    pub(super) id: i64,
}

/// A key with the fields that a put, a delete or a read has for it.
#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct KeyEntry {
    pub(super) key: String,
    pub(super) value: ReportedValue,
    pub(super) mod_revision: i64,
    #[serde(rename = "LeaseID")]
    pub(super) lease: i64,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct ReportedValue {
    value: String,
    hash: u32,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct EtcdResponse {
    pub(super) range: Option<StepResult>,
    pub(super) txn: Option<TransactionResult>,
    pub(super) revision: i64,
    /// Not empty if the client does not know the outcome.
    pub(super) error: String,
    /// Not empty if the server refused the request.
    pub(super) client_error: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct TransactionResult {
    /// True if a condition was false.
    pub(super) failure: bool,
    pub(super) results: Option<Vec<StepResult>>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
pub(super) struct StepResult {
    #[serde(rename = "KVs")]
    pub(super) entries: Option<Vec<KeyEntry>>,
    pub(super) deleted: Option<u64>,
}

impl ReportedValue {
    /// The value, or the 32-bit FNV-1a hash of a long one. Reports hash long values, but not in the puts of transactions.
    pub(super) fn text(&self) -> String {
        const HASHED_LENGTH: usize = 20;
        let hash = if self.value.len() >= HASHED_LENGTH {
            fnv1a_32(self.value.as_bytes())
        } else {
            self.hash
        };
        match hash {
            0 => self.value.clone(),
            // This text is longer than any unhashed value, so it cannot be mistaken for one.
            hash => format!("a value with hash {hash:08x}"),
        }
    }
}

impl EtcdCall {
    /// The result of a transaction whose outcome the client knows.
    pub(super) fn transaction_result(&self) -> Option<&TransactionResult> {
        if self.output.error.is_empty() {
            self.output.txn.as_ref()
        } else {
            None
        }
    }
}

impl EtcdTransaction {
    /// Returns the steps that the transaction performed: the failure steps if a condition was
    /// false, and otherwise the success steps.
    pub(super) fn steps(&self, result: &TransactionResult) -> &[TransactionStep] {
        let steps = if result.failure {
            &self.operations_on_failure
        } else {
            &self.operations_on_success
        };
        steps.as_deref().unwrap_or_default()
    }

    pub(super) fn all_steps(&self) -> impl Iterator<Item = &TransactionStep> {
        self.operations_on_success
            .iter()
            .chain(&self.operations_on_failure)
            .flatten()
    }
}
