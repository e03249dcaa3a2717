//! A session that is saved as a preset replays as the same run. This is checked for every command
//! that the screen offers, on every built-in preset.

use std::sync::Arc;

use laggard_explain::run;
use laggard_live::{SavedRun, encode_journal, encode_session};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    ClientId, Fact, KeyId, NodeId, RunPosition, Seed, SimDuration, WriteId,
    action::{
        CausalContext, ClientChange, ClientOperation, Command, KeyOperation, MessageFault,
        OperationKind, PromotionMethod, ReadPreference, SettingChange, WritePrecondition,
        WritePropagation,
    },
    data::Value,
    net::{ClientCut, ClientMessage, PartitionShape},
};
use laggard_testkit::{runs, sample};
use proptest::prelude::*;

use crate::{
    laws::generate::{Dice, Move, any_guest, any_move, for_draws, node, play_move},
    support::built_in_preset,
};

/// Returns a random command that makes a client lose messages.
fn any_client_fault(dice: &mut Dice<'_>, timeline: &Timeline) -> Command {
    let simulation = timeline.simulation();
    let client = ClientId::at(dice.below(simulation.clients().len()));
    let node = node(dice, simulation.scenario());
    let message = dice.pick(&[ClientMessage::Request, ClientMessage::Answer]);
    let only = dice.pick(&[None, Some(message)]);
    let shape = match dice.below(4) {
        0 => return Command::DropNext(message, client),
        1 => PartitionShape::Clients(ClientCut::Isolate(vec![client])),
        2 if simulation.scenario().replicas.len() > 1 => PartitionShape::GroupsWithClients {
            groups: vec![vec![node]],
            clients: vec![vec![client]],
        },
        _ => PartitionShape::Clients(ClientCut::Link { client, node, only }),
    };
    Command::partition(shape)
}

/// Returns a random command that `any_command` does not generate, such as a join, a leave, a fault
/// of one message, a promotion, or a setting of a primary.
fn any_special_command(dice: &mut Dice<'_>, timeline: &Timeline) -> Command {
    let scenario = timeline.simulation().scenario();
    let messages = timeline.simulation().view().messages;
    match dice.below(12) {
        10 | 11 => any_client_fault(dice, timeline),
        9 => Command::Leave(ClientId::at(
            dice.below(timeline.simulation().clients().len()),
        )),
        8 => Command::Join(any_guest(dice, scenario)),
        7 => Command::Submit(ClientOperation {
            client: ClientId::at(timeline.simulation().clients().len() - 1),
            node: None,
            key: KeyId(0),
            action: KeyOperation::Read,
            level: None,
            wait: None,
        }),
        6 => Command::Set(SettingChange::LatencyPercent(
            50 + u32::try_from(dice.below(400)).expect("a small number"),
        )),
        5 => {
            let all: Vec<NodeId> = (0..scenario.replicas.len()).map(NodeId::at).collect();
            let (one, other) = all.split_at(
                1 + dice
                    .below(all.len().saturating_sub(1).max(1))
                    .min(all.len() - 1),
            );
            Command::Partition {
                name: None,
                shape: PartitionShape::Groups(vec![one.to_vec(), other.to_vec()]),
            }
        }
        0 => Command::Promote(
            node(dice, scenario),
            [PromotionMethod::Hand, PromotionMethod::Failover][dice.below(2)],
        ),
        1 => Command::Set(SettingChange::MinReplicas(
            u16::try_from(dice.below(3)).expect("a small number"),
        )),
        2 => Command::Set(SettingChange::MaxLag(SimDuration::millis(
            1 + dice.below(9_000) as u64,
        ))),
        3 if dice.below(2) == 0 => Command::Set(ReadPreference::Primary.into()),
        _ if messages.is_empty() => Command::Set(ReadPreference::Any.into()),
        _ => {
            let id = messages[dice.below(messages.len())].id;
            let fault = match dice.below(5) {
                0 => MessageFault::Deliver,
                4 => MessageFault::Hold,
                1 => MessageFault::Drop,
                2 => MessageFault::Duplicate,
                _ => MessageFault::Delay(SimDuration::micros(1 + dice.below(60_000) as u64)),
            };
            Command::Message { id, fault }
        }
    }
}

/// Returns true if the screen can issue this command. Other commands need not fit into a preset.
pub(super) fn is_offered_on_screen(command: &Command, timeline: &Timeline) -> bool {
    let settings = timeline.simulation().settings();

    // A preset rejects W > 1 if writes spread only by gossip, because such a write could never
    // succeed.
    let gossips = settings.propagation == WritePropagation::Gossip;
    let others = timeline.simulation().scenario().replicas.len() - 1;
    match command {
        Command::Submit(operation) => {
            let plain = !matches!(
                operation.action,
                KeyOperation::Write {
                    value: Value::Tombstone,
                    stamp: Some(_),
                    ..
                }
            );
            let regional = settings.regions().is_some();
            let written = gossips && operation.action.kind() == OperationKind::Write;
            plain
                && !(written && operation.level.is_some())
                && operation.level.is_none_or(|level| {
                    !regional
                        && settings.primary().is_none()
                        && settings.check_level(level, operation.action.kind()).is_ok()
                })
        }
        Command::Partition {
            name,
            shape: PartitionShape::Groups(sides),
        } => {
            let all: usize = sides.iter().map(Vec::len).sum();
            let partitions =
                sides.iter().all(|side| !side.is_empty()) && (sides.len() > 1 || all <= others);
            name.is_none() && partitions
        }
        Command::Set(SettingChange::AntiEntropy(Some(rules))) => {
            usize::from(rules.fan_out) <= others
        }
        Command::Set(SettingChange::MinReplicas(count)) => usize::from(*count) <= others,
        Command::Set(SettingChange::WriteLevel(_)) => !gossips,
        Command::Set(SettingChange::Timeout(timeout)) => *timeout > SimDuration::ZERO,
        Command::Set(_)
        | Command::Admin(..)
        | Command::AddKey(_)
        | Command::Partition { .. }
        | Command::Heal(_)
        | Command::Fault(..)
        | Command::Skew { .. }
        | Command::SetLink { .. }
        | Command::Join(_)
        | Command::Leave(_)
        | Command::Promote(..)
        | Command::Workload(_)
        | Command::Members(_)
        | Command::Repair(_)
        | Command::Cache(_)
        | Command::DropNext(..)
        | Command::Message { .. } => true,
        Command::SetClient { change, .. } => *change != ClientChange::default(),
    }
}

/// The preset keys that must each occur in at least one saved session.
const EXPECTED_KEYS: [&str; 41] = [
    "join",
    "leave",
    "when_unable",
    "write",
    "read",
    "delete",
    "increment",
    "decrement",
    "add",
    "remove",
    "new_key",
    "partition",
    "around",
    "between",
    "from",
    "heal",
    "crash",
    "restart",
    "destroy",
    "repair",
    "freeze",
    "thaw",
    "skew",
    "message",
    "latency",
    "loss",
    "duplicate",
    "reorder",
    "link",
    "latency_percent",
    "timeout",
    "n",
    "read_repair",
    "anti_entropy",
    "hints",
    "client",
    "guarantees",
    "min_replicas",
    "max_lag",
    "reads_from",
    "promote",
];

fn facts(timeline: &Timeline) -> Vec<Fact> {
    timeline.fact_log().facts().cloned().collect()
}

pub(super) fn visible_state(timeline: &Timeline) -> String {
    format!(
        "{:?}\n{:?}\n{:?}",
        timeline.simulation().view(),
        timeline.ledger(),
        timeline.history()
    )
}

/// Runs a saved session. Returns its timeline at `end`, and all facts up to there.
pub(super) fn load_and_run(text: &str, seed: Seed, end: RunPosition) -> (Timeline, Vec<Fact>) {
    let scenario =
        laggard_preset::parse("saved", text.as_bytes()).expect("what was saved can be read");
    assert_eq!(scenario.seed, seed);
    let mut all = Vec::new();
    let mut report = run(&Arc::new(scenario), seed, |_, fact| {
        if fact.position.step <= end.step {
            all.push(fact.clone());
        }
    });
    for finding in &report.findings {
        assert!(finding.verdict.holds(), "{finding:?}");
    }
    report.timeline.seek(end);
    (report.timeline, all)
}

/// Asserts that `timeline`, saved as a preset, replays to the same state.
pub(super) fn assert_survives_saving(timeline: &Timeline) {
    let scenario = timeline.simulation().scenario();
    let end = timeline.position();
    let text = encode_session(scenario, timeline.seed(), timeline.log(), end)
        .expect("a preset can say it");
    let (loaded, _) = load_and_run(&text, timeline.seed(), end);
    assert_eq!(visible_state(&loaded), visible_state(timeline), "{text}");
}

#[test]
fn a_saved_session_keeps_the_version_that_a_write_names() {
    let scenario = Arc::new(built_in_preset("dynamodb-global"));
    let mut timeline = Timeline::new(Arc::clone(&scenario), scenario.seed);
    for (value, write) in [
        (Value::Number(1), 0),
        (Value::Number(2), 7),
        (Value::Tombstone, 1),
    ] {
        let context = CausalContext::Conditional(WritePrecondition::Version(WriteId(write)));
        let action = KeyOperation::Write {
            value,
            context,
            stamp: None,
            ttl: None,
        };
        let operation = ClientOperation {
            client: ClientId(0),
            node: None,
            key: KeyId(0),
            action,
            level: None,
            wait: None,
        };
        timeline
            .apply(Command::Submit(operation), CommandSource::Program)
            .expect("a leader judges it");
    }

    play_move(&mut timeline, &Move::Advance(SimDuration::secs(1)));
    let end = timeline.position();
    let text =
        encode_session(&scenario, scenario.seed, timeline.log(), end).expect("a preset can say it");
    let (loaded, _) = load_and_run(&text, scenario.seed, end);
    assert_eq!(visible_state(&loaded), visible_state(&timeline), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_saved_session_is_the_same_run_for_every_command_of_the_screen() {
    let mut all_text = String::new();
    let draws = (
        any::<u16>(),
        prop::collection::vec(prop::collection::vec(any::<u16>(), 18), 0..=40),
    );
    for name in laggard_testkit::preset_names() {
        let text = laggard_testkit::preset_text(name);
        let scenario = Arc::new(laggard_preset::parse(name, text.as_bytes()).expect("checked"));
        for_draws(24, 31, &draws, |(seed, moves)| {
            let seed = Seed(seed.into());
            let mut timeline = Timeline::new(Arc::clone(&scenario), seed);
            for draws in &moves {
                let mut dice = Dice::new(draws);
                let step = match dice.below(5) {
                    0 => Move::Apply(any_special_command(&mut dice, &timeline)),
                    _ => any_move(&mut dice, &scenario),
                };
                match &step {
                    Move::Apply(command) if !is_offered_on_screen(command, &timeline) => {}
                    Move::Apply(command) => {
                        // The command may be refused, which leaves no trace in the log.
                        let _ = timeline.apply(command.clone(), CommandSource::Program);
                    }
                    Move::Advance(_) | Move::Steps(_) => play_move(&mut timeline, &step),
                }
            }

            let end = timeline.position();
            let text = encode_session(&scenario, seed, timeline.log(), end);
            let text = text.map_err(|why| {
                TestCaseError::fail(format!("{name}: {why}: {:?}", timeline.log()))
            })?;
            all_text.push_str(&text);
            let (loaded, all) = load_and_run(&text, seed, end);
            let live = facts(&timeline);
            prop_assert_eq!(loaded.position(), end, "{}", text);
            let shared = all.len() - live.len();
            prop_assert_eq!(&all[shared..], &live[..], "{}", text);
            prop_assert_eq!(visible_state(&loaded), visible_state(&timeline), "{}", text);
            // Saving the loaded session again gives the same text.
            let log = &loaded.log()[..timeline.log().len()];
            let twice = encode_session(loaded.simulation().scenario(), seed, log, end);
            prop_assert_eq!(twice, Ok(text));
            Ok(())
        });
    }

    let lacks = |word: &&str| {
        !all_text.contains(&format!(" {word}: ")) && !all_text.contains(&format!("{{{word}: "))
    };
    let missing: Vec<&str> = EXPECTED_KEYS.into_iter().filter(lacks).collect();
    assert!(missing.is_empty(), "{missing:?} were never saved");
}

#[test]
fn a_journal_has_every_command_exactly() {
    let draws = prop::collection::vec(prop::collection::vec(any::<u16>(), 18), 0..=40);
    for name in sample(laggard_testkit::preset_names(), 3) {
        let scenario = Arc::new(built_in_preset(name));
        for_draws(runs(2, 6), 31, &draws, |moves| {
            let mut timeline = Timeline::new(Arc::clone(&scenario), Seed(7));
            for draws in &moves {
                let mut dice = Dice::new(draws);
                let is_special = dice.below(5) == 0;
                let step = if is_special {
                    Move::Apply(any_special_command(&mut dice, &timeline))
                } else {
                    any_move(&mut dice, &scenario)
                };
                match step {
                    Move::Apply(command) => drop(timeline.apply(command, CommandSource::Program)),
                    Move::Advance(_) | Move::Steps(_) => play_move(&mut timeline, &step),
                }
            }

            let text = encode_journal(&scenario, Seed(7), timeline.log(), timeline.position());
            let session = SavedRun::read(text.as_bytes()).and_then(SavedRun::into_session);
            let session =
                Arc::new(session.map_err(|why| TestCaseError::fail(format!("{name}: {why}")))?);
            let mut loaded = run(&session, session.seed, |_, _| {}).timeline;
            loaded.seek(timeline.position());
            let commands = |timeline: &Timeline| {
                timeline
                    .log()
                    .iter()
                    .map(|logged| (logged.position, logged.command.clone()))
                    .collect::<Vec<_>>()
            };

            prop_assert_eq!(commands(&loaded), commands(&timeline), "{}", text);
            prop_assert_eq!(visible_state(&loaded), visible_state(&timeline), "{}", name);
            Ok(())
        });
    }
}
