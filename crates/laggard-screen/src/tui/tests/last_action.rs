//! The caption names the user's last action, its advice is true, and a wait says how long it takes.

use laggard_testkit::scenario;
use laggard_view::caption::CaptionKind;

use super::{
    captions::caption,
    driver::Driver,
    walk::{Law, LawResult, Moment, require},
};

pub(super) const LAWS: &[Law] = &[Law::when(
    "the caption names the action that has changed the run",
    |it| it.typed_commands().next().is_some() && !it.has_refusal,
    names_the_last_action,
)];

fn names_the_last_action(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let began = moment.typed_commands().next().ok_or("no command")?.position;
    let latest = snapshot.caption();
    let is_new =
        snapshot.captions().caption_step() > began.step && latest.kind != CaptionKind::Start;
    // If the action has lost a client's message, the caption reports that older operation.
    let has_lost_message = matches!(latest.kind, CaptionKind::MessageLost(_));
    require(is_new || has_lost_message, || {
        format!("{latest:?} is older")
    })?;

    // A picked link, a comparison, a stop at an anomaly and the scores of traffic have captions of
    // their own.
    let has_other_subject = snapshot.is_told_by_script()
        || moment.has_finding
        || moment.selection.link.is_some()
        || snapshot.comparison.is_some()
        || snapshot.captions().fault_scores().is_some();
    let shown = &moment.caption;
    // What a script waits for may take a further row.
    let fits = shown.lines().count() <= 2 || snapshot.script.waits_for.is_some();
    let is_shown = shown.starts_with(&latest.lead) && fits;
    require(is_shown || has_other_subject, || {
        format!("{shown:?} is not {latest:?}")
    })
}

#[test]
fn the_captions_of_settings_and_faults() {
    let captions = [
        ":skew-clock⏎+10s⏎",
        "+",
        ":write level⏎►⎋",
        "wu",
        "2p1l2+",
        "2p1l2x",
        "2p1l2o",
        "2p1l2oo",
    ]
    .map(|keys| {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(keys);
        caption(&driver)
    });
    insta::assert_snapshot!(captions.join("\n\n"), @r"
    The clock of oslo was set 10 s ahead.
    The write with the later timestamp wins.

    The latency is now 3–4.5 s.
    This applies to messages sent from now on.

    The write level is now QUORUM.
    W2 + R1 <= N3: a read may miss the latest write.

    All three replicas hold blue.
    Undone: write by Ann.

    The link between oslo and lima now takes 4 s.
    A partition separates the two.

    The link between oslo and lima is cut.
    A partition separates the two.

    The link between oslo and lima is cut one way.
    The cut is oslo → lima. A partition separates the two.

    The link between oslo and lima is cut one way.
    The cut is lima → oslo. A partition separates the two.
    ");
}

#[test]
fn the_captions_that_name_a_mechanism() {
    let five = "title: T
cluster:
  replicas: [a, b, c, d, e]
  replication: {leaderless: {n: 5, write: quorum, read: quorum, timeout: TIMEOUT}}
network: {latency: 3s}
data: {x: tea}
";
    let lossy = "title: T
cluster: {replication: {leaderless: {anti_entropy: {every: 5s}}}}
network: {latency: 2s, loss: 100%}
data: {x: tea}
";
    let cached = "title: T
cluster: {replication: {leaderless: {timeout: 15s}}}
network: {latency: 9s}
cache: {latency: 1s}
data: {x: tea}
";
    let captions = [
        (five.replace("TIMEOUT", "2s"), "w||||||||"),
        (five.replace("TIMEOUT", "20s"), "1p2p1w3w||·"),
        (lossy.to_owned(), "w"),
        (cached.to_owned(), "w|||2r|||"),
    ]
    .map(|(preset, keys)| {
        let mut driver = Driver::new(scenario(&preset));
        driver.keys(keys);
        caption(&driver)
    });
    insta::assert_snapshot!(captions.join("\n\n"), @r#"
    Your write ended in a timeout, but may have been applied.
    The timeout of 2 s is shorter than the round trip of 6 s.

    Your write at c has 1 of 3 answers, and gets enough in 4 s.
    Only the side with three replicas can acknowledge a write.

    You saved jam at a. The copy for b is dropped. Anti-entropy runs every 5 s.
    Press K to set the message loss to 0%.

    You saved jam and then read tea. This breaks "read your writes".
    The old tea is filling the cache, and will stay there.
    "#);
}

#[test]
fn a_wait_for_a_failover_names_each_step_and_counts_down() {
    let mut driver = Driver::built_in("redis-failover");
    let captions = ["pw|·", "|||||·", "2wP·", "|||||·", "|||||·"].map(|keys| {
        driver.keys(keys);
        caption(&driver)
    });
    insta::assert_snapshot!(captions.join("\n\n"), @r"
    Alice saved ticket=alice at redis1.
    A partition blocks the message to redis2. redis2 takes over in 4 s.

    Split brain: redis1 and redis2 both act as the primary.
    If both take writes, their logs diverge. Press P to heal the partition.

    The partition has healed.
    The split brain is not over yet. redis3 resyncs in 480 ms.

    The partition has healed.
    The split brain is not over yet. A monitor demotes redis1 in 6 s.

    The partition has healed.
    The split brain is not over yet. A monitor demotes redis1 in 480 ms.
    ");
}

#[test]
fn asking_why_stops_the_clock_and_explains_a_conflict_at_every_moment() {
    for seconds in 0..4 {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(&format!("1pw2w||||Pg{}e", "|".repeat(seconds)));
        let snapshot = driver.snapshot();
        assert!(!snapshot.clock.is_running());
        assert!(
            snapshot.diagnosis.explanation.cause.is_some(),
            "after {seconds} s"
        );
    }
}
