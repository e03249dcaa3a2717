//! When frames are drawn: at a steady rate while something moves, and never while nothing does.

use std::time::Duration;

use laggard_term::queries::Queries;

use super::{open, open_default, open_paused};
use crate::tui::state::Motion;

const SECOND: Duration = Duration::from_secs(1);

/// A write travels for an hour, and no event is due meanwhile.
const SLOW: &str = "
title: Slow
network: {latency: 1h}
data: {color: blue}
cluster: {replicas: 3, replication: {leaderless: {write: one, timeout: 3h}}}
";

/// An event comes every few milliseconds, and no write is lost that would stop the clock.
const BUSY: &str = "
title: Busy
network: {latency: 400ms}
workload: {rate: 200/s, reads: 100%}
cluster: {replicas: 3, replication: {leaderless: {read: quorum}}}
";

#[test]
fn a_busy_screen_draws_thirty_frames_a_second_or_four_with_reduced_motion() {
    // A frame without changes writes nothing. During the first second the header shows
    // milliseconds, so that every frame differs from the last.
    for (motion, millis, expected) in [
        (Motion::Full, 900, 26..=27),
        (Motion::Off, 900, 1..=27),
        (Motion::Reduced, 3_000, 12..=12),
    ] {
        let mut program = open(BUSY, motion);
        program.advance(SECOND / 20);
        let frames = program.frames_during(Duration::from_millis(millis));
        assert!(expected.contains(&frames), "{motion:?}: {frames} frames");
    }
}

#[test]
fn frames_are_drawn_between_two_events_unless_motion_is_off() {
    for (motion, is_moving) in [
        (Motion::Full, true),
        (Motion::Reduced, true),
        (Motion::Off, false),
    ] {
        let mut program = open(SLOW, motion);
        program.send("w");
        program.advance(SECOND / 10);
        program.assert_shows(&["green v2"]);
        assert_eq!(program.frames_during(SECOND) > 0, is_moving, "{motion:?}");
    }
}

#[test]
fn a_key_gets_its_frame_at_once_although_the_next_frame_is_not_due() {
    let mut program = open(BUSY, Motion::Reduced);
    program.advance(SECOND / 10);
    program.send("?");
    program.assert_shows(&["type to search"]);
}

#[test]
fn a_paused_program_writes_nothing_and_never_wakes() {
    let mut program = open_paused();
    program.send("w2r");
    program.assert_shows(&["STALE"]);
    program.advance(SECOND);
    program.assert_idle();
}

#[test]
fn a_settled_program_writes_nothing_and_never_wakes_though_its_clock_runs() {
    let mut program = open_default(Queries::NONE);
    program.advance(SECOND);
    program.assert_idle();

    let gossiping = "
title: Gossip
network: {latency: 100ms}
data: {color: blue}
cluster: {replicas: 3, replication: {leaderless: {anti_entropy: {every: 1s}}}}
";
    let mut program = open(gossiping, Motion::Full);
    program.send("w");
    program.advance(10 * SECOND);
    program.assert_shows(&["all three hold version 2"]);
    assert!(!program.text().contains("PAUSED"));
    program.assert_idle();
}

#[test]
fn every_frame_is_one_write_inside_synchronized_output() {
    let mut program = open(BUSY, Motion::Full);
    program.advance(SECOND / 5);
    program.send("W\x0c");
    let writes = &program.display().writes;
    assert!(writes.len() > 5);
    for write in writes {
        let frame = write
            .strip_prefix("\x1b[?2026h")
            .and_then(|rest| rest.strip_suffix("\x1b[?2026l"));
        assert!(
            frame.is_some_and(|frame| !frame.contains("\x1b[?2026")),
            "{write:?}"
        );
    }
}
