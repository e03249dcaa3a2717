//! Plots one figure as horizontal bars, either as text for a terminal or as SVG.

use std::fmt::Write as _;

use laggard_support::text::{SVG_FONTS, escape_xml};
use unicode_width::UnicodeWidthStr as _;

use super::{
    figure::{Figure, IntervalEstimate},
    pooled_figures::FigureEstimates,
};

/// A bar chart of one figure, with a bar for each row.
#[derive(Debug)]
pub struct BarPlot<'a> {
    figure: Figure,
    bars: Vec<(&'a str, Option<IntervalEstimate>)>,
}

/// The sizes of an SVG plot, in pixels.
const LETTER_WIDTH: usize = 9;
const ROW_HEIGHT: usize = 28;
const BAR_WIDTH: usize = 400;
/// The margins on both sides of a name or of the title together.
const MARGINS: usize = 24;

/// The columns that are kept free for the value after a bar.
const LABEL_COLUMNS: usize = 22;
/// The limits on the longest bar of a text plot.
const MIN_BAR_COLUMNS: usize = 10;
const MAX_BAR_COLUMNS: usize = 50;

impl<'a> BarPlot<'a> {
    /// Plots `figure` for the named `rows`. The default is the first figure that differs between
    /// the rows, or else the first that is not zero, or else the number of messages.
    pub fn new(rows: &'a [(String, FigureEstimates)], figure: Option<Figure>) -> Self {
        let values = |figure: Figure| {
            rows.iter()
                .filter_map(move |(_, row)| Some(row.get(figure)?.value))
        };
        let differs =
            |figure: &Figure| values(*figure).any(|value| Some(value) != values(*figure).next());
        let occurs = |figure: &Figure| values(*figure).any(|value| value > 0.0);
        let figure = figure
            .or_else(|| Figure::all().find(differs))
            .or_else(|| Figure::all().find(occurs));
        let figure = figure.unwrap_or(Figure::MESSAGES);
        Self {
            figure,
            bars: rows
                .iter()
                .map(|(name, row)| (name.as_str(), row.get(figure)))
                .collect(),
        }
    }

    /// Returns the length of a bar, on a scale where the highest interval ends at `max_length`. Only the
    /// value 0 has length 0.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_precision_loss,
        reason = "the result lies between 0 and `max_length`, which is small"
    )]
    fn length(&self, value: f64, max_length: usize) -> usize {
        let highest = self
            .bars
            .iter()
            .filter_map(|(_, bar)| Some(bar.as_ref()?.high))
            .fold(0.0, f64::max);
        if value > 0.0 {
            ((value / highest * max_length as f64).round() as usize).max(1)
        } else {
            0
        }
    }

    fn label(&self, bar: Option<IntervalEstimate>) -> String {
        bar.map_or_else(|| "-".into(), |bar| self.figure.text(bar))
    }

    fn name_width(&self) -> usize {
        self.bars
            .iter()
            .map(|(name, _)| name.width())
            .max()
            .unwrap_or(0)
    }

    /// Draws the plot as text about `width` columns wide.
    pub fn text(&self, width: usize) -> String {
        const EIGHTHS: [&str; 8] = ["", "▏", "▎", "▍", "▌", "▋", "▊", "▉"];
        let mut text = format!("{}\n", self.figure.title());
        let name_width = self.name_width();
        let max_length = width
            .saturating_sub(name_width + LABEL_COLUMNS)
            .clamp(MIN_BAR_COLUMNS, MAX_BAR_COLUMNS);
        for (name, bar) in &self.bars {
            let eighths = bar.map_or(0, |bar| self.length(bar.value, 8 * max_length));
            let gap = " ".repeat(name_width - name.width());
            let blocks = "█".repeat(eighths / 8);
            let _ = writeln!(
                text,
                "{name}{gap} │{blocks}{} {}",
                EIGHTHS[eighths % 8],
                self.label(*bar)
            );
        }
        text
    }

    /// Draws the plot as an SVG document. A whisker on each bar shows the interval.
    pub fn svg(&self, subject: &str) -> String {
        let title = format!("{}: {subject}", self.figure.title());
        let bar_start = MARGINS + LETTER_WIDTH * self.name_width();
        let width = (bar_start + BAR_WIDTH + LABEL_COLUMNS * LETTER_WIDTH)
            .max(MARGINS + LETTER_WIDTH * title.width());
        // The title and the margins take the height of two rows.
        let height = ROW_HEIGHT * (self.bars.len() + 2);
        let title = escape_xml(&title);
        let mut svg = format!(
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {width} {height}\" \
             font-family=\"{SVG_FONTS}\" font-size=\"14\">\n<title>{title}</title>\n\
             <rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n<text x=\"12\" y=\"24\" font-weight=\"bold\">{title}</text>\n"
        );
        for (row, (name, bar)) in self.bars.iter().enumerate() {
            let y = ROW_HEIGHT * (row + 2);
            let name = escape_xml(name);
            let label = self.label(*bar);
            let ends = bar.map_or([0.0; 3], |bar| [bar.value, bar.low, bar.high]);
            let [value, low, high] = ends.map(|end| bar_start + self.length(end, BAR_WIDTH));
            let baseline = y + 5;
            let label_start = high + 8;
            let _ = writeln!(
                svg,
                "<text x=\"12\" y=\"{baseline}\">{name}</text><path d=\"M{bar_start} {y}H{value}\" stroke=\"#56b4e9\" stroke-width=\"18\"/>\
                 <path d=\"M{low} {y}v5v-10v5H{high}v5v-10\" stroke=\"black\" fill=\"none\"/><text x=\"{label_start}\" y=\"{baseline}\">{label}</text>"
            );
        }
        svg + "</svg>\n"
    }
}
