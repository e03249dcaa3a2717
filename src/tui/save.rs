//! Files that the screen writes. A key saves sessions, pictures and recordings in the working directory and never overwrites a
//! file.

use std::{
    fs::{self, File},
    io::{ErrorKind, Write},
};

use laggard_lab::{JOURNAL_ENDING, Snapshot, encode_journal, encode_session};
use laggard_preset::files::describe_io_error;
use ratatui::layout::Size;
use tokio::time::Instant;

use super::{
    caption::{prompt_text, sentence_rows},
    picture::render_for_export,
    ui::Ui,
};
use crate::terminal::{
    cast::{AsciicastVersion, AsciicastWriter},
    input::now,
    svg,
};

/// Saves the screen as SVG; gives the confirmation.
pub(super) fn screenshot(size: Size, ui: &mut Ui, snapshot: &Snapshot) -> Result<String, String> {
    let at = snapshot.view.position.at;
    let title = format!("laggard: {} at {at}", snapshot.scenario.title);
    let said = snapshot.script.said.as_ref().map(prompt_text);
    let rows = said.map_or(0, |text| sentence_rows(&text, size.width));
    let buffer = render_for_export(ui, &snapshot.clone().without_future(), size, rows);
    let picture = svg::svg(&buffer, ui.theme.kind, &title);
    let stem = format!("laggard-{}-{at}", file_stem(&snapshot.scenario.title));
    let (name, _) = write_new(&stem, "svg", picture.as_bytes())?;
    Ok(format!("saved {name}"))
}

/// Saves the session up to the playhead as a preset, or as a journal if no preset can hold it. Gives the confirmation.
pub(super) fn session(snapshot: &Snapshot) -> Result<String, String> {
    let log = snapshot
        .commands_so_far()
        .map_err(|why| format!("nothing is saved: {why}"))?;
    let scenario = &snapshot.scenario;
    let end = snapshot.view.position;
    let (ending, text) = match encode_session(scenario, snapshot.seed, log, end) {
        Ok(preset) => ("yaml", preset),
        Err(_) => (
            JOURNAL_ENDING,
            encode_journal(scenario, snapshot.seed, log, end),
        ),
    };
    let (name, _) = write_new(
        &format!("laggard-{}", file_stem(&scenario.title)),
        ending,
        text.as_bytes(),
    )?;
    Ok(format!("saved {name}; `laggard {name}` does it all again"))
}

/// An asciicast file. Each picture is written at once.
#[derive(Debug)]
pub(super) struct ScreenRecording {
    pub(super) name: String,
    file: File,
    /// In bytes, of whole lines only.
    complete_length: u64,
    header_length: u64,
    cast: AsciicastWriter,
    began: Instant,
    /// The text of the preset at the last marker.
    last_marker: Option<String>,
}

impl ScreenRecording {
    /// The next picture must be the whole screen.
    pub(super) fn start(
        size: Size,
        version: AsciicastVersion,
        snapshot: &Snapshot,
    ) -> Result<Self, String> {
        let title = &snapshot.scenario.title;
        let cast = AsciicastWriter::new(version);
        let header = cast.header(size, title);
        let (name, file) = write_new(
            &format!("laggard-{}", file_stem(title)),
            "cast",
            header.as_bytes(),
        )?;
        let length = header.len() as u64;
        let complete_length = length;
        let header_length = length;
        Ok(Self {
            name,
            file,
            complete_length,
            header_length,
            cast,
            began: now(),
            last_marker: None,
        })
    }

    /// Records the bytes that the terminal got, and a marker if the preset says something new.
    pub(super) fn write_frame(&mut self, bytes: &[u8], snapshot: &Snapshot) -> Result<(), String> {
        let at = now() - self.began;
        let text = snapshot
            .script
            .said
            .as_ref()
            .map(|said| said.text().to_owned());
        let mut lines = self.cast.output(at, bytes);
        if let Some(text) = text.as_ref().filter(|_| self.last_marker != text) {
            lines += &self.cast.marker(at, text);
        }
        self.last_marker = text;
        self.write(&lines)
    }

    pub(super) fn write_resize(&mut self, size: Size) -> Result<(), String> {
        let line = self.cast.resized(now() - self.began, size);
        self.write(&line)
    }

    pub(super) fn finish(mut self, size: Size) -> Result<String, String> {
        let line = self.cast.end(now() - self.began, size);
        self.write(&line)?;
        Ok(format!("recorded {}", self.name))
    }

    /// After an error the file ends with its last whole line, so that it plays. A file without a picture is removed.
    fn write(&mut self, lines: &str) -> Result<(), String> {
        let Err(error) = self.file.write_all(lines.as_bytes()) else {
            self.complete_length += lines.len() as u64;
            return Ok(());
        };
        let why = describe_io_error(&error);
        let name = &self.name;
        if self.complete_length == self.header_length {
            let _ = fs::remove_file(name);
            return Err(format!("nothing was recorded: {why}"));
        }
        Err(match self.file.set_len(self.complete_length) {
            Ok(()) => format!("the recording ended: {why} ({name} plays up to here)"),
            Err(_) => format!("the recording ended: {why} (the last line of {name} is torn)"),
        })
    }
}

/// `Seat 12A is sold twice!` becomes `seat-12a-is-sold-twice`.
fn file_stem(title: &str) -> String {
    let words = title
        .split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty());
    let name = words.collect::<Vec<_>>().join("-").to_ascii_lowercase();
    if name.is_empty() {
        "run".into()
    } else {
        name.chars().take(40).collect()
    }
}

/// Writes a new file `stem.ending`, or `stem-2.ending` and so on. After an error no part of the file stays.
fn write_new(stem: &str, ending: &str, bytes: &[u8]) -> Result<(String, File), String> {
    for number in 1..1_000_u32 {
        let name = if number == 1 {
            format!("{stem}.{ending}")
        } else {
            format!("{stem}-{number}.{ending}")
        };
        let write = |mut file: File| {
            file.write_all(bytes)
                .map(|()| file)
                .inspect_err(|_| drop(fs::remove_file(&name)))
        };
        match File::create_new(&name).and_then(write) {
            Ok(file) => return Ok((name, file)),
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
            Err(error) => return Err(format!("not saved: {} ({name})", describe_io_error(&error))),
        }
    }
    Err(format!(
        "there are too many files named {stem} here already"
    ))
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
