//! The arguments of `laggard judge`.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use laggard_history::{ObjectModel, formats::HistoryFormat, linear::ConsistencyCheck};

pub(crate) const JUDGE_HELP: &str = "\
Linearizability is checked for each key separately. Every operation must take
effect at one moment between its invocation and its return. An operation with an
unknown outcome (:info, or no return) may take effect at any later moment, or
never. A failed operation has no effect.

Give the key in a :key field, or as Jepsen's tuple [key value]. Every key starts
as nil (register, cas-register), the empty text (kv), the empty set or 0.

--consistency sequential is weaker. It needs one order of the operations on all
keys that keeps the order of each process, and it ignores real time. This search
can be much slower, so it may reach the limit of --steps or --memory even on a
history whose linearizability is decided at once.

Keys are searched in rounds. In the first round each key gets 50,000 steps (or 8
for each operation). Each further round allows 8 times as many, up to --steps.
The search stops after the first round that finds a violation. If it reaches a
limit first, the verdict is unknown.

A file may have at most 256 MiB and 2,000,000 events.

Exit status: 0 the history is consistent, 1 it is not, 2 the file is malformed,
3 the answer is unknown.";

#[derive(Debug, clap::Args)]
pub(crate) struct JudgeArgs {
    /// A file, or - for standard input
    pub(crate) history: String,

    /// The data type on which the operations act
    #[arg(long, value_parser = one_of(&MODELS))]
    pub(crate) model: ObjectModel,

    /// The consistency model to check
    #[arg(long, value_parser = one_of(&CONSISTENCIES), default_value = "linearizable")]
    pub(crate) consistency: ConsistencyCheck,

    /// The format of the file
    #[arg(long, value_parser = one_of(&FORMATS), default_value = "auto")]
    pub(crate) format: FormatChoice,

    /// What every key holds at first, as EDN (3, "tea", #{1 2}); `any` lets each key begin with a value of its own
    /// [default: nil, "", #{} or 0, by model]
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    pub(crate) initial: Option<String>,

    /// The most steps that the search of one key may take
    #[arg(long, value_name = "N", default_value_t = 100_000_000)]
    pub(crate) steps: u64,

    /// The most memory that the search may use for one key; each core searches one key at a time
    #[arg(long, value_name = "MIB", default_value_t = 1_024)]
    pub(crate) memory: u32,

    /// Print the result as one JSON object
    #[arg(long)]
    pub(crate) json: bool,
}

const MODELS: [(ObjectModel, &str, &str); 5] = [
    (ObjectModel::Register, "register", "read, write"),
    (
        ObjectModel::CasRegister,
        "cas-register",
        "read, write, cas [old new]",
    ),
    (ObjectModel::Kv, "kv", "Strings by key: get, put, append"),
    (
        ObjectModel::Set,
        "set",
        "add, remove, and read of all members",
    ),
    (
        ObjectModel::Counter,
        "counter",
        "add of a whole number, and read of the sum",
    ),
];

const CONSISTENCIES: [(ConsistencyCheck, &str, &str); 2] = [
    (
        ConsistencyCheck::Linearizable,
        "linearizable",
        "Respect real time, and check each key separately",
    ),
    (
        ConsistencyCheck::Sequential,
        "sequential",
        "Respect the order of each process, and check all keys together",
    ),
];

/// The value of `--format`, where `None` means that the file's content decides. It needs an alias,
/// because clap treats a plain `Option` as a flag that may be left out.
type FormatChoice = Option<HistoryFormat>;

const FORMATS: [(FormatChoice, &str, &str); 5] = [
    (
        None,
        "auto",
        "Detect the format from the content of the file",
    ),
    (
        Some(HistoryFormat::Edn),
        "edn",
        "Maps of Jepsen and Knossos, key-value lines of porcupine",
    ),
    (
        Some(HistoryFormat::JepsenLog),
        "jepsen-log",
        "Lines `0 :invoke :read nil` of Jepsen's log, history.txt or the console, with anything before them",
    ),
    (
        Some(HistoryFormat::Json),
        "json",
        "Objects, in an array or one after another",
    ),
    (
        Some(HistoryFormat::Etcd),
        "etcd",
        "Operations of porcupine in the operations.json of etcd's robustness tests",
    ),
];

/// Returns a parser for a table whose rows are a value, its name and its help.
fn one_of<T: Copy + Send + Sync>(
    all: &'static [(T, &'static str, &'static str)],
) -> impl TypedValueParser<Value = T> {
    let names = all
        .iter()
        .map(|(_, name, says)| PossibleValue::new(*name).help(*says));
    PossibleValuesParser::new(names).try_map(|name| {
        all.iter()
            .find(|(_, known, _)| *known == name)
            .map(|(value, ..)| *value)
            .ok_or("not one of them")
    })
}
