//! Where no file can grow, as on a full disk: what could not be written is told until it is heeded, what was written
//! before stays whole, and nothing half-written is left.

use std::{fs, path::Path};

use crate::{LAGGARD, Pty, answered, folder, in_terminal, shows, start};

/// The program where no file may be longer than so many blocks of 512 bytes.
fn with_little_room(folder: &Path, blocks: u32) -> Pty {
    let mut command = in_terminal("sh");
    command.args(["-c", &format!("ulimit -f {blocks}; exec '{LAGGARD}'")]);
    command.cwd(folder);
    command.env("XDG_STATE_HOME", folder.join("state"));
    start(command, 80, 24)
}

fn files(folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).expect("a folder").map(|entry| entry.expect("an entry"));
    let files = entries.filter(|entry| entry.path().is_file());
    files.map(|file| file.file_name().to_string_lossy().into_owned()).collect()
}

/// The warning stays whatever is answered meanwhile, and goes with Esc.
fn heed(pty: &mut Pty, warning: &str) {
    pty.wait_text(warning);
    answered(pty);
    assert!(shows(&pty.look(), &[warning, "Esc close"]), "{}", pty.look().text());
    pty.send("\x1b");
    pty.wait("the warning's end", |terminal| !shows(terminal, &[warning]));
}

#[test]
fn what_a_full_disk_refuses_is_told_until_it_is_heeded_and_leaves_no_file() {
    let folder = folder("full-disk");
    let mut pty = with_little_room(&folder, 0);
    pty.send(" s");
    heed(&mut pty, "not saved: file size limit reached (laggard-favorite-color.yaml)");
    pty.send("S");
    heed(&mut pty, "not saved: file size limit reached (laggard-favorite-color-");
    pty.send("\x13");
    heed(&mut pty, "not saved: file size limit reached (laggard-favorite-color.cast)");
    pty.send("w");
    heed(&mut pty, "a kill would lose the last commands: file size limit reached");
    // It is known by now; and each of several is heeded by itself.
    pty.send("wsS");
    heed(&mut pty, "(laggard-favorite-color.yaml)");
    heed(&mut pty, "not saved: file size limit reached (laggard-favorite-color-");
    pty.wait_text("w write");
    assert_eq!((files(&folder), files(&folder.join("state/laggard"))), (Vec::new(), Vec::new()));
    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
}

#[test]
fn a_recording_that_a_full_disk_ends_has_every_picture_before_it_whole() {
    let folder = folder("full-disk-recording");
    let mut pty = with_little_room(&folder, 32);
    pty.send("\x13");
    pty.wait_text("recording laggard-favorite-color.cast");
    pty.send("<<<<w");
    heed(&mut pty, "the recording ended: file size limit reached (laggard-fav");
    let cast = fs::read_to_string(folder.join("laggard-favorite-color.cast")).expect("a recording");
    assert!(cast.ends_with('\n') && cast.len() <= 32 * 512, "{} bytes", cast.len());
    let pictures: Result<Vec<(f64, String, String)>, _> =
        cast.lines().skip(1).map(serde_json::from_str).collect();
    assert!(pictures.expect("whole lines").len() > 1);
    // The key begins a new one.
    pty.send("\x13");
    pty.wait_text("recording laggard-favorite-color-2.cast");
}
