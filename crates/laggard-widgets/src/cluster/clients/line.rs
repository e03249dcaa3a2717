//! The line of one client, in all its forms.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    ClientId, ClientView, NodeId, OperationId,
    action::{Command, RoutingPolicy},
};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, MaskedSnapshot};
use ratatui::text::{Line, Span};

use super::words::{Detail, OperationWords};
use crate::{
    cluster::{
        acting_client::{ActingClient, MAX_NAME_WIDTH, arrow},
        client_notes::ClientNote,
        key_view::KeyView,
    },
    drawn::Statement,
};

/// The line of text about a client, above the replica that it uses.
#[derive(Debug, Clone)]
pub(in crate::cluster) struct ClientLine {
    pub(in crate::cluster) node: NodeId,
    pub(in crate::cluster) client: ClientId,
    /// The operation that the line describes, or `None` if the line only names clients that have
    /// done nothing yet.
    pub(in crate::cluster) operation: Option<OperationId>,
    /// The line at each [`Detail`].
    pub(in crate::cluster) forms: [Line<'static>; Detail::ALL.len()],
    /// True if a load balancer chose the replica.
    pub(in crate::cluster) is_balanced: bool,
    /// True if the network has dropped the request of the operation, or the answer to it.
    pub(super) has_lost_message: bool,
    /// True if the line's client is the acting one.
    pub(in crate::cluster) is_marked: bool,
    /// The clients on which the longer forms have a note.
    noted: Vec<ClientId>,
}

impl ClientLine {
    /// Returns the line that only names a client.
    pub(super) fn idle(
        client: ClientId,
        node: NodeId,
        snapshot: &MaskedSnapshot,
        styles: Styles<'_>,
    ) -> Self {
        let name = clip(&snapshot.client_name(client), MAX_NAME_WIDTH, "…");
        Self {
            node,
            client,
            operation: None,
            forms: Detail::ALL.map(|_| styles.span(&name, ColourRole::Dim).into()),
            is_balanced: false,
            has_lost_message: false,
            is_marked: false,
            noted: Vec::new(),
        }
    }

    /// Returns one form, with the items that it tells.
    pub(super) fn statement(&self, detail: Detail) -> Statement {
        let mut items = Vec::new();
        if detail < Detail::Least {
            items.extend(self.operation.map(Highlight::Operation));
        }
        if detail <= Detail::Bare {
            items.extend(self.noted.iter().copied().map(Highlight::ClientCut));
        }
        Statement::new(self.form(detail).clone(), items)
    }

    /// Returns the brief forms that name the client. All but the last have the value and the verdict.
    pub(in crate::cluster) fn named_forms(&self) -> [Statement; 3] {
        [Detail::Brief, Detail::Bare, Detail::Verdict].map(|detail| self.statement(detail))
    }

    /// Marks the name if the line is about the acting client. At the selected replica it gets an arrow.
    pub(in crate::cluster) fn mark_if_of(&mut self, acting: &ActingClient, styles: Styles<'_>) {
        if self.client != acting.id {
            return;
        }
        self.is_marked = true;
        let name = self.shortest_named_form().spans[0].clone();
        for form in &mut self.forms {
            if let Some(index) = form.spans.iter().rposition(|span| *span == name) {
                let name = clip(&acting.name, MAX_NAME_WIDTH, "…");
                form.spans[index] = styles.span(name, ColourRole::Accent);
                if acting.is_at_selection && self.node == acting.node {
                    form.spans
                        .splice(index..index, [arrow(styles), Span::raw(" ")]);
                }
            }
        }
    }

    /// Appends the `note` on `client` to the forms that have room for remarks. `subject` is empty, or
    /// the name of another client and a space.
    pub(super) fn add_note(
        &mut self,
        client: ClientId,
        subject: &str,
        note: &ClientNote,
        styles: Styles<'_>,
    ) {
        self.noted.push(client);
        for (detail, words) in [
            (Detail::Full, &note.long),
            (Detail::Brief, &note.short),
            (Detail::Bare, &note.short),
        ] {
            let form = &mut self.forms[detail as usize];
            form.push_span(styles.span(" · ", ColourRole::Dim));
            form.push_span(styles.span(format!("{subject}{words}"), ColourRole::Trouble));
        }
    }

    /// Puts an older operation at the same replica before this one, in the longest form. Both are
    /// short, so that they stay above their card.
    pub(super) fn precede_by(&mut self, older: &Self, styles: Styles<'_>) {
        let mut both = older.shortest_named_form().clone();
        both.push_span(styles.span(" · ", ColourRole::Dim));
        both.extend(self.form(Detail::Bare).spans.clone());
        self.forms[Detail::Full as usize] = both;
    }

    pub(super) fn form(&self, detail: Detail) -> &Line<'static> {
        &self.forms[detail as usize]
    }

    /// Returns the shortest form that names the client.
    pub(in crate::cluster) fn shortest_named_form(&self) -> &Line<'static> {
        self.form(Detail::Verdict)
    }
}

pub(in crate::cluster) fn operation_line(
    view: &KeyView,
    operation: &RunOperation,
    styles: Styles<'_>,
) -> Option<ClientLine> {
    let node = *operation.contacts.last()?;
    let place = view.snapshot.replica_of_operation(operation)?;
    let words = OperationWords::new(view, operation, node, styles);
    Some(ClientLine {
        node: place,
        client: operation.client,
        operation: Some(operation.op),
        forms: Detail::ALL.map(|detail| words.line(detail)),
        is_balanced: place == node && went_through_balancer(&view.snapshot, operation),
        has_lost_message: words.lost.is_some(),
        is_marked: false,
        noted: Vec::new(),
    })
}

/// Returns true if a load balancer chooses the replicas for this client.
pub(in crate::cluster) fn is_balanced(client: &ClientView) -> bool {
    matches!(
        client.policy.route,
        RoutingPolicy::RoundRobin | RoutingPolicy::Random | RoutingPolicy::Sticky
    )
}

/// Returns true if a load balancer chose the replica. A command that names a replica bypasses the
/// balancer.
fn went_through_balancer(snapshot: &MaskedSnapshot, operation: &RunOperation) -> bool {
    let client = snapshot.clients().get(operation.client.index());
    if !client.is_some_and(is_balanced) {
        return false;
    }
    let invoked = operation.invoked.time();
    let mut since_invoked = snapshot
        .past_commands()
        .iter()
        .rev()
        .take_while(|logged| logged.position.time >= invoked);
    !since_invoked.any(|logged| match &logged.command {
        Command::Submit(asked) => {
            logged.position.time == invoked
                && asked.client == operation.client
                && asked.node == operation.contacts.first().copied()
        }
        _ => false,
    })
}
