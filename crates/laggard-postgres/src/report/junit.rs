//! The report in the XML format of `JUnit`, which CI services display.

use super::{
    entries::{NotJudged, Race, Report, Verdict},
    text::shorten,
};
use crate::sql::Frame;

impl Report {
    /// Returns one test case for each race and each use that was not judged. An inconclusive run
    /// has a case with an error.
    pub fn to_junit(&self) -> String {
        let mut cases: Vec<String> = self
            .failures()
            .map(|race| race_case("failure", race))
            .collect();
        cases.extend(self.gaps().map(gap_case));
        let failures = cases.len();
        let accepted = self.races.iter().filter(|race| race.is_accepted);
        cases.extend(
            accepted
                .chain(&self.doubtful)
                .map(|race| race_case("skipped", race)),
        );
        let skipped = cases.len() - failures;

        let is_conclusive = matches!(self.verdict, Verdict::Races | Verdict::NoRaces);
        let outcome = if is_conclusive {
            String::new()
        } else {
            format!("<error>{}</error>", escape(&self.to_string()))
        };
        cases.push(case(
            "the reads at the replica were checked",
            None,
            &outcome,
        ));

        format!(
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n\
             <testsuite name=\"laggard\" tests=\"{}\" failures=\"{failures}\" errors=\"{}\" \
             skipped=\"{skipped}\">\n{}</testsuite>\n",
            cases.len(),
            u8::from(!is_conclusive),
            cases.concat(),
        )
    }
}

fn race_case(element: &str, race: &Race) -> String {
    let outcome = format!(
        "<{element} message=\"{}\">{}</{element}>",
        escape(&race.headline()),
        escape(&race.to_string())
    );
    // CI services merge cases with the same name.
    let name = format!("{} ({})", shorten(&race.read), race.fingerprint);
    case(&name, Frame::nearest_in_project(&race.place), &outcome)
}

fn gap_case(entry: &NotJudged) -> String {
    let outcome = format!(
        "<failure message=\"not judged: {}\">{}</failure>",
        escape(&entry.headline()),
        escape(&entry.to_string())
    );
    let name = format!("{} ({})", shorten(&entry.read), entry.fingerprint);
    case(&name, Frame::nearest_in_project(&entry.place), &outcome)
}

fn case(name: &str, place: Option<&Frame>, outcome: &str) -> String {
    let mut attributes = vec![format!("name=\"{}\"", escape(name))];
    if let Some(frame) = place {
        attributes.push(format!("file=\"{}\"", escape(&frame.file)));
        attributes.extend(frame.line.map(|line| format!("line=\"{line}\"")));
    }
    format!(
        "  <testcase classname=\"stale reads\" {}>{outcome}</testcase>\n",
        attributes.join(" ")
    )
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}
