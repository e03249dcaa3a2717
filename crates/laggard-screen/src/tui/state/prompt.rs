//! A prompt: the line that the user types, with editing and completion.

use laggard_preset::settings::Setting;
use laggard_support::text::is_unsafe_to_show;
use laggard_view::Snapshot;
use tui_input::{Input, InputRequest};

use crate::tui::keys::Action;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PromptKind {
    Write,
    Read,
    Clock,
    Setting(&'static Setting),
    /// The filter of the Events tab.
    Filter,
}

#[derive(Debug, Clone)]
pub(crate) struct Prompt {
    pub(crate) kind: PromptKind,
    pub(crate) input: Input,
}

/// The longest line, in bytes.
const MAX_LENGTH: usize = 400;

impl PromptKind {
    /// The prefixes that a word of a filter may have.
    pub(crate) const FIELDS: [&str; 4] = ["client:", "key:", "kind:", "outcome:"];

    /// Returns the prompt whose fields a read, a write or a delete takes.
    pub(crate) fn of(action: Action) -> Option<Self> {
        match action {
            Action::Write | Action::WriteTyped => Some(Self::Write),
            Action::Read | Action::ReadTyped | Action::Delete => Some(Self::Read),
            _ => None,
        }
    }

    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Read => "read",
            Self::Clock => "clock",
            Self::Setting(setting) => setting.label,
            Self::Filter => "filter",
        }
    }

    /// Returns the names that may be typed before an `=`.
    pub(crate) fn settings(self) -> &'static [&'static str] {
        match self {
            Self::Write => &["key", "level", "by", "at", "if", "value"],
            Self::Read => &["key", "level", "by", "at"],
            Self::Clock | Self::Setting(_) | Self::Filter => &[],
        }
    }

    /// Returns the help text that is shown with the prompt.
    pub(crate) fn usage(self) -> &'static str {
        match self {
            Self::Write => {
                "VALUE  key=K level=quorum by=CLIENT at=REPLICA if=OLD_VALUE|last|absent"
            }
            Self::Read => "key=K level=quorum by=CLIENT at=REPLICA",
            Self::Clock => "how far ahead: +2s, -300ms, 0",
            Self::Setting(setting) => setting.parser.map_or("", |parser| parser.usage),
            Self::Filter => {
                "words, or client:bob key:cart kind:read outcome:unknown; Enter keeps it, Esc drops it"
            }
        }
    }
}

impl Prompt {
    pub(crate) fn new(kind: PromptKind, text: String) -> Self {
        Self {
            kind,
            input: Input::new(text),
        }
    }

    pub(crate) fn text(&self) -> &str {
        self.input.value()
    }

    /// Inserts text at the cursor, without its control characters.
    pub(crate) fn insert(&mut self, text: &str) {
        for character in text
            .chars()
            .filter(|character| !is_unsafe_to_show(*character))
        {
            if self.text().len() < MAX_LENGTH {
                self.input.handle(InputRequest::InsertChar(character));
            }
        }
    }

    pub(crate) fn edit_by(&mut self, action: Action) {
        let request = match action {
            Action::EraseBack => InputRequest::DeletePrevChar,
            Action::EraseForward => InputRequest::DeleteNextChar,
            Action::EraseWord => InputRequest::DeletePrevWord,
            Action::EraseAll => InputRequest::DeleteLine,
            Action::ToFirst => InputRequest::GoToStart,
            Action::ToLast => InputRequest::GoToEnd,
            Action::Left => InputRequest::GoToPrevChar,
            Action::Right => InputRequest::GoToNextChar,
            Action::WordLeft => InputRequest::GoToPrevWord,
            Action::WordRight => InputRequest::GoToNextWord,
            _ => return,
        };
        self.input.handle(request);
    }

    /// Completes the word before the cursor. If the word is complete already, replaces it with the
    /// next candidate.
    pub(crate) fn complete(&mut self, snapshot: &Snapshot) {
        let SplitLine {
            before,
            word,
            after,
        } = self.split_at_cursor();
        let candidates = self.completions(word, snapshot);

        let longer = candidates
            .iter()
            .find(|full| full.starts_with(word) && full.len() > word.len());
        let current = candidates.iter().position(|full| full == word);
        let completed = match (longer, current) {
            (Some(longer), _) => longer,
            (None, Some(index)) => &candidates[(index + 1) % candidates.len()],
            (None, None) => return,
        };
        let cursor = before.chars().count() + completed.chars().count();
        self.input = Input::new(format!("{before}{completed}{after}")).with_cursor(cursor);
    }

    /// Returns every word that may take the place of `word`.
    fn completions(&self, word: &str, snapshot: &Snapshot) -> Vec<String> {
        if let Some((name, _)) = word.split_once('=') {
            let values = argument_values(name, snapshot);
            return values
                .iter()
                .map(|value| format!("{name}={value}"))
                .collect();
        }
        match self.kind {
            PromptKind::Filter => PromptKind::FIELDS.map(str::to_owned).to_vec(),
            kind => kind
                .settings()
                .iter()
                .map(|name| format!("{name}="))
                .collect(),
        }
    }

    fn split_at_cursor(&self) -> SplitLine<'_> {
        let text = self.text();
        let cursor = text.char_indices().nth(self.input.cursor());
        let (typed, after) = text.split_at(cursor.map_or(text.len(), |(offset, _)| offset));
        let (before, word) = typed.split_at(typed.rfind(' ').map_or(0, |space| space + 1));
        SplitLine {
            before,
            word,
            after,
        }
    }
}

/// A typed line, divided around the word that ends at the cursor.
struct SplitLine<'a> {
    before: &'a str,
    word: &'a str,
    after: &'a str,
}

/// Returns the values that may follow `name=`.
fn argument_values(name: &str, snapshot: &Snapshot) -> Vec<String> {
    let view = &snapshot.view;
    match name {
        "at" => replica_names(snapshot),
        "by" => view
            .active_clients()
            .map(|(_, client)| client.name.to_string())
            .collect(),
        "if" => vec!["last".into(), "absent".into()],
        "key" => view.keys.iter().map(ToString::to_string).collect(),
        "level" => ["one", "two", "three", "quorum", "all"]
            .map(str::to_owned)
            .to_vec(),
        _ => Vec::new(),
    }
}

fn replica_names(snapshot: &Snapshot) -> Vec<String> {
    snapshot
        .view
        .replicas
        .iter()
        .map(|replica| replica.name.to_string())
        .collect()
}
