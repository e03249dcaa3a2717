//! The distributions that Bailis et al. fitted to latencies in production (VLDB 2012, §5.5).

use laggard_run::check::{DelayTable, WarsModel};
use laggard_sim::SimDuration;

const NANOS_PER_MILLI: f64 = 1e6;
/// Newton's method stops after this many steps, or at a step below this share of the result.
const MAX_ITERATIONS: usize = 100;
const TOLERANCE: f64 = 1e-5;

/// The one-way delays of a store.
#[derive(Debug)]
pub struct LatencyFit {
    /// The name by which users select the fit.
    pub name: &'static str,
    /// The system that was measured.
    pub about: &'static str,
    write: ParetoExponential,
    /// The delays of acknowledgements, of reads, and of the answers to reads.
    others: ParetoExponential,
    distance: SimDuration,
}

/// A mixture of a Pareto body and an exponential tail, in milliseconds.
#[derive(Debug, PartialEq)]
struct ParetoExponential {
    pareto_share: f64,
    scale: f64,
    shape: f64,
    rate: f64,
}

const SSD: ParetoExponential = ParetoExponential {
    pareto_share: 0.9122,
    scale: 0.235,
    shape: 10.0,
    rate: 1.66,
};
const DISK: ParetoExponential = ParetoExponential {
    pareto_share: 0.38,
    scale: 1.05,
    shape: 1.51,
    rate: 0.183,
};

/// The four fits of the paper.
pub static PUBLISHED_FITS: [LatencyFit; 4] = [
    LatencyFit {
        name: "lnkd-ssd",
        about: "Voldemort at LinkedIn, on SSDs",
        write: SSD,
        others: SSD,
        distance: SimDuration::ZERO,
    },
    LatencyFit {
        name: "lnkd-disk",
        about: "Voldemort at LinkedIn, on spinning disks",
        write: DISK,
        others: SSD,
        distance: SimDuration::ZERO,
    },
    LatencyFit {
        name: "ymmr",
        about: "Riak at Yammer; the shape of writes is 3.5, where the paper prints 3.35",
        write: ParetoExponential {
            pareto_share: 0.939,
            scale: 3.0,
            shape: 3.5,
            rate: 0.0028,
        },
        others: ParetoExponential {
            pareto_share: 0.982,
            scale: 1.5,
            shape: 3.8,
            rate: 0.0217,
        },
        distance: SimDuration::ZERO,
    },
    LatencyFit {
        name: "wan",
        about: "lnkd-disk with a data centre for each replica, 75 ms apart",
        write: DISK,
        others: SSD,
        distance: SimDuration::millis(75),
    },
];

impl LatencyFit {
    /// Returns the latency model for a cluster with this many replicas.
    pub fn model(&self, replicas: usize) -> WarsModel {
        let table = |delay: &ParetoExponential| {
            DelayTable::new(&|share| delay.quantile(share) * NANOS_PER_MILLI)
        };
        let others = table(&self.others);
        let write = if self.write == self.others {
            others.clone()
        } else {
            table(&self.write)
        };
        WarsModel {
            replicas,
            legs: [write, others.clone(), others.clone(), others],
            distance: self.distance,
        }
    }
}

impl ParetoExponential {
    /// Returns the delay in milliseconds below which `share` of all delays lie. Below `scale`, only
    /// the exponential part matters. Above it, the survival function is convex, so Newton's method
    /// converges from below.
    fn quantile(&self, share: f64) -> f64 {
        let exponential_share = 1.0 - self.pareto_share;
        if share <= exponential_share * (1.0 - libm::exp(-self.rate * self.scale)) {
            return -libm::log(1.0 - share / exponential_share) / self.rate;
        }
        let mut millis = self.scale;
        for _ in 0..MAX_ITERATIONS {
            let pareto = self.pareto_share * libm::pow(self.scale / millis, self.shape);
            let exponential = exponential_share * libm::exp(-self.rate * millis);
            let step = (pareto + exponential - (1.0 - share))
                / (pareto * self.shape / millis + exponential * self.rate);
            millis += step;
            if step < millis * TOLERANCE {
                break;
            }
        }
        millis
    }
}
