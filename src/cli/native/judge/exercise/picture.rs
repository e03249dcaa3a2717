//! The picture of an exercise, with its verdict or its question above it.

use laggard_history::{
    linear::ConsistencyCheck,
    models::{Evidence, ModelVerdict, Order},
};
use laggard_practice::exercise::{Exercise, Solution, model_in_prose};
use laggard_run::Outcome;
use laggard_support::{
    text::{capitalize, join},
    text_layout::{cells, wrap},
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_widgets::lanes::history::HistoryPicture;
use ratatui::text::Line;

use crate::cli::native::judge::slide::{Room, Slide};

/// Sentences wrap at this width, even if the picture is wider.
pub(super) const PROSE_WIDTH: usize = 80;

/// What the picture of an exercise shows, whichever medium it is drawn for.
pub(super) struct ExercisePicture<'a> {
    pub(super) exercise: &'a Exercise,
    /// The verdict or the question.
    pub(super) title: String,
    marks: Marks<'a>,
    /// For each operation, the write that it reads.
    reads_from: Vec<Option<usize>>,
    /// The sentences that explain the verdict. A slide has them in place of the rest of the report,
    /// unless its numbers say the same.
    pub(super) reasons: Vec<String>,
}

/// The operations that the picture points out.
enum Marks<'a> {
    None,
    /// The reads that a question asks about, in the order of the answers.
    Asked,
    /// One order of all operations.
    Order(&'a Order),
    Cycle {
        model: ConsistencyCheck,
        /// Each of these operations must be before the next, and the last before the first.
        cycle: Vec<usize>,
        /// The other operations of the witness, which force that order.
        premises: Vec<usize>,
    },
    /// Operations that break a model, but without a short cycle.
    Witness(ConsistencyCheck, &'a [usize]),
}

/// Where a picture is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Medium {
    /// At the top of a report.
    Report,
    /// Alone, with room to spare.
    Slide,
}

/// The rows of the processes and the cycle.
struct Drawing {
    lines: Vec<Line<'static>>,
    /// The sentences that explain the marks.
    legend: Vec<String>,
    /// True if the history has times for which there was no room.
    lacks_times: bool,
}

impl<'a> ExercisePicture<'a> {
    /// Returns a figure that asks for the verdict on the `asked` model, or on all models.
    pub(super) fn without_answers(exercise: &'a Exercise, asked: Option<ConsistencyCheck>) -> Self {
        let question = match asked {
            Some(model) => format!("Is this history {}?", model_in_prose(model)),
            None => "Which consistency models allow this history?".to_owned(),
        };
        Self::of_question(exercise, question)
    }

    /// Returns a figure that does not give the answer away.
    pub(super) fn of_question(exercise: &'a Exercise, question: String) -> Self {
        Self {
            exercise,
            title: question,
            marks: if exercise.asked.len() > 1 {
                Marks::Asked
            } else {
                Marks::None
            },
            reads_from: exercise.history.reads_from(&[]),
            reasons: Vec::new(),
        }
    }

    /// Shows why the `asked` model or the weakest model fails, or else the order of the strongest.
    pub(super) fn of_solution(solution: &'a Solution, asked: Option<ConsistencyCheck>) -> Self {
        let shown = asked
            .or(solution.weakest_failing())
            .or(solution.strongest_holding());
        let model = shown.unwrap_or(ConsistencyCheck::Sequential);
        let marks = match solution.verdict(model) {
            ModelVerdict::Holds(orders) if model.implies(ConsistencyCheck::Sequential) => {
                orders.first().map_or(Marks::None, Marks::Order)
            }
            ModelVerdict::Violated(violation) => match &violation.evidence {
                Evidence::Cycle { steps, .. } => {
                    let cycle: Vec<_> = steps.iter().map(|step| step.before).collect();
                    let mut premises = violation.operations.clone();
                    premises.retain(|operation| !cycle.contains(operation));
                    Marks::Cycle {
                        model,
                        cycle,
                        premises,
                    }
                }
                Evidence::Unwritten { .. } | Evidence::NoOrder => {
                    Marks::Witness(model, &violation.operations)
                }
            },
            ModelVerdict::Holds(_) | ModelVerdict::Unknown(_) => Marks::None,
        };
        let mut candidates = [model].into_iter().chain(solution.strongest_holding());
        let orders = candidates.find_map(|model| match solution.verdict(model) {
            ModelVerdict::Holds(orders) => Some(&orders[..]),
            ModelVerdict::Violated(_) | ModelVerdict::Unknown(_) => None,
        });
        let explanation = solution.explain(model);
        let mut reasons = vec![explanation.summary];
        if matches!(marks, Marks::Order(_)) {
            reasons[0].insert_str(0, "This order explains every read: ");
        }
        let details = explanation.details.iter();
        reasons.extend(details.map(|detail| format!("  {detail}")));
        Self {
            exercise: &solution.exercise,
            title: headline(solution, asked),
            marks,
            reads_from: solution
                .exercise
                .history
                .reads_from(orders.unwrap_or_default()),
            reasons,
        }
    }

    /// Returns the title, and the initial values on which it depends.
    pub(super) fn heading(&self) -> String {
        format!("{} {}", self.title, self.initial_values())
    }

    fn initial_values(&self) -> String {
        let initial = self.exercise.initial_values();
        let initial = initial.map(|(key, value)| format!("{key} = {value}"));
        format!("At first, {}.", join(initial, ", "))
    }

    /// Returns the top of a report.
    pub(super) fn report_lines(&self, styles: Styles<'_>, width: usize) -> Vec<Line<'static>> {
        let drawing = self.drawing(Medium::Report, styles, width);
        self.with_words(drawing, Medium::Report, styles, width.min(PROSE_WIDTH))
    }

    pub(super) fn slide(&self, styles: Styles<'_>, room: Room, is_bare: bool) -> Slide {
        let mut drawing = self.drawing(Medium::Slide, styles, room.width);
        let omitted = usize::from(drawing.lacks_times);
        let lines = if is_bare {
            drawing.lines.pop_if(|line| line.width() == 0);
            drawing.lines
        } else {
            let prose_width = room.prose_width(&drawing.lines);
            self.with_words(drawing, Medium::Slide, styles, prose_width)
        };
        Slide { lines, omitted }
    }

    /// Puts the heading above `drawing`, and the legend and a slide's reasons below it.
    fn with_words(
        &self,
        drawing: Drawing,
        medium: Medium,
        styles: Styles<'_>,
        prose_width: usize,
    ) -> Vec<Line<'static>> {
        let prose_width = cells(prose_width);
        let to_lines = |lines: Vec<String>, role| {
            lines
                .into_iter()
                .map(move |line| Line::from(styles.span(line, role)))
        };
        let mut heading = wrap(&self.heading(), prose_width);
        if heading.len() > 1 {
            heading = wrap(&self.title, prose_width);
            heading.extend(wrap(&self.initial_values(), prose_width));
        }
        let mut lines: Vec<_> = to_lines(heading, ColourRole::Title).collect();
        for note in &self.exercise.notes {
            lines.extend(to_lines(
                wrap(&note.to_string(), prose_width),
                ColourRole::Text,
            ));
        }
        lines.push(Line::default());

        lines.extend(drawing.lines);
        for sentence in &drawing.legend {
            lines.extend(to_lines(wrap(sentence, prose_width), ColourRole::Dim));
        }
        lines.pop_if(|line| line.width() == 0);
        let is_order = matches!(self.marks, Marks::Order(_));
        if medium == Medium::Slide && !is_order && !self.reasons.is_empty() {
            lines.push(Line::default());
            for reason in &self.reasons {
                let text = reason.trim_start();
                let indent = &reason[..reason.len() - text.len()];
                let wrapped = wrap(text, prose_width.saturating_sub(cells(indent.len())));
                let indented = wrapped.iter().map(|line| format!("{indent}{line}"));
                lines.extend(to_lines(indented.collect(), ColourRole::Text));
            }
        }
        lines
    }

    fn drawing(&self, medium: Medium, styles: Styles<'_>, width: usize) -> Drawing {
        let exercise = self.exercise;
        let order = match self.marks {
            Marks::Order(order) => Some(order),
            _ => None,
        };
        let texts = self.marked_texts();
        let picture = HistoryPicture {
            history: &exercise.history,
            processes: &exercise.processes,
            texts: &texts,
            values: &exercise.values,
            reads_from: &self.reads_from,
            order,
            is_spaced: medium == Medium::Slide,
            styles,
        };
        // Between times, a linearization has dots with a row of numbers below them.
        let has_moments = order.is_some_and(|order| !order.moments.is_empty());
        let timed = HistoryPicture {
            texts: if has_moments {
                &exercise.spellings
            } else {
                &texts
            },
            ..picture
        }
        .with_times(width);

        let mut legend = Vec::new();
        legend.extend(match &self.marks {
            Marks::None | Marks::Asked => None,
            Marks::Order(_) if has_moments && timed.is_some() => {
                Some("● is a moment at which the operation can have taken effect.".to_owned())
            }
            Marks::Order(_) => {
                Some("The numbers give one order that explains every read.".to_owned())
            }
            Marks::Cycle {
                model, premises, ..
            } if !premises.is_empty() => Some(format!(
                "If the history were {}, each would precede the next. × shows why.",
                model_in_prose(*model)
            )),
            Marks::Cycle { model, .. } => Some(format!(
                "If the history were {}, each of these would come before the next.",
                model_in_prose(*model)
            )),
            Marks::Witness(model, _) => Some(format!(
                "× marks the operations that show that it is not {}.",
                model_in_prose(*model)
            )),
        });
        let lacks_times = timed.is_none() && exercise.history.operations[0].interval.is_some();
        if lacks_times {
            legend.push(format!(
                "The times are not drawn, because they need more than {width} columns."
            ));
        }
        let mut lines = timed.unwrap_or_else(|| picture.without_times(width));
        lines.pop_if(|line| line.width() == 0);
        lines.push(Line::default());
        if let Marks::Cycle { cycle, .. } = &self.marks {
            lines.extend(picture.cycle(cycle, width));
        }
        Drawing {
            lines,
            legend,
            lacks_times,
        }
    }

    /// Returns the text of each operation, after its number or its mark.
    fn marked_texts(&self) -> Vec<String> {
        let mut texts = self.exercise.spellings.clone();
        let (numbered, crossed): (&[usize], &[usize]) = match &self.marks {
            Marks::None => (&[], &[]),
            Marks::Asked => (&self.exercise.asked, &[]),
            Marks::Order(order) => (&order.operations, &[]),
            Marks::Cycle {
                cycle, premises, ..
            } => (cycle, premises),
            Marks::Witness(_, operations) => (&[], operations),
        };
        for operation in crossed {
            texts[*operation].insert_str(0, "× ");
        }
        for (number, operation) in (1..).zip(numbered) {
            texts[*operation].insert_str(0, &format!("{number}. "));
        }
        texts
    }
}

/// Returns a text such as `Causal, but not sequential.`
fn headline(solution: &Solution, asked: Option<ConsistencyCheck>) -> String {
    let (holding, failing) = match asked.map(|model| solution.outcome(model)) {
        None => (solution.strongest_holding(), solution.weakest_failing()),
        Some(Outcome::Holds) => (asked, None),
        Some(Outcome::Violated) => (None, asked),
        Some(Outcome::Unknown) => (None, None),
    };
    let verdict = match (holding.map(model_in_prose), failing.map(model_in_prose)) {
        (Some(holding), Some(failing)) => format!("{}, but not {failing}", capitalize(holding)),
        (Some(holding), None) => capitalize(holding),
        (None, _) if asked.is_none() && failing == Some(ConsistencyCheck::Pram) => {
            "Neither sequential, causal nor PRAM".to_owned()
        }
        (None, Some(failing)) => format!("Not {failing}"),
        (None, None) => "The answer is unknown".to_owned(),
    };
    verdict + "."
}
