//! Decides what the line of a search means. The first of these that fits is selected:
//!
//! ```text
//! a setting and its value           loss 5%
//! the name of an entry              read repair
//! settings as on a blackboard       N=5 W=3 R=3
//! a phrase of known words           bring lima back
//! a part of a name                  redis-f
//! a phrase with unknown words       write hello
//! ```
//!
//! Otherwise nothing is selected, even if some entries mention the words.

use laggard_live::Snapshot;

use crate::tui::{
    phrases::{is_command, readings, split_words},
    state::{FilterList, ListChoice, ListEntry, ListKind, Overlay, Ui},
    word_search::{MatchRank, Query},
};

/// Stands above the results of a line that is not understood. As a heading, it cannot be chosen.
const NOT_UNDERSTOOD: &str = "Nothing has that name. Down chooses among these:";

impl Ui {
    /// Puts the entry that the typed line stands for before the results of the open search.
    pub(super) fn read_typed_line(&mut self, snapshot: &Snapshot) {
        let entry = match &self.overlay {
            Overlay::Choice(kind, list) if !list.index.is_empty() && list.is_filtered() => {
                self.typed_entry(*kind, list, snapshot)
            }
            _ => return,
        };
        if let Overlay::Choice(_, list) = &mut self.overlay {
            list.typed_entry = entry.map(Box::new);
        }
    }

    /// Returns the entry to select, or `None` if that is the first result of the search.
    fn typed_entry(
        &self,
        kind: ListKind,
        list: &FilterList,
        snapshot: &Snapshot,
    ) -> Option<ListEntry> {
        let text = list.filter();
        let index = &list.index;
        let mut refused = match self.typed_setting_entry(text, index, snapshot) {
            Some(Ok(entry)) => return Some(entry),
            Some(Err(why)) => Some(why),
            None => None,
        };
        let query = Query::new(text);
        let first = list.matches_in_index().next();
        // Among the presets, a term or a setting stands for the first preset that shows it.
        let is_preset = |entry: &&ListEntry| matches!(entry.choice, ListChoice::Preset(_));
        if kind == ListKind::Preset
            && first.is_some_and(|entry| {
                !is_preset(&entry) && !matches!(entry.choice, ListChoice::Action(_))
            })
            && let Some(preset) = list.matches_in_index().find(is_preset)
        {
            return Some(preset.clone());
        }
        let first_rank = first.and_then(|entry| {
            let rank = entry.match_rank(&query)?;
            entry.is_meant_by(&query, rank).then_some(rank)
        });
        // Help defines a word such as "partition", and the palette carries it out.
        let is_command = kind == ListKind::Palette && is_command(&query);
        let is_name = !is_command && first_rank.is_some_and(|rank| rank <= MatchRank::Synonym);
        if is_name && refused.is_none() {
            return None;
        }

        let words = split_words(text, self.selection.replica, snapshot);
        match self.setting_line_entry(&words, snapshot) {
            Some(Ok(entry)) => return Some(entry),
            Some(Err(why)) => refused = Some(why),
            None => {}
        }
        // Among the presets, a word is a topic to look for, and not a thing to do.
        let is_browsing = kind == ListKind::Preset && first.is_some();
        let is_understood = refused.is_none() && (is_browsing || first_rank.is_some());
        let mut readings = readings(&words);
        readings.retain(|reading| !is_understood || (reading.is_certain && !is_browsing));
        let wish = (readings.iter()).find_map(|it| self.wish_entry(it, &words, index, snapshot));
        if wish.is_some() || is_understood {
            return wish;
        }
        match refused {
            Some(why) => Some(ListEntry::new(
                ListChoice::Refused(why.clone()),
                text.trim(),
                why.to_string(),
            )),
            None => first.map(|_| ListEntry::heading(NOT_UNDERSTOOD)),
        }
    }
}
