import re,subprocess,sys
s=open('tests/bad_presets/corrections.rs').read()
P=re.findall(r'^    "(\{.*HERE.*)",$',s,re.M)
S=re.sub(r'\\\n\s*','',re.search(r'SETTINGS: &str = "(.*?)";',s,re.S)[1]).split('; ')
seen=set()
for p in P:
  for x in S:
    t=p.replace('HERE',x)[1:-1]
    if 'cluster: {' in t: t=t.replace('cluster: {','cluster: {replicas: [oslo, lima, rome], ',1)
    else: t+=', cluster: {replicas: [oslo, lima, rome]}'
    if 'data' not in t: t+=', data: {color: blue}'
    o=subprocess.run(['target/debug/laggard','check','-'],input='{title: T, clients: [{name: ann}], '+t+'}',capture_output=True,text=True).stderr
    h=re.findall('help: (.*)',o); e=re.findall('error: (.*)',o)
    if len(e)!=1 or not h or (e[0].startswith('unknown') and h[0].startswith('the choices')) or (x,h[0]) in seen: continue
    seen.add((x,h[0])); print(P.index(p),x,'=>',h[0][:150])
