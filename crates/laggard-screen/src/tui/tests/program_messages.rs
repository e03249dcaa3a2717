//! Every message of a user's program can be seen, and so can its status.

use std::{collections::BTreeMap, sync::Arc};

use laggard_explain::{EventCategory, MessageLabel};
use laggard_export::{ExportFormat, ExportedRun, run_lines::fact_line};
use laggard_sim::{
    ClientId, EventKind, MessageId, SimDuration,
    action::{Command, MessageFault},
    protocol::program::{CallEvent, CallResult, OutgoingMessage, Program, ProgramCall},
};
use laggard_testkit::{
    for_draws,
    programs::{Gossip, Register, Tampered, Template, with_program},
    runs, scenario,
};
use laggard_view::{Snapshot, diagram::Selection};
use proptest::{
    collection::vec,
    prelude::*,
    sample::{Index, select},
};

use super::{driver::Driver, programs::running};
use crate::tui::state::{ListChoice, message_entries};

const KEYS: &[&str] = &[
    "w", "r", "1", "2", "p", "P", "c", "C", "z", "u", ",", "◄", " ",
];
const FAULTS: &[MessageFault] = &[
    MessageFault::Deliver,
    MessageFault::Drop,
    MessageFault::Duplicate,
    MessageFault::Hold,
    MessageFault::Delay(SimDuration::secs(1)),
];
const ELECTION: &str =
    "{title: Election, cluster: {replicas: 3}, network: {latency: 200ms}, script: [pause: 3s]}";

fn message(to: &str, body: &str) -> OutgoingMessage {
    OutgoingMessage {
        to: to.into(),
        body: body.into(),
        ..OutgoingMessage::default()
    }
}

/// Sends a random message to a random peer after every second event.
fn chatter(call: &ProgramCall<'_>, result: &mut CallResult) {
    let [coin, peer, number, _] = call.seed.to_le_bytes().map(usize::from);
    if coin % 2 == 0 {
        let body = format!("('ping',{})", number % 3);
        result
            .send
            .push(message(call.peers[peer % call.peers.len()], &body));
    }
    result.status = "界 ".repeat(number % 4 * 15);
}

/// The replica `a` sends two kinds of messages at each tick, and the others answer one of them.
fn elect(call: &ProgramCall<'_>, result: &mut CallResult) {
    let role = if call.name == "a" {
        "leader"
    } else {
        "follower"
    };
    result.status = format!("{role},\nterm\u{1b}3");
    match call.event {
        CallEvent::Tick if call.name == "a" => {
            result.send = vec![message("b", "('elect',3)"), message("b", "('beat',3)")];
        }
        CallEvent::Message {
            sender,
            body: "('elect',3)",
        } => result.send.push(message(sender, "('vote',3)")),
        _ => {}
    }
}

fn election(keys: &str) -> Driver {
    Driver::played(
        Arc::unwrap_or_clone(with_program(scenario(ELECTION), Tampered(elect))),
        keys,
    )
}

/// Returns the text of each message that has been sent, and has neither arrived nor been dropped.
fn outstanding(snapshot: &Snapshot) -> BTreeMap<MessageId, String> {
    let mut messages = BTreeMap::new();
    for fact in snapshot.run().fact_log().facts() {
        match &fact.kind {
            EventKind::Sent {
                message, content, ..
            } => {
                let text = &content.as_ref().expect("a program has sent it").text;
                messages.insert(*message, text.replace('\n', " "));
            }
            EventKind::Delivered { message, .. }
            | EventKind::Queued { message, .. }
            | EventKind::Dropped { message, .. } => {
                messages.remove(message);
            }
            _ => {}
        }
    }
    messages
}

#[test]
fn the_listed_messages_are_those_sent_or_duplicated_less_those_delivered_or_dropped() {
    let programs: Vec<Arc<dyn Program>> = vec![
        Arc::new(Tampered(chatter)),
        Arc::new(Tampered(elect)),
        Arc::new(Gossip::default()),
        Arc::new(Register::Atomic),
        Arc::new(Register::Log),
    ];
    let moves = vec(
        (
            select(KEYS),
            0..900_u64,
            any::<Option<Index>>(),
            select(FAULTS),
        ),
        4..12,
    );
    let draws = (select(programs), 2..=5, 0..1_000, moves);
    for_draws(runs(6, 60), &draws, |(program, replicas, seed, moves)| {
        let preset = format!(
            "title: Random
seed: {seed}
cluster: {{replicas: {replicas}}}
network: {{latency: {{uniform: {{min: 1ms, max: 900ms}}}}, loss: 15%, duplicate: 15%}}"
        );
        let preset = scenario(&preset)
            .with_program(program)
            .expect("it suits a program");
        let mut driver = Driver::played(preset, "|w⇥");
        for (key, millis, target, fault) in moves {
            driver.keys(key);
            driver.wait(millis);
            let ids = outstanding(&driver.snapshot())
                .into_keys()
                .collect::<Vec<_>>();
            if let Some(target) = target
                && !ids.is_empty()
            {
                driver.execute(Command::Message {
                    id: *target.get(&ids),
                    fault,
                });
            }

            let snapshot = driver.snapshot();
            let mut expected = outstanding(&snapshot);
            prop_assert_eq!(snapshot.view.messages.len(), expected.len());
            for entry in message_entries(ClientId(0), &snapshot) {
                if let ListChoice::Message(id) = entry.choice {
                    let text = expected.remove(&id);
                    prop_assert!(
                        text.is_some_and(|text| entry.text.ends_with(&text)),
                        "{}",
                        entry.text
                    );
                }
            }
            prop_assert!(expected.is_empty(), "not listed: {expected:?}");
        }
        // Whatever has happened, the Timeline can zoom in on it.
        driver.keys("◄◄");
        driver.buffer(80, 24);
        Ok(())
    });
}

#[test]
fn only_the_first_of_alternating_messages_are_new_and_heartbeats_do_not_displace_them() {
    let mut driver = election("");
    driver.wait(90_000);
    let snapshot = driver.snapshot();
    let new = snapshot
        .recent
        .events
        .iter()
        .filter(|line| line.category == EventCategory::ProgramMessage);
    assert_eq!(new.count(), 6, "three messages are sent and received");
    assert_eq!(
        snapshot.diagram(Selection::Relevant).diagram.arrows.len(),
        3
    );
}

#[test]
fn the_wires_the_timeline_and_the_events_show_messages_and_statuses() {
    let mut driver = election("");
    for _ in 0..5 {
        if driver.snapshot().view.messages.is_empty() {
            driver.keys(".·");
        }
    }
    driver.assert_shows(&["elect", "leader, term 3"]);
    election("|||⇥m").assert_shows(&["─ elect ─", "─ vote ─", "leader, term 3"]);
    election("||⇥⇥").assert_shows(&["received from replica b: ('vote',3)"]);
}

#[test]
fn the_exports_quote_messages() {
    let preset = with_program(scenario(ELECTION), Tampered(elect));
    let run = ExportedRun::from_scenario(&preset, preset.seed, ExportFormat::Shiviz);
    let shiviz = run.text(ExportFormat::Shiviz, None).expect("a log");
    assert!(shiviz.contains("sends a: ('vote',3)"), "{shiviz}");
    let mut facts = run.timeline.fact_log().facts();
    assert!(facts.any(|fact| fact_line(fact, &run.timeline).contains("('vote',3)")));
}

#[test]
fn a_label_is_the_name_that_the_author_gave_the_message() {
    let view = &running(Template, "").snapshot().view;
    for (text, expected) in [
        ("('RequestVote', 1, 0)", Some("RequestVote")),
        ("(3, 'oslo', 'vote', ())", Some("vote")),
        ("('Vote', 2, False)", Some("Vote False")),
        ("{'op': 'write', 'msg_type': 'query_ok'}", Some("query_ok")),
        (r#"{"src":"oslo","body":{"kind":"ack"}}"#, Some("ack")),
        (r#"'{"type": "ack"}'"#, Some("ack")),
        ("Forward(op='write', log=[Entry(term=1, va", Some("Forward")),
        ("Message(term=1, kind=<Kind.VOTE: 2>)", Some("VOTE")),
        ("<replica.Prepare object>", Some("Prepare")),
        ("('DATA', 7, ('READ', 12, 'x'))", Some("READ")),
        ("'ping'", Some("ping")),
        ("{'ack': 4}", Some("ack")),
        ("{'x': Entry(time=1.5, value='green v1')}", None),
        ("defaultdict(<class 'int'>, {'oslo': 1})", None),
        ("('x', 'green v1', (1.5, 'lima'))", None),
    ] {
        let label = MessageLabel::find(text, view).map(|label| label.long);
        assert_eq!(label.as_deref(), expected, "{text}");
    }
}

#[test]
fn a_request_and_its_reply_differ_when_shortened() {
    let view = &running(Template, "").snapshot().view;
    let mut seen = BTreeMap::new();
    for stem in ["AppendEntries", "request_vote", "pre_accept", "install"] {
        for ending in ["", "Request", "Reply", "Response", "_ok", "_ack", "ed"] {
            let name = format!("{stem}{ending}");
            let label = MessageLabel::find(&name, view).expect("a name");
            assert_eq!(seen.insert(label.short, name), None);
        }
    }
}

#[test]
fn any_text_can_be_searched_for_a_label() {
    let view = &running(Template, "").snapshot().view;
    assert_eq!(MessageLabel::find(&"(".repeat(100_000), view), None);
    let pieces = select("([{}])<>'\"\\,:=. \naB1é界".chars().collect::<Vec<_>>());
    for_draws(runs(200, 5_000), &vec(pieces, 0..60), |text| {
        let label = MessageLabel::find(&String::from_iter(text), view);
        prop_assert!(label.is_none_or(|label| (1..=label.long.len()).contains(&label.short.len())));
        Ok(())
    });
}
