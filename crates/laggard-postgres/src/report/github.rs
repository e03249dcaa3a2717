//! The report as workflow commands, which GitHub Actions shows at the lines of a pull request.

use std::path::Path;

use super::entries::{Race, Report};
use crate::sql::Frame;

impl Report {
    /// Returns an annotation for each entry that is neither accepted nor handled. `folder`
    /// leads from the root of the repository to the folder in which the run began.
    pub fn to_github_annotations(&self, folder: &Path) -> String {
        let of_race = |level, race: &Race| {
            let title = "A race with the read replica";
            annotation(level, title, &race.place, &race.to_string(), folder)
        };
        let gaps = self.gaps().map(|entry| {
            let title = "A read at the replica was not judged";
            annotation("error", title, &entry.place, &entry.to_string(), folder)
        });
        let errors = self
            .failures()
            .map(|race| of_race("error", race))
            .chain(gaps);
        let doubtful = self.doubtful.iter().filter(|race| !race.is_accepted);
        errors
            .chain(doubtful.map(|race| of_race("warning", race)))
            .collect()
    }
}

fn annotation(level: &str, title: &str, place: &[Frame], text: &str, folder: &Path) -> String {
    let mut properties = Vec::new();
    if let Some(frame) = Frame::nearest_in_project(place) {
        let file = escape(&folder.join(&frame.file).to_string_lossy());
        properties.push(format!(
            "file={}",
            file.replace(':', "%3A").replace(',', "%2C")
        ));
        properties.extend(frame.line.map(|line| format!("line={line}")));
    }
    properties.push(format!("title={title}"));
    format!(
        "::{level} {}::{}\n",
        properties.join(","),
        escape(text.trim_end())
    )
}

fn escape(text: &str) -> String {
    text.replace('%', "%25").replace('\n', "%0A")
}
