//! Finds the participant who sent a request. A cookie with a secret token identifies a phone, even
//! after a lost connection.

use axum::http::{HeaderMap, StatusCode};
use laggard_session::class::participants::{Classroom, Participant, ParticipantStatus};

use crate::{
    access::{TOKEN_COOKIE, cookie},
    problem::{HttpError, HttpResult},
};

/// Returns the participant whose cookie the request has, if any. Fails if the teacher has removed
/// that participant.
pub(crate) fn find_participant(
    class: &Classroom,
    headers: &HeaderMap,
) -> HttpResult<Option<Participant>> {
    let state = class.state();
    let participant = cookie(headers, TOKEN_COOKIE).and_then(|token| state.by_token(token));
    if participant.is_some_and(|participant| participant.status == ParticipantStatus::Removed) {
        let detail = "You were removed from the class.";
        return Err(HttpError::new(
            StatusCode::FORBIDDEN,
            detail,
            "Join again: POST /join.",
        ));
    }
    Ok(participant.cloned())
}

pub(crate) fn require_participant(
    class: &Classroom,
    headers: &HeaderMap,
) -> HttpResult<Participant> {
    find_participant(class, headers)?.ok_or_else(|| {
        let advice = "Join with a name first: POST /join.";
        HttpError::new(
            StatusCode::FORBIDDEN,
            "You have not joined the class.",
            advice,
        )
    })
}
