from ed import *
H='src/histories/'
sub('src/histories.rs','mod jepsen;','mod etcd;\nmod jepsen;','mod recording;','mod recording;\nmod transaction;')
sub('src/check/history/term.rs','    /// True for two unequal','''    /// The name of a keyword, symbol or text.
    pub fn name(&self) -> Option<&str> {
        match self {
            Self::Symbol(word) | Self::Text(word) => Some(word.trim_start_matches(':')),
            _ => None,
        }
    }

    /// True for two unequal''')
between(H+'edn.rs','\n/// The name of a keyword',None,'')
sub(H+'edn.rs','symbol_name(&kind)','kind.name()','symbol_name(&function)','function.name()','quoted},\n','quoted},\n    transaction::refuse_transaction,\n',
'        let missing =','        refuse_transaction(position, self.function.as_ref(), &self.value)?;\n        let missing =')
between(H+'jepsen.rs','    let function = match reader','        Some(_) => return Ok(None)','''    let first = reader.next_form()?;
    let function = match first {
        Some(HistoryValue::Symbol(function)) if function.starts_with(':') => function[1..].to_owned(),
''')
sub(H+'jepsen.rs','''    let first = reader.next_form()?;
    let function = match first {''','    let function = match reader.next_form()? {','        Some(_) => return Ok(None),','''        // A transaction may have nil, or nothing, in place of its operation.
        Some(HistoryValue::Nil) => {
            let value = reader.next_form().ok().flatten().unwrap_or_default();
            return refuse_transaction(position, None, &value).map(|()| None);
        }
        Some(value) => return refuse_transaction(position, None, &value).map(|()| None),''',
'    let process = process.to_owned();','    refuse_transaction(position, Some(&HistoryValue::text(&function)), &value)?;\n    let process = process.to_owned();','ParseResult},\n','ParseResult},\n    transaction::refuse_transaction,\n')
sub(H+'json.rs','quoted},\n','quoted},\n    transaction::refuse_transaction,\n','struct JsonReader','pub(super) struct JsonReader','    fn new(text','    pub(super) fn new(text','    fn next(','    pub(super) fn next(',
'''        if has_start {
''','''        refuse_transaction(position, Some(&fields.value("f")?), &fields.value("value")?)?;
        if has_start {
''')
sub(H+'read.rs','History, HistoryValue,','History, HistoryValue, InitialState,','Option<HistoryValue>,','Option<InitialState>,','|| model.initial())','|| model.initial().into())',
'super::json::read(text)?,\n','super::json::read(text)?,\n        HistoryFormat::Etcd => super::etcd::read(text)?,\n',
'''        return Ok(if inside.starts_with('"') { HistoryFormat::Json } else { HistoryFormat::Edn });''','''        return Ok(match inside.starts_with('"') {
            true if super::etcd::is_report(text) => HistoryFormat::Etcd,
            true => HistoryFormat::Json,
            false => HistoryFormat::Edn,
        });''','are JSON, other','are JSON or a report of etcd, other')
sub(H+'recording.rs','    Json,\n','    Json,\n    /// Porcupine\'s operations, as the robustness tests of etcd write them.\n    Etcd,\n','''"json",
        }
    }
''','''"json",
            Self::Etcd => "etcd",
        }
    }

    /// What a reader must know to understand a verdict on this format.
    pub fn caveat(self) -> Option<&'static str> {
        (self == Self::Etcd).then_some(
            "Only the values of single keys are judged, not revisions or atomicity. The file must have every client's operations.",
        )
    }
''','and other lines of a log were','other lines of a log, or requests to etcd were','nemesis other','nemesis, other')
between(H+'tests.rs','    let txn = "0 :invoke :txn','    let keys =','')
sub(H+'tests.rs','                        Some(HistoryFormat::Json),\n','                        Some(HistoryFormat::Json),\n                        Some(HistoryFormat::Etcd),\n',
'''    ];
    let parts''','''        r#"{"ClientId":1,"Input":{"Type":"range","Range":{"Start":"é","End":"a"}},"Call":2,"Output":{"Range":{}},"Return":3}"#,
    ];
    let parts''')
sub('src/cli/args.rs','&str); 4] = [\n    (ObjectModel','&str); 5] = [\n    (ObjectModel','''all members"),
''','''all members"),
    (ObjectModel::Counter, "counter", "add of a whole number, and read of the sum"),
''','''#{1 2}) [default: nil, "" or #{}, by model]''','''#{1 2}); `any` lets each key begin with a value of its own
    /// [default: nil, "", #{} or 0, by model]''','''one after another
    Json,
''','''one after another
    Json,
    /// Operations of porcupine in the operations.json of etcd's robustness tests
    Etcd,
''')
sub('src/cli/judge.rs','{HistoryValue, Obj','{HistoryValue, InitialState, Obj','''Result<HistoryValue, String> {
    Ok(match (model, histories::parse_value(text)) {''','''Result<InitialState, String> {
    if text == "any" {
        return Ok(InitialState::Any);
    }
    Ok(InitialState::Known(match (model, histories::parse_value(text)) {''','''            ));
        }
    })''','''            ));
        }
        (ObjectModel::Counter, sum @ HistoryValue::Integer(_)) => sum,
        (ObjectModel::Counter, _) => {
            return Err(format!(
                "error: a counter starts as a whole number, and --initial is {}\\nhelp: write --initial 0",
                quoted(text)
            ));
        }
    }))''','Json),\n','Json),\n            Self::Etcd => Some(HistoryFormat::Etcd),\n','as a value of the model.','as a value of the model, or as `any`.')
sub('src/cli/judge/judge_report.rs','''            let _ = write!(text, "; {} that are no client's skipped", self.skipped);
        }
        text.push('\\n');
''','''            let is_etcd = self.format == HistoryFormat::Etcd;
            let which = if is_etcd { "that show no present value" } else { "that are no client's" };
            let _ = write!(text, "; {} {which} skipped", self.skipped);
        }
        text.push('\\n');
        if let Some(caveat) = self.format.caveat() {
            let _ = writeln!(text, "{caveat}");
        }
''')
sub('src/tui/history/verdict_panel.rs','''            1 => "; one event''','''            count if self.rows.imported.format == HistoryFormat::Etcd => {
                format!("; {} skipped", pluralize(count as u64, "request"))
            }
            1 => "; one event''')

S='src/scenario/'
sub('src/scenario.rs','pub mod file;','mod correction_trial;\npub mod file;','mod protocol;','mod proposed_corrections;\nmod protocol;','mod schema_validator;','mod schema_alternative;\nmod schema_validator;','mod what_if;','mod unmodelled_settings;\nmod what_if;')
sub(S+'problem.rs','mod document_error;','mod correction;\nmod document_error;','pub use document_error::{','pub use correction::{CorrectedValue, Correction, Corrections};\npub(super) use document_error::suggestion;\npub use document_error::{')
sub(S+'problem/document_error.rs','use super::super::path::DocumentPath;','use super::{super::path::DocumentPath, correction::Corrections};',
'''String)>,
}''','''String)>,
    /// The changes that `help` chooses from, until they have been tried.
    pub corrections: Option<Box<Corrections>>,
}''','related: None }\n    }\n','''related: None, corrections: None }
    }

    /// Helps with the likeliest of the `corrections`, and keeps all for a trial.
    pub fn offer(&mut self, corrections: Corrections) {
        self.help = corrections.help(|_| None);
        self.corrections = Some(Box::new(corrections));
    }
''','    /// The file concerned.','''    pub fn list_mut(&mut self) -> &mut [DocumentError] {
        &mut self.list
    }

    /// The file concerned.''',"\nfn suggestion<","\npub(in crate::scenario) fn suggestion<")
sub(S+'path.rs','    fn child(','''    /// The keys on the way, without the positions in lists.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|segment| match segment {
            PathSegment::Key(key) => Some(&**key),
            PathSegment::Index(_) => None,
        })
    }

    fn child(''')
between(S+'rules.rs','\n/// True for settings that are planned',None,'')
sub(S+'resolve/preset.rs','''        let (preset, locations) = read_text(name, text)?;
        resolve(&preset, &locations)
''','''        load(name, text).map_err(with_tried_help)
''','''        let (preset, locations) = read_path(path)?;
        resolve(&preset, &locations)
    }
}
''','''        let (preset, locations) = read_path(path).map_err(with_tried_help)?;
        resolve(&preset, &locations)
    }
}

fn load(name: &str, text: &[u8]) -> Result<Scenario, DocumentErrors> {
    let (preset, locations) = read_text(name, text)?;
    resolve(&preset, &locations)
}

fn with_tried_help(errors: DocumentErrors) -> DocumentErrors {
    try_corrections(errors, |text| load("", text).err())
}
''','        read::{read_path','        correction_trial::try_corrections,\n        read::{read_path')
V=S+'schema_validator.rs'
between(V,'/// An example of the setting at `path`','fn description(','')
alt=between(V,"impl<'a> SchemaAlternative<'a> {",'fn description(','')
st=between(V,'/// One way in which',"impl<'a> SchemaValidator",'')
open(S+'schema_alternative.rs','w').write('//! The forms that the JSON Schema allows for one value, and their names in problems.\n\nuse serde_json::Value as Json;\nuse serde_yaml::Value;\n\n'
 +st.replace('struct S','pub(super) struct S').replace('    name:','    pub(super) name:').replace('    schema:','    pub(super) schema:')+alt.replace('    fn ','    pub(super) fn ').replace("+ use<'a>","+ Clone + use<'a>").rstrip()+'\n')
between(V,'/// A longer value is left','struct SchemaValidator','')
between(V,'    fn report_unknown_key(','    fn check_required(','''    fn report_unknown_key(&mut self, key: &str, form: SchemaAlternative<'_>, path: PathRef) {
        if self.report.is_full() {
            return;
        }
        if let Some(help) = unmodelled_help(key) {
            self.report.add_at_key(path, format!("{} is not modelled", quoted(key))).help = Some(help.to_owned());
            return;
        }
        let corrections = for_unknown_key((key, &path.path()), (form.schema, self.root), self.report.document());
        self.report.add_at_key(path, format!("unknown setting {}", quoted(key))).offer(corrections);
    }

''')
between(V,'        let shown = example(content','        let mut expected:','''        let help = match path.path().0.last() {
            None => Some("a preset is a map of settings, such as `title: Split brain`".to_owned()),
            Some(PathSegment::Key(name)) => help.map(|text| format!("{}: {text}", quoted(name))),
            Some(PathSegment::Index(_)) => help,
        };
        if let Some(error) = unit_error {
            let problem = self.report.add_at_value(path, error.to_string());
            problem.help = error.help().or(help);
            return;
        }
        let corrections = Corrections { otherwise: help, ..for_wrong_value(content, forms, &path.path()) };
        if let (NodeContent::Scalar(Value::String(text)), false) = (content, corrections.choices.is_empty()) {
            self.report.add_at_value(path, format!("{} is not a choice here", quoted(text))).offer(corrections);
            return;
        }
''')
sub(V,'key, form, known, &path','key, form, &path','use super::misplaced_settings::{self, SettingLocation};\n','','BorrowedPath, DocumentPath, ','BorrowedPath, ','{ErrorCollector, nearest, quoted};','{Corrections, ErrorCollector, quoted};\nuse super::proposed_corrections::{for_unknown_key, for_wrong_value};',
', is_planned};','};\nuse super::schema_alternative::SchemaAlternative;\nuse super::unmodelled_settings::unmodelled_help;',
'''        let hint = self.syntax_hint(content, forms, path).map(str::to_owned);
        self.report.add_at_value(path, message).help = hint.or(help);''','''        let hint = self.syntax_hint(content, forms, path);
        let problem = self.report.add_at_value(path, message);
        match hint {
            Some(hint) => problem.help = Some(hint.to_owned()),
            None => problem.offer(corrections),
        }''')
M=S+'misplaced_settings.rs'
between(M,'/// The setting of this map that','fn synonyms(','/// The settings that an unknown word may mean, the likeliest first.\npub(super) ')
between(M,'    /// The nearest place of a setting','    /// A sentence with','''    /// The nearest place of a setting or synonym below a part of the schema. Of several that are equally near: the one in
    /// the `set` of a step, or else the only one whose map `is_written` in the file.
    pub(super) fn of(
        written: &str,
        (below, root): (&Json, &Json),
        is_written: impl Fn(&Self) -> bool,
    ) -> Option<Self> {
        let home = |name: &str| {
            let paths = find_paths(name, below, root).into_iter();
            let mut found: Vec<Self> = paths.map(|path| Self { path, name: name.to_owned() }).collect();
            let set = found.iter().position(|home| home.path == [SchemaSegment::Key("set".to_owned())]);
            if set.is_none() && found.len() > 1 {
                found.retain(&is_written);
            }
            let one = set.or((found.len() == 1).then_some(0))?;
            Some(found.swap_remove(one))
        };
        // A `name` or a `text` deep in the file is not that of the preset.
        let meanings = synonyms(written).filter(|name| !["title", "about"].contains(name));
        std::iter::once(written).chain(meanings).find_map(home)
    }

    /// The path of the setting in a file, where the part of the schema stands at `base`. A list gets a new item.
    pub(super) fn target(&self, base: &DocumentPath) -> DocumentPath {
        let map = self.path.iter().fold(base.clone(), |path, turn| match turn {
            SchemaSegment::Key(key) => path.key(key),
            SchemaSegment::Item => path.index(usize::MAX),
        });
        map.key(&self.name)
    }

''')
between(M,'/// The shortest path from','    let mut seen','''/// The shortest paths from a part of the schema down to a setting of this name.
fn find_paths(name: &str, below: &Json, root: &Json) -> Vec<Vec<SchemaSegment>> {
''')
between(M,'    let set = found.iter().position(|way|','}\n\n#[cfg(test)]','    found\n')
sub(M,'use serde_json::{Map, Value as Json};','use serde_json::Value as Json;\n\nuse super::path::DocumentPath;',
'''"summary", "text"], &["about", "say"]),''','''"summary"], &["about", "note"]),
    (&["text", "content"], &["value", "say", "about"]),''','&["pause", "latency"]','&["pause", "after", "latency"]',
'''    ("clients", ''','''    ("replication", "replication: {primary: {}}"),
    ("clients", ''','''"data" => format''','''"replication" => format!("cluster: {{{example}}}\\n"),
                "data" => format''','"replicas" => format!("cluster: {{{example}}}\\n"),','"replicas" | "replication" => format!("cluster: {{{example}}}\\n"),','''                "replication" => format!("cluster: {{{example}}}\\n"),\n''','',
'of(written, &schema, &schema)','of(written, (&schema, &schema), |_| false)')
