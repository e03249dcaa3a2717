//! Latency as the time that messages take.
//!
//! The simulation multiplies the delay of every link by one percentage, and commands have the delays
//! from before that. No sentence or label gives either figure.

use std::{borrow::Cow, collections::BTreeMap, fmt};

use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{
    NodeId, RunPosition, SimDuration, Simulation,
    action::{Command, SettingChange},
    net::{LatencyDistribution, LinkChange, LinkSelector},
};

use super::short_duration_range;

/// The usual delays of the fastest and the slowest link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LatencyRange {
    /// The usual delay of the fastest link, or its lower bound if its delays are uniform.
    pub fastest: SimDuration,
    /// The usual delay of the slowest link, or its upper bound if its delays are uniform.
    pub slowest: SimDuration,
}

impl LatencyRange {
    /// Returns the range that the links have now.
    pub fn of(simulation: &Simulation) -> Self {
        Self::at_percent(simulation.network().latency_percent, simulation)
    }

    /// Returns the range that the links have when their delays are scaled to `percent`.
    pub fn at_percent(percent: u32, simulation: &Simulation) -> Self {
        let profiles = simulation.network().profiles().into_iter();
        Self::of_links(profiles.map(|profile| &profile.delay), simulation).scaled(percent)
    }

    /// A single replica has no links, so only its cache takes time.
    fn of_links<'a>(
        delays: impl Iterator<Item = &'a LatencyDistribution>,
        simulation: &Simulation,
    ) -> Self {
        if let Some(cache) = &simulation.settings().cache
            && simulation.replicas().len() == 1
        {
            return Self::of_delay(&cache.latency);
        }
        let both = |one: Self, other: Self| Self {
            fastest: one.fastest.min(other.fastest),
            slowest: one.slowest.max(other.slowest),
        };
        let none = || Self::of_delay(&LatencyDistribution::Fixed(SimDuration::ZERO));
        delays.map(Self::of_delay).reduce(both).unwrap_or_else(none)
    }

    pub(super) fn of_delay(delay: &LatencyDistribution) -> Self {
        let (fastest, slowest) = match *delay {
            LatencyDistribution::Uniform { min, max } => (min, max),
            _ => (delay.typical(), delay.typical()),
        };
        Self { fastest, slowest }
    }

    fn scaled(self, percent: u32) -> Self {
        Self {
            fastest: self.fastest.scaled(percent),
            slowest: self.slowest.scaled(percent),
        }
    }

    fn change_of(self, scope: LinkSelector) -> Command {
        let change = LinkChange::Delay(LatencyDistribution::Uniform {
            min: self.fastest,
            max: self.slowest,
        });
        Command::SetLink { scope, change }
    }
}

/// Writes `2–3 s`, `50 ms–2 s`, or one duration if both look the same.
impl fmt::Display for LatencyRange {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&short_duration_range(self.fastest, self.slowest))
    }
}

/// Returns `command` as it is put into words. If it changes a latency, it then has the times that
/// messages take after it. `run` has been given the command just before `position`, or at it.
pub fn with_true_latency<'a>(
    command: &'a Command,
    position: RunPosition,
    run: &Timeline,
) -> Cow<'a, Command> {
    let simulation = run.simulation();
    let given = run
        .log()
        .partition_point(|it| it.position.step < position.step);
    let earlier = &run.log()[..given];
    // The log may have lost its beginning, so the present network counts if it is still the same.
    let between = &run.log()[given.min(run.applied_commands())..given.max(run.applied_commands())];
    Cow::Owned(match command {
        Command::Set(SettingChange::LatencyPercent(percent)) => {
            let range = if between.iter().any(|it| new_delay(it).is_some()) {
                unscaled_range_after(earlier, simulation).scaled(*percent)
            } else {
                LatencyRange::at_percent(*percent, simulation)
            };
            range.change_of(LinkSelector::All)
        }
        Command::SetLink {
            scope,
            change: LinkChange::Delay(delay),
        } => {
            let percent = if between.iter().any(|it| new_percent(it).is_some()) {
                let last = earlier.iter().rev().find_map(new_percent);
                last.unwrap_or(simulation.scenario().network.latency_percent)
            } else {
                simulation.network().latency_percent
            };
            if percent == 100 {
                return Cow::Borrowed(command);
            }
            LatencyRange::of_delay(delay)
                .scaled(percent)
                .change_of(*scope)
        }
        _ => return Cow::Borrowed(command),
    })
}

fn new_percent(logged: &LoggedCommand) -> Option<u32> {
    match logged.command {
        Command::Set(SettingChange::LatencyPercent(percent)) => Some(percent),
        _ => None,
    }
}

fn new_delay(logged: &LoggedCommand) -> Option<(LinkSelector, &LatencyDistribution)> {
    match &logged.command {
        Command::SetLink {
            scope,
            change: LinkChange::Delay(delay),
        } => Some((*scope, delay)),
        _ => None,
    }
}

/// Returns the range of the preset's links after the `commands`.
fn unscaled_range_after(commands: &[LoggedCommand], simulation: &Simulation) -> LatencyRange {
    let scenario = simulation.scenario();
    let nodes = || (0..scenario.replicas.len()).map(NodeId::at);
    let links = nodes().flat_map(|from| nodes().map(move |to| (from, to)));
    let mut delays: BTreeMap<_, _> = links
        .filter(|(from, to)| from != to)
        .map(|(from, to)| ((from, to), &scenario.network.profile(from, to).delay))
        .collect();
    for (scope, delay) in commands.iter().filter_map(new_delay) {
        match scope {
            LinkSelector::All => delays.values_mut().for_each(|old| *old = delay),
            LinkSelector::Between(one, other) => {
                delays.extend([((one, other), delay), ((other, one), delay)]);
            }
            LinkSelector::OneWay { from, to } => delays.extend([((from, to), delay)]),
        }
    }
    LatencyRange::of_links(delays.into_values(), simulation)
}
