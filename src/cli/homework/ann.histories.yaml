student: ann
part: histories
seed: 2027
version: 0.1.0
answers:
  - number: 1
    question: "At first x is 0. Ann writes 7, and the others read as the bars show. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: causal, c: neither}
    answer: a
  - number: 2
    question: "At first x and y are 0. Ann writes x = 1, Ben writes y = 8, and the bars show all reads. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: causal, c: neither}
    answer: c
  - number: 3
    question: "At first x is 0. Ann writes 4, and the others read as the bars show. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: causal, c: neither}
    answer: b
  - number: 4
    question: "At first x and y are 0. Ann writes x = 2, Ben writes y = 6, and the bars show all reads. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: causal, c: neither}
    answer:
