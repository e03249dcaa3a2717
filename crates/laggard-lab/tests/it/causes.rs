//! The causes that explanations give.

mod stale_reads;
mod support;
mod write_order;
