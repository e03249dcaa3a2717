//! Says why a fault did nothing, and what to write instead.

use std::collections::BTreeSet;

use laggard_run::Timeline;
use laggard_sim::{NodeId, Simulation, net::PartitionShape};
use laggard_support::text::pluralize;

use super::{
    fault::{Fault, Target},
    fault_watch::IdleFaults,
};
use crate::{narrate::has_first_owners, sentences::replicas_in_prose};

/// The number of faults that get a warning of their own.
const MAX_WARNINGS: usize = 5;

pub(super) fn warnings(run: &IdleFaults, timeline: &Timeline) -> Vec<String> {
    let simulation = timeline.simulation();
    // A preset without operations sets the scene for whoever opens it, or is about roles.
    let checks_data =
        simulation.scenario().has_checks() && simulation.settings().leaderless().is_some();
    if run.operations == 0 && !checks_data {
        return Vec::new();
    }
    let mut lines = BTreeSet::new();
    let mut faults = (run.faults.iter()).filter(|it| lines.insert((it.start.line, it.name)));
    let mut warnings = Vec::new();
    for fault in faults.by_ref().take(MAX_WARNINGS) {
        let place = match fault.start.line {
            0 if fault.target == Target::Clock => "`cluster.replicas`".to_owned(),
            line => format!("line {line}"),
        };
        let reason = reason(fault, run, simulation);
        warnings.push(format!("the {} ({place}): {reason}", fault.name));
    }
    if let Some(next) = faults.next() {
        let more = pluralize(faults.count() as u64 + 1, "more fault");
        warnings.push(format!(
            "{more} did nothing, from line {} on",
            next.start.line
        ));
    }
    warnings
}

fn reason(fault: &Fault, run: &IdleFaults, simulation: &Simulation) -> String {
    let start = fault.start;
    match fault.target {
        Target::Clock => {
            return "it changes the order of no two writes; write a key at the clock that is ahead, \
                    and then at another, sooner than the skew"
                .to_owned();
        }
        Target::CacheEntry => {
            return "the key is not cached then; read the key before this step".to_owned();
        }
        Target::NextMessage(..) => {
            return "no such message follows; put this step before the client's read or write"
                .to_owned();
        }
        _ => {}
    }
    if let Some(reason) = misplaced(&fault.target, run, simulation) {
        return reason;
    }
    let Some(end) = fault.end else {
        return if run.operations == start.operations {
            "it comes after the last operation, and stops nothing; move it before a write or a read"
                .to_owned()
        } else {
            unneeded(fault, run.writes)
        };
    };
    let (line, time) = (end.line, end.time);
    let is_slow = matches!(fault.target, Target::SlowLinks(_));
    if time == start.time && !is_slow {
        format!(
            "it begins and ends at {time}, so it stops no message; let time pass before line \
             {line}, as with `- pause: 1s`"
        )
    } else if fault.due > time && fault.target.separates() {
        format!(
            "it ends at {time}, while messages are in flight until {}, so it stops none; put a \
             longer `pause` before line {line}",
            fault.due
        )
    } else if end.operations == start.operations {
        format!(
            "nothing is written or read while it lasts; put a `write` and a `pause` before line {line}"
        )
    } else {
        unneeded(fault, end.writes)
    }
}

/// Returns the reason for a fault during which there were operations. `writes` counts those up to
/// its end.
fn unneeded(fault: &Fault, writes: u64) -> String {
    match fault.target {
        Target::LossyLinks(_) if writes > fault.start.writes => {
            "it loses no message with this seed; raise the `loss`, or write more often"
        }
        Target::Cache => "no request needs the cache while it lasts; read a key in that time",
        _ if writes == fault.start.writes => {
            "nothing is written while it lasts, and no read notices it; add a `write` and a \
             `pause` after it"
        }
        _ => {
            "no request and no copy of a write passes it; choose a replica or a link that they use"
        }
    }
    .to_owned()
}

/// Returns a reason if the fault is where the script's keys never come.
fn misplaced(target: &Target, run: &IdleFaults, simulation: &Simulation) -> Option<String> {
    let key = *run.keys.first()?;
    if !has_first_owners(simulation) {
        return None;
    }
    let names = simulation.names();
    let owners = run.keys.iter().flat_map(|key| simulation.owners(*key));
    let owners: BTreeSet<NodeId> = owners.collect();
    let example = || {
        let owners = simulation.owners(key).collect::<BTreeSet<_>>().into_iter();
        let owners: Vec<String> = owners.map(|node| names.node(node).to_owned()).collect();
        format!("{} is on {}", names.key(key), replicas_in_prose(&owners))
    };
    match target {
        Target::Replica(node, _) if !owners.contains(node) => {
            simulation.settings().leaderless()?;
            Some(format!(
                "{} holds none of the script's keys ({}); choose an owner, or set `n: all`",
                names.replica(*node),
                example()
            ))
        }
        Target::Partition(
            PartitionShape::Clients(_) | PartitionShape::GroupsWithClients { .. },
        ) => None,
        Target::Partition(shape) => {
            let used = || owners.union(&run.contacts);
            let separates = used().any(|from| used().any(|to| shape.blocks(*from, *to)));
            (!separates).then(|| {
                format!(
                    "it separates no replicas that hold or serve the script's keys ({}); cut off an owner",
                    example()
                )
            })
        }
        _ => None,
    }
}
