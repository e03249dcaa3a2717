//! Tests that long replays run in slices, can be cancelled, and give the same result as unsliced
//! ones.

use std::sync::Arc;

use laggard_run::CommandSource;
use laggard_sim::{
    ClientId, KeyId, NodeId, RunPosition, Seed, SimDuration,
    action::{ClientOperation, KeyOperation},
    data::Value,
    scenario::{PresetChange, Scenario},
};

use super::*;
use crate::{saved::encode_session, sentences::CallError};

fn start() -> LaboratoryOptions {
    LaboratoryOptions {
        seed: Seed(1),
        auto_pause: AutoPause::Never,
        clock: ClockState::Running,
    }
}

fn scenario() -> Arc<Scenario> {
    let text = "title: a test\ncluster: {replicas: 3}\nworkload: {rate: 100/s}\n";
    Arc::new(laggard_testkit::scenario(text))
}

fn write(value: &str) -> LaboratoryRequest {
    let act = KeyOperation::write(Value::text(value));
    let ask = ClientOperation {
        node: Some(NodeId(0)),
        ..ClientOperation::new(ClientId(0), KeyId(0), act)
    };
    LaboratoryRequest::Execute(vec![Command::Submit(ask)], CommandSource::Key("w".into()))
}

fn sliced() -> Laboratory {
    let mut laboratory = Laboratory::in_slices(scenario(), start());
    laboratory.slice = Some(100);
    laboratory
}

/// Writes once, and then runs for more steps than fit into one slice.
fn busy(mut laboratory: Laboratory) -> Laboratory {
    drop(laboratory.handle(write("early")));
    drop(laboratory.handle(LaboratoryRequest::Wait(SimDuration::secs(5))));
    drop(laboratory.run_to_completion(100, usize::MAX, |_| ()));
    assert!(
        laboratory.timeline().position().step > 1_000,
        "{:?}",
        laboratory.timeline().position()
    );
    laboratory
}

/// Drives the laboratory as the network actor does, and returns the number of slices that this
/// took.
fn driven(laboratory: &mut Laboratory) -> usize {
    let mut slices = 0;
    while let Some(time) = laboratory.fast_forward_to() {
        laboratory.advance(time, 50);
        slices += 1;
    }
    slices
}

fn state_text(laboratory: &Laboratory) -> String {
    let timeline = laboratory.timeline();
    format!(
        "{:?} {:?} {:?}",
        timeline.simulation().view(),
        timeline.log(),
        timeline.ledger()
    )
}

#[test]
fn an_undo_that_takes_long_can_be_stopped_and_changes_nothing_until_it_is_done() {
    let mut sliced = busy(sliced());
    let mut whole = busy(Laboratory::new(scenario(), start()));
    let before = state_text(&sliced);
    assert_eq!(
        sliced.handle(LaboratoryRequest::Undo),
        Ok(None),
        "nothing has come of it yet"
    );
    assert!(
        sliced
            .snapshot()
            .session
            .replay_status
            .is_some_and(|words| words.contains("without the write"))
    );
    drop(sliced.handle(write("later")));
    assert_eq!(
        sliced.handle(LaboratoryRequest::CancelReplay),
        Ok(Some(StatusMessage::ReplayCancelled))
    );
    assert_eq!(
        (driven(&mut sliced), state_text(&sliced)),
        (0, before.clone())
    );

    drop(sliced.handle(LaboratoryRequest::Undo));
    drop(sliced.handle(write("later")));
    let refused = sliced.submit_commands(Vec::new(), &CommandSource::Program);
    assert_eq!(
        refused,
        Err(CallError::Replaying),
        "the clock does not stand"
    );
    assert_eq!(state_text(&sliced), before);
    assert!(driven(&mut sliced) > 10);
    assert_eq!(
        whole.handle(LaboratoryRequest::Undo),
        Ok(Some(StatusMessage::Undone("write".into())))
    );
    drop(whole.handle(write("later")));
    assert_eq!(state_text(&sliced), state_text(&whole));
    assert!(sliced.snapshot().session.replay_status.is_none());
}

#[test]
fn the_other_run_is_shown_once_it_has_caught_up() {
    let mut laboratory = busy(sliced());
    let with = CompareWith::Change(PresetChange::new("leaderless.read=quorum", "quorum reads"));
    for stopped in [true, false] {
        drop(laboratory.handle(LaboratoryRequest::Comparison(Some(with.clone()))));
        let snapshot = laboratory.snapshot();
        assert!(snapshot.comparison.is_none() && snapshot.session.replay_status.is_some());
        if stopped {
            assert!(laboratory.handle(LaboratoryRequest::CancelReplay).is_err());
        }
        assert_eq!(driven(&mut laboratory) == 0, stopped);
        let there = laboratory
            .snapshot()
            .comparison
            .map(|comparison| comparison.other.view.position.time);
        assert_eq!(
            there,
            (!stopped).then(|| laboratory.timeline().position().time)
        );
    }
}

#[test]
fn a_saved_session_is_opened_once_it_has_been_played() {
    let played = busy(Laboratory::new(scenario(), start()));
    let end = played.timeline().position();
    let text = encode_session(played.timeline()).expect("it has words");
    let session = Arc::new(laggard_testkit::scenario(&text));
    let mut laboratory = sliced();
    for stopped in [true, false] {
        drop(laboratory.handle(LaboratoryRequest::Load(Arc::clone(&session), Seed(1))));
        drop(laboratory.handle(LaboratoryRequest::ToEnd));
        if stopped {
            drop(laboratory.handle(LaboratoryRequest::CancelReplay));
        }
        assert_eq!(driven(&mut laboratory) == 0, stopped);
        assert_eq!(
            laboratory.timeline().position(),
            if stopped { RunPosition::default() } else { end }
        );
    }
}

#[test]
fn a_long_reload_is_done_in_slices_and_can_be_stopped() {
    let mut laboratory = busy(sliced());
    let end = laboratory.timeline().position().time;
    let commands = laboratory.timeline().log().len();
    for (request, run_number, commands) in [
        (LaboratoryRequest::CancelReplay, 0, commands),
        (LaboratoryRequest::Frame, 1, 0),
    ] {
        drop(laboratory.handle(LaboratoryRequest::Reload(scenario(), Seed(1))));
        assert!(laboratory.snapshot().session.replay_status.is_some());
        drop(laboratory.handle(request));
        while laboratory.advance_replay(100) {}
        let timeline = laboratory.timeline();
        assert_eq!(
            (
                timeline.position().time,
                timeline.log().len(),
                laboratory.run_number
            ),
            (end, commands, run_number)
        );
    }
}
