//! A QR code: dark on light with the quiet zone that cameras look for, whatever the theme, as large as it goes.

use qrcode::{Color, EcLevel, QrCode};

use crate::terminal::{
    paint::{Painter, Position, Rect},
    theme::ColourByDepth,
};

/// Modules around the code: the standard wants four, and readers are content with two where that makes all of it larger.
const QUIET_ZONES: [u16; 3] = [4, 3, 2];

/// A code with its place.
pub(crate) struct QrCodeWidget {
    code: QrCode,
    /// Columns and halves of a row that a module takes.
    module: (u16, u16),
    quiet: u16,
    pub(crate) area: Rect,
}

/// The address in as few modules as can be: what means the same in capitals is written in them, for they take less room. Of
/// codes of one size the one that forgives most.
fn encode(link: &str) -> Option<QrCode> {
    let place = link.find("://").map_or(0, |scheme| scheme + 3);
    let place = link[place..]
        .find('/')
        .map_or(link.len(), |path| place + path);
    let link = link[..place].to_uppercase() + &link[place..];
    let levels = [EcLevel::H, EcLevel::Q, EcLevel::M, EcLevel::L];
    let codes = levels
        .into_iter()
        .filter_map(|level| QrCode::with_error_correction_level(&link, level).ok());
    codes.min_by_key(QrCode::width)
}

/// The largest that leaves so many columns beside it.
pub(crate) fn fit_qr_code(
    paint: &Painter<'_>,
    area: Rect,
    reserved_columns: u16,
    link: &str,
) -> Option<QrCodeWidget> {
    let code = encode(link)?;
    let width = u16::try_from(code.width()).ok()?;
    let fits = |module: (u16, u16), quiet: u16| {
        let (columns, halves) = (
            (width + 2 * quiet) * module.0,
            (width + 2 * quiet) * module.1,
        );
        let rows = halves.div_ceil(2);
        let has_room = columns + reserved_columns <= area.width && rows <= area.height;
        has_room.then_some(Rect {
            width: columns,
            height: rows,
            ..area
        })
    };
    let modules = if paint.glyphs.is_ascii() {
        [(4, 4), (2, 2)].as_slice()
    } else {
        &[(3, 3), (2, 2), (1, 1)]
    };
    let mut sizes = modules
        .iter()
        .flat_map(|module| QUIET_ZONES.map(|quiet| (*module, quiet)));
    let (module, quiet, area) =
        sizes.find_map(|(module, quiet)| Some((module, quiet, fits(module, quiet)?)))?;
    Some(QrCodeWidget {
        code,
        module,
        quiet,
        area,
    })
}

impl QrCodeWidget {
    pub(crate) fn draw(&self, paint: &mut Painter<'_>) {
        let (columns, halves) = self.module;
        let width = self.code.width();
        let at = |x: u16, half: u16| {
            let place = |module: u16| {
                usize::from(module)
                    .checked_sub(usize::from(self.quiet))
                    .filter(|it| *it < width)
            };
            match (place(x / columns), place(half / halves)) {
                (Some(x), Some(y)) if self.code[(x, y)] == Color::Dark => ColourByDepth::BLACK,
                _ => ColourByDepth::WHITE,
            }
        };
        for y in 0..self.area.height {
            for x in 0..self.area.width {
                let (symbol, style) = paint.theme.half_block(at(x, 2 * y), at(x, 2 * y + 1));
                paint.cell(
                    Position::new(self.area.x + x, self.area.y + y),
                    symbol,
                    style,
                );
            }
        }
    }
}
