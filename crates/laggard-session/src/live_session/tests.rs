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
use laggard_view::sentences::CallError;

use super::*;
use crate::saved::encode_session;

fn start() -> SessionOptions {
    SessionOptions {
        seed: Seed(1),
        auto_pause: AutoPause::Never,
        clock: ClockState::Running,
    }
}

fn scenario() -> Arc<Scenario> {
    let text = "title: a test\ncluster: {replicas: 3}\nworkload: {rate: 100/s}\n";
    Arc::new(laggard_testkit::scenario(text))
}

fn write(value: &str) -> SessionRequest {
    let act = KeyOperation::write(Value::text(value));
    let ask = ClientOperation {
        node: Some(NodeId(0)),
        ..ClientOperation::new(ClientId(0), KeyId(0), act)
    };
    SessionRequest::Execute(vec![Command::Submit(ask)], CommandSource::Key("w".into()))
}

fn sliced() -> LiveSession {
    let mut live = LiveSession::in_slices(scenario(), start());
    live.slice = Some(100);
    live
}

/// Writes once, and then runs for more steps than fit into one slice.
fn busy(mut live: LiveSession) -> LiveSession {
    drop(live.handle(write("early")));
    drop(live.handle(SessionRequest::Wait(SimDuration::secs(5))));
    drop(live.run_to_completion(100, usize::MAX, |_| ()));
    assert!(
        live.timeline().position().step > 1_000,
        "{:?}",
        live.timeline().position()
    );
    live
}

/// Drives the session as the network actor does, and returns the number of slices that this
/// took.
fn driven(live: &mut LiveSession) -> usize {
    let mut slices = 0;
    while let Some(time) = live.fast_forward_to() {
        live.advance(time, 50);
        slices += 1;
    }
    slices
}

fn state_text(live: &LiveSession) -> String {
    let timeline = live.timeline();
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
    let mut whole = busy(LiveSession::new(scenario(), start()));
    let before = state_text(&sliced);
    assert_eq!(
        sliced.handle(SessionRequest::Undo),
        Ok(None),
        "nothing has come of it yet"
    );
    assert!(
        sliced
            .snapshot()
            .session
            .replay_status
            .as_ref()
            .is_some_and(|words| words.contains("without the write"))
    );
    drop(sliced.handle(write("later")));
    assert_eq!(
        sliced.handle(SessionRequest::CancelReplay),
        Ok(Some(StatusMessage::ReplayCancelled))
    );
    assert_eq!(
        (driven(&mut sliced), state_text(&sliced)),
        (0, before.clone())
    );

    drop(sliced.handle(SessionRequest::Undo));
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
        whole.handle(SessionRequest::Undo),
        Ok(Some(StatusMessage::Undone("write".into())))
    );
    drop(whole.handle(write("later")));
    assert_eq!(state_text(&sliced), state_text(&whole));
    assert!(sliced.snapshot().session.replay_status.is_none());
}

#[test]
fn the_other_run_is_shown_once_it_has_caught_up() {
    let mut live = busy(sliced());
    let with = CompareWith::Change(PresetChange::new("leaderless.read=quorum", "quorum reads"));
    for stopped in [true, false] {
        drop(live.handle(SessionRequest::Comparison(Some(with.clone()))));
        let snapshot = live.snapshot();
        assert!(snapshot.comparison.is_none() && snapshot.session.replay_status.is_some());
        if stopped {
            assert!(live.handle(SessionRequest::CancelReplay).is_err());
        }
        assert_eq!(driven(&mut live) == 0, stopped);
        let there = live
            .snapshot()
            .comparison
            .map(|comparison| comparison.other.view.position.time);
        assert_eq!(there, (!stopped).then(|| live.timeline().position().time));
    }
}

#[test]
fn a_saved_session_is_opened_once_it_has_been_played() {
    let played = busy(LiveSession::new(scenario(), start()));
    let end = played.timeline().position();
    let text = encode_session(played.timeline()).expect("it has words");
    let session = Arc::new(laggard_testkit::scenario(&text));
    let mut live = sliced();
    for stopped in [true, false] {
        drop(live.handle(SessionRequest::Load(Arc::clone(&session), Seed(1))));
        drop(live.handle(SessionRequest::ToEnd));
        if stopped {
            drop(live.handle(SessionRequest::CancelReplay));
        }
        assert_eq!(driven(&mut live) == 0, stopped);
        assert_eq!(
            live.timeline().position(),
            if stopped { RunPosition::default() } else { end }
        );
    }
}

#[test]
fn a_long_reload_is_done_in_slices_and_can_be_stopped() {
    let mut live = busy(sliced());
    let end = live.timeline().position().time;
    let commands = live.timeline().log().len();
    for (request, run_number, commands) in [
        (SessionRequest::CancelReplay, 0, commands),
        (SessionRequest::Frame, 1, 0),
    ] {
        drop(live.handle(SessionRequest::Reload(scenario(), Seed(1))));
        assert!(live.snapshot().session.replay_status.is_some());
        drop(live.handle(request));
        while live.advance_replay(100) {}
        let timeline = live.timeline();
        assert_eq!(
            (
                timeline.position().time,
                timeline.log().len(),
                live.run_number
            ),
            (end, commands, run_number)
        );
    }
}
