title: A wait for a time ends at that time, although nothing happens then
script:
  - {until: {elapsed: 1234ms}, claim: {elapsed: {at_most: 1234ms}}}
  - {until: {any: [{stale_reads: 1}, {elapsed: 2500ms}]}, claim: {elapsed: {at_most: 2500ms}}}
