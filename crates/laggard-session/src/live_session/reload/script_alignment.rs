//! Matches the steps of a script with those of its edited version.

use laggard_sim::scenario::ScriptStep;

/// If the changed parts have more possible pairs than this, their steps are simply paired in order.
const MAX_PAIRS: usize = 250_000;
/// A pair of prompts counts as much as this many pairs of other steps.
const PROMPT_WEIGHT: usize = 10;

/// Returns the index in `new` of each step of `old`, or `None` for a deleted step. The indexes
/// ascend.
pub(crate) fn align_scripts(old: &[ScriptStep], new: &[ScriptStep]) -> Vec<Option<usize>> {
    let is_same = |(a, b): &(&ScriptStep, &ScriptStep)| step_text(a) == step_text(b);
    let head = old.iter().zip(new).take_while(is_same).count();
    let tail = old[head..]
        .iter()
        .rev()
        .zip(new[head..].iter().rev())
        .take_while(is_same)
        .count();
    let changed = best_pairs(&old[head..old.len() - tail], &new[head..new.len() - tail]);
    let changed = changed.into_iter().map(|index| Some(head + index?));
    (0..head)
        .map(Some)
        .chain(changed)
        .chain((new.len() - tail..new.len()).map(Some))
        .collect()
}

/// Returns the pairing with the greatest sum of similarities (Needleman and Wunsch, 1970).
fn best_pairs(old: &[ScriptStep], new: &[ScriptStep]) -> Vec<Option<usize>> {
    if old.len() * new.len() > MAX_PAIRS {
        return (0..old.len())
            .map(|index| (index < new.len()).then_some(index))
            .collect();
    }
    // `best[a][b]` is the best sum for `old[a..]` and `new[b..]`.
    let mut best = vec![vec![0; new.len() + 1]; old.len() + 1];
    for a in (0..old.len()).rev() {
        for b in (0..new.len()).rev() {
            let paired = similarity(&old[a], &new[b]) + best[a + 1][b + 1];
            best[a][b] = paired.max(best[a + 1][b]).max(best[a][b + 1]);
        }
    }

    let mut pairs = vec![None; old.len()];
    let mut a = 0;
    let mut b = 0;
    while a < old.len() && b < new.len() {
        let similarity = similarity(&old[a], &new[b]);
        if similarity > 0 && best[a][b] == similarity + best[a + 1][b + 1] {
            pairs[a] = Some(b);
            a += 1;
            b += 1;
        } else if best[a][b] == best[a + 1][b] {
            a += 1;
        } else {
            b += 1;
        }
    }
    pairs
}

/// Returns a score that grows with the common prefix and suffix of both steps. Prompts weigh more
/// than other steps. A prompt and a step without one score 0.
fn similarity(old: &ScriptStep, new: &ScriptStep) -> usize {
    let weight = match (old.prompt(), new.prompt()) {
        (Some(_), Some(_)) => PROMPT_WEIGHT,
        (None, None) => 1,
        _ => return 0,
    };
    let old = step_text(old).as_bytes();
    let new = step_text(new).as_bytes();
    let head = old.iter().zip(new).take_while(|(a, b)| a == b).count();
    let tail = old[head..]
        .iter()
        .rev()
        .zip(new[head..].iter().rev())
        .take_while(|(a, b)| a == b)
        .count();
    let common_percent = 100 * (head + tail) / old.len().max(new.len()).max(1);
    weight * (1 + common_percent)
}

fn step_text(step: &ScriptStep) -> &str {
    step.prompt().unwrap_or(&step.text)
}
