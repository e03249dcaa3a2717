//! The session of the selected client: which guarantees it has, by which mechanism, and how its requests find a replica.

use laggard_lab::{
    Snapshot,
    sentences::{Refusal, guarantee_abbreviation, guarantee_text},
};
use laggard_run::check::GuaranteeTally;
use laggard_sim::{
    ClientId,
    action::{ClientChange, GuaranteeFallback, RoutingPolicy, SessionGuarantee, SessionMechanism},
};

use super::{ListChoice, ListEntry, Selection};
use crate::terminal::theme::Glyphs;

/// Each entry goes on to the next value of its setting. Only the last changes no client, but where the keys send requests.
#[expect(clippy::too_many_lines, reason = "one entry for each setting")]
pub(crate) fn session_entries(
    selection: &Selection,
    glyphs: &Glyphs,
    snapshot: &Snapshot,
) -> Vec<ListEntry> {
    let Some(client) = snapshot.view.clients.get(selection.client.index()) else {
        return Vec::new();
    };
    let policy = &client.policy;
    let same = ClientChange::default;
    let entry = |change, label, text| ListEntry::new(ListChoice::Session(change), label, text);
    let tallies = snapshot.run.ledger().guarantee_tallies(selection.client);
    let mut entries = Vec::new();
    for guarantee in SessionGuarantee::ALL {
        let mark = if policy.promises(guarantee) {
            "[x]"
        } else {
            "[ ]"
        };
        let result = describe_tally(
            tallies.iter().find(|tally| tally.guarantee == guarantee),
            glyphs,
        );
        // The result first: a narrow list cuts off the end.
        let text = format!(
            "{}: {result}; {}",
            guarantee_text(guarantee),
            describe(GUARANTEES, guarantee)
        );
        let promised = |other: &SessionGuarantee| policy.promises(*other) != (*other == guarantee);
        let guarantees = Some(SessionGuarantee::ALL.into_iter().filter(promised).collect());
        entries.push(entry(
            ClientChange {
                guarantees,
                ..same()
            },
            mark,
            text,
        ));
    }

    let text = format!(
        "{}: {}",
        policy.mechanism.name(),
        describe(MECHANISMS, policy.mechanism)
    );
    let mechanism = Some(next(MECHANISMS, policy.mechanism));
    entries.push(entry(
        ClientChange {
            mechanism,
            ..same()
        },
        "by",
        text,
    ));

    let text = format!(
        "{}: {}",
        policy.when_unable.name(),
        describe(FALLBACKS, policy.when_unable)
    );
    let when_unable = Some(next(FALLBACKS, policy.when_unable));
    entries.push(entry(
        ClientChange {
            when_unable,
            ..same()
        },
        "otherwise",
        text,
    ));

    let routes = if snapshot.view.settings.sql().is_some() {
        SQL_ROUTES
    } else {
        ROUTES
    };
    let text = format!(
        "{}: {}",
        policy.route.name().replace('_', " "),
        describe(routes, policy.route)
    );
    entries.push(entry(
        ClientChange {
            route: Some(next(ROUTES, policy.route)),
            ..same()
        },
        "route",
        text,
    ));

    let here = snapshot.replica_name(client.node);
    let selected = selection.replica_name(snapshot);
    entries.push(if client.node == selection.replica {
        let text = format!("beside {here}, the selected replica");
        ListEntry::new(ListChoice::Refused(Refusal::AlreadyBeside), "place", text)
    } else {
        let text = format!("beside {here}; Enter moves it to {selected}, the selected replica");
        entry(
            ClientChange {
                node: Some(selection.replica),
                ..same()
            },
            "place",
            text,
        )
    });

    let target = if selection.is_routed {
        format!(
            "go where the route leads ({})",
            policy.effective_route().name().replace('_', " ")
        )
    } else {
        "go to the selected replica, whatever the route is".into()
    };
    entries.push(ListEntry::new(ListChoice::ToggleRouting, "w and r", target));
    entries
}

/// Values in the order in which Enter goes through them, with what they mean.
type Choices<T> = [(T, &'static str)];

const GUARANTEES: &Choices<SessionGuarantee> = &[
    (
        SessionGuarantee::ReadYourWrites,
        "its reads show what it wrote before",
    ),
    (
        SessionGuarantee::MonotonicReads,
        "what it has read, it never reads older",
    ),
    (
        SessionGuarantee::MonotonicWrites,
        "its writes are seen in their order",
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
        "one server remembers its session; lost with that server",
    ),
    (
        SessionMechanism::Quorum,
        "it asks a quorum where it names no level; nobody checks",
    ),
];
const FALLBACKS: &Choices<GuaranteeFallback> = &[
    (
        GuaranteeFallback::Fail,
        "the request fails, and nothing was done",
    ),
    (
        GuaranteeFallback::Redirect,
        "the other replicas are asked, the nearest first",
    ),
    (
        GuaranteeFallback::Wait,
        "it waits until the replica may, or its time is over",
    ),
];
const ROUTES: &Choices<RoutingPolicy> = &[
    (RoutingPolicy::Fixed, "its own replica, up or down"),
    (
        RoutingPolicy::Sticky,
        "bound to one; when that is down, to the nearest",
    ),
    (
        RoutingPolicy::Nearest,
        "its own, or while that is down the nearest",
    ),
    (RoutingPolicy::RoundRobin, "one replica after the other"),
    (RoutingPolicy::Random, "any replica that is up, by chance"),
];
/// Every route but the first leads through the balancer.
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
        "writes to the primary, reads to one standby after the other",
    ),
    (
        RoutingPolicy::Random,
        "writes to the primary, reads to any standby, by chance",
    ),
];

fn position<T: PartialEq + Copy>(choices: &Choices<T>, value: T) -> usize {
    choices
        .iter()
        .position(|(choice, _)| *choice == value)
        .unwrap_or(0)
}

fn describe<T: PartialEq + Copy>(choices: &Choices<T>, value: T) -> &'static str {
    choices[position(choices, value)].1
}

fn next<T: PartialEq + Copy>(choices: &Choices<T>, value: T) -> T {
    choices[(position(choices, value) + 1) % choices.len()].0
}

/// `✓ held 4×`.
fn describe_tally(tally: Option<&GuaranteeTally>, glyphs: &Glyphs) -> String {
    let (held, broken) = glyphs.check_marks;
    match tally {
        None
        | Some(GuaranteeTally {
            checks: 0,
            violations: 0,
            ..
        }) => "? not tested yet".into(),
        Some(GuaranteeTally {
            checks,
            violations: 0,
            ..
        }) => format!("{held} held {checks}×"),
        Some(GuaranteeTally { violations, .. }) => format!("{broken} broken {violations}×"),
    }
}

/// The guarantees of a client in one line: `RYW ✗ broken ×2  MR ✓ 4  MW ?  [WFR ✓ 1]`. Its policy promises those in brackets.
pub(crate) fn badges(client: ClientId, glyphs: &Glyphs, snapshot: &Snapshot) -> String {
    let Some(view) = snapshot.view.clients.get(client.index()) else {
        return String::new();
    };
    let tallies = snapshot.run.ledger().guarantee_tallies(client);
    let (held, broken) = glyphs.check_marks;
    let badge = |tally: &GuaranteeTally| {
        let result = match tally {
            GuaranteeTally {
                checks: 0,
                violations: 0,
                ..
            } => "?".to_owned(),
            GuaranteeTally {
                checks,
                violations: 0,
                ..
            } => format!("{held} {checks}"),
            GuaranteeTally { violations, .. } => format!("{broken} broken ×{violations}"),
        };
        let text = format!("{} {result}", guarantee_abbreviation(tally.guarantee));
        if view.policy.promises(tally.guarantee) {
            format!("[{text}]")
        } else {
            text
        }
    };
    tallies.iter().map(badge).collect::<Vec<_>>().join("  ")
}
