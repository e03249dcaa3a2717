//! Has the kernel keep a process in its own folder and off the network. Only Linux can do that.

#[cfg(target_os = "linux")]
mod linux;

use std::{
    io,
    path::{Path, PathBuf},
    process::{Child, Command},
};

/// What older kernels cannot deny, with the first version of Landlock that can.
///
/// Source: Linux's `Documentation/userspace-api/landlock.rst`, "Previous limitations".
const GAPS: [(u8, &str); 5] = [
    (3, "empty your files"),
    (4, "use TCP"),
    (6, "stop your processes"),
    (9, "use local sockets"),
    (10, "use UDP"),
];

/// The proof that this system can deny a process the user's files.
#[derive(Debug, Clone, Copy)]
pub struct Confinement {
    landlock_version: u8,
}

impl Confinement {
    /// Tries to confine a thread. Returns `None` if the system cannot do that.
    pub fn of_this_system() -> Option<Self> {
        let version = cfg_select! {
            target_os = "linux" => linux::version(),
            _ => None,
        };
        version.map(|landlock_version| Self { landlock_version })
    }

    /// Returns what a confined program can still do, each as a phrase such as `use UDP`.
    pub fn gaps(self) -> Vec<&'static str> {
        let open = GAPS.iter().filter(|gap| self.landlock_version < gap.0);
        open.map(|gap| gap.1).collect()
    }

    /// Starts a process that can read only the system's software and `readable`, and write only `own`.
    #[expect(clippy::unused_self, reason = "it proves that the system can do this")]
    pub(crate) fn spawn(
        self,
        command: &mut Command,
        readable: &[PathBuf],
        own: &Path,
    ) -> io::Result<Child> {
        cfg_select! {
            target_os = "linux" => linux::spawn(command, readable, own),
            _ => {
                let _ = (command, readable, own);
                Err(io::ErrorKind::Unsupported.into())
            }
        }
    }
}

/// Returns true inside a container of Docker or Podman in which neither the root nor the current
/// folder can be written.
pub fn is_read_only_container() -> bool {
    cfg_select! {
        target_os = "linux" => linux::is_read_only_container(),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_older_kernel_names_what_it_cannot_deny() {
        let gaps = |landlock_version| Confinement { landlock_version }.gaps();
        assert_eq!(gaps(2)[..2], ["empty your files", "use TCP"]);
        assert_eq!(gaps(6), ["use local sockets", "use UDP"]);
        assert!(gaps(10).is_empty());
    }
}
