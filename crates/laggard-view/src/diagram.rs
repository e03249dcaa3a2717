//! The message diagram of a run: lifelines, and rows of events that arrows connect (Lamport 1978).
//! Get it from [`MaskedSnapshot::diagram`](crate::MaskedSnapshot::diagram).
//!
//! ```text
//! model      the parts of a diagram
//! recorder   repeats the run, and notes the events that matter
//! trace      the events and the messages that it has noted
//! rows       puts the events into rows, and decides which arrows bend
//! lifelines  puts the actors into their order
//! brief      sums the rows up in words, and folds them until they fit
//! order      the causes of a row, and logical clocks
//! ```

pub mod brief;
mod lifelines;
mod model;
mod order;
mod recorder;
mod rows;
mod trace;

use std::sync::Arc;

use laggard_sim::SimTime;
pub use model::{
    Actor, ActorState, Arrow, Banner, Content, Diagram, Effect, Fate, Label, Lifeline, Operation,
    Order, Presence, Row, Sign, State, Values,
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
    /// The number of requests on keys that are not shown.
    pub other_requests: u64,
}

/// The rows of a diagram from some moment on.
#[derive(Debug, Clone)]
pub struct DiagramPart {
    /// The whole diagram, because messages and requests may have begun before the part. Its counts
    /// are those of the part.
    pub run: RunDiagram,
    /// The index of the first row of the part. It is the number of rows if the part has none.
    pub first_row: usize,
    /// The time of the part's first event, if the run has earlier ones on any key.
    pub begins: Option<SimTime>,
}
