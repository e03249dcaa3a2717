//! The rounds in which a class votes. A vote belongs to its round, and a round to its question.
//!
//! When the screen leaves a question, for whatever reason, its round is set aside with all its
//! votes. It goes on when the script asks that question again. Nothing here drops a vote.
//!
//! ```text
//!   ask_at ──▶ current round ── withdraw, reset, another question ──▶ set aside
//!                 ▲    │                                                │   │
//!                 │    └── ask_again ──▶ final ◀── finalize_votes_on ───┘   │
//!                 └────────────────────── ask_at ───────────────────────────┘
//! ```

use std::{
    collections::BTreeMap,
    hash::{BuildHasher as _, RandomState},
    mem,
    sync::Arc,
};

use laggard_history::fnv1a_32;
use laggard_sim::{
    SimTime,
    scenario::{PredictionChoice, Scenario},
};
use laggard_view::AnswerState;
use serde::{Deserialize, Serialize};

use super::{ClassState, Classroom};

/// The class remembers this many rounds besides the current one, which is more than a lesson has.
const MAX_EARLIER_ROUNDS: usize = 16;

/// The occasion of a round of voting.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum VoteKind {
    /// The first vote on a question of a script.
    #[default]
    First,
    /// Another vote on the same question, after a discussion.
    Second,
    /// The vote on a move in the game, whose choices have numbers and no right answer.
    Move,
}

/// Identifies a question of a script. Its words do not, because two questions may have the same.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuestionPlace {
    /// The title of the preset.
    pub title: String,
    /// The checksum of the preset's text.
    preset: u32,
    /// The step of the script that follows the question.
    pub step: usize,
}

/// Tells a round from all others, also from those of other sessions, whose numbers repeat. No
/// output shows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RoundId(u64);

/// A question on which the class votes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClassQuestion {
    /// Identifies the round.
    #[serde(default = "RoundId::new")]
    pub id: RoundId,
    /// The question.
    pub text: Arc<str>,
    /// The answers to choose from.
    pub choices: Arc<[PredictionChoice]>,
    /// The occasion of the vote.
    #[serde(default)]
    pub kind: VoteKind,
    /// Where a script asks the question. Without a place, it cannot be set aside.
    #[serde(default)]
    pub place: Option<QuestionPlace>,
    /// The state of the vote and of the right answer.
    pub answer: AnswerState,
    /// The raised hands for each choice, or nothing if the screen has not reported them.
    #[serde(default)]
    pub hands: Vec<u32>,
    /// In a second vote, the votes for each choice in the first, by phone and by hand together.
    #[serde(default)]
    pub first_votes: Option<Vec<u32>>,
    /// The phones' votes for each choice when the vote ended. They still count if a voter leaves
    /// later.
    counted: Option<Vec<u32>>,
    /// In a vote that was opened again, the counted votes of those who had left by then.
    #[serde(default)]
    departed: Vec<u32>,
}

/// The present result of a round.
#[derive(Debug)]
pub struct RoundResult<'a> {
    /// The question, with the raised hands.
    pub question: &'a ClassQuestion,
    /// The phones' votes for each choice.
    pub phones: Vec<u32>,
}

/// A round whose question is not on the screen.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct EarlierRound {
    round: u64,
    question: ClassQuestion,
    /// The choice of each voter by her number, or `None` if the round is final.
    votes: Option<BTreeMap<u32, usize>>,
}

impl RoundId {
    fn new() -> Self {
        Self(RandomState::new().hash_one(()))
    }
}

impl QuestionPlace {
    /// Returns the place of the question that comes just before `step`.
    pub fn new(scenario: &Scenario, step: usize) -> Self {
        Self {
            title: scenario.title.clone(),
            preset: fnv1a_32(scenario.text.as_bytes()),
            step,
        }
    }
}

impl ClassQuestion {
    fn new(text: &Arc<str>, choices: &[PredictionChoice], kind: VoteKind) -> Self {
        Self {
            id: RoundId::new(),
            text: Arc::clone(text),
            choices: choices.into(),
            kind,
            place: None,
            answer: AnswerState::Open,
            hands: vec![0; choices.len()],
            first_votes: None,
            counted: None,
            departed: Vec::new(),
        }
    }

    /// Returns true while participants can vote.
    pub fn is_open(&self) -> bool {
        self.answer == AnswerState::Open
    }

    /// Returns true if this question has these words and these choices.
    pub fn has_words(&self, text: &str, choices: &[PredictionChoice]) -> bool {
        *self.text == *text && *self.choices == *choices
    }

    /// Returns the phones' votes for each choice. `votes` has the choice of each voter, and is not
    /// needed once the vote has ended.
    fn count(&self, votes: impl Iterator<Item = usize>) -> Vec<u32> {
        if let Some(counted) = &self.counted {
            return counted.clone();
        }
        let mut counts = self.departed.clone();
        counts.resize(self.choices.len(), 0);
        for choice in votes {
            if let Some(count) = counts.get_mut(choice) {
                *count += 1;
            }
        }
        counts
    }

    /// Returns true if a voter whose vote is `earlier` may be told that `choice` is counted.
    fn accepts(&self, earlier: Option<usize>, choice: usize) -> bool {
        earlier == Some(choice) || (self.is_open() && choice < self.choices.len())
    }
}

impl Classroom {
    /// Begins a new round on a question that belongs to no script.
    pub fn ask(&self, text: &Arc<str>, choices: &[PredictionChoice], kind: VoteKind) {
        self.change_for_phones(|class| {
            class.begin_round(ClassQuestion::new(text, choices, kind));
            true
        });
    }

    /// Makes sure that the vote on a question of a script is open. If the class has voted on it
    /// before, that round goes on with its votes.
    pub fn ask_at(&self, place: &QuestionPlace, text: &Arc<str>, choices: &[PredictionChoice]) {
        let is_asked = |question: &ClassQuestion| {
            question.place.as_ref() == Some(place) && question.has_words(text, choices)
        };
        let state = self.state();
        if (state.question.as_ref()).is_some_and(|shown| shown.is_open() && is_asked(shown)) {
            return;
        }
        self.change_for_phones(|class| {
            if let Some(shown) = &mut class.question
                && shown.is_open()
                && shown.has_words(text, choices)
            {
                shown.place.get_or_insert_with(|| place.clone());
            }
            class.set_round_aside();
            let index = (class.earlier_rounds.iter())
                .rposition(|earlier| earlier.votes.is_some() && is_asked(&earlier.question));
            match index.map(|index| class.earlier_rounds.remove(index)) {
                Some(earlier) => class.continue_round(earlier),
                None => class.begin_round(ClassQuestion {
                    place: Some(place.clone()),
                    ..ClassQuestion::new(text, choices, VoteKind::First)
                }),
            }
            true
        });
    }

    /// Makes the current round final, and begins another on the same question.
    pub fn ask_again(&self) {
        self.change_for_phones(|class| {
            let Some(first) = class.question.clone() else {
                return false;
            };
            let votes = (0..first.choices.len()).map(|choice| class.votes_with_hands(choice));
            let second = ClassQuestion {
                place: first.place,
                first_votes: first.first_votes.or_else(|| Some(votes.collect())),
                ..ClassQuestion::new(&first.text, &first.choices, VoteKind::Second)
            };
            class.finalize_round();
            class.begin_round(second);
            true
        });
    }

    /// Takes the question off the phones, and sets its round aside.
    pub fn withdraw(&self) {
        self.change_for_phones(ClassState::set_round_aside);
    }

    /// Makes the ended votes on the questions of `scenario` final, because it begins anew.
    pub fn finalize_votes_on(&self, scenario: &Scenario) {
        let preset = QuestionPlace::new(scenario, 0).preset;
        self.change(|class| {
            let mut has_changed = false;
            for EarlierRound {
                question, votes, ..
            } in &mut class.earlier_rounds
            {
                let place = question.place.as_ref();
                if !question.is_open() && place.is_some_and(|place| place.preset == preset) {
                    has_changed |= votes.take().is_some();
                }
            }
            has_changed
        });
    }

    /// Records the raised hands for each choice of the current question.
    pub fn count_hands(&self, hands: &[u32]) {
        self.change(|class| {
            let Some(question) = &mut class.question else {
                return false;
            };
            let hands = &hands[..hands.len().min(question.choices.len())];
            let has_changed = question.hands != hands;
            question.hands = hands.to_vec();
            has_changed
        });
    }

    /// Closes the vote and fixes its counts.
    pub fn end_vote(&self) {
        self.change_for_phones(|class| class.set_answer(AnswerState::Pending));
    }

    /// Reveals the answer, and which reads were stale up to `now`.
    pub fn reveal(&self, answer: AnswerState, now: SimTime) {
        self.change_for_phones(|class| {
            class.revealed = Some(now);
            let place = class
                .question
                .as_ref()
                .and_then(|shown| shown.place.as_ref());
            for EarlierRound { question, .. } in &mut class.earlier_rounds {
                if question.answer == AnswerState::Pending && question.place.as_ref() == place {
                    question.answer = answer.clone();
                }
            }
            class.set_answer(answer);
            true
        });
    }

    /// Like [`Self::vote_in`], for the current round.
    pub fn vote(&self, token: &str, choice: usize) -> bool {
        self.vote_in(self.state().round, token, choice)
    }

    /// Records or changes a participant's vote, even if its round has been set aside. Returns true
    /// if `choice` is now her counted vote, so a phone may repeat a vote after the round has ended.
    pub fn vote_in(&self, round: u64, token: &str, choice: usize) -> bool {
        let mut is_counted = false;
        self.change(|class| {
            let mut participants = class.participants.iter_mut();
            let Some(voter) = participants.find(|one| one.is_here() && *one.token == *token) else {
                return false;
            };
            if let Some(question) = &class.question
                && class.round == round
            {
                is_counted = question.accepts(voter.vote, choice);
                return is_counted && voter.vote.replace(choice) != Some(choice);
            }
            let mut rounds = class.earlier_rounds.iter_mut();
            let Some(EarlierRound {
                question,
                votes: Some(cast),
                ..
            }) = rounds.find(|earlier| earlier.round == round)
            else {
                return false;
            };
            is_counted = question.accepts(cast.get(&voter.number).copied(), choice);
            is_counted && cast.insert(voter.number, choice) != Some(choice)
        });
        is_counted
    }
}

impl ClassState {
    /// Returns the number of phones that have voted for a choice of the current question.
    pub fn votes(&self, choice: usize) -> u32 {
        self.phone_votes().get(choice).copied().unwrap_or_default()
    }

    /// Returns the votes for a choice, by phone and by hand together.
    pub fn votes_with_hands(&self, choice: usize) -> u32 {
        let question = self.question.as_ref();
        let hands = question.and_then(|question| question.hands.get(choice));
        self.votes(choice) + hands.copied().unwrap_or_default()
    }

    /// Returns the results of the rounds that the class remembers. The current one comes last.
    pub fn rounds(&self) -> impl Iterator<Item = RoundResult<'_>> {
        let earlier = self.earlier_rounds.iter().map(|earlier| {
            let votes = earlier.votes.iter().flat_map(BTreeMap::values);
            RoundResult {
                question: &earlier.question,
                phones: earlier.question.count(votes.copied()),
            }
        });
        earlier.chain(self.question.iter().map(|question| RoundResult {
            question,
            phones: self.phone_votes(),
        }))
    }

    /// Takes the current question away, and keeps its round. Returns false if there is none.
    pub(super) fn set_round_aside(&mut self) -> bool {
        let votes = self
            .present()
            .filter_map(|one| Some((one.number, one.vote?)));
        let votes = Some(votes.collect());
        for participant in &mut self.participants {
            participant.vote = None;
        }
        let Some(question) = self.question.take() else {
            return false;
        };
        if question.place.is_some() {
            self.remember(EarlierRound {
                round: self.round,
                question,
                votes,
            });
        }
        true
    }

    /// Ends the current round, and sets it aside for good.
    pub(super) fn finalize_round(&mut self) {
        let id = self.question.as_ref().map(|question| question.id);
        self.set_answer(AnswerState::Pending);
        self.set_round_aside();
        for earlier in &mut self.earlier_rounds {
            if Some(earlier.question.id) == id {
                earlier.votes = None;
            }
        }
    }

    /// Takes over the rounds of `later`, a class that this one replaces. If both know a round,
    /// `later` has its newer votes.
    pub(super) fn adopt_rounds(&mut self, mut later: Self) {
        later.set_round_aside();
        for mut adopted in mem::take(&mut later.earlier_rounds) {
            let question = &mut adopted.question;
            question.departed.resize(question.choices.len(), 0);
            // The same phone may have another number here, or may be missing.
            let renumber = |(number, choice): (u32, usize)| {
                let voter = later.participants.iter().find(|one| one.number == number);
                let own =
                    voter.and_then(|voter| self.present().find(|own| own.token == voter.token));
                if let (None, Some(count)) = (own, question.departed.get_mut(choice)) {
                    *count += 1;
                }
                Some((own?.number, choice))
            };
            adopted.votes =
                (adopted.votes).map(|votes| votes.into_iter().filter_map(renumber).collect());

            let id = question.id;
            self.earlier_rounds
                .retain(|earlier| earlier.question.id != id);
            if let Some(shown) = self.question.take_if(|shown| shown.id == id) {
                adopted.round = self.round;
                self.continue_round(adopted);
                if !shown.is_open() {
                    self.set_answer(shown.answer);
                }
            } else {
                self.last_round = self.last_round.max(self.round) + 1;
                adopted.round = self.last_round;
                self.remember(adopted);
            }
        }
    }

    fn remember(&mut self, round: EarlierRound) {
        if self.earlier_rounds.len() >= MAX_EARLIER_ROUNDS {
            self.earlier_rounds.remove(0);
        }
        self.earlier_rounds.push(round);
    }

    fn phone_votes(&self) -> Vec<u32> {
        let votes = self.present().filter_map(|participant| participant.vote);
        (self.question.as_ref()).map_or_else(Vec::new, |question| question.count(votes))
    }

    fn begin_round(&mut self, question: ClassQuestion) {
        self.set_round_aside();
        self.last_round = self.last_round.max(self.round) + 1;
        self.round = self.last_round;
        self.question = Some(question);
    }

    /// Opens an earlier round again. No other round may be current.
    fn continue_round(&mut self, earlier: EarlierRound) {
        let mut question = earlier.question;
        let votes = earlier.votes.unwrap_or_default();
        for participant in &mut self.participants {
            participant.vote = votes.get(&participant.number).copied();
        }
        if let Some(mut departed) = question.counted.take() {
            for choice in self.present().filter_map(|participant| participant.vote) {
                if let Some(count) = departed.get_mut(choice) {
                    *count = count.saturating_sub(1);
                }
            }
            question.departed = departed;
        }
        question.answer = AnswerState::Open;
        self.last_round = self.last_round.max(self.round);
        self.round = earlier.round;
        self.question = Some(question);
    }

    /// Sets the state of the question's answer, and fixes the counts of its votes. Returns false if
    /// there is no question.
    fn set_answer(&mut self, answer: AnswerState) -> bool {
        let counted = self.phone_votes();
        let Some(question) = &mut self.question else {
            return false;
        };
        question.answer = answer;
        question.counted = Some(counted);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn class_of_three() -> Classroom {
        let class = Classroom::default();
        for name in ["ada", "ben", "cyn"] {
            class.join(None, name, name).expect("a slot");
        }
        class
    }

    /// Asks the question before `step`. All questions have the same words.
    fn ask(class: &Classroom, step: usize) {
        let place = QuestionPlace::new(&Scenario::with_replicas(1), step);
        let choices = ['a', 'b'].map(|letter| PredictionChoice::new(letter, "blue"));
        class.ask_at(&place, &"What?".into(), &choices);
    }

    fn votes(class: &Classroom) -> [u32; 2] {
        [0, 1].map(|choice| class.state().votes(choice))
    }

    #[test]
    fn a_vote_can_be_changed_until_the_answer_and_counts_only_while_its_voter_is_there() {
        let class = class_of_three();
        assert!(!class.vote("ada", 0), "nothing is asked");
        ask(&class, 1);
        for (voter, choice) in [("ada", 0), ("ada", 1), ("ben", 1), ("cyn", 0)] {
            assert!(class.vote(voter, choice));
        }
        assert!(!class.vote("ben", 2), "there is no such answer");
        assert_eq!(votes(&class), [1, 2]);
        class.remove_participant("@ben");
        assert!(!class.vote("ben", 1));
        assert_eq!(votes(&class), [1, 1]);

        class.end_vote();
        assert!(!class.vote("ada", 0), "it is over");
        assert!(class.vote("ada", 1), "her phone has missed the response");
        class.leave("cyn");
        class.reveal(AnswerState::Unspecified, SimTime::ZERO);
        assert_eq!(votes(&class), [1, 1], "what was counted stays");
        ask(&class, 2);
        assert_eq!(votes(&class), [0, 0]);
        ask(&class, 1);
        assert_eq!(votes(&class), [1, 1], "also when the vote is opened again");
    }

    #[test]
    fn a_vote_that_arrives_while_its_question_is_set_aside_counts_for_that_question() {
        let class = class_of_three();
        ask(&class, 2);
        let round = class.state().round;
        ask(&class, 1);
        assert!(class.vote_in(round, "ada", 1));
        assert_eq!(votes(&class), [0, 0]);
        ask(&class, 2);
        assert_eq!((class.state().round, votes(&class)), (round, [0, 1]));

        class.ask_again();
        assert!(!class.vote_in(round, "ben", 1), "the first vote is over");
        assert_eq!(votes(&class), [0, 0]);
    }

    #[test]
    fn a_preset_that_begins_anew_keeps_only_its_unfinished_vote() {
        let class = class_of_three();
        ask(&class, 1);
        assert!(class.vote("ada", 0));
        class.end_vote();
        ask(&class, 2);
        assert!(class.vote("ada", 1));
        class.reset();
        class.finalize_votes_on(&Scenario::with_replicas(1));
        for (step, expected) in [(1, [0, 0]), (2, [0, 1])] {
            ask(&class, step);
            assert_eq!(votes(&class), expected);
        }
    }
}
