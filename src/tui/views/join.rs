//! How a class joins by phone: the address as a QR code and in large letters, the participants, and hints if no phone can
//! connect.
//!
//! ```text
//! █▀▀▀▀▀█ ▀▄█ █▀▀▀▀▀█    ▀█  ▄▀▄  ▀█
//! █ ███ █ ▄▀▄ █ ███ █     █  ▀▄█   █ ...
//! █ ▀▀▀ █ █▄▀ █ ▀▀▀ █    12 have joined
//! ▀▀▀▀▀▀▀ █ ▀ ▀▀▀▀▀▀▀    ▸ @ada  @ben  @cyn
//! ```

mod state;

use unicode_width::UnicodeWidthStr;

use crate::{
    action::Command,
    check::pluralize,
    classroom::participants::{
        ClassState, FEW_PLACES, NameVisibility, PlaceKind, client_named, count_by_address,
    },
    lab::{ServerInfo, Snapshot},
    scenario::limits::MAX_CLIENTS,
    sentences::Refusal,
    system::IS_WEB_PAGE,
    terminal::paint::{ColourRole, Line, Painter, Rect, RemainingArea, Span, bold, cells, wrap},
    tui::{
        letters::{PixelSize, draw_large_text},
        qr_code::fit_qr_code,
        registry::{Action, main_key},
        ui::{Effect, Ui, request_from_key},
    },
};

use super::definition::ViewDefinition;
pub(crate) use state::JoinViewState;

pub(crate) const VIEW: ViewDefinition = ViewDefinition {
    draw,
    on_action: act,
    copy: |ui, _| {
        Some((
            "the address".into(),
            ui.options.server.as_ref()?.join_url(ui.views.join.address),
        ))
    },
    ..ViewDefinition::DEFAULT
};

/// Columns for the text beside the QR code.
const MIN_TEXT_WIDTH: u16 = 42;
/// Rows for the text below the address.
const MIN_ROWS_BELOW: u16 = 8;

fn act(ui: &mut Ui, action: Action, snapshot: &Snapshot) -> Option<Vec<Effect>> {
    let class = ui.class.state();
    let count = class.places().count();
    let state = &mut ui.views.join;
    let addresses = ui.options.server.as_ref()?.addresses.len();
    match action {
        Action::Left => state.address = (state.address + addresses - 1) % addresses,
        Action::Right => state.address = (state.address + 1) % addresses,
        Action::Up => state.selected = state.selected.saturating_sub(1),
        Action::Down => state.selected = (state.selected + 1).min(count.saturating_sub(1)),
        // The class sees the projector, so the code goes to the clipboard.
        Action::Inspect => {
            let Some(codes) = &ui.options.server.as_ref()?.codes else {
                return Some(
                    ui.refuse_action("only this machine is answered, and it needs no code"),
                );
            };
            return Some(vec![Effect::Copy {
                what: "the admin code".into(),
                text: codes.admin.clone(),
            }]);
        }
        Action::Delete => {
            let Some(place) = class.places().nth(count.checked_sub(state.selected + 1)?) else {
                return Some(ui.refuse_action("nobody has joined"));
            };
            let client = if let Some(participant) = class.by_token(place.secret) {
                ui.class.take_out(place.name);
                participant.client(&snapshot.view)
            } else {
                ui.class.end_session(place.name);
                client_named(&snapshot.view, place.name)
            };
            let client = client.filter(|_| !snapshot.is_in_past());
            let leave = client.map(|client| request_from_key(action, vec![Command::Leave(client)]));
            return Some(leave.unwrap_or_default());
        }
        _ => return None,
    }
    Some(Vec::new())
}

fn draw(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let last = ui.class.state().places().count().saturating_sub(1);
    ui.views.join.selected = ui.views.join.selected.min(last);
    let Some(served) = ui.options.server.clone() else {
        let preset = ui.preset.as_deref().unwrap_or("PRESET");
        let text = if IS_WEB_PAGE {
            format!(
                "Nobody can join: {}.",
                Refusal::NeedsNativeProgram("a class by phone")
            )
        } else {
            format!(
                "Nobody can join yet. Begin like this, and phones find a QR code here: laggard --serve=lan {preset}"
            )
        };
        return paint.paragraph(area, 0, 1, &text, ColourRole::Text);
    };
    let mut beside = RemainingArea(area);
    if let Some(code) = fit_qr_code(
        paint,
        area,
        MIN_TEXT_WIDTH,
        &served.join_url(ui.views.join.address),
    ) {
        code.draw(paint);
        let taken = code.area.width + 2;
        beside = RemainingArea(Rect {
            x: area.x + taken,
            width: area.width - taken,
            ..area
        });
    }
    draw_address(paint, &mut beside, &served, ui);
    let keys = keys_text(ui, &served);
    let footer = cells(wrap(&keys, beside.0.width).len());
    paint.paragraph(beside.take_bottom(footer), 0, 0, &keys, ColourRole::Dim);
    draw_participants(paint, &mut beside, ui, snapshot);
}

/// Draws text and takes the rows that it needs.
fn draw_wrapped(paint: &mut Painter<'_>, rows: &mut RemainingArea, text: &str, role: ColourRole) {
    for line in wrap(text, rows.0.width.saturating_sub(1)) {
        paint.text(rows.take_top(1), 0, line, role);
    }
}

/// The address and the code for phones without a camera, as large as possible.
fn draw_address(paint: &mut Painter<'_>, rows: &mut RemainingArea, served: &ServerInfo, ui: &Ui) {
    let address = served.addresses[ui.views.join.address % served.addresses.len()].clone();
    let code = served
        .codes
        .as_ref()
        .map(|codes| format!("CODE {}", codes.join));
    let room = rows.0.height.saturating_sub(MIN_ROWS_BELOW);
    let style = bold(paint.style(ColourRole::Text));
    let large = PixelSize::all(paint.glyphs).iter().find_map(|size| {
        // An address is split after a dot or before the port.
        let (host, port) = address.split_at(address.rfind(':')?);
        let mut lines = size.wrap(
            host.split_inclusive(['.', ':']).chain([port]),
            "",
            rows.0.width,
        )?;
        lines.extend(code.clone());
        let fits = lines.iter().all(|line| size.fits(line, rows.0.width));
        let height = u16::try_from(lines.len()).ok()? * (size.rows() + 1) - 1;
        (fits && height <= room).then_some((*size, lines))
    });
    let Some((size, lines)) = large else {
        for text in [Some(address), code].into_iter().flatten() {
            paint.line(rows.take_top(1), 0, &Line::from(Span::styled(text, style)));
        }
        return;
    };
    for line in lines {
        draw_large_text(paint, rows.take_top(size.rows()), size, &line, style);
        rows.take_top(1);
    }
}

fn keys_text(ui: &Ui, served: &ServerInfo) -> String {
    let addresses = served.addresses.len();
    let next = (addresses > 1).then(|| {
        let number = ui.views.join.address % addresses + 1;
        format!(
            "{}: next address ({number} of {addresses})",
            main_key(Action::Right)
        )
    });
    let people = (ui.class.state().places().count() > 0).then(|| {
        let turns = if ui.class.state().names == NameVisibility::Hidden {
            "show"
        } else {
            "hide"
        };
        let (names, delete) = (main_key(Action::Names), main_key(Action::Delete));
        format!("{names}: {turns} names   {delete}: take out the chosen one")
    });
    [next, people]
        .into_iter()
        .flatten()
        .collect::<Vec<_>>()
        .join("   ")
}

/// "3 have joined, 2 sessions are open". There is at least one place.
fn places_text(class: &ClassState) -> String {
    let count = |kind| class.places().filter(|place| place.kind == kind).count();
    let (participants, sessions) = (count(PlaceKind::Participant), count(PlaceKind::Session));
    let joined = format!(
        "{participants} {} joined",
        if participants == 1 { "has" } else { "have" }
    );
    let verb = if sessions == 1 { "is" } else { "are" };
    let open = format!("{} {verb} open", pluralize(sessions as u64, "session"));
    match (participants, sessions) {
        (_, 0) => joined,
        (0, _) => open,
        _ => format!("{joined}, {open}"),
    }
}

/// The address with the most places, if it has more than a few: a router, or a program that takes them.
fn crowd_text(class: &ClassState) -> Option<String> {
    let counts = count_by_address(class.places()).into_iter();
    let (count, address) = counts
        .filter_map(|(address, count)| Some((count, address?)))
        .max()?;
    (count > FEW_PLACES).then(|| format!("{count} of them come from {address}"))
}

/// The number of participants and sessions, and their names, the newest first. If there are none, hints.
fn draw_participants(
    paint: &mut Painter<'_>,
    rows: &mut RemainingArea,
    ui: &Ui,
    snapshot: &Snapshot,
) {
    let class = ui.class.state();
    if class.is_full(&snapshot.view) {
        let text = format!("All {MAX_CLIENTS} places for clients are taken.");
        draw_wrapped(paint, rows, &text, ColourRole::Stale);
    }
    let mut names: Vec<&str> = class.places().map(|place| place.name).collect();
    names.reverse();
    if ui
        .options
        .server
        .as_ref()
        .is_some_and(|served| served.codes.is_none())
    {
        let preset = ui.preset.as_deref().unwrap_or("PRESET");
        let text = format!(
            "Only this machine opens that. For phones begin with laggard --serve=lan {preset}"
        );
        draw_wrapped(paint, rows, &text, ColourRole::Stale);
    } else if names.is_empty() {
        draw_wrapped(paint, rows, "Nobody has joined yet.", ColourRole::Title);
        let check = "No phone comes? Guest networks often keep devices apart: try another network, or a phone's hotspot. A \
                     firewall may be in the way, too.";
        draw_wrapped(paint, rows, check, ColourRole::Text);
    }
    if names.is_empty() {
        return;
    }
    draw_wrapped(paint, rows, &places_text(&class), ColourRole::Title);
    if let Some(crowd) = crowd_text(&class) {
        draw_wrapped(paint, rows, &crowd, ColourRole::Text);
    }
    let widest = names.iter().map(|name| name.width()).max().unwrap_or(0) + 3;
    let columns = (usize::from(rows.0.width) / widest).max(1);
    // Column by column. The page with the selected participant is shown.
    let shown = usize::from(rows.0.height).max(1);
    let first = ui.views.join.selected / (shown * columns) * (shown * columns);
    for row in first..names.len().min(first + shown) {
        let mut spans = Vec::new();
        for (index, name) in names
            .iter()
            .enumerate()
            .skip(row)
            .step_by(shown)
            .take(columns)
        {
            let is_selected = index == ui.views.join.selected;
            let role = if is_selected {
                ColourRole::Selected
            } else {
                ColourRole::Text
            };
            spans.push(Span::raw(paint.glyphs.mark(role)));
            spans.push(paint.span(*name, role));
            spans.push(Span::raw(" ".repeat(widest - 1 - name.width())));
        }
        paint.line(rows.take_top(1), 0, &Line::from(spans));
    }
}
