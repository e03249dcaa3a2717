//! The levels that come with the program, in the order of the game.

use std::sync::Arc;

use laggard_game::NamedLevel;

macro_rules! levels {
    ($($name:literal)*) => {
        const LEVELS: &[(&str, &str)] =
            &[$(($name, include_str!(concat!("../../presets/levels/", $name, ".yaml")))),*];
    };
}

levels! {
    "old-color" "own-write" "vanishing-ticket"
    "answer-first" "razorpay-2019" "score-goes-back" "github-2018" "quorum-holds"
    "wrong-clock" "twilio-2013" "postgres-failover" "google-2020" "dynamodb-2025" "majority-holds"
    "pagerduty-2013" "gocardless-2017" "monzo-2019" "replaced-server" "cassandra-zombie" "github-2012" "gitlab-2017" "bitcoin-2013"
    "old-price"
}

/// Returns the names of the built-in levels, in the order of the game.
pub fn builtin_level_names() -> impl Iterator<Item = &'static str> + Clone {
    LEVELS.iter().map(|(name, _)| *name)
}

/// Loads the built-in levels in the order of the game.
pub(crate) fn builtin_levels() -> Vec<NamedLevel> {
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
