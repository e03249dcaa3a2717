//! A depth-first search for one order of operations in which every read returns what it returned.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExhaustedResource {
    Steps,
    Memory,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OrderSearchResult {
    Order,
    NoOrder,
    /// The search spent its budget first.
    Exhausted(ExhaustedResource),
}

/// The result of a search, and the steps that it took.
pub(crate) type SearchOutcome = (OrderSearchResult, u64);

/// The beginning of an order: it grows at its end, and its last operations can be removed.
pub(crate) trait OrderPrefix {
    /// Appends every read that returns the right value now, for reads change nothing. True once the order is complete.
    fn append_reads(&mut self) -> bool;

    /// The changes that may come next, the most promising last; none if the search was in this state before.
    /// Adds its own cost, if that counts, to `steps`.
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
    // For each branch its length and the choices that are still untried.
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
