//! Computes the list of what a frame must tell.
//!
//! No picture decides for itself what is current. Each draws what it has room for, and reports which
//! items of this list that was. The screen names the rest in one row of text.
//!
//! | region of the main view | tells |
//! |-|-|
//! | the row of clients | the present: each client's last operation, while its answer still holds |
//! | a card | the verdict |
//! | the row of commands | the past, with the verdicts that no card shows any more |
//! | the caption | the reason |

mod announcements;

use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{KeyId, OperationId};

use crate::{
    caption::CaptionKind,
    incident::Incident,
    snapshot::{
        MaskedSnapshot,
        highlight::{Alarm, Announcement, Highlight, Highlights, Topic},
        verdict::VerdictKind,
    },
};

impl MaskedSnapshot {
    /// Returns what a frame must tell at this instant.
    pub fn highlights(&self) -> &Highlights {
        self.highlights.0.get_or_init(|| self.find_highlights())
    }

    /// Returns true if the caption shows a text of the preset, and not the latest event of the run.
    pub fn is_told_by_script(&self) -> bool {
        self.session.goal_attempt.is_some()
            || self.script.said.is_some()
            || self.script.stage_ending.is_some()
    }

    fn find_highlights(&self) -> Highlights {
        let keys = self.shown_keys();
        let caption = (!self.is_told_by_script()).then(|| self.caption().kind);
        let named = caption
            .and_then(CaptionKind::operation)
            .and_then(|op| self.operations.operation(op));
        let followed: Vec<&RunOperation> = self.followed_operations(&keys).collect();
        let (announcements, has_loss) = self.announcements(&keys, &followed, named);
        let anomaly = self.current_anomaly(&followed, &announcements).cloned();
        let present = self.present_operations(&followed, &announcements, anomaly.as_ref());

        let mut items = Vec::new();
        let latest = followed.first().filter(|latest| !latest.by_workload);
        if let Some(latest) = latest.filter(|latest| self.is_worth_listing(latest, &present)) {
            items.push(Highlight::Operation(latest.op));
        }
        items.extend(announcements.iter().map(|it| it.topic.item()));
        items.extend(self.standing_faults());
        let subject = match named {
            Some(named) if items.contains(&Highlight::Verdict(named.op)) => {
                Some(Highlight::Verdict(named.op))
            }
            Some(named) => Some(Highlight::Operation(named.op)),
            None => caption.and_then(|kind| self.subject_among(&items, kind)),
        };
        let mut unique = Vec::from_iter(subject);
        for item in items {
            if !unique.contains(&item) {
                unique.push(item);
            }
        }

        let key = match caption {
            Some(CaptionKind::Cache(key) | CaptionKind::StaleCacheEntry(key)) => Some(key),
            _ => named.map(|operation| operation.key),
        };
        Highlights {
            items: unique,
            subject,
            key: key.filter(|key: &KeyId| keys.contains(key)),
            announcements,
            present,
            anomaly,
            has_loss,
        }
    }

    /// Returns true while the latest operation waits, or its answer holds. A sentence of the script
    /// chooses for itself which answers it speaks of, and the failure of a stage hides all others.
    fn is_worth_listing(&self, latest: &RunOperation, present: &[OperationId]) -> bool {
        (latest.answer.is_none() && self.stage_witness().is_none())
            || (present.contains(&latest.op) && self.script.said.is_none())
    }

    /// Returns the item that a caption speaks of, if it is about no single operation.
    fn subject_among(&self, items: &[Highlight], caption: CaptionKind) -> Option<Highlight> {
        let newest_cut = self.view.partitions.last();
        let is_subject = |item: &Highlight| match (caption, *item) {
            (CaptionKind::Fault(node, _), Highlight::Outage(down)) => node == down,
            (CaptionKind::Link([one, other], _), Highlight::Cut(ends)) => {
                ends == [one.min(other), one.max(other)]
            }
            (CaptionKind::Partitioned, _) => {
                newest_cut.is_some_and(|cut| self.faults_of(&cut.shape).contains(item))
            }
            (
                CaptionKind::TwoLeaders(_) | CaptionKind::SplitBrain(_),
                Highlight::Alarm(Alarm::SplitBrain),
            )
            | (CaptionKind::ProgramFailed(_), Highlight::Alarm(Alarm::ProgramError))
            | (CaptionKind::LostWrite(_), Highlight::Alarm(Alarm::Lost(_))) => true,
            _ => false,
        };
        items.iter().copied().find(is_subject)
    }

    /// Returns the anomaly of several operations that the latest one has completed.
    fn current_anomaly<'a>(
        &self,
        followed: &[&RunOperation],
        announcements: &'a [Announcement],
    ) -> Option<&'a Incident> {
        let latest = followed.first()?;
        if latest.by_workload || self.stage_witness().is_some() || self.has_new_wall(latest) {
            return None;
        }
        let mut placed = announcements.iter().filter(|it| it.place.is_some());
        placed.find_map(|it| match &it.topic {
            Topic::Verdict(op, VerdictKind::Anomaly(incident)) if *op == latest.op => {
                (incident.operations.len() > 1).then_some(incident)
            }
            _ => None,
        })
    }

    /// Returns true if a partition has begun since `operation`. Its client would then stand on both
    /// sides.
    fn has_new_wall(&self, operation: &RunOperation) -> bool {
        let newest_first = self.operations.faults.iter().rev();
        let mut later = newest_first.take_while(|fault| fault.position > operation.invoked);
        later.any(
            |fault| matches!(&fault.kind, FaultKind::Partition { shape, .. } if shape.is_wall()),
        )
    }

    /// See [`Highlights::present`]. The failure of a stage hides everything else.
    fn present_operations(
        &self,
        followed: &[&RunOperation],
        announcements: &[Announcement],
        anomaly: Option<&Incident>,
    ) -> Vec<OperationId> {
        if let Some(witness) = self.stage_witness() {
            return vec![witness.op];
        }
        let is_step =
            |it: &RunOperation| anomaly.is_some_and(|all| all.operations.contains(&it.op));
        let still_holds = |operation: &RunOperation| {
            if self.shows_loss_of(operation) {
                let mut placed = announcements.iter().filter(|it| it.place.is_some());
                return placed.any(|it| it.topic.item() == Highlight::Verdict(operation.op));
            }
            // A replica that is gone has no card above which the operation could stand.
            let contact = operation.contacts.last();
            contact.is_some_and(|node| !self.is_gone(*node))
                && !self.is_outdated(operation)
                && !self.is_left_behind(operation)
        };

        // The clients of the anomaly appear only with its operations.
        let steps = followed.iter().filter(|operation| is_step(operation));
        let mut clients: Vec<_> = steps.map(|step| step.client).collect();
        let mut present = Vec::new();
        for operation in followed {
            let is_last = !clients.contains(&operation.client);
            if is_last {
                clients.push(operation.client);
            }
            if is_step(operation) || (is_last && still_holds(operation)) {
                present.push(operation.op);
            }
        }
        present
    }
}
