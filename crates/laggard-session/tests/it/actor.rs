//! Tests of the network actor under tokio's paused clock.
//!
//! The actor has no periodic tick. Events happen at exact virtual times, and the actor sleeps
//! between them.

/// Asserts that the snapshot's status message matches a pattern, and optionally that its clock is
/// in the given state.
macro_rules! assert_status {
    ($snapshot:expr, $expected:pat $(, $clock:ident)?) => {{
        let snapshot = &$snapshot;
        let message = &snapshot.session.notification.message;
        assert!(matches!(message, Some($expected)), "{message:?}");
        $(assert_eq!(snapshot.clock.state, laggard_view::ClockState::$clock);)?
    }};
}

mod support;

mod calls;
mod clock;
mod history;
mod idle;
mod journal;
mod lesson;
mod purpose;
mod scripts;
mod upgrade;
