//! Compares and copies the values of YAML documents. Layout, comments, quotes and aliases make no difference.

use laggard_preset::{
    document::{DocumentPath, DocumentTree, MAX_BYTES},
    file::to_inline_yaml,
};

#[derive(Debug, PartialEq, Eq)]
pub(super) enum ValueShape<'a> {
    /// A scalar, written as YAML. An empty list or map counts as a scalar.
    Scalar(String),
    /// The number of items.
    List(usize),
    /// The keys in the order of the file.
    Map(Vec<&'a str>),
}

/// `None` if the document has nothing at `path`.
pub(super) fn shape<'a>(document: &'a DocumentTree, path: &DocumentPath) -> Option<ValueShape<'a>> {
    let source = document.source_text(path)?;
    let text = || document.scalar_text(path).map(|text| to_inline_yaml(&text));
    if let Some(scalar) = document
        .non_text_scalar(path)
        .map(str::to_owned)
        .or_else(text)
    {
        return Some(ValueShape::Scalar(scalar));
    }
    let keys = document.keys_in_order(path);
    let has_item = |index: &usize| document.source_text(&path.index(*index)).is_some();
    Some(match (0..usize::MAX).take_while(has_item).count() {
        0 if !keys.is_empty() => ValueShape::Map(keys),
        0 if source.ends_with(']') => ValueShape::Scalar("[]".into()),
        0 if source.ends_with('}') => ValueShape::Scalar("{}".into()),
        0 => ValueShape::Scalar("null".into()),
        items => ValueShape::List(items),
    })
}

/// Appends the value at `path` to `text`, on one line. Returns `None` if `text` exceeds the size
/// limit of a preset, which can happen because aliases can repeat a long value many times.
pub(super) fn append_value(
    text: &mut String,
    document: &DocumentTree,
    path: &DocumentPath,
) -> Option<()> {
    match shape(document, path)? {
        ValueShape::Scalar(scalar) => text.push_str(&scalar),
        ValueShape::List(items) => {
            for index in 0..items {
                text.push_str(if index == 0 { "[" } else { ", " });
                append_value(text, document, &path.index(index))?;
            }
            text.push(']');
        }
        ValueShape::Map(keys) => {
            for (index, key) in keys.into_iter().enumerate() {
                text.extend([
                    if index == 0 { "{" } else { ", " },
                    &to_inline_yaml(&key),
                    ": ",
                ]);
                append_value(text, document, &path.key(key))?;
            }
            text.push('}');
        }
    }
    (text.len() <= MAX_BYTES).then_some(())
}

/// The first path at or below `path` where `copy` differs from `original`. Differences at the `ignored` paths do not count.
pub(super) fn first_difference(
    original: &DocumentTree,
    copy: &DocumentTree,
    path: &DocumentPath,
    ignored: &[DocumentPath],
) -> Option<DocumentPath> {
    if ignored.contains(path) {
        return None;
    }
    let below = |child: DocumentPath| first_difference(original, copy, &child, ignored);
    match (shape(original, path), shape(copy, path)) {
        (Some(ValueShape::Map(old)), Some(ValueShape::Map(new))) => {
            let removed = old.iter().filter(|key| !new.contains(key));
            new.iter()
                .chain(removed)
                .find_map(|key| below(path.key(*key)))
        }
        (Some(ValueShape::List(old)), Some(ValueShape::List(new))) => {
            (0..old.max(new)).find_map(|index| below(path.index(index)))
        }
        (old, new) => (old != new).then(|| path.clone()),
    }
}
