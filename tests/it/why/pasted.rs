//! Pastes each fix that `laggard why` prints into `laggard run`.

use std::sync::Arc;

use laggard_explain::{
    diagnosis::DiagnosisSubject,
    fixes::{FixReport, FixSearch},
};
use laggard_preset::WithChanges as _;
use laggard_run::{CommandSource, Outcome, Timeline, check::Anomaly};
use laggard_screen::presets::builtin_presets;
use laggard_testkit::{
    built_in, expect_at_least, printed_changes, random_preset, runs, sample, scenario, seeds,
};

use crate::binary::{RunToEnd as _, laggard};

/// Returns what the search of plain `laggard why` finds for the finished `run`.
fn worst_problem_fixes(run: &Timeline) -> FixReport {
    let Some(subject) = DiagnosisSubject::worst(run) else {
        return FixReport::default();
    };
    let mut rewound = run.copy(None);
    if let DiagnosisSubject::Anomaly(anomaly) = &subject {
        rewound.seek(anomaly.position);
    }
    FixSearch::new(&rewound, &subject).finish()
}

/// Returns the step of the script whose operation suffered the anomaly.
fn source<'a>(anomaly: &Anomaly, run: &'a Timeline) -> Option<&'a CommandSource> {
    let op = match anomaly.op {
        Some(op) => op,
        None => run.ledger().find(anomaly.write?)?.op,
    };
    Some(&run.logged_op(op)?.cause)
}

fn is_gone(problem: &DiagnosisSubject, original: &Timeline, fixed: &Timeline) -> bool {
    let ledger = fixed.ledger();
    let simulation = fixed.simulation();
    match problem {
        DiagnosisSubject::Anomaly(old) => !ledger.anomalies().iter().any(|new| {
            new.kind == old.kind
                && new.key == old.key
                && source(new, fixed) == source(old, original)
        }),
        DiagnosisSubject::Replica(..) => {
            ledger.tally.stale_reads == 0 && ledger.stranded_writes(simulation).is_empty()
        }
        DiagnosisSubject::CacheEntry(..) => ledger.outdated_cache_entries(simulation).is_empty(),
        DiagnosisSubject::Violation(_) => !matches!(
            DiagnosisSubject::worst(fixed),
            Some(DiagnosisSubject::Violation(_))
        ),
    }
}

/// Returns the options of each fix that `why` lists for the worst problem of `run`.
fn listed_fixes(run: &Timeline) -> Vec<Vec<String>> {
    let named = worst_problem_fixes(run).named.into_iter();
    named.map(|tested| tested.fix.change.set).collect()
}

#[test]
fn a_pasted_fix_removes_the_anomaly_and_ends_in_ok() {
    let mut pasted = 0;
    let mut mistakes = Vec::new();
    for (name, _) in sample(builtin_presets(), 25) {
        let preset = Arc::new(built_in(name));
        let original = laggard_run::run(&preset, preset.seed).timeline;
        let Some(problem) = DiagnosisSubject::worst(&original) else {
            continue;
        };
        let listed = listed_fixes(&original);
        assert!(
            listed.starts_with(&printed_changes(&laggard(["why", name]).printed())),
            "{name}"
        );
        for set in &listed {
            pasted += 1;
            let changed = Arc::new(preset.with_overrides(set, set).expect("a valid fix"));
            let fixed = laggard_run::run(&changed, changed.seed);
            if !is_gone(&problem, &original, &fixed.timeline) {
                mistakes.push(format!("{name} {set:?}: the anomaly remains"));
            }
            let options = set.iter().flat_map(|change| ["--set", change]);
            let exit = laggard(["run", name]).args(options).finish().status;
            if !exit.success() {
                mistakes.push(format!("{name} {set:?}: {exit}"));
            }
        }
    }
    assert!(mistakes.is_empty(), "of {pasted} fixes: {mistakes:#?}");
    expect_at_least(pasted, 70, "fixes");
}

#[test]
fn a_pasted_fix_keeps_each_expectation_of_a_random_preset() {
    const WISHES: [&str; 6] = [
        "converged",
        "refused: 0",
        "timed_out: 0",
        "lost_writes: 0",
        "stale_reads: 0",
        "upholds: read_your_writes",
    ];
    let mut pasted = 0;
    for seed in seeds(runs(17, 70)) {
        let story = random_preset(seed);
        let expecting = |wishes: &[&str]| format!("{story}expect: [{}]\n", wishes.join(", "));
        let greedy = Arc::new(scenario(&expecting(&WISHES)));
        let end = laggard_run::run(&greedy, greedy.seed).timeline;
        let wishes = WISHES.into_iter().zip(&greedy.expect);
        let met = wishes.filter(|(_, it)| end.meets(&it.condition));
        let text = expecting(&met.map(|(wish, _)| wish).collect::<Vec<_>>());

        let preset = Arc::new(scenario(&text));
        let original = laggard_run::run(&preset, preset.seed);
        if original.outcome() != Outcome::Holds {
            continue;
        }
        for set in listed_fixes(&original.timeline) {
            pasted += 1;
            let changed = Arc::new(preset.with_overrides(&set, &set).expect("a valid fix"));
            let outcome = laggard_run::run(&changed, changed.seed).outcome();
            assert_eq!(outcome, Outcome::Holds, "{set:?}\n{text}");
        }
    }
    expect_at_least(pasted, 17, "fixes");
}
