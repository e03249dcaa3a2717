//! Finds sentences that YAML has cut at a `#`, which begins a comment even within a line.

use laggard_support::text::quoted;
use serde_yaml::Value;

use super::{DocumentTree, LocatedValue, NodeContent};

/// The settings that hold whole sentences.
const SENTENCES: [&str; 6] = ["about", "hint", "judge", "predict", "rule", "say"];
/// The settings that hold a few words. The letters are the choices of a question.
const PHRASES: [&str; 9] = ["note", "text", "title", "value", "a", "b", "c", "d", "e"];

impl DocumentTree {
    /// Returns the line and a warning for each text that seems to go on in a comment. That is so if
    /// a word touches the `#`, as in `order #12`, or if a sentence has not ended.
    pub(crate) fn cut_texts(&self) -> Vec<(usize, String)> {
        let maps = self.nodes.iter().filter_map(|node| match &node.content {
            NodeContent::Map(entries) => Some(entries),
            NodeContent::Scalar(_) | NodeContent::List(_) => None,
        });
        maps.flatten()
            .filter_map(|(key, value)| self.cut_text(key, *value))
            .collect()
    }

    fn cut_text(&self, key: &str, value: LocatedValue) -> Option<(usize, String)> {
        let end = value.range.end;
        let behind = self.source.text.get(end..)?.trim_start_matches([' ', '\t']);
        let comment = behind.strip_prefix('#')?.lines().next()?;
        let NodeContent::Scalar(scalar) = self.content(value) else {
            return None;
        };
        if *scalar == Value::Null || self.scalar_source(value).starts_with(['"', '\'', '|', '>']) {
            return None;
        }

        let has_ended = self.scalar_source(value).ends_with(['.', '?', '!']);
        let touches_word = comment.starts_with(char::is_alphanumeric);
        let is_cut = if SENTENCES.contains(&key) {
            touches_word || !has_ended
        } else {
            touches_word && PHRASES.contains(&key)
        };
        is_cut.then(|| {
            let lost = quoted(&format!("#{comment}"));
            let line = self.lines.partition_point(|start| *start <= end);
            let warning = format!(
                "{lost} is a comment, and no part of `{key}`; put the text in quotes, or the comment on a line of its own"
            );
            (line, warning)
        })
    }
}
