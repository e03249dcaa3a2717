//! Badges and clients on the edges of a card. Badges name what else there is to know of a replica: siblings, hints, a wrong
//! clock. Each has a long and a short form, so that an edge of any length says as much as it can.

use std::collections::BTreeMap;

use unicode_width::UnicodeWidthStr;

use crate::{
    action::RoutingPolicy,
    base::{NodeId, describe_skew},
    check::{pluralize, run_history::RunOperation},
    lab::Snapshot,
    protocol::sql::SqlError,
    sim::{ClientView, OperationOutcome},
    terminal::paint::{ColourRole, Painter, Span, join},
    tui::{cluster::CardSize, sql_status::SqlStatus, ui::ClusterLayout},
};

use super::context::CardContext;

pub(super) struct CardBadge {
    long: String,
    short: String,
}

impl CardBadge {
    fn new(long: impl Into<String>, short: impl Into<String>) -> Self {
        Self {
            long: long.into(),
            short: short.into(),
        }
    }
}

/// The badges of a card, the most important first.
pub(super) fn badges(ctx: CardContext<'_>, size: CardSize) -> Vec<CardBadge> {
    // Larger cards have a line for the role, and the largest has one for the clock.
    let role = ctx.replica().role_label.as_ref();
    let role = role.filter(|_| !matches!(size, CardSize::Large | CardSize::Medium));
    let skew = Some(ctx.replica().skew).filter(|skew| *skew != 0 && size != CardSize::Large);
    let role = role.map(|role| CardBadge::new(&*role.name, &*role.name));
    let badges = [
        preference_badge(ctx),
        siblings_badge(ctx),
        false_suspicion_badge(ctx),
        hints_badge(ctx),
        held_back_badge(ctx),
        skew.map(|skew| CardBadge::new(format!("clock {}", describe_skew(skew)), "skewed")),
    ];
    let backlog = backlog_badge(ctx).filter(|_| role.is_some());
    let warnings = ctx.sql().into_iter().flat_map(SqlStatus::warnings);
    let warnings = warnings.map(|[long, short]| CardBadge::new(long, short));
    backlog
        .or(role)
        .into_iter()
        .chain(warnings)
        .chain(badges.into_iter().flatten())
        .collect()
}

/// A SQL standby with writes to apply, or a primary with waiting commits. It stands in place of the role.
fn backlog_badge(ctx: CardContext<'_>) -> Option<CardBadge> {
    let sql = ctx
        .sql()
        .filter(|sql| sql.view.applied < sql.view.received || sql.view.waiting_commits > 0)?;
    let forms = sql.progress_forms();
    let [.., long, short] = &forms[..] else {
        return None;
    };
    Some(CardBadge::new(long, short))
}

/// The badges of a tile. Only unusual roles have one there.
pub(super) fn tile_badges(ctx: CardContext<'_>) -> Vec<CardBadge> {
    let role = ctx.replica().role_label.as_ref();
    let hints = ctx.replica().hints.len();
    let badges = [
        preference_badge(ctx),
        role.and_then(|role| Some(CardBadge::new(&*role.name, &**role.short.as_ref()?))),
        (hints > 0).then(|| CardBadge::new(pluralize(hints as u64, "hint"), format!("h{hints}"))),
        false_suspicion_badge(ctx),
        held_back_badge(ctx),
    ];
    badges.into_iter().flatten().collect()
}

/// As many badges as fit into `width` columns. Where there is too little room, the last ones take their short form first and
/// are left out then.
pub(super) fn fit_badges(badges: &[CardBadge], width: usize) -> String {
    for count in (1..=badges.len()).rev() {
        for short in 0..=count {
            let texts = badges[..count].iter().enumerate();
            let texts = texts.map(|(index, badge)| {
                if index + short >= count {
                    &badge.short
                } else {
                    &badge.long
                }
            });
            let text = join(texts, "  ");
            if text.width() <= width {
                return text;
            }
        }
    }
    String::new()
}

/// The columns of the first badge in its short form.
pub(super) fn min_width(badges: &[CardBadge]) -> usize {
    badges.first().map_or(0, |badge| badge.short.width())
}

/// The position in the key's preference list (Dynamo §4.2). Only on the ring, and only if some replica holds no copy.
fn preference_badge(CardContext { ui, snapshot, node }: CardContext<'_>) -> Option<CardBadge> {
    let is_shown = ui.options.layout == ClusterLayout::Ring
        && snapshot
            .preference
            .iter()
            .flatten()
            .any(|(_, holds)| !holds);
    let position = |ring: &Vec<(NodeId, bool)>| {
        let index = ring.iter().position(|(other, _)| *other == node)?;
        ring[index].1.then_some(index + 1)
    };
    let position = snapshot
        .preference
        .iter()
        .filter(|_| is_shown)
        .find_map(position)?;
    Some(CardBadge::new(
        format!("preferred {position}"),
        format!("pref {position}"),
    ))
}

fn siblings_badge(ctx: CardContext<'_>) -> Option<CardBadge> {
    let siblings @ [_, _, ..] = ctx.versions() else {
        return None;
    };
    let short = format!("{} siblings", siblings.len());
    let names = join(siblings.iter().map(|version| version.id), " ");
    Some(CardBadge::new(format!("{short}: {names}"), short))
}

/// `hints 3→nyc 1→lon`.
fn hints_badge(ctx: CardContext<'_>) -> Option<CardBadge> {
    let mut targets: BTreeMap<NodeId, usize> = BTreeMap::new();
    for hint in &ctx.replica().hints {
        *targets.entry(hint.target).or_default() += 1;
    }
    let count = ctx.replica().hints.len();
    let noun = if count == 1 { "hint" } else { "hints" };
    let name = |node: &NodeId| ctx.snapshot.replica_name(*node);
    let targets = join(
        targets
            .iter()
            .map(|(node, count)| format!("{count}→{}", name(node))),
        " ",
    );
    (count > 0).then(|| CardBadge::new(format!("{noun} {targets}"), format!("{count} {noun}")))
}

/// Replicas that it believes down although they are up.
fn false_suspicion_badge(ctx: CardContext<'_>) -> Option<CardBadge> {
    let is_up = |node: &NodeId| ctx.snapshot.is_up(*node);
    let wrong: Vec<NodeId> = ctx
        .replica()
        .believes_down
        .iter()
        .copied()
        .filter(is_up)
        .collect();
    let names = || {
        join(
            wrong.iter().map(|node| ctx.snapshot.replica_name(*node)),
            " ",
        )
    };
    (is_up(&ctx.node) && !wrong.is_empty()).then(|| {
        CardBadge::new(
            format!("down? {}", names()),
            format!("down? {}", wrong.len()),
        )
    })
}

/// Writes that it received, but shows only after others on which they depend.
fn held_back_badge(ctx: CardContext<'_>) -> Option<CardBadge> {
    let waiting = ctx.replica().held_back.len();
    (waiting > 0)
        .then(|| CardBadge::new(format!("holds back {waiting}"), format!("{waiting} held")))
}

/// `bob: 150  ann cyn`: the last answer, and the other clients that are attached here, in `width` columns.
pub(super) fn clients_line(
    paint: &Painter<'_>,
    ctx: CardContext<'_>,
    width: usize,
) -> Vec<Span<'static>> {
    let location = |client: &ClientView| match client.policy.effective_route() {
        RoutingPolicy::Sticky => client.bound_to,
        _ => client.node,
    };
    let last = ctx.last_operation();
    let text = describe_last_answer(paint, ctx, width);
    let speaker = last.filter(|_| text.is_some()).map(|last| last.client);
    // A single client needs no name.
    let clients = ctx
        .snapshot
        .view
        .active_clients()
        .filter(|_| ctx.snapshot.view.clients.len() > 1);
    let here =
        clients.filter(|(client, view)| location(view) == ctx.node && speaker != Some(*client));
    let names: Vec<&str> = here.map(|(_, client)| &*client.name).collect();
    let used = text.as_ref().map_or(0, |text| text.width() + 2);
    let has_room = used == 0 || used + 6 <= width;
    let names = (!names.is_empty() && has_room).then(|| {
        fit_names(&names, width - used).unwrap_or_else(|| paint.clip(names[0], width - used))
    });
    let failed =
        last.is_some_and(|last| last.answer.as_ref().is_some_and(|answer| !answer.is_ok()));
    let role = if failed {
        ColourRole::Error
    } else {
        ColourRole::Text
    };
    let gap = (text.is_some() && names.is_some()).then(|| Span::raw("  "));
    let text = text.map(|text| paint.span(text, role));
    let names = names.map(|names| paint.span(names, ColourRole::Dim));
    [text, gap, names].into_iter().flatten().collect()
}

/// The last client that asked here and its answer, in the longest form that fits.
pub(super) fn describe_last_answer(
    paint: &Painter<'_>,
    ctx: CardContext<'_>,
    width: usize,
) -> Option<String> {
    let last = ctx.last_operation()?;
    let name = &ctx.snapshot.view.clients.get(last.client.index())?.name;
    let (answer, how) = answer_text(ctx.snapshot, last);
    let forms = [
        format!("{name}{answer}{how}"),
        format!("{name}{answer}{}", how.replace(" of ", "/")),
        format!("{name}{answer}"),
        format!("{}{answer}", paint.clip(name, 6)),
    ];
    forms.into_iter().find(|text| text.width() <= width)
}

/// The answer and its details: `: OK` and `, 2 of 3`.
pub(crate) fn answer_text(snapshot: &Snapshot, operation: &RunOperation) -> (String, String) {
    use OperationOutcome::{
        ClientLeft, CoordinatorCrashed, Disconnected, Found, Sql, TimedOut, Unavailable, Waited,
        Written,
    };
    let has_no_leader = snapshot.view.settings.protocol.has_no_leader();
    let of = |some: usize, all: usize| format!(", {some} of {all}");
    let answered = operation.answered.len();
    let (answer, how) = match &operation.answer {
        None if has_no_leader && operation.required > 1 => {
            (" waits", of(answered, operation.required.into()))
        }
        None => (" waits", String::new()),
        Some(Found(held)) => {
            let values = join(held.versions().iter().map(|version| &version.value), "+");
            let values = if held.versions().is_empty() {
                "nothing"
            } else {
                &*values
            };
            let stale = if operation.staleness.is_some() {
                ", stale"
            } else {
                ""
            };
            return (format!(": {values}"), stale.into());
        }
        Some(Written(_)) if has_no_leader => (": OK", of(answered, snapshot.convergence.copies)),
        Some(Written(_)) => (": OK", String::new()),
        Some(Waited {
            replicas, wanted, ..
        }) => (": OK", of((*replicas).into(), (*wanted).into())),
        Some(Unavailable { required, alive }) => {
            (": refused", of((*alive).into(), (*required).into()))
        }
        Some(TimedOut { received, required }) => {
            (": no answer", of((*received).into(), (*required).into()))
        }
        Some(CoordinatorCrashed | Disconnected | ClientLeft) => (": no answer", String::new()),
        Some(Sql(SqlError::SessionTerminated)) => (": error", String::new()),
        Some(_) => (": refused", String::new()),
    };
    (answer.into(), how)
}

/// As many names as fit into `width` columns, then the number of the others: `ann bob +3`.
pub(super) fn fit_names(names: &[impl std::borrow::Borrow<str>], width: usize) -> Option<String> {
    let some = |count: usize| match names.len() - count {
        0 => names.join(" "),
        more => format!("{} +{more}", names[..count].join(" ")),
    };
    (1..=names.len())
        .rev()
        .map(some)
        .find(|text| text.width() <= width)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn badges_shorten_from_the_last_and_then_go() {
        let badges = [
            CardBadge::new("3 siblings: w1 w2", "3 siblings"),
            CardBadge::new("hints 3→nyc", "3 hints"),
        ];
        let fit = |width| fit_badges(&badges, width);
        assert_eq!(fit(40), "3 siblings: w1 w2  hints 3→nyc");
        assert_eq!(fit(29), "3 siblings: w1 w2  3 hints");
        assert_eq!(fit(25), "3 siblings  3 hints");
        assert_eq!(fit(18), "3 siblings: w1 w2");
        assert_eq!(fit(10), "3 siblings");
        assert_eq!(fit(9), "");
    }
}
