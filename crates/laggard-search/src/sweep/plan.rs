//! The runs of a sweep, and the threads that play them. Results arrive in the order of the runs, on any number of threads.

use std::{fmt, hash::Hasher, num::NonZeroUsize, str::FromStr, sync::Arc};

use fnv::FnvHasher;
use laggard_sim::{Seed, scenario::Scenario};
use laggard_support::threads;

use super::row::{SweepRow, VariantSettings};

/// The largest allowed seed. Spreadsheets and pandas round larger numbers.
const MAX_SEED: u64 = 999_999_999_999_999;
const MAX_SHARDS: u64 = 10_000;

/// A thread hands over its results after about this many steps, or after [`MAX_BLOCK`] runs if that
/// comes first.
const BLOCK_STEPS: u64 = 20_000;
const MAX_BLOCK: u64 = 64;

/// With at least this many seeds, each thread parses its own copy of the presets.
const MIN_UNSHARED_SEEDS: u64 = 5_000;

/// Seeds from the first to the last, both included.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SeedRange {
    /// The first seed.
    pub first: u64,
    /// The last seed.
    pub last: u64,
}

/// One shard of a sweep, which plays the seeds with `seed % count == index`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ShardIndex {
    /// The number of this shard, less than `count`.
    pub index: u64,
    /// The number of shards.
    pub count: u64,
}

/// A setting and its values: `network.loss=0%,1%,5%`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SweepAxis {
    /// The path of the setting, such as `network.loss`.
    pub path: String,
    /// The values to try, as YAML.
    pub values: Vec<String>,
}

/// The preset with one value of each axis.
#[derive(Debug, Clone)]
pub struct SweepVariant {
    /// The value of each axis.
    pub settings: VariantSettings,
    /// The preset with those values.
    pub scenario: Arc<Scenario>,
}

/// One run of a sweep.
#[derive(Debug, Clone, Copy)]
pub(super) struct SweepRun {
    pub(super) seed: Seed,
    /// The index of its variant.
    pub(super) variant: usize,
}

/// The runs of a sweep: every variant with every seed of one shard.
#[derive(Debug, Clone)]
pub struct SweepPlan {
    /// The variants to play. There are between 1 and [`SweepPlan::MAX_VARIANTS`].
    pub variants: Vec<SweepVariant>,
    /// The seeds of the whole sweep.
    pub seeds: SeedRange,
    /// The share of the seeds to play.
    pub shard: ShardIndex,
}

/// Why a range of seeds, a shard or an axis cannot be parsed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SweepArgumentError {
    /// The text is neither a positive count nor two numbers joined by `..`.
    #[error("seeds are a count such as 100, or FIRST..LAST such as 101..200")]
    MalformedSeeds,
    /// The first seed is greater than the last. Holds the range that was probably meant.
    #[error("the lower seed must come first: {0}")]
    ReversedSeeds(SeedRange),
    /// A seed is too large for spreadsheets to hold exactly.
    #[error("a seed of a sweep has at most 15 digits")]
    SeedTooLarge,
    /// The text is not two numbers joined by `/`.
    #[error("a shard is INDEX/COUNT, such as 3/100")]
    MalformedShard,
    /// The number of shards is zero or too large.
    #[error("a sweep has 1 to {MAX_SHARDS} shards")]
    ShardCount,
    /// The axis has no `=`.
    #[error("write SETTING=a,b,c, such as network.loss=0%,1%,5%")]
    MalformedAxis,
    /// The axis varies the seed.
    #[error("seeds have their own option: --seeds 1..1000")]
    SeedAxis,
    /// One value of the axis is empty.
    #[error("a value is empty; write ~ for the default")]
    EmptyValue,
    /// The axis has this value twice.
    #[error("`{0}` is given twice")]
    RepeatedValue(String),
}

impl FromStr for SeedRange {
    type Err = SweepArgumentError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let number = |digits: &str| digits.replace('_', "").parse::<u64>().ok();
        let ends = match text.split_once("..") {
            Some((first, last)) => number(first).zip(number(last.trim_start_matches('='))),
            None => number(text)
                .filter(|count| *count > 0)
                .map(|count| (1, count)),
        };
        match ends {
            None => Err(SweepArgumentError::MalformedSeeds),
            Some((first, last)) if first > last => Err(SweepArgumentError::ReversedSeeds(Self {
                first: last,
                last: first,
            })),
            Some((_, last)) if last > MAX_SEED => Err(SweepArgumentError::SeedTooLarge),
            Some((first, last)) => Ok(Self { first, last }),
        }
    }
}

impl fmt::Display for SeedRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.first, self.last)
    }
}

impl ShardIndex {
    /// The only shard of a sweep that is not split.
    pub const WHOLE: Self = Self { index: 0, count: 1 };
}

impl FromStr for ShardIndex {
    type Err = SweepArgumentError;

    /// The index is taken modulo the number of shards, so job schedulers may count from 0 or from 1.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let numbers = text
            .split_once('/')
            .and_then(|(a, b)| a.parse::<u64>().ok().zip(b.parse().ok()));
        match numbers {
            Some((index, count @ 1..=MAX_SHARDS)) => Ok(Self {
                index: index % count,
                count,
            }),
            Some(_) => Err(SweepArgumentError::ShardCount),
            None => Err(SweepArgumentError::MalformedShard),
        }
    }
}

impl FromStr for SweepAxis {
    type Err = SweepArgumentError;

    /// Commas inside brackets, braces and double quotes belong to a value.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (path, list) = text
            .split_once('=')
            .ok_or(SweepArgumentError::MalformedAxis)?;
        if path == "seed" {
            return Err(SweepArgumentError::SeedAxis);
        }

        let mut depth = 0_usize;
        let mut is_quoted = false;
        let values = list.split(|c| {
            match c {
                '"' => is_quoted = !is_quoted,
                _ if is_quoted => {}
                '[' | '{' | '(' => depth += 1,
                ']' | '}' | ')' => depth = depth.saturating_sub(1),
                _ => {}
            }
            c == ',' && depth == 0 && !is_quoted
        });
        let values: Vec<String> = values.map(|value| value.trim().to_owned()).collect();

        if values.iter().any(String::is_empty) {
            return Err(SweepArgumentError::EmptyValue);
        }
        for (index, value) in values.iter().enumerate() {
            if values[..index].contains(value) {
                return Err(SweepArgumentError::RepeatedValue(value.clone()));
            }
        }
        Ok(Self {
            path: path.into(),
            values,
        })
    }
}

struct PlayedRun {
    row: SweepRow,
    /// The number of steps that the simulation performed, which measures the cost of the run.
    steps: u64,
}

impl SweepPlan {
    /// The maximum number of variants in a sweep.
    pub const MAX_VARIANTS: usize = 1_000;

    fn first_seed(&self) -> u64 {
        let ShardIndex { index, count } = self.shard;
        self.seeds.first + (index + count - self.seeds.first % count) % count
    }

    /// The number of runs of this shard.
    pub fn runs(&self) -> u64 {
        let span = self.seeds.last.checked_sub(self.first_seed());
        span.map_or(0, |span| span / self.shard.count + 1) * self.variants.len() as u64
    }

    /// Returns the run with this number.
    pub(super) fn run_at(&self, number: u64) -> SweepRun {
        let variants = self.variants.len() as u64;
        let seed = self.first_seed() + number / variants * self.shard.count;
        SweepRun {
            seed: Seed(seed),
            variant: usize::try_from(number % variants).unwrap_or(0),
        }
    }

    /// Returns an FNV-1a hash that identifies the sweep by its presets, settings and seeds, and by
    /// the version of the program.
    pub(super) fn digest(&self) -> u64 {
        let mut hasher = FnvHasher::default();
        let mut add = |text: &str| {
            hasher.write(text.as_bytes());
            hasher.write_u8(0);
        };
        add(&format!("{} {}", env!("CARGO_PKG_VERSION"), self.seeds));
        for SweepVariant { settings, scenario } in &self.variants {
            // The commands of a saved session are not part of its text.
            let commands = if scenario.is_saved_session() {
                format!("{:?}", scenario.script)
            } else {
                String::new()
            };
            add(&settings.label());
            add(&scenario.text);
            add(&commands);
        }
        hasher.finish()
    }

    fn play_one(&self, number: u64) -> PlayedRun {
        let SweepRun { seed, variant } = self.run_at(number);
        let (figures, steps) = laggard_explain::measure(&self.variants[variant].scenario, seed);
        let row = SweepRow {
            seed,
            variant,
            figures,
        };
        PlayedRun { row, steps }
    }

    /// Returns a copy that shares no reference counts with this plan, so that cores do not contend
    /// for their cache lines.
    fn unshared(&self) -> Self {
        let mut copy = self.clone();
        let is_worthwhile = self.runs() / self.variants.len() as u64 >= MIN_UNSHARED_SEEDS;
        for SweepVariant { scenario, .. } in &mut copy.variants {
            // A saved session cannot be parsed again, because its commands are not part of its
            // text.
            if is_worthwhile
                && !scenario.is_saved_session()
                && let Ok(parsed) = laggard_preset::parse("", scenario.text.as_bytes())
                && let Ok(parsed) = parsed.with_program_of(scenario)
            {
                *scenario = Arc::new(parsed);
            }
        }
        copy
    }

    /// Plays the runs from number `first` on, and passes them to `consume` in order, a few at a
    /// time.
    ///
    /// # Errors
    ///
    /// Stops at the first error of `consume` and returns it.
    pub fn play<E>(
        &self,
        first: u64,
        threads: NonZeroUsize,
        mut consume: impl FnMut(&[SweepRow]) -> Result<(), E>,
    ) -> Result<(), E> {
        let end = self.runs();
        if first >= end {
            return Ok(());
        }
        let PlayedRun { row, steps } = self.play_one(first);
        consume(&[row])?;
        let first = first + 1;
        let size = (BLOCK_STEPS / steps.max(1)).clamp(1, MAX_BLOCK);
        let blocks = (end - first).div_ceil(size);
        let play_block = |plan: &Self, block: u64| -> Vec<SweepRow> {
            let runs = first + block * size..end.min(first + (block + 1) * size);
            runs.map(|number| plan.play_one(number).row).collect()
        };
        threads::try_for_each_in_order(
            blocks,
            threads,
            || self.unshared(),
            play_block,
            |rows| consume(&rows),
        )
    }
}
