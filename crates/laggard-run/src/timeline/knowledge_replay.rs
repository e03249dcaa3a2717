//! Computes what replicas know of each other. A run does not track that, so a second simulation
//! repeats the run on demand.

use std::sync::Arc;

use laggard_sim::Simulation;

use super::command_log::Timeline;

const DEFAULT_REMEMBERED_STEPS: u64 = 100_000;

/// A second simulation that follows the playhead of a timeline and tracks what replicas know. It
/// restarts when the playhead goes back.
#[derive(Debug)]
pub struct KnowledgeReplay {
    remembered_steps: u64,
    progress: Option<ReplayProgress>,
}

#[derive(Debug)]
struct ReplayProgress {
    simulation: Simulation,
    /// The timeline's generation, and the step of the keyframe at which the replay began.
    origin: (u64, u64),
    /// The index of the next command in the log.
    cursor: usize,
}

impl Default for KnowledgeReplay {
    fn default() -> Self {
        Self::remembering(DEFAULT_REMEMBERED_STEPS)
    }
}

impl KnowledgeReplay {
    /// Returns a replay that begins at least `steps` steps before the playhead. It does not see
    /// older messages. The default is 100,000 steps.
    pub fn remembering(steps: u64) -> Self {
        Self {
            remembered_steps: steps,
            progress: None,
        }
    }

    /// Returns the simulation at the playhead, with [`Simulation::peer_knowledge`], and whether it
    /// has seen all messages since the run began.
    pub fn follow(&mut self, timeline: &Timeline) -> (&Simulation, bool) {
        let playhead = timeline.position().step;
        let earliest_step = playhead.saturating_sub(self.remembered_steps);
        let keyframes = &timeline.keyframes;
        let keyframe = keyframes.get(keyframes.index_at_step(earliest_step));
        let origin = (timeline.generation, keyframe.step());

        self.progress.take_if(|progress| {
            let replayed = &progress.simulation;
            progress.origin != origin
                || replayed.position().step > playhead
                || !Arc::ptr_eq(replayed.scenario(), timeline.simulation().scenario())
        });
        let progress = self.progress.get_or_insert_with(|| {
            let mut simulation = keyframe.restore().simulation;
            simulation.track_knowledge();
            ReplayProgress {
                simulation,
                origin,
                cursor: keyframe.cursor,
            }
        });

        let mut facts = Vec::new();
        for step in progress.simulation.position().step..playhead {
            match timeline.log.get(progress.cursor) {
                Some(logged) if logged.at.step == step => {
                    logged.repeat(&mut progress.simulation, &mut facts);
                    progress.cursor += 1;
                }
                _ => {
                    progress.simulation.step(&mut facts);
                }
            }
            facts.clear();
        }
        (&progress.simulation, keyframe.step() == 0)
    }
}
