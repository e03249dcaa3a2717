from ed import *
S='src/scenario/'
C=S+'problem/correction.rs'
sub(C,'''    /// The likeliest first. One that passes is the whole help.
''','''    /// Weak guesses, tried first. One that passes is the whole help; the help never mentions the others.
    pub guesses: Vec<Correction>,
    /// The likeliest first. One that passes is the whole help; else the help says why the first setting does not fit.
''','        let mut refusal = None;\n','''        if let Some(guess) = self.guesses.iter().find(|guess| trial(guess).is_none()) {
            return Some(guess.help.clone());
        }
        let mut refusal = None;
''')
between(C,'        let mut choices = Vec::new();','}\n\nimpl Correction {','''        let mut choices = Vec::new();
        for choice in &self.choices {
            if let Some(problem) = trial(choice) {
                refusal.get_or_insert(format!("none of the usual words fits here: {problem}"));
            } else {
                choices.push(&*choice.help);
            }
        }
        let example = self.examples.iter().find(|example| trial(example).is_none()).map(|it| it.help.clone());
        let (list, kinds) = (choices.join(", "), self.other_kinds.join(" or "));
        Some(match (choices.len(), example) {
            (0, example) => return refusal.or(example).or_else(|| self.otherwise.clone()),
            (_, Some(example)) => format!("the choices here are {list}; or {example}"),
            (_, None) if !kinds.is_empty() => format!("the choices here are {list}, or {kinds}"),
            (1, None) => format!("the only choice here is {list}"),
            (_, None) => format!("the choices here are {list}"),
        })
    }
''')
P=S+'proposed_corrections.rs'
between(P,'    let mut likely: Vec<Correction>','/// For the value at','''    let mut likely: Vec<Correction> =
        synonyms.map(|name| renamed(name, format!("here it is called `{name}`"))).collect();
    let (same_name, other_name): (Vec<Correction>, Vec<Correction>) = other_places((key, path), (map, root), document)
        .into_iter()
        .partition(|moved| moved.target.keys().last() == Some(key));
    let similar = nearest(key, valid.iter().copied()).map(|name| renamed(name, did_you_mean(name)));
    let mut guesses = Vec::new();
    match (&*likely, similar) {
        ([], Some(similar)) if same_name.is_empty() => likely.push(similar),
        // The name of a real setting is seldom a slip.
        ([], Some(similar)) => guesses.push(similar),
        ([], None) if same_name.is_empty() => guesses = other_name,
        _ => {}
    }
    likely.extend(same_name);
    Corrections { guesses, likely, otherwise: suggestion(key, valid), ..Corrections::default() }
}

/// The nearest place of the setting or a synonym below its map, and the nearest below the top of the file.
fn other_places(
    (key, path): (&str, &DocumentPath),
    (map, root): (&Json, &Json),
    document: &DocumentTree,
) -> Vec<Correction> {
    let written = document.source_text(path).unwrap_or_default();
    // Only such a value means the same between braces.
    let is_inline = document.key_range(path).line == document.value_range(path).line
        && (written.starts_with(['[', '{', '"', '\\'']) || !written.contains([',', '[', ']', '{', '}']));
    let is_short = written.len() <= MAX_SHOWN && !written.contains('\\n');
    let shown = if is_inline && is_short { written } else { "\\u{2026}" };
    let place = |(base, below): (DocumentPath, &Json)| {
        let is_written = |home: &SettingLocation| {
            home.target(&base).parent().is_some_and(|map| document.source_text(&map).is_some())
        };
        let home = SettingLocation::of(key, (below, root), is_written)?;
        Some(Correction { target: home.target(&base), value: CorrectedValue::Moved, help: home.suggestion(shown) })
    };
    [(path.parent().unwrap_or_default(), map), (DocumentPath::root(), root)].into_iter().filter_map(place).collect()
}

''')
sub(S+'misplaced_settings.rs','''    (&["wait", "sleep", "delay", "ping"], &["pause", "after", "latency"]),
''','''    (&["wait", "sleep"], &["pause", "after", "latency"]),
    (&["delay", "ping"], &["latency", "pause", "after"]),
    (&["acks", "write_concern"], &["acks", "write"]),
''','["title", "about"].contains','["title", "about", "note", "after"].contains',
'// A `name` or a `text` deep in the file is not that of the preset.','// These settings describe the map in which they stand: a `name` deep in the file is not the preset\'s title.')
T=S+'correction_trial.rs'
between(T,'            let Some((text, target))','        });\n    }\n    errors','''            new_problem(&document, (&problem.path, correction), &before, &check)
''')
sub(T,'/// True if `path` leads','''/// The first problem that the correction of the setting `wrong` brings, beside those that the file had `before`.
fn new_problem(
    document: &Value,
    (wrong, correction): (&DocumentPath, &Correction),
    before: &[DocumentError],
    check: impl Fn(&[u8]) -> Option<DocumentErrors>,
) -> Option<String> {
    let mut document = document.clone();
    let mut known = before.to_vec();
    let value = match &correction.value {
        CorrectedValue::Moved => {
            let (PathSegment::Key(key), map) = wrong.0.split_last()? else { return None };
            let value = place(&mut document, map)?.0.as_mapping_mut()?.shift_remove(key)?;
            // An unknown setting hides other problems of its map.
            let hidden = read_text("", to_text(&document).as_bytes()).err();
            known.extend(hidden.iter().flat_map(DocumentErrors::list).cloned());
            value
        }
        CorrectedValue::Exact(yaml) | CorrectedValue::Example(yaml) => serde_yaml::from_str(yaml).ok()?,
    };
    let is_free = |slot: &Value| correction.value != CorrectedValue::Moved || slot.is_null();
    let Some((slot, target)) = place(&mut document, &correction.target.0).filter(|(slot, _)| is_free(slot)) else {
        return Some("the file has another value there".to_owned());
    };
    *slot = value;
    let text = to_text(&document);
    // A rule between two settings may blame the other one, so the shape of the whole map counts.
    let (after, area) = match read_text("", text.as_bytes()).err() {
        Some(after) => (after, target.parent().unwrap_or_default()),
        None if matches!(correction.value, CorrectedValue::Example(_)) => return None,
        None => (check(text.as_bytes())?, target.clone()),
    };
    let is_caused = |new: &&DocumentError| {
        is_near(&new.path, &area, &target) && !known.iter().any(|old| old.path == new.path && old.message == new.message)
    };
    after.list().iter().find(is_caused).map(|new| new.message.clone())
}

fn to_text(document: &Value) -> String {
    serde_yaml::to_string(document).unwrap_or_default()
}

/// True if `path` leads''','the bytes that all trials read','the bytes of all corrected copies')
between(T,'/// The text of the corrected document','/// The value at `path`','')
sub('tests/bad_presets/corrections.rs','let moved = quoted.last()?;','let moved = &quoted.last()?.replace(\'\\u{2026}\', value);','''        (PLACES[7], "delay''','''        (PLACES[4], "acks: all", "`write`"),
        (PLACES[4], "latency: 80ms", "`network: {latency: 80ms}`"),
        (PLACES[7], "delay''')
