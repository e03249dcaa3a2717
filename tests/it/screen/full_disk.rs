//! Simulates a full disk by limiting file sizes. A failed write shows a warning until the user
//! dismisses it, earlier data stays intact, and no partial file is left.

use std::{
    fs,
    os::unix::fs::{PermissionsExt as _, symlink},
    process::{Command, Output},
};

use laggard_testkit::sample;

use super::{Home, LAGGARD, Pty, answered, shows, start};

/// Checks that `warning` stays after other keys, and dismisses it with Esc.
fn dismiss_warning(pty: &mut Pty, warning: &str) {
    pty.wait_text(warning);
    answered(pty);
    // The response to the unbound keys covers the warning until the next key press.
    pty.send("1");
    pty.wait("the warning again", |terminal| {
        shows(terminal, &[warning, "Esc close"])
    });
    pty.send("\x1b");
    pty.wait("the warning's end", |terminal| !shows(terminal, &[warning]));
}

#[test]
fn a_failed_save_warns_until_dismissed_and_leaves_no_file() {
    let home = Home::new();
    let mut pty = start(home.limited_command("ulimit -f 0", &[]));
    pty.send(" :save\r");
    dismiss_warning(
        &mut pty,
        "not saved: file size limit reached (laggard-favorite-color.yaml)",
    );
    pty.send(":screenshot\r");
    dismiss_warning(
        &mut pty,
        "not saved: file size limit reached (laggard-favorite-color-",
    );
    pty.send(":record\r");
    dismiss_warning(
        &mut pty,
        "not saved: file size limit reached (laggard-favorite-color.cast)",
    );
    pty.send("w");
    dismiss_warning(
        &mut pty,
        "killing the program would lose the last commands: file size limit reached",
    );
    // The journal's warning is not repeated, and each of the two new warnings is dismissed
    // separately, the latest first.
    pty.send("w:save\r:screenshot\r");
    dismiss_warning(
        &mut pty,
        "not saved: file size limit reached (laggard-favorite-color-",
    );
    dismiss_warning(&mut pty, "(laggard-favorite-color.yaml)");
    pty.wait_text("w Ann writes");
    assert_eq!(
        (home.files(""), home.files("state/laggard")),
        (Vec::new(), Vec::new())
    );
    pty.send("q");
    assert_eq!(pty.wait_exit(), 2);
    pty.wait("the session", |terminal| {
        terminal.printed().contains("# A saved session")
    });
}

#[test]
fn the_result_of_a_save_comes_before_an_earlier_warning() {
    let home = Home::new();
    home.write("state", "this file is in the place of the journal's folder");
    home.write("talk.yaml", "title: Talk\nscript: [say: Listen.]");
    let mut pty = home.start(&["talk.yaml"]);
    pty.send(" nw");
    pty.wait_text("killing the program would lose");
    pty.send(":save\r");
    pty.wait_text("aved laggard-talk.yaml");

    let home = Home::new();
    let mut pty = start(home.limited_command("ulimit -f 0", &[]));
    pty.send(" w");
    pty.wait_text("killing the program would lose");
    pty.send(":save\r");
    pty.wait_text("not saved: file size limit reached");
}

#[test]
fn a_recording_ended_by_a_full_disk_has_only_whole_frames() {
    let home = Home::new();
    let mut pty = start(home.limited_command("ulimit -f 32", &[]));
    pty.send(" :record\r");
    pty.wait_text("Recording laggard-favorite-color.cast");
    // Each Ctrl-L adds a whole frame.
    pty.send("\x0c".repeat(15));
    dismiss_warning(
        &mut pty,
        "the recording ended: file size limit reached (laggard-fav",
    );
    let cast = home.read("laggard-favorite-color.cast");
    assert!(
        cast.contains("\"version\":2") && cast.ends_with('\n'),
        "{cast}"
    );
    let frames: Result<Vec<(f64, String, String)>, _> =
        cast.lines().skip(1).map(serde_json::from_str).collect();
    assert!(frames.expect("whole lines").len() > 1);
    // The command starts a new recording.
    pty.send(":record\r");
    pty.wait_text("Recording laggard-favorite-color-2.cast");
}

/// Runs a command that opens no screen, with a file size limit of `blocks` blocks.
fn run_with_room(home: &Home, blocks: &str, arguments: &str) -> Output {
    let line = format!("ulimit -f {blocks}; exec '{LAGGARD}' {arguments}");
    Command::new("sh")
        .args(["-c", &line])
        .current_dir(home.path(""))
        .output()
        .expect("a shell")
}

#[test]
fn a_command_on_a_full_disk_leaves_no_file_and_keeps_the_old_one() {
    let replacing =
        ["csv", "svg", "cast"].map(|format| format!("export quorum --format {format} -o"));
    let replacing = replacing
        .iter()
        .map(String::as_str)
        .chain(["handout quorum --format markdown -o"]);
    for command in sample(replacing.chain(["new"]), 4) {
        let home = Home::new();
        let arguments = format!("{command} out.yaml");
        let fails = |blocks| {
            let output = run_with_room(&home, blocks, &arguments);
            assert_eq!(output.status.code(), Some(2), "{command}: {output:?}");
            home.files("")
        };
        // First with no space at all, then with space for the start of the file.
        assert_eq!([fails("0"), fails("1")].concat(), [""; 0], "{command}");
        assert!(
            run_with_room(&home, "unlimited", &arguments)
                .status
                .success(),
            "{command}"
        );
        let whole = fs::read(home.path("out.yaml")).expect("a file");
        assert_eq!(fails("1"), ["out.yaml"], "{command}");
        assert!(
            fs::read(home.path("out.yaml")).expect("a file") == whole,
            "{command}"
        );
    }
}

#[test]
fn a_replaced_file_keeps_its_permissions_and_a_link_or_a_pipe_stays_what_it_is() {
    let home = Home::new();
    let export = |to: &str| {
        run_with_room(
            &home,
            "unlimited",
            &format!("export quorum --format csv -o {to}"),
        )
    };
    let link = home.path("link");
    let file = home.path("file");
    symlink("file", &link).expect("a link");
    symlink("/dev/stdout", home.path("pipe")).expect("a link");
    assert!(export("link").status.success());
    let whole = fs::read(&file).expect("the link has led to a new file");
    fs::write(&file, "old").expect("a file");
    fs::set_permissions(&file, fs::Permissions::from_mode(0o640)).expect("a file");
    assert!(export("link").status.success() && link.is_symlink());
    assert_eq!(
        fs::metadata(&file).expect("a file").permissions().mode() & 0o777,
        0o640
    );
    assert_eq!(
        [fs::read(&file).expect("a file"), export("pipe").stdout],
        [whole.clone(), whole]
    );
}
