//! An example of each event and of each change of a running cluster.

use super::*;

pub(super) fn write_events() -> Vec<EventKind> {
    use EventKind as E;
    let accepted = |version| E::Accepted {
        op: OP,
        node: AMS,
        version,
    };
    let update = |update| accepted(version(3, Value::Update(Arc::new(update))));
    let acted = |effort| E::CoordinatorActed {
        op: OP,
        node: AMS,
        key: X,
        effort,
    };
    let node = LON;
    let from = LON;
    let to = NYC;
    let guarantee = SessionGuarantee::ReadYourWrites;
    let key = X;
    let write = WriteId(1);
    vec![
        accepted(version(1, Value::text("jam"))),
        accepted(version(1, Value::Tombstone)),
        update(CrdtUpdate::Increment(2)),
        update(CrdtUpdate::Decrement(2)),
        update(CrdtUpdate::Add(Value::text("tea"))),
        update(CrdtUpdate::Remove(Value::text("tea"))),
        E::Stored {
            node,
            key,
            write,
            content: 0,
            over: None,
        },
        E::Stored {
            node,
            key,
            write: WriteId(3),
            content: 0,
            over: None,
        },
        E::HeldBack {
            node,
            key,
            write: WriteId(2),
            waits_for: write,
        },
        E::Redirected {
            op: OP,
            from,
            to,
            guarantee: Some(guarantee),
        },
        E::Deferred {
            op: OP,
            node,
            guarantee,
        },
        E::SessionMoved {
            client: ALICE,
            from,
            to,
        },
        acted(CoordinatorAction::Forwarded { to }),
        acted(CoordinatorAction::DigestsDiffered),
        acted(CoordinatorAction::Speculated { to }),
        acted(CoordinatorAction::Repaired { to, write }),
        acted(CoordinatorAction::StoodIn {
            node: LON,
            instead_of: NYC,
        }),
    ]
}

pub(super) fn hint_and_discard_events() -> Vec<EventKind> {
    use EventKind as E;
    let node = LON;
    let holder = AMS;
    let target = NYC;
    let key = X;
    let write = WriteId(1);
    let discarded = |why, instead| E::Discarded {
        node,
        key,
        write,
        why,
        content: 0,
        instead,
    };
    vec![
        E::HintStored {
            holder,
            target,
            key,
            write,
            over: None,
        },
        E::HintDelivered {
            holder,
            target,
            key,
            write,
        },
        E::HintExpired {
            holder,
            target,
            key,
            write,
        },
        E::Purged { node, key, write },
        discarded(DiscardReason::Resynced, Some(WriteId(2))),
        discarded(DiscardReason::RolledBack, Some(WriteId(2))),
        discarded(DiscardReason::Crashed, None),
    ]
}

pub(super) fn fault_events() -> Vec<EventKind> {
    use EventKind as E;
    let from = AMS;
    let to = NYC;
    let id = PartitionId(0);
    let dropped = |kind, carries, reason| E::Dropped {
        message: laggard_sim::MessageId(0),
        from,
        to,
        kind,
        carries,
        reason,
    };
    let write = Some(WriteId(1));
    let message = laggard_sim::MessageId(0);
    let mut events = vec![
        E::PartitionStarted { id },
        E::PartitionHealed { id, dropped: 1 },
        dropped(MessageKind::Write, write, DropReason::Partition(id)),
        dropped(MessageKind::WriteAck, None, DropReason::Lost),
        dropped(MessageKind::Hint, write, DropReason::Down),
        dropped(MessageKind::Repair, write, DropReason::InboxFull),
        dropped(MessageKind::Write, write, DropReason::Expired),
        E::JobWaits {
            between: [AMS, NYC],
            wait: SECOND,
        },
        E::LivenessChanged {
            by: AMS,
            about: NYC,
            belief: Liveness::Down,
        },
        E::LivenessChanged {
            by: AMS,
            about: NYC,
            belief: Liveness::Up,
        },
    ];
    events.extend(NodeFault::ALL.map(|fault| E::NodeFault {
        node: NYC,
        fault,
        count: 2,
    }));
    let faults = [
        MessageFault::Deliver,
        MessageFault::Drop,
        MessageFault::Duplicate,
        MessageFault::Hold,
        MessageFault::Delay(SECOND),
    ];
    events.extend(faults.map(|fault| E::MessageFault {
        message,
        from,
        to,
        fault,
    }));
    events
}

pub(super) fn replication_events() -> Vec<EventKind> {
    use ReplicationEvent as R;
    let term = 3;
    let offset = 400;
    let from = AMS;
    let node = AMS;
    let became = |how| R::BecamePrimary {
        term,
        replid: ReplicationId(0),
        offset,
        how,
    };
    let resynced = |how| R::Resynced {
        from,
        how,
        replid: ReplicationId(0),
        offset,
    };
    let region = |how| R::RegionResynced { from, how, offset };
    let resyncs = [
        Resync::Full,
        Resync::Partial { missed: 0 },
        Resync::Partial { missed: 128 },
    ];
    let causes = [
        PromotionCause::Promoted,
        PromotionCause::FailedOver,
        PromotionCause::TookOver,
        PromotionCause::Elected,
        PromotionCause::Restarted,
    ];
    let mut news: Vec<R> = causes.map(became).into();
    news.extend([
        R::BecameReplica {
            of: Some(AMS),
            term,
        },
        R::BecameReplica { of: None, term },
    ]);
    news.extend(resyncs.map(resynced));
    news.extend(resyncs.map(region));
    news.extend([
        R::Suspected { node },
        R::Trusted { node },
        R::AgreedDown { node, agreeing: 2 },
        R::Authorised { term, votes: 2 },
        R::NoCandidate { term },
        R::StartedElection { term },
        R::Saved { offset },
        R::StartedFullResync {
            replica: AMS,
            duration: SECOND,
        },
    ]);
    news.into_iter()
        .map(|news| EventKind::Replication { node: LON, news })
        .collect()
}

pub(super) fn config_commands() -> Vec<Command> {
    let link = |scope, change| Command::SetLink { scope, change };
    let rules = ClientChange {
        node: Some(NYC),
        guarantees: Some(vec![SessionGuarantee::ReadYourWrites]),
        mechanism: Some(SessionMechanism::Token),
        when_unable: Some(GuaranteeFallback::Fail),
        route: None,
        on_timeout: None,
    };
    let settings = [
        SettingChange::LatencyPercent(150),
        SettingChange::Copies(ReplicationFactor::InAll(2)),
        SettingChange::WriteLevel(ConsistencyLevel::Quorum),
        SettingChange::ReadLevel(ConsistencyLevel::One),
        SettingChange::AntiEntropy(None),
        SettingChange::Timeout(SECOND),
        SettingChange::MinReplicas(1),
        SettingChange::MaxLag(SECOND),
        SettingChange::Hints(None),
        SettingChange::Hints(Some(HintRules::default())),
    ];
    let mut commands = vec![
        Command::Skew {
            node: NYC,
            offset: 2_000_000_000,
        },
        link(
            LinkSelector::All,
            LinkChange::Delay(LatencyDistribution::Fixed(SECOND)),
        ),
        link(
            LinkSelector::Between(AMS, NYC),
            LinkChange::Loss(Probability::percent(5)),
        ),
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
        Command::Leave(ALICE),
        Command::SetClient {
            client: ALICE,
            change: rules,
        },
        Command::Workload(WorkloadSwitch::Start),
        Command::Workload(WorkloadSwitch::Stop),
    ];
    commands.extend(settings.map(Command::Set));
    commands
}
