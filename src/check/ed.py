def sub(path, *pairs):
    s=open(path).read()
    for a,b in zip(pairs[::2],pairs[1::2]):
        assert a in s,(path,a)
        s=s.replace(a,b,1)
    open(path,'w').write(s)
def between(path,a,b,new):
    s=open(path).read(); i=s.index(a); j=s.index(b,i) if b else len(s)
    open(path,'w').write(s[:i]+new+s[j:]); return s[i:j]
