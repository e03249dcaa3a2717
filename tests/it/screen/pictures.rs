//! Screenshots and recordings made by key in the real program.

use std::fs;

use super::*;

#[test]
fn screenshots_and_recordings_are_saved_without_overwriting() {
    let folder = folder("pictures");
    let mut command = with(&[]);
    command.cwd(&folder);
    let mut pty = start(command, 80, 24);
    pty.wait_text("w write");
    pty.send(" :screenshot\r");
    pty.wait_text("saved laggard-favorite-color-");
    pty.send(":screenshot\r");
    pty.wait_text("-2.svg");
    pty.send(":record\r");
    pty.wait_text("recording laggard-favorite-color.cast");
    pty.send("w");
    pty.wait_text("behind");
    // A frame is recorded right after it is shown, so it is in the file once later keys are
    // handled.
    answered(&mut pty);
    let files = || {
        let names = fs::read_dir(&folder)
            .expect("a folder")
            .map(|file| file.expect("a file").path());
        let mut names: Vec<_> = names.collect();
        names.sort();
        names
    };
    // The file must be valid before the recording stops, as it would be after a kill.
    let cast = files()
        .into_iter()
        .find(|name| name.extension().is_some_and(|ending| ending == "cast"));
    let cast = cast.expect("a recording");
    let recorded = fs::read(&cast).expect("a recording");
    // The last frame may still be incomplete.
    let whole = recorded
        .iter()
        .rposition(|byte| *byte == b'\n')
        .expect("a line");
    let recorded = String::from_utf8(recorded[..whole].to_vec()).expect("text");
    for line in recorded.lines() {
        serde_json::from_str::<serde_json::Value>(line).expect("each line is JSON");
    }
    assert!(
        recorded.contains("\"version\":2") && recorded.contains("behind"),
        "{recorded}"
    );
    // Replaying the recording in another terminal shows the same screen.
    let side = |cells| std::num::NonZero::new(cells).expect("a size above zero");
    let mut parser = vt100::Parser::new(side(24), side(80), 0);
    for line in recorded.lines().skip(1) {
        let event: serde_json::Value = serde_json::from_str(line).expect("JSON");
        if event[1] == "o" {
            parser.process(event[2].as_str().expect("text").as_bytes());
        }
    }
    assert!(
        parser.screen().contents().contains("behind"),
        "{}",
        parser.screen().contents()
    );
    pty.send(":record\r");
    pty.wait_text("recorded laggard-favorite-color.cast");
    let pictures = files();
    let pictures: Vec<_> = pictures
        .iter()
        .filter(|name| name.extension().is_some_and(|ending| ending == "svg"))
        .collect();
    assert_eq!(pictures.len(), 2, "{pictures:?}");
    let picture = fs::read_to_string(pictures[0]).expect("text");
    assert!(
        picture.starts_with("<svg ") && picture.contains(">oslo<"),
        "{picture}"
    );
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
}

#[test]
fn where_nothing_can_be_written_the_key_says_so() {
    // The test needs `/proc` as a folder that nobody can write to.
    if !Path::new("/proc/self").is_dir() {
        return;
    }
    let mut command = with(&[]);
    command.cwd("/proc");
    let mut pty = start(command, 80, 24);
    pty.wait_text("w write");
    pty.send(" :screenshot\r");
    pty.wait_text("not saved: ");
    pty.send("\x1b");
    pty.wait("no warning", |terminal| !shows(terminal, &["not saved"]));
    pty.send(":record\r");
    pty.wait_text("not saved: ");
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
}

#[test]
fn a_recording_is_of_the_version_that_was_chosen() {
    let folder = folder("versions");
    for (version, header) in [("v3", "\"version\":3"), ("v2", "\"version\":2")] {
        let mut command = with(&["--cast", version]);
        command.cwd(&folder);
        let mut pty = start(command, 80, 24);
        pty.wait_text("w write");
        pty.send(" :record\r");
        pty.wait_text("recording laggard-");
        pty.send("w");
        pty.wait_text("behind");
        answered(&mut pty);
        pty.send(":record\r");
        pty.wait_text("recorded laggard-");
        pty.send("q");
        assert_eq!(pty.wait_exit(), 0);
        let files = fs::read_dir(&folder)
            .expect("a folder")
            .map(|file| file.expect("a file").path());
        let texts: Vec<String> = files
            .map(|file| fs::read_to_string(file).expect("text"))
            .collect();
        assert!(texts.iter().any(|text| text.contains(header)), "{texts:?}");
    }
}
