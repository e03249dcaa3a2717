//! A vote that was cast is counted. Random classes join, vote, step back, practise and see answers.
//! Their counts must be those of a plain list of the votes, and a kill and a resume must not change
//! any count or verdict.

use std::collections::BTreeMap;

use laggard_practice::letter;
use laggard_session::{JournalFolder, SessionRequest};
use laggard_testkit::{TestRng, built_in, expect_at_least, rng, runs};
use rand::{RngExt as _, seq::IndexedRandom as _};
use tempfile::TempDir;

use super::driver::Driver;
use crate::{
    presets::lesson_names,
    tui::{
        files::resume::SessionResumer,
        state::{Effect, Exercise, QuestionResult, SummaryPage, Votes},
    },
};

const PHONES: [&str; 4] = ["ada", "ben", "cyn", "dan"];
const MOVES: usize = 60;

/// Something that the teacher or a student does.
#[derive(Debug, Clone, Copy)]
enum Move {
    Join(&'static str),
    /// The number of the choice is taken modulo the number of choices.
    Vote(&'static str, usize),
    RaiseHand(usize),
    SecondVote,
    /// Goes to the next sentence, reveals an answer, or begins the practice at the end of a lesson.
    Forward,
    /// Goes forward without waiting for the script, so that the answer may still be unknown.
    Hurry,
    Back,
    /// Leaves the present moment by these keys, and then goes forward until the script is as far as
    /// it was.
    Detour(&'static str),
    /// Opens another preset, and returns by undo.
    Visit,
    Practise,
}

/// The counts and verdicts that the teacher and the students can see.
#[derive(Debug, PartialEq)]
struct Outcome {
    /// The rows of `:save-votes`.
    log: Vec<String>,
    results: Vec<QuestionResult>,
    /// The votes and the first votes on the open question.
    open: Option<(Votes, Option<Votes>)>,
    /// The name of each phone, and its vote on the open question.
    phones: Vec<(String, Option<usize>)>,
    /// The problem on the screen, and which answers of the round were right.
    practice: Option<(String, Vec<bool>)>,
    solved: Vec<bool>,
}

/// A program that teaches a class, and keeps journals.
struct Class {
    driver: Driver,
    home: TempDir,
    /// For each round, the vote of each phone and the raised hands. The program does not know them.
    cast: BTreeMap<u64, (BTreeMap<&'static str, usize>, Votes)>,
    /// The current round of each question that a lesson has asked, by its step.
    rounds: BTreeMap<usize, u64>,
}

impl Move {
    fn random(rng: &mut TestRng) -> Self {
        let phone = *PHONES.choose(rng).expect("a phone");
        match rng.random_range(0..40) {
            0..3 => Self::Join(phone),
            3..13 => Self::Vote(phone, rng.random_range(0..60)),
            13..16 => Self::RaiseHand(rng.random_range(0..60)),
            16..18 => Self::SecondVote,
            18..29 => Self::Forward,
            29..31 => Self::Hurry,
            31..35 => Self::Back,
            35..38 => Self::Detour(["u", ",", ",,,", "⏮"].choose(rng).expect("keys")),
            38 => Self::Visit,
            _ => Self::Practise,
        }
    }
}

impl Class {
    fn new(lesson: &str) -> Self {
        let home = TempDir::new().expect("a folder");
        let mut class = Self {
            driver: start(lesson, &home),
            home,
            cast: BTreeMap::new(),
            rounds: BTreeMap::new(),
        };
        class.play(Move::Join(PHONES[0]), false);
        class
    }

    /// Kills the program, starts it with another preset, and resumes the class.
    fn kill_and_resume(&mut self) {
        self.driver.settle();
        // The journal stays locked until its program is gone.
        self.driver = Driver::after(1, "");
        self.driver = start("favorite-color", &self.home);
        let driver = &mut self.driver;
        driver.ui.options.practice_seed += 1;
        let resumer = driver.resumer.as_mut().expect("a resumer");
        resumer.resume(&driver.handle).expect("a session");
        driver.settle();
        while driver.snapshot().session.replay_status.is_some() {
            driver.wait(1);
        }
        driver.ui.status.warnings.clear();
    }

    /// Makes a move, with a kill and a resume at its most awkward moment if `is_killed`.
    fn play(&mut self, next: Move, is_killed: bool) {
        let step = self.driver.snapshot().script.next;
        let is_in_lesson = self.is_in_lesson();
        self.begin(next);
        let is_waiting = self.driver.snapshot().script.waits_for.is_some();
        if is_killed && !matches!(next, Move::Visit) {
            self.kill_and_resume();
            // A resumed run is paused, so the teacher has to ask for the sentence again.
            if is_waiting {
                self.driver.request(SessionRequest::NextSentence);
            }
        }
        self.driver.wait_for_script();
        match next {
            Move::Detour(_) if is_in_lesson => {
                for _ in 0..step {
                    if self.driver.snapshot().script.next < step {
                        self.press("n");
                    }
                }
                // At the first instant, nothing can be taken back, so the question is only hidden.
                let ui = &self.driver.ui;
                if ui.question.is_open() && !ui.overlay.is_open() {
                    self.press("n");
                }
            }
            Move::Visit if is_killed => self.kill_and_resume(),
            _ => {}
        }
        self.check_counts();
    }

    fn begin(&mut self, next: Move) {
        let class = self.driver.ui.class.state();
        let is_open = self.driver.ui.question.is_open();
        let choices = class.question.as_ref().map_or(1, |one| one.choices.len());
        match next {
            Move::Join(phone) => {
                let joined = self.driver.ui.class.join(None, phone, phone);
                joined.expect("a place");
            }
            Move::Vote(phone, choice) if is_open && class.by_token(phone).is_some() => {
                assert!(self.driver.ui.class.vote(phone, choice % choices));
                let (phones, _) = self.cast.entry(class.round).or_default();
                phones.insert(phone, choice % choices);
            }
            Move::RaiseHand(choice) if is_open => {
                self.press(&format!("{}+", letter(choice % choices)));
                let (_, hands) = self.cast.entry(class.round).or_default();
                hands[choice % choices] += 1;
            }
            Move::SecondVote if is_open => {
                self.press("v");
                if !self.driver.ui.exercise.is_active() {
                    self.rounds.remove(&self.driver.snapshot().script.next);
                }
            }
            Move::Forward | Move::Hurry if self.driver.ui.summary_page == SummaryPage::Lesson => {
                self.driver.run("practice");
            }
            Move::Forward => self.press("n"),
            Move::Hurry => self.driver.keys("n"),
            Move::Back => self.press("N"),
            Move::Detour(keys) if self.is_in_lesson() => {
                // Esc hides the question, whose keys would otherwise be votes.
                self.press(if is_open { "⎋" } else { "" });
                self.press(keys);
            }
            Move::Visit if is_open && self.is_in_lesson() => self.visit_another_preset(),
            Move::Practise if !self.driver.ui.exercise.is_active() => self.driver.run("practice"),
            _ => {}
        }
        self.driver.settle();
    }

    fn visit_another_preset(&mut self) {
        let driver = &mut self.driver;
        let snapshot = driver.snapshot();
        let request = (driver.ui).open_preset("cart".into(), built_in("cart"), &snapshot);
        driver.obey(vec![Effect::Request(request)]);
        driver.keys("u");
    }

    fn press(&mut self, keys: &str) {
        self.driver.keys(keys);
        self.driver.wait_for_script();
    }

    fn is_in_lesson(&self) -> bool {
        !self.driver.ui.exercise.is_active() && self.driver.ui.summary_page == SummaryPage::Hidden
    }

    /// Checks the open question and the log against the list of the votes.
    fn check_counts(&mut self) {
        let count = |(phones, hands): &(BTreeMap<_, usize>, Votes)| {
            let mut votes = *hands;
            for choice in phones.values() {
                votes[*choice] += 1;
            }
            votes
        };
        if self.driver.ui.question.is_open() {
            let round = self.driver.ui.class.state().round;
            let expected = self.cast.get(&round).map_or_default(count);
            assert_eq!(self.driver.votes(), expected);
            if self.is_in_lesson() {
                let step = self.driver.snapshot().script.next;
                let earlier = *self.rounds.entry(step).or_insert(round);
                let had_votes = self.cast.contains_key(&earlier);
                assert!(earlier == round || !had_votes, "the votes are gone");
                self.rounds.insert(step, round);
            }
        }
        let cast: u32 = self.cast.values().flat_map(count).sum();
        assert_eq!(logged_votes(&self.driver), cast);
    }

    fn outcome(&self) -> Outcome {
        let ui = &self.driver.ui;
        let is_open = ui.question.is_open();
        let class = ui.class.state();
        let phones = class.present();
        Outcome {
            log: ui.vote_log.to_csv().lines().map(str::to_owned).collect(),
            results: ui.question.results.clone(),
            open: is_open.then(|| (self.driver.votes(), ui.question.first_votes)),
            phones: phones
                .map(|phone| {
                    (
                        phone.name.to_string(),
                        if is_open { phone.vote } else { None },
                    )
                })
                .collect(),
            practice: match (&ui.exercise, ui.exercise.question()) {
                (Exercise::Practice(practice), Some(question)) => {
                    Some((question.text.clone(), practice.results.clone()))
                }
                _ => None,
            },
            solved: ui.practice_record.results.clone(),
        }
    }
}

fn start(preset: &str, home: &TempDir) -> Driver {
    let folder = JournalFolder(home.path().into());
    let mut driver = Driver::with_journals(built_in(preset), &folder);
    driver.resumer = Some(SessionResumer::new(Some(&folder), &mut driver.ui));
    driver
}

/// Plays `moves` in two classes, and kills one of them during the moves that are marked. Returns
/// the number of kills that came after a vote.
fn check(lesson: &str, moves: &[(Move, bool)]) -> usize {
    let [mut unbroken, mut broken] = [(); 2].map(|()| Class::new(lesson));
    let mut kills = 0;
    for (index, (next, is_killed)) in moves.iter().enumerate() {
        unbroken.play(*next, false);
        broken.play(*next, *is_killed);
        assert_eq!(
            broken.outcome(),
            unbroken.outcome(),
            "{lesson} after {:?}",
            &moves[..=index]
        );
        kills += usize::from(*is_killed && !unbroken.cast.is_empty());
    }
    kills
}

#[test]
#[ignore = "needs time"]
fn a_class_that_is_killed_and_resumed_has_the_counts_and_verdicts_of_the_unbroken_one() {
    let mut rng = rng();
    let lessons: Vec<String> = lesson_names().collect();
    for _ in 0..runs(12, 100) {
        let moves: Vec<_> = (0..MOVES)
            .map(|_| (Move::random(&mut rng), rng.random_ratio(1, 8)))
            .collect();
        check(lessons.choose(&mut rng).expect("a lesson"), &moves);
    }
}

#[test]
#[ignore = "needs time"]
fn a_kill_after_every_move_changes_nothing_in_a_lesson_and_its_practice() {
    use Move::{Back, Detour, Forward, Hurry, Join, Practise, RaiseHand, SecondVote, Visit, Vote};
    let to_question = [Join("ben"), Forward, Forward, Forward, Forward];
    let votes = [Vote("ada", 0), Vote("ben", 1), RaiseHand(1), Vote("ada", 1)];
    let steps_back = [Back, Forward, Detour("u"), Detour("⏮"), Visit, SecondVote];
    let answer = [Hurry, Back, Forward, Forward];
    let moves = [
        &to_question[..],
        &votes,
        &steps_back,
        &votes,
        &answer,
        &[Practise],
        &votes,
        &answer,
        &[Forward; 3],
    ];
    let moves: Vec<_> = moves.concat().into_iter().map(|one| (one, true)).collect();
    expect_at_least(check("lesson-why", &moves), 25, "kills after a vote");
}

/// Returns the number of all votes in the log.
fn logged_votes(driver: &Driver) -> u32 {
    let table = driver.ui.vote_log.to_csv();
    let counts = table.lines().flat_map(|row| row.rsplit(',').take(2));
    counts.filter_map(|count| count.parse::<u32>().ok()).sum()
}

#[test]
fn resuming_any_number_of_times_drops_no_vote_and_undo_returns_to_the_open_round() {
    let mut rng = rng();
    for _ in 0..runs(4, 40) {
        let home = TempDir::new().expect("a folder");
        let mut all_hands = Vec::new();
        let mut vote = || {
            let lesson = ["lesson-why", "lesson-quorum"].choose(&mut rng);
            let mut driver = start(lesson.expect("a lesson"), &home);
            while !driver.ui.question.is_open() {
                driver.keys("n");
                driver.wait_for_script();
            }
            all_hands.push(rng.random_range(1..99));
            driver.keys(&format!("a{}", all_hands[all_hands.len() - 1]));
            driver.settle();
            driver
        };
        drop(vote());
        drop(vote());
        let mut driver = vote();
        for (index, hands) in all_hands.iter().enumerate().rev().skip(1) {
            let resumer = driver.resumer.as_mut().expect("a resumer");
            resumer.resume(&driver.handle).expect("a session");
            driver.wait(1);
            assert_eq!(driver.votes(), [*hands, 0, 0, 0, 0]);
            assert_eq!(
                logged_votes(&driver),
                all_hands[index..].iter().sum::<u32>()
            );
        }
        driver.ui.status.warnings.clear();
        driver.keys("⎋u");
        driver.wait(1);
        assert_ne!(driver.votes(), Votes::default());
        assert_eq!(logged_votes(&driver), all_hands.iter().sum::<u32>());
    }
}
