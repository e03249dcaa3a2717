//! Applies a change of a preset to the commands of a run. The crate `laggard-preset` does the same
//! to the steps of a script, so that a replay and `laggard run --set` agree.

use crate::{
    action::{
        CausalContext, ClientOperation, Command, KeyOperation, MemberChange, NewReplica, NodeFault,
        PromotionMethod, SettingChange, TimeoutHandling, WritePrecondition,
    },
    base::NodeId,
    cache::CacheChange,
    scenario::{PresetChange, Scenario},
};

/// Adds an idempotency key to the retries that `command` sets, if it sets any.
fn with_idempotency_key(mut command: Command) -> Command {
    let handling = match &mut command {
        Command::Join(client) => Some(&mut client.policy.on_timeout),
        Command::SetClient { change, .. } => change.on_timeout.as_mut(),
        _ => None,
    };
    if let Some(TimeoutHandling::Retry(retries)) = handling {
        retries.has_key = true;
    }
    command
}

impl PresetChange {
    /// Returns the command as the changed run receives it, or `None` if it would undo the change.
    pub fn applied_to(&self, command: &Command, scenario: &Scenario) -> Option<Command> {
        if self.is_undone_by(command) {
            return None;
        }
        let replacement = match command {
            Command::Submit(operation) => {
                Some(Command::Submit(self.changed_operation(operation, scenario)))
            }
            Command::Join(_) | Command::SetClient { .. } if self.value_of("retries").is_some() => {
                Some(with_idempotency_key(command.clone()))
            }
            Command::Promote(node, method) => self
                .promoted_instead_of(*node, scenario)
                .map(|other| Command::Promote(other, *method)),
            Command::Members(MemberChange::Add(replica))
                if self.value_of("bootstrap").is_some() =>
            {
                let replica = NewReplica {
                    bootstrap: true,
                    ..NewReplica::clone(replica)
                };
                Some(Command::Members(MemberChange::Add(replica.into())))
            }
            Command::Fault(NodeFault::Restart, node) => self
                .promoted_instead_of(*node, scenario)
                .map(|other| Command::Promote(other, PromotionMethod::Hand)),
            Command::Set(SettingChange::Cache(Some(change))) => {
                let is_overridden =
                    |key: &str| self.value_of(&format!("set.cache.{key}")).is_some();
                let rest = change.without(is_overridden);
                Some(Command::Set(SettingChange::Cache(Some(Box::new(rest)))))
            }
            _ => None,
        };
        Some(replacement.unwrap_or_else(|| command.clone()))
    }

    fn is_undone_by(&self, command: &Command) -> bool {
        match command {
            Command::Set(SettingChange::WriteLevel(_) | SettingChange::ReadLevel(_))
                if self.value_of("levels").is_some() =>
            {
                true
            }
            Command::Set(setting) => {
                let path = format!("set.{}", step_key(setting));
                self.value_of(&path).is_some()
            }
            Command::Skew { .. } => self.value_of("clocks").is_some(),
            _ => false,
        }
    }

    /// Returns the replica that this change promotes in place of `node`, if any.
    fn promoted_instead_of(&self, node: NodeId, scenario: &Scenario) -> Option<NodeId> {
        let name = &scenario.replicas.get(node.index())?.name;
        let other = self.value_of(&format!("promote_instead_of.{name}"))?;
        scenario.node_named(other)
    }

    /// Adds an assignment for each of `commands` that would otherwise undo the change, so that the
    /// change holds for the whole run.
    #[must_use]
    pub fn overriding<'a>(mut self, commands: impl Iterator<Item = &'a Command>) -> Self {
        for command in commands {
            let Command::Set(setting) = command else {
                continue;
            };
            if let SettingChange::Cache(Some(change)) = setting {
                self.override_cache_change(change);
                continue;
            }
            let key = step_key(setting);
            let Some(value) = self.set.iter().find_map(|set| step_value(set, key)) else {
                continue;
            };
            let assignment = format!("set.{key}={value}");
            if !self.set.contains(&assignment) {
                self.set.push(assignment);
            }
        }
        self
    }

    /// Adds an assignment for each setting of the cache that both this change and `change` have.
    fn override_cache_change(&mut self, change: &CacheChange) {
        for set in self.set.clone() {
            let Some((key, _)) = set.strip_prefix("cache.").and_then(|it| it.split_once('='))
            else {
                continue;
            };
            let assignment = format!("set.{set}");
            if change.without(|other| other == key) != *change && !self.set.contains(&assignment) {
                self.set.push(assignment);
            }
        }
    }

    fn value_of(&self, path: &str) -> Option<&str> {
        self.set
            .iter()
            .find_map(|set| set.strip_prefix(path)?.strip_prefix('='))
    }

    fn changed_operation(
        &self,
        operation: &ClientOperation,
        scenario: &Scenario,
    ) -> ClientOperation {
        let mut operation = operation.clone();
        if self.value_of("levels").is_some() {
            operation.level = None;
        }
        if operation.action == KeyOperation::Read && self.value_of("reads").is_some() {
            operation.node = None;
        }
        if let KeyOperation::Write {
            value,
            context: context @ CausalContext::Last,
            ..
        } = &mut operation.action
            && !value.is_tombstone()
            && let Some(client) = scenario.client(operation.client)
            && self
                .value_of(&format!("if_version.{}", client.name))
                .is_some()
        {
            *context = CausalContext::Conditional(WritePrecondition::LastRead);
        }
        operation
    }
}

/// Returns the key of a setting in a `set` step.
pub fn step_key(setting: &SettingChange) -> &'static str {
    match setting {
        SettingChange::LatencyPercent(_) => "latency_percent",
        SettingChange::Copies(_) => "n",
        SettingChange::WriteLevel(_) => "write",
        SettingChange::ReadLevel(_) => "read",
        SettingChange::AntiEntropy(_) => "anti_entropy",
        SettingChange::Timeout(_) => "timeout",
        SettingChange::MinReplicas(_) => "min_replicas",
        SettingChange::MaxLag(_) => "max_lag",
        SettingChange::Hints(_) => "hints",
        SettingChange::Cache(_) => "cache",
        SettingChange::Protocol(option) => option.key(),
        SettingChange::Apply { .. } => "apply",
        SettingChange::StandbyNames(_) => "synchronous_standby_names",
    }
}

/// Returns the value for `key` in a `set` step that does the same as the change `set`.
fn step_value<'a>(set: &'a str, key: &str) -> Option<&'a str> {
    let (path, value) = set.split_once('=')?;
    let (_protocol, setting) = path.strip_prefix("cluster.replication.")?.split_once('.')?;
    match (setting, key) {
        // The diagnosis tries only two values of `acks`: a majority and all replicas.
        ("acks", "write") => Some(if value == "majority" { "quorum" } else { "all" }),
        _ => (setting == key).then_some(value),
    }
}
