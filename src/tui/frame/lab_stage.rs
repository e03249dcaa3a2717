//! What the screen says at the end of a stage of the lab.

use laggard_live::{ProgramResult, Snapshot, sentences::Headline};

use crate::presets::{LAB_STAGES, lab_stage_titled};

/// Returns the text that replaces the last sentence of a stage, which is its hint. Returns `None`
/// at any other moment, and for any other preset.
pub(crate) fn ending(snapshot: &Snapshot) -> Option<Headline> {
    let script = &snapshot.script;
    if script.upcoming.is_some() {
        return None;
    }
    let hint = script.said.as_ref()?;
    let index = lab_stage_titled(&snapshot.scenario.title)?;
    let stage = LAB_STAGES[index];
    if !snapshot.runs_program() {
        return Some(Headline::new(
            "A built-in protocol ran this stage.",
            format!("To test your own code, run: laggard {stage} --program replica.py --watch"),
        ));
    }

    Some(match script.program_result.as_ref()? {
        _ if script.changed_by_user => Headline::new(
            "You changed this run, so it does not count.",
            "Restart the stage to see whether your program passes it.",
        ),
        ProgramResult::Failed(why) => Headline::new(format!("NOT PASSED: {why}"), hint.text()),
        ProgramResult::Passed => Headline::new(
            format!("PASSED: your program passed every check of {stage} in this run."),
            match LAB_STAGES.get(index + 1) {
                Some(next) => format!("The next stage is {next}."),
                None => "This is the last stage. `laggard grade lab` tries more timings.".into(),
            },
        ),
    })
}
