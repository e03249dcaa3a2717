//! The fixes that an application makes in its clients.

use laggard_sim::{
    ClientId, KeyId, NodeId, SimDuration,
    action::{
        ClientOperation, ClientSpec, Command, KeyOperation, NonPrimaryWrites, ReadPreference,
        RoutingPolicy, SessionGuarantee, SessionMechanism, TimeoutHandling,
    },
    scenario::{PresetChange, Scenario},
};

/// How often the fix "try again later" repeats a read.
const RETRIES: u8 = 3;
/// The pause of that fix takes the links between at most this many replicas into account.
const MAX_SAMPLED_REPLICAS: usize = 32;

/// Returns the assignments that add `guarantees` to those of `client`, by a token that makes its
/// operations wait.
pub(crate) fn token_settings(client: &ClientSpec, guarantees: &[SessionGuarantee]) -> Vec<String> {
    let names: Vec<&str> = SessionGuarantee::ALL
        .into_iter()
        .filter(|guarantee| guarantees.contains(guarantee) || client.policy.promises(*guarantee))
        .map(SessionGuarantee::name)
        .collect();
    let name = &client.name;
    let mut set = vec![
        format!("clients.{name}.guarantees=[{}]", names.join(", ")),
        format!("clients.{name}.when_unable=wait"),
    ];
    if client.policy.mechanism != SessionMechanism::Token {
        set.push(format!("clients.{name}.by=token"));
    }
    set
}

/// Returns the change that gives `guarantees` to each client that lacks one of them, or `None` if
/// no client does.
pub(super) fn tokens_for_all(
    scenario: &Scenario,
    guarantees: [SessionGuarantee; 2],
    description: &str,
) -> Option<PresetChange> {
    let lacks_one = |client: &&ClientSpec| {
        guarantees
            .iter()
            .any(|guarantee| !client.policy.promises(*guarantee))
    };
    let clients = scenario.clients.iter().filter(lacks_one);
    let set: Vec<String> = clients
        .flat_map(|client| token_settings(client, &guarantees))
        .collect();
    (!set.is_empty()).then(|| PresetChange {
        set,
        description: description.into(),
    })
}

/// Returns the changes with which `clients` repeat a read that found no value.
pub(crate) fn miss_changes(scenario: &Scenario, clients: &[&ClientSpec]) -> Vec<PresetChange> {
    let change = |value: &str, description: String| PresetChange {
        set: clients
            .iter()
            .map(|client| format!("clients.{}.on_miss={value}", client.name))
            .collect(),
        description,
    };
    if clients.is_empty() {
        return Vec::new();
    }

    let settings = &scenario.settings;
    let reads_from = match (settings.sql(), settings.primary()) {
        (Some(policy), _) => policy.reads_from,
        (None, Some(policy)) => policy.reads_from,
        (None, None) => ReadPreference::Any,
    };
    if reads_from == ReadPreference::Primary {
        return Vec::new();
    }
    let mut changes = Vec::new();
    if settings.can_read_at_primary() {
        let description = if settings.regions().is_some() {
            "ask the leader after a miss, with a strong read"
        } else {
            "ask the primary after a miss"
        };
        changes.push(change("ask_primary", description.into()));
    }
    let millis = retry_pause_millis(scenario);
    let pause = SimDuration::millis(millis);
    changes.push(change(
        &format!("{{retry_after: {millis}ms, times: {RETRIES}}}"),
        format!("try again {pause} after a miss, up to {RETRIES} times"),
    ));
    changes
}

/// Returns the change that gives repeated writes an idempotency key, or `None` if no client repeats
/// writes without one.
pub(crate) fn idempotency_keys(scenario: &Scenario, commands: &[&Command]) -> Option<PresetChange> {
    let initial = scenario
        .clients
        .iter()
        .map(|client| client.policy.on_timeout);
    let later = commands.iter().filter_map(|command| match command {
        Command::Join(client) => Some(client.policy.on_timeout),
        Command::SetClient { change, .. } => change.on_timeout,
        _ => None,
    });
    let mut retries = initial.chain(later).filter_map(TimeoutHandling::retries);
    retries
        .any(|retries| !retries.has_key)
        .then(|| PresetChange::new("retries=with_key", "an idempotency key on each write"))
}

/// Returns a round number of milliseconds in which a write typically reaches every replica.
fn retry_pause_millis(scenario: &Scenario) -> u64 {
    let nodes = || (0..scenario.replicas.len().min(MAX_SAMPLED_REPLICAS)).map(NodeId::at);
    let mut lag = SimDuration::ZERO;
    for from in nodes() {
        for to in nodes().filter(|to| *to != from) {
            lag = lag.max(scenario.network.typical(from, to));
        }
    }
    if let Some(policy) = scenario.settings.sql() {
        let delays = policy.apply.iter().map(|delay| delay.typical().0);
        lag = SimDuration(lag.0.saturating_add(delays.max().unwrap_or(0)));
    }
    let round = [10, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000];
    round
        .into_iter()
        .find(|millis| SimDuration::millis(*millis) > lag)
        .unwrap_or(10_000)
}

/// Returns the clients that may read a key without an initial value, and accept a miss.
pub(super) fn clients_that_can_miss<'a>(
    scenario: &'a Scenario,
    commands: &[&Command],
) -> Vec<&'a ClientSpec> {
    let mut is_absent = vec![true; scenario.keys.len()];
    for (key, _) in &scenario.initial {
        is_absent[key.index()] = false;
    }
    let is_absent = |key: KeyId| is_absent.get(key.index()).copied().unwrap_or(true);
    let workload_misses = scenario
        .workload
        .as_ref()
        .is_some_and(|workload| workload.keys.iter().copied().any(is_absent));
    let can_miss = |client: ClientId| {
        workload_misses || reads(commands).any(|read| read.client == client && is_absent(read.key))
    };
    let clients = scenario.clients.iter().enumerate();
    clients
        .filter(|(index, client)| client.policy.on_miss.is_none() && can_miss(ClientId::at(*index)))
        .map(|(_, client)| client)
        .collect()
}

fn reads<'a>(commands: &[&'a Command]) -> impl Iterator<Item = &'a ClientOperation> {
    commands.iter().filter_map(|command| match command {
        Command::Submit(operation) if operation.action == KeyOperation::Read => Some(operation),
        _ => None,
    })
}

/// Completes the change that allows reads only at the primary, if other replicas then refuse them.
/// An application that makes this change also sends its reads to the primary.
pub(crate) fn with_reads_routed(
    mut change: PresetChange,
    scenario: &Scenario,
    commands: &[&Command],
) -> PresetChange {
    let refuses = scenario
        .settings
        .primary()
        .is_some_and(|policy| policy.writes_elsewhere == NonPrimaryWrites::Refuse);
    if !refuses || change.set != ["cluster.replication.primary.reads_from=primary"] {
        return change;
    }
    if reads(commands).any(|read| read.node.is_some()) {
        change.set.push("reads=routed".into());
    }
    for (index, client) in scenario.clients.iter().enumerate() {
        let is_reader = reads(commands).any(|read| read.client == ClientId::at(index));
        if is_reader && client.policy.route == RoutingPolicy::Fixed {
            change
                .set
                .push(format!("clients.{}.route=sticky", client.name));
        }
    }
    change
}
