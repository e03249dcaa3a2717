//! Tests of caption texts that the tests of the screen do not cover.

use laggard_sim::{SimDuration, scenario::PresetChange};

use crate::sentences::{
    ChangeCost, LongerWaits, News, change_list, price_text, split_first_sentence,
};

#[test]
fn the_first_sentence_of_a_lesson_ends_at_a_full_stop_and_not_in_a_number() {
    let split = |text| {
        let headline = split_first_sentence(text);
        [headline.lead, headline.rest]
    };
    assert_eq!(
        split("It takes 1.5 s. Then read."),
        ["It takes 1.5 s.", "Then read."]
    );
    assert_eq!(split("It says \"no.\" Why?"), ["It says \"no.\"", "Why?"]);
    assert_eq!(split("One sentence"), ["One sentence", ""]);
}

#[test]
fn the_client_that_is_called_you_has_no_apostrophe() {
    let news = News::Waiting {
        client: "You".into(),
        replica: "oslo".into(),
        is_read: true,
        unheard: None,
        wait: crate::Wait {
            answers: None,
            time_left: None,
        },
    };
    assert_eq!(
        news.headline().lead,
        "Your read at oslo waits for an answer."
    );
}

#[test]
fn a_list_of_changes_counts_those_that_do_not_fit() {
    let repair = PresetChange::new("a=b", "read repair");
    let hints = PresetChange::new("c=d", "hinted handoff (retried every second)");
    let list = |width| change_list("No help", &[&repair, &hints], width);
    assert_eq!(list(78), "No help: read repair, hinted handoff");
    assert_eq!(list(32), "No help: read repair and 1 more");
}

#[test]
fn a_price_names_failures_and_waits() {
    let change = PresetChange::new("levels=all", "reads and writes at ALL");
    let waits = LongerWaits {
        write: Some(SimDuration::secs(4)),
        read: None,
    };
    let cost = ChangeCost {
        failed: 2,
        ..ChangeCost::default()
    };
    assert_eq!(
        price_text(&change, cost, waits),
        "2 more failures, a write waits 4 s"
    );
}
