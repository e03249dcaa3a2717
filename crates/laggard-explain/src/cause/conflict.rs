//! Finds the two writes of a conflict, and says what decided between them.

use laggard_run::{
    Timeline,
    check::{AnomalyKind, LossReason, WriteRecord},
};
use laggard_sim::{
    KeyId, WriteId,
    data::{CausalOrder, ConflictResolution, Version},
};

use super::{
    tiebreak::{Tiebreak, WritePair, stamp_texts},
    words::RunWords,
};

/// Two writes of one key that have met at a replica.
#[derive(Debug)]
pub struct Conflict<'a> {
    /// The rule that decides between them.
    pub rule: ConflictResolution,
    /// The write that the rule prefers. Of two siblings, it is the newer one.
    pub winner: &'a WriteRecord,
    /// The other write.
    pub loser: &'a WriteRecord,
    /// The number of further siblings beside these two.
    others: usize,
    words: RunWords<'a>,
}

impl<'a> Conflict<'a> {
    /// Returns the conflict that has arisen since the last write of `key`. A CRDT merges its writes
    /// and a log orders them, so neither has one.
    pub fn latest(timeline: &'a Timeline, key: KeyId) -> Option<Self> {
        let words = RunWords::new(timeline, key);
        let settings = words.simulation().settings();
        let rule = settings.conflict_resolution(key);
        if settings.is_crdt(key) || rule.uses_log_order() {
            return None;
        }
        let newest = words.ledger().records(key).last()?;
        if rule.keeps_siblings() {
            Self::among_siblings(words, rule, newest)
        } else {
            Self::by_timestamps(words, rule, newest)
        }
    }

    /// Finds the conflict between `newest` and a sibling, under a rule that keeps concurrent
    /// writes.
    fn among_siblings(
        words: RunWords<'a>,
        rule: ConflictResolution,
        newest: &'a WriteRecord,
    ) -> Option<Self> {
        let simulation = words.simulation();
        let write = newest.version.id;
        let held = simulation
            .node_ids()
            .map(|node| simulation.held(node, words.key))
            .filter(|held| held.all_versions().len() > 1 && held.contains_id(write))
            .max_by_key(|held| held.all_versions().len())?;

        let record = |write| words.ledger().record(words.key, write);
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
            words,
        })
    }

    /// Finds the write that was most recently dropped under last-write-wins, and the write that
    /// beat it.
    fn by_timestamps(
        words: RunWords<'a>,
        rule: ConflictResolution,
        newest: &'a WriteRecord,
    ) -> Option<Self> {
        let key = words.key;
        let ledger = words.ledger();
        let since = newest.accepted.step;

        let is_loser = |record: &&WriteRecord| {
            let lost_to_rival = matches!(
                record.dropped_for.map(|dropped| dropped.order),
                Some(CausalOrder::Concurrent | CausalOrder::Before)
            );
            lost_to_rival && !record.superseded && record.loss_reason() != LossReason::Rewritten
        };
        let drop_step =
            |record: &&WriteRecord| record.dropped_for.map(|dropped| dropped.position.step);
        let last_loser = ledger.records(key).filter(is_loser).max_by_key(drop_step)?;
        // Prefer a write that the checker has reported as lost.
        let loser = match lost_since(words, since).filter(is_loser) {
            Some(lost) => lost,
            None if drop_step(&last_loser) >= Some(since) => last_loser,
            None => return None,
        };
        // The write that beat the loser may itself have been beaten. Timestamps grow along this
        // chain, so the loop ends.
        let mut winner = loser;
        while let Some(dropped) = winner.dropped_for {
            let next = ledger.record(key, dropped.winner)?;
            if !rule.prefers(&next.version, &winner.version) {
                return None;
            }
            winner = next;
        }

        let simulation = words.simulation();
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
            words,
        })
    }

    /// Returns both writes in the order in which they were made.
    pub fn in_order(&self) -> [&'a WriteRecord; 2] {
        if self.winner.version.id < self.loser.version.id {
            [self.winner, self.loser]
        } else {
            [self.loser, self.winner]
        }
    }

    /// Returns true if the later write was made on top of the earlier one.
    pub fn is_sequence(&self) -> bool {
        let [earlier, later] = self.in_order();
        later.version.descends_from(&earlier.version)
    }

    /// Returns the newest version in the ledger from which both writes descend.
    pub fn ancestor(&self) -> Option<&'a Version> {
        let ledger = self.words.ledger();
        let [earlier, later] = self.in_order();
        let is_shared = |version: &&Version| {
            earlier.version.descends_from(version) && later.version.descends_from(version)
        };
        ledger
            .records(self.words.key)
            .map(|record| &*record.version)
            .take_while(|version| version.id < earlier.version.id)
            .filter(is_shared)
            .last()
            .or_else(|| ledger.initial_version(self.words.key))
    }

    /// Returns the sentence between the two writes in several forms, the longest first.
    pub fn sentences(&self) -> Vec<String> {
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
        let limit = self.words.simulation().settings().truncate_at;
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
        if !self.rule.uses_timestamps() && !self.rule.keeps_revisions() {
            return match self.others {
                0 if self.is_sequence() => vec![", but their shared vector cannot tell".to_owned()],
                0 => vec![", so both are kept".to_owned()],
                others => vec![format!("; {} siblings in all", others + 2)],
            };
        }

        let words = self.words;
        let write = |record: &WriteRecord| words.write(words.key, record.version.id);
        let (Some(winner), Some(loser)) = (&write(self.winner), &write(self.loser)) else {
            return Vec::new();
        };
        let pair = WritePair {
            words,
            winner,
            loser,
        };
        let (conjunction, brief) = if self.is_sequence() {
            ("but", ", but stamped earlier")
        } else {
            ("and", "; later timestamp wins")
        };
        match pair.tiebreak() {
            Tiebreak::Revision(rule) => vec![format!("; {rule}")],
            Tiebreak::EqualStamps => vec![self.tie_rule().to_owned()],
            Tiebreak::LaterStamp { .. } | Tiebreak::SameClient => vec![brief.to_owned()],
            Tiebreak::Retry(_)
            | Tiebreak::ClientStamp(_)
            | Tiebreak::WrongClock { .. }
            | Tiebreak::InheritedStamp(_) => {
                vec![
                    format!(", {conjunction} {}", pair.reason()),
                    brief.to_owned(),
                ]
            }
        }
    }

    fn tie_rule(&self) -> &'static str {
        let winner = &self.winner.version.value;
        if *winner == self.loser.version.value {
            "; equal timestamps"
        } else if winner.is_tombstone() {
            "; at equal stamps a delete wins"
        } else {
            "; at equal stamps the larger value wins"
        }
    }

    /// Returns the timestamps of both writes in the order in which the writes were made, with
    /// enough precision to tell them apart.
    pub fn stamps(&self) -> [String; 2] {
        let stamps = self.in_order().map(|record| record.version.stamp);
        stamp_texts(stamps, self.words.simulation().settings().clocks)
    }
}

/// Returns true if the replica that accepted `later` already had `earlier`.
fn was_known(earlier: &WriteRecord, later: &WriteRecord) -> bool {
    let since = earlier.reflected(later.coordinator);
    earlier.version.id < later.version.id && since.is_some_and(|since| since <= later.accepted.time)
}

/// Returns the last write of the key that was lost in or after `step`.
fn lost_since(words: RunWords<'_>, step: u64) -> Option<&WriteRecord> {
    let ledger = words.ledger();
    let write: WriteId = ledger
        .anomalies()
        .iter()
        .rev()
        .take_while(|anomaly| anomaly.position.step >= step)
        .find(|anomaly| anomaly.kind == AnomalyKind::LostWrite && anomaly.key == words.key)?
        .write?;
    ledger.record(words.key, write)
}
