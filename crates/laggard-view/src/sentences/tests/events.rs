//! Events and changes of a running cluster that no case prints.

use laggard_explain::{Narrator, sentences::CommandWords};
use laggard_sim::Fact;

use super::*;

pub(super) fn event_lines() -> Vec<String> {
    let run = laggard_testkit::play(
        "
title: Two writes and a partition
cluster: {replicas: [ams, lon, nyc]}
clients: [{name: alice, at: ams}]
data: {x: 0}
script:
  - write: {key: x, value: jam}
  - write: {key: x, value: fig}
  - partition: [[ams, lon], [nyc]]
",
    )
    .timeline;
    let narrator = Narrator { timeline: &run };
    let position = run.position();
    let events = [write_events(), fault_events(), replication_events()].concat();
    events
        .into_iter()
        .map(|kind| {
            narrator
                .sentence(&Fact { position, kind }, Detail::Full)
                .text
        })
        .collect()
}

fn write_events() -> Vec<EventKind> {
    let discarded = |why| EventKind::Discarded {
        node: LON,
        key: X,
        write: JAM,
        why,
        content: 0,
        instead: Some(FIG),
    };
    vec![
        EventKind::Redirected {
            op: OP,
            from: LON,
            to: NYC,
            guarantee: Some(SessionGuarantee::ReadYourWrites),
        },
        EventKind::CoordinatorActed {
            op: OP,
            node: AMS,
            key: X,
            action: CoordinatorAction::Forwarded { to: NYC },
        },
        discarded(DiscardReason::Resynced),
        discarded(DiscardReason::RolledBack),
    ]
}

fn fault_events() -> Vec<EventKind> {
    let message = laggard_sim::MessageId(0);
    let dropped = |kind, carries, reason| EventKind::Dropped {
        message,
        from: AMS,
        to: NYC,
        kind,
        carries,
        reason,
        content: None,
    };
    let message_fault = |fault| EventKind::MessageFault {
        message,
        from: AMS,
        to: NYC,
        fault,
    };
    vec![
        EventKind::PartitionStarted { id: PartitionId(0) },
        dropped(MessageKind::WriteAck, None, DropReason::Lost),
        dropped(MessageKind::Hint, Some(JAM), DropReason::Down),
        dropped(MessageKind::Repair, Some(JAM), DropReason::InboxFull),
        EventKind::NodeFault {
            node: NYC,
            fault: NodeFault::Crash,
            count: 2,
        },
        message_fault(MessageFault::Deliver),
        message_fault(MessageFault::Duplicate),
        message_fault(MessageFault::Hold),
    ]
}

fn replication_events() -> Vec<EventKind> {
    let region = |how| ReplicationEvent::RegionResynced {
        from: AMS,
        how,
        offset: 400,
    };
    let events = [
        region(Resync::Full),
        region(Resync::Partial { missed: 0 }),
        ReplicationEvent::NoCandidate { term: 3 },
    ];
    Vec::from(events.map(|event| EventKind::Replication { node: LON, event }))
}

pub(super) fn change_lines() -> Vec<String> {
    let link = |scope, change| Command::SetLink { scope, change };
    let rules = ClientChange {
        node: Some(NYC),
        guarantees: Some(vec![SessionGuarantee::ReadYourWrites]),
        mechanism: Some(SessionMechanism::Token),
        when_unable: Some(GuaranteeFallback::Fail),
        route: None,
        on_timeout: None,
    };
    let commands = [
        link(
            LinkSelector::OneWay { from: AMS, to: NYC },
            LinkChange::Duplicate(Probability::percent(1)),
        ),
        link(LinkSelector::All, LinkChange::Order(DeliveryOrder::Fifo)),
        link(
            LinkSelector::All,
            LinkChange::Order(DeliveryOrder::Unordered),
        ),
        Command::Join(ClientSpec::new("ben", LON)),
        Command::SetClient {
            client: ALICE,
            change: rules,
        },
        Command::Workload(WorkloadSwitch::Start),
        Command::Workload(WorkloadSwitch::Stop),
        Command::Set(SettingChange::Protocol(ProtocolOption::MaxLag(SECOND))),
        Command::Set(SettingChange::Hints(None)),
        Command::Set(SettingChange::Hints(Some(HintRules::default()))),
    ];
    let names = names();
    Vec::from(commands.map(|command| CommandWords::of(&command, &names).sentence.text))
}
