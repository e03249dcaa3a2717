//! A broken law, and the fewest inputs that break it.

use std::slice;

use super::{
    input::{Input, notation},
    law::Law,
    start::Start,
    walker::Walker,
};

/// The name under which a panic is reported, whether of the screen or of a law.
pub(super) const NO_PANIC: &str = "nothing panics";

/// The text that tells a developer which laws are broken, and which keys break them.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct BreachReport(pub(super) String);

pub(crate) struct Breach {
    pub(super) law: &'static str,
    pub(super) why: String,
    /// The inputs up to the moment that breaks the law.
    pub(super) inputs: Vec<Input>,
    /// The text of the last frame.
    pub(super) screen: String,
}

impl Breach {
    /// Returns a breach of the same law with as few inputs as can be found. The walk began at
    /// `start`, and checked `laws`.
    ///
    /// It leaves out whole gestures, and then single inputs. It works on the inputs and not on the
    /// random draws, because a draw means another key once an earlier one is gone.
    pub(super) fn shrunk(self, start: &Start, laws: &[Law]) -> Self {
        let law = self.law;
        let replay = |laws, inputs: &[Input]| Walker::find_breach(start, laws, law, inputs);
        // One law is much quicker to check, but the others may fill caches that the screen shares.
        let own = laws.iter().find(|other| other.name == law);
        let own = own.map_or_default(slice::from_ref);
        let (laws, mut shortest) = match replay(own, &self.inputs) {
            Some(again) => (own, again),
            None => (laws, self),
        };

        let ends: [fn(&Input) -> bool; 2] = [|input| *input == Input::Look, |_| true];
        for ends_part in ends {
            let mut index = 0;
            loop {
                let mut parts: Vec<&[Input]> = shortest.inputs.split_inclusive(ends_part).collect();
                if index >= parts.len() {
                    break;
                }
                parts.remove(index);
                match replay(laws, &parts.concat()) {
                    Some(shorter) => shortest = shorter,
                    None => index += 1,
                }
            }
        }
        shortest
    }

    pub(super) fn report(&self, start: &Start) -> String {
        let Self {
            law, why, screen, ..
        } = self;
        let keys = notation(&self.inputs);
        format!(
            "This law is broken: {law}\n{why}\n\nOpen at 80x24: {start}\nType: {keys}\n\n{screen}\n"
        )
    }
}
