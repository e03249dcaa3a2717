//! Rules between the keys of a map: settings that exclude or need each other.
//!
//! [`schema_validator`](crate::schema_validator) checks them, and the JSON Schema has them for editors.

use std::sync::LazyLock;

use KeyConstraint::{AtMostOne, ExactlyOne, OneUnless, OnlyWith, RequiresOne};
use laggard_sim::action::NodeFault;

use crate::protocol::PROTOCOLS;

/// A rule over the keys of one kind of map.
#[derive(Debug, Clone, Copy)]
pub(crate) enum KeyConstraint {
    /// Exactly one of the keys must be there; `what` is what such a key is called: "action".
    ExactlyOne {
        what: &'static str,
        of: &'static [&'static str],
    },
    /// The same; but `alone` may stand without any of them, as well as beside one.
    OneUnless {
        what: &'static str,
        of: &'static [&'static str],
        alone: &'static str,
    },
    /// No more than one of the keys may be there.
    AtMostOne { of: &'static [&'static str] },
    /// If `key` is there, so must be exactly one of the others.
    RequiresOne {
        key: &'static str,
        of: &'static [&'static str],
    },
    /// Each of `keys` may only stand where one of the others stands.
    OnlyWith {
        keys: &'static [&'static str],
        of: &'static [&'static str],
    },
}

/// The rules of the map that the schema calls `name`.
#[expect(clippy::too_many_lines, reason = "a table")]
pub(crate) fn constraints(name: &str) -> &'static [KeyConstraint] {
    match name {
        "StepConfig" => &STEP,
        "ConditionFields" => &TEST,
        "PlayConfig" => &[
            ExactlyOne {
                what: "list of means",
                of: &["allow", "actions"],
            },
            RequiresOne {
                key: "allow",
                of: &["least"],
            },
            RequiresOne {
                key: "allow",
                of: &["debrief"],
            },
            OnlyWith {
                keys: &[
                    "turns",
                    "least",
                    "debrief",
                    "never_promised",
                    "source",
                    "cures",
                ],
                of: &["allow"],
            },
            OnlyWith {
                keys: &["solution"],
                of: &["actions"],
            },
        ],
        "ClientConfig" => &[OnlyWith {
            keys: &["by", "when_unable"],
            of: &["guarantees"],
        }],
        "SettingsStep" => &[
            OnlyWith {
                keys: &["client"],
                of: &["guarantees", "by", "when_unable", "route", "at"],
            },
            OnlyWith {
                keys: &["guarantees", "by", "when_unable", "route", "at"],
                of: &["client"],
            },
            OnlyWith {
                keys: &["standby"],
                of: &["apply"],
            },
        ],
        "DistributionConfig" => &[ExactlyOne {
            what: "distribution",
            of: &[
                "fixed",
                "uniform",
                "exponential",
                "normal",
                "lognormal",
                "pareto",
                "mixture",
                "empirical",
                "measured",
            ],
        }],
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

static STEP: LazyLock<Vec<KeyConstraint>> = LazyLock::new(|| {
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

static TEST: LazyLock<Vec<KeyConstraint>> = LazyLock::new(|| {
    vec![
        ExactlyOne {
            what: "test",
            of: &TESTS,
        },
        RequiresOne {
            key: "replica",
            of: &["holds", "lacks", "siblings"],
        },
        RequiresOne {
            key: "replica",
            of: &["key"],
        },
        OnlyWith {
            keys: &["key", "holds", "lacks", "siblings"],
            of: &["replica"],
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
            keys: &["by"],
            of: &["upholds", "violated", "outcome", "took"],
        },
    ]
});

/// The operations of clients.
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

/// The actions of a step, of which it has exactly one.
static ACTIONS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let links = [
        "join",
        "leave",
        "new_key",
        "partition",
        "isolate",
        "cut",
        "heal",
        "repair",
        "skew",
        "message",
    ];
    let settings = ["set", "promote", "admin", "workload"];
    let faults = NodeFault::ALL.map(|fault| fault.info().name);
    [&OPERATIONS[..], &links, &settings, &WORDS, &faults].concat()
});

/// The actions that give no command: they speak or wait.
const WORDS: [&str; 8] = [
    "say", "predict", "judge", "compare", "goal", "hint", "pause", "until",
];

/// The names of the actions that give a command.
pub(crate) fn command_actions() -> Vec<&'static str> {
    ACTIONS
        .iter()
        .copied()
        .filter(|action| !WORDS.contains(action))
        .collect()
}

static TESTS: LazyLock<Vec<&str>> = LazyLock::new(|| {
    let places = [
        "converged",
        "replica",
        "primary",
        "read",
        "write",
        "history",
    ];
    let counts = [
        "in_flight",
        "stale_reads",
        "lost_writes",
        "refused",
        "timed_out",
    ];
    let measures = [
        "available",
        "time_to_consistency",
        "elapsed",
        "upholds",
        "violated",
    ];
    [&places[..], &counts, &measures, &["all", "any", "not"]].concat()
});
