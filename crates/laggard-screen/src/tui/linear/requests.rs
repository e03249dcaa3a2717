//! Sends requests to the session, which runs as fast as it can, and prints their results.
//!
//! Where the screen would open a list, the rest of the line chooses an entry: by its label, by its
//! number, or by words that only this entry contains. If a list opens another one,
//! commas separate the choices.
//!
//! ```text
//! > messages 1, drop
//! ```

use std::{cell::Cell, mem, sync::Arc};

use laggard_explain::EventCategory;
use laggard_run::{CommandSource, check::Verdict};
use laggard_session::{LiveSession, RequestResult, SessionRequest};
use laggard_view::Snapshot;

use super::{output::LineOutput, state::Repl};
use crate::{
    course::lessons::lesson_name,
    presets::find_in_place_of,
    tui::{
        files::reload,
        keys::Action,
        state::{
            Effect, FilterList, ListEntry, Overlay, SidePanel, SummaryPage, search, stop_entries,
        },
    },
};

/// The largest number of simulation steps for one request.
const MAX_STEPS: usize = 2_000_000;
/// The largest number of steps that `step` skips because they print nothing, such as sending a
/// message.
const MAX_SILENT_STEPS: usize = 256;

impl Repl {
    pub(super) fn run_effects(&mut self, effects: Vec<Effect>, say: LineOutput<'_>) {
        for effect in effects {
            match effect {
                Effect::Request(request) => self.handle_request(request, say),
                Effect::OpenPreset(preset) => self.open_preset(preset, say),
                Effect::Reload => {
                    let snapshot = self.snapshot();
                    match reload::request(&mut self.ui, &snapshot) {
                        Ok(request) => self.handle_request(request, say),
                        Err(why) => say(&why.to_string()),
                    }
                }
                Effect::SaveSession => {
                    let snapshot = self.snapshot();
                    let saved = self.saver.save_session(&snapshot, &self.ui);
                    say(&saved.unwrap_or_else(|error| error.to_string()));
                }
                Effect::SaveVotes => {
                    let saved = self.saver.save_votes(&self.ui);
                    say(&saved.unwrap_or_else(|error| error.to_string()));
                }
                Effect::KeepAnswers => self.keep_answers(say),
                Effect::SaveHomework => self.save_homework(say),
                Effect::Copy { text, .. } => say(&text),
                // The other effects need a screen.
                _ => {}
            }
        }
    }

    /// Begins a new session with `preset`, and prints its greeting. The votes and the options stay.
    fn open_preset(&mut self, preset: String, say: LineOutput<'_>) {
        match find_in_place_of(&preset, &self.snapshot().scenario) {
            Ok(scenario) => {
                let seed = scenario.seed;
                let old = mem::replace(self, Self::new(Arc::new(scenario), seed));
                old.ui.class.reset();
                old.ui.class.finalize_votes_on(&self.snapshot().scenario);
                self.ui.class = old.ui.class;
                self.ui.vote_log = old.ui.vote_log;
                self.saver = old.saver;
                self.ui.options = old.ui.options;
                self.ui.preset = Some(preset);
                say(self.greeting().trim_end());
            }
            Err(problems) => say(&problems.to_string()),
        }
    }

    /// Carries out a request, and prints its events, the script's new text and the new time.
    pub(super) fn handle_request(&mut self, request: SessionRequest, say: LineOutput<'_>) {
        let Some(request) = without_clock(request) else {
            return;
        };
        // After practice, the lesson is replayed only to restore the picture on its summary page.
        let is_silent_replay = self.ui.summary_page == SummaryPage::Lesson
            && matches!(request, SessionRequest::RunScriptTo(_));
        let changes_time = changes_time(&request);
        let before = self.live.timeline().position();
        let is_silent = Cell::new(true);
        let say = &mut |text: &str| {
            is_silent.set(false);
            if !is_silent_replay {
                say(text);
            }
        };
        match request {
            SessionRequest::Comparison(_) => say("side by side works only on the screen"),
            SessionRequest::Step => self.step(say),
            request => self.run_request(request, say),
        }
        self.print_script(say);
        let after = self.live.timeline().position();
        let is_problem = self.ui.exercise.is_active() && self.is_asking();
        // An unchanged time is printed only if the line would otherwise get no answer.
        let is_worth_saying = after != before || is_silent.get();
        if changes_time && !is_problem && is_worth_saying {
            say(&format!("It is {}.", after.time));
        }
    }

    /// Prints what the explanation panel would show in the end, and closes it.
    pub(super) fn explain(&mut self, say: LineOutput<'_>) {
        if !self.ui.explanation.is_about_risks {
            self.explain_replica(say);
        }
        self.print_risks(say);
        self.ui.side_panel = SidePanel::Closed;
        self.ui.explanation.restart();
        self.run_request(SessionRequest::Explain(None), say);
    }

    fn explain_replica(&mut self, say: LineOutput<'_>) {
        let snapshot = self.snapshot();
        let selected = self.ui.explained(&snapshot);
        let request = if self.ui.explanation.follows_latest {
            SessionRequest::ExplainLatest(selected)
        } else {
            SessionRequest::Explain(Some(selected))
        };
        self.run_request(request, say);
        self.live.finish_diagnosis();
        let explanation = self.snapshot().diagnosis.explanation.clone();
        say(&explanation.lines.join("\n"));
    }

    /// Steps to the next event that is printed.
    fn step(&mut self, say: LineOutput<'_>) {
        for _ in 0..MAX_SILENT_STEPS {
            let result = self.live.handle(SessionRequest::Step);
            if print_events(&self.live, &mut self.reported_step, say) || result.is_err() {
                return print_result(result, say);
            }
        }
    }

    /// Handles a request and runs until everything that it waits for has happened.
    fn run_request(&mut self, request: SessionRequest, say: LineOutput<'_>) {
        let has_events = matches!(request, SessionRequest::Execute(..));
        let plays_script = match request {
            SessionRequest::NextSentence => true,
            SessionRequest::SkipScriptTo(_) => self.ui.exercise.is_active(),
            _ => false,
        };
        let is_other_run = matches!(request, SessionRequest::ShowBadRun(_));
        if is_other_run {
            self.reported_step = 0;
        }
        let prints_events = !self.would_reveal_answer(&request);
        let result = self.live.handle(request);
        if prints_events && (has_events || plays_script || is_other_run) {
            print_events(&self.live, &mut self.reported_step, say);
        }
        // The events that a jump in time has passed over are not printed.
        self.reported_step = self.live.timeline().position().step;
        print_result(result, say);
        let result = self.live.run_to_completion(1, MAX_STEPS, |live| {
            if prints_events {
                print_events(live, &mut self.reported_step, say);
            }
        });
        // In this mode, time passes only while a command waits for it.
        drop(self.live.handle(SessionRequest::Pause));
        if prints_events && plays_script {
            print_events(&self.live, &mut self.reported_step, say);
        }
        self.reported_step = self.live.timeline().position().step;
        print_result(result, say);

        self.print_verdicts(say);
    }

    /// Prints the verdicts on the step of the script that has just ended, if one has.
    fn print_verdicts(&mut self, say: LineOutput<'_>) {
        let Some(step) = self.live.take_step_result() else {
            return;
        };
        let snapshot = self.snapshot();
        // `print_prompt` reports a failed stage, with its proof.
        if snapshot.script.stage_failure().is_some() {
            return;
        }
        let is_lesson = snapshot.scenario.lesson.is_some();
        for (what, verdict) in step.verdicts {
            say(&match verdict {
                // The claims of a lesson are its author's tests.
                Verdict::Holds if is_lesson => continue,
                Verdict::Holds => format!("{what}: holds"),
                Verdict::Violated(evidence) => {
                    let why = evidence.first().map_or("", |evidence| &*evidence.text);
                    format!("{what}: does not hold: {why}")
                }
                Verdict::Unknown(why) => format!("{what}: unknown: {why}"),
            });
        }
    }

    /// Prints the text of a new script step, or opens its question.
    fn print_script(&mut self, say: LineOutput<'_>) {
        let snapshot = self.snapshot();
        self.ui.on_snapshot(&snapshot);
        // A stage without a script never reaches a new step, but its result must be printed.
        let is_only_ending = snapshot.script.steps == 0 && snapshot.script.stage_ending.is_some();
        if self.reported_script_step == snapshot.script.next && !is_only_ending {
            return;
        }
        self.reported_script_step = snapshot.script.next;
        self.print_prompt(&snapshot, say);
    }

    /// Chooses an entry from the open list, and then from any further lists that the choice opens.
    pub(super) fn choose(
        &mut self,
        name: &str,
        words: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) -> Vec<Effect> {
        let mut effects = Vec::new();
        let mut choices = words
            .split(',')
            .map(str::trim)
            .filter(|word| !word.is_empty());
        let mut choice = choices.next().unwrap_or_default();
        while let Overlay::Choice(_, list) = &mut self.ui.overlay {
            let Some(index) = find_entry(list, choice, name, say) else {
                break;
            };
            list.selected = index;
            effects.extend(self.ui.on_action(Action::Accept, snapshot));
            let is_done = self.ui.status.line.is_some() || !effects.is_empty();
            choice = match choices.next() {
                None if is_done => break,
                next => next.unwrap_or_default(),
            };
        }
        effects
    }

    /// Goes to the verdict or the anomaly that `words` name, or else lists them all.
    pub(super) fn choose_verdict(&mut self, words: &str, snapshot: &Snapshot, say: LineOutput<'_>) {
        self.ui.on_snapshot(snapshot);
        self.ui.status.clear();
        self.ui.open_verdicts(snapshot);
        let effects = self.choose("verdicts", words, snapshot, say);
        self.ui.overlay = Overlay::None;
        if let Some(refusal) = self.ui.status.line.take() {
            say(&refusal.to_string());
        }
        self.run_effects(effects, say);
    }

    /// Runs until the listed condition that `words` name, or else lists the conditions.
    pub(super) fn choose_condition(
        &mut self,
        words: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) {
        let list = FilterList::new(stop_entries(&self.ui.selection, snapshot));
        if let Some(index) = find_entry(&list, words, "run until", say) {
            self.run_entry(list.entries[index].clone(), snapshot, say);
        }
    }
}

/// Prints the events after `reported_step`, the oldest first, and advances it. Returns false if
/// there are none.
fn print_events(live: &LiveSession, reported_step: &mut u64, say: LineOutput<'_>) -> bool {
    let step = live.timeline().position().step;
    let events = live.events_after(mem::replace(reported_step, step));
    // Nothing can be faint here, so the heartbeats of a program are left out.
    let events: Vec<_> = events
        .iter()
        .filter(|event| event.category != EventCategory::RepeatedMessage)
        .collect();
    for event in events.iter().rev() {
        say(&format!("{} {}", event.position.time, event.text));
    }
    !events.is_empty()
}

fn print_result(result: RequestResult, say: LineOutput<'_>) {
    if let Ok(Some(notice)) | Err(notice) = result {
        say(&notice.to_string());
    }
}

/// Returns the equivalent of a request for a session without a clock and a screen, or `None` if it
/// has no meaning there.
fn without_clock(request: SessionRequest) -> Option<SessionRequest> {
    use SessionRequest::{
        CancelReplay, ClearBreakpoint, Comparison, Execute, Frame, Interrupt, Pause, Play, SetSpeed,
    };
    match request {
        Execute(commands, CommandSource::Key(_)) => Some(Execute(commands, CommandSource::Program)),
        SessionRequest::SetBreakpoint(kind) => Some(SessionRequest::SearchAnomaly(kind)),
        Play | Pause | Interrupt | SetSpeed(_) | ClearBreakpoint | Comparison(None)
        | CancelReplay | Frame => None,
        request => Some(request),
    }
}

/// Returns true if the request may move the run in time, so that the answer must give the time.
fn changes_time(request: &SessionRequest) -> bool {
    use SessionRequest::{Comparison, Execute, LeaveSettings, Load, Redo, Restart, Undo};
    !matches!(
        request,
        Execute(..) | Undo | Redo | Comparison(_) | Load(..) | Restart(_) | LeaveSettings { .. }
    )
}

/// Returns the index of the only entry that `words` can mean. Otherwise prints the entries to choose from.
fn find_entry(list: &FilterList, words: &str, command: &str, say: LineOutput<'_>) -> Option<usize> {
    let wanted = words.to_lowercase();
    let is_preset = |entry: &ListEntry| entry.preset().is_some_and(|preset| preset.name == wanted);
    if let [index] = indices_where(list, is_preset)[..] {
        return Some(index);
    }
    if let [index] = indices_where(list, |entry| is_named(entry, &wanted))[..] {
        return Some(index);
    }

    // Entries get numbers only if no label is a number, so that the two cannot be confused.
    let all = indices_where(list, |_| true);
    let is_numbered =
        indices_where(list, |entry| entry.label.trim().parse::<usize>().is_ok()).is_empty();
    if is_numbered
        && let Ok(number) = wanted.parse::<usize>()
        && (1..=all.len()).contains(&number)
    {
        return Some(all[number - 1]);
    }

    let matching = search(&list.entries, &wanted);
    if let [index] = matching[..]
        && !wanted.is_empty()
    {
        return Some(index);
    }

    say(&format!("{command} takes one of these:"));
    print_entries(list, &matching, is_numbered, say);
    None
}

/// Prints the entries at the indices `matching`, or all if there are none. An entry keeps the number
/// that it has in the whole list.
fn print_entries(list: &FilterList, matching: &[usize], is_numbered: bool, say: LineOutput<'_>) {
    let all = indices_where(list, |_| true);
    for (index, number) in all.into_iter().zip(1..) {
        if matching.is_empty() || matching.contains(&index) {
            let entry = &list.entries[index];
            let mut text = format!("{} {}", entry.name().trim(), entry.text.trim());
            if let Some(about) = entry.paragraphs().first() {
                text = format!("{text}; {about}");
            }
            let text = text.trim_start();
            if is_numbered {
                say(&format!("  {number}. {text}"));
            } else {
                say(&format!("  {text}"));
            }
        }
    }
}

/// Returns the indices of the entries, other than headings, for which `matches` is true.
fn indices_where(list: &FilterList, matches: impl Fn(&ListEntry) -> bool) -> Vec<usize> {
    list.entries
        .iter()
        .enumerate()
        .filter(|(_, entry)| !entry.is_heading() && matches(entry))
        .map(|(index, _)| index)
        .collect()
}

/// Returns true if `name`, in lower case, is the entry's label or its text up to the first colon.
fn is_named(entry: &ListEntry, name: &str) -> bool {
    let title = entry.text.split(':').next().unwrap_or_default();
    let is_name = |text: &str| text.trim().to_lowercase() == name;
    !name.is_empty() && (is_name(lesson_name(entry.name())) || is_name(title))
}
