//! Handwritten histories for every model, some linearizable and some not.

use std::num::NonZeroUsize;

use crate::{
    history::{
        History, HistoryValue, ObjectAction, ObjectHistory, ObjectModel, Operation, OutcomeCounts,
        SourceLines,
    },
    linear::{Budget, ExhaustedResource, HistoryVerdict, Minimality, ObjectVerdict, judge},
};

fn number(value: i64) -> HistoryValue {
    HistoryValue::Integer(value)
}

fn write(value: i64) -> ObjectAction {
    ObjectAction::Write(number(value))
}

fn read(value: i64) -> ObjectAction {
    ObjectAction::Read(number(value))
}

fn cas(from: i64, to: i64) -> ObjectAction {
    ObjectAction::Cas(number(from), number(to))
}

fn put(text: &str) -> ObjectAction {
    ObjectAction::Write(HistoryValue::text(text))
}

fn get(text: &str) -> ObjectAction {
    ObjectAction::Read(HistoryValue::text(text))
}

fn append(text: &str) -> ObjectAction {
    ObjectAction::Append(HistoryValue::text(text))
}

fn members(members: &[i64]) -> ObjectAction {
    ObjectAction::Read(HistoryValue::set(
        members.iter().copied().map(HistoryValue::Integer).collect(),
    ))
}

type Line = (ObjectAction, u64, Option<u64>);

fn object(key: Option<HistoryValue>, lines: &[Line]) -> ObjectHistory {
    let operation = |(n, (action, invoked, returned)): (usize, &Line)| Operation {
        process: n.to_string(),
        function: match action {
            ObjectAction::Read(_) => "read",
            ObjectAction::Write(_) => "write",
            ObjectAction::Cas(..) => "cas",
            ObjectAction::Append(_) => "append",
            ObjectAction::Add(_) => "add",
            ObjectAction::Remove(_) => "remove",
        }
        .to_owned(),
        action: action.clone(),
        invoked: *invoked,
        returned: *returned,
        lines: SourceLines {
            invoked: 10 * n + 1,
            returned: returned.map(|_| 10 * n + 2),
        },
    };
    let mut operations: Vec<Operation> = lines.iter().enumerate().map(operation).collect();
    operations.sort_by_key(|operation| operation.invoked);
    ObjectHistory { key, operations }
}

fn judged(model: ObjectModel, initial: HistoryValue, lines: &[Line]) -> HistoryVerdict {
    let history = History {
        model,
        initial: initial.into(),
        objects: vec![object(None, lines)],
        uninformative: Vec::new(),
        counts: OutcomeCounts::default(),
    };
    judge(&history, Budget::default(), NonZeroUsize::MIN)
}

#[track_caller]
fn holds(model: ObjectModel, initial: HistoryValue, lines: &[Line]) {
    assert_eq!(
        judged(model, initial, lines).verdicts,
        [ObjectVerdict::Holds]
    );
}

/// Asserts that the history is not linearizable, and returns the lines of the witness and its
/// explanation.
#[track_caller]
fn violated(
    model: ObjectModel,
    initial: HistoryValue,
    lines: &[Line],
) -> (Vec<usize>, [String; 2]) {
    let judged = judged(model, initial, lines);
    let [ObjectVerdict::Violated(Some(witness))] = &*judged.verdicts else {
        panic!("{judged:?}")
    };
    assert_eq!(witness.minimality, Minimality::Proved);
    let object = object(None, lines);
    let at = |place: &usize| object.operations[*place].lines.invoked;
    (
        witness.operations.iter().map(at).collect(),
        witness.explanation.clone(),
    )
}

const REGISTER: ObjectModel = ObjectModel::Register;

#[test]
fn a_read_beside_a_write_may_see_either_value() {
    let lines = [
        (write(100), 0, Some(100)),
        (read(100), 25, Some(75)),
        (read(0), 30, Some(60)),
    ];
    holds(REGISTER, number(0), &lines);
}

#[test]
fn once_a_new_value_was_read_the_old_one_is_gone() {
    let lines = [
        (write(200), 0, Some(100)),
        (read(200), 10, Some(30)),
        (read(0), 40, Some(90)),
    ];
    let (lines, words) = violated(REGISTER, number(0), &lines);
    assert_eq!(lines, [11, 21]);
    assert_eq!(
        words[0],
        "Process 2 read 0 on lines 21-22, and no order of the operations explains it."
    );
    assert_eq!(
        words[1],
        "Before it began, process 1 had read 200 on lines 11-12, and nothing leads from there to 0."
    );
}

#[test]
fn equal_moments_are_concurrent_and_one_later_is_not() {
    let lines = |at: u64| [(write(1), 0, Some(5)), (read(0), at, Some(9))];
    holds(REGISTER, number(0), &lines(5));
    assert_eq!(violated(REGISTER, number(0), &lines(6)).0, [1, 11]);
    holds(
        REGISTER,
        number(0),
        &[
            (write(1), 3, Some(3)),
            (read(0), 3, Some(3)),
            (read(1), 3, Some(3)),
        ],
    );
}

#[test]
fn concurrent_writes_have_one_order_for_all() {
    let writes = [(write(1), 0, Some(10)), (write(2), 0, Some(10))];
    let then = |a: i64, b: i64| {
        [
            &writes[..],
            &[(read(a), 11, Some(12)), (read(b), 13, Some(14))],
        ]
        .concat()
    };
    holds(REGISTER, HistoryValue::Nil, &then(1, 1));
    holds(REGISTER, HistoryValue::Nil, &then(2, 2));
    let (lines, _) = violated(REGISTER, HistoryValue::Nil, &then(1, 2));
    assert_eq!(
        lines,
        [11, 21, 31],
        "the write of 2 had returned before the read of 1"
    );
}

#[test]
fn a_stale_read_names_the_two_writes_before_it() {
    let lines = [
        (write(1), 0, Some(1)),
        (write(2), 2, Some(3)),
        (read(1), 4, Some(5)),
        (read(2), 6, Some(7)),
    ];
    let (lines, words) = violated(REGISTER, HistoryValue::Nil, &lines);
    assert_eq!(lines, [1, 11, 21]);
    assert_eq!(
        words[1],
        "1 was old by then: after process 0 had written 1 on lines 1-2, process 1 had written 2 on lines 11-12, \
         all before it began."
    );
}

#[test]
fn a_value_that_nobody_wrote_and_one_read_too_early_are_told_apart() {
    let (lines, words) = violated(
        REGISTER,
        HistoryValue::Nil,
        &[(write(1), 0, Some(1)), (read(7), 2, Some(3))],
    );
    assert_eq!(lines, [11]);
    assert!(
        words[1].starts_with("Nothing in this history can have left 7, and it began with nil.")
    );
    let (lines, words) = violated(
        REGISTER,
        HistoryValue::Nil,
        &[(read(7), 0, Some(1)), (write(7), 2, Some(3))],
    );
    assert_eq!(lines, [1, 11]);
    assert!(
        words[1].starts_with("7 was written only after that: process 1 write 7 on lines 11-12.")
    );
}

#[test]
fn an_unknown_write_may_take_effect_late_or_never_but_not_twice() {
    let unknown = (write(1), 0, None);
    holds(
        REGISTER,
        number(0),
        &[unknown.clone(), (read(0), 5, Some(6))],
    );
    holds(
        REGISTER,
        number(0),
        &[
            unknown.clone(),
            (read(0), 5, Some(6)),
            (read(1), 900, Some(901)),
        ],
    );
    let twice = [
        unknown,
        (read(1), 5, Some(6)),
        (write(2), 7, Some(8)),
        (read(2), 9, Some(10)),
        (read(1), 11, Some(12)),
    ];
    let (lines, words) = violated(REGISTER, number(0), &twice);
    assert_eq!(lines, [11, 31, 41]);
    assert!(
        words[1].starts_with("1 was old by then: after process 1 had read 1"),
        "{words:?}"
    );
    let early = [(read(1), 0, Some(1)), (write(1), 2, None)];
    assert_eq!(violated(REGISTER, number(0), &early).0, [1, 11]);
}

#[test]
fn a_compare_and_set_sees_what_it_replaces() {
    let model = ObjectModel::CasRegister;
    let start = [(write(1), 0, Some(1)), (cas(1, 2), 2, Some(3))];
    holds(
        model,
        HistoryValue::Nil,
        &[&start[..], &[(read(2), 4, Some(5))]].concat(),
    );
    violated(
        model,
        HistoryValue::Nil,
        &[&start[..], &[(read(1), 4, Some(5))]].concat(),
    );
    let (lines, _) = violated(
        model,
        HistoryValue::Nil,
        &[&start[..], &[(cas(1, 3), 4, Some(5))]].concat(),
    );
    assert_eq!(lines, [1, 11, 21], "one write of 1 serves one of the two");
    // Two compare-and-sets expect the same value, so only one can succeed.
    let race = [(cas(0, 1), 0, Some(9)), (cas(0, 2), 0, Some(9))];
    assert_eq!(violated(model, number(0), &race).0, [1, 11]);
    holds(
        model,
        number(0),
        &[
            race[0].clone(),
            (cas(0, 2), 0, None),
            (read(1), 10, Some(11)),
        ],
    );
    // Operations of unknown outcome may supply the missing steps of a chain.
    holds(
        model,
        number(0),
        &[
            (cas(0, 1), 0, None),
            (cas(1, 2), 1, None),
            (read(2), 5, Some(6)),
        ],
    );
}

#[test]
fn texts_grow_in_one_order() {
    let model = ObjectModel::Kv;
    let empty = || HistoryValue::Text(String::new());
    let appends = [(append("a"), 0, Some(5)), (append("b"), 0, Some(5))];
    holds(
        model,
        empty(),
        &[&appends[..], &[(get("ba"), 6, Some(7))]].concat(),
    );
    holds(
        model,
        empty(),
        &[
            &appends[..],
            &[(get("a"), 1, Some(2)), (get("ab"), 6, Some(7))],
        ]
        .concat(),
    );
    let both = [
        &appends[..],
        &[(get("ab"), 6, Some(7)), (get("ba"), 8, Some(9))],
    ]
    .concat();
    violated(model, empty(), &both);
    let (lines, words) = violated(
        model,
        empty(),
        &[&appends[..], &[(get("a"), 6, Some(7))]].concat(),
    );
    assert_eq!(lines, [11, 21]);
    assert_eq!(
        words[1],
        "Before it began, process 1 had appended \"b\" on lines 11-12, and that is missing."
    );
    holds(
        model,
        empty(),
        &[
            (put("x"), 0, Some(1)),
            (append("y"), 2, None),
            (get("xy"), 9, Some(10)),
        ],
    );
    violated(
        model,
        empty(),
        &[
            (put("x"), 0, Some(1)),
            (append("y"), 2, None),
            (get("xyy"), 9, Some(10)),
        ],
    );
    // A text is the same whether one append or two appends produced it.
    holds(
        model,
        empty(),
        &[
            (append("ab"), 0, Some(1)),
            (append("c"), 2, Some(3)),
            (get("abc"), 4, Some(5)),
        ],
    );
}

#[test]
fn sets_have_what_was_added_and_not_what_was_removed() {
    let model = ObjectModel::Set;
    let none = || HistoryValue::Set(Vec::new());
    let add = |member| ObjectAction::Add(number(member));
    let remove = |member| ObjectAction::Remove(number(member));
    let added = [(add(1), 0, Some(1)), (add(2), 2, Some(3))];
    holds(
        model,
        none(),
        &[&added[..], &[(members(&[1, 2]), 4, Some(5))]].concat(),
    );
    let (lines, words) = violated(
        model,
        none(),
        &[&added[..], &[(members(&[1]), 4, Some(5))]].concat(),
    );
    assert_eq!(lines, [11, 21]);
    assert_eq!(
        words[1],
        "Before it began, process 1 had added 2 on lines 11-12, and that is missing."
    );
    violated(
        model,
        none(),
        &[&added[..], &[(members(&[1, 2, 3]), 4, Some(5))]].concat(),
    );
    holds(
        model,
        none(),
        &[
            &added[..],
            &[(remove(1), 4, Some(9)), (members(&[1, 2]), 5, Some(6))],
        ]
        .concat(),
    );
    violated(
        model,
        none(),
        &[
            &added[..],
            &[(remove(1), 4, Some(5)), (members(&[1, 2]), 6, Some(7))],
        ]
        .concat(),
    );
    // An addition of unknown outcome may be missing from one read and appear in the next, but it
    // cannot appear and then vanish.
    let later = |first: &[i64], second: &[i64]| {
        [
            (add(3), 0, None),
            (members(first), 1, Some(2)),
            (members(second), 3, Some(4)),
        ]
    };
    holds(model, none(), &later(&[], &[3]));
    assert_eq!(violated(model, none(), &later(&[3], &[])).0, [11, 21]);
    holds(
        model,
        HistoryValue::set(vec![number(8)]),
        &[(members(&[8]), 0, Some(1))],
    );
}

#[test]
fn a_number_that_was_read_as_a_text_is_told_apart() {
    let lines = [
        (write(1), 0, Some(1)),
        (ObjectAction::Read(HistoryValue::text("1")), 2, Some(3)),
    ];
    let (_, words) = violated(REGISTER, HistoryValue::Nil, &lines);
    let apart = " There is the number 1, which is another value than the text \"1\": if both mean one number, write \
                 them alike.";
    assert!(words[1].ends_with(apart), "{words:?}");
    let (_, words) = violated(
        REGISTER,
        HistoryValue::Nil,
        &[(write(1), 0, Some(1)), (read(11), 2, Some(3))],
    );
    assert!(!words[1].contains("alike"), "{words:?}");
    // The hint about number formats also applies to the members of a set, and to the initial value.
    let read = ObjectAction::Read(HistoryValue::set(vec![HistoryValue::text("8")]));
    let (_, words) = violated(
        ObjectModel::Set,
        HistoryValue::set(vec![number(8)]),
        &[(read, 0, Some(1))],
    );
    assert!(
        words[1].contains("the number 8, which is another value than the text \"8\""),
        "{words:?}"
    );
}

#[test]
fn nothing_read_is_nothing_told_and_a_spent_budget_is_said() {
    assert_eq!(
        judged(REGISTER, HistoryValue::Nil, &[(write(1), 0, Some(1))]).verdicts,
        [ObjectVerdict::NothingObserved]
    );
    let mut lines: Vec<Line> = (0..40)
        .map(|n| (cas(n % 7, (n * 3) % 7), 0, Some(100)))
        .collect();
    lines.push((read(6), 101, Some(102)));
    let history = History {
        model: ObjectModel::CasRegister,
        initial: number(0).into(),
        objects: vec![object(None, &lines)],
        uninformative: Vec::new(),
        counts: OutcomeCounts::default(),
    };
    let spent =
        |steps, memory| judge(&history, Budget { steps, memory }, NonZeroUsize::MIN).verdicts;
    assert_eq!(
        spent(20, 1 << 30),
        [ObjectVerdict::Exhausted(ExhaustedResource::Steps)]
    );
    assert_eq!(
        spent(u64::MAX, 1),
        [ObjectVerdict::Exhausted(ExhaustedResource::Memory)]
    );
}

#[test]
fn any_number_of_threads_gives_the_same_verdicts_and_a_violation_ends_the_race() {
    // Most keys take long to check, but the key in the middle has a violation that is found
    // quickly.
    let mut hard: Vec<Line> = vec![(cas(0, 0), 0, Some(0))];
    hard.extend((1..=16).map(|value| (write(value), 1, Some(1_000))));
    hard.extend([(read(1), 1_001, Some(1_002)), (read(2), 1_003, Some(1_004))]);
    let mut objects: Vec<ObjectHistory> =
        (0..9).map(|key| object(Some(number(key)), &hard)).collect();
    objects[4] = object(
        Some(number(4)),
        &[(write(1), 0, Some(1)), (read(0), 2, Some(3))],
    );
    let history = History {
        model: ObjectModel::CasRegister,
        initial: number(0).into(),
        objects,
        uninformative: Vec::new(),
        counts: OutcomeCounts::default(),
    };
    let by = |threads| {
        judge(
            &history,
            Budget::default(),
            NonZeroUsize::new(threads).expect("some"),
        )
    };
    let one = by(1);
    assert!(
        matches!(one.verdicts[4], ObjectVerdict::Violated(Some(_))),
        "{one:?}"
    );
    assert!(one.verdicts.contains(&ObjectVerdict::Abandoned), "{one:?}");
    assert_eq!(one, by(2));
    assert_eq!(one, by(7));
}
