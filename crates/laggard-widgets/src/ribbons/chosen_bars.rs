//! Chooses the operations that get a bar on the timeline. Those of the latest anomaly and the user's
//! latest one come first, and then the user's others while they fit.

use laggard_explain::stage::StageFailure;
use laggard_live::{Incident, Snapshot};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{KeyId, OperationOutcome, RunPosition, SharedSort, SimTime};
use laggard_term::paint::cells;

use super::axis::TimeAxis;
use crate::failure::WRONG;
use crate::lanes::{
    bar::{Bar, Form},
    columns::Columns,
    lane::{Lane, lanes},
    verdict::{Tone, Verdict},
};

/// The columns that even the most important bars leave for the passing of time.
const MIN_TIME_COLUMNS: usize = 6;
/// The other bars leave one in this many columns.
const TIME_SHARE: usize = 5;
/// Up to this many columns show the values before the first operation.
const LEAD_COLUMNS: usize = 9;
/// Up to this many columns stay free at the end, to name a value that has only just arrived.
const TAIL_COLUMNS: usize = 6;
/// The axis gives way to the bars in at most this many steps, so that it rarely changes.
const SHRINK_STEPS: u16 = 8;
const MAX_BARS: usize = 16;

/// The room for the lanes of the clients.
#[derive(Clone, Copy)]
pub(super) struct Room {
    pub(super) width: usize,
    /// The rows that the ribbons can spare.
    pub(super) rows: usize,
    /// The rows that the ribbons give up for an anomaly.
    pub(super) max_rows: usize,
}

/// The operations that have a bar, in a form that fits.
pub(super) struct ChosenBars<'a> {
    pub(super) form: Form,
    pub(super) bars: Vec<Bar<'a>>,
    pub(super) lanes: Vec<Lane>,
    /// The end of the open bars.
    end: RunPosition,
}

struct Judged<'a> {
    operation: &'a RunOperation,
    verdict: Option<Verdict>,
}

impl<'a> Judged<'a> {
    /// Prefers the verdict at the playhead of `snapshot` to a later one in `source`.
    fn new(
        snapshot: &Snapshot,
        source: &Snapshot,
        operation: &'a RunOperation,
        incident: Option<&Incident>,
    ) -> Self {
        let so_far = snapshot.operations.operation(operation.op);
        let mut verdict = so_far.and_then(|operation| Verdict::of(snapshot, operation));
        if let Some(incident) = incident
            && incident.witness == operation.op
            && operation
                .answer
                .as_ref()
                .is_none_or(OperationOutcome::is_ok)
        {
            verdict = Some(Verdict::alarm(incident.kind.word()));
        }
        if verdict.is_none() && snapshot.is_in_past() {
            verdict = Verdict::of(source, operation).map(|later| Verdict {
                tone: Tone::Faded,
                ..later
            });
        }
        Self { operation, verdict }
    }
}

impl<'a> ChosenBars<'a> {
    /// Chooses among the operations of `source`, which may lie after the playhead of `snapshot`.
    pub(super) fn choose(
        snapshot: &Snapshot,
        source: &'a Snapshot,
        incident: Option<&Incident>,
        room: Room,
    ) -> Self {
        let playhead = snapshot.run.position();
        let history = &source.operations;
        let commanded = history
            .operations
            .iter()
            .filter(|operation| !operation.by_workload);
        let has_begun = |operation: &&RunOperation| operation.invoked.position <= playhead;
        let mut earlier = commanded.clone().rev().filter(has_begun);
        let later = commanded.filter(|operation| !has_begun(operation));

        let mut wanted: Vec<&RunOperation> = earlier.next().into_iter().collect();
        if let Some(incident) = incident {
            let ids = [&incident.witness]
                .into_iter()
                .chain(&incident.premise)
                .chain(&incident.operations);
            wanted.extend(ids.filter_map(|op| history.operation(*op)));
        }
        let important = wanted.len();
        wanted.extend(earlier.chain(later).take(MAX_BARS));

        let mut chosen = Vec::new();
        let mut chosen_bars = Self::new(source, &chosen, Form::Inline);
        for (rank, operation) in wanted.into_iter().enumerate() {
            if chosen
                .iter()
                .any(|other| other.operation.op == operation.op)
            {
                continue;
            }
            chosen.push(Judged::new(snapshot, source, operation, incident));
            let first_fit = |forms: &[Form], free: usize, rows: usize| {
                let mut candidates = forms.iter().map(|form| Self::new(source, &chosen, *form));
                candidates.find(|chosen_bars| {
                    chosen_bars.rows() <= rows && chosen_bars.width() + free <= room.width
                })
            };
            let free = (room.width / TIME_SHARE).max(MIN_TIME_COLUMNS);
            let mut longer = first_fit(&[Form::Inline, Form::Brief], free, room.rows);
            if longer.is_none() && rank < important {
                longer = first_fit(
                    &[Form::Inline, Form::Brief, Form::Flat],
                    MIN_TIME_COLUMNS,
                    room.max_rows,
                );
            }
            match longer {
                Some(longer) => chosen_bars = longer,
                None if rank < important => drop(chosen.pop()),
                None => break,
            }
        }
        chosen_bars
    }

    /// Returns bars for only the operations that show the failure of a stage. If they do not all
    /// fit, the earliest give way.
    pub(super) fn of_failure(snapshot: &'a Snapshot, failure: &StageFailure, room: Room) -> Self {
        let mut chosen = Vec::new();
        for operation in failure
            .operations
            .iter()
            .filter_map(|op| snapshot.operations.operation(*op))
        {
            let is_witness = failure.witness == Some(operation.op);
            let verdict = match Verdict::of(snapshot, operation) {
                None if is_witness => Some(Verdict::alarm(WRONG)),
                verdict
                    if is_witness
                        || operation
                            .answer
                            .as_ref()
                            .is_some_and(|answer| !answer.is_ok()) =>
                {
                    verdict
                }
                _ => None,
            };
            chosen.push(Judged { operation, verdict });
        }
        chosen.shared_sort_by_key(|judged| failure.witness == Some(judged.operation.op));

        let mut candidates = (0..chosen.len()).flat_map(|first| {
            [Form::Inline, Form::Brief, Form::Flat]
                .map(|form| Self::new(snapshot, &chosen[first..], form))
        });
        candidates
            .find(|chosen_bars| {
                chosen_bars.rows() <= room.max_rows
                    && chosen_bars.width() + MIN_TIME_COLUMNS <= room.width
            })
            .unwrap_or_else(|| Self::new(snapshot, &[], Form::Inline))
    }

    fn new(source: &Snapshot, chosen: &[Judged<'a>], form: Form) -> Self {
        let operations: Vec<_> = chosen.iter().map(|judged| judged.operation).collect();
        let mut bars = Vec::new();
        for Judged { operation, verdict } in chosen {
            let mut bar = Bar::new(source, operation, &operations, form);
            // The ribbons show the order of the steps within an instant, so the bars must too.
            bar.start = operation.invoked.order;
            bar.verdict.clone_from(verdict);
            bars.push(bar);
        }
        bars.shared_sort_by_key(|bar| (bar.operation.client, bar.start));
        Self {
            form,
            lanes: lanes(source, &bars),
            bars,
            end: source.run.position(),
        }
    }

    /// Returns true if `lane` has a row of captions above its bars.
    pub(super) fn has_captions(&self, lane: &Lane) -> bool {
        self.form == Form::Brief && !lane.bars.is_empty()
    }

    pub(super) fn rows(&self) -> usize {
        self.lanes.len()
            + self
                .lanes
                .iter()
                .filter(|lane| self.has_captions(lane))
                .count()
    }

    /// Returns the columns that the bars need if no time passes.
    fn width(&self) -> usize {
        Columns::placed(&self.bars, &self.lanes, self.end, |_, least| least).end
    }

    pub(super) fn operations(&self) -> impl Iterator<Item = &'a RunOperation> {
        self.bars.iter().map(|bar| bar.operation)
    }

    /// Returns `focus` and the keys of the bars, in the order of their ids.
    pub(super) fn keys(&self, focus: KeyId) -> Vec<KeyId> {
        let mut keys: Vec<_> = self
            .operations()
            .map(|operation| operation.key)
            .chain([focus])
            .collect();
        keys.shared_sort_by_key(|key| *key);
        keys.dedup();
        keys
    }

    /// Returns an axis of `width` columns that is stretched where the bars need it, and their places
    /// on it. `axis_of` makes an axis of a given width, which reaches to `last`.
    pub(super) fn fit(
        &self,
        width: u16,
        last: SimTime,
        axis_of: impl Fn(u16) -> TimeAxis,
    ) -> (TimeAxis, Columns) {
        let spare = usize::from(width) - self.width();
        let lead = (spare * 2 / 3).min(LEAD_COLUMNS);
        let tail = ((spare - lead) / 3).min(TAIL_COLUMNS);
        // An axis of this width fits however much of it is stretched.
        let safe = spare - lead - tail;
        let mut unstretched = usize::from(width);
        loop {
            let mut axis = axis_of(cells(unstretched));
            let columns = Columns::placed(&self.bars, &self.lanes, self.end, |position, least| {
                axis.place(position, least.max(lead))
            });
            if unstretched == safe
                || (axis.column(last) + cells(tail) < width && columns.end <= width.into())
            {
                axis.resize(width);
                return (axis, columns);
            }
            unstretched = unstretched
                .saturating_sub(width.div_ceil(SHRINK_STEPS).into())
                .max(safe);
        }
    }
}
