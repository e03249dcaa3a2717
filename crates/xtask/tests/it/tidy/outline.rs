//! Reads the modules that a file declares and the paths that it uses. It leaves out test code.

use std::collections::BTreeMap;

use super::tokens::{is_word, tokenize};

/// The segments of a path, such as `["super", "rows", "Row"]`.
pub(super) type Segments<'a> = Vec<&'a str>;

/// What one file says about modules and paths.
#[derive(Default)]
pub(super) struct Outline<'a> {
    /// The modules that it declares with `mod name;`.
    pub(super) children: Vec<&'a str>,
    /// The paths of each name that it imports or re-exports. `#[cfg]` can give one name several.
    pub(super) imports: BTreeMap<&'a str, Vec<Segments<'a>>>,
    /// The paths that its own code needs. A name that it only re-exports is not among them.
    pub(super) used_paths: Vec<Segments<'a>>,
}

impl<'a> Outline<'a> {
    pub(super) fn read(code: &'a str) -> Self {
        let tokens = tokenize(code);
        let mut outline = Self::default();
        let mut reexports = Vec::new();
        let mut other_words = Vec::new();
        let mut rest = &tokens[..];
        loop {
            match rest {
                [] | ["#", "!", "[", "cfg", "(", "test", ")", ..] => break,
                ["#", "[", "cfg", "(", "test", ")", ..]
                | ["#", "[", "cfg", "(", "all", "(", "test", ..] => skip_item(&mut rest),
                ["mod", name, ";", after @ ..] => {
                    outline.children.push(name);
                    rest = after;
                }
                ["pub", "use", after @ ..] | ["pub", "(", _, ")", "use", after @ ..] => {
                    rest = after;
                    reexports.extend(outline.read_use_tree(&mut rest, &[]));
                }
                ["use", after @ ..] => {
                    rest = after;
                    let paths = outline.read_use_tree(&mut rest, &[]);
                    outline.used_paths.extend(paths);
                }
                [first, "::", ..] if is_word(first) => {
                    outline.used_paths.push(read_path(&mut rest));
                }
                // A field or a method is not an imported name.
                [".", word, after @ ..] if is_word(word) && after.first() != Some(&"::") => {
                    rest = after;
                }
                [word, after @ ..] => {
                    other_words.push(*word);
                    rest = after;
                }
            }
        }
        reexports.retain(|path| path.last().is_some_and(|name| other_words.contains(name)));
        outline.used_paths.extend(reexports);
        outline
    }

    /// Consumes a tree such as `a::{b, c as d}`, notes its names, and returns its paths.
    fn read_use_tree(&mut self, rest: &mut &[&'a str], prefix: &[&'a str]) -> Vec<Segments<'a>> {
        let mut path = [prefix, &read_path(rest)].concat();
        if let ["::", "{", after @ ..] | ["{", after @ ..] = *rest {
            *rest = after;
            let mut paths = Vec::new();
            while rest[0] != "}" {
                paths.extend(self.read_use_tree(rest, &path));
                // This skips the comma, and the `::*` of a glob.
                while matches!(rest[0], "," | "::" | "*") {
                    *rest = &rest[1..];
                }
            }
            *rest = &rest[1..];
            return paths;
        }
        path.pop_if(|last| *last == "self");
        if let ["as", alias, after @ ..] = *rest {
            *rest = after;
            self.imports.entry(alias).or_default().push(path.clone());
        } else if let Some(name) = path.last() {
            self.imports.entry(name).or_default().push(path.clone());
        }
        vec![path]
    }
}

/// Consumes words that are joined by `::`.
fn read_path<'a>(rest: &mut &[&'a str]) -> Segments<'a> {
    let mut path = Vec::new();
    if let [first, after @ ..] = *rest
        && is_word(first)
    {
        path.push(*first);
        *rest = after;
    }
    while let ["::", next, after @ ..] = *rest
        && is_word(next)
    {
        path.push(*next);
        *rest = after;
    }
    path
}

/// Consumes an item, a statement or a field, together with its attributes.
fn skip_item(rest: &mut &[&str]) {
    let mut depth = 0;
    let mut is_field = true;
    while let [token, after @ ..] = *rest {
        match *token {
            "(" | "[" | "{" => depth += 1,
            // The last field of a list needs no comma.
            ")" | "]" | "}" if depth == 0 => return,
            ")" | "]" | "}" => depth -= 1,
            // In these items, a comma may stand between generic parameters.
            "const" | "enum" | "fn" | "impl" | "let" | "static" | "struct" | "trait" | "type" => {
                is_field = false;
            }
            _ => {}
        }
        *rest = after;
        if depth == 0 && (matches!(*token, ";" | "}") || (is_field && *token == ",")) {
            return;
        }
    }
}
