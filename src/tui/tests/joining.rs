//! Who joins a run is on the screen like everybody else.

use laggard_lab::LaboratoryRequest;
use laggard_run::CommandSource;
use laggard_sim::{
    NodeId, SimTime,
    action::{ClientSpec, Command},
};

use super::stage::Stage;
use crate::tui::{
    registry::{Action, KeymapLayer},
    ui::Effect,
    views::View,
};

/// Returns true if the Replicas tab shows Ann above a card.
fn shows_ann(stage: &mut Stage) -> bool {
    let text = stage.text(120, 40);
    let mut above_cards = text.lines().take_while(|line| !line.contains("2 lon"));
    above_cards.any(|line| line.contains("Ann"))
}

#[test]
fn who_joins_acts_and_stands_above_a_card_and_is_gone_where_the_run_goes_back() {
    let mut stage = Stage::after(3, "|");
    assert!(!shows_ann(&mut stage));
    let join = Command::Join(ClientSpec::new("ann", NodeId(1)));
    stage.obey(vec![Effect::Request(LaboratoryRequest::Execute(
        vec![join],
        CommandSource::Program,
    ))]);
    stage.act(KeymapLayer::Main, Action::Client);
    assert_eq!(stage.status(), "you act as ann");
    stage.keys("w|");
    assert!(shows_ann(&mut stage));
    stage.ui.view = View::Timeline;
    let text = stage.text(120, 40);
    assert!(
        text.contains("▼ Ann wrote") || text.contains("Ann wrote ▼"),
        "{text}"
    );
    stage.ui.view = View::Replicas;
    stage.obey(vec![Effect::Request(LaboratoryRequest::SeekTime(
        SimTime::ZERO,
    ))]);
    assert!(!shows_ann(&mut stage));
}
