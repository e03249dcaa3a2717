//! The tabs in the header, which name the views. A click on a name shows that view.
//!
//! ```text
//! Favorite color       Replicas [Timeline] Events  Metrics        running  5.2 s
//! A title that leaves no room for all four names    [Timeline]    running  5.2 s
//! ```

use std::ops::RangeInclusive;

use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{buffer::Buffer, layout::Rect, widgets::Widget};
use strum::VariantArray;

use crate::tui::{
    keys::Action,
    state::{LastFrame, View},
};

pub(crate) struct TabBar<'a> {
    pub(crate) current: View,
    pub(crate) styles: Styles<'a>,
}

impl TabBar<'_> {
    /// Returns the columns of all tabs.
    pub(crate) fn width() -> u16 {
        let widths = View::VARIANTS.iter().map(|view| view.title().len() + 2);
        cells(widths.sum())
    }

    /// Draws the tabs around the column `centre`, or further right if the title can use the room.
    /// They always leave it the least of `title_widths`. Returns the area to their left.
    pub(crate) fn draw(
        &self,
        area: Rect,
        title_widths: RangeInclusive<u16>,
        centre: u16,
        buffer: &mut Buffer,
        frame: &mut LastFrame,
    ) -> Rect {
        let width = |view: &View| cells(self.label(*view).len());
        let all = Self::width();
        let after = |title_width: &u16| area.x.saturating_add(*title_width).saturating_add(1);
        let last = area.right().saturating_sub(all);
        let (views, start) = if after(title_widths.start()) <= last {
            (
                View::VARIANTS,
                centre
                    .saturating_sub(all / 2)
                    .max(after(title_widths.end()))
                    .min(last),
            )
        } else {
            (
                std::slice::from_ref(&self.current),
                area.right()
                    .saturating_sub(width(&self.current))
                    .max(area.x),
            )
        };

        let mut x = start;
        for view in views {
            let place = Rect::new(x, area.y, width(view), 1).intersection(area);
            let label = if *view == self.current {
                self.styles
                    .span(self.label(*view), ColourRole::Title)
                    .patch_style(self.styles.style(ColourRole::Raised))
            } else {
                self.styles.span(self.label(*view), ColourRole::Dim)
            };
            label.render(place, buffer);
            let action = if views.len() > 1 {
                Action::Show(*view)
            } else {
                Action::NextView
            };
            frame.hints.push((place, action));
            x = place.right();
        }
        Rect {
            width: (start - area.x).saturating_sub(1),
            ..area
        }
    }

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
