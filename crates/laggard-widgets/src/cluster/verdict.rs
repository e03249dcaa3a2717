//! The banners of the current verdicts and alarms.

use laggard_explain::sentences::{guarantee_text, possessive};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{ClientId, KeyId, NodeId, OperationOutcome, WriteId};
use laggard_view::{
    Alarm, Announcement, IncidentKind, MaskedSnapshot, MitigationKind, Place, Topic, VerdictKind,
};

use super::{
    banner::{Banner, Tone},
    labels::ValueLabels,
};

/// A value in a subject is clipped to this width.
const MAX_VALUE_WIDTH: usize = 11;

/// A verdict or an alarm that belongs on a card.
#[derive(Debug, Clone)]
pub(super) struct CardVerdict<'a> {
    pub(super) key: KeyId,
    pub(super) place: Place,
    pub(super) banner: Banner,
    topic: &'a Topic,
}

impl<'a> CardVerdict<'a> {
    /// Returns `None` for an announcement that has no card.
    pub(super) fn of(announcement: &'a Announcement, snapshot: &MaskedSnapshot) -> Option<Self> {
        Some(Self {
            key: announcement.key,
            place: announcement.place?,
            banner: banner_of(announcement, snapshot),
            topic: &announcement.topic,
        })
    }

    pub(super) fn is_loss(&self) -> bool {
        self.topic.is_loss()
    }

    /// Returns the label that stands for the verdict on its card, if the large word is drawn elsewhere:
    /// `Ann's read STALE`. The word stands alone only if it cannot be taken to be about the card's value.
    pub(super) fn full_label(&self, snapshot: &MaskedSnapshot) -> Option<(NodeId, Banner)> {
        let Place::Replica(node) = self.place else {
            return None;
        };
        let subjects = match self.topic {
            topic if topic.is_loss() => self.banner.subject.clone(),
            Topic::Verdict(op, _) => {
                operation_subject(snapshot.operations.operation(*op)?, snapshot)
            }
            Topic::Alarm(_) => return None,
        };
        let word = self.banner.forms.first()?;
        let mut forms: Vec<_> = subjects.iter().map(|it| format!("{it} {word}")).collect();
        if !self.banner.needs_subject {
            forms.extend_from_slice(&self.banner.forms);
        }
        Some((node, Banner::new(self.banner.tone, forms)))
    }
}

pub(super) fn banner_of(announcement: &Announcement, snapshot: &MaskedSnapshot) -> Banner {
    let banner = match &announcement.topic {
        Topic::Verdict(op, kind) => {
            let operation = snapshot.operations.operation(*op);
            let subject = operation.map_or_else(Vec::new, |it| verdict_subject(it, kind, snapshot));
            let tone = if kind.is_trouble() {
                Tone::Alarm
            } else {
                Tone::Mitigation
            };
            Banner {
                needs_subject: kind.is_trouble()
                    && !subject.is_empty()
                    && !matches!(kind, VerdictKind::Failed(_)),
                subject,
                ..Banner::new(tone, [kind.word()])
            }
        }
        Topic::Alarm(alarm) => alarm_banner(*alarm, announcement.place, snapshot),
    };
    Banner {
        item: Some(announcement.topic.item()),
        ..banner
    }
}

fn alarm_banner(alarm: Alarm, place: Option<Place>, snapshot: &MaskedSnapshot) -> Banner {
    match alarm {
        Alarm::ProgramError => Banner::new(Tone::Alarm, ["ERROR"]),
        Alarm::MessageRate => message_rate_banner(place, snapshot),
        Alarm::SplitBrain => {
            let count = snapshot.split_brain_primaries().len();
            let forms = [format!("{count} PRIMARIES"), "PRIMARY".to_owned()];
            Banner {
                subject: vec!["split brain:".to_owned(), "split brain".to_owned()],
                ..Banner::new(Tone::Alarm, forms)
            }
        }
        Alarm::AtRisk(write) => Banner {
            subject: write_subject(write, snapshot),
            ..Banner::new(Tone::Alarm, ["AT RISK"])
        },
        Alarm::Lost(write) => Banner {
            subject: write_subject(write, snapshot),
            needs_subject: true,
            ..Banner::new(Tone::Alarm, [IncidentKind::LostWrite.word()])
        },
    }
}

/// Returns the messages that a replica has sent a second.
fn message_rate_banner(place: Option<Place>, snapshot: &MaskedSnapshot) -> Banner {
    let (node, rate) = snapshot.message_rate(match place {
        Some(Place::Replica(node)) => Some(node),
        Some(Place::Cache(_)) | None => None,
    });
    let forms = [" messages/s", " msg/s", "/s"].map(|unit| format!("{rate:.1}{unit}"));
    Banner {
        subject: vec![format!("{} sent", snapshot.replica_name(node))],
        ..Banner::new(Tone::Alarm, forms)
    }
}

/// Returns the forms of the words above a verdict. There are none if the verdict is true of the value
/// on its card, such as a stale answer that the replica still holds.
fn verdict_subject(
    operation: &RunOperation,
    kind: &VerdictKind,
    snapshot: &MaskedSnapshot,
) -> Vec<String> {
    let is_witness = snapshot.stage_witness().map(|it| it.op) == Some(operation.op);
    let named = || operation_subject(operation, snapshot);
    let with_reason = |reason: String| [vec![reason], named()].concat();
    match (kind, &operation.answer) {
        _ if is_witness => named(),
        (VerdictKind::Lost(write), _) => write_subject(*write, snapshot),
        (VerdictKind::Mitigation(mitigation), _) => match mitigation.kind {
            MitigationKind::Repaired => vec!["read repair".to_owned()],
            MitigationKind::Redirected(guarantee) | MitigationKind::Waited(guarantee) => {
                with_reason(format!("{}:", guarantee_text(guarantee)))
            }
        },
        (VerdictKind::Failed(_), None) => with_reason("will retry after".to_owned()),
        (
            _,
            Some(OperationOutcome::TimedOut {
                lost: Some(message),
                ..
            }),
        ) => with_reason(format!("{} lost:", message.name())),
        (VerdictKind::Failed(_), _) => named(),
        _ => other_answer(operation, snapshot).unwrap_or_default(),
    }
}

/// Names the answer of a read, if the replica that gave it shows something else.
fn other_answer(read: &RunOperation, snapshot: &MaskedSnapshot) -> Option<Vec<String>> {
    let found = read.found()?;
    if read.cached.is_some() || *found == *snapshot.shown_state(*read.contacts.last()?, read.key)? {
        return None;
    }
    let text = match found.versions() {
        [version] if !version.value.is_tombstone() => {
            ValueLabels::of(snapshot, read.key).short(&version.value, MAX_VALUE_WIDTH)
        }
        _ => "answer".to_owned(),
    };
    let mut forms = owned_by(snapshot, Some(read.client), text);
    forms.push(read.act.verb_forms().noun.to_owned());
    Some(forms)
}

/// Returns `Ann's write` and `write`.
pub(super) fn operation_subject(
    operation: &RunOperation,
    snapshot: &MaskedSnapshot,
) -> Vec<String> {
    let noun = operation.act.verb_forms().noun.to_owned();
    owned_by(snapshot, Some(operation.client), noun)
}

/// Returns `Ann's green`, `green` and `a write`.
fn write_subject(write: WriteId, snapshot: &MaskedSnapshot) -> Vec<String> {
    let writer = snapshot.write(write).and_then(|it| it.writer);
    let mut forms = snapshot.version(write).map_or_else(Vec::new, |version| {
        let value = match &version.value {
            value if value.is_tombstone() => "delete".to_owned(),
            value => ValueLabels::of(snapshot, version.key).short(value, MAX_VALUE_WIDTH),
        };
        owned_by(snapshot, writer, value)
    });
    forms.push("a write".to_owned());
    forms
}

/// Returns `text` with its client, and without: `Ann's green` and `green`.
fn owned_by(snapshot: &MaskedSnapshot, client: Option<ClientId>, text: String) -> Vec<String> {
    // A client may write its own name, as in a booking.
    let owner = client.map(|client| snapshot.client_name(client));
    let with_owner = owner
        .filter(|owner| !owner.eq_ignore_ascii_case(&text))
        .map(|owner| format!("{} {text}", possessive(&owner)));
    with_owner.into_iter().chain([text]).collect()
}
