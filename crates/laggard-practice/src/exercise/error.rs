//! The mistakes in the text of a history, each with what to write instead.

use std::ops::Range;

use laggard_preset::problem::{DocumentError, SourceFile};

use super::slip::Slip;

pub(super) type ReadResult<T> = Result<T, ReadError>;

#[derive(Debug)]
pub(super) struct ReadError {
    pub(super) mistake: Mistake,
    /// The bytes that get a caret.
    pub(super) range: Range<usize>,
}

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Mistake {
    #[error("there is no history")]
    Empty,
    #[error("an exercise may have at most {0} {1}")]
    TooLarge(usize, &'static str),
    #[error("this is not a known form of a read, a write or a label")]
    UnknownText,
    #[error("this is not a known way to give the result of a read")]
    UnknownResult { call: String, value: String },
    #[error("`//` does not begin a comment")]
    Slashes,
    #[error("the key `{key}` stands in the result of this read")]
    KeyInResult { key: String, value: String },
    #[error("this looks like the return of a call, in a form that is not known")]
    NamedReturn,
    #[error("this operation has an unknown form")]
    Malformed,
    #[error("`{0}` could be the key or the result of this read")]
    LoneInRead(String),
    #[error("a write needs both a key and a value")]
    LoneInWrite(String),
    #[error("{slip}")]
    TwoReadings { slip: Slip, effect: String },
    #[error("this write has no value")]
    NoValue,
    #[error("either of these could be the key")]
    NumberBeforeWord { number: String, word: String },
    #[error("the subscript {0} could be a key or a process")]
    DoubtfulSubscript(String),
    #[error("this operation has no key, but `{0}` has")]
    NoKey(String),
    #[error("queues, stacks and sets cannot be judged here")]
    Collection,
    #[error("this looks like a diagram of messages, in a form that is not known")]
    Messages,
    #[error("these rows have no reads or writes, and no messages between their events")]
    NoMessages,
    #[error("assignments cannot be judged as they stand")]
    Program,
    #[error("this line has the label {0} twice")]
    LabelTwice(String),
    #[error("this is neither a call nor the return of an open call")]
    UnknownEvent,
    #[error("a line has no meaning between events")]
    DrawnLine,
    #[error("this return does not fit the call `{0}`")]
    WrongReturn(String),
    #[error("the columns of characters are not times in a table")]
    ColumnsInTable,
    #[error("this column has an unknown heading")]
    UnknownColumn,
    #[error("this row does not have the {0} cells that the heading has")]
    CellCount(usize),
    #[error("this cell is not {0}")]
    MalformedCell(&'static str),
    #[error("a table needs both a start and an end, or neither")]
    HalfInterval,
    #[error("some times have a unit, but this one has none")]
    NoUnit,
    #[error("this is a multiplication sign")]
    MultiplicationSign,
    #[error("this bar has no end")]
    OpenBar,
    #[error("this stands in the bar of `{0}`, but is no part of that operation")]
    ExtraInBar(String),
    #[error("this does not begin a bar")]
    StrayBar,
    #[error("`{untimed}` has no time, but `{timed}` has")]
    MissingTime { untimed: String, timed: String },
    #[error("this time is given in numbers, but others are given by columns")]
    MixedTimes,
    #[error("a tab has no fixed width")]
    Tab,
    #[error("this interval is not two whole numbers")]
    MalformedInterval,
    #[error("this interval ends before it begins")]
    BackwardInterval,
    #[error("{process} begins `{later}` before `{earlier}` has ended")]
    Overlap {
        process: String,
        earlier: String,
        later: String,
    },
    #[error("this label has no operations")]
    EmptyRow,
    #[error("this row has no label, but the row before it has one")]
    MissingLabel,
    #[error("a row is one process, but the subscripts in this row differ")]
    MixedSubscripts,
    #[error("this is not an initial value")]
    MalformedInitial,
    #[error("this initial value contradicts an earlier one")]
    SecondInitial,
    #[error("only `columns` can follow `time:`")]
    MalformedTime,
}

impl Mistake {
    pub(super) fn at(self, range: Range<usize>) -> ReadError {
        ReadError {
            mistake: self,
            range,
        }
    }

    #[expect(clippy::too_many_lines, reason = "each mistake has one arm")]
    pub(super) fn help(&self) -> String {
        match self {
            Self::Empty => "try `P1: W(x)a / P2: R(x)a`",
            Self::TooLarge(..) => "shorten it, or write it as a recorded history in JSON or EDN",
            Self::UnknownText => {
                "only reads and writes can be judged here, as in `P1: W(x)a R(y)b`\n\
                give a time as in `W(x)a [2,5]`, and initial values in the row `initial: x=0, y=0`\n\
                give a result as in `R(x) -> 1`, and move a remark to the end of its line, after `#`"
            }
            Self::UnknownResult { call, value } => {
                return format!("if the read returns `{value}`, write `{call} -> {value}`");
            }
            Self::Slashes => {
                "if this is a result, put it after its read, as in `R(x) -> 1`\n\
                if it is a remark, move it to the end of its line, after `#`"
            }
            Self::KeyInResult { key, value } => return format!("write `read({key}) -> {value}`"),
            Self::NamedReturn => {
                "draw one bar from each call to its return, as in `|--Put(k=5)--|` or `|--Get(k) -> 0--|`\n\
                or list all events in the order of time, as in `A: Put(k=5) / B: Get(k) / A: ok / B: returns 0`"
            }
            Self::Malformed => "give one key and one value, as in `W(x)a`, `W(x,1)` or `R(x)=1`",
            Self::LoneInRead(word) => {
                return format!(
                    "write `R({word})?` to ask what it may return, or `R(k){word}` if it returns \
                    `{word}` from the key `k`"
                );
            }
            Self::LoneInWrite(word) => {
                return format!(
                    "write `W({word})1` if `{word}` is the key, or `W(k){word}` if it is the value"
                );
            }
            Self::TwoReadings { slip, effect } => return format!("{effect}\n{}", slip.advice()),
            Self::NoValue => "write `W(x)1` or `W(1)`, because only a read can have a `?`",
            Self::NumberBeforeWord { number, word } => {
                return format!(
                    "if `{word}` is the key, write every operation like `W({word}){number}`\n\
                    if `{number}` is the key, write every operation like `W({number}){word}`"
                );
            }
            Self::DoubtfulSubscript(subscript) => {
                return format!(
                    "if it is a key, write every operation like `W({subscript})5`\n\
                    if there is only one register, write them like `W(5)`, in a row for each process"
                );
            }
            Self::NoKey(_) => "give a key to all operations, as in `R(x)1`, or to none, as in `R(1)`",
            Self::Collection => "only reads and writes can be judged, as in `P1: W(x)a R(y)b`",
            Self::Messages => {
                "list the events of each process, and then the messages: `P: a b c / Q: d e / a -> e`\n\
                or name each message: `P: a send(m) / Q: recv(m) b`"
            }
            Self::NoMessages => {
                "for an exercise on clocks, add the messages as a row such as `a -> d, s1 -> r1`\n\
                for a history, write its operations as in `P1: W(x)a R(y)b`"
            }
            Self::Program => {
                "write `a = 5` as `W(a)5`, and `u = b` or `print(b)` as `R(b)?`\n\
                then `initial: 0 / T1: W(a)5 R(b)? / T2: W(b)5 R(a)?` lists the possible outputs\n\
                initial values need a row of their own, such as `initial: a=0, b=1`\n\
                to compare vectors, write `u = (4,3,2) / v = (4,1,5)` or `u = {A:2, B:1} / v = {A:3}`"
            }
            Self::LabelTwice(_) => {
                "if these are two figures side by side, judge each alone\n\
                if they are one history, begin a new line here"
            }
            Self::DrawnLine => {
                "if it is the duration of an operation, draw a bar such as `|--x.read(1)--|`\n\
                otherwise remove it, and list the events in the order of time"
            }
            Self::UnknownEvent | Self::WrongReturn(_) => {
                "write the events in the order of time, with one open call for each process\n\
                a call is `A: x.write(1)` or `B: x.read()`, and its return `A: x:void` or `B: x:1`"
            }
            Self::ColumnsInTable => {
                "remove this row, and add the columns Start and End, or a heading such as `| Time | 1 | 2 |`"
            },
            Self::UnknownColumn | Self::HalfInterval => {
                "the headings are Process, Operation, Key, Result, Start and End\n\
                rename this column, or remove it if it says nothing about the history"
            }
            Self::CellCount(_) | Self::MalformedCell(_) => {
                "write a row as `| P1 | read(x) -> 1 | 0 ms | 20 ms |`, in the order of the heading"
            }
            Self::NoUnit => "give a unit to all times or to none",
            Self::MultiplicationSign => "did you mean `x`?",
            Self::OpenBar => "close it, as in `|--Wx1--|` or `[--Wx1--]`",
            Self::ExtraInBar(_) => {
                "a bar holds one operation and its result, as in `|--W(x)1 -> ok--|` or `|--R(x) -> 1--|`\n\
                give any other operation a bar of its own"
            }
            Self::StrayBar => {
                "write a bar as `|--Wx1--|`\n\
                a table has the headings Process, Operation, Start and End, and a row for each operation\n\
                without a table, write `P1: W(x)a R(x)a`, or with times `P1: W(x)a [0,3] R(x)a [4,6]`"
            }
            Self::MissingTime { .. } => "give times to all operations or to none",
            Self::MixedTimes => "use either intervals such as `[2,5]`, or bars and `time: columns`",
            Self::Tab => "use spaces, because the columns are times here",
            Self::MalformedInterval | Self::BackwardInterval => {
                "write the start and then the end, as in `[2,5]`"
            }
            Self::Overlap { .. } => "give it a process of its own, or let it begin later",
            Self::EmptyRow => {
                "put them on the same line, as in `P1: W(x)a R(x)a`, or remove the label"
            }
            Self::MissingLabel => {
                "begin every row with a label such as `P1:`, and repeat a label to continue its process"
            }
            Self::MixedSubscripts => {
                "give each process a row with a label, as in `P1: W1(x)a / P2: R2(x)a`"
            }
            Self::MalformedInitial => {
                "write `initial: 0` or `initial: x=5, y=0` in a row of its own"
            }
            Self::SecondInitial => "remove one of them",
            Self::MalformedTime => "write `time: columns` in a row of its own, or remove this row",
        }
        .to_owned()
    }
}

impl ReadError {
    pub(super) fn in_source(&self, source: &SourceFile) -> DocumentError {
        DocumentError::general(self.mistake.to_string())
            .help(self.mistake.help())
            .at(source.range(self.range.start, self.range.end))
    }
}
