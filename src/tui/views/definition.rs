//! The definition of a view: its place on the screen, its drawing function, and its reactions to keys, mouse and `y`.

use crate::{
    lab::Snapshot,
    terminal::paint::{Painter, Position, Rect},
    tui::{
        registry::Action,
        replica_fields::selected_replica_summary,
        ui::{Effect, Ui},
    },
};

type HeadingFunction = fn(&Ui, &Snapshot, (u16, &str)) -> String;

pub(crate) struct ViewDefinition {
    /// Takes the width and the usual keys, which a view may replace. Called after `draw`. A view without a heading takes the
    /// whole screen below the headline.
    pub(crate) heading: Option<HeadingFunction>,
    pub(crate) draw: fn(&mut Painter<'_>, Rect, &mut Ui, &Snapshot),
    /// `None`: the action does here what it does everywhere.
    pub(crate) on_action: fn(&mut Ui, Action, &Snapshot) -> Option<Vec<Effect>>,
    /// `None`: the click does here what it does everywhere.
    pub(crate) on_click: fn(&mut Ui, Position, &Snapshot) -> Option<Vec<Effect>>,
    /// Takes the number of rows that the wheel scrolls down.
    pub(crate) on_scroll: fn(&mut Ui, isize, &Snapshot),
    /// The text that `y` copies, after a name for it; `None`: nothing is selected.
    pub(crate) copy: fn(&Ui, &Snapshot) -> Option<(String, String)>,
}

impl ViewDefinition {
    pub(crate) const DEFAULT: Self = Self {
        heading: None,
        draw: |_, _, _, _| {},
        on_action: |_, _, _| None,
        on_click: |_, _, _| None,
        on_scroll: |_, _, _| {},
        copy: |ui, snapshot| Some(selected_replica_summary(ui, snapshot)),
    };
}
