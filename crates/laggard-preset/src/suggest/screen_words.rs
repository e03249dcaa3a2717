//! Finds what a file has in place of a word of the screen's table or a short form of `--set`.

use crate::{
    document::{DocumentPath, DocumentTree},
    problem::normalized,
    protocol::{PROTOCOL_PREFIX, PROTOCOLS},
    settings::{Section, Setting, ShortForm, TABLE, cache, cluster, network, requests},
    suggest::foreign_names::ForeignName,
    systems::find_profile,
    validate::alternative::alternatives_at,
};

const ZONES_EXAMPLE: &str = "[{name: a, zone: eu}, {name: b, zone: eu}, {name: c, zone: us}]";

/// The place that a file has for a setting of the screen.
pub(crate) struct SettingHome {
    pub(crate) path: DocumentPath,
    /// The value to show, if the setting is only a part of the value at `path`.
    pub(crate) example: Option<String>,
}

/// Returns the rows that `written` names. A label or a symbol excludes all other rows. Otherwise
/// each of its words must be in the label or among the synonyms, as for `write_quorum`.
fn rows_named(written: &str) -> Vec<&'static Setting> {
    let written = normalized(written);
    let is_whole_name = |row: &&Setting| {
        let symbol = row.symbol.map(|symbol| normalized(&symbol.to_string()));
        normalized(row.label) == written || symbol.as_ref() == Some(&written)
    };
    let has_all_words = |row: &&Setting| {
        let known = normalized(&format!("{} {}", row.label, row.synonyms));
        let singular = |word: &str| word.strip_suffix('s').unwrap_or(word).to_owned();
        let known: Vec<String> = known.split('_').map(singular).collect();
        let mut words = written.split('_');
        words.all(|word| known.contains(&singular(word)))
    };
    let whole: Vec<_> = TABLE.iter().copied().filter(is_whole_name).collect();
    if whole.is_empty() {
        TABLE.iter().copied().filter(has_all_words).collect()
    } else {
        whole
    }
}

/// Returns the path at which a user writes the row's setting, within its section.
fn written_key(row: &Setting) -> &'static str {
    match row {
        row if *row == network::LATENCY => "network.latency",
        row if *row == cluster::FAILOVER => "election",
        row if *row == requests::TRAFFIC => "workload",
        row => row.key,
    }
}

/// Returns the help for a row whose setting needs others beside it, if `written` names such a row.
pub(crate) fn foreign_name_of(written: &str) -> Option<&'static ForeignName> {
    match *rows_named(written).first()? {
        row if *row == cluster::INDEX => ForeignName::named("gsi"),
        row if *row == cache::BROADCAST => ForeignName::named("backplane"),
        _ => None,
    }
}

/// Returns the names that the settings which `written` names have in their own maps.
pub(crate) fn key_names(written: &str) -> impl Iterator<Item = &'static str> + use<> {
    let rows = rows_named(written).into_iter();
    rows.filter(|row| **row != cluster::ZONES)
        .filter_map(|row| written_key(row).rsplit('.').next())
}

/// Returns the places of the settings that `written` names. Those of other protocols count only if
/// the document has no such place.
pub(crate) fn homes(written: &str, document: &DocumentTree) -> Vec<SettingHome> {
    let own_protocol = protocol_of(document);
    let (mut homes, mut of_other_protocols) = (Vec::new(), Vec::new());
    for row in rows_named(written) {
        let key = written_key(row);
        let home = |path, example| SettingHome { path, example };
        match row.section {
            Section::Root => {
                let example = (*row == cluster::ZONES).then(|| ZONES_EXAMPLE.to_owned());
                homes.push(home(dotted_path(key), example));
            }
            Section::Client => {
                let example = (key == "guarantees").then(|| format!("[{}]", normalized(row.label)));
                homes.push(home(dotted_path("clients").index(0).key(key), example));
            }
            Section::Protocol => {
                let path = |protocol| dotted_path(&format!("{PROTOCOL_PREFIX}{protocol}.{key}"));
                let exists = |path: &DocumentPath| !alternatives_at(path).is_empty();
                if let Some(path) = Some(path(own_protocol)).filter(exists) {
                    homes.push(home(path, None));
                } else if let Some(path) = PROTOCOLS.iter().copied().map(path).find(exists) {
                    of_other_protocols.push(home(path, None));
                }
            }
        }
    }
    if homes.is_empty() {
        of_other_protocols
    } else {
        homes
    }
}

/// Returns the section under `cluster.replication` that the document or its system has.
fn protocol_of(document: &DocumentTree) -> &'static str {
    let section_in = |document: &DocumentTree| {
        let keys = document.keys_in_order(&dotted_path("cluster.replication"));
        PROTOCOLS.iter().copied().find(|name| keys.contains(name))
    };
    let system = document.scalar_text(&dotted_path("system"));
    section_in(document)
        .or_else(|| section_in(find_profile(&system?)?.document()))
        .unwrap_or("leaderless")
}

pub(crate) fn dotted_path(keys: &str) -> DocumentPath {
    keys.split('.')
        .fold(DocumentPath::root(), |path, key| path.key(key))
}

/// Returns the help for a short form of `--set` that is written as a setting, unless the table or
/// a synonym leads to its long form.
pub(crate) fn short_form_help(written: &str) -> Option<String> {
    let form = ShortForm::parse(written.split('.').next()?)?;
    let steps = match form {
        ShortForm::Levels
        | ShortForm::Clocks
        | ShortForm::ReadsAt
        | ShortForm::WritesAt
        | ShortForm::Retries => return None,
        ShortForm::Reads => {
            return Some("in a file, `reads=routed` is `cluster: {routed_reads: true}`".to_owned());
        }
        ShortForm::Stamps => "{write: {key: x, value: 1, stamp: 5s}}",
        ShortForm::Bootstrap => "{add_replica: {name: d, bootstrap: true}}",
        ShortForm::IfVersion => "{write: {key: x, value: 1, if_version: last}}",
        ShortForm::PromoteBy => "{promote: {replica: $other, by: failover}}",
        ShortForm::PromoteInsteadOf => "{promote: $other}",
        ShortForm::ReplaceInsteadOfRestart => "{crash: $other}, {replace_replica: $other}",
        ShortForm::Before | ShortForm::After => "{pause: 2s}, {repair: all}",
        ShortForm::Set => "{set: {loss: 10%}}",
    };
    Some(format!(
        "this option of `--set` rewrites steps, so write the steps themselves\n\
         for example, `script: [{steps}]`"
    ))
}
