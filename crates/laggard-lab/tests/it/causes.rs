//! The causes that explanations give.

mod stale_reads;
mod support;
mod times;
mod write_guarantees;
mod write_order;
