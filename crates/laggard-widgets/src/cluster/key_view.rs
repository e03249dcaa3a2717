//! Builds the cards for one key of a snapshot.

use std::borrow::Cow;

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    KeyId, NodeId, NodeStatus, ReplicaView, SharedSet, SharedSort, SimDuration, WriteId,
    action::Membership,
    data::{ConflictResolution, CrdtState, CrdtUpdate, KeyState, Value, Version},
    protocol::ReplicaRole,
};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{CommitState, MaskedSnapshot, ReplicaFreshness, TraceSide};
use ratatui::text::Line;

use super::{
    card::{
        Card, CardVersion, Face, MAX_KEY_WIDTH, NonServingRole, SetChange, SetElement, Sibling,
    },
    labels::ValueLabels,
};
use crate::absence::absence_word;

/// A value in a note or a badge is clipped to this width.
const NOTE_VALUE_WIDTH: usize = 8;

/// A snapshot that is focused on one key, with the labels of that key's values.
pub(super) struct KeyView {
    pub(super) snapshot: MaskedSnapshot,
    pub(super) labels: ValueLabels,
    /// True if the picture has other keys too, so that a value needs the name of its key.
    pub(super) is_one_of_several: bool,
}

/// Returns the text that decides the colour of a value. A deleted value is grey.
pub(crate) fn colour_of(value: &Value) -> String {
    if value.is_tombstone() {
        String::new()
    } else {
        value.to_string()
    }
}

/// Returns a version such as `v2`, or an empty string if the write is forgotten.
pub(super) fn short_version(snapshot: &MaskedSnapshot, write: WriteId) -> String {
    let number = snapshot.version_number(write);
    number.map_or_else(String::new, |number| format!("v{number}"))
}

impl KeyView {
    pub(super) fn new(snapshot: &MaskedSnapshot, key: KeyId, is_one_of_several: bool) -> Self {
        let snapshot = snapshot.with_focus(key);
        Self {
            labels: ValueLabels::of(&snapshot, snapshot.key()),
            snapshot,
            is_one_of_several,
        }
    }

    /// Returns the text of a value, with its key if the picture has several: `home=3`.
    pub(super) fn with_key(&self, value: &str) -> String {
        self.key_prefix("=") + value
    }

    /// Returns the name of the key and `separator` if the picture has several keys, and else nothing.
    pub(super) fn key_prefix(&self, separator: &str) -> String {
        if !self.is_one_of_several {
            return String::new();
        }
        clip(self.snapshot.key_name(self.key()), MAX_KEY_WIDTH, "…") + separator
    }

    pub(super) fn key(&self) -> KeyId {
        self.snapshot.key()
    }

    pub(super) fn held(&self, node: NodeId) -> Option<&KeyState> {
        self.snapshot.held(node, self.key())
    }

    /// Returns the text of the newest value that a replica holds.
    pub(super) fn newest_value(&self) -> Option<String> {
        let versions = self
            .snapshot
            .node_ids()
            .filter_map(|node| self.held(node))
            .flat_map(KeyState::versions);
        Some(versions.max_by_key(|version| version.id)?.value.to_string())
    }

    /// Returns the state that a replica's card shows.
    pub(super) fn shown(&self, node: NodeId) -> Option<Cow<'_, KeyState>> {
        self.snapshot.shown_state(node, self.key())
    }

    /// Returns true if a replica hides a write from its readers, because it is not committed.
    fn has_newer_write(&self, node: NodeId) -> bool {
        self.snapshot.commit_state(node) == Some(CommitState::LastCommitted)
    }

    /// Returns the write that `node` misses because of a failover. Waiting will not bring it, so it
    /// is not lag.
    fn missed_by_failover(&self, node: NodeId) -> Option<WriteId> {
        let ReplicaFreshness::Stale(stale) = self.snapshot.freshness(node) else {
            return None;
        };
        let newest = *stale.missing.last()?;
        let snapshot = &self.snapshot;
        let leads = snapshot
            .replica(node)
            .role
            .is_some_and(ReplicaRole::is_leader);
        if leads && snapshot.settings().protocol.has_primary() && self.has_one_log() {
            return Some(newest);
        }
        let mut holders = self
            .snapshot
            .node_ids()
            .filter(|other| self.held(*other).and_then(KeyState::newest) == Some(newest));
        self.snapshot
            .write_at_risk(holders.next()?)
            .map(|record| record.version.id)
    }

    /// Returns true if a replica owns the key or is about to own it.
    pub(super) fn takes_writes(&self, node: NodeId) -> bool {
        self.snapshot.is_owner(node) || self.snapshot.replica(node).will_own[self.key().index()]
    }

    /// Returns true if a replica owns the key only until the present change of members ends.
    pub(super) fn hands_over(&self, node: NodeId) -> bool {
        self.snapshot.is_owner(node) && !self.snapshot.replica(node).will_own[self.key().index()]
    }

    /// Returns the card of a replica.
    pub(super) fn card(&self, node: NodeId, styles: Styles<'_>) -> Card {
        let Some((replica, shown)) = self.snapshot.shown_replica(node).zip(self.shown(node)) else {
            let forms = ["hidden for the question", "hidden"]
                .map(String::from)
                .into();
            return Card {
                note: forms,
                ..Card::default()
            };
        };
        let held = &replica.held[self.key().index()];
        if let Some(card) = self.stand_in_card(node, styles) {
            return card;
        }
        let mut card = if self.snapshot.is_owner(node) {
            Card {
                note: self.note(node, replica),
                non_serving_role: self
                    .snapshot
                    .waits_for_copy(node)
                    .then_some(NonServingRole::Copying),
                ..self.card_of_state(&shown)
            }
        } else if self.takes_writes(node) {
            Card {
                non_serving_role: Some(NonServingRole::FutureOwner),
                ..self.card_of_state(held)
            }
        } else if replica.membership == Membership::Left {
            // Only a Redis replica is still drawn after it has left, and it goes on serving.
            Card {
                note: vec!["on its own".to_owned(), "alone".to_owned()],
                ..self.card_of_state(held)
            }
        } else if !held.is_empty() {
            Card {
                non_serving_role: Some(NonServingRole::FormerOwner),
                ..self.card_of_state(held)
            }
        } else {
            Card {
                face: Face::NoCopy,
                ..Card::default()
            }
        };
        card.is_crashed = replica.status == NodeStatus::Crashed;
        card.is_frozen = replica.status == NodeStatus::Frozen;
        card.is_diskless = self.snapshot.runs_program();
        card.badges = self.badges(node, replica, styles);
        self.show_expiry(node, &shown, &mut card, styles);
        card
    }

    /// Returns the card of a running replica that does not own the key, but keeps a hint of it.
    fn stand_in_card(&self, node: NodeId, styles: Styles<'_>) -> Option<Card> {
        let snapshot = &self.snapshot;
        if self.takes_writes(node) || !snapshot.is_up(node) {
            return None;
        }
        let hints = &snapshot.shown_replica(node)?.hints;
        let version = hints
            .iter()
            .filter_map(|hint| snapshot.version(hint.write))
            .filter(|version| version.key == self.key())
            .max_by_key(|version| version.id)?;
        let badges = hints
            .iter()
            .filter(|hint| hint.write == version.id)
            .map(|hint| hint_forms(snapshot.replica_name(hint.target), styles));
        Some(Card {
            colour: colour_of(&version.value),
            face: self.face(&version.value),
            version: CardVersion::Number(version.number.into()),
            badges: badges.collect(),
            non_serving_role: Some(NonServingRole::StandIn),
            ..Card::default()
        })
    }

    /// Adds the time that the replica's version has left by the replica's clock. Once that is over,
    /// the card shows what a reader gets, and a badge shows the value that is still stored.
    fn show_expiry(&self, node: NodeId, shown: &KeyState, card: &mut Card, styles: Styles<'_>) {
        let [version] = shown.versions() else {
            return;
        };
        let Some(left) = self.snapshot.time_left(node, version) else {
            return;
        };
        if left > SimDuration::ZERO {
            let left = short_duration(left);
            let forms = [format!("expires in {left}"), format!("ttl {left}"), left];
            let forms = forms.map(|form| Line::from(styles.span(form, ColourRole::Text)));
            card.badges.insert(0, forms.into());
        } else if !version.is_expired() {
            card.colour = String::new();
            card.face = Face::Absent("expired");
            let leads = ["still stores ".to_owned(), "has ".to_owned()];
            if let Some(badge) = self.write_badge(version.id, &leads, styles) {
                card.badges.insert(0, badge);
            }
        }
    }

    /// Returns a card with the value and the version of a state.
    pub(super) fn card_of_state(&self, held: &KeyState) -> Card {
        if let Some(state) = held.as_crdt() {
            return self.crdt_card(state);
        }
        match held.versions() {
            [] => Card {
                face: Face::Absent("nothing"),
                version: CardVersion::Missing,
                ..Card::default()
            },
            [version] => Card {
                colour: colour_of(&version.value),
                face: if version.is_expired() {
                    Face::Absent("expired")
                } else {
                    self.face(&version.value)
                },
                version: CardVersion::Number(version.number.into()),
                ..Card::default()
            },
            versions => {
                let siblings = versions.iter().map(|version| self.sibling(version));
                Card {
                    face: Face::Siblings(siblings.collect()),
                    ..Card::default()
                }
            }
        }
    }

    fn sibling(&self, version: &Version) -> Sibling {
        Sibling {
            colour: colour_of(&version.value),
            text: self.labels.text(&version.value),
            version: format!("v{}", version.number),
        }
    }

    fn face(&self, value: &Value) -> Face {
        if value.is_tombstone() {
            return Face::Absent("deleted");
        }
        if let Some(word) = absence_word(value) {
            return Face::Absent(word);
        }
        match self.labels.fields(value) {
            Some(fields) => Face::Fields(fields),
            None => Face::Value(self.labels.text(value)),
        }
    }

    fn crdt_card(&self, state: &CrdtState) -> Card {
        let writes = self.snapshot.writes(self.key());
        let missing = writes.filter(|write| !state.seen().covers(write.version.dot));
        let total = self.update_count();
        let seen = total.saturating_sub(missing.count());
        let value = &state.as_version().value;
        let face = match value {
            Value::Set(elements) => Face::Set(self.set_elements(elements, state)),
            _ => self.face(value),
        };
        let version = if total == 0 {
            CardVersion::Number(1)
        } else {
            CardVersion::Updates { seen, total }
        };
        Card {
            colour: colour_of(value),
            face,
            version,
            ..Card::default()
        }
    }

    /// Returns the number of updates of a counter or a set, including forgotten ones.
    pub(super) fn update_count(&self) -> usize {
        let initial = self.snapshot.initial_version(self.key());
        let initial = initial.map_or(0, |version| version.number);
        let newest = self.snapshot.writes(self.key()).last();
        newest.map_or(0, |it| it.version.number.saturating_sub(initial) as usize)
    }

    /// Lists the elements of a set, and marks the changes that some replica has yet to receive.
    fn set_elements(&self, elements: &SharedSet<Value>, state: &CrdtState) -> Vec<SetElement> {
        let element = |value: &Value, change| SetElement {
            text: value.to_string(),
            change,
        };
        let mut listed: Vec<SetElement> =
            elements.iter().map(|value| element(value, None)).collect();
        for write in self.snapshot.writes(self.key()) {
            let Value::Update(update) = &write.version.value else {
                continue;
            };
            if !write.is_spreading || !state.seen().covers(write.version.dot) {
                continue;
            }
            match &**update {
                CrdtUpdate::Add(value) => {
                    if let Some(index) = elements.iter().position(|element| element == value) {
                        listed[index].change = Some(SetChange::Added);
                    }
                }
                CrdtUpdate::Remove(value) if !elements.contains(value) => {
                    listed.push(element(value, Some(SetChange::Removed)));
                }
                _ => {}
            }
        }
        listed.shared_sort_by(|one, other| one.text.cmp(&other.text));
        listed.dedup_by(|one, other| one.text == other.text);
        listed
    }

    /// Returns the forms of the most important note on a replica's version.
    fn note(&self, node: NodeId, replica: &ReplicaView) -> Vec<String> {
        let snapshot = &self.snapshot;
        let held = &replica.held[self.key().index()];
        let term = replica.member.as_ref().map(|member| member.term);
        let term_note = term.map(|term| vec![format!("term {term}")]);
        if held.as_crdt().is_some() {
            return Vec::new();
        }

        let is_unconfirmed = held
            .versions()
            .iter()
            .any(|version| snapshot.is_unconfirmed(version.id));
        let unconfirmed_note = vec!["unacknowledged".to_owned()];
        // Only their terms tell the old leader from the new one.
        if self.has_newer_write(node) && snapshot.rival_primaries().contains(&node) {
            return term_note.unwrap_or_default();
        }
        if let Some(note) = self.commit_note(node) {
            return note;
        }
        if !snapshot.rival_primaries().is_empty() && !is_unconfirmed {
            return term_note.unwrap_or_default();
        }
        if let Some(write) = self.missed_by_failover(node) {
            return vec![format!("lacks {}", short_version(snapshot, write))];
        }
        let waiting = replica.held_back.iter();
        let versions = waiting.filter_map(|it| snapshot.version(it.write));
        let held_back = versions.filter(|it| it.key == self.key()).count();
        match snapshot.freshness(node) {
            ReplicaFreshness::Hidden => return Vec::new(),
            // A low card has no room for the badge that names the write.
            _ if held_back > 0 => return vec![format!("{held_back} held back"), "held".to_owned()],
            // Of two rivals, this tells the failed write from the one that succeeded.
            ReplicaFreshness::InConflict if is_unconfirmed => return unconfirmed_note,
            // After an election, the terms tell which value will stay.
            ReplicaFreshness::InConflict if term > Some(1) && self.has_one_log() => {}
            ReplicaFreshness::InConflict => return vec!["conflict".to_owned()],
            ReplicaFreshness::Stale(stale) if stale.versions > 0 => {
                return vec![format!("{} behind", stale.versions), "behind".to_owned()];
            }
            ReplicaFreshness::Stale(_) => return vec!["behind".to_owned()],
            ReplicaFreshness::Differs => return vec!["differs".to_owned()],
            ReplicaFreshness::Fresh => {}
        }

        if is_unconfirmed {
            return unconfirmed_note;
        }
        if term > Some(1) {
            term_note.unwrap_or_default()
        } else {
            Vec::new()
        }
    }

    /// Returns the forms of a note that says on which side of the commit point the shown version
    /// is. Returns `None` if the replica's own version is committed.
    fn commit_note(&self, node: NodeId) -> Option<Vec<String>> {
        let forms: &[&str] = match self.snapshot.commit_state(node)? {
            CommitState::LastCommitted => &["last committed", "committed"],
            CommitState::Uncommitted => &["uncommitted"],
        };
        Some(forms.iter().map(|form| (*form).to_owned()).collect())
    }

    /// Returns the forms of a badge for the uncommitted write that a replica hides from its readers.
    fn uncommitted_badge(&self, node: NodeId, styles: Styles<'_>) -> Option<Vec<Line<'static>>> {
        if !self.has_newer_write(node) {
            return None;
        }
        let version = self.held(node)?.versions().last()?;
        let value = self.labels.short(&version.value, NOTE_VALUE_WIDTH);
        let forms = [
            format!("uncommitted: {value}"),
            format!("v{} uncommitted", version.number),
            format!("hides v{}", version.number),
        ];
        let line = |form| Line::from(styles.span(form, ColourRole::Text));
        Some(forms.map(line).into())
    }

    fn has_one_log(&self) -> bool {
        let settings = self.snapshot.settings();
        settings.regions().is_none() || settings.has_consensus()
    }

    /// Returns the badges of a card: an uncommitted write, hints, held-back writes and an
    /// idempotency key. Each has several forms, the longest first.
    fn badges(
        &self,
        node: NodeId,
        replica: &ReplicaView,
        styles: Styles<'_>,
    ) -> Vec<Vec<Line<'static>>> {
        let snapshot = &self.snapshot;
        let mut badges = Vec::new();
        badges.extend(self.uncommitted_badge(node, styles));
        for hint in &replica.hints {
            let target = snapshot.replica_name(hint.target);
            let leads = [format!("hint for {target} "), format!("hint→{target} ")];
            if let Some(mut forms) = self.write_badge(hint.write, &leads, styles) {
                // The replica that the hint is for matters more than its value.
                forms.extend(hint_forms(target, styles));
                badges.push(forms);
            }
        }
        for waiting in &replica.held_back {
            let leads = ["holds back ".to_owned(), "waits ".to_owned()];
            badges.extend(self.write_badge(waiting.write, &leads, styles));
        }

        badges.extend(self.idempotency_badge(node, styles));

        badges
    }

    /// Returns the forms of a badge for a replica that wrongly believes another one to be down.
    pub(super) fn suspicion(&self, node: NodeId, styles: Styles<'_>) -> Option<Vec<Line<'static>>> {
        let snapshot = &self.snapshot;
        let mut suspects = snapshot.shown_replica(node)?.believes_down.iter();
        let other =
            suspects.find(|other| snapshot.is_up(**other) && !snapshot.waits_for_copy(**other))?;
        let name = snapshot.replica_name(*other);
        let forms = [
            format!("thinks {name} is down"),
            format!("{name} down?"),
            "down?".to_owned(),
        ];
        let line = |form| Line::from(styles.span(form, ColourRole::Text));
        snapshot.is_up(node).then(|| forms.map(line).into())
    }

    /// Returns the forms of a badge for a replica that stores the idempotency key of the last
    /// write, if its client has had to repeat that write.
    fn idempotency_badge(&self, node: NodeId, styles: Styles<'_>) -> Option<Vec<Line<'static>>> {
        let write = self.snapshot.last_operation_of(TraceSide::Writer)?;
        let attempts = write.attempts.as_ref()?;
        // Before the second attempt, only the client's policy tells whether there is a key.
        let client = self.snapshot.clients().get(write.client.index())?;
        let retries = client.policy.on_timeout.retries();
        let has_key = match attempts.count {
            1 => retries.is_some_and(|retries| retries.has_key),
            _ => attempts.has_key,
        };
        if !has_key {
            return None;
        }
        let held = self.held(node)?;

        let stored = write
            .all_accepted()
            .iter()
            .filter(|accepted| stores(held, &accepted.version));
        let forms = match stored.count() {
            0 => return None,
            1 => ["has the idempotency key", "has the key", "key"],
            _ => ["has the key twice", "key twice", "key"],
        };
        let line = |form| Line::from(styles.span(form, ColourRole::Text));
        Some(forms.map(line).into())
    }

    /// Returns the forms of a badge about a write: each of `leads`, followed by the write's chip.
    /// Returns `None` for a write of another key.
    fn write_badge(
        &self,
        write: WriteId,
        leads: &[String],
        styles: Styles<'_>,
    ) -> Option<Vec<Line<'static>>> {
        let version = self
            .snapshot
            .version(write)
            .filter(|version| version.key == self.key())?;
        let colour = colour_of(&version.value);
        let labels = [
            self.labels.short(&version.value, NOTE_VALUE_WIDTH),
            format!("v{}", version.number),
        ];
        let mut forms = Vec::new();
        for lead in leads {
            for label in &labels {
                forms.push(styles.span(lead, ColourRole::Text) + styles.chip(&colour, label));
            }
        }
        Some(forms)
    }
}

/// Returns the forms of a badge that names only the replica for which a hint is kept.
fn hint_forms(target: &str, styles: Styles<'_>) -> Vec<Line<'static>> {
    let forms = [
        format!("hint for {target}"),
        format!("hint→{target}"),
        "hint".to_owned(),
    ];
    forms
        .map(|form| Line::from(styles.span(form, ColourRole::Text)))
        .into()
}

/// Returns true if `held` has `version` itself or, for a counter or a set, its effect.
fn stores(held: &KeyState, version: &Version) -> bool {
    match held.as_crdt() {
        Some(_) => held.reflects(version, ConflictResolution::LogOrder),
        None => held.contains(version),
    }
}
