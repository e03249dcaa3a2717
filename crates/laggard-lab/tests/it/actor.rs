//! The network actor under a paused clock: it is no ticker. What happens, happens at exact virtual times;
//! between, nothing does.

/// What the newest notice of a snapshot is, and how the clock is.
macro_rules! assert_says {
    ($snapshot:expr, $remark:pat $(, $clock:ident)?) => {{
        let said = (&$snapshot.notification.message, $snapshot.clock);
        assert!(matches!(said, (Some($remark), _)), "{said:?}");
        $(assert_eq!(said.1, laggard_lab::ClockState::$clock);)?
    }};
}

#[path = "support/stage.rs"]
mod stage;

#[path = "actor/calls.rs"]
mod calls;
#[path = "actor/clock.rs"]
mod clock;
#[path = "actor/history.rs"]
mod history;
#[path = "actor/idle.rs"]
mod idle;
#[path = "actor/journal.rs"]
mod journal;
#[path = "actor/lesson.rs"]
mod lesson;
#[path = "actor/purpose.rs"]
mod purpose;
#[path = "actor/stories.rs"]
mod stories;
