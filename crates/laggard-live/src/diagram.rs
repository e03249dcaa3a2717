//! The message diagram of a run: lifelines, and rows of events that arrows connect (Lamport 1978).
//! Get it from [`Snapshot::diagram`](crate::Snapshot::diagram).
//!
//! ```text
//! model      the parts of a diagram
//! recorder   repeats the run, and notes the events that matter
//! trace      the events and the messages that it has noted
//! rows       puts the events into rows, and decides which arrows bend
//! order      the causes of a row, and logical clocks
//! ```

mod model;
mod order;
mod recorder;
mod rows;
mod trace;

use std::sync::Arc;

use laggard_sim::SimTime;
pub use model::{
    Actor, ActorState, Arrow, Banner, Content, Diagram, Fate, Label, Lifeline, Presence, Row, Sign,
    State,
};
pub use order::{CausalPast, ClockedEvent, VectorClock};
pub(crate) use recorder::Recorder;
pub use recorder::{Chatter, ChatterCounts};

/// The messages that a diagram draws.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Selection {
    /// Those that explain the run. Chatter is only counted.
    #[default]
    Relevant,
    /// Every message.
    All,
    /// The copies of writes, which are what logical clocks count. There are no clients.
    Copies,
}

/// A diagram, with the messages that it leaves out.
#[derive(Debug, Clone)]
pub struct RunDiagram {
    /// What is drawn.
    pub diagram: Arc<Diagram>,
    /// The messages between replicas that are not drawn.
    pub chatter: ChatterCounts,
    /// The time from which events are drawn, if earlier ones are forgotten.
    pub begins: Option<SimTime>,
}
