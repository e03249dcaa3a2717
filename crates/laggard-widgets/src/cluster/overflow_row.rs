//! The row that names the [highlights](laggard_view::Highlights) for which the picture had no room.
//!
//! ```text
//! Cleo's read at e REFUSED · e DOWN · 2 links cut +3 more
//! ```

use laggard_explain::sentences::short_name;
use laggard_sim::{ClientId, LinkCut, NodeId, OperationId, SharedSort};
use laggard_support::text::{clip, join, pluralize};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, MaskedSnapshot, OperationPart, Place, VerdictKind};
use ratatui::text::{Line, Span};

use super::{
    cache::cache_title,
    clauses::{Clauses, Detail},
    client_notes::ClientNote,
    verdict::{banner_of, operation_subject},
};
use crate::{drawn::Statement, lanes::verdict::LaneVerdict, outage_label::OutageLabel};

/// More links or replicas than this are counted.
const MAX_NAMES: usize = 4;
const MAX_CACHE_WIDTH: usize = 18;
const MAX_SUBJECT_WIDTH: usize = 14;

/// The forms of the words for some items, from long to short.
type Forms = [Line<'static>; 3];

/// The items that no picture has drawn, in one row.
pub struct OverflowRow<'a> {
    words: Clauses<'a>,
    /// The items that are told together, the most important first.
    groups: Vec<Vec<Highlight>>,
}

impl<'a> OverflowRow<'a> {
    /// Creates the row for `items`, which are in the order of the snapshot's highlights.
    pub fn new(snapshot: &'a MaskedSnapshot, items: &[Highlight], styles: Styles<'a>) -> Self {
        let outage = |node| OutageLabel::of_replica(snapshot.replica(node));
        let belong_together = |one: Highlight, other: Highlight| match (one, other) {
            (Highlight::Outage(one), Highlight::Outage(other)) => outage(one) == outage(other),
            (Highlight::Cut(_), Highlight::Cut(_)) => true,
            _ => one.operation().is_some() && one.operation() == other.operation(),
        };
        let mut groups: Vec<Vec<Highlight>> = Vec::new();
        for &item in items {
            match groups.iter_mut().find(|it| belong_together(it[0], item)) {
                Some(group) => group.push(item),
                None => groups.push(vec![item]),
            }
        }
        Self {
            words: Clauses::new(snapshot, styles),
            groups,
        }
    }

    /// Returns as many items as fit `width` in their shortest forms, and the number of the others.
    /// The first item is always named.
    pub fn line(&self, width: u16) -> Statement {
        let forms: Vec<Forms> = self.groups.iter().map(|group| self.forms(group)).collect();
        let statement = |count: usize, level: usize, rest: &str| {
            let mut line = Line::default();
            let dim = |text: String| self.words.styles.span(text, ColourRole::Dim);
            for (index, forms) in forms[..count].iter().enumerate() {
                line.extend((index > 0).then(|| dim(" · ".to_owned())));
                line.extend(forms[level].spans.iter().cloned());
            }
            let more: usize = self.groups[count..].iter().map(Vec::len).sum();
            line.extend((more > 0).then(|| dim(format!(" +{more}{rest}"))));
            Statement::new(line, self.groups[..count].concat())
        };
        let counts = (1..=forms.len()).rev();
        let candidates =
            counts.flat_map(|count| (0..3).map(move |level| statement(count, level, " more")));
        Statement::first_fitting(candidates, width)
            .unwrap_or_else(|| statement(forms.len().min(1), 2, ""))
    }

    fn trouble(&self, forms: [String; 3]) -> Forms {
        forms.map(|text| self.words.styles.span(text, ColourRole::Trouble).into())
    }

    fn forms(&self, group: &[Highlight]) -> Forms {
        let snapshot = self.words.snapshot;
        let verdict = group.iter().find_map(|item| match item {
            Highlight::Verdict(op) => snapshot.highlights().verdict_on(*op),
            _ => None,
        });
        match (group[0], verdict) {
            (Highlight::Operation(op) | Highlight::Verdict(op), Some(VerdictKind::Lost(_))) => {
                self.banner_forms(Highlight::Verdict(op))
            }
            (Highlight::Operation(op) | Highlight::Verdict(op), _) => {
                self.operation_forms(op, verdict)
            }
            (alarm @ Highlight::Alarm(_), _) => self.banner_forms(alarm),
            (Highlight::Partition, _) => self.partition_forms(),
            (Highlight::Cut(_), _) => self.cut_forms(group),
            (Highlight::ClientCut(client), _) => self.client_forms(client),
            (Highlight::Outage(node), _) => self.outage_forms(node, group),
            (Highlight::CacheOutage(cache), _) => {
                let title = cache_title(snapshot, cache, MAX_CACHE_WIDTH);
                self.trouble([(); 3].map(|()| format!("{title} DOWN")))
            }
        }
    }

    fn operation_forms(&self, op: OperationId, verdict: Option<&VerdictKind>) -> Forms {
        let Clauses {
            snapshot, styles, ..
        } = self.words;
        let Some(operation) = snapshot.operations.operation(op) else {
            return Forms::default();
        };
        let word = verdict.map(|kind| LaneVerdict::new(kind, snapshot).span(" ", styles));
        let clause = self.words.operation(operation, OperationPart::Whole, word);
        let subject = clause.subject.clone().unwrap_or_default();
        let line = |detail| {
            let mut line = Line::from(self.words.text(format!("{subject} ")));
            line.extend(clause.words_at(detail));
            line
        };
        let shortest = if let Some(kind) = verdict {
            let subjects = operation_subject(operation, snapshot);
            let word = LaneVerdict {
                word: kind.word().to_owned(),
                ..LaneVerdict::new(kind, snapshot)
            };
            self.judged(short_subject(&subjects), word.span(" ", styles))
        } else {
            let name = short_name(&snapshot.client_name(operation.client));
            let noun = operation.act.verb_forms().noun;
            let outcome = match &operation.answer {
                None => "waits",
                Some(answer) if answer.is_ok() => "OK",
                Some(_) => "failed",
            };
            self.words.text(format!("{name}: {noun} {outcome}")).into()
        };
        [line(Detail::Placed), line(Detail::Least), shortest]
    }

    /// Returns the words of the banner that has found no room, with its replica.
    fn banner_forms(&self, item: Highlight) -> Forms {
        let Clauses {
            snapshot, styles, ..
        } = self.words;
        let mut announcements = snapshot.highlights().announcements.iter();
        let Some(announcement) = announcements.find(|it| it.topic.item() == item) else {
            return Forms::default();
        };
        let banner = banner_of(announcement, snapshot);
        let word = Span::styled(format!(" {} ", banner.forms[0]), banner.style(styles));
        let subject = banner.subject.first().map_or("", String::as_str);
        let mut placed = self.judged(subject, word.clone());
        if let Some(Place::Replica(node)) = announcement.place
            && subject.is_empty()
        {
            let place = format!(" at {}", snapshot.replicas_label(&[node]));
            placed.push_span(styles.span(place, ColourRole::Dim));
        }
        let shortest = self.judged(short_subject(&banner.subject), word);
        [placed.clone(), placed, shortest]
    }

    fn judged(&self, subject: &str, word: Span<'static>) -> Line<'static> {
        let subject = (!subject.is_empty()).then(|| self.words.text(format!("{subject} ")));
        subject.into_iter().chain([word]).collect()
    }

    fn partition_forms(&self) -> Forms {
        let snapshot = self.words.snapshot;
        let mut sides = snapshot.sides();
        sides.shared_sort_by_key(Vec::len);
        let long = match &sides[..] {
            [smaller, _] => format!("PARTITION cuts off {}", snapshot.replicas_label(smaller)),
            sides => format!("PARTITION into {} sides", sides.len()),
        };
        self.trouble([long.clone(), long, "PARTITION".to_owned()])
    }

    fn cut_forms(&self, group: &[Highlight]) -> Forms {
        let snapshot = self.words.snapshot;
        let name = |item: &Highlight| {
            let Highlight::Cut([one, other]) = *item else {
                return None;
            };
            let [first, second] = [one, other].map(|node| snapshot.replicas_label(&[node]));
            Some(match snapshot.link_cut(one, other) {
                LinkCut::Outgoing => format!("{first}→{second}"),
                LinkCut::Incoming => format!("{second}→{first}"),
                LinkCut::Both | LinkCut::Whole => format!("{first}↔{second}"),
            })
        };
        let count = pluralize(group.len() as u64, "link");
        self.named_or_counted(group.iter().filter_map(name).collect(), &count, "cut")
    }

    fn outage_forms(&self, first: NodeId, group: &[Highlight]) -> Forms {
        let snapshot = self.words.snapshot;
        let name = |item: &Highlight| match *item {
            Highlight::Outage(node) => Some(snapshot.replicas_label(&[node])),
            _ => None,
        };
        let outage = OutageLabel::of_replica(snapshot.replica(first));
        let count = pluralize(group.len() as u64, "replica");
        let names = group.iter().filter_map(name).collect();
        self.named_or_counted(names, &count, outage.map_or("", |it| it.large))
    }

    /// Returns the forms that have all `names`, then only a single one, and then their `count`.
    fn named_or_counted(&self, names: Vec<String>, count: &str, word: &str) -> Forms {
        let number = names.len();
        let all = join(names, ", ");
        let both = [all.as_str(), count];
        let subjects = [
            if number <= MAX_NAMES { &all } else { count },
            if number == 1 { &all } else { count },
            short_subject(&both),
        ];
        self.trouble(subjects.map(|subject| format!("{subject} {word}")))
    }

    fn client_forms(&self, client: ClientId) -> Forms {
        let snapshot = self.words.snapshot;
        let name = clip(&snapshot.client_name(client), MAX_SUBJECT_WIDTH, "…");
        let view = &snapshot.clients()[client.index()];
        let Some(note) = ClientNote::of(client, view, snapshot) else {
            return Forms::default();
        };
        let notes = [&note.long, &note.short, "a cut"];
        self.trouble(notes.map(|note| format!("{name}: {note}")))
    }
}

/// Returns the first of `forms` that leaves room for any verdict in the narrowest row.
fn short_subject(forms: &[impl AsRef<str>]) -> &str {
    let mut forms = forms.iter().map(AsRef::as_ref);
    let fitting = forms.find(|form| Span::raw(*form).width() <= MAX_SUBJECT_WIDTH);
    fitting.unwrap_or_default()
}
