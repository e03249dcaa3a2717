//! Opens the server's port, and finds the addresses at which other machines can reach it.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener},
};

use laggard_session::{ClockMode, ServerInfo};
use laggard_sim::SharedSort;

use crate::access::generate_codes;

/// The port that is tried first for a network address without a port. It is easy to type.
const DEFAULT_PORT: u16 = 8080;

/// The error for a text that is neither an IP address nor a port.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "that is not an address to listen on\nhelp: give a port (8080), an address and a port (127.0.0.1:8080), or lan for other machines"
)]
pub struct InvalidAddress;

/// The reason why [`listen`] failed. Most messages have a second line that begins with `help:`.
#[derive(Debug, thiserror::Error)]
pub enum ListenError {
    /// A join code was given for a loopback address, where no codes are used.
    #[error(
        "only this machine can reach that address, so no code is needed\nhelp: use lan to let \
         other machines in: --serve=lan, or laggard serve PRESET lan"
    )]
    NeedlessJoinCode,
    /// This machine has no address that other machines can reach.
    #[error(
        "no other machine can reach this one, because it is not on a network\nhelp: join a \
         network, or give the address that other machines use: --host NAME"
    )]
    NoNetwork,
    /// The operating system refused to open the port.
    #[error("the server cannot listen on {address}: {error}\nhelp: {}", bind_advice(.error))]
    Bind {
        /// The address that was asked for.
        address: SocketAddr,
        /// The error of the operating system.
        error: io::Error,
    },
    /// The operating system provided no random numbers for the access codes.
    #[error("no code: {0}")]
    NoRandomness(rand::rngs::SysError),
}

/// Parses an IP address, a port, or both.
///
/// The address defaults to `127.0.0.1`, and the port to 0, which means any free port. The word
/// `lan` stands for all addresses of this machine.
///
/// # Errors
///
/// Fails for any other text, including host names other than `localhost`.
pub fn parse_address(text: &str) -> Result<SocketAddr, InvalidAddress> {
    let localhost = IpAddr::V4(Ipv4Addr::LOCALHOST);
    let text = text
        .trim()
        .replace("localhost", "127.0.0.1")
        .replace("lan", "0.0.0.0");

    if text.is_empty() {
        Ok(SocketAddr::new(localhost, 0))
    } else if let Ok(port) = text.strip_prefix(':').unwrap_or(&text).parse::<u16>() {
        Ok(SocketAddr::new(localhost, port))
    } else if let Ok(ip) = text.parse::<IpAddr>() {
        Ok(SocketAddr::new(ip, 0))
    } else {
        text.parse().map_err(|_| InvalidAddress)
    }
}

/// Opens a port for [`run`](crate::run), and returns it with the server's addresses and codes.
///
/// A server that other machines can reach gets access codes. Its join code is `join_code`, or a
/// random one. `hosts` are further names of the server, which are listed before its IP addresses.
///
/// # Errors
///
/// See [`ListenError`].
pub fn listen(
    address: SocketAddr,
    join_code: Option<&str>,
    hosts: &[String],
) -> Result<(TcpListener, ServerInfo), ListenError> {
    let ip = address.ip();
    let is_open = !ip.is_loopback();
    if join_code.is_some() && !is_open {
        return Err(ListenError::NeedlessJoinCode);
    }
    let ips = if ip.is_unspecified() {
        reachable_addresses(ip)
    } else {
        vec![ip]
    };
    if ips.is_empty() && hosts.is_empty() {
        return Err(ListenError::NoNetwork);
    }

    let candidates = if is_open && address.port() == 0 {
        vec![SocketAddr::new(ip, DEFAULT_PORT), address]
    } else {
        vec![address]
    };
    let bind_error = |error| ListenError::Bind { address, error };
    let listener = TcpListener::bind(&*candidates).map_err(bind_error)?;
    let port = listener.local_addr().map_err(bind_error)?.port();

    let named = hosts.iter().map(|host| with_port(host, port));
    let numeric = ips
        .into_iter()
        .map(|ip| SocketAddr::new(ip, port).to_string());
    let codes = if is_open {
        Some(generate_codes(join_code).map_err(ListenError::NoRandomness)?)
    } else {
        None
    };
    let server = ServerInfo {
        addresses: named.chain(numeric).collect(),
        codes,
        clock: ClockMode::WallClock,
    };
    Ok((listener, server))
}

/// Appends `port` to a host name that has none. A given port is kept, because a container's port
/// may have another number outside.
fn with_port(host: &str, port: u16) -> String {
    let has_port = host
        .rsplit_once(':')
        .is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    if has_port {
        host.to_owned()
    } else {
        format!("{host}:{port}")
    }
}

fn bind_advice(error: &io::Error) -> String {
    match error.kind() {
        io::ErrorKind::AddrNotAvailable => {
            let own = reachable_addresses(IpAddr::V4(Ipv4Addr::UNSPECIFIED));
            let own: Vec<String> = own.iter().map(|ip| format!("{ip}, ")).collect();
            format!(
                "this machine does not have that address; it has {}127.0.0.1",
                own.concat()
            )
        }
        io::ErrorKind::PermissionDenied => {
            "ports below 1024 are reserved for the system; try 8080".to_owned()
        }
        _ => "try another port, or omit the port to let the server pick a free one".to_owned(),
    }
}

/// Returns the addresses of this machine that other machines can reach, most likely first. They
/// have the same IP version as `like`.
fn reachable_addresses(like: IpAddr) -> Vec<IpAddr> {
    let mut interfaces = if_addrs::get_if_addrs().unwrap_or_default();
    interfaces.retain(|interface| {
        interface.is_oper_up()
            && !interface.is_loopback()
            && !interface.is_link_local()
            && !is_virtual_interface(&interface.name)
            && interface.ip().is_ipv4() == like.is_ipv4()
    });
    // Tunnels come last, and private addresses come before public ones.
    interfaces.shared_sort_by_key(|interface| (interface.is_p2p(), !is_private(interface.ip())));
    interfaces.iter().map(if_addrs::Interface::ip).collect()
}

/// True if only containers and virtual machines are behind an interface with this name.
fn is_virtual_interface(name: &str) -> bool {
    [
        "docker",
        "br-",
        "veth",
        "virbr",
        "lxcbr",
        "lxdbr",
        "podman",
        "cni",
        "vboxnet",
        "vmnet",
        "vEthernet",
    ]
    .iter()
    .any(|prefix| name.starts_with(prefix))
}

fn is_private(ip: IpAddr) -> bool {
    match ip {
        IpAddr::V4(ip) => ip.is_private(),
        IpAddr::V6(ip) => ip.is_unique_local(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_and_port_have_defaults() {
        for (text, means) in [
            ("", "127.0.0.1:0"),
            ("8080", "127.0.0.1:8080"),
            (":8080", "127.0.0.1:8080"),
            ("localhost:8080", "127.0.0.1:8080"),
            ("127.0.0.2", "127.0.0.2:0"),
            ("[::1]:80", "[::1]:80"),
            ("::1", "[::1]:0"),
            ("lan", "0.0.0.0:0"),
            ("lan:80", "0.0.0.0:80"),
            ("192.168.1.5", "192.168.1.5:0"),
        ] {
            assert_eq!(
                parse_address(text).map(|address| address.to_string()),
                Ok(means.to_owned()),
                "{text}"
            );
        }
        for text in ["example.org", "example.lan", "99999", "lan:x"] {
            assert!(parse_address(text).is_err(), "{text}");
        }
    }

    #[test]
    fn a_loopback_server_needs_no_code_and_takes_a_free_port() {
        let (_listener, served) =
            listen(parse_address("").expect("an address"), None, &[]).expect("a free port");
        assert_eq!((served.addresses.len(), served.codes), (1, None));
        let address: SocketAddr = served.addresses[0].parse().expect("an address");
        assert!(address.port() > 0);

        let error = |address, code| {
            listen(address, code, &[])
                .expect_err("an error")
                .to_string()
        };
        let taken = error(address, None);
        assert!(taken.contains("help: try another port"), "{taken}");
        assert!(error(address, Some("GREEN7")).contains("--serve=lan"));

        // This address is reserved for documentation (RFC 5737), so no machine has it.
        let absent = error(parse_address("192.0.2.1").expect("an address"), None);
        assert!(absent.contains("does not have that address"), "{absent}");
    }
}
