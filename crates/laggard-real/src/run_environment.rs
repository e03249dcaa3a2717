//! The loopback addresses and the folder of one run.
//!
//! Each server listens at its own address. The others learn another address, at which the proxy listens:
//!
//! ```text
//! 127.X.1.N ──► 127.X.2.M ──► 127.X.1.M
//! server N      proxy of M    server M
//! ```
//!
//! A SQL server cannot choose the address from which it calls. So the proxy has an address for each caller,
//! 127.X.(2 + N).M.

use std::{
    env, fs, io,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream},
    path::PathBuf,
    process,
    time::Duration,
};

use laggard_sim::NodeId;

use crate::process::{CleanupProcess, Process};

/// The process that holds this port at the first address owns all addresses of the run.
const LOCK_PORT: u16 = 7_378;
const PREFIX: &str = "laggard-real-";

#[derive(Debug)]
pub struct RunEnvironment {
    pub number: u8,
    pub folder: PathBuf,
    // Fields are dropped in this order: the folder must be gone before another run takes the addresses.
    pub cleanup: CleanupProcess,
    _lock: TcpListener,
}

impl RunEnvironment {
    /// Takes the first free addresses, and removes the folders of killed runs.
    pub fn acquire() -> io::Result<Self> {
        let hold =
            |number: u8| TcpListener::bind((Ipv4Addr::new(127, number, 0, 1), LOCK_PORT)).ok();
        let (number, key) = (1..100).find_map(|number| Some((number, hold(number)?))).ok_or_else(|| {
            io::Error::other("no address of its own on the loopback network 127.0.0.0/8: only Linux has them")
        })?;
        for entry in fs::read_dir(env::temp_dir())?.flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            let left = name
                .strip_prefix(PREFIX)
                .and_then(|rest| rest.split('-').next()?.parse().ok());
            if left.is_some_and(|left| left == number || hold(left).is_some()) {
                drop(fs::remove_dir_all(entry.path()));
            }
        }
        let folder = env::temp_dir().join(format!("{PREFIX}{number}-{}", process::id()));
        fs::create_dir(&folder)?;
        Ok(Self {
            number,
            cleanup: Process::spawn_cleanup(&folder)?,
            folder,
            _lock: key,
        })
    }

    /// The address of the first server; the others follow.
    pub fn first_address(&self) -> IpAddr {
        self.server_address(NodeId(0), 0).ip()
    }

    fn address(&self, row: u8, node: NodeId, port: u16) -> SocketAddr {
        let last = u8::try_from(node.index() + 1).unwrap_or(u8::MAX);
        (Ipv4Addr::new(127, self.number, row, last), port).into()
    }

    /// The address at which a server listens, and from which it calls.
    pub fn server_address(&self, node: NodeId, port: u16) -> SocketAddr {
        self.address(1, node, port)
    }

    /// The address at which the others find it.
    pub fn proxy_address(&self, node: NodeId, port: u16) -> SocketAddr {
        self.address(2, node, port)
    }

    /// The address at which one server alone finds another.
    pub fn link_address(&self, from: NodeId, to: NodeId, port: u16) -> SocketAddr {
        self.address(u8::try_from(from.index() + 3).unwrap_or(u8::MAX), to, port)
    }
}

/// The calling server, known by its address. Cassandra's nodes call from any address, but begin with the one
/// that the others know.
pub fn calling_node(stream: &TcpStream) -> Option<NodeId> {
    let number = |last: u8| NodeId::at(usize::from(last).saturating_sub(1));
    if let SocketAddr::V4(address) = stream.peer_addr().ok()?
        && let [_, _, 1, last] = address.ip().octets()
    {
        return Some(number(last));
    }
    // Four constant bytes, four of flags, a length, the address.
    let mut first = [0; 13];
    stream.set_read_timeout(Some(Duration::from_secs(1))).ok()?;
    let is_whole = stream.peek(&mut first).ok()? == first.len();
    stream.set_read_timeout(None).ok()?;
    is_whole.then(|| number(first[12]))
}
