//! The page on which a class joins by phone: the address as a QR code and as text, the
//! participants, and advice if no phone can connect.

use std::sync::Arc;

use laggard_session::{
    ServerInfo,
    class::participants::{
        ClassState, GUARANTEED_SLOTS, SlotKind, active_client_names, client_named, count_by_address,
    },
};
use laggard_sim::{action::Command, scenario::limits::MAX_CLIENTS};
use laggard_support::{
    shell::shell_quote,
    text::pluralize,
    text_layout::{cells, wrap},
};
use laggard_term::theme::ColourRole;
use laggard_view::{Snapshot, sentences::Refusal};
use laggard_widgets::qr_code::QrCodeWidget;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::{Line, Text},
    widgets::{HighlightSpacing, List, ListState, StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

use crate::tui::{
    keys::{Action, main_key},
    state::{Effect, Ui, request_from_key},
};

/// Returns the effect that copies the address that the page shows.
pub(super) fn copy_selection(ui: &Ui) -> Option<Effect> {
    let server = ui.options.server.as_ref()?;
    Some(Effect::Copy {
        what: "the address".into(),
        text: server.join_url(ui.views.join.address),
    })
}

/// The QR code leaves at least this many columns for the text beside it.
const MIN_TEXT_WIDTH: u16 = 42;
const SELECTION_MARK: &str = "► ";

/// Handles an action on the join page. Returns `None` if the page has no use for it.
pub(super) fn act(ui: &mut Ui, action: Action, snapshot: &Snapshot) -> Option<Vec<Effect>> {
    let class = ui.class.state();
    let count = class.slots().count();
    let state = &mut ui.views.join;
    state.selected = state.selected.min(count.saturating_sub(1));
    let addresses = ui.options.server.as_ref()?.addresses.len();
    match action {
        Action::Left => state.address = (state.address + addresses - 1) % addresses,
        Action::Right => state.address = (state.address + 1) % addresses,
        Action::Up => state.selected = state.selected.saturating_sub(1),
        Action::Down => state.selected = (state.selected + 1).min(count.saturating_sub(1)),
        // The class can see the projector, so the admin code is copied and never shown.
        Action::Inspect => {
            let Some(codes) = &ui.options.server.as_ref()?.codes else {
                return Some(
                    ui.refuse_action("only this machine can connect, and it needs no code"),
                );
            };
            return Some(vec![Effect::Copy {
                what: "the admin code".into(),
                text: codes.admin.clone(),
            }]);
        }
        Action::Delete => {
            // The page lists the newest first.
            let index = count.checked_sub(state.selected + 1)?;
            return Some(remove_from_class(ui, &class, index, snapshot));
        }
        _ => return None,
    }
    Some(Vec::new())
}

/// Removes the participant or the session in the slot `index`, and makes its client leave the run.
fn remove_from_class(
    ui: &mut Ui,
    class: &ClassState,
    index: usize,
    snapshot: &Snapshot,
) -> Vec<Effect> {
    let Some(slot) = class.slots().nth(index) else {
        return ui.refuse_action("nobody has joined");
    };
    let client = if let Some(participant) = class.by_token(slot.secret) {
        ui.class.remove_participant(slot.name);
        participant.client(&snapshot.view)
    } else {
        ui.class.end_session(slot.name);
        client_named(&snapshot.view, slot.name)
    };
    match client {
        Some(client) if !snapshot.playhead.is_in_past() => {
            request_from_key(Action::Delete, vec![Command::Leave(client)])
        }
        _ => Vec::new(),
    }
}

pub(crate) struct JoinPage<'a> {
    pub(crate) ui: &'a Ui,
    pub(crate) snapshot: &'a Snapshot,
}

impl Widget for JoinPage<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let Some(server) = &self.ui.options.server else {
            let text = self.text(&self.no_server_paragraphs(), area.width);
            return text.render(area, buffer);
        };
        let url = server.join_url(self.ui.views.join.address);
        let mut beside = area;
        if let Some(code) = QrCodeWidget::fit(&url, area, MIN_TEXT_WIDTH, self.ui.styles()) {
            beside = code.area_beside(area);
            code.render(area, buffer);
        }

        let class = self.ui.class.state();
        let mut paragraphs = self.address_paragraphs(server);
        paragraphs.extend(self.status_paragraphs(server, &class));
        let text = self.text(&paragraphs, beside.width);
        let keys = self.key_lines(server, &class);
        let [top, names, bottom] = Layout::vertical([
            Length(cells(text.height())),
            Fill(1),
            Length(cells(keys.height())),
        ])
        .areas(beside);
        text.render(top, buffer);
        self.render_names(&class, names, buffer);
        keys.render(bottom, buffer);
    }
}

impl JoinPage<'_> {
    /// Returns the command that would let phones join.
    fn serve_command(&self) -> String {
        format!(
            "laggard --serve=lan {}",
            shell_quote(self.ui.preset.as_deref().unwrap_or("PRESET"))
        )
    }

    fn no_server_paragraphs(&self) -> Vec<(String, ColourRole)> {
        if cfg!(not(feature = "native")) {
            let why = Refusal::NeedsNativeProgram("a class by phone");
            return vec![(format!("Nobody can join: {why}."), ColourRole::Text)];
        }
        let advice = "Start the program with this command to show a QR code for phones here:";
        vec![
            ("Nobody can join yet.".to_owned(), ColourRole::Title),
            (advice.to_owned(), ColourRole::Text),
            (String::new(), ColourRole::Text),
            (self.serve_command(), ColourRole::Accent),
        ]
    }

    /// Wraps paragraphs to `width`. An empty paragraph is a blank line.
    fn text(&self, paragraphs: &[(String, ColourRole)], width: u16) -> Text<'static> {
        let mut text = Text::default();
        for (paragraph, role) in paragraphs {
            if paragraph.is_empty() {
                text.push_line(Line::default());
                continue;
            }
            for line in wrap(paragraph, width) {
                text.push_line(self.ui.styles().span(line, *role));
            }
        }
        text
    }

    /// Returns the address and the code, for phones without a camera.
    fn address_paragraphs(&self, server: &ServerInfo) -> Vec<(String, ColourRole)> {
        let index = self.ui.views.join.address % server.addresses.len();
        let mut paragraphs = vec![
            ("To join by phone, open:".to_owned(), ColourRole::Dim),
            (server.addresses[index].clone(), ColourRole::Title),
        ];
        if let Some(codes) = &server.codes {
            paragraphs.push((format!("CODE {}", codes.join), ColourRole::Title));
        }
        paragraphs.push((String::new(), ColourRole::Text));
        paragraphs
    }

    /// Returns how many have joined, or advice if nobody has.
    fn status_paragraphs(
        &self,
        server: &ServerInfo,
        class: &ClassState,
    ) -> Vec<(String, ColourRole)> {
        let mut paragraphs = Vec::new();
        if class.is_full(&active_client_names(self.snapshot.run().simulation())) {
            let text = format!("All {MAX_CLIENTS} client slots are taken.");
            paragraphs.push((text, ColourRole::Trouble));
        }
        let is_empty = class.slots().next().is_none();
        if server.codes.is_none() {
            let text = format!(
                "Only this machine can open that. For phones, use {}",
                self.serve_command()
            );
            paragraphs.push((text, ColourRole::Trouble));
        } else if is_empty {
            let advice = "Phones cannot connect? Guest networks often isolate devices: try another \
                 network, or a phone's hotspot. A firewall may also block them.";
            paragraphs.push(("Nobody has joined yet.".into(), ColourRole::Title));
            paragraphs.push((advice.into(), ColourRole::Text));
        }
        if !is_empty {
            paragraphs.push((slots_text(class), ColourRole::Title));
            paragraphs.extend(crowd_text(class).map(|text| (text, ColourRole::Text)));
        }
        paragraphs
    }

    fn key_lines(&self, server: &ServerInfo, class: &ClassState) -> Text<'static> {
        let mut hints = Vec::new();
        let addresses = server.addresses.len();
        if addresses > 1 {
            let number = self.ui.views.join.address % addresses + 1;
            hints.push((
                Action::Right,
                format!("next address ({number} of {addresses})"),
            ));
        }
        if class.slots().next().is_some() {
            let verb = if class.shows_names(&self.snapshot.scenario) {
                "hide"
            } else {
                "show"
            };
            hints.push((Action::Names, format!("{verb} names")));
            hints.push((Action::Delete, "remove the selected one".to_owned()));
        }
        let styles = self.ui.styles();
        let line = |(action, text): (Action, String)| {
            Line::from(vec![
                styles.span(main_key(action), ColourRole::Accent),
                styles.span(format!(" {text}"), ColourRole::Dim),
            ])
        };
        hints.into_iter().map(line).collect()
    }

    /// Draws the names in columns, the newest first. If they need several pages, draws the page
    /// with the selected name.
    fn render_names(&self, class: &ClassState, area: Rect, buffer: &mut Buffer) {
        let sessions = class.slots().filter(|slot| slot.kind == SlotKind::Session);
        let participants = class
            .present()
            .map(|participant| class.public_name(participant, &self.snapshot.scenario));
        let mut names: Vec<Arc<str>> = sessions
            .map(|slot| slot.name.into())
            .chain(participants)
            .collect();
        names.reverse();
        if names.is_empty() || area.is_empty() {
            return;
        }

        let selected = self.ui.views.join.selected.min(names.len() - 1);
        let widest = names.iter().map(|name| name.width()).max().unwrap_or(0);
        let width = cells(widest + SELECTION_MARK.width() + 1);
        let columns = usize::from(area.width / width).max(1);
        let rows = usize::from(area.height);
        let mut first = selected - selected % (rows * columns);

        let areas = Layout::horizontal(vec![Length(width); columns]).split(area);
        let styles = self.ui.styles();
        for (column, area) in names[first..].chunks(rows).zip(areas.iter()) {
            let list = List::new(column.iter().map(|name| &**name))
                .highlight_symbol(SELECTION_MARK)
                .highlight_style(styles.style(ColourRole::Selected))
                .highlight_spacing(HighlightSpacing::Always);
            let mut state = ListState::default();
            if (first..first + rows).contains(&selected) {
                state.select(Some(selected - first));
            }
            StatefulWidget::render(list, *area, buffer, &mut state);
            first += rows;
        }
    }
}

/// Returns a text such as "3 have joined, 2 sessions are open". The class must not be empty.
fn slots_text(class: &ClassState) -> String {
    let count = |kind| class.slots().filter(|slot| slot.kind == kind).count();
    let participants = count(SlotKind::Participant);
    let sessions = count(SlotKind::Session);
    let verb = if participants == 1 { "has" } else { "have" };
    let joined = format!("{participants} {verb} joined");
    let verb = if sessions == 1 { "is" } else { "are" };
    let open = format!("{} {verb} open", pluralize(sessions as u64, "session"));
    match (participants, sessions) {
        (_, 0) => joined,
        (0, _) => open,
        _ => format!("{joined}, {open}"),
    }
}

/// Names the network address that holds the most session slots, if it holds more than a few. The
/// address may belong to a router, or to a program that grabs slots.
fn crowd_text(class: &ClassState) -> Option<String> {
    let counts = count_by_address(class.slots()).into_iter();
    let (count, address) = counts
        .filter_map(|(address, count)| Some((count, address?)))
        .max()?;
    (count > GUARANTEED_SLOTS).then(|| format!("{count} of them come from {address}"))
}
