//! The rows of the settings panel, their choices, and the state of the panel.

use std::{
    ptr, slice,
    sync::{Arc, Weak},
};

use laggard_live::{Snapshot, sentences::Refusal};
use laggard_sim::{ClientId, action::Command, scenario::Scenario};
use laggard_widgets::members::staying_replicas;
use strum::VariantArray as _;

use super::{CommandPlan, Selection, refusal};
use crate::tui::{
    keys::Action,
    settings::{ClientSetting, DesignSetting, Restart, RuleKind, SettingId, SettingState},
};

/// A row of the settings panel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SettingRow {
    Design(DesignSetting),
    /// A setting that changes while the run goes on.
    Live(SettingId),
    /// A setting of the selected client.
    Client(ClientSetting),
    /// Whether `w` and `r` go to the selected replica, or follow the route of their client.
    Target,
}

/// A value that a row offers.
#[derive(Debug, Clone)]
pub(crate) struct RowChoice {
    pub(crate) label: String,
    /// How to get the value, or `None` for the present value.
    pub(crate) change: Option<RowChange>,
}

#[derive(Debug, Clone)]
pub(crate) enum RowChange {
    Command(Command),
    /// A replica joins or leaves.
    Members(CommandPlan),
    Restart(Restart),
    ToggleTarget,
}

const TARGETS: [&str; 2] = ["the selected replica", "the client's route"];

/// The settings that a lecture changes, in the order of the panel.
const FIRST: [SettingRow; 15] = [
    SettingRow::Design(DesignSetting::Replicas),
    SettingRow::Design(DesignSetting::Replication),
    SettingRow::Live(SettingId::Followers),
    SettingRow::Design(DesignSetting::Failover),
    SettingRow::Live(SettingId::WriteLevel),
    SettingRow::Live(SettingId::ReadLevel),
    SettingRow::Live(SettingId::Traffic),
    SettingRow::Live(SettingId::Latency),
    SettingRow::Live(SettingId::Timeout),
    SettingRow::Design(DesignSetting::Conflicts),
    SettingRow::Design(DesignSetting::Zones),
    SettingRow::Live(SettingId::Cache),
    SettingRow::Live(SettingId::CacheTtl),
    SettingRow::Live(SettingId::Loss),
    SettingRow::Live(SettingId::Copies),
];

impl Default for SettingRow {
    fn default() -> Self {
        FIRST[0]
    }
}

impl SettingRow {
    /// Returns the settings of all kinds of cluster, in the order of the panel.
    pub(crate) fn every() -> impl Iterator<Item = Self> {
        let others = SettingId::ALL.iter().map(|setting| Self::Live(*setting));
        let rules = RuleKind::VARIANTS
            .iter()
            .map(|kind| Self::Design(DesignSetting::Rule(*kind)));
        FIRST
            .into_iter()
            .chain(ClientSetting::all().map(Self::Client))
            .chain([Self::Target])
            .chain(others.filter(|row| !FIRST.contains(row)))
            .chain(rules)
    }

    /// Returns the settings that the user can change in this run.
    pub(crate) fn all(snapshot: &Snapshot) -> Vec<Self> {
        Self::every()
            .filter(|row| row.current_value(snapshot).is_ok())
            .collect()
    }

    /// Returns the value of the setting, or the reason why the user cannot change it.
    pub(crate) fn current_value(self, snapshot: &Snapshot) -> Result<String, Refusal> {
        let single = || refusal("this cluster allows only one value");
        match self {
            // Where no new run can begin, replicas still join and leave, except in regions and
            // under a program.
            Self::Design(DesignSetting::Replicas)
                if snapshot.view.settings.regions().is_none() && !snapshot.runs_program() =>
            {
                Ok(staying_replicas(snapshot).len().to_string())
            }
            Self::Design(setting) => match setting.obstacle(snapshot) {
                Some(why) => Err(refusal(format!("this cannot change: {why}"))),
                None if setting == DesignSetting::Zones
                    && snapshot.scenario.replicas.len() == 1 =>
                {
                    Err(single())
                }
                None => Ok(setting.current(snapshot).label()),
            },
            Self::Live(setting) => {
                let state = setting.state(snapshot).map_err(refusal)?;
                if state.is_fixed() {
                    return Err(single());
                }
                Ok(state.value)
            }
            Self::Client(setting) => {
                if setting
                    .state(ClientId(0), snapshot)
                    .map_err(refusal)?
                    .is_fixed()
                {
                    return Err(single());
                }
                Ok("set for each client".into())
            }
            Self::Target => Ok(TARGETS.join(" or ")),
        }
    }

    /// Returns the value that the run has, for `client` if the setting belongs to a client.
    fn value_for(self, client: ClientId, snapshot: &Snapshot) -> Option<String> {
        match self {
            Self::Client(setting) => Some(setting.state(client, snapshot).ok()?.value),
            _ => self.current_value(snapshot).ok(),
        }
    }

    /// Returns the state of a setting that commands change.
    fn live_state(self, client: ClientId, snapshot: &Snapshot) -> Option<SettingState> {
        match self {
            Self::Live(setting) => setting.state(snapshot).ok(),
            Self::Client(setting) => setting.state(client, snapshot).ok(),
            Self::Design(_) | Self::Target => None,
        }
    }

    /// Returns the values from left to right, including those that the run would refuse now.
    pub(crate) fn all_choices(self, selection: &Selection, snapshot: &Snapshot) -> Vec<RowChoice> {
        match self {
            Self::Design(setting @ DesignSetting::Replicas)
                if setting.obstacle(snapshot).is_some() =>
            {
                member_choices(selection, snapshot)
            }
            Self::Design(setting) => restart_choices(setting, snapshot),
            Self::Target => {
                let choice = |is_routed: bool| RowChoice {
                    label: TARGETS[usize::from(is_routed)].into(),
                    change: (is_routed != selection.is_routed).then_some(RowChange::ToggleTarget),
                };
                vec![choice(false), choice(true)]
            }
            Self::Live(_) | Self::Client(_) => self
                .live_state(selection.client, snapshot)
                .into_iter()
                .flat_map(|state| state.choices)
                .map(|(label, command)| RowChoice {
                    label,
                    change: command.map(RowChange::Command),
                })
                .collect(),
        }
    }

    /// Returns true for the rows that `:session` leads to.
    pub(crate) fn is_of_session(self) -> bool {
        matches!(self, Self::Client(_) | Self::Target)
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Design(setting) => setting.name(),
            Self::Live(SettingId::Loss) => "message loss",
            Self::Live(setting) => setting.name(),
            Self::Client(setting) => setting.name(),
            Self::Target => "requests go to",
        }
    }

    /// Returns other words by which a search finds the setting.
    pub(crate) fn synonyms(self) -> &'static str {
        use DesignSetting::{Conflicts, Failover, Replicas, Replication, Zones};
        use SettingId as Id;
        match self {
            Self::Design(Replicas) => "nodes servers machines cluster size",
            Self::Design(Replication) => "protocol leaderless primary leader master follower chain",
            Self::Design(Conflicts) => "conflicts resolution merge lww siblings crdts counter set",
            Self::Design(Zones) => "data centres data centers datacenters dc regions sites geo",
            Self::Live(Id::WriteLevel | Id::ReadLevel) => "consistency levels quorums",
            Self::Live(Id::Traffic) => "workload load busy random light heavy",
            Self::Design(Failover) => "automatic manual election",
            Self::Live(Id::Followers) => {
                "sync synchronous asynchronous acks write concern followers"
            }
            Self::Live(Id::Cache) => "caches caching invalidation memcached",
            Self::Live(Id::CacheTtl) => "expiry time to live",
            Self::Live(Id::Loss) => "packet loss lossy lose lost messages dropped unreliable",
            Self::Live(Id::Latency) => "delay lag slow network rtt",
            Self::Live(Id::Copies) => "replication factor rf hash ring",
            Self::Live(Id::Timeout) => "time out deadline",
            Self::Live(Id::Hints | Id::HintHolder) => "hints hinted handoff",
            Self::Live(Id::AntiEntropy | Id::Style | Id::FanOut) => "anti-entropy gossip push pull",
            Self::Live(Id::Digest) => "anti-entropy digest merkle tree",
            Self::Live(Id::Duplication) => "duplicates twice",
            Self::Live(Id::Order) => "reordering fifo",
            Self::Live(Id::ReadPreference) => "read preference",
            Self::Live(Id::PrimaryAccess) => "read only",
            Self::Live(Id::MinReplicas | Id::MaxLag) => "min-replicas-to-write",
            Self::Live(Id::SynchronousCommit) => "synchronous_commit",
            Self::Live(Id::StandbyNames) => "synchronous_standby_names",
            Self::Live(Id::SemiSyncMode) => "semisynchronous",
            Self::Design(DesignSetting::Rule(RuleKind::SloppyQuorum)) => "sloppy strict",
            Self::Design(DesignSetting::Rule(RuleKind::Tombstones)) => "gc_grace compaction expire",
            Self::Design(DesignSetting::Rule(RuleKind::Clocks)) => "hybrid hlc timestamps",
            Self::Client(ClientSetting::Guarantee(_)) => "session guarantees",
            Self::Client(ClientSetting::Retries) => "retry idempotency",
            Self::Client(ClientSetting::Routing) => "load balancer sticky round robin",
            Self::Design(DesignSetting::Rule(_))
            | Self::Live(_)
            | Self::Client(_)
            | Self::Target => "",
        }
    }

    /// Returns true if Enter opens a prompt for the value.
    pub(crate) fn can_be_typed(self) -> bool {
        match self {
            Self::Design(setting) => setting == DesignSetting::Replicas,
            Self::Live(setting) => setting.parser().is_some(),
            Self::Client(_) | Self::Target => false,
        }
    }
}

/// The state of the settings panel.
#[derive(Debug, Default)]
pub(crate) struct SettingsState {
    pub(crate) chosen: SettingRow,
    /// `None` until the user has changed something in the open panel.
    pub(crate) visit: Option<SettingsVisit>,
    /// The result of [`Restart::fewest_replicas`] for `sized`, which is too slow for every frame.
    fewest_replicas: usize,
    sized: Weak<Scenario>,
}

/// The changes since the panel was opened.
#[derive(Debug)]
pub(crate) struct SettingsVisit {
    /// The run before the first change.
    pub(crate) before: Box<Snapshot>,
    changed: Vec<(SettingRow, ClientId)>,
}

impl SettingsVisit {
    /// Returns true if every row that the user has changed has its old value again.
    pub(crate) fn ends_where_it_began(&self, now: &Snapshot) -> bool {
        self.changed.iter().all(|&(row, client)| {
            // A typed latency leaves the factor as it is.
            let has_other_delay = row == SettingRow::Live(SettingId::Latency)
                && now.view.links.delay != self.before.view.links.delay;
            !has_other_delay && row.value_for(client, now) == row.value_for(client, &self.before)
        })
    }
}

impl SettingsState {
    /// Notes that the chosen row is about to change.
    pub(crate) fn note_change(&mut self, client: ClientId, snapshot: &Snapshot) {
        let visit = self.visit.get_or_insert_with(|| SettingsVisit {
            before: Box::new(snapshot.clone()),
            changed: Vec::new(),
        });
        if !visit.changed.contains(&(self.chosen, client)) {
            visit.changed.push((self.chosen, client));
        }
    }

    pub(crate) fn on_snapshot(&mut self, snapshot: &Snapshot) {
        if !ptr::eq(self.sized.as_ptr(), Arc::as_ptr(&snapshot.scenario)) {
            self.sized = Arc::downgrade(&snapshot.scenario);
            self.fewest_replicas = Restart::fewest_replicas(snapshot);
        }
    }

    /// Returns the values that a row accepts now, from left to right.
    pub(crate) fn choices(
        &self,
        row: SettingRow,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Vec<RowChoice> {
        let mut choices = row.all_choices(selection, snapshot);
        let accepts = |commands: &[Command]| snapshot.run.simulation().check_call(commands).is_ok();
        choices.retain(|choice| match &choice.change {
            Some(RowChange::Command(command)) => {
                matches!(command, Command::Traffic(_)) || accepts(slice::from_ref(command))
            }
            Some(RowChange::Members(plan)) => accepts(&plan.commands),
            Some(RowChange::Restart(Restart::Replicas(count))) => *count >= self.fewest_replicas,
            Some(RowChange::Restart(_) | RowChange::ToggleTarget) | None => true,
        });
        choices
    }

    /// Returns the index of the chosen row, or 0 if it no longer applies.
    pub(crate) fn index_in(&self, rows: &[SettingRow]) -> usize {
        rows.iter().position(|row| *row == self.chosen).unwrap_or(0)
    }
}

fn restart_choices(setting: DesignSetting, snapshot: &Snapshot) -> Vec<RowChoice> {
    let current = SettingRow::Design(setting).current_value(snapshot).ok();
    let choice = |value: Restart| {
        let label = value.label();
        let change = (current.as_ref() != Some(&label)).then_some(RowChange::Restart(value));
        RowChoice { label, change }
    };
    setting.choices(snapshot).into_iter().map(choice).collect()
}

/// Returns the sizes of a cluster that cannot begin again, in which the newest replica may leave,
/// or another one may join.
fn member_choices(selection: &Selection, snapshot: &Snapshot) -> Vec<RowChoice> {
    let replicas = staying_replicas(snapshot);
    let choice = |count: usize, plan: Option<CommandPlan>| RowChoice {
        label: count.to_string(),
        change: plan.map(RowChange::Members),
    };
    let mut choices = Vec::new();
    if let [_, .., newest] = replicas[..] {
        choices.push(choice(
            replicas.len() - 1,
            Some(CommandPlan::remove_replica(newest, snapshot)),
        ));
    }
    choices.push(choice(replicas.len(), None));
    let join = CommandPlan::add_replica(Action::AddReplica, selection, snapshot);
    choices.push(choice(replicas.len() + 1, Some(join)));
    choices
}
