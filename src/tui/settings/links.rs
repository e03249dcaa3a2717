//! The settings that change all links at once. The prompt of `:link-faults` changes a single link.

use laggard_live::{Snapshot, sentences::Setting};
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
    parse: parse_latency,
};

pub(super) const LOSS: SettingParser = SettingParser {
    usage: "the share of messages that get lost: 5%",
    parse: |text, _| probability_command(text, LinkChange::Loss),
};

pub(super) const DUPLICATION: SettingParser = SettingParser {
    usage: "the share of messages that arrive twice: 5%",
    parse: |text, _| probability_command(text, LinkChange::Duplicate),
};

fn parse_latency(text: &str, snapshot: &Snapshot) -> Result<Command, ValueError> {
    /// The delay that replaces one which does not fit into a `u64`.
    const OVERFLOW_NANOS: u64 = u64::MAX / 2;

    let typed = if text.parse::<f64>().is_ok() {
        parse_duration(&format!("{text}ms"), "80")?
    } else {
        parse_duration(text, "80ms")?
    };
    // The simulation scales every delay by `latency_percent`. Divide by that here, so that the
    // delay ends up as typed.
    let percent = u128::from(snapshot.view.latency_percent.max(1));
    let unscaled = u128::from(typed.as_nanos()) * 100 / percent;
    let nanos = u64::try_from(unscaled).unwrap_or(OVERFLOW_NANOS);
    let delay = LatencyDistribution::Fixed(SimDuration(nanos));
    Ok(set_all_links(LinkChange::Delay(delay)))
}

/// Returns the command that gives all links the typed probability of a fault.
fn probability_command(
    text: &str,
    change: fn(Probability) -> LinkChange,
) -> Result<Command, ValueError> {
    let probability = parse_probability(text)?;
    Ok(set_all_links(change(probability)))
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
    let current = snapshot.view.latency_percent;
    SettingState::steps(
        |percent| Setting::Latency(percent, snapshot.view.links.delay),
        &LATENCY_STEPS,
        current,
        |percent| Command::Set(SettingChange::LatencyPercent(percent)),
    )
}

pub(super) fn loss(snapshot: &Snapshot) -> SettingState {
    let current = snapshot.view.links.loss;
    probability_state(Setting::Loss, current, LinkChange::Loss)
}

pub(super) fn duplication(snapshot: &Snapshot) -> SettingState {
    let current = snapshot.view.links.duplicate;
    probability_state(Setting::Duplication, current, LinkChange::Duplicate)
}

fn probability_state(
    setting: fn(Option<Probability>) -> Setting,
    current: Option<Probability>,
    change: fn(Probability) -> LinkChange,
) -> SettingState {
    let steps = [0, 1, 2, 5, 10, 20, 30, 50, 80, 100].map(Probability::percent);
    let now = current.unwrap_or(Probability::NEVER);
    let set = |share| set_all_links(change(share));
    let state = SettingState::steps(|share| setting(Some(share)), &steps, now, set);
    match current {
        Some(_) => state,
        None => state.mixed(setting(None), set(now)),
    }
}

pub(super) fn order(snapshot: &Snapshot) -> SettingState {
    let current = snapshot.view.links.order;
    let choices = [Some(DeliveryOrder::Fifo), Some(DeliveryOrder::Unordered)];
    SettingState::choices(Setting::Order, &choices, current, |order| {
        set_all_links(LinkChange::Order(order.unwrap_or(DeliveryOrder::Unordered)))
    })
}
