//! The captions for a partition, for a single link, and for a client that waits.

use laggard_explain::sentences::{count_word, name_list, possessive, short_duration};
use laggard_sim::SimDuration;
use laggard_support::text::capitalize;
use unicode_width::UnicodeWidthStr;

use super::Headline;
use crate::{AnswerCount, LinkCut, Wait};

/// The columns of a caption on a screen of 80.
const ROW_WIDTH: usize = 78;
/// A side with more replicas than this is counted, and not named.
const MAX_NAMES: usize = 3;

/// A partition that divides the replicas into sides.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SidesNews {
    /// The replica that the partition cuts off from all others, if that is all it does.
    pub cut_off: Option<String>,
    /// The replicas on each side.
    pub sides: Vec<Vec<String>>,
    /// The sides that can acknowledge a write.
    pub writers: Writers,
}

/// The sides of a partition that can acknowledge a write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Writers {
    /// Several can, or it is uncertain which can.
    Unremarkable,
    /// None can.
    NoSide,
    /// Only the side with this many replicas can.
    SideOfSize(usize),
    /// Only the side with this replica can.
    SideOf(String),
}

/// The state of the link between two replicas.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkNews {
    /// What the caption begins with.
    pub topic: LinkTopic,
    /// The two replicas.
    pub ends: [String; 2],
    /// The usual delays from the first end to the second, and back.
    pub latencies: [SimDuration; 2],
    /// False if the delays vary from message to message.
    pub is_exact: bool,
    /// How long a client waits for an answer.
    pub timeout: SimDuration,
    /// How the link itself is cut, as seen from the first end.
    pub cut: LinkCut,
    /// True if the ends are on different sides of a partition.
    pub has_wall: bool,
    /// True if no message passes in either direction, for whatever reason.
    pub is_silent: bool,
    /// The number of other links that are cut.
    pub other_cuts: usize,
}

/// The reason why a link is in the caption.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkTopic {
    /// It was picked or cut.
    State,
    /// Its latency has changed.
    Latency,
    /// A cut of it has ended.
    Restored,
}

/// A replica that has a write, although its link to the write's coordinator is cut.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnheardReplica {
    /// Its name.
    pub name: String,
    /// True if the coordinator's copy cannot have reached it, so that it has the write from another
    /// replica.
    pub is_indirect: bool,
}

impl SidesNews {
    pub(super) fn headline(&self) -> Headline {
        let lead = match (&self.cut_off, &self.sides[..]) {
            (Some(replica), _) => format!("A partition cuts {replica} off."),
            (None, [one, other]) => two_sides_text(one, other),
            (None, sides @ [_, _, ..]) if sides.iter().all(|side| side.len() == 1) => {
                "A partition cuts every replica off from the others.".into()
            }
            (None, sides @ [_, _, _]) => {
                let counts: Vec<_> = sides.iter().map(|side| side.len().to_string()).collect();
                format!(
                    "The partition has three sides, of {} replicas.",
                    name_list(&counts)
                )
            }
            (None, sides @ [_, _, ..]) => {
                format!("The partition has {} sides.", count_word(sides.len()))
            }
            (None, _) => "A partition divides the replicas.".into(),
        };
        let rest = self.writers.text();
        let rest = rest.unwrap_or_else(|| "No message crosses it.".into());
        Headline { lead, rest }
    }
}

/// Names the replicas on two sides, or counts them if they are many.
fn two_sides_text(one: &[String], other: &[String]) -> String {
    let (few, many) = if one.len() <= other.len() {
        (one, other)
    } else {
        (other, one)
    };
    let counted = format!(
        "A partition divides the replicas, {} against {}.",
        count_word(few.len()),
        count_word(many.len())
    );
    if few.len() > MAX_NAMES {
        return counted;
    }
    let others = if many.len() > MAX_NAMES {
        format!("the other {}", count_word(many.len()))
    } else {
        name_list(many)
    };
    let named = format!("A partition separates {} from {others}.", name_list(few));
    first_fitting([named, counted])
}

impl Writers {
    pub(super) fn text(&self) -> Option<String> {
        Some(match self {
            Self::Unremarkable => return None,
            Self::NoSide => "No side can acknowledge a write.".into(),
            Self::SideOfSize(size) => format!(
                "Only the side with {} replicas can acknowledge a write.",
                count_word(*size)
            ),
            Self::SideOf(replica) => format!("Only the side of {replica} can acknowledge a write."),
        })
    }
}

impl LinkNews {
    pub(super) fn headline(&self) -> Headline {
        let [one, other] = &self.ends;
        let latency = self.latency_text();
        let state = match (self.topic, self.cut) {
            (LinkTopic::Latency, _) => format!("now takes {latency}"),
            (LinkTopic::Restored, LinkCut::Whole) => "is no longer cut".into(),
            (LinkTopic::State, LinkCut::Whole) => format!("takes {latency}"),
            (_, LinkCut::Both) => "is cut".into(),
            (_, LinkCut::Outgoing | LinkCut::Incoming) => "is cut one way".into(),
        };
        let [effect, short_effect] = self.effects();
        let others = self.other_cuts_text();
        let rests = [effect, short_effect].map(|effect| format!("{effect} {others}").trim().into());
        Headline {
            lead: first_fitting([
                format!("The link between {one} and {other} {state}."),
                format!("The link {one}–{other} {state}."),
            ]),
            rest: first_fitting(rests),
        }
    }

    fn latency_text(&self) -> String {
        let about = if self.is_exact { "" } else { "about " };
        let [out, back] = self.latencies.map(short_duration);
        if out == back {
            format!("{about}{out}")
        } else {
            format!("{about}{out}, and {back} back")
        }
    }

    /// Returns what passes the link, in a long and a short form.
    fn effects(&self) -> [String; 2] {
        let (from, to) = match (self.cut, &self.ends) {
            _ if self.has_wall => return same("A partition separates the two."),
            (LinkCut::Whole, _) => return [self.timeout_text(), String::new()],
            (LinkCut::Both, _) => return same("No message crosses it."),
            (LinkCut::Outgoing, [from, to]) | (LinkCut::Incoming, [to, from]) => (from, to),
        };
        if self.is_silent {
            return [
                format!("Nothing from {from} reaches {to}, so TCP stalls in both directions."),
                "TCP stalls in both directions.".into(),
            ];
        }
        [
            format!("Nothing from {from} reaches {to}. The other direction works."),
            format!("Only {to} → {from} works."),
        ]
    }

    /// Warns if no answer can come back over the link in time.
    fn timeout_text(&self) -> String {
        let [out, back] = self.latencies;
        if !self.is_exact || out.0.saturating_add(back.0) <= self.timeout.0 {
            return String::new();
        }
        let timeout = short_duration(self.timeout);
        format!("A round trip takes longer than the timeout of {timeout}.")
    }

    fn other_cuts_text(&self) -> String {
        let too = if self.cut == LinkCut::Whole {
            ""
        } else {
            " too"
        };
        match self.other_cuts {
            0 => String::new(),
            1 => format!("One other link is cut{too}."),
            count => format!(
                "{} other links are cut{too}.",
                capitalize(&count_word(count))
            ),
        }
    }
}

/// Returns the caption for a client that waits at `replica`. `noun` is `read` or `write`.
pub(super) fn wait_headline(client: &str, noun: &str, replica: &str, wait: Wait) -> Headline {
    let operation = format!("{} {noun}", possessive(client));
    let time_left = wait.time_left.map(countdown_text);
    if let Some(AnswerCount {
        required,
        too_few: Some(reachable),
        ..
    }) = wait.answers
    {
        let only = if reachable == 0 { "" } else { "only " };
        return Headline {
            lead: format!(
                "{operation} needs {required} replicas, and {replica} can reach {only}{reachable}."
            ),
            rest: time_left.map_or_else(String::new, |left| format!("It times out in {left}.")),
        };
    }

    let mut rest = Vec::new();
    if let Some(AnswerCount {
        received, required, ..
    }) = wait.answers
    {
        rest.push(format!(
            "It needs {required} replicas, and has {received} so far."
        ));
    }
    rest.extend(time_left.map(|left| format!("Its timeout is in {left}.")));
    Headline {
        lead: format!("{operation} at {replica} waits for an answer."),
        rest: rest.join(" "),
    }
}

/// Adds to `text` why a replica that has the write does not count, if that fits into the row.
pub(super) fn with_unheard(text: String, unheard: Option<&UnheardReplica>) -> String {
    let reason = match unheard {
        None => return text,
        Some(UnheardReplica {
            name,
            is_indirect: true,
        }) => {
            format!("{name} got it indirectly, and sent no OK.")
        }
        Some(UnheardReplica { name, .. }) => format!("{name} has it, but no OK can get back."),
    };
    first_fitting([format!("{text} {reason}").trim().to_owned(), text])
}

/// Returns the time until a timeout. From one second on it is rounded up to whole seconds, so that
/// the text changes once a second.
pub fn countdown_text(left: SimDuration) -> String {
    let second = SimDuration::secs(1);
    if left < second {
        short_duration(left)
    } else {
        short_duration(SimDuration::secs(left.0.div_ceil(second.0)))
    }
}

fn same(text: &str) -> [String; 2] {
    [text.to_owned(), text.to_owned()]
}

/// Returns the long text if it fits a row, and else the short one.
pub(super) fn first_fitting([long, short]: [String; 2]) -> String {
    if long.width() <= ROW_WIDTH {
        long
    } else {
        short
    }
}
