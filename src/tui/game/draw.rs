//! One picture of the game. From the top: title, text, board, log, outcome, question, choices, keys.

use super::{
    board,
    lines::shortcut_names,
    state::{GameScreen, SCROLL_LINES},
};
use crate::{
    check::pluralize,
    lab::{
        EventCategory,
        game::{GameChoice, GamePage, GameRun, LogKind, LogLine, TextTone, run_log},
    },
    terminal::theme::replace_with_ascii,
    terminal::{
        paint::{
            Buffer, ColourRole, Glyphs, Line, Painter, Rect, RemainingArea, Span, cells, centred,
            join, wrap, wrap_words,
        },
        theme::{ShapeAssignment, Theme},
    },
    tui::{qr_code::fit_qr_code, ui::preset_values},
};

/// A larger terminal has a margin: nobody reads lines of 200 letters.
const MAX_SIZE: (u16, u16) = (120, 40);
/// The rows that the log keeps when the menu is long.
const MIN_LOG_ROWS: u16 = 3;
/// Rows for messages on their way.
const MAX_LANES: u16 = 6;
const LANES_IN_MOTION: u16 = 3;
const MIN_CHOICE_ROWS: u16 = 3;

pub(super) fn draw(
    screen: &mut GameScreen,
    (theme, glyphs): (&Theme, &'static Glyphs),
    buffer: &mut Buffer,
) {
    let whole = buffer.area;
    let area = centred(whole, MAX_SIZE.0, MAX_SIZE.1);
    let page = screen.session.page();
    let mut shapes = ShapeAssignment::default();
    shapes.assign(
        page.run
            .into_iter()
            .flat_map(|run| preset_values(run.timeline.simulation().scenario())),
    );
    let paint = &mut Painter {
        buffer,
        theme,
        glyphs,
        shapes: &shapes,
    };
    let drawn = if draw_join_page(paint, whole, screen) {
        None
    } else {
        Some(draw_page(paint, area, screen, &page))
    };
    (screen.choice_rows, screen.scroll) = drawn.unwrap_or_default();
    if glyphs.is_ascii() {
        replace_with_ascii(buffer);
    }
}

/// Returns the rows of the choices, and how far the log is scrolled.
fn draw_page(
    paint: &mut Painter<'_>,
    area: Rect,
    screen: &GameScreen,
    page: &GamePage<'_>,
) -> (Vec<(Rect, usize)>, isize) {
    let mut rows = RemainingArea(area);
    let (header, footer) = (rows.take_top(1), rows.take_bottom(1));
    let free = paint.text_right(header, 0, &format!(" {} ", page.status), ColourRole::Accent);
    paint.text(
        Rect {
            width: free,
            ..header
        },
        0,
        format!(" {}", page.title),
        ColourRole::Title,
    );
    draw_keys(paint, footer, screen, page);
    let mut outcome = page.outcome.clone();
    outcome.extend(
        screen
            .warning
            .clone()
            .map(|warning| (TextTone::Failure, warning)),
    );
    outcome.push((TextTone::Goal, page.question.clone()));
    let outcome = paragraphs(paint, &outcome, area.width).concat();
    let text = paragraphs(paint, &page.text, area.width);
    let menu_rows = cells(outcome.len() + page.choices.len()) + 1;
    let board_rows = page.run.map_or(0, |run| {
        board::card_height(&run.timeline) + 2 + MIN_LOG_ROWS
    });
    let longer_log = page.run.map_or(0, |run| {
        cells(run_log(run).len()).saturating_sub(MIN_LOG_ROWS)
    });
    let text = spaced(
        &text,
        rows.0
            .height
            .saturating_sub(menu_rows + board_rows + longer_log),
    );
    let spare = rows.0.height.saturating_sub(cells(text.len()) + board_rows);
    let least = cells(outcome.len()) + 1 + MIN_CHOICE_ROWS;
    let menu = if page.run.is_some() || spare < menu_rows {
        rows.take_bottom(menu_rows.min(spare.max(least)))
    } else {
        Rect {
            y: rows.0.y + cells(text.len()),
            height: menu_rows,
            ..rows.0
        }
    };
    let top = rows.take_top(cells(text.len()));
    let hidden = if page.run.is_some() {
        0
    } else {
        text.len() - usize::from(top.height)
    };
    let skipped = screen.scroll.min(0).unsigned_abs().min(hidden);
    paint.lines(top, &text[skipped..]);
    let scroll = page.run.map_or(-skipped.cast_signed(), |run| {
        draw_run(paint, rows, screen, run).cast_signed()
    });
    let mut menu = RemainingArea(menu);
    let rule = menu.take_top(1);
    paint.text(
        rule,
        0,
        paint.glyphs.line.0.repeat(area.width.into()),
        ColourRole::Border,
    );
    if hidden > 0 {
        let [left, right, ..] = paint.glyphs.arrows;
        paint.rule(rule, &format!("keys: {left} back, {right} more text"));
    }
    if screen.replay.is_some() {
        return (Vec::new(), scroll);
    }
    paint.lines(
        menu.take_top(cells(outcome.len()).min(menu.0.height.saturating_sub(1))),
        &outcome,
    );
    (draw_choices(paint, menu.0, screen, page), scroll)
}

/// Paragraphs with blank lines between and around them, as far as `room` rows allow.
fn spaced(paragraphs: &[Vec<Line<'static>>], room: u16) -> Vec<Line<'static>> {
    let blank = vec![Line::default()];
    let between = paragraphs.join(&blank[..]);
    match usize::from(room).checked_sub(between.len()) {
        None => paragraphs.concat(),
        Some(0 | 1) => between,
        Some(_) => [blank.clone(), between, blank].concat(),
    }
}

fn paragraphs(
    paint: &Painter<'_>,
    texts: &[(TextTone, String)],
    width: u16,
) -> Vec<Vec<Line<'static>>> {
    let lines = |(tone, text): &(TextTone, String)| {
        let role = match tone {
            TextTone::Plain => ColourRole::Text,
            TextTone::Goal => ColourRole::Title,
            TextTone::Success => ColourRole::Converged,
            TextTone::Failure => ColourRole::Stale,
            TextTone::Hint => ColourRole::Advice,
            TextTone::Aside => ColourRole::Dim,
        };
        let (text, width) = (join(text.split_whitespace(), " "), width.saturating_sub(2));
        paint.hanging_lines(
            &Span::raw(" "),
            wrap_words(&text, (width, width), usize::MAX, ""),
            role,
        )
    };
    texts
        .iter()
        .filter(|(_, text)| !text.is_empty())
        .map(lines)
        .collect()
}

/// The board and the log. Returns how far the log is scrolled.
fn draw_run(
    paint: &mut Painter<'_>,
    mut rows: RemainingArea,
    screen: &GameScreen,
    run: &GameRun,
) -> usize {
    let timeline = screen
        .replay
        .as_ref()
        .map_or(&run.timeline, |replay| &replay.timeline);
    let mut log = run_log(run);
    if let Some(replay) = &screen.replay {
        let now = replay.timeline.position();
        log.retain(|line| line.at.step <= now.step && line.at.at <= now.at);
    }
    let cards = board::card_height(timeline);
    let room = rows
        .0
        .height
        .saturating_sub(cards + 1 + MIN_LOG_ROWS)
        .clamp(1, MAX_LANES);
    // At rest the log gets the lanes that no message needs.
    let needed = if screen.replay.is_some() {
        LANES_IN_MOTION
    } else {
        cells(board::shown_messages(timeline).len())
    };
    board::draw(paint, rows.take_top(cards + room.min(needed)), timeline);
    draw_log(paint, rows, &log, screen)
}

/// A log that is too long shows only its main lines when the story is over, until the user scrolls.
fn draw_log(
    paint: &mut Painter<'_>,
    mut rows: RemainingArea,
    log: &[LogLine],
    screen: &GameScreen,
) -> usize {
    let (rule, height, width) = (rows.take_top(1), usize::from(rows.0.height), rows.0.width);
    let [left, right, ..] = paint.glyphs.arrows;
    let mut lines: Vec<Line<'static>> = log
        .iter()
        .flat_map(|line| log_lines(paint, line, width))
        .collect();
    let is_over = screen.replay.is_none() && screen.session.page().choices[0].1 != GameChoice::Pass;
    let mut title = "what has happened".to_owned();
    // Then the first step of scrolling only brings the other lines back.
    let first_step = if is_over && lines.len() > height {
        SCROLL_LINES.unsigned_abs()
    } else {
        0
    };
    let wanted = screen.scroll.max(0).unsigned_abs();
    if wanted < first_step {
        let main = log.iter().filter(|line| log_role(line) != ColourRole::Dim);
        lines = main
            .flat_map(|line| log_lines(paint, line, width))
            .collect();
        title = format!("the main events (key {left}: all of them)");
    } else if lines.len() > height {
        title = format!("{title} (keys: {left} earlier, {right} later)");
    }
    let hidden = lines.len().saturating_sub(height);
    let scroll = wanted.saturating_sub(first_step).min(hidden);
    if !log.is_empty() {
        paint.rule(rule, &title);
    }
    paint.lines(rows.0, &lines[hidden - scroll..]);
    wanted.min(scroll + first_step)
}

fn log_role(line: &LogLine) -> ColourRole {
    match line.kind {
        LogKind::Move => ColourRole::Accent,
        LogKind::Story => ColourRole::Advice,
        LogKind::Event(
            EventCategory::StaleRead | EventCategory::Anomaly | EventCategory::Failed,
        ) => ColourRole::Stale,
        LogKind::Event(
            EventCategory::Write
            | EventCategory::Acknowledged
            | EventCategory::Read
            | EventCategory::Dropped,
        ) => ColourRole::Text,
        LogKind::Event(_) => ColourRole::Dim,
    }
}

fn log_lines(paint: &Painter<'_>, line: &LogLine, width: u16) -> Vec<Line<'static>> {
    let role = log_role(line);
    let mut lines = paint.hanging_lines(
        &Span::raw(" ".repeat(8)),
        wrap(&line.text, width.saturating_sub(9)),
        role,
    );
    lines[0].spans[0] = paint.span(format!("{:>7} ", line.at.at.to_string()), ColourRole::Dim);
    lines
}

/// Scrolls so that the selected choice is in sight. Returns the row of each one that is.
fn draw_choices(
    paint: &mut Painter<'_>,
    area: Rect,
    screen: &GameScreen,
    page: &GamePage<'_>,
) -> Vec<(Rect, usize)> {
    let (selected, count, height) = (
        screen.selection(),
        page.choices.len(),
        usize::from(area.height),
    );
    let first = (selected + 2)
        .min(count)
        .saturating_sub(height)
        .min(selected);
    let (votes, digits) = (screen.votes(count), count.to_string().len());
    let mut rows = RemainingArea(area);
    let draw_choice = |index: usize| {
        let mut row = rows.take_top(1);
        let place = row;
        let below = count - index - 1;
        let more = (rows.0.height == 0 && below > 0)
            .then(|| format!(" {} {below} more ", paint.glyphs.arrows[3]));
        let vote = votes.get(index).filter(|votes| **votes > 0);
        let vote = vote.map(|votes| format!(" {} ", pluralize(u64::from(*votes), "vote")));
        for (text, role) in [(more, ColourRole::Dim), (vote, ColourRole::Accent)] {
            row.width = paint.text_right(row, 0, &text.unwrap_or_default(), role);
        }
        let role = if index == selected {
            ColourRole::Selected
        } else {
            ColourRole::Text
        };
        let text = paint.span(
            format!(" {:>digits$} {} ", index + 1, page.choices[index].0),
            role,
        );
        paint.line(
            row,
            0,
            &Line::from(vec![
                Span::raw(" "),
                Span::raw(paint.glyphs.mark(role)),
                text,
            ]),
        );
        (place, index)
    };
    (first..count.min(first + height))
        .map(draw_choice)
        .collect()
}

fn draw_keys(paint: &mut Painter<'_>, area: Rect, screen: &GameScreen, page: &GamePage<'_>) {
    let [_, _, up, down] = paint.glyphs.arrows;
    let arrows = format!("{up}{down}");
    let mut keys = vec![("Enter", "skip")];
    if screen.replay.is_none() {
        keys = if area.width < 60 {
            vec![("Enter", "")]
        } else {
            vec![(&arrows, "select"), ("Enter", "do it")]
        };
        keys.extend(page.shortcuts.iter().map(|choice| shortcut_names(*choice)));
        keys.extend(screen.class.as_ref().map(|_| ("j", "join")));
    }
    keys.push(("q", "quit"));
    let spans = |(key, word): (&str, &str)| {
        [
            paint.span(format!(" {key}"), ColourRole::Accent),
            Span::raw(format!(" {word} ")),
        ]
    };
    let line: Line<'static> = keys.into_iter().flat_map(spans).collect();
    paint.line(area, 0, &line);
}

/// False if the screen shows the game.
fn draw_join_page(paint: &mut Painter<'_>, area: Rect, screen: &GameScreen) -> bool {
    let Some((class, index)) = screen
        .class
        .as_ref()
        .and_then(|class| Some((class, class.shown_address?)))
    else {
        return false;
    };
    let (server, mut beside) = (&class.server, area);
    if let Some(code) = fit_qr_code(paint, area, 34, &server.join_url(index)) {
        code.draw(paint);
        beside = Rect {
            x: area.x + code.area.width + 1,
            width: area.width - code.area.width - 1,
            ..area
        };
    }
    let access = server
        .codes
        .as_ref()
        .map(|codes| (TextTone::Goal, format!("Code: {}", codes.join)));
    let others = format!("{}: next address", paint.glyphs.arrows[1]);
    let text = [
        (
            TextTone::Plain,
            "Phones vote on each move. Scan the code, or open:".to_owned(),
        ),
        (
            TextTone::Goal,
            server.addresses.get(index).cloned().unwrap_or_default(),
        ),
        access.unwrap_or((TextTone::Failure, "Only this machine can open that.".into())),
        (
            TextTone::Success,
            format!("Joined: {}", class.room.state().present().count()),
        ),
        (
            TextTone::Plain,
            "Enter: to the game. There Enter takes the choice with most votes.".into(),
        ),
        (
            TextTone::Aside,
            if server.addresses.len() > 1 {
                others
            } else {
                String::new()
            },
        ),
    ];
    let lines = paragraphs(paint, &text, beside.width).join(&Line::default());
    paint.lines(beside, &lines);
    true
}
