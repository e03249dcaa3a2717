//! The laboratory in plain lines, for screen readers and pipes. Each line gets an answer in sentences, without colours and
//! positions. There is no clock: time passes only where a line lets it, so the same lines always get the same answers.
//!
//! ```text
//! > w                          0s ann wrote green at ams (v2)
//! > wait 3s                    2s lon has color=green (v2) ...
//! > status                     At 3s: CONVERGED on color: 1 value over 3 replicas, 0 in flight.
//! ```
//!
//! A line is a command of `words`, or an action of the registry: [`Ui`](super::ui::Ui) does the same with it as for a key on the
//! screen.

mod ask;
mod state;
mod words;

use std::ops::ControlFlow;

use laggard_lab::{LaboratoryRequest, Snapshot};
use laggard_preset::problem::quoted;
use laggard_run::check::pluralize;
use laggard_sim::NodeId;
pub use state::Repl;
pub(super) use state::print_status;
use state::{LineOutput, to_plain_text};
use words::ReplCommand;

use super::{
    registry::{self, Action},
    ui::{Overlay, SidePanel},
};

/// In bytes.
const MAX_LINE_LENGTH: usize = 4_096;

impl Repl {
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
        lines.extend(words::describe_name_conflicts(&snapshot));
        if snapshot.end.at > snapshot.view.position.at {
            lines.push(
                "A saved session: wait lets it happen again, to-latest goes to its end.".into(),
            );
        } else if snapshot.script.steps > 0 {
            let steps = pluralize(snapshot.script.steps as u64, "step");
            lines.push(format!("It has a script of {steps}: n does the next."));
        }
        lines.extend(state::describe_challenge(&snapshot));
        lines.extend(state::describe_attempt(&snapshot));
        lines.push("help tells what can be said, status how things stand, quit ends.".into());
        lines
            .iter()
            .map(|line| to_plain_text(line) + "\n")
            .collect()
    }

    /// Executes a line. `say` gets the answer, one sentence a line. Breaks if the user quits.
    pub fn execute(&mut self, line: &str, say: LineOutput<'_>) -> ControlFlow<()> {
        let say = &mut |text: &str| text.lines().for_each(|line| say(&to_plain_text(line)));
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            return ControlFlow::Continue(());
        }
        if line.len() > MAX_LINE_LENGTH {
            say("that line is too long: help tells what can be said");
            return ControlFlow::Continue(());
        }
        let snapshot = self.snapshot();
        match ReplCommand::parse(line, self.ui.layer(), &snapshot) {
            ReplCommand::Quit | ReplCommand::Act(Action::Quit, _) => return ControlFlow::Break(()),
            ReplCommand::Status => {
                print_status(&snapshot, &self.ui, say);
            }
            ReplCommand::Help => words::print_help(say),
            ReplCommand::Settings => state::print_settings(&snapshot, say),
            ReplCommand::Wait(span) => self.handle_request(LaboratoryRequest::Wait(span), say),
            ReplCommand::RunUntil(condition) => self.run_until(condition, &snapshot, say),
            ReplCommand::Set(setting) => self.change_setting(setting, &snapshot, say),
            ReplCommand::Pick(node) => {
                self.pick(node, &snapshot);
                say(&format!("{} is selected", snapshot.replica_name(node)));
            }
            ReplCommand::Why(node) => {
                if let Some(node) = node {
                    self.pick(node, &snapshot);
                    self.explain(say);
                } else {
                    self.run_action(Action::Explain, "", &snapshot, say);
                }
            }
            ReplCommand::Act(action, arguments) => {
                self.run_action(action, arguments, &snapshot, say);
            }
            ReplCommand::Unknown(help) => say(&help),
        }
        if let Some(before) = state::describe_attempt(&snapshot)
            && let Some(now) =
                state::describe_attempt(&self.snapshot()).filter(|now| *now != before)
        {
            say(&now);
        }
        ControlFlow::Continue(())
    }

    /// The choice comes after everything that the script has selected so far.
    fn pick(&mut self, node: NodeId, snapshot: &Snapshot) {
        self.ui.on_snapshot(snapshot);
        self.ui.select_replica(node.index());
    }

    fn run_action(
        &mut self,
        action: Action,
        arguments: &str,
        snapshot: &Snapshot,
        say: LineOutput<'_>,
    ) {
        if let Some(why) = words::why_unavailable(action, self.ui.layer()) {
            return say(&why);
        }
        let action = match action {
            Action::Write if !arguments.is_empty() => Action::WriteTyped,
            Action::Read if !arguments.is_empty() => Action::ReadTyped,
            action => action,
        };
        let name = registry::entry(action).map_or("that", |entry| entry.name);
        let before = self.ui.selection.replica;
        let key_before = self.ui.selection.key(snapshot);
        self.ui.on_snapshot(snapshot);
        let mut effects = self.ui.on_action(action, snapshot);
        match &self.ui.overlay {
            Overlay::Prompt(prompt) if arguments.is_empty() => {
                say(&format!("{name} takes words: {}", prompt.kind.usage()));
            }
            Overlay::Prompt(_) => {
                effects.extend(self.ui.type_text(arguments, snapshot));
                effects.extend(self.ui.on_action(Action::Accept, snapshot));
            }
            Overlay::Choice(..) => effects.extend(self.choose(name, arguments, snapshot, say)),
            Overlay::None | Overlay::Question if arguments.is_empty() => {}
            Overlay::None | Overlay::Question => {
                say(&format!(
                    "{name} takes no words: {} was not heeded",
                    quoted(arguments)
                ));
            }
        }
        // Only a question stays open after its line.
        if !matches!(self.ui.overlay, Overlay::Question) {
            self.ui.overlay = Overlay::None;
        }
        let key = self.ui.selection.key(snapshot);
        if key != key_before && key != snapshot.focus {
            say(&format!("the key is {}", snapshot.key_name(key)));
        }
        self.run_effects(effects, say);
        if self.ui.side_panel == SidePanel::Explanation {
            self.explain(say);
        }
        if let (Action::Answer(_) | Action::MoreHands | Action::FewerHands, Some(marked)) =
            (action, self.ui.question.marked)
        {
            let hands = self
                .ui
                .question
                .hands
                .get(usize::from(marked))
                .copied()
                .unwrap_or(0);
            let letter = char::from(b'a' + marked.min(4));
            say(&format!(
                "{letter} is marked: {}",
                pluralize(hands.into(), "hand")
            ));
        }
        let selects = matches!(
            action,
            Action::Pick(_) | Action::Left | Action::Right | Action::Up | Action::Down
        );
        if selects || self.ui.selection.replica != before {
            say(&format!(
                "{} is selected",
                self.snapshot().replica_name(self.ui.selection.replica)
            ));
        }
        if let Some(status) = self.ui.status.line.take() {
            say(&status.to_string());
        }
    }
}

#[cfg(test)]
mod tests;
