//! A line being typed.

use std::collections::BTreeSet;

use laggard_lab::Snapshot;
use tui_input::{Input, InputRequest};

use crate::tui::{registry::Action, settings::SettingId};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PromptKind {
    Write,
    Read,
    Clock,
    Links,
    Setting(SettingId),
    /// The number of replicas of a new run.
    Replicas,
    /// Words that operations must have.
    Filter,
    /// What a replica must hold before the clock stops.
    Until,
}

#[derive(Debug, Clone)]
pub(crate) struct Prompt {
    pub(crate) kind: PromptKind,
    pub(crate) input: Input,
}

/// In bytes.
const MAX_LENGTH: usize = 400;

impl PromptKind {
    /// What a word of a filter may begin with.
    pub(crate) const FIELDS: [&str; 4] = ["client:", "key:", "kind:", "outcome:"];

    /// Label, names that may stand before `=`, and usage.
    fn info(self) -> (&'static str, &'static [&'static str], &'static str) {
        match self {
            Self::Write => (
                "write",
                &["key", "level", "by", "at"],
                "VALUE  key=K level=quorum by=CLIENT at=REPLICA",
            ),
            Self::Read => (
                "read",
                &["key", "level", "by", "at"],
                "key=K level=quorum by=CLIENT at=REPLICA",
            ),
            Self::Replicas => (
                "replicas",
                &[],
                "a number; Enter discards this run and its story, and begins a new run",
            ),
            Self::Clock => ("clock", &[], "how far ahead: +2s, -300ms, 0"),
            Self::Links => (
                "links",
                &["latency", "loss", "duplicate", "order", "link"],
                "latency=80ms loss=5% duplicate=1% order=fifo|any link=A-B",
            ),
            Self::Setting(setting) => (
                setting.name().trim_start(),
                &[],
                setting.parser().map_or("", |parser| parser.usage),
            ),
            Self::Filter => (
                "filter",
                &[],
                "words, or client:bob key:cart kind:read outcome:unknown; Enter keeps it, Esc drops it",
            ),
            Self::Until => (
                "run until",
                &["key"],
                "REPLICA holds VALUE, or REPLICA lacks VALUE; key=K; Tab goes through known values",
            ),
        }
    }

    pub(crate) fn label(self) -> &'static str {
        self.info().0
    }

    pub(crate) fn settings(self) -> &'static [&'static str] {
        self.info().1
    }

    pub(crate) fn usage(self) -> &'static str {
        self.info().2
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
        for character in text.chars().filter(|character| !character.is_control()) {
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

    /// Completes the word before the cursor: a setting, or after `=` the name of a replica, client or key. The next call goes
    /// on to the next word that fits.
    pub(crate) fn complete(&mut self, snapshot: &Snapshot) {
        let (before, word, _) = self.split_at_cursor();
        let replicas = || {
            snapshot
                .view
                .replicas
                .iter()
                .map(|replica| replica.name.to_string())
        };
        let candidates: Vec<String> = match word.split_once('=') {
            Some(("at", _)) => replicas().map(|name| format!("at={name}")).collect(),
            Some(("by", _)) => snapshot
                .view
                .active_clients()
                .map(|(_, client)| format!("by={}", client.name))
                .collect(),
            Some(("key", _)) => snapshot
                .view
                .keys
                .iter()
                .map(|key| format!("key={key}"))
                .collect(),
            Some(("level", _)) => ["one", "two", "three", "quorum", "all"]
                .map(|level| format!("level={level}"))
                .into(),
            Some(_) => Vec::new(),
            None if self.kind == PromptKind::Until => {
                match before.split_whitespace().collect::<Vec<_>>().as_slice() {
                    [] => replicas().collect(),
                    [_] => ["holds", "lacks"].map(str::to_owned).to_vec(),
                    [_, _] => known_values(snapshot),
                    [..] => vec!["key=".into()],
                }
            }
            None if self.kind == PromptKind::Filter => {
                PromptKind::FIELDS.map(str::to_owned).to_vec()
            }
            None => self
                .kind
                .settings()
                .iter()
                .map(|name| format!("{name}="))
                .collect(),
        };
        self.complete_with(&candidates);
    }

    /// The text before the word at the cursor, the word up to the cursor, and the rest.
    fn split_at_cursor(&self) -> (&str, &str, &str) {
        let text = self.text();
        let cursor = text.char_indices().nth(self.input.cursor());
        let (typed, after) = text.split_at(cursor.map_or(text.len(), |(offset, _)| offset));
        let (before, word) = typed.split_at(typed.rfind(' ').map_or(0, |space| space + 1));
        (before, word, after)
    }

    fn complete_with(&mut self, candidates: &[String]) {
        let (before, word, after) = self.split_at_cursor();
        let longer = candidates
            .iter()
            .find(|full| full.starts_with(word) && full.len() > word.len());
        let at = candidates.iter().position(|full| full == word);
        let following = || at.map(|at| &candidates[(at + 1) % candidates.len()]);
        if let Some(full) = longer.or_else(following) {
            let cursor = before.chars().count() + full.chars().count();
            self.input = Input::new(format!("{before}{full}{after}")).with_cursor(cursor);
        }
    }
}

/// Every value of the focused key that a replica holds.
fn known_values(snapshot: &Snapshot) -> Vec<String> {
    let key = snapshot.focus;
    let held = snapshot
        .view
        .replicas
        .iter()
        .flat_map(|replica| replica.held[key.index()].versions());
    held.map(|version| version.value.to_string())
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect()
}
