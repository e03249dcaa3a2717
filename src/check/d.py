from ed import *
sub('src/scenario/misplaced_settings.rs','let meanings =','let mut meanings =','std::iter::once(written).chain(meanings).find_map(home)','home(written).or_else(|| meanings.find_map(home))')
D='docs/histories.md'
sub(D,'''names two common causes: the write that would explain the answer *failed*, or a number was written and
its text was read (`1` and `"1"` are two values).''','''names three common causes: the write that would explain the answer *failed*; a number was written and
its text was read (`1` and `"1"` are two values); or [the store was not empty](#a-store-that-was-not-empty).''',
'''set of its members |
''','''set of its members |
| `counter` | `add` of an amount, `read` of the sum | 0 | whole numbers; an amount may be negative, and up to 10¹²; nil reads as 0 |
''','''`--initial '#{1 2}'`.
''','''`--initial '#{1 2}'`. If a model does not know an
operation, the error names one that reads the whole history, or says that none does.

A counter's read must be the sum of the additions before it in one order. That is stricter than a read between two bounds, and a
counter that is only eventually consistent fails it.
''','''**Transactions** (`:f :txn`, several reads and writes at once) are refused: checkers for transactions, such as Elle, judge
them.''','''**Transactions** are refused: `:f :txn`, and every value that is a list of `[:r key value]`, `[:w …]`, `[:append …]`, `[:read …]` or
`[:write …]`, whatever its `:f` is. Checkers for transactions, such as Elle, judge them.''',
'## Formats\n','''### A store that was not empty

A test that begins on old data reads values that nobody wrote. If another initial value explains the history up to the violation,
the verdict says so:

```console
$ laggard judge assets/histories/not-empty.txt --model register
```

With `--initial any` each key may begin with a value of its own. The history holds if some such values give it an order. So the
first read of a register is right, unless a write had ended before it. `--initial '"any"'` is the text.

With `--consistency sequential` the search tries all combinations of the keys' initial values: for many keys that ends *unknown*,
unless the history is linearizable.

## Formats
''','## Budgets and limits\n','''**`etcd`**: porcupine's operations (`ClientId`, `Input`, `Call`, `Output`, `Return`), as the robustness tests of etcd write them. A report
has a file for each client. Judge them together, or every value of another client looks invented:

```sh
cat client-*/operations.json | laggard judge - --model cas-register
```

Each request becomes operations on single keys, all with the request's interval and line. They may say less than the request, never
more. So *violated* is true of the report, and *holds* promises less than etcd's own check: revisions, the atomicity of a transaction
or a range across keys, and watches are not judged.

| request | becomes |
|---|---|
| `range` | a `read` of each key that it returned; a `read` of nil for each key in it that some put names and the answer lacks |
| put, delete | a `write`, of nil for a delete; a `read` of nil if the delete found nothing |
| a true condition on a key's revision | with the change of that key a `cas`, else a `read`; nothing if the report lacks that revision's value |
| `leaseRevoke` | for each put with that lease a `cas` to nil, of unknown outcome |
| a transaction with an `Error` | the changes of both branches, of unknown outcome |
| a `range` at a given revision or with an `Error`, `leaseGrant`, `compact`, `defragment` | nothing: skipped |

Other programs give porcupine an `Input` of their own; such a file is refused. Write its operations as `json`.

## Budgets and limits
''','''- `-` is standard''','''- A counter with more than 200 operations keeps all of them as its witness.
- `-` is standard''')
sub('docs/presets.md','For completion in an editor','''`check` tries each name, place or word that it suggests on a copy of your file, and offers those that fit. A feature of real systems that
the simulation lacks (`ttl`, `index`, `list`, `transaction`) is called *not modelled*.

For completion in an editor''')
