//! The events of a run that may have hidden a race, or have kept the application from working.

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Warning {
    TlsDemanded,
    TooManyEntries,
    ParallelWorkers,
    Overflow,
    RemoteApply,
    EarlyReplay,
    AdvisoryLock,
    LockReleased,
    UnknownRole,
    OtherUser,
}

impl Warning {
    /// Returns the sentences for an event that has happened `count` times.
    pub(crate) fn text(self, count: u64) -> String {
        let times = times(count);
        match self {
            Self::TlsDemanded => {
                "A client asked for TLS and then left. The proxy listens on loopback \
                only, and has no TLS. Set sslmode=disable or sslmode=prefer (in Node, ssl: false)."
                    .into()
            }
            Self::TooManyEntries => "There are more statements than the report can list.".into(),
            Self::ParallelWorkers => {
                "Parallel workers hide races, because the replica catches up for \
                all of them when one begins a test. Use one worker to find every race."
                    .into()
            }
            Self::Overflow => format!(
                "The replica caught up early {times}, because 1 GB of writes was held back."
            ),
            Self::RemoteApply => format!(
                "The replica caught up {times} for a commit with remote_apply. In production, that \
                 holds only for a replica that is a synchronous standby."
            ),
            Self::EarlyReplay => format!(
                "A racing read got the fresh answer {times}, for example after a schema change. \
                 If the application has a fallback there, that fallback could not be observed."
            ),
            Self::AdvisoryLock => {
                "A statement at the replica used an advisory lock. Such a lock does not block \
                 anyone on the primary."
                    .into()
            }
            Self::UnknownRole => format!(
                "A comment with db_role was ignored {times}, because it names no role. Write \
                 /*db_role='replica'*/ or /*db_role='primary'*/."
            ),
            Self::OtherUser => format!(
                "A statement for the replica ran as the primary's user {times}, because both share \
                 the test's transaction. The privileges of the replica's user were not tested."
            ),
            Self::LockReleased => {
                format!("A repeated read took an advisory lock {times}, and laggard released it.")
            }
        }
    }
}

pub(super) fn times(count: u64) -> String {
    match count {
        1 => "once".to_owned(),
        _ => format!("{count} times"),
    }
}
