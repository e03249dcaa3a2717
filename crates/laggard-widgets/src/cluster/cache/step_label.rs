//! The text of one numbered step, such as `5 fill 10 v1 held`.

use laggard_sim::data::KeyState;
use laggard_support::text::clip;
use laggard_term::theme::ColourRole;
use laggard_view::{Maskable, MaskedSnapshot, TraceSide, TraceStep, TraceTarget};
use ratatui::text::{Line, Span};

use crate::cluster::{canvas::first_fitting, key_view::colour_of, scene::Scene};

const MAX_VALUE_WIDTH: usize = 10;
const MAX_NAME_WIDTH: usize = 8;

pub(super) struct StepLabel<'a> {
    scene: &'a Scene<'a>,
    step: &'a TraceStep,
    /// The client whose name stands above the step, so that the label need not repeat it.
    head: Option<String>,
    /// True if no wire leads to the step's replica, so that the label must name it.
    names_replica: bool,
}

/// Returns the name of the client that stands above the steps of a side.
pub(super) fn head_name(
    snapshot: &MaskedSnapshot,
    steps: &[TraceStep],
    side: TraceSide,
) -> Option<String> {
    let of_side = steps.iter().filter(|step| step.side == side);
    let client = match snapshot.last_operation_of(side) {
        Some(operation) => operation.client,
        None => of_side.max_by_key(|step| step.op)?.client?,
    };
    Some(snapshot.client_name(client))
}

impl<'a> StepLabel<'a> {
    pub(super) fn new(scene: &'a Scene<'a>, step: &'a TraceStep) -> Self {
        let snapshot = scene.snapshot;
        Self {
            scene,
            step,
            head: step.client.map(|client| snapshot.client_name(client)),
            names_replica: false,
        }
    }

    /// Names the step's client unless that is `head`.
    pub(super) fn under(mut self, head: Option<String>) -> Self {
        self.head = head;
        self
    }

    pub(super) fn with_replica(mut self) -> Self {
        self.names_replica = self.scene.snapshot.replicas().len() > 1;
        self
    }

    /// Returns the fullest form that fits `width`, or else the number alone.
    pub(super) fn line(&self, width: u16) -> Line<'static> {
        let full = self.words();
        let word = self.step.word;
        let mut forms = Vec::new();
        for words in [&full, word] {
            forms.extend(
                self.chips()
                    .into_iter()
                    .map(|chip| self.form(words, Some(chip))),
            );
            if self.step.value.is_none() {
                forms.push(self.form(words, None));
            }
        }
        forms.push(self.form(word, None));
        // Without its trouble, a step would seem to have succeeded.
        forms.extend(self.trouble().map(|trouble| self.number() + trouble));
        first_fitting(forms, width).unwrap_or_else(|| self.number().into())
    }

    fn number(&self) -> Span<'static> {
        let styles = self.scene.styles;
        styles.span(self.step.number.to_string(), ColourRole::Title)
    }

    /// Returns a space and `words`, which are bold while the step is under way.
    fn text(&self, words: &str) -> Span<'static> {
        let role = if self.step.progress.is_open() {
            ColourRole::Title
        } else {
            ColourRole::Text
        };
        self.scene.styles.span(format!(" {words}"), role)
    }

    fn form(&self, words: &str, chip: Option<Span<'static>>) -> Line<'static> {
        let mut line = self.number() + self.text(words);
        if let Some(chip) = chip {
            line.extend([Span::raw(" "), chip]);
        }
        line.extend(self.trouble());
        line
    }

    fn trouble(&self) -> Option<Span<'static>> {
        let trouble = self.step.progress.trouble()?;
        Some(
            self.scene
                .styles
                .span(format!(" {trouble}"), ColourRole::Trouble),
        )
    }

    /// Returns the word of the step, with its client and its replica if the picture does not show
    /// them.
    fn words(&self) -> String {
        let snapshot = self.scene.snapshot;
        let mut words = self.step.words();
        match self.step.client.map(|client| snapshot.client_name(client)) {
            None => words = format!("watcher: {words}"),
            Some(name) if Some(&name) != self.head.as_ref() => {
                words = format!("{}: {words}", clip(&name, MAX_NAME_WIDTH, "…"));
            }
            Some(_) => {}
        }
        if let TraceTarget::Store(Some(node)) = self.step.target
            && self.names_replica
        {
            let name = clip(snapshot.replica_name(node), MAX_NAME_WIDTH, "…");
            words = format!("{words} at {name}");
        }
        words
    }

    /// Returns the forms of the step's value, the longest first.
    fn chips(&self) -> Vec<Span<'static>> {
        let styles = self.scene.styles;
        match &self.step.value {
            None => Vec::new(),
            Some(Maskable::Hidden) => vec![styles.grey_chip("?")],
            Some(Maskable::Shown(value)) => value_chips(self.scene, value),
        }
    }
}

/// Returns the forms of a value, the longest first.
fn value_chips(scene: &Scene<'_>, held: &KeyState) -> Vec<Span<'static>> {
    let styles = scene.styles;
    let version = match held.versions() {
        [] => return vec![styles.grey_chip("nothing")],
        [version] => version,
        siblings => return vec![styles.grey_chip(format!("{} siblings", siblings.len()))],
    };
    let labels = &scene.focus().labels;
    let text = labels.short(&version.value, MAX_VALUE_WIDTH);
    let mut forms = vec![text.clone()];
    if !scene.snapshot.settings().is_crdt(version.key) {
        forms.insert(0, format!("{text} v{}", version.number));
        forms.push(format!("v{}", version.number));
    }
    let colour = colour_of(&version.value);
    let chip = |text: String| {
        if colour.is_empty() {
            styles.grey_chip(text)
        } else {
            styles.chip(&colour, text)
        }
    };
    forms.into_iter().map(chip).collect()
}
