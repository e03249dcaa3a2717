//! The list of messages in flight, and what the user can do to one of them. A request or an answer
//! takes no time, so the list offers to lose the next one instead.

use laggard_explain::sentences::{next_message_text, short_name};
use laggard_sim::{
    BlockedBy, ClientId, MessageId, MessageView, SharedSort, SimDuration,
    action::{Command, MessageFault},
    net::ClientMessage,
};
use laggard_support::text::{clip, join};
use laggard_view::Snapshot;

use super::{
    CommandPlan, FilterList, ListChoice, ListEntry, cache_messages::cache_message_entries,
};
use crate::tui::keys::Action;

/// The content of a program's message is clipped to this width, so that its preview leaves room
/// for the list.
const MAX_CONTENT_WIDTH: usize = 400;

/// The keys that act on the selected message, each with the label of its fault.
pub(crate) const FAULT_KEYS: [(&str, &str); 5] = [
    ("h", "hold"),
    ("x", "drop"),
    ("d", "deliver"),
    ("+", "delay"),
    ("*", "duplicate"),
];

impl FilterList {
    /// Returns true if [`FAULT_KEYS`] apply to the selected entry.
    pub(crate) fn takes_fault_keys(&self) -> bool {
        self.filter().is_empty()
            && matches!(
                self.selected_choice(),
                ListChoice::Message(_) | ListChoice::CacheMessage(_)
            )
    }

    /// Returns the message that the selected entry is about.
    pub(crate) fn selected_message(&self) -> Option<MessageId> {
        match self.selected_choice() {
            ListChoice::Message(id) => Some(id),
            ListChoice::Plan(_, plan) => match plan.commands[..] {
                [Command::Message { id, .. }] => Some(id),
                _ => None,
            },
            _ => None,
        }
    }

    /// Selects the next entry if it is a message too.
    pub(crate) fn select_next_message(&mut self) {
        self.selected += 1;
        if !self.takes_fault_keys() {
            self.selected -= 1;
        }
    }
}

/// Returns the messages in flight, in the order of their arrival. Those of the cache come first,
/// and the next messages of `client` come last.
pub(crate) fn message_entries(client: ClientId, snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut messages: Vec<&MessageView> = snapshot.view.messages.iter().collect();
    messages.shared_sort_by_key(|message| (message.arrives, message.id));
    let mut entries = cache_message_entries(snapshot);
    entries.extend(
        messages
            .into_iter()
            .map(|message| message_entry(message, snapshot)),
    );
    if snapshot.view.active_clients().any(|(id, _)| id == client) {
        entries.push(ListEntry::heading("Not sent yet"));
        let messages = [ClientMessage::Answer, ClientMessage::Request];
        entries.extend(messages.map(|message| next_message_entry(message, client, snapshot)));
    }
    entries
}

fn next_message_entry(message: ClientMessage, client: ClientId, snapshot: &Snapshot) -> ListEntry {
    let next = next_message_text(message, client, &snapshot.view.names);
    let effect = match message {
        ClientMessage::Request => "no replica gets it",
        ClientMessage::Answer => "the replica still handles it",
    };
    let plan = CommandPlan::new(Command::DropNext(message, client), "done; u undoes it");
    let text = format!("lose {next}: {effect}");
    ListEntry::new(
        ListChoice::Plan(Action::Messages, plan),
        message.name(),
        text,
    )
}

fn message_entry(message: &MessageView, snapshot: &Snapshot) -> ListEntry {
    let link = format!(
        "{}→{}",
        snapshot.view.replica_name(message.from),
        snapshot.view.replica_name(message.to)
    );
    let write = message.carries.map_or_else(String::new, |write| {
        format!(" {}", snapshot.version_text(write))
    });
    let due = match message.held_since() {
        Some(_) => "held by hand".to_owned(),
        None => format!(
            "due in {}",
            message.arrives.since(snapshot.view.position.time)
        ),
    };
    let obstacle = match message.blocked_by {
        None | Some(BlockedBy::Held(_)) => "",
        Some(BlockedBy::Loss) => ": the link will lose it",
        Some(BlockedBy::AwaitingRetry) => ": then it is tried again",
        Some(BlockedBy::Partition) => ": a partition will drop it",
    };
    // A preview would call the program, which may hang, on the thread of the screen.
    if let Some(content) = content_text(message) {
        let text = format!("{due}{obstacle}: {content}");
        return ListEntry::new(ListChoice::Message(message.id), link + &write, text);
    }
    let preview = snapshot.focus.delivery_previews.get(&message.id);
    let preview = preview.map_or_else(String::new, |preview| format!(": {preview}"));
    let text = format!("{}{write}, {due}{obstacle}{preview}", message.kind.name());
    ListEntry::new(ListChoice::Message(message.id), link, text)
}

/// Returns words such as `the write v2 from oslo to lima`.
pub(crate) fn message_words(message: &MessageView, snapshot: &Snapshot) -> String {
    let [from, to] =
        [message.from, message.to].map(|node| short_name(snapshot.view.replica_name(node)));
    let write = message.carries.map_or_else(String::new, |write| {
        format!(" {}", snapshot.version_text(write))
    });
    format!("the {}{write} from {from} to {to}", message.kind.name())
}

/// Returns the content of a program's message in one line.
fn content_text(message: &MessageView) -> Option<String> {
    let content = join(message.content.as_ref()?.text.lines(), " ");
    Some(clip(&content, MAX_CONTENT_WIDTH, "…"))
}

/// Returns the faults that the user can apply to one message.
pub(crate) fn message_fault_entries(id: MessageId, snapshot: &Snapshot) -> Vec<ListEntry> {
    // A delayed message takes one more link latency. The minimum gives the fault an effect on a
    // link without latency.
    let link_delay = snapshot.view.links.delay.unwrap_or(SimDuration::secs(1));
    let delay = link_delay.max(SimDuration::millis(1));
    let later = format!("it comes {delay} later");
    let mut messages = snapshot.view.messages.iter();
    let content = messages
        .find(|message| message.id == id)
        .and_then(content_text);
    let entry = |fault, label: &str, text: &str| {
        let command = Command::Message { id, fault };
        let plan = CommandPlan::new(command, "done; u undoes it");
        ListEntry {
            preview: content.iter().cloned().collect(),
            ..ListEntry::new(ListChoice::Plan(Action::Messages, plan), label, text)
        }
    };
    vec![
        entry(
            MessageFault::Deliver,
            "deliver",
            "it arrives now, unless a partition blocks it",
        ),
        entry(MessageFault::Drop, "drop", "it is lost"),
        entry(
            MessageFault::Duplicate,
            "duplicate",
            "a duplicate arrives at the same time",
        ),
        entry(MessageFault::Delay(delay), "delay", &later),
        entry(
            MessageFault::Hold,
            "hold",
            "it stays where it is until you deliver, delay or drop it",
        ),
    ]
}
