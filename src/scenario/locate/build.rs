//! Builds the [`DocumentTree`] from bytes. Refuses everything but plain UTF-8 text before the parser starts, and collects
//! the parser's events without recursion.

use std::collections::BTreeMap;
use std::collections::btree_map;

use saphyr_parser::{Event, Parser, ScalarStyle, Span, Tag};
use serde_yaml::Value;

use super::super::path::DocumentPath;
use super::super::problem::{DocumentError, DocumentErrors, MAX_PROBLEMS, SourceFile, quoted};
use super::{
    ByteRange, DocumentNode, DocumentTree, LocatedValue, MAX_BYTES, MAX_NESTING, MAX_VALUES, MapEntry,
    NodeContent, SyntaxMistake, find_mistake,
};

/// A list or map that has begun and not ended.
struct OpenCollection {
    content: NodeContent,
    start: usize,
    /// The end of its last value. A block has no closing bracket and ends there.
    end: usize,
    anchor: usize,
    value_count: usize,
    /// The latest key, while its value is missing; `None` in a list.
    key: Option<(String, ByteRange)>,
}

/// An error that ends the parsing.
type ParseError = Box<DocumentError>;

struct DocumentBuilder {
    source: SourceFile,
    /// Byte offset of each character, if some character is longer than a byte.
    offsets: Option<Vec<usize>>,
    nodes: Vec<DocumentNode>,
    /// The node of each anchor, once its value has ended.
    anchors: BTreeMap<usize, usize>,
    /// Anchored texts that no alias has used so far.
    unused_anchors: BTreeMap<usize, ByteRange>,
    open: Vec<OpenCollection>,
    root: Option<LocatedValue>,
    /// Keys that are set twice. The parsing goes on, to report all of them.
    errors: Vec<DocumentError>,
}

impl DocumentTree {
    /// Indexes `text`, which is called `name` in problems.
    pub fn new(name: &str, text: &[u8]) -> Result<Self, DocumentErrors> {
        build(decode(name, text)?)
    }
}

fn build(source: SourceFile) -> Result<DocumentTree, DocumentErrors> {
    let text = source.text.clone();
    let offsets = (!text.is_ascii())
        .then(|| text.char_indices().map(|(offset, _)| offset).chain([text.len()]).collect::<Vec<_>>());
    let mut builder = DocumentBuilder {
        source,
        offsets,
        nodes: Vec::new(),
        anchors: BTreeMap::new(),
        unused_anchors: BTreeMap::new(),
        open: Vec::new(),
        root: None,
        errors: Vec::new(),
    };
    match builder.run(&text) {
        Err(problem) => builder.errors.push(*problem),
        Ok(()) if builder.root.is_none() => builder.errors.push(*builder.empty_error()),
        Ok(()) => builder.report_unused_anchors(),
    }
    let DocumentBuilder { source, nodes, root, errors: repeated, .. } = builder;
    match (DocumentErrors::new(source.clone(), repeated), root) {
        (None, Some(root)) => {
            let after = |(newline, _)| newline + 1;
            let lines = [0].into_iter().chain(source.text.match_indices('\n').map(after)).collect();
            Ok(DocumentTree { source, nodes, root, lines, implied: None })
        }
        (Some(problems), _) => Err(problems),
        (None, None) => unreachable!("a document without a root has been reported as empty"),
    }
}

impl DocumentBuilder {
    fn run(&mut self, text: &str) -> Result<(), ParseError> {
        let mut parser = Parser::new_from_str(text);
        let mut documents = 0;
        while let Some(event) = parser.next_event() {
            let (event, span) = event.map_err(|error| {
                let offset = self.offset(error.marker().index());
                // The scanner looks ahead and meets a limit of its own before the nesting is counted here.
                if error.info() == "recursion limit exceeded" {
                    return self.error_at((offset, offset + 1), too_deep_message());
                }
                let Some(SyntaxMistake { range, message, help }) = find_mistake(text, offset, error.info())
                else {
                    let message = format!("this is not YAML: {}", error.info());
                    return self.error_at((offset, offset + 1), message);
                };
                with_help(self.error_at(range, message), &help)
            })?;
            if matches!(event, Event::DocumentStart(_)) {
                documents += 1;
                if documents > 1 {
                    return Err(with_help(
                        self.error_at(self.range(span), "a second document begins here"),
                        "one document is wanted: remove this line, or put the rest into a file of its own",
                    ));
                }
            }
            self.on_event(event, span)?;
        }
        Ok(())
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
                self.open_collection(NodeContent::List(Vec::new()), anchor, range)
            }
            Event::MappingStart(anchor, _) => {
                self.open_collection(NodeContent::Map(BTreeMap::new()), anchor, range)
            }
            Event::SequenceEnd | Event::MappingEnd => self.close_collection(range),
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
        let Some(map) = self.open.last_mut().filter(|open| open.expects_key()) else {
            if self.open.is_empty() && text.is_empty() && style == ScalarStyle::Plain {
                return Err(self.empty_error());
            }
            if anchor != 0 {
                self.unused_anchors.insert(anchor, range);
            }
            return self.add_node(NodeContent::Scalar(scalar_value(text, style)), 1, anchor, range);
        };
        map.key = Some((text.to_owned(), range));
        map.end = range.1;
        if self.source.text[range.0..range.1].contains('\n') {
            // The two versions of YAML read this differently.
            return Err(self.error_at(range, "a key must stand on one line with its `:`"));
        }
        if style != ScalarStyle::Plain {
            return Ok(());
        }
        match text {
            "<<" => Err(with_help(
                self.error_at(range, "merge keys (`<<`) are not used here"),
                "write the settings out, or share a whole value with `&name` and `*name`",
            )),
            "" => Err(self.error_at(range, "a key is missing before this `:`")),
            _ => Ok(()),
        }
    }

    fn open_collection(
        &mut self,
        content: NodeContent,
        anchor: usize,
        (start, end): ByteRange,
    ) -> Result<(), ParseError> {
        if self.open.last().is_some_and(OpenCollection::expects_key) {
            return Err(self.error_at((start, end), "a key must be plain text, not a list or a map"));
        }
        if self.open.len() == MAX_NESTING {
            return Err(self.error_at((start, end), too_deep_message()));
        }
        self.open.push(OpenCollection { content, start, end, anchor, value_count: 1, key: None });
        Ok(())
    }

    fn close_collection(&mut self, (_, end): ByteRange) -> Result<(), ParseError> {
        let Some(open) = self.open.pop() else { return Ok(()) };
        // Nothing closes a block: the parser ends it where the next thing begins.
        let closed = self.source.text[..end].ends_with([']', '}']) && end > open.end;
        let range = (open.start, if closed { end } else { open.end });
        self.add_node(open.content, open.value_count, open.anchor, range)
    }

    fn add_node(
        &mut self,
        content: NodeContent,
        values: usize,
        anchor: usize,
        range: ByteRange,
    ) -> Result<(), ParseError> {
        let node = self.nodes.len();
        self.nodes.push(DocumentNode { content, range, value_count: values });
        if anchor != 0 {
            self.anchors.insert(anchor, node);
        }
        self.attach(LocatedValue { node, range })
    }

    fn alias(&mut self, anchor: usize, range: ByteRange) -> Result<(), ParseError> {
        if self.open.last().is_some_and(OpenCollection::expects_key) {
            return Err(self.error_at(range, "a key must be plain text, not an alias"));
        }
        self.unused_anchors.remove(&anchor);
        match self.anchors.get(&anchor) {
            Some(node) => self.attach(LocatedValue { node: *node, range }),
            None => Err(self.error_at(range, "this alias stands for a value that it is part of")),
        }
    }

    /// Adds a finished value to the innermost open collection.
    fn attach(&mut self, child: LocatedValue) -> Result<(), ParseError> {
        let values = self.nodes[child.node].value_count;
        let Some(open) = self.open.last_mut() else {
            self.root = Some(child);
            return Ok(());
        };
        open.value_count = open.value_count.saturating_add(values);
        open.end = open.end.max(child.range.1);
        let too_many = open.value_count > MAX_VALUES;
        match &mut open.content {
            NodeContent::Scalar(_) => {}
            NodeContent::List(items) => items.push(child),
            NodeContent::Map(entries) => {
                let Some((key, range)) = open.key.take() else { return Ok(()) };
                let between = self.source.text.get(range.1..child.range.0).unwrap_or_default();
                if between.split(':').next().is_some_and(|before| before.contains('\n'))
                    && between.contains(':')
                {
                    return Err(self.error_at(range, "a key must stand on one line with its `:`"));
                }
                match entries.entry(key) {
                    btree_map::Entry::Vacant(entry) => {
                        entry.insert(MapEntry { key: range, value: child });
                    }
                    btree_map::Entry::Occupied(entry) => {
                        let first = entry.get().key;
                        let message = format!("{} is set twice", quoted(entry.key()));
                        let [first, second] =
                            [first, range].map(|(start, end)| self.source.range(start, end));
                        self.errors.push(
                            DocumentError::new(DocumentPath::root(), message)
                                .at(second)
                                .related(first, "first set here"),
                        );
                    }
                }
            }
        }
        if self.errors.len() >= MAX_PROBLEMS {
            return Err(self.error_at(child.range, "too many keys are set twice to read on"));
        }
        if too_many {
            let message = format!("this file unfolds into more than {MAX_VALUES} values");
            return Err(with_help(self.error_at(child.range, message), "use fewer aliases, or fewer values"));
        }
        Ok(())
    }

    /// Reports anchors without an alias: in `say: &c is down`, `&c` is probably text.
    fn report_unused_anchors(&mut self) {
        for range in std::mem::take(&mut self.unused_anchors).into_values().take(MAX_PROBLEMS) {
            let problem =
                self.error_at(range, "`&` marks a value for use elsewhere, and nothing uses this one");
            self.errors.push(*with_help(problem, "put the text in quotes, or remove the word with `&`"));
        }
    }

    fn tag_error(&self, tag: &Tag, range: ByteRange) -> ParseError {
        let handle = if tag.is_yaml_core_schema() { "!!" } else { tag.handle.as_str() };
        let message =
            format!("tags such as {} are not used here", quoted(&format!("{handle}{}", tag.suffix)));
        with_help(self.error_at(range, message), "put it in quotes if it is text, else remove the tag")
    }

    fn empty_error(&self) -> ParseError {
        let message = format!("`{}` is empty", self.source.name);
        let help = "a preset needs at least a title, such as `title: Split brain`";
        Box::new(DocumentError::new(DocumentPath::root(), message).help(help))
    }

    fn error_at(&self, (start, end): ByteRange, message: impl Into<String>) -> ParseError {
        Box::new(DocumentError::new(DocumentPath::root(), message).at(self.source.range(start, end)))
    }

    /// Bytes of a span, which the parser counts in characters.
    fn range(&self, span: Span) -> ByteRange {
        let start = self.offset(span.start.index());
        (start, self.offset(span.end.index()).max(start))
    }

    fn offset(&self, characters: usize) -> usize {
        match &self.offsets {
            None => characters.min(self.source.text.len()),
            Some(offsets) => offsets.get(characters).copied().unwrap_or(self.source.text.len()),
        }
    }
}

fn with_help(mut problem: ParseError, help: &str) -> ParseError {
    problem.help = Some(help.to_owned());
    problem
}

fn too_deep_message() -> String {
    format!("lists and maps are nested more than {MAX_NESTING} deep here")
}

impl OpenCollection {
    const fn expects_key(&self) -> bool {
        matches!(self.content, NodeContent::Map(_)) && self.key.is_none()
    }
}

/// The value of a plain or quoted scalar, as `serde_yaml` reads it. Only texts that may be a number, a truth value or null
/// go through `serde_yaml`, which is slow.
pub(super) fn scalar_value(text: &str, style: ScalarStyle) -> Value {
    let word = || Value::String(text.to_owned());
    let Some(first) = text.chars().next() else {
        return if style == ScalarStyle::Plain { Value::Null } else { word() };
    };
    if style != ScalarStyle::Plain || !may_not_be_text(first, text) {
        return word();
    }
    if text.len() < 18 && first != '0' && text.bytes().all(|byte| byte.is_ascii_digit()) {
        return text.parse::<u64>().map_or_else(|_| word(), |number| Value::Number(number.into()));
    }
    match serde_yaml::from_str(text) {
        Ok(value @ (Value::Null | Value::Bool(_) | Value::Number(_))) => value,
        // A whole number beyond 64 bits: the reader has no value for it, and none of our settings wants it.
        Err(_) if text.contains(|c: char| c.is_ascii_digit()) => {
            Value::Number(text.parse().unwrap_or(f64::INFINITY).into())
        }
        _ => word(),
    }
}

fn may_not_be_text(first: char, text: &str) -> bool {
    if first.is_ascii_digit() || "+-.".contains(first) {
        text.chars().all(|c| c.is_ascii_hexdigit() || "+-._xoXOinIN".contains(c))
    } else {
        ["~", "null", "true", "false", "nan"].iter().any(|known| text.eq_ignore_ascii_case(known))
    }
}

/// The text without its byte order mark.
fn decode(name: &str, bytes: &[u8]) -> Result<SourceFile, DocumentErrors> {
    let refuse = |message: &str, help: &str| {
        let problem = DocumentError::new(DocumentPath::root(), format!("`{name}` is {message}")).help(help);
        Err(DocumentErrors::one(SourceFile { name: name.to_owned(), text: String::new() }, problem))
    };
    if bytes.len() > MAX_BYTES {
        return refuse("too large", "at most 1 MiB of text is read");
    }
    if bytes.starts_with(b"\xff\xfe") || bytes.starts_with(b"\xfe\xff") {
        return refuse("UTF-16 text", "save it as UTF-8");
    }
    let bytes = bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes);
    let (text, fault) = match str::from_utf8(bytes) {
        Ok(text) => (text, text.char_indices().find(|(_, c)| is_forbidden(*c)).map(control_error)),
        Err(error) => {
            let valid = &bytes[..error.valid_up_to()];
            let fault = format!("byte 0x{:02x} is not UTF-8 text", bytes[valid.len()]);
            // The first fault of either kind is the one worth naming.
            let text = str::from_utf8(valid).unwrap_or_default();
            let first = text.char_indices().find(|(_, c)| is_forbidden(*c)).map(control_error);
            (text, Some(first.unwrap_or((valid.len(), fault))))
        }
    };
    let source = SourceFile { name: name.to_owned(), text: text.to_owned() };
    let Some((offset, message)) = fault else { return Ok(source) };
    let place = source.range(offset, offset + 1);
    // Only the text before the fault is shown: the rest may be anything.
    let source = SourceFile { text: text[..place.start].to_owned(), ..source };
    let problem = DocumentError::new(DocumentPath::root(), message)
        .at(place)
        .help("YAML text in UTF-8 is wanted; is this a binary file?");
    Err(DocumentErrors::one(source, problem))
}

fn control_error((offset, c): (usize, char)) -> (usize, String) {
    (offset, format!("the control character U+{:04X} is not allowed", u32::from(c)))
}

/// Characters that YAML forbids, and line breaks that its two versions read differently.
pub fn is_forbidden(c: char) -> bool {
    match c {
        '\t' | '\n' | '\r' => false,
        '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => true,
        c => c.is_control(),
    }
}
