use std::collections::{BTreeMap, BTreeSet};

use laggard_explain::stage::play;
use laggard_run::script::step_command;
use laggard_sim::{
    RandomPurpose, Seed,
    action::{Command, NodeFault},
    protocol::program::Program,
    scenario::RaceKind,
};
use laggard_testkit::{
    built_in,
    programs::{Gossip, Ranking, Register, Sending, Tampered, Template, with_program},
    runs, scenario, seeds,
};
use strum::VariantArray as _;

use super::*;

fn stories(stage: &str, program: impl Program + 'static) -> Stories {
    Stories::new(&with_program(built_in(stage), program)).expect("stories")
}

fn result(story: &Arc<Scenario>) -> StageResult {
    play(story, story.seed)
}

#[test]
fn a_right_program_passes_each_story_however_it_is_shrunk() {
    for stage in (1..=9).map(|number| format!("lab-{number}")) {
        let stories = match &*stage {
            "lab-6" => stories(
                &stage,
                Gossip {
                    ranking: Ranking::Counters,
                    ..Gossip::default()
                },
            ),
            "lab-7" => stories(
                &stage,
                Tampered(|call, result| {
                    result.send.retain(|message| {
                        message.to == call.peers[call.seed as usize % call.peers.len()]
                    });
                }),
            ),
            "lab-8" => stories(&stage, Register::Regular),
            "lab-9" => stories(&stage, Register::Atomic),
            _ => stories(&stage, Gossip::default()),
        };
        for (id, seed) in stories.aimed().into_iter().zip(seeds(1_000)) {
            let story = stories.draw(id).expect("a story");
            let result = play(&story, Seed(seed));
            assert_eq!(result, StageResult::Passed, "seed {seed}\n{}", story.text);
        }
        for number in seeds(runs(1, 8)) {
            let mut random = Seed(number).stream(RandomPurpose::Prediction, [0, 0]);
            let mut plans = vec![stories.plan(number)];
            while !plans.is_empty() {
                let plan = &plans[random.index(plans.len())];
                let story = stories.preset(plan, None).expect("a story");
                let result = result(&story);
                assert!(
                    matches!(result, StageResult::Passed),
                    "{result}\n{}",
                    story.text
                );
                plans = plan.smaller_plans(&stories.rules);
            }
        }
    }
}

#[test]
fn a_shrunk_story_is_shorter_and_breaks_the_same_requirement() {
    for stories in [
        stories("lab-1", Template),
        stories(
            "lab-3",
            Gossip {
                sending: Sending::Once,
                ..Gossip::default()
            },
        ),
        stories("lab-6", Template),
    ] {
        for number in seeds(runs(1, 8)) {
            let whole = stories.draw(StoryId::Random(number)).expect("a story");
            let shrunk = stories
                .shrink(StoryId::Random(number), None, &|_| {})
                .expect("a story");
            let [before, after] =
                [&whole, &shrunk].map(|story| result(story).failure().expect("a failure").kind);
            assert_eq!(before, after);
            assert!(
                shrunk.script.len() * 2 < whole.script.len(),
                "{}",
                shrunk.text
            );
        }
    }
}

#[test]
fn large_states_use_up_the_limit_of_shrinking_sooner() {
    let first_percentage = |program: Tampered| {
        let story = with_program(scenario("title: T\nscript: [{pause: 20s}]"), program);
        let used = std::cell::Cell::new(0);
        ShrinkingEffort::new(&story, None, &|percent| used.set(percent)).play(&story);
        used.get()
    };
    let small = first_percentage(Tampered(|_, _| {}));
    let large = first_percentage(Tampered(|_, result| {
        result.state = format!("{} 0 value", "k".repeat(200_000));
        result.text = "large".to_owned();
        result.send.clear();
    }));
    assert!(0 < small && 2 * small < large, "{small} and {large}");
}

#[test]
fn stories_have_only_the_faults_that_their_task_names() {
    let tasks = [
        "",
        "",
        "partition",
        "crash",
        "crash loss partition",
        "skew",
        "partition",
        "partition skew",
        "delay freeze loss partition skew",
    ];
    for (stage, named) in (1..).zip(tasks) {
        let stories = Stories::new(&Arc::new(built_in(&format!("lab-{stage}")))).expect("stories");
        let mut faults = BTreeSet::new();
        for id in seeds(runs(6, 20))
            .map(StoryId::Random)
            .chain(stories.aimed())
        {
            let story = stories.draw(id).expect("a story");
            let sections = PresetSections::of(&story).expect("sections");
            let network = sections.get("network");
            faults.extend(
                network
                    .get("loss")
                    .or(network.get("duplicate"))
                    .map(|_| "loss"),
            );
            for command in story.script.iter().filter_map(step_command) {
                faults.insert(match command {
                    Command::Submit(_) => continue,
                    Command::Partition { .. } | Command::Heal(_) => "partition",
                    Command::SetLink { .. } => "delay",
                    Command::Fault(NodeFault::Freeze | NodeFault::Thaw, _) => "freeze",
                    Command::Fault(..) => "crash",
                    Command::Skew { .. } => "skew",
                    other => panic!("{other:?}"),
                });
            }
        }
        assert_eq!(faults, named.split_whitespace().collect(), "lab-{stage}");
    }
}

#[test]
fn every_episode_is_a_valid_script_in_a_cluster_of_any_size() {
    let stage = scenario(
        "{title: Mine, stage: {stories: {episodes: [new_key], replicas: [2, 3, 4, 5, 6, 7, 8, 9]}}}",
    );
    let mut stories = Stories::new(&stage.into()).expect("stories");
    stories.rules.episodes = EpisodeKind::VARIANTS.to_vec();
    let mut sizes = BTreeSet::new();
    // The sizes cycle, so it takes eight stories to try them all.
    for number in seeds(runs(8, 80).max(8)).chain([u64::MAX]) {
        sizes.insert(
            stories
                .draw(StoryId::Random(number))
                .expect("a story")
                .replicas
                .len(),
        );
    }
    assert_eq!(sizes, (2..=StoryRules::MAX_REPLICAS).collect());
}

#[test]
fn a_stage_that_cannot_be_drawn_or_passed_is_refused() {
    for stage in [
        "weight: 0",
        "stories: {episodes: []}",
        "stories: {episodes: [bridge], replicas: []}",
        "stories: {episodes: [bridge], replicas: [2]}",
        "stories: {episodes: [bridge], replicas: [10]}",
        "stories: {episodes: [partition, fresh_reads]}",
        "stories: {episodes: [partition], races: [long_log]}",
    ] {
        let text = format!("{{title: Mine, stage: {{{stage}}}}}");
        assert!(
            laggard_preset::parse("mine", text.as_bytes()).is_err(),
            "{stage}"
        );
    }
}

#[test]
fn an_expectation_that_names_a_replica_of_the_stage_is_refused() {
    let stage = scenario(
        "{title: Mine, stage: {stories: {episodes: [overwrite], expect: [{replica: a, key: color, holds: 1}]}}}",
    );
    let stories = Stories::new(&stage.into()).expect("stories");
    assert!(matches!(
        stories.draw(StoryId::Random(0)),
        Err(StoryError::Invalid(_))
    ));
}

#[test]
fn each_race_and_episode_is_aimed_at_each_replica_and_is_found_by_its_name() {
    let mut stories = Stories::new(&built_in("lab-9").into()).expect("stories");
    assert_eq!(stories.rules.races, RaceKind::VARIANTS);
    stories.rules.episodes = EpisodeKind::VARIANTS.repeat(2);
    stories.rules.replicas = vec![StoryRules::MAX_REPLICAS];

    let mut turns: BTreeMap<String, Vec<Arc<Scenario>>> = BTreeMap::new();
    for id in stories.aimed() {
        let name = id.to_string();
        assert_eq!(stories.find(&name).ok(), Some(id));
        let (plot, _) = name.split_once('@').expect("a replica");
        turns
            .entry(plot.to_owned())
            .or_default()
            .push(stories.draw(id).expect("a story"));
    }
    assert_eq!(
        turns.len(),
        RaceKind::VARIANTS.len() + EpisodeKind::VARIANTS.len()
    );
    for (plot, turns) in turns {
        assert_eq!(turns.len(), turns[0].replicas.len(), "{plot}");
        let scripts: BTreeSet<String> = turns
            .iter()
            .map(|story| format!("{:?}", story.script))
            .collect();
        assert_eq!(scripts.len(), turns.len(), "{plot}");
    }
}

#[test]
fn an_unknown_story_is_refused_with_the_nearest_choices() {
    let stories = Stories::new(&built_in("lab-2").into()).expect("stories");
    for (name, expected) in [
        (
            "overwrite@rome",
            "overwrite@oslo, overwrite@lima, overwrite@tokyo",
        ),
        ("long_log@oslo", "concurrent_writes, overwrite"),
        ("", "concurrent_writes, overwrite"),
    ] {
        let Err(StoryError::Unknown { choices, .. }) = stories.find(name) else {
            panic!("`{name}` was found");
        };
        assert_eq!(choices, expected);
    }
}
