student: Cy Diaz
part: part1
seed: 2027
version: 0.3.0
answers:
  - number: 1
    question: "A shop that has one machine today wants Ann to be able to read the price at any time. It will switch off 2 machines at a time for maintenance, and expects at most 1 of the others to be broken. What is the smallest number of replicas that the shop needs?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: b
  - number: 2
    question: "A shop that has one machine today wants Ann to be able to read the price at any time. It expects at most 1 of its machines to be broken at once. What is the smallest number of replicas that the shop needs?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: b
  - number: 3
    question: "A shop that has one machine today wants Ann to be able to read the price at any time. It expects at most 2 of its machines to be broken at once. What is the smallest number of replicas that the shop needs?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: b
  - number: 4
    question: "N = 4 and W = 1. A partition has cut off Rome and Bern. Lost messages are not sent again.\n1. The partition ends.\n2. A repair compares the connected replicas.\n3. Ann writes green in Oslo.\nNothing else happens. How many replicas hold green in the end?"
    choices: {a: "1", b: "2", c: "4"}
    answer: b
  - number: 5
    question: "Ann moves a meeting from Mon to Tue in Oslo. The write takes 700 ms to Lima and 800 ms to Rome. Ben reads in Lima 650 ms after the write, and Cleo in Rome 750 ms after it, both with R = 1. Who reads Tue?"
    choices: {a: both, b: neither, c: only Ben, d: only Cleo}
    answer: b
  - number: 6
    question: "N = 5 and W = 1. A partition has cut off Bern and Cork. Lost messages are not sent again.\n1. The partition ends.\n2. Ann writes green in Oslo.\n3. A repair compares the connected replicas.\nNothing else happens. How many replicas hold green in the end?"
    choices: {a: "3", b: "5", c: "1"}
    answer: b
  - number: 7
    question: "Ann moves a meeting from Mon to Tue in Oslo. The write takes 500 ms to Lima and 1100 ms to Rome. Ben reads in Lima 550 ms after the write, and Cleo in Rome 950 ms after it, both with R = 1. Who reads Tue?"
    choices: {a: both, b: neither, c: only Ben, d: only Cleo}
    answer: b
  - number: 8
    question: "From Rome, a message takes 480 ms to Bern, 600 ms to Cork and 690 ms to Perth. Ann writes in Rome with W = 1. How long does it take until all four replicas agree?"
    choices: {a: "600 ms", b: "690 ms", c: "590 ms", d: "480 ms", e: "1770 ms"}
    answer: b
  - number: 9
    question: "A message from Rome to Perth usually takes 250 ms, and at most 500 ms if it arrives. No message is ever lost. Ann writes in Rome with W = 1. What is the shortest wait after which Dora is sure to read it in Perth with R = 1?"
    choices: {a: "1 s", b: "2 s", c: "3 s", d: no wait is enough}
    answer: b
  - number: 10
    question: "Ann's new price is still missing at 1 of the 3 replicas. At this moment 3 people read, each from one replica that is picked at random. What is the chance that at least one of them gets the old price?"
    choices: {a: "70.4 %", b: "82.2 %", c: "55.6 %", d: "86.8 %"}
    answer: b
  - number: 11
    question: "Ann's new price is still missing at 1 of the 4 replicas. At this moment 6 people read, each from one replica that is picked at random. What is the chance that at least one of them gets the old price?"
    choices: {a: "70.4 %", b: "82.2 %", c: "92.2 %", d: "98.4 %"}
    answer: b
  - number: 12
    question: "N = 5. A partition separates Oslo and Lima from Rome, Bern and Cork. Ann writes in Oslo and Ben in Rome, both at level QUORUM. Who gets an OK?"
    choices: {a: both, b: neither, c: only Ann, d: only Ben}
    answer: b
  - number: 13
    question: "A store has one copy today, and it writes at level QUORUM. It will keep each copy on a separate machine, and it must survive the failure of any 3 of these machines. What is the smallest number of copies that is enough?"
    choices: {a: "N = 6", b: "N = 7", c: "N = 8", d: "N = 9"}
    answer: b
  - number: 14
    question: "N = 5 and W = 2. Ann writes. When she gets her OK, only the replicas that she waited for have the write. Just then Ben reads at level ONE, from a random replica. What is the chance that his read is stale?"
    choices: {a: "60.0 %", b: "71.4 %", c: "85.7 %", d: "33.3 %"}
    answer: b
  - number: 15
    question: "N = 5, W = 4 and R = 2. Ann changes a price from 42 to 61, and gets her OK. Then Ben reads at any replica. Any message may be slow. What can his read return?"
    choices: {a: only 61, b: "42 or 61"}
    answer: b
  - number: 16
    question: "N = 3. Ann writes 76 with W = 2, and gets her OK. Then the store is set to W = 1 for future writes, and Ben reads. Any message may be slow. What is the smallest R with which he is sure to get 76?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3"}
    answer: b
  - number: 17
    question: "The savings are 400, and each write replaces the value. Ben adds 30 and Ann adds 90. Each of them reads the savings and then writes the sum, at level ALL. First Ben reads. Then Ann reads, Ben writes, and Ann writes. What does Cleo read afterwards?"
    choices: {a: "430", b: "490", c: "520"}
    answer: b
  - number: 18
    question: "N = 2 and R = 1. Ann saves a photo on her phone. No server fails. After the OK, her laptop, which has its own session, must never read the old photo. Consider session tokens and W = 2. Which of these remedies is enough by itself?"
    choices: {a: both, b: only session tokens, c: "only W = 2", d: neither}
    answer: b
  - number: 19
    question: "Each device has its own session token, and a server waits until it has the writes in that token. On her phone, Ann changes a photo from a cat to a dog at web1. The other servers get it 600 ms later. What does her laptop read at web2, 550 ms after the write?"
    choices: {a: the cat, b: "the dog, immediately", c: "the dog, after 50 ms"}
    answer: b
  - number: 20
    question: "N = 4 and R = 1. Ann saves a photo on her phone. No server fails. After the OK, the session that saved it must never read the old photo. Consider sticky sessions and W = 4. Which of these remedies is enough by itself?"
    choices: {a: both, b: only sticky sessions, c: "only W = 4", d: neither}
    answer: b
  - number: 21
    question: "Each device has its own session token, and a server waits until it has the writes in that token. On her phone, Ann changes a photo from a cat to a dog at web1. The other servers get it 700 ms later. What does the phone read at web2, 250 ms after the write?"
    choices: {a: the cat, b: "the dog, immediately", c: "the dog, after 450 ms"}
    answer: b
  - number: 22
    question: "The last write wins, by the clock of the replica that accepts it. The clock in Lima is 7 s fast, and the others are correct. In real time, Ann writes blue in Oslo at 10 s, Ben green in Lima at 14 s, and Cleo red in Rome at 16 s. Which value remains?"
    choices: {a: blue, b: green, c: red}
    answer: b
  - number: 23
    question: "A list holds bread. The last write wins. On two sides of a partition, Ann saves \"bread+milk\", and then Ben saves \"bread+jam\". Both get an OK, and all clocks are correct. What happens after the partition and a repair?"
    choices: {a: only bread and jam stay, b: one writer gets an error, c: all three items stay, d: only bread and milk stay}
    answer: b
  - number: 24
    question: "The last write wins, by the clock of the replica that accepts it. The clock in Oslo is 9 s fast, and the others are correct. In real time, Ann writes blue in Oslo at 10 s, Ben green in Lima at 14 s, and Cleo red in Rome at 16 s. Which value remains?"
    choices: {a: blue, b: green, c: red}
    answer: b
