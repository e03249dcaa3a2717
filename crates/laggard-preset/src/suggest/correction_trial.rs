//! Tries each correction on a copy of the file, so that following a help text causes no new error.
//!
//! A wrong name or shape hides the errors behind it. So the copy then gets all corrections, and the
//! errors that remain are reported together with the first ones.

use serde_yaml::Value;

use crate::{
    document::{DocumentPath, DocumentTree, PathSegment},
    problem::{CorrectedValue, Correction, DocumentError, DocumentErrors, MAX_SHOWN, TrialOutcome},
    read::{read_document, read_text},
    suggest::draft::Draft,
};

/// The limit on the total size of all copies that are parsed. Once it is reached, further
/// corrections pass without a trial.
const MAX_TRIED_BYTES: usize = 1 << 20;
/// The least number of bytes that one trial counts towards `MAX_TRIED_BYTES`, even if the file is
/// smaller.
const MIN_TRIAL_BYTES: usize = 1 << 11;
/// How often the copy is corrected and checked again.
const MAX_ROUNDS: usize = 4;

/// Returns the errors of a preset's text.
type Check = fn(&[u8]) -> Option<DocumentErrors>;

/// Rewrites the help of each error so that it offers only corrections that pass a trial, and adds
/// the errors that the file would still have after them.
pub(crate) fn try_corrections(errors: DocumentErrors, check: Check) -> DocumentErrors {
    let source = errors.source();
    let mut trials = Trials {
        left: MAX_TRIED_BYTES / source.text.len().max(MIN_TRIAL_BYTES),
        check,
    };
    if trials.left <= MAX_ROUNDS || errors.list().iter().all(|it| it.corrections.is_none()) {
        return errors;
    }
    let (Ok(value), Ok(original)) = (
        serde_yaml::from_str::<Value>(&source.text),
        read_document(&source.name, source.text.as_bytes()),
    ) else {
        return errors;
    };

    let mut draft = Draft::new(value);
    let mut found = errors.list().to_vec();
    let mut reported: Vec<DocumentError> = Vec::new();
    for round in 0..MAX_ROUNDS {
        let chosen = trials.choose(&draft, &mut found);
        if round == 0 {
            reported.clone_from(&found);
        } else {
            let is_new = |new: &DocumentError| {
                let is_same =
                    |old: &DocumentError| old.path == new.path && old.message == new.message;
                !reported.iter().any(is_same)
            };
            let is_about_shape = read_text("", draft.text().as_bytes()).is_err();
            let located = found
                .iter()
                .filter_map(|it| relocated(it, &draft, &original, is_about_shape));
            let further: Vec<_> = located.filter(is_new).collect();
            reported.extend(further);
        }
        if chosen.is_empty() || reported.len() >= MAX_SHOWN {
            break;
        }
        for (problem, correction) in found.iter().zip(&chosen) {
            draft.mend(problem, correction.as_ref());
        }
        found = check(draft.text().as_bytes()).map_or_else(Vec::new, |errors| errors.list);
    }
    DocumentErrors::new(source.clone(), reported).unwrap_or(errors)
}

/// Returns an error of the draft as an error of the `original`, unless the draft may have caused it.
fn relocated(
    problem: &DocumentError,
    draft: &Draft,
    original: &DocumentTree,
    is_about_shape: bool,
) -> Option<DocumentError> {
    let path = draft.original_path(&problem.path)?;
    original.source_text(&path)?;
    let value = original.scalar_text(&path);
    let map = match problem.path.last() {
        Some(PathSegment::Key(_)) => problem.path.parent()?,
        Some(PathSegment::Index(_)) | None => problem.path.clone(),
    };
    // A setting that was left out may have given the file the feature that it now lacks.
    let is_certain = draft.is_whole()
        || problem.corrections.is_some()
        || (is_about_shape && !draft.has_lost_within(&map))
        || (problem.is_unknown_name && value.as_ref().is_some_and(|name| !draft.has_lost(name)));
    let is_at_value = value.is_some() && !problem.is_at_key;
    is_certain.then(|| DocumentError {
        range: Some(if is_at_value {
            original.value_range(&path)
        } else {
            original.key_range(&path)
        }),
        related: None,
        repeats: problem.repeats.clone().and_then(|mut repeats| {
            repeats.next_line = original.line(&draft.original_path(repeats.paths.first()?)?);
            Some(repeats)
        }),
        path,
        ..problem.clone()
    })
}

struct Trials {
    left: usize,
    check: Check,
}

impl Trials {
    /// Gives each of the `errors` of `draft` its help, and returns the correction that each help
    /// offers. Returns nothing if no error has corrections to try.
    fn choose(&mut self, draft: &Draft, errors: &mut [DocumentError]) -> Vec<Option<Correction>> {
        if errors.iter().all(|error| error.corrections.is_none()) {
            return Vec::new();
        }
        let before = with_repetitions(errors);
        let choose = |problem: &mut DocumentError| {
            let corrections = problem.corrections.as_ref()?;
            let mut known = before.clone();
            // An unknown setting hides the other errors of its map, so these do not count as new.
            if problem.is_at_key {
                let mut without = draft.clone();
                without.remove(&problem.path);
                if let Err(hidden) = read_text("", without.text().as_bytes()) {
                    known.extend(with_repetitions(&hidden.list));
                }
            }
            let (help, chosen) =
                corrections.choose(|correction| self.run(draft, problem, correction, &known));
            let chosen = chosen.cloned();
            problem.help = help;
            chosen
        };
        errors.iter_mut().take(MAX_SHOWN).map(choose).collect()
    }

    /// Applies `correction` for `problem`. Errors that are `known` do not count.
    fn run(
        &mut self,
        draft: &Draft,
        problem: &DocumentError,
        correction: &Correction,
        known: &[DocumentError],
    ) -> TrialOutcome {
        if self.left == 0 {
            return TrialOutcome::Passes;
        }
        self.left -= 1;
        let mut draft = draft.clone();
        let Some(target) = draft.apply(&problem.path, problem.is_at_key, correction) else {
            return TrialOutcome::Fails("the preset already sets it".to_owned());
        };

        let text = draft.text();
        // An example of a request or a condition may name a key that the file lacks.
        let shows_only_shape = !problem.is_at_key
            && matches!(&correction.value, CorrectedValue::Example(yaml) if yaml.contains("key: "));
        // A rule between two settings may report its error at the other setting, so schema errors
        // count anywhere in the map.
        let (after, area) = match read_text("", text.as_bytes()).err() {
            Some(after) => (Some(after), target.parent().unwrap_or_default()),
            None if shows_only_shape => (None, target.clone()),
            None => ((self.check)(text.as_bytes()), target.clone()),
        };
        let is_caused = |new: &&DocumentError| {
            let is_known = |old: &DocumentError| old.path == new.path && old.message == new.message;
            is_near(&new.path, &area, &target)
                && (new.path == target || !known.iter().any(is_known))
        };
        let after = with_repetitions(after.as_ref().map_or(&[], DocumentErrors::list));
        let caused: Vec<&DocumentError> = after.iter().filter(is_caused).collect();
        let is_inside = |new: &&DocumentError| new.path != target && new.path.starts_with(&target);
        match caused.first() {
            None => TrialOutcome::Passes,
            Some(_)
                if correction.value == CorrectedValue::Moved && caused.iter().all(is_inside) =>
            {
                TrialOutcome::FailsInside
            }
            Some(first) => TrialOutcome::Fails(first.message.clone()),
        }
    }
}

/// Returns the path and the message of each error, and of each of its repetitions.
fn with_repetitions(errors: &[DocumentError]) -> Vec<DocumentError> {
    let mut all = Vec::new();
    for error in errors {
        let repeats = error.repeats.iter().flat_map(|repeats| &repeats.paths);
        let paths = [&error.path].into_iter().chain(repeats);
        all.extend(paths.map(|path| DocumentError::new(path.clone(), &error.message)));
    }
    all
}

/// Returns true if `path` lies above or below `target`. If `area` differs from `target`, the
/// settings of `area` and of the maps above it count too.
fn is_near(path: &DocumentPath, area: &DocumentPath, target: &DocumentPath) -> bool {
    let is_beside = area != target && path.parent().is_some_and(|map| area.starts_with(&map));
    path.starts_with(target) || target.starts_with(path) || is_beside
}
