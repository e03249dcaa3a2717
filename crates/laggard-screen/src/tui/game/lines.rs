//! `laggard play --linear`: each page as plain lines, and a number or a word as the answer.

use std::ops::ControlFlow;

use laggard_explain::sentences::values_text;
use laggard_game::{GameChoice, GamePage, GameSession, with_full_stop};
use laggard_run::Timeline;
use laggard_sim::ReplicaView;
use laggard_support::text::join;
use laggard_widgets::role_label::RoleLabel;

use crate::tui::files::progress::ProgressFile;

/// The key and the word for a choice that has no number.
pub(super) struct Shortcut {
    pub(super) key: &'static str,
    pub(super) word: &'static str,
}

impl Shortcut {
    pub(super) fn of(choice: GameChoice) -> Self {
        let (key, word) = match choice {
            GameChoice::Undo => ("u", "undo"),
            GameChoice::Hint => ("h", "hint"),
            _ => ("Esc", "levels"),
        };
        Self { key, word }
    }
}

/// Returns the page as text, with its log from the line `log_from` on, or without its log.
pub fn page_text(page: &GamePage<'_>, log_from: Option<usize>) -> String {
    let heading = format!("{} {}", with_full_stop(&page.title), page.status);
    let mut lines = vec![heading.trim_end().to_owned()];
    lines.extend(page.text.iter().map(ToString::to_string));
    if let Some(timeline) = page.timeline() {
        if let Some(first) = log_from {
            let log = page.log().into_iter().skip(first);
            lines.extend(log.map(|line| format!("{} {}", line.position.time, line.text)));
        }
        lines.extend(replica_lines(timeline));
    }
    lines.extend(page.outcome.iter().map(ToString::to_string));
    lines.push(page.question.clone());
    for (index, (text, _)) in page.choices.iter().enumerate() {
        lines.push(format!("{}: {text}", index + 1));
    }

    let words: Vec<&str> = page
        .shortcuts
        .iter()
        .map(|choice| Shortcut::of(*choice).word)
        .chain(["quit"])
        .collect();
    lines.push(format!("Type a number, or: {}.\n\n", words.join(", ")));
    lines.join("\n")
}

fn replica_lines(timeline: &Timeline) -> Vec<String> {
    let view = timeline.simulation().view();
    let mut lines = Vec::new();
    for replica in &view.replicas {
        let held = view.keys.iter().zip(&replica.held);
        let held = held.map(|(key, held)| format!("{key}={}", values_text(held)));
        let sentence = format!("{} has {}", name_and_status(replica), join(held, ", "));
        lines.push(with_full_stop(&sentence));
    }
    lines
}

/// Returns the name of a replica, followed by its status and, if it leads, by its role.
fn name_and_status(replica: &ReplicaView) -> String {
    let status = replica.status.name();
    match replica.role.filter(|role| role.is_leader()) {
        Some(role) => format!("{} ({status}, {})", replica.name, RoleLabel::of(role).name),
        None => format!("{} ({status})", replica.name),
    }
}

/// Plays the choice that `line` names, and returns the text to print. Returns `Break` if the player
/// quits.
pub fn on_line(
    session: &mut GameSession,
    file: &mut ProgressFile,
    line: &str,
) -> ControlFlow<(), String> {
    let page = session.page();
    let word = line.trim();
    let Some(choice) = find_choice(&page, word) else {
        if word == "quit" {
            return ControlFlow::Break(());
        }
        return ControlFlow::Continue(format!(
            "Type a number from 1 to {}, or quit.\n",
            page.choices.len()
        ));
    };

    // The first line of the log that the player has not read. Other choices add no lines.
    let log_from = match choice {
        GameChoice::Pass | GameChoice::Move(_) | GameChoice::FinishStory => Some(page.log().len()),
        GameChoice::Begin | GameChoice::Fix(_) => Some(0),
        _ => None,
    };
    session.choose(choice);
    let text = page_text(&session.page(), log_from);
    ControlFlow::Continue(match file.save(&session.progress) {
        Ok(()) => text,
        Err(warning) => format!("{warning}\n{text}"),
    })
}

/// Returns the choice that has `word` as its number or as the name of its shortcut.
fn find_choice(page: &GamePage<'_>, word: &str) -> Option<GameChoice> {
    if let Ok(number) = word.parse::<usize>() {
        let (_, choice) = page.choices.get(number.checked_sub(1)?)?;
        return Some(*choice);
    }
    let mut shortcuts = page.shortcuts.iter().copied();
    shortcuts.find(|choice| Shortcut::of(*choice).word == word)
}
