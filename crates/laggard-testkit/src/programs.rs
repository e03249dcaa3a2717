//! Programs for `--program` that run inside the test's own process, so that no test of the protocol
//! needs Python.

mod register;

use std::{collections::BTreeMap, sync::Arc};

use laggard_sim::{
    protocol::program::{
        CallError, CallEvent, CallResult, OutgoingMessage, Program, ProgramCall, ProgramReply,
        SourceLocation,
    },
    scenario::Scenario,
};
pub use register::Register;

/// Returns `scenario` with `program` as its protocol.
///
/// # Panics
/// Panics if the scenario does not suit programs.
pub fn with_program(scenario: Scenario, program: impl Program + 'static) -> Arc<Scenario> {
    let scenario = scenario.with_program(Arc::new(program));
    Arc::new(scenario.expect("the scenario suits a program"))
}

/// How a [`Gossip`] ranks the writes of a key. The larger value wins a tie.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ranking {
    /// By the writer's clock, as under last write wins.
    Timestamps,
    /// By one more than the rank of the value that the write replaces.
    Counters,
}

/// When a [`Gossip`] sends its data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Sending {
    /// Never, as the template.
    Never,
    /// Each write once, as the leaderless protocol without anti-entropy.
    Once,
    /// Each write at once, and all data at each tick.
    Always,
    /// As `Always`, but a write stays hidden even at its own replica until the next tick.
    InBatches,
}

/// A program that keeps the highest write of each key. It prints each write of a client.
#[derive(Debug, Clone, Copy)]
pub struct Gossip {
    /// The order of writes.
    pub ranking: Ranking,
    /// When it sends.
    pub sending: Sending,
}

/// The template of `laggard new`, which sends nothing.
#[derive(Debug, Clone, Copy)]
pub struct Template;

/// A correct program whose `on_message` throws a `KeyError`.
#[derive(Debug, Clone, Copy)]
pub struct Faulty;

/// A program that changes the results of a correct one.
#[derive(Debug, Clone, Copy)]
pub struct Tampered(pub fn(&ProgramCall<'_>, &mut CallResult));

impl Default for Gossip {
    fn default() -> Self {
        Self {
            ranking: Ranking::Timestamps,
            sending: Sending::Always,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    rank: u64,
    value: String,
}

/// The entries by key. As text, each is a line `key rank value`.
#[derive(Debug, Clone, Default)]
struct Table(BTreeMap<String, Entry>);

impl Table {
    fn parse(text: &str) -> Self {
        let entry = |line: &str| {
            let (key, rest) = line.split_once(' ')?;
            let (rank, value) = rest.split_once(' ')?;
            let rank = rank.parse().ok()?;
            let value = value.to_owned();
            Some((key.to_owned(), Entry { rank, value }))
        };
        Self(text.lines().filter_map(entry).collect())
    }

    fn text(&self) -> String {
        let line =
            |(key, entry): (&String, &Entry)| format!("{key} {} {}", entry.rank, entry.value);
        self.0.iter().map(line).collect::<Vec<_>>().join("\n")
    }

    fn merge(&mut self, other: Self) {
        for (key, entry) in other.0 {
            if self.0.get(&key).is_none_or(|held| *held < entry) {
                self.0.insert(key, entry);
            }
        }
    }

    fn value(&self, key: &str) -> Option<String> {
        Some(self.0.get(key)?.value.clone())
    }

    fn rank(&self, key: &str) -> u64 {
        self.0.get(key).map_or(0, |entry| entry.rank)
    }
}

/// Separates the shown table from the hidden one in a state.
const HIDDEN: &str = "\nhidden:\n";

impl Gossip {
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "the clocks of tests are near their start"
    )]
    fn next_rank(self, call: &ProgramCall<'_>, highest: u64) -> u64 {
        match self.ranking {
            Ranking::Timestamps => {
                ((call.now - ProgramCall::CLOCK_START) * 1e6).round() as u64 * 1_000
            }
            Ranking::Counters => highest + 1,
        }
    }
}

impl Program for Gossip {
    fn name(&self) -> &'static str {
        "replica.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let (shown, hidden) = call.state.split_once(HIDDEN).unwrap_or((call.state, ""));
        let mut shown = Table::parse(shown);
        let mut hidden = Table::parse(hidden);
        let mut result = CallResult::default();
        let mut outgoing = Table::default();
        match &call.event {
            CallEvent::Start => {}
            CallEvent::Read { request } => result.reply.push(ProgramReply {
                id: request.id,
                value: shown.value(request.key),
            }),
            CallEvent::Write { request } => {
                let value = request.value.clone().unwrap_or_default();
                result.printed = format!("writing {value}\n");
                let highest = shown.rank(request.key).max(hidden.rank(request.key));
                let rank = self.next_rank(call, highest);
                let write = Table([(request.key.to_owned(), Entry { rank, value })].into());
                if self.sending == Sending::InBatches {
                    hidden.merge(write);
                } else {
                    outgoing.clone_from(&write);
                    shown.merge(write);
                }
                let id = request.id;
                result.reply.push(ProgramReply { id, value: None });
            }
            CallEvent::Message { body, .. } => shown.merge(Table::parse(body)),
            CallEvent::Tick if self.sending == Sending::Once => {}
            CallEvent::Tick => {
                shown.merge(std::mem::take(&mut hidden));
                outgoing.clone_from(&shown);
            }
        }

        if self.sending != Sending::Never && !outgoing.0.is_empty() {
            let message = |peer: &&str| OutgoingMessage {
                to: (*peer).to_owned(),
                body: outgoing.text(),
                ..OutgoingMessage::default()
            };
            result.send = call.peers.iter().map(message).collect();
        }
        result.state = shown.text();
        if !hidden.0.is_empty() {
            result.state = format!("{}{HIDDEN}{}", result.state, hidden.text());
        }
        let keys = call.keys.iter();
        result.shows = keys
            .map(|key| (key.to_string(), shown.value(key)))
            .collect();
        result
    }
}

impl Program for Template {
    fn name(&self) -> &'static str {
        "replica.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let silent = Gossip {
            sending: Sending::Never,
            ..Gossip::default()
        };
        silent.call(call)
    }
}

impl Program for Faulty {
    fn name(&self) -> &'static str {
        "replica.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let CallEvent::Message { sender, .. } = call.event else {
            return Gossip::default().call(call);
        };
        let at = SourceLocation {
            line: 19,
            function: "on_message".into(),
            source: "if version > self.versions[key]:".into(),
        };
        CallResult {
            printed: format!("got a message from {sender}\n"),
            error: Some(CallError {
                text: "KeyError: 'x'".into(),
                at: Some(at),
                ..CallError::default()
            }),
            ..CallResult::default()
        }
    }
}

impl Program for Tampered {
    fn name(&self) -> &'static str {
        "replica.py"
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let mut result = Gossip::default().call(call);
        self.0(call, &mut result);
        result
    }
}
