//! Finds what stands in a preset for a name from the configuration or the API of a real system.
//!
//! The table is `foreign_names.yaml`. A name matches in any spelling, so `gc_grace` also matches
//! `GcGraceSeconds`. In the table, `*` stands for any letters.

use std::{collections::BTreeMap, sync::LazyLock};

use laggard_support::text::join;
use serde::Deserialize;

use crate::{
    document::DocumentPath,
    problem::{nearest, quoted},
};

/// The name by which the table means a preset without a `system`.
const NO_SYSTEM: &str = "none";

/// The endings that only give the unit or the type of a setting. Each comes before its own endings.
const SUFFIXES: [&str; 8] = [
    "inmilliseconds",
    "milliseconds",
    "inseconds",
    "seconds",
    "millis",
    "inms",
    "ms",
    "enabled",
];

static TABLE: LazyLock<Vec<ForeignName>> = LazyLock::new(|| {
    serde_yaml::from_str(include_str!("foreign_names.yaml")).expect("the embedded table is valid")
});

/// The names of one feature of real systems, and the help for them. Spaces separate the names.
#[derive(Debug, Deserialize)]
pub(crate) struct ForeignName {
    /// The names that mean this feature anywhere in a preset.
    #[serde(default)]
    names: String,
    /// The names that mean it only below the setting `within`, or else only under the `systems`.
    #[serde(default)]
    local_names: String,
    within: Option<String>,
    /// The systems under which the example is valid. Default: all.
    #[serde(default)]
    systems: Vec<String>,
    /// The invalid values that mean this feature, by the name of their setting.
    #[serde(default)]
    values: BTreeMap<String, String>,
    /// What the error calls a feature that is not modelled. Default: the name as it is written.
    subject: Option<String>,
    #[serde(flatten)]
    advice: Advice,
    /// The dotted path of the setting that takes the user's value as it is.
    pub(crate) value_at: Option<String>,
    /// Further lines of the help.
    note: Option<String>,
    /// Settings for the top level of a preset, one on each line.
    example: Option<String>,
}

/// The first line of a help.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Advice {
    /// Names the setting that models the feature.
    Modelled(String),
    /// Offers a stand-in, which needs a case (see [`stand_ins`](crate::stand_ins)).
    StandIn(String),
    /// Says why nothing models the feature.
    Unmodelled(String),
}

impl ForeignName {
    /// Returns the feature that the unknown setting `key` at `path` asks for. `valid` has the names
    /// that are allowed there, and `system` is the name of the preset's profile.
    ///
    /// A local name is preferred, then a whole name, and then a pattern.
    pub(crate) fn of_key(
        key: &str,
        path: &DocumentPath,
        valid: &[&str],
        system: Option<&str>,
    ) -> Option<&'static Self> {
        let parent = path.parent().unwrap_or_default();
        let is_local = |row: &&Self| match &row.within {
            Some(section) => parent.keys().any(|key| key == section) && row.suits(system),
            None => row.suits(system) && system.is_some(),
        };
        let name = WrittenName::new(key, valid);
        let mut local = TABLE.iter().filter(is_local);
        local
            .find(|row| name.is_in(&row.local_names) || name.fits(&row.local_names))
            .or_else(|| TABLE.iter().find(|row| name.is_in(&row.names)))
            .or_else(|| TABLE.iter().find(|row| name.fits(&row.names)))
    }

    /// Returns the feature that the invalid `value` of `setting` asks for. `valid` has the words
    /// that are allowed there.
    pub(crate) fn of_value(setting: &str, value: &str, valid: &[&str]) -> Option<&'static Self> {
        let name = WrittenName::new(value, valid);
        TABLE.iter().find(|row| {
            let values = row.values.get(setting);
            values.is_some_and(|values| name.is_in(values) || name.fits(values))
        })
    }

    /// Returns the feature that `name` means anywhere in a preset.
    pub(crate) fn named(name: &str) -> Option<&'static Self> {
        Self::of_key(name, &DocumentPath::root(), &[], None)
    }

    /// Returns true if the example is valid under `system`.
    pub(crate) fn suits(&self, system: Option<&str>) -> bool {
        let system = system.unwrap_or(NO_SYSTEM);
        self.systems.is_empty() || self.systems.iter().any(|name| name == system)
    }

    pub(crate) const fn is_modelled(&self) -> bool {
        matches!(self.advice, Advice::Modelled(_))
    }

    /// Returns the message that the feature, which the user calls `written`, is not modelled.
    pub(crate) fn unmodelled_message(&self, written: &str) -> String {
        let subject = self.subject.clone().unwrap_or_else(|| quoted(written));
        format!("{subject} is not modelled")
    }

    /// Returns the help for a preset with this `system`.
    pub(crate) fn help(&self, system: Option<&str>) -> String {
        let (Advice::Modelled(advice) | Advice::StandIn(advice) | Advice::Unmodelled(advice)) =
            &self.advice;
        let example = self.example.as_ref().map(|example| {
            let other_system = if self.suits(system) {
                None
            } else {
                self.systems.first()
            };
            let system_line = other_system.map(|name| format!("system: {name}"));
            let lines = system_line.as_deref().into_iter().chain(example.lines());
            let settings = join(lines.map(|line| format!("`{line}`")), " with ");
            format!("for example, {settings}")
        });
        let lines = [Some(advice), self.note.as_ref(), example.as_ref()];
        join(lines.into_iter().flatten(), "\n")
    }
}

/// Returns the advice of each row that offers a stand-in.
pub(crate) fn stand_ins() -> impl Iterator<Item = &'static str> {
    TABLE.iter().filter_map(|row| match &row.advice {
        Advice::StandIn(advice) => Some(advice.as_str()),
        Advice::Modelled(_) | Advice::Unmodelled(_) => None,
    })
}

/// Returns true if the two names differ only in case and in the signs between their words.
pub(crate) fn is_same_name(written: &str, name: &str) -> bool {
    folded(written) == folded(name)
}

fn folded(name: &str) -> String {
    name.to_lowercase().replace([' ', '-', '_'], "")
}

/// A name from a preset, prepared for comparisons with the table.
struct WrittenName {
    /// The folded name, with and without its suffix.
    forms: Vec<String>,
    /// Whether it looks like a misspelling of a valid name, which no pattern should hide.
    is_typo: bool,
}

impl WrittenName {
    fn new(written: &str, valid: &[&str]) -> Self {
        let whole = folded(written);
        let stem = SUFFIXES.iter().find_map(|end| whole.strip_suffix(end));
        let near = nearest(written, valid.iter().copied());
        Self {
            forms: stem.into_iter().chain([&*whole]).map(Into::into).collect(),
            is_typo: near.is_some_and(|near| near.len().abs_diff(written.len()) <= 2),
        }
    }

    fn is_in(&self, names: &str) -> bool {
        let mut names = names.split_whitespace();
        names.any(|name| self.forms.contains(&folded(name)))
    }

    fn fits(&self, names: &str) -> bool {
        let patterns = names.split_whitespace().filter(|name| name.contains('*'));
        let fits = |pattern: String| self.forms.iter().any(|form| matches(&pattern, form));
        !self.is_typo && patterns.map(folded).any(fits)
    }
}

/// Returns true if `text` is `pattern`, in which each `*` stands for any letters.
fn matches(pattern: &str, text: &str) -> bool {
    let Some((start, pattern)) = pattern.split_once('*') else {
        return pattern == text;
    };
    text.strip_prefix(start).is_some_and(|rest| {
        let mut tails = (0..=rest.len()).filter_map(|skipped| rest.get(skipped..));
        tails.any(|tail| matches(pattern, tail))
    })
}

#[cfg(test)]
mod tests;
