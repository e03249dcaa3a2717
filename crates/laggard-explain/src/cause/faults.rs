//! The partitions and outages of a run, and which of them stood in the way of a write.

use std::ops::RangeInclusive;

use laggard_run::{LoggedCommand, Timeline, check::run_history::FaultKind};
use laggard_sim::{
    ClientId, DisplayNames, NodeId, PartitionId, RunPosition, SimDuration, Simulation,
    action::{Command, HealTarget, NodeFault},
    net::PartitionShape,
};
use laggard_support::text::capitalize;

use super::{RunWords, short_name};
use crate::sentences::{
    client_cut_clause, client_list, count_word, in_prose, introduced_replicas, name_list,
    replicas_in_prose, short_duration,
};

/// A partition or an outage, from its beginning to its end.
#[derive(Debug, Clone)]
pub(super) struct Episode {
    pub(super) began: RunPosition,
    /// `None` while it lasts.
    pub(super) ended: Option<RunPosition>,
    /// The position of the command that began it.
    pub(super) command: Option<RunPosition>,
    pub(super) kind: EpisodeKind,
}

#[derive(Debug, Clone)]
pub(super) enum EpisodeKind {
    Partition(PartitionId, PartitionShape),
    Outage(NodeId, NodeFault),
}

impl Episode {
    pub(super) fn overlaps(&self, period: &RangeInclusive<RunPosition>) -> bool {
        self.began <= *period.end() && self.ended.is_none_or(|ended| ended > *period.start())
    }

    /// Returns true for a partition that stops messages between two replicas in either direction.
    pub(super) fn separates(&self, one: NodeId, other: NodeId) -> bool {
        match &self.kind {
            EpisodeKind::Partition(_, shape) => {
                shape.blocks(one, other) || shape.blocks(other, one)
            }
            EpisodeKind::Outage(..) => false,
        }
    }

    /// Returns true if the episode keeps two replicas from exchanging messages directly.
    pub(super) fn hinders(&self, one: NodeId, other: NodeId) -> bool {
        self.separates(one, other) || self.stops(one) || self.stops(other)
    }

    pub(super) fn stops(&self, replica: NodeId) -> bool {
        matches!(self.kind, EpisodeKind::Outage(node, _) if node == replica)
    }

    /// Works like [`Self::stops`], but returns false for a freeze, which needs no restart.
    pub(super) fn takes_down(&self, replica: NodeId) -> bool {
        self.stops(replica) && !matches!(self.kind, EpisodeKind::Outage(_, NodeFault::Freeze))
    }

    pub(super) fn is_cut_link(&self) -> bool {
        matches!(
            self.kind,
            EpisodeKind::Partition(_, PartitionShape::Link(..) | PartitionShape::OneWay { .. })
        )
    }

    /// Returns `a partition`, `a cut link` or `an outage`.
    pub(super) fn noun(&self) -> &'static str {
        match self.kind {
            EpisodeKind::Partition(..) if self.is_cut_link() => "a cut link",
            EpisodeKind::Partition(..) => "a partition",
            EpisodeKind::Outage(..) => "an outage",
        }
    }

    fn duration_text(&self) -> String {
        match self.ended.map(|ended| ended.time.since(self.began.time)) {
            Some(duration) if duration.as_nanos() > 0 => {
                format!(" for {}", short_duration(duration))
            }
            _ => String::new(),
        }
    }
}

/// Returns the episodes that the history remembers, up to the playhead, the oldest first.
pub(super) fn episodes(timeline: &Timeline) -> Vec<Episode> {
    let mut episodes: Vec<Episode> = Vec::new();
    for fault in timeline.history().faults.iter() {
        let at = fault.position.position;
        let mut end = |is_meant: &dyn Fn(&Episode) -> bool| {
            for episode in episodes.iter_mut().filter(|episode| is_meant(episode)) {
                episode.ended.get_or_insert(at);
            }
        };
        let kind = match &fault.kind {
            FaultKind::Partition { id, shape, .. } => EpisodeKind::Partition(*id, shape.clone()),
            FaultKind::Healed { id, .. } => {
                end(
                    &|episode| matches!(episode.kind, EpisodeKind::Partition(other, _) if other == *id),
                );
                continue;
            }
            FaultKind::Node {
                node,
                fault: NodeFault::Restart | NodeFault::Thaw,
                ..
            }
            | FaultKind::Membership { node, .. } => {
                end(&|episode| episode.stops(*node));
                continue;
            }
            FaultKind::Node { node, fault, .. } => EpisodeKind::Outage(*node, *fault),
            FaultKind::Turned(_) => continue,
        };
        episodes.push(Episode {
            began: at,
            ended: None,
            command: command_at(timeline, at),
            kind,
        });
    }
    episodes
}

/// Returns the episodes of `period` that may have kept a write at `from` from the replica `to`.
pub(super) fn obstacles(
    run: RunWords<'_>,
    from: NodeId,
    to: NodeId,
    period: &RangeInclusive<RunPosition>,
) -> Vec<Episode> {
    let mut found = episodes(run.timeline);
    found.retain(|episode| episode.overlaps(period));
    let is_direct = |episode: &Episode| episode.hinders(from, to);
    if run.simulation().settings().leaderless().is_some() || found.iter().any(is_direct) {
        found.retain(is_direct);
    } else {
        // A log may travel through a third replica, such as the leader of another region.
        let touches = |episode: &Episode, end: NodeId| {
            let mut nodes = run.simulation().node_ids();
            nodes.any(|node| episode.separates(node, end))
        };
        found.retain(|episode| touches(episode, from) || touches(episode, to));
    }
    found
}

/// Returns the position of the command whose step ended at `at`, if that step was a command.
pub(super) fn command_at(timeline: &Timeline, at: RunPosition) -> Option<RunPosition> {
    Some(timeline.logged_at(at.step)?.position)
}

/// Returns the position of the latest command before `at` for which `is_wanted` returns true.
pub(super) fn last_command(
    timeline: &Timeline,
    at: RunPosition,
    is_wanted: impl Fn(&Command) -> bool,
) -> Option<RunPosition> {
    let logged = timeline
        .log()
        .iter()
        .rev()
        .find(|logged| logged.position.step < at.step && is_wanted(&logged.command))?;
    Some(logged.position)
}

/// Says which of `episodes` ended first after the error at `failed`. The playhead may stand at that
/// error, so this reads the commands that the run has recorded beyond it.
pub(super) fn first_return(
    run: RunWords<'_>,
    episodes: &[Episode],
    failed: RunPosition,
) -> Option<(RunPosition, String)> {
    let is_healed = |episode: &Episode, target: &HealTarget| match episode.kind {
        EpisodeKind::Partition(id, _) => [HealTarget::All, HealTarget::One(id)].contains(target),
        EpisodeKind::Outage(..) => false,
    };
    let mut lasting = episodes.to_vec();
    lasting.retain(|episode| episode.ended.is_none_or(|ended| ended > failed));
    let ends_one = |logged: &&LoggedCommand| match &logged.command {
        Command::Fault(NodeFault::Thaw | NodeFault::Restart, node) => {
            lasting.iter().any(|episode| episode.stops(*node))
        }
        Command::Heal(target) => lasting.iter().any(|episode| is_healed(episode, target)),
        _ => false,
    };
    let later = run
        .timeline
        .log()
        .iter()
        .filter(|logged| logged.position >= failed);
    let endings: Vec<&LoggedCommand> = later.filter(ends_one).collect();
    let first = endings.first()?;
    let late = first.position.time.since(failed.time);
    // A script that goes on at once has only waited for the error.
    if late == SimDuration::ZERO {
        return None;
    }

    let what = match first.command {
        Command::Fault(fault, _) => {
            let replicas = endings.iter().filter_map(|logged| match logged.command {
                Command::Fault(own, node)
                    if own == fault && logged.position.time == first.position.time =>
                {
                    Some(node)
                }
                _ => None,
            });
            let verb = if fault == NodeFault::Thaw {
                "thawed"
            } else {
                "restarted"
            };
            format!(
                "{} {verb}",
                run.subject(&laggard_support::distinct(replicas))
            )
        }
        _ => "A partition was healed".to_owned(),
    };
    Some((
        first.position,
        format!("{what} {} after the error.", short_duration(late)),
    ))
}

/// Describes `episodes`, which must be sorted and not empty, as of the time of the first.
pub(super) fn episodes_text(episodes: &[Episode], simulation: &Simulation) -> String {
    let together = episodes.partition_point(|episode| episode.began.time == episodes[0].began.time);
    let (first, later) = episodes.split_at(together);
    let text = capitalize(&episodes_clause(first, simulation));
    if later.is_empty() {
        return format!("{text}.");
    }
    format!("{text}. Later, {}.", episodes_clause(later, simulation))
}

fn episodes_clause(episodes: &[Episode], simulation: &Simulation) -> String {
    let mut shapes = Vec::new();
    let mut outages = Vec::new();
    for episode in episodes {
        match &episode.kind {
            EpisodeKind::Partition(_, shape) => shapes.push(shape),
            EpisodeKind::Outage(node, fault) => outages.push((*node, *fault)),
        }
    }
    let duration = match episodes {
        [only] => only.duration_text(),
        _ => String::new(),
    };
    let mut clauses = Vec::new();
    if !shapes.is_empty() {
        clauses.push(partitions_clause(&shapes, simulation) + &duration);
    }
    if !outages.is_empty() {
        clauses.push(outages_clause(&outages, &duration, &simulation.names()));
    }
    clauses.join(", and ")
}

/// Returns the names of the regions that `nodes` make up, or `None` if they are no whole regions.
fn regions_text(nodes: &[NodeId], simulation: &Simulation) -> Option<String> {
    let settings = simulation.settings();
    let regions = settings
        .regions()?
        .names
        .iter()
        .zip(&settings.primary()?.groups);
    let mut names = Vec::new();
    let mut covered = 0;
    for (name, region) in regions {
        if region.members.iter().all(|member| nodes.contains(member)) {
            names.push(short_name(name));
            covered += region.members.len();
        }
    }
    match &names[..] {
        _ if covered != nodes.len() => None,
        [only] => Some(format!("the region {only}")),
        [_, _] | [_, _, _] => Some(format!("the regions {}", name_list(&names))),
        _ => Some(format!("{} regions", names.len())),
    }
}

/// Describes a partition into `groups`. `clients` has the clients that it names, by group.
fn sides_clause(
    groups: &[Vec<NodeId>],
    clients: &[Vec<ClientId>],
    simulation: &Simulation,
) -> String {
    let names = simulation.names();
    let side_text = |nodes: &[NodeId], clients: &[ClientId]| {
        let replicas = regions_text(nodes, simulation).unwrap_or_else(|| {
            let all = nodes.iter().map(|node| short_name(names.node(*node)));
            replicas_in_prose(&all.collect::<Vec<_>>())
        });
        match (nodes, clients) {
            ([], []) => None,
            (_, []) => Some(replicas),
            ([], _) => Some(client_list(&names, clients)),
            _ => Some(format!(
                "{replicas} (together with {})",
                client_list(&names, clients)
            )),
        }
    };
    let all = (0..names.replicas().len()).map(NodeId::at);
    let others: Vec<NodeId> = all
        .filter(|node| groups.iter().all(|group| !group.contains(node)))
        .collect();
    let sides = groups.iter().chain([&others]).enumerate();
    let sides: Vec<String> = sides
        .filter_map(|(index, nodes)| {
            side_text(nodes, clients.get(index).map_or(&[], Vec::as_slice))
        })
        .collect();
    match &sides[..] {
        [one, other] => format!("a partition separated {one} from {other}"),
        _ => format!(
            "a partition split the cluster into {} groups",
            count_word(sides.len())
        ),
    }
}

fn partitions_clause(shapes: &[&PartitionShape], simulation: &Simulation) -> String {
    let names = simulation.names();
    let name = |node: &NodeId| short_name(names.node(*node));
    match shapes {
        [PartitionShape::Isolate(node)] => {
            format!("a partition isolated {}", in_prose(&name(node)))
        }
        [PartitionShape::Link(one, other)] => {
            format!(
                "the link between {} was cut",
                replicas_in_prose(&[name(one), name(other)])
            )
        }
        [PartitionShape::OneWay { from, to }] => {
            format!(
                "the link from {} to {} was cut",
                in_prose(&name(from)),
                in_prose(&name(to))
            )
        }
        [PartitionShape::Clients(cut)] => client_cut_clause(&names, cut),
        [PartitionShape::Groups(groups)] => sides_clause(groups, &[], simulation),
        [PartitionShape::GroupsWithClients { groups, clients }] => {
            sides_clause(groups, clients, simulation)
        }
        _ => {
            let link = |shape: &&PartitionShape| match shape {
                PartitionShape::Link(one, other) => Some(format!("{}–{}", name(one), name(other))),
                PartitionShape::OneWay { from, to } => Some(format!("{}→{}", name(from), name(to))),
                PartitionShape::Groups(_)
                | PartitionShape::GroupsWithClients { .. }
                | PartitionShape::Isolate(_)
                | PartitionShape::Clients(_) => None,
            };
            let count = count_word(shapes.len());
            match shapes
                .iter()
                .map(link)
                .collect::<Option<Vec<_>>>()
                .as_deref()
            {
                Some([one, other]) => format!("the links {one} and {other} were cut"),
                Some(_) => format!("{count} links were cut"),
                None if shapes
                    .iter()
                    .any(|shape| matches!(shape, PartitionShape::Clients(_))) =>
                {
                    format!("{count} partitions began")
                }
                None => format!("{count} partitions split the cluster"),
            }
        }
    }
}

fn outages_clause(outages: &[(NodeId, NodeFault)], duration: &str, names: &DisplayNames) -> String {
    let mut replicas = Vec::new();
    for (node, _) in outages {
        let name = short_name(names.node(*node));
        if !replicas.contains(&name) {
            replicas.push(name);
        }
    }
    let all_are = |fault: NodeFault| outages.iter().all(|(_, other)| *other == fault);
    let replicas = introduced_replicas(&replicas);
    if all_are(NodeFault::Freeze) {
        format!("{replicas} froze{duration}")
    } else if !all_are(NodeFault::Crash) {
        format!("{replicas} went down{duration}")
    } else if duration.is_empty() {
        format!("{replicas} crashed")
    } else {
        format!("{replicas} crashed and was down{duration}")
    }
}
