//! A call from outside: one operation of a client, with a caller that waits for the answer. It is an ordinary command,
//! so the log, the screen, undo and saved sessions contain it. Only the answer also goes to the caller.
//!
//! ```text
//!   submit_call(call) ──► PendingCall ──► call_result(pending), after every advance ──► the operation, or a CallError
//! ```

use std::sync::Arc;

use laggard_run::{CommandSource, LoggedCommand, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, CommandError, KeyId, NodeId, RunPosition, SimTime,
    action::{ClientOperation, ClientSpec, Command, ConsistencyLevel, KeyOperation, OperationKind},
    scenario::PhoneAccess,
};

use super::state::Laboratory;
use crate::{
    ClockState, CopyCall, StatusMessage, class::participants::ParticipantClients,
    saved::check_texts, sentences::CallError,
};

#[derive(Debug, Clone)]
pub struct ExternalCall {
    /// Joins if no client has its name.
    pub client: ClientSpec,
    /// The person behind the client. A client of the same name that belongs to another person leaves.
    pub participant: Option<Arc<ParticipantClients>>,
    /// `None`: the replica that the client's requests go to.
    pub at: Option<NodeId>,
    /// A write to an unknown key creates it.
    pub key: Arc<str>,
    pub action: KeyOperation,
    /// `None`: the client's level, else the cluster's.
    pub level: Option<ConsistencyLevel>,
    pub when_paused: PausedClockPolicy,
    pub cause: CommandSource,
    pub caller: CallerKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CallerKind {
    /// The presenter, or a program with the same rights.
    Presenter,
    /// A participant, or anybody else with the code of the class. A story refuses these calls.
    Class,
}

/// What a call does while the clock stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PausedClockPolicy {
    /// It fails.
    Reject,
    /// Its answer comes when the clock runs again.
    Wait,
    /// Time passes for it, as fast as possible, until the answer is there.
    Advance,
}

/// A call without an answer yet, by its command in the log.
#[derive(Debug)]
pub(crate) struct PendingCall {
    logged: LoggedCommand,
    when_paused: PausedClockPolicy,
}

impl PendingCall {
    pub(crate) fn advances_clock(&self) -> bool {
        self.when_paused == PausedClockPolicy::Advance
    }

    /// The position of its command, unless that is a read.
    pub(crate) fn write_position(&self) -> Option<RunPosition> {
        match &self.logged.command {
            Command::Submit(operation) if operation.action == KeyOperation::Read => None,
            _ => Some(self.logged.at),
        }
    }

    /// Nothing will ever happen again, so the call must not wait.
    pub(crate) fn give_up(&mut self) {
        self.when_paused = PausedClockPolicy::Reject;
    }
}

impl Laboratory {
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
        if self.timeline.is_in_past() {
            return Err(CallError::InPast);
        }
        if self.replay.is_some() {
            return Err(CallError::Replaying);
        }
        if caller == CallerKind::Class && self.phone_access() == PhoneAccess::OwnKey {
            return Err(CallError::StoryBegan);
        }
        if self.is_blocked_by_pause(when_paused) {
            return Err(CallError::ClockPaused);
        }

        let simulation = self.timeline.simulation();
        let mut commands = Vec::new();
        let is_own = |client| participant.as_ref().is_none_or(|own| own.contains(client));
        let client = match simulation.client_named(&client.name) {
            Some(existing) if is_own(existing) => existing,
            namesake => {
                if let Some(namesake) = namesake {
                    commands.push(Command::Leave(namesake));
                }
                commands.push(Command::Join(client));
                ClientId::at(simulation.clients().len())
            }
        };
        let key = match simulation.keys().iter().position(|known| *known == key) {
            Some(index) => KeyId::at(index),
            None if action.kind() == OperationKind::Read => {
                return Err(CommandError::NoSuchKey.into());
            }
            None => {
                commands.push(Command::AddKey(key));
                KeyId::next_free(simulation.keys())
            }
        };
        commands.push(Command::Submit(ClientOperation {
            client,
            node,
            key,
            action,
            level,
            wait: None,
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
        self.finish_reached_run();
        let logged = self.timeline.log()[self.timeline.applied_commands() - 1].clone();
        Ok(PendingCall {
            logged,
            when_paused,
        })
    }

    /// Answers at once, and changes nothing in the run.
    pub(crate) fn answer_from_copy(&mut self, call: CopyCall) -> Result<RunOperation, CallError> {
        if self.timeline.is_in_past() {
            return Err(CallError::InPast);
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
        self.finish_reached_run();
        Ok(())
    }

    /// Performs the next event, also while the clock stands. Returns false if there is none.
    pub(crate) fn run_next_event(&mut self) -> bool {
        let at = if self.replay.is_some() {
            Some(SimTime::ZERO)
        } else {
            self.timeline.next_at()
        };
        let Some(at) = at else { return false };
        self.run_due_steps(at, 1);
        self.finish_reached_run();
        true
    }

    /// `None` while the answer can still come.
    pub(crate) fn call_result(
        &self,
        call: &PendingCall,
    ) -> Option<Result<RunOperation, CallError>> {
        let logged = &call.logged;
        if self.timeline.check_reachable(logged.at).is_err() {
            return Some(Err(CallError::Forgotten));
        }
        let is_applied = logged.at.step < self.timeline.position().step;
        if !is_applied || self.timeline.logged_op(logged.op) != Some(logged) {
            return Some(Err(CallError::Reverted));
        }
        match self.timeline.history().operation(logged.op) {
            None => Some(Err(CallError::Forgotten)),
            Some(operation) if operation.answer.is_some() => Some(Ok(operation.clone())),
            Some(_) if self.is_blocked_by_pause(call.when_paused) => {
                Some(Err(CallError::PausedDuringCall))
            }
            Some(_) => None,
        }
    }

    /// Gives the commands in order, up to the first that is refused.
    pub(super) fn apply_commands(
        &mut self,
        commands: Vec<Command>,
        cause: &CommandSource,
    ) -> Result<(), CommandError> {
        let was_in_past = self.timeline.is_in_past();
        self.skip_passed_steps();
        for command in commands {
            self.timeline.apply(command, cause.clone())?;
        }
        if was_in_past && !self.timeline.is_in_past() {
            self.forget_future();
            self.notify(StatusMessage::NewBranch);
        }
        Ok(())
    }

    fn is_blocked_by_pause(&self, policy: PausedClockPolicy) -> bool {
        policy == PausedClockPolicy::Reject
            && self.clock == ClockState::Stopped
            && self.fast_forward_to.is_none()
    }
}
