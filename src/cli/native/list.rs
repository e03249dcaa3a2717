//! `laggard list [WORDS]`: lists the built-in presets that match all of the words. Without words,
//! it lists all presets in groups. If no preset matches, it lists the published examples that do.

use laggard_export::json_document;
use laggard_preset::problem::quoted;
use laggard_screen::{
    presets::{Coverage, OtherExample, other_examples},
    tui::{
        preset_index::{PRESETS, SearchablePreset, heading_before, is_cited},
        word_search::{Query, ranked_matches},
    },
};
use laggard_support::text_layout::{cells, wrap};
use serde_json::json;

use crate::cli::{args::ReportFormat, error::CliResult, output::print};

const HOW_TO_OPEN: &str =
    "`laggard NAME` opens a preset, and `laggard run NAME` prints its events.";
/// Citations are wrapped at this column.
const LINE_WIDTH: usize = 80;
const LIST_ALL: &str = "`laggard list` shows every preset";

/// The reason why no preset matches.
#[derive(Debug, thiserror::Error)]
enum NoMatch {
    #[error("no preset matches {}\n{LIST_ALL}", quoted(.0))]
    UnknownWord(String),
    /// Each word matches some preset, but no preset matches all of them. The words are already
    /// quoted.
    #[error("no preset matches all of {}\ntry fewer words; {LIST_ALL}", .0.join(", "))]
    NeverTogether(Vec<String>),
}

pub(super) fn list(words: &[String], format: ReportFormat) -> CliResult {
    let found = search(&words.join(" "));
    let query = Query::new(&words.join(" "));
    if format == ReportFormat::Json {
        let found = found?;
        let presets = found.iter().map(|preset| {
            let retells: Vec<String> = preset.citations().iter().map(ToString::to_string).collect();
            json!({"name": preset.name, "title": preset.title, "retells": retells})
        });
        print(&json_document(&presets.collect::<Vec<_>>()));
        return Ok(0);
    }
    let others = describe_other_examples(&query);
    if found.is_err() && !others.is_empty() {
        print(&others);
        return Ok(0);
    }
    let found = found?;
    let widths = found.iter().map(|preset| preset.name.len());
    let width = widths.max().unwrap_or_default();
    let indent = if words.is_empty() { "  " } else { "" };
    let mut gap = "";
    for preset @ SearchablePreset { name, title, .. } in found {
        if words.is_empty()
            && let Some(heading) = heading_before(name)
        {
            print(&format!("{gap}{heading}\n"));
            gap = "\n";
        }
        print(&format!("{indent}{name:<width$}  {title}\n"));
        for citation in preset.citations_matching(&query) {
            let differs = citation.differs.as_deref().unwrap_or_default();
            let room = LINE_WIDTH.saturating_sub(width + 4);
            for line in wrap(format!("{citation}. {differs}").trim_end(), cells(room)) {
                print(&format!("{:width$}    {line}\n", ""));
            }
        }
    }
    print(&format!("\n{HOW_TO_OPEN}\n"));
    Ok(0)
}

/// Returns the examples without a preset that match `query`, under a heading. The text is empty if
/// there are none.
fn describe_other_examples(query: &Query) -> String {
    let mut text = String::new();
    for OtherExample {
        citation,
        command,
        coverage,
    } in other_examples()
    {
        if !is_cited(&citation, query) {
            continue;
        }
        if text.is_empty() {
            text += "Published examples that have no preset\n";
        }
        let (about, lead) = match coverage {
            Coverage::Page(_) => (format!("{citation}."), "Try"),
            Coverage::Missing(what) => (
                format!("{citation}. What is missing: {what}"),
                "The nearest",
            ),
        };
        let lines = wrap(&about, cells(LINE_WIDTH)).join("\n");
        text.extend(["\n", &lines, "\n", lead, ": ", &command, "\n"]);
    }
    text
}

/// Returns the presets that match `query`, the best first.
fn search(query: &str) -> Result<Vec<&'static SearchablePreset>, NoMatch> {
    let found = ranked_matches(PRESETS.iter(), query, |preset, typed| {
        preset.match_rank(typed)
    });
    if found.is_empty() {
        return Err(explain_no_match(query));
    }
    Ok(found)
}

fn explain_no_match(query: &str) -> NoMatch {
    for word in query.split_whitespace() {
        let typed = Query::new(word);
        if PRESETS
            .iter()
            .all(|preset| preset.match_rank(&typed).is_none())
        {
            return NoMatch::UnknownWord(word.to_owned());
        }
    }
    NoMatch::NeverTogether(query.split_whitespace().map(quoted).collect())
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
    fn a_fault_finds_exactly_the_presets_whose_script_has_it() {
        let found = names("partition");
        for SearchablePreset { name, .. } in PRESETS.iter() {
            let script = laggard_screen::presets::find(name)
                .expect("a preset")
                .script;
            let has_partition = script
                .iter()
                .any(|step| matches!(step.action, StepAction::Do(Command::Partition { .. })));
            assert_eq!(found.contains(name), has_partition, "{name}");
        }
    }

    #[test]
    fn presets_are_found_by_every_word_with_names_first_and_sentences_last() {
        assert_eq!(names("siblings")[0], "siblings");
        assert_eq!(names("reader Far")[0], "cosmos-levels");
        assert_eq!(names("multi-master")[0], "dynamodb-global");
        for (word, preset) in [
            ("save", "sessions"),
            ("stale", "favorite-color"),
            ("seat", "split-brain"),
            ("partiton", "split-brain"),
        ] {
            assert!(names(word).contains(&preset), "{word}");
        }
    }

    #[test]
    fn a_cited_example_is_found_by_its_author_its_title_its_figure_and_its_name() {
        for preset in PRESETS.iter() {
            let text = laggard_screen::presets::builtin_text(preset.name).expect("a preset");
            let citations = preset.citations();
            assert_eq!(
                citations.len(),
                text.matches("- source:").count(),
                "{}",
                preset.name
            );
            for citation in citations {
                let (authors, title) = citation.source.split_once(", ").expect("two parts");
                let place = format!("{title} {}", citation.place.as_deref().unwrap_or_default());
                for query in [authors, title, &place, &citation.example] {
                    assert!(names(query).contains(&preset.name), "{query}");
                }
            }
        }
    }

    #[test]
    fn an_example_without_a_preset_is_found_by_its_source_its_number_and_its_name() {
        for OtherExample {
            citation, command, ..
        } in other_examples()
        {
            let place = format!("{} {}", citation.source, citation.place.unwrap_or_default());
            for query in [place, citation.example] {
                let text = describe_other_examples(&Query::new(&query));
                assert!(text.contains(&command), "{query}");
            }
        }
        assert_eq!(describe_other_examples(&Query::new("ddia 5-1")), "");
    }

    #[test]
    fn the_number_of_a_figure_matches_only_as_a_whole() {
        assert_eq!(names("ddia 5-4"), ["postgres-price"]);
        assert_eq!(names("DDIA, fig. 5.13"), ["five-writes"]);
        assert!(names("ddia chapter 5").contains(&"postgres-price"));
        assert!(!names("ddia chapter 5").contains(&"clock-skew"));
        assert!(search("ddia 5-1").is_err());
        assert!(search("ddia 4-5").is_err());
        assert_eq!(names("monotonic writes")[0], "photo-album");
    }

    #[test]
    fn a_search_without_a_match_says_what_to_try() {
        for (query, advice) in [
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
