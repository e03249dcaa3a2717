//! Sorts the files of the lab into submissions, and tells programs from their modules. It reads the
//! files, but never runs them.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use laggard_program::is_python_file;

use super::{
    files::{SubmissionError, is_archive, read_submission},
    sender::{Account, Sender},
};

/// The name of a program that has not been named after its author.
const USUAL_NAME: &str = "replica.py";

/// The reason why nothing in a submission is run.
#[derive(Debug, thiserror::Error)]
pub(super) enum NoProgram {
    #[error("{}", SubmissionError::Archive)]
    Archive,
    #[error("only .py files are run, and executable files that the command names")]
    OtherKind,
    #[error(
        "it imports `{0}`, which may be another student's file; give each student a folder, and grade again"
    )]
    SharedModule(String),
}

#[derive(Debug)]
pub(super) struct LabFile {
    pub(super) path: PathBuf,
    pub(super) sender: Sender,
    /// The text of a Python file. It is empty for any other file.
    code: String,
    pub(super) defines_replica: bool,
    /// The first part of the name of each module that the code imports.
    pub(super) imports: BTreeSet<String>,
}

/// The files of one student.
#[derive(Debug)]
pub(super) struct Submission<'a> {
    /// At least one file. The one that is most likely to contain the program comes first.
    pub(super) files: Vec<&'a LabFile>,
    /// The files to grade, of which the best counts. There is at least one.
    pub(super) programs: Result<Vec<&'a LabFile>, NoProgram>,
}

/// What the files of a submission have in common.
#[derive(Debug, PartialEq, Eq)]
enum Owner<'a> {
    Account(&'a Account),
    Folder(&'a Path),
    /// The folder may hold the files of several students, so only imports connect them.
    Unknown,
}

/// Returns the submissions in the order of their `files`, each of which is in at least one of them.
/// `arguments` are the files and folders that the command line names.
pub(super) fn group<'a>(files: &'a [LabFile], arguments: &[PathBuf]) -> Vec<Submission<'a>> {
    let folders = personal_folders(files, arguments);
    let owner_of = |file: &'a LabFile| {
        if let Some(account) = &file.sender.account {
            return Owner::Account(account);
        }
        let folder = file.path.ancestors().find(|path| folders.contains(path));
        match folder {
            Some(folder) if !arguments.contains(&file.path) => Owner::Folder(folder),
            _ => Owner::Unknown,
        }
    };
    let loose: Vec<&LabFile> = files
        .iter()
        .filter(|file| owner_of(file) == Owner::Unknown)
        .collect();
    let importers = importer_counts(&loose);

    let mut groups: Vec<(Owner<'_>, Vec<&LabFile>)> = Vec::new();
    for file in files
        .iter()
        .filter(|file| !importers.contains_key(&*file.path))
    {
        let owner = owner_of(file);
        if owner == Owner::Unknown {
            groups.push((owner, file.with_modules(&loose)));
        } else if let Some((_, members)) = groups.iter_mut().find(|(other, _)| *other == owner) {
            members.push(file);
        } else {
            groups.push((owner, vec![file]));
        }
    }

    let mut submissions = Vec::new();
    for (owner, members) in groups {
        let foreign = foreign_import(&owner, &members, &loose, &importers);
        let mut submission = Submission::new(members, arguments);
        if let Some(file) = foreign {
            submission.programs = Err(NoProgram::SharedModule(file.sender.file.clone()));
        }
        submissions.push(submission);
    }
    submissions
}

/// Returns, for each module among the `loose` files, how many of their programs need it. A file is
/// loose if its owner is unknown.
fn importer_counts<'a>(loose: &[&'a LabFile]) -> BTreeMap<&'a Path, usize> {
    let mut importers: BTreeMap<&Path, usize> = BTreeMap::new();
    for program in loose.iter().filter(|file| file.defines_replica) {
        for module in &program.with_modules(loose)[1..] {
            *importers.entry(&module.path).or_default() += 1;
        }
    }
    importers
}

/// Returns an imported file that may be another student's. This is a module that several programs
/// need, or a loose program from which the first of the `members` takes its class `Replica`.
fn foreign_import<'a>(
    owner: &Owner<'_>,
    members: &[&'a LabFile],
    loose: &[&'a LabFile],
    importers: &BTreeMap<&Path, usize>,
) -> Option<&'a LabFile> {
    let is_shared = |file: &&LabFile| importers.get(&*file.path).is_some_and(|count| *count > 1);
    let shared = members.iter().copied().find(is_shared);
    if shared.is_some() || *owner != Owner::Unknown {
        return shared;
    }
    loose
        .iter()
        .copied()
        .find(|other| members[0].borrows_replica(other))
}

/// Returns the folders that belong to one student, because they contain only one program. A folder
/// on the command line may be that of a class, so it counts only if its program names nobody.
fn personal_folders<'a>(files: &'a [LabFile], arguments: &[PathBuf]) -> BTreeSet<&'a Path> {
    let programs = || files.iter().filter(|file| file.defines_replica);
    let outermost: Vec<&LabFile> = programs()
        .filter(|file| !programs().any(|other| other.borrows_replica(file)))
        .collect();
    let mut folders = BTreeSet::new();
    for program in &outermost {
        let folder = program.folder();
        let inside = outermost
            .iter()
            .filter(|other| other.path.starts_with(folder));
        let is_argument = arguments.iter().any(|argument| argument == folder);
        if inside.count() == 1 && (!is_argument || program.sender.file == USUAL_NAME) {
            folders.insert(folder);
        }
    }
    folders
}

impl<'a> Submission<'a> {
    fn new(mut files: Vec<&'a LabFile>, arguments: &[PathBuf]) -> Self {
        let is_named_program =
            |file: &LabFile| arguments.contains(&file.path) && is_executable(&file.path);
        // `false` sorts first, so these are the kinds of file in order of preference. The kind of
        // the first file then decides what is run.
        files.sort_by_key(|file| {
            (
                !file.defines_replica,
                !is_archive(&file.path),
                !is_python_file(&file.path),
                !is_named_program(file),
                file.sender.file != USUAL_NAME,
            )
        });
        let first = files[0];
        let programs = if first.defines_replica {
            Ok(files
                .iter()
                .copied()
                .filter(|file| file.defines_replica)
                .collect())
        } else if is_archive(&first.path) {
            Err(NoProgram::Archive)
        } else if is_python_file(&first.path) {
            // Only running the files can show whether one makes its class in an unusual way.
            Ok(files
                .iter()
                .copied()
                .filter(|file| is_python_file(&file.path))
                .collect())
        } else if is_named_program(first) {
            Ok(files
                .iter()
                .copied()
                .filter(|file| is_named_program(file))
                .collect())
        } else {
            Err(NoProgram::OtherKind)
        };
        Self { files, programs }
    }
}

impl LabFile {
    /// Reads the file. If that fails, the error is reported when the file is loaded as a program.
    pub(super) fn read(path: PathBuf) -> Self {
        let mut bytes = read_submission(&path).unwrap_or_default();
        if !is_python_file(&path) {
            bytes.clear();
        }
        let code = String::from_utf8_lossy(&bytes).replace(['\u{feff}', '\r'], "");
        Self::new(path, code)
    }

    fn new(path: PathBuf, code: String) -> Self {
        Self {
            sender: Sender::of(&path),
            path,
            defines_replica: code.lines().any(defines_replica),
            imports: code
                .lines()
                .flat_map(|line| line.split('#').next().unwrap_or(line).split([';', ':']))
                .flat_map(imported_modules)
                .map(str::to_owned)
                .collect(),
            code,
        }
    }

    pub(super) fn folder(&self) -> &Path {
        self.path.parent().unwrap_or(&self.path)
    }

    /// Returns true if the code imports `other`, or a package that contains it.
    fn imports(&self, other: &Self) -> bool {
        let Ok(relative) = other.path.strip_prefix(self.folder()) else {
            return false;
        };
        let top = relative.iter().next().unwrap_or_default().to_string_lossy();
        self.path != other.path && self.imports.contains(top.trim_end_matches(".py"))
    }

    /// Returns true if the code takes the class `Replica` from `other`. An import alone does not show
    /// that, because `other` may be named like a module of the standard library.
    pub(super) fn borrows_replica(&self, other: &Self) -> bool {
        if !other.defines_replica || !self.imports(other) {
            return false;
        }
        let module = other.sender.stem();
        let names_both =
            |line: &str| words(line).contains(&module) && words(line).contains(&"Replica");
        !self.defines_replica || self.code.lines().any(names_both)
    }

    /// Returns this file, followed by the modules among `files` that it needs.
    fn with_modules<'a>(&'a self, files: &[&'a Self]) -> Vec<&'a Self> {
        let mut found = vec![self];
        let mut next = 0;
        while let Some(&importer) = found.get(next) {
            for &file in files {
                if !file.defines_replica
                    && importer.imports(file)
                    && found.iter().all(|known| known.path != file.path)
                {
                    found.push(file);
                }
            }
            next += 1;
        }
        found
    }
}

#[cfg(unix)]
pub(super) fn is_executable(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;

    path.metadata()
        .is_ok_and(|metadata| metadata.is_file() && metadata.permissions().mode() & 0o111 != 0)
}

#[cfg(not(unix))]
pub(super) fn is_executable(path: &Path) -> bool {
    laggard_support::files::has_extension(path, &["exe", "com", "bat", "cmd"])
}

/// Returns the names and keywords in a line of Python.
fn words(line: &str) -> Vec<&str> {
    let code = line.split('#').next().unwrap_or(line);
    let words = code.split(|c: char| !c.is_alphanumeric() && c != '_');
    words.filter(|word| !word.is_empty()).collect()
}

fn defines_replica(line: &str) -> bool {
    match words(line)[..] {
        ["class", "Replica", ..] | ["from", .., "as", "Replica"] => true,
        ["Replica", ..] => line.replace(' ', "").starts_with("Replica="),
        _ => false,
    }
}

fn imported_modules(statement: &str) -> Vec<&str> {
    match statement.trim_start().split_once(' ') {
        Some(("from", rest)) => words(rest).into_iter().take(1).collect(),
        Some(("import", rest)) => rest
            .split(',')
            .filter_map(|name| words(name).first().copied())
            .collect(),
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use laggard_testkit::{for_draws, runs};
    use proptest::{
        collection::vec,
        prop_assert_eq,
        sample::{select, subsequence},
    };

    use super::*;

    const PROGRAM: &str = "import copy, clock\nclass Replica: pass";

    #[test]
    fn the_files_of_each_student_are_one_submission() {
        let prefixes = vec![
            "class/Wei Chen_#_assignsubmission_file/",
            "class/Wei Chen_#_assignsubmission_file_",
            "class/chenwei_#_77_",
            "class/student #/",
        ];
        let extras = vec![
            ("clock.py", "class ReplicaClock: pass"),
            ("test.py", "from replica import Replica"),
            ("report.pdf", ""),
            ("all.zip", ""),
        ];
        let student = (
            select(vec!["replica.py", "mine.py"]),
            subsequence(extras, 0..=4),
        );
        for_draws(
            runs(30, 2_000),
            &(select(prefixes), vec(student, 1..12)),
            |(prefix, class)| {
                let mut files = Vec::new();
                let mut expected = Vec::new();
                for (number, (program, extras)) in class.iter().enumerate() {
                    let path =
                        |name: &str| PathBuf::from(prefix.replace('#', &number.to_string()) + name);
                    for &(name, code) in extras.iter().chain(&[(*program, PROGRAM)]) {
                        files.push(LabFile::new(path(name), code.to_owned()));
                    }
                    expected.push((vec![path(program)], extras.len() + 1));
                }
                let mut found = Vec::new();
                for Submission { files, programs } in group(&files, &["class".into()]) {
                    let paths = programs.iter().flatten().map(|file| file.path.clone());
                    found.push((paths.collect::<Vec<_>>(), files.len()));
                }
                prop_assert_eq!(found, expected);
                Ok(())
            },
        );
    }

    #[test]
    fn in_a_shared_folder_no_module_counts_for_two_students() {
        let files = [
            ("ann", PROGRAM),
            ("ben", PROGRAM),
            ("clock", ""),
            ("copy", "class Replica: pass"),
            (
                "di",
                "import copy\nfrom stamps import new\nclass Replica: pass",
            ),
            ("ed", "from di import *"),
            ("stamps", ""),
        ];
        let files =
            files.map(|(name, code)| LabFile::new(format!("class/{name}.py").into(), code.into()));
        let submissions = group(&files, &["class".into()]);
        let is_run = submissions
            .iter()
            .map(|one| (one.files[0].sender.stem(), one.programs.is_ok()));
        assert_eq!(
            is_run.collect::<Vec<_>>(),
            [
                ("ann", false),
                ("ben", false),
                ("copy", true),
                ("di", true),
                ("ed", false)
            ]
        );
    }
}
