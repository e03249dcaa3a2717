//! An old value in the cache (`docs/caches.md#the-six-races`).

use std::sync::Arc;

use laggard_run::check::{Anomaly, CacheRace, run_history::RunOperation};
use laggard_sim::{
    KeyId, OperationId, RunPosition, SimDuration,
    action::{Command, MessageFault},
    cache::{CacheCommand, CacheEvent, CacheEventKind, CacheMessageKind},
    data::{KeyState, Version},
};
use laggard_support::text::capitalize;

use super::{
    CauseKind, RunWords, absence,
    draft::{Draft, Role},
    faults::{episodes, last_command},
    loss::loss_of,
    lost_write,
    missing_write::MissingWrite,
    origin::add_origin,
    rewound,
    step::Sentence,
    words::{Write, found_by},
};
use crate::{
    cached_read::{latest_event, load_sources},
    sentences::{mid_sentence, possessive},
};

/// An entry of the cache that lacked a write at `position`.
#[derive(Debug, Clone, Copy)]
struct OldEntry<'a> {
    run: RunWords<'a>,
    write: &'a Write<'a>,
    value: &'a KeyState,
    position: RunPosition,
}

/// Explains the anomaly of a `read` that the cache answered without `write`.
pub(super) fn of_hit(
    run: RunWords<'_>,
    anomaly: &Anomaly,
    read: &RunOperation,
    write: &Write<'_>,
) -> Option<Draft> {
    let entry = OldEntry {
        run,
        write,
        value: found_by(read)?,
        position: anomaly.position,
    };
    let mut draft = entry.explain(read.cached?.race);
    let opening = format!("{} read from the cache and got", run.client(read.client));
    let sentence = Sentence::new(opening).parts(run.chips(read.key, entry.value));
    draft.add(Role::Trouble, anomaly.position, sentence);
    Some(draft)
}

/// Explains why the entry of the key of `run` differs from the store. Returns `None` if it does not.
pub(super) fn of_entry(run: RunWords<'_>) -> Option<Draft> {
    let entries = run.ledger().outdated_cache_entries(run.simulation());
    let outdated = entries.iter().find(|entry| entry.key == run.key)?;
    let missed = outdated.missed.and_then(|write| run.write(run.key, write));
    let mut draft = match &missed {
        _ if outdated.race == Some(CacheRace::LostInStore) => lost_in_store(run, &outdated.cached),
        Some(write) => OldEntry {
            run,
            write,
            value: &outdated.cached,
            position: run.now(),
        }
        .explain(outdated.race),
        None => untold(run, &outdated.cached),
    };
    let stored = run.quoted_values(run.key, &outdated.stored);
    let sentence = Sentence::new(format!("The replicas have {stored}, but the cache has"))
        .parts(run.chips(run.key, &outdated.cached));
    draft.add(Role::Trouble, run.now(), sentence);
    let cached = run.quoted_values(run.key, &outdated.cached);
    draft.question = format!("Why does the cache still have {cached}?");
    Some(draft)
}

const UNTOLD: &str = "nothing has told the cache that the store changed";

/// The store has changed without a write, as it does when a key expires.
fn untold(run: RunWords<'_>, cached: &KeyState) -> Draft {
    let mut draft = Draft::new(CauseKind::MissingInvalidation, UNTOLD);
    let simulation = run.simulation();
    let has_expired = |version: &Arc<Version>| {
        let mut owners = simulation.owners(run.key);
        owners.all(|node| simulation.time_left(node, version) == Some(SimDuration::ZERO))
    };
    if cached.versions().iter().any(has_expired) {
        let text = "The key has expired in the store, but that does not invalidate the cache.";
        draft.add(Role::Decisive, run.now(), Sentence::new(text));
    }
    draft
}

/// The cache has a write that the store has given up, and nothing invalidates an entry for that.
fn lost_in_store(run: RunWords<'_>, cached: &KeyState) -> Draft {
    let summary = "the store has lost the write that the cache has";
    let mut draft = Draft::new(CauseKind::MissingInvalidation, summary);
    let loss = cached.versions().iter().find_map(|version| {
        let loss = loss_of(run.timeline, version.id)?;
        lost_write::of(run, version.id, loss.position)
    });
    if let Some(loss) = loss {
        draft.include(loss);
    }
    draft
}

impl OldEntry<'_> {
    fn explain(self, race: Option<CacheRace>) -> Draft {
        let mut draft = match race {
            Some(CacheRace::LaggingReplica) => self.refill(),
            _ => race.and_then(|race| self.race(race)),
        }
        .unwrap_or_else(|| self.without_event(race));
        if self.value.shows_nothing() {
            draft.lead_with(CauseKind::CachedNotFound);
        }
        draft.write = Some(self.write.version.id);
        draft
    }

    /// Returns what is known if the deciding event is forgotten, or is none of the known races.
    fn without_event(self, race: Option<CacheRace>) -> Draft {
        let mut draft = match race {
            Some(race) => Draft::new(
                kind_of(race),
                format!("the cache lost a race: {}", race.name()),
            ),
            None => Draft::new(
                CauseKind::MissingInvalidation,
                "the write had not reached the cache",
            ),
        };
        add_origin(self.run, self.write, &mut draft);
        draft
    }

    /// Names a race between the clients and the cache, and the event that decided it.
    fn race(self, race: CacheRace) -> Option<Draft> {
        let Self { run, write, .. } = self;
        let (at, op) = if race == CacheRace::UnknownOutcome {
            let operation = write.operation?;
            (operation.returned?.position, Some(operation.op))
        } else {
            let writer = write.operation.map(|operation| operation.op);
            let (at, event) = self.latest_event(|event| decides(race, writer, event))?;
            (at, event.op)
        };
        let clause = race_clause(race, &self.client_of(op));
        let text = format!("{}: {clause}.", capitalize(race.name()));
        let mut draft = Draft::new(kind_of(race), clause);
        add_origin(run, write, &mut draft);
        let key = write.version.key;
        let command = last_command(run.timeline, at, |command| provokes(race, key, command));
        draft.add(Role::Decisive, at, text).blame(command);
        if race == CacheRace::UnknownOutcome {
            draft.episodes = episodes(run.timeline);
            draft
                .episodes
                .retain(|episode| episode.overlaps(&(write.accepted..=at)));
        }
        Some(draft)
    }

    /// A reader loaded the old value after the commit, so the cause lies in the store.
    fn refill(self) -> Option<Draft> {
        let key = self.write.version.key;
        let (loaded, event) = self.latest_event(|event| {
            matches!(&event.kind, CacheEventKind::Loaded { value, .. } if value == self.value)
        })?;
        let earlier = rewound(self.run.timeline, loaded);
        let run = RunWords::new(earlier.as_ref().unwrap_or(self.run.timeline), key);
        let op = event.op?;
        let sources = load_sources(self.run.timeline, op);
        let missing = MissingWrite {
            run,
            write: &run.write(key, self.write.version.id)?,
            replica: sources.first().copied().or(event.kind.node())?,
            shown: self.value,
            read: run.timeline.history().operation(op),
        };
        let in_store = absence::of(missing);

        let client = self.client_of(Some(op));
        let source = match sources[..] {
            [only] => run.replica(only),
            _ => "the store".to_owned(),
        };
        let text = if in_store.has_decisive_step() {
            format!("{client} refilled the cache with an old value from {source}.")
        } else {
            let client = mid_sentence(&client);
            format!("Refill from a lagging replica: {client} cached the old value from {source}.")
        };
        let summary = format!(
            "a reader refilled the cache with an old value: {}",
            in_store.summary
        );
        let mut draft = Draft::new(CauseKind::StaleRefill, summary);
        draft.include(in_store);
        draft.add(Role::Decisive, loaded, text);
        Some(draft)
    }

    fn latest_event(
        &self,
        is_wanted: impl Fn(&CacheEvent) -> bool,
    ) -> Option<(RunPosition, &CacheEvent)> {
        latest_event(
            self.run.timeline,
            self.write.version.key,
            self.position,
            is_wanted,
        )
    }

    fn client_of(self, op: Option<OperationId>) -> String {
        match op.and_then(|op| self.run.timeline.history().operation(op)) {
            Some(operation) => self.run.client(operation.client),
            None => "Somebody".to_owned(),
        }
    }
}

fn kind_of(race: CacheRace) -> CauseKind {
    match race {
        CacheRace::SlowFill | CacheRace::JoinedOldLoad => CauseKind::SlowFill,
        CacheRace::DeleteBeforeCommit => CauseKind::DeleteBeforeCommit,
        CacheRace::TwoWriters => CauseKind::TwoWriters,
        CacheRace::LaggingReplica => CauseKind::StaleRefill,
        CacheRace::Outage => CauseKind::CacheOutage,
        CacheRace::WriterDied
        | CacheRace::Failover
        | CacheRace::LostInvalidation
        | CacheRace::LateInvalidation
        | CacheRace::NoInvalidation
        | CacheRace::UnknownOutcome
        | CacheRace::LostInStore => CauseKind::MissingInvalidation,
    }
}

/// Returns true for the event that decides `race`. `writer` is the operation that the entry lacks.
fn decides(race: CacheRace, writer: Option<OperationId>, event: &CacheEvent) -> bool {
    match race {
        CacheRace::SlowFill | CacheRace::DeleteBeforeCommit | CacheRace::TwoWriters => {
            matches!(event.kind, CacheEventKind::Stored { .. })
        }
        CacheRace::JoinedOldLoad => matches!(event.kind, CacheEventKind::Loaded { .. }),
        CacheRace::Failover => matches!(event.kind, CacheEventKind::Restored(_)),
        CacheRace::Outage => match event.kind {
            CacheEventKind::Unreachable { message } => {
                message == CacheMessageKind::WatcherDelete
                    || (message == CacheMessageKind::Invalidation && event.op == writer)
            }
            _ => false,
        },
        CacheRace::WriterDied | CacheRace::LostInvalidation => {
            event.op == writer && event.kind.message() == Some(CacheMessageKind::Invalidation)
        }
        CacheRace::LateInvalidation | CacheRace::NoInvalidation => {
            event.op == writer && matches!(event.kind, CacheEventKind::Committed { .. })
        }
        CacheRace::LaggingReplica | CacheRace::UnknownOutcome | CacheRace::LostInStore => false,
    }
}

/// Returns true for a command that can bring `race` about for `key`.
fn provokes(race: CacheRace, key: KeyId, command: &Command) -> bool {
    let message = match race {
        CacheRace::Failover => return *command == Command::Cache(CacheCommand::FailOver),
        CacheRace::Outage => return *command == Command::Cache(CacheCommand::Stop),
        CacheRace::WriterDied => return matches!(command, Command::Leave(_)),
        CacheRace::SlowFill => CacheMessageKind::Fill,
        CacheRace::TwoWriters | CacheRace::LostInvalidation | CacheRace::LateInvalidation => {
            CacheMessageKind::Invalidation
        }
        _ => return false,
    };
    let Command::Cache(CacheCommand::Fault(fault)) = command else {
        return false;
    };
    fault.message == message
        && fault.fault != MessageFault::Deliver
        && fault.key.is_none_or(|other| other == key)
}

/// Says what decided a race. `client` is the one whose step it was.
fn race_clause(race: CacheRace, client: &str) -> String {
    let owner = possessive(client);
    let owner = mid_sentence(&owner);
    let client = mid_sentence(client);
    match race {
        CacheRace::SlowFill => {
            format!("{owner} old value reached the cache after the invalidation")
        }
        CacheRace::DeleteBeforeCommit => {
            format!("{client} cached a value that was loaded before the commit")
        }
        CacheRace::TwoWriters => format!("{owner} older value reached the cache last"),
        CacheRace::LaggingReplica => format!("{client} cached an old value from the store"),
        CacheRace::WriterDied => format!("{client} disconnected before the invalidation arrived"),
        CacheRace::Failover => "the cache's replica had missed the invalidation".to_owned(),
        CacheRace::Outage => "the cache was down and missed the invalidation".to_owned(),
        CacheRace::JoinedOldLoad => {
            format!("{client} loaded the value, and other readers shared that load")
        }
        CacheRace::LostInvalidation => format!("{owner} message never reached the cache"),
        CacheRace::LateInvalidation => format!("{owner} message to the cache was still in flight"),
        CacheRace::NoInvalidation => format!("{client} did not update the cache"),
        CacheRace::UnknownOutcome => {
            format!("{client} got no acknowledgement, and therefore sent no invalidation")
        }
        CacheRace::LostInStore => UNTOLD.to_owned(),
    }
}
