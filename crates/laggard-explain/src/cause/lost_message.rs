//! A request or an answer that the network dropped, and a driver that a partition keeps from the
//! primary.

use laggard_run::check::{Anomaly, run_history::RunOperation};
use laggard_sim::{
    EventKind, NodeId, OperationOutcome, PartitionId, RunPosition,
    action::Command,
    net::{ClientMessage, ClientRoute},
    protocol::primary::MongoError,
};
use laggard_support::text::capitalize;

use super::{
    CauseKind, RunWords,
    draft::{Draft, Role},
    faults::{EpisodeKind, episodes},
    rewound,
};
use crate::sentences::in_prose;
use crate::{
    client_network::{DroppedMessage, dropped_messages, home_at, partitions_at},
    sentences::mid_sentence,
};

/// Explains a failure that the network between the client and the replicas has caused. Returns
/// `None` for any other failure.
pub(super) fn of_failure(
    run: RunWords<'_>,
    anomaly: &Anomaly,
    operation: &RunOperation,
) -> Option<Draft> {
    match operation.answer.as_ref()?.last_answer() {
        OperationOutcome::TimedOut { lost, .. } => {
            Some(of_timeout(run, anomaly, operation, (*lost)?))
        }
        OperationOutcome::Mongo(MongoError::NoPrimaryFound) => of_driver(run, anomaly, operation),
        _ => None,
    }
}

fn of_timeout(
    run: RunWords<'_>,
    anomaly: &Anomaly,
    operation: &RunOperation,
    message: ClientMessage,
) -> Draft {
    let dropped = dropped_messages(run.timeline, operation).pop();
    let partition = dropped.and_then(|dropped| dropped.partition);
    let replica = dropped.map_or_else(|| run.contact(operation), |lost| run.replica(lost.node));
    let noun = match message {
        ClientMessage::Request => format!("the request to {}", in_prose(&replica)),
        ClientMessage::Answer => format!("the response from {}", in_prose(&replica)),
    };
    let clause = drop_clause(&noun, partition);
    let kind = match partition {
        Some(_) => CauseKind::ClientCutOff,
        None => CauseKind::LostMessage,
    };
    let mut draft = Draft::new(kind, clause.clone());
    let at = dropped.map_or(anomaly.position, |dropped| dropped.position);
    let entry = draft.add(Role::Decisive, at, format!("{}.", capitalize(&clause)));
    entry.blame(dropped.and_then(|dropped| order_of(run, dropped)));
    add_partitions(run, partition.as_slice(), &mut draft);

    let mut attempts = operation.all_accepted().iter();
    let accepted = attempts.rfind(|accepted| accepted.position <= anomaly.position);
    let verb = operation.act.verb();
    let text = match accepted {
        _ if operation.act.is_read() => "The read timed out.".to_owned(),
        None => format!("The {verb} timed out, and no replica had accepted it."),
        Some(accepted) => {
            let write = run.write(operation.key, accepted.version.id);
            let coordinator = write.and_then(|write| write.coordinator);
            let replica = coordinator.map_or_else(|| "a replica".into(), |node| run.mention(node));
            if dropped.is_some_and(|dropped| accepted.position < dropped.attempt_began) {
                format!(
                    "The request timed out, although {replica} had accepted an earlier attempt."
                )
            } else {
                format!("The request timed out, although {replica} had accepted the {verb}.")
            }
        }
    };
    draft.add(Role::Trouble, anomaly.position, text);
    draft
}

/// Returns `None` unless the replica set had a primary, and partitions kept the client from it.
fn of_driver(run: RunWords<'_>, anomaly: &Anomaly, operation: &RunOperation) -> Option<Draft> {
    let client = operation.client;
    let place = home_at(run.timeline, client, operation.invoked.position);
    let active = partitions_at(run.timeline, anomaly.position);
    if active.is_empty() {
        return None;
    }
    let earlier = rewound(run.timeline, anomaly.position);
    let is_present = run.now().step <= anomaly.position.step;
    let then = earlier.as_ref().or(is_present.then_some(run.timeline))?;
    let primaries: Vec<NodeId> = then.simulation().primaries().collect();

    let mut partitions = Vec::new();
    for &node in &primaries {
        let route = ClientRoute {
            client,
            place,
            node,
        };
        let (id, _) = active.iter().find(|(_, shape)| {
            shape.blocks_client(route, ClientMessage::Request)
                || shape.blocks_client(route, ClientMessage::Answer)
        })?;
        partitions.push(*id);
    }
    let primary = run.replica(*primaries.first()?);
    let client = run.client(client);
    let summary = format!(
        "a partition cut {} off from the primary {primary}",
        mid_sentence(&client)
    );
    let mut draft = Draft::new(CauseKind::ClientCutOff, summary.clone());
    let text = format!("The driver found no primary, because {summary}.");
    draft.add(Role::Trouble, anomaly.position, text);
    add_partitions(run, &partitions, &mut draft);
    Some(draft)
}

/// Returns the lost answer to the attempt that was `accepted` at this position, if the network dropped it.
pub(super) fn lost_answer(
    run: RunWords<'_>,
    operation: &RunOperation,
    accepted: RunPosition,
) -> Option<DroppedMessage> {
    let dropped = dropped_messages(run.timeline, operation);
    dropped.into_iter().find(|dropped| {
        dropped.message == ClientMessage::Answer
            && (dropped.attempt_began..=dropped.position).contains(&accepted)
    })
}

/// Says that a message, such as `the answer`, was lost, and whether a partition dropped it.
pub(super) fn drop_clause(message: &str, partition: Option<PartitionId>) -> String {
    match partition {
        Some(_) => format!("a partition dropped {message}"),
        None => format!("{message} was lost"),
    }
}

/// Returns the position of the command that ordered the loss, or `None` if a partition caused it.
pub(super) fn order_of(run: RunWords<'_>, dropped: DroppedMessage) -> Option<RunPosition> {
    let facts = run.timeline.fact_log();
    if dropped.partition.is_some() {
        return None;
    }
    // Orders are used up in turn. If the earlier losses are forgotten, the latest is the likeliest.
    let is_same = |client, message| (client, message) == (dropped.client, dropped.message);
    let order = Command::DropNext(dropped.message, dropped.client);
    let log = run.timeline.log().iter();
    let mut orders =
        log.filter(|logged| logged.position < dropped.position && logged.command == order);
    if facts.complete_since() > RunPosition::default() {
        return orders.next_back().map(|logged| logged.position);
    }
    let earlier = facts
        .facts()
        .take_while(|fact| fact.position < dropped.position);
    let used = earlier.filter(|fact| {
        matches!(fact.kind, EventKind::ClientMessageDropped { client, message, partition: None, .. }
            if is_same(client, message))
    });
    orders.nth(used.count()).map(|logged| logged.position)
}

fn add_partitions(run: RunWords<'_>, ids: &[PartitionId], draft: &mut Draft) {
    let episodes = episodes(run.timeline).into_iter();
    draft.episodes.extend(episodes.filter(
        |episode| matches!(episode.kind, EpisodeKind::Partition(id, _) if ids.contains(&id)),
    ));
}
