//! The words and the colours of values, on chips and in labels.

use std::sync::Arc;

use laggard_sim::{KeyId, data::Value};
use laggard_support::{
    distinct,
    text::{clip, join},
};
use laggard_view::diagram::{Content, Label, Values};
use unicode_width::UnicodeWidthStr;

use crate::cluster::{ValueLabels, colour_of};

/// The most columns of a key before a value.
const MAX_KEY_WIDTH: usize = 10;
/// A longer value is cut even where there is room, because it would leave none for anything else.
pub(super) const MAX_VALUE_WIDTH: usize = 96;
/// The columns of a value in a label, in the order in which they are tried.
const VALUE_WIDTHS: [usize; 4] = [MAX_VALUE_WIDTH, 24, 14, 8];
const NOTHING: &str = "nothing";

/// Puts the values of the shown keys into words.
#[derive(Default)]
pub(super) struct Words {
    pub(super) keys: Vec<(KeyId, Arc<str>, ValueLabels)>,
}

/// One way to write a label.
#[derive(PartialEq, Eq)]
pub(super) struct LabelForm {
    pub(super) text: String,
    /// False if the text is only the value.
    pub(super) names_kind: bool,
}

/// Returns the value whose colour `content` has, if it is a single one.
pub(super) fn colour(content: &Content) -> Option<String> {
    match content.held() {
        [value] if !value.is_tombstone() => Some(colour_of(value)),
        _ => None,
    }
}

impl Words {
    /// Returns the name of `key` if it has to be told from other keys.
    pub(super) fn key_name(&self, key: KeyId) -> Option<String> {
        let (_, name, _) = self
            .keys
            .iter()
            .find(|(id, ..)| *id == key && self.keys.len() > 1)?;
        Some(clip(name, MAX_KEY_WIDTH, "…"))
    }

    /// Returns the whole name of `key`.
    pub(super) fn full_key_name(&self, key: KeyId) -> &str {
        let mut keys = self.keys.iter();
        keys.find(|(id, ..)| *id == key)
            .map_or("", |(_, name, _)| name)
    }

    pub(super) fn value(&self, key: KeyId, value: &Value) -> String {
        let labels = self.keys.iter().find(|(id, ..)| *id == key);
        labels.map_or_else(|| value.to_string(), |(.., labels)| labels.text(value))
    }

    /// Returns the values in at most `width` columns. `absent` is the word for a content without an
    /// entry.
    pub(super) fn values(&self, content: &Content, width: usize, absent: &str) -> String {
        let labels = self.keys.iter().find(|(id, ..)| *id == content.key);
        if let ([value], Some((.., labels))) = (content.held(), labels) {
            return labels.short(value, width);
        }
        let text = match &content.values {
            Values::Absent => absent.to_owned(),
            Values::Hidden => "?".to_owned(),
            Values::Held(values) if values.is_empty() && width < NOTHING.len() => "-".to_owned(),
            Values::Held(values) if values.is_empty() => NOTHING.to_owned(),
            Values::Held(values) => join(
                values.iter().map(|value| self.value(content.key, value)),
                "|",
            ),
        };
        clip(&text, width, "…")
    }

    /// Works like [`Self::values`], but puts the key first if there are several and it has room.
    pub(super) fn content(&self, content: &Content, width: usize, absent: &str) -> String {
        let values = self.values(content, width, absent);
        let keyed = self
            .key_name(content.key)
            .map(|key| format!("{key}={values}"));
        keyed
            .filter(|keyed| keyed.width() <= width && !content.is_hidden())
            .unwrap_or(values)
    }

    /// Returns the forms of a label, the longest first. If the arrow `ends_at_value`, a chip names
    /// that value already. Unless it `may_clip` the value, the shortest form has none.
    pub(super) fn label(
        &self,
        label: &Label,
        ends_at_value: bool,
        may_clip: bool,
    ) -> Vec<LabelForm> {
        let kinds = || label.kinds.iter();
        let with_kind = |text| LabelForm {
            text,
            names_kind: true,
        };
        let mut forms = Vec::new();
        match (&label.content, label.key.and_then(|key| self.key_name(key))) {
            (Some(content), _)
                if !ends_at_value || self.keys.len() > 1 || label.kinds.is_empty() =>
            {
                let whole = self.content(content, MAX_VALUE_WIDTH, "");
                let widths = VALUE_WIDTHS
                    .into_iter()
                    .filter(|width| may_clip && *width < whole.width());
                let mut values = vec![whole.clone()];
                values.extend(widths.clone().map(|width| self.content(content, width, "")));
                // The kind is not worth the shortest form of a value.
                let is_shortest = widths.clone().next_back() == VALUE_WIDTHS.last().copied();
                for value in &values[..values.len() - usize::from(is_shortest)] {
                    forms.extend(kinds().map(|kind| with_kind(format!("{kind} {value}"))));
                }
                forms.extend(values.into_iter().map(|text| LabelForm {
                    text,
                    names_kind: false,
                }));
            }
            (None, Some(key)) => {
                forms.extend(kinds().map(|kind| with_kind(format!("{kind} {key}"))));
            }
            _ => {}
        }
        forms.extend(kinds().map(|kind| with_kind(kind.to_string())));
        distinct(forms)
    }
}
