//! The cards of a key that expires.

use laggard_sim::{
    ClientId, KeyId, SimDuration,
    action::{CausalContext, ClientOperation, Command, KeyOperation},
    data::Value,
};
use laggard_testkit::scenario;

use super::driver::Driver;

const PRESET: &str = "title: A token
system: redis
cluster: {replicas: [a, b, c]}
network: {latency: 10ms}
data: {token: none}";

#[test]
fn a_card_shows_the_time_left_and_then_that_the_key_has_expired() {
    let scenario = scenario(PRESET);
    let mut driver = Driver::new(scenario);
    let write = KeyOperation::Write {
        value: Value::text("abc"),
        context: CausalContext::Last,
        stamp: None,
        ttl: Some(SimDuration::secs(5)),
    };
    driver.execute(Command::Submit(ClientOperation::new(
        ClientId(0),
        KeyId(0),
        write,
    )));
    driver.keys("|3p");
    let text = driver.text(80, 24);
    assert_eq!(text.matches("expires in ").count(), 3, "{text}");

    driver.keys("||||||");
    let text = driver.text(80, 24);
    assert!(text.matches("expired").count() >= 3, "{text}");
    // Only the replica that is cut off has not received the delete.
    assert_eq!(text.matches("still stores").count(), 1, "{text}");
}
