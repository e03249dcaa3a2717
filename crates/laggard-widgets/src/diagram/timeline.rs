//! The diagram of a run, with the playhead, the causes of a row, and logical clocks.

use std::{collections::BTreeMap, sync::Arc};

use laggard_run::check::run_history::FaultKind;
use laggard_sim::{NodeId, data::CausalOrder, scenario::Drawing};
use laggard_support::text::join;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{
    Highlight, MaskedSnapshot,
    diagram::{Actor, Banner, ClockedEvent, Diagram, Presence, Row, RunDiagram, Selection},
};
use ratatui::{
    layout::{Position, Rect, Size},
    text::Line,
};

use super::{
    DiagramLayout, DiagramPicture, Emphasis,
    brief::{BriefForm, Widths},
    lifelines::wall_sign,
    with_beginning,
    words::Words,
};
use crate::{cluster::ValueLabels, drawn::Drawn};

/// With fewer columns for each replica and cache, the ribbons take the place of the diagram.
const MIN_COLUMNS: usize = 6;
const CLOCKS_HEADING: &str = "Lamport";

/// What the user has chosen in the diagram of a run.
#[derive(Debug, Clone, Default)]
pub struct TimelineState {
    /// The id of the chosen row. It counts only while the playhead is at that row.
    pub chosen: Option<u64>,
    /// The id of the first row in view, if the user has scrolled.
    pub top: Option<u64>,
    /// True if everything but the causes of the chosen row is dimmed.
    pub shows_causes: bool,
    /// The form that the user has asked for. Without one, the script decides.
    pub form: Option<Form>,
}

/// How much a diagram draws.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// A line of words for each event that changes something, folded until all fit.
    Brief,
    /// A row for each message that explains the run. It scrolls.
    Full,
    /// Like `Full`, with every message.
    AllMessages,
}

/// The room for a diagram.
#[derive(Debug, Clone, Copy)]
pub struct DiagramRoom {
    /// The columns and the rows.
    pub size: Size,
    /// The further rows that the brief form may take.
    pub spare_rows: u16,
}

/// The rows of a diagram that can be chosen.
#[derive(Debug, Clone)]
pub struct Choices {
    /// The diagram.
    pub diagram: Arc<Diagram>,
    /// The indices of those rows. While clocks are shown, they are the rows that have one.
    pub rows: Vec<usize>,
    /// The index of the chosen row.
    pub chosen: Option<usize>,
}

impl TimelineState {
    /// Returns true if a run has a diagram in `width` columns. Traffic has too many events for one.
    pub fn has_diagram(snapshot: &MaskedSnapshot, width: u16) -> bool {
        let caches = if snapshot.has_cache() {
            snapshot.drawn_caches().count()
        } else {
            0
        };
        !snapshot.has_had_workload()
            && MIN_COLUMNS * (snapshot.replicas().len() + caches) <= width.into()
    }

    /// Returns the picture of `snapshot`, in which the names of the `marked` actors stand out.
    pub fn picture<'a>(
        &self,
        snapshot: &MaskedSnapshot,
        styles: Styles<'a>,
        marked: Vec<Actor>,
        room: DiagramRoom,
    ) -> DiagramPicture<'a> {
        let run = snapshot.diagram(self.selection(snapshot));
        let mut picture = self.full_picture(&run, snapshot, styles);
        picture.marked = marked;
        if self.form(snapshot) == Form::Brief
            && run.diagram.selection == Selection::Relevant
            && let Some(widths) = Widths::new(&run.diagram, room.size.width)
        {
            let height = (room.size.height + room.spare_rows).saturating_sub(1);
            picture.brief = Some(BriefForm::new(&picture, run, snapshot, widths, height));
        }
        picture
    }

    /// Returns the full form of `run`, which is a diagram of `snapshot`.
    pub(super) fn full_picture<'a>(
        &self,
        run: &RunDiagram,
        snapshot: &MaskedSnapshot,
        styles: Styles<'a>,
    ) -> DiagramPicture<'a> {
        let drawing = snapshot.drawing();
        let diagram = &run.diagram;
        let past = diagram.rows_until(snapshot.position());
        let events = clocked_events(run, snapshot);
        let chosen = self.chosen_row(diagram, &events, snapshot);
        let causes = match chosen {
            Some(row) if self.shows_causes => snapshot.causes_of(diagram, row),
            _ => None,
        };
        let footer = footer(run, snapshot, causes.is_some());
        let emphasis = match (causes, chosen) {
            (Some(causes), _) => Emphasis::Causes(causes),
            (None, Some(row)) if !drawing.has_clocks() => Emphasis::Past(row + 1),
            _ => Emphasis::Past(past),
        };
        let labels =
            |(key, name): &(_, Arc<str>)| (*key, Arc::clone(name), ValueLabels::of(snapshot, *key));
        let known_keys = diagram
            .keys
            .iter()
            .filter(|(key, _)| key.index() < snapshot.keys().len());
        DiagramPicture {
            styles,
            words: Words {
                keys: known_keys.map(labels).collect(),
            },
            chosen,
            top: self
                .top
                .map(|id| diagram.rows.partition_point(|row| row.id < id)),
            first_row: None,
            emphasis,
            marked: Vec::new(),
            margin: clocks(&events, chosen, snapshot, styles),
            footer,
            has_times: true,
            diagram: Arc::clone(diagram),
            brief: None,
        }
    }

    /// Returns the form that is asked for. A script that shows the full form keeps it between the steps
    /// that show a diagram.
    fn form(&self, snapshot: &MaskedSnapshot) -> Form {
        let mut shown = snapshot.scenario.script.iter().map(|step| step.show);
        match (self.form, snapshot.drawing()) {
            (Some(form), _) => form,
            (None, Drawing::Messages | Drawing::BriefMessages) => Form::Brief,
            (None, _) if shown.any(|it| it == Some(Drawing::FullMessages)) => Form::Full,
            (None, _) => Form::Brief,
        }
    }

    /// Returns the form that follows the present one. `layout` has the full form in the place of the
    /// brief one if that has no room.
    pub fn next_form(&self, snapshot: &MaskedSnapshot, layout: Option<&DiagramLayout>) -> Form {
        match self.form(snapshot) {
            Form::Brief if layout.is_none_or(|layout| layout.brief.is_some()) => Form::Full,
            Form::Brief | Form::Full => Form::AllMessages,
            Form::AllMessages => Form::Brief,
        }
    }

    /// Returns the rows among which the user chooses, while `layout` is drawn.
    pub fn choices(&self, snapshot: &MaskedSnapshot, layout: Option<&DiagramLayout>) -> Choices {
        let run = snapshot.diagram(self.selection(snapshot));
        let events = clocked_events(&run, snapshot);
        let rows = if snapshot.drawing().has_clocks() {
            events.iter().map(|event| event.row).collect()
        } else if let Some(brief) = layout.and_then(|layout| layout.brief.as_ref()) {
            brief.brief.stops.clone()
        } else {
            (0..run.diagram.rows.len()).collect()
        };
        Choices {
            chosen: self.chosen_row(&run.diagram, &events, snapshot),
            diagram: run.diagram,
            rows,
        }
    }

    fn selection(&self, snapshot: &MaskedSnapshot) -> Selection {
        match self.form {
            _ if snapshot.drawing().has_clocks() => Selection::Copies,
            Some(Form::AllMessages) => Selection::All,
            _ => Selection::Relevant,
        }
    }

    /// Returns the row that the user has chosen, or else the row at the playhead if one is needed.
    fn chosen_row(
        &self,
        diagram: &Diagram,
        events: &[ClockedEvent],
        snapshot: &MaskedSnapshot,
    ) -> Option<usize> {
        let playhead = snapshot.position();
        let by_user = self
            .chosen
            .and_then(|id| diagram.rows.binary_search_by_key(&id, |row| row.id).ok());
        let by_user = by_user.filter(|row| {
            diagram.rows[*row].position.step == playhead.step && !snapshot.clock.is_running()
        });
        let last = by_user.or(diagram.rows_until(playhead).checked_sub(1))?;
        if snapshot.drawing().has_clocks() {
            return events
                .iter()
                .map(|event| event.row)
                .rfind(|row| *row <= last);
        }
        by_user.or((snapshot.shows_future() || self.shows_causes).then_some(last))
    }
}

impl DiagramLayout {
    /// Returns what the rows in view tell of the present of the run.
    pub fn drawn(&self, snapshot: &MaskedSnapshot, styles: Styles<'_>) -> Drawn {
        let diagram = &self.diagram;
        let past = diagram.rows_until(snapshot.position());
        let mut drawn = Drawn::default();
        for &(area, index) in self.rows.iter().filter(|(_, index)| *index < past) {
            let row = &diagram.rows[index];
            let operation = |op| snapshot.operations.operation(op);
            let request = row.request.and_then(operation);
            let waiting = request.filter(|it| it.answer.is_none()).map(|it| it.op);
            if let Some(op) = row.outcome_of.or(waiting)
                && self.texts_in(area).next().is_some()
            {
                drawn.add([Highlight::Operation(op)], self.text_of(area), area);
            }
            if let Some(op) = row.outcome_of
                && let Some(verdict) = snapshot.highlights().verdict_on(op)
                && self
                    .texts_in(area)
                    .any(|text| text.ends_with(verdict.word()))
            {
                drawn.add([Highlight::Verdict(op)], verdict.word(), area);
            }
            if row.banner.is_some() && !self.texts_in(area).any(|text| text.ends_with('…')) {
                drawn.add(
                    cuts_begun_in(row.position.step, snapshot),
                    self.text_of(area),
                    area,
                );
            }
        }
        if let Some(now) = past
            .checked_sub(1)
            .filter(|now| self.recent_rows.contains(now))
            && let Some((area, _)) = self.rows.iter().rfind(|(_, index)| *index < past)
        {
            // A label may cover a wall in one row.
            let area = self
                .lifelines
                .first()
                .map_or(*area, |(_, name, _)| area.union(*name));
            if !diagram.walls(&diagram.rows[now].state).is_empty() {
                drawn.add([Highlight::Partition], wall_sign(styles), area);
            }
            for (outage, row) in self.outages(now) {
                drawn.add([outage], self.text_of(row), row);
            }
        }
        drawn
    }

    /// Returns the row that a click at `at` chooses. For a line of the brief form, that is its last.
    pub fn row_at(&self, at: Position) -> Option<usize> {
        let item = |places: &[(Rect, usize)]| {
            let place = places.iter().find(|(area, _)| area.contains(at));
            place.map(|(_, index)| *index)
        };
        match &self.brief {
            Some(layout) => layout.brief.lines[item(&layout.lines)?]
                .rows
                .last()
                .copied(),
            None => item(&self.rows),
        }
    }

    /// Returns the id of the first row in view after scrolling `by` rows or lines, or `None` if the
    /// picture then follows the newest.
    pub fn scrolled(&self, by: isize) -> Option<u64> {
        let (shown, count) = match &self.brief {
            Some(layout) => {
                let first = layout.lines.first()?.1;
                (first..first + layout.lines.len(), layout.brief.lines.len())
            }
            None => (self.recent_rows.clone(), self.diagram.rows.len()),
        };
        let first = shown.start.saturating_add_signed(by);
        if by > 0 && first + shown.len() > count && self.chosen.is_none() {
            return None;
        }
        let row = match &self.brief {
            Some(layout) => *layout.brief.lines.get(first)?.rows.first()?,
            None => first,
        };
        Some(self.diagram.rows.get(row)?.id)
    }

    /// Returns the last row with the settings of the top of the picture, if a change that is in view or
    /// has happened follows it. The heading has to state these settings.
    pub fn row_before_new_settings(&self, snapshot: &MaskedSnapshot) -> Option<&Row> {
        let past = self.diagram.rows_until(snapshot.position());
        let is_setting = |row: &&Row| matches!(row.banner, Some(Banner::Setting(_)));
        let is_heading = |row: &&Row| is_setting(row) || matches!(row.banner, Some(Banner::Act(_)));
        let end = self.recent_rows.end.max(past).min(self.diagram.rows.len());
        let rows = self.diagram.rows.get(self.recent_rows.start..end)?;
        let rows = &rows[rows.iter().take_while(is_heading).count()..];
        let change = rows.iter().position(|row| is_setting(&row))?;
        rows.get(change.checked_sub(1)?)
    }

    /// Returns the outages that stand in the row `now`, each with the row in view in which it began. A
    /// dashed lifeline alone does not say what has happened.
    fn outages(&self, now: usize) -> impl Iterator<Item = (Highlight, Rect)> {
        let rows = &self.diagram.rows;
        let is_down = |actor: Actor, index: usize| {
            let mut actors = rows[index].state.actors.iter();
            actors.any(|(other, state)| *other == actor && state.presence == Presence::Down)
        };
        self.lifelines.iter().filter_map(move |&(actor, ..)| {
            let begin = (0..=now)
                .rev()
                .take_while(|it| is_down(actor, *it))
                .last()?;
            let (row, _) = self.rows.iter().find(|(_, index)| *index == begin)?;
            match actor {
                Actor::Replica(node) => Some((Highlight::Outage(node), *row)),
                Actor::Cache(cache) => Some((Highlight::CacheOutage(cache), *row)),
                Actor::Client(_) | Actor::Process(_) => None,
            }
        })
    }

    fn text_of(&self, area: Rect) -> String {
        join(self.texts_in(area), "\n")
    }

    fn texts_in(&self, area: Rect) -> impl Iterator<Item = &str> {
        let texts = self.texts.iter().filter(move |(at, _)| area.contains(*at));
        texts
            .map(|(_, text)| text.trim_end())
            .filter(|text| !text.is_empty())
    }
}

/// Returns the items of the partition that began in `step`, if it still stands.
fn cuts_begun_in(step: u64, snapshot: &MaskedSnapshot) -> Vec<Highlight> {
    let stands = |id| snapshot.partitions().iter().any(|it| it.id == id);
    let faults = snapshot.operations.faults.iter().rev();
    let mut in_step = faults.filter(|fault| fault.position.position.step == step);
    let cuts = in_step.find_map(|fault| match &fault.kind {
        FaultKind::Partition { id, shape, .. } if stands(*id) => Some(snapshot.faults_of(shape)),
        _ => None,
    });
    cuts.unwrap_or_default()
}

/// Returns the events of a diagram that shows clocks. They are unknown once its beginning is forgotten.
fn clocked_events(run: &RunDiagram, snapshot: &MaskedSnapshot) -> Vec<ClockedEvent> {
    if snapshot.drawing().has_clocks() && run.begins.is_none() {
        run.diagram.clocked_events()
    } else {
        Vec::new()
    }
}

/// Returns the heading of the clocks, and each event's clock with its relation to the `chosen` row.
fn clocks(
    events: &[ClockedEvent],
    chosen: Option<usize>,
    snapshot: &MaskedSnapshot,
    styles: Styles<'_>,
) -> (Line<'static>, BTreeMap<usize, Line<'static>>) {
    let chosen = events.iter().find(|event| Some(event.row) == chosen);
    let clock = |text: String| Line::from(styles.span(text, ColourRole::Title));
    let lamport = |event: &ClockedEvent| {
        let action = if event.is_write { "write" } else { "receive" };
        clock(format!("({}) ", event.lamport))
            + styles.span(format!("{action:7}"), ColourRole::Text)
    };
    let vector = |event: &ClockedEvent| {
        let counts = snapshot.node_ids().map(|node| event.vector.get(node));
        let (word, role) = match chosen.and_then(|chosen| snapshot.order_of(event, chosen)) {
            Some(CausalOrder::Before) => ("before", ColourRole::Text),
            Some(CausalOrder::After) => ("after", ColourRole::Dim),
            Some(CausalOrder::Concurrent) => ("concurrent", ColourRole::Trouble),
            Some(CausalOrder::Same) => ("◄", ColourRole::Accent),
            None => ("", ColourRole::Text),
        };
        // The width does not depend on the word, so that the lifelines stay in place.
        clock(format!("[{}] ", join(counts, " "))) + styles.span(format!("{word:10}"), role)
    };
    let lines = |line: &dyn Fn(&ClockedEvent) -> Line<'static>| {
        events
            .iter()
            .map(|event| (event.row, line(event)))
            .collect()
    };
    let heading = |text: &str| Line::from(styles.span(text, ColourRole::Dim));
    match snapshot.drawing() {
        Drawing::LamportClocks => (heading(CLOCKS_HEADING), lines(&lamport)),
        Drawing::VectorClocks => (heading("vector"), lines(&vector)),
        _ => Default::default(),
    }
}

/// Returns the forms of the line below the diagram, the longest first.
fn footer(run: &RunDiagram, snapshot: &MaskedSnapshot, shows_causes: bool) -> Vec<String> {
    const ONLY_DRAWN: &str = "Only the messages drawn count.";
    let name = |node: NodeId| snapshot.replica_name(node);
    let legend = match snapshot.drawing() {
        Drawing::VectorClocks => Some(format!(
            "Events at [{}].",
            join(snapshot.node_ids().map(name), " ")
        )),
        Drawing::LamportClocks => Some("An event is a write or an arrival.".to_owned()),
        _ if shows_causes => Some("Bright: what may have caused this row.".to_owned()),
        _ => None,
    };
    if let Some(legend) = legend {
        return vec![
            format!("{legend} {ONLY_DRAWN}"),
            legend,
            ONLY_DRAWN.to_owned(),
        ];
    }
    let mut forms = Vec::new();
    if run.chatter.total() > 0 {
        forms.push(format!("not drawn: {}", run.chatter.parts().join(", ")));
        forms.push(format!("{} not drawn", run.chatter.total()));
    }
    with_beginning(forms, run)
}
