//! The limit of shrinking. It counts steps and bytes, because a limit in time would give different
//! stories on different machines.

use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
};

use laggard_explain::stage::{StageResult, play};
use laggard_sim::{
    protocol::program::{CallResult, Program, ProgramCall},
    scenario::Scenario,
};

/// Shrinking may play this many times the steps of the whole story.
const MAX_REPETITIONS: usize = 30;
/// The most bytes of states and messages that the program may return during shrinking.
const MAX_BYTES: usize = 100_000_000;
/// A call takes about as long as this many further bytes of state.
const BYTES_PER_CALL: usize = 300;

/// Plays the candidates of one search, and counts what they cost.
pub(super) struct ShrinkingEffort<'a> {
    program: Option<Arc<MeteredProgram>>,
    /// The texts of the stories that the program has passed. Later rounds propose many of them again.
    passed: BTreeSet<String>,
    steps: usize,
    max_steps: usize,
    on_progress: &'a dyn Fn(usize),
}

impl<'a> ShrinkingEffort<'a> {
    pub(super) fn new(
        whole: &Scenario,
        program: Option<Arc<dyn Program>>,
        on_progress: &'a dyn Fn(usize),
    ) -> Self {
        let own = whole
            .settings
            .program()
            .map(|policy| Arc::clone(&policy.program));
        let bytes = AtomicUsize::new(0);
        Self {
            program: program
                .or(own)
                .map(|program| Arc::new(MeteredProgram { program, bytes })),
            passed: BTreeSet::new(),
            steps: 0,
            max_steps: MAX_REPETITIONS * whole.script.len().max(1),
            on_progress,
        }
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.percent_used() == 100
    }

    pub(super) fn has_passed(&self, story: &Scenario) -> bool {
        self.passed.contains(&*story.text)
    }

    /// Plays `story` until its first failure.
    pub(super) fn play(&mut self, story: &Scenario) -> StageResult {
        let mut metered = story.clone();
        if let Some(program) = &self.program {
            metered = metered
                .with_program(program.clone())
                .expect("a story suits any program");
        }
        let result = play(&Arc::new(metered), story.seed);
        if result == StageResult::Passed {
            self.passed.insert(story.text.to_string());
        }
        let failed_step = result.failure().and_then(|failure| failure.step);
        self.steps += failed_step.map_or(story.script.len(), |step| step + 1);
        (self.on_progress)(self.percent_used());
        result
    }

    fn percent_used(&self) -> usize {
        let program = self.program.as_ref();
        let bytes = program.map_or(0, |program| program.bytes.load(Ordering::Relaxed));
        let of_steps = 100 * self.steps / self.max_steps;
        of_steps.max(bytes / (MAX_BYTES / 100)).min(100)
    }
}

/// A program that adds up the sizes of its results.
#[derive(Debug)]
struct MeteredProgram {
    program: Arc<dyn Program>,
    bytes: AtomicUsize,
}

impl MeteredProgram {
    fn count(&self, result: &CallResult) {
        let sent: usize = result.send.iter().map(|message| message.body.len()).sum();
        let bytes = BYTES_PER_CALL + result.state.len() + sent;
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
    }
}

impl Program for MeteredProgram {
    fn name(&self) -> &str {
        self.program.name()
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let result = self.program.call(call);
        self.count(&result);
        result
    }

    fn call_twice(&self, call: &ProgramCall<'_>) -> [CallResult; 2] {
        let results = self.program.call_twice(call);
        for result in &results {
            self.count(result);
        }
        results
    }
}
