//! A minimal client for RESP, the protocol of Redis.

use std::{
    fmt::Write as _,
    io::{self, BufRead as _, BufReader, Read as _, Write as _},
    net::{SocketAddr, TcpStream},
    time::Duration,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RedisReply {
    Text(String),
    Number(u64),
    Nil,
    List(Vec<Self>),
    Error(String),
}

#[derive(Debug)]
pub(super) struct RedisConnection(BufReader<TcpStream>);

impl RedisConnection {
    /// Connects to a server. `timeout` applies to the connection and to each reply.
    pub(super) fn open(address: SocketAddr, timeout: Duration) -> io::Result<Self> {
        let stream = TcpStream::connect_timeout(&address, timeout)?;
        stream.set_read_timeout(Some(timeout))?;
        stream.set_nodelay(true)?;
        Ok(Self(BufReader::new(stream)))
    }

    pub(super) fn call(&mut self, words: &[&str]) -> io::Result<RedisReply> {
        let mut request = format!("*{}\r\n", words.len());
        for word in words {
            let _ = write!(request, "${}\r\n{word}\r\n", word.len());
        }
        self.0.get_mut().write_all(request.as_bytes())?;
        self.reply()
    }

    fn reply(&mut self) -> io::Result<RedisReply> {
        let mut line = String::new();
        self.0.read_line(&mut line)?;
        let line = line.trim_end();
        let Some((kind, rest)) = line.split_at_checked(1) else {
            return Err(io::ErrorKind::UnexpectedEof.into());
        };
        Ok(match (kind, rest.parse::<usize>()) {
            ("+", _) => RedisReply::Text(rest.to_owned()),
            ("-", _) => RedisReply::Error(rest.to_owned()),
            (":", Ok(number)) => RedisReply::Number(number as u64),
            ("*", Ok(count)) => RedisReply::List(
                (0..count)
                    .map(|_| self.reply())
                    .collect::<io::Result<_>>()?,
            ),
            ("$", Ok(length)) => {
                let mut text = vec![0; length + 2];
                self.0.read_exact(&mut text)?;
                text.truncate(length);
                RedisReply::Text(String::from_utf8_lossy(&text).into_owned())
            }
            _ => RedisReply::Nil,
        })
    }
}

/// Sends one command on a new connection. Returns `None` if there is no reply within a second.
pub(super) fn send_command(address: SocketAddr, words: &[&str]) -> Option<RedisReply> {
    RedisConnection::open(address, Duration::from_secs(1))
        .ok()?
        .call(words)
        .ok()
}

impl RedisReply {
    /// Returns the reply as text. Each item of a list gets its own line.
    pub(super) fn text(&self) -> String {
        match self {
            Self::Text(text) | Self::Error(text) => text.clone(),
            Self::Number(number) => number.to_string(),
            Self::Nil => String::new(),
            Self::List(parts) => parts.iter().map(|part| part.text() + "\n").collect(),
        }
    }
}
