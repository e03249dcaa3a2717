//! Records the screen as asciicast version 2, which has a header and then a line for each
//! frame. Each line is complete in itself, so a recording that a crash cuts short still plays.
//!
//! ```text
//! {"version":2,"width":80,"height":24,…}
//! [1.500000,"o","…"]   seconds since the start
//! [2.000000,"m","What will bob read?"]            a marker      "r": resized
//! ```

use std::time::Duration;

use ratatui::layout::Size;

/// Formats the lines of one recording.
#[derive(Debug, Clone, Default)]
pub struct AsciicastWriter {
    last: Duration,
}

impl AsciicastWriter {
    /// Returns the first line. The recorded terminal is one row taller than the screen, which
    /// leaves room for the cursor at the end.
    pub fn header(size: Size, title: &str) -> String {
        let width = size.width;
        let height = size.height.saturating_add(1);
        let header = serde_json::json!({
            "version": 2, "width": width, "height": height, "title": title,
            "env": {"TERM": "xterm-256color"},
        });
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
        self.last = at;
        let seconds = at.as_secs();
        let micros = at.subsec_micros();
        format!(
            "[{seconds}.{micros:06},\"{code}\",{}]\n",
            serde_json::Value::from(data)
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lines() -> Vec<serde_json::Value> {
        let mut cast = AsciicastWriter::default();
        let mut text = AsciicastWriter::header(Size::new(80, 24), "a \"title\"");
        text += &cast.output(Duration::from_millis(1_500), b"\x1b[2Jhello \xe2\x96\xb2");
        text += &cast.marker(Duration::from_secs(2), "What now?");
        text += &cast.resized(Duration::from_secs(1), Size::new(100, 30));
        text.lines()
            .map(|line| serde_json::from_str(line).expect("JSON"))
            .collect()
    }

    #[test]
    fn time_counts_from_the_start() {
        let lines = lines();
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
    fn a_marker_comes_after_its_frame() {
        let mut cast = AsciicastWriter::default();
        let picture = cast.output(Duration::from_secs(1), b"a question");
        let marker = cast.marker(Duration::from_secs(1), "a question");
        assert!(
            picture.starts_with("[1.000000,") && marker.starts_with("[1.001000,"),
            "{picture}{marker}"
        );
    }
}
