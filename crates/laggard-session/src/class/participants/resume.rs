//! Restores a saved class. Phones may have joined before the teacher resumes the session. They are
//! matched by their tokens, and never by their names, which anybody can type.

use std::mem;

use super::{ClassQuestion, ClassState, Classroom, JoinError, NameVisibility, Participant};

impl Classroom {
    /// Continues with the class of a resumed session, and with those who have joined meanwhile.
    /// The rounds of the class that it replaces stay.
    pub(crate) fn restore(&self, saved: ClassState) {
        self.change_for_phones(|class| {
            let restored = ClassState {
                run_version: class.run_version.max(saved.run_version) + 1,
                phone_version: class.phone_version,
                // A phone may still send a vote for a round of the class that is replaced.
                last_round: class.last_round.max(saved.last_round),
                is_headless: class.is_headless,
                // The teacher may have shown the names to another audience.
                names: saved.names.filter(|names| *names == NameVisibility::Hidden),
                ..saved
            };
            let mut interim = mem::replace(class, restored);
            let questions = class.question.as_ref().zip(interim.question.as_ref());
            let is_same_vote = questions.is_some_and(|(saved, new)| is_same_open_vote(saved, new));
            for person in &mut interim.participants {
                // The others come from a journal, which may be that of another class.
                if person.is_here()
                    && person.has_joined_this_process
                    && let Some(place) = class.carry_over(person)
                    && is_same_vote
                {
                    place.vote = person.vote.take().or(place.vote);
                }
            }
            if is_same_vote {
                // Hands that were counted anew may be those of the same students, so they stay apart.
                interim.finalize_round();
            }
            class.adopt_rounds(interim);
            true
        });
    }
}

/// Returns true for two open rounds on the same question.
fn is_same_open_vote(saved: &ClassQuestion, new: &ClassQuestion) -> bool {
    saved.is_open()
        && new.is_open()
        && saved.kind == new.kind
        && saved.has_words(&new.text, &new.choices)
        && (saved.place.is_none() || (saved.place == new.place && saved.id != new.id))
}

impl ClassState {
    /// Gives `person` her saved place, or else a new one unless the class is full.
    fn carry_over(&mut self, person: &Participant) -> Option<&mut Participant> {
        let Participant {
            address,
            name,
            token,
            ..
        } = person;
        if let Err(JoinError::Taken(free)) = self.admit(*address, name, token)
            && self.admit(*address, &free, token).is_err()
        {
            return None;
        }
        let mut places = self.participants.iter_mut();
        let place = places.find(|place| place.token == *token)?;
        place.has_joined_this_process = true;
        Some(place)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use laggard_sim::scenario::PredictionChoice;
    use laggard_testkit::{rng, runs};
    use rand::{RngExt as _, seq::IndexedRandom as _};

    use super::*;
    use crate::class::participants::VoteKind;

    const PHONES: [&str; 4] = ["1", "2", "3", "4"];

    fn place<'a>(class: &'a ClassState, phone: &str) -> Option<&'a Participant> {
        class.present().find(|person| *person.token == *phone)
    }

    /// Resumes `journal`. The phones in `joined` have joined the present process.
    fn check_resume(class: &Classroom, journal: &str, joined: &BTreeSet<&str>) {
        let saved: ClassState = serde_json::from_str(journal).expect("a class");
        let before = class.state();
        class.restore(saved.clone());
        let after = class.state();
        for phone in PHONES {
            let [old, interim, new] = [&saved, &*before, &*after].map(|class| place(class, phone));
            let interim = if joined.contains(phone) {
                interim
            } else {
                None
            };
            assert_eq!(new.is_some(), old.or(interim).is_some());
            let Some(new) = new else { continue };
            match old {
                Some(old) => assert_eq!((&new.name, new.number), (&old.name, old.number)),
                None => assert!(new.number > saved.joined),
            }
            let text = |class: &ClassState| class.question.as_ref().map(|one| one.text.clone());
            let voters = if text(&before) == text(&saved) {
                vec![interim, old]
            } else {
                vec![old]
            };
            assert_eq!(
                new.vote,
                voters.iter().flatten().find_map(|voter| voter.vote)
            );
        }
    }

    #[test]
    fn a_phone_stays_one_person_in_any_order_of_taps_restarts_and_resumes() {
        let mut rng = rng();
        let choices = ['a', 'b'].map(|letter| PredictionChoice::new(letter, "blue"));
        for _ in 0..runs(100, 3_000) {
            let mut class = Classroom::default();
            let mut journals: Vec<String> = Vec::new();
            let mut joined = BTreeSet::new();
            for _ in 0..60 {
                let phone = *PHONES.choose(&mut rng).expect("a phone");
                let name = *["@Ada", "@Ada2", "@Bo"].choose(&mut rng).expect("a name");
                match rng.random_range(0..12) {
                    0 => class.leave(phone),
                    1 => class.remove_participant(name),
                    2 => class.ask(&name.into(), &choices, VoteKind::First),
                    3 => {
                        let killed = mem::take(&mut class).state();
                        journals.push(serde_json::to_string(&*killed).expect("JSON"));
                        joined.clear();
                    }
                    4 if !journals.is_empty() => {
                        check_resume(
                            &class,
                            journals.choose(&mut rng).expect("a journal"),
                            &joined,
                        );
                    }
                    5..8 => _ = class.vote(phone, rng.random_range(0..2)),
                    _ => {
                        let is_new = place(&class.state(), phone).is_none();
                        if class.join(None, name, phone).is_ok() && is_new {
                            joined.insert(phone);
                        }
                    }
                }
                let state = class.state();
                joined.retain(|phone| place(&state, phone).is_some());
                let tokens: BTreeSet<_> = state.participants.iter().map(|one| &one.token).collect();
                let names: BTreeSet<_> = state.present().map(|one| &one.name).collect();
                assert_eq!(tokens.len(), state.participants.len());
                assert_eq!(names.len(), state.present().count());
            }
        }
    }
}
