//! A page is the only process of its machine.

pub(crate) const IS_WEB_PAGE: bool = true;

/// The standard library's function panics under WASI.
pub(crate) fn process_id() -> u32 {
    1
}

pub(crate) fn has_exited(process: u32) -> bool {
    process != process_id()
}
