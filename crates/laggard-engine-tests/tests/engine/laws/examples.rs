//! The clusters of the hand-written runs that show where a law ends. Every link takes 80 ms, the
//! replicas are called `a`, `b` and so on, and the only key is `x`.

use laggard_testkit::Cluster;

/// Starts the cluster of a preset that lacks only its title and its seed.
pub(crate) fn example(preset: &str) -> Cluster {
    Cluster::new(&format!("title: An example\nseed: 5\n{preset}"))
}

/// Starts three empty leaderless replicas. They repair nothing unless `rules` say so.
pub(crate) fn three_empty(rules: &str) -> Cluster {
    example(&format!(
        "cluster: {{replication: {{leaderless: {{{rules}}}}}}}"
    ))
}

/// Works like [`three_empty`], but every replica holds `old`.
pub(crate) fn three_holding_old(rules: &str) -> Cluster {
    example(&format!(
        "data: {{x: old}}\ncluster: {{replication: {{leaderless: {{{rules}}}}}}}"
    ))
}

/// Starts two zones of three replicas, which all hold `old`. The clock of `a` is `skew` ahead.
pub(crate) fn east_and_west(skew: &str) -> Cluster {
    example(&format!(
        "data: {{x: old}}
cluster:
  replicas:
    - {{name: a, zone: east, clock: {{skew: {skew}}}}}
    - {{name: b, zone: east}}
    - {{name: c, zone: east}}
    - {{name: d, zone: west}}
    - {{name: e, zone: west}}
    - {{name: f, zone: west}}
  replication: {{leaderless: {{n: {{east: 3, west: 3}}}}}}"
    ))
}
