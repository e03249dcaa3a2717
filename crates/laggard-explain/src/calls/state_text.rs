//! Splits the text of a state into its parts. It understands Python's `repr` and JSON, and takes
//! anything else as one value.

use std::collections::BTreeMap;

/// Python's containers whose text wraps that of a list, a set or a dictionary.
const WRAPPERS: [&str; 5] = [
    "defaultdict",
    "deque",
    "OrderedDict",
    "Counter",
    "frozenset",
];
/// The most bytes of a value that counts as short.
const MAX_SHORT: usize = 32;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Shape {
    List,
    /// A dictionary or a set.
    Unordered,
    /// A tuple or an object.
    Record,
}

#[derive(Debug)]
pub(super) struct Container<'a> {
    /// The name of its class, or an empty text.
    pub(super) class: &'a str,
    pub(super) shape: Shape,
    pub(super) items: Vec<Item<'a>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Item<'a> {
    /// The key in a dictionary, or the name of a field.
    pub(super) key: Option<&'a str>,
    pub(super) value: &'a str,
}

/// Returns the name and the value of each attribute of a state.
pub(super) fn attributes(text: &str) -> Vec<(&str, &str)> {
    let fields = Container::parse(text).and_then(|object| {
        let items = object.items.iter();
        items
            .map(|item| Some((item.key?.trim_matches('"'), item.value)))
            .collect()
    });
    if let Some(fields) = fields {
        return fields;
    }
    // A line without a name continues the value above it.
    let mut attributes = Vec::new();
    let mut start = text.len();
    let mut end = text.len();
    for line in text.split_inclusive('\n').rev() {
        start -= line.len();
        if let Some((name, rest)) = line.split_once(' ')
            && let Some(value) = rest.strip_prefix("= ")
        {
            let value = &text[start + line.len() - value.len()..end];
            attributes.push((name.strip_prefix("self.").unwrap_or(name), value.trim_end()));
            end = start;
        }
    }
    if end > 0 {
        attributes.push(("state", text[..end].trim_end()));
    }
    attributes.reverse();
    attributes
}

/// Returns true for a value such as a term, a role or a ballot.
pub(super) fn is_short(value: &str) -> bool {
    value.len() <= MAX_SHORT && !value.contains(['[', '{']) && value != "set()"
}

/// Returns true for a short string or a member of an enum, unless it is a client's value.
pub(super) fn is_word(value: &str) -> bool {
    is_short(value) && value.starts_with(['\'', '"', '<']) && !value.contains('~')
}

/// Returns the name and the number of items of each attribute that is a list.
pub(super) fn list_lengths(text: &str) -> BTreeMap<&str, usize> {
    let all = attributes(text).into_iter();
    all.filter_map(|(name, value)| Some((name, Container::parse_list(value)?.len())))
        .collect()
}

impl<'a> Container<'a> {
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let outer = Self::parse_brackets(text)?;
        if WRAPPERS.contains(&outer.class)
            && let Some(inner) = outer
                .items
                .iter()
                .find(|it| it.value.starts_with(['[', '{']))
        {
            return Self::parse_brackets(inner.value);
        }
        Some(outer)
    }

    pub(super) fn parse_list(text: &'a str) -> Option<Vec<Item<'a>>> {
        let container = Self::parse(text)?;
        (container.shape == Shape::List).then_some(container.items)
    }

    /// Returns the path of the item at `index`, if this container is at `path`.
    pub(super) fn path_of(&self, path: &str, index: usize) -> String {
        match (self.shape, self.items[index].key) {
            (Shape::Record, Some(field)) => format!("{path}.{field}"),
            (_, Some(key)) => format!("{path}[{key}]"),
            (Shape::Unordered, None) => path.to_owned(),
            (_, None) => format!("{path}[{index}]"),
        }
    }

    fn parse_brackets(text: &'a str) -> Option<Self> {
        let text = if text == "set()" { "{}" } else { text };
        let open = text.find(|c: char| !(c.is_alphanumeric() || matches!(c, '_' | '.')))?;
        let (class, rest) = text.split_at(open);
        let (shape, separator) = match rest.as_bytes() {
            [b'[', .., b']'] => (Shape::List, None),
            [b'{', .., b'}'] => (Shape::Unordered, Some(b':')),
            [b'(', .., b')'] => (Shape::Record, Some(b'=')),
            _ => return None,
        };
        let items = split_items(&rest[1..rest.len() - 1], separator)?;
        Some(Self {
            class,
            shape,
            items,
        })
    }
}

/// Splits at the commas outside quotes and brackets. Returns `None` if those are not balanced.
fn split_items(text: &str, separator: Option<u8>) -> Option<Vec<Item<'_>>> {
    let mut items = Vec::new();
    let mut start = 0;
    let mut depth = 0_usize;
    let mut key = None;
    let mut quote = None;
    let mut bytes = text.bytes().chain(*b",").enumerate();
    while let Some((index, byte)) = bytes.next() {
        match byte {
            b'\\' if quote.is_some() => {
                bytes.next();
            }
            _ if quote == Some(byte) => quote = None,
            _ if quote.is_some() => {}
            b'\'' | b'"' => quote = Some(byte),
            b'(' | b'[' | b'{' | b'<' => depth += 1,
            b')' | b']' | b'}' | b'>' => depth = depth.checked_sub(1)?,
            b',' if depth == 0 => {
                let value = text[start..index].trim();
                if !value.is_empty() {
                    items.push(Item { key, value });
                }
                start = index + 1;
                key = None;
            }
            _ if depth == 0 && key.is_none() && Some(byte) == separator => {
                key = Some(text[start..index].trim());
                start = index + 1;
            }
            _ => {}
        }
    }
    (depth == 0 && quote.is_none()).then_some(items)
}
