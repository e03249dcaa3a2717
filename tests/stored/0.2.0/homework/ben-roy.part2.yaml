student: Ben Roy
part: part2
seed: 2027
version: 0.2.0
answers:
  - number: 1
    question: "A write is on the standbys' disks within 1 ms. db2 needs 700 ms to apply it, and db3 needs 300 ms. The primary acknowledges Ann's write when db3 has applied it. 250 ms after her OK, Ben reads at db2 and Cleo at db3. Who sees her write?"
    choices: {a: both, b: neither, c: only Ben, d: only Cleo}
    answer: b
  - number: 2
    question: "Three standbys always apply a write after 200, 300 and 600 ms. Ann reads at any of them, 450 ms after her OK. What is the smallest number of standbys that must apply her write before the OK, so that she is sure to see it?"
    choices: {a: "1", b: "2", c: "3"}
    answer: c
  - number: 3
    question: "Three standbys always apply a write after 100, 300 and 500 ms. Ann reads at any of them, 250 ms after her OK. What is the smallest number of standbys that must apply her write before the OK, so that she is sure to see it?"
    choices: {a: "1", b: "2", c: "3"}
    answer: b
  - number: 4
    question: "A score is 30. Ben writes 31, and then Ann writes 32. After both OKs, Ben reads 31, then 32, and then 32. Which guarantee does this break for Ben?"
    choices: {a: both, b: only read-your-writes, c: only monotonic reads, d: neither}
    answer: b
  - number: 5
    question: "A score is 0. Ben writes 10, Ann writes 20, and Ann writes 30. Then Ben reads 30. His session guarantees only read-your-writes, and his next read may go to any replica. Can it return 20?"
    choices: {a: "yes", b: "no"}
    answer: b
  - number: 6
    question: "A score is 50. Ann writes 51, and then Ben writes 52. After both OKs, Ben reads 52, then 51, and then 52. Which guarantee does this break for Ben?"
    choices: {a: both, b: only read-your-writes, c: only monotonic reads, d: neither}
    answer: b
  - number: 7
    question: "N = 5, W = 4 and R = 2. In a partition, Ann's change from 10 to 12 has reached only Oslo, Lima and Rome, and it has timed out. The partition ends, and no repair runs. Ben reads at any replica. What can his read return?"
    choices: {a: only 12, b: "10 or 12", c: only 10}
    answer: a
  - number: 8
    question: "N = 4, W = 2 and R = 3. A read changes no replica. Ann's change from 10 to 12 has reached only Oslo when Cleo reads 12. After that, Ben reads at any replica. What can his read return?"
    choices: {a: only 12, b: "10 or 12"}
    answer: a
  - number: 9
    question: "N = 4, W = 1 and R = 2. A partition separates Oslo, Lima and Rome from Bern. Ann writes in Oslo. After her OK, Ben reads in Bern, and then writes there. What does the store give up in this run, in the sense of CAP?"
    choices: {a: nothing, b: only availability, c: both, d: only consistency}
    answer: c
  - number: 10
    question: "N = 4 and R = 1, and nothing fails. From Oslo, a message takes 70 ms to Lima, 50 ms to Pune and 150 ms to Perth, and the same to return. W is just high enough that no read can miss an acknowledged write. How long does a write in Oslo take?"
    choices: {a: "140 ms", b: "70 ms", c: "300 ms", d: "150 ms", e: "100 ms"}
    answer: c
  - number: 11
    question: "N = 5, W = 3 and R = 2. A partition separates Oslo, Lima, Rome and Bern from Cork. Ann writes in Oslo. After her OK, Ben reads in Cork, and then writes there. What does the store give up in this run, in the sense of CAP?"
    choices: {a: nothing, b: both, c: only consistency, d: only availability}
    answer: b
  - number: 12
    question: "At first x is 0. Ann writes 3, and the others read as the bars show. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: sequential, c: neither}
    answer: a
  - number: 13
    question: "Ann writes x = 1, and then Ben writes x = 7. Cleo and Dan read as the bars show. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: sequential, c: causal}
    answer: a
  - number: 14
    question: "At first x and y are 0. Ann writes x = 4, Ben writes y = 5, and the bars show all reads. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: sequential, c: causal, d: PRAM}
    answer: a
  - number: 15
    question: "The primary holds \"none\", and replicates in 50 ms. At intervals of 400 ms:\n1. The link to redis3 fails.\n2. Ann writes tea.\n3. Ann writes milk.\n4. The link to redis2 fails.\nThen the primary crashes, and the most up-to-date replica takes over. Which value does the new primary hold?"
    choices: {a: none, b: tea, c: milk}
    answer: b
  - number: 16
    question: "A Redis primary has 4 replicas. With WAIT, Ann waits until some of them have her write. Right after that, any 4 of the 5 machines may be destroyed. What is the smallest number of replicas that she must wait for, so that a copy survives?"
    choices: {a: "1", b: "2", c: "3", d: "4"}
    answer: c
  - number: 17
    question: "A Redis primary has 3 replicas. With WAIT, Ann waits until some of them have her write. Right after that, any 2 of the 4 machines may be destroyed. What is the smallest number of replicas that she must wait for, so that a copy survives?"
    choices: {a: "1", b: "2", c: "3"}
    answer: b
  - number: 18
    question: "Cassandra has N = 3 and read repair, and keeps hints for the first 80 s of an outage. Rome has been down for 40 s when Ann changes \"none\" to tea at QUORUM. Rome restarts. Ben reads there at ONE before any hint can arrive, and again at ONE when no hint is pending. What does he get?"
    choices: {a: none both times, b: tea both times, c: "tea, then none", d: "none, then tea"}
    answer: c
  - number: 19
    question: "Cassandra has N = 3 and read repair, and keeps hints for the first 80 s of an outage. Rome has been down for 120 s when Ann changes \"none\" to jam at QUORUM. Rome restarts. Ben reads there at ONE before any hint can arrive, and again at ONE when no hint is pending. What does he get?"
    choices: {a: "none, then jam", b: "jam, then none", c: jam both times, d: none both times}
    answer: c
  - number: 20
    question: "A key lives in Oslo, Rome and Lima. Ann writes tea in Oslo with W = 3, and no stand-in is used. After her OK all three are up, and no hint has arrived. Any message may be slow. What is the smallest R with which a read from these three is sure to find the tea?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3"}
    answer: b
  - number: 21
    question: "A key lives in Oslo, Rome and Lima. Ann writes jam in Oslo with W = 3, and no stand-in is used. After her OK all three are up, and no hint has arrived. Any message may be slow. What is the smallest R with which a read from these three is sure to find the jam?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3"}
    answer: b
  - number: 22
    question: "A key lives in Oslo, Rome and Lima. Ann writes tea in Oslo with W = 2, while stand-ins replace Rome and Lima. After her OK all three are up, and no hint has arrived. Any message may be slow. What is the smallest R with which a read from these three is sure to find the tea?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3"}
    answer: c
  - number: 23
    question: "Each of 5 replicas checks only its own copy. A partition separates Oslo from Lima, Rome, Bern and Cork. Much later, Ann in Oslo and Ben in Lima each book the free seat with a conditional write. Who gets an OK?"
    choices: {a: both, b: only Ann, c: only Ben, d: neither}
    answer: b
  - number: 24
    question: "5 replicas keep one log by consensus, and Oslo leads. A partition separates Oslo from Lima, Rome, Bern and Cork. Much later, Ben tries to book the free seat in Lima. Then Ann reads in Oslo, which lets any replica of its side answer from its own copy. What does she get?"
    choices: {a: an error, b: "free, which is stale", c: "free, which is current"}
    answer: c
