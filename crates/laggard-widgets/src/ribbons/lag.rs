//! The ribbons of a busy run. Its values change too often to have colours, so each ribbon shows how
//! far its replica was behind.
//!
//! ```text
//! oslo  ▁▁▁▂▂▂▁▁▁▅▅▅▃▃▃▁▁▁
//! lima  ▃▃▃▁▁▁▇▇▇▂▂▂▁▁▁▂▂▂
//! ```

use laggard_sim::action::NodeStatus;
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    bands::{Stretch, newest_number, stretches},
    scene::Scene,
};
use crate::scale::round_up;

/// A ribbon is too dense for colours if its values last fewer columns than this on average.
const MIN_COLUMNS_PER_VALUE: usize = 4;
/// A ribbon with this many values or fewer is never too dense.
const FEW_VALUES: usize = 12;
/// A bar shows the mean of this many columns.
const BAR_WIDTH: usize = 3;
const EIGHTHS: [&str; 9] = [" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

/// What a ribbon shows in one column.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sample {
    Unknown,
    Down,
    /// The number of the newest version that the replica held.
    Holds(u32),
}

pub(super) struct LagBars<'a> {
    scene: Scene<'a>,
    /// The samples of each ribbon.
    samples: Vec<Vec<Sample>>,
    /// The newest version of any ribbon in each column.
    newest: Vec<u32>,
    /// The number of versions that a full bar stands for.
    full: u64,
}

impl<'a> LagBars<'a> {
    /// Returns `None` if the ribbons can show the values themselves, or if versions say nothing about
    /// the lag, as with a counter.
    pub(super) fn of(scene: Scene<'a>) -> Option<Self> {
        let snapshot = scene.snapshot;
        let is_crdt = snapshot.view.settings.is_crdt(snapshot.focus);
        let has_other_subject = scene.hidden.is_some() || scene.causes.is_some();
        let lanes = &scene.layout.rows.lanes;
        let has_few_values = scene
            .chart
            .holdings
            .iter()
            .all(|holdings| holdings.len() <= FEW_VALUES);
        if has_few_values || is_crdt || has_other_subject || lanes.len() < 2 {
            return None;
        }
        let width = scene.layout.axis.column(scene.end.time) + 1;
        let all: Vec<_> = lanes
            .iter()
            .map(|lane| stretches(scene, lane, width))
            .collect();
        let limit = (usize::from(width) / MIN_COLUMNS_PER_VALUE).max(FEW_VALUES);
        if all.iter().all(|stretches| stretches.len() <= limit) {
            return None;
        }

        let samples: Vec<_> = all
            .iter()
            .map(|stretches| samples_of(stretches, width))
            .collect();
        let mut newest = vec![0; width.into()];
        for ribbon in &samples {
            for (newest, sample) in newest.iter_mut().zip(ribbon) {
                if let Sample::Holds(number) = sample {
                    *newest = (*newest).max(*number);
                }
            }
        }
        let mut bars = Self {
            scene,
            samples,
            newest,
            full: 1,
        };
        let lags = bars
            .samples
            .iter()
            .flat_map(|ribbon| bars.mean_lags(ribbon));
        let longest = lags.max().unwrap_or(0);
        bars.full = round_up(longest);
        Some(bars)
    }

    /// Returns the notes that explain the bars, the longest first.
    pub(super) fn notes(&self) -> Vec<String> {
        vec![
            format!("height: versions behind, 0 to {}", self.full),
            "height: versions behind".to_owned(),
            "height: lag".to_owned(),
        ]
    }

    /// Returns the versions by which a ribbon was behind, on average, in each bar.
    fn mean_lags(&self, ribbon: &[Sample]) -> Vec<u64> {
        let bars = ribbon.chunks(BAR_WIDTH).zip(self.newest.chunks(BAR_WIDTH));
        bars.map(|(samples, newest)| mean_lag(samples, newest))
            .collect()
    }

    pub(super) fn draw(&self, buffer: &mut Buffer) {
        let Scene { layout, styles, .. } = self.scene;
        for (lane, ribbon) in layout.rows.lanes.iter().zip(&self.samples) {
            let lags = self.mean_lags(ribbon);
            let height = lane.rows.end - lane.rows.start;
            let bottom = lane.rows.end - 1;
            for (column, sample) in ribbon.iter().enumerate() {
                let x = layout.area.x + cells(column);
                match sample {
                    Sample::Unknown => {
                        buffer.set_string(x, bottom, "·", styles.style(ColourRole::Border));
                    }
                    Sample::Down => {
                        buffer.set_string(x, bottom, "×", styles.style(ColourRole::Trouble));
                    }
                    Sample::Holds(_) => {
                        let bar = Rect::new(x, lane.rows.start, 1, height);
                        self.draw_bar(lags[column / BAR_WIDTH], bar, buffer);
                    }
                }
            }
        }
    }

    /// Draws one column of a bar. A replica that is not behind gets a faint baseline.
    fn draw_bar(&self, lag: u64, area: Rect, buffer: &mut Buffer) {
        let role = if lag == 0 {
            ColourRole::Border
        } else {
            ColourRole::Dim
        };
        let above_baseline = (lag * (8 * u64::from(area.height) - 1)).div_ceil(self.full);
        let mut eighths = 1 + usize::try_from(above_baseline).unwrap_or(0);
        for row in area.rows().rev() {
            let part = eighths.min(8);
            buffer.set_string(row.x, row.y, EIGHTHS[part], self.scene.styles.style(role));
            eighths -= part;
        }
    }
}

/// Returns the mean number of versions by which `samples` are behind `newest`, rounded up.
fn mean_lag(samples: &[Sample], newest: &[u32]) -> u64 {
    let mut sum = 0;
    let mut count = 0;
    for (sample, newest) in samples.iter().zip(newest) {
        if let Sample::Holds(number) = sample {
            sum += u64::from(newest - number);
            count += 1;
        }
    }
    sum.div_ceil(count.max(1))
}

fn samples_of(stretches: &[Stretch<'_>], width: u16) -> Vec<Sample> {
    let mut samples = vec![Sample::Unknown; width.into()];
    for Stretch { columns, holding } in stretches {
        let sample = match newest_number(holding) {
            _ if holding.has_left => Sample::Unknown,
            _ if holding.status == NodeStatus::Crashed => Sample::Down,
            Some(number) => Sample::Holds(number),
            None => Sample::Unknown,
        };
        samples[usize::from(columns.start)..usize::from(columns.end)].fill(sample);
    }
    samples
}
