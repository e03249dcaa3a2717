//! Describes the picture of an exercise on clocks in sentences.

use laggard_practice::exercise::clocks::{ClockExercise, Event, EventDiagram, Vectors};
use laggard_sim::data::CausalOrder;

use super::{
    text,
    words::{cut_name, vector},
};
use crate::cli::native::judge::slide::{AlternativeText, list_with_and};

pub(super) fn of_exercise(exercise: &ClockExercise, has_answers: bool) -> AlternativeText {
    match exercise {
        ClockExercise::Diagram(diagram) => of_diagram(diagram, has_answers),
        ClockExercise::Vectors(vectors) => of_vectors(vectors, has_answers),
    }
}

fn of_diagram(diagram: &EventDiagram, has_answers: bool) -> AlternativeText {
    let name = |event: usize| &diagram.events[event].name;
    let mut sentences = vec!["Time runs downward.".to_owned()];
    for (index, process) in diagram.processes.iter().enumerate() {
        let own = diagram.events.iter().filter(|it| it.process == index);
        let names: Vec<_> = own.map(name_with_action).collect();
        sentences.push(match &names[..] {
            [one] => format!("{process} has the event {one}."),
            _ => format!("{process} has the events {}.", list_with_and(&names)),
        });
    }
    for message in &diagram.messages {
        let from = name(message.from);
        sentences.push(match message.to {
            Some(to) => format!("A message goes from {from} to {}.", name(to)),
            None => format!("The message of {from} is never received."),
        });
    }
    for cut in &diagram.cuts {
        let last: Vec<_> = cut.frontier.iter().map(|it| name(*it).clone()).collect();
        sentences.push(format!("A cut ends after {}.", list_with_and(&last)));
    }
    for event in diagram.events.iter().filter(|it| it.is_chosen) {
        sentences.push(format!("The exercise asks about {}.", event.name));
    }
    sentences.push(text::starting_values(diagram));
    if has_answers {
        sentences.extend(answers(diagram));
    }
    let subject = if has_answers {
        "Logical clocks"
    } else {
        "Events"
    };
    AlternativeText {
        title: format!(
            "{subject} of {}: {}",
            list_with_and(&diagram.processes),
            text::summary(diagram, has_answers)
        ),
        description: sentences.join(" "),
    }
}

fn name_with_action(event: &Event) -> String {
    match &event.action {
        Some(action) => format!("{} {action}", event.name),
        None => event.name.clone(),
    }
}

fn answers(diagram: &EventDiagram) -> Vec<String> {
    let mut sentences = Vec::new();
    for cut in &diagram.cuts {
        let verdict = text::verdict(diagram, cut);
        sentences.push(format!("The {} is {verdict}.", cut_name(diagram, cut)));
    }
    for (index, event) in diagram.events.iter().enumerate() {
        sentences.push(format!(
            "Event {} has Lamport time {} and vector {}.",
            event.name,
            event.lamport,
            vector(&event.vector)
        ));
        if event.is_chosen {
            let related = |relation| text::related(diagram, relation, index);
            sentences.push(format!(
                "It comes after {}, comes before {}, and is concurrent with {}.",
                related(CausalOrder::Before),
                related(CausalOrder::After),
                related(CausalOrder::Concurrent)
            ));
        }
    }
    sentences
}

fn of_vectors(vectors: &Vectors, has_answers: bool) -> AlternativeText {
    let mut sentences = Vec::from_iter(text::entries(vectors));
    let mut names = Vec::new();
    for (name, counts) in &vectors.vectors {
        sentences.push(format!("The vector {name} is {}.", vector(counts)));
        names.push(name.clone());
    }
    if has_answers {
        sentences.extend(text::relations(vectors));
        sentences.push(format!("The maximum is {}.", vector(&vectors.maximum())));
    }
    AlternativeText {
        title: format!("The vector clocks {}", list_with_and(&names)),
        description: sentences.join(" "),
    }
}
