//! The means by which a race steers a program that it knows nothing about.
//!
//! Every message takes the same time, so a fault can fall between two rounds of messages. And a
//! replica that runs while all others are frozen is the only one whose timers expire, so it is the
//! first candidate if the program holds elections. If the steering fails, a race only tests less.

use std::collections::BTreeSet;

use laggard_sim::SimDuration;

use super::script::{Request, ScriptWriter, Site, is_linearizable};

/// The latency of every message that a race does not delay. It is short, so that gossip seldom falls
/// between two rounds.
pub(super) const LATENCY: SimDuration = SimDuration::millis(50);
/// A time in which every replica has a tick, and gets the answers to what it sends then.
pub(super) const TICK: SimDuration = SimDuration::millis(1_200);
/// A time in which an election timer expires, usually more than once.
pub(super) const HEAD_START: SimDuration = SimDuration::secs(12);
/// A time for an election and the first messages of its winner.
pub(super) const ELECTION: SimDuration = SimDuration::millis(500);
/// Requests at the same instant would count as concurrent.
const MOMENT: SimDuration = SimDuration::millis(1);

/// A race while it is written.
pub(super) struct Director {
    pub(super) script: ScriptWriter,
    frozen: BTreeSet<Site>,
    /// The clients that may still wait for an answer. A further request would wait with them.
    busy: BTreeSet<Site>,
}

impl Director {
    pub(super) fn new(script: ScriptWriter) -> Self {
        Self {
            script,
            frozen: BTreeSet::new(),
            busy: BTreeSet::new(),
        }
    }

    pub(super) fn say(&mut self, text: &str) {
        self.script.say(text);
    }

    pub(super) fn pause(&mut self, span: SimDuration) {
        self.script.pause(span);
    }

    pub(super) fn pause_millis(&mut self, millis: u64) {
        self.pause(SimDuration::millis(millis));
    }

    pub(super) fn freeze(&mut self, sites: &[Site]) {
        for &site in sites {
            if self.frozen.insert(site) {
                self.script.freeze(site);
            }
        }
    }

    pub(super) fn thaw(&mut self, sites: &[Site]) {
        for site in sites {
            if self.frozen.remove(site) {
                self.script.thaw(*site);
            }
        }
    }

    /// Lets `group` run, while the other replicas are frozen and cut off.
    pub(super) fn run_only(&mut self, group: &[Site]) {
        self.connect(group);
        self.freeze_all_but(group);
    }

    pub(super) fn run_all(&mut self) {
        self.run_only(self.script.sites());
    }

    /// Lets the first replica of `group` run alone for `span`. The rest of the group then resumes,
    /// and finds its messages waiting.
    pub(super) fn give_head_start(&mut self, group: &[Site], span: SimDuration) {
        self.connect(group);
        self.freeze_all_but(&group[..1]);
        self.pause(span);
        self.thaw(group);
    }

    /// Makes the first replica of `group` the leader, if the program has one and lets it win.
    pub(super) fn nominate(&mut self, group: &[Site]) {
        self.give_head_start(group, HEAD_START);
        self.pause(ELECTION);
    }

    /// Drops all that `sender` sends, until the next partition.
    pub(super) fn mute(&mut self, sender: Site) {
        for &receiver in self.script.sites() {
            if receiver != sender {
                self.script.cut_direction(sender, receiver);
            }
        }
    }

    pub(super) fn begin_write(&mut self, site: Site, key: &str) -> Request {
        let client = self.idle_client(site);
        self.busy.insert(client);
        self.script.begin_write(client, key)
    }

    pub(super) fn begin_read(&mut self, site: Site, key: &str) -> Request {
        let client = self.idle_client(site);
        self.busy.insert(client);
        self.script.begin_read(client, key)
    }

    /// Waits for requests that must be answered.
    pub(super) fn await_answers(&mut self, requests: &[Request]) {
        for request in requests {
            self.script.await_answer(*request);
            self.busy.remove(&request.site);
        }
        self.pause(MOMENT);
    }

    /// Waits for a request that may time out.
    pub(super) fn await_end(&mut self, request: Request) {
        self.script.await_end(request);
        self.busy.remove(&request.site);
        self.pause(MOMENT);
    }

    pub(super) fn write(&mut self, site: Site, key: &str) {
        let write = self.begin_write(site, key);
        self.await_answers(&[write]);
    }

    /// Reads `key`. The read must be answered, and the history must be linearizable.
    pub(super) fn read(&mut self, site: Site, key: &str) {
        let client = self.idle_client(site);
        self.script.read_and_claim(client, key, &is_linearizable());
        self.pause(MOMENT);
    }

    fn connect(&mut self, group: &[Site]) {
        if group.len() == self.script.sites().len() {
            self.script.heal();
        } else {
            self.script.cut_off(group);
        }
    }

    fn freeze_all_but(&mut self, running: &[Site]) {
        let mut others = self.script.sites().to_vec();
        others.retain(|site| !running.contains(site));
        self.freeze(&others);
        self.thaw(running);
    }

    fn idle_client(&self, site: Site) -> Site {
        let idle = site.neighbours().find(|client| !self.busy.contains(client));
        idle.expect("no race has more open requests at a replica than the replica has clients")
    }
}
