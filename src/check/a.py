from ed import *
H='src/check/history/'; L='src/check/linear/'
sub('src/check/history.rs','History, HistoryOutcome,','History, HistoryOutcome, InitialState,')
sub(H+'operations.rs','''    Set,
}
''','''    Set,
    /// add of a whole number, and read of the sum
    Counter,
}

/// The value of every object at the beginning of a history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InitialState {
    Known(HistoryValue),
    /// Each object begins with a value of its own, which nobody recorded.
    Any,
}
''','''    Add(HistoryValue),''','''    /// A member of a set, or an amount of a counter.
    Add(HistoryValue),''','''    /// The value of every object at the beginning.
    pub initial: HistoryValue,''','''    pub initial: InitialState,''',
'[Self; 4] = [Self::Register, Self::CasRegister, Self::Kv, Self::Set]','[Self; 5] = [Self::Register, Self::CasRegister, Self::Kv, Self::Set, Self::Counter]',
'''"set",
''','''"set",
            Self::Counter => "counter",
''','''Set(Vec::new()),
''','''Set(Vec::new()),
            Self::Counter => HistoryValue::Integer(0),
''','''"remove"],
''','''"remove"],
            Self::Counter => &["read", "add"],
''','impl Operation {','''impl InitialState {
    pub const fn known(&self) -> Option<&HistoryValue> {
        match self {
            Self::Known(value) => Some(value),
            Self::Any => None,
        }
    }
}

impl From<HistoryValue> for InitialState {
    fn from(value: HistoryValue) -> Self {
        Self::Known(value)
    }
}

impl Operation {''')
S=H+'sort.rs'
between(S,'        if let Some(transaction)','        let mut counts','''        let key_location = KeyLocation::of(&recorded);
        let recorded = recorded.into_iter().map(|operation| split_key(operation, key_location));
        let recorded: Vec<KeyedOperation> = recorded.collect::<ModelResult<_>>()?;
        if let Some(error) = first_error(model, &recorded) {
            return Err(with_fitting_model(error, &recorded));
        }
''')
between(S,'    let other = ObjectModel::ALL','    unsupported(operation, message, help)','''    let help = format!("{name} has {}", model.functions().join(", "));
''')
sub(S,'HistoryValue, ObjectAction','HistoryValue, InitialState, ObjectAction','CasRegister, Kv','CasRegister, Counter, Kv',
'initial: HistoryValue,','initial: impl Into<InitialState>,','for operation in recorded {','for (key, operation) in recorded {',
'            let (key, operation) = split_key(operation, key_location)?;\n','','Self { model, initial,','Self { model, initial: initial.into(),',
'''
impl KeyLocation {''','''
/// An operation without its key, and the key.
type KeyedOperation = (Option<HistoryValue>, RecordedOperation);

/// The limit for an amount of a counter, either way. Millions of them still fit into 64 bits.
const MAX_AMOUNT: i64 = 1_000_000_000_000;

impl KeyLocation {''',
'ModelResult<(Option<HistoryValue>, RecordedOperation)>','ModelResult<KeyedOperation>',
'/// Separates the key of','''fn first_error(model: ObjectModel, recorded: &[KeyedOperation]) -> Option<UnsupportedOperation> {
    recorded.iter().find_map(|(_, operation)| action(model, operation).err())
}

/// Adds to the help a model that accepts the whole history, or says that none does.
fn with_fitting_model(error: UnsupportedOperation, recorded: &[KeyedOperation]) -> UnsupportedOperation {
    let help = match ObjectModel::ALL.into_iter().find(|other| first_error(*other, recorded).is_none()) {
        Some(other) => format!("`--model {}` reads this history; {}", other.name(), error.help),
        None => format!("{}; no other model reads this history", error.help),
    };
    UnsupportedOperation { help, ..error }
}

/// Separates the key of''',
'''        (model, other) => return''','''        (Counter, "add") => match value() {
            amount @ HistoryValue::Integer(number) if (-MAX_AMOUNT..=MAX_AMOUNT).contains(&number) => {
                ObjectAction::Add(amount)
            }
            other => {
                let message = format!("a counter cannot add {}", short(&other));
                let help = format!("an amount is a whole number from -{MAX_AMOUNT} to {MAX_AMOUNT}");
                return Err(unsupported(operation, message, help));
            }
        },
        (model, other) => return''',
'''        (Set, Nil) =>''','''        (Counter, Nil) => Ok(HistoryValue::Integer(0)),
        (Counter, sum @ HistoryValue::Integer(_)) => Ok(sum),
        (Counter, other) => {
            let message = format!("a read of a counter returns its sum, and this one {}", short(&other));
            Err(unsupported(operation, message, "a sum is a whole number".to_owned()))
        }
        (Set, Nil) =>''','"write them as #{1 2} or [1 2]"','"members are written as #{1 2} or [1 2]"',
'"`--model register` or `--model cas-register` takes any value"','"a string stands in quotes"')
sub('src/check/run_history/modelled.rs','ObjectModel::CasRegister | ObjectModel::Kv =>','ObjectModel::CasRegister | ObjectModel::Kv | ObjectModel::Counter =>')
sub('src/check/linear.rs','mod machine;','mod initial;\nmod initial_hint;\nmod machine;','//! witness ','//! initial     the values to try for an object that may begin with any\n//! witness ')
sub(L+'machine.rs','mod register;','mod counter;\nmod register;','pub(super) use register','pub(super) use counter::CounterState;\npub(super) use register')
P=L+'problem.rs'
sub(P,'HistoryValue, ObjectAction, ObjectHistory,','HistoryValue, InitialState, ObjectAction, ObjectHistory, ObjectModel,',
'''initial: Vec<u32> },
}
''','''initial: Vec<u32> },
    /// A read names one of `numbers`, and so does `Add`.
    Counter { numbers: Vec<i64>, initial: i128 },
    /// The same object, but with any initial value in place of its own.
    AnyInitial(Box<Self>),
}

impl ObjectEncoding {
    pub(super) fn with_known_initial(&self) -> &Self {
        if let Self::AnyInitial(kind) = self { kind } else { self }
    }

    pub(super) fn is_counter(&self) -> bool {
        matches!(self.with_known_initial(), Self::Counter { .. })
    }
}

impl EncodedOperation {
    /// True if this operation returned before `other` was invoked.
    pub(super) fn precedes(&self, other: &Self) -> bool {
        self.returned.is_some_and(|returned| returned < other.invoked)
    }
}

/// The history as it was at the moment `now`: later returns are not known yet.
pub(super) fn known_by(ops: &[EncodedOperation], now: Option<u64>) -> Vec<EncodedOperation> {
    ops.iter()
        .filter(|op| Some(op.invoked) <= now)
        .map(|op| EncodedOperation { returned: op.returned.filter(|at| Some(*at) <= now), ..*op })
        .collect()
}
''','''    /// The value that the action leaves''','''    /// The amount that the action adds to a counter with these `numbers`.
    pub(super) fn amount(self, numbers: &[i64]) -> Option<i64> {
        if let Self::Add(amount) = self { Some(numbers[amount as usize]) } else { None }
    }

    /// The value that the action leaves''',
'''initial: &HistoryValue) -> Self {
''','''model: ObjectModel, initial: &InitialState) -> Self {
        let Some(initial) = initial.known() else {
            let Self { kind, ops } = Self::new(object, model, &model.initial().into());
            return Self { kind: ObjectEncoding::AnyInitial(Box::new(kind)), ops };
        };
''','''matches!(initial, HistoryValue::Set(_)) {
            encode_set(&actions, initial)
''','''model == ObjectModel::Set {
            encode_set(&actions, initial)
        } else if model == ObjectModel::Counter {
            encode_counter(&actions, initial)
''','fn encode_set(','''fn encode_counter(actions: &[&ObjectAction], initial: &HistoryValue) -> (ObjectEncoding, Vec<EncodedAction>) {
    let number = |value: &HistoryValue| if let HistoryValue::Integer(number) = value { *number } else { 0 };
    let mut numbers = Interner::new();
    let as_addition = |action| match action {
        EncodedAction::Write(amount) => EncodedAction::Add(amount),
        read => read,
    };
    let encoded = encode_values(actions, |value| numbers.intern(&number(value)));
    let kind = ObjectEncoding::Counter { numbers: numbers.all, initial: number(initial).into() };
    (kind, encoded.into_iter().map(as_addition).collect())
}

fn encode_set(''')
sub(L+'relevance.rs','''initial, &mut stays),
''','''initial, &mut stays),
        ObjectEncoding::Counter { .. } | ObjectEncoding::AnyInitial(_) => {
            for (stays, op) in stays.iter_mut().zip(ops) {
                *stays |= !op.action.is_read();
            }
        }
''')
D=L+'decide.rs'
between(D,'        let known_ops: Vec','        let plan = SearchPlan::new(&known_ops','        let known_ops = known_by(ops, by);\n')
between(D,'            let shown = search_near','                return report;\n            }\n        }\n    }\n    // The search','''            let is_shown = if let ObjectEncoding::Counter { numbers, initial } = kind {
                // Every addition bears on a read of a counter, so a few operations show nothing.
                CounterState::new(numbers, *initial, ops).is_out_of_bounds(ops, stuck as usize)
            } else {
                let is_violated = |kept: &[u32]| {
                    let budget = Budget { steps: NEAR_SEARCH_STEPS, ..budget };
                    let near = decide((kind, &keep_only(ops, kept)), budget, CheckMethod::Best);
                    report.steps += near.steps;
                    matches!(near.result, LinearizationResult::NoOrder { .. })
                };
                search_near((kind, ops), stuck, is_violated).is_some()
            };
            if !is_shown {
''')
sub(D,'    machine::{Reg','    initial::initial_candidates,\n    machine::{CounterState, Reg','ObjectEncoding},','ObjectEncoding, known_by},','search::{Lin','search::{ExhaustedResource, Lin',
'''SetState::new(reads, initial, ops))
        }
    }
}
''','''SetState::new(reads, initial, ops))
        }
        ObjectEncoding::Counter { numbers, initial } => {
            search((kind, ops), budget, || CounterState::new(numbers, *initial, ops))
        }
        ObjectEncoding::AnyInitial(_) => decide_any_initial((kind, ops), budget, method),
    }
}

/// Tries each initial value. A violation is complete at the return where the last of them fails.
fn decide_any_initial((kind, ops): Problem, budget: Budget, method: CheckMethod) -> CheckReport {
    let exhausted = LinearizationResult::Exhausted;
    let mut report = CheckReport { result: LinearizationResult::Order, steps: 0, bytes: 0 };
    let candidates = match initial_candidates((kind, ops), |_| None, budget) {
        Ok(candidates) => candidates,
        Err(spent) => return CheckReport { result: exhausted(spent), steps: budget.steps, ..report },
    };
    let mut latest = None;
    for candidate in candidates {
        let Some(steps) = budget.steps.checked_sub(report.steps) else {
            return CheckReport { result: exhausted(ExhaustedResource::Steps), ..report };
        };
        let tried = decide((&candidate.applied_to(kind), ops), Budget { steps, ..budget }, method);
        report.steps += tried.steps + ops.len() as u64;
        report.bytes = report.bytes.max(tried.bytes);
        let LinearizationResult::NoOrder { due } = tried.result else {
            return CheckReport { result: tried.result, ..report };
        };
        latest = latest.max(Some((ops[due as usize].returned, due)));
    }
    CheckReport { result: LinearizationResult::NoOrder { due: latest.map_or(0, |(_, due)| due) }, ..report }
}
''','match (kind, due, op.action)','match (kind.with_known_initial(), due, op.action)')
sub(L+'parallel.rs','new(object, &history.initial)','new(object, history.model, &history.initial)')
W=L+'witness.rs'
sub(W,'    problem::{EncodedHistory, EncodedOperation},','    initial_hint::initial_hint,\n    machine::CounterState,\n    problem::{EncodedHistory, EncodedOperation, ObjectEncoding},',
'ObjectHistory, Operation,','ObjectHistory, ObjectModel, Operation,',
'''5_000_000;
''','''5_000_000;
/// A longer history of a counter is its own witness: to try it without some additions costs too much.
const MAX_COUNTER_OPERATIONS: usize = 200;
''','''    let mut spent = 0;
''','''    if kind.is_counter() && ops.len() > MAX_COUNTER_OPERATIONS {
        return (candidates(problem, culprit), Minimality::Unproved);
    }
    let mut spent = 0;
''','initial: &history.initial,','initial: history.initial.known(),',
'''    let reason = violation.as_ref().and_then(Violation::reason).unwrap_or_else(|| {''','''    let bounds = bounds_text((history, object), culprit_index).filter(|_| witness.len() > 1);
    let reason = bounds.or_else(|| violation.as_ref()?.reason()).unwrap_or_else(|| {''',
'''    let reason = failed.map_or(reason.clone(), |failed| format!("{reason} {failed}"));
    [contradiction_text(culprit), reason]
}
''','''    let cause = failed.or_else(|| {
        initial_hint((history, object), (culprit, observed_value(culprit)?), witness, budget.memory)
    });
    let reason = cause.map_or(reason.clone(), |cause| format!("{reason} {cause}"));
    [contradiction_text(culprit), reason]
}

/// The reason why a read of a counter is too low or too high for the additions around it.
fn bounds_text((history, object): (&History, &ObjectHistory), read: usize) -> Option<String> {
    if history.model != ObjectModel::Counter {
        return None;
    }
    let EncodedHistory { kind, ops } = EncodedHistory::new(object, history.model, &history.initial);
    let ObjectEncoding::Counter { numbers, initial } = kind else { return None };
    let counter = CounterState::new(&numbers, initial, &ops);
    counter.is_out_of_bounds(&ops, read).then(|| match counter.bounds(&ops, read).into_inner() {
        (least, most) if least == most => format!("The additions before it leave the counter at {least}."),
        (least, most) => format!("The additions before and during it allow only {least} to {most}."),
    })
}
''','''        (ObjectAction::Remove(member), Hi''','''        (ObjectAction::Add(_), HistoryValue::Integer(_)) => true,
        (ObjectAction::Remove(member), Hi''',
'''    initial: &'a HistoryValue,''','''    /// `None` if the object may begin with any value.
    initial: Option<&'a HistoryValue>,''','let Self { object, initial, culprit, saw, .. }','let Self { object, culprit, saw, .. }',
'new(&known, initial)','new(&known, history.model, &history.initial)','let Self { culprit, saw, others, initial, .. }','let Self { culprit, saw, others, .. }',
'''            [] => {
''','''            [] => {
                let initial = self.initial?;
''','elements(self.initial).iter()','elements(self.initial?).iter()','saw == initial &&','Some(saw) == initial &&','back to {initial}','back to {saw}')
Q=L+'sequential/quick_checks.rs'
sub(Q,'new(object, &history.initial)','new(object, history.model, &history.initial)')
X=L+'sequential/search.rs'
sub(X,'        machine::{Reg','        initial::{InitialCandidate, initial_candidates},\n        machine::{CounterState, Reg',
'pub(super) fn has_order(','''/// Tries every combination of the objects' initial values, within one budget.
pub(super) fn has_order(kinds: &[ObjectEncoding], entries: &[ObjectOperation], budget: Budget) -> SearchOutcome {
    if !kinds.iter().any(|kind| matches!(kind, ObjectEncoding::AnyInitial(_))) {
        return search(kinds, entries, budget);
    }
    let mut of_object = vec![(Vec::new(), Vec::new()); kinds.len()];
    for entry in entries {
        of_object[entry.object].0.push(entry.op);
        of_object[entry.object].1.push(entry.process);
    }
    let mut candidates: Vec<Vec<InitialCandidate>> = Vec::new();
    for (kind, (ops, processes)) in kinds.iter().zip(&of_object) {
        match initial_candidates((kind, ops), |index| processes[index], budget) {
            Ok(found) => candidates.push(found.into_iter().collect()),
            Err(spent) => return (Err(spent), budget.steps),
        }
    }
    let mut chosen = vec![0; kinds.len()];
    let mut spent = 0;
    while let Some(steps) = budget.steps.checked_sub(spent) {
        let known = |object: usize| candidates[object][chosen[object]].applied_to(&kinds[object]);
        let known: Vec<ObjectEncoding> = (0..kinds.len()).map(known).collect();
        let (found, steps) = search(&known, entries, Budget { steps, ..budget });
        spent += steps + entries.len() as u64;
        let next = (0..kinds.len()).find(|object| chosen[*object] + 1 < candidates[*object].len());
        let (Ok(false), Some(next)) = (found, next) else { return (found, spent) };
        chosen[..next].fill(0);
        chosen[next] += 1;
    }
    (Err(ExhaustedResource::Steps), spent)
}

fn state_machine<'a>(kind: &'a ObjectEncoding, ops: &[EncodedOperation]) -> Box<dyn StateMachine + 'a> {
    match kind {
        ObjectEncoding::Register { initial } => Box::new(RegisterState::new(*initial)),
        ObjectEncoding::Text { texts, initial } => Box::new(TextState::new(texts, *initial, ops)),
        ObjectEncoding::Set { reads, initial } => Box::new(SetState::new(reads, initial, ops)),
        ObjectEncoding::Counter { numbers, initial } => Box::new(CounterState::new(numbers, *initial, ops)),
        ObjectEncoding::AnyInitial(kind) => state_machine(kind, ops),
    }
}

fn search(''')
between(X,'    let objects = kinds.iter()','    let mut prefix','    let objects = kinds.iter().zip(&ops).map(|(kind, ops)| state_machine(kind, ops));\n')

# engine tests
T=L+'tests.rs'
sub(T,'''    Set(BTreeSet<u32>),
''','''    Set(BTreeSet<u32>),
    Sum(i128),
''','''copied().collect()),
    }
}
''','''copied().collect()),
        ObjectEncoding::Counter { initial, .. } => Held::Sum(*initial),
        ObjectEncoding::AnyInitial(_) => unreachable!("`with_every_initial` removes it"),
    }
}

/// The object with each value that it may begin with, as far as small histories can tell them apart.
fn with_every_initial(kind: &ObjectEncoding) -> Vec<ObjectEncoding> {
    use ObjectEncoding::{AnyInitial, Counter, Register, Set, Text};
    let AnyInitial(kind) = kind else { return vec![kind.clone()] };
    match &**kind {
        Register { .. } => (0..8).map(|initial| Register { initial }).collect(),
        // Every beginning of one of the texts is among them.
        Text { texts, .. } => (0..).zip(texts).map(|(initial, _)| Text { texts: texts.clone(), initial }).collect(),
        Set { reads, .. } => {
            let members = |bits: u32| (0..3).filter(|member| bits >> member & 1 == 1).collect();
            (0..8).map(|bits| Set { reads: reads.clone(), initial: members(bits) }).collect()
        }
        Counter { numbers, .. } => (-12..12).map(|initial| Counter { numbers: numbers.clone(), initial }).collect(),
        AnyInitial(_) => unreachable!("it is not nested"),
    }
}
''','''    match (held, act) {
''','''    let number = |place: u32| match kind {
        ObjectEncoding::Counter { numbers, .. } => i128::from(numbers[place as usize]),
        _ => unreachable!("counters only"),
    };
    match (held, act) {
        (Held::Sum(sum), EncodedAction::Read(read)) => (*sum == number(read)).then(|| held.clone()),
        (Held::Sum(sum), EncodedAction::Add(amount)) => Some(Held::Sum(sum + number(amount))),
''','''    let unknown: Vec<usize>''','''    let kinds = with_every_initial(kind);
    let unknown: Vec<usize>''','''            keeps_time
                && order
                    .iter()
                    .try_fold(first(kind), |held, op| after(kind, &held, happened[*op].action))
                    .is_some()
''','''            let explains = |kind: &ObjectEncoding| {
                order.iter().try_fold(first(kind), |held, op| after(kind, &held, happened[*op].action)).is_some()
            };
            keeps_time && kinds.iter().any(explains)
''')
sub(L+'tests/laws.rs','''/// A small history of one kind: short intervals on few moments, so that endpoints meet.
pub(super) fn history(dice: &mut Dice, which: u32) -> (ObjectEncoding, Vec<EncodedOperation>) {
''','''/// The number of kinds of small histories: six objects, with a known initial value and with any.
pub(super) const KINDS: u64 = 12;

/// A small history of one kind: short intervals on few moments, so that endpoints meet.
pub(super) fn history(dice: &mut Dice, which: u32) -> (ObjectEncoding, Vec<EncodedOperation>) {
    if let Some(which) = which.checked_sub(6) {
        let (kind, ops) = history(dice, which);
        return (ObjectEncoding::AnyInitial(Box::new(kind)), ops);
    }
''','"aba", "abb"]','"aba", "abb", "aa"]','''        _ => {
            let reads''','''        5 => (ObjectEncoding::Counter { numbers: vec![1, 2, -1, 0, 3], initial: 0 }, 5),
        _ => {
            let reads''','(0 | 3 | 4, 0..3)','(0 | 3..=5, 0..3)','(_, 3 | 4) =>','(5, _) | (_, 3 | 4) =>','0..12_000','0..2_400 * KINDS','seed % 5','seed % KINDS')
G=L+'tests/together.rs'
sub(G,'laws::history','laws::{KINDS, history}','seed % 5','seed % KINDS','0..6_000','0..1_200 * KINDS')
between(G,'            let mut held: Vec<Held>','        })\n    })\n}','''            let explains = |object: usize, kind: &ObjectEncoding| {
                let mut own = order.iter().map(|place| happened[*place]).filter(|entry| entry.object == object);
                own.try_fold(first(kind), |held, entry| after(kind, &held, entry.op.action)).is_some()
            };
            keeps && (0..).zip(&kinds).all(|(object, kinds)| kinds.iter().any(|kind| explains(object, kind)))
''')
sub(G,'    let unknown: Vec<usize>','    let kinds: Vec<Vec<ObjectEncoding>> = kinds.iter().map(with_every_initial).collect();\n    let unknown: Vec<usize>')
M=L+'tests/hand_made.rs'
sub(M,'        initial,\n','        initial: initial.into(),\n','''assert_eq!(words[1], "Nothing in this history can have left 7, and it began with nil.");''','''assert!(words[1].starts_with("Nothing in this history can have left 7, and it began with nil."));''',
'''assert_eq!(words[1], "7 was written only after that: process 1 write 7 on lines 11-12.");''','''assert!(words[1].starts_with("7 was written only after that: process 1 write 7 on lines 11-12."));''')
