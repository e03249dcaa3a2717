//! The caption keeps its promises: an advised key does what it says, and the repair that it announces
//! is the one that acts.

use laggard_run::Timeline;
use laggard_sim::{
    EventKind, NodeId, SimDuration,
    action::{AntiEntropySchedule, Command, KeyOperation},
};
use laggard_testkit::{UnlessHalted as _, sample};
use laggard_view::{RepairMechanism, Snapshot};

use super::{
    driver::Driver,
    walk::{Law, LawResult, Moment, advised_inputs, require},
};
use crate::tui::{
    frame::coach::{Advice, Purpose},
    keys::Action,
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "an advised key does what the caption promises",
        |it| it.followed_advice().is_some(),
        Moment::keeps_the_promise,
    ),
    Law::when(
        "the repair that is announced is the first to act",
        |it| it.has_new_state() && it.newest.coming_repair().is_some(),
        |it| announces_the_first_repair(&it.newest),
    )
    .at_least(5),
];

/// The time within which a promise must come true.
const PATIENCE: SimDuration = SimDuration::secs(300);

/// Returns a copy of the run in which time has passed without a command.
fn later(snapshot: &Snapshot) -> Timeline {
    let mut run = snapshot.run().copy(None);
    run.advance_to(run.position().time + PATIENCE)
        .unless_halted();
    run
}

/// Returns true if `node` lacks an acknowledged write of the focused key at the playhead of `run`.
fn is_behind(node: NodeId, run: &Timeline, snapshot: &Snapshot) -> bool {
    let key = snapshot.focus.key;
    let held = run.simulation().held(node, key);
    run.ledger()
        .staleness(key, held, run.simulation())
        .is_some()
}

impl Moment {
    fn followed_advice(&self) -> Option<&Advice> {
        let advice = self.before().advice.as_ref()?;
        let is_followed = !self.gesture.is_empty() && self.gesture == advised_inputs(advice);
        is_followed.then_some(advice)
    }

    fn keeps_the_promise(&self) -> LawResult {
        let advice = self.followed_advice().ok_or("no advice")?;
        let [before, after] = [&self.before().newest, &self.newest];
        let text = advice.text(before);
        // The run may refuse a step of the script, which goes on all the same.
        let has_script_moved = after.script.next != before.script.next;
        require(!self.has_refusal || has_script_moved, || {
            format!("refused: {text}")
        })?;

        if let Purpose::Repair(behind) = &advice.purpose {
            let [without_key, with_key] = [before, after].map(|snapshot| later(snapshot));
            let is_repaired = |node: &NodeId| {
                is_behind(*node, &without_key, before) && !is_behind(*node, &with_key, after)
            };
            require(behind.iter().all(is_repaired), || {
                format!("no repair: {text}")
            })?;
        }

        let node = advice.select.unwrap_or(self.before().selection.replica);
        let last = after.run().log().last().map(|logged| &logged.command);
        let is_done = match advice.action {
            Action::Write | Action::Read => matches!(last, Some(Command::Submit(operation))
                if (operation.action == KeyOperation::Read) == (advice.action == Action::Read)
                    && operation.node.is_none_or(|contact| contact == node)),
            Action::Heal => after.view.partitions.is_empty(),
            Action::Isolate => after.view.walls().next().is_some(),
            Action::Restart => matches!(last, Some(Command::Fault(_, at)) if *at == node),
            Action::StepBack => after.playhead.is_in_past(),
            Action::PauseOrRun | Action::RunUntilConverged => after.clock.is_running(),
            Action::Explain | Action::Inspect | Action::Settings | Action::Messages => {
                self.tab.is_none()
            }
            // For the other keys, it is enough that they are accepted.
            _ => true,
        };
        require(is_done, || format!("not done: {text}"))
    }
}

fn announces_the_first_repair(snapshot: &Snapshot) -> LawResult {
    let announced = snapshot.coming_repair().ok_or("no repair")?;
    let mut run = snapshot.run().copy(None);
    let start = run.position();
    run.advance_to(start.time + announced.arrives_in)
        .unless_halted();
    let mut carrier = None;
    let mut repairs = Vec::new();
    run.fact_log()
        .visit_after(start.step, |fact| match fact.kind {
            EventKind::Delivered { kind, .. } => carrier = Some((fact.position, kind)),
            EventKind::Stored { node, key, .. } if key == snapshot.focus.key => {
                let carrier =
                    carrier.filter(|(at, _)| *at == fact.position && at.time > start.time);
                let mechanism = carrier.and_then(|(_, kind)| RepairMechanism::of(kind));
                repairs.extend(mechanism.map(|mechanism| (mechanism, node)));
            }
            _ => {}
        });
    let is_first = repairs.first() == Some(&(announced.mechanism, announced.node));
    require(is_first, || format!("{announced:?}, but {repairs:?}"))
}

fn played(keys: &str) -> Driver {
    let mut driver = Driver::launched("favorite-color");
    driver.keys(keys);
    driver
}

#[test]
fn anti_entropy_is_off_while_another_repair_is_on_unless_the_user_has_chosen_it() {
    use AntiEntropySchedule::{AfterFault, Off};
    for (keys, expected) in sample(
        [
            (":hints⏎", Off),
            (":hints⏎:read repair⏎:hints off⏎", Off),
            (
                ":hints⏎:read repair⏎:hints off⏎:read repair off⏎",
                AfterFault,
            ),
            (":read repair⏎R:read repair off⏎", AfterFault),
            (":read repair⏎u", AfterFault),
            (":anti-entropy off⏎:hints⏎:hints off⏎", Off),
            (
                ":hints⏎:anti-entropy after_fault⏎:hints off⏎:read repair⏎",
                AfterFault,
            ),
        ],
        1,
    ) {
        let schedule = played(keys).snapshot().view.settings.anti_entropy;
        assert_eq!(schedule, expected, "{keys}");
    }
}
