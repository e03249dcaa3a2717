//! Tells the lines of the brief form in sentences, for those who cannot see a figure.

use laggard_support::{distinct, text::join};
use laggard_view::diagram::{
    Content, Presence,
    brief::{Brief, Line, Word},
};

use super::shown_content;
use crate::{
    diagram::{DiagramPicture, words::MAX_VALUE_WIDTH},
    role_label::RoleLabel,
};

impl DiagramPicture<'_> {
    /// Returns the lifelines, their first values, and a sentence for each line.
    pub(in crate::diagram) fn describe(&self, brief: &Brief) -> String {
        let holders = super::holders(&self.diagram);
        let names = join(holders.iter().map(|line| &line.name), ", ");
        let mut sentences = vec![format!(
            "A message diagram of {names}, in which time runs downward."
        )];
        for (key, name) in &self.diagram.keys {
            let contents = holders
                .iter()
                .filter_map(|it| shown_content(&brief.start, it.actor, *key));
            let stored = contents.filter(|content| !content.held().is_empty());
            let values = distinct(stored.map(|it| self.spoken_values(it, false)));
            if !values.is_empty() {
                sentences.push(format!("At first, {name} is {}.", values.join(" or ")));
            }
        }
        if brief.start.sides.has_wall() {
            sentences.push("A partition has begun earlier.".to_owned());
        }
        for holder in &holders {
            let state = brief.start.actors.get(&holder.actor);
            if state.is_some_and(|state| state.presence == Presence::Down) {
                sentences.push(format!("At first, {} is down.", holder.name));
            }
        }
        let mut last_time = None;
        for line in &brief.lines {
            let time = line.rows.first().map(|row| self.time_of(*row));
            let lead = match &time {
                None => "At the end".to_owned(),
                Some(_) if time == last_time => "Then".to_owned(),
                Some(time) => format!("At {time}"),
            };
            sentences.push(format!("{lead}:{}.", self.spoken_line(line)));
            last_time = time;
        }
        sentences.join(" ")
    }

    fn spoken_line(&self, line: &Line) -> String {
        let mut text = String::new();
        for word in &line.words {
            text += &self.spoken_word(word, line.names_keys);
            // The figure shows the receiver of a copy by the place of its chip.
            if let Word::Values(_, Some(holder)) = word
                && let name = self.diagram.name(*holder)
                && !text.split([' ', ',']).any(|word| word == name)
            {
                text = format!("{text} to {name}");
            }
        }
        text.trim_end_matches('.').to_owned()
    }

    /// Returns `word`, after the blank or the comma that separates it from the previous one.
    fn spoken_word(&self, word: &Word, names_keys: bool) -> String {
        let values = |content: Option<&Content>, names_keys| {
            let values = content.map(|it| format!(" {}", self.spoken_values(it, names_keys)));
            values.unwrap_or_default()
        };
        match word {
            Word::Plain(text) if text == "…" => String::new(),
            Word::Plain(text) | Word::Strong(text) | Word::Trouble(text) | Word::Heading(text) => {
                format!(" {text}")
            }
            Word::Values(content, _) if content.is_hidden() => " a hidden value".to_owned(),
            Word::Values(content, _) => values(Some(content), names_keys),
            Word::Bare(content) => values(Some(content), false),
            Word::Held(content, holder) => {
                let name = self.diagram.name(*holder);
                format!(", and {name} has{}", values(Some(content), false))
            }
            Word::Role(role) => format!(" {}", RoleLabel::of(*role).name.to_lowercase()),
            Word::Reason(text, content) => format!(" ({text}{})", values(content.as_ref(), false)),
            Word::Badge(Some(content), word) => {
                format!(", {} {word}", self.spoken_values(content, names_keys))
            }
            Word::Badge(None, word) => format!(", {word}"),
            Word::Aside(text, content) => {
                format!(" {text}{}", values(content.as_ref(), names_keys))
            }
            Word::Sender(sender) => format!(" from {}", self.diagram.name(*sender)),
        }
    }

    fn spoken_values(&self, content: &Content, names_key: bool) -> String {
        let values = self.words.values(content, MAX_VALUE_WIDTH, "nothing");
        if names_key {
            format!("{}={values}", self.words.full_key_name(content.key))
        } else {
            values
        }
    }
}
