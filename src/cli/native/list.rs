//! `laggard list [WORDS]`: lists the built-in presets that match all of the words. Without words,
//! it lists all presets in groups.

use laggard_export::json_document;
use laggard_preset::problem::{nearest, quoted};
use serde_json::json;

use crate::{
    cli::{args::ReportFormat, error::CliResult, output::print},
    course::parts::Part,
    tui::word_search::{PRESETS, SearchablePreset, ranked_matches},
};

const LIST_ALL: &str = "`laggard list` shows every preset";

/// The first preset and the heading of each group, apart from the parts of the course.
const GROUPS: [(&str, &str); 9] = [
    ("favorite-color", "A first example"),
    ("lab-1", "The lab: write a replica (--program)"),
    ("cart", "Partitions, quorums and conflicts"),
    (
        "riak-siblings",
        "Riak, CouchDB, Dynamo, Cassandra and DynamoDB",
    ),
    ("clock-skew", "Clocks, sessions and lost messages"),
    ("postgres-saved-profile", "SQL replicas and caches"),
    ("redis-wait", "Redis, MongoDB and chain replication"),
    ("dynamodb-global", "Stores in several regions"),
    ("sixty-four", "Large clusters"),
];

/// The reason why no preset matches.
#[derive(Debug, thiserror::Error)]
enum NoMatch {
    #[error("no preset matches {}\n{}{LIST_ALL}", quoted(.0), suggestion(.0))]
    UnknownWord(String),
    /// Each word matches some preset, but no preset matches all of them. The words are already
    /// quoted.
    #[error("no preset matches all of {}\ntry fewer words; {LIST_ALL}", .0.join(", "))]
    NeverTogether(Vec<String>),
}

pub(super) fn list(words: &[String], format: ReportFormat) -> CliResult {
    let found = search(&words.join(" "))?;
    if format == ReportFormat::Json {
        let presets = found
            .iter()
            .map(|preset| json!({"name": preset.name, "title": preset.title}));
        print(&json_document(&presets.collect::<Vec<_>>()));
        return Ok(0);
    }
    let widths = found.iter().map(|preset| preset.name.len());
    let width = widths.max().unwrap_or_default();
    let indent = if words.is_empty() { "  " } else { "" };
    let mut gap = "";
    for SearchablePreset { name, title, .. } in found {
        if words.is_empty()
            && let Some(heading) = heading_before(name)
        {
            print(&format!("{gap}{heading}\n"));
            gap = "\n";
        }
        print(&format!("{indent}{name:<width$}  {title}\n"));
    }
    Ok(0)
}

/// Returns the heading of the group that begins with this preset, if one does.
fn heading_before(preset: &str) -> Option<String> {
    if let Some((_, heading)) = GROUPS.iter().find(|(first, _)| *first == preset) {
        return Some((*heading).to_owned());
    }
    let part = Part::all()
        .into_iter()
        .find(|part| part.lessons[0] == preset)?;
    Some(format!("The course, part {}: {}", part.number, part.title))
}

/// Returns the presets that match `query`, the best first.
fn search(query: &str) -> Result<Vec<&'static SearchablePreset>, NoMatch> {
    let found = ranked_matches(PRESETS.iter(), |preset| preset.match_rank(query));
    if found.is_empty() {
        return Err(explain_no_match(query));
    }
    Ok(found)
}

fn explain_no_match(query: &str) -> NoMatch {
    for word in query.split_whitespace() {
        if PRESETS
            .iter()
            .all(|preset| preset.match_rank(word).is_none())
        {
            return NoMatch::UnknownWord(word.to_owned());
        }
    }
    NoMatch::NeverTogether(query.split_whitespace().map(quoted).collect())
}

/// Suggests a similar word that some preset has. Returns an empty string if there is none.
fn suggestion(unknown: &str) -> String {
    let known = PRESETS
        .iter()
        .flat_map(SearchablePreset::keywords)
        .filter(|word| word.len() > 4);
    match nearest(unknown, known) {
        Some(near) => format!("did you mean {}? ", quoted(near)),
        None => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use laggard_sim::{action::Command, scenario::StepAction};

    use super::*;

    fn names(query: &str) -> Vec<&'static str> {
        let found = search(query).expect("a match");
        found.iter().map(|preset| preset.name).collect()
    }

    #[test]
    fn every_group_is_listed_and_those_of_the_course_have_only_lessons() {
        let mut headings = Vec::new();
        for name in names("") {
            headings.extend(heading_before(name));
            let heading = headings.last().expect("a group");
            assert_eq!(
                heading.starts_with("The course"),
                name.starts_with("lesson-"),
                "{name}"
            );
        }
        assert_eq!(headings.len(), GROUPS.len() + Part::all().len());
    }

    #[test]
    fn a_fault_finds_exactly_the_presets_whose_script_has_it() {
        let found = names("partition");
        for SearchablePreset { name, .. } in PRESETS.iter() {
            let script = crate::presets::find(name).expect("a preset").script;
            let has_partition = script
                .iter()
                .any(|step| matches!(step.action, StepAction::Do(Command::Partition { .. })));
            assert_eq!(found.contains(name), has_partition, "{name}");
        }
    }

    #[test]
    fn presets_are_found_by_every_word_with_names_first_and_sentences_last() {
        assert_eq!(names("siblings")[0], "siblings");
        assert_eq!(
            names("one Far"),
            [
                "cosmos-levels",
                "lesson-lag",
                "lesson-read-replicas",
                "sibling-explosion"
            ]
        );
        for (word, preset) in [
            ("save", "sessions"),
            ("stale", "favorite-color"),
            ("seat", "split-brain"),
        ] {
            assert!(names(word).contains(&preset), "{word}");
        }
    }

    #[test]
    fn a_search_without_a_match_says_what_to_try() {
        for (query, advice) in [
            (
                "partiton",
                "did you mean `partition`? `laggard list` shows every preset",
            ),
            ("xyzzy cart", "no preset matches `xyzzy`"),
            (
                "cassandra redis",
                "no preset matches all of `cassandra`, `redis`\ntry fewer words",
            ),
        ] {
            let message = search(query).expect_err("no match").to_string();
            assert!(message.contains(advice), "{message}");
        }
    }
}
