//! `laggard grade`: plays the steps of a submission in the cluster of a challenge.
//!
//! ```text
//! yaml_values   compares and copies the values of YAML documents
//! submission    a student's file ──► its steps, or the reason why it is refused
//! challenge     the seed of a student, and the grade of a submission
//! ```
//!
//! Only the script of a submission reaches the simulation. Its other sections are compared with the challenge's, never used.

mod challenge;
pub(crate) mod goal_attempt;
mod submission;
mod yaml_values;

pub use challenge::{Challenge, ChallengeError, GradeResult, SubmissionGrade};
