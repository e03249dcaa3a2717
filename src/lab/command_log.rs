//! The commands of a line, for snapshots. A class gives thousands of commands a minute, so snapshots share full pages
//! and only the last page is copied.

use std::sync::Arc;

use super::{CannotTravel, LoggedCommand, Timeline};

#[derive(Debug, Clone, Default)]
pub struct SharedCommandLog {
    /// Each page except the last has [`PAGE_SIZE`] commands.
    pages: Vec<Arc<[LoggedCommand]>>,
    /// The number of the line.
    generation: u64,
    /// Set if earlier commands are forgotten.
    pruned: Option<CannotTravel>,
}

const PAGE_SIZE: usize = 512;

impl SharedCommandLog {
    /// Copies the commands that are new in the timeline.
    pub(super) fn follow(&mut self, timeline: &Timeline) {
        let log = timeline.log();
        let known = self.len();
        if self.generation != timeline.generation() || log.len() < known {
            *self = Self { pages: Vec::new(), generation: timeline.generation(), pruned: timeline.pruned() };
        } else if log.len() == known {
            return;
        }
        self.pages.truncate(self.len() / PAGE_SIZE);
        let written = self.pages.len() * PAGE_SIZE;
        self.pages.extend(log[written..].chunks(PAGE_SIZE).map(Arc::from));
    }

    pub fn len(&self) -> usize {
        self.pages.last().map_or(0, |last| (self.pages.len() - 1) * PAGE_SIZE + last.len())
    }

    pub fn is_empty(&self) -> bool {
        self.pages.is_empty()
    }

    pub fn iter(&self) -> impl Iterator<Item = &LoggedCommand> {
        self.pages.iter().flat_map(|page| page.iter())
    }

    /// The first `count` commands, for a replay from the beginning. Fails if that is forgotten.
    pub fn first(&self, count: usize) -> Result<Vec<LoggedCommand>, CannotTravel> {
        self.pruned.map_or_else(|| Ok(self.iter().take(count).cloned().collect()), Err)
    }
}
