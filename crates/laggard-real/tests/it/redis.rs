//! Tests against real Redis servers.

use std::{
    env, fs,
    net::{Ipv4Addr, TcpStream},
    path::Path,
    process::{Command, Stdio},
    thread,
    time::Duration,
};

use laggard_real::{REDIS_PORT, RealSystem};
use laggard_testkit::runs;

use crate::tool::{assert_answers, wait, wait_for_log};

const PRESET: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/failover.yaml");

fn play() -> Option<Command> {
    crate::tool::play(RealSystem::Redis, PRESET)
}

#[test]
#[ignore = "needs Redis"]
fn redis_and_the_model_lose_the_same_write() {
    let Some(mut command) = play() else { return };
    let output = command.output().expect("it runs");
    let table = String::from_utf8_lossy(&output.stdout);
    let log = String::from_utf8_lossy(&output.stderr);

    // Only the rows about clients are checked, because the kind of resync depends on timing.
    let about_clients = ["write: ", "read: ", "lost in the end"];
    let all = table
        .lines()
        .filter(|line| about_clients.iter().any(|about| line.contains(about)));
    let wrong: Vec<&str> = all
        .clone()
        .filter(|line| !line.starts_with([' ', '~']))
        .collect();
    assert!(
        all.count() == 6 && wrong.is_empty(),
        "{wrong:?}\n{table}{log}"
    );
    assert!(table.contains("k = alice"), "{table}{log}");
}

#[test]
#[ignore = "needs Redis"]
fn a_stopped_primary_waits_until_its_replica_has_caught_up() {
    let answers = ["OK", "paid", "open", "no answer", "nobody there", "paid"];
    assert_answers(RealSystem::Redis, "stop-waits", &answers);
}

#[test]
#[ignore = "needs Redis"]
fn a_stopped_primary_gives_up_on_a_replica_that_stays_cut_off() {
    let answers = ["OK", "paid", "nobody there", "open"];
    assert_answers(RealSystem::Redis, "stop-gives-up", &answers);
}

#[test]
#[ignore = "needs Redis"]
fn killed_at_any_moment_it_leaves_nothing_behind() {
    for moment in 0..u64::from(runs(1, 5)) {
        let Some(mut command) = play() else { return };
        // Simulate the folder of an earlier run whose cleanup process was also killed.
        let left = env::temp_dir().join(format!("laggard-real-99-{moment}"));
        fs::create_dir_all(&left).expect("a folder");
        let mut child = command
            .stdout(Stdio::null())
            .stderr(Stdio::piped())
            .spawn()
            .expect("it runs");
        let line = wait_for_log(&mut child, "servers start at ");
        assert!(!left.exists(), "a new run removes abandoned folders");
        let (_, place) = line.split_once("servers start at ").expect("a place");
        let (address, folder) = place.split_once(", in ").expect("an address and a folder");
        let address: Ipv4Addr = address.parse().expect("an address");
        let answers = || TcpStream::connect((address, REDIS_PORT)).is_ok();

        match moment {
            0 => {}
            1 => wait("the first server answers", answers),
            _ => drop(wait_for_log(&mut child, "they are ready")),
        }
        thread::sleep(Duration::from_millis(700 * moment));
        child.kill().expect("it runs still");
        child.wait().expect("it is dead");
        wait("the servers have ended", || !answers());
        wait("the folder is gone", || !Path::new(folder).exists());
    }
}
