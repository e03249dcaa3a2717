//! The lines that a session prints.

use laggard_support::text::is_unsafe_to_show;

/// A callback that receives the answer, one line at a time.
pub(in crate::tui) type LineOutput<'a> = &'a mut dyn FnMut(&str);

/// Passes each line of `text` to `say` as plain text.
pub(super) fn say_plain_lines(text: &str, say: LineOutput<'_>) {
    for line in text.lines() {
        say(&to_plain_text(line));
    }
}

/// Removes control characters, and replaces the symbols that a screen reader cannot say with ASCII.
fn to_plain_text(text: &str) -> String {
    let mut plain = String::new();
    for character in text.chars() {
        match character {
            '→' => plain += "->",
            '–' | '−' => plain += "-",
            '×' => plain += "x",
            '…' => plain += "...",
            '·' => plain += ".",
            '≤' => plain += "<=",
            '≥' => plain += ">=",
            control if is_unsafe_to_show(control) => {}
            other => plain.push(other),
        }
    }
    plain
}
