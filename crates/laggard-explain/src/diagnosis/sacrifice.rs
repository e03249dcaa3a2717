//! The acknowledged writes that a recovery gives up on the way to its goal.

use laggard_sim::{DisplayNames, KeyId, data::Value};

use crate::{
    rerun::{Count, Rerun},
    sentences::prose_list,
};

/// A sentence names at most this many writes.
const MAX_NAMED: usize = 3;

/// The acknowledged writes that are worse off after a recovery, or that it leaves behind. The counts
/// of a rerun can hide them, because one write may be saved while another is given up.
#[derive(Debug, Clone, Default)]
pub struct Sacrifice {
    /// The writes that a replica showed before, and no longer has.
    pub discarded: Vec<(KeyId, Value)>,
    /// The other writes that the newest primary then lacks, although some server has them.
    pub stranded: Vec<(KeyId, Value)>,
}

impl Sacrifice {
    /// Returns true if the discarded writes are all the harm that `effect` has to tell.
    pub(super) fn covers(&self, effect: &Rerun) -> bool {
        let mut rising = effect.counts().iter().filter(|change| change.rises());
        (1..=self.discarded.len() as u64).contains(&effect.new_losses())
            && rising.all(|change| change.count == Count::LostWrites)
    }

    /// Returns a sentence for each kind of write that there is.
    pub(super) fn sentences(&self, names: &DisplayNames) -> Vec<String> {
        let list = |writes: &[(KeyId, Value)]| {
            let texts = writes
                .iter()
                .map(|(key, value)| names.unnumbered_write(*key, value));
            prose_list(texts, MAX_NAMED)
        };
        let mut sentences = Vec::new();
        if !self.discarded.is_empty() {
            sentences.push(format!(
                "That discards {}, although a client got OK.",
                list(&self.discarded)
            ));
        }
        if !self.stranded.is_empty() {
            sentences.push(format!("That leaves {} stranded.", list(&self.stranded)));
        }
        sentences
    }
}
