//! A fact has one sentence, whenever it is put into words.

use laggard_explain::{Narrator, sentences::Detail};
use laggard_testkit::{
    generate::{Protocols, for_plans, play_move},
    runs,
};
use proptest::prelude::*;

#[test]
fn a_fact_keeps_its_sentence_as_the_run_goes_on() {
    for_plans(Protocols::Any, runs(40, 670), 1..=30, |plan| {
        let mut timeline = plan.start();
        let mut worded = Vec::new();
        for step in &plan.moves {
            let before = timeline.position().step;
            play_move(&mut timeline, step);
            let narrator = Narrator {
                timeline: &timeline,
            };
            let facts = timeline.fact_log().facts().rev();
            for fact in facts.take_while(|fact| fact.position.step > before) {
                worded.push((fact.clone(), narrator.sentence(fact, Detail::Full)));
            }
        }

        // A workload can outrun the history.
        if timeline.history().operations.forgotten() > 0 {
            return Ok(());
        }
        let narrator = Narrator {
            timeline: &timeline,
        };
        for (fact, sentence) in worded {
            prop_assert_eq!(narrator.sentence(&fact, Detail::Full), sentence);
        }
        Ok(())
    });
}
