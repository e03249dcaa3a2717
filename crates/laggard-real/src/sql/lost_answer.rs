//! A session with PostgreSQL whose answer the proxy loses.

use std::{
    fs,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
};

use laggard_sim::ClientId;

use super::{
    database::SqlDatabase,
    host::{ADMIN_TIMEOUT, PORT, SqlUser},
    session::SessionPool,
};
use crate::client_proxy::{self, OrderedLosses};

/// Logs `client` in at the server in `host_folder`, through a proxy that loses the next answer.
/// Returns `None` if no answer must be lost, or if the server accepts no session.
pub(super) fn open_session(
    database: &dyn SqlDatabase,
    host_folder: &Path,
    client: ClientId,
    lost_answers: &OrderedLosses,
) -> Option<SessionPool> {
    if lost_answers.is_empty() {
        return None;
    }
    let folder = host_folder.join(format!("proxy{}", client.index()));
    drop(fs::remove_dir_all(&folder));
    fs::create_dir(&folder).ok()?;

    let is_logged_in = Arc::new(AtomicBool::new(false));
    let loses_answer = {
        let is_logged_in = Arc::clone(&is_logged_in);
        let lost_answers = lost_answers.clone();
        move || is_logged_in.load(Ordering::SeqCst) && lost_answers.take()
    };
    let socket = format!(".s.PGSQL.{PORT}");
    client_proxy::open_unix(
        &host_folder.join(&socket),
        &folder.join(&socket),
        loses_answer,
    )
    .ok()?;

    let session = SessionPool::new(database.client(&folder, SqlUser::Application));
    session.query("SELECT 1", ADMIN_TIMEOUT).ok()?;
    is_logged_in.store(true, Ordering::SeqCst);
    Some(session)
}
