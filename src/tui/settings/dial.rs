//! The state of a setting, the commands that change it, and the parsers of typed durations.

use laggard_live::{
    Snapshot,
    sentences::{Setting, option_meaning, setting_meaning},
};
use laggard_sim::{
    SimDuration,
    action::{Command, EnumOption, Protocol, SettingChange},
    units,
};

use super::{MissingSetting, ValueError};

/// The state of a setting, or the reason why this cluster does not have it.
pub(crate) type SettingResult = Result<SettingState, MissingSetting>;

/// Returns the protocol if every replica accepts writes.
pub(super) fn leaderless(snapshot: &Snapshot) -> Result<&Protocol, MissingSetting> {
    let protocol = &snapshot.view.settings.protocol;
    if protocol.has_no_leader() {
        Ok(protocol)
    } else {
        Err(MissingSetting::HasLeader)
    }
}

/// Returns the state of a protocol option whose values are the variants of `R`.
pub(super) fn rule_state<R: EnumOption>(snapshot: &Snapshot) -> SettingResult {
    let Some(now) = R::of(&snapshot.view.settings.protocol) else {
        leaderless(snapshot)?;
        return Err(MissingSetting::NoLeader);
    };
    let setting = |value: R| Setting::Rule((value.name(), option_meaning(value.into()).into()));
    let set = |value: R| Command::Set(SettingChange::Protocol(value.into()));
    Ok(SettingState::choices(setting, R::ALL, now, set))
}

/// The value that a setting shows, and the commands that change it.
#[derive(Debug, Clone)]
pub(crate) struct SettingState {
    pub(crate) value: String,
    /// One sentence on what the value means now.
    pub(crate) meaning: String,
    /// The commands that set another value: every named choice from left to right, or the next values below and above.
    pub(crate) alternatives: Vec<Command>,
    /// The values from left to right, each with its command. The present value has none.
    pub(crate) choices: Vec<(String, Option<Command>)>,
    /// The command for the next lower value, or `None` at the bottom of the scale.
    down: Option<Command>,
    /// The command for the next higher value, or `None` at the top of the scale.
    up: Option<Command>,
    /// The command for the lowest value, to which [`TurnDirection::Cycle`] goes from the top.
    wrap: Option<Command>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TurnDirection {
    Down,
    Up,
    /// Steps up, and wraps around from the highest value to the lowest.
    Cycle,
}

impl SettingState {
    pub(crate) fn is_fixed(&self) -> bool {
        self.command_for(TurnDirection::Down).is_none()
            && self.command_for(TurnDirection::Cycle).is_none()
    }

    pub(crate) fn command_for(&self, turn: TurnDirection) -> Option<&Command> {
        match turn {
            TurnDirection::Down => self.down.as_ref(),
            TurnDirection::Up => self.up.as_ref(),
            TurnDirection::Cycle => self.up.as_ref().or(self.wrap.as_ref()),
        }
    }

    /// Lists `values`. The present value goes to the index `place` if it is not among them.
    fn listing<T: Copy>(
        mut self,
        values: &[T],
        place: usize,
        setting: impl Fn(T) -> Setting,
        set: impl Fn(T) -> Command,
    ) -> Self {
        for value in values {
            let label = setting(*value).value();
            let command = (label != self.value).then(|| set(*value));
            self.choices.push((label, command));
        }
        if self.choices.iter().all(|(_, command)| command.is_some()) {
            self.choices.insert(place, (self.value.clone(), None));
        }
        self
    }

    /// Shows `mixed` in place of the present value, which only some links or servers have.
    pub(super) fn mixed(mut self, mixed: Setting, for_all: Command) -> Self {
        self.value = mixed.value();
        self.meaning = setting_meaning(mixed);
        if let Some(index) = self
            .choices
            .iter()
            .position(|(_, command)| command.is_none())
        {
            self.choices[index].1 = Some(for_all);
            self.choices.insert(index + 1, (self.value.clone(), None));
        }
        self
    }

    /// Returns a state with the given commands for the next lower and the next higher value.
    fn turning(setting: Setting, down: Option<Command>, up: Option<Command>) -> Self {
        let alternatives = down.iter().chain(&up).cloned().collect();
        Self {
            value: setting.value(),
            meaning: setting_meaning(setting),
            alternatives,
            choices: Vec::new(),
            down,
            up,
            wrap: None,
        }
    }

    /// Returns the state of a setting that has named `choices`, listed from left to right.
    pub(super) fn choices<T: PartialEq + Copy>(
        setting: impl Fn(T) -> Setting,
        choices: &[T],
        now: T,
        set: impl Fn(T) -> Command,
    ) -> Self {
        let (previous, next) = match choices.iter().position(|choice| *choice == now) {
            None => (None, choices.first()),
            Some(0) => (None, choices.get(1)),
            Some(index) => (choices.get(index - 1), choices.get(index + 1)),
        };
        let first = choices.first().filter(|first| **first != now);
        let others = choices.iter().filter(|choice| **choice != now);

        let command = |choice: &T| set(*choice);
        Self {
            alternatives: others.map(command).collect(),
            wrap: first.map(command),
            ..Self::turning(setting(now), previous.map(command), next.map(command))
        }
        .listing(choices, 0, setting, set)
    }

    /// Returns the state of a setting on a scale of ascending `steps`. `now` may lie between two steps.
    pub(super) fn steps<T: PartialOrd + Copy>(
        setting: impl Fn(T) -> Setting,
        steps: &[T],
        now: T,
        set: impl Fn(T) -> Command,
    ) -> Self {
        let lower = steps.iter().rfind(|step| **step < now);
        let higher = steps.iter().find(|step| **step > now);
        let lowest = steps.first().filter(|first| **first < now);

        let command = |step: &T| set(*step);
        Self {
            wrap: lowest.map(command),
            ..Self::turning(setting(now), lower.map(command), higher.map(command))
        }
        .listing(
            steps,
            steps.partition_point(|step| *step < now),
            setting,
            set,
        )
    }
}

/// The parser of a value that the user types for a setting.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SettingParser {
    /// The help text that the prompt shows.
    pub(crate) usage: &'static str,
    pub(crate) parse: fn(&str, &Snapshot) -> Result<Command, ValueError>,
}

/// Parses a typed duration. The error message ends with `example`.
pub(crate) fn parse_duration(text: &str, example: &'static str) -> Result<SimDuration, ValueError> {
    let nanos =
        units::parse_duration(text).map_err(|error| ValueError::Duration { error, example })?;
    Ok(SimDuration(nanos))
}

/// Parses a typed duration, or the word `off` as `None`.
pub(super) fn parse_duration_or_off(
    text: &str,
    example: &'static str,
) -> Result<Option<SimDuration>, ValueError> {
    let nanos = units::parse_duration_or_off(text)
        .map_err(|error| ValueError::Duration { error, example })?;
    Ok(nanos.map(SimDuration))
}
