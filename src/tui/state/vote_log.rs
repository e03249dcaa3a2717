//! The votes of a whole sitting, which `:save-votes` writes as CSV. They contain no names.

use std::{array, sync::Arc};

use laggard_live::class::participants::{ClassQuestion, ClassState};
use laggard_sim::scenario::PredictionChoice;
use laggard_support::text::{csv_row, without_formulas};
use serde::{Deserialize, Serialize};

use super::{Votes, correct_choice};

/// The log keeps this many of the latest rounds.
const MAX_ROUNDS: usize = 500;
const COLUMNS: [&str; 8] = [
    "lesson", "question", "round", "choice", "text", "correct", "phones", "hands",
];

/// The finished rounds of voting, oldest first. The log is cheap to clone.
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
}

impl Round {
    fn is_about(&self, title: &str, question: &ClassQuestion) -> bool {
        self.title == title && self.question == question.text
    }
}

impl VoteLog {
    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records the votes on the class's current question, unless nobody has voted.
    pub(crate) fn add_round(&mut self, title: &str, class: &ClassState, hands: Votes) {
        let Some(question) = &class.question else {
            return;
        };
        let phones: Votes = array::from_fn(|choice| class.votes(choice));
        if phones == Votes::default() && hands == Votes::default() {
            return;
        }

        let rounds = Arc::make_mut(&mut self.0);
        let previous = rounds.iter().rfind(|round| round.is_about(title, question));
        let number = previous.map_or(1, |round| round.number + 1);
        if rounds.len() >= MAX_ROUNDS {
            rounds.remove(0);
        }
        rounds.push(Round {
            title: title.to_owned(),
            question: Arc::clone(&question.text),
            number,
            choices: Arc::clone(&question.choices),
            correct: None,
            phones,
            hands,
        });
    }

    /// Records the right choice in those rounds on the class's current question that lack it.
    pub(crate) fn add_answer(&mut self, title: &str, class: &ClassState) {
        let Some(question) = &class.question else {
            return;
        };
        for round in Arc::make_mut(&mut self.0) {
            if round.correct.is_none()
                && round.is_about(title, question)
                && round.choices == question.choices
            {
                round.correct = correct_choice(question);
            }
        }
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
                    without_formulas(&round.title),
                    without_formulas(&round.question),
                    round.number.to_string(),
                    choice.letter.to_string(),
                    without_formulas(&choice.text),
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
    use laggard_live::class::participants::{Classroom, VoteKind};

    use super::*;

    #[test]
    fn the_log_keeps_the_latest_rounds_that_have_votes() {
        let class = Classroom::default();
        let choice = PredictionChoice::new('a', "=1");
        class.ask(&"Now, what?".into(), &[choice], VoteKind::First);
        let mut log = VoteLog::default();
        for _ in 0..=MAX_ROUNDS {
            log.add_round("T", &class.state(), [7, 0, 0, 0, 0]);
            log.add_round("T", &class.state(), Votes::default());
        }
        let table = log.to_csv();
        assert_eq!(table.lines().count(), 1 + MAX_ROUNDS);
        assert_eq!(table.lines().nth(1), Some("T,\"Now, what?\",2,a,'=1,,0,7"));
    }
}
