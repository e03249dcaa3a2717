//! Finds out which files of a crate import from which others, outside test code.
//!
//! A name counts as imported from the file that defines it, however often it is re-exported.

use std::collections::BTreeMap;

use super::outline::{Outline, Segments};

/// A name is followed through at most this many imports, because one such as `use anyhow::anyhow` seems
/// to lead to itself.
const MAX_HOPS: usize = 8;

/// For each file, the files from which it imports, each with one of the imported paths.
pub(super) type Imports = BTreeMap<String, BTreeMap<String, String>>;

/// The modules of one crate, by their paths from its root.
type Modules<'a> = BTreeMap<Segments<'a>, Module<'a>>;

struct Module<'a> {
    file: String,
    outline: Outline<'a>,
}

/// Returns the imports of the crate that begins with `root_file`, such as `src/lib.rs`. `sources` has
/// the code of each file. What a module takes from a module that contains it is left out.
pub(super) fn imports_of_crate(root_file: &str, sources: &BTreeMap<String, String>) -> Imports {
    let modules = read_modules(root_file, sources);
    let mut imports = Imports::new();
    for (importer, module) in &modules {
        let mut imported = BTreeMap::new();
        for path in &module.outline.used_paths {
            for origin in resolve(&modules, importer, path, MAX_HOPS) {
                if !importer.starts_with(&origin) {
                    let file = modules[&origin].file.clone();
                    imported.entry(file).or_insert_with(|| path.join("::"));
                }
            }
        }
        imports.insert(module.file.clone(), imported);
    }
    imports
}

fn read_modules<'a>(root_file: &str, sources: &'a BTreeMap<String, String>) -> Modules<'a> {
    let (folder, _) = root_file.rsplit_once('/').expect("the root is in a folder");
    let mut modules = Modules::new();
    let mut unread = vec![(Segments::new(), root_file.to_owned())];
    while let Some((path, file)) = unread.pop() {
        let Some(code) = sources.get(&file) else {
            panic!("a module is declared, but its file is not {file}");
        };
        let outline = Outline::read(code);
        for name in &outline.children {
            let child = [&path[..], &[*name]].concat();
            let file = format!("{folder}/{}.rs", child.join("/"));
            unread.push((child, file));
        }
        modules.insert(path, Module { file, outline });
    }
    modules
}

/// Returns the modules that define what `path` means in the module `scope`, by following at most `hops`
/// imports. A path into another crate leads at most to the module that imports it.
fn resolve<'a>(
    modules: &Modules<'a>,
    scope: &[&'a str],
    path: &[&'a str],
    hops: usize,
) -> Vec<Segments<'a>> {
    let outline = &modules[scope].outline;
    let parent = &scope[..scope.len().saturating_sub(1)];
    match path {
        ["crate", rest @ ..] => resolve(modules, &[], rest, hops),
        ["self", rest @ ..] => resolve(modules, scope, rest, hops),
        ["super", rest @ ..] => resolve(modules, parent, rest, hops),
        [name, rest @ ..] if outline.children.contains(name) => {
            resolve(modules, &[scope, &[*name]].concat(), rest, hops)
        }
        [name, rest @ ..] if hops > 0 && outline.imports.contains_key(name) => outline.imports
            [name]
            .iter()
            .flat_map(|import| resolve(modules, scope, &[import, rest].concat(), hops - 1))
            .collect(),
        _ => vec![scope.to_vec()],
    }
}
