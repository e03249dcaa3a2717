//! Decides what a request of the class may do. Every read and write passes through here.
//!
//! Only under [`PhoneAccess::Shared`] may a request contain text or numbers of the student's own
//! choice. During a script, the class reads from a copy of the run. A participant's own key has the
//! participant's name, and is never part of the run.

use std::sync::Arc;

use axum::http::StatusCode;
use laggard_session::{
    CopyOperation,
    class::participants::{ClassState, Classroom, looks_like_name},
};
use laggard_sim::{
    KeyId,
    action::{CausalContext, ConsistencyLevel, KeyOperation},
    scenario::PhoneAccess,
};
use laggard_view::Snapshot;

use crate::{
    offers::WriteTarget,
    problem::{HttpError, HttpResult},
};

/// The sender of a request.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Caller {
    /// True for a participant, and for a sender on another machine who lacks the admin code.
    pub(crate) is_student: bool,
    /// The participant's number, if the sender has joined.
    pub(crate) participant: Option<u32>,
}

/// Returns what students may do at the moment.
pub(crate) fn phone_access(class: &ClassState, snapshot: &Snapshot) -> PhoneAccess {
    if class.is_headless {
        PhoneAccess::Shared
    } else {
        snapshot.script.phones
    }
}

/// Refuses a student's request that contains anything that we have not offered, unless the preset
/// allows that.
pub(crate) fn check_offered(
    key: &str,
    action: &KeyOperation,
    level: Option<ConsistencyLevel>,
    class: &ClassState,
    snapshot: &Snapshot,
) -> HttpResult<()> {
    let access = phone_access(class, snapshot);
    if access == PhoneAccess::Shared {
        return Ok(());
    }
    let replicas = snapshot.view.replicas.len();
    if matches!(level, Some(ConsistencyLevel::Exactly(count)) if usize::from(count) > replicas) {
        return Err(refusal(
            "The cluster has fewer replicas than that level needs.",
            format!("Use a level of at most {replicas}."),
        ));
    }
    if *action == KeyOperation::Read {
        return Ok(());
    }
    if access == PhoneAccess::Votes {
        return Err(refusal(
            "The class only votes at the moment.",
            "Wait for the next question.",
        ));
    }
    let target = if class.present().any(|participant| *participant.name == *key) {
        WriteTarget::OwnKey
    } else if let Some(index) = snapshot.view.keys.iter().position(|known| **known == *key) {
        WriteTarget::RunKey(KeyId::at(index))
    } else {
        return Err(refusal(
            "The class may create a key only in a preset with `phones: shared`.",
            "Write a key that exists.",
        ));
    };
    if target.is_offered(action, snapshot) {
        return Ok(());
    }
    let offers = target.offers(snapshot).join(", ");
    Err(refusal(
        "The class may write only the offered values, unless the preset has `phones: shared`.",
        format!("Write one of these, without ttl, a context or a condition: {offers}."),
    ))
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
    if !is_read && caller.is_student && looks_like_name(key) {
        return Err(write_refusal(
            "A key that begins with @ belongs to the participant with exactly that name.",
            caller,
            class,
        ));
    }
    if !caller.is_student || access.joins_run() {
        Ok(None)
    } else if is_read {
        Ok(Some(CopyOperation::Read(key.into())))
    } else {
        Err(write_refusal(
            "The screen is running a script, and a write would change it.",
            caller,
            class,
        ))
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
    refusal(reason, advice)
}

fn refusal(reason: &str, advice: impl Into<String>) -> HttpError {
    HttpError::new(
        StatusCode::FORBIDDEN,
        format!("{reason} Nothing was done."),
        advice,
    )
}
