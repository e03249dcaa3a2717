//! Writes EDN with one map on each line, as Jepsen writes histories and Knossos reads them:
//! `{:index 0, :time 0, :process 0, :type :invoke, :f :write, :value ["cart" "tea"]}`. Times are
//! nanoseconds of the run. Each fault becomes two operations of the nemesis at the same instant,
//! one for its beginning and one for its end.

use std::fmt::Write as _;

use laggard_history::{HistoryOutcome, HistoryValue, Phase};
use laggard_run::check::run_history::{Event, Fault, FaultKind, RunHistory, Unmodelled};
use laggard_sim::{DisplayNames, KeyId, Simulation, action::Command};

use super::words;

pub(crate) fn text(
    history: &RunHistory,
    key: Option<KeyId>,
    run: &Simulation,
) -> Result<String, Unmodelled> {
    let modelled = history.modelled(key, run)?;
    let names = &run.names();
    let mut lines = Vec::new();
    let mut faults = history.faults.iter().peekable();
    for event in &modelled.events {
        while let Some(fault) = faults.next_if(|fault| {
            event
                .order
                .is_some_and(|order| fault.position.order < order)
        }) {
            lines.extend(fault_fields(fault, names));
        }
        lines.push(event_fields(event, history));
    }
    lines.extend(faults.flat_map(|fault| fault_fields(fault, names)));
    let mut text = String::new();
    for (index, fields) in lines.iter().enumerate() {
        let _ = writeln!(text, "{{:index {index}, {fields}}}");
    }
    Ok(text)
}

fn event_fields(event: &Event, history: &RunHistory) -> String {
    let kind = match event.kind {
        Phase::Invoke => ":invoke",
        Phase::Return(HistoryOutcome::Ok) => ":ok",
        Phase::Return(HistoryOutcome::Fail) => ":fail",
        Phase::Return(HistoryOutcome::Unknown) => ":info",
    };
    let Event {
        at,
        process,
        function,
        value,
        ..
    } = event;
    let mut fields = format!(
        ":time {}, :process {process}, :type {kind}, :f :{function}, :value {value}",
        at.0
    );
    if let Phase::Return(HistoryOutcome::Fail | HistoryOutcome::Unknown) = event.kind
        && let Some(operation) = event.op.and_then(|op| history.operation(op))
        && let Some(answer) = &operation.answer
    {
        let _ = write!(
            fields,
            ", :error :{}",
            laggard_explain::sentences::outcome_name(answer).replace('_', "-")
        );
    }
    fields
}

fn fault_fields(fault: &Fault, names: &DisplayNames) -> [String; 2] {
    // The names that Jepsen's own nemeses use.
    let function = match &fault.kind {
        FaultKind::Partition { .. } => "start-partition",
        FaultKind::Healed { .. } => "stop-partition",
        FaultKind::Node { fault, .. } => fault.info().nemesis,
        FaultKind::Turned(command) if matches!(**command, Command::Skew { .. }) => "bump-clock",
        FaultKind::Membership { .. } => "change-members",
        FaultKind::Turned(_) => "set",
    };
    let time = fault.position.time().as_nanos();
    let value = HistoryValue::Text(words::describe_fault(&fault.kind, names).1);
    let fields =
        format!(":time {time}, :process :nemesis, :type :info, :f :{function}, :value {value}");
    [fields.clone(), fields]
}
