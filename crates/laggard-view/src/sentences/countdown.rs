//! The time that a waiting client has left.

use laggard_explain::sentences::short_duration;
use laggard_sim::SimDuration;

/// Returns the time until a timeout. From one second on it is rounded up to whole seconds, so that
/// the text changes once a second.
pub fn countdown_text(left: SimDuration) -> String {
    let second = SimDuration::secs(1);
    if left < second {
        short_duration(left)
    } else {
        short_duration(SimDuration::secs(
            left.as_nanos().div_ceil(second.as_nanos()),
        ))
    }
}
