//! Gives inputs to the screen, and checks the laws after each gesture.

use std::{
    collections::BTreeMap,
    panic::{self, AssertUnwindSafe},
    rc::Rc,
};

use laggard_testkit::limit_work_of_case;

use super::{
    breach::{Breach, BreachReport, NO_PANIC},
    input::Input,
    law::Law,
    moment::Moment,
    start::Start,
};
use crate::tui::driver::Driver;

/// The number of moments to which each law has applied.
pub(super) type Counts = BTreeMap<&'static str, usize>;

pub(crate) struct Walker<'a> {
    /// All inputs must go through [`Self::give`], so that a failure can be typed again.
    pub(crate) driver: Driver,
    pub(super) counts: Counts,
    pub(super) moments: usize,
    /// The first breach of each law. The walk goes on without that law.
    pub(super) breaches: Vec<Breach>,
    laws: &'a [Law],
    inputs: Vec<Input>,
    moment: Option<Rc<Moment>>,
    /// The law that is being checked, which the report of a panic names.
    checking: Option<&'static str>,
    /// The law whose breach ends the walk.
    wanted: Option<&'static str>,
    is_over: bool,
}

impl<'a> Walker<'a> {
    pub(crate) fn new(driver: Driver, laws: &'a [Law]) -> Self {
        Self {
            driver,
            counts: Counts::new(),
            moments: 0,
            breaches: Vec::new(),
            laws,
            inputs: Vec::new(),
            moment: None,
            checking: None,
            wanted: None,
            is_over: false,
        }
    }

    /// Opens `start`, and lets `play` give inputs.
    ///
    /// # Errors
    ///
    /// If laws are broken or something panics, returns a report of each with its shrunk inputs.
    pub(crate) fn walk(
        start: &Start,
        laws: &'a [Law],
        play: impl FnOnce(&mut Self),
    ) -> Result<Counts, BreachReport> {
        let walker = Self::play(start, laws, play);
        if walker.breaches.is_empty() {
            return Ok(walker.counts);
        }
        let report = |breach: Breach| breach.shrunk(start, laws).report(start);
        Err(BreachReport(
            walker.breaches.into_iter().map(report).collect(),
        ))
    }

    /// Works like [`Self::walk`], but returns the walker with its breaches as they were found.
    pub(super) fn play(start: &Start, laws: &'a [Law], play: impl FnOnce(&mut Self)) -> Self {
        limit_work_of_case();
        let mut walker = Self::new(start.open(), laws);
        if let Err(panic) = panic::catch_unwind(AssertUnwindSafe(|| play(&mut walker))) {
            let text = panic.downcast_ref::<String>().map(String::as_str);
            let text = text.or_else(|| panic.downcast_ref::<&str>().copied());
            let text = text.unwrap_or("no message");
            let why = match walker.checking {
                Some(law) => format!("a panic in the check of {law:?}: {text}"),
                None => format!("a panic: {text}"),
            };
            walker.note_breach(NO_PANIC, why);
        }
        walker
    }

    /// Gives `inputs` until they break the law `wanted`, and returns that breach.
    pub(super) fn find_breach(
        start: &Start,
        laws: &'a [Law],
        wanted: &'static str,
        inputs: &[Input],
    ) -> Option<Breach> {
        let walker = Self::play(start, laws, |walker| {
            walker.wanted = Some(wanted);
            walker.give_all(inputs);
        });
        let mut breaches = walker.breaches.into_iter();
        breaches.find(|breach| breach.law == wanted)
    }

    /// Returns the screen after the last gesture.
    pub(crate) fn moment(&self) -> Option<&Moment> {
        self.moment.as_deref()
    }

    pub(crate) fn give_all(&mut self, inputs: &[Input]) {
        for input in inputs {
            self.give(input.clone());
        }
    }

    /// Carries out an input. After the walk has ended, it does nothing.
    pub(crate) fn give(&mut self, input: Input) {
        if self.is_over {
            return;
        }
        self.inputs.push(input.clone());
        match input {
            Input::Look => self.look(),
            other => self.driver.perform(&other),
        }
    }

    fn look(&mut self) {
        let mut gestures = self.inputs.rsplit(|input| *input == Input::Look);
        let gesture = gestures.nth(1).unwrap_or_default().to_vec();
        let moment = Moment::draw(&mut self.driver, gesture, self.moment.clone());
        let moment = Rc::clone(self.moment.insert(Rc::new(moment)));
        self.moments += 1;
        for law in self.laws {
            self.checking = Some(law.name);
            let is_broken = self.breaches.iter().any(|breach| breach.law == law.name);
            if is_broken || !(law.applies)(&moment) {
                continue;
            }
            *self.counts.entry(law.name).or_default() += 1;
            if let Err(why) = (law.check)(&moment) {
                self.note_breach(law.name, why);
            }
        }
        self.checking = None;
    }

    fn note_breach(&mut self, law: &'static str, why: String) {
        let screen = self.moment.as_ref().map(|moment| moment.rows().join("\n"));
        self.breaches.push(Breach {
            law,
            why,
            inputs: self.inputs.clone(),
            screen: screen.unwrap_or_default(),
        });
        self.is_over |= self.wanted == Some(law);
    }
}
