//! One walk serves the laws of the screen.
//!
//! A walk opens a [`Start`], and makes random [`Gesture`]s. After each gesture it draws one
//! [`Moment`], and checks every [`Law`] that applies to it. The kinds of walks differ only in their
//! starts and in how often they choose each gesture.
//!
//! ```text
//! RUNS=more cargo test -p laggard-screen --lib walk::        more walks
//! LAW=colour cargo test -p laggard-screen --lib walk::       only the laws whose name contains a word
//! .ci/run soak walk 10min                  many seeds, in an optimised build
//! ```

mod breach;
mod input;
mod law;
mod moment;
mod replay;
mod soak;
mod start;
mod stories;
mod user;
mod walker;

use std::{
    collections::BTreeMap,
    env,
    io::{self, Write as _},
    sync::{LazyLock, OnceLock},
};

use laggard_term::theme::{ASCII, Glyphs, UNICODE};
use laggard_testkit::{TestRng, expect_at_least, rng, runs, sample};
use rand::{RngExt as _, SeedableRng as _};
use strum::{EnumCount, VariantArray};

use self::{
    breach::{Breach, BreachReport},
    start::{DESIGNS, OPENINGS, pick},
    walker::Counts,
};
pub(super) use self::{
    input::{Input, advised_inputs, parse},
    law::{Law, LawResult, require},
    moment::{Moment, value_word},
    start::{Extra, SYSTEMS, Start, improvised},
    user::{Feature, Gesture, RandomUser, Weights},
    walker::Walker,
};
use super::{
    advice_laws, brief_laws, captions, card_laws, contrast, control_laws, diagram_laws,
    first_write, grid_laws, highlight_laws, idle, incidents, label_laws, last_action, network_laws,
    reply_laws, ribbon_laws, side_laws, story, synonyms, traffic,
};
use crate::{
    presets::builtin_presets,
    tui::{
        keys::{Action, ActionGroup, View},
        state::Toggle,
    },
};

/// The laws whose names contain `LAW`, or else all.
static LAWS: LazyLock<Vec<Law>> = LazyLock::new(|| {
    let mut laws = [
        advice_laws::LAWS,
        brief_laws::LAWS,
        captions::LAWS,
        card_laws::LAWS,
        contrast::LAWS,
        control_laws::LAWS,
        first_write::LAWS,
        grid_laws::LAWS,
        highlight_laws::LAWS,
        idle::LAWS,
        incidents::LAWS,
        label_laws::LAWS,
        last_action::LAWS,
        network_laws::LAWS,
        reply_laws::LAWS,
        side_laws::LAWS,
        story::LAWS,
        synonyms::LAWS,
        ribbon_laws::LAWS,
        diagram_laws::LAWS,
        traffic::LAWS,
    ]
    .concat();
    let word = env::var("LAW").unwrap_or_default();
    laws.retain(|law| law.name.contains(&word));
    assert!(!laws.is_empty(), "no law has {word:?} in its name");
    laws
});

/// The gestures of a lecture, which every kind of walk makes.
const LECTURE: &Weights = &[
    (24, Gesture::Wait),
    (14, Gesture::Anywhere(Action::Write)),
    (11, Gesture::Anywhere(Action::Read)),
    (10, Gesture::FollowAdvice),
    (5, Gesture::Here(Action::Client)),
    (6, Gesture::Anywhere(Action::Isolate)),
    (2, Gesture::Here(Action::Isolate)),
    (5, Gesture::Here(Action::Heal)),
    (2, Gesture::Anywhere(Action::Crash)),
    (3, Gesture::Here(Action::Restart)),
    (4, Gesture::ChangeLink),
    (3, Gesture::WriteOtherKey),
    (2, Gesture::Here(Action::NextKey)),
    (3, Gesture::UseMouse),
    (2, Gesture::ChangeSetting),
    (1, Gesture::Here(Action::Palette)),
    (2, Gesture::Here(Action::Explain)),
    (2, Gesture::AnyOf(ActionGroup::Faults)),
    (1, Gesture::AnyOf(ActionGroup::Network)),
    (3, Gesture::AnyOf(ActionGroup::Time)),
    (4, Gesture::AnyAction),
    (2, Gesture::Resize),
    (1, Gesture::LookAround),
];

/// Faults and their ends, without any read or write.
pub(super) const FAULTS: &Weights = &[
    (5, Gesture::Wait),
    (2, Gesture::Anywhere(Action::Isolate)),
    (2, Gesture::Here(Action::Heal)),
    (2, Gesture::Anywhere(Action::Crash)),
    (2, Gesture::Anywhere(Action::Restart)),
    (1, Gesture::ChangeLink),
    (1, Gesture::ChangeSetting),
];

/// The number of random gestures in one walk.
const LENGTH: usize = 24;

#[derive(Debug, Clone, Copy, EnumCount, VariantArray)]
enum Kind {
    BuiltInPresets,
    RandomPresets,
    Designs,
    Rows,
    Grids,
    Caches,
    Tabs,
    Traffic,
}

impl Kind {
    /// Returns the starts of all walks of this kind.
    fn starts(self, rng: &mut TestRng) -> Vec<Start> {
        let mut draw = |more, all, start: fn(&mut TestRng) -> Start| {
            (0..runs(more, all)).map(|_| start(rng)).collect()
        };
        match self {
            Self::BuiltInPresets => sample(builtin_presets(), 4)
                .map(|(name, _)| Start::built_in(name))
                .collect(),
            Self::RandomPresets => draw(6, 60, |rng| Start::random(rng.random::<u32>().into())),
            Self::Designs => draw(12, 90, |_| Start::built_in("favorite-color")),
            Self::Rows => draw(12, 80, |rng| {
                Start::of_any_system(rng.random_range(1..=6), zones_or_nothing(rng), rng)
            }),
            Self::Grids => draw(6, 40, |rng| {
                let most = pick(&[16, 16, 16, 64], rng);
                Start::of_any_system(rng.random_range(7..=most), zones_or_nothing(rng), rng)
            }),
            Self::Caches => draw(12, 70, Start::with_caches),
            Self::Tabs => draw(6, 50, |rng| match rng.random_range(0..6) {
                0 => Start::with_caches(rng),
                1 => Start::of_any_system(rng.random_range(6..=25), Extra::Nothing, rng),
                _ => Start::of_any_system(rng.random_range(2..=5), Extra::Nothing, rng),
            }),
            Self::Traffic => draw(4, 30, |rng| {
                if rng.random() {
                    let presets: Vec<_> = builtin_presets().map(|(name, _)| name).collect();
                    return Start::built_in(pick(&presets, rng));
                }
                let workload = Extra::Workload(pick(&[1, 20], rng));
                Start::of_any_system(rng.random_range(2..=6), workload, rng)
            }),
        }
    }

    /// Returns the gestures that this kind makes in addition to those of a [`LECTURE`].
    fn favourites(self) -> &'static Weights {
        match self {
            Self::BuiltInPresets | Self::RandomPresets => {
                &[(12, Gesture::Here(Action::NextSentence))]
            }
            Self::Designs | Self::Grids => &[],
            Self::Rows => &[(6, Gesture::WriteOtherKey), (4, Gesture::ChangeLink)],
            Self::Caches => &[
                (10, Gesture::Here(Action::Read)),
                (8, Gesture::Here(Action::Client)),
                (4, Gesture::Here(Action::Messages)),
            ],
            Self::Tabs => &[(12, Gesture::Resize)],
            Self::Traffic => &[(15, Gesture::Use(Feature::Traffic))],
        }
    }

    /// Makes the gestures of one walk. It includes a look at every tab in a large window.
    fn play(self, walker: &mut Walker<'_>, rng: &mut TestRng) {
        let home = match self {
            Self::Tabs => pick(
                &[View::Timeline, View::Timeline, View::Timeline, View::Events],
                rng,
            ),
            _ => View::Replicas,
        };
        let weights = [LECTURE, self.favourites()].concat();
        let mut user = RandomUser::new(walker, rng);
        user.choose_usual_size();
        match self {
            Self::Designs => {
                let design = user.pick(&DESIGNS);
                user.walker.give_all(&parse(design));
            }
            Self::Traffic => user.make(Gesture::Use(Feature::Traffic)),
            Self::Tabs => user.return_to(home),
            _ => {}
        }
        user.look();
        if matches!(self, Self::Traffic) {
            // Some laws speak of traffic without any operation of the user.
            for _ in 0..LENGTH / 2 {
                user.make_any(FAULTS);
            }
        }
        let opening = user.pick(&OPENINGS);
        user.walker.give_all(&parse(opening));

        // A short run leaves much of a large window empty, and a long one fills it.
        let tour = user.pick(&[0, LENGTH - 1]);
        for turn in 0..LENGTH {
            if turn == tour {
                user.return_to(home);
                user.visit_tabs_in_large_window();
            }
            if user.below(2) == 0 {
                user.return_to(home);
            }
            user.make_any(&weights);
        }
    }

    /// Returns how often each law has applied, or else a report of each broken law. The walks are
    /// played once, whichever test asks first.
    fn counts(self) -> &'static Result<Counts, BreachReport> {
        static WALKED: [OnceLock<Result<Counts, BreachReport>>; Kind::COUNT] =
            [const { OnceLock::new() }; Kind::COUNT];
        WALKED[self as usize].get_or_init(|| self.walk_from_each_start(&UNICODE, &LAWS))
    }

    fn walk_from_each_start(
        self,
        glyphs: &'static Glyphs,
        laws: &[Law],
    ) -> Result<Counts, BreachReport> {
        let mut rng = TestRng::seed_from_u64(rng().random::<u64>() ^ self as u64);
        let mut counts = Counts::new();
        let mut moments = 0;
        let mut found = Vec::new();
        for mut start in self.starts(&mut rng) {
            start.theme = pick(&contrast::MEASURABLE_THEMES, &mut rng);
            start.glyphs = glyphs;
            if rng.random_ratio(1, 10) {
                start.remote = Toggle::On;
            }
            // With its own generator, a walk stays the same if an earlier one changes.
            let mut rng = TestRng::seed_from_u64(rng.random());
            let walker = Walker::play(&start, laws, |walker| self.play(walker, &mut rng));
            add(&mut counts, &walker.counts);
            moments += walker.moments;
            found.extend(walker.breaches.into_iter().map(|it| (start.clone(), it)));
        }
        soak::note_moments(moments);
        if found.is_empty() {
            Ok(counts)
        } else {
            Err(BreachReport(report_each_law_once(found, laws)))
        }
    }

    fn assert_no_law_is_broken(self) {
        if let Err(report) = self.counts() {
            panic!("{report}");
        }
    }
}

/// Shrinks the shortest breach of each law, and returns the reports.
fn report_each_law_once(mut found: Vec<(Start, Breach)>, laws: &[Law]) -> String {
    found.sort_by_key(|(_, breach)| breach.inputs.len());
    let mut reports = BTreeMap::new();
    for (start, breach) in found {
        reports.entry(breach.law).or_insert_with(|| {
            let breach = breach.shrunk(&start, laws);
            soak::note_breach(&breach, &start);
            breach.report(&start)
        });
    }
    reports.into_values().collect()
}

fn zones_or_nothing(rng: &mut TestRng) -> Extra {
    pick(
        &[
            Extra::Zones(2),
            Extra::Zones(3),
            Extra::Nothing,
            Extra::Nothing,
            Extra::Nothing,
            Extra::Nothing,
        ],
        rng,
    )
}

fn add(total: &mut Counts, counts: &Counts) {
    for (law, count) in counts {
        *total.entry(law).or_default() += count;
    }
}

/// Types `keys` as a failed walk prints them, and checks all laws after each gesture.
#[track_caller]
pub(super) fn assert_laws_hold(start: &Start, keys: &str) -> Counts {
    let walked = Walker::walk(start, &LAWS, |walker| walker.give_all(&parse(keys)));
    walked.unwrap_or_else(|report| panic!("{report}"))
}

#[test]
fn from_built_in_presets() {
    Kind::BuiltInPresets.assert_no_law_is_broken();
}

/// The other laws read signs and block letters, which ASCII lacks.
#[test]
#[ignore = "needs time"]
fn from_built_in_presets_in_ascii() {
    let walked = Kind::BuiltInPresets.walk_from_each_start(&ASCII, highlight_laws::LAWS);
    walked.unwrap_or_else(|report| panic!("{report}"));
}

#[test]
fn from_random_presets() {
    Kind::RandomPresets.assert_no_law_is_broken();
}

#[test]
fn from_designs_of_the_opening_preset() {
    Kind::Designs.assert_no_law_is_broken();
}

#[test]
fn from_rows_of_cards() {
    Kind::Rows.assert_no_law_is_broken();
}

#[test]
fn from_grids() {
    Kind::Grids.assert_no_law_is_broken();
}

#[test]
fn from_caches() {
    Kind::Caches.assert_no_law_is_broken();
}

#[test]
fn from_other_tabs() {
    Kind::Tabs.assert_no_law_is_broken();
}

#[test]
fn from_traffic() {
    Kind::Traffic.assert_no_law_is_broken();
}

/// A law that never applies checks nothing. Only the fixed stories count towards a minimum, so that
/// no seed misses it by chance.
#[test]
#[ignore = "needs time"]
fn reaches_the_situation_of_every_law() {
    let mut fixed = Counts::new();
    for (start, keys) in stories::all() {
        add(&mut fixed, &assert_laws_hold(&start, &keys));
    }
    let mut random = Counts::new();
    for kind in Kind::VARIANTS {
        // A kind that has failed is reported by its own test.
        let Ok(counts) = kind.counts() else { return };
        add(&mut random, counts);
    }

    let count = |counts: &Counts, law: &Law| counts.get(law.name).copied().unwrap_or(0);
    let row = |law: &Law| {
        let [fixed, random] = [&fixed, &random].map(|counts| count(counts, law));
        format!("{:7} {fixed:7} {random:7}  {}", law.minimum, law.name)
    };
    let rows: Vec<String> = LAWS.iter().map(row).collect();
    let heading = "minimum   fixed  random  moments to which the law has applied";
    let table = format!("\n{heading}\n{}\n", rows.join("\n"));
    if env::var("RUNS").as_deref() == Ok("all") {
        // The test harness hides what a passing test prints with `eprintln!`.
        let _ = io::stderr().write_all(table.as_bytes());
    }
    for law in LAWS.iter() {
        assert!(
            count(&fixed, law) >= law.minimum,
            "{:?} applies too seldom; add a story that leads to its situation\n{table}",
            law.name
        );
        expect_at_least(count(&random, law), law.minimum, law.name);
    }
}

#[test]
fn reports_the_broken_law_with_keys_that_break_it_again() {
    let laws = [Law::always("no read is stale", |moment| {
        let stale_reads = moment.newest.findings.tally.stale_reads;
        require(stale_reads == 0, || format!("{stale_reads} stale read"))
    })];
    let start = Start::built_in("favorite-color");
    let keys =
        parse(r#"(resize 120x36); 3 r; W "7 key=x" Enter; Tab×4; (300 ms); (click 1,1) 2 r; P;"#);
    let BreachReport(report) =
        Walker::walk(&start, &laws, |walker| walker.give_all(&keys)).expect_err("a breach");
    let beginning = r#"This law is broken: no read is stale
1 stale read

Open at 80x24: laggard favorite-color --theme dark
Type: W "7 key=x" Enter 2 r;
"#;
    assert!(report.starts_with(beginning), "{report}");
    assert_eq!(parse(&input::notation(&keys)), keys);
}

#[test]
fn goes_on_after_a_breach_and_reports_each_law_once() {
    let laws = [
        Law::always("nobody writes", |moment| {
            require(moment.newest.run().log().is_empty(), || {
                "a command".to_owned()
            })
        }),
        Law::always("no read is stale", |moment| {
            let stale_reads = moment.newest.findings.tally.stale_reads;
            require(stale_reads == 0, || "a stale read".to_owned())
        }),
    ];
    let start = Start::built_in("favorite-color");
    let mut found = Vec::new();
    for keys in ["w; 2 r; r;", "Tab×4; w;"] {
        let walker = Walker::play(&start, &laws, |walker| walker.give_all(&parse(keys)));
        found.extend(walker.breaches.into_iter().map(|it| (start.clone(), it)));
    }
    assert_eq!(found.len(), 3);

    let report = report_each_law_once(found, &laws);
    let keys = report.lines().filter(|line| line.starts_with("Type: "));
    assert_eq!(keys.collect::<Vec<_>>(), ["Type: w 2 r;", "Type: w;"]);
}
