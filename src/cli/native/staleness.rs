//! `laggard staleness`: chooses the model for a preset, a file or a fit, and runs it.

mod report;
mod trials;

use std::{path::Path, sync::Arc};

use laggard_explain::statistics::PUBLISHED_FITS;
use laggard_preset::{
    latencies::{BucketPosition, Measurement, OptionSyntax},
    problem::quoted,
};
use laggard_run::check::{
    CoordinatorModel, DelayTable, ForecastError, QuorumHistograms, QuorumSizes, ReadProbe,
    WarsModel,
};
use laggard_sim::{
    Probability, Seed, SimDuration, Simulation,
    action::{ConsistencyLevel, CountedReplicas},
    scenario::Scenario,
    units::group_digits,
};

use self::{
    report::{QuorumRow, StalenessReport},
    trials::TrialPlan,
};
use super::{args::StalenessArgs, threads::thread_count};
use crate::cli::{
    args::ReportFormat,
    error::{CliError, CliResult},
    input::{apply_changes, load},
    output::print_result,
};

const DEFAULT_TRIALS: u32 = 10_000_000;
/// For a preset, the default number of trials is this divided by N.
const PRESET_TRIAL_BUDGET: u32 = 300_000;
/// For a preset, the default number of simulated runs is this divided by the number of replicas.
const PRESET_RUN_BUDGET: u32 = 50_000;
const MAX_DEFAULT_RUNS: u32 = 10_000;
/// Without `--after`, the report has at most this many times besides zero.
const MAX_DEFAULT_WAITS: usize = 6;
const MAX_WAITS: usize = 100;
/// The assumption of the paper's model that affects its result most.
const REMOTE_REPLICAS: &str = "This assumes that no coordinator holds a copy, so every replica is remote. \
    If the coordinator is a replica, as is usual in Cassandra, it answers itself without delay, \
    and far fewer reads may be fresh. To estimate that, give a preset with these latencies.";

/// The reason why staleness is not estimated.
#[derive(Debug, thiserror::Error)]
enum StalenessError {
    #[error("--after takes at most {MAX_WAITS} times")]
    TooManyWaits,
    #[error("give a preset, --file or --fit")]
    NoLatencies,
    #[error("R and W cannot exceed N, which is {replicas}\nhelp: -n sets N")]
    QuorumTooLarge { replicas: usize },
    #[error(
        "the staleness model does not fit this preset: {0}\nhelp: \
         `laggard sweep PRESET --seeds 1..1000` counts its stale reads"
    )]
    UnsuitablePreset(#[from] ForecastError),
}

pub(super) fn staleness(args: &StalenessArgs, format: ReportFormat) -> CliResult {
    if args.after.len() > MAX_WAITS {
        return Err(StalenessError::TooManyWaits.into());
    }
    let report = match (&args.preset, &args.file) {
        (Some(preset), _) => from_preset(&apply_changes(load(preset)?, &args.set.values)?, args)?,
        (None, Some(file)) => from_file(file, args)?,
        (None, None) => from_fit(args)?,
    };
    let text = if format == ReportFormat::Json {
        report.to_json()
    } else {
        report.to_text()
    };
    print_result(&text)
}

/// Runs the paper's model with the latencies that `--fit` names.
fn from_fit(args: &StalenessArgs) -> CliResult<StalenessReport> {
    let fit = PUBLISHED_FITS
        .iter()
        .find(|fit| {
            args.fit
                .as_ref()
                .is_some_and(|name| name.eq_ignore_ascii_case(fit.name))
        })
        .ok_or(StalenessError::NoLatencies)?;
    let report = from_models(&[fit.model(args.replicas.into())], args)?;
    Ok(StalenessReport {
        sources: vec![format!("{}: {}", fit.name, fit.about)],
        ..report
    })
}

/// Returns the pairs of R and W for the table. Each of the two is 1, 2, a majority or N.
fn listed_quorums(replicas: usize) -> Vec<QuorumSizes> {
    let sizes =
        || (1..=replicas).filter(move |size| [1, 2, replicas / 2 + 1, replicas].contains(size));
    sizes()
        .flat_map(|read| sizes().map(move |write| QuorumSizes { read, write }))
        .collect()
}

/// Runs the paper's model. The first of the `models` gives the figures, and all of them give the ranges.
fn from_models(models: &[WarsModel], args: &StalenessArgs) -> CliResult<StalenessReport> {
    let seed = Seed(args.seed.value.unwrap_or(0));
    let count = args.trials.unwrap_or(DEFAULT_TRIALS);
    let plan = TrialPlan {
        seed,
        count,
        threads: thread_count(args.threads.value),
    }
    .in_whole_batches();
    let replicas = usize::from(args.replicas);
    let chosen = QuorumSizes {
        read: args.read.into(),
        write: args.write.into(),
    };
    if chosen.read.max(chosen.write) > replicas {
        return Err(StalenessError::QuorumTooLarge { replicas }.into());
    }

    let mut quorums = listed_quorums(replicas);
    let place =
        quorums.partition_point(|sizes| (sizes.read, sizes.write) < (chosen.read, chosen.write));
    if quorums.get(place) != Some(&chosen) {
        quorums.insert(place, chosen);
    }
    let mut rows: Vec<QuorumRow> = quorums
        .iter()
        .map(|sizes| QuorumRow {
            sizes: *sizes,
            readings: Vec::new(),
        })
        .collect();
    for model in models {
        let readings = plan.run_wars(model, &quorums);
        for (row, reading) in rows.iter_mut().zip(readings) {
            row.readings.push(reading);
        }
    }

    let levels = format!("R = {}, W = {}", chosen.read, chosen.write);
    let report = new_report(args, rows[place].readings.clone(), plan.count);
    Ok(StalenessReport {
        replicas,
        levels,
        sizes: Some(chosen),
        warnings: vec![REMOTE_REPLICAS.into()],
        rows,
        ..report
    })
}

fn new_report(
    args: &StalenessArgs,
    readings: Vec<QuorumHistograms>,
    trials: u32,
) -> StalenessReport {
    let longest = readings
        .iter()
        .map(|reading| reading.visible_after.quantile(args.chance))
        .max();
    let waits = if args.after.is_empty() {
        round_waits(longest.unwrap_or_default())
    } else {
        args.after.clone()
    };
    StalenessReport {
        trials,
        chance: args.chance,
        waits,
        readings,
        ..StalenessReport::default()
    }
}

/// Returns zero and a few times that are round numbers (1, 2, 5, 10 and so on). The series ends
/// with the first such time that is at least `longest`.
fn round_waits(longest: SimDuration) -> Vec<SimDuration> {
    if longest == SimDuration::ZERO {
        return vec![SimDuration::ZERO];
    }
    let series: Vec<u64> = (0..u64::MAX.ilog10())
        .flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)))
        .collect();
    let end = series
        .iter()
        .position(|nanos| *nanos >= longest.as_nanos())
        .map_or(series.len(), |last| last + 1);

    let mut waits = vec![SimDuration::ZERO];
    waits.extend(
        series[end.saturating_sub(MAX_DEFAULT_WAITS)..end]
            .iter()
            .copied()
            .map(SimDuration),
    );
    waits
}

/// Runs the model once for each reading of the file. A reading is one set of assumptions about what
/// the file does not say, which is how a round trip divides between the two directions, and where
/// values lie within a bucket.
fn from_file(file: &Path, args: &StalenessArgs) -> CliResult<StalenessReport> {
    let mut paths = vec![file];
    if let Some(back) = &args.back
        && back != file
    {
        paths.push(back);
    }
    let mut measured = Vec::new();
    let mut sources = Vec::new();
    for path in paths {
        let name = path.to_string_lossy();
        let opened = Measurement::open(path, args.unit, args.series.as_deref())
            .map_err(|error| CliError::new(error.describe(&name, OptionSyntax::Flags)))?;
        sources.push(format!(
            "{}: {}",
            quoted(&name),
            opened.summary().join(", ")
        ));
        measured.push(opened);
    }

    let (splits, mut notes) = round_trip_splits(args);
    let mut positions = vec![BucketPosition::Spread];
    if measured.iter().any(|file| file.series.has_wide_buckets()) {
        positions.extend([BucketPosition::LowerEdge, BucketPosition::UpperEdge]);
        notes.push(
            "The buckets are wide. Each range covers values spread evenly, or all at either edge."
                .into(),
        );
    }

    let models = file_models(&measured, &positions, &splits, args.replicas.into());
    let mut report = from_models(&models, args)?;
    let counts = measured.iter().filter_map(|file| file.series.count);
    if let Some(count) = counts.reduce(f64::min) {
        report
            .warnings
            .extend(few_values_warning(count, args.chance));
    }

    notes.push(
        "The max is not the worst case, because a file misses outages. No trial exceeds it.".into(),
    );
    notes.extend(
        measured
            .iter()
            .flat_map(|measurement| measurement.series.notes.clone()),
    );
    Ok(StalenessReport {
        sources,
        measured,
        notes,
        ..report
    })
}

/// Returns a model for each combination of a position and a split. The first measurement gives the
/// outward trip, and the last one the return trip.
fn file_models(
    measured: &[Measurement],
    positions: &[BucketPosition],
    splits: &[RoundTripSplit],
    replicas: usize,
) -> Vec<WarsModel> {
    let outward = &measured[0].series;
    let back = &measured[measured.len() - 1].series;
    let mut models = Vec::new();
    for &position in positions {
        for split in splits {
            let request = DelayTable::new(&|at| outward.value_at(at, position) * split.there);
            let response = DelayTable::new(&|at| back.value_at(at, position) * split.back);
            models.push(WarsModel {
                replicas,
                legs: [request.clone(), response.clone(), request, response],
                distance: SimDuration::ZERO,
            });
        }
    }
    models
}

/// Returns a warning if `count` values are too few to contain one that lies beyond `chance`.
fn few_values_warning(count: f64, chance: Probability) -> Option<String> {
    let stale_per_million = 1_000_000 - chance.per_million();
    if stale_per_million == 0 {
        return Some(format!(
            "No file has enough values for a chance of {chance}."
        ));
    }
    let needed = 1_000_000_u32.div_ceil(stale_per_million);
    if count >= f64::from(needed) {
        return None;
    }
    Some(format!(
        "Too few values: a chance of {chance} needs at least {}, but the file has {count}. It \
         may miss the rare delays that make reads stale.",
        group_digits(needed)
    ))
}

/// The share of a measured time that each direction takes.
struct RoundTripSplit {
    there: f64,
    back: f64,
}

/// Returns the splits to try, and the notes that explain them.
fn round_trip_splits(args: &StalenessArgs) -> (Vec<RoundTripSplit>, Vec<String>) {
    match (&args.back, args.there) {
        (Some(_), _) => {
            let one_way = RoundTripSplit {
                there: 1.0,
                back: 1.0,
            };
            (
                vec![one_way],
                vec!["The times are treated as one-way delays.".into()],
            )
        }
        (_, Some(there)) => {
            let note = format!(
                "The times are treated as round trips, with {there} spent on the outward trip."
            );
            (vec![split_at(there)], vec![note])
        }
        _ => {
            let notes = [
                "The times are treated as round trips, and each direction takes half.",
                "Ranges cover 20% to 80% for the outward trip. If you know the share, use \
                 --there or --back.",
            ];
            (
                [50, 20, 80].map(Probability::percent).map(split_at).into(),
                notes.map(String::from).into(),
            )
        }
    }
}

/// Returns the split in which the way there takes the share `there` of a round trip.
fn split_at(there: Probability) -> RoundTripSplit {
    let there = f64::from(there.per_million()) / 1e6;
    RoundTripSplit {
        there,
        back: 1.0 - there,
    }
}

/// Runs the model of a preset, and simulates the preset for comparison.
fn from_preset(
    scenario: &Arc<Scenario>,
    args: &StalenessArgs,
) -> Result<StalenessReport, StalenessError> {
    let seed = args.seed.value.map_or(scenario.seed, Seed);
    let key = scenario.focus;
    let simulation = Simulation::new(Arc::clone(scenario), seed);
    let model = CoordinatorModel::of(&simulation, key)?;
    let plan = TrialPlan {
        seed,
        count: args
            .trials
            .unwrap_or_else(|| per_replica(PRESET_TRIAL_BUDGET, model.copies())),
        threads: thread_count(args.threads.value),
    };
    let rows = listed_quorums(model.copies())
        .into_iter()
        .map(|sizes| preset_row(scenario, sizes, plan))
        .collect::<Result<_, _>>()?;

    let mut report = new_report(args, vec![plan.run_coordinators(&model)?], plan.count);
    report.sizes = preset_quorums(scenario);
    report.sources.push(format!(
        "{}: key {}",
        scenario.title,
        quoted(&scenario.keys[key.index()])
    ));
    report.notes.extend([
        "Clients use random replicas, and a replica reaches itself with no delay.".into(),
        "The model ignores loss, timeouts, clocks and repair.".into(),
    ]);

    let default_runs =
        per_replica(PRESET_RUN_BUDGET, scenario.replicas.len()).min(MAX_DEFAULT_RUNS);
    let count = args.runs.unwrap_or(default_runs);
    if count > 0 {
        let probe = ReadProbe::new(scenario, key);
        report.simulated = TrialPlan { count, ..plan }.run_probes(&probe, &model, &report.waits);
        let note = "The simulation follows the preset, without its script, workload and sessions.";
        report.notes.push(note.into());
    }

    let settings = &scenario.settings;
    let levels = format!(
        "reads at {}, writes at {}",
        settings.read_level, settings.write_level
    );
    Ok(StalenessReport {
        replicas: model.copies(),
        levels,
        rows,
        ..report
    })
}

fn per_replica(budget: u32, replicas: usize) -> u32 {
    budget / u32::try_from(replicas).unwrap_or(u32::MAX)
}

/// Runs the model of the preset with other quorum sizes.
fn preset_row(
    scenario: &Scenario,
    sizes: QuorumSizes,
    plan: TrialPlan,
) -> Result<QuorumRow, StalenessError> {
    let level = |size: usize| ConsistencyLevel::Exactly(u16::try_from(size).unwrap_or(u16::MAX));
    let mut changed = scenario.clone();
    changed.settings.read_level = level(sizes.read);
    changed.settings.write_level = level(sizes.write);

    let simulation = Simulation::new(Arc::new(changed), plan.seed);
    let model = CoordinatorModel::of(&simulation, scenario.focus)?;
    Ok(QuorumRow {
        sizes,
        readings: vec![plan.run_coordinators(&model)?],
    })
}

/// Returns R and W of the preset, or `None` if one of its levels counts replicas by zone.
fn preset_quorums(scenario: &Scenario) -> Option<QuorumSizes> {
    let settings = &scenario.settings;

    Some(QuorumSizes {
        read: quorum_size(scenario, settings.read_level)?,
        write: quorum_size(scenario, settings.write_level)?,
    })
}

/// Returns the number of answers that `level` needs, or `None` if it counts replicas by zone.
fn quorum_size(scenario: &Scenario, level: ConsistencyLevel) -> Option<usize> {
    let required = scenario.settings.block_for(level, None);
    let counts_all = required.counted == CountedReplicas::All && !level.needs_zones();
    counts_all.then_some(usize::from(required.count))
}
