//! The votes of a whole sitting, which `:save-votes` writes as CSV. They contain no names.

use std::{mem, sync::Arc};

use laggard_session::class::participants::{ClassState, RoundId, RoundResult};
use laggard_sim::scenario::PredictionChoice;
use laggard_support::text::csv_row;
use serde::{Deserialize, Serialize};

use super::question::{Votes, correct_choice, to_votes};

/// The log keeps this many of the latest rounds.
const MAX_ROUNDS: usize = 500;
const COLUMNS: [&str; 8] = [
    "lesson", "question", "round", "choice", "text", "correct", "phones", "hands",
];

/// The rounds in which somebody has voted, oldest first. An open round is among them. The log is cheap to clone.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct VoteLog(Arc<Vec<Round>>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Round {
    /// The title of the scenario.
    title: String,
    question: Arc<str>,
    /// Counts the rounds with the same title and question, from 1.
    number: u32,
    choices: Arc<[PredictionChoice]>,
    /// The index of the right choice, once the run has given it.
    correct: Option<usize>,
    phones: Votes,
    hands: Votes,
    /// A journal of 0.1.0 has none.
    #[serde(default)]
    id: Option<RoundId>,
}

impl VoteLog {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Brings the log up to date with the rounds that the class remembers.
    pub(crate) fn follow(&mut self, class: &ClassState) {
        for result in class.rounds() {
            self.record_votes(&result);
            self.record_answer(&result);
        }
    }

    /// Continues the log of a resumed run. The rounds of the present log stay, and are the newer.
    pub(crate) fn restore(&mut self, saved: Self) {
        for round in mem::replace(self, saved).0.iter() {
            let is_same = |own: &Round| match round.id {
                Some(_) => own.id == round.id,
                None => {
                    Round {
                        number: round.number,
                        ..own.clone()
                    } == *round
                }
            };
            match self.0.iter().position(is_same) {
                Some(index) => {
                    let own = &mut Arc::make_mut(&mut self.0)[index];
                    *own = Round {
                        number: own.number,
                        ..round.clone()
                    };
                }
                None => self.push(round.clone()),
            }
        }
    }

    fn record_votes(&mut self, result: &RoundResult<'_>) {
        let question = result.question;
        let Some(place) = &question.place else {
            return;
        };
        let phones = to_votes(&result.phones);
        let hands = to_votes(&question.hands);
        let has_votes = phones != Votes::default() || hands != Votes::default();
        let id = Some(question.id);
        match self.0.iter().rposition(|round| round.id == id) {
            Some(index) if !has_votes => drop(Arc::make_mut(&mut self.0).remove(index)),
            Some(index) if (self.0[index].phones, self.0[index].hands) != (phones, hands) => {
                let round = &mut Arc::make_mut(&mut self.0)[index];
                (round.phones, round.hands) = (phones, hands);
            }
            None if has_votes => self.push(Round {
                title: place.title.clone(),
                question: Arc::clone(&question.text),
                number: 1,
                choices: Arc::clone(&question.choices),
                correct: None,
                phones,
                hands,
                id,
            }),
            Some(_) | None => {}
        }
    }

    /// Records the right choice once it is known. A round without an id is found by its words.
    fn record_answer(&mut self, result: &RoundResult<'_>) {
        let Some(correct) = correct_choice(result.question) else {
            return;
        };
        let lacks_it = |round: &Round| {
            round.correct.is_none()
                && round.id.is_none_or(|id| id == result.question.id)
                && result.question.has_words(&round.question, &round.choices)
        };
        while let Some(index) = self.0.iter().position(lacks_it) {
            Arc::make_mut(&mut self.0)[index].correct = Some(correct);
        }
    }

    /// Appends a round, and gives it the next number of its question.
    fn push(&mut self, mut round: Round) {
        let rounds = Arc::make_mut(&mut self.0);
        let previous =
            (rounds.iter()).rfind(|one| one.title == round.title && one.question == round.question);
        round.number = previous.map_or(1, |previous| previous.number + 1);
        if rounds.len() >= MAX_ROUNDS {
            rounds.remove(0);
        }
        rounds.push(round);
    }

    /// Returns a table with a row for each choice of each round.
    pub(crate) fn to_csv(&self) -> String {
        let mut table = csv_row(COLUMNS);
        for round in self.0.iter() {
            for (index, choice) in round.choices.iter().enumerate().take(round.hands.len()) {
                let correct = match round.correct {
                    Some(correct) if correct == index => "yes",
                    Some(_) => "no",
                    None => "",
                };
                table += &csv_row([
                    round.title.clone(),
                    round.question.to_string(),
                    round.number.to_string(),
                    choice.letter.to_string(),
                    choice.text.to_string(),
                    correct.to_owned(),
                    round.phones[index].to_string(),
                    round.hands[index].to_string(),
                ]);
            }
        }
        table
    }
}

#[cfg(test)]
mod tests {
    use laggard_session::class::participants::{Classroom, QuestionPlace};
    use laggard_testkit::scenario;

    use super::*;

    #[test]
    fn the_log_keeps_the_latest_rounds_that_have_votes() {
        let class = Classroom::default();
        let place = QuestionPlace::new(&scenario("title: T"), 1);
        let choice = PredictionChoice::new('a', "=1");
        class.ask_at(&place, &"Now, what?".into(), &[choice]);
        let mut log = VoteLog::default();
        for hands in [7, 0].repeat(MAX_ROUNDS + 1) {
            class.count_hands(&[hands]);
            class.ask_again();
            log.follow(&class.state());
        }
        let table = log.to_csv();
        assert_eq!(table.lines().count(), 1 + MAX_ROUNDS);
        assert_eq!(table.lines().nth(1), Some("T,\"Now, what?\",2,a,'=1,,0,7"));
    }
}
