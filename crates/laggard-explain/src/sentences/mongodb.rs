//! The errors of a MongoDB replica set, with their real codes.

use laggard_sim::{
    OperationOutcome,
    action::OperationKind,
    protocol::primary::{MemberState, MongoError},
};

use super::outcome_parts::{OutcomeText, Tense, labelled, unknown_outcome_advice};

// The error codes, under MongoDB's names for them.
const MAX_TIME_MS_EXPIRED: u32 = 50;
const WRITE_CONCERN_FAILED: u32 = 64;
const NOT_WRITABLE_PRIMARY: u32 = 10_107;
const INTERRUPTED_DUE_TO_REPL_STATE_CHANGE: u32 = 11_602;
const NOT_PRIMARY_NO_SECONDARY_OK: u32 = 13_435;
const NOT_PRIMARY_OR_SECONDARY: u32 = 13_436;

/// Describes an error that only MongoDB has, without its code.
pub(super) fn mongo_error_text(
    error: MongoError,
    replica: &str,
    operation: OperationKind,
    tense: &Tense,
) -> OutcomeText {
    const ASK_ANOTHER: &str = "Ask another member (?at=NAME).";
    let Tense { is, has, holds, .. } = tense;
    match error {
        MongoError::NoUsableData(MemberState::Arbiter) => labelled(
            "arbiter",
            format!("{replica} {is} an arbiter and {holds} no data"),
            ASK_ANOTHER,
        ),
        MongoError::NoUsableData(MemberState::TooStale) => labelled(
            "too stale",
            format!("{replica} {has} missed more than the oplog {holds}"),
            "Ask another member (?at=NAME), or destroy this one's disk and restart it.",
        ),
        MongoError::NoUsableData(MemberState::InitialSync | MemberState::Ready) => labelled(
            "initial sync",
            format!("{replica} {has} not copied all data yet"),
            ASK_ANOTHER,
        ),
        MongoError::SteppedDown => labelled(
            "stepped down",
            "the primary stepped down before it could answer".into(),
            unknown_outcome_advice(operation),
        )
        .with_ordinary_first_word(),
        MongoError::NoPrimaryFound => labelled(
            "no primary",
            "the driver found no primary in time (ServerSelectionTimeoutError)".into(),
            "Wait until there is a primary.",
        )
        .with_ordinary_first_word(),
    }
}

/// Adds MongoDB's code to the label and to the reason, if MongoDB has one for this outcome.
pub(super) fn add_error_code(
    general: OutcomeText,
    outcome: &OperationOutcome,
    operation: OperationKind,
) -> OutcomeText {
    let label = general.label.as_str();
    let (code, label) = match (outcome, operation) {
        (OperationOutcome::Mongo(MongoError::NoUsableData(_)), _) => {
            (NOT_PRIMARY_OR_SECONDARY, label)
        }
        (OperationOutcome::Mongo(MongoError::SteppedDown), _) => {
            (INTERRUPTED_DUE_TO_REPL_STATE_CHANGE, label)
        }
        (OperationOutcome::NotPrimary { .. }, OperationKind::Write) => {
            (NOT_WRITABLE_PRIMARY, "not primary")
        }
        (OperationOutcome::NotPrimary { .. }, OperationKind::Read) => {
            (NOT_PRIMARY_NO_SECONDARY_OK, label)
        }
        // A code would have come in the answer.
        (OperationOutcome::TimedOut { lost: Some(_), .. }, _) => return general,
        // Without any answer the server is silent, and sends no code either.
        (OperationOutcome::TimedOut { received: 1.., .. }, OperationKind::Write) => {
            (WRITE_CONCERN_FAILED, label)
        }
        (OperationOutcome::TimedOut { received: 1.., .. }, OperationKind::Read) => {
            let code = MAX_TIME_MS_EXPIRED;
            let reason =
                format!("the member could not tell in time what a majority had (error {code})");
            return labelled(&format!("{code} TIMEOUT"), reason, &general.advice)
                .with_ordinary_first_word();
        }
        (OperationOutcome::NotFresh(_), OperationKind::Read) => (MAX_TIME_MS_EXPIRED, label),
        _ => return general,
    };
    let reason = format!("{} (error {code})", general.reason);
    OutcomeText {
        begins_with_name: general.begins_with_name,
        ..labelled(&format!("{code} {label}"), reason, &general.advice)
    }
}
