//! The session of the selected client: which guarantees it has, by which mechanism, and how its requests find a replica.

use laggard_explain::sentences::{guarantee_text, timeout_handling_text};
use laggard_live::{Snapshot, sentences::Refusal};
use laggard_run::check::GuaranteeTally;
use laggard_sim::{
    NodeId,
    action::{
        ClientChange, ClientPolicy, GuaranteeFallback, RoutingPolicy, SessionGuarantee,
        SessionMechanism, TimeoutHandling, WriteRetries,
    },
};
use laggard_term::theme::Glyphs;

use super::{ListChoice, ListEntry, Selection};

/// Returns the entries for the selected client. Choosing one steps its setting to the next value.
pub(crate) fn session_entries(
    selection: &Selection,
    glyphs: &Glyphs,
    snapshot: &Snapshot,
) -> Vec<ListEntry> {
    let Some(client) = snapshot.view.clients.get(selection.client.index()) else {
        return Vec::new();
    };
    let policy = &client.policy;
    let tallies = snapshot.run.ledger().guarantee_tallies(selection.client);

    let mut entries = Vec::new();
    for guarantee in SessionGuarantee::ALL {
        let tally = tallies.iter().find(|tally| tally.guarantee == guarantee);
        entries.push(guarantee_entry(
            guarantee,
            policy,
            &describe_tally(tally, glyphs),
        ));
    }
    entries.extend([
        mechanism_entry(policy.mechanism),
        fallback_entry(policy.when_unable),
        route_entry(policy.route, snapshot),
        timeout_entry(policy.on_timeout),
        place_entry(client.node, selection, snapshot),
        routing_entry(policy, selection),
    ]);
    entries
}

fn guarantee_entry(guarantee: SessionGuarantee, policy: &ClientPolicy, result: &str) -> ListEntry {
    let mut toggled = SessionGuarantee::ALL.to_vec();
    toggled.retain(|other| {
        let is_promised = policy.promises(*other);
        if *other == guarantee {
            !is_promised
        } else {
            is_promised
        }
    });
    let change = ClientChange {
        guarantees: Some(toggled),
        ..ClientChange::default()
    };
    let mark = if policy.promises(guarantee) {
        "[x]"
    } else {
        "[ ]"
    };
    let text = format!("{}: {result}", guarantee_text(guarantee));
    ListEntry {
        preview: vec![describe(GUARANTEES, guarantee).to_owned()],
        ..ListEntry::new(ListChoice::Session(change), mark, text)
    }
}

fn mechanism_entry(mechanism: SessionMechanism) -> ListEntry {
    let change = ClientChange {
        mechanism: Some(next(MECHANISMS, mechanism)),
        ..ClientChange::default()
    };
    let text = format!("{}: {}", mechanism.name(), describe(MECHANISMS, mechanism));
    ListEntry::new(ListChoice::Session(change), "by", text)
}

fn fallback_entry(fallback: GuaranteeFallback) -> ListEntry {
    let change = ClientChange {
        when_unable: Some(next(FALLBACKS, fallback)),
        ..ClientChange::default()
    };
    let text = format!("{}: {}", fallback.name(), describe(FALLBACKS, fallback));
    ListEntry::new(ListChoice::Session(change), "otherwise", text)
}

fn route_entry(route: RoutingPolicy, snapshot: &Snapshot) -> ListEntry {
    let change = ClientChange {
        route: Some(next(ROUTES, route)),
        ..ClientChange::default()
    };
    let is_sql = snapshot.view.settings.sql().is_some();
    let routes = if is_sql { SQL_ROUTES } else { ROUTES };
    let name = route.name().replace('_', " ");
    let text = format!("{name}: {}", describe(routes, route));
    ListEntry::new(ListChoice::Session(change), "route", text)
}

fn timeout_entry(handling: TimeoutHandling) -> ListEntry {
    let (next, description) = match handling.retries() {
        None => (
            TimeoutHandling::Retry(WriteRetries::USUAL),
            "a write that times out ends with the error",
        ),
        Some(retries) if retries.has_key => (TimeoutHandling::GiveUp, "skipped where it is known"),
        Some(retries) => (
            TimeoutHandling::Retry(retries.with_key()),
            "a write may be applied twice",
        ),
    };
    let change = ClientChange {
        on_timeout: Some(next),
        ..ClientChange::default()
    };
    let text = format!("{}: {description}", timeout_handling_text(handling));
    ListEntry::new(ListChoice::Session(change), "timeout", text)
}

/// Returns the entry that moves the client from the replica `home` to the selected one.
fn place_entry(home: NodeId, selection: &Selection, snapshot: &Snapshot) -> ListEntry {
    let here = snapshot.replica_name(home);
    if home == selection.replica {
        let text = format!("beside {here}, the selected replica");
        return ListEntry::new(ListChoice::Refused(Refusal::AlreadyBeside), "place", text);
    }
    let change = ClientChange {
        node: Some(selection.replica),
        ..ClientChange::default()
    };
    let selected = selection.replica_name(snapshot);
    let text = format!("beside {here}; Enter moves it to {selected}, the selected replica");
    ListEntry::new(ListChoice::Session(change), "place", text)
}

/// Returns the entry that switches where `w` and `r` send requests. It does not change the client.
fn routing_entry(policy: &ClientPolicy, selection: &Selection) -> ListEntry {
    let text = if selection.is_routed {
        let route = policy.effective_route().name().replace('_', " ");
        format!("go where the route leads ({route})")
    } else {
        "go to the selected replica, whatever the route is".into()
    };
    ListEntry::new(ListChoice::ToggleRouting, "w and r", text)
}

/// The values of a setting with their descriptions, in the order in which Enter steps through them.
type Choices<T> = [(T, &'static str)];

const GUARANTEES: &Choices<SessionGuarantee> = &[
    (
        SessionGuarantee::ReadYourWrites,
        "its reads show what it wrote before",
    ),
    (
        SessionGuarantee::MonotonicReads,
        "it never reads an older value than before",
    ),
    (
        SessionGuarantee::MonotonicWrites,
        "its writes are seen in order",
    ),
    (
        SessionGuarantee::WritesFollowReads,
        "its writes are seen after what it had read",
    ),
];
const MECHANISMS: &Choices<SessionMechanism> = &[
    (
        SessionMechanism::Token,
        "it carries what a replica must have to serve it",
    ),
    (
        SessionMechanism::Sticky,
        "one server stores its session, and loses it if it fails",
    ),
    (
        SessionMechanism::Quorum,
        "it uses a quorum unless it sets a level; nothing is checked",
    ),
];
const FALLBACKS: &Choices<GuaranteeFallback> = &[
    (
        GuaranteeFallback::Fail,
        "the request fails and has no effect",
    ),
    (
        GuaranteeFallback::Redirect,
        "the other replicas are tried, nearest first",
    ),
    (
        GuaranteeFallback::Wait,
        "it waits until the replica catches up, or times out",
    ),
];
const ROUTES: &Choices<RoutingPolicy> = &[
    (
        RoutingPolicy::Fixed,
        "its own replica, even if that is down",
    ),
    (
        RoutingPolicy::Sticky,
        "bound to one; when that is down, to the nearest",
    ),
    (
        RoutingPolicy::Nearest,
        "its own, or while that is down the nearest",
    ),
    (RoutingPolicy::RoundRobin, "each replica in turn"),
    (RoutingPolicy::Random, "any replica that is up, at random"),
];
/// The routing policies, described for a SQL database. All but the first go through the load
/// balancer.
const SQL_ROUTES: &Choices<RoutingPolicy> = &[
    (
        RoutingPolicy::Fixed,
        "a direct connection to its own server, up or down",
    ),
    (
        RoutingPolicy::Sticky,
        "writes to the primary, reads to one standby while that is offered",
    ),
    (
        RoutingPolicy::Nearest,
        "writes to the primary, reads to the nearest standby",
    ),
    (
        RoutingPolicy::RoundRobin,
        "writes to the primary, reads to each standby in turn",
    ),
    (
        RoutingPolicy::Random,
        "writes to the primary, reads to any standby, at random",
    ),
];

fn position<T: PartialEq + Copy>(choices: &Choices<T>, value: T) -> usize {
    choices
        .iter()
        .position(|(choice, _)| *choice == value)
        .unwrap_or(0)
}

fn describe<T: PartialEq + Copy>(choices: &Choices<T>, value: T) -> &'static str {
    let (_, description) = choices[position(choices, value)];
    description
}

fn next<T: PartialEq + Copy>(choices: &Choices<T>, value: T) -> T {
    let (choice, _) = choices[(position(choices, value) + 1) % choices.len()];
    choice
}

/// Returns how often a guarantee held or was broken, such as `✓ held 4 times`.
pub(crate) fn describe_tally(tally: Option<&GuaranteeTally>, glyphs: &Glyphs) -> String {
    let Glyphs { held, broken } = glyphs;
    let times = |count| match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    };
    match tally {
        Some(tally) if tally.violations > 0 => {
            format!("{broken} broken {}", times(tally.violations))
        }
        Some(tally) if tally.checks > 0 => format!("{held} held {}", times(tally.checks)),
        _ => "? not tested yet".into(),
    }
}
