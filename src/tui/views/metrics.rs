//! The metrics view: the time until a write is on every replica, the share of stale reads by the age of the newest write, the
//! state of the run over time, answers and messages.
//!
//! ```text
//! ┌ time to consistency ┐ ┌ stale reads by age of the newest write ┐
//! │ up to 1s ██████ 7   │ │ < 2.04s █████│██  3 of 4 │ 67 %          │
//! └─────────────────────┘ └─────────────────────────────────────────┘
//! differ     ▁▁▄▄▄▄▁▁▁        over the whole run
//! messages   Write 12  WriteAck 9
//! ```

use std::{iter, mem};

use unicode_width::UnicodeWidthStr;

use crate::{
    base::SimDuration,
    check::{Bucket, Meters, Reads, Tally, pluralize},
    lab::Snapshot,
    terminal::paint::{
        ColourRole::{Advice, Dim, Message, Text, Title},
        Line, Painter, Position, Rect, cells, narrowed,
    },
    tui::scale::{format_per_mille, round_up},
};

use super::definition::ViewDefinition;

pub(super) const VIEW: ViewDefinition = ViewDefinition {
    heading: Some(|ui, _, (_, keys)| ui.title_with_keys("metrics", keys)),
    draw: |paint, area, _, snapshot| draw(paint, area, snapshot),
    ..ViewDefinition::DEFAULT
};

/// Rows below the two histograms.
const ROWS_BELOW: u16 = 8;
/// Columns for the names of these rows.
const NAME_WIDTH: usize = 10;

fn draw(paint: &mut Painter<'_>, area: Rect, snapshot: &Snapshot) {
    let below = ROWS_BELOW.min(area.height.saturating_sub(4));
    let above = Rect {
        height: area.height - below,
        ..area
    };
    let beside = area.width >= 70;
    let left = if beside { area.width / 2 } else { area.width };
    draw_consistency_times(
        paint,
        narrowed(Rect {
            width: left,
            ..above
        }),
        snapshot,
    );
    if beside {
        let right = Rect {
            x: area.x + left,
            width: area.width - left,
            ..above
        };
        draw_staleness_by_age(paint, narrowed(right), snapshot);
    }
    let rows = Rect {
        y: above.bottom(),
        height: below,
        ..area
    };
    paint.lines(rows, &over_time(paint, area.width, snapshot));
}

/// How long recent writes took until every replica had them.
fn draw_consistency_times(paint: &mut Painter<'_>, area: Rect, snapshot: &Snapshot) {
    let times = sorted(snapshot.run.ledger().times_to_consistency());
    if times.is_empty() {
        paint.text(area, 0, "time to consistency", Title);
        return paint.text(area, 1, "no write is on every replica yet", Dim);
    }
    let title = format!(
        "time to consistency ({})",
        pluralize(times.len() as u64, "write")
    );
    paint.text(area, 0, title, Title);
    let quantile = |share| format!("p{share} {}", quantile(&times, share).unwrap_or_default());
    paint.text(area, 1, [50, 95, 99].map(quantile).join("  "), Dim);
    let buckets = time_buckets(&times, usize::from(area.height.saturating_sub(2)));
    let widest = |text: fn(&(SimDuration, u64)) -> String| {
        buckets.iter().map(|bucket| text(bucket).width()).max()
    };
    let label = widest(|(upper, _)| format!("up to {upper}")).unwrap_or(0);
    let tail = widest(|(_, count)| count.to_string()).unwrap_or(0);
    let room = usize::from(area.width).saturating_sub(label + tail + 3) as u64;
    let max = buckets
        .iter()
        .map(|(_, count)| *count)
        .max()
        .unwrap_or(0)
        .max(1);
    for (row, (upper, count)) in (2..area.height).zip(&buckets) {
        let length = usize::try_from((count * room).div_ceil(max)).unwrap_or(0);
        let name = format!("{:>label$} ", format!("up to {upper}"));
        let (bar, count) = (paint.glyphs.block.repeat(length), format!(" {count}"));
        paint.line(
            area,
            row,
            &paint.mixed_line(&[(&name, Dim), (&bar, Message), (&count, Text)]),
        );
    }
}

pub(super) fn sorted(times: impl Iterator<Item = SimDuration>) -> Vec<SimDuration> {
    let mut times: Vec<_> = times.collect();
    times.sort();
    times
}

/// The smallest of the sorted times that `percent` of them do not exceed.
pub(super) fn quantile(times: &[SimDuration], percent: usize) -> Option<SimDuration> {
    times
        .get((times.len() * percent).div_ceil(100).saturating_sub(1))
        .copied()
}

/// Counts sorted times in at most `limit` buckets, each with its upper bound, which is a round number.
fn time_buckets(times: &[SimDuration], limit: usize) -> Vec<(SimDuration, u64)> {
    // Empty buckets have a row too.
    let next = |upper: &u64| (times.last()?.0 > *upper).then(|| round_up(upper + 1));
    let uppers: Vec<u64> =
        iter::successors(times.first().map(|time| round_up(time.0)), next).collect();
    let mut counted = 0;
    let bucket = |upper: &u64| {
        let up_to = times.partition_point(|time| time.0 <= *upper) as u64;
        (
            SimDuration(*upper),
            up_to - mem::replace(&mut counted, up_to),
        )
    };
    // The first bucket that has room also counts all shorter times.
    uppers[uppers.len().saturating_sub(limit.max(1))..]
        .iter()
        .map(bucket)
        .collect()
}

/// Reads by the age of the newest write of their key.
#[derive(Debug, Clone, Copy)]
struct AgeBucket {
    from: SimDuration,
    upper: SimDuration,
    reads: Reads,
    /// The predicted share of stale reads, per mille.
    predicted: Option<u64>,
}

/// The share of stale reads by the time since the key's last acknowledged write, beside a prediction from delays and levels.
fn draw_staleness_by_age(paint: &mut Painter<'_>, area: Rect, snapshot: &Snapshot) {
    let title = "stale reads by age of the newest write";
    paint.text(area, 0, title, Title);
    let rows = age_buckets(snapshot, usize::from(area.height.saturating_sub(2)));
    let line = paint.glyphs.line.1;
    let note = match (&*snapshot.forecast(), rows.is_empty()) {
        (Err(_), true) => "nothing written has been read yet".to_owned(),
        (Err(why), false) => format!("no prediction: {why}"),
        (Ok(_), _) => format!("{} measured  {line} predicted (PBS)", paint.glyphs.block),
    };
    paint.text(area, 1, note, Dim);
    let label = rows
        .iter()
        .map(|age| age.upper.to_string().width() + 2)
        .max()
        .unwrap_or(0);
    let stale_text = |age: &AgeBucket| match age.reads.all {
        0 => "none".to_owned(),
        all => format!("{} of {all}", age.reads.stale),
    };
    let tail = rows
        .iter()
        .map(|age| stale_text(age).width())
        .max()
        .unwrap_or(0);
    let forecast = if snapshot.forecast().is_ok() { 8 } else { 0 };
    let room = usize::from(area.width).saturating_sub(label + tail + forecast + 3);
    for (row, age) in (2..area.height).zip(&rows) {
        let bar_length = |share: u64| {
            usize::try_from((share * room as u64).div_ceil(1_000))
                .unwrap_or(0)
                .min(room)
        };
        let filled = bar_length(
            (age.reads.stale * 1_000)
                .checked_div(age.reads.all)
                .unwrap_or(0),
        );
        let bar = paint.glyphs.block.repeat(filled) + &" ".repeat(room - filled);
        let name = format!("{:>label$} ", format!("< {}", age.upper));
        let measured = format!(" {:<tail$}", stale_text(age));
        let predicted = age.predicted.map_or_else(String::new, |it| {
            format!(" {line} {}", format_per_mille(it))
        });
        let parts = [
            (&*name, Dim),
            (&bar, Message),
            (&measured, Text),
            (&predicted, Advice),
        ];
        paint.line(area, row, &paint.mixed_line(&parts));
        if let Some(predicted) = age.predicted.filter(|_| room > 0) {
            let at = cells(label + 1 + bar_length(predicted).saturating_sub(1));
            let at = Position::new(area.x.saturating_add(at), area.y + row);
            paint.cell(at, line, paint.style(Advice));
        }
    }
}

/// At most `limit` buckets, up to the last one with reads or predicted stale reads. A bucket without reads is merged with the
/// next one if both have the same prediction. If there are still too many, the youngest are merged.
fn age_buckets(snapshot: &Snapshot, limit: usize) -> Vec<AgeBucket> {
    let measured = snapshot.run.meters().staleness_by_age();
    let forecast = snapshot.forecast();
    let of = |from, upper| {
        (*forecast)
            .as_ref()
            .ok()
            .map(|it| it.stale_between(from, upper))
    };
    let bucket = |(from, upper)| {
        let reads = measured
            .iter()
            .find(|(of, ..)| *of == from)
            .map(|(.., reads)| *reads);
        AgeBucket {
            from,
            upper,
            reads: reads.unwrap_or_default(),
            predicted: of(from, upper),
        }
    };
    let mut all: Vec<AgeBucket> = Meters::ages().map(bucket).collect();
    let tells = |age: &AgeBucket| age.reads.all > 0 || age.predicted.is_some_and(|share| share > 0);
    let last = all.iter().rposition(tells).map_or(0, |last| last + 1);
    // One more bucket shows that no stale reads follow.
    all.truncate(if forecast.is_ok() { last + 1 } else { last });
    let joined = |a: &AgeBucket, b: &AgeBucket| {
        let reads = Reads {
            all: a.reads.all + b.reads.all,
            stale: a.reads.stale + b.reads.stale,
        };
        AgeBucket {
            from: a.from,
            upper: b.upper,
            reads,
            predicted: of(a.from, b.upper),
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

/// The rows below the histograms: sparklines of the run so far, then totals.
fn over_time(paint: &Painter<'_>, width: u16, snapshot: &Snapshot) -> Vec<Line<'static>> {
    let buckets = &snapshot.run.meters().over_time()[..];
    let room = usize::from(width).saturating_sub(12 + 42).clamp(8, 120);
    let peak = |of: fn(&Bucket) -> u64| buckets.iter().map(of).max().unwrap_or(0);
    let level = |of: fn(&Bucket) -> u64| {
        let max = peak(of).max(1);
        sparkline(paint, buckets, room, |bucket| Some((of(bucket), max)))
    };
    let share = |of: fn(&Bucket) -> (u64, u64)| {
        sparkline(paint, buckets, room, |bucket| {
            Some(of(bucket)).filter(|(_, all)| *all > 0)
        })
    };
    let (tally, agreement) = (&snapshot.tally, &snapshot.convergence);
    let now_differ = agreement.other_keys_diverged + usize::from(!agreement.converged());
    let name = |name: &str| paint.span(format!(" {name:<NAME_WIDTH$} "), Dim);
    let line = |title: &str, plot: String, text: String| {
        Line::from(vec![
            name(title),
            paint.span(plot, Message),
            paint.span(format!(" {text}"), Text),
        ])
    };
    let Tally {
        reads,
        stale_reads,
        writes,
        refused,
        timed_out,
        lost,
        partition,
        down,
        ..
    } = tally;
    let (ok, all) = (reads + writes, reads + writes + refused + timed_out);
    let differ = format!(
        "{} now, {} at most",
        pluralize(now_differ as u64, "key"),
        peak(|bucket| bucket.diverged)
    );
    let in_flight = format!(
        "{} at most, idle gossip too",
        peak(|bucket| bucket.in_flight)
    );
    let stale = format!(
        "{stale_reads} of {reads} reads{}",
        percent(*stale_reads, *reads)
    );
    let answered = format!(
        "{ok} of {all}{}: refused {refused}, unknown {timed_out}",
        percent(ok, all)
    );
    let axis = paint.glyphs.line.0.repeat(room.saturating_sub(7));
    let axis = format!("0s {axis} now  no bytes: messages have no size here");
    let dropped =
        format!("lost {lost}  at a partition {partition}  at a replica that was down {down}");
    // The assumptions of the forecast, or why there is none.
    let forecast = match &*snapshot.forecast() {
        Ok(_) => "delays, levels as set; any coordinator; no loss, fault, repair".to_owned(),
        Err(why) => format!("none: {why}"),
    };
    vec![
        line("differ", level(|bucket| bucket.diverged), differ),
        line("in flight", level(|bucket| bucket.in_flight), in_flight),
        line(
            "stale",
            share(|bucket| (bucket.reads.stale, bucket.reads.all)),
            stale,
        ),
        line(
            "answered",
            share(|bucket| (bucket.answered, bucket.answered + bucket.failed)),
            answered,
        ),
        Line::from(vec![name(""), paint.span(axis, Dim)]),
        messages_line(paint, snapshot),
        Line::from(vec![name("died"), paint.span(dropped, Text)]),
        Line::from(vec![name("predicted"), paint.span(forecast, Dim)]),
    ]
}

pub(super) fn percent(part: u64, all: u64) -> String {
    (part * 100)
        .checked_div(all)
        .map_or_else(String::new, |percent| format!(" ({percent} %)"))
}

fn messages_line(paint: &Painter<'_>, snapshot: &Snapshot) -> Line<'static> {
    let mut spans = vec![paint.span(format!(" {:<NAME_WIDTH$}", "messages"), Dim)];
    for (kind, count) in snapshot.run.meters().messages() {
        spans.push(paint.span(format!(" {}", kind.name()), Dim));
        spans.push(paint.span(format!(" {count} "), Text));
    }
    if snapshot.run.meters().messages().is_empty() {
        spans.push(paint.span(" none yet", Dim));
    }
    Line::from(spans)
}

/// A cell shows the highest share of its part of the run. Blank: there is nothing to show.
fn sparkline(
    paint: &Painter<'_>,
    buckets: &[Bucket],
    room: usize,
    of: impl Fn(&Bucket) -> Option<(u64, u64)>,
) -> String {
    let levels = paint.glyphs.levels;
    let cell = |column: usize| {
        let (first, last) = (
            column * buckets.len() / room,
            ((column + 1) * buckets.len()).div_ceil(room),
        );
        let seen: Vec<(u64, u64)> = buckets[first..last.min(buckets.len())]
            .iter()
            .filter_map(&of)
            .collect();
        let top = seen
            .iter()
            .max_by(|one, two| (one.0 * two.1).cmp(&(two.0 * one.1)));
        top.map_or(" ", |(part, all)| {
            let level = (part * 7).div_ceil((*all).max(1)).min(7);
            levels[usize::try_from(level).unwrap_or(7)]
        })
    };
    if buckets.is_empty() {
        " ".repeat(room)
    } else {
        (0..room).map(cell).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn classes_have_round_bounds_and_lose_no_time() {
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
            "the first has all below it"
        );
        assert!(time_buckets(&[], 3).is_empty());
    }
}
