//! The mistakes in an exercise on logical clocks, each with what to write instead.

use std::ops::Range;

/// An error is a mistake, and the bytes that get a caret.
pub(super) type ReadResult<T> = Result<T, (Mistake, Range<usize>)>;

#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum Mistake {
    #[error("an exercise on clocks may have at most {0} {1}")]
    TooLarge(usize, &'static str),
    #[error("this is neither a process, a message, a cut nor a vector")]
    UnknownRow,
    #[error("this is not an event")]
    MalformedEvent,
    #[error("a diagram of messages has no reads and writes")]
    ReadOrWrite,
    #[error("the row of a process has no arrows")]
    ArrowInProcess,
    #[error("this is not a message")]
    MalformedMessage,
    #[error("this row lists no events")]
    NoEvents,
    #[error("no process has an event `{0}`")]
    UnknownEvent(String),
    #[error("there is no process `{0}`")]
    UnknownProcess(String),
    #[error("are `{0}` and `{1}` the same process?")]
    SimilarLabels(String, String),
    #[error("does `{1}` receive a message from `{0}`?")]
    PairedByName(String, String),
    #[error("`{0}` occurs twice")]
    Repeated(String),
    #[error("several processes have an event `{0}`")]
    AmbiguousEvent(String),
    #[error("no process sends `{0}`")]
    NeverSent(String),
    #[error("both ends of this message are events of {0}")]
    WithinProcess(String),
    #[error("these events would each happen before the next: {0}")]
    Cycle(String),
    #[error("a cut lists events, and no counts")]
    MalformedCut,
    #[error("this cut has a second event of {0}")]
    TwoInCut(String),
    #[error("this is not the starting value of a Lamport clock")]
    MalformedInitial,
    #[error("this is a second starting value of a clock")]
    SecondInitial,
    #[error("this is not a vector of whole numbers")]
    MalformedVector,
    #[error("this vector does not have the {0} counts that the first one has")]
    UnequalLength(usize),
    #[error("only some of the counts have names")]
    PartlyNamed,
    #[error("there is no second vector to compare this one with")]
    LoneVector,
    #[error("vectors cannot be given together with a diagram")]
    VectorsAndDiagram,
}

impl Mistake {
    pub(super) fn at<T>(self, range: &Range<usize>) -> ReadResult<T> {
        Err((self, range.clone()))
    }

    pub(super) fn help(&self) -> &'static str {
        match self {
            Self::TooLarge(..) => "leave out what the question does not ask about",
            Self::UnknownRow => {
                "write a process as `P: a b c`, a message as `a -> e`, and a vector as `u = (4,3,2)`\n\
                 a line break or / ends a row, and # begins a comment"
            }
            Self::MalformedEvent | Self::NoEvents => {
                "list the events in their order, as in `P: a b? c` or `P: a send(m) recv(n)`\n\
                 a name has letters, digits, `_`, `^` and `.`\n\
                 a message needs no address, because its receiver has the event `recv(m)`"
            }
            Self::ReadOrWrite => {
                "give this event a plain name, or judge the reads and writes without the messages"
            }
            Self::ArrowInProcess => {
                "list its events as in `P: a b c`, and give the messages a row such as `a -> e, g -> d`"
            }
            Self::MalformedMessage => {
                "write the sending and then the receipt, as in `a -> e, g -> d`"
            }
            Self::UnknownEvent(_) => {
                "add it to the row of its process, as in `P: a b c`; upper and lower case differ"
            }
            Self::UnknownProcess(_) | Self::MalformedInitial => {
                "write `initial: P=4, Q=2` with the labels of the processes, or `initial: 4` for all\n\
                 vectors always start at 0, so list the earlier events of each process instead"
            }
            Self::SecondInitial => "remove one; a value for all clocks must come first",
            Self::SimilarLabels(..) => "if so, spell them alike; if not, give one another name",
            Self::PairedByName(..) => {
                "if so, add the message as a row such as `s1 -> r1`; if not, give one another name"
            }
            Self::Repeated(_) => "give each one a name of its own, such as `e1` and `e2`",
            Self::AmbiguousEvent(_) => {
                "name it by its position, as in `P.2` for the second event of P"
            }
            Self::NeverSent(_) => "add an event such as `send(m)` to the row of its sender",
            Self::WithinProcess(_) => "remove it, because the row of the process gives their order",
            Self::Cycle(_) => "check the direction of each message, and the order in each row",
            Self::TwoInCut(_) | Self::MalformedCut => {
                "list the last event inside the cut for each process that has one, as in `cut: b d`\n\
                 the second event of P can also be called `P.2`"
            }
            Self::MalformedVector | Self::PartlyNamed | Self::LoneVector => {
                "write `u = (4,3,2) / v = (4,1,5)`, or with names `u = {A:2, B:1} / v = {A:2, C:1}`"
            }
            Self::UnequalLength(_) => "add a 0 for each missing process, or write `{A:2, B:1}`",
            Self::VectorsAndDiagram => {
                "judge each alone; the vectors of a diagram are computed, and start at 0"
            }
        }
    }
}
