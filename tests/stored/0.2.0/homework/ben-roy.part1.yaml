student: Ben Roy
part: part1
seed: 2027
version: 0.2.0
answers:
  - number: 1
    question: "A shop that has one machine today wants Ann to be able to read the price at any time. It will switch off 2 machines at a time for maintenance, and expects at most 2 of the others to be broken. What is the smallest number of replicas that the shop needs?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: c
  - number: 2
    question: "A shop that has one machine today wants Ann to be able to read the price at any time. It will switch off 2 machines at a time for maintenance, and expects at most 1 of the others to be broken. What is the smallest number of replicas that the shop needs?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: c
  - number: 3
    question: "A shop that has one machine today wants Ann to be able to read the price at any time. It will switch off 1 machine at a time for maintenance, and expects at most 1 of the others to be broken. What is the smallest number of replicas that the shop needs?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: a
  - number: 4
    question: "N = 4 and W = 2. A partition has cut off Rome. Lost messages are not sent again.\n1. A repair compares the connected replicas.\n2. Ann writes green in Oslo.\n3. The partition ends.\nNothing else happens. How many replicas hold green in the end?"
    choices: {a: "4", b: "2", c: "3"}
    answer: a
  - number: 5
    question: "Ann moves a meeting from Mon to Tue in Oslo. The write takes 700 ms to Lima and 900 ms to Rome. Ben reads in Lima 650 ms after the write, and Cleo in Rome 950 ms after it, both with R = 1. Who reads Tue?"
    choices: {a: both, b: neither, c: only Ben, d: only Cleo}
    answer: c
  - number: 6
    question: "N = 4 and W = 2. A partition has cut off Lima. Lost messages are not sent again.\n1. A repair compares the connected replicas.\n2. The partition ends.\n3. Ann writes green in Oslo.\nNothing else happens. How many replicas hold green in the end?"
    choices: {a: "2", b: "3", c: "4"}
    answer: c
  - number: 7
    question: "From Rome, a message takes 210 ms to Bern, 450 ms to Cork and 270 ms to Perth. Ann writes in Rome with W = 2. How long does it take until all four replicas agree?"
    choices: {a: "270 ms", b: "930 ms", c: "310 ms", d: "210 ms", e: "450 ms"}
    answer: c
  - number: 8
    question: "A message from Rome to Perth usually takes 350 ms, and at most 1700 ms if it arrives. Every message arrives. Ann writes in Rome with W = 1. What is the shortest wait after which Dora is sure to read it in Perth with R = 1?"
    choices: {a: "1 s", b: "2 s", c: "3 s", d: no wait is enough}
    answer: a
  - number: 9
    question: "Ann's new price is still missing at 1 of the 3 replicas. At this moment 5 people read, each from one replica that is picked at random. What is the chance that at least one of them gets the old price?"
    choices: {a: "80.2 %", b: "76.3 %", c: "43.8 %", d: "86.8 %"}
    answer: a
  - number: 10
    question: "N = 3. A partition separates Oslo and Lima from Rome. Ann writes in Oslo and Ben in Rome, both at level ONE. Who gets an OK?"
    choices: {a: both, b: neither, c: only Ann, d: only Ben}
    answer: c
  - number: 11
    question: "A store has one copy today, and it writes at level QUORUM. It will keep each copy on a separate machine, and it must survive the failure of any 2 of these machines. What is the smallest number of copies that is enough?"
    choices: {a: "N = 4", b: "N = 5", c: "N = 6", d: "N = 7"}
    answer: a
  - number: 12
    question: "N = 3. Each machine is up 85 % of the time, independently of the others. Ann can use any machine that is up. What is the chance that her write at level QUORUM succeeds?"
    choices: {a: "93.9 %", b: "89.6 %", c: "99.9 %", d: "51.2 %"}
    answer: c
  - number: 13
    question: "N = 7 and W = 1. Ann writes. When she gets her OK, only the replicas that she waited for have the write. Just then Ben reads at level ONE, from a random replica. What is the chance that his read is stale?"
    choices: {a: "71.4 %", b: "33.3 %", c: "66.7 %", d: "85.7 %"}
    answer: b
  - number: 14
    question: "N = 5, W = 3 and R = 2. Ann changes a price from 21 to 99, and gets her OK. Then Ben reads at any replica. Any message may be slow. What can his read return?"
    choices: {a: only 99, b: "21 or 99"}
    answer: a
  - number: 15
    question: "N = 4. Ann writes 68 with W = 4, and gets her OK. Then the store is set to W = 2 for future writes, and Ben reads. Any message may be slow. What is the smallest R with which he is sure to get 68?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3", d: "R = 4"}
    answer: a
  - number: 16
    question: "The savings are 400, and each write replaces the value. Ann adds 90 and Ben adds 80. Each of them reads the savings and then writes the sum, at level QUORUM. First Ann reads. Then Ben reads, Ann writes, and Ben writes. What does Cleo read afterwards?"
    choices: {a: "490", b: "480", c: "570"}
    answer: b
  - number: 17
    question: "N = 3 and R = 1. Ann saves a photo on her phone. Her server may crash, and she then moves to another one. After the OK, the session that saved it must never read the old photo. Consider sticky sessions and session tokens. Which of these remedies is enough by itself?"
    choices: {a: both, b: only sticky sessions, c: only session tokens, d: neither}
    answer: a
  - number: 18
    question: "Each device has its own session token, and a server waits until it has the writes in that token. On her phone, Ann changes a photo from a cat to a dog at web1. The other servers get it 800 ms later. What does the phone read at web2, 50 ms after the write?"
    choices: {a: the cat, b: "the dog, immediately", c: "the dog, after 750 ms"}
    answer: c
  - number: 19
    question: "N = 3 and R = 1. Ann saves a photo on her phone. No server fails. After the OK, the session that saved it must never read the old photo. Consider sticky sessions and W = 3. Which of these remedies is enough by itself?"
    choices: {a: both, b: only sticky sessions, c: "only W = 3", d: neither}
    answer: b
  - number: 20
    question: "Each device has its own session token, and a server waits until it has the writes in that token. On her phone, Ann changes a photo from a cat to a dog at web1. The other servers get it 500 ms later. What does the phone read at web3, 450 ms after the write?"
    choices: {a: the cat, b: "the dog, immediately", c: "the dog, after 50 ms"}
    answer: a
  - number: 21
    question: "The last write wins, by the clock of the replica that accepts it. The clock in Rome is 7 s fast, and the others are correct. In real time, Ann writes red in Oslo at 10 s, Ben blue in Lima at 12 s, and Cleo green in Rome at 16 s. Which value remains?"
    choices: {a: red, b: blue, c: green}
    answer: c
  - number: 22
    question: "A list holds bread. The last write wins. On two sides of a partition, Ben saves \"bread+jam\", and then Ann saves \"bread+tea\". Both get an OK, and all clocks are correct. What happens after the partition and a repair?"
    choices: {a: only bread and jam stay, b: one writer gets an error, c: only bread and tea stay, d: all three items stay}
    answer: b
  - number: 23
    question: "The last write wins, by the clock of the replica that accepts it. The clock in Oslo is 7 s fast, and the others are correct. In real time, Ann writes green in Oslo at 10 s, Ben red in Lima at 12 s, and Cleo blue in Rome at 16 s. Which value remains?"
    choices: {a: green, b: red, c: blue}
    answer: a
  - number: 24
    question: "A list holds bread. The store keeps all concurrent values, and the app merges them. On two sides of a partition, Ben saves \"bread+jam\", and then Ann saves \"bread+eggs\". Both get an OK, and all clocks are correct. What happens after the partition and a repair?"
    choices: {a: one writer gets an error, b: all three items stay, c: only bread and jam stay, d: only bread and eggs stay}
    answer: c
