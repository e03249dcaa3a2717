//! The type in which a widget gets whatever a lesson's question may hide.

/// Something that exists, but that a question may hide.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Maskable<T> {
    /// It would give the answer away.
    Hidden,
    /// It may be drawn.
    Shown(T),
}
