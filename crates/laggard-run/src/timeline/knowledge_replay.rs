//! Computes what replicas know of each other. A run does not track that, so a second simulation
//! repeats the run on demand.

use std::sync::Arc;

use laggard_sim::Simulation;

use super::command_log::Timeline;

/// A replay begins at least this many steps before the playhead. Older messages are forgotten.
const REMEMBERED_STEPS: u64 = if cfg!(test) { 3_000 } else { 100_000 };

/// A second simulation that follows the playhead of a timeline and tracks what replicas know. It
/// restarts when the playhead goes back.
#[derive(Debug, Default)]
pub struct KnowledgeReplay(Option<ReplayProgress>);

#[derive(Debug)]
struct ReplayProgress {
    simulation: Simulation,
    /// The timeline's generation, and the step of the keyframe at which the replay began.
    origin: (u64, u64),
    /// The index of the next command in the log.
    cursor: usize,
}

impl KnowledgeReplay {
    /// Returns the simulation at the playhead, with [`Simulation::peer_knowledge`], and whether it
    /// has seen all messages since the run began.
    pub fn follow(&mut self, line: &Timeline) -> (&Simulation, bool) {
        let playhead = line.position().step;
        let frame = line.keyframes.get(
            line.keyframes
                .index_at_step(playhead.saturating_sub(REMEMBERED_STEPS)),
        );
        let origin = (line.generation, frame.step());
        self.0.take_if(|it| {
            it.origin != origin
                || it.simulation.position().step > playhead
                || !Arc::ptr_eq(it.simulation.scenario(), line.simulation().scenario())
        });
        let ReplayProgress {
            simulation, cursor, ..
        } = self.0.get_or_insert_with(|| {
            let mut simulation = frame.restore().simulation;
            simulation.track_knowledge();
            ReplayProgress {
                simulation,
                origin,
                cursor: frame.cursor,
            }
        });
        let mut facts = Vec::new();
        for step in simulation.position().step..playhead {
            if let Some(logged) = line
                .log
                .get(*cursor)
                .filter(|logged| logged.at.step == step)
            {
                logged.repeat(simulation, &mut facts);
                *cursor += 1;
            } else {
                simulation.step(&mut facts);
            }
            facts.clear();
        }
        (simulation, frame.step() == 0)
    }
}
