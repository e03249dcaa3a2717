//! Clusters with several regions. Each region has its own leader, and the screen must not call that
//! split brain.

use laggard_live::LaboratoryRequest;
use laggard_run::CommandSource;
use laggard_sim::{NodeId, action::Command, net::PartitionShape};
use laggard_testkit::built_in;

use super::stage::Stage;
use crate::tui::frame::coach;

/// Opens a built-in preset without its script.
pub(crate) fn stage(preset: &str) -> Stage {
    let mut scenario = built_in(preset);
    scenario.script.clear();
    Stage::new(scenario)
}

fn advice(stage: &Stage) -> String {
    coach::advice(&stage.ui, &stage.snapshot()).unwrap_or_default()
}

#[track_caller]
fn advises(stage: &mut Stage, keys: &str, expected: &str) {
    stage.keys(keys);
    assert!(
        advice(stage).contains(expected),
        "after {keys:?}: {}\n{}",
        advice(stage),
        stage.text(120, 36)
    );
}

/// Returns true if the role beside a replica's name is that of a leader, or if a legend names it as
/// one.
fn is_called_leader(screen: &str, name: &str) -> bool {
    let mut rests = screen.split(name).skip(1);
    let lines: Vec<&str> = screen.lines().collect();
    let is_below = |pair: &[&str]| {
        let column = pair[0]
            .split_once(name)
            .map(|(left, _)| left.chars().count());
        let below = column.map(|x| pair[1].chars().skip(x.saturating_sub(4)).take(16));
        below.is_some_and(|below| below.collect::<String>().contains("LEADER"))
    };
    rests.any(|rest| rest.trim_start().starts_with("LEAD"))
        || lines.windows(2).any(is_below)
        || screen.contains(&format!("LEADER {name}"))
}

#[test]
fn leaders_of_regions_are_called_leaders_and_never_primaries() {
    for preset in ["dynamodb-global", "cosmos-levels"] {
        let mut stage = stage(preset);
        let second = if preset == "cosmos-levels" { 5 } else { 4 };
        for (width, height) in [(60, 18), (80, 24), (120, 36), (200, 55)] {
            let text = stage.text(width, height);
            assert!(
                ["us1", "eu1"]
                    .iter()
                    .all(|name| is_called_leader(&text, name)),
                "{preset} at {width}x{height}\n{text}"
            );
            assert!(
                !text.to_lowercase().contains("primar"),
                "{preset} at {width}x{height}\n{text}"
            );
        }
        stage.keys("K");
        let text = stage.text(200, 55);
        assert!(
            !text.to_lowercase().contains("primar"),
            "the settings of {preset}\n{text}"
        );
        stage.keys("K");
        stage.keys(&format!("w1p|||{second}⏎"));
        let text = stage.text(120, 36);
        assert!(text.contains("LEADER"), "{text}");
        assert!(text.contains("region"), "{text}");
        assert!(!text.to_lowercase().contains("primar"), "{preset}\n{text}");
    }
}

#[test]
fn only_a_table_with_several_regions_lets_the_last_writer_win() {
    for (preset, rule) in [
        ("dynamodb-global", "takes writes and ships them"),
        ("lesson-consensus", "keeps one log"),
    ] {
        let mut stage = stage(preset);
        stage.keys("1⏎");
        let text = stage.text(200, 55);
        assert!(text.contains(rule), "{preset}\n{text}");
    }
}

#[test]
fn a_write_in_flight_to_another_region_is_mentioned_until_it_arrives() {
    let mut stage = stage("dynamodb-global");
    stage.keys("1w");
    stage.wait(50);
    assert!(
        advice(&stage).contains("eu lacks an acknowledged write"),
        "{}",
        advice(&stage)
    );
    stage.keys("4r");
    assert!(
        !advice(&stage).contains("eu lacks"),
        "just read: {}",
        advice(&stage)
    );
    stage.keys("g||||||||||");
    assert!(!advice(&stage).contains("lacks"), "{}", advice(&stage));
}

#[test]
fn behind_a_partition_only_the_write_region_can_write_and_only_up_to_the_bound() {
    let mut stage = stage("cosmos-levels");
    advises(
        &mut stage,
        "5",
        "Press w to write here; us takes all writes",
    );
    let partition = Command::Partition {
        name: None,
        shape: PartitionShape::Groups(vec![(0..4).map(NodeId).collect()]),
    };
    let source = CommandSource::Key("p".into());
    stage.request(LaboratoryRequest::Execute(vec![partition], source));
    advises(
        &mut stage,
        "",
        "a write here goes to us, behind the partition",
    );
    advises(&mut stage, "1", "until eu is as far behind as allowed");
    stage.keys("w|| 5e");
    let explanation = stage.snapshot().explanation.lines.join(" ");
    assert!(explanation.contains("heal the partition"), "{explanation}");
    stage.keys("P |5e");
    let explanation = stage.snapshot().explanation.lines.join(" ");
    assert!(!explanation.contains("primary"), "{explanation}");
}
