//! No verdict or figure rests on a part of the input: one law for every format of histories,
//! exercises and latencies.

mod samples;

use std::ops::Range;

use laggard_history::{ObjectModel, formats};
use laggard_practice::exercise::{Exercise, clocks::ClockExercise};
use laggard_preset::{
    file::LatencyUnit,
    latencies::{FORMATS, FormatSupport, LatencyError, Measurement},
};
use laggard_testkit::{rng, runs};
use rand::seq::IndexedRandom as _;
use regex_lite::Regex;

/// What a reader makes of a text.
#[derive(Debug)]
enum Reading {
    Read {
        /// Everything on which a verdict or a figure depends.
        result: String,
        /// What the reader says it has ignored.
        remarks: String,
    },
    Refused(String),
    /// The text no longer has the signs of its format.
    NotRecognised,
}

/// Replaces `place` by a foreign word, which is added if the place is empty.
struct Change {
    place: Range<usize>,
    line: usize,
}

/// Returns a sample without its marks, and all changes outside its free text, which is in `«…»`.
fn changes(marked: &str) -> (String, Vec<Change>) {
    let word_or_gap = Regex::new(r"(?m)\b[A-Za-z_]\w+|\bf\b|\s|\A").expect("a pattern");
    let mut text = String::new();
    let mut changes = Vec::new();
    for (index, part) in marked.split(['«', '»']).enumerate() {
        if index % 2 == 1 {
            text.push_str(part);
            continue;
        }
        for found in word_or_gap.find_iter(part) {
            let start = text.len() + found.start();
            let is_gap = found.as_str().trim().is_empty();
            let before = &part[..found.start()];
            let line = text.matches('\n').count() + before.matches('\n').count() + 1;
            if !is_gap {
                changes.push(Change {
                    place: start..start + found.len(),
                    line,
                });
            } else if !found.is_empty() || index == 0 && !part.is_empty() {
                changes.push(Change {
                    place: start..start,
                    line,
                });
            }
            if found.as_str() == "\n" && found.end() < part.len() {
                changes.push(Change {
                    place: start + 1..start + 1,
                    line: line + 1,
                });
            }
        }
        text += part;
    }
    (text, changes)
}

/// Asserts that a foreign word is used as a name or a value, or is named as ignored while the
/// result stays the same, or gets an error that names it or its line.
fn assert_read_whole(marked: &str, read: impl Fn(&str) -> Reading) {
    let (text, changes) = changes(marked);
    let clean = match read(&text) {
        Reading::Read { result, remarks } if remarks.is_empty() => result,
        other => panic!("{text}\nis no clean sample: {other:?}"),
    };
    let mut rng = rng();
    for _ in 0..runs(600, 3_000) {
        let Change { place, line } = changes.choose(&mut rng).expect("a change");
        let word = *["zed", "oops"].choose(&mut rng).expect("a word");
        let gap = if place.is_empty() { " " } else { "" };
        let input = [&text[..place.start], gap, word, gap, &text[place.end..]].concat();
        let names_place = |message: &str| {
            let lines = message.split("line ").skip(1);
            let mut numbers = lines.filter_map(|rest| rest.split(|c: char| !c.is_numeric()).next());
            message.contains(word) || numbers.any(|number| number.parse() == Ok(*line))
        };
        let reading = read(&input);
        let is_accounted_for = match &reading {
            Reading::Read { result, remarks } => {
                result.contains(word) || *result == clean && names_place(remarks)
            }
            Reading::Refused(message) => names_place(message),
            Reading::NotRecognised => *line == 1,
        };
        assert!(
            is_accounted_for,
            "{input}\nchanged in line {line}: {reading:?}"
        );
    }
}

fn read_history(text: &str) -> Reading {
    let read = formats::read(text.as_bytes(), None).and_then(|recording| {
        let remarks = recording.ignored.iter();
        let remarks = remarks.map(|part| format!("{} in line {}. ", part.what, part.line));
        let remarks = remarks.collect::<Vec<_>>().concat();
        let skipped = recording.skipped;
        let history = formats::build_history(recording, ObjectModel::CasRegister, None)?;
        let result = format!("{:?} {:?} {skipped}", history.objects, history.counts);
        Ok(Reading::Read { result, remarks })
    });
    read.unwrap_or_else(|error| Reading::Refused(error.to_string()))
}

fn read_exercise(text: &str) -> Reading {
    let read = match Exercise::read("test", text) {
        Ok(exercise) => Ok(format!("{exercise:?}")),
        Err(_) if ClockExercise::is_meant(text) => {
            ClockExercise::read("test", text).map(|exercise| format!("{exercise:?}"))
        }
        Err(errors) => Err(errors),
    };
    match read {
        Ok(result) => Reading::Read {
            result,
            remarks: String::new(),
        },
        // The rest of the report quotes the text.
        Err(errors) => {
            let report = errors.to_string();
            let (_, place) = report.split_once("test:").expect("a place");
            Reading::Refused(format!("line {}", place.lines().next().unwrap_or_default()))
        }
    }
}

/// Reads all series of a text that is meant to have the format `name`.
fn read_latencies(name: &str, text: &str) -> Reading {
    let parse = |series: Option<&str>| match Measurement::parse(text, None, series) {
        Err(LatencyError::UnitMissing(_)) => {
            Measurement::parse(text, Some(LatencyUnit::Us), series)
        }
        other => other,
    };
    let all = match parse(None) {
        Err(LatencyError::SeriesUnclear(names)) => names.iter().map(|it| parse(Some(it))).collect(),
        one => one.map(|one| vec![one]),
    };
    match all {
        Ok(mut all) => {
            let notes = all
                .iter_mut()
                .flat_map(|one| std::mem::take(&mut one.series.notes));
            let remarks = notes.filter(|note| note.starts_with("Ignored")).collect();
            Reading::Read {
                result: format!("{all:?}"),
                remarks,
            }
        }
        Err(LatencyError::UnknownFormat) => Reading::NotRecognised,
        Err(LatencyError::Damaged { format, .. }) if format != name => Reading::NotRecognised,
        Err(error) => Reading::Refused(error.to_string()),
    }
}

#[test]
fn a_history_is_read_whole_or_refused() {
    for sample in samples::HISTORIES {
        assert_read_whole(sample, read_history);
    }
}

#[test]
fn an_exercise_is_read_whole_or_refused() {
    for sample in samples::EXERCISES {
        assert_read_whole(sample, read_exercise);
    }
}

#[test]
fn latencies_are_read_whole_or_refused() {
    let readable = FORMATS
        .iter()
        .filter(|it| matches!(it.support, FormatSupport::Read { .. }));
    for format in readable {
        let mut samples = samples::LATENCIES
            .iter()
            .filter(|(name, _)| *name == format.name)
            .peekable();
        assert!(samples.peek().is_some(), "{} has no sample", format.name);
        for (_, sample) in samples {
            assert_read_whole(sample, |text| read_latencies(format.name, text));
        }
    }
}

/// Names and values stay as they are, because they stand in `«…»` or are single letters.
#[test]
fn the_words_of_a_format_are_read_in_any_letter_case() {
    let word = Regex::new(r"\b[A-Za-z_]\w+").expect("a pattern");
    let check = |marked: &str, read: &dyn Fn(&str) -> Reading| {
        let parts = marked.split(['«', '»']).enumerate();
        let loud = parts.map(|(index, part)| match index % 2 {
            0 => word.replace_all(part, |found: &regex_lite::Captures| found[0].to_uppercase()),
            _ => part.into(),
        });
        let [clean, loud] = [changes(marked).0, loud.collect()]
            .map(|text| format!("{:?}", read(&text)).to_lowercase());
        assert_eq!(loud, clean, "{marked}");
    };
    for sample in samples::HISTORIES {
        check(sample, &read_history);
    }
    for sample in samples::EXERCISES {
        check(sample, &read_exercise);
    }
    // The standards of metrics make the case of their names significant.
    let is_metrics =
        |name: &str| name.starts_with("Prometheus") || name.starts_with("OpenTelemetry");
    for (name, sample) in samples::LATENCIES
        .iter()
        .filter(|(name, _)| !is_metrics(name))
    {
        check(sample, &|text| read_latencies(name, text));
    }
}
