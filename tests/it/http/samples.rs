//! The requests that `laggard serve` prints work as they are written.

use std::{
    io::{BufRead as _, BufReader},
    process::{Command, Stdio},
};

use laggard_screen::presets::builtin_presets;
use laggard_testkit::sample;

use super::{Server, raw_command};

fn paste_requests(arguments: &[&str]) {
    let mut command = raw_command();
    command
        .args(["serve", "--when-asked"])
        .args(arguments)
        .env_remove("HOME")
        .env("XDG_STATE_HOME", "");
    let mut server = Server {
        child: command.stdout(Stdio::piped()).spawn().expect("the program"),
        address: String::new(),
    };
    let lines = BufReader::new(server.child.stdout.as_mut().expect("a pipe"))
        .lines()
        .map_while(Result::ok);
    let requests: Vec<String> = lines
        .filter(|line| line.starts_with("  curl"))
        .take(2)
        .collect();
    assert_eq!(requests.len(), 2, "{arguments:?}");
    for request in requests {
        let output = Command::new("sh")
            .args([
                "-c",
                &format!("{request} --silent --noproxy '*' --write-out %{{http_code}}"),
            ])
            .output()
            .expect("a shell");
        let answer = String::from_utf8_lossy(&output.stdout);
        assert!(
            answer.ends_with("200"),
            "{arguments:?}\n{request}\n{answer}"
        );
    }
}

#[test]
fn the_printed_put_and_get_succeed_with_every_preset() {
    for (name, _) in sample(builtin_presets(), 7) {
        paste_requests(&[name]);
    }
    paste_requests(&["user-profile", "0.0.0.0", "--host=127.0.0.1"]);
}
