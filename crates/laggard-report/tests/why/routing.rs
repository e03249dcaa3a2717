//! In MongoDB and the SQL databases, the client goes to the primary. No sentence says that another
//! server forwards its request, or acknowledges its write.

use std::sync::Arc;

use laggard_explain::{Narrator, sentences::Detail};
use laggard_report::why_text;
use laggard_run::Timeline;
use laggard_sim::{EventKind, OperationOutcome, protocol::MessageKind, scenario::Scenario};
use laggard_testkit::{expect_at_least, random_preset, runs, scenario, seeds};

/// Returns random presets of these systems, each with its text.
fn presets(count: u32) -> impl Iterator<Item = (Arc<Scenario>, String)> {
    seeds(count)
        .map(random_preset)
        .map(|text| (Arc::new(scenario(&text)), text))
        .filter(|(preset, _)| preset.settings.is_mongodb() || preset.settings.sql().is_some())
}

fn play(preset: &Arc<Scenario>) -> Timeline {
    laggard_explain::run(preset, preset.seed, |_, _| {}).timeline
}

fn speaks_of_forwarding(text: &str) -> bool {
    text.to_lowercase().contains("forward")
}

#[test]
fn no_event_says_that_a_secondary_forwards_or_acknowledges() {
    let mut detours = 0;
    for (preset, text) in presets(runs(170, 1_700)) {
        let timeline = &play(&preset);
        let names = timeline.simulation().names();
        for fact in timeline.fact_log().facts() {
            let sentence = Narrator { timeline }.sentence(fact, Detail::Full).text;
            assert!(!speaks_of_forwarding(&sentence), "{sentence}\n{text}");
            match fact.kind {
                EventKind::Sent {
                    kind: MessageKind::Forward,
                    ..
                } => detours += 1,
                EventKind::Answered {
                    op,
                    outcome: OperationOutcome::Written(_),
                } => {
                    let write = timeline.history().operation(op).expect("a short run");
                    for node in timeline.simulation().node_ids() {
                        let claim = format!("{} acknowledged", names.node(node));
                        let is_true = write.coordinator == Some(node) || write.attempts.is_some();
                        assert!(is_true || !sentence.contains(&claim), "{sentence}\n{text}");
                    }
                }
                _ => {}
            }
        }
    }
    expect_at_least(detours, 20, "requests of a client beside a secondary");
}

/// The fixes for a stale replica include reads at the primary, so each replica is asked about right
/// after the first write, while it is likely to be stale.
#[test]
fn no_explanation_or_fix_says_that_a_secondary_forwards() {
    let mut answers = 0;
    for (preset, text) in presets(runs(51, 340)) {
        let mut timeline = play(&preset);
        let mut explanations = Vec::from_iter(why_text(&mut timeline.copy(None), "").ok());
        let first_write = timeline
            .history()
            .operations
            .iter()
            .find(|it| matches!(it.answer, Some(OperationOutcome::Written(_))));
        if let Some(returned) = first_write.and_then(|write| write.returned) {
            timeline.seek(returned.position);
            for replica in &preset.replicas {
                explanations.extend(why_text(&mut timeline.copy(None), &replica.name).ok());
            }
        }
        for answer in explanations {
            assert!(!speaks_of_forwarding(&answer), "{answer}\n{text}");
            answers += usize::from(answer.contains("reads_from=primary"));
        }
    }
    expect_at_least(answers, 10, "answers that offer reads at the primary");
}
