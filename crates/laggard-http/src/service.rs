//! Performs the operations of HTTP requests in the session.

use std::{
    net::IpAddr,
    sync::{Arc, MutexGuard, PoisonError},
    time::Duration,
};

use axum::{
    extract::{Query, State},
    http::{HeaderMap, HeaderName, StatusCode, request::Parts},
};
use laggard_preset::problem::nearest;
use laggard_run::{CommandSource, check::run_history::RunOperation};
use laggard_session::{
    ActorHandle, CallerKind, ClockMode, CopyCall, CopyOperation, ExternalCall, PausedClockPolicy,
    class::participants::{Classroom, HttpSession, Participant, SlotKind},
};
use laggard_sim::{
    ClientId, ClusterView, NodeId, OperationOutcome, Simulation,
    action::{
        CausalContext, ClientSpec, Command, ConsistencyLevel, GuaranteeFallback, KeyOperation,
        OperationKind, ReadConsistency, RoutingPolicy, SessionGuarantee,
    },
    data::KeyState,
    protocol::ReplicaRole,
    scenario::limits::MAX_KEY_LENGTH,
};
use laggard_view::{CallError, Snapshot, sides::PHONE_SOURCE};
use serde::Deserialize;
use tokio::{
    sync::{Mutex, watch},
    time::timeout,
};

use crate::{
    access::{StudentAddress, cookie},
    answer,
    class_guard::{self, Caller},
    connections::OwnMachine,
    copy_operations::CopyOperations,
    event_batches::{EventBatch, publish_events},
    phone_identity::find_participant,
    problem::{HttpError, HttpResult},
    slot_limits::{RunResource, SlotLimits},
};

/// The state that all handlers share.
#[derive(Debug)]
pub(crate) struct ClusterService {
    pub(crate) handle: ActorHandle,
    pub(crate) clock_mode: ClockMode,
    pub(crate) class: Arc<Classroom>,
    pub(crate) copy_operations: CopyOperations,
    /// The latest batch of events, for the listeners of `GET /events`.
    pub(crate) events: watch::Sender<EventBatch>,
    /// Tells the open pages of phones that the run has changed. Each of them holds one receiver.
    pub(crate) run_changes: watch::Sender<()>,
    /// The result of the last call of [`Self::snapshot_of_key`] that had to change the focus, after
    /// the snapshot that it came from.
    refocused: std::sync::Mutex<Option<[Arc<Snapshot>; 2]>>,
    slot_limits: std::sync::Mutex<SlotLimits>,
    /// Held while a slot begins or expires, so that only one slot changes at a time.
    pub(crate) admission_lock: Mutex<()>,
    /// Held by `GET /history`, so that only one request at a time replays the session.
    pub(crate) replay_lock: Mutex<()>,
    /// The most common sources of commands. They are shared, because the log has thousands of
    /// commands from each.
    command_sources: [CommandSource; 5],
}

/// The service as an argument of a handler.
pub(crate) type ServiceState = State<Arc<ClusterService>>;

/// The query of a request for a key.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct RequestOptions {
    /// A client of the preset, or the name of a new one.
    client: Option<String>,
    /// The name of the replica to contact.
    at: Option<String>,
    level: Option<String>,
    /// The time after which the value of a write expires.
    ttl: Option<String>,
}

/// The client, replica, consistency level and timeout of a request.
#[derive(Debug, Clone)]
pub(crate) struct RequestContext {
    /// The time to live of the value that a PUT writes.
    pub(crate) ttl: Option<laggard_sim::SimDuration>,
    client: ClientSpec,
    participant: Option<Participant>,
    /// The participant's client from before the names were shown or hidden, which has to leave.
    renamed_client: Option<ClientId>,
    /// The IP address of a student, or `None` for the teacher.
    address: Option<IpAddr>,
    pub(crate) at: Option<NodeId>,
    level: Option<ConsistencyLevel>,
    /// The wall-clock time that the caller is willing to wait, even for a paused clock.
    max_wait: Option<Duration>,
    cause: CommandSource,
    caller: Caller,
}

/// A successful operation with its response headers.
#[derive(Debug)]
pub(crate) struct CompletedOperation {
    pub(crate) operation: RunOperation,
    pub(crate) headers: HeaderMap,
}

/// An operation that has ended, with success or not.
#[derive(Debug)]
pub(crate) struct EndedOperation {
    pub(crate) operation: RunOperation,
    /// True if the operation ran in a copy of the run, so that the history does not contain it.
    pub(crate) is_from_copy: bool,
}

/// The client for requests that do not name one. It sends no causal context, because it is shared
/// by callers who do not know what the others have read.
const ANYONE: &str = "anyone";
/// The header in which a client sets its timeout, as `wait=SECONDS` (RFC 7240).
const PREFER: HeaderName = HeaderName::from_static("prefer");

impl ClusterService {
    pub(crate) fn new(handle: ActorHandle, clock_mode: ClockMode, class: Arc<Classroom>) -> Self {
        let (events, _) = watch::channel(EventBatch::default());
        let command_sources = [PHONE_SOURCE, "GET", "PUT", "PATCH", "DELETE"]
            .map(|word| CommandSource::Key(word.into()));
        tokio::spawn(publish_events(handle.snapshots.clone(), events.clone()));
        Self {
            handle,
            clock_mode,
            class,
            copy_operations: CopyOperations::default(),
            events,
            run_changes: watch::Sender::default(),
            refocused: std::sync::Mutex::default(),
            slot_limits: std::sync::Mutex::default(),
            admission_lock: Mutex::default(),
            replay_lock: Mutex::default(),
            command_sources,
        }
    }

    pub(crate) fn slot_limits(&self) -> MutexGuard<'_, SlotLimits> {
        self.slot_limits
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the last published snapshot. It may lack the latest operations, keys and clients,
    /// but it has the clients of all participants.
    pub(crate) fn snapshot(&self) -> Arc<Snapshot> {
        Arc::clone(&self.handle.snapshots.borrow())
    }

    /// Returns the last published snapshot with the focus on `key`, if the run has that key. All
    /// phones share it, so that its expensive answers are computed once.
    pub(crate) fn snapshot_of_key(&self, key: &str) -> Arc<Snapshot> {
        let snapshot = self.snapshot();
        let key = snapshot.key_or_focus(key);
        if key == snapshot.focus.key {
            return snapshot;
        }
        let mut last = self
            .refocused
            .lock()
            .unwrap_or_else(PoisonError::into_inner);
        last.take_if(|[source, result]| !Arc::ptr_eq(source, &snapshot) || result.focus.key != key);
        let [_, result] = last.get_or_insert_with(|| {
            let result = Arc::new(snapshot.with_focus(key));
            [snapshot, result]
        });
        Arc::clone(result)
    }

    /// Returns the current state of `key` at each replica, or `None` if the run has no such key.
    pub(crate) async fn key_states(&self, key: &str) -> HttpResult<Option<Vec<KeyState>>> {
        let key = key.to_owned();
        let read = move |simulation: &Simulation| {
            let key = simulation.key_named(&key)?;
            let nodes = simulation.node_ids();
            Some(
                nodes
                    .map(|node| simulation.held(node, key).clone())
                    .collect(),
            )
        };
        Ok(self.handle.inspect(read).await?)
    }

    /// Returns the client called `name`, unless it has left.
    pub(crate) async fn find_client(&self, name: &str) -> HttpResult<Option<ClientId>> {
        // A snapshot is published whenever a client leaves, so it can only lack new ones.
        if let Some(client) = self.snapshot().run().simulation().client_named(name) {
            return Ok(Some(client));
        }
        let name = name.to_owned();
        let read = move |simulation: &Simulation| simulation.client_named(&name);
        Ok(self.handle.inspect(read).await?)
    }

    pub(crate) async fn has_client(&self, name: &str) -> HttpResult<bool> {
        Ok(self.find_client(name).await?.is_some())
    }

    /// Returns the first replica for the client called `name`, which matters only if it is new.
    async fn first_replica(&self, name: &str) -> HttpResult<NodeId> {
        if self
            .snapshot()
            .run()
            .simulation()
            .client_named(name)
            .is_some()
        {
            return Ok(NodeId(0));
        }
        Ok(self.handle.inspect(next_replica).await?)
    }

    /// Performs an operation, and fails if the cluster does not serve it.
    pub(crate) async fn run_operation(
        &self,
        request: &RequestContext,
        key: &str,
        action: KeyOperation,
    ) -> HttpResult<CompletedOperation> {
        let EndedOperation {
            operation,
            is_from_copy,
        } = self.attempt_operation(request, key, action).await?;
        let headers = if is_from_copy {
            answer::copy_headers(&operation, &self.snapshot())?
        } else {
            answer::headers(&operation, &request.client.name, &self.snapshot())?
        };
        Ok(CompletedOperation { operation, headers })
    }

    /// Performs an operation, and returns it whatever the cluster has answered.
    pub(crate) async fn attempt_operation(
        &self,
        request: &RequestContext,
        key: &str,
        action: KeyOperation,
    ) -> HttpResult<EndedOperation> {
        let (caller, in_copy) = self.admit(request, key, &action)?;
        let RequestContext {
            client,
            participant,
            address,
            at,
            level,
            max_wait,
            cause,
            renamed_client,
            ..
        } = request.clone();
        let at = match &participant {
            Some(phone) if at.is_none() => self.choose_replica(phone, key, action.kind()).await,
            _ => at,
        };
        if let Some(operation) = in_copy {
            return self
                .run_in_copy(CopyCall {
                    operation,
                    at,
                    level,
                })
                .await;
        }

        if address.is_some()
            && action.kind() == OperationKind::Write
            && !contains_key(&self.snapshot(), key)
        {
            let mut limits = self.slot_limits();
            limits.check(address, RunResource::Key)?;
            limits.spend(address, RunResource::Key);
        }
        let when_paused = match self.clock_mode {
            ClockMode::OnRequest => PausedClockPolicy::Advance,
            ClockMode::WallClock if max_wait.is_none() && participant.is_none() => {
                PausedClockPolicy::Reject
            }
            // A phone shows that the clock is paused, so its request may wait.
            ClockMode::WallClock => PausedClockPolicy::Wait,
        };
        let call = ExternalCall {
            client,
            participant: participant.map(|phone| phone.clients),
            at,
            key: key.into(),
            action,
            level,
            when_paused,
            cause,
            caller,
        };
        if let Some(client) = renamed_client {
            self.dismiss(client, address, SlotKind::Participant).await;
        }

        let operation = match max_wait {
            Some(limit) => self.call_within(call, limit).await?,
            None => self.handle.call(call).await?,
        };
        Ok(EndedOperation {
            operation,
            is_from_copy: false,
        })
    }

    /// Returns the next replica of a phone's side, or `None` if there is no partition.
    async fn choose_replica(
        &self,
        phone: &Participant,
        key: &str,
        kind: OperationKind,
    ) -> Option<NodeId> {
        self.snapshot().view.walls().next()?;
        if self.clock_mode == ClockMode::OnRequest {
            // The age of the last snapshot depends on the wall clock, and the response must not.
            self.handle.fresh_snapshot().await;
        }
        phone.take_next_replica(&self.snapshot_of_key(key), kind)
    }

    /// Checks a request. Returns the rights of its caller, and its operation if a copy of the run has
    /// to perform it.
    fn admit(
        &self,
        request: &RequestContext,
        key: &str,
        action: &KeyOperation,
    ) -> HttpResult<(CallerKind, Option<CopyOperation>)> {
        if key.chars().count() > MAX_KEY_LENGTH || key.chars().any(char::is_control) {
            let detail = format!(
                "A key can have at most {MAX_KEY_LENGTH} characters, and no control characters."
            );
            return Err(HttpError::bad_request(detail, "Choose another name."));
        }
        let snapshot = self.snapshot();
        if let Some(level) = request.level
            && let Err(unfit) = snapshot
                .run()
                .simulation()
                .settings()
                .check_level(level, action.kind())
        {
            let advice = "Choose another level, or leave it out to use the cluster's default.";
            return Err(HttpError::bad_request(
                format!("That level cannot be used: {unfit}."),
                advice,
            ));
        }

        let class = self.class.state();
        let access = class_guard::phone_access(&class, &snapshot);
        let rights = if request.caller.is_student && !class.is_headless {
            class_guard::check_offered(key, action, request.level, &class, &snapshot)?;
            CallerKind::Class(access)
        } else {
            CallerKind::Presenter
        };
        let in_copy = class_guard::operation_for_copy(request.caller, key, action, access, &class)?;
        Ok((rights, in_copy))
    }

    /// Waits up to `limit` for the clock to run, and then up to `limit` for the answer to `call`.
    async fn call_within(&self, call: ExternalCall, limit: Duration) -> HttpResult<RunOperation> {
        if call.when_paused != PausedClockPolicy::Advance {
            let mut snapshots = self.handle.snapshots.clone();
            // A flooded cluster will not run again, so it refuses the call at once.
            let is_ready = |snapshot: &Arc<Snapshot>| {
                snapshot.clock.is_running() || snapshot.flood().is_some()
            };
            if timeout(limit, snapshots.wait_for(is_ready)).await.is_err() {
                return Err(CallError::ClockPaused.into());
            }
        }

        let kind = call.action.kind();
        match timeout(limit, self.handle.call(call)).await {
            Ok(result) => Ok(result?),
            Err(_) => Err(answer::timeout_error(limit, kind)),
        }
    }

    async fn run_in_copy(&self, call: CopyCall) -> HttpResult<EndedOperation> {
        let asked = call.operation.clone();
        let operation = self.handle.call_copy(call).await?;
        if operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok)
        {
            class_guard::keep_write(asked, &self.class);
        }
        Ok(EndedOperation {
            operation,
            is_from_copy: true,
        })
    }

    /// Removes a former participant's client. If the playhead is in the past, the client stays
    /// until another participant takes its name.
    pub(crate) async fn remove_client(&self, participant: &Participant) {
        if let Some(client) = participant.client(&self.snapshot().view) {
            self.dismiss(client, participant.address, SlotKind::Participant)
                .await;
        }
    }

    /// Removes the client of a slot that has ended, unless the playhead is in the past.
    pub(crate) async fn dismiss(&self, client: ClientId, address: Option<IpAddr>, kind: SlotKind) {
        self.slot_limits()
            .spend(address, RunResource::FormerClient(kind));
        if !self.snapshot().playhead.is_in_past() {
            let source = self.command_source(if kind == SlotKind::Session {
                "session"
            } else {
                PHONE_SOURCE
            });
            // The cluster refuses to remove its last client.
            let _ = self
                .handle
                .command(vec![Command::Leave(client)], source)
                .await;
        }
    }

    pub(crate) async fn request_context(&self, parts: &Parts) -> HttpResult<RequestContext> {
        let Ok(Query(options)) = Query::<RequestOptions>::try_from_uri(&parts.uri) else {
            let advice = "The parameters are client=NAME, at=REPLICA, level=LEVEL and ttl=TIME, joined by &.";
            return Err(HttpError::bad_request(
                "The server does not recognise this query.",
                advice,
            ));
        };

        let snapshot = self.snapshot();
        let replicas = snapshot.run().simulation().replicas();
        let phone = find_participant(&self.class, &parts.headers)?;
        let source = if phone.is_some() {
            PHONE_SOURCE
        } else {
            parts.method.as_str()
        };
        if snapshot.playhead.is_in_past() {
            // The client may not have existed yet at that time.
            return Err(CallError::InPast.into());
        }

        let address = parts
            .extensions
            .get::<StudentAddress>()
            .and_then(|address| address.ip);
        let client = if let Some(phone) = &phone {
            // A phone always acts as its participant.
            let name = self.class.state().public_name(phone, &snapshot.scenario);
            new_client(&name, phone.place(&snapshot).home)
        } else if let Some(session) = parts.extensions.get::<HttpSession>() {
            session_client(&session.name, self.first_replica(&session.name).await?)
        } else {
            let in_cookie = cookie(&parts.headers, "client")
                .map(|name| percent_encoding::percent_decode_str(name).decode_utf8_lossy());
            let name = options.client.as_deref().or(in_cookie.as_deref());
            match name {
                None => new_client(ANYONE, NodeId(0)),
                Some(_) if address.is_some() => return Err(named_by_student_error()),
                Some(name) => new_client(name, self.first_replica(name).await?),
            }
        };
        let renamed_client = phone
            .as_ref()
            .and_then(|phone| phone.client(&snapshot.view))
            .filter(|id| snapshot.view.clients[id.index()].name != client.name);
        let is_remote = parts.extensions.get::<OwnMachine>().is_none();
        Ok(RequestContext {
            client,
            renamed_client,
            caller: Caller {
                is_student: phone.is_some() || (address.is_some() && is_remote),
                participant: phone.as_ref().map(|phone| phone.number),
            },
            participant: phone,
            address,
            at: options
                .at
                .as_deref()
                .map(|name| parse_replica(name, replicas.iter().map(|replica| &*replica.name)))
                .transpose()?,
            level: options.level.as_deref().map(parse_level).transpose()?,
            ttl: options
                .ttl
                .as_deref()
                .map(|text| parse_ttl(text, &parts.method))
                .transpose()?,
            max_wait: wait_preference(&parts.headers),
            cause: self.command_source(source),
        })
    }

    fn command_source(&self, word: &str) -> CommandSource {
        let mut known = self.command_sources.iter();
        let known =
            known.find(|source| matches!(source, CommandSource::Key(known) if **known == *word));
        known
            .cloned()
            .unwrap_or_else(|| CommandSource::Key(word.into()))
    }
}

impl RequestContext {
    /// Directs this request to the leader, unless the request names its own replica or consistency
    /// level.
    pub(crate) fn at_leader(self, view: &ClusterView) -> Self {
        let strong = ConsistencyLevel::Fresh(ReadConsistency::Strong);
        if view
            .settings
            .check_level(strong, OperationKind::Read)
            .is_ok()
        {
            return Self {
                level: self.level.or(Some(strong)),
                ..self
            };
        }

        let mut roles = view.replicas.iter().map(|replica| replica.role);
        let leader = roles.position(|role| role.is_some_and(ReplicaRole::is_leader));
        Self {
            at: self.at.or(leader.map(NodeId::at)),
            ..self
        }
    }

    /// Returns the causal context for a write that has no `laggard-context` header.
    pub(crate) fn causal_context(&self) -> CausalContext {
        if *self.client.name == *ANYONE {
            CausalContext::None
        } else {
            CausalContext::Last
        }
    }
}

fn named_by_student_error() -> HttpError {
    let detail = "Only the teacher may act as another client.";
    let advice = "Join with your own name (POST /join), and send the cookie that you receive.";
    HttpError::new(StatusCode::FORBIDDEN, detail, advice)
}

fn contains_key(snapshot: &Snapshot, key: &str) -> bool {
    snapshot.run().simulation().key_named(key).is_some()
}

/// Returns a client behind a load balancer without sticky sessions, so that each request goes to
/// the next replica.
fn new_client(name: &str, at: NodeId) -> ClientSpec {
    let mut client = ClientSpec::new(name, at);
    client.policy.route = RoutingPolicy::RoundRobin;
    client
}

/// Returns a client with the guarantees read-your-writes and monotonic reads.
fn session_client(name: &str, at: NodeId) -> ClientSpec {
    let mut client = new_client(name, at);
    client.policy.guarantees = vec![
        SessionGuarantee::ReadYourWrites,
        SessionGuarantee::MonotonicReads,
    ];
    client.policy.when_unable = GuaranteeFallback::Redirect;
    client
}

/// Returns the first replica for a new client. New clients are spread over all replicas.
fn next_replica(simulation: &Simulation) -> NodeId {
    let index = simulation.clients().len() % simulation.replicas().len();
    simulation.settings().home_near(NodeId::at(index))
}

fn parse_replica<'a>(
    name: &str,
    names: impl Iterator<Item = &'a str> + Clone,
) -> HttpResult<NodeId> {
    if let Some(index) = names.clone().position(|known| known == name) {
        return Ok(NodeId::at(index));
    }
    let advice = match nearest(name, names.clone()) {
        Some(near) => format!("Did you mean {near}?"),
        None => format!("There are: {}.", names.collect::<Vec<_>>().join(", ")),
    };
    Err(HttpError::bad_request("No replica has that name.", advice))
}

fn parse_level(name: &str) -> HttpResult<ConsistencyLevel> {
    ConsistencyLevel::parse(name).ok_or_else(|| {
        let names = ConsistencyLevel::NAMED
            .iter()
            .map(|level| level.to_string().to_lowercase());
        let advice = format!(
            "Use one of {}, or a number.",
            names.collect::<Vec<_>>().join(", ")
        );
        HttpError::bad_request("That is not a consistency level.", advice)
    })
}

fn parse_ttl(text: &str, method: &axum::http::Method) -> HttpResult<laggard_sim::SimDuration> {
    if method != axum::http::Method::PUT {
        let advice = "Leave out ttl, or send the whole value with PUT.";
        return Err(HttpError::bad_request(
            "Only a PUT takes a time to live.",
            advice,
        ));
    }
    let nanoseconds = laggard_sim::units::parse_duration(text).map_err(|_| {
        let advice = "Write a time with its unit, such as ttl=30s.";
        HttpError::bad_request("That is not a time to live.", advice)
    })?;
    Ok(laggard_sim::SimDuration(nanoseconds))
}

/// Returns the timeout from a header such as `Prefer: wait=60`. Other preferences are ignored.
fn wait_preference(headers: &HeaderMap) -> Option<Duration> {
    let lines = headers
        .get_all(PREFER)
        .iter()
        .filter_map(|line| line.to_str().ok());
    let mut preferences = lines.flat_map(|line| line.split([',', ';']));
    let seconds = preferences.find_map(|text| text.trim().strip_prefix("wait=")?.parse().ok());
    seconds.map(Duration::from_secs)
}
