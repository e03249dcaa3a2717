//! The messages of the cache in the list of messages, and what the user can do to one of them.

use laggard_explain::sentences::{cache_message_noun, mid_sentence, possessive, values_text};
use laggard_sim::{
    SimDuration,
    action::{Command, MessageFault},
    cache::{CacheCommand, CacheFault, CacheMessage, CacheMessageKind},
};
use laggard_view::Snapshot;

use super::{CommandPlan, ListChoice, ListEntry, refusal};
use crate::tui::keys::Action;

/// The shortest delay that the list offers. The cache's own latency would be too short to matter.
const MIN_DELAY: SimDuration = SimDuration::secs(1);
/// A longer name would not fit the first column of the list.
const CACHE_NAME_WIDTH: usize = 12;

fn fault_of(message: &CacheMessage, fault: MessageFault, snapshot: &Snapshot) -> CacheFault {
    CacheFault {
        cache: snapshot
            .scenario
            .has_several_caches()
            .then_some(message.cache),
        message: message.kind,
        client: message.client,
        key: Some(message.key),
        fault,
    }
}

/// Returns an entry for each message of the cache, the oldest first.
pub(super) fn cache_message_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let messages = snapshot.view.cache_messages().iter();
    messages.map(|message| entry(message, snapshot)).collect()
}

/// Returns words such as `Ann's delete to cache web1`.
pub(crate) fn cache_message_words(message: &CacheMessage, snapshot: &Snapshot) -> String {
    let whose = message.client.map_or_else(
        || "the watcher's".to_owned(),
        |client| possessive(&snapshot.client_name(client)),
    );
    let noun = cache_message_noun(message.kind, message.value.is_some());
    let receiver = if message.kind.is_for_store() {
        "the store".to_owned()
    } else {
        snapshot.cache_text(message.cache)
    };
    format!("{} {noun} to {receiver}", mid_sentence(&whose))
}

fn entry(message: &CacheMessage, snapshot: &Snapshot) -> ListEntry {
    let names = &snapshot.view.names;
    let sender = message
        .client
        .map_or("watcher", |client| names.client(client));
    let cache = snapshot.short_cache_name(message.cache, CACHE_NAME_WIDTH);
    let receiver = match message.kind {
        CacheMessageKind::Load | CacheMessageKind::Commit => "store",
        _ => cache.as_deref().unwrap_or("cache"),
    };
    let noun = cache_message_noun(message.kind, message.value.is_some());
    let key = snapshot.view.key_name(message.key);
    let value = message.value.as_ref();
    let value = value.map_or_else(String::new, |value| format!("={}", values_text(value)));
    let due = if message.is_held {
        "held by hand".to_owned()
    } else {
        let now = snapshot.view.position.time;
        format!("due in {}", message.arrives.since(now))
    };

    // A command names a message by its kind, its client, its key and its cache, so it reaches only
    // the first of several such messages.
    let name = fault_of(message, MessageFault::Drop, snapshot);
    let twins = snapshot
        .view
        .cache_messages()
        .iter()
        .filter(|twin| name.matches(twin));
    let choice = if twins.min_by_key(|twin| !twin.is_held) == Some(message) {
        ListChoice::CacheMessage(message.clone())
    } else {
        ListChoice::Refused(refusal(format!(
            "deliver or drop the other {noun} of {sender} first"
        )))
    };
    let link = format!("{sender}→{receiver}");
    ListEntry::new(choice, link, format!("{noun} {key}{value}, {due}"))
}

/// Returns the faults that the user can apply to a message of the cache.
pub(crate) fn cache_fault_entries(message: &CacheMessage, snapshot: &Snapshot) -> Vec<ListEntry> {
    let delay = snapshot.view.links.delay.unwrap_or_default().max(MIN_DELAY);
    let entry = |fault, label: &str, text: &str| {
        let command = Command::Cache(CacheCommand::Fault(fault_of(message, fault, snapshot)));
        let plan = CommandPlan::new(command, "done; u undoes it");
        ListEntry::new(ListChoice::Plan(Action::Messages, plan), label, text)
    };
    let later = format!("it comes {delay} later");
    let mut entries = vec![
        entry(MessageFault::Deliver, "deliver", "it arrives now"),
        entry(MessageFault::Drop, "drop", "it is lost"),
        entry(MessageFault::Delay(delay), "delay", &later),
    ];
    if !message.is_held {
        let text = "it stays where it is until you deliver, delay or drop it";
        entries.push(entry(MessageFault::Hold, "hold", text));
    }
    entries
}
