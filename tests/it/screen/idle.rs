//! Checks that a program with nothing to do is silent.

#[cfg(target_os = "linux")]
use std::fs;
use std::{thread, time::Duration};

use crate::screen::{IDLE_PERIOD, Pty};

/// The time that the program and the terminal get to finish their last frame.
const SETTLING_TIME: Duration = Duration::from_millis(200);

/// Asserts that the program never wakes up for a while, and therefore writes nothing.
///
/// Counting bytes would be less reliable. On a busy machine the last frame can reach the test long
/// after the program has written it.
#[cfg(target_os = "linux")]
pub(super) fn check_idle(pty: &Pty) {
    let wakes = at_rest(pty);
    thread::sleep(IDLE_PERIOD);
    assert_eq!(context_switches(pty), wakes);
}

/// Asserts that the program writes nothing for a while.
#[cfg(not(target_os = "linux"))]
pub(super) fn check_idle(pty: &Pty) {
    thread::sleep(SETTLING_TIME);
    let bytes = pty.look().raw().len();
    thread::sleep(IDLE_PERIOD);
    assert_eq!(pty.look().raw().len(), bytes);
}

/// Returns the kernel's status report for each thread of the program.
#[cfg(target_os = "linux")]
fn thread_statuses(pty: &Pty) -> impl Iterator<Item = String> {
    let tasks = fs::read_dir(format!("/proc/{}/task", pty.pid())).expect("a process");
    tasks.filter_map(|task| fs::read_to_string(task.ok()?.path().join("status")).ok())
}

/// How often the program's threads were put to sleep or interrupted.
#[cfg(target_os = "linux")]
fn context_switches(pty: &Pty) -> u64 {
    let count = |status: String| {
        let lines = status.lines().filter(|line| line.contains("ctxt_switches"));
        lines
            .filter_map(|line| line.split_whitespace().nth(1)?.parse::<u64>().ok())
            .sum::<u64>()
    };
    thread_statuses(pty).map(count).sum()
}

/// Waits until all threads sleep and the number of context switches stops rising, and returns that
/// number. On a busy machine it also stands still while a thread waits for a processor.
#[cfg(target_os = "linux")]
fn at_rest(pty: &Pty) -> u64 {
    let mut last = context_switches(pty);
    for _ in 0..100 {
        thread::sleep(SETTLING_TIME);
        let is_asleep = thread_statuses(pty).all(|status| status.contains("(sleeping)"));
        let now = context_switches(pty);
        if is_asleep && now == last {
            return now;
        }
        last = now;
    }
    panic!("it never comes to rest")
}
