//! The operations that make up an anomaly, in the order in which they began.
//!
//! ```text
//! Ann wrote green at oslo · Ben read green at lima then read blue WENT BACK
//! ```

use laggard_run::check::run_history::{FaultKind, RunOperation};
use laggard_sim::{ClientId, NodeId, OperationId};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    layout::Size,
    text::{Line, Span},
};

use super::{
    acting_client::MAX_NAME_WIDTH, clients::verb_and_value, key_view::KeyView, scene::Scene,
};

/// Stands between the steps of two clients within a row.
const SEPARATOR: &str = "· ";

/// An anomaly of several operations.
pub(super) struct AnomalySteps {
    pub(super) steps: Vec<Step>,
    /// The replica at which the anomaly has appeared.
    pub(super) node: NodeId,
    /// The textbook's name of the broken guarantee.
    guarantee: Option<String>,
    /// The word between the two operations that fail a stage, which says if the first had ended.
    conjunction: Option<&'static str>,
}

/// One operation of an anomaly.
pub(super) struct Step {
    pub(super) operation: OperationId,
    client: ClientId,
    is_read: bool,
    name: Span<'static>,
    /// The verb, the value and the verdict.
    verb_and_value: Line<'static>,
    /// The replica, which is empty for the operation whose card has the banner.
    place: Span<'static>,
}

/// The steps that name their replicas.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Places {
    All,
    OfReads,
    None,
}

impl AnomalySteps {
    /// Returns the steps of the anomaly in the row of clients, or of the failure of a stage.
    pub(super) fn of(scene: &Scene<'_>) -> Option<Self> {
        let snapshot = scene.snapshot;
        if let Some(witness) = snapshot.stage_witness() {
            return Self::from_stage_witness(scene, witness);
        }
        let incident = scene.highlights.anomaly.as_ref()?;
        let latest = snapshot.operations.operation(incident.witness)?;
        let operations = incident
            .operations
            .iter()
            .filter_map(|op| snapshot.operations.operation(*op));
        let names_keys = scene.views.len() > 1
            || operations
                .clone()
                .any(|operation| operation.key != latest.key);
        let mut steps: Vec<Step> = operations
            .filter_map(|operation| Step::new(scene, operation, names_keys))
            .collect();

        let witness = steps
            .iter_mut()
            .find(|step| step.operation == incident.witness)?;
        let is_at_contact = latest.contacts.last() == Some(&incident.node);
        let mut verdict = format!(" {}", incident.word());
        // A write can go wrong at another replica than the one that accepted it.
        if !is_at_contact && !witness.is_read {
            witness.verb_and_value += std::mem::take(&mut witness.place);
            verdict = format!(",{verdict} at {}", snapshot.replica_name(incident.node));
        }
        witness.verb_and_value += scene.styles.span(verdict, ColourRole::Trouble);
        if is_at_contact {
            witness.place = Span::default();
        }

        Some(Self {
            steps,
            node: incident.node,
            guarantee: incident.kind.guarantee(),
            conjunction: None,
        })
    }

    /// Returns the read that fails a stage, after the operation that it contradicts.
    fn from_stage_witness(scene: &Scene<'_>, witness: &RunOperation) -> Option<Self> {
        let snapshot = scene.snapshot;
        let failure = snapshot.script.stage_failure()?;
        let earlier = snapshot.operations.operation(failure.contradicted?)?;
        let names_keys = scene.views.len() > 1;
        let mut first = Step::new(scene, earlier, names_keys)?;
        // Otherwise the earlier operation would seem to have happened behind the wall in the picture.
        let between = earlier.returned?.position..=witness.invoked.position;
        let mut faults = snapshot.operations.faults.iter();
        if faults.any(|fault| {
            between.contains(&fault.position.position)
                && matches!(fault.kind, FaultKind::Partition { .. })
        }) {
            first.place.content += " · new partition ·";
        }
        let mut last = Step::new(scene, witness, names_keys)?;
        let word = snapshot.verdict_on(witness)?.kind.word();
        last.verb_and_value += scene.styles.span(format!(" {word}"), ColourRole::Trouble);
        last.place = Span::default();
        Some(Self {
            steps: vec![first, last],
            node: failure.node?,
            guarantee: None,
            conjunction: Some(if between.is_empty() { "but " } else { "then " }),
        })
    }

    /// Returns true if the lines above the cards would not tell the order of the steps.
    pub(super) fn is_long(&self) -> bool {
        self.conjunction.is_some() || self.steps.len() > 2
    }

    /// Returns the longest form that fits into `room`, or nothing. If none has all steps, the first
    /// ones are only counted.
    pub(super) fn rows(&self, room: Size, styles: Styles<'_>) -> Vec<Line<'static>> {
        let breach = |name| Line::from(styles.span(format!("breaks {name}"), ColourRole::Trouble));
        let ending = self.guarantee.as_ref().map(breach);
        for skipped in 0..self.steps.len() {
            for places in [Places::All, Places::OfReads, Places::None] {
                for ending in [ending.as_ref(), None] {
                    let mut pieces = self.pieces(skipped, places, styles);
                    pieces.extend(ending.cloned());
                    if let Some(rows) = fill_rows(pieces, room) {
                        return rows;
                    }
                }
            }
        }
        Vec::new()
    }

    fn pieces(&self, skipped: usize, places: Places, styles: Styles<'_>) -> Vec<Line<'static>> {
        let mut pieces = Vec::new();
        if skipped > 0 {
            pieces.push(
                styles
                    .span(format!("{skipped} more"), ColourRole::Dim)
                    .into(),
            );
        }
        let mut previous: Option<&Step> = None;
        for step in &self.steps[skipped..] {
            let (joint, mut piece) = match previous.replace(step) {
                Some(previous) if previous.client == step.client => {
                    ("then ", step.verb_and_value.clone())
                }
                Some(previous) if previous.is_read && step.is_read => {
                    (self.conjunction.unwrap_or("then "), step.line())
                }
                _ => (self.conjunction.unwrap_or(SEPARATOR), step.line()),
            };
            if !pieces.is_empty() {
                piece.spans.insert(0, styles.span(joint, ColourRole::Text));
            }
            if places == Places::All || (places == Places::OfReads && step.is_read) {
                piece += step.place.clone();
            }
            pieces.push(piece);
        }
        pieces
    }
}

impl Step {
    fn new(scene: &Scene<'_>, operation: &RunOperation, names_key: bool) -> Option<Self> {
        let Scene {
            snapshot, styles, ..
        } = *scene;
        let node = *operation.contacts.last()?;
        let view = KeyView::new(snapshot, operation.key, names_key);
        let name = clip(&snapshot.client_name(operation.client), MAX_NAME_WIDTH, "…");
        let place = match operation.cached {
            Some(hit) => &snapshot.cache_text(hit.cache),
            None => snapshot.replica_name(node),
        };
        let role = match &scene.acting {
            Some(acting) if acting.id == operation.client => ColourRole::Accent,
            _ => ColourRole::Title,
        };
        Some(Self {
            operation: operation.op,
            client: operation.client,
            is_read: operation.act.is_read(),
            name: styles.span(name, role),
            verb_and_value: verb_and_value(&view, operation, node, styles),
            place: styles.span(format!(" at {place}"), ColourRole::Dim),
        })
    }

    /// Returns the client, the verb and the value.
    pub(super) fn line(&self) -> Line<'static> {
        let mut line = self.name.clone() + Span::raw(" ");
        line.extend(self.verb_and_value.spans.iter().cloned());
        line
    }
}

/// Puts as many whole pieces into each row as fit. Returns `None` if `room` is too small for them.
fn fill_rows(pieces: Vec<Line<'static>>, room: Size) -> Option<Vec<Line<'static>>> {
    let width = usize::from(room.width);
    let mut rows: Vec<Line<'static>> = Vec::new();
    for mut piece in pieces {
        let has_free_row = rows.len() < room.height.into();
        match rows.last_mut() {
            Some(row) if row.width() + piece.width() < width => {
                row.push_span(" ");
                row.extend(piece.spans);
            }
            _ if piece.width() <= width && has_free_row => {
                if piece.spans[0].content == SEPARATOR {
                    piece.spans.remove(0);
                }
                rows.push(piece);
            }
            _ => return None,
        }
    }
    Some(rows)
}
