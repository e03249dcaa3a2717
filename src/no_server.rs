//! Stands for the whole server in a web page, which cannot listen at a port.

use std::{
    io,
    net::{Ipv4Addr, SocketAddr, TcpListener},
    sync::Arc,
};

use laggard_lab::{ActorHandle, ServerInfo, class::participants::Classroom, sentences::Refusal};

/// Accepts every address: [`listen`] gives the reason why none works.
pub fn parse_address(_: &str) -> Result<SocketAddr, String> {
    Ok((Ipv4Addr::LOCALHOST, 0).into())
}

pub fn parse_join_code(code: &str) -> Result<String, String> {
    Ok(code.to_owned())
}

pub fn parse_host_name(name: &str) -> Result<String, String> {
    Ok(name.to_owned())
}

pub fn listen(
    _: SocketAddr,
    _: Option<&str>,
    _: &[String],
) -> Result<(TcpListener, ServerInfo), String> {
    Err(format!(
        "error: {}",
        Refusal::NeedsNativeProgram("HTTP, and a class by phone")
    ))
}

pub fn run(
    _: (TcpListener, Arc<ServerInfo>),
    _: ActorHandle,
    _: Arc<Classroom>,
) -> impl Future<Output = io::Result<()>> {
    std::future::ready(Ok(()))
}
