//! A QR code. It is dark on light in every theme, and has the quiet zone that cameras look for.

use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourByDepth, Styles, Theme};
use qrcode::{Color, EcLevel, QrCode};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect, Size},
    widgets::Widget,
};

/// The possible widths of the quiet zone, in modules. The standard asks for four, but scanners
/// accept two, which may leave room for larger modules.
const QUIET_ZONES: [u16; 3] = [4, 3, 2];
/// The columns between the code and the text beside it.
const GAP: u16 = 2;

/// A QR code of a fixed size. It is drawn in the upper left corner of its area.
pub struct QrCodeWidget {
    code: QrCode,
    /// The size of a module, in columns and in half rows.
    scale: u16,
    quiet_zone: u16,
    theme: Theme,
}

impl QrCodeWidget {
    /// Returns the largest QR code of `link` that fits `area` and leaves `reserved_columns` free.
    pub fn fit(link: &str, area: Rect, reserved_columns: u16, styles: Styles<'_>) -> Option<Self> {
        let mut widget = Self {
            code: encode(link)?,
            scale: 0,
            quiet_zone: 0,
            theme: styles.theme,
        };
        // ASCII has no half blocks, so a module takes whole rows.
        let scales: &[u16] = if styles.glyphs.is_ascii() {
            &[4, 2]
        } else {
            &[3, 2, 1]
        };
        for scale in scales {
            for quiet_zone in QUIET_ZONES {
                widget.scale = *scale;
                widget.quiet_zone = quiet_zone;
                let size = widget.size();
                if size.width + reserved_columns <= area.width && size.height <= area.height {
                    return Some(widget);
                }
            }
        }
        None
    }

    /// Returns the part of `area` that lies to the right of the code.
    pub fn area_beside(&self, area: Rect) -> Rect {
        let columns = [Constraint::Length(self.size().width), Constraint::Fill(1)];
        let [_, beside] = Layout::horizontal(columns).spacing(GAP).areas(area);
        beside
    }

    fn size(&self) -> Size {
        // The largest QR code has 177 modules in a row.
        let modules = cells(self.code.width()) + 2 * self.quiet_zone;
        let columns = modules * self.scale;
        Size::new(columns, columns.div_ceil(2))
    }

    fn colour_at(&self, column: u16, half_row: u16) -> ColourByDepth {
        let module = |cell: u16| {
            let module = usize::from((cell / self.scale).checked_sub(self.quiet_zone)?);
            (module < self.code.width()).then_some(module)
        };
        match (module(column), module(half_row)) {
            (Some(x), Some(y)) if self.code[(x, y)] == Color::Dark => ColourByDepth::BLACK,
            _ => ColourByDepth::WHITE,
        }
    }
}

impl Widget for QrCodeWidget {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let own = Rect::from((area.as_position(), self.size()));
        for position in own.intersection(area).positions() {
            let column = position.x - area.x;
            let row = position.y - area.y;
            let upper = self.colour_at(column, 2 * row);
            let lower = self.colour_at(column, 2 * row + 1);
            let (symbol, style) = self.theme.half_block(upper, lower);
            if let Some(cell) = buffer.cell_mut(position) {
                cell.reset();
                cell.set_symbol(symbol).set_style(style);
            }
        }
    }
}

/// Encodes `link` in as few modules as possible, with the strongest error correction that fits into
/// them. The scheme and the host are case-insensitive, so they are written in capitals, which take
/// fewer modules.
fn encode(link: &str) -> Option<QrCode> {
    let host = link.find("://").map_or(0, |scheme| scheme + 3);
    let path = link[host..]
        .find('/')
        .map_or(link.len(), |path| host + path);
    let link = link[..path].to_uppercase() + &link[path..];
    [EcLevel::H, EcLevel::Q, EcLevel::M, EcLevel::L]
        .into_iter()
        .filter_map(|level| QrCode::with_error_correction_level(&link, level).ok())
        .min_by_key(QrCode::width)
}
