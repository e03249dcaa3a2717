//! The format of every error response (RFC 9457), which says what went wrong and what to try.

use axum::{
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use laggard_support::text::pluralize;
use serde::Serialize;

pub(crate) type HttpResult<T = Response> = Result<T, HttpError>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HttpError {
    pub(crate) status: StatusCode,
    /// A sentence that says what went wrong.
    pub(crate) detail: String,
    /// A sentence that says what to try.
    advice: String,
    /// The number of seconds after which the same request may succeed.
    retry_after: Option<u64>,
}

impl HttpError {
    pub(crate) fn new(
        status: StatusCode,
        detail: impl Into<String>,
        advice: impl Into<String>,
    ) -> Self {
        Self {
            status,
            detail: detail.into(),
            advice: advice.into(),
            retry_after: None,
        }
    }

    /// Returns a 503 error, for a request that had no effect and may succeed a second later.
    pub(crate) fn temporary(detail: impl Into<String>, advice: impl Into<String>) -> Self {
        Self {
            retry_after: Some(1),
            ..Self::new(StatusCode::SERVICE_UNAVAILABLE, detail, advice)
        }
    }

    pub(crate) fn too_many_requests(seconds: u64, detail: &str) -> Self {
        let advice = format!("Ask again in {}.", pluralize(seconds, "second"));
        Self {
            retry_after: Some(seconds),
            ..Self::new(StatusCode::TOO_MANY_REQUESTS, detail, advice)
        }
    }

    pub(crate) fn bad_request(detail: impl Into<String>, advice: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, detail, advice)
    }

    pub(crate) fn with_advice(self, advice: &str) -> Self {
        Self {
            advice: advice.into(),
            ..self
        }
    }

    pub(crate) fn is_not_found(&self) -> bool {
        self.status == StatusCode::NOT_FOUND
    }
}

/// The JSON of an error.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(rename = "Problem"))]
pub(crate) struct ProblemDetails {
    /// What went wrong.
    detail: String,
    /// The status of the answer.
    status: u16,
    /// The name of that status.
    title: &'static str,
    /// What to try.
    r#try: String,
}

impl IntoResponse for HttpError {
    fn into_response(self) -> Response {
        let Self {
            status,
            detail,
            advice,
            retry_after,
        } = self;
        let title = status.canonical_reason().unwrap_or_default();
        let details = ProblemDetails {
            detail,
            status: status.as_u16(),
            title,
            r#try: advice,
        };
        let body = serde_json::to_string(&details).unwrap_or_default();

        let mut response = (status, format!("{body}\n")).into_response();
        let content_type = HeaderValue::from_static("application/problem+json");
        response
            .headers_mut()
            .insert(header::CONTENT_TYPE, content_type);
        if status == StatusCode::UNAUTHORIZED {
            let scheme = HeaderValue::from_static("Bearer realm=\"laggard\"");
            response
                .headers_mut()
                .insert(header::WWW_AUTHENTICATE, scheme);
        }
        if let Some(seconds) = retry_after {
            response
                .headers_mut()
                .insert(header::RETRY_AFTER, seconds.into());
        }
        response
    }
}
