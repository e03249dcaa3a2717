//! The saved settings of the screen: one table for the flags' words, the environment, the file and the
//! documentation.
//!
//! ```text
//! --theme light  over  LAGGARD_THEME=light  over  config.yaml: theme: light  over  what the terminal says
//! ```

use std::{collections::BTreeMap, fmt::Write as _};

use clap::ValueEnum;

use super::args::{ColorArg, ThemeArg};
use crate::{
    terminal::{cast::AsciicastVersion, theme::GlyphChoice},
    tui::ui::{Motion, Toggle},
};

/// One setting, with its words and its documentation.
#[derive(Debug)]
pub(super) struct ScreenSetting {
    /// Its name in the file. The flag has two dashes before it; the variable has it in capitals.
    pub(super) key: &'static str,
    pub(super) choices: fn() -> Vec<String>,
    /// The word that counts if the user chooses none.
    pub(super) default: &'static str,
    /// One sentence.
    pub(super) doc: &'static str,
}

/// In the order of the documentation.
pub(super) static SETTINGS: [ScreenSetting; 8] = [
    ScreenSetting {
        key: "theme",
        choices: choice_names::<ThemeArg>,
        default: "auto",
        doc: "The colours. `auto` uses `COLORFGBG`, or else the background that the terminal reports, or else `dark`.",
    },
    ScreenSetting {
        key: "color",
        choices: choice_names::<ColorArg>,
        default: "auto",
        doc: "How many colours may be used; `auto` goes by `COLORTERM` and `TERM`. `NO_COLOR` in the environment \
              overrides the file.",
    },
    ScreenSetting {
        key: "glyphs",
        choices: choice_names::<GlyphChoice>,
        default: "auto",
        doc: "Lines and arrows, or plain ASCII; `auto` goes by the locale and the terminal.",
    },
    ScreenSetting {
        key: "motion",
        choices: choice_names::<Motion>,
        default: "full",
        doc: "How much is animated: 30 frames a second, 4 frames a second, or one frame for each event.",
    },
    ScreenSetting {
        key: "mouse",
        choices: choice_names::<Toggle>,
        default: "on",
        doc: "Clicks and the wheel; `off` leaves the mouse to the terminal's own selection (`--no-mouse`).",
    },
    ScreenSetting {
        key: "big",
        choices: choice_names::<Toggle>,
        default: "off",
        doc: "The big mode for projectors, as key `b` switches it.",
    },
    ScreenSetting {
        key: "remote",
        choices: choice_names::<Toggle>,
        default: "off",
        doc: "The mode for a presenter's remote: PageDown goes forward, PageUp back, `.` and `b` pause.",
    },
    ScreenSetting {
        key: "cast",
        choices: choice_names::<AsciicastVersion>,
        default: "v2",
        doc: "The format of `:record`: asciicast 2, which every player supports, or 3.",
    },
];

fn choice_names<W: ValueEnum>() -> Vec<String> {
    let values = W::value_variants()
        .iter()
        .filter_map(ValueEnum::to_possible_value);
    values.map(|value| value.get_name().to_owned()).collect()
}

/// The words that the user has chosen, by the key of their setting.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ScreenConfig(BTreeMap<&'static str, String>);

impl ScreenConfig {
    /// `None` if the setting is left open.
    pub(super) fn get<W: ValueEnum>(&self, key: &str) -> Option<W> {
        W::from_str(self.0.get(key)?, false).ok()
    }

    /// Changes one setting; false if it does not know the word.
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

    /// These settings; `those` fill the gaps.
    pub(super) fn or(self, those: Self) -> Self {
        Self(those.0.into_iter().chain(self.0).collect())
    }
}

/// YAML's own words for on and off.
fn toggle_word(word: &str) -> &str {
    match word {
        "true" => "on",
        "false" => "off",
        other => other,
    }
}

/// The environment variable of a setting.
pub(super) fn variable_name(key: &str) -> String {
    format!("LAGGARD_{}", key.to_ascii_uppercase())
}

/// The table of the documentation.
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
    fn what_is_chosen_above_hides_what_is_chosen_below() {
        let mut above = ScreenConfig::default();
        let mut below = ScreenConfig::default();
        assert!(above.set("theme", "light") && above.set("big", "false"));
        for setting in &SETTINGS {
            assert!(below.set(setting.key, (setting.choices)().last().expect("a word")));
        }
        let both = above.or(below.clone());
        assert_eq!(
            (both.get("theme"), both.get("big")),
            (Some(ThemeArg::Light), Some(Toggle::Off))
        );
        assert_eq!(
            (both.get("color"), both.get("motion")),
            (Some(ColorArg::Truecolor), Some(Motion::Off))
        );
        assert_eq!(ScreenConfig::default().or(below.clone()), below);
    }
}
