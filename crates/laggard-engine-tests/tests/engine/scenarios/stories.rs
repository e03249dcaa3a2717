//! Script steps and settings that the presets of real outages need. Each preset runs with several seeds,
//! and also as a saved session.

use std::{collections::BTreeSet, sync::Arc};

use laggard_run::{Outcome, RunReport};
use laggard_sim::{
    CommandError, EventKind, MessageView, OperationOutcome, SimDuration, Simulation,
    action::{Command, MessageFault},
    protocol::{MessageKind, primary::ReplicationEvent},
};
use laggard_testkit::{UnlessHalted as _, scenario};

use crate::scenarios::support::{
    case_text, many_seeds, play_with_fixed_seeds, play_with_many_seeds,
};

const MAJORITY_READ: &str = "mongodb/majority-read";
const DELAYED_REQUEST: &str = "primary/delay-a-request";
const HALF_A_SWITCH: &str = "outages/half-a-switch";
const SINCE: &str = "scripts/since-a-step";
const READ_ONLY: &str = "primary/read-only-primary";
const CONDITIONAL_DELETE: &str = "primary/conditional-delete";
const SLOW_RESYNC: &str = "primary/slow-full-resync";

fn runs(preset: &str) -> impl Iterator<Item = RunReport> + use<> {
    let scenario = Arc::new(scenario(preset));
    many_seeds().map(move |seed| laggard_explain::run(&scenario, seed, |_, _| {}))
}

fn count_events(report: &RunReport, is_meant: impl Fn(&ReplicationEvent) -> bool) -> usize {
    let facts = report.timeline.fact_log().facts();
    facts
        .filter(
            |fact| matches!(&fact.kind, EventKind::Replication { event, .. } if is_meant(event)),
        )
        .count()
}

fn outcomes(report: &RunReport) -> Vec<Option<OperationOutcome>> {
    report
        .timeline
        .history()
        .operations
        .iter()
        .map(|operation| operation.answer.clone())
        .collect()
}

fn errors(preset: &str) -> Option<String> {
    laggard_preset::parse("preset", preset.as_bytes())
        .err()
        .map(|errors| errors.to_string())
}

#[test]
fn each_case_passes_and_its_saved_session_has_the_same_outcomes() {
    let cases = [
        MAJORITY_READ,
        DELAYED_REQUEST,
        HALF_A_SWITCH,
        SINCE,
        READ_ONLY,
        CONDITIONAL_DELETE,
        SLOW_RESYNC,
    ];
    for report in cases
        .into_iter()
        .flat_map(|case| play_with_many_seeds(&case_text(case)))
    {
        let timeline = &report.timeline;
        let seed = report.timeline.seed();
        let saved = laggard_session::encode_session(timeline);
        let loaded = Arc::new(scenario(&saved.expect("a saved session")));
        assert_eq!(
            outcomes(&laggard_explain::run(&loaded, seed, |_, _| {})),
            outcomes(&report)
        );
    }
}

#[test]
fn a_step_comes_its_span_after_the_labelled_one_whenever_that_was() {
    for start in ["0", "1400ms", "20s"] {
        for report in play_with_many_seeds(
            &case_text(SINCE).replace("script:", &format!("script:\n  - pause: {start}")),
        ) {
            let [.., isolate, heal] = report.timeline.log() else {
                panic!("two commands")
            };
            assert_eq!(
                heal.position.time.since(isolate.position.time),
                SimDuration::millis(4_300)
            );
        }
    }
}

#[test]
fn steps_that_cannot_be_meant_are_errors() {
    let question = "{predict: Q, choices: {a: 1, b: OK}}";
    for script in [
        "{pause: 1s, after: 1s, since: nothing}",
        "{pause: 1s, after: 1s, since: own, label: own}",
        "{pause: 1s, after: 1s, since: later}, {pause: 1s, label: later}",
        "{pause: 1s, label: first}, {pause: 1s, since: first}",
        "{pause: 1s, label: twice}, {pause: 1s, label: twice}",
        "{predict: Q, choices: {a: refused, b: an error}}",
        &format!("{question}, {{write: {{key: x, value: 1}}, answer: a}}"),
        &format!("{question}, {{crash: a, answer: b}}"),
        "{delete: {key: x, if_version: last}}",
        "{set: {access: read_only}}",
    ] {
        assert!(
            errors(&format!("{{title: T, script: [{script}]}}")).is_some(),
            "{script}"
        );
    }
}

#[test]
fn only_the_choices_that_describe_the_outcome_are_right_answers() {
    let read = "read: {key: x, level: all}";
    let write = "write: {key: x, value: 2, level: all}";
    let count = "increment: {key: likes, level: all}";
    for (fault, operation, right) in [
        ("pause: 0", read, &["1"][..]),
        ("pause: 0", write, &["OK"]),
        ("pause: 0", count, &["OK"]),
        ("crash: b", read, &["refused", "an error"]),
        ("crash: b", write, &["refused", "an error"]),
        ("isolate: b", read, &["a timeout", "an error"]),
        ("isolate: b", write, &["a timeout", "an error"]),
    ] {
        for choice in ["1", "OK", "refused", "a timeout", "an error"] {
            let preset = format!(
                "{{title: T, data: {{x: 1, likes: {{counter: 0}}}}, script: [{{{fault}}}, \
                 {{predict: Q, choices: {{a: {choice}, b: other}}}}, {{{operation}, answer: a}}]}}"
            );
            let passes = errors(&preset).is_none()
                && runs(&preset).all(|report| report.outcome() == Outcome::Holds);
            assert_eq!(passes, right.contains(&choice), "{preset}");
        }
    }
}

#[test]
fn the_help_for_a_read_level_under_a_primary_names_levels_that_are_accepted() {
    let with = |level: &str| {
        errors(&case_text(MAJORITY_READ).replace("level: majority", &format!("level: {level}")))
    };
    for refused in ["quorum", "all", "2", "local_quorum", "strong"] {
        let text = with(refused).expect("an error");
        for accepted in ["majority", "one"] {
            assert!(
                text.contains(&format!("`{accepted}`")) && with(accepted).is_none(),
                "{text}"
            );
        }
    }
}

#[test]
fn without_a_pre_vote_one_bad_link_deposes_the_primary_again_and_again() {
    let elections = |report: &RunReport| {
        count_events(report, |event| {
            matches!(event, ReplicationEvent::BecamePrimary { .. })
        })
    };
    for report in play_with_fixed_seeds(&case_text(HALF_A_SWITCH)) {
        assert!(elections(&report) >= 8, "{}", elections(&report));
    }
    for report in runs(&case_text(HALF_A_SWITCH).replace("pre_vote: false", "pre_vote: true")) {
        assert_eq!(elections(&report), 0);
        assert!(
            outcomes(&report)
                .iter()
                .flatten()
                .all(OperationOutcome::is_ok)
        );
    }
}

#[test]
fn without_a_pre_vote_a_member_that_returns_deposes_the_leader() {
    for protocol in ["primary", "multi_region"] {
        for pre_vote in [true, false] {
            let preset = format!(
                "{{title: T, cluster: {{replication: {{{protocol}: {{election: {{pre_vote: {pre_vote}}}}}}}}}, script: \
                 [{{isolate: c}}, {{write: {{key: x, value: 1}}}}, {{heal: all, after: 25s}}, {{pause: 40s}}]}}"
            );
            for report in play_with_many_seeds(&preset) {
                let elections = count_events(&report, |event| {
                    matches!(event, ReplicationEvent::BecamePrimary { .. })
                });
                assert_eq!(elections == 0, pre_vote, "{preset}");
            }
        }
    }
}

#[test]
fn repeated_requests_for_a_full_resync_begin_no_second_copy() {
    for report in play_with_many_seeds(&case_text(SLOW_RESYNC)) {
        assert_eq!(
            count_events(&report, |event| matches!(
                event,
                ReplicationEvent::StartedFullResync { .. }
            )),
            3
        );
    }
}

#[test]
fn a_request_that_crosses_its_full_resync_gets_no_second_copy() {
    let preset = case_text("primary/one-full-resync-on-a-slow-link");
    for latency in ["1ms", "400ms", "900ms", "2s"] {
        for report in play_with_many_seeds(&preset.replace("400ms", latency)) {
            let copies = report.timeline.fact_log().facts().filter(|fact| {
                matches!(
                    fact.kind,
                    EventKind::Sent {
                        kind: MessageKind::FullResync,
                        ..
                    }
                )
            });
            assert_eq!(copies.count(), 1, "{latency}");
        }
    }
}

#[test]
fn a_dropped_request_is_never_written_and_a_held_one_is_written_after_its_timeout() {
    let preset = case_text(DELAYED_REQUEST);
    let (head, _) = preset.split_once("  - message").expect("a step");
    for replication in ["primary: {timeout: 5s}", "chain: {}"] {
        let head = head
            .replace("primary: {timeout: 60s}", replication)
            .replace("latency: 1s", "latency: 10ms");
        let end =
            |value| format!("expect: [converged, {{replica: dns, key: endpoint, holds: {value}}}]");
        let times_out = "  - until: {timed_out: 1}\n";
        play_with_many_seeds(&format!(
            "{head}  - message: {{number: 0, do: drop}}\n{times_out}{}",
            end("plan-100")
        ));
        let hold = "  - message: {number: 0, do: hold}\n";
        let deliver = "  - message: {number: 0, do: deliver}\n";
        play_with_many_seeds(&format!(
            "{head}{hold}{times_out}{deliver}  - pause: 1s\n{}",
            end("plan-101")
        ));
    }
}

/// Applies each fault to each visible message, and checks which faults are refused. Returns the
/// kinds of the messages.
fn try_message_faults(simulation: &Simulation) -> Vec<MessageKind> {
    use MessageFault::{Delay, Deliver, Drop, Duplicate, Hold};
    use MessageKind::{Forward, ForwardReply, RequestVote, Vote, VoteRefusal};
    let try_faults = |message: MessageView| {
        for fault in [Deliver, Drop, Duplicate, Delay(SimDuration::secs(1)), Hold] {
            let result = simulation.clone().apply(
                &Command::Message {
                    id: message.id,
                    fault,
                },
                &mut Vec::new(),
            );
            let expected = match message.kind {
                Forward | ForwardReply | RequestVote | Vote | VoteRefusal if fault == Duplicate => {
                    Err(CommandError::NoDuplicates)
                }
                Forward | ForwardReply | RequestVote | Vote | VoteRefusal => Ok(()),
                _ => Err(CommandError::PartOfStream),
            };
            assert_eq!(result, expected, "{fault:?} of {:?}", message.kind);
        }

        message.kind
    };
    simulation.messages().map(try_faults).collect()
}

#[test]
fn only_messages_of_the_replication_connection_refuse_to_be_late() {
    let mut kinds = BTreeSet::new();
    for replication in [
        "primary: {acks: majority, election: {timeout: 3s}}",
        "chain: {}",
    ] {
        let preset = format!(
            "{{title: T, cluster: {{replication: {{{replication}}}}}, script: \
             [{{write: {{key: x, value: 1, at: b}}}}, {{crash: a, after: 1s}}, {{pause: 8s}}]}}"
        );
        for mut report in play_with_many_seeds(&preset) {
            let end = report.timeline.end();
            report.timeline.seek(report.timeline.beginning());
            while report.timeline.position() < end
                && report.timeline.step_within(end.time).unless_halted()
            {
                kinds.extend(try_message_faults(report.timeline.simulation()));
            }
        }
    }

    for kind in [
        MessageKind::ForwardReply,
        MessageKind::Vote,
        MessageKind::Stream,
        MessageKind::Write,
    ] {
        assert!(kinds.contains(&kind), "{kinds:?}");
    }
}

#[test]
fn the_history_names_a_replica_for_each_successful_read() {
    for name in [
        "redis-failover",
        "postgres-saved-profile",
        "chain",
        "quorum",
    ] {
        let scenario = laggard_testkit::built_in(name);
        let seed = scenario.seed;
        let report = laggard_run::run(&scenario.into(), seed);
        for read in report.timeline.history().operations.iter() {
            if matches!(read.answer, Some(OperationOutcome::Found(_))) {
                assert!(!read.answered.is_empty(), "{name}: {read:?}");
            }
        }
    }
}
