//! Decides which commands a challenge allows. The rules examine commands instead of YAML, so that
//! the screen and the grader can share them.

use laggard_sim::{
    action::{
        CausalContext, ClientOperation, ClientPolicy, Command, KeyOperation, WritePrecondition,
    },
    net::PartitionShape,
    scenario::Scenario,
};

use crate::sentences::ForbiddenCommand;

/// Fails if the scenario is a challenge that forbids `command`.
pub(crate) fn check_command(
    scenario: &Scenario,
    command: &Command,
) -> Result<(), ForbiddenCommand> {
    let Some(allowed) = &scenario.allowed_actions else {
        return Ok(());
    };
    let name = action_name(command);
    // A partition around one replica is the same command as `isolate`, and `cut` is the old word for `partition`.
    let is_partition = matches!(command, Command::Partition { .. });
    let covers = |listed: &String| {
        listed == name || is_partition && matches!(&**listed, "partition" | "cut")
    };
    if !allowed.iter().any(covers) {
        return Err(ForbiddenCommand::Action {
            name,
            allowed: allowed.clone(),
        });
    }
    match forbidden_field(command) {
        Some(field) => Err(ForbiddenCommand::Field {
            action: name,
            field,
        }),
        None => Ok(()),
    }
}

/// Returns the name of the script action that gives this command.
fn action_name(command: &Command) -> &'static str {
    match command {
        Command::Submit(operation) => operation.action.verb(),
        Command::AddKey(_) => "new_key",
        Command::Partition {
            shape: PartitionShape::Isolate(_),
            ..
        } => "isolate",
        Command::Partition { .. } => "partition",
        Command::Heal(_) => "heal",
        Command::Fault(fault, _) => fault.info().name,
        Command::Skew { .. } => "skew",
        Command::SetLink { .. } | Command::Set(_) | Command::SetClient { .. } => "set",
        Command::Join(_) => "join",
        Command::Leave(_) => "leave",
        Command::Promote(..) => "promote",
        Command::Workload(_) => "workload",
        Command::Repair(_) => "repair",
        Command::Message { .. } => "message",
        Command::Admin(..) => "admin",
        Command::Cache(_) => "cache",
        Command::Members(change) => change.step_name(),
    }
}

/// Returns the first field with which an operation or a new client would override the settings of
/// the challenge.
fn forbidden_field(command: &Command) -> Option<&'static str> {
    match command {
        Command::Submit(ClientOperation { level: Some(_), .. }) => Some("level"),
        Command::Submit(operation) if operation.action.ttl().is_some() => Some("ttl"),
        Command::Submit(ClientOperation { wait: Some(_), .. }) => Some("wait"),
        Command::Submit(ClientOperation {
            action: KeyOperation::Write { context, stamp, .. },
            ..
        }) => match context {
            CausalContext::Last => stamp.as_ref().map(|_| "stamp"),
            CausalContext::None | CausalContext::Vector(_) => Some("context"),
            CausalContext::Conditional(WritePrecondition::Absent) => Some("if_absent"),
            CausalContext::Conditional(_) => Some("if_version"),
        },
        Command::Join(client) if client.write_level.or(client.read_level).is_some() => {
            Some("level")
        }
        Command::Join(client) if client.timeout.is_some() => Some("timeout"),
        Command::Join(client) if !client.policy.guarantees.is_empty() => Some("guarantees"),
        Command::Join(client) if client.policy.route != ClientPolicy::default().route => {
            Some("route")
        }
        _ => None,
    }
}
