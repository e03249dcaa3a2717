//! `laggard sweep`, `merge` and `run --seeds`.

use std::{
    collections::BTreeSet,
    convert::Infallible,
    io::{self, IsTerminal as _},
    path::Path,
    sync::Arc,
};

use laggard_lab::{
    statistics::{BarPlot, FigureEstimates, PooledFigures, RunCount},
    sweep::{
        MergeError, RowFormat, SeedRange, ShardIndex, ShardName, ShardSet, ShardWriter, SweepAxis,
        SweepPlan, SweepRow, SweepVariant, VariantSettings,
    },
};
use laggard_sim::{scenario::Scenario, units::group_digits};
use serde_yaml::{Mapping, Value as Yaml};

use super::{
    args::RunArgs,
    figure_tables::{NamedRow, heading_text, output_width, paragraph, runs_text, table_text},
    given::{apply_changes, load},
    headless::expectation_text,
    output::{CliResult, file_error, flush, print, print_error, set_failed_write_status},
    progress::ProgressLine,
    sweep_args::{MergeArgs, SweepArgs, SweepFormatArg, SweepOutputArgs},
    threads::thread_count,
};
use crate::system::{exit_on_termination, survive_file_size_limit};

/// A second try may help.
const EXIT_INCOMPLETE: u8 = 1;

/// Prints rows as they come, or adds them up for a table or a plot.
#[derive(Debug)]
struct SweepPrinter {
    args: SweepOutputArgs,
    /// `None`: the rows are added up.
    row_format: Option<RowFormat>,
    variants: Vec<(VariantSettings, PooledFigures)>,
    line: String,
}

impl SweepPrinter {
    fn new(args: SweepOutputArgs, variants: impl Iterator<Item = VariantSettings>) -> Self {
        let variants: Vec<_> = variants
            .map(|settings| (settings, PooledFigures::default()))
            .collect();
        let row_format = match args.format {
            Some(SweepFormatArg::Csv) => Some(RowFormat::Csv),
            Some(SweepFormatArg::Jsonl) => Some(RowFormat::JsonLines),
            Some(SweepFormatArg::Table | SweepFormatArg::Svg) | None => None,
        };
        if let Some(format) = row_format {
            print(&format.header(&variants[0].0));
        }
        Self {
            args,
            row_format,
            variants,
            line: String::new(),
        }
    }

    fn add(&mut self, row: &SweepRow) {
        let (settings, pooled) = &mut self.variants[row.variant];
        if let Some(format) = self.row_format {
            self.line.clear();
            format.write(&mut self.line, row, settings);
            print(&self.line);
        } else {
            pooled.add(row.seed, &row.figures);
        }
    }

    fn finish(self, seeds: SeedRange) {
        if self.row_format.is_some() {
            return;
        }
        let first = &self.variants[0].0;
        let runs = self.variants[0].1.runs();
        let paths: Vec<&str> = first.0.iter().map(|(path, _)| path.as_str()).collect();
        let name = |settings: &VariantSettings| {
            let values: Vec<&str> = settings.0.iter().map(|(_, value)| value.as_str()).collect();
            if values.is_empty() {
                "no change".into()
            } else {
                values.join(", ")
            }
        };
        let rows: Vec<(String, FigureEstimates)> = self
            .variants
            .iter()
            .map(|(settings, pooled)| (name(settings), pooled.estimates()))
            .collect();
        let plot = BarPlot::new(&rows, self.args.plot);
        let runs = runs_text(runs, rows.len(), seeds);
        if self.args.format == Some(SweepFormatArg::Svg) {
            let subject = if paths.is_empty() {
                runs
            } else {
                format!("by {}; {runs}", paths.join(", "))
            };
            return print(&plot.svg(&subject));
        }
        let named = rows.iter().map(|(name, figures)| NamedRow {
            group: None,
            name: name.clone(),
            figures,
        });
        print(&format!(
            "{runs}\n\n{}",
            table_text(&paths.join(", "), &named.collect::<Vec<_>>())
        ));
        if rows.len() > 1 || self.args.plot.is_some() {
            print(&format!("\n{}", plot.text(output_width())));
        }
    }
}

/// Plays all runs of a plan, with a line of progress.
pub(super) fn play_all(plan: &SweepPlan, threads: Option<u16>, mut consume: impl FnMut(&SweepRow)) {
    let mut progress = ProgressLine::new(0, plan.runs());
    let Ok(()) = plan.play::<Infallible>(0, thread_count(threads), |rows| {
        rows.iter().for_each(&mut consume);
        progress.advance(rows.len());
        Ok(())
    });
}

/// Plays all runs of a plan, and prints each as a whole line at once. The rows themselves show the progress on a terminal.
fn print_rows(plan: &SweepPlan, threads: Option<u16>, mut print_row: impl FnMut(&SweepRow)) {
    let mut progress = (!io::stdout().is_terminal()).then(|| ProgressLine::new(0, plan.runs()));
    let Ok(()) = plan.play::<Infallible>(0, thread_count(threads), |rows| {
        rows.iter().for_each(&mut print_row);
        flush();
        if let Some(progress) = &mut progress {
            progress.advance(rows.len());
        }
        Ok(())
    });
}

/// `laggard sweep`.
pub(super) fn sweep(args: &SweepArgs) -> CliResult {
    exit_on_termination();
    let mut output = args.output;
    let is_summary = matches!(
        output.format,
        Some(SweepFormatArg::Table | SweepFormatArg::Svg)
    ) || output.plot.is_some();
    if args.shard.is_some() && (is_summary || args.out.is_some() && output.format.is_some()) {
        let rule = "a shard prints its runs, or nothing with --out";
        return Err(format!(
            "error: {rule}\nhelp: give --format and --plot to `laggard merge`"
        ));
    }
    set_failed_write_status(EXIT_INCOMPLETE);
    let scenario = apply_changes(load(&args.runs.preset)?, &args.runs.set)?;
    let seeds = args.runs.seeds;
    let shard = args.shard.unwrap_or(ShardIndex::WHOLE);
    let plan = SweepPlan {
        variants: variants(&scenario, &args.over)?,
        seeds,
        shard,
    };
    let caveats = dropped_settings(&scenario, &plan.variants);
    let is_table =
        args.shard.is_none() && matches!(output.format, None | Some(SweepFormatArg::Table));
    // A table that somebody saves must keep its caveats.
    if is_table {
        print(&caveats);
    } else if !caveats.is_empty() {
        print_error(&caveats);
    }
    if let Some(folder) = &args.out {
        let file = folder.join(ShardName::of(&plan).to_string());
        if let Err(error) = write_shard(&plan, &file, args.runs.threads) {
            let why = file_error(&file, &error);
            print_error(&format!(
                "{why}\nhelp: run the same command again to resume"
            ));
            return Ok(EXIT_INCOMPLETE);
        }
        return if args.shard.is_some() {
            Ok(0)
        } else {
            merge(&MergeArgs {
                paths: vec![file],
                output,
            })
        };
    }
    output.format = output.format.or(args.shard.map(|_| SweepFormatArg::Jsonl));
    let mut printer = SweepPrinter::new(output, plan.variants.iter().map(|it| it.settings.clone()));
    if printer.row_format.is_some() {
        print_rows(&plan, args.runs.threads, |row| printer.add(row));
    } else {
        play_all(&plan, args.runs.threads, |row| printer.add(row));
    }
    printer.finish(seeds);
    Ok(0)
}

/// A line for each system that lacks settings of the preset: it plays with its own defaults there.
fn dropped_settings(preset: &Scenario, variants: &[SweepVariant]) -> String {
    let settings = |scenario: &Scenario| {
        let document: Yaml = serde_yaml::from_str(&scenario.text).unwrap_or_default();
        let cluster = &document["cluster"];
        let sections = cluster["replication"]
            .as_mapping()
            .into_iter()
            .flat_map(Mapping::values);
        let maps = sections.chain([cluster]).filter_map(Yaml::as_mapping);
        let keys = maps
            .flat_map(Mapping::keys)
            .filter_map(Yaml::as_str)
            .filter(|key| *key != "replication");
        keys.map(|key| format!("`{key}`")).collect::<Vec<_>>()
    };
    let line = |variant: &SweepVariant| {
        let (_, system) = variant
            .settings
            .0
            .iter()
            .find(|(path, _)| path == "system")?;
        let mut dropped = settings(preset);
        let kept = settings(&variant.scenario);
        dropped.retain(|key| !kept.contains(key));
        let text = format!(
            "Not like for like: {system} plays without the preset's {}.",
            dropped.join(", ")
        );
        (!dropped.is_empty()).then(|| paragraph(&text))
    };
    variants
        .iter()
        .filter_map(line)
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect()
}

/// Every combination of values; the last axis changes fastest.
fn variants(scenario: &Arc<Scenario>, axes: &[SweepAxis]) -> CliResult<Vec<SweepVariant>> {
    let mut all = vec![VariantSettings::default()];
    for (index, SweepAxis { path, values }) in axes.iter().enumerate() {
        if axes[..index].iter().any(|earlier| earlier.path == *path) {
            let help = "list all its values in one --over";
            return Err(format!("error: --over {path} is given twice\nhelp: {help}"));
        } else if all.len() * values.len() > SweepPlan::MAX_VARIANTS {
            let limit = group_digits(SweepPlan::MAX_VARIANTS);
            let help = "split it into several sweeps";
            return Err(format!(
                "error: --over gives more than {limit} combinations\nhelp: {help}"
            ));
        }
        let with = |known: &VariantSettings, value: &String| {
            VariantSettings([&known.0[..], &[(path.clone(), value.clone())]].concat())
        };
        all = all
            .iter()
            .flat_map(|known| values.iter().map(|value| with(known, value)))
            .collect();
    }
    let variant = |settings: VariantSettings| {
        let changed = apply_changes(Arc::clone(scenario), &settings.changes());
        let scenario = changed.map_err(|why| why.replacen("error: --set", "error: --over", 1))?;
        Ok(SweepVariant { settings, scenario })
    };
    all.into_iter().map(variant).collect()
}

fn write_shard(plan: &SweepPlan, file: &Path, threads: Option<u16>) -> io::Result<()> {
    survive_file_size_limit();
    let name = file.display();
    let runs = group_digits(plan.runs());
    let Some(mut writer) = ShardWriter::begin(plan, file)? else {
        print_error(&format!("already complete: {name}"));
        return Ok(());
    };
    if writer.resumed > 0 {
        print_error(&format!(
            "resuming after {} of {runs} runs",
            group_digits(writer.resumed)
        ));
    }
    let mut progress = ProgressLine::new(writer.resumed, plan.runs());
    plan.play(writer.resumed, thread_count(threads), |rows| {
        progress.advance(rows.len());
        writer.append(rows)
    })?;
    drop(progress);
    writer.finish()?;
    print_error(&format!("complete: {name}"));
    Ok(())
}

/// `laggard merge`.
pub(super) fn merge(args: &MergeArgs) -> CliResult {
    set_failed_write_status(EXIT_INCOMPLETE);
    let merged = ShardSet::find(&args.paths).and_then(|shards| {
        let mut printer = SweepPrinter::new(args.output, shards.variants.iter().cloned());
        let seeds = shards.seeds;
        shards.read(|row| printer.add(row))?;
        printer.finish(seeds);
        Ok(0)
    });
    match merged {
        Err(error @ (MergeError::Missing { .. } | MergeError::Empty)) => {
            print_error(&format!("error: {error}"));
            Ok(EXIT_INCOMPLETE)
        }
        other => other.map_err(|error| format!("error: {error}")),
    }
}

/// `laggard run --seeds`. The exit status is the worst of the runs.
pub(super) fn run_seeds(scenario: &Arc<Scenario>, seeds: SeedRange, args: &RunArgs) -> u8 {
    let settings = VariantSettings::default();
    let mut pooled = PooledFigures::default();
    let has_claims =
        !scenario.expect.is_empty() || scenario.script.iter().any(|step| step.claim.is_some());
    let variants = vec![SweepVariant {
        settings: settings.clone(),
        scenario: Arc::clone(scenario),
    }];
    let plan = SweepPlan {
        variants,
        seeds,
        shard: ShardIndex::WHOLE,
    };
    if args.json {
        print_rows(&plan, None, |row| {
            let mut line = String::new();
            RowFormat::JsonLines.write(&mut line, row, &settings);
            print(&line);
            pooled.add(row.seed, &row.figures);
        });
    } else {
        play_all(&plan, None, |row| pooled.add(row.seed, &row.figures));
        let row = NamedRow {
            group: None,
            name: String::new(),
            figures: &pooled.estimates(),
        };
        print(&heading_text(scenario, &runs_text(pooled.runs(), 1, seeds)));
        print(&format!(
            "\n{}\n{}",
            table_text("", &[row]),
            findings_text(&pooled)
        ));
        let open = [RunCount::FailedExpectations, RunCount::UnknownExpectations]
            .map(|it| pooled.affected(it));
        if let Some(affected) = open[0].or(open[1]) {
            let findings = laggard_lab::run(scenario, affected.first, |_, _| ()).findings;
            for finding in findings.iter().filter(|finding| !finding.verdict.holds()) {
                print(&format!("{}\n", expectation_text(finding)));
            }
        } else if has_claims {
            print("All claims and expectations hold in every run.\n");
        }
    }
    let codes = [
        (RunCount::FailedExpectations, 1),
        (RunCount::UnknownExpectations, 3),
    ];
    codes
        .into_iter()
        .find(|(count, _)| pooled.affected(*count).is_some())
        .map_or(0, |(_, code)| code)
}

/// In how many runs each thing goes wrong, and the first of them.
fn findings_text(pooled: &PooledFigures) -> String {
    let findings = [
        (RunCount::StaleReads, "A read is stale"),
        (RunCount::BrokenGuarantees, "A session guarantee breaks"),
        (RunCount::LostWrites, "A write is lost"),
        (RunCount::StrandedWrites, "A write is stranded"),
        (RunCount::SplitBrain, "Two primaries take writes"),
        (RunCount::Diverged, "Replicas differ at the end"),
        (RunCount::Refused, "An operation is refused"),
        (RunCount::TimedOut, "An operation times out"),
        (RunCount::CutOff, "The run is too long and cut off"),
        (RunCount::UnknownExpectations, "A verdict is unknown"),
        (RunCount::FailedExpectations, "The preset's own checks fail"),
    ];
    let line = |(count, what): (RunCount, &str)| {
        let affected = pooled.affected(count)?;
        let [runs, all] = [affected.runs, pooled.runs()].map(group_digits);
        Some(format!(
            "{what} in {runs} of {all} runs, first with --seed {}.\n",
            affected.first.0
        ))
    };
    findings.into_iter().filter_map(line).collect()
}
