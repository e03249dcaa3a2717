//! Gives different values different shapes, as long as there are shapes left. A value keeps its shape while it is in use.

use super::colour::{ValueShape, value_style};

#[derive(Debug, Clone, Default)]
pub(crate) struct ShapeAssignment {
    /// The oldest first. No shape occurs twice.
    assigned: Vec<(String, ValueShape)>,
    pub(crate) colours: super::palette::ValueColours,
}

impl ShapeAssignment {
    pub(crate) fn is_empty(&self) -> bool {
        self.assigned.is_empty()
    }

    /// A value without an assigned shape has the shape of its text.
    pub(crate) fn shape_of(&self, value: &str) -> ValueShape {
        let assigned = self.assigned.iter().find(|(known, _)| known == value);
        assigned.map_or_else(|| value_style(value).shape, |(_, shape)| *shape)
    }

    /// Gives these values shapes of their own, the first ones first. If no shape is free, the oldest other value loses its shape.
    pub(crate) fn assign(&mut self, values: impl IntoIterator<Item = String>) {
        let mut wanted: Vec<String> = Vec::new();
        for value in values {
            if wanted.len() == ValueShape::ALL.len() {
                break;
            }
            if !wanted.contains(&value) {
                wanted.push(value);
            }
        }
        for value in &wanted {
            if self.assigned.iter().any(|(known, _)| known == value) {
                continue;
            }
            let is_free =
                |shape: &ValueShape| self.assigned.iter().all(|(_, taken)| taken != shape);
            let free = std::iter::once(value_style(value).shape)
                .chain(ValueShape::ALL)
                .find(is_free);
            let shape = free.or_else(|| {
                let unused = self
                    .assigned
                    .iter()
                    .position(|(known, _)| !wanted.contains(known))?;
                Some(self.assigned.remove(unused).1)
            });
            self.assigned
                .extend(shape.map(|shape| (value.clone(), shape)));
        }
    }
}
