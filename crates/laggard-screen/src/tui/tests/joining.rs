//! A client that joins a run is shown like any other.

use laggard_session::SessionRequest;
use laggard_sim::{
    NodeId, SimTime,
    action::{ClientSpec, Command},
};

use super::driver::Driver;
use crate::tui::keys::{Action, KeymapLayer, View};

/// Returns true if the Replicas tab shows Ann above a card.
fn shows_ann(driver: &mut Driver) -> bool {
    let text = driver.text(120, 40);
    let mut above_cards = text.lines().take_while(|line| !line.contains("2 lon"));
    above_cards.any(|line| line.contains("Ann"))
}

#[test]
fn a_joined_client_is_drawn_above_a_card_until_the_run_is_rewound() {
    let mut driver = Driver::after(3, "|");
    assert!(!shows_ann(&mut driver));
    let join = Command::Join(ClientSpec::new("ann", NodeId(1)));
    driver.execute(join);
    driver.act(KeymapLayer::Main, Action::Client);
    driver.assert_shows(&["Ann will make the next read or write"]);
    driver.keys("w|");
    assert!(shows_ann(&mut driver));
    driver.keys("⇥m");
    let text = driver.text(120, 40);
    assert!(
        driver.ui.frame.clients.len() == 2 && text.contains("green"),
        "{text}"
    );
    driver.ui.view = View::Replicas;
    driver.request(SessionRequest::SeekTime(SimTime::ZERO));
    assert!(!shows_ann(&mut driver));
}
