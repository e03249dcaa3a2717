//! Finds the problems of the lessons that a command line names, and opens a student's homework.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_practice::{
    AnswerSheet, Homework, LessonProblems, ProblemError, SheetError, StudentName, Syllabus,
};
use laggard_preset::{
    migrations::{NewerVersion, ProblemHistory, StoredVersion},
    problem::quoted,
};
use laggard_screen::{
    course::{lessons::lesson_name, parts::Part},
    presets::problems_in_version,
    tui::{
        files::homework::{hidden_files, read_answers, read_sheet},
        state::Assignment,
    },
};
use laggard_sim::{Seed, scenario::Lesson};
use laggard_support::{files::is_pattern, text::join};

use super::{
    error::CliResult,
    input::{expand_lesson_lists, find_lesson, load},
};

#[derive(Debug, thiserror::Error)]
enum HomeworkError {
    #[error("{}: {source}", quoted(.lesson))]
    InvalidProblem {
        lesson: String,
        source: ProblemError,
    },
    #[error(
        "these lessons have no practice problems\nhelp: choose a part of the course, such as part1, or add `lesson.problems` to your lesson"
    )]
    NoProblems,
    #[error(
        "cannot continue the homework in `{file}`: {source}\nhelp: use the same command as before, or move the file elsewhere to start again"
    )]
    OtherFile { file: String, source: SheetError },
    #[error(
        "cannot continue the homework in `{file}`: {source}\nhelp: use that version or a later one"
    )]
    NewerFile { file: String, source: NewerVersion },
}

impl HomeworkError {
    fn of_file(file: &str, source: SheetError) -> Self {
        let file = file.to_owned();
        match source {
            SheetError::Newer(source) => Self::NewerFile { file, source },
            source => Self::OtherFile { file, source },
        }
    }
}

/// The problems of some lessons, in this version and in all earlier ones.
pub(super) struct ProblemSet {
    /// Each syllabus by the last version that has it. The current version is always a key.
    syllabi: BTreeMap<StoredVersion, Syllabus>,
    last_lesson: Option<Arc<Lesson>>,
}

impl ProblemSet {
    /// Reads the problems of lessons, of parts of the course, and of lists of lessons.
    pub(super) fn of(lessons: &[String], history: ProblemHistory) -> CliResult<Self> {
        let mut presets = Vec::new();
        let mut loaded = Vec::new();
        for lesson in expand_lesson_lists(lessons)? {
            let preset = find_lesson(&lesson)?;
            loaded.push((lesson, load(&preset)?));
            presets.push(preset);
        }
        // The name must not depend on how the lessons were spelled on the command line.
        let part = match Part::all().iter().find(|part| part.lessons == presets) {
            Some(part) => part.name(),
            None => join(presets.iter().map(|preset| lesson_name(preset)), " "),
        };

        let mut syllabi = BTreeMap::new();
        let mut versions = history.last_versions();
        versions.insert(StoredVersion::current());
        for version in versions {
            let mut lessons = Vec::new();
            for ((lesson, scenario), preset) in loaded.iter().zip(&presets) {
                let problems =
                    problems_in_version(scenario, version, history).map_err(|source| {
                        let lesson = lesson.clone();
                        HomeworkError::InvalidProblem { lesson, source }
                    })?;
                let name = lesson_name(preset).to_owned();
                lessons.push(LessonProblems { name, problems });
            }
            let part = part.clone();
            syllabi.insert(version, Syllabus { part, lessons });
        }

        let mut scenarios = loaded.iter().rev().map(|(_, scenario)| scenario);
        let set = Self {
            syllabi,
            last_lesson: scenarios.find_map(|scenario| scenario.lesson.clone()),
        };
        if set.syllabus(StoredVersion::current()).question_count() == 0 {
            return Err(HomeworkError::NoProblems.into());
        }
        Ok(set)
    }

    /// Returns the problems of a homework that was begun in `version`.
    pub(super) fn syllabus(&self, version: StoredVersion) -> &Syllabus {
        let (_, syllabus) = self
            .syllabi
            .range(version..)
            .next()
            .expect("no file is newer");
        syllabus
    }

    /// Continues the homework in the working file at `path`, or begins it if there is no such file.
    fn open_file(
        &self,
        path: PathBuf,
        file: &str,
        student: &StudentName,
        seed: Seed,
    ) -> CliResult<Assignment> {
        let sheet = read_sheet(&path).map_err(|source| HomeworkError::of_file(file, source))?;
        let version = sheet
            .as_ref()
            .map_or_else(StoredVersion::current, AnswerSheet::version);
        let homework = Homework::new(self.syllabus(version), student.clone(), seed)?;
        self.assign(homework, path, file)
    }

    /// Continues the homework in one of the web page's hidden files in `folder`, or begins it.
    ///
    /// The name of a hidden file has a fingerprint, which other problems or another version may
    /// change. So only the contents decide whether a file belongs to this homework.
    fn open_hidden_file(
        &self,
        folder: &Path,
        file: &str,
        student: &StudentName,
        seed: Seed,
    ) -> CliResult<Assignment> {
        let furthest = hidden_files(folder, file)
            .filter_map(|path| self.open_file(path, file, student, seed).ok())
            .min_by_key(|assignment| assignment.homework.score().open.len());
        if let Some(assignment) = furthest {
            return Ok(assignment);
        }
        let syllabus = self.syllabus(StoredVersion::current());
        let homework = Homework::new(syllabus, student.clone(), seed)?;
        let path = folder.join(format!(".{}.{file}", homework.fingerprint()));
        self.assign(homework, path, file)
    }

    fn assign(&self, homework: Homework, path: PathBuf, file: &str) -> CliResult<Assignment> {
        let mut assignment = Assignment {
            lesson: self.last_lesson.clone(),
            working_file: path,
            ..Assignment::new(homework, file)
        };
        read_answers(&mut assignment).map_err(|source| HomeworkError::of_file(file, source))?;
        Ok(assignment)
    }
}

/// Makes the student's questions, and fills in the answers from an earlier sitting.
pub(super) fn open(lessons: &[String], student: &StudentName, seed: Seed) -> CliResult<Assignment> {
    let set = ProblemSet::of(lessons, ProblemHistory::BUILT_IN)?;
    let name = match lessons.first() {
        // The file gets the name that it would have if the shell had expanded the pattern.
        Some(first) if is_pattern(first.as_ref()) => {
            &set.syllabus(StoredVersion::current()).lessons[0].name
        }
        first => first.map_or("", |lesson| lesson_name(lesson)),
    };
    let file = format!("{}.{name}.yaml", student.slug());
    if cfg!(feature = "native") {
        set.open_file(file.clone().into(), &file, student, seed)
    } else {
        set.open_hidden_file(Path::new("."), &file, student, seed)
    }
}

#[cfg(test)]
pub(super) mod tests;
