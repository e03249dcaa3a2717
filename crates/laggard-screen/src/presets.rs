//! The built-in presets, and the search for the preset that an argument names.

mod levels;
#[cfg(feature = "native")]
mod measured;
mod other_examples;
mod problems;

use std::{
    path::{MAIN_SEPARATOR, Path as FilePath},
    sync::OnceLock,
};

use laggard_builtins::PRESETS;
use laggard_preset::problem::{DocumentError, DocumentErrors, quoted};
use laggard_sim::{protocol::program::NotForPrograms, scenario::Scenario};
use laggard_support::files::{YAML_EXTENSIONS, has_extension};
pub use levels::builtin_levels;
pub use levels::{builtin_level, builtin_level_names};
#[cfg(feature = "native")]
pub use measured::{find_preset, find_preset_with_notes};
pub use other_examples::{Coverage, OtherExample, other_examples};
pub use problems::{problems_in_version, problems_of};

#[cfg(not(feature = "native"))]
pub use self::find as find_preset;

/// A preset has something that does not apply to the user's program.
#[derive(Debug, thiserror::Error)]
#[error("this preset cannot run with --program: {0}")]
pub struct UnsuitablePreset(#[from] NotForPrograms);

/// The reason why a preset cannot take the place of the open one.
#[derive(Debug, thiserror::Error)]
pub(crate) enum OpenError {
    #[error("{0}")]
    Invalid(DocumentErrors),
    #[error(transparent)]
    Unsuitable(UnsuitablePreset),
}

/// Loads the preset that `argument` names. If the `open` preset has a program, it gets that too.
pub(crate) fn find_in_place_of(argument: &str, open: &Scenario) -> Result<Scenario, OpenError> {
    let scenario = find_preset(argument).map_err(OpenError::Invalid)?;
    scenario
        .with_program_of(open)
        .map_err(|reason| OpenError::Unsuitable(reason.into()))
}

/// Returns the name and the title of each built-in preset.
pub fn builtin_presets() -> impl Iterator<Item = (&'static str, String)> {
    PRESETS.iter().map(|(name, text)| (*name, title(text)))
}

/// The presets of the lab, in which students write a replica.
pub const LAB_STAGES: [&str; 9] = [
    "lab-1", "lab-2", "lab-3", "lab-4", "lab-5", "lab-6", "lab-7", "lab-8", "lab-9",
];

/// The name and the stages of each part of the lab. No program can pass both parts, because the
/// first demands availability during a partition, and the second demands consistency.
pub const LAB_PARTS: [(&str, &[&str]); 2] = {
    let (first, second) = LAB_STAGES.split_at(5);
    [("lab", first), ("lab-part2", second)]
};

/// The preset that opens if the command names none.
pub const DEFAULT_PRESET: &str = "favorite-color";

/// The preset of the lesson `quorum` is called `lesson-quorum`.
pub const LESSON_PREFIX: &str = "lesson-";

/// Returns the preset of each lesson of the course, in order.
pub fn lesson_names() -> impl Iterator<Item = String> {
    PRESETS
        .iter()
        .map(|(name, _)| (*name).to_owned())
        .filter(|name| name.starts_with(LESSON_PREFIX))
}

/// Returns the YAML text of a built-in preset.
pub fn builtin_text(name: &str) -> Option<&'static str> {
    PRESETS
        .iter()
        .find(|(known, _)| *known == name)
        .map(|(_, text)| *text)
}

/// Loads the scenario that an argument names: `-` for standard input, a path, or the name of a
/// built-in preset.
pub fn find(argument: &str) -> Result<Scenario, DocumentErrors> {
    find_with(argument, &laggard_preset::load)
}

/// Like [`find`], and reads a file with `load`.
fn find_with(
    argument: &str,
    load: &dyn Fn(&FilePath) -> Result<Scenario, DocumentErrors>,
) -> Result<Scenario, DocumentErrors> {
    let path = FilePath::new(argument);
    if argument == "-" || path.is_file() {
        return load(path);
    }
    if let Some(scenario) = builtin_scenario(builtin_name(argument).unwrap_or(argument)) {
        return Ok(scenario.clone());
    }

    // `.txt` counts too, because a missing list of lessons should be reported as a missing file.
    let is_file = has_extension(path, YAML_EXTENSIONS) || has_extension(path, &["txt"]);
    if is_file || argument.contains(['/', MAIN_SEPARATOR]) || path.exists() {
        return load(path);
    }

    let problem = DocumentError::general(format!("no preset is called {}", quoted(argument)));
    let names = PRESETS.iter().map(|(name, _)| *name);
    Err(DocumentErrors::unreadable(
        argument,
        problem.did_you_mean(argument, laggard_sim::units::nearest(argument, names)),
    ))
}

/// Returns the built-in preset `name`. Each is parsed only once.
pub(crate) fn builtin_scenario(name: &str) -> Option<&'static Scenario> {
    static PARSED: [OnceLock<Scenario>; PRESETS.len()] = [const { OnceLock::new() }; PRESETS.len()];

    let index = PRESETS.iter().position(|(known, _)| *known == name)?;
    let (_, text) = PRESETS[index];
    Some(PARSED[index].get_or_init(|| {
        laggard_preset::parse(name, text.as_bytes())
            .unwrap_or_else(|problems| panic!("a built-in preset is invalid: {problems}"))
    }))
}

/// Extracts the name from a path such as `presets/lab/lab-1.yaml`, so that the paths in the
/// documentation work without a copy of the repository.
fn builtin_name(argument: &str) -> Option<&str> {
    let path = FilePath::new(argument);
    let path = path.strip_prefix(".").unwrap_or(path);
    let name = path.file_stem()?.to_str()?;
    let is_in_its_folder = path.parent()? == FilePath::new(builtin_folder(name));
    (is_in_its_folder && has_extension(path, &["yaml"])).then_some(name)
}

/// Returns the folder of the repository in which the built-in preset `name` belongs.
fn builtin_folder(name: &str) -> &'static str {
    if name.starts_with(LESSON_PREFIX) {
        "presets/lessons"
    } else if LAB_STAGES.contains(&name) {
        "presets/lab"
    } else {
        "presets"
    }
}

fn title(text: &str) -> String {
    let title = text
        .lines()
        .find_map(|line| line.strip_prefix("title:"))
        .unwrap_or_default();
    title.trim().trim_matches(['"', '\'']).to_owned()
}

#[cfg(test)]
mod tests {
    use laggard_preset::problem::RenderStyle;

    use super::*;

    #[test]
    fn every_built_in_preset_is_found_by_its_name() {
        assert_eq!(builtin_presets().next().unwrap().0, "favorite-color");
        for (name, title) in builtin_presets() {
            let scenario = find(name)
                .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
            assert_eq!(scenario.title, title);
            let path = format!("{}/{name}.yaml", builtin_folder(name));
            assert!(laggard_testkit::repository().join(&path).is_file());
            assert_eq!(builtin_name(&path), Some(name));
            assert!(find(&path).is_ok());
        }
    }

    #[test]
    fn no_preset_is_left_out() {
        let files: Vec<&str> = laggard_testkit::preset_names().collect();
        let mut names: Vec<&str> = builtin_presets().map(|(name, _)| name).collect();
        names.sort_unstable();
        assert_eq!(files, names);
    }

    #[test]
    fn a_misspelt_name_finds_the_nearest() {
        let message = |argument: &str| find(argument).unwrap_err().render(RenderStyle::Plain);
        assert_eq!(
            message("split_brian"),
            "error: no preset is called `split_brian`\n |\n = help: did you mean `split-brain`?\n"
        );
        assert!(
            message("xyzzy").starts_with("error: no preset is called `xyzzy`"),
            "{}",
            message("xyzzy")
        );
        assert!(
            message("nowhere/split-brain.yaml")
                .contains("there is no file `nowhere/split-brain.yaml`")
        );
    }
}
