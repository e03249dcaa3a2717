//! Plots how many replicas had the newest write at each time since it was made.

use laggard_explain::sentences::short_duration;
use laggard_sim::{SimDuration, action::WritePropagation};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, drawings::Spread};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    symbols::bar,
    text::Line,
    widgets::{Block, BorderType, Borders, Sparkline, Widget},
};

/// The number of hops that gossip is expected to need.
const GOSSIP_HOPS: u64 = 8;

pub(super) struct SpreadCurve<'a> {
    styles: Styles<'a>,
    value: String,
    version: u32,
    /// For each replica that has the write, the time that the write took to reach it. The shortest
    /// comes first.
    delays: Vec<SimDuration>,
    copies: usize,
    age: SimDuration,
    /// The time at the right end of the axis.
    span: SimDuration,
}

impl<'a> SpreadCurve<'a> {
    pub(super) fn of(snapshot: &MaskedSnapshot, styles: Styles<'a>) -> Option<Self> {
        let Spread {
            version,
            origin,
            start,
            copies,
            delays,
        } = Spread::of(snapshot)?;
        let age = snapshot.clock.shown_time.since(start);
        let spreading = match delays.last() {
            Some(last) if delays.len() == copies => *last,
            _ => age,
        };
        // The axis begins with room for the longest link, or for several hops of gossip, so that it
        // seldom has to grow.
        let owners = snapshot.node_ids().filter(|node| snapshot.is_owner(*node));
        let latencies = owners.map(|node| snapshot.network().typical(origin, node));
        let hops = match snapshot.settings().propagation {
            WritePropagation::Gossip => GOSSIP_HOPS,
            WritePropagation::Direct => 1,
        };
        let expected = latencies
            .max()
            .unwrap_or_default()
            .as_nanos()
            .saturating_mul(hops);
        let needed = spreading.as_nanos().max(expected);
        Some(Self {
            styles,
            value: version.value.to_string(),
            version: version.number,
            delays,
            copies,
            age,
            span: round_span(SimDuration(needed)),
        })
    }

    /// Returns how many replicas had the write at the end of each column, up to the present.
    fn counts(&self, columns: u16) -> Vec<u64> {
        let time_at = |column: u16| {
            let nanos = u128::from(self.span.as_nanos()) * u128::from(column) / u128::from(columns);
            SimDuration(u64::try_from(nanos).unwrap_or(u64::MAX))
        };
        (0..columns)
            .take_while(|column| time_at(*column) <= self.age)
            .map(|column| {
                let end = time_at(column + 1);
                self.delays.partition_point(|delay| *delay <= end) as u64
            })
            .collect()
    }

    fn label(&self, text: impl Into<String>) -> Line<'static> {
        Line::from(self.styles.span(text, ColourRole::Dim))
    }

    /// Gives full blocks a background, because many fonts leave a gap between their rows.
    fn close_seams(&self, plot: Rect, buffer: &mut Buffer) {
        if !self.styles.has_fills() {
            return;
        }
        for position in plot.positions() {
            let cell = &mut buffer[position];
            if cell.symbol() == bar::FULL {
                cell.bg = cell.fg;
            }
        }
    }

    /// Writes the present count beside the end of the curve, if there is room.
    fn render_count(&self, plot: Rect, filled_columns: usize, buffer: &mut Buffer) {
        let count = self.delays.len();
        let text = self.styles.span(format!(" ◄ {count}"), ColourRole::Title);
        if filled_columns + text.width() > usize::from(plot.width) {
            return;
        }
        let filled_rows = (count * usize::from(plot.height)).div_ceil(self.copies.max(1));
        let row = plot
            .rows()
            .nth(usize::from(plot.height).saturating_sub(filled_rows.max(1)));
        let column = plot.columns().nth(filled_columns);
        if let Some((row, column)) = row.zip(column) {
            buffer.set_span(column.x, row.y, &text, plot.right() - column.x);
        }
    }
}

impl Widget for SpreadCurve<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        use Constraint::{Fill, Length};
        let copies = self.copies.to_string();
        let scale_width = u16::try_from(copies.len()).unwrap_or(0);
        let [title, body, times] = Layout::vertical([Length(1), Fill(1), Length(1)]).areas(area);
        let columns = Layout::horizontal([Length(scale_width), Fill(1)]).spacing(1);
        let [scale, frame] = columns.areas(body);
        let [_, times] = columns.areas(times);
        let axes = Block::new()
            .borders(Borders::LEFT | Borders::BOTTOM)
            .border_type(BorderType::Rounded)
            .border_style(self.styles.style(ColourRole::Border));
        let plot = axes.inner(frame);
        if plot.is_empty() {
            return;
        }
        axes.render(frame, buffer);

        self.label(format!("replicas that have v{}", self.version))
            .render(title, buffer);
        let [top, _, bottom] = Layout::vertical([Length(1), Fill(1), Length(1)]).areas(scale);
        self.label(copies).render(top, buffer);
        self.label("0").right_aligned().render(bottom, buffer);
        self.label("0").render(times, buffer);
        let half = short_duration(SimDuration(self.span.as_nanos() / 2));
        if 3 * (half.len() + 1) <= usize::from(times.width) {
            self.label(half).centered().render(times, buffer);
        }
        self.label(short_duration(self.span))
            .right_aligned()
            .render(times, buffer);

        let counts = self.counts(plot.width);
        Sparkline::default()
            .data(&counts)
            .max(self.copies as u64)
            .style(self.styles.bar(&self.value))
            .render(plot, buffer);
        self.close_seams(plot, buffer);
        self.render_count(plot, counts.len(), buffer);
    }
}

/// Returns the shortest span that is at least `needed`, and that is a round number whose half is
/// round too.
fn round_span(needed: SimDuration) -> SimDuration {
    let mut unit = SimDuration::millis(1).as_nanos();
    loop {
        let mut spans = [2, 4, 6, 10]
            .into_iter()
            .map(|factor| unit.saturating_mul(factor));
        if let Some(span) = spans.find(|span| *span >= needed.as_nanos()) {
            return SimDuration(span);
        }
        unit = unit.saturating_mul(10);
    }
}
