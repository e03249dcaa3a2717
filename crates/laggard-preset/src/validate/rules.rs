//! Rules between the keys of a map: settings that exclude or need each other.
//!
//! The validator checks these rules, and the JSON Schema includes them for editors.

use std::sync::LazyLock;

use KeyConstraint::{AtMostOne, ExactlyOne, OneUnless, OnlyWith, RequiresOne};
use laggard_sim::action::NodeFault;

use crate::protocol::PROTOCOLS;

/// A rule over the keys of one kind of map.
#[derive(Debug, Clone, Copy)]
pub(crate) enum KeyConstraint {
    /// Exactly one of the keys must be present. `what` names such a key in errors, as in "action".
    ExactlyOne {
        what: &'static str,
        of: &'static [&'static str],
    },
    /// Like `ExactlyOne`, except that the keys may all be missing if `alone` is present.
    OneUnless {
        what: &'static str,
        of: &'static [&'static str],
        alone: &'static str,
    },
    /// At most one of the keys may be present.
    AtMostOne { of: &'static [&'static str] },
    /// If `key` is present, exactly one key in `of` must be present too.
    RequiresOne {
        key: &'static str,
        of: &'static [&'static str],
    },
    /// Each of `keys` is only allowed if some key in `of` is present.
    OnlyWith {
        keys: &'static [&'static str],
        of: &'static [&'static str],
    },
}

/// Returns the rules for the map whose definition in the schema is called `name`.
#[expect(
    clippy::too_many_lines,
    reason = "a table with one entry for each kind of map"
)]
pub(crate) fn constraints(name: &str) -> &'static [KeyConstraint] {
    match name {
        "StepConfig" => &STEP_RULES,
        "ConditionFields" => &CONDITION_RULES,
        "ReadStep" => &[AtMostOne {
            of: &["at", "index"],
        }],
        "ClientConfig" => &[OnlyWith {
            keys: &["by", "when_unable"],
            of: &["guarantees"],
        }],
        "SettingsStep" => &[
            OnlyWith {
                keys: &["client"],
                of: &[
                    "guarantees",
                    "by",
                    "when_unable",
                    "route",
                    "on_timeout",
                    "at",
                ],
            },
            OnlyWith {
                keys: &[
                    "guarantees",
                    "by",
                    "when_unable",
                    "route",
                    "on_timeout",
                    "at",
                ],
                of: &["client"],
            },
            OnlyWith {
                keys: &["standby"],
                of: &["apply"],
            },
        ],
        "DistributionConfig" => &[
            ExactlyOne {
                what: "distribution",
                of: &[
                    "fixed",
                    "median",
                    "uniform",
                    "exponential",
                    "normal",
                    "lognormal",
                    "pareto",
                    "mixture",
                    "empirical",
                    "measured",
                ],
            },
            OnlyWith {
                keys: &["median"],
                of: &["p99"],
            },
            OnlyWith {
                keys: &["p99"],
                of: &["median"],
            },
        ],
        "TypedInitialValue" => &[
            ExactlyOne {
                what: "kind of data",
                of: &["counter", "g_counter", "set", "register"],
            },
            OnlyWith {
                keys: &["policy"],
                of: &["register"],
            },
            OnlyWith {
                keys: &["versions"],
                of: &["policy"],
            },
        ],
        "EmpiricalDistribution" => &[ExactlyOne {
            what: "kind of measurement",
            of: &["samples", "quantiles"],
        }],
        "LinkConfig" | "LinkEndpoints" => &[
            ExactlyOne {
                what: "pair of ends",
                of: &["between", "from"],
            },
            RequiresOne {
                key: "from",
                of: &["to"],
            },
            OnlyWith {
                keys: &["to"],
                of: &["from"],
            },
        ],
        "PartitionConfig" => &[
            ExactlyOne {
                what: "pair of ends",
                of: &["groups", "between", "from", "around"],
            },
            RequiresOne {
                key: "from",
                of: &["to"],
            },
            OnlyWith {
                keys: &["to"],
                of: &["from"],
            },
        ],
        "ReplicationConfig" => &[AtMostOne { of: PROTOCOLS }],
        "PrimaryConfig" => &[AtMostOne {
            of: &["failover", "election"],
        }],
        "WriteStep" => &[
            AtMostOne {
                of: &["level", "wait"],
            },
            AtMostOne {
                of: &["if_absent", "if_version", "context"],
            },
        ],
        "DeleteStep" => &[AtMostOne {
            of: &["if_absent", "if_version", "context"],
        }],
        _ => &[],
    }
}

static STEP_RULES: LazyLock<Vec<KeyConstraint>> = LazyLock::new(|| {
    vec![
        OneUnless {
            what: "action",
            of: &ACTIONS,
            alone: "note",
        },
        AtMostOne {
            of: &["at", "after", "when"],
        },
        OnlyWith {
            keys: &["step"],
            of: &["at"],
        },
        OnlyWith {
            keys: &["since"],
            of: &["after"],
        },
        OnlyWith {
            keys: &["within"],
            of: &["when", "until"],
        },
        OnlyWith {
            keys: &["phones"],
            of: &["say"],
        },
        RequiresOne {
            key: "predict",
            of: &["choices"],
        },
        OnlyWith {
            keys: &["choices"],
            of: &["predict"],
        },
        OnlyWith {
            keys: &["answer"],
            of: &ANSWERING_STEPS,
        },
        RequiresOne {
            key: "judge",
            of: &["answer"],
        },
    ]
});

static CONDITION_RULES: LazyLock<Vec<KeyConstraint>> = LazyLock::new(|| {
    vec![
        ExactlyOne {
            what: "test",
            of: &TESTS,
        },
        RequiresOne {
            key: "replica",
            of: &["holds", "lacks", "siblings", "vector"],
        },
        RequiresOne {
            key: "replica",
            of: &["key"],
        },
        RequiresOne {
            key: "cache",
            of: &["holds", "lacks", "siblings"],
        },
        OnlyWith {
            keys: &["key", "vector"],
            of: &["replica"],
        },
        OnlyWith {
            keys: &["instance"],
            of: &["cache"],
        },
        OnlyWith {
            keys: &["holds", "lacks", "siblings"],
            of: &["replica", "cache"],
        },
        RequiresOne {
            key: "read",
            of: &["returns", "stale", "outcome", "took"],
        },
        RequiresOne {
            key: "write",
            of: &["outcome", "took"],
        },
        OnlyWith {
            keys: &["outcome", "took"],
            of: &["read", "write"],
        },
        OnlyWith {
            keys: &["returns", "stale"],
            of: &["read"],
        },
        OnlyWith {
            keys: &["keys"],
            of: &["history"],
        },
        OnlyWith {
            keys: &["by"],
            of: &["upholds", "violated", "outcome", "took"],
        },
    ]
});

/// The keys of the steps in which a client sends a request.
pub(crate) const OPERATIONS: [&str; 7] = [
    "write",
    "read",
    "delete",
    "increment",
    "decrement",
    "add",
    "remove",
];

/// The steps that can answer a question.
static ANSWERING_STEPS: LazyLock<Vec<&str>> =
    LazyLock::new(|| [&OPERATIONS[..], &["judge"]].concat());

/// The keys that select the action of a step. A step has exactly one of them.
pub(crate) static ACTIONS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let clients_and_network = [
        "join",
        "leave",
        "new_key",
        "partition",
        "isolate",
        "heal",
        "repair",
        "skew",
        "message",
        "drop_request",
        "drop_answer",
        "cache",
    ];
    let settings = ["set", "promote", "admin", "workload", "traffic"];
    let members = [
        "add_replica",
        "remove_replica",
        "replace_replica",
        "cleanup",
    ];
    let faults = NodeFault::ALL.map(|fault| fault.info().name);
    [
        &OPERATIONS[..],
        &clients_and_network,
        &settings,
        &PASSIVE_ACTIONS,
        &faults,
        &members,
    ]
    .concat()
});

/// The actions that only show text or wait, and give the simulation no command.
const PASSIVE_ACTIONS: [&str; 8] = [
    "say", "predict", "judge", "compare", "goal", "hint", "pause", "until",
];

/// Returns the names of the actions that give the simulation a command.
pub(crate) fn command_actions() -> Vec<&'static str> {
    ACTIONS
        .iter()
        .copied()
        .filter(|action| !PASSIVE_ACTIONS.contains(action))
        .collect()
}

/// The keys that select the test of a condition. A condition has exactly one of them.
static TESTS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let states = [
        "converged",
        "replica",
        "cache",
        "primary",
        "read",
        "write",
        "history",
    ];
    let counts = [
        "in_flight",
        "message_rate",
        "stale_reads",
        "lost_writes",
        "lost_updates",
        "outdated_cache_entries",
        "refused",
        "timed_out",
        "counted_twice",
    ];
    let measures = [
        "available",
        "time_to_consistency",
        "elapsed",
        "upholds",
        "violated",
    ];
    [&states[..], &counts, &measures, &["all", "any", "not"]].concat()
});
