//! The page on which the phones of a class join the game.

use laggard_game::{PageParagraph, TextTone};
use laggard_term::theme::Styles;
use laggard_widgets::qr_code::QrCodeWidget;
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Text},
    widgets::Widget,
};

use super::{state::GameClass, text::TextWrapper};

/// The columns for the text beside the QR code.
const MIN_TEXT_WIDTH: u16 = 34;

pub(super) struct GameJoinPage<'a> {
    pub(super) class: &'a GameClass,
    /// The index of the server's address.
    pub(super) address: usize,
    pub(super) styles: Styles<'a>,
}

impl GameJoinPage<'_> {
    fn paragraphs(&self) -> Vec<PageParagraph> {
        let server = &self.class.server;
        let address = server.addresses.get(self.address).cloned();
        let access = match &server.codes {
            Some(codes) => PageParagraph::new(TextTone::Goal, format!("Code: {}", codes.join)),
            None => PageParagraph::new(
                TextTone::Failure,
                "Only this machine can open this address.",
            ),
        };
        let joined = self.class.classroom.state().present().count();
        let invitation = "Phones vote on each move. Scan the code, or open:";
        let onward = "Press Enter to start. In the game, Enter plays the most popular choice.";
        let mut paragraphs = vec![
            PageParagraph::new(TextTone::Plain, invitation),
            PageParagraph::new(TextTone::Goal, address.unwrap_or_default()),
            access,
            PageParagraph::new(TextTone::Goal, format!("Joined: {joined}")),
            PageParagraph::new(TextTone::Plain, onward),
        ];
        if server.addresses.len() > 1 {
            paragraphs.push(PageParagraph::new(
                TextTone::Aside,
                "→ shows the next address.",
            ));
        }
        paragraphs
    }
}

impl Widget for GameJoinPage<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let url = self.class.server.join_url(self.address);
        let mut beside = area;
        if let Some(code) = QrCodeWidget::fit(&url, area, MIN_TEXT_WIDTH, self.styles) {
            beside = code.area_beside(area);
            code.render(area, buffer);
        }
        let wrapper = TextWrapper::new(self.styles, beside.width.saturating_sub(1));
        let mut lines = Vec::new();
        for paragraph in self.paragraphs() {
            lines.push(Line::default());
            lines.extend(wrapper.paragraph(&paragraph));
        }
        Text::from(lines).render(beside, buffer);
    }
}
