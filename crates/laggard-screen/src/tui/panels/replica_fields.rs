//! Describes the selected replica as a list of named fields, for the details panel and the
//! clipboard.

use std::collections::BTreeMap;

use laggard_explain::sentences::{
    VERSION_NUMBERS_NOTE, guarantee_text, short_duration, values_text,
};
use laggard_sim::{
    ConnectedReplicas, KeyId, NodeId, NodeStatus, RegionView, ReplicaView, SimDuration,
    UpstreamView, WriteId,
    action::SessionMechanism,
    data::{ClockKind, Timestamp, Version},
    describe_skew,
    protocol::{
        RoleKind,
        primary::{ConnectionState, MemberRole, MemberState},
    },
};
use laggard_support::text::{join, pluralize};
use laggard_view::{ReplicaFreshness, Snapshot, SqlStatus};
use laggard_widgets::{
    members::membership_words,
    outage_label::{OutageLabel, describe_messages},
    role_label::RoleLabel,
};

use crate::tui::state::{Effect, Ui, describe_tally};

#[derive(Debug)]
pub(crate) struct Field {
    /// The name of the field. It is empty if the field continues the previous field.
    pub(crate) name: &'static str,
    /// A stored value, which is drawn in its colour before the text.
    pub(crate) value: Option<String>,
    pub(crate) text: String,
    /// The second column, if the field is a row of a table.
    pub(crate) result: Option<String>,
    pub(crate) is_trouble: bool,
}

impl Field {
    fn plain(name: &'static str, text: &str) -> Self {
        Self {
            name,
            value: None,
            text: text.to_owned(),
            result: None,
            is_trouble: false,
        }
    }

    fn trouble(name: &'static str, text: &str) -> Self {
        Self {
            is_trouble: true,
            ..Self::plain(name, text)
        }
    }
}

#[derive(Default)]
struct Fields(Vec<Field>);

impl Fields {
    fn add(&mut self, name: &'static str, text: &str) {
        self.0.push(Field::plain(name, text));
    }

    /// Adds a field that keeps the line breaks of `text`.
    fn add_lines(&mut self, mut name: &'static str, text: &str) {
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            self.add(name, line);
            name = "";
        }
    }

    fn add_trouble(&mut self, name: &'static str, text: &str) {
        self.0.push(Field::trouble(name, text));
    }
}

pub(crate) fn replica_fields(ui: &Ui, snapshot: &Snapshot) -> Vec<Field> {
    let node = ui.selection.replica;
    let view = snapshot.view.replica(node);
    let mut fields = Fields::default();
    let replica = snapshot.replica(node);
    if let Some(outage) = OutageLabel::of_replica(replica) {
        let text = format!("{}; {}", outage.large, describe_messages(replica));
        fields.add_trouble("status", &text);
    }
    if let Some(word) = membership_words(snapshot, node).first() {
        fields.add("cluster", word);
    }
    add_program(&mut fields, node, snapshot);
    add_contents(&mut fields, node, snapshot);
    fields.0.push(freshness_field(node, snapshot));
    match SqlStatus::of(node, snapshot) {
        Some(sql) => {
            for (name, text) in sql.fields() {
                fields.add(name, &text);
            }
        }
        None => add_member(&mut fields, view, snapshot),
    }
    add_beliefs(&mut fields, node, snapshot);
    add_hints(&mut fields, view, snapshot);
    add_waiting_writes(&mut fields, view, snapshot);
    add_session(&mut fields, ui, snapshot);

    let side = snapshot.view.sides.iter().find(|side| side.contains(&node));
    if let Some(side) = side
        && snapshot.view.sides.len() > 1
    {
        fields.add(
            "reaches",
            &join(
                side.iter().map(|node| snapshot.view.replica_name(*node)),
                " ",
            ),
        );
    }
    if view.skew != 0 {
        fields.add("clock", &describe_skew(view.skew));
    }
    fields.add("messages", &traffic_text(node, snapshot));
    fields.add("run", &run_text(snapshot));
    fields.0
}

/// Adds the failure, the data and the latest output of the replica's program, if it has one.
fn add_program(fields: &mut Fields, node: NodeId, snapshot: &Snapshot) {
    if let Some(failure) = snapshot.program_failure()
        && failure.node == node
    {
        fields.add_trouble("error", &failure.to_string());
        if let Some(line) = failure.location().filter(|line| !line.source.is_empty()) {
            fields.add("", &line.source);
        }
    }
    let Some(program) = snapshot
        .shown_replica(node)
        .and_then(|it| it.program.as_ref())
    else {
        return;
    };
    let state = match program.state.as_deref() {
        None => "none, because the program is not running",
        Some("") => "empty",
        Some(state) => state,
    };
    if let Some(status) = &program.status {
        fields.add_lines("status()", status);
    }
    fields.add_lines("self", state);
    if snapshot
        .script
        .stage_failure()
        .is_some_and(|failure| failure.key.is_some())
    {
        fields.add("", VERSION_NUMBERS_NOTE);
    }
    fields.add_lines("printed", program.printed.as_deref().unwrap_or("nothing"));
}

/// Adds each version with its timestamp and its origin, and the version vector.
fn add_contents(fields: &mut Fields, node: NodeId, snapshot: &Snapshot) {
    let Some(held) = snapshot.held(node, snapshot.focus.key) else {
        fields.add("value", "?");
        return;
    };
    let name = if held.all_versions().len() > 1 {
        "sibling"
    } else {
        "value"
    };
    for version in held.all_versions() {
        fields.0.push(Field {
            value: Some(version.value.to_string()),
            ..Field::plain(name, &origin_text(version, snapshot))
        });
        if version.value.is_tombstone() {
            add_tombstone(fields, node, version.stamp, snapshot);
        }
    }
    if held.is_empty() {
        let owns_key = snapshot.view.replica(node).owns[snapshot.focus.key.index()];
        let text = if owns_key {
            "nothing"
        } else {
            "holds no copy of this key"
        };
        fields.add("value", text);
    }

    // A program never sees the vectors and timestamps of its writes.
    if snapshot.view.runs_program() {
        return;
    }
    let vector = snapshot.vector(node);
    let entry = |(actor, counter)| format!("{} {counter}", snapshot.view.actor_name(actor));
    fields.add(
        "vector",
        &format!("[{}]", join(vector.entries().map(entry), ", ")),
    );
}

fn version_list(writes: &[WriteId], snapshot: &Snapshot) -> String {
    join(
        writes.iter().map(|write| snapshot.version_text(*write)),
        " ",
    )
}

fn origin_text(version: &Version, snapshot: &Snapshot) -> String {
    if snapshot.view.runs_program() {
        return snapshot.version_text(version.id);
    }
    let mut parts = vec![snapshot.version_text(version.id)];
    if version.dot.counter == 0 {
        parts.push("the initial value".into());
        return parts.join(", ");
    }

    let Timestamp { time, count } = version.stamp;
    let mut stamp = if snapshot.view.settings.clocks == ClockKind::Lamport {
        time.to_string()
    } else {
        let sign = if time < 0 { "-" } else { "" };
        format!(
            "{sign}{:.3} s",
            SimDuration(time.unsigned_abs()).as_secs_f64()
        )
    };
    if count > 0 {
        stamp = format!("{stamp} + {count}");
    }

    parts.push(format!("timestamp {stamp}"));
    parts.push(format!(
        "write {} of {}",
        version.dot.counter,
        snapshot.view.actor_name(version.dot.actor)
    ));
    if snapshot.focus.convergence.unconfirmed.contains(&version.id) {
        parts.push("unacknowledged".into());
    }
    parts.join(", ")
}

/// Returns the field that compares the replica with the acknowledged writes.
fn freshness_field(node: NodeId, snapshot: &Snapshot) -> Field {
    let name = "state";
    match snapshot.freshness(node) {
        _ if snapshot.hides_uncommitted(node) => {
            Field::trouble(name, "NOT COMMITTED: readers here do not see this value")
        }
        ReplicaFreshness::Fresh
            if !snapshot.view.replica(node).owns[snapshot.focus.key.index()] =>
        {
            Field::plain(name, "not judged, because it does not own this key")
        }
        ReplicaFreshness::Fresh => Field::plain(name, "fresh: no newer acknowledged write is left"),
        ReplicaFreshness::Differs => {
            Field::trouble(name, "DIFFERS from its primary, without an error")
        }
        ReplicaFreshness::Hidden => Field::plain(name, "hidden for the question"),
        ReplicaFreshness::InConflict => Field::trouble(
            name,
            "IN CONFLICT: another replica holds a concurrent write",
        ),
        ReplicaFreshness::Stale(stale) => {
            let versions = stale.versions;
            let age = short_duration(snapshot.clock.shown_time.since(stale.since));
            let missing = version_list(&stale.missing, snapshot);
            let text = format!("STALE: {versions} behind for {age}; misses {missing}");
            Field::trouble(name, &text)
        }
    }
}

fn traffic_text(node: NodeId, snapshot: &Snapshot) -> String {
    let view = &snapshot.view;
    let incoming = view
        .messages
        .iter()
        .filter(|message| message.to == node)
        .count();
    let outgoing = view
        .messages
        .iter()
        .filter(|message| message.from == node)
        .count();
    let waiting = view
        .open
        .iter()
        .filter(|(_, coordinator)| *coordinator == node)
        .count();

    // A student might take these for the numbers of all messages that the program has exchanged.
    let scope = if snapshot.view.runs_program() {
        "in flight: "
    } else {
        ""
    };
    let traffic = format!("{scope}{incoming} in, {outgoing} out");
    match waiting {
        0 => traffic,
        1 => format!("{traffic}; 1 client waits"),
        _ => format!("{traffic}; {waiting} clients wait"),
    }
}

/// Returns the seed and the counters of the whole run.
fn run_text(snapshot: &Snapshot) -> String {
    let tally = snapshot.findings.tally;
    let mut parts = vec![
        format!("seed {}", snapshot.seed.0),
        pluralize(tally.writes, "write"),
        pluralize(tally.reads, "read"),
    ];

    let mut counts = vec![(tally.refused + tally.timed_out, "failed operation")];
    // These counts would give away the answer to an open question.
    if !snapshot.script.has_question() {
        counts.push((tally.stale_reads, "stale read"));
        counts.push((
            snapshot.lost_writes().iter().map(|(_, count)| count).sum(),
            "lost write",
        ));
    }

    for (count, noun) in counts {
        if count > 0 {
            parts.push(pluralize(count, noun));
        }
    }
    parts.join(", ")
}

/// Adds the replicas that this one believes to be down, and those that it wrongly believes to be
/// up.
fn add_beliefs(fields: &mut Fields, node: NodeId, snapshot: &Snapshot) {
    let view = snapshot.view.replica(node);
    if view.status != NodeStatus::Up || !snapshot.view.settings.protocol.has_no_leader() {
        return;
    }
    let mut beliefs = Vec::new();
    for id in snapshot.node_ids().filter(|id| *id != node) {
        let other = snapshot.view.replica(id);
        let believes_down = view.believes_down.contains(&id);
        let text = match (believes_down, OutageLabel::of(other.status)) {
            (false, None) => continue,
            (true, None) => "down, but it is up".to_owned(),
            (true, Some(_)) if other.status == NodeStatus::Crashed => "down".to_owned(),
            (true, Some(outage)) => format!("down; it is {}", outage.word),
            (false, Some(outage)) => format!("up, but it is {}", outage.word),
        };
        beliefs.push(format!("{} {text}", other.name));
    }
    if !beliefs.is_empty() {
        fields.add("believes", &beliefs.join("; "));
    }
}

/// Adds how much longer the replica keeps a tombstone.
fn add_tombstone(fields: &mut Fields, node: NodeId, stamp: Timestamp, snapshot: &Snapshot) {
    let settings = &snapshot.view.settings;
    if !settings.protocol.has_no_leader() {
        return;
    }
    let Some(rules) = settings.protocol.tombstones() else {
        fields.add("", "deleted; remembered for ever");
        return;
    };
    // A Lamport timestamp is a counter, so no remaining time can be computed from it.
    if settings.clocks == ClockKind::Lamport {
        return;
    }

    let now = i128::from(snapshot.view.position.time.as_nanos())
        + i128::from(snapshot.view.replica(node).skew);
    let left = i128::from(stamp.time) + i128::from(rules.gc_grace.as_nanos()) - now;
    if let Ok(left @ 1..) = u64::try_from(left) {
        let text = format!(
            "deleted; remembered for at least {} more",
            SimDuration(left)
        );
        fields.add("", &text);
    } else {
        let text = "deleted; grace period over, may be forgotten at any time";
        fields.add_trouble("", text);
    }
}

/// Adds the replica's role in its replica set, with its term and data set. For a member that is
/// ready, also adds the state of its replication.
fn add_member(fields: &mut Fields, view: &ReplicaView, snapshot: &Snapshot) {
    use MemberRole::{Primary, Replica};
    let Some(member) = &view.member else {
        if let Some(label) = view.role.map(RoleLabel::of) {
            fields.add("role", &label.name);
        }
        return;
    };

    if view.role.is_some_and(|role| role.kind == RoleKind::Index) {
        fields.add("role", "index: it follows the table, and takes no writes");
        for upstream in member.region.iter().flat_map(|region| &region.upstreams) {
            fields.add("link", &describe_upstream("the table", upstream));
        }
        return;
    }

    match member.state {
        MemberState::Ready => {}
        MemberState::Arbiter => {
            return fields.add("role", &format!("arbiter, term {}", member.term));
        }
        MemberState::InitialSync => {
            return fields.add_trouble("role", "empty: it refuses reads until it has all data");
        }
        MemberState::TooStale => {
            return fields.add_trouble("role", "too stale: it refuses reads and copies nothing");
        }
    }

    let title = snapshot
        .view
        .settings
        .protocol
        .leader_role()
        .unwrap_or_default()
        .name();
    let role = match member.role {
        Primary if view.status == NodeStatus::Crashed => format!("was {title}"),
        Primary => title.to_owned(),
        Replica { of: Some(of) } => format!("replica of {}", snapshot.view.replica_name(of)),
        Replica { of: None } => "replica of nobody".to_owned(),
    };
    fields.add(
        "role",
        &format!("{role}, term {}, data set {}", member.term, member.replid),
    );

    add_replication(fields, view, title, snapshot);
}

/// Adds a member's offset and lag, its connections, its region, and the writes that it has rolled
/// back or saved. `title` is the system's word for its primary.
fn add_replication(fields: &mut Fields, view: &ReplicaView, title: &str, snapshot: &Snapshot) {
    use MemberRole::{Primary, Replica};
    let Some(member) = &view.member else {
        return;
    };
    let behind = match (member.role, member.behind) {
        (Primary, _) | (_, Some(0)) => String::new(),
        (Replica { of: None }, None) => ", nobody to compare with".into(),
        (Replica { .. }, Some(bytes)) => format!(", {bytes} bytes behind its {title}"),
        (Replica { of: Some(_) }, None) => format!(", its log and its {title}'s diverge"),
    };
    fields.add("offset", &format!("{}{behind}", member.offset));
    if let Replica { of: Some(primary) } = member.role {
        let primary = snapshot.view.replica_name(primary);
        let report = match member.lag {
            Some(lag) => format!("{primary} received its offset {lag} ago"),
            None => format!("{primary} does not know its position"),
        };
        let link = match member.link {
            ConnectionState::Up { .. } => "up",
            ConnectionState::Connecting { .. } => "connecting",
            ConnectionState::Down => "down",
        };
        fields.add("link", &format!("{link}; {report}"));
    }

    if member.role == Primary && view.status != NodeStatus::Crashed {
        fields.add("replicas", &connected_text(&member.connected, snapshot));
    }

    if let Some(source) = member.source
        && member.role != (Replica { of: Some(source) })
    {
        fields.add("source", snapshot.view.replica_name(source));
    }

    if let Some(view) = &member.region {
        add_region(fields, view, member.role, snapshot);
    }
    if member.rolled_back_count > 0 {
        let count = member.rolled_back_count;
        let writes = &member.rolled_back;
        fields.add(
            "undone",
            &format!("{count} rolled back: {}", version_list(writes, snapshot)),
        );
    }
    if let Some(saved) = member.saved {
        fields.add(
            "on disk",
            &format!("up to offset {saved}: a crash loses what came after"),
        );
    }
}

/// Returns a text such as `3 connected; waiting for a full copy: d`.
fn connected_text(connected: &ConnectedReplicas, snapshot: &Snapshot) -> String {
    let count = connected.count();
    if connected.syncing.is_empty() {
        return format!("{count} connected");
    }
    let names = connected
        .syncing
        .iter()
        .map(|node| snapshot.view.replica_name(*node));
    format!(
        "{count} connected; waiting for a full copy: {}",
        join(names, ", ")
    )
}

/// Adds how the replica's region takes writes. For a leader, also adds how far it has applied the
/// logs of other regions.
fn add_region(fields: &mut Fields, view: &RegionView, role: MemberRole, snapshot: &Snapshot) {
    let Some(regions) = snapshot.view.settings.regions() else {
        return;
    };
    let takes = match regions.one_log {
        _ if regions.has_consensus() => {
            "keeps one log, and commits a write once a majority has it".to_owned()
        }
        None => "takes writes and ships them to the others; the last writer wins".to_owned(),
        Some(log) if *view.name == *regions.names[log.write_region] => {
            "takes all writes; the others apply its log".to_owned()
        }
        Some(log) => {
            format!(
                "applies the log of {}, which takes all writes",
                regions.names[log.write_region]
            )
        }
    };
    if regions.has_consensus() {
        fields.add("cluster", &takes);
    } else {
        fields.add("region", &format!("{}: {takes}", view.name));
    }
    if role == MemberRole::Primary {
        for upstream in &view.upstreams {
            fields.add("", &describe_upstream(&upstream.from, upstream));
        }
    }
}

fn describe_upstream(source: &str, upstream: &UpstreamView) -> String {
    let link = match upstream.link {
        ConnectionState::Up { .. } => "connected",
        ConnectionState::Connecting { .. } => "connecting",
        ConnectionState::Down => "no link",
    };
    let behind = match upstream.behind {
        None => "its lag is unknown".to_owned(),
        Some(0) => "has all of its log".to_owned(),
        Some(bytes) => format!("{bytes} bytes of its log have not arrived"),
    };
    format!("from {source}: {link}; {behind}")
}

/// Adds the hints that the replica holds, one line for each target: `hints  2 for nyc: v4 v5`.
fn add_hints(fields: &mut Fields, view: &ReplicaView, snapshot: &Snapshot) {
    let mut targets: BTreeMap<NodeId, Vec<WriteId>> = BTreeMap::new();
    for hint in &view.hints {
        targets.entry(hint.target).or_default().push(hint.write);
    }
    for (index, (target, writes)) in targets.iter().enumerate() {
        let name = if index == 0 { "hints" } else { "" };
        let count = writes.len();
        let target = snapshot.view.replica_name(*target);
        fields.add(
            name,
            &format!("{count} for {target}: {}", version_list(writes, snapshot)),
        );
    }
}

/// Adds the writes that are held back until the writes that they depend on arrive.
fn add_waiting_writes(fields: &mut Fields, view: &ReplicaView, snapshot: &Snapshot) {
    for (index, waiting) in view.held_back.iter().enumerate() {
        let name = if index == 0 { "waiting" } else { "" };
        let missing = join(
            waiting
                .waits_for
                .iter()
                .map(|(_, write)| snapshot.version_text(*write)),
            " ",
        );
        let text = format!(
            "{} is held back until {missing} arrives",
            snapshot.version_text(waiting.write)
        );
        fields.add_trouble(name, &text);
    }
}

/// Adds the selected client's verdicts, its session guarantees and its token.
fn add_session(fields: &mut Fields, ui: &Ui, snapshot: &Snapshot) {
    let Some(client) = snapshot.view.clients.get(ui.selection.client.index()) else {
        return;
    };
    let policy = &client.policy;
    let tallies = snapshot
        .run()
        .ledger()
        .guarantee_tallies(ui.selection.client);
    if tallies.iter().any(|tally| tally.checks > 0) {
        fields.add(
            "session",
            &format!("of {}", snapshot.client_name(ui.selection.client)),
        );
        fields.0.extend(tallies.iter().map(|tally| Field {
            result: Some(describe_tally(Some(tally), ui.glyphs)),
            is_trouble: tally.violations > 0,
            ..Field::plain("", &guarantee_text(tally.guarantee))
        }));
    }

    if policy.guarantees.is_empty() {
        return;
    }
    let promised = join(
        policy
            .guarantees
            .iter()
            .map(|guarantee| guarantee_text(*guarantee)),
        ", ",
    );
    fields.add(
        "client",
        &format!(
            "{}: guaranteed {promised}, by {}",
            laggard_sim::client_name(&client.name),
            policy.mechanism.name()
        ),
    );

    if policy.mechanism == SessionMechanism::Token {
        let entries = client
            .required_versions
            .iter()
            .filter(|(_, writes)| !writes.is_empty());
        let entry = |(_, writes): &(KeyId, Vec<WriteId>)| version_list(writes, snapshot);
        let mut token = join(entries.map(entry), ", ");
        if token.is_empty() {
            token = "empty: any replica may serve it".into();
        }
        fields.add("token", &token);
    }
}

/// Returns the effect that copies one line about the selected replica, or all its fields if the
/// details panel is open.
pub(crate) fn copy_selected_replica(ui: &Ui, snapshot: &Snapshot) -> Effect {
    let node = ui.selection.replica;
    let name = snapshot.view.replica_name(node);
    if ui.shows_details(snapshot) {
        let mut lines = vec![format!("replica   {name}")];
        for field in replica_fields(ui, snapshot) {
            let text = match field.value {
                Some(value) => format!("{value} {}", field.text),
                None => field.text,
            };
            let result = field.result.map(|result| format!(": {result}"));
            lines.push(format!(
                "{:<9} {text}{}",
                field.name,
                result.unwrap_or_default()
            ));
        }
        return Effect::Copy {
            what: format!("all about {name}"),
            text: lines.join("\n"),
        };
    }

    let view = snapshot.replica(node);
    let mut parts = vec![format!("{} {name}", node.index() + 1)];
    if let Some(held) = snapshot.held(node, snapshot.focus.key) {
        parts.push(values_text(held));
        parts.extend(
            held.versions()
                .iter()
                .map(|version| snapshot.version_text(version.id)),
        );
    }
    parts.extend(view.role.map(|role| RoleLabel::of(role).name.into_owned()));
    parts.extend(OutageLabel::of_replica(view).map(|outage| outage.large.to_owned()));
    parts.push(freshness_field(node, snapshot).text);
    Effect::Copy {
        what: format!("the line of {name}"),
        text: parts.join("  "),
    }
}
