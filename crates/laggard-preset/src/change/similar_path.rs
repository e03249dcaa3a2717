//! Finds the path that the user probably meant in a `PATH=VALUE` that names no setting.

use laggard_sim::{
    SharedSort as _,
    scenario::{DatabaseSystem, Scenario},
};

use super::WithChanges as _;
use crate::{
    problem::nearest,
    protocol::{PROTOCOL_PREFIX, PROTOCOLS, protocol_section},
    settings::ShortForm,
    suggest::{
        foreign_names::ForeignName,
        known_paths::{all_paths, paths_of_label},
        lightweight_transactions,
        misplaced_settings::{all_synonyms, synonyms},
    },
};

/// Each trial parses the whole preset.
const MAX_TRIALS: usize = 16;

/// Returns the setting or short form that is most like the path of `change`. It prefers one that
/// accepts the value in `preset`. Returns `None` if the path exists, leads into a list, is like
/// no other, names something that is not modelled, or is the label of a setting that only
/// another protocol has.
pub fn similar_path(preset: &Scenario, change: &str) -> Option<String> {
    let (written, value) = change.split_once('=')?;
    let written = written.strip_prefix(PROTOCOL_PREFIX).unwrap_or(written);
    let paths = all_paths();
    let is_leaf = |path: &str| !paths.iter().any(|other| is_below(other, path));
    let takes_name = |path: &str| ShortForm::parse(path).is_none_or(ShortForm::takes_subject);
    if paths.iter().any(|path| {
        path == written || (is_below(written, path) && is_leaf(path) && takes_name(path))
    }) {
        return None;
    }

    let name = written.rsplit('.').next()?;
    let is_cassandra = preset.system == Some(DatabaseSystem::Cassandra);
    let is_unmodelled = ForeignName::named(name).is_some_and(|foreign| !foreign.is_modelled());
    if is_unmodelled || lightweight_transactions::is_setting(name, is_cassandra) {
        return None;
    }

    let labelled = paths_of_label(name);
    if !labelled.is_empty() {
        return labelled
            .iter()
            .map(|path| path.strip_prefix(PROTOCOL_PREFIX).unwrap_or(path))
            .find(|path| !is_of_other_protocol(path, preset))
            .map(str::to_owned);
    }

    let mut similar: Vec<(Likeness, &String)> = paths
        .iter()
        .filter_map(|path| Some((Likeness::of(written, path)?, path)))
        .collect();
    if !is_of_other_protocol(written, preset) {
        similar.retain(|(likeness, path)| {
            *likeness == Likeness::SameName || !is_of_other_protocol(path, preset)
        });
    }
    let section = written.split_once('.').map(|(section, _)| section);
    similar.shared_sort_by_key(|(likeness, path)| {
        let is_elsewhere = !section.is_some_and(|section| is_below(path, section));
        (
            is_elsewhere,
            *likeness,
            // The value may be the name of the setting, as in `quorums=sloppy`.
            path.rsplit('.').next() != Some(value),
            path.matches('.').count(),
            !path.starts_with("network."),
        )
    });
    similar.truncate(MAX_TRIALS);
    let accepted = similar
        .iter()
        .find(|(_, path)| preset.with_changes(&[format!("{path}={value}")]).is_ok());
    let closest = similar
        .iter()
        .find(|(likeness, _)| *likeness < Likeness::SameStem);
    accepted.or(closest).map(|(_, path)| (*path).clone())
}

fn is_of_other_protocol(path: &str, preset: &Scenario) -> bool {
    !is_below(path, protocol_section(&preset.settings.protocol))
        && PROTOCOLS.iter().any(|protocol| is_below(path, protocol))
}

/// How a path resembles the one that was written. The better match is the smaller one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    MisspeltShortForm,
    SameName,
    Synonym,
    MisspeltName,
    /// The names begin alike, as `retry` and `retries` do.
    SameStem,
}

impl Likeness {
    fn of(written: &str, path: &str) -> Option<Self> {
        let written_name = written.rsplit('.').next()?;
        let name = path.rsplit('.').next()?;
        if ShortForm::parse(path).is_some()
            && !is_below(written, path)
            && nearest(written, [path]).is_some()
        {
            Some(Self::MisspeltShortForm)
        } else if name == written_name {
            Some(Self::SameName)
        } else if is_synonym(written_name, path) {
            Some(Self::Synonym)
        } else if nearest(written_name, [name]).is_some() {
            Some(Self::MisspeltName)
        } else {
            name.starts_with(written_name.get(..4)?)
                .then_some(Self::SameStem)
        }
    }
}

/// A word of the screen means a setting of a section, and not a namesake deep in a level or a step.
fn is_synonym(written: &str, path: &str) -> bool {
    let is_name = |synonym| path.rsplit('.').next() == Some(synonym);
    synonyms(written).any(is_name)
        || (path.matches('.').count() <= 1 && all_synonyms(written).any(is_name))
}

fn is_below(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent)
        .is_some_and(|rest| rest.starts_with('.'))
}
