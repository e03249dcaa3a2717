//! Shortens a label so that it still differs from the labels of the other things of its kind.

use laggard_sim::NodeId;
use laggard_support::text::clip;
use laggard_view::MaskedSnapshot;
use unicode_width::UnicodeWidthStr;

/// Returns `text` in at most `width` columns. It loses its end, its beginning or its middle, whichever
/// first tells it from all `others`. Returns `None` if none of these does.
pub(crate) fn clip_apart<T: AsRef<str>>(
    text: &str,
    others: impl Iterator<Item = T>,
    width: usize,
) -> Option<String> {
    if text.width() <= width {
        return Some(text.to_owned());
    }
    let others: Vec<T> = others.filter(|other| other.as_ref() != text).collect();
    let mut heads = [width, 1].into_iter().chain((2..width).rev());
    heads.find_map(|head| {
        let own = clipped(text, head, width);
        let mut labels = others.iter().map(|it| clipped(it.as_ref(), head, width));
        labels.all(|label| label != own).then_some(own)
    })
}

/// Returns the name of a replica in at most `width` columns, or else its number.
pub(crate) fn clip_replica(snapshot: &MaskedSnapshot, node: NodeId, width: usize) -> String {
    let names = snapshot.replicas().map(|replica| replica.name);
    let name = clip_apart(snapshot.replica_name(node), names, width);
    name.unwrap_or_else(|| clip(&(node.index() + 1).to_string(), width, "…"))
}

/// Returns the first `head` columns of `text`, which end in `…`, and as much of its end as fits `width`.
fn clipped(text: &str, head: usize, width: usize) -> String {
    if text.width() <= width || head >= width {
        return clip(text, width, "…");
    }
    let start = clip(text, head, "…");
    let room = width - start.width();
    let mut tails = text.char_indices().map(|(index, _)| &text[index..]);
    start + tails.find(|tail| tail.width() <= room).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_loses_the_part_that_the_others_have_too() {
        for (names, width, wanted) in [
            (&["amsterdam", "rotterdam"][..], 6, Some("amste…")),
            (
                &["node-east-1", "node-east-2", "node-west-1"],
                6,
                Some("…ast-1"),
            ),
            (
                &["eu-replica-1", "eu-replica-2", "us-replica-1"],
                6,
                Some("eu-r…1"),
            ),
            (&["aaaa-1-aaaa", "aaaa-2-aaaa"], 4, None),
        ] {
            assert_eq!(clip_apart(names[0], names.iter(), width).as_deref(), wanted);
        }
    }
}
