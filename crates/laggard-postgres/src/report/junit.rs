//! The report in the XML format of `JUnit`, which CI services display.

use quick_junit::{NonSuccessKind, TestCase, TestCaseStatus, TestSuite};

use super::{
    entries::{NotJudged, Race, RaceVerdict, Report},
    text::shorten,
};
use crate::sql::Frame;

impl Report {
    /// Returns one test case for each race and each use that was not judged. An inconclusive run
    /// has a case with an error.
    pub fn to_junit(&self) -> String {
        let failure = || TestCaseStatus::non_success(NonSuccessKind::Failure);
        let mut suite = TestSuite::new("laggard");
        for race in self.failures() {
            suite.add_test_case(race_case(race, failure()));
        }
        for entry in self.gaps() {
            suite.add_test_case(gap_case(entry, failure()));
        }
        let accepted = self.races.iter().filter(|race| race.is_accepted);
        for race in accepted.chain(&self.doubtful) {
            suite.add_test_case(race_case(race, TestCaseStatus::skipped()));
        }
        suite.add_test_case(self.conclusion_case());

        let mut report = quick_junit::Report::new("laggard");
        report.add_test_suite(suite);
        report.to_string().expect("writing to memory cannot fail")
    }

    fn conclusion_case(&self) -> TestCase {
        let mut status = TestCaseStatus::success();
        if !matches!(self.verdict, RaceVerdict::Races | RaceVerdict::NoRaces) {
            status = TestCaseStatus::non_success(NonSuccessKind::Error);
            status.set_description(self.to_string());
        }
        case("the reads at the replica were checked", None, status)
    }
}

fn race_case(race: &Race, mut status: TestCaseStatus) -> TestCase {
    status.set_message(race.headline());
    status.set_description(race.to_string());
    // CI services merge cases with the same name.
    let name = format!("{} ({})", shorten(&race.read), race.fingerprint);
    case(&name, Frame::nearest_in_project(&race.place), status)
}

fn gap_case(entry: &NotJudged, mut status: TestCaseStatus) -> TestCase {
    status.set_message(format!("not judged: {}", entry.headline()));
    status.set_description(entry.to_string());
    let name = format!("{} ({})", shorten(&entry.read), entry.fingerprint);
    case(&name, Frame::nearest_in_project(&entry.place), status)
}

fn case(name: &str, place: Option<&Frame>, status: TestCaseStatus) -> TestCase {
    let mut case = TestCase::new(name, status);
    case.set_classname("stale reads");
    if let Some(frame) = place {
        case.extra.insert("file".into(), frame.file.as_str().into());
        if let Some(line) = frame.line {
            case.extra.insert("line".into(), line.to_string().into());
        }
    }
    case
}
