//! What both kinds of measurement need: the CPU time of this thread, and the order of many times.

use std::time::Duration;

/// CPU time of this thread; wall time where the system does not tell.
pub(crate) fn cpu_time() -> Duration {
    let schedule = std::fs::read_to_string("/proc/thread-self/schedstat").ok();
    let on_cpu = schedule.and_then(|text| text.split(' ').next()?.parse().ok());
    on_cpu.map_or_else(wall_time, Duration::from_nanos)
}

/// For short spans: CPU time advances only every 4 ms.
#[expect(clippy::disallowed_methods, reason = "a benchmark measures real time")]
pub(crate) fn wall_time() -> Duration {
    static START: std::sync::OnceLock<std::time::Instant> = std::sync::OnceLock::new();
    START.get_or_init(std::time::Instant::now).elapsed()
}

/// The middle one; the values are sorted afterwards.
pub(crate) fn median(values: &mut [f64]) -> f64 {
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}
