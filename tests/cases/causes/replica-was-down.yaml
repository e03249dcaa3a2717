# says: c was down when the write arrived. 1 s You read only from replica c,
title: A read is stale because its replica was down during the write
script:
  - crash: c
  - write: {key: x, value: 1, at: a}
  - {restart: c, after: 1s}
  - read: {key: x, at: c}
expect: [{stale_reads: 1}]
