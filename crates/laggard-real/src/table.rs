//! Agreement and differences: on the screen, and as the table in the documentation.

use std::{
    fmt::Write as _,
    fs,
    io::{self, Write as _},
    path::Path,
    process::Command,
};

use crate::record::{ComparisonResult, ComparisonRow};

/// The table lists this many results of one line in their order.
const MAX_LISTED: usize = 3;
const UNTIMED: &str = "times after the partition";

/// A preset with the result of each run.
#[derive(Debug)]
pub struct PresetResult {
    pub preset: String,
    /// The versions of the servers.
    pub version: String,
    pub runs: Vec<Vec<ComparisonRow>>,
    /// The reason why it was not played, or not often enough.
    pub failure: Option<String>,
}

pub fn print(heading: &str, rows: &[ComparisonRow]) -> io::Result<()> {
    let out = &mut io::stdout().lock();
    let width = |cell: fn(&ComparisonRow) -> &String| {
        rows.iter()
            .map(|row| cell(row).chars().count())
            .max()
            .unwrap_or(0)
            .max(5)
    };
    let model = width(|row| &row.model);
    let real = width(|row| &row.real);
    writeln!(out, "\n{heading}\n\n  {:model$}  {:real$}", "model", "real")?;
    for row in rows {
        writeln!(
            out,
            "{} {:model$}  {:real$}  {}",
            row.verdict.mark(),
            row.model,
            row.real,
            row.what
        )?;
    }
    let agree = rows.iter().filter(|row| row.verdict.agrees()).count();
    let note = if has_untimed(rows) {
        format!("; {UNTIMED} are not compared")
    } else {
        String::new()
    };
    writeln!(out, "\n{agree} of {} agree{note}", rows.len())
}

fn has_untimed(rows: &[ComparisonRow]) -> bool {
    rows.iter()
        .any(|row| row.verdict == ComparisonResult::SameUntimed)
}

/// Writes the table into the document. Presets outside `all` keep their lines, and the last column keeps the
/// text that people have written there.
pub fn write(file: &Path, system: &str, all: &[PresetResult]) -> io::Result<()> {
    let text = fs::read_to_string(file)?;
    let open = format!("<!-- real {system} -->\n");
    let close = format!("<!-- /real {system} -->");
    let parts = text
        .split_once(&open)
        .and_then(|(before, rest)| Some((before, rest.split_once(&close)?)));
    let (before, (old, after)) =
        parts.ok_or_else(|| io::Error::other(format!("it lacks {open}")))?;
    let day = String::from_utf8_lossy(&Command::new("date").arg("-I").output()?.stdout)
        .trim()
        .to_owned();
    let mut presets: Vec<(&str, String)> = Vec::new();
    for line in old.lines().filter(|line| line.starts_with("| `")) {
        let name = line.split('`').nth(1).unwrap_or_default();
        match presets.last_mut().filter(|(last, _)| *last == name) {
            Some((_, lines)) => lines.extend([line, "\n"]),
            None => presets.push((name, format!("{line}\n"))),
        }
    }
    for played in all {
        let name = played
            .preset
            .rsplit('/')
            .next()
            .unwrap_or_default()
            .trim_end_matches(".yaml");
        let lines = preset_rows(name, played, &format!("{}, {day}", played.version), old);
        match presets.iter_mut().find(|(known, _)| *known == name) {
            Some(known) => known.1 = lines,
            None => presets.push((name, lines)),
        }
    }
    let table: String = presets.into_iter().map(|(_, lines)| lines).collect();
    let head = "| preset | what | model | real | why |\n|---|---|---|---|---|";
    fs::write(
        file,
        format!("{before}{open}\n{head}\n{table}\n{close}{after}"),
    )
}

/// `when`: the date, and the version of the servers.
fn preset_rows(name: &str, played: &PresetResult, when: &str, old: &str) -> String {
    let mut text = String::new();
    let mut line = |what: &str, model: &str, real: &str| {
        let [what, model, real] = [what, model, real].map(|cell| cell.replace('|', "\\|"));
        let known = format!("| `{name}` | {what} |");
        let why = old
            .lines()
            .find_map(|line| line.strip_prefix(&known)?.rsplit(" | ").next());
        let why = why.map_or("", |why| why.trim_end_matches('|').trim());
        let _ = writeln!(text, "{known} {model} | {real} | {why} |");
    };
    let runs = played.runs.len();
    if let Some(why) = &played.failure {
        line("not played", "", &format!("{why} ({when})"));
    }
    let Some(first) = played.runs.first() else {
        return text;
    };
    let differs = differences(&played.runs);
    let all = first.len().max(differs.len());
    let agree = all - differs.len();
    line(
        &format!("{agree} of {all} agree"),
        "",
        &format!("{runs} runs, {when}"),
    );
    if has_untimed(first) {
        line(UNTIMED, "", "*not compared*");
    }
    for (what, model, real) in differs {
        line(&what, &model, &real);
    }
    text
}

/// The differences that every run had: the subject, the model, the servers.
fn differences(runs: &[Vec<ComparisonRow>]) -> Vec<(String, String, String)> {
    let mut found: Vec<(String, String, String)> = Vec::new();
    for row in runs.iter().flatten().filter(|row| !row.verdict.agrees()) {
        if found.iter().any(|(what, ..)| *what == row.what) {
            continue;
        }
        let same = runs.iter().flatten().filter(|other| other.what == row.what);
        let real = summary(same.clone());
        let lucky = runs.len() - same.filter(|row| !row.verdict.agrees()).count();
        let luck = if lucky > 0 {
            format!(" (luck: {lucky} of {} runs agree)", runs.len())
        } else {
            String::new()
        };
        found.push((row.what.clone(), row.model.clone(), real + &luck));
    }
    found
}

/// The servers' results in the rows of several runs. Of many different times only the range.
fn summary<'a>(mut rows: impl Iterator<Item = &'a ComparisonRow> + Clone) -> String {
    let mut results: Vec<&str> = rows.clone().map(|row| &*row.real).collect();
    results.dedup();
    if results.len() <= MAX_LISTED {
        return results.join(", ");
    }
    // A longer text has a longer time.
    results.sort_by_key(|text| (text.len(), *text));
    results.dedup();
    let differs_in_time_only = rows.all(|row| row.verdict != ComparisonResult::Different);
    match results[..] {
        [least, _, .., most] if differs_in_time_only => format!("{least} to {most}"),
        _ => results.join(", "),
    }
}
