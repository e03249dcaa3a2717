//! Reads from the path of a submission who has handed it in.

use std::{ffi::OsStr, path::Path};

use laggard_practice::name_words;

/// A cell with more words than this is a comment rather than a name.
const MAX_NAME_WORDS: usize = 12;

/// What the path of a submission says about the student who sent it.
#[derive(Debug)]
pub(super) struct Sender {
    /// The account that uploaded the file, if a course platform has named the file.
    pub(super) account: Option<Account>,
    /// The name that the student gave the file.
    pub(super) file: String,
    /// The name of the folder that contains the file.
    pub(super) folder: String,
}

/// An account on a course platform. Students cannot choose this part of a path.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Account {
    /// With anonymous marking, the name is "Participant" in the language of the site.
    Moodle {
        name: String,
        participant: String,
    },
    Canvas {
        name: String,
        user: String,
    },
    AnonymousCanvas {
        id: String,
    },
}

impl Account {
    /// Returns the student's name as the platform writes it.
    pub(super) fn name(&self) -> Option<&str> {
        match self {
            Self::Moodle { name, .. } | Self::Canvas { name, .. } => Some(name),
            Self::AnonymousCanvas { .. } => None,
        }
    }

    /// Returns the text that identifies the account in a report.
    pub(super) fn label(&self) -> String {
        match self {
            Self::Moodle { name, participant } if name.contains(' ') => {
                format!("{name} (participant {participant})")
            }
            // A single word is usually "Participant", which already explains the number.
            Self::Moodle { name, participant } => format!("{name} {participant}"),
            Self::Canvas { name, user } => format!("{name} (Canvas ID {user})"),
            Self::AnonymousCanvas { id } => format!("anon_{id}"),
        }
    }

    /// Returns the name under which `file` is returned to this account. Moodle finds the recipient
    /// of an uploaded file by the prefix that it gave the submission.
    ///
    /// Source: `is_valid_filename_for_import` in Moodle's
    /// `mod/assign/feedback/file/importziplib.php`.
    pub(super) fn feedback_file(&self, file: &str) -> String {
        match self {
            Self::Moodle { name, participant } => {
                let name = name.replace('_', " ");
                format!("{name}_{participant}_assignsubmission_file_{file}")
            }
            Self::Canvas { name, user } => format!("{name}_{user}.{file}"),
            Self::AnonymousCanvas { id } => format!("anon_{id}.{file}"),
        }
    }
}

impl Sender {
    pub(super) fn of(path: &Path) -> Self {
        let name_of = |path: &Path| {
            let name = path.file_name().unwrap_or_default();
            name.to_string_lossy().into_owned()
        };
        let absolute = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        let folder = absolute.parent().map_or_default(name_of);
        let file = name_of(path);

        // The outermost name counts, because a student can choose the names inside their folder.
        let mut names = absolute.iter().map(OsStr::to_string_lossy);
        let moodle = names.find_map(|name| moodle_name(&name).map(|(account, _)| account));
        let (account, original_name) = match moodle {
            Some(account) => (
                Some(account),
                moodle_name(&file).map(|(_, original_name)| original_name),
            ),
            None => canvas_name(&file).unzip(),
        };
        let file = original_name.unwrap_or(file);
        Self {
            account,
            file,
            folder,
        }
    }

    /// Returns the file's name without its ending.
    pub(super) fn stem(&self) -> &str {
        self.file
            .rsplit_once('.')
            .map_or(&self.file, |(stem, _)| stem)
    }

    /// Returns the parts of the file's name that may be a student's name, the most reliable first.
    pub(super) fn possible_names(&self) -> [&str; 3] {
        let stem = self.stem();
        let before_dot = stem.split('.').next().unwrap_or(stem);
        [stem, without_copy_number(stem), before_dot]
    }
}

/// Removes the `-1` or ` (1)` with which a platform or a browser makes a name unique.
fn without_copy_number(stem: &str) -> &str {
    let split = stem.trim_end_matches(')').rsplit_once(['-', '(']);
    match split {
        Some((name, number)) if is_number(number) => name.trim_end(),
        _ => stem,
    }
}

/// Parses `NAME_PARTICIPANT_assignsubmission_PLUGIN`, which is either a folder or is followed by `_`
/// and the student's file name. Returns the account and that file name.
///
/// Source: `get_student_prefix` and `load_submissionplugin_filelist` in Moodle's
/// `mod/assign/classes/downloader.php`.
fn moodle_name(text: &str) -> Option<(Account, String)> {
    let (prefix, rest) = text.split_once("_assignsubmission_")?;
    let (name, participant) = prefix.rsplit_once('_')?;
    let original_name = rest
        .split_once('_')
        .map_or("", |(_, original_name)| original_name);
    let account = Account::Moodle {
        name: name.to_owned(),
        participant: participant.to_owned(),
    };
    is_number(participant).then(|| (account, original_name.to_owned()))
}

/// Parses `NAME_USER_ATTACHMENT_FILE` or `anon_ID_ATTACHMENT_FILE`. A late submission has `LATE_`
/// before `USER` or `anon`. Returns the account and the student's file name.
///
/// Source: `get_filename` and `add_upload_submission` in Canvas's `lib/content_zipper.rb`.
fn canvas_name(text: &str) -> Option<(Account, String)> {
    let words: Vec<&str> = text.split('_').collect();
    if let ["LATE", "anon", id, attachment, original_name @ ..]
    | ["anon", id, attachment, original_name @ ..] = &words[..]
        && is_number(attachment)
    {
        let id = (*id).to_owned();
        return Some((Account::AnonymousCanvas { id }, original_name.join("_")));
    }

    let mut pairs = words.windows(2);
    let user = pairs.position(|pair| pair.iter().all(|word| is_number(word)))?;
    let name = &words[..user];
    let name = name.strip_suffix(&["LATE"]).unwrap_or(name).join("_");
    // Canvas writes the name like `leeann`, so a name such as `Ann-Lee` does not come from Canvas.
    let is_sanitized = name
        .chars()
        .all(|c| !c.is_uppercase() && !" -.".contains(c));
    let account = Account::Canvas {
        name,
        user: words[user].to_owned(),
    };
    (user > 0 && is_sanitized).then(|| (account, words[user + 2..].join("_")))
}

pub(super) fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Splits a text before the digits at its end.
pub(super) fn split_number(text: &str) -> (&str, &str) {
    text.split_at(text.trim_end_matches(|c: char| c.is_ascii_digit()).len())
}

/// Returns a name in lower case, and turns `Lee, Ann` into `ann lee`.
pub(super) fn given_name_first(name: &str) -> String {
    match name.split_once(',') {
        Some((family, given)) => format!("{} {}", given.trim(), family.trim()).to_lowercase(),
        None => name.trim().to_lowercase(),
    }
}

/// Returns the letters and digits of a name, in lower case and without accents.
pub(super) fn spelling(name: &str) -> String {
    name_words(name).concat()
}

/// Returns the [`spelling`] of a name, beginning at each of its words in turn. `Lee, Ann` thus
/// matches both `Ann Lee` and Canvas's `leeann`.
pub(super) fn spellings(name: &str) -> Vec<String> {
    let words = name_words(name);
    if words.len() > MAX_NAME_WORDS {
        return Vec::new();
    }
    let rotated = |first: usize| [&words[first..], &words[..first]].concat().concat();
    (0..words.len()).map(rotated).collect()
}
