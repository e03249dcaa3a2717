//! Finds a runtime's own error message in what a process has written to standard error.

/// The longest message, in characters.
const MAX_MESSAGE_CHARS: usize = 300;
/// The last line of Java's launcher, after the errors of its compiler.
const COMPILATION_FAILED: &str = "error: compilation failed";
/// The beginnings of the lines with which runtimes close their report of an error.
const CLOSING_LINES: [&str; 6] = [
    "}",
    "Node.js v",
    "(Use `node --trace-",
    "Extension modules:",
    "note: run with `RUST_BACKTRACE",
    "Aborted",
];

/// Returns the line that says why the process has ended. That is the last one, unless a stack trace
/// follows the message.
pub(crate) fn error_message(complaint: &str) -> Option<String> {
    let mut lines = complaint.lines().filter(|line| !line.trim().is_empty());
    let last = lines.clone().next_back()?;
    let message = if last == COMPILATION_FAILED {
        // The later errors often follow from the first.
        lines.find(|line| line.contains(": error: "))
    } else if is_trace(last) {
        let mut statements = lines.filter(|line| !is_trace(line));
        let named = statements.clone().rfind(|line| names_error(line));
        named.or_else(|| statements.next_back())
    } else {
        None
    };
    let message = message.unwrap_or(last).trim();
    let message = message.strip_prefix("Caused by: ").unwrap_or(message);
    Some(message.chars().take(MAX_MESSAGE_CHARS).collect())
}

/// Returns true for a frame of a stack trace, and for the lines that follow one.
fn is_trace(line: &str) -> bool {
    let is_native_frame = line
        .split_once(": 0x")
        .is_some_and(|(number, _)| number.parse::<u32>().is_ok());
    is_native_frame
        || line.starts_with(char::is_whitespace)
        || CLOSING_LINES.iter().any(|start| line.starts_with(start))
}

/// Returns true for a line such as `TypeError: …`, `Error [ERR_X]: …` or `FATAL ERROR: …`.
fn names_error(line: &str) -> bool {
    let kind = line.split(": ").next().unwrap_or(line).to_lowercase();
    let endings = ["error", "error]", "exception", "panic"];
    let mut words = kind.split(' ');
    kind == "caused by" || words.any(|word| endings.iter().any(|ending| word.ends_with(ending)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_message_is_found_above_a_trace_and_an_older_error_is_not_taken_for_it() {
        for (complaint, expected) in [
            ("\n", None),
            ("Error: retrying\ngiving up\n", Some("giving up")),
            (
                "Traceback (most recent call last):\n  File \"r\", line 2\nKeyError: 'x'\n",
                Some("KeyError: 'x'"),
            ),
            (
                "panic: no peers\n\ngoroutine 1 [running]:\nmain.main()\n\t/r.go:4 +0x25\n",
                Some("panic: no peers"),
            ),
            (
                "thread 'main' panicked at r.rs:2:5:\nno peers\nnote: run with `RUST_BACKTRACE=1`\n",
                Some("no peers"),
            ),
            (
                "FATAL ERROR: out of memory\n----- Native stack trace -----\n\n 9: 0x1 a\n10: 0x2 b\n",
                Some("FATAL ERROR: out of memory"),
            ),
        ] {
            assert_eq!(error_message(complaint).as_deref(), expected);
        }
    }
}
