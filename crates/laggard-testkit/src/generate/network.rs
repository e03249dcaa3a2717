//! Random delays and changes of links.

use laggard_sim::{
    Probability, SimDuration,
    action::Command,
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkSelector},
    scenario::Scenario,
};

use super::dice::{Dice, two_nodes};

/// Returns a distribution of any kind, whose median is at most a few hundred milliseconds.
pub fn any_delay(dice: &mut Dice<'_>) -> LatencyDistribution {
    let kind = dice.below(9);
    let delay = delay_of_kind(kind, dice);
    assert_eq!(delay_kind(&delay), kind, "every delay is generated");
    delay
}

fn delay_of_kind(kind: usize, dice: &mut Dice<'_>) -> LatencyDistribution {
    let mut any_millis = |bound: u64| SimDuration::millis(1 + dice.below_u64(bound));
    match kind {
        0 => LatencyDistribution::Fixed(any_millis(100)),
        1 => {
            let min = any_millis(50);
            LatencyDistribution::Uniform {
                min,
                max: SimDuration(min.0 + any_millis(100).0),
            }
        }
        2 => LatencyDistribution::Exponential {
            mean: any_millis(60),
        },
        3 => LatencyDistribution::Normal {
            mean: any_millis(60),
            deviation: any_millis(60),
        },
        4 => LatencyDistribution::Lognormal {
            median: any_millis(40),
            sigma: 0.7,
        },
        5 => LatencyDistribution::Pareto {
            scale: any_millis(20),
            shape: 1.5,
        },
        6 => LatencyDistribution::Mixture(
            [
                (
                    Probability::percent(80),
                    LatencyDistribution::Fixed(any_millis(20)),
                ),
                (
                    Probability::percent(20),
                    LatencyDistribution::Fixed(any_millis(400)),
                ),
            ]
            .into(),
        ),
        7 => {
            LatencyDistribution::Empirical([any_millis(10), any_millis(50), any_millis(300)].into())
        }
        _ => LatencyDistribution::Quantiles(
            [
                (Probability::NEVER, SimDuration::ZERO),
                (Probability::ALWAYS, any_millis(200)),
            ]
            .into(),
        ),
    }
}

fn delay_kind(delay: &LatencyDistribution) -> usize {
    match delay {
        LatencyDistribution::Fixed(_) => 0,
        LatencyDistribution::Uniform { .. } => 1,
        LatencyDistribution::Exponential { .. } => 2,
        LatencyDistribution::Normal { .. } => 3,
        LatencyDistribution::Lognormal { .. } => 4,
        LatencyDistribution::Pareto { .. } => 5,
        LatencyDistribution::Mixture(_) => 6,
        LatencyDistribution::Empirical(_) => 7,
        LatencyDistribution::Quantiles(_) => 8,
    }
}

pub(super) fn any_scope(dice: &mut Dice<'_>, scenario: &Scenario) -> LinkSelector {
    let kind = dice.below(3);
    let (a, b) = two_nodes(dice, scenario);
    let scope = match kind {
        0 => LinkSelector::All,
        1 => LinkSelector::Between(a, b),
        _ => LinkSelector::OneWay { from: a, to: b },
    };
    let generated = match scope {
        LinkSelector::All => 0,
        LinkSelector::Between(..) => 1,
        LinkSelector::OneWay { .. } => 2,
    };
    assert_eq!(kind, generated, "every scope is generated");
    scope
}

pub(super) fn any_link_change(dice: &mut Dice<'_>) -> LinkChange {
    let kind = dice.below(4);
    let change = match kind {
        0 => LinkChange::Delay(any_delay(dice)),
        1 => LinkChange::Loss(Probability::percent(u32::from(dice.small(101)))),
        2 => LinkChange::Duplicate(Probability::percent(u32::from(dice.small(101)))),
        _ => LinkChange::Order(dice.pick(&[DeliveryOrder::Fifo, DeliveryOrder::Unordered])),
    };
    let generated = match &change {
        LinkChange::Delay(_) => 0,
        LinkChange::Loss(_) => 1,
        LinkChange::Duplicate(_) => 2,
        LinkChange::Order(DeliveryOrder::Fifo | DeliveryOrder::Unordered) => 3,
    };
    assert_eq!(kind, generated, "every change is generated");
    change
}

/// Returns the commands that give all links `delay`, and in a third of the runs some loss.
pub(super) fn any_links(dice: &mut Dice<'_>, delay: LatencyDistribution) -> Vec<Command> {
    let mut commands = vec![change_all_links(LinkChange::Delay(delay))];
    if dice.one_in(3) {
        commands.push(change_all_links(LinkChange::Loss(Probability::percent(10))));
    }
    commands
}

pub(super) fn change_all_links(change: LinkChange) -> Command {
    Command::SetLink {
        scope: LinkSelector::All,
        change,
    }
}
