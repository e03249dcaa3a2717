//! A client that joins a run is shown like any other.

use laggard_live::LaboratoryRequest;
use laggard_sim::{
    NodeId, SimTime,
    action::{ClientSpec, Command},
};

use super::stage::Stage;
use crate::tui::keys::{Action, KeymapLayer, View};

/// Returns true if the Replicas tab shows Ann above a card.
fn shows_ann(stage: &mut Stage) -> bool {
    let text = stage.text(120, 40);
    let mut above_cards = text.lines().take_while(|line| !line.contains("2 lon"));
    above_cards.any(|line| line.contains("Ann"))
}

#[test]
fn a_joined_client_is_drawn_above_a_card_until_the_run_is_rewound() {
    let mut stage = Stage::after(3, "|");
    assert!(!shows_ann(&mut stage));
    let join = Command::Join(ClientSpec::new("ann", NodeId(1)));
    stage.execute(join);
    stage.act(KeymapLayer::Main, Action::Client);
    assert_eq!(stage.status(), "Ann will make the next read or write");
    stage.keys("w|");
    assert!(shows_ann(&mut stage));
    stage.ui.view = View::Timeline;
    let text = stage.text(120, 40);
    assert!(
        text.lines()
            .any(|row| row.contains("► Ann") && row.contains("write green")),
        "{text}"
    );
    stage.ui.view = View::Replicas;
    stage.request(LaboratoryRequest::SeekTime(SimTime::ZERO));
    assert!(!shows_ann(&mut stage));
}
