//! Describes the state of a SQL server, for its card, the details panel and `--linear`.
//!
//! Monitoring figures are shown as an operator would see them, even where they are misleading.

use laggard_explain::sentences::fault_text;
use laggard_sim::{
    MonitoredLag, NodeId, NodeStatus, PatroniStatus, SimDuration, SimTime, SqlServerView,
    protocol::sql::{
        ApplyState, ProcessState, ReceiverState, ReplicationFault, ServerPool, SqlRole,
        policy::{SqlDialect, SqlPolicy},
    },
};
use laggard_support::text::{join, pluralize};

use super::MaskedSnapshot;

/// The details panel names at most this many writes that wait to be applied.
const MAX_NAMED_WRITES: usize = 4;

/// One SQL server of a snapshot, with what is needed to describe it.
#[derive(Clone, Copy)]
pub struct SqlStatus<'a> {
    /// The replica that runs the server.
    pub node: NodeId,
    /// The state of the server.
    pub view: &'a SqlServerView,
    /// The replication settings of the cluster.
    pub policy: &'a SqlPolicy,
    snapshot: &'a MaskedSnapshot,
}

impl<'a> SqlStatus<'a> {
    /// Returns the status of one server, or `None` if the cluster is not a SQL cluster.
    pub fn of(node: NodeId, snapshot: &'a MaskedSnapshot) -> Option<Self> {
        let view = snapshot.view.replicas.get(node.index())?.sql.as_ref()?;
        Some(Self {
            node,
            view,
            policy: snapshot.view.settings.sql()?,
            snapshot,
        })
    }

    /// Returns the status of every server, or nothing if the cluster is not a SQL cluster.
    pub fn all(snapshot: &'a MaskedSnapshot) -> impl Iterator<Item = Self> {
        (0..snapshot.view.replicas.len()).map_while(|index| Self::of(NodeId::at(index), snapshot))
    }

    fn host(self) -> NodeStatus {
        self.snapshot.view.replica(self.node).status
    }

    /// Returns true if the host is up and its database answers.
    pub fn is_running(self) -> bool {
        self.host() == NodeStatus::Up && self.view.process == ProcessState::Running
    }

    /// Returns true if the host and its database are up, and the server has this role.
    pub fn is_running_as(self, role: SqlRole) -> bool {
        self.is_running() && self.view.role == role
    }

    /// Returns true if this standby is busy applying writes that it has received.
    pub fn is_applying(self) -> bool {
        self.is_running_as(SqlRole::Standby)
            && self.view.apply == ApplyState::Running
            && !self.view.hidden.is_empty()
    }

    /// Returns a standby's lag as operators see it, in ever shorter forms. The longest form
    /// includes the time of the last applied commit.
    fn lag_forms(self) -> Vec<String> {
        let mut forms = self.monitored_lag_forms();
        let is_visible = self.is_running() && self.snapshot.hidden_replica() != Some(self.node);
        if is_visible
            && let Some(lag) = forms.first()
            && let Some(age) = self.view.last_commit_age
        {
            // An age would go on growing while an idle screen is not drawn.
            let elapsed = self.snapshot.run.position().time.since(SimTime::ZERO);
            let at = laggard_explain::sentences::short_duration(elapsed.saturating_sub(age));
            forms.insert(0, format!("{lag}, last commit at {at}"));
        }
        forms
    }

    /// Returns the lag that monitoring reports, in ever shorter forms.
    ///
    /// In PostgreSQL the primary reports the lag. Elsewhere the replica reports its own lag, so
    /// there is a figure only while the replica runs.
    pub fn monitored_lag_forms(self) -> Vec<String> {
        let is_postgres = self.policy.is_postgres();
        if !is_postgres && !self.is_running() {
            return Vec::new();
        }
        let Some(lag) = self.view.monitored_lag else {
            return Vec::new();
        };
        let figure = match lag {
            MonitoredLag::Unknown if is_postgres => {
                return ["not in pg_stat_replication", "replay_lag ?", "lag ?"]
                    .map(String::from)
                    .into();
            }
            MonitoredLag::Of(lag) if is_postgres => rounded(lag),
            MonitoredLag::Of(lag) => whole_seconds(lag).to_string(),
            MonitoredLag::Idle | MonitoredLag::Unknown => "NULL".to_owned(),
        };
        let names: &[&str] = match self.policy.dialect {
            SqlDialect::Postgres => &["replay_lag", "lag"],
            SqlDialect::Mariadb => &["Seconds_Behind_Master:", "reports lag", "SBM"],
            SqlDialect::Mysql => &["Seconds_Behind_Source:", "reports lag", "SBS"],
        };
        names
            .iter()
            .map(|name| format!("{name} {figure}"))
            .collect()
    }

    /// Describes which standbys a commit waits for. Returns `None` unless this is a running
    /// primary.
    fn commit_rule(self) -> Option<String> {
        if !self.is_running_as(SqlRole::Primary) {
            return None;
        }
        let standbys = join(
            self.view
                .synchronous
                .iter()
                .map(|node| self.snapshot.view.replica_name(*node)),
            " ",
        );
        Some(match self.policy.synchronous_standbys() {
            0 => "asynchronous".to_owned(),
            _ if self.view.is_semi_sync_suspended => "fell back to asynchronous".to_owned(),
            _ if !self.policy.is_postgres() => "semi-synchronous".to_owned(),
            _ if standbys.is_empty() => "no synchronous standby".to_owned(),
            _ => format!("synchronous: {standbys}"),
        })
    }

    /// Returns what keeps this server from replicating as it should, in a long and a short form.
    pub fn trouble(self) -> Option<[String; 2]> {
        if self.is_running_as(SqlRole::Primary) && self.view.is_semi_sync_suspended {
            return Some(["semi-sync gave up", "async"].map(String::from));
        }
        self.obstacle()
    }

    /// Returns what keeps a running standby from receiving the writes of the newest primary.
    fn obstacle(self) -> Option<[String; 2]> {
        let forms = |long: &str, short: &str| Some([long.to_owned(), short.to_owned()]);
        if !self.is_running_as(SqlRole::Standby) {
            return None;
        }
        let view = self.view;
        let Some(upstream) = view.follows else {
            return forms("follows nobody", "follows nobody");
        };
        let simulation = self.snapshot.run.simulation();
        let newest = simulation.newest_primary();
        let differs = self.snapshot.hidden_replica() != Some(self.node)
            && simulation
                .silent_difference(self.node, self.snapshot.focus.key)
                .is_some();
        match (view.fault, view.apply, view.receiver) {
            (Some(ReplicationFault::GaveUp), ..) => forms("gave up connecting", "gave up"),
            (Some(fault), ..) if !self.policy.is_postgres() => {
                let code = fault.error_number(self.policy.dialect)?;
                forms(&format!("stopped: error {code}"), &format!("error {code}"))
            }
            (Some(ReplicationFault::LogRemoved), ..) => forms("needs removed log", "stuck"),
            (Some(_), ..) => forms("cannot follow", "stuck"),
            (_, ApplyState::Paused, _) => forms("apply paused", "paused"),
            (_, ApplyState::BlockedByQuery, _) => forms("a query blocks it", "blocked"),
            (.., ReceiverState::Paused) => forms("receiver paused", "paused"),
            _ if newest.is_some() && newest != view.fed_by => {
                let name = self.snapshot.view.replica_name(upstream);
                forms(&format!("still follows {name}"), &format!("follows {name}"))
            }
            _ if differs => forms("differs, no error", "differs"),
            (.., ReceiverState::Streaming) => None,
            _ => forms("not connected", "no link"),
        }
    }

    /// Returns the name and the text of each field that the details panel shows for this server.
    pub fn fields(self) -> Vec<(&'static str, String)> {
        let is_covered = self.snapshot.hidden_replica() == Some(self.node);
        let names = self.snapshot.run.simulation().names();
        let fields = [
            ("role", Some(self.role())),
            ("log", (!is_covered).then(|| self.log())),
            ("link", self.link()),
            (
                "error",
                self.view.fault.map(|fault| fault_text(fault, &names)),
            ),
            ("reported", self.lag_forms().into_iter().next()),
            ("commits", self.commits()),
            ("Patroni", self.patroni().map(str::to_owned)),
            ("balancer", Some(self.pools().to_owned())),
        ];
        fields
            .into_iter()
            .filter_map(|(name, text)| Some((name, text?)))
            .collect()
    }

    fn role(self) -> String {
        let is_alive =
            self.host() != NodeStatus::Crashed && self.view.process == ProcessState::Running;
        match self.view.role {
            SqlRole::Primary if is_alive => "primary".to_owned(),
            SqlRole::Primary => "was primary".to_owned(),
            SqlRole::Promoting(_) => "becomes a primary".to_owned(),
            SqlRole::Standby => {
                let upstream = self
                    .view
                    .follows
                    .map_or("nobody", |node| self.snapshot.view.replica_name(node));
                format!("{}, follows {upstream}", self.policy.follower_name())
            }
        }
    }

    fn log(self) -> String {
        let SqlServerView {
            received,
            applied,
            ref hidden,
            ..
        } = *self.view;
        let more = if hidden.len() > MAX_NAMED_WRITES {
            " and more"
        } else {
            ""
        };
        let writes = join(
            hidden
                .iter()
                .take(MAX_NAMED_WRITES)
                .map(|(_, write)| self.snapshot.version_text(*write)),
            " ",
        );
        let hidden = if hidden.is_empty() {
            String::new()
        } else {
            format!("; readers do not see {writes}{more}")
        };
        let state = match self.view.apply {
            ApplyState::Paused => "; applying is paused",
            ApplyState::BlockedByQuery => "; a long query blocks applying",
            ApplyState::Running | ApplyState::Failed(_) => "",
        };
        match self.view.role {
            SqlRole::Primary => format!("{}{hidden}", pluralize(received, "write")),
            SqlRole::Promoting(_) | SqlRole::Standby => {
                format!("received {received}, applied {applied}{hidden}{state}")
            }
        }
    }

    /// Describes the connection as the standby sees it. During a partition it counts as connected
    /// until a timeout expires.
    fn link(self) -> Option<String> {
        let state = match self.view.receiver {
            ReceiverState::Streaming => "connected, as far as it knows",
            ReceiverState::Connecting => "it tries to connect",
            ReceiverState::Resting => "not connected; it will try again",
            ReceiverState::Paused => "the user has stopped its receiver",
            ReceiverState::Idle => "not connected; it does not try",
        };
        self.is_running_as(SqlRole::Standby)
            .then(|| state.to_owned())
    }

    fn commits(self) -> Option<String> {
        let rule = self.commit_rule()?;
        Some(match self.view.waiting_commits {
            0 => rule,
            1 => format!("{rule}; 1 waits"),
            count => format!("{rule}; {count} wait"),
        })
    }

    fn patroni(self) -> Option<&'static str> {
        self.view.patroni.map(|status| match status {
            _ if self.host() == NodeStatus::Crashed => "down",
            PatroniStatus::Down => "down",
            PatroniStatus::Member => "runs, without the leader lock",
            PatroniStatus::Leader => "believes that it holds the leader lock",
            PatroniStatus::WithoutEtcd => "does not reach etcd",
        })
    }

    fn pools(self) -> &'static str {
        let simulation = self.snapshot.run.simulation();
        let is_in = |pool| simulation.offered(pool).contains(&self.node);
        match (is_in(ServerPool::Primary), is_in(ServerPool::Replica)) {
            (true, true) => "in the pools for writes and for reads",
            (true, false) => "in the pool for writes",
            (false, true) => "in the pool for reads",
            (false, false) => "in no pool",
        }
    }
}

fn whole_seconds(span: SimDuration) -> u64 {
    span.as_nanos() / SimDuration::secs(1).as_nanos()
}

/// Formats a lag in at most four columns (below 1000 s), so that it fits on the edge of a card.
fn rounded(lag: SimDuration) -> String {
    match lag.as_nanos() / SimDuration::millis(1).as_nanos() {
        0 => "<1ms".to_owned(),
        millis @ 1..100 => format!("{millis}ms"),
        millis @ 100..10_000 => format!("{}.{}s", millis / 1_000, millis % 1_000 / 100),
        _ => format!("{}s", whole_seconds(lag)),
    }
}
