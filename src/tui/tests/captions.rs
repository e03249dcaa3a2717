//! Every claim of a caption is true, and the caption fits two rows, in all presets and under random
//! keys.

use std::collections::BTreeSet;

use laggard_explain::sentences::{CopyState, WriteWords, values_text};
use laggard_lab::{
    LinkCut, Snapshot, Wait,
    sentences::{
        CacheNews, CacheOutlook, CacheTopic, Contents, Laggard, LinkNews, MissedWrite, News,
        SidesNews,
    },
};
use laggard_run::check::{AnomalyKind, run_history::RunOperation};
use laggard_sim::{
    EventKind, NodeId, OperationOutcome, SimDuration,
    action::NodeStatus,
    protocol::{MemberNews, ReplicaRole},
};
use laggard_testkit::sample;
use unicode_width::UnicodeWidthStr;

use super::stage::{Stage, favourite_colour};
use crate::{
    presets::builtin_presets,
    tui::{
        caption::Caption,
        key_line::{KeyLine, MAX_KEYS},
    },
};

/// The width of a caption on a screen of 80 columns.
const WIDTH: u16 = 78;

fn caption(stage: &Stage) -> String {
    let lines = Caption::new(&stage.ui, &stage.snapshot()).lines(WIDTH);
    lines
        .iter()
        .map(ToString::to_string)
        .collect::<Vec<_>>()
        .join("\n")
}

fn favorite_color() -> Stage {
    Stage::built_in("favorite-color")
}

#[test]
fn the_caption_tells_the_first_minute() {
    let mut stage = favorite_color();
    let steps = [
        (
            "",
            "All three replicas hold blue.\nPress w to write green at oslo.",
        ),
        (
            "w|·",
            "Ann saved green at oslo. Version 2 reaches lima in 1 s.\nPress 2, then r to read",
        ),
        (
            "2r",
            "Ann saved green and then read blue.\nlima is behind. Version 2 arrives there in 1 s.",
        ),
        (
            "g|||",
            "The replicas have converged: all three hold version 2.\nThat took 3 s. Press p to cut lima off",
        ),
        (
            "p",
            "A partition cuts lima off.\nNo message crosses it. Press w",
        ),
        (
            "w",
            "Ann saved red at lima. A partition blocks the copy for oslo.",
        ),
        ("|3w", "Ann wrote red at lima, and Ben wrote "),
        ("P", "The partition has healed."),
        (
            "g||||||||||||||||",
            "Ann saved red, and that acknowledged write is lost.\nA partition kept the writes apart, and the later timestamp won by 1 s.",
        ),
    ];
    for (keys, expected) in steps {
        stage.keys(keys);
        assert!(
            caption(&stage).starts_with(expected),
            "after {keys:?}: {}",
            caption(&stage)
        );
    }
}

#[test]
fn the_answer_to_a_key_gives_way_to_newer_news() {
    let mut stage = favorite_color();
    stage.keys("w+");
    let response = "for messages sent from now on";
    stage.assert_shows(&[response]);
    stage.keys("|||||·");
    assert!(!stage.text(80, 24).contains(response));
    assert!(
        caption(&stage).starts_with("The replicas have converged"),
        "{}",
        caption(&stage)
    );
}

#[test]
fn the_caption_of_a_busy_run_changes_once_a_second_and_no_loss_stops_its_clock() {
    let preset = "title: Busy
cluster: {replicas: [a, b, c], replication: {leaderless: {write: quorum, read: quorum}}}
network: {latency: 200ms}
data: {x: 0}
workload: {rate: 50/s, reads: 50%}
";
    let mut stage = Stage::new(laggard_preset::parse("busy", preset.as_bytes()).expect("valid"));
    let mut captions = BTreeSet::new();
    for _ in 0..100 {
        stage.wait(50);
        stage.frame();
        captions.insert(caption(&stage));
    }
    assert!(stage.snapshot().is_running() && !stage.snapshot().lost_writes().is_empty());
    assert!((4..=6).contains(&captions.len()), "{captions:#?}");
}

#[test]
fn a_standby_that_has_received_a_write_is_distinguished_from_one_that_has_applied_it() {
    let mut stage = Stage::built_in("postgres-saved-profile");
    stage.keys("1w");
    stage.wait(30);
    stage.frame();
    assert_eq!(
        check(&stage, "a standby"),
        "NotApplied",
        "{}",
        caption(&stage)
    );
}

#[test]
fn two_primaries_are_split_brain_only_once_both_have_taken_a_write() {
    let mut stage = Stage::new(super::pictures::monitored());
    stage.keys("p||||||||||");
    assert!(
        caption(&stage).contains("If both take writes"),
        "{}",
        caption(&stage)
    );
    stage.keys("w3w");
    assert_eq!(
        check(&stage, "two primaries"),
        "TwoLeaders",
        "{}",
        caption(&stage)
    );
    assert!(
        caption(&stage).contains("This is split brain."),
        "{}",
        caption(&stage)
    );
}

#[test]
fn an_exported_caption_names_no_key() {
    let stage = Stage::after(3, "w");
    let exported = Caption::of_snapshot(&stage.snapshot(), stage.ui.styles());
    assert!(exported.advice.is_none() && exported.headline.lead.contains("saved green"));
}

#[test]
fn a_click_on_a_key_of_the_key_line_presses_it() {
    let mut stage = Stage::new(favourite_colour(3));
    let text = stage.text(80, 24);
    let column = text
        .lines()
        .last()
        .and_then(|keys| keys.find("w write"))
        .expect("the key for writing");
    let at = ratatui::layout::Position::new(u16::try_from(column).expect("a column"), 23);
    assert_eq!(
        stage.ui.frame.action_at(at),
        Some(crate::tui::registry::Action::Write)
    );
}

/// Checks claims against the state of the replicas and the history, and not against the ledger's records.
struct Judge<'a>(&'a Snapshot);

/// Returns true if `short` is `name`, or the beginning of `name` followed by an ellipsis.
fn is_named(name: &str, short: &str) -> bool {
    match short.strip_suffix('…') {
        Some(beginning) => name.starts_with(beginning),
        None => name == short,
    }
}

impl Judge<'_> {
    fn node(&self, name: &str) -> NodeId {
        let mut nodes = self.0.node_ids();
        nodes
            .find(|node| is_named(self.0.replica_name(*node), name))
            .expect("a replica")
    }

    fn operations_of(&self, client: &str) -> impl Iterator<Item = &RunOperation> {
        let operations = self.0.operations.operations.iter().rev();
        operations.filter(move |operation| is_named(&self.0.client_name(operation.client), client))
    }

    fn last_read(&self, client: &str) -> &RunOperation {
        let reads = self
            .operations_of(client)
            .filter(|operation| operation.act.is_read() && operation.returned.is_some());
        reads.max_by_key(|read| read.returned).expect("a read")
    }

    fn write(&self, words: &WriteWords) -> &RunOperation {
        let mut operations = self.operations_of(&words.client);
        let write = operations.find(|operation| {
            operation.accepted.as_ref().is_some_and(|accepted| {
                accepted.version.value.to_string() == words.value
                    && words
                        .number
                        .is_none_or(|number| number == accepted.version.number)
            })
        });
        write.expect("a write")
    }

    fn is_acknowledged(&self, words: &WriteWords) -> bool {
        self.write(words)
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok)
    }

    fn holds(&self, node: NodeId, words: &WriteWords) -> bool {
        let write = self.write(words);
        self.0
            .run
            .simulation()
            .held(node, write.key)
            .contains(&write.versions()[0])
    }

    fn is_true_of_copy(&self, words: &WriteWords, laggard: &Laggard) -> bool {
        let node = self.node(&laggard.replica);
        let view = &self.0.view;
        let mut messages = view.messages.iter().filter(|message| message.to == node);
        match laggard.copy {
            CopyState::CaughtUp(at) => at <= Some(view.position.time),
            CopyState::Overridden => true,
            _ if self.holds(node, words) => false,
            CopyState::InFlight(left) | CopyState::Gossiped(left) => {
                self.0.is_up(node)
                    && messages.any(|message| {
                        message.blocked_by.is_none() && message.arrives == view.position.time + left
                    })
            }
            CopyState::BehindPartition | CopyState::BehindCutLink => {
                self.0.node_ids().any(|sender| self.0.blocks(sender, node))
            }
            CopyState::ReceiverDown => self.0.replica(node).status == NodeStatus::Crashed,
            CopyState::ReceiverFrozen => self.0.replica(node).status == NodeStatus::Frozen,
            CopyState::HeldBack => !self.0.replica(node).held_back.is_empty(),
            _ => true,
        }
    }

    fn is_true_of_cache(&self, news: &CacheNews) -> bool {
        let simulation = self.0.run.simulation();
        let holds = |value: &str, is_old: bool| {
            simulation.key_ids().any(|key| {
                simulation.cached(key).is_some_and(|held| {
                    let staleness = self.0.run.ledger().staleness(key, held, simulation);
                    value.ends_with(&values_text(held)) && staleness.is_some() == is_old
                })
            })
        };
        let is_topic_true = match (&news.topic, &news.client) {
            (CacheTopic::StaleHit, Some(client)) => self.last_read(client).staleness.is_some(),
            (CacheTopic::LeftBehind, _) => self.0.convergence.converged(),
            _ => true,
        };
        is_topic_true
            && match &news.outlook {
                CacheOutlook::Message { .. } => !self.0.cache_messages().is_empty(),
                CacheOutlook::Empty => simulation
                    .key_ids()
                    .any(|key| simulation.cached(key).is_none()),
                CacheOutlook::Down => self.0.is_cache_down(),
                CacheOutlook::Current(value) => holds(value, false),
                CacheOutlook::Old(value, _) => holds(value, true),
            }
    }

    /// Lets a clone of the run go on. The operation must end within its countdown, and exactly at
    /// the end of it if too few replicas are within reach.
    fn is_true_of_wait(&self, operation: &RunOperation, wait: Wait) -> bool {
        // For a client that retries, the timeout ends only an attempt.
        let policy = &self.0.view.clients[operation.client.index()].policy;
        let Some(left) = wait.time_left.filter(|_| policy.on_timeout.gives_up()) else {
            return true;
        };
        let deadline = self.0.view.position.time + left;
        let mut facts = Vec::new();
        self.0
            .run
            .simulation()
            .clone()
            .advance_to(deadline, &mut facts);
        let is_hopeless = wait.answers.is_some_and(|it| it.too_few.is_some());
        facts.iter().any(|fact| match &fact.kind {
            EventKind::Answered { op, outcome } if *op == operation.op => {
                let has_timed_out = matches!(outcome, OperationOutcome::TimedOut { .. });
                has_timed_out == (fact.position.time == deadline) && (has_timed_out || !is_hopeless)
            }
            _ => false,
        })
    }

    fn is_true_of_link(&self, link: &LinkNews) -> bool {
        let [from, to] = link.ends.each_ref().map(|name| self.node(name));
        let is_cut = match link.cut {
            LinkCut::Whole => [false, false],
            LinkCut::Outgoing => [true, false],
            LinkCut::Incoming => [false, true],
            LinkCut::Both => [true, true],
        };
        let blocked = [self.0.blocks(from, to), self.0.blocks(to, from)];
        blocked == is_cut.map(|is_cut| is_cut || link.has_wall)
    }

    fn is_true_of_sides(&self, news: &SidesNews) -> bool {
        let is_blocked =
            |one: &String, other: &String| self.0.blocks(self.node(one), self.node(other));
        let are_apart = |(index, side): (usize, &Vec<String>)| {
            let mut others = news.sides[index + 1..].iter().flatten();
            others.all(|other| side.iter().all(|one| is_blocked(one, other)))
        };
        let is_alone = |name: &String| news.sides.contains(&vec![name.clone()]);
        news.sides.len() > 1
            && news.sides.iter().enumerate().all(are_apart)
            && news.cut_off.as_ref().is_none_or(is_alone)
    }

    fn is_leader(&self, name: &str) -> bool {
        self.0
            .replica(self.node(name))
            .role
            .is_some_and(ReplicaRole::is_leader)
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of news")]
    fn is_true(&self, news: &News) -> bool {
        let snapshot = self.0;
        match news {
            News::Start { value, .. } => value.is_some() == snapshot.convergence.converged(),
            News::Waiting { client, wait, .. } => self.operations_of(client).any(|operation| {
                operation.answer.is_none() && self.is_true_of_wait(operation, *wait)
            }),
            News::Saved { write, laggard, .. } => {
                self.is_acknowledged(write)
                    && laggard
                        .as_ref()
                        .is_none_or(|laggard| self.is_true_of_copy(write, laggard))
            }
            News::NotApplied { write, standby, .. } => {
                let node = self.node(standby);
                !self.holds(node, write)
                    && snapshot
                        .replica(node)
                        .sql
                        .as_ref()
                        .is_some_and(|sql| !sql.hidden.is_empty())
            }
            News::Cache(news) => self.is_true_of_cache(news),
            News::Read { client, .. } => self.last_read(client).staleness.is_none(),
            News::QuorumRead {
                client,
                answered,
                overlap,
                ..
            } => {
                let read = self.last_read(client);
                read.staleness.is_none()
                    && read.answered.len() == answered.len()
                    && overlap.iter().all(|replica| answered.contains(replica))
            }
            News::StaleRead {
                client,
                missed,
                relation,
                laggard,
                ..
            } => {
                let read = self.last_read(client);
                let write = self.write(missed);
                let was_saved = self.is_acknowledged(missed) && write.returned < Some(read.invoked);
                let is_related = match relation {
                    MissedWrite::Own => was_saved && write.client == read.client,
                    MissedWrite::Acknowledged => was_saved,
                    MissedWrite::ReadBefore => true,
                };
                is_related && self.is_true_of_copy(missed, laggard)
            }
            News::StaleReadOfUnknownWrite { client, .. } => {
                self.last_read(client).staleness.is_some()
            }
            News::Failed { client, .. } => self.operations_of(client).any(|operation| {
                operation
                    .answer
                    .as_ref()
                    .is_some_and(|answer| !answer.is_ok())
            }),
            News::Lost {
                write: Some(write),
                cause,
            } => {
                let has_timestamps = snapshot
                    .view
                    .settings
                    .conflict_resolution(self.write(write).key)
                    .uses_timestamps();
                let names_timestamps = cause.contains("timestamp") || cause.contains("clock");
                self.is_acknowledged(write)
                    && snapshot.node_ids().all(|node| !self.holds(node, write))
                    && (has_timestamps || !names_timestamps)
            }
            News::Conflict { first, second, .. } => {
                // A client may have written the same value to another key, too.
                let holds = |node, words: &WriteWords| {
                    let held = snapshot.run.simulation().held(node, snapshot.focus);
                    held.all_versions().iter().any(|version| {
                        Some(version.number) == words.number
                            && version.value.to_string() == words.value
                    })
                };
                let is_held_alone = |one, other| {
                    snapshot
                        .node_ids()
                        .any(|node| holds(node, one) && !holds(node, other))
                };
                let writes = snapshot.operations.operations.iter();
                let has_ok = |words: &WriteWords| {
                    writes.clone().any(|write| {
                        write.key == snapshot.focus
                            && write.accepted.as_ref().map(|it| it.version.number) == words.number
                            && write.answer.as_ref().is_some_and(OperationOutcome::is_ok)
                    })
                };
                is_held_alone(first, second)
                    && is_held_alone(second, first)
                    && has_ok(first)
                    && has_ok(second)
            }
            News::GuaranteeBroken { guarantee, .. } => snapshot
                .run
                .ledger()
                .anomalies()
                .of(AnomalyKind::Broken(*guarantee))
                .is_some(),
            News::Converged { contents, took, .. } => {
                let simulation = snapshot.run.simulation();
                let states: Vec<_> = simulation
                    .owners(snapshot.focus)
                    .map(|node| simulation.held(node, snapshot.focus))
                    .collect();
                let has_contents = match contents {
                    Contents::Version(number) => states[0].versions()[0].number == *number,
                    Contents::Siblings(count) => states[0].versions().len() == *count,
                    Contents::Value(_) => true,
                };
                has_contents
                    && *took > SimDuration::ZERO
                    && states.iter().all(|state| *state == states[0])
            }
            News::Retry(retry) => self.operations_of(&retry.client).any(|operation| {
                let attempts = operation.attempts.as_ref();
                attempts.is_some_and(|it| (it.count, it.has_key) == (retry.attempt, retry.has_key))
            }),
            News::Promoted { replica, .. } => self.is_leader(replica),
            News::TwoLeaders { first, second, .. } => {
                self.is_leader(first) && self.is_leader(second)
            }
            News::Fault { replica, fault } => {
                snapshot.replica(self.node(replica)).status == fault.info().status_after
            }
            News::Membership { replica, news, .. } => {
                let has_left = snapshot
                    .run
                    .simulation()
                    .topology()
                    .has_left(self.node(replica));
                has_left == matches!(news, MemberNews::Left | MemberNews::Detached)
            }
            News::Link(link) => self.is_true_of_link(link),
            News::Partitioned(news) => self.is_true_of_sides(news),
            News::OneConfirmed {
                saved, unconfirmed, ..
            } => self.is_acknowledged(saved) && !self.is_acknowledged(unconfirmed),
            News::Healed { remaining, .. } => *remaining == snapshot.view.partitions.len(),
            News::LostUpdate {
                update,
                overwritten,
            } => update
                .iter()
                .chain(overwritten)
                .all(|it| self.is_acknowledged(it)),
            News::Lost { write: None, .. } => !snapshot.lost_writes().is_empty(),
            News::Busy { totals, .. } => totals.stale_reads <= snapshot.tally.stale_reads,
        }
    }
}

/// Checks the present caption. Returns the kind of its news.
fn check(stage: &Stage, place: &str) -> String {
    let snapshot = stage.snapshot();
    let news = snapshot.news();
    let headline = news.headline();
    assert!(Judge(&snapshot).is_true(&news), "{place}: {news:?}");
    for row in [&headline.lead, &headline.rest] {
        assert!(row.width() <= usize::from(WIDTH), "{place}: {row}");
    }
    assert!(
        KeyLine::new(&stage.ui, &snapshot).hints.len() <= MAX_KEYS,
        "{place}"
    );
    if let Some(cause) = &snapshot.explanation.cause {
        assert!((1..=4).contains(&cause.steps.len()), "{place}: {cause:?}");
    }
    let kind = format!("{news:?}");
    kind.split(|letter: char| !letter.is_alphabetic())
        .next()
        .unwrap_or_default()
        .to_owned()
}

#[test]
fn every_caption_is_true_and_fits_two_rows_under_random_keys() {
    const KEYS: [&str; 28] = [
        "lx", "lo", "l+", "2p", "1", "2", "3", "w", "w", "w", "1w", "3w", "r", "r", "2r", "p", "P",
        "P", "c", "C", "z", "Z", "|", "|||", "||||||", "i", "a", ",",
    ];
    let mut kinds = BTreeSet::new();
    let rounds = u64::from(laggard_testkit::runs(1, 5));
    for (index, (name, _)) in sample((0_u64..).zip(builtin_presets()), 5) {
        for round in 0..rounds {
            let mut stage = Stage::built_in(name);
            let mut random = index * 1_000 + round;
            let mut pressed = String::new();
            for _ in 0..60 {
                random = random
                    .wrapping_mul(6_364_136_223_846_793_005)
                    .wrapping_add(1_442_695_040_888_963_407);
                let keys = KEYS[usize::try_from(random >> 40).expect("24 bits") % KEYS.len()];
                // An anomaly or a step back has stopped the clock.
                let resume = if keys.starts_with('|') && !stage.snapshot().is_running() {
                    " "
                } else {
                    ""
                };
                let keys = format!("{resume}{keys}");
                stage.keys(&keys);
                pressed += &keys;
                kinds.insert(check(&stage, &format!("{name} after {pressed:?}")));
            }
            stage.keys("e");
            check(&stage, &format!("{name} after {pressed:?} and e"));
        }
    }
    // Random keys seldom lead to a failover, to quorums that overlap, or to a lost write.
    for name in ["mariadb-lost-order", "lesson-quorum", "split-brain"] {
        let mut stage = Stage::built_in(name);
        for press in 0..40 {
            stage.request(laggard_lab::LaboratoryRequest::NextStep);
            stage.wait(500);
            kinds.insert(check(&stage, &format!("{name} after {press} steps")));
        }
    }
    for kind in [
        "Saved",
        "StaleRead",
        "QuorumRead",
        "Lost",
        "Conflict",
        "Converged",
        "Failed",
        "Promoted",
    ] {
        assert!(kinds.contains(kind), "no {kind} in {kinds:?}");
    }
}

#[test]
fn every_caption_is_true_and_fits_two_rows_along_the_script_of_each_preset() {
    for (name, _) in sample(builtin_presets(), 4) {
        let mut stage = Stage::built_in(name);
        for press in 0..200 {
            let script = stage.snapshot().script.clone();
            if script.next == script.steps {
                break;
            }
            stage.request(laggard_lab::LaboratoryRequest::NextStep);
            stage.wait(500);
            check(
                &stage,
                &format!("{name} at step {}, press {press}", script.next),
            );
        }
    }
}

#[test]
fn a_confirmation_that_waited_for_the_disk_is_shown_for_its_full_time() {
    let mut stage = Stage::after(3, "w");
    if !stage.snapshot().is_running() {
        stage.keys(" ");
    }
    let mut status = std::mem::take(&mut stage.ui.status);
    status.show("saved");
    stage.wait(6_000);
    status.on_snapshot(&stage.snapshot());
    assert!(!status.is_outdated(&stage.snapshot()));
    // The clock of a quiet cluster waits, so keep it going.
    stage.keys("w");
    stage.wait(6_000);
    assert!(status.is_outdated(&stage.snapshot()));
}

#[test]
fn a_caption_says_how_a_write_got_around_a_slow_or_cut_link() {
    let mut stage = Stage::built_in("favorite-color");
    stage.keys("1l2++++⎋w");
    let is_told = (0..12).any(|_| {
        stage.keys("|·");
        stage
            .text(80, 24)
            .contains("Gossip brings version 2 to lima")
    });
    assert!(is_told);

    let mut stage = Stage::built_in("favorite-color");
    stage.keys("K▼▼►►►⎋1l3o⎋w||||||||||||·");
    stage.assert_shows(&["tokyo got it indirectly", "2 of 3 acknowledged"]);
    stage.keys("||||·");
    stage.assert_shows(&["TIMEOUT", "tokyo got it indirectly"]);
}

#[test]
fn a_caption_counts_a_third_concurrent_write() {
    let mut stage = Stage::built_in("favorite-color");
    stage.keys("1p2pp1w2w");
    stage.assert_shows(&["Neither write saw the other"]);
    stage.keys("3w");
    stage.assert_shows(&["A third write conflicts too"]);
}

#[test]
fn a_grown_cluster_still_suggests_the_values_of_its_script() {
    let mut stage = Stage::built_in("postgres-saved-profile");
    stage.keys("K►►⎋w");
    stage.assert_shows(&["saved Rome"]);
}

#[test]
fn advice_and_undo_do_not_call_a_cut_link_a_partition() {
    let mut stage = Stage::built_in("chain");
    stage.keys("2l3x1w|·");
    stage.assert_shows(&["restore every cut link"]);
    stage.keys("uu");
    stage.assert_shows(&["undone: cut of a link"]);
}
