//! The latest notable event of a run, as the two sentences of a caption: who did what, and what
//! follows from it. With ordinary names, each of the two fits a row of 78 columns.

use laggard_explain::sentences::{
    ConflictRule, CopyState, WriteKind, WriteWords, count_word, guarantee_text, member_consequence,
    member_headline, mid_sentence, name_list, possessive, short_duration,
};
use laggard_sim::{
    SimDuration, SimTime,
    action::{NodeFault, SessionGuarantee},
    protocol::{MemberNews, primary::PromotionCause},
};
use laggard_support::text::{capitalize, pluralize};

use super::{
    LinkNews, RetryNews, RetryStage, SidesNews, Writers,
    cache_news::{CacheNews, CacheTopic},
    network_news::{UnheardReplica, first_fitting, wait_headline, with_unheard},
};
use crate::Wait;

/// The text of a caption.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Headline {
    /// What has happened.
    pub lead: String,
    /// What follows from it; may be empty.
    pub rest: String,
}

/// A replica that lacks a write, with the state of the message that carries the write to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Laggard {
    /// The name of the replica.
    pub replica: String,
    /// The state of the message that carries the write to it.
    pub copy: CopyState,
}

/// How a read relates to the write that it missed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MissedWrite {
    /// The reader made the write, and it was acknowledged.
    Own,
    /// An earlier read of the same client returned it.
    ReadBefore,
    /// Another client made it, and it was acknowledged.
    Acknowledged,
}

/// The counts of a busy run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Totals {
    /// The time up to which the counts go.
    pub at: SimTime,
    /// The number of reads and writes.
    pub operations: u64,
    /// The number of reads that missed an acknowledged write.
    pub stale_reads: u64,
    /// The number of acknowledged writes that are lost.
    pub lost_writes: u64,
    /// The number of operations that ended in an error.
    pub failed: u64,
}

/// One notable event or state. A `String` is the name of a replica unless its field says otherwise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum News {
    /// Nothing has happened yet.
    Start {
        /// The number of replicas that hold the key.
        copies: usize,
        /// True if the cluster has other replicas too.
        has_others: bool,
        /// Their value, or `None` if they differ.
        value: Option<String>,
    },
    /// A client waits for an answer.
    Waiting {
        /// The name of the client.
        client: String,
        /// The replica that it asked.
        replica: String,
        /// Whether the operation is a read.
        is_read: bool,
        /// How far the operation has come.
        wait: Wait,
        /// A replica that has the write but cannot confirm it.
        unheard: Option<UnheardReplica>,
    },
    /// A write was acknowledged.
    Saved {
        /// The write.
        write: WriteWords,
        /// A replica that still lacks it.
        laggard: Option<Laggard>,
        /// In a large cluster, the number of replicas that have it, and the number of all replicas.
        spread: Option<(usize, usize)>,
    },
    /// A standby has received a write, but has not applied it.
    NotApplied {
        /// The write.
        write: WriteWords,
        /// The name of the standby.
        standby: String,
        /// The value that its readers still see.
        shown: String,
    },
    /// One replica answered a read with a fresh value.
    Read {
        /// The name of the reader.
        client: String,
        /// The value that it read.
        value: String,
        /// The replica that answered.
        replica: String,
    },
    /// Several replicas answered a read with a fresh value.
    QuorumRead {
        /// The name of the reader.
        client: String,
        /// The value that it read.
        value: String,
        /// The replicas that answered.
        answered: Vec<String>,
        /// The answering replicas that had also acknowledged the write.
        overlap: Vec<String>,
    },
    /// A read missed a write.
    StaleRead {
        /// The name of the reader.
        client: String,
        /// The value that it read.
        value: String,
        /// The write that it missed.
        missed: WriteWords,
        /// Why the reader should have seen that write.
        relation: MissedWrite,
        /// The replica that gave the stale answer.
        laggard: Laggard,
        /// The replicas that answered, if there were several and none of them had the write.
        answered: Vec<String>,
    },
    /// A read missed a write whose client is not known.
    StaleReadOfUnknownWrite {
        /// The name of the reader.
        client: String,
        /// The value that it read.
        value: String,
        /// The replica that answered.
        replica: String,
    },
    /// An operation ended in an error.
    Failed {
        /// The name of the client.
        client: String,
        /// Whether the operation is a read.
        is_read: bool,
        /// Whether the operation certainly had no effect.
        is_refusal: bool,
        /// The error, as a sentence without its full stop.
        reason: String,
        /// A replica that has the write but could not confirm it.
        unheard: Option<UnheardReplica>,
    },
    /// An acknowledged write is lost.
    Lost {
        /// The write, or `None` if the run no longer remembers it.
        write: Option<WriteWords>,
        /// The summary of its cause.
        cause: String,
    },
    /// A client has overwritten a write that its read had not returned.
    LostUpdate {
        /// The client's own write, or `None` if the run no longer remembers it.
        update: Option<WriteWords>,
        /// The other client's write, or `None` if the run no longer remembers it.
        overwritten: Option<WriteWords>,
    },
    /// A client repeats a write, or has repeated it.
    Retry(RetryNews),
    /// A write was acknowledged, and a concurrent one was stored without an acknowledgement.
    OneConfirmed {
        /// The acknowledged write.
        saved: WriteWords,
        /// The other write.
        unconfirmed: WriteWords,
        /// The sides of a partition that can acknowledge a write.
        writers: Writers,
    },
    /// Two acknowledged writes are concurrent.
    Conflict {
        /// The earlier write.
        first: WriteWords,
        /// The later write.
        second: WriteWords,
        /// Whether a replica holds another write that is concurrent with both.
        has_third: bool,
        /// The rule that will decide between them.
        rule: ConflictRule,
    },
    /// A session guarantee was broken.
    GuaranteeBroken {
        /// The client whose session it is.
        client: String,
        /// The replica at which it was broken.
        replica: String,
        /// The guarantee.
        guarantee: SessionGuarantee,
    },
    /// The replicas agree again.
    Converged {
        /// The number of replicas that hold the key.
        copies: usize,
        /// What they hold.
        contents: Contents,
        /// The time that they needed to agree.
        took: SimDuration,
    },
    /// A replica became the leader.
    Promoted {
        /// The new leader.
        replica: String,
        /// The protocol's word for its leader, such as `primary`.
        role: &'static str,
        /// Who promoted it, if that is known.
        cause: Option<PromotionCause>,
    },
    /// Two replicas both act as the leader.
    TwoLeaders {
        /// One of the two.
        first: String,
        /// The other one.
        second: String,
        /// The protocol's word for its leader, such as `primary`.
        role: &'static str,
        /// Whether both have accepted writes.
        both_wrote: bool,
    },
    /// A replica failed or recovered.
    Fault {
        /// The name of the replica.
        replica: String,
        /// What happened to it.
        fault: NodeFault,
    },
    /// A replica joins or leaves the cluster.
    Membership {
        /// The name of the replica.
        replica: String,
        /// What happened.
        news: MemberNews,
        /// True in a leaderless cluster, whose keys are placed on a ring.
        has_ring: bool,
    },
    /// A single link was picked, slowed, cut or restored.
    Link(LinkNews),
    /// A partition divides the replicas into sides.
    Partitioned(SidesNews),
    /// A partition has healed, or the cuts of several links have ended.
    Healed {
        /// The number of links that were restored, or 0 if a partition into sides has healed.
        links: usize,
        /// The number of partitions that remain.
        remaining: usize,
        /// Whether the replicas still differ.
        differ: bool,
        /// The rule that will decide their conflict, if they have one.
        conflict: Option<ConflictRule>,
    },
    /// Something has happened at the cache.
    Cache(Box<CacheNews>),
    /// Too much happens for each event to get a caption.
    Busy {
        /// The latest notable event.
        latest: Option<Box<Self>>,
        /// The counts so far.
        totals: Totals,
    },
}

/// The contents of replicas that agree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Contents {
    /// One version, with this number.
    Version(u32),
    /// This many siblings.
    Siblings(usize),
    /// A value without a version number, such as that of a counter.
    Value(String),
}

impl News {
    /// Returns true if the event is an anomaly or a conflict, which `e` can explain.
    pub fn is_trouble(&self) -> bool {
        match self {
            Self::Busy { totals, .. } => totals.stale_reads + totals.lost_writes > 0,
            Self::StaleRead { .. }
            | Self::StaleReadOfUnknownWrite { .. }
            | Self::Lost { .. }
            | Self::LostUpdate { .. }
            | Self::Conflict { .. }
            | Self::GuaranteeBroken { .. } => true,
            Self::Retry(news) => news.stage == RetryStage::CountedTwice,
            Self::TwoLeaders { both_wrote, .. } => *both_wrote,
            Self::Cache(news) => news.topic == CacheTopic::StaleHit,
            _ => false,
        }
    }

    /// Returns the two sentences of the caption.
    pub fn headline(&self) -> Headline {
        Headline {
            lead: self.lead(),
            rest: self.rest(),
        }
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of news")]
    fn lead(&self) -> String {
        match self {
            Self::Retry(news) => news.headline().lead,
            Self::Start { value: None, .. } => "The replicas hold different values.".into(),
            Self::Start {
                copies,
                has_others,
                value: Some(value),
            } => {
                let noun = if *has_others { " owners" } else { " replicas" };
                format!("{} {value}.", capitalize(&all_hold(*copies, noun)))
            }
            Self::Waiting {
                client,
                replica,
                is_read,
                wait,
                ..
            } => wait_headline(client, operation_noun(*is_read), replica, *wait).lead,
            Self::OneConfirmed {
                saved, unconfirmed, ..
            } => {
                let first = format!("{} {}", saved.client, saved.saved());
                let other = mid_sentence(&unconfirmed.client);
                let noun = unconfirmed.noun();
                first_fitting([
                    format!(
                        "{first} at {}, but {other} got no OK for {noun}.",
                        saved.replica
                    ),
                    format!("{first}, but {other} got no OK."),
                ])
            }
            Self::Saved { write, .. } => {
                format!("{} {} at {}.", write.client, write.saved(), write.replica)
            }
            Self::NotApplied { write, standby, .. } => {
                format!(
                    "{standby} has received {}, but has not applied it yet.",
                    write.noun()
                )
            }
            Self::Read {
                client,
                value,
                replica,
            } => format!("{client} read {value} at {replica}."),
            Self::QuorumRead {
                client,
                value,
                answered,
                ..
            } => {
                format!(
                    "{client} read {value}, after answers from {}.",
                    name_list(answered)
                )
            }
            Self::StaleRead {
                client,
                value,
                missed,
                relation,
                laggard,
                ..
            } => match relation {
                MissedWrite::Own => format!("{client} {} and then read {value}.", missed.saved()),
                MissedWrite::ReadBefore => {
                    format!(
                        "{client} had seen {}, and then read {value}.",
                        missed.noun()
                    )
                }
                MissedWrite::Acknowledged => format!(
                    "{client} read {value} at {}, although {} had {}.",
                    laggard.replica,
                    mid_sentence(&missed.client),
                    missed.saved()
                ),
            },
            Self::StaleReadOfUnknownWrite {
                client,
                value,
                replica,
            } => {
                format!("{client} read {value} at {replica}, which was stale.")
            }
            Self::Failed {
                client,
                is_read: true,
                ..
            } => format!("{} read failed.", possessive(client)),
            Self::Failed {
                client,
                is_refusal: true,
                ..
            } => {
                format!(
                    "{} write was refused, and nothing was written.",
                    possessive(client)
                )
            }
            Self::Failed { client, .. } => {
                format!(
                    "{} write ended in an error, but it may have happened.",
                    possessive(client)
                )
            }
            Self::LostUpdate {
                update: Some(update),
                overwritten: Some(overwritten),
            } => format!(
                "{} {}, which overwrote {} write.",
                update.client,
                update.saved(),
                mid_sentence(&possessive(&overwritten.client))
            ),
            Self::LostUpdate { .. } => "A client overwrote the write of another client.".into(),
            Self::Lost { write: None, .. } => "An acknowledged write is lost.".into(),
            Self::Lost {
                write: Some(write), ..
            } => {
                format!(
                    "{} {}, and that acknowledged write is lost.",
                    write.client,
                    write.saved()
                )
            }
            Self::Conflict { first, second, .. } => format!(
                "{} {} at {}, and {} {} at {}.",
                first.client,
                first.wrote(),
                first.replica,
                mid_sentence(&second.client),
                second.wrote(),
                second.replica
            ),
            Self::GuaranteeBroken {
                client,
                replica,
                guarantee,
            } if guarantee.is_read_guarantee() => {
                let verb = if *guarantee == SessionGuarantee::ReadYourWrites {
                    "written"
                } else {
                    "seen"
                };
                format!(
                    "{} read at {replica} missed a version that {} had {verb}.",
                    possessive(client),
                    mid_sentence(client)
                )
            }
            Self::GuaranteeBroken {
                client, replica, ..
            } => {
                format!(
                    "{replica} showed {} write without a write that came before it.",
                    mid_sentence(&possessive(client))
                )
            }
            Self::Converged {
                copies, contents, ..
            } => {
                let contents = match contents {
                    Contents::Version(number) => format!("version {number}"),
                    Contents::Siblings(count) => format!("the same {count} siblings"),
                    Contents::Value(value) => value.clone(),
                };
                format!(
                    "The replicas have converged: {} {contents}.",
                    all_hold(*copies, "")
                )
            }
            Self::Promoted { replica, role, .. } => format!("{replica} is the new {role}."),
            Self::TwoLeaders {
                first,
                second,
                role,
                ..
            } => {
                format!("{first} and {second} both believe that they are the {role}.")
            }
            Self::Membership { replica, news, .. } => member_headline(replica, *news),
            Self::Fault { replica, fault } => match fault {
                NodeFault::Crash => format!("{replica} has crashed."),
                NodeFault::Stop => format!("{replica} was shut down."),
                NodeFault::Restart => format!("{replica} is up again."),
                NodeFault::Destroy => format!("{replica} has lost its disk."),
                NodeFault::Freeze => format!("{replica} is frozen."),
                NodeFault::Thaw => format!("{replica} has thawed."),
            },
            Self::Link(news) => news.headline().lead,
            Self::Partitioned(news) => news.headline().lead,
            Self::Healed { links: 0, .. } => "The partition has healed.".into(),
            Self::Healed { links, .. } => {
                format!("The {} links are no longer cut.", count_word(*links))
            }
            Self::Cache(news) => news.lead(),
            Self::Busy {
                latest: Some(latest),
                ..
            } => latest.lead(),
            Self::Busy { latest: None, .. } => "Clients keep the replicas busy.".into(),
        }
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of news")]
    fn rest(&self) -> String {
        match self {
            Self::Retry(news) => news.headline().rest,
            Self::Waiting {
                client,
                replica,
                is_read,
                wait,
                unheard,
            } => {
                let rest = wait_headline(client, operation_noun(*is_read), replica, *wait).rest;
                with_unheard(rest, unheard.as_ref())
            }
            Self::OneConfirmed {
                unconfirmed,
                writers,
                ..
            } => writers.text().unwrap_or_else(|| {
                format!(
                    "That write was stored all the same, as {}.",
                    unconfirmed.version()
                )
            }),
            Self::Saved {
                spread: Some((have, all)),
                ..
            } => format!("It has reached {have} of {all} replicas."),
            Self::Saved {
                write,
                laggard: Some(laggard),
                ..
            } => laggard.copy.text(write, &laggard.replica),
            Self::NotApplied { shown, .. } => format!("Until then it holds {shown}."),
            Self::Read { .. } => "That read was fresh.".into(),
            Self::QuorumRead { overlap, .. } if overlap.is_empty() => "That read was fresh.".into(),
            Self::QuorumRead { overlap, .. } => {
                format!(
                    "The quorums overlap: {} also acknowledged the write.",
                    name_list(overlap)
                )
            }
            Self::StaleRead {
                missed, answered, ..
            } if !answered.is_empty() => {
                format!(
                    "The read missed it: {} answered without {}.",
                    name_list(answered),
                    missed.version()
                )
            }
            Self::StaleRead {
                missed, laggard, ..
            } => stale_replica_text(missed, laggard),
            Self::StaleReadOfUnknownWrite { .. } => {
                "The read missed a version that it should have seen.".into()
            }
            Self::Failed {
                reason, unheard, ..
            } => with_unheard(format!("{reason}."), unheard.as_ref()),
            Self::Lost { cause, .. } => format!("{}.", capitalize(cause)),
            Self::LostUpdate { .. } => {
                "The read before it had not returned that write. This is a lost update.".into()
            }
            Self::Conflict {
                rule,
                has_third: true,
                ..
            } => {
                format!("A third write conflicts too. {}", rule.text())
            }
            Self::Conflict { rule, .. } => format!("Neither write saw the other. {}", rule.text()),
            Self::GuaranteeBroken { guarantee, .. } => {
                format!("This breaks \"{}\".", guarantee_text(*guarantee))
            }
            Self::Converged { took, .. } => format!("That took {}.", short_duration(*took)),
            Self::Promoted {
                cause: Some(PromotionCause::FailedOver),
                ..
            } => "The monitors promoted it.".into(),
            Self::Promoted {
                cause: Some(PromotionCause::Elected),
                ..
            } => "The members elected it.".into(),
            Self::TwoLeaders {
                both_wrote: true, ..
            } => "Both have taken writes. This is split brain.".into(),
            Self::TwoLeaders { .. } => "If both take writes, that is split brain.".into(),
            Self::Fault {
                fault: NodeFault::Crash | NodeFault::Stop | NodeFault::Destroy,
                ..
            } => "It answers nothing until it restarts.".into(),
            Self::Membership { news, has_ring, .. } => member_consequence(*news, *has_ring).into(),
            Self::Fault {
                fault: NodeFault::Freeze,
                ..
            } => "It keeps its data, and messages to it wait.".into(),
            Self::Link(news) => news.headline().rest,
            Self::Partitioned(news) => news.headline().rest,
            Self::Healed { remaining: 1, .. } => "One other cut remains.".into(),
            Self::Healed {
                remaining: count @ 2..,
                ..
            } => format!("{} other cuts remain.", capitalize(&count_word(*count))),
            Self::Healed {
                conflict: Some(rule),
                ..
            } => format!("Two writes conflict. {}", rule.text()),
            Self::Healed { differ: true, .. } => "The replicas still differ.".into(),
            Self::Cache(news) => news.outlook.text(),
            Self::Busy { totals, .. } => totals.text(),
            _ => String::new(),
        }
    }
}

/// Describes the replica that gave a stale answer, and says where the missed write is.
fn stale_replica_text(missed: &WriteWords, laggard: &Laggard) -> String {
    let Laggard { replica, copy } = laggard;
    match copy {
        CopyState::InFlight(left) => {
            let (behind, subject) = if missed.kind == WriteKind::Update {
                ("lacks the update", "It".to_owned())
            } else {
                ("is behind", capitalize(&missed.version()))
            };
            format!(
                "{replica} {behind}. {subject} arrives there in {}.",
                short_duration(*left)
            )
        }
        CopyState::Gossiped(left) => format!(
            "{replica} is behind. Gossip brings {} there in {}.",
            missed.version(),
            short_duration(*left)
        ),
        _ => copy.text(missed, replica),
    }
}

impl Totals {
    fn text(self) -> String {
        let mut troubles = Vec::new();
        if self.stale_reads > 0 {
            troubles.push(pluralize(self.stale_reads, "stale read"));
        }
        if self.lost_writes > 0 {
            troubles.push(pluralize(self.lost_writes, "lost write"));
        }
        if self.failed > 0 {
            troubles.push(format!("{} failed", self.failed));
        }
        if troubles.is_empty() {
            troubles.push("none stale, lost or failed".into());
        }
        format!(
            "By {}: {}, {}.",
            short_duration(self.at.since(SimTime::ZERO)),
            pluralize(self.operations, "operation"),
            troubles.join(", ")
        )
    }
}

fn operation_noun(is_read: bool) -> &'static str {
    if is_read { "read" } else { "write" }
}

/// Returns words such as `all three hold`, with `noun` after the number.
fn all_hold(copies: usize, noun: &str) -> String {
    match copies {
        0 | 1 => "the only copy holds".into(),
        2 => format!("both{noun} hold"),
        _ => format!("all {}{noun} hold", count_word(copies)),
    }
}

/// Splits a text of a lesson after its first sentence.
pub fn split_first_sentence(text: &str) -> Headline {
    let ends = text
        .match_indices(['.', '!', '?'])
        .map(|(index, _)| index + 1);
    let mut ends = ends.map(|end| {
        if text[end..].starts_with('"') {
            end + 1
        } else {
            end
        }
    });
    let end = ends.find(|end| text[*end..].starts_with(char::is_whitespace));
    let (lead, rest) = text.split_at(end.unwrap_or(text.len()));
    Headline {
        lead: lead.to_owned(),
        rest: rest.trim_start().to_owned(),
    }
}
