//! A minimal client for version 4 of Cassandra's native protocol. It sends a query at a consistency
//! level and returns the first cell of the result.

use std::{
    io::{self, Read as _, Write as _},
    net::{SocketAddr, TcpStream},
    time::Duration,
};

use laggard_sim::action::ConsistencyLevel;

/// The consistency level at which a node reads or writes only its own data.
pub(super) const NODE_LOCAL: u16 = 11;

#[derive(Debug)]
pub(super) enum QueryError {
    /// The node refused the query, because it considers too few replicas to be up.
    Unavailable,
    /// No node listens at the address.
    ConnectionRefused,
    /// The outcome is unknown.
    Unknown,
    /// Any other error of the node.
    Server(String),
}

impl From<io::Error> for QueryError {
    fn from(error: io::Error) -> Self {
        if error.kind() == io::ErrorKind::ConnectionRefused {
            Self::ConnectionRefused
        } else {
            Self::Unknown
        }
    }
}

/// Returns the protocol's code for `level`, or `None` if Cassandra has no such level.
pub(super) fn level_code(level: ConsistencyLevel, copies: u16) -> Option<u16> {
    Some(match level {
        ConsistencyLevel::Any => 0,
        ConsistencyLevel::One | ConsistencyLevel::Exactly(1) => 1,
        ConsistencyLevel::Two | ConsistencyLevel::Exactly(2) => 2,
        ConsistencyLevel::Three | ConsistencyLevel::Exactly(3) => 3,
        ConsistencyLevel::Quorum | ConsistencyLevel::Majority => 4,
        ConsistencyLevel::All => 5,
        ConsistencyLevel::LocalQuorum => 6,
        ConsistencyLevel::EachQuorum => 7,
        ConsistencyLevel::LocalOne => 10,
        ConsistencyLevel::Exactly(count) if count == copies => 5,
        ConsistencyLevel::Exactly(_) | ConsistencyLevel::Fresh(_) => return None,
    })
}

/// The first column of the first row, or `None` if there is no row or the cell is null.
pub(super) type CellValue = Option<Vec<u8>>;

#[derive(Debug)]
pub(super) struct CqlConnection(TcpStream);

impl CqlConnection {
    /// Connects to a node. `timeout` applies to the connection and to each response.
    pub(super) fn open(address: SocketAddr, timeout: Duration) -> Result<Self, QueryError> {
        let stream = TcpStream::connect_timeout(&address, timeout)?;
        stream.set_nodelay(true)?;
        stream.set_read_timeout(Some(timeout))?;
        let mut connection = Self(stream);
        connection.call(STARTUP, b"\0\x01\0\x0bCQL_VERSION\0\x053.0.0")?;
        Ok(connection)
    }

    pub(super) fn query(&mut self, cql: &str, level: u16) -> Result<CellValue, QueryError> {
        let mut body = long_string(cql.as_bytes());
        body.extend(level.to_be_bytes());
        body.push(0);
        let answer = self.call(QUERY, &body)?;
        Ok(first_cell(&mut ResponseReader(&answer))?)
    }

    fn call(&mut self, opcode: u8, body: &[u8]) -> Result<Vec<u8>, QueryError> {
        let frame = [&[4, 0, 0, 0, opcode][..], &long_string(body)].concat();
        self.0.write_all(&frame)?;
        let mut head = [0; 9];
        self.0.read_exact(&mut head)?;
        let [_, flags, _, _, kind, length @ ..] = head;
        let mut answer = vec![0; u32::from_be_bytes(length) as usize];
        self.0.read_exact(&mut answer)?;
        let mut rest = ResponseReader(&answer);
        if flags & WARNINGS != 0 {
            for _ in 0..rest.short()? {
                rest.text()?;
            }
        }
        if kind != ERROR {
            return Ok(rest.0.to_vec());
        }
        Err(match rest.int()? {
            0x1000 => QueryError::Unavailable,
            // A timeout or a failure, of a write or of a read.
            0x1100 | 0x1200 | 0x1300 | 0x1500 => QueryError::Unknown,
            _ => QueryError::Server(rest.text()?),
        })
    }
}

const STARTUP: u8 = 1;
const QUERY: u8 = 7;
const ERROR: u8 = 0;
const WARNINGS: u8 = 8;

fn long_string(bytes: &[u8]) -> Vec<u8> {
    let length = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
    [&length.to_be_bytes(), bytes].concat()
}

fn first_cell(answer: &mut ResponseReader) -> io::Result<CellValue> {
    const ROWS: u32 = 2;
    if answer.int()? != ROWS {
        return Ok(None);
    }
    let flags = answer.int()?;
    let columns = answer.int()?;
    let one_table = flags & 1 != 0;
    if one_table {
        answer.skip_strings(2)?;
    }
    for _ in 0..columns {
        answer.skip_strings(if one_table { 1 } else { 3 })?;
        // Skip the column's type. None of our types has parameters.
        answer.short()?;
    }
    if answer.int()? == 0 {
        return Ok(None);
    }

    // A negative length stands for null.
    let Ok(length) = usize::try_from(answer.int()?.cast_signed()) else {
        return Ok(None);
    };
    Ok(Some(answer.take(length)?.to_vec()))
}

/// The unread part of an answer.
struct ResponseReader<'a>(&'a [u8]);

impl<'a> ResponseReader<'a> {
    fn take(&mut self, count: usize) -> io::Result<&'a [u8]> {
        let (taken, rest) = self
            .0
            .split_at_checked(count)
            .ok_or(io::ErrorKind::UnexpectedEof)?;
        self.0 = rest;
        Ok(taken)
    }

    fn short(&mut self) -> io::Result<u16> {
        Ok(self
            .take(2)?
            .iter()
            .fold(0, |number, byte| number << 8 | u16::from(*byte)))
    }

    fn int(&mut self) -> io::Result<u32> {
        Ok(self
            .take(4)?
            .iter()
            .fold(0, |number, byte| number << 8 | u32::from(*byte)))
    }

    fn text(&mut self) -> io::Result<String> {
        let length = self.short()?;
        Ok(String::from_utf8_lossy(self.take(length.into())?).into_owned())
    }

    fn skip_strings(&mut self, count: usize) -> io::Result<()> {
        for _ in 0..count {
            self.text()?;
        }
        Ok(())
    }
}
