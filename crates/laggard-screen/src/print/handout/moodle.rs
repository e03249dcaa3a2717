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

use super::{
    markup::html_blocks,
    quiz::{QuizCase, QuizCategory, QuizChoice},
};

type Xml = Writer<Vec<u8>>;

/// A case with its place in the whole quiz. Both numbers count from 1.
#[derive(Clone, Copy)]
struct NumberedCase<'a> {
    category: &'a QuizCategory,
    problem: usize,
    number: usize,
}

/// Returns the file for Moodle's question bank. All categories are below one that is named after
/// `title`.
pub fn moodle_xml(title: &str, categories: &[QuizCategory]) -> String {
    document(title, &numbered_cases(categories))
}

/// Returns the questions of [`moodle_xml`] in files of at most `max_bytes`, unless one case alone is
/// larger. A category can continue in the next file, because Moodle adds to one that exists.
pub fn moodle_files(title: &str, categories: &[QuizCategory], max_bytes: usize) -> Vec<String> {
    let mut files = Vec::new();
    let mut cases = Vec::new();
    let mut bytes = 0;
    for case in numbered_cases(categories) {
        // A case never adds more to a file than the size of a file with only that case.
        let size = document(title, &[case]).len();
        if bytes + size > max_bytes && !cases.is_empty() {
            files.push(document(title, &cases));
            cases.clear();
            bytes = 0;
        }
        cases.push(case);
        bytes += size;
    }
    files.push(document(title, &cases));
    files
}

fn numbered_cases(categories: &[QuizCategory]) -> Vec<NumberedCase<'_>> {
    let mut cases = Vec::new();
    for (problem, category) in (1..).zip(categories) {
        for number in 1..=category.cases.len() {
            cases.push(NumberedCase {
                category,
                problem,
                number,
            });
        }
    }
    cases
}

fn document(title: &str, cases: &[NumberedCase<'_>]) -> String {
    let mut xml = Writer::new_with_indent(Vec::new(), ' ', 2);
    write_quiz(&mut xml, title, cases).expect("writing to memory cannot fail");
    String::from_utf8(xml.into_inner()).expect("all parts are UTF-8") + "\n"
}

fn write_quiz(xml: &mut Xml, title: &str, cases: &[NumberedCase<'_>]) -> io::Result<()> {
    xml.write_event(Event::Decl(BytesDecl::new("1.0", Some("UTF-8"), None)))?;
    let parent = format!("laggard: {title}");
    xml.create_element("quiz").write_inner_content(|xml| {
        for cases in cases.chunk_by(|case, next| case.problem == next.problem) {
            let category = cases[0].category;
            xml.create_element("question")
                .with_attribute(("type", "category"))
                .write_inner_content(|xml| {
                    write_name(xml, "category", &category_path(&parent, &category.name))
                })?;
            let digits = category.cases.len().to_string().len();
            for NumberedCase {
                problem, number, ..
            } in cases
            {
                let case = &category.cases[number - 1];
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

#[cfg(test)]
mod tests {
    use laggard_testkit::{for_draws, runs};
    use proptest::{collection::vec, prop_assert, prop_assert_eq};

    use super::*;

    /// Returns each question of a file, together with the category into which Moodle imports it.
    fn questions(xml: &str) -> Vec<(&str, &str)> {
        let mut category = "";
        let mut found = Vec::new();
        for rest in xml.split("<question type=").skip(1) {
            let (element, _) = rest.split_once("</question>").expect("a closing tag");
            if element.starts_with("\"category\"") {
                category = element;
            } else {
                found.push((category, element));
            }
        }
        found
    }

    #[test]
    fn a_split_quiz_fits_the_limit_and_has_each_question_once_in_its_category() {
        let draws = (vec(vec(0..900_usize, 1..12), 1..5), 2_000..9_000_usize);
        for_draws(runs(10, 1_000), &draws, |(lengths, limit)| {
            let case = |length: &usize| QuizCase {
                text: "x".repeat(*length),
                picture: None,
                choices: Vec::new(),
                answer: 0,
            };
            let mut categories = Vec::new();
            for (number, lengths) in lengths.iter().enumerate() {
                categories.push(QuizCategory {
                    name: number.to_string(),
                    cases: lengths.iter().map(case).collect(),
                });
            }
            let whole = moodle_xml("Title", &categories);
            let files = moodle_files("Title", &categories, limit);
            prop_assert!(files.iter().all(|file| file.len() <= limit));
            let split: Vec<_> = files.iter().flat_map(|file| questions(file)).collect();
            prop_assert_eq!(split, questions(&whole));
            Ok(())
        });
    }
}
