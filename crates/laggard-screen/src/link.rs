//! Links that open a run in the web page or on the command line. All their data is in the URL's
//! fragment, after the `#`, so no server receives it.
//!
//! ```text
//! #split-brain   #lesson%20quorum         the words of a command line, which may be in quotes
//! #quorum&set=levels%3Done                a preset with `--set`, whose value may contain spaces
//! #preset=TEXT                            a preset of one's own
//! #file=my.yaml&preset=TEXT               a file that was dropped on the page
//! #split-brain&v=0.2.0&moment=TEXT        the version, and the seed, commands and result up to one moment
//! ```
//!
//! `TEXT` is YAML in base64url (RFC 4648, section 5). A moment is the last part of a saved session,
//! which [`laggard_session::saved`] describes.

use std::fmt;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use laggard_preset::migrations::{NewerVersion, StoredVersion};
use laggard_session::{EncodeSessionError, saved};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_support::text::{is_unsafe_to_show, join};
use laggard_view::Snapshot;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use thiserror::Error;

use crate::presets::{LESSON_PREFIX, builtin_presets, builtin_text};

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');
/// The double and the single quotes. Phones and word processors make them curly.
const QUOTES: [[char; 4]; 2] = [['"', '“', '”', '„'], ['\'', '‘', '’', '‚']];

/// The contents of a link.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RunLink {
    /// A command line without `laggard`.
    pub words: Vec<String>,
    /// The values of `--set`, which are never among the words.
    pub overrides: Vec<String>,
    /// The text of a preset that is not built in.
    preset: Option<String>,
    /// The preset, if it was dropped on the page.
    pub file: Option<DroppedFile>,
    /// Seed, keys and script of a saved session.
    moment: Option<String>,
    /// The version of the program that made the link.
    pub version: Option<StoredVersion>,
}

/// A file as it was on the disk. Its mistakes, even in its encoding, are not those of the link.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DroppedFile {
    pub name: String,
    pub bytes: Vec<u8>,
}

/// The reason why a link cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum LinkError {
    #[error("the `{0}` in this link is damaged. Was the link cut off when it was copied?")]
    Damaged(String),
    #[error("this link has a `moment`, but neither a `preset` nor the name of a built-in one")]
    NoPreset,
    #[error("this link cannot be opened: {0}")]
    Newer(#[from] NewerVersion),
}

impl RunLink {
    /// Returns true if an argument of the command line is a link, and not a file or a name.
    pub fn is_link(argument: &str) -> bool {
        let has_scheme = ["http://", "https://", "file://"]
            .iter()
            .any(|scheme| argument.starts_with(scheme));
        argument.starts_with('#')
            || argument.contains(".html#")
            || (has_scheme && argument.contains('#'))
    }

    /// Parses the part after the `#`. Unknown fields are ignored.
    pub fn parse(link: &str) -> Result<Self, LinkError> {
        let fragment = link.split_once('#').map_or("", |(_, fragment)| fragment);
        let mut parsed = Self::default();
        let mut words = Vec::new();
        let mut preset = None;
        let mut file_name = None;
        for field in fragment.split('&') {
            let field = percent_decode_str(field).decode_utf8_lossy();
            match field.split_once('=') {
                Some(("preset", text)) => preset = Some(text.to_owned()),
                Some(("file", name)) => file_name = Some(name.replace(is_unsafe_to_show, "")),
                Some(("moment", text)) => parsed.moment = Some(decode_text("moment", text)?),
                Some(("set", change)) => parsed.overrides.push(change.to_owned()),
                Some(("v", version)) => parsed.version = Some(StoredVersion::parse(version)?),
                // This is an unknown field. An option such as `--seed=3` has dashes in its name.
                Some((name, _)) if name.chars().all(|c| c.is_ascii_lowercase()) => {}
                _ => words.extend(split_words(&field)),
            }
        }
        match (preset, file_name) {
            (Some(text), Some(name)) => {
                let bytes = decode_bytes("preset", &text)?;
                parsed.file = Some(DroppedFile { name, bytes });
            }
            (Some(text), None) => parsed.preset = Some(decode_text("preset", &text)?),
            (None, _) => {}
        }
        let mut words = words.into_iter();
        while let Some(word) = words.next() {
            if word == "--set" {
                parsed.overrides.push(words.next().unwrap_or_default());
            } else if let Some(change) = word.strip_prefix("--set=") {
                parsed.overrides.push(change.to_owned());
            } else {
                parsed.words.push(word);
            }
        }
        Ok(parsed)
    }

    /// Returns a link to the beginning of a preset.
    pub fn to_preset(scenario: &Scenario, seed: Seed) -> Self {
        Self::to_changed_preset(scenario, seed, Vec::new())
    }

    /// Returns a link to the beginning of a preset, with these values of `--set`.
    pub fn to_changed_preset(scenario: &Scenario, seed: Seed, overrides: Vec<String>) -> Self {
        let mut link = Self::of_text(&scenario.text, |builtin| builtin == &*scenario.text);
        link.overrides = overrides;
        if seed != scenario.seed {
            link.words.extend(["--seed".to_owned(), seed.0.to_string()]);
        } else if link.overrides.is_empty()
            && let [name] = &link.words[..]
            && let Some(lesson) = name.strip_prefix(LESSON_PREFIX)
        {
            link.words = vec!["lesson".into(), lesson.into()];
        }
        link
    }

    /// Returns a link that names the first built-in preset for whose text `is_same` returns true.
    /// If there is no such preset, the link carries `text` itself.
    fn of_text(text: &str, is_same: impl Fn(&str) -> bool) -> Self {
        let mut link = Self {
            version: Some(StoredVersion::current()),
            ..Self::default()
        };
        match builtin_presets().find(|(name, _)| builtin_text(name).is_some_and(&is_same)) {
            Some((name, _)) => link.words.push(name.to_owned()),
            None => link.preset = Some(text.to_owned()),
        }
        link
    }

    /// Returns a link to the moment of a snapshot, with all commands before it.
    ///
    /// # Errors
    ///
    /// Fails if the session cannot be saved.
    pub fn to_moment(snapshot: &Snapshot) -> Result<Self, EncodeSessionError> {
        let scenario = &snapshot.scenario;
        let session = saved::encode_session(snapshot.run())?;

        let (setup, steps) = session.split_at(laggard_preset::base_preset(&scenario.text).len());
        let moment = steps
            .split_inclusive('\n')
            .filter(|line| !line.trim_start().starts_with('#'))
            .collect();
        Ok(Self {
            moment: Some(moment),
            ..Self::of_text(setup, |builtin| {
                laggard_preset::base_preset(builtin) == setup
            })
        })
    }

    /// Returns the preset or saved session that the link carries, or `None` if the link has only a
    /// command line or a [file](Self::file).
    pub fn preset_text(&self) -> Result<Option<String>, LinkError> {
        let Some(moment) = &self.moment else {
            return Ok(self.preset.clone());
        };
        // A truncated moment would silently open at an earlier time.
        if !saved::is_complete(moment) {
            return Err(LinkError::Damaged("moment".into()));
        }
        let preset = self
            .preset
            .as_deref()
            .or_else(|| self.words.iter().find_map(|word| builtin_text(word)));
        let preset = preset.ok_or(LinkError::NoPreset)?;
        Ok(Some(laggard_preset::base_preset(preset) + moment))
    }
}

/// Splits a command line at the whitespace that is not inside a quoted word.
fn split_words(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut rest = line.trim_start();
    while !rest.is_empty() {
        let (word, after) = split_quoted_word(rest).unwrap_or_else(|| {
            let (word, after) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
            (word.to_owned(), after)
        });
        words.push(word);
        rest = after.trim_start();
    }
    words
}

/// Splits off the first word if it is in quotes, or has the form `--option="value"`. Unlike in a
/// shell, any other quote is part of its word, as in `O'Brien` or in a value that is JSON.
fn split_quoted_word(text: &str) -> Option<(String, &str)> {
    let option = match text.split_inclusive(['=', ' ']).next() {
        Some(option) if option.starts_with("--") && option.ends_with('=') => option,
        _ => "",
    };
    let value = &text[option.len()..];
    let quotes = QUOTES.into_iter().find(|kind| value.starts_with(*kind))?;
    let inside = value.strip_prefix(quotes)?;
    inside.match_indices(quotes).find_map(|(end, quote)| {
        let after = &inside[end + quote.len()..];
        let ends_word = after.chars().next().is_none_or(char::is_whitespace);
        ends_word.then(|| (format!("{option}{}", &inside[..end]), after))
    })
}

fn quote_if_needed(word: &str) -> String {
    if word.contains(char::is_whitespace) {
        format!("\"{word}\"")
    } else {
        word.to_owned()
    }
}

/// Decodes the base64url text of the field `name`.
fn decode_bytes(name: &str, text: &str) -> Result<Vec<u8>, LinkError> {
    let bytes = URL_SAFE_NO_PAD.decode(text);
    bytes.map_err(|_| LinkError::Damaged(name.into()))
}

fn decode_text(name: &str, text: &str) -> Result<String, LinkError> {
    String::from_utf8(decode_bytes(name, text)?).map_err(|_| LinkError::Damaged(name.into()))
}

/// Writes the link from its `#` on. The version comes before the long fields, so that a truncated
/// link still has it.
impl fmt::Display for RunLink {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = Vec::new();
        if !self.words.is_empty() {
            let line = join(self.words.iter().map(|word| quote_if_needed(word)), " ");
            fields.push(utf8_percent_encode(&line, ESCAPED).to_string());
        }
        if let Some(version) = &self.version {
            fields.push(format!("v={version}"));
        }
        for change in &self.overrides {
            fields.push(format!("set={}", utf8_percent_encode(change, ESCAPED)));
        }
        if let Some(preset) = &self.preset {
            fields.push(format!("preset={}", URL_SAFE_NO_PAD.encode(preset)));
        }
        if let Some(DroppedFile { name, bytes }) = &self.file {
            fields.push(format!("file={}", utf8_percent_encode(name, ESCAPED)));
            fields.push(format!("preset={}", URL_SAFE_NO_PAD.encode(bytes)));
        }
        if let Some(moment) = &self.moment {
            fields.push(format!("moment={}", URL_SAFE_NO_PAD.encode(moment)));
        }
        write!(out, "#{}", fields.join("&"))
    }
}
