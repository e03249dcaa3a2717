//! A picture of the README that `laggard export` makes: `UPDATE_DOCS=1 cargo test --test docs` draws it anew. (The others show
//! keys or a moment that no time names; `src/tui/tests/gallery.rs` draws them.)

use std::{env, fs, process::Command};

/// Which file, by which `laggard export … --format svg`.
const PICTURES: [(&str, &str); 1] = [(
    "assets/pictures/timeline.svg",
    "favorite-color --at 4s --size 80x24 --view timeline",
)];

#[test]
fn the_pictures_are_those_that_the_program_draws() {
    let readme = fs::read_to_string(super::root().join("README.md")).expect("the document");
    for (file, how) in PICTURES {
        let mut command = Command::new(env!("CARGO_BIN_EXE_laggard"));
        let output = command
            .args(["export", "--format", "svg"])
            .args(how.split(' '))
            .output();
        let drawn = output.expect("a program").stdout;
        let path = super::root().join(file);
        if env::var_os("UPDATE_DOCS").is_some() {
            fs::create_dir_all(path.parent().expect("a folder")).expect("writable");
            fs::write(&path, &drawn).expect("writable");
        }
        let known = fs::read(&path).unwrap_or_default();
        assert!(
            known == drawn && !drawn.is_empty(),
            "{file} is old: UPDATE_DOCS=1 cargo test --test docs"
        );
        assert!(readme.contains(file), "the README shows {file}");
    }
}
