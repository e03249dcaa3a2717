//! Tests of the reader. The verdicts and their words are stored in `tests/exercises/histories`.

mod doubts;
mod notations;

use laggard_history::models::{Access, ValueOperation};
use laggard_sim::scenario::limits::MAX_NAME_LENGTH;
use laggard_support::text::join;
use laggard_testkit::{TestRng, expect_at_least, rng, runs};
use rand::RngExt as _;

use super::{
    operation::MAX_LENGTH,
    reader::{Exercise, MAX_EXERCISE_BYTES, MAX_OPERATIONS, read_document},
};

/// `K` stands for the key, and `V` for the value.
const WRITES: &str = "W(K)V|W1(K)V|W₁(K)V|W_{1}(K) V|𝑊(K)V|WKV|w(K=V)|W(K := V)|W(K, V)|W K=V|W K,V|\
    wr(K,V)|WRITE(K,V)|put(\"K\", V) -> ok|set(K,V)|setBalance_B(K,V)|w[K←V]|K.write(V)";
const READS: &str = "R(K)V|Rᵢ (K)\u{a0}V|RKV|r(K)=V|R(K=V)|R(K) returns V|R K=V|R K,V|rd(K)▷V|\
    read(K)=>V|get(K) –> V|getBalance_A(K) → V|R(K):V|K.read(V)|K.read() -> V";
const SEPARATORS: &str = "| |, |;| – |──|\u{a0}|\t| -> |___| ──► ";
const LABELS: &str = "PN:|PN |P_N : |Client N: |Process N – |Site N:|ClientN-1: ";
const PIECES: [&str; 24] = [
    "(",
    ")",
    "|",
    "|-",
    "-|",
    "[1,2]",
    "[",
    ":",
    "=",
    ",",
    " ",
    "\t",
    "/",
    "\n",
    "W",
    "r",
    "0",
    "⊥",
    "₁",
    "語",
    "\"",
    "P1",
    "\ninitial: x=",
    "\ntime: columns\n",
];

fn pick<'a>(rng: &mut TestRng, choices: &'a str) -> &'a str {
    let choices: Vec<_> = choices.split('|').collect();
    choices[rng.random_range(..choices.len())]
}

/// Returns a text in a mixture of notations, and its [`meaning`].
fn random_history(rng: &mut TestRng) -> (String, String) {
    let mut text = String::new();
    let mut meant = Vec::new();
    let labels = if rng.random_ratio(1, 4) { "" } else { LABELS };
    for process in 0..rng.random_range(1..4) {
        text += &pick(rng, labels).replace('N', &process.to_string());
        for _ in 0..rng.random_range(1..4) {
            let verb = pick(rng, "W|R");
            let key = pick(rng, "x|X|y");
            let value = pick(rng, "0|1|33");
            let form = pick(rng, if verb == "W" { WRITES } else { READS });
            text += &form.replace('K', key).replace('V', value);
            text += if form.ends_with("ok") {
                " "
            } else {
                pick(rng, SEPARATORS)
            };
            meant.push(format!("{process}{verb}({key}){value}"));
        }
        text += pick(rng, "\n|/| / |\n\n|\r|\u{b}|\u{2028}");
    }
    (text, meant.join(" "))
}

/// Returns the operations of `text` in one notation, each after the index of its process.
fn meaning(text: &str) -> String {
    let exercise = Exercise::parse(text).unwrap_or_else(|error| panic!("{text}: {error:?}"));
    let describe = |operation: &ValueOperation| {
        let verb = if operation.access == Access::Write {
            "W"
        } else {
            "R"
        };
        format!(
            "{}{verb}({}){}",
            operation.process, exercise.keys[operation.key], exercise.values[operation.value]
        )
    };
    join(exercise.history.operations.iter().map(describe), " ")
}

/// Replaces up to `removed` characters at a random place with `piece`.
fn splice(rng: &mut TestRng, text: &str, removed: usize, piece: &str) -> String {
    let place = rng.random_range(..=text.chars().count());
    text.chars()
        .take(place)
        .chain(piece.chars())
        .chain(text.chars().skip(place + removed))
        .collect()
}

#[test]
fn any_mixture_of_notations_is_read_as_it_was_meant() {
    let mut rng = rng();
    for _ in 0..runs(300, 5_000) {
        let (text, meant) = random_history(&mut rng);
        assert_eq!(meaning(&text), meant, "{text}");
    }
}

#[test]
fn foreign_text_is_refused_or_kept_wherever_it_stands() {
    let mut rng = rng();
    let mut kept = 0;
    for _ in 0..runs(1_000, 10_000) {
        let (mut text, _) = random_history(&mut rng);
        // After forty changes, little is left of the history.
        for _ in 0..[0, 1, 3, 40][rng.random_range(..4_usize)] {
            let piece = PIECES[rng.random_range(..PIECES.len())];
            let removed = rng.random_range(0..3);
            text = splice(&mut rng, &text, removed, piece);
        }
        let foreign = pick(&mut rng, "ж| ж |7| 7 |@|\u{1b}");
        let text = splice(&mut rng, &text, 0, foreign);
        let Ok(exercise) = Exercise::parse(&text) else {
            let errors = Exercise::read("test", &text).expect_err(&text);
            assert!(errors.to_string().contains('^'), "{errors}");
            continue;
        };
        let initial = read_document(&text).expect("it was read before").initial;
        let times: Vec<_> = exercise
            .history
            .operations
            .iter()
            .map(|operation| operation.interval)
            .collect();
        let read = format!(
            "{:?}",
            (
                exercise.processes,
                exercise.spellings,
                exercise.notes,
                initial,
                times
            )
        );
        assert!(read.contains(foreign.trim()), "{text:?} became {read}");
        kept += 1;
    }
    expect_at_least(kept, 170, "texts that were accepted");
}

#[test]
fn ambiguous_text_has_its_usual_meaning() {
    for (text, meant) in [
        (
            "R(x)aW(x)newR(x)NILR(x)bar",
            "0R(x)a 0W(x)new 0R(x)NIL 0R(x)bar",
        ),
        ("R(x)nil R(x)null R(x)⊥", "0R(x)NIL 0R(x)NIL 0R(x)NIL"),
        ("W(x)−1-R(x)1.5.", "0W(x)-1 0R(x)1.5"),
        (
            "W(0)->R(0) read()=0",
            "0W(register)0 0R(register)0 0R(register)0",
        ),
        ("W(1,5) R(1)=5", "0W(1)5 0R(1)5"),
        (
            "P1: Wx1; P2: Rx1 / P₁: Rx1 # Wx2/Wx3",
            "0W(x)1 1R(x)1 0R(x)1",
        ),
        ("Wx1 / P1: Rx1 / > p1: Rx1", "0W(x)1 1R(x)1 2R(x)1"),
        ("[-- Wx1 --] / |-Rx1-|", "0W(x)1 1R(x)1"),
        ("W1: Wx1 / R1: Rx1", "0W(x)1 1R(x)1"),
        ("W_x(a) Ry(0) / R_{x}(?)", "0W(x)a 0R(y)0 1R(x)?"),
        ("A: W_A(1) / B: R_B(1)", "0W(register)1 1R(register)1"),
        ("A: W_B(1) / B: R_B(1)", "0W(B)1 1R(B)1"),
        ("R(x) W(x)a R(x) = ___", "0R(x)? 0W(x)a 0R(x)?"),
        (
            "Time|T1|T2 / t1|Wx1|Wy1 / t2|Ry0|Rx0",
            "0W(x)1 0R(y)0 1W(y)1 1R(x)0",
        ),
        (
            "Process,Op,,\nA,\"write(x,1)\",,\n,,,\nB,Rx1,,",
            "0W(x)1 1R(x)1",
        ),
        (
            "\"Op\";\"Result\"\n\"write(x,007)\";\nR(x);7",
            "0W(x)007 1R(x)7",
        ),
        ("Read() [30,40] 0", "0R(register)0"),
        ("Wx1\n----> time", "0W(x)1"),
        ("A x.write(1) B x.read() B x:1 B x.read()", "0W(x)1 1R(x)1"),
    ] {
        assert_eq!(meaning(text), meant);
    }
}

#[test]
fn a_key_begins_as_stated_or_else_as_its_reads_suggest() {
    for (text, meant) in [
        ("Rx0 Ry0 Wy0 Rz1", "0 NIL NIL"),
        ("initial: 3 / initial: y=4 / Rx0 Ry0", "3 4"),
        (
            "Rx0 Ry0 Rz0 / Initially, x = y = 1 and z = null.",
            "1 1 NIL",
        ),
    ] {
        let exercise = Exercise::parse(text).expect("a history");
        assert_eq!(
            join(exercise.initial_values().map(|(_, value)| value), " "),
            meant
        );
    }
}

#[test]
fn an_error_marks_its_place_and_says_what_to_write() {
    for (text, marked, advice) in [
        ("W(x)a R(a)", "R(a)", "`R(k)a`"),
        ("W(y)=?", "W(y)=?", "only a read"),
        ("W(1,x)", "1,x", "`W(x)1`"),
        ("P1: W_2(5)", "W_2(5)", "`W(2)5`"),
        ("Ann: W_A(1) / Ben: R_B(0)", "W_A(1)", "`W(5)`"),
        ("|Time|1|2|/|1|Wx1|Wy1|/|2|Ry0|Rx0|", "|", "table"),
        ("W(x)1 R(1)", "R(1)", "to all operations"),
        ("A: Wx1 B: Wx2 A: Wx1", "A:", "side by side"),
        ("H: w1(x)a r2(x)a", "r2(x)a", "each process a row"),
        ("T1: {a = 5; u = b}", "a", "`R(b)?`"),
        ("P1: Wx1; y := 2", "y", "`W(a)5`"),
        ("a -> b, c -> d", "a", "a diagram of messages"),
        ("P1: Wx1 send(m)", "send", "a diagram of messages"),
        (
            "A: --|s.push(1)|--",
            "push",
            "stacks and sets cannot be judged",
        ),
        ("A: x.write(1) / A: y:void", "y:void", "does not fit"),
        ("A: x.read() ---- A: x:1", "----", "draw a bar"),
        ("A: x.read() / A: x:void", "x:void", "does not fit"),
        (
            "A: x.read() / A: x:1 / A: x:1",
            "A:",
            "return of an open call",
        ),
        ("Op | Failed / Wx1 | yes", "Failed", "unknown heading"),
        ("Op | Start / Wx1 | 1", "Start", "both a start and an end"),
        ("Op | Result / Rx1 | 2", "2", "not the value"),
        ("Op | From | To / Wx1 | 1 | 2 ms", "Wx1", "unit"),
        (
            "P1 | Wx1 /time: columns",
            "time: columns",
            "`| Time | 1 | 2 |`",
        ),
        ("W(x) P2: R(x)a", "W(x)", "`W(x)1`"),
        ("W(×)b", "×", "mean `x`"),
        ("|--Wx1--", "|--Wx1--", "close it"),
        ("P1 | Wx1 | @", "|", "table"),
        ("|-Wx1-| / R(x)1", "R(x)1", "all operations or to none"),
        ("|-Wx1-| / Rx1 [1,2]", "Rx1", "either"),
        ("\t|-Wx1-|", "\t", "use spaces"),
        ("P1:\tWx1 / time: columns", "\t", "use spaces"),
        ("Wx1 [5,2]", "[5,2]", "ends before it begins"),
        ("Wx1 [1, 2 ms] Rx1", "[1, 2 ms]", "`[2,5]`"),
        ("Wx1 [a,2]", "[a,2]", "`[2,5]`"),
        ("W(x)1 [1,3] R(x)1 [3,4]", "R(x)1", "process of its own"),
        ("W(x)a S P2: R(x)a", "S", "only reads and writes"),
        ("W(0) S", "S", "only reads and writes"),
        ("Acq(Lx)", "Acq(Lx)", "only reads and writes"),
        ("q.enq(a)", "enq", "only reads and writes"),
        ("WS(x1;x2)", "WS(x1;x2)", "only reads and writes"),
        ("get_and_add(x,1)", "get_and_add(x,1)", "only reads"),
        ("W(x,1,2)", ",2)", "one value"),
        ("# nothing", "", "`P1: W(x)a / P2: R(x)a`"),
        ("P1:\nWx1\nRx1", "P1:", "same line"),
        ("P1: Wx1\nRx1", "Rx1", "repeat a label"),
        ("w1(x)a r2(x)a", "r2(x)a", "each process a row"),
        ("initial: x=1 oops / Rx1", "oops", "`initial: 0`"),
        ("initial: x=1, x=2 / Rx1", "x=2", "remove one"),
        ("time: 1 2 3 / Rx1", "1", "`time: columns`"),
    ] {
        let error = Exercise::parse(text).expect_err(text);
        assert_eq!(&text[error.range], marked, "{text}");
        let report = Exercise::read("test", text).expect_err(text).to_string();
        assert!(report.contains(advice), "{report}");
    }
}

#[test]
fn an_error_marks_the_first_obstacle_and_its_advice_keeps_the_meaning() {
    for (text, marked, advice) in [
        ("B: |--read()-->k=0--|", "k=0", "`read(k) -> 0`"),
        ("R(x) x=1", "x=1", "`read(x) -> 1`"),
        ("A: load(k) // 0", "// 0", "`load(k) -> 0`"),
        ("R(x) gives 1 W(x)2", "gives 1", "`R(x) -> 1`"),
        ("R(x)1 // too old", "//", "end of its line"),
        ("A: Put(k=5)---Put_OK", "Put_OK", "call to its return"),
        ("A: Get(k) Get_OK(k=0)", "Get_OK", "call to its return"),
        ("A: Get(k) GetReply", "GetReply", "call to its return"),
        ("|--W(x)1--R(x)1--|", "R(x)1", "a bar of its own"),
        ("|--Wx1-- Rx1 |--Wx2--|", "|--Wx1-- ", "close it"),
        ("Wx1 swap(x=2)", "swap(x=2)", "only reads and writes"),
        ("Op | Start | Done / Wx1 | 1 | 2", "Done", "rename"),
        ("Op | End | Begins / Wx1 | 2 | 1", "Begins", "rename"),
        ("Task | Start | End / Wx1 | 1 | 2", "Task", "rename"),
        ("P: a s1 b / Q: c r1", "a", "add the messages"),
        ("P: a / Q: b / a => b", "a", "and then the messages"),
        ("R ×=1", "×", "mean `x`"),
        ("Wx1 oops W(×)1", "oops", "only reads and writes"),
    ] {
        let error = Exercise::parse(text).expect_err(text);
        assert_eq!(&text[error.range], marked, "{text}");
        assert!(error.mistake.help().contains(advice), "{text}");
    }
    // The forms that the advice shows can be read.
    for text in [
        "A: |--Put(k=5) -> ok--| |--Get(k) -> 0--|",
        "A: Put(k=5) / B: Get(k) / A: ok / B: returns 0",
    ] {
        assert_eq!(Exercise::parse(text).expect(text).values, ["5", "0"]);
    }
}

#[test]
fn a_long_repetition_of_any_fragment_does_not_exhaust_the_stack() {
    let mut rng = rng();
    let mut fragments = vec!["W x1".to_owned(), "W_".to_owned()];
    for _ in 0..runs(3, 34) {
        let (text, _) = random_history(&mut rng);
        let rest = text.chars().skip(rng.random_range(..4_usize));
        fragments.push(rest.take(rng.random_range(1..8)).collect());
    }
    for fragment in fragments {
        let text = fragment.repeat(MAX_EXERCISE_BYTES / fragment.len());
        assert!(Exercise::parse(&text).is_err(), "{fragment}");
    }
}

#[test]
fn every_size_has_a_limit() {
    for (before, repeated, after, limit) in [
        ("", "Wx1/", "", MAX_OPERATIONS),
        ("Wx1#", " ", "", MAX_EXERCISE_BYTES - 4),
        ("W(x)", "a", "", MAX_LENGTH - 4),
        ("", "a", ": Wx1", MAX_NAME_LENGTH),
    ] {
        let read =
            |count| Exercise::read("test", &[before, &repeated.repeat(count), after].concat());
        assert!(read(limit).is_ok());
        let error = read(limit + 1).expect_err("too large").to_string();
        assert!(error.contains("at most"), "{error}");
    }
}
