- rule: a line of settings begins one run that has them all, and one undo goes back
  preset: favorite-color
  steps:
    - keys: ": N = 5 Space W = 3 Space R = 3 Enter"
      shows: [5 copies · write waits for 3 · read waits for 3]
    - {keys: u, shows: [3 copies · write waits for 1 · read waits for 1]}
    - {keys: ": w = 2 Space r = 3 Enter", shows: [3 copies · write waits for 2 · read waits for 3]}
    - {keys: u, shows: [3 copies · write waits for 1 · read waits for 1]}

- rule: a phrase of the search acts on the replica and writes the value that it names
  preset: favorite-color
  steps:
    - {keys: ": p u t Space t e a Space i n Space l i m a", shows: [Write tea to color at lima as Ann.]}
    - {keys: Enter, shows: [► 2 lima, wrote tea]}
    - {keys: ": k i l l Space t o k y o Enter", shows: [► 3 tokyo, DOWN]}
    - {keys: "1 : t o k y o Space u p Enter", shows: [► 3 tokyo], lacks: [DOWN]}

- rule: a phrase that the search does not understand selects nothing until the user chooses
  preset: favorite-color
  steps:
    - {keys: ": s e a t Enter", shows: [Nothing has that name., split-brain], lacks: [► split-brain]}
    - {keys: Down, shows: [► split-brain]}

- rule: a typed line uses the key, the client and the amount that it names
  preset: |
    cluster: {replicas: [oslo, lima, rome]}
    clients: [{name: ann, at: oslo}, {name: ben, at: lima}]
    data: {x: 0, cart: tea}
  steps:
    - {keys: ': "ben reads cart at quorum"', shows: [Read cart at lima as Ben with level QUORUM.]}
    - {keys: 'Esc : "write jam key=cart at=rome"', shows: [Write jam to cart at rome as Ann.]}
    - {keys: 'Esc : "set x = 7 on lima"', shows: [Write 7 to x at lima as Ann.]}
    - {keys: 'Esc : "set y = 7 on lima"', shows: [no key or setting is called `y`]}
    - {keys: 'Esc : "crash lma"', lacks: [► crash]}
    - {keys: 'Esc : "slow oslo lima 2s"', shows: ['"latency: 2s" for the link oslo–lima']}
    - {keys: 'Esc : "delete cart" Enter', shows: [Ann deleted cart at oslo]}

- rule: a question about a replica explains that one, and not the latest stale read
  preset: favorite-color
  steps:
    - {keys: 'Space w 2 r : "why is tokyo stale" Enter', shows: [Why does tokyo lack]}

- rule: a typed wait lets that time pass
  preset: favorite-color
  steps:
    - {keys: 'Space w : "wait 5s" Enter', shows: [The replicas have converged]}

- rule: raft begins an elected primary whose writes wait for a majority, and one undo goes back
  preset: favorite-color
  steps:
    - {keys: ': "raft" Enter', shows: [A new run with an elected primary]}
    - {keys: K, shows: [majority, election]}
    - {keys: Esc u, shows: [3 copies · write waits for 1]}

- rule: a refusal does not stay below a later search
  preset: favorite-color
  steps:
    - {keys: ": z z z Enter", shows: [×]}
    - {keys: z, lacks: [×]}

- rule: the search leads to the course, to a group of presets and to the game
  preset: favorite-color
  steps:
    - {keys: ": c o u r s e Enter", shows: ["part 1: The basics (7) ►"]}
    - {keys: "l a r g e Space c l u s t e r s", shows: [Large clusters]}
    - {keys: "Esc : g a m e", shows: [► game, Leave this run]}

- rule: among the presets, a term or a setting selects a preset
  preset: favorite-color
  steps:
    - {keys: "Ctrl-O c o n f l i c t", shows: [► lesson-conflicts]}
    - {keys: "Esc Ctrl-O q u o r u m", shows: ["preset: Quorum: two out of three", This preset replaces]}

- rule: a preset with a script opens with n, even if it does not say what it is about
  preset: |
    cluster: {replicas: [a, b]}
    data: {color: blue}
    script:
      - pause: 1s
  steps:
    - {shows: [Press n to play the script.]}
