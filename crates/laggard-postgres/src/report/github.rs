//! The report as workflow commands, which GitHub Actions shows at the lines of a pull request.

use std::path::Path;

use super::entries::{Race, Report};
use crate::sql::Frame;

impl Report {
    /// Returns an annotation for each race and each doubtful entry that is not accepted. `folder`
    /// leads from the root of the repository to the folder in which the run began.
    pub fn to_github_annotations(&self, folder: &Path) -> String {
        let errors = self
            .failures()
            .map(|race| annotation("error", race, folder));
        let doubtful = self.doubtful.iter().filter(|race| !race.is_accepted);
        errors
            .chain(doubtful.map(|race| annotation("warning", race, folder)))
            .collect()
    }
}

fn annotation(level: &str, race: &Race, folder: &Path) -> String {
    let mut properties = Vec::new();
    if let Some(frame) = Frame::nearest_in_project(&race.place) {
        let file = escape(&folder.join(&frame.file).to_string_lossy());
        properties.push(format!(
            "file={}",
            file.replace(':', "%3A").replace(',', "%2C")
        ));
        properties.extend(frame.line.map(|line| format!("line={line}")));
    }
    properties.push("title=A race with the read replica".to_owned());
    format!(
        "::{level} {}::{}\n",
        properties.join(","),
        escape(race.to_string().trim_end())
    )
}

fn escape(text: &str) -> String {
    text.replace('%', "%25").replace('\n', "%0A")
}
