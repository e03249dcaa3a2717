//! The line that names what a row of cards cannot draw: sides without a card, and links without a
//! wire of their own.

use laggard_sim::NodeId;
use laggard_support::text::pluralize;
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;

use super::{cuts, network::links::Link, placement::Placement, scene::Scene};
use crate::drawn::Statement;

/// Returns the forms of the line, the longest first. `listed` are the links between `cards` that
/// have no wire of their own. The list is empty if there is nothing to say.
pub(super) fn link_remarks<'a>(
    scene: &Scene<'_>,
    cards: &[Placement],
    listed: impl Iterator<Item = &'a Link> + Clone,
) -> Vec<Statement> {
    let has_card = |node: &NodeId| cards.iter().any(|card| card.node == *node);
    let has_unseen_cut = listed.clone().any(Link::is_cut)
        || scene
            .cut_links()
            .iter()
            .any(|ends| !ends.iter().all(has_card));
    let mut topics = vec![
        unseen_sides(scene, cards),
        picked_link(scene, listed.clone()),
        if has_unseen_cut {
            cuts::summary(scene)
        } else {
            Vec::new()
        },
        changed_links(scene, listed),
    ];
    topics.retain(|forms| !forms.is_empty());

    // The last topics get shorter first, and are then left out.
    let mut forms = Vec::new();
    for count in (1..=topics.len()).rev() {
        for long in (0..=count).rev() {
            let mut joined = Statement::default();
            for (index, topic) in topics[..count].iter().enumerate() {
                if index > 0 {
                    joined.line.push_span("   ");
                }
                let form = if index < long { 0 } else { topic.len() - 1 };
                joined.line.extend(topic[form].line.spans.iter().cloned());
                joined.items.extend(&topic[form].items);
            }
            forms.push(joined);
        }
    }
    forms
}

/// Names the replicas on the sides that have no card.
fn unseen_sides(scene: &Scene<'_>, cards: &[Placement]) -> Vec<Statement> {
    let is_unseen = |node: &&NodeId| {
        cards
            .iter()
            .all(|card| scene.has_wall_between(card.node, **node))
    };
    let unseen = scene.replicas.iter().filter(is_unseen);
    let names: Vec<&str> = unseen
        .map(|node| scene.snapshot.replica_name(*node))
        .collect();
    if names.is_empty() {
        return Vec::new();
    }
    let line = |who| {
        let text = format!("PARTITION cuts off {who}");
        Statement::new(
            scene.styles.span(text, ColourRole::Trouble),
            [Highlight::Partition],
        )
    };
    vec![line(names.join(", ")), line(names.len().to_string())]
}

fn picked_link<'a>(scene: &Scene<'_>, listed: impl Iterator<Item = &'a Link>) -> Vec<Statement> {
    let span = |link| {
        scene
            .styles
            .span(link_text(scene, link), ColourRole::Accent)
    };
    let line = |link| Statement::new(span(link), []);
    listed.filter(|link| link.is_picked).map(line).collect()
}

/// Names the links whose latency differs from that of the wire which they share.
fn changed_links<'a>(scene: &Scene<'_>, listed: impl Iterator<Item = &'a Link>) -> Vec<Statement> {
    let changed = listed.filter(|link| link.is_worth_listing());
    let texts: Vec<String> = changed.map(|link| link_text(scene, link)).collect();
    if texts.is_empty() {
        return Vec::new();
    }
    let count = pluralize(texts.len() as u64, "unusual link");
    let line = |text| Statement::new(scene.styles.span(text, ColourRole::Text), []);
    vec![line(texts.join(", ")), line(count)]
}

fn link_text(scene: &Scene<'_>, link: &Link) -> String {
    let [one, other] = link.ends.map(|node| scene.snapshot.replica_name(node));
    format!("{one} ↔ {other} {}", link.latency)
}
