//! The levels that come with the program, in the order of the game.

use std::sync::Arc;

use laggard_builtins::LEVELS;
use laggard_game::NamedLevel;

/// Returns the names of the built-in levels, in the order of the game.
pub fn builtin_level_names() -> impl Iterator<Item = &'static str> + Clone {
    LEVELS.iter().map(|(name, _)| *name)
}

/// Loads the built-in levels in the order of the game.
pub fn builtin_levels() -> Vec<NamedLevel> {
    builtin_level_names().filter_map(builtin_level).collect()
}

/// Loads the built-in level with this name.
pub fn builtin_level(name: &str) -> Option<NamedLevel> {
    let (name, text) = LEVELS.iter().find(|(known, _)| *known == name)?;
    let scenario = laggard_preset::parse(name, text.as_bytes()).ok()?;
    Some(NamedLevel {
        name: (*name).to_owned(),
        scenario: Arc::new(scenario),
    })
}
