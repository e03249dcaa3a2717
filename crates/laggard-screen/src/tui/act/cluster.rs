//! Operations of clients, and partitions, and faults of replicas and messages.

use laggard_explain::fixes::{FIX_TABLE, FixPlatform};
use laggard_session::SessionRequest;
use laggard_sim::{
    MessageId,
    action::{Command, KeyOperation, PromotionMethod},
    cache::CacheMessage,
};
use laggard_view::{ClockState, Snapshot, sentences::Refusal};

use crate::tui::{
    keys::{Action, main_key},
    state::{
        ActionResult, CommandPlan, Effect, FAULT_KEYS, ListChoice, ListEntry, ListKind, Overlay,
        PlannedSides, Requester, Ui, admin_entries, cache_fault_entries, cache_message_words,
        message_entries, message_fault_entries, message_words, refusal, request_from_key,
    },
};

/// The ways to promote a replica under monitors, each with its label and its effect.
const PROMOTIONS: [(PromotionMethod, &str, &str); 3] = [
    (
        PromotionMethod::Hand,
        "by hand",
        "the monitors undo it, and its writes are lost",
    ),
    (
        PromotionMethod::Sentinel,
        "by monitors",
        "the old primary can lose writes",
    ),
    (PromotionMethod::Failover, "handed over", "writes wait"),
];

impl Ui {
    pub(super) fn submit(
        &mut self,
        action: Action,
        operation: KeyOperation,
        snapshot: &Snapshot,
    ) -> Vec<Effect> {
        let operation = self.selection.operation(operation, snapshot);
        let effects = request_from_key(action, self.selection.submit_on_side(operation, snapshot));
        self.note_operation(&effects, snapshot);
        effects
    }

    /// If `effects` submit an operation, names the client that stands in for it.
    pub(super) fn note_operation(&mut self, effects: &[Effect], snapshot: &Snapshot) {
        if let [Effect::Request(SessionRequest::Execute(commands, _))] = effects
            && let Some(Command::Submit(operation)) = commands.last()
        {
            self.selection.on_operation();
            if let Some(text) = self.selection.stand_in_text_for(operation, snapshot) {
                self.status.show_stand_in(snapshot, text);
            }
        }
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
        let node = self.selection.replica;
        let applied = &snapshot.run().log()[..snapshot.run().applied_commands()];
        let is_repeated = self.last_crossing == Some((node, applied.len()))
            && applied
                .last()
                .is_some_and(|logged| matches!(logged.command, Command::Partition { .. }));
        let plan = CommandPlan::change_side(node, is_repeated, snapshot)?;
        let was_alone = PlannedSides::of(snapshot).side_of(node).len() == 1;
        self.last_crossing = (!was_alone).then_some((node, applied.len() + plan.commands.len()));
        Ok(self.execute(Action::Isolate, plan, snapshot))
    }

    /// Chooses the next client. The settings panel needs one that is in the run.
    pub(super) fn next_client(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        if self.shows_settings() {
            let next = self.selection.next_existing_client(snapshot);
            self.selection.choose_client(next);
        } else {
            self.selection.choose_next_client(snapshot);
        }
        self.confirm_client(snapshot)
    }

    /// Says who acts next.
    pub(super) fn confirm_client(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        if let Some(text) = self.selection.stand_in_text(snapshot) {
            return self.confirm(text);
        }
        let client = self.selection.client_at(self.selection.target(), snapshot);
        let name = client.name(snapshot);
        let offers_newcomer = !self.shows_settings()
            && matches!(self.selection.next_client(snapshot), Requester::New(_));
        self.confirm(match client {
            Requester::Existing(_) if offers_newcomer => format!(
                "{name} will make the next read or write. Press {} again for a new client",
                main_key(Action::Client)
            ),
            Requester::Existing(_) => format!("{name} will make the next read or write"),
            Requester::New(_) => format!("{name}, a new client, will make the next read or write"),
        })
    }

    /// Selects a replica for the next read or write, and names a client that stands in there.
    pub(crate) fn go_to_replica(&mut self, index: usize, snapshot: &Snapshot) -> Vec<Effect> {
        let effects = self.select_replica(index);
        if let Some(text) = self.selection.stand_in_text(snapshot) {
            self.status.show(text);
        }
        effects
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
        let platform = FixPlatform::of(snapshot.run().simulation().scenario());
        let entries = PROMOTIONS.map(|(method, label, effect)| {
            let text = match FIX_TABLE.monitored_promotion(method, platform) {
                Some(command) => format!("{effect} ({command})"),
                None => effect.to_owned(),
            };
            ListEntry::new(ListChoice::Promotion(method), label, text)
        });
        Ok(self.open_list(ListKind::Promotion, entries.into()))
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
            let replica = snapshot.view.replica(self.selection.replica);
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

    /// Applies the fault of `key` to the selected message. The list stays open and selects the next
    /// message, so that the same key can be pressed again.
    pub(super) fn apply_fault_key(&mut self, key: &str, snapshot: &Snapshot) -> ActionResult {
        self.status.clear();
        let list = self
            .overlay
            .list_of(ListKind::Messages)
            .ok_or(Refusal::NoMessage)?;
        let Some((_, label)) = FAULT_KEYS.iter().find(|(bound, _)| *bound == key) else {
            return Err(refusal("press Esc to close the list, or / to search it"));
        };
        let faults = match list.selected_choice() {
            ListChoice::Message(id) => message_fault_entries(id, snapshot),
            ListChoice::CacheMessage(message) => cache_fault_entries(&message, snapshot),
            ListChoice::Refused(why) => return Err(why),
            _ => return Err(refusal("no message in flight is selected")),
        };
        let fault = faults.into_iter().find(|fault| fault.label == *label);
        let Some(ListChoice::Plan(action, plan)) = fault.map(|fault| fault.choice) else {
            return Err(refusal(format!("you cannot {label} this message")));
        };
        list.select_next_message();
        let mut effects = request_from_key(action, plan.commands);
        // A fault ends an automatic pause, but the other messages must wait until the list closes.
        self.clock_before_panel = Some(ClockState::Running);
        effects.push(Effect::Request(SessionRequest::Interrupt));
        Ok(effects)
    }

    pub(super) fn open_cache_faults(
        &mut self,
        message: &CacheMessage,
        snapshot: &Snapshot,
    ) -> ActionResult {
        if !snapshot.view.cache_messages().contains(message) {
            return Err(Refusal::MessageGone);
        }
        let subject = cache_message_words(message, snapshot);
        Ok(self.open_faults(subject, cache_fault_entries(message, snapshot)))
    }

    pub(super) fn open_message_faults(
        &mut self,
        id: MessageId,
        snapshot: &Snapshot,
    ) -> ActionResult {
        let mut messages = snapshot.view.messages.iter();
        let message = messages
            .find(|it| it.id == id)
            .ok_or(Refusal::MessageGone)?;
        let subject = message_words(message, snapshot);
        Ok(self.open_faults(subject, message_fault_entries(id, snapshot)))
    }

    fn open_faults(&mut self, subject: String, entries: Vec<ListEntry>) -> Vec<Effect> {
        let effects = self.open_list(ListKind::MessageFault, entries);
        if let Some(list) = self.overlay.list_of(ListKind::MessageFault) {
            list.subject = subject;
        }
        effects
    }
}

/// Returns the effect that stops the clock, so that messages do not arrive while the user chooses.
pub(super) fn pause_for_choice(snapshot: &Snapshot) -> Option<Effect> {
    snapshot
        .clock
        .runs_by_itself()
        .then_some(Effect::Request(SessionRequest::Interrupt))
}
