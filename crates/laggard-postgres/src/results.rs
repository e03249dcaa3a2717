//! The results of statements, and how two of them differ.

use std::{hash::Hasher as _, mem};

use fnv::FnvHasher;
use serde::Serialize;

use crate::{
    sql::Statement,
    wire::{self, Fields, Piece, from_server},
};

/// The SQLSTATE of a cancelled statement.
pub(crate) const CANCELLED: &str = "57014";
/// The SQLSTATE of a write at a standby.
pub(crate) const READ_ONLY: &str = "25006";
/// SQLSTATEs that do not come from old data: a failed transaction, an unknown prepared statement or
/// cursor (all of which follow from an earlier error), a cancelled statement and a shutdown.
const UNRELATED_ERRORS: [&str; 5] = ["25P02", "26000", "34000", CANCELLED, "57P01"];

/// How the answer of a lagging replica differs from the one that the application expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, strum::Display)]
#[serde(rename_all = "snake_case")]
pub enum Difference {
    /// It has fewer rows.
    #[strum(to_string = "missing rows")]
    MissingRows,
    /// It has more rows.
    #[strum(to_string = "deleted rows")]
    DeletedRows,
    /// It has as many rows, with other values.
    #[strum(to_string = "old values")]
    OldValues,
    /// It has the same rows in another order, although the statement has an `ORDER BY`.
    #[strum(to_string = "old order")]
    OldOrder,
    /// Only one of the two is an error, for example because a new table is missing.
    #[strum(to_string = "error")]
    Error,
    /// It lacks a write whose transaction is still open, which no replica can have.
    #[strum(to_string = "uncommitted write")]
    UncommittedWrite,
    /// The statement writes or locks rows, which a replica refuses.
    #[strum(to_string = "refused write")]
    RefusedWrite,
}

/// The result of one statement, in constant space.
#[derive(Debug, Clone, Default)]
pub(crate) struct ResultSummary {
    /// Whether the statement is of a kind that returns rows.
    pub(crate) is_query: bool,
    /// The tag with which the statement has ended, such as `UPDATE 3`, or an empty string.
    pub(crate) tag: String,
    /// The SQLSTATE, if the statement has failed.
    pub(crate) error: Option<String>,
    pub(crate) rows: u64,
    /// The sum of the rows' hashes, which does not depend on their order.
    checksum: u64,
    /// The sum of the checksums after each row, which does.
    ordered_checksum: u64,
}

impl ResultSummary {
    fn add_row(&mut self, hash: u64) {
        // The hashes of similar rows are similar, and their differences could cancel out in a sum.
        let mixed = (hash ^ hash >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        self.rows += 1;
        self.checksum = self.checksum.wrapping_add(mixed ^ mixed >> 29);
        self.ordered_checksum = self.ordered_checksum.wrapping_add(self.checksum);
    }

    /// Returns the first word of the tag.
    pub(crate) fn verb(&self) -> &str {
        self.tag.split(' ').next().unwrap_or_default()
    }

    /// Returns the number in a tag such as `UPDATE 3` or `INSERT 0 1`.
    pub(crate) fn written_rows(&self) -> Option<u64> {
        if !matches!(self.verb(), "INSERT" | "UPDATE" | "DELETE" | "MERGE") {
            return None;
        }
        self.tag.rsplit(' ').next()?.parse().ok()
    }

    /// Returns how this answer to `statement` differs from a `newer` one.
    pub(crate) fn difference(&self, newer: &Self, statement: &Statement) -> Option<Difference> {
        let mut errors = [&self.error, &newer.error].into_iter().flatten();
        if errors.any(|code| UNRELATED_ERRORS.contains(&code.as_str())) {
            None
        } else if self.error != newer.error {
            Some(Difference::Error)
        } else if self.error.is_some() {
            None
        } else if self.rows < newer.rows {
            Some(Difference::MissingRows)
        } else if self.rows > newer.rows {
            Some(Difference::DeletedRows)
        } else if self.checksum != newer.checksum {
            Some(Difference::OldValues)
        } else if self.ordered_checksum != newer.ordered_checksum
            && statement.sort_columns().is_some()
        {
            Some(Difference::OldOrder)
        } else {
            None
        }
    }
}

/// Turns the messages of a server into results.
#[derive(Default)]
pub(crate) struct ResultCollector {
    row_hash: FnvHasher,
    result: ResultSummary,
}

impl ResultCollector {
    /// Returns the result that this message ends, if it ends one.
    pub(crate) fn follow(&mut self, piece: Piece<'_>) -> Option<ResultSummary> {
        match piece.kind {
            from_server::DATA_ROW | from_server::COPY_DATA => {
                self.hash(piece);
                return None;
            }
            from_server::FUNCTION_RESULT => {
                self.hash(piece);
                if !piece.is_last {
                    return None;
                }
                self.result.is_query = true;
            }
            from_server::COMMAND_COMPLETE => {
                self.result.tag =
                    String::from_utf8_lossy(Fields::new(piece.body()).string()).into();
                self.result.is_query = matches!(self.result.verb(), "SELECT" | "FETCH" | "COPY");
            }
            from_server::PORTAL_SUSPENDED => self.result.is_query = true,
            from_server::ERROR if piece.is_first => {
                self.result.error = Some(wire::error_field(piece.body(), b'C'));
            }
            from_server::EMPTY_QUERY => {}
            _ => return None,
        }
        Some(mem::take(&mut self.result))
    }

    fn hash(&mut self, piece: Piece<'_>) {
        self.row_hash.write(piece.body());
        if piece.is_last {
            self.result.add_row(mem::take(&mut self.row_hash).finish());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn checksum(rows: [String; 2]) -> u64 {
        let mut summary = ResultSummary::default();
        for row in rows {
            let mut hasher = FnvHasher::default();
            hasher.write(row.as_bytes());
            summary.add_row(hasher.finish());
        }
        summary.checksum
    }

    #[test]
    fn the_checksum_ignores_the_order_of_rows_but_notices_swapped_values() {
        for id in 0..1_000 {
            let row = |id: u32, value: u32| format!("{id},{value}");
            let original = checksum([row(id, 1), row(id + 1, 2)]);
            assert_eq!(original, checksum([row(id + 1, 2), row(id, 1)]));
            assert_ne!(original, checksum([row(id, 2), row(id + 1, 1)]));
        }
    }
}
