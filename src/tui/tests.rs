//! The whole screen over the real actor, in a time that stands still unless a test lets it pass.

mod budget;
mod captions;
mod class;
mod comparison;
mod course;
mod cures;
mod deciding;
mod explanations;
mod first_minutes;
mod fog;
mod forecasts;
mod frame;
mod gallery;
mod help;
mod hold;
mod joining;
mod keys;
mod lanes;
mod operations;
mod picture_laws;
pub(crate) mod pictures;
mod presenter;
mod prompts;
mod properties;
mod random;
pub(crate) mod regions;
mod ribbons;
mod settings;
mod sizes;
mod sql;
pub(crate) mod stage;
mod story;
mod told;
mod tour;
mod travel;
mod truth;
mod verdicts;

/// Of all that can be drawn each so manieth, or with `RUNS` each.
pub(crate) fn every(nth: usize) -> usize {
    if laggard_testkit::runs(0, 1) == 0 {
        nth
    } else {
        1
    }
}

/// A state by its name, and how one comes there: to play them all takes longer than to draw some.
type State = (&'static str, Box<dyn FnOnce() -> stage::Stage>);

macro_rules! stages {
    ($(($name:expr, $stage:expr)),* $(,)?) => { vec![$(($name, Box::new(move || $stage) as Box<dyn FnOnce() -> _>)),*] };
}
use stages;

/// Each so manieth, or with `RUNS` each.
fn some(states: Vec<State>, nth: usize) -> impl Iterator<Item = (&'static str, stage::Stage)> {
    states
        .into_iter()
        .step_by(every(nth))
        .map(|(name, come)| (name, come()))
}
