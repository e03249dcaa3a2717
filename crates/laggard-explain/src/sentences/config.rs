//! Describes the changes that a user makes during a run to a setting, a link, a clock or a client.

use laggard_sim::{
    DisplayNames, NodeId, Phrase,
    action::{
        ClientChange, ClientSpec, Command, CoordinatorRule, PrimaryAccess, ProtocolOption,
        ReadPreference, ReadRepair, ReplicationFactor, RoutingPolicy, SemiSyncMode, SettingChange,
        SynchronousCommit, TimeoutHandling, WorkloadSwitch,
    },
    describe_skew,
    net::{
        DeliveryOrder,
        LinkChange::{Delay, Duplicate, Loss, Order},
        LinkSelector,
    },
    phrase,
};

use super::{cache_events::cache_change_text, text::guarantee_text};

/// Describes a command that changed the configuration of a run.
pub fn config_text(command: &Command, names: &DisplayNames) -> String {
    config_phrase(command, names).text
}

/// Works like [`config_text`], and marks a client that joins or leaves.
pub(super) fn config_phrase(command: &Command, names: &DisplayNames) -> Phrase {
    let text = match command {
        Command::Skew { node, offset } => {
            format!("clock of {} {}", names.node(*node), describe_skew(*offset))
        }
        Command::SetLink { scope, change } => {
            let links = match scope {
                LinkSelector::All => "all links".to_owned(),
                LinkSelector::Between(a, b) => format!("{}–{}", names.node(*a), names.node(*b)),
                LinkSelector::OneWay { from, to } => {
                    format!("{}→{}", names.node(*from), names.node(*to))
                }
            };
            match change {
                Delay(delay) => format!("latency of {links}: {delay}"),
                Loss(loss) => format!("loss on {links}: {loss}"),
                Duplicate(duplicate) => format!("duplication on {links}: {duplicate}"),
                Order(DeliveryOrder::Fifo) => format!("{links} keep order"),
                Order(DeliveryOrder::Unordered) => format!("{links} may reorder"),
            }
        }
        Command::Set(setting @ SettingChange::Copies(_))
            if names.scenario().follows_cassandra() =>
        {
            format!(
                "{}; no data moves, so a new replica of a key needs a full repair",
                setting_text(setting, names)
            )
        }
        Command::Set(setting) => setting_text(setting, names),

        Command::Join(ClientSpec {
            name, node, policy, ..
        }) => {
            let mut rules = ClientChange {
                node: Some(*node),
                guarantees: None,
                mechanism: None,
                when_unable: None,
                route: None,
                on_timeout: None,
            };
            if !policy.guarantees.is_empty() {
                rules.guarantees = Some(policy.guarantees.clone());
                rules.mechanism = Some(policy.mechanism);
                rules.when_unable = Some(policy.when_unable);
            }
            if policy.route != RoutingPolicy::Fixed {
                rules.route = Some(policy.route);
            }
            if !policy.on_timeout.gives_up() {
                rules.on_timeout = Some(policy.on_timeout);
            }
            return phrase![
                Phrase::client(name),
                " joined: ",
                client_text(&rules, names)
            ];
        }
        Command::Leave(client) => return Phrase::client(names.client(*client)).then(" left"),
        Command::SetClient { client, change } => {
            format!("{}: {}", names.client(*client), client_text(change, names))
        }
        Command::AddKey(key) => format!("new key {key}"),
        Command::Workload(WorkloadSwitch::Start) => "workload started".into(),
        Command::Workload(WorkloadSwitch::Stop) => "workload stopped".into(),
        other => other.name().into(),
    };
    text.into()
}

/// Describes the session rules of a client that `change` sets.
fn client_text(change: &ClientChange, names: &DisplayNames) -> String {
    let mut parts = Vec::new();
    if let Some(node) = change.node {
        parts.push(format!("at {}", names.node(node)));
    }
    match change.guarantees.as_deref() {
        None => {}
        Some([]) => parts.push("no guarantees".to_owned()),
        Some(guarantees) => {
            let texts: Vec<String> = guarantees.iter().copied().map(guarantee_text).collect();
            parts.push(texts.join(", "));
        }
    }
    if let Some(mechanism) = change.mechanism {
        parts.push(format!("by {}", mechanism.name()));
    }
    if let Some(fallback) = change.when_unable {
        parts.push(format!("when unable {}", fallback.name()));
    }
    if let Some(route) = change.route {
        parts.push(format!("route {}", route.name().replace('_', " ")));
    }
    if let Some(handling) = change.on_timeout {
        parts.push(format!(
            "after a timeout: {}",
            timeout_handling_text(handling)
        ));
    }
    parts.join("; ")
}

/// Returns the name of a setting with its new value.
pub fn setting_text(setting: &SettingChange, names: &DisplayNames) -> String {
    let name = |node: NodeId| names.node(node);
    match setting {
        SettingChange::LatencyPercent(percent) => format!("latency ×{}", ratio(*percent)),
        SettingChange::Copies(ReplicationFactor::InAll(n)) => format!("N = {n}"),
        SettingChange::Copies(ReplicationFactor::PerZone(counts)) => {
            let topology = names.scenario().topology();
            let each = topology
                .zones()
                .iter()
                .zip(counts)
                .map(|(name, n)| format!("{n} in {name}"));
            format!("N = {}", each.collect::<Vec<_>>().join(", "))
        }
        SettingChange::WriteLevel(level) => format!("write level {level}"),
        SettingChange::ReadLevel(level) => format!("read level {level}"),
        SettingChange::AntiEntropy(None) => "anti-entropy off".into(),
        SettingChange::AntiEntropy(Some(gossip)) => format!("anti-entropy every {}", gossip.every),
        SettingChange::Timeout(timeout) => format!("timeout {timeout}"),
        SettingChange::Protocol(rule) => option_text(*rule).into(),
        SettingChange::Apply { standby, delay } => {
            format!(
                "apply delay of {}: {delay}",
                standby.map_or("every replica", name)
            )
        }
        SettingChange::StandbyNames(names) => {
            format!("synchronous_standby_names = '{}'", names.text(name))
        }
        SettingChange::Cache(change) => cache_change_text(change.as_deref(), name),
        SettingChange::MinReplicas(count) => format!("min replicas {count}"),
        SettingChange::MaxLag(lag) => format!("max lag {lag}"),
        SettingChange::Hints(None) => "replicas store no more hints".into(),
        SettingChange::Hints(Some(rules)) => {
            format!("replicas store hints for {} of absence", rules.window)
        }
    }
}

/// Formats a percentage as a factor, so 150 becomes `1.5`.
pub fn ratio(percent: u32) -> String {
    let text = format!("{}.{:02}", percent / 100, percent % 100);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// Returns an option with its value, for the event list.
fn option_text(option: ProtocolOption) -> &'static str {
    match option {
        ProtocolOption::ReadRepair(ReadRepair::Off) => "read repair off",
        ProtocolOption::ReadRepair(ReadRepair::Async) => "read repair async",
        ProtocolOption::ReadRepair(ReadRepair::Blocking) => "read repair blocking",
        ProtocolOption::CoordinatorRule(CoordinatorRule::Any) => "any replica may coordinate",
        ProtocolOption::CoordinatorRule(CoordinatorRule::Replica) => {
            "only replicas of the key coordinate"
        }
        ProtocolOption::ReadPreference(ReadPreference::Primary) => "only the primary answers reads",
        ProtocolOption::ReadPreference(ReadPreference::Any) => "every replica answers reads",
        ProtocolOption::PrimaryAccess(PrimaryAccess::ReadWrite) => "the primary accepts writes",
        ProtocolOption::PrimaryAccess(PrimaryAccess::ReadOnly) => "the primary is read-only",
        ProtocolOption::SynchronousCommit(SynchronousCommit::Off) => "synchronous_commit = off",
        ProtocolOption::SynchronousCommit(SynchronousCommit::Local) => "synchronous_commit = local",
        ProtocolOption::SynchronousCommit(SynchronousCommit::RemoteWrite) => {
            "synchronous_commit = remote_write"
        }
        ProtocolOption::SynchronousCommit(SynchronousCommit::On) => "synchronous_commit = on",
        ProtocolOption::SynchronousCommit(SynchronousCommit::RemoteApply) => {
            "synchronous_commit = remote_apply"
        }
        ProtocolOption::SemiSyncMode(SemiSyncMode::Off) => "semi-synchronous commits off",
        ProtocolOption::SemiSyncMode(SemiSyncMode::AfterCommit) => {
            "semi-synchronous commits, AFTER_COMMIT"
        }
        ProtocolOption::SemiSyncMode(SemiSyncMode::AfterSync) => {
            "semi-synchronous commits, AFTER_SYNC"
        }
    }
}

/// Returns what a client does after a write has timed out: `retry with an idempotency key`.
pub fn timeout_handling_text(handling: TimeoutHandling) -> &'static str {
    match handling.retries() {
        None => "give up",
        Some(retries) if retries.has_key => "retry with an idempotency key",
        Some(retries) if retries.reads_back => "retry, and read back",
        Some(_) => "retry without a key",
    }
}
