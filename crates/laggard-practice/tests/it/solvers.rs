//! Finds the solver of a problem.

use laggard_practice::Question;

use crate::{
    availability, conflicts, histories, played::Played, quorums, sessions, timing, words::Words,
};

/// Returns the text of the right choice.
pub(crate) fn solve(title: &str, question: &Question) -> String {
    let words = Words(&question.text);
    match title {
        "Enough replicas" => availability::enough_replicas(words),
        "Which side can write?" => availability::side_that_writes(words),
        "Copies for a quorum" => availability::copies_for_quorum(words),
        "How often does it work?" => availability::chance_of_success(words),
        "What does the store give up?" => availability::given_up(words),
        "Local quorums" => availability::local_quorums(words),
        "Who gets the seat?" => availability::last_seat(words),
        "A read during a partition" => availability::read_at_old_leader(words),
        "What survives the failover?" => availability::failover(words),
        "How many replicas must have it?" => availability::replicas_to_wait_for(words),
        "Whose write is the last?" => conflicts::last_write(words),
        "Two changes to one list" => conflicts::two_lists(words),
        "Which values stay?" => conflicts::siblings(words),
        "Read, add, write" => conflicts::read_add_write(words),
        "Counters that merge" => conflicts::counter(words),
        "An add and a remove" => conflicts::add_and_remove(words),
        "How often does it count?" => conflicts::retried_increment(words),
        "What can the read return?" => quorums::read_after_write(words),
        "The least R that is safe" => quorums::least_r(words),
        "The lowest level for writes" => quorums::lowest_level(words),
        "The least R, with or without stand-ins" => quorums::sloppy_quorum(words),
        "After a timeout" => quorums::read_after_timeout(words),
        "Can a read go back?" => quorums::read_after_read(words),
        "More copies, fresher reads?" => quorums::chance_of_stale_read(words),
        "The chance of a stale read" => quorums::chance_of_any_stale_read(words),
        "Who has the write in the end?" => quorums::copies_in_the_end(words),
        "A node comes back" => quorums::restarted_node(words),
        "The cheapest remedy" => sessions::cheapest_remedy(words),
        "What does the token do?" => sessions::token(words),
        "Which guarantee is broken?" => sessions::broken_guarantee(words),
        "What does the guarantee allow?" => sessions::allowed_read(words),
        "Two readers" => timing::two_readers(words),
        "The time to consistency" => timing::time_to_consistency(words),
        "How long must a reader wait?" => timing::safe_wait(words),
        "The price without a partition" => timing::write_latency(words),
        "Received or applied?" => timing::received_or_applied(words),
        "How many standbys to wait for" => timing::standbys_to_wait_for(words),
        "What does the cache hold?" => timing::cache_entry(words),
        // These questions show their operations only in the picture.
        "A history of one key" | "A history of two keys" => {
            histories::strongest_model(&Played::new(&question.scenario).operations)
        }
        _ => panic!("the problem {title:?} has no solver, so add one here"),
    }
}
