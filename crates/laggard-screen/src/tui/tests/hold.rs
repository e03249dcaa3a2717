//! A message that the user holds stays where it is, the screen says so, and it arrives once it is
//! released.

use laggard_sim::{
    MessageId,
    action::{AntiEntropySchedule, Command, MessageFault},
    scenario::Scenario,
};

use super::driver::{Driver, favourite_colour};

/// Writes green at the first replica and holds the message to the second, in a cluster without
/// anti-entropy.
fn held() -> Driver {
    let mut scenario = favourite_colour(3);
    scenario.settings.anti_entropy = AntiEntropySchedule::Off;
    held_in(scenario)
}

fn held_in(scenario: Scenario) -> Driver {
    let mut driver = Driver::new(scenario);
    driver.keys("w");
    driver.wait(500);
    driver.keys("d/ams→lon⏎hold⏎⎋");
    driver
}

#[test]
fn messages_to_different_replicas_look_different_in_the_list() {
    let mut scenario = favourite_colour(3);
    for (replica, name) in scenario
        .replicas
        .iter_mut()
        .zip(["redis1", "redis2", "redis3"])
    {
        replica.name = name.into();
    }
    let mut driver = Driver::new(scenario);
    driver.keys("wd");
    let text = driver.text(80, 24);
    assert!(
        text.contains("redis1→redis2 ") && text.contains("redis1→redis3 "),
        "{text}"
    );
}

#[test]
fn periodic_anti_entropy_brings_the_write_another_way() {
    let mut driver = held_in(favourite_colour(3));
    driver.keys("||||||||||");
    assert_eq!(value(&driver, 1), "green");
    let messages = &driver.snapshot().view.messages;
    assert!(
        messages
            .iter()
            .any(|message| message.held_since().is_some()),
        "it is held all the same"
    );
}

fn value(driver: &Driver, node: usize) -> String {
    driver.snapshot().view.replicas[node].held[0].versions()[0]
        .value
        .to_string()
}

fn apply_fault(driver: &mut Driver, id: MessageId, fault: MessageFault) {
    driver.execute(Command::Message { id, fault });
}

#[test]
fn a_held_message_never_arrives_and_the_screen_says_why() {
    let mut driver = held();
    for _ in 0..20 {
        driver.keys("|");
    }
    assert_eq!(
        (value(&driver, 1).as_str(), value(&driver, 2).as_str()),
        ("blue", "green")
    );
    driver.keys("2 e");
    let text = driver.text(80, 24);
    assert!(text.contains("to lon was held in the network"), "{text}");
    assert!(text.contains("deliver the message"), "{text}");
    let text = held().text(80, 24);
    assert!(text.contains("green v2 ► ┃"), "it stands: {text}");
}

#[test]
fn no_arrival_is_promised_for_a_held_message() {
    let mut driver = held();
    for keys in ["", "||||||"] {
        driver.keys(keys);
        let text = driver.text(80, 24);
        assert!(
            text.contains("You are holding the message to lon"),
            "{text}"
        );
        assert!(!text.contains("reaches lon"), "{text}");
    }
    driver.keys("g");
    assert!(
        driver.status().contains("deliver the message"),
        "{}",
        driver.status()
    );
}

#[test]
fn a_held_message_can_be_delivered_delayed_or_dropped() {
    for word in ["deliver", "delay"] {
        let mut driver = held();
        driver.keys("|||d/ams→lon⏎");
        driver.keys(word);
        driver.keys("⏎||||");
        assert_eq!(value(&driver, 1), "green", "{word}");
    }
    let mut driver = held();
    driver.keys("|||d/ams→lon⏎drop⏎||||");
    assert_eq!(value(&driver, 1), "blue");
    assert_eq!(driver.snapshot().findings.tally.lost, 1);
}

#[test]
fn held_twice_is_refused_and_a_copy_comes_while_the_original_stays() {
    let mut driver = held();
    let message = driver
        .snapshot()
        .view
        .messages
        .iter()
        .find(|message| message.held_since().is_some())
        .expect("held")
        .id;
    apply_fault(&mut driver, message, MessageFault::Hold);
    let text = driver.text(80, 24);
    assert!(text.contains("that message is on hold already"), "{text}");
    apply_fault(&mut driver, message, MessageFault::Duplicate);
    driver.keys("||||");
    assert_eq!(value(&driver, 1), "green");
}

#[test]
fn its_chip_stays_where_it_was_taken_and_undo_lets_it_go_on() {
    let column = |driver: &mut Driver| {
        let text = driver.text(80, 24);
        let column = text.lines().find_map(|line| line.find("green v2 ► ┃"));
        column.unwrap_or_else(|| panic!("no held chip:\n{text}"))
    };
    let mut driver = held();
    driver.keys("||||");
    let before = column(&mut driver);
    driver.keys("||");
    assert_eq!(column(&mut driver), before);
    let mut driver = held();
    driver.keys("u||||");
    assert_eq!(value(&driver, 1), "green");
}

#[test]
fn the_advice_is_to_let_it_go() {
    let mut driver = held();
    driver.keys("||||||");
    assert!(
        driver
            .text(80, 24)
            .contains("Press d to deliver the message you are holding")
    );
}

#[test]
fn the_list_of_messages_says_what_each_would_do() {
    let mut driver = Driver::after(3, "wd");
    let text = driver.text(120, 36);
    assert!(text.contains("blue becomes green"), "{text}");
}
