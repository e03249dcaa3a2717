//! The log of a game. It has the script's sentences, the player's moves, and the usual event lines
//! without versions, election terms and background work.

use laggard_explain::{EventCategory, Narrator, anomaly_lines_with, sentences::Detail};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    EventKind, Fact, OperationOutcome, RunPosition, SharedSort,
    cache::CacheEventKind,
    protocol::{
        MessageKind,
        primary::{ReplicationEvent, Resync},
    },
};
use laggard_solver::{GameRun, TurnSubject};

use crate::{
    position::OpenTurn,
    run::PLAYER,
    words::{client_name, move_text, subject_text, time_text, with_full_stop},
};

/// One line of a game's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogLine {
    /// The position in the run.
    pub position: RunPosition,
    /// Where the line comes from.
    pub kind: LogKind,
    /// The text to show.
    pub text: String,
}

/// The source of a line in a game's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LogKind {
    /// An event of the simulation.
    Event(EventCategory),
    /// A sentence of the level's script.
    Story,
    /// A move of the player.
    Move,
}

/// Returns the log, oldest line first. The log of an earlier turn is a prefix of it, unless the
/// fact log has dropped old facts.
pub(super) fn run_log(run: &GameRun) -> Vec<LogLine> {
    let timeline = &run.timeline;
    let mut lines: Vec<LogLine> = Vec::new();
    let mut steps: Vec<u64> = Vec::new();
    for fact in timeline
        .fact_log()
        .facts()
        .filter(|fact| !is_detail(fact, timeline))
    {
        steps.push(fact.position.step);
        let line = event_line(fact, timeline).filter(|line| !repeats_a_drop(line, &lines));
        lines.extend(line);
    }

    steps.dedup();
    for anomaly in steps
        .into_iter()
        .flat_map(|step| anomaly_lines_with(timeline, step, Detail::Brief))
    {
        lines.push(LogLine {
            position: anomaly.position,
            kind: LogKind::Event(anomaly.category),
            text: anomaly.text,
        });
    }

    for (at, text) in &run.said {
        lines.push(LogLine {
            position: *at,
            kind: LogKind::Story,
            text: text.to_string(),
        });
    }
    for played in &run.moves {
        let text = format!(
            "Your move: {}",
            move_text(played.game_move, played.before.subject, run)
        );
        lines.push(LogLine {
            position: played.position,
            kind: LogKind::Move,
            text,
        });
    }

    // The sort is stable, so anomalies, sentences and moves stay after the events of their step.
    lines.shared_sort_by_key(|line| line.position.step);
    lines
}

/// Returns true if `line` is among the drops with which `earlier` ends. A sender retries a message
/// that a partition drops, and the log lists that drop only once.
fn repeats_a_drop(line: &LogLine, earlier: &[LogLine]) -> bool {
    let drop_kind = LogKind::Event(EventCategory::MessageDropped);
    let mut drops = earlier
        .iter()
        .rev()
        .take_while(|other| other.kind == drop_kind);
    drops.any(|other| other.text == line.text)
}

/// Returns true for the internal events of a protocol, and for the fact that a move causes, because
/// the move has its own line.
fn is_detail(fact: &Fact, timeline: &Timeline) -> bool {
    match &fact.kind {
        EventKind::Dropped {
            kind,
            carries: None,
            ..
        } => !matches!(
            kind,
            MessageKind::Read
                | MessageKind::Digest
                | MessageKind::Forward
                | MessageKind::ForwardReply
        ),
        // If a replica discards several writes at once, only the newest was visible.
        EventKind::Discarded {
            node, key, write, ..
        } => timeline.fact_log().facts().any(|other| {
            matches!(&other.kind, EventKind::Discarded { node: at, key: of, write: newer, .. }
                if other.position == fact.position && (at, of) == (node, key) && newer > write)
        }),
        EventKind::Replication { event, .. } => matches!(
            event,
            ReplicationEvent::Resynced {
                how: Resync::Partial { .. },
                ..
            } | ReplicationEvent::AgreedDown { .. }
                | ReplicationEvent::Authorised { .. }
                | ReplicationEvent::Trusted { .. }
        ),
        EventKind::Cache(event) => {
            matches!(event.kind, CacheEventKind::Faulted { .. })
                && timeline.log().iter().any(|logged| {
                    logged.position.step + 1 == fact.position.step
                        && logged.cause == CommandSource::Key(PLAYER.into())
                })
        }
        EventKind::PartitionStarted { .. }
        | EventKind::MessageFault { .. }
        | EventKind::Ordered { .. }
        | EventKind::ConfigChanged(_) => Narrator { timeline }
            .line(fact)
            .is_some_and(|line| line.cause.as_deref() == Some(PLAYER)),
        _ => false,
    }
}

/// Describes the answer to a write. Goals depend on the acknowledgement, so it gets a line even if
/// it comes at once.
fn write_answer(fact: &Fact, timeline: &Timeline) -> Option<(EventCategory, String)> {
    let EventKind::Answered { op, outcome } = &fact.kind else {
        return None;
    };
    let operation = timeline
        .history()
        .operation(*op)
        .filter(|operation| !operation.act.is_read())?;
    let (category, answer) = match outcome {
        OperationOutcome::Written(_) => (
            EventCategory::Acknowledged,
            "got an OK: the write is confirmed",
        ),
        OperationOutcome::TimedOut { .. } => (
            EventCategory::Failed,
            "never got an OK: the write is NOT confirmed",
        ),
        _ => return None,
    };
    Some((
        category,
        format!("{} {answer}", client_name(operation.client, timeline)),
    ))
}

fn event_line(fact: &Fact, timeline: &Timeline) -> Option<LogLine> {
    let line = |category, text: String| {
        Some(LogLine {
            position: fact.position,
            kind: LogKind::Event(category),
            text,
        })
    };
    if let Some((category, text)) = write_answer(fact, timeline) {
        return line(category, text);
    }
    let narrated = Narrator { timeline }.line_with(fact, Detail::Brief)?;
    line(narrated.category, narrated.text)
}

/// The question of a turn: what is about to happen, and when.
pub(super) fn turn_text(turn: &OpenTurn) -> String {
    let after = &turn.after.timeline;
    let here = after.position();
    let subject = subject_text(turn.upcoming.subject, &turn.after);
    let text = with_full_stop(&format!("Next, at {}: {subject}", time_text(here.time)));
    let mut facts = after
        .fact_log()
        .facts()
        .filter(|fact| fact.position.step == here.step);
    let is_timer = turn.upcoming.subject == TurnSubject::Timer;
    match facts.find_map(|fact| event_line(fact, after)) {
        Some(effect) if is_timer => format!("{text} The log will say: \"{}\".", effect.text),
        _ => text,
    }
}
