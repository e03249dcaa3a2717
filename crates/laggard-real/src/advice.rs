//! The words that `laggard why` prints for a fix, as something that real servers can be given.
//!
//! Every name and value is taken from the words, so the servers get what the user reads.

use laggard_sim::{SimDuration, action::ReplicaWait};

/// What the words of one fix tell an operator and an application to do.
#[derive(Debug, Clone, Default)]
pub(crate) struct Advice {
    /// Settings of the server, or of Patroni if it manages the server.
    pub(crate) settings: Vec<AdvisedSetting>,
    /// The `WAIT` that follows each write to Redis.
    pub(crate) wait: Option<ReplicaWait>,
    /// True if the client does not trust a write for which `WAIT` returns too few replicas.
    pub(crate) checks_count: bool,
    /// The Redis command that takes the place of a promotion.
    pub(crate) handover: Option<Vec<String>>,
    pub(crate) catch_up: Option<CatchUp>,
}

#[derive(Debug, Clone)]
pub(crate) struct AdvisedSetting {
    pub(crate) name: String,
    pub(crate) value: String,
    pub(crate) is_for_primary_only: bool,
}

/// A wait before a promotion, until the successor has reached the primary's log position.
#[derive(Debug, Clone)]
pub(crate) struct CatchUp {
    /// The SQL expression for the position of the primary.
    pub(crate) position: String,
    /// The SQL condition that holds at a successor which has reached `{position}`.
    pub(crate) condition: String,
}

impl Advice {
    /// Reads the clauses of `words`. A clause of no known form counts as a setting, which the
    /// servers then refuse.
    pub(crate) fn parse(words: &str) -> Self {
        let mut advice = Self::default();
        let mut is_for_primary_only = false;
        for mut clause in clauses(words) {
            if let Some(rest) = clause.strip_prefix("and on the primary ") {
                is_for_primary_only = true;
                clause = rest;
            }
            let parts: Vec<&str> = clause.split(' ').collect();
            match parts[..] {
                ["WAIT", replicas, millis] => advice.wait = parse_wait(replicas, millis),
                ["and", "check", "its", "count"] => advice.checks_count = true,
                // Each standby of this tool has an `application_name` already.
                ["as", "in", "application_name"] => {}
                ["FAILOVER", ..] => advice.handover = Some(to_owned(&parts)),
                ["Valkey", _, ref command @ ..] => advice.handover = Some(to_owned(command)),
                ["until", own, "reaches", "the", "primary's", position] => {
                    advice.catch_up = Some(CatchUp {
                        position: position.to_owned(),
                        condition: format!("{own} >= '{{position}}'"),
                    });
                }
                [function, "for", "the", "primary's", position] => {
                    advice.catch_up = Some(CatchUp {
                        position: position.to_owned(),
                        condition: format!("{function}('{{position}}', 1) = 0"),
                    });
                }
                _ => advice
                    .settings
                    .push(parse_setting(clause, is_for_primary_only)),
            }
        }
        advice
    }

    /// Returns one line for each setting, with `separator` between its name and its value.
    pub(crate) fn setting_lines(&self, separator: &str) -> String {
        let line = |it: &AdvisedSetting| format!("{}{separator}{}\n", it.name, it.value);
        self.settings.iter().map(line).collect()
    }
}

/// Splits `words` at each comma that is not inside single quotes of a value.
fn clauses(words: &str) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    let clauses = words.split(move |letter| {
        is_quoted ^= letter == '\'';
        letter == ',' && !is_quoted
    });
    clauses.map(str::trim).filter(|clause| !clause.is_empty())
}

fn to_owned(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

fn parse_wait(replicas: &str, millis: &str) -> Option<ReplicaWait> {
    Some(ReplicaWait {
        replicas: replicas.parse().ok()?,
        timeout: SimDuration::millis(millis.parse().ok()?),
    })
}

/// Reads `name = value`, `name: value` or `name value`, which may end in `in place of OLD`.
fn parse_setting(clause: &str, is_for_primary_only: bool) -> AdvisedSetting {
    let (name, value) = clause.split_once(' ').unwrap_or((clause, ""));
    let value = value
        .split_once(" in place of ")
        .map_or(value, |(new, _)| new);
    AdvisedSetting {
        name: name.trim_end_matches(':').to_owned(),
        value: value.trim_start_matches("= ").to_owned(),
        is_for_primary_only,
    }
}
