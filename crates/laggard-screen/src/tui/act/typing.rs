//! Handles the keys in a prompt or a list, and carries out the input that the user accepts.

use std::mem;

use laggard_preset::settings::{InvalidSteps, Restart};
use laggard_session::SessionRequest;
use laggard_sim::{KeyId, action::Command};
use laggard_support::text::capitalize;
use laggard_term::guard::MouseCapture;
use laggard_view::{
    Snapshot,
    sentences::{Headline, Refusal},
};
use laggard_widgets::members::numbered_replica;

use crate::tui::{
    keys::Action,
    settings::RestartPlan,
    state::{
        ActionResult, Effect, ListChoice, ListKind, Overlay, Prompt, PromptKind, SettingRow,
        SidePanel, StatusLine, TARGETS, Target, Toggle, Ui, key_source, refusal, request_from_key,
        stop_request,
    },
};

impl Ui {
    /// Types into the open prompt or the filter of the open list.
    pub fn type_text(&mut self, text: &str, snapshot: &Snapshot) -> Vec<Effect> {
        // The key that opens help also closes it, unless the user has begun to search.
        if self.overlay.shows_help_page() && text == "?" {
            return self.close();
        }
        // Each sequence of keys that the first page suggests begins with the number of a replica.
        if self.overlay.shows_help_page()
            && let Ok(number @ 1..=9) = text.parse()
            && numbered_replica(number, snapshot).is_ok()
        {
            let mut effects = self.on_action(Action::Close, snapshot);
            if !self.overlay.is_open() {
                effects.extend(self.on_action(Action::Pick(number), snapshot));
            }
            return effects;
        }
        // The user has not opened the menu of the course, so `:` must work as on any first screen.
        if let Overlay::Choice(ListKind::Course, list) = &self.overlay
            && !list.is_filtered()
            && let Some(line) = text.strip_prefix(':')
        {
            self.overlay = Overlay::None;
            let mut effects = self.on_action(Action::Palette, snapshot);
            if !line.is_empty() {
                effects.extend(self.type_text(line, snapshot));
            }
            return effects;
        }
        match &mut self.overlay {
            Overlay::Prompt(prompt) => {
                prompt.insert(text);
                self.filter_as_typed();
                self.refilter(snapshot);
            }
            Overlay::Choice(ListKind::Messages, list) if list.filter().is_empty() => {
                if text != "/" {
                    return self
                        .apply_fault_key(text, snapshot)
                        .unwrap_or_else(|why| self.refuse_action(why));
                }
                // A blank begins the search, and still matches every entry.
                list.type_text(" ");
            }
            Overlay::Choice(_, list) => {
                list.type_text(text);
                self.status.clear();
                self.read_typed_line(snapshot);
            }
            Overlay::None | Overlay::Question => return self.refuse_action(Refusal::NothingTyped),
        }
        Vec::new()
    }

    /// Goes from the first page of help to its full list. Returns false if that page was not open.
    fn leave_help_page(&mut self) -> bool {
        let was_on_page = self.overlay.shows_help_page();
        if let Some(list) = self.overlay.list_of(ListKind::Help) {
            list.has_had_input = true;
        }
        was_on_page
    }

    pub(super) fn edit(&mut self, action: Action, snapshot: &Snapshot) -> ActionResult {
        let was_on_help_page = self.leave_help_page();
        // The first key only reveals the top of the list, but End also goes to its end.
        if was_on_help_page && action != Action::ToLast {
            return Ok(Vec::new());
        }
        match &mut self.overlay {
            Overlay::Prompt(prompt) if action == Action::Complete => prompt.complete(snapshot),
            Overlay::Prompt(prompt) => prompt.edit_by(action),
            Overlay::Choice(_, list) => list.edit_by(action),
            Overlay::None | Overlay::Question => return Err(Refusal::NothingTyped),
        }
        self.read_typed_line(snapshot);
        self.filter_as_typed();
        self.refilter(snapshot);
        Ok(Vec::new())
    }

    /// Arrow keys move in an open prompt or list, and otherwise select a replica.
    pub(super) fn navigate(&mut self, action: Action, snapshot: &Snapshot) -> ActionResult {
        if matches!(self.overlay, Overlay::Prompt(_))
            && !matches!(action, Action::Left | Action::Right)
        {
            return Err(Refusal::SingleLine);
        }
        if self.overlay.is_typing() {
            return self.edit(action, snapshot);
        }

        let keys = snapshot.view.keys.len();
        let count = snapshot.view.replicas.len();
        match action {
            Action::Client => Ok(self.next_client(snapshot)),
            Action::NextKey if keys < 2 => Err(Refusal::SingleKey),
            Action::NextKey => {
                self.explanation.restart();
                let next = KeyId::at((snapshot.focus.key.index() + 1) % keys);
                self.selection.choose_key(next, snapshot);
                Ok(Vec::new())
            }
            Action::Pick(number) => {
                Ok(self.go_to_replica(numbered_replica(number, snapshot)?.index(), snapshot))
            }
            arrow => {
                let next = self
                    .frame
                    .neighbour(self.selection.replica.index(), count, arrow);
                Ok(self.go_to_replica(next, snapshot))
            }
        }
    }

    /// Closes the prompt or list and carries out the user's input. If the input is refused, the
    /// prompt or list opens again.
    pub(super) fn accept(&mut self, snapshot: &Snapshot) -> ActionResult {
        if self.leave_help_page() {
            return Ok(Vec::new());
        }
        match mem::take(&mut self.overlay) {
            Overlay::Prompt(prompt) => {
                let result = self.accept_prompt(&prompt, snapshot);
                if result.is_err() {
                    self.overlay = Overlay::Prompt(prompt);
                }
                result
            }
            Overlay::Choice(kind, list) => {
                let choice = list.selected_choice();
                let covers_question = list.covers_question;
                if choice.keeps_list_open() {
                    self.overlay = Overlay::Choice(kind, list);
                }
                self.choose(choice, covers_question, snapshot)
            }
            closed @ (Overlay::None | Overlay::Question) => {
                self.overlay = closed;
                Err(Refusal::NothingTyped)
            }
        }
    }

    fn accept_prompt(&mut self, prompt: &Prompt, snapshot: &Snapshot) -> ActionResult {
        if let PromptKind::Setting(setting) = prompt.kind
            && let Some(parser) = setting.parser
        {
            let change = (parser.parse)(prompt.text().trim(), snapshot.setting_context());
            return self.change_setting(change.map_err(refusal)?.into(), snapshot);
        }
        if prompt.kind == PromptKind::Filter {
            return Ok(Vec::new());
        }
        let (action, commands) = prompt
            .commands(&self.selection, snapshot)
            .map_err(refusal)?;
        Ok(self.submit_typed(action, commands, snapshot))
    }

    /// Sends typed commands, and shows the key of their operation, so that it is visible.
    fn submit_typed(
        &mut self,
        action: Action,
        commands: Vec<Command>,
        snapshot: &Snapshot,
    ) -> Vec<Effect> {
        self.close_settings();
        if let Some(Command::Submit(operation)) = commands.last() {
            self.selection.choose_key(operation.key, snapshot);
        }
        let effects = request_from_key(action, commands);
        self.note_operation(&effects, snapshot);
        effects
    }

    /// Selects what a typed line has named.
    fn select(&mut self, target: Target, snapshot: &Snapshot) {
        if let Some(node) = target.replica {
            self.select_replica(node.index());
        }
        if let Some(key) = target.key {
            self.selection.choose_key(key, snapshot);
        }
        if let Some(client) = target.client {
            self.selection.choose_client(client);
        }
    }

    /// Carries out the selected entry of a list that has just been closed.
    fn choose(
        &mut self,
        choice: ListChoice,
        covers_question: bool,
        snapshot: &Snapshot,
    ) -> ActionResult {
        let request = |request| vec![Effect::Request(request)];
        Ok(match choice {
            ListChoice::Action(action) | ListChoice::Unavailable(action) => {
                if covers_question {
                    self.back_to_question();
                }
                vec![Effect::Action(action)]
            }
            ListChoice::Branch(index) => request(SessionRequest::Switch(index)),
            ListChoice::Moment(at, node) => {
                self.selection.replica = node;
                request(SessionRequest::SeekAnomaly(at))
            }
            ListChoice::Verdicts => self.open_verdicts(snapshot),
            ListChoice::Risks(risk) => self.ask_risks(risk, snapshot)?,
            ListChoice::Replay => [
                SessionRequest::Seek(snapshot.run().beginning()),
                SessionRequest::Play,
            ]
            .map(Effect::Request)
            .into(),
            ListChoice::Term(term) => self.define(term.name, term.meaning, covers_question),
            ListChoice::Note(name, text) => self.define(name, text, covers_question),
            ListChoice::Game => vec![Effect::OpenGame],
            ListChoice::Until(condition) => request(stop_request(condition)),
            ListChoice::Message(id) => self.open_message_faults(id, snapshot)?,
            ListChoice::CacheMessage(message) => self.open_cache_faults(&message, snapshot)?,
            ListChoice::Plan(action, plan) => {
                self.close_settings();
                self.execute(action, plan, snapshot)
            }
            ListChoice::Promotion(method) => self.promote_by(method, snapshot),
            ListChoice::Admin(order) => request_from_key(
                Action::RepairNow,
                vec![Command::Admin(self.selection.replica, order)],
            ),
            ListChoice::Compare(other) => self.compare_with(other),
            ListChoice::Copy { what, text } => vec![Effect::Copy {
                what: what.into(),
                text,
            }],
            ListChoice::Lesson(name) => vec![Effect::OpenPreset(name)],
            ListChoice::Preset(name) => vec![Effect::OpenPreset(name.into())],
            ListChoice::Group(first) => {
                if covers_question {
                    self.back_to_question();
                }
                self.open_group(first, snapshot)
            }
            ListChoice::At(target, None) => {
                self.select(target, snapshot);
                match target.client {
                    Some(_) => self.confirm_client(snapshot),
                    None => self.go_to_replica(self.selection.replica.index(), snapshot),
                }
            }
            ListChoice::At(target, Some(choice)) if choice.action() == Some(Action::Explain) => {
                self.select(target, snapshot);
                self.explain_target(target, snapshot)
            }
            ListChoice::At(target, Some(choice)) => {
                self.select(target, snapshot);
                // If the user has named the replica, no route may choose another.
                self.selection.is_routed &= target.replica.is_none();
                self.choose(*choice, covers_question, snapshot)?
            }
            ListChoice::Link(link, action) => {
                let mut effects = self.pick_link(link.from, link.to)?;
                effects.extend((action != Action::PickLink).then_some(Effect::Action(action)));
                effects
            }
            ListChoice::Submit(action, commands) => self.submit_typed(action, commands, snapshot),
            ListChoice::Wait(span) => request(SessionRequest::Wait(span)),
            ListChoice::RunUntil(condition, key) => {
                request(SessionRequest::RunUntil(condition, key))
            }
            ListChoice::NewRun(restart, settings) => {
                let plan = self.plan_or_offer(&restart, &settings, snapshot)?;
                plan.map_or_default(|plan| self.begin_run_with(plan, settings, snapshot))
            }
            ListChoice::RunWithoutSteps(restart, settings) => {
                self.begin_run_with(plan_without_steps(&restart, snapshot)?, settings, snapshot)
            }
            ListChoice::RunWithoutScript(restart, settings) => {
                self.begin_run_with(plan_without_script(&restart, snapshot)?, settings, snapshot)
            }
            ListChoice::Value(setting, name) => self.set_value(setting, &name, snapshot)?,
            ListChoice::Setting(row) => {
                self.show_setting(row);
                Vec::new()
            }
            ListChoice::ResumeLesson { lesson, next_step } => {
                vec![
                    Effect::OpenPreset(lesson),
                    Effect::Request(SessionRequest::RunScriptTo(next_step)),
                ]
            }
            ListChoice::Refused(why) => return Err(why),
            ListChoice::Heading => return Err(Refusal::NoMatch),
            option => self.set_option(&option),
        })
    }

    /// Begins a new run that also has the given settings.
    fn begin_run_with(
        &mut self,
        mut plan: RestartPlan,
        settings: Vec<Command>,
        snapshot: &Snapshot,
    ) -> Vec<Effect> {
        plan.run.commands.extend(settings);
        // The next change of a setting is an action of its own.
        let leave = SessionRequest::LeaveSettings { back_to: None };
        [self.begin_run(plan, snapshot), leave]
            .map(Effect::Request)
            .into()
    }

    /// Lets the caption explain `name` until the next key.
    fn define(&mut self, name: &str, meaning: &str, covers_question: bool) -> Vec<Effect> {
        if covers_question {
            self.back_to_question();
        }
        self.side_panel = SidePanel::Closed;
        let headline = Headline::new(format!("{}:", capitalize(name)), meaning);
        self.status.line = Some(StatusLine::Definition(headline));
        Vec::new()
    }

    /// Carries out an entry of the palette that changes an option of the screen.
    fn set_option(&mut self, choice: &ListChoice) -> Vec<Effect> {
        match *choice {
            ListChoice::View(view) => self.show_view(view),
            ListChoice::Routed(is_routed) => {
                self.selection.is_routed = is_routed;
                self.confirm(format!(
                    "{}: {}",
                    SettingRow::Target.name(),
                    TARGETS[usize::from(is_routed)]
                ))
            }
            ListChoice::Theme(kind) => self.set_theme(kind),
            ListChoice::Picture(drawing) => self.show_picture(drawing),
            ListChoice::Motion(motion) => {
                self.options.motion = motion;
                self.confirm(format!("motion {}: {}", motion.name(), motion.doc()))
            }
            ListChoice::Remote(remote) => {
                self.options.remote = remote;
                self.confirm(match remote {
                    Toggle::On => {
                        "presenter's remote: PageDown forward, PageUp back, . and b pause"
                    }
                    Toggle::Off => "presenter's remote: off",
                })
            }
            ListChoice::Mouse(mouse) => {
                self.options.mouse = mouse;
                self.status.show(match mouse {
                    MouseCapture::On => "mouse on: click to select, turn the wheel to scroll",
                    MouseCapture::Off => "mouse off: the terminal handles it",
                });
                vec![Effect::Mouse(mouse)]
            }
            _ => Vec::new(),
        }
    }
}

fn plan_without_steps(restart: &Restart, snapshot: &Snapshot) -> Result<RestartPlan, Refusal> {
    let source = key_source(Action::Settings);
    RestartPlan::with_script(restart, InvalidSteps::LeaveOut, snapshot, source)
        .map_err(|obstacle| refusal(obstacle.reason))
}

fn plan_without_script(restart: &Restart, snapshot: &Snapshot) -> Result<RestartPlan, Refusal> {
    RestartPlan::new(restart, snapshot, key_source(Action::Settings)).map_err(refusal)
}
