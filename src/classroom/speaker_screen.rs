//! `laggard notes`: the speaker's notes in a terminal of their own. It follows the lesson by its [`Bookmark`] and has no
//! connection to the screen that shows the lesson.

use std::{io, time::Duration};

use ratatui::{
    layout::Rect,
    text::{Line, Span},
};

use super::{
    bookmark::{Bookmark, BookmarkError},
    speaker_notes::{NotesRow, speaker_notes},
};
use crate::{
    latencies::find_preset,
    scenario::Scenario,
    system::events::{KeyCode, KeyModifiers},
    terminal::{
        backdrop::BackgroundQuery,
        guard::{TerminalGuard, TerminationSignal},
        input::{self, InputEvent, InputStream},
        paint::{Painter, RemainingArea, bold, wrap},
        screen::Screen,
        theme::{ColourRole, Glyphs, ShapeAssignment, Theme},
    },
    tui::fit_qr_code,
};

/// How often the screen reads the bookmark.
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// After this many polls the screen also checks whether the lesson is still open.
const POLLS_PER_OPEN_CHECK: u32 = 20;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct NotesPage {
    pub title: String,
    pub rows: Vec<NotesRow>,
    /// URL of the same page for a phone.
    pub url: Option<String>,
}

impl NotesPage {
    /// The notes for the lesson that was opened last. None if no lesson ever was.
    pub fn current() -> Option<Self> {
        Bookmark::read().map(|bookmark| Self::of(&bookmark))
    }

    fn of(bookmark: &Bookmark) -> Self {
        let error = match bookmark.scenario() {
            Ok(scenario) => return Self::of_lesson(&scenario, bookmark),
            Err(BookmarkError::Changed) => {
                "has changed since it was opened: open it again, and its notes are here"
            }
            Err(BookmarkError::Unreadable) => "cannot be read any more; `laggard check` says why",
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
        let later = bookmark.later_lessons().iter();
        let minutes: u32 = later
            .filter_map(|lesson| Some(find_preset(lesson).ok()?.lesson?.minutes))
            .sum();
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
            let title = format!("{} (left here; `laggard lesson` goes on)", scenario.title);
            Self {
                title,
                rows,
                url: None,
            }
        }
    }

    pub fn text(&self) -> String {
        let rows = self
            .rows
            .iter()
            .map(|(label, text)| format!("{label:<6} {text}\n"));
        let url = self.url.iter().map(|url| format!("phone  {url}\n"));
        format!("{}\n", self.title) + &rows.chain(url).collect::<String>()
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
    guard: &mut TerminalGuard,
    (mut theme, glyphs): (Theme, &'static Glyphs),
    mut backdrop: BackgroundQuery,
) -> io::Result<u8> {
    let mut screen = Screen::new(input::size());
    let mut input = InputStream::start(guard)?;
    let (mut notes, mut last_bookmark, mut view) = (NotesPage::default(), None, NotesView::Text);
    for poll in (0..POLLS_PER_OPEN_CHECK).cycle() {
        let bookmark = Bookmark::read();
        if poll == 0 || last_bookmark != bookmark {
            notes = bookmark.as_ref().map_or_else(empty_page, NotesPage::of);
            last_bookmark = bookmark;
        }
        let drawn = screen.show(|buffer| {
            let shapes = &ShapeAssignment::default();
            draw(
                &mut Painter {
                    buffer,
                    theme: &theme,
                    glyphs,
                    shapes,
                },
                &notes,
                view,
            );
            None
        });
        if drawn.is_err() {
            return Ok(TerminationSignal::HANGUP.exit_status());
        }
        backdrop.ask(&mut input);
        let event = tokio::select! {
            event = input.next() => event,
            () = tokio::time::sleep(POLL_INTERVAL) => continue,
        };
        theme = backdrop.theme_after(&event, theme);
        match event {
            InputEvent::Key(key) => match (key.code, key.modifiers) {
                (KeyCode::Char('q') | KeyCode::Esc, KeyModifiers::NONE)
                | (KeyCode::Char('c'), KeyModifiers::CONTROL) => break,
                (KeyCode::Char('j' | 'J'), _) => {
                    let shows_code = view == NotesView::Text && notes.url.is_some();
                    view = if shows_code {
                        NotesView::QrCode
                    } else {
                        NotesView::Text
                    };
                }
                _ => {}
            },
            InputEvent::Resize(size) => drop(screen.resize(size)),
            InputEvent::Resumed(size) => {
                screen.resize(size);
                screen.repaint();
            }
            InputEvent::End(signal) => return Ok(signal.exit_status()),
            InputEvent::Paste(_) | InputEvent::Mouse(_) | InputEvent::Background(_) => {}
        }
    }
    input.await_answer().await;
    Ok(0)
}

fn empty_page() -> NotesPage {
    let text = "no lesson is open yet: `laggard lesson` in another terminal begins one".to_owned();
    NotesPage {
        title: "Notes".to_owned(),
        rows: vec![("now", text)],
        url: None,
    }
}

fn draw(paint: &mut Painter<'_>, notes: &NotesPage, view: NotesView) {
    let mut rows = RemainingArea(paint.buffer.area);
    let title = rows.take_top(2);
    paint.rule(title, &notes.title);
    let keys = match (&notes.url, view) {
        (None, _) => "q: leave",
        (Some(_), NotesView::Text) => "j: the same on your phone   q: leave",
        (Some(_), NotesView::QrCode) => "j: back to the notes   q: leave",
    };
    let foot = rows.take_bottom(1);
    paint.text(foot, 0, keys, ColourRole::Accent);
    let area = rows.0;
    let Some(url) = notes.url.as_ref().filter(|_| view == NotesView::QrCode) else {
        return draw_rows(paint, area, &notes.rows);
    };
    match fit_qr_code(paint, area, 0, url) {
        Some(code) => code.draw(paint),
        None => paint.text(area, 0, url.clone(), ColourRole::Text),
    }
}

/// Columns of a label.
const LABEL_WIDTH: u16 = 7;

fn draw_rows(paint: &mut Painter<'_>, area: Rect, rows: &[NotesRow]) {
    let mut lines: Vec<Line<'static>> = Vec::new();
    for (label, text) in rows {
        // These two belong to the row above.
        if !lines.is_empty() && !["right", "then"].contains(label) {
            lines.push(Line::default());
        }
        let mut style = paint.style(ColourRole::Text);
        // The speaker reads these from a step away.
        if ["now", "note"].contains(label) {
            style = bold(style);
        }
        for (row, line) in wrap(text, area.width.saturating_sub(LABEL_WIDTH + 1))
            .into_iter()
            .enumerate()
        {
            let label = if row == 0 { label } else { "" };
            let label = format!("{label:<width$}", width = usize::from(LABEL_WIDTH));
            lines.push(Line::from(vec![
                paint.span(label, ColourRole::Dim),
                Span::styled(line, style),
            ]));
        }
    }
    paint.lines(area, &lines);
}
