//! `laggard serve PRESET [ADDR]`: runs a cluster in real time and answers HTTP until it is interrupted.

use std::{
    io,
    net::{Ipv4Addr, SocketAddr, TcpListener},
    path::PathBuf,
    sync::{Arc, mpsc},
    thread,
    time::Duration,
};

use laggard_session::{
    AccessCodes, ActorHandle, AutoPause, ClockMode, EndedSession, JournalFile, JournalFolder,
    JournalReadError, JournalWriter, SavedRun, ServerInfo, SessionOptions, SessionRequest,
    StatePart, class::participants::Classroom, spawn_with_journal,
};
use laggard_sim::{Seed, scenario::Scenario};
use laggard_view::{ClockState, StatusMessage};
use serde::{Deserialize, Serialize};

use super::{args::ServeArgs, sample_requests::sample_requests};
use crate::cli::{
    admin_code::startup_text,
    error::CliResult,
    input::{apply_overrides, load},
    output::{flush, print, print_error, report_failure},
};

/// The longest time that quitting waits until the phones have been told that the class has ended.
const MAX_FAREWELL_TIME: Duration = Duration::from_secs(1);

/// The reason why `--resume` fails.
#[derive(Debug, thiserror::Error)]
enum ResumeError {
    #[error(
        "there is no session of a server to resume\nhelp: start one with: laggard serve PRESET"
    )]
    NoSession,
    #[error("{} cannot be resumed: {source}\nhelp: leave out --resume to begin a new session", .path.display())]
    Unreadable {
        path: PathBuf,
        source: JournalReadError,
    },
}

/// The address and the codes that a journal keeps. A resumed server uses them again, so that its
/// clients find it.
#[derive(Debug, Serialize, Deserialize)]
struct ServerState {
    address: SocketAddr,
    codes: Option<AccessCodes>,
    /// The further names of the server, from `--host`.
    #[serde(default)]
    hosts: Vec<String>,
    #[serde(default)]
    clock: ClockMode,
}

/// A session to continue.
struct ResumedSession {
    saved: Arc<SavedRun>,
    journal: JournalFile,
}

pub(super) fn serve(args: &ServeArgs) -> CliResult {
    laggard_support::survive_file_size_limit();
    let folder = JournalFolder::of_user();
    let (scenario, resumed) = find_run(args, folder.as_ref())?;
    let earlier = resumed
        .as_ref()
        .and_then(|session| session.saved.state(StatePart::Server));
    let server = open_server(args, earlier)?;

    let start = SessionOptions {
        seed: args.seed.value.map_or(scenario.seed, Seed),
        auto_pause: AutoPause::Never,
        clock: match server.info.clock {
            ClockMode::OnRequest => ClockState::Stopped,
            ClockMode::WallClock => ClockState::Running,
        },
    };
    let class = Arc::new(Classroom::without_screen());
    let journal = JournalWriter::new(folder, Arc::clone(&class));
    let serving = async {
        let handle = spawn_cluster(Arc::clone(&scenario), start, journal, &server)?;
        if let Some(session) = resumed {
            resume(&handle, session, &server.info).await;
        }
        print(&format!(
            "{}: {}\n\n{}",
            scenario.title,
            startup_text(&server.info),
            sample_requests(&server.info, &handle.snapshots.borrow())
        ));
        flush();
        tokio::spawn(print_journal_failures(handle.clone()));
        tokio::spawn(print_flood(handle.clone()));
        server.answer(handle, class).await
    };

    match runtime().and_then(|network| network.block_on(serving)) {
        Ok(()) => Ok(0),
        Err(error) => Ok(report_failure(&error)),
    }
}

/// Opens the port. The arguments override the address, the host names, the clock and the join code
/// of an `earlier` session.
fn open_server(args: &ServeArgs, earlier: Option<ServerState>) -> CliResult<Server> {
    let any_local_port = SocketAddr::from((Ipv4Addr::LOCALHOST, 0));
    let earlier_address = earlier.as_ref().map(|state| state.address);
    let address = args.address.or(earlier_address).unwrap_or(any_local_port);
    let hosts = match &earlier {
        Some(state) if args.host.is_empty() => &state.hosts,
        _ => &args.host,
    };
    let mut server = Server::open(address, args.code.as_deref(), hosts)?;

    let info = Arc::get_mut(&mut server.info).expect("the server was just opened");
    info.clock = if args.when_asked {
        ClockMode::OnRequest
    } else {
        earlier
            .as_ref()
            .map_or(ClockMode::WallClock, |state| state.clock)
    };
    if let Some(codes) = &mut info.codes
        && let Some(old) = earlier.and_then(|state| state.codes)
    {
        *codes = AccessCodes {
            join: args.code.clone().unwrap_or(old.join),
            ..old
        };
    }
    Ok(server)
}

/// Returns the preset to serve, and with `--resume` its last session.
fn find_run(
    args: &ServeArgs,
    folder: Option<&JournalFolder>,
) -> CliResult<(Arc<Scenario>, Option<ResumedSession>)> {
    let named = args.preset.as_deref().map(load).transpose()?;
    let named = named
        .map(|preset| apply_overrides(preset, &args.set.values))
        .transpose()?;
    if args.resume
        && let Some(session) = folder.and_then(|folder| last_session(folder, named.as_deref()))
    {
        let (saved, journal) = session.open().map_err(|source| ResumeError::Unreadable {
            path: session.path.clone(),
            source,
        })?;
        let scenario = Arc::clone(&saved.scenario);
        let saved = Arc::new(saved);
        return Ok((scenario, Some(ResumedSession { saved, journal })));
    }

    let scenario = named.ok_or(ResumeError::NoSession)?;
    if args.resume {
        print_error("note: this preset has no session to resume, so a new one begins");
    }
    Ok((scenario, None))
}

/// Returns the last session of `preset`, or else the last one that had a server. Warns of newer
/// journals that cannot be read.
fn last_session(folder: &JournalFolder, preset: Option<&Scenario>) -> Option<EndedSession> {
    let mut sessions = folder.ended_sessions(preset);
    let session = sessions.find(|session| preset.is_some() || may_have_served(session));
    for warning in folder.skip_warnings(session.as_ref()) {
        print_error(&format!("warning: {warning}"));
    }
    session
}

/// A journal that cannot be opened counts too, so that its error is reported.
fn may_have_served(session: &EndedSession) -> bool {
    let saved = session.open().ok();
    saved.is_none_or(|(saved, _)| saved.state::<ServerState>(StatePart::Server).is_some())
}

/// Replays the session, and returns when that is done. Meanwhile, requests wait at the port.
async fn resume(handle: &ActorHandle, session: ResumedSession, server: &ServerInfo) {
    let ResumedSession { saved, journal } = session;
    if let Some(warning) = saved.damage_warning() {
        print_error(&format!("warning: {warning}"));
    }
    handle.resume(Arc::clone(&saved), journal);

    let mut snapshots = handle.snapshots.clone();
    let replayed = snapshots.wait_for(|snapshot| {
        Arc::ptr_eq(&snapshot.scenario, &saved.scenario) && snapshot.session.notification.number > 0
    });
    if let Ok(snapshot) = replayed.await {
        for warning in &snapshot.session.replay_warnings {
            print_error(&format!("warning: {warning}"));
        }
    }
    // A screen may have left the session at an earlier sentence, where requests are refused.
    if handle.snapshots.borrow().playhead.is_in_past() {
        drop(handle.requests.send(SessionRequest::ToEnd));
    }
    if server.clock == ClockMode::WallClock {
        drop(handle.requests.send(SessionRequest::Play));
    }
}

/// Prints each distinct failure to write the journal once.
async fn print_journal_failures(mut handle: ActorHandle) {
    let mut printed = Vec::new();
    while handle.snapshots.changed().await.is_ok() {
        let failure = handle.snapshots.borrow().session.journal_failure.clone();
        if let Some(failure) = failure
            && !printed.contains(&failure)
        {
            print_error(&format!("warning: {failure}"));
            printed.push(failure);
        }
    }
}

/// Prints why the cluster has stopped, if a flood stops it.
async fn print_flood(mut handle: ActorHandle) {
    let flooded = handle
        .snapshots
        .wait_for(|snapshot| snapshot.flood().is_some());
    if let Ok(snapshot) = flooded.await
        && let Some(flood) = snapshot.flood()
    {
        print_error(&format!("warning: {}", StatusMessage::Flooded(flood)));
    }
}

/// An HTTP server whose port is open, but which does not answer yet.
pub(in crate::cli) struct Server {
    listener: TcpListener,
    hosts: Vec<String>,
    info: Arc<ServerInfo>,
}

/// A server that answers on a thread of its own. Dropping it ends the class.
pub(in crate::cli) struct RunningServer {
    class: Arc<Classroom>,
    /// Gets the server's result when it has stopped.
    stopped: mpsc::Receiver<io::Result<()>>,
}

impl Drop for RunningServer {
    fn drop(&mut self) {
        self.class.end();
        drop(self.stopped.recv_timeout(MAX_FAREWELL_TIME));
    }
}

impl Server {
    /// Opens the port. Requests wait there until [`Self::spawn`] is called.
    pub(in crate::cli) fn open(
        address: SocketAddr,
        join_code: Option<&str>,
        hosts: &[String],
    ) -> CliResult<Self> {
        let (listener, info) = laggard_http::listen(address, join_code, hosts)?;
        Ok(Self {
            listener,
            hosts: hosts.to_vec(),
            info: Arc::new(info),
        })
    }

    /// Returns the addresses and codes by which others reach the server.
    pub(in crate::cli) fn info(&self) -> Arc<ServerInfo> {
        Arc::clone(&self.info)
    }

    /// Starts the cluster and the network on threads of their own, so that both keep running even
    /// if the terminal accepts no output.
    pub(in crate::cli) fn spawn(
        self,
        scenario: Arc<Scenario>,
        start: SessionOptions,
        folder: Option<JournalFolder>,
        class: Arc<Classroom>,
    ) -> io::Result<(ActorHandle, RunningServer)> {
        let journal = JournalWriter::new(folder, Arc::clone(&class));
        let handle = spawn_cluster(scenario, start, journal, &self)?;

        let answers = self.answer(handle.clone(), Arc::clone(&class));
        let network = runtime()?;
        let (result, stopped) = mpsc::channel();
        thread::Builder::new()
            .name("network".into())
            .spawn(move || drop(result.send(network.block_on(answers))))?;
        Ok((handle, RunningServer { class, stopped }))
    }

    /// Answers requests until the class or the program ends.
    async fn answer(self, handle: ActorHandle, class: Arc<Classroom>) -> io::Result<()> {
        laggard_http::run(self.listener, self.info, handle, class).await
    }
}

/// Starts the network actor on a thread of its own, so that the cluster waits neither for the
/// network nor for a screen.
fn spawn_cluster(
    scenario: Arc<Scenario>,
    start: SessionOptions,
    journal: JournalWriter,
    server: &Server,
) -> io::Result<ActorHandle> {
    let state = ServerState {
        address: server.listener.local_addr()?,
        codes: server.info.codes.clone(),
        hosts: server.hosts.clone(),
        clock: server.info.clock,
    };
    let (sender, receiver) = mpsc::channel();
    let run_actor = move || {
        let cluster = runtime()?;
        let _context = cluster.enter();
        let (handle, task) = spawn_with_journal(scenario, start, journal);
        handle.keep_state(StatePart::Server, &state);
        drop(sender.send(handle));
        cluster.block_on(task).map_err(io::Error::other)
    };
    let thread = thread::Builder::new()
        .name("cluster".into())
        .spawn(run_actor)?;

    // If the thread ends without sending its handle, its own error gives the reason.
    receiver.recv().map_err(|disconnected| match thread.join() {
        Ok(Err(error)) => error,
        _ => io::Error::other(disconnected),
    })
}

fn runtime() -> io::Result<tokio::runtime::Runtime> {
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
}
