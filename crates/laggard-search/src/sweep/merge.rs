//! Reads the complete shards of one sweep, in the order in which one process would have played their runs.

use std::{
    collections::BTreeMap,
    fs,
    io::{self, Read as _, Seek as _, SeekFrom},
    path::{Path, PathBuf},
};

use encoding_rs::{Decoder, UTF_8};
use laggard_support::{
    encoding::EncodingError,
    files::{has_extension, list_folder, open_input},
};
use thiserror::Error;

use super::{
    notes::{self, read_notes},
    plan::{SeedRange, SweepPlan},
    row::{SweepRow, VariantSettings, parse_row},
    shard_file::{MAX_LINE, ShardName},
};

/// The number of bytes that the readers of all shards may buffer together. Each reader gets at
/// least `MIN_BUFFER`.
const ALL_BUFFERS: u64 = 4 << 20;
const MIN_BUFFER: u64 = 2 << 10;

/// Why the shards of a sweep cannot be merged.
#[derive(Debug, Error)]
pub enum MergeError {
    /// A file or folder cannot be read.
    #[error("{} cannot be read: {}", .0.display(), .1)]
    Unreadable(PathBuf, io::Error),
    /// The name of this file is not a valid shard name.
    #[error("{} is not a shard of a sweep\nhelp: specify the folder that `laggard sweep --checkpoint` \
         wrote, or files from it under their original names", .0.display())]
    NoShard(PathBuf),
    /// No complete shard was found.
    #[error(
        "no complete shard was found\nhelp: `laggard sweep PRESET --shard 0/2 --checkpoint FOLDER` \
         writes one"
    )]
    Empty,
    /// The shards belong to different sweeps. The list has a file pattern for each sweep.
    #[error("these are shards of different sweeps, or of different versions of laggard\nhelp: specify the files of only one sweep, whose shards one version has played:\n  {}", .0.join("\n  "))]
    SeveralSweeps(Vec<String>),
    /// Some shards are missing.
    #[error(
        "the sweep has {count} shards, and these are missing: {list}\nhelp: run them again with \
         the same command"
    )]
    Missing {
        /// The number of shards in the sweep.
        count: u64,
        /// The indexes of the missing shards, in the syntax of `sbatch --array`.
        list: String,
    },
    /// The file has a missing or damaged row at this line, counted from 1.
    #[error("{}, line {}: a row is missing or damaged\nhelp: remove the file and run its shard \
         again", .0.display(), .1)]
    Damaged(PathBuf, u64),
}

/// All shards of one sweep.
#[derive(Debug)]
pub struct ShardSet {
    /// The seeds of the sweep.
    pub seeds: SeedRange,
    /// The settings of each variant, in order.
    pub variants: Vec<VariantSettings>,
    /// The warnings that the sweep has saved beside its shards.
    pub notes: Vec<String>,
    /// One reader for each shard, in order of their indexes.
    readers: Vec<ShardReader>,
}

/// Reads the rows of one shard. It opens the file only to fill its buffer, because there may be
/// more shards than a process may have open files.
#[derive(Debug)]
struct ShardReader {
    path: PathBuf,
    chunk: u64,
    /// The position in the file after the buffer.
    offset: u64,
    /// Follows a byte order mark, and keeps a character that the end of a chunk has cut.
    decoder: Decoder,
    buffer: String,
    /// The number of bytes in the buffer that have already been read.
    consumed: usize,
    /// The number of the line that was last requested, counted from 1.
    line: u64,
}

impl ShardSet {
    /// Finds the shards in `paths`, which may be files or folders. Other files in a folder are
    /// ignored.
    ///
    /// # Errors
    ///
    /// Fails unless the paths hold all shards of exactly one sweep.
    pub fn find(paths: &[PathBuf]) -> Result<Self, MergeError> {
        let mut sweeps: BTreeMap<_, BTreeMap<u64, PathBuf>> = BTreeMap::new();
        for path in paths {
            for (name, path) in shards_at(path)? {
                let ShardName {
                    digest,
                    seeds,
                    shard,
                } = name;
                sweeps
                    .entry((digest, seeds, shard.count))
                    .or_default()
                    .insert(shard.index, path);
            }
        }

        if sweeps.len() > 1 {
            let pattern = |(digest, _, count): &(u64, SeedRange, u64)| {
                format!("sweep-{digest:016x}-*-of-{count}.jsonl")
            };
            return Err(MergeError::SeveralSweeps(
                sweeps.keys().map(pattern).collect(),
            ));
        }

        let ((_, seeds, count), files) = sweeps.pop_first().ok_or(MergeError::Empty)?;
        let missing: Vec<u64> = (0..count)
            .filter(|index| !files.contains_key(index))
            .collect();
        if !missing.is_empty() {
            return Err(MergeError::Missing {
                count,
                list: list_ranges(&missing),
            });
        }

        let mut notes = Vec::new();
        for shard in files.values() {
            if notes.is_empty() {
                notes = read_notes(shard)
                    .map_err(|error| MergeError::Unreadable(shard.clone(), error))?;
            }
        }

        let chunk = (ALL_BUFFERS / count).max(MIN_BUFFER);
        let reader = |path| ShardReader::new(path, chunk);
        let mut set = Self {
            seeds,
            variants: Vec::new(),
            notes,
            readers: files.into_values().map(reader).collect(),
        };

        let mut first = reader(set.reader_of(seeds.first).path.clone());
        while let Some((_, settings)) = first
            .next_row()?
            .filter(|(row, _)| row.seed.0 == seeds.first)
        {
            if set.variants.contains(&settings) || set.variants.len() == SweepPlan::MAX_VARIANTS {
                return Err(first.damaged());
            }
            set.variants.push(settings);
        }
        if set.variants.is_empty() {
            Err(first.damaged())
        } else {
            Ok(set)
        }
    }

    fn reader_of(&mut self, seed: u64) -> &mut ShardReader {
        let index = usize::try_from(seed % self.readers.len() as u64).unwrap_or(0);
        &mut self.readers[index]
    }

    /// Passes every row to `consume`, ordered by seed and then by variant.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be read, or if a row is missing, damaged or superfluous.
    pub fn read(mut self, mut consume: impl FnMut(&SweepRow)) -> Result<(), MergeError> {
        let variants = std::mem::take(&mut self.variants);
        for seed in self.seeds.first..=self.seeds.last {
            let reader = self.reader_of(seed);
            for (variant, expected) in variants.iter().enumerate() {
                match reader.next_row()? {
                    Some((row, settings)) if row.seed.0 == seed && settings == *expected => {
                        consume(&SweepRow { variant, ..row });
                    }
                    _ => return Err(reader.damaged()),
                }
            }
        }
        for reader in &mut self.readers {
            if reader.next_row()?.is_some() {
                return Err(reader.damaged());
            }
        }
        Ok(())
    }
}

impl ShardReader {
    fn new(path: PathBuf, chunk: u64) -> Self {
        Self {
            path,
            chunk,
            offset: 0,
            decoder: UTF_8.new_decoder(),
            buffer: String::new(),
            consumed: 0,
            line: 0,
        }
    }

    fn damaged(&self) -> MergeError {
        MergeError::Damaged(self.path.clone(), self.line)
    }

    /// Reads the next row, or returns `None` at the end of the file.
    fn next_row(&mut self) -> Result<Option<(SweepRow, VariantSettings)>, MergeError> {
        self.line += 1;
        loop {
            let rest = &self.buffer[self.consumed..];
            if let Some(end) = rest.find('\n') {
                let line = [rest[..end].trim_end_matches('\r'), "\n"].concat();
                let row = parse_row(line.as_bytes()).ok_or_else(|| self.damaged())?;
                self.consumed += end + 1;
                return Ok(Some(row));
            }
            let unread = rest.len() as u64;
            let added = self
                .fill()
                .map_err(|error| MergeError::Unreadable(self.path.clone(), error))?;
            if added == 0 || unread > MAX_LINE {
                return if unread == 0 {
                    Ok(None)
                } else {
                    Err(self.damaged())
                };
            }
        }
    }

    /// Reads more of the file into the buffer, and returns the number of new bytes.
    fn fill(&mut self) -> io::Result<usize> {
        self.buffer.drain(..std::mem::take(&mut self.consumed));
        let mut file = open_input(&self.path)?;
        file.seek(SeekFrom::Start(self.offset))?;
        let mut bytes = Vec::new();
        let added = file.take(self.chunk).read_to_end(&mut bytes)?;
        let room = self.decoder.max_utf8_buffer_length(added);
        self.buffer.reserve(room.ok_or(io::ErrorKind::OutOfMemory)?);
        let (.., has_errors) = self
            .decoder
            .decode_to_string(&bytes, &mut self.buffer, false);
        if has_errors {
            let before = String::new();
            return Err(io::Error::other(EncodingError { before }));
        }
        self.offset += added as u64;
        Ok(added)
    }
}

fn shards_at(path: &Path) -> Result<Vec<(ShardName, PathBuf)>, MergeError> {
    let named = |path: PathBuf| {
        Some((
            ShardName::parse(&path.file_name()?.to_str()?.to_ascii_lowercase())?,
            path,
        ))
    };
    let unreadable = |error| MergeError::Unreadable(path.into(), error);
    // Skip part files and notes, which a shell pattern such as `results/*` also matches.
    if has_extension(path, &["part", notes::EXTENSION]) {
        Ok(Vec::new())
    } else if fs::metadata(path).map_err(unreadable)?.is_dir() {
        let entries = list_folder(path).map_err(unreadable)?;
        Ok(entries
            .iter()
            .filter_map(|entry| named(entry.path()))
            .collect())
    } else {
        Ok(vec![
            named(path.into()).ok_or_else(|| MergeError::NoShard(path.into()))?,
        ])
    }
}

/// Formats ascending numbers as a list of ranges, such as `3,7,12-15`.
fn list_ranges(numbers: &[u64]) -> String {
    let range = |run: &[u64]| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run[0].to_string(),
    };
    numbers
        .chunk_by(|a, b| a + 1 == *b)
        .map(range)
        .collect::<Vec<_>>()
        .join(",")
}
