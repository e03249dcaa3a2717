//! Writes the file of a shard. The process may be killed at any moment, and another one may play the same shard meanwhile.
//!
//! Each attempt has a part file with a random name. It begins as a copy of the longest valid part of any earlier attempt, and
//! grows in the order of the runs. So every part is a beginning of the complete file, and the complete file has the same
//! bytes whichever attempt renames it.

use std::{
    fmt,
    fs::{self, File},
    hash::{BuildHasher as _, RandomState},
    io::{self, BufRead as _, BufReader, ErrorKind, Read as _, Seek as _, Write as _},
    path::{Path, PathBuf},
};

use super::{
    plan::{SeedRange, ShardIndex, SweepPlan},
    row::{RowFormat, SweepRow, parse_row},
};

/// A longer line is no row.
pub(super) const MAX_LINE: u64 = 1 << 20;

/// `sweep-DIGEST-seeds-1-1000-shard-3-of-7.jsonl`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardName {
    pub(super) digest: u64,
    pub(super) seeds: SeedRange,
    pub(super) shard: ShardIndex,
}

#[derive(Debug)]
pub struct ShardWriter<'a> {
    plan: &'a SweepPlan,
    complete: PathBuf,
    part: (PathBuf, File),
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
    /// Begins an attempt at the file `complete`, and creates its folder. `None` if that file exists.
    pub fn begin(plan: &'a SweepPlan, complete: &Path) -> io::Result<Option<Self>> {
        complete.parent().map_or(Ok(()), fs::create_dir_all)?;
        if complete.exists() {
            remove_parts(complete);
            return Ok(None);
        }
        // Host name and process id would not do: two pods of one Kubernetes index share both.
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
            part: (path, file),
            resumed,
        }))
    }

    /// Hands the next rows to the operating system.
    pub fn append(&mut self, rows: &[SweepRow]) -> io::Result<()> {
        let mut text = String::new();
        for row in rows {
            RowFormat::JsonLines.write(&mut text, row, &self.plan.variants[row.variant].settings);
        }
        self.part.1.write_all(text.as_bytes())
    }

    /// Call it after the last row. It syncs and renames the part, and removes all other parts.
    pub fn finish(self) -> io::Result<()> {
        let (path, file) = self.part;
        let renamed = file.sync_all().and_then(|()| {
            drop(file);
            fs::rename(path, &self.complete)
        });
        // A faster attempt has removed this part.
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

/// A part that cannot be read counts as empty: its runs are played again.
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
            longest = Some(valid_part(plan, file))
                .filter(|part| part.bytes > known)
                .or(longest);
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
        let (seed, variant) = plan.run_at(runs);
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
