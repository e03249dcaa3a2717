//! Puts an order or a witness into words, in the spelling of the exercise. It decides nothing.

use laggard_history::{
    linear::ConsistencyCheck,
    models::{
        Access, Evidence, ModelVerdict, Order, Reason, Scope, Step, UnknownReason, Violation,
    },
};
use laggard_run::Outcome;
use laggard_support::{
    distinct,
    text::{join, ordinal},
};

use super::{reader::Exercise, solution::Solution};

/// Keeps the words of one operation on one line.
pub(super) const NO_BREAK: &str = "\u{a0}";

/// Why a model holds or fails. Its texts have no-break spaces within the operations of a list.
#[derive(Debug)]
pub struct Explanation {
    /// The reason, or a single order of all operations.
    pub summary: String,
    /// The orders or the steps that the summary announces. A step's own reasons are indented.
    pub details: Vec<String>,
    /// The sentence that names a broken session guarantee.
    pub guarantee: Option<String>,
}

impl From<String> for Explanation {
    fn from(summary: String) -> Self {
        Self {
            summary,
            details: Vec::new(),
            guarantee: None,
        }
    }
}

/// Returns [`ConsistencyCheck::adjective`], but only one word for a model of the ladder.
pub fn model_in_prose(model: ConsistencyCheck) -> &'static str {
    match model {
        ConsistencyCheck::Linearizable
        | ConsistencyCheck::Sequential
        | ConsistencyCheck::Causal => model.name(),
        ConsistencyCheck::Pram => "PRAM",
        ConsistencyCheck::PerKey | ConsistencyCheck::Convergent | ConsistencyCheck::WeakCausal => {
            model.adjective()
        }
    }
}

/// Says why an answer is unknown, and what to do about it.
pub(super) fn advice(reason: UnknownReason) -> &'static str {
    match reason {
        UnknownReason::NoTimes => {
            "The history has no times. Draw bars such as `|--Wx1--|`, or add the row `time:\u{a0}columns` if each operation lasts as long as its text."
        }
        UnknownReason::Budget => "The search reached its limit, which --steps raises.",
    }
}

impl Solution {
    /// Explains a verdict by its own orders or its own witness, if it has any.
    pub fn explain(&self, model: ConsistencyCheck) -> Explanation {
        match self.verdict(model) {
            ModelVerdict::Holds(orders) => self.exercise.explain_orders(model, orders),
            ModelVerdict::Violated(violation) => self.exercise.explain_violation(model, violation),
            ModelVerdict::Unknown(reason) => self
                .implication(model)
                .unwrap_or_else(|| advice(*reason).to_owned())
                .into(),
        }
    }

    /// Returns the sentence that derives the verdict of `model` from that of another model.
    pub fn implication(&self, model: ConsistencyCheck) -> Option<String> {
        let other = model_in_prose(self.implied_by(model)?);
        Some(if self.outcome(model) == Outcome::Holds {
            format!("It follows from {other}.")
        } else {
            format!("It is not even {other}.")
        })
    }
}

impl Exercise {
    fn explain_orders(&self, model: ConsistencyCheck, orders: &[Order]) -> Explanation {
        let summary = match model {
            _ if orders.iter().all(|order| order.operations.is_empty()) => {
                "There is nothing that readers could disagree on."
            }
            ConsistencyCheck::Linearizable | ConsistencyCheck::Sequential => {
                return self.order_text(&orders[0]).into();
            }
            ConsistencyCheck::Causal => "Readers may disagree on the order of concurrent writes:",
            ConsistencyCheck::Pram => "Each reader sees the writes of each process in order:",
            ConsistencyCheck::PerKey => "Each key alone has a sequential order:",
            ConsistencyCheck::Convergent => {
                "Each read returns the last write in this order among those of its key that causally precede it:"
            }
            ConsistencyCheck::WeakCausal => {
                "Each read alone fits the writes that causally precede it:"
            }
        };
        let orders = orders.iter().filter(|order| !order.operations.is_empty());
        Explanation {
            summary: summary.to_owned(),
            details: orders.map(|order| self.order_text(order)).collect(),
            guarantee: None,
        }
    }

    fn order_text(&self, order: &Order) -> String {
        match order.scope {
            Scope::All | Scope::Writes | Scope::Read(_) => self.list(&order.operations),
            Scope::Key(key) => format!("{}: {}", self.keys[key], self.list(&order.operations)),
            Scope::Process(process) => {
                let names = order.operations.iter().map(|&index| {
                    match self.history.operations[index].access {
                        Access::Read => self.spellings[index].replace(' ', NO_BREAK),
                        Access::Write => self.name(index).replace(' ', NO_BREAK),
                    }
                });
                format!("{} sees  {}", self.processes[process], join(names, "  "))
            }
        }
    }

    fn explain_violation(&self, model: ConsistencyCheck, violation: &Violation) -> Explanation {
        let mut details = Vec::new();
        let summary = match &violation.evidence {
            Evidence::Unwritten { read } => {
                let key = self.key_of(*read);
                let value = self.value_of(*read);
                format!(
                    "Nobody writes {value} to {key}. If {key} begins as {value}, add `initial:{NO_BREAK}{key}={value}`."
                )
            }
            Evidence::Cycle { scope, steps } => {
                self.describe_steps(steps, 0, &mut Vec::new(), &mut details);
                let is_causal =
                    |step: &Step| matches!(step.reason, Reason::ProcessOrder | Reason::ReadsFrom);
                if model.implies(ConsistencyCheck::WeakCausal) && steps.iter().all(is_causal) {
                    "Causal order has a cycle:".to_owned()
                } else {
                    self.cycle_summary(*scope, violation)
                }
            }
            Evidence::NoOrder => {
                details.push(self.list(&violation.operations));
                "No order that this model allows explains all these reads:".to_owned()
            }
        };
        let guarantee = violation.guarantee.as_ref().map(|broken| {
            format!(
                "{} breaks \"{}\" with respect to {}.",
                self.name(broken.read),
                broken.guarantee.name(),
                self.name(broken.write)
            )
        });
        Explanation {
            summary,
            details,
            guarantee,
        }
    }

    fn cycle_summary(&self, scope: Scope, violation: &Violation) -> String {
        let reads = violation
            .operations
            .iter()
            .filter(|index| self.history.operations[**index].access == Access::Read);
        let readers = distinct(reads.map(|read| self.process_of(*read)));
        match (scope, &readers[..]) {
            (Scope::All, [one, other]) => format!("No single order suits both {one} and {other}:"),
            (Scope::All, _) => "No order meets all these demands:".to_owned(),
            (Scope::Process(process), _) => {
                format!("No order explains what {} reads:", self.processes[process])
            }
            (Scope::Key(key), _) => {
                format!("The operations on {} have no single order:", self.keys[key])
            }
            (Scope::Writes, _) => "The writes have no single order:".to_owned(),
            (Scope::Read(read), _) => format!("No order explains {}:", self.name(read)),
        }
    }

    /// Adds a sentence for each step. Its premises follow it, unless it is among those `proved`.
    fn describe_steps(
        &self,
        steps: &[Step],
        depth: usize,
        proved: &mut Vec<(usize, usize)>,
        lines: &mut Vec<String>,
    ) {
        for step in steps {
            let (reason, premises) = self.reason(step);
            let has_premises = !premises.is_empty() && !proved.contains(&(step.before, step.after));
            let end = if has_premises { ':' } else { '.' };
            lines.push(format!(
                "{}{} is before {}, because {reason}{end}",
                "  ".repeat(depth),
                self.name(step.before),
                self.name(step.after)
            ));
            if has_premises {
                proved.push((step.before, step.after));
                self.describe_steps(premises, depth + 1, proved, lines);
            }
        }
    }

    /// Returns the words after "because", and the steps that these words take for granted.
    fn reason<'a>(&self, step: &'a Step) -> (String, &'a [Step]) {
        let old = self.value_of(step.before);
        let new = self.value_of(step.after);
        let words = match &step.reason {
            Reason::ProcessOrder => {
                format!("{} does it first", self.process_of(step.before))
            }
            Reason::RealTime => "it ends before the other begins".to_owned(),
            Reason::ReadsFrom => "it supplies the value".to_owned(),
            Reason::InitialValue => "it returns the initial value".to_owned(),
            Reason::SeenBefore { read, path } => {
                let reader = self.process_of(*read);
                match reasons(path)[..] {
                    [Reason::ReadsFrom, Reason::ProcessOrder] => {
                        format!("{reader} reads {old} and then {new}")
                    }
                    [Reason::ProcessOrder] => format!("{reader} writes {old} and then reads {new}"),
                    [Reason::RealTime] => format!(
                        "{reader} reads {new} after {} has ended",
                        self.name(step.before)
                    ),
                    _ => {
                        return (
                            format!("{reader} reads {new} after {}", self.name(step.before)),
                            path,
                        );
                    }
                }
            }
            Reason::Overwrites { source, path } => match reasons(path)[..] {
                [Reason::ProcessOrder] => format!(
                    "{} overwrites its own {old} with {new}",
                    self.process_of(*source)
                ),
                _ => return (format!("{new} overwrites the {old} that it returns"), path),
            },
        };
        (words, &[])
    }

    /// Returns a list such as `P1 Wx1, P3 Rx1`.
    fn list(&self, operations: &[usize]) -> String {
        let entry = |&index: &usize| {
            format!("{} {}", self.process_of(index), self.spellings[index]).replace(' ', NO_BREAK)
        };
        join(operations.iter().map(entry), ", ")
    }

    /// Returns the shortest name that fits only this operation: `R(x)a`, `P2's R(x)a` or
    /// `P2's 2nd R(x)a`.
    fn name(&self, operation: usize) -> String {
        let spelling = &self.spellings[operation];
        let process = self.process_of(operation);
        let alike = (0..self.spellings.len()).filter(|other| self.spellings[*other] == *spelling);
        let own = alike
            .clone()
            .filter(|other| self.process_of(*other) == process);
        if alike.count() == 1 {
            spelling.clone()
        } else if own.clone().count() == 1 {
            format!("{process}'s {spelling}")
        } else {
            let place = own.filter(|other| *other <= operation).count();
            format!("{process}'s {} {spelling}", ordinal(place))
        }
    }

    fn process_of(&self, operation: usize) -> &str {
        &self.processes[self.history.operations[operation].process]
    }

    fn key_of(&self, operation: usize) -> &str {
        &self.keys[self.history.operations[operation].key]
    }

    fn value_of(&self, operation: usize) -> &str {
        &self.values[self.history.operations[operation].value]
    }
}

fn reasons(path: &[Step]) -> Vec<&Reason> {
    path.iter().map(|step| &step.reason).collect()
}
