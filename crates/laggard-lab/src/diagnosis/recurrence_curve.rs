//! How often an anomaly recurs when the run continues with new seeds from each of several moments.
//!
//! Every moment uses the same seeds. Two moments therefore differ only in the random draws between
//! them, and their runs can be compared in pairs.

use std::cmp::Reverse;

use laggard_run::check::AnomalyKind;
use laggard_sim::RunPosition;

use crate::sentences::{RecurrenceFinding, recurrence_heading, recurrence_text};

/// The number of moments that are spread evenly over the steps.
const EVEN_MOMENTS: usize = 24;
/// The maximum number of moments, including those that are added to narrow down a change.
const MAX_MOMENTS: usize = 64;

/// A moment of the run, and the results of the runs that continued from it with new seeds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecurrenceMoment {
    /// The position of the moment. `None` means before the start, when not even the phases of the
    /// timers had been drawn.
    pub at: Option<RunPosition>,
    /// One bit for each run: set if the anomaly returned.
    pub(super) outcomes: u128,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SurveyState {
    Running,
    Complete,
    /// The control run, which uses the original seed, did not show the anomaly.
    Unrepeatable,
}

/// The share of runs in which an anomaly recurs, for each moment that a survey has tried.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecurrenceCurve {
    /// The kind of the anomaly.
    pub kind: AnomalyKind,
    /// The position of the anomaly in the original run.
    pub anomaly_at: RunPosition,
    /// The number of runs from each moment; at most 128.
    pub runs: u32,
    /// The moments, earliest first.
    pub moments: Vec<RecurrenceMoment>,
    pub(super) state: SurveyState,
}

impl RecurrenceMoment {
    /// The number of runs in which the anomaly returned.
    pub fn returns(self) -> u32 {
        self.outcomes.count_ones()
    }

    fn step(self) -> Option<u64> {
        self.at.map(|at| at.step)
    }
}

/// Two neighbouring moments.
#[derive(Debug, Clone, Copy)]
struct MomentPair {
    before: RecurrenceMoment,
    after: RecurrenceMoment,
}

/// The steps between two neighbouring moments.
#[derive(Debug, Clone, Copy)]
struct Gap {
    length: u64,
    middle: u64,
}

impl MomentPair {
    fn rise(self) -> i64 {
        i64::from(self.after.returns()) - i64::from(self.before.returns())
    }

    /// Returns true if the share changes by at least a tenth, and by at least three standard
    /// deviations of a sign test (`McNemar`'s).
    fn is_significant(self, runs: u32) -> bool {
        let differing = i64::from((self.before.outcomes ^ self.after.outcomes).count_ones());
        self.rise().abs() * 10 >= i64::from(runs) && self.rise().pow(2) >= 9 * differing
    }

    /// Returns `None` if no step lies between the two moments.
    fn gap(self) -> Option<Gap> {
        let from = self.before.step()?;
        let to = self.after.step()?;
        (to - from > 1).then(|| Gap {
            length: to - from,
            middle: from.midpoint(to),
        })
    }
}

impl RecurrenceCurve {
    /// Returns the conclusion that the curve supports so far.
    pub fn finding(&self) -> RecurrenceFinding {
        let since = self
            .moments
            .first()
            .and_then(|first| first.at)
            .map(|at| at.at);
        let runs = self.runs;
        let total = self.moments.iter().map(|_| self.runs).sum();
        match self.state {
            SurveyState::Running => return RecurrenceFinding::Trying { total },
            SurveyState::Unrepeatable => return RecurrenceFinding::Unrepeatable,
            SurveyState::Complete => {}
        }
        if self.moments.iter().all(|moment| moment.returns() == runs) {
            return RecurrenceFinding::Always { runs, since };
        }
        match self.greatest_rise().filter(|pair| pair.gap().is_none()) {
            Some(MomentPair {
                before,
                after: after @ RecurrenceMoment { at: Some(at), .. },
            }) => RecurrenceFinding::TurningPoint {
                at,
                returns: (before.returns(), after.returns()),
                runs,
                since,
            },
            _ => RecurrenceFinding::NoSingleStep { runs, since },
        }
    }

    /// The position right after the step that raised the share most.
    pub fn turning_point(&self) -> Option<RunPosition> {
        if let RecurrenceFinding::TurningPoint { at, .. } = self.finding() {
            Some(at)
        } else {
            None
        }
    }

    /// Returns a heading for the curve and a sentence with its conclusion.
    pub fn sentences(&self) -> [String; 2] {
        [
            recurrence_heading(self.kind, self.anomaly_at.at),
            recurrence_text(self.finding()),
        ]
    }

    fn pairs(&self) -> impl Iterator<Item = MomentPair> {
        self.moments.windows(2).map(|pair| MomentPair {
            before: pair[0],
            after: pair[1],
        })
    }

    fn significant_pairs(&self) -> impl Iterator<Item = MomentPair> {
        self.pairs().filter(|pair| pair.is_significant(self.runs))
    }

    /// Returns the pair with the greatest significant rise. Among equal ones, the earliest wins.
    fn greatest_rise(&self) -> Option<MomentPair> {
        self.significant_pairs()
            .filter(|pair| pair.rise() > 0)
            .min_by_key(|pair| Reverse(pair.rise()))
    }

    /// Returns the step to try next: within the greatest rise, else in the widest gap, else within
    /// any other significant change.
    pub(super) fn next_step(&self) -> Option<u64> {
        if self.moments.len() >= MAX_MOMENTS {
            return None;
        }
        if let Some(gap) = self.greatest_rise().and_then(MomentPair::gap) {
            return Some(gap.middle);
        }
        let gaps = self.pairs().filter_map(MomentPair::gap);
        if let Some(widest) = gaps.min_by_key(|gap| Reverse(gap.length))
            && widest.length > self.steps() / EVEN_MOMENTS as u64
        {
            return Some(widest.middle);
        }
        let gap = self.significant_pairs().find_map(MomentPair::gap)?;
        Some(gap.middle)
    }

    /// Returns the number of steps from the first moment to the anomaly.
    fn steps(&self) -> u64 {
        let first_step = self.moments.first().and_then(|first| first.step());
        self.anomaly_at.step - first_step.unwrap_or(0)
    }

    pub(super) fn insert(&mut self, moment: RecurrenceMoment) {
        self.moments.insert(
            self.moments.partition_point(|other| other.at < moment.at),
            moment,
        );
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::SimTime;

    use super::*;

    fn turning_step(moments: &[(u64, u128)]) -> Option<u64> {
        let at = |step| RunPosition {
            step,
            at: SimTime(step),
        };
        let moments = moments.iter().map(|&(step, outcomes)| RecurrenceMoment {
            at: Some(at(step)),
            outcomes,
        });
        let kind = AnomalyKind::StaleRead;
        let state = SurveyState::Complete;
        let curve = RecurrenceCurve {
            kind,
            anomaly_at: at(9),
            runs: 100,
            moments: moments.collect(),
            state,
        };
        curve.turning_point().map(|at| at.step)
    }

    #[test]
    fn only_a_clear_rise_in_a_single_step_is_a_turning_point() {
        let first = |runs: u32| (1_u128 << runs) - 1;
        assert_eq!(
            turning_step(&[
                (0, first(30)),
                (1, first(45)),
                (2, first(80)),
                (3, first(100))
            ]),
            Some(2)
        );
        assert_eq!(
            turning_step(&[(0, first(95)), (1, first(100))]),
            None,
            "too small"
        );
        assert_eq!(
            turning_step(&[(0, first(30)), (1, first(45) << 30)]),
            None,
            "chance explains it"
        );
        assert_eq!(
            turning_step(&[(0, first(90)), (1, first(20))]),
            None,
            "a fall"
        );
        assert_eq!(
            turning_step(&[(0, 0), (1, first(20)), (5, first(100))]),
            None,
            "a greater rise has no step"
        );
    }
}
