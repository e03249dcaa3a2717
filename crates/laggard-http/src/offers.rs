//! The writes from which students choose. They come from the preset, so none of them can put a
//! student's own text or number on the screen.

use laggard_sim::{
    KeyId,
    action::{CausalContext, KeyOperation},
    data::ValueKind,
};
use laggard_support::text::compact_value;
use laggard_view::{Snapshot, format_typed, offered_values};

use crate::problem::{HttpError, HttpResult};

const MAX_OFFERS: usize = 6;
const OWN_KEY_OFFERS: [&str; 3] = ["green", "red", "lilac"];

/// The key that a student writes.
#[derive(Debug, Clone, Copy)]
pub(crate) enum WriteTarget {
    OwnKey,
    RunKey(KeyId),
}

impl WriteTarget {
    /// Returns the text of each offered write.
    pub(crate) fn offers(self, snapshot: &Snapshot) -> Vec<String> {
        let Self::RunKey(key) = self else {
            return OWN_KEY_OFFERS.map(str::to_owned).into();
        };
        match snapshot.view.settings.kind(key) {
            ValueKind::GrowCounter => vec!["+1".into()],
            ValueKind::Counter => vec!["+1".into(), "-1".into()],
            ValueKind::Value | ValueKind::Register(_) | ValueKind::Set => {
                offered_values(&snapshot.scenario, key)
                    .iter()
                    .take(MAX_OFFERS)
                    .map(|value| compact_value(&value.to_string()).into())
                    .collect()
            }
        }
    }

    /// Returns the write that an offered or a typed text stands for.
    pub(crate) fn parse(self, text: &str, snapshot: &Snapshot) -> HttpResult<KeyOperation> {
        let parsed = match self {
            Self::OwnKey => KeyOperation::parse(ValueKind::Value, text),
            Self::RunKey(key) => KeyOperation::parse(
                snapshot.view.settings.kind(key),
                &format_typed(snapshot, key, text),
            ),
        };
        parsed.map_err(|why| {
            HttpError::bad_request("That cannot be done to this key.", why.to_string())
        })
    }

    /// Returns true if `write` is one of the offers, without any further option.
    pub(crate) fn is_offered(self, write: &KeyOperation, snapshot: &Snapshot) -> bool {
        let mut write = write.clone();
        // The server, and not the student, leaves out the context of an anonymous write.
        if let KeyOperation::Write {
            context: context @ CausalContext::None,
            ..
        } = &mut write
        {
            *context = CausalContext::Last;
        }
        self.offers(snapshot)
            .iter()
            .any(|text| self.parse(text, snapshot).is_ok_and(|offer| offer == write))
    }
}
