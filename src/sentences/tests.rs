//! Every sentence with example data, by subject: `snapshots/…every_sentence.snap` is to be read as prose.

use std::{fmt::Write as _, sync::Arc};

use super::*;
use crate::{
    action::{
        AntiEntropyMode, CausalContext, ClientChange, ClientSpec, Command, ConsistencyLevel, DigestKind,
        Durability, GuaranteeFallback, HealTarget, HintHolder, HintRules, KeyOperation, LevelError,
        MessageFault, NodeFault, NodeStatus, NonPrimaryWrites, OperationKind, ReadConsistency, ReadTargets,
        ReplicationFactor, SessionGuarantee, SessionMechanism, SettingChange, SpeculationDelay,
        WorkloadSwitch,
    },
    base::{
        ClientId, KeyId, NodeId, OperationId, PartitionId, Probability, Seed, SimDuration, SimTime, WriteId,
    },
    check::{DeliveryObstacle, FinishedOperation, MissingWriteTrace, Staleness, WriteOutcome},
    data::{CausalOrder, CrdtUpdate, Dot, KeyState, RevisionPath, Timestamp, Value, Version, VersionVector},
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
    protocol::{
        CoordinatorAction, Liveness, MessageKind,
        primary::{DiscardReason, PromotionCause, ReplicationEvent, ReplicationId, Resync},
    },
    scenario::Scenario,
    sim::{CommandError, DisplayNames, DropReason, EventKind, OperationOutcome},
    timeline::{CannotTravel, Timeline},
};

const AMS: NodeId = NodeId(0);
const LON: NodeId = NodeId(1);
const NYC: NodeId = NodeId(2);
const X: KeyId = KeyId(0);
const ALICE: ClientId = ClientId(0);
const OP: OperationId = OperationId(0);
const SECOND: SimDuration = SimDuration::secs(1);

const PRESET: &str = "
title: Three cities
cluster: {replicas: [ams, lon, nyc]}
clients: [{name: alice, at: ams}]
data: {x: 0, y: 0}
script:
  - until: settled
  - until: {converged: {within: 2s}}
  - until: {not: converged}
  - until: {replica: lon, key: x, holds: jam}
  - until: {replica: lon, key: y, siblings: [jam, fig]}
  - until: {replica: lon, key: x, siblings: []}
  - until: {timed_out: 1}
  - until: {refused: {at_least: 2}}
  - until: {in_flight: 0}
  - until: {violated: read_your_writes, by: alice}
  - until: {any: [{lost_writes: {at_least: 1}}, {elapsed: 8s}]}
  - pause: 1s
";

fn scenario() -> Arc<Scenario> {
    Arc::new(Scenario::from_text("cities.yaml", PRESET.as_bytes()).expect("a preset"))
}

fn names() -> DisplayNames {
    Timeline::new(scenario(), Seed(1)).simulation().names()
}

fn version(id: u32, value: Value) -> Arc<Version> {
    Arc::new(Version {
        id: WriteId(id),
        key: X,
        value,
        stamp: Timestamp::at(0),
        dot: Dot { node: AMS, counter: id },
        context: VersionVector::default(),
        revisions: RevisionPath::NONE,
        dependencies: None,
    })
}

fn jam() -> KeyState {
    KeyState::One(version(1, Value::text("jam")))
}

fn outcomes() -> Vec<OperationOutcome> {
    use OperationOutcome as O;
    vec![
        O::Written(WriteId(1)),
        O::Waited { write: WriteId(1), replicas: 1, wanted: 2 },
        O::Found(jam()),
        O::Found(KeyState::Empty),
        O::Unavailable { required: 2, alive: 1 },
        O::NoReplicas { good: 0, required: 1 },
        O::NotPrimary { primary: Some(LON) },
        O::NotPrimary { primary: None },
        O::ConditionFailed { found: Some(WriteId(3)) },
        O::ConditionFailed { found: None },
        O::NotFound,
        O::Throttled { region: 1 },
        O::CoordinatorDown,
        O::NotFresh(SessionGuarantee::ReadYourWrites),
        O::TimedOut { received: 1, required: 2 },
        O::CoordinatorCrashed,
        O::Disconnected,
        O::PrimaryUnreachable,
        O::NoCommitPoint { member: LON },
        O::ReadOnly { primary: LON },
        O::ClientLeft,
    ]
}

fn answered(act: KeyOperation, staleness: Option<Staleness>) -> FinishedOperation {
    let (at, answered) = (SimTime(0), SimTime(1));
    let staleness = staleness.map(Arc::new);
    FinishedOperation {
        op: OP,
        client: ALICE,
        node: AMS,
        key: X,
        act: Arc::new(act),
        at,
        answered,
        staleness,
    }
}

fn event(kind: &EventKind, operation: &FinishedOperation, overwrite: OverwriteReason) -> String {
    let value = |write: WriteId| match write.0 {
        1 => Some(Value::text("jam")),
        2 => Some(Value::text("fig")),
        3 => Some(Value::Update(Arc::new(CrdtUpdate::Increment(2)))),
        _ => None,
    };
    let shape = PartitionShape::Groups(vec![vec![AMS, LON]]);
    let context = EventContext {
        names: &names(),
        value: &value,
        client: Some(ALICE),
        operation: Some(operation),
        overwrite,
        partition: partition_text(PartitionId(0), (Some("atlantic"), &shape), &names()),
        leader: "primary",
        others: "the primary",
    };
    event_text(kind, &context)
}

fn write_events() -> Vec<EventKind> {
    use EventKind as E;
    let accepted = |version| E::Accepted { op: OP, node: AMS, version };
    let update = |update| accepted(version(3, Value::Update(Arc::new(update))));
    let acted = |effort| E::CoordinatorActed { op: OP, node: AMS, key: X, effort };
    let (node, from, to, guarantee) = (LON, LON, NYC, SessionGuarantee::ReadYourWrites);
    let (holder, target, key, write) = (AMS, NYC, X, WriteId(1));
    let discarded = |why, instead| E::Discarded { node, key, write, why, content: 0, instead };
    vec![
        accepted(version(1, Value::text("jam"))),
        accepted(version(1, Value::Tombstone)),
        update(CrdtUpdate::Increment(2)),
        update(CrdtUpdate::Decrement(2)),
        update(CrdtUpdate::Add(Value::text("tea"))),
        update(CrdtUpdate::Remove(Value::text("tea"))),
        E::Stored { node, key, write, content: 0, over: None },
        E::Stored { node, key, write: WriteId(3), content: 0, over: None },
        E::HeldBack { node, key, write: WriteId(2), waits_for: write },
        E::Redirected { op: OP, from, to, guarantee },
        E::Deferred { op: OP, node, guarantee },
        E::SessionMoved { client: ALICE, from, to },
        acted(CoordinatorAction::Forwarded { to }),
        acted(CoordinatorAction::DigestsDiffered),
        acted(CoordinatorAction::Speculated { to }),
        acted(CoordinatorAction::Repaired { to, write }),
        acted(CoordinatorAction::StoodIn { node: LON, instead_of: NYC }),
        E::HintStored { holder, target, key, write, over: None },
        E::HintDelivered { holder, target, key, write },
        E::HintExpired { holder, target, key, write },
        E::Purged { node, key, write },
        discarded(DiscardReason::Resynced, Some(WriteId(2))),
        discarded(DiscardReason::RolledBack, Some(WriteId(2))),
        discarded(DiscardReason::Crashed, None),
    ]
}

fn fault_events() -> Vec<EventKind> {
    use EventKind as E;
    let (from, to, id) = (AMS, NYC, PartitionId(0));
    let dropped = |kind, carries, reason| E::Dropped {
        message: crate::base::MessageId(0),
        from,
        to,
        kind,
        carries,
        reason,
    };
    let (write, message) = (Some(WriteId(1)), crate::base::MessageId(0));
    let mut events = vec![
        E::PartitionStarted { id },
        E::PartitionHealed { id, dropped: 1 },
        dropped(MessageKind::Write, write, DropReason::Partition(id)),
        dropped(MessageKind::WriteAck, None, DropReason::Lost),
        dropped(MessageKind::Hint, write, DropReason::Down),
        dropped(MessageKind::Repair, write, DropReason::InboxFull),
        dropped(MessageKind::Write, write, DropReason::Expired),
        E::LivenessChanged { by: AMS, about: NYC, belief: Liveness::Down },
        E::LivenessChanged { by: AMS, about: NYC, belief: Liveness::Up },
    ];
    events.extend(NodeFault::ALL.map(|fault| E::NodeFault { node: NYC, fault, count: 2 }));
    let faults = [
        MessageFault::Deliver,
        MessageFault::Drop,
        MessageFault::Duplicate,
        MessageFault::Hold,
        MessageFault::Delay(SECOND),
    ];
    events.extend(faults.map(|fault| E::MessageFault { message, from, to, fault }));
    events
}

fn replication_events() -> Vec<EventKind> {
    use ReplicationEvent as R;
    let (term, offset, from, node) = (3, 400, AMS, AMS);
    let became = |how| R::BecamePrimary { term, replid: ReplicationId(0), offset, how };
    let resynced = |how| R::Resynced { from, how, replid: ReplicationId(0), offset };
    let region = |how| R::RegionResynced { from, how, offset };
    let resyncs = [Resync::Full, Resync::Partial { missed: 0 }, Resync::Partial { missed: 128 }];
    let causes = [
        PromotionCause::Promoted,
        PromotionCause::FailedOver,
        PromotionCause::TookOver,
        PromotionCause::Elected,
        PromotionCause::Restarted,
    ];
    let mut news: Vec<R> = causes.map(became).into();
    news.extend([R::BecameReplica { of: Some(AMS), term }, R::BecameReplica { of: None, term }]);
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
        R::StartedFullResync { replica: AMS, duration: SECOND },
    ]);
    news.into_iter().map(|news| EventKind::Replication { node: LON, news }).collect()
}

fn config_commands() -> Vec<Command> {
    let link = |scope, change| Command::SetLink { scope, change };
    let rules = ClientChange {
        node: Some(NYC),
        guarantees: Some(vec![SessionGuarantee::ReadYourWrites]),
        mechanism: Some(SessionMechanism::Token),
        when_unable: Some(GuaranteeFallback::Fail),
        route: None,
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
        Command::Skew { node: NYC, offset: 2_000_000_000 },
        link(LinkSelector::All, LinkChange::Delay(LatencyDistribution::Fixed(SECOND))),
        link(LinkSelector::Between(AMS, NYC), LinkChange::Loss(Probability::percent(5))),
        link(LinkSelector::OneWay { from: AMS, to: NYC }, LinkChange::Duplicate(Probability::percent(1))),
        link(LinkSelector::All, LinkChange::Order(DeliveryOrder::Fifo)),
        link(LinkSelector::All, LinkChange::Order(DeliveryOrder::Unordered)),
        Command::Join(ClientSpec::new("ben", LON)),
        Command::Leave(ALICE),
        Command::SetClient { client: ALICE, change: rules },
        Command::Workload(WorkloadSwitch::Start),
        Command::Workload(WorkloadSwitch::Stop),
    ];
    commands.extend(settings.map(Command::Set));
    commands
}

fn findings() -> Vec<String> {
    let (jam, fig) = (version(1, Value::text("jam")), version(2, Value::text("fig")));
    let findings = [
        ReplicaFinding::NoCopy { owners: vec![AMS, LON] },
        ReplicaFinding::Conflict { here: &jam, other: AMS, there: &fig },
        ReplicaFinding::LostDisk(NodeStatus::Crashed),
        ReplicaFinding::LostDisk(NodeStatus::Up),
        ReplicaFinding::Stale { versions: 1, time: SECOND },
        ReplicaFinding::Fresh,
        ReplicaFinding::Leader { role: "primary", later: None },
        ReplicaFinding::Leader { role: "primary", later: Some(AMS) },
    ];
    findings.iter().map(|finding| finding.text((NYC, X), &names())).collect()
}

fn missing_writes() -> Vec<String> {
    let trace = || MissingWriteTrace {
        write: WriteId(1),
        value: "jam".into(),
        coordinator: Some(AMS),
        in_flight: Vec::new(),
        dropped: Vec::new(),
        waits_for: None,
        is_overridden: false,
    };
    let (arrives, partition) = (SimTime(1_000_000_000), PartitionId(0));
    let flying = |obstacle| MissingWriteTrace {
        in_flight: vec![(crate::base::MessageId(0), arrives, obstacle)],
        ..trace()
    };
    let dropped = |reason| MissingWriteTrace { dropped: vec![(reason, arrives)], ..trace() };
    let traces = [
        flying(None),
        MissingWriteTrace { is_overridden: true, ..flying(None) },
        flying(Some(DeliveryObstacle::Retried(partition))),
        flying(Some(DeliveryObstacle::Held)),
        flying(Some(DeliveryObstacle::Dropped(DropReason::Partition(partition)))),
        flying(Some(DeliveryObstacle::Dropped(DropReason::Lost))),
        flying(Some(DeliveryObstacle::Dropped(DropReason::Down))),
        dropped(DropReason::Partition(partition)),
        dropped(DropReason::Lost),
        dropped(DropReason::Down),
        dropped(DropReason::InboxFull),
        dropped(DropReason::Expired),
        MissingWriteTrace { waits_for: Some("tea (w0)".into()), ..trace() },
        MissingWriteTrace { is_overridden: true, ..trace() },
        MissingWriteTrace { coordinator: None, ..trace() },
        trace(),
    ];
    traces.iter().map(|trace| missing_write_text(NYC, trace, SimTime(0), &names())).collect()
}

fn repairs() -> Vec<String> {
    let commands = [
        Command::Heal(HealTarget::All),
        Command::Fault(NodeFault::Restart, NYC),
        Command::Repair(Some(NYC)),
        Command::Repair(None),
        Command::Message { id: crate::base::MessageId(0), fault: MessageFault::Deliver },
        Command::SetLink { scope: LinkSelector::All, change: LinkChange::Loss(Probability::NEVER) },
    ];
    let mut lines = vec![
        repair_text(Some((&[], SECOND)), &names()),
        repair_text(Some((&commands[..1], SimDuration::ZERO)), &names()),
        repair_text(Some((&commands, SECOND)), &names()),
        repair_text(Some((&[Command::Promote(LON, crate::action::PromotionMethod::Hand)], SECOND)), &names()),
        repair_text(None, &names()),
        read_text("alice read jam at lon", SimTime(SECOND.0)),
        FRESH_READ.into(),
    ];
    let effects = [
        ("reads and writes at QUORUM", PreventionEffect::Prevented { failed: 0 }),
        ("writes at ALL", PreventionEffect::Prevented { failed: 1 }),
        ("no partition", PreventionEffect::Refused),
        ("reads at ALL", PreventionEffect::RefusedOneOfTwo),
        ("a right clock", PreventionEffect::Nothing),
    ];
    lines.extend(prevention_lines(&effects));
    let missing = Some(("nyc", missing_writes().remove(0)));
    lines.push(endless_wait_text(missing, &["`- repair: nyc`".to_owned()], Some("anti_entropy")));
    lines
}

fn write_findings() -> Vec<String> {
    let (jam, fig) = (version(1, Value::text("jam")), version(2, Value::text("fig")));
    let (client, node, at) = (ALICE, AMS, SimTime(SECOND.0));
    let answer =
        |outcome: Option<_>| WriteFinding::Answer { client, node, answer: outcome.map(|it| (it, at)) };
    let unseen =
        |was_overtaken| WriteFinding::Unseen { client, version: Arc::clone(&fig), sent: at, was_overtaken };
    let endings = [
        WriteEnding::ReplacedBy(Arc::clone(&fig)),
        WriteEnding::LostTo(Arc::clone(&fig)),
        WriteEnding::Discarded(DiscardReason::Resynced),
        WriteEnding::Discarded(DiscardReason::Crashed),
        WriteEnding::Purged,
        WriteEnding::DiskLost,
    ];
    let findings = [
        WriteFinding::Initial,
        WriteFinding::Written { client, node, at },
        answer(None),
        answer(Some(OperationOutcome::Written(jam.id))),
        answer(Some(OperationOutcome::TimedOut { received: 1, required: 2 })),
        WriteFinding::Stored(vec![(AMS, at), (LON, at), (NYC, at), (AMS, at)]),
        WriteFinding::Read { client, node, at, later_reads: 2 },
        unseen(true),
        unseen(false),
        WriteFinding::Shown(vec![AMS, LON]),
        WriteFinding::Beside { node, sibling: Arc::clone(&fig) },
        WriteFinding::Hidden(vec![NYC]),
        WriteFinding::Merged(vec![NYC]),
        WriteFinding::HeldNowhere,
    ];
    let ended = endings.map(|ending| WriteFinding::Ended(ending, vec![(LON, at)]));
    findings.iter().chain(&ended).map(|finding| finding.text(&jam, &names())).collect()
}

fn deliveries() -> Vec<String> {
    let change = |key| DeliveryEffect::Changes { key, from: "jam".into(), to: "fig".into() };
    let effects = [
        change(X),
        change(KeyId(1)),
        DeliveryEffect::Loses(vec!["jam".into()]),
        DeliveryEffect::AllAgree,
        DeliveryEffect::Answers("alice".into()),
        DeliveryEffect::KeptFor(NYC),
        DeliveryEffect::FindsDown(NYC),
        DeliveryEffect::Waits,
    ];
    let mut lines: Vec<String> =
        effects.iter().map(|effect| delivery_text(std::slice::from_ref(effect), X, &names())).collect();
    lines.push(delivery_text(&[], X, &names()));
    lines
}

fn settings() -> Vec<Setting> {
    use Setting as S;
    let (level, share) = (ConsistencyLevel::Quorum, Some(Probability::percent(5)));
    let overlap = overlap_text(&scenario().settings, None);
    let bounds = [ReadConsistency::Strong, ReadConsistency::Bounded, ReadConsistency::Session];
    let mut settings = vec![
        S::Level { level, overlap, stale: Some("12 %".into()) },
        S::Copies(2, 3),
        S::CopiesByZone(vec![("eu".into(), 2), ("us".into(), 1)]),
        S::Timeout(SECOND),
        S::ReadsAsk(Some(ReadTargets::All), None),
        S::ReadsAsk(Some(ReadTargets::Exactly), None),
        S::ReadsAsk(Some(ReadTargets::Exactly), Some(SpeculationDelay::After(SECOND))),
        S::ReadsAsk(Some(ReadTargets::Exactly), Some(SpeculationDelay::Percentile(99))),
        S::SloppyQuorum(true),
        S::SloppyQuorum(false),
        S::AntiEntropy(None),
        S::AntiEntropy(Some((SECOND, 1))),
        S::FanOut(2),
        S::MinReplicas(0),
        S::MinReplicas(1),
        S::MaxLag(SECOND),
        S::OtherWrites(NonPrimaryWrites::Refuse),
        S::OtherWrites(NonPrimaryWrites::Redirect),
        S::Disk(Durability::Journal),
        S::Disk(Durability::Snapshot { every: SECOND }),
        S::Latency(150, Some(SECOND)),
        S::Latency(150, None),
        S::Order(Some(DeliveryOrder::Fifo)),
        S::Order(Some(DeliveryOrder::Unordered)),
        S::Order(None),
    ];
    settings.extend(
        bounds.into_iter().chain([ReadConsistency::Prefix, ReadConsistency::Eventual]).map(S::Freshness),
    );
    for span in [None, Some(SECOND)] {
        settings.extend([S::Retransmission(span), S::Hints(span), S::Tombstones(span), S::Detector(span)]);
    }
    settings.extend([HintHolder::Coordinator, HintHolder::Next].map(S::HintsAt));
    let modes = [AntiEntropyMode::Push, AntiEntropyMode::Pull, AntiEntropyMode::PushPull];
    settings.extend(modes.map(S::Gossip));
    settings.extend([DigestKind::Full, DigestKind::Vector, DigestKind::Merkle].map(S::Digest));
    for share in [Some(Probability::NEVER), share, Some(Probability::ALWAYS)] {
        settings.extend([S::Loss(share), S::Duplication(share)]);
    }
    settings
}

fn tips() -> Vec<Tip> {
    let [ams, lon, nyc, eu] = ["ams", "lon", "nyc", "eu"].map(str::to_owned);
    let recover = |then| Tip::Recover { fault: NodeFault::Restart, replica: "nyc".into(), then };
    let region = |level, bound| Tip::ReadInRegion { region: "eu".into(), level, bound };
    let bound = Some((5, SECOND));
    vec![
        Tip::BeginLesson { minutes: 5 },
        Tip::ContinueScript(3, 9),
        Tip::WriteInPast,
        Tip::ExplainStaleRead { script: Some((3, 9)) },
        Tip::ExplainStaleRead { script: None },
        recover(AfterRecovery::HandlesQueue),
        recover(AfterRecovery::GetsHints { holder: ams.clone(), one: true }),
        recover(AfterRecovery::GetsHints { holder: ams.clone(), one: false }),
        recover(AfterRecovery::IsEmpty),
        recover(AfterRecovery::KeepsDisk),
        Tip::ReadRouted("alice".into()),
        Tip::InspectFalseBelief { by: ams.clone(), about: nyc.clone() },
        Tip::HealOrWrite,
        Tip::HealAndCompare,
        Tip::WriteOnThisSide(ams.clone()),
        Tip::WriteBehindPartition(ams.clone()),
        Tip::WriteAcross,
        Tip::Repair(nyc.clone()),
        Tip::DeliverHeldMessage,
        Tip::StopLoss,
        Tip::Heal,
        Tip::ReadBeforeCatchUp(nyc.clone()),
        Tip::WriteAgain,
        Tip::RunUntilAgreed,
        Tip::SwitchBranch,
        Tip::FindLoss("jam".into()),
        Tip::FirstWrite("write jam".into(), ams.clone()),
        Tip::WriteAlone,
        Tip::Isolate(nyc.clone()),
        Tip::Run,
        Tip::TryFaults(nyc.clone()),
        Tip::Promote,
        Tip::PromoteBeyond(ams.clone()),
        Tip::RestartOne,
        Tip::AwaitFailover { role: "primary", by_election: false },
        Tip::AwaitFailover { role: "primary", by_election: true },
        Tip::EndSplitBrain { by: Box::new(Tip::Heal), role: "primary" },
        Tip::WriteWithMajority { primary: ams, far: nyc },
        Tip::WriteAtIsolated(lon),
        Tip::WriteAtPrimary,
        Tip::ReachWriteRegion(eu.clone()),
        Tip::HealForStrong(eu.clone()),
        Tip::WriteToBound(eu.clone()),
        Tip::WriteBeforeHeal(eu.clone()),
        Tip::WriteForwarded(eu),
        region(ReadConsistency::Strong, None),
        region(ReadConsistency::Eventual, None),
        region(ReadConsistency::Strong, bound),
        region(ReadConsistency::Bounded, bound),
        region(ReadConsistency::Session, bound),
        region(ReadConsistency::Prefix, bound),
        region(ReadConsistency::Eventual, bound),
    ]
}

fn status_messages() -> Vec<StatusMessage> {
    use StatusMessage as S;
    let write = || "write by alice".to_owned();
    vec![
        S::NewBranch,
        S::SavedSession,
        S::Undone(write()),
        S::UndoneInThePast(write()),
        S::DoneAgain(write()),
        S::ReplayCancelled,
        S::BreakpointSet(None),
        S::BreakpointSet(Some(crate::check::AnomalyKind::StaleRead)),
        S::BreakpointCleared,
        S::Already("converged".into()),
        S::AlreadyHappened(AwaitedEvent::Acknowledged),
        S::AlreadyHappened(AwaitedEvent::Failed),
        S::AlreadyHappened(AwaitedEvent::MessageDropped),
        S::AlreadyHappened(AwaitedEvent::Fresh(NYC, X)),
        S::Reached("converged".into()),
        S::StoryRestarted,
        S::WaitsForRead,
        S::StaleRead,
        S::StaleReadReached("converged".into()),
        S::Refused(CommandError::NothingToHeal),
        S::CannotTravel(CannotTravel::AtBeginning),
        S::Quiescent,
        S::NeverConverges { helps: Vec::new(), words: "; what helps: heal the partition".into() },
        S::NotReached("converged".into()),
        S::GivenUp { at: SimTime(0), steps: 1_000 },
        S::NoCopy,
        S::NoAnomaly,
        S::NoLaterAnomaly,
        S::NoEarlierAnomaly,
        S::NoAnomalyInTime,
        S::NoBreakpoint,
        S::StepFailed { step: 7, why: "there is no partition".into() },
        S::ScriptOver,
    ]
}

fn call_errors() -> Vec<CallError> {
    use CallError as C;
    let refused = [
        CommandError::NoSuchKey,
        CommandError::TooManyKeys(10),
        CommandError::TooManyClients,
        CommandError::NoConditionalWrites,
        CommandError::NothingToHeal,
    ];
    let mut errors = vec![
        C::InPast,
        C::ClockPaused,
        C::Replaying,
        C::PausedDuringCall,
        C::Reverted,
        C::Forgotten,
        C::Closed,
    ];
    errors.extend(refused.map(C::Refused));
    errors
}

#[test]
#[expect(clippy::too_many_lines, reason = "the script, a part after the other")]
fn every_sentence() {
    let mut script = String::new();
    let mut part = |title: &str, lines: Vec<String>| {
        write!(script, "# {title}\n\n{}\n\n", lines.join("\n")).expect("a string");
    };
    let names = names();
    let outcome = |outcome: &OperationOutcome| {
        let OutcomeText { label, reason, advice } =
            outcome_text(outcome, ("ams", OperationKind::Write), &names);
        format!(
            "{label}: {reason}{} | {advice}",
            if outcome.is_ok() { "" } else { effect_text(outcome, OperationKind::Write) }
        )
    };
    part("How an operation ended, and what its client can do", outcomes().iter().map(outcome).collect());
    let fates = [
        WriteOutcome::Visible,
        WriteOutcome::Superseded,
        WriteOutcome::Stranded,
        WriteOutcome::Overwritten,
        WriteOutcome::RolledBack,
        WriteOutcome::Lost,
    ];
    part("What became of a write", fates.map(|fate| write_outcome_text(fate).to_owned()).into());

    let write = KeyOperation::Write { value: Value::text("jam"), context: CausalContext::Last, stamp: None };
    let write = answered(write, None);
    let stale = Staleness { versions: 1, since: SimTime(0), missing: vec![WriteId(2)] };
    let reads = [answered(KeyOperation::Read, None), answered(KeyOperation::Read, Some(stale))];
    let events = |kinds: Vec<EventKind>| -> Vec<String> {
        kinds.iter().map(|kind| event(kind, &write, OverwriteReason::Same)).collect()
    };
    part("Events: writes", events(write_events()));
    let kind = |outcome| EventKind::Answered { op: OP, outcome };
    let mut answers: Vec<String> = reads
        .iter()
        .map(|read| event(&kind(OperationOutcome::Found(jam())), read, OverwriteReason::Same))
        .collect();
    let others = outcomes().into_iter().filter(|outcome| !matches!(outcome, OperationOutcome::Found(_)));
    answers.extend(events(others.map(kind).collect()));
    part("Events: answers", answers);
    let reasons = [
        OverwriteReason::LogOrder("the primary's order decides"),
        OverwriteReason::SameClient,
        OverwriteReason::Concurrent { equal_stamps: false },
        OverwriteReason::Concurrent { equal_stamps: true },
        OverwriteReason::Later { equal_stamps: false },
        OverwriteReason::Later { equal_stamps: true },
    ];
    let over = Some((WriteId(1), CausalOrder::Concurrent));
    let stored = EventKind::Stored { node: LON, key: X, write: WriteId(2), content: 0, over };
    let rejected = EventKind::Rejected {
        node: NYC,
        key: X,
        write: WriteId(1),
        winner: WriteId(2),
        relation: CausalOrder::Concurrent,
    };
    let conflicts = [stored, rejected]
        .iter()
        .flat_map(|kind| reasons.map(|reason| event(kind, &write, reason)))
        .collect();
    part("Events: conflicts", conflicts);
    part("Events: faults", events(fault_events()));
    part("Events: replication", events(replication_events()));
    part("Events: changes", config_commands().iter().map(|command| config_text(command, &names)).collect());

    let steps = scenario().script.iter().map(|step| step_text(step, X, &names)).collect();
    part("Steps and conditions", steps);
    part("Why a replica shows what it shows", findings());
    part("Where the copy of a missing write is", missing_writes());
    part("What repairs a replica, and what would have prevented it", repairs());
    part("What became of a write", write_findings());
    part("What a message would do now", deliveries());
    let setting = |setting: Setting| format!("{}: {}", setting.value(), setting_meaning(setting));
    let mut texts: Vec<String> = settings().into_iter().map(setting).collect();
    texts.extend(
        [HAS_LEADER, NO_LEADER, NO_PRIMARY, SET_BY_REGION, HINTS_OFF, ANTI_ENTROPY_OFF].map(str::to_owned),
    );
    texts.push(level_names(&scenario().settings).to_owned());
    texts.push(level_error_text(ConsistencyLevel::All, LevelError::TooHigh { asked: 9, copies: 3 }));
    part("Settings", texts);
    let tip = |tip| Advice { select: None, tip }.to_string();
    let mut advice: Vec<String> = tips().into_iter().map(tip).collect();
    advice
        .extend([Tip::WriteAs, Tip::ChangeClient, Tip::IsolateForTwoClients].map(|of| tip(of("ann".into()))));
    for index in [1, 11] {
        advice.push(Advice { select: Some((index, "lon".into())), tip: Tip::WriteAcross }.to_string());
    }
    advice.extend(PAUSED_HINTS.iter().chain([&SCRIPT_HINT]).map(|hint| hint.trim().to_owned()));
    advice.push(lost_write_text("jam (w1)", Some("fig (w2)"), "concurrent, last write wins", 200));
    advice.push(lost_write_text("jam (w1)", None, "its tombstone was forgotten", 200));
    advice.extend([goal_reached_text(3, 3), goal_reached_text(4, 3)]);
    advice.extend([actions_left_text(1).0, actions_left_text(0).0]);
    advice.extend([GOAL_NEEDS_TIME, GOAL_MISSED].map(str::to_owned));
    part("What to try next", advice);
    part("What the laboratory answers", status_messages().iter().map(ToString::to_string).collect());
    let errors = call_errors();
    part(
        "What a client is told over HTTP",
        errors.iter().map(|it| format!("{it} | {}", it.advice())).collect(),
    );
    insta::assert_snapshot!(script);
}

#[test]
fn a_factor_has_no_needless_digits() {
    assert_eq!([100, 25, 150, 1_005, 1_000].map(ratio), ["1", "0.25", "1.5", "10.05", "10"]);
}
