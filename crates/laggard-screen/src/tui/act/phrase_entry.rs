//! Turns a phrase that has been understood into an entry of the search. A meaning takes the names
//! that it uses from the phrase, and the entry is refused if one remains.

use laggard_preset::settings::{Restart, cluster::REPLICAS, parse_duration};
use laggard_sim::{
    LinkCut, NodeId,
    action::{Command, ConsistencyLevel, NodeStatus, SettingChange, SyncDirection},
    data::ValueKind,
};
use laggard_support::{distinct, text::join};
use laggard_view::{Snapshot, sentences::Refusal};

use super::search::try_commands;
use crate::tui::{
    keys::{self, Action},
    phrases::{Reading, Word, WordKind, names_place},
    settings::{RestartPlan, TurnDirection},
    state::{
        Arguments, CommandPlan, ListChoice, ListEntry, PickedLink, Selection, Target, Ui,
        cannot_use, key_source, operation_text, parse_skew, program_obstacle, refusal, risk_entry,
        search,
    },
    word_search::{MatchRank, Query},
};

const ONE_LINK: &str = "name the two ends of one link";

type Offer = Result<ListEntry, Refusal>;

/// A phrase, and the run that it is about.
struct PhraseInRun<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    words: &'a [Word],
    reading: &'a Reading<'a>,
    /// The names of the reading that the meaning has not taken yet.
    unused: Vec<&'a Word>,
}

impl Ui {
    /// Returns the entry for the first meaning of `reading` that the run allows, or else the one
    /// that says why it allows none. Fails if every meaning would drop a name.
    pub(super) fn phrase_entry(
        &self,
        reading: &Reading<'_>,
        words: &[Word],
        index: &[ListEntry],
        snapshot: &Snapshot,
    ) -> Option<Offer> {
        let offers = reading.means.iter().filter_map(|name| {
            let mut phrase = PhraseInRun {
                ui: self,
                snapshot,
                words,
                reading,
                unused: reading.names.clone(),
            };
            let entry = phrase.entry(name, index)?;
            // A guess must not cost the user the run, and "restart all nodes" is not about the run.
            let is_doubtful = reading.looseness > 0 || words.iter().any(|it| it.is_in("replica"));
            if is_doubtful && entry.choice.action().is_some() && entry.choice.leaves_run() {
                return None;
            }
            Some(
                phrase
                    .unused
                    .first()
                    .map_or(Ok(entry), |word| Err(cannot_use(name, word))),
            )
        });
        offers.min_by_key(|offer| offer.as_ref().map(ListEntry::is_refused).map_err(|_| ()))
    }
}

impl<'a> PhraseInRun<'a> {
    fn entry(&mut self, name: &str, index: &[ListEntry]) -> Option<ListEntry> {
        let offer = match (name, keys::named(name)) {
            ("term", _) => return self.term(index),
            ("raft", _) => self.raft(),
            ("wait", _) => wait_entry(self.take_amount()?),
            // The search covers every key, replica and client, so it covers a named one too.
            _ if let Some(mut entry) = risk_entry(name) => {
                entry.choice = entry.choice.at(self.take_target());
                self.ui.check_risks(self.snapshot).map(|()| entry)
            }
            (_, Some(action)) => match self.offer(action) {
                Some(offer) => offer,
                // The actions come first in the index.
                None => return index.iter().find(|entry| entry.label == name).cloned(),
            },
            _ if let Some(offer) = self.ui.typed_setting_entry(name, &[], self.snapshot)
                && !index.iter().any(|entry| entry.label == name) =>
            {
                offer
            }
            _ => {
                let query = Query::new(name);
                let found = &index[*search(index, name).first()?];
                let is_named = found.is_meant_by(&query, found.match_rank(&query)?);
                return (is_named && found.preset().is_none()).then(|| found.clone());
            }
        };
        Some(offer.unwrap_or_else(|why| {
            let text = format!("not now: {why}");
            ListEntry::new(ListChoice::Refused(why), name, text)
        }))
    }

    fn term(&self, index: &[ListEntry]) -> Option<ListEntry> {
        let is_told = |word: &&Word| {
            word.is_in("noun") || self.reading.text.iter().any(|it| it.text == word.text)
        };
        let text = join(
            self.words.iter().filter(is_told).map(|word| &word.text),
            " ",
        );
        let query = Query::new(&text);
        let is_named = |entry: &&ListEntry| {
            (entry.match_rank(&query)).is_some_and(|rank| rank <= MatchRank::WithoutFillers)
        };
        let mut terms = index
            .iter()
            .filter(|entry| entry.term().is_some() && !text.is_empty());
        terms.find(is_named).cloned()
    }

    fn raft(&self) -> Offer {
        let restart = Restart::ElectedPrimary;
        RestartPlan::new(&restart, self.snapshot, key_source(Action::Settings)).map_err(refusal)?;
        let majority = Command::Set(SettingChange::WriteLevel(ConsistencyLevel::Quorum));
        let text =
            "Enter begins a new run with an elected primary whose writes wait for a majority.";
        Ok(ListEntry::new(
            ListChoice::NewRun(restart, vec![majority]),
            "raft",
            text,
        ))
    }

    fn has(&self, group: &str) -> bool {
        self.words.iter().any(|word| word.is_in(group))
    }

    /// Removes the first unused word for which `value` has one, and its repetitions.
    fn take<T: PartialEq>(&mut self, value: impl Fn(&'a Word) -> Option<T>) -> Option<T> {
        let found = self.unused.iter().find_map(|word| value(word))?;
        self.unused
            .retain(|word| value(word).as_ref() != Some(&found));
        Some(found)
    }

    fn take_amount(&mut self) -> Option<&'a str> {
        self.take(Word::number)
    }

    fn take_replicas(&mut self) -> Vec<NodeId> {
        distinct(
            self.unused
                .extract_if(.., |word| word.replica().is_some())
                .filter_map(Word::replica),
        )
    }

    fn take_target(&mut self) -> Target {
        Target {
            replica: self.take(Word::replica),
            key: self.take(Word::key),
            client: self.take(Word::client),
        }
    }

    /// Returns `action` with what the phrase adds to it, or `None` if it adds nothing.
    fn offer(&mut self, action: Action) -> Option<Offer> {
        use Action::{
            AddReplica, Crash, CutLink, CutOneWay, CutZone, Delete, Destroy, Explain, Freeze, Heal,
            Inspect, Isolate, LessLatency, MoreLatency, Pick, Promote, Read, RemoveReplica,
            RepairNow, ReplaceReplica, Restart, SkewClock, Stop, Write, WriteTyped,
        };
        if self.unused.is_empty()
            && action != Restart
            && (action != Write || self.reading.text.is_empty())
        {
            return None;
        }
        Some(match action {
            Write | Read | Delete => self.operation(action),
            Crash | Stop | Restart | Destroy | Freeze => self.faults(action)?,
            Isolate | CutLink | CutOneWay | Heal | MoreLatency | LessLatency => {
                self.network(action)?
            }
            AddReplica => self.larger_cluster()?,
            SkewClock if let Some(amount) = self.take_amount() => self.skew(amount),
            Pick(_) => {
                let target = self.take_target();
                let names = join(self.reading.names.iter().map(|word| &word.text), ", ");
                let choice = ListChoice::At(target, None);
                let text = format!("Pick {names}.");
                Ok(self.named_entry(action, target.replica.as_slice(), choice, text))
            }
            Explain | Inspect | WriteTyped => {
                let target = self.take_target();
                self.action_at(action, target)
            }
            // "Delete the data at lima" keeps the replica.
            RemoveReplica if names_place(self.words) || self.has("value") => return None,
            RepairNow if let Some(offer) = self.sync() => offer,
            RepairNow | Promote | RemoveReplica | ReplaceReplica | SkewClock | CutZone => {
                let node = self.take(Word::replica)?;
                self.action_at(action, node.into())
            }
            _ => return None,
        })
    }

    /// Offers a read, a write or a delete. A client acts at its own replica, unless another is named.
    fn operation(&mut self, action: Action) -> Offer {
        let view = &self.snapshot.view;
        let mut target = self.take_target();
        let level = self.take(|word| (word.kind == WordKind::Level).then_some(&*word.text));
        let key = target.key.unwrap_or(self.snapshot.focus.key);
        let value = join(self.reading.text.iter().map(|word| &word.text), " ");
        let is_sum =
            self.has("increase") && self.reading.text.iter().all(|it| it.number().is_some());
        let is_assigned = self.has("set") || self.words.iter().any(|word| word.text == "=");
        let is_plain = matches!(
            view.settings.kind(key),
            ValueKind::Value | ValueKind::Register(_)
        );
        if action == Action::Write && if is_plain { is_sum } else { is_assigned } {
            let what = if is_plain {
                "can only get a new value"
            } else {
                "can only be added to"
            };
            return Err(refusal(format!("{} {what}", view.key_name(key))));
        }
        // "Delete ben" and "remove lima from cart" name no place.
        let is_object = |[verb, word]: &[Word; 2]| {
            verb.kind == WordKind::Plain
                && !verb.is_filler()
                && word.kind != WordKind::Plain
                && word.key().is_none()
        };
        if action == Action::Delete
            && self.words.array_windows().any(is_object)
            && !self.has("level")
        {
            return Err(refusal("only a key can be deleted"));
        }
        if let (None, Some(client), false) =
            (target.replica, target.client, self.ui.selection.is_routed)
        {
            target.replica = self.snapshot.replica_of_client(client);
        }
        let client = target.client.take().map(|client| view.names.client(client));
        let fields = [
            ("key", Some(view.key_name(key))),
            ("by", client),
            ("level", level),
        ];
        let arguments = Arguments {
            words: value,
            pairs: (fields.into_iter())
                .filter_map(|(name, text)| Some((name, text?)))
                .collect(),
        };
        operation_entry(action, &arguments, target, self.ui, self.snapshot)
    }

    /// Offers a sync of two replicas, or returns `None` if the phrase is about one. "To" and "from"
    /// give it a direction. In "sync with lima", the other replica is the selected one.
    fn sync(&mut self) -> Option<Offer> {
        let words = self.words;
        let after = |group: &str| {
            let mut rest = words.iter().skip_while(|word| !word.is_in(group));
            rest.find_map(Word::replica)
        };
        let (sender, receiver) = (after("from"), after("to"));
        let selected = self.ui.selection.replica;
        let mut ends = distinct(self.unused.iter().filter_map(|word| word.replica()));
        if let [only] = ends[..]
            && only != selected
            && sender.or(receiver).or(after("with")).is_some()
        {
            ends.insert(0, selected);
        }
        let (from, to) = match ends[..] {
            [] | [_] if sender.is_none() && receiver.is_none() => return None,
            [one, other] if sender == Some(other) || receiver == Some(one) => (other, one),
            [one, other] => (one, other),
            _ => {
                self.take_replicas();
                return Some(Err(refusal("name two replicas, as in sync 1 to 2")));
            }
        };
        self.take_replicas();
        let direction = match sender.or(receiver) {
            Some(_) => SyncDirection::OneWay,
            None => SyncDirection::BothWays,
        };
        let plan = CommandPlan::sync(PickedLink { from, to }, direction, self.snapshot);
        Some(plan.and_then(|plan| self.plan_entry(Action::RepairNow, &[from, to], plan)))
    }

    /// Offers a larger cluster for several new replicas, because only one can join at a time.
    fn larger_cluster(&mut self) -> Option<Offer> {
        let count = self.take(|word| word.number()?.parse::<u16>().ok().filter(|it| *it > 0))?;
        let size = self.snapshot.present_replicas().len() + usize::from(count);
        (count > 1).then(|| (self.ui).value_entry(&REPLICAS, size.to_string(), self.snapshot))
    }

    fn skew(&mut self, amount: &str) -> Offer {
        let node = self
            .take(Word::replica)
            .unwrap_or(self.ui.selection.replica);
        let is_behind = self.has("behind") && !amount.starts_with(['+', '-']);
        let offset = if is_behind {
            format!("-{amount}")
        } else {
            amount.to_owned()
        };
        let confirmation = format!("the clock of {} is off by {offset}", self.names(&[node]));
        let plan = CommandPlan::new(parse_skew(&offset, node).map_err(refusal)?, confirmation);
        self.plan_entry(Action::SkewClock, &[node], plan)
    }

    /// Offers a fault of the named replicas, or of all. A restart without a name is for those that
    /// are down.
    fn faults(&mut self, action: Action) -> Option<Offer> {
        let mut nodes = self.take_replicas();
        if nodes.is_empty()
            && (self.take(|word| word.is_in("all").then_some(())).is_some()
                || action == Action::Restart)
        {
            nodes = self.snapshot.present_replicas();
            nodes.retain(|node| {
                (self.snapshot.view.replica(*node).status == NodeStatus::Up)
                    != (action == Action::Restart)
            });
        }
        let plan = |node: &NodeId| {
            // The key would thaw it.
            if action == Action::Freeze
                && self.snapshot.view.replica(*node).status == NodeStatus::Frozen
            {
                return Err(refusal(format!(
                    "{} is frozen already",
                    self.names(&[*node])
                )));
            }
            CommandPlan::node_fault(action, &selection_at(Some(*node), self.ui), self.snapshot)
        };
        let plans: Result<Vec<CommandPlan>, _> = nodes.iter().map(plan).collect();
        (!nodes.is_empty()).then(|| self.plan_entry(action, &nodes, CommandPlan::all_of(plans?)))
    }

    /// Offers a change of the links of one replica, or of those between several.
    fn network(&mut self, action: Action) -> Option<Offer> {
        let nodes = self.take_replicas();
        let snapshot = self.snapshot;
        let has_rest = self.has("rest");
        let ends = if has_rest || nodes.len() == 1 {
            snapshot.present_replicas()
        } else {
            nodes.clone()
        };
        let links = PickedLink::between(&nodes, &ends);
        let plan = match (action, &nodes[..]) {
            (_, []) => return None,
            (Action::MoreLatency | Action::LessLatency, [_, _, _, ..]) => Err(refusal(ONE_LINK)),
            (Action::Heal, _) => CommandPlan::restore_links(&links, snapshot),
            (Action::MoreLatency, _) => {
                CommandPlan::links_latency(&links, TurnDirection::Up, snapshot)
            }
            (Action::LessLatency, _) => {
                CommandPlan::links_latency(&links, TurnDirection::Down, snapshot)
            }
            (Action::CutOneWay, &[first, _]) => {
                // In "to lima from oslo", the sender comes last.
                let mut after_from = self.words.iter().skip_while(|word| !word.is_in("from"));
                let is_outgoing = after_from
                    .find_map(Word::replica)
                    .is_none_or(|node| node == first);
                let cut = if is_outgoing {
                    LinkCut::Outgoing
                } else {
                    LinkCut::Incoming
                };
                CommandPlan::cut_links(&links, cut, snapshot)
            }
            (Action::CutOneWay, _) => Err(refusal("name the sender and the receiver")),
            _ => return Some(self.partition(&nodes, has_rest)),
        };
        let named = if action == Action::Heal {
            &nodes[..]
        } else {
            &[]
        };
        Some(plan.and_then(|plan| self.plan_entry(action, named, plan)))
    }

    /// Offers a side for each group of names. If there are groups, and a replica is in none, only the
    /// links between the groups are cut. Two names are two groups.
    fn partition(&self, nodes: &[NodeId], has_rest: bool) -> Offer {
        let groups = self.words.split(|word| word.is_in("wall"));
        let groups = groups.map(|words| distinct(words.iter().filter_map(Word::replica)));
        let mut groups: Vec<Vec<NodeId>> = groups.filter(|group| !group.is_empty()).collect();
        if groups.concat().len() > nodes.len() {
            return Err(refusal("a replica can be on only one side"));
        }
        if let ([_], &[one, other], false) = (&groups[..], nodes, has_rest) {
            groups = vec![vec![one], vec![other]];
        }
        if groups.len() == 1 && nodes.len() > 2 && !has_rest {
            return Err(refusal(format!("{ONE_LINK}, or put | between the sides")));
        }
        let has_all = nodes.len() == self.snapshot.present_replicas().len();
        if groups.len() == 1 || has_all || has_rest {
            let plan = CommandPlan::new_sides(&groups, self.snapshot)?;
            return self.plan_entry(Action::Isolate, if has_all { &[] } else { nodes }, plan);
        }
        let mut links = PickedLink::between(nodes, nodes);
        links.retain(|link| {
            !groups
                .iter()
                .any(|it| it.contains(&link.from) && it.contains(&link.to))
        });
        self.plan_entry(
            Action::CutLink,
            &[],
            CommandPlan::cut_links(&links, LinkCut::Both, self.snapshot)?,
        )
    }

    fn plan_entry(&self, action: Action, nodes: &[NodeId], plan: CommandPlan) -> Offer {
        try_commands(&plan.commands, self.snapshot)?;
        let text = format!("After Enter: {}.", plan.confirmation);
        let choice = match (nodes, ListChoice::Plan(action, plan)) {
            (&[node], choice) => choice.at(node.into()),
            (_, choice) => choice,
        };
        Ok(self.named_entry(action, nodes, choice, text))
    }

    /// Offers `action` with its description, in which the replica has its name.
    fn action_at(&self, action: Action, target: Target) -> Offer {
        let node = target.replica.unwrap_or(self.ui.selection.replica);
        self.ui.try_action(action, node, self.snapshot)?;
        let doc = keys::entry(action).map_or_default(|entry| {
            (entry.short_docs().next()).unwrap_or_else(|| entry.doc.to_owned())
        });
        let text = doc.replace("the selected replica", &self.names(&[node]));
        let choice = ListChoice::Action(action).at(target);
        Ok(self.named_entry(action, target.replica.as_slice(), choice, text))
    }

    fn named_entry(
        &self,
        action: Action,
        nodes: &[NodeId],
        choice: ListChoice,
        text: String,
    ) -> ListEntry {
        let label = format!("{} {}", keys::name_of(action), self.names(nodes));
        ListEntry::new(choice, label.trim_end(), text)
    }

    fn names(&self, nodes: &[NodeId]) -> String {
        let view = &self.snapshot.view;
        join(nodes.iter().map(|node| view.replica_name(*node)), ", ")
    }
}

pub(super) fn wait_entry(time: &str) -> Offer {
    let span = parse_duration(time, "wait 3s").map_err(refusal)?;
    Ok(ListEntry::new(
        ListChoice::Wait(span),
        "wait",
        format!("Let {span} pass."),
    ))
}

/// Offers a read, a write or a delete with the fields of the prompt.
pub(super) fn operation_entry(
    action: Action,
    arguments: &Arguments<'_>,
    target: Target,
    ui: &Ui,
    snapshot: &Snapshot,
) -> Offer {
    if let Some(why) = program_obstacle(action, snapshot) {
        return Err(refusal(why));
    }
    let commands = arguments.commands(action, &selection_at(target.replica, ui), snapshot);
    let commands = commands.map_err(refusal)?;
    let text = operation_text(&commands, &arguments.words, snapshot);
    let place = target
        .replica
        .map_or("", |node| snapshot.view.replica_name(node));
    let subject = if arguments.words.is_empty() {
        place
    } else {
        &arguments.words
    };
    let label = format!("{} {subject}", keys::name_of(action));
    let choice = ListChoice::Submit(action, commands).at(target);
    Ok(ListEntry::new(choice, label.trim_end(), text))
}

/// Returns the selection as it is once the user has named a replica.
fn selection_at(node: Option<NodeId>, ui: &Ui) -> Selection {
    let mut selection = ui.selection.clone();
    selection.replica = node.unwrap_or(selection.replica);
    selection.is_routed &= node.is_none();
    selection
}
