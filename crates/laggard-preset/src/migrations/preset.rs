//! Rewrites the old spellings of a preset. A saved run, a link and a journal each contain one.

use laggard_sim::scenario::SavedStamp;
use serde_yaml::Value;

use super::StoredVersion;
use crate::{
    document::{DocumentPath, DocumentTree},
    file::Preset,
    problem::{DocumentError, DocumentErrors},
};

/// Gives `document` the spellings of this version. Its text and its positions stay as they are.
///
/// A preset that a person has written names no version, so each migration recognises its spelling.
pub(crate) fn upgrade_preset(document: &mut DocumentTree) -> Result<(), DocumentErrors> {
    refuse_newer_version(document)?;
    split_strict_mode(document);
    Ok(())
}

/// Returns the stamp of a saved run, or `None` for any other preset. A saved run of 0.1.0 has no
/// stamp, and is recognised by its last step.
pub(crate) fn stamp_of(preset: &Preset) -> Option<SavedStamp> {
    if preset.saved.is_some() {
        return preset.saved.clone();
    }
    let last = preset.script.last()?;
    let is_saved =
        last.step.is_some() && last.note.as_deref() == Some("the session was saved here");
    is_saved.then(|| SavedStamp {
        version: "0.1.0".into(),
        at_end: None,
        at_last_step: None,
    })
}

/// This comes before all other checks, because they would complain about each newer setting.
fn refuse_newer_version(document: &DocumentTree) -> Result<(), DocumentErrors> {
    let path = DocumentPath::root().key("saved").key("version");
    let Some(Err(newer)) = document
        .scalar_text(&path)
        .map(|version| StoredVersion::parse(&version))
    else {
        return Ok(());
    };
    let range = document.value_range(&path);
    let error = DocumentError {
        help: Some("install a newer version of laggard".into()),
        ..DocumentError::new(path, format!("this run cannot be opened: {newer}")).at(range)
    };
    Err(DocumentErrors::one(document.source().clone(), error))
}

/// Patroni's `synchronous_mode: strict` of 0.1.0 has become two settings, as in Patroni itself.
fn split_strict_mode(document: &mut DocumentTree) {
    let patroni = ["cluster", "replication", "postgres", "patroni"]
        .into_iter()
        .fold(DocumentPath::root(), |path, key| path.key(key));
    let value_of = |key| document.scalar_text(&patroni.key(key));
    let is_strict = value_of("synchronous_mode").is_some_and(|mode| mode == "strict");
    let is_contradicted = value_of("synchronous_mode_strict").is_some_and(|flag| flag != "true");
    if is_strict && !is_contradicted {
        let entries = [
            ("synchronous_mode", Value::from("on")),
            ("synchronous_mode_strict", Value::from(true)),
        ];
        document.replace_scalar(&patroni, "synchronous_mode", entries);
    }
}

#[cfg(test)]
mod tests {
    use crate::{WithChanges as _, parse};

    fn patroni(settings: &str) -> String {
        format!(
            "system: postgres\n\
             cluster: {{replication: {{postgres: {{failover: patroni, patroni: {{{settings}}}}}}}}}"
        )
    }

    #[test]
    fn the_strict_mode_is_two_settings_also_after_a_change() {
        let read = |settings| parse("", patroni(settings).as_bytes()).expect("a valid preset");
        let changed = |settings, change: &str| {
            let change = format!("cluster.replication.postgres.patroni.{change}");
            let scenario = read(settings).with_changes(&[change]);
            scenario.expect("a valid change").settings
        };
        let both = read("synchronous_mode: on, synchronous_mode_strict: true").settings;
        let on = read("synchronous_mode: on").settings;
        assert_ne!(both, on);
        assert_eq!(read("synchronous_mode: strict").settings, both);
        assert_eq!(changed("", "synchronous_mode=strict"), both);
        assert_eq!(
            changed("synchronous_mode: strict", "synchronous_mode_strict=false"),
            on
        );

        let contradiction = patroni("synchronous_mode: strict, synchronous_mode_strict: false");
        assert!(parse("", contradiction.as_bytes()).is_err());
    }

    #[test]
    fn a_newer_run_is_refused_for_its_version_and_not_for_its_settings() {
        let errors = parse("", b"saved: {version: 99.0.0}\nwarp: 9").expect_err("a newer run");
        let [error] = errors.list() else {
            panic!("{errors}");
        };
        assert!(error.message.contains("99.0.0 wrote it, which is newer"));
    }
}
