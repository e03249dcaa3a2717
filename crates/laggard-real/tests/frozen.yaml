# The test kills the tool during the pause.
title: A frozen standby
system: postgres
cluster:
  replicas: [db1, db2]
script:
  - freeze: db2
  - pause: 5m
