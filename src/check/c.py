from ed import *
sub('tests/judge.rs','use std::{','#[path = "judge/etcd.rs"]\nmod etcd;\n#[path = "judge/models.rs"]\nmod models;\n\nuse std::{')
sub('tests/bad_presets.rs','use std::fmt','#[path = "bad_presets/corrections.rs"]\nmod corrections;\n\nuse std::fmt')
C='tests/bad_presets/corrections.rs'
between(C,'        let moved = format','    } else if !is_key','''        let moved = quoted.last()?;
        // The help names a place below this map, or below the top.
        let places = [place, "{cluster: {HERE}}", "{HERE}"].map(|map| map.replace("HERE", moved));
        let is_yaml = |text: &&String| serde_yaml::from_str::<Value>(text).is_ok();
        vec![places.iter().filter(is_yaml).any(|moved| problems(&[&with(""), moved]).is_empty())]
''')
between(C,'/// `settings` in the place','#[test]','')
sub('tests/judge/etcd.rs','(10..).zip(calls).map(call).rev().collect()','(10..).zip(calls).map(call).collect()')
