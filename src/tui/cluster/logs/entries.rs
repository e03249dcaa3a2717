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

/// The value on an entry is clipped to this width.
const MAX_VALUE_WIDTH: usize = 12;
/// From this width on, a row begins with the word `log`.
const LABELLED_WIDTH: usize = 16;
/// Grey entries name their keys only if this many entries still fit.
const NAMED_ENTRIES: usize = 3;
/// From this width on, a discarded branch names the keys of its grey entries.
const NAMED_BRANCH_WIDTH: usize = 68;
/// A discarded branch is shown for at least this long, and after that until the replica has a newer
/// write.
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

/// A discarded branch as a line of text.
pub(super) struct BranchRow {
    pub(super) line: Line<'static>,
    /// The forms of the branch's note if it did not fit on the line, or else nothing.
    pub(super) note_below: Vec<String>,
}

/// Whether the grey entries, whose keys have no cards, show the names of their keys.
#[derive(Clone, Copy, PartialEq, Eq)]
enum KeyNames {
    Shown,
    Omitted,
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
    /// Returns the column at which a branch or a token attaches to an entry, or `None` if the entry
    /// is not visible.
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
        let named_width = |entry| self.label(entry, MAX_VALUE_WIDTH, KeyNames::Shown).width() + 3;
        let last_entries = log.entries.iter().rev().take(NAMED_ENTRIES);
        let key_names = if last_entries.map(named_width).sum::<usize>() <= free {
            KeyNames::Shown
        } else {
            KeyNames::Omitted
        };

        let mut value_width = MAX_VALUE_WIDTH;
        let mut chips = Vec::new();
        for entry in log.entries.iter().rev() {
            let chip = |value_width| {
                let label = self.label(entry, value_width, key_names);
                if entry.number <= log.applied {
                    self.applied_chip(entry, label)
                } else {
                    self.received_chip(entry, &label)
                }
            };
            // If a chip does not fit, its value is shortened for the newest entry, and omitted for
            // an older entry.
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

    fn label(self, entry: &LogEntryView, value_width: usize, key_names: KeyNames) -> String {
        let text = match self.keys.text_of(&entry.version) {
            Some(text) => text,
            None if key_names == KeyNames::Shown => {
                self.snapshot.key_name(entry.version.key).to_owned()
            }
            None => String::new(),
        };
        if text.is_empty() || value_width == 0 {
            return format!("#{}", entry.number);
        }
        // A colon separates the entry's number from a value that begins with a digit.
        let colon = if text.starts_with(|first: char| first.is_ascii_digit()) {
            ":"
        } else {
            ""
        };
        format!("#{}{colon} {}", entry.number, clip(&text, value_width, "…"))
    }

    fn applied_chip(self, entry: &LogEntryView, label: String) -> Span<'static> {
        if self.keys.contains(entry.version.key) {
            self.styles.chip(&entry.version.value.to_string(), label)
        } else {
            self.styles.grey_chip(label)
        }
    }

    /// Returns an entry that is not applied yet, in brackets.
    fn received_chip(self, entry: &LogEntryView, label: &str) -> Span<'static> {
        let role = if self.keys.contains(entry.version.key) {
            ColourRole::Text
        } else {
            ColourRole::Dim
        };
        // In a theme without fills, applied entries already have square brackets.
        let text = if self.styles.has_fills() {
            format!("[{label}]")
        } else {
            format!("({label})")
        };
        self.styles.span(text, role)
    }

    /// Lays out a discarded branch in `width` columns. The branch forks from its log at the column
    /// `anchor`.
    pub(super) fn branch(self, branch: &DiscardedBranch, anchor: usize, width: usize) -> BranchRow {
        let key_names = if width >= NAMED_BRANCH_WIDTH {
            KeyNames::Shown
        } else {
            KeyNames::Omitted
        };
        let notes = branch_notes(branch, self.snapshot);
        let mut line = Line::from(vec![
            Span::raw(" ".repeat(anchor)),
            self.styles.span("╰─", ColourRole::Trouble),
        ]);

        let mut shown = 0;
        for entry in branch.entries.iter().take(3) {
            let chip = |value_width| {
                let label = self.label(entry, value_width, key_names);
                self.applied_chip(entry, label)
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
            return BranchRow {
                line,
                note_below: notes,
            };
        };
        line.push_span(" ");
        line.push_span(self.styles.span(note, ColourRole::Trouble));
        BranchRow {
            line,
            note_below: Vec::new(),
        }
    }
}

/// Returns the forms of a note that says which writes were lost with a discarded branch, the
/// longest first.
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
    // Only the first entries of a long branch are known, so its lost writes cannot be counted.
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

/// Returns the branch that `node` has discarded, if that was recent and the replica has not
/// received its writes again.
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
    if is_back || (is_old && has_newer_write) {
        return None;
    }
    Some(branch)
}
