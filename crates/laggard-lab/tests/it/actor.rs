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

mod stage;

mod calls;
mod clock;
mod history;
mod idle;
mod journal;
mod lesson;
mod purpose;
mod stories;
