//! Requests and answers that the network drops, in the picture and in the caption.

use laggard_sim::{
    ClientId, NodeId,
    action::Command,
    net::{ClientCut, ClientMessage, PartitionShape},
};
use laggard_testkit::scenario;

use super::driver::Driver;

const ANN: ClientId = ClientId(0);

fn stage_with(clients: &str) -> Driver {
    let preset = format!(
        "title: A colour
cluster:
  replicas: [ams, lon, nyc]
  replication: {{leaderless: {{timeout: 2s}}}}
network: {{latency: 100ms}}
clients: {clients}
data: {{colour: blue}}"
    );
    Driver::new(scenario(&preset))
}

#[test]
fn a_lost_answer_is_ordered_by_keys_and_drawn_until_after_the_timeout() {
    let mut driver = stage_with("[{name: ann, at: ams}]");
    let mut screens = Vec::new();
    for (keys, millis) in [("d", 0), ("⏎", 0), ("w", 500), ("", 2_000)] {
        driver.keys(keys);
        driver.wait(millis);
        screens.push(driver.text(80, 24));
    }
    insta::assert_snapshot!(screens.join("\n"));
}

#[test]
fn a_routed_request_stops_at_the_wall_although_its_client_had_no_home() {
    let mut driver = stage_with("[{name: ann, route: round_robin}]");
    driver.execute(Command::partition(PartitionShape::Isolate(NodeId(0))));
    driver.ui.selection.is_routed = true;
    driver.keys("r");
    driver.wait(100);
    driver.keys("r");
    driver.wait(100);
    assert_eq!(driver.snapshot().replica_of_client(ANN), Some(NodeId(0)));
    insta::assert_snapshot!(driver.text(80, 24));
}

#[test]
fn a_cut_is_shown_at_the_client_that_it_names() {
    let only_answers = ClientCut::Link {
        client: ANN,
        node: NodeId(0),
        only: Some(ClientMessage::Answer),
    };
    for (cut, note) in [
        (
            ClientCut::Isolate(vec![ANN]),
            "Ann · cut off from all replicas",
        ),
        (only_answers, "Ann · gets no answer from ams"),
    ] {
        let mut driver = stage_with("[{name: ann, at: ams}]");
        driver.execute(Command::partition(PartitionShape::Clients(cut)));
        driver.assert_shows(&[note, "This cut separates no replicas."]);
        driver.keys("P");
        assert!(!driver.text(80, 24).contains(note));
    }
}

#[test]
fn a_client_is_drawn_in_the_group_that_names_it() {
    let mut driver = stage_with("[{name: ann, at: ams}]");
    driver.execute(Command::partition(PartitionShape::GroupsWithClients {
        groups: vec![vec![NodeId(0)], vec![NodeId(1), NodeId(2)]],
        clients: vec![Vec::new(), vec![ANN]],
    }));
    assert_eq!(driver.snapshot().replica_of_client(ANN), Some(NodeId(1)));
}
