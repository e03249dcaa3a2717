//! The bands and chips of the main view follow from the run.

use laggard_run::CommandSource;
use laggard_session::SessionRequest;
use laggard_sim::{
    EventKind, MessageId, OperationOutcome,
    action::{Command, MessageFault},
    data::Value,
};
use laggard_testkit::{built_in, for_draws, runs};
use laggard_widgets::cluster::Layer;
use proptest::{collection::vec, prelude::*, sample::select};

use super::{
    driver::Driver,
    truth::text_of,
    walk::{Extra, improvised},
};

/// Five replicas, with an elected primary that waits for a majority.
const RAFT: &str = "K►►▼►▼►►▼►⎋";

#[test]
fn narrow_cards_get_their_verdict_across_the_screen() {
    for (keys, seconds) in [("K►►⎋w2r", 0), (&format!("{RAFT}1p2p1w"), 21)] {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(keys);
        driver.wait_secs(seconds);
        let text = driver.text(80, 24);
        let mut layers = driver.ui.frame.network.layers.iter();
        assert!(layers.any(|(layer, _)| *layer == Layer::Verdict), "{text}");
    }
}

/// Delivers a message by hand, as a key does.
fn deliver(driver: &mut Driver, id: MessageId) {
    let fault = MessageFault::Deliver;
    let commands = vec![Command::Message { id, fault }];
    let source = CommandSource::Key("deliver".into());
    driver.request(SessionRequest::Execute(commands, source));
}

#[test]
fn a_chip_of_a_counter_names_the_change_that_its_arrival_makes_even_in_a_pause() {
    let gestures = select(&["1w", "2w", "3w", "3w", "1p", "3p", "P", "P", "|"][..]);
    for_draws(runs(6, 60), &vec(gestures, 1..12), |gestures| {
        let mut driver = Driver::built_in("favorite-color");
        driver.keys(&format!(":counter⏎3p3ww{}P", gestures.concat()));
        driver.wait(300);
        driver.keys(" ");
        let buffer = driver.buffer(200, 50);
        let before = driver.snapshot();
        let chips = &driver.ui.frame.network.chips;
        let labels = chips
            .iter()
            .map(|(id, area)| (*id, text_of(&buffer, *area)));
        let Some((id, label)) = labels.into_iter().find(|(_, label)| label.contains(':')) else {
            return Ok(());
        };
        let message = before.view.messages.iter().find(|message| message.id == id);
        let receiver = message.expect("a message").to;
        let held = |driver: &Driver| {
            let snapshot = driver.snapshot();
            let state = snapshot
                .run()
                .simulation()
                .held(receiver, snapshot.focus.key);
            state.as_crdt().expect("a counter").clone()
        };
        let old = held(&driver);
        deliver(&mut driver, id);
        let new = held(&driver);

        prop_assert_eq!(
            driver.snapshot().view.position.time,
            before.view.position.time
        );
        let is_number = matches!(new.as_version().value, Value::Number(_));
        prop_assert!(is_number && new != old, "{} has changed nothing", label);
        for actor in before.view.first_actors() {
            let sum = format!("{}: {}", before.view.actor_name(actor), new.added_at(actor));
            let has_changed = new.added_at(actor) != old.added_at(actor);
            prop_assert_eq!(label.contains(&sum), has_changed, "{} in {}", sum, label);
        }
        Ok(())
    });
}

#[test]
fn a_write_at_a_primary_names_the_followers_that_it_waited_for() {
    let opening = built_in("favorite-color");
    let synchronous = "postgres: {synchronous_standby_names: r2}";
    let designs = [
        (opening.clone(), ":primary⏎K▼▼►⎋"),
        (opening, RAFT),
        (improvised(3, synchronous, Extra::Nothing), ""),
    ];
    let gestures = select(&["1w", "1w", "2w", "2p", "3p", "3c", "3C", "P", "|", "|||"][..]);
    let draws = (0..designs.len(), vec(gestures, 1..12));
    for_draws(runs(6, 60), &draws, |(index, gestures)| {
        let (preset, design) = &designs[index];
        let mut driver = Driver::new(preset.clone());
        driver.keys(&format!("{design}1w||||||||"));
        driver.assert_shows(&["confirmed"]);
        driver.keys(&gestures.concat());
        driver.wait_secs(20);
        let snapshot = driver.snapshot();
        for write in snapshot.operations.operations.iter() {
            let is_ok = write.answer.as_ref().is_some_and(OperationOutcome::is_ok);
            let has_enough = write.answered.len() >= write.required.into();
            prop_assert!(!is_ok || has_enough, "{:?}", write);
            let facts = || snapshot.run().fact_log().facts();
            for node in write
                .answered
                .iter()
                .filter(|node| Some(**node) != write.coordinator)
            {
                let has_received = facts().any(|fact| {
                    matches!(fact.kind, EventKind::Delivered { to, carries, .. }
                        if to == *node && carries >= write.write())
                });
                prop_assert!(has_received, "{} never got {:?}", node, write);
            }
        }
        Ok(())
    });
}

#[test]
fn the_band_of_a_sloppy_write_names_its_stand_in() {
    let system = "leaderless: {n: 3, write: all, sloppy: true}";
    let mut driver = Driver::new(improvised(4, system, Extra::Nothing));
    let snapshot = driver.snapshot();
    let owners = snapshot.run().simulation().owners(snapshot.focus.key);
    let digits: Vec<usize> = owners.map(|node| node.index() + 1).collect();
    driver.keys(&format!("{}c{}w|||||·", digits[0], digits[1]));
    let text = driver.text(120, 36);
    assert!(text.contains("stood in"), "{text}");
}
