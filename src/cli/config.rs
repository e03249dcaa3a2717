//! Reads the screen's settings from the environment and the configuration file.
//!
//! The file is `$XDG_CONFIG_HOME/laggard/config.yaml` or `~/.config/laggard/config.yaml`, and is in
//! `%APPDATA%` on Windows. It is optional. An invalid file is refused before the screen opens,
//! because a setting that is silently ignored is hard to notice.

use std::{
    ffi::OsString,
    io::ErrorKind,
    path::{Path as FilePath, PathBuf},
};

use laggard_preset::{
    document::{DocumentPath, DocumentTree, read_bytes},
    problem::{DocumentError, DocumentErrors, ErrorCollector, SourceFile, nearest, quoted},
};
use laggard_support::{
    encoding::decode,
    files::{FolderLocation, user_folder},
};

use super::{
    error::{CliError, CliResult},
    screen_settings::{SETTINGS, ScreenConfig, ScreenSetting, variable_name},
};

/// An environment variable has a value that its setting does not accept.
#[derive(Debug, thiserror::Error)]
#[error("{variable}: {} is not a valid choice\nhelp: {}", quoted(.value), choice_help(.value, .choices))]
struct InvalidVariable {
    variable: String,
    value: String,
    choices: Vec<String>,
}

fn choice_help(value: &str, choices: &[String]) -> String {
    match nearest(value, choices.iter().map(String::as_str)) {
        Some(near) => format!("did you mean {near}?"),
        None => choices.join(", "),
    }
}

/// Loads the settings. `read` looks up environment variables, which override the file.
pub(super) fn load(read: impl Fn(&str) -> Option<OsString> + Copy) -> CliResult<ScreenConfig> {
    let environment = read_environment(read)?;
    let file = match config_path(read) {
        Some(path) => read_file(&path).map_err(|errors| invalid_file_error(&errors))?,
        None => ScreenConfig::default(),
    };
    Ok(environment.or(apply_no_color(file, read)))
}

fn invalid_file_error(errors: &DocumentErrors) -> CliError {
    let file = &errors.source().name;
    let help = format!("correct {file} or remove it; every setting in it is optional");
    CliError::document_with_advice(errors, &format!("the screen was not opened: {help}"))
}

/// Drops the file's `color` if `NO_COLOR` is set, because the environment overrides the file.
fn apply_no_color(file: ScreenConfig, read: impl Fn(&str) -> Option<OsString>) -> ScreenConfig {
    let unwanted = read("NO_COLOR").is_some_and(|value| !value.is_empty());
    if unwanted {
        file.without("color")
    } else {
        file
    }
}

fn read_environment(read: impl Fn(&str) -> Option<OsString>) -> CliResult<ScreenConfig> {
    let mut settings = ScreenConfig::default();
    for ScreenSetting { key, choices, .. } in &SETTINGS {
        let name = variable_name(key);
        let Some(word) = read(&name).filter(|word| !word.is_empty()) else {
            continue;
        };
        let word = word.to_string_lossy();
        if !settings.set(key, &word) {
            let error = InvalidVariable {
                variable: name,
                value: word.into_owned(),
                choices: choices(),
            };
            return Err(error.into());
        }
    }
    Ok(settings)
}

fn config_path(read: impl Fn(&str) -> Option<OsString>) -> Option<PathBuf> {
    let location = FolderLocation {
        xdg_variable: "XDG_CONFIG_HOME",
        below_home: ".config",
        windows_variable: "APPDATA",
    };
    Some(user_folder(read, location)?.join("config.yaml"))
}

fn read_file(path: &FilePath) -> Result<ScreenConfig, DocumentErrors> {
    let name = path.display().to_string();
    match std::fs::metadata(path) {
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(ScreenConfig::default());
        }
        // Opening a pipe would wait for a writer.
        Ok(about) if !about.is_file() && !about.is_dir() => {
            let source = SourceFile {
                name: name.clone(),
                text: String::new(),
            };
            let problem = DocumentError::new(
                DocumentPath::root(),
                format!("{} is not a file", quoted(&name)),
            );
            return Err(DocumentErrors::one(source, problem));
        }
        Ok(_) | Err(_) => {}
    }
    parse(&name, &read_bytes(path)?)
}

/// Parses the settings of a file, and reports all its errors at once.
fn parse(name: &str, text: &[u8]) -> Result<ScreenConfig, DocumentErrors> {
    let mut settings = ScreenConfig::default();
    if is_blank(text) {
        return Ok(settings);
    }

    let locations = DocumentTree::new(name, text)?;
    let mut report = ErrorCollector::new(&locations);
    let root = DocumentPath::root();
    if !locations.is_map() {
        report
            .add_at_value(&root, "expected a map of settings")
            .help = Some("write one setting per line, such as `theme: light`".to_owned());
    }

    for key in locations.keys_in_order(&root) {
        if report.is_full() {
            break;
        }
        let path = root.key(key);
        let Some(setting) = SETTINGS.iter().find(|setting| setting.key == key) else {
            let problem = report.add_at_key(&path, format!("unknown setting {}", quoted(key)));
            *problem = problem
                .clone()
                .did_you_mean(key, SETTINGS.iter().map(|setting| setting.key));
            continue;
        };

        let words = (setting.choices)();
        let choices = words.iter().map(String::as_str);
        let (message, word) = match locations.scalar_text(&path) {
            Some(word) if settings.set(key, &word) => continue,
            Some(word) => (format!("{} is not a valid choice", quoted(&word)), word),
            None => ("expected a word".to_owned(), String::new()),
        };
        let problem = report.add_at_value(&path, message);
        *problem = problem.clone().did_you_mean(&word, choices);
    }
    report.finish()?;
    Ok(settings)
}

/// Returns true if the text has only comments and blank lines.
fn is_blank(text: &[u8]) -> bool {
    let Ok(text) = decode(text) else {
        return false;
    };
    text.lines()
        .all(|line| line.trim().is_empty() || line.trim_start().starts_with('#'))
}

#[cfg(test)]
mod tests {

    use laggard_screen::tui::state::Toggle;

    use super::{
        super::args::{ColorArg, ThemeArg},
        *,
    };

    /// Returns a function that looks up variables in `pairs`.
    fn environment(pairs: &'static [(&str, &str)]) -> impl Fn(&str) -> Option<OsString> + Copy {
        move |name| {
            let (_, value) = pairs.iter().find(|(key, _)| *key == name)?;
            Some(value.into())
        }
    }

    fn parse_text(text: &str) -> Result<ScreenConfig, String> {
        parse("config.yaml", text.as_bytes()).map_err(|problems| problems.to_string())
    }

    #[test]
    fn every_setting_has_its_word() {
        let text = "# how I like it\ntheme: high-contrast\ncolor: 256\nglyphs: ascii\nmotion: off\nmouse: off\nremote: true\n";
        let config = parse_text(text).expect("right");
        assert_eq!(config.get("theme"), Some(ThemeArg::HighContrast));
        assert_eq!(config.get("color"), Some(ColorArg::Indexed));
        assert_eq!(config.get("mouse"), Some(Toggle::Off));
        assert_eq!(config.get("remote"), Some(Toggle::On));
        assert_eq!(
            parse_text("color: '16'\n").expect("right").get("color"),
            Some(ColorArg::Sixteen)
        );
    }

    #[test]
    fn an_empty_file_chooses_nothing() {
        for text in ["", "\n\n", "# theme: light\n"] {
            assert_eq!(parse_text(text), Ok(ScreenConfig::default()));
        }
    }

    #[test]
    fn all_errors_are_reported_at_once_with_their_positions() {
        let message =
            parse_text("thme: light\ntheme: lihgt\nmotion: [full]\nremote:\n").expect_err("wrong");
        insta::assert_snapshot!(message);
        let message = parse_text("light\n").expect_err("wrong");
        assert!(
            message.contains("config.yaml:1:1") && message.contains("such as `theme: light`"),
            "{message}"
        );
        let message = parse_text("theme: dark\ntheme: light\n").expect_err("wrong");
        assert!(message.contains("config.yaml:2"), "{message}");
    }

    #[test]
    fn malformed_text_is_refused_without_a_panic() {
        for text in [
            &b"\xff\xfe\x00"[..],
            b"\x00",
            b"theme: \xff",
            b"{",
            b"- theme",
            b"a: &a [*a]",
            b"!!map {}",
        ] {
            assert!(parse("config.yaml", text).is_err(), "{text:?}");
        }
        assert!(
            parse("config.yaml", &vec![b'#'; 3 << 20][..]).is_ok(),
            "a long comment"
        );
        assert!(parse("config.yaml", &vec![b'a'; 3 << 20][..]).is_err());
    }

    #[test]
    #[cfg_attr(windows, ignore = "these paths are not absolute there")]
    fn the_file_is_where_xdg_says() {
        let with = |pairs| config_path(environment(pairs));
        let at = |text: &str| Some(PathBuf::from(text));
        assert_eq!(
            with(&[("XDG_CONFIG_HOME", "/c"), ("HOME", "/h")]),
            at("/c/laggard/config.yaml")
        );
        assert_eq!(
            with(&[("XDG_CONFIG_HOME", "c"), ("HOME", "/h")]),
            at("/h/.config/laggard/config.yaml")
        );
        assert_eq!(with(&[]), None);
    }

    #[test]
    fn the_environment_overrides_the_file() {
        let with = |pairs| load(environment(pairs));
        assert_eq!(
            with(&[("LAGGARD_THEME", "light")])
                .expect("right")
                .get("theme"),
            Some(ThemeArg::Light)
        );
        let message = with(&[("LAGGARD_THEME", "lihgt")])
            .expect_err("wrong")
            .to_string();
        assert!(
            message.contains("LAGGARD_THEME") && message.contains("did you mean light?"),
            "{message}"
        );
        let file = parse_text("color: truecolor\n").expect("right");
        assert_eq!(
            apply_no_color(file.clone(), |_| Some("1".into())).get::<ColorArg>("color"),
            None
        );
        assert_eq!(
            apply_no_color(file, |_| Some(String::new().into())).get("color"),
            Some(ColorArg::Truecolor)
        );
    }
}
