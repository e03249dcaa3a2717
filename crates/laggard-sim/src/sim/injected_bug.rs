//! Deliberate bugs, by which tests see whether a checker finds them. They need the feature `testing`. Each bug sits
//! at a point that all traffic passes, and the rest of the engine works as usual.
//!
//! ```text
//! replica ── output ──► apply_output      wrong or missing answers and messages
//!           arrival ──► deliver           wrong handling, but a correct acknowledgement
//!             timer ──► on_timer          ignored
//!     session token ──► broken_guarantee  ignored
//! ```

use super::{NetworkMessage, Simulation};
use crate::{
    base::NodeId,
    data::{KeyState, Version},
    protocol::{
        OperationOutcome, ProtocolMessage, ReplicaEvent, ReplicaOutput, Timer,
        leaderless::LeaderlessMessage as Said,
        primary::{MemberTimer, ReplicaSetMessage as Stream, Resync, ResyncAnswer},
    },
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum InjectedBug {
    /// A replica acknowledges writes that it does not store.
    WritesUnstored,
    /// A replica acknowledges repairs that it does not store.
    RepairsUnstored,
    /// A replica acknowledges hints that it does not store.
    HintsUnstored,
    /// A coordinator counts one replica's acknowledgement for all of them.
    CountsOneAckForAll,
    /// A coordinator answers reads as if no key had ever been written.
    AnswersEmpty,
    /// A coordinator does its work and never answers.
    NeverAnswers,
    /// No replica checks session tokens.
    IgnoresTokens,
    /// A coordinator sends writes without their dependencies.
    DropsDependencies,
    /// Gossip is never sent.
    GossipsNothing,
    /// A replica acknowledges everything, whether it has it or not.
    AcknowledgesAhead,
    /// A member keeps its old data in a full resync.
    KeepsOldData,
    /// A primary does not notice that it is isolated.
    NeverStepsDown,
}

impl Simulation {
    /// The same simulation with a bug.
    pub fn with_bug(mut self, bug: InjectedBug) -> Self {
        self.injected_bug = Some(bug);
        self
    }

    pub(super) fn ignores_tokens(&self) -> bool {
        self.injected_bug == Some(InjectedBug::IgnoresTokens)
    }

    /// Changes an answer or a message; `None` if the bug suppresses it.
    pub(super) fn corrupt_output(&self, output: ReplicaOutput) -> Option<ReplicaOutput> {
        let Some(bug) = self.injected_bug else {
            return Some(output);
        };
        Some(match (bug, output) {
            (InjectedBug::NeverAnswers, ReplicaOutput::Reply { .. }) => return None,
            (
                InjectedBug::AnswersEmpty,
                ReplicaOutput::Reply {
                    op,
                    answer: OperationOutcome::Found(_),
                },
            ) => ReplicaOutput::Reply {
                op,
                answer: OperationOutcome::Found(KeyState::Empty),
            },
            (
                bug,
                ReplicaOutput::Send {
                    to,
                    body: ProtocolMessage::Leaderless(said),
                },
            ) => match (bug, said) {
                (
                    InjectedBug::GossipsNothing,
                    Said::Sync { .. } | Said::SyncReply { .. } | Said::Compare(_),
                ) => return None,
                (
                    InjectedBug::DropsDependencies,
                    Said::Write {
                        op,
                        key,
                        held,
                        attempt,
                        instead_of,
                    },
                ) => {
                    let held = without_dependencies(&held);
                    ReplicaOutput::Send {
                        to,
                        body: Said::Write {
                            op,
                            key,
                            held,
                            attempt,
                            instead_of,
                        }
                        .into(),
                    }
                }
                (_, said) => ReplicaOutput::Send {
                    to,
                    body: said.into(),
                },
            },
            (_, output) => output,
        })
    }

    pub(super) fn ignores_timer(&self, timer: Timer) -> bool {
        self.injected_bug == Some(InjectedBug::NeverStepsDown)
            && timer == Timer::Primary(MemberTimer::Cron)
    }

    /// Delivers a message wrongly; false if the bug does not affect it.
    pub(super) fn deliver_with_bug(&mut self, message: &NetworkMessage) -> bool {
        let Some(bug) = self.injected_bug else {
            return false;
        };
        let &NetworkMessage {
            from, to, cause, ..
        } = message;
        match &message.body {
            ProtocolMessage::Leaderless(said) => {
                let answer = match (bug, said) {
                    (InjectedBug::WritesUnstored, &Said::Write { op, attempt, .. }) => {
                        Said::WriteAck { op, attempt }
                    }
                    (
                        InjectedBug::RepairsUnstored,
                        &Said::Repair {
                            op,
                            ref held,
                            attempt,
                            ..
                        },
                    ) => Said::RepairAck {
                        op,
                        content: held.digest(),
                        attempt,
                    },
                    (
                        InjectedBug::HintsUnstored,
                        &Said::Hint {
                            cause,
                            key,
                            attempt,
                            ..
                        },
                    ) => Said::HintAck {
                        cause,
                        key,
                        attempt,
                    },
                    (InjectedBug::CountsOneAckForAll, &Said::WriteAck { op, attempt }) => {
                        for node in self.node_ids().filter(|node| *node != to) {
                            self.deliver_body(
                                (node, to, cause),
                                &Said::WriteAck { op, attempt }.into(),
                            );
                        }
                        return true;
                    }
                    _ => return false,
                };
                self.apply_output(
                    to,
                    ReplicaOutput::Send {
                        to: from,
                        body: answer.into(),
                    },
                    cause,
                );
            }
            ProtocolMessage::Primary(stream) => {
                let changed = match (bug, &**stream) {
                    (InjectedBug::AcknowledgesAhead, &Stream::Ack { session, round, .. }) => {
                        Stream::Ack {
                            session,
                            round,
                            offset: u64::MAX,
                        }
                    }
                    (InjectedBug::KeepsOldData, Stream::Resync { session, answer })
                        if answer.how == Resync::Full =>
                    {
                        let held = self
                            .key_ids()
                            .flat_map(|key| self.held(to, key).versions().to_vec());
                        let answer = ResyncAnswer {
                            versions: held.collect(),
                            ..answer.clone()
                        };
                        Stream::Resync {
                            session: *session,
                            answer,
                        }
                    }
                    _ => return false,
                };
                self.deliver_body(
                    (from, to, cause),
                    &ProtocolMessage::Primary(Box::new(changed)),
                );
            }
            _ => return false,
        }
        true
    }

    fn deliver_body(&mut self, (from, to, cause): (NodeId, NodeId, u64), body: &ProtocolMessage) {
        self.run_replica(
            to,
            cause,
            ReplicaEvent::Message {
                from,
                body,
                stamp: None,
            },
        );
    }
}

fn without_dependencies(held: &KeyState) -> KeyState {
    match held {
        KeyState::One(version) => KeyState::One(Version::without_dependencies(version)),
        _ => held.clone(),
    }
}
