//! The presets from which walks start.

use std::fmt;

use laggard_sim::scenario::Scenario;
use laggard_term::theme::{Glyphs, Theme, UNICODE};
use laggard_testkit::{TestRng, built_in, random_preset, scenario};
use rand::{RngExt as _, seq::IndexedRandom};

use crate::tui::{
    state::Toggle,
    tests::{
        cache::{SEVERAL, servers},
        contrast::MEASURABLE_THEMES,
        driver::Driver,
    },
};

/// The settings of `replication`. `N` stands for the number of replicas, and `M` for at most three.
pub(crate) const SYSTEMS: [&str; 7] = [
    "leaderless: {n: M, write: quorum, read: one, timeout: 8s}",
    "leaderless: {n: N, write: one, read: one, timeout: 8s, anti_entropy: {every: 5s}}",
    "leaderless: {n: N, write: quorum, read: quorum, timeout: 8s}",
    "primary: {}",
    "postgres: {}",
    "chain: {}",
    "leaderless: {n: N, write: one, read: one, anti_entropy: after_fault}",
];

/// The keys that turn the opening preset into a primary with automatic failover.
pub(crate) const FAILOVER: &str = r#": "primary" Enter : "failover" Enter"#;
/// The keys for five replicas, with an elected primary that waits for a majority.
pub(crate) const RAFT: &str = "K Right×2 Down Right Down Right×2 Down Right Esc";

/// The keys that change the design of the opening preset.
pub(crate) const DESIGNS: [&str; 17] = [
    "",
    FAILOVER,
    RAFT,
    r#": "primary" Enter"#,
    r#": "primary" Enter K Down×2 Right×3 Esc"#,
    r#": "quorum" Enter"#,
    r#": "quorum" Enter : "anti-entropy off" Enter : "read repair" Enter"#,
    r#": "anti-entropy off" Enter"#,
    r#": "read repair" Enter"#,
    r#": "hints" Enter"#,
    r#": "siblings" Enter"#,
    r#": "counter" Enter"#,
    r#": "anti-entropy" Enter×2 "5s" Enter Esc"#,
    "K Right Esc",
    "K Right×2 Esc",
    r#"K Right×2 Esc : "quorum" Enter"#,
    "K Right×6 Esc",
];

/// Beginnings that lead to an anomaly more often than random gestures do.
pub(super) const OPENINGS: [&str; 12] = [
    "",
    "w; 2 r;",
    "1 p 2 p 1 w; 3 w; (4 s); P; (7 s);",
    "1 p 2 p×2 1 w; 2 w; 3 w; P; (12 s); r;",
    "1 w; (4 s); 1 p w;",
    "1 l 3 +×3 Esc;",
    "1 l 2 +×4 Esc 1 l 3 +×4 Esc 1 w; 1 l 2 -×4 Esc;",
    "3 c 1 w; (6 s); 3 C;",
    "w d x Esc×2; (4 s);",
    "3 p 1 w; (1 s); P; (4 s);",
    "2 p w 1 w; (4 s); P 3 p; 3 w;",
    "1 p 2 p 3 p×2 1 w 3 w 5 w; (4 s); P; (9 s); (9 s);",
];

const CACHES: [&str; 4] = [
    "latency: 300ms",
    "latency: 1s",
    "latency: 1s, fill: lease",
    "latency: 1s, on_write: set",
];

/// What an improvised cluster has besides its replicas.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extra {
    Nothing,
    Zones(usize),
    /// A cache with these settings.
    Cache(&'static str),
    /// A workload with this many operations a second.
    Workload(u32),
}

/// Returns a cluster without a script, in which Ann and Ben use the first and the last replica.
pub(crate) fn improvised(replicas: usize, system: &str, extra: Extra) -> Scenario {
    let replica = |index: usize| match extra {
        Extra::Zones(count) => {
            let zone = index * count / replicas;
            format!("{{name: r{}, zone: z{zone}}}", index + 1)
        }
        Extra::Nothing | Extra::Cache(_) | Extra::Workload(_) => format!("r{}", index + 1),
    };
    let names: Vec<String> = (0..replicas).map(replica).collect();
    let last_line = match extra {
        Extra::Cache(settings) => format!("cache: {{{settings}}}"),
        Extra::Workload(rate) => format!("workload: {{rate: {rate}/s}}"),
        Extra::Nothing | Extra::Zones(_) => String::new(),
    };
    scenario(&format!(
        "title: Improvised\n\
         cluster: {{replicas: [{}], replication: {{{}}}}}\n\
         network: {{latency: 900ms}}\n\
         clients: [{{name: ann, at: r1}}, {{name: ben, at: r{replicas}}}]\n\
         data: {{color: blue}}\n{last_line}",
        names.join(", "),
        replication(system, replicas)
    ))
}

fn replication(system: &str, replicas: usize) -> String {
    system
        .replace('N', &replicas.to_string())
        .replace('M', &replicas.min(3).to_string())
}

/// A preset, and the options with which the program opens it.
#[derive(Clone)]
pub(crate) struct Start {
    /// The name of a built-in preset.
    name: Option<&'static str>,
    scenario: Scenario,
    pub(crate) theme: Theme,
    pub(crate) glyphs: &'static Glyphs,
    pub(crate) remote: Toggle,
}

impl Start {
    pub(crate) fn new(scenario: Scenario) -> Self {
        Self {
            name: None,
            scenario,
            theme: MEASURABLE_THEMES[0],
            glyphs: &UNICODE,
            remote: Toggle::Off,
        }
    }

    pub(crate) fn built_in(name: &'static str) -> Self {
        Self {
            name: Some(name),
            ..Self::new(built_in(name))
        }
    }

    pub(super) fn random(seed: u64) -> Self {
        Self::new(scenario(&random_preset(seed)))
    }

    /// Returns an [`improvised`] cluster of any system.
    pub(super) fn of_any_system(replicas: usize, extra: Extra, rng: &mut TestRng) -> Self {
        Self::new(improvised(replicas, pick(&SYSTEMS, rng), extra))
    }

    /// Returns a cluster of any system with one cache or with several.
    pub(super) fn with_caches(rng: &mut TestRng) -> Self {
        let replicas = rng.random_range(1..=9);
        if rng.random() {
            return Self::of_any_system(replicas, Extra::Cache(pick(&CACHES, rng)), rng);
        }
        let replication = replication(pick(&SYSTEMS, rng), replicas);
        let cluster = format!("cluster: {{replicas: {replicas}, replication: {{{replication}}}}}");
        Self::new(servers(&cluster, pick(&SEVERAL, rng)))
    }

    pub(crate) fn open(&self) -> Driver {
        let mut driver = Driver::for_newcomer(self.scenario.clone());
        driver.ui.preset = self.name.map(str::to_owned);
        driver.ui.theme = self.theme;
        driver.ui.glyphs = self.glyphs;
        driver.ui.options.remote = self.remote;
        driver
    }
}

impl fmt::Display for Start {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let preset = self.name.unwrap_or("walk.yaml");
        write!(out, "laggard {preset} --theme {}", self.theme.kind.name())?;
        if self.glyphs.is_ascii() {
            out.write_str(" --glyphs ascii")?;
        }
        if self.remote == Toggle::On {
            out.write_str(" --remote")?;
        }
        if self.name.is_none() {
            write!(out, "\nwalk.yaml:\n{}\n", self.scenario.text.trim())?;
        }
        Ok(())
    }
}

pub(super) fn pick<T: Clone>(choices: &[T], rng: &mut TestRng) -> T {
    choices.choose(rng).expect("a choice").clone()
}
