# Each read waits until the write before it has ended, and only a lost message takes as long as a timeout.
title: PostgreSQL and a lost answer
system: postgres
cluster: {replicas: [db1]}
clients:
  - {name: retrier, timeout: 5s, on_timeout: retry}
  - {name: quitter, timeout: 5s, on_timeout: give_up}
  - {name: reader, timeout: 60s}
script:
  # The repeated insert meets its own row.
  - drop_answer: retrier
  - write: {by: retrier, key: order, value: mine, if_absent: true}
  - {until: settled, after: 6s}
  - read: {by: reader, key: order}
  # The client times out, although its row is there.
  - drop_answer: quitter
  - write: {by: quitter, key: invoice, value: mine, if_absent: true}
  - {until: settled, after: 6s}
  - read: {by: reader, key: invoice}
  # After a lost request, the repeated insert succeeds.
  - drop_request: retrier
  - write: {by: retrier, key: parcel, value: mine, if_absent: true}
  - {until: settled, after: 6s}
  - read: {by: reader, key: parcel}
