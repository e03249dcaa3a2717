//! Writes the steps of a story, and keeps track of the values that a right program may show.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt, iter,
};

use laggard_sim::{SimDuration, scenario::StoryRules, units::SignedDuration};
use serde_json::{Value, json};

pub(super) const COLOR: &str = "color";
pub(super) const HAT: &str = "hat";
/// In episodes, writes of the flag and the lamp may stay unanswered, so that nobody knows their
/// final values.
pub(super) const FLAG: &str = "flag";
pub(super) const LAMP: &str = "lamp";

/// How long the replicas may take to agree. A run goes on as soon as they do, so a generous limit
/// costs nothing for a right program.
const AGREEMENT_LIMIT: SimDuration = SimDuration::secs(120);
/// Replicas may agree for a moment while a concurrent write is still in flight or in a buffer.
const SETTLING_TIME: SimDuration = SimDuration::secs(6);

/// A client, and the replica to which it sends its requests.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Site {
    pub(super) replica: &'static str,
    client: &'static str,
}

const fn site(replica: &'static str, client: &'static str) -> Site {
    Site { replica, client }
}

const SITES: [Site; StoryRules::MAX_REPLICAS] = [
    site("oslo", "ann"),
    site("lima", "ben"),
    site("tokyo", "cleo"),
    site("rome", "dan"),
    site("cairo", "eve"),
    site("perth", "finn"),
    site("quito", "gus"),
    site("delhi", "hana"),
    site("accra", "ida"),
];
/// The further clients of each replica, for requests that overlap there.
const FURTHER_CLIENTS: [[&str; 4]; StoryRules::MAX_REPLICAS] = [
    ["zoe", "jon", "kim", "leo"],
    ["max", "nia", "otto", "pia"],
    ["ray", "sue", "tom", "uma"],
    ["val", "wim", "xia", "yan"],
    ["flo", "gil", "hal", "ivy"],
    ["abe", "bea", "cal", "dot"],
    ["eli", "joy", "kai", "liv"],
    ["mia", "ned", "ora", "pat"],
    ["roy", "sam", "tia", "vic"],
];

impl Site {
    /// Returns this client, and then the further clients of its replica.
    pub(super) fn neighbours(self) -> impl Iterator<Item = Self> {
        let row = iter::zip(SITES, FURTHER_CLIENTS).find(|(first, _)| *first == self);
        let further = row.into_iter().flat_map(|(_, clients)| clients);
        iter::once(self).chain(further.map(move |client| site(self.replica, client)))
    }
}

/// Writes the name of the replica.
impl fmt::Display for Site {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.replica)
    }
}

/// A request whose answer the script has not waited for.
#[derive(Debug, Clone, Copy)]
pub(super) struct Request {
    pub(super) site: Site,
    /// The value of a write, or `None` for a read.
    value: Option<&'static str>,
}

/// What is known about a key whose replicas must agree.
#[derive(Debug, Default)]
struct KeyValues {
    /// The replicas have agreed on one of these, or on nothing if there is none.
    agreed: Vec<&'static str>,
    /// All values that were written since then.
    written: Vec<&'static str>,
    /// The last of those from each client. Any of them may win.
    latest: BTreeMap<Site, &'static str>,
}

#[derive(Debug, Default)]
pub(super) struct ScriptWriter {
    sites: &'static [Site],
    further_clients: BTreeSet<Site>,
    /// The values of the next writes.
    colors: Vec<&'static str>,
    /// All keys, in the order of their first use.
    keys: Vec<String>,
    values: BTreeMap<String, KeyValues>,
    is_partitioned: bool,
    /// The latency of the story's network, as a preset writes it.
    latency: Value,
    steps: Vec<Value>,
}

impl ScriptWriter {
    pub(super) fn new(replicas: usize, colors: Vec<&'static str>, latency: Value) -> Self {
        Self {
            latency,
            sites: &SITES[..replicas],
            colors,
            ..Self::default()
        }
    }

    pub(super) fn sites(&self) -> &'static [Site] {
        self.sites
    }

    pub(super) fn keys(&self) -> &[String] {
        &self.keys
    }

    pub(super) fn steps(&self) -> &[Value] {
        &self.steps
    }

    pub(super) fn replica_names(&self) -> Vec<&'static str> {
        replica_names(self.sites)
    }

    pub(super) fn clients(&self) -> Vec<Value> {
        let sites = self.sites.iter().chain(&self.further_clients);
        sites
            .map(|site| json!({"name": site.client, "at": site.replica}))
            .collect()
    }

    pub(super) fn say(&mut self, text: &str) {
        self.steps.push(json!({"say": text}));
    }

    pub(super) fn pause(&mut self, span: SimDuration) {
        self.steps.push(json!({"pause": span}));
    }

    pub(super) fn claim_after(&mut self, span: SimDuration, claim: &Value) {
        self.steps.push(json!({"pause": span, "claim": claim}));
    }

    pub(super) fn crash(&mut self, site: Site) {
        self.steps.push(json!({"crash": site.replica}));
    }

    pub(super) fn restart(&mut self, site: Site) {
        self.steps.push(json!({"restart": site.replica}));
    }

    pub(super) fn freeze(&mut self, site: Site) {
        self.steps.push(json!({"freeze": site.replica}));
    }

    pub(super) fn thaw(&mut self, site: Site) {
        self.steps.push(json!({"thaw": site.replica}));
    }

    /// Sets the latency of the messages that are sent from now on.
    pub(super) fn set_latency(&mut self, latency: SimDuration) {
        self.steps.push(json!({"set": {"latency": latency}}));
    }

    pub(super) fn restore_latency(&mut self) {
        self.steps.push(json!({"set": {"latency": self.latency}}));
    }

    /// Sets the latency of what `sender` sends to `receiver` from now on.
    pub(super) fn delay_link(&mut self, sender: Site, receiver: Site, latency: SimDuration) {
        let link = json!({"from": sender.replica, "to": receiver.replica});
        self.steps
            .push(json!({"set": {"link": link, "latency": latency}}));
    }

    pub(super) fn set_duplicates(&mut self, percent: u8) {
        self.steps
            .push(json!({"set": {"duplicate": format!("{percent}%")}}));
    }

    pub(super) fn shift_clock(&mut self, site: Site, seconds: i64) {
        let by = SignedDuration(seconds * 1_000_000_000);
        self.steps
            .push(json!({"skew": {"replica": site.replica, "by": by}}));
    }

    /// Separates `side` from the other replicas, in place of any earlier partition.
    pub(super) fn cut_off(&mut self, side: &[Site]) {
        let (inside, outside): (Vec<Site>, Vec<Site>) =
            self.sites.iter().partition(|site| side.contains(site));
        self.heal();
        let groups = [replica_names(&inside), replica_names(&outside)];
        self.steps.push(json!({"partition": groups}));
        self.is_partitioned = true;
    }

    pub(super) fn cut_link(&mut self, one: Site, other: Site) {
        self.steps
            .push(json!({"partition": {"between": [one.replica, other.replica]}}));
        self.is_partitioned = true;
    }

    pub(super) fn cut_direction(&mut self, sender: Site, receiver: Site) {
        self.steps
            .push(json!({"partition": {"from": sender.replica, "to": receiver.replica}}));
        self.is_partitioned = true;
    }

    pub(super) fn heal(&mut self) {
        if std::mem::take(&mut self.is_partitioned) {
            self.steps.push(json!({"heal": "all"}));
        }
    }

    /// Begins a write that may take effect at any later time, or never. Its key must not be one on
    /// which [`Self::agree`] checks the value.
    pub(super) fn begin_write(&mut self, site: Site, key: &str) -> Request {
        self.declare(site, key);
        // A condition could not tell the new write from an old one with the same value.
        while let Some(values) = self.values.get(key)
            && values.agreed.contains(&self.colors[0])
        {
            self.colors.rotate_left(1);
        }
        let value = self.colors[0];
        self.colors.rotate_left(1);
        self.steps
            .push(json!({"write": {"by": site.client, "key": key, "value": value}}));
        Request {
            site,
            value: Some(value),
        }
    }

    pub(super) fn begin_read(&mut self, site: Site, key: &str) -> Request {
        self.declare(site, key);
        self.steps
            .push(json!({"read": {"by": site.client, "key": key, "background": true}}));
        Request { site, value: None }
    }

    /// Waits until `request` has ended, and claims that it got an answer.
    pub(super) fn await_answer(&mut self, request: Request) {
        self.steps.push(json!({
            "pause": SimDuration::ZERO,
            "after_answer_to": [request.site.client],
            "claim": is_answered(request),
        }));
    }

    /// Waits until `request` has been answered or has timed out.
    pub(super) fn await_end(&mut self, request: Request) {
        self.steps
            .push(json!({"pause": SimDuration::ZERO, "after_answer_to": [request.site.client]}));
    }

    /// Waits until a message is in flight. A program need not send one, so the wait also ends when
    /// the run has lasted for `deadline`.
    pub(super) fn await_message(&mut self, deadline: SimDuration) {
        let ends = json!([{"in_flight": {"at_least": 1}}, {"elapsed": deadline}]);
        self.steps
            .push(json!({"until": {"any": ends}, "within": deadline}));
    }

    /// Lets the clients at `sites` write at the same instant, and waits for their answers.
    pub(super) fn write(&mut self, sites: &[Site], key: &str) {
        let requests: Vec<Request> = sites
            .iter()
            .map(|site| self.begin_write(*site, key))
            .collect();
        for request in requests {
            self.await_answer(request);
            let values = self.values.entry(key.to_owned()).or_default();
            values.written.extend(request.value);
            values
                .latest
                .extend(request.value.map(|value| (request.site, value)));
        }
    }

    /// Reads `key`, which must return the value of the last agreement or a later one.
    pub(super) fn read(&mut self, site: Site, key: &str) {
        let values = self.values.entry(key.to_owned()).or_default();
        let allowed = values.agreed.iter().chain(&values.written);
        let mut returns: Vec<Value> = allowed
            .map(|value| json!({"read": "last", "returns": value}))
            .collect();
        if values.agreed.is_empty() {
            returns.push(json!({"read": "last", "returns": []}));
        }
        self.read_and_claim(site, key, &any(returns));
    }

    pub(super) fn read_and_claim(&mut self, site: Site, key: &str, claim: &Value) {
        self.declare(site, key);
        let answered = is_answered(Request { site, value: None });
        self.steps.push(
            json!({"read": {"by": site.client, "key": key}, "claim": {"all": [answered, claim]}}),
        );
    }

    /// Waits until some replica shows the value of `write`.
    pub(super) fn await_first_copy(&mut self, write: Request, key: &str) {
        let copies = self
            .sites
            .iter()
            .map(|site| holds(*site, key, write.value.as_slice()));
        self.steps
            .push(json!({"until": any(copies.collect()), "within": AGREEMENT_LIMIT}));
    }

    /// Waits until the replicas at `sites` show one of the latest writes of `key`.
    pub(super) fn await_copies(&mut self, sites: &[Site], key: &str) {
        let values = &self.values[key];
        let mut latest: Vec<&str> = values.latest.values().copied().collect();
        if latest.is_empty() {
            latest.clone_from(&values.agreed);
        }
        let copies: Vec<Value> = sites
            .iter()
            .map(|site| holds(*site, key, &latest))
            .collect();
        self.steps
            .push(json!({"until": {"all": copies}, "within": AGREEMENT_LIMIT}));
    }

    /// Waits until all replicas agree on one of the latest writes of each key.
    pub(super) fn agree(&mut self) {
        self.agree_after_outage(SimDuration::ZERO);
    }

    /// Like [`Self::agree`], with more time for a program that has backed off during an `outage`.
    pub(super) fn agree_after_outage(&mut self, outage: SimDuration) {
        let mut parts = Vec::new();
        let mut has_conflict = false;
        for (key, values) in &mut self.values {
            has_conflict |= values.latest.len() > 1;
            if !values.latest.is_empty() {
                let agreed = values.latest.values().copied().collect();
                *values = KeyValues {
                    agreed,
                    ..KeyValues::default()
                };
            }
            if !values.agreed.is_empty() {
                parts.push(holds(self.sites[0], key, &values.agreed));
            }
        }
        parts.push(json!("converged"));
        let step = json!({"until": {"all": parts}, "within": AGREEMENT_LIMIT + outage});
        if has_conflict {
            self.steps.push(step.clone());
            self.pause(SETTLING_TIME);
        }
        self.steps.push(step);
    }

    fn declare(&mut self, site: Site, key: &str) {
        if !self.sites.contains(&site) {
            self.further_clients.insert(site);
        }
        if self.keys.iter().all(|known| known != key) {
            self.keys.push(key.to_owned());
        }
    }
}

pub(super) fn replica_name(index: usize) -> &'static str {
    SITES[index].replica
}

pub(super) fn is_linearizable() -> Value {
    json!({"history": "linearizable"})
}

pub(super) fn replica_names(sites: &[Site]) -> Vec<&'static str> {
    sites.iter().map(|site| site.replica).collect()
}

fn is_answered(request: Request) -> Value {
    let kind = if request.value.is_some() {
        "write"
    } else {
        "read"
    };
    json!({kind: "last", "by": request.site.client, "outcome": "ok"})
}

/// Returns the condition that the replica at `site` shows one of `values`.
fn holds(site: Site, key: &str, values: &[&str]) -> Value {
    let holds = |value| json!({"replica": site.replica, "key": key, "holds": value});
    any(values.iter().map(holds).collect())
}

fn any(mut conditions: Vec<Value>) -> Value {
    if conditions.len() == 1 {
        conditions.remove(0)
    } else {
        json!({"any": conditions})
    }
}
