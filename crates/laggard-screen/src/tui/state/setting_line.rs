//! Reads settings as a blackboard has them: `N=5 W=3 R=3`, `5 nodes` or `write quorum 2`. A line may
//! have several, and a number may stand before or after its name. Named replicas limit a setting to
//! their links, and a named client gets its own setting.

use std::sync::Arc;

use laggard_preset::{
    problem::quoted,
    settings::{
        Change, Context, Restart, Setting,
        cluster::REPLICAS,
        network::LATENCY,
        requests::{COPIES, READ_LEVEL, WRITE_LEVEL},
    },
};
use laggard_sim::{
    Simulation,
    action::{Command, ConsistencyLevel},
    net::LinkSelector,
};
use laggard_support::{distinct, text::join};
use laggard_view::{Snapshot, sentences::Refusal};

use super::{
    ListChoice, ListEntry, PickedLink, Ui, client_context, key_source, refusal,
    typed_setting::{find_setting, parse_value, settings_entry},
};
use crate::tui::{
    keys::Action,
    phrases::{Word, setting_named},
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
        let client = words.iter().find_map(Word::client);
        let context = client_context(client.unwrap_or(self.selection.client), snapshot);
        let words = words.iter().filter(|word| word.text != "=");
        let (names, words): (Vec<&Word>, Vec<&Word>) = words.partition(|word| word.is_name());
        if names.iter().any(|word| word.key().is_some()) {
            return None;
        }
        let mut assignments = match words[..] {
            [word] if let Some(time) = word.number().filter(|it| it.ends_with('s')) => {
                vec![find_setting(LATENCY.label, time, context)?]
            }
            // "By 2s" is no new value.
            _ if words
                .array_windows()
                .any(|[it, next]| it.is_in("by") && next.number().is_some()) =>
            {
                return None;
            }
            _ => read_line(&words, context)?,
        };
        if distinct(assignments.iter().map(|(setting, _)| setting)).len() < assignments.len() {
            return Some(Err(refusal("give each setting one value")));
        }
        // A path of `--set` changes only its own setting.
        if !words
            .iter()
            .any(|word| word.text.contains('.') && word.number().is_none())
        {
            make_room_for_copies(&mut assignments, snapshot, context);
        }
        Some(match &assignments[..] {
            [] => return None,
            [(setting, value)] if names.is_empty() => {
                self.value_entry(setting, value.clone(), snapshot)
            }
            [(setting, value)] => limited_entry(setting, value, &names, context, snapshot),
            _ if !names.is_empty() => Err(refusal("type one setting at a time")),
            // The screen must not call a user's program, which a trial of the settings would do.
            _ if snapshot.view.runs_program() => Err(refusal("type one setting at a time")),
            _ => assignments_entry(&assignments, snapshot, context),
        })
    }
}

pub(crate) fn cannot_use(meaning: &str, word: &Word) -> Refusal {
    refusal(format!(
        "{meaning} cannot use {}; leave it out",
        quoted(&word.text)
    ))
}

/// Returns the entry that changes a setting only for the links or the client that `names` stand for.
fn limited_entry(
    setting: &'static Setting,
    value: &str,
    names: &[&Word],
    context: Context<'_>,
    snapshot: &Snapshot,
) -> Result<ListEntry, Refusal> {
    let nodes = distinct(names.iter().filter_map(|word| word.replica()));
    let ends = if nodes.len() == 1 {
        snapshot.present_replicas()
    } else {
        nodes.clone()
    };
    let links = PickedLink::between(&nodes, &ends);
    let (commands, scope) = match parse_value(setting, value, context)? {
        Change::Command(Command::SetLink { change, .. })
            if (1..=2).contains(&nodes.len()) && names.iter().all(|it| it.replica().is_some()) =>
        {
            let command = |link: &PickedLink| Command::SetLink {
                scope: LinkSelector::Between(link.from, link.to),
                change: change.clone(),
            };
            (
                links.iter().map(command).collect(),
                PickedLink::names(&links, snapshot),
            )
        }
        Change::Command(command @ Command::SetClient { .. })
            if names.iter().all(|it| it.client() == Some(context.client)) =>
        {
            (vec![command], snapshot.client_name(context.client))
        }
        _ => return Err(cannot_use(setting.label, names[names.len() - 1])),
    };
    let text = format!("\"{}: {value}\" for {scope}", setting.label);
    Ok(settings_entry(
        commands,
        format!("{} {value}", setting.label),
        &text,
    ))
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
        // A letter and a number, such as `W2`.
        let (name, value) = word.text.split_at_checked(1)?;
        value.parse::<u16>().ok()?;
        return Some(vec![find_setting(name, value, context)?]);
    }
    let number = words.iter().position(|word| word.number().is_some());
    if words.iter().filter(|word| word.number().is_some()).count() > 1 {
        return None;
    }
    let mut name = words.to_vec();
    let level = words
        .iter()
        .rposition(|word| ConsistencyLevel::parse(&word.text).is_some());
    let value = name.remove(number.or(level).unwrap_or(words.len() - 1));
    let value = value.number().unwrap_or(&value.text);

    name.pop_if(|word| word.is_in("to"));
    let typed_name = name
        .iter()
        .skip_while(|it| it.is_filler() && !it.is_in("noun"));
    let typed_name = join(typed_name.map(|it| &it.text), " ");
    let find = |name: &str| find_setting(name, value, context);
    let assignments = match setting_named(&name) {
        Some("levels") => vec![find(WRITE_LEVEL.label)?, find(READ_LEVEL.label)?],
        Some(label) => vec![find(label)?],
        None => vec![find(&typed_name)?],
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
    match restart {
        Some(restart) => {
            let text = format!("Enter begins a new run with {text}.");
            Ok(ListEntry::new(
                ListChoice::NewRun(restart, commands),
                "settings",
                text,
            ))
        }
        None if commands.is_empty() => Err(refusal(format!("this run already has {text}"))),
        None => Ok(settings_entry(commands, "settings".into(), &text)),
    }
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
