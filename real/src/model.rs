//! Runs a preset in the model.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use laggard::{
    action::Command,
    base::{RunPosition, Seed, SimDuration, SimTime},
    check::Verdict,
    lab::run,
    protocol::primary::{ReplicationEvent as Told, Resync},
    scenario::{Scenario, ScriptStep, StepAction},
    sim::EventKind,
};

use crate::record::{RecordedOutcome, RunRecord, ServerEvent, ServerEventKind, last_action};

pub fn play(scenario: &Scenario, seed: Seed) -> RunRecord {
    let submits = |(place, step): (usize, &ScriptStep)| match &step.action {
        StepAction::Do(Command::Submit(_)) | StepAction::Request { .. } => Some(place),
        _ => None,
    };
    let mut asks = scenario.script.iter().enumerate().filter_map(submits);
    let (mut asked, mut events, mut record) = (BTreeMap::new(), Vec::new(), RunRecord::default());
    let report = run(&Arc::new(scenario.clone()), seed, |_, fact| match &fact.kind {
        EventKind::Asked { op, .. } => drop(asks.next().map(|place| asked.insert(*op, (place, fact.at.at)))),
        EventKind::Answered { op, outcome } => {
            if let Some((place, since)) = asked.get(op) {
                let took = to_duration(fact.at.at.since(*since));
                record.answers.insert(*place, (RecordedOutcome::from(outcome), took));
            }
        }
        EventKind::Replication { node, news } if fact.at.step > 0 => {
            events.extend(event_kind(news).map(|what| (fact.at, *node, what)));
        }
        _ => {}
    });
    let done = &report.step_positions;
    let since_start = |position: RunPosition| to_duration(position.at.since(SimTime::ZERO));
    record.step_ends = done.iter().map(|position| since_start(*position)).collect();
    record.events = events
        .into_iter()
        .map(|(at, node, what)| {
            let after = last_action(scenario, |step| done.get(step).is_some_and(|done| done.step <= at.step));
            ServerEvent { at: since_start(at), after_step: after, node, kind: what }
        })
        .collect();
    for finding in &report.findings {
        if let Verdict::Violated(evidence) = &finding.verdict {
            let why = evidence.first().map_or_else(|| "does not hold".to_owned(), |it| it.text.clone());
            record.failures.insert(finding.line, why);
        }
    }
    let ledger = report.timeline.ledger();
    let losses = ledger.losses(report.timeline.simulation());
    record.lost_writes =
        losses.iter().map(|loss| format!("{} = {}", scenario.keys[loss.key.index()], loss.value)).collect();
    record.lost_writes.sort();
    record
}

fn event_kind(news: &Told) -> Option<ServerEventKind> {
    Some(match news {
        Told::BecamePrimary { .. } => ServerEventKind::BecamePrimary,
        Told::Resynced { how: Resync::Full, .. } => ServerEventKind::FullResync,
        Told::Resynced { how: Resync::Partial { .. }, .. } => ServerEventKind::PartialResync,
        _ => return None,
    })
}

pub fn to_duration(span: SimDuration) -> Duration {
    Duration::from_nanos(span.0)
}
