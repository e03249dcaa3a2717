//! The Metrics tab: the time until a write is on every replica, the share of stale reads by the age
//! of the newest write, the state of the run over time, and totals.

use std::iter;

use laggard_lab::{Snapshot, sentences::short_duration};
use laggard_run::check::{Bucket, Meters, Reads, pluralize};
use laggard_sim::{SimDuration, percentile};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::{Bar, BarChart, Block, Paragraph, Sparkline, Widget},
};

use super::{
    scale::{format_per_mille, round_up},
    spacing::row_if,
};
use crate::terminal::{
    paint::cells,
    theme::{ColourRole, Styles},
};

/// The rows of the sparklines and the totals, without the axis.
const ROWS_BELOW: u16 = 7;
/// The limits of a bar chart's height, which includes its title and its note.
const MIN_CHART_HEIGHT: u16 = 5;
const MAX_CHART_HEIGHT: u16 = 16;
/// From this width on the two bar charts stand side by side.
const MIN_WIDTH_FOR_TWO: u16 = 70;
const NAME_WIDTH: u16 = 11;
const SUMMARY_WIDTH: u16 = 42;
/// Shares are counted in thousandths.
const WHOLE: u64 = 1_000;

pub(super) struct Metrics<'a> {
    pub(super) snapshot: &'a Snapshot,
    pub(super) styles: Styles<'a>,
}

/// One quantity over the whole run.
struct Series {
    name: &'static str,
    /// The value in each period of the run, in thousandths. `None` if there was nothing to measure.
    shares: Vec<Option<u64>>,
    summary: String,
    role: ColourRole,
}

impl Widget for Metrics<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let spare = area.height.saturating_sub(ROWS_BELOW + MIN_CHART_HEIGHT);
        let blank = row_if(spare >= 4);
        let axis_height = row_if(spare >= 2);
        let chart_height =
            (MIN_CHART_HEIGHT + spare - 2 * blank - axis_height).min(MAX_CHART_HEIGHT);
        let heights = [chart_height, blank, 4, axis_height, blank, 3];

        // The parts take their rows from the top, so a low area cuts off the last ones.
        let mut rest = area;
        let [charts, _, series, axis, _, totals] = heights.map(|height| {
            let [part, below] = Layout::vertical([Length(height), Fill(1)]).areas(rest);
            rest = below;
            part
        });
        let [first, second] = if area.width >= MIN_WIDTH_FOR_TWO {
            Layout::horizontal([Fill(1); 2]).spacing(2).areas(charts)
        } else if charts.height >= 2 * MIN_CHART_HEIGHT {
            Layout::vertical([Fill(1); 2]).areas(charts)
        } else {
            [charts, Rect::ZERO]
        };

        self.draw_consistency_times(first, buffer);
        self.draw_staleness_by_age(second, buffer);
        self.draw_series(series, axis, buffer);
        Paragraph::new(self.totals()).render(totals, buffer);
    }
}

impl Metrics<'_> {
    /// Draws the title and the note of a bar chart. Returns the rest of its area.
    fn draw_titles(&self, title: &str, note: &str, area: Rect, buffer: &mut Buffer) -> Rect {
        let block = Block::new().title(self.styles.span(title, ColourRole::Title));
        let [above, rest] = Layout::vertical([Length(2), Fill(1)]).areas(area);
        let note = Paragraph::new(self.styles.span(note, ColourRole::Dim));
        note.block(block).render(above, buffer);
        rest
    }

    /// Draws a label and a bar in each row. Returns the area of the bars.
    fn draw_bars(&self, bars: &[(String, u64)], max: u64, area: Rect, buffer: &mut Buffer) -> Rect {
        let labels: Vec<Line<'_>> = bars
            .iter()
            .map(|(label, _)| Line::from(label.as_str()))
            .collect();
        let width = cells(labels.iter().map(Line::width).max().unwrap_or(0));
        let [left, right] = Layout::horizontal([Length(width), Fill(1)])
            .spacing(1)
            .areas(area);
        Paragraph::new(labels).render(left, buffer);
        if !right.is_empty() {
            let bars = bars
                .iter()
                .map(|(_, value)| Bar::new(*value).text_value(""));
            BarChart::horizontal(bars.collect::<Vec<_>>())
                .max(max)
                .bar_gap(0)
                .bar_style(self.styles.style(ColourRole::Border))
                .render(right, buffer);
        }
        right
    }

    /// Draws how long recent writes took until every replica had them.
    fn draw_consistency_times(&self, area: Rect, buffer: &mut Buffer) {
        let mut times: Vec<_> = self.snapshot.run.ledger().times_to_consistency().collect();
        times.sort();
        if times.is_empty() {
            let note = "no write is on every replica yet";
            self.draw_titles("Time to consistency", note, area, buffer);
            return;
        }

        let writes = pluralize(times.len() as u64, "write");
        let title = format!("Time to consistency ({writes})");
        let quantiles = [50, 95, 99].map(|percent| {
            let time = percentile(&times, percent).unwrap_or_default();
            format!("p{percent} {}", short_duration(time))
        });
        let area = self.draw_titles(&title, &quantiles.join("  "), area, buffer);

        let buckets = time_buckets(&times, usize::from(area.height));
        let max = buckets.iter().map(|(_, count)| *count).max().unwrap_or(1);
        let digits = max.to_string().len();
        let bar = |(upper, count): (SimDuration, u64)| {
            let upper = short_duration(upper);
            (format!("up to {upper:>6}  {count:>digits$}"), count)
        };
        let bars: Vec<_> = buckets.into_iter().map(bar).collect();
        self.draw_bars(&bars, max, area, buffer);
    }

    /// Draws the share of stale reads by the time since the key's last acknowledged write, beside
    /// a prediction from delays and levels.
    fn draw_staleness_by_age(&self, area: Rect, buffer: &mut Buffer) {
        let ages = age_buckets(self.snapshot, usize::from(area.height.saturating_sub(2)));
        let note = match &*self.snapshot.forecast() {
            Err(_) if ages.is_empty() => "nothing written has been read yet".to_owned(),
            Err(why) => format!("no prediction: {why}"),
            Ok(_) => "█ measured  │ predicted (PBS)".to_owned(),
        };
        let title = "Stale reads by age of the newest write";
        let area = self.draw_titles(title, &note, area, buffer);

        let measured = |age: &AgeBucket| match age.reads.all {
            0 => "none".to_owned(),
            all => format!("{} of {all}", age.reads.stale),
        };
        let width = ages
            .iter()
            .map(|age| measured(age).len())
            .max()
            .unwrap_or(0);
        let bar = |age: &AgeBucket| {
            let predicted = age
                .predicted
                .map(|share| format!(" │ {}", format_per_mille(share)));
            let label = format!(
                "< {:>6}  {:>width$}{}",
                age.upper.to_string(),
                measured(age),
                predicted.unwrap_or_default()
            );
            (label, share(age.reads.stale, age.reads.all).unwrap_or(0))
        };
        let bars: Vec<_> = ages.iter().map(bar).collect();
        let plot = self.draw_bars(&bars, WHOLE, area, buffer);

        for (row, age) in plot.rows().zip(&ages) {
            if let Some(predicted) = age.predicted
                && row.width > 0
            {
                let offset = predicted.min(WHOLE) * u64::from(row.width - 1) / WHOLE;
                let x = row.x + u16::try_from(offset).unwrap_or(0);
                buffer[(x, row.y)].reset();
                buffer[(x, row.y)].set_symbol("│");
            }
        }
    }

    fn series(&self) -> [Series; 4] {
        let buckets = &self.snapshot.run.meters().over_time()[..];
        let peak = |measure: fn(&Bucket) -> u64| buckets.iter().map(measure).max().unwrap_or(0);
        let shares_of_peak = |measure: fn(&Bucket) -> u64| {
            let max = peak(measure).max(1);
            buckets
                .iter()
                .map(|bucket| share(measure(bucket), max))
                .collect()
        };
        let shares = |measure: fn(&Bucket) -> Option<u64>| buckets.iter().map(measure).collect();

        let tally = &self.snapshot.tally;
        let convergence = &self.snapshot.convergence;
        let mut differ = convergence.other_keys_diverged;
        if !convergence.converged() {
            differ += 1;
        }
        let answered = tally.reads + tally.writes;
        let asked = answered + tally.refused + tally.timed_out;

        [
            Series {
                name: "differ",
                shares: shares_of_peak(|bucket| bucket.diverged),
                summary: format!(
                    "{} now, {} at most",
                    pluralize(differ as u64, "key"),
                    peak(|bucket| bucket.diverged)
                ),
                role: ColourRole::Dim,
            },
            Series {
                name: "in flight",
                shares: shares_of_peak(|bucket| bucket.in_flight),
                summary: format!(
                    "{} at most, idle gossip too",
                    peak(|bucket| bucket.in_flight)
                ),
                role: ColourRole::Dim,
            },
            Series {
                name: "stale",
                shares: shares(|bucket| share(bucket.reads.stale, bucket.reads.all)),
                summary: format!(
                    "{} of {} reads{}",
                    tally.stale_reads,
                    tally.reads,
                    percent(tally.stale_reads, tally.reads)
                ),
                role: match tally.stale_reads {
                    0 => ColourRole::Dim,
                    _ => ColourRole::Trouble,
                },
            },
            Series {
                name: "answered",
                shares: shares(|bucket| share(bucket.answered, bucket.answered + bucket.failed)),
                summary: format!(
                    "{answered} of {asked}{}: refused {}, unknown {}",
                    percent(answered, asked),
                    tally.refused,
                    tally.timed_out
                ),
                role: ColourRole::Dim,
            },
        ]
    }

    fn draw_series(&self, area: Rect, axis: Rect, buffer: &mut Buffer) {
        let width = area
            .width
            .saturating_sub(NAME_WIDTH + SUMMARY_WIDTH)
            .clamp(8, 120);
        let columns = Layout::horizontal([Length(NAME_WIDTH), Length(width), Length(1), Fill(1)]);
        for (row, series) in area.rows().zip(self.series()) {
            let [name, plot, _, summary] = columns.areas(row);
            self.styles
                .span(series.name, ColourRole::Dim)
                .render(name, buffer);
            Sparkline::default()
                .data(levels_by_column(&series.shares, usize::from(plot.width)))
                .max(8)
                .style(self.styles.style(series.role))
                .render(plot, buffer);
            Line::from(series.summary).render(summary, buffer);
        }

        let [_, plot, _, _] = columns.areas(axis);
        let rule = "─".repeat(usize::from(plot.width).saturating_sub(6));
        let text = format!("0 {rule} now");
        self.styles.span(text, ColourRole::Dim).render(plot, buffer);
    }

    fn totals(&self) -> Vec<Line<'static>> {
        let line = |name: &str, text: String| {
            let name = format!("{name:<width$}", width = usize::from(NAME_WIDTH));
            Line::from(vec![self.styles.span(name, ColourRole::Dim), text.into()])
        };
        let counts = self.snapshot.run.meters().messages().into_iter();
        let mut counts: Vec<_> = counts
            .map(|(kind, count)| format!("{} {count}", kind.name()))
            .collect();
        if counts.is_empty() {
            counts.push("none yet".to_owned());
        }

        let tally = &self.snapshot.tally;
        let dropped = format!(
            "lost {}  at a partition {}  at a replica that was down {}",
            tally.lost, tally.partition, tally.down
        );
        // The assumptions of the prediction, or why there is none.
        let forecast = match &*self.snapshot.forecast() {
            Ok(_) => "delays, levels as set; any coordinator; no loss, fault, repair".to_owned(),
            Err(why) => format!("none: {why}"),
        };
        vec![
            line("messages", counts.join("  ")),
            line("dropped", dropped),
            line("predicted", forecast),
        ]
    }
}

/// Returns `part / all` in thousandths, rounded up, or `None` if `all` is zero.
fn share(part: u64, all: u64) -> Option<u64> {
    (all > 0).then(|| (part * WHOLE).div_ceil(all))
}

/// Returns the highest share in each column, in eighths. A measured zero gets one eighth, so that
/// it looks different from a missing measurement.
fn levels_by_column(shares: &[Option<u64>], width: usize) -> Vec<u64> {
    let level = |column: usize| {
        let first = column * shares.len() / width;
        let end = ((column + 1) * shares.len()).div_ceil(width);
        let highest = shares[first..end].iter().flatten().max();
        highest.map_or(0, |share| 1 + (share * 7).div_ceil(WHOLE).min(7))
    };
    (0..width).map(level).collect()
}

/// Counts sorted times in at most `limit` buckets, each with its upper bound, which is a round
/// number.
fn time_buckets(times: &[SimDuration], limit: usize) -> Vec<(SimDuration, u64)> {
    let (Some(shortest), Some(longest)) = (times.first(), times.last()) else {
        return Vec::new();
    };
    // Every round number in the range is a bound, so that empty buckets get a row too.
    let next = |&bound: &u64| (bound < longest.0).then(|| round_up(bound + 1));
    let bounds: Vec<u64> = iter::successors(Some(round_up(shortest.0)), next).collect();

    // If there are too many bounds, the first bucket that is kept also counts all shorter times.
    let first = bounds.len().saturating_sub(limit.max(1));
    let mut buckets = Vec::new();
    let mut counted = 0;
    for &bound in &bounds[first..] {
        let up_to_bound = times.partition_point(|time| time.0 <= bound) as u64;
        buckets.push((SimDuration(bound), up_to_bound - counted));
        counted = up_to_bound;
    }
    buckets
}

/// The reads that happened between `from` and `upper` after the newest write of their key.
#[derive(Debug, Clone, Copy)]
struct AgeBucket {
    from: SimDuration,
    upper: SimDuration,
    reads: Reads,
    /// The predicted share of stale reads, per mille.
    predicted: Option<u64>,
}

/// Returns at most `limit` buckets, up to the last one that has reads or predicted stale reads.
///
/// A bucket without reads is merged with the next one if both have the same prediction. If there
/// are still too many buckets, those with the smallest ages are merged.
fn age_buckets(snapshot: &Snapshot, limit: usize) -> Vec<AgeBucket> {
    let measured = snapshot.run.meters().staleness_by_age();
    let forecast = snapshot.forecast();
    let predict = |from, upper| {
        let forecast = (*forecast).as_ref().ok()?;
        Some(forecast.stale_between(from, upper))
    };

    let mut all = Vec::new();
    for (from, upper) in Meters::ages() {
        let found = measured.iter().find(|(start, ..)| *start == from);
        all.push(AgeBucket {
            from,
            upper,
            reads: found.map(|(.., reads)| *reads).unwrap_or_default(),
            predicted: predict(from, upper),
        });
    }
    let has_data =
        |age: &AgeBucket| age.reads.all > 0 || age.predicted.is_some_and(|share| share > 0);
    let end = all.iter().rposition(has_data).map_or(0, |last| last + 1);
    // With a prediction, one more bucket shows that no stale reads follow.
    all.truncate(if forecast.is_ok() { end + 1 } else { end });

    let joined = |a: &AgeBucket, b: &AgeBucket| {
        let reads = Reads {
            all: a.reads.all + b.reads.all,
            stale: a.reads.stale + b.reads.stale,
        };
        AgeBucket {
            from: a.from,
            upper: b.upper,
            reads,
            predicted: predict(a.from, b.upper),
        }
    };
    let mut rows: Vec<AgeBucket> = Vec::new();
    for age in all {
        match rows.last_mut() {
            Some(before) if before.reads.all == 0 && before.predicted == age.predicted => {
                *before = joined(before, &age);
            }
            _ => rows.push(age),
        }
    }
    while rows.len() > limit.max(1) {
        rows[1] = joined(&rows[0], &rows[1]);
        rows.remove(0);
    }
    rows
}

/// Returns a share in the form ` (12 %)`, or an empty string if `all` is zero.
fn percent(part: u64, all: u64) -> String {
    (part * 100)
        .checked_div(all)
        .map_or_else(String::new, |percent| format!(" ({percent} %)"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buckets_have_round_bounds_and_count_every_time() {
        let times: Vec<SimDuration> = [1, 3, 4, 90, 100, 101].map(SimDuration).to_vec();
        let all = time_buckets(&times, 20);
        let bounds: Vec<u64> = all.iter().map(|(upper, _)| upper.0).collect();
        assert_eq!(bounds, [1, 2, 5, 10, 20, 50, 100, 200]);
        assert_eq!(
            all.iter().map(|(_, count)| *count).collect::<Vec<_>>(),
            [1, 0, 2, 0, 0, 0, 2, 1]
        );
        let few = time_buckets(&times, 3);
        assert_eq!(
            few,
            [
                (SimDuration(50), 3),
                (SimDuration(100), 2),
                (SimDuration(200), 1)
            ],
            "the first bucket also counts all shorter times"
        );
        assert!(time_buckets(&[], 3).is_empty());
    }
}
