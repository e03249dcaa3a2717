//! Tests of the whole screen with the real actor behind it. Time passes only when a test lets it.

mod acting;
mod advice;
mod advice_laws;
mod availability;
mod brief_laws;
mod budget;
mod cache;
mod call_laws;
mod captions;
mod card_laws;
mod class;
mod class_laws;
mod client_messages;
mod clock;
mod comparison;
mod comparison_laws;
pub(super) mod contrast;
mod control_laws;
mod course;
mod deciding;
mod diagram;
mod diagram_laws;
mod drawings;
pub(crate) mod driver;
mod editing;
pub(super) mod emulator;
mod events;
mod explanations;
mod feature_pairs;
mod figures;
mod first_minutes;
mod first_write;
mod flood;
mod footer;
mod forecasts;
mod frame;
pub(crate) mod gallery;
mod grid_laws;
mod header_laws;
mod hidden_answers;
mod highlight_laws;
mod hold;
mod idle;
mod incidents;
mod joining;
mod key_scenes;
mod keys;
mod label_laws;
mod last_action;
mod lesson_claims;
mod live;
mod long_runs;
mod members;
mod network_laws;
mod operations;
mod overrides;
mod own_replica;
mod phrases;
mod picture_laws;
pub(crate) mod pictures;
mod practice;
mod presenter;
mod primary;
mod program_messages;
mod programs;
mod prompts;
mod properties;
mod question_laws;
mod random;
mod region_laws;
pub(crate) mod regions;
mod rehearsal;
mod reply_laws;
mod ribbon_laws;
mod ribbons;
mod risks;
mod script;
mod search;
mod sessions;
mod setting_laws;
mod settings;
mod side_laws;
mod sizes;
mod sql;
mod stage_laws;
mod story;
mod synonyms;
mod topics;
mod tour;
mod traffic;
mod travel;
mod truth;
mod tutorial;
mod typed_requests;
mod verdicts;
mod walk;
mod what_if;
mod zones;

/// A named state of the screen. It is played only on demand, because playing all states is slow.
struct State {
    name: &'static str,
    play: Box<dyn FnOnce() -> driver::Driver>,
}

fn state(name: &'static str, play: impl FnOnce() -> driver::Driver + 'static) -> State {
    State {
        name,
        play: Box::new(play),
    }
}

/// Plays a [`laggard_testkit::sample`] of the states. Returns each with its name.
fn play_sample(
    states: Vec<State>,
    nth: usize,
) -> impl Iterator<Item = (&'static str, driver::Driver)> {
    let sampled = laggard_testkit::sample(states, nth);
    sampled.map(|state| (state.name, (state.play)()))
}
