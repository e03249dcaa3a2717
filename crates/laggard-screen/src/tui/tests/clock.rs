//! The clock runs when a person expects it to. A pause that the user did not ask for ends with the
//! next write or fault, every pause is plain to see, and the second of two typed writes is later.

use std::{sync::Arc, time::Duration};

use laggard_run::{CommandSource, LoggedCommand};
use laggard_session::{SessionRequest, encode_session};
use laggard_sim::{
    NodeId, SimDuration, SimTime,
    action::{Command, KeyOperation, MessageFault},
    net::{LatencyDistribution, LinkProfile, Network},
    protocol::primary::MemberRole,
};
use laggard_term::platform::events::KeyCode;
use laggard_testkit::{proptest_config, runs, scenario};
use laggard_view::{PauseKind, Snapshot, Speed, diagram::Actor};
use proptest::prelude::*;
use ratatui::{buffer::Buffer, layout::Rect, widgets::StatefulWidget};

use super::driver::{Driver, favourite_colour, rows};
use crate::tui::{
    frame::header::Header, keys::KeymapLayer, panels::help::CLOCK_RULES, state::LastFrame,
};

fn played(keys: &str) -> Driver {
    let mut driver = Driver::launched("favorite-color");
    driver.keys(keys);
    driver
}

/// Returns the first row of the header, with single blanks between its words.
fn header(driver: &Driver) -> String {
    let mut buffer = Buffer::empty(Rect::new(0, 0, 80, 1));
    let snapshot = driver.snapshot();
    Header::new(&driver.ui, &snapshot, None).render(
        buffer.area,
        &mut buffer,
        &mut LastFrame::default(),
    );
    let row = rows(&buffer).concat();
    row.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn is_write(command: &Command) -> bool {
    matches!(command, Command::Submit(operation) if operation.action != KeyOperation::Read)
}

fn is_typed(logged: &LoggedCommand) -> bool {
    matches!(logged.cause, CommandSource::Key(_))
}

/// Returns the times of the writes that were typed on this branch.
fn write_times(snapshot: &Snapshot) -> Vec<SimTime> {
    let log = snapshot.run().log().iter();
    log.filter(|logged| is_typed(logged) && is_write(&logged.command))
        .map(|logged| logged.position.time)
        .collect()
}

#[test]
fn the_first_write_is_held_with_a_countdown_and_arrives_within_fifteen_seconds() {
    let mut driver = played("r|w||");
    for left in (1..=10).rev() {
        let expected = format!("Favorite color key: color PAUSED before lima · {left} s 2.8 s");
        assert_eq!(header(&driver), expected);
        if left == 10 {
            driver.assert_shows(&["The clock waits 10 s. Press 2, then r to read at lima"]);
        }
        driver.keys("|");
    }
    assert!(driver.snapshot().clock.is_running());
    driver.keys("||");
    assert_eq!(driver.values(), ["green"; 3]);
}

#[test]
fn a_look_starts_the_countdown_anew_and_a_panel_ends_it() {
    for keys in ["r", "2", "i", "⇥", "?", ":l", "K"] {
        assert_eq!(
            header(&played(&format!("|w||||||{keys}|"))),
            "Favorite color key: color PAUSED before lima · 9 s 2.8 s",
            "{keys}"
        );
    }
    for keys in ["2r", "e", "d", "⇥⏎"] {
        let mut driver = played("|w||");
        driver.keys(keys);
        driver.wait(60_000);
        assert_eq!(
            header(&driver),
            "Favorite color key: color AUTO-PAUSED 2.8 s",
            "{keys}"
        );
    }
}

#[test]
fn a_pause_that_the_user_asked_for_outlasts_writes_and_faults() {
    for keys in [" ", "w.", "w|,", " w2re"] {
        let mut driver = played(keys);
        driver.keys("wp|");
        assert_eq!(
            driver.snapshot().clock.pause(),
            Some(PauseKind::Chosen),
            "{keys}"
        );
    }
}

#[test]
fn a_setting_and_the_command_of_a_program_do_not_end_a_pause() {
    let mut driver = played("w2r+");
    let write = driver.snapshot().run().log()[0].command.clone();
    driver.execute(write);
    assert_eq!(driver.snapshot().playhead.commands.total, 4);
    assert_eq!(driver.snapshot().clock.pause(), Some(PauseKind::Automatic));
}

#[test]
fn a_read_that_needs_a_second_replica_ends_an_automatic_pause() {
    let mut driver = played("w2rK▼▼▼►⎋");
    assert!(!driver.snapshot().clock.is_running());
    driver.keys("r||||");
    assert_eq!(driver.snapshot().findings.tally.reads, 2);
}

#[test]
fn a_failover_follows_a_partition_during_the_hold() {
    let mut driver = Driver::launched("redis-failover");
    driver.keys("w|pw");
    driver.wait(6_000);
    let snapshot = driver.snapshot();
    let member = snapshot.view.replicas[1].member.as_ref();
    assert_eq!(member.expect("a member").role, MemberRole::Primary);
}

#[test]
fn the_second_of_two_writes_wins_while_paused_and_at_any_speed() {
    let slowest = (0..10).fold(Speed::NORMAL, |speed, _| speed.slower());
    let fastest = (0..10).fold(Speed::NORMAL, |speed, _| speed.faster());
    // In a tie the larger value wins, which is red and not lilac.
    for keys in ["w2w3w", " w2w3w ", " w2w3w,w "] {
        for speed in [slowest, Speed::NORMAL, fastest] {
            let mut driver = played("");
            driver.request(SessionRequest::SetSpeed(speed));
            driver.keys(keys);
            driver.request(SessionRequest::SeekTime(SimTime(4_000_000_000)));
            assert_eq!(driver.values(), ["lilac"; 3], "{keys} at {speed}");
        }
    }
}

#[test]
fn no_message_arrives_between_two_writes_during_a_pause() {
    let mut scenario = favourite_colour(3);
    let latency = LatencyDistribution::Fixed(SimDuration::micros(100));
    scenario.network = Network::new(3, LinkProfile::plain(latency));
    let driver = Driver::played(scenario, " w2w3w");
    assert_eq!(driver.values(), ["green", "red", "lilac"]);
    assert!(write_times(&driver.snapshot()).is_sorted_by(|one, next| one < next));
}

#[test]
fn undo_and_a_saved_session_keep_the_times_of_writes_during_a_pause() {
    let mut driver = played(" w2w3w");
    let typed = driver.snapshot();
    driver.keys("uu:redo⏎:redo⏎");
    assert_eq!(driver.snapshot().run().log(), typed.run().log());

    let text = encode_session(typed.run());
    let text = text.expect("a session");
    let session = scenario(&text);
    driver.request(SessionRequest::Load(Arc::new(session), typed.seed));
    let positions = |snapshot: &Snapshot| -> Vec<_> {
        snapshot
            .run()
            .log()
            .iter()
            .map(|logged| logged.position)
            .collect()
    };
    assert_eq!(positions(&driver.snapshot()), positions(&typed));
}

/// The keys of the law. Writes and faults come more often than the others.
const GESTURES: [&str; 30] = [
    "w", "w", "w", "w", "p", "p", "P", "c", "C", "r", "r", "1", "2", "3", "5", " ", " ", ".", ",",
    "e", "e⏎", "g", "n", "N", "u", "+", "d", "d⏎⏎", "|", "|||",
];

/// Opens one of the clusters of the law.
fn cluster(which: usize) -> Driver {
    match which {
        0 => Driver::launched("favorite-color"),
        1 => Driver::for_newcomer(favourite_colour(5)),
        2 => Driver::launched("quorum"),
        3 => Driver::launched("redis-failover"),
        4 => Driver::launched("postgres-saved-profile"),
        _ => Driver::launched("lesson-conflicts"),
    }
}

/// Returns true if a write or a fault was typed between two snapshots.
fn has_typed_write_or_fault(before: &Snapshot, after: &Snapshot) -> bool {
    let applied = &after.run().log()[..after.playhead.commands.so_far];
    let new = applied
        .get(before.playhead.commands.so_far..)
        .unwrap_or_default();
    // After a step back, the running clock replays commands that were typed earlier.
    let unseen = new
        .iter()
        .filter(|logged| !before.run().log().contains(logged));
    unseen.filter(|logged| is_typed(logged)).any(|logged| {
        let is_fault = matches!(
            logged.command,
            Command::Partition { .. }
                | Command::Heal(_)
                | Command::Fault(..)
                | Command::Message { .. }
        );
        is_fault || is_write(&logged.command)
    })
}

/// The state of the clock, as a person reads it in the header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Badge {
    Running,
    Paused,
    AutoPaused,
    Countdown,
}

impl Badge {
    fn of(snapshot: &Snapshot) -> Self {
        match snapshot.clock.pause() {
            None => Self::Running,
            Some(PauseKind::Chosen) => Self::Paused,
            Some(PauseKind::Automatic) => Self::AutoPaused,
            Some(PauseKind::Countdown { .. }) => Self::Countdown,
        }
    }

    fn in_header(header: &str) -> Self {
        let words = [
            ("PAUSED before", Self::Countdown),
            ("AUTO-PAUSED", Self::AutoPaused),
            ("PAUSED", Self::Paused),
        ];
        let found = words.into_iter().find(|(word, _)| header.contains(word));
        found.map_or(Self::Running, |(_, badge)| badge)
    }
}

/// Predicts the clock after `Space`, a write or a fault from the header alone. The pause of the first
/// write has a law of its own in the walk.
fn predict(header: &str, gesture: &str) -> Badge {
    match (Badge::in_header(header), gesture) {
        (Badge::Running, " ") => Badge::Paused,
        (Badge::Paused, _) if gesture != " " => Badge::Paused,
        _ => Badge::Running,
    }
}

/// Presses the keys of `gestures`, and checks the rules of the clock after each gesture.
fn check_clock(mut driver: Driver, gestures: &[&str]) -> Result<(), TestCaseError> {
    for (index, gesture) in gestures.iter().enumerate() {
        // A list or a question would take the keys as text or as votes.
        while driver.ui.layer() != KeymapLayer::Main {
            driver.code(KeyCode::Esc);
        }
        let before = driver.snapshot();
        let expected = predict(&header(&driver), gesture);
        driver.keys(gesture);
        let after = driver.snapshot();
        let header = header(&driver);
        let place = format!("after {:?}: {header}", gestures[..=index].concat());

        // Other keys can replay the commands of the past, which nobody types again.
        let gives_command = gesture.starts_with(['w', 'p', 'P', 'c', 'C', 'd'])
            && has_typed_write_or_fault(&before, &after);
        // A clock that starts may come to an answer or a sentence at once, and pause for that.
        let has_news = after.script.next != before.script.next
            || after.findings.tally.reads > before.findings.tally.reads;
        let has_paused_again = match Badge::of(&after) {
            Badge::AutoPaused => has_news,
            Badge::Countdown => before.findings.tally.writes < after.findings.tally.writes,
            Badge::Running | Badge::Paused => false,
        };
        if (gives_command || *gesture == " ") && !has_paused_again {
            prop_assert_eq!(Badge::of(&after), expected, "{}", place);
        }
        prop_assert_eq!(Badge::in_header(&header), Badge::of(&after), "{}", place);
        if gesture.starts_with('|') && before.clock.is_idle {
            prop_assert_eq!(
                &after.recent.events,
                &before.recent.events,
                "idle {}",
                place
            );
        }
        let times = write_times(&after);
        prop_assert!(times.is_sorted_by(|one, next| one < next), "{place}");
    }
    Ok(())
}

/// Reads and looks, and settings under which a write is still acknowledged at once.
const PREAMBLES: [&str; 20] = [
    "r",
    "2r",
    "3r",
    "i",
    "|",
    "|||",
    "e⎋",
    "⏎⎋",
    "⇥⇥⇥⇥",
    "?⎋",
    "K⎋",
    "+",
    "-",
    "K►⎋",
    "  ",
    ":slower⏎",
    ":faster⏎",
    ":siblings⏎⎋",
    ":primary⏎⎋",
    "R",
];

/// What may happen while the copy for lima is held. None of it is a new write.
const DURING_A_HOLD: [&str; 11] = [
    "1p",
    "2p",
    "3p",
    "P",
    "1c|C",
    "2c|C",
    "3c|C",
    "3z|C",
    "3r",
    "g",
    "||||||||||||",
];

proptest! {
    #![proptest_config(proptest_config(runs(24, 100)))]

    #[test]
    fn the_rules_of_the_clock_hold_for_any_keys(
        which in 0..6_usize,
        gestures in prop::collection::vec(prop::sample::select(&GESTURES[..]), 1..40),
    ) {
        check_clock(cluster(which), &gestures)?;
    }

    #[test]
    fn nothing_before_the_first_write_changes_its_pause(
        preamble in prop::collection::vec(prop::sample::select(&PREAMBLES[..]), 0..8),
        seconds in 0..10_u64,
        resumes: bool,
    ) {
        let mut driver = played(&format!("{}1w", preamble.concat()));
        for _ in 0..1_000 {
            if driver.snapshot().clock.is_running() {
                driver.wait(500);
            }
        }
        driver.wait(seconds * 1_000);
        let (left, before) = (Duration::from_secs(10 - seconds), Actor::Replica(NodeId(1)));
        let countdown = PauseKind::Countdown { left, before };
        prop_assert_eq!(driver.snapshot().clock.pause(), Some(countdown));

        driver.keys(if resumes { " " } else { "2r" });
        let snapshot = driver.snapshot();
        prop_assert_eq!(snapshot.clock.is_running(), resumes);
        prop_assert_eq!(snapshot.findings.tally.stale_reads, u64::from(!resumes));
    }

    #[test]
    fn no_repair_goes_round_a_held_message(
        gestures in prop::collection::vec(prop::sample::select(&DURING_A_HOLD[..]), 0..8),
        release in prop::sample::select(&[MessageFault::Deliver, MessageFault::Drop][..]),
    ) {
        let mut driver = played("w ");
        let messages = &driver.snapshot().view.messages;
        let id = messages.iter().find(|copy| copy.to == NodeId(1)).expect("a copy").id;
        let wait_a_minute = |driver: &mut Driver| {
            driver.request(SessionRequest::Play);
            driver.wait(60_000);
        };

        driver.execute(Command::Message { id, fault: MessageFault::Hold });
        driver.keys(&format!("{}P", gestures.concat()));
        wait_a_minute(&mut driver);
        prop_assert_eq!(driver.values(), ["green", "blue", "green"]);

        driver.execute(Command::Message { id, fault: release });
        wait_a_minute(&mut driver);
        prop_assert_eq!(driver.values(), ["green"; 3]);
    }
}

#[test]
fn only_a_write_that_is_alone_and_not_everywhere_pauses_the_clock() {
    let slow_tokyo = "1l3++⎋K▼▼►⎋";
    for (before, keys, pauses) in [
        (slow_tokyo, "w", true),
        (slow_tokyo, "w  2r", true),
        (slow_tokyo, "w|3c", false),
        (slow_tokyo, "w|iw", false),
        (slow_tokyo, "wg", false),
        ("K▼▼►►⎋", "w", false),
    ] {
        let mut driver = played(&format!("{before}{keys}"));
        assert!(driver.snapshot().clock.is_running(), "{keys}");
        let has_paused = (0..6).any(|_| {
            driver.wait(5_000);
            Badge::of(&driver.snapshot()) == Badge::Countdown
        });
        assert_eq!(has_paused, pauses, "{before} {keys}");
    }
}

#[test]
fn the_help_and_the_book_give_the_same_rules() {
    let book = include_str!("../../../../../docs/screen.md");
    let help = played("?").text(120, 36);
    for rule in CLOCK_RULES {
        assert!(book.contains(rule) && help.contains(rule), "{rule}");
    }
}

#[test]
fn the_first_write_meets_an_earlier_fault_without_a_pause() {
    let driver = played("3p1w||||");
    assert_eq!(driver.values(), ["green", "green", "blue"]);
}

#[test]
fn a_fault_that_ends_a_step_of_the_script_leaves_the_users_pause_alone() {
    let mut driver = Driver::launched("quorum");
    driver.keys("nwn c");
    assert_eq!(driver.snapshot().clock.pause(), Some(PauseKind::Chosen));
}
