//! The law of fixes under a partition: a fix that needs the other side shows its failures,
//! or says that it depends on a client without a home.

use laggard_explain::fixes::{FixSearch, TestedFix};
use laggard_run::{
    Timeline,
    check::run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    NodeId,
    action::Command,
    net::{ClientMessage, ClientRoute},
};

use crate::support::has_succeeded;

/// If `original` has a partition, completes its `search` with every fix that the system has, and
/// checks those that help. Returns the number of operations that they send across a partition.
pub(super) fn check_crossings(original: &Timeline, mut search: FixSearch, text: &str) -> usize {
    let mut commands = original.log().iter();
    if !commands.any(|logged| matches!(logged.command, Command::Partition { .. })) {
        return 0;
    }
    search.try_everything();
    let report = search.finish();
    let all = report.named.iter().chain(&report.others);
    all.filter(|tested| tested.outcome.helps())
        .map(|tested| {
            check_fix(original, tested)
                .unwrap_or_else(|fault| panic!("{fault}: {:?}\n{text}", tested.fix.change.set))
        })
        .sum()
}

/// Returns the number of operations that the fix sends across a partition.
fn check_fix(original: &Timeline, tested: &TestedFix) -> Result<usize, &'static str> {
    let fixed = laggard_run::run(&tested.scenario, original.seed()).timeline;
    let mut crossings = 0;
    for ((before, named), (now, renamed)) in submitted(original).zip(submitted(&fixed)) {
        // The client is where the unchanged script has put it.
        let client = &original.simulation().clients()[before.client.index()];
        let side = if client.has_home {
            // Reading an index does not take a client away from its table.
            let settings = original.simulation().settings();
            named
                .filter(|node| !settings.is_index(*node))
                .unwrap_or(client.node)
        } else {
            before.contacts[0]
        };
        let Some(&far) = now.contacted().last() else {
            continue;
        };
        if before.contacts.contains(&far) || !is_cut_off(&fixed, now, side, far) {
            continue;
        }
        crossings += 1;
        let says_so = tested.crossing.is_some();
        // A step that the fix addresses to a new primary moves its client, as any step does.
        let is_placed = client.has_home && (renamed == named || renamed.is_none());
        match (has_succeeded(now), is_placed) {
            (true, true) => return Err("a client with a home gets past the partition"),
            (true, false) if !says_so => return Err("the price hides the crossing"),
            (false, _) if has_succeeded(before) && tested.rerun.new_failures() == 0 => {
                return Err("the price hides the failure");
            }
            _ => {}
        }
    }
    Ok(crossings)
}

/// Returns the operations of the script, each with the replica that its step names.
fn submitted(run: &Timeline) -> impl Iterator<Item = (&RunOperation, Option<NodeId>)> {
    run.log().iter().filter_map(|logged| match &logged.command {
        Command::Submit(asked) => Some((run.history().operation(logged.op)?, asked.node)),
        _ => None,
    })
}

/// Returns true if one partition keeps a client beside `side` from `node` during all of `operation`.
fn is_cut_off(run: &Timeline, operation: &RunOperation, side: NodeId, node: NodeId) -> bool {
    let route = ClientRoute {
        client: operation.client,
        place: Some(side),
        node,
    };
    let faults = || run.history().faults.iter();
    let is_healed = |wanted| {
        faults().any(|fault| {
            matches!(fault.kind, FaultKind::Healed { id, .. } if id == wanted)
                && operation
                    .returned
                    .is_none_or(|returned| fault.position < returned)
        })
    };
    faults().any(|fault| match &fault.kind {
        FaultKind::Partition { id, shape, .. } => {
            let blocks = |message| shape.blocks_client(route, message);
            fault.position < operation.invoked
                && !is_healed(*id)
                && (blocks(ClientMessage::Request) || blocks(ClientMessage::Answer))
        }
        _ => false,
    })
}
