//! The messages in flight that carry data, as chips in the colour of their value.

use laggard_lab::{Snapshot, text::clip};
use laggard_sim::{
    DropReason, MessageId, MessageView, NodeId, SharedSort, SimTime, data::Value,
    protocol::MessageKind,
};
use ratatui::text::Span;

use super::key_view::{KeyView, colour_of, find_version};
use crate::terminal::theme::Styles;

const MAX_VALUE_WIDTH: usize = 12;
/// With more chips than this, the lanes would overflow, so only the most relevant are kept.
const CROWD: usize = 20;

/// The player's move on a message, which is drawn beside its chip.
#[derive(Debug, Clone)]
pub(super) struct MessageNote {
    pub(super) message: MessageId,
    pub(super) text: String,
}

/// A message that gets a chip.
#[derive(Debug, Clone)]
pub(super) struct Chip {
    pub(super) message: MessageView,
    /// The reason why the message is late, if the user has interfered with it.
    pub(super) note: Option<String>,
}

/// The text and the colour of a chip.
pub(super) struct ChipLabel {
    /// Empty for a grey chip.
    pub(super) colour: String,
    /// The forms of the text, the longest first.
    pub(super) forms: Vec<String>,
}

impl ChipLabel {
    pub(super) fn span(&self, text: &str, styles: Styles<'_>) -> Span<'static> {
        if self.colour.is_empty() {
            styles.grey_chip(text)
        } else {
            styles.chip(&self.colour, text)
        }
    }
}

/// Returns the chips in the order of their arrival.
pub(super) fn chips(snapshot: &Snapshot, note: Option<&MessageNote>) -> Vec<Chip> {
    let mut chips = Vec::new();
    for message in &snapshot.view.messages {
        let note = match note {
            Some(note) if note.message == message.id => Some(note.text.clone()),
            _ => message.held_since().map(|_| "held".to_owned()),
        };
        let has_data = message.carries.is_some() && carries_data(message.kind);
        // A reply to a read gets no chip while a question is open, because it could give away the
        // answer. It also gets no chip once the read has ended, because it then has no effect.
        let is_pointless = message.kind == MessageKind::ReadReply
            && (snapshot.has_question() || !has_open_read(snapshot, message.to));
        if (has_data || note.is_some()) && !is_pointless && message.from != message.to {
            chips.push(Chip {
                message: message.clone(),
                note,
            });
        }
    }
    chips.shared_sort_by_key(|Chip { message, .. }| {
        (message.held_since().is_some(), message.arrives, message.id)
    });
    chips
}

fn has_open_read(snapshot: &Snapshot, coordinator: NodeId) -> bool {
    let open = snapshot
        .view
        .open
        .iter()
        .filter(|(_, node)| *node == coordinator);
    open.filter_map(|(op, _)| snapshot.operations.operation(*op))
        .any(|operation| operation.act.is_read())
}

/// If there are too many chips, keeps only the writes of the shown keys and the chips with a note.
pub(super) fn keep_shown_keys_if_crowded(chips: &mut Vec<Chip>, views: &[KeyView]) {
    if chips.len() <= CROWD {
        return;
    }
    chips.retain(|chip| {
        let message = &chip.message;
        let version = message
            .carries
            .and_then(|write| find_version(&views[0].snapshot, write));
        let is_shown =
            version.is_some_and(|version| views.iter().any(|view| view.key() == version.key));
        (is_shown && message.kind != MessageKind::ReadReply) || chip.note.is_some()
    });
}

fn carries_data(kind: MessageKind) -> bool {
    use MessageKind::{
        Forward, ForwardReply, FullResync, Hint, PartialResync, ReadReply, RegionWrites, Repair,
        Stream, Sync, SyncReply, Write,
    };
    matches!(
        kind,
        Write
            | ReadReply
            | Sync
            | SyncReply
            | Hint
            | PartialResync
            | FullResync
            | Stream
            | Forward
            | ForwardReply
            | Repair
            | RegionWrites
    )
}

/// Returns true if a link has just lost a message with data that was meant for `node`.
pub(super) fn has_lost_message(snapshot: &Snapshot, node: NodeId) -> bool {
    !snapshot.has_question()
        && snapshot.dropped_messages.iter().any(|dropped| {
            let is_partition_drop = matches!(dropped.reason, DropReason::Partition(_));
            dropped.to == node && carries_data(dropped.kind) && !is_partition_drop
        })
}

impl Chip {
    /// Returns the part of `distance` that the message has covered at `now`.
    pub(super) fn covered(&self, distance: u16, now: SimTime) -> u16 {
        let message = &self.message;
        let total = message.arrives.since(message.sent).0.max(1);
        let elapsed = message
            .held_since()
            .unwrap_or(now)
            .since(message.sent)
            .0
            .min(total);
        let covered = u128::from(distance) * u128::from(elapsed) / u128::from(total);
        u16::try_from(covered).unwrap_or(distance)
    }

    /// Returns the chip's label. If the write's key is not shown, the label is grey and includes
    /// the key's name.
    pub(super) fn label(&self, views: &[KeyView]) -> ChipLabel {
        let snapshot = &views[0].snapshot;
        let grey = |text: &str| ChipLabel {
            colour: String::new(),
            forms: vec![clip(text, MAX_VALUE_WIDTH, "…"), clip(text, 4, "…")],
        };
        if !carries_data(self.message.kind) {
            return grey(self.message.kind.name());
        }
        let carried = self.message.carries;
        let Some(version) = carried.and_then(|write| find_version(snapshot, write)) else {
            return grey(self.message.kind.name());
        };
        let Some(view) = views.iter().find(|view| view.key() == version.key) else {
            return grey(snapshot.key_name(version.key));
        };

        let text = view.labels.short(&version.value, MAX_VALUE_WIDTH);
        if let Value::Update(_) = version.value {
            // A CRDT message carries the sender's whole state. Its colour is known only while the
            // sender still has that state.
            let state = view.held(self.message.from).versions().first();
            let state = state.filter(|state| state.id == version.id);
            return ChipLabel {
                colour: state
                    .map(|state| colour_of(&state.value))
                    .unwrap_or_default(),
                ..grey(&text)
            };
        }

        let number = format!("v{}", version.number);
        let mut forms = vec![format!("{text} {number}"), number];
        let purpose = match self.message.kind {
            MessageKind::Hint => Some("hint"),
            MessageKind::ReadReply | MessageKind::ForwardReply => Some("answer"),
            MessageKind::Repair => Some("repair"),
            MessageKind::Sync | MessageKind::SyncReply => Some("gossip"),
            _ if views.len() > 1 => Some(snapshot.key_name(version.key)),
            _ => None,
        };
        if let Some(purpose) = purpose {
            forms.insert(0, format!("{purpose}: {}", forms[0]));
        }
        ChipLabel {
            colour: colour_of(&version.value),
            forms,
        }
    }
}
