//! What the ledger keeps an eye on until it is told.

use std::{
    collections::{BTreeSet, VecDeque},
    sync::Arc,
};

use crate::{
    action::SessionGuarantee,
    base::{ClientId, KeyId, NodeId, RunPosition, WriteId},
    check::{Evidence, order::Breach},
    data::{KeyState, Version},
    sim::Simulation,
};

/// The first violations of a guarantee are kept as evidence up to here.
pub(super) const MAX_EVIDENCE: usize = 8;

/// What one client did with a key: it wrote this, or read it.
#[derive(Debug, Clone, Copy)]
pub(super) struct Step {
    pub(super) key: KeyId,
    pub(super) write: WriteId,
    pub(super) did: Did,
    /// Steps of the simulation.
    pub(super) asked: u64,
    pub(super) answered: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Did {
    Wrote,
    Read,
}

/// How often a guarantee was put to the test, and how often it did not hold.
#[derive(Debug, Clone, Default)]
pub(super) struct Observed {
    pub(super) times: u64,
    pub(super) broken: u64,
    pub(super) first: Vec<Evidence>,
}

/// By client and guarantee.
#[derive(Debug, Clone, Default)]
pub(super) struct Promises(Vec<[Observed; 4]>);

impl Promises {
    /// The size of a clone, in units of about fifty bytes.
    pub(super) fn weight(&self) -> usize {
        self.0.iter().flatten().map(|observed| 1 + 3 * observed.first.len()).sum()
    }

    pub(super) fn of(&mut self, client: ClientId, guarantee: SessionGuarantee) -> &mut Observed {
        let client = usize::from(client.0);
        if self.0.len() <= client {
            self.0.resize_with(client + 1, Default::default);
        }
        &mut self.0[client][guarantee as usize]
    }

    /// One was broken; the first ones are kept as evidence.
    pub(super) fn note(&mut self, breach: &Breach, simulation: &Simulation) -> &mut Observed {
        let observed = self.of(breach.client, breach.guarantee);
        if observed.first.len() < MAX_EVIDENCE {
            observed.first.push(breach.evidence(&simulation.names()));
        }
        observed
    }

    /// Of one client, or of all.
    pub(super) fn by(
        &self,
        client: Option<ClientId>,
        of: SessionGuarantee,
    ) -> impl Iterator<Item = &Observed> {
        let (skipped, most) = client.map_or((0, usize::MAX), |client| (usize::from(client.0), 1));
        self.0.iter().skip(skipped).take(most).map(move |observed| &observed[of as usize])
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct Watch {
    pub(super) suspects: Suspects,
    pub(super) ties: Ties,
    pub(super) lost: VecDeque<WriteId>,
    /// Where clients were first shown a write, the newest last.
    pub(super) glimpses: VecDeque<(ClientId, WriteId, RunPosition)>,
    /// Members that took a write while another of their set took itself for the primary, too; whether told.
    pub(super) leaderships: Vec<Leadership>,
    /// Clients without success in their last operation.
    pub(super) unserved: BTreeSet<ClientId>,
}

#[derive(Debug, Clone)]
pub(super) struct Leadership {
    pub(super) node: NodeId,
    pub(super) write: Arc<Version>,
    pub(super) at: RunPosition,
}

/// The limit for writes that are watched for being lost; beyond it the oldest are dropped.
pub(super) const MAX_SUSPECTS: usize = 128;

/// The limit for remembered losses, so that none is reported twice.
pub(super) const MAX_LOST: usize = 128;

/// The limit for remembered writes that clients were shown.
pub(super) const MAX_GLIMPSES: usize = 128;

pub(super) fn keep<T>(known: &mut VecDeque<T>, new: T, most: usize) {
    if known.len() == most {
        known.pop_front();
    }
    known.push_back(new);
}

impl Watch {
    /// A client was shown this.
    pub(super) fn glimpse(&mut self, client: ClientId, held: &KeyState, at: RunPosition) {
        for version in held.versions() {
            if self.glimpsed(client, version.id).is_none() {
                keep(&mut self.glimpses, (client, version.id, at), MAX_GLIMPSES);
            }
        }
    }

    pub(super) fn glimpsed(&self, client: ClientId, write: WriteId) -> Option<RunPosition> {
        let mine = |known: &&(ClientId, WriteId, RunPosition)| known.0 == client && known.1 == write;
        self.glimpses.iter().rev().find(mine).map(|(_, _, at)| *at)
    }
}

/// Writes that a replica replaced by one that was not written on top of them.
#[derive(Debug, Clone, Default)]
pub(super) struct Suspects {
    /// The newest last.
    pub(super) all: Vec<Suspect>,
    /// Whether any of them is to be looked at after this step. Where what one key's messages bring may depend on another
    /// key, they always are.
    pub(super) look: Look,
    /// Whether any of them is held by no replica: what becomes of messages concerns only these.
    pub(super) astray: bool,
}

impl Suspects {
    pub(super) fn add(&mut self, key: KeyId, write: WriteId) {
        if self.all.len() == MAX_SUSPECTS {
            self.all.remove(0);
        }
        self.all.push(Suspect { key, write, refuge: Refuge::Elsewhere, look: Look::Due });
        (self.look, self.astray) = (Look::Due, true);
    }

    /// Something happened to these.
    pub(super) fn wake(&mut self, concerned: impl Fn(&Suspect) -> bool) {
        for suspect in self.all.iter_mut().filter(|suspect| concerned(suspect)) {
            suspect.look = Look::Due;
            self.look = Look::Due;
        }
    }
}

/// A write that may have been lost.
#[derive(Debug, Clone, Copy)]
pub(super) struct Suspect {
    pub(super) key: KeyId,
    pub(super) write: WriteId,
    pub(super) refuge: Refuge,
    pub(super) look: Look,
}

/// Changes if anything has changed for a suspect: the copies of its key that are held, on their way or hinted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Look {
    Due,
    #[default]
    Later,
}

/// Where a suspect was when it was looked at last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Refuge {
    /// This replica held it: it is safe until something of its key changes.
    Replica(NodeId),
    /// On its way, kept as a hint, or not acknowledged yet.
    Elsewhere,
}

/// Whether any write had to come after others, perhaps of other keys.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Ties {
    #[default]
    Never,
    Once,
}
