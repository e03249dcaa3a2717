//! Optional rows in a layout.

/// Returns the height of an optional row: 1 if `is_shown`, and otherwise 0.
pub(super) fn row_if(is_shown: bool) -> u16 {
    u16::from(is_shown)
}
