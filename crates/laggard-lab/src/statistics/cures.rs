//! Lists the changes that are worth trying for a whole preset, and ranks them by their results.

use laggard_preset::systems::profile_of;
use laggard_sim::{
    SharedSort,
    action::{ClientSpec, Command, MemberChange, RoutingPolicy, SessionGuarantee},
    scenario::{PresetChange, Scenario, StepAction},
};
use strum::IntoStaticStr;

use super::{
    cache_cures::cache_changes,
    client_cures::{
        clients_that_can_miss, idempotency_keys, miss_changes, tokens_for_all, with_reads_routed,
    },
    figure::Figure,
    pooled_figures::FigureEstimates,
};
use crate::sentences::ChangeResult;

/// The figures of a preset without a change and with each change.
#[derive(Debug, Clone, PartialEq)]
pub struct CureRanking {
    /// The number of runs from which each row of figures was computed.
    pub runs: u64,
    /// The figures of the unchanged preset.
    pub as_it_is: FigureEstimates,
    /// The changes, the best first.
    pub cures: Vec<RankedCure>,
}

/// A change of a preset with its results.
#[derive(Debug, Clone, PartialEq)]
pub struct RankedCure {
    /// The change.
    pub change: PresetChange,
    /// The figures of the runs with the change.
    pub figures: FigureEstimates,
    /// How those figures compare with the unchanged preset.
    pub effect: CureEffect,
}

/// How a change affects the numbers of anomalies and errors per run. "Fewer" and "more" mean a
/// statistically significant difference.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
pub enum CureEffect {
    /// No anomaly is left, there are fewer anomalies or fewer errors than before, and the number of
    /// errors has not risen.
    #[strum(serialize = "No anomaly left, the fastest first")]
    Cures,
    /// No anomaly is left, but some operations fail that succeeded before. For example, a write is
    /// refused instead of being lost.
    #[strum(serialize = "No anomaly left, at the price of errors")]
    CuresWithErrors,
    /// There are fewer anomalies, but some remain.
    #[strum(serialize = "Fewer anomalies")]
    FewerAnomalies,
    /// There are fewer anomalies, but more operations fail.
    #[strum(serialize = "Fewer anomalies, but more errors")]
    FewerAnomaliesMoreErrors,
    /// There are fewer anomalies in total, but the share of one kind of anomaly rises.
    #[strum(serialize = "Less of one anomaly, more of another")]
    TradesAnomalies,
    /// Fewer operations fail, but the anomalies remain.
    #[strum(serialize = "Fewer errors, but the anomalies remain")]
    FewerErrors,
    /// A stale read is gone only because the read fails, or the write that it missed.
    #[strum(serialize = "No cure, because the read or the write fails instead")]
    OnlyErrors,
    /// A write that was lost is still lost, only later.
    #[strum(serialize = "No cure, because the write is only lost later")]
    Postpones,
    /// More steps fail or more runs are cut off, so the gain may only mean that the script played
    /// differently.
    #[strum(serialize = "Looks better, but the script no longer plays as written")]
    ChangesTheStory,
    /// Neither anomalies nor errors are fewer, or no operation succeeds.
    #[strum(serialize = "No clear gain")]
    NoGain,
}

impl CureEffect {
    /// Returns the heading above the changes with this effect.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Corrects an effect that the figures suggest by what the change does about one anomaly. The
    /// figures cannot show which operation fails, or which value a read returns.
    fn corrected(self, result: ChangeResult, after: &FigureEstimates) -> Self {
        let is_gain = matches!(
            self,
            Self::Cures | Self::FewerAnomalies | Self::FewerAnomaliesMoreErrors
        );
        // Without a successful operation, the figures say nothing.
        let is_gain = is_gain || (self == Self::NoGain && after.successes == 0);
        let is_clean = is_gain && after.anomalies.value == 0.0;
        match result {
            ChangeResult::Refused | ChangeResult::FailsMissedWrite if is_gain => Self::OnlyErrors,
            ChangeResult::Postponed if is_clean || self == Self::NoGain => Self::Postpones,
            ChangeResult::Same if is_clean => Self::NoGain,
            ChangeResult::Sometimes { .. } if self == Self::Cures => Self::FewerAnomalies,
            ChangeResult::Prevented(cost)
                if is_clean && (cost.failed > 0 || self != Self::Cures) =>
            {
                Self::CuresWithErrors
            }
            _ => self,
        }
    }

    fn of(before: &FigureEstimates, after: &FigureEstimates) -> Self {
        let has_fewer_anomalies = after.anomalies.is_clearly_below(before.anomalies);
        let has_fewer_errors = after.errors.is_clearly_below(before.errors);
        let rises = |figure: &Figure| {
            before
                .get(*figure)
                .zip(after.get(*figure))
                .is_some_and(|(a, b)| a.is_clearly_below(b))
        };
        // A cluster that answers nothing has no anomalies, which must not count as a gain.
        if !has_fewer_anomalies && !has_fewer_errors || after.successes == 0 {
            Self::NoGain
        } else if Figure::DEVIATIONS.iter().any(rises) {
            Self::ChangesTheStory
        } else if has_fewer_anomalies && Figure::ANOMALIES.iter().any(rises) {
            Self::TradesAnomalies
        } else if before.errors.is_clearly_below(after.errors) {
            Self::FewerAnomaliesMoreErrors
        } else if after.anomalies.value == 0.0 {
            Self::Cures
        } else if has_fewer_anomalies {
            Self::FewerAnomalies
        } else {
            Self::FewerErrors
        }
    }
}

impl CureRanking {
    /// Ranks the `played` changes against the unchanged preset. Each had `runs` runs. `judge`
    /// returns what a change does about a typical anomaly of the preset, if that is known.
    pub fn new(
        runs: u64,
        as_it_is: FigureEstimates,
        played: impl Iterator<Item = (PresetChange, FigureEstimates)>,
        mut judge: impl FnMut(&PresetChange) -> Option<ChangeResult>,
    ) -> Self {
        let rank = |(mut change, figures): (PresetChange, FigureEstimates)| {
            let by_figures = CureEffect::of(&as_it_is, &figures);
            let result = judge(&change);
            let effect = result.map_or(by_figures, |result| by_figures.corrected(result, &figures));
            // The other rows have their rate in the figures.
            if let Some(ChangeResult::Sometimes { rate, .. }) = result
                && by_figures == CureEffect::Cures
            {
                change.description = format!("{} (helps in {rate})", change.description);
            }
            RankedCure {
                change,
                figures,
                effect,
            }
        };
        let mut cures: Vec<RankedCure> = played.map(rank).collect();
        let harm = |cure: &RankedCure| match cure.effect {
            CureEffect::Cures => 0.0,
            _ => cure.figures.anomalies.value + cure.figures.errors.value,
        };
        let messages = |cure: &RankedCure| {
            cure.figures
                .get(Figure::MESSAGES)
                .map_or(0.0, |estimate| estimate.value)
        };
        cures.shared_sort_by(|a, b| {
            let by_gain = a.effect.cmp(&b.effect).then(harm(a).total_cmp(&harm(b)));
            let by_time = a.figures.mean_latency.cmp(&b.figures.mean_latency);
            by_gain
                .then(by_time)
                .then(messages(a).total_cmp(&messages(b)))
        });
        Self {
            runs,
            as_it_is,
            cures,
        }
    }

    /// Returns the figures of the unchanged preset, followed by those of each change.
    pub fn rows(&self) -> Vec<&FigureEstimates> {
        std::iter::once(&self.as_it_is)
            .chain(self.cures.iter().map(|cure| &cure.figures))
            .collect()
    }
}

/// Returns the changes of the protocol, the clocks and the clients that are worth trying. If the
/// preset names a `system`, protocol changes are limited to that system's settings.
pub fn cure_candidates(scenario: &Scenario) -> Vec<PresetChange> {
    let commands = || {
        scenario
            .script
            .iter()
            .filter_map(|step| match &step.action {
                StepAction::Do(command) | StepAction::Request { command, .. } => Some(command),
                _ => None,
            })
    };
    let mut changes = laggard_preset::protocol_changes(&scenario.settings, scenario.replicas.len());
    if scenario.settings.leaderless().is_some() {
        changes.push(PresetChange::new("levels=one", "reads and writes at ONE"));
    }
    let profile = scenario.system.map(profile_of);
    changes.retain(|change| profile.is_none_or(|profile| profile.has_settings_for(change)));
    let clocks = right_clocks(scenario, commands());
    // With one key and correct clocks, the conflict rule already keeps a client's writes in order.
    let can_reorder = scenario.keys.len() > 1 || clocks.is_some();
    changes.extend(clocks);
    changes.extend(with_bootstrap(commands()));
    let sticky = "sticky sessions: one replica for each client";
    changes.extend(for_clients(scenario, is_spread, &["route=sticky"], sticky));
    // A SQL database has its own setting for session guarantees: `wait_for_own_write`.
    if scenario.settings.sql().is_none() {
        let guarantees = [
            SessionGuarantee::ReadYourWrites,
            SessionGuarantee::MonotonicReads,
        ];
        let token = "reads wait for the client's session token";
        changes.extend(tokens_for_all(scenario, guarantees, token));
    }
    let settings = &scenario.settings;
    if can_reorder && (settings.leaderless().is_some() || settings.regions().is_some()) {
        let guarantees = [
            SessionGuarantee::MonotonicWrites,
            SessionGuarantee::WritesFollowReads,
        ];
        let token = "writes wait for the client's session token";
        changes.extend(tokens_for_all(scenario, guarantees, token));
    }
    let all_commands: Vec<&Command> = commands().collect();
    changes.extend(cache_changes(scenario, &all_commands));
    let readers = clients_that_can_miss(scenario, &all_commands);
    changes.extend(miss_changes(scenario, &readers));
    changes.extend(idempotency_keys(scenario, &all_commands));
    changes
        .into_iter()
        .map(|change| with_reads_routed(change, scenario, &all_commands))
        .map(|change| change.overriding(commands()))
        .collect()
}

/// Returns the change that corrects all clocks, or `None` if neither the preset nor a command makes
/// a clock wrong.
pub fn right_clocks<'a>(
    scenario: &Scenario,
    mut commands: impl Iterator<Item = &'a Command>,
) -> Option<PresetChange> {
    let is_wrong = scenario
        .replicas
        .iter()
        .any(|replica| replica.skew != 0 || replica.drift != 0)
        || commands.any(|command| matches!(command, Command::Skew { .. }));
    is_wrong.then(|| PresetChange::new("clocks=right", "correct clocks"))
}

/// Returns the change that makes new replicas copy their keys, or `None` if all of them do.
pub(crate) fn with_bootstrap<'a>(
    mut commands: impl Iterator<Item = &'a Command>,
) -> Option<PresetChange> {
    let joins_empty = |command: &Command| matches!(command, Command::Members(MemberChange::Add(replica)) if !replica.bootstrap);
    commands.any(joins_empty).then(|| {
        PresetChange::new(
            "bootstrap=true",
            "a new replica copies its keys first (bootstrap)",
        )
    })
}

/// True if the client's requests do not always go to the same replica.
pub fn is_spread(client: &ClientSpec) -> bool {
    matches!(
        client.policy.route,
        RoutingPolicy::RoundRobin | RoutingPolicy::Random
    )
}

/// Returns a change that gives the same settings to each client that `needs` them, or `None` if no
/// client does.
fn for_clients(
    scenario: &Scenario,
    needs: impl Fn(&ClientSpec) -> bool,
    settings: &[&str],
    description: &str,
) -> Option<PresetChange> {
    let clients = scenario.clients.iter().filter(|client| needs(client));
    let paths = clients.flat_map(|client| {
        settings
            .iter()
            .map(|setting| format!("clients.{}.{setting}", client.name))
    });
    let set: Vec<String> = paths.collect();
    (!set.is_empty()).then(|| PresetChange {
        set,
        description: description.into(),
    })
}

/// Describes `change` in the terms of the preset's system, such as `in redis: min-replicas-to-write
/// 1`. Returns `None` if the preset names no system, or the system has no such setting.
pub fn own_settings(scenario: &Scenario, change: &PresetChange) -> Option<String> {
    let profile = profile_of(scenario.system?);
    let is_outside_the_server = |set: &String| {
        let sections = ["clients.", "script.", "cache.", "set.cache.", "retries="];
        sections.iter().any(|section| set.starts_with(section))
    };
    if change.set.iter().all(is_outside_the_server) {
        return Some("in your application or its driver".into());
    }
    let settings: Vec<String> = change
        .set
        .iter()
        .filter_map(|set| profile.own_setting(set))
        .collect();
    (!settings.is_empty()).then(|| format!("in {}: {}", profile.name, settings.join("; ")))
}
