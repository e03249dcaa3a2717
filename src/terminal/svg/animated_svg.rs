//! An animation in one file, which repeats for ever. A style sheet shows each element from one moment to another, without a
//! script. Viewers without animations, and readers who want no motion, see one of the pictures.

use std::{collections::BTreeSet, fmt::Write, time::Duration};

use ratatui::buffer::Buffer;

use super::{
    elements::{ZOrder, document, svg_elements},
    visible_elements::VisibleElements,
};
use crate::terminal::theme::ThemeKind;

#[derive(Debug)]
pub struct AnimatedSvg {
    kind: ThemeKind,
    size: (u16, u16),
    /// Times are milliseconds.
    shown: VisibleElements,
    still_at: u64,
}

impl AnimatedSvg {
    pub fn new(kind: ThemeKind, size: (u16, u16)) -> Self {
        Self {
            kind,
            size,
            shown: VisibleElements::default(),
            still_at: 0,
        }
    }

    /// Adds the picture that appears at `at`.
    pub fn add(&mut self, at: Duration, picture: &Buffer) {
        self.shown
            .update(millis(at), svg_elements(picture, self.kind));
    }

    /// Chooses the picture for viewers without animations.
    pub fn set_still_frame(&mut self, at: Duration) {
        self.still_at = millis(at);
    }

    /// The file. The animation begins again after `length`.
    pub fn render(mut self, length: Duration, title: &str) -> String {
        let length = millis(length).max(1);
        self.shown.update(length, Vec::new());
        let durations: BTreeSet<u64> = self
            .shown
            .ended
            .keys()
            .map(|(from, to)| to - from)
            .collect();
        let mut drawn = style_sheet(&durations, length);
        // Backgrounds come before letters, however long they are visible.
        let layers = [ZOrder::Behind, ZOrder::InFront].into_iter();
        let parts = layers.flat_map(|layer| self.shown.ended.iter().map(move |part| (layer, part)));
        for (layer, ((from, to), groups)) in parts {
            let groups = groups.render_layer(layer, self.kind);
            if groups.is_empty() {
                continue;
            }
            if (*from, *to) == (0, length) {
                drawn.push_str(&groups);
                continue;
            }
            // Not `visibility`: Inkscape, which plays no animations, shows hidden elements.
            let hidden = if (*from..*to).contains(&self.still_at) {
                ""
            } else {
                " opacity=\"0\""
            };
            // All animations start with the element visible, so a negative delay moves its appearance to `from`.
            let class = to - from;
            let delay = (length - from) % length;
            // Writing to a String cannot fail.
            let _ = writeln!(
                drawn,
                "<g class=\"m{class}\" style=\"animation-delay:-{delay}ms\"{hidden}>\n{groups}</g>"
            );
        }
        document(self.size, self.kind, title, &drawn)
    }
}

fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// An animation for each duration: it shows an element for that long from the start, then hides it.
fn style_sheet(durations: &BTreeSet<u64>, length: u64) -> String {
    let mut text = String::from("<style>\n");
    let _ = writeln!(text, "[class]{{animation:{length}ms step-end infinite}}");
    for lasts in durations.iter().filter(|lasts| **lasts < length) {
        // In thousandths of a percent.
        let end = u128::from(*lasts) * 100_000 / u128::from(length);
        let percent = end / 1_000;
        let rest = end % 1_000;
        let _ = writeln!(
            text,
            ".m{lasts}{{animation-name:k{lasts}}}\
             @keyframes k{lasts}{{0%{{opacity:1}}{percent}.{rest:03}%{{opacity:0}}}}"
        );
    }
    text.push_str("@media (prefers-reduced-motion:reduce){[class]{animation:none}}\n</style>\n");
    text
}
