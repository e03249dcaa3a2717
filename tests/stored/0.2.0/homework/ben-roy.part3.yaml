student: Ben Roy
part: part3
seed: 2027
version: 0.2.0
answers:
  - number: 1
    question: "Lima's Lamport clock is 2. Oslo has sent Lima a message that carries the clock 1. Lima receives this message. What is Lima's clock afterwards?"
    choices: {a: "2", b: "3", c: "4", d: "5"}
    answer: b
  - number: 2
    question: "Event A is the latest event in Oslo, and its vector clock is [2 1 0]. Event B is the latest event in Rome, and its vector clock is [2 1 3]. How are the two events related?"
    choices: {a: A is before B, b: B is before A, c: they are concurrent}
    answer: a
  - number: 3
    question: "A store keeps concurrent values as siblings. Each message takes 1150 ms. Each client reads at its own replica and immediately writes there. Ann writes red at 0 ms, Ben green at 700 ms, and Cleo plum at 1400 ms. Which values remain in the end?"
    choices: {a: only plum, b: green and plum, c: all three}
    answer: b
  - number: 4
    question: "A counter (a CRDT) keeps one count for each replica. During a partition, two of its copies differ:\nIn Oslo: Oslo 6, Lima 2, Rome 6\nIn Lima: Oslo 5, Lima 6, Rome 8\nWhat is the counter's value after these copies are merged?"
    choices: {a: "14", b: "33", c: "18", d: "20"}
    answer: a
  - number: 5
    question: "A counter (a CRDT) starts at 20. Oslo and Lima are partitioned, except for the moments when they merge.\n1. The replicas merge.\n2. Ann adds 5 in Oslo.\n3. The replicas merge again.\n4. Ben adds 3 in Lima.\nWhat value does Lima hold now?"
    choices: {a: "25", b: "33", c: "23", d: "28"}
    answer: c
  - number: 6
    question: "A cart is a set with a book and a hat. An add wins over a concurrent remove. Oslo and Lima are partitioned, except when they merge.\n1. The replicas merge.\n2. Ben adds the hat again in Lima.\n3. Ann removes the hat in Oslo.\nWhat is in the cart after one more merge?"
    choices: {a: only the book, b: the book and the hat}
    answer: a
  - number: 7
    question: "N = 3, and any message may be slow. Clients change a balance by reading it and writing the new value. No change may be lost. Reads and writes use the same level. What is the lowest write level that is enough?"
    choices: {a: ONE, b: QUORUM, c: ALL, d: no level is enough}
    answer: b
  - number: 8
    question: "N = 5, and each read of a balance waits for 4 of the replicas. No read may miss an acknowledged write, however slow a message is. What is the lowest write level that is enough?"
    choices: {a: ONE, b: QUORUM, c: ALL}
    answer: c
  - number: 9
    question: "N = 5. A round trip from Oslo takes 40 ms to Lima, 360 ms to Rome, 180 ms to Bern and 100 ms to Cork. Ann writes in Oslo at ALL, and Oslo's own copy counts as one acknowledgement. How long does she wait for her OK?"
    choices: {a: "40 ms", b: "360 ms", c: "180 ms", d: "100 ms"}
    answer: c
  - number: 10
    question: "A counter is 20. Ann adds 1, without an idempotency key. Oslo counts it but is cut off, so she gets a timeout. The partition ends, but no repair has run yet. Her retry goes to Lima, and only that replica checks for a duplicate. What is the counter once all replicas agree?"
    choices: {a: "21", b: "22"}
    answer: a
  - number: 11
    question: "A counter is 10. Ann adds 2, without an idempotency key. Her app sends every attempt to Oslo.\nAttempt 1: the answer is lost.\nAttempt 2: the answer is lost.\nAttempt 3: she gets an OK.\nWhat is the counter now?"
    choices: {a: "12", b: "14", c: "16"}
    answer: c
  - number: 12
    question: "The price is 10, and the last write wins. Ann writes 14 in Oslo, without an idempotency key, but the answer is lost. Then Ben writes 20 in Oslo. After that, Ann's app retries there and gets an OK. What is the price in the end?"
    choices: {a: "14", b: "20"}
    answer: a
  - number: 13
    question: "A counter is 80. Ann adds 2, without an idempotency key. Her app sends every attempt to Oslo.\nAttempt 1: the answer is lost.\nAttempt 2: the answer is lost.\nAttempt 3: she gets an OK.\nWhat is the counter now?"
    choices: {a: "82", b: "84", c: "86"}
    answer: c
  - number: 14
    question: "Only Oslo has a new write. In each exchange, two replicas send each other their data.\n1. Cork and Bern\n2. Bern and Lima\n3. Oslo and Cork\n4. Cork and Rome\nWhich of Lima and Rome have the write after these exchanges?"
    choices: {a: both, b: only Lima, c: only Rome, d: neither}
    answer: b
  - number: 15
    question: "The keys k1 to k8 are the leaves of a binary Merkle tree, from left to right. Two replicas differ only in k1 and k8. They compare the root first, and then both children of each node that differs, down to the leaves. How many hashes do they compare?"
    choices: {a: "11", b: "13", c: "15", d: "17"}
    answer: c
  - number: 16
    question: "Writes spread only by anti-entropy, which never stops. While Lima is down, Ann writes rain in Oslo with W = 1. Oslo is destroyed once Rome has the write, and then Lima restarts. How many of the three remaining replicas hold rain in the end?"
    choices: {a: "3", b: "2", c: "0"}
    answer: c
  - number: 17
    question: "The price is 17. An empty cache with leases is filled from a standby that is far behind.\n1. Ann commits 20 and deletes the cache entry.\n2. Ben misses the cache and loads the price.\n3. Ben's fill arrives at the cache.\nWhat does the cache hold now?"
    choices: {a: nothing, b: "17", c: "20"}
    answer: a
  - number: 18
    question: "After each commit, the writer deletes the cache entry. Ann commits 12, and then Ben commits 18. Ben's message reaches the cache first, and Ann's second. Then Cleo reads through the cache, which loads from the primary on a miss. What does she get?"
    choices: {a: "12", b: "18"}
    answer: b
  - number: 19
    question: "A cache has a TTL of 6 s, and it is filled from a standby that is 4 s behind. At 0 s, Ann changes the price from 10 to 12 and deletes the cache entry. The only reads are Ben's at 1 s, Cleo's at 5 s and Dora's at 6 s. Which of Cleo and Dora get the new price?"
    choices: {a: both, b: only Dora, c: neither}
    answer: c
  - number: 20
    question: "After each commit, the writer deletes the cache entry. Ann commits 20, and then Ben commits 15. Ann's message reaches the cache first, and Ben's second. Then Cleo reads through the cache, which loads from the primary on a miss. What does she get?"
    choices: {a: "20", b: "15"}
    answer: b
  - number: 21
    question: "N = 2. On a ring of 360°, ber is at 0°, par at 72°, ams at 144°, rom at 216° and lis at 288°. A new key, \"title\", hashes to 79°. Which replicas own it?"
    choices: {a: ber and par, b: par and ams, c: ams and rom, d: rom and lis, e: lis and ber}
    answer: c
  - number: 22
    question: "N = 2. On a ring of 360°, lis is at 0°, ber at 90°, ams at 180° and par at 270°. The key \"name\" is at 130°, and \"price\" is at 313°. A new replica, rom, joins at 225°. Which of these two keys does rom get?"
    choices: {a: both, b: "only \"name\"", c: "only \"price\"", d: neither}
    answer: c
  - number: 23
    question: "A key has 2 copies in Europe and 3 in America, and a partition separates the two data centres. Ann writes in Europe and waits for a majority of all copies. Then Ben reads in America and waits for a local quorum. Whose request succeeds?"
    choices: {a: both, b: neither, c: "only Ann's", d: "only Ben's"}
    answer: c
  - number: 24
    question: "N = 2. On a ring of 360°, lis is at 0°, ber at 72°, par at 144°, rom at 216° and ams at 288°. A new key, \"title\", hashes to 310°. Which replicas own it?"
    choices: {a: lis and ber, b: ber and par, c: par and rom, d: rom and ams, e: ams and lis}
    answer: c
