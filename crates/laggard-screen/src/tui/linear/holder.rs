//! The state of a replica or a cache, as a row of line mode or as the predicate of a sentence.

use laggard_sim::{CacheId, NodeId, action::Membership};
use laggard_support::text::{capitalize, join, pluralize};
use laggard_view::{Maskable, OutdatedEntry, ReplicaFreshness, Snapshot};
use laggard_widgets::{
    members::{is_future_owner, membership_words},
    outage_label::OutageLabel,
};

use super::contents::describe_contents;

/// A replica or a cache, with what it holds of the focused key.
#[derive(Debug)]
pub(crate) struct Holder {
    pub(crate) name: String,
    clauses: Vec<Clause>,
}

/// One fact in its two forms, such as `DOWN` and `is down`.
#[derive(Debug)]
struct Clause {
    in_row: String,
    /// Empty for what goes without saying.
    in_sentence: String,
}

impl Holder {
    pub(crate) fn of_replica(node: NodeId, snapshot: &Snapshot) -> Self {
        let replica = snapshot.replica(node);
        let mut holder = Self::named(replica.name.to_string());
        if snapshot.is_gone(node) {
            holder.does("has left the cluster");
            return holder;
        }
        let key = snapshot.focus.key;
        let owns = replica.owns[key.index()];
        let is_future_owner = is_future_owner(snapshot, node);
        let contents = |held| describe_contents(held, &snapshot.view.names);
        match snapshot.held(node, key) {
            None => holder.is("hidden until you answer", ""),
            Some(held) if owns || is_future_owner => holder.does(contents(held)),
            Some(held) if held.is_empty() => holder.does("keeps no copy"),
            Some(held) => holder.does(contents(held) + ", but does not own the key"),
        }
        if let Some(status) = snapshot.program_status(node) {
            let status = format!("status \"{status}\"");
            holder.add(&status, format!("has the {status}"));
        }
        match snapshot.freshness(node) {
            _ if snapshot.hides_uncommitted(node) => holder.is("NOT COMMITTED", ""),
            ReplicaFreshness::Stale(stale) => {
                let versions = pluralize(stale.versions, "version");
                let age = snapshot.view.position.time.since(stale.since);
                let behind = format!("is {versions} behind");
                holder.add(format!("STALE by {versions} for {age}"), behind);
            }
            ReplicaFreshness::InConflict => holder.is("IN CONFLICT", ""),
            ReplicaFreshness::Differs => {
                holder.add("DIFFERS from its primary", "differs from its primary");
            }
            ReplicaFreshness::Fresh if owns => holder.add("fresh", ""),
            ReplicaFreshness::Fresh | ReplicaFreshness::Hidden => {}
        }
        if is_future_owner {
            holder.does("takes writes but no reads yet");
        } else if owns && !replica.will_own[key.index()] {
            holder.does("hands the key over");
        }
        let change = match replica.membership {
            Membership::Member => None,
            Membership::Joining => Some("is joining"),
            Membership::Leaving => Some("is leaving"),
            Membership::Left => Some("has left"),
        };
        if let Some((word, change)) = membership_words(snapshot, node).first().zip(change) {
            holder.add(*word, change);
        }
        if let Some(outage) = OutageLabel::of_replica(replica) {
            let state = outage.large.trim_start_matches("DB ").to_lowercase();
            holder.add(outage.large, format!("is {state}"));
        }
        holder
    }

    /// Returns the caches that the picture has.
    pub(crate) fn of_caches(snapshot: &Snapshot) -> Vec<Self> {
        if !snapshot.has_cache() {
            return Vec::new();
        }
        let caches = snapshot.drawn_caches();
        caches.map(|it| Self::of_cache(it, snapshot)).collect()
    }

    fn of_cache(cache: CacheId, snapshot: &Snapshot) -> Self {
        let mut holder = Self::named(capitalize(&snapshot.cache_text(cache)));
        let entry = match snapshot.cache_entry(cache) {
            Some(Maskable::Hidden) => {
                holder.is("hidden until you answer", "");
                return holder;
            }
            Some(Maskable::Shown(entry)) => Some(entry),
            None => None,
        };
        let (view, key) = (&snapshot.view, snapshot.focus.key);

        match entry {
            Some(entry) => holder.does(describe_contents(&entry.value, &view.names)),
            None => holder.does("has no entry"),
        }
        if view.is_cache_down(cache) {
            holder.is("DOWN", "");
        }
        match snapshot.outdated_entry(cache, key) {
            Some(OutdatedEntry::Behind(count)) => {
                holder.is("STALE", &format!(" by {}", pluralize(count, "version")));
            }
            Some(OutdatedEntry::Differs) => holder.is("OUTDATED", ""),
            None => {}
        }
        if let Some(expires) = entry.and_then(|entry| entry.expires) {
            holder.does(format!("expires in {}", expires.since(view.position.time)));
        }
        if let Some(client) = view.lease_holder(cache, key) {
            holder.is("leased to ", view.names.client(client));
        }
        holder
    }

    /// Returns a row such as `lon: holds blue (v2), STALE by 1 version for 2s, DOWN`.
    pub(super) fn row(&self) -> String {
        let clauses = self.clauses.iter().map(|clause| &clause.in_row);
        format!("{}: {}", self.name, join(clauses, ", "))
    }

    /// Returns a predicate such as `holds blue (v2), is 1 version behind and is down`.
    pub(crate) fn predicate(&self) -> String {
        let clauses: Vec<&str> = self
            .clauses
            .iter()
            .map(|it| &*it.in_sentence)
            .filter(|it| !it.is_empty())
            .collect();
        match &clauses[..] {
            [first @ .., last] if !first.is_empty() => format!("{} and {last}", first.join(", ")),
            _ => clauses.concat(),
        }
    }

    fn named(name: String) -> Self {
        Self {
            name,
            clauses: Vec::new(),
        }
    }

    fn add(&mut self, in_row: impl Into<String>, in_sentence: impl Into<String>) {
        self.clauses.push(Clause {
            in_row: in_row.into(),
            in_sentence: in_sentence.into(),
        });
    }

    /// Adds a clause that begins with its verb.
    fn does(&mut self, clause: impl Into<String>) {
        let clause = clause.into();
        self.add(clause.clone(), clause);
    }

    /// Adds a state, whose capitals only the row keeps, and the `detail` that follows it.
    fn is(&mut self, state: &str, detail: &str) {
        let in_sentence = format!("is {}{detail}", state.to_lowercase());
        self.add(format!("{state}{detail}"), in_sentence);
    }
}
