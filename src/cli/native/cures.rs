//! `laggard cures` names the fixes for the worst problem of a preset, and measures them over many
//! seeds. With `--all`, it tries everything else that the system has.

use std::{fmt::Write as _, sync::Arc};

use laggard_explain::{
    cause::Cause,
    diagnosis::DiagnosisSubject,
    fixes::{FixReport, FixSearch, SearchState, TestedFix},
    statistics::{FigureEstimates, FigureTable, PooledFigures, RunCount},
};
use laggard_preset::WithChanges as _;
use laggard_search::sweep::{SeedRange, ShardIndex, SweepPlan, SweepVariant, VariantSettings};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_term::shell::{set_options, shell_quote};
use unicode_width::UnicodeWidthStr as _;

use super::{
    args::CuresArgs,
    figure_tables::{NamedRow, heading_text, runs_text, table_text},
    sweep::play_all,
};
use crate::cli::{
    error::CliResult,
    fix_list::{WIDTH, fix_list, option_lines, wrapped},
    given::{apply_changes, load},
    output::write_output,
    varied_delays::varied_delays,
};

/// The preset has neither a script nor a workload, so no fix could change anything.
#[derive(Debug, thiserror::Error)]
#[error(
    "nobody reads or writes in this preset\n\
     help: give it a script, or random clients: laggard cures {} --set {}",
    shell_quote(.preset),
    shell_quote("workload={}")
)]
struct NoOperations {
    preset: String,
}

/// Which changes `laggard cures` shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CuresScope {
    /// The fixes for the cause.
    Named,
    /// Everything that the system has.
    All,
}

pub(super) fn cures(args: &CuresArgs) -> CliResult {
    let runs = &args.runs;
    let scenario = apply_changes(load(&runs.preset)?, &runs.set)?;
    if scenario.script.is_empty() && scenario.workload.is_none() {
        let preset = runs.preset.clone();
        return Err(NoOperations { preset }.into());
    }
    let cures = Cures {
        scenario: &scenario,
        seeds: runs.seeds,
        threads: runs.threads,
        scope: if args.all {
            CuresScope::All
        } else {
            CuresScope::Named
        },
    };
    write_output(&cures.text(), None)
}

/// Returns what `laggard cures` prints for these seeds. It plays the runs on one thread.
pub fn cures_text(scenario: &Arc<Scenario>, seeds: SeedRange, scope: CuresScope) -> String {
    let cures = Cures {
        scenario,
        seeds,
        threads: Some(1),
        scope,
    };
    cures.text()
}

struct Cures<'a> {
    scenario: &'a Arc<Scenario>,
    seeds: SeedRange,
    threads: Option<u16>,
    scope: CuresScope,
}

/// The worst problem of one run, and its fixes.
struct Finding {
    /// The question that the problem raises, and its causes in a few words.
    heading: String,
    /// The options that give this run, if the preset as it is written does not.
    options: Vec<String>,
    report: FixReport,
}

impl Cures<'_> {
    fn text(&self) -> String {
        let unchanged = self.measure([self.scenario]).remove(0);
        if let Some(finding) = self.first_finding(&unchanged) {
            return self.finding_text(&finding, &unchanged);
        }
        let runs = runs_text(unchanged.runs(), 1, self.seeds);
        let failure = [RunCount::TimedOut, RunCount::Refused]
            .into_iter()
            .find_map(|count| unchanged.affected(count));
        let (verdict, clean) = match failure {
            Some(affected) => (
                "No fix was tried.",
                format!(
                    "An operation fails with --seed {}. No other anomaly occurs in {runs}.",
                    affected.first.0
                ),
            ),
            None => (
                "There is nothing to fix.",
                format!("No client sees an anomaly in {runs}."),
            ),
        };
        match varied_delays(self.scenario) {
            Some(change) => self.varied_text(verdict, &clean, change),
            None => wrapped("", &format!("{verdict} {clean}"), ""),
        }
    }

    /// Searches again with the `change` that varies the delays. `clean` reports the first search,
    /// and `verdict` comes before it if this one finds nothing either.
    fn varied_text(&self, verdict: &str, clean: &str, change: String) -> String {
        let change = [change];
        let Ok(scenario) = self.scenario.with_changes(&change) else {
            let text = format!("{clean} However, the delays are fixed, which can hide a race.");
            return wrapped("", &text, "");
        };
        let scenario = &Arc::new(scenario);
        let varied = Cures { scenario, ..*self };
        let unchanged = varied.measure([scenario]).remove(0);
        let option = set_options(&change);
        let Some(mut finding) = varied.first_finding(&unchanged) else {
            let text = format!(
                "{verdict} {clean} Fixed delays can hide a race, but none appears with these \
                 varied delays either:"
            );
            return format!("{}   {option}\n", wrapped("", &text, ""));
        };
        let text = format!("{clean} However, an anomaly appears when the delays vary:");
        let opening = format!("{}   {option}\n\n", wrapped("", &text, ""));
        finding.options.insert(0, option);
        if self.scope == CuresScope::Named {
            // The opening takes the rows that further fixes would have on a small terminal.
            finding.report.named.truncate(1);
        }
        opening + &varied.finding_text(&finding, &unchanged)
    }

    /// Returns the worst problem under the preset's own seed, or else under the first that has one.
    fn first_finding(&self, unchanged: &PooledFigures) -> Option<Finding> {
        self.find(self.scenario.seed)
            .or_else(|| self.find(unchanged.seed_with_anomaly()?))
    }

    fn finding_text(&self, finding: &Finding, unchanged: &PooledFigures) -> String {
        let groups = finding.report.groups();
        let shown: Vec<&TestedFix> = match self.scope {
            CuresScope::Named => finding.report.named.iter().collect(),
            CuresScope::All => groups
                .iter()
                .flat_map(|group| &group.fixes)
                .copied()
                .collect(),
        };
        let fixed = self.measure(shown.iter().map(|tested| &tested.scenario));
        let pooled = std::iter::once(unchanged).chain(&fixed);
        let figures: Vec<FigureEstimates> = pooled.map(PooledFigures::estimates).collect();
        match self.scope {
            CuresScope::Named => self.named_text(finding, &figures),
            CuresScope::All => self.all_text(finding, &figures, unchanged.runs()),
        }
    }

    /// Returns the worst problem of the run with `seed`, if it has one that a client notices.
    fn find(&self, seed: Seed) -> Option<Finding> {
        let mut timeline = laggard_explain::run(self.scenario, seed, |_, _| {}).timeline;
        let subject = DiagnosisSubject::worst(&timeline)?;
        if let DiagnosisSubject::Anomaly(anomaly) = &subject {
            timeline.seek(anomaly.position);
        }
        let cause = Cause::of(&timeline, &subject)?;
        let mut search = FixSearch::new(&timeline, &subject);
        if self.scope == CuresScope::All {
            search.try_everything();
        }
        let report = search.finish();
        let kind = cause
            .kinds
            .first()
            .map(|kind| format!(" {}.", kind.title()));
        (report.state != SearchState::Harmless).then(|| Finding {
            heading: format!("{}{}", cause.question, kind.unwrap_or_default()),
            options: Vec::from_iter(
                (seed != self.scenario.seed).then(|| format!("--seed {}", seed.0)),
            ),
            report,
        })
    }

    /// Plays each scenario under all seeds.
    fn measure<'a>(
        &self,
        scenarios: impl IntoIterator<Item = &'a Arc<Scenario>>,
    ) -> Vec<PooledFigures> {
        let variant = |scenario: &Arc<Scenario>| SweepVariant {
            settings: VariantSettings::default(),
            scenario: Arc::clone(scenario),
        };
        let plan = SweepPlan {
            variants: scenarios.into_iter().map(variant).collect(),
            seeds: self.seeds,
            shard: ShardIndex::WHOLE,
        };
        let mut pooled = vec![PooledFigures::default(); plan.variants.len()];
        if !pooled.is_empty() {
            play_all(&plan, self.threads, |row| {
                pooled[row.variant].add(row.seed, &row.figures);
            });
        }
        pooled
    }

    fn named_text(&self, finding: &Finding, figures: &[FigureEstimates]) -> String {
        let mut text = wrapped("", &finding.heading, "");
        text += &fix_list(&finding.report, &finding.options);
        if finding.report.named.is_empty() {
            return text + "`laggard cures --all` compares everything that was tried.\n";
        }

        let mut names = vec![
            String::new(),
            format!("seeds {}", self.seeds),
            "no change".to_owned(),
        ];
        names.extend((1..figures.len()).map(|number| format!("with fix {number}")));
        let width = names.iter().map(|name| name.width()).max().unwrap_or(0);
        let rows: Vec<&FigureEstimates> = figures.iter().collect();
        let table = FigureTable::brief(&rows, WIDTH.saturating_sub(width));
        for (name, cells) in names.iter().zip(table.heading.iter().chain(&table.rows)) {
            let _ = writeln!(text, "{}", format!("{name:width$}{cells}").trim_end());
        }
        text
    }

    fn all_text(&self, finding: &Finding, figures: &[FigureEstimates], runs: u64) -> String {
        let mut rows = vec![NamedRow {
            group: None,
            name: "no change".into(),
            figures: &figures[0],
        }];
        let mut options = String::new();
        for group in finding.report.groups() {
            for (index, tested) in group.fixes.iter().enumerate() {
                let number = format!("{}. ", rows.len());
                rows.push(NamedRow {
                    group: (index == 0).then_some(group.heading),
                    name: format!("{number}{}", tested.fix.change.description),
                    figures: &figures[rows.len()],
                });
                options += &wrapped(&number, &tested.fix.full_title(), "   ");
                options += &option_lines(tested, &finding.options);
            }
        }

        let mut text = heading_text(self.scenario, &runs_text(runs, rows.len(), self.seeds));
        text += &wrapped("", &finding.heading, "");
        text += "The headings refer to this one problem, but the figures describe whole runs.\n";
        if let Some(apology) = finding.report.apology() {
            text += &wrapped("", &apology, "");
        }
        text.push('\n');
        text += &table_text("", &rows);
        if !options.is_empty() {
            let _ = write!(text, "\nThe options for each change are:\n{options}");
        }
        text
    }
}
