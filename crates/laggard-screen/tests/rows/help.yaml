- rule: the first page defines eventual consistency and names the keys at every size
  preset: favorite-color
  steps:
    - keys: "? (resize 60x18)"
      shows: &page ["Eventual consistency: Replicas may disagree for a while.", "w r write, read",
        < > slow, K settings, ": any action", q quit]
    - {keys: (resize 40x28), shows: *page, counts: &wall {┃ ×: 1}}
    - {keys: (resize 80x24), shows: *page, counts: *wall}
    - {keys: (resize 200x55), shows: *page, counts: *wall}

- rule: Down and Enter lead to the full list of the help, and run nothing
  preset: favorite-color
  steps:
    - {keys: "? Down", shows: [► click a card Select]}
    - {keys: "Esc ? Enter", shows: [► click a card Select]}
    - {keys: "Esc ? ?", shows: [w Ann writes, Tab views], lacks: [Eventual consistency]}

- rule: typing in the help finds words, and actions without a key
  preset: favorite-color
  steps:
    - {keys: "? e v e n t u a l", shows: [► eventual consist]}
    - {keys: "Esc ? s a v e", shows: [► save]}

- rule: the first page of the help names the examples, the course, the game and a value of one's own
  preset: favorite-color
  steps:
    - {keys: "?", shows: [W write your value, ":examples or Ctrl-O", ":course", ":game", Mouse]}
    - {keys: (resize 60x18), shows: &places [W own value, ":examples", ":course", ":game"]}
    - {keys: (resize 40x28), shows: *places}
    - {keys: "(resize 80x24) : c o u r s e Enter", shows: ["part 1: The basics (7) ►"]}
