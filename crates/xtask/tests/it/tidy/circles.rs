//! The files and the top folders of a crate do not import from each other in a circle. This is rule 6 of the import rules
//! in `docs/architecture.md`.
//!
//! A file imports a name if it has a `use` or a path for it outside `#[cfg(test)]`. A re-export alone
//! is no import, and neither is a method call or a link in a comment. What a module takes from a
//! module that contains it does not count, because a large type may spread over the files of its
//! folder. For example, `snapshot/cache.rs` may hold a `Snapshot`.

use std::collections::BTreeSet;

use laggard_support::text::join;

use super::imports::{Imports, imports_of_crate};
use crate::support::read_sources;

/// The imports that may close a circle. With these, the commands call back into the entry point for
/// what the web page lacks.
const EXCEPTIONS: &[Exception] = &[
    Exception {
        importers: "src/cli/",
        imported: "src/cli/native.rs",
    },
    Exception {
        importers: "src/cli/",
        imported: "src/cli/web.rs",
    },
    // `native.rs` re-exports what `input.rs` calls there.
    Exception {
        importers: "src/cli/input.rs",
        imported: "src/cli/native/measured.rs",
    },
];

/// The crates whose top folders may import from each other.
const INTERWOVEN: [&str; 4] = [
    "src/",
    "crates/laggard-history/",
    "crates/laggard-preset/",
    "crates/laggard-sim/",
];

const ADVICE: &str = "help: move what these files share into a module below all of them, or pass \
    it as an argument. See rule 6 under \"Import rules\" in docs/architecture.md.";

struct Exception {
    /// The beginning of the paths of the files that may import.
    importers: &'static str,
    imported: &'static str,
}

/// Files of which each imports from the next. The first is repeated at the end.
type Circle<'a> = Vec<&'a str>;

#[test]
fn no_files_import_from_each_other_in_a_circle() {
    let mut imports = imports_of_workspace();
    for exception in EXCEPTIONS {
        assert!(
            exception.closes_circle(&imports),
            "{} is no longer in a circle with {}\n\
            help: remove this exception here and in docs/architecture.md",
            exception.imported,
            exception.importers
        );
    }
    for (importer, imported) in &mut imports {
        for exception in EXCEPTIONS {
            if importer.starts_with(exception.importers) {
                imported.remove(exception.imported);
            }
        }
    }
    let circles = describe_circles(&imports);
    assert!(circles.is_empty(), "\n{}\n\n{ADVICE}", circles.join("\n\n"));
}

/// Two folders can import from each other although no files do.
#[test]
fn no_folders_import_from_each_other_in_a_circle() {
    let mut imports = imports_of_workspace();
    imports.retain(|file, _| !INTERWOVEN.iter().any(|folder| file.starts_with(folder)));
    let mut circles = describe_circles(&between_folders(&imports, "/src/"));
    circles.extend(describe_circles(&between_folders(&imports, "/src/tui/")));
    assert!(circles.is_empty(), "\n{}\n\n{ADVICE}", circles.join("\n\n"));
}

#[test]
fn a_planted_circle_of_folders_is_found() {
    let imports = imports_in(&[
        ("src/lib.rs", "mod a; mod b;"),
        (
            "src/a.rs",
            "mod low; pub use low::Low; struct A(crate::b::B);",
        ),
        ("src/a/low.rs", "pub struct Low;"),
        ("src/b.rs", "pub struct B(crate::a::Low);"),
    ]);
    assert!(describe_circles(&imports).is_empty());
    let expected = "These form a circle:
  src/a takes `crate::b::B` from src/b
  src/b takes `crate::a::Low` from src/a";
    assert_eq!(
        describe_circles(&between_folders(&imports, "src/")),
        [expected]
    );
}

#[test]
fn a_planted_circle_is_found_through_aliases_and_reexports() {
    let circles = describe_circles(&imports_in(&[
        ("src/lib.rs", "mod a; mod b; pub use b::B as Renamed;"),
        ("src/a.rs", "use crate::{Renamed, b::{self}}; pub struct A;"),
        ("src/b.rs", "mod c; pub use c::B;"),
        ("src/b/c.rs", "pub struct B(super::super::a::A);"),
    ]));
    let expected = "These form a circle:
  src/a.rs takes `crate::Renamed` from src/b/c.rs
  src/b/c.rs takes `super::super::a::A` from src/a.rs";
    assert_eq!(circles, [expected]);
}

#[test]
fn tests_comments_and_imports_from_a_parent_close_no_circle() {
    let b = "/// [`crate::a::A`]
        #[cfg(test)] impl<T, U> B { fn f(_: crate::a::A) {} }
        #[cfg(test)] mod tests;
        pub struct B(crate::Root);";
    let circles = describe_circles(&imports_in(&[
        ("src/lib.rs", "mod a; mod b; struct Root(a::A);"),
        ("src/a.rs", "pub struct A(crate::b::B);"),
        ("src/b.rs", b),
    ]));
    assert!(circles.is_empty(), "{circles:?}");
}

impl Exception {
    fn closes_circle(&self, imports: &Imports) -> bool {
        let mut reached = BTreeSet::new();
        let mut unvisited = vec![self.imported];
        while let Some(file) = unvisited.pop() {
            let Some(imported) = imports.get(file) else {
                continue;
            };
            if file.starts_with(self.importers) && imported.contains_key(self.imported) {
                return true;
            }
            if reached.insert(file) {
                unvisited.extend(imported.keys().map(String::as_str));
            }
        }
        false
    }
}

/// Joins the imports of each folder right below `parent`. The file `a.rs` belongs to the folder `a`.
fn between_folders(imports: &Imports, parent: &str) -> Imports {
    let mut joined = Imports::new();
    for (file, imported) in imports {
        let Some(importer) = folder_below(parent, file) else {
            continue;
        };
        let taken = joined.entry(importer.to_owned()).or_default();
        for (origin, path) in imported {
            if let Some(folder) = folder_below(parent, origin)
                && folder != importer
            {
                taken.insert(folder.to_owned(), path.clone());
            }
        }
    }
    joined
}

fn folder_below<'a>(parent: &str, file: &'a str) -> Option<&'a str> {
    let start = file.find(parent)? + parent.len();
    Some(&file[..start + file[start..].find(['/', '.'])?])
}

/// Returns the imports of a crate that consists of these files, each with its code.
fn imports_in(files: &[(&str, &str)]) -> Imports {
    let sources = files
        .iter()
        .map(|&(file, code)| (file.to_owned(), code.to_owned()))
        .collect();
    imports_of_crate("src/lib.rs", &sources)
}

fn imports_of_workspace() -> Imports {
    let sources = read_sources(&["src", "crates"]);
    let is_root = |file: &&String| file.ends_with("src/lib.rs") || file.ends_with("src/main.rs");
    let roots = sources.keys().filter(is_root);
    roots
        .flat_map(|file| imports_of_crate(file, &sources))
        .collect()
}

/// Describes at least one circle of every group of files that depend on each other.
fn describe_circles(imports: &Imports) -> Vec<String> {
    let mut search = Search {
        imports,
        path: Vec::new(),
        visited: BTreeSet::new(),
        circles: Vec::new(),
    };
    for file in imports.keys() {
        search.visit(file);
    }
    let describe = |circle: &Circle<'_>| {
        let steps = circle.iter().zip(&circle[1..]).map(|(importer, imported)| {
            let path = &imports[*importer][*imported];
            format!("  {importer} takes `{path}` from {imported}")
        });
        format!("These form a circle:\n{}", join(steps, "\n"))
    };
    search.circles.iter().map(describe).collect()
}

/// A depth-first search. It has found a circle when it returns to a file on its own path.
struct Search<'a> {
    imports: &'a Imports,
    path: Vec<&'a str>,
    visited: BTreeSet<&'a str>,
    circles: Vec<Circle<'a>>,
}

impl<'a> Search<'a> {
    fn visit(&mut self, file: &'a str) {
        if let Some(start) = self.path.iter().position(|earlier| *earlier == file) {
            self.circles.push([&self.path[start..], &[file]].concat());
        } else if self.visited.insert(file) {
            self.path.push(file);
            for imported in self.imports[file].keys() {
                self.visit(imported);
            }
            self.path.pop();
        }
    }
}
