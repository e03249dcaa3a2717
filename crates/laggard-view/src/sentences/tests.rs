//! Prints the sentences that no case and no screen test shows, with example data, into one snapshot.
//! A sentence that stored output already shows does not belong here.

mod events;
mod explanations;

use std::{fmt::Write as _, sync::Arc};

use laggard_explain::sentences::*;
use laggard_run::{CannotTravel, Timeline, check::WriteOutcome, script::AwaitedEvent};
use laggard_sim::{
    ClientId, CommandError, DisplayNames, DropReason, EventKind, Flood, FloodKind, KeyId, NodeId,
    OperationId, OperationOutcome, PartitionId, Probability, Seed, SimDuration, SimTime, WriteId,
    action::{
        ClientChange, ClientSpec, Command, GuaranteeFallback, HealTarget, HintRules, MessageFault,
        NodeFault, OperationKind, ProtocolOption, SessionGuarantee, SessionMechanism,
        SettingChange, WorkloadSwitch,
    },
    data::{Dot, KeyState, RevisionPath, Timestamp, Value, Version, VersionVector},
    net::{DeliveryOrder, LinkChange, LinkSelector},
    protocol::{
        CoordinatorAction, MessageKind,
        primary::{DiscardReason, ReplicationEvent, Resync},
    },
    scenario::Scenario,
};

use self::{
    events::{change_lines, event_lines},
    explanations::{deliveries, findings, repairs},
};
use super::*;

const FLOOD: Flood = Flood {
    count: 71_234,
    kind: FloodKind::Retransmission,
};

const AMS: NodeId = NodeId(0);
const LON: NodeId = NodeId(1);
const NYC: NodeId = NodeId(2);
const X: KeyId = KeyId(0);
const ALICE: ClientId = ClientId(0);
const OP: OperationId = OperationId(0);
const JAM: WriteId = WriteId(1);
const FIG: WriteId = WriteId(2);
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
  - until: {timed_out: 1}
  - until: {refused: {at_least: 2}}
  - until: {in_flight: 0}
  - until: {violated: read_your_writes, by: alice}
  - until: {any: [{lost_writes: {at_least: 1}}, {elapsed: 8s}]}
  - pause: 1s
";

fn scenario() -> Arc<Scenario> {
    Arc::new(laggard_testkit::scenario(PRESET))
}

fn names() -> DisplayNames {
    Timeline::new(scenario(), Seed(1)).simulation().names()
}

fn version(id: WriteId, value: Value) -> Arc<Version> {
    Arc::new(Version {
        id,
        key: X,
        number: id.0 + 1,
        value,
        stamp: Timestamp::at(0),
        dot: Dot {
            actor: names().actors().actor(AMS, 0),
            counter: id.0,
        },
        context: VersionVector::default(),
        revisions: RevisionPath::NONE,
        dependencies: None,
        expires: None,
    })
}

fn jam() -> KeyState {
    KeyState::One(version(JAM, Value::text("jam")))
}

fn outcomes() -> Vec<OperationOutcome> {
    use OperationOutcome as O;
    vec![
        O::Written(WriteId(1)),
        O::Waited {
            write: WriteId(1),
            replicas: 1,
            wanted: 2,
        },
        O::Found(jam()),
        O::Found(KeyState::Empty),
        O::Unavailable {
            required: 2,
            alive: 1,
        },
        O::NoReplicas {
            good: 0,
            required: 1,
        },
        O::NotPrimary { primary: Some(LON) },
        O::NotPrimary { primary: None },
        O::ConditionFailed {
            found: Some(WriteId(3)),
        },
        O::ConditionFailed { found: None },
        O::NotFound,
        O::RevisionConflict,
        O::StrongReadOfIndex,
        O::Throttled { region: 1 },
        O::CoordinatorDown,
        O::ReplicaLeft,
        O::NotFresh(SessionGuarantee::ReadYourWrites),
        O::TimedOut {
            received: 1,
            required: 2,
            lost: None,
        },
        O::CoordinatorCrashed,
        O::Disconnected,
        O::PrimaryUnreachable,
        O::NoCommitPoint { member: LON },
        O::ReadOnly { primary: LON },
        O::ClientLeft,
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
        S::Redone(write()),
        S::ReplayCancelled,
        S::Reloaded(SimTime::ZERO),
        S::BreakpointSet(None),
        S::BreakpointSet(Some(laggard_run::check::AnomalyKind::StaleRead)),
        S::BreakpointCleared,
        S::Already("converged".into()),
        S::AlreadyHappened(AwaitedEvent::Acknowledged),
        S::AlreadyHappened(AwaitedEvent::Failed),
        S::AlreadyHappened(AwaitedEvent::MessageDropped),
        S::AlreadyHappened(AwaitedEvent::Fresh(NYC, X)),
        S::Reached("converged".into()),
        S::ScriptRestarted,
        S::Refused(CommandError::NothingToHeal),
        S::CannotTravel(CannotTravel::AtBeginning),
        S::Quiescent,
        S::NeverConverges {
            repairs: Vec::new(),
            words: "; what helps: heal the partition".into(),
        },
        S::OtherRunNeverConverges,
        S::NotReached("converged".into()),
        S::GivenUp {
            at: SimTime(0),
            steps: 1_000,
        },
        S::Flooded(FLOOD),
        S::NoCopy,
        S::NoAnomalyInTime,
        S::NoBreakpoint,
        S::StepFailed {
            step: 7,
            why: "there is no partition".into(),
        },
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
        C::Flooded(FLOOD),
        C::FloodedDuringCall(FLOOD),
        C::Replaying,
        C::PausedDuringCall,
        C::Reverted,
        C::Forgotten,
        C::Closed,
    ];
    errors.extend(refused.map(C::Refused));
    errors
}

/// Returns each outcome of a write, and the two outcomes whose text differs for a read.
fn outcome_lines() -> Vec<String> {
    let names = names();
    let line = |outcome: OperationOutcome, kind: OperationKind| {
        let OutcomeText {
            label,
            reason,
            advice,
            ..
        } = outcome_text(&outcome, "ams", kind, &names);
        format!("{label}: {reason} | {advice}")
    };

    let mut lines = Vec::new();
    for outcome in outcomes() {
        lines.push(line(outcome, OperationKind::Write));
    }
    for primary in [Some(LON), None] {
        lines.push(line(
            OperationOutcome::NotPrimary { primary },
            OperationKind::Read,
        ));
    }
    lines
}

fn write_outcome_lines() -> Vec<String> {
    let outcomes = [
        WriteOutcome::Visible,
        WriteOutcome::Superseded,
        WriteOutcome::Stranded,
        WriteOutcome::Overwritten,
        WriteOutcome::RolledBack,
        WriteOutcome::Lost,
    ];
    outcomes
        .map(|outcome| write_outcome_text(outcome).to_owned())
        .into()
}

fn step_lines() -> Vec<String> {
    let names = names();
    scenario()
        .script
        .iter()
        .map(|step| step_text(step, X, &names))
        .collect()
}

#[test]
fn sentences_that_no_case_shows() {
    let status_lines = status_messages().iter().map(ToString::to_string).collect();
    let http_lines = call_errors()
        .iter()
        .map(|error| format!("{error} | {}", error.advice()))
        .collect();
    let sections = [
        (
            "How an operation ended, and what its client can do",
            outcome_lines(),
        ),
        ("What became of a write", write_outcome_lines()),
        ("Events", event_lines()),
        ("Events: changes", change_lines()),
        ("Steps and conditions", step_lines()),
        ("Why a replica shows what it shows", findings()),
        (
            "What repairs a replica, and what would have prevented it",
            repairs(),
        ),
        ("What a message would do now", deliveries()),
        ("What the laboratory answers", status_lines),
        ("What an HTTP client receives", http_lines),
    ];

    let mut text = String::new();
    for (title, lines) in sections {
        write!(text, "# {title}\n\n{}\n\n", lines.join("\n")).expect("writing to a string");
    }
    insta::assert_snapshot!(text);
}

#[test]
fn a_factor_has_no_needless_digits() {
    assert_eq!(
        [100, 25, 150, 1_005, 1_000].map(ratio),
        ["1", "0.25", "1.5", "10.05", "10"]
    );
}
