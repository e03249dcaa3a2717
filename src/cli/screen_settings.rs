//! The saved settings of the screen. One table defines them for the environment, the configuration
//! file and the documentation. Each of these sources overrides those to its right:
//!
//! ```text
//! --theme light  >  LAGGARD_THEME=light  >  config.yaml: theme: light  >  detection
//! ```

use std::{collections::BTreeMap, fmt::Write as _};

use clap::ValueEnum;
use laggard_screen::tui::state::{Motion, Toggle};
use laggard_term::theme::GlyphChoice;

use super::args::{ColorArg, ThemeArg};

/// One setting, with its choices and its documentation.
#[derive(Debug)]
pub(super) struct ScreenSetting {
    /// The name in the configuration file, from which the flag and the variable are derived.
    pub(super) key: &'static str,
    pub(super) choices: fn() -> Vec<String>,
    /// The choice that applies if the user makes none.
    pub(super) default: &'static str,
    /// A description in one sentence.
    pub(super) doc: &'static str,
}

/// All settings, in the order of the documentation.
pub(super) static SETTINGS: [ScreenSetting; 6] = [
    ScreenSetting {
        key: "theme",
        choices: choice_names::<ThemeArg>,
        default: "auto",
        doc: "The colour theme. `auto` follows the background that the terminal reports. \
             Without a report it paints its own, which is dark unless `COLORFGBG` names a light one. \
             A theme that you choose paints its own background, except for `mono`.",
    },
    ScreenSetting {
        key: "color",
        choices: choice_names::<ColorArg>,
        default: "auto",
        doc: "How many colours can be used. `auto` decides from `COLORTERM` and `TERM`, and \
             chooses true colour on Windows. In tmux and GNU screen it chooses at most 256. \
             `NO_COLOR` in the environment overrides the file.",
    },
    ScreenSetting {
        key: "glyphs",
        choices: choice_names::<GlyphChoice>,
        default: "auto",
        doc: "Lines and arrows, or plain ASCII. `auto` decides from the locale and the terminal, \
             and chooses lines and arrows on Windows. \
             It changes to ASCII if the terminal reports that a half block takes two cells.",
    },
    ScreenSetting {
        key: "motion",
        choices: choice_names::<Motion>,
        default: "full",
        doc: "How much animation to show: 30 frames a second, 4 frames a second, or one frame for \
             each event.",
    },
    ScreenSetting {
        key: "mouse",
        choices: choice_names::<Toggle>,
        default: "on",
        doc: "Whether clicks and the wheel are used. With `off`, the terminal handles the mouse, \
             so you can select text.",
    },
    ScreenSetting {
        key: "remote",
        choices: choice_names::<Toggle>,
        default: "off",
        doc: "The mode for a presenter's remote: PageDown goes forward, PageUp goes back, `.` and \
             `b` pause.",
    },
];

fn choice_names<W: ValueEnum>() -> Vec<String> {
    let values = W::value_variants()
        .iter()
        .filter_map(ValueEnum::to_possible_value);
    values.map(|value| value.get_name().to_owned()).collect()
}

/// The user's choices, by the key of their setting.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ScreenConfig(BTreeMap<&'static str, String>);

impl ScreenConfig {
    /// Returns the choice for a setting, or `None` if the user has made none.
    pub(super) fn get<W: ValueEnum>(&self, key: &str) -> Option<W> {
        W::from_str(self.0.get(key)?, false).ok()
    }

    /// Changes one setting. Returns false if the key or the word is unknown.
    pub(super) fn set(&mut self, key: &str, word: &str) -> bool {
        let Some(setting) = SETTINGS.iter().find(|setting| setting.key == key) else {
            return false;
        };
        let choices = (setting.choices)();
        let word = if choices == choice_names::<Toggle>() {
            toggle_word(word)
        } else {
            word
        };
        let Some(choice) = choices.into_iter().find(|choice| choice == word) else {
            return false;
        };
        self.0.insert(setting.key, choice);
        true
    }

    pub(super) fn without(mut self, key: &str) -> Self {
        self.0.remove(key);
        self
    }

    /// Takes the settings that are not chosen here from `fallback`.
    pub(super) fn or(self, mut fallback: Self) -> Self {
        fallback.0.extend(self.0);
        fallback
    }
}

/// Translates YAML's `true` and `false` to `on` and `off`.
fn toggle_word(word: &str) -> &str {
    match word {
        "true" => "on",
        "false" => "off",
        other => other,
    }
}

/// Returns the name of a setting's environment variable.
pub(super) fn variable_name(key: &str) -> String {
    format!("LAGGARD_{}", key.to_ascii_uppercase())
}

/// Returns the settings as a Markdown table for the documentation.
#[must_use]
pub fn settings_table() -> String {
    let mut table = String::from("| key | words | default | what |\n|---|---|---|---|\n");
    for setting in &SETTINGS {
        let words = (setting.choices)()
            .iter()
            .map(|word| format!("`{word}`"))
            .collect::<Vec<_>>()
            .join(" ");
        // Writing to a String cannot fail.
        let _ = writeln!(
            table,
            "| `{}` | {words} | `{}` | {} |",
            setting.key, setting.default, setting.doc
        );
    }
    table
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_setting_takes_each_of_its_words_and_no_other() {
        for setting in &SETTINGS {
            for word in (setting.choices)() {
                let mut config = ScreenConfig::default();
                assert!(config.set(setting.key, &word), "{}: {word}", setting.key);
                assert_ne!(config, ScreenConfig::default(), "{}: {word}", setting.key);
            }
            assert!(
                (setting.choices)().contains(&setting.default.to_owned()),
                "{}",
                setting.key
            );
            let mut config = ScreenConfig::default();
            assert!(!config.set(setting.key, "sideways") && config == ScreenConfig::default());
        }
        assert!(!ScreenConfig::default().set("colour", "never"));
    }

    #[test]
    fn a_choice_overrides_the_fallback() {
        let mut above = ScreenConfig::default();
        let mut below = ScreenConfig::default();
        assert!(above.set("theme", "light") && above.set("remote", "false"));
        for setting in &SETTINGS {
            assert!(below.set(setting.key, (setting.choices)().last().expect("a word")));
        }
        let both = above.or(below.clone());
        assert_eq!(both.get("theme"), Some(ThemeArg::Light));
        assert_eq!(both.get("remote"), Some(Toggle::Off));
        assert_eq!(both.get("color"), Some(ColorArg::Truecolor));
        assert_eq!(both.get("motion"), Some(Motion::Off));
        assert_eq!(ScreenConfig::default().or(below.clone()), below);
    }
}
