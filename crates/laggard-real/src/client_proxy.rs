//! A proxy between a client and its server, which loses the answers that the script has ordered it
//! to lose. It carries a single connection, and only while such an order is open.

use std::{
    io::{self, Read, Write},
    net::{Shutdown, SocketAddr, TcpListener, TcpStream},
    os::unix::net::{UnixListener, UnixStream},
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    thread,
};

/// The number of a client's next requests, or of its next answers, that must be lost. Clones share
/// the number.
#[derive(Debug, Clone, Default)]
pub(crate) struct OrderedLosses(Arc<AtomicUsize>);

impl OrderedLosses {
    pub(crate) fn add(&self) {
        self.0.fetch_add(1, Ordering::SeqCst);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.load(Ordering::SeqCst) == 0
    }

    /// Uses up one order. Returns false if there is none.
    pub(crate) fn take(&self) -> bool {
        let one_less = |count: usize| count.checked_sub(1);
        self.0
            .try_update(Ordering::SeqCst, Ordering::SeqCst, one_less)
            .is_ok()
    }
}

/// Connects to `server`, and returns the address at which the proxy waits for the client. The proxy
/// calls `loses_answer` whenever the server sends something.
pub(crate) fn open_tcp(
    server: SocketAddr,
    loses_answer: impl Fn() -> bool + Send + 'static,
) -> io::Result<SocketAddr> {
    let listener = TcpListener::bind((server.ip(), 0))?;
    let address = listener.local_addr()?;
    let server = TcpStream::connect(server)?;
    thread::spawn(move || {
        if let Ok((client, _)) = listener.accept() {
            relay(&client, &server, TcpStream::shutdown, loses_answer);
        }
    });
    Ok(address)
}

/// Works like [`open_tcp`] for Unix sockets. The proxy waits for the client at `socket`.
pub(crate) fn open_unix(
    server: &Path,
    socket: &Path,
    loses_answer: impl Fn() -> bool + Send + 'static,
) -> io::Result<()> {
    let server = UnixStream::connect(server)?;
    let listener = UnixListener::bind(socket)?;
    thread::spawn(move || {
        if let Ok((client, _)) = listener.accept() {
            relay(&client, &server, UnixStream::shutdown, loses_answer);
        }
    });
    Ok(())
}

/// Carries data in both directions until the client closes its connection. After a lost answer
/// nothing more reaches the client, not even the end of the stream, so it waits until its timeout.
fn relay<S: Sync>(
    mut client: &S,
    mut server: &S,
    shutdown: fn(&S, Shutdown) -> io::Result<()>,
    loses_answer: impl Fn() -> bool,
) where
    for<'a> &'a S: Read + Write,
{
    thread::scope(|scope| {
        scope.spawn(move || {
            drop(io::copy(&mut client, &mut server));
            drop(shutdown(server, Shutdown::Both));
        });
        let mut buffer = vec![0; 1 << 14];
        while let Ok(length @ 1..) = server.read(&mut buffer) {
            if loses_answer() || client.write_all(&buffer[..length]).is_err() {
                return;
            }
        }
        drop(shutdown(client, Shutdown::Both));
    });
}
