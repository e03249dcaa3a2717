//! No circle between files, and none imports from a file above it in its own folder.
//!
//! A file that lists a room and passes on what its children have is no use of them: whoever imports from it is led on to
//! the file that has the thing.

use std::collections::{BTreeMap, BTreeSet};

use proc_macro2::{TokenStream, TokenTree};
use quote::ToTokens;
use syn::{Item, UseTree};

/// Where a file stands: `src/check/ledger.rs` is `["check", "ledger"]`.
type Place = Vec<String>;

#[derive(Default)]
struct File {
    /// What its imports are called here, with where they come from.
    uses: BTreeMap<String, Place>,
    /// Every `a::b::c` that stands in it, and every single name.
    names: BTreeSet<Place>,
}

struct House(BTreeMap<Place, File>);

/// What a macro fills in, in the middle of a path: any file there may be meant.
const ANY: &str = "$";

fn imports(tree: &UseTree, before: &[String], found: &mut BTreeMap<String, Place>) {
    let with = |name: &syn::Ident| [before, &[name.to_string()]].concat();
    match tree {
        UseTree::Path(path) => imports(&path.tree, &with(&path.ident), found),
        UseTree::Group(group) => group
            .items
            .iter()
            .for_each(|item| imports(item, before, found)),
        UseTree::Name(name) if name.ident == "self" => {
            found.insert(before.last().expect("a path").clone(), before.to_vec());
        }
        UseTree::Name(name) => drop(found.insert(name.ident.to_string(), with(&name.ident))),
        UseTree::Rename(name) => drop(found.insert(name.rename.to_string(), with(&name.ident))),
        UseTree::Glob(_) => panic!("{} is imported whole: name what is used", before.join("::")),
    }
}

/// The names in some code, with what `::` joins to them. Words of visibility name nothing that is used.
fn names(code: TokenStream, found: &mut BTreeSet<Place>) {
    let mut code = code.into_iter().peekable();
    let mut path: Place = Vec::new();
    while let Some(token) = code.next() {
        match token {
            TokenTree::Ident(word) if word == "pub" => {
                code.next_if(|next| matches!(next, TokenTree::Group(_)));
            }
            TokenTree::Ident(word) => {
                path.push(word.to_string());
                if !matches!(code.peek(), Some(TokenTree::Punct(next)) if next.as_char() == ':') {
                    found.insert(std::mem::take(&mut path));
                }
            }
            TokenTree::Punct(mark) if mark.as_char() == ':' && !path.is_empty() => {
                let joins = code.next_if(
                    |next| matches!(next, TokenTree::Punct(next) if next.as_char() == ':'),
                );
                if code
                    .next_if(|next| matches!(next, TokenTree::Punct(next) if next.as_char() == '$'))
                    .is_some()
                {
                    path.push(ANY.to_owned());
                    code.next();
                } else if joins.is_none() || !matches!(code.peek(), Some(TokenTree::Ident(_))) {
                    found.insert(std::mem::take(&mut path));
                }
            }
            TokenTree::Group(group) => names(group.stream(), found),
            TokenTree::Punct(_) | TokenTree::Literal(_) => {}
        }
    }
}

fn file(text: &str) -> File {
    let mut file = File::default();
    for item in syn::parse_file(text).expect("Rust").items {
        let attributes = match &item {
            Item::Mod(item) => &item.attrs,
            Item::Use(item) => &item.attrs,
            Item::Fn(item) => &item.attrs,
            Item::Impl(item) => &item.attrs,
            _ => &Vec::new(),
        };
        if attributes
            .iter()
            .any(|attribute| attribute.to_token_stream().to_string().contains("test"))
        {
            continue;
        }
        match &item {
            Item::Use(item) => imports(&item.tree, &[], &mut file.uses),
            Item::Mod(item) if item.content.is_none() => {}
            item => names(item.to_token_stream(), &mut file.names),
        }
    }
    file
}

impl House {
    /// The file that has what `path` names where it stands in the file at `place`; `None` for what is no file of ours.
    fn home(&self, place: &[String], path: &[String]) -> Option<Place> {
        let (first, rest) = path.split_first()?;
        if rest.is_empty() && matches!(first.as_str(), "crate" | "self" | "super") {
            // What follows is filled in by a macro.
            return None;
        }
        let mut at = match first.as_str() {
            "crate" => Vec::new(),
            "self" => place.to_vec(),
            "super" => place[..place.len() - 1].to_vec(),
            name if self.0.contains_key(&[place, &[name.to_owned()]].concat()) => {
                [place, &[name.to_owned()]].concat()
            }
            name => {
                let from = self.0[place]
                    .uses
                    .get(name)
                    .filter(|from| from.first() != Some(first))?;
                return self.home(place, &[from, rest].concat());
            }
        };
        let mut rest = rest;
        while let Some((next, others)) = rest.split_first() {
            let inside = [&at[..], std::slice::from_ref(next)].concat();
            if next == "super" {
                at.pop();
            } else if self.0.contains_key(&inside) {
                at = inside;
            } else if let Some(from) = self.0.get(&at)?.uses.get(next) {
                return self.home(&at, &[from, others].concat());
            } else {
                break;
            }
            rest = others;
        }
        self.0.contains_key(&at).then_some(at)
    }

    /// A path with each name that a macro may fill in: in `crate::room::$folder::file`, whatever in the room has such a file,
    /// or whatever is there if nothing has.
    fn filled_in(&self, path: &[String]) -> Vec<Place> {
        let Some(gap) = path.iter().position(|name| name == ANY) else {
            return vec![path.to_vec()];
        };
        let Some(file) = path.get(gap + 1) else {
            return Vec::new();
        };
        let inside = |place: &&Place| place.len() == gap && place.starts_with(&path[1..gap]);
        let has_it = |place: &&Place| {
            self.0
                .contains_key(&[place.as_slice(), std::slice::from_ref(file)].concat())
        };
        let meant: Vec<&Place> = self.0.keys().filter(inside).collect();
        let is_a_file = meant.iter().any(has_it);
        let meant = meant
            .into_iter()
            .filter(|place| !is_a_file || has_it(place));
        meant
            .flat_map(|place| {
                self.filled_in(&[&path[..gap], &place[gap - 1..], &path[gap + 1..]].concat())
            })
            .collect()
    }

    /// The files that the one at `place` uses.
    fn used(&self, place: &Place) -> BTreeSet<Place> {
        let file = &self.0[place];
        let names = file.names.iter().flat_map(|path| self.filled_in(path));
        let mut used: BTreeSet<Place> = names.filter_map(|path| self.home(place, &path)).collect();
        // A trait is imported for its methods, and named nowhere.
        let unnamed = |name: &String| !file.names.iter().any(|path| path.first() == Some(name));
        let traits = file.uses.iter().filter(|(name, _)| unnamed(name));
        let traits = traits.filter_map(|(_, path)| self.home(place, path));
        used.extend(traits.filter(|home| !home.starts_with(place)));
        used.remove(place);
        used
    }

    /// Goes on to whatever `place` uses; the first circle on the way.
    fn circle(
        &self,
        place: &Place,
        way: &mut Vec<Place>,
        done: &mut BTreeSet<Place>,
    ) -> Option<Vec<Place>> {
        if let Some(start) = way.iter().position(|earlier| earlier == place) {
            return Some(way[start..].to_vec());
        }
        if !done.insert(place.clone()) {
            return None;
        }
        way.push(place.clone());
        let found = self
            .used(place)
            .iter()
            .find_map(|next| self.circle(next, way, done));
        way.pop();
        found
    }
}

fn house() -> House {
    let places = super::all().into_iter().filter(|(_, path, _)| {
        let text = path.to_string_lossy();
        !text.contains("tests") && text != "main.rs"
    });
    House(
        places
            .map(|(_, path, text)| {
                let place = path.with_extension("");
                let place = place.iter().map(|part| part.to_string_lossy().into_owned());
                (
                    place
                        .filter(|part| !super::ROOTS.contains(&part.as_str()))
                        .collect(),
                    file(&text),
                )
            })
            .collect(),
    )
}

#[test]
fn no_files_use_each_other_in_a_circle() {
    let house = house();
    let mut done = BTreeSet::new();
    for place in house.0.keys() {
        if let Some(circle) = house.circle(place, &mut Vec::new(), &mut done) {
            let circle: Vec<String> = circle.iter().map(|place| place.join("/")).collect();
            panic!(
                "these files use each other in a circle; put what they share below them: {circle:#?}"
            );
        }
    }
}

#[test]
fn no_file_uses_one_above_it_in_its_own_folder() {
    let house = house();
    for place in house.0.keys() {
        for used in house.used(place) {
            let above = !used.is_empty() && place.starts_with(&used);
            assert!(
                !above,
                "{} uses {}: put what it needs beside it",
                place.join("/"),
                used.join("/")
            );
        }
    }
}

/// As `imports_point_downward`, whatever way a thing is named: a room may not pass on what stands above it.
#[test]
fn what_a_file_uses_stands_no_higher() {
    let house = house();
    for place in house.0.keys() {
        for used in house.used(place) {
            let wrong = super::wrong(super::room(place), super::room(&used));
            assert_eq!(wrong, None, "{} uses {}", place.join("/"), used.join("/"));
        }
    }
}
