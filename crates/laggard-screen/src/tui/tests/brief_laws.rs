//! Laws of the brief form of the message diagram. They compare it with the run and with its cause, and
//! follow its arrows through the finished cells.

use std::sync::Arc;

use laggard_sim::{EventKind, OperationId, data::Value};
use laggard_term::platform::events::KeyCode;
use laggard_testkit::sample;
use laggard_view::{
    Highlight,
    diagram::{
        Actor, Content, Presence, Row, Sign, State,
        brief::{Line, Word},
    },
};
use laggard_widgets::diagram::{BriefLayout, Form};
use ratatui::layout::{Position, Rect};

use super::{
    diagram::has_next_step,
    diagram_laws::{
        TIPS, diagram, has_diagram, layout, sent_messages, shows_present, stays_on_its_side, texts,
    },
    walk::{Input, Law, LawResult, Moment, Start, Walker, require},
};
use crate::{
    presets::builtin_presets,
    tui::keys::{KeyChord, View},
};

pub(super) const LAWS: &[Law] = &[
    Law::when(
        "each pinned event of the act has a line of its own",
        |it| is_brief(it) && !scrolls(brief(it)),
        keeps_what_is_pinned,
    )
    .at_least(5),
    Law::when(
        "each tip in the brief form leads back to its sender",
        |it| is_brief(it) && !it.styles().glyphs.is_ascii(),
        tips_lead_to_senders,
    )
    .at_least(5),
    Law::when(
        "an arrow in the brief form leaves where it could have been sent",
        is_brief,
        senders_could_send,
    )
    .at_least(5),
    Law::when(
        "a line has the colours of its moment, and a chip for each change",
        is_brief,
        has_true_colours,
    )
    .at_least(5),
    Law::when(
        "the drawn and the counted requests and messages of the brief form add up",
        |it| {
            is_brief(it)
                && shows_present(it)
                && it.newest.run().fact_log().complete_since().step == 0
                && it.newest.diagram(diagram(it).selection).begins.is_none()
        },
        counts_everything,
    )
    .at_least(5),
    Law::when(
        "no word of the brief form is cut or covered",
        is_brief,
        cuts_no_word,
    )
    .at_least(5),
];

/// No script has more sentences, and no story is followed further back.
const MAX_STEPS: usize = 60;

fn is_brief(moment: &Moment) -> bool {
    has_diagram(moment) && layout(moment).brief.is_some()
}

fn brief(moment: &Moment) -> &BriefLayout {
    layout(moment).brief.as_ref().expect("the brief form")
}

fn scrolls(layout: &BriefLayout) -> bool {
    layout.lines.len() < layout.brief.lines.len()
}

/// Returns each line in view, after its area and the state above it.
fn lines(moment: &Moment) -> impl Iterator<Item = (Rect, &State, &Line)> {
    let BriefLayout { brief, lines, .. } = brief(moment);
    lines
        .iter()
        .map(|(area, index)| (*area, brief.state_before(*index), &brief.lines[*index]))
}

/// Returns the state that the row `y` of the screen shows.
fn state_at(moment: &Moment, y: u16) -> Arc<State> {
    let line = lines(moment).filter(|(area, ..)| area.y <= y).last();
    let first = || {
        lines(moment)
            .next()
            .map(|(_, above, _)| Arc::new(above.clone()))
    };
    line.map(|(.., line)| Arc::clone(&line.state))
        .or_else(first)
        .unwrap_or_default()
}

fn keeps_what_is_pinned(moment: &Moment) -> LawResult {
    let snapshot = &moment.newest;
    let diagram = diagram(moment);
    let act = brief(moment).brief.present_act.clone();
    let rows = || act.clone().map(|index| (index, &diagram.rows[index]));
    let has_line = |index: usize, is_right: &dyn Fn(&Line) -> bool| {
        let mut lines = lines(moment).map(|(.., line)| line);
        let is_found =
            lines.any(|line| !line.is_fold && line.rows.contains(&index) && is_right(line));
        require(is_found, || {
            format!("no line has {:?}", diagram.rows[index])
        })
    };
    let listed = snapshot.highlights().items.iter().copied();
    let mut operations: Vec<OperationId> = listed.filter_map(Highlight::operation).collect();
    for line in snapshot
        .pinned_cause()
        .iter()
        .flat_map(|cause| &cause.lines)
    {
        let fact = line.event().map(|event| &event.fact.kind);
        for (index, row) in rows().filter(|(_, row)| row.position.step == line.position().step) {
            let changes = |signs: &[(Actor, Sign)], node| {
                let mut own = signs.iter().filter(|(at, _)| *at == Actor::Replica(node));
                own.any(|(_, sign)| matches!(sign, Sign::Value(_) | Sign::Role(_) | Sign::Fault(_)))
            };
            match fact {
                Some(EventKind::Accepted { op, .. } | EventKind::Answered { op, .. }) => {
                    operations.push(*op);
                }
                Some(
                    EventKind::Stored { node, .. }
                    | EventKind::Discarded { node, .. }
                    | EventKind::Replication { node, .. }
                    | EventKind::NodeFault { node, .. },
                ) if changes(&row.signs, *node) => {
                    has_line(index, &|line| changes(&line.signs, *node))?;
                }
                _ if row.banner.is_some() => has_line(index, &|_| true)?,
                _ => {}
            }
        }
    }
    // A read needs the write that it has returned, and the last that it has missed.
    for read in operations
        .clone()
        .iter()
        .filter_map(|op| snapshot.operations.operation(*op))
    {
        let missed = read
            .staleness
            .iter()
            .filter_map(|it| it.missing.last().copied());
        let writes = read
            .versions()
            .iter()
            .map(|version| version.id)
            .chain(missed);
        let records = writes.filter_map(|write| snapshot.run().ledger().record(read.key, write));
        operations.extend(records.map(|record| record.op));
    }
    let is_write = |op| diagram.operations.get(&op).is_some_and(|it| !it.is_read);
    let is_pinned = |row: &Row| {
        let op = row.outcome_of.or(row.request.filter(|op| is_write(*op)));
        op.is_some_and(|op| operations.contains(&op))
    };
    rows()
        .filter(|(_, row)| is_pinned(row))
        .try_for_each(|(index, _)| has_line(index, &|_| true))
}

/// Returns the cells that the eye passes on its way back from `tip`, and where it stops. A reply may
/// pass the dots of other replies.
fn trace_back(
    moment: &Moment,
    tip: Position,
    mut step: i16,
    tail: Position,
) -> (Vec<Position>, Position) {
    let is_text = |at| texts(layout(moment)).any(|(area, _)| area.contains(at));
    let symbol = |at: Position| moment.buffer.cell(at).map_or("", |cell| cell.symbol());
    let mut path = vec![tip];
    let mut at = tip;
    let mut is_rising = false;
    loop {
        at = if is_rising {
            Position::new(at.x, at.y - 1)
        } else {
            Position::new(at.x.wrapping_add_signed(step), at.y)
        };
        match (symbol(at), is_rising) {
            _ if is_text(at) || at == tail => return (path, at),
            ("│" | "┃" | "╎" | "╏", _)
            | ("─" | "━" | "●", false)
            | ("├" | "┣" | "┤" | "┫", true) => {}
            ("╰" | "┗" | "╯" | "┛" | "├" | "┣" | "┤" | "┫", false) => {
                is_rising = true;
            }
            ("╮" | "┓", true) => (step, is_rising) = (-1, false),
            ("╭" | "┏", true) => (step, is_rising) = (1, false),
            _ => return (path, at),
        }
        path.push(at);
    }
}

fn tips_lead_to_senders(moment: &Moment) -> LawResult {
    let layout = layout(moment);
    let area = brief(moment).lifelines;
    let is_text = |at| texts(layout).any(|(area, _)| area.contains(at));
    for at in area
        .positions()
        .filter(|at| TIPS.contains(&moment.buffer[*at].symbol()) && !is_text(*at))
    {
        let is_known = layout.arrows.iter().any(|drawn| drawn.tip == Some(at));
        require(is_known, || {
            format!("the tip at {at} belongs to no message")
        })?;
    }
    for drawn in &layout.arrows {
        let arrow = &layout.diagram.arrows[drawn.index];
        let (tail, tip) = drawn.tail.zip(drawn.tip).ok_or("an arrow lacks an end")?;
        require(TIPS.contains(&moment.buffer[tip].symbol()), || {
            format!("{tip} is no tip")
        })?;
        let sender = layout
            .lifelines
            .iter()
            .find(|(actor, ..)| *actor == arrow.from);
        let middle = sender.map_or(area.x, |(.., middle)| *middle);
        let (path, end) = trace_back(moment, tip, if tail.x < tip.x { -1 } else { 1 }, tail);
        let sender = Position::new(middle, end.y);
        let is_at_sender = if is_text(end) {
            texts(layout).any(|(chip, _)| chip.contains(end) && chip.contains(sender))
        } else {
            end == sender && matches!(moment.buffer[end].symbol(), "●" | "○")
        };
        require(is_at_sender, || {
            format!(
                "the line to {tip} comes from {end}, and not from {:?}",
                arrow.from
            )
        })?;
        stays_on_its_side(moment, sender, &path, |y| Some(state_at(moment, y))).or_else(|why| {
            require(
                !matches!(
                    (arrow.from, arrow.to),
                    (Actor::Replica(_), Actor::Replica(_))
                ),
                || why,
            )
        })?;
    }
    Ok(())
}

fn senders_could_send(moment: &Moment) -> LawResult {
    let layout = layout(moment);
    for drawn in &layout.arrows {
        let arrow = &layout.diagram.arrows[drawn.index];
        let (Some(tail), false) = (drawn.tail, arrow.from.is_client()) else {
            continue;
        };
        let shown = state_at(moment, tail.y);
        let held = |state: &State| {
            let content = state.content(arrow.from, arrow.label.content.as_ref()?.key);
            content.map(|it| it.held().to_vec())
        };
        let sending = layout.diagram.state_before(arrow.rows_until_sent);
        require(
            shown.is_up(arrow.from) && held(&shown) == held(sending),
            || format!("{arrow:?} cannot leave at {tail}"),
        )?;
    }
    Ok(())
}

fn has_true_colours(moment: &Moment) -> LawResult {
    let layout = layout(moment);
    let rows = &layout.diagram.rows;
    let all = &brief(moment).brief.lines;
    let mut key_above = None;
    for (area, above, line) in lines(moment) {
        let held = |state: &State, actor, key| {
            state
                .content(actor, key)
                .map_or(Vec::new(), |it| it.held().to_vec())
        };
        let last = line.rows.last().map(|row| &rows[*row]);
        // The lines of one step tell its changes in turn.
        let has_successor = last.is_some_and(|last| {
            let of_step = |other: &&Line| {
                other
                    .rows
                    .iter()
                    .any(|row| rows[*row].position.step == last.position.step)
            };
            all.iter()
                .rfind(of_step)
                .is_some_and(|other| !std::ptr::eq(other, line))
        });
        for &(actor, _, x) in &layout.lifelines {
            let values = held(&line.state, actor, line.colour_key);
            let moment_of_line = last.map_or(&layout.diagram.end, |row| &row.state);
            require(
                has_successor || values == held(moment_of_line, actor, line.colour_key),
                || format!("{actor:?} has {values:?} in row {}", area.y),
            )?;
            let middle = Position::new(x, area.y);
            let has_chip = texts(layout).any(|(chip, _)| chip.contains(middle));
            let is_absent = line
                .state
                .actors
                .get(&actor)
                .is_none_or(|it| it.presence == Presence::Absent);
            let is_same = values == held(above, actor, key_above.unwrap_or(line.colour_key));
            require(has_chip || is_same || is_absent, || {
                format!("{actor:?} changes at {middle} without a chip")
            })?;
            if let [value @ Value::Text(_)] = &values[..]
                && !has_chip
                && line.state.is_up(actor)
                && moment.buffer[middle].symbol() == " "
                && !moment.newest.script.has_question()
            {
                let shades = [true, false]
                    .map(|is_bright| moment.styles().lifeline(&value.to_string(), is_bright).1.bg);
                require(shades.contains(&Some(moment.buffer[middle].bg)), || {
                    format!("{middle} has another colour")
                })?;
            }
        }
        key_above = Some(line.colour_key);
    }
    Ok(())
}

fn counts_everything(moment: &Moment) -> LawResult {
    let layout = layout(moment);
    let BriefLayout {
        brief,
        counted_messages,
        ..
    } = brief(moment);
    let tallies = brief.lines.iter().map(|line| &line.tally);
    let tallies = tallies.chain([&brief.before, &brief.after, &brief.dropped]);
    let others = moment
        .newest
        .diagram(layout.diagram.selection)
        .other_requests;
    let requests = tallies
        .map(laggard_view::diagram::brief::Tally::requests)
        .sum::<u64>()
        + others;
    let facts = moment.newest.run().fact_log().facts();
    let asked = facts
        .filter(|fact| matches!(fact.kind, EventKind::Asked { .. }))
        .count();
    require(requests == asked as u64, || {
        format!("{requests} requests of {asked}")
    })?;

    let arrows = layout
        .arrows
        .iter()
        .map(|drawn| &layout.diagram.arrows[drawn.index]);
    let drawn =
        arrows.filter(|it| matches!((it.from, it.to), (Actor::Replica(_), Actor::Replica(_))));
    let messages = drawn.count() as u64 + counted_messages;
    require(messages == sent_messages(moment), || {
        format!("{messages} messages of {}", sent_messages(moment))
    })
}

fn cuts_no_word(moment: &Moment) -> LawResult {
    let lifelines = brief(moment).lifelines;
    let mut areas: Vec<Rect> = Vec::new();
    for (area, text) in texts(layout(moment)) {
        let is_on_border = area.x < lifelines.x && area.right() >= lifelines.x;
        require(
            !is_on_border && areas.iter().all(|other| !other.intersects(area)),
            || format!("{text:?} covers something"),
        )?;
        areas.push(area);
    }
    if moment.styles().glyphs.is_ascii() {
        return Ok(());
    }
    for (area, _, line) in lines(moment) {
        let words =
            texts(layout(moment)).filter(|(at, _)| at.intersects(area) && at.x < lifelines.x);
        let shown: String = words.map(|(at, _)| moment.text_of(at)).collect();
        let shown = shown.replace(' ', "");
        // A card would shorten JSON and the beginning that all values share in the same way.
        let plain_values = |content: &Content| {
            let texts = content
                .held()
                .iter()
                .filter(|it| matches!(it, Value::Text(_)))
                .map(ToString::to_string);
            texts
                .filter(|text| text.len() < 80 && text.chars().all(char::is_alphabetic))
                .collect()
        };
        for word in &line.words {
            let needed: Vec<String> = match word {
                Word::Plain(text)
                | Word::Strong(text)
                | Word::Trouble(text)
                | Word::Heading(text)
                | Word::Reason(text, _) => vec![text.clone()],
                Word::Badge(_, text) => vec![(*text).to_owned()],
                Word::Values(content, _) if !shown.contains(['…', '?']) => plain_values(content),
                _ => Vec::new(),
            };
            for text in needed.iter().filter(|text| text.is_ascii()) {
                require(shown.contains(&text.replace(' ', "")), || {
                    format!("{text:?} is not in {shown:?}")
                })?;
            }
        }
    }
    Ok(())
}

#[test]
fn the_brief_form_keeps_its_laws_at_each_step_of_the_presets_and_lessons() {
    let names: Vec<&str> = builtin_presets().map(|(name, _)| name).collect();
    for name in sample(names, 6) {
        let walked = Walker::walk(&Start::built_in(name), LAWS, |walker| {
            let look = |walker: &mut Walker<'_>| {
                walker.driver.ui.view = View::Timeline;
                walker.driver.ui.views.timeline.diagram.form = Some(Form::Brief);
                walker.give(Input::Look);
            };
            for _ in 0..MAX_STEPS {
                if !has_next_step(&walker.driver) {
                    break;
                }
                walker.give(Input::Key(KeyChord::Key(KeyCode::Char('n'))));
                look(walker);
                walker.driver.wait_for_script();
                look(walker);
            }
            for _ in 0..MAX_STEPS {
                if walker.driver.snapshot().run().position().step > 0 {
                    walker.give(Input::Key(KeyChord::Key(KeyCode::Up)));
                    look(walker);
                }
            }
        });
        walked.unwrap_or_else(|report| panic!("{report}"));
    }
}
