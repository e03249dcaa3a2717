//! Finds the two writes of a fork, and says what decided between them.

use laggard_lab::{Snapshot, sentences::short_duration};
use laggard_run::check::{AnomalyKind, LossReason, WriteRecord};
use laggard_sim::{
    KeyId, SimDuration, WriteId,
    data::{CausalOrder, ClockKind, ConflictResolution, Timestamp, Version},
};

/// Two writes of the shown key that have met at a replica.
pub(super) struct Conflict<'a> {
    pub(super) rule: ConflictResolution,
    /// The write that the rule prefers. Of two siblings, it is the newer one.
    pub(super) winner: &'a WriteRecord,
    pub(super) loser: &'a WriteRecord,
    /// The number of further siblings beside these two.
    pub(super) others: usize,
    snapshot: &'a Snapshot,
}

impl<'a> Conflict<'a> {
    /// Returns the conflict that has arisen since the last write of the shown key.
    pub(super) fn latest(snapshot: &'a Snapshot) -> Option<Self> {
        let key = snapshot.focus;
        let settings = snapshot.run.simulation().settings();
        let rule = settings.conflict_resolution(key);
        if settings.is_crdt(key) || rule.uses_log_order() {
            return None;
        }
        let newest = snapshot.run.ledger().records(key).last()?;
        if rule.keeps_siblings() {
            Self::among_siblings(snapshot, rule, newest)
        } else {
            Self::by_timestamps(snapshot, rule, newest)
        }
    }

    /// Finds the conflict between `newest` and a sibling, under a rule that keeps concurrent
    /// writes.
    fn among_siblings(
        snapshot: &'a Snapshot,
        rule: ConflictResolution,
        newest: &'a WriteRecord,
    ) -> Option<Self> {
        let simulation = snapshot.run.simulation();
        let write = newest.version.id;
        let held = simulation
            .node_ids()
            .map(|node| simulation.held(node, snapshot.focus))
            .filter(|held| held.all_versions().len() > 1 && held.contains_id(write))
            .max_by_key(|held| held.all_versions().len())?;

        let record = |write| snapshot.run.ledger().record(snapshot.focus, write);
        let mut rivals = held
            .all_versions()
            .iter()
            .filter(|version| version.id != write);
        // A revision tree lists its winner first. Plain siblings are sorted by ID, so the newest is
        // last.
        let rival = if rule.keeps_revisions() {
            rivals.next()
        } else {
            rivals.next_back()
        };
        let rival = record(rival?.id)?;

        let is_shown = held.shows(&newest.version);
        // With a revision tree, two conflicts are not worth showing. One is an edit of the winning
        // revision whose rival had already lost, and the other is a conflict between two deletes.
        let is_settled = is_shown && was_known(rival, newest);
        let are_deletes = newest.version.value.is_tombstone() && rival.version.value.is_tombstone();
        if rule.keeps_revisions() && (is_settled || are_deletes) {
            return None;
        }
        let (winner, loser) = if is_shown {
            (newest, rival)
        } else {
            (rival, newest)
        };
        Some(Self {
            rule,
            winner,
            loser,
            others: held.all_versions().len() - 2,
            snapshot,
        })
    }

    /// Finds the write that was most recently dropped under last-write-wins, and the write that
    /// beat it.
    fn by_timestamps(
        snapshot: &'a Snapshot,
        rule: ConflictResolution,
        newest: &'a WriteRecord,
    ) -> Option<Self> {
        let key = snapshot.focus;
        let ledger = snapshot.run.ledger();
        let since = newest.accepted.step;

        let is_loser = |record: &&WriteRecord| {
            let lost_to_rival = matches!(
                record.dropped_for,
                Some((_, CausalOrder::Concurrent | CausalOrder::Before, _))
            );
            lost_to_rival && !record.superseded && record.loss_reason() != LossReason::Rewritten
        };
        let drop_step = |record: &&WriteRecord| record.dropped_for.map(|(.., at)| at.step);
        let last_loser = ledger.records(key).filter(is_loser).max_by_key(drop_step)?;
        let loser = match lost_since(snapshot, key, since).filter(is_loser) {
            Some(lost) => lost,
            None if drop_step(&last_loser) >= Some(since) => last_loser,
            None => return None,
        };
        // The write that beat the loser may itself have been beaten. Timestamps grow along this
        // chain, so the loop ends.
        let mut winner = loser;
        while let Some((next, ..)) = winner.dropped_for {
            let next = ledger.record(key, next)?;
            if !rule.prefers(&next.version, &winner.version) {
                return None;
            }
            winner = next;
        }

        let simulation = snapshot.run.simulation();
        let is_kept = simulation
            .node_ids()
            .any(|node| simulation.held(node, key).contains_id(winner.version.id));
        if !is_kept || winner.version.descends_from(&loser.version) {
            return None;
        }
        Some(Self {
            rule,
            winner,
            loser,
            others: 0,
            snapshot,
        })
    }

    /// Returns both writes in the order in which they were made.
    pub(super) fn in_order(&self) -> [&'a WriteRecord; 2] {
        if self.winner.version.id < self.loser.version.id {
            [self.winner, self.loser]
        } else {
            [self.loser, self.winner]
        }
    }

    /// Returns true if the later write was made on top of the earlier one.
    pub(super) fn is_sequence(&self) -> bool {
        let [earlier, later] = self.in_order();
        later.version.descends_from(&earlier.version)
    }

    /// Returns the newest version in the ledger from which both writes descend.
    pub(super) fn ancestor(&self) -> Option<&'a Version> {
        let ledger = self.snapshot.run.ledger();
        let [earlier, later] = self.in_order();
        let is_shared = |version: &&Version| {
            earlier.version.descends_from(version) && later.version.descends_from(version)
        };
        ledger
            .records(self.snapshot.focus)
            .map(|record| &*record.version)
            .take_while(|version| version.id < earlier.version.id)
            .filter(is_shared)
            .last()
            .or_else(|| ledger.initial_version(self.snapshot.focus))
    }

    /// Returns the sentence between the two writes in several forms, the longest first.
    pub(super) fn sentences(&self) -> Vec<String> {
        let relation = self.relation();
        let mut forms: Vec<String> = self
            .reasons()
            .iter()
            .map(|reason| format!("{relation}{reason}"))
            .collect();
        forms.push(relation);
        forms
    }

    /// Describes how the two writes are causally related.
    fn relation(&self) -> String {
        let [earlier, later] = self.in_order();
        if self.is_sequence() {
            return format!("written on top of v{}", earlier.version.number);
        }
        let limit = self.snapshot.run.simulation().settings().truncate_at;
        let may_be_truncated = |record: &WriteRecord| {
            let entries = record.version.history().entries().count();
            !self.rule.keeps_revisions() && limit.is_some_and(|limit| entries >= usize::from(limit))
        };
        let has_one_writer = earlier.writer().is_some() && earlier.writer() == later.writer();
        let relation = if may_be_truncated(earlier) || may_be_truncated(later) {
            // A truncated vector may have forgotten that one write saw the other.
            "the vectors show no order"
        } else if has_one_writer || (self.rule.keeps_revisions() && was_known(earlier, later)) {
            "neither builds on the other"
        } else {
            "neither saw the other"
        };
        relation.to_owned()
    }

    /// Returns the phrases that can follow [`Self::relation`] to say what decided the conflict, the
    /// longest first.
    fn reasons(&self) -> Vec<String> {
        if self.rule.uses_timestamps() {
            return self.timestamp_reasons();
        }
        if !self.rule.keeps_revisions() {
            return match self.others {
                0 if self.is_sequence() => vec![", but their shared vector cannot tell".to_owned()],
                0 => vec![", so both are kept".to_owned()],
                others => vec![format!("; {} siblings in all", others + 2)],
            };
        }

        let winner = &self.winner.version;
        let loser = &self.loser.version;
        let reason = if loser.value.is_tombstone() && !winner.value.is_tombstone() {
            "; an edit beats a delete"
        } else if winner.revisions.generation() > loser.revisions.generation() {
            "; the longer history wins"
        } else {
            "; all replicas pick the same winner"
        };
        vec![reason.to_owned()]
    }

    fn timestamp_reasons(&self) -> Vec<String> {
        let winner = &self.winner.version;
        let loser = &self.loser.version;
        if winner.stamp == loser.stamp {
            let rule = if winner.value == loser.value {
                "; equal timestamps"
            } else if winner.value.is_tombstone() {
                "; at equal stamps a delete wins"
            } else {
                "; at equal stamps the larger value wins"
            };
            return vec![rule.to_owned()];
        }
        let mut reasons = Vec::new();
        let later_write_loses = loser.id > winner.id;
        if later_write_loses && let Some(clock) = self.wrong_clock() {
            let conjunction = if self.is_sequence() { "but" } else { "and" };
            reasons.push(format!(", {conjunction} {clock}"));
        }
        if self.is_sequence() {
            reasons.push(", but stamped earlier".to_owned());
        } else {
            reasons.push("; later timestamp wins".to_owned());
        }
        reasons
    }

    /// Names the wrong clock that has put the stamps out of order: `the clock of ams is 5 s ahead`.
    fn wrong_clock(&self) -> Option<String> {
        let simulation = self.snapshot.run.simulation();
        if simulation.settings().clocks == ClockKind::Lamport {
            return None;
        }
        // Blame a clock only if its present skew explains the timestamp to within a tenth. A client
        // may also have chosen the timestamp.
        let error_of = |record: &WriteRecord| {
            let error = i128::from(record.version.stamp.time) - i128::from(record.accepted.at.0);
            let skew = i128::from(simulation.skew(record.coordinator));
            if (error - skew).abs() * 10 <= skew.abs() {
                skew
            } else {
                0
            }
        };
        let fast = error_of(self.winner);
        let slow = -error_of(self.loser);
        let (record, error, direction) = if fast >= slow {
            (self.winner, fast, "ahead")
        } else {
            (self.loser, slow, "behind")
        };
        let error = u64::try_from(error).ok().filter(|error| *error > 0)?;
        let name = self.snapshot.replica_name(record.coordinator);
        let error = short_duration(SimDuration(error));
        Some(format!("the clock of {name} is {error} {direction}"))
    }

    /// Returns the timestamps of both writes in the order in which the writes were made, with
    /// enough precision to tell them apart.
    pub(super) fn stamps(&self) -> [String; 2] {
        let stamps = self.in_order().map(|record| record.version.stamp);
        if self.snapshot.run.simulation().settings().clocks == ClockKind::Lamport {
            return stamps.map(|stamp| stamp.time.to_string());
        }
        stamp_texts(stamps)
    }
}

/// Returns true if the replica that accepted `later` already had `earlier`.
fn was_known(earlier: &WriteRecord, later: &WriteRecord) -> bool {
    let since = earlier.reflected(later.coordinator);
    earlier.version.id < later.version.id && since.is_some_and(|since| since <= later.accepted.at)
}

/// Returns the last write of `key` that was lost in or after `step`.
fn lost_since(snapshot: &Snapshot, key: KeyId, step: u64) -> Option<&WriteRecord> {
    let ledger = snapshot.run.ledger();
    let write: WriteId = ledger
        .anomalies()
        .iter()
        .rev()
        .take_while(|anomaly| anomaly.at.step >= step)
        .find(|anomaly| anomaly.kind == AnomalyKind::LostWrite && anomaly.key == key)?
        .write?;
    ledger.record(key, write)
}

/// Formats two timestamps in seconds, with enough decimals to differ. If the times are equal, adds
/// the counts of a hybrid clock.
fn stamp_texts(stamps: [Timestamp; 2]) -> [String; 2] {
    let [one, other] = stamps;
    if one.time == other.time {
        return stamps.map(|stamp| {
            let time = seconds(stamp.time, 1);
            if one.count == other.count {
                time
            } else {
                format!("{time} +{}", stamp.count)
            }
        });
    }
    let decimals = [1, 2, 3, 6]
        .into_iter()
        .find(|decimals| seconds(one.time, *decimals) != seconds(other.time, *decimals))
        .unwrap_or(9);
    stamps.map(|stamp| seconds(stamp.time, decimals))
}

/// Formats nanoseconds as seconds. `decimals` must be between 1 and 9.
fn seconds(nanos: i64, decimals: u32) -> String {
    let unit = 10_u64.pow(9 - decimals);
    let units = (nanos.unsigned_abs() + unit / 2) / unit;
    let scale = 10_u64.pow(decimals);
    let sign = if nanos < 0 && units > 0 { "-" } else { "" };
    let width = decimals as usize;
    format!("{sign}{}.{:0width$} s", units / scale, units % scale)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_stamps_never_look_equal() {
        let texts = |one, other| stamp_texts([Timestamp::at(one), Timestamp::at(other)]);
        assert_eq!(texts(2_100_000_000, 2_560_000_000), ["2.1 s", "2.6 s"]);
        assert_eq!(texts(2_100_000_000, 2_103_000_000), ["2.100 s", "2.103 s"]);
        assert_eq!(texts(0, 1), ["0.000000000 s", "0.000000001 s"]);
        assert_eq!(texts(-4_500_000_000, -1), ["-4.5 s", "0.0 s"]);
        assert_eq!(texts(7, 7), ["0.0 s", "0.0 s"]);
        let hybrid = [0, 3].map(|count| Timestamp {
            time: 5_000_000_000,
            count,
        });
        assert_eq!(stamp_texts(hybrid), ["5.0 s +0", "5.0 s +3"]);
    }
}
