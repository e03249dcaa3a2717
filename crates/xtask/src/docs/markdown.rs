//! Builds Markdown tables, and puts generated text into a page.

use anyhow::{Context as _, Result};

/// Generated text that belongs between `<!-- NAME -->` and `<!-- /NAME -->` in a page.
pub(super) struct Part {
    /// The path of the page, relative to the root of the repository.
    pub(super) page: &'static str,
    name: String,
    text: String,
}

impl Part {
    pub(super) fn new(page: &'static str, name: &str, text: String) -> Self {
        Self {
            page,
            name: name.to_owned(),
            text,
        }
    }

    /// Replaces what `page_text` has between the two markers of this part.
    pub(super) fn insert_into(&self, page_text: &mut String) -> Result<()> {
        let opening = format!("<!-- {} -->\n", self.name);
        let closing = format!("<!-- /{} -->", self.name);
        let missing = |marker: &str| format!("{} lacks {marker}", self.page);

        let opening_at = page_text
            .find(&opening)
            .with_context(|| missing(&opening))?;
        let start = opening_at + opening.len();
        let length = page_text[start..]
            .find(&closing)
            .with_context(|| missing(&closing))?;

        let text = format!("\n{}\n\n", self.text.trim());
        page_text.replace_range(start..start + length, &text);
        Ok(())
    }
}

/// A Markdown table that grows row by row.
pub(super) struct Table {
    lines: Vec<String>,
}

impl Table {
    pub(super) fn new(headings: &[&str]) -> Self {
        let mut table = Self { lines: Vec::new() };
        table.add_row(headings);
        table.lines.push("|---".repeat(headings.len()) + "|");
        table
    }

    pub(super) fn add_row(&mut self, cells: &[impl AsRef<str>]) {
        let cells: Vec<String> = cells
            .iter()
            .map(|cell| one_line(cell.as_ref()).replace('|', "\\|"))
            .collect();
        self.lines.push(format!("| {} |", cells.join(" | ")));
    }

    pub(super) fn finish(self) -> String {
        self.lines.join("\n")
    }
}

/// Joins the lines and paragraphs of `text` with spaces.
pub(super) fn one_line(text: &str) -> String {
    text.trim().replace("\n\n", " ").replace('\n', " ")
}

/// Formats `text` as inline code.
pub(super) fn code(text: &str) -> String {
    format!("`{text}`")
}
