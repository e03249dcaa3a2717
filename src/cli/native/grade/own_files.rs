//! Chooses the files of which a program gets a copy. The program's text can ask only for code, and
//! never for a file of another submission in the same command.

use std::path::{Path, PathBuf};

use laggard_program::is_python_file;
use laggard_support::{
    encoding::decode_lossy,
    files::{is_same_file, list_folder},
};

use super::{
    files::{SubmissionFiles, SubmissionKind, read_submission},
    sender::Sender,
    submission::{LabFile, Submission, is_executable},
};

/// Returns the files of `submission`. If the `arguments` name `program` itself, the code that it
/// needs is added, which the command has not listed among `all`.
pub(super) fn own_files(
    program: &LabFile,
    submission: &Submission<'_>,
    all: &[LabFile],
    arguments: &[PathBuf],
) -> Vec<PathBuf> {
    let mut files: Vec<PathBuf> = submission
        .files
        .iter()
        .map(|file| file.path.clone())
        .collect();
    if arguments.contains(&program.path) {
        let mut needed = if is_python_file(&program.path) {
            [modules_of(program), uploaded_with(program)].concat()
        } else {
            scripts_of(program, all)
        };
        needed.retain(|path| !all.iter().any(|other| is_same_file(&other.path, path)));
        files.extend(needed);
    }
    // A link in an unpacked archive could point to any file of the teacher's.
    files.retain(|path| path.symlink_metadata().is_ok_and(|file| file.is_file()));
    files
}

/// Returns the modules and the packages beside `program` that it imports, directly or not.
fn modules_of(program: &LabFile) -> Vec<PathBuf> {
    let mut found = vec![LabFile::read(program.path.clone())];
    let mut next = 0;
    while let Some(importer) = found.get(next) {
        let mut imported = Vec::new();
        for name in &importer.imports {
            let module = LabFile::read(program.folder().join(format!("{name}.py")));
            if !module.defines_replica || importer.borrows_replica(&module) {
                imported.push(module);
            }
            imported.extend(package(program.folder().join(name)));
        }
        imported.retain(|new| found.iter().all(|known| known.path != new.path));
        found.extend(imported);
        next += 1;
    }
    found.into_iter().map(|file| file.path).collect()
}

/// Returns the Python files in `folder`, unless it has several programs and so belongs to a class.
fn package(folder: PathBuf) -> Vec<LabFile> {
    if !folder.symlink_metadata().is_ok_and(|entry| entry.is_dir()) {
        return Vec::new();
    }
    let mut listed = SubmissionFiles::new(SubmissionKind::Program);
    listed.add(folder);
    let files: Vec<LabFile> = listed.paths.into_iter().map(LabFile::read).collect();
    let programs = files.iter().filter(|file| file.defines_replica).count();
    if programs > 1 { Vec::new() } else { files }
}

/// Returns the files beside `program` that a course platform has named after the same account.
fn uploaded_with(program: &LabFile) -> Vec<PathBuf> {
    let account = &program.sender.account;
    let mut files = files_beside(program);
    files.retain(|path| account.is_some() && Sender::of(path).account == *account);
    files
}

/// Returns the files that a program in another language needs. They have its name and another
/// ending, as `replica.jar` beside `replica.sh`, or its ending and a path that its text has in quotes.
fn scripts_of(program: &LabFile, all: &[LabFile]) -> Vec<PathBuf> {
    let folders = all.iter().map(LabFile::folder);
    let foreign: Vec<PathBuf> = folders.filter_map(real_folder).collect();
    let own = real_folder(program.folder()).unwrap_or_default();
    let is_foreign = |path: &Path| {
        let mut others = foreign.iter().filter(|folder| !own.starts_with(folder));
        is_executable(path) || others.any(|folder| path.starts_with(folder))
    };

    let mut found = vec![own.join(program.path.file_name().unwrap_or_default())];
    let mut next = 0;
    while let Some(script) = found.get(next).cloned() {
        let bytes = read_submission(&script).unwrap_or_default();
        for quoted in decode_lossy(&bytes).split(['"', '\'']) {
            let mut path = script.parent().unwrap_or(&own).join(quoted);
            if let (None, Some(ending)) = (path.extension(), script.extension()) {
                path.set_extension(ending);
            }
            if Path::new(quoted).is_relative()
                && let Ok(path) = path.canonicalize()
                && path.extension().is_some()
                && path.extension() == script.extension()
                && !is_foreign(&path)
                && !found.contains(&path)
            {
                found.push(path);
            }
        }
        next += 1;
    }
    let beside = files_beside(program).into_iter();
    found.extend(beside.filter(|path| path.file_stem() == program.path.file_stem()));
    found
}

fn files_beside(program: &LabFile) -> Vec<PathBuf> {
    let entries = list_folder(&Path::new(".").join(program.folder())).unwrap_or_default();
    let names = entries.iter().map(std::fs::DirEntry::file_name);
    names.map(|name| program.folder().join(name)).collect()
}

/// The folder of a bare name is the empty path.
fn real_folder(folder: &Path) -> Option<PathBuf> {
    Path::new(".").join(folder).canonicalize().ok()
}
