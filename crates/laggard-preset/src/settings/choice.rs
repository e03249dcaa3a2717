//! The values of a setting.

use std::cmp::Ordering;

use laggard_sim::{
    SimDuration,
    action::{Command, SettingChange},
    units::{parse_duration, write_duration},
};
use laggard_support::text::join;
use serde::Serialize;
use serde_yaml::Value;

use super::design::Restart;
use crate::file::to_inline_yaml;

/// One value of a setting.
#[derive(Debug, Clone, PartialEq)]
pub struct Choice {
    /// The value in the words of a preset.
    pub name: String,
    /// One clause that says what follows from the value.
    pub meaning: String,
    /// How a run gets the value. It is `None` for a state that cannot be chosen, such as links that
    /// differ.
    pub change: Option<Change>,
    /// How a preset states the value.
    pub entries: Vec<Entry>,
    /// See [`Setting::section_path`](super::Setting::section_path).
    pub(super) section_path: String,
}

/// How a run gets a value.
#[derive(Debug, Clone, PartialEq)]
pub enum Change {
    /// The run goes on after this command.
    Command(Command),
    /// A new run begins.
    Restart(Restart),
}

/// A key of a preset with its value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The dotted path within the section of the setting.
    pub key: String,
    /// The value, as YAML on one line.
    pub value: String,
    /// True if the preset has this value already, so that the user need not write it.
    pub is_implied: bool,
}

impl Entry {
    pub(super) fn new(key: impl Into<String>, value: impl Into<String>) -> Self {
        Self {
            key: key.into(),
            value: value.into(),
            is_implied: false,
        }
    }

    /// Returns `PATH=VALUE` for `--set`. The path begins with `prefix`.
    pub(super) fn assignment(&self, prefix: &str) -> String {
        format!("{prefix}{}={}", self.key, self.value)
    }
}

impl Choice {
    /// Returns a choice. Unless [`Self::written`] says otherwise, a preset has `name` as the value
    /// of the setting's key.
    pub(super) fn new(name: impl Into<String>, meaning: impl Into<String>) -> Self {
        Self {
            name: name.into(),
            meaning: meaning.into(),
            change: None,
            entries: Vec::new(),
            section_path: String::new(),
        }
    }

    /// Returns a choice that is named as a preset names `value`.
    pub(super) fn of(value: impl Serialize, meaning: impl Into<String>) -> Self {
        Self::new(value_name(&value), meaning)
    }

    pub(super) fn by_command(mut self, command: Command) -> Self {
        self.change = Some(Change::Command(command));
        self
    }

    pub(super) fn by_setting(self, change: impl Into<SettingChange>) -> Self {
        self.by_command(Command::Set(change.into()))
    }

    pub(super) fn by_restart(mut self, restart: Restart) -> Self {
        self.change = Some(Change::Restart(restart));
        self
    }

    /// Adds a key that a preset needs for this value.
    pub(super) fn written(mut self, key: &str, value: impl Into<String>) -> Self {
        self.entries.push(Entry::new(key, value));
        self
    }

    /// Returns the command that sets the value, unless it begins a new run.
    pub fn command(&self) -> Option<&Command> {
        match self.change.as_ref()? {
            Change::Command(command) => Some(command),
            Change::Restart(_) => None,
        }
    }

    /// Returns the arguments of `--set` that give a preset this value.
    pub fn assignments(&self) -> Vec<String> {
        self.needed_entries()
            .map(|entry| entry.assignment(&self.section_path))
            .collect()
    }

    /// Returns what a preset needs for this value, such as `cache: {on_write: set, fill: if_newer}`.
    /// The path is that of `--set`. Returns `None` for a state that cannot be chosen.
    pub fn preset_text(&self) -> Option<String> {
        let entries: Vec<&Entry> = self.needed_entries().collect();
        let path = |entry: &Entry| format!("{}{}", self.section_path, entry.key);
        let first_path = path(entries.first()?);
        let list = |skipped: usize| {
            let text = |entry: &&Entry| format!("{}: {}", &path(entry)[skipped..], entry.value);
            join(entries.iter().map(text), ", ")
        };
        if entries.len() > 1
            && let Some((parent, _)) = first_path.rsplit_once('.')
            && entries
                .iter()
                .all(|entry| path(entry).starts_with(&format!("{parent}.")))
        {
            return Some(format!("{parent}: {{{}}}", list(parent.len() + 1)));
        }
        Some(list(0))
    }

    fn needed_entries(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| !entry.is_implied)
    }
}

/// The values of a setting from left to right, one of which the run has now. A choice is put into
/// words only when it is asked for, because a frame needs few of them.
pub struct Choices<'a> {
    count: usize,
    current: usize,
    /// True if the values are steps on a scale, and not named alternatives.
    is_scale: bool,
    describe: Box<dyn Fn(usize) -> Choice + 'a>,
}

impl<'a> Choices<'a> {
    /// Lists named alternatives. If they lack the present value, it comes last.
    pub(super) fn list<T: PartialEq + Clone + 'a>(
        values: impl Into<Vec<T>>,
        now: T,
        describe: impl Fn(T) -> Choice + 'a,
    ) -> Self {
        let values = values.into();
        let index = values.iter().position(|value| *value == now);
        Self::with_current(index.unwrap_or(values.len()), values, now, describe)
    }

    /// Lists ascending steps. The present value may lie between two of them.
    pub(super) fn scale<T: PartialOrd + Clone + 'a>(
        steps: impl Into<Vec<T>>,
        now: T,
        describe: impl Fn(T) -> Choice + 'a,
    ) -> Self {
        let steps = steps.into();
        let index = steps.partition_point(|step| *step < now);
        Self {
            is_scale: true,
            ..Self::with_current(index, steps, now, describe)
        }
    }

    fn with_current<T: PartialEq + Clone + 'a>(
        current: usize,
        mut values: Vec<T>,
        now: T,
        describe: impl Fn(T) -> Choice + 'a,
    ) -> Self {
        if values.get(current) != Some(&now) {
            values.insert(current, now);
        }
        Self {
            count: values.len(),
            current,
            is_scale: false,
            describe: Box::new(move |index| describe(values[index].clone())),
        }
    }

    /// Makes `state` the present value. It comes after the one that was present.
    pub(super) fn in_state(self, state: Choice) -> Self {
        let current = self.current + 1;
        let describe = self.describe;
        Self {
            count: self.count + 1,
            current,
            is_scale: self.is_scale,
            describe: Box::new(move |index| match index.cmp(&current) {
                Ordering::Less => describe(index),
                Ordering::Equal => state.clone(),
                Ordering::Greater => describe(index - 1),
            }),
        }
    }

    pub(super) fn map(self, change: impl Fn(Choice) -> Choice + 'a) -> Self {
        let describe = self.describe;
        Self {
            describe: Box::new(move |index| change(describe(index))),
            ..self
        }
    }

    /// Returns the value that the run has.
    pub fn current(&self) -> Choice {
        (self.describe)(self.current)
    }

    /// Returns the index of that value in [`Self::all`].
    pub fn current_index(&self) -> usize {
        self.current
    }

    /// Returns all values from left to right.
    pub fn all(&self) -> impl Iterator<Item = Choice> {
        (0..self.count).map(&self.describe)
    }

    /// Returns true if there is no value but the present one.
    pub fn is_fixed(&self) -> bool {
        self.count == 1
    }

    /// Returns the value to the left of the present one.
    pub fn lower(&self) -> Option<Choice> {
        self.current.checked_sub(1).map(&self.describe)
    }

    /// Returns the value to the right of the present one.
    pub fn higher(&self) -> Option<Choice> {
        (self.current + 1..self.count).next().map(&self.describe)
    }

    /// Returns the values that are worth a comparison: the two neighbours on a scale, or else all
    /// others.
    pub(super) fn alternatives(&self) -> Vec<Choice> {
        if self.is_scale {
            return self.lower().into_iter().chain(self.higher()).collect();
        }
        let mut others: Vec<Choice> = self.all().collect();
        others.remove(self.current);
        others
    }
}

/// Returns a value as a preset has it, without quotes.
pub(super) fn value_name(value: &impl Serialize) -> String {
    match serde_yaml::to_value(value).unwrap_or_default() {
        Value::String(word) => word,
        other => to_inline_yaml(&other),
    }
}

/// Returns a duration as a preset has it. The unit is the usual one, unless that would round it.
pub(super) fn duration_name(duration: SimDuration) -> String {
    let usual = duration.to_string();
    if parse_duration(&usual) == Ok(duration.as_nanos()) {
        usual
    } else {
        write_duration(duration.as_nanos())
    }
}

/// Returns a scale that begins with `None` for "off", and goes on with `seconds`.
pub(super) fn off_or_seconds(seconds: &[u64]) -> Vec<Option<SimDuration>> {
    let durations = seconds
        .iter()
        .map(|seconds| Some(SimDuration::secs(*seconds)));
    [None].into_iter().chain(durations).collect()
}

/// Works like [`off_or_seconds`], and adds the value of the preset, so that the user can return to it.
pub(super) fn timer_steps(
    seconds: &[u64],
    of_preset: Option<SimDuration>,
) -> Vec<Option<SimDuration>> {
    let mut steps = off_or_seconds(seconds);
    if let Err(index) = steps.binary_search(&of_preset) {
        steps.insert(index, of_preset);
    }
    steps
}
