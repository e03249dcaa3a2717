//! Reads a search such as `copies 2`, `w=2` or `network.loss=5%` as a setting and its value. The
//! table of settings supplies the names and the values.

use laggard_preset::{
    ChangeError, WithChanges as _,
    settings::{
        Change, Choice, Context, Setting, TABLE, ValueError,
        client::HOME,
        network::LATENCY,
        parse_duration,
        requests::{READ_LEVEL, TIMEOUT, WRITE_LEVEL, timeout_key},
    },
};
use laggard_sim::{
    ClientId,
    action::{Command, SettingChange},
    units::normalized,
};
use laggard_view::{Snapshot, sentences::Refusal};

use super::{
    CommandPlan, ListChoice, ListEntry, RowChange, SettingRow, TARGETS, Ui, refusal,
    settings_state::client_context,
};
use crate::tui::{
    keys::Action,
    vocabulary::group,
    word_search::{MatchRank, Query},
};

/// The path of `--set` for a typed delay. The key of the row [`LATENCY`] takes a percentage.
const DELAY_PATH: &str = "network.latency";

/// How a text names a setting. The most exact way comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Naming {
    Whole,
    Part,
    Synonym,
}

impl Ui {
    /// Returns the entry that sets what `text` says, or the reason why it cannot be set. Returns
    /// `None` if `text` is an ordinary search of `index`.
    pub(crate) fn typed_setting_entry(
        &self,
        text: &str,
        index: &[ListEntry],
        snapshot: &Snapshot,
    ) -> Option<Result<ListEntry, Refusal>> {
        let text = text.trim();
        let mut splits: Vec<usize> = text.find('=').into_iter().collect();
        splits.extend(text.rmatch_indices(' ').map(|(at, _)| at));
        let (name, value, result) = splits.into_iter().find_map(|at| {
            let name = text[..at].trim();
            let value = text[at + 1..].trim();
            if value.is_empty() {
                return None;
            }
            let result = self
                .several_settings_entry(name, value, snapshot)
                .or_else(|| self.one_setting_entry(name, value, snapshot))?;
            Some((name, value, result))
        })?;
        let why = match result {
            Ok(entry) => return Some(Ok(entry)),
            Err(why) => why,
        };
        // "read repair" is a term, and not a wrong value of the read level. After the whole label of
        // a setting, a text that merely contains the words is not what was meant.
        let is_label = |setting: &&Setting| normalized(setting.label) == normalized(name);
        let loosest = if TABLE.iter().any(is_label) {
            MatchRank::Keyword
        } else {
            MatchRank::Words
        };
        let query = Query::new(text);
        let is_found = |entry: &ListEntry| {
            let rank = entry.match_rank(&query);
            rank.is_some_and(|rank| rank <= loosest)
        };
        if !text.contains('=') && !is_numeric(value) && index.iter().any(is_found) {
            return None;
        }
        Some(Err(why))
    }

    /// Returns how the run gets the value `text`, which is listed or typed, or `None` if it has it.
    pub(crate) fn change_to(
        &self,
        setting: &'static Setting,
        text: &str,
        snapshot: &Snapshot,
    ) -> Result<Option<RowChange>, Refusal> {
        let choices = SettingRow::Run(setting).all_choices(self, snapshot);
        if let Some(choice) = choices.into_iter().find(|choice| choice.label == text) {
            return Ok(choice.change);
        }
        let context = client_context(self.selection.client, snapshot);
        Ok(Some(parse_value(setting, text, context)?.into()))
    }

    fn one_setting_entry(
        &self,
        name: &str,
        value: &str,
        snapshot: &Snapshot,
    ) -> Option<Result<ListEntry, Refusal>> {
        let context = client_context(self.selection.client, snapshot);
        if name == SettingRow::Target.name() {
            let next = is_next(value).then_some(!self.selection.is_routed);
            let listed = TARGETS.iter().position(|it| is_same_value(it, value));
            let choice = ListChoice::Routed(next.or(listed.map(|at| at == 1))?);
            return Some(Ok(ListEntry::new(choice, name, value)));
        }
        let (setting, mut value) = find_setting(name, value, context)?;
        if is_next(&value) {
            let choices = self.setting_choices(SettingRow::Run(setting), snapshot);
            let later = choices.iter().skip_while(|it| it.change.is_some()).nth(1);
            value = later
                .or(choices.first())
                .map_or(value, |it| it.label.clone());
        }
        Some(self.value_entry(setting, value, snapshot))
    }

    /// Returns the entry that gives a setting a listed or typed value.
    pub(crate) fn value_entry(
        &self,
        setting: &'static Setting,
        value: String,
        snapshot: &Snapshot,
    ) -> Result<ListEntry, Refusal> {
        let text = self.value_text(setting, &value, snapshot);
        let effect = match self.change_to(setting, &value, snapshot)? {
            None => "keeps",
            Some(RowChange::Restart(_)) => "begins a new run with",
            Some(_) => "sets",
        };
        let label = format!("{} {value}", setting.label);
        let choice = ListChoice::Value(setting, value);
        Ok(ListEntry::new(
            choice,
            label,
            format!("Enter {effect} {text}."),
        ))
    }

    /// Handles the paths of `--set` that stand for both levels, or that say which clients they mean.
    fn several_settings_entry(
        &self,
        path: &str,
        value: &str,
        snapshot: &Snapshot,
    ) -> Option<Result<ListEntry, Refusal>> {
        let mut targets: Vec<(String, ClientId)> = Vec::new();
        if path == "levels" {
            // In regions, only reads have a level to choose.
            if snapshot.view.settings.regions().is_none() {
                targets.push((WRITE_LEVEL.label.into(), self.selection.client));
            }
            targets.push((READ_LEVEL.label.into(), self.selection.client));
        }
        for (id, _) in snapshot.view.active_clients() {
            let own = format!("clients.{}.", snapshot.view.names.client(id));
            if let Some(key) = path
                .strip_prefix("every_client.")
                .or(path.strip_prefix(&own))
            {
                targets.push((format!("{own}{key}"), id));
            }
        }
        let mut commands = Vec::new();
        for (name, client) in targets {
            let context = client_context(client, snapshot);
            let (setting, value) = find_setting(&name, value, context)?;
            match parse_value(setting, &value, context) {
                Ok(Change::Command(command)) => commands.push(command),
                Ok(Change::Restart(_)) => return None,
                Err(why) => return Some(Err(why)),
            }
        }
        if commands.is_empty() {
            return None;
        }
        let text = format!("\"{path}: {value}\"");
        Some(Ok(settings_entry(
            commands,
            format!("{path} {value}"),
            &text,
        )))
    }
}

/// Returns the entry for commands that give the run the settings that `text` names.
pub(super) fn settings_entry(commands: Vec<Command>, label: String, text: &str) -> ListEntry {
    let plan = CommandPlan {
        commands,
        confirmation: format!("this run now has {text}"),
    };
    let choice = ListChoice::Plan(Action::Settings, plan);
    ListEntry::new(choice, label, format!("Enter sets {text}."))
}

/// Returns the setting that `name` stands for, and `value` as its row spells it.
pub(super) fn find_setting(
    name: &str,
    value: &str,
    context: Context<'_>,
) -> Option<(&'static Setting, String)> {
    let name = name.strip_prefix("cluster.replication.").unwrap_or(name);
    let find_choice = |setting: &'static Setting, is_wanted: &dyn Fn(&Choice) -> bool| {
        let choice = setting.choices(context).ok()?.all().find(is_wanted)?;
        Some((setting, choice.name))
    };
    // A preset may state a value in other words than its name, as in `guarantees=[monotonic_reads]`.
    let assignment = [format!("{name}={value}")];
    let is_written = |choice: &Choice| choice.assignments() == assignment;
    if let Some(found) = TABLE.iter().find_map(|row| find_choice(row, &is_written)) {
        return Some(found);
    }
    if name == LATENCY.key {
        return Some((&LATENCY, format!("{value}%")));
    }
    let named = TABLE.iter().filter_map(|&setting| {
        let naming = find_naming(setting, name, context)?;
        // A loose name and a word, such as "push pull", are more likely a search.
        let is_meant = naming < Naming::Synonym || is_numeric(value);
        is_meant.then(|| (naming, setting.choices(context).is_err(), setting))
    });
    let (.., setting) = named.min_by_key(|&(naming, is_missing, _)| (naming, is_missing))?;
    let listed = find_choice(setting, &|choice| is_same_value(&choice.name, value));
    Some(listed.unwrap_or_else(|| (setting, value.to_owned())))
}

fn find_naming(setting: &'static Setting, name: &str, context: Context<'_>) -> Option<Naming> {
    let name = normalized(name);
    let is_name = |known: &str| normalized(known) == name;
    let last_word = setting.label.rsplit(' ').next();
    let mut parts = [
        Some(setting.key),
        setting.key.rsplit('.').next(),
        setting.noun.map(|noun| noun.trim_start_matches("the ")),
        // "replica b" must not move a client there.
        if *setting == HOME { None } else { last_word },
    ]
    .into_iter()
    .flatten();
    if is_name(setting.label)
        || is_name(&preset_path(setting, context))
        || setting.symbol.is_some_and(|it| is_name(&it.to_string()))
    {
        Some(Naming::Whole)
    } else if parts.any(is_name) {
        Some(Naming::Part)
    } else {
        let mut synonyms = setting.synonyms.split_whitespace();
        synonyms.any(is_name).then_some(Naming::Synonym)
    }
}

/// Returns the path with which `--set` takes a typed value of the setting.
fn preset_path(setting: &'static Setting, context: Context<'_>) -> String {
    let key = if *setting == LATENCY {
        DELAY_PATH
    } else if *setting == TIMEOUT {
        timeout_key(&context.settings.protocol).path
    } else {
        setting.key
    };
    setting.section_path(context) + key
}

/// Returns the change to the value `text`. A wrong value gets the error of a preset that has it.
pub(super) fn parse_value(
    setting: &'static Setting,
    text: &str,
    context: Context<'_>,
) -> Result<Change, Refusal> {
    let choices = setting
        .choices(context)
        .map_err(|why| refusal(format!("{} cannot change: {why}", setting.label)))?;
    let listed = choices.all().find(|choice| choice.name == text);
    if let Some(change) = listed.and_then(|choice| choice.change) {
        return Ok(change);
    }
    if *setting == LATENCY
        && let Some(Ok(percent)) = text.strip_suffix('%').map(str::parse)
    {
        let change = SettingChange::LatencyPercent(percent);
        return Ok(Change::Command(Command::Set(change)));
    }
    let error = match setting.parser.map(|parser| (parser.parse)(text, context)) {
        Some(Ok(change)) => return Ok(change),
        Some(Err(error)) => error,
        None => ValueError::UnknownChoice {
            known: choices.all().map(|choice| choice.name).collect(),
        },
    };
    // Some rows, such as the traffic, have no key that takes the names of their values.
    let path = preset_path(setting, context);
    let is_written_by_name =
        |choice: Choice| choice.assignments() == [format!("{path}={}", choice.name)];
    if (setting.parser.is_some() || choices.all().all(is_written_by_name))
        && let Err(ChangeError::InvalidPreset(errors)) =
            (context.simulation.scenario()).with_changes(&[format!("{path}={text}")])
    {
        let first = &errors.list()[0];
        return Err(refusal(match &first.help {
            Some(help) => format!("{}; {help}", first.message),
            None => first.message.clone(),
        }));
    }
    Err(refusal(error))
}

fn is_next(value: &str) -> bool {
    group("next").contains(value)
}

fn is_numeric(value: &str) -> bool {
    value.starts_with(|c: char| c.is_ascii_digit() || c == '-')
}

/// Returns true if both texts are the same word, or the same duration in any unit.
fn is_same_value(name: &str, typed: &str) -> bool {
    match [name, typed].map(|text| parse_duration(text, "")) {
        [Ok(listed), Ok(duration)] => listed == duration,
        _ if is_numeric(typed) => name == typed,
        _ => normalized(name) == normalized(typed),
    }
}
