//! The keys of the Timeline tab, and moving the playhead with the mouse.

use laggard_session::SessionRequest;
use laggard_sim::{NodeId, RunPosition};
use laggard_view::{
    Snapshot,
    chart::ChartEvent,
    diagram::{Actor, Row},
};
use laggard_widgets::diagram::{Choices, DiagramLayout, Form, TimelineState};
use laggard_widgets::ribbons::TimeRowPlace;
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
};

use crate::tui::{
    frame::draw::{draw, inner_width},
    keys::Action,
    state::{DraggedAxis, Effect, Ui, View},
};

impl Ui {
    pub(crate) fn on_timeline_action(
        &mut self,
        action: Action,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        // Keys may come before the first frame of this tab.
        let has_diagram = TimelineState::has_diagram(snapshot, inner_width(self.frame.size.width));
        let state = &mut self.views.timeline.diagram;
        match (action, has_diagram) {
            (Action::Inspect | Action::Close, true) if state.shows_causes => {
                state.shows_causes = false;
            }
            (Action::Inspect, true) => {
                state.shows_causes = true;
                if snapshot.clock.runs_by_itself() {
                    return Some(vec![Effect::Request(SessionRequest::Interrupt)]);
                }
            }
            (Action::Left | Action::Right, true) => {
                self.select_next_lifeline(action == Action::Right, snapshot);
            }
            (Action::Up | Action::Down, true) => {
                return Some(self.choose_next_row(action == Action::Down, snapshot));
            }
            (Action::Up, false) => return Some(self.go_to_previous_event(snapshot)),
            (Action::Down, false) => return Some(self.go_to_next_event(snapshot)),
            _ => {
                // Whatever the user does, she wants to see its row.
                state.top = None;
                return None;
            }
        }
        Some(Vec::new())
    }

    /// Goes from the brief form to the full one, to every message, and back.
    pub(crate) fn show_next_form(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let form = if self.view == View::Timeline {
            let layout = self.diagram_layout(snapshot);
            self.views
                .timeline
                .diagram
                .next_form(snapshot, layout.as_ref())
        } else {
            Form::AllMessages
        };
        let state = &mut self.views.timeline.diagram;
        state.form = Some(form);
        state.top = None;
        self.show_view(View::Timeline)
    }

    /// Returns the diagram as the next frame will draw it. Its form depends on the room, and a key may
    /// come before that frame.
    fn diagram_layout(&self, snapshot: &Snapshot) -> Option<DiagramLayout> {
        let mut buffer = Buffer::empty(Rect::from((Position::ORIGIN, self.frame.size)));
        draw(self, snapshot, &mut buffer).diagram
    }

    fn select_next_lifeline(&mut self, is_right: bool, snapshot: &Snapshot) {
        let diagram = self.views.timeline.diagram.choices(snapshot, None).diagram;
        let mut nodes: Vec<NodeId> = diagram
            .lifelines
            .iter()
            .filter_map(|lifeline| match &lifeline.actor {
                Actor::Replica(node) => Some(*node),
                Actor::Client(_) | Actor::Cache(_) | Actor::Process(_) => None,
            })
            .collect();
        if !is_right {
            nodes.reverse();
        }
        if let Some(next) = nodes
            .into_iter()
            .skip_while(|node| *node != self.selection.replica)
            .nth(1)
        {
            self.select_replica(next.index());
        }
    }

    /// Chooses the row below or above the chosen one. Without a chosen row, the first step up chooses
    /// the newest.
    fn choose_next_row(&mut self, is_down: bool, snapshot: &Snapshot) -> Vec<Effect> {
        let Choices {
            diagram,
            rows,
            chosen,
        } = self
            .views
            .timeline
            .diagram
            .choices(snapshot, self.diagram_layout(snapshot).as_ref());
        let mut rows = rows.into_iter();
        let past = diagram.rows_until(snapshot.run().position());
        let next = if is_down {
            rows.find(|row| *row >= chosen.map_or(past, |chosen| chosen + 1))
        } else {
            rows.rfind(|row| *row < chosen.unwrap_or(past))
        };
        match next {
            Some(row) => self.choose_row(&diagram.rows[row]),
            None if !is_down => vec![seek(snapshot.run().beginning())],
            None => self.go_to_end(snapshot),
        }
    }

    fn choose_row(&mut self, row: &Row) -> Vec<Effect> {
        let state = &mut self.views.timeline.diagram;
        state.chosen = Some(row.id);
        state.top = None;
        vec![seek(row.position)]
    }

    fn go_to_end(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        self.views.timeline.diagram.chosen = None;
        if snapshot.playhead.is_in_past() {
            return vec![Effect::Request(SessionRequest::ToEnd)];
        }
        self.refuse_action("this is the latest moment; Space resumes the clock")
    }

    /// Selects the replica whose name is under the mouse, or chooses the row there.
    pub(crate) fn click_diagram(
        &mut self,
        at: Position,
        snapshot: &Snapshot,
    ) -> Option<Vec<Effect>> {
        let layout = self.frame.diagram.as_ref()?;
        let mut names = layout.lifelines.iter();
        if let Some(&(Actor::Replica(node), ..)) = names.find(|(_, name, _)| name.contains(at)) {
            return Some(self.go_to_replica(node.index(), snapshot));
        }
        let row = layout.diagram.rows[layout.row_at(at)?].clone();
        let top = layout.scrolled(0);
        let effects = self.choose_row(&row);
        // The row stays under the mouse.
        self.views.timeline.diagram.top = top;
        Some(effects)
    }

    pub(crate) fn scroll_diagram(&mut self, by: isize) {
        if let Some(layout) = &self.frame.diagram {
            self.views.timeline.diagram.top = layout.scrolled(by);
        }
    }

    fn go_to_previous_event(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let playhead = snapshot.run().position();
        let chart = snapshot.chart();
        let is_before = |event: &&ChartEvent| {
            event.position.step <= playhead.step && event.position != playhead
        };
        match chart.events.iter().rfind(is_before) {
            Some(event) => self.go_to_event(*event),
            // The chart of a busy run does not keep its older events.
            None if chart.is_thinned => vec![Effect::Request(SessionRequest::StepBack)],
            None => vec![seek(snapshot.run().beginning())],
        }
    }

    fn go_to_next_event(&mut self, snapshot: &Snapshot) -> Vec<Effect> {
        let playhead = snapshot.run().position();
        let chart = snapshot.chart();
        match chart
            .events
            .iter()
            .position(|event| event.position.step > playhead.step)
        {
            // The chart of a busy run may have dropped events between the playhead and its first one.
            Some(0) if chart.is_thinned => vec![Effect::Request(SessionRequest::Step)],
            Some(index) => self.go_to_event(chart.events[index]),
            None => self.go_to_end(snapshot),
        }
    }

    fn go_to_event(&mut self, event: ChartEvent) -> Vec<Effect> {
        if let Some(node) = event.node {
            self.select_replica(node.index());
        }
        vec![seek(event.position)]
    }

    /// Goes to the time under the mouse, and selects the replica there. Returns `None` outside
    /// the ribbons and the row of time.
    pub(crate) fn click_axis(&mut self, at: Position, snapshot: &Snapshot) -> Option<Vec<Effect>> {
        if let Some(row) = &self.frame.time_row
            && row.area.contains(at)
        {
            self.views.timeline.dragged = Some(DraggedAxis::Row(row.clone()));
            return Some(self.drag_playhead(at, snapshot));
        }
        let layout = self.frame.ribbons.clone()?;
        if !layout.area.contains(at) {
            return None;
        }
        if let Some(node) = layout.replica_at(at) {
            self.select_replica(node.index());
        }
        self.views.timeline.dragged = Some(DraggedAxis::Ribbons(layout));
        Some(self.drag_playhead(at, snapshot))
    }

    /// Moves the playhead into the period of the column under the mouse. It prefers an anomaly,
    /// then an event, then the start of the period.
    pub(crate) fn drag_playhead(&self, at: Position, snapshot: &Snapshot) -> Vec<Effect> {
        let layout = match &self.views.timeline.dragged {
            Some(DraggedAxis::Ribbons(layout)) => layout,
            Some(DraggedAxis::Row(row)) => {
                return vec![Effect::Request(
                    match row.place_at(at.x, snapshot.playhead.branch_end.time) {
                        TimeRowPlace::End => SessionRequest::ToEnd,
                        TimeRowPlace::Position(position) => SessionRequest::Seek(position),
                        TimeRowPlace::Time(time) => SessionRequest::SeekTime(time),
                    },
                )];
            }
            None => return Vec::new(),
        };
        let column = at.x.saturating_sub(layout.area.x);
        let period = layout.axis.period(column);
        let is_inside = |position: &RunPosition| period.contains(&position.time);
        let anomaly = snapshot.run().known_anomalies().positions().find(is_inside);
        let chart = snapshot.chart();
        let event = chart
            .events
            .iter()
            .map(|event| event.position)
            .rfind(is_inside);
        let request = match anomaly.or(event) {
            Some(position) => SessionRequest::Seek(position),
            None if period.end <= snapshot.playhead.branch_end.time => {
                SessionRequest::SeekTime(period.start)
            }
            None => SessionRequest::ToEnd,
        };
        vec![Effect::Request(request)]
    }
}

fn seek(position: RunPosition) -> Effect {
    Effect::Request(SessionRequest::Seek(position))
}
