//! Every preset can be played by hand: the clock waits at the OK of the first write.

use laggard_run::{
    CommandSource,
    check::run_history::{FaultKind, RunOperation},
};
use laggard_sim::{OperationOutcome, action::Command, data::KeyState};
use laggard_term::platform::events::KeyCode;
use laggard_testkit::{built_in, sample};
use laggard_view::{PauseKind, Snapshot};

use super::walk::{Input, Law, LawResult, Moment, Start, assert_laws_hold, require};
use crate::{
    presets::builtin_presets,
    tui::{keys::KeyChord, state::ListChoice, tests::driver::Driver},
};

const PAUSE_LAW: &str = "the clock pauses at the first OK exactly if a copy lacks the write";

pub(super) const LAWS: &[Law] = &[Law::when(
    PAUSE_LAW,
    Moment::has_passed_first_ok,
    Moment::pauses_if_a_copy_lacks_the_write,
)];

/// Returns the only write of the run, if the user has typed it and it was acknowledged.
fn only_write(snapshot: &Snapshot) -> Option<&RunOperation> {
    let operations = snapshot.operations.operations.iter();
    let mut writes = operations.filter(|operation| !operation.act.is_read());
    let write = writes.next()?;
    let is_typed = matches!(
        snapshot.run().logged_op(write.op)?.cause,
        CommandSource::Key(_)
    );
    let is_ok = write.answer.as_ref().is_some_and(OperationOutcome::is_ok);
    (is_typed && is_ok && writes.next().is_none()).then_some(write)
}

impl Moment {
    /// Returns true if the gesture has taken an undisturbed run to the OK of its first write, or past
    /// it by less than the countdown.
    fn has_passed_first_ok(&self) -> bool {
        let [before, after] = [&self.before().newest, &self.newest];
        let is_undisturbed = after.run().log().iter().all(|logged| {
            matches!(
                logged.command,
                Command::Submit(_)
                    | Command::AddKey(_)
                    | Command::Set(_)
                    | Command::SetClient { .. }
                    | Command::SetLink { .. }
                    | Command::Join(_)
            )
        });
        let mut faults = after.operations.faults.iter();
        let clock = &before.clock;
        self.continues_the_run()
            && self.history().any(|moment| moment.newest.clock.is_ready)
            && self.history().all(Self::continues_the_run)
            // Whoever travels in time has taken over the clock.
            && self.history().all(|it| !it.gesture.contains(&Input::Key(KeyChord::Key(KeyCode::End))))
            && only_write(before).is_none()
            // A copy may hold any of several attempts, and its readers see the same value.
            && only_write(after).is_some_and(|write| write.all_accepted().len() <= 1)
            && is_undisturbed
            && faults.all(|fault| matches!(fault.kind, FaultKind::Turned(_)))
            && clock.run_until.is_none()
            && clock.pause() != Some(PauseKind::Chosen)
            && self.only_writes_or_waits_briefly()
    }

    /// Looks at the copies as they were at the OK, in a run that is rewound to that step.
    fn pauses_if_a_copy_lacks_the_write(&self) -> LawResult {
        let write = only_write(&self.newest).ok_or("no write")?;
        let version = &write.accepted.as_ref().ok_or("no version")?.version;
        let ok = write.returned.ok_or("no OK")?.position;
        let mut run = self.newest.run().copy(None);
        run.seek(ok);
        let simulation = run.simulation();
        let rule = simulation.settings().conflict_resolution(write.key);
        let lacks = |held: &KeyState| !held.reflects(version, rule);
        let mut caches = simulation.scenario().cache_ids();
        let is_lacking = simulation.owners(write.key).any(|node| {
            let committed = simulation.committed_state(node, write.key);
            lacks(
                committed
                    .as_ref()
                    .unwrap_or(simulation.held(node, write.key)),
            )
        }) || caches
            .any(|cache| simulation.cached(cache, write.key).is_some_and(lacks));

        let has_paused = matches!(self.newest.clock.pause(), Some(PauseKind::Countdown { .. }));
        require(has_paused == is_lacking, || {
            format!("a copy lacks the write: {is_lacking}; the clock has paused: {has_paused}")
        })?;
        require(!has_paused || self.newest.run().position() == ok, || {
            format!("the pause did not begin at the OK, {ok:?}")
        })
    }
}

/// Fills the caches, and writes at the first replica that takes a write.
fn assert_first_write_pauses(start: &Start, switch: &str) {
    let keys = |at| format!("{switch}; r (9 s) i r (9 s); {at} w; (8 s);");
    let has_applied = |at| assert_laws_hold(start, &keys(at)).contains_key(PAUSE_LAW);
    assert!(
        (1..=3).any(has_applied),
        "no write gets an OK: {start} {switch}"
    );
}

#[test]
fn in_every_preset_without_traffic() {
    let is_played_by_hand = |name: &&str| {
        let preset = built_in(name);
        preset.lesson.is_none() && preset.stage.is_none() && preset.workload.is_none()
    };
    let names = sample(builtin_presets(), 8).map(|(name, _)| name);
    for name in names.filter(is_played_by_hand) {
        assert_first_write_pauses(&Start::built_in(name), "");
    }
}

#[test]
fn after_each_switch_of_the_search() {
    let driver = Driver::built_in("favorite-color");
    let index = driver.ui.search_index(&driver.snapshot()).into_entries();
    let switches = index.iter().filter(|entry| match &entry.choice {
        ListChoice::Value(setting, _) => setting.label != "traffic",
        choice => matches!(choice, ListChoice::Plan(..)),
    });
    for entry in sample(switches, 10) {
        let switch = format!(r#": "{}" Enter"#, entry.label);
        assert_first_write_pauses(&Start::built_in("favorite-color"), &switch);
    }
}
