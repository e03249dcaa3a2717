//! Cards in the fog of war. Each shows what its replica last reported to the observer, or `?`.

use laggard_lab::{LastKnownState, Observer, ReportKind, sentences::short_duration};
use laggard_sim::{NodeId, SimTime};
use ratatui::text::Line;

use super::{
    card::{Card, Face},
    key_view::KeyView,
};
use crate::terminal::theme::{ColourRole, Styles};

/// Returns the card of each replica as far as `observer` knows it.
pub(super) fn fog_cards(view: &KeyView, observer: Observer, styles: Styles<'_>) -> Vec<Card> {
    let snapshot = &view.snapshot;
    let Ok(knowledge) = snapshot.knowledge(observer) else {
        return snapshot.node_ids().map(|_| Card::default()).collect();
    };
    let fog = Fog {
        view,
        observer,
        is_complete: knowledge.is_complete,
        styles,
    };
    let known = snapshot.node_ids().zip(&knowledge.replicas);
    known.map(|(node, known)| fog.card(node, known)).collect()
}

struct Fog<'a> {
    view: &'a KeyView,
    observer: Observer,
    /// False if the run no longer keeps the observer's earliest messages.
    is_complete: bool,
    styles: Styles<'a>,
}

impl Fog<'_> {
    fn card(&self, node: NodeId, known: &LastKnownState) -> Card {
        let snapshot = &self.view.snapshot;
        let mut card = match &known.report {
            Some(report) => self.view.card_of_state(&report.held),
            None => Card::default(),
        };
        let mut notes = self.report_note(known);
        if let Observer::Replica(own) = self.observer {
            if own == node && snapshot.is_up(own) {
                card = self.view.card_of_state(self.view.held(own));
                notes = vec!["itself".to_owned()];
            } else if own == node {
                notes = vec!["does not run".to_owned()];
            }
            if !self.view.takes_writes(node) {
                card.face = Face::NoCopy;
                card.version.clear();
            }
            if snapshot.is_up(own) && snapshot.replica(own).believes_down.contains(&node) {
                notes = vec!["believed down".to_owned(), "down?".to_owned()];
            }
        }
        // The footer of a CRDT counts all updates in the cluster, which the observer cannot know.
        if snapshot.view.settings.is_crdt(self.view.key()) {
            card.version.clear();
        }
        let line = |note: String| Line::from(self.styles.span(note, ColourRole::Text));
        card.badges = vec![notes.into_iter().map(line).collect()];
        card
    }

    /// Returns the forms of a note that says when the observer last received something from a
    /// replica.
    fn report_note(&self, known: &LastKnownState) -> Vec<String> {
        let is_client = matches!(self.observer, Observer::Client(_));
        if let Some(report) = &known.report {
            let verb = match report.kind {
                ReportKind::Holds => "said",
                ReportKind::Answers => "read",
                ReportKind::Acknowledges => "took it",
            };
            return self.dated(verb, report.at);
        }
        let never = match known.last_message_at {
            Some(at) if is_client => return self.dated("answered", at),
            Some(at) => return self.dated("heard", at),
            None if is_client => "no answer from it",
            None if self.is_complete => "no message yet",
            None => "silent lately",
        };
        vec![never.to_owned(), "silent".to_owned()]
    }

    fn dated(&self, verb: &str, at: SimTime) -> Vec<String> {
        let age = short_duration(self.view.snapshot.view.position.at.since(at));
        vec![format!("{verb} {age} ago"), format!("{age} ago"), age]
    }
}
