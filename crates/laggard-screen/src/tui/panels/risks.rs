//! The top of the explanation panel while it shows what could go wrong with the same operations.

use laggard_solver::RiskAnswer;
use laggard_support::{text::capitalize, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::{StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::parts::{MARK, plain_rule, wrapped};
use crate::tui::state::{ANY_RISK, LastFrame, ShownRisks, has_bad_run};

/// The columns between the name of a risk and its answer.
const GAP: usize = 2;

pub(crate) struct RiskPanel<'a> {
    pub(crate) risks: ShownRisks<'a>,
    pub(crate) styles: Styles<'a>,
}

impl RiskPanel<'_> {
    /// Returns the number of rows that the panel needs at this width, with its title.
    pub(crate) fn height(&self, width: u16) -> u16 {
        cells(1 + self.rows(width).len())
    }

    /// Returns the lines, each with the index of the answer to which it belongs.
    fn rows(&self, width: u16) -> Vec<(Line<'static>, Option<usize>)> {
        let paragraph = |text: &str| {
            let lines = wrapped(text, width, ColourRole::Text, self.styles).into_iter();
            lines
                .filter(|line| line.width() > 0)
                .map(|line| (line, None))
        };
        let mut rows: Vec<_> = paragraph(&self.risks.opening()).collect();
        for (index, answer) in self.risks.answers().iter().enumerate() {
            let lines = self.answer_lines(answer, index == self.risks.chosen(), width);
            rows.extend(lines.into_iter().map(|line| (line, Some(index))));
        }
        rows.extend(paragraph(self.risks.closing()));
        rows
    }

    fn answer_lines(&self, answer: &RiskAnswer, is_chosen: bool, width: u16) -> Vec<Line<'static>> {
        let names = self.risks.answers().iter().map(|it| it.risk.name().width());
        let column = MARK.width() + names.max().unwrap_or(0) + GAP;
        let name = answer.risk.name();
        let mut margin = if is_chosen {
            self.styles
                .span(format!("{MARK}{name} "), ColourRole::Selected)
        } else {
            self.styles.span(format!("  {name}"), ColourRole::Text)
        };
        let role = if has_bad_run(answer) {
            ColourRole::Trouble
        } else {
            ColourRole::Text
        };
        let mut lines = wrapped(
            &answer.text,
            width.saturating_sub(cells(column)),
            role,
            self.styles,
        );
        for line in &mut lines {
            let padding = Span::raw(" ".repeat(column - margin.width()));
            line.spans
                .splice(..0, [std::mem::take(&mut margin), padding]);
        }
        lines
    }
}

impl StatefulWidget for &RiskPanel<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let block = plain_rule(&format!("{}?", capitalize(ANY_RISK)), self.styles);
        let inner = block.inner(area);
        block.render(area, buffer);

        // A low panel scrolls, so that the chosen answer stays visible.
        let rows = self.rows(area.width);
        let chosen = rows
            .iter()
            .rposition(|(_, index)| *index == Some(self.risks.chosen()));
        let skipped = chosen.map_or(0, |last| (last + 1).saturating_sub(inner.height.into()));
        for ((line, index), row) in rows.into_iter().skip(skipped).zip(inner.rows()) {
            line.render(row, buffer);
            frame.risk_rows.extend(index.map(|index| (row, index)));
        }
    }
}
