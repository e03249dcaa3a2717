//! The logs show what each replica has received, applied and discarded.

use laggard_sim::SimDuration;
use laggard_widgets::cluster::logs::ReplicaLogs;
use ratatui::{buffer::Buffer, layout::Rect};

use super::moment::{Moment, assert_rows, draw, text};

const REDIS: &str = "system: redis
cluster:
  replicas: [redis1, redis2, redis3]
  replication: {primary: {priorities: {redis2: 50}, failover: {after: 3s}}}
network: {latency: 50ms}
clients: [{name: ann, at: redis1}, {name: ben, at: redis2}]
data: {ticket: free, visits: 0}";

const SPLIT_BRAIN: [&str; 7] = [
    "write: {by: ann, key: visits, value: 1}",
    "until: converged",
    "isolate: redis1",
    "write: {by: ann, key: ticket, value: ann}",
    "until: {primary: redis2}",
    "write: {by: ben, key: ticket, value: ben}",
    "pause: 2s",
];
const HEAL: [&str; 2] = ["heal: all", "until: converged"];
const ROME: &str = "write: {by: ann, key: city, value: Rome}";
const READ: &str = "read: {by: ann, key: city}";

fn postgres(rules: &str) -> String {
    format!(
        "system: postgres
cluster: {{replicas: [db1, db2, db3], replication: {{postgres: {{{rules}}}}}}}
network: {{latency: 10ms}}
clients: [{{name: ann, at: db2, route: round_robin}}]
data: {{city: Oslo}}"
    )
}

fn logs(moment: &Moment) -> Option<ReplicaLogs<'_>> {
    let snapshot = &moment.snapshot;
    ReplicaLogs::of(snapshot, [snapshot.focus.key], moment.ui.styles())
}

/// Draws the logs under three cards of this width.
fn picture_under(moment: &Moment, card_width: u16, height: u16) -> Buffer {
    let cards = [0, 1, 2].map(|index| Rect::new(index * (card_width + 3), 0, card_width, 1));
    let logs = logs(moment).expect("a log");
    draw(
        logs.under(moment.snapshot.node_ids().zip(cards)),
        3 * card_width + 6,
        height,
    )
}

fn picture(moment: &Moment) -> Buffer {
    picture_under(moment, 24, 4)
}

#[test]
fn replicas_without_a_primary_have_no_log() {
    let moment = Moment::after("data: {city: Oslo}", &["pause: 1s"]);
    assert!(logs(&moment).is_none());
}

#[test]
fn a_write_is_in_flight_then_received_then_applied() {
    let preset = postgres("apply: 400ms");
    let after = |pause| Moment::after(&preset, &[ROME, pause]);
    assert_eq!(text(&picture(&after("pause: 4ms"))).trim(), "");
    assert_rows(
        &picture(&after("pause: 60ms")),
        &[
            "log  Rome                  log [Rome]                 log [Rome]",
            "                           applies in 350 ms          applies in 351 ms",
        ],
    );
    assert_rows(
        &picture(&after("pause: 60ms").without_colours()),
        &[
            "log  Rome                  log (Rome)                 log (Rome)",
            "                           applies in 350 ms          applies in 351 ms",
        ],
    );
    assert_eq!(text(&picture(&after("pause: 1s"))).trim(), "");
}

#[test]
fn a_paused_standby_promises_no_time() {
    let steps = ["admin: {at: db3, do: pause_apply}", ROME, "pause: 1s"];
    assert_rows(
        &picture(&Moment::after(&postgres(""), &steps)),
        &[
            "log  Rome                  log  Rome                  log [Rome]",
            "                                                      × apply paused",
            "                                                      replay_lag 20ms",
        ],
    );
}

#[test]
fn a_token_points_at_the_entry_that_a_read_waits_for() {
    let steps = [ROME, "pause: 60ms", READ];
    let preset = postgres("apply: 400ms, wait_for_own_write: true");
    let moment = Moment::during(&preset, &steps, SimDuration::millis(160));
    let picture_text = text(&picture(&moment));
    let rows: Vec<&str> = picture_text.lines().collect();
    assert_eq!(
        rows[0],
        "log  Rome                  log [Rome]                 log [Rome]"
    );
    assert_eq!(rows[1].find("▲ Ann's token"), rows[0].find("Rome]"));
    assert!(rows[2].contains("applies in 25"), "{picture_text}");
    let without = Moment::after(&postgres("apply: 400ms"), &steps);
    assert!(!text(&picture(&without)).contains("token"));
}

#[test]
fn a_question_hides_the_log_of_the_replica_that_has_the_answer() {
    let steps = [
        SPLIT_BRAIN[0],
        "write: {by: ann, key: ticket, value: ann}",
        "pause: 1s",
        "{predict: Who has it, choices: {a: ann, b: free}}",
        "{read: {by: ben, key: ticket}, answer: a}",
    ];
    let picture = text(&picture(&Moment::after(REDIS, &steps).asking(4)));
    let entries = picture.lines().next().unwrap_or_default();
    assert_eq!(entries, format!("{0:54}{0}", "log  visits   ann"));
}

#[test]
fn a_write_of_the_old_primary_is_not_promised_to_those_who_have_left_it() {
    let write = "write: {by: ann, key: ticket, value: late}";
    let steps = [&SPLIT_BRAIN[..], &["heal: all", "pause: 2s", write]].concat();
    let picture = text(&picture(&Moment::after(REDIS, &steps)));
    assert!(
        picture.contains("late") && !picture.contains("gets"),
        "{picture}"
    );
}

#[test]
fn two_primaries_have_different_logs_and_their_sentinels_disagree() {
    assert_rows(
        &picture(&Moment::after(REDIS, &SPLIT_BRAIN)),
        &[
            "log  visits   ann          log  visits   ben          log  visits   ben",
            "Sentinel: redis1 leads     Sentinel: redis1 down      Sentinel: redis1 down",
        ],
    );
}

#[test]
fn a_discarded_entry_stays_in_the_row_until_a_later_write() {
    let steps = [&SPLIT_BRAIN[..], &HEAL].concat();
    let buffer = picture(&Moment::after(REDIS, &steps));
    assert_rows(
        &buffer,
        &[
            "log  ben  discarded: ann   log  visits   ben          log  visits   ben",
            "Sentinel: redis2 up        Sentinel: redis2 up        Sentinel: redis2 up",
        ],
    );

    let waited = [&steps[..], &["pause: 1m"]].concat();
    assert!(text(&picture(&Moment::after(REDIS, &waited))).contains("discarded: ann"));
    let written = [
        &waited[..],
        &["write: {by: ben, key: visits, value: 2}", "pause: 1s"],
    ]
    .concat();
    assert!(!text(&picture(&Moment::after(REDIS, &written))).contains("discarded"));
}

#[test]
fn a_rewind_discards_what_only_the_old_primary_had() {
    let steps = [
        "isolate: db1",
        "write: {by: ann, at: db1, key: city, value: Rome}",
        "promote: db2",
        "until: {primary: db2}",
        "heal: all",
        "crash: db3",
        "admin: {at: db1, do: rewind, primary: db2}",
        "pause: 5s",
    ];
    let preset = postgres("");
    assert_rows(
        &picture(&Moment::after(&preset, &steps[..4])),
        &[
            "log  Rome",
            "                                                      × still follows db1",
            "                                                      replay_lag NULL",
        ],
    );
    assert_rows(
        &picture(&Moment::after(&preset, &steps)),
        &["discarded: Rome"],
    );
}

#[test]
fn patroni_says_who_has_the_lock() {
    let preset = postgres("failover: patroni");
    assert_rows(
        &picture(&Moment::after(&preset, &["pause: 1s"])),
        &["Patroni: leader lock       Patroni: no lock           Patroni: no lock"],
    );
    let steps = ["crash: db1", "pause: 12s"];
    assert_rows(
        &picture(&Moment::after(&preset, &steps)),
        &[
            "its lock ends in 10.5 s",
            "                           Patroni: no lock           Patroni: no lock",
        ],
    );
}

#[test]
fn the_newest_entry_is_visible_under_every_card_and_no_size_panics() {
    let moment = Moment::after(REDIS, &[&SPLIT_BRAIN[..], &HEAL].concat());
    for width in 0..40 {
        for height in 0..6 {
            let picture = text(&picture_under(&moment, width, height));
            if width >= 9 && height > 0 {
                let entries = picture.lines().next().unwrap_or_default();
                assert_eq!(entries.matches("ben").count(), 3, "{picture}");
            }
            if width >= 21 && height > 0 {
                assert!(picture.contains("discarded"), "{picture}");
            }
        }
    }
}
