//! The command line. It runs a command beside real servers, and reports its stale reads.

mod args;
mod watchdog;

use std::{
    env,
    ffi::OsString,
    io::{self, Write as _},
    os::unix::process::ExitStatusExt as _,
    path::{Path, PathBuf},
    process::{Command, ExitStatus},
};

use clap::Parser as _;
use laggard_support::{
    encoding::decode_lossy,
    files::{
        WriteMode, YAML_EXTENSIONS, check_output, has_extension, protect_input, write_whole_file,
    },
    io::{describe_io_error, read_input},
    log_file::{self, LogError},
    text::quoted,
};
use rustix::process::{Pid, Signal, kill_process};
use signal_hook::{
    consts::{SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM},
    iterator::Signals,
};

use self::args::{AnswerArg, Args, FormatArg, PortArg};
use crate::{
    error::StartError,
    options::{Answer, ClusterOptions, Port, ProxyOptions},
    proxy::Proxy,
    report::{AcceptError, AcceptList, Design, RaceVerdict, Report},
    rewind::ExistingServer,
    standbys::Cluster,
};

const MAX_ACCEPT_FILE_SIZE: usize = 1 << 20;
const EXIT_RACES: u8 = 1;
const EXIT_REFUSED: u8 = 2;
const EXIT_UNKNOWN: u8 = 3;

#[derive(Debug, thiserror::Error)]
enum CliError {
    #[error("{} cannot be read: {}", quoted(&.path.to_string_lossy()), describe_io_error(.source))]
    Read { path: PathBuf, source: io::Error },
    #[error("{}: {source}", .path.display())]
    Accept { path: PathBuf, source: AcceptError },
    #[error(
        "cannot run {}: {source}\nhelp: after `--`, give a program and its arguments as separate words",
        quoted(&.program.to_string_lossy())
    )]
    Command {
        program: OsString,
        source: io::Error,
    },
    #[error("{} cannot be written: {}", quoted(&.path.to_string_lossy()), describe_io_error(.source))]
    Write { path: PathBuf, source: io::Error },
    #[error("the extension of {} implies no format\nhelp: use .json, .xml or .yaml, or add --format", quoted(&.0.to_string_lossy()))]
    UnknownFormat(PathBuf),
    #[error(transparent)]
    Log(#[from] LogError),
    #[error(transparent)]
    Start(#[from] StartError),
    #[error("cannot wait for the command: {0}")]
    Wait(#[from] io::Error),
}

/// Runs the program and returns its exit status.
pub fn run() -> u8 {
    laggard_process::run_child_role();

    detect_races(&Args::parse()).unwrap_or_else(|error| {
        print_error(&format!("error: {error}"));
        EXIT_REFUSED
    })
}

fn detect_races(args: &Args) -> Result<u8, CliError> {
    log_file::start()?;
    args.init.as_deref().map(check_init_file).transpose()?;
    let accepted = match &args.accept {
        Some(path) => read_accept_list(path)?,
        None => AcceptList::default(),
    };
    check_outputs(args)?;
    let FinishedRun {
        command_status,
        report,
    } = match &args.server {
        Some(url) => run_at_server(url, args, &accepted)?,
        None => run_with_standbys(args, &accepted)?,
    };

    print_error(&format!("\n{report}"));
    print_next_step(&report, args);
    annotate_for_github(&report);
    write_files(&report, args)?;
    Ok(match report.verdict {
        _ if command_status != 0 => command_status,
        RaceVerdict::NoRaces => 0,
        RaceVerdict::Races => EXIT_RACES,
        RaceVerdict::NoReads
        | RaceVerdict::NoCommits
        | RaceVerdict::NothingJudged
        | RaceVerdict::Incomplete => EXIT_UNKNOWN,
    })
}

/// What a command and the proxy have left behind.
struct FinishedRun {
    command_status: u8,
    report: Report,
}

fn run_with_standbys(args: &Args, accepted: &AcceptList) -> Result<FinishedRun, CliError> {
    let options = cluster_options(args);
    let cluster = Cluster::start(&options)?;
    let status = run_to_end(command(args, cluster.proxy()))?;
    Ok(FinishedRun {
        command_status: status,
        report: cluster.finish(accepted),
    })
}

fn run_at_server(url: &str, args: &Args, accepted: &AcceptList) -> Result<FinishedRun, CliError> {
    let server = ExistingServer::connect(url, proxy_options(args))?;
    let status = run_to_end(command(args, server.proxy()))?;
    Ok(FinishedRun {
        command_status: status,
        report: server.finish(accepted),
    })
}

/// A fallback or a retry runs only after a stale answer, so a run without any cannot see it.
fn print_next_step(report: &Report, args: &Args) {
    if report.verdict != RaceVerdict::Races || report.answer == Answer::Stale {
        return;
    }
    match report.design {
        Design::Standbys => print_error(&format!(
            "\nThe application got fresh answers, so its fallbacks and retries did not run.\nTo \
             see which races it handles, and which cause harm, run:\n  {}",
            command_line_with_stale_answers(args)
        )),
        Design::Rewind => print_error(
            "\nWith --server the application gets fresh answers, so fallbacks, retries and waits\n\
             are not seen. If it handles a race, put the fingerprint into a file for --accept.",
        ),
    }
}

fn command_line_with_stale_answers(args: &Args) -> String {
    let mut own: Vec<String> = env::args_os()
        .map(|word| word.to_string_lossy().into_owned())
        .collect();
    let command = own.split_off(own.len().saturating_sub(args.command.len()));
    if let Some(index) = own.iter().position(|word| word == "--answer") {
        own.drain(index..own.len().min(index + 2));
    }
    own.retain(|word| word != "--" && !word.starts_with("--answer="));
    format!(
        "{} --answer stale -- {}",
        shell_join(&own),
        shell_join(&command)
    )
}

fn annotate_for_github(report: &Report) {
    if env::var_os("GITHUB_ACTIONS").is_none_or(|value| value != "true") {
        return;
    }
    let here = env::current_dir().unwrap_or_default();
    let folder = env::var_os("GITHUB_WORKSPACE").and_then(|root| here.strip_prefix(root).ok());
    print_error(&report.to_github_annotations(folder.unwrap_or(Path::new(""))));
}

fn read_accept_list(path: &Path) -> Result<AcceptList, CliError> {
    let bytes = read_input(path, MAX_ACCEPT_FILE_SIZE).and_then(|bytes| {
        if bytes.len() > MAX_ACCEPT_FILE_SIZE {
            return Err(io::Error::other("it is larger than 1 MB"));
        }
        Ok(bytes)
    });
    let path = path.to_owned();
    match bytes {
        Ok(bytes) => decode_lossy(&bytes)
            .parse()
            .map_err(|source| CliError::Accept { path, source }),
        Err(source) => Err(CliError::Read { path, source }),
    }
}

/// Refuses a file of SQL in UTF-16. `psql` reads the file itself, so that it can include its
/// neighbours, and accepts a byte order mark and CRLF.
fn check_init_file(path: &Path) -> Result<(), CliError> {
    // A pipe can be read only once.
    if path.is_file()
        && let Ok(start) = read_input(path, 4)
        && start.contains(&0)
    {
        let path = path.to_owned();
        let source = io::Error::other("psql cannot read UTF-16 text; save it as UTF-8");
        return Err(CliError::Read { path, source });
    }
    Ok(())
}

fn proxy_options(args: &Args) -> ProxyOptions {
    ProxyOptions {
        primary_port: args.ports.map(|[primary, _]| primary),
        replica_port: args.ports.map(|[_, replica]| replica),
        keeps_values: args.values,
    }
}

fn cluster_options(args: &Args) -> ClusterOptions {
    let answer = match args.answer {
        Some(AnswerArg::Stale) => Answer::Stale,
        Some(AnswerArg::Fresh) | None => Answer::Fresh,
    };
    ClusterOptions {
        programs: args.bin.clone(),
        lag: args.lag,
        answer,
        init: args.init.clone(),
        proxy: proxy_options(args),
        settings: args.set.clone(),
        max_lag: args.max_lag,
    }
}

/// Returns the user's command with the variables that lead it to the servers.
fn command(args: &Args, proxy: &Proxy) -> Command {
    let (program, arguments) = args.command.split_first().expect("clap requires a command");
    let mut command = Command::new(program);
    command.args(arguments);
    proxy.configure(&mut command);
    for variable in &args.env {
        let port = match variable.port {
            PortArg::Primary => Port::Primary,
            PortArg::Replica => Port::Replica,
        };
        command.env(&variable.name, proxy.endpoint(port).url());
    }
    command
}

/// Runs the command and waits for it. A signal ends the command and not this program, so that an
/// interrupted run still has its report.
fn run_to_end(mut command: Command) -> Result<u8, CliError> {
    let mut signals = Signals::new([SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM])?;
    let mut child = command.spawn().map_err(|source| CliError::Command {
        program: command.get_program().to_owned(),
        source,
    })?;
    let _watchdog = watchdog::Watchdog::spawn(&child);
    let mut has_seen_interrupt = false;
    loop {
        if let Some(status) = child.try_wait()? {
            return Ok(exit_code(status));
        }
        for signal in signals.wait() {
            let passed_on = match signal {
                SIGCHLD => continue,
                // The terminal sends Ctrl-C to the command too, which gets time to clean up.
                SIGINT if !has_seen_interrupt => {
                    has_seen_interrupt = true;
                    continue;
                }
                SIGHUP => Signal::HUP,
                _ => Signal::TERM,
            };
            let _ = kill_process(Pid::from_child(&child), passed_on);
        }
    }
}

/// Returns the status as a shell reports it, which is 128 plus the number of a fatal signal.
fn exit_code(status: ExitStatus) -> u8 {
    let code = status.code().or(status.signal().map(|signal| 128 + signal));
    code.and_then(|code| u8::try_from(code).ok())
        .unwrap_or(u8::MAX)
}

/// Refuses a wrong `-o` before the command runs, which may take long.
fn check_outputs(args: &Args) -> Result<(), CliError> {
    for word in &args.command {
        protect_input(word.as_ref());
    }
    for path in &args.output {
        format_of(path, args)?;
        check_output(path).map_err(|source| CliError::Write {
            path: path.clone(),
            source,
        })?;
    }
    Ok(())
}

fn format_of(path: &Path, args: &Args) -> Result<FormatArg, CliError> {
    match args.format {
        Some(format) => Ok(format),
        None if has_extension(path, &["json"]) => Ok(FormatArg::Json),
        None if has_extension(path, &["xml"]) => Ok(FormatArg::Junit),
        None if has_extension(path, YAML_EXTENSIONS) => Ok(FormatArg::Preset),
        None => Err(CliError::UnknownFormat(path.to_owned())),
    }
}

fn write_files(report: &Report, args: &Args) -> Result<(), CliError> {
    for path in &args.output {
        match format_of(path, args)? {
            FormatArg::Json => write_file(path, &report.to_json())?,
            FormatArg::Junit => write_file(path, &report.to_junit())?,
            FormatArg::Preset => write_preset(path, report, args)?,
        }
    }
    Ok(())
}

fn write_preset(path: &Path, report: &Report, args: &Args) -> Result<(), CliError> {
    let file = path.display().to_string();
    let Some(race) = report.failures().next() else {
        print_error(&format!("\nThere is no race to write to {file}."));
        return Ok(());
    };
    write_file(path, &race.to_preset(args.lag))?;
    // Without a folder, such a name would be taken for an option.
    let folder = if file.starts_with('-') { "./" } else { "" };
    print_error(&format!(
        "\nTo see what each fix of the first race costs, run: laggard why {}",
        shell_join(&[format!("{folder}{file}")])
    ));
    Ok(())
}

fn write_file(path: &Path, text: &str) -> Result<(), CliError> {
    let written = if path == Path::new("-") {
        io::stdout().write_all(text.as_bytes())
    } else {
        write_whole_file(path, text, WriteMode::Replace)
    };
    written.map_err(|source| CliError::Write {
        path: path.to_owned(),
        source,
    })
}

fn shell_join(words: &[String]) -> String {
    shlex::try_join(words.iter().map(String::as_str)).expect("an argument cannot contain NUL")
}

/// Prints whole lines to standard error, because standard output belongs to the user's command.
fn print_error(text: &str) {
    let _ = writeln!(io::stderr(), "{}", text.strip_suffix('\n').unwrap_or(text));
}
