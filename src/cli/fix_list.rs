//! Prints the named fixes, as `laggard run --why` and `laggard cures` both show them.

use std::fmt::Write as _;

use laggard_explain::fixes::{FixRemark, FixReport, TestedFix};
use laggard_term::{
    paint::{cells, wrap_indented},
    shell::{Shell, set_options},
};
use unicode_width::UnicodeWidthStr as _;

/// The list is wrapped at this width, wherever it is printed.
pub(super) const WIDTH: usize = 80;
const INDENT: &str = "   ";

/// Returns the named fixes under their heading, or else the sentence that says why there are none.
/// `first_options` are printed before the `--set` options of each fix.
pub(super) fn fix_list(report: &FixReport, first_options: &[String]) -> String {
    if let Some(apology) = report.apology() {
        return wrapped("", &apology, "");
    }
    if report.named.is_empty() {
        return String::new();
    }
    let mut text = format!("{}:\n", report.heading());
    for (number, tested) in (1..).zip(&report.named) {
        if let Some(subheading) = report.subheading(number - 1) {
            let _ = writeln!(text, "{subheading}:");
        }
        text += &wrapped(&format!("{number}. "), &tested.fix.full_title(), INDENT);
        text += &labelled("Cost", &tested.price_remark());
        text += &labelled("Does not prevent", &tested.leaves_open_remark());
        text += &option_lines(tested, first_options);
    }
    text
}

/// Returns `remark` after `label`. The line breaks between the sentences, unless that would take an
/// extra line.
fn labelled(label: &str, remark: &FixRemark<'_>) -> String {
    let whole = wrapped(INDENT, &format!("{label}: {remark}"), INDENT);
    let Some(in_this_run) = &remark.in_this_run else {
        return whole;
    };
    let general = format!("{label}: {}", remark.general);
    let apart = wrapped(INDENT, &general, INDENT) + &wrapped(INDENT, in_this_run, INDENT);
    if apart.lines().count() > whole.lines().count() {
        whole
    } else {
        apart
    }
}

/// Wraps `text`. Its first line begins with `first`, and the others with `indent`.
pub(super) fn wrapped(first: &str, text: &str, indent: &str) -> String {
    let width = cells(WIDTH - first.width().max(indent.width()));
    let mut margin = first;
    let mut wrapped = String::new();
    for line in wrap_indented(text, width, "") {
        let _ = writeln!(wrapped, "{margin}{line}");
        margin = indent;
    }
    wrapped
}

/// Returns the options of a fix. They are wrapped only if the user's shell can continue a line.
pub(super) fn option_lines(tested: &TestedFix, first_options: &[String]) -> String {
    let sets = tested.fix.change.set.chunks(1).map(set_options);
    let options: Vec<String> = first_options.iter().cloned().chain(sets).collect();
    let Some(continued) = Shell::current().continuation() else {
        return format!("{INDENT}{}\n", options.join(" "));
    };
    let mut lines: Vec<String> = Vec::new();
    for (index, option) in options.iter().enumerate() {
        let is_last = index + 1 == options.len();
        let room = WIDTH - if is_last { 0 } else { continued.len() };
        match lines.last_mut() {
            Some(line) if line.width() + 1 + option.width() <= room => {
                let _ = write!(line, " {option}");
            }
            _ => lines.push(format!("{INDENT}{option}")),
        }
    }
    lines.join(&format!("{continued}\n")) + "\n"
}
