//! Ends a sitting. Work that cannot be saved is printed, and the exit status is then 2.

use std::{
    mem,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use laggard_screen::tui::files::unsaved::{Ending, UnsavedWork};
use laggard_term::platform::before_termination;

use super::{
    error::EXIT_REFUSED,
    output::{print_error, report_failure},
};

/// Prints the messages of a sitting that has ended. Returns the exit status.
pub(super) fn report(ending: Ending) -> u8 {
    let mut status = ending.status.unwrap_or_else(|error| report_failure(&error));
    if let Some(warning) = ending.warning {
        print_error(&format!("warning: {warning}"));
    }
    for save in ending.saves {
        match save {
            Ok(confirmation) => print_error(&confirmation),
            Err(loss) => {
                print_error(&format!("error: {loss}"));
                status = EXIT_REFUSED;
            }
        }
    }
    status
}

/// The work that a sitting in lines saves at its end, also if that is a signal such as Ctrl-C.
#[derive(Clone, Default)]
pub(super) struct LastSave(Arc<Mutex<LastSaveState>>);

#[derive(Default)]
struct LastSaveState {
    work: Vec<UnsavedWork>,
    catches_signals: bool,
    /// The exit status that follows from the saves so far.
    status: u8,
}

impl LastSave {
    pub(super) fn replace_work(&self, work: Vec<UnsavedWork>) {
        let mut state = self.lock();
        // Until there is something to lose, a signal keeps its usual effect.
        if !work.is_empty() && !mem::replace(&mut state.catches_signals, true) {
            let this = self.clone();
            before_termination(move || Some(this.run()).filter(|status| *status != 0));
        }
        state.work = work;
    }

    /// Saves the work and reports on it, unless that has been done. Returns the exit status.
    pub(super) fn run(&self) -> u8 {
        let mut state = self.lock();
        let status = Ok(state.status);
        state.status = report(Ending::after_saving(status, mem::take(&mut state.work)));
        state.status
    }

    fn lock(&self) -> MutexGuard<'_, LastSaveState> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
