# Each read waits until the write before it has ended, and only a lost message takes as long as a timeout.
title: Redis and a lost answer
system: redis
cluster: {replicas: 1}
clients:
  - {name: retrier, timeout: 5s, on_timeout: retry}
  - {name: quitter, timeout: 5s, on_timeout: give_up}
  - {name: reader, timeout: 60s}
data: {likes: {counter: 10}, views: {counter: 10}, stars: {counter: 10}}
script:
  # The repeated SET NX is refused because of its own first attempt.
  - drop_answer: retrier
  - write: {by: retrier, key: claim, value: mine, if_absent: true}
  - {until: settled, after: 6s}
  - read: {by: reader, key: claim}
  # The repeated increment counts twice.
  - drop_answer: retrier
  - increment: {by: retrier, key: likes}
  - {until: settled, after: 6s}
  - read: {by: reader, key: likes}
  # The client times out, although it has the lock.
  - drop_answer: quitter
  - write: {by: quitter, key: lock, value: mine, if_absent: true}
  - {until: settled, after: 6s}
  - read: {by: reader, key: lock}
  # The client times out, although its increment counts.
  - drop_answer: quitter
  - increment: {by: quitter, key: views}
  - {until: settled, after: 6s}
  - read: {by: reader, key: views}
  # After a lost request, the repeated increment counts once.
  - drop_request: retrier
  - increment: {by: retrier, key: stars}
  - {until: settled, after: 6s}
  - read: {by: reader, key: stars}
