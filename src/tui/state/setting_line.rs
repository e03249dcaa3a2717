//! Reads settings as a blackboard has them: `N=5 W=3 R=3`, `5 nodes` or `write quorum 2`. A line may
//! have several, and a number may stand before or after its name.

use std::sync::Arc;

use laggard_live::{Snapshot, sentences::Refusal};
use laggard_preset::settings::{
    Change, Context, Restart, Setting,
    cluster::REPLICAS,
    network::LATENCY,
    requests::{COPIES, READ_LEVEL, WRITE_LEVEL},
};
use laggard_sim::{Simulation, action::Command};
use laggard_support::text::join;

use super::{
    CommandPlan, ListChoice, ListEntry, Ui, client_context, key_source, refusal,
    typed_setting::{find_setting, parse_value},
};
use crate::tui::{
    keys::Action,
    phrases::{Word, WordKind, setting_named},
    settings::{RestartPlan, with_clients},
};

/// The most words of one setting with its value, as in "make the messages take 2s to arrive".
const MAX_WORDS: usize = 10;

type Assignment = (&'static Setting, String);

impl Ui {
    /// Returns the entry that gives each setting in `words` its value, or the reason why the run
    /// cannot have them. Returns `None` if the words are not only settings and values.
    pub(crate) fn setting_line_entry(
        &self,
        words: &[Word],
        snapshot: &Snapshot,
    ) -> Option<Result<ListEntry, Refusal>> {
        let context = client_context(self.selection.client, snapshot);
        let words: Vec<&Word> = words.iter().filter(|word| word.text != "=").collect();
        let mut assignments = read_line(&words, context)?;
        // A path of `--set` changes only its own setting.
        if !words
            .iter()
            .any(|word| word.text.contains('.') && word.number().is_none())
        {
            make_room_for_copies(&mut assignments, snapshot, context);
        }
        Some(match &assignments[..] {
            [] => return None,
            [(setting, value)] => self.value_entry(setting, value.clone(), snapshot),
            // The screen must not call a user's program, which a trial of the settings would do.
            _ if snapshot.view.runs_program() => Err(refusal("type one setting at a time")),
            _ => assignments_entry(&assignments, snapshot, context),
        })
    }
}

/// Divides `words` into parts that are each a setting and its value.
fn read_line(words: &[&Word], context: Context<'_>) -> Option<Vec<Assignment>> {
    if words.iter().all(|word| word.is_filler()) {
        return Some(Vec::new());
    }
    // Parts with a number come first, because "write quorum 2" begins with "write quorum".
    let longest = words.len().min(MAX_WORDS);
    let before_number = words[..longest]
        .iter()
        .take_while(|it| it.number().is_none())
        .count();
    let mut lengths = (before_number + 1..=longest).chain((1..=before_number).rev());
    lengths.find_map(|length| {
        let mut assignments = read_part(&words[..length], context)?;
        assignments.extend(read_line(&words[length..], context)?);
        Some(assignments)
    })
}

fn read_part(words: &[&Word], context: Context<'_>) -> Option<Vec<Assignment>> {
    if let [word] = words {
        if let Some(duration) = word.number().filter(|number| number.ends_with('s')) {
            return Some(vec![find_setting(LATENCY.label, duration, context)?]);
        }
        // A letter and a number, such as `W2`.
        let (name, value) = word.text.split_at_checked(1)?;
        value.parse::<u16>().ok()?;
        return Some(vec![find_setting(name, value, context)?]);
    }
    let number = words.iter().position(|word| word.number().is_some());
    let is_plain = |(at, word): (usize, &&Word)| word.kind == WordKind::Plain || Some(at) == number;
    if !words.iter().enumerate().all(is_plain) {
        return None;
    }
    let mut name = words.to_vec();
    let value = name.remove(number.unwrap_or(words.len() - 1));
    let value = value.number().unwrap_or(&value.text);

    let typed_name = join(
        name.iter()
            .skip_while(|it| it.is_filler())
            .map(|it| &it.text),
        " ",
    );
    let find = |name: &str| find_setting(name, value, context);
    let assignments = match setting_named(&name) {
        Some("levels") => vec![find(WRITE_LEVEL.label)?, find(READ_LEVEL.label)?],
        Some(label) => vec![find(label)?],
        None => vec![find(typed_name.trim_end_matches(" to"))?],
    };
    // Any word can follow the name of a setting, so only a valid one is taken as its value.
    let is_valid = |(setting, value): &Assignment| parse_value(setting, value, context).is_ok();
    (number.is_some() || assignments.iter().all(is_valid)).then_some(assignments)
}

/// Adds replicas if there would be more copies than replicas, as N means both on a blackboard.
fn make_room_for_copies(
    assignments: &mut Vec<Assignment>,
    snapshot: &Snapshot,
    context: Context<'_>,
) {
    let value_of = |wanted: &Setting| assignments.iter().find(|(it, _)| *it == wanted);
    if let Some((_, copies)) = value_of(&COPIES)
        && value_of(&REPLICAS).is_none()
        && (copies.parse::<usize>()).is_ok_and(|count| count > snapshot.present_replicas().len())
        && COPIES.choices(context).is_ok()
        && parse_value(&REPLICAS, copies, context).is_ok()
    {
        assignments.insert(0, (&REPLICAS, copies.clone()));
    }
}

/// Returns the entry that makes all `assignments` as one action. If one of them begins a new run,
/// the others apply to that run.
fn assignments_entry(
    assignments: &[Assignment],
    snapshot: &Snapshot,
    context: Context<'_>,
) -> Result<ListEntry, Refusal> {
    let restart =
        assignments.iter().find_map(
            |(setting, value)| match change_of(setting, value, context) {
                Ok(Some(Change::Restart(restart))) => Some(restart),
                _ => None,
            },
        );
    let mut trial = match &restart {
        Some(restart) => new_simulation(restart, snapshot)?,
        None => context.simulation.clone(),
    };
    let mut commands = Vec::new();
    for (setting, value) in assignments {
        if restart.as_ref().is_some_and(|it| it.setting() == *setting) {
            continue;
        }
        let view = trial.view();
        let in_trial = Context {
            simulation: &trial,
            view: &view,
            settings: &view.settings,
            ..context
        };
        let command = match change_of(setting, value, in_trial)? {
            None => continue,
            Some(Change::Command(command)) => command,
            Some(Change::Restart(_)) => {
                let label = setting.label;
                return Err(refusal(format!(
                    "\"{label}\" begins a run of its own; type it alone"
                )));
            }
        };
        let implied = snapshot.anti_entropy_change_for(&command);
        for command in implied.into_iter().chain(with_clients(&command, snapshot)) {
            apply(&command, &mut trial)?;
            commands.push(command);
        }
    }

    let named = |(setting, value): &Assignment| format!("{} {value}", setting.label);
    let text = join(assignments.iter().map(named), ", ");
    let (effect, choice) = match restart {
        Some(restart) => (
            "begins a new run with",
            ListChoice::NewRun(restart, commands),
        ),
        None if commands.is_empty() => return Err(refusal(format!("this run already has {text}"))),
        None => {
            let confirmation = format!("this run now has {text}");
            let plan = CommandPlan {
                commands,
                confirmation,
            };
            ("sets", ListChoice::Plan(Action::Settings, plan))
        }
    };
    Ok(ListEntry::new(
        choice,
        "settings",
        format!("Enter {effect} {text}."),
    ))
}

/// Returns the change to `value`, or `None` if the run has that value.
fn change_of(
    setting: &'static Setting,
    value: &str,
    context: Context<'_>,
) -> Result<Option<Change>, Refusal> {
    if setting.current(context).is_ok_and(|now| now.name == value) {
        return Ok(None);
    }
    parse_value(setting, value, context).map(Some)
}

fn new_simulation(restart: &Restart, snapshot: &Snapshot) -> Result<Simulation, Refusal> {
    let plan = RestartPlan::new(restart, snapshot, key_source(Action::Settings));
    let run = plan.map_err(refusal)?.run;
    let mut simulation = Simulation::new(Arc::clone(&run.scenario), run.scenario.seed);
    for command in &run.commands {
        apply(command, &mut simulation)?;
    }
    Ok(simulation)
}

fn apply(command: &Command, simulation: &mut Simulation) -> Result<(), Refusal> {
    simulation.apply(command, &mut Vec::new()).map_err(refusal)
}
