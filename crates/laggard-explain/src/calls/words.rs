//! The texts of a call.
//!
//! | row | content |
//! |-|-|
//! | call | The method, the sender, and when the message was sent. A *duplicate* was delivered before, an *overtaken* message arrived after a later one on its link, and a *repeated* one equals an earlier one. |
//! | message | The message that arrived. |
//! | changed | What was added to `self` (`+`), removed (`-`) or replaced (`→`). Each attribute gets at most four entries. |
//! | same | What the call left alone: short attributes, the last entry of a list or the one before its changes, and entries with one of the values. |
//! | sent | The messages that the call sent. |
//! | copies | The replicas that had the value at an answer, and in which attributes. |

use laggard_run::Timeline;
use laggard_sim::{DisplayNames, NodeId, OperationId, WriteId};
use laggard_support::text::{clip, is_unsafe_to_show, join};

use super::{
    difference::{Difference, StateChange},
    links::Irregularity,
    notable_call::{CallReason, Copies, NotableCall},
    observed_call::ObservedCall,
    question::CallQuestion,
    state_text::attributes,
};
use crate::{
    program_words::{author, value_text},
    sentences::{mid_sentence, possessive, prose_list},
};

/// The most characters of a value or a message. A longer one loses its middle.
const MAX_LENGTH: usize = 200;
/// The most columns of a value in a headline.
const MAX_WORD_WIDTH: usize = 24;
/// The details list at most this many sent messages, and this many replicas in a row.
const MAX_SENT: usize = 2;
const MAX_NAMES: usize = 5;

impl NotableCall {
    /// Returns the facts below the headline. Each has a label, and parts that may share a row.
    pub fn details(&self, names: &DisplayNames) -> Vec<(&'static str, Vec<String>)> {
        let mut changes: Vec<String> = self.changes.iter().map(ToString::to_string).collect();
        if self.omitted_changes > 0 {
            changes.push(format!("and {} more", self.omitted_changes));
        } else if changes.is_empty() {
            changes.push("nothing in the text of self".into());
        }
        let mut sent = Vec::new();
        for (text, receivers) in self.sent.iter().take(MAX_SENT) {
            let receivers = prose_list(names.nodes(receivers).iter(), MAX_NAMES);
            sent.push(format!("to {receivers}: {}", harmless(text)));
        }
        if self.sent.len() > MAX_SENT {
            sent.push(format!("and {} more", self.sent.len() - MAX_SENT));
        }
        let mut details = vec![
            ("call", self.event_texts(names)),
            (
                "message",
                self.message.iter().map(|it| harmless(&it.text)).collect(),
            ),
            ("changed", changes),
            ("same", self.unchanged.clone()),
            ("sent", sent),
            (
                "copies",
                self.copies.iter().map(|it| it.text(names)).collect(),
            ),
        ];
        details.retain(|(_, parts)| !parts.is_empty());
        details
    }

    /// Returns the headline and the details as sentences.
    pub fn sentences(&self, names: &DisplayNames) -> Vec<String> {
        let mut sentences = vec![format!("At {}, {}.", self.position.time, self.headline)];
        for (label, parts) in self.details(names) {
            sentences.push(format!("{label}: {}", parts.join("; ")));
        }
        sentences
    }

    fn event_texts(&self, names: &DisplayNames) -> Vec<String> {
        let handler = self.handler;
        let Some(message) = &self.message else {
            return vec![handler.to_owned()];
        };
        let sender = names.node(message.from);
        let mut texts = vec![match message.sent {
            _ if message.from == self.node => format!("{handler} from itself"),
            Some(time) => format!("{handler} from {sender}, sent at {time}"),
            None => format!("{handler} from {sender}"),
        }];
        texts.extend(message.irregularity.map(|irregularity| match irregularity {
            Irregularity::Duplicate(time) => format!("a duplicate, which first arrived at {time}"),
            Irregularity::Overtaken(time) => format!("overtaken by a later one at {time}"),
            Irregularity::Repeated(time) => format!("an equal one arrived at {time}"),
        }));
        texts
    }
}

impl Copies {
    fn text(&self, names: &DisplayNames) -> String {
        if self.holders.is_empty() {
            return format!("{} at no replica", self.value);
        }
        let holders: Vec<String> = self
            .holders
            .iter()
            .map(|(node, places)| match places[..] {
                [] => names.node(*node).to_owned(),
                _ => format!("{} ({})", names.node(*node), places.join(", ")),
            })
            .collect();
        format!(
            "{} at {}",
            self.value,
            prose_list(holders.iter(), MAX_NAMES)
        )
    }
}

pub(super) fn describe(
    call: &ObservedCall,
    reasons: Vec<CallReason>,
    question: &CallQuestion,
    marks: &[&str],
    run: &Timeline,
) -> NotableCall {
    let record = &call.record;
    let readable = |text: &String| harmless(&record.readable(text));
    let difference = Difference::between(call.old_text(), &record.text, marks);
    let changes = difference.changes.iter().map(|change| StateChange {
        path: readable(&change.path),
        before: change.before.as_ref().map(readable),
        after: change.after.as_ref().map(readable),
    });
    let mut sent: Vec<(String, Vec<NodeId>)> = Vec::new();
    for message in &record.sent {
        match sent.iter_mut().find(|(text, _)| **text == *message.text) {
            Some((_, receivers)) => receivers.push(message.peer),
            None => sent.push((message.text.to_string(), vec![message.peer])),
        }
    }
    NotableCall {
        position: call.position,
        node: record.node,
        handler: record.handler,
        headline: Headline {
            call,
            question,
            run,
        }
        .text(&reasons),
        reasons,
        message: call.message.clone(),
        changes: changes.collect(),
        omitted_changes: difference.omitted,
        unchanged: difference.unchanged.iter().map(readable).collect(),
        sent,
        copies: call.copies.clone(),
    }
}

/// Returns the value of `write`, with its version number if another write has the same value.
pub(super) fn write_text(question: &CallQuestion, write: WriteId) -> String {
    let Some(version) = question.version(write) else {
        return "the write".into();
    };
    let value = value_text(&version.value);
    let mut others = question.values.iter();
    if others.any(|(_, other)| other.id != write && other.value == version.value) {
        format!("{value} (v{})", version.number)
    } else {
        value
    }
}

/// Returns a program's text as one line of limited length, without control characters.
pub(super) fn harmless(text: &str) -> String {
    let safe = |c| if is_unsafe_to_show(c) { ' ' } else { c };
    let mut characters: Vec<char> = text.chars().map(safe).collect();
    if characters.len() > MAX_LENGTH {
        characters.splice(MAX_LENGTH / 2..characters.len() - MAX_LENGTH / 2, ['…']);
    }
    characters.into_iter().collect()
}

struct Headline<'a> {
    call: &'a ObservedCall,
    question: &'a CallQuestion,
    run: &'a Timeline,
}

impl Headline<'_> {
    fn text(&self, reasons: &[CallReason]) -> String {
        let names = self.run.simulation().names();
        let deeds = join(reasons.iter().take(2).map(|it| self.deed(it)), ", and ");
        let text = harmless(&format!("{} {deeds}", names.node(self.call.record.node)));
        match self.call.message.as_ref().and_then(|it| it.irregularity) {
            Some(irregularity) => format!("{text} ({} message)", irregularity.name()),
            None => text,
        }
    }

    fn deed(&self, reason: &CallReason) -> String {
        let value = |write: &WriteId| write_text(self.question, *write);
        match reason {
            CallReason::Answered(op) => self.answer(*op),
            CallReason::Dropped(write) => format!("dropped {}", value(write)),
            CallReason::Removed(write, name) => format!("removed {} from {name}", value(write)),
            CallReason::Hid(write) => format!("stopped showing {}", value(write)),
            CallReason::WentBack(write) => format!("went back to {}", value(write)),
            CallReason::Restarted(write) => format!("restarted without {}", value(write)),
            CallReason::Ignored(write) => format!("received {} but did not keep it", value(write)),
            CallReason::Asked(op) => format!("received {}", self.request(*op)),
            CallReason::Sent(write) => format!("sent {}", value(write)),
            CallReason::Stored(write) => format!("stored {}", value(write)),
            CallReason::Heard(write) => {
                format!("heard from a peer that had {}", value(write))
            }
            CallReason::Set(name) => {
                let mut all = attributes(&self.call.record.text).into_iter();
                let (_, word) = all.find(|(other, _)| other == name).unwrap_or_default();
                format!("set {name} = {}", clip(word, MAX_WORD_WIDTH, "…"))
            }
        }
    }

    fn request(&self, op: OperationId) -> String {
        let Some(operation) = self.run.history().operation(op) else {
            return "the request".into();
        };
        let whose = possessive(mid_sentence(&author(self.run, operation)));
        format!("{whose} {}", operation.act.verb())
    }

    fn answer(&self, op: OperationId) -> String {
        let operation = self.run.history().operation(op);
        let write = self.question.write_of(op);
        let answered = format!("answered {}", self.request(op));
        let Some(copies) = self.call.copies.iter().find(|it| Some(it.write) == write) else {
            // If the answer never reached the client, the history does not have its value.
            let has_arrived = operation.is_some_and(|it| it.found().is_some());
            return if has_arrived {
                format!("{answered} with nothing")
            } else {
                answered
            };
        };
        let all = self.run.simulation().replicas().len();
        let value = format!(
            "{}, held by {} of {all}",
            copies.value,
            copies.holders.len()
        );
        if operation.is_some_and(|it| it.write().is_some()) {
            format!("acknowledged {value}")
        } else {
            format!("returned {value}")
        }
    }
}
