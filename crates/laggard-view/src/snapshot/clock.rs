//! The part of a snapshot that says how virtual time passes.

use std::time::Duration;

use laggard_run::{check::AnomalyKind, script::RunTarget};
use laggard_sim::SimTime;

use crate::{diagram::Actor, speed::Speed};

/// Whether virtual time passes, how fast, and what will stop it.
#[derive(Debug, Clone)]
pub struct ClockView {
    /// Whether the clock is running.
    pub state: ClockState,
    /// See [`Self::pause`].
    pub pause_kind: PauseKind,
    /// True if a typed write may lead to a [countdown](PauseKind::Countdown).
    pub is_ready: bool,
    /// True if the clock runs, but nothing visible will happen before the next command. No further
    /// snapshot is published until then, although time passes.
    pub is_idle: bool,
    /// The time at which the pictures of time end. It is that of the playhead, but it stands still
    /// while the run [is idle](Self::is_idle), so that every idle frame is the same.
    pub shown_time: SimTime,
    /// The speed that the user has chosen.
    pub speed: Speed,
    /// Virtual time per wall time, if the machine is too slow for `speed`.
    pub actual_speed: Option<f64>,
    /// The awaited event or condition, in words.
    pub run_until: Option<String>,
    /// The target that the script waits for.
    pub script_target: Option<Box<RunTarget>>,
    /// The anomaly that will stop the clock, if a breakpoint is set.
    pub breakpoint: Option<BreakpointTarget>,
}

/// Whether virtual time passes by itself.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClockState {
    /// Time passes at the chosen speed.
    Running,
    /// Time passes only on request.
    Stopped,
}

/// The kinds of pause, which differ in how they end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PauseKind {
    /// The user asked for the pause, and only the user ends it.
    Chosen,
    /// The program stopped the clock. The next typed write or fault starts it again.
    Automatic,
    /// An automatic pause that also ends by itself.
    Countdown {
        /// The wall time that is left, in whole seconds.
        left: Duration,
        /// The replica or the cache that the first write is about to reach.
        before: Actor,
    },
}

/// The anomalies at which a breakpoint stops the clock.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BreakpointTarget {
    /// The next anomaly of any kind.
    AnyAnomaly,
    /// The next anomaly of this kind.
    Kind(AnomalyKind),
}

impl ClockView {
    /// Returns a clock that the user has stopped at `time`, and that waits for nothing.
    pub(super) fn stopped_at(time: SimTime) -> Self {
        Self {
            state: ClockState::Stopped,
            pause_kind: PauseKind::Chosen,
            is_ready: false,
            is_idle: false,
            shown_time: time,
            speed: Speed::NORMAL,
            actual_speed: None,
            run_until: None,
            script_target: None,
            breakpoint: None,
        }
    }

    /// Returns true if the clock is running.
    pub fn is_running(&self) -> bool {
        self.state == ClockState::Running
    }

    /// Returns the kind of the present pause, or `None` while the clock runs.
    pub fn pause(&self) -> Option<PauseKind> {
        (!self.is_running()).then_some(self.pause_kind)
    }

    /// Returns true if the clock is running, or will run again by itself after a countdown.
    pub fn runs_by_itself(&self) -> bool {
        self.is_running() || matches!(self.pause_kind, PauseKind::Countdown { .. })
    }

    /// Returns the speed as text, such as `×10`, or `×3.50 of ×10` if the machine cannot keep up.
    pub fn speed_text(&self) -> String {
        match self.actual_speed {
            Some(actual) if actual < 10.0 => format!("×{actual:.2} of {}", self.speed),
            Some(actual) => format!("×{actual:.0} of {}", self.speed),
            None => self.speed.to_string(),
        }
    }
}
