//! The part of a snapshot that answers the user's question "why?".

use laggard_explain::{Explanation, ReportedRead, diagnosis::RepairPlan};
use laggard_sim::{KeyId, NodeId};
use laggard_solver::RiskReport;

/// What the user has asked about, and what the diagnoses have found so far.
#[derive(Debug, Clone, Default)]
pub struct DiagnosisView {
    /// The replica and the key that the user has asked about.
    pub explained: Option<KeyAtReplica>,
    /// True if the explanation is about the latest anomaly instead, provided there is one.
    pub explains_latest: bool,
    /// The answer to the user's question, in sentences.
    pub explanation: Explanation,
    /// The read that the script just judged, or that just ended.
    pub reported_read: Option<ReportedRead>,
    /// The commands that make all replicas agree, as far as the diagnosis has found them.
    pub convergence_plan: Option<RepairPlan>,
    /// True while the user asks what could go wrong with the same operations.
    pub asks_risks: bool,
    /// The answer to that question so far. A question of the script hides it.
    pub risks: Option<RiskReport>,
}

/// One replica's copy of one key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KeyAtReplica {
    /// The replica.
    pub node: NodeId,
    /// The key.
    pub key: KeyId,
}
