//! A row of the table of settings.

use std::{fmt, ptr};

use laggard_sim::protocol::program::NotForPrograms;

use super::{
    choice::{Change, Choice, Choices},
    context::Context,
    design::Restart,
    error::MissingSetting,
    parser::Parser,
};
use crate::protocol::protocol_section;

/// One setting, with everything that the screen and the error messages say about it.
pub struct Setting {
    /// The name on the screen, which may be plainer than the key.
    pub label: &'static str,
    /// The letter that textbooks use for the setting, such as N.
    pub symbol: Option<char>,
    /// The name within a sentence, if that is not the label.
    pub noun: Option<&'static str>,
    /// Other words by which a search finds the setting, separated by spaces.
    pub synonyms: &'static str,
    /// The part of a preset that contains the key.
    pub section: Section,
    /// The dotted path within that section.
    pub key: &'static str,
    /// Whether another value begins a new run.
    pub kind: SettingKind,
    /// The setting that this one refines.
    pub parent: Option<&'static Self>,
    /// The parser of a typed value, if the setting takes more than its choices.
    pub parser: Option<Parser>,
    /// Why a run with a user's program lacks the setting, or `None` if it has it.
    pub(super) program_refusal: Option<NotForPrograms>,
    pub(super) values: for<'a> fn(Context<'a>) -> Result<Choices<'a>, MissingSetting>,
}

/// The part of a preset that contains a setting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Section {
    /// The top level of the file.
    Root,
    /// The section of the run's protocol under `cluster.replication`.
    Protocol,
    /// The entry of one client under `clients`.
    Client,
}

/// How a run gets another value of a setting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SettingKind {
    /// A command changes it while the run goes on.
    Live,
    /// A new run begins, whose preset differs in the keys of the choice.
    Rule,
    /// A new run begins with another design of the cluster, to which the rest of the preset is adapted.
    Design,
}

/// The defaults of a row whose setting a command changes.
pub(super) const LIVE: Setting = Setting {
    label: "",
    symbol: None,
    noun: None,
    synonyms: "",
    section: Section::Protocol,
    key: "",
    kind: SettingKind::Live,
    parent: None,
    parser: None,
    program_refusal: Some(NotForPrograms::Setting),
    values: |_| Err(MissingSetting::NotInSystem),
};

/// The defaults of a row whose setting begins a new run.
pub(super) const RULE: Setting = Setting {
    kind: SettingKind::Rule,
    ..LIVE
};

impl Setting {
    /// Returns the values among which the user can choose.
    ///
    /// # Errors
    /// Fails if the cluster lacks the setting, or if this run cannot change it.
    pub fn choices<'a>(&'static self, context: Context<'a>) -> Result<Choices<'a>, MissingSetting> {
        let choices = self.list_values(context)?;
        if self.kind != SettingKind::Live {
            context.check_restart()?;
        }
        Ok(choices)
    }

    /// Returns the value that the run has, even if the user cannot change it.
    ///
    /// # Errors
    /// Fails if the cluster lacks the setting.
    pub fn current(&'static self, context: Context<'_>) -> Result<Choice, MissingSetting> {
        Ok(self.list_values(context)?.current())
    }

    /// Returns the path of the section as `--set` takes it, with a final dot unless it is empty.
    pub fn section_path(&self, context: Context<'_>) -> String {
        match self.section {
            Section::Root => String::new(),
            Section::Protocol => format!("{}.", protocol_section(&context.settings.protocol)),
            Section::Client => format!("clients.{}.", context.view.names.client(context.client)),
        }
    }

    /// Returns the label with the value, such as `read level all`.
    pub fn describe(&self, choice: &Choice) -> String {
        match self.noun {
            // The label of a detail makes sense only below that of its parent.
            Some(noun) if self.parent.is_some() => format!("{noun}: {}", choice.name),
            _ => format!("{} {}", self.label, choice.name),
        }
    }

    fn list_values<'a>(&'static self, context: Context<'a>) -> Result<Choices<'a>, MissingSetting> {
        if context.settings.program().is_some()
            && let Some(reason) = self.program_refusal
        {
            return Err(MissingSetting::Program(reason));
        }
        Ok((self.values)(context)?.map(move |choice| self.complete(choice, context)))
    }

    /// Fills in what a row may leave out of a choice.
    fn complete(&'static self, mut choice: Choice, context: Context<'_>) -> Choice {
        if self.kind == SettingKind::Rule {
            choice.change = Some(Change::Restart(Restart::Rule {
                setting: self,
                value: choice.name.clone(),
            }));
        }
        if choice.entries.is_empty() && choice.change.is_some() {
            let name = choice.name.clone();
            choice = choice.written(self.key, name);
        }
        choice.section_path = self.section_path(context);
        choice
    }
}

/// Each row is a static, so its address identifies it.
impl PartialEq for Setting {
    fn eq(&self, other: &Self) -> bool {
        ptr::eq(self, other)
    }
}

impl Eq for Setting {}

impl fmt::Debug for Setting {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} ({})", self.label, self.key)
    }
}
