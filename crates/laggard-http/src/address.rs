//! Where the server listens, and under which addresses other machines reach it.

use std::{
    io,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener},
};

use laggard_lab::{ClockMode, ServerInfo};
use laggard_sim::SharedSort;

use crate::access::generate_codes;

/// The first choice for a server in a network without a given port: easy to type, and the same every day.
const DEFAULT_PORT: u16 = 8080;

/// Parses an address, a port or both. The default is this machine alone, and any free port. `lan` means every address of this
/// machine.
pub fn parse_address(text: &str) -> Result<SocketAddr, String> {
    let localhost = IpAddr::V4(Ipv4Addr::LOCALHOST);
    let text = text
        .trim()
        .replace("localhost", "127.0.0.1")
        .replace("lan", "0.0.0.0");
    if text.is_empty() {
        return Ok(SocketAddr::new(localhost, 0));
    }
    let port = text
        .strip_prefix(':')
        .unwrap_or(&text)
        .parse::<u16>()
        .map(|port| SocketAddr::new(localhost, port));
    let ip = || text.parse::<IpAddr>().map(|ip| SocketAddr::new(ip, 0));
    port.or_else(|_| ip()).or_else(|_| text.parse::<SocketAddr>()).map_err(|_| {
        "that is no address to listen at\nhelp: a port, or an address and a port: 8080, 127.0.0.1:8080; lan lets other \
         machines in"
            .to_owned()
    })
}

/// Opens the port. A server that other machines reach gets access codes, one of them `join_code` if it is given.
/// `hosts` are further names of the server, which come before its IP addresses.
pub fn listen(
    address: SocketAddr,
    join_code: Option<&str>,
    hosts: &[String],
) -> Result<(TcpListener, ServerInfo), String> {
    let ip = address.ip();
    let is_open = !ip.is_loopback();
    if join_code.is_some() && !is_open {
        let help = "lan lets others in: --serve=lan, or laggard serve PRESET lan";
        return Err(format!(
            "error: only this machine reaches that address, and it needs no code\nhelp: {help}"
        ));
    }
    let addresses = if ip.is_unspecified() {
        reachable_addresses(ip)
    } else {
        vec![ip]
    };
    if addresses.is_empty() && hosts.is_empty() {
        let help = "join one, or name the address that others know: --host NAME";
        return Err(format!(
            "error: no other machine reaches this one: it is in no network\nhelp: {help}"
        ));
    }
    let default = SocketAddr::new(ip, DEFAULT_PORT);
    let candidates = if is_open && address.port() == 0 {
        vec![default, address]
    } else {
        vec![address]
    };
    let bound =
        TcpListener::bind(&*candidates).and_then(|listener| Ok((listener.local_addr()?, listener)));
    let (bound_to, listener) = bound.map_err(|error| {
        format!(
            "error: the server cannot listen at {address}: {error}\nhelp: {}",
            help(&error)
        )
    })?;
    let addresses = addresses
        .into_iter()
        .map(|ip| SocketAddr::new(ip, bound_to.port()).to_string());
    let addresses = hosts
        .iter()
        .map(|host| with_port(host, bound_to.port()))
        .chain(addresses)
        .collect();
    let codes = is_open.then(|| generate_codes(join_code)).transpose();
    let codes = codes.map_err(|error| format!("error: no code: {error}"))?;
    Ok((
        listener,
        ServerInfo {
            addresses,
            codes,
            clock: ClockMode::WallClock,
        },
    ))
}

/// A host keeps a port of its own: a container's port may have another number outside.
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

fn help(error: &io::Error) -> String {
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
            "ports below 1024 are for the system: take 8080".to_owned()
        }
        _ => "another port may be free; without one, a free one is taken".to_owned(),
    }
}

/// This machine's addresses of the same IP version as `like`, in the networks that it shares with others. The likeliest is
/// first.
fn reachable_addresses(like: IpAddr) -> Vec<IpAddr> {
    let interfaces = if_addrs::get_if_addrs().unwrap_or_default().into_iter();
    let interfaces =
        interfaces.filter(|it| it.is_oper_up() && !it.is_loopback() && !it.is_link_local());
    let interfaces = interfaces.filter(|it| !is_virtual_interface(&it.name));
    let mut found: Vec<_> = interfaces.map(|it| (it.is_p2p(), it.ip())).collect();
    found.retain(|(_, ip)| ip.is_ipv4() == like.is_ipv4());
    found.shared_sort_by_key(|(is_tunnel, ip)| (*is_tunnel, !is_private(*ip)));
    found.into_iter().map(|(_, ip)| ip).collect()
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
    fn an_address_may_leave_out_what_is_usual() {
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
    fn this_machine_alone_needs_no_code_and_gets_the_port_that_is_free() {
        let (_listener, served) =
            listen(parse_address("").expect("an address"), None, &[]).expect("a free port");
        assert_eq!((served.addresses.len(), served.codes), (1, None));
        let address: SocketAddr = served.addresses[0].parse().expect("an address");
        assert!(address.port() > 0);
        let taken = listen(address, None, &[]).expect_err("taken");
        assert!(taken.contains("help: another port"), "{taken}");
        // TEST-NET-1: nobody has it.
        assert!(
            listen(address, Some("GREEN7"), &[])
                .expect_err("nobody needs it")
                .contains("--serve=lan")
        );
        let absent =
            listen(parse_address("192.0.2.1").expect("an address"), None, &[]).expect_err("absent");
        assert!(absent.contains("does not have that address"), "{absent}");
    }
}
