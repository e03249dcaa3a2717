//! Checks that the run of a wrong choice refutes it, for some problems of each form with a search.

use laggard_practice::Question;

use crate::{
    played::Played,
    words::{Words, majority},
};

struct WrongChoice<'a> {
    question: Words<'a>,
    picked: &'a str,
    right: &'a str,
    /// Whether the choice is listed before the right one.
    is_too_low: bool,
    run: Played,
}

/// Panics if the problem has a rule here, and a wrong choice is not refuted.
pub(crate) fn check(title: &str, question: &Question) {
    let is_refuted = match title {
        "What can the read return?" | "After a timeout" | "Can a read go back?" => possible_values,
        "What does the guarantee allow?" => yes_or_no,
        "The smallest safe R" | "The smallest R, with or without stand-ins" => least_r,
        "The lowest level for writes" => lowest_level,
        "Copies for a quorum" => least_copies,
        "How many standbys to wait for" => stale_if_too_low,
        "Which remedies are enough?" => remedies,
        "The chance of a stale read" | "More copies, fresher reads?" => shows_stale_read,
        "How often does it work?" => shows_successful_write,
        _ => return,
    };
    for (index, choice) in question.choices.iter().enumerate() {
        if index == question.answer {
            continue;
        }
        let wrong = WrongChoice {
            question: Words(&question.text),
            picked: &choice.text,
            right: &question.choices[question.answer].text,
            is_too_low: index < question.answer,
            run: Played::new(&choice.evidence),
        };
        assert!(
            is_refuted(&wrong),
            "{}\nThis run does not refute {:?}:\n{}",
            question.text,
            choice.text,
            choice.evidence.text
        );
    }
}

impl WrongChoice<'_> {
    /// Returns the setting that the run must use. One that is too high is refuted by the right one.
    fn setting(&self) -> Words<'_> {
        Words(if self.is_too_low {
            self.picked
        } else {
            self.right
        })
    }
}

/// No single run refutes "10 or 12", so its run only has to agree with the right choice.
fn possible_values(wrong: &WrongChoice) -> bool {
    let read = wrong.run.last_read();
    let value = read.value.as_ref().unwrap();
    read.required == wrong.question.number(r"R = (\d+)")
        && wrong.right.contains(value)
        && wrong.picked != format!("only {value}")
}

fn yes_or_no(wrong: &WrongChoice) -> bool {
    let asked = wrong.question.one(r"return (\d+)");
    let is_returned = wrong.run.last_read().value.as_deref() == Some(asked);
    is_returned == (wrong.picked == "no")
}

fn stale_if_too_low(wrong: &WrongChoice) -> bool {
    wrong.run.is_stale() == wrong.is_too_low
}

/// The run must show a remedy about which the choice is wrong.
fn remedies(wrong: &WrongChoice) -> bool {
    let first = wrong.question.one(r"Consider (.+?) and");
    let second = wrong.question.one(r"Consider .+? and (.+?)\.");
    let is_enough = |choice: &str, remedy| choice == "both" || choice == format!("only {remedy}");
    let mut remedies = [first, second].into_iter();
    let misjudged =
        remedies.find(|name| is_enough(wrong.picked, *name) != is_enough(wrong.right, *name));
    wrong.run.is_stale() == is_enough(wrong.picked, misjudged.unwrap())
}

fn least_r(wrong: &WrongChoice) -> bool {
    let [r] = wrong.setting().numbers();
    wrong.run.last_read().required == r
        && wrong.run.last_write().required == wrong.question.number(r"with W = (\d+)")
        && stale_if_too_low(wrong)
}

fn lowest_level(wrong: &WrongChoice) -> bool {
    let [n, r] = wrong.question.numbers();
    let w = Words(&format!("level {}", wrong.setting().0)).write_quorum(n);
    wrong.run.last_read().required == r
        && wrong.run.last_write().required == w
        && stale_if_too_low(wrong)
}

fn least_copies(wrong: &WrongChoice) -> bool {
    let [n] = wrong.setting().numbers();
    let write = wrong.run.last_write();
    write.required == majority(n) && write.value.is_none() == wrong.is_too_low
}

/// No single run refutes a chance, so the run must show the event whose chance is asked for.
fn shows_stale_read(wrong: &WrongChoice) -> bool {
    wrong.run.is_stale()
}

fn shows_successful_write(wrong: &WrongChoice) -> bool {
    wrong.run.last_write().value.is_some()
}
