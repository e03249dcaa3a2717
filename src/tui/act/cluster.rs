//! Operations of clients, and partitions, and faults of replicas and messages.

use laggard_live::{LaboratoryRequest, Snapshot, sentences::Refusal};
use laggard_sim::client_name;
use laggard_sim::{
    MessageId,
    action::{Command, KeyOperation, PromotionMethod},
    cache::CacheMessage,
};

use crate::tui::{
    keys::Action,
    state::{
        ActionResult, CommandPlan, Effect, ListChoice, ListEntry, ListKind, Overlay, Ui,
        admin_entries, cache_fault_entries, message_entries, message_fault_entries, new_client,
        request_from_key,
    },
};

impl Ui {
    pub(super) fn submit(
        &self,
        action: Action,
        operation: KeyOperation,
        snapshot: &Snapshot,
    ) -> Vec<Effect> {
        let operation = self.selection.operation(operation, snapshot);
        request_from_key(action, self.selection.submit_on_side(operation, snapshot))
    }

    /// Sends the commands of `plan`, and shows its confirmation once they are executed.
    pub(super) fn execute(
        &mut self,
        action: Action,
        plan: CommandPlan,
        snapshot: &Snapshot,
    ) -> Vec<Effect> {
        self.status.show_when_done(snapshot, plan.confirmation);
        request_from_key(action, plan.commands)
    }

    /// Cuts the selected replica off, or moves it to another side.
    pub(super) fn change_side(&mut self, snapshot: &Snapshot) -> ActionResult {
        let is_repeated = self.previous_action == Some(Action::Isolate);
        let plan = CommandPlan::change_side(self.selection.replica, is_repeated, snapshot)?;
        Ok(self.execute(Action::Isolate, plan, snapshot))
    }

    /// Selects the next client. If there is only one, adds a second client that is connected to the
    /// selected replica.
    pub(super) fn next_client(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        if snapshot.view.active_clients().nth(1).is_some() || snapshot.scenario.has_no_clients() {
            self.selection.next_client(snapshot);
            let name = snapshot.client_name(self.selection.client);
            return self.confirm(format!("{name} will make the next read or write"));
        }
        let client = new_client(self.selection.replica, snapshot);
        let name = client_name(&client.name);
        let confirmation =
            format!("{name} joins as a second client; press i again to act as {name}");
        let join = Command::Join(client);
        self.execute(
            Action::Client,
            CommandPlan::new(join, confirmation),
            snapshot,
        )
    }

    pub(super) fn add_client(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let client = new_client(self.selection.replica, snapshot);
        let confirmation = format!("{} joins", client_name(&client.name));
        self.selection.joining = Some(client.name.clone());
        let plan = CommandPlan::new(Command::Join(client), confirmation);
        self.execute(Action::AddClient, plan, snapshot)
    }

    /// Adds a replica, removes or replaces the selected one, or cleans up after such a change.
    pub(super) fn change_members(&mut self, action: Action, snapshot: &Snapshot) -> Vec<Effect> {
        let selected = self.selection.replica;
        let plan = match action {
            Action::RemoveReplica => CommandPlan::remove_replica(selected, snapshot),
            Action::ReplaceReplica => CommandPlan::replace_replica(selected, snapshot),
            Action::Cleanup => CommandPlan::cleanup(),
            _ => CommandPlan::add_replica(action, &self.selection, snapshot),
        };
        self.execute(action, plan, snapshot)
    }

    /// Promotes the selected replica. If monitors watch the primary, lists three methods to choose
    /// from.
    pub(super) fn promote(&mut self, snapshot: &Snapshot) -> ActionResult {
        CommandPlan::check_promotion(&self.selection, snapshot)?;
        let policy = snapshot.view.settings.primary();
        if policy.is_none_or(|policy| policy.monitors().is_none()) {
            return Ok(self.promote_by(PromotionMethod::Hand, snapshot));
        }
        let entry =
            |method, label, text| ListEntry::new(ListChoice::Promotion(method), label, text);
        let entries = vec![
            entry(
                PromotionMethod::Hand,
                "by hand",
                "REPLICAOF NO ONE: one node changes; monitors revert it",
            ),
            entry(
                PromotionMethod::Sentinel,
                "by monitors",
                "SENTINEL FAILOVER: two primaries for 10 s; one loses writes",
            ),
            entry(
                PromotionMethod::Failover,
                "handed over",
                "FAILOVER: writes wait a moment, and none is lost",
            ),
        ];
        Ok(self.open_list(ListKind::Promotion, entries))
    }

    pub(super) fn promote_by(
        &mut self,
        method: PromotionMethod,
        snapshot: &Snapshot,
    ) -> Vec<Effect> {
        self.execute(
            Action::Promote,
            CommandPlan::promote(method, &self.selection, snapshot),
            snapshot,
        )
    }

    pub(super) fn open_admin_tasks(&mut self, snapshot: &Snapshot) -> ActionResult {
        let entries = admin_entries(self.selection.replica, snapshot);
        if entries.is_empty() {
            let replica = snapshot.replica(self.selection.replica);
            return Err(Refusal::Unavailable {
                name: replica.name.to_string(),
                status: replica.status,
            });
        }
        Ok(self.open_list(ListKind::Admin, entries))
    }

    /// Lists the messages in flight, and the next ones of the selected client.
    pub(super) fn open_messages(&mut self, snapshot: &Snapshot) -> ActionResult {
        let entries = message_entries(self.selection.client, snapshot);
        if entries.is_empty() {
            return Err(Refusal::NoMessage);
        }
        self.overlay = Overlay::list(ListKind::Messages, entries);
        Ok(pause_for_choice(snapshot).into_iter().collect())
    }

    pub(super) fn open_cache_faults(
        &mut self,
        message: &CacheMessage,
        snapshot: &Snapshot,
    ) -> ActionResult {
        if !snapshot.cache_messages().contains(message) {
            return Err(Refusal::MessageGone);
        }
        Ok(self.open_list(
            ListKind::MessageFault,
            cache_fault_entries(message, snapshot),
        ))
    }

    pub(super) fn open_message_faults(
        &mut self,
        id: MessageId,
        snapshot: &Snapshot,
    ) -> ActionResult {
        let messages = &snapshot.view.messages;
        if messages.iter().all(|message| message.id != id) {
            return Err(Refusal::MessageGone);
        }
        Ok(self.open_list(ListKind::MessageFault, message_fault_entries(id, snapshot)))
    }
}

/// Returns the effect that stops the clock, so that messages do not arrive while the user chooses.
pub(super) fn pause_for_choice(snapshot: &Snapshot) -> Option<Effect> {
    snapshot
        .runs_by_itself()
        .then_some(Effect::Request(LaboratoryRequest::Interrupt))
}
