//! The notes under a log: what it waits for, what a session needs of it, and what its monitor
//! believes.

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    KeyId, MessageView, NodeId, NodeStatus, PatroniStatus, WriteId,
    action::{ConsistencyLevel, ReadConsistency, SessionGuarantee, SessionMechanism},
    protocol::{
        LogView, MessageKind,
        sql::{LeaderLock, SqlRole},
    },
    scenario::DatabaseSystem,
};
use laggard_support::text::pluralize;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Belief, MaskedSnapshot, SqlStatus};
use ratatui::text::{Line, Span};

/// One note in several forms, the longest first. An empty list means that there is nothing to note.
pub(super) type Note = Vec<Line<'static>>;

/// The write that a client's next read must reflect.
pub(super) struct Token {
    /// The replica that the client contacted last.
    pub(super) node: NodeId,
    pub(super) write: WriteId,
    pub(super) owner: String,
}

impl Token {
    /// Returns the session token of the client that made the latest operation, or `None` if that
    /// client's reads do not use a token.
    pub(super) fn of_latest_client(snapshot: &MaskedSnapshot) -> Option<Self> {
        let operation = snapshot.operations.operations.last()?;
        let client = snapshot.clients().get(operation.client.index())?;
        let settings = snapshot.settings();
        let session = ConsistencyLevel::Fresh(ReadConsistency::Session);
        let has_token = client.policy.mechanism == SessionMechanism::Token;
        let promises = |guarantee| {
            operation.level == session || (has_token && client.policy.promises(guarantee))
        };
        // A SQL client waits for a position in the log, whatever key it reads.
        let waits_for_position = settings
            .sql()
            .is_some_and(|policy| policy.routing.wait_for_own_write);
        let is_required = |key: KeyId, write: WriteId| {
            let is_same_key = key == operation.key;
            if snapshot.write(write).and_then(|it| it.writer) == Some(operation.client) {
                waits_for_position || (is_same_key && promises(SessionGuarantee::ReadYourWrites))
            } else {
                is_same_key && promises(SessionGuarantee::MonotonicReads)
            }
        };
        let write = client
            .required_versions
            .iter()
            .flat_map(|(key, writes)| writes.iter().filter(|write| is_required(*key, **write)))
            .max()?;
        Some(Self {
            node: *operation.contacts.last()?,
            write: *write,
            owner: snapshot.client_name(operation.client),
        })
    }
}

/// Writes the notes of one replica.
#[derive(Clone, Copy)]
pub(super) struct Notes<'a> {
    pub(super) snapshot: &'a MaskedSnapshot,
    pub(super) styles: Styles<'a>,
    pub(super) node: NodeId,
}

impl<'a> Notes<'a> {
    fn dim(self, text: impl Into<String>) -> Span<'static> {
        self.styles.span(text, ColourRole::Dim)
    }

    /// Returns one form of a note: a dim `start`, followed by `end` in the colour of `role`.
    fn form(
        self,
        start: impl Into<String>,
        end: impl Into<String>,
        role: ColourRole,
    ) -> Line<'static> {
        Line::from(vec![self.dim(start), self.styles.span(end, role)])
    }

    fn plain(self, forms: impl IntoIterator<Item = String>, role: ColourRole) -> Note {
        let line = |text| Line::from(self.styles.span(text, role));
        forms.into_iter().map(line).collect()
    }

    /// Says why the first entry in brackets is not applied yet.
    pub(super) fn backlog(self, log: &LogView) -> Note {
        let Some(sql) = SqlStatus::of(self.node, self.snapshot) else {
            return Note::new();
        };
        let waiting = sql.view.waiting_commits as u64;
        if sql.is_running_as(SqlRole::Primary) && waiting > 0 {
            let commits = match waiting {
                1 => "1 commit waits".to_owned(),
                _ => format!("{waiting} commits wait"),
            };
            return self.plain([commits, "waits".to_owned()], ColourRole::Text);
        }

        let Some(at) = log.applies_next_at else {
            return Note::new();
        };

        let delay = short_duration(at.since(self.snapshot.position().time));
        let starts = ["applies the next in ", "applies in ", "in "];
        let starts = starts
            .into_iter()
            .skip((log.length == log.applied + 1).into());
        starts
            .map(|start| self.form(start, &delay, ColourRole::Text))
            .collect()
    }

    /// Counts the messages that wait until a frozen replica thaws.
    pub(super) fn inbox(self) -> Note {
        let waiting = self.snapshot.replica(self.node).inbox as u64;
        if waiting == 0 {
            return Note::new();
        }
        let forms = [
            format!("{} queued", pluralize(waiting, "message")),
            format!("{waiting} queued"),
        ];
        self.plain(forms, ColourRole::Dim)
    }

    /// Says what keeps a SQL server from replicating.
    pub(super) fn obstacle(self) -> Note {
        match SqlStatus::of(self.node, self.snapshot).and_then(SqlStatus::trouble) {
            Some(forms) => self.plain(forms.map(|form| format!("× {form}")), ColourRole::Trouble),
            None => Note::new(),
        }
    }

    /// Returns the next message in flight that would add to this log.
    fn next_message(self, log: &LogView) -> Option<&'a MessageView> {
        self.snapshot
            .messages()
            .iter()
            .filter(|message| message.to == self.node && self.adds_to_log(log, message))
            .filter(|message| !self.snapshot.is_severed(message))
            .min_by_key(|message| message.arrives)
    }

    fn adds_to_log(self, log: &LogView, message: &MessageView) -> bool {
        let is_from_upstream = self.snapshot.upstream(self.node) == Some(message.from);
        match message.kind {
            MessageKind::FullResync => is_from_upstream,
            MessageKind::Stream | MessageKind::PartialResync => {
                is_from_upstream && message.carries.is_some_and(|write| self.is_new(log, write))
            }
            // A write from another region counts as arriving even if it loses against a local one.
            MessageKind::RegionWrites => message.carries.is_some(),
            _ => false,
        }
    }

    /// Returns true if the replica has neither logged nor applied `write`.
    fn is_new(self, log: &LogView, write: WriteId) -> bool {
        let mut entries = log.entries.iter();
        entries.all(|entry| entry.version.id != write) && self.snapshot.lacks(self.node, write)
    }

    /// Shows the lag that monitoring reports for a stale standby. The figure is worth seeing
    /// because it is often wrong.
    pub(super) fn reported_lag(self, log: &LogView) -> Note {
        let Some(sql) = SqlStatus::of(self.node, self.snapshot) else {
            return Note::new();
        };
        let is_coming = self
            .next_message(log)
            .is_some_and(|message| message.blocked_by.is_none());
        if !self.snapshot.is_stale(self.node) || sql.is_applying() || is_coming {
            return Note::new();
        }
        self.plain(sql.monitored_lag_forms(), ColourRole::Dim)
    }

    /// Says what the Sentinel or the Patroni on this host believes.
    pub(super) fn monitor(self) -> Note {
        if self.snapshot.replica(self.node).status == NodeStatus::Crashed {
            return Note::new();
        }
        match SqlStatus::of(self.node, self.snapshot) {
            Some(sql) => self.patroni(sql.view.patroni),
            None => self.sentinel(),
        }
    }

    fn sentinel(self) -> Note {
        let Some((primary, belief)) = self.snapshot.sentinel_belief(self.node) else {
            return Note::new();
        };
        let name = self.snapshot.replica_name(primary);
        let belief = match belief {
            Belief::Down => self.styles.span(" down", ColourRole::Trouble),
            Belief::Leads => self.styles.span(" leads", ColourRole::Text),
            Belief::Up => self.styles.span(" up", ColourRole::Text),
        };
        let title = if self.snapshot.scenario.system == Some(DatabaseSystem::Redis) {
            "Sentinel: "
        } else {
            "monitor: "
        };
        let name = self.styles.span(name, ColourRole::Text);
        let opinion = name + belief;
        let with_lead = |lead| {
            let mut line = opinion.clone();
            line.spans.insert(0, self.dim(lead));
            line
        };
        // Without a lead, only the question mark says that this is an opinion.
        vec![
            with_lead(title),
            with_lead("sees "),
            opinion.clone() + self.dim("?"),
        ]
    }

    fn patroni(self, status: Option<PatroniStatus>) -> Note {
        let lock = self.snapshot.leader_lock();
        let (belief, short, role) = match status {
            None => return Note::new(),
            Some(PatroniStatus::Down) => ("down", "no Patroni", ColourRole::Trouble),
            Some(PatroniStatus::WithoutEtcd) => ("no etcd", "no etcd", ColourRole::Trouble),
            Some(PatroniStatus::Leader) => ("leader lock", "lock", ColourRole::Title),
            Some(PatroniStatus::Member) if lock.is_none() => {
                ("lock is free", "lock free", ColourRole::Text)
            }
            Some(PatroniStatus::Member) => ("no lock", "no lock", ColourRole::Dim),
        };
        vec![
            self.form("Patroni: ", belief, role),
            self.form("", short, role),
        ]
    }

    /// Says when the leader lock runs out, if this replica holds it and no longer renews it.
    pub(super) fn expiring_lock(self) -> Note {
        let Some(LeaderLock { holder, expires }) = self.snapshot.leader_lock() else {
            return Note::new();
        };
        let status = SqlStatus::of(self.node, self.snapshot).and_then(|sql| sql.view.patroni);
        let may_renew = matches!(status, Some(PatroniStatus::Leader | PatroniStatus::Member));
        if holder != self.node || (may_renew && self.snapshot.is_up(self.node)) {
            return Note::new();
        }
        let left = short_duration(expires.since(self.snapshot.position().time));
        ["its lock ends in ", "lock: "]
            .map(|start| self.form(start, &left, ColourRole::Text))
            .into()
    }
}
