//! Computes the recurrence curve of an anomaly in slices.

use super::state::Laboratory;
use crate::{StatusMessage, diagnosis::RecurrenceSurvey};

const SURVEY_SLICE: usize = 10_000;

impl Laboratory {
    /// Completes the recurrence curve, if one has been requested.
    pub fn finish_recurrence_curve(&mut self) {
        self.advance_survey();
        while self.has_unfinished_survey() {
            self.advance_survey();
        }
    }

    /// Starts the recurrence curve of the explained anomaly, or else of the last anomaly. If a
    /// curve is already shown, ends it instead, unless another anomaly is being explained.
    pub(super) fn toggle_recurrence_survey(&mut self) {
        let explained = self.diagnoses.explained_anomaly(&self.timeline);
        if let Some(survey) = self.survey.take()
            && explained
                .as_ref()
                .is_none_or(|anomaly| survey.is_about(anomaly))
        {
            return;
        }
        let last = || {
            self.timeline
                .ledger()
                .anomalies()
                .iter()
                .next_back()
                .cloned()
        };
        let Some(anomaly) = explained.or_else(last) else {
            return self.notify(StatusMessage::NoEarlierAnomaly);
        };
        match RecurrenceSurvey::new(&self.timeline, &anomaly) {
            Ok(survey) => self.survey = Some(survey),
            Err(why) => self.notify(why),
        }
    }

    pub(super) fn advance_survey(&mut self) {
        if let Some(survey) = &mut self.survey {
            survey.advance(SURVEY_SLICE);
        }
    }

    pub(super) fn has_unfinished_survey(&self) -> bool {
        self.survey.as_ref().is_some_and(|survey| !survey.is_over())
    }
}
