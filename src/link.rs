//! A link opens a run in the web page or on the command line. Everything stands behind its `#`, so no server learns of it.
//!
//! ```text
//! #split-brain   #lesson%20quorum         the words of a command line
//! #preset=TEXT                            a preset of one's own
//! #split-brain&moment=TEXT&v=0.1.0        seed and commands up to one moment, and the version that ran them
//! ```
//!
//! `TEXT` is YAML in base64url (RFC 4648, section 5). A moment is the end of a saved session: see [`laggard_lab::saved`].

use std::fmt;

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use laggard_lab::{Snapshot, VERSION, saved};
use laggard_sim::{Seed, scenario::Scenario};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use thiserror::Error;

use crate::presets::{LESSON_PREFIX, builtin_presets, builtin_text};

const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_');

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RunLink {
    /// A command line without `laggard`.
    pub words: Vec<String>,
    /// The text of a preset that is not built in.
    preset: Option<String>,
    /// Seed, keys and script of a saved session.
    moment: Option<String>,
    pub version: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum LinkError {
    #[error("the `{0}` of this link is damaged. Was the link cut off when it was copied?")]
    Damaged(String),
    #[error("this link has a `moment`, but neither a `preset` nor the name of a built-in one")]
    NoPreset,
}

impl RunLink {
    /// True if an argument of the command line is a link, not a file or a name.
    pub fn is_link(argument: &str) -> bool {
        let has_scheme = ["http://", "https://", "file://"]
            .iter()
            .any(|scheme| argument.starts_with(scheme));
        argument.starts_with('#')
            || argument.contains(".html#")
            || has_scheme && argument.contains('#')
    }

    /// Reads the part behind the `#`. Unknown fields are ignored: a later version may have written them.
    pub fn parse(link: &str) -> Result<Self, LinkError> {
        let mut parsed = Self::default();
        for field in link
            .split_once('#')
            .map_or("", |(_, fragment)| fragment)
            .split('&')
        {
            let field = percent_decode_str(field).decode_utf8_lossy();
            let decode = |name: &str, text: &str| {
                let text = URL_SAFE_NO_PAD
                    .decode(text)
                    .ok()
                    .and_then(|bytes| String::from_utf8(bytes).ok());
                text.ok_or_else(|| LinkError::Damaged(name.into()))
            };
            match field
                .split_once('=')
                .filter(|(name, _)| name.chars().all(|c| c.is_ascii_lowercase()))
            {
                Some(("preset", text)) => parsed.preset = Some(decode("preset", text)?),
                Some(("moment", text)) => parsed.moment = Some(decode("moment", text)?),
                Some(("v", version)) => {
                    parsed.version = Some(version.replace(char::is_control, ""));
                }
                Some(_) => {}
                None => parsed
                    .words
                    .extend(field.split_whitespace().map(str::to_owned)),
            }
        }
        Ok(parsed)
    }

    /// A link to the beginning of a preset.
    pub fn to_preset(scenario: &Scenario, seed: Seed) -> Self {
        let builtin = builtin_presets()
            .map(|(name, _)| name)
            .find(|name| builtin_text(name) == Some(&scenario.text));
        let mut words: Vec<String> = builtin.into_iter().map(str::to_owned).collect();
        if seed == scenario.seed {
            let lesson = builtin.and_then(|name| name.strip_prefix(LESSON_PREFIX));
            words = lesson.map_or(words, |name| vec!["lesson".into(), name.into()]);
        } else {
            words.extend(["--seed".to_owned(), seed.0.to_string()]);
        }
        let preset = builtin.is_none().then(|| scenario.text.to_string());
        Self {
            words,
            preset,
            moment: None,
            version: Some(VERSION.into()),
        }
    }

    /// A link to the moment of a snapshot, with all commands before it.
    ///
    /// # Errors
    ///
    /// A sentence, if the session cannot be saved.
    pub fn to_moment(snapshot: &Snapshot) -> Result<Self, String> {
        let scenario = &snapshot.scenario;
        let log = snapshot.commands_so_far().map_err(|why| why.to_string())?;
        let session = saved::encode_session(scenario, snapshot.seed, log, snapshot.view.position)
            .map_err(|why| why.to_string())?;
        let (world, steps) = session.split_at(saved::session_world(&scenario.text).len());
        let moment = steps
            .split_inclusive('\n')
            .filter(|line| !line.trim_start().starts_with('#'))
            .collect();
        let is_same_world = |name: &&str| {
            builtin_text(name).is_some_and(|text| saved::session_world(text) == world)
        };
        let builtin = builtin_presets().map(|(name, _)| name).find(is_same_world);
        Ok(Self {
            words: builtin.into_iter().map(str::to_owned).collect(),
            preset: builtin.is_none().then(|| world.to_owned()),
            moment: Some(moment),
            version: Some(VERSION.into()),
        })
    }

    /// The preset or saved session that the link carries. `None` if its words say everything.
    pub fn preset_text(&self) -> Result<Option<String>, LinkError> {
        let Some(moment) = &self.moment else {
            return Ok(self.preset.clone());
        };
        // Without its last line a moment would be an earlier one.
        if !saved::is_complete(moment) {
            return Err(LinkError::Damaged("moment".into()));
        }
        let preset = self
            .preset
            .as_deref()
            .or_else(|| self.words.iter().find_map(|word| builtin_text(word)));
        Ok(Some(
            saved::session_world(preset.ok_or(LinkError::NoPreset)?) + moment,
        ))
    }
}

/// From the `#` on. The version comes before the long fields, so that a link that is cut off still has it.
impl fmt::Display for RunLink {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let escape = |text: &str| utf8_percent_encode(text, ESCAPED).to_string();
        let encode = |name: &str, text: Option<&String>| {
            text.map(|text| format!("{name}={}", URL_SAFE_NO_PAD.encode(text)))
        };
        let fields = [
            Some(escape(&self.words.join(" "))).filter(|words| !words.is_empty()),
            self.version
                .as_ref()
                .map(|version| format!("v={}", escape(version))),
            encode("preset", self.preset.as_ref()),
            encode("moment", self.moment.as_ref()),
        ];
        write!(
            out,
            "#{}",
            fields.into_iter().flatten().collect::<Vec<_>>().join("&")
        )
    }
}
