//! Rewrites the records of earlier journals.

use std::borrow::Cow;

use laggard_sim::action::ProtocolOption;
use serde::Deserialize as _;
use serde_json::{Value as Json, json};

use super::StoredVersion;

/// Returns the JSON that this version would write for a record of a journal of `version`.
pub fn upgrade_journal_record(version: StoredVersion, record: &str) -> Cow<'_, str> {
    if version <= StoredVersion::V0_1
        && let Some(tagged) = tag_protocol_option(record)
    {
        return tagged.into();
    }
    record.into()
}

/// Some journals of 0.1.0 have the option of a protocol without the tag `Protocol`.
fn tag_protocol_option(record: &str) -> Option<String> {
    // Few records change a setting, and a long journal must not be parsed twice.
    if !record.contains(r#""command":{"Set":"#) {
        return None;
    }
    let mut record: Json = serde_json::from_str(record).ok()?;
    let change = record.pointer_mut("/command/command/Set")?;
    ProtocolOption::deserialize(&*change).ok()?;
    *change = json!({"Protocol": change.take()});
    Some(record.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_of_a_protocol_gets_its_tag_and_other_settings_stay() {
        let record = |change| format!(r#"{{"command":{{"command":{{"Set":{change}}}}}}}"#);
        let tagged = r#"{"Protocol":{"MinReplicas":1}}"#;
        for (old, new) in [
            (r#"{"MinReplicas":1}"#, tagged),
            (tagged, tagged),
            (r#"{"ReadLevel":"one"}"#, r#"{"ReadLevel":"one"}"#),
        ] {
            let old = record(old);
            let upgraded = upgrade_journal_record(StoredVersion::V0_1, &old);
            assert_eq!(upgraded, record(new));
        }
    }
}
