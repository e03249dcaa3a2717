//! The report in the XML format of `JUnit`, which CI services display.

use super::{Race, Report, Verdict, text::shorten};

impl Report {
    /// Returns one test case for each race. A run that says nothing has a case with an error.
    pub fn to_junit(&self) -> String {
        let mut cases: Vec<String> = self.races.iter().map(race_case).collect();
        let is_conclusive = matches!(self.verdict, Verdict::Races | Verdict::NoRaces);
        let outcome = if is_conclusive {
            String::new()
        } else {
            format!("<error>{}</error>", escape(&self.to_string()))
        };
        cases.push(case("the reads at the replica were checked", &outcome));

        let failures = self.races.iter().filter(|race| race.is_failure()).count();
        format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
             <testsuite name=\"laggard\" tests=\"{}\" failures=\"{failures}\" errors=\"{}\" \
             skipped=\"{}\">\n{}</testsuite>\n",
            cases.len(),
            u8::from(!is_conclusive),
            self.races.len() - failures,
            cases.concat(),
        )
    }
}

fn race_case(race: &Race) -> String {
    let element = if race.is_failure() {
        "failure"
    } else {
        "skipped"
    };
    let outcome = format!(
        "<{element} message=\"{}\">{}</{element}>",
        escape(&race.headline()),
        escape(&race.to_string())
    );
    case(&shorten(&race.read), &outcome)
}

fn case(name: &str, outcome: &str) -> String {
    format!(
        "  <testcase classname=\"stale reads\" name=\"{}\">{outcome}</testcase>\n",
        escape(name)
    )
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}
