//! The gate in front of a standby. It lets the write-ahead log through only up to a position.
//!
//! The gate does not read the log itself, and stores at most one message. While it waits, the
//! primary's sender blocks, and a replication slot keeps the rest of the log on disk.

use std::{io, path::PathBuf};

use tokio::{
    io::{AsyncRead, AsyncWrite, AsyncWriteExt as _, copy},
    net::{UnixListener, UnixStream},
    sync::watch,
};

use crate::wire::{self, Fields, MessageReader, OwnedMessage, from_server};

/// The first byte of a `COPY_DATA` message that carries a part of the log.
const LOG_DATA: u8 = b'w';

/// A log sequence number: a position in the write-ahead log, in bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Lsn(pub(crate) u64);

impl Lsn {
    /// Parses PostgreSQL's notation, such as `16/B374D848`.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let (high, low) = text.split_once('/')?;
        let high = u64::from_str_radix(high, 16).ok()?;
        let low = u64::from_str_radix(low, 16).ok()?;
        Some(Self(high << 32 | low))
    }
}

/// Connects each standby that calls at `listener` to the socket `primary`.
pub(crate) async fn serve(listener: UnixListener, primary: PathBuf, limit: watch::Receiver<Lsn>) {
    while let Ok((mut standby, _)) = listener.accept().await {
        let Ok(mut primary) = UnixStream::connect(&primary).await else {
            continue;
        };
        let (mut from_standby, to_standby) = standby.split();
        let (from_primary, mut to_primary) = primary.split();
        // The standby connects again after any failure.
        tokio::select! {
            _ = copy(&mut from_standby, &mut to_primary) => {}
            _ = pass_log(from_primary, to_standby, limit.clone()) => {}
        }
    }
}

async fn pass_log(
    primary: impl AsyncRead + Unpin,
    mut standby: impl AsyncWrite + Unpin,
    mut limit: watch::Receiver<Lsn>,
) -> io::Result<()> {
    let mut primary = MessageReader::new(primary);
    loop {
        // The primary sends at most 128 kB in a message, so each one is read whole.
        let OwnedMessage { kind, body } = primary.next_message().await?;
        if kind != from_server::COPY_DATA || body.first() != Some(&LOG_DATA) {
            standby.write_all(&wire::message(kind, &body)).await?;
            continue;
        }

        let mut fields = Fields::new(&body[1..]);
        let mut start = fields.u64();
        let _end_of_log = fields.u64();
        let sent_at = fields.u64();
        while !fields.rest().is_empty() {
            let open_to = *limit
                .wait_for(|limit| limit.0 > start)
                .await
                .map_err(io::Error::other)?;
            let data = fields.bytes(usize::try_from(open_to.0 - start).unwrap_or(usize::MAX));
            let end = start + data.len() as u64;
            let header = [start, end, sent_at].map(u64::to_be_bytes).concat();
            let part = [&[LOG_DATA][..], &header, data].concat();
            standby.write_all(&wire::message(kind, &part)).await?;
            start = end;
        }
    }
}
