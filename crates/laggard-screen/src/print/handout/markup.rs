//! The elements of a sheet, in Markdown and in HTML.

use laggard_explain::EventLine;
use laggard_support::text::{escape_xml, join};
use laggard_term::{
    svg::light_still,
    theme::{ColourDepth, Theme, ThemeKind},
};
use ratatui::buffer::{Buffer, Cell};
use unicode_width::UnicodeWidthStr as _;

use super::content::NarrationLine;
use crate::print::illustration::Illustrator;

/// The language in which a sheet is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Markup {
    /// Text, with pictures drawn in characters.
    Markdown,
    /// One file for printing, with pictures in colour.
    Html,
}

impl Markup {
    /// Joins sheets into one file. In HTML, each is printed on a new page.
    pub(super) fn document(self, title: &str, sheets: &[String]) -> String {
        match self {
            Self::Markdown => sheets.join("\n"),
            Self::Html => {
                let parts = [
                    ("title", escape_xml(title)),
                    ("sheets", sheets.join("</section>\n<section>\n")),
                ];
                fill_template(include_str!("sheet.html"), &parts)
            }
        }
    }

    pub(super) fn title(self, text: &str) -> String {
        self.block("# ", "h1", &self.escape(text))
    }

    pub(super) fn heading(self, text: &str) -> String {
        self.block("## ", "h2", &self.escape(text))
    }

    pub(super) fn paragraph(self, text: &str) -> String {
        self.block("", "p", &self.escape(text))
    }

    /// Returns a paragraph for each line of `text`, except that lines which begin with `- ` form a
    /// list.
    pub(super) fn lines(self, text: &str) -> String {
        let markdown = |line: &str| match line.strip_prefix("- ") {
            Some(item) => self.block("- ", "li", &self.escape(item)),
            None => self.paragraph(line),
        };
        match self {
            Self::Markdown => text.lines().map(markdown).collect(),
            Self::Html => html_blocks(text),
        }
    }

    /// Prints `text` at the foot of each page of the sheet with this index. It becomes part of a
    /// style sheet, so it must not come from a user.
    pub(super) fn page_footer(self, sheet: usize, text: &str) -> String {
        match self {
            Self::Markdown => String::new(),
            Self::Html => format!(
                "<style>section:nth-of-type({}) {{ page: sheet{sheet} }} @page sheet{sheet} {{ \
                 @bottom-right {{ content: \"{text}\"; font: 9pt system-ui, sans-serif }} }}</style>\n",
                sheet + 1
            ),
        }
    }

    pub(super) fn quotation(self, text: &str) -> String {
        self.block("> ", "blockquote", &self.escape(text))
    }

    /// Returns a paragraph that begins with `label` in bold.
    pub(super) fn labelled(self, label: &str, text: &str) -> String {
        let label = self.inline("**", "b", &self.escape(label));
        self.block("", "p", format!("{label} {}", self.escape(text)).trim_end())
    }

    /// Returns a sentence of the script with its time.
    pub(super) fn sentence(self, line: &NarrationLine) -> String {
        let time = self.inline("_", "small", &line.position.time.to_string());
        self.block("", "p", &format!("{}  {time}", self.escape(&line.text)))
    }

    pub(super) fn event(self, event: &EventLine) -> String {
        let text = match self {
            Self::Markdown => event.text.replace('`', "'"),
            Self::Html => escape_xml(&event.text),
        };
        let code = self.inline("`", "code", &text);
        self.block(
            "",
            "p",
            &format!("In the simulation, at {}: {code}", event.position.time),
        )
    }

    /// Returns the choices by their letters, each with a box to tick.
    pub(super) fn choices<'a>(self, choices: impl Iterator<Item = (char, &'a str)>) -> String {
        let items = choices.map(|(letter, text)| match self {
            Self::Markdown => format!("- [ ] {letter}: {}", self.escape(text)),
            Self::Html => format!("<li>{letter}: {}</li>", self.escape(text)),
        });
        let items = join(items, "\n");
        match self {
            Self::Markdown => items + "\n\n",
            Self::Html => format!("<ul class=\"choices\">{items}</ul>\n"),
        }
    }

    /// Returns a paragraph that consists of a link.
    pub(super) fn link(self, label: &str, address: &str) -> String {
        let link = match self {
            Self::Markdown => format!("[{label}](<{address}>)"),
            Self::Html => format!("<a href=\"{}\">{label}</a>", escape_xml(address)),
        };
        self.block("", "p", &format!("{link}."))
    }

    pub(super) fn commands(self, lines: &[String]) -> String {
        match self {
            Self::Markdown => format!("```sh\n{}\n```\n", lines.join("\n")),
            Self::Html => {
                let lines: Vec<String> = lines.iter().map(|line| escape_xml(line)).collect();
                format!("<pre>{}</pre>\n", lines.join("\n"))
            }
        }
    }

    /// Keeps elements on one printed page. In landscape, they have that page to themselves.
    pub(super) fn together(self, elements: String) -> String {
        match self {
            Self::Markdown => elements,
            Self::Html => format!("<div>{elements}</div>\n"),
        }
    }

    /// Shows elements only when the handout is printed in landscape.
    pub(super) fn only_on_slides(self, elements: &str) -> String {
        match self {
            Self::Markdown => String::new(),
            Self::Html => format!("<aside class=\"slide-only\">{elements}</aside>"),
        }
    }

    /// Returns the illustrator that draws the cells for [`Self::picture`].
    pub(super) fn illustrator(self) -> Illustrator {
        match self {
            Self::Markdown => Illustrator::plain(),
            Self::Html => illustrator(ThemeKind::Light),
        }
    }

    pub(super) fn picture(self, cells: &Buffer, description: &str) -> String {
        match self {
            Self::Markdown => code_block(cells),
            Self::Html => format!(
                "<figure style=\"--columns:{}\">{}</figure>\n",
                cells.area.width,
                light_still(cells, description)
            ),
        }
    }

    fn block(self, prefix: &str, tag: &str, inner: &str) -> String {
        match self {
            Self::Markdown => format!("{prefix}{inner}\n\n"),
            Self::Html => format!("<{tag}>{inner}</{tag}>\n"),
        }
    }

    fn inline(self, mark: &str, tag: &str, inner: &str) -> String {
        match self {
            Self::Markdown => format!("{mark}{inner}{mark}"),
            Self::Html => format!("<{tag}>{inner}</{tag}>"),
        }
    }

    fn escape(self, text: &str) -> String {
        match self {
            Self::Markdown => escape_markdown(text),
            Self::Html => escape_xml(&text.replace('\n', " ")),
        }
    }
}

/// Converts text to HTML. Lines that begin with `- ` form a list, and any other line is a
/// paragraph.
pub(super) fn html_blocks(text: &str) -> String {
    let is_item = |line: &str| line.starts_with("- ");
    let lines = text.lines().map(str::trim);
    let lines: Vec<&str> = lines.filter(|line| !line.is_empty()).collect();
    let blocks = lines.chunk_by(|line, next| is_item(line) && is_item(next));
    join(blocks.map(html_block), "")
}

/// Converts either the items of one list, or a single other line.
fn html_block(lines: &[&str]) -> String {
    let items = lines.iter().filter_map(|line| line.strip_prefix("- "));
    let items = join(
        items.map(|item| format!("<li>{}</li>", escape_xml(item))),
        "",
    );
    if items.is_empty() {
        format!("<p>{}</p>", escape_xml(&lines.concat()))
    } else {
        format!("<ul>{items}</ul>")
    }
}

/// Replaces each `{{name}}` in the template. The parts may contain `{{`.
pub(super) fn fill_template(template: &str, parts: &[(&str, String)]) -> String {
    let mut text = String::new();
    for piece in template.split("{{") {
        let part = piece.split_once("}}").and_then(|(name, rest)| {
            let (_, part) = parts.iter().find(|(known, _)| *known == name)?;
            Some((part, rest))
        });
        match part {
            Some((part, rest)) => text.extend([part, rest]),
            None => text += piece,
        }
    }
    text
}

pub(super) fn illustrator(kind: ThemeKind) -> Illustrator {
    Illustrator::new(Theme::new(kind, ColourDepth::True))
}

/// Returns the picture as a Markdown code block, without empty rows above and below.
fn code_block(picture: &Buffer) -> String {
    let width = usize::from(picture.area.width).max(1);
    let rows: String = picture.content.chunks(width).map(row_text).collect();
    format!("```text\n{}\n```\n\n", rows.trim_matches('\n'))
}

/// Returns the cells as one line of text, without trailing blanks.
fn row_text(cells: &[Cell]) -> String {
    let mut row = String::new();
    let mut column = 0;
    while let Some(cell) = cells.get(column) {
        row += cell.symbol();
        // A wide character also covers the next cell.
        column += cell.symbol().width().max(1);
    }
    row.trim_end().to_owned() + "\n"
}

fn escape_markdown(text: &str) -> String {
    let mut safe = String::with_capacity(text.len());
    // These signs would begin a quotation, a list, a rule or a block of code.
    if text.starts_with(['>', '-', '+', '~']) {
        safe.push('\\');
    }
    for c in text.chars() {
        match c {
            '\n' => safe.push(' '),
            '\\' | '`' | '*' | '_' | '[' | ']' | '<' | '#' | '|' | '&' => safe.extend(['\\', c]),
            _ => safe.push(c),
        }
    }
    safe
}
