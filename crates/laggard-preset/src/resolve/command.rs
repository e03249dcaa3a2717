//! The steps of a script that are commands: operations of clients, partitions, faults of replicas, clocks.

use std::collections::BTreeMap;

use laggard_sim::{
    ClientId, KeyId, MessageId, NodeId, SimDuration,
    action::{
        CausalContext, ClientOperation, Command, KeyOperation, LevelUsage, MessageFault,
        WritePrecondition,
    },
    data::{CrdtUpdate, Timestamp, Value, VersionVector},
    net::PartitionShape,
    protocol::actor,
    scenario::limits::MAX_KEYS,
};

use super::{PresetResolver, script::ScriptState};
use crate::{
    document::{DocumentPath, PathRef},
    file::{
        ConsistencyLevelConfig, DeleteStep, MessageFaultKind, MessageStep, PartitionConfig,
        PartitionStep, ReadStep, StepConfig, VersionPrecondition, WriteContext, WriteStep,
    },
    problem::quoted,
};

/// The fields that all operations share: client, replica, key, level.
pub(super) type OperationFields<'a> = (
    &'a Option<String>,
    &'a Option<String>,
    &'a str,
    Option<ConsistencyLevelConfig>,
);

/// The fields `context`, `if_absent` and `if_version` of a write or a delete.
type ContextFields<'a> = (
    Option<&'a WriteContext>,
    Option<bool>,
    Option<VersionPrecondition>,
);

impl PresetResolver<'_> {
    pub(super) fn command(
        &mut self,
        step: &StepConfig,
        state: &mut ScriptState,
        at: PathRef,
    ) -> Option<Command> {
        if let Some((fault, name)) = step.node_fault() {
            return Some(Command::Fault(
                fault,
                self.node(name, &at.key(fault.info().name)),
            ));
        }
        Some(match step {
            StepConfig {
                write: Some(write), ..
            } => self.write(write, &at.key("write")),
            StepConfig {
                delete: Some(delete),
                ..
            } => self.delete(delete, &at.key("delete")),
            StepConfig {
                increment: Some(change),
                ..
            } => self.update_counter(change, CrdtUpdate::Increment, &at.key("increment")),
            StepConfig {
                decrement: Some(change),
                ..
            } => self.update_counter(change, CrdtUpdate::Decrement, &at.key("decrement")),
            StepConfig {
                add: Some(element), ..
            } => self.update_set(element, CrdtUpdate::Add, &at.key("add")),
            StepConfig {
                remove: Some(element),
                ..
            } => self.update_set(element, CrdtUpdate::Remove, &at.key("remove")),
            StepConfig {
                join: Some(client), ..
            } => Command::Join(self.add_client(client, &at.key("join"))?),
            StepConfig {
                leave: Some(name), ..
            } => {
                let client = self.present_client(name, &at.key("leave"));
                self.departed.insert(client);
                Command::Leave(client)
            }
            StepConfig {
                new_key: Some(name),
                ..
            } => Command::AddKey(name.as_str().into()),
            StepConfig {
                partition: Some(PartitionStep::Groups(groups)),
                ..
            } => Command::Partition {
                name: None,
                shape: self.groups(groups, &at.key("partition")),
            },
            StepConfig {
                partition: Some(PartitionStep::Described(partition)),
                ..
            } => self.partition(partition, &at.key("partition")),
            StepConfig {
                isolate: Some(name),
                ..
            } => {
                let shape = PartitionShape::Isolate(self.node(name, &at.key("isolate")));
                Command::Partition {
                    name: Some(name.as_str().into()),
                    shape,
                }
            }
            StepConfig {
                cut: Some(partition),
                ..
            } => self.partition(partition, &at.key("cut")),
            StepConfig {
                heal: Some(name), ..
            } => self.heal(name, &at.key("heal")),
            StepConfig {
                repair: Some(name), ..
            } => self.repair(name, &at.key("repair")),
            StepConfig {
                skew: Some(skew), ..
            } => self.skew_clock(skew, state, &at.key("skew")),
            StepConfig {
                message: Some(message),
                ..
            } => self.message(message, &at.key("message")),
            StepConfig {
                promote: Some(promote),
                ..
            } => self.promote(promote, &at.key("promote")),
            StepConfig {
                admin: Some(admin), ..
            } => self.admin(admin, &at.key("admin")),
            StepConfig {
                workload: Some(switch),
                ..
            } => self.switch_workload(*switch, state, &at.key("workload")),
            _ => return None,
        })
    }

    fn repair(&mut self, name: &str, at: PathRef) -> Command {
        if !self.settings.protocol.has_no_leader() {
            let message = "replicas follow one order of writes here: nothing is repaired by hand";
            self.add_error(
                at,
                message,
                "remove the step: a replica that was away catches up by itself",
            );
        }
        Command::Repair((name != "all").then(|| self.node(name, at)))
    }

    fn write(&mut self, write: &WriteStep, at: PathRef) -> Command {
        self.require_register(&write.key, "written", at);
        let value = self.value(&write.value, &at.key("value"));
        let context = self.causal_context(
            (write.context.as_ref(), write.if_absent, write.if_version),
            at,
        );
        let stamp = write
            .stamp
            .map(|stamp| Timestamp::at(self.offset(stamp, &at.key("stamp"))));
        let fields = (&write.by, &write.at, &*write.key, write.level);
        let action = KeyOperation::Write {
            value,
            context,
            stamp,
        };
        let operation = self.operation(fields, action, at);
        let wait = write
            .wait
            .as_ref()
            .map(|wait| self.wait(wait, &at.key("wait")));
        Command::Submit(ClientOperation { wait, ..operation })
    }

    fn causal_context(&mut self, fields: ContextFields, at: PathRef) -> CausalContext {
        match fields {
            (_, Some(true), _) => {
                self.conditional_write(WritePrecondition::Absent, &at.key("if_absent"))
            }
            (_, _, Some(version)) => self.conditional_write(version.0, &at.key("if_version")),
            (Some(WriteContext::Vector(vector)), ..) => {
                self.vector_context(vector, &at.key("context"))
            }
            (Some(WriteContext::Word(context)), ..) => context.clone(),
            (None, ..) => CausalContext::default(),
        }
    }

    /// A version vector by the names of the screen: `ams`, and `ams#2` for the second disk of ams.
    fn vector_context(&mut self, vector: &BTreeMap<String, u32>, at: PathRef) -> CausalContext {
        let nodes = self.replica_count();
        let entry = |(name, count): (&String, &u32)| {
            let (name, disk) = name
                .split_once('#')
                .map_or((&**name, Some(1)), |(name, disk)| (name, disk.parse().ok()));
            let node = self.node(name, at);
            let Some(disk @ 1..) = disk else {
                let help = "write ams#2 for what ams wrote on its second disk";
                self.add_error(at, "a disk has a number from 1", help);
                return (node, *count);
            };
            (actor(node, nodes, disk - 1), *count)
        };
        CausalContext::Vector(VersionVector::from_entries(
            vector.iter().map(entry).collect::<Vec<_>>(),
        ))
    }

    pub(super) fn read(&mut self, read: &ReadStep, at: PathRef) -> Command {
        Command::Submit(self.operation(
            (&read.by, &read.at, &read.key, read.level),
            KeyOperation::Read,
            at,
        ))
    }

    fn delete(&mut self, delete: &DeleteStep, at: PathRef) -> Command {
        self.require_register(&delete.key, "deleted", at);
        let fields = (&delete.by, &delete.at, &*delete.key, delete.level);
        let context = self.causal_context(
            (delete.context.as_ref(), delete.if_absent, delete.if_version),
            at,
        );
        let action = KeyOperation::Write {
            value: Value::Tombstone,
            context,
            stamp: None,
        };
        Command::Submit(self.operation(fields, action, at))
    }

    pub(super) fn operation(
        &mut self,
        fields: OperationFields,
        action: KeyOperation,
        at: PathRef,
    ) -> ClientOperation {
        let (client, replica, key, level) = fields;
        let used = if action == KeyOperation::Read {
            LevelUsage::Read
        } else {
            LevelUsage::Write
        };
        ClientOperation {
            client: client
                .as_deref()
                .map_or(ClientId(0), |name| self.present_client(name, &at.key("by"))),
            node: replica
                .as_deref()
                .map(|name| self.node(name, &at.key("at"))),
            // A script declares its keys, but the solution of a goal does not. Too many keys are reported elsewhere.
            key: if self.keys.list().len() < MAX_KEYS {
                self.key(key, &at.key("key"))
            } else {
                self.keys.find(key).map_or(KeyId(0), KeyId::at)
            },
            action,
            level: level.map(|level| self.level(level, used, &at.key("level"))),
            wait: None,
        }
    }

    fn groups(&mut self, groups: &[Vec<String>], at: PathRef) -> PartitionShape {
        let mut sides: Vec<Vec<NodeId>> = Vec::new();
        let mut seen: BTreeMap<NodeId, DocumentPath> = BTreeMap::new();
        let mut unknown_names = 0;
        for (index, names) in groups.iter().enumerate() {
            let at = at.index(index);
            if names.is_empty() {
                self.add_error(
                    &at,
                    "this group is empty",
                    "name its replicas or zones, or remove it",
                );
            }
            let mut side = Vec::new();
            for (index, name) in names.iter().enumerate() {
                let at = at.index(index);
                let Some(nodes) = self.nodes_named(name, &at) else {
                    unknown_names += 1;
                    continue;
                };
                if let Some((node, first)) =
                    nodes.iter().find_map(|node| Some((*node, seen.get(node)?)))
                {
                    let message = format!(
                        "{} is in a group already",
                        quoted(&self.replicas.list()[node.index()])
                    );
                    let help = "a replica can only be on one side of a partition";
                    self.add_related_error(&at, message, help, (first, "here"));
                    continue;
                }
                seen.extend(nodes.iter().map(|node| (*node, at.path())));
                side.extend(nodes);
            }
            sides.push(side);
        }
        let has_others = seen.len() < self.replicas.list().len();
        let side_count =
            sides.iter().filter(|side| !side.is_empty()).count() + usize::from(has_others);
        if unknown_names == 0 && side_count < 2 {
            let help = "name two groups, or one that leaves some replicas out";
            self.add_error(at, "this partition separates nobody", help);
        }
        PartitionShape::Groups(sides)
    }

    fn message(&mut self, message: &MessageStep, at: PathRef) -> Command {
        let number = u32::try_from(message.number).unwrap_or_else(|_| {
            let help = "look its number up in a trace";
            self.add_error(&at.key("number"), "no run sends that many messages", help);
            0
        });
        let by = message
            .by
            .map(|by| self.nonzero_span(by, "a delay", &at.key("by")));
        if by.is_some() && message.fault != MessageFaultKind::Delay {
            self.add_error(
                &at.key("by"),
                "only a delay takes a time",
                "write `do: delay`, or leave it out",
            );
        }
        let fault = match message.fault {
            MessageFaultKind::Deliver => MessageFault::Deliver,
            MessageFaultKind::Drop => MessageFault::Drop,
            MessageFaultKind::Duplicate => MessageFault::Duplicate,
            MessageFaultKind::Hold => MessageFault::Hold,
            MessageFaultKind::Delay => MessageFault::Delay(by.unwrap_or(SimDuration::secs(1))),
        };
        Command::Message {
            id: MessageId(number),
            fault,
        }
    }

    fn partition(&mut self, partition: &PartitionConfig, at: PathRef) -> Command {
        if let Some(name) = &partition.name {
            let named_at = at.key("name");
            self.check_name("partition", name, &named_at);
            if name == "all" {
                let help = "`heal: all` means every partition: use another name";
                self.add_error(&named_at, "a partition cannot be called `all`", help);
            }
        }
        let shape = if let Some(groups) = &partition.groups {
            self.groups(groups, &at.key("groups"))
        } else if let Some(name) = &partition.around {
            PartitionShape::Isolate(self.node(name, &at.key("around")))
        } else {
            self.link_partition(partition, at)
        };
        Command::Partition {
            name: partition.name.as_deref().map(Into::into),
            shape,
        }
    }

    fn link_partition(&mut self, partition: &PartitionConfig, at: PathRef) -> PartitionShape {
        let both = at.key("between");
        let name = |end: &Option<String>| end.clone().unwrap_or_default();
        let (names, paths) = match &partition.between {
            Some(names) => (names.clone(), [both.index(0), both.index(1)]),
            None => (
                [name(&partition.from), name(&partition.to)],
                [at.key("from"), at.key("to")],
            ),
        };
        let [from, to] = [0, 1].map(|end| self.node(&names[end], &paths[end]));
        if names[0] == names[1] {
            self.reject_self_link(&names[0], &paths[1]);
        }
        if partition.between.is_some() {
            PartitionShape::Link(from, to)
        } else {
            PartitionShape::OneWay { from, to }
        }
    }
}
