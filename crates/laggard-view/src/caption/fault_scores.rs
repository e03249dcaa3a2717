//! The caption below the chart of a workload, which says what the latest faults have cost.

use laggard_explain::sentences::name_list;
use laggard_run::check::{Phase, Score, StandingFault};
use laggard_support::text::pluralize;

use super::{Captions, words::first_fitting};
use crate::sentences::{Headline, level_label};

/// A fault is blamed for a share of bad requests that is more than this many times the healthy one.
const MIN_INCREASE: u128 = 2;

/// A period with the same faults and levels.
struct FaultPeriod<'a> {
    faults: &'a [StandingFault],
    level: Option<String>,
    /// The operations that were requested in the period.
    score: Score,
    /// What the period has cost, if it is a partition and the figures leave no doubt.
    price: Option<&'static str>,
}

impl Captions<'_> {
    /// Says what became of the operations that were requested during the last faults. Returns `None`
    /// if the last fault has had no operation.
    pub fn fault_scores(&self) -> Option<Headline> {
        let all = self.snapshot.run.ledger().phases();
        let is_alike = |one: &Phase, other: &Phase| {
            one.faults == other.faults && level_label(&one.settings) == level_label(&other.settings)
        };
        let mut periods = all
            .chunk_by(is_alike)
            .rev()
            .filter(|phases| !phases[0].faults.is_empty())
            .map(|phases| FaultPeriod::new(phases, all));
        let last = periods.next().filter(FaultPeriod::has_operations)?;
        let earlier: Vec<_> = periods.filter(FaultPeriod::has_operations).collect();
        if let Some(lead) = earlier.iter().find_map(|other| last.contrast_text(other)) {
            return Some(Headline::new(lead, ""));
        }
        let lead = last.price_text().unwrap_or_else(|| last.counts_text("the"));
        let rest = earlier.first().map(|other| other.counts_text("an earlier"));
        Some(Headline::new(lead, rest.unwrap_or_default()))
    }
}

impl<'a> FaultPeriod<'a> {
    /// Joins `phases`, and judges them against the healthy ones among `all`.
    fn new(phases: &'a [Phase], all: &[Phase]) -> Self {
        let level = level_label(&phases[0].settings);
        let score = total(phases.iter());
        let healthy = all.iter().filter(|phase| phase.faults.is_empty());
        let same_level = healthy
            .clone()
            .filter(|phase| level_label(&phase.settings) == level);
        // A level may be chosen just before the partition, or during it.
        let mut baseline = total(same_level);
        if baseline.operations() == 0 {
            baseline = total(healthy);
        }
        let is_partition = *phases[0].faults == [StandingFault::Partition];
        let price = if is_partition {
            price(&score, &baseline)
        } else {
            None
        };
        Self {
            faults: &phases[0].faults,
            level,
            score,
            price,
        }
    }

    fn has_operations(&self) -> bool {
        self.score.operations() > 0
    }

    /// Names the prices of two partitions, if both their levels and their prices differ.
    fn contrast_text(&self, earlier: &Self) -> Option<String> {
        let level = self.level.as_ref()?;
        let price = self.price?;
        let other_level = earlier.level.as_ref().filter(|other| *other != level)?;
        let other_price = earlier.price.filter(|other| *other != price)?;
        Some(format!(
            "At {level}, a partition cost {price}. At {other_level}, it cost {other_price}."
        ))
    }

    fn price_text(&self) -> Option<String> {
        let price = self.price?;
        let stale = pluralize(self.score.stale_reads, "stale read");
        let failed = pluralize(self.score.failed(), "failed request");
        let opening = match &self.level {
            Some(level) => format!("At {level}, a partition cost {price}"),
            None => format!("A partition cost {price}"),
        };
        Some(first_fitting(
            format!("{opening}: {stale}, {failed}."),
            format!("{opening}."),
        ))
    }

    fn counts_text(&self, article: &str) -> String {
        let names: Vec<_> = self
            .faults
            .iter()
            .map(|fault| fault.name().to_owned())
            .collect();
        let during = format!("Requests made in {article} {}", name_list(&names));
        let mut counts = format!(
            "{} stale, {} failed",
            self.score.stale_reads,
            self.score.failed()
        );
        if self.score.lost_writes > 0 {
            counts = format!("{counts}, {} lost", self.score.lost_writes);
        }
        let short = format!("{during}: {counts}.");
        match &self.level {
            Some(level) => first_fitting(format!("{during} ({level}): {counts}."), short),
            None => short,
        }
    }
}

fn total<'a>(phases: impl Iterator<Item = &'a Phase>) -> Score {
    let mut score = Score::default();
    for phase in phases {
        score += phase.score;
    }
    score
}

/// Returns the one property that a fault has cost. Returns `None` if it has cost both or neither, or if
/// the `healthy` cluster was not clearly better.
fn price(during: &Score, healthy: &Score) -> Option<&'static str> {
    let has_risen = |bad: fn(&Score) -> u64, all: fn(&Score) -> u64| {
        u128::from(bad(during)) * u128::from(all(healthy))
            > MIN_INCREASE * u128::from(bad(healthy)) * u128::from(all(during))
    };
    if during.failed() == 0 && has_risen(|score| score.stale_reads, Score::reads) {
        Some("consistency")
    } else if during.stale_reads + during.lost_writes == 0
        && has_risen(Score::failed, Score::operations)
    {
        Some("availability")
    } else {
        None
    }
}
