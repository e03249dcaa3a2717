//! The entries of a log as a row of chips, and the discarded entries that branch off it.

use laggard_lab::{Snapshot, text::clip};
use laggard_run::check::pluralize;
use laggard_sim::{
    KeyId, NodeId, SimDuration,
    data::{ConflictResolution, Version},
    protocol::{DiscardedBranch, LogEntryView, LogView},
};
use ratatui::{
    style::Modifier,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;

use crate::{
    terminal::theme::{ColourRole, Styles},
    tui::cluster::labels::ValueLabels,
};

/// The widest value on an entry.
const MAX_VALUE_WIDTH: usize = 12;
/// A row of this width begins with the word `log`.
const LABELLED_WIDTH: usize = 16;
/// Grey entries name their keys only if this many entries still fit.
const NAMED_ENTRIES: usize = 3;
/// A discarded branch of this width names the keys of its grey entries.
const NAMED_BRANCH_WIDTH: usize = 68;
/// A discarded branch stays at least this long, and then until the replica has a newer write.
const BRANCH_LIFETIME: SimDuration = SimDuration::secs(5);

/// The keys that have cards. Entries of other keys are grey.
pub(super) struct ShownKeys(Vec<(KeyId, ValueLabels)>);

impl ShownKeys {
    pub(super) fn new(snapshot: &Snapshot, keys: impl IntoIterator<Item = KeyId>) -> Self {
        let labelled = |key| (key, ValueLabels::of(snapshot, key));
        Self(keys.into_iter().map(labelled).collect())
    }

    /// Returns the short text of a version's value, or `None` if its key is not shown.
    pub(super) fn text_of(&self, version: &Version) -> Option<String> {
        let (_, labels) = self.0.iter().find(|(key, _)| *key == version.key)?;
        Some(labels.text(&version.value))
    }

    fn contains(&self, key: KeyId) -> bool {
        self.0.iter().any(|(shown, _)| *shown == key)
    }
}

/// Makes the chips of log entries.
#[derive(Clone, Copy)]
pub(super) struct EntryChips<'a> {
    pub(super) snapshot: &'a Snapshot,
    pub(super) styles: Styles<'a>,
    pub(super) keys: &'a ShownKeys,
}

/// The last entries of one log.
pub(super) struct EntryRow {
    pub(super) line: Line<'static>,
    /// The number of each visible entry, and the column of the last digit of that number.
    anchors: Vec<(u64, usize)>,
}

impl EntryRow {
    /// Returns the column at which something hangs from an entry, or `None` if the entry is not visible.
    pub(super) fn anchor(&self, number: u64) -> Option<usize> {
        let anchor = self.anchors.iter().find(|(known, _)| *known == number);
        anchor.map(|(_, column)| *column)
    }
}

impl EntryChips<'_> {
    /// Returns as many of the last entries as fit into `width` columns.
    pub(super) fn row(self, log: &LogView, width: usize) -> EntryRow {
        let mut line = Line::default();
        if width >= LABELLED_WIDTH || log.entries.is_empty() {
            line.push_span(self.styles.span("log ", ColourRole::Dim));
        }
        let mut anchors = Vec::new();
        if log.entries.is_empty() {
            let text = match log.length {
                0 => "empty".to_owned(),
                length => format!("at #{length}"),
            };
            line.push_span(self.styles.span(text, ColourRole::Dim));
            return EntryRow { line, anchors };
        }
        let mut free = (width + 1).saturating_sub(line.width());
        let named_width = |entry| self.label(entry, MAX_VALUE_WIDTH, true).width() + 3;
        let last_entries = log.entries.iter().rev().take(NAMED_ENTRIES);
        let names_keys = last_entries.map(named_width).sum::<usize>() <= free;
        let mut value_width = MAX_VALUE_WIDTH;
        let mut chips = Vec::new();
        for entry in log.entries.iter().rev() {
            let chip = |value_width| {
                let label = self.label(entry, value_width, names_keys);
                self.chip(entry, label, entry.number <= log.applied)
            };
            // The newest entry shortens its value. Older entries drop theirs.
            while value_width > 0 && chip(value_width).width() >= free {
                value_width = if chips.is_empty() && value_width > 3 {
                    value_width - 1
                } else {
                    0
                };
            }
            let chip = chip(value_width);
            let Some(left) = free.checked_sub(chip.width() + 1) else {
                break;
            };
            free = left;
            chips.push((entry.number, chip));
        }
        for (number, chip) in chips.into_iter().rev() {
            if !anchors.is_empty() {
                line.push_span(" ");
            }
            anchors.push((number, line.width() + 1 + number.to_string().len()));
            line.push_span(chip);
        }
        EntryRow { line, anchors }
    }

    fn label(self, entry: &LogEntryView, value_width: usize, names_keys: bool) -> String {
        let text = match self.keys.text_of(&entry.version) {
            Some(text) => text,
            None if names_keys => self.snapshot.key_name(entry.version.key).to_owned(),
            None => String::new(),
        };
        if text.is_empty() || value_width == 0 {
            return format!("#{}", entry.number);
        }
        // Two numbers side by side would look like one.
        let colon = if text.starts_with(|first: char| first.is_ascii_digit()) {
            ":"
        } else {
            ""
        };
        format!("#{}{colon} {}", entry.number, clip(&text, value_width, "…"))
    }

    fn chip(self, entry: &LogEntryView, label: String, is_applied: bool) -> Span<'static> {
        let is_shown = self.keys.contains(entry.version.key);
        if !is_applied {
            let role = if is_shown {
                ColourRole::Text
            } else {
                ColourRole::Dim
            };
            // Without fills, square brackets are the outline of a chip.
            let text = if self.styles.has_fills() {
                format!("[{label}]")
            } else {
                format!("({label})")
            };
            self.styles.span(text, role)
        } else if is_shown {
            self.styles.chip(&entry.version.value.to_string(), label)
        } else {
            self.styles.grey_chip(label)
        }
    }

    /// Returns a discarded branch in `width` columns. It leaves its log at the column `anchor`. The second line is the
    /// note, if the first has no room for it.
    pub(super) fn branch(
        self,
        branch: &DiscardedBranch,
        anchor: usize,
        width: usize,
    ) -> (Line<'static>, Option<Vec<String>>) {
        let notes = branch_notes(branch, self.snapshot);
        let mut line = Line::from(vec![
            Span::raw(" ".repeat(anchor)),
            self.styles.span("╰─", ColourRole::Trouble),
        ]);
        let mut shown = 0;
        for entry in branch.entries.iter().take(3) {
            let chip = |value_width| {
                let label = self.label(entry, value_width, width >= NAMED_BRANCH_WIDTH);
                self.chip(entry, label, true)
                    .patch_style(Modifier::CROSSED_OUT)
            };
            let free = width.saturating_sub(line.width() + 1);
            let mut forms = [MAX_VALUE_WIDTH, 5, 0].into_iter().map(chip);
            let Some(chip) = forms.find(|chip| chip.width() <= free) else {
                break;
            };
            line.push_span(" ");
            line.push_span(chip);
            shown += 1;
        }
        if shown < branch.count && line.width() + 2 <= width {
            line.push_span(self.styles.span(" …", ColourRole::Dim));
        }
        let free = width.saturating_sub(line.width() + 1);
        let note = notes.iter().find(|note| note.width() <= free);
        let Some(note) = note else {
            return (line, Some(notes));
        };
        line.push_span(" ");
        line.push_span(self.styles.span(note, ColourRole::Trouble));
        (line, None)
    }
}

/// Returns what a discarded branch has cost, the longest form first.
fn branch_notes(branch: &DiscardedBranch, snapshot: &Snapshot) -> Vec<String> {
    let is_lost = |entry: &&LogEntryView| {
        let mut losses = snapshot.losses.iter();
        losses.any(|loss| loss.write == entry.version.id)
    };
    let lost = branch.entries.iter().filter(is_lost).count() as u64;
    let writes = pluralize(branch.count, "write");
    if lost == 0 {
        return vec![format!("× discarded {writes}"), "× discarded".to_owned()];
    }
    let mut notes = Vec::new();
    // Of a long branch only the first entries are known.
    if branch.count == branch.entries.len() as u64 {
        let acknowledged = pluralize(lost, "acknowledged write");
        notes.push(format!("× discarded: {acknowledged} LOST"));
        notes.push(format!("× {acknowledged} LOST"));
        notes.push(format!("× {} LOST", pluralize(lost, "write")));
    } else {
        notes.push(format!("× discarded {writes}, acknowledged ones LOST"));
    }
    notes.push("× LOST".to_owned());
    notes
}

/// Returns the branch that `node` has discarded, while that is news and the replica has not got it back.
pub(super) fn recent_branch<'a>(
    log: &'a LogView,
    node: NodeId,
    snapshot: &Snapshot,
) -> Option<&'a DiscardedBranch> {
    let branch = log.discarded.as_deref()?;
    let first = &branch.entries.first()?.version;
    let held = snapshot.run.simulation().held(node, first.key);
    let is_back = held.reflects(first, ConflictResolution::LogOrder)
        || log.entries.iter().any(|entry| entry.version.id == first.id);
    let is_old = snapshot.run.position().at.since(branch.at) >= BRANCH_LIFETIME;
    let has_newer_write = log.entries.last().is_some_and(|entry| {
        let record = snapshot
            .run
            .ledger()
            .record(entry.version.key, entry.version.id);
        record.is_none_or(|record| record.accepted.at > branch.at)
    });
    if is_back || is_old && has_newer_write {
        return None;
    }
    Some(branch)
}
