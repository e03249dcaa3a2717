//! Tells the drops of one write on one link in a single line. Resending and anti-entropy can repeat
//! a write dozens of times, and those lines would push the rest of the answer off the screen.

use laggard_sim::{EventKind, Fact, NodeId, WriteId, protocol::MessageKind};

use super::line::CauseLine;

/// Removes each decisive drop that repeats an earlier one, and counts it in the line of that one.
pub(super) fn fold_repeated_drops(lines: Vec<CauseLine>, facts: &[Fact]) -> Vec<CauseLine> {
    let mut folded: Vec<(CauseLine, Option<DroppedWrite>, u64)> = Vec::new();
    for line in lines {
        let dropped = dropped_write(&line, facts);
        match folded.iter_mut().find(|(_, other, _)| *other == dropped) {
            Some((_, _, repeats)) if dropped.is_some() => *repeats += 1,
            _ => folded.push((line, dropped, 0)),
        }
    }
    let lines = folded.into_iter().map(|(line, _, repeats)| match repeats {
        0 => line,
        1 => line.followed_by("So was its repeat."),
        _ => line.followed_by(&format!("So were {repeats} repeats.")),
    });
    lines.collect()
}

#[derive(Clone, Copy, PartialEq, Eq)]
struct DroppedWrite {
    from: NodeId,
    to: NodeId,
    write: WriteId,
}

fn dropped_write(line: &CauseLine, facts: &[Fact]) -> Option<DroppedWrite> {
    use MessageKind::{Hint, Sync, SyncReply, Write};
    line.decisive_step()?;
    let EventKind::MessageFault { message: id, .. } = line.event()?.fact.kind else {
        return None;
    };
    facts.iter().find_map(|fact| match fact.kind {
        EventKind::Dropped {
            message,
            from,
            to,
            kind: Write | Hint | Sync | SyncReply,
            carries: Some(write),
            ..
        } if message == id => Some(DroppedWrite { from, to, write }),
        _ => None,
    })
}
