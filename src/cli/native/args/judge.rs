//! The arguments of `laggard judge`.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use laggard_history::{ObjectModel, formats::HistoryFormat, linear::ConsistencyCheck};

use crate::cli::args::{FigureArgs, OutputArgs};

pub(crate) const JUDGE_HELP: &str = "\
Exercises:
Give each process a row, such as P1: W(x)a R(y)b. A line break or / ends a row,
and # begins a comment. Put the history in quotes, or paste it into a file.

  writes          W(x)a   W1(x)a    w(x=1)   write(x,1)     W_x(1)   Wx1   W(1)
  reads           R(x)a   R2(x)NIL  r(x)=1   read(x) -> 1   R_x(1)   Rx1   R(1)
  a question      R(x)? lists the results that each model allows
  initial values  a row `initial: 0`, or `initial: x=5, y=0`
  times           bars such as |--Wx1--|, intervals such as W(x)1 [2,5], or a
                  row `time: columns` if further right means later
  events          A: x.write(1) / B: x.read() / B: x:1 / A: x:void
  a table         the heading | Process | Operation | Start | End |, and then a
                  row for each operation

Only linearizability needs times. By default a key begins as NIL, or as 0 if it
is read as 0 and never written as 0. Each model gets a verdict, and
--consistency explains one of them. An exercise may have at most 200 operations.

Logical clocks:
List the events of each process in their order, and then the messages. You get
Lamport times, vector clocks and the concurrent events.

  a diagram       P: a b c / Q: d e / a -> e, d -> c
  named messages  P: a send(m) / Q: recv(m) b    (several may receive m)
  a question      b? also lists the events before and after b
  a cut           a row `cut: b d` with the last event inside of each process
  initial values  a row `initial: P=4` starts a Lamport clock at 4
  bare vectors    u = (4,3,2) / v = (4,1,5), or u = {A:2, B:1} / v = {A:2, C:1}

A diagram may have 8 processes and 200 events. An inconsistent cut exits with 1.

Pictures:
-o figure.svg draws an exercise. --size, --theme and --bare apply only to SVG.

Recorded histories:
These need --model. By default, linearizability is checked for each key. Every
operation must take effect at one moment between its invocation and its return.
An operation with an unknown outcome (:info, or no return) may take effect at
any later moment, or never. A failed operation has no effect.

Give the key in a :key field, or as Jepsen's tuple [key value]. Every key starts
as nil (register, cas-register), the empty string (kv), the empty set or 0.

--consistency sequential is weaker. It requires a single order of the operations
on all keys that preserves the order within each process, and it ignores real
time. This search can be much slower, so it may reach the --steps or --memory
limit even on a history whose linearizability is decided immediately. The models
causal, pram, convergent and weak-causal take only reads and writes.

Keys are searched in rounds. In the first round each key gets 50,000 steps (or 8
for each operation). Each further round allows 8 times as many, up to --steps.
The search stops after the first round that finds a violation. If it reaches a
limit first, the verdict is unknown.

A file may contain at most 256 MiB and 2,000,000 events.

Exit status: 0 the history is consistent, 1 it is not, 2 the file is malformed,
3 the answer is unknown. Without --consistency, any readable exercise gives 0.";

#[derive(Debug, clap::Args)]
pub(crate) struct JudgeArgs {
    /// The history itself in quotes, a file, or - for standard input
    pub(crate) history: String,

    /// The data type of a recorded history
    #[arg(long, value_parser = one_of(&MODELS))]
    pub(crate) model: Option<ObjectModel>,

    /// The consistency model to check [default: all for an exercise, or else linearizable]
    #[arg(long, value_parser = consistency_parser())]
    pub(crate) consistency: Option<ConsistencyCheck>,

    /// The format of a recorded history
    #[arg(long, value_name = "FORMAT", value_parser = one_of(&FORMATS), default_value = "auto")]
    pub(crate) input_format: FormatChoice,

    /// The initial value of every key of a recorded history, in EDN (3, "tea", #{1 2}); `any` lets
    /// each key begin with a value of its own [default: nil, "", #{} or 0, depending on the model]
    #[arg(long, value_name = "VALUE", allow_hyphen_values = true)]
    pub(crate) initial: Option<String>,

    /// The maximum number of search steps for each key [default: 100000000], or for each model of an
    /// exercise [default: 2000000]
    #[arg(long, value_name = "N")]
    pub(crate) steps: Option<u64>,

    /// The memory limit for the search of each key of a recorded history; each core searches one key
    /// at a time [default: 1024]
    #[arg(long, value_name = "MIB")]
    pub(crate) memory: Option<u32>,

    /// Show only the question of an exercise, without clocks, marks and verdicts
    #[arg(long)]
    pub(crate) no_answers: bool,

    #[command(flatten)]
    pub(crate) figure: FigureArgs,

    #[command(flatten)]
    pub(crate) output: OutputArgs<JudgeFormat>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum JudgeFormat {
    Text,
    Json,
    Svg,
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

const CONSISTENCIES: [(ConsistencyCheck, &str, &str); 8] = [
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
    (
        ConsistencyCheck::Causal,
        "causal",
        "Each process sees all writes in an order that respects causality (causal memory)",
    ),
    (
        ConsistencyCheck::Pram,
        "pram",
        "Each process sees the writes of every process in the order of their writer",
    ),
    (ConsistencyCheck::Pram, "fifo", "Another name for pram"),
    (
        ConsistencyCheck::PerKey,
        "per-key",
        "Sequential for each key alone (coherence)",
    ),
    (
        ConsistencyCheck::Convergent,
        "convergent",
        "One order of all writes respects causality and settles conflicts (causal convergence)",
    ),
    (
        ConsistencyCheck::WeakCausal,
        "weak-causal",
        "No read returns a value that is overwritten in its causal past",
    ),
];

/// Models that courses teach but `judge` does not check. Without this list, clap would take
/// `eventual` for a misspelling of `sequential`.
const UNCHECKED_MODELS: [&str; 18] = [
    "eventual",
    "strong-eventual",
    "read-your-writes",
    "monotonic-reads",
    "monotonic-writes",
    "writes-follow-reads",
    "consistent-prefix",
    "bounded-staleness",
    "session",
    "serializable",
    "strict-serializable",
    "snapshot-isolation",
    "processor",
    "release",
    "entry",
    "quiescent",
    "tso",
    "total-order",
];

/// The value of `--input-format`, where `None` means that the file's content decides. It needs an alias,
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
        "Jepsen and Knossos maps, or porcupine's key-value lines",
    ),
    (
        Some(HistoryFormat::JepsenLog),
        "jepsen-log",
        "Lines such as `0 :invoke :read nil` from Jepsen's log, history.txt or the console, with \
         any prefix",
    ),
    (
        Some(HistoryFormat::Json),
        "json",
        "Objects, in an array or one after another",
    ),
    (
        Some(HistoryFormat::Etcd),
        "etcd",
        "Porcupine operations, as in the operations.json file from etcd's robustness tests",
    ),
];

type Table<T> = &'static [(T, &'static str, &'static str)];

/// Returns a parser for a table whose rows are a value, its name and its help.
fn one_of<T: Copy + Send + Sync>(all: Table<T>) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(names(all))
        .try_map(|name| value_named(all, &name).ok_or("not one of them"))
}

fn consistency_parser() -> impl TypedValueParser<Value = ConsistencyCheck> {
    let unchecked = UNCHECKED_MODELS.map(|name| PossibleValue::new(name).hide(true));
    PossibleValuesParser::new(names(&CONSISTENCIES).chain(unchecked)).try_map(|name| {
        value_named(&CONSISTENCIES, &name).ok_or_else(|| {
            let checked = CONSISTENCIES.map(|(_, name, _)| name).join(", ");
            format!("judge does not check this model\nhelp: it checks {checked}")
        })
    })
}

fn names<T>(all: Table<T>) -> impl Iterator<Item = PossibleValue> {
    all.iter()
        .map(|(_, name, help)| PossibleValue::new(*name).help(*help))
}

fn value_named<T: Copy>(all: Table<T>, name: &str) -> Option<T> {
    let (value, ..) = all
        .iter()
        .find(|(_, known, _)| known.eq_ignore_ascii_case(name))?;
    Some(*value)
}
