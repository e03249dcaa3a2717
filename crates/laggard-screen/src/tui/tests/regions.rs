//! Clusters with several regions. Each region has its own leader, and the screen must not call that
//! split brain.

use laggard_run::CommandSource;
use laggard_session::SessionRequest;
use laggard_sim::{NodeId, action::Command, net::PartitionShape};
use laggard_testkit::built_in;

use super::driver::Driver;
use crate::tui::frame::coach;

/// Opens a built-in preset without its script.
pub(crate) fn driver(preset: &str) -> Driver {
    let mut scenario = built_in(preset);
    scenario.script.clear();
    Driver::new(scenario)
}

fn advice(driver: &Driver) -> String {
    coach::advice(&driver.ui, &driver.snapshot()).unwrap_or_default()
}

#[track_caller]
fn advises(driver: &mut Driver, keys: &str, expected: &str) {
    driver.keys(keys);
    assert!(
        advice(driver).contains(expected),
        "after {keys:?}: {}\n{}",
        advice(driver),
        driver.text(120, 36)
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
        let mut driver = driver(preset);
        let second = if preset == "cosmos-levels" { 5 } else { 4 };
        for (width, height) in [(60, 18), (80, 24), (120, 36), (200, 55)] {
            let text = driver.text(width, height);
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
        driver.keys("K");
        let text = driver.text(200, 55);
        assert!(
            !text.to_lowercase().contains("primar"),
            "the settings of {preset}\n{text}"
        );
        driver.keys("K");
        driver.keys(&format!("w1p|||{second}⏎"));
        let text = driver.text(120, 36);
        assert!(text.contains("LEADER"), "{text}");
        assert!(text.contains("region"), "{text}");
        assert!(!text.to_lowercase().contains("primar"), "{preset}\n{text}");
    }
}

#[test]
fn a_write_in_flight_to_another_region_is_mentioned_until_it_arrives() {
    let mut driver = driver("dynamodb-global");
    driver.keys("1w");
    driver.wait(50);
    assert!(
        advice(&driver).contains("eu lacks an acknowledged write"),
        "{}",
        advice(&driver)
    );
    driver.keys("4r");
    assert!(
        !advice(&driver).contains("eu lacks"),
        "just read: {}",
        advice(&driver)
    );
    driver.keys("g||||||||||");
    assert!(!advice(&driver).contains("lacks"), "{}", advice(&driver));
}

#[test]
fn behind_a_partition_only_the_write_region_can_write_and_only_up_to_the_bound() {
    let mut driver = driver("cosmos-levels");
    advises(
        &mut driver,
        "5",
        "Press w to write here; us takes all writes",
    );
    let partition = Command::Partition {
        name: None,
        shape: PartitionShape::Groups(vec![(0..4).map(NodeId).collect()]),
    };
    let source = CommandSource::Key("p".into());
    driver.request(SessionRequest::Execute(vec![partition], source));
    advises(
        &mut driver,
        "",
        "a write here goes to us, behind the partition",
    );
    advises(&mut driver, "1", "until eu is as far behind as allowed");
    driver.keys("w|| 5e");
    let explanation = driver.snapshot().diagnosis.explanation.lines.join(" ");
    assert!(explanation.contains("heal the partition"), "{explanation}");
    driver.keys("P |5e");
    let explanation = driver.snapshot().diagnosis.explanation.lines.join(" ");
    assert!(!explanation.contains("primary"), "{explanation}");
}
