from ed import *
between('src/histories/read.rs',"        return Ok(match inside","    }\n    let line = text[","""        if !inside.starts_with('"') {
            return Ok(HistoryFormat::Edn);
        }
        return Ok(if super::etcd::is_report(text) { HistoryFormat::Etcd } else { HistoryFormat::Json });
""")
import subprocess,re
for f in subprocess.getoutput('git ls-files -mo --exclude-standard').split():
    if f.endswith('.rs'):
        for m in re.finditer(r'^( *)(?:pub\S* )?fn (\w+).*?^\1}$',open(f).read(),re.S|re.M):
            if m[0].count('\n')>55: print(f,m[2],m[0].count('\n'))
