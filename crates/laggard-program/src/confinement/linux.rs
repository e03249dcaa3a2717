//! Confines a process with Landlock. Its rules bind the calling thread and that thread's children
//! for good, so each process is started by a thread that does nothing else.

use std::{
    fs, io,
    path::{Path, PathBuf},
    process::{Child, Command},
    thread,
};

use landlock::{
    ABI, Access as _, AccessFs, AccessNet, LandlockStatus, RestrictionStatus, Ruleset,
    RulesetAttr as _, RulesetCreatedAttr as _, RulesetError, RulesetStatus, Scope,
    path_beneath_rules,
};
use rustix::{
    fs::{StatVfsMountFlags, statvfs},
    thread::{CapabilitySet, capabilities, set_capabilities},
};

/// An older kernel enforces the part that it knows.
const NEWEST: ABI = ABI::V10;

/// The system's software, and what runtimes read when they start. All of `/usr` would be too much,
/// because containers often work in `/usr/src`.
const SYSTEM: &[&str] = &[
    "/bin",
    "/lib",
    "/lib32",
    "/lib64",
    "/usr/bin",
    "/usr/lib",
    "/usr/lib32",
    "/usr/lib64",
    "/usr/libexec",
    "/usr/share",
    "/usr/local/bin",
    "/usr/local/lib",
    "/usr/local/lib64",
    "/gnu/store",
    "/nix/store",
    "/dev/random",
    "/dev/urandom",
    "/dev/zero",
    "/etc/crypto-policies",
    "/etc/ld.so.cache",
    "/etc/localtime",
    "/etc/mime.types",
    "/etc/pki/tls/openssl.cnf",
    "/etc/ssl/openssl.cnf",
    "/proc/cpuinfo",
    "/proc/meminfo",
    "/proc/stat",
    "/sys/devices/system/cpu",
];
/// Distributions move parts of these runtimes to folders such as `/etc/python3.13`.
const RUNTIMES_IN_ETC: [&str; 2] = ["java", "python"];

/// Returns the version of Landlock, or `None` if it cannot be used.
pub(super) fn version() -> Option<u8> {
    match in_confined_thread(&[], None, Ok).ok()?.landlock {
        LandlockStatus::Available { effective_abi, .. } => Some(effective_abi as u8),
        LandlockStatus::NotEnabled | LandlockStatus::NotImplemented => None,
    }
}

pub(super) fn spawn(command: &mut Command, readable: &[PathBuf], own: &Path) -> io::Result<Child> {
    in_confined_thread(readable, Some(own), |_| command.spawn())
}

pub(super) fn is_read_only_container() -> bool {
    let is_read_only =
        |path| statvfs(path).is_ok_and(|mount| mount.f_flag.contains(StatVfsMountFlags::RDONLY));
    let mut markers = ["/.dockerenv", "/run/.containerenv"].into_iter();
    markers.any(|marker| Path::new(marker).exists()) && is_read_only("/") && is_read_only(".")
}

fn in_confined_thread<T: Send>(
    readable: &[PathBuf],
    own: Option<&Path>,
    work: impl FnOnce(RestrictionStatus) -> io::Result<T> + Send,
) -> io::Result<T> {
    let confined = || {
        let status = restrict(readable, own).map_err(io::Error::other)?;
        if status.ruleset == RulesetStatus::NotEnforced || !status.no_new_privs {
            return Err(io::Error::other("the kernel has not confined it"));
        }
        give_up_capabilities()?;
        work(status)
    };
    thread::scope(|scope| {
        let thread = thread::Builder::new().spawn_scoped(scope, confined)?;
        thread.join().expect("confining a thread does not panic")
    })
}

fn restrict(readable: &[PathBuf], own: Option<&Path>) -> Result<RestrictionStatus, RulesetError> {
    let all = AccessFs::from_all(NEWEST);
    let read = AccessFs::from_read(NEWEST);
    let devices = AccessFs::MakeBlock | AccessFs::MakeChar;
    Ruleset::default()
        .handle_access(all)?
        .handle_access(AccessNet::from_all(NEWEST))?
        .scope(Scope::from_all(NEWEST))?
        .create()?
        .add_rules(path_beneath_rules(SYSTEM, read))?
        .add_rules(path_beneath_rules(runtimes_in_etc(), read))?
        .add_rules(path_beneath_rules(readable, read))?
        .add_rules(path_beneath_rules(["/dev/null"], all))?
        .add_rules(path_beneath_rules(own, all & !devices))?
        .restrict_self()
}

fn runtimes_in_etc() -> impl Iterator<Item = PathBuf> {
    let entries = fs::read_dir("/etc").into_iter().flatten().flatten();
    entries
        .filter(|entry| {
            let name = entry.file_name().to_string_lossy().into_owned();
            RUNTIMES_IN_ETC.iter().any(|start| name.starts_with(start))
        })
        .map(|entry| entry.path())
}

/// Takes from root the rights that get around Landlock, such as raw sockets. Root can still read an
/// interpreter in another user's home.
fn give_up_capabilities() -> io::Result<()> {
    let mut sets = capabilities(None)?;
    sets.effective &= CapabilitySet::DAC_OVERRIDE;
    sets.permitted &= CapabilitySet::DAC_OVERRIDE;
    sets.inheritable = CapabilitySet::empty();
    Ok(set_capabilities(None, sets)?)
}
