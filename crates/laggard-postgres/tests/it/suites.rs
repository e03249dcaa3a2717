//! The test suites in `tests/suites` that commit, and so run beside standbys.

use super::{Folder, Outcome, package_file, packages};

/// The tests whose fix runs only after a stale answer, or needs a longest lag.
const FALLBACKS: &str = "after_a_miss or retries or falls_back";
const TIME_WINDOW: &str = "two_seconds";
const PLACES: [&str; 5] = [
    "/place/0/file",
    "/place/0/line",
    "/place/0/function",
    "/missed/0/place/0/line",
    "/missed/0/place/0/function",
];

fn pytest(options: &[&str], selection: &str) -> Option<Outcome> {
    let folder = Folder::new();
    let mut suite = folder.suite(
        "standbys",
        options,
        &format!("python3 -m pytest -k '{selection}'"),
    )?;
    Some(folder.passing(&mut suite))
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn each_race_is_reported_with_its_write_and_no_correct_test_is() {
    let Some(outcome) = pytest(&[], &format!("not ({FALLBACKS} or {TIME_WINDOW})")) else {
        return;
    };
    for file in ["faults", "fixtures", "shop", "stories"] {
        outcome.assert_races_of(&package_file(&format!(
            "tests/suites/standbys/test_{file}.py"
        )));
    }
    assert_eq!(outcome.status, Some(1));
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn with_stale_answers_each_correct_test_passes_and_the_fixes_are_listed_as_handled() {
    let Some(outcome) = pytest(
        &["--answer", "stale"],
        &format!("test_ok and not {TIME_WINDOW}"),
    ) else {
        return;
    };
    assert!(outcome.races().is_empty(), "{}", outcome.text);
    assert_eq!(
        outcome.columns("not_judged", &["/marks"]),
        ["[test_shop.py::test_ok_replayed_lock]"]
    );
    assert_eq!(
        outcome.columns("handled", &["/handling"]),
        [
            "asked_primary",
            "asked_primary",
            "retried",
            "waited",
            "waited"
        ]
    );
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn a_time_at_the_primary_is_enough_only_if_it_covers_the_longest_lag() {
    for (max_lag, status) in [("2s", 0), ("1h", 1)] {
        let Some(outcome) = pytest(&["--max-lag", max_lag], TIME_WINDOW) else {
            return;
        };
        assert_eq!(outcome.status, Some(status), "{}", outcome.text);
    }
}

#[test]
#[ignore = "needs PostgreSQL and Python"]
fn the_report_leads_to_the_lines_of_sqlalchemy() {
    let folder = Folder::new();
    let Some(mut suite) = folder.suite("", &[], "python3 -m pytest test_sqlalchemy.py") else {
        return;
    };
    assert_eq!(
        folder.passing(&mut suite).columns("races", &PLACES),
        ["notebook.py 34 find_note 29 add_note"]
    );
}

#[test]
#[ignore = "needs PostgreSQL and Node.js"]
fn each_form_of_the_report_leads_to_the_lines_of_node_postgres() {
    let folder = Folder::new();
    let junit = folder.0.join("races.xml").display().to_string();
    let Some(mut suite) = folder.suite("", &["-o", &junit], "node orders.cjs") else {
        return;
    };
    let root = std::fs::canonicalize(env!("CARGO_MANIFEST_DIR")).expect("this package");
    let outcome = folder.passing(
        suite
            .env("GITHUB_ACTIONS", "true")
            .env("GITHUB_WORKSPACE", root),
    );
    assert_eq!(
        outcome.columns("races", &PLACES),
        ["orders.cjs 12 findOrder 8 placeOrder"]
    );
    assert!(
        outcome
            .text
            .contains("\n::error file=tests/suites/orders.cjs,line=12,"),
        "{}",
        outcome.text
    );
    assert!(
        folder
            .read("races.xml")
            .contains(r#"file="orders.cjs" line="12""#)
    );
}

#[test]
#[ignore = "needs PostgreSQL and Node.js"]
fn what_a_nested_before_each_of_jest_writes_is_a_fixture() {
    let Some(packages) = packages("node_modules") else {
        return;
    };
    let line = format!("node '{}/jest/bin/jest.js' -i", packages.display());
    for sends_own_requests in ["", "1"] {
        let folder = Folder::new();
        let Some(mut suite) = folder.suite("jest", &["--init", "schema.sql"], &line) else {
            return;
        };
        let outcome = folder.passing(suite.env("SENDS_OWN_REQUESTS", sends_own_requests));
        assert!(outcome.text.contains("2 passed"), "{}", outcome.text);
        assert_eq!(
            outcome.columns("races", &["/count", "/marks"]),
            ["1 [a note races]"]
        );
    }
}
