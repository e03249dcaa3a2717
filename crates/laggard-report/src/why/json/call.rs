//! A call of a user's program, as `laggard why --format json` prints it.

use laggard_explain::calls::{Irregularity, NotableCall, StateChange};
use laggard_sim::{DisplayNames, NodeId, SimTime};
use serde::Serialize;

/// See [`NotableCall`] for the meaning of the fields.
#[derive(Serialize)]
pub(super) struct CallJson<'a> {
    at_ns: u64,
    replica: String,
    handler: &'static str,
    reasons: Vec<&'static str>,
    text: &'a str,
    message: Option<MessageJson<'a>>,
    changes: &'a [StateChange],
    omitted_changes: usize,
    unchanged: &'a [String],
    sent: Vec<SentJson<'a>>,
    copies: Vec<CopiesJson<'a>>,
}

#[derive(Serialize)]
struct MessageJson<'a> {
    from: String,
    sent_ns: Option<u64>,
    text: &'a str,
    irregularity: Option<&'static str>,
}

#[derive(Serialize)]
struct SentJson<'a> {
    to: Vec<String>,
    text: &'a str,
}

#[derive(Serialize)]
struct CopiesJson<'a> {
    value: &'a str,
    replicas: Vec<String>,
}

impl<'a> CallJson<'a> {
    pub(super) fn new(call: &'a NotableCall, names: &DisplayNames) -> Self {
        let name = |node: &NodeId| names.node(*node).to_owned();
        let sent = call.sent.iter().map(|(text, to)| SentJson {
            to: to.iter().map(name).collect(),
            text,
        });
        let copies = call.copies.iter().map(|copies| CopiesJson {
            value: &copies.value,
            replicas: copies.holders.iter().map(|(node, _)| name(node)).collect(),
        });
        Self {
            at_ns: call.position.time.as_nanos(),
            replica: name(&call.node),
            handler: call.handler,
            reasons: call.reasons.iter().map(Into::into).collect(),
            text: &call.headline,
            message: call.message.as_ref().map(|message| MessageJson {
                from: name(&message.from),
                sent_ns: message.sent.map(SimTime::as_nanos),
                text: &message.text,
                irregularity: message.irregularity.map(Irregularity::name),
            }),
            changes: &call.changes,
            omitted_changes: call.omitted_changes,
            unchanged: &call.unchanged,
            sent: sent.collect(),
            copies: copies.collect(),
        }
    }
}
