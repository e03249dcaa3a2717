//! Fog of war: the cluster as one replica or one client knows it. Partitions, messages and
//! staleness are not drawn.

use laggard_lab::{Observer, ObserverKnowledge, Snapshot, sentences::list_text};
use laggard_sim::{ClientId, NodeId};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    widgets::{Paragraph, StatefulWidget, Widget, Wrap},
};

use super::{cluster::ClusterPicture, ui::Ui};

/// The summary names at most this many replicas that the observer believes to be down.
const MAX_NAMES: usize = 4;

/// The cluster as the observer knows it, below a summary. Its state receives the areas of the
/// cards.
pub(super) struct FogPicture<'a> {
    pub(super) ui: &'a Ui,
    pub(super) snapshot: &'a Snapshot,
    pub(super) observer: Observer,
}

impl StatefulWidget for FogPicture<'_> {
    type State = Vec<Rect>;

    fn render(self, area: Rect, buffer: &mut Buffer, cards: &mut Vec<Rect>) {
        let styles = self.ui.styles();
        let knowledge = self.snapshot.knowledge(self.observer);
        let summary = match &knowledge {
            Ok(knowledge) => self.summary(knowledge),
            Err(why) => format!("There is no fog here: {why}."),
        };
        let text = Paragraph::new(summary).wrap(Wrap { trim: true });
        if knowledge.is_err() {
            return text.render(area, buffer);
        }
        let [top, rest] = area.layout(&Layout::vertical([
            Constraint::Length(2),
            Constraint::Fill(1),
        ]));
        text.render(top, buffer);
        let picture = ClusterPicture::new(self.snapshot, styles)
            .selected(self.ui.selection.replica)
            .fog(self.observer);
        StatefulWidget::render(picture, rest, buffer, cards);
    }
}

impl FogPicture<'_> {
    fn summary(&self, knowledge: &ObserverKnowledge) -> String {
        let replicas = knowledge.replicas.iter();
        let heard = replicas
            .filter(|replica| replica.last_message_at.is_some())
            .count();
        let mut sentences = match self.observer {
            Observer::Replica(node) => self.replica_summary(node, heard),
            Observer::Client(client) => self.client_summary(client, heard),
        };
        if !knowledge.is_complete {
            sentences.push("The distant past is forgotten.".to_owned());
        }
        sentences.join(" ")
    }

    fn replica_summary(&self, node: NodeId, heard: usize) -> Vec<String> {
        let snapshot = self.snapshot;
        let name = snapshot.replica_name(node);
        if !snapshot.is_up(node) {
            return vec![format!("{name} does not run, so it knows nothing.")];
        }
        let others = snapshot.view.replicas.len() - 1;
        let mut sentences = vec![format!(
            "{name} has received messages from {heard} of {others} others."
        )];
        let down = &snapshot.replica(node).believes_down;
        if !down.is_empty() {
            let names = list_text(
                down.iter().map(|other| snapshot.replica_name(*other)),
                MAX_NAMES,
            );
            sentences.push(format!("It believes {names} to be down."));
        }
        sentences
    }

    fn client_summary(&self, client: ClientId, heard: usize) -> Vec<String> {
        let snapshot = self.snapshot;
        let replicas = snapshot.view.replicas.len();
        let mut sentences = vec![format!(
            "Answers have come from {heard} of {replicas} replicas."
        )];
        let mut operations = snapshot.operations.operations.iter();
        if operations.any(|operation| operation.client == client && operation.returned.is_none()) {
            sentences.push("A request is still open.".to_owned());
        }
        if let Some(view) = snapshot.view.clients.get(client.index())
            && let Some((_, writes)) = view
                .required_versions
                .iter()
                .find(|(key, _)| *key == snapshot.focus)
            && let Some(number) = writes
                .iter()
                .filter_map(|write| snapshot.version_number(*write))
                .max()
        {
            sentences.push(format!("The session has seen version {number}."));
        }
        sentences
    }
}
