//! `laggard play --linear`: each page as plain lines, and a number or a word as the answer.

use std::ops::ControlFlow;

use laggard_lab::{
    game::{GameChoice, GamePage, GameSession, with_full_stop},
    sentences::values_text,
    text::join,
};
use laggard_run::Timeline;
use laggard_sim::ReplicaView;

use super::progress_file::ProgressFile;
use crate::tui::role_label::RoleLabel;

/// The key and the word for a choice that has no number.
pub(super) fn shortcut_names(choice: GameChoice) -> (&'static str, &'static str) {
    match choice {
        GameChoice::Undo => ("u", "undo"),
        GameChoice::Hint => ("h", "hint"),
        _ => ("Esc", "levels"),
    }
}

/// The page, without the first `known` lines of its log.
pub fn page_text(page: &GamePage<'_>, known: usize) -> String {
    let mut lines = vec![
        format!("{} {}", with_full_stop(&page.title), page.status)
            .trim_end()
            .to_owned(),
    ];
    lines.extend(page.text.iter().map(|(_, text)| text.clone()));
    if let Some(timeline) = page.timeline() {
        let log = page.log().into_iter().skip(known);
        lines.extend(log.map(|line| format!("{} {}", line.at.at, line.text)));
        lines.extend(replica_lines(timeline));
    }
    lines.extend(page.outcome.iter().map(|(_, text)| text.clone()));
    lines.push(page.question.clone());
    lines.extend(
        (1..)
            .zip(&page.choices)
            .map(|(number, (text, _)): (usize, _)| format!("{number}: {text}")),
    );
    let words: Vec<&str> = page
        .shortcuts
        .iter()
        .map(|choice| shortcut_names(*choice).1)
        .chain(["quit"])
        .collect();
    lines.push(format!("Type a number, or: {}.\n\n", words.join(", ")));
    lines.join("\n")
}

fn replica_lines(timeline: &Timeline) -> Vec<String> {
    let view = timeline.simulation().view();
    let line = |replica: &ReplicaView| {
        let held = view
            .keys
            .iter()
            .zip(&replica.held)
            .map(|(key, held)| format!("{key}={}", values_text(held)));
        let leader = replica.role.filter(|role| role.is_leader());
        let role = leader.map_or_else(String::new, |role| {
            format!(", {}", RoleLabel::of(role).name)
        });
        with_full_stop(&format!(
            "{} ({}{role}) has {}",
            replica.name,
            replica.status.name(),
            join(held, ", ")
        ))
    };
    view.replicas.iter().map(line).collect()
}

/// The answer to one line of the player.
pub fn on_line(
    session: &mut GameSession,
    file: &mut ProgressFile,
    line: &str,
) -> ControlFlow<(), String> {
    let page = session.page();
    let word = line.trim();
    let numbered = word
        .parse::<usize>()
        .ok()
        .and_then(|number| page.choices.get(number.checked_sub(1)?));
    let named = || {
        page.shortcuts
            .iter()
            .copied()
            .find(|choice| shortcut_names(*choice).1 == word)
    };
    let Some(choice) = numbered.map(|(_, choice)| *choice).or_else(named) else {
        if word == "quit" {
            return ControlFlow::Break(());
        }
        return ControlFlow::Continue(format!(
            "Type a number from 1 to {}, or quit.\n",
            page.choices.len()
        ));
    };
    let known = match choice {
        GameChoice::Pass | GameChoice::Move(_) | GameChoice::FinishStory => page.log().len(),
        GameChoice::Begin | GameChoice::Cure(_) => 0,
        _ => usize::MAX,
    };
    session.choose(choice);
    let warning = file
        .save(&session.progress)
        .err()
        .map_or_else(String::new, |why| why + "\n");
    ControlFlow::Continue(warning + &page_text(&session.page(), known))
}
