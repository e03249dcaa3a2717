//! Fills the values of variables into YAML. It works on parsed values, so that no value can change
//! the structure around it.
//!
//! | written | becomes |
//! |-|-|
//! | `$side` alone | the value, which may be a list or a map |
//! | `$side` in a text | the value in words: `oslo and lima` |
//! | `$Side` | the same with capitals: `Oslo and Lima` |
//! | `$side.1`, `$side.count`, `$fault.words` | an item, the length, an entry |
//! | `$(2 * n - 1)` | a whole number |
//! | `{for: x, in: LIST, do: ITEM}` in a list | one item for each value of `x` |

use std::sync::Arc;

use laggard_preset::document::DocumentPath;
use serde_yaml::{Mapping, Value};

use crate::error::{Mistake, Within, setting_path};

/// The largest size of a filled-in template, in values and characters.
const MAX_SIZE: usize = 50_000;

/// The variables that have a value. A later one hides an earlier one of the same name.
#[derive(Debug, Clone, Default)]
pub(crate) struct Scope {
    variables: Vec<Arc<Variable>>,
}

#[derive(Debug)]
struct Variable {
    name: String,
    value: Value,
}

/// An item of a filled-in list.
#[derive(Debug, Clone)]
pub(crate) struct Item {
    pub(crate) value: Value,
    /// The place in the problem at which the item's template is written.
    pub(crate) origin: DocumentPath,
}

/// `{for: name, in: list, do: body}`
struct Loop<'a> {
    name: &'a str,
    list: &'a Value,
    body: &'a Value,
}

impl<'a> Loop<'a> {
    fn of(item: &'a Value) -> Option<Self> {
        Some(Self {
            name: item["for"].as_str()?,
            list: item.get("in")?,
            body: item.get("do")?,
        })
    }
}

impl Scope {
    /// Returns this scope with one more variable.
    pub(crate) fn with(&self, name: &str, value: Value) -> Self {
        let mut scope = self.clone();
        let name = name.to_owned();
        scope.variables.push(Arc::new(Variable { name, value }));
        scope
    }

    /// Returns the values of all variables, one on each line.
    pub(crate) fn values_text(&self) -> String {
        let values = self.variables.iter().map(|known| inline(&known.value));
        values.collect::<Vec<_>>().join("\n")
    }

    pub(crate) fn fill(&self, template: &Value) -> Result<Value, Mistake> {
        self.fill_value(template, &mut Budget(MAX_SIZE))
    }

    pub(crate) fn text(&self, template: &str) -> Result<String, Mistake> {
        words(&self.fill_text(template.trim(), &mut Budget(MAX_SIZE))?)
    }

    /// Fills in the list that is written under `setting`. Lists within it are replaced by their items.
    pub(crate) fn fill_list(&self, template: &Value, setting: &str) -> Result<Vec<Item>, Mistake> {
        let mut items = Vec::new();
        let path = setting_path(setting);
        self.append_items(template, &path, &mut items, &mut Budget(MAX_SIZE))?;
        Ok(items)
    }

    fn append_items(
        &self,
        template: &Value,
        path: &DocumentPath,
        items: &mut Vec<Item>,
        budget: &mut Budget,
    ) -> Result<(), Mistake> {
        let located = |mistake: Mistake| mistake.at(path.clone());
        budget.spend(1).map_err(located)?;
        if let Value::Sequence(templates) = template {
            for (index, template) in templates.iter().enumerate() {
                self.append_items(template, &path.index(index), items, budget)?;
            }
        } else if let Some(Loop { name, list, body }) = Loop::of(template) {
            let list = self.fill_value(list, budget).within("in");
            for value in flatten(list.map_err(located)?) {
                let scope = self.with(name, value);
                scope.append_items(body, &path.key("do"), items, budget)?;
            }
        } else {
            for value in flatten(self.fill_value(template, budget).map_err(located)?) {
                let origin = path.clone();
                items.push(Item { value, origin });
            }
        }
        Ok(())
    }

    fn fill_value(&self, template: &Value, budget: &mut Budget) -> Result<Value, Mistake> {
        budget.spend(1)?;
        Ok(match template {
            Value::String(text) => self.fill_text(text, budget)?,
            Value::Sequence(items) => {
                let mut filled = Vec::new();
                for (index, item) in items.iter().enumerate() {
                    self.fill_item(item, &mut filled, budget)
                        .map_err(|mistake| mistake.at(DocumentPath::root().index(index)))?;
                }
                Value::Sequence(filled)
            }
            Value::Mapping(entries) => {
                let mut filled = Mapping::new();
                for (key, value) in entries {
                    let key = words(&self.fill_value(key, budget)?)?;
                    let value = self.fill_value(value, budget).within(&key)?;
                    filled.insert(key.into(), value);
                }
                Value::Mapping(filled)
            }
            other => other.clone(),
        })
    }

    /// Appends an item of a list, or all the items of a loop.
    fn fill_item(
        &self,
        item: &Value,
        filled: &mut Vec<Value>,
        budget: &mut Budget,
    ) -> Result<(), Mistake> {
        let Some(Loop { name, list, body }) = Loop::of(item) else {
            filled.push(self.fill_value(item, budget)?);
            return Ok(());
        };
        for value in flatten(self.fill_value(list, budget).within("in")?) {
            let scope = self.with(name, value);
            scope.fill_item(body, filled, budget).within("do")?;
        }
        Ok(())
    }

    fn fill_text(&self, template: &str, budget: &mut Budget) -> Result<Value, Mistake> {
        budget.spend(template.len())?;
        let mut text = String::new();
        let mut rest = template;
        while let Some((before, after)) = rest.split_once('$') {
            let is_first = before.is_empty() && rest.len() == template.len();
            let (value, length) = self.reference(after)?;
            budget.spend(size(&value))?;
            rest = &after[length..];
            if is_first && rest.is_empty() {
                return Ok(value);
            }
            text += before;
            text += &words(&value)?;
        }
        Ok(Value::String(text + rest))
    }

    /// Returns the value of the reference with which `text` begins, and its length in bytes.
    fn reference(&self, text: &str) -> Result<(Value, usize), Mistake> {
        if text.starts_with('$') {
            return Ok(("$".into(), 1));
        }
        if let Some((formula, _)) = text.strip_prefix('(').and_then(|rest| rest.split_once(')')) {
            return Ok((self.compute(formula)?.into(), formula.len() + 2));
        }
        let is_end = |c: char| !c.is_ascii_alphanumeric() && c != '_' && c != '.';
        let path = text
            .split(is_end)
            .next()
            .unwrap_or_default()
            .trim_end_matches('.');
        let mut value = self.look_up(path)?;
        if path.starts_with(|c: char| c.is_ascii_uppercase()) {
            value = capitalized(value);
        }
        Ok((value, path.len()))
    }

    fn look_up(&self, path: &str) -> Result<Value, Mistake> {
        self.find(path).ok_or_else(|| {
            let known: Vec<&str> = self.variables.iter().map(|known| &*known.name).collect();
            Mistake::UnknownVariable {
                name: path.to_owned(),
                known: known.join(", "),
            }
        })
    }

    fn find(&self, path: &str) -> Option<Value> {
        let mut parts = path.split('.');
        let name = parts.next()?;
        let mut variables = self.variables.iter();
        let mut value = &variables
            .rfind(|known| known.name.eq_ignore_ascii_case(name))?
            .value;
        for part in parts {
            value = match value {
                Value::Sequence(items) if part == "count" => return Some(items.len().into()),
                Value::Sequence(items) => items.get(part.parse::<usize>().ok()?.checked_sub(1)?)?,
                other => other.get(part)?,
            };
        }
        Some(value.clone())
    }

    /// Computes a sum of products. A division rounds towards zero.
    fn compute(&self, formula: &str) -> Result<i64, Mistake> {
        let invalid = || Mistake::Arithmetic(formula.to_owned());
        let operand = |word: Option<&str>| match word {
            Some(word) if word.contains(['+', '-', '*', '/', '(', '$']) => Err(invalid()),
            Some(word) => word.parse().or_else(|_| number(&self.look_up(word)?)),
            None => Err(invalid()),
        };
        let mut tokens = formula.split_whitespace();
        let mut sum: i64 = 0;
        let mut term = operand(tokens.next())?;
        while let Some(operator) = tokens.next() {
            let next = operand(tokens.next())?;
            if matches!(operator, "+" | "-") {
                sum = sum.checked_add(term).ok_or_else(invalid)?;
            }
            let new_term = match operator {
                "+" => Some(next),
                "-" => next.checked_neg(),
                "*" => term.checked_mul(next),
                "/" => term.checked_div(next),
                _ => None,
            };
            term = new_term.ok_or_else(invalid)?;
        }
        sum.checked_add(term).ok_or_else(invalid)
    }
}

/// The size that is left for the result, which loops and references could otherwise multiply.
struct Budget(usize);

impl Budget {
    fn spend(&mut self, size: usize) -> Result<(), Mistake> {
        self.0 = self.0.checked_sub(size).ok_or(Mistake::TooLarge {
            what: "characters in one setting",
            limit: MAX_SIZE,
        })?;
        Ok(())
    }
}

fn size(value: &Value) -> usize {
    1 + match value {
        Value::String(text) => text.len(),
        Value::Sequence(items) => items.iter().map(size).sum(),
        Value::Mapping(entries) => entries
            .iter()
            .map(|(key, value)| size(key) + size(value))
            .sum(),
        _ => 0,
    }
}

fn capitalized(value: Value) -> Value {
    match value {
        Value::String(text) => {
            let mut characters = text.chars();
            let first = characters.next().into_iter().flat_map(char::to_uppercase);
            Value::String(first.chain(characters).collect())
        }
        Value::Sequence(items) => Value::Sequence(items.into_iter().map(capitalized).collect()),
        other => other,
    }
}

/// Returns the items of a list and of all lists within it. Any other value is a single item.
pub(crate) fn flatten(value: Value) -> Vec<Value> {
    match value {
        Value::Sequence(items) => items.into_iter().flat_map(flatten).collect(),
        Value::Null => Vec::new(),
        other => vec![other],
    }
}

/// Returns a value as it stands in a sentence. An empty list is `none`.
pub(crate) fn words(value: &Value) -> Result<String, Mistake> {
    match value {
        Value::String(text) => Ok(text.clone()),
        Value::Number(_) | Value::Bool(_) => Ok(inline(value)),
        Value::Sequence(items) => {
            let items: Vec<String> = items.iter().map(words).collect::<Result<_, _>>()?;
            Ok(match &items[..] {
                [] => "none".to_owned(),
                [only] => only.clone(),
                [others @ .., last] => format!("{} and {last}", others.join(", ")),
            })
        }
        other => Err(wrong_kind("text, a number or a list", other)),
    }
}

/// Returns a map with one entry.
pub(crate) fn entry(key: &str, value: Value) -> Value {
    Value::Mapping(Mapping::from_iter([(key.into(), value)]))
}

pub(crate) fn number(value: &Value) -> Result<i64, Mistake> {
    value
        .as_i64()
        .ok_or_else(|| wrong_kind("a whole number", value))
}

pub(crate) fn wrong_kind(expected: &'static str, found: &Value) -> Mistake {
    Mistake::WrongKind {
        expected,
        found: inline(found),
    }
}

/// Writes a value on one line as JSON, which is also YAML and keeps every `null`.
pub(crate) fn inline(value: &Value) -> String {
    serde_json::to_string(value).unwrap_or_default()
}
