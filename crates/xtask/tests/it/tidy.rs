//! The code follows the rules that neither the compiler nor Clippy checks.

mod circles;
mod forms;
mod imports;
mod outline;
mod tokens;

/// Clippy reads only the file that is nearest to a crate.
#[test]
fn the_widgets_have_every_clippy_setting_of_the_workspace() {
    let widgets = include_str!("../../../laggard-widgets/clippy.toml");
    for line in include_str!("../../../../clippy.toml").lines() {
        assert!(widgets.contains(line), "laggard-widgets lacks {line}");
    }
}
