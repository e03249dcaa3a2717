0.1.0-b3cac85bc/#mariadb-zero-lag:
  now: operations 2, failed 0, stale 1, converged false, answers 1be6898b
  changelog: MariaDB asks for commits by position
0.1.0-b3cac85bc/mariadb-behind.yaml:
  now: operations 2, failed 0, stale 1, converged false, answers 1be6898b
  changelog: MariaDB asks for commits by position
0.1.0-b3cac85bc/patroni-quorum.yaml:
  now: operations 3, failed 1, stale 0, converged false, answers 1291f149
  changelog: Patroni's quorum mode
