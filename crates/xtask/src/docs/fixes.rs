//! The tables of `docs/fixes.md` and the words on each system's page, from the table of fixes.

use laggard_explain::{
    cause::CauseKind,
    fixes::{Evidence, FIX_TABLE, FixEntry, FixPlatform},
};
use laggard_support::{
    distinct,
    text::{capitalize, join},
};
use strum::IntoEnumIterator as _;

use super::markdown::{Part, Table};

const PAGE: &str = "docs/fixes.md";

pub(super) fn parts() -> Vec<Part> {
    let mut parts = vec![
        Part::new(PAGE, "causes", causes()),
        Part::new(PAGE, "fixes", fixes()),
        Part::new(PAGE, "lacking", lacking()),
        Part::new(PAGE, "not-simulated", not_simulated()),
    ];
    for platform in FixPlatform::iter().filter(|platform| platform.is_real_system()) {
        let marker = format!("words of {}", platform.title());
        parts.push(Part::new(page_of(platform), &marker, wordings(platform)));
    }
    parts
}

/// Returns the page of a real system.
fn page_of(platform: FixPlatform) -> &'static str {
    match platform {
        FixPlatform::Postgres | FixPlatform::Patroni => "docs/postgresql.md",
        FixPlatform::Mariadb | FixPlatform::Mysql => "docs/mysql.md",
        FixPlatform::Redis => "docs/redis.md",
        FixPlatform::Mongodb => "docs/mongodb.md",
        FixPlatform::Cassandra => "docs/cassandra.md",
        FixPlatform::Couchdb => "docs/couchdb.md",
        _ => "docs/documented-systems.md",
    }
}

/// Replaces what a run fills in by a letter.
fn general(text: &str) -> String {
    text.replace('*', "\\*")
        .replace("{time}", "*T*")
        .replace("{seconds}", "*T*")
        .replace("{millis}", "*T*")
        .replace("{timeout}", "*T*")
        .replace("{number}", "*N*")
        .replace("{standbys}", "ANY *N* (*all servers*)")
        .replace("{source}", "*S*")
        .replace("{replica}", "*R*")
}

/// Returns the name of a fix, as it begins a row.
fn name(entry: &FixEntry) -> String {
    general(&capitalize(&entry.name))
}

/// Returns a table with the names of the fixes for each cause.
fn causes() -> String {
    let mut table = Table::new(&["cause", "fixes"]);
    for cause in CauseKind::iter() {
        let fixes = FIX_TABLE.fixes.iter();
        let names = fixes
            .filter(|entry| entry.causes.contains(&cause))
            .map(|entry| general(&entry.name));
        table.add_row(&[cause.title().to_owned(), join(distinct(names), "; ")]);
    }
    table.finish()
}

/// Returns a table of all fixes in alphabetical order. Fixes that differ only in their words share
/// a row.
fn fixes() -> String {
    let mut rows = distinct(FIX_TABLE.fixes.iter().map(|entry| {
        [
            format!("**{}**", name(entry)),
            general(&entry.cost),
            general(&entry.limits),
            systems(entry),
        ]
    }));
    rows.sort_by_key(|[title, ..]| title.replace('*', "").to_lowercase());

    let mut table = Table::new(&["fix", "cost", "does not prevent", "systems"]);
    for row in &rows {
        table.add_row(row);
    }
    table.finish()
}

/// Returns the systems that have a fix, or for a general fix those that lack it.
fn systems(entry: &FixEntry) -> String {
    let has = |platform: FixPlatform| entry.systems.contains_key(&platform);
    if !has(FixPlatform::Application) && !has(FixPlatform::Other) {
        return join(entry.systems.keys().map(|it| it.title()), ", ");
    }
    if entry.lacking.is_empty() {
        return "Any system".to_owned();
    }
    let lacking = join(entry.lacking.keys().map(|it| it.title()), ", ");
    format!("Any system except {lacking}")
}

/// Returns a table with the words of a real system, and how far they were checked.
fn wordings(platform: FixPlatform) -> String {
    let mut table = Table::new(&["fix", "setting or command", "evidence"]);
    for entry in &FIX_TABLE.fixes {
        let Some(wording) = entry.systems.get(&platform) else {
            continue;
        };
        let words = entry.words(platform).unwrap_or_default();
        if words.is_empty() {
            continue;
        }
        let evidence = match wording.evidence {
            Evidence::Played => "**tested on a live cluster**",
            Evidence::PlayedByHand => "**tested outside CI**",
            Evidence::Measured => "**measured**",
            Evidence::Accepted => "syntax checked",
            Evidence::Documented if wording.source == "common practice" => "common practice",
            Evidence::Documented => "documentation",
        };
        table.add_row(&[name(entry), general(&words), evidence.to_owned()]);
    }
    table.finish()
}

fn lacking() -> String {
    let mut table = Table::new(&["fix", "system", "what it has instead", "source"]);
    for entry in &FIX_TABLE.fixes {
        let name = name(entry);
        for (platform, instead) in &entry.lacking {
            table.add_row(&[&name, platform.title(), &instead.words, &instead.source]);
        }
    }
    table.finish()
}

fn not_simulated() -> String {
    let mut table = Table::new(&["system", "cause", "fix", "source"]);
    for entry in &FIX_TABLE.not_simulated {
        let causes = join(entry.causes.iter().map(|cause| cause.title()), "; ");
        table.add_row(&[entry.system.title(), &causes, &entry.words, &entry.source]);
    }
    table.finish()
}
