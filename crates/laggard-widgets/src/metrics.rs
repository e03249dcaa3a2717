//! The Metrics tab, which says how a run went, and the line of the score on the Replicas tab.
//!
//! A run with a workload or with many operations gets the chart of `over_time`. Any other run gets
//! plain counts, above the replication lag:
//!
//! ```text
//! writes   2   2 acknowledged   1 LOST    0 failed   slowest 0 s
//! reads    4   3 fresh          1 STALE   0 failed   slowest 0 s
//! ```

mod distribution;
pub(crate) mod over_time;

use laggard_explain::sentences::short_duration;
use laggard_run::check::{Divergence, Score, TimeToConsistency};
use laggard_sim::{SimDuration, SimTime, percentile};
use laggard_support::{text::pluralize, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, Measurements};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect, Size,
    },
    text::{Line, Span},
    widgets::{Paragraph, Widget},
};

use self::{
    distribution::ConsistencyChart,
    over_time::{BANDS_HEIGHT, FULL_HEIGHT, TimeChart},
};
use super::{flow::flow, spacing::TabHeights};

/// Without a workload, a run needs this many operations for the chart over time.
const MIN_OPERATIONS_FOR_CHART: u64 = 20;
const MIN_WRITES_FOR_DISTRIBUTION: usize = 10;
/// With fewer writes than this, the 99th percentile is only the slowest write.
const MIN_WRITES_FOR_P99: usize = 100;
const DISTRIBUTION_SIZE: Size = Size::new(32, 16);
/// The chart over time gives only its columns beyond these to the distribution.
const MIN_CHART_WIDTH: u16 = 76;
/// The rows of the plain counts with a chart of the lag, on a wide screen and on a narrow one.
const COUNTS_HEIGHTS: [u16; 2] = [11, 18];
/// From this width on, each line of the counts takes one row.
const MIN_WIDTH_FOR_COUNTS: u16 = 76;
/// The columns between two figures or two charts.
const GAP: u16 = 3;

/// The figures and the charts of the Metrics tab.
pub struct Metrics<'a> {
    /// The run that is measured.
    pub snapshot: &'a MaskedSnapshot,
    /// The colours and glyphs to draw with.
    pub styles: Styles<'a>,
}

impl Widget for Metrics<'_> {
    fn render(self, mut area: Rect, buffer: &mut Buffer) {
        let Some(measured) = self.snapshot.measurements() else {
            let note = self
                .styles
                .span("The figures are hidden for the question.", ColourRole::Dim);
            return note.render(area, buffer);
        };
        let writes = measured.time_to_consistency();
        let consistency = self.consistency_facts(&writes, measured);
        if writes.times.len() >= MIN_WRITES_FOR_DISTRIBUTION
            && area.width >= MIN_CHART_WIDTH + GAP + DISTRIBUTION_SIZE.width
        {
            let columns = Layout::horizontal([Fill(1), Length(DISTRIBUTION_SIZE.width)]);
            let [rest, side] = columns.spacing(GAP).areas(area);
            self.render_distribution(&writes, side, buffer);
            area = rest;
        }

        let score = self.snapshot.score();
        let mut lines = Vec::new();
        let mut below = vec![Line::default()];
        below.extend(fill_lines(consistency, area.width));
        let chart = if self.has_bands() {
            // The number of these facts changes with every write, and the chart must hold still.
            let rows = area.height.saturating_sub(FULL_HEIGHT).min(2);
            below.resize(rows.into(), Line::default());
            TimeChart::of_all(self.snapshot, measured, self.styles)
        } else {
            lines = self.count_lines(&score, area.width);
            lines.push(Line::default());
            if let Some(text) = Self::divergence_text(measured.divergence()) {
                below.extend(flow(
                    &[self.styles.span(text, ColourRole::Text)],
                    area.width,
                ));
            }
            TimeChart::of_lag(self.snapshot, measured, self.styles)
        };
        let height = area.height.saturating_sub(cells(lines.len() + below.len()));
        lines.extend(chart.lines(Size::new(area.width, height)));
        lines.extend(below);
        Paragraph::new(lines).render(area, buffer);
    }
}

impl Metrics<'_> {
    /// Returns the rows that the tab needs at this width.
    pub fn heights(&self, width: u16) -> TabHeights {
        if self.has_bands() {
            // Each band can do with one row less.
            return TabHeights {
                least: BANDS_HEIGHT - 2,
                usual: BANDS_HEIGHT,
            };
        }
        let least = COUNTS_HEIGHTS[usize::from(width < MIN_WIDTH_FOR_COUNTS)];
        TabHeights {
            least,
            usual: least + 3,
        }
    }

    fn has_bands(&self) -> bool {
        self.snapshot.has_had_workload()
            || self.snapshot.score().operations() >= MIN_OPERATIONS_FOR_CHART
    }

    fn render_distribution(&self, writes: &TimeToConsistency, area: Rect, buffer: &mut Buffer) {
        let [title, plot] = Layout::vertical([1, DISTRIBUTION_SIZE.height]).areas(area);
        self.styles
            .span("Time to consistency", ColourRole::Title)
            .render(title, buffer);
        let chart = ConsistencyChart {
            times: &writes.times,
            styles: self.styles,
        };
        chart.render(plot, buffer);
    }

    fn count_lines(&self, score: &Score, width: u16) -> Vec<Line<'static>> {
        let styles = self.styles;
        let heading = |name: &str, count: u64| {
            styles.span(format!("{name:<6} {count:>2}"), ColourRole::Title)
        };
        let successes = |count: u64, name: &str| {
            styles.span(format!("{count:>2} {name:<12}"), ColourRole::Text)
        };
        let slowest =
            |time| styles.span(format!("slowest {}", short_duration(time)), ColourRole::Dim);

        let mut writes = vec![
            heading("writes", score.writes + score.failed_writes),
            successes(score.writes, "acknowledged"),
            trouble_count(score.lost_writes, "lost ", styles),
            trouble_count(score.failed_writes, "failed", styles),
        ];
        if score.writes > 0 {
            writes.push(slowest(score.slowest_write));
        }
        let mut reads = vec![
            heading("reads", score.reads() + score.failed_reads),
            successes(score.fresh_reads, "fresh"),
            trouble_count(score.stale_reads, "stale", styles),
            trouble_count(score.failed_reads, "failed", styles),
        ];
        if score.reads() > 0 {
            reads.push(slowest(score.slowest_read));
        }
        [fill_lines(writes, width), fill_lines(reads, width)].concat()
    }

    /// Returns a heading and the facts about the time to consistency, the most important first.
    /// Returns nothing before the first write.
    fn consistency_facts(
        &self,
        writes: &TimeToConsistency,
        measured: Measurements<'_>,
    ) -> Vec<Span<'static>> {
        let mut facts = Vec::new();
        let upper = if writes.times.len() < MIN_WRITES_FOR_P99 {
            ("slowest", 100)
        } else {
            ("p99", 99)
        };
        for (name, percent) in [("median", 50), upper] {
            if let Some(time) = percentile(&writes.times, percent) {
                facts.push(format!("{name} {}", short_duration(time)));
            }
        }
        if self.is_slower_than_lag(writes, measured) {
            facts.push("(conflicts prolong it)".into());
        }
        for (count, fate) in [
            (writes.open.len() as u64, "open"),
            (writes.untracked, "untracked"),
        ] {
            if count > 0 {
                facts.push(format!("{} {fate}", pluralize(count, "write")));
            }
        }
        if facts.is_empty() {
            return Vec::new();
        }
        let mut spans = vec![self.styles.span("Time to consistency", ColourRole::Title)];
        spans.extend(
            facts
                .into_iter()
                .map(|fact| self.styles.span(fact, ColourRole::Text)),
        );
        spans
    }

    /// Returns true if a write has taken longer than any replica has lagged. The loser of a conflict
    /// causes no lag, but it completes only when a later write supersedes it.
    fn is_slower_than_lag(&self, writes: &TimeToConsistency, measured: Measurements<'_>) -> bool {
        let snapshot = self.snapshot;
        let rule = snapshot.settings().conflict_resolution(snapshot.key());
        let chart = measured.periods(2, SimDuration::ZERO);
        let lag = chart.columns.iter().map(|column| column.lag).max();
        rule.uses_timestamps() && writes.times.last().copied() > lag
    }

    /// Says since when the replicas differ, or how long they did so last.
    fn divergence_text(divergence: Divergence) -> Option<String> {
        // An idle screen is not drawn again, so it must not state a time that grows.
        if let Some(since) = divergence.since {
            let start = short_duration(since.since(SimTime::ZERO));
            return Some(format!(
                "The replicas have differed since the clock showed {start}."
            ));
        }
        (divergence.last > SimDuration::ZERO).then(|| {
            format!(
                "The replicas last differed for {}.",
                short_duration(divergence.last)
            )
        })
    }
}

/// Returns the line that counts the fresh and stale reads, the lost writes and the failed operations.
/// The counts keep their places while they grow, if `width` allows that.
pub fn score_line(score: &Score, width: u16, styles: Styles<'_>) -> Line<'static> {
    const COUNT_WIDTH: usize = 14;
    const LABEL: &str = "all clients";
    let counts = [
        styles.span(format!("{} fresh", score.fresh_reads), ColourRole::Text),
        trouble_count(score.stale_reads, "stale", styles),
        trouble_count(score.lost_writes, "lost", styles),
        trouble_count(score.failed(), "failed", styles),
    ];
    let mut line = Line::default();
    let is_roomy = usize::from(width) >= LABEL.len() + counts.len() * COUNT_WIDTH;
    if is_roomy {
        line.push_span(styles.span(LABEL, ColourRole::Dim));
    }
    for count in counts {
        let padding = if is_roomy {
            COUNT_WIDTH.saturating_sub(count.width())
        } else {
            0
        };
        line.push_span(" ".repeat(padding.max(1)));
        line.push_span(count);
    }
    line
}

/// Returns a count of things that went wrong, which stands out unless it is 0.
fn trouble_count(count: u64, name: &str, styles: Styles<'_>) -> Span<'static> {
    if count == 0 {
        styles.span(format!("0 {name}"), ColourRole::Dim)
    } else {
        styles.span(
            format!("{count} {}", name.to_uppercase()),
            ColourRole::Trouble,
        )
    }
}

/// Puts as many whole facts on each line as fit `width`.
fn fill_lines(facts: Vec<Span<'static>>, width: u16) -> Vec<Line<'static>> {
    let mut lines: Vec<Line<'static>> = Vec::new();
    for fact in facts {
        match lines.last_mut() {
            Some(line) if cells(line.width() + fact.width()) + GAP <= width => {
                line.push_span(" ".repeat(GAP.into()));
                line.push_span(fact);
            }
            _ => lines.push(fact.into()),
        }
    }
    lines
}
