student: Cy Diaz
part: part3
seed: 2027
version: 0.3.0
answers:
  - number: 1
    question: "These vector clocks list Oslo, Lima and Rome, in that order. Lima's clock is [2 4 4]. Lima now receives a message from Oslo that carries [4 3 0]. What is Lima's clock afterwards?"
    choices: {a: "[4 5 4]", b: "[4 4 4]", c: "[4 4 0]", d: "[4 5 0]"}
    answer: b
  - number: 2
    question: "Event A is the latest event in Rome, and its vector clock is [0 0 1]. Event B is the latest event in Oslo, and its vector clock is [3 1 1]. How are the two events related?"
    choices: {a: A is before B, b: B is before A, c: they are concurrent}
    answer: b
  - number: 3
    question: "A store keeps concurrent values as siblings. Each message takes 850 ms. Each client reads at its own replica and immediately writes there. Ann writes red at 0 ms, Ben green at 400 ms, and Cleo plum at 700 ms. Which values remain in the end?"
    choices: {a: only plum, b: green and plum, c: all three}
    answer: b
  - number: 4
    question: "A counter (a CRDT) keeps one count for each replica. During a partition, two of its copies differ:\nIn Oslo: Oslo 7, Lima 6, Rome 5\nIn Lima: Oslo 6, Lima 11, Rome 10\nWhat is the counter's value after these copies are merged?"
    choices: {a: "18", b: "40", c: "33", d: "28"}
    answer: b
  - number: 5
    question: "A counter (a CRDT) starts at 10. Oslo and Lima are partitioned, except for the moments when they merge.\n1. The replicas merge.\n2. Ben adds 1 in Lima.\n3. The replicas merge again.\n4. Ann adds 5 in Oslo.\nWhat value does Lima hold now?"
    choices: {a: "15", b: "16", c: "11", d: "21"}
    answer: b
  - number: 6
    question: "A cart is a set with a book and a hat. An add wins over a concurrent remove. Oslo and Lima are partitioned, except when they merge.\n1. Ben adds the hat again in Lima.\n2. The replicas merge.\n3. Ann removes the hat in Oslo.\nWhat is in the cart after one more merge?"
    choices: {a: only the book, b: the book and the hat}
    answer: b
  - number: 7
    question: "Oslo and Lima hold the note \"hello\". A tombstone is dropped 8 s after its delete. A partition begins, and Ann immediately deletes the note in Oslo. The partition ends after 9 s, and the replicas merge. What do they hold then?"
    choices: {a: "the note, only in Lima", b: no note, c: "the note, in both"}
    answer: b
  - number: 8
    question: "N = 3, and any message may be slow. A read of a balance must never miss an acknowledged write. Reads must be fast, so they always use ONE. What is the lowest write level that is enough?"
    choices: {a: ONE, b: QUORUM, c: ALL, d: no level is enough}
    answer: b
  - number: 9
    question: "N = 5, and each read of a balance waits for 2 of the replicas. No read may miss an acknowledged write, however slow a message is. What is the lowest write level that is enough?"
    choices: {a: ONE, b: QUORUM, c: ALL}
    answer: b
  - number: 10
    question: "N = 5. A round trip from Oslo takes 220 ms to Lima, 60 ms to Rome, 380 ms to Bern and 80 ms to Cork. Ann writes in Oslo at QUORUM, and Oslo's own copy counts as one acknowledgement. How long does she wait for her OK?"
    choices: {a: "220 ms", b: "60 ms", c: "380 ms", d: "80 ms"}
    answer: b
  - number: 11
    question: "N = 3, and each read of a balance waits for 2 of the replicas. No read may miss an acknowledged write, however slow a message is. What is the lowest write level that is enough?"
    choices: {a: ONE, b: QUORUM, c: ALL}
    answer: b
  - number: 12
    question: "A counter is 10. Ann adds 3, with an idempotency key. Oslo counts it but is cut off, so she gets a timeout. The partition ends, and a repair spreads Oslo's data. Her retry goes to Rome, and only that replica checks for a duplicate. What is the counter once all replicas agree?"
    choices: {a: "13", b: "16"}
    answer: b
  - number: 13
    question: "A counter is 60. Ann adds 2, with an idempotency key. Her app sends every attempt to Oslo.\nAttempt 1: the answer is lost.\nAttempt 2: the request is lost.\nAttempt 3: she gets an OK.\nWhat is the counter now?"
    choices: {a: "62", b: "64", c: "66"}
    answer: b
  - number: 14
    question: "The price is 10, and the last write wins. Ann writes 14 in Oslo, with an idempotency key, but the answer is lost. Then Ben writes 17 in Oslo. After that, Ann's app retries there and gets an OK. What is the price in the end?"
    choices: {a: "14", b: "17"}
    answer: b
  - number: 15
    question: "Only Oslo has a new write. In each exchange, two replicas send each other their data.\n1. Lima and Rome\n2. Bern and Lima\n3. Bern and Cork\n4. Oslo and Bern\nWhich of Rome and Cork have the write after these exchanges?"
    choices: {a: both, b: only Rome, c: only Cork, d: neither}
    answer: b
  - number: 16
    question: "The keys k1 to k8 are the leaves of a binary Merkle tree, from left to right. Two replicas differ only in k1 and k5. They compare the root first, and then both children of each node that differs, down to the leaves. How many hashes do they compare?"
    choices: {a: "5", b: "7", c: "9", d: "11"}
    answer: b
  - number: 17
    question: "Writes spread only by anti-entropy, which never stops. While Rome is down, Ann writes rain in Oslo with W = 1. Oslo is destroyed once Lima has the write, and then Rome restarts. How many of the three remaining replicas hold rain in the end?"
    choices: {a: "3", b: "2", c: "0"}
    answer: b
  - number: 18
    question: "The price is 16. An empty cache without leases is filled from the primary.\n1. Ann commits 22 and deletes the cache entry.\n2. Ben misses the cache and loads the price.\n3. Ben's fill arrives at the cache.\nWhat does the cache hold now?"
    choices: {a: nothing, b: "16", c: "22"}
    answer: b
  - number: 19
    question: "After each commit, the writer puts its new price into the cache. Ann commits 14, and then Ben commits 12. Ben's message reaches the cache first, and Ann's second. Then Cleo reads through the cache, which loads from the primary on a miss. What does she get?"
    choices: {a: "14", b: "12"}
    answer: b
  - number: 20
    question: "A cache has a TTL of 4 s, and it is filled from a standby that is 3 s behind. At 0 s, Ann changes the price from 10 to 12 and deletes the cache entry. The only reads are Ben's at 1 s, Cleo's at 6 s and Dora's at 11 s. Which of Cleo and Dora get the new price?"
    choices: {a: both, b: only Dora, c: neither}
    answer: b
  - number: 21
    question: "The price is 11. An empty cache without leases is filled from the primary.\n1. Ben misses the cache and loads the price.\n2. Ben's fill arrives at the cache.\n3. Ann commits 25 and deletes the cache entry.\nWhat does the cache hold now?"
    choices: {a: nothing, b: "11", c: "25"}
    answer: b
  - number: 22
    question: "N = 3. On a ring of 360°, rom is at 0°, par at 72°, lis at 144°, ber at 216° and ams at 288°. A new key, \"title\", hashes to 43°. Which replicas own it?"
    choices: {a: "rom, par and lis", b: "par, lis and ber", c: "lis, ber and ams", d: "ber, ams and rom", e: "ams, rom and par"}
    answer: b
  - number: 23
    question: "N = 2. On a ring of 360°, ams is at 0°, lis at 90°, par at 180° and ber at 270°. The key \"cart\" is at 32°, and \"city\" is at 349°. A new replica, rom, joins at 45°. Which of these two keys does rom get?"
    choices: {a: both, b: "only \"cart\"", c: "only \"city\"", d: neither}
    answer: b
  - number: 24
    question: "A key has 2 copies in Europe and 2 in America, and a partition separates the two data centres. Ann writes in Europe and waits for a majority of all copies. Then Ben reads in America and waits for a majority of all copies. Whose request succeeds?"
    choices: {a: both, b: neither, c: "only Ann's", d: "only Ben's"}
    answer: b
