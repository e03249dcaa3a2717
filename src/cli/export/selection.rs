//! Plays the preset of a picture or a recording, and finds the part of the run that the options select.

use laggard_export::find_key;
use laggard_run::{RunReport, is_cut_off};
use laggard_screen::print::replay::{Moment, Replay};
use laggard_sim::{KeyId, RunPosition, SimTime};
use laggard_support::text::pluralize;
use laggard_view::Snapshot;
use laggard_widgets::diagram::TimelineState;

use super::export_error;
use crate::cli::{
    args::ExportArgs,
    error::CliResult,
    input::parse_time,
    long_run::{warn_of_early_end, with_progress_message},
};

/// A run has a message diagram if that fits this many columns.
const DIAGRAM_WIDTH: u16 = 114;

/// The reason why the options select no part of the run.
#[derive(Debug, thiserror::Error)]
enum SelectionError {
    #[error(
        "--from {from} is later than the end, {end}\nhelp: choose an earlier --from, or a later end"
    )]
    BeginsAfterEnd { from: SimTime, end: SimTime },
    #[error("--act {act}: this run has {}\nhelp: {}", pluralize(*.count as u64, "act"), act_help(*.count))]
    NoSuchAct { act: usize, count: usize },
    #[error(
        "--act needs a message diagram, and this run has too much traffic or too many replicas for one\n\
         help: leave --act out"
    )]
    NoActs,
    #[error(
        "--sentence {number}: the run has ended before that sentence\nhelp: choose an earlier one"
    )]
    CutOff { number: usize },
    #[error("--sentence {number}: the script has {}\nhelp: {help}", pluralize(*.count as u64, "sentence"))]
    NoSuchSentence {
        number: usize,
        count: usize,
        help: String,
    },
}

fn act_help(count: usize) -> String {
    match count {
        1 => "choose a part of it with --from and --at".to_owned(),
        _ => format!("write a number from 1 to {count}"),
    }
}

/// A run, and the part of it to draw.
pub(super) struct Selection {
    pub(super) report: RunReport,
    /// The key that `--key` names.
    pub(super) key: Option<KeyId>,
    pub(super) from: RunPosition,
    /// The moment to draw, or the end of the recording.
    pub(super) end: Moment,
    /// The exit status, which tells whether the run was cut off before that moment.
    pub(super) status: u8,
}

impl Selection {
    /// Plays the preset as the arguments say.
    pub(super) fn of(args: &ExportArgs) -> CliResult<Self> {
        let time = |text: &Option<String>, flag| {
            text.as_deref()
                .map(|text| parse_time(text, flag))
                .transpose()
        };
        let from = time(&args.picture.from, "--from")?.unwrap_or_default();
        let at = time(&args.picture.at, "--at")?;

        let (scenario, seed) = super::changed_preset(args)?;
        let report = with_progress_message(&args.preset, &scenario, || {
            laggard_explain::run(&scenario, seed, |_, _| {})
        });
        let status = warn_of_early_end(&report.timeline);
        let find = |name| {
            find_key(report.timeline.simulation(), name).map_err(|error| export_error(error, name))
        };
        let key = args.key.as_deref().map(find).transpose()?;

        let end = if let Some(number) = args.picture.sentence {
            sentence(&report, number.get())?
        } else {
            let position = RunPosition::end_of_instant(at.unwrap_or(report.timeline.end().time));
            Moment {
                position,
                ..Replay::new(&report, key).go_to(position)
            }
        };
        if from > end.position.time {
            let end = end.position.time;
            return Err(SelectionError::BeginsAfterEnd { from, end }.into());
        }
        let is_reached =
            args.picture.sentence.is_some() || at.is_some_and(|at| at < report.timeline.end().time);
        let mut selection = Self {
            status: if is_reached { 0 } else { status },
            report,
            key,
            from: RunPosition {
                step: 0,
                time: from,
            },
            end,
        };
        if let Some(act) = args.picture.act {
            selection.keep_act(act.get())?;
        }
        Ok(selection)
    }

    /// Narrows the whole run to the act with this number, which is at least 1. The sentence between
    /// two acts belongs to neither.
    fn keep_act(&mut self, act: usize) -> Result<(), SelectionError> {
        let snapshot = self.snapshot();
        if !has_diagram(&snapshot) {
            return Err(SelectionError::NoActs);
        }
        let headings = snapshot.later_acts();
        let count = headings.len() + 1;
        if act > count {
            return Err(SelectionError::NoSuchAct { act, count });
        }
        if act > 1 {
            self.from = headings[act - 2].position;
        }
        if let Some(next) = headings.get(act - 1) {
            self.end = Moment {
                position: next.position_before(),
                step: None,
            };
        }
        Ok(())
    }

    /// Returns the end of the selected part.
    pub(super) fn snapshot(&self) -> Snapshot {
        Replay::new(&self.report, self.key).snapshot_with_comparison(self.end)
    }
}

/// Returns the moment of the sentence or question with this number, which is at least 1.
fn sentence(report: &RunReport, number: usize) -> Result<Moment, SelectionError> {
    Moment::of_sentences(report).nth(number - 1).ok_or_else(|| {
        let count = report.said.len();
        if is_cut_off(&report.timeline) {
            return SelectionError::CutOff { number };
        }
        let help = match count {
            0 => "choose a moment with --at".to_owned(),
            _ => format!("write a number from 1 to {count}, as the screen counts them"),
        };
        SelectionError::NoSuchSentence {
            number,
            count,
            help,
        }
    })
}

pub(super) fn has_diagram(snapshot: &Snapshot) -> bool {
    TimelineState::has_diagram(snapshot, DIAGRAM_WIDTH)
}
