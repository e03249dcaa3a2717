//! Why a search for lost messages may miss a run that can happen. With any such gap, nothing is
//! said to be impossible.

use laggard_run::Timeline;
use laggard_sim::{
    ClientId, Simulation,
    action::{Command, Quorum, ReadTargets, RoutingPolicy},
    net::LatencyDistribution,
};

use crate::commands::OriginalCommand;

/// Something that the search leaves out. The most important comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Gap {
    /// The network loses messages by itself.
    RandomLoss,
    /// The protocol has a leader, whose streams lose nothing.
    Stream,
    RandomDelays,
    /// The seed chooses the times and peers of gossip, a client's replica, or duplicates.
    RandomChoices,
    /// What replicas believe about each other decides who takes part in an operation.
    Beliefs,
    /// Clients have messages of their own, to a cache or to try an operation again.
    Clients,
    /// The budget has ended, or a run was too long to be judged.
    Budget,
}

impl Gap {
    /// Returns the most important gap of the settings that `run` has had since its first operation.
    pub(super) fn of_run(run: &Timeline, commands: &[OriginalCommand]) -> Option<Self> {
        // Only the settings matter, so this simulation performs no events.
        let mut settings = run.restarted().simulation().clone();
        let mut gaps = Vec::from_iter(Self::of(run.simulation()));
        let mut has_begun = false;
        for original in commands {
            let command = &original.logged.command;
            let is_news = match command {
                Command::Submit(_) => !std::mem::replace(&mut has_begun, true),
                Command::Set(_)
                | Command::SetLink { .. }
                | Command::SetClient { .. }
                | Command::Join(_) => settings.apply(command, &mut Vec::new()).is_ok() && has_begun,
                _ => false,
            };
            if is_news {
                gaps.extend(Self::of(&settings));
            }
        }
        gaps.into_iter().min()
    }

    fn of(simulation: &Simulation) -> Option<Self> {
        let settings = simulation.settings();
        let links = simulation.network().profiles();
        let clients = (0..simulation.clients().len())
            .map(|index| simulation.client_policy(ClientId::at(index)));
        if links.iter().any(|link| !link.loss.is_never()) {
            Some(Self::RandomLoss)
        } else if settings.leaderless().is_none() {
            Some(Self::Stream)
        } else if links
            .iter()
            .any(|link| !matches!(link.delay, LatencyDistribution::Fixed(_)))
        {
            Some(Self::RandomDelays)
        } else if settings.anti_entropy.is_periodic()
            || links.iter().any(|link| !link.duplicate.is_never())
            || clients.clone().any(|it| it.route == RoutingPolicy::Random)
        {
            Some(Self::RandomChoices)
        } else if do_beliefs_matter(simulation) {
            Some(Self::Beliefs)
        } else if settings.cache.is_some() || clients.clone().any(|it| !it.on_timeout.gives_up()) {
            Some(Self::Clients)
        } else {
            None
        }
    }
}

/// Returns true if a coordinator that believes a replica down may turn to one that it would never
/// ask otherwise. If not, that belief only saves messages that the search loses anyway.
fn do_beliefs_matter(simulation: &Simulation) -> bool {
    /// Among this many replicas, one speculative request reaches the only one that was left out.
    const COVERED_BY_SPECULATION: usize = 3;
    let settings = simulation.settings();
    let Some(policy) = settings.leaderless() else {
        return false;
    };
    let replicas = simulation.replicas().len();
    let forms_beliefs = policy.failure_detector.is_some() || policy.partition_timeout.is_some();
    if usize::from(settings.copies) < replicas {
        return forms_beliefs || policy.quorum == Quorum::Sloppy;
    }
    let may_ask_all = policy.asks == ReadTargets::All
        || (policy.speculative.is_some() && replicas <= COVERED_BY_SPECULATION);
    forms_beliefs && !may_ask_all
}
