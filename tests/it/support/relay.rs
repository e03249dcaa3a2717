//! A relay on loopback, which can drop all bytes without closing a connection, as a dead Wi-Fi
//! does.

use std::{
    io::{Read as _, Write as _},
    net::{Shutdown, SocketAddr, TcpListener, TcpStream},
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    thread,
};

pub(crate) struct Relay {
    pub(crate) address: SocketAddr,
    /// The number of cuts and repairs. It is odd while the link is cut.
    changes: Arc<AtomicU32>,
}

impl Relay {
    /// Passes each connection on to `server`, until the process ends.
    pub(crate) fn to(server: &'static str) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let relay = Self {
            address: listener.local_addr().expect("an address"),
            changes: Arc::default(),
        };
        let changes = Arc::clone(&relay.changes);
        thread::spawn(move || {
            for near in listener.incoming().map_while(Result::ok) {
                let near = Arc::new(near);
                let far = Arc::new(TcpStream::connect(server).expect("a server"));
                let born = changes.load(Ordering::SeqCst);
                for (from, to) in [(Arc::clone(&near), Arc::clone(&far)), (far, near)] {
                    let changes = Arc::clone(&changes);
                    let is_alive =
                        move || born.is_multiple_of(2) && changes.load(Ordering::SeqCst) == born;
                    thread::spawn(move || forward(&from, &to, is_alive));
                }
            }
        });
        relay
    }

    /// Cuts the link, or repairs it. A connection that has met a cut stays dead.
    pub(crate) fn toggle(&self) {
        self.changes.fetch_add(1, Ordering::SeqCst);
    }
}

fn forward(mut from: &TcpStream, mut to: &TcpStream, is_alive: impl Fn() -> bool) {
    let mut buffer = [0; 4096];
    while let Ok(length @ 1..) = from.read(&mut buffer) {
        if is_alive() && to.write_all(&buffer[..length]).is_err() {
            break;
        }
    }
    if is_alive() {
        drop(to.shutdown(Shutdown::Write));
    }
}
