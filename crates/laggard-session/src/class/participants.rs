//! The students who take part by phone, and what the screen has asked and shown them.
//!
//! The screen and the HTTP server share one [`Classroom`]. The simulation does not know about it,
//! because a participant who reads or writes is an ordinary client. While a script plays, a copy of
//! the run answers instead (see [`CopyCall`](crate::CopyCall)).
//!
//! ```text
//! phone  ── join, vote ──────────▶ Classroom ── names, votes ─────────────────▶ screen
//! phone  ◀── what it may know ──── Classroom ◀── question, answer, removals ─── screen
//! ```

mod names;
mod resume;
mod slots;
mod voting;

use std::{
    collections::BTreeSet,
    net::IpAddr,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicUsize, Ordering},
    },
};

use laggard_sim::{
    ClientId, ClusterView, SimTime, Simulation,
    scenario::{PhoneAccess, Scenario, limits::MAX_CLIENTS},
};
use laggard_view::{NAME_PREFIX, OperationBar};
use names::{TakenNames, normalize_name};
pub use names::{alias_number, is_name_char, looks_like_name};
use serde::{Deserialize, Serialize};
pub use slots::{GUARANTEED_SLOTS, HttpSession, SessionSlot, SlotKind, count_by_address};
use tokio::sync::watch;
use voting::EarlierRound;
pub use voting::{ClassQuestion, QuestionPlace, RoundId, RoundResult, VoteKind};

use super::told_fate::ToldFate;

/// Limits the list of participants, which includes removed ones. At this length, each new
/// participant replaces the oldest removed one.
const MAX_REMEMBERED: usize = 2 * MAX_CLIENTS;

/// The class, shared between the screen and the server. [`Self::follow`] reports its changes.
#[derive(Debug, Default)]
pub struct Classroom(watch::Sender<Arc<ClassState>>);

/// The class at one moment.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct ClassState {
    /// The number of participants who have ever joined, including those who left.
    joined: u32,
    /// The participants in the order of joining. Removed ones stay, so that their phones can be
    /// informed.
    participants: Vec<Participant>,
    /// The number in the name of the last session. No name is used twice, even after an undo.
    last_session: u32,
    /// The sessions, oldest first.
    sessions: Vec<HttpSession>,
    /// Whether the teacher has shown or hidden the names, or `None` if the preset decides.
    pub names: Option<NameVisibility>,
    /// True if the server has no screen, so that no text can reach a projector.
    #[serde(skip)]
    pub is_headless: bool,
    /// True once the teacher has quit. A journal does not keep it, because a class can be resumed.
    #[serde(skip)]
    pub has_ended: bool,
    /// The number of the current round of voting.
    #[serde(default)]
    pub round: u64,
    /// No round but the current one has a higher number than this.
    #[serde(default)]
    last_round: u64,
    /// The rounds that have left the screen, in that order.
    #[serde(default)]
    earlier_rounds: Vec<EarlierRound>,
    /// The current question, if there is one.
    pub question: Option<ClassQuestion>,
    /// Phones may show which reads were stale up to this time.
    pub revealed: Option<SimTime>,
    /// The parts of the screen that phones show too.
    pub screen: ScreenSummary,
    /// Increases after an undo or a change of preset, which invalidate what phones have seen.
    pub run_version: u64,
    /// Increases with every change that phones must show.
    pub phone_version: u64,
}

/// The parts of the screen that phones show, too.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScreenSummary {
    /// The key that phones read and write. It is empty without a screen.
    pub key: Arc<str>,
    /// The lesson's current prompt.
    pub said: Option<Arc<str>>,
    /// True if the clock is paused.
    pub is_paused: bool,
    /// What phones may do at the moment.
    pub phones: PhoneAccess,
    /// The timeline's generation.
    pub generation: u64,
    /// The values that have a colour on the screen, each with that colour as `#rrggbb`.
    #[serde(skip)]
    pub colours: Vec<(String, String)>,
    /// The operations that the screen draws as bars during a question.
    #[serde(skip)]
    pub bars: Vec<OperationBar>,
}

/// A student who has joined the class.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Participant {
    /// The name that the student has typed, after [`NAME_PREFIX`]. The screen and the run must use
    /// [`ClassState::public_name`] instead.
    pub name: Arc<str>,
    /// The clients of the cluster that belong to this participant.
    pub clients: Arc<ParticipantClients>,
    /// The number that is shown while names are hidden. The first participant has number 1.
    pub number: u32,
    /// Whether the teacher has removed the participant.
    pub status: ParticipantStatus,
    /// The index of the answer that the participant voted for.
    pub vote: Option<usize>,
    /// The last acknowledged write to the participant's own key. The run does not hold that key.
    pub own_value: Option<String>,
    /// The secret in the participant's cookie.
    pub token: Arc<str>,
    /// The IP address from which the participant joined, or `None` for the teacher.
    pub address: Option<IpAddr>,
    /// False if this process knows the participant only from a journal.
    #[serde(skip)]
    pub has_joined_this_process: bool,
    /// The number of requests that the load balancer has kept on the participant's side. The log
    /// has the replica of each, so a replay does not need it.
    #[serde(skip)]
    turns: Arc<AtomicUsize>,
    #[serde(skip)]
    pub(super) told_fate: Arc<ToldFate>,
}

/// The clients of the cluster that belong to one participant.
///
/// There can be several, because an undo to before the participant joined requires a new client.
/// The name does not identify them, because an earlier participant may have had the same name.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct ParticipantClients(Mutex<BTreeSet<ClientId>>);

impl ParticipantClients {
    /// Returns true if `client` belongs to the participant.
    pub fn contains(&self, client: ClientId) -> bool {
        self.lock().contains(&client)
    }

    /// Records that `client` belongs to the participant.
    pub fn insert(&self, client: ClientId) {
        self.lock().insert(client);
    }

    fn lock(&self) -> MutexGuard<'_, BTreeSet<ClientId>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Whether a participant still belongs to the class.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ParticipantStatus {
    /// The participant takes part.
    Here,
    /// The teacher has removed the participant.
    Removed,
}

/// Whether the screen shows the names of participants.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum NameVisibility {
    /// The screen shows names.
    Shown,
    /// The screen shows numbers instead of names.
    Hidden,
}

/// The reason why a participant cannot join.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    /// The name has no visible letter.
    #[error("the name has no letter")]
    NoName,
    /// Another participant has the name, or one that looks like it. The field suggests a free name.
    #[error("the name is taken, but {0} is free")]
    Taken(String),
    /// The class has as many participants as the cluster can have clients.
    #[error("the class is full")]
    Full,
}

impl Classroom {
    /// Returns the class of a server that has no screen.
    pub fn without_screen() -> Self {
        Self(watch::Sender::new(Arc::new(ClassState {
            is_headless: true,
            ..ClassState::default()
        })))
    }

    /// Returns the current state of the class.
    pub fn state(&self) -> Arc<ClassState> {
        Arc::clone(&self.0.borrow())
    }

    /// Returns a receiver that is notified of every change.
    pub fn follow(&self) -> watch::Receiver<Arc<ClassState>> {
        self.0.subscribe()
    }

    /// Adds a participant, whom the secret `token` identifies from now on. Returns the normalized
    /// name with its prefix. A participant who is present with this token keeps her name.
    ///
    /// # Errors
    ///
    /// Fails if the name is empty or taken, or if the class is full.
    pub fn join(
        &self,
        address: Option<IpAddr>,
        name: &str,
        token: &str,
    ) -> Result<Arc<str>, JoinError> {
        let name = normalize_name(name).ok_or(JoinError::NoName)?;
        let mut joined = Err(JoinError::Full);
        self.change(|class| {
            joined = class.admit(address, &name, token);
            joined.is_ok()
        });
        joined
    }

    /// Marks the participant called `name` as removed, which the participant's phone then shows.
    pub fn remove_participant(&self, name: &str) {
        self.change_for_phones(|class| {
            let found = class
                .participants
                .iter_mut()
                .find(|participant| participant.is_here() && *participant.name == *name);
            let Some(participant) = found else {
                return false;
            };
            participant.status = ParticipantStatus::Removed;
            true
        });
    }

    /// Removes the participant with this token, and forgets the token.
    pub fn leave(&self, token: &str) {
        self.change_for_phones(|class| {
            let before = class.participants.len();
            class
                .participants
                .retain(|participant| *participant.token != *token);
            class.participants.len() < before
        });
    }

    /// Begins a session, under the next name that is not among those of the cluster's `clients`.
    pub fn begin_session(
        &self,
        address: Option<IpAddr>,
        secret: &str,
        clients: &[Arc<str>],
    ) -> HttpSession {
        let mut session = HttpSession {
            name: "".into(),
            secret: secret.into(),
            address,
        };
        self.change(|class| {
            while session.name.is_empty() || clients.contains(&session.name) {
                class.last_session += 1;
                session.name = format!("session{}", class.last_session).into();
            }
            class.sessions.push(session.clone());
            true
        });
        session
    }

    /// Ends the session called `name`.
    pub fn end_session(&self, name: &str) {
        self.change(|class| {
            let before = class.sessions.len();
            class.sessions.retain(|session| *session.name != *name);
            class.sessions.len() < before
        });
    }

    /// Shows or hides the names of participants, and returns the new state.
    pub fn toggle_names(&self, scenario: &Scenario) -> NameVisibility {
        let names = if self.state().shows_names(scenario) {
            NameVisibility::Hidden
        } else {
            NameVisibility::Shown
        };
        self.change_for_phones(|class| {
            class.names = Some(names);
            true
        });
        names
    }

    /// Publishes to the phones what the screen shows now.
    pub fn show(&self, screen: ScreenSummary) {
        if self.state().screen != screen {
            self.change_for_phones(|class| {
                if class.screen.generation != screen.generation {
                    class.run_version += 1;
                }
                class.screen = screen;
                true
            });
        }
    }

    /// Sets the question aside and forgets everything revealed, because another preset begins.
    pub fn reset(&self) {
        self.change_for_phones(|class| {
            class.set_round_aside();
            class.revealed = None;
            class.screen = ScreenSummary::default();
            class.run_version += 1;
            true
        });
    }

    /// Tells the phones that the class has ended.
    pub fn end(&self) {
        self.change_for_phones(|class| {
            class.has_ended = true;
            true
        });
    }

    /// Stores the value of a participant's own key. `None` means that the key was deleted.
    pub fn keep_own_value(&self, number: u32, value: Option<String>) {
        self.change(|class| {
            let owner = class
                .participants
                .iter_mut()
                .find(|participant| participant.number == number);
            let Some(owner) = owner else {
                return false;
            };
            owner.own_value = value;
            true
        });
    }

    /// Applies `change`, and notifies followers if it returns true.
    fn change(&self, change: impl FnOnce(&mut ClassState) -> bool) {
        self.0
            .send_if_modified(|class| change(Arc::make_mut(class)));
    }

    /// Like [`Self::change`], for a change that phones must show.
    fn change_for_phones(&self, change: impl FnOnce(&mut ClassState) -> bool) {
        self.change(|class| {
            let has_changed = change(class);
            if has_changed {
                class.phone_version += 1;
            }
            has_changed
        });
    }
}

impl Participant {
    /// Returns the participant's client in the cluster, which exists after the first read or write.
    pub fn client(&self, view: &ClusterView) -> Option<ClientId> {
        let mut named = view.active_clients().filter(|(_, client)| {
            client.name == self.name || alias_number(&client.name) == Some(self.number)
        });
        named
            .find(|(client, _)| self.clients.contains(*client))
            .map(|(client, _)| client)
    }

    /// Counts a request, and returns the number of earlier ones.
    pub(super) fn take_turn(&self) -> usize {
        self.turns.fetch_add(1, Ordering::Relaxed)
    }

    fn is_here(&self) -> bool {
        self.status == ParticipantStatus::Here
    }
}

impl ClassState {
    /// Returns true if the teacher or the preset allows the names of participants on the screen.
    pub fn shows_names(&self, scenario: &Scenario) -> bool {
        match self.names {
            Some(names) => names == NameVisibility::Shown,
            None => self.is_headless || scenario.phones == PhoneAccess::Shared,
        }
    }

    /// Returns what the screen and the run call a participant. It is an alias such as `@3` unless
    /// names are shown.
    pub fn public_name(&self, participant: &Participant, scenario: &Scenario) -> Arc<str> {
        if self.shows_names(scenario) {
            Arc::clone(&participant.name)
        } else {
            format!("{NAME_PREFIX}{}", participant.number).into()
        }
    }

    /// Adds a participant with a normalized name, and returns that name. Changes nothing if it
    /// fails.
    fn admit(
        &mut self,
        address: Option<IpAddr>,
        name: &str,
        token: &str,
    ) -> Result<Arc<str>, JoinError> {
        if let Some(known) = self.by_token(token).filter(|known| known.is_here()) {
            return Ok(Arc::clone(&known.name));
        }
        let names = TakenNames::new(self.present().map(|participant| &*participant.name));
        if names.contains(name) {
            return Err(JoinError::Taken(names.free_variant(name)));
        }
        if self.present().count() >= MAX_CLIENTS {
            return Err(JoinError::Full);
        }
        // A removed participant may join again, and a token must identify only one entry.
        self.participants.retain(|other| *other.token != *token);
        if self.participants.len() >= MAX_REMEMBERED
            && let Some(oldest) = self.participants.iter().position(|other| !other.is_here())
        {
            self.participants.remove(oldest);
        }

        self.joined += 1;
        let name: Arc<str> = name.into();
        self.participants.push(Participant {
            name: Arc::clone(&name),
            clients: Arc::default(),
            number: self.joined,
            status: ParticipantStatus::Here,
            vote: None,
            own_value: None,
            token: token.into(),
            address,
            has_joined_this_process: true,
            turns: Arc::default(),
            told_fate: Arc::default(),
        });
        Ok(name)
    }

    /// Returns the participants who have not been removed, in the order of joining.
    pub fn present(&self) -> impl Iterator<Item = &Participant> {
        self.participants
            .iter()
            .filter(|participant| participant.is_here())
    }

    /// Returns the participant with this token, even a removed one.
    pub fn by_token(&self, token: &str) -> Option<&Participant> {
        self.participants
            .iter()
            .find(|participant| *participant.token == *token)
    }

    /// Returns the session with this secret.
    pub fn session(&self, secret: &str) -> Option<&HttpSession> {
        self.sessions
            .iter()
            .find(|session| *session.secret == *secret)
    }

    /// Returns the slots of the sessions and then those of the participants, oldest first.
    pub fn slots(&self) -> impl Iterator<Item = SessionSlot<'_>> {
        let sessions = self.sessions.iter().map(|session| SessionSlot {
            kind: SlotKind::Session,
            name: &session.name,
            secret: &session.secret,
            address: session.address,
        });
        let participants = self.present().map(|participant| SessionSlot {
            kind: SlotKind::Participant,
            name: &participant.name,
            secret: &participant.token,
            address: participant.address,
        });
        sessions.chain(participants)
    }

    /// True if the slots and the cluster's other clients leave no room for one more client.
    pub fn is_full(&self, clients: &[Arc<str>]) -> bool {
        let mut names: BTreeSet<&str> = self.slots().map(|slot| slot.name).collect();
        let numbers: BTreeSet<u32> = self
            .present()
            .map(|participant| participant.number)
            .collect();
        let is_alias =
            |name: &str| alias_number(name).is_some_and(|number| numbers.contains(&number));
        let clients = clients.iter().map(|name| &**name);
        names.extend(clients.filter(|name| !is_alias(name)));
        names.len() >= MAX_CLIENTS
    }
}

/// Returns the names of the clients that have not left.
pub fn active_client_names(simulation: &Simulation) -> Vec<Arc<str>> {
    let clients = simulation.clients().iter().enumerate();
    clients
        .filter(|(index, _)| simulation.has_client(ClientId::at(*index)))
        .map(|(_, client)| Arc::clone(&client.name))
        .collect()
}

/// Returns the client called `name`, unless it has left.
pub fn client_named(view: &ClusterView, name: &str) -> Option<ClientId> {
    view.active_clients()
        .find(|(_, client)| *client.name == *name)
        .map(|(client, _)| client)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_one_word_and_nobody_has_it_twice() {
        let class = Classroom::default();
        let mut next = 0;
        let mut join = |name| {
            next += 1;
            class
                .join(None, name, &next.to_string())
                .map(|name| name.to_string())
        };
        assert_eq!(join(" Anna  Maria "), Ok("@Anna-Maria".into()));
        assert_eq!(join("@O'Brien\u{202e}"), Ok("@OBrien".into()));
        assert_eq!(join("कृष्ण"), Ok("@कृष्ण".into()));
        assert_eq!(join("obrien"), Err(JoinError::Taken("@obrien2".into())));
        assert_eq!(join(" - "), Err(JoinError::NoName));
        assert_eq!(join("2"), Err(JoinError::NoName));
    }

    #[test]
    fn followers_are_notified_of_changes_only() {
        let class = Classroom::default();
        let mut follower = class.follow();
        let mut has_changed = || {
            let has_changed = follower.has_changed().expect("a class");
            follower.mark_unchanged();
            has_changed
        };
        class.join(None, "ada", "secret").expect("a slot");
        assert!(has_changed());
        class.remove_participant("@ben");
        class.withdraw();
        class.show(ScreenSummary::default());
        assert!(!has_changed());
        class.remove_participant("@ada");
        assert!(has_changed());
        assert_eq!(
            class.state().by_token("secret").map(|person| person.status),
            Some(ParticipantStatus::Removed)
        );
    }
}
