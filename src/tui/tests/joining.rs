//! Who joins a run is on the screen like everybody else.

use crate::{
    action::{ClientSpec, Command},
    base::{NodeId, SimTime},
    lab::{CommandSource, LaboratoryRequest},
    tui::{
        registry::{Action, KeymapLayer},
        ui::Effect,
        views::View,
    },
};

use super::stage::Stage;

fn has_her_lane(text: &str) -> bool {
    text.lines()
        .any(|line| line.trim_start_matches(['│', ' ']).starts_with("ann "))
}

/// Draws every view; whether one of them names ann, but for the log and the status line, which may speak of the past.
fn names_ann(stage: &mut Stage) -> bool {
    stage.ui.status.line = None;
    View::ALL.iter().any(|view| {
        stage.ui.view = *view;
        let text = stage.text(120, 40);
        text.contains("as ann") || has_her_lane(&text)
    })
}

#[test]
fn who_joins_acts_and_has_a_lane_and_is_gone_where_the_run_goes_back() {
    let mut stage = Stage::after(3, "|");
    assert!(!names_ann(&mut stage));
    let join = Command::Join(ClientSpec::new("ann", NodeId(1)));
    stage.obey(vec![Effect::Request(LaboratoryRequest::Execute(
        vec![join],
        CommandSource::Program,
    ))]);
    stage.act(KeymapLayer::Main, Action::Client);
    assert_eq!(stage.status(), "you act as ann");
    stage.keys("w|");
    assert!(names_ann(&mut stage));
    stage.ui.view = View::Timeline;
    let text = stage.text(120, 40);
    assert!(has_her_lane(&text), "{text}");
    stage.obey(vec![Effect::Request(LaboratoryRequest::SeekTime(
        SimTime::ZERO,
    ))]);
    assert!(!names_ann(&mut stage));
}
