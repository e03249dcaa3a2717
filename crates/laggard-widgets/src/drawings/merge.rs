//! Draws the latest merge like a sum: what the receiver had, what it was sent, and what it has now.
//!
//! ```text
//!             counted at oslo   counted at lima   value
//! lima had    0                 2                  2
//! oslo sent   3                 0                  3
//! ── merged at 0.4 s: the larger of each count ────────
//! lima has    3                 2                  5
//! ```

use std::collections::BTreeSet;

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    ActorId, SimTime,
    data::{ConflictResolution, CrdtState, Dot, KeyState, Value, ValueKind},
};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, drawings::Merge};
use ratatui::text::Line;

use super::{MAX_VALUE_WIDTH, table, version_chip};

/// One part of a state, such as a replica's count.
struct Column {
    heading: String,
    /// The part in the receiver's old state, in the message and in the result.
    cells: [String; 3],
}

pub(super) fn lines(snapshot: &MaskedSnapshot, styles: Styles<'_>) -> Option<Vec<Line<'static>>> {
    let merge = Merge::latest(snapshot)?;
    let states = [&merge.own, &merge.received, &merge.result];
    let (columns, rule) = match states.map(KeyState::as_crdt) {
        [Some(own), Some(received), Some(result)] => {
            let states = [&**own, &**received, &**result];
            if snapshot.settings().kind(snapshot.key()) == ValueKind::Set {
                (adds(states, snapshot), "an add stays unless it was removed")
            } else {
                (counts(states, snapshot), "the larger of each count")
            }
        }
        _ => (Vec::new(), version_rule(&merge, snapshot)),
    };

    let dim = |text: &str| Line::from(styles.span(text, ColourRole::Dim));
    let mut heading = vec![dim(snapshot.key_name(snapshot.key()))];
    heading.extend(columns.iter().map(|column| dim(&column.heading)));
    heading.push(dim("value"));
    let mut rows = vec![heading];
    let labels = [(merge.to, "had"), (merge.from, "sent"), (merge.to, "has")];
    for (index, (node, verb)) in labels.into_iter().enumerate() {
        let name = styles.span(snapshot.replica_name(node), ColourRole::Title);
        let mut row = vec![name + styles.span(format!(" {verb}"), ColourRole::Text)];
        for column in &columns {
            // The cells that the result agrees with are bright.
            let cell = &column.cells[index];
            let colour = if *cell == column.cells[2] {
                ColourRole::Title
            } else {
                ColourRole::Dim
            };
            row.push(styles.span(cell, colour).into());
        }
        row.push(value_chips(states[index], styles));
        rows.push(row);
    }

    let mut lines = table(rows);
    let at = short_duration(merge.position.time.since(SimTime::ZERO));
    let mut bar = styles.span("── ", ColourRole::Border)
        + styles.span(format!("merged at {at}: {rule} "), ColourRole::Text);
    let width = lines.iter().map(Line::width).max().unwrap_or(0);
    let rest = "─".repeat(width.saturating_sub(bar.width()).max(2));
    bar.push_span(styles.span(rest, ColourRole::Border));
    lines.insert(lines.len() - 1, bar);
    Some(lines)
}

/// Returns a column for each sum of a counter that is not zero everywhere.
fn counts(states: [&CrdtState; 3], snapshot: &MaskedSnapshot) -> Vec<Column> {
    let entries = states.iter().flat_map(|state| state.seen().entries());
    let actors: BTreeSet<ActorId> = entries.map(|(actor, _)| actor).collect();
    let mut columns = Vec::new();
    for actor in actors {
        let added = states.map(|state| state.added_at(actor));
        let taken = states.map(|state| state.subtracted_at(actor));
        for (verb, sums) in [("counted", added), ("subtracted", taken)] {
            if sums != [0; 3] {
                columns.push(Column {
                    heading: format!("{verb} at {}", snapshot.actor_name(actor)),
                    cells: sums.map(|sum| sum.to_string()),
                });
            }
        }
    }
    columns
}

/// Returns a column for each add that one of the states still has.
fn adds(states: [&CrdtState; 3], snapshot: &MaskedSnapshot) -> Vec<Column> {
    let mut seen = BTreeSet::new();
    let mut all: Vec<_> = states.iter().flat_map(|state| state.adds()).collect();
    all.retain(|(element, dot)| seen.insert((element, dot.actor, dot.counter)));
    let mut columns = Vec::new();
    for add in all {
        let (element, dot) = add;
        let element = clip(&element.to_string(), MAX_VALUE_WIDTH, "…");
        columns.push(Column {
            heading: match dot.counter {
                0 => format!("initial {element}"),
                _ => format!("{element} from {}", snapshot.actor_name(dot.actor)),
            },
            cells: states.map(|state| add_status(state, add).to_owned()),
        });
    }
    columns
}

/// Says what a state of a set knows about one add.
fn add_status(state: &CrdtState, add: &(Value, Dot)) -> &'static str {
    let (_, dot) = add;
    if state.adds().any(|own| own == add) {
        "has it"
    } else if state.covers(*dot) {
        "removed"
    } else {
        "not seen"
    }
}

/// Says what has decided a merge of plain values.
fn version_rule(merge: &Merge, snapshot: &MaskedSnapshot) -> &'static str {
    let conflicts = snapshot.settings().conflict_resolution(snapshot.key());
    if merge.own.is_empty() {
        "any version beats nothing"
    } else if merge.result.all_versions().len() > 1 {
        "concurrent versions both stay"
    } else if conflicts == ConflictResolution::LastWriteWins {
        "the later timestamp wins"
    } else {
        "one version replaces the other"
    }
}

fn value_chips(state: &KeyState, styles: Styles<'_>) -> Line<'static> {
    if let Some(crdt) = state.as_crdt() {
        let value = crdt.as_version().value.to_string();
        return styles
            .chip(&value, clip(&value, MAX_VALUE_WIDTH, "…"))
            .into();
    }
    if state.is_empty() {
        return styles.grey_chip("nothing").into();
    }
    let versions = state.all_versions().iter();
    versions
        .map(|version| version_chip(version, styles))
        .collect()
}
