//! Why something went wrong. A [`Cause`] selects facts of the run, and plays the run again without
//! each fault. It never words a fact itself, so a poor selection can be unhelpful but not false.
//!
//! | module | subject |
//! |-|-|
//! | `line`, `observation`, `rule` | everything that a cause can say |
//! | `builder`, `past` | the facts to select from, and the selection |
//! | `anomaly`, `failure`, `unconfirmed`, `attempt`, `state` | the question, and the operations that make up the problem |
//! | `write`, `absence`, `replies`, `loss`, `cache` | the events of a write that is missed or lost |
//! | `faults`, `standing_faults`, `harm` | the faults in its way, and the read that shows the harm |
//! | `answer` | the short answer, which sums up the selected events |
//! | `history` | all events of one write |
//! | `experiment`, `suspects`, `symptom` | the reruns without a fault or an operator's command |
//! | `copy`, `conflict`, `tiebreak`, `words` | queries that the screen shares |

mod absence;
mod anomaly;
mod answer;
mod attempt;
mod builder;
mod cache;
mod conflict;
mod copy;
mod experiment;
mod failure;
mod faults;
mod harm;
mod history;
mod kind;
mod line;
mod loss;
mod observation;
mod parting;
mod past;
mod repeats;
mod replies;
mod rule;
mod standing_faults;
mod state;
mod suspects;
mod symptom;
mod tiebreak;
mod unconfirmed;
mod words;
mod write;

use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{EventKind, Fact, KeyId, OperationId, SimTime, action::Command, work};

pub use answer::{Answer, AnswerForm, CitedSetting, Obstacle};
pub use attempt::UnconfirmedWrite;
use builder::CauseBuilder;
pub use conflict::Conflict;
pub use copy::{arrival_time, copy_state};
pub use experiment::DecisiveStep;
use experiment::{Reruns, find_decisive_steps, position_after};
pub(crate) use failure::Voters;
pub use history::WriteHistory;
pub use kind::{CauseKind, Parting, PartingKind};
pub use line::{CauseLine, Event, LineBasis, Role};
pub(crate) use loss::loss_of;
pub use loss::loss_summary;
pub use observation::Observation;
pub(crate) use observation::has_write;
pub use parting::silent_difference_text;
pub(crate) use past::{is_long, run_at};
pub(crate) use rule::define_model;
use state::ReplicaProblem;
pub use symptom::RerunOutcome;
use symptom::Symptom;
pub use tiebreak::{LossSummary, stamp_texts};
use words::Question;
pub(crate) use words::version_of;
pub use words::{RunWords, short_value};

use crate::{
    conflicts::{hidden_edit, kept_conflict},
    subject::DiagnosisSubject,
};

/// How many steps before the problem [`CauseDepth::NearbyReruns`] reaches.
const NEARBY_STEPS: u64 = 50_000;

/// The reruns may take this part of the [`work`] that is left.
const SHARES_OF_WORK: u64 = 4;

/// The answer to "why?".
#[derive(Debug, Clone, PartialEq)]
pub struct Cause {
    /// The question, such as `Why did Ann read color = "blue"?`.
    pub question: String,
    /// The key that the question names in full, with a value.
    pub(crate) key_in_question: Option<KeyId>,
    /// The short answer.
    pub answer: Answer,
    /// A few events and decisive steps, in the order of time.
    pub lines: Vec<CauseLine>,
    /// What was observed about a user's program, where no single event shows it.
    pub notes: Vec<String>,
    /// A general rule that connects the lines. It says nothing about this run.
    pub rule: Option<&'static str>,
    /// The command of the only listed fault, if a rerun without it has the problem too.
    pub incidental_fault: Option<LoggedCommand>,
    /// True if not every step was tried, so that a decisive one may be missing.
    pub has_untried_steps: bool,
    /// The rows of the table of fixes that are worth a trial. They are guesses, and never printed.
    pub kinds: Vec<CauseKind>,
}

/// How much work may go into a cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CauseDepth {
    /// Only events are selected.
    Events,
    /// The run is also played without each fault. That may take some hundred thousand steps, so a
    /// caller that draws frames must keep the result.
    Reruns,
    /// Like `Reruns`, but in a long run only the faults shortly before the problem are left out.
    NearbyReruns,
}

impl Cause {
    /// Returns the cause of `subject`, or `None` if nothing is wrong with it. Every anomaly has a
    /// cause. The playhead must be at or after the anomaly.
    pub fn find(
        timeline: &Timeline,
        subject: &DiagnosisSubject,
        depth: CauseDepth,
    ) -> Option<Self> {
        let run_at_anomaly;
        let mut builder;
        match subject {
            DiagnosisSubject::Anomaly(anomaly) => {
                run_at_anomaly = run_at(timeline, anomaly.position);
                builder =
                    CauseBuilder::new(run_at_anomaly.as_deref().unwrap_or(timeline), anomaly.key);
                builder.show_anomaly(anomaly);
                if depth != CauseDepth::Events {
                    builder.show_harm(anomaly);
                }
            }
            DiagnosisSubject::Violation(violation) => {
                builder = CauseBuilder::new(timeline, violation.key);
                builder.show_violation(violation);
            }
            DiagnosisSubject::Replica(node, key) => {
                let problem = ReplicaProblem::find(RunWords::new(timeline, *key), *node);
                if problem.is_none() {
                    timeline.simulation().silent_difference(*node, *key)?;
                }
                builder = CauseBuilder::new(timeline, *key);
                if !builder.show_silent_difference(*node) {
                    builder.show_replica(*node, problem?);
                }
            }
            DiagnosisSubject::CacheEntry(cache, key) => {
                let outdated = timeline
                    .ledger()
                    .outdated_cache_entries(timeline.simulation());
                let entry = outdated
                    .iter()
                    .find(|entry| (entry.cache, entry.key) == (*cache, *key))?;
                builder = CauseBuilder::new(timeline, *key);
                builder.show_cache_entry(entry);
            }
        }
        let reach =
            (depth == CauseDepth::NearbyReruns && is_long(timeline)).then_some(NEARBY_STEPS);
        let reruns = match depth {
            CauseDepth::Events => Reruns::default(),
            CauseDepth::Reruns | CauseDepth::NearbyReruns => {
                let reruns = work::with_share(SHARES_OF_WORK, || {
                    rerun_without_faults(&builder, subject, reach)
                });
                reruns.unwrap_or(Reruns {
                    is_incomplete: true,
                    ..Reruns::default()
                })
            }
        };
        Some(Self::new(builder, reruns))
    }

    /// Works like [`Self::find`], but if there is a `read`, asks about its answer and makes sure
    /// that the lines reach that answer. Returns `None` for a read and a replica as the subject,
    /// because the present state of a replica is not the cause of an earlier answer.
    pub fn find_for_answer(
        timeline: &Timeline,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
        depth: CauseDepth,
    ) -> Option<Self> {
        if read.is_some() && matches!(subject, DiagnosisSubject::Replica(..)) {
            return None;
        }
        let mut cause = Self::find(timeline, subject, depth)?;
        if let Some(question) = read.and_then(|read| read_question(timeline, read)) {
            cause.question = question.text;
            cause.key_in_question = question.key;
        }
        if let Some(answer) = read.and_then(|read| past::answer_to(timeline, read))
            && cause.lines.iter().all(|line| match line.event() {
                Some(event) if event.role == Role::Detail => event.fact != answer,
                _ => line.position() < answer.position,
            })
        {
            let index = cause
                .lines
                .partition_point(|line| line.position() <= answer.position);
            let basis = LineBasis::Event(Event::new(Role::Essential, answer));
            cause.lines.insert(index, CauseLine::new(timeline, basis));
        }
        Some(cause)
    }

    /// Shows the first concurrent writes that were all kept, which is no anomaly. Returns `None` if
    /// the run has no such writes.
    pub fn find_kept_conflict(timeline: &Timeline) -> Option<Self> {
        let (key, [one, other]) = kept_conflict(timeline)?;
        let mut builder = CauseBuilder::new(timeline, key);
        let words = builder.words;
        let [first, second] = [words.write(key, one)?, words.write(key, other)?];
        builder.show_conflict(&first, &second);
        builder.show_read_of_siblings([one, other]);
        builder.hidden_edit = hidden_edit(timeline.simulation(), [first.version, second.version]);
        builder.question =
            format!("Which writes of {} were concurrent?", words.key_name(key)).into();
        Some(Self::new(builder, Reruns::default()))
    }

    /// Returns a cause without lines, whose answer only states `finding`.
    pub(crate) fn stating(finding: String) -> Self {
        Self {
            question: String::new(),
            key_in_question: None,
            answer: Answer::stating(finding),
            lines: Vec::new(),
            notes: Vec::new(),
            rule: None,
            incidental_fault: None,
            has_untried_steps: false,
            kinds: Vec::new(),
        }
    }

    /// Returns the words of each line for plain text. They name a sole key only once, and give a
    /// version only if two values are equal.
    pub fn brief_lines(&self) -> Vec<String> {
        line::brief_texts(self.key_in_question, &self.lines)
    }

    /// Explains the mark of the decisive steps. If their reruns differ, it says only what they share.
    pub fn decisive_note(&self) -> Option<String> {
        let steps = self.lines.iter().filter_map(CauseLine::decisive_step);
        let outcomes: Vec<&str> = steps.map(DecisiveStep::outcome_text).collect();
        let (which, outcome) = match outcomes[..] {
            [] => return None,
            [only] => ("this step", only),
            [first, ..] if outcomes.iter().all(|it| *it == first) => {
                ("any one of these steps", first)
            }
            _ => ("any one of these steps", "this would not have happened"),
        };
        Some(format!("* Without {which}, {outcome}."))
    }

    /// Returns true if the last line shows a replica that stores a write at `time`.
    pub fn ends_with_arrival_at(&self, time: SimTime) -> bool {
        let last = self.lines.last();
        last.is_some_and(|line| line.is_arrival() && line.position().time == time)
    }

    /// Returns the sentences that follow the dated lines.
    pub fn closing_sentences(&self) -> impl Iterator<Item = &str> {
        let untried = "Not every fault and command could be tested for its effect.";
        let incidental = self
            .incidental_fault
            .as_ref()
            .map(|logged| match logged.command {
                Command::Partition { .. } => {
                    "With this timing, the same would have happened without the partition."
                }
                _ => "With this timing, the same would have happened without the outage.",
            });
        self.notes
            .iter()
            .map(String::as_str)
            .chain(incidental)
            .chain(self.rule)
            .chain(self.has_untried_steps.then_some(untried))
    }

    /// Returns the whole cause as plain sentences.
    pub fn sentences(&self) -> Vec<String> {
        let mut sentences = vec![self.question.clone()];
        sentences.extend_from_slice(self.answer.sentences());
        sentences.extend(self.lines.iter().map(CauseLine::to_string));
        sentences.extend(self.closing_sentences().map(str::to_owned));
        sentences
    }

    fn new(mut builder: CauseBuilder<'_>, mut reruns: Reruns) -> Self {
        let has_untried_steps = reruns.is_incomplete;
        let mut incidental = std::mem::take(&mut reruns.incidental);
        // Without the fault, an operation may fail or a model be violated for quite another reason.
        if builder.write.is_none() {
            incidental.clear();
        }
        let mut lines = builder.take_lines(reruns);
        let answer = Answer::find(&builder, &lines);
        builder.rule.take_if(|cited| answer.covers_rule(cited));
        for line in &mut lines {
            line.shorten(builder.words.timeline, |fact, remark| {
                answer.covers(fact, remark)
            });
        }
        Self {
            has_untried_steps,
            incidental_fault: sole_fault(&lines).and_then(|fault| {
                incidental
                    .into_iter()
                    .find(|logged| position_after(logged) == fault.position)
            }),
            answer,
            lines,
            question: builder.question.text,
            key_in_question: builder.question.key,
            notes: Vec::new(),
            rule: builder.rule,
            kinds: builder.kinds,
        }
    }
}

/// Returns the partition or the outage among `lines`, if there is exactly one.
fn sole_fault(lines: &[CauseLine]) -> Option<&Fact> {
    let facts = lines.iter().filter_map(|line| Some(&line.event()?.fact));
    let mut faults = facts.filter(|fact| {
        matches!(
            fact.kind,
            EventKind::PartitionStarted { .. } | EventKind::NodeFault { .. }
        )
    });
    let first = faults.next()?;
    faults.next().is_none().then_some(first)
}

/// Tests which faults and commands decided `subject`, going back at most `reach` steps.
fn rerun_without_faults(
    builder: &CauseBuilder<'_>,
    subject: &DiagnosisSubject,
    reach: Option<u64>,
) -> Reruns {
    // Replicas that are only in conflict have no verdict that a rerun could change.
    if matches!(subject, DiagnosisSubject::Replica(..)) && builder.write.is_none() {
        return Reruns::default();
    }
    let write = builder.write.as_ref().and_then(|write| write.operation);
    let symptom = Symptom::new(builder.words.timeline, subject, write);
    find_decisive_steps(&symptom, reach)
}

/// Returns the question about the answer to a read, or `None` if the run has no such answer.
pub(crate) fn read_question(timeline: &Timeline, read: OperationId) -> Option<Question> {
    let read = timeline.history().operation(read)?;
    RunWords::new(timeline, read.key).read_question(read)
}
