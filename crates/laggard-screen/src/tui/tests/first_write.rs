//! Every preset can be played by hand: the clock waits just before the first write lands.

use laggard_run::{
    CommandSource, Timeline,
    check::run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    KeyId, OperationOutcome, SimDuration, SimTime,
    action::Command,
    data::{KeyState, Version},
};
use laggard_term::platform::events::KeyCode;
use laggard_testkit::{built_in, sample};
use laggard_view::{PauseKind, Snapshot, diagram::Actor};

use super::walk::{Input, Law, LawResult, Moment, Start, assert_laws_hold, require};
use crate::{
    presets::builtin_presets,
    tui::{keys::KeyChord, state::ListChoice, tests::driver::Driver},
};

const PAUSE_LAW: &str =
    "the clock pauses just before the first copy lands that the OK did not wait for";

pub(super) const LAWS: &[Law] = &[Law::when(
    PAUSE_LAW,
    Moment::follows_first_write,
    Moment::pauses_just_before_the_landing,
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
    /// Returns true if an undisturbed run has passed the OK of its first write, and the user has
    /// only waited since then, at most until the countdown.
    fn follows_first_write(&self) -> bool {
        let after = &self.newest;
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
        let mut since_ok = self
            .history()
            .take_while(|it| only_write(&it.newest).is_some());
        self.continues_the_run()
            && self.history().any(|moment| moment.newest.clock.is_ready)
            && self.history().all(Self::continues_the_run)
            // Whoever travels in time has taken over the clock.
            && self.history().all(|it| !it.gesture.contains(&Input::Key(KeyChord::Key(KeyCode::End))))
            // A copy may hold any of several attempts, and its readers see the same value.
            && only_write(after).is_some_and(|write| write.all_accepted().len() <= 1)
            && is_undisturbed
            && faults.all(|fault| matches!(fault.kind, FaultKind::Turned(_)))
            && since_ok.all(Self::leaves_the_clock_alone)
    }

    fn leaves_the_clock_alone(&self) -> bool {
        let clock = &self.before().newest.clock;
        clock.run_until.is_none()
            && matches!(clock.pause(), None | Some(PauseKind::Automatic))
            && self.only_writes_or_waits_briefly()
    }

    /// Rewinds a copy of the run to the OK, and plays it until a copy gets the write.
    fn pauses_just_before_the_landing(&self) -> LawResult {
        let write = only_write(&self.newest).ok_or("no write")?;
        let version = &write.accepted.as_ref().ok_or("no version")?.version;
        let ok = write.returned.ok_or("no OK")?.position;
        let now = self.newest.run().position().time;
        let mut run = self.newest.run().copy(None);
        run.seek(ok);
        let landing = first_landing(&mut run, write.key, version);

        let Some(PauseKind::Countdown { before, .. }) = self.newest.clock.pause() else {
            let has_landed = landing.is_some_and(|(_, time)| time <= now);
            return require(!has_landed, || format!("no pause before {landing:?}"));
        };
        let (holder, time) = landing.ok_or("the clock waits, and no copy will land")?;
        require(before == holder && now < time, || {
            format!("the clock waits before {before:?}, and {holder:?} is first, at {time:?}")
        })?;
        let cache = run.simulation().settings().cache.as_ref();
        let read = cache.map_or_default(|cache| cache.latency.tail_latency().scaled(200));
        let submitted = write.accepted.as_ref().map_or(ok, |it| it.position).time;
        let near = time.since(submitted).scaled(20) + read + SimDuration::millis(5);
        require(time.since(now) <= near, || {
            format!("the clock waits at {now:?}, long before the landing at {time:?}")
        })
    }
}

/// Plays `run` until a copy that lacks `version` no longer does. Returns its holder and the time.
fn first_landing(run: &mut Timeline, key: KeyId, version: &Version) -> Option<(Actor, SimTime)> {
    run.finish_instant();
    let lacking = holders_without(run, key, version);
    for _ in 0..4_000 {
        if lacking.is_empty() || !run.step_within(SimTime::MAX).ok()? {
            break;
        }
        run.finish_instant();
        let left = holders_without(run, key, version);
        if let Some(holder) = lacking.iter().find(|holder| !left.contains(holder)) {
            return Some((*holder, run.position().time));
        }
    }
    None
}

fn holders_without(run: &Timeline, key: KeyId, version: &Version) -> Vec<Actor> {
    let simulation = run.simulation();
    let rule = simulation.settings().conflict_resolution(key);
    let lacks = |held: &KeyState| !held.reflects(version, rule);
    let replicas = simulation.owners(key).filter(|&node| {
        let committed = simulation.committed_state(node, key);
        lacks(committed.as_ref().unwrap_or(simulation.held(node, key)))
    });
    let caches = simulation.scenario().cache_ids();
    let caches = caches.filter(|&cache| simulation.cached(cache, key).is_some_and(lacks));
    let replicas = replicas.map(Actor::Replica);
    replicas.chain(caches.map(Actor::Cache)).collect()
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
