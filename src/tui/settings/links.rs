//! The settings that change all links at once. The prompt of `:link-faults` changes a single link.

use std::fmt;

use laggard_explain::sentences::short_duration;
use laggard_lab::{Snapshot, sentences::Setting};
use laggard_sim::{
    Probability, SimDuration,
    action::{Command, SettingChange},
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkSelector},
    units,
};

use super::{SettingParser, SettingState, ValueError, dial::parse_duration};

/// The latencies that `-` and `+` step through, as percentages of the preset's latency.
pub(crate) const LATENCY_STEPS: [u32; 15] = [
    1, 2, 5, 10, 20, 50, 70, 100, 150, 200, 300, 500, 1_000, 2_000, 5_000,
];

pub(super) const LATENCY: SettingParser = SettingParser {
    usage: "the delay of every link in milliseconds, such as 80, or with a unit: 2s",
    parse: |text, snapshot| {
        let span = if text.parse::<f64>().is_ok() {
            parse_duration(&format!("{text}ms"), "80")?
        } else {
            parse_duration(text, "80ms")?
        };
        // The simulation scales every delay by `latency_percent`. Divide by that here, so that the
        // delay ends up as typed.
        let unscaled =
            u128::from(span.as_nanos()) * 100 / u128::from(snapshot.view.latency_percent.max(1));
        let unscaled = u64::try_from(unscaled).unwrap_or(u64::MAX / 2);
        Ok(set_all_links(LinkChange::Delay(
            LatencyDistribution::Fixed(SimDuration(unscaled)),
        )))
    },
};

pub(super) const LOSS: SettingParser = SettingParser {
    usage: "the share of messages that get lost: 5%",
    parse: |text, _| Ok(set_all_links(LinkChange::Loss(parse_probability(text)?))),
};

pub(super) const DUPLICATION: SettingParser = SettingParser {
    usage: "the share of messages that arrive twice: 5%",
    parse: |text, _| {
        Ok(set_all_links(LinkChange::Duplicate(parse_probability(
            text,
        )?)))
    },
};

/// The usual delays of the fastest and the slowest link.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LatencyRange {
    pub(crate) fastest: SimDuration,
    pub(crate) slowest: SimDuration,
}

impl LatencyRange {
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
        Self::at_percent(snapshot.view.latency_percent, snapshot)
    }

    /// Returns the range that the links have when their delays are scaled to `percent`.
    pub(crate) fn at_percent(percent: u32, snapshot: &Snapshot) -> Self {
        let mut delays = Vec::new();
        for profile in snapshot.run.simulation().network().profiles() {
            match &profile.delay {
                LatencyDistribution::Uniform { min, max } => delays.extend([*min, *max]),
                other => delays.push(other.typical()),
            }
        }
        let scaled =
            |delay: Option<&SimDuration>| delay.copied().unwrap_or_default().scaled(percent);
        Self {
            fastest: scaled(delays.iter().min()),
            slowest: scaled(delays.iter().max()),
        }
    }
}

/// Writes `2–3 s`, `50 ms–2 s`, or one duration if both look the same.
impl fmt::Display for LatencyRange {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let from = short_duration(self.fastest);
        let to = short_duration(self.slowest);
        match (from.split_once(' '), to.split_once(' ')) {
            _ if from == to => out.write_str(&to),
            (Some((number, unit)), Some((_, other_unit))) if unit == other_unit => {
                write!(out, "{number}–{to}")
            }
            _ => write!(out, "{from}–{to}"),
        }
    }
}

fn set_all_links(change: LinkChange) -> Command {
    Command::SetLink {
        scope: LinkSelector::All,
        change,
    }
}

/// Parses a typed percentage, such as `5%`.
pub(crate) fn parse_probability(text: &str) -> Result<Probability, ValueError> {
    let parts = units::parse_share(text).map_err(ValueError::Share)?;
    Probability::new(parts).ok_or(ValueError::ShareTooLarge)
}

pub(super) fn latency(snapshot: &Snapshot) -> SettingState {
    let now = snapshot.view.latency_percent;
    SettingState::steps(
        Setting::Latency(now, snapshot.view.links.delay),
        &LATENCY_STEPS,
        now,
        |percent| Command::Set(SettingChange::LatencyPercent(percent)),
    )
}

pub(super) fn loss(snapshot: &Snapshot) -> SettingState {
    let now = snapshot.view.links.loss;
    probability_state(Setting::Loss(now), now, LinkChange::Loss)
}

pub(super) fn duplication(snapshot: &Snapshot) -> SettingState {
    let now = snapshot.view.links.duplicate;
    probability_state(Setting::Duplication(now), now, LinkChange::Duplicate)
}

fn probability_state(
    setting: Setting,
    now: Option<Probability>,
    change: fn(Probability) -> LinkChange,
) -> SettingState {
    let steps = [0, 1, 2, 5, 10, 20, 30, 50, 80, 100].map(Probability::percent);
    SettingState::steps(
        setting,
        &steps,
        now.unwrap_or(Probability::NEVER),
        |share| set_all_links(change(share)),
    )
}

pub(super) fn order(snapshot: &Snapshot) -> SettingState {
    let now = snapshot.view.links.order;
    let choices = [Some(DeliveryOrder::Fifo), Some(DeliveryOrder::Unordered)];
    SettingState::choices(Setting::Order(now), &choices, now, |order| {
        set_all_links(LinkChange::Order(order.unwrap_or(DeliveryOrder::Unordered)))
    })
}
