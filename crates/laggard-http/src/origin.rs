//! Refuses requests for another host, requests that a page of another site makes a browser send, and
//! forwarded requests to a server without codes.

use std::net::IpAddr;

use axum::http::{
    HeaderMap, HeaderName, Method, StatusCode, Uri, header, request::Parts, uri::Authority,
};
use laggard_session::ServerInfo;

use crate::problem::{HttpError, HttpResult};

const FETCH_SITE: HeaderName = HeaderName::from_static("sec-fetch-site");
const FETCH_DESTINATION: HeaderName = HeaderName::from_static("sec-fetch-dest");

/// The paths that another site may link to. None of them runs an operation or takes a slot.
const LINKABLE_PATHS: [&str; 3] = ["/", "/notes", "/openapi.json"];

/// The headers with which a proxy or a tunnel marks a request that it passes on.
const PROXY_HEADERS: [&str; 7] = [
    "forwarded",
    "via",
    "x-forwarded-for",
    "x-forwarded-host",
    "x-forwarded-proto",
    "x-real-ip",
    "cf-connecting-ip",
];

pub(crate) fn is_forwarded(headers: &HeaderMap) -> bool {
    PROXY_HEADERS.iter().any(|name| headers.contains_key(*name))
}

pub(crate) fn check_origin(request: &Parts, server: &ServerInfo) -> HttpResult<()> {
    // Without codes, every sender is the teacher.
    if server.codes.is_none() && is_forwarded(&request.headers) {
        let detail =
            "The request comes through a proxy or a tunnel, and this server has no access codes.";
        let advice =
            "Start laggard with the address `lan`, as in --serve=lan, which asks for codes.";
        return Err(HttpError::new(StatusCode::FORBIDDEN, detail, advice));
    }
    let host = parse_host(&request.headers).ok_or_else(|| {
        let advice = "Send the address that laggard printed, once: Host: 127.0.0.1:8080.";
        HttpError::bad_request("A request needs exactly one valid Host header.", advice)
    })?;
    if !is_own_host(&host, server) {
        let advice = "Use the address that laggard printed, or start laggard with --host NAME.";
        return Err(HttpError::new(
            StatusCode::FORBIDDEN,
            "This server does not have that name.",
            advice,
        ));
    }
    if is_cross_site(&request.headers, &host) && !opens_link(request) {
        let detail =
            "The request comes from another site, and this server accepts only its own pages.";
        let advice = "Use the address that laggard printed, from a shell or a program.";
        return Err(HttpError::new(StatusCode::FORBIDDEN, detail, advice));
    }
    Ok(())
}

/// The error for a text that is not a host name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "a host is a name or an address, with a port if clients use another one: laggard, \
     lab.local:9000"
)]
pub struct InvalidHostName;

/// Validates a further name of the server for [`listen`](crate::listen), and returns it in
/// lowercase.
///
/// # Errors
///
/// Fails unless `text` is a host name or an IP address, optionally followed by a port.
pub fn parse_host_name(text: &str) -> Result<String, InvalidHostName> {
    let host = parse_authority(text).ok_or(InvalidHostName)?;
    Ok(host.as_str().to_ascii_lowercase())
}

fn parse_host(headers: &HeaderMap) -> Option<Authority> {
    let mut lines = headers.get_all(header::HOST).iter();
    let first = lines.next()?;
    if lines.next().is_some() {
        return None;
    }
    parse_authority(first.to_str().ok()?)
}

/// Parses a host with an optional port. A user name is not allowed.
fn parse_authority(text: &str) -> Option<Authority> {
    let authority = text.parse::<Authority>().ok()?;
    let is_plain = authority.port_u16().is_some() || authority.host() == text;
    (is_plain && !text.contains('@') && !authority.host().is_empty()).then_some(authority)
}

/// Returns true if `host` is an IP address, `localhost` or a name given with `--host`. Other names
/// are refused, because another site could make its domain resolve to this machine (DNS rebinding).
fn is_own_host(host: &Authority, server: &ServerInfo) -> bool {
    let name = host.host();
    let mut own = server
        .addresses
        .iter()
        .filter_map(|address| parse_authority(address));
    let ip = name.trim_matches(['[', ']']).parse::<IpAddr>();
    ip.is_ok_and(|ip| ip.is_loopback() || server.codes.is_some())
        || name.eq_ignore_ascii_case("localhost")
        || own.any(|own| own.host().eq_ignore_ascii_case(name))
}

/// Returns true if a page of another site has caused the request.
///
/// A browser sends `Origin` with a write, but not with the GET of an image or a link. It sends
/// `Sec-Fetch-Site` only to localhost and over HTTPS. Otherwise only `Referer` is available.
fn is_cross_site(headers: &HeaderMap, host: &Authority) -> bool {
    let names_other_site = |name| {
        headers.get(name).is_some_and(|url| {
            let url = Uri::try_from(url.as_bytes()).ok();
            url.as_ref().and_then(Uri::authority) != Some(host)
        })
    };
    if names_other_site(header::ORIGIN) {
        return true;
    }
    match headers.get(FETCH_SITE) {
        Some(site) => site != "same-origin" && site != "none",
        None => names_other_site(header::REFERER),
    }
}

fn opens_link(request: &Parts) -> bool {
    request.method == Method::GET
        && LINKABLE_PATHS.contains(&request.uri.path())
        && request
            .headers
            .get(FETCH_DESTINATION)
            .is_none_or(|destination| destination == "document")
}

#[cfg(test)]
mod tests {
    use axum::{http::Request, response::IntoResponse as _};
    use laggard_session::{AccessCodes, ClockMode};

    use super::*;

    #[test]
    fn other_sites_and_other_hosts_are_kept_out() {
        let addresses = vec!["lab:80".into(), "127.0.0.1:8080".into()];
        let closed = ServerInfo {
            addresses,
            codes: None,
            clock: ClockMode::WallClock,
        };
        let codes = Some(AccessCodes {
            join: "K7QM".into(),
            admin: "WXRTCDFGHJKM".into(),
        });
        let open = ServerInfo {
            codes,
            ..closed.clone()
        };
        for (host, origin, statuses) in [
            ("127.0.0.1:8080", None, [200, 200]),
            ("LocalHost:8080", None, [200, 200]),
            ("[::1]:8080", None, [200, 200]),
            ("Lab:9000", Some("https://lab:9000"), [200, 200]),
            ("127.0.0.1:8080", Some("http://127.0.0.1:8080"), [200, 200]),
            ("127.0.0.1:8080", Some("http://127.0.0.1:9000"), [403, 403]),
            ("127.0.0.1:8080", Some("https://example.org"), [403, 403]),
            ("127.0.0.1:8080", Some("null"), [403, 403]),
            ("example.org:8080", None, [403, 403]),
            (
                "example.org:8080",
                Some("http://example.org:8080"),
                [403, 403],
            ),
            (
                "192.168.1.5:8080",
                Some("http://192.168.1.5:8080"),
                [403, 200],
            ),
            ("example.org@127.0.0.1:8080", None, [400, 400]),
            ("127.0.0.1:x", None, [400, 400]),
            ("", None, [400, 400]),
        ] {
            let mut request = Request::get("/kv/x").header(header::HOST, host);
            if let Some(origin) = origin {
                request = request.header(header::ORIGIN, origin);
            }
            let (request, ()) = request.body(()).expect("a request").into_parts();
            let status = |server| {
                check_origin(&request, server)
                    .into_response()
                    .status()
                    .as_u16()
            };
            assert_eq!([&closed, &open].map(status), statuses, "{host} {origin:?}");
        }
    }
}
