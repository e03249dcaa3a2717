//! Writes a quiz as Moodle XML.
//!
//! The format is described at <https://docs.moodle.org/en/Moodle_XML_format>. The details follow
//! Moodle's importer, in `question/format.php` and `question/format/xml/format.php`.

use std::io;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use laggard_support::text::{escape_xml, join};
use quick_xml::{
    Writer,
    events::{BytesCData, BytesDecl, BytesText, Event},
};

use super::quiz::{QuizCase, QuizCategory, QuizChoice};

type Xml = Writer<Vec<u8>>;

/// Returns the file for Moodle's question bank. All categories are below one that is named after
/// `title`.
pub(crate) fn moodle_xml(title: &str, categories: &[QuizCategory]) -> String {
    let mut xml = Writer::new_with_indent(Vec::new(), ' ', 2);
    write_quiz(&mut xml, title, categories).expect("writing to memory cannot fail");
    String::from_utf8(xml.into_inner()).expect("all parts are UTF-8") + "\n"
}

fn write_quiz(xml: &mut Xml, title: &str, categories: &[QuizCategory]) -> io::Result<()> {
    xml.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    let parent = format!("laggard: {title}");
    xml.create_element("quiz").write_inner_content(|xml| {
        for (problem, category) in (1..).zip(categories) {
            xml.create_element("question")
                .with_attribute(("type", "category"))
                .write_inner_content(|xml| {
                    write_name(xml, "category", &category_path(&parent, &category.name))
                })?;
            let digits = category.cases.len().to_string().len();
            for (number, case) in (1..).zip(&category.cases) {
                let name = format!("{} (case {number:0digits$})", category.name);
                // Programs that convert the quiz may extract all pictures into one folder.
                let file = format!("picture-{problem}-{number}.svg");
                xml.create_element("question")
                    .with_attribute(("type", "multichoice"))
                    .write_inner_content(|xml| write_case(xml, &name, &file, case))?;
            }
        }
        Ok(())
    })?;
    Ok(())
}

/// Joins two names with a slash. A slash within a name is doubled, and must not touch the
/// separator. The path has no context such as `$course$`, so Moodle uses the bank that is open.
fn category_path(parent: &str, name: &str) -> String {
    let before = if parent.ends_with('/') { " " } else { "" };
    let after = if name.starts_with('/') { " " } else { "" };
    let [parent, name] = [parent, name].map(|name| name.replace('/', "//"));
    format!("{parent}{before}/{after}{name}")
}

fn write_case(xml: &mut Xml, name: &str, file: &str, case: &QuizCase) -> io::Result<()> {
    write_name(xml, "name", name)?;
    xml.create_element("questiontext")
        .with_attribute(("format", "html"))
        .write_inner_content(|xml| write_question_text(xml, file, case))?;
    write_value(xml, "defaultgrade", "1")?;
    write_value(xml, "single", "true")?;
    // The order of the choices can have a meaning, such as from the cheapest to the most expensive.
    write_value(xml, "shuffleanswers", "false")?;
    write_value(xml, "answernumbering", "abc")?;
    for (index, choice) in case.choices.iter().enumerate() {
        let percent = if index == case.answer { "100" } else { "0" };
        xml.create_element("answer")
            .with_attributes([("fraction", percent), ("format", "html")])
            .write_inner_content(|xml| write_choice(xml, choice))?;
    }
    Ok(())
}

/// The picture is an attached file, because a site that cleans all HTML would remove inline SVG,
/// and Moodle's text filters could change the words in it.
fn write_question_text(xml: &mut Xml, file: &str, case: &QuizCase) -> io::Result<()> {
    let text = html_blocks(&case.text);
    let Some(picture) = &case.picture else {
        return write_html(xml, &text);
    };
    let description = escape_xml(&picture.description);
    let image =
        format!("<img src=\"@@PLUGINFILE@@/{file}\" alt=\"{description}\" class=\"img-fluid\" />");
    write_html(xml, &format!("{text}<p>{image}</p>"))?;
    xml.create_element("file")
        .with_attributes([("name", file), ("path", "/"), ("encoding", "base64")])
        .write_text_content(BytesText::new(&STANDARD.encode(&picture.svg)))?;
    Ok(())
}

fn write_choice(xml: &mut Xml, choice: &QuizChoice) -> io::Result<()> {
    write_html(xml, &escape_xml(&choice.text))?;
    let feedback = join(choice.feedback.iter().map(|text| html_blocks(text)), "");
    xml.create_element("feedback")
        .with_attribute(("format", "html"))
        .write_inner_content(|xml| write_html(xml, &feedback))?;
    Ok(())
}

/// Writes a name, which is plain text. XML does not allow most control characters.
fn write_name(xml: &mut Xml, tag: &str, name: &str) -> io::Result<()> {
    let name = name.replace(char::is_control, " ");
    xml.create_element(tag)
        .write_inner_content(|xml| write_value(xml, "text", &name))?;
    Ok(())
}

/// Writes HTML as character data, as Moodle's own export does. It cannot contain `]]>`, because
/// every `>` outside its tags is escaped.
fn write_html(xml: &mut Xml, html: &str) -> io::Result<()> {
    xml.create_element("text")
        .write_cdata_content(BytesCData::new(html))?;
    Ok(())
}

fn write_value(xml: &mut Xml, tag: &str, value: &str) -> io::Result<()> {
    xml.create_element(tag)
        .write_text_content(BytesText::new(value))?;
    Ok(())
}

/// Converts text to HTML. Lines that begin with `- ` form a list, and any other line is a
/// paragraph.
fn html_blocks(text: &str) -> String {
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
