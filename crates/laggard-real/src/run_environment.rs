//! The loopback addresses and the folder of one run, and the advice that its servers follow.
//!
//! Each server listens at its own address, but announces an address at which the proxy listens:
//!
//! ```text
//! 127.X.1.N ──► 127.X.2.M ──► 127.X.1.M
//! server N      proxy of M    server M
//! ```
//!
//! A SQL server cannot choose the source address of its connections. The proxy therefore has a
//! separate address 127.X.(2 + N).M for the connections from server N to server M.

use std::{
    env, fs, io,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream},
    path::PathBuf,
    process,
    time::Duration,
};

use laggard_process::{CleanupProcess, Process};
use laggard_sim::NodeId;

use crate::advice::Advice;

/// The port that serves as a lock. The process that binds it at 127.X.0.1 owns all of 127.X.0.0/16.
const LOCK_PORT: u16 = 7_378;
const PREFIX: &str = "laggard-real-";

#[derive(Debug)]
pub(crate) struct RunEnvironment {
    /// The X in the run's addresses 127.X.0.0/16.
    pub(crate) number: u8,
    pub(crate) folder: PathBuf,
    /// What is done beyond the preset.
    pub(crate) advice: Advice,
    // `cleanup` must be dropped before `_lock`, so that the folder is gone before another run can
    // take the same number.
    pub(crate) cleanup: CleanupProcess,
    _lock: TcpListener,
}

impl RunEnvironment {
    /// Locks the first free range of addresses, creates a folder for this run, and removes the
    /// folders of killed runs.
    pub(crate) fn acquire(advice: Advice) -> io::Result<Self> {
        let free = (1..100).find_map(|number| Some((number, try_lock(number)?)));
        let Some((number, lock)) = free else {
            return Err(io::Error::other(
                "no address of its own on the loopback network 127.0.0.0/8: only Linux has them",
            ));
        };
        remove_abandoned_folders(number)?;

        let folder = env::temp_dir().join(format!("{PREFIX}{number}-{}", process::id()));
        fs::create_dir(&folder)?;
        Ok(Self {
            number,
            cleanup: Process::spawn_cleanup(&folder)?,
            folder,
            advice,
            _lock: lock,
        })
    }

    /// Returns the address of the first server. The others have the addresses after it.
    pub(crate) fn first_address(&self) -> IpAddr {
        self.server_address(NodeId(0), 0).ip()
    }

    fn address(&self, row: u8, node: NodeId, port: u16) -> SocketAddr {
        let last = u8::try_from(node.index() + 1).unwrap_or(u8::MAX);
        (Ipv4Addr::new(127, self.number, row, last), port).into()
    }

    /// Returns the address at which a server listens, and from which it connects to others.
    pub(crate) fn server_address(&self, node: NodeId, port: u16) -> SocketAddr {
        self.address(1, node, port)
    }

    /// Returns the proxy's address through which the other servers reach `node`.
    pub(crate) fn proxy_address(&self, node: NodeId, port: u16) -> SocketAddr {
        self.address(2, node, port)
    }

    /// Returns the proxy's address through which only `from` reaches `to`.
    pub(crate) fn link_address(&self, from: NodeId, to: NodeId, port: u16) -> SocketAddr {
        self.address(u8::try_from(from.index() + 3).unwrap_or(u8::MAX), to, port)
    }
}

/// Locks the addresses with this `number`, or returns `None` if another run has them.
fn try_lock(number: u8) -> Option<TcpListener> {
    TcpListener::bind((Ipv4Addr::new(127, number, 0, 1), LOCK_PORT)).ok()
}

/// Removes the folders of runs that no longer hold their lock.
fn remove_abandoned_folders(own_number: u8) -> io::Result<()> {
    for entry in fs::read_dir(env::temp_dir())?.flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        let number = name
            .strip_prefix(PREFIX)
            .and_then(|rest| rest.split('-').next()?.parse().ok());
        if number.is_some_and(|number| number == own_number || try_lock(number).is_some()) {
            drop(fs::remove_dir_all(entry.path()));
        }
    }
    Ok(())
}

/// Identifies the server that opened `stream` by its source address. A Cassandra node may connect
/// from any address, but its handshake contains the address that it announces.
pub(crate) fn calling_node(stream: &TcpStream) -> Option<NodeId> {
    let number = |last: u8| NodeId::at(usize::from(last).saturating_sub(1));
    if let SocketAddr::V4(address) = stream.peer_addr().ok()?
        && let [_, _, 1, last] = address.ip().octets()
    {
        return Some(number(last));
    }

    // Cassandra's handshake has 4 magic bytes, 4 bytes of flags, a length, and the IPv4 address.
    let mut first = [0; 13];
    stream.set_read_timeout(Some(Duration::from_secs(1))).ok()?;
    let is_whole = stream.peek(&mut first).ok()? == first.len();
    stream.set_read_timeout(None).ok()?;
    is_whole.then(|| number(first[12]))
}
