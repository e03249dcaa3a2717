//! The causes that explanations give.

mod write_order;
