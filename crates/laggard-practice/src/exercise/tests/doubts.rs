//! Tests of the questions about a second reading.

use laggard_history::{linear::ConsistencyCheck, models::ValueHistory};
use laggard_testkit::{expect_at_least, rng, runs};
use rand::RngExt as _;
use strum::VariantArray as _;

use super::pick;
use crate::exercise::{Exercise, Solution, doubt};

#[test]
fn a_slip_that_changes_a_verdict_gets_a_question() {
    for (text, marked, question) in [
        ("A: W(K)5 R(k)5", "R(k)5", "`K` and `k` the same key"),
        ("initial: X=5 / Rx5", "Rx5", "`X` and `x` the same key"),
        ("W(x_1)5 R(x1)5", "R(x1)5", "same key"),
        ("W(x)5 R(\u{445})5", "R(\u{445})5", "alphabets"),
        ("initial: 0 / W(X)1 R(x)?", "R(x)?", "same key"),
        ("P1: Wx1 / p1: Rx0", "p1", "same process"),
        ("Client A: Wx1 / A: Rx0", "A", "same process"),
        ("W(x)a R(x)A", "R(x)A", "same value"),
        ("W(x)1.0 R(x)1", "R(x)1", "same value"),
        ("W(x)1 R(x)l", "R(x)l", "same value"),
        ("R(x)0 R(x)NIL", "R(x)NIL", "same value"),
        ("W(K)a R(k)A", "R(k)A", "same key"),
        ("Rx0 Wx0", "Rx0", "begin as 0"),
        ("W(k)1 / W(k)2 / R(k)1", "W(k)2", "same process"),
        ("Wx1 Wx2 / Rx1", "Rx1", "same process"),
        ("1: Wx1 / 2: Rx0", "Rx0", "same process"),
        ("Step 1: Wx1 / Step 2: Rx0", "Rx0", "same process"),
        ("Wx1 [1,2] / Rx0 [3,4]", "Rx0", "same process"),
        ("Op | Result / Wx1 | ok / R(x) | 0", "R(x)", "same process"),
        ("w1(x)1 / r2(x)1 / r2(x)0", "r2(x)0", "same process"),
        (
            "A: Wx1 / B: R(x) -> empty",
            "R(x) -> empty",
            "begin as empty",
        ),
        ("A: W(x)true / B: R(x)false", "R(x)false", "begin as false"),
    ] {
        let error = doubt::check(text).expect_err(text);
        assert_eq!(&text[error.range], marked, "{text}");
        assert!(error.mistake.to_string().contains(question), "{text}");
    }
}

#[test]
fn nothing_is_asked_if_it_changes_nothing_or_the_text_has_the_answer() {
    for text in [
        "W(K)5 W(k)6 R(k)6",
        "W(x)a W(y)A R(y)?",
        "Wx1 / Rx1",
        "T1: Wx1 / T2: Rx0",
        "w1(x)1 / r2(x)0",
        "Wx1 [1,3] / Rx0 [2,4]",
        "|-Wx1-| /           |-Rx0-|",
        "W(x)empty R(x)empty",
        "initial: NIL / A: Wx1 / B: Rx7",
        "A: Wx1 / B: Rx7 Rx8",
        "initial: k=0, K=0 / W(K)5 R(k)0",
        "initial: x=NIL / Rx0 Wx0",
        "initial: register=NIL / R(0) W(0)",
        "P1: Wx1 [1,5] / p1: Rx0 [2,6]",
    ] {
        doubt::check(text).expect(text);
    }
}

#[test]
fn a_slip_of_case_gets_a_question_exactly_if_it_changes_a_verdict() {
    let outcomes = |text: &str| -> Vec<_> {
        let solution = Solution::new(Exercise::parse(text).expect(text), ValueHistory::STEPS);
        let models = ConsistencyCheck::VARIANTS.iter();
        models.map(|model| solution.outcome(*model)).collect()
    };
    let mut rng = rng();
    let mut questions = 0;
    for _ in 0..runs(300, 3_000) {
        let rows = (0..rng.random_range(2..6)).map(|_| {
            let [process, verb, key, value] =
                ["m|n", "W|W|R", "x|y", "a|b"].map(|choices| pick(&mut rng, choices));
            format!("{process}: {verb}({key}){value}\n")
        });
        // The initial value is stated, so that the case is the only thing to ask about.
        let meant: String = rows.collect::<String>() + "initial: NIL";
        let name = pick(&mut rng, "m|x|a");
        let typed = meant
            .replacen(name, &name.to_uppercase(), 1)
            .replace("initiAl", "initial");
        let asks = Exercise::read("test", &typed).is_err();
        assert_eq!(asks, outcomes(&typed) != outcomes(&meant), "{typed}");
        questions += usize::from(asks);
    }
    expect_at_least(questions, 60, "questions");
}

#[test]
fn a_comment_after_a_row_ends_with_that_row() {
    let text = "# one / two\nP1: W(x)1 # first / P2: R(x)1 # read/write / P3: R(x)1";
    assert_eq!(Exercise::parse(text).expect(text).processes.len(), 3);
}
