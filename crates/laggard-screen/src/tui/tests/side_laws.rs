//! Laws of a partition: every view has the same sides, and tells each write that their conflict has lost.

use std::collections::BTreeSet;

use laggard_run::{
    check::{Anomaly, AnomalyKind},
    number_words::count_word,
};
use laggard_sim::NodeId;
use laggard_term::theme::ColourRole;
use laggard_testkit::sample;
use laggard_view::{
    Snapshot,
    diagram::{Actor, Banner, Diagram, Selection, State},
};
use laggard_widgets::cluster::Layer;
use ratatui::layout::Position;

use super::{
    diagram_laws::{diagram, has_diagram, layout, shows_present, texts},
    network_laws::sides,
    walk::{Law, LawResult, Moment, Start, assert_laws_hold, require},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "the cards and the Timeline have the same sides",
        |it| groups(&it.newest).len() > 1 && !it.newest.has_had_workload(),
        has_the_same_sides,
    ),
    Law::when(
        "each lost write is drawn, told or counted",
        |it| !it.hides_verdicts() && !losses(&it.newest).is_empty(),
        tells_each_loss,
    )
    .at_least(5),
];

/// Returns the sides of the run, found from the links that its partitions cut.
fn groups(snapshot: &Snapshot) -> BTreeSet<Vec<NodeId>> {
    let lowest = sides(snapshot);
    let present = snapshot.present_replicas();
    let side_of = |node: &NodeId| {
        let mates = present.iter().copied();
        mates
            .filter(|it| lowest[it.index()] == lowest[node.index()])
            .collect()
    };
    present.iter().map(side_of).collect()
}

/// Returns the side of each of `nodes`, once for neighbours that share it.
fn in_order(nodes: impl Iterator<Item = NodeId>, snapshot: &Snapshot) -> Vec<NodeId> {
    let lowest = sides(snapshot);
    let present = nodes.filter(|node| !snapshot.is_gone(*node));
    let mut order: Vec<_> = present.map(|node| lowest[node.index()]).collect();
    order.dedup();
    order
}

fn replicas(diagram: &Diagram) -> impl Iterator<Item = NodeId> {
    diagram.lifelines.iter().filter_map(|it| match it.actor {
        Actor::Replica(node) => Some(node),
        _ => None,
    })
}

fn has_the_same_sides(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let groups = groups(snapshot);
    // A wall that moves is healed and set again, and the playhead may stand in between.
    if snapshot.playhead.is_in_past() {
        return Ok(());
    }
    if has_diagram(moment) {
        return draws_the_sides(moment, &groups);
    }
    let mut cards: Vec<_> = moment.drawn_cards().collect();
    // A strip has the replicas of all sides.
    let row = moment.layer(Layer::Cards).unwrap_or_default();
    cards.retain(|(_, card)| card.intersects(row));
    if !moment.shows_row() || cards.len() < snapshot.present_replicas().len() {
        return Ok(());
    }
    cards.sort_by_key(|(_, card)| card.x);
    let of_cards = in_order(cards.into_iter().map(|(node, _)| node), snapshot);
    let of_lifelines = in_order(
        replicas(&snapshot.diagram(Selection::Relevant).diagram),
        snapshot,
    );
    require(
        of_cards == of_lifelines && of_cards.len() == groups.len(),
        || {
            format!(
                "the cards have the sides of {of_cards:?}, and the lifelines of {of_lifelines:?}"
            )
        },
    )
}

fn draws_the_sides(moment: &Moment, groups: &BTreeSet<Vec<NodeId>>) -> LawResult {
    let snapshot = &moment.newest;
    let diagram = diagram(moment);
    let layout = layout(moment);
    let is_present = |state: &State| {
        state
            .sides
            .groups()
            .iter()
            .cloned()
            .collect::<BTreeSet<_>>()
            == *groups
    };
    require(is_present(&diagram.end), || {
        format!("the diagram ends with {:?}", diagram.end.sides)
    })?;
    for row in diagram.rows.iter().filter(|row| row.state.sides.has_wall()) {
        if let Some(Banner::Wall(text)) = &row.banner {
            let mut nodes = row.state.sides.groups().iter().flatten();
            let is_named = nodes.all(|node| text.contains(diagram.name(Actor::Replica(*node))));
            require(is_named || !diagram.walls(&row.state).is_empty(), || {
                format!("{text:?} has no wall, and does not name its sides")
            })?;
        }
    }

    let lowest = sides(snapshot);
    let has_home = |client: &laggard_sim::ClientId| snapshot.view.clients[client.index()].has_home;
    let side_of = |actor: Actor| match actor {
        Actor::Replica(node) if !snapshot.is_gone(node) => Some(lowest[node.index()]),
        Actor::Client(client)
            if has_home(&client) && diagram.keys.len() == snapshot.view.keys.len() =>
        {
            Some(lowest[snapshot.replica_of_client(client)?.index()])
        }
        _ => None,
    };
    let lifelines = layout.lifelines.iter();
    let sided: Vec<_> = lifelines
        .filter_map(|(actor, _, x)| Some((side_of(*actor)?, *x)))
        .collect();
    let borders = sided
        .windows(2)
        .filter(|pair| pair[0].0 != pair[1].0)
        .count();
    require(borders + 1 == groups.len(), || {
        format!("the lifelines stand on the sides of {sided:?}")
    })?;

    let is_wall = |at: Position| {
        let cell = &moment.buffer[at];
        cell.style().fg == moment.styles().style(ColourRole::Trouble).fg
            && ["┃", "║", "|", "#"].contains(&cell.symbol())
    };
    let is_covered = |at: Position| {
        texts(layout).any(|(area, _)| area.contains(at)) || moment.buffer[at].symbol() != " "
    };
    let rows = layout.rows.iter();
    for (area, _) in rows.filter(|(_, row)| is_present(&diagram.rows[*row].state)) {
        for pair in sided.windows(2) {
            let mut between = (pair[0].1 + 1..pair[1].1).map(|x| Position::new(x, area.y));
            let is_right = if pair[0].0 == pair[1].0 {
                !moment.styles().has_fills() || !between.any(is_wall)
            } else {
                between.any(|at| {
                    is_wall(at)
                        || (is_covered(at) && at.x.abs_diff(pair[0].1.midpoint(pair[1].1)) <= 1)
                }) || sided.len() < layout.lifelines.len()
            };
            require(is_right, || {
                format!("row {} is wrong between {pair:?}", area.y)
            })?;
        }
    }
    Ok(())
}

/// Returns the losses of the focused key since its last write. Those of a workload are only counted.
fn losses(snapshot: &Snapshot) -> Vec<&Anomaly> {
    let ledger = snapshot.run().ledger();
    let key = snapshot.focus.key;
    let since = ledger.records(key).last().map_or(0, |it| it.accepted.step);
    let is_loss = |it: &&Anomaly| {
        let mut lost = snapshot.findings.losses.iter();
        (it.kind, it.key) == (AnomalyKind::LostWrite, key)
            && it.position.step >= since
            && lost.any(|loss| Some(loss.write) == it.write)
            && !snapshot.has_had_workload()
    };
    ledger
        .anomalies()
        .iter()
        .map(AsRef::as_ref)
        .filter(is_loss)
        .collect()
}

fn tells_each_loss(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let count = losses(snapshot).len();
    if moment.caption.contains("acknowledged write")
        && moment.caption.contains(" lost")
        && count > 1
    {
        let words = format!("{} acknowledged writes are lost", count_word(count));
        let is_of_key = snapshot.highlights().key == Some(snapshot.focus.key);
        require(
            !is_of_key || moment.caption.to_lowercase().contains(&words),
            || format!("the caption does not count {count} losses"),
        )?;
    }
    if let Some(fork) = moment
        .layer(Layer::Fork)
        .filter(|it| !it.is_empty() && moment.shows_row())
        && let Some(conflict) = snapshot.latest_conflict()
        && conflict.rule.uses_timestamps()
    {
        let ledger = snapshot.run().ledger();
        let winner = &conflict.winner.version;
        let has_lost_to_it = |loss: &&Anomaly| {
            let record = loss.write.and_then(|write| ledger.find(write));
            record.is_some_and(|it| {
                it.dropped_for.is_some_and(|it| it.winner == winner.id)
                    && !winner.descends_from(&it.version)
            })
        };
        let wanted = losses(snapshot).into_iter().filter(has_lost_to_it).count();
        let told = count_losses(fork.rows().map(|row| moment.text_of(row)));
        require(told >= wanted || fork.width < 40, || {
            format!("the fork has {told} of {wanted} losses")
        })?;
    }
    if shows_present(moment)
        && let Some(brief) = &layout(moment).brief
        && brief.lines.len() == brief.brief.lines.len()
    {
        let left = brief.lifelines.x;
        let rows = brief.lines.iter().flat_map(|(area, _)| area.rows());
        let words = rows.map(|row| {
            moment.text_of(ratatui::layout::Rect {
                width: left - row.x,
                ..row
            })
        });
        let elsewhere = [&brief.brief.before, &brief.brief.after].into_iter();
        let counted = elsewhere
            .flat_map(|it| &it.verdicts)
            .filter(|it| **it == "LOST")
            .count();
        let told = count_losses(words) + counted;
        require(told >= count, || {
            format!("the Timeline has {told} of {count} losses")
        })?;
    }
    Ok(())
}

/// Counts each `LOST` in `rows`, and `3 LOST` three times.
fn count_losses(rows: impl Iterator<Item = String>) -> usize {
    let count = |row: String| {
        let is_count = row.contains('…') || row.contains("...") || row.contains(" more ");
        let words: Vec<&str> = row.split_whitespace().collect();
        let places = (0..words.len()).filter(|index| words[*index].starts_with("LOST"));
        let number = |index: usize| words.get(index.checked_sub(1)?)?.parse().ok();
        places
            .map(|index| {
                if is_count {
                    number(index).unwrap_or(1)
                } else {
                    1
                }
            })
            .sum::<usize>()
    };
    rows.map(count).sum()
}

#[test]
fn each_way_to_cut_one_or_two_of_five_replicas_off_has_its_walls_and_its_losses() {
    for one in sample(1..=5, 1) {
        for other in (1..=5).filter(|other| *other != one && (one + other) % 2 == 1) {
            let third = (1..=5)
                .find(|it| ![one, other].contains(it))
                .expect("a replica");
            let keys = format!(
                r#": "replicas 5" Enter; {one} p; Tab; {other} p p; {one} w {other} w {third} w; m; m; m (4 s) P; (20 s); Tab×3;"#
            );
            assert_laws_hold(&Start::built_in("favorite-color"), &keys);
        }
    }
}

#[test]
fn the_retry_of_an_older_write_moves_no_client_across_the_wall() {
    assert_laws_hold(
        &Start::built_in("retry-after-remove"),
        "n (2500 ms) p 2 r (2500 ms) Tab;",
    );
}
