//! What a typed line means.

use laggard_lab::Snapshot;
use laggard_preset::problem::{nearest, quoted};
use laggard_sim::{NodeId, SimDuration};
use strum::VariantArray;

use super::state::{LineOutput, describe_replicas};
use crate::tui::{
    registry,
    registry::{Action, ActionGroup, KeymapLayer, TABLE},
    settings::parse_duration,
    ui::find_replica,
};

#[derive(Debug, PartialEq, Eq)]
pub(super) enum ReplCommand<'a> {
    Status,
    Help,
    Settings,
    Quit,
    Wait(SimDuration),
    RunUntil(&'a str),
    Set(&'a str),
    Pick(NodeId),
    /// Without a name: the selected replica.
    Why(Option<NodeId>),
    /// An action of the registry, with the words after it.
    Act(Action, &'a str),
    /// What to try instead.
    Unknown(String),
}

/// The commands that are no actions of the registry.
const COMMANDS: [(&str, &str); 8] = [
    (
        "status",
        "how things stand: every replica, what it holds, whether it is stale",
    ),
    ("wait TIME", "let time pass: wait 3s, wait 250ms"),
    (
        "run until WHAT",
        "run on until it comes: converged, settled, lima holds green; without a word it lists them all",
    ),
    (
        "why [REPLICA]",
        "why the selected replica, or this one, is stale, and what will fix it",
    ),
    (
        "pick REPLICA",
        "pick a replica by its name or number; either alone picks too, unless it is a key or a command",
    ),
    ("settings", "every setting and how it stands"),
    (
        "set SETTING VALUE",
        "change one: set loss 5%, set read repair next",
    ),
    ("quit", "the end; so is the end of the input"),
];

/// The answer to all other lines while a question is open.
const QUESTION_PENDING: &str =
    "a question waits: a letter marks an answer, reveal shows what happens, close leaves it";

impl<'a> ReplCommand<'a> {
    pub(super) fn parse(line: &'a str, layer: KeymapLayer, snapshot: &Snapshot) -> Self {
        match Self::parse_any(line, layer, snapshot).unwrap_or_else(Self::Unknown) {
            // The question is what happens next: nothing may happen before the answer.
            Self::Wait(_) | Self::RunUntil(_) | Self::Set(_) | Self::Pick(_) | Self::Why(_)
                if is_question(layer) =>
            {
                Self::Unknown(QUESTION_PENDING.into())
            }
            command => command,
        }
    }

    fn parse_any(line: &'a str, layer: KeymapLayer, snapshot: &Snapshot) -> Result<Self, String> {
        let (first, rest) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let rest = rest.trim();
        Ok(match (first, rest) {
            ("status", "") => Self::Status,
            ("help" | "?", _) => Self::Help,
            ("settings" | "K", "") => Self::Settings,
            ("quit" | "exit" | "q", "") => Self::Quit,
            ("set", setting) => Self::Set(setting),
            ("wait", "") => return Err("wait takes a time: wait 3s, wait 250ms".into()),
            ("wait", time) => Self::Wait(parse_duration(time, "wait 3s")?),
            ("run", "until") => Self::RunUntil(""),
            ("run", words) => {
                let condition = words
                    .strip_prefix("until ")
                    .ok_or("run until what? run until converged; run until lists them")?;
                Self::RunUntil(condition.trim())
            }
            ("back", "") => Self::Act(Action::StepBack, ""),
            ("why", "") => Self::Why(None),
            ("why", name) => Self::Why(Some(replica_named(snapshot, name)?)),
            ("pick", name) => Self::Pick(replica_named(snapshot, name)?),
            _ => {
                // A key comes before the name of a replica: `c` crashes, also where a replica is called c.
                let action =
                    registry::named(first).or_else(|| registry::action_of_key(layer, first));
                match (action, find_replica(snapshot, line)) {
                    (Some(action), _) => Self::Act(action, rest),
                    (None, Some(node)) => Self::Pick(node),
                    (None, None) if is_question(layer) => return Err(QUESTION_PENDING.into()),
                    (None, None) => return Err(describe_unknown(first)),
                }
            }
        })
    }
}

fn is_question(layer: KeymapLayer) -> bool {
    matches!(layer, KeymapLayer::Question | KeymapLayer::RemoteQuestion)
}

fn describe_unknown(word: &str) -> String {
    let commands = COMMANDS
        .iter()
        .filter_map(|(usage, _)| usage.split(' ').next());
    let fit = TABLE
        .iter()
        .filter(|entry| why_unavailable(entry.action, KeymapLayer::Main).is_none());
    let near = nearest(word, commands.chain(fit.map(|entry| entry.name)));
    let near = near.map_or_else(String::new, |near| format!("did you mean {near}? "));
    format!(
        "nothing is called {}: {near}help tells what can be said",
        quoted(word)
    )
}

fn replica_named(snapshot: &Snapshot, word: &str) -> Result<NodeId, String> {
    find_replica(snapshot, word).ok_or_else(|| {
        let names = snapshot.view.replicas.iter().map(|replica| &*replica.name);
        match nearest(word, names) {
            Some(near) => format!(
                "no replica is called {}: did you mean {near}?",
                quoted(word)
            ),
            None => format!(
                "no replica is called {}; {}",
                quoted(word),
                describe_replicas(snapshot)
            ),
        }
    })
}

/// Names the replicas that need `pick`, because their names are keys or commands.
pub(super) fn describe_name_conflicts(snapshot: &Snapshot) -> Option<String> {
    let picks =
        |index: usize, name: &str| match ReplCommand::parse(name, KeymapLayer::Main, snapshot) {
            ReplCommand::Pick(node) => node == NodeId::at(index),
            ReplCommand::Act(Action::Pick(number), "") => usize::from(number) == index,
            _ => false,
        };
    let names = snapshot
        .view
        .replicas
        .iter()
        .map(|replica| &*replica.name)
        .enumerate();
    let taken: Vec<&str> = names
        .filter(|(index, name)| !picks(*index, name))
        .map(|(_, name)| name)
        .collect();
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

/// Why an action has no use without a screen and a clock, or while a question is open.
pub(super) fn why_unavailable(action: Action, layer: KeymapLayer) -> Option<String> {
    use Action::{
        Close, Copy, Help, Inspect, Palette, Record, Redraw, Resume, Screenshot, Suspend,
    };
    let entry = registry::entry(action)?;
    let name = entry.name;
    match (action, entry.group) {
        (Close, _) | (_, ActionGroup::Question) if is_question(layer) => None,
        _ if is_question(layer) => Some(QUESTION_PENDING.into()),
        (Action::Explain | Action::Verdicts, _) => None,
        (Action::PauseOrRun | Action::Slower | Action::Faster, _) => Some(format!(
            "{name}: time stands still here; wait 3s, step or run until converged lets it pass"
        )),
        (_, ActionGroup::Question) => Some("no question waits".into()),
        (_, ActionGroup::Views | ActionGroup::Typing | ActionGroup::Remote)
        | (
            Inspect | Close | Help | Palette | Redraw | Suspend | Screenshot | Record | Resume
            | Copy,
            _,
        ) => Some(format!(
            "{name} is for the screen; help tells what can be said here"
        )),
        _ => None,
    }
}

pub(super) fn print_help(say: LineOutput<'_>) {
    for (usage, doc) in COMMANDS {
        say(&format!("{usage}: {doc}"));
    }
    say(
        "Every other line is an action of the screen, by its key or its name, with its words behind it:",
    );
    for &group in ActionGroup::VARIANTS {
        let layer = if group == ActionGroup::Question {
            KeymapLayer::Question
        } else {
            KeymapLayer::Main
        };
        for entry in
            registry::group(group).filter(|entry| why_unavailable(entry.action, layer).is_none())
        {
            say(&format!(
                "{} or {}: {}",
                registry::keys_of(entry.action),
                entry.name,
                entry.doc
            ));
        }
    }
}
