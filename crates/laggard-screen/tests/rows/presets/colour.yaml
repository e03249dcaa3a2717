# `favourite_colour` of the tests in Rust.
title: Favourite colour
seed: 42
cluster:
  replicas: [ams, lon, nyc]
  replication: {leaderless: {n: all, timeout: 30s, anti_entropy: {every: 3s}}}
network: {latency: 2s}
data: {user123: blue}
