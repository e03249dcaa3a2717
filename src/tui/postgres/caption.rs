//! The caption: who did what, then what follows from it or what to try next.

use std::time::Duration;

use laggard_explain::sentences::short_duration;
use laggard_postgres::{Answer, CommitStatus, MissedCommit, Port};
use laggard_sim::SimDuration;
use laggard_support::text::{clip, pluralize};
use laggard_term::theme::Styles;

use super::{
    state::{News, Read, State, Statement},
    worker::next_colour,
};
use crate::tui::frame::caption::Caption;

/// The most columns of a name or a value in a sentence.
const MAX_WORD_WIDTH: usize = 14;

pub(super) fn caption<'a>(state: &State, styles: Styles<'a>) -> Caption<'a> {
    if let Some(outage) = &state.outage {
        let rest = "The picture shows the last known state. Press q to quit.";
        return Caption::plain(styles, outage, rest).into_trouble();
    }
    let status = &state.status;
    let plain = |lead: &str, rest: &str| Caption::plain(styles, lead, rest);
    match &state.news {
        News::Start => {
            let colour = next_colour(status);
            let rest = format!("Press w to save {colour}, and then r to read.");
            plain(
                "These are real servers: a primary, and a replica that lags.",
                &rest,
            )
        }
        News::Statement(statement @ Statement::Commit(commit)) => {
            let subject = word(statement.subject());
            let lead = match &commit.demo_value {
                Some(value) => format!("{subject} saved {} at the primary.", word(value)),
                None => format!("{subject} made commit #{} at the primary.", commit.number),
            };
            plain(&lead, after_commit(commit, state))
        }
        News::Statement(statement @ Statement::Read(read)) => {
            read_caption(&word(statement.subject()), read, state, styles)
        }
        News::Stopped => plain(
            "You stopped the stream, so the replica gets no more commits.",
            "Press w to write, . to let one commit through, and P to resume.",
        ),
        News::Resumed => plain("The stream is running.", &backlog(state)),
        News::Stepped(number) => plain(
            &format!("The replica has replayed commit #{number}."),
            &backlog(state),
        ),
        News::Lag(lag) => plain(
            &format!("The replica now lags by {}.", duration_text(*lag)),
            "This also applies to the commits that are in flight.",
        ),
        News::CommandEnded(exit_code) => {
            let lead = format!("The command has ended with status {exit_code}.");
            let caption = plain(
                &lead,
                "The servers are still running. Press q to see the report.",
            );
            if *exit_code == 0 {
                caption
            } else {
                caption.into_trouble()
            }
        }
        News::Refusal(why) => plain(why, "").into_trouble(),
    }
}

pub(super) fn word(text: &str) -> String {
    clip(text, MAX_WORD_WIDTH, "…")
}

fn after_commit(commit: &CommitStatus, state: &State) -> &'static str {
    let status = &state.status;
    if commit.number <= status.replayed {
        "The replica has it now, too."
    } else if status.is_paused {
        "The replica lacks it, because the stream is stopped. Press . or P."
    } else if commit.demo_value.is_none() {
        "The replica does not have it yet."
    } else if state.selected == Port::Replica {
        "The replica does not have it yet. Press r to read there."
    } else {
        "The replica does not have it yet. Press 2 and r to read there."
    }
}

fn backlog(state: &State) -> String {
    match state.status.committed - state.status.replayed {
        0 => "The replica has every commit.".to_owned(),
        held => format!("The replica still lacks {}.", pluralize(held, "commit")),
    }
}

fn read_caption<'a>(subject: &str, read: &Read, state: &State, styles: Styles<'a>) -> Caption<'a> {
    let object = match &read.answer {
        Some(answer) => format!(
            "{} ",
            answer.value.as_deref().map_or("nothing".into(), word)
        ),
        None => String::new(),
    };
    if read.port == Port::Primary {
        let lead = format!("{subject} read {object}at the primary.");
        return Caption::plain(
            styles,
            lead,
            "The primary has every commit. Press 2 for the replica.",
        );
    }

    let lead = format!("{subject} read {object}at the replica.");
    let Some(missed) = &read.status.missed else {
        if read.answer.is_none() {
            return Caption::plain(styles, lead, "No old rows were found in its answer.");
        }
        let mut caption = Caption::plain(styles, lead, "That read was fresh.");
        if !state.status.is_paused {
            caption.advice = Some("Press p to stop the stream, then w and r.".to_owned());
        }
        return caption;
    };

    let write = missed_name(missed, state);
    let when = if missed.gap.is_zero() {
        "at the same time".to_owned()
    } else {
        format!("{} earlier", duration_text(missed.gap))
    };
    let mut caption = match state.servers.answer {
        Answer::Stale => Caption::plain(
            styles,
            format!("{lead} That read was stale."),
            format!("It missed {write}, committed {when}."),
        ),
        Answer::Fresh => Caption::plain(
            styles,
            format!("{lead} That read was a race."),
            format!("Without --answer fresh it would have missed {write}."),
        ),
    };
    let advice = if read.answer.is_none() {
        state
            .is_stale_read_kept()
            .then_some("Press Esc for newer statements.")
    } else if missed.number <= state.status.replayed {
        Some("Press r to read again.")
    } else if state.status.is_paused {
        Some("Press P to resume the stream.")
    } else {
        None
    };
    caption.advice = advice.map(str::to_owned);
    caption.into_trouble()
}

/// Returns the value of a missed commit, or else its number.
fn missed_name(missed: &MissedCommit, state: &State) -> String {
    let commit = state
        .status
        .commits
        .iter()
        .find(|commit| commit.number == missed.number);
    match commit.and_then(|commit| commit.demo_value.as_deref()) {
        Some(value) => word(value),
        None => format!("#{}", missed.number),
    }
}

/// Returns a real duration in the words of a simulated one.
pub(super) fn duration_text(duration: Duration) -> String {
    let nanos = u64::try_from(duration.as_nanos()).unwrap_or(u64::MAX);
    short_duration(SimDuration(nanos))
}
