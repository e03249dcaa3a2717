//! The state of the resolver, and the checks of names and quantities that all sections share.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_sim::{
    ClientId, KeyId, NodeId, SimDuration,
    action::{ClientSpec, ClusterSettings, ErrorText, WritePropagation},
    data::Value,
    scenario::{
        DatabaseSystem, RingRange,
        limits::{MAX_NAME_LENGTH, MAX_SPAN, MAX_VALUE_LENGTH},
    },
    units::{SignedDuration, group_digits, write_duration},
};

use crate::{
    document::{DocumentPath, PathRef},
    file::{Literal, VersionVectorConfig},
    problem::{ErrorCollector, RelatedRange, quoted, suggestion},
    span_rule::{SpanError, SpanRule},
};

/// The timeout of a client if the preset states none.
const DEFAULT_TIMEOUT: SimDuration = SimDuration::secs(2);

/// Turns a preset into a [`Scenario`](laggard_sim::scenario::Scenario), section by section.
///
/// Most methods take `at`, the path of the value that they check, so that errors can point at it. A
/// parameter `what` is the noun by which an error refers to that value.
pub(crate) struct PresetResolver<'a> {
    pub(crate) report: ErrorCollector<'a>,
    pub(crate) replicas: NameTable,
    /// The number of replicas before the script adds any.
    pub(super) founders: usize,
    pub(crate) system: Option<DatabaseSystem>,
    pub(crate) zones: BTreeMap<Arc<str>, Vec<NodeId>>,
    pub(super) tokens: TakenTokens,
    /// All clients so far, including the clients that have left.
    pub(super) clients: NameTable,
    /// The clients that exist before the script adds any.
    pub(super) declared_clients: Vec<ClientSpec>,
    /// The clients that have left. If a new client reuses a name, the name refers to the new one.
    pub(super) departed: BTreeSet<ClientId>,
    /// The path at which each client's name is declared.
    pub(super) client_name_paths: BTreeMap<String, DocumentPath>,
    pub(crate) keys: NameTable,
    /// The names in `cache.instances`.
    pub(super) caches: NameTable,
    pub(super) cache_layout: CacheLayout,
    /// Partitions that some step of the script names.
    pub(super) partitions: NameTable,
    /// The settings at the current step of the script. A step may change N, which limits later
    /// levels.
    pub(crate) settings: ClusterSettings,
    pub(super) has_workload: bool,
    /// The setting `cluster.versions`, which only the leaderless protocol uses.
    pub(crate) versions: Option<VersionVectorConfig>,
}

/// What the names of caches stand for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CacheLayout {
    /// The preset says `cache: off`. Its clients may still name caches, as after `--set cache=off`.
    Off,
    /// Each declared name stands for the only cache.
    Shared,
    Separate,
}

/// The written tokens at the current step of the script. Only the run knows the token of a replica
/// that has joined without `tokens`.
#[derive(Debug, Clone, Default)]
pub(super) struct TakenTokens {
    /// `None` unless the preset has a token map.
    pub(super) range: Option<RingRange>,
    /// The owner of each token of each ring. A ring is named by its zone, if each zone has one.
    pub(super) rings: BTreeMap<Option<String>, BTreeMap<i64, NodeId>>,
}

/// The items of a list, each with its index.
pub(super) type NumberedItems<'a, T> = std::iter::Enumerate<std::slice::Iter<'a, T>>;

/// A protocol's section under `cluster.replication` in a preset.
pub(crate) trait ProtocolConfig {
    /// Applies the section to the resolver's settings. Before this call, those settings have a copy
    /// of every key on every replica.
    ///
    /// If the protocol never has conflicts, returns the error that the caller reports when the
    /// preset sets `conflicts`.
    fn apply_to(&self, resolver: &mut PresetResolver<'_>, at: PathRef) -> Option<ErrorText>;
}

/// Assigns consecutive indices to names, in the order of their declaration.
#[derive(Debug, Clone, Default)]
pub(crate) struct NameTable {
    list: Vec<Arc<str>>,
    index: BTreeMap<Arc<str>, usize>,
}

/// Whether a text may contain line breaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LineMode {
    One,
    Many,
}

impl TakenTokens {
    /// Frees the tokens of a replica that leaves.
    pub(super) fn release(&mut self, node: NodeId) {
        for ring in self.rings.values_mut() {
            ring.retain(|_, owner| *owner != node);
        }
    }
}

impl NameTable {
    pub(super) fn add(&mut self, name: &str) {
        if self.find(name).is_none() {
            let name: Arc<str> = name.into();
            self.index.insert(Arc::clone(&name), self.list.len());
            self.list.push(name);
        }
    }

    /// Adds a new entry even if the name exists. The name then refers to the new entry.
    pub(super) fn reassign(&mut self, name: &str) {
        self.index.remove(name);
        self.add(name);
    }

    pub(crate) fn find(&self, name: &str) -> Option<usize> {
        self.index.get(name).copied()
    }

    /// Returns the index of `name`. If it is unknown, reports an error that begins with `complaint`
    /// and returns 0.
    fn look_up(
        &self,
        name: &str,
        complaint: &str,
        report: &mut ErrorCollector<'_>,
        at: PathRef,
    ) -> usize {
        self.find(name).unwrap_or_else(|| {
            let message = format!("{complaint} {}", quoted(name));
            let error = report.add_at_value(at, message);
            error.help = suggestion(name, self.iter());
            error.is_unknown_name = true;
            0
        })
    }

    pub(crate) fn list(&self) -> &[Arc<str>] {
        &self.list
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &str> + Clone {
        self.list.iter().map(|name| &**name)
    }
}

impl PresetResolver<'_> {
    pub(crate) fn replica_count(&self) -> u16 {
        u16::try_from(self.replicas.list().len()).unwrap_or(u16::MAX)
    }

    pub(super) fn uses_gossip(&self) -> bool {
        self.settings.propagation == WritePropagation::Gossip
    }

    /// Returns the replica called `name`. If there is none, reports an error and returns the first.
    pub(crate) fn node(&mut self, name: &str, at: PathRef) -> NodeId {
        let is_cache = name == "cache" || self.caches.find(name).is_some();
        if is_cache && self.replicas.find(name).is_none() {
            let help = "for an outage, write the steps `cache: {do: stop}` and `cache: {do: restart}`; to lose one message, write `cache: {do: drop, message: invalidation}`";
            self.add_error(at, "the cache is not a replica", help);
            return NodeId(0);
        }
        let has_joined = self
            .client_name_paths
            .get(name)
            .is_some_and(|path| path.keys().any(|key| key == "join"));
        if has_joined && self.replicas.find(name).is_none() {
            let message = format!(
                "{} is a client, because `join` adds no replica",
                quoted(name)
            );
            self.add_error(at, message, "write `add_replica` instead of `join`");
            return NodeId(0);
        }
        NodeId::at(
            self.replicas
                .look_up(name, "no replica is called", &mut self.report, at),
        )
    }

    /// Returns the client called `name`. If there is none, reports an error and returns the first.
    pub(super) fn client(&mut self, name: &str, at: PathRef) -> ClientId {
        let declared = DocumentPath::root().key("clients");
        if self.clients.list().len() == 1
            && self.clients.find(name).is_none()
            && self.report.document.source_text(&declared).is_none()
            && name.chars().all(char::is_alphanumeric)
        {
            let error = self
                .report
                .add_at_value(at, format!("no client is called {}", quoted(name)));
            error.help = Some(format!(
                "name all clients at the top of the file: `clients: [{name}]`"
            ));
            error.is_unknown_name = true;
            return ClientId(0);
        }
        ClientId::at(
            self.clients
                .look_up(name, "no client is called", &mut self.report, at),
        )
    }

    /// Returns the client called `name`, and reports an error if it has left before this step.
    pub(super) fn present_client(&mut self, name: &str, at: PathRef) -> ClientId {
        let client = self.client(name, at);
        if self.departed.contains(&client) {
            self.add_error(
                at,
                format!("{} has already left at this point", quoted(name)),
                "let it `join` again first",
            );
        }
        client
    }

    /// Returns the key called `name`. If it is not declared, reports an error and returns the
    /// first.
    pub(super) fn key(&mut self, name: &str, at: PathRef) -> KeyId {
        if let Some(index) = self.keys.find(name) {
            return KeyId::at(index);
        }
        let help = suggestion(name, self.keys.iter());
        let general_help =
            "name it under `data`, write it in the script, or make it the `key` of the preset";
        self.add_error(
            at,
            format!("this preset has no key {}", quoted(name)),
            help.as_deref().unwrap_or(general_help),
        );
        KeyId(0)
    }

    /// Returns true if `name` is `word`, also in another letter case unless something is called so.
    pub(super) fn is_word(&self, name: &str, word: &str) -> bool {
        let is_declared = || {
            self.replicas
                .find(name)
                .or(self.partitions.find(name))
                .or(self.caches.find(name))
                .is_some()
        };
        name == word || (name.eq_ignore_ascii_case(word) && !is_declared())
    }

    /// Reports a new name that is empty, too long, or not plain text.
    pub(crate) fn check_name(&mut self, what: &str, name: &str, at: PathRef) {
        if name.trim().is_empty() {
            self.add_error(
                at,
                format!("the name of a {what} is empty"),
                "give it at least one letter",
            );
        } else if name.chars().count() > MAX_NAME_LENGTH {
            let message = format!("this {what} name is longer than {MAX_NAME_LENGTH} characters");
            self.add_error(
                at,
                message,
                "use a shorter name, so that it fits on the screen",
            );
        }
        self.check_text(name, at, LineMode::One);
    }

    pub(super) fn add_duplicate_name(&mut self, name: &str, first: &DocumentPath, at: PathRef) {
        let message = format!("the name {} is given twice", quoted(name));
        let help = "replicas, zones and clients need different names";
        self.add_related_error(at, message, help, first, "first given here");
    }

    pub(super) fn value(&mut self, literal: &Literal, at: PathRef) -> Value {
        match literal {
            Literal::Number(number) => Value::Number(*number),
            Literal::Text(text) => {
                if text.chars().count() > MAX_VALUE_LENGTH {
                    let message =
                        format!("this value is longer than {MAX_VALUE_LENGTH} characters");
                    self.add_error(at, message, "a short word is easiest to read on the screen");
                }
                self.check_text(text, at, LineMode::One);
                Value::text(text)
            }
        }
    }

    /// Reports control characters, which would break the screen.
    pub(super) fn check_text(&mut self, text: &str, at: PathRef, lines: LineMode) {
        let out_of_place = |c: char| c.is_control() && !(c == '\n' && lines == LineMode::Many);
        if let Some(c) = text
            .trim_end_matches('\n')
            .chars()
            .find(|c| out_of_place(*c))
        {
            let message = match c {
                '\n' => "this text must stay on one line".to_owned(),
                c => format!(
                    "this text contains the control character U+{:04X}",
                    u32::from(c)
                ),
            };
            self.add_error(at, message, "write plain text");
        }
    }

    /// Reports an error about the value at `at`.
    pub(crate) fn add_error(
        &mut self,
        at: PathRef,
        message: impl Into<String>,
        help: impl Into<String>,
    ) {
        self.report.add_at_value(at, message).help = Some(help.into());
    }

    /// Reports an error about the value at `at` that also points at the value at `other`.
    pub(super) fn add_related_error(
        &mut self,
        at: PathRef,
        message: String,
        help: &str,
        other: &DocumentPath,
        label: &str,
    ) {
        let range = self.report.document.value_range(other);
        let problem = self.report.add_at_value(at, message);
        problem.help = Some(help.to_owned());
        problem.related = Some(RelatedRange {
            range,
            label: label.to_owned(),
        });
    }

    /// Reports a `count` above `max`.
    pub(super) fn check_max(&mut self, count: usize, max: usize, what: &str, at: PathRef) {
        if count > max {
            let message = format!("{} {what} are too many", group_digits(count));
            self.add_error(at, message, format!("the maximum is {}", group_digits(max)));
        }
    }

    /// Returns the first `max` items with their indices, and reports an error if there are more.
    pub(super) fn up_to<'i, T>(
        &mut self,
        items: &'i [T],
        max: usize,
        what: &str,
        at: PathRef,
    ) -> NumberedItems<'i, T> {
        self.check_max(items.len(), max, what, at);
        items[..items.len().min(max)].iter().enumerate()
    }

    /// Returns `span` if it is at most [`MAX_SPAN`]. Otherwise reports an error and returns zero.
    pub(crate) fn span(&mut self, span: SimDuration, at: PathRef) -> SimDuration {
        self.checked_span(span, SpanRule::Any, "a time", at)
    }

    /// Returns the duration as the file spells it, or formats `span` if it is a default.
    fn duration_text(&self, span: SimDuration, at: PathRef) -> String {
        self.report
            .document
            .scalar_text(&at.path())
            .unwrap_or_else(|| write_duration(span.as_nanos()))
    }

    pub(crate) fn nonzero_span(
        &mut self,
        span: SimDuration,
        what: &str,
        at: PathRef,
    ) -> SimDuration {
        self.checked_span(span, SpanRule::NonZero, what, at)
    }

    /// Returns `span` if it keeps `rule`. Otherwise reports an error and returns a stand-in.
    pub(crate) fn checked_span(
        &mut self,
        span: SimDuration,
        rule: SpanRule,
        what: &str,
        at: PathRef,
    ) -> SimDuration {
        rule.check(span).unwrap_or_else(|error| {
            let written = self.duration_text(span, at);
            let message = match error {
                SpanError::TooLong => format!("`{written}` is too long"),
                SpanError::Zero | SpanError::TooShort(_) => {
                    format!("{what} of `{written}` is too short")
                }
            };
            self.add_error(at, message, error.to_string().as_str());
            rule.stand_in()
        })
    }

    /// Validates the interval of a recurring event.
    pub(crate) fn period(&mut self, span: SimDuration, what: &str, at: PathRef) -> SimDuration {
        self.checked_span(span, SpanRule::Period, what, at)
    }

    /// Validates the `timeout` of the section at `at`, or returns the default.
    pub(crate) fn timeout(&mut self, written: Option<SimDuration>, at: PathRef) -> SimDuration {
        written.map_or(DEFAULT_TIMEOUT, |timeout| {
            self.nonzero_span(timeout, "a timeout", &at.key("timeout"))
        })
    }

    /// Validates a clock offset and returns it in nanoseconds. It is negative for a clock that is
    /// behind.
    pub(super) fn offset(&mut self, offset: SignedDuration, at: PathRef) -> i64 {
        if offset.0.unsigned_abs() > MAX_SPAN.as_nanos() {
            let written = self
                .report
                .document
                .scalar_text(&at.path())
                .unwrap_or_default();
            self.add_error(
                at,
                format!("`{written}` is too far"),
                "the limit is 3650d in either direction",
            );
            return 0;
        }
        offset.0
    }

    /// Returns `number` if it is within `bounds`. Otherwise reports an error and returns the lower
    /// bound.
    pub(super) fn number_within(
        &mut self,
        number: f64,
        bounds: std::ops::RangeInclusive<f64>,
        what: &str,
        at: PathRef,
    ) -> f64 {
        if bounds.contains(&number) {
            return number;
        }
        let help = format!("it goes from {} to {}", bounds.start(), bounds.end());
        self.add_error(at, format!("{what} of {number} is out of range"), help);
        *bounds.start()
    }
}
