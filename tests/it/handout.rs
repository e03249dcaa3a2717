//! Tests of handouts: the worksheet, the separate answers, and the HTML page with a time slider.
//! `browser.rs` opens that page in a browser.

mod exam;
mod spoilers;

use std::sync::LazyLock;

use laggard_screen::{
    course::parts::{CLOSING_TITLE, Part},
    presets::lesson_names,
};
use laggard_sim::scenario::StepAction;
use laggard_support::text::escape_xml;
use laggard_testkit::{built_in, sample};
use regex_lite::Regex;

use crate::binary::{RunToEnd as _, laggard};

/// The page of the first lesson.
static FIRST_PAGE: LazyLock<String> = LazyLock::new(|| printed("handout 2 --format html"));

fn printed(line: &str) -> String {
    laggard(line.split(' ')).printed_cleanly(0)
}

#[test]
fn a_handout_has_no_sign_for_scrolling() {
    let sign = Regex::new(r"[↑↓] (\d+ more|before|after)|\d+ more rows?").expect("a pattern");
    let names = sample(laggard_testkit::preset_names(), 12).chain(["redis-failover"]);
    for name in names {
        let output = laggard(["handout", name, "--answers", "--format=markdown"]).finish();
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(!sign.is_match(&text), "{text}");
    }
}

#[test]
#[ignore = "needs time"]
fn a_part_on_paper_has_each_of_its_lessons_and_the_final_answers_close_the_course() {
    let part = Part::all().pop().expect("a part");
    let sheet = printed(&format!("handout {}", part.name()));
    let titles = sheet.lines().filter(|line| line.starts_with("# "));
    assert_eq!(titles.count(), part.lessons.len());
    let answers = printed(&format!("handout {} --answers", part.name()));
    assert!(answers.contains(CLOSING_TITLE));
}

#[test]
#[ignore = "needs time"]
fn a_part_in_html_has_a_picture_for_each_question_and_then_the_terms() {
    let sheet = printed("handout part1 --format html");
    let answers = printed("handout part1 --format html --answers");
    let (lessons, terms) = sheet.split_once("<h2>Terms</h2>").expect("the terms");
    let mut questions = 0;
    for name in Part::named("part1").expect("a part").lessons {
        let scenario = built_in(&name);
        let steps = scenario.script.iter();
        let asked = steps
            .filter(|step| matches!(step.action, StepAction::Predict { .. }))
            .count();
        questions += asked;
        let lesson = scenario.lesson.expect("a lesson");
        let rule = escape_xml(&lesson.rule.replace('\n', " "));
        assert!(answers.contains(&rule), "{name}");
        assert_eq!(sheet.contains(&rule), asked == 0, "{name}");
        for term in &lesson.terms {
            assert!(
                terms.contains(&format!("<b>{}:</b>", escape_xml(term))),
                "{term}"
            );
        }
    }
    let pictured = Regex::new("</ul>\n(<aside[^>]*>)?<figure").expect("a pattern");
    assert_eq!(pictured.find_iter(lessons).count(), questions);
    assert_eq!(answers.matches("<b>Question ").count(), questions);
    for page in [&sheet, &answers] {
        assert!(elements(page).iter().any(|(name, _)| name == "svg"));
    }

    let keys = Regex::new(r"\bPress |(key|press) \?|\? explains|\bn goes on").expect("a pattern");
    assert_eq!(keys.find(&sheet).map(|found| found.as_str()), None);
}

/// The sentences after a question count as revealing its answer, except for a sentence that leads
/// into the next question.
#[test]
fn no_worksheet_reveals_an_answer() {
    let covered = Regex::new("(?s)<details.*?</details>").expect("a pattern");
    let plain = |text: &str| {
        text.replace("&#39;", "'")
            .replace("&apos;", "'")
            .replace("&quot;", "\"")
            .replace("&gt;", ">")
            .replace('\\', "")
    };
    for name in sample(lesson_names(), 30) {
        let scenario = built_in(&name);
        let mut spoilers = vec![scenario.lesson.as_ref().expect("a lesson").rule.clone()];
        let prompts: Vec<_> = scenario
            .script
            .iter()
            .filter_map(|step| match &step.action {
                StepAction::Say(text) => Some(Some(text.to_string())),
                StepAction::Predict { .. } => Some(None),
                _ => None,
            })
            .collect();
        for explanation in prompts.split(Option::is_none).skip(1) {
            let mut explanation = explanation;
            if explanation.len() > 1 {
                explanation = &explanation[..explanation.len() - 1];
            }
            spoilers.extend(explanation.iter().flatten().cloned());
        }
        spoilers.extend(prompts.last().cloned().flatten());
        let sheet = plain(&printed(&format!("handout {name}")));
        let answers = plain(&printed(&format!("handout {name} --answers")));
        let page = plain(&printed(&format!("handout {name} --format html")));
        let open_page = covered.replace_all(&page, "");
        for text in &spoilers {
            assert!(
                !sheet.contains(text) && !open_page.contains(text),
                "{name} tells: {text}"
            );
            assert!(
                answers.contains(text) && page.contains(text),
                "{name} lacks: {text}"
            );
        }
        let pictures: String = sheet
            .split("```text")
            .skip(1)
            .filter_map(|rest| rest.split("```").next())
            .collect();
        for verdict in [
            "stale",
            "STALE",
            "fresh",
            "LOST",
            ": OK",
            "refused",
            "no answer",
        ] {
            assert!(
                !pictures.contains(verdict),
                "{name} shows {verdict}\n{pictures}"
            );
        }
    }
}

/// Returns the name and attributes of each element. Asserts that all tags are closed in order.
fn elements(page: &str) -> Vec<(String, String)> {
    const EMPTY: [&str; 5] = ["!doctype", "meta", "link", "input", "path"];
    let tag = Regex::new(r#"<(/?)([!a-z0-9]+)((?:[^>"]|"[^"]*")*)>"#).expect("a pattern");
    // Leave out the script, which is not markup.
    let markup = page.split("<script>").next().unwrap_or_default();
    let mut open = Vec::new();
    let mut found = Vec::new();
    for tag in tag.captures_iter(markup) {
        let name = tag[2].to_owned();
        let attributes = tag[3].to_owned();
        if &tag[1] == "/" {
            assert_eq!(
                open.pop(),
                Some(name),
                "after {}",
                &markup[..tag.get(0).expect("a tag").start()]
            );
        } else {
            if !EMPTY.contains(&&*name) && !attributes.ends_with('/') {
                open.push(name.clone());
            }
            found.push((name, attributes));
        }
    }
    assert_eq!(open, ["html"], "everything ends");
    found
}

#[test]
fn the_page_has_every_sentence_and_question_and_loads_nothing_external() {
    let page = printed("handout quorum --format html");
    assert!(page.len() < 300_000, "{} bytes", page.len());
    let elements = elements(&page);
    let count = |name: &str, with: &str| {
        elements
            .iter()
            .filter(|(element, attributes)| element == name && attributes.contains(with))
            .count()
    };
    let script = built_in("lesson-quorum").script;
    let count_steps =
        |is: fn(&StepAction) -> bool| script.iter().filter(|step| is(&step.action)).count();
    let sentences = count_steps(|action| matches!(action, StepAction::Say(_)));
    let questions = count_steps(|action| matches!(action, StepAction::Predict { .. }));
    // An answer and its explanation are hidden in the same element.
    assert_eq!(count("li", "data-at"), sentences);
    assert_eq!(
        (count("fieldset", ""), count("details", "data-at")),
        (questions, questions)
    );
    assert_eq!(count("label", "right"), questions);
    assert_eq!(count("input", "type=\"radio\""), 6);
    assert!(
        count("figure", "still") + count("figure", "compared") >= sentences,
        "each sentence has its picture"
    );
    assert_eq!(
        (count("script", ""), count("img", ""), count("iframe", "")),
        (0, 0, 0)
    );
    let elsewhere = Regex::new(r"https?:|url\(|@import|fetch")
        .expect("a pattern")
        .find(&page);
    assert_eq!(elsewhere.map(|found| found.as_str()), None);
}

#[test]
fn a_sentence_that_compares_two_runs_has_both_below_it() {
    let page = printed("handout tests/cases/scripts/handout-compare.yaml --format html");
    let figures = elements(&page)
        .into_iter()
        .filter(|(name, with)| name == "figure" && with.contains("compared"));
    assert_eq!(figures.count(), 2);
    for seed in sample(0..20, 20) {
        let handout = |how: &str| {
            printed(&format!(
                "handout tests/cases/scripts/handout-compare.yaml --seed {seed}{how}"
            ))
        };
        let sheets = handout("") + &handout(" --answers");
        assert!(
            sheets.contains("with QUORUM for both") && sheets.contains("with ALL for both"),
            "{sheets}"
        );
        let stale = Regex::new(r"stale reads +1 +│ +stale reads +0").expect("a pattern");
        assert_eq!(stale.find_iter(&sheets).count(), 2, "{sheets}");
    }
}

/// Every link on the page points to one of its moments, and every part of the drawing is visible
/// for at least one moment.
#[test]
fn every_moment_that_the_page_speaks_of_is_in_it() {
    let all = |pattern: &str| -> Vec<String> {
        let pattern = Regex::new(pattern).expect("a pattern");
        pattern
            .captures_iter(&FIRST_PAGE)
            .map(|found| found[1].to_owned())
            .collect()
    };
    let names = all(r#"data-names="([^"]*)""#).concat();
    let names: Vec<&str> = names.split(' ').collect();
    assert!(
        names.len() > 50 && names.contains(&"0s") && names.contains(&"86402s"),
        "{names:?}"
    );
    let addresses = all(r##"href="#t=([^"]*)""##);
    assert!(addresses.len() > 12, "{addresses:?}");
    assert_eq!(
        addresses
            .iter()
            .find(|address| !names.contains(&&***address)),
        None
    );
    let moments = all(r#"data-at="(\d+)""#)
        .into_iter()
        .map(|at| at.parse::<usize>().expect("a number"));
    assert!(moments.max() < Some(names.len()));
    for part in all(r#"data-s="([^"]*)""#) {
        let (from, to) = part.split_once(' ').expect("two numbers");
        let from: usize = from.parse().expect("a number");
        let to: usize = to.parse().expect("a number");
        assert!(from < to && to <= names.len(), "{part}");
    }
}
