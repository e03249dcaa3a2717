//! Every verdict on the run, the anomalies that show it, and the anomalies that the clock may stop at.

use crate::{
    check::{Evidence, PropertyVerdict, Verdict},
    lab::Snapshot,
    terminal::theme::Glyphs,
};

use super::{ListChoice, ListEntry, anomaly_stop_entries};

const MAX_ANOMALIES: usize = 40;

pub(crate) fn verdict_entries(glyphs: &Glyphs, snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = vec![ListEntry::heading("Verdicts up to now")];
    let verdicts = snapshot.verdicts.iter().enumerate();
    entries.extend(verdicts.map(|(index, verdict)| verdict_entry(index, verdict, glyphs, snapshot)));
    let anomalies = snapshot.run.known_anomalies();
    if anomalies.count() > 0 {
        entries.push(ListEntry::heading("Anomalies of this line, the newest first"));
    }
    entries.extend(anomalies.iter().rev().take(MAX_ANOMALIES).map(|anomaly| {
        let ahead = if anomaly.at.step > snapshot.view.position.step { " (ahead)" } else { "" };
        let evidence = join_evidence(anomaly.evidence.iter().rev());
        ListEntry::new(
            ListChoice::Moment(anomaly.at, anomaly.node),
            anomaly.at.at.to_string(),
            format!("{}{ahead}: {evidence}", anomaly.kind.name()),
        )
    }));
    entries.push(ListEntry::heading("Stop the clock as soon as it comes"));
    entries.extend(anomaly_stop_entries());
    entries
}

fn verdict_entry(index: usize, judged: &PropertyVerdict, glyphs: &Glyphs, snapshot: &Snapshot) -> ListEntry {
    let PropertyVerdict { subject, verdict, first_anomaly, location, says } = judged;
    let (mark, word) = match verdict {
        Verdict::Holds => (glyphs.check_marks.0, "holds"),
        Verdict::Violated(_) => (glyphs.check_marks.1, "broken"),
        Verdict::Unknown(_) => ("?", "unknown"),
    };
    let place = first_anomaly.as_ref().map(|anomaly| (anomaly.at, anomaly.node)).or(*location);
    let evidence = match (first_anomaly, verdict) {
        (Some(anomaly), _) => anomaly.evidence.as_slice(),
        (None, Verdict::Violated(evidence)) if location.is_some() => evidence,
        _ => &[],
    };
    let mut text = format!("{}: {says}", subject.name(&snapshot.view.keys));
    if !evidence.is_empty() {
        text += " | ";
        text += &join_evidence(evidence.iter());
    }
    let choice = place.map_or(ListChoice::Index(index), |(at, node)| ListChoice::Moment(at, node));
    ListEntry::new(choice, format!("{mark} {word}"), text)
}

fn join_evidence<'a>(evidence: impl Iterator<Item = &'a Evidence>) -> String {
    evidence.map(|evidence| &*evidence.text).collect::<Vec<_>>().join("; ")
}
