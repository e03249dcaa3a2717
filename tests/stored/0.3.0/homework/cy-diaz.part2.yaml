student: Cy Diaz
part: part2
seed: 2027
version: 0.3.0
answers:
  - number: 1
    question: "A write is on the standbys' disks within 1 ms. db2 needs 700 ms to apply it, and db3 needs 800 ms. The primary acknowledges Ann's write when db2 has applied it. 50 ms after her OK, Ben reads at db2 and Cleo at db3. Who sees her write?"
    choices: {a: both, b: neither, c: only Ben, d: only Cleo}
    answer: b
  - number: 2
    question: "Three standbys always apply a write after 200, 400 and 500 ms. Ann reads at any of them, 350 ms after her OK. What is the smallest number of standbys that must apply her write before the OK, so that she is sure to see it?"
    choices: {a: "1", b: "2", c: "3"}
    answer: b
  - number: 3
    question: "A score is 70. Ben writes 71, and then Ann writes 72. After both OKs, Ben reads 72, then 71, and then 72. Which guarantee does this break for Ben?"
    choices: {a: both, b: only read-your-writes, c: only monotonic reads, d: neither}
    answer: b
  - number: 4
    question: "A score is 0. Ben writes 10, Ann writes 20, and Ann writes 30. Then Ben reads 30. His session guarantees only read-your-writes, and his next read may go to any replica. Can it return 10?"
    choices: {a: "yes", b: "no"}
    answer: b
  - number: 5
    question: "N = 4, W = 4 and R = 2. In a partition, Ann's change from 10 to 12 has reached only Oslo and Lima, and it has timed out. The partition ends, and no repair runs. Ben reads at any replica. What can his read return?"
    choices: {a: only 12, b: "10 or 12", c: only 10}
    answer: b
  - number: 6
    question: "N = 3, W = 2 and R = 2. Before a read returns, it copies its result to the R replicas that answered it. Ann's change from 10 to 12 has reached only Oslo when Cleo reads 12. After that, Ben reads at any replica. What can his read return?"
    choices: {a: only 12, b: "10 or 12"}
    answer: b
  - number: 7
    question: "N = 5, W = 3 and R = 3. In a partition, Ann's change from 10 to 12 has reached only Oslo and Lima, and it has timed out. The partition ends, and no repair runs. Ben reads at any replica. What can his read return?"
    choices: {a: only 12, b: "10 or 12", c: only 10}
    answer: b
  - number: 8
    question: "N = 3, W = 2 and R = 1. A partition separates Oslo and Lima from Rome. Ann writes in Oslo. After her OK, Ben reads in Rome, and then writes there. What does the store give up in this run, in the sense of CAP?"
    choices: {a: nothing, b: only consistency, c: only availability, d: both}
    answer: b
  - number: 9
    question: "N = 4 and R = 2, and nothing fails. From Oslo, a message takes 110 ms to Lima, 20 ms to Pune and 130 ms to Perth, and the same to return. W is just high enough that no read can miss an acknowledged write. How long does a write in Oslo take?"
    choices: {a: "260 ms", b: "40 ms", c: "130 ms", d: "110 ms", e: "220 ms"}
    answer: b
  - number: 10
    question: "N = 4, W = 2 and R = 3. A partition separates Oslo, Lima and Rome from Bern. Ann writes in Oslo. After her OK, Ben reads in Bern, and then writes there. What does the store give up in this run, in the sense of CAP?"
    choices: {a: only availability, b: nothing, c: only consistency, d: both}
    answer: b
  - number: 11
    question: "At first x is 0. Ann writes 7, and the others read as the bars show. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: sequential, c: neither}
    answer: b
  - number: 12
    question: "Ann writes x = 2, and then Ben writes x = 7. Cleo and Dan read as the bars show. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: sequential, c: causal}
    answer: b
  - number: 13
    question: "At first x and y are 0. Ann writes x = 2, Ben writes y = 7, and the bars show all reads. What is the strongest of these models that the history satisfies?"
    choices: {a: linearizable, b: sequential, c: causal, d: PRAM}
    answer: b
  - number: 14
    question: "The primary holds \"none\", and replicates in 50 ms. At intervals of 400 ms:\n1. The link to redis2 fails.\n2. The link to redis3 fails.\n3. Ann writes rice.\n4. Ann writes jam.\nThen the primary crashes, and the most up-to-date replica takes over. Which value does the new primary hold?"
    choices: {a: none, b: jam, c: rice}
    answer: b
  - number: 15
    question: "A Redis primary has 3 replicas. With WAIT, Ann waits until some of them have her write. Right after that, any 1 of the 4 machines may be destroyed. What is the smallest number of replicas that she must wait for, so that a copy survives?"
    choices: {a: "1", b: "2", c: "3"}
    answer: b
  - number: 16
    question: "A Redis primary has 3 replicas. With WAIT, Ann waits until some of them have her write. Right after that, any 3 of the 4 machines may be destroyed. What is the smallest number of replicas that she must wait for, so that a copy survives?"
    choices: {a: "1", b: "2", c: "3"}
    answer: b
  - number: 17
    question: "Cassandra has N = 3 and read repair, and keeps hints for the first 70 s of an outage. Rome has been down for 120 s when Ann changes \"none\" to rice at QUORUM. Rome restarts. Ben reads there at ONE before any hint can arrive, and again at ONE when no hint is pending. What does he get?"
    choices: {a: "rice, then none", b: rice both times, c: none both times, d: "none, then rice"}
    answer: b
  - number: 18
    question: "Cassandra has N = 3 and read repair, and keeps hints for the first 60 s of an outage. Rome has been down for 130 s when Ann changes \"none\" to rice at QUORUM. Rome restarts. Ben reads there at QUORUM before any hint can arrive, and again at ONE when no hint is pending. What does he get?"
    choices: {a: none both times, b: "none, then rice", c: rice both times, d: "rice, then none"}
    answer: b
  - number: 19
    question: "Cassandra has N = 3 and read repair, and keeps hints for the first 70 s of an outage. Rome has been down for 120 s when Ann changes \"none\" to tea at QUORUM. Rome restarts. Ben reads there at QUORUM before any hint can arrive, and again at ONE when no hint is pending. What does he get?"
    choices: {a: "tea, then none", b: "none, then tea", c: tea both times, d: none both times}
    answer: b
  - number: 20
    question: "A key lives in Oslo, Rome and Lima. Ann writes tea in Oslo with W = 3, and no stand-in is used. After her OK all three are up, and no hint has arrived. Any message may be slow. What is the smallest R with which a read from these three is sure to find the tea?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3"}
    answer: b
  - number: 21
    question: "A key lives in Oslo, Rome and Lima. Ann writes tea in Oslo with W = 3, while stand-ins replace Rome and Lima. After her OK all three are up, and no hint has arrived. Any message may be slow. What is the smallest R with which a read from these three is sure to find the tea?"
    choices: {a: "R = 1", b: "R = 2", c: "R = 3"}
    answer: b
  - number: 22
    question: "Each of 3 replicas checks only its own copy. A partition separates Oslo and Lima from Rome. Much later, Ann in Oslo and Ben in Rome each book the free seat with a conditional write. Who gets an OK?"
    choices: {a: both, b: only Ann, c: only Ben, d: neither}
    answer: b
  - number: 23
    question: "4 replicas keep one log by consensus, and Oslo leads. A partition separates Oslo and Lima from Rome and Bern. Much later, Ben tries to book the free seat in Rome. Then Ann reads in Oslo, which first asks a majority whether it still leads. What does she get?"
    choices: {a: an error, b: "free, which is stale", c: "free, which is current"}
    answer: b
  - number: 24
    question: "The 4 replicas keep one log by consensus, and Oslo leads. A partition separates Oslo from Lima, Rome and Bern. Much later, Ann in Oslo and Ben in Lima each book the free seat with a conditional write. Who gets an OK?"
    choices: {a: both, b: only Ann, c: only Ben, d: neither}
    answer: b
