//! Turns a phrase that has been understood into an entry of the search, which acts on the replicas
//! and with the value that the phrase names.

use laggard_live::{Snapshot, sentences::Refusal};
use laggard_preset::settings::cluster::REPLICAS;
use laggard_sim::{LinkCut, NodeId, action::NodeStatus};
use laggard_support::{distinct, text::join};

use super::search::try_commands;
use crate::tui::{
    keys::{self, Action},
    phrases::{Reading, Word, WordKind},
    settings::TurnDirection,
    state::{
        CommandPlan, ListChoice, ListEntry, PickedLink, Prompt, PromptKind, Selection, Sides, Ui,
        refusal, search,
    },
    word_search::{MatchRank, Query},
};

/// The words that stand between the sides of a partition. A bar is read as a slash.
const WALLS: &str = "/ from vs versus against";

type Offer = Result<ListEntry, Refusal>;

/// A phrase, and the run that it is about.
struct Wish<'a> {
    ui: &'a Ui,
    snapshot: &'a Snapshot,
    words: &'a [Word],
    reading: &'a Reading<'a>,
    /// The replicas that the phrase names.
    nodes: Vec<NodeId>,
}

impl Ui {
    /// Returns the entry for the first meaning of `reading` that the run allows, or else the one
    /// that says why it allows none.
    pub(super) fn wish_entry(
        &self,
        reading: &Reading<'_>,
        words: &[Word],
        index: &[ListEntry],
        snapshot: &Snapshot,
    ) -> Option<ListEntry> {
        let wish = Wish {
            ui: self,
            snapshot,
            words,
            reading,
            nodes: distinct(words.iter().filter_map(Word::replica)),
        };
        let entries = reading
            .means
            .iter()
            .filter_map(|name| wish.entry(name, index));
        // A guess must not cost the user the run, and "reset lima" is not about the whole run.
        let is_about_run =
            wish.nodes.is_empty() && reading.rest.iter().all(|it| it.is_in_group("run"));
        let entries = entries.filter(|entry| match entry.choice {
            _ if !entry.choice.leaves_run() => true,
            ListChoice::Action(_) => is_about_run,
            _ => reading.is_certain,
        });
        entries.min_by_key(|entry| {
            matches!(
                entry.choice,
                ListChoice::Refused(_) | ListChoice::Unavailable(_)
            )
        })
    }
}

impl Wish<'_> {
    fn entry(&self, name: &str, index: &[ListEntry]) -> Option<ListEntry> {
        if name == "term" {
            if self.reading.rest.is_empty() {
                return None;
            }
            let query = Query::new(&join(self.reading.rest.iter().map(|word| &word.text), " "));
            let is_named = |entry: &&ListEntry| {
                (entry.match_rank(&query)).is_some_and(|rank| rank <= MatchRank::WithoutFillers)
            };
            let mut terms = index.iter().filter(|entry| entry.term().is_some());
            return terms.find(is_named).cloned();
        }
        let offer = if let Some(action) = keys::named(name) {
            let Some(offer) = self.offer(action) else {
                // The actions come first in the index.
                return index.iter().find(|entry| entry.label == name).cloned();
            };
            offer
        } else if let Some(offer) = self.ui.typed_setting_entry(name, index, self.snapshot) {
            offer
        } else {
            let query = Query::new(name);
            let found = &index[*search(index, name).first()?];
            let is_named = found.is_meant_by(&query, found.match_rank(&query)?);
            return (is_named && found.preset().is_none()).then(|| found.clone());
        };
        Some(offer.unwrap_or_else(|why| {
            let text = format!("not now: {why}");
            ListEntry::new(ListChoice::Refused(why), name, text)
        }))
    }

    /// Returns `action` with what the phrase adds to it, or `None` if it adds nothing.
    fn offer(&self, action: Action) -> Option<Offer> {
        use Action::{
            AddReplica, Crash, CutLink, Delete, Destroy, Explain, Freeze, Heal, Inspect, Isolate,
            LessLatency, MoreLatency, Pick, Promote, Read, RemoveReplica, RepairNow,
            ReplaceReplica, Restart, SkewClock, Stop, Write, WriteTyped,
        };
        if let Some(offer) = self.typed_operation(action) {
            return Some(offer);
        }
        let plan = match (action, &self.nodes[..]) {
            (AddReplica, _) => return self.larger_cluster(),
            (Restart, []) => return self.restart_all(),
            (_, []) => return None,
            (Isolate, _) => self.partition(),
            (Heal, &[node]) if Sides::of(self.snapshot).side_of(node).len() == 1 => {
                CommandPlan::change_side(node, false, self.snapshot)
            }
            (CutLink, &[from, to]) => return Some(self.cut_link(PickedLink { from, to })),
            (MoreLatency | LessLatency, _) => return Some(self.turn_links(action)),
            (Crash | Stop | Restart | Destroy | Freeze, [_, _, ..]) => {
                self.faults(action, &self.nodes)
            }
            (Pick(_), &[node]) => {
                let text = format!("Pick {}.", self.names(&[node]));
                return Some(Ok(self.named_entry(
                    action,
                    &[node],
                    ListChoice::Replica(node),
                    text,
                )));
            }
            (
                Write | WriteTyped | Read | Delete | Crash | Stop | Restart | Destroy | Freeze
                | RepairNow | Promote | RemoveReplica | ReplaceReplica | SkewClock | Explain
                | Inspect,
                &[node, ..],
            ) => {
                return Some(self.action_at(action, node));
            }
            _ => return None,
        };
        Some(plan.and_then(|plan| {
            let text = format!("After Enter: {}.", plan.confirmation);
            // Sides that have every replica isolate none of them.
            let has_all = self.nodes.len() == self.snapshot.present_replicas().len();
            let named = if action == Isolate && has_all {
                &[][..]
            } else {
                &self.nodes
            };
            self.plan_entry(action, named, plan, text)
        }))
    }

    /// Returns a read or a write for which the phrase names a value, a key or a client.
    fn typed_operation(&self, action: Action) -> Option<Offer> {
        let value = join(self.reading.value.iter().map(|word| &word.text), " ");
        let mut key = &*self.snapshot.view.keys[self.snapshot.focus.key.index()];
        let mut fields = String::new();
        for word in self.words {
            match &word.kind {
                WordKind::Key(name) if name != key => {
                    key = name;
                    fields.extend([" key=", name]);
                }
                WordKind::Client(name) => fields.extend([" by=", name]),
                _ => {}
            }
        }
        let (kind, label, what) = match action {
            Action::Write if !value.is_empty() => (
                PromptKind::Write,
                format!("write {value}"),
                format!("Write {value} to {key}"),
            ),
            Action::Read if !fields.is_empty() => {
                (PromptKind::Read, "read".to_owned(), format!("Read {key}"))
            }
            _ => return None,
        };
        let node = self.nodes.first().copied();
        let place = node.or(self.ui.selection.target());
        let text =
            what + &place.map_or_default(|node| format!(" at {}", self.names(&[node]))) + ".";
        let line = value + &fields;
        let selection = self.selection_at(node.unwrap_or(self.ui.selection.replica));
        if let Err(why) = Prompt::new(kind, line.clone()).effects(&selection, self.snapshot) {
            return Some(Err(refusal(why)));
        }
        let choice = match (node, ListChoice::Prompt(kind, line)) {
            (Some(node), choice) => ListChoice::At(node, Box::new(choice)),
            (None, choice) => choice,
        };
        Some(Ok(ListEntry::new(choice, label, text)))
    }

    /// Offers a larger cluster for several new replicas, because only one can join at a time.
    fn larger_cluster(&self) -> Option<Offer> {
        let count: u16 = self.words.iter().find_map(Word::number)?.parse().ok()?;
        let size = self.snapshot.present_replicas().len() + usize::from(count);
        (count > 1).then(|| (self.ui).value_entry(&REPLICAS, size.to_string(), self.snapshot))
    }

    /// Offers to restart the replicas that are not up, unless the selected one is the only one.
    fn restart_all(&self) -> Option<Offer> {
        let mut nodes = self.snapshot.present_replicas();
        nodes.retain(|node| self.snapshot.view.replica(*node).status != NodeStatus::Up);
        if nodes.iter().all(|node| *node == self.ui.selection.replica) {
            return None;
        }
        Some(self.faults(Action::Restart, &nodes).and_then(|plan| {
            let text = format!("Restart {}.", self.names(&nodes));
            self.plan_entry(Action::Restart, &nodes, plan, text)
        }))
    }

    fn faults(&self, action: Action, nodes: &[NodeId]) -> Result<CommandPlan, Refusal> {
        let plan = |node: &NodeId| {
            CommandPlan::node_fault(action, &self.selection_at(*node), self.snapshot)
        };
        let plans: Vec<CommandPlan> = nodes.iter().map(plan).collect::<Result<_, _>>()?;
        Ok(CommandPlan {
            confirmation: join(plans.iter().map(|plan| &plan.confirmation), "; "),
            commands: plans.into_iter().flat_map(|plan| plan.commands).collect(),
        })
    }

    /// Plans a side for each group of names. In "lima from oslo", the others stay with oslo.
    fn partition(&self) -> Result<CommandPlan, Refusal> {
        let groups = self.words.split(|word| word.is_one_of(WALLS));
        let mut groups: Vec<Vec<NodeId>> = groups
            .map(|words| words.iter().filter_map(Word::replica).collect())
            .collect();
        groups.retain(|group| !group.is_empty());
        if groups.len() > 1 && self.nodes.len() < self.snapshot.present_replicas().len() {
            groups.pop();
        }
        let before = Sides::of(self.snapshot);
        let sides = (groups.iter()).fold(before.clone(), |sides, group| sides.with_new_side(group));
        if sides == before {
            return Err(refusal("the replicas already have these sides"));
        }
        CommandPlan::sides(&sides, self.nodes[0], self.snapshot)
    }

    fn cut_link(&self, link: PickedLink) -> Offer {
        let name = link.name(self.snapshot);
        if self.snapshot.view.link_cut(link.from, link.to) == LinkCut::Both {
            return Err(refusal(format!("{name} is already cut")));
        }
        let plan = CommandPlan::toggle_link(link, self.snapshot);
        self.plan_entry(Action::CutLink, &[], plan, format!("Cut {name}."))
    }

    /// Changes the latency of the link between two named replicas, or of all links of one.
    fn turn_links(&self, action: Action) -> Offer {
        let (direction, verb) = match action {
            Action::MoreLatency => (TurnDirection::Up, "More"),
            _ => (TurnDirection::Down, "Less"),
        };
        let from = self.nodes[0];
        let mut ends = self.snapshot.present_replicas();
        ends.retain(|to| *to != from && (self.nodes.len() == 1 || self.nodes.contains(to)));
        let links = match ends[..] {
            [] => return Err(Refusal::SingleReplica),
            [to] => PickedLink { from, to }.name(self.snapshot),
            _ if self.nodes.len() == 1 => format!("every link of {}", self.names(&[from])),
            _ => format!(
                "the links from {} to {}",
                self.names(&[from]),
                self.names(&ends)
            ),
        };
        let mut commands = Vec::new();
        for to in ends {
            let plan = CommandPlan::link_latency(PickedLink { from, to }, direction, self.snapshot);
            commands.extend(plan?.commands);
        }
        let text = format!("{verb} latency on {links}");
        let plan = CommandPlan {
            commands,
            confirmation: text.to_lowercase(),
        };
        self.plan_entry(action, &[], plan, text + ".")
    }

    fn plan_entry(
        &self,
        action: Action,
        nodes: &[NodeId],
        plan: CommandPlan,
        text: String,
    ) -> Offer {
        try_commands(&plan.commands, self.snapshot)?;
        let choice = match (nodes, ListChoice::Plan(action, plan)) {
            (&[node], choice) => ListChoice::At(node, Box::new(choice)),
            (_, choice) => choice,
        };
        Ok(self.named_entry(action, nodes, choice, text))
    }

    /// Offers `action` with its description, in which the replica has its name.
    fn action_at(&self, action: Action, node: NodeId) -> Offer {
        self.ui.try_action(action, node, self.snapshot)?;
        let doc = keys::entry(action).map_or_default(|entry| {
            (entry.short_docs().next()).unwrap_or_else(|| entry.doc.to_owned())
        });
        let text = doc.replace("the selected replica", &self.names(&[node]));
        let choice = ListChoice::At(node, Box::new(ListChoice::Action(action)));
        Ok(self.named_entry(action, &[node], choice, text))
    }

    fn named_entry(
        &self,
        action: Action,
        nodes: &[NodeId],
        choice: ListChoice,
        text: String,
    ) -> ListEntry {
        let name = keys::entry(action).map_or("", |entry| entry.name);
        let label = format!("{name} {}", self.names(nodes));
        ListEntry::new(choice, label.trim_end(), text)
    }

    fn names(&self, nodes: &[NodeId]) -> String {
        join(
            nodes
                .iter()
                .map(|node| self.snapshot.view.replica_name(*node)),
            ", ",
        )
    }

    fn selection_at(&self, node: NodeId) -> Selection {
        let mut selection = self.ui.selection.clone();
        selection.replica = node;
        selection
    }
}
