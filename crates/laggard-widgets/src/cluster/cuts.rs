//! Names the single links that are cut.

use laggard_sim::{LinkCut, NodeId};
use laggard_support::text::pluralize;
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;

use super::scene::Scene;
use crate::drawn::Statement;

/// Returns the forms of a line that counts the cut links, the longest first. It is for pictures
/// that do not draw them all. The list is empty if no link is cut.
pub(super) fn summary(scene: &Scene<'_>) -> Vec<Statement> {
    let snapshot = scene.snapshot;
    let links = scene.cut_links();
    if links.is_empty() {
        return Vec::new();
    }
    let count = format!("{} cut", pluralize(links.len() as u64, "link"));
    let names: Vec<String> = links.iter().map(|ends| cut_text(scene, *ends)).collect();
    let mut forms = vec![format!("{count}: {}", names.join(", "))];
    let is_one_way = |[one, other]: &[NodeId; 2]| snapshot.link_cut(*one, *other) != LinkCut::Both;
    if links.iter().all(is_one_way) {
        forms.push(format!("{count} one way"));
    }
    forms.push(count);
    let items = || links.iter().copied().map(Highlight::Cut);
    let line = |text| Statement::new(scene.styles.span(text, ColourRole::Trouble), items());
    forms.into_iter().map(line).collect()
}

/// Names the ends of a cut link. If it is cut one way, an arrow shows the way that still works.
fn cut_text(scene: &Scene<'_>, [one, other]: [NodeId; 2]) -> String {
    let snapshot = scene.snapshot;
    let [first, second] = [one, other].map(|node| snapshot.replica_name(node));
    match snapshot.link_cut(one, other) {
        LinkCut::Outgoing => format!("{second} → {first} one way"),
        LinkCut::Incoming => format!("{first} → {second} one way"),
        LinkCut::Both | LinkCut::Whole => format!("{first} × {second}"),
    }
}
