//! `laggard serve PRESET [ADDR]`: runs a cluster in real time and answers HTTP until it is interrupted.

use std::{
    io,
    net::{SocketAddr, TcpListener},
    sync::Arc,
    thread,
};

use laggard_lab::{
    AccessCodes, ActorHandle, ClockMode, ClockState, JournalFile, JournalFolder, JournalWriter,
    LaboratoryOptions, LaboratoryRequest, SavedRun, ServerInfo, StaleReadAction, StatePart,
    class::participants::Classroom, spawn_with_journal,
};
use laggard_sim::{Seed, scenario::Scenario};
use serde::{Deserialize, Serialize};

use super::{
    args::ServeArgs,
    given::load,
    output::{CliResult, failure, flush, print, print_error},
};

/// The address and the codes in a journal. A resumed server takes them again, so that its clients find it.
#[derive(Debug, Serialize, Deserialize)]
struct ServerState {
    address: SocketAddr,
    codes: Option<AccessCodes>,
}

/// An open port, and how others reach it.
type OpenPort = (TcpListener, Arc<ServerInfo>);

/// A session to continue, and its journal.
type ResumedSession = (Arc<SavedRun>, JournalFile);

pub(super) fn serve(args: &ServeArgs) -> CliResult {
    crate::system::survive_file_size_limit();
    let folder = JournalFolder::of_user();
    let (scenario, resumed) = find_run(args, folder.as_ref())?;
    let earlier: Option<ServerState> = resumed
        .as_ref()
        .and_then(|(run, _)| run.state(StatePart::Server));
    let address = args
        .address
        .or(earlier.as_ref().map(|earlier| earlier.address));
    let address = address
        .map_or_else(|| laggard_http::parse_address(""), Ok)
        .map_err(|error| error.to_string())?;
    let (listener, mut server) = laggard_http::listen(address, args.code.as_deref(), &args.host)
        .map_err(|error| error.to_string())?;
    server.clock = if args.when_asked {
        ClockMode::OnRequest
    } else {
        ClockMode::WallClock
    };
    if let (Some(codes), Some(old)) = (&mut server.codes, earlier.and_then(|earlier| earlier.codes))
    {
        *codes = AccessCodes {
            join: args.code.clone().unwrap_or(old.join),
            ..old
        };
    }
    let clock = if args.when_asked {
        ClockState::Stopped
    } else {
        ClockState::Running
    };
    let seed = args.seed.map_or(scenario.seed, Seed);
    let first_stale_read = StaleReadAction::Ignore;
    let class = Arc::<Classroom>::default();
    let journal = JournalWriter::new(folder, Arc::clone(&class));
    let server = Arc::new(server);
    let port = (listener, Arc::clone(&server));
    let serving = async {
        let start = LaboratoryOptions {
            seed,
            first_stale_read,
            clock,
        };
        let handle = spawn_cluster(Arc::clone(&scenario), start, journal, &port)?;
        if let Some(session) = resumed {
            resume(&handle, session, &server).await;
        }
        print(&format!(
            "{}: {}\n",
            scenario.title,
            super::admin_code::startup_text(&server)
        ));
        flush();
        tokio::spawn(print_journal_failures(handle.clone()));
        let (listener, info) = port;
        laggard_http::run(listener, info, handle, class).await
    };
    Ok(runtime()
        .and_then(|network| network.block_on(serving))
        .map_or_else(|error| failure(&error), |()| 0))
}

/// The preset, and with `--resume` its last session.
fn find_run(
    args: &ServeArgs,
    folder: Option<&JournalFolder>,
) -> CliResult<(Arc<Scenario>, Option<ResumedSession>)> {
    let named = args
        .preset
        .as_ref()
        .map(|preset| load(preset))
        .transpose()?;
    let text = named.as_ref().map(|scenario| &*scenario.text);
    let Some(session) = folder
        .filter(|_| args.resume)
        .and_then(|folder| folder.last_session(text))
    else {
        let named = named
            .ok_or("error: there is no session to resume\nhelp: begin one: laggard serve PRESET")?;
        if args.resume {
            print_error("note: this preset has no session to resume, so a new one begins");
        }
        return Ok((named, None));
    };
    let (run, file) = session.open().map_err(|why| {
        let help = "leave out --resume to begin a new session";
        format!(
            "error: {} cannot be resumed: {why}\nhelp: {help}",
            session.path.display()
        )
    })?;
    Ok((Arc::clone(&run.scenario), Some((Arc::new(run), file))))
}

/// Returns when the session is back. Requests wait at the port meanwhile.
async fn resume(handle: &ActorHandle, (run, file): ResumedSession, server: &ServerInfo) {
    run.damage_warning()
        .into_iter()
        .for_each(|warning| print_error(&format!("warning: {warning}")));
    handle.resume(Arc::clone(&run), file);
    let mut snapshots = handle.snapshots.clone();
    let back = snapshots
        .wait_for(|it| Arc::ptr_eq(&it.scenario, &run.scenario) && it.notification.number > 0);
    let message = back
        .await
        .ok()
        .and_then(|snapshot| snapshot.notification.message.clone());
    if let Some(why) = message
        && why.is_error()
    {
        print_error(&format!("warning: {why}"));
    }
    if server.clock == ClockMode::WallClock {
        drop(handle.requests.send(LaboratoryRequest::Play));
    }
}

async fn print_journal_failures(mut handle: ActorHandle) {
    let mut printed = Vec::new();
    while handle.snapshots.changed().await.is_ok() {
        let failure = handle.snapshots.borrow().journal_failure.clone();
        if let Some(failure) = failure.filter(|failure| !printed.contains(failure)) {
            print_error(&format!("warning: {failure}"));
            printed.push(failure);
        }
    }
}

/// An open port for a server that runs behind a screen.
pub(super) struct Server {
    listener: TcpListener,
    info: Arc<ServerInfo>,
}

impl Server {
    /// Opens the port. Requests wait there until [`Self::spawn`] is called.
    pub(super) fn open(
        address: SocketAddr,
        join_code: Option<&str>,
        hosts: &[String],
    ) -> CliResult<Self> {
        let (listener, info) =
            laggard_http::listen(address, join_code, hosts).map_err(|error| error.to_string())?;
        Ok(Self {
            listener,
            info: Arc::new(info),
        })
    }

    /// Returns the addresses and codes by which others reach the server.
    pub(super) fn info(&self) -> Arc<ServerInfo> {
        Arc::clone(&self.info)
    }

    /// Starts the cluster and the network on threads of their own, so that a terminal that accepts
    /// no output stops neither.
    pub(super) fn spawn(
        self,
        scenario: Arc<Scenario>,
        start: LaboratoryOptions,
        folder: Option<JournalFolder>,
        class: Arc<Classroom>,
    ) -> io::Result<ActorHandle> {
        let port = (self.listener, self.info);
        let journal = JournalWriter::new(folder, Arc::clone(&class));
        let handle = spawn_cluster(scenario, start, journal, &port)?;

        let (listener, info) = port;
        let answers = laggard_http::run(listener, info, handle.clone(), class);
        let network = runtime()?;
        thread::Builder::new()
            .name("network".into())
            .spawn(move || network.block_on(answers))?;
        Ok(handle)
    }
}

/// Starts the actor on a thread of its own: the cluster waits neither for the network nor for a screen.
fn spawn_cluster(
    scenario: Arc<Scenario>,
    start: LaboratoryOptions,
    journal: JournalWriter,
    (listener, server): &OpenPort,
) -> io::Result<ActorHandle> {
    let state = ServerState {
        address: listener.local_addr()?,
        codes: server.codes.clone(),
    };
    let (started, handle) = std::sync::mpsc::channel();
    let run = move || {
        let cluster = runtime()?;
        let _here = cluster.enter();
        let (handle, task) = spawn_with_journal(scenario, start, journal);
        handle.keep_state(StatePart::Server, &state);
        drop(started.send(handle));
        cluster.block_on(task).map_err(io::Error::other)
    };
    let thread = thread::Builder::new().name("cluster".into()).spawn(run)?;
    handle.recv().map_err(|ended| {
        thread
            .join()
            .ok()
            .and_then(Result::err)
            .unwrap_or(io::Error::other(ended))
    })
}

fn runtime() -> io::Result<tokio::runtime::Runtime> {
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
}
