//! Each region of the main view has one job, and its labels follow from the run.

use laggard_live::{Highlight, LaboratoryRequest};
use laggard_run::{CommandSource, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, EventKind, MessageId, OperationOutcome,
    action::{Command, MessageFault},
    data::Value,
};
use laggard_testkit::{built_in, for_draws, runs};
use laggard_widgets::{cluster::Layer, drawn::WordKind};
use proptest::{collection::vec, prelude::*, sample::select};
use ratatui::{
    layout::{Position, Rect},
    style::Color,
};

use super::{
    driver::Driver,
    truth::text_of,
    walk::{Extra, Law, Moment, Verdict, improvised, require},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "a client appears once",
        has_row_of_clients,
        clients_appear_once,
    ),
    Law::when(
        "the arrow of the acting client is above the selected card",
        has_row_of_clients,
        arrow_is_above_the_selected_card,
    ),
    Law::when(
        "a loss is stated once",
        |it| it.shows_cluster() && !it.snapshot.findings.losses.is_empty(),
        loss_is_on_a_card_or_in_the_past,
    )
    .at_least(3),
    Law::when(
        "a log has one labelled row",
        |it| it.shows_row() && it.layer(Layer::Details).is_some(),
        logs_have_one_labelled_row,
    ),
    Law::when(
        "a verdict is large if rows are free",
        |it| it.shows_row() && it.selection.link.is_none() && has_verdict_of_one_key(it),
        verdict_is_large_if_rows_are_free,
    )
    .at_least(5),
];

/// Five replicas, with an elected primary that waits for a majority.
const RAFT: &str = "K►►▼►▼►►▼►⎋";
/// The rows of the lowest band with block letters.
const BAND_HEIGHT: usize = 4;

fn has_row_of_clients(moment: &Moment) -> bool {
    moment.shows_cluster() && moment.layer(Layer::Clients).is_some()
}

/// A client appears more than once only with the operations of the latest anomaly.
fn clients_appear_once(moment: &Moment) -> Verdict {
    let row = moment.layer(Layer::Clients).ok_or("no clients")?;
    let snapshot = &moment.snapshot;
    let mut newest_first = snapshot.operations.operations.iter().rev();
    let latest =
        newest_first.find(|it| !it.by_workload && moment.frame.network.keys.contains(&it.key));
    let incident = latest.and_then(|latest| snapshot.incident_of(latest));
    let steps = incident.map_or_default(|incident| incident.operations);
    let steps_of = |client: ClientId| {
        let operations = steps
            .iter()
            .filter_map(|op| snapshot.operations.operation(*op));
        operations.filter(|step| step.client == client).count()
    };
    for (client, _) in snapshot.view.active_clients() {
        let names = moment.frame.clients.iter();
        // A chip is a value, even if it spells a name.
        let count = names
            .filter(|(area, named)| *named == client && area.y == row.y)
            .filter(|(area, _)| moment.buffer[area.as_position()].bg == Color::Reset)
            // A name before a colon announces a fault that waits for the client's next request.
            .filter(|(area, _)| {
                moment
                    .buffer
                    .cell((area.right(), area.y))
                    .is_none_or(|next| next.symbol() != ":")
            })
            .count();
        require(count <= steps_of(client).max(1), || {
            format!("{} appears {count} times", snapshot.client_name(client))
        })?;
    }
    Ok(())
}

fn arrow_is_above_the_selected_card(moment: &Moment) -> Verdict {
    let row = moment.layer(Layer::Clients).ok_or("no clients")?;
    let card = moment.frame.cards[moment.selection.replica.index()];
    let above = Rect { height: 2, ..row };
    let is_arrow = |at: &Position| moment.buffer[*at].symbol() == "►" && at.y < card.y;
    // A strip of all replicas has arrows of its own, and the clients stand above its cells.
    let has_strip = moment.card_faces().len() < moment.snapshot.view.replicas.len();
    let mut arrows = above.positions().filter(is_arrow);
    require(
        has_strip || arrows.all(|at| (card.left()..card.right()).contains(&at.x)),
        || "the arrow is above another card".to_owned(),
    )
}

fn loss_is_on_a_card_or_in_the_past(moment: &Moment) -> Verdict {
    let count = |area: Option<Rect>| {
        let text = area.map_or_default(|area| moment.text_of(area));
        text.matches("LOST").count() - text.matches("LOST UPDATE").count()
    };
    let snapshot = &moment.snapshot;
    let is_past_loss = |write: &&RunOperation| {
        let mut losses = snapshot.findings.losses.iter();
        losses.any(|loss| Some(loss.write) == write.write())
            && !moment.frame.drawn.has(Highlight::Verdict(write.op))
    };
    let past = snapshot
        .operations
        .operations
        .iter()
        .filter(is_past_loss)
        .count();
    let elsewhere = count(moment.layer(Layer::Clients)) + count(moment.layer(Layer::Details));
    require(elsewhere == 0 && count(moment.frame.story) <= past, || {
        "a loss is stated twice".to_owned()
    })
}

/// Only the first row under a card has entries, which are filled or in brackets.
fn logs_have_one_labelled_row(moment: &Moment) -> Verdict {
    let details = moment.layer(Layer::Details).ok_or("no details")?;
    for (node, card) in moment.card_faces() {
        let column = Rect {
            x: card.x,
            width: card.width,
            ..details
        };
        for row in column.rows() {
            let text = moment.text_of(row);
            let has_entry = text.contains('[')
                || row
                    .positions()
                    .any(|at| moment.buffer[at].bg != Color::Reset);
            require(
                !has_entry || (row.y == details.y && text.starts_with("log ")),
                || format!("the log of {node} has the row {text:?}"),
            )?;
        }
    }
    Ok(())
}

/// The cards of several keys, and those beside a cache or above ribbons, share their rows with other
/// things.
fn has_verdict_of_one_key(moment: &Moment) -> bool {
    let cards = moment.layer(Layer::Cards).unwrap_or_default();
    moment.frame.network.keys.len() == 1
        && !moment.snapshot.has_cache()
        && moment.frame.ribbons.is_none()
        && cards
            .positions()
            .any(|at| moment.buffer[at].bg == moment.alarm())
}

/// Blank rows are free, and so are those that only make the wires longer.
fn verdict_is_large_if_rows_are_free(moment: &Moment) -> Verdict {
    let cards = moment.layer(Layer::Cards).ok_or("no cards")?;
    // The large word of a mitigation does not stand for the verdict, whose band is amber.
    let is_amber = |at: Position| moment.buffer[at].bg == moment.alarm();
    let mut words = moment.large_words(WordKind::Verdict);
    let is_large = words.any(|word| word.area.positions().any(is_amber));
    let below = moment.body().rows().filter(|row| row.y >= cards.bottom());
    let blank = below.filter(|row| moment.text_of(*row).trim().is_empty());
    let wires = moment.layer(Layer::Wires).unwrap_or_default();
    let free = blank.count() + usize::from(wires.height.saturating_sub(2));
    require(is_large || free <= BAND_HEIGHT, || {
        format!("the verdict is small above {free} free rows")
    })
}

#[test]
fn narrow_cards_get_their_verdict_across_the_screen() {
    for (keys, seconds) in [
        ("K►►⎋w2r", 0),
        ("K►►⎋1p2p1w3w||||P", 7),
        (&format!("{RAFT}1p2p1w"), 21),
    ] {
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
    driver.request(LaboratoryRequest::Execute(commands, source));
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
            let state = snapshot.run.simulation().held(receiver, snapshot.focus.key);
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
            let facts = || snapshot.run.fact_log().facts();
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
fn a_primary_that_has_stepped_down_still_counts_the_follower_on_its_side() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(&format!("{RAFT}1p2p1w"));
    driver.wait_secs(21);
    driver.assert_shows(&["2 of 3 confirmed", "3 of 5: a majority"]);
}

#[test]
fn the_band_of_a_sloppy_write_names_its_stand_in() {
    let system = "leaderless: {n: 3, write: all, sloppy: true}";
    let mut driver = Driver::new(improvised(4, system, Extra::Nothing));
    let snapshot = driver.snapshot();
    let owners = snapshot.run.simulation().owners(snapshot.focus.key);
    let digits: Vec<usize> = owners.map(|node| node.index() + 1).collect();
    driver.keys(&format!("{}c{}w|||||·", digits[0], digits[1]));
    let text = driver.text(120, 36);
    assert!(text.contains("stood in"), "{text}");
}
