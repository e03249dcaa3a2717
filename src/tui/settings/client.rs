//! The settings of one client: its session guarantees, its retries, and the route of its requests.

use laggard_live::{Snapshot, sentences::Setting};
use laggard_sim::{
    ClientId, Simulation,
    action::{
        ClientChange, ClientPolicy, Command, GuaranteeFallback, RoutingPolicy, SessionGuarantee,
        SessionMechanism, TimeoutHandling, WriteRetries,
    },
    protocol::program::NotForPrograms,
};
use laggard_widgets::members::staying_replicas;

use super::{MissingSetting, SettingResult, SettingState};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ClientSetting {
    Guarantee(SessionGuarantee),
    Mechanism,
    Fallback,
    Retries,
    Home,
    Routing,
}

impl ClientSetting {
    /// Returns the settings in the order of the panel.
    pub(crate) fn all() -> impl Iterator<Item = Self> {
        let others = [
            Self::Mechanism,
            Self::Fallback,
            Self::Retries,
            Self::Home,
            Self::Routing,
        ];
        SessionGuarantee::ALL
            .map(Self::Guarantee)
            .into_iter()
            .chain(others)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Guarantee(SessionGuarantee::ReadYourWrites) => "read your writes",
            Self::Guarantee(SessionGuarantee::MonotonicReads) => "monotonic reads",
            Self::Guarantee(SessionGuarantee::MonotonicWrites) => "monotonic writes",
            Self::Guarantee(SessionGuarantee::WritesFollowReads) => "writes follow reads",
            Self::Mechanism => "session mechanism",
            Self::Fallback => "session fallback",
            Self::Retries => "retries",
            Self::Home => "home replica",
            Self::Routing => "routing",
        }
    }

    pub(crate) fn state(self, client: ClientId, snapshot: &Snapshot) -> SettingResult {
        let view = snapshot
            .view
            .clients
            .get(client.index())
            .ok_or(MissingSetting::NoClient)?;
        let policy = &view.policy;
        let set = |change| Command::SetClient { client, change };
        let same = ClientChange::default;
        Ok(match self {
            Self::Guarantee(_) | Self::Mechanism | Self::Fallback if snapshot.runs_program() => {
                return Err(MissingSetting::Program(NotForPrograms::Guarantees));
            }
            Self::Guarantee(guarantee) => SettingState::choices(
                |is_on| guarantee_words(guarantee, is_on),
                &[false, true],
                policy.promises(guarantee),
                |is_on| set(switch_guarantee(policy, guarantee, is_on)),
            ),
            Self::Mechanism => named(
                MECHANISMS,
                policy.mechanism,
                SessionMechanism::name,
                |mechanism| {
                    set(ClientChange {
                        mechanism: Some(mechanism),
                        ..same()
                    })
                },
            ),
            Self::Fallback => named(
                FALLBACKS,
                policy.when_unable,
                GuaranteeFallback::name,
                |fallback| {
                    set(ClientChange {
                        when_unable: Some(fallback),
                        ..same()
                    })
                },
            ),
            Self::Retries => SettingState::choices(
                retry_words,
                &retry_choices(policy.on_timeout),
                policy.on_timeout,
                |handling| {
                    set(ClientChange {
                        on_timeout: Some(handling),
                        ..same()
                    })
                },
            ),
            Self::Home => SettingState::choices(
                |node| Setting::Home(snapshot.replica_name(node).into()),
                &staying_replicas(snapshot),
                view.node,
                |node| {
                    set(ClientChange {
                        node: Some(node),
                        ..same()
                    })
                },
            ),
            Self::Routing => {
                let is_sql = snapshot.view.settings.sql().is_some();
                let routes = if is_sql { SQL_ROUTES } else { ROUTES };
                named(routes, policy.route, route_name, |route| {
                    set(ClientChange {
                        route: Some(route),
                        ..same()
                    })
                })
            }
        })
    }
}

/// Returns the commands that give the clients of a `new` run their present settings, and the names
/// of the settings that it cannot take.
pub(super) fn carry_over(snapshot: &Snapshot, new: &Simulation) -> (Vec<Command>, Vec<String>) {
    let mut commands = Vec::new();
    let mut lost = Vec::new();
    for (id, old) in snapshot.view.active_clients() {
        let policy = &old.policy;
        let first = snapshot.scenario.clients.get(id.index());
        if first.is_some_and(|spec| spec.node != old.node) {
            lost.push(format!("the new home of {}", snapshot.client_name(id)));
        }
        if *policy == first.map(|spec| spec.policy.clone()).unwrap_or_default() {
            continue;
        }
        let change = ClientChange {
            node: None,
            guarantees: Some(policy.guarantees.clone()),
            mechanism: Some(policy.mechanism),
            when_unable: Some(policy.when_unable),
            route: Some(policy.route),
            on_timeout: Some(policy.on_timeout),
        };
        match new.client_named(&old.name) {
            Some(client) => commands.push(Command::SetClient { client, change }),
            None => lost.push(format!("the session of {}", snapshot.client_name(id))),
        }
    }
    (commands, lost)
}

fn switch_guarantee(
    policy: &ClientPolicy,
    guarantee: SessionGuarantee,
    is_on: bool,
) -> ClientChange {
    let mut guarantees = SessionGuarantee::ALL.to_vec();
    guarantees.retain(|other| {
        if *other == guarantee {
            is_on
        } else {
            policy.promises(*other)
        }
    });
    ClientChange {
        guarantees: Some(guarantees),
        ..ClientChange::default()
    }
}

fn guarantee_words(guarantee: SessionGuarantee, is_on: bool) -> Setting {
    let promise = match guarantee {
        SessionGuarantee::ReadYourWrites => "its reads show what it wrote before",
        SessionGuarantee::MonotonicReads => "it never reads an older value than before",
        SessionGuarantee::MonotonicWrites => "its writes are seen in order",
        SessionGuarantee::WritesFollowReads => "its writes are seen after what it had read",
    };
    Setting::Rule(if is_on {
        ("on", format!("the client requires that {promise}"))
    } else {
        ("off", format!("the client does not require that {promise}"))
    })
}

/// Returns the ways to handle a timeout. Retries keep their present number and pause.
fn retry_choices(now: TimeoutHandling) -> [TimeoutHandling; 3] {
    let retries = now.retries().unwrap_or(WriteRetries::USUAL);
    let retry = |has_key| TimeoutHandling::Retry(WriteRetries { has_key, ..retries });
    [TimeoutHandling::GiveUp, retry(false), retry(true)]
}

fn retry_words(handling: TimeoutHandling) -> Setting {
    let (label, meaning) = match handling.retries() {
        None => ("off", "a write that times out ends with the error"),
        Some(retries) if retries.has_key => (
            "with an idempotency key",
            "a replica skips a repeated write if it already has its key",
        ),
        Some(_) => (
            "on",
            "a write that times out is sent again, and may be applied twice",
        ),
    };
    Setting::Rule((label, meaning.into()))
}

fn route_name(route: RoutingPolicy) -> &'static str {
    match route {
        RoutingPolicy::RoundRobin => "round robin",
        other => other.name(),
    }
}

fn named<T: PartialEq + Copy>(
    choices: &Choices<T>,
    now: T,
    name: fn(T) -> &'static str,
    set: impl Fn(T) -> Command,
) -> SettingState {
    let now = choices
        .iter()
        .find(|(value, _)| *value == now)
        .unwrap_or(&choices[0]);
    let words = |(value, meaning): (T, &str)| Setting::Rule((name(value), meaning.into()));
    SettingState::choices(words, choices, *now, |(value, _)| set(value))
}

/// The values of a setting from left to right, with their meanings.
type Choices<T> = [(T, &'static str)];

const MECHANISMS: &Choices<SessionMechanism> = &[
    (
        SessionMechanism::Token,
        "the client carries what a replica must have to serve it",
    ),
    (
        SessionMechanism::Sticky,
        "one server stores the session, and loses it if it fails",
    ),
    (
        SessionMechanism::Quorum,
        "the client uses a quorum unless it sets a level; nothing is checked",
    ),
];
const FALLBACKS: &Choices<GuaranteeFallback> = &[
    (
        GuaranteeFallback::Fail,
        "if a replica is behind, the request fails and has no effect",
    ),
    (
        GuaranteeFallback::Redirect,
        "if a replica is behind, the others are tried, nearest first",
    ),
    (
        GuaranteeFallback::Wait,
        "if a replica is behind, the request waits for it, or times out",
    ),
];
const ROUTES: &Choices<RoutingPolicy> = &[
    (
        RoutingPolicy::Fixed,
        "the route leads to the home replica, even if that is down",
    ),
    (
        RoutingPolicy::Sticky,
        "the route stays with one replica until that is down",
    ),
    (
        RoutingPolicy::Nearest,
        "the route leads home, or to the nearest replica while home is down",
    ),
    (
        RoutingPolicy::RoundRobin,
        "the route leads to each replica in turn",
    ),
    (
        RoutingPolicy::Random,
        "the route leads to any replica that is up, at random",
    ),
];
/// The routing policies, described for a SQL database. All but the first go through the load
/// balancer.
const SQL_ROUTES: &Choices<RoutingPolicy> = &[
    (
        RoutingPolicy::Fixed,
        "the client connects directly to its own server, up or down",
    ),
    (
        RoutingPolicy::Sticky,
        "writes go to the primary, and reads to one standby while that is offered",
    ),
    (
        RoutingPolicy::Nearest,
        "writes go to the primary, and reads to the nearest standby",
    ),
    (
        RoutingPolicy::RoundRobin,
        "writes go to the primary, and reads to each standby in turn",
    ),
    (
        RoutingPolicy::Random,
        "writes go to the primary, and reads to any standby, at random",
    ),
];
