//! The session as lines of text, for screen readers and pipes. Each typed line is answered in
//! plain sentences. Time passes only when a line asks for it, so the same input always gives the
//! same output.
//!
//! ```text
//! > w                          0s ann wrote green at ams (v2)
//! > wait 3s                    2s lon has color=green (v2) ...
//! > status                     At 3s: CONVERGED on color: 1 value over 3 replicas, 0 in flight.
//! ```
//!
//! A line is a command from the module `commands`, an action of the key table, or a phrase that
//! means what it means after `:`. [`Ui`](super::state::Ui) handles the last two as on the screen.

mod cache;
mod commands;
mod contents;
mod course;
mod holder;
mod output;
mod requests;
mod risks;
mod state;

use std::{ops::ControlFlow, path::Path};

use laggard_sim::NodeId;
use laggard_support::text::pluralize;
use laggard_view::{Snapshot, sentences::Headline};

use super::{
    act::LineMeaning,
    keys::{self, Action},
    state::{
        Effect, Launch, ListEntry, ListKind, Overlay, Selection, SidePanel, StatusLine, search,
    },
};
use crate::course::lessons::opening_story;
pub(crate) use cache::cache_steps;
use commands::ReplCommand;
pub(crate) use holder::Holder;
use output::{LineOutput, say_plain_lines};
pub use state::Repl;
pub(crate) use state::{cut_sentences, state_lines};

/// The longest accepted line, in bytes.
const MAX_LINE_LENGTH: usize = 4_096;

impl Repl {
    /// Names the preset and the file of `--program`, for the commands that the session prints and
    /// for `reload`.
    #[must_use]
    pub fn launched(mut self, launch: Launch, program: Option<&Path>) -> Self {
        self.ui = self.ui.with_preset(&launch.preset);
        self.ui.options.launch = Some(launch);
        self.ui.options.program = program.map(Path::to_owned);
        self
    }

    /// Returns the lines that introduce the preset at the start of a session.
    pub fn greeting(&mut self) -> String {
        let snapshot = self.snapshot();
        let clients: Vec<&str> = snapshot
            .view
            .clients
            .iter()
            .map(|client| &*client.name)
            .collect();
        let mut lines = vec![format!(
            "{}. {}. Clients: {}. Seed {}.",
            snapshot.scenario.title.trim_end_matches('.'),
            state::describe_replicas(&snapshot),
            clients.join(", "),
            snapshot.seed.0
        )];
        lines.extend(snapshot.session.replay_warnings.iter().cloned());
        lines.extend(opening_story(&snapshot.scenario));
        lines.extend(commands::describe_name_conflicts(&snapshot));
        if snapshot.playhead.branch_end.time > snapshot.view.position.time {
            lines.push(
                "This is a saved session: wait replays it, and to-latest jumps to its end.".into(),
            );
        } else if snapshot.script.steps > 0 {
            let steps = pluralize(snapshot.script.steps as u64, "step");
            lines.push(format!("It has a script of {steps}: n runs the next one."));
        }
        lines.push("Type help for the commands, status for the state, or quit to end.".into());
        let mut greeting = String::new();
        say_plain_lines(&lines.join("\n"), &mut |line| greeting.extend([line, "\n"]));
        greeting
    }

    /// Executes a line, and passes each line of the answer to `say`. Returns `Break` if the user
    /// quits.
    pub fn execute(&mut self, line: &str, say: LineOutput<'_>) -> ControlFlow<()> {
        let say = &mut |text: &str| say_plain_lines(text, say);
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            return ControlFlow::Continue(());
        }
        if line.len() > MAX_LINE_LENGTH {
            say("that line is too long: help lists the commands");
            return ControlFlow::Continue(());
        }
        let snapshot = self.snapshot();
        let index = self.index.take();
        match ReplCommand::parse(line, self.ui.layer(), &snapshot) {
            ReplCommand::Quit | ReplCommand::Act(Action::Quit, _) => return ControlFlow::Break(()),
            ReplCommand::Status => self.print_status(&snapshot, say),
            ReplCommand::Help => commands::print_help(say),
            ReplCommand::Search(text) => {
                self.ui.selection.on_snapshot(&snapshot);
                let index = self.ui.search_index(&snapshot).into_entries();
                commands::print_results(&index, &search(&index, text), say);
            }
            ReplCommand::Settings => {
                self.ui.selection.on_snapshot(&snapshot);
                state::print_settings(&snapshot, say);
                state::print_session(&self.ui, &snapshot, say);
            }
            ReplCommand::Verdicts(words) => self.choose_verdict(words, &snapshot, say),
            ReplCommand::Phrase(text) => {
                if self.run_phrase(&text, index, &snapshot, say).is_break() {
                    return ControlFlow::Break(());
                }
            }
            ReplCommand::Pick(node) => {
                self.pick(node, &snapshot);
                say(&format!("{} is selected", snapshot.view.replica_name(node)));
            }
            ReplCommand::Why(node) => {
                if let Some(node) = node {
                    self.pick(node, &snapshot);
                    self.explain(say);
                } else {
                    self.run_action(Action::Explain, "", &snapshot, say);
                }
            }
            ReplCommand::Play(risk) => self.play_bad_run(risk, &snapshot, say),
            ReplCommand::Act(action, arguments) => {
                self.run_action(action, arguments, &snapshot, say);
            }
            ReplCommand::Invalid(error) => say(&error.to_string()),
        }
        self.print_goal_progress(&snapshot, say);
        ControlFlow::Continue(())
    }

    /// Prints the progress towards the goal if it has changed since the snapshot `before`.
    fn print_goal_progress(&mut self, before: &Snapshot, say: LineOutput<'_>) {
        let Some(old_progress) = state::describe_attempt(before) else {
            return;
        };
        let after = self.snapshot();
        if let Some(progress) = state::describe_attempt(&after)
            && progress != old_progress
        {
            say(&progress);
        }
    }

    /// Prints the state of the cluster, and the question if one is open.
    fn print_status(&self, snapshot: &Snapshot, say: LineOutput<'_>) {
        // A problem states all that it needs, and the state could give its answer away.
        let is_asking_problem = self.is_asking() && self.ui.exercise.is_active();
        if !is_asking_problem {
            for line in state_lines(snapshot, self.ui.selection.replica) {
                say(&line);
            }
        }
        if self.is_asking() {
            self.print_prompt(snapshot, say);
        }
    }

    /// Selects a replica. The snapshot is applied first, so that the script's selection does not
    /// override this one.
    fn pick(&mut self, node: NodeId, snapshot: &Snapshot) {
        self.ui.on_snapshot(snapshot);
        self.ui.select_replica(node.index());
    }

    /// Carries out an action of the key table with the words that follow it, and prints the
    /// results.
    fn run_action(
        &mut self,
        action: Action,
        arguments: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) {
        if let Some(why) = commands::why_unavailable(action, self.ui.layer()) {
            return say(&why.to_string());
        }
        self.ui.on_snapshot(snapshot);
        let before = self.ui.selection.clone();
        let effects = self.ui.on_action(action, snapshot);
        self.finish_action(action, arguments, effects, &before, snapshot, say);
    }

    /// Carries out a line as the screen would after `:`. There is no preview, so a line that is not
    /// wholly understood only gets a list of candidates.
    fn run_phrase(
        &mut self,
        text: &str,
        old_index: Option<Vec<ListEntry>>,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) -> ControlFlow<()> {
        self.ui.on_snapshot(snapshot);
        let mut index = Vec::new();
        let mut found = Vec::new();
        let meaning = self.ui.exact_meaning(text, snapshot).unwrap_or_else(|| {
            index = old_index.unwrap_or_else(|| self.ui.search_index(snapshot).into_entries());
            found = search(&index, text);
            let first = found.first().map(|at| &index[*at]);
            (self.ui).line_meaning(text, ListKind::Palette, &index, first, snapshot)
        });
        let entry = match meaning {
            LineMeaning::Entry(entry) => entry,
            _ if let Some(words) = text.strip_prefix("run until")
                && !index.is_empty() =>
            {
                self.choose_condition(words.trim(), snapshot, say);
                return ControlFlow::Continue(());
            }
            LineMeaning::FirstResult { is_certain: true } => index.swap_remove(found[0]),
            LineMeaning::FirstResult { .. } | LineMeaning::Unknown(_) | LineMeaning::Refused(_) => {
                say(&match &meaning {
                    LineMeaning::Unknown(why) if found.is_empty() => {
                        format!("{why} (help lists the commands)")
                    }
                    LineMeaning::Unknown(why) | LineMeaning::Refused(why) => why.to_string(),
                    _ => {
                        "That is not a whole command, so nothing was done. You may mean:".to_owned()
                    }
                });
                if !found.is_empty() {
                    commands::print_results(&index, &found, say);
                }
                self.index = (!index.is_empty()).then_some(index);
                return ControlFlow::Continue(());
            }
        };
        if entry.choice.action() == Some(Action::Quit) {
            return ControlFlow::Break(());
        }
        self.run_entry(entry, snapshot, say);
        ControlFlow::Continue(())
    }

    /// Chooses `entry` as Enter does on the screen, unless it needs a screen or a clock.
    fn run_entry(&mut self, entry: ListEntry, snapshot: &Snapshot, say: LineOutput<'_>) {
        if let Some(why) = commands::why_entry_unavailable(&entry) {
            return say(&why);
        }
        let action = entry.choice.action().unwrap_or(Action::Accept);
        let before = self.ui.selection.clone();
        let text = entry.text.clone();
        let mut is_silent = true;
        self.ui.open_list(ListKind::Palette, vec![entry]);
        let effects = self.ui.on_action(Action::Accept, snapshot);
        self.finish_action(action, "", effects, &before, snapshot, &mut |line| {
            is_silent = false;
            say(line);
        });
        // An operation that waits for other replicas has no event yet.
        if is_silent {
            say(&format!("Begun: {text}"));
        }
    }

    /// Gives `arguments` to whatever `action` has opened, runs the effects, and prints the results.
    fn finish_action(
        &mut self,
        action: Action,
        arguments: &str,
        mut effects: Vec<Effect>,
        before: &Selection,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) {
        effects.extend(self.pass_arguments(action, arguments, snapshot, say));
        let replica_before = before.replica;
        let key_before = before.key(snapshot);
        // Close any overlay once the typed line has been handled. Only a question stays open.
        if !self.is_asking() {
            self.ui.overlay = Overlay::None;
        }

        let key = self.ui.selection.key(snapshot);
        self.run_effects(effects, say);
        // A new key has its name only after the effects.
        if key != key_before && key != snapshot.focus.key {
            say(&format!(
                "the key is {}",
                self.snapshot().view.key_name(key)
            ));
        }
        self.print_panels(action, snapshot, say);
        self.print_selection(action, replica_before, say);
        if let Some(status) = self.ui.status.line.take() {
            say(&status.to_string());
        }
    }

    /// Prints what the screen would show after `action`: the hint of a stage, a summary page, an
    /// explanation or the marked answer.
    fn print_panels(&mut self, action: Action, snapshot: &Snapshot, say: LineOutput<'_>) {
        if action == Action::NextSentence && snapshot.stage_hint().is_some() {
            self.print_prompt(snapshot, say);
        }
        self.print_summary(say);
        if self.ui.side_panel == SidePanel::Explanation {
            self.explain(say);
        }
        if matches!(
            action,
            Action::Answer(_) | Action::MoreHands | Action::FewerHands
        ) {
            self.print_marked_answer(say);
        }
    }

    /// Prints the state of the picked link, or else the replica that `action` has selected.
    fn print_selection(&mut self, action: Action, replica_before: NodeId, say: LineOutput<'_>) {
        let selects = matches!(
            action,
            Action::Pick(_) | Action::Left | Action::Right | Action::Up | Action::Down
        );
        let replica = self.ui.selection.replica;
        if let Some(link) = self.ui.selection.link {
            // The state of the link says more than the confirmation of its change.
            let is_refused = matches!(self.ui.status.line, Some(StatusLine::Refused(_)));
            if action != Action::Undo && !is_refused {
                self.ui.status.line = None;
            }
            let Headline { lead, rest } = self
                .snapshot()
                .captions()
                .caption_of_link(link.from, link.to)
                .into();
            say(format!("{lead} {rest}").trim_end());
        } else if selects || (replica != replica_before && !self.is_asking()) {
            say(&format!(
                "{} is selected",
                self.snapshot().view.replica_name(replica)
            ));
        }
    }

    /// Enters `arguments` into the prompt or the list that `action` has opened.
    fn pass_arguments(
        &mut self,
        action: Action,
        arguments: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) -> Vec<Effect> {
        let name = keys::name_of(action);
        let mut effects = Vec::new();
        match &self.ui.overlay {
            Overlay::Prompt(prompt) if arguments.is_empty() => {
                say(&format!("{name} takes words: {}", prompt.kind.usage()));
            }
            Overlay::Prompt(_) => {
                effects.extend(self.ui.type_text(arguments, snapshot));
                effects.extend(self.ui.on_action(Action::Accept, snapshot));
            }
            Overlay::Choice(..) => effects.extend(self.choose(name, arguments, snapshot, say)),
            Overlay::None | Overlay::Question => {}
        }
        effects
    }

    fn print_marked_answer(&self, say: LineOutput<'_>) {
        let question = &self.ui.question;
        let Some(marked) = question.marked else {
            return;
        };
        let letter = laggard_practice::letter(marked.into());
        if question.hands.iter().all(|count| *count == 0) {
            return say(&format!("Your answer is {letter}."));
        }
        let count = question
            .hands
            .get(usize::from(marked))
            .copied()
            .unwrap_or(0);
        let hands = pluralize(count.into(), "hand");
        say(&format!("{letter} is marked: {hands}"));
    }
}

#[cfg(test)]
mod tests;
