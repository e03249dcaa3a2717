//! A judged history as text or JSON, and its exit status.

mod json;

use std::fmt::Write as _;

use laggard_history::{
    History, ObjectHistory, OutcomeCounts,
    formats::{HistoryFormat, IgnoredPart},
    linear::{Budget, HistoryVerdict, ObjectVerdict, OverallVerdict},
    shortened_to,
};
use laggard_run::Outcome;
use laggard_support::text::pluralize;

use crate::cli::error::exit_code;

/// If a history has more keys than this, the report lists only the violated and undecided keys, up
/// to this number.
const MAX_KEYS: usize = 20;
/// The number of ignored parts that the text names. JSON has all.
const MAX_IGNORED: usize = 10;
/// Longer keys are shortened in the middle.
const MAX_KEY_LENGTH: usize = 100;

pub(super) struct JudgeReport<'a> {
    pub(super) name: &'a str,
    pub(super) format: HistoryFormat,
    pub(super) skipped: usize,
    pub(super) ignored: &'a [IgnoredPart],
    pub(super) history: &'a History,
    pub(super) verdict: &'a HistoryVerdict,
    pub(super) budget: Budget,
}

impl JudgeReport<'_> {
    pub(super) fn exit_code(&self) -> u8 {
        exit_code(match self.verdict.overall() {
            OverallVerdict::Holds => Outcome::Holds,
            OverallVerdict::Unknown => Outcome::Unknown,
            OverallVerdict::Violated => Outcome::Violated,
        })
    }

    fn objects(&self) -> impl Iterator<Item = (&ObjectHistory, &ObjectVerdict)> {
        self.history.objects.iter().zip(&self.verdict.verdicts)
    }

    fn key_label(&self, object: &ObjectHistory) -> String {
        match &object.key {
            Some(key) => format!("key {}", shortened_to(&key.to_string(), MAX_KEY_LENGTH)),
            None if self.verdict.consistency.is_local() => "the only key".to_owned(),
            None => "all keys together".to_owned(),
        }
    }

    fn has_many_keys(&self) -> bool {
        self.history.objects.len() > MAX_KEYS
    }

    pub(super) fn text(&self) -> String {
        let mut text = self.heading();
        let mut listed = 0;
        for (object, verdict) in self.objects() {
            let interesting = matches!(
                verdict,
                ObjectVerdict::Violated(_) | ObjectVerdict::Exhausted(_)
            );
            if self.has_many_keys() && (!interesting || listed == MAX_KEYS) {
                continue;
            }
            listed += 1;
            let why = verdict
                .reason(self.budget)
                .map_or_else(String::new, |why| format!(": {why}"));
            let _ = writeln!(
                text,
                "  {:<8}  {}{why}",
                verdict.overall().name(),
                self.key_label(object)
            );
            if let ObjectVerdict::Violated(Some(witness)) = verdict {
                for line in witness.lines(object) {
                    let _ = writeln!(text, "    {line}");
                }
            }
        }

        let _ = writeln!(text, "{}", self.verdict.sentence(self.history));
        text
    }

    /// Returns the lines that say what was read, skipped and ignored, with the caveat of the format.
    fn heading(&self) -> String {
        let OutcomeCounts {
            ok,
            failed,
            unknown,
        } = self.history.counts;
        let name = self.name;
        let model = self.history.model.name();
        let format = self.format.name();
        let ok = pluralize(ok as u64, "operation");
        let counts = format!("{ok} ok, {failed} failed, {unknown} of unknown outcome");
        let mut text = format!("{name}: {model}, read as {format}; {counts}");

        if self.skipped > 0 {
            let is_etcd = self.format == HistoryFormat::Etcd;
            let which = if is_etcd {
                "that show no present value"
            } else {
                "that belong to no client"
            };
            let _ = write!(text, "; {} {which} skipped", self.skipped);
        }
        for (index, IgnoredPart { what, line }) in self.ignored.iter().enumerate() {
            let _ = match index {
                0 => write!(text, "; ignored: {what} (line {line})"),
                1..MAX_IGNORED => write!(text, ", {what} (line {line})"),
                MAX_IGNORED => write!(text, " and {} more", self.ignored.len() - index),
                _ => break,
            };
        }
        text.push('\n');
        if let Some(caveat) = self.format.caveat() {
            let _ = writeln!(text, "{caveat}");
        }
        text
    }
}
