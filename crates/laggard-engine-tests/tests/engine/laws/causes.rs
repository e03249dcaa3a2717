//! Every anomaly has a cause, and the run without the faults and retries that it names lacks that
//! anomaly. The test edits the text of the preset, and shares no code with the cause's experiment.

use std::sync::Arc;

use laggard_explain::{cause::Cause, diagnosis::DiagnosisSubject};
use laggard_run::{
    CommandSource, LoggedCommand, Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::KeyId;
use laggard_testkit::{expect_at_least, random_preset, runs, seeds};

fn play(text: &str) -> Timeline {
    let scenario = Arc::new(laggard_testkit::scenario(text));
    laggard_explain::run(&scenario, scenario.seed, |_, _| {}).timeline
}

/// Returns the index of the line of the preset that gave a command.
fn line_of(logged: &LoggedCommand) -> usize {
    match logged.cause {
        CommandSource::Script(line) => line - 1,
        CommandSource::Key(_) | CommandSource::Program => panic!("{logged:?} is not scripted"),
    }
}

/// What identifies an anomaly in every variant of a preset: its kind, and the key and the line of
/// its operation. A split brain belongs to no operation.
fn identity(run: &Timeline, anomaly: &Anomaly) -> (AnomalyKind, Option<KeyId>, Option<usize>) {
    if anomaly.kind == AnomalyKind::SplitBrain {
        return (anomaly.kind, None, None);
    }
    let mut operations = run.history().operations.iter();
    let writer = operations.find(|operation| {
        let mut attempts = operation.all_accepted().iter();
        attempts.any(|attempt| Some(attempt.version.id) == anomaly.write)
    });
    let op = anomaly.op.or(writer.map(|writer| writer.op));
    let line = op.and_then(|op| run.logged_op(op)).map(line_of);
    (anomaly.kind, Some(anomaly.key), line)
}

/// Replaces a step by its wait.
fn omit(line: &mut String) {
    *line = match line.rsplit_once(", after: ") {
        Some((_, wait)) => format!("  - {{pause: 0s, after: {wait}"),
        None => "  - pause: 0s".to_owned(),
    };
}

/// Returns the preset up to `anomaly`, without what `cause` names. Every line keeps its number.
fn without(text: &str, run: &Timeline, anomaly: &Anomaly, cause: &Cause) -> String {
    let mut lines: Vec<String> = text.lines().map(str::to_owned).collect();
    for fault in &cause.faults {
        let logged = run.log().iter().find(|logged| logged.position == *fault);
        omit(&mut lines[line_of(logged.expect("the position of a command"))]);
    }
    // Nobody can read at the new replica if it never joins.
    if !lines.iter().any(|line| line.contains("add_replica")) {
        lines
            .iter_mut()
            .filter(|line| line.contains("at: f,"))
            .for_each(omit);
    }
    for client in &cause.retries {
        let start = format!("  - {{name: {},", run.simulation().names().client(*client));
        let line = lines.iter_mut().find(|line| line.starts_with(&start));
        let line = line.expect("the line of a client");
        let (kept, _) = line
            .split_once(", on_timeout")
            .expect("a client that retries");
        *line = format!("{kept}}}");
    }

    // A later fault cannot be the cause, but it could bring the same anomaly about again.
    let last = run
        .log()
        .iter()
        .rfind(|logged| logged.position.step < anomaly.position.step);
    let last = last.expect("a command before the anomaly");
    lines.truncate(line_of(last) + 1);
    let seconds = anomaly
        .position
        .time
        .since(last.position.time)
        .as_secs_f64()
        + 30.0;
    lines.push(format!("  - pause: {seconds:.0}s"));
    lines.join("\n")
}

#[test]
fn every_anomaly_has_a_cause_and_is_gone_without_the_faults_that_it_names() {
    let mut tested = 0;
    for seed in seeds(runs(32, 400)) {
        let text = random_preset(seed);
        let run = play(&text);
        for anomaly in run.ledger().anomalies().iter() {
            let mut then = run.copy(None);
            then.seek(anomaly.position);
            let subject = DiagnosisSubject::Anomaly(Arc::clone(anomaly));
            let cause = Cause::of(&then, &subject).expect(&text);
            let context = format!("{}\n{cause:#?}\n{text}", anomaly.told());
            assert!(!cause.kinds.is_empty(), "{context}");
            assert!((2..=4).contains(&cause.steps.len()), "{context}");
            assert!(
                !cause.summary.contains("no longer in the run's history"),
                "{context}"
            );
            assert_eq!(Cause::summary_of(&run, anomaly), cause.summary, "{context}");
            if cause.faults.is_empty() && cause.retries.is_empty() {
                continue;
            }

            let changed = without(&text, &run, anomaly, &cause);
            let other = play(&changed);
            let mut anomalies = other.ledger().anomalies().iter();
            let wanted = identity(&run, anomaly);
            let recurs = anomalies.any(|candidate| identity(&other, candidate) == wanted);
            assert!(!recurs, "{context}\nIt also happens in:\n{changed}");
            tested += 1;
        }
    }
    expect_at_least(tested, 200, "causes that name a fault");
}
