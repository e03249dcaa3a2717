//! Collects the licences of the crates that are compiled into a package.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write as _,
    fs,
    path::Path,
};

use anyhow::{Context as _, Result};
use serde_json::Value;

use super::{cargo_metadata, output, sysroot, tool};
use crate::repository::write;

const FILE: &str = "THIRD-PARTY-LICENSES.txt";
const STANDARD_LIBRARY_FILE: &str = "RUST-LICENSES.html";

/// How the names of licence files begin, in lower case.
const PREFIXES: [&str; 5] = ["licence", "license", "copying", "copyright", "notice"];

/// The C libraries that are linked statically: the end of the target's name, the library, and the
/// file in which Debian keeps its licence.
const C_LIBRARIES: [(&str, &str, &str); 2] = [
    ("-musl", "musl", "/usr/share/doc/musl/copyright"),
    (
        "-windows-gnu",
        "the runtime of MinGW-w64",
        "/usr/share/doc/mingw-w64-common/copyright",
    ),
];

/// Writes the licences of everything that `packages` contain on `target` into `folder`.
pub(super) fn write_into(folder: &Path, packages: &[&str], target: &str) -> Result<()> {
    let mut document = String::from(
        "laggard contains the following software, each under the licence beside its name.\n\
         The texts of the licences follow the list.\n\n\
         The Rust standard library: MIT OR Apache-2.0\n",
    );
    // Many crates have the same text, which is written only once.
    let mut users_of_text: BTreeMap<String, Vec<String>> = BTreeMap::new();

    for dependency in dependencies(packages, target)? {
        let field = |name| dependency[name].as_str().context("incomplete metadata");
        let name = format!("{} {}", field("name")?, field("version")?);
        let licence = field("license").with_context(|| format!("{name} states no licence"))?;
        writeln!(document, "{name}: {licence}")?;

        let source = Path::new(field("manifest_path")?).with_file_name("");
        for text in licence_texts(&source)? {
            users_of_text.entry(text).or_default().push(name.clone());
        }
    }

    for (suffix, name, file) in C_LIBRARIES {
        if target.ends_with(suffix)
            && let Ok(text) = fs::read_to_string(file)
        {
            users_of_text.entry(text).or_default().push(name.to_owned());
        }
    }

    let rule = "=".repeat(80);
    for (text, users) in users_of_text {
        let users = users.join("\n");
        writeln!(document, "\n{rule}\n{users}\n{rule}\n\n{text}")?;
    }
    write(&folder.join(FILE), document)?;

    // A toolchain that does not come from rustup may lack this file.
    if let Ok(notices) = fs::read(sysroot()?.join("share/doc/rust/COPYRIGHT-library.html")) {
        write(&folder.join(STANDARD_LIBRARY_FILE), notices)?;
    }
    Ok(())
}

/// Returns the metadata of the crates from a registry that are linked into `packages` on `target`.
fn dependencies(packages: &[&str], target: &str) -> Result<Vec<Value>> {
    // The metadata alone would also list the crates that only tests and macros use.
    let tree = output(
        tool("cargo")
            .args(["tree", "--locked", "--target", target])
            .args(packages.iter().flat_map(|name| ["--package", name]))
            .args(["--edges", "normal,no-proc-macro", "--prefix", "none"]),
    )?;
    let linked: BTreeSet<(&str, &str)> = tree
        .lines()
        .filter_map(|line| {
            let mut words = line.split(' ');
            Some((words.next()?, words.next()?.strip_prefix('v')?))
        })
        .collect();

    let metadata = cargo_metadata(&["--locked", "--filter-platform", target])?;
    let crates = metadata["packages"].as_array().context("no packages")?;
    Ok(crates
        .iter()
        .filter(|entry| !entry["source"].is_null())
        .filter(|entry| {
            let id = entry["name"].as_str().zip(entry["version"].as_str());
            id.is_some_and(|id| linked.contains(&id))
        })
        .cloned()
        .collect())
}

/// Returns the texts of the licence files in the folder of a crate.
fn licence_texts(source: &Path) -> Result<BTreeSet<String>> {
    let mut texts = BTreeSet::new();
    for entry in fs::read_dir(source)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().to_lowercase();
        if entry.path().is_file() && PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            let bytes = fs::read(entry.path())?;
            let text = String::from_utf8_lossy(&bytes).replace("\r\n", "\n");
            texts.insert(text.trim_matches('\n').to_owned());
        }
    }
    Ok(texts)
}
