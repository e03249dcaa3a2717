//! Says why a precaution of the user did not help. The counts of a level are among the settings.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::action::{ConsistencyLevel, ReadConsistency};

use super::{form::AnswerForm, select::Story};
use crate::{
    cause::{CauseLine, Observation},
    fix_platform::FixPlatform,
};

impl Story<'_> {
    pub(super) fn futile_precaution(self, form: &AnswerForm) -> Option<&'static str> {
        let words = self.builder.words;
        let simulation = words.simulation();
        let regions = simulation.settings().regions();
        let has_separate_regions =
            words.has_several_regions() && regions.is_some_and(|it| it.one_log.is_none());
        let waits_for_others = |operation: &RunOperation| operation.required > 1;
        match form {
            AnswerForm::Overruled(_)
            | AnswerForm::KeptBoth { .. }
            | AnswerForm::TwoLeaders { .. }
                if self.has_condition() =>
            {
                Some(match FixPlatform::of(simulation.scenario()) {
                    FixPlatform::DynamodbGlobal if has_separate_regions => {
                        "Under multi-Region eventual consistency, each Region checks a condition only against its own copy."
                    }
                    _ if has_separate_regions => {
                        "Each region checks a condition only against its own copy."
                    }
                    _ => "A replica checks a condition only against its own copy.",
                })
            }
            AnswerForm::Missed {
                read: Some(read), ..
            } => {
                let is_strong =
                    self.operation(read)?.level == ConsistencyLevel::Fresh(ReadConsistency::Strong);
                (is_strong && has_separate_regions)
                    .then_some("A strong read waits only for its own region.")
            }
            AnswerForm::Overwritten { read, update } => {
                let mut operations = [read, update]
                    .into_iter()
                    .filter_map(|fact| self.operation(fact));
                operations.all(waits_for_others).then_some(
                    "No level keeps other writes from coming between a read and a write.",
                )
            }
            _ => None,
        }
    }

    fn has_condition(self) -> bool {
        let events = self.lines.iter().filter_map(CauseLine::event);
        let mut remarks = events.flat_map(|event| &event.observations);
        remarks.any(|remark| matches!(remark, Observation::Condition(_)))
    }
}
