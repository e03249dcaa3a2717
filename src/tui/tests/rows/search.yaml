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
    - {keys: ": p u t Space t e a Space i n Space l i m a", shows: [Write tea to color at lima.]}
    - {keys: Enter, shows: [► 2 lima, wrote tea]}
    - {keys: ": k i l l Space t o k y o Enter", shows: [► 3 tokyo, DOWN]}
    - {keys: "1 : t o k y o Space u p Enter", shows: [► 3 tokyo], lacks: [DOWN]}

- rule: a phrase that the search does not understand selects nothing until the user chooses
  preset: favorite-color
  steps:
    - {keys: ": s e a t Enter", shows: [Nothing has that name., split-brain], lacks: [► split-brain]}
    - {keys: Down, shows: [► split-brain]}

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
