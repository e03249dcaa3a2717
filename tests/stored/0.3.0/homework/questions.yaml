caches:
  file: 5e16b44b34e7a84a
  problems:
  - f7d82f4a70e0fce1 What does the cache hold?
  - 1b0b07a56c535d25 Two writers and a cache
  - 3203c010d1781e97 How long does the old price stay?
cap:
  file: 0447106bd97edc27
  problems:
  - 0a918bee28f86193 What does the store give up?
  - 78ef515daf5de0e9 The cost without a partition
cassandra:
  file: 2a9ffcb8f0f2bbfd
  problems:
  - 4248aeb60fd81c7b A node comes back
clocks:
  file: a8461a2331208c05
  problems:
  - 59647307e21e5b6a The next Lamport clock
  - 1ab864bc35dbccab The next vector clock
  - 94b7709c7bf29092 Before, after or concurrent?
  - a29c9718cc7fdc96 Which values remain?
conflicts:
  file: def112f931b4f886
  problems:
  - 318aa41ff9ab6783 Whose write wins?
  - 48fbc4691f667c9a Two changes to one list
consensus:
  file: 5d62de1c3031ac05
  problems:
  - aedf77d3d0fd20f1 Who gets the seat?
  - aa361ed4c3fc9dc3 A read during a partition
copies:
  file: d820d8088e3aad40
  problems:
  - 7ebe9a8a2ee02182 Which side can write?
  - 94b694a1bc125ca5 Copies for a quorum
  - c7be6953c612f64d How often does it work?
  - 02fa11212bd32d0f More copies, fresher reads?
dynamo:
  file: 1dcb6d7a5148b0c1
  problems:
  - 2e5708c2c135f8c2 The smallest R, with or without stand-ins
gossip:
  file: 54847b05fb9ab81a
  problems:
  - b9b9789d4ef0eda4 Who has the news?
  - 1ef1bb57aa223eed Compare two Merkle trees
  - fb1b78c08f2713e9 Who catches up?
histories:
  file: 6e13869217e08efd
  problems:
  - e53737b40cf33c15 A history of one key
  - aca2f5d9d6b53f81 A history of two writers
  - 3a8e95c41b47676e A history of two keys
lag:
  file: 69db7816eecca10e
  problems:
  - c0b8be215ff3b9f8 The time to consistency
  - 07aa949859b4da28 How long must a reader wait?
  - 5dfd70bc1c1b10ec The chance of a stale read
levels:
  file: c56703da3543c9ca
  problems:
  - c6fb578b7afcccd9 Which level suits the data?
  - baf0d9bfd0577ca6 The lowest level for writes
  - bc525e5ade48aefd The cost of a level
merging:
  file: ec69fff83ca76a30
  problems:
  - 22949d4e4d424b92 Merge two counters
  - c40f26cec895d643 Counters that merge
  - 96007be591610a9e An add and a remove
  - 9f0f0cbddac89134 Does the note come back?
monotonic:
  file: e1f3cf83b47388ca
  problems:
  - 0aed9af8574696b2 Which guarantee is broken?
  - df5773ef50c4cdc6 What does the guarantee allow?
quorum:
  file: 9745830b98b7d9a1
  problems:
  - b1b146489bc8cee0 What can the read return?
  - ef4aea923e5e1002 The smallest safe R
  - 6d2ebbb9542e08b6 Read, add, write
read-replicas:
  file: e888218a6138615c
  problems:
  - b2f1100a2930c4b6 Received or applied?
  - 2b995efd75e2a555 How many standbys to wait for
redis:
  file: 926ee124d9e93476
  problems:
  - b84b2d9061df2767 What survives the failover?
  - 1fc0a8420b36b6f5 How many replicas must have it?
replicas:
  file: a8957c69b28aa8f1
  problems:
  - 30ffda430d77de38 Who has the write in the end?
  - 6566944bd4d74357 Two readers
retries:
  file: 8e18b0b530e7b3f6
  problems:
  - 7c94d9f51a1f15f9 How often does it count?
  - 91a242766503f75a Three attempts
  - 3a9e75701b695273 A late retry
ring:
  file: 0a6375f14fe2e06a
  problems:
  - 7e665ead9c3885b6 Where does the key live?
  - 0ddd88f0339be07c Which keys move?
  - e2de0ccd5af56b01 Local quorums
sessions:
  file: 26d161317317816d
  problems:
  - f93bd742ac9e5d3f Which remedies are enough?
  - abcbbec1c0055c4d What does the token do?
timeouts:
  file: 53cf6bad54773711
  problems:
  - a9339f0574bcadb7 After a timeout
  - b5cc4ad0ddb8a249 Can a read go back?
why:
  file: e6a3510735869ffd
  problems:
  - dba489843577f2b6 Enough replicas
