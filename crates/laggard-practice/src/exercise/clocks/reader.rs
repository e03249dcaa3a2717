//! Turns the rows of a text into a diagram or into vectors.

use laggard_sim::data::CausalOrder;
use laggard_support::text::join;

use super::{
    ClockExercise, Cut, Event, EventDiagram, Message, Vectors,
    error::{Mistake, ReadResult},
    syntax::{Action, Name, Rows, WrittenEvent, WrittenVector},
};

pub(super) const MAX_PROCESSES: usize = 8;
pub(super) const MAX_EVENTS: usize = 200;
const MAX_MESSAGES: usize = 400;
const MAX_VECTORS: usize = 20;
const MAX_CUTS: usize = 20;

pub(super) fn read(text: &str) -> ReadResult<ClockExercise> {
    let rows = Rows::read(text)?;
    let has_diagram = !(rows.processes.is_empty()
        && rows.messages.is_empty()
        && rows.cuts.is_empty()
        && rows.chosen.is_empty()
        && rows.initial.is_empty());
    match rows.vectors.first() {
        Some(first) if has_diagram => Mistake::VectorsAndDiagram.at(&first.name.range),
        Some(_) => vectors(&rows.vectors).map(ClockExercise::Vectors),
        None => DiagramReader::default()
            .read(&rows)
            .map(ClockExercise::Diagram),
    }
}

#[derive(Default)]
struct DiagramReader<'a> {
    diagram: EventDiagram,
    /// How each event of the diagram was written.
    written: Vec<&'a WrittenEvent>,
}

impl<'a> DiagramReader<'a> {
    fn read(mut self, rows: &'a Rows) -> ReadResult<EventDiagram> {
        for (label, events) in &rows.processes {
            let process = self.add_process(label)?;
            for event in events {
                self.add_event(process, event)?;
            }
        }
        self.add_named_messages()?;
        for ends in &rows.messages {
            self.add_message(ends)?;
        }
        for names in &rows.cuts {
            self.add_cut(names)?;
        }
        for name in &rows.chosen {
            let event = self.event(name)?;
            self.diagram.events[event].is_chosen = true;
        }
        for (label, value) in &rows.initial {
            self.set_initial(label.as_ref(), *value)?;
        }
        if self.written.is_empty() {
            return Mistake::NoEvents.at(&(0..0));
        }
        if let Err(cycle) = self.diagram.compute_clocks() {
            let names = cycle.iter().map(|event| &self.diagram.events[*event].name);
            return Mistake::Cycle(join(names, " → ")).at(&self.written[cycle[0]].name.range);
        }
        self.check_paired_names()?;
        Ok(self.diagram)
    }

    /// Fails if names such as `s1` and `r1` suggest a message that is not listed and that would
    /// change a clock.
    fn check_paired_names(&self) -> ReadResult<()> {
        let diagram = &self.diagram;
        // The events of a process R are often called `r1` and `r2`.
        let message_of = |event: &Event, verbs: &[&str]| {
            let name = event.name.to_lowercase();
            let (verb, message) = name.split_at(name.find(|c: char| !c.is_alphabetic())?);
            let is_process = diagram.processes[event.process].eq_ignore_ascii_case(verb);
            (verbs.contains(&verb) && !is_process).then(|| message.to_owned())
        };
        for (to, receipt) in diagram.events.iter().enumerate() {
            let message = message_of(receipt, &["r", "rcv", "recv", "receive"]);
            if message.is_none() || diagram.messages.iter().any(|it| it.to == Some(to)) {
                continue;
            }
            for (from, sending) in diagram.events.iter().enumerate() {
                if message_of(sending, &["s", "snd", "send"]) == message
                    && diagram.relation(from, to) == CausalOrder::Concurrent
                {
                    let mistake = Mistake::PairedByName(sending.name.clone(), receipt.name.clone());
                    return mistake.at(&self.written[to].name.range);
                }
            }
        }
        Ok(())
    }

    /// Returns the process with this `label`, which is added if it is new.
    fn add_process(&mut self, label: &Name) -> ReadResult<usize> {
        let processes = &mut self.diagram.processes;
        if let Some(known) = processes.iter().position(|it| *it == label.text) {
            return Ok(known);
        }
        let mut others = processes.iter();
        if let Some(other) = others.find(|it| it.eq_ignore_ascii_case(&label.text)) {
            return Mistake::SimilarLabels(other.clone(), label.text.clone()).at(&label.range);
        }
        if processes.len() == MAX_PROCESSES {
            return Mistake::TooLarge(MAX_PROCESSES, "processes").at(&label.range);
        }
        processes.push(label.text.clone());
        self.diagram.initial.push(0);
        Ok(processes.len() - 1)
    }

    fn add_event(&mut self, process: usize, written: &'a WrittenEvent) -> ReadResult<()> {
        let Name { text, range } = &written.name;
        let events = &self.diagram.events;
        if events.len() == MAX_EVENTS {
            return Mistake::TooLarge(MAX_EVENTS, "events").at(range);
        }
        let previous = events.iter().rfind(|event| event.process == process);
        let position = previous.map_or(1, |event| event.position + 1);
        let name = match written.action {
            Some(_) => format!("{}.{position}", self.diagram.processes[process]),
            None => text.clone(),
        };
        // Several processes may receive the same message.
        let is_receipt = matches!(written.action, Some(Action::Receive(_)));
        let is_same = |(event, other): (&Event, &&WrittenEvent)| {
            event.name == name
                || other.name.text == *text && (!is_receipt || event.process == process)
        };
        if events.iter().zip(&self.written).any(is_same) {
            return Mistake::Repeated(text.clone()).at(range);
        }
        self.diagram.events.push(Event {
            name,
            action: written.action.as_ref().map(|_| text.clone()),
            process,
            position,
            is_chosen: written.is_chosen,
            lamport: 0,
            vector: Vec::new(),
        });
        self.written.push(written);
        Ok(())
    }

    fn add_named_messages(&mut self) -> ReadResult<()> {
        let find = |action: Action| {
            let mut events = self.written.iter();
            events.position(|event| event.action.as_ref() == Some(&action))
        };
        for (index, event) in self.written.iter().enumerate() {
            let message = match &event.action {
                Some(Action::Receive(name)) => Message {
                    from: find(Action::Send(name.clone()))
                        .ok_or((Mistake::NeverSent(name.clone()), event.name.range.clone()))?,
                    to: Some(index),
                },
                Some(Action::Send(name)) if find(Action::Receive(name.clone())).is_none() => {
                    Message {
                        from: index,
                        to: None,
                    }
                }
                _ => continue,
            };
            self.diagram.messages.push(message);
        }
        Ok(())
    }

    fn add_message(&mut self, [sending, receipt]: &[Name; 2]) -> ReadResult<()> {
        let from = self.event(sending)?;
        let to = self.event(receipt)?;
        let range = sending.range.start..receipt.range.end;
        let process = self.diagram.events[from].process;
        if process == self.diagram.events[to].process {
            return Mistake::WithinProcess(self.diagram.processes[process].clone()).at(&range);
        }
        let messages = &mut self.diagram.messages;
        if messages.len() >= MAX_MESSAGES {
            return Mistake::TooLarge(MAX_MESSAGES, "messages").at(&range);
        }
        let message = Message { from, to: Some(to) };
        // An arrow says where a `send(m)` without a `recv(m)` arrives.
        messages.retain(|it| *it != message && *it != Message { from, to: None });
        messages.push(message);
        Ok(())
    }

    fn add_cut(&mut self, names: &[Name]) -> ReadResult<()> {
        let mut frontier: Vec<usize> = Vec::new();
        for name in names {
            if self.diagram.cuts.len() == MAX_CUTS {
                return Mistake::TooLarge(MAX_CUTS, "cuts").at(&name.range);
            }
            let is_count = name.text.parse::<u32>().is_ok();
            let event = match self.event(name) {
                Err(_) if is_count => Mistake::MalformedCut.at(&name.range),
                found => found,
            }?;
            let process = self.diagram.events[event].process;
            if frontier
                .iter()
                .any(|it| self.diagram.events[*it].process == process)
            {
                return Mistake::TwoInCut(self.diagram.processes[process].clone()).at(&name.range);
            }
            frontier.push(event);
        }
        self.diagram.cuts.push(Cut { frontier });
        Ok(())
    }

    fn set_initial(&mut self, label: Option<&Name>, value: u32) -> ReadResult<()> {
        let Some(Name { text, range }) = label else {
            self.diagram.initial.fill(value);
            return Ok(());
        };
        let Some(process) = self.diagram.processes.iter().position(|it| it == text) else {
            return Mistake::UnknownProcess(text.clone()).at(range);
        };
        self.diagram.initial[process] = value;
        Ok(())
    }

    /// Finds an event by what was written for it, or else by its position.
    fn event(&self, Name { text, range }: &Name) -> ReadResult<usize> {
        let mut named = (0..self.written.len()).filter(|it| self.written[*it].name.text == *text);
        match (named.next(), named.next()) {
            (Some(event), None) => Ok(event),
            (Some(_), Some(_)) => Mistake::AmbiguousEvent(text.clone()).at(range),
            (None, _) => {
                let EventDiagram {
                    processes, events, ..
                } = &self.diagram;
                let is_there =
                    |it: &Event| format!("{}.{}", processes[it.process], it.position) == *text;
                let found = events.iter().position(is_there);
                found.ok_or((Mistake::UnknownEvent(text.clone()), range.clone()))
            }
        }
    }
}

fn vectors(written: &[WrittenVector]) -> ReadResult<Vectors> {
    if let Some(excess) = written.get(MAX_VECTORS) {
        return Mistake::TooLarge(MAX_VECTORS, "vectors").at(&excess.name.range);
    }
    let all_counts = written.iter().flat_map(|vector| &vector.counts);
    let processes = laggard_support::distinct(
        all_counts.filter_map(|(name, _)| Some(name.as_ref()?.text.clone())),
    );
    let mut vectors: Vec<(String, Vec<u32>)> = Vec::new();
    for vector in written {
        let Name { text, range } = &vector.name;
        if vectors.iter().any(|(name, _)| name == text) {
            return Mistake::Repeated(text.clone()).at(range);
        }
        let counts = if processes.is_empty() {
            vector.counts.iter().map(|(_, count)| *count).collect()
        } else {
            named_counts(vector, &processes)?
        };
        match vectors.first() {
            Some((_, first)) if first.len() != counts.len() => {
                return Mistake::UnequalLength(first.len()).at(range);
            }
            _ => vectors.push((text.clone(), counts)),
        }
    }
    if let [only] = written {
        return Mistake::LoneVector.at(&only.name.range);
    }
    Ok(Vectors { processes, vectors })
}

fn named_counts(vector: &WrittenVector, processes: &[String]) -> ReadResult<Vec<u32>> {
    let mut counts = vec![None; processes.len()];
    for (name, count) in &vector.counts {
        let index = |name: &Name| processes.iter().position(|it| *it == name.text);
        let Some((name, index)) = name.as_ref().and_then(|name| Some((name, index(name)?))) else {
            return Mistake::PartlyNamed.at(&vector.name.range);
        };
        if counts[index].replace(*count).is_some() {
            return Mistake::Repeated(name.text.clone()).at(&name.range);
        }
    }
    Ok(counts.into_iter().map(Option::unwrap_or_default).collect())
}
