//! Names for the replicas that the user adds.

use std::collections::BTreeSet;

const CITIES: [&str; 33] = [
    "rome", "cairo", "perth", "quito", "delhi", "bern", "cork", "dakar", "seoul", "accra", "baku",
    "dubai", "hanoi", "kyiv", "lagos", "miami", "osaka", "paris", "riga", "sofia", "tunis",
    "amman", "bonn", "doha", "graz", "izmir", "lyon", "milan", "porto", "rabat", "suva", "turin",
    "york",
];

/// Returns an unused name in the scheme of the existing ones: `d` after `c`, `db4` after `db3`, and
/// otherwise a city. If the letters or the cities run out, they are repeated with a number.
pub fn new_replica_name(names: &[String]) -> String {
    let last = names.last().map_or("", String::as_str);
    let stem = last.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let has_letters = names.first().is_some_and(|first| first == "a");
    let letters: Vec<String> = ('a'..='z').map(String::from).collect();
    let candidate = |index: usize| {
        if has_letters {
            repeat_with_number(&letters, index)
        } else if stem == last || CITIES.contains(&stem) {
            repeat_with_number(&CITIES, index)
        } else {
            format!("{stem}{}", names.len() + 1 + index)
        }
    };
    let taken: BTreeSet<&String> = names.iter().collect();
    (0..=names.len())
        .map(candidate)
        .find(|name| !taken.contains(name))
        .expect("there are more candidates than names")
}

fn repeat_with_number(words: &[impl AsRef<str>], index: usize) -> String {
    let word = words[index % words.len()].as_ref();
    match index / words.len() {
        0 => word.to_owned(),
        round => format!("{word}{}", round + 1),
    }
}

#[cfg(test)]
mod tests {
    use super::new_replica_name;

    #[test]
    fn a_growing_cluster_keeps_its_scheme_of_names() {
        for (first, expected) in [
            ("a", ["b", "y", "n2"]),
            ("db1", ["db2", "db25", "db40"]),
            ("oslo", ["rome", "doha", "bern2"]),
        ] {
            let mut names = vec![first.to_owned()];
            while names.len() < 40 {
                names.push(new_replica_name(&names));
            }
            assert_eq!([&names[1], &names[24], &names[39]], expected);
        }
    }
}
