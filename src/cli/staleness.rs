//! `laggard staleness`: chooses the model for a preset, a file or a fit, and runs it.

use std::{path::Path, sync::Arc};

use laggard_lab::statistics::PUBLISHED_FITS;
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
};

use super::{
    given::{apply_changes, load},
    output::{CliResult, write_output},
    staleness_args::StalenessArgs,
    staleness_report::{QuorumRow, StalenessReport},
    staleness_trials::TrialPlan,
    threads::thread_count,
};

const DEFAULT_TRIALS: u32 = 10_000_000;
/// For a preset: the default of trials times N, and of runs times the replicas.
const PRESET_TRIAL_BUDGET: u32 = 300_000;
const PRESET_RUN_BUDGET: u32 = 50_000;
const MAX_DEFAULT_RUNS: u32 = 10_000;
const MAX_WAITS: usize = 100;

pub(super) fn staleness(args: &StalenessArgs) -> CliResult {
    if args.after.len() > MAX_WAITS {
        return Err(format!("error: --after takes at most {MAX_WAITS} times"));
    }
    let report = match (&args.preset, &args.file) {
        (Some(preset), _) => from_preset(&apply_changes(load(preset)?, &args.set)?, args)?,
        (_, Some(file)) => from_file(file, args)?,
        _ => {
            let fit = PUBLISHED_FITS
                .iter()
                .find(|fit| Some(fit.name) == args.fit.as_deref());
            let fit = fit.ok_or("error: give a preset, --file or --fit")?;
            let report = from_models(&[fit.model(args.replicas.into())], args)?;
            StalenessReport {
                sources: vec![format!("{}: {}", fit.name, fit.about)],
                ..report
            }
        }
    };
    write_output(
        &if args.json {
            report.to_json()
        } else {
            report.to_text()
        },
        None,
    )
}

/// The pairs of R and W in the table: all up to N = 4, and beyond that those of 1, 2, a majority and N.
fn listed_quorums(replicas: usize) -> Vec<QuorumSizes> {
    let sizes =
        || (1..=replicas).filter(move |size| [1, 2, replicas / 2 + 1, replicas].contains(size));
    sizes()
        .flat_map(|read| sizes().map(move |write| QuorumSizes { read, write }))
        .collect()
}

/// Runs the paper's model. The first of the `models` gives the figures, and all of them give the ranges.
fn from_models(models: &[WarsModel], args: &StalenessArgs) -> CliResult<StalenessReport> {
    let seed = Seed(args.seed.unwrap_or(0));
    let count = args.trials.unwrap_or(DEFAULT_TRIALS);
    let plan = TrialPlan {
        seed,
        count,
        threads: thread_count(args.threads),
    }
    .in_whole_batches();
    let replicas = usize::from(args.replicas);
    let chosen = QuorumSizes {
        read: args.read.into(),
        write: args.write.into(),
    };
    if chosen.read.max(chosen.write) > replicas {
        return Err(format!(
            "error: R and W cannot exceed N, which is {replicas}\nhelp: -n sets N"
        ));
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
        rows.iter_mut()
            .zip(readings)
            .for_each(|(row, reading)| row.readings.push(reading));
    }
    let levels = format!("R = {}, W = {}", chosen.read, chosen.write);
    let report = new_report(args, rows[place].readings.clone(), plan.count);
    Ok(StalenessReport {
        replicas,
        levels,
        sizes: Some(chosen),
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

/// Zero, and six times of the series 1, 2, 5, 10 … that end at or above `longest`.
fn round_waits(longest: SimDuration) -> Vec<SimDuration> {
    let series: Vec<u64> = (0..19)
        .flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)))
        .collect();
    let end = series
        .iter()
        .position(|nanos| *nanos >= longest.0)
        .map_or(series.len(), |last| last + 1);
    let later = series[end.saturating_sub(6)..end]
        .iter()
        .filter(|_| longest > SimDuration::ZERO);
    [0].iter()
        .chain(later)
        .map(|nanos| SimDuration(*nanos))
        .collect()
}

/// Runs the model once for each reading that the file leaves open: how a round trip divides, and where values lie in a bucket.
fn from_file(file: &Path, args: &StalenessArgs) -> CliResult<StalenessReport> {
    let mut measured = Vec::new();
    let mut sources = Vec::new();
    for path in [
        Some(file),
        args.back.as_deref().filter(|back| *back != file),
    ]
    .into_iter()
    .flatten()
    {
        let name = path.to_string_lossy();
        let opened = Measurement::open(path, args.unit, args.series.as_deref());
        let opened = opened
            .map_err(|error| format!("error: {}", error.describe(&name, OptionSyntax::Flags)))?;
        sources.push(format!(
            "{}: {}",
            quoted(&name),
            opened.summary().join(", ")
        ));
        measured.push(opened);
    }
    let there = &measured[0].series;
    let back = &measured[measured.len() - 1].series;
    let (splits, mut notes) = round_trip_splits(args);
    let mut positions = vec![BucketPosition::Spread];
    if there.has_wide_buckets() || back.has_wide_buckets() {
        positions.extend([BucketPosition::LowerEdge, BucketPosition::UpperEdge]);
        notes.push(
            "The buckets are wide. Each range covers values spread evenly, or all at either edge."
                .into(),
        );
    }
    let model = |position: BucketPosition, shares: &[f64; 2]| {
        let [there, back] = [(there, shares[0]), (back, shares[1])]
            .map(|(series, share)| DelayTable::new(&|at| series.value_at(at, position) * share));
        let legs = [there.clone(), back.clone(), there, back];
        WarsModel {
            replicas: args.replicas.into(),
            legs,
            distance: SimDuration::ZERO,
        }
    };
    let models = positions
        .iter()
        .flat_map(|position| splits.iter().map(|shares| model(*position, shares)));
    let report = from_models(&models.collect::<Vec<_>>(), args)?;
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

/// The shares of the measured times that the way there and the way back take, and sentences that say so.
fn round_trip_splits(args: &StalenessArgs) -> (Vec<[f64; 2]>, Vec<String>) {
    let split = |there: Probability| {
        let there = f64::from(there.per_million()) / 1e6;
        [there, 1.0 - there]
    };
    match (&args.back, args.there) {
        (Some(_), _) => (vec![[1.0, 1.0]], vec!["The times count as one way.".into()]),
        (_, Some(there)) => {
            let note = format!("The times count as round trips, with {there} on the way there.");
            (vec![split(there)], vec![note])
        }
        _ => {
            let notes = [
                "The times count as round trips, and each way as half of one.",
                "Ranges cover 20% to 80% on the way there. If you know, use --there or --back.",
            ];
            (
                [50, 20, 80].map(Probability::percent).map(split).into(),
                notes.map(String::from).into(),
            )
        }
    }
}

fn from_preset(scenario: &Arc<Scenario>, args: &StalenessArgs) -> CliResult<StalenessReport> {
    let refuse = |why: ForecastError| {
        format!(
            "error: the model of staleness does not fit this preset: {why}\n\
             help: `laggard cures PRESET` and `laggard run PRESET --seeds 1..1000` count its stale reads"
        )
    };
    let seed = args.seed.map_or(scenario.seed, Seed);
    let key = scenario.focus;
    let simulation = Simulation::new(Arc::clone(scenario), seed);
    let model = CoordinatorModel::of(&simulation, key).map_err(refuse)?;
    let budget =
        |budget: u32, replicas: usize| budget / u32::try_from(replicas).unwrap_or(u32::MAX);
    let count = args
        .trials
        .unwrap_or_else(|| budget(PRESET_TRIAL_BUDGET, model.copies()));
    let plan = TrialPlan {
        seed,
        count,
        threads: thread_count(args.threads),
    };
    let row = |sizes: QuorumSizes| {
        let level =
            |size: usize| ConsistencyLevel::Exactly(u16::try_from(size).unwrap_or(u16::MAX));
        let mut changed = Scenario::clone(scenario);
        changed.settings.read_level = level(sizes.read);
        changed.settings.write_level = level(sizes.write);
        let simulation = Simulation::new(Arc::new(changed), seed);
        let model = CoordinatorModel::of(&simulation, key)?;
        Ok(QuorumRow {
            sizes,
            readings: vec![plan.run_coordinators(&model)?],
        })
    };
    let rows = listed_quorums(model.copies())
        .into_iter()
        .map(row)
        .collect::<Result<_, ForecastError>>()
        .map_err(refuse)?;
    let settings = &scenario.settings;
    let levels = format!(
        "reads at {}, writes at {}",
        settings.read_level, settings.write_level
    );
    let mut report = new_report(
        args,
        vec![plan.run_coordinators(&model).map_err(refuse)?],
        count,
    );
    let size = |level: ConsistencyLevel| {
        let required = settings.block_for(level, None);
        (required.counted == CountedReplicas::All && !level.needs_zones())
            .then_some(usize::from(required.count))
    };
    let sizes = size(settings.read_level).zip(size(settings.write_level));
    report.sizes = sizes.map(|(read, write)| QuorumSizes { read, write });
    report.sources.push(format!(
        "{}: key {}",
        scenario.title,
        quoted(&scenario.keys[key.index()])
    ));
    report
        .notes
        .push("Writer and reader ask random replicas, which reach themselves in no time.".into());
    report
        .notes
        .push("The model ignores loss, timeouts, clocks and repair.".into());
    let count = args.runs.unwrap_or_else(|| {
        budget(PRESET_RUN_BUDGET, scenario.replicas.len()).min(MAX_DEFAULT_RUNS)
    });
    if count > 0 {
        report.simulated = TrialPlan { count, ..plan }.run_probes(
            &ReadProbe::new(scenario, key),
            &model,
            &report.waits,
        );
        let note = "The simulation follows the preset, without its script, workload and sessions.";
        report.notes.push(note.into());
    }
    Ok(StalenessReport {
        replicas: model.copies(),
        levels,
        rows,
        ..report
    })
}
