//! Loads `phrases.yaml`, which has every word that a typed line or a search knows apart from the
//! tables of settings and keys. Words are compared by their stems.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use serde::Deserialize;
use serde_yaml::Mapping;

/// An ending stays if fewer letters would remain, so that "ring" does not become "r".
const MIN_STEM_LENGTH: usize = 3;

pub(crate) static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| {
    serde_yaml::from_str(include_str!("phrases.yaml")).expect("the embedded phrases are valid")
});

static GROUPS: LazyLock<BTreeMap<&str, Stems>> = LazyLock::new(|| {
    let groups = VOCABULARY.groups.iter();
    groups.map(|(name, text)| (&**name, stems(text))).collect()
});

pub(crate) type Stems = BTreeSet<String>;

/// The sections of the file, whose comments explain them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Vocabulary {
    spellings: Vec<(String, String)>,
    endings: Vec<(String, String)>,
    groups: BTreeMap<String, String>,
    pub(crate) numbers: Vec<String>,
    pub(crate) ordinals: Vec<String>,
    pub(crate) rewrites: BTreeMap<String, String>,
    pub(crate) units: BTreeMap<String, Vec<String>>,
    pub(crate) commands: String,
    pub(crate) values: BTreeMap<String, Vec<String>>,
    pub(crate) settings: Mapping,
    pub(crate) wishes: Mapping,
}

/// Returns the stems of a group of the file.
pub(crate) fn group(name: &str) -> &'static Stems {
    &GROUPS[name]
}

/// Returns the stems of words and groups, which stand between blanks or bars.
pub(crate) fn stems(text: &str) -> Stems {
    let mut found = Stems::new();
    for word in text.split([' ', '\n', '|']).filter(|word| !word.is_empty()) {
        match word.strip_circumfix('<', '>') {
            Some(group) => found.extend(stems(&VOCABULARY.groups[group])),
            None => found.extend([stem(word)]),
        }
    }
    found
}

/// Returns a lower-case word without its ending, in American spelling.
pub(crate) fn stem(word: &str) -> String {
    let mut word = word.to_owned();
    // In a short word such as "four", these letters are no British spelling.
    if word.len() > 5 {
        for (british, american) in &VOCABULARY.spellings {
            if word.contains(british) {
                word = word.replace(british, american);
            }
        }
    }
    let shortened = VOCABULARY.endings.iter().find_map(|(ending, replacement)| {
        let rest = word.strip_suffix(ending)?;
        (rest.len() >= MIN_STEM_LENGTH).then(|| [rest, replacement].concat())
    });
    shortened.unwrap_or(word)
}
