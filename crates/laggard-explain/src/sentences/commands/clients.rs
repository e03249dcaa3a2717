//! The words for a client that joins, or that changes the rules of its session.

use laggard_sim::{
    DisplayNames,
    action::{
        ClientChange, ClientSpec, GuaranteeFallback, RoutingPolicy, SessionMechanism,
        TimeoutHandling,
    },
};

use crate::sentences::text::{guarantee_text, prose_list};

pub(super) fn joining_predicate(client: &ClientSpec, names: &DisplayNames) -> String {
    let policy = &client.policy;
    let has_guarantees = !policy.guarantees.is_empty();
    let rules = ClientChange {
        node: None,
        guarantees: has_guarantees.then(|| policy.guarantees.clone()),
        mechanism: has_guarantees.then_some(policy.mechanism),
        when_unable: has_guarantees.then_some(policy.when_unable),
        route: (policy.route != RoutingPolicy::Fixed).then_some(policy.route),
        on_timeout: (!policy.on_timeout.gives_up()).then_some(policy.on_timeout),
    };
    let joined = format!("joined as a client of {}", names.replica(client.node));
    match session_rules(&rules, names) {
        Some(rules) => format!("{joined}, with {rules}"),
        None => joined,
    }
}

/// Lists the session rules that `change` sets, if there are any.
pub(super) fn session_rules(change: &ClientChange, names: &DisplayNames) -> Option<String> {
    let mut parts = Vec::new();
    parts.extend(change.node.map(|node| names.replica(node)));
    match change.guarantees.as_deref() {
        None => {}
        Some([]) => parts.push("no guarantees".to_owned()),
        Some(guarantees) => parts.extend(guarantees.iter().copied().map(guarantee_text)),
    }
    let mechanism = change.mechanism.map(|mechanism| match mechanism {
        SessionMechanism::Sticky => "a sticky session",
        SessionMechanism::Token => "a session token",
        SessionMechanism::Quorum => "quorums",
    });
    let fallback = change.when_unable.map(|fallback| match fallback {
        GuaranteeFallback::Fail => "errors at stale replicas",
        GuaranteeFallback::Redirect => "redirects from stale replicas",
        GuaranteeFallback::Wait => "waits at stale replicas",
    });
    parts.extend(mechanism.into_iter().chain(fallback).map(str::to_owned));
    if let Some(route) = change.route {
        parts.push(format!("{} routing", route.name().replace('_', "-")));
    }
    if let Some(handling) = change.on_timeout {
        parts.push(format!(
            "\"{}\" after a timeout",
            timeout_handling_text(handling)
        ));
    }
    (!parts.is_empty()).then(|| prose_list(parts.iter(), parts.len()))
}

/// Returns what a client does after a write has timed out: `retry with an idempotency key`.
fn timeout_handling_text(handling: TimeoutHandling) -> &'static str {
    match handling.retries() {
        None => "give up",
        Some(retries) if retries.has_key => "retry with an idempotency key",
        Some(retries) if retries.reads_back => "retry, and read back",
        Some(_) => "retry without a key",
    }
}
