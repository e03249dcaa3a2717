//! Converts a scenario to the YAML value that changes edit, and that value back to a scenario.

use std::{cell::RefCell, sync::Arc};

use laggard_sim::scenario::Scenario;
use serde_yaml::Value;

use super::error::ChangeError;
use crate::read::read_document;

/// Returns the text of a scenario's preset as a YAML value.
pub(crate) fn preset_value(scenario: &Scenario) -> Result<Value, ChangeError> {
    long_form(&scenario.text)
}

/// Works like [`preset_value`], and remembers the latest result. A search for fixes and a sweep
/// apply many changes to one preset, whose text is thus parsed only once.
pub(super) fn original_value(scenario: &Scenario) -> Result<Value, ChangeError> {
    thread_local! {
        static LATEST: RefCell<Option<(Arc<str>, Value)>> = const { RefCell::new(None) };
    }
    LATEST.with_borrow_mut(|latest| {
        if let Some((text, value)) = latest
            && *text == scenario.text
        {
            return Ok(value.clone());
        }
        let value = preset_value(scenario)?;
        *latest = Some((Arc::clone(&scenario.text), value.clone()));
        Ok(value)
    })
}

pub(super) fn long_form(text: &str) -> Result<Value, ChangeError> {
    let document = read_document("the preset", text.as_bytes())?;
    document.read().map_err(ChangeError::conversion)
}

/// Parses a preset that `changes` have edited. Errors name these changes.
pub(super) fn parse_changed(preset: &Value, changes: &str) -> Result<Scenario, ChangeError> {
    let text = serde_yaml::to_string(preset).map_err(ChangeError::conversion)?;
    let mut scenario =
        crate::resolve::parse(&format!("the preset with {changes}"), text.as_bytes())?;
    scenario.text = Arc::from(text);
    Ok(scenario)
}
