//! Reads the file of a student: a list of steps, a `script`, or a whole preset with one.

use std::{collections::BTreeSet, sync::Arc};

use laggard_preset::{
    document::{DocumentPath, DocumentTree, PathSegment},
    file::to_inline_yaml,
    problem::{DocumentError, DocumentErrors, quoted},
};
use laggard_run::script::step_command;
use laggard_sim::{
    Seed,
    scenario::{Scenario, ScriptStep, StepAction, StepTiming},
};

use super::yaml_values::{ValueShape, append_value, first_difference, shape};
use crate::{laboratory::challenge_rules::check_command, sentences::ForbiddenCommand};

/// Sections that cannot change a run or its grade.
const HARMLESS_SECTIONS: [&str; 3] = ["title", "about", "expect"];
/// Settings of `play` that a teacher may leave out of the students' copy, or reword.
const HARMLESS_IN_PLAY: [&str; 3] = ["goal", "hints", "solution"];
/// Sections of the challenge that are not copied when it is joined with a submission's script.
const LEFT_OUT_SECTIONS: [&str; 5] = ["about", "play", "keys", "script", "expect"];

const NO_STEPS: &str = "this file has no steps; list them under `script`";

/// Why a submission does not pass.
#[derive(Debug)]
pub(super) struct SubmissionProblem {
    /// The line of the problem in the submission, counted from 1.
    pub(super) line: Option<usize>,
    pub(super) text: String,
}

impl From<DocumentErrors> for SubmissionProblem {
    fn from(errors: DocumentErrors) -> Self {
        let first = &errors.list()[0];
        Self {
            line: first.range.map(|range| range.line),
            text: error_text(first),
        }
    }
}

fn error_text(DocumentError { message, help, .. }: &DocumentError) -> String {
    help.as_ref()
        .map_or_else(|| message.clone(), |help| format!("{message}; {help}"))
}

#[derive(Debug)]
pub(super) struct SubmissionReader {
    challenge: Arc<Scenario>,
    document: DocumentTree,
    /// The text of the challenge without `play`, up to where the steps of its script begin.
    preset_head: String,
}

struct SubmissionFile {
    document: DocumentTree,
    /// The path of the script in the file. It is the root if the file is a bare list.
    script: DocumentPath,
}

impl SubmissionFile {
    /// The paths of the items; none if there is no list at `path`.
    fn items(&self, path: &DocumentPath) -> Vec<DocumentPath> {
        let Some(ValueShape::List(count)) = shape(&self.document, path) else {
            return Vec::new();
        };
        (0..count).map(|index| path.index(index)).collect()
    }

    /// A problem at `path`, or at the nearest setting above it that the file has.
    fn problem(&self, path: &DocumentPath, text: impl Into<String>) -> SubmissionProblem {
        SubmissionProblem {
            line: Some(self.document.key_range(path).line),
            text: text.into(),
        }
    }

    /// Translates an error in the joined preset to its position in this file.
    fn locate(&self, errors: &DocumentErrors) -> SubmissionProblem {
        let first = &errors.list()[0];
        match &first.path.0[..] {
            [PathSegment::Key(section), rest @ ..] if section == "script" => self.problem(
                &DocumentPath([&self.script.0, rest].concat()),
                error_text(first),
            ),
            _ => SubmissionProblem {
                line: None,
                text: error_text(first),
            },
        }
    }
}

impl SubmissionReader {
    /// `None` if the text of the challenge is too long to add steps to it.
    pub(super) fn new(challenge: Arc<Scenario>) -> Option<Self> {
        let document = DocumentTree::new("the challenge", challenge.text.as_bytes()).ok()?;
        let mut preset_head = format!("keys: {}\n", to_inline_yaml(&challenge.keys));
        for section in document.keys_in_order(&DocumentPath::root()) {
            if !LEFT_OUT_SECTIONS.contains(&section) {
                preset_head.extend([section, ": "]);
                append_value(
                    &mut preset_head,
                    &document,
                    &DocumentPath::root().key(section),
                )?;
                preset_head.push('\n');
            }
        }
        preset_head.push_str("script:\n");
        Some(Self {
            challenge,
            document,
            preset_head,
        })
    }

    /// Returns the steps of a submission that follows the rules, with the line numbers of its file.
    pub(super) fn read(
        &self,
        bytes: &[u8],
        seed: Seed,
    ) -> Result<Vec<ScriptStep>, SubmissionProblem> {
        let is_blank = |line: &[u8]| line.trim_ascii().first().is_none_or(|first| *first == b'#');
        if bytes.split(|byte| *byte == b'\n').all(is_blank) {
            return Err(SubmissionProblem {
                line: None,
                text: NO_STEPS.into(),
            });
        }

        let document = DocumentTree::new("the submission", bytes)?;
        let root = DocumentPath::root();
        let script = if document.is_map() {
            root.key("script")
        } else {
            root
        };
        let file = SubmissionFile { document, script };

        self.check_sections(&file)?;
        let preset = self.join(&file)?;
        self.check_keys(&file)?;
        let mut steps = laggard_preset::parse("the submission", preset.as_bytes())
            .map_err(|errors| file.locate(&errors))?
            .script;
        self.check_seed(&file, &steps, seed)?;

        let first_line = self.preset_head.lines().count() + 1;
        for step in &mut steps {
            let path = file.script.index(step.line - first_line);
            self.check_step(step)
                .map_err(|forbidden| file.problem(&path, forbidden.to_string()))?;
            step.line = file.document.line(&path);
        }
        Ok(steps)
    }

    fn check_sections(&self, file: &SubmissionFile) -> Result<(), SubmissionProblem> {
        let root = DocumentPath::root();
        let mut ignored = HARMLESS_IN_PLAY
            .map(|key| root.key("play").key(key))
            .to_vec();
        ignored.extend(
            HARMLESS_SECTIONS
                .iter()
                .chain(&["script", "seed", "keys"])
                .map(|key| root.key(*key)),
        );
        for section in file.document.keys_in_order(&root) {
            let path = root.key(section);
            if let Some(changed) = first_difference(&self.document, &file.document, &path, &ignored)
            {
                let has = |document: &DocumentTree| document.source_text(&changed).is_some();
                let text = match (has(&self.document), has(&file.document)) {
                    (true, true) => format!("`{changed}` differs from the challenge"),
                    (true, false) => format!("`{changed}` of the challenge is missing"),
                    // When the challenge was loaded, the file name was replaced by the latencies in
                    // that file.
                    (false, _) if changed.keys().last() == Some("measured") => {
                        "latencies from a file cannot be compared with the challenge's; hand in only the `script`".into()
                    }
                    (false, _) => format!("the challenge has no `{changed}`"),
                };
                return Err(file.problem(&changed, text));
            }
        }
        Ok(())
    }

    /// Rejects keys that the challenge lacks. A preset declares a key just by naming it, but a
    /// submission must use a `new_key` step.
    fn check_keys(&self, file: &SubmissionFile) -> Result<(), SubmissionProblem> {
        let document = &file.document;
        let name = |path: &DocumentPath| {
            document
                .non_text_scalar(path)
                .map(str::to_owned)
                .or_else(|| document.scalar_text(path))
        };
        let mut known: BTreeSet<String> = self
            .challenge
            .keys
            .iter()
            .map(ToString::to_string)
            .collect();
        let mut uses = file.items(&DocumentPath::root().key("keys"));
        for step in file.items(&file.script) {
            known.extend(name(&step.key("new_key")));
            uses.extend(
                document
                    .keys_in_order(&step)
                    .into_iter()
                    .map(|action| step.key(action).key("key")),
            );
        }
        uses.iter().try_for_each(|path| match name(path) {
            Some(key) if !known.contains(&key) => {
                let keys = self.challenge.keys.join(", ");
                Err(file.problem(
                    path,
                    format!("the challenge has no key {}; it has {keys}", quoted(&key)),
                ))
            }
            _ => Ok(()),
        })
    }

    /// The challenge with the script of the file, one step on each line.
    fn join(&self, file: &SubmissionFile) -> Result<String, SubmissionProblem> {
        let steps = file.items(&file.script);
        if steps.is_empty() {
            return Err(file.problem(&file.script, NO_STEPS));
        }
        let mut text = self.preset_head.clone();
        for step in steps {
            text.push_str("- ");
            append_value(&mut text, &file.document, &step)
                .ok_or_else(|| file.problem(&step, "the script is too long"))?;
            text.push('\n');
        }
        Ok(text)
    }

    /// Checks the submission's `seed`. A copy of the challenge may keep the challenge's seed. A
    /// saved session may not, because its positions are meaningless under another seed.
    fn check_seed(
        &self,
        file: &SubmissionFile,
        steps: &[ScriptStep],
        seed: Seed,
    ) -> Result<(), SubmissionProblem> {
        let path = DocumentPath::root().key("seed");
        let Some(source) = file.document.source_text(&path) else {
            return Ok(());
        };
        let written = file
            .document
            .scalar_text(&path)
            .and_then(|text| text.parse().ok())
            .map(Seed);
        let is_saved = steps
            .iter()
            .any(|step| matches!(step.timing, StepTiming::AtPosition(_)));
        if written == Some(seed) || written == Some(self.challenge.seed) && !is_saved {
            return Ok(());
        }
        Err(file.problem(
            &path,
            format!(
                "`seed` is {}, but this student's seed is {}",
                quoted(source),
                seed.0
            ),
        ))
    }

    fn check_step(&self, step: &ScriptStep) -> Result<(), ForbiddenCommand> {
        if matches!(step.action, StepAction::Compare(_)) {
            let allowed = self.challenge.allowed_actions.clone().unwrap_or_default();
            return Err(ForbiddenCommand::Action {
                name: "compare",
                allowed,
            });
        }
        step_command(step).map_or(Ok(()), |command| check_command(&self.challenge, command))
    }
}
