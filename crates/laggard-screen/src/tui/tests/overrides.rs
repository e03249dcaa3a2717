//! The screen under `--set`.

use laggard_preset::WithChanges as _;
use laggard_session::{SavedRun, encode_journal, saved::encode_session};
use laggard_testkit::{built_in, scenario};

use super::driver::Driver;

#[test]
fn a_pasted_fix_plays_without_the_old_captions_and_survives_saving() {
    let fix = ["levels=quorum", "script.6.after_answer_to=[ann]"].map(String::from);
    let fixed = built_in("favorite-color")
        .with_overrides(&fix, &fix)
        .expect("a valid fix");
    let mut driver = Driver::played(fixed.clone(), "n");
    for _ in 0..4 {
        driver.wait_for_script();
        assert_eq!(driver.snapshot().script.said, None);
        if driver.snapshot().findings.tally.reads > 0 {
            break;
        }
        driver.keys("n");
    }
    driver.assert_shows(&["Ben read green", "ends differently"]);

    let snapshot = driver.snapshot();
    let saved = encode_session(snapshot.run()).expect("a session");
    let journal = encode_journal(snapshot.run()).expect("a short run");
    let resumed = SavedRun::read(journal.as_bytes()).expect("a journal");
    for kept in [&scenario(&saved), &resumed.scenario] {
        assert_eq!(kept.settings, fixed.settings);
        assert!(kept.script.iter().all(|step| step.prompt().is_none()));
    }
}
