//! What the screen knows, and how keys and the answers of the servers change it.

use std::{collections::VecDeque, time::Duration};

use laggard_postgres::{
    Answer, CommitStatus, DemoQuery, DemoState, OWN_CLIENT, Port, ReadStatus, Status,
};
use laggard_term::theme::ValueColours;

use super::worker::{Reply, Request, Update};
use crate::tui::keys::{self, Action, ActionGroup};

/// The most statements that are remembered, which is more than a screen shows.
const MAX_STATEMENTS: usize = 128;

/// What stays the same while the servers run.
#[derive(Debug, Clone)]
pub(crate) struct Servers {
    /// The version of PostgreSQL, such as `18.1`.
    pub(crate) version: String,
    pub(crate) answer: Answer,
    pub(crate) primary: ServerInfo,
    pub(crate) replica: ServerInfo,
}

#[derive(Debug, Clone)]
pub(crate) struct ServerInfo {
    pub(crate) port: u16,
    /// A line for a shell that opens `psql` there.
    pub(crate) psql_line: String,
}

/// The user's command, which runs beside the screen.
#[derive(Debug, Clone)]
pub(crate) struct CommandInfo {
    pub(crate) name: String,
    /// The path of the file that gets its output.
    pub(crate) output: String,
}

#[derive(Debug, Clone)]
pub(super) enum Statement {
    Commit(CommitStatus),
    Read(Read),
}

#[derive(Debug, Clone)]
pub(super) struct Read {
    pub(super) port: Port,
    pub(super) status: ReadStatus,
    /// The answer, which is known only for the reads of the key `r`.
    pub(super) answer: Option<DemoQuery>,
}

impl Statement {
    pub(super) fn port(&self) -> Port {
        match self {
            Self::Commit(_) => Port::Primary,
            Self::Read(read) => read.port,
        }
    }

    pub(super) fn is_stale(&self) -> bool {
        matches!(self, Self::Read(read) if read.status.missed.is_some())
    }

    fn client(&self) -> &str {
        match self {
            Self::Commit(commit) => &commit.client,
            Self::Read(read) => &read.status.client,
        }
    }

    /// Returns the name of the client, as the subject of a sentence.
    pub(super) fn subject(&self) -> &str {
        match self.client() {
            OWN_CLIENT => "You",
            "" => "A client",
            name => name,
        }
    }
}

/// What the caption is about.
#[derive(Debug, Clone)]
pub(super) enum News {
    Start,
    Statement(Statement),
    Stopped,
    Resumed,
    Stepped(u64),
    Lag(Duration),
    /// The exit status of the command.
    CommandEnded(u8),
    /// The reason why a key did nothing.
    Refusal(String),
}

/// What is left to do after a key.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Done,
    Ask(Request),
    Quit,
}

/// The state of the screen. None of its texts has a control character.
#[derive(Debug)]
pub(super) struct State {
    pub(super) servers: Servers,
    pub(super) command: Option<CommandInfo>,
    /// The exit status of the command, once it has ended.
    pub(super) command_exit: Option<u8>,
    pub(super) status: Status,
    /// Why the status is out of date, if it is.
    pub(super) outage: Option<String>,
    /// The last statements, the oldest first.
    pub(super) statements: VecDeque<Statement>,
    pub(super) news: News,
    pub(super) selected: Port,
    pub(super) is_help_open: bool,
    /// True while the lines that open `psql` are shown. They contain the password.
    pub(super) shows_psql: bool,
    pub(super) colours: ValueColours,
}

impl State {
    pub(super) fn new(servers: Servers, mut command: Option<CommandInfo>) -> Self {
        if let Some(command) = &mut command {
            make_printable(&mut command.name);
            make_printable(&mut command.output);
        }
        let mut state = Self {
            servers,
            command,
            command_exit: None,
            status: Status {
                primary: DemoState::initial(),
                replica: DemoState::initial(),
                ..Status::default()
            },
            outage: None,
            statements: VecDeque::new(),
            news: News::Start,
            selected: Port::Replica,
            is_help_open: false,
            shows_psql: false,
            colours: ValueColours::default(),
        };
        state.assign_colours();
        state
    }

    pub(super) fn on_action(&mut self, action: Action) -> Outcome {
        let was_help_open = std::mem::take(&mut self.is_help_open);
        match action {
            Action::Quit => return Outcome::Quit,
            Action::Write => return Outcome::Ask(Request::Write),
            Action::Read => return Outcome::Ask(Request::Read(self.selected)),
            Action::Isolate => return Outcome::Ask(Request::Stop),
            Action::Heal => return Outcome::Ask(Request::Resume),
            Action::StepForward => return Outcome::Ask(Request::Step),
            Action::LessLatency => return Outcome::Ask(Request::LessLag),
            Action::MoreLatency => return Outcome::Ask(Request::MoreLag),
            Action::Pick(1) | Action::Left | Action::Up => self.selected = Port::Primary,
            Action::Pick(2) | Action::Right | Action::Down => self.selected = Port::Replica,
            Action::Help => self.is_help_open = !was_help_open,
            Action::Inspect => self.shows_psql = !self.shows_psql,
            Action::Close if was_help_open => {}
            Action::Close if self.shows_psql => self.shows_psql = false,
            Action::Close => {
                let newest = self.statements.back().cloned();
                self.news = newest.map_or(News::Start, News::Statement);
            }
            _ => self.refuse(&refusal(action)),
        }
        Outcome::Done
    }

    pub(super) fn refuse(&mut self, why: &str) {
        let mut why = why.to_owned();
        make_printable(&mut why);
        self.news = News::Refusal(why);
    }

    pub(super) fn on_command_end(&mut self, exit_code: u8) {
        self.command_exit = Some(exit_code);
        self.news = News::CommandEnded(exit_code);
    }

    pub(super) fn on_update(&mut self, update: Update) {
        match update {
            Update::Status(status, reply) => {
                self.outage = None;
                let new_count = self.take_status(*status);
                if let Some(reply) = reply {
                    self.take_reply(reply, new_count);
                }
                let excess = self.statements.len().saturating_sub(MAX_STATEMENTS);
                self.statements.drain(..excess);
                self.assign_colours();
            }
            Update::Waiting => self.outage = Some("PostgreSQL has not answered yet.".to_owned()),
            Update::Failed(error) => {
                let mut text = format!("A server cannot be queried: {error}.");
                make_printable(&mut text);
                self.outage = Some(text);
            }
        }
    }

    /// Returns true if a stale read stays in the caption while the command sends further statements.
    /// Otherwise the next statement of the same request would replace it before anyone has read it.
    pub(super) fn is_stale_read_kept(&self) -> bool {
        self.is_command_running()
            && matches!(&self.news, News::Statement(statement) if statement.is_stale())
    }

    fn is_command_running(&self) -> bool {
        self.command.is_some() && self.command_exit.is_none()
    }

    /// Appends the new statements of `status` in their order, and returns their number.
    fn take_status(&mut self, mut status: Status) -> usize {
        make_status_printable(&mut status);
        let is_new_commit = |commit: &&CommitStatus| commit.number > self.status.committed;
        let is_new_read = |read: &&ReadStatus| read.number > self.status.reads;
        let mut commits = status.commits.iter().filter(is_new_commit).peekable();
        let mut new = Vec::new();
        for read in status.recent_reads.iter().filter(is_new_read) {
            while let Some(commit) = commits.next_if(|commit| commit.number <= read.commits_before)
            {
                new.push(Statement::Commit(commit.clone()));
            }
            new.push(Statement::Read(Read {
                port: Port::Replica,
                status: read.clone(),
                answer: None,
            }));
        }
        new.extend(commits.cloned().map(Statement::Commit));

        if let Some(stale) = new.iter().rfind(|statement| statement.is_stale()) {
            self.news = News::Statement(stale.clone());
        }
        // The command's last statements may be seen only after its end, which matters more.
        let has_just_ended = matches!(self.news, News::CommandEnded(_));
        if let Some(newest) = new.last()
            && !self.is_stale_read_kept()
            && !has_just_ended
        {
            self.news = News::Statement(newest.clone());
        }
        self.status = status;
        let count = new.len();
        self.statements.extend(new);
        count
    }

    /// Takes the reply to a key. Its statement is among the last `new_count`, if it has one.
    fn take_reply(&mut self, reply: Reply, new_count: usize) {
        match reply {
            Reply::Wrote => {
                let own = self.own_statement(Port::Primary, new_count).cloned();
                match own {
                    Some(own) => self.news = News::Statement(own),
                    None => {
                        self.refuse("The update changed nothing: the table demo has no row 'ann'.");
                    }
                }
            }
            Reply::Read(port, answer) => self.take_answer(port, answer, new_count),
            Reply::Stopped => self.news = News::Stopped,
            Reply::Resumed => self.news = News::Resumed,
            Reply::Stepped(Some(number)) => self.news = News::Stepped(number),
            Reply::Stepped(None) => self.refuse("No commit is held. Press w to make one."),
            Reply::Lag(Some(lag)) => self.news = News::Lag(lag),
            Reply::Lag(None) => self.refuse("The keys can set the lag only between 0 s and 60 s."),
            Reply::Failed(error) => self.refuse(&error.to_string()),
        }
    }

    fn take_answer(&mut self, port: Port, mut answer: DemoQuery, new_count: usize) {
        if let Some(value) = &mut answer.value {
            make_printable(value);
        }
        if port == Port::Primary {
            // The status lists only the reads at the replica.
            let status = ReadStatus {
                client: OWN_CLIENT.to_owned(),
                sql: answer.sql.clone(),
                ..ReadStatus::default()
            };
            let answer = Some(answer);
            let read = Statement::Read(Read {
                port,
                status,
                answer,
            });
            self.statements.push_back(read.clone());
            self.news = News::Statement(read);
        } else if let Some(Statement::Read(read)) = self.own_statement(port, new_count) {
            read.answer = Some(answer);
            self.news = News::Statement(Statement::Read(read.clone()));
        }
    }

    fn own_statement(&mut self, port: Port, new_count: usize) -> Option<&mut Statement> {
        let mut new = self.statements.iter_mut().rev().take(new_count);
        new.find(|statement| statement.port() == port && statement.client() == OWN_CLIENT)
    }

    fn assign_colours(&mut self) {
        let status = &self.status;
        let held = [&status.primary.value, &status.replica.value];
        let written = status.commits.iter().rev().map(|commit| &commit.demo_value);
        let initial = DemoState::initial().value;
        let values = held.into_iter().chain(written).chain([&initial]);
        self.colours.assign(values.flatten().cloned());
        self.colours.set_newest(status.primary.value.clone());
    }
}

/// Returns the reason why a key of the simulation does nothing here.
fn refusal(action: Action) -> String {
    let entry = keys::entry(action);
    let text = match action {
        Action::Pick(_) => "There are two servers. Press 1 for the primary or 2 for the replica.",
        Action::StepBack | Action::TellBack => "Real servers cannot be rewound.",
        Action::Undo => "A real commit cannot be undone. Press w to write another value.",
        Action::PauseOrRun => "Real time cannot be paused. Press p to stop the stream instead.",
        Action::WriteTyped => "To write a value of your own, press Enter and use psql.",
        _ if entry.is_some_and(|entry| entry.group == ActionGroup::Time) => {
            "Real time cannot be skipped. Press . to let one commit through."
        }
        _ => {
            let name = entry.map_or("that", |entry| entry.name).replace('-', " ");
            return format!(
                "Only a simulation has \"{name}\". Press ? to see the keys for real servers."
            );
        }
    };
    text.to_owned()
}

fn make_status_printable(status: &mut Status) {
    let mut texts: Vec<&mut String> = Vec::new();
    texts.extend(&mut status.primary.value);
    texts.extend(&mut status.replica.value);
    for commit in &mut status.commits {
        texts.extend([&mut commit.client, &mut commit.sql]);
        texts.extend(&mut commit.table);
        texts.extend(&mut commit.demo_value);
    }
    for read in &mut status.recent_reads {
        texts.extend([&mut read.client, &mut read.sql]);
        texts.extend(read.missed.as_mut().map(|missed| &mut missed.sql));
    }
    for text in texts {
        make_printable(text);
    }
}

/// Replaces the characters that would command the terminal, break the line or reverse its direction.
fn make_printable(text: &mut String) {
    let is_harmful = |letter: char| {
        letter.is_control() || matches!(letter, '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
    };
    *text = text.replace(is_harmful, "?");
}
