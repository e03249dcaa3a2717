//! `laggard systems` prints the default settings of real systems.
//!
//! It shows them side by side if the terminal is wide enough, and otherwise one system after
//! another.

use std::iter;

use laggard_export::json_document;
use laggard_preset::{
    problem::{nearest, quoted},
    systems::{PROFILES, SystemProfile, UNLISTED_SYSTEM_HELP, all_settings, find_profile},
};
use laggard_report::figure_tables::align_left;
use laggard_support::text_layout::{cells, wrap};
use serde::Serialize;

use crate::cli::{
    args::ReportFormat,
    error::CliResult,
    output::{print_result, prints_to_terminal},
};

const DEFAULT_WIDTH: usize = 80;
/// Shown if a system has no such setting.
const NO_SETTING: &str = "-";
/// Marks a default that no document of the system states.
const UNDOCUMENTED: &str = "*";

pub(super) fn systems(name: Option<&str>, format: ReportFormat) -> CliResult {
    let wanted: Vec<&SystemProfile> = match name {
        None => PROFILES.iter().collect(),
        Some(name) => vec![find_profile(name).ok_or_else(|| UnknownSystem(name.to_owned()))?],
    };
    let text = if format == ReportFormat::Json {
        let systems: Vec<SystemJson> = wanted.into_iter().map(SystemJson::new).collect();
        json_document(&systems)
    } else if name.is_some() {
        wanted.iter().map(|profile| with_sources(profile)).collect()
    } else {
        let table = side_by_side(&wanted);
        let widest = table
            .lines()
            .map(|line| line.chars().count())
            .max()
            .unwrap_or(0);
        if widest <= terminal_width() {
            table
        } else {
            one_by_one(&wanted)
        }
    };
    print_result(&text)
}

#[derive(Debug, thiserror::Error)]
#[error("no system is called {}\n{}", quoted(.0), name_help(.0))]
struct UnknownSystem(String);

fn name_help(name: &str) -> String {
    let names = PROFILES.iter().map(|profile| profile.name);
    if let Some(near) = nearest(name, names.clone()) {
        return format!("did you mean `laggard systems {near}`?");
    }
    let all: Vec<String> = names.map(quoted).collect();
    format!("the systems are {}\n{UNLISTED_SYSTEM_HELP}", all.join(", "))
}

/// Returns the width in `COLUMNS`, or else that of the terminal, or else the default.
fn terminal_width() -> usize {
    let columns = std::env::var("COLUMNS")
        .ok()
        .and_then(|columns| columns.parse().ok());
    let terminal = || {
        laggard_term::platform::terminal_size()
            .ok()
            .map(|(columns, _)| usize::from(columns))
    };
    match columns {
        Some(columns) => columns,
        None if prints_to_terminal() => terminal().unwrap_or(DEFAULT_WIDTH),
        None => DEFAULT_WIDTH,
    }
}

/// Returns a profile's value of a setting, with a mark if no document states it.
fn cell(profile: &SystemProfile, path: &str) -> String {
    let Some(setting) = profile.setting(path) else {
        return NO_SETTING.to_owned();
    };
    let mark = if setting.our_reason().is_some() {
        UNDOCUMENTED
    } else {
        ""
    };
    format!("{}{mark}", setting.value)
}

fn side_by_side(profiles: &[&SystemProfile]) -> String {
    let names = profiles.iter().map(|profile| profile.name.to_owned());
    let heading = iter::once(String::new()).chain(names).collect();
    let rows = all_settings().into_iter().map(|setting| {
        let cells = profiles.iter().map(|profile| cell(profile, &setting.path));
        iter::once(setting.short_path().to_owned())
            .chain(cells)
            .collect()
    });
    let table = align(iter::once(heading).chain(rows));
    format!(
        "{table}\n{NO_SETTING} The system has no such setting.{}",
        legend()
    )
}

fn one_by_one(profiles: &[&SystemProfile]) -> String {
    let blocks = profiles.iter().copied().map(profile_block);
    blocks.collect::<String>() + &legend()
}

/// Returns the name of a system, with its settings below it.
fn profile_block(profile: &SystemProfile) -> String {
    let rows = profile.settings().map(|setting| {
        vec![
            setting.short_path().to_owned(),
            cell(profile, &setting.path),
        ]
    });
    format!(
        "{} ({})\n{}\n",
        profile.name,
        profile.title,
        indented(&align(rows))
    )
}

fn with_sources(profile: &SystemProfile) -> String {
    let width = cells(terminal_width());
    let mut lines = vec![format!("{} ({})", profile.name, profile.title)];
    lines.extend(wrap(profile.reference, width));
    lines.push(String::new());
    for setting in profile.settings() {
        lines.push(format!("{}: {}", setting.short_path(), setting.value));
        let source = wrap(setting.source, width.saturating_sub(4));
        lines.extend(source.iter().map(|line| format!("    {line}")));
    }
    if !profile.presets.is_empty() {
        lines.push(String::new());
        lines.extend(wrap(
            &format!("Presets: {}", profile.presets.join(", ")),
            width,
        ));
    }
    lines.join("\n") + "\n"
}

fn legend() -> String {
    format!(
        "\n{UNDOCUMENTED} Our choice, because the system documents no default value.\n\
         `laggard systems NAME` prints the source of each value.\n"
    )
}

fn align(rows: impl Iterator<Item = Vec<String>>) -> String {
    align_left(&rows.collect::<Vec<_>>(), usize::MAX)
}

fn indented(text: &str) -> String {
    text.lines()
        .fold(String::new(), |text, line| text + "  " + line + "\n")
}

/// One system, as `--format json` prints it.
#[derive(Serialize)]
struct SystemJson<'a> {
    /// The name by which a preset chooses the system.
    system: &'a str,
    /// The name of the system for people.
    title: &'a str,
    /// The documents on which the profile is based, with their editions.
    #[serde(rename = "of")]
    reference: &'a str,
    /// The built-in presets that show the system.
    presets: &'a [&'a str],
    /// The default of each setting that the system has.
    defaults: Vec<DefaultJson<'a>>,
}

#[derive(Serialize)]
struct DefaultJson<'a> {
    /// The path of the setting in a preset.
    setting: &'a str,
    /// The default, as a preset writes it.
    value: &'a str,
    /// Whether a document of the system states this default.
    documented: bool,
    /// That document, or else the reason why this value was chosen.
    source: &'a str,
}

impl<'a> SystemJson<'a> {
    fn new(profile: &'a SystemProfile) -> Self {
        let defaults = profile.settings().map(|setting| DefaultJson {
            setting: &setting.path,
            value: setting.value,
            documented: setting.our_reason().is_none(),
            source: setting.our_reason().unwrap_or(setting.source),
        });
        Self {
            system: profile.name,
            title: profile.title,
            reference: profile.reference,
            presets: &profile.presets,
            defaults: defaults.collect(),
        }
    }
}
