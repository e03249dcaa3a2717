//! Describes the operations of an anomaly in their order, and gives it its textbook name.

use laggard_explain::sentences::mid_sentence;
use laggard_run::check::run_history::RunOperation;

use super::{
    Caption, CaptionKind, Captions,
    words::{fits_row, is_acknowledged_write, join_sentences},
};
use crate::incident::{Incident, IncidentKind};

impl Captions<'_> {
    /// Adds the guarantee that `read` has broken to its caption. The sentence goes at the end of
    /// the first row, or else at the start of the second, or replaces the second if neither has
    /// room. If the incident consists of two reads, the first row is reworded to name both.
    pub(super) fn with_broken_guarantee(
        &self,
        mut caption: Caption,
        read: &RunOperation,
    ) -> Caption {
        let Some(incident) = self.snapshot.incident_of(read) else {
            return caption;
        };
        let Some(verdict) = incident.kind.breach_text() else {
            return caption;
        };
        if let Some(reads) = self.two_reads_text(&incident).filter(|text| fits_row(text)) {
            caption.lead = reads;
        }
        let lead = join_sentences(&caption.lead, &verdict);
        let rest = join_sentences(&verdict, &caption.rest);
        if fits_row(&lead) {
            caption.lead = lead;
        } else if fits_row(&rest) {
            caption.rest = rest;
        } else {
            caption.rest = verdict;
        }
        caption
    }

    /// Returns `None` unless `read` returned an older value than the earlier read of another client.
    pub(super) fn inversion_caption(&self, read: &RunOperation) -> Option<Caption> {
        let incident = self.snapshot.incident_of(read)?;
        if incident.kind != IncidentKind::Inversion {
            return None;
        }
        let first = self.snapshot.operations.operation(incident.premise?)?;
        let write = self.writing_operation(first.found()?.single_write()?)?;
        let rest = if is_acknowledged_write(write) && write.returned < Some(read.invoked) {
            ""
        } else {
            "The second read is not stale, because the write had not been acknowledged."
        };
        let kind = CaptionKind::Inversion([first.op, read.op]);
        let caption = Caption::new(kind, "A later read returned an older value.", rest);
        Some(self.with_broken_guarantee(caption, read))
    }

    /// Returns `None` unless the incident consists of a read and an earlier read with another result.
    fn two_reads_text(&self, incident: &Incident) -> Option<String> {
        let first = self.snapshot.operations.operation(incident.premise?)?;
        let second = self.snapshot.operations.operation(incident.witness)?;
        let earlier = self.run_words().held_text(first.key, first.found()?);
        let later = self.run_words().held_text(second.key, second.found()?);
        let client = self.short_client_name(first);
        if earlier == later {
            None
        } else if first.client == second.client {
            Some(format!("{client} read {earlier} and then {later}."))
        } else {
            let other = self.short_client_name(second);
            Some(format!(
                "{client} read {earlier}, and then {} read {later}.",
                mid_sentence(&other)
            ))
        }
    }
}
