//! Clocks and a median for the benchmarks.

use std::time::Duration;

/// Returns the CPU time of this thread, or the wall time if the system does not report it.
pub(crate) fn cpu_time() -> Duration {
    let schedule = std::fs::read_to_string("/proc/thread-self/schedstat").ok();
    let on_cpu = schedule.and_then(|text| text.split(' ').next()?.parse().ok());
    on_cpu.map_or_else(wall_time, Duration::from_nanos)
}

/// Returns the wall time since the first call. Use it for short spans, because CPU time advances
/// only every 4 ms.
#[expect(clippy::disallowed_methods, reason = "a benchmark measures real time")]
pub(crate) fn wall_time() -> Duration {
    static START: std::sync::OnceLock<std::time::Instant> = std::sync::OnceLock::new();
    START.get_or_init(std::time::Instant::now).elapsed()
}

/// Sorts `values` and returns their median.
pub(crate) fn median(values: &mut [f64]) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}
