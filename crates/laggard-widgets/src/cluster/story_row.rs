//! The row that keeps the user's last commands and their outcomes on the screen.
//!
//! ```text
//! tokyo crashed › Ann's write of green REFUSED › Ann read blue
//! ```
//!
//! The row appears with the third command, or as soon as an operation has left the row above the
//! cards or the primary has changed. It gives a verdict only if no card shows it, and leaves out
//! the operations of traffic and of phones. The ribbons replace it if they have room for their
//! marks, and it is hidden in a comparison and while a script speaks.
//!
//! A full row first leaves out where and how quickly each operation was answered, then what its
//! neighbours imply. To keep a fault, it then only counts the oldest operations after that fault, as
//! in `3 writes`. Last, it leaves out the oldest commands.

use std::mem::take;

use laggard_explain::sentences::CommandLabel;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    action::{Command, NodeFault},
    protocol::primary::PromotionCause,
};
use laggard_support::text::pluralize;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{
    Highlight, MaskedSnapshot, OperationPart, RepairMechanism, Story, StoryEntry, Topic,
    VerdictKind,
};
use ratatui::text::Line;

use super::clauses::{Clause, Clauses, Detail};
use crate::{
    drawn::{Drawn, Statement},
    lanes::verdict::LaneVerdict,
};

/// No row has room for more entries than this, unless it only counts some.
const MAX_ENTRIES: usize = 12;
/// From this number of the user's actions on, the picture no longer shows their order.
const MIN_ACTIONS: usize = 3;

/// The story of a run in one row.
pub struct StoryRow<'a> {
    words: Clauses<'a>,
    drawn: &'a Drawn,
    story: Story<'a>,
}

impl<'a> StoryRow<'a> {
    /// Returns `None` while the picture, which has `drawn` so much, still shows the whole
    /// [story](MaskedSnapshot::story).
    pub fn new(snapshot: &'a MaskedSnapshot, drawn: &'a Drawn, styles: Styles<'a>) -> Option<Self> {
        let story = snapshot.story()?;
        let present = &snapshot.highlights().present;
        let has_past = story.entries.iter().any(|entry| match entry {
            StoryEntry::Operation(operation, ..) => !present.contains(&operation.op),
            StoryEntry::Promoted(..) => true,
            _ => false,
        });
        (story.actions >= MIN_ACTIONS || has_past).then(|| Self {
            words: Clauses::new(snapshot, styles),
            drawn,
            story,
        })
    }

    /// Returns as many of the last entries as fit `width`, in as much detail as then fits. Returns
    /// `None` if not even one fits.
    pub fn line(&self, width: u16) -> Option<Statement> {
        let entries = self.story.entries.iter();
        let entries: Vec<&StoryEntry<'_>> = entries.filter(|it| !self.repeats_card(it)).collect();
        let oldest_fault = entries.iter().position(|entry| is_fault(entry));
        let skipped = entries.len().saturating_sub(MAX_ENTRIES);
        let skipped = oldest_fault.map_or(skipped, |fault| fault.min(skipped));
        let entries = &entries[skipped..];
        let mut clauses: Vec<Clause> = entries.iter().map(|entry| self.clause(entry)).collect();
        mark_implied(entries, &mut clauses);
        // The row begins at `first`, and only counts the operations from there to `told`.
        let fitting = |first: usize, told: usize, detail| {
            let counted = self.count_operations(&entries[first..told], &clauses[first..told]);
            let shown: Vec<&Clause> = counted.iter().chain(&clauses[told..]).collect();
            let line = self.join(&shown, self.story.is_whole && skipped + first == 0, detail);
            (line.width() <= width.into()).then_some(line)
        };
        let last = entries.len().checked_sub(1)?;
        let mut starts = (0..=last).filter(|at| *at == 0 || clauses[at - 1] != clauses[*at]);
        let (first, told) = starts.find_map(|first| {
            let fits = |told: &usize| fitting(first, *told, Detail::Least).is_some();
            let told = if is_fault(entries[first]) && fits(&last) {
                (first..=last).find(fits)
            } else {
                (last - first < MAX_ENTRIES && fits(&first)).then_some(first)
            };
            Some((first, told?))
        })?;
        let line = [Detail::Full, Detail::Placed, Detail::Brief, Detail::Least]
            .into_iter()
            .find_map(|detail| fitting(first, told, detail))?;

        let mut items = Vec::new();
        for entry in &entries[told..] {
            // A request does not tell the outcome.
            if let StoryEntry::Operation(operation, part, verdict) = entry
                && *part != OperationPart::Request
            {
                items.push(Highlight::Operation(operation.op));
                if verdict.is_some() && !self.is_on_card(operation) {
                    items.push(Highlight::Verdict(operation.op));
                }
            }
        }
        Some(Statement { line, items })
    }

    /// Returns the `clauses` of the commands and promotions among `entries`, and between them the
    /// number of requests.
    fn count_operations(&self, entries: &[&StoryEntry<'_>], clauses: &[Clause]) -> Vec<Clause> {
        let mut kept = Vec::new();
        let mut requests = Vec::new();
        for (entry, clause) in entries.iter().zip(clauses) {
            match entry {
                StoryEntry::Command(_) | StoryEntry::Promoted(..) => {
                    kept.extend(self.count_clause(&take(&mut requests)));
                    kept.push(clause.clone());
                }
                StoryEntry::Operation(it, OperationPart::Whole | OperationPart::Request, _) => {
                    requests.push(*it);
                }
                StoryEntry::Operation(..) | StoryEntry::Ignored(..) | StoryEntry::CaughtUp(..) => {}
            }
        }
        kept.extend(self.count_clause(&requests));
        kept
    }

    /// Returns words such as `2 writes` or `1 failed read`, or `None` if there is no request.
    fn count_clause(&self, requests: &[&RunOperation]) -> Option<Clause> {
        let is_read = requests.first()?.act.is_read();
        let noun = if requests.iter().any(|it| it.act.is_read() != is_read) {
            "request"
        } else if is_read {
            "read"
        } else {
            "write"
        };
        let have_failed = requests
            .iter()
            .all(|it| it.answer.is_some() && !it.has_succeeded());
        let adjective = if have_failed { "failed " } else { "" };
        let text = pluralize(requests.len() as u64, &format!("{adjective}{noun}"));
        Some(self.words.start(None, text))
    }

    /// Returns true if the picture has the verdict on an operation.
    fn is_on_card(&self, operation: &RunOperation) -> bool {
        self.drawn.has(Highlight::Verdict(operation.op))
    }

    /// Returns true for an entry that tells nothing but a verdict which the picture has.
    fn repeats_card(&self, entry: &StoryEntry<'_>) -> bool {
        matches!(entry,
            StoryEntry::Operation(operation, OperationPart::Answer | OperationPart::Verdict, Some(_))
                if self.is_on_card(operation))
    }

    /// Joins clauses, and counts equal ones. Clauses that follow each other share their subject.
    fn join(&self, clauses: &[&Clause], is_whole: bool, detail: Detail) -> Line<'static> {
        let mut line = Line::default();
        if !is_whole {
            line.push_span(self.words.styles.span("… ", ColourRole::Dim));
        }
        let mut last_subject = None;
        for (index, equal) in clauses
            .chunk_by(PartialEq::eq)
            .filter(|equal| equal[0].least <= detail)
            .enumerate()
        {
            let clause = &equal[0];
            let subject = clause.subject.as_ref();
            let continues = subject.is_some() && subject == last_subject;
            if continues {
                line.push_span(self.words.text(", "));
            } else if index > 0 {
                line.push_span(self.words.styles.span(" › ", ColourRole::Accent));
            }
            if let Some(subject) = subject
                && !continues
            {
                line.push_span(self.words.text(format!("{subject} ")));
            }
            line.extend(clause.words_at(detail));
            if equal.len() > 1 {
                line.push_span(self.words.text(format!(" ({}×)", equal.len())));
            }
            last_subject = subject;
        }
        line
    }

    fn clause(&self, entry: &StoryEntry<'_>) -> Clause {
        let snapshot = self.words.snapshot;
        let replicas = |nodes: &[_]| Some(snapshot.replicas_label(nodes));
        match entry {
            StoryEntry::Operation(operation, part, verdict) => {
                self.operation_clause(operation, *part, verdict.as_ref())
            }
            StoryEntry::Command(command) => {
                let CommandLabel { subject, predicate } = snapshot.command_label(command);
                self.words.start(subject, predicate)
            }
            StoryEntry::Promoted(node, Some(PromotionCause::Elected)) => {
                let mut clause = self.words.start(replicas(&[*node]), "elected");
                let voters = self.words.text(" by the majority");
                clause.words.push((Detail::Brief, voters));
                clause
            }
            StoryEntry::Promoted(node, _) => self.words.start(replicas(&[*node]), "promoted"),
            StoryEntry::Ignored(node, write) => {
                let mut clause = self.words.start(replicas(&[*node]), "ignored");
                clause
                    .words
                    .push((Detail::Brief, self.words.text(" the late")));
                let values: Vec<_> = write
                    .versions()
                    .iter()
                    .map(|version| &version.value)
                    .collect();
                self.words.add_values(&mut clause, write.key, &values);
                clause
            }
            StoryEntry::CaughtUp(nodes, mechanism) => {
                let is_all = nodes.len() == snapshot.replicas().len();
                let subject = if is_all {
                    Some("all".into())
                } else {
                    replicas(nodes)
                };
                let mut clause = self.words.start(subject, "caught up");
                if let Some(mechanism) = mechanism {
                    let detail = match mechanism {
                        RepairMechanism::AntiEntropy => Detail::Full,
                        RepairMechanism::Hint | RepairMechanism::ReadRepair => Detail::Least,
                    };
                    clause
                        .words
                        .push((detail, self.words.text(format!(" by {}", mechanism.name()))));
                }
                clause
            }
        }
    }

    fn operation_clause(
        &self,
        operation: &RunOperation,
        part: OperationPart,
        verdict: Option<&VerdictKind>,
    ) -> Clause {
        let Clauses {
            snapshot, styles, ..
        } = self.words;
        let word = match verdict {
            Some(kind) if !self.is_on_card(operation) => LaneVerdict::new(kind, snapshot),
            _ => return self.words.operation(operation, part, None),
        };
        // A verdict that has found no room on its card keeps the colour of its band.
        let mut announcements = snapshot.highlights().announcements.iter();
        let has_card = announcements.any(|it| {
            matches!(it.topic, Topic::Verdict(op, _) if op == operation.op) && it.place.is_some()
        });
        let word = if has_card {
            word.span(" ", styles)
        } else {
            word.plain_span(styles)
        };
        self.words.operation(operation, part, Some(word))
    }
}

/// Returns true for a fault or a change of the leader, which explain what follows them.
fn is_fault(entry: &StoryEntry<'_>) -> bool {
    match entry {
        StoryEntry::Command(logged) => match logged.command {
            Command::Fault(fault, _) => !matches!(fault, NodeFault::Restart | NodeFault::Thaw),
            Command::Partition { .. }
            | Command::Promote(..)
            | Command::Message { .. }
            | Command::Copy(_) => true,
            _ => false,
        },
        StoryEntry::Promoted(..) => true,
        StoryEntry::Operation(..) | StoryEntry::Ignored(..) | StoryEntry::CaughtUp(..) => false,
    }
}

/// Lets a full row leave out what the neighbours of an entry imply. `clauses` has one for each entry.
fn mark_implied(entries: &[&StoryEntry<'_>], clauses: &mut [Clause]) {
    for (index, pair) in entries.windows(2).enumerate() {
        let [
            StoryEntry::Command(logged),
            StoryEntry::CaughtUp(nodes, mechanism),
        ] = pair
        else {
            continue;
        };
        match logged.command {
            Command::Heal(_) if *mechanism != Some(RepairMechanism::Hint) => {
                clauses[index + 1].least = Detail::Placed;
            }
            Command::Fault(NodeFault::Restart | NodeFault::Thaw, node) if *nodes == [node] => {
                clauses[index].least = Detail::Brief;
            }
            _ => {}
        }
    }
}
