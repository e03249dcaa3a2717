//! An independent check of the built-in problems.
//!
//! Each problem has a solver that works the answer out from the words of the question, by a rule of
//! the field or by brute force. A solver must not use the generator, the simulation or the checkers.
//! `RUNS=all` tries 200 seeds, and also checks that guessing does not pay.

#![cfg(test)]

mod availability;
mod conflicts;
mod evidence;
mod histories;
mod lessons;
mod mechanisms;
mod played;
mod quorums;
mod sessions;
mod solvers;
mod timing;
mod words;
