//! A message that a hand holds: it stays where it is, everybody says so, and it comes when it is let go.

use laggard_lab::LaboratoryRequest;
use laggard_run::CommandSource;
use laggard_sim::{
    MessageId,
    action::{Command, MessageFault},
    scenario::Scenario,
};

use super::stage::{Stage, favourite_colour};
use crate::tui::ui::Effect;

/// Green is written at the first replica; the copy for the second is held, and nothing repairs.
fn held() -> Stage {
    let mut scenario = favourite_colour(3);
    scenario.settings.anti_entropy = None;
    held_in(scenario)
}

fn held_in(scenario: Scenario) -> Stage {
    let mut stage = Stage::new(scenario);
    stage.keys("w");
    stage.wait(500);
    stage.keys("dams→lon⏎hold⏎ ");
    stage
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
    let mut stage = Stage::new(scenario);
    stage.keys("wd");
    let text = stage.text(80, 24);
    assert!(
        text.contains("redis1→redis2 ") && text.contains("redis1→redis3 "),
        "{text}"
    );
}

#[test]
fn anti_entropy_brings_the_write_another_way() {
    let mut stage = held_in(favourite_colour(3));
    stage.keys("||||||||||");
    assert_eq!(value(&stage, 1), "green");
    let messages = &stage.snapshot().view.messages;
    assert!(
        messages
            .iter()
            .any(|message| message.held_since().is_some()),
        "it is held all the same"
    );
}

fn value(stage: &Stage, node: usize) -> String {
    stage.snapshot().view.replicas[node].held[0].versions()[0]
        .value
        .to_string()
}

fn hands(stage: &mut Stage, message: MessageId, fault: MessageFault) {
    let request = LaboratoryRequest::Execute(
        vec![Command::Message { id: message, fault }],
        CommandSource::Program,
    );
    stage.obey(vec![Effect::Request(request)]);
}

#[test]
fn it_does_not_come_however_long_one_waits_and_the_screen_says_why() {
    let mut stage = held();
    for _ in 0..20 {
        stage.keys("|");
    }
    assert_eq!(
        (value(&stage, 1).as_str(), value(&stage, 2).as_str()),
        ("blue", "green")
    );
    stage.keys("2 e");
    let text = stage.text(80, 24);
    assert!(text.contains("You hold the copy for lon back"), "{text}");
    assert!(text.contains("deliver the message"), "{text}");
    let text = Stage::text(&mut held(), 80, 24);
    assert!(text.contains("green v2 ► ┃"), "it stands: {text}");
}

#[test]
fn no_arrival_is_promised_for_it() {
    let mut stage = held();
    for keys in ["", "||||||"] {
        stage.keys(keys);
        let text = stage.text(80, 24);
        assert!(text.contains("You hold the copy for lon back"), "{text}");
        assert!(!text.contains("reaches lon"), "{text}");
    }
    stage.keys("g");
    assert!(
        stage.status().contains("deliver the message"),
        "{}",
        stage.status()
    );
}

#[test]
fn let_go_it_arrives_and_all_agree() {
    for word in ["deliver", "delay"] {
        let mut stage = held();
        stage.keys("|||dams→lon⏎");
        stage.keys(word);
        stage.keys("⏎ ||||");
        assert_eq!(value(&stage, 1), "green", "{word}");
    }
    let mut stage = held();
    stage.keys("|||dams→lon⏎drop⏎ ||||");
    assert_eq!(value(&stage, 1), "blue");
    assert_eq!(stage.snapshot().tally.lost, 1);
}

#[test]
fn held_twice_is_refused_and_a_copy_comes_while_the_original_stays() {
    let mut stage = held();
    let message = stage
        .snapshot()
        .view
        .messages
        .iter()
        .find(|m| m.held_since().is_some())
        .expect("held")
        .id;
    hands(&mut stage, message, MessageFault::Hold);
    let text = stage.text(80, 24);
    assert!(text.contains("that message is on hold already"), "{text}");
    hands(&mut stage, message, MessageFault::Duplicate);
    stage.keys("||||");
    assert_eq!(value(&stage, 1), "green");
}

#[test]
fn its_chip_stays_where_it_was_taken_and_undo_lets_it_go_on() {
    let column = |stage: &mut Stage| {
        let text = stage.text(80, 24);
        let column = text.lines().find_map(|line| line.find("green v2 ► ┃"));
        column.unwrap_or_else(|| panic!("no held chip:\n{text}"))
    };
    let mut stage = held();
    stage.keys("||||");
    let before = column(&mut stage);
    stage.keys("||");
    assert_eq!(column(&mut stage), before);
    let mut stage = held();
    stage.keys("u||||");
    assert_eq!(value(&stage, 1), "green");
}

#[test]
fn the_advice_is_to_let_it_go() {
    let mut stage = held();
    stage.keys("||||||");
    assert!(
        stage
            .text(80, 24)
            .contains("Press d to deliver the message that you hold")
    );
}

#[test]
fn the_list_of_messages_says_what_each_would_do() {
    let mut stage = Stage::after(3, "wd");
    let text = stage.text(120, 36);
    assert!(text.contains("blue becomes green"), "{text}");
}
