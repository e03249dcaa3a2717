//! Describes the changes that a user makes during a run to a setting, a link, a clock or a client.

use laggard_preset::settings::ChangeWords;
use laggard_sim::{
    DisplayNames, Phrase, SimDuration,
    action::{
        ClientChange, ClientSpec, Command, GuaranteeFallback, RoutingPolicy, SessionMechanism,
        TimeoutHandling, WorkloadSwitch,
    },
    net::{
        DeliveryOrder,
        LinkChange::{self, Delay, Duplicate, Loss, Order},
        LinkSelector,
    },
    phrase,
};

use super::{client_name, guarantee_text, prose_list, short_duration, spaced_duration};

/// Describes a command that changed the configuration of a run.
pub fn config_text(command: &Command, names: &DisplayNames) -> String {
    config_phrase(command, names).text
}

/// Works like [`config_text`], and marks the client that is the subject of the sentence.
pub(crate) fn config_phrase(command: &Command, names: &DisplayNames) -> Phrase {
    let subject = |name: &str| Phrase::client(&client_name(name));
    let text = match command {
        Command::Skew { node, offset } => {
            let span = short_duration(SimDuration(offset.unsigned_abs()));
            let change = match offset {
                0 => "corrected".to_owned(),
                1.. => format!("set {span} ahead"),
                ..0 => format!("set {span} behind"),
            };
            format!("The clock of {} was {change}", names.replica(*node))
        }
        Command::SetLink { scope, change } => link_sentence(*scope, change, names),
        Command::Set(setting) => format!(
            "An operator {}",
            ChangeWords::new(setting, names).predicate()
        ),
        Command::Join(client) => {
            return phrase![subject(&client.name), " ", joining_predicate(client, names)];
        }
        Command::Leave(client) => return subject(names.client(*client)).then(" left"),
        Command::SetClient { client, change } => {
            let predicate = match session_rules(change, names) {
                Some(rules) => format!(" switched to {rules}"),
                None => " kept the same session rules".to_owned(),
            };
            return subject(names.client(*client)).then(predicate);
        }
        Command::AddKey(key) => format!("The key {key} was added"),
        Command::Workload(WorkloadSwitch::Start) => "The workload started".into(),
        Command::Workload(WorkloadSwitch::Stop) => "The workload stopped".into(),
        Command::Traffic(traffic) => format!("The traffic was set to {}", traffic.level.name()),
        other => format!("An operator gave the command \"{}\"", other.name()),
    };
    text.into()
}

fn link_sentence(scope: LinkSelector, change: &LinkChange, names: &DisplayNames) -> String {
    let name = |node| names.replica(node);
    let links = match scope {
        LinkSelector::All => "on all links".to_owned(),
        LinkSelector::Between(a, b) => format!("between {} and {}", name(a), name(b)),
        LinkSelector::OneWay { from, to } => format!("from {} to {}", name(from), name(to)),
    };
    match change {
        Delay(delay) => format!("The latency {links} became {}", spaced_duration(delay)),
        Loss(loss) => format!("The rate of message loss {links} became {loss}"),
        Duplicate(rate) => format!("The rate of duplicate messages {links} became {rate}"),
        Order(DeliveryOrder::Fifo) => format!("Messages {links} began to keep their order"),
        Order(DeliveryOrder::Unordered) => {
            format!("Messages {links} became free to overtake each other")
        }
    }
}

fn joining_predicate(client: &ClientSpec, names: &DisplayNames) -> String {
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
pub fn session_rules(change: &ClientChange, names: &DisplayNames) -> Option<String> {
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

/// Formats a percentage as a factor, so 150 becomes `1.5`.
pub fn ratio(percent: u32) -> String {
    let text = format!("{}.{:02}", percent / 100, percent % 100);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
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
