//! `laggard export --format cast`: what a terminal shows at each marker of a recording.

use std::num::NonZero;

use laggard_testkit::{random_preset, rng, runs, seeds};
use rand::{RngExt as _, seq::IndexedRandom as _};
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

/// Returns a recording of the default preset.
pub(crate) fn export() -> String {
    laggard("export favorite-color --format cast --size 80x24".split(' ')).printed()
}

/// Returns the frames that a terminal shows at each marker of a recording and at its end, and the
/// labels of the markers.
pub(crate) fn moments(recording: &str) -> (Vec<String>, Vec<String>) {
    let side = |cells| NonZero::new(cells).expect("a size above zero");
    let mut terminal = vt100::Parser::new(side(25), side(80), 0);
    let shown = |terminal: &vt100::Parser| {
        let rows: Vec<String> = terminal
            .screen()
            .contents()
            .lines()
            .map(|row| row.trim_end().to_owned())
            .collect();
        rows.join("\n").trim_end().to_owned()
    };
    let mut frames = Vec::new();
    let mut labels = Vec::new();
    for line in recording.lines().skip(1) {
        let event: Value = serde_json::from_str(line).expect("JSON");
        let data = event[2].as_str().expect("text");
        match event[1].as_str() {
            Some("o") => {
                terminal.process(data.as_bytes());
                let cells = (0..25).flat_map(|row| (0..80).map(move |column| (row, column)));
                let mut cells =
                    cells.filter_map(|(row, column)| terminal.screen().cell(row, column));
                assert!(
                    !cells.any(|cell| cell.bold() && cell.dim()),
                    "bold and dim at once"
                );
            }
            Some("m") => {
                labels.push(data.to_owned());
                frames.push(shown(&terminal));
            }
            _ => panic!("{line}"),
        }
    }
    assert!(!terminal.screen().hide_cursor(), "the cursor is back");
    assert_eq!(
        terminal.screen().cursor_position(),
        (24, 0),
        "below the picture"
    );
    frames.push(shown(&terminal));
    (frames, labels)
}

#[test]
fn each_marker_of_a_recording_has_the_frame_with_its_sentence() {
    let (frames, labels) = moments(&export());
    assert_eq!(labels.len(), 5);
    for (label, picture) in labels.iter().zip(&frames) {
        let words = picture
            .replace('\n', " ")
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ");
        assert!(words.contains(label), "{label}\n{picture}");
    }
    let asked = labels
        .iter()
        .position(|label| label.ends_with('?'))
        .expect("a question");
    assert!(
        !frames[asked].contains("Ben read"),
        "asked before it is answered\n{}",
        frames[asked]
    );
    assert!(
        frames.last().is_some_and(|last| last.contains("4.0 s")),
        "{frames:?}"
    );
}

/// Returns the label of each marker, and the time at which the recording ends.
fn markers(recording: &str) -> (Vec<String>, f64) {
    let events = recording.lines().skip(1);
    let events: Vec<Value> = events
        .map(|it| serde_json::from_str(it).expect("JSON"))
        .collect();
    let times: Vec<f64> = events
        .iter()
        .map(|it| it[0].as_f64().expect("a time"))
        .collect();
    assert!(times.is_sorted());
    let markers = events.iter().filter(|event| event[1] == "m");
    let labels = markers.map(|event| event[2].as_str().expect("text").to_owned());
    (labels.collect(), times[times.len() - 1])
}

#[test]
fn a_recording_of_a_random_preset_has_a_marker_for_each_sentence() {
    let mut rng = rng();
    for seed in seeds(runs(2, 40)) {
        let mut sentences = Vec::new();
        let mut lines = Vec::new();
        let mut is_in_script = false;
        for line in random_preset(seed).lines() {
            if is_in_script && line.starts_with("  - ") && rng.random_bool(0.4) {
                let wait = ["0s", "70ms", "2s", "25s", "11min"]
                    .choose(&mut rng)
                    .expect("one");
                let sentence = format!("Sentence {}.", sentences.len());
                lines.push(format!("  - {{say: {sentence}, after: {wait}}}"));
                sentences.push(sentence);
            }
            is_in_script = line == "script:" || (is_in_script && line.starts_with(' '));
            lines.push(line.to_owned());
        }
        let preset = lines.join("\n");
        let mut command = laggard("export - --format cast --size 60x18".split(' '));
        let (labels, _) = markers(&command.write_stdin(preset.clone()).printed());
        assert_eq!(labels, sentences, "{preset}");
    }
}

#[test]
fn a_recording_skips_a_wait_of_hours_and_its_clock_shows_that() {
    let recording =
        laggard("export mariadb-zero-lag --format cast --size 80x24".split(' ')).printed();
    let (labels, length) = markers(&recording);
    assert_eq!(labels.len(), 4);
    assert!(length < 90.0, "{length} s");
    let (frames, _) = moments(&recording);
    let header = frames[frames.len() - 1].lines().next().expect("a header");
    assert!(header.contains(" h"), "{header}");
}
