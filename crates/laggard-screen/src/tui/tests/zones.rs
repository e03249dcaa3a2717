//! A cluster whose zones do not fit side by side.

use laggard_testkit::scenario;

use super::driver::Driver;

const THREE_ZONES: &str = "
title: Three regions
system: cassandra
cluster:
  replicas:
    [{name: ams, zone: eu}, {name: ber, zone: eu}, {name: par, zone: eu},
     {name: nyc, zone: us}, {name: sfo, zone: us}, {name: yul, zone: us},
     {name: hkg, zone: asia}, {name: sin, zone: asia}, {name: tyo, zone: asia}]
  replication:
    leaderless: {n: {eu: 3, us: 3, asia: 3}, write: local_quorum, read: local_quorum}
network: {latency: 20ms}
clients: [{name: ann, at: ams}, {name: ben, at: hkg}]
data: {price: 12}
script:
  - partition: [[ams, ber, par, nyc, sfo, yul], [hkg, sin, tyo]]
  - write: {by: ann, key: price, value: 15}
  - pause: 100ms
  - read: {by: ben, key: price}
  - pause: 100ms
  - say: Ben reads the old price.
";

/// Returns three zones, of which the last is cut off and has answered a stale read.
pub(super) fn three_zones() -> Driver {
    let scenario = scenario(THREE_ZONES);
    Driver::played(scenario, "n||")
}

#[test]
fn each_zone_has_a_row_with_its_name_and_the_marks_of_the_quorums() {
    let text = three_zones().text(120, 36);
    let row_of = |word: &str| {
        let row = text.lines().position(|line| line.contains(word));
        row.unwrap_or_else(|| panic!("no {word:?} in\n{text}"))
    };
    let first_cards = [(" eu ", "1 ams"), (" us ", "4 nyc"), (" asia ", "7 hkg")];
    for (zone, card) in first_cards {
        assert_eq!(row_of(zone), row_of(card), "{text}");
    }
    assert_eq!(row_of("Ann wrote  15  OK"), row_of(" at ams"), "{text}");
    assert_eq!(row_of("Ben read  12 "), row_of(" at hkg"), "{text}");
    let names = |card| text.lines().nth(row_of(card)).expect("a row");
    assert_eq!(names("1 ams").matches(" W ").count(), 2, "{text}");
    assert_eq!(names("7 hkg").matches(" R  side A ").count(), 2, "{text}");
    let order = ["6 yul", "━━━", "9 tyo"].map(row_of);
    assert!(order.is_sorted_by(|one, other| one < other), "{text}");
}
