//! Calls from outside the session. A call is one client operation whose caller waits for the
//! answer. It is an ordinary command, so it appears in the log, on the screen and in saved
//! sessions, and it can be undone.
//!
//! ```text
//!   submit_call(call) ──► PendingCall ──► call_result(pending), after every advance ──► the operation, or a CallError
//! ```

use std::sync::Arc;

use laggard_run::{CommandSource, LoggedCommand, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, CommandError, KeyId, NodeId, RunPosition, SimTime, Simulation,
    action::{
        ClientChange, ClientOperation, ClientSpec, Command, ConsistencyLevel, KeyOperation,
        OperationKind,
    },
    scenario::PhoneAccess,
};
use laggard_view::{
    ClockState,
    sentences::{CallError, StatusMessage},
};

use super::state::LiveSession;
use crate::{
    class::{copy::CopyCall, participants::ParticipantClients},
    saved::check_texts,
};

/// A client operation that is submitted from outside, for example over HTTP.
#[derive(Debug, Clone)]
pub struct ExternalCall {
    /// The client. It joins the cluster if no client has its name.
    pub client: ClientSpec,
    /// The clients of the calling participant. If a client of the same name belongs to someone
    /// else, that client leaves the cluster.
    pub participant: Option<Arc<ParticipantClients>>,
    /// The replica to contact, or `None` to follow the client's routing.
    pub at: Option<NodeId>,
    /// The name of the key. A write to an unknown key creates it.
    pub key: Arc<str>,
    /// The read, write or update to perform.
    pub action: KeyOperation,
    /// The consistency level, or `None` for that of the client or the cluster.
    pub level: Option<ConsistencyLevel>,
    /// What the call does while the clock is paused.
    pub when_paused: PausedClockPolicy,
    /// The source that the log shows for the command.
    pub cause: CommandSource,
    /// The rights of the caller.
    pub caller: CallerKind,
}

/// The rights of the sender of a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallerKind {
    /// The presenter, or a program with the same rights.
    Presenter,
    /// A participant, or anybody else with the join code, whose call the server has checked against
    /// this access. The call is refused if the access has changed since.
    Class(PhoneAccess),
}

/// What a call does while the clock is paused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PausedClockPolicy {
    /// The call fails.
    Reject,
    /// The call is answered when the clock runs again.
    Wait,
    /// Virtual time advances as fast as possible until the call is answered.
    Advance,
}

/// A call that has no answer yet, identified by its command in the log.
#[derive(Debug)]
pub(crate) struct PendingCall {
    logged: LoggedCommand,
    when_paused: PausedClockPolicy,
}

impl PendingCall {
    pub(crate) fn advances_clock(&self) -> bool {
        self.when_paused == PausedClockPolicy::Advance
    }

    /// Returns the position of the call's command, unless it is a read.
    pub(crate) fn write_position(&self) -> Option<RunPosition> {
        match &self.logged.command {
            Command::Submit(operation) if operation.action == KeyOperation::Read => None,
            _ => Some(self.logged.position),
        }
    }

    /// Stops waiting, because the run has no more events or is halted.
    pub(crate) fn give_up(&mut self) {
        self.when_paused = PausedClockPolicy::Reject;
    }
}

impl LiveSession {
    /// Submits the call's operation, after adding its client and its key if they are new.
    pub(crate) fn submit_call(&mut self, call: ExternalCall) -> Result<PendingCall, CallError> {
        let ExternalCall {
            client,
            participant,
            at: node,
            key,
            action,
            level,
            when_paused,
            cause,
            caller,
        } = call;
        self.check_accepts_call(caller, when_paused)?;

        let simulation = self.timeline.simulation();
        let mut commands = Vec::new();
        let client = resolve_client(simulation, client, participant.as_deref(), &mut commands);
        let key = resolve_key(simulation, key, action.kind(), &mut commands)?;
        commands.push(Command::Submit(ClientOperation {
            node,
            level,
            ..ClientOperation::new(client, key, action)
        }));

        commands.iter().try_for_each(check_texts)?;
        if commands.len() > 1 {
            // A refused call must leave no new key and no new client behind.
            simulation.check_call(&commands)?;
        }
        self.apply_commands(commands, &cause)?;
        if let Some(clients) = participant {
            clients.insert(client);
        }
        self.finish_wait_if_over();
        let logged = self.timeline.log()[self.timeline.applied_commands() - 1].clone();
        Ok(PendingCall {
            logged,
            when_paused,
        })
    }

    /// Fails if the session cannot take a call at the moment.
    fn check_accepts_call(
        &self,
        caller: CallerKind,
        when_paused: PausedClockPolicy,
    ) -> Result<(), CallError> {
        if self.timeline.is_in_past() {
            return Err(CallError::InPast);
        }
        if self.replay.is_some() {
            return Err(CallError::Replaying);
        }
        if let Some(flood) = self.flood() {
            return Err(CallError::Flooded(flood));
        }
        if let CallerKind::Class(checked) = caller
            && checked != self.phone_access()
        {
            return Err(CallError::AccessChanged);
        }
        if self.is_blocked_by_pause(when_paused) {
            return Err(CallError::ClockPaused);
        }
        Ok(())
    }

    /// Performs the call in a copy of the run, which answers at once.
    pub(crate) fn answer_from_copy(&mut self, call: CopyCall) -> Result<RunOperation, CallError> {
        if self.timeline.is_in_past() {
            return Err(CallError::InPast);
        }
        if let Some(flood) = self.flood() {
            return Err(CallError::Flooded(flood));
        }
        self.class_copy.answer(&self.timeline, call)
    }

    pub(crate) fn submit_commands(
        &mut self,
        commands: Vec<Command>,
        cause: &CommandSource,
    ) -> Result<(), CallError> {
        if self.replay.is_some() {
            return Err(CallError::Replaying);
        }
        self.apply_commands(commands, cause)?;
        self.finish_wait_if_over();
        Ok(())
    }

    /// Performs the next event, even while the clock is paused. Returns false if there is none, or
    /// if the run is halted.
    pub(crate) fn run_next_event(&mut self) -> bool {
        let at = if self.replay.is_some() {
            // A replay advances by steps, and ignores the time.
            Some(SimTime::ZERO)
        } else if self.is_halted() {
            None
        } else {
            self.timeline.next_at()
        };
        let Some(at) = at else { return false };
        self.run_due_steps(at, 1);
        self.finish_wait_if_over();
        true
    }

    /// Returns the result of a call, or `None` if its answer may still arrive.
    pub(crate) fn call_result(
        &self,
        call: &PendingCall,
    ) -> Option<Result<RunOperation, CallError>> {
        let logged = &call.logged;
        if self.timeline.check_reachable(logged.position).is_err() {
            return Some(Err(CallError::Forgotten));
        }
        let is_applied = logged.position.step < self.timeline.position().step;
        if !is_applied || self.timeline.logged_op(logged.op) != Some(logged) {
            return Some(Err(CallError::Reverted));
        }
        match self.timeline.history().operation(logged.op) {
            None => Some(Err(CallError::Forgotten)),
            Some(operation) if operation.answer.is_some() => Some(Ok(operation.clone())),
            Some(_) => match self.flood() {
                Some(flood) => Some(Err(CallError::FloodedDuringCall(flood))),
                None if self.is_blocked_by_pause(call.when_paused) => {
                    Some(Err(CallError::PausedDuringCall))
                }
                None => None,
            },
        }
    }

    /// Applies the commands of a call, each as an action of its own. An undo of the operation thus
    /// leaves the client that joined for it.
    fn apply_commands(
        &mut self,
        commands: Vec<Command>,
        cause: &CommandSource,
    ) -> Result<(), CommandError> {
        commands
            .into_iter()
            .try_for_each(|command| self.apply_action(vec![command], cause))
    }

    /// Applies the commands in order as one action, and stops at the first that is refused. The
    /// action ends a visit to the settings, and starts a new branch if the playhead is in the past.
    pub(super) fn apply_action(
        &mut self,
        commands: Vec<Command>,
        cause: &CommandSource,
    ) -> Result<(), CommandError> {
        let was_in_past = self.timeline.is_in_past();
        self.skip_passed_steps();
        let mut commands = commands.into_iter();
        if let Some(first) = commands.next() {
            self.timeline.apply(first, cause.clone())?;
        }
        for command in commands {
            self.timeline.continue_action(command, cause.clone())?;
        }
        self.forget_undone_restarts();
        self.visit = None;
        if was_in_past && !self.timeline.is_in_past() {
            self.forget_future();
            self.notify(StatusMessage::NewBranch);
        }
        Ok(())
    }

    fn is_blocked_by_pause(&self, policy: PausedClockPolicy) -> bool {
        policy == PausedClockPolicy::Reject
            && self.clock() == ClockState::Stopped
            && self.fast_forward_to.is_none()
    }
}

/// Returns the id of the calling client. If it has yet to join, appends the `commands` for that,
/// which first remove another person's client of the same name. A participant's client moves to the
/// home in `client`.
fn resolve_client(
    simulation: &Simulation,
    client: ClientSpec,
    participant: Option<&ParticipantClients>,
    commands: &mut Vec<Command>,
) -> ClientId {
    if let Some(existing) = simulation.client_named(&client.name) {
        let Some(clients) = participant else {
            return existing;
        };
        if clients.contains(existing) {
            if simulation.client_place(existing, None) != Some(client.node) {
                let change = ClientChange {
                    node: Some(client.node),
                    ..ClientChange::default()
                };
                commands.push(Command::SetClient {
                    client: existing,
                    change,
                });
            }
            return existing;
        }
        commands.push(Command::Leave(existing));
    }
    commands.push(Command::Join(client));
    ClientId::at(simulation.clients().len())
}

/// Returns the id of `key`. For a write to an unknown key, appends the command that creates it.
fn resolve_key(
    simulation: &Simulation,
    key: Arc<str>,
    kind: OperationKind,
    commands: &mut Vec<Command>,
) -> Result<KeyId, CommandError> {
    match simulation.key_named(&key) {
        Some(key) => Ok(key),
        None if kind == OperationKind::Read => Err(CommandError::NoSuchKey),
        None => {
            commands.push(Command::AddKey(key));
            Ok(KeyId::next_free(simulation.keys()))
        }
    }
}
