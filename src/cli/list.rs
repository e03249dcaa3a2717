//! `laggard list [WORDS]`: lists the built-in presets that match all of the words.

use laggard_preset::problem::{nearest, quoted};

use super::{error::CliResult, output::print};
use crate::tui::find::{PRESETS, SearchablePreset, ranked_matches};

const LIST_ALL: &str = "`laggard list` shows every preset";

/// The reason why no preset matches.
#[derive(Debug, thiserror::Error)]
enum NoMatch {
    #[error("no preset matches {}\n{}{LIST_ALL}", quoted(.0), suggestion(.0))]
    UnknownWord(String),
    /// Each word matches some preset, but no preset matches all of them. The words are already
    /// quoted.
    #[error("no preset has all of {}\ntry fewer words; {LIST_ALL}", .0.join(", "))]
    NeverTogether(Vec<String>),
}

pub(super) fn list(words: &[String]) -> CliResult {
    let query = words.join(" ");
    let found = ranked_matches(PRESETS.iter(), |preset| preset.match_rank(&query));
    let Some(width) = found.iter().map(|preset| preset.name.len()).max() else {
        return Err(explain_no_match(&query).into());
    };
    for SearchablePreset { name, title, .. } in found {
        print(&format!("{name:<width$}  {title}\n"));
    }
    Ok(0)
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
        .flat_map(|preset| preset.search_text.lines())
        .filter(|word| word.len() > 4);
    match nearest(unknown, known) {
        Some(near) => format!("did you mean {}? ", quoted(near)),
        None => String::new(),
    }
}
