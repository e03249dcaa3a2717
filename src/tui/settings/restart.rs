//! Rewrites the preset for another design of the cluster, and plans the new run.
//!
//! The new preset has no script and no expectations, because their sentences and claims describe
//! the old cluster.

use std::sync::Arc;

use crate::tui::replica_names::new_name;
use laggard_explain::sentences::setting_text;
use laggard_live::{NewRun, Snapshot, is_replaced_by};
use laggard_run::CommandSource;
use laggard_sim::{
    NodeId, SimDuration, Simulation,
    action::{Command, ReplicationFactor, SettingChange, WritePropagation},
    data,
    scenario::Scenario,
    units::{parse_duration, write_duration},
};
use laggard_widgets::members::staying_replicas;
use serde_json::json;
use serde_yaml::{Value, to_value};
use strum::VariantArray as _;
use thiserror::Error;

use super::{
    client,
    design::{
        ConflictRule, Design, Failover, Replication, Restart, RestartObstacle, opened_preset,
    },
    rules::{Rule, RuleKind},
    traffic,
};

/// Up to this many replicas, the links that the preset names keep their latency. In a larger
/// cluster they would be holes in the wave of a write.
const MAX_REPLICAS_WITH_NAMED_LATENCY: usize = 6;

const GOSSIP: Restart = Restart::Rule(Rule::Propagation(WritePropagation::Gossip));

/// The search for the smallest possible cluster ends at this number of replicas.
const MAX_TRIED_SIZE: usize = 25;

/// The silence after which an automatic failover begins.
const FAILOVER_TIMEOUT: &str = "6s";
/// On slower links, candidates would split their votes for minutes.
const MAX_LATENCY_FOR_VOTES: SimDuration = SimDuration::millis(200);

/// A new run, and the sentence that confirms it. The sentence names what the run does not keep.
#[derive(Debug)]
pub(crate) struct RestartPlan {
    pub(crate) run: NewRun,
    pub(crate) confirmation: String,
}

/// A [`Restart`] that was refused.
#[derive(Debug, Error)]
#[error("no restart with {}: {cause}", .restart.describe())]
pub(crate) struct RestartError {
    restart: Restart,
    cause: RestartFailure,
}

#[derive(Debug, Error)]
enum RestartFailure {
    #[error(transparent)]
    Obstacle(#[from] RestartObstacle),
    #[error(transparent)]
    Yaml(#[from] serde_yaml::Error),
    #[error("each zone needs a replica")]
    EmptyZone,
    /// The changed preset has mistakes.
    #[error("{first_problem}")]
    InvalidPreset { first_problem: String },
}

impl Restart {
    /// Returns the new run, or an error if the preset does not work with the change.
    pub(crate) fn plan(
        self,
        snapshot: &Snapshot,
        source: CommandSource,
    ) -> Result<RestartPlan, RestartError> {
        let mut scenario = self
            .rewrite_preset(snapshot)
            .map_err(|cause| RestartError {
                restart: self,
                cause,
            })?;
        scenario.seed = snapshot.run.seed();
        let scenario = Arc::new(scenario);

        let mut trial = Simulation::new(Arc::clone(&scenario), scenario.seed);
        let (mut commands, rejected): (Vec<Command>, Vec<Command>) = chain_timeout(&scenario)
            .into_iter()
            .chain(changed_settings(snapshot, &scenario))
            .partition(|change| self.keeps(change) && trial.apply(change, &mut Vec::new()).is_ok());
        let traffic = traffic::carry_over(snapshot, &trial).into_iter();
        commands.extend(traffic.filter(|command| trial.apply(command, &mut Vec::new()).is_ok()));
        let (sessions, lost_sessions) = client::carry_over(snapshot, &trial);
        commands.extend(sessions);

        let mut change = self.describe();
        if matches!(self, Self::Failover(_))
            && usual_latency(&scenario) < usual_latency(&snapshot.scenario)
        {
            change += " and faster links";
        }
        let mut dropped = self.dropped(&rejected, &scenario, snapshot);
        dropped.extend(lost_sessions);
        let confirmation = if dropped.is_empty() {
            format!("a new run with {change}; u goes back")
        } else {
            let dropped = dropped.join(", ");
            format!("a new run with {change}, without {dropped}")
        };
        let run = NewRun {
            scenario,
            commands,
            source,
            change,
        };
        Ok(RestartPlan { run, confirmation })
    }

    /// Returns the smallest number of replicas with which a new run can begin. A preset may need
    /// several, for example because it names them.
    pub(crate) fn fewest_replicas(snapshot: &Snapshot) -> usize {
        let most = snapshot.scenario.replicas.len().min(MAX_TRIED_SIZE);
        (1..most)
            .find(|count| Self::Replicas(*count).rewrite_preset(snapshot).is_ok())
            .unwrap_or(most)
    }

    /// Returns the rules in which the new run would differ from the opened preset.
    fn changed_rules(self, snapshot: &Snapshot) -> Vec<Rule> {
        let first = &opened_preset(snapshot).settings;
        let changed = |kind: &RuleKind| {
            let rule = match self {
                Self::Rule(rule) if RuleKind::from(rule) == *kind => rule,
                _ => kind.of(&snapshot.scenario.settings)?,
            };
            (rule != kind.or_default(first)).then_some(rule)
        };
        RuleKind::VARIANTS.iter().filter_map(changed).collect()
    }

    /// Writes the changed rules that the `new` replication has into `preset`.
    fn write_rules(
        self,
        preset: &mut Value,
        new: Replication,
        snapshot: &Snapshot,
    ) -> serde_yaml::Result<()> {
        let first = opened_preset(snapshot);
        let mut rules = self.changed_rules(snapshot);
        if new != Design::of(first).replication {
            // This rule outlives the section in which the preset has it.
            rules.insert(0, RuleKind::Durability.or_default(&first.settings));
        }
        for rule in rules {
            let protocol = match (new, rule) {
                (Replication::Primary, Rule::Durability(_) | Rule::FollowerWrites(_)) => "primary",
                (Replication::Primary | Replication::Chain, _) | (_, Rule::FollowerWrites(_)) => {
                    continue;
                }
                (Replication::Leaderless, _) => "leaderless",
            };
            rule.write_to(&mut preset["cluster"], protocol, &first.settings)?;
        }
        Ok(())
    }

    /// Returns false for the levels of a cluster that gets a leader. They would mean
    /// something else there. Gossip allows no other write level than ONE.
    fn keeps(self, change: &Command) -> bool {
        use SettingChange::{ReadLevel, WriteLevel};
        if self == GOSSIP {
            return !matches!(change, Command::Set(WriteLevel(_)));
        }
        let is_level = matches!(change, Command::Set(ReadLevel(_) | WriteLevel(_)));
        !is_level
            || !matches!(
                self,
                Self::Replication(Replication::Primary | Replication::Chain)
            )
    }

    /// Names what the user has chosen or begun in this run, and what `new` does not keep.
    fn dropped(self, rejected: &[Command], new: &Scenario, snapshot: &Snapshot) -> Vec<String> {
        let mut dropped = Vec::new();
        let rule = Design::of(&snapshot.scenario).conflicts;
        if matches!(self, Self::Replication(_))
            && matches!(rule, ConflictRule::Siblings | ConflictRule::Winner)
            && Design::of(new).conflicts != rule
        {
            dropped.push(Self::Conflicts(rule).describe());
        }
        for rule in self.changed_rules(snapshot) {
            if RuleKind::from(rule).of(&new.settings).is_none() {
                dropped.push(Self::Rule(rule).describe());
            }
        }
        let level = snapshot.view.settings.write_level;
        if self == GOSSIP && level != new.settings.write_level {
            dropped.push(setting_text(
                &SettingChange::WriteLevel(level),
                &snapshot.view.names,
            ));
        }
        dropped.extend(rejected.iter().map(|command| match command {
            Command::Set(setting) => setting_text(setting, &snapshot.view.names),
            _ => "the change of a link".to_owned(),
        }));
        if snapshot.script.next > 0 {
            dropped.push("the script".to_owned());
        }
        dropped.dedup();
        dropped
    }

    /// Applies this change and the earlier ones to the YAML of the preset that the user opened, and
    /// parses the result. So a cluster is the same whichever designs it had before.
    fn rewrite_preset(self, snapshot: &Snapshot) -> Result<Scenario, RestartFailure> {
        if let Some(obstacle) = self.setting().obstacle(snapshot) {
            return Err(obstacle.into());
        }
        let first = opened_preset(snapshot);
        let old = Design::of(first);
        let new = Design::of(&snapshot.scenario).with(self);
        if new.zones > new.replicas {
            return Err(RestartFailure::EmptyZone);
        }

        let mut yaml: Value = serde_yaml::from_str(&first.text)?;
        for key in ["about", "script", "expect", "play"] {
            remove(&mut yaml, key);
        }
        if new.replicas != old.replicas {
            resize(&mut yaml, new.replicas, first);
        }
        if new.replication != old.replication {
            set_replication(&mut yaml["cluster"], new.replication, first)?;
        }
        if new.conflicts != old.conflicts {
            set_conflict_rule(&mut yaml, new.conflicts, first)?;
        }
        if new.zones != old.zones {
            divide_into_zones(&mut yaml, new, first)?;
        } else if new.replicas > old.replicas.max(3) {
            spread_out(&mut yaml["network"], new.replicas, first);
        }

        if new.replication == Replication::Primary && new.failover != old.failover {
            set_failover(&mut yaml, new.failover, first);
        }
        self.write_rules(&mut yaml, new.replication, snapshot)?;
        // A program decides who keeps a key, so an N that suited the old cluster must not limit it.
        let names_copies = !yaml["cluster"]["replication"]["leaderless"]["n"].is_null();
        if names_copies && snapshot.scenario.settings.program().is_some() {
            remove(&mut yaml["cluster"]["replication"]["leaderless"], "n");
        }
        let text = serde_yaml::to_string(&yaml)?;
        let scenario = laggard_preset::parse("the preset", text.as_bytes()).map_err(|errors| {
            let first_problem = errors.list()[0].message.clone();
            RestartFailure::InvalidPreset { first_problem }
        })?;
        let scenario = scenario.with_program_of(&snapshot.scenario);
        Ok(scenario.map_err(RestartObstacle::Program)?)
    }
}

/// Returns the command that lets clients wait until a write has passed through a whole chain. The
/// section `chain` of a preset has no timeout for clients.
fn chain_timeout(scenario: &Scenario) -> Option<Command> {
    if Design::of(scenario).replication != Replication::Chain {
        return None;
    }
    // A request may first travel to the head, and its answer back from the tail.
    let nodes = (0..scenario.replicas.len()).map(NodeId::at);
    let slowest = nodes
        .map(|node| scenario.network.typical(NodeId(0), node))
        .max()?;
    let nanos = slowest
        .as_nanos()
        .saturating_mul(scenario.replicas.len() as u64 + 2);
    let needed = SimDuration::secs(nanos.div_ceil(SimDuration::secs(1).as_nanos()));
    let command = Command::Set(SettingChange::Timeout(needed));
    (needed > scenario.settings.timeout).then_some(command)
}

fn set_replication(
    cluster: &mut Value,
    replication: Replication,
    old: &Scenario,
) -> serde_yaml::Result<()> {
    let timeout = write_duration(old.settings.timeout.as_nanos());
    cluster["replication"] = to_value(match replication {
        Replication::Leaderless => {
            json!({"leaderless": {"n": "all", "timeout": timeout, "anti_entropy": {"every": "5s"}}})
        }

        Replication::Primary => json!({"primary": {"timeout": timeout}}),
        Replication::Chain => json!({"chain": {}}),
    })?;
    remove(cluster, "conflicts");
    remove(cluster, "versions");
    Ok(())
}

/// Gives Redis its monitors and any other primary an election, or takes them away.
fn set_failover(preset: &mut Value, failover: Failover, old: &Scenario) {
    let primary = &mut preset["cluster"]["replication"]["primary"];
    remove(primary, "election");
    remove(primary, "failover");
    if failover == Failover::ByHand {
        primary["failover"] = "off".into();
        return;
    }
    if old.settings.primary().is_some_and(|policy| policy.is_redis) {
        primary["failover"]["after"] = FAILOVER_TIMEOUT.into();
    } else {
        primary["election"]["timeout"] = FAILOVER_TIMEOUT.into();
    }

    let divisor = usual_latency(old).whole(MAX_LATENCY_FOR_VOTES);
    if divisor > 1 {
        let network = &mut preset["network"];
        if network["latency"].is_null() {
            network["latency"] = write_duration(usual_latency(old).as_nanos()).into();
        }
        divide_durations(&mut network["latency"], divisor);
        let links = network.get_mut("links").and_then(Value::as_sequence_mut);
        for latency in links
            .into_iter()
            .flatten()
            .filter_map(|link| link.get_mut("latency"))
        {
            divide_durations(latency, divisor);
        }
    }
}

fn usual_latency(scenario: &Scenario) -> SimDuration {
    scenario.network.typical(NodeId(0), NodeId(0))
}

/// Gives the preset's first key a rule. A key that holds no number cannot count, so the key `likes`
/// takes its place as a counter.
fn set_conflict_rule(
    preset: &mut Value,
    rule: ConflictRule,
    old: &Scenario,
) -> serde_yaml::Result<()> {
    let mut key = old.keys.get(old.focus.index()).map_or("x", |name| &**name);
    let initial = old.initial.iter().filter(|(id, _)| *id == old.focus);
    let elements: Vec<Value> = initial
        .flat_map(|(_, value)| value.elements())
        .filter(|element| !element.is_tombstone())
        .map(|element| match element {
            data::Value::Number(number) => (*number).into(),
            text => text.to_string().into(),
        })
        .collect();
    let count = elements.first().and_then(Value::as_u64);

    remove(&mut preset["data"], key);
    if rule == ConflictRule::Counter && count.is_none() {
        key = "likes";
        preset["title"] = "Counting likes".into();
    }
    preset["key"] = key.into();
    preset["data"][key] = to_value(match (rule, elements.first()) {
        (ConflictRule::Counter, _) => json!({"counter": count.unwrap_or(0)}),
        (ConflictRule::Set, _) => json!({"set": elements}),
        (_, Some(value)) => json!(value),
        (_, None) => json!("empty"),
    })?;

    if !rule.is_crdt() && rule != ConflictRule::LogOrder {
        let cluster = &mut preset["cluster"];
        cluster["conflicts"] = rule.name().replace(' ', "_").into();
        remove(cluster, "versions");
    }
    Ok(())
}

/// Puts neighbouring replicas into the same zone. A link within a zone takes a quarter of the
/// preset's latency, and a link between zones takes one and a half times that latency.
fn divide_into_zones(preset: &mut Value, design: Design, old: &Scenario) -> serde_yaml::Result<()> {
    let zones: Vec<String> = (1..=design.zones).map(|zone| format!("dc{zone}")).collect();
    let zone_of = |index: usize| index * design.zones / design.replicas;

    let cluster = &mut preset["cluster"];
    if !cluster["replicas"].is_sequence() {
        let names = old.replicas.iter().map(|replica| &*replica.name);
        cluster["replicas"] = names.collect();
    }
    let replicas = cluster["replicas"].as_sequence_mut().into_iter().flatten();
    for (index, replica) in replicas.enumerate() {
        if !replica.is_mapping() {
            *replica = to_value(json!({"name": replica}))?;
        }
        replica["zone"] = zones[zone_of(index)].as_str().into();
    }
    if design.replication == Replication::Leaderless {
        let copies = usize::from(old.settings.copies);
        let had_all = copies == old.replicas.len();
        let n = &mut cluster["replication"]["leaderless"]["n"];
        *n = Value::Null;
        for (zone, name) in zones.iter().enumerate() {
            let members = (0..design.replicas).filter(|index| zone_of(*index) == zone);
            let size = members.count();
            n[name] = if had_all { size } else { copies.min(size) }.into();
        }
    }

    let usual = usual_latency(old).as_nanos();
    let network = &mut preset["network"];
    remove(network, "by_distance");
    network["latency"] = write_duration(usual / 4).into();
    let far = write_duration(usual + usual / 2);
    let mut links = faulty_links(network);
    for (index, one) in zones.iter().enumerate() {
        for other in &zones[index + 1..] {
            links.push(to_value(json!({"between": [one, other], "latency": far}))?);
        }
    }
    network["links"] = links.into();
    Ok(())
}

/// Returns the links of the preset that have a fault, without their latencies.
fn faulty_links(network: &Value) -> Vec<Value> {
    let mut links = network["links"].as_sequence().cloned().unwrap_or_default();
    for link in &mut links {
        remove(link, "latency");
    }
    let faults = ["loss", "duplicate", "reorder"];
    links.retain(|link| faults.iter().any(|fault| link.get(fault).is_some()));
    links
}

fn remove(map: &mut Value, key: &str) {
    if let Some(map) = map.as_mapping_mut() {
        map.shift_remove(key);
    }
}

/// Adds replicas at the end, or removes the last ones.
fn resize(preset: &mut Value, count: usize, old: &Scenario) {
    let mut names: Vec<String> = old
        .replicas
        .iter()
        .map(|replica| replica.name.to_string())
        .collect();
    let removed = names.split_off(count.min(names.len()));
    let kept = names.len();
    while names.len() < count {
        names.push(new_name(&names));
    }

    let cluster = &mut preset["cluster"];
    match cluster.get_mut("replicas").and_then(Value::as_sequence_mut) {
        Some(replicas) => {
            replicas.truncate(count);
            replicas.extend(names[kept..].iter().map(|name| name.as_str().into()));
        }
        // The names that a mere number gives depend on that number, so they are written out.
        None => cluster["replicas"] = names.clone().into(),
    }
    if old.settings.protocol.leader_role().is_none() {
        // If every replica held a copy of each key before the change, the same is true afterwards.
        let copies = usize::from(old.settings.copies);
        let had_all = copies == old.replicas.len();
        let copies = if had_all { count } else { copies.min(count) };
        cluster["replication"]["leaderless"]["n"] = copies.into();
    }

    let links = preset
        .get_mut("network")
        .and_then(|network| network.get_mut("links"));
    if let Some(links) = links.and_then(Value::as_sequence_mut) {
        links.retain(|link| !mentions_any(link, &removed));
    }
    if let Some(clients) = preset.get_mut("clients").and_then(Value::as_sequence_mut) {
        for client in clients {
            if client
                .get("at")
                .is_some_and(|at| mentions_any(at, &removed))
            {
                client["at"] = names
                    .last()
                    .map_or(Value::Null, |name| name.as_str().into());
            }
        }
    }
}

/// Makes the latencies of a grown cluster depend on distance. Neighbours are closer in a larger
/// cluster, so that a write crosses any cluster in about two or three times the preset's latency.
fn spread_out(network: &mut Value, count: usize, old: &Scenario) {
    if network["by_distance"] == true {
        return;
    }
    network["by_distance"] = true.into();
    if count <= MAX_REPLICAS_WITH_NAMED_LATENCY {
        return;
    }

    if network["latency"].is_null() {
        let usual = usual_latency(old);
        network["latency"] = write_duration(usual.0).into();
    }
    let divisor = match count {
        0..=25 => 2,
        26..=100 => 4,
        _ => 10,
    };
    divide_durations(&mut network["latency"], divisor);
    network["links"] = faulty_links(network).into();
}

/// Divides every duration in `value`, which is a latency or a distribution of latencies.
fn divide_durations(value: &mut Value, divisor: u64) {
    match value {
        Value::String(text) => {
            if let Ok(nanoseconds) = parse_duration(text) {
                *text = write_duration(nanoseconds / divisor);
            }
        }
        Value::Sequence(items) => {
            for item in items {
                divide_durations(item, divisor);
            }
        }
        Value::Mapping(map) => {
            for item in map.values_mut() {
                divide_durations(item, divisor);
            }
        }
        _ => {}
    }
}

/// Returns true if one of `names` occurs anywhere in `value`.
fn mentions_any(value: &Value, names: &[String]) -> bool {
    match value {
        Value::String(text) => names.contains(text),
        Value::Sequence(items) => items.iter().any(|item| mentions_any(item, names)),
        Value::Mapping(map) => map.values().any(|item| mentions_any(item, names)),
        _ => false,
    }
}

/// Returns the latest command for each setting that has been changed so far.
fn changed_settings(snapshot: &Snapshot, scenario: &Scenario) -> Vec<Command> {
    let mut changes: Vec<Command> = Vec::new();
    let applied = snapshot.run.applied_commands();
    for logged in snapshot.run.log().iter().take(applied) {
        if matches!(logged.command, Command::Set(_) | Command::SetLink { .. }) {
            changes.retain(|earlier| !is_replaced_by(earlier, &logged.command));
            changes.push(logged.command.clone());
        }
    }

    // If N was set to all replicas, it must grow or shrink with the cluster, as in the new preset.
    let old_count = staying_replicas(snapshot).len();
    for change in &mut changes {
        if let Command::Set(SettingChange::Copies(ReplicationFactor::InAll(copies))) = change
            && usize::from(*copies) == old_count
        {
            *copies = u16::try_from(scenario.replicas.len()).unwrap_or(u16::MAX);
        }
    }

    // The timeout that came with a chain is not the user's choice.
    let automatic = chain_timeout(&snapshot.scenario);
    changes.retain(|change| Some(change) != automatic.as_ref());
    changes
}
