//! Records the screen as asciicast, version 2 or 3, which has a header and then a line for each
//! frame. Each line is complete in itself, so a recording that a crash cuts short still plays.
//!
//! ```text
//! {"version":2,"width":80,"height":24,…}      version 3: {"version":3,"term":{"cols":80,"rows":24},…}
//! [1.500000,"o","…"]   seconds since the start     version 3: since the line before
//! [2.000000,"m","What will bob read?"]            a marker      "r": resized
//! ```

use std::time::Duration;

use ratatui::layout::Size;
use strum::{IntoStaticStr, VariantArray};

/// The file format.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Default, clap::ValueEnum, IntoStaticStr, VariantArray,
)]
pub enum AsciicastVersion {
    /// asciicast 2
    #[default]
    #[value(name = "v2")]
    #[strum(serialize = "asciicast 2")]
    Two,
    /// asciicast 3
    #[value(name = "v3")]
    #[strum(serialize = "asciicast 3")]
    Three,
}

impl AsciicastVersion {
    /// Returns the name in the command palette.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Formats the lines of one recording.
#[derive(Debug, Clone)]
pub struct AsciicastWriter {
    version: AsciicastVersion,
    last: Duration,
}

impl AsciicastWriter {
    /// Returns a writer for this version of the format.
    pub fn new(version: AsciicastVersion) -> Self {
        Self {
            version,
            last: Duration::ZERO,
        }
    }

    /// Returns the first line. The recorded terminal is one row taller than the screen, which
    /// leaves room for the cursor at the end.
    pub fn header(&self, size: Size, title: &str) -> String {
        let width = size.width;
        let height = size.height.saturating_add(1);
        let header = match self.version {
            AsciicastVersion::Two => serde_json::json!({
                "version": 2, "width": width, "height": height, "title": title,
                "env": {"TERM": "xterm-256color"},
            }),
            AsciicastVersion::Three => serde_json::json!({
                "version": 3, "term": {"cols": width, "rows": height, "type": "xterm-256color"}, "title": title,
            }),
        };
        format!("{header}\n")
    }

    /// Returns the last line. It shows the cursor below the screen, where a shell would continue.
    pub fn end(&mut self, at: Duration, size: Size) -> String {
        self.output(
            at,
            format!("\x1b[m\x1b[{};1H\r\n\x1b[?25h", size.height).as_bytes(),
        )
    }

    /// Returns the line for bytes that were written to the terminal at the time `at`.
    pub fn output(&mut self, at: Duration, bytes: &[u8]) -> String {
        self.line(at, "o", &String::from_utf8_lossy(bytes))
    }

    /// Returns the line for a change of the terminal's size.
    pub fn resized(&mut self, at: Duration, size: Size) -> String {
        self.line(
            at,
            "r",
            &format!("{}x{}", size.width, size.height.saturating_add(1)),
        )
    }

    /// Returns the line for a marker, to which a player can jump. The marker is at least a
    /// millisecond after the previous output, so that rounding cannot move it before that output.
    pub fn marker(&mut self, at: Duration, label: &str) -> String {
        self.line(at.max(self.last + Duration::from_millis(1)), "m", label)
    }

    fn line(&mut self, at: Duration, code: &str, data: &str) -> String {
        // Time never goes back in a recording.
        let at = at.max(self.last);
        let timestamp = match self.version {
            AsciicastVersion::Two => at,
            AsciicastVersion::Three => at.saturating_sub(self.last),
        };
        self.last = at;
        let seconds = timestamp.as_secs();
        let micros = timestamp.subsec_micros();
        format!(
            "[{seconds}.{micros:06},\"{code}\",{}]\n",
            serde_json::Value::from(data)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines(version: AsciicastVersion) -> Vec<serde_json::Value> {
        let mut cast = AsciicastWriter::new(version);
        let mut text = cast.header(Size::new(80, 24), "a \"title\"");
        text += &cast.output(Duration::from_millis(1_500), b"\x1b[2Jhello \xe2\x96\xb2");
        text += &cast.marker(Duration::from_secs(2), "What now?");
        text += &cast.resized(Duration::from_secs(1), Size::new(100, 30));
        text.lines()
            .map(|line| serde_json::from_str(line).expect("JSON"))
            .collect()
    }

    #[test]
    fn version_two_counts_from_the_start() {
        let lines = lines(AsciicastVersion::Two);
        assert_eq!(lines[0]["version"], 2);
        assert_eq!(lines[0]["width"], 80);
        assert_eq!(lines[0]["title"], "a \"title\"");
        assert_eq!(lines[1], serde_json::json!([1.5, "o", "\u{1b}[2Jhello ▲"]));
        assert_eq!(lines[2], serde_json::json!([2.0, "m", "What now?"]));
        assert_eq!(
            lines[3],
            serde_json::json!([2.0, "r", "100x31"]),
            "time does not go back"
        );
    }

    #[test]
    fn version_three_counts_from_the_line_before() {
        let lines = lines(AsciicastVersion::Three);
        assert_eq!(lines[0]["version"], 3);
        assert_eq!(lines[0]["term"]["cols"], 80);
        let times: Vec<f64> = lines[1..]
            .iter()
            .map(|line| line[0].as_f64().expect("a number"))
            .collect();
        assert_eq!(times, [1.5, 0.5, 0.0]);
    }

    #[test]
    fn a_marker_comes_after_its_frame() {
        let mut cast = AsciicastWriter::new(AsciicastVersion::Two);
        let picture = cast.output(Duration::from_secs(1), b"a question");
        let marker = cast.marker(Duration::from_secs(1), "a question");
        assert!(
            picture.starts_with("[1.000000,") && marker.starts_with("[1.001000,"),
            "{picture}{marker}"
        );
    }
}
