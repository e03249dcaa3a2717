//! Saves sessions, votes, homework, screenshots and recordings in the working directory. It
//! overwrites no file except that of the open homework.

use std::{
    fs::{self, File},
    io::{self, ErrorKind, Write},
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_practice::SheetError;
use laggard_session::{
    JOURNAL_EXTENSION, encode_journal, encode_session, saved::EncodeSessionError,
};
use laggard_support::{
    files::{WriteMode, begin_new_file, write_whole_file},
    io::describe_io_error,
    shell::{shell_quote, with_program_option},
};
use laggard_term::{cast::AsciicastWriter, input::now, svg};
use laggard_view::Snapshot;
use ratatui::layout::Size;
use tokio::time::Instant;

use super::homework::{read_answers, working_text};
use crate::tui::{
    frame::export::render_for_export,
    state::{Assignment, Ui, UiOptions},
};

/// The most characters that a title adds to the name of a file.
const MAX_STEM_LENGTH: usize = 40;
/// The highest number that is tried to make the name of a file unique.
const MAX_FILE_NUMBER: u32 = 999;

/// The reason why a file was not saved, or why a recording ended.
#[derive(Debug, thiserror::Error)]
pub enum SaveError {
    /// No preset can express the session, and a journal cannot run its program.
    #[error(transparent)]
    NotAPreset(#[from] EncodeSessionError),
    #[error("there are no votes to save; let the class vote first")]
    NoVotes,
    #[error("not saved: {} ({name})", describe_io_error(.source))]
    NotWritten { name: String, source: io::Error },
    #[error("not saved, because {name} has changed: {source}; rename it and type :save")]
    OtherHomework { name: String, source: SheetError },
    #[error("there are already too many files named {stem} here")]
    NoFreeName { stem: String },
    #[error("nothing was recorded: {}", describe_io_error(.source))]
    NothingRecorded { source: io::Error },
    #[error("the recording ended: {} ({name} plays up to here)", describe_io_error(.source))]
    RecordingCutShort { name: String, source: io::Error },
    #[error("the recording ended: {} (the last line of {name} is incomplete)", describe_io_error(.source))]
    RecordingTorn { name: String, source: io::Error },
}

/// Saves the screen as SVG. Returns the confirmation for the user.
pub(crate) fn screenshot(
    size: Size,
    ui: &mut Ui,
    snapshot: &Snapshot,
) -> Result<String, SaveError> {
    let at = snapshot.view.position.time;
    let title = format!("laggard: {} at {at}", snapshot.scenario.title);
    let buffer = render_for_export(ui, &snapshot.clone().without_future(), size);
    let picture = svg::svg(&buffer, ui.theme.kind, &title);
    let stem = format!("laggard-{}-{at:#}", file_stem(&snapshot.scenario.title));
    let name = write_new(&stem, "svg", &picture)?;
    Ok(format!("saved {name}"))
}

/// A session up to its playhead, as a preset, or as a journal if no preset can express it.
#[derive(Debug, Clone)]
pub struct SessionFile {
    stem: String,
    ending: &'static str,
    pub(super) text: Arc<str>,
    program: Option<PathBuf>,
}

impl SessionFile {
    pub(super) fn new(snapshot: &Snapshot, options: &UiOptions) -> Result<Self, SaveError> {
        let scenario = &snapshot.scenario;
        let (ending, text) = match encode_session(snapshot.run()) {
            Ok(preset) => ("yaml", preset),
            Err(error) if scenario.settings.program().is_some() => return Err(error.into()),
            Err(error) => (
                JOURNAL_EXTENSION,
                encode_journal(snapshot.run()).map_err(|_| error)?,
            ),
        };
        Ok(Self {
            stem: format!("laggard-{}", file_stem(&scenario.title)),
            ending,
            text: text.into(),
            program: options.program_of(scenario).map(Path::to_owned),
        })
    }

    /// Returns the confirmation for the user.
    pub(super) fn write(&self) -> Result<String, SaveError> {
        let name = write_new(&self.stem, self.ending, &self.text)?;
        let arguments = with_program_option(&shell_quote(&name), self.program.as_deref());
        Ok(format!(
            "saved {name}; `laggard {arguments}` replays the session"
        ))
    }
}

/// Writes a text that was copied. It may have an access code, so only its owner can read the file.
/// Returns `confirmation` with the name of the file.
pub(crate) fn copied_text(
    path: &Path,
    text: &str,
    confirmation: &str,
) -> Result<String, SaveError> {
    let name = path.display().to_string();
    match write_whole_file(path, &format!("{text}\n"), WriteMode::Private) {
        Ok(()) => Ok(format!("{confirmation}; it is also in {name}")),
        Err(source) => Err(SaveError::NotWritten { name, source }),
    }
}

/// Saves a table of votes. Returns the confirmation for the user.
pub(super) fn votes(table: &str) -> Result<String, SaveError> {
    let name = write_new("laggard-votes", "csv", table)?;
    Ok(format!("saved {name}"))
}

/// Writes the answers so far to the homework's working file, and to the file to hand in if that
/// cannot wait.
pub(super) fn answers(assignment: &mut Assignment) -> Result<(), SaveError> {
    merge_working_file(assignment)?;
    if assignment.needs_delivery() {
        download(assignment)?;
    }
    write_working_file(assignment)
}

/// Writes the file that the student hands in. Returns the confirmation for the user.
pub fn homework(assignment: &mut Assignment) -> Result<String, SaveError> {
    merge_working_file(assignment)?;
    download(assignment)?;
    write_working_file(assignment)?;
    Ok(format!("saved {}", assignment.delivered_name()))
}

fn merge_working_file(assignment: &mut Assignment) -> Result<(), SaveError> {
    read_answers(assignment).map_err(|source| SaveError::OtherHomework {
        name: assignment.file.clone(),
        source,
    })
}

fn write_working_file(assignment: &mut Assignment) -> Result<(), SaveError> {
    let text = working_text(assignment);
    write_answers(&assignment.working_file, &text, &assignment.file)?;
    let answers = &assignment.homework.answers;
    assignment.saved = Some(answers.clone());
    if !assignment.is_in_page() {
        assignment.delivered.clone_from(answers);
    }
    Ok(())
}

/// Writes a file that the web page downloads. Elsewhere the working file is the student's own.
fn download(assignment: &mut Assignment) -> Result<(), SaveError> {
    if assignment.is_in_page() {
        let name = assignment.delivered_name();
        write_answers(name.as_ref(), &assignment.homework.to_yaml(), &name)?;
        let answers = &assignment.homework.answers;
        assignment.delivered.clone_from(answers);
    }
    Ok(())
}

fn write_answers(path: &Path, text: &str, name: &str) -> Result<(), SaveError> {
    write_whole_file(path, text, WriteMode::Update).map_err(|source| SaveError::NotWritten {
        name: name.to_owned(),
        source,
    })
}

/// An asciicast file that is being recorded. Each frame is written to it immediately.
#[derive(Debug)]
pub(crate) struct ScreenRecording {
    pub(crate) name: String,
    file: File,
    /// The number of bytes in the lines that were written completely.
    complete_length: u64,
    header_length: u64,
    cast: AsciicastWriter,
    began: Instant,
    /// The sentence of the script that the last marker was written for.
    last_marker: Option<String>,
}

impl ScreenRecording {
    /// Creates the file and writes its header. The first frame must then cover the whole screen.
    pub(crate) fn start(size: Size, snapshot: &Snapshot) -> Result<Self, SaveError> {
        let title = &snapshot.scenario.title;
        let header = AsciicastWriter::header(size, title);
        let stem = format!("laggard-{}", file_stem(title));
        let (name, file) = with_free_name(&stem, "cast", |path| begin_new_file(path, &header))?;
        let header_length = header.len() as u64;
        Ok(Self {
            name,
            file,
            complete_length: header_length,
            header_length,
            cast: AsciicastWriter::default(),
            began: now(),
            last_marker: None,
        })
    }

    /// Records the bytes that were sent to the terminal, and a marker if the script has a new
    /// sentence.
    pub(crate) fn write_frame(
        &mut self,
        bytes: &[u8],
        snapshot: &Snapshot,
    ) -> Result<(), SaveError> {
        let at = now() - self.began;
        let text = snapshot
            .script
            .said
            .as_ref()
            .map(|said| said.text().to_owned());
        let mut lines = self.cast.output(at, bytes);
        if self.last_marker != text
            && let Some(text) = &text
        {
            lines += &self.cast.marker(at, text);
        }
        self.last_marker = text;
        self.write(&lines)
    }

    pub(crate) fn write_resize(&mut self, size: Size) -> Result<(), SaveError> {
        let line = self.cast.resized(now() - self.began, size);
        self.write(&line)
    }

    /// Ends the recording. Returns the confirmation for the user.
    pub(crate) fn finish(mut self, size: Size) -> Result<String, SaveError> {
        let line = self.cast.end(now() - self.began, size);
        self.write(&line)?;
        Ok(format!("recorded {}", self.name))
    }

    /// Appends `lines`. After an error the file is cut back to its last complete line, so that it
    /// still plays, or removed if it has no frame yet.
    fn write(&mut self, lines: &str) -> Result<(), SaveError> {
        let Err(source) = self.file.write_all(lines.as_bytes()) else {
            self.complete_length += lines.len() as u64;
            return Ok(());
        };
        let name = self.name.clone();
        if self.complete_length == self.header_length {
            let _ = fs::remove_file(name);
            return Err(SaveError::NothingRecorded { source });
        }
        Err(match self.file.set_len(self.complete_length) {
            Ok(()) => SaveError::RecordingCutShort { name, source },
            Err(_) => SaveError::RecordingTorn { name, source },
        })
    }
}

/// Turns a title into a file name: `Seat 12A is sold twice!` becomes `seat-12a-is-sold-twice`.
fn file_stem(title: &str) -> String {
    let words = title
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty());
    let name = words.collect::<Vec<_>>().join("-").to_ascii_lowercase();
    if name.is_empty() {
        "run".into()
    } else {
        name.chars().take(MAX_STEM_LENGTH).collect()
    }
}

/// Writes a new file under a free name, and returns that name.
fn write_new(stem: &str, ending: &str, text: &str) -> Result<String, SaveError> {
    let write = |path: &Path| write_whole_file(path, text, WriteMode::New);
    with_free_name(stem, ending, write).map(|(name, ())| name)
}

/// Calls `create` for `stem.ending`, and then for `stem-2.ending` and so on while the name is taken.
/// Returns the name and the result of `create`.
fn with_free_name<T>(
    stem: &str,
    ending: &str,
    create: impl Fn(&Path) -> io::Result<T>,
) -> Result<(String, T), SaveError> {
    for number in 1..=MAX_FILE_NUMBER {
        let name = if number == 1 {
            format!("{stem}.{ending}")
        } else {
            format!("{stem}-{number}.{ending}")
        };
        match create(name.as_ref()) {
            Ok(created) => return Ok((name, created)),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(source) => return Err(SaveError::NotWritten { name, source }),
        }
    }
    Err(SaveError::NoFreeName {
        stem: stem.to_owned(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn titles_become_names_of_files() {
        assert_eq!(
            file_stem("Seat 12A is sold twice!"),
            "seat-12a-is-sold-twice"
        );
        assert_eq!(file_stem("../../etc/passwd"), "etc-passwd");
        assert_eq!(file_stem("千代田"), "run");
    }
}
