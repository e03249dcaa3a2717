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
