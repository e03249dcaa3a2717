//! Real servers accept the statements and settings that the table of fixes prints for them.
//! `tests/advice.yaml` says how each text of the table is given to its server.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::LazyLock,
};

use laggard_explain::fixes::{Evidence, FIX_TABLE, FixPlatform};
use laggard_sim::{SimDuration, units::write_duration};
use serde::Deserialize;
use strum::IntoEnumIterator as _;

use crate::server::Server;

/// One value of `{time}` for each unit in which a fix can print it.
const TIMES: [SimDuration; 5] = [
    SimDuration::millis(20),
    SimDuration::secs(30),
    SimDuration::secs(300),
    SimDuration::secs(7_200),
    SimDuration::secs(86_400),
];

static PLAN: LazyLock<Plan> = LazyLock::new(|| {
    serde_yaml::from_str(include_str!("../advice.yaml")).expect("advice.yaml is valid")
});

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Plan {
    servers: BTreeMap<String, Checks>,
}

/// The checks for one server. Each map leads from a text of the table to a template.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Checks {
    /// The title of the platform in the table.
    platform: String,
    /// What is executed once, before all checks.
    #[serde(default)]
    setup: String,
    /// What is executed at the start of each connection.
    #[serde(default)]
    session: String,
    statements: BTreeMap<String, String>,
    /// A word that the answer to the text's statements must have.
    #[serde(default)]
    answer_has: BTreeMap<String, String>,
    /// Lines of PostgreSQL's configuration file.
    #[serde(default)]
    postgresql_conf: BTreeMap<String, String>,
}

/// Returns the wordings that the table marks as accepted, for the platform with this `title`.
fn advice_for(title: &str) -> BTreeSet<&'static str> {
    let wordings = FIX_TABLE.fixes.iter().flat_map(|entry| &entry.systems);
    wordings
        .filter(|(platform, it)| platform.title() == title && it.evidence == Evidence::Accepted)
        .map(|(_, wording)| wording.words.as_str())
        .collect()
}

/// Puts the words of `text` into `template`. Returns one result for each time that it may print.
fn fill(template: &str, text: &str) -> BTreeSet<String> {
    let mut filled = template.replace("{all}", text);
    for (number, word) in (1..).zip(text.split(' ')) {
        filled = filled.replace(&format!("{{{number}}}"), word.trim_end_matches([',', '.']));
    }
    let filled = filled
        .replace("{number}", "1")
        .replace("{timeout}", "1")
        .replace("{standbys}", "ANY 1 (db1, \"db-2\")");
    let with_time = |time: SimDuration| {
        filled
            .replace("{time}", &write_duration(time.as_nanos()))
            .replace("{seconds}", &time.as_secs_f64().to_string())
            .replace("{millis}", &(time.as_nanos() / 1_000_000).to_string())
    };
    TIMES.map(with_time).into()
}

fn has_word(text: &str, word: &str) -> bool {
    text.split_whitespace().any(|other| other == word)
}

fn assert_accepts(name: &str, server: Option<Server>) {
    let Some(server) = server else { return };
    let checks = &PLAN.servers[name];
    server.execute(&checks.setup).expect("the setup is valid");
    assert!(server.execute("NONSENSE").is_err(), "errors go unnoticed");

    let mut refusals = Vec::new();
    for text in advice_for(&checks.platform) {
        let inputs = |templates: &BTreeMap<String, String>| {
            templates
                .get(text)
                .map_or_default(|template| fill(template, text))
        };
        let wanted = inputs(&checks.answer_has);
        for statements in inputs(&checks.statements) {
            match server.execute(&format!("{}\n{statements}", checks.session)) {
                Ok(answer) if wanted.iter().all(|word| has_word(&answer, word)) => {}
                Ok(answer) => refusals.push((statements, format!("no {wanted:?} in {answer}"))),
                Err(error) => refusals.push((statements, error)),
            }
        }
        for line in inputs(&checks.postgresql_conf) {
            if let Err(error) = server.check_postgres_setting(&line) {
                refusals.push((line, error));
            }
        }
    }
    assert!(refusals.is_empty(), "{name} refuses {refusals:#?}");
}

#[test]
fn the_table_marks_as_accepted_just_what_has_a_check() {
    let mut checked = BTreeMap::<&str, BTreeSet<&str>>::new();
    for checks in PLAN.servers.values() {
        let texts = checks
            .statements
            .keys()
            .chain(checks.postgresql_conf.keys());
        checked
            .entry(&checks.platform)
            .or_default()
            .extend(texts.map(String::as_str));
    }
    for platform in FixPlatform::iter().map(FixPlatform::title) {
        let texts = checked.remove(platform).unwrap_or_default();
        let advice = advice_for(platform);
        let unmatched: Vec<_> = advice.symmetric_difference(&texts).collect();
        assert!(
            unmatched.is_empty(),
            "only one of table.yaml and tests/advice.yaml has these for {platform}: {unmatched:#?}"
        );
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn postgres_accepts_its_advice() {
    assert_accepts("postgres", Server::postgres());
}

#[test]
#[ignore = "needs MariaDB"]
fn mariadb_accepts_its_advice() {
    assert_accepts("mariadb", Server::mariadb());
}

#[test]
#[ignore = "needs MySQL"]
fn mysql_accepts_its_advice() {
    assert_accepts("mysql", Server::mysql());
}

#[test]
#[ignore = "needs Redis"]
fn redis_accepts_its_advice() {
    assert_accepts("redis", Server::redis());
}

#[test]
#[ignore = "needs Redis"]
fn sentinel_accepts_its_advice() {
    assert_accepts("sentinel", Server::sentinel());
}
