//! `laggard util man`: the manual page, in roff.

use std::fmt::Write as _;

use laggard_screen::tui::keys;

use super::help;
use crate::cli::screen_settings::SETTINGS;

/// Returns what clap generates for the commands, followed by the settings and the keys.
pub(super) fn page() -> String {
    let mut commands = Vec::new();
    let rendered = clap_mangen::Man::new(help::manual()).render(&mut commands);
    debug_assert!(rendered.is_ok(), "writing to memory cannot fail");
    let mut page = String::from_utf8_lossy(&commands).into_owned();

    page += ".SH FILES\n.TP\n\\fI$XDG_CONFIG_HOME/laggard/config.yaml\\fR\n";
    page += "Otherwise \\fI~/.config/laggard/config.yaml\\fR: how the screen looks, one setting per \
         line.\n";
    for setting in &SETTINGS {
        let words = (setting.choices)().join(", ").replace('-', "\\-");
        let doc = setting.doc.replace('`', "").replace('-', "\\-");
        let _ = writeln!(page, ".TP\n\\fB{}\\fR: {words}\n{doc}", setting.key);
    }

    page += ".SH KEYS\n";
    for entry in &*keys::TABLE {
        let keys = keys::keys_of(entry.action)
            .replace('\\', "\\\\")
            .replace('-', "\\-");
        let _ = writeln!(page, ".TP\n\\fB{keys}\\fR\n{}", entry.doc);
    }
    page
}
