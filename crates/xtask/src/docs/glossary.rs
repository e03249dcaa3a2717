//! The table of terms in `docs/glossary.md`.

use laggard_preset::terms::TERMS;

use super::markdown::{Part, Table, code};

pub(super) fn part() -> Part {
    let mut terms: Vec<_> = TERMS.iter().collect();
    terms.sort_by_key(|term| term.name.to_lowercase());

    let mut table = Table::new(&["term", "meaning", "see it with"]);
    for term in terms {
        let preset = term.preset.map(|name| format!("laggard {name}"));
        let action = term.action.map(|name| format!(":{name}"));
        let place = preset.or(action).map_or_default(|it| code(&it));
        table.add_row(&[&format!("**{}**", term.name), term.meaning, &place]);
    }
    Part::new("docs/glossary.md", "terms", table.finish())
}
