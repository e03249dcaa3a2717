//! The pictures of histories in a textbook's notation, as text and in a terminal.

use std::fmt::Write as _;

use laggard_testkit::{rng, runs};
use rand::{RngExt as _, seq::IteratorRandom as _};

use super::ends;

#[test]
fn an_operation_stands_to_the_right_of_its_causes_and_numbers_go_from_left_to_right() {
    let mut rng = rng();
    for _ in 0..runs(10, 200) {
        // Each operation has its own text, and reads only a write that was made before it.
        let mut operations: Vec<(usize, String, Option<usize>)> = Vec::new();
        for number in 0..rng.random_range(2..8) {
            let writes = (0..number).filter(|other| operations[*other].2.is_none());
            let source = match writes.choose(&mut rng) {
                Some(write) if rng.random() => Some(write),
                _ => None,
            };
            let text = match source {
                Some(write) => format!("R{number}(x){write}"),
                None => format!("W(x){number}"),
            };
            operations.push((rng.random_range(..3_usize), text, source));
        }
        let rows = operations
            .iter()
            .map(|(process, text, _)| format!("P{process}: {text}\n"));
        let report = ends(0, &["-"], &(rows.collect::<String>() + "initial: NIL"));
        let lanes = || report.lines().filter(|line| line.starts_with('P'));
        let bar = |text: &str| {
            let found = lanes().find_map(|lane| Some((lane, lane.find(&format!("{text}]"))?)));
            let (lane, at) = found.expect(&report);
            lane[..at].rfind('[').expect("a bar")..at + text.len()
        };
        for (index, (process, text, source)) in operations.iter().enumerate() {
            let previous = operations[..index]
                .iter()
                .rposition(|(other, ..)| other == process);
            for cause in previous.into_iter().chain(*source) {
                assert!(bar(&operations[cause].1).end < bar(text).start, "{report}");
            }
        }
        if report.starts_with("Sequential") {
            let column = |number| lanes().find_map(|lane| lane.find(&format!("[{number}. ")));
            let columns: Option<Vec<_>> = (1..=operations.len()).map(column).collect();
            assert!(
                columns.expect(&report).is_sorted_by(|a, b| a < b),
                "{report}"
            );
        }
    }
}

#[test]
fn bars_overlap_as_their_operations_do_and_each_has_a_moment() {
    let mut rng = rng();
    for _ in 0..runs(10, 200) {
        let mut text = String::new();
        let mut times = Vec::new();
        for value in 0..rng.random_range(1..8) {
            let start = rng.random_range(0..6);
            let end = start + rng.random_range(0..4);
            writeln!(text, "Wx{value} [{start},{end}]").expect("a string grows");
            times.push((start, end));
        }
        let report = ends(0, &["-"], &text);
        let rows: Vec<_> = report
            .lines()
            .filter(|line| line.starts_with('P'))
            .collect();
        let column = |row: usize, sign| rows[row].chars().position(|c| c == sign).expect(&report);
        for (one, (_, end)) in times.iter().enumerate() {
            assert!((column(one, '[')..column(one, ']')).contains(&column(one, '●')));
            for (other, (start, _)) in times.iter().enumerate() {
                assert_eq!(
                    column(one, ']') < column(other, '['),
                    end < start,
                    "{text}{report}"
                );
            }
        }
    }
}

#[test]
#[cfg(unix)]
fn a_terminal_of_24_rows_shows_a_bold_verdict_and_coloured_values() {
    use portable_pty::CommandBuilder;

    use crate::{binary::LAGGARD, support::pty::Pty};

    let short = "P1: W(x)a W(x)c / P2: R(x)a W(x)b / P3: R(x)a R(x)c R(x)b / P4: R(x)a R(x)b R(x)c";
    let readers: Vec<_> = (5..15).map(|number| format!("P{number}: R(x)c")).collect();
    let long = format!("{short} / {}", readers.join(" / "));
    for (history, fits) in [(short, true), (&long, false)] {
        let mut command = CommandBuilder::new(LAGGARD);
        command.args(["judge", history]);
        command.env("TERM", "xterm-256color");
        command.env_remove("NO_COLOR");
        let pty = Pty::start(command, 80, 24);
        assert_eq!(pty.wait_exit(), 0);
        let terminal = pty.look();
        let rows: Vec<String> = terminal.screen().rows(0, 80).collect();
        let verdict = rows
            .iter()
            .position(|row| row.starts_with("Causal, but not sequential."));
        let verdict = u16::try_from(verdict.expect("a verdict")).expect("one of 24 rows");
        let cell = |row, column| terminal.screen().cell(row, column).expect("a cell");
        assert!(cell(verdict, 0).bold(), "{rows:#?}");
        assert_eq!(verdict == 0, fits, "{rows:#?}");
        if fits {
            // The first row has the values a and c.
            let fills = [cell(2, 5).bgcolor(), cell(2, 15).bgcolor()];
            assert!(fills[0] != fills[1] && !fills.contains(&vt100::Color::Default));
        }
    }
}

/// Judges `history` in a terminal with colours and this many `columns`.
#[cfg(unix)]
fn judge_in_terminal(history: &str, columns: u16) -> vt100::Screen {
    use crate::{binary::LAGGARD, support::pty::Pty};

    let mut command = portable_pty::CommandBuilder::new(LAGGARD);
    command.args(["judge", history]);
    command.env("TERM", "xterm-256color");
    command.env_remove("NO_COLOR");
    let pty = Pty::start(command, columns, 100);
    assert_eq!(pty.wait_exit(), 0);
    pty.look().screen().clone()
}

#[test]
#[cfg(unix)]
fn a_cycle_names_all_its_operations_at_any_width() {
    let history = "A: Write(k, 5) Read(m) = 0 / B: Write(m, 5) Read(k) = 0";
    let mut rng = rng();
    for _ in 0..runs(3, 30) {
        let columns = rng.random_range(40..=80);
        let screen = judge_in_terminal(history, columns).contents();
        let cycle: Vec<_> = screen.lines().filter(|row| row.contains('►')).collect();
        assert!(cycle.iter().all(|row| row.ends_with('╮')), "{screen}");
        for operation in ["Write(k, 5)", "Read(m) = 0", "Write(m, 5)", "Read(k) = 0"] {
            assert!(cycle.concat().contains(operation), "{screen}");
        }
    }
}

#[test]
#[cfg(unix)]
fn bars_of_one_colour_have_a_gap_or_an_edge_between_them() {
    let mut rng = rng();
    for _ in 0..runs(4, 40) {
        let has_times: bool = rng.random();
        let mut history = String::new();
        // All bars overlap and have one of two values, so two of them often are neighbours.
        for key in 0..rng.random_range(3..6) {
            let time = if has_times { "[1,5]" } else { "" };
            let value = rng.random_range(1..3);
            writeln!(history, "W(k{key}){value} {time}").expect("a string grows");
        }
        let screen = judge_in_terminal(&history, 80);
        let fill = |row, column| screen.cell(row, column).expect("a cell").bgcolor();
        for (row, column) in (0..12).flat_map(|row| (0..80).map(move |column| (row, column))) {
            let upper = fill(row, column);
            let has_edge = screen.cell(row, column).expect("a cell").underline();
            assert!(
                has_edge || upper == vt100::Color::Default || upper != fill(row + 1, column),
                "{}",
                screen.contents()
            );
        }
    }
}
