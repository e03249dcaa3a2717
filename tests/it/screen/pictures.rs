//! Screenshots and recordings, which the program saves in its working directory.

use std::num::NonZero;

use serde_json::Value;

use super::{Home, answered, quit};

/// Returns the text that a terminal shows at the end of a recording.
fn replayed(recording: &str) -> String {
    let side = |cells| NonZero::new(cells).expect("a size above zero");
    let mut terminal = vt100::Parser::new(side(24), side(80), 0);
    for line in recording.lines().skip(1) {
        let event: Value = serde_json::from_str(line).expect("each line is JSON");
        if event[1] == "o" {
            terminal.process(event[2].as_str().expect("text").as_bytes());
        }
    }
    terminal.screen().contents()
}

#[test]
fn screenshots_and_recordings_are_saved_without_overwriting() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.send(" :screenshot\r");
    pty.wait_text("Saved laggard-favorite-color-");
    pty.send(":screenshot\r");
    pty.wait_text("-2.svg");
    let pictures = home.files("");
    assert_eq!(pictures.len(), 2, "{pictures:?}");
    let picture = home.read(&pictures[0]);
    assert!(
        picture.starts_with("<svg ") && picture.contains(">oslo<"),
        "{picture}"
    );

    pty.send(":record\r");
    pty.wait_text("Recording laggard-favorite-color.cast");
    pty.send("w");
    // A frame is recorded right after it is shown, so it is in the file once later keys are
    // handled.
    answered(&mut pty);
    // The file must be valid before the recording stops, as it would be after a kill. Only its last
    // line may be incomplete.
    let bytes = std::fs::read(home.path("laggard-favorite-color.cast")).expect("a recording");
    let recording = String::from_utf8_lossy(&bytes);
    let (whole_lines, _) = recording.rsplit_once('\n').expect("a line");
    assert!(whole_lines.contains("\"version\":2"), "{whole_lines}");
    let last_frame = replayed(whole_lines);
    assert!(last_frame.contains("behind"), "{last_frame}");

    pty.send(":record\r");
    pty.wait_text("Recorded laggard-favorite-color.cast");
    quit(&mut pty);
}
