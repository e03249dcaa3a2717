//! Requests to the laboratory, which runs as fast as it can, and what the answer says of them.
//!
//! Where the screen opens a list, the line itself chooses: by the label of an entry, its number, or words that only one entry has.
//! Commas separate several choices for a list that opens another one or stays open.
//!
//! ```text
//! > partition-link nyc
//! > messages 1, drop
//! > groups lon, nyc, partition
//! ```

use std::{cell::Cell, mem, sync::Arc};

use laggard_lab::{
    Laboratory, LaboratoryRequest, RequestResult, Snapshot, TimePrecision, sentences::LUCK_OFFER,
};
use laggard_run::{CommandSource, check::Verdict, script::LessonPrompt};

use super::state::{LineOutput, Repl};
use crate::{
    presets::find_preset,
    tui::{
        registry::Action,
        save,
        settings::{SettingId, TurnDirection},
        ui::{
            Effect, FilterList, ListChoice, ListEntry, Overlay, Prompt, PromptKind, SidePanel,
            stop_entries, stop_request,
        },
    },
};

/// Steps that one request may take.
const MAX_STEPS: usize = 2_000_000;
/// Steps without a printed event, such as a message sent, that `step` passes over.
const MAX_SILENT_STEPS: usize = 256;

impl Repl {
    pub(super) fn run_effects(&mut self, effects: Vec<Effect>, say: LineOutput<'_>) {
        for effect in effects {
            match effect {
                Effect::Request(request) => self.handle_request(request, say),
                Effect::OpenPreset(preset) => match find_preset(&preset) {
                    Ok(scenario) => {
                        let seed = scenario.seed;
                        *self = Self::new(Arc::new(scenario), seed);
                        say(self.greeting().trim_end());
                    }
                    Err(problems) => say(&problems.to_string()),
                },
                Effect::SaveSession => {
                    say(&save::session(&self.snapshot()).unwrap_or_else(|error| error.to_string()));
                }
                Effect::Copy { text, .. } => say(&text),
                // The others are for the screen.
                _ => {}
            }
        }
    }

    pub(super) fn handle_request(&mut self, request: LaboratoryRequest, say: LineOutput<'_>) {
        let Some(request) = without_clock(request) else {
            return;
        };
        let changes_time = changes_time(&request);
        let before = self.laboratory.timeline().position();
        let is_silent = Cell::new(true);
        let say = &mut |text: &str| {
            is_silent.set(false);
            say(text);
        };
        match request {
            LaboratoryRequest::Comparison(_) => say("side by side is for the screen"),
            LaboratoryRequest::Step => self.step(say),
            LaboratoryRequest::ToggleLuckCurve => self.print_luck_curve(say),
            request => self.run_request(request, say),
        }
        self.print_script(say);
        let after = self.laboratory.timeline().position();
        if changes_time && (after != before || is_silent.get()) {
            say(&format!("It is {}.", after.at));
        }
    }

    /// Prints the whole explanation of the selected replica, and closes it.
    pub(super) fn explain(&mut self, say: LineOutput<'_>) {
        let about = (self.ui.selection.replica, self.snapshot().focus);
        let request = if self.ui.explanation.follows_latest {
            LaboratoryRequest::ExplainLatest(about.0, about.1)
        } else {
            LaboratoryRequest::Explain(Some(about))
        };
        self.ui.side_panel = SidePanel::Closed;
        self.run_request(request, say);
        self.laboratory.finish_diagnosis();
        let explanation = self.snapshot().explanation.clone();
        say(&explanation.lines.join("\n"));
        if explanation.is_about_anomaly {
            say(LUCK_OFFER);
        }
        self.run_request(LaboratoryRequest::Explain(None), say);
    }

    /// Prints the curve of the last anomaly. There is no picture to hide, so a curve gives way to the new one.
    fn print_luck_curve(&mut self, say: LineOutput<'_>) {
        if self.snapshot().luck_curve.is_some() {
            self.run_request(LaboratoryRequest::ToggleLuckCurve, say);
        }
        self.run_request(LaboratoryRequest::ToggleLuckCurve, say);
        self.laboratory.finish_lanes();
        if let Some(curve) = &self.snapshot().luck_curve {
            say(&curve.sentences().join("\n"));
        }
    }

    /// Does what a prompt of the screen does with this text.
    pub(super) fn accept(
        &mut self,
        kind: PromptKind,
        text: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) {
        match Prompt::new(kind, text.into()).effects(&self.ui.selection, snapshot) {
            Ok(effects) => self.run_effects(effects, say),
            Err(why) => say(&why),
        }
    }

    /// Steps to the next event that is printed.
    fn step(&mut self, say: LineOutput<'_>) {
        for _ in 0..MAX_SILENT_STEPS {
            let result = self.laboratory.handle(LaboratoryRequest::Step);
            if print_events(&self.laboratory, &mut self.reported_step, say) || result.is_err() {
                return print_result(result, say);
            }
        }
    }

    /// Handles a request and runs until everything that it waits for has happened.
    fn run_request(&mut self, request: LaboratoryRequest, say: LineOutput<'_>) {
        let has_events = matches!(
            request,
            LaboratoryRequest::Execute(..) | LaboratoryRequest::NextStep
        );
        let result = self.laboratory.handle(request);
        if has_events {
            print_events(&self.laboratory, &mut self.reported_step, say);
        }
        // After a jump in time, the events on the way are not news.
        self.reported_step = self.laboratory.timeline().position().step;
        print_result(result, say);
        let result = self
            .laboratory
            .run_to_completion(1, MAX_STEPS, |laboratory| {
                print_events(laboratory, &mut self.reported_step, say);
            });
        print_result(result, say);
        for (what, verdict) in self
            .laboratory
            .take_step_result()
            .into_iter()
            .flat_map(|done| done.verdicts)
        {
            say(&match verdict {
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
        if mem::replace(&mut self.reported_script_step, snapshot.script.next)
            == snapshot.script.next
        {
            return;
        }
        match snapshot.script.said {
            None => {}
            Some(LessonPrompt::Text(text)) => say(&text),
            Some(LessonPrompt::Question { question, choices }) => {
                say(&format!("Question: {question}"));
                for choice in choices {
                    say(&format!("  {}: {}", choice.letter, choice.text));
                }
                say(
                    "A letter marks an answer, reveal shows what happens, close leaves the question.",
                );
            }
        }
    }

    /// Chooses from the open list, and from those that it opens.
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

    pub(super) fn run_until(&mut self, condition: &str, snapshot: &Snapshot, say: LineOutput<'_>) {
        if [" holds ", " lacks "]
            .iter()
            .any(|verb| condition.contains(verb))
        {
            return self.accept(PromptKind::Until, condition, snapshot, say);
        }
        let mut entries = stop_entries(&self.ui.selection, snapshot);
        // There is no clock to stop, and the line itself says what a replica must hold.
        entries.retain(|entry| matches!(entry.choice, ListChoice::Until(Some(_))));
        let list = FilterList::new(entries);
        if let Some(index) = find_entry(&list, condition, "run until", say)
            && let ListChoice::Until(condition) = &list.entries[index].choice
        {
            self.handle_request(stop_request(condition.clone()), say);
        }
    }

    /// `set loss 5%`, `set read repair next`.
    pub(super) fn change_setting(
        &mut self,
        setting: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) {
        let parse = |setting_id: &SettingId| {
            let name = setting_id.name().trim();
            let value = setting
                .strip_prefix(name)
                .filter(|rest| rest.is_empty() || rest.starts_with(' '))?;
            Some((*setting_id, name, value.trim()))
        };
        let usage = "set takes a setting and a value, such as set loss 5% or set read repair next; settings lists them";
        let longest = SettingId::ALL
            .iter()
            .filter_map(parse)
            .max_by_key(|(_, name, _)| name.len());
        let Some((setting_id, name, value)) = longest else {
            return say(usage);
        };
        let command = match (setting_id.state(snapshot), setting_id.parser()) {
            (Err(why), _) => Err(format!("{name}: {why}")),
            (Ok(state), _) if value == "next" => {
                let next = state.command_for(TurnDirection::Cycle).cloned();
                next.ok_or_else(|| format!("{name}: only a preset sets it, before the run begins"))
            }
            (Ok(_), Some(parser)) => (parser.parse)(value, snapshot),
            (Ok(_), None) => Err(format!("{name} goes from value to value: set {name} next")),
        };
        match command {
            Ok(it) => self.handle_request(
                LaboratoryRequest::Execute(vec![it], CommandSource::Program),
                say,
            ),
            Err(why) => say(&why),
        }
    }
}

/// Prints the events after `reported_step`, the oldest first. False if there are none.
fn print_events(laboratory: &Laboratory, reported_step: &mut u64, say: LineOutput<'_>) -> bool {
    let step = laboratory.timeline().position().step;
    let events = laboratory.events_after(mem::replace(reported_step, step));
    let precision = TimePrecision::of(events.iter().map(|event| event.at.at));
    for event in events.iter().rev() {
        say(&format!("{} {}", precision.format(event.at.at), event.text));
    }
    !events.is_empty()
}

fn print_result(result: RequestResult, say: LineOutput<'_>) {
    if let Ok(Some(notice)) | Err(notice) = result {
        say(&notice.to_string());
    }
}

/// The request that has the same meaning without clock, keys and pictures, if there is one.
fn without_clock(request: LaboratoryRequest) -> Option<LaboratoryRequest> {
    use LaboratoryRequest::{
        CancelReplay, ClearBreakpoint, Comparison, Execute, Frame, Pause, Play, SetSpeed,
    };
    match request {
        Execute(commands, CommandSource::Key(_)) => Some(Execute(commands, CommandSource::Program)),
        LaboratoryRequest::SetBreakpoint(kind) => Some(LaboratoryRequest::SearchAnomaly(kind)),
        Play | Pause | SetSpeed(_) | ClearBreakpoint | Comparison(None) | CancelReplay | Frame => {
            None
        }
        request => Some(request),
    }
}

/// True if the answer must say what time it is.
fn changes_time(request: &LaboratoryRequest) -> bool {
    use LaboratoryRequest::{Comparison, Execute, Load, Redo, Undo};
    !matches!(
        request,
        Execute(..) | Undo | Redo | Comparison(_) | Load(..)
    )
}

/// The index of the only entry that `words` can mean. Otherwise prints the entries to choose from.
fn find_entry(list: &FilterList, words: &str, command: &str, say: LineOutput<'_>) -> Option<usize> {
    let entries = || {
        list.entries
            .iter()
            .enumerate()
            .filter(|(_, entry)| !entry.is_heading())
    };
    let wanted = words.to_lowercase();
    let find = |matches: &dyn Fn(&ListEntry) -> bool| -> Vec<usize> {
        entries()
            .filter(|(_, entry)| matches(entry))
            .map(|(index, _)| index)
            .collect()
    };
    let equals = |text: &str| !wanted.is_empty() && text.trim().to_lowercase() == wanted;
    let named = find(&|entry| {
        equals(&entry.label) || equals(entry.text.split(':').next().unwrap_or_default())
    });
    if let [index] = named[..] {
        return Some(index);
    }
    // Labels that are numbers are not the numbers of the entries.
    let is_numbered = entries().all(|(_, entry)| entry.label.trim().parse::<usize>().is_err());
    let number = wanted.parse::<usize>().ok().filter(|_| is_numbered);
    if let Some((index, _)) = number.and_then(|number| entries().nth(number.checked_sub(1)?)) {
        return Some(index);
    }
    let found = find(&|entry| entry.match_rank(&wanted).is_some());
    if let [index] = found[..]
        && !wanted.is_empty()
    {
        return Some(index);
    }
    say(&format!("{command} takes one of these:"));
    for ((index, entry), number) in entries().zip(1..) {
        if found.is_empty() || found.contains(&index) {
            let number = if is_numbered {
                format!("{number}. ")
            } else {
                String::new()
            };
            say(&format!(
                "  {number}{} {}",
                entry.label.trim(),
                entry.text.trim()
            ));
        }
    }
    None
}
