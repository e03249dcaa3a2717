//! Describes messages, turns and moves in words for beginners.

use laggard_explain::sentences::{
    CommandWords, Detail, cache_message_noun, possessive, short_duration,
};
use laggard_run::{Timeline, check::Verdict, script::step_command};
use laggard_sim::{
    ClientId, NodeId, SimDuration, SimTime, WriteId,
    action::{
        ClientOperation, Command, Condition, ExpectedOutcome, KeyOperation, OperationCondition,
        OperationKind,
    },
    cache::{CacheMessageKind, WriteRule},
    data::Value,
    describe_skew,
    protocol::MessageKind,
    scenario::{MoveKind, MoveRule},
};
use laggard_solver::{CacheMessageName, GameMove, GameRun, PlayedMove, TurnSubject};
use laggard_support::text::capitalize;

use crate::run::LevelRun as _;

/// Formats a time of the run as the screen shows it, such as `2.2 s`.
pub fn time_text(time: SimTime) -> String {
    short_duration(time.since(SimTime::ZERO))
}

/// Ends a sentence, unless its last word, such as the value `Pizza?`, has done that already.
pub fn with_full_stop(sentence: &str) -> String {
    if sentence.ends_with(['.', '?', '!']) {
        sentence.to_owned()
    } else {
        format!("{sentence}.")
    }
}

pub(super) fn client_name(client: ClientId, timeline: &Timeline) -> String {
    capitalize(timeline.simulation().names().client(client))
}

/// The value of a write as text.
pub(super) fn write_value(write: WriteId, timeline: &Timeline) -> Option<String> {
    let mut accepted = timeline
        .history()
        .operations
        .iter()
        .filter_map(|operation| operation.accepted.as_ref());
    let written = accepted
        .find(|accepted| accepted.version.id == write)
        .map(|accepted| &accepted.version.value);
    written
        .or_else(|| initial_value(write, timeline))
        .map(ToString::to_string)
}

/// Returns the value of `write` if the preset starts with it.
fn initial_value(write: WriteId, timeline: &Timeline) -> Option<&Value> {
    timeline
        .simulation()
        .scenario()
        .initial
        .get(write.index())
        .map(|(_, value)| value)
}

/// What a message is, in a few words, and the value that it carries.
fn message_cargo(
    kind: MessageKind,
    carries: Option<WriteId>,
    timeline: &Timeline,
) -> (&'static str, Option<String>) {
    let name = match kind {
        MessageKind::Write
        | MessageKind::Stream
        | MessageKind::RegionWrites
        | MessageKind::PartialResync => "copy",
        MessageKind::FullResync => "full copy",
        MessageKind::WriteAck
        | MessageKind::StreamAck
        | MessageKind::RepairAck
        | MessageKind::HintAck => "receipt",
        MessageKind::Read => "question",
        MessageKind::GetAck => "request for a receipt",
        MessageKind::ReadReply | MessageKind::Digest | MessageKind::ForwardReply => "answer",
        MessageKind::Forward => "request",
        MessageKind::Sync
        | MessageKind::SyncReply
        | MessageKind::PairSync
        | MessageKind::Compare
        | MessageKind::Repair => "repair",
        MessageKind::Hint => "late copy",
        MessageKind::RequestVote => "request for a vote",
        MessageKind::Vote => "vote",
        MessageKind::VoteRefusal => "refusal to vote",
        _ => "message",
    };
    (name, carries.and_then(|write| write_value(write, timeline)))
}

/// Describes a message, such as `oslo's copy with "green"`.
pub(super) fn message_text(
    from: NodeId,
    kind: MessageKind,
    carries: Option<WriteId>,
    timeline: &Timeline,
) -> String {
    let (name, value) = message_cargo(kind, carries, timeline);
    let value = value.map_or_else(String::new, |value| format!(" with \"{value}\""));
    format!(
        "{}'s {name}{value}",
        timeline.simulation().names().node(from)
    )
}

fn cache_receiver(kind: CacheMessageKind) -> &'static str {
    match kind {
        CacheMessageKind::Load | CacheMessageKind::Commit => "the database",
        _ => "the cache",
    }
}

/// Describes the arrival of a message of the cache, such as `ben's fill reaches the cache`.
fn cache_arrival_text(name: CacheMessageName, timeline: &Timeline) -> String {
    let simulation = timeline.simulation();
    let policy = simulation.settings().cache.as_ref();
    let is_set = policy.is_some_and(|policy| policy.on_write == WriteRule::Set);
    format!(
        "{}'s {} reaches {}",
        name.client.map_or_else(
            || "the watcher".into(),
            |client| client_name(client, timeline)
        ),
        cache_message_noun(name.kind, is_set),
        cache_receiver(name.kind)
    )
}

/// An event in the present tense.
pub(super) fn subject_text(subject: TurnSubject, run: &GameRun) -> String {
    let simulation = run.timeline.simulation();
    let names = simulation.names();
    match subject {
        TurnSubject::Timer => "a timer fires".into(),
        TurnSubject::CacheArrival(name) => cache_arrival_text(name, &run.timeline),
        TurnSubject::Arrival {
            from,
            to,
            kind,
            carries,
        } => {
            format!(
                "{} reaches {}",
                message_text(from, kind, carries, &run.timeline),
                names.node(to)
            )
        }
        TurnSubject::Request { op, to } => {
            let operation = run
                .timeline
                .history()
                .operations
                .iter()
                .find(|operation| operation.op == op);
            let request = operation.map_or("a request".into(), |operation| {
                let object = match operation.act.argument() {
                    Some(value) => Detail::Brief.assignment(operation.key, value, &names),
                    None => names.key(operation.key).to_owned(),
                };
                let client = client_name(operation.client, &run.timeline);
                format!("{client}'s request to {} {object}", operation.act.verb())
            });
            format!("{request} reaches {}", names.node(to))
        }
        TurnSubject::Step(step) => {
            let command = simulation
                .scenario()
                .script
                .get(step)
                .and_then(step_command);
            command.map_or_else(
                || "the story goes on".into(),
                |command| command_text(command, run),
            )
        }
    }
}

fn command_text(command: &Command, run: &GameRun) -> String {
    let scenario = run.timeline.simulation().scenario();
    let names = run.timeline.simulation().names();
    match command {
        Command::Submit(ClientOperation {
            client,
            key,
            action,
            ..
        }) => {
            let client = scenario
                .client(*client)
                .map_or_else(|| "a client".into(), |client| capitalize(&client.name));
            let keys = run.timeline.simulation().keys();
            let key_name = keys.get(key.index()).map_or("a key", |key| key);
            match (action, action.argument()) {
                (KeyOperation::Write { .. }, Some(value)) => {
                    format!(
                        "{client} writes {}",
                        Detail::Brief.assignment(*key, value, &names)
                    )
                }
                _ => format!(
                    "{client} {} {}",
                    action.verb_forms().present,
                    action.object(key_name)
                ),
            }
        }
        _ => CommandWords::of(command, &names)
            .forecast
            .unwrap_or_else(|| "the story goes on".into()),
    }
}

/// A move as a choice in a menu.
pub(super) fn move_text(game_move: GameMove, subject: TurnSubject, run: &GameRun) -> String {
    let names = run.timeline.simulation().names();
    let receiver = match subject {
        TurnSubject::Arrival { to, .. } | TurnSubject::Request { to, .. } => names.node(to),
        TurnSubject::CacheArrival(name) => cache_receiver(name.kind),
        TurnSubject::Step(_) | TurnSubject::Timer => "",
    };
    let [replica, other_end] = [game_move.replica, game_move.other_end]
        .map(|node| node.map_or("", |node| names.node(node)));
    let MoveRule {
        kind,
        duration,
        amount,
        text,
        ..
    } = &run.level().rules[game_move.rule];
    if let Some(text) = text {
        let first = if kind.hits_replicas() {
            replica
        } else {
            receiver
        };
        return text.replacen("{}", first, 1).replace("{}", other_end);
    }
    let span = span_text(SimDuration(amount.unsigned_abs()));
    let text = match kind {
        MoveKind::Drop => format!("Drop this message to {receiver}"),
        MoveKind::Delay => format!("Delay this message to {receiver} by {span}"),
        MoveKind::Hold => format!("Hold this message to {receiver}"),
        MoveKind::Release => "Deliver the message that you have held longest".into(),
        MoveKind::Reorder => format!("Let the next message to {receiver} overtake this one"),
        MoveKind::Partition => format!("Cut {replica} off from all others (a partition)"),
        MoveKind::Cut => format!("Cut the link between {replica} and {other_end}"),
        MoveKind::Heal => "Heal every partition".into(),
        MoveKind::Slow => format!("Slow {replica}'s links to {span} for new messages"),
        MoveKind::Crash => format!("Crash {replica}"),
        MoveKind::Destroy => format!("Destroy {replica} and its disk"),
        MoveKind::Restart => format!("Restart {replica}"),
        MoveKind::Freeze => format!("Freeze {replica}"),
        MoveKind::Clock => format!("Set {replica}'s clock {}", describe_skew(*amount)),
        MoveKind::Promote => format!("Make {replica} the primary"),
        MoveKind::AddEmpty => format!("Add an empty replica before {replica} on the ring"),
        MoveKind::Replace => format!("Destroy {replica} and replace it with a new machine"),
    };
    let ending = match kind {
        MoveKind::Crash | MoveKind::Destroy => "it restarts",
        MoveKind::Freeze => "it goes on",
        _ => "it heals",
    };
    match duration {
        None => text,
        Some(SimDuration::ZERO) => format!("{text}; {ending} at once"),
        Some(span) => format!("{text}; {ending} after {}", span_text(*span)),
    }
}

/// Returns what a move has done to its message; `None` if it leaves no message in flight.
pub(super) fn message_note(game_move: GameMove, run: &GameRun) -> Option<String> {
    let rule = &run.level().rules[game_move.rule];
    let span = SimDuration(rule.amount.unsigned_abs());
    match rule.kind {
        MoveKind::Delay => Some(format!("delayed by {}", short_duration(span))),
        MoveKind::Hold => Some("held".into()),
        MoveKind::Reorder => Some("overtaken".into()),
        _ => None,
    }
}

/// Formats whole seconds as `70s`, where the usual form would be `1.16min`.
fn span_text(span: SimDuration) -> String {
    const SECOND: u64 = SimDuration::secs(1).as_nanos();
    let is_in_seconds =
        span.as_nanos().is_multiple_of(SECOND) && !span.as_nanos().is_multiple_of(60 * SECOND);
    if is_in_seconds {
        format!("{}s", span.as_nanos() / SECOND)
    } else {
        span.to_string()
    }
}

/// Describes a fact of the run that prevents `goal` from holding. Returns `None` if no single fact
/// does.
pub(super) fn obstacle_text(goal: &Condition, timeline: &Timeline) -> Option<String> {
    if !matches!(timeline.judge(goal), Verdict::Violated(_)) {
        return None;
    }
    match goal {
        Condition::All(parts) => parts.iter().find_map(|part| obstacle_text(part, timeline)),
        Condition::Any(parts) => {
            let first = obstacle_text(parts.first()?, timeline)?;
            parts
                .iter()
                .all(|part| obstacle_text(part, timeline).as_ref() == Some(&first))
                .then_some(first)
        }
        Condition::LastOperation {
            kind,
            client,
            expected: OperationCondition::Outcome(wanted),
        } => {
            let owner = client.map_or("the".into(), |client| {
                possessive(&timeline.simulation().names().person(client))
            });
            let result = match (kind, wanted) {
                (_, ExpectedOutcome::Stale) => return None,
                (OperationKind::Write, ExpectedOutcome::Ok) => "write was not confirmed",
                (OperationKind::Write, ExpectedOutcome::Error) => "write was confirmed",
                (OperationKind::Read, ExpectedOutcome::Ok) => "read failed",
                (OperationKind::Read, ExpectedOutcome::Error) => "read got its answer",
            };
            Some(format!("{owner} last {result}"))
        }
        _ => timeline.observation(goal),
    }
}

/// The moves of a game that has ended, a sentence each.
pub(super) fn attack_text(run: &GameRun) -> String {
    run.moves
        .iter()
        .map(|played| played_move_text(played, run))
        .collect::<Vec<_>>()
        .join(" ")
}

fn played_move_text(played: &PlayedMove, run: &GameRun) -> String {
    let subject = played.before.subject;
    let at = time_text(played.position.time);
    let game_move = move_text(played.game_move, subject, run);
    format!(
        "At {at}, before {}: {game_move}.",
        subject_text(subject, run)
    )
}
