//! Decides which rules a row has room for, and in which form.
//!
//! The room goes first to the short forms of the settings that the user has changed, then to those
//! of the other rules, then to the long forms, and last to the rules that have no short form.

use laggard_preset::settings::Setting;
use laggard_support::text::join;
use unicode_width::UnicodeWidthStr;

pub(super) const SEPARATOR: &str = " · ";

/// A statement about the cluster, or a part of one, in a long and a short form.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Rule {
    pub(super) long: String,
    /// The form for a narrow row. It is empty if the rule is left out there.
    pub(super) short: String,
    /// For a rule that says what an operation waits for, the long form without its verb.
    pub(super) without_verb: Option<String>,
    /// The setting that a click on the statement opens.
    pub(super) setting: Option<&'static Setting>,
    pub(super) rank: Rank,
}

/// How much a rule needs to be stated.
#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rank {
    /// The user has changed its setting.
    Changed,
    #[default]
    Usual,
    /// The picture shows it too.
    Redundant,
}

/// The rules that a row shows, each with its text.
pub(super) struct FittedRules<'a> {
    rules: &'a [Rule],
    width: usize,
    /// The text of each rule, or `None` if it is left out.
    texts: Vec<Option<&'a str>>,
}

impl<'a> FittedRules<'a> {
    /// Fits `rules` into `width` columns.
    pub(super) fn new(rules: &'a [Rule], width: usize) -> Self {
        let mut row = Self {
            rules,
            width,
            texts: rules.iter().map(|rule| Some(&*rule.long)).collect(),
        };
        if row.fits() {
            return row;
        }
        row.texts.fill(None);
        let changed = row.indices(|rule| rule.rank == Rank::Changed);
        let usual = row.indices(|rule| rule.rank == Rank::Usual && !rule.short.is_empty());
        let mut has_all = true;
        for &index in changed.iter().chain(&usual) {
            if !row.try_form(&[index], Rule::shortest) {
                has_all = false;
                break;
            }
        }

        // The levels of writes and reads are compared with each other, so they have the same form.
        let levels = row.indices(|rule| rule.without_verb.is_some());
        let mut is_all_long = true;
        // The first rule changes least often, so it is the last to get its long form.
        for index in changed.into_iter().chain(usual.into_iter().rev()) {
            let mut group = if levels.contains(&index) {
                levels.clone()
            } else {
                vec![index]
            };
            group.retain(|index| row.texts[*index].is_some());
            is_all_long &= row.try_form(&group, |rule| &rule.long);
        }
        if row.hidden_changes().is_empty() {
            row.add_dispensable(has_all && is_all_long);
        }
        row
    }

    /// Adds the redundant rules and, if no other rule has been shortened, those without a short form.
    fn add_dispensable(&mut self, is_all_long: bool) {
        for index in self.indices(|rule| rule.rank == Rank::Redundant) {
            if self.try_form(&[index], Rule::shortest) {
                self.try_form(&[index], |rule| &rule.long);
            }
        }
        for index in self.indices(|rule| rule.rank == Rank::Usual && rule.short.is_empty()) {
            if !is_all_long || !self.try_form(&[index], |rule| &rule.long) {
                break;
            }
        }
    }

    /// Returns the changed settings for which there is no room.
    pub(super) fn hidden_changes(&self) -> Vec<&'a Rule> {
        let rules = self.rules.iter().zip(&self.texts);
        rules
            .filter(|(rule, text)| rule.rank == Rank::Changed && text.is_none())
            .map(|(rule, _)| rule)
            .collect()
    }

    /// Returns the rules that are shown, from left to right.
    pub(super) fn shown(&self) -> Vec<(&'a Rule, String)> {
        let rules = self.rules.iter().zip(&self.texts);
        let mut shown: Vec<_> = rules
            .filter_map(|(rule, text)| Some((rule, (*text)?.to_owned())))
            .collect();
        if row_width(&shown) > self.width {
            // Leave out the second verb in "write waits for 2 · read waits for 1".
            let with_verb = shown
                .iter_mut()
                .filter(|(rule, text)| *text == rule.long)
                .filter_map(|(rule, text)| Some((text, rule.without_verb.as_ref()?)));
            for (text, without_verb) in with_verb.skip(1) {
                text.clone_from(without_verb);
            }
        }
        shown
    }

    fn fits(&self) -> bool {
        row_width(&self.shown()) <= self.width
    }

    fn indices(&self, is_wanted: impl Fn(&Rule) -> bool) -> Vec<usize> {
        let indices = 0..self.rules.len();
        indices
            .filter(|index| is_wanted(&self.rules[*index]))
            .collect()
    }

    /// Gives some rules another form, unless the row would get too long. Returns true if it did.
    fn try_form(&mut self, indices: &[usize], form: fn(&Rule) -> &str) -> bool {
        let before = self.texts.clone();
        for &index in indices {
            self.texts[index] = Some(form(&self.rules[index]));
        }
        let fits = self.fits();
        if !fits {
            self.texts = before;
        }
        fits
    }
}

impl Rule {
    fn shortest(&self) -> &str {
        if self.short.is_empty() {
            &self.long
        } else {
            &self.short
        }
    }
}

fn row_width(shown: &[(&Rule, String)]) -> usize {
    join(shown.iter().map(|(_, text)| text), SEPARATOR).width()
}
