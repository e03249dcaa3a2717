//! The laws of the simulation, checked on random clusters under random faults.
//!
//! # Running the laws
//!
//! The seed is fixed, so every run checks the same cases, but a law must hold with any other seed
//! too. A failure prints the input after shrinking, and the command that repeats it.
//!
//! ```text
//! cargo test --test engine laws::               the usual cases
//! LAWS_SEED=7 cargo test --test engine laws::   other cases
//! RUNS=all cargo test --test engine laws::      all cases
//! ```
//!
//! # Index of the laws
//!
//! Each law has tests which show that it holds, and tests which show that it fails without one of
//! its premises. A name that ends in `…` stands for all tests that begin so.
//!
//! **For every protocol.** These laws are stated once, with and without a cache.
//!
//! ```text
//! replay, seek, undo   replay::…
//! origins in reruns    origins::…
//! saved sessions       saved::…
//! quiet time           quiet::passing_over_quiet_time_…
//! settled clusters     settled::a_settled_cluster_stays_as_it_is
//! orders are events    orders::…
//! ```
//!
//! **An index** shows only committed writes of its table, and catches up: `index::…`.
//!
//! **Overlap.** If R + W > N, no read misses an acknowledged write.
//!
//! ```text
//! it holds             overlap::where_read_and_write_sets_overlap_…
//!                      premises::with_every_premise_of_overlap_nothing_is_missed
//!                      zones::levels_that_overlap_over_zones_miss_nothing
//! any premise dropped  premises::without_any_one_premise_of_overlap_something_is_missed
//! R + W <= N           overlap::where_they_do_not_overlap_a_read_may_miss_one
//! different zones      zones::local_quorums_of_two_zones_need_not_meet
//!                      zones::levels_that_do_not_overlap_…
//! sloppy quorums       overlap::sloppy_quorums_break_overlap
//! skewed clocks        overlap::a_skewed_clock_breaks_overlap_…
//! lost data            overlap::a_crash_that_forgets_breaks_overlap
//!                      overlap::a_lost_disk_breaks_overlap
//! changed N, R or W    overlap::a_changed_n_breaks_overlap
//!                      overlap::r_and_w_changed_live_break_overlap
//! purged tombstones    overlap::a_purged_tombstone_breaks_overlap
//! what it leaves open  overlap::partial_writes_break_monotonic_reads_but_not_overlap
//! ```
//!
//! **Linearizable settings.** Majorities with blocking read repair and exact clocks are
//! linearizable. So is one primary that serves all reads and never fails over.
//!
//! ```text
//! it holds             linearizable::majorities_with_blocking_repair_and_exact_clocks_…
//!                      linearizable::one_primary_that_serves_all_reads_…
//! the checkers agree   alarms::no_alarm_…
//! any premise dropped  linearizable::without_any_one_premise_…
//! no blocking repair   linearizable::a_read_that_answers_before_its_repair_…
//! skewed clocks        linearizable::a_skewed_clock_is_not_linearizable_…
//! failover             linearizable::a_failover_…
//! reads at replicas    linearizable::reading_from_replicas_is_not_linearizable
//! ```
//!
//! **Convergence.** Once writes and faults have ended, any repair mechanism makes all replicas
//! equal.
//!
//! ```text
//! it holds             convergence::with_anti_entropy_every_system_converges_…
//!                      convergence::every_leaderless_system_converges_…
//!                      convergence::every_system_with_a_primary_converges_…
//!                      convergence::handoff::retransmission_alone_converges_…
//!                      convergence::handoff::hints_alone_converge_…
//!                      replication::members_…
//!                      regions::regions_converge_…
//! writes continue      convergence::while_clients_write_replicas_need_not_agree
//! nothing repairs      convergence::never::never_converges_is_true_…
//! coordinator crashes  convergence::handoff::retransmission_does_not_survive_…
//! hints are lost       convergence::handoff::hints_do_not_converge_…
//! ```
//!
//! **Changes of members.** A replica that joins with a copy, or hands its keys over when it leaves,
//! breaks no guarantee of its protocol.
//!
//! ```text
//! it holds             members::joining_and_leaving_…
//! no bootstrap         members::joining_without_bootstrap_breaks_overlap
//! the checkers agree   honesty::members::…
//! ```
//!
//! **Token maps.** The owners of a key are the first different replicas from its position on.
//!
//! ```text
//! it holds             token_maps::the_owners_follow_the_sorted_tokens_…
//! the usual ring       token_maps::writing_down_the_usual_ring_changes_no_event
//! ```
//!
//! **No going back.** Hints, repair and anti-entropy never replace a version by an older one.
//!
//! ```text
//! it holds             going_back::what_a_replica_holds_never_becomes_older
//!                      going_back::a_hint_brings_nothing_back_…
//! lost data            going_back::a_replica_goes_back_only_…
//! purged tombstones    going_back::a_purged_tombstone_lets_…
//! ```
//!
//! **Stable randomness.** The delay, loss and duplication of a message depend only on the seed and
//! on the message's seed key.
//!
//! ```text
//! it holds             randomness::the_delivery_of_a_message_depends_only_on_its_seed_key
//!                      randomness::no_two_messages_of_a_run_share_a_seed_key
//!                      randomness::no_kind_of_leaderless_message_moves_…
//!                      randomness::no_message_of_a_stream_or_an_election_moves_…
//! ```
//!
//! **Retries.** A double count is reported exactly if it happens. With an idempotency key, one log
//! never has one.
//!
//! ```text
//! it holds             retries::a_double_count_is_reported_…
//!                      retries::with_a_key_one_log_counts_…
//! several coordinators retries::with_a_key_replicas_without_a_leader_…
//! ```
//!
//! **Expiry.** No replica shows a value after its deadline, by its own clock. Expiry alone causes no
//! anomaly.
//!
//! ```text
//! it holds             expiry::no_read_returns_a_value_after_its_deadline_…
//!                      expiry::expiry_alone_…
//! ```
//!
//! **Synchronous modes of Patroni** lose no acknowledged write, except at a primary that has
//! outlived its lock in quorum mode: `sql::patroni_with_rewind_…`.
//!
//! **Observers.** An observer to whom each operation appears to last longer than it does may miss a
//! violation, but never sees a false one.
//!
//! ```text
//! it holds             linearizable::a_violation_in_a_wider_view_…
//! ```
//!
//! **What could go wrong.** The search for bad runs is exact for quorums, each run that it offers
//! needs all of its losses, and no random loss refutes its "cannot": `risks::…`.
//!
//! **Caches.** A lease, or a versioned set, keeps every read fresh.
//!
//! ```text
//! it holds             caches::a_lease_…
//!                      caches::a_versioned_set_…
//! any premise dropped  caches::without_any_one_premise_…
//! ```
//!
//! The other modules check further properties, which their first lines describe. Random runs come
//! from `laggard_testkit::generate`. The helpers are `assumptions`, `checked_run`, `examples`,
//! `facts` and `plan_parts`.

mod alarms;
mod anomalies;
mod assumptions;
mod bounded;
mod caches;
mod causes;
mod chain;
mod checked_run;
mod client_network;
mod convergence;
mod crdt;
mod digests;
mod examples;
mod experiments;
mod expiry;
mod facts;
mod going_back;
mod honesty;
mod index;
mod instants;
mod joining;
mod linearizable;
mod lost_updates;
mod members;
mod merging;
mod narration;
mod network;
mod one_verdict;
mod orders;
mod origins;
mod overlap;
mod plan_parts;
mod premises;
mod programs;
mod quiet;
mod quorums;
mod random_presets;
mod randomness;
mod regions;
mod replay;
mod replication;
mod replication_state;
mod reruns;
mod retries;
mod revisions;
mod risks;
mod saved;
mod sessions;
mod settled;
mod sql;
mod syncs;
mod time_to_consistency;
mod token_maps;
mod unchanged;
mod verdicts;
mod zones;
