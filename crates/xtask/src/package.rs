//! `cargo xtask package`: the archives, the Debian package, the Python wheel and the web page.

mod archive;
mod licences;

use std::{
    env,
    ffi::OsStr,
    fmt::Write as _,
    fs,
    io::{self, Write as _},
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use anyhow::{Context as _, Result, ensure};
use clap::{Args, ValueEnum};
use serde_json::Value;
use sha2::{Digest as _, Sha256};

use crate::repository::{read, root, write};

const WEB_TARGET: &str = "wasm32-wasip1";

/// A program in the downloads. Its Cargo package has the same name.
#[derive(Clone, Copy)]
struct Program {
    name: &'static str,
    /// The folder of its package, relative to the root of the repository.
    folder: &'static str,
}

const VISUALIZER: Program = Program {
    name: "laggard",
    folder: ".",
};
/// The race detector, which runs only on Unix.
const DETECTOR: Program = Program {
    name: "laggard-postgres",
    folder: "crates/laggard-postgres",
};

#[derive(Args)]
pub(crate) struct PackageArgs {
    /// The package to build
    kind: PackageKind,

    /// The Cargo profile. `dev` builds faster, to test the packaging [default: dist, or web]
    #[arg(long)]
    profile: Option<String>,

    /// The system that an archive is for, such as `x86_64-pc-windows-gnu` [default: this system]
    #[arg(long, value_name = "TRIPLE")]
    target: Option<String>,
}

#[derive(Clone, Copy, ValueEnum)]
enum PackageKind {
    /// A .tar.gz file, or a .zip file for Windows. Adds the target with rustup
    Archive,
    /// A Debian package. Needs dpkg-dev
    Deb,
    /// A Python wheel. Needs pip, which fetches maturin
    Wheel,
    /// The web page. Needs Node.js 26 or later, and adds the WebAssembly target with rustup
    Web,
}

pub(crate) fn build(args: &PackageArgs) -> Result<()> {
    ensure!(
        args.target.is_none() || matches!(args.kind, PackageKind::Archive),
        "only an archive can be built for another system\nhelp: leave out --target"
    );
    let packages = root().join("target/packages");
    fs::create_dir_all(&packages)?;

    let profile = args.profile.as_deref();
    let package = match args.kind {
        PackageKind::Archive => {
            let target = args.target.clone().map_or_else(host_target, Ok)?;
            archive::build(&packages, &target, profile.unwrap_or("dist"))
        }
        PackageKind::Deb => build_deb(&packages, profile.unwrap_or("dist")),
        PackageKind::Wheel => build_wheel(&packages, profile.unwrap_or("dist")),
        PackageKind::Web => build_web(&packages, profile.unwrap_or("web")),
    }?;
    write_checksum(&package)?;
    writeln!(io::stdout(), "Built {}", package.display())?;
    Ok(())
}

/// Writes the checksum of `package` beside it, in the format that `sha256sum --check` reads.
fn write_checksum(package: &Path) -> Result<()> {
    let name = package.file_name().context("no file name")?.display();
    let mut line = String::new();
    for byte in Sha256::digest(fs::read(package)?) {
        write!(line, "{byte:02x}")?;
    }
    writeln!(line, "  {name}")?;
    write(&package.with_file_name(format!("{name}.sha256")), line)
}

fn build_deb(packages: &Path, profile: &str) -> Result<PathBuf> {
    remove_previous(packages, "deb", "deb")?;
    let tree = packages.join("deb");
    let share = tree.join("usr/share");

    let program = install_program(VISUALIZER, &tree.join("usr"), profile)?;
    let detector = install_program(DETECTOR, &tree.join("usr"), profile)?;
    run(tool("strip").args([&program, &detector]))?;
    write_shared_files(&program, &share, "zsh/vendor-completions")?;
    run(tool("gzip")
        .arg("-9n")
        .arg(share.join("man/man1/laggard.1")))?;

    let control = debian_control(&tree, &[program, detector])?;
    write(&tree.join("DEBIAN/control"), control)?;
    run(tool("dpkg-deb")
        .args(["--root-owner-group", "--build"])
        .arg(&tree)
        .arg(packages))?;
    find_package(packages, "deb")
}

/// Returns the control file of the Debian package whose files are in `tree`.
fn debian_control(tree: &Path, programs: &[PathBuf]) -> Result<String> {
    let version = manifest_field("version")?;
    let description = manifest_field("description")?;

    let architecture = output(tool("dpkg").arg("--print-architecture"))?;
    let architecture = architecture.trim();
    let disk_usage = output(tool("du").arg("-sk").arg(tree))?;
    let (kibibytes, _) = disk_usage.split_once('\t').context("du printed no size")?;
    let libraries = shared_libraries(programs)?;

    Ok(format!(
        "Package: laggard\n\
         Version: {version}\n\
         Architecture: {architecture}\n\
         Maintainer: The laggard authors\n\
         Section: education\n\
         Priority: optional\n\
         Installed-Size: {kibibytes}\n\
         Depends: {libraries}\n\
         Description: {description}\n"
    ))
}

/// Returns the Debian packages that provide the shared libraries of `programs`.
fn shared_libraries(programs: &[PathBuf]) -> Result<String> {
    // dpkg-shlibdeps runs only in a folder that has a `debian/control`, even an empty one.
    let folder = tempfile::tempdir()?;
    write(&folder.path().join("debian/control"), "")?;

    let assignment = output(
        tool("dpkg-shlibdeps")
            .arg("-O")
            .args(programs)
            .current_dir(&folder),
    )?;
    let (_, libraries) = assignment
        .split_once('=')
        .context("dpkg-shlibdeps printed no dependencies")?;
    Ok(libraries.trim().to_owned())
}

fn build_wheel(packages: &Path, profile: &str) -> Result<PathBuf> {
    remove_previous(packages, "wheel", "whl")?;

    // maturin builds the program itself. This copy only prints the manual and the completions.
    let program = install_program(VISUALIZER, &packages.join("program"), profile)?;
    let share = packages.join("wheel/data/share");
    write_shared_files(&program, &share, "zsh/site-functions")?;

    // maturin builds only one package, so the detector goes into the wheel as a script.
    let detector = install_program(DETECTOR, &packages.join("program"), profile)?;
    let scripts = packages.join("wheel/scripts");
    fs::create_dir_all(&scripts)?;
    fs::copy(detector, scripts.join(DETECTOR.name))?;

    // With `--compatibility pypi`, the wheel's tag names the oldest C library that it runs with.
    let maturin_args = format!("--locked --profile {profile} --compatibility pypi");
    run(tool("python3")
        .args(["-m", "pip", "wheel", "--no-deps", "--wheel-dir"])
        .arg(packages)
        .arg(root().join("crates/xtask/packages"))
        .env("MATURIN_PEP517_ARGS", maturin_args))?;
    find_package(packages, "whl")
}

fn build_web(packages: &Path, profile: &str) -> Result<PathBuf> {
    add_target(WEB_TARGET)?;
    run(tool("cargo")
        .args(["build", "--locked", "--package", "laggard-web"])
        .args(["--target", WEB_TARGET, "--profile", profile]))?;

    let mut module = build_folder(WEB_TARGET, profile)?.join("laggard_web.wasm");
    let folder = packages.join("web");

    run(tool("npm")
        .args(["ci", "--silent", "--no-audit", "--no-fund"])
        .args(["--ignore-scripts", "--prefix", "crates/laggard-web"]))?;
    if profile != "dev" {
        module = shrink_module(&module)?;
    }
    run(tool("node")
        .arg("crates/laggard-web/build.js")
        .args([&module, &folder]))?;
    licences::write_into(&folder, &["laggard-web"], WEB_TARGET)?;
    Ok(folder.join("laggard.html"))
}

/// Writes a copy of a WebAssembly module that compresses better, and returns its path.
///
/// Sorting by name puts the copies of a generic function side by side. The usual `-Oz` is left out,
/// because it takes minutes and hardly changes the compressed size.
fn shrink_module(module: &Path) -> Result<PathBuf> {
    let smaller = module.with_extension("small.wasm");
    run(tool("node")
        .arg("crates/laggard-web/node_modules/binaryen/bin/wasm-opt")
        .arg(module)
        .args(["--optimize-level=2", "--shrink-level=2", "--reorder-locals"])
        .args([
            "--duplicate-function-elimination",
            "--reorder-functions-by-name",
        ])
        .args(["--strip-debug", "--output"])
        .arg(&smaller))?;
    Ok(smaller)
}

/// Returns the package with this `extension`, whose name another tool has chosen.
fn find_package(packages: &Path, extension: &str) -> Result<PathBuf> {
    fs::read_dir(packages)?
        .filter_map(|entry| Some(entry.ok()?.path()))
        .find(|path| path.extension() == Some(OsStr::new(extension)))
        .with_context(|| format!("{} has no .{extension} file", packages.display()))
}

/// Removes the staging `folder` of an earlier build, and its packages with this `extension`.
fn remove_previous(packages: &Path, folder: &str, extension: &str) -> Result<()> {
    for entry in fs::read_dir(packages)? {
        let path = entry?.path();
        if path.ends_with(folder) {
            fs::remove_dir_all(path)?;
        } else if path.extension() == Some(OsStr::new(extension)) {
            fs::remove_file(path)?;
        }
    }
    Ok(())
}

/// Builds `program`, installs it below `prefix`, and returns its path.
fn install_program(program: Program, prefix: &Path, profile: &str) -> Result<PathBuf> {
    let bin = prefix.join("bin");

    // Cargo warns if the folder of an installed program is not on the search path.
    let mut search_path: Vec<PathBuf> = env::split_paths(&env::var("PATH")?).collect();
    search_path.push(bin.clone());

    run(tool("cargo")
        .args(["install", "--path", program.folder, "--locked"])
        .args(["--no-track", "--force", "--profile", profile, "--root"])
        .arg(prefix)
        .env("PATH", env::join_paths(search_path)?))?;
    Ok(bin.join(program.name))
}

/// Writes the licences, the manual page and the shell completions into the folder `share`.
fn write_shared_files(program: &Path, share: &Path, zsh_folder: &str) -> Result<()> {
    let documents = share.join("doc/laggard");
    let copyright = read("LICENSE-MIT")? + &read("LICENSE-APACHE")?;
    write(&documents.join("copyright"), copyright)?;
    copy_book(&documents)?;
    licences::write_into(
        &documents,
        &[VISUALIZER.name, DETECTOR.name],
        &host_target()?,
    )?;

    let manual = output(tool(program).args(["util", "man"]))?;
    write(&share.join("man/man1/laggard.1"), manual)?;

    let zsh_file = format!("{zsh_folder}/_laggard");
    for (shell, file) in [
        ("bash", "bash-completion/completions/laggard"),
        ("fish", "fish/vendor_completions.d/laggard.fish"),
        ("zsh", &zsh_file),
    ] {
        let script = output(tool(program).args(["util", "completions", shell]))?;
        write(&share.join(file), script)?;
    }
    Ok(())
}

/// Copies the book into `folder`, because help texts and errors point to its pages.
fn copy_book(folder: &Path) -> Result<()> {
    let mut unread = vec![PathBuf::from("docs")];
    while let Some(path) = unread.pop() {
        let source = root().join(&path);
        if source.is_dir() {
            for entry in fs::read_dir(source)? {
                unread.push(path.join(entry?.file_name()));
            }
        } else {
            write(&folder.join(path), fs::read(source)?)?;
        }
    }
    Ok(())
}

fn host_target() -> Result<String> {
    let target = output(tool("rustc").args(["--print", "host-tuple"]))?;
    Ok(target.trim().to_owned())
}

fn sysroot() -> Result<PathBuf> {
    let folder = output(tool("rustc").args(["--print", "sysroot"]))?;
    Ok(folder.trim().into())
}

/// Installs the standard library for `target` if it is missing.
fn add_target(target: &str) -> Result<()> {
    if !sysroot()?.join("lib/rustlib").join(target).is_dir() {
        run(tool("rustup").args(["target", "add", target]))?;
    }
    Ok(())
}

/// Returns the folder in which Cargo leaves what it has built for `target` with `profile`.
fn build_folder(target: &str, profile: &str) -> Result<PathBuf> {
    let metadata = cargo_metadata(&["--no-deps"])?;
    let target_folder = metadata["target_directory"]
        .as_str()
        .context("no target directory")?;
    let profile_folder = if profile == "dev" { "debug" } else { profile };
    Ok([target_folder, target, profile_folder].iter().collect())
}

/// Returns a field of the package `laggard` in Cargo.toml.
fn manifest_field(name: &str) -> Result<String> {
    let metadata = cargo_metadata(&["--no-deps"])?;
    let packages = metadata["packages"].as_array().context("no packages")?;
    packages
        .iter()
        .find(|package| package["name"] == "laggard")
        .and_then(|package| package[name].as_str())
        .map(str::to_owned)
        .with_context(|| format!("the package laggard has no {name}"))
}

fn cargo_metadata(options: &[&str]) -> Result<Value> {
    let json = output(
        tool("cargo")
            .args(["metadata", "--format-version", "1"])
            .args(options),
    )?;
    Ok(serde_json::from_str(&json)?)
}

/// Returns a command that starts `program` in the root of the repository.
fn tool(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new(program);
    command.current_dir(root());
    command
}

/// Runs a command that must succeed, and lets it print to the terminal.
fn run(command: &mut Command) -> Result<()> {
    output(command.stdout(Stdio::inherit()))?;
    Ok(())
}

/// Runs a command that must succeed, and returns its standard output.
fn output(command: &mut Command) -> Result<String> {
    let output = command
        .stderr(Stdio::inherit())
        .output()
        .with_context(|| format!("cannot start {}", command.get_program().display()))?;
    ensure!(output.status.success(), "{command:?}: {}", output.status);
    Ok(String::from_utf8(output.stdout)?)
}
