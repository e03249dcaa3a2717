//! Finds the writes of a conflict, and says what decided between them.

use laggard_run::{
    Timeline,
    check::{AnomalyKind, LossReason, WriteRecord},
};
use laggard_sim::{
    KeyId, SharedSort,
    data::{CausalOrder, ConflictResolution, Timestamp, Version},
};

use super::{
    tiebreak::{Tiebreak, WritePair, stamp_texts},
    words::RunWords,
};

const UNSEEN: &str = "neither saw the other";

/// Writes of one key that have met at a replica.
#[derive(Debug)]
pub struct Conflict<'a> {
    /// The rule that decides between them.
    pub rule: ConflictResolution,
    /// The write that the rule prefers. Of siblings, it is the newest.
    pub winner: &'a WriteRecord,
    /// The write that has lost most recently, or the winner's nearest rival.
    pub loser: &'a WriteRecord,
    /// All writes, in the order in which they were made.
    pub writes: Vec<&'a WriteRecord>,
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

    fn new(
        words: RunWords<'a>,
        rule: ConflictResolution,
        [winner, loser]: [&'a WriteRecord; 2],
        others: impl Iterator<Item = &'a WriteRecord>,
    ) -> Self {
        let mut writes: Vec<_> = others.chain([winner, loser]).collect();
        writes.shared_sort_by_key(|record| record.version.id);
        writes.dedup_by_key(|record| record.version.id);
        Self {
            rule,
            winner,
            loser,
            writes,
            words,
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
        // A deleted revision that has lost is no conflict any more.
        let siblings = held.all_versions().iter();
        let siblings = siblings.filter(|it| !(rule.keeps_revisions() && it.value.is_tombstone()));
        let others = siblings.filter_map(|version| record(version.id));
        Some(Self::new(words, rule, [winner, loser], others))
    }

    /// Finds the write that was most recently dropped under last-write-wins, the write that beat it,
    /// and the others that have lost to that one since `newest` was made.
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
        let loser = match lost_since(words, since).next().filter(is_loser) {
            Some(lost) => lost,
            None if drop_step(&last_loser) >= Some(since) => last_loser,
            None => return None,
        };
        // The write that beat a loser may itself have been beaten. Timestamps grow along this
        // chain, so the loop ends.
        let winner_against = |loser: &'a WriteRecord| {
            let mut winner = loser;
            while let Some(dropped) = winner.dropped_for {
                let next = ledger.record(key, dropped.winner)?;
                if !rule.prefers(&next.version, &winner.version) {
                    return None;
                }
                winner = next;
            }
            (!winner.version.descends_from(&loser.version)).then_some(winner)
        };
        let winner = winner_against(loser)?;
        let simulation = words.simulation();
        let mut nodes = simulation.node_ids();
        if !nodes.any(|node| simulation.held(node, key).contains_id(winner.version.id)) {
            return None;
        }
        let dropped = ledger
            .records(key)
            .filter(|it| drop_step(it) >= Some(since));
        let others = dropped.chain(lost_since(words, since)).filter(|other| {
            is_loser(other)
                && winner_against(other).is_some_and(|it| it.version.id == winner.version.id)
        });
        Some(Self::new(words, rule, [winner, loser], others))
    }

    /// Returns true if there are two writes, and the later was made on top of the earlier one.
    pub fn is_sequence(&self) -> bool {
        matches!(self.writes[..], [earlier, later] if later.version.descends_from(&earlier.version))
    }

    /// Returns the newest version in the ledger from which all writes descend.
    pub fn ancestor(&self) -> Option<&'a Version> {
        let ledger = self.words.ledger();
        let is_shared = |version: &&Version| {
            let mut writes = self.writes.iter();
            writes.all(|write| write.version.descends_from(version))
        };
        ledger
            .records(self.words.key)
            .map(|record| &*record.version)
            .take_while(|version| version.id < self.writes[0].version.id)
            .filter(is_shared)
            .last()
            .or_else(|| ledger.initial_version(self.words.key))
    }

    /// Returns the sentence beside the writes in several forms, the longest first.
    pub fn sentences(&self) -> Vec<String> {
        let (relation, reasons) = match self.writes[..] {
            [earlier, later] => (self.relation(earlier, later), self.reasons()),
            _ => (self.relation_of_all(), Vec::from_iter(self.common_reason())),
        };
        let forms = reasons.iter().map(|reason| format!("{relation}{reason}"));
        forms.chain([relation.clone()]).collect()
    }

    /// Returns true if each loser has an earlier timestamp, and no wrong clock or retry is to blame.
    pub fn is_won_by_latest_stamp(&self) -> bool {
        let words = self.words;
        let write = |record: &WriteRecord| words.write(words.key, record.version.id);
        let is_earlier = |loser: &&WriteRecord| {
            let (Some(winner), Some(loser)) = (&write(self.winner), &write(loser)) else {
                return false;
            };
            let pair = WritePair {
                words,
                winner,
                loser,
            };
            matches!(
                pair.tiebreak(),
                Tiebreak::LaterStamp { .. } | Tiebreak::SameClient
            )
        };
        let writes = self.writes.iter();
        let mut losers = writes.filter(|it| it.version.id != self.winner.version.id);
        self.rule.uses_timestamps() && losers.all(is_earlier)
    }

    /// Describes how three or more writes are causally related.
    fn relation_of_all(&self) -> String {
        let is_unseen = |(index, later): (usize, &&WriteRecord)| {
            let mut earlier = self.writes[..index].iter();
            earlier.all(|earlier| self.relation(earlier, later) == UNSEEN)
        };
        if self.writes.iter().enumerate().all(is_unseen) {
            "none saw the others".to_owned()
        } else {
            format!("{} writes conflict", self.writes.len())
        }
    }

    /// Returns the phrase that says what has decided among three or more writes.
    fn common_reason(&self) -> Option<String> {
        if self.rule.uses_timestamps() {
            let is_plain = self.is_won_by_latest_stamp();
            is_plain.then(|| "; latest timestamp wins".to_owned())
        } else {
            (!self.rule.keeps_revisions()).then(|| ", so all are kept".to_owned())
        }
    }

    /// Describes how two writes are causally related.
    fn relation(&self, earlier: &WriteRecord, later: &WriteRecord) -> String {
        if later.version.descends_from(&earlier.version) {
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
            UNSEEN
        };
        relation.to_owned()
    }

    /// Returns the phrases that can follow [`Self::relation`] to say what decided the conflict, the
    /// longest first.
    fn reasons(&self) -> Vec<String> {
        if !self.rule.uses_timestamps() && !self.rule.keeps_revisions() {
            let reason = if self.is_sequence() {
                ", but their shared vector cannot tell"
            } else {
                ", so both are kept"
            };
            return vec![reason.to_owned()];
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

    /// Returns the timestamp of each write, with enough precision to tell them apart.
    pub fn stamps(&self) -> Vec<String> {
        let stamps: Vec<_> = self.writes.iter().map(|it| it.version.stamp).collect();
        let clocks = self.words.simulation().settings().clocks;
        // The pair whose texts need the most digits sets the precision of each.
        let text = |own: &Timestamp| {
            let others = stamps.iter().filter(|other| !std::ptr::eq(*other, own));
            let texts = others.map(|other| stamp_texts([*own, *other], clocks));
            texts.map(|[text, _]| text).max_by_key(String::len)
        };
        stamps.iter().filter_map(text).collect()
    }
}

/// Returns true if the replica that accepted `later` already had `earlier`.
fn was_known(earlier: &WriteRecord, later: &WriteRecord) -> bool {
    let since = earlier.reflected(later.coordinator);
    earlier.version.id < later.version.id && since.is_some_and(|since| since <= later.accepted.time)
}

/// Returns the writes of the key that were lost in or after `step`, the last one first.
fn lost_since(words: RunWords<'_>, step: u64) -> impl Iterator<Item = &WriteRecord> {
    let ledger = words.ledger();
    let newest_first = ledger.anomalies().iter().rev();
    newest_first
        .take_while(move |anomaly| anomaly.position.step >= step)
        .filter(move |anomaly| anomaly.kind == AnomalyKind::LostWrite && anomaly.key == words.key)
        .filter_map(move |anomaly| ledger.record(words.key, anomaly.write?))
}
