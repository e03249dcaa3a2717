//! The entries of a log as a row of chips, followed by the entries that it has discarded.

use laggard_sim::{
    KeyId,
    data::Version,
    protocol::{DiscardedBranch, LogEntryView, LogView},
};
use laggard_support::text::{clip, join};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::MaskedSnapshot;
use unicode_width::UnicodeWidthStr;

use super::log_strip::{Entry, EntryContent, EntryRow, KeyNames, LogStrip, MAX_VALUE_WIDTH};
use crate::cluster::labels::ValueLabels;

/// The keys that have cards. Entries of other keys are grey.
pub(super) struct ShownKeys(Vec<(KeyId, ValueLabels)>);

impl ShownKeys {
    pub(super) fn new(snapshot: &MaskedSnapshot, keys: impl IntoIterator<Item = KeyId>) -> Self {
        let labelled = |key| (key, ValueLabels::of(snapshot, key));
        Self(keys.into_iter().map(labelled).collect())
    }

    /// Returns the short text of a version's value, or `None` if its key is not shown.
    pub(super) fn text_of(&self, version: &Version) -> Option<String> {
        let (_, labels) = self.0.iter().find(|(key, _)| *key == version.key)?;
        Some(labels.text(&version.value))
    }
}

/// Makes the chips of log entries.
#[derive(Clone, Copy)]
pub(super) struct EntryChips<'a> {
    pub(super) snapshot: &'a MaskedSnapshot,
    pub(super) styles: Styles<'a>,
    pub(super) keys: &'a ShownKeys,
}

impl EntryChips<'_> {
    /// Returns as many of the last entries as fit into `width` columns, and what was discarded.
    pub(super) fn row(self, log: &LogView, width: usize) -> EntryRow {
        let entries = log.entries.iter().map(|entry| self.entry(entry));
        let strip = LogStrip {
            entries: entries.collect(),
            applied: log.applied,
            committed: log.committed,
            styles: self.styles,
        };
        let branch = log.discarded.as_deref();
        let forms = branch.map_or_else(Vec::new, |branch| self.discarded_forms(branch));
        let fits = |form: &String| strip.least_width() + 1 + form.width() <= width;
        let Some(discarded) = forms.into_iter().find(fits) else {
            return strip.row(width);
        };
        let mut row = strip.row(width - discarded.width() - 1);
        if !row.line.spans.is_empty() {
            row.line.push_span(" ");
        }
        row.line
            .push_span(self.styles.span(discarded, ColourRole::Trouble));
        row
    }

    /// Returns the forms of the words for a discarded branch, the longest first. A sign alone would
    /// seem to be about the last entry that has stayed.
    fn discarded_forms(self, branch: &DiscardedBranch) -> Vec<String> {
        let labels = |width| {
            let entries = branch.entries.iter().map(|entry| self.entry(entry));
            join(entries.map(|it| it.label(width, KeyNames::Shown)), ", ")
        };
        let mut forms = Vec::new();
        if u64::try_from(branch.entries.len()) == Ok(branch.count) {
            forms.push(format!("discarded: {}", labels(MAX_VALUE_WIDTH)));
            forms.push(format!("discarded: {}", labels(0)));
        }
        forms.push(format!("{} discarded", branch.count));
        forms
    }

    fn entry(self, entry: &LogEntryView) -> Entry {
        let version = &entry.version;
        let content = match self.keys.text_of(version) {
            Some(text) if self.keys.0.len() > 1 => {
                let key = self.snapshot.key_name(version.key);
                EntryContent::Value {
                    colour: version.value.to_string(),
                    text: format!("{key}={text}"),
                    short: clip(key, MAX_VALUE_WIDTH / 2, "…"),
                }
            }
            Some(text) => EntryContent::Value {
                short: format!("v{}", version.number),
                colour: version.value.to_string(),
                text,
            },
            None => EntryContent::OtherKey(self.snapshot.key_name(version.key).to_owned()),
        };
        Entry {
            number: entry.number,
            content,
        }
    }
}
