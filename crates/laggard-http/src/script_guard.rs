//! Keeps a class from changing a run while its script plays.
//!
//! During a script, the class reads from a copy of the run, and each participant writes only their
//! own key. That key has the participant's name, and is never part of the run.

use std::sync::Arc;

use axum::http::StatusCode;
use laggard_live::{
    CallerKind, CopyOperation,
    class::participants::{ClassState, Classroom, looks_like_name},
};
use laggard_sim::{
    action::{CausalContext, KeyOperation},
    scenario::PhoneAccess,
};

use crate::problem::{HttpError, HttpResult};

/// The sender of a request.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Caller {
    pub(crate) kind: CallerKind,
    /// The participant's number, if the sender has joined.
    pub(crate) participant: Option<u32>,
}

/// Returns the operation to perform in a copy of the run, or `None` if the run itself performs it.
/// `access` says what phones may do at the moment.
pub(crate) fn operation_for_copy(
    caller: Caller,
    key: &str,
    action: &KeyOperation,
    access: PhoneAccess,
    class: &Arc<ClassState>,
) -> HttpResult<Option<CopyOperation>> {
    use CausalContext::{Conditional, Vector};
    let is_read = *action == KeyOperation::Read;
    if let Some(owner) = class
        .present()
        .find(|participant| *participant.name == *key)
    {
        if !is_read && caller.participant != Some(owner.number) {
            return Err(write_refusal(
                "That key belongs to a participant.",
                caller,
                class,
            ));
        }
        if action.ttl().is_some()
            || matches!(
                action,
                KeyOperation::Write {
                    context: Conditional(_) | Vector(_),
                    ..
                }
            )
        {
            let advice = "Leave out ttl, If-Match, If-None-Match and Laggard-Context.";
            return Err(HttpError::bad_request(
                "Your own key accepts only plain writes.",
                advice,
            ));
        }
        let owner = Box::new(owner.clone());
        let action = action.clone();
        let class = Arc::clone(class);
        return Ok(Some(CopyOperation::OwnKey {
            owner,
            action,
            class,
        }));
    }
    // Such a key could be mistaken for that of a participant, who may also join later.
    if !is_read && caller.kind == CallerKind::Class && looks_like_name(key) {
        return Err(write_refusal(
            "A key that begins with @ belongs to the participant with exactly that name.",
            caller,
            class,
        ));
    }
    match (caller.kind, access) {
        (CallerKind::Presenter, _) | (_, PhoneAccess::Shared) => Ok(None),
        _ if is_read => Ok(Some(CopyOperation::Read(key.into()))),
        _ => Err(write_refusal(
            "The screen is running a script, and a write would change it.",
            caller,
            class,
        )),
    }
}

/// Stores an acknowledged write in the state of the class, which outlives every copy of the run.
pub(crate) fn keep_write(operation: CopyOperation, class: &Classroom) {
    if let CopyOperation::OwnKey {
        owner,
        action: KeyOperation::Write { value, .. },
        ..
    } = operation
    {
        class.keep_own_value(
            owner.number,
            (!value.is_tombstone()).then(|| value.to_string()),
        );
    }
}

fn write_refusal(reason: &str, caller: Caller, class: &ClassState) -> HttpError {
    let advice = match class
        .present()
        .find(|participant| Some(participant.number) == caller.participant)
    {
        Some(participant) => format!("Write your own key: /kv/{}.", participant.name),
        None => "Join with a name (POST /join) to get a key of your own.".to_owned(),
    };
    HttpError::new(
        StatusCode::FORBIDDEN,
        format!("{reason} Nothing was done."),
        advice,
    )
}
