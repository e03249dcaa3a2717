//! Builds a [`DocumentTree`] from bytes.
//!
//! The bytes are checked to be plain UTF-8 text before the YAML parser sees them. The parser's
//! events are collected without recursion, so deep nesting cannot overflow the stack.

use std::collections::{BTreeMap, btree_map::Entry};

use laggard_support::encoding;
use saphyr_parser::{Event, Parser, ScalarStyle, ScanError, Span, Tag};
use serde_yaml::Value;

use super::{
    ByteRange, DocumentNode, DocumentTree, LocatedValue, MAX_BYTES, MAX_NESTING, MAX_VALUES,
    NodeContent, SyntaxMistake, find_mistake, json_escapes::without_surrogates,
};
use crate::problem::{DocumentError, DocumentErrors, MAX_PROBLEMS, SourceFile, quoted};

/// A list or map whose end the parser has not reached yet.
struct OpenCollection {
    /// The collection so far. Its range ends with its latest value, because a collection in block
    /// style has no closing bracket.
    node: DocumentNode,
    /// The parser's id for the collection's anchor, or 0 if it has no anchor.
    anchor: usize,
    /// The key that is waiting for its value. Always `None` in a list.
    key: Option<PendingKey>,
}

struct PendingKey {
    name: String,
    range: ByteRange,
}

/// An error after which parsing cannot continue.
type ParseError = Box<DocumentError>;

#[derive(Default)]
struct DocumentBuilder {
    source: SourceFile,
    /// The byte offset of each character. `None` for ASCII text, where character indices and byte
    /// offsets are equal.
    offsets: Option<Vec<usize>>,
    nodes: Vec<DocumentNode>,
    /// The node of each anchor, once its value has ended.
    anchors: BTreeMap<usize, usize>,
    /// The anchored scalars that no alias has referred to yet.
    unused_anchors: BTreeMap<usize, ByteRange>,
    open: Vec<OpenCollection>,
    root: Option<LocatedValue>,
    /// The errors so far. Parsing continues after a duplicate key, so that all of them are
    /// reported.
    errors: Vec<DocumentError>,
}

impl DocumentTree {
    /// Parses `text`, which is called `name` in errors.
    ///
    /// # Errors
    /// Fails if the text is empty or not YAML, exceeds a limit, or uses one of the features that
    /// the [module documentation](crate::document) lists.
    pub fn new(name: &str, text: &[u8]) -> Result<Self, DocumentErrors> {
        let source = decode(name, text)?;
        let text = source.text.as_str();
        let offsets = if text.is_ascii() {
            None
        } else {
            Some(text.char_indices().map(|(offset, _)| offset).collect())
        };
        let mut builder = DocumentBuilder {
            source: source.clone(),
            offsets,
            ..DocumentBuilder::default()
        };

        match builder.run(text) {
            Err(problem) => builder.errors.push(*problem),
            Ok(()) if builder.root.is_none() => builder.errors.push(*builder.empty_error()),
            Ok(()) => builder.report_unused_anchors(),
        }
        if let Some(problems) = DocumentErrors::new(builder.source, builder.errors) {
            return Err(problems);
        }

        let root = builder
            .root
            .expect("a document without a root has been reported as empty");
        let mut lines = vec![0];
        lines.extend(text.match_indices('\n').map(|(newline, _)| newline + 1));
        Ok(Self {
            source,
            nodes: builder.nodes,
            root,
            lines,
            implied: None,
            implied_by: ByteRange::default(),
        })
    }
}

impl DocumentBuilder {
    fn run(&mut self, text: &str) -> Result<(), ParseError> {
        let mut parser = Parser::new_from_str(text);
        let mut documents = 0;
        while let Some(event) = parser.next_event() {
            let (event, span) = event.map_err(|error| self.syntax_error(&error))?;
            if matches!(event, Event::DocumentStart(_)) {
                documents += 1;
            }
            if documents > 1 {
                let help = "a file can contain only one document: remove this line, or move the \
                            rest to a separate file";
                return Err(self.error_with_help(
                    self.range(span),
                    "a second document begins here",
                    help,
                ));
            }
            self.on_event(event, span)?;
        }
        Ok(())
    }

    fn syntax_error(&self, error: &ScanError) -> ParseError {
        let at = self.offset(error.marker().index());
        let why = error.info();
        // The scanner reads ahead, so it may hit its own nesting limit before `begin` checks ours.
        if why == "recursion limit exceeded" {
            return self.too_deep_error(ByteRange::at(at));
        }
        match find_mistake(&self.source.text, at, why) {
            Some(SyntaxMistake {
                range,
                message,
                help,
            }) => self.error_with_help(range, &message, &help),
            None => self.error_at(ByteRange::at(at), &format!("this is not YAML: {why}")),
        }
    }

    fn on_event(&mut self, event: Event<'_>, span: Span) -> Result<(), ParseError> {
        let range = self.range(span);
        if let Event::Scalar(.., Some(tag))
        | Event::SequenceStart(_, Some(tag))
        | Event::MappingStart(_, Some(tag)) = &event
        {
            return Err(self.tag_error(tag, range));
        }
        match event {
            Event::Scalar(text, style, anchor, _) => self.scalar(&text, style, anchor, range),
            Event::SequenceStart(anchor, _) => {
                self.begin(NodeContent::List(Vec::new()), anchor, range)
            }
            Event::MappingStart(anchor, _) => {
                self.begin(NodeContent::Map(BTreeMap::new()), anchor, range)
            }
            Event::SequenceEnd | Event::MappingEnd => self.end(range),
            Event::Alias(anchor) => self.alias(anchor, range),
            _ => Ok(()),
        }
    }

    fn scalar(
        &mut self,
        text: &str,
        style: ScalarStyle,
        anchor: usize,
        range: ByteRange,
    ) -> Result<(), ParseError> {
        if let Some(map) = self.open.last_mut()
            && map.expects_key()
        {
            map.key = Some(PendingKey {
                name: text.to_owned(),
                range,
            });
            map.node.range.end = range.end;
            return self.check_key(text, style, range);
        }

        if self.open.is_empty() && text.is_empty() && style == ScalarStyle::Plain {
            return Err(self.empty_error());
        }
        if anchor != 0 {
            self.unused_anchors.insert(anchor, range);
        }
        let node = DocumentNode {
            content: NodeContent::Scalar(scalar_value(text, style)),
            range,
            value_count: 1,
        };
        self.add_node(node, anchor)
    }

    fn check_key(
        &self,
        text: &str,
        style: ScalarStyle,
        range: ByteRange,
    ) -> Result<(), ParseError> {
        if self.source.text[range.start..range.end].contains('\n') {
            // YAML 1.1 and 1.2 read a key with a line break differently.
            return Err(self.error_at(range, "a key must be on the same line as its `:`"));
        }
        match (style, text) {
            (ScalarStyle::Plain, "<<") => {
                let help =
                    "write the settings out, or share a whole value with `&name` and `*name`";
                Err(self.error_with_help(range, "merge keys (`<<`) are not supported", help))
            }
            (ScalarStyle::Plain, "") => {
                Err(self.error_at(range, "a key is missing before this `:`"))
            }
            _ => Ok(()),
        }
    }

    /// Opens a list or a map.
    fn begin(
        &mut self,
        content: NodeContent,
        anchor: usize,
        range: ByteRange,
    ) -> Result<(), ParseError> {
        if self.open.last().is_some_and(OpenCollection::expects_key) {
            return Err(self.error_at(range, "a key must be plain text, not a list or a map"));
        }
        if self.open.len() == MAX_NESTING {
            return Err(self.too_deep_error(range));
        }
        let node = DocumentNode {
            content,
            range,
            value_count: 1,
        };
        self.open.push(OpenCollection {
            node,
            anchor,
            key: None,
        });
        Ok(())
    }

    /// Closes the innermost list or map.
    fn end(&mut self, range: ByteRange) -> Result<(), ParseError> {
        let Some(OpenCollection {
            mut node, anchor, ..
        }) = self.open.pop()
        else {
            return Ok(());
        };
        // Only a closing bracket extends the range. A collection in block style has none, and the
        // parser reports its end where the next value begins.
        if self.source.text[..range.end].ends_with([']', '}']) {
            node.range.end = node.range.end.max(range.end);
        }
        self.add_node(node, anchor)
    }

    fn add_node(&mut self, node: DocumentNode, anchor: usize) -> Result<(), ParseError> {
        let index = self.nodes.len();
        let range = node.range;
        self.nodes.push(node);
        if anchor != 0 {
            self.anchors.insert(anchor, index);
        }
        self.attach(index, range)
    }

    fn alias(&mut self, anchor: usize, range: ByteRange) -> Result<(), ParseError> {
        if self.open.last().is_some_and(OpenCollection::expects_key) {
            return Err(self.error_at(range, "a key must be plain text, not an alias"));
        }
        self.unused_anchors.remove(&anchor);
        match self.anchors.get(&anchor) {
            Some(node) => self.attach(*node, range),
            None => Err(self.error_at(
                range,
                "this alias refers to a value that contains the alias itself",
            )),
        }
    }

    /// Adds a finished value to the innermost open collection.
    fn attach(&mut self, node: usize, range: ByteRange) -> Result<(), ParseError> {
        let child = LocatedValue {
            node,
            range,
            key: range,
        };
        let Some(OpenCollection {
            node: parent, key, ..
        }) = self.open.last_mut()
        else {
            self.root = Some(child);
            return Ok(());
        };
        parent.value_count = parent
            .value_count
            .saturating_add(self.nodes[node].value_count);
        parent.range.end = parent.range.end.max(range.end);
        let too_many = parent.value_count > MAX_VALUES;

        match &mut parent.content {
            NodeContent::Scalar(_) => {}
            NodeContent::List(items) => items.push(child),
            NodeContent::Map(entries) => {
                let Some(PendingKey { name, range: key }) = key.take() else {
                    return Ok(());
                };
                let between = self
                    .source
                    .text
                    .get(key.end..range.start)
                    .unwrap_or_default();
                if between
                    .split_once(':')
                    .is_some_and(|(before, _)| before.contains('\n'))
                {
                    return Err(self.error_at(key, "a key must be on the same line as its `:`"));
                }
                match entries.entry(name) {
                    Entry::Vacant(entry) => {
                        entry.insert(LocatedValue { key, ..child });
                    }
                    Entry::Occupied(first) => {
                        let first_range = first.get().key.locate(&self.source);
                        let message = format!("{} is set twice", quoted(first.key()));
                        let error = self.error_at(key, &message);
                        self.errors
                            .push(error.related_to(first_range, "first set here"));
                    }
                }
            }
        }

        if self.errors.len() >= MAX_PROBLEMS {
            return Err(self.error_at(range, "too many keys are set twice, so reading stopped"));
        }
        if too_many {
            let message = format!("this file expands to more than {MAX_VALUES} values");
            return Err(self.error_with_help(
                range,
                &message,
                "use fewer aliases, or fewer values",
            ));
        }
        Ok(())
    }

    /// Reports anchors that no alias uses. In `say: &c is down`, the `&c` was probably meant as
    /// text.
    fn report_unused_anchors(&mut self) {
        for range in std::mem::take(&mut self.unused_anchors)
            .into_values()
            .take(MAX_PROBLEMS)
        {
            let message = "`&` marks a value for use elsewhere, but nothing uses this one";
            let help = "put the text in quotes, or remove the word with `&`";
            self.errors
                .push(*self.error_with_help(range, message, help));
        }
    }

    fn tag_error(&self, tag: &Tag, range: ByteRange) -> ParseError {
        let handle = if tag.is_yaml_core_schema() {
            "!!"
        } else {
            tag.handle.as_str()
        };
        let message = format!(
            "tags such as {} are not supported",
            quoted(&format!("{handle}{}", tag.suffix))
        );
        self.error_with_help(
            range,
            &message,
            "put it in quotes if it is text, or else remove the tag",
        )
    }

    fn empty_error(&self) -> ParseError {
        let help = "a preset needs at least one setting, such as `title: Split brain`";
        Box::new(DocumentError::general(format!("`{}` is empty", self.source.name)).help(help))
    }

    fn too_deep_error(&self, range: ByteRange) -> ParseError {
        self.error_at(
            range,
            &format!("lists and maps are nested more than {MAX_NESTING} deep here"),
        )
    }

    fn error_at(&self, range: ByteRange, message: &str) -> ParseError {
        Box::new(DocumentError::general(message).at(range.locate(&self.source)))
    }

    fn error_with_help(&self, range: ByteRange, message: &str, help: &str) -> ParseError {
        Box::new(self.error_at(range, message).help(help))
    }

    /// Converts a span of the parser, which counts characters, to byte offsets.
    fn range(&self, span: Span) -> ByteRange {
        let start = self.offset(span.start.index());
        let end = self.offset(span.end.index()).max(start);
        ByteRange { start, end }
    }

    fn offset(&self, characters: usize) -> usize {
        match &self.offsets {
            None => characters.min(self.source.text.len()),
            Some(offsets) => offsets
                .get(characters)
                .copied()
                .unwrap_or(self.source.text.len()),
        }
    }
}

impl OpenCollection {
    const fn expects_key(&self) -> bool {
        matches!(self.node.content, NodeContent::Map(_)) && self.key.is_none()
    }
}

/// Returns the value that `serde_yaml` would give a scalar. Because `serde_yaml` is slow, it is
/// only called for text that might be a number, a boolean or null.
pub(super) fn scalar_value(text: &str, style: ScalarStyle) -> Value {
    let string = || Value::String(text.to_owned());
    if style != ScalarStyle::Plain {
        return string();
    }
    let Some(first) = text.chars().next() else {
        return Value::Null;
    };
    if !may_not_be_text(first, text) {
        return string();
    }

    let is_short_decimal = text.len() < 18
        && (first != '0' || text == "0")
        && text.bytes().all(|byte| byte.is_ascii_digit());
    if is_short_decimal && let Ok(number) = text.parse::<u64>() {
        return Value::Number(number.into());
    }

    if let Ok(truth) = text.parse() {
        return Value::Bool(truth);
    }

    match serde_yaml::from_str(text) {
        Ok(value @ (Value::Null | Value::Bool(_) | Value::Number(_))) => value,
        // `serde_yaml` rejects integers beyond 64 bits. As a float, such a number gets the usual
        // error about its type.
        Err(_) if text.contains(|c: char| c.is_ascii_digit()) => {
            Value::Number(text.parse().unwrap_or(f64::INFINITY).into())
        }
        _ => string(),
    }
}

/// Returns true if a plain scalar might be a number, a boolean or null.
fn may_not_be_text(first: char, text: &str) -> bool {
    if first.is_ascii_digit() || "+-.".contains(first) {
        text.chars()
            .all(|c| c.is_ascii_hexdigit() || "+-._xoXOinIN".contains(c))
    } else {
        ["~", "null", "true", "false", "nan"]
            .iter()
            .any(|known| text.eq_ignore_ascii_case(known))
    }
}

/// Checks the size and encoding of a file, and returns its normalized text.
fn decode(name: &str, bytes: &[u8]) -> Result<SourceFile, DocumentErrors> {
    if bytes.len() > MAX_BYTES {
        let problem = DocumentError::general(format!("`{name}` is too large"));
        let problem = problem.help("the limit is 1 MiB of text");
        return Err(DocumentErrors::unreadable(name, problem));
    }
    let decoded = encoding::decode(bytes);
    let text = decoded.as_deref().unwrap_or_else(|error| &error.before);
    let source = |text: &str| SourceFile {
        name: name.to_owned(),
        text: text.to_owned(),
    };

    // `text` ends before the first invalid UTF-8 byte, so a forbidden character is found only if it
    // comes before that byte. The earliest fault is therefore reported.
    let forbidden = text.char_indices().find(|(_, c)| is_forbidden(*c));
    let (at, message) = if let Some((at, character)) = forbidden {
        let code = u32::from(character);
        (
            at,
            format!("the control character U+{code:04X} is not allowed"),
        )
    } else if decoded.is_err() {
        let mut invalid = bytes.utf8_chunks().flat_map(|chunk| chunk.invalid());
        let byte = invalid.next().copied().unwrap_or_default();
        (text.len(), format!("byte 0x{byte:02x} is not valid UTF-8"))
    } else {
        return Ok(source(without_surrogates(text).as_deref().unwrap_or(text)));
    };

    let problem = DocumentError::general(message)
        .help("expected YAML text in UTF-8; is this a binary file?")
        .at(ByteRange::at(at).locate(&source(text)));
    // Only the text before the fault is shown, because the rest may be binary data.
    Err(DocumentErrors::one(source(&text[..at]), problem))
}

/// Returns true for characters that a document may not contain: those that YAML forbids, and line
/// breaks that YAML 1.1 and 1.2 read differently.
pub fn is_forbidden(c: char) -> bool {
    match c {
        '\t' | '\n' | '\r' => false,
        '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => true,
        c => c.is_control(),
    }
}
