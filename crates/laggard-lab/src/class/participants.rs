//! The students who take part by phone, and what the screen has asked and shown them.
//!
//! The screen and the HTTP server share one [`Classroom`]. The simulation does not know it: a participant who reads or writes
//! is a client of the cluster like any other. Only in a story does a copy of the run answer (`src/lab/class_copy.rs`).
//!
//! ```text
//! phone  ── join, vote ──────────▶ Classroom ── names, votes ─────────────────▶ screen
//! phone  ◀── what it may know ──── Classroom ◀── question, answer, removals ─── screen
//! ```

mod names;
mod places;

use std::{
    collections::BTreeSet,
    net::IpAddr,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use laggard_sim::{
    ClientId, ClusterView, SimTime,
    scenario::{PhoneAccess, PredictionChoice, limits::MAX_CLIENTS},
};
pub use names::{NAME_PREFIX, is_name_char};
use names::{TakenNames, normalize_name};
pub use places::{ClassPlace, FEW_PLACES, HttpSession, PlaceKind, count_by_address};
use serde::{Deserialize, Serialize};
use tokio::sync::watch;

/// The class, shared between the screen and the server. Followers get every change.
#[derive(Debug, Default)]
pub struct Classroom(watch::Sender<Arc<ClassState>>);

/// The class at one moment.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct ClassState {
    /// All participants who ever joined, also those who left.
    joined: u32,
    /// In the order in which they joined. Removed ones stay in the list, because their phones must learn of it.
    participants: Vec<Participant>,
    /// The number in the name of the last session. No name is used twice, even after an undo.
    last_session: u32,
    /// In the order in which they began.
    sessions: Vec<HttpSession>,
    pub names: NameVisibility,
    pub question: Option<ClassQuestion>,
    /// Phones may show which reads were stale up to this time.
    pub revealed: Option<SimTime>,
    pub screen: ScreenSummary,
    /// Grows when the past that phones have seen is no longer valid: after an undo or with another preset.
    pub run_version: u64,
    /// Grows with every change that phones must show.
    pub phone_version: u64,
}

/// The parts of the screen that phones show, too.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScreenSummary {
    /// The key that phones read and write. It is empty without a screen.
    pub key: Arc<str>,
    /// The sentence of the lesson.
    pub said: Option<Arc<str>>,
    pub is_paused: bool,
    pub phones: PhoneAccess,
    /// The timeline's generation.
    pub generation: u64,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Participant {
    /// Begins with [`NAME_PREFIX`]. The participant's client in the cluster has the same name.
    pub name: Arc<str>,
    pub clients: Arc<ParticipantClients>,
    /// Shown while names are hidden. The first to join is 1.
    pub number: u32,
    pub status: ParticipantStatus,
    /// Index of the chosen answer.
    pub vote: Option<usize>,
    /// The last acknowledged write to the participant's own key. The run does not hold that key.
    pub own_value: Option<String>,
    /// Secret from the participant's cookie.
    pub token: Arc<str>,
    /// As [`ClassPlace::address`].
    pub address: Option<IpAddr>,
}

/// The clients of the cluster that belong to one participant. An undo to before the participant joined makes another one
/// necessary. The name alone does not identify them: an earlier participant may have had it.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct ParticipantClients(Mutex<BTreeSet<ClientId>>);

impl ParticipantClients {
    pub fn contains(&self, client: ClientId) -> bool {
        self.lock().contains(&client)
    }

    pub fn insert(&self, client: ClientId) {
        self.lock().insert(client);
    }

    fn lock(&self) -> MutexGuard<'_, BTreeSet<ClientId>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ParticipantStatus {
    Here,
    Removed,
}

/// Whether the screen shows the names of participants.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum NameVisibility {
    #[default]
    Shown,
    Hidden,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClassQuestion {
    pub text: Arc<str>,
    pub choices: Arc<[PredictionChoice]>,
    pub answer: AnswerState,
    /// Votes for each choice, fixed when the vote ends: a participant who leaves later takes no vote back.
    counted: Option<Vec<u32>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum AnswerState {
    /// Participants can vote.
    Open,
    /// The vote is over, and the run has not answered yet.
    Pending,
    /// The run's answer, in the words of the choices.
    Known(Arc<str>),
    /// The lesson answers in another way than by a read.
    Unspecified,
}

/// Why nobody can join under this name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum JoinError {
    /// It has no visible letter or digit.
    NoName,
    /// Another participant has it, or one that looks like it. The field is a similar name that is free.
    Taken(String),
    Full,
}

impl Classroom {
    pub fn state(&self) -> Arc<ClassState> {
        Arc::clone(&self.0.borrow())
    }

    pub fn follow(&self) -> watch::Receiver<Arc<ClassState>> {
        self.0.subscribe()
    }

    /// Adds a participant at this address, identified by a secret `token` from then on. Returns the full name.
    pub fn join(
        &self,
        address: Option<IpAddr>,
        name: &str,
        token: &str,
    ) -> Result<Arc<str>, JoinError> {
        let name = normalize_name(name).ok_or(JoinError::NoName)?;
        let mut joined = Err(JoinError::Full);
        self.change(|class| {
            let names = TakenNames::new(class.present().map(|participant| &*participant.name));
            if names.contains(&name) {
                joined = Err(JoinError::Taken(names.free_variant(&name)));
            } else if class.present().count() < MAX_CLIENTS {
                if class.participants.len() >= 2 * MAX_CLIENTS
                    && let Some(oldest) =
                        class.participants.iter().position(|other| !other.is_here())
                {
                    class.participants.remove(oldest);
                }
                class.joined += 1;
                let name: Arc<str> = name.into();
                joined = Ok(Arc::clone(&name));
                class.participants.push(Participant {
                    name,
                    clients: Arc::default(),
                    number: class.joined,
                    status: ParticipantStatus::Here,
                    vote: None,
                    own_value: None,
                    token: token.into(),
                    address,
                });
            }
            joined.is_ok()
        });
        joined
    }

    /// Removes a participant. The phone shows it.
    pub fn take_out(&self, name: &str) {
        self.change_for_phones(|class| {
            let mut participants = class.participants.iter_mut();
            let found = participants
                .find(|participant| participant.is_here() && *participant.name == *name);
            let Some(participant) = found else {
                return false;
            };
            participant.status = ParticipantStatus::Removed;
            true
        });
    }

    /// The participant with this token leaves, and the class forgets the token.
    pub fn leave(&self, token: &str) {
        self.change_for_phones(|class| {
            let before = class.participants.len();
            class
                .participants
                .retain(|participant| *participant.token != *token);
            class.participants.len() < before
        });
    }

    /// Begins a session, under the next name that no client of the cluster has.
    pub fn begin_session(
        &self,
        address: Option<IpAddr>,
        secret: &str,
        view: &ClusterView,
    ) -> HttpSession {
        let mut session = HttpSession {
            name: "".into(),
            secret: secret.into(),
            address,
        };
        self.change(|class| {
            while session.name.is_empty() || client_named(view, &session.name).is_some() {
                class.last_session += 1;
                session.name = format!("session{}", class.last_session).into();
            }
            class.sessions.push(session.clone());
            true
        });
        session
    }

    pub fn end_session(&self, name: &str) {
        self.change(|class| {
            let before = class.sessions.len();
            class.sessions.retain(|session| *session.name != *name);
            class.sessions.len() < before
        });
    }

    pub fn toggle_names(&self) -> NameVisibility {
        self.change_for_phones(|class| {
            class.names = match class.names {
                NameVisibility::Shown => NameVisibility::Hidden,
                NameVisibility::Hidden => NameVisibility::Shown,
            };
            true
        });
        self.state().names
    }

    /// Asks a question in place of the one before.
    pub fn ask(&self, text: &Arc<str>, choices: &[PredictionChoice]) {
        let question = ClassQuestion {
            text: Arc::clone(text),
            choices: choices.into(),
            answer: AnswerState::Open,
            counted: None,
        };
        self.change_for_phones(|class| {
            for participant in &mut class.participants {
                participant.vote = None;
            }
            class.question = Some(question);
            true
        });
    }

    /// Takes the question away without an answer.
    pub fn withdraw(&self) {
        self.change_for_phones(|class| class.question.take().is_some());
    }

    pub fn end_vote(&self) {
        self.answer(AnswerState::Pending);
    }

    /// Tells the answer, and which reads were stale up to now.
    pub fn reveal(&self, answer: AnswerState, now: SimTime) {
        self.answer(answer);
        self.show_truth(now);
    }

    fn answer(&self, answer: AnswerState) {
        self.change_for_phones(|class| {
            let Some(question) = &class.question else {
                return false;
            };
            let counted = (0..question.choices.len())
                .map(|choice| class.votes(choice))
                .collect();
            class.question = Some(ClassQuestion {
                answer,
                counted: Some(counted),
                ..question.clone()
            });
            true
        });
    }

    /// Lets phones show which reads were stale up to now.
    fn show_truth(&self, now: SimTime) {
        self.change_for_phones(|class| class.revealed.replace(now) != Some(now));
    }

    /// Passes on what the screen shows now.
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

    /// Forgets the question and everything revealed, because another preset begins.
    pub fn reset(&self) {
        self.change_for_phones(|class| {
            class.question = None;
            class.revealed = None;
            class.screen = ScreenSummary::default();
            class.run_version += 1;
            true
        });
    }

    /// Replaces the class by that of a resumed session. Its phones go on with their cookies.
    pub fn restore(&self, saved: ClassState) {
        self.change_for_phones(|class| {
            let run_version = class.run_version.max(saved.run_version) + 1;
            *class = ClassState {
                run_version,
                phone_version: class.phone_version,
                ..saved
            };
            true
        });
    }

    /// Counts a participant's vote, or changes it. False if there is no open question with this choice.
    pub fn vote(&self, token: &str, choice: usize) -> bool {
        let mut is_valid = false;
        self.change(|class| {
            let open = class
                .question
                .as_ref()
                .filter(|question| question.answer == AnswerState::Open);
            is_valid = open.is_some_and(|question| choice < question.choices.len());
            let mut participants = class.participants.iter_mut();
            let voter = participants.find(|participant| *participant.token == *token);
            let voter = voter.filter(|participant| is_valid && participant.is_here());
            voter.is_some_and(|participant| participant.vote.replace(choice) != Some(choice))
        });
        is_valid
    }

    /// Keeps the value of the own key of the participant with this number. `None`: a deletion.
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

    /// Tells followers if `change` returns true.
    fn change(&self, change: impl FnOnce(&mut ClassState) -> bool) {
        self.0
            .send_if_modified(|class| change(Arc::make_mut(class)));
    }

    /// As [`Self::change`], for what phones show, too.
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
    /// The participant's client in the cluster. There is none before the first read or write.
    pub fn client(&self, view: &ClusterView) -> Option<ClientId> {
        let mut named = view
            .active_clients()
            .filter(|(_, client)| client.name == self.name);
        named
            .find(|(client, _)| self.clients.contains(*client))
            .map(|(client, _)| client)
    }

    fn is_here(&self) -> bool {
        self.status == ParticipantStatus::Here
    }
}

impl ClassState {
    /// Without removed participants, in the order in which they joined.
    pub fn present(&self) -> impl Iterator<Item = &Participant> {
        self.participants
            .iter()
            .filter(|participant| participant.is_here())
    }

    pub fn by_token(&self, token: &str) -> Option<&Participant> {
        self.participants
            .iter()
            .find(|participant| *participant.token == *token)
    }

    pub fn session(&self, secret: &str) -> Option<&HttpSession> {
        self.sessions
            .iter()
            .find(|session| *session.secret == *secret)
    }

    /// Sessions, then participants; the oldest of each first.
    pub fn places(&self) -> impl Iterator<Item = ClassPlace<'_>> {
        let sessions = self.sessions.iter().map(|session| ClassPlace {
            kind: PlaceKind::Session,
            name: &session.name,
            secret: &session.secret,
            address: session.address,
        });
        let participants = self.present().map(|participant| ClassPlace {
            kind: PlaceKind::Participant,
            name: &participant.name,
            secret: &participant.token,
            address: participant.address,
        });
        sessions.chain(participants)
    }

    /// True if the places and the cluster's other clients leave no room for one more client.
    pub fn is_full(&self, view: &ClusterView) -> bool {
        let mut names: BTreeSet<&str> = self.places().map(|place| place.name).collect();
        names.extend(view.active_clients().map(|(_, client)| &*client.name));
        names.len() >= MAX_CLIENTS
    }

    /// The number of votes for a choice.
    pub fn votes(&self, choice: usize) -> u32 {
        if let Some(counted) = self
            .question
            .as_ref()
            .and_then(|question| question.counted.as_ref())
        {
            return counted.get(choice).copied().unwrap_or_default();
        }
        let votes = self
            .present()
            .filter(|participant| participant.vote == Some(choice))
            .count();
        u32::try_from(votes).unwrap_or(u32::MAX)
    }
}

/// The present client with this name.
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
    }

    #[test]
    fn a_vote_can_be_changed_until_the_answer_and_counts_only_while_its_voter_is_there() {
        let class = Classroom::default();
        for name in ["ada", "ben", "cyn"] {
            class.join(None, name, name).expect("a place");
        }
        assert!(!class.vote("ada", 0), "nothing is asked");
        let choice = |letter| PredictionChoice {
            letter,
            text: "blue".into(),
        };
        class.ask(&"What?".into(), &[choice('a'), choice('b')]);
        assert!(
            class.vote("ada", 0)
                && class.vote("ada", 1)
                && class.vote("ben", 1)
                && class.vote("cyn", 0)
        );
        assert!(!class.vote("ben", 2), "there is no such answer");
        assert_eq!([0, 1].map(|choice| class.state().votes(choice)), [1, 2]);
        class.take_out("@ben");
        class.vote("ben", 1);
        assert_eq!([0, 1].map(|choice| class.state().votes(choice)), [1, 1]);
        class.end_vote();
        assert!(!class.vote("ada", 0), "it is over");
        class.take_out("@ada");
        class.leave("cyn");
        class.reveal(AnswerState::Unspecified, SimTime::ZERO);
        assert_eq!(
            [0, 1].map(|choice| class.state().votes(choice)),
            [1, 1],
            "what was counted stays"
        );
        class.ask(&"And now?".into(), &[choice('a'), choice('b')]);
        assert_eq!(class.state().votes(1), 0);
    }

    #[test]
    fn followers_are_notified_of_changes_only() {
        let class = Classroom::default();
        let mut follower = class.follow();
        let mut has_news = || {
            let has_news = follower.has_changed().expect("a class");
            follower.mark_unchanged();
            has_news
        };
        class.join(None, "ada", "secret").expect("a place");
        assert!(has_news());
        class.take_out("@ben");
        class.withdraw();
        class.show(ScreenSummary::default());
        assert!(!has_news());
        class.take_out("@ada");
        assert!(has_news());
        assert_eq!(
            class.state().by_token("secret").map(|person| person.status),
            Some(ParticipantStatus::Removed)
        );
    }
}
