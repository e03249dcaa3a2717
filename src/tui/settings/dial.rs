//! How a setting stands, how it is turned, and how its value is typed instead.

use laggard_lab::{
    Snapshot,
    sentences::{HAS_LEADER, NO_LEADER, Setting, option_meaning, setting_meaning},
};
use laggard_sim::{
    SimDuration,
    action::{Command, EnumOption, Protocol, SettingChange},
    units,
};

/// A setting as it stands; or why this cluster has no such setting.
pub(crate) type SettingResult = Result<SettingState, &'static str>;

pub(super) fn protocol(snapshot: &Snapshot) -> &Protocol {
    &snapshot.view.settings.protocol
}

/// The protocol, if every replica takes writes.
pub(super) fn leaderless(snapshot: &Snapshot) -> Result<&Protocol, &'static str> {
    let protocol = protocol(snapshot);
    protocol
        .has_no_leader()
        .then_some(protocol)
        .ok_or(HAS_LEADER)
}

/// A setting that only a preset has: the setting shows it, and does not turn.
#[expect(
    clippy::unnecessary_wraps,
    reason = "a setting that is always there gives a result too"
)]
pub(super) fn fixed(setting: Setting) -> SettingResult {
    let state = SettingState::turning(setting, None, None);
    Ok(SettingState {
        meaning: format!("{} (set by the preset)", state.meaning),
        ..state
    })
}

/// The dial of a rule that has one word for each of its values.
pub(super) fn rule_state<R: EnumOption>(snapshot: &Snapshot) -> SettingResult {
    let Some(now) = R::of(&snapshot.view.settings.protocol) else {
        return leaderless(snapshot).and(Err(NO_LEADER));
    };
    let set = |value: R| Command::Set(SettingChange::Protocol(value.into()));
    SettingState::choices(
        Setting::Rule((now.name(), option_meaning(now.into()).into())),
        R::ALL,
        now,
        set,
    )
}

/// What a setting shows, and the commands that turn it.
#[derive(Debug, Clone)]
pub(crate) struct SettingState {
    pub(crate) value: String,
    /// One sentence on what the value means now.
    pub(crate) meaning: String,
    /// The commands that set another value: every named choice from left to right, or the next values below and above.
    pub(crate) alternatives: Vec<Command>,
    /// The names of all values from left to right, for the settings that show them in a row.
    pub(crate) choices: Vec<String>,
    /// `None`: the end of the scale.
    down: Option<Command>,
    up: Option<Command>,
    /// From the top back to the bottom.
    wrap: Option<Command>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TurnDirection {
    Down,
    Up,
    /// Up, and from the top to the bottom.
    Cycle,
}

#[expect(
    clippy::unnecessary_wraps,
    reason = "a setting that is always there gives a result too"
)]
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

    /// Adds the names of all values.
    pub(super) fn with_choices(self, choices: impl IntoIterator<Item = String>) -> Self {
        Self {
            choices: choices.into_iter().collect(),
            ..self
        }
    }

    /// A setting with these commands to turn it.
    pub(super) fn turning(setting: Setting, down: Option<Command>, up: Option<Command>) -> Self {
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

    /// A setting with named choices, from left to right.
    pub(super) fn choices<T: PartialEq + Copy>(
        setting: Setting,
        choices: &[T],
        now: T,
        set: impl Fn(T) -> Command,
    ) -> SettingResult {
        let at = choices.iter().position(|choice| *choice == now);
        let down = at
            .and_then(|at| at.checked_sub(1))
            .map(|at| set(choices[at]));
        let up = choices
            .get(at.map_or(0, |at| at + 1))
            .map(|choice| set(*choice));
        let wrap = choices
            .first()
            .filter(|first| **first != now)
            .map(|first| set(*first));
        let alternatives = choices
            .iter()
            .copied()
            .filter(|choice| *choice != now)
            .map(set)
            .collect();
        Ok(Self {
            alternatives,
            wrap,
            ..Self::turning(setting, down, up)
        })
    }

    /// A setting with an order: it goes to the next step below or above its value.
    pub(super) fn steps<T: PartialOrd + Copy>(
        setting: Setting,
        steps: &[T],
        now: T,
        set: impl Fn(T) -> Command,
    ) -> SettingResult {
        let down = steps
            .iter()
            .rev()
            .find(|step| **step < now)
            .map(|step| set(*step));
        let up = steps
            .iter()
            .find(|step| **step > now)
            .map(|step| set(*step));
        let wrap = steps
            .first()
            .filter(|first| **first < now)
            .map(|first| set(*first));
        Ok(Self {
            wrap,
            ..Self::turning(setting, down, up)
        })
    }
}

/// How a user types a value instead of turning the setting.
#[derive(Debug, Clone, Copy)]
pub(crate) struct SettingParser {
    pub(crate) usage: &'static str,
    pub(crate) parse: fn(&str, &Snapshot) -> Result<Command, String>,
}

/// A span as a user types it.
pub(crate) fn parse_duration(text: &str, example: &str) -> Result<SimDuration, String> {
    units::parse_duration(text)
        .map(SimDuration)
        .map_err(|error| format!("{error}; for example {example}"))
}

/// The same, or `off`.
pub(super) fn parse_duration_or_off(
    text: &str,
    example: &str,
) -> Result<Option<SimDuration>, String> {
    let nanos = units::parse_duration_or_off(text);
    nanos
        .map(|nanos| nanos.map(SimDuration))
        .map_err(|error| format!("{error}; for example {example}"))
}
