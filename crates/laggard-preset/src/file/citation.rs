//! The published example that a preset retells.

use std::fmt;

use serde::Deserialize;

/// An example in a textbook or a paper.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Citation {
    /// The authors, the title and the year.
    pub source: String,
    /// The figure or the section, if its number is verified. Default: none.
    pub place: Option<String>,
    /// The usual name of the example.
    pub example: String,
    /// Where the preset's story differs, apart from its names and values. Default: nowhere.
    pub differs: Option<String>,
}

impl Citation {
    /// Returns the citations of a valid preset. It parses only the section `retells`, so that a list
    /// of all presets opens at once.
    pub fn all_in(preset: &str) -> Vec<Self> {
        let lines = preset
            .lines()
            .skip_while(|line| *line != "retells:")
            .skip(1);
        let section: Vec<&str> = lines.take_while(|line| line.starts_with(' ')).collect();
        serde_yaml::from_str(&section.join("\n")).unwrap_or_default()
    }

    /// Returns the source, with the figure or the section if that is known.
    pub fn reference(&self) -> String {
        match &self.place {
            Some(place) => format!("{}, {place}", self.source),
            None => self.source.clone(),
        }
    }
}

impl fmt::Display for Citation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.reference(), self.example)
    }
}
