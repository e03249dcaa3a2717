//! Gives each lifeline its column, and decides how much detail there is room for.

use laggard_support::text_layout::cells;
use laggard_view::diagram::{Actor, Diagram, Lifeline, State};
use ratatui::layout::Rect;

/// With fewer columns for each lifeline, clients become notes.
const MIN_WIDTH_WITH_CLIENTS: u16 = 10;
/// With fewer columns between two lifelines, there is no diagram.
const MIN_GAP: u16 = 4;
/// With fewer, lifelines are one column wide and chips have no text.
const MIN_GAP_FOR_TEXT: u16 = 12;
/// The shares of the width that lie beside a client, and between two other lifelines.
const CLIENT_SHARE: u16 = 3;
const USUAL_SHARE: u16 = 4;
/// The most columns of one share, unless a value needs more. Longer arrows would only be harder to follow.
const MAX_SHARE_WIDTH: u16 = 8;
/// The columns between an outer lifeline and the edge.
const EDGE: u16 = 4;
const CLIENT_EDGE: u16 = 2;
/// The columns of a gap that chips leave free for arrows, and the least width of their text.
const ARROW_ROOM: u16 = 7;
const MIN_TEXT_WIDTH: u16 = 5;
/// A value of at most this many columns needs no more room.
const MAX_SHORT_VALUE: u16 = 6;
/// The columns that a label needs beside its value, with some lanes and a wall.
const LABEL_ROOM: u16 = 14;
/// The brief form has no labels between its lifelines, so these can be wide sooner.
const MIN_GAP_FOR_WIDE_BARS: u16 = 7;

pub(super) struct Columns {
    /// The lifelines that are drawn, from left to right, each with its middle column.
    pub(super) list: Vec<(Lifeline, u16)>,
    /// The columns between two lifelines that are no clients.
    pub(super) gap: u16,
    /// True if the lifelines that hold values are three columns wide.
    is_wide: bool,
    right: u16,
}

impl Columns {
    /// Puts the lifelines `gap` columns apart, each in the middle of its share, from `left` on.
    pub(super) fn evenly(lifelines: Vec<&Lifeline>, left: u16, gap: u16) -> Self {
        let columns = (left + gap / 2..).step_by(gap.into());
        Self {
            right: left + gap * cells(lifelines.len()),
            list: lifelines.into_iter().cloned().zip(columns).collect(),
            gap,
            is_wide: gap >= MIN_GAP_FOR_WIDE_BARS,
        }
    }

    /// Returns `None` if `area` is too narrow. The lifelines spread out as far as a value of
    /// `value_width` columns needs.
    pub(super) fn new(mut lifelines: Vec<&Lifeline>, area: Rect, value_width: u16) -> Option<Self> {
        if area.width < cells(lifelines.len()).saturating_mul(MIN_WIDTH_WITH_CLIENTS) {
            lifelines.retain(|line| !line.actor.is_client());
        }
        let mut shares = vec![0];
        for pair in lifelines.windows(2) {
            let has_client = pair.iter().any(|line| line.actor.is_client());
            shares.push(
                shares[shares.len() - 1]
                    + u32::from(if has_client {
                        CLIENT_SHARE
                    } else {
                        USUAL_SHARE
                    }),
            );
        }
        let total = shares[shares.len() - 1];
        let edge = EDGE.min(area.width / cells(2 * lifelines.len()).max(1));
        let [left_edge, right_edge] = [lifelines.first()?, lifelines.last()?].map(|line| {
            if line.actor.is_client() {
                CLIENT_EDGE
            } else {
                edge
            }
        });
        let room = area.width.checked_sub(left_edge + right_edge + 1)?;
        let share_width = if value_width > MAX_SHORT_VALUE {
            value_width.saturating_add(LABEL_ROOM) / 2
        } else {
            MAX_SHARE_WIDTH
        };
        let used = u32::from(room).min(total * u32::from(share_width));
        let width_of = |shares: u32| u16::try_from((used * shares).checked_div(total)?).ok();
        let gap = width_of(USUAL_SHARE.into()).unwrap_or(room);
        if gap < MIN_GAP {
            return None;
        }
        let left = area.x + left_edge + (room - width_of(total).unwrap_or(0)) / 2;
        let columns = shares
            .into_iter()
            .map(|shares| left + width_of(shares).unwrap_or(0));
        Some(Self {
            list: lifelines.into_iter().cloned().zip(columns).collect(),
            gap,
            is_wide: gap >= MIN_GAP_FOR_TEXT,
            right: area.right(),
        })
    }

    /// Returns the middle column of `actor`, or `None` if it has no lifeline.
    pub(super) fn x(&self, actor: Actor) -> Option<u16> {
        self.list
            .iter()
            .find(|(line, _)| line.actor == actor)
            .map(|(_, x)| *x)
    }

    pub(super) fn right(&self) -> u16 {
        self.right
    }

    /// Returns false if the lifelines have spread out for their values. These are then never cut.
    pub(super) fn is_crowded(&self) -> bool {
        self.gap <= USUAL_SHARE * MAX_SHARE_WIDTH
    }

    pub(super) fn has_text(&self) -> bool {
        self.gap >= MIN_GAP_FOR_TEXT
    }

    /// Returns the columns of a lifeline on each side of its middle.
    pub(super) fn half_width(&self, actor: Actor) -> u16 {
        u16::from(self.is_wide && actor.holds_values())
    }

    /// Returns the most columns of the text on a chip.
    pub(super) fn text_width(&self) -> usize {
        self.gap
            .saturating_sub(ARROW_ROOM)
            .max(MIN_TEXT_WIDTH)
            .into()
    }

    /// Returns the column of each wall of `state`.
    pub(super) fn walls(&self, diagram: &Diagram, state: &State) -> impl Iterator<Item = u16> {
        diagram.walls(state).into_iter().filter_map(|wall| {
            let x = |lifeline: &Lifeline| self.x(lifeline.actor);
            let (left, right) = diagram.lifelines.split_at(wall);
            let left = left.iter().rev().find_map(x)?;
            Some(left.midpoint(right.iter().find_map(x)?))
        })
    }
}
