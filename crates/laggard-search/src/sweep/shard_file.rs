//! Writes the file of a shard. The process may be killed at any moment, and another one may play the same shard meanwhile.
//!
//! Each attempt writes a part file with a random name. The file starts as a copy of the longest
//! valid part of any earlier attempt, and grows in the order of the runs. Every part is therefore a
//! prefix of the complete file, which has the same bytes whichever attempt finishes.

use std::{
    fmt,
    fs::{self, File},
    hash::{BuildHasher as _, RandomState},
    io::{self, BufRead as _, BufReader, ErrorKind, Read as _, Seek as _, Write as _},
    path::{Path, PathBuf},
};

use super::{
    plan::{SeedRange, ShardIndex, SweepPlan, SweepRun},
    row::{RowFormat, SweepRow, parse_row},
};

/// The maximum length of a row, in bytes.
pub(super) const MAX_LINE: u64 = 1 << 20;

/// The file name of a shard, such as `sweep-DIGEST-seeds-1-1000-shard-3-of-7.jsonl`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardName {
    pub(super) digest: u64,
    pub(super) seeds: SeedRange,
    pub(super) shard: ShardIndex,
}

/// One attempt at writing the file of a shard.
#[derive(Debug)]
pub struct ShardWriter<'a> {
    plan: &'a SweepPlan,
    complete: PathBuf,
    part_path: PathBuf,
    part: File,
    /// The number of runs that earlier attempts have played.
    pub resumed: u64,
}

impl fmt::Display for ShardName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            digest,
            seeds: SeedRange { first, last },
            shard: ShardIndex { index, count },
        } = self;
        write!(
            f,
            "sweep-{digest:016x}-seeds-{first}-{last}-shard-{index}-of-{count}.jsonl"
        )
    }
}

impl ShardName {
    /// Returns the name of the file for the shard that `plan` plays.
    pub fn of(plan: &SweepPlan) -> Self {
        Self {
            digest: plan.digest(),
            seeds: plan.seeds,
            shard: plan.shard,
        }
    }

    pub(super) fn parse(name: &str) -> Option<Self> {
        let words: Vec<&str> = name.strip_suffix(".jsonl")?.split('-').collect();
        let [
            "sweep",
            digest,
            "seeds",
            first,
            last,
            "shard",
            index,
            "of",
            count,
        ] = words[..]
        else {
            return None;
        };
        let parsed = Self {
            digest: u64::from_str_radix(digest, 16).ok()?,
            seeds: format!("{first}..{last}").parse().ok()?,
            shard: format!("{index}/{count}").parse().ok()?,
        };
        (parsed.to_string() == name).then_some(parsed)
    }
}

impl<'a> ShardWriter<'a> {
    /// Starts an attempt at the file `complete`, and creates its folder. Returns `None` if the file
    /// exists already.
    ///
    /// # Errors
    ///
    /// Fails if the folder or the part file cannot be written.
    pub fn begin(plan: &'a SweepPlan, complete: &Path) -> io::Result<Option<Self>> {
        if let Some(folder) = complete.parent() {
            fs::create_dir_all(folder)?;
        }
        if complete.exists() {
            remove_parts(complete);
            return Ok(None);
        }
        // The name is random, because two Kubernetes pods can share both host name and process id.
        let path = complete.with_extension(format!(
            "jsonl.{:016x}.part",
            RandomState::new().hash_one(0)
        ));
        let longest = longest_part(plan, complete)?;
        let mut file = File::create_new(&path)?;
        let mut resumed = 0;
        if let Some(ValidPart {
            file: mut earlier,
            runs,
            bytes,
        }) = longest
        {
            earlier.rewind()?;
            if io::copy(&mut earlier.take(bytes), &mut file)? != bytes {
                return Err(ErrorKind::UnexpectedEof.into());
            }
            resumed = runs;
        }
        Ok(Some(Self {
            plan,
            complete: complete.into(),
            part_path: path,
            part: file,
            resumed,
        }))
    }

    /// Appends the next rows to the part file, without syncing it.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be written.
    pub fn append(&mut self, rows: &[SweepRow]) -> io::Result<()> {
        let mut text = String::new();
        for row in rows {
            RowFormat::JsonLines.write(&mut text, row, &self.plan.variants[row.variant].settings);
        }
        self.part.write_all(text.as_bytes())
    }

    /// Syncs the part file, renames it to the complete file, and removes all other parts. Call this
    /// after the last row.
    ///
    /// # Errors
    ///
    /// Fails if the file cannot be synced or renamed, unless another attempt has completed it.
    pub fn finish(self) -> io::Result<()> {
        let renamed = self.part.sync_all().and_then(|()| {
            drop(self.part);
            fs::rename(&self.part_path, &self.complete)
        });
        // The rename also fails if a faster attempt has finished and removed this part.
        if renamed.is_err() && !self.complete.exists() {
            return renamed;
        }
        remove_parts(&self.complete);
        Ok(())
    }
}

/// The beginning of a part file that holds whole rows of the right runs.
#[derive(Debug)]
struct ValidPart {
    file: File,
    runs: u64,
    bytes: u64,
}

fn parts(complete: &Path) -> io::Result<Vec<PathBuf>> {
    let name = complete.file_name().unwrap_or_default().to_string_lossy();
    let is_part = |path: &PathBuf| {
        path.extension().is_some_and(|ending| ending == "part")
            && path
                .file_name()
                .is_some_and(|own| own.to_string_lossy().starts_with(&*name))
    };
    let entries = fs::read_dir(complete.with_file_name("."))?;
    Ok(entries
        .flatten()
        .map(|entry| entry.path())
        .filter(is_part)
        .collect())
}

fn remove_parts(complete: &Path) {
    for part in parts(complete).unwrap_or_default() {
        drop(fs::remove_file(part));
    }
}

/// Returns the longest valid part that an earlier attempt has written. A part that cannot be read
/// counts as empty, so its runs are played again.
fn longest_part(plan: &SweepPlan, complete: &Path) -> io::Result<Option<ValidPart>> {
    let sized = |path: PathBuf| Some((fs::metadata(&path).ok()?.len(), path));
    let mut parts: Vec<(u64, PathBuf)> = parts(complete)?.into_iter().filter_map(sized).collect();
    parts.sort();
    let mut longest: Option<ValidPart> = None;
    while let Some((size, path)) = parts.pop() {
        let known = longest.as_ref().map_or(0, |part| part.bytes);
        if size > known
            && let Ok(file) = File::open(path)
        {
            let part = valid_part(plan, file);
            if part.bytes > known {
                longest = Some(part);
            }
        }
    }
    Ok(longest)
}

fn valid_part(plan: &SweepPlan, file: File) -> ValidPart {
    let mut reader = BufReader::new(file);
    let mut line = Vec::new();
    let mut runs = 0;
    let mut bytes = 0;
    while runs < plan.runs()
        && reader
            .by_ref()
            .take(MAX_LINE)
            .read_until(b'\n', &mut line)
            .is_ok()
    {
        let SweepRun { seed, variant } = plan.run_at(runs);
        let expected = &plan.variants[variant].settings;
        if !parse_row(&line)
            .is_some_and(|(row, settings)| row.seed == seed && settings == *expected)
        {
            break;
        }
        runs += 1;
        bytes += line.len() as u64;
        line.clear();
    }
    ValidPart {
        file: reader.into_inner(),
        runs,
        bytes,
    }
}
