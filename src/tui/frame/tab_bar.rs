//! The tab bar, which names the views. A click on a name shows that view.
//!
//! ```text
//!  Replicas  Timeline  Events  Metrics  ──────────────────────────────────── Tab
//!  Replicas  1/4 ─────────────────── Tab
//! ```

use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    widgets::{Block, Borders, StatefulWidget, Tabs, Widget},
};
use strum::VariantArray;

use crate::tui::{
    keys::Action,
    state::{LastFrame, View},
};

const KEY: &str = "Tab";

pub(crate) struct TabBar<'a> {
    pub(crate) current: View,
    pub(crate) styles: Styles<'a>,
}

impl TabBar<'_> {
    /// Returns the name of a view between spaces. In a theme without backgrounds, the current view
    /// gets brackets instead.
    fn label(&self, view: View) -> String {
        if view == self.current && !self.styles.has_fills() {
            format!("[{}]", view.title())
        } else {
            format!(" {} ", view.title())
        }
    }
}

impl StatefulWidget for TabBar<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let mut selected = View::VARIANTS
            .iter()
            .position(|view| *view == self.current)
            .unwrap_or(0);
        let mut tabs: Vec<(String, Action)> = View::VARIANTS
            .iter()
            .map(|&view| (self.label(view), Action::Show(view)))
            .collect();
        let width =
            |tabs: &[(String, Action)]| cells(tabs.iter().map(|(label, _)| label.len()).sum());
        if width(&tabs) + cells(KEY.len()) + 2 > area.width {
            let place = format!(" {}/{}", selected + 1, View::VARIANTS.len());
            tabs = vec![
                (self.label(self.current), Action::NextView),
                (place, Action::NextView),
            ];
            selected = 0;
        }
        let columns = [
            Constraint::Length(width(&tabs)),
            Constraint::Fill(1),
            Constraint::Length(cells(KEY.len())),
        ];
        let [names, rule, key] = Layout::horizontal(columns).spacing(1).areas(area);

        let places = Layout::horizontal(
            tabs.iter()
                .map(|(label, _)| Constraint::Length(cells(label.len()))),
        )
        .split(names);
        frame.hints.extend(
            places
                .iter()
                .zip(&tabs)
                .map(|(place, (_, action))| (*place, *action)),
        );
        frame.hints.push((key, Action::NextView));

        let titles = tabs.into_iter().enumerate().map(|(index, (label, _))| {
            let colour = if index == selected {
                ColourRole::Title
            } else {
                ColourRole::Dim
            };
            self.styles.span(label, colour)
        });
        Tabs::new(titles)
            .select(selected)
            .highlight_style(self.styles.style(ColourRole::Raised))
            .divider("")
            .padding("", "")
            .render(names, buffer);
        Block::new()
            .borders(Borders::TOP)
            .border_style(self.styles.style(ColourRole::Border))
            .render(rule, buffer);
        self.styles
            .span(KEY, ColourRole::Accent)
            .render(key, buffer);
    }
}
