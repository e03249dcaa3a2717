//! The values that a variable can take. A range may use the variables before it.

use std::iter::repeat_n;

use laggard_sim::RandomStream;
use serde_yaml::{Mapping, Value};

use crate::{
    error::{Mistake, Within},
    template::{Scope, flatten, inline, number, words, wrong_kind},
};

/// The largest number of values of one variable, and of runs in one search.
const MAX_VALUES: usize = 1_024;
const MAX_VARIABLES: usize = 32;

/// A value of a variable, or the values of several variables, with its probability.
#[derive(Debug, Clone)]
pub(crate) struct Weighted<T> {
    pub(crate) value: T,
    pub(crate) probability: f64,
}

/// Picks a value for each variable. Returns `None` if one of them has no value to pick.
pub(crate) fn draw(
    variables: &Mapping,
    random: &mut RandomStream,
) -> Result<Option<Scope>, Mistake> {
    check_size(variables.len(), MAX_VARIABLES, "variables")?;
    let mut scope = Scope::default();
    for (name, range) in variables {
        let name = words(name)?;
        let mut values = values(range, &scope).within(&name)?;
        let Some(last) = values.pop() else {
            return Ok(None);
        };
        let mut left = random.unit();
        let picked = values.into_iter().find(|value| {
            left -= value.probability;
            left < 0.0
        });
        scope = scope.with(&name, picked.unwrap_or(last).value);
    }
    Ok(Some(scope))
}

/// Returns `scope` with every combination of the variables' values.
pub(crate) fn combinations(
    variables: &Mapping,
    scope: &Scope,
) -> Result<Vec<Weighted<Scope>>, Mistake> {
    check_size(variables.len(), MAX_VARIABLES, "variables")?;
    let mut all = vec![Weighted {
        value: scope.clone(),
        probability: 1.0,
    }];
    for (name, range) in variables {
        let name = words(name)?;
        let mut longer = Vec::new();
        for earlier in all {
            for next in values(range, &earlier.value).within(&name)? {
                longer.push(Weighted {
                    value: earlier.value.with(&name, next.value),
                    probability: earlier.probability * next.probability,
                });
            }
            check_size(longer.len(), MAX_VALUES, "runs in its search")?;
        }
        all = longer;
    }
    Ok(all)
}

/// Returns all values of a range, in order.
pub(crate) fn values(range: &Value, scope: &Scope) -> Result<Vec<Weighted<Value>>, Mistake> {
    let range = scope.fill(range)?;
    let mut keys: Vec<&str> = match &range {
        Value::Mapping(entries) => entries.keys().filter_map(Value::as_str).collect(),
        Value::Sequence(items) => return equally_likely(items.clone()),
        single => return equally_likely(vec![single.clone()]),
    };
    keys.retain(|key| *key != "except");
    keys.sort_unstable();

    let excepted = flatten(range["except"].clone());
    let without_excepted = |mut items: Vec<Value>| {
        items.retain(|item| !excepted.contains(item));
        items
    };
    let list = |key: &str| without_excepted(flatten(range[key].clone()));
    let lists = match keys[..] {
        ["from", "to"] | ["from", "step", "to"] => {
            return equally_likely(without_excepted(numbers(&range)?));
        }
        ["one"] => return equally_likely(list("one")),
        ["of", "percent"] => return independent_picks(&list("of"), &range["percent"]),
        ["all"] => vec![list("all")],
        ["order"] => orders(&list("order"))?,
        ["first", "of"] => {
            let items = list("of");
            let first = items.get(..count(&range["first"])?);
            first.map(<[Value]>::to_vec).into_iter().collect()
        }
        ["of", "pick"] => {
            let mut lists = subsets(&list("of"))?;
            let count = count(&range["pick"])?;
            lists.retain(|subset| subset.len() == count);
            lists
        }
        ["at_most", "of"] => {
            let mut lists = subsets(&list("of"))?;
            let count = count(&range["at_most"])?;
            lists.retain(|subset| subset.len() <= count);
            lists
        }
        _ => return Err(Mistake::UnknownRange(inline(&range))),
    };
    equally_likely(lists.into_iter().map(Value::Sequence).collect())
}

fn equally_likely(values: Vec<Value>) -> Result<Vec<Weighted<Value>>, Mistake> {
    check_values(values.len())?;
    let probability = 1.0 / f64::from(u32::try_from(values.len()).unwrap_or(u32::MAX));
    let weighted = |value| Weighted { value, probability };
    Ok(values.into_iter().map(weighted).collect())
}

/// Returns all subsets, the empty one first. Each item is picked with the same chance, regardless
/// of the others.
fn independent_picks(items: &[Value], percent: &Value) -> Result<Vec<Weighted<Value>>, Mistake> {
    let valid = percent
        .as_f64()
        .filter(|percent| *percent > 0.0 && *percent < 100.0);
    let chance = valid.ok_or_else(|| wrong_kind("a number between 0 and 100", percent))? / 100.0;
    Ok(subsets(items)?
        .into_iter()
        .rev()
        .map(|subset| weighted_subset(subset, items.len(), chance))
        .collect())
}

/// Weights `subset` with the probability that exactly its items are picked, if each of `total`
/// items is picked with `chance`.
fn weighted_subset(subset: Vec<Value>, total: usize, chance: f64) -> Weighted<Value> {
    let picked = repeat_n(chance, subset.len());
    let left_out = repeat_n(1.0 - chance, total - subset.len());
    Weighted {
        probability: picked.chain(left_out).product(),
        value: Value::Sequence(subset),
    }
}

fn numbers(range: &Value) -> Result<Vec<Value>, Mistake> {
    let step = range.get("step").map_or(Ok(1), count)?;
    if step == 0 {
        return Err(wrong_kind("a step of 1 or more", &range["step"]));
    }
    let all = (number(&range["from"])?..=number(&range["to"])?).step_by(step);
    let numbers: Vec<Value> = all.take(MAX_VALUES + 1).map(Value::from).collect();
    check_values(numbers.len())?;
    Ok(numbers)
}

/// Returns all subsets, beginning with those that have the most of the last items. The screen shows
/// the first run of a search, so an author puts the hardest case at the end of the list.
fn subsets(items: &[Value]) -> Result<Vec<Vec<Value>>, Mistake> {
    let mut all = vec![Vec::new()];
    for item in items {
        check_values(2 * all.len())?;
        for mut subset in all.clone() {
            subset.push(item.clone());
            all.push(subset);
        }
    }
    all.reverse();
    Ok(all)
}

fn orders(items: &[Value]) -> Result<Vec<Vec<Value>>, Mistake> {
    let mut all = vec![Vec::new()];
    for (placed, item) in items.iter().enumerate() {
        check_values((placed + 1) * all.len())?;
        for shorter in std::mem::take(&mut all) {
            for place in (0..=placed).rev() {
                let mut order = shorter.clone();
                order.insert(place, item.clone());
                all.push(order);
            }
        }
    }
    Ok(all)
}

pub(crate) fn count(value: &Value) -> Result<usize, Mistake> {
    let count = value.as_u64().and_then(|count| u16::try_from(count).ok());
    let count = count.ok_or_else(|| wrong_kind("a number from 0 to 65535", value))?;
    Ok(count.into())
}

fn check_values(count: usize) -> Result<(), Mistake> {
    check_size(count, MAX_VALUES, "values of one variable")
}

fn check_size(count: usize, limit: usize, what: &'static str) -> Result<(), Mistake> {
    if count > limit {
        return Err(Mistake::TooLarge { what, limit });
    }
    Ok(())
}
