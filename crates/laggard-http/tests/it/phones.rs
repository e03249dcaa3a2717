//! Tests that a class cannot change a scripted run. Phones read and write through every endpoint at
//! every prompt, and the run stays the same. Nothing that a student types reaches the run either.

mod fates;
mod sides;

use std::{
    io::{BufRead as _, BufReader, Read as _, Write as _},
    net::{SocketAddr, TcpStream},
    sync::{Arc, Mutex},
    time::Duration,
};

use laggard_session::{
    AccessCodes, ActorHandle, AutoPause, ClockMode, ServerInfo, SessionOptions, SessionRequest,
    class::participants::{Classroom, ScreenSummary, VoteKind},
    spawn,
};
use laggard_sim::{
    RunPosition, Seed, SimDuration,
    scenario::{PhoneAccess, PredictionChoice, Scenario, StepAction},
};
use laggard_testkit::{built_in, runs, scenario};
use laggard_view::{AnswerState, ClockState, Snapshot, correct_answer};
use rand::seq::IndexedRandom as _;
use serde_json::Value;
use tokio::runtime::{Builder, Runtime};

/// A session with a server that requires the join code. Its clock runs only for the script.
struct Class {
    runtime: Runtime,
    handle: ActorHandle,
    address: SocketAddr,
    classroom: Arc<Classroom>,
    /// The name and the cookie of each phone.
    phones: Vec<(String, String)>,
}

/// The status and the body of a response.
type Answer = (u16, String);

impl Class {
    fn open(scenario: &Scenario, seed: Seed, names: &[&str]) -> Self {
        Self::with_clock(scenario, seed, names, ClockMode::WallClock)
    }

    /// Opens a class in which the paused clock refuses no request.
    fn unpaused(scenario: &Scenario, names: &[&str]) -> Self {
        Self::with_clock(scenario, Seed(1), names, ClockMode::OnRequest)
    }

    fn with_clock(scenario: &Scenario, seed: Seed, names: &[&str], clock: ClockMode) -> Self {
        let runtime = Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime");
        let (listener, server) =
            laggard_http::listen(SocketAddr::from(([127, 0, 0, 1], 0)), None, &[]).expect("a port");
        let address = listener.local_addr().expect("an address");
        let codes = Some(AccessCodes {
            join: "CLASS".into(),
            admin: "ADMIN".into(),
        });
        let start = SessionOptions {
            seed,
            auto_pause: AutoPause::Never,
            clock: ClockState::Stopped,
        };
        let handle = runtime.block_on(async { spawn(Arc::new(scenario.clone()), start).0 });
        let server = Arc::new(ServerInfo {
            codes,
            clock,
            ..server
        });
        let classroom = Arc::new(Classroom::default());
        runtime.spawn(laggard_http::run(
            listener,
            server,
            handle.clone(),
            Arc::clone(&classroom),
        ));
        let mut class = Self {
            runtime,
            handle,
            address,
            classroom,
            phones: Vec::new(),
        };
        class.phones = names
            .iter()
            .map(|name| (format!("@{name}"), class.join(name)))
            .collect();
        class
    }

    /// Joins the class, and returns the phone's cookie.
    fn join(&self, name: &str) -> String {
        let answer = self.send("POST /join", "", &format!(r#"{{"name": "{name}"}}"#));
        let (_, cookie) = answer
            .split_once("set-cookie: ")
            .unwrap_or_else(|| panic!("{answer}"));
        cookie.split(';').next().unwrap_or_default().to_owned()
    }

    /// Sends a request as if it came from another machine.
    fn send(&self, request: &str, cookie: &str, body: &str) -> String {
        self.send_locally(
            request,
            &format!("{cookie}\r\nForwarded: for=10.0.0.7"),
            body,
        )
    }

    fn send_locally(&self, request: &str, cookie: &str, body: &str) -> String {
        let address = self.address;
        let length = body.len();
        let text = format!(
            "{request} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\nCookie: code=CLASS; {cookie}\r\n\
             Content-Length: {length}\r\n\r\n{body}"
        );
        let exchange = self.runtime.spawn_blocking(move || {
            let mut stream = TcpStream::connect(address)?;
            let mut answer = String::new();
            // The timeout fails the test if a request waits for the paused clock.
            stream.set_read_timeout(Some(Duration::from_secs(60)))?;
            stream.write_all(text.as_bytes())?;
            stream.read_to_string(&mut answer).map(|_| answer)
        });
        self.runtime
            .block_on(exchange)
            .expect("no panic")
            .expect("an answer")
    }

    /// Opens a phone's event stream, and returns a function that waits for the next state.
    fn follow(&self, cookie: &str) -> impl FnMut() -> Value {
        let mut stream = TcpStream::connect(self.address).expect("a server");
        stream
            .set_read_timeout(Some(Duration::from_secs(60)))
            .expect("a socket");
        write!(
            stream,
            "GET /class HTTP/1.1\r\nHost: {}\r\nCookie: code=CLASS; {cookie}\r\n\r\n",
            self.address
        )
        .expect("a request");
        let lines = Arc::new(Mutex::new(BufReader::new(stream).lines()));
        move || {
            let lines = Arc::clone(&lines);
            let next = self.runtime.spawn_blocking(move || {
                let mut lines = lines.lock().expect("no panic");
                let mut lines = lines.by_ref().map_while(Result::ok);
                // The server sends a heartbeat after 3 s without a state.
                let mut heartbeats = 0;
                while heartbeats < 5 {
                    let line = lines.next()?;
                    match line.strip_prefix("data: ") {
                        Some("{}") => heartbeats += 1,
                        Some(state) => return serde_json::from_str(state).ok(),
                        None => {}
                    }
                }
                None
            });
            self.runtime
                .block_on(next)
                .expect("no panic")
                .expect("a state")
        }
    }

    fn ask(&self, request: &str, cookie: &str, body: &str) -> Answer {
        let answer = self.send(request, cookie, body);
        let (head, body) = answer.split_once("\r\n\r\n").expect("a head");
        (
            head[9..12].parse().expect("a status"),
            body.trim().to_owned(),
        )
    }

    fn request(&self, request: SessionRequest) -> Arc<Snapshot> {
        self.handle.requests.send(request).expect("an actor");
        self.runtime.block_on(self.handle.fresh_snapshot())
    }

    /// Plays the script until `step` is the next step.
    fn run_to(&self, step: usize) -> Arc<Snapshot> {
        self.request(SessionRequest::RunScriptTo(step));
        let mut snapshots = self.handle.snapshots.clone();
        let is_there = |snapshot: &Arc<Snapshot>| {
            snapshot.script.next >= step && snapshot.session.replay_status.is_none()
        };
        Arc::clone(
            &self
                .runtime
                .block_on(snapshots.wait_for(is_there))
                .expect("an actor"),
        )
    }

    /// Lets each phone read and write through every endpoint. A sender who has the code but has not
    /// joined does the same.
    fn use_every_address(&self, key: &str) {
        let key = key.replace(' ', "%20");
        let only_votes = self.handle.snapshots.borrow().script.phones == PhoneAccess::Votes;
        for (name, cookie) in &self.phones {
            let requests = [
                ("POST /class".to_owned(), r#"{"write": "red"}"#),
                ("POST /class".to_owned(), "{}"),
                ("POST /class".to_owned(), r#"{"own": true}"#),
                (format!("GET /kv/{key}?level=all"), ""),
                (format!("PUT /kv/{name}"), "red"),
            ];
            for (request, body) in requests {
                let (status, answer) = self.ask(&request, cookie, body);
                assert!(
                    ![401, 500].contains(&status)
                        && (status == 403) == (only_votes && body.contains("red")),
                    "{request} {body}: {answer}"
                );
            }
        }
        let Some((_, first_cookie)) = self.phones.first() else {
            return;
        };
        for cookie in [first_cookie.as_str(), ""] {
            self.ask(&format!("GET /kv/{key}"), cookie, "");
            for (request, body) in [
                (format!("PUT /kv/{key}"), "7"),
                (format!("PATCH /kv/{key}"), r#"{"increment": 1}"#),
                (format!("DELETE /kv/{key}"), ""),
                ("PUT /kv/new".to_owned(), "7"),
                ("PATCH /users/user123/profile".to_owned(), "{}"),
            ] {
                assert_eq!(self.ask(&request, cookie, body).0, 403, "{request}");
            }
        }
    }
}

/// What the class sees after a step.
#[derive(Debug, PartialEq)]
struct StepState {
    position: RunPosition,
    /// The right answer to the last question, once the run has given it.
    answer: Option<AnswerState>,
    claim: Option<bool>,
    /// The prompt, the counters, the replicas and the event log, as debug text.
    rest: String,
}

fn step_state(snapshot: &Snapshot) -> StepState {
    let script = &snapshot.script;
    let performed = &snapshot.scenario.script[..snapshot.script.next];
    let question = performed
        .iter()
        .rposition(|step| matches!(step.action, StepAction::Predict { .. }));
    let held: Vec<_> = snapshot
        .view
        .replicas
        .iter()
        .map(|replica| &replica.held)
        .collect();
    StepState {
        position: snapshot.view.position,
        answer: question.and_then(|step| correct_answer(snapshot, step + 1)),
        claim: script.claim_result.as_ref().map(|claim| claim.holds),
        rest: format!(
            "{:?}",
            (
                &script.said,
                script.changed_by_user,
                snapshot.findings.tally,
                held,
                &snapshot.recent.events
            )
        ),
    }
}

/// Plays the whole script and returns the state after each step. All phones send requests at each
/// prompt, and the first phone does so after every other step.
fn play_script(scenario: &Scenario, seed: Seed, names: &[&str]) -> Vec<StepState> {
    let class = Class::open(scenario, seed, names);
    if scenario.lesson.is_some() {
        class.use_every_address(&scenario.keys[scenario.focus.index()]);
        assert!(
            class
                .request(SessionRequest::Frame)
                .recent
                .events
                .is_empty()
        );
    }
    let after_step = |step| {
        let snapshot = class.run_to(step);
        if step < scenario.script.len() || scenario.lesson.is_some() {
            if snapshot.script.said.is_some() {
                class.use_every_address(snapshot.view.key_name(snapshot.focus.key));
            } else if let Some((_, cookie)) = class.phones.first() {
                class.ask("POST /class", cookie, r#"{"write": "green"}"#);
                class.ask("POST /class", cookie, "{}");
            }
        }
        step_state(&class.request(SessionRequest::Frame))
    };
    (1..=scenario.script.len()).map(after_step).collect()
}

#[test]
fn every_question_and_claim_of_every_story_is_the_same_with_phones() {
    let mut stories = Vec::new();
    for name in laggard_testkit::preset_names() {
        let scenario = built_in(name);
        if !scenario
            .script
            .iter()
            .any(|step| matches!(step.action, StepAction::Predict { .. }))
        {
            continue;
        }
        assert!(!scenario.phones.joins_run(), "{name} has a question");
        stories.push((name, scenario));
    }
    for (name, scenario) in laggard_testkit::sample(stories, 15) {
        let mut cases = vec![(scenario.seed, &["ada", "ben", "cyn"][..])];
        if scenario.lesson.is_some() {
            cases.push((Seed(7), &["ada", "ben"][..]));
        }
        for (seed, names) in cases {
            let alone = play_script(&scenario, seed, &[]);
            for (step, (with_phones, alone)) in play_script(&scenario, seed, names)
                .iter()
                .zip(&alone)
                .enumerate()
            {
                assert_eq!(with_phones, alone, "{name}, {seed:?}, after step {step}");
                assert!(
                    seed != scenario.seed || with_phones.claim != Some(false),
                    "{name}, step {step}"
                );
            }
        }
    }
}

/// Returns a scenario whose script writes green in Oslo and later crashes Lima. Messages take 100
/// ms.
fn story(phones: &str) -> Scenario {
    let text = format!(
        "{{title: T, phones: {phones}, cluster: {{replicas: [oslo, lima]}}, network: {{latency: 100ms}}, \
         data: {{color: blue}}, script: [{{write: {{key: color, value: green}}}}, {{pause: 2s}}, {{crash: lima}}, \
         {{say: End.}}]}}"
    );
    scenario(&text)
}

fn ok(body: &str) -> Answer {
    (200, body.to_owned())
}

/// A state from before the vote can reach a phone after the response to its vote, so the stream
/// must send a newer state after the vote.
#[test]
fn the_stream_of_a_phone_repeats_its_own_vote_and_no_other() {
    let class = Class::open(&story("own_key"), Seed(1), &["ada", "ben"]);
    let choices = ['a', 'b'].map(|letter| PredictionChoice::new(letter, "blue"));
    class
        .classroom
        .ask(&"What?".into(), &choices, VoteKind::First);
    let ada = &class.phones[0].1;
    let ben = &class.phones[1].1;
    let mut at_ada = class.follow(ada);
    let mut at_ben = class.follow(ben);
    assert_eq!(
        [
            at_ada()["question"]["vote"].take(),
            at_ben()["question"]["vote"].take()
        ],
        [Value::Null, Value::Null]
    );
    for choice in [0, 1] {
        assert_eq!(
            class
                .ask("POST /vote", ada, &format!(r#"{{"choice": {choice}}}"#))
                .0,
            200
        );
        assert_eq!(at_ada()["question"]["vote"], choice);
    }
    class.classroom.withdraw();
    assert_eq!(
        at_ben()["question"],
        Value::Null,
        "Ben's next state is the end of the question"
    );
}

#[test]
fn a_phone_reads_what_the_replicas_on_the_screen_hold_while_the_clock_is_paused() {
    let class = Class::open(&story("own_key"), Seed(1), &["ada"]);
    let ada = &class.phones[0].1;
    class.run_to(1);
    assert_eq!(class.ask("GET /kv/color?level=all", ada, ""), ok("green"));
    let read =
        || serde_json::from_str::<Value>(&class.ask("POST /class", ada, "{}").1).expect("JSON");
    let reads = [read(), read()].map(|read| [read["at"].clone(), read["value"].clone()]);
    assert_eq!(
        reads,
        [["lima", "blue"], ["oslo", "green"]],
        "the first read has repaired nothing"
    );
}

#[test]
fn nobody_in_the_class_writes_a_key_that_looks_like_a_name() {
    let class = Class::open(&story("shared"), Seed(1), &["ada", "ben"]);
    let ben = &class.phones[1].1;
    class.run_to(1);
    // The last two keys begin with a full-width @, and with a space.
    for key in ["@ADA", "@BEN", "@cid", "%EF%BC%A0ada", "%20@ada"] {
        let (status, text) = class.ask(&format!("PUT /kv/{key}"), ben, "black");
        assert_eq!(status, 403, "{key}: {text}");
    }
    assert_eq!(class.ask("PUT /kv/@ben", ben, "black"), ok("OK"));
    assert_eq!(class.ask("PUT /kv/ben@home", ben, "black"), ok("OK"));
}

#[test]
fn an_own_key_lags_and_fails_with_the_story_and_keeps_its_value_after_an_undo() {
    let class = Class::open(&story("own_key"), Seed(1), &["ada", "ben"]);
    let ada = &class.phones[0].1;
    let ben = &class.phones[1].1;
    let read = |replica: &str| class.ask(&format!("GET /kv/@ada?at={replica}"), ada, "");
    class.run_to(1);
    assert_eq!(class.ask("PUT /kv/@ada?at=oslo", ada, "red"), ok("OK"));
    assert_eq!(class.ask("PUT /kv/@ada", ben, "green").0, 403);
    assert_eq!((read("oslo"), read("lima").0), (ok("red"), 404));
    class.run_to(2);
    assert_eq!(read("lima"), ok("red"));
    class.run_to(3);
    assert_eq!(read("lima").0, 503);
    class.request(SessionRequest::Undo);
    assert_eq!(read("lima"), ok("red"));
    assert_eq!(class.ask("DELETE /join", ada, ""), ok("OK"));
    assert_eq!(
        class.ask("GET /kv/@ada", &class.join("ada"), "").0,
        404,
        "the next Ada has another key"
    );
}

#[test]
fn phones_write_the_key_on_the_screen_before_and_after_a_story_and_where_the_preset_lets_them() {
    for (phones, in_story) in [("own_key", 403), ("offered", 200), ("shared", 200)] {
        let class = Class::open(&story(phones), Seed(1), &["ada"]);
        let write = || {
            class
                .ask("PUT /kv/color?at=oslo", &class.phones[0].1, "red")
                .0
        };
        assert_eq!(write(), 200);
        class.run_to(1);
        assert_eq!(write(), in_story);
        class.run_to(4);
        assert_eq!(write(), in_story, "the last sentence is still there");
        class.request(SessionRequest::Wait(SimDuration::secs(1)));
        assert_eq!(write(), 200);
    }
}

#[test]
fn phones_and_metrics_follow_the_key_that_the_screen_shows() {
    let text = "{title: T, cluster: {replicas: [oslo, lima]}, network: {latency: 1s}, data: {color: blue, size: big}}";
    let class = Class::open(&scenario(text), Seed(1), &["ada"]);
    let ada = &class.phones[0].1;
    let read =
        || serde_json::from_str::<Value>(&class.ask("POST /class", ada, "{}").1).expect("JSON");
    let has_stale = || {
        class
            .ask("GET /metrics?code=ADMIN", "", "")
            .1
            .contains("stale{replica=\"lima\"} 1")
    };
    assert_eq!(read()["value"], "blue");
    class.classroom.show(ScreenSummary {
        key: "size".into(),
        ..ScreenSummary::default()
    });
    assert_eq!((&read()["value"], has_stale()), (&"big".into(), false));
    assert_eq!(class.ask("PUT /kv/size?at=oslo", ada, "jam"), ok("OK"));
    assert!(has_stale());
}

#[test]
fn phones_use_up_no_action_of_a_goal() {
    let class = Class::open(&built_in("lesson-conflicts"), Seed(1), &["ada"]);
    class.request(SessionRequest::Try);
    class.use_every_address("list");
    let commands = class.request(SessionRequest::Frame).playhead.commands;
    assert_eq!((commands.so_far, commands.total), (0, 0));
}

/// A word and a number that only a student would type.
const TYPED: [&str; 2] = ["zqxj", "31337"];

/// Returns a random request line, a header and a body, any of which may contain typed text.
fn hostile_request(rng: &mut impl rand::Rng) -> [String; 3] {
    let mut pick = |choices: &[&'static str]| *choices.choose(rng).expect("a choice");
    let method = pick(&["GET", "PUT", "PUT", "PUT", "PATCH", "DELETE", "HEAD", "$"]);
    let path = pick(&[
        "/kv/color",
        "/kv/color",
        "/kv/likes",
        "/kv/cart",
        "/kv/$",
        "/kv/@zqxj",
        "/users/u/profile",
        "/users/$/profile",
    ]);
    let query = pick(&["", "", "", "", "?level=$", "?ttl=$ns", "?client=$", "?at=$"]);
    let header = pick(&[
        "X: 1",
        "X: 1",
        "Laggard-Session: new",
        "Laggard-Session: $",
        "Laggard-Context: $",
        "If-Match: \"w$\"",
        "Cookie: client=$",
    ]);
    let (line, body) = match pick(&["key", "key", "key", "class", "other"]) {
        "key" if method == "PATCH" => (
            format!("PATCH {path}{query}"),
            pick(&[
                r#"{"add": "$"}"#,
                r#"{"remove": "$"}"#,
                r#"{"increment": $}"#,
                r#"{"$": "red"}"#,
            ]),
        ),
        "key" => (
            format!("{method} {path}{query}"),
            pick(&["red", "red", "$", r#"{"c": "$"}"#]),
        ),
        "class" => (
            format!("POST /class{query}"),
            pick(&[
                "{}",
                r#"{"write": "red"}"#,
                r#"{"write": "$"}"#,
                r#"{"write": "$", "own": true}"#,
            ]),
        ),
        _ => (
            pick(&["POST /join", "POST /vote", "POST /partition"]).to_owned(),
            pick(&[r#"{"name": "a$"}"#, r#"{"choice": $}"#, "$"]),
        ),
    };
    [&*line, header, body].map(|text| text.replace('$', pick(&TYPED)))
}

#[test]
fn nothing_that_a_student_types_reaches_the_run_unless_the_preset_shares_it() {
    let mut rng = laggard_testkit::rng();
    let clusters = [
        "cluster: {replicas: 1}, data: {color: blue, likes: {counter: 0}, cart: {set: []}}",
        r#"cluster: {replicas: 1, replication: {primary: {}}}, data: {color: blue, u.profile: '{"c":"blue"}'}"#,
    ];
    for (phones, cluster) in ["votes", "own_key", "offered"]
        .into_iter()
        .flat_map(|phones| clusters.map(|cluster| (phones, cluster)))
    {
        let script = "[say: One., {say: Two., phones: offered}, say: Three.]";
        let text =
            format!("{{title: T, key: color, phones: {phones}, {cluster}, script: {script}}}");
        let class = Class::unpaused(&scenario(&text), &TYPED[..1]);
        for step in 0..=3 {
            if step > 0 {
                class.run_to(step);
            }
            let before = class.request(SessionRequest::Frame).playhead.commands.total;
            for _ in 0..runs(25, 200) {
                let [line, header, body] = hostile_request(&mut rng);
                let cookie = *[&*class.phones[0].1, ""]
                    .choose(&mut rng)
                    .expect("a sender");
                class.ask(&line, &format!("{cookie}\r\n{header}"), &body);
            }
            class.ask("POST /class", &class.phones[0].1, r#"{"write": "red"}"#);

            // The screen draws what follows from the commands, and the notification.
            let snapshot = class.request(SessionRequest::Frame);
            let log = snapshot.run().log().iter();
            let commands: Vec<_> = log.map(|logged| (&logged.command, &logged.cause)).collect();
            let shown = format!("{commands:?} {:?}", snapshot.session.notification);
            assert!(
                !TYPED.iter().any(|typed| shown.contains(typed)),
                "{text}: {shown}"
            );
            let is_invited = step == 2 || phones == "offered" || (phones, step) == ("own_key", 0);
            assert_eq!(
                snapshot.playhead.commands.total > before,
                is_invited,
                "{text}, step {step}"
            );
        }
    }
}

#[test]
fn the_teacher_writes_any_text_and_can_allow_it_to_the_class() {
    let class = Class::unpaused(&story("votes"), &[]);
    assert!(
        class
            .send_locally("PUT /kv/any", "", "text")
            .starts_with("HTTP/1.1 200")
    );
    assert_eq!(class.ask("PUT /kv/any?code=ADMIN", "", "text"), ok("OK"));

    let preset = story("shared");
    let class = Class::open(&preset, Seed(1), &["ada"]);
    for name in ["@ada", "@1", "@ada"] {
        assert_eq!(
            class.ask("PUT /kv/any", &class.phones[0].1, "text"),
            ok("OK")
        );
        let snapshot = class.request(SessionRequest::Frame);
        let clients = snapshot.view.active_clients().skip(1);
        assert!(clients.map(|(_, client)| &*client.name).eq([name]));
        class.classroom.toggle_names(&preset);
    }
}

#[test]
fn a_vote_that_is_sent_again_counts_only_for_its_own_round() {
    let class = Class::open(&story("votes"), Seed(1), &["ada"]);
    let choices = [PredictionChoice::new('a', "blue")];
    for (kind, status, votes) in [(VoteKind::First, 200, 1), (VoteKind::Second, 409, 0)] {
        class.classroom.ask(&"What?".into(), &choices, kind);
        for _ in 0..2 {
            let answer = class.ask(
                "POST /vote",
                &class.phones[0].1,
                r#"{"choice": 0, "round": 1}"#,
            );
            assert_eq!(
                (answer.0, class.classroom.state().votes(0)),
                (status, votes)
            );
        }
    }
}
