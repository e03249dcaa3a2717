//! Finds the words that only line mode has. Every other line goes to the reader of `:`.

use laggard_sim::NodeId;
use laggard_solver::Risk;
use laggard_view::Snapshot;
use strum::VariantArray;
use thiserror::Error;

use super::output::LineOutput;
use crate::tui::{
    keys::{self, Action, ActionGroup, KeymapLayer},
    phrases::{Word, names_place, split_words},
    state::{ListChoice, ListEntry, SettingRow, find_replica},
};

#[derive(Debug, PartialEq, Eq)]
pub(super) enum ReplCommand<'a> {
    Status,
    Help,
    Search(&'a str),
    Settings,
    Quit,
    /// A line that means what it means after `:`.
    Phrase(String),
    /// Lists the verdicts, or chooses the one that these words name.
    Verdicts(&'a str),
    Pick(NodeId),
    /// Explains a replica. `None` stands for the selected one.
    Why(Option<NodeId>),
    /// Goes to the run in which the same operations have this anomaly.
    Play(Risk),
    /// An action of the key table, with the words after it.
    Act(Action, &'a str),
    Invalid(LineError),
}

/// The reason why a line cannot be executed. Each message says what to type instead.
#[derive(Debug, PartialEq, Eq, Error)]
pub(super) enum LineError {
    #[error(
        "a question is open: a lowercase letter marks an answer, n continues, status repeats it, \
         close leaves it"
    )]
    QuestionPending,
    #[error("no question waits")]
    NoQuestion,
    #[error("wait takes a time: wait 3s, wait 250ms")]
    MissingTime,
    #[error("{action}: time stands still here; wait 3s, step or run until converged advances it")]
    NeedsClock { action: &'static str },
    #[error("{action} works only on the screen; help lists the commands here")]
    NeedsScreen { action: &'static str },
}

/// `help WORDS` prints at most this many results.
const MAX_RESULTS: usize = 5;

/// The usage and the description of each command that is not an action of the key table.
const COMMANDS: [(&str, &str); 11] = [
    (
        "status",
        "the state of every replica, what it holds, whether it is stale",
    ),
    ("wait TIME", "let time pass: wait 3s, wait 250ms"),
    (
        "run until WHAT",
        "run until a condition holds: converged, settled, lima holds green; with no argument, \
         list all conditions",
    ),
    (
        "why [REPLICA]",
        "why the selected replica, or this one, is stale, and what will fix it",
    ),
    (
        "play RISK",
        "go to the run that \"what could go wrong\" has found, as in play stale read; u returns",
    ),
    (
        "pick REPLICA",
        "pick a replica by its name or number; the name or number alone also works, unless it is \
         a key or a command",
    ),
    (
        "verdicts",
        "every verdict and anomaly with its evidence; verdicts NUMBER goes there",
    ),
    ("settings", "every setting and its value"),
    (
        "set SETTING VALUE",
        "change one: set loss 5%, set read repair next, set replication primary",
    ),
    (
        "help WORDS",
        "search the actions, settings, terms and presets",
    ),
    ("quit", "quit the program (end of input does the same)"),
];

impl<'a> ReplCommand<'a> {
    pub(super) fn parse(line: &'a str, layer: KeymapLayer, snapshot: &Snapshot) -> Self {
        match Self::parse_any(line, layer, snapshot) {
            // A question asks what happens next, so the run must not change before it is answered.
            Self::Phrase(_) | Self::Pick(_) | Self::Why(_) | Self::Play(_) | Self::Verdicts(_)
                if is_question(layer) =>
            {
                Self::Invalid(LineError::QuestionPending)
            }
            command => command,
        }
    }

    fn parse_any(line: &'a str, layer: KeymapLayer, snapshot: &Snapshot) -> Self {
        let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim();
        match (first, rest) {
            ("status", "") => Self::Status,
            ("help" | "?", "") => Self::Help,
            ("help" | "?", text) => Self::Search(text),
            ("settings" | "K", "") => Self::Settings,
            ("quit" | "exit" | "q", "") => Self::Quit,
            ("verdicts" | ":verdicts", words) => Self::Verdicts(words),
            ("wait", "") => Self::Invalid(LineError::MissingTime),
            ("back", "") => Self::Act(Action::StepBack, ""),
            ("why", "") => Self::Why(None),
            ("why", name) if let Some(node) = find_replica(snapshot, name) => Self::Why(Some(node)),
            ("play", name)
                if let Some(risk) = Risk::ALL
                    .into_iter()
                    .find(|it| [it.name(), it.word()].contains(&name)) =>
            {
                Self::Play(risk)
            }
            ("pick", name) if let Some(node) = find_replica(snapshot, name) => Self::Pick(node),
            _ => {
                // A key takes precedence over the name of a replica: `c` crashes, even if a replica
                // is called c.
                let action = keys::named(first).or_else(|| keys::action_of_key(layer, first));
                match (action, find_replica(snapshot, line)) {
                    (Some(action), _) => Self::with_words(action, rest, line, snapshot),
                    (None, Some(node)) => Self::Pick(node),
                    (None, None) => Self::Phrase(line.strip_prefix(':').unwrap_or(line).into()),
                }
            }
        }
    }

    /// Returns the command for a `line` that begins with the key or the name of `action`.
    fn with_words(action: Action, rest: &'a str, line: &str, snapshot: &Snapshot) -> Self {
        use Action::{
            Branches, CopyCommand, Messages, OpenPreset, Promote, Read, RepairNow, Write,
            WriteTyped,
        };
        let words = || split_words(rest, NodeId(0), snapshot);
        let is_assignment = |words: &[Word]| matches!(words, [key, sign, ..] if key.key().is_some() && sign.text == "=");
        let is_first = |row: SettingRow| {
            let after = line.strip_prefix(row.name());
            after.is_some_and(|after| after.starts_with(' '))
        };
        let is_replica = find_replica(snapshot, rest).is_some();
        let named = |action| Self::Phrase(format!("{} {rest}", keys::name_of(action)));
        match action {
            _ if rest.is_empty() => Self::Act(action, rest),
            _ if rest.starts_with("= ") || SettingRow::every().any(is_first) => {
                Self::Phrase(line.into())
            }
            // The words of a write are its value, unless they say where it goes.
            Write | WriteTyped => {
                let words = words();
                let is_phrase = names_place(&words) || is_assignment(&words);
                let is_literal = line.starts_with(keys::name_of(WriteTyped)) || !is_phrase;
                if is_literal {
                    Self::Act(WriteTyped, rest)
                } else {
                    named(Write)
                }
            }
            Messages | OpenPreset | Branches | CopyCommand => Self::Act(action, rest),
            Promote | RepairNow
                if opens_list(action, snapshot) && !words().first().is_some_and(Word::is_name) =>
            {
                Self::Act(action, rest)
            }
            RepairNow if words().first().is_some_and(Word::is_name) => named(action),
            _ if action == Read
                || is_replica
                    && keys::entry(action).is_some_and(|it| {
                        !matches!(it.group, ActionGroup::Time | ActionGroup::Move)
                    }) =>
            {
                named(action)
            }
            _ => Self::Phrase(line.strip_prefix(':').unwrap_or(line).into()),
        }
    }
}

/// Returns true if a promotion has several methods, or a repair several tasks.
fn opens_list(action: Action, snapshot: &Snapshot) -> bool {
    let settings = &snapshot.view.settings;
    match action {
        Action::Promote => settings.primary().is_some_and(|it| it.monitors().is_some()),
        _ => settings.sql().is_some(),
    }
}

fn is_question(layer: KeymapLayer) -> bool {
    matches!(layer, KeymapLayer::Question | KeymapLayer::RemoteQuestion)
}

/// Names the replicas that need `pick`, because their names are keys or commands.
pub(super) fn describe_name_conflicts(snapshot: &Snapshot) -> Option<String> {
    let mut taken: Vec<&str> = Vec::new();
    for (index, replica) in snapshot.view.replicas.iter().enumerate() {
        let name_picks_it = match ReplCommand::parse(&replica.name, KeymapLayer::Main, snapshot) {
            ReplCommand::Pick(node) => node == NodeId::at(index),
            ReplCommand::Act(Action::Pick(number), "") => usize::from(number) == index + 1,
            _ => false,
        };
        if !name_picks_it {
            taken.push(&replica.name);
        }
    }

    let first = taken.first()?;
    let are = if taken.len() == 1 {
        "is a key or a command"
    } else {
        "are keys or commands"
    };
    Some(format!(
        "{} {are} too: pick {first} picks the replica.",
        taken.join(", ")
    ))
}

/// Returns the reason why an action cannot run: it needs a screen or a clock, or a question is open.
pub(super) fn why_unavailable(action: Action, layer: KeymapLayer) -> Option<LineError> {
    let entry = keys::entry(action)?;
    let needs_screen = LineError::NeedsScreen { action: entry.name };
    if is_question(layer) {
        if action == Action::ShowVotes {
            return Some(needs_screen);
        }
        if matches!(action, Action::Close | Action::PreviousSentence)
            || entry.group == ActionGroup::Question
        {
            return None;
        }
        return Some(LineError::QuestionPending);
    }

    match action {
        Action::Explain => None,
        Action::PauseOrRun | Action::Slower | Action::Faster => {
            Some(LineError::NeedsClock { action: entry.name })
        }
        Action::Inspect
        | Action::Close
        | Action::Help
        | Action::Palette
        | Action::Redraw
        | Action::Suspend
        | Action::Screenshot
        | Action::Record
        | Action::Resume
        | Action::Copy => Some(needs_screen),
        _ => match entry.group {
            ActionGroup::Question => Some(LineError::NoQuestion),
            ActionGroup::Views | ActionGroup::Typing | ActionGroup::Remote => Some(needs_screen),
            _ => None,
        },
    }
}

/// Returns what to say in place of choosing `entry`, if that is refused or needs a screen.
pub(super) fn why_entry_unavailable(entry: &ListEntry) -> Option<String> {
    use ListChoice::{Game, Group, Motion, Mouse, Picture, Remote, Replay, Setting, Theme, View};
    match &entry.choice {
        ListChoice::Refused(why) => Some(why.to_string()),
        ListChoice::Action(Action::Settings | Action::Help) => {
            Some(format!("Type: {}", entry.label))
        }
        Setting(row) if *row != SettingRow::Theme => Some(format!(
            "{} needs a value: set {0} next changes it, and settings lists it",
            row.name()
        )),
        Group(_) => Some("open-preset lists the presets and the lessons".into()),
        Game | Motion(_) | Mouse(_) | Picture(_) | Remote(_) | Replay | Setting(_) | Theme(_)
        | View(_) => Some(format!("{} works only on the screen", entry.label)),
        choice => Some(why_unavailable(choice.action()?, KeymapLayer::Main)?.to_string()),
    }
}

pub(super) fn print_help(say: LineOutput<'_>) {
    for (usage, doc) in COMMANDS {
        say(&format!("{usage}: {doc}"));
    }
    say(
        "Any other line is a phrase such as crash lima or W=2, or one of these actions, by its key or its name:",
    );
    for &group in ActionGroup::VARIANTS {
        let layer = if group == ActionGroup::Question {
            KeymapLayer::Question
        } else {
            KeymapLayer::Main
        };
        for entry in
            keys::group(group).filter(|entry| why_unavailable(entry.action, layer).is_none())
        {
            say(&format!(
                "{} or {}: {}",
                keys::keys_of(entry.action),
                entry.name,
                entry.doc
            ));
        }
    }
}

/// Prints the first of the entries that a search has `found`, each with the line that leads there.
pub(super) fn print_results(index: &[ListEntry], found: &[usize], say: LineOutput<'_>) {
    let results = found.iter().filter_map(|at| describe_result(&index[*at]));
    let lines: Vec<String> = results.take(MAX_RESULTS).collect();
    if lines.is_empty() {
        say("No command resembles these words: help lists the commands.");
    }
    for line in lines {
        say(&line);
    }
}

/// Returns the line for a result, or `None` if it needs the screen.
fn describe_result(entry: &ListEntry) -> Option<String> {
    let row = format!("{}: {}.", entry.label, entry.text.trim_end_matches('.'));
    let command = match &entry.choice {
        ListChoice::Action(action) if why_unavailable(*action, KeymapLayer::Main).is_none() => {
            keys::entry(*action)?.name.to_owned()
        }
        ListChoice::Verdicts => "verdicts".to_owned(),
        ListChoice::Unavailable(_) | ListChoice::Term(_) => return Some(row),
        ListChoice::Preset(name) => format!("open-preset {name}"),
        ListChoice::Value(setting, name) => format!("set {} {name}", setting.label),
        ListChoice::Setting(SettingRow::Theme) => return None,
        ListChoice::Setting(_) | ListChoice::Plan(Action::Settings, _) => "settings".to_owned(),
        _ => return None,
    };
    Some(format!("{row} Type: {command}"))
}
