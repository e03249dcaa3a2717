//! The lines at the top: title, clock and settings, then advice or the script's text.

use unicode_width::UnicodeWidthStr;

use crate::{
    action::ConsistencyLevel,
    lab::{ClockState, Playhead, Snapshot},
    scenario::ScriptStep,
    sentences::ratio,
    sim::{NodeStatus, ReplicaView},
    terminal::paint::{
        ColourRole, Line, Painter, Rect, Span, cells, join, spans_width, wrap, wrap_words,
    },
    tui::{
        coach,
        ui::{Toggle, Ui, View},
    },
};

/// From this width on the header also shows the address and the seed.
const FULL_HEADER_WIDTH: u16 = 100;
/// From this height on the advice has room for the longest text of the script from the start.
const FULL_ADVICE_HEIGHT: u16 = 30;
/// A title cut to fewer columns is left out.
const MIN_TITLE_WIDTH: usize = 5;
/// Room for the short form of a script's progress: `n (12/28)`.
const MIN_PROGRESS_WIDTH: usize = 12;
const MAX_ADVICE_ROWS: u16 = 4;
/// Below this width a sentence may take two more rows.
const NARROW_WIDTH: u16 = 60;

/// Title, clock and settings. On a narrow screen the title is left out first, then the last settings.
pub(crate) fn draw_header(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    let (run, pause) = paint.glyphs.clock;
    let clock = match (snapshot.playhead, snapshot.clock) {
        (Playhead::InThePast, ClockState::Running) => {
            format!("{run} REPLAY {}", snapshot.speed_text())
        }
        (Playhead::AtEnd, ClockState::Running) => format!("{run} RUN {}", snapshot.speed_text()),
        (Playhead::InThePast, ClockState::Stopped) => format!("{pause} PAST"),
        (Playhead::AtEnd, ClockState::Stopped) => format!("{pause} PAUSED"),
    };
    let clock = if ui.export.is_some() {
        String::new()
    } else {
        format!("{clock}  ")
    };
    let clock = format!("{clock}t={}", snapshot.view.position.at);
    let mut right = vec![paint.span(clock, ColourRole::Title)];
    let laggard = " laggard ";
    // With a blank on each side of the right part.
    let room = usize::from(area.width).saturating_sub(laggard.len() + 2);
    for (text, role) in header_fields(paint, ui, snapshot, area.width) {
        right.push(paint.span(format!("  {text}"), role));
        if spans_width(&right) > room {
            right.pop();
            break;
        }
    }
    right.push(Span::raw(" "));
    let room = paint.line_right(area, 0, &Line::from(right));
    let free = room.saturating_sub(cells(laggard.len() + 2));
    let title = wrap_words(
        &snapshot.scenario.title,
        (free, free),
        1,
        paint.glyphs.ellipsis,
    )
    .pop();
    let title =
        title.filter(|title| title.width() >= MIN_TITLE_WIDTH || *title == snapshot.scenario.title);
    let mut left = vec![paint.span(laggard, ColourRole::Title)];
    left.extend(title.map(|title| paint.span(format!(" {title}"), ColourRole::Text)));
    paint.line(
        Rect {
            width: room.saturating_sub(1),
            ..area
        },
        0,
        &Line::from(left),
    );
}

/// The settings in the header, the most important first.
fn header_fields(
    paint: &Painter<'_>,
    ui: &Ui,
    snapshot: &Snapshot,
    width: u16,
) -> Vec<(String, ColourRole)> {
    let settings = &snapshot.view.settings;
    let copies = settings.copies;
    let local = snapshot.zone_of(ui.selection.replica);
    let count = |level: ConsistencyLevel| settings.block_for(level, local).count;
    let levels = if settings.write_level.needs_zones() || settings.read_level.needs_zones() {
        // The number of replicas depends on the coordinator's zone, so the header shows the names of the levels.
        format!(
            "N{copies} W {} R {}",
            settings.write_level, settings.read_level
        )
    } else {
        format!(
            "N{copies} W{} R{}",
            count(settings.write_level),
            count(settings.read_level)
        )
    };
    let key = paint.clip(&snapshot.view.keys[snapshot.focus.index()], 16);
    let levels = primaries(paint, snapshot).unwrap_or(levels);
    let latency = snapshot.view.latency_percent;
    let routed = if ui.selection.is_routed {
        ", routed"
    } else {
        ""
    };
    let client = paint.clip(&snapshot.view.clients[ui.selection.client.index()].name, 12);
    let client = Some(format!("as {client}{routed}"));
    // A single client matters little.
    let has_others = snapshot.view.active_clients().nth(1).is_some();
    let is_wide = width >= FULL_HEADER_WIDTH;
    let server = ui.options.server.as_ref().filter(|_| is_wide);
    let address =
        server.map(|server| &server.addresses[ui.views.join.address % server.addresses.len()]);
    let fields = [
        (
            (ui.options.remote == Toggle::On).then(|| "REMOTE".to_owned()),
            ColourRole::Title,
        ),
        (Some(key), ColourRole::Text),
        (client.clone().filter(|_| has_others), ColourRole::Text),
        (Some(levels), ColourRole::Text),
        (
            (latency != 100).then(|| format!("latency ×{}", ratio(latency))),
            ColourRole::Text,
        ),
        (client.filter(|_| !has_others && is_wide), ColourRole::Text),
        (address.cloned(), ColourRole::Text),
        (
            is_wide.then(|| format!("seed {}", snapshot.seed.0)),
            ColourRole::Dim,
        ),
    ];
    fields
        .into_iter()
        .filter_map(|(text, role)| Some((text?, role)))
        .collect()
}

/// The replicas that believe to be the leader; `None` under a protocol without one.
fn primaries(paint: &Painter<'_>, snapshot: &Snapshot) -> Option<String> {
    let protocol = &snapshot.view.settings.protocol;
    let (role, roles) = protocol.leader_roles()?;
    let is_leader = |replica: &&ReplicaView| {
        replica.status == NodeStatus::Up
            && replica
                .role_label
                .as_ref()
                .is_some_and(|label| label.is_leader)
    };
    let leaders: Vec<&ReplicaView> = snapshot.view.replicas.iter().filter(is_leader).collect();
    let names = join(
        leaders.iter().map(|replica| paint.clip(&replica.name, 8)),
        " ",
    );
    Some(match leaders.len() {
        0 => format!("no {role}"),
        1 => format!("{role} {names}"),
        2 => format!("{roles} {names}"),
        many => format!("{many} {roles}"),
    })
}

/// The rows of the advice: one, or two on a narrow terminal. A script has as many as its longest text needs, so that nothing
/// below moves when a text appears. A low terminal keeps only two free, and a longer text takes more while it is shown.
pub(crate) fn advice_rows(area: Rect, ui: &Ui, snapshot: &Snapshot) -> u16 {
    if let Some(page) = ui.export {
        return page.sentence;
    }
    let texts = snapshot
        .scenario
        .script
        .iter()
        .filter_map(ScriptStep::prompt);
    let needed = |text: &str| {
        let lines = wrap(text, area.width.saturating_sub(4));
        let last = lines.last().map_or(0, |line| line.width());
        let has_room = last + 4 + MIN_PROGRESS_WIDTH <= usize::from(area.width);
        cells(lines.len() + usize::from(!has_room))
    };
    let min = if area.width < 80 { 2 } else { 1 };
    let reserved = match ui.view {
        View::Cluster if area.height < FULL_ADVICE_HEIGHT => 2,
        View::Cluster => MAX_ADVICE_ROWS,
        // Nothing moves visibly in other views.
        _ => 0,
    };
    let reserved = texts.map(needed).max().unwrap_or(0).min(reserved);
    let now = coach::narration(ui, snapshot).map_or(0, |narration| needed(&narration.text));
    let (min, max) = if area.width < NARROW_WIDTH {
        (3, MAX_ADVICE_ROWS + 2)
    } else {
        (min, MAX_ADVICE_ROWS)
    };
    reserved.max(now).clamp(min, max)
}

/// The rows that a text of the script takes.
pub(crate) fn sentence_rows(text: &str, width: u16) -> u16 {
    cells(wrap(text, width.saturating_sub(4)).len()).min(MAX_ADVICE_ROWS)
}

/// The text of the script, or advice on what to try next.
pub(crate) fn draw_advice(paint: &mut Painter<'_>, area: Rect, ui: &Ui, snapshot: &Snapshot) {
    if ui.export.is_some() {
        let text = snapshot
            .script
            .said
            .as_ref()
            .map(coach::prompt_text)
            .unwrap_or_default();
        if !text.is_empty() {
            draw_sentence(paint, area, text);
        }
        return;
    }
    let Some(narration) = coach::narration(ui, snapshot) else {
        return draw_sentence(paint, area, coach::advice(ui, snapshot));
    };
    let mark = paint.bullet(ColourRole::Advice);
    let lines = wrap(&narration.text, area.width.saturating_sub(4));
    let is_cut = lines.len() > usize::from(area.height);
    let mut free = area.width;
    for (row, text) in (0..area.height).zip(lines) {
        let is_last = row + 1 == area.height;
        let more = if is_cut && is_last {
            paint.glyphs.ellipsis
        } else {
            ""
        };
        let line = Line::from(vec![
            mark.clone(),
            paint.span(format!("{text}{more}"), ColourRole::Advice),
        ]);
        paint.line(area, row, &line);
        if is_last {
            free = area.width.saturating_sub(cells(line.width()));
        }
    }
    let forms = [narration.progress, narration.short];
    if let Some(progress) = forms
        .into_iter()
        .find(|text| text.width() + 3 <= usize::from(free))
    {
        paint.text_right(
            area,
            area.height.saturating_sub(1),
            &format!(" {progress} "),
            ColourRole::Dim,
        );
    }
}

/// A sentence behind a mark, over as many rows as there are.
fn draw_sentence(paint: &mut Painter<'_>, area: Rect, text: String) {
    let fits = text.width() + 4 <= usize::from(area.width);
    let lines = if area.height > 1 && !fits {
        wrap(&text, area.width.saturating_sub(4))
    } else {
        vec![text]
    };
    paint.lines(
        area,
        &paint.hanging_lines(&paint.bullet(ColourRole::Advice), lines, ColourRole::Advice),
    );
}
