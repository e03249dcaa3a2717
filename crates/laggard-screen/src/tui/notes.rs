//! `laggard notes`: the speaker's notes in a second terminal. This screen follows the lesson by
//! reading its [`Bookmark`], and has no other connection to the screen that shows the lesson.

use std::{io, ops::ControlFlow, time::Duration};

use laggard_session::class::speaker_notes::{NotesRow, speaker_notes};
use laggard_sim::scenario::Scenario;
use laggard_support::{text::clip, text_layout::wrap};
use laggard_term::{
    event_loop::{Application, Terminal, UserInput},
    guard::TerminalGone,
    platform::events::{KeyCode, KeyModifiers},
    queries::Queries,
    screen::Screen,
    theme::{ColourRole, Glyphs, Styles, Theme, ValueColours},
};
use laggard_widgets::qr_code::QrCodeWidget;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Margin, Rect,
    },
    text::Line,
    widgets::{Paragraph, Row, Table, Widget, Wrap},
};

use crate::course::{
    bookmark::{Bookmark, BookmarkError},
    lessons,
    parts::Part,
};

/// How often the screen reads the bookmark.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// After this many polls the screen also checks whether the lesson is still open.
const POLLS_PER_OPEN_CHECK: u32 = 20;
/// The width of the labels, in columns.
const LABEL_WIDTH: u16 = 6;

/// The notes for the current step of a lesson.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NotesPage {
    pub title: String,
    pub rows: Vec<NotesRow>,
    /// URL of the same page for a phone.
    pub url: Option<String>,
}

impl NotesPage {
    /// Returns the notes for the lesson that was opened last, or `None` if none was ever opened.
    pub fn current() -> Option<Self> {
        Bookmark::read().map(|bookmark| Self::of(&bookmark))
    }

    fn of(bookmark: &Bookmark) -> Self {
        let error = match bookmark.scenario() {
            Ok(scenario) => return Self::of_lesson(&scenario, bookmark),
            Err(BookmarkError::Changed) => {
                "has changed since it was opened: reopen it to see its notes here"
            }
            Err(BookmarkError::Unreadable) => "can no longer be read; `laggard check` shows why",
        };
        let rows = vec![("now", format!("{} {error}", bookmark.lesson))];
        Self {
            title: bookmark.lesson.clone(),
            rows,
            url: None,
        }
    }

    fn of_lesson(scenario: &Scenario, bookmark: &Bookmark) -> Self {
        let mut rows = speaker_notes(scenario, bookmark.step);
        let mut later = bookmark.later_lessons().to_vec();
        if let Some(part) = Part::of(&bookmark.lesson, &bookmark.course) {
            later.retain(|lesson| part.lessons.contains(lesson));
        }
        let minutes = lessons::minutes(&later);
        if minutes > 0 {
            rows.push(("then", format!("{minutes} minutes of lessons")));
        }
        if bookmark.is_open() {
            Self {
                title: scenario.title.clone(),
                rows,
                url: bookmark.page.clone(),
            }
        } else {
            let title = format!(
                "{} (you stopped here; `laggard lesson` resumes)",
                scenario.title
            );
            Self {
                title,
                rows,
                url: None,
            }
        }
    }

    /// Returns the notes as plain text.
    pub fn text(&self) -> String {
        let mut lines = vec![self.title.clone()];
        for (label, text) in &self.rows {
            lines.push(format!("{label:<6} {text}"));
        }
        if let Some(url) = &self.url {
            lines.push(format!("phone  {url}"));
        }
        lines.join("\n") + "\n"
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum NotesView {
    Text,
    /// The URL of the page as a QR code.
    QrCode,
}

/// Follows the lesson until the speaker quits. Returns the exit status.
pub async fn run(
    terminal: &mut Terminal,
    theme: Theme,
    glyphs: &'static Glyphs,
    queries: Queries,
) -> io::Result<u8> {
    let bookmark = Bookmark::read();
    let mut app = NotesApp {
        theme,
        glyphs,
        notes: bookmark.as_ref().map_or_else(empty_page, NotesPage::of),
        bookmark,
        polls: 0,
        view: NotesView::Text,
        warning: None,
    };
    terminal.run(queries, &mut app).await
}

fn empty_page() -> NotesPage {
    let text = "no lesson is open yet: run `laggard lesson` in another terminal".to_owned();
    NotesPage {
        title: "Notes".to_owned(),
        rows: vec![("now", text)],
        url: None,
    }
}

struct NotesApp {
    theme: Theme,
    glyphs: &'static Glyphs,
    notes: NotesPage,
    /// The bookmark that the notes belong to.
    bookmark: Option<Bookmark>,
    /// The number of polls since the notes were made.
    polls: u32,
    view: NotesView,
    /// A warning that replaces the line of key hints until the next key press.
    warning: Option<String>,
}

impl Application for NotesApp {
    fn theme_mut(&mut self) -> &mut Theme {
        &mut self.theme
    }

    fn glyphs_mut(&mut self) -> &mut &'static Glyphs {
        &mut self.glyphs
    }

    async fn show(&mut self, screen: &mut Screen) -> Result<(), TerminalGone> {
        let widget = NotesWidget {
            notes: &self.notes,
            view: self.view,
            warning: self.warning.as_deref(),
            styles: Styles {
                theme: self.theme,
                glyphs: self.glyphs,
                colours: &ValueColours::default(),
            },
        };
        let styles = widget.styles;
        screen.show(|buffer| {
            widget.render(buffer.area.inner(Margin::new(1, 0)), buffer);
            styles.finish_frame(buffer);
            None
        })?;
        Ok(())
    }

    async fn on_input(&mut self, input: UserInput, _: &mut Screen) -> ControlFlow<()> {
        let UserInput::Key(key) = input else {
            return ControlFlow::Continue(());
        };
        self.warning = None;
        match (key.code, key.modifiers) {
            (KeyCode::Char('q') | KeyCode::Esc, KeyModifiers::NONE)
            | (KeyCode::Char('c'), KeyModifiers::CONTROL) => return ControlFlow::Break(()),
            (KeyCode::Char('j' | 'J'), _) => {
                self.view = if self.view == NotesView::Text && self.notes.url.is_some() {
                    NotesView::QrCode
                } else {
                    NotesView::Text
                };
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }

    fn on_suspend_refused(&mut self, why: String) {
        self.warning = Some(why);
    }

    /// Returns at once, because only polling shows whether the bookmark has changed.
    async fn changed(&mut self) {}

    async fn advance(&mut self) -> io::Result<bool> {
        let bookmark = Bookmark::read();
        self.polls += 1;
        if bookmark == self.bookmark && self.polls < POLLS_PER_OPEN_CHECK {
            return Ok(false);
        }
        self.notes = bookmark.as_ref().map_or_else(empty_page, NotesPage::of);
        self.bookmark = bookmark;
        self.polls = 0;
        Ok(true)
    }

    fn frame_interval(&self) -> Duration {
        POLL_INTERVAL
    }
}

struct NotesWidget<'a> {
    notes: &'a NotesPage,
    view: NotesView,
    warning: Option<&'a str>,
    styles: Styles<'a>,
}

impl Widget for NotesWidget<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let [title, body, keys] = Layout::vertical([Length(2), Fill(1), Length(1)]).areas(area);
        let text = clip(&self.notes.title, title.width.into(), "…");
        self.styles
            .span(text, ColourRole::Title)
            .render(title, buffer);
        self.key_line().render(keys, buffer);
        match (&self.notes.url, self.view) {
            (Some(url), NotesView::QrCode) => match QrCodeWidget::fit(url, body, 0, self.styles) {
                Some(code) => code.render(body, buffer),
                None => Paragraph::new(url.as_str())
                    .wrap(Wrap::default())
                    .render(body, buffer),
            },
            _ => self.table(body.width).render(body, buffer),
        }
    }
}

impl NotesWidget<'_> {
    fn key_line(&self) -> Line<'static> {
        if let Some(warning) = self.warning {
            return self.styles.span(warning, ColourRole::Trouble).into();
        }
        let mut hints = Vec::new();
        match (&self.notes.url, self.view) {
            (None, _) => {}
            (Some(_), NotesView::Text) => hints.push(("j", "the same on your phone")),
            (Some(_), NotesView::QrCode) => hints.push(("j", "back to the notes")),
        }
        hints.push(("q", "leave"));
        let mut line = Line::default();
        for (key, text) in hints {
            line.push_span(self.styles.span(key, ColourRole::Accent));
            line.push_span(self.styles.span(format!(" {text}   "), ColourRole::Dim));
        }
        line
    }

    /// Returns the notes as a table. Each line of text is a row, so a long note is cut, not left out.
    fn table(&self, width: u16) -> Table<'static> {
        let mut rows = Vec::new();
        for (label, text) in &self.notes.rows {
            let continues_the_row_above = ["right", "then"].contains(label);
            if !rows.is_empty() && !continues_the_row_above {
                rows.push(Row::default());
            }
            // These rows are highlighted, because the speaker reads them from a distance.
            let role = if ["now", "note"].contains(label) {
                ColourRole::Title
            } else {
                ColourRole::Text
            };
            let mut label = *label;
            for line in wrap(text, width.saturating_sub(LABEL_WIDTH + 1)) {
                rows.push(Row::new([
                    self.styles.span(label, ColourRole::Dim),
                    self.styles.span(line, role),
                ]));
                label = "";
            }
        }
        Table::new(rows, [Length(LABEL_WIDTH), Fill(1)])
    }
}
