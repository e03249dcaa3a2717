//! Resolves the section `data`, and checks that each operation suits the kind of its key.

use std::collections::BTreeMap;

use laggard_sim::{
    KeyId, SharedSort,
    action::{Command, KeyOperation},
    data::{ConflictResolution, CrdtUpdate, RevisionPath, Value, ValueKind},
    scenario::{
        DataFeature,
        limits::{MAX_AMOUNT, MAX_ELEMENTS},
    },
};

use super::{PresetResolver, command::OperationFields};
use crate::{
    document::{BorrowedPath, PathRef},
    file::{CounterStep, InitialValue, SetElementStep, TypedInitialValue, VersionVectorKind},
    problem::quoted,
    stand_ins,
};

impl PresetResolver<'_> {
    /// Returns the initial values in the order of the key ids, and records the kind of each key.
    pub(super) fn initial_values(
        &mut self,
        data: &BTreeMap<String, InitialValue>,
        at: PathRef,
    ) -> Vec<(KeyId, Value)> {
        let mut kinds = vec![ValueKind::Value; self.keys.list().len()];
        let mut initial: Vec<(KeyId, Value)> = Vec::new();
        for (name, datum) in data {
            let at = at.key(name);
            let (kind, value) = match datum {
                InitialValue::Plain(literal) => (ValueKind::Value, self.value(literal, &at)),
                InitialValue::OfKind(of_kind) => self.typed_value(of_kind, &at),
            };
            let Some(key) = self.keys.find(name) else {
                continue;
            };
            self.check_kind(kind, &at);
            kinds[key] = kind;
            initial.push((KeyId::at(key), value));
        }
        initial.shared_sort_by_key(|(key, _)| *key);

        // The table of kinds stays empty if all keys hold plain values.
        if kinds.iter().any(|kind| *kind != ValueKind::Value) {
            self.settings.kinds = kinds.into();
        }
        initial
    }

    /// Reports a kind of key that the system or the protocol cannot hold.
    fn check_kind(&mut self, kind: ValueKind, at: PathRef) {
        if self.rejects_feature(DataFeature::of_kind(kind), at) {
            return;
        }
        let level = self.settings.write_level;
        self.rejects_feature(DataFeature::of_write_level(level, &[kind]), at);
        if self.settings.regions().is_some() && kind != ValueKind::Value {
            let message = "counters and sets are not modelled under `multi_region`, which DynamoDB and Cosmos DB use";
            self.add_error(at, message, stand_ins::DATA_TYPE_IN_REGIONS);
        }
    }

    fn typed_value(&mut self, of_kind: &TypedInitialValue, at: PathRef) -> (ValueKind, Value) {
        let TypedInitialValue {
            counter,
            g_counter,
            set,
            register,
            policy,
            versions,
        } = of_kind;
        if let Some(start) = counter {
            let start = self.counter_amount(*start, &at.key("counter"));
            (ValueKind::Counter, Value::Number(start.into()))
        } else if let Some(start) = g_counter {
            let start = self.counter_amount(*start, &at.key("g_counter"));
            (ValueKind::GrowCounter, Value::Number(start.into()))
        } else if let Some(elements) = set {
            let at = at.key("set");
            let elements = self.up_to(elements, MAX_ELEMENTS, "elements", &at);
            let elements: Vec<Value> = elements
                .map(|(index, element)| self.value(element, &at.index(index)))
                .collect();
            (ValueKind::Set, Value::set(elements))
        } else {
            let value = register
                .as_ref()
                .map(|literal| self.value(literal, &at.key("register")));
            let kind = match policy {
                Some(policy) => ValueKind::Register(self.register_policy(*policy, *versions, at)),
                None => ValueKind::Value,
            };
            (kind, value.unwrap_or(Value::Tombstone))
        }
    }

    /// Combines the `policy` of a register with the register's own `versions`, or else with the
    /// cluster's `versions`.
    fn register_policy(
        &mut self,
        policy: ConflictResolution,
        versions: Option<VersionVectorKind>,
        at: PathRef,
    ) -> ConflictResolution {
        let Some(versions) = versions else {
            return self.with_sibling_tracking(policy);
        };
        if policy != ConflictResolution::Siblings {
            let message = "there are no siblings to tell apart";
            let help = "write `policy: siblings`, or leave `versions` out";
            self.add_error(&at.key("versions"), message, help);
            return policy;
        }
        match versions {
            VersionVectorKind::Vector => ConflictResolution::VectorSiblings,
            VersionVectorKind::Dotted => ConflictResolution::Siblings,
        }
    }

    /// Returns `policy`, except that `Siblings` becomes `VectorSiblings` if the cluster has
    /// `versions: {kind: vector}`.
    pub(super) fn with_sibling_tracking(&self, policy: ConflictResolution) -> ConflictResolution {
        let has_one_vector = self.settings.protocol.has_no_leader()
            && self
                .versions
                .is_some_and(|versions| versions.kind == Some(VersionVectorKind::Vector));
        if has_one_vector && policy == ConflictResolution::Siblings {
            ConflictResolution::VectorSiblings
        } else {
            policy
        }
    }

    fn counter_amount(&mut self, amount: u64, at: PathRef) -> u32 {
        if let Ok(amount) = u32::try_from(amount)
            && amount <= MAX_AMOUNT
        {
            return amount;
        }
        self.add_error(at, "this amount is too large", "the maximum is 1000000000");
        1
    }

    pub(super) fn update_counter(
        &mut self,
        change: &CounterStep,
        update: fn(u32) -> CrdtUpdate,
        at: PathRef,
    ) -> Command {
        let amount_at = at.key("amount");
        if change.amount == Some(0) {
            self.add_error(&amount_at, "by 0 nothing changes", "write 1 or more");
        }
        let amount = self.counter_amount(change.amount.unwrap_or(1), &amount_at);
        let fields = OperationFields {
            client: change.by.as_deref(),
            replica: change.at.as_deref(),
            key: &change.key,
            level: change.level,
            cache: change.cache.as_deref(),
        };
        self.update(fields, update(amount.max(1)), at)
    }

    pub(super) fn update_set(
        &mut self,
        element: &SetElementStep,
        update: fn(Value) -> CrdtUpdate,
        at: PathRef,
    ) -> Command {
        let update = update(self.value(&element.value, &at.key("value")));
        let fields = OperationFields {
            client: element.by.as_deref(),
            replica: element.at.as_deref(),
            key: &element.key,
            level: element.level,
            cache: element.cache.as_deref(),
        };
        self.update(fields, update, at)
    }

    fn update(&mut self, fields: OperationFields<'_>, update: CrdtUpdate, at: PathRef) -> Command {
        let name = fields.key;
        let kind = self.kind(name);
        if !kind.supports(&update) {
            let make_it = |kind: &str| format!("make it one: `data: {{{name}: {{{kind}}}}}`");
            let (complaint, help) = match (kind, &update) {
                (ValueKind::GrowCounter, CrdtUpdate::Decrement(_)) => (
                    "only grows: it cannot be decremented",
                    "make it a `counter`".to_owned(),
                ),
                (_, CrdtUpdate::Increment(_) | CrdtUpdate::Decrement(_)) => {
                    ("is not a counter", make_it("counter: 0"))
                }
                (_, CrdtUpdate::Add(_) | CrdtUpdate::Remove(_)) => {
                    ("is not a set", make_it("set: []"))
                }
            };
            self.add_error(
                &at.key("key"),
                format!("{} {complaint}", quoted(name)),
                help,
            );
        }
        let operation = self.operation(fields, KeyOperation::Update(update), at);
        if let Some(level) = operation.level {
            self.rejects_feature(
                DataFeature::of_write_level(level, &[kind]),
                &at.key("level"),
            );
        }
        Command::Submit(operation)
    }

    /// Reports an error if `key` is a counter or a set. `participle` is "written" or "deleted".
    pub(super) fn require_register(&mut self, key: &str, participle: &str, at: PathRef) {
        let kind = self.kind(key);
        let help = match kind {
            ValueKind::Value | ValueKind::Register(_) => return,
            ValueKind::GrowCounter => "use `increment`",
            ValueKind::Counter => "use `increment` or `decrement`",
            ValueKind::Set => "use `add` or `remove`",
        };
        let message = format!(
            "{} is a {}: it cannot be {participle}",
            quoted(key),
            kind.name()
        );
        self.add_error(&at.key("key"), message, help);
    }

    fn kind(&self, key: &str) -> ValueKind {
        self.keys
            .find(key)
            .map_or_default(|key| self.settings.kind(KeyId::at(key)))
    }

    /// Reports `versions: {kind: vector}` if no key keeps siblings. Also reports a `truncate_at`
    /// that is too low for `conflicts: winner`.
    pub(super) fn check_sibling_tracking(&mut self) {
        let cluster = BorrowedPath::Root.key("cluster");
        let at = cluster.key("versions");
        let conflicts = self.settings.conflicts;
        let vector = ConflictResolution::VectorSiblings;
        let is_used =
            conflicts == vector || self.settings.kinds.contains(&ValueKind::Register(vector));
        if self.with_sibling_tracking(ConflictResolution::Siblings) == vector && !is_used {
            let help = "write `conflicts: siblings` beside `versions`";
            self.add_error(
                &at.key("kind"),
                "one vector for all siblings is set, but siblings are not kept",
                help,
            );
        }
        let limit = self.settings.truncate_at;
        if conflicts.keeps_revisions() && limit.is_some_and(|limit| limit < RevisionPath::MIN_LIMIT)
        {
            let message = "a history needs a revision and its parent";
            let help = "write 2 or more; CouchDB keeps 1000";
            self.add_error(&at.key("truncate_at"), message, help);
        }
    }
}
