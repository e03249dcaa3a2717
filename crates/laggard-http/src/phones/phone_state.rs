//! The state that a phone may show. Which replica is stale and how others voted stay hidden until
//! the screen reveals them.

use std::{borrow::Cow, cmp::Reverse};

use laggard_run::check::run_history::{OperationStatus, RunOperation};
use laggard_session::class::participants::{
    ClassQuestion, ClassState, Participant, ParticipantStatus, VoteKind,
};
use laggard_sim::{OperationOutcome, SharedSort, SimTime, scenario::PhoneAccess};
use laggard_support::text::compact_value;
use laggard_view::{AnswerState, OperationBar, Snapshot};
use serde::Serialize;

use super::partition_state::{
    FateJson, PlaceJson, fate_json, place_json, short_text, written_text,
};
use crate::{
    answer,
    class_guard::phone_access,
    copy_operations::{CopyOperations, ListedOperation, MAX_OPERATIONS},
    offers::WriteTarget,
    service::ClusterService,
};

/// The number of recent operations that are searched for those of a participant.
const MAX_SEARCHED: usize = 2_000;

/// Everything that the page on one phone shows.
#[derive(Debug, Serialize)]
pub(super) struct PhoneState<'a> {
    /// The title of the preset.
    title: String,
    /// The participant's name; `null` until the phone has joined.
    name: Option<&'a str>,
    /// Whether the teacher has removed the participant.
    #[serde(rename = "out")]
    is_removed: bool,
    /// Whether the teacher has ended the class. This is the last state of the stream.
    #[serde(rename = "ended")]
    has_ended: bool,
    /// The key that the screen shows.
    key: String,
    /// What the phone may do.
    access: PhoneAccess,
    /// The values that the phone offers for a write.
    offers: Vec<String>,
    /// Pairs of a value and its colour on the screen.
    colours: &'a [(String, String)],
    /// The sentence that the screen shows.
    said: Option<&'a str>,
    /// A number that grows after an undo or with another preset, when the past has changed.
    run: u64,
    /// Whether the clock is paused.
    #[serde(rename = "stands")]
    is_paused: bool,
    /// The participant's number, while the screen shows numbers instead of names.
    number: Option<u32>,
    /// The question that the class is asked.
    question: Option<QuestionJson<'a>>,
    /// The participant's last operations, newest first.
    last: Vec<OperationJson>,
    /// The phone's home replica and its side; `null` until the phone has joined.
    place: Option<PlaceJson>,
    /// What has become of the participant's last write of `key` if it is lost, or else of her last
    /// one before the latest heal.
    fate: Option<FateJson>,
}

#[derive(Debug, Serialize)]
struct QuestionJson<'a> {
    /// The question.
    text: &'a str,
    /// The answers to choose from.
    choices: Vec<Cow<'a, str>>,
    /// The letter or the number that each answer has on the screen.
    labels: Vec<String>,
    /// A number that identifies this round of voting.
    round: u64,
    kind: VoteKind,
    /// The operations that the question is about.
    bars: &'a [OperationBar],
    /// The index of the answer that the participant chose.
    vote: Option<usize>,
    /// The votes for each answer, by phone and by hand; `null` while the vote is open.
    votes: Option<Vec<u32>>,
    /// Whether the vote has ended and the lesson reveals the answer by some means other than a
    /// read.
    untold: bool,
    /// The right answer, once it is known.
    outcome: Option<Cow<'a, str>>,
}

/// One operation, as its client sees it.
#[derive(Debug, Serialize)]
pub(super) struct OperationJson {
    /// The verb of the operation, such as `read` or `write`.
    did: &'static str,
    /// The value that was written or read. An update has its sign, as in `-1`. It is empty until a
    /// read has succeeded.
    value: String,
    /// The versions that were written or read, such as `v2` or `v2 + v3`.
    version: String,
    /// The replica that the client contacted.
    at: String,
    /// The virtual time of the request, with its unit.
    time: String,
    /// Whether the client still waits for the answer.
    waits: bool,
    /// The screen's label for a failure, such as `TIMEOUT 1/2`.
    failure: Option<String>,
    /// The reason why the operation failed.
    why: Option<String>,
    /// The newest value at the time of a read, once the screen has revealed it.
    truth: Option<String>,
    /// Whether the operation is on the participant's own key. The field is omitted if not.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    own: bool,
    /// Whether the screen counts the write as lost. The field is omitted if not.
    #[serde(rename = "lost", skip_serializing_if = "std::ops::Not::not")]
    is_lost: bool,
}

/// Returns the state of the phone of `participant`, or of a phone that has not joined.
pub(super) fn phone_state<'a>(
    class: &'a ClassState,
    participant: Option<&'a Participant>,
    service: &ClusterService,
) -> PhoneState<'a> {
    let snapshot = &*service.snapshot_of_key(&class.screen.key);
    let copied = &service.copy_operations;
    let key = snapshot.focus.key;
    let access = phone_access(class, snapshot);
    let offers = match access {
        PhoneAccess::Votes => Vec::new(),
        PhoneAccess::OwnKey => WriteTarget::OwnKey.offers(snapshot),
        PhoneAccess::Offered | PhoneAccess::Shared => WriteTarget::RunKey(key).offers(snapshot),
    };

    let question = class
        .question
        .as_ref()
        .map(|question| question_json(question, class, participant));
    let number = match participant {
        Some(participant) if !class.shows_names(&snapshot.scenario) => Some(participant.number),
        _ => None,
    };
    let verdict = participant.and_then(|participant| {
        let writes = operations_in_run(participant, snapshot)
            .filter(|operation| operation.key == key && operation.accepted.is_some());
        participant.verdict(writes, class, snapshot)
    });
    PhoneState {
        title: snapshot.scenario.title.clone(),
        name: participant.map(|participant| &*participant.name),
        is_removed: participant
            .is_some_and(|participant| participant.status == ParticipantStatus::Removed),
        has_ended: class.has_ended,
        key: snapshot.view.key_name(key).to_owned(),
        access,
        offers,
        colours: &class.screen.colours,
        said: class.screen.said.as_deref(),
        run: class.run_version,
        is_paused: class.screen.is_paused,
        number,
        question,
        last: participant.map_or_else(Vec::new, |participant| {
            latest_operations(participant, class, snapshot, copied)
        }),
        place: participant.map(|participant| place_json(participant, snapshot)),
        fate: verdict.and_then(|(write, fate)| fate_json(write, fate, snapshot)),
    }
}

fn question_json<'a>(
    question: &'a ClassQuestion,
    class: &'a ClassState,
    participant: Option<&Participant>,
) -> QuestionJson<'a> {
    let choices: Vec<_> = question
        .choices
        .iter()
        .map(|choice| compact_value(&choice.text))
        .collect();
    let votes = if question.answer == AnswerState::Open {
        None
    } else {
        let counts = (0..choices.len()).map(|choice| class.votes_with_hands(choice));
        Some(counts.collect())
    };
    let outcome = match &question.answer {
        AnswerState::Known(outcome) => Some(compact_value(outcome)),
        _ => None,
    };
    let labels = question
        .choices
        .iter()
        .enumerate()
        .map(|(index, choice)| match question.kind {
            VoteKind::First | VoteKind::Second => choice.letter.to_string(),
            VoteKind::Move => (index + 1).to_string(),
        });
    QuestionJson {
        text: &question.text,
        choices,
        labels: labels.collect(),
        round: class.round,
        kind: question.kind,
        bars: &class.screen.bars,
        vote: participant.and_then(|participant| participant.vote),
        votes,
        untold: question.answer == AnswerState::Unspecified,
        outcome,
    }
}

/// Returns a participant's recent operations in the run itself, newest first.
fn operations_in_run<'a>(
    participant: &Participant,
    snapshot: &'a Snapshot,
) -> impl Iterator<Item = &'a RunOperation> + use<'a> {
    let client = participant.client(&snapshot.view);
    let newest_first = snapshot.operations.operations.iter().rev();
    newest_first
        .take(MAX_SEARCHED)
        .filter(move |operation| Some(operation.client) == client)
}

/// Returns a participant's last operations, newest first.
fn latest_operations(
    participant: &Participant,
    class: &ClassState,
    snapshot: &Snapshot,
    copied: &CopyOperations,
) -> Vec<OperationJson> {
    let own = operations_in_run(participant, snapshot).take(MAX_OPERATIONS);
    let own = own.map(|operation| {
        let json = OperationJson {
            is_lost: snapshot.counts_as_lost(operation),
            ..operation_json(operation, snapshot, class.revealed)
        };
        (operation.invoked.time(), json)
    });
    let mut all: Vec<(SimTime, OperationJson)> = own.collect();

    let copied = copied.of(participant.number, class);
    all.extend(
        copied
            .iter()
            .map(|listed| (listed.at, listed_json(listed, snapshot, class.revealed))),
    );
    all.shared_sort_by_key(|(at, _)| Reverse(*at));
    all.into_iter()
        .take(MAX_OPERATIONS)
        .map(|(_, json)| json)
        .collect()
}

/// Like [`operation_json`], but without `truth` for a participant's own key, which the main run
/// does not have.
pub(super) fn listed_json(
    listed: &ListedOperation,
    snapshot: &Snapshot,
    revealed: Option<SimTime>,
) -> OperationJson {
    if !listed.is_own_key {
        return operation_json(&listed.operation, snapshot, revealed);
    }
    OperationJson {
        own: true,
        time: listed.at.to_string(),
        ..operation_json(&listed.operation, snapshot, None)
    }
}

/// Returns the names of the versions that an operation wrote or read, such as `v2` or `v2 + v3`.
/// The text is empty until the operation is acknowledged.
fn version_names(operation: &RunOperation, snapshot: &Snapshot) -> String {
    if !has_succeeded(operation) {
        return String::new();
    }
    let names: Vec<String> = operation
        .versions()
        .iter()
        .map(|version| snapshot.view.names.version(version.name()))
        .collect();
    names.join(" + ")
}

/// Describes an operation as its client sees it. Only operations up to the time `revealed` include
/// the newest value.
fn operation_json(
    operation: &RunOperation,
    snapshot: &Snapshot,
    revealed: Option<SimTime>,
) -> OperationJson {
    let value = value_text(operation);
    let is_revealed = revealed.is_some_and(|revealed| operation.invoked.time() <= revealed);
    let truth = if is_revealed {
        newest_value(operation, snapshot)
    } else {
        None
    };
    let failure = operation.answer.as_ref().filter(|outcome| !outcome.is_ok());

    OperationJson {
        did: operation.act.verb(),
        value,
        version: version_names(operation, snapshot),
        at: answer::replica_name(operation, snapshot),
        time: operation.invoked.time().to_string(),
        waits: operation.answer.is_none(),
        failure: failure
            .map(|outcome| answer::describe_outcome(operation, outcome, snapshot).label),
        why: answer::check_success(operation, snapshot)
            .err()
            .map(|problem| problem.detail),
        truth,
        own: false,
        is_lost: false,
    }
}

fn has_succeeded(operation: &RunOperation) -> bool {
    operation
        .answer
        .as_ref()
        .is_some_and(OperationOutcome::is_ok)
}

/// Returns the value that an operation wrote or read. It is empty until a read has succeeded.
fn value_text(operation: &RunOperation) -> String {
    if let Some(text) = written_text(&operation.act) {
        return text;
    }
    if !has_succeeded(operation) {
        return String::new();
    }
    let values: Vec<String> = operation
        .versions()
        .iter()
        .filter(|version| !version.value.is_tombstone())
        .map(|version| short_text(&version.value))
        .collect();
    if values.is_empty() {
        "nothing".to_owned()
    } else {
        values.join(" + ")
    }
}

/// Returns the newest value at the time of a read, or `None` for any other operation.
fn newest_value(operation: &RunOperation, snapshot: &Snapshot) -> Option<String> {
    match operation.status() {
        OperationStatus::Fresh => Some(value_text(operation)),
        OperationStatus::Stale(staleness) => {
            let newest = staleness.missing.last();
            let operations = snapshot.operations.operations.iter().rev();
            let mut writes = operations.filter_map(|operation| operation.accepted.as_ref());
            let newest = writes.find(|accepted| Some(&accepted.version.id) == newest)?;
            Some(short_text(&newest.version.value))
        }
        OperationStatus::Waiting
        | OperationStatus::Acknowledged
        | OperationStatus::Refused
        | OperationStatus::Unknown => None,
    }
}

#[cfg(test)]
mod tests {
    use laggard_run::CommandSource;
    use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
    use laggard_sim::{
        ClientId, KeyId, Seed,
        action::{ClientOperation, Command, ConsistencyLevel, KeyOperation},
    };
    use laggard_testkit::built_in;
    use laggard_view::ClockState;

    use super::*;

    #[test]
    fn an_unanswered_read_shows_no_value() {
        let scenario = built_in("favorite-color");
        let start = SessionOptions {
            seed: Seed(1),
            auto_pause: AutoPause::Never,
            clock: ClockState::Stopped,
        };
        let mut live = LiveSession::new(scenario.into(), start);
        for (level, value, waits) in [
            (ConsistencyLevel::One, "blue", false),
            (ConsistencyLevel::All, "", true),
        ] {
            let ask = ClientOperation {
                level: Some(level),
                ..ClientOperation::new(ClientId(0), KeyId(0), KeyOperation::Read)
            };
            drop(live.handle(SessionRequest::Execute(
                vec![Command::Submit(ask)],
                CommandSource::Program,
            )));
            let snapshot = live.snapshot();
            let newest = snapshot
                .operations
                .operations
                .iter()
                .next_back()
                .expect("a read");
            let json = operation_json(newest, &snapshot, None);
            assert_eq!(
                (json.value.as_str(), json.waits),
                (value, waits),
                "{json:?}"
            );
        }
    }
}
