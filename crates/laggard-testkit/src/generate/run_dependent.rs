//! Random commands about the messages, clients and members that a run has at some moment.

use laggard_sim::{
    ClientId, KeyId, NodeId, SimDuration, Simulation,
    action::{
        CausalContext, ClientChange, ClientOperation, Command, KeyOperation, MemberChange,
        MessageFault, NewReplica, TimeoutHandling, WriteRetries,
    },
    data::Value,
    net::{ClientCut, ClientMessage, PartitionShape},
};

use super::{dice::Dice, leaderless::any_guest};

/// Returns `None` if the command would concern a message, and none is in flight.
pub(super) fn any_command(dice: &mut Dice<'_>, simulation: &Simulation) -> Option<Command> {
    let client = ClientId::at(dice.below(simulation.clients().len()));
    let node = NodeId::at(dice.below(simulation.replicas().len()));
    Some(match dice.below(14) {
        0 => Command::read(client, KeyId(0)),
        1..=3 => any_write_at_primary(dice, simulation, client),
        4 | 5 => any_message_fault(dice, simulation)?,
        6 | 7 => any_client_fault(dice, client, node),
        8 => Command::Join(any_guest(dice, simulation.scenario())),
        9 => Command::Leave(client),
        10 => {
            let retries = WriteRetries {
                has_key: dice.one_in(2),
                ..WriteRetries::USUAL
            };
            let change = ClientChange {
                on_timeout: Some(TimeoutHandling::Retry(retries)),
                ..ClientChange::default()
            };
            Command::SetClient { client, change }
        }
        _ => Command::Members(any_member_change(dice, simulation, node)),
    })
}

/// Returns a write that may expire, at a member that acts as primary if there is one.
fn any_write_at_primary(dice: &mut Dice<'_>, simulation: &Simulation, client: ClientId) -> Command {
    let primaries: Vec<NodeId> = simulation.primaries().collect();
    let action = KeyOperation::Write {
        value: Value::Number(dice.signed(1_000)),
        context: CausalContext::Last,
        stamp: None,
        ttl: dice
            .pick(&[None, None, Some(100), Some(2_000)])
            .map(SimDuration::millis),
    };
    Command::Submit(ClientOperation {
        node: primaries.get(dice.below(primaries.len())).copied(),
        ..ClientOperation::new(client, KeyId(0), action)
    })
}

fn any_message_fault(dice: &mut Dice<'_>, simulation: &Simulation) -> Option<Command> {
    let mut ids: Vec<_> = simulation.messages().map(|message| message.id).collect();
    ids.sort_unstable();
    let id = *ids.get(dice.below(ids.len()))?;
    let fault = match dice.below(5) {
        0 => MessageFault::Deliver,
        1 => MessageFault::Drop,
        2 => MessageFault::Duplicate,
        3 => MessageFault::Delay(SimDuration::micros(1 + dice.below_u64(60_000))),
        _ => MessageFault::Hold,
    };
    Some(Command::Message { id, fault })
}

fn any_client_fault(dice: &mut Dice<'_>, client: ClientId, node: NodeId) -> Command {
    let message = dice.pick(&[ClientMessage::Request, ClientMessage::Answer]);
    let only = dice.pick(&[None, Some(message)]);
    let shape = match dice.below(4) {
        0 => return Command::DropNext(message, client),
        1 => PartitionShape::Clients(ClientCut::Isolate(vec![client])),
        2 => PartitionShape::GroupsWithClients {
            groups: vec![vec![node]],
            clients: vec![vec![client]],
        },
        _ => PartitionShape::Clients(ClientCut::Link { client, node, only }),
    };
    Command::partition(shape)
}

fn any_member_change(dice: &mut Dice<'_>, simulation: &Simulation, node: NodeId) -> MemberChange {
    let new = |bootstrap| NewReplica {
        bootstrap,
        ..simulation.proposed_replica()
    };
    match dice.below(10) {
        0 | 1 => MemberChange::Add(new(true).into()),
        2 => MemberChange::Add(new(false).into()),
        3..=5 => MemberChange::Remove { node, force: false },
        6 | 7 => MemberChange::Rejoin(node),
        8 => MemberChange::Replace(node),
        _ => MemberChange::Cleanup(None),
    }
}
