//! Decides which rules a row has room for. A rule has one spelling, so it is shown whole or not at all.

use laggard_preset::settings::{Setting, cluster::REPLICATION};
use laggard_sim::SharedSort;
use unicode_width::UnicodeWidthStr;

pub(super) const SEPARATOR: &str = " · ";

/// A statement about the cluster, or a part of one.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Rule {
    pub(super) text: String,
    /// The setting that a click on the statement opens.
    pub(super) setting: Option<&'static Setting>,
    pub(super) rank: Rank,
}

/// How much a rule needs to be stated. The room goes to the ranks in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// The user has changed its setting.
    Changed,
    /// It decides what a read or a write does. The latency gets its room after these rules.
    Essential,
    Usual,
    /// The picture shows it too.
    Redundant,
}

/// Divides `rules` into those that fit `width` columns and the others. Both keep their order.
///
/// No rule takes the room that a more important one could not use, so a wider row never lacks a
/// rule that a narrower one has.
pub(super) fn fit(rules: &[Rule], width: usize) -> (Vec<&Rule>, Vec<&Rule>) {
    let mut by_rank: Vec<&Rule> = rules.iter().collect();
    // The title mostly names the database too, so what a request waits for comes before that name.
    by_rank.shared_sort_by_key(|rule| {
        (
            rule.rank,
            rule.rank == Rank::Essential && rule.setting == Some(&REPLICATION),
        )
    });
    let mut used = 0;
    by_rank.retain(|rule| {
        used += rule.text.width() + SEPARATOR.width();
        used <= width + SEPARATOR.width()
    });
    rules.iter().partition(|rule| by_rank.contains(rule))
}
