//! Draws the arrows of the brief form. One that waits runs down a *lane* beside its sender, so that it
//! never passes a standing wall. An arrow that finds no room is left out as a whole.

use std::ops::Range;

use laggard_term::theme::ColourRole;
use laggard_view::diagram::{
    Actor, Arrow, Content, Fate, Sign,
    brief::{Departure, Line, LineArrow},
};
use ratatui::{layout::Position, style::Style};

use super::{Anchors, Page};
use crate::diagram::{
    DrawnArrow, Scene,
    arrows::{Pen, between},
    canvas::{Canvas, Use},
};

struct Route<'a> {
    index: usize,
    arrow: &'a Arrow,
    /// The middle of the sender, in the row in which the arrow leaves.
    tail: Position,
    /// The columns of what stands there already.
    anchor: Option<Range<u16>>,
    tip: Position,
    ends_at_wall: bool,
    is_bright: bool,
    pen: &'static Pen,
    style: Style,
}

/// A vertical line that further copies of a write may share.
struct Lane<'a> {
    route: &'a Route<'a>,
    /// Its last corner.
    end: Position,
}

impl Route<'_> {
    fn goes_left(&self) -> bool {
        self.tip.x < self.tail.x
    }

    fn is_straight(&self) -> bool {
        self.tail.y == self.tip.y
    }

    /// Returns the columns between the sender and `x`, without what stands on the sender.
    fn columns_to(&self, x: u16) -> impl Iterator<Item = u16> + Clone {
        between(self.tail.x, x).filter(|x| !self.covers(*x))
    }

    fn covers(&self, x: u16) -> bool {
        self.anchor
            .as_ref()
            .is_some_and(|anchor| anchor.contains(&x))
    }
}

impl Scene<'_, Page<'_>> {
    pub(super) fn draw_arrows(
        &self,
        canvas: &mut Canvas<'_>,
        anchors: &Anchors,
    ) -> Vec<DrawnArrow> {
        let mut routes = Vec::new();
        for (_, y, line) in self.window.lines() {
            let own = line.arrows.iter();
            routes.extend(own.filter_map(|arrow| self.route(arrow, y, line, canvas, anchors)));
        }
        let (mut straight, waiting): (Vec<_>, Vec<_>) =
            routes.iter().partition(|it| it.is_straight());
        straight.retain(|route| {
            let mut columns = route.columns_to(route.tip.x);
            columns.all(|x| !matches!(canvas.at(x, route.tip.y), Use::Solid | Use::Wall))
        });
        // The replies of one line pass each other's dots.
        for route in &straight {
            self.draw_ends(route, canvas);
        }
        for route in &straight {
            draw_across(route, route.columns_to(route.tip.x), route.tip.y, canvas);
        }
        let mut drawn = straight;
        let mut lanes: Vec<Lane<'_>> = Vec::new();
        for route in waiting.iter().copied() {
            // No lane may take the cell of a tip that is drawn later.
            let is_tip = |at: Position| waiting.iter().any(|other| other.tip == at);
            if extend_lane(route, &mut lanes, &is_tip, canvas)
                || self.open_lane(route, &mut lanes, &is_tip, canvas)
            {
                self.draw_ends(route, canvas);
                drawn.push(route);
            }
        }
        let ends = drawn.into_iter().map(|route| DrawnArrow {
            index: route.index,
            tail: Some(route.tail),
            tip: Some(route.tip),
            lane: None,
        });
        ends.collect()
    }

    fn route(
        &self,
        own: &LineArrow,
        y: u16,
        line: &Line,
        canvas: &Canvas<'_>,
        anchors: &Anchors,
    ) -> Option<Route<'_>> {
        let arrow = &self.diagram.arrows[own.index];
        let tail_y = match own.departure {
            Departure::Straight => y,
            Departure::Earlier(line) => self.window.y_of(line)?,
        };
        let tail_x = match arrow.from {
            Actor::Client(_) => canvas.area.x,
            sender => self.columns.x(sender)?,
        };
        let receiver = self.columns.x(arrow.to)?;
        let walls = self.columns.walls(self.diagram, &line.state);
        let walls = walls.filter(|wall| between(tail_x, receiver).contains(wall));
        let wall = walls.min_by_key(|wall| wall.abs_diff(tail_x));
        // A wall between replicas stops no client and no cache, whose arrow would seem to pierce it.
        if wall.is_some()
            && !(line.state.separates(arrow.from, arrow.to) && arrow.fate != Fate::Lost)
        {
            return None;
        }
        let half = self.columns.half_width(arrow.to);
        let bar = receiver - half..receiver + half + 1;
        let target = anchors.get(&(y, arrow.to)).map_or(bar.clone(), |chip| {
            chip.start.min(bar.start)..chip.end.max(bar.end)
        });
        let tip_x = wall.unwrap_or(if receiver < tail_x {
            target.end
        } else {
            target.start - 1
        });
        let has_mark = canvas.at(tail_x, tail_y) == Use::Solid;
        let anchor = anchors.get(&(tail_y, arrow.from)).cloned();
        let route = Route {
            index: own.index,
            arrow,
            tail: Position::new(tail_x, tail_y),
            anchor: anchor.or(has_mark.then_some(tail_x..tail_x + 1)),
            tip: Position::new(tip_x, y),
            ends_at_wall: wall.is_some(),
            is_bright: self.picture.emphasis.has_arrow(arrow),
            pen: self.pen(!own.is_reply && arrow.label.content.is_some()),
            style: self.ink_of(arrow, shown_cargo(arrow, line)),
        };
        let is_free = wall.is_some() || matches!(canvas.at(tip_x, y), Use::Free | Use::Lifeline);
        (is_free && tip_x != tail_x).then_some(route)
    }

    fn draw_ends(&self, route: &Route<'_>, canvas: &mut Canvas<'_>) {
        if route.anchor.is_none() {
            let role = if route.is_bright {
                ColourRole::Title
            } else {
                ColourRole::Dim
            };
            canvas.mark(
                route.tail.x,
                route.tail.y,
                "●",
                self.styles.style(role),
                Use::Solid,
            );
        }
        let (symbol, style) = self.tip_of(
            route.arrow,
            route.style,
            route.ends_at_wall,
            route.goes_left(),
        );
        canvas.put(route.tip.x, route.tip.y, symbol, style, Use::Solid);
    }

    /// Draws `route` with the free lane that is nearest to its sender, if possible on the side of its
    /// receiver. Returns false if there is none.
    fn open_lane<'a>(
        &self,
        route: &'a Route<'a>,
        lanes: &mut Vec<Lane<'a>>,
        is_tip: &dyn Fn(Position) -> bool,
        canvas: &mut Canvas<'_>,
    ) -> bool {
        let Position { x: middle, y: top } = route.tail;
        let half = self.columns.half_width(route.arrow.from);
        let distances = half.max(route.arrow.from.is_client().into()) + 1..self.columns.gap - half;
        let side = |is_left: bool| {
            distances.clone().filter_map(move |by| {
                if is_left {
                    middle.checked_sub(by)
                } else {
                    Some(middle + by)
                }
            })
        };
        let may_leave = |lane: u16| {
            let is_clear =
                |x| matches!(canvas.at(x, top), Use::Free | Use::Lifeline | Use::Upright);
            let has_tail = route.anchor.is_some()
                || matches!(canvas.at(middle, top), Use::Free | Use::Lifeline);
            has_tail
                && route.columns_to(lane).all(is_clear)
                && (route.covers(lane) || canvas.at(lane, top) == Use::Free)
        };
        // In the column of a wall that has gone, a lane would seem to be that wall.
        let walls: Vec<u16> = self
            .window
            .lines()
            .flat_map(|(.., line)| self.columns.walls(self.diagram, &line.state))
            .collect();
        let columns = side(route.goes_left()).chain(side(!route.goes_left()));
        let mut columns = columns.filter(|x| !walls.contains(x));
        let Some(lane) = columns
            .find(|x| may_leave(*x) && may_run(route, Position::new(*x, top), is_tip, canvas))
        else {
            return false;
        };
        if !route.covers(lane) {
            draw_across(route, route.columns_to(lane), top, canvas);
            canvas.put(
                lane,
                top,
                route.pen.down[usize::from(lane < middle)],
                route.style,
                Use::TopCorner,
            );
        }
        lanes.push(run(route, Position::new(lane, top), canvas));
        true
    }
}

/// Returns the value whose colour an arrow has. If it brings several keys, that is the one whose chip
/// stands at its tip.
fn shown_cargo<'a>(arrow: &'a Arrow, line: &'a Line) -> Option<&'a Content> {
    let named = arrow.label.content.as_ref()?;
    if named.key == line.colour_key {
        return Some(named);
    }
    let drawn = line.signs.iter().find_map(|(actor, sign)| match sign {
        Sign::Value(content) if *actor == arrow.to && content.key == line.colour_key => {
            Some(content)
        }
        _ => None,
    });
    drawn.or(Some(named))
}

/// Lets `route` go on in the lane of an earlier copy. Returns false if there is none.
fn extend_lane<'a>(
    route: &'a Route<'a>,
    lanes: &mut [Lane<'a>],
    is_tip: &dyn Fn(Position) -> bool,
    canvas: &mut Canvas<'_>,
) -> bool {
    let is_shared = |lane: &&mut Lane<'_>| {
        let other = lane.route;
        (other.tail, &other.arrow.label, other.is_bright)
            == (route.tail, &route.arrow.label, route.is_bright)
            && other.goes_left() == route.goes_left()
            && may_run(route, lane.end, is_tip, canvas)
    };
    let Some(lane) = lanes.iter_mut().find(is_shared) else {
        return false;
    };
    let branch = route.pen.branch[usize::from(route.goes_left())];
    canvas.put(lane.end.x, lane.end.y, branch, route.style, Use::TopCorner);
    *lane = run(route, lane.end, canvas);
    true
}

/// Returns true if `route` can run down from `top`, on its sender's side of every wall, and then to its
/// tip.
fn may_run(
    route: &Route<'_>,
    top: Position,
    is_tip: &dyn Fn(Position) -> bool,
    canvas: &Canvas<'_>,
) -> bool {
    let lane = top.x;
    let is_open = |y: u16| {
        matches!(canvas.at(lane, y), Use::Free | Use::Across(_))
            && !is_tip(Position::new(lane, y))
            && canvas.all(between(route.tail.x, lane), y, |usage| usage != Use::Wall)
    };
    let may_pass = |usage| matches!(usage, Use::Free | Use::Lifeline | Use::Upright);
    (route.tip.x < lane) == route.goes_left()
        && (top.y + 1..=route.tip.y).all(is_open)
        && canvas.at(lane, route.tip.y) == Use::Free
        && canvas.all(between(lane, route.tip.x), route.tip.y, may_pass)
}

/// Draws `route` from below `top` to its tip.
fn run<'a>(route: &'a Route<'a>, top: Position, canvas: &mut Canvas<'_>) -> Lane<'a> {
    let Route {
        pen, style, tip, ..
    } = *route;
    let upright = if route.arrow.fate.is_open() {
        pen.dashed
    } else {
        pen.upright
    };
    for y in top.y + 1..tip.y {
        canvas.put(top.x, y, upright, style, Use::Upright);
    }
    let corner = pen.onwards[usize::from(route.goes_left())];
    canvas.put(top.x, tip.y, corner, style, Use::BottomCorner(tip.x));
    draw_across(route, between(top.x, tip.x), tip.y, canvas);
    Lane {
        route,
        end: Position::new(top.x, tip.y),
    }
}

/// At a crossing, the vertical line stays whole.
fn draw_across(
    route: &Route<'_>,
    columns: impl Iterator<Item = u16>,
    y: u16,
    canvas: &mut Canvas<'_>,
) {
    for x in columns {
        let usage = match canvas.at(x, y) {
            Use::Free => Use::Across(route.tip.x),
            Use::Lifeline => Use::Bridge,
            _ => continue,
        };
        canvas.put(x, y, route.pen.across, route.style, usage);
    }
}
