//! Decides which paths anybody, a student or the teacher may request. A path that is not listed
//! here is for the teacher only.

use std::{net::IpAddr, sync::Arc};

use axum::{
    Extension,
    extract::{Request, State},
    http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header, request::Parts},
    middleware::Next,
    response::{IntoResponse as _, Response},
};
use laggard_session::{
    AccessCodes, ServerInfo,
    class::participants::{Classroom, ParticipantStatus},
};
use rand::{
    SeedableRng as _, TryRng as _,
    rngs::{StdRng, SysError, SysRng},
    seq::IndexedRandom as _,
};

use crate::{
    answer::{STALE, STALE_FOR},
    origin::check_origin,
    peer_limits::{GUESS_DELAY, MAX_REQUESTS, PeerLimits, SenderKind, TooManyGuesses},
    problem::{HttpError, HttpResult},
};

/// The role of a sender. Each role has all the rights of the roles before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum AccessRole {
    /// A sender without a code, who only sees the page that asks for one.
    Anonymous,
    /// A participant, or a sender with the join code. Students may read and write.
    Student,
    /// A sender with the admin code, or any sender on a loopback server. The teacher sees
    /// everything and may change the cluster.
    Teacher,
}

/// The IP address of a student, or `None` for the teacher. [`authorize`] puts it into the
/// extensions of each request.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StudentAddress {
    /// `None` for the teacher, who has no limits.
    pub(crate) ip: Option<IpAddr>,
}

/// The state of [`authorize`].
#[derive(Debug)]
pub(crate) struct AccessControl {
    pub(crate) server: Arc<ServerInfo>,
    pub(crate) class: Arc<Classroom>,
    /// A secret cookie that every sender of a correct code receives. It grants no role, but its
    /// owner does not have to queue behind senders who guess codes.
    pub(crate) pass: String,
}

/// The paths that need no code, because the page for phones loads them before it has one.
const PUBLIC_PATHS: [&str; 2] = ["/", "/favicon.ico"];
/// The paths that students may request. None of them may reveal which replica is stale.
const STUDENT_PATHS: [&str; 6] = [
    "/users/",
    "/kv/",
    "/join",
    "/class",
    "/vote",
    "/openapi.json",
];

/// The name of the cookie and of the query parameter that carry a code.
const CODE: &str = "code";
const PASS_COOKIE: &str = "laggard-pass";
/// The cookie that identifies a participant. Scripts cannot read it.
pub(crate) const TOKEN_COOKIE: &str = "laggard";
/// A longer code is ignored, and does not count as a guess.
const MAX_CODE_LENGTH: usize = 32;

/// Generates the access codes. The join code is `chosen` if the teacher has chosen one.
pub(crate) fn generate_codes(chosen: Option<&str>) -> Result<AccessCodes, SysError> {
    let join = match chosen {
        Some(chosen) => chosen.to_owned(),
        None => random_code(4)?,
    };
    Ok(AccessCodes {
        join,
        admin: random_code(12)?,
    })
}

/// The error for a text that cannot serve as the join code of a class.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a code must be 3 to 10 letters or digits, without accents, such as GREEN7")]
pub struct InvalidJoinCode;

/// Validates a join code that the teacher has chosen, and returns it in uppercase.
///
/// # Errors
///
/// Fails unless `text` consists of 3 to 10 ASCII letters and digits.
pub fn parse_join_code(text: &str) -> Result<String, InvalidJoinCode> {
    if (3..=10).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        Ok(text.to_ascii_uppercase())
    } else {
        Err(InvalidJoinCode)
    }
}

/// The characters of a random code. There are no vowels, so that no code is a word. Students read
/// the code from far away, so no character looks or sounds like another.
const LETTERS: &[u8] = b"CDFGHJKMNPQRTVWXY34679";

fn random_code(length: usize) -> Result<String, SysError> {
    let mut rng = StdRng::try_from_rng(&mut SysRng)?;
    let letters = (0..length).filter_map(|_| LETTERS.choose(&mut rng));
    Ok(letters.copied().map(char::from).collect())
}

/// Returns 128 random bits in hexadecimal.
pub(crate) fn random_token() -> HttpResult<String> {
    let random = || {
        SysRng.try_next_u64().map_err(|_| {
            let detail =
                "This machine provides no random numbers, so the server cannot identify phones.";
            HttpError::temporary(detail, "Ask again.")
        })
    };
    Ok(format!("{:016x}{:016x}", random()?, random()?))
}

/// Returns the token of the phone that has sent a request, or a new one if it has none.
///
/// A phone keeps a token that this process does not know, because a session that is resumed later
/// may know it.
pub(crate) fn phone_token(headers: &HeaderMap) -> HttpResult<String> {
    let is_well_formed =
        |token: &&str| token.len() == 32 && token.bytes().all(|byte| byte.is_ascii_hexdigit());
    let sent = cookie(headers, TOKEN_COOKIE).filter(is_well_formed);
    sent.map_or_else(random_token, |token| Ok(token.to_owned()))
}

/// Middleware that determines the sender's role, and refuses the request if its path needs a higher
/// one.
pub(crate) async fn authorize(
    State(control): State<Arc<AccessControl>>,
    Extension(peer): Extension<Arc<PeerLimits>>,
    request: Request,
    next: Next,
) -> Response {
    let (mut request, body) = request.into_parts();
    let query_code = take_code(&mut request.uri);
    let role = match control
        .check_request(&peer, query_code.as_deref(), &request)
        .await
    {
        Ok(role) => role,
        Err(refusal) => return refusal.into_response(),
    };

    let has_pass = control.has_pass(&request.headers);
    request.extensions.insert(StudentAddress {
        ip: (role < AccessRole::Teacher).then_some(peer.ip),
    });
    let mut response = next.run(Request::from_parts(request, body)).await;

    if role == AccessRole::Student {
        // Students should find out for themselves whether a read was stale.
        for name in [STALE, STALE_FOR] {
            response.headers_mut().remove(name);
        }
    }

    if role > AccessRole::Anonymous
        && let Some(codes) = &control.server.codes
    {
        // A browser that has opened the URL of the QR code sends the code as a cookie from now on.
        if let Some(code) = query_code.filter(|code| role_of_code(codes, code) == role) {
            set_cookie(&mut response, CODE, &code);
        }
        if !has_pass {
            set_cookie(&mut response, PASS_COOKIE, &control.pass);
        }
    }
    response
}

impl AccessControl {
    async fn check_request(
        &self,
        peer: &PeerLimits,
        query_code: Option<&str>,
        request: &Parts,
    ) -> HttpResult<AccessRole> {
        let codes = self.server.codes.as_ref();
        let headers = &request.headers;
        let sent_codes = request_codes(query_code, headers);
        let role = codes.map_or(AccessRole::Teacher, |codes| best_role(codes, &sent_codes));

        let class = self.class.state();
        let participant = cookie(headers, TOKEN_COOKIE).and_then(|token| class.by_token(token));
        // After `:resume`, restored participants still send the join code of the previous process.
        let has_joined =
            participant.is_some_and(|participant| participant.status == ParticipantStatus::Here);
        let role = if has_joined {
            role.max(AccessRole::Student)
        } else {
            role
        };

        let is_admitted = role == AccessRole::Teacher || has_joined || self.has_pass(headers);
        let sender = if is_admitted {
            SenderKind::Admitted
        } else {
            SenderKind::Stranger
        };
        let participant = || participant.map(|participant| participant.number);
        if peer.exceeds_rate_limit(sender, participant) {
            let detail = format!(
                "More than {MAX_REQUESTS} requests came from your address within a second."
            );
            return Err(HttpError::too_many_requests(1, &detail));
        }

        check_origin(request, &self.server)?;
        if !is_admitted && let Some(codes) = codes {
            let checked = peer.wait_for_code_check(&sent_codes, &codes.join).await;
            let detail = "Too many wrong codes came from your address.";
            checked.map_err(|TooManyGuesses| {
                HttpError::too_many_requests(GUESS_DELAY.as_secs(), detail)
            })?;
        }

        let required = required_role(&request.method, request.uri.path());
        if role < required {
            Err(access_denied(role))
        } else {
            Ok(role)
        }
    }

    fn has_pass(&self, headers: &HeaderMap) -> bool {
        cookie(headers, PASS_COOKIE) == Some(&self.pass)
    }
}

fn set_cookie(response: &mut Response, name: &str, value: &str) {
    if let Ok(cookie) = HeaderValue::from_str(&format!(
        "{name}={value}; Path=/; HttpOnly; SameSite=Strict"
    )) {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
}

/// Removes the code from the query and returns it, because handlers reject unknown parameters.
fn take_code(uri: &mut Uri) -> Option<String> {
    let query = uri.query()?;
    let code = pair_value(query.split('&'), CODE)?.to_owned();
    let is_other = |pair: &&str| pair.split('=').next() != Some(CODE);
    let others: Vec<&str> = query.split('&').filter(is_other).collect();
    let mark = if others.is_empty() { "" } else { "?" };
    *uri = format!("{}{mark}{}", uri.path(), others.join("&"))
        .parse()
        .ok()?;
    Some(code)
}

fn required_role(method: &Method, path: &str) -> AccessRole {
    if PUBLIC_PATHS.contains(&path) && matches!(*method, Method::GET | Method::HEAD) {
        AccessRole::Anonymous
    } else if STUDENT_PATHS
        .iter()
        .any(|pattern| path_matches(path, pattern))
    {
        AccessRole::Student
    } else {
        AccessRole::Teacher
    }
}

/// A pattern that ends in `/` matches all paths below it. Any other matches only itself.
fn path_matches(path: &str, pattern: &str) -> bool {
    if pattern.ends_with('/') {
        path.starts_with(pattern)
    } else {
        path == pattern
    }
}

fn access_denied(role: AccessRole) -> HttpError {
    if role == AccessRole::Student {
        let detail =
            "Participants may only read and write values. Everything else needs the admin code.";
        let advice = "Send the admin code. laggard printed its location at startup, and you can \
                      copy it by pressing Enter in the :join view.";
        return HttpError::new(StatusCode::FORBIDDEN, detail, advice);
    }
    HttpError::new(
        StatusCode::UNAUTHORIZED,
        "This cluster is open to a network, so each request needs a code. The code is missing or wrong.",
        "The code is shown on the class's screen. Add ?code=CODE, or the header Authorization: Bearer CODE.",
    )
}

/// Returns the codes that were sent in the query, in the `Authorization` header and in a cookie.
fn request_codes<'a>(query_code: Option<&'a str>, headers: &'a HeaderMap) -> Vec<&'a str> {
    let credentials = headers
        .get(header::AUTHORIZATION)
        .and_then(|value| value.to_str().ok()?.split_once(' '));
    let bearer = credentials
        .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"))
        .map(|(_, code)| code.trim());

    let mut codes = Vec::new();
    codes.extend(query_code);
    codes.extend(bearer);
    codes.extend(cookie(headers, CODE));
    codes.retain(|code| (1..=MAX_CODE_LENGTH).contains(&code.len()));
    codes
}

fn best_role(codes: &AccessCodes, sent_codes: &[&str]) -> AccessRole {
    sent_codes
        .iter()
        .map(|code| role_of_code(codes, code))
        .max()
        .unwrap_or(AccessRole::Anonymous)
}

fn role_of_code(codes: &AccessCodes, code: &str) -> AccessRole {
    if code.eq_ignore_ascii_case(&codes.admin) {
        AccessRole::Teacher
    } else if code.eq_ignore_ascii_case(&codes.join) {
        AccessRole::Student
    } else {
        AccessRole::Anonymous
    }
}

/// Returns the value of the cookie called `name`.
pub(crate) fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    // The cookies of other programs on this host may have any bytes.
    let lines = headers.get_all(header::COOKIE).iter();
    let pairs = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
    pair_value(pairs.filter_map(|pair| str::from_utf8(pair).ok()), name)
}

/// Finds `name=value` and returns the value.
fn pair_value<'a>(mut pairs: impl Iterator<Item = &'a str>, name: &str) -> Option<&'a str> {
    pairs.find_map(|pair| pair.trim().strip_prefix(name)?.strip_prefix('='))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(pairs: &[(header::HeaderName, &str)]) -> HeaderMap {
        pairs
            .iter()
            .map(|(name, text)| (name.clone(), text.parse().expect("a header")))
            .collect()
    }

    #[test]
    fn a_code_grants_its_role_in_the_query_a_header_or_a_cookie() {
        let codes = AccessCodes {
            join: "K7QM".into(),
            admin: "WXRTCDFGHJKM".into(),
        };
        let gives = |code: Option<&str>, headers: &HeaderMap| {
            best_role(&codes, &request_codes(code, headers))
        };
        for (code, means) in [
            ("k7qm", AccessRole::Student),
            ("WXRTCDFGHJKM", AccessRole::Teacher),
            ("K7Q", AccessRole::Anonymous),
            ("", AccessRole::Anonymous),
        ] {
            assert_eq!(gives(Some(code), &HeaderMap::new()), means, "{code}");
            let cookie = headers(&[(header::COOKIE, &format!("a=b; code={code}"))]);
            assert_eq!(gives(None, &cookie), means, "{code}");
            assert_eq!(
                gives(Some("OLD"), &cookie),
                means,
                "an old link does no harm"
            );
            assert_eq!(
                gives(
                    None,
                    &headers(&[(header::AUTHORIZATION, &format!("Bearer {code}"))])
                ),
                means,
                "{code}"
            );
        }
        assert_eq!(gives(None, &HeaderMap::new()), AccessRole::Anonymous);
    }

    #[test]
    fn unlisted_paths_require_the_teacher() {
        for (method, path, takes) in [
            (Method::GET, "/", AccessRole::Anonymous),
            (Method::POST, "/", AccessRole::Teacher),
            (Method::PUT, "/kv/x", AccessRole::Student),
            (Method::POST, "/join", AccessRole::Student),
            (Method::GET, "/joined", AccessRole::Teacher),
            (Method::GET, "/state", AccessRole::Teacher),
            (Method::POST, "/partition", AccessRole::Teacher),
        ] {
            assert_eq!(required_role(&method, path), takes, "{method} {path}");
        }
    }

    #[test]
    fn the_code_is_removed_from_the_query() {
        for (from, to, code) in [
            ("/kv/a?code=X", "/kv/a", Some("X")),
            (
                "/kv/a?at=oslo&code=X&level=one",
                "/kv/a?at=oslo&level=one",
                Some("X"),
            ),
            ("/kv/a?at=oslo", "/kv/a?at=oslo", None),
        ] {
            let mut uri: Uri = from.parse().expect("an address");
            assert_eq!(
                (take_code(&mut uri).as_deref(), uri.to_string().as_str()),
                (code, to),
                "{from}"
            );
        }
    }

    #[test]
    fn codes_are_validated_and_new_each_time() {
        let [one, other] =
            [None, Some("GREEN7")].map(|chosen| generate_codes(chosen).expect("randomness"));
        assert_eq!((one.join.len(), one.admin.len()), (4, 12));
        assert_eq!(parse_join_code("green7").as_ref(), Ok(&other.join));
        assert!(
            ["", "no", "two words", "grün", "c&d"]
                .iter()
                .all(|text| parse_join_code(text).is_err())
        );
        assert_ne!(one.admin, other.admin);
    }
}
