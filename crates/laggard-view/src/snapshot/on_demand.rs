//! Puts off the computation of an answer until a reader of the snapshot asks for it.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_sim::LazyValue;

/// Returns a value that is computed from the run when it is first read.
pub(super) fn on_demand<T: Send + Sync + 'static>(
    run: &Arc<Timeline>,
    answer: impl Fn(&Timeline) -> T + Send + Sync + 'static,
) -> LazyValue<T> {
    let run = Arc::clone(run);
    LazyValue::new(move || answer(&run))
}
