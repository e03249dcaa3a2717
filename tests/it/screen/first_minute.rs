//! A new user's first minute in the real program, in which real time must pass.

use super::{Home, quit, shows};

#[test]
fn a_stale_read_is_explained_and_then_the_replicas_converge() {
    let home = Home::new();
    let mut pty = home.start(&[]);
    pty.wait_text("Press w to write green at oslo.");
    pty.send(" w2r");
    pty.wait("a stale read", |terminal| {
        shows(terminal, &["STALE", "Ann saved green and then read blue."])
    });
    pty.send("e");
    pty.wait_text("from lima, which did not have");
    pty.send("g");
    pty.wait_text("The replicas have converged");
    quit(&mut pty);
}
