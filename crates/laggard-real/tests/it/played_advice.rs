//! Advice works on real servers that have data and a past. Each story is played twice: as it is, and
//! with the words that `laggard why` prints for a fix. The simulation says what to expect of both.

use std::{
    collections::BTreeSet,
    env, fs,
    io::{self, Write as _},
    path::Path,
    thread,
};

use laggard_explain::{
    diagnosis::DiagnosisSubject,
    fixes::{Evidence, FIX_TABLE, FixPlatform, FixSearch, TestedFix},
};
use laggard_preset::WithChanges as _;
use laggard_process::{find_programs, set_helper_program};
use laggard_real::{ClientResults, RealSystem, play_with_advice};
use laggard_run::check::AnomalyKind;
use laggard_sim::scenario::Scenario;
use laggard_testkit::{built_in, missing, play_scenario, preset_names, scenario};

/// If this is set, the stories that CI does not play are played too.
const BY_HAND_VARIABLE: &str = "LAGGARD_TEST_BY_HAND";
/// Plays only the stories whose preset has this in its name.
const STORY_VARIABLE: &str = "LAGGARD_TEST_STORY";
/// A busy machine can reorder the steps of a story, so it may be played this often. A write that is
/// lost in spite of the advice fails the test at once.
const ATTEMPTS: usize = 3;

const SENTINEL_WITHOUT_MAJORITY: Story =
    Story::new("sentinel-without-majority.yaml", "by: sentinel");
const QUICK_RESTART: Story = Story::new("redis-quick-restart.yaml", "durability=journal");
const HANDOVER: Story = Story::new("redis-handover.yaml", "promote_by=failover");
const NO_PRIMARY: Story = Story::new("redis-no-primary.yaml", "promote: ");
const FORGOTTEN_REPLICA: Story = Story::new("redis-forgotten-replica.yaml", "do: follow");

const REDIS: &[Story] = &[
    Story::new("redis-failover", "acks=majority"),
    Story::new("redis-after-the-heal", "acks=majority"),
    Story::new("redis-after-the-heal", "min_replicas=1"),
    Story::new("lesson-redis", "acks=majority"),
    Story::new("redis-isolated.yaml", "min_replicas=1"),
    Story::new("sentinel-handover.yaml", "promote_by=failover"),
    SENTINEL_WITHOUT_MAJORITY,
    QUICK_RESTART,
    HANDOVER,
    NO_PRIMARY,
    FORGOTTEN_REPLICA,
];
const POSTGRES: &[Story] = &[
    Story::new("postgres-failover.yaml", "ANY 1"),
    Story::new("postgres-one-behind.yaml", "ANY 2"),
    Story::new("postgres-switchover.yaml", "until: settled"),
    Story::new("postgres-unflushed-commit.yaml", "synchronous_commit=on"),
    Story::new("postgres-no-primary.yaml", "promote: "),
    Story::new("postgres-forgotten-standby.yaml", "do: follow"),
    Story::new("postgres-old-primary-returns.yaml", "do: follow"),
];
const MARIADB: &[Story] = &[
    Story::new("mariadb-lost-order", "after_sync"),
    Story::new("mariadb-failover.yaml", "after_sync"),
    Story {
        changes: &["mariadb.semi_sync=after_commit"],
        ..Story::new("mariadb-failover.yaml", "timeout=1d")
    },
    Story::new("mariadb-switchover.yaml", "until: settled"),
    Story::new("mariadb-forgotten-standby.yaml", "do: follow"),
    Story::new("mariadb-old-primary-returns.yaml", "do: follow"),
];
const BY_HAND: &[Story] = &[
    Story::new("patroni-dies.yaml", "synchronous_mode=on"),
    Story {
        changes: &["postgres.patroni.synchronous_mode=off"],
        ..Story::new("patroni-dies.yaml", "synchronous_mode=on")
    },
];

/// Words that a reader might expect to work, each with a part of what then goes wrong.
const HARMFUL: &[(Story, &str, &str)] = &[
    (SENTINEL_WITHOUT_MAJORITY, "REPLICAOF NO ONE", "\"x = new\""),
    (
        QUICK_RESTART,
        "appendonly yes, appendfsync always",
        "\"lived-in-0 = later\"",
    ),
    (
        HANDOVER,
        "FAILOVER TO r2 port TIMEOUT 60000",
        "0 primaries after the restart of r2",
    ),
    (NO_PRIMARY, "REPLICAOF NO ONE", "2 primaries"),
    (FORGOTTEN_REPLICA, "REPLICAOF r2 port", "2 primaries"),
];

/// A preset with a problem, and one fix for it.
#[derive(Debug)]
struct Story {
    /// The name of a built-in preset, or of a file in `tests/stories`.
    preset: &'static str,
    /// Assignments that change the preset before anything is played.
    changes: &'static [&'static str],
    /// A part of one of the fix's options.
    option: &'static str,
}

impl Story {
    const fn new(preset: &'static str, option: &'static str) -> Self {
        Self {
            preset,
            changes: &[],
            option,
        }
    }

    fn is_selected(&self) -> bool {
        self.preset
            .contains(&env::var(STORY_VARIABLE).unwrap_or_default())
    }

    fn load(&self) -> Scenario {
        let file = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join("tests/stories")
            .join(self.preset);
        let preset = match file.extension() {
            Some(_) => scenario(&fs::read_to_string(file).expect("a preset")),
            None => built_in(self.preset),
        };
        let changes: Vec<String> = self.changes.iter().map(ToString::to_string).collect();
        preset.with_changes(&changes).expect("valid changes")
    }

    fn find_fix(&self) -> TestedFix {
        let (_, mut search) = start_search(self.load()).expect("the story has a problem");
        search.try_everything();
        let report = search.finish();
        let mut helpful = report.named.into_iter().chain(report.others);
        let found = helpful.find(|tested| {
            let mut options = tested.fix.change.set.iter();
            tested.outcome.helps() && options.any(|option| option.contains(self.option))
        });
        found.unwrap_or_else(|| panic!("no such fix helps: {self:?}"))
    }

    /// Checks that real clients get what the simulation gives them, without the fix and with it.
    fn check(&self, system: RealSystem) {
        let preset = self.load();
        let tested = self.find_fix();
        let words = &tested.fix.words;
        let with_steps = with_steps_of(&tested, &preset);
        thread::scope(|scope| {
            scope.spawn(|| self.check_run(system, &preset, "", &preset));
            self.check_run(system, &with_steps, words, &tested.scenario);
        });
    }

    /// Checks that `preset` with `words` ends on real servers as `simulated` does in the model.
    fn check_run(&self, system: RealSystem, preset: &Scenario, words: &str, simulated: &Scenario) {
        let expected = ClientResults::simulate(simulated);
        for _ in 0..ATTEMPTS {
            let real = play_with_advice(system, preset, words)
                .unwrap_or_else(|error| panic!("{self:?} with `{words}`: {error}"));
            let _ = writeln!(io::stderr(), "{} with `{words}`: {real:?}", self.preset);
            assert!(
                real.damage.is_none() && (words.is_empty() || real.lost_writes.is_empty()),
                "{self:?} ends badly with `{words}`: {real:?}"
            );
            if real == expected {
                return;
            }
        }
        panic!("{self:?} with `{words}` never gave {expected:?}");
    }
}

/// Returns `preset` with those options of a fix that say when an operator or a client acts. What the
/// operator then types, and every setting, comes from the words alone.
fn with_steps_of(tested: &TestedFix, preset: &Scenario) -> Scenario {
    let mut steps = tested.fix.change.set.clone();
    steps.retain(|option| option.starts_with("after.") || option.contains(".after_answer_to="));
    preset.with_changes(&steps).expect("valid changes")
}

/// Returns the problem that plain `laggard why` explains, and the search for its fixes.
fn start_search(preset: Scenario) -> Option<(DiagnosisSubject, FixSearch)> {
    let mut run = play_scenario(preset).timeline;
    let subject = DiagnosisSubject::worst(&run)?;
    if let DiagnosisSubject::Anomaly(anomaly) = &subject {
        run.seek(anomaly.position);
    }
    let search = FixSearch::new(&run, &subject);
    Some((subject, search))
}

/// Returns the system whose servers play a preset, if there is one.
fn real_system(preset: &Scenario) -> Option<RealSystem> {
    match FixPlatform::of(preset) {
        FixPlatform::Redis => Some(RealSystem::Redis),
        FixPlatform::Postgres | FixPlatform::Patroni => Some(RealSystem::Postgres),
        FixPlatform::Mariadb => Some(RealSystem::Mariadb),
        _ => None,
    }
}

/// Returns the system of `story` if its servers are installed.
fn installed_system(story: &Story) -> Option<RealSystem> {
    let system = real_system(&story.load()).expect("a system with real servers");
    if let Err(error) = system.version() {
        missing(&format!("{} ({error})", system.name()));
        return None;
    }
    let needs_valkey = story.find_fix().fix.words.starts_with("Valkey");
    if needs_valkey && find_programs(&["valkey-server"], []).is_none() {
        missing("valkey-server");
        return None;
    }
    set_helper_program(Path::new(env!("CARGO_BIN_EXE_laggard-real")));
    Some(system)
}

fn check(story: &Story) {
    if let Some(system) = installed_system(story) {
        story.check(system);
    }
}

/// Checks the `stories` side by side, because they mostly wait.
fn check_all(stories: &[Story]) {
    thread::scope(|scope| {
        for story in stories.iter().filter(|story| story.is_selected()) {
            scope.spawn(|| check(story));
        }
    });
}

fn stories_in_ci() -> impl Iterator<Item = &'static Story> {
    [REDIS, POSTGRES, MARIADB].into_iter().flatten()
}

/// Returns the platform and the place in the table of the fix that each story plays.
fn played_by(stories: impl Iterator<Item = &'static Story>) -> BTreeSet<(FixPlatform, usize)> {
    let place = |story: &Story| {
        let entry = story.find_fix().fix.entry;
        let rank = FIX_TABLE.fixes.iter().position(|other| other == entry);
        (FixPlatform::of(&story.load()), rank.expect("an entry"))
    };
    stories.map(place).collect()
}

fn marked(evidence: Evidence) -> BTreeSet<(FixPlatform, usize)> {
    let mut places = BTreeSet::new();
    for (rank, entry) in FIX_TABLE.fixes.iter().enumerate() {
        let systems = entry.systems.iter();
        let systems = systems.filter(|(_, wording)| wording.evidence == evidence);
        places.extend(systems.map(|(platform, _)| (*platform, rank)));
    }
    places
}

#[test]
fn the_table_marks_as_played_just_what_has_a_story() {
    let in_ci = played_by(stories_in_ci());
    assert_eq!(marked(Evidence::Played), in_ci);
    let by_hand = played_by(BY_HAND.iter());
    assert_eq!(marked(Evidence::PlayedByHand), &by_hand - &in_ci);
}

#[test]
fn each_fix_for_a_lost_write_of_a_built_in_preset_has_a_story() {
    let mut count = 0;
    for name in preset_names() {
        let preset = built_in(name);
        if real_system(&preset).is_none() {
            continue;
        }
        let Some((DiagnosisSubject::Anomaly(anomaly), search)) = start_search(preset) else {
            continue;
        };
        if anomaly.kind != AnomalyKind::LostWrite {
            continue;
        }
        for listed in search.finish().named {
            let mut stories = stories_in_ci().filter(|story| story.preset == name);
            let is_played = stories.any(|story| story.find_fix().fix == listed.fix);
            assert!(is_played, "{name} lists {}", listed.full_title());
            count += 1;
        }
    }
    assert!(count >= 3, "only {count} fixes were found");
}

#[test]
fn a_procedure_that_was_not_played_has_plain_words_and_the_page_of_its_vendor() {
    let story = Story::new("mariadb-forgotten-standby.yaml", "do: follow");
    assert!(story.find_fix().fix.words.contains("CHANGE MASTER TO"));
    let of_mysql = Story {
        changes: &["system=mysql"],
        ..story
    };
    assert_eq!(
        of_mysql.find_fix().fix.words,
        "see MySQL manual, Switching Sources During Failover, but use GTID auto-positioning and do not reset the binary log"
    );
}

#[test]
#[ignore = "needs Redis"]
fn harmful_words_fail_their_stories() {
    thread::scope(|scope| {
        for (story, words, harm) in HARMFUL.iter().filter(|(story, ..)| story.is_selected()) {
            let Some(system) = installed_system(story) else {
                continue;
            };
            scope.spawn(move || {
                let preset = with_steps_of(&story.find_fix(), &story.load());
                let real = format!("{:?}", play_with_advice(system, &preset, words));
                let _ = writeln!(io::stderr(), "{} with `{words}`: {real}", story.preset);
                assert!(real.contains(harm), "{story:?} with `{words}`: {real}");
            });
        }
    });
}

#[test]
#[ignore = "needs Redis"]
fn redis_keeps_writes_with_the_advice() {
    check_all(REDIS);
}

#[test]
#[ignore = "needs PostgreSQL"]
fn postgres_keeps_writes_with_the_advice() {
    check_all(POSTGRES);
}

#[test]
#[ignore = "needs MariaDB"]
fn mariadb_keeps_writes_with_the_advice() {
    check_all(MARIADB);
}

/// These stories need Patroni 4, which Debian does not have.
#[test]
#[ignore = "needs Patroni"]
fn the_advice_that_is_played_by_hand_keeps_writes() {
    if env::var_os(BY_HAND_VARIABLE).is_none() {
        let _ = writeln!(
            io::stderr(),
            "skipped, because {BY_HAND_VARIABLE} is not set"
        );
        return;
    }
    BY_HAND.iter().for_each(check);
}
