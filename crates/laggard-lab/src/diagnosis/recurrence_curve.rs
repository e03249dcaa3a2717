//! How often an anomaly returns if the run goes on with other luck from each moment, and what follows from that.
//!
//! Every moment uses the same seeds. So two moments differ only in the draws between them, and runs compare in pairs.

use std::cmp::Reverse;

use laggard_run::check::AnomalyKind;
use laggard_sim::RunPosition;

use crate::sentences::{RecurrenceFinding, recurrence_heading, recurrence_text};

/// The number of moments that are spread evenly over the steps.
const EVEN_MOMENTS: usize = 24;
/// With those that narrow down a change.
const MAX_MOMENTS: usize = 64;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecurrenceMoment {
    /// `None`: before the run began, when not even the phases of its timers were drawn.
    pub at: Option<RunPosition>,
    /// One bit for each run: set if the anomaly returned.
    pub(super) outcomes: u128,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum SurveyState {
    Running,
    Complete,
    /// A run with the luck of the line missed the anomaly.
    Unrepeatable,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecurrenceCurve {
    pub kind: AnomalyKind,
    pub anomaly_at: RunPosition,
    /// The number of runs from each moment; at most 128.
    pub runs: u32,
    /// In the order of the line.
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
struct MomentPair(RecurrenceMoment, RecurrenceMoment);

impl MomentPair {
    fn rise(self) -> i64 {
        i64::from(self.1.returns()) - i64::from(self.0.returns())
    }

    /// True if the share changes by a tenth or more, and by three standard deviations of a sign test (`McNemar`'s).
    fn is_significant(self, runs: u32) -> bool {
        let differing = i64::from((self.0.outcomes ^ self.1.outcomes).count_ones());
        self.rise().abs() * 10 >= i64::from(runs) && self.rise().pow(2) >= 9 * differing
    }

    /// The number of steps between them, and the one in the middle. `None` if there is none.
    fn gap(self) -> Option<(u64, u64)> {
        let from = self.0.step()?;
        let to = self.1.step()?;
        (to - from > 1).then(|| (to - from, from.midpoint(to)))
    }
}

impl RecurrenceCurve {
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
            Some(MomentPair(before, after @ RecurrenceMoment { at: Some(at), .. })) => {
                RecurrenceFinding::TurningPoint {
                    at,
                    returns: (before.returns(), after.returns()),
                    runs,
                    since,
                }
            }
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

    /// What the curve shows, and what follows from it.
    pub fn sentences(&self) -> [String; 2] {
        [
            recurrence_heading(self.kind, self.anomaly_at.at),
            recurrence_text(self.finding()),
        ]
    }

    fn pairs(&self) -> impl Iterator<Item = MomentPair> {
        self.moments
            .windows(2)
            .map(|pair| MomentPair(pair[0], pair[1]))
    }

    fn significant_pairs(&self) -> impl Iterator<Item = MomentPair> {
        self.pairs().filter(|pair| pair.is_significant(self.runs))
    }

    /// The first of equal ones.
    fn greatest_rise(&self) -> Option<MomentPair> {
        self.significant_pairs()
            .filter(|pair| pair.rise() > 0)
            .min_by_key(|pair| Reverse(pair.rise()))
    }

    /// The step to try next: within the greatest rise, else in the widest gap, else within any other change.
    pub(super) fn next_step(&self) -> Option<u64> {
        let widest = || {
            self.pairs()
                .filter_map(MomentPair::gap)
                .min_by_key(|(steps, _)| Reverse(*steps))
        };
        let gap = self.greatest_rise().and_then(MomentPair::gap);
        let gap = gap
            .or_else(|| widest().filter(|(steps, _)| *steps > self.steps() / EVEN_MOMENTS as u64));
        let gap = gap.or_else(|| self.significant_pairs().find_map(MomentPair::gap));
        gap.filter(|_| self.moments.len() < MAX_MOMENTS)
            .map(|(_, middle)| middle)
    }

    /// From the first moment to the anomaly.
    fn steps(&self) -> u64 {
        self.anomaly_at.step
            - self
                .moments
                .first()
                .and_then(|first| first.step())
                .unwrap_or(0)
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
