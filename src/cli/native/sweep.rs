//! `laggard sweep` and `laggard sweep merge`.

use std::{
    collections::BTreeSet,
    convert::Infallible,
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_explain::statistics::{BarPlot, Figure, FigureEstimates, PooledFigures, RunCount};
use laggard_report::figure_tables::{NamedRow, runs_text};
use laggard_search::sweep::{
    MergeError, RowFormat, SeedRange, ShardIndex, ShardName, ShardSet, ShardWriter, SweepAxis,
    SweepPlan, SweepRow, SweepVariant, VariantSettings, save_notes,
};
use laggard_sim::{scenario::Scenario, units::group_digits};
use laggard_support::survive_file_size_limit;
use laggard_term::platform::exit_on_termination;
use serde_yaml::{Mapping, Value as Yaml};

use super::{
    args::{SweepArgs, SweepCommand, SweepFormatArg},
    paths::expand_patterns,
    progress::progress_line,
    threads::thread_count,
};
use crate::cli::{
    error::{CliError, CliResult},
    input::{apply_changes, apply_option, load},
    output::{
        FileError, check_file, end_with_reader, flush, page, print, print_error,
        prints_to_terminal, redirect, set_failed_write_status,
    },
    program::with_program_after_changes,
};

/// The exit status if results are missing, so that running the command again may help.
const EXIT_INCOMPLETE: u8 = 1;

/// The reason why a sweep is refused or stops early.
#[derive(Debug, thiserror::Error)]
enum SweepError {
    #[error(
        "a shard prints its runs, or nothing with --checkpoint\nhelp: give --format, -o and --plot to `laggard sweep merge`"
    )]
    FormatOfShard,
    #[error("-o names a file\nhelp: use --checkpoint FOLDER to save the runs in a folder")]
    FolderAsOutput,
    #[error("--over {path} is given twice\nhelp: list all its values in one --over")]
    RepeatedAxis { path: String },
    #[error(
        "--over gives more than {} combinations\nhelp: split it into several sweeps",
        group_digits(SweepPlan::MAX_VARIANTS)
    )]
    TooManyVariants,
    #[error("{0}\nhelp: run the same command again to resume")]
    ShardNotWritten(FileError),
}

/// The format and the plot that the user has asked for.
#[derive(Debug, Clone, Copy)]
struct SweepLayout {
    format: Option<SweepFormatArg>,
    plot: Option<Figure>,
}

/// Prints rows as they come, or adds them up for a table or a plot.
#[derive(Debug)]
struct SweepPrinter {
    layout: SweepLayout,
    /// The format of each row, or `None` if the rows are added up instead of printed.
    row_format: Option<RowFormat>,
    variants: Vec<PooledVariant>,
    /// A buffer that is reused for each row.
    line: String,
}

/// A variant, and the figures of its runs so far.
#[derive(Debug)]
struct PooledVariant {
    settings: VariantSettings,
    pooled: PooledFigures,
}

impl SweepPrinter {
    fn new(layout: SweepLayout, variants: impl Iterator<Item = VariantSettings>) -> Self {
        let variants: Vec<_> = variants
            .map(|settings| PooledVariant {
                settings,
                pooled: PooledFigures::default(),
            })
            .collect();
        let row_format = match layout.format {
            Some(SweepFormatArg::Csv) => Some(RowFormat::Csv),
            Some(SweepFormatArg::Json) => Some(RowFormat::JsonLines),
            Some(SweepFormatArg::Text | SweepFormatArg::Svg) | None => None,
        };
        if let Some(format) = row_format {
            print(&format.header(&variants[0].settings));
        }
        Self {
            layout,
            row_format,
            variants,
            line: String::new(),
        }
    }

    fn add(&mut self, row: &SweepRow) {
        let PooledVariant { settings, pooled } = &mut self.variants[row.variant];
        if let Some(format) = self.row_format {
            self.line.clear();
            format.write(&mut self.line, row, settings);
            print(&self.line);
        } else {
            pooled.add(row.seed, &row.figures);
        }
    }

    fn finish(self, seeds: SeedRange, program: Option<&Path>) {
        if self.row_format.is_some() {
            return;
        }
        let first = &self.variants[0].settings;
        let runs = self.variants[0].pooled.runs();
        let paths: Vec<&str> = first.0.iter().map(|(path, _)| path.as_str()).collect();
        let rows: Vec<(String, FigureEstimates)> = self
            .variants
            .iter()
            .map(|variant| (variant_name(&variant.settings), variant.pooled.estimates()))
            .collect();

        let plot = BarPlot::new(&rows, self.layout.plot);
        let runs = runs_text(runs, rows.len(), seeds);
        if self.layout.format == Some(SweepFormatArg::Svg) {
            let subject = if paths.is_empty() {
                runs
            } else {
                format!("by {}; {runs}", paths.join(", "))
            };
            return print(&plot.svg(&subject));
        }

        let named = rows.iter().map(|(name, figures)| NamedRow {
            name: name.clone(),
            figures,
        });
        print(&format!(
            "{runs}\n\n{}",
            page().table_text(&paths.join(", "), &named.collect::<Vec<_>>())
        ));
        if rows.len() > 1 || self.layout.plot.is_some() {
            print(&format!("\n{}", plot.text(page().width())));
        }
        if paths.is_empty() {
            let findings = findings_text(&self.variants[0].pooled, program);
            if !findings.is_empty() {
                print(&format!("\n{findings}"));
            }
        }
    }
}

/// Returns the label of a variant in tables and plots.
fn variant_name(settings: &VariantSettings) -> String {
    let values: Vec<&str> = settings.0.iter().map(|(_, value)| value.as_str()).collect();
    if values.is_empty() {
        "no change".into()
    } else {
        values.join(", ")
    }
}

/// Plays all runs of a plan, and shows a progress line meanwhile.
pub(super) fn play_all(plan: &SweepPlan, threads: Option<u16>, mut consume: impl FnMut(&SweepRow)) {
    let progress = progress_line(0, plan.runs());
    let Ok(()) = plan.play::<Infallible>(0, thread_count(threads), |rows| {
        rows.iter().for_each(&mut consume);
        progress.inc(rows.len() as u64);
        Ok(())
    });
}

/// Plays all runs of a plan, and prints their rows as they come. If standard output is a terminal,
/// the rows show the progress, so there is no progress line.
fn print_rows(plan: &SweepPlan, threads: Option<u16>, mut print_row: impl FnMut(&SweepRow)) {
    let progress = if prints_to_terminal() {
        None
    } else {
        Some(progress_line(0, plan.runs()))
    };
    let Ok(()) = plan.play::<Infallible>(0, thread_count(threads), |rows| {
        rows.iter().for_each(&mut print_row);
        flush();
        if let Some(progress) = &progress {
            progress.inc(rows.len() as u64);
        }
        Ok(())
    });
}

/// `laggard sweep`.
pub(super) fn sweep(args: &SweepArgs) -> CliResult {
    let result = match &args.command {
        Some(SweepCommand::Merge(shards)) => &shards.result,
        None => &args.result,
    };
    let file = result.output.file.path();
    if args.command.is_none()
        && file.is_some_and(|path| {
            path.is_dir() || path.to_string_lossy().ends_with(std::path::is_separator)
        })
    {
        return Err(SweepError::FolderAsOutput.into());
    }
    let layout = SweepLayout {
        format: result.output.chosen_format()?,
        plot: result.plot,
    };
    redirect(file, || match &args.command {
        Some(SweepCommand::Merge(shards)) => merge(&shards.paths, layout),
        None => play_sweep(args, layout),
    })
}

fn play_sweep(args: &SweepArgs, mut output: SweepLayout) -> CliResult {
    exit_on_termination();
    let output_file = args.result.output.file.path();
    check_shard_output(args, output)?;
    set_failed_write_status(EXIT_INCOMPLETE);
    end_with_reader();
    let preset = load(args.preset.as_deref().expect("clap requires a preset"))?;
    let scenario = apply_changes(Arc::clone(&preset), &args.set.values)?;
    let variants = variants_with_program(&preset, &scenario, args)?;
    if let Some(file) = output_file {
        check_file(file)?;
    }
    let seeds = args.seeds.value.expect("the option has a default");
    let shard = args.shard.unwrap_or(ShardIndex::WHOLE);
    let plan = SweepPlan {
        variants,
        seeds,
        shard,
    };

    let caveats = dropped_setting_warnings(&scenario, &plan.variants);
    // A whole sweep with `--checkpoint` ends with a merge, which prints the caveats.
    if args.shard.is_some() {
        print_caveats(&caveats, Some(SweepFormatArg::Json));
    } else if args.checkpoint.is_none() {
        print_caveats(&caveats, output.format);
    }

    if let Some(folder) = &args.checkpoint {
        return play_with_checkpoint(&plan, folder, &caveats, args, output);
    }

    if args.shard.is_some() && output.format.is_none() {
        output.format = Some(SweepFormatArg::Json);
    }
    let settings = plan.variants.iter().map(|variant| variant.settings.clone());
    let mut printer = SweepPrinter::new(output, settings);
    if printer.row_format.is_some() {
        print_rows(&plan, args.threads.value, |row| printer.add(row));
    } else {
        play_all(&plan, args.threads.value, |row| printer.add(row));
    }
    printer.finish(seeds, args.program.path());
    Ok(0)
}

/// Applies `--over` and `--program` to `changed`, which `--set` has made from `preset`.
fn variants_with_program(
    preset: &Scenario,
    changed: &Arc<Scenario>,
    args: &SweepArgs,
) -> CliResult<Vec<SweepVariant>> {
    let mut variants = variants(changed, &args.over)?;
    if let Some(program) = args.program.load()? {
        for SweepVariant { scenario, .. } in &mut variants {
            *scenario = with_program_after_changes(preset, scenario, &program, "--set and --over")?;
        }
    }
    Ok(variants)
}

/// Fails if a shard is asked for a result that only the merge of all shards can give.
fn check_shard_output(args: &SweepArgs, output: SweepLayout) -> Result<(), SweepError> {
    let output_file = args.result.output.file.path();
    let is_summary = matches!(
        output.format,
        Some(SweepFormatArg::Text | SweepFormatArg::Svg)
    ) || output.plot.is_some();
    let has_unused_format =
        args.checkpoint.is_some() && (output.format.is_some() || output_file.is_some());
    if args.shard.is_some() && (is_summary || has_unused_format) {
        return Err(SweepError::FormatOfShard);
    }
    Ok(())
}

/// Saves the runs in `folder`. Unless they are only a shard, it then prints their result.
fn play_with_checkpoint(
    plan: &SweepPlan,
    folder: &Path,
    caveats: &[String],
    args: &SweepArgs,
    output: SweepLayout,
) -> CliResult {
    let file = folder.join(ShardName::of(plan).to_string());
    let written =
        save_notes(&file, caveats).and_then(|()| write_shard(plan, &file, args.threads.value));
    if let Err(source) = written {
        let error = FileError::Write { path: file, source };
        CliError::from(SweepError::ShardNotWritten(error)).print();
        return Ok(EXIT_INCOMPLETE);
    }
    if args.shard.is_some() {
        Ok(0)
    } else {
        merge(&[file], output)
    }
}

/// Prints the warnings about a sweep whose results have this `format`.
fn print_caveats(caveats: &[String], format: Option<SweepFormatArg>) {
    let text: String = caveats
        .iter()
        .map(|caveat| page().paragraph(caveat))
        .collect();
    // The caveats of a table go to standard output, so that they are saved with it.
    if matches!(format, None | Some(SweepFormatArg::Text)) {
        print(&text);
    } else if !text.is_empty() {
        print_error(&text);
    }
}

/// Returns a warning for each system of the sweep that does not have all settings of the preset.
fn dropped_setting_warnings(preset: &Scenario, variants: &[SweepVariant]) -> Vec<String> {
    let mut warnings = BTreeSet::new();
    for variant in variants {
        let Some((_, system)) = variant.settings.0.iter().find(|(path, _)| path == "system") else {
            continue;
        };
        let kept = cluster_settings(&variant.scenario);
        let mut dropped = cluster_settings(preset);
        dropped.retain(|key| !kept.contains(key));
        if !dropped.is_empty() {
            warnings.insert(format!(
                "Not like for like: {system} runs without the preset's {}.",
                dropped.join(", ")
            ));
        }
    }
    warnings.into_iter().collect()
}

/// Returns the names of the settings in the section `cluster` of a preset, each in backticks.
fn cluster_settings(scenario: &Scenario) -> Vec<String> {
    let document: Yaml = serde_yaml::from_str(&scenario.text).unwrap_or_default();
    let cluster = &document["cluster"];
    let mut sections = Vec::new();
    if let Some(replication) = cluster["replication"].as_mapping() {
        sections.extend(replication.values());
    }
    sections.push(cluster);

    sections
        .into_iter()
        .filter_map(Yaml::as_mapping)
        .flat_map(Mapping::keys)
        .filter_map(Yaml::as_str)
        .filter(|key| *key != "replication")
        .map(|key| format!("`{key}`"))
        .collect()
}

/// Returns a variant for every combination of values. The last axis changes fastest.
fn variants(scenario: &Arc<Scenario>, axes: &[SweepAxis]) -> CliResult<Vec<SweepVariant>> {
    let mut combinations = vec![VariantSettings::default()];
    for (index, SweepAxis { path, values }) in axes.iter().enumerate() {
        if axes[..index].iter().any(|earlier| earlier.path == *path) {
            return Err(SweepError::RepeatedAxis { path: path.clone() }.into());
        }
        if combinations.len() * values.len() > SweepPlan::MAX_VARIANTS {
            return Err(SweepError::TooManyVariants.into());
        }

        let mut extended = Vec::new();
        for combination in &combinations {
            for value in values {
                let mut settings = combination.clone();
                settings.0.push((path.clone(), value.clone()));
                extended.push(settings);
            }
        }
        combinations = extended;
    }

    let mut variants = Vec::new();
    for settings in combinations {
        let scenario = apply_option("--over", Arc::clone(scenario), &settings.changes())?;
        variants.push(SweepVariant { settings, scenario });
    }
    Ok(variants)
}

/// Plays the runs that `file` does not have yet, and appends them to it.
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

    let progress = progress_line(writer.resumed, plan.runs());
    plan.play(writer.resumed, thread_count(threads), |rows| {
        progress.inc(rows.len() as u64);
        writer.append(rows)
    })?;
    drop(progress);
    writer.finish()?;
    print_error(&format!("complete: {name}"));
    Ok(())
}

/// `laggard sweep merge`.
fn merge(paths: &[PathBuf], layout: SweepLayout) -> CliResult {
    set_failed_write_status(EXIT_INCOMPLETE);
    let merged = ShardSet::find(&expand_patterns(paths)?).and_then(|shards| {
        print_caveats(&shards.notes, layout.format);
        let mut printer = SweepPrinter::new(layout, shards.variants.iter().cloned());
        let seeds = shards.seeds;
        shards.read(|row| printer.add(row))?;
        printer.finish(seeds, None);
        Ok(0)
    });
    match merged {
        Err(error @ (MergeError::Missing { .. } | MergeError::Empty)) => {
            CliError::from(error).print();
            Ok(EXIT_INCOMPLETE)
        }
        other => Ok(other?),
    }
}

/// Returns a line for each kind of failure, with the number of affected runs and the first seed.
fn findings_text(pooled: &PooledFigures, program: Option<&Path>) -> String {
    let early_end = match program {
        Some(_) => "The program fails or runs too long",
        None => "The run is too long and is cut off",
    };
    let findings = [
        (RunCount::StaleReads, "A read is stale"),
        (RunCount::BrokenGuarantees, "A session guarantee breaks"),
        (RunCount::LostWrites, "A write is lost"),
        (RunCount::LostUpdates, "An update is lost"),
        (RunCount::StrandedWrites, "A write is stranded"),
        (RunCount::SplitBrain, "Two primaries take writes"),
        (RunCount::CountedTwice, "An update is counted twice"),
        (RunCount::Diverged, "Replicas differ at the end"),
        (RunCount::Refused, "An operation is refused"),
        (RunCount::TimedOut, "An outcome is unknown"),
        (RunCount::CutOff, early_end),
        (RunCount::UnknownExpectations, "A verdict is unknown"),
        (RunCount::FailedExpectations, "The preset's own checks fail"),
    ];
    let all = group_digits(pooled.runs());
    let mut lines = Vec::new();
    for (count, what) in findings {
        if let Some(affected) = pooled.affected(count) {
            let runs = group_digits(affected.runs);
            let seed = affected.first.0;
            lines.push(format!(
                "{what} in {runs} of {all} runs, first with --seed {seed}.\n"
            ));
        }
    }
    lines.concat()
}
