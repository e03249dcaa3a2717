//! The task that talks to the servers. It runs the requests of keys in their order, and between
//! them watches for the statements of other clients.

use std::{pin::pin, time::Duration};

use laggard_postgres::{Control, DemoQuery, Port, ServerError, Status};
use laggard_term::input::now;
use tokio::{
    sync::mpsc::{Receiver, Sender},
    time::timeout,
};

/// How often the worker looks for activity, which takes no query.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// After an activity the servers are asked at each poll for this long, because a replay may follow.
const ALERT_TIME: Duration = Duration::from_secs(1);
/// How often idle servers are asked, so that the screen notices if one has gone.
const IDLE_INTERVAL: Duration = Duration::from_secs(2);
/// After this time without an answer, the screen says that it is waiting.
const PATIENCE: Duration = Duration::from_secs(1);

/// The values that `w` writes, in the order in which a simulation suggests them.
pub(super) const COLOURS: [&str; 4] = ["green", "red", "lilac", "plum"];
/// The lags that `-` and `+` choose from, in milliseconds.
const LAG_STEPS: [u64; 11] = [
    0, 100, 200, 500, 1_000, 2_000, 3_000, 5_000, 10_000, 30_000, 60_000,
];

/// What a key asks of the servers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Request {
    Write,
    Read(Port),
    Stop,
    Resume,
    Step,
    LessLag,
    MoreLag,
}

/// The result of a [`Request`].
#[derive(Debug)]
pub(super) enum Reply {
    Wrote,
    Read(Port, DemoQuery),
    Stopped,
    Resumed,
    /// The commit that was let through, or `None` if none was held.
    Stepped(Option<u64>),
    /// The new lag, or `None` if there is no further step in that direction.
    Lag(Option<Duration>),
    Failed(ServerError),
}

#[derive(Debug)]
pub(super) enum Update {
    /// The state of the servers, which includes the effect of the request that is replied to.
    Status(Box<Status>, Option<Reply>),
    /// The servers have not answered for a while.
    Waiting,
    /// The servers cannot be asked.
    Failed(ServerError),
}

/// Serves `requests` until the screen has ended.
pub(super) async fn run(
    control: Control,
    mut requests: Receiver<Request>,
    updates: Sender<Update>,
) {
    let mut status = Status::default();
    let mut request = None;
    let mut activity = control.activity();
    let mut active_at = now();
    loop {
        let update = {
            let mut work = pin!(serve(&control, request, &status));
            if let Ok(update) = timeout(PATIENCE, &mut work).await {
                update
            } else {
                drop(updates.send(Update::Waiting).await);
                work.await
            }
        };
        if let Update::Status(new, _) = &update {
            status.clone_from(new);
        }
        if updates.send(update).await.is_err() {
            return;
        }

        let asked_at = now();
        let is_counting_down = status.replayed < status.committed && !status.is_paused;
        request = loop {
            match timeout(POLL_INTERVAL, requests.recv()).await {
                Ok(None) => return,
                Ok(request) => break request,
                Err(_) => {}
            }
            if control.activity() != activity {
                activity = control.activity();
                active_at = now();
            }
            let is_alert = now() < active_at + ALERT_TIME;
            if is_counting_down || is_alert || now() >= asked_at + IDLE_INTERVAL {
                break None;
            }
        };
    }
}

async fn serve(control: &Control, request: Option<Request>, status: &Status) -> Update {
    let mut reply = None;
    if let Some(request) = request {
        let result = execute(control, request, status).await;
        reply = Some(result.unwrap_or_else(Reply::Failed));
    }
    match control.status().await {
        Ok(status) => Update::Status(Box::new(status), reply),
        Err(error) => Update::Failed(error),
    }
}

async fn execute(
    control: &Control,
    request: Request,
    status: &Status,
) -> Result<Reply, ServerError> {
    Ok(match request {
        Request::Write => {
            control
                .write_demo(Port::Primary, next_colour(status))
                .await?;
            Reply::Wrote
        }
        Request::Read(port) => Reply::Read(port, control.read_demo(port).await?),
        Request::Stop => {
            control.set_paused(true);
            Reply::Stopped
        }
        Request::Resume => {
            control.set_paused(false);
            Reply::Resumed
        }
        Request::Step => Reply::Stepped(control.step().await?),
        Request::LessLag | Request::MoreLag => {
            let lag = next_lag(status.lag, request);
            if lag.is_some() {
                control.set_lag(lag);
            }
            Reply::Lag(lag)
        }
    })
}

/// Returns a colour that neither server has, and of those the one that was not written for longest.
pub(super) fn next_colour(status: &Status) -> &'static str {
    let colours = COLOURS.into_iter();
    let best = colours.min_by_key(|colour| (is_shown(colour, status), last_use(colour, status)));
    best.unwrap_or(COLOURS[0])
}

fn is_shown(colour: &str, status: &Status) -> bool {
    let mut servers = [&status.primary, &status.replica].into_iter();
    servers.any(|demo| demo.value.as_deref() == Some(colour))
}

/// Returns the index of the last commit that wrote `colour`.
fn last_use(colour: &str, status: &Status) -> Option<usize> {
    status
        .commits
        .iter()
        .rposition(|commit| commit.demo_value.as_deref() == Some(colour))
}

/// Returns the step below or above `lag`. A replica without a lag is held, which is above all steps.
pub(super) fn next_lag(lag: Option<Duration>, request: Request) -> Option<Duration> {
    let mut steps = LAG_STEPS.into_iter().map(Duration::from_millis);
    if request == Request::LessLag {
        steps.rfind(|step| lag.is_none_or(|lag| *step < lag))
    } else {
        steps.find(|step| lag.is_some_and(|lag| *step > lag))
    }
}
