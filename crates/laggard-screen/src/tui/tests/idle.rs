//! An idle screen is not drawn again, so it must show the state in which the run really rests.

use super::{
    driver::Driver,
    walk::{Input, Law, Start, assert_laws_hold, require},
};

pub(super) const LAWS: &[Law] = &[Law::when(
    "an idle screen equals the screen drawn later",
    |it| it.before().newest.clock.is_idle && matches!(it.gesture[..], [Input::Wait(_)]),
    |it| {
        require(it.buffer == it.before().buffer, || {
            format!("the idle screen was\n{}", it.before().rows().join("\n"))
        })
    },
)
.at_least(3)];

#[test]
fn the_commit_point_moves_before_the_screen_rests() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(":primary⏎:failover⏎");
    for writes in 1..=2 {
        driver.keys("w");
        let snapshot = driver.wait_secs(16).snapshot();
        assert!(snapshot.clock.is_idle);
        for node in snapshot.node_ids() {
            let log = snapshot.run().simulation().log_view(node).expect("a log");
            assert_eq!(log.committed, Some(writes));
        }
    }
}

#[test]
fn a_screen_is_not_idle_before_a_sloppy_quorum_has_given_up_on_the_other_side() {
    assert_laws_hold(&Start::built_in("dynamo-sloppy"), "p 2 p; (60 s); (60 s);");
}

#[test]
fn a_screen_with_a_hidden_question_is_not_idle_before_the_question_has_gone() {
    let keys = r#": "practice" Enter Esc l x; (60 s); (60 s);"#;
    assert_laws_hold(&Start::built_in("lesson-copies"), keys);
}

#[test]
fn a_screen_is_not_idle_while_it_shows_the_totals_of_a_burst() {
    let keys = "r×12 Space×2 (300 ms); (60 s); (60 s);";
    assert_laws_hold(&Start::built_in("postgres-price"), keys);
}

#[test]
fn a_screen_is_not_idle_before_a_primary_has_missed_its_replicas() {
    let keys = "3 p K Down×16 Right×2 Esc; (60 s); (60 s);";
    assert_laws_hold(&Start::built_in("mongodb-rollback"), keys);
}

#[test]
fn a_screen_is_not_idle_while_a_former_owner_sends_its_copy_into_a_wall() {
    let keys = "p w (300 ms) (12 s) K Down×4 Left×2; (60 s);";
    assert_laws_hold(&Start::built_in("hlc"), keys);
}

#[test]
fn a_screen_is_not_idle_before_a_replica_behind_a_wall_has_given_up_connecting() {
    let keys = "n×2 (2500 ms) n Esc p 1 w×2 n l + n×2 (60 s); (60 s);";
    assert_laws_hold(&Start::built_in("mysql-replica-gives-up"), keys);
}

#[test]
fn the_details_of_a_crashed_replica_stand_still_while_the_screen_is_idle() {
    assert_laws_hold(&Start::built_in("lesson-lag"), "c e Space; (60 s);");
}

#[test]
#[ignore = "needs time"]
fn the_rounds_of_a_write_that_no_replica_has_stand_still_while_the_screen_is_idle() {
    let keys = r#"Tab×4 n×2 : "add-empty-replica" Enter (1 s) (1 s) 7 p W "4 key=qc" Enter (12 s); (60 s);"#;
    assert_laws_hold(&Start::built_in("lesson-gossip"), keys);
}
