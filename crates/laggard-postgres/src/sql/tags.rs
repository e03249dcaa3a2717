//! The comment in sqlcommenter's format that says where a statement comes from.
//! `docs/detector-reference.md` lists its keys.

use std::fmt::{self, Display, Formatter};

use laggard_support::text::is_unsafe_to_show;
use percent_encoding::percent_decode_str;
use serde::Serialize;

use crate::options::Port;

const MAX_CALLERS: usize = 5;
const MAX_VALUE_LENGTH: usize = 2_000;
const LIBRARY_FOLDERS: [&str; 2] = ["site-packages/", "node_modules/"];

/// A place in the application's code.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Frame {
    /// The path, usually relative to the folder in which the run began.
    pub file: String,
    /// The number of the line, from 1.
    pub line: Option<u32>,
    /// The name of the function, which may be empty.
    pub function: String,
}

impl Frame {
    /// Parses `FILE:LINE:FUNCTION`.
    fn parse(text: &str) -> Self {
        let mut parts = text.splitn(3, ':');
        Self {
            file: parts.next().unwrap_or_default().to_owned(),
            line: parts.next().and_then(|line| line.parse().ok()),
            function: parts.next().unwrap_or_default().to_owned(),
        }
    }

    /// Returns the innermost of `frames` that is not in a library, or else the innermost.
    pub(crate) fn nearest_in_project(frames: &[Self]) -> Option<&Self> {
        let is_own = |frame: &&Self| {
            !LIBRARY_FOLDERS
                .iter()
                .any(|folder| frame.file.contains(folder))
        };
        frames.iter().find(is_own).or(frames.first())
    }
}

impl Display for Frame {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.file)?;
        if let Some(line) = self.line {
            write!(f, ":{line}")?;
        }
        if !self.function.is_empty() {
            write!(f, " in {}", self.function)?;
        }
        Ok(())
    }
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Tags {
    /// The place of the statement, and then its callers.
    pub(crate) frames: Vec<Frame>,
    /// The line of the test that has called the application.
    pub(crate) test_line: Option<String>,
    /// Where the application meant to send the statement.
    pub(crate) role: Option<Port>,
    /// Whether the statement is meant for the replica, but is a test's own check or fixture.
    pub(crate) is_test_code: bool,
    /// Whether a comment mentions `db_role` in a form that names no role.
    pub(crate) has_unknown_role: bool,
    /// Whether the application meant to send the statement as another user than the connection's.
    pub(crate) has_other_user: bool,
}

impl Tags {
    pub(super) fn parse(comments: &str) -> Self {
        let mut tags = Self::default();
        let mut place = Frame::default();
        let mut rest = comments;
        while let Some((before, after)) = rest.split_once("='")
            && let Some((value, after)) = after.split_once('\'')
        {
            rest = after;
            let value = percent_decode_str(value).decode_utf8_lossy();
            let value: String = value
                .chars()
                .filter(|character| !is_unsafe_to_show(*character))
                .take(MAX_VALUE_LENGTH)
                .collect();
            match before
                .rsplit([',', '*', '-', ' ', '\t', '\n'])
                .next()
                .unwrap_or_default()
            {
                "file" => place.file = value,
                "line" => place.line = value.parse().ok(),
                "function" => place.function = value,
                "callers" => {
                    tags.frames = value
                        .split_terminator('|')
                        .take(MAX_CALLERS)
                        .map(Frame::parse)
                        .collect();
                }
                "test_line" => tags.test_line = Some(value),
                "db_role" if value == "replica" => tags.role = Some(Port::Replica),
                "db_role" if value == "primary" => tags.role = Some(Port::Primary),
                "db_role" if value == "test" => {
                    tags.role = Some(Port::Replica);
                    tags.is_test_code = true;
                }
                "db_user" => tags.has_other_user = true,
                _ => {}
            }
        }
        tags.has_unknown_role = tags.role.is_none()
            && comments
                .split([',', '*', '-', ' ', '=', ':'])
                .any(|word| word == "db_role");
        if !place.file.is_empty() {
            tags.frames.insert(0, place);
        }
        tags
    }

    /// Returns the file and the function of each frame. Unlike lines, they survive most edits.
    pub(crate) fn functions(&self) -> impl Iterator<Item = [&str; 2]> {
        self.frames
            .iter()
            .map(|frame| [frame.file.as_str(), frame.function.as_str()])
    }

    /// Returns false if the places show that no single call has sent both statements.
    pub(crate) fn may_share_call_with(&self, other: &Self) -> bool {
        if let (Some(own), Some(theirs)) = (&self.test_line, &other.test_line)
            && own != theirs
        {
            return false;
        }
        self.frames.is_empty()
            || other.frames.is_empty()
            || self
                .functions()
                .any(|own| other.functions().any(|theirs| own == theirs))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_decoded_and_other_keys_are_ignored() {
        let tags =
            Tags::parse("/*route='%2F'*/ /*callers='b.rb:7:B::go',file='app%2Fa.rb%1B',line='3'*/");
        let frames: Vec<String> = tags.frames.iter().map(Frame::to_string).collect();
        assert_eq!(frames, ["app/a.rb:3", "b.rb:7 in B::go"]);
    }
}
