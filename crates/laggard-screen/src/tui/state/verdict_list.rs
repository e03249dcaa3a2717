//! The list that shows the verdicts, the anomalies so far, and the kinds of anomaly at which the
//! clock can stop.

use laggard_run::check::{GuaranteeTally, PropertyVerdict, Verdict, VerdictSubject};
use laggard_support::text::join;
use laggard_term::theme::Glyphs;
use laggard_view::{Snapshot, sentences::Refusal};

use super::{
    ListChoice, ListEntry, anomaly_stop_entries,
    risks::{ANY_RISK, risk_of},
};

const MAX_ANOMALIES: usize = 40;

pub(crate) fn verdict_entries(glyphs: &Glyphs, snapshot: &Snapshot) -> Vec<ListEntry> {
    let heading = format!("Verdicts on this run only. For other runs, ask :{ANY_RISK}");
    let mut entries = vec![ListEntry::heading(&heading)];
    entries.extend(
        snapshot
            .findings
            .verdicts
            .iter()
            .map(|verdict| verdict_entry(verdict, glyphs, snapshot)),
    );
    let anomalies = snapshot.run().known_anomalies();
    if anomalies.count() > 0 {
        entries.push(ListEntry::heading(
            "Anomalies of this branch, the newest first",
        ));
    }
    for anomaly in anomalies.iter().rev().take(MAX_ANOMALIES) {
        let ahead = if anomaly.position.step > snapshot.view.position.step {
            " (ahead)"
        } else {
            ""
        };
        let evidence = join(
            anomaly.evidence.iter().rev().map(|evidence| &evidence.text),
            "; ",
        );
        let text = format!("{}{ahead}", anomaly.name());
        let choice = ListChoice::Moment(anomaly.position, anomaly.node);
        entries.push(ListEntry {
            preview: vec![evidence],
            ..ListEntry::new(choice, anomaly.position.time.to_string(), text)
        });
    }

    entries.push(ListEntry::heading("Stop the clock as soon as it happens"));
    entries.extend(anomaly_stop_entries());
    entries
}

fn verdict_entry(judged: &PropertyVerdict, glyphs: &Glyphs, snapshot: &Snapshot) -> ListEntry {
    let PropertyVerdict {
        subject,
        verdict,
        first_anomaly,
        location,
        says,
        ..
    } = judged;
    let [if_held, if_broken] = verdict_words(*subject);
    let (mark, word) = match verdict {
        Verdict::Holds => (glyphs.held, if_held),
        Verdict::Violated(_) => (glyphs.broken, if_broken),
        Verdict::Unknown(_) => ("?", "unknown"),
    };
    let choice = match (first_anomaly, *location) {
        (Some(anomaly), _) => ListChoice::Moment(anomaly.position, anomaly.node),
        (None, Some(location)) => ListChoice::Moment(location.position, location.node),
        (None, None) if let Some(risk) = risk_of(*subject) => ListChoice::Risks(Some(risk)),
        (None, None) => ListChoice::Refused(Refusal::NothingBroken),
    };

    let evidence = match (first_anomaly, verdict) {
        (Some(anomaly), _) => anomaly.evidence.as_slice(),
        (None, Verdict::Violated(evidence)) if location.is_some() => evidence,
        _ => &[],
    };
    let evidence = evidence.iter().map(|evidence| &evidence.text);
    let mut about = says.clone();
    if evidence.len() > 0 {
        about = format!("{about}: {}", join(evidence, "; "));
    }
    let name = subject.name(&snapshot.view.keys);
    ListEntry {
        preview: vec![about],
        ..ListEntry::new(choice, format!("{mark} {word}"), name)
    }
}

/// Returns the words before the name of `subject` if its verdict is good, and if it is bad. Some
/// names are those of a property, and others those of an anomaly.
fn verdict_words(subject: VerdictSubject) -> [&'static str; 2] {
    use VerdictSubject as Subject;
    match subject {
        Subject::StaleReads
        | Subject::LostWrites
        | Subject::LostUpdates
        | Subject::SplitBrain
        | Subject::DoubleCounts => ["no", "found"],
        Subject::WriteOutcomes => ["kept", "not kept"],
        Subject::Guarantee(_)
        | Subject::Model(_)
        | Subject::Linearizable
        | Subject::Atomicity(_)
        | Subject::Convergence
        | Subject::Availability => ["holds", "broken"],
    }
}

/// Returns how often a guarantee held or was broken, such as `✓ held 4 times`.
pub(crate) fn describe_tally(tally: Option<&GuaranteeTally>, glyphs: &Glyphs) -> String {
    let Glyphs { held, broken, .. } = glyphs;
    let times = |count| match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    };
    match tally {
        Some(tally) if tally.violations > 0 => {
            format!("{broken} broken {}", times(tally.violations))
        }
        Some(tally) if tally.checks > 0 => format!("{held} held {}", times(tally.checks)),
        _ => "? not tested yet".into(),
    }
}
