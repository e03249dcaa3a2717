//! Pins on the axis for the commands that have no mark above it, such as a heal or a new setting.

use laggard_explain::sentences::CommandWords;
use laggard_run::{LoggedCommand, check::run_history::RunOperation};
use laggard_sim::{OperationId, action::Command};
use laggard_support::text_layout::cells;
use laggard_term::theme::ColourRole;
use laggard_view::{Highlight, MaskedSnapshot, replaces_label};
use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::scene::Scene;
use crate::{
    drawn::Drawn,
    lanes::{
        bar::{LONG_VALUE_WIDTH, outcome_text},
        verdict::LaneVerdict,
    },
};

/// Commands within this many columns may count as repetitions.
const REPETITION_COLUMNS: u16 = 3;
/// Only this many of the latest commands are drawn.
const MAX_COMMANDS: usize = 256;

/// What has been named above the axis.
#[derive(Default)]
pub(super) struct Named {
    pub(super) operations: Vec<OperationId>,
    /// The steps in which the named partitions began.
    pub(super) partitions: Vec<u64>,
    pub(super) drawn: Drawn,
}

/// Returns the latest commands that are shown, oldest first.
pub(super) fn latest(snapshot: &MaskedSnapshot) -> &[LoggedCommand] {
    let commands = snapshot.shown_commands();
    &commands[commands.len().saturating_sub(MAX_COMMANDS)..]
}

/// Draws the pins, and their labels beside them. The newest gets its room first. Adds the items that the
/// labels tell to `named`.
pub(super) fn draw(scene: Scene<'_>, named: &mut Named, buffer: &mut Buffer) {
    let Scene {
        snapshot,
        layout,
        styles,
        ..
    } = scene;
    let needs_pin = |logged: &&LoggedCommand| match logged.command {
        _ if logged.position.time < layout.axis.start() => false,
        Command::Submit(_) => !named.operations.contains(&logged.op),
        Command::Partition { .. } => {
            let step = logged.position.step;
            !named.partitions.contains(&(step + 1))
                || snapshot
                    .command_at(step)
                    .is_some_and(|earlier| moves_wall(earlier, logged))
        }
        // These only prepare an operation.
        Command::AddKey(_) | Command::Join(_) | Command::Leave(_) => false,
        _ => true,
    };
    let commands: Vec<_> = latest(snapshot).iter().filter(needs_pin).collect();
    let x_of = |logged: &LoggedCommand| layout.x_at(logged.position);
    let pins = || {
        commands
            .chunk_by(|one, other| x_of(one) == x_of(other))
            .rev()
    };
    let style_of = |pin: &[&LoggedCommand]| {
        let role = match pin[pin.len() - 1].command {
            _ if pin[0].position.step >= scene.snapshot.shown_position().step => ColourRole::Dim,
            Command::Partition { .. } => ColourRole::Trouble,
            _ => ColourRole::Text,
        };
        Style::reset().patch(styles.style(role))
    };

    let y = layout.rows.all.end;
    for pin in pins() {
        buffer.set_string(x_of(pin[0]), y, "▲", style_of(pin));
    }
    let mut later: Option<&LoggedCommand> = None;
    for pin in pins() {
        let x = x_of(pin[0]);
        // A key that is pressed several times in a row has one label.
        let is_repeated = |later: &LoggedCommand| {
            x_of(later) - x <= REPETITION_COLUMNS
                && pin.iter().all(|logged| replaces_label(later, logged))
        };
        if later.replace(pin[0]).is_some_and(is_repeated) {
            continue;
        }
        let labels = labels(pin, scene);
        // The name of a partition must not stand over the healthy time before it.
        let is_cut = matches!(pin[pin.len() - 1].command, Command::Partition { .. });
        let is_line = |x: &u16| matches!(buffer[(*x, y)].symbol(), "─" | "┬");
        let right = (x + 1..layout.area.right()).take_while(is_line).count();
        let left = (layout.area.x..x).rev().take_while(is_line).count();
        let place = labels.iter().find_map(|(label, items)| {
            let label = format!(" {label} ");
            match label.width() {
                width if width <= right => Some((x + 1, label, items)),
                // A label that began at the pin before would seem to belong to that one.
                width if width + 2 <= left && !is_cut => Some((x - cells(width), label, items)),
                _ => None,
            }
        });
        if let Some((start, label, items)) = place {
            let area = Rect::new(start, y, cells(label.width()), 1);
            named.drawn.add(items.iter().copied(), &label, area);
            buffer.set_string(start, y, label, style_of(pin));
        }
    }
}

/// Returns true if `text` can begin at `x` in the row of the times without touching another text.
pub(super) fn has_room_below(scene: Scene<'_>, x: u16, text: &str, buffer: &Buffer) -> bool {
    let area = scene.layout.area;
    let end = x.saturating_add(cells(text.width()));
    x >= area.x
        && end <= area.right()
        && (x - 1..(end + 1).min(area.right()))
            .all(|x| buffer[(x, area.bottom() - 1)].symbol() == " ")
}

/// Returns true if a partition is healed only to set another at once. The network was never whole.
pub(super) fn moves_wall(earlier: &LoggedCommand, later: &LoggedCommand) -> bool {
    earlier.position.time == later.position.time
        && matches!(
            (&earlier.command, &later.command),
            (Command::Heal(_), Command::Partition { .. })
        )
}

/// Returns the forms of the label for the commands of one column, the longest first. Each has the
/// items that it tells.
fn labels(pin: &[&LoggedCommand], scene: Scene<'_>) -> [(String, Vec<Highlight>); 2] {
    let snapshot = scene.snapshot;
    let mut kept: Vec<&LoggedCommand> = Vec::new();
    for logged in pin {
        kept.retain(|earlier| !replaces_label(logged, earlier) && !moves_wall(earlier, logged));
        kept.push(logged);
    }
    let (long, short): (Vec<_>, Vec<_>) = kept
        .iter()
        .map(|logged| long_and_short(logged, scene))
        .unzip();
    let operations = kept
        .iter()
        .filter_map(|logged| operation_of(logged, snapshot));
    let judged = operations.filter(|operation| verdict_at_pin(operation, snapshot).is_some());
    let items: Vec<_> = judged.map(|it| Highlight::Verdict(it.op)).collect();
    [long, short].map(|mut texts| {
        texts.dedup();
        (texts.join(", "), items.clone())
    })
}

/// Returns two labels for a command. An operation that the run remembers comes with its outcome.
fn long_and_short(logged: &LoggedCommand, scene: Scene<'_>) -> (String, String) {
    let snapshot = scene.snapshot;
    let command = &logged.command;
    if let Some(operation) = operation_of(logged, snapshot) {
        let key = (operation.key != snapshot.key()).then(|| snapshot.key_name(operation.key));
        let width = usize::from(scene.layout.axis.width() / 4).max(LONG_VALUE_WIDTH);
        let text = outcome_text(operation, key, width);
        return match verdict_at_pin(operation, snapshot) {
            Some(verdict) => (format!("{text} {}", verdict.word), verdict.word),
            None => (text, command.name().to_owned()),
        };
    }
    (
        snapshot.command_label(logged).to_string(),
        CommandWords::of(command, snapshot.names()).noun,
    )
}

fn operation_of<'a>(
    logged: &LoggedCommand,
    snapshot: &'a MaskedSnapshot,
) -> Option<&'a RunOperation> {
    match logged.command {
        Command::Submit(_) => snapshot.operations.operation(logged.op),
        _ => None,
    }
}

/// A write is lost long after its pin, so that verdict stands on the ribbon where it happens.
fn verdict_at_pin(operation: &RunOperation, snapshot: &MaskedSnapshot) -> Option<LaneVerdict> {
    if operation.has_succeeded() && !operation.act.is_read() {
        return None;
    }
    LaneVerdict::of(snapshot, operation)
}
