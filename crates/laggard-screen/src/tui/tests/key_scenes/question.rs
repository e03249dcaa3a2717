//! Keys while the class is asked a question.

use super::{Opens, Scene, close, hides, lead, shows};
use crate::tui::keys::KeymapLayer::{Choice, Main, Question};

/// A preset with two questions. The first has five choices.
pub(super) const ASKS: &str = "\
title: Five answers
cluster: {replicas: [oslo, lima]}
data: {color: blue}
script:
  - predict: Which of these five?
    choices: {a: one, b: two, c: three, d: four, e: five}
  - say: Nobody knows.
  - predict: And now?
    choices: {a: one, b: two}
";

pub(super) const SCENES: &[Scene] = &[Scene {
    name: "keys_of_a_question",
    opens: Opens::Preset(ASKS),
    rows: &[
        lead("n", &["Which of these five?"]),
        shows(Question, "answer", "a", &["► a "]),
        shows(Question, "answer", "b", &["► b "]),
        shows(Question, "answer", "c", &["► c "]),
        shows(Question, "answer", "d", &["► d "]),
        shows(Question, "answer", "e", &["► e "]),
        shows(Question, "more-hands", "+", &["1 hand for e"]),
        shows(Question, "show-votes", "s", &["e ▄", "▄ 1"]),
        shows(Question, "more-hands", "=", &["e ▄", "▄ 2"]),
        shows(Question, "fewer-hands", "-", &["e ▄", "▄ 1"]),
        shows(Question, "help", "?", &["Eventual consistency:"]),
        close("⎋", &["Eventual consistency:"]),
        lead(":join⏎", &["Nobody can join yet"]),
        close("⎋", &["Nobody can join yet"]),
        shows(Question, "palette", ":", &["Actions and settings"]),
        close("⎋", &["Actions and settings"]),
        shows(Question, "vote-again", "v", &["second vote"]),
        lead("s", &["(first 1)"]),
        shows(Question, "hands", "1", &["e 1 (first"]),
        shows(Question, "hands", "2", &[" 12 ("]),
        shows(Question, "hands", "3", &[" 123 ("]),
        shows(Question, "hands", "4", &[" 234 ("]),
        shows(Question, "hands", "5", &[" 345 ("]),
        shows(Question, "hands", "6", &[" 456 ("]),
        shows(Question, "hands", "7", &[" 567 ("]),
        shows(Question, "hands", "8", &[" 678 ("]),
        shows(Question, "hands", "9", &[" 789 ("]),
        shows(Question, "hands", "0", &[" 890 ("]),
        shows(Question, "reveal", "Enter", &["Nobody knows."]),
        lead("n", &["And now?"]),
        shows(Question, "tell-back", "N", &["Nobody knows."]),
        lead("n", &["And now?"]),
        shows(Question, "reveal", "n", &["Press its letter"]),
        hides(Question, "reveal", "n", &["Enter check"]),
        lead("N", &["Nobody knows."]),
        lead("n", &["And now?"]),
        hides(Question, "close", "Esc", &["Enter check"]),
        shows(
            Main,
            "save-votes",
            ":save-votes",
            &["saved laggard-votes", ".csv"],
        ),
        lead("\x0flesson-conflicts", &["► lesson-conflicts"]),
        shows(Choice, "accept", "Enter", &["n begin"]),
        shows(Main, "practice", ":practice", &["problem 1 of 2"]),
    ],
}];
