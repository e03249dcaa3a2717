//! A user's own program as the protocol of every replica (`docs/program-calls.md`).
//!
//! ```text
//!              state, event                   state, messages, answers, shown values
//! replica ─────────────────► Program::call ───────────────────────────────────────► replica
//! ```
//!
//! The program is a pure function, and its state lives in the simulation. A clone of a simulation
//! is therefore complete, and one program serves all replicas and all branches of a run.
//!
//! The program handles only values, and the replica makes the versions. Each written value carries
//! a *mark* that stands for its write, as in `green~2750418~`. The marks in a state or a message tell
//! which writes it holds, whatever its format.
//!
//! ```text
//! call        what the program gets and returns
//! clock       the time that the program gets
//! failure     the ways in which a program can fail
//! refusal     what does not apply to programs
//! marks       adds marks to values, and finds them in texts
//! result      checks a result before it has any effect
//! replica     one replica, and the facts that follow from a result
//! record      what a call has received and done, for an explanation
//! recording   starts and ends the recording of calls
//! handlers    the implementation of `ReplicaProtocol`
//! message     a message between replicas
//! policy      the program, and its limits
//! quiescence  whether a message or a state still holds new data
//! ```

mod call;
mod clock;
mod failure;
mod handlers;
mod marks;
pub(super) mod message;
pub(crate) mod policy;
pub(crate) mod quiescence;
mod record;
mod recording;
mod refusal;
pub(crate) mod replica;
mod result;

pub use call::{
    CallError, CallEvent, CallResult, OutgoingMessage, Program, ProgramCall, ProgramReply,
    ProgramRequest, SourceLocation,
};
pub use failure::{FailureCause, ProgramFailure, ValueOutlet};
pub use message::MessageContent;
pub use policy::ProgramPolicy;
pub use record::{CallRecord, RecordedMessage};
pub use refusal::NotForPrograms;
pub use replica::ProgramView;
