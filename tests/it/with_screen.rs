//! Plays the screen of `laggard with postgres` in a pseudo-terminal, against real servers.

use std::{
    env, fs,
    os::unix::fs::PermissionsExt as _,
    path::{Path, PathBuf},
    process::{self, Command},
    thread,
    time::Duration,
};

use laggard_postgres::Programs;
use portable_pty::CommandBuilder;
use rustix::process::Signal;

use crate::support::pty::Pty;

const LAGGARD: &str = env!("CARGO_BIN_EXE_laggard");

/// The temporary folder of one run. Its path is among the arguments of that run's servers.
struct TemporaryFolder(PathBuf);

impl TemporaryFolder {
    fn new(name: &str) -> Self {
        let path = env::temp_dir().join(format!("lg-{name}-{}", process::id()));
        fs::create_dir_all(&path).expect("a folder");
        // Under root the servers run as another user.
        fs::set_permissions(&path, fs::Permissions::from_mode(0o755)).expect("our own folder");
        Self(path)
    }

    fn has_process(&self) -> bool {
        let listing = Command::new("ps")
            .args(["-A", "-ww", "-o", "command="])
            .output();
        let listing = listing.expect("ps runs").stdout;
        String::from_utf8_lossy(&listing).contains(&*self.0.to_string_lossy())
    }

    fn files(&self) -> Vec<PathBuf> {
        let entries = fs::read_dir(&self.0).expect("a folder");
        entries
            .map(|entry| entry.expect("an entry").path())
            .collect()
    }
}

impl Drop for TemporaryFolder {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}

/// Opens the screen, or says why the test is skipped.
fn open(arguments: &[&str], folder: &Path) -> Option<Pty> {
    let programs = crate::with::programs()?;
    let mut command = CommandBuilder::new(LAGGARD);
    command.args(["with", "postgres"]);
    command.args(arguments);
    command.env("TERM", "xterm-256color");
    command.env("LC_ALL", "C.UTF-8");
    command.env("TMPDIR", folder);
    command.env("PSQL", programs.path("psql"));
    for name in ["NO_COLOR", "HOME", "XDG_CONFIG_HOME"] {
        command.env_remove(name);
    }
    Some(Pty::start(command, 80, 24))
}

fn press(pty: &mut Pty, keys: &str, expected: &[&str]) {
    pty.send(keys);
    for text in expected {
        pty.wait_text(text);
    }
}

/// Runs the line that the screen shows for the replica, as a user who has copied it would.
fn ask_replica_with_psql(pty: &mut Pty, sql: &str) -> String {
    press(pty, "\r", &["then the replica", "PGPASSWORD="]);
    let text = pty.look().text();
    pty.send("\r");
    let line = text.lines().rfind(|line| line.contains("PGPASSWORD="));
    let psql = Programs::find().expect("PostgreSQL").path("psql");
    let line = line.expect("a line for psql").replace(" psql ", " \"$0\" ");
    let output = Command::new("sh")
        .args(["-c", &format!("{line} -XAtc \"$1\"")])
        .arg(psql)
        .arg(sql)
        .output();
    String::from_utf8(output.expect("sh runs").stdout).expect("text")
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_teacher_saves_green_and_reads_blue() {
    let folder = TemporaryFolder::new("demo");
    let Some(mut pty) = open(&["--lag", "60s"], &folder.0) else {
        return;
    };
    pty.wait_text("Press w to save green");
    assert!(folder.has_process());
    let mouse = pty.look().screen().mouse_protocol_mode();
    assert_eq!(mouse, vt100::MouseProtocolMode::None);

    let stale = [
        "You read blue at the replica. That read was stale.",
        "missed #1  update demo set color = 'green' where name = 'ann'",
        "STALE      select color from demo where name = 'ann'",
        "1 behind",
    ];
    press(&mut pty, "wr", &stale);
    assert_eq!(
        ask_replica_with_psql(&mut pty, "select upper(color) from demo"),
        "BLUE\n"
    );
    pty.wait_text("STALE      select upper(color) from demo");

    press(&mut pty, "pw", &["STREAM STOPPED", "2 commits held"]);
    press(&mut pty, ".", &["replayed commit #1", "1 commit held"]);
    press(
        &mut pty,
        "r",
        &["You read green at the replica. That read was stale."],
    );
    press(&mut pty, "1r", &["You read red at the primary."]);
    press(&mut pty, ",", &["Real servers cannot be rewound."]);
    press(&mut pty, "----------", &["lag - 0 s +", "1 commit held"]);
    press(&mut pty, "P", &["The replica has every commit.", "current"]);
    press(
        &mut pty,
        "2r",
        &["You read red at the replica.", "That read was fresh."],
    );

    pty.send("q");
    assert_eq!(pty.wait_exit(), 0);
    pty.assert_restored();
    assert!(!folder.has_process());
    assert_eq!(folder.files(), Vec::<PathBuf>::new());
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_command_runs_beside_the_screen_and_is_stopped_with_its_children() {
    let folder = TemporaryFolder::new("beside");
    let script = r#"
        echo started
        sh -c 'sleep 600; :' "$TMPDIR" &
        "$PSQL" -X "$DATABASE_URL" -c "update demo set color = 'teal'"
        "$PSQL" -X "$DATABASE_REPLICA_URL" -c "select color from demo"
        wait"#;
    let arguments = ["--lag", "60s", "--screen", "--", "sh", "-c", script];
    let Some(mut pty) = open(&arguments, &folder.0) else {
        return;
    };
    pty.wait_text("psql read at the replica. That read was stale.");
    pty.wait_text("is running");
    assert!(!pty.look().text().contains("started"));

    pty.send("q");
    assert_eq!(pty.wait_exit(), 1);
    let printed = pty.look().printed();
    assert!(printed.contains("update demo set color = ?"), "{printed}");
    assert!(!folder.has_process());
    let [log] = &folder.files()[..] else {
        panic!("only the output should be left: {:?}", folder.files());
    };
    assert!(printed.contains(&format!("output is in {}", log.display())));
    assert!(
        fs::read_to_string(log)
            .unwrap()
            .starts_with("started\nUPDATE 1\n")
    );
}

#[test]
#[ignore = "needs PostgreSQL"]
fn the_command_does_not_outlive_a_killed_screen() {
    let folder = TemporaryFolder::new("killed");
    let name = folder.0.to_string_lossy();
    let arguments = ["--screen", "--", "sh", "-c", "sleep 600; :", &name];
    let Some(pty) = open(&arguments, &folder.0) else {
        return;
    };
    pty.wait_text("sh is running");
    pty.signal(Signal::KILL);
    pty.wait_exit();
    for _ in 0..300 {
        if !folder.has_process() {
            return;
        }
        thread::sleep(Duration::from_millis(100));
    }
    panic!("the command or a server is still running");
}

#[test]
fn without_a_terminal_no_server_is_started() {
    let arguments = ["with", "postgres", "--bin", "no-such-folder"];
    let output = Command::new(LAGGARD).args(arguments).output().unwrap();
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2));
    assert!(error.contains("the output is not a terminal"), "{error}");
    assert!(
        error.contains("laggard with postgres -- COMMAND"),
        "{error}"
    );
}
