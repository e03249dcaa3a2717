//! Draws what two replicas send each other in the next exchange of anti-entropy.
//!
//! ```text
//!       ╭───────×───────╮         1 hash
//!   ╭───×───╮       ╭───=───╮     2 hashes
//! ╭─=─╮   ╭─×─╮   ╭─·─╮   ╭─·─╮   2 hashes
//! ·   ·   ×   =   ·   ·   ·   ·   2 hashes
//! ·   ·   █   ·   ·   ·   ·   ·   1 key
//! ```

use laggard_sim::{KeyId, protocol::leaderless::TreeNodes};
use laggard_support::text::pluralize;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, drawings::Exchange};
use ratatui::text::{Line, Span};

use super::{table, version_chip};

/// The columns of one key, which is also one leaf of the tree.
const KEY_WIDTH: usize = 2;
/// The columns right of the tree, for the figures.
const FIGURES_WIDTH: usize = 12;

pub(super) fn lines(
    snapshot: &MaskedSnapshot,
    styles: Styles<'_>,
    width: u16,
) -> Option<Vec<Line<'static>>> {
    let exchange = Exchange::next(snapshot)?;
    let keys = snapshot.keys().len();
    let mut lines = vec![heading(&exchange, snapshot, styles), Line::default()];
    if keys.next_power_of_two() * KEY_WIDTH + FIGURES_WIDTH <= usize::from(width) {
        let figure = |text: String| Line::from(styles.span(text, ColourRole::Dim));
        let depth = exchange.tree.first().map(|root| root.depth);
        let mut rows = Vec::new();
        for level in depth.into_iter().flat_map(|depth| 0..=depth) {
            let mut row = vec![tree_level(&exchange, level, styles)];
            if let Some(nodes) = sent_nodes(&exchange, level) {
                row.push(figure(hashes(nodes.places.len())));
            }
            rows.push(row);
        }
        let sent = pluralize(exchange.keys.len() as u64, "key");
        rows.push(vec![key_row(&exchange, snapshot, styles), figure(sent)]);
        lines.extend(table(rows));
        lines.push(Line::default());
    }
    lines.push(total(&exchange, keys, styles));
    Some(lines)
}

fn hashes(count: usize) -> String {
    match count {
        1 => "1 hash".to_owned(),
        _ => format!("{count} hashes"),
    }
}

/// Names both replicas, with what they hold of the focused key.
fn heading(exchange: &Exchange, snapshot: &MaskedSnapshot, styles: Styles<'_>) -> Line<'static> {
    let mut line = Line::from(styles.span("next exchange", ColourRole::Dim));
    for node in exchange.replicas {
        let name = format!("   {} ", snapshot.replica_name(node));
        line.push_span(styles.span(name, ColourRole::Title));
        let held = snapshot.held(node, snapshot.key());
        line.extend(
            held.iter()
                .flat_map(|held| held.versions())
                .map(|version| version_chip(version, styles)),
        );
    }
    line
}

fn total(exchange: &Exchange, keys: usize, styles: Styles<'_>) -> Line<'static> {
    let text = format!(
        "{} and {} of {keys} keys, in {}",
        hashes(exchange.hashes),
        exchange.keys.len(),
        pluralize(exchange.messages as u64, "message"),
    );
    let mut line = Line::from(styles.span(text, ColourRole::Title));
    if !exchange.tree.is_empty() {
        line.push_span(styles.span("   × differs  = equal  · not sent", ColourRole::Dim));
    }
    line
}

fn sent_nodes(exchange: &Exchange, level: u8) -> Option<&TreeNodes> {
    exchange.tree.iter().find(|nodes| nodes.level == level)
}

/// Returns the nodes of one level, each with the lines to its children.
fn tree_level(exchange: &Exchange, level: u8, styles: Styles<'_>) -> Line<'static> {
    let depth = exchange.tree[0].depth;
    let was_sent = |level: u8, place: u32| {
        sent_nodes(exchange, level).is_some_and(|nodes| nodes.places.contains(&place))
    };
    let width = KEY_WIDTH << (depth - level);
    let mut line = Line::default();
    for place in 0..1 << level {
        // The replicas go on below a node only if its hashes differ.
        let differs = if level == depth {
            exchange.keys.contains(&KeyId(place))
        } else {
            was_sent(level + 1, 2 * place)
        };
        let (sign, role) = match (was_sent(level, place), differs) {
            (true, true) => ("×", ColourRole::Trouble),
            (true, false) => ("=", ColourRole::Title),
            (false, _) => ("·", ColourRole::Border),
        };
        let sign = styles.span(sign, role);
        if level == depth {
            line.extend([sign, Span::raw(" ")]);
            continue;
        }
        let wire = if differs { role } else { ColourRole::Border };
        let arm = "─".repeat(width / 4 - 1);
        let margin = " ".repeat(width / 4 - 1);
        line.push_span(styles.span(format!("{margin}╭{arm}"), wire));
        line.push_span(sign);
        line.push_span(styles.span(format!("{arm}╮{margin} "), wire));
    }
    line
}

/// Returns a cell for each key, which is filled if the key's value is sent.
fn key_row(exchange: &Exchange, snapshot: &MaskedSnapshot, styles: Styles<'_>) -> Line<'static> {
    let cell = |key: KeyId| match exchange.keys.contains(&key) {
        true if key == snapshot.key() => styles.span("█ ", ColourRole::Title),
        true => styles.span("█ ", ColourRole::Border),
        false => styles.span("· ", ColourRole::Border),
    };
    snapshot.key_ids().map(cell).collect()
}
