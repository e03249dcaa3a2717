//! A depth-first search for an order of operations in which every read returns its recorded result.

/// The part of its budget that a search has used up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExhaustedResource {
    /// The limit for steps.
    Steps,
    /// The limit for memory.
    Memory,
}

/// The result of a search for a valid order of operations.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrderSearchResult {
    /// A valid order exists, so the model holds.
    Order,
    /// No valid order exists, so the model is violated.
    NoOrder,
    /// The search spent its budget first.
    Exhausted(ExhaustedResource),
}

/// The result of a search, and the steps that it took.
pub(crate) type SearchOutcome = (OrderSearchResult, u64);

/// The beginning of an order: it grows at its end, and its last operations can be removed.
pub(crate) trait OrderPrefix {
    /// Appends every read that returns the right value now, because reads change nothing. Returns
    /// true once the order is complete.
    fn append_reads(&mut self) -> bool;

    /// Returns the changes that may come next, with the most promising last, or none if the search
    /// has been in this state before. May add its own cost to `steps`.
    fn choices(&mut self, steps: &mut u64) -> Result<Vec<usize>, ExhaustedResource>;

    /// Appends one of the choices; false if it cannot come next after all.
    fn append(&mut self, choice: usize) -> bool;

    /// Removes the last operation.
    fn undo(&mut self);

    /// The number of operations.
    fn len(&self) -> usize;
}

/// Looks for a complete order that begins with `prefix`. Each attempt to append a change costs a step.
pub(crate) fn search_order(prefix: &mut impl OrderPrefix, max_steps: u64) -> SearchOutcome {
    // For each branch of the search, the length of the prefix at that point and the choices that
    // are still untried.
    let mut branches: Vec<(usize, Vec<usize>)> = Vec::new();
    let mut steps = 0;
    while !prefix.append_reads() {
        match prefix.choices(&mut steps) {
            Ok(choices) => branches.push((prefix.len(), choices)),
            Err(spent) => return (OrderSearchResult::Exhausted(spent), steps),
        }
        loop {
            let Some((length, choices)) = branches.last_mut() else {
                return (OrderSearchResult::NoOrder, steps);
            };
            while prefix.len() > *length {
                prefix.undo();
            }
            let Some(choice) = choices.pop() else {
                branches.pop();
                continue;
            };
            if steps >= max_steps {
                return (
                    OrderSearchResult::Exhausted(ExhaustedResource::Steps),
                    steps,
                );
            }
            steps += 1;
            if prefix.append(choice) {
                break;
            }
        }
    }
    (OrderSearchResult::Order, steps)
}
